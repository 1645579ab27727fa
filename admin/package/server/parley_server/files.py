"""Reads and changes settings files."""
import os
import re
import shutil
from pathlib import Path

from .paths import ETC, SETTINGS
from .system import Failure


def write(path: Path, text: str, *, for_daemons: bool = False) -> None:
    """Replace a file atomically. Only root can change it."""
    draft = path.with_name(path.name + ".new")
    draft.unlink(missing_ok=True)
    with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w", errors="surrogateescape") as file:
        if for_daemons:
            shutil.chown(draft, group="parley")
            draft.chmod(0o640)
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)


def read(path: Path) -> str:
    return path.read_text("utf-8-sig", "surrogateescape")


def values(path: Path, name: str) -> list[str]:
    """Return the values of a setting in one of the daemons' files, or in an environment file."""
    found = re.findall(rf"^[ \t]*{name.replace('-', '[-_]')}[ \t]*=(.*)$", read(path), re.MULTILINE | re.IGNORECASE)
    return [re.sub(r"\s[#;].*", "", value).strip().strip("\"'") for value in found]


def change(path: Path, settings: dict[str, list[str]]) -> None:
    """Give settings new values, and keep the other lines of the file as they are."""
    if all(values(path, name) == wanted for name, wanted in settings.items()):
        return
    lines = read(path).splitlines()
    separator = "=" if path.suffix == ".env" else " = "
    for name, wanted in settings.items():
        places = [i for i, line in enumerate(lines) if line.split("=")[0].strip().lower().replace("_", "-")
                  == name.lower().replace("_", "-")]
        first = places[0] if places else len(lines)
        rest = [line for i, line in enumerate(lines) if i > first and i not in places]
        lines[first:] = [name + separator + value for value in wanted] + rest
    write(path, "\n".join(lines) + "\n", for_daemons=path.name in ("logd.ini", "chatd.ini"))


def saved(name: str) -> str:
    """Return what an earlier run of setup recorded, or an empty string."""
    return next(iter(values(SETTINGS, name)), "") if SETTINGS.exists() else ""


def require_setup() -> None:
    if not saved("host"):
        raise Failure("this machine is not set up yet; run `parley-server setup HOST` first")


def daemon_settings() -> list[Path]:
    return [path for path in (ETC / "logd.ini", ETC / "chatd.ini") if path.exists()]
