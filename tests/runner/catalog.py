"""Lists the stages of tests/stages, and the tests that ctest has in them."""
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

CORES = len(os.sched_getaffinity(0))
CTEST = ["ctest", "--test-dir", "build-test"]


class Stage(NamedTuple):
    name: str
    tier: str
    jobs: int
    real_time: bool
    budget_seconds: int
    packages: list[str]
    description: str


class Test(NamedTuple):
    name: str
    stage: str
    needs: set[str]  # Each is TREE/TARGET.
    command: list[str]  # It is empty until cpu_time has been built.
    directory: Path
    registered_at: tuple[Path, int]  # The file and line of the outermost CMake call.
    is_fixture: bool


def read_table(file: str, columns: int) -> list[list[str]]:
    """Return the rows of a text table. Only the last column may contain spaces."""
    lines = Path(file).read_text().splitlines()
    return [line.strip().split(maxsplit=columns - 1) for line in lines if line.strip() and not line.startswith("#")]


def read_stages() -> list[Stage]:
    return [Stage(name, tier, max(1, int(float(jobs) * CORES)), clock == "real", int(budget), packages.split(","), text)
            for name, tier, jobs, clock, budget, packages, text in read_table("tests/stages", 7)]


def only(names: Iterable[str]) -> list[str]:
    """Return the ctest arguments that select these tests. They override an earlier -R."""
    return ["-R", f"^({'|'.join(map(re.escape, names))})$"]


def select(stages: list[Stage], arguments: list[str]) -> list[Test]:
    """Return the tests that ctest would run in these stages, with their fixtures."""
    pattern = f"^stage:({'|'.join(stage.name for stage in stages)})$"
    done = subprocess.run([*CTEST, "--show-only=json-v1", "-L", pattern, *arguments], text=True, capture_output=True)
    if done.returncode != 0:
        sys.exit(f"tests/run: {done.stderr.strip()}")
    listing = json.loads(done.stdout)
    calls, files = listing["backtraceGraph"]["nodes"], listing["backtraceGraph"]["files"]
    tests = []
    for test in listing["tests"]:
        properties = {one["name"]: one["value"] for one in test["properties"]}
        labels = [label.split(":") for label in properties["LABELS"]]
        call = calls[test["backtrace"]]
        while "line" in calls[call["parent"]]:
            call = calls[call["parent"]]
        tests.append(Test(test["name"], next(label[1] for label in labels if label[0] == "stage"),
                          {"/".join(label[1:]) for label in labels if label[0] == "needs"},
                          test.get("command", []), Path(properties.get("WORKING_DIRECTORY", "")),
                          (Path(files[call["file"]]), call["line"]), "FIXTURES_SETUP" in properties))
    return tests
