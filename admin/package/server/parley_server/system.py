"""Runs other programs."""
import shlex
import subprocess
import time
from pathlib import Path

from .paths import RELOAD_PENDING


class Failure(Exception):
    """A problem that is reported to the operator without a traceback."""


def attempt(*words: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")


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
        RELOAD_PENDING.unlink()
