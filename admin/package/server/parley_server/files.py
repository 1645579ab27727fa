"""Reads and changes settings files."""
import contextlib
import os
import re
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

from .paths import ETC, RUNTIME, SETTINGS
from .system import Failure, attempt, run

SETTINGS_HEADER = "# Written by parley-server. Run `parley-server setup` to change it.\n[server]\n"


def write(path: Path, text: str, *, for_daemons: bool = False) -> None:
    """Replace a file atomically. Only root can change it."""
    draft = path.with_name(path.name + ".new")
    draft.unlink(missing_ok=True)
    with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w", encoding="utf-8",
              errors="surrogateescape") as file:
        if for_daemons:
            shutil.chown(draft, group="parley")
            draft.chmod(0o640)
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)
    folder = os.open(path.parent, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def read(path: Path) -> str:
    return path.read_text("utf-8-sig", "surrogateescape")


def content(path: Path) -> str:
    """Return a file's exact bytes as text, or an empty string if it is missing. A key can be any bytes."""
    return path.read_bytes().decode("latin-1") if path.exists() else ""


def write_content(path: Path, text: str, *, for_daemons: bool = False) -> None:
    """Write what `content` returned."""
    write(path, text.encode("latin-1").decode("utf-8", "surrogateescape"), for_daemons=for_daemons)


def values(path: Path, name: str) -> list[str]:
    """Return the values of a setting in one of the daemons' files, or in an environment file."""
    found = re.findall(rf"^[ \t]*{name.replace('-', '[-_]')}[ \t]*=(.*)$", read(path), re.MULTILINE | re.IGNORECASE)
    return [re.sub(r"\s[#;].*", "", value).strip().strip("\"'") for value in found]


def value(path: Path, name: str) -> str:
    return next(iter(values(path, name)), "") if path.exists() else ""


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
    """Return what an earlier command recorded, or an empty string."""
    return value(SETTINGS, name)


def save(settings: dict[str, str]) -> None:
    """Record values for later commands. An empty value is removed."""
    if not SETTINGS.exists():
        write(SETTINGS, SETTINGS_HEADER)
    change(SETTINGS, {name: [text] if text else [] for name, text in settings.items()})


def own_number() -> int:
    """Return the number of this machine and its node. Version 0.4 set up only machine 1, and did not record that."""
    return int(saved("machine") or 1)


def own_client() -> str:
    return value(ETC / "logd.ini", "client")


def require_setup() -> None:
    if not saved("host"):
        raise Failure("this machine is not set up yet; run `parley-server setup HOST` first")


def daemon_settings() -> list[Path]:
    return [path for path in (ETC / "logd.ini", ETC / "chatd.ini", ETC / "shared.ini") if path.exists()]


@contextlib.contextmanager
def scratch_folder(name: str) -> Iterator[Path]:
    """The folder may hold keys, so it is in memory, and the next run deletes what a crash left behind."""
    folder = RUNTIME / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(mode=0o700, parents=True)
    try:
        yield folder
    finally:
        shutil.rmtree(folder)


def old_name(folder: Path) -> Path:
    return folder.with_name(f"{folder.name}.old-{time.strftime('%Y%m%d-%H%M%S')}")


def set_aside(folder: Path, target: Path) -> None:
    """Move a folder's contents to `target`. The folder itself stays, because it may be a mount point or a link."""
    if not target.exists():
        draft = folder.with_name(folder.name + ".moving")
        for how in "--link", "--reflink=auto":  # Links take no space, but work only within one file system.
            shutil.rmtree(draft, ignore_errors=True)
            done = attempt("cp", "--archive", how, f"{folder}/.", draft)
            if done.returncode == 0:
                break
        else:
            shutil.rmtree(draft, ignore_errors=True)
            raise Failure(f"cannot copy {folder} to {target}: {done.stderr.splitlines()[-1]}")
        draft.rename(target)
    run("sync", "--file-system", target)
    run("find", f"{folder}/", "-mindepth", "1", "-delete")
    print(f"Moved the contents of {folder} to {target}. Delete that folder once everything works.")
