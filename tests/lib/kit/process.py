"""A child process that runs in the background and writes to a log."""
import atexit
import contextlib
import os
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .commands import Result
from .sandbox import check_reports
from .waiting import until


def listening(address: str) -> bool:
    host, port = address.split(":")
    with socket.socket() as probe:
        return probe.connect_ex((host, int(port))) == 0


@contextlib.contextmanager
def paused(*pids: int) -> Iterator[None]:
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        until(lambda: all("\nState:\tT" in file.read_text()
                          for pid in pids for file in Path(f"/proc/{pid}/task").glob("*/status")), "all threads stop")
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


class Process:
    def __init__(self, log: Path, *words: object, **how: Any) -> None:
        self.log, self.words = log, list(map(str, words))
        with log.open("ab") as file:
            self.log_start = file.tell()
            how = {"stdin": subprocess.DEVNULL, "stdout": file, "stderr": file, **how}
            self.child = subprocess.Popen(self.words, **how)
        self.pid = self.child.pid
        atexit.register(self.kill)

    @property
    def out(self) -> str:
        """What this process has logged, without what its predecessors wrote to the same file."""
        return self.log.read_bytes()[self.log_start:].decode(errors="replace")

    @property
    def running(self) -> bool:
        return self.child.poll() is None

    def says(self, *texts: str) -> None:
        """Wait until it has logged each text."""
        until(lambda: all(text in self.out for text in texts), f"{self.log} has {texts}")

    def listens(self, address: str) -> None:
        until(lambda: not self.running or listening(address), f"{self.words[0]} listens at {address}")
        assert self.running, self.wait()

    def reload(self, expected: str = "configuration reloaded") -> None:
        before = self.out.count(expected)
        self.child.send_signal(signal.SIGHUP)
        until(lambda: self.out.count(expected) > before, f"{self.log} has another '{expected}'")

    def wait(self) -> Result:
        result = Result(self.words, self.child.wait(120), self.out, "")
        check_reports(self.log)
        return result

    def stop(self) -> Result:
        """Stop it gracefully, as systemd does."""
        self.child.terminate()
        return self.wait()

    def kill(self) -> None:
        self.child.kill()
        self.child.wait()
