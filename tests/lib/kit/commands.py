"""Running a command and checking its output."""
import json
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .sandbox import BUILD, check_reports
from .waiting import until


@dataclass(repr=False)
class Result:
    words: list[str]
    code: int
    stdout: str
    stderr: str

    def __repr__(self) -> str:
        return f"`{' '.join(self.words)}` exited with {self.code}:\n{self.out[-10000:]}"

    @property
    def out(self) -> str:
        return self.stdout + self.stderr

    @property
    def json(self) -> Any:
        assert self.stdout, self
        return json.loads(self.stdout)

    def has(self, code: int, *texts: object) -> bool:
        return self.code == code and all(str(text) in self.out for text in texts)

    def want(self, what: str, code: int, *texts: object) -> "Result":
        """Check the exit code, and that the output has each text. Prefer names and JSON fields to sentences."""
        assert self.has(code, *texts), f"{what}: expected exit code {code} and {texts}, but {self}"
        return self

    def ok(self) -> "Result":
        assert self.code == 0, self
        return self


def run(*words: object, **how: Any) -> Result:
    """Run any program to its end. `how` has options of subprocess.run."""
    stdin = {} if "input" in how else {"stdin": subprocess.DEVNULL}
    how = {**stdin, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "timeout": 600, **how}
    done = subprocess.run(list(map(str, words)), errors="replace", **how)
    result = Result(done.args, done.returncode, done.stdout or "", done.stderr or "")
    check_reports()
    assert "Sanitizer" not in result.stderr, result  # With its own environment, it writes no report file.
    return result


def cli(*words: object, build: Path = BUILD, **how: Any) -> Result:
    """Run `parley` once with exactly these arguments."""
    return run(build / "parley", *words, **how)


class watch:
    """Polls a `parley` command that only reads, such as `status`. Never use it for a command that writes."""

    def __init__(self, *words: object, **how: Any) -> None:
        self.words, self.how = words, how

    def until(self, what: str, condition: Callable[[Result], object]) -> Result:
        def holds() -> object:
            self.last = cli(*self.words, **self.how)
            assert self.last.code >= 0, self.last  # It crashed.
            return condition(self.last)

        until(holds, lambda: f"{what}; last, {self.last}")
        return self.last

    def ok(self) -> Result:
        return self.until("it succeeds", lambda result: result.code == 0)

    def says(self, text: str) -> Result:
        """Wait for this text, whatever the exit code."""
        return self.until(text, lambda result: text in result.out)

    def want(self, what: str, code: int, *texts: object) -> Result:
        return self.until(f"{what}: expected exit code {code} and {texts}", lambda result: result.has(code, *texts))
