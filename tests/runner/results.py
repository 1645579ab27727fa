"""Reads ctest's results, finds the skipped and failed cases in them, and prints the summary."""
import contextlib
import os
import re
from pathlib import Path
from typing import BinaryIO, Literal, NamedTuple
from xml.etree import ElementTree

from catalog import read_table

CPU_TIMES = Path("build-test/Testing/cpu")  # cpu_time.c writes a file for each test here.
SKIPPED_CASE = [
    r"^(?: *# )?skipped: (.*)",  # Scripts, and Criterion through tests/lib/skips.c
    r"^ *ok \d+ - (.*) # SKIP ?(.*)",  # Node
    r"^(?:(.*) \.\.\. )?skipped ['\"](.*)['\"]$",  # unittest -v
]
NO_CASE_RAN = r"Synthesis: Tested: 0 |^# pass 0$|^Ran 0 tests|^Ran (\d+) tests? .*\n\nOK \(skipped=\1\)"
FAILED_CASE = "|".join([
    r"^ *not ok \d+ - .*|^\[FAIL\] .*|^(?:FAIL|FAILED|ERROR): .*|^SUMMARY: .*",
    # The cause as well, because CI services often keep only the end of a log.
    r"^ +error: (?:\|-\n.{0,200}\n)?.{0,200}|^\w*Error: .{0,200}|^\[----\] \S+:\d+: .*",
])
SLOWEST_COUNT = 5
FAILED_CASES_MAX = 8


class Result(NamedTuple):
    name: str
    status: Literal["passed", "failed", "skipped"]
    notes: list[str]  # The failed cases of a failed test, and otherwise the skipped cases.
    seconds: float = 0
    cpu_seconds: float = 0

    def unexpected_skips(self) -> list[str]:
        if self.status == "failed" or not self.notes:
            return []
        expected = [note for name, note in read_table("tests/expected_skips", 2) if re.fullmatch(name, self.name)]
        return [note for note in self.notes if not any(re.search(pattern, note) for pattern in expected)]

    def without_skips(self) -> "Result":
        """Return a failure if the test skipped a case that tests/expected_skips does not list."""
        notes = [f"unexpected skip: {note}" for note in self.unexpected_skips()]
        return self._replace(status="failed", notes=notes) if notes else self


def parse(name: str, output: str, *, passed: bool, skipped: bool = False) -> Result:
    """Refine ctest's verdict with the cases in the test's output."""
    skips = [": ".join(filter(None, match.groups()))
             for pattern in SKIPPED_CASE for match in re.finditer(pattern, output, re.MULTILINE)]
    last_line = output.strip().splitlines()[-1:]
    if skipped:
        return Result(name, "skipped", skips or last_line or ["no reason given"])
    if not passed:
        return Result(name, "failed", re.findall(FAILED_CASE, output, re.MULTILINE) or last_line)
    if re.search(NO_CASE_RAN, output, re.MULTILINE):
        return Result(name, "skipped" if skips else "failed", skips or ["it ran no case"])
    return Result(name, "passed", skips)


def measurement(name: str) -> tuple[float, int | None]:
    """Return a test's CPU seconds and wait status. It has no status if it timed out or did not start."""
    try:
        seconds, status = (CPU_TIMES / name).read_text().split()
        return float(seconds), int(status)
    except (FileNotFoundError, ValueError):
        return 0, None


def read(report: Path) -> list[Result]:
    """Return the results in a JUnit report."""
    results = []
    for test in ElementTree.parse(report).findall("testcase") if report.exists() else []:
        result = parse(test.attrib["name"], test.findtext("system-out", ""), passed=test.attrib["status"] == "run",
                       skipped=test.find("skipped[@message='SKIP_RETURN_CODE=77']") is not None)
        results.append(result._replace(seconds=float(test.attrib["time"]), cpu_seconds=measurement(result.name)[0]))
    return results


class LiveLog:
    """Follows the log to which ctest appends each test that ends. The JUnit report comes only after all of them."""

    ENTRY = re.compile(rb'^\d+/\d+ Test: (\S+)\n(.*?)<end of output>\n(.*?)^"\1" end time', re.MULTILINE | re.DOTALL)

    def __init__(self) -> None:
        self.file: BinaryIO | None = None  # It stays open, because a `ctest -N` would replace it.
        self.unread = b""
        for leftover in self.files():
            leftover.unlink()

    def files(self) -> list[Path]:
        return list(Path("build-test/Testing/Temporary").glob("LastTest.log?*"))

    def read(self) -> list[Result]:
        """Return the results since the last call."""
        with contextlib.suppress(IndexError, FileNotFoundError):
            self.file = self.file or self.files()[0].open("rb")
            self.unread += self.file.read()
        results = []
        while entry := self.ENTRY.search(self.unread):
            self.unread = self.unread[entry.end():]
            name, output, verdict = (part.decode(errors="replace") for part in entry.groups())
            status = measurement(name)[1]  # The log says "Passed" even for a test that was skipped or did not run.
            results.append(parse(name, output, passed="Test Passed." in verdict and status == 0,
                                 skipped=status is not None and os.WEXITSTATUS(status) == 77))
        return results


def summarize(results: list[Result]) -> bool:
    """Print the summary, and return whether the run passed."""
    # A fixture runs in every stage that needs it. It counts once, as failed if it ever failed.
    results = list({one.name: one for one in sorted(results, key=lambda one: one.status == "failed")}.values())
    if sum(one.seconds > 0 for one in results) > SLOWEST_COUNT:
        slowest = sorted(results, key=lambda one: -one.seconds)[:SLOWEST_COUNT]
        print("slowest:", ", ".join(f"{one.name} {one.seconds:.0f} s" for one in slowest))
    for one in results:
        if one.status == "failed":
            print(f"FAILED: {one.name}", *(note.strip() for note in one.notes[:FAILED_CASES_MAX]), sep="\n    ")
        elif one.notes:
            print(f"{'skipped' if one.status == 'skipped' else 'partly skipped'}: {one.name}", *one.notes, sep="\n    ")
    statuses = [one.status for one in results]
    print(f"{statuses.count('passed')} passed, {statuses.count('failed')} failed")
    return "passed" in statuses and "failed" not in statuses
