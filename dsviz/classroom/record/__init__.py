"""The record of a term: facts that are only ever added, and what follows from them.

`facts` and `store` keep what was handed in, graded, decided and exported. `standings` is the one
pure function from those facts and the course's rules to every grade. Both ``dsviz grade`` and
nbgrader add facts and show standings, so a grade does not depend on the order of commands.
docs/grader.md explains the design, and docs/formats.md the files.
"""
