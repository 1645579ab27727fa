"""Runs the selected stages of tests/stages with ctest, one after another. tests/run starts this program."""
import argparse
import contextlib
import itertools
import json
import os
import random
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import results
import trees

CORES = len(os.sched_getaffinity(0))
CTEST = ["ctest", "--test-dir", "build-test"]
OUTPUT_BYTES_MAX = 4 << 20  # ctest would keep 1 KiB of a test that passed, too little to find its skipped cases.


class Stage(NamedTuple):
    name: str
    tier: str
    jobs: int
    packages: list[str]
    description: str


class Test(NamedTuple):
    name: str
    stage: str
    needs: set[str]  # Each is TREE/TARGET.


def read_stages() -> list[Stage]:
    rows = [line.split(maxsplit=4) for line in Path("tests/stages").read_text().splitlines() if line[:1].isalpha()]
    return [Stage(name, tier, max(1, int(float(jobs) * CORES)), packages.split(","), description)
            for name, tier, jobs, packages, description in rows]


def parse_arguments() -> tuple[argparse.Namespace, list[Stage], list[str]]:
    """Return our options, the stages that they select, and the arguments for ctest."""
    stages = read_stages()
    parser = argparse.ArgumentParser("tests/run", usage="see tests/run --help", add_help=False, allow_abbrev=False)
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--quick", dest="stage", action="store_const", const=["unit", "lint"])
    mode.add_argument("--full", dest="tiers", action="store_const", const=["default", "full"])
    mode.add_argument("--soak", dest="tiers", action="store_const", const=["soak"])
    mode.add_argument("--stage", action="append", choices=[stage.name for stage in stages])
    parser.add_argument("-N", "--show-only", action="store_true")
    parser.add_argument("--stress", action="store_true")
    options, rest = parser.parse_known_args()
    if options.stage:
        return options, [stage for stage in stages if stage.name in options.stage], rest
    by_name = {"-R", "--tests-regex"}.intersection(rest)
    tiers = options.tiers or (["default", "full"] if by_name else ["default"])
    return options, [stage for stage in stages if stage.tier in tiers], rest


def select(stages: list[Stage], arguments: list[str]) -> list[Test]:
    """Return the tests that ctest would run in these stages, with their fixtures."""
    pattern = f"^stage:({'|'.join(stage.name for stage in stages)})$"
    listing = subprocess.run([*CTEST, "--show-only=json-v1", "-L", pattern, *arguments], text=True, capture_output=True)
    if listing.returncode != 0:
        sys.exit(f"tests/run: {listing.stderr.strip()}")
    tests = []
    for test in json.loads(listing.stdout)["tests"]:
        labels = [label.split(":") for one in test["properties"] if one["name"] == "LABELS" for label in one["value"]]
        tests.append(Test(test["name"], next(label[1] for label in labels if label[0] == "stage"),
                          {"/".join(label[1:]) for label in labels if label[0] == "needs"}))
    return tests


def kill_leftovers() -> None:
    """Kill what a test left running, as it does after a timeout. Only this run's processes have our variable."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if f"PARLEY_TEST_RUN={os.getpid()}".encode() in (process / "environ").read_bytes().split(b"\0"):
                print(f"left running, killed: {process.name} ({(process / 'comm').read_text().strip()})")
                os.kill(int(process.name), signal.SIGKILL)


@contextlib.contextmanager
def busy_processes(count: int) -> Iterator[None]:
    spin = f"while kill -0 {os.getpid()}; do :; done"  # It ends even if this program is killed.
    with contextlib.ExitStack() as stack:
        for _ in range(count):
            stack.callback(stack.enter_context(subprocess.Popen(["sh", "-c", spin])).kill)
        yield


class Run:
    def __init__(self, arguments: list[str], stress: bool) -> None:
        self.arguments = arguments
        self.stress = stress
        self.results: list[results.Result] = []
        self.seconds: dict[str, float] = {}

    @contextlib.contextmanager
    def timed(self, step: str) -> Iterator[None]:
        start = time.monotonic()
        yield
        self.seconds[step] = self.seconds.get(step, 0) + time.monotonic() - start

    def run_tier(self, stages: list[Stage]) -> None:
        """Each tier installs and builds only its own needs, so CI runs the default tier as a newcomer does."""
        with self.timed("build"):
            if groups := sorted({group for stage in stages for group in stage.packages} - {"test"}):
                for group in groups:
                    subprocess.run(["admin/install", group], check=True)
                trees.configure("build-test")  # CMake looks for the new programs.
            needs = {need for test in select(stages, self.arguments) for need in test.needs}
            trees.build(needs)
        with trees.watch_stale(needs) as used, busy_processes(4 * CORES if self.stress else 0):
            for stage in stages:
                with self.timed(stage.name):
                    self.run_stage(stage)
        self.results += [results.Result(file, "failed", ["it is out of date but was used; declare it in NEEDS"])
                         for file in sorted(used)]

    def run_stage(self, stage: Stage) -> None:
        print(f"\n== {stage.name}: {stage.description}")
        environment = {**os.environ, "PARLEY_TEST_RUN": str(os.getpid())}
        if stage.tier != "soak":
            # Filling ASan's default quarantine of 256 MB costs each simulation page faults and cache misses.
            environment["ASAN_OPTIONS"] = "quarantine_size_mb=16:" + environment.get("ASAN_OPTIONS", "")
        report = Path(f"build-test/Testing/{stage.name}.xml").absolute()
        report.unlink(missing_ok=True)
        expected = [test.name for test in select([stage], self.arguments)]
        try:
            subprocess.run([*CTEST, "-L", f"^stage:{stage.name}$", "--parallel", str(stage.jobs), "--progress",
                            "--output-on-failure", "--no-label-summary", "--output-junit", str(report),
                            "--test-output-size-passed", str(OUTPUT_BYTES_MAX), *self.arguments], env=environment)
        finally:
            kill_leftovers()
        self.results += results.read(report, expected)


def main() -> int:
    options, stages, arguments = parse_arguments()
    run = Run(arguments, options.stress)
    replay = ""
    try:
        trees.configure("build-test")
        tests = select(stages, arguments)
        stages = [stage for stage in stages if any(test.stage == stage.name for test in tests)]
        if options.show_only:
            rows = [f"{stage.name:13} {test.name}" for stage in stages for test in tests if test.stage == stage.name]
            print(*rows, f"Total Tests: {len(rows)}", sep="\n")
            return 0
        if not tests:
            print("tests/run: no test matches; list them with tests/run --full -N or tests/run --soak -N")
        for tier, group in itertools.groupby(stages, lambda stage: stage.tier):
            if tier == "soak":
                seed = os.environ.setdefault("PARLEY_SEED", str(random.randint(1, 2_000_000_000)))
                replay = f"seed: {seed} (replay with: PARLEY_SEED={seed} tests/run --soak -R NAME)\n"
                print(replay, end="")
            run.run_tier(list(group))
    except subprocess.CalledProcessError as error:
        run.results.append(results.Result(" ".join(error.cmd), "failed", [f"it exited with {error.returncode}"]))
    except KeyboardInterrupt:
        run.results.append(results.Result("tests/run", "failed", ["it was interrupted"]))
    if run.seconds:
        print(f"\n{replay}time:", ", ".join(f"{step} {seconds:.0f} s" for step, seconds in run.seconds.items()))
    return 0 if results.summarize(run.results) else 1


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main())
