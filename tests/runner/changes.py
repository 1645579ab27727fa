"""Finds the tests that changed since a commit, for tests/run --flakes. Uncommitted and untracked files count."""
import functools
import os
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

import times
from catalog import Test

# Hundreds of tests use the kits, and repeating all of them would take a day.
USERS_MAX = 3
COMMENT = r'^\s*(?:#(?!include)|//|/?\*).*|^\s*"""(?s:.*?)"""'
# Messages in tests mention the runner, but no test depends on it.
TEST_FILE = r"tests/(?!run$|runner/|.*node_modules|.*CMakeLists|.*\.md$)"


def git(*arguments: str) -> str:
    """Return git's output, which is empty if git fails."""
    return subprocess.run(["git", *arguments], text=True, capture_output=True).stdout


def test_files(names: Iterable[str], *folders: Path | str) -> set[str]:
    """Return the files under tests/ that these names refer to, relative to any of the folders."""
    paths = {os.path.relpath(os.path.join(folder, name)) for name in names for folder in folders}
    return {path for path in paths if re.match(TEST_FILE, path) and os.path.isfile(path)}


@functools.cache
def references(file: str) -> set[str]:
    """Return the files that a file includes, imports, runs or reads, as far as it spells out their names."""
    code = re.sub(COMMENT, "", Path(file).read_text(errors="replace"), flags=re.MULTILINE)
    code = re.sub(r"\$\w+/", " ./", code)
    names = {name.lstrip("/") for name in re.findall(r"[\w-]*[./][\w./-]*\w", code)}
    names |= set(re.findall(r'(?:/ |with_name\()"([\w-]+)"', code))  # Python's pathlib joins these.
    for module in re.findall(r"^(?:from|import) \.?([\w.]+)", code, re.MULTILINE) if file.endswith(".py") else []:
        names |= {module.replace(".", "/") + ending for ending in (".py", "/__init__.py")}
    return test_files(names, Path(file).parent, ".", "tests/lib")


@functools.cache
def sources(target: str) -> set[str]:
    inputs = subprocess.check_output(["ninja", "-C", "build-test", "-t", "inputs", target], text=True)
    return test_files([line.strip("'") for line in inputs.splitlines() if re.search(r"\.c'?$", line)], "build-test")


def distances(test: Test) -> dict[str, int]:
    """Return the files of a test: its own at distance 0, those that they refer to at 1, and so on."""
    compiled = {file for need in test.needs if need.startswith("build-test/")
                for file in sources(need.removeprefix("build-test/"))}
    own = test_files([*test.command, *" ".join(test.command).split()], test.directory)
    own |= {file for file in compiled if file.endswith("_test.c")}
    found = dict.fromkeys(own, 0)
    queue = sorted(own)
    for file in queue:
        # A header also refers to the C file that implements it.
        for other in (references(file) | (compiled & {file.removesuffix(".h") + ".c"})) - found.keys():
            found[other] = found[file] + 1
            queue.append(other)
    return dict.fromkeys(compiled, sys.maxsize) | found


@functools.cache
def call_changed(commit: str, file: Path, line: int) -> bool:
    """Return whether the CMake call that starts at this line is new or different."""
    call = ""
    for text in file.read_text().splitlines()[line - 1:]:
        call += text + "\n"
        if call.count("(") == call.count(")"):
            break
    return call not in git("show", f"{commit}:{os.path.relpath(file)}")


def changed_tests(commit: str, tests: list[Test]) -> list[str]:
    """Return the names of the tests to repeat, and print why each was chosen."""
    base = git("merge-base", commit, "HEAD").strip()
    if not base:
        sys.exit(f'tests/run: --flakes needs a commit of this repository, and "{commit}" is not one')
    changed = set((git("diff", "--name-only", "-z", base)
                   + git("ls-files", "--others", "--exclude-standard", "-z")).split("\0"))
    recorded = times.read()
    chosen: dict[str, str] = {}
    users: dict[str, list[tuple[int, float, str]]] = defaultdict(list)
    for test in tests:
        causes = {file: distance for file, distance in distances(test).items() if file in changed}
        file, line = test.registered_at
        if call_changed(base, file, line):
            causes[f"{os.path.relpath(file)}:{line}"] = 1 if test.name in recorded else 0
        for cause, distance in causes.items():
            users[cause].append((distance, recorded.get(test.name, times.Time()).seconds, test.name))
            if distance == 0:
                chosen.setdefault(test.name, cause)
    for cause, candidates in sorted(users.items()):
        candidates.sort(key=lambda one: (one[0], one[2] not in chosen, one[1]))
        for _, _, name in candidates[:USERS_MAX]:
            chosen.setdefault(name, cause)
    for name, cause in sorted(chosen.items()):
        print(f"changed: {name} ({cause})")
    for cause, candidates in sorted(users.items()):
        if left := sum(name not in chosen for _, _, name in candidates):
            print(f"not repeated: {left} of the {len(candidates)} tests that use {cause}")
    return list(chosen)
