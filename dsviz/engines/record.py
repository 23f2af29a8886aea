"""``python -m dsviz.engines.record [NAME…]``: run the stored sessions on the real engines.

Writes the recording (JSON lines) and the transcript (text) of each, or of those named, into
dsviz/engines/transcripts. Read the difference before you commit it. A notebook's own run is
recorded by ``python -m dsviz engines record NOTEBOOK``.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable
from pathlib import Path
from tempfile import TemporaryDirectory

from dsviz import engines
from dsviz._files import check_output, write_atomically, write_output
from dsviz.engines import replay
from dsviz.engines.live import RECORD
from dsviz.engines.replay import recorder_class
from dsviz.engines.sessions import SESSIONS, as_text
from dsviz.errors import DsvizError, listed


def record(folder: Path, names: Iterable[str] = ()) -> None:
    """Record sessions, all by default. Raises DsvizError for a missing session or engine."""
    folder.mkdir(parents=True, exist_ok=True)
    for name in names or SESSIONS:
        if name not in SESSIONS:
            raise DsvizError(f"there is no session {name!r}; the sessions are {listed(SESSIONS)}")
        session = SESSIONS[name]
        engine = getattr(engines, session.engine)
        with engine(**session.options) as real:
            file = folder / f"{name}.jsonl"
            recorder = recorder_class(engine.face)(real, file, session.options)
            text = as_text(session.run(recorder))
        (folder / f"{name}.txt").write_text(text, encoding="utf-8")
        print(f"recorded {name}")


def record_notebook(notebook: Path, folder: Path | None = None) -> int:
    """Run a notebook with what its engines answer recorded; print the recordings that changed.

    They go into the package, or into `folder`. The notebook itself is not written. Raises
    DsvizError when it cannot be run.
    """
    package = Path(str(replay.FOLDER)).resolve()
    folder = package if folder is None else folder.resolve()
    # Which files it makes is known only afterward, and a notebook that fails must replace none.
    with TemporaryDirectory() as scratch:
        try:
            _run_notebook(notebook, Path(scratch))
        except ImportError as error:
            raise DsvizError(
                f"{error.name} is needed to run notebooks but is not installed: run pip install "
                "nbclient"
            ) from None
        made = {folder / file.name: file.read_bytes() for file in sorted(Path(scratch).iterdir())}
    for path in made if folder != package else ():
        check_output(path)
    for path, content in made.items():
        if folder == package:
            write_atomically(path, content)
            path.with_suffix(".txt").unlink(missing_ok=True)  # the text of an earlier session
        else:
            write_output(path, content)
    print("\n".join(f"recorded {path.stem}" for path in made) or "no engine ran in it")
    return 0 if made else 1


def _run_notebook(notebook: Path, folder: Path) -> None:
    import nbclient
    import nbformat
    from nbclient.exceptions import CellExecutionError

    if not notebook.is_file():
        raise DsvizError(f"there is no notebook {notebook}")
    try:
        cells = nbformat.read(notebook, as_version=4)
    except (ValueError, nbformat.ValidationError):  # no JSON, or JSON of something else
        raise DsvizError(f"{notebook} is not a notebook") from None
    where = {"metadata": {"path": str(notebook.resolve().parent)}}
    os.environ[RECORD] = str(folder)  # the kernel inherits it
    try:
        nbclient.NotebookClient(cells, timeout=300, resources=where).execute()
    except CellExecutionError as error:
        last = f"{error.ename}: {error.evalue}".splitlines()[0]
        raise DsvizError(
            f"{notebook} did not run to completion; fix the failing cell: {last}"
        ) from None
    finally:
        del os.environ[RECORD]


if __name__ == "__main__":
    record(Path(__file__).with_name("transcripts"), sys.argv[1:])
