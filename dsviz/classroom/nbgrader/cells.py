"""Lets a lab's answer cells change after nbgrader has graded someone, which nbgrader refuses."""

from itertools import zip_longest
from typing import Any

from nbgrader.api import Comment, Gradebook, MissingEntry

from dsviz.classroom.course.edits import Notebook
from dsviz.grading._declared.labs import is_answer


def follow_answer_cells(db_url: str, slug: str, master: Notebook) -> None:
    """Rename, add and remove cells in the gradebook until they are the master's.

    Answer cells have no points. Their comments move with them, or else to the first one.
    """
    wanted = [cell.metadata.nbgrader.grade_id for cell in master.cells if is_answer(cell)]
    with Gradebook(db_url) as book:
        try:
            notebook = book.find_notebook(slug, slug)
        except MissingEntry:
            return
        known = {cell.name: cell for cell in notebook.solution_cells}
        sources = {cell.name: cell for cell in notebook.source_cells}
        gone = [name for name in known if name not in wanted]
        for old, new in zip_longest(gone, [name for name in wanted if name not in known]):
            if old and new:
                known[old].name = sources[old].name = new
            elif new:
                cell = book.add_solution_cell(new, slug, slug)
                book.add_source_cell(new, slug, slug, cell_type="code")
                book.db.add_all(Comment(cell=cell, notebook=one) for one in notebook.submissions)
            else:
                _remove(book, known[old], wanted[0])
                book.db.delete(sources[old])
            book.db.commit()


def _remove(book: Any, cell: Any, heir: str) -> None:
    for comment in cell.comments:
        if comment.manual_comment:
            other = next(one for one in comment.notebook.comments if one.name == heir)
            texts = filter(None, (other.manual_comment, comment.manual_comment))
            other.manual_comment = "\n\n".join(texts)
        book.db.delete(comment)
    book.db.delete(cell)
