"""Moves the wall clock of a `parley dev` cluster, for tests of what stays on its disks."""
import contextlib
import os
import sqlite3
from pathlib import Path

from kit import DATA, WORK, metric, until

NODE, CLOCK = DATA / "logd-1", WORK / "clock"


def hours_later(hours: int) -> None:
    CLOCK.with_suffix(".new").write_text(f"+{hours}h")
    CLOCK.with_suffix(".new").rename(CLOCK)


def faked_clock() -> dict[str, str]:
    """Return an environment in which programs go by that clock."""
    (library,) = Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
    return {
        **os.environ, "LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": str(CLOCK),
        "FAKETIME_NO_CACHE": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1", "LOGD_TRUST_CLOCK": "on"}


def index_rows(which: str) -> int:
    (index,) = DATA.glob("*/search.db")
    with contextlib.closing(sqlite3.connect(index)) as db:
        return db.execute(f"SELECT count(*) FROM {which}").fetchone()[0]


def write_runs(hours: int) -> None:
    """Set the clock, and wait until each partition has written its first run."""
    hours_later(hours)
    until(lambda: len({run.parent for run in NODE.glob("*/*.run")}) == 4)


def let_half_a_day_pass(hours: int) -> None:
    """Set the clock, and wait until the daemons have removed what was erased before their last start."""
    logs = sorted(NODE.glob("wal/*.wal"))[:-1]  # The last one is newer than this start.
    hours_later(hours)
    until(lambda: not any(log.exists() for log in logs))
    until(lambda: metric(201, "parley_logd_part_erased_ms") == 0
          and metric(201, "parley_logd_part_runs") == len(list(NODE.glob("*/*.run"))))
    until(lambda: index_rows("dirty") == 0)
