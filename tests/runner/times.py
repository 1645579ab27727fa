"""Compares the CPU time of a run with the budgets in tests/stages and with tests/times. Neither fails a run."""
import statistics
from pathlib import Path
from typing import NamedTuple

from catalog import Stage, read_table
from results import Result

FILE = "tests/times"
HEADER = """\
# The elapsed and CPU seconds of each test on 2 cores. `tests/run --record` updates the tests that it ran.
# Each stage starts its longest tests first, and the summary names the tests whose CPU time grew.
"""
# Growth below either of these bounds is within the noise of a shared machine.
GROWTH_FACTOR = 1.5
GROWTH_SECONDS = 3
SPEED_SAMPLES_MIN = 5
GROWN_SHOWN_MAX = 15


class Time(NamedTuple):
    seconds: float = 0
    cpu_seconds: float = 0


def read() -> dict[str, Time]:
    return {name: Time(float(seconds), float(cpu)) for name, seconds, cpu in read_table(FILE, 3)}


def record(results: list[Result], existing: set[str]) -> None:
    """Store the times of the tests that passed, and forget the tests that no longer exist."""
    times = read() | {one.name: Time(one.seconds, one.cpu_seconds) for one in results if one.status == "passed"}
    Path(FILE).write_text(HEADER + "".join(f"{name} {time.seconds:.1f} {time.cpu_seconds:.1f}\n"
                                           for name, time in sorted(times.items()) if name in existing))


def print_stages(rows: list[tuple[Stage, Time]], build: Time) -> None:
    print(f"{'seconds':13} {'elapsed':>7} {'CPU':>6} {'budget':>6}")
    print(f"{'build':13} {build.seconds:7.0f} {build.cpu_seconds:6.0f}")
    for stage, time in rows:
        excess = time.cpu_seconds - stage.budget_seconds
        print(f"{stage.name:13} {time.seconds:7.0f} {time.cpu_seconds:6.0f} {stage.budget_seconds:6}"
              + (f"  over budget by {excess:.0f} s" if excess > 0 else ""))


def print_growth(results: list[Result]) -> None:
    """Name the tests that grew more than the median test, which stands for the speed of this machine."""
    recorded = {name: time.cpu_seconds for name, time in read().items()}
    used = {one.name: one.cpu_seconds for one in results if one.status == "passed"}
    ratios = [used[name] / recorded[name] for name in used if recorded.get(name, 0) >= 1]
    slowdown = 1.0
    if len(ratios) >= SPEED_SAMPLES_MIN:
        slowdown = statistics.median(ratios)
        print(f"speed: the median test took {slowdown:.2f} times its CPU time in {FILE}")
    expected = {name: recorded.get(name, 0) * slowdown for name in used}
    grown = [name for name in used if used[name] > max(expected[name] * GROWTH_FACTOR, expected[name] + GROWTH_SECONDS)]
    for name in sorted(grown, key=lambda name: expected[name] - used[name])[:GROWN_SHOWN_MAX]:
        print(f"grew: {name} took {used[name]:.0f} s of CPU time instead of {expected[name]:.0f}" if name in recorded
              else f"not in {FILE}: {name} took {used[name]:.0f} s of CPU time")
    if len(grown) > GROWN_SHOWN_MAX:
        print(f"... and {len(grown) - GROWN_SHOWN_MAX} more")
