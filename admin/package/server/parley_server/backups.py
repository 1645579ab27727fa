"""Configures and schedules the backups."""
import argparse
import re
import secrets
from pathlib import Path

from .files import change, daemon_settings, read, saved, values, write
from .paths import BACKUP_KEY, BACKUP_LOGIN, BACKUP_SETTINGS, DEFAULT_BACKUPS, ETC
from .system import attempt, run, show, systemctl

BACKUP_TIMERS = ["parley-backup.timer", "parley-backup-revocations.timer", "parley-backup-verify.timer"]
CONTINUOUS_UNIT = "parley-backup-continuous"
BACKUP_UNITS = [*BACKUP_TIMERS, CONTINUOUS_UNIT]  # These run on every machine.
LOCAL_FILE_SYSTEMS = {"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "overlay", "tmpfs"}
S3_OPTIONS = ["--s3-endpoint", "--s3-region", "--s3-login", "--outbound-proxy", "--outbound-proxy-login"]
# A pattern for the names of settings that hold a path. data-key is left out, because it belongs on another disk.
FILE_SETTINGS = r"(?:[^=#;\s]*-(?:account|ca|cert|file|login|secret|token)|tls-key|apns-key|key|turn)"


def is_bucket(folder: str) -> bool:
    return folder.startswith("s3://")


def backup_setting(name: str) -> str:
    return (values(BACKUP_SETTINGS, f"PARLEY_BACKUP_{name}") or [""])[-1]


def shares_destination() -> bool:
    folder = backup_setting("DIR")
    return is_bucket(folder) or not set(attempt("findmnt", "--noheadings", "--output=FSTYPE", "--target",
                                                folder).stdout.split()[-1:]) <= LOCAL_FILE_SYSTEMS


def without(words: list[str], *names: str) -> list[str]:
    """Remove these options and their values."""
    return [word for before, word in zip(["", *words], words)
            if before not in names and word.split("=")[0] not in names]


def bucket_options(options: argparse.Namespace) -> list[str]:
    """Return the options of `parley backup`: those saved in backup.env, with the S3 options given to setup."""
    words = backup_setting("OPTIONS").split() if BACKUP_SETTINGS.exists() else ["--key", str(BACKUP_KEY)]
    for name, value in zip(S3_OPTIONS, (options.s3_endpoint, options.s3_region, options.s3_login)):
        if value:
            words = [*without(words, name), name, value]
    return words


def configure_backups(options: argparse.Namespace) -> None:
    if not BACKUP_SETTINGS.exists():
        if not BACKUP_KEY.exists():
            write(BACKUP_KEY, secrets.token_hex(32) + "\n")
        write(BACKUP_SETTINGS, f"PARLEY_BACKUP_DIR={DEFAULT_BACKUPS}\nPARLEY_BACKUP_OPTIONS=--key {BACKUP_KEY}\n"
                               "PARLEY_BACKUP_QUICK=1\nPARLEY_BACKUP_MONTHS=2\n")
        if options.backup_dir:  # The default folder shares the data's disk, where the objects may not fit.
            change(BACKUP_SETTINGS, {"PARLEY_BACKUP_OBJECTS": [str(ETC)]})
    if "--key" in backup_setting("OPTIONS") and not values(BACKUP_SETTINGS, "PARLEY_BACKUP_SETTINGS"):
        change(BACKUP_SETTINGS, {"PARLEY_BACKUP_SETTINGS": [str(ETC)]})
    folder = options.backup_dir or backup_setting("DIR")
    if folder.startswith("/"):
        Path(folder).mkdir(mode=0o700, parents=True, exist_ok=True)
        local_options = " ".join(without(backup_setting("OPTIONS").split(), *S3_OPTIONS))
        change(BACKUP_SETTINGS, {"PARLEY_BACKUP_OPTIONS": [local_options]})
    elif is_bucket(folder) and (options.backup_dir or options.s3_endpoint or options.s3_region or options.s3_login):
        # A dry run lists the bucket, so a wrong address or login fails before it replaces one that works.
        run("parley", "backup", "forget", folder, "--keep-last", "1000000", "--dry-run", *bucket_options(options))
        if options.s3_login:
            write(BACKUP_LOGIN, read(Path(options.s3_login)))
            options.s3_login = str(BACKUP_LOGIN)
        change(BACKUP_SETTINGS, {"PARLEY_BACKUP_OPTIONS": [" ".join(bucket_options(options))]})
    change(BACKUP_SETTINGS, {"PARLEY_BACKUP_DIR": [folder] if folder else []})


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


def init_repository(*, take_over: bool) -> None:
    """A folder that cannot become a repository may still take backups, so the next backup decides."""
    if saved("backup-mount") == backup_setting("DIR") and not shares_destination():
        print(f"Warning: {backup_setting('DIR')} should be a network mount, but is not mounted.")
        return
    done = attempt("parley", "backup", "init", *(["--take-over"] if take_over else []))
    if done.returncode != 0:
        print(f"Warning: `parley backup init` failed: {done.stderr.strip().removeprefix('parley: ')}")
    else:
        print(done.stderr, end="")


def start_backups(*, as_repository: bool) -> None:
    # The timers' jobs take the same lock as the backup.
    run("systemctl", "stop", *BACKUP_UNITS, "parley-backup-revocations", "parley-backup-verify")
    try:
        if as_repository:
            init_repository(take_over=bool(saved("rebuilding")))
        systemctl("start", "parley-backup")
    finally:
        systemctl("enable", "--now", *(BACKUP_UNITS if as_repository else BACKUP_TIMERS))


def prune(options: argparse.Namespace) -> None:
    """The verification service applies PARLEY_BACKUP_KEEP itself. `parley` validates the file before it deletes."""
    if backup_setting("MONTHS") and not backup_setting("KEEP") and backup_setting("DIR").startswith("/"):
        show("env", f"PARLEY_CONFIG={ETC}/parley.ini", "parley", "backup", "forget")
