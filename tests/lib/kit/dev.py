"""The `parley dev` cluster of a test program, and commands that address it."""
import atexit
from pathlib import Path
from typing import Any

from .commands import Result, cli
from .sandbox import BUILD, PORT, TESTED, WORK, check_reports

DATA = WORK / "data"
HERE = ["--dir", str(DATA)]


def dev(*more: object, nodes: int = 1, fronts: int = 1, partitions: int | None = 4, **how: Any) -> Result:
    """Run `parley dev --detach`. The caller checks the result."""
    sized = ["--partitions", partitions] if partitions else []
    return resume_dev("--nodes", nodes, "--frontends", fronts, *sized, "--port", PORT, *more, **how)


def resume_dev(*more: object, **how: Any) -> Result:
    """Like dev(), but with the size and the ports that the folder has recorded."""
    check_reports(*DATA.glob("*d-*.log"))  # --fresh deletes the logs.
    return cli("dev", "--detach", *HERE, *more, **how)


@atexit.register
def stop_dev() -> None:
    if any(DATA.glob("*.pid")):
        cli("dev", "--stop", *HERE).ok()
    check_reports(*DATA.glob("*d-*.log"))


def dev_pid(name: str) -> int:
    """Return the process id of a daemon such as logd-1."""
    return int((DATA / f"{name}.pid").read_text().split()[0])


def command(*words: object, build: Path = TESTED) -> list[str]:
    return [str(build / "parley"), *map(str, words), *HERE]


def parley(*words: object, code: int = 0, build: Path = TESTED, **how: Any) -> str:
    """Run the command under test. Return its stdout, and also its stderr if it is expected to fail."""
    result = cli(*words, *HERE, build=build, **how).want("parley", code)
    return result.out if code else result.stdout


def helper(*words: object, **how: Any) -> str:
    """Run a command that is not under test. A release build starts faster than a sanitized one."""
    return parley(*words, build=BUILD, **how)
