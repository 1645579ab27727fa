"""Sets up the repository, and starts the backup service on every machine."""
import argparse
import json
import re
import shlex
from pathlib import Path

from .files import content, daemon_settings, old_name, read, save, saved, values, write
from .paths import BACKUP_ENVIRONMENT, BACKUP_LOGIN, DEFAULT_BACKUPS, ETC, RECOVERY_FILE
from .system import Failure, attempt, run, systemctl

BACKUP_UNIT = "parley-backup-continuous"
LOCAL_FILE_SYSTEMS = {"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "overlay", "tmpfs", "jfs",
                      "ntfs3", "vfat", "exfat"}
S3_OPTIONS = ["s3-endpoint", "s3-region", "s3-login"]
# A pattern for the names of settings that hold a path. data-key is left out, because it belongs on another disk.
FILE_SETTINGS = r"(?:[^=#;\s]*-(?:account|ca|cert|file|login|secret|token)|tls-key|apns-key|key|turn)"


def is_bucket(folder: str) -> bool:
    return folder.startswith("s3://")


def recovery_members(text: str) -> dict[str, str]:
    """Return nothing if the text is not a recovery file. See log/FORMAT.md."""
    try:
        members = json.loads(text.removeprefix("\xef\xbb\xbf"))
        return dict(members) if members["parley-recovery"] == 1 and members["folder"] else {}
    except (ValueError, TypeError, KeyError):
        return {}


def repository_place(etc: Path = ETC) -> str:
    """Return "" if there is none. The settings of version 0.5 have only backup.env, until `init` converts it."""
    if (etc / RECOVERY_FILE.name).exists():
        return recovery_members(content(etc / RECOVERY_FILE.name)).get("folder", "")
    old = etc / BACKUP_ENVIRONMENT.name
    return (values(old, "PARLEY_BACKUP_DIR") or [""])[-1] if old.exists() else ""


def is_shared(folder: str) -> bool:
    return is_bucket(folder) or not set(attempt("findmnt", "--noheadings", "--output=FSTYPE", "--target",
                                                folder).stdout.split()[-1:]) <= LOCAL_FILE_SYSTEMS


def bucket_options(options: argparse.Namespace, folder: str) -> list[str]:
    """Return the S3 options that setup was given. `parley` adds the saved ones, unless they name another server."""
    given = zip(S3_OPTIONS, (options.s3_endpoint, options.s3_region, options.s3_login))
    return [f"--{name}={text}" for name, text in given if text and is_bucket(folder)]


def run_backup_command(*words: str) -> None:
    """Run it with the AWS variables that the backup service gets."""
    lines = read(BACKUP_ENVIRONMENT) if BACKUP_ENVIRONMENT.exists() else ""
    names = re.findall(r"(?m)^[ \t]*(AWS_\w+|SSL_CERT_FILE)[ \t]*=", lines)
    done = attempt("parley", "backup", *words, variables={name: values(BACKUP_ENVIRONMENT, name)[-1] for name in names})
    if done.returncode != 0:
        raise Failure(f"`{shlex.join(['parley', 'backup', *words])}` failed: "
                      + done.stderr.strip().removeprefix("parley: "))
    print(done.stderr, end="")


def check_no_backups(options: argparse.Namespace) -> None:
    """A new, empty cluster in front of existing backups usually means that --restore was forgotten."""
    folder = options.backup_dir or DEFAULT_BACKUPS
    if not is_bucket(folder) and not Path(folder).exists():
        return
    done = attempt("parley", "backup", "list", folder, *bucket_options(options, folder))
    if " UTC " in done.stdout or "encrypted" in done.stderr:
        raise Failure(f"nothing was changed, because {folder} has backups. To continue with them, add --restore and "
                      "their recovery file. To start empty, pass another --backup-dir.")
    if done.returncode != 0:
        raise Failure(f"nothing was changed: {done.stderr.strip().removeprefix('parley: ')}")


def warn_of_files_without_backup() -> None:
    """The daemons open some of these files only when they need them, so they start even if one is missing."""
    for settings in daemon_settings():
        # A path may follow a key's ids, and precede the next key or a relay's address.
        text = "\n".join(values(settings, FILE_SETTINGS))
        for path in map(Path, re.findall(r"(?m)(?:^|:)(/.*?)(?=[, ]+\w+:|$)", text)):
            if path.is_relative_to(ETC):
                continue
            advice = "Move it there, and update the setting." if path.exists() else "It is missing; put it back."
            print(f"Warning: {settings} names {path}, but backups include only {ETC}. {advice}")


def set_local_backups_aside() -> None:
    """They belong to the cluster that this machine leaves, and need its key."""
    if not repository_place().startswith("/") or is_shared(repository_place()):
        return
    folder = Path(repository_place())
    target = old_name(folder / "parley")
    for path in [*folder.glob("[0-9][0-9][0-9][0-9]-[01][0-9]*"), *folder.glob("objects-*"),
                 *folder.glob("repository"), *folder.glob("head"), *folder.glob("encrypted-at-rest")]:
        target.mkdir(mode=0o700, exist_ok=True)
        path.rename(target / path.name)
    if target.exists():
        print(f"Moved this machine's backups to {target}.")


def init_repository(folder: str, *words: str) -> None:
    """`init` switches only to a place that works, and leaves a pointer to it in the old one."""
    if folder.startswith("/"):
        if saved("backup-mount") == folder and not is_shared(folder):
            raise Failure(f"{folder} should be a network mount, but is not mounted. Mount it, or run `parley-server "
                          "setup` with --backup-dir to use a local folder.")
        Path(folder).mkdir(mode=0o700, parents=True, exist_ok=True)
    try:
        run_backup_command("init", *words)
    except Failure as failure:
        place = repository_place()
        raise Failure(f"this machine still uses {place}, because {failure}") if place not in ("", folder) else failure


def configure_backups(options: argparse.Namespace) -> None:
    """A restore from a recovery file continues in that repository. Any other folder may be only a copy."""
    confirmation = ["--yes"] if saved("rebuilding") else []
    members = recovery_members(content(Path(options.restore))) if Path(options.restore or "").is_file() else {}
    if members and not (options.backup_dir or repository_place()):
        init_repository(members["folder"], options.restore, *confirmation)
    folder = options.backup_dir or repository_place() or DEFAULT_BACKUPS
    if options.backup_dir and saved("backup-mount") == folder and not is_shared(folder):
        save({"backup-mount": ""})
    named = [] if folder == repository_place() else [folder]
    init_repository(folder, *named, *bucket_options(options, folder), *confirmation)
    save({"backup-mount": folder if is_shared(folder) else ""})
    if options.s3_login and is_bucket(folder):  # Only now, so that a wrong login replaces none that works.
        write(BACKUP_LOGIN, read(Path(options.s3_login)))
        init_repository(folder, f"--s3-login={BACKUP_LOGIN}")


def start_backups(options: argparse.Namespace) -> None:
    """Make a backup for `setup`. The service starts even if that fails, because it keeps trying, and reports it."""
    run("systemctl", "stop", BACKUP_UNIT)
    try:
        configure_backups(options)
        run_backup_command()
    finally:
        if repository_place():
            systemctl("enable", "--now", BACKUP_UNIT)
