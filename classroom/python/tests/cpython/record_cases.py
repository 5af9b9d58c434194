#!/usr/bin/env python3
"""Rewrites the `#>` lines in cases/*.py with what CPython prints for each case.

Blank lines separate the cases. Each one runs after cases/prelude.py, and then its `Node` starts.

The interpreter follows Python 3.11 where later versions differ, so run this with 3.11. The files with
newer features need a second run, with 3.12 or later.

Usage: python3 classroom/python/tests/cpython/record_cases.py
"""
import contextlib
import io
import logging
import pathlib
import sys
import traceback
import types
import warnings

FOLDER = pathlib.Path(__file__).with_name("cases")
PRELUDE = FOLDER / "prelude.py"
NEWER = {FOLDER / "library.py", FOLDER / "types.py"}


def run(code):
    sys.modules["node"] = types.ModuleType("node")
    names = vars(sys.modules["node"])
    exec(PRELUDE.read_text(encoding="utf-8"), names)
    printed = io.StringIO()
    with contextlib.redirect_stdout(printed), contextlib.redirect_stderr(printed):
        try:
            exec(compile(code, "case", "exec"), names)
            if "Node" in names:
                names["Node"]().start()
        except SyntaxError as error:
            print("stops in line", error.lineno)
        except Exception as error:
            frames = traceback.extract_tb(error.__traceback__)
            print("stops in line", [frame for frame in frames if frame.filename == "case"][-1].lineno)
    return printed.getvalue().splitlines()


def record(case):
    lines = [line for line in case.splitlines() if not line.startswith("#>")]
    return "\n".join(lines + [f"#> {line}" for line in run("\n".join(lines))])


warnings.simplefilter("ignore")
# The interpreter discards these messages.
logging.disable()
for path in sorted(NEWER if sys.version_info >= (3, 12) else set(FOLDER.glob("*.py")) - NEWER - {PRELUDE}):
    cases = path.read_text(encoding="utf-8").split("\n\n")
    path.write_text("\n\n".join(map(record, cases)) + "\n", encoding="utf-8")
