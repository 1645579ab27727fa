"""Runs other programs."""
import contextlib
import fcntl
import os
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from .paths import RELOAD_PENDING, STATE


class Failure(Exception):
    """A problem that is reported to the operator without a traceback."""


def attempt(*words: str | Path, stdin: str = "",
            variables: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, input=stdin, capture_output=True, text=True, errors="replace",
                          env={**os.environ, **(variables or {})})


def run(*words: str | Path) -> str:
    done = attempt(*words)
    if done.returncode != 0:
        raise Failure(f"`{shlex.join(map(str, words))}` failed:\n{(done.stdout + done.stderr).strip()}")
    return done.stdout


def show(*words: str | Path) -> None:
    """Run a command whose output and warnings are meant for the operator."""
    if subprocess.run(words, stdin=subprocess.DEVNULL).returncode != 0:
        raise Failure(f"`{shlex.join(map(str, words))}` failed")


def systemctl(*words: str) -> None:
    """The last word is a unit. If the command fails, the error includes what that unit logged."""
    since = f"--since=@{int(time.time())}"
    try:
        run("systemctl", *words)
    except Failure as failure:
        attempt("journalctl", "--sync")
        log = attempt("journalctl", "--unit", words[-1], since, "--lines=10", "--output=cat").stdout
        raise Failure(f"{failure}\n{log.strip()}") from None


def reload_if_pending() -> None:
    """The marker outlives a failed reload, so that the next run tries again."""
    if RELOAD_PENDING.exists():
        for unit in "logd", "chatd":
            systemctl("try-reload-or-restart", unit)
            # With an expired certificate, a daemon refuses to start, and systemd does not try again.
            if attempt("systemctl", "is-failed", unit).returncode == 0 and is_enabled(unit):
                attempt("systemctl", "start", "--no-block", unit)
        RELOAD_PENDING.unlink()


def is_active(unit: str) -> bool:
    return attempt("systemctl", "is-active", unit).returncode == 0


def is_enabled(unit: str) -> bool:
    return attempt("systemctl", "is-enabled", unit).returncode == 0


@contextlib.contextmanager
def machine_lock(*, wait: bool = True) -> Iterator[None]:
    """Only one process at a time may change this machine. Without `wait`, this can raise BlockingIOError."""
    with open(os.open(STATE / "lock", os.O_WRONLY | os.O_CREAT, 0o600), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        yield


def wait_until(condition: Callable[[], object], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.3)
    return True
