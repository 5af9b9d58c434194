#!/usr/bin/env python3
"""Rewrites the `#>` lines in cases/*.py with what CPython prints for each case.

Blank lines separate the cases. Each one runs after cases/prelude.py, and then its `Node` starts.

Usage: python3 classroom/python/tests/cpython/record_cases.py
"""
import contextlib
import io
import pathlib
import sys
import traceback
import types
import warnings

FOLDER = pathlib.Path(__file__).with_name("cases")
PRELUDE = FOLDER / "prelude.py"


def run(code):
    sys.modules["node"] = types.ModuleType("node")
    names = vars(sys.modules["node"])
    exec(PRELUDE.read_text(encoding="utf-8"), names)
    printed = io.StringIO()
    with contextlib.redirect_stdout(printed):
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
for path in sorted(set(FOLDER.glob("*.py")) - {PRELUDE}):
    cases = path.read_text(encoding="utf-8").split("\n\n")
    path.write_text("\n\n".join(map(record, cases)) + "\n", encoding="utf-8")
