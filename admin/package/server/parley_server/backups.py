"""Configures the backups, and starts their service on every machine."""
import argparse
import re
import secrets
from pathlib import Path

from .files import change, daemon_settings, old_name, read, save, saved, values, write
from .paths import BACKUP_KEY, BACKUP_LOGIN, BACKUP_SETTINGS, DEFAULT_BACKUPS, ETC
from .system import Failure, attempt, run, systemctl

BACKUP_UNIT = "parley-backup-continuous"
LOCAL_FILE_SYSTEMS = {"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "overlay", "tmpfs", "jfs",
                      "ntfs3", "vfat", "exfat"}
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


def check_no_backups(options: argparse.Namespace) -> None:
    """A new, empty cluster in front of existing backups usually means that --restore was forgotten."""
    folder = options.backup_dir or DEFAULT_BACKUPS
    if not is_bucket(folder) and not Path(folder).exists():
        return
    place = without(bucket_options(options), "--key") if is_bucket(folder) else []
    done = attempt("parley", "backup", "list", folder, *place)
    if " UTC " in done.stdout or "encrypted" in done.stderr:
        raise Failure(f"nothing was changed, because {folder} has backups. To continue with them, add --restore and "
                      "their recovery file. To start empty, pass another --backup-dir.")
    if done.returncode != 0:
        raise Failure(f"nothing was changed: {done.stderr.strip().removeprefix('parley: ')}")


def move_backups(options: argparse.Namespace) -> None:
    """`init` switches only to a place that works, and leaves a pointer to it in the old one."""
    place = without(bucket_options(options), "--key") if is_bucket(options.backup_dir) else []
    if not place:
        Path(options.backup_dir).mkdir(mode=0o700, parents=True, exist_ok=True)
    done = attempt("parley", "backup", "init", options.backup_dir, *place)
    if done.returncode != 0:
        raise Failure(f"backups still go to {backup_setting('DIR')}, because `parley backup init` failed:\n"
                      + done.stderr.strip())
    print(done.stderr, end="")


def configure_backups(options: argparse.Namespace) -> None:
    if BACKUP_SETTINGS.exists() and options.backup_dir not in (None, backup_setting("DIR")) and not saved("rebuilding"):
        move_backups(options)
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
                 *folder.glob("repository"), *folder.glob("head"), *folder.glob("encrypted-at-rest")]:
        target.mkdir(mode=0o700, exist_ok=True)
        path.rename(target / path.name)
    if target.exists():
        print(f"Moved this machine's backups to {target}.")


def init_repository(*, take_over: bool) -> None:
    done = attempt("parley", "backup", "init", *(["--take-over"] if take_over else []))
    if done.returncode != 0:
        raise Failure(f"`parley backup init` failed: {done.stderr.strip().removeprefix('parley: ')}")
    print(done.stderr, end="")


def start_backups() -> None:
    """Make a backup for `setup`. The service starts even if that fails, because it keeps trying, and reports it."""
    run("systemctl", "stop", BACKUP_UNIT)
    try:
        if lacks_mount():
            raise Failure(f"{backup_setting('DIR')} should be a network mount, but is not mounted. Mount it, or pass "
                          "--backup-dir to use a local folder.")
        init_repository(take_over=bool(saved("rebuilding")))
        run("parley", "backup")
    finally:
        systemctl("enable", "--now", BACKUP_UNIT)


def follow_backups(*, take_over: bool) -> None:
    """Back up to the folder that `setup` chose on another machine, which has prepared it unless it is local."""
    folder = backup_setting("DIR")
    if folder.startswith("/"):
        Path(folder).mkdir(mode=0o700, parents=True, exist_ok=True)
    try:
        if lacks_mount():
            raise Failure(f"{folder} should be a network mount")
        init_repository(take_over=take_over and not shares_destination())
    except Failure as failure:
        print(f"Warning: this machine makes no backups until that is corrected: {failure}")
    systemctl("enable", "--now", BACKUP_UNIT)
    save({"backup-dir": folder})
