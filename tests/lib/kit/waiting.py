"""Waiting for a condition, and work that continues in the background meanwhile."""
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any


def until(condition: Callable[[], Any], what: str | Callable[[], str] = "", seconds: float = 120,
          longest_pause: float = 0.2) -> Any:
    """Return the first true value of condition(). `what` describes it, or the last state, on a timeout."""
    end, pause = time.monotonic() + seconds, 0.01
    while not (value := condition()):
        assert time.monotonic() < end, f"timed out after {seconds} s: {what() if callable(what) else what}"
        time.sleep(pause)
        pause = min(pause * 1.3, longest_pause)
    return value


class Repeating:
    """Calls step(1), step(2), ... on a thread during a `with` block, whose end raises a step's exception."""

    def __init__(self, step: Callable[[int], object], pause: float = 0) -> None:
        self.step, self.pause, self.over = step, pause, threading.Event()

    def _repeat(self) -> None:
        for number in range(1, 1_000_000):
            self.step(number)
            if self.over.wait(self.pause):
                return

    def __enter__(self) -> None:
        self.outcome = ThreadPoolExecutor(1).submit(self._repeat)

    def __exit__(self, *_: object) -> None:
        self.over.set()
        self.outcome.result()
