"""Configures and schedules the backups.

Every machine runs the continuous backup, which does all the work for a repository. The timers run only for a folder
that could not become one. The continuous backup then keeps warning the administrators.
"""
import argparse
import re
import secrets
from pathlib import Path

from .files import change, daemon_settings, old_name, read, save, saved, values, write
from .paths import BACKUP_KEY, BACKUP_LOGIN, BACKUP_SETTINGS, DEFAULT_BACKUPS, ETC
from .system import Failure, attempt, run, show, systemctl

BACKUP_SERVICES = ["parley-backup", "parley-backup-revocations", "parley-backup-verify"]
BACKUP_TIMERS = [f"{service}.timer" for service in BACKUP_SERVICES]
CONTINUOUS_UNIT = "parley-backup-continuous"
BACKUP_UNITS = [*BACKUP_TIMERS, CONTINUOUS_UNIT]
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


def lacks_mount() -> bool:
    return saved("backup-mount") == backup_setting("DIR") and not shares_destination()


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
    # The default folder shares the data's disk, where the objects may not fit. An empty value means --no-objects.
    if options.backup_dir and Path(folder) != Path(DEFAULT_BACKUPS) and not values(BACKUP_SETTINGS,
                                                                                   "PARLEY_BACKUP_OBJECTS"):
        change(BACKUP_SETTINGS, {"PARLEY_BACKUP_OBJECTS": [str(ETC)]})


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
    if not BACKUP_SETTINGS.exists() or not backup_setting("DIR").startswith("/") or shares_destination():
        return
    folder = Path(backup_setting("DIR"))
    target = old_name(folder / "parley")
    for path in [*folder.glob("[0-9][0-9][0-9][0-9]-[01][0-9]*"), *folder.glob("objects-*"),
                 *folder.glob("repository"), *folder.glob("head")]:
        target.mkdir(mode=0o700, exist_ok=True)
        path.rename(target / path.name)
    if target.exists():
        print(f"Moved this machine's backups to {target}.")


def init_repository(*, take_over: bool) -> bool:
    """Return whether the folder is now a repository. If it is not, it may still take backups."""
    done = attempt("parley", "backup", "init", *(["--take-over"] if take_over else []))
    if done.returncode != 0:
        print(f"Warning: `parley backup init` failed: {done.stderr.strip().removeprefix('parley: ')}\n"
              "Timers make hourly backups instead. Fix the cause, and run `parley-server setup` on this machine.")
    else:
        print(done.stderr, end="")
    return done.returncode == 0


def enable_backups(*, timers: bool) -> None:
    wanted = [*(BACKUP_TIMERS if timers else []), CONTINUOUS_UNIT]
    systemctl("enable", "--now", *wanted)
    if not timers:
        systemctl("disable", "--now", *BACKUP_TIMERS)
        # No later run would clear a failure.
        attempt("systemctl", "reset-failed", *BACKUP_SERVICES)


def start_backups() -> bool:
    """Make a backup for `setup`, and schedule the next ones even if that fails. Return whether they are continuous."""
    run("systemctl", "stop", *BACKUP_UNITS, "parley-backup-revocations", "parley-backup-verify")
    timers = False
    try:
        if lacks_mount():
            raise Failure(f"{backup_setting('DIR')} should be a network mount, but is not mounted. Mount it, or pass "
                          "--backup-dir to use a local folder.")
        timers = not init_repository(take_over=bool(saved("rebuilding")))
        systemctl("start", "parley-backup")
    finally:
        enable_backups(timers=timers)
    return not timers


def follow_backups(*, take_over: bool) -> None:
    """Schedule the backups to the folder that `setup` chose on another machine.

    That machine has prepared a shared folder, and runs the timers if they are needed. A local one is prepared here.
    """
    folder = backup_setting("DIR")
    if folder.startswith("/"):
        Path(folder).mkdir(mode=0o700, parents=True, exist_ok=True)
    timers = False
    if lacks_mount():
        print(f"Warning: {folder} should be a network mount. This machine makes no backups until it is mounted.")
    elif not shares_destination():
        timers = not init_repository(take_over=take_over)
    enable_backups(timers=timers)
    if timers:
        systemctl("start", "--no-block", "parley-backup")
    save({"backup-dir": folder})


def prune(options: argparse.Namespace) -> None:
    """The verification service applies PARLEY_BACKUP_KEEP itself. `parley` validates the file before it deletes."""
    if backup_setting("MONTHS") and not backup_setting("KEEP") and backup_setting("DIR").startswith("/"):
        show("env", f"PARLEY_CONFIG={ETC}/parley.ini", "parley", "backup", "forget", "--yes")
