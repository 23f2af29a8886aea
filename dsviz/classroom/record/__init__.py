"""The record of a term: facts that are only ever added, and the rules for what follows from them.

`facts` and `store` keep what was handed in, graded, decided, exported and shown by a roster.
`standings` is the one pure function from those facts and the course's rules to every grade. This
part imports no other one of `dsviz.classroom`. docs/grader.md explains the design, and
docs/formats.md the files.
"""
