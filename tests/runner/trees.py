"""Configures and builds the build trees. The working directory is the top of the repository."""
import contextlib
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

# Ninja already keeps the cores busy, so the linker's threads would only add overhead.
CLANG = ["-DCMAKE_C_COMPILER=clang-22", "-DCMAKE_BUILD_TYPE=None",
         "-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=mold -no-pie -Wl,--no-threads,--no-fork,--build-id=none",
         "-DCMAKE_C_FLAGS=-O1 -gline-tables-only -fdebug-compilation-dir=."]
OPTIONS = {
    "build-test": [*CLANG, "-DSANITIZE=address,undefined", "-DTESTS=ON"],
    "build": ["-DCMAKE_BUILD_TYPE=Release"],
    "build-race": [*CLANG, "-DSANITIZE=thread"],
    "build-sim": [*CLANG, "-DMUTANTS=ON"],
}
PROGRESS_SECONDS = 15


def configure(tree: str) -> None:
    options = OPTIONS[tree]
    if profiles := os.environ.get("PARLEY_PROFILES"):  # tests/coverage sets this variable.
        options = [*options, *CLANG, "-DMUTANTS=ON", f"-DPROFILES={profiles}"]
    done = subprocess.run(["cmake", "-S", ".", "-B", tree, "-G", "Ninja", *options], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        print(done.stdout, file=sys.stderr)
        done.check_returncode()


def ninja(tree: str, targets: list[str]) -> None:
    # In depend mode, a cache miss does not preprocess the file twice.
    command = ["env", "CCACHE_DEPEND=1", "ninja", *targets]
    if "PARLEY_PROFILES" not in os.environ:  # With relative paths, all clones share ccache's results.
        command = ["env", f"CCACHE_BASEDIR={Path.cwd()}", "CCACHE_NOHASHDIR=1", *command]
    if sys.stdout.isatty():  # Ninja then shows its progress in a single line.
        status = subprocess.call(command, cwd=tree)
    else:
        with subprocess.Popen(command, cwd=tree, stdout=subprocess.PIPE, text=True, errors="replace") as process:
            shown = time.monotonic()
            for line in process.stdout or []:
                if not (step := re.match(r"\[(\d+)/(\d+)\] ", line)):
                    print(line, end="")
                elif time.monotonic() > shown + PROGRESS_SECONDS:
                    print(f"       step {step[1]} of {step[2]}")
                    shown = time.monotonic()
        status = process.returncode
    if status != 0:
        raise subprocess.CalledProcessError(status, ["ninja", "-C", tree])


def build(needs: set[str]) -> None:
    """Build each TREE/TARGET. The caller has configured build-test."""
    for tree in OPTIONS:
        targets = sorted(need.removeprefix(f"{tree}/") for need in needs if need.startswith(f"{tree}/"))
        if not targets:
            continue
        print(f"build: {tree} ({' '.join(targets) if len(targets) <= 8 else f'{len(targets)} targets'})")
        if tree != "build-test":
            configure(tree)
        ninja(tree, targets)


def stale_programs(tree: str) -> list[str]:
    """Return the programs of a tree that exist but are older than their sources."""
    if not Path(tree, "build.ninja").exists():
        return []
    plan = subprocess.run(["ninja", "-C", tree, "-n"], text=True, capture_output=True)
    if plan.returncode != 0 or "Re-running CMake" in plan.stdout:  # Ninja cannot tell before CMake has run.
        names = [file.name for file in Path(tree).iterdir() if os.access(file, os.X_OK)]
    else:
        names = re.findall(r" Linking C (?:executable|shared module) (.*)", plan.stdout)
        names += ["web/index.html"] if "Building the web client" in plan.stdout else []
    return [f"{tree}/{name}" for name in names if Path(tree, name).is_file()]


@contextlib.contextmanager
def watch_stale(needs: set[str]) -> Iterator[Callable[[], set[str]]]:
    """Yield a function that returns the out-of-date programs that were used in the block so far.

    A test that uses a program without declaring it would pass or fail on old code.
    """
    # What was just built is current even if Ninja disagrees, as it does after a bad ccache dependency file.
    stale = {file for tree in OPTIONS if f"{tree}/all" not in needs for file in stale_programs(tree)} - needs
    if not stale:
        yield lambda: set()
        return
    with tempfile.NamedTemporaryFile() as log:
        with subprocess.Popen(["inotifywait", "--monitor", "--event", "open", "--format", "%w", *stale],
                              stdout=log, stderr=subprocess.PIPE, text=True) as watcher:
            try:
                if not any("Watches established" in line for line in watcher.stderr or []):
                    raise subprocess.CalledProcessError(watcher.wait(), ["inotifywait"])
                yield lambda: set(Path(log.name).read_text().splitlines())
            finally:
                watcher.terminate()
