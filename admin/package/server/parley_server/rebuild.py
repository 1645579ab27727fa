"""Rebuilds a cluster on this machine, from a backup or from its own data."""
import argparse
import os
import shutil

from .backups import bucket_options, is_bucket
from .files import change, values
from .https import https_settings
from .node import LOCAL_NODE, LOCAL_PEER
from .paths import BACKUP_KEY, BACKUP_SETTINGS, CLUSTER_ID, DEFAULT_BACKUPS, ETC, SETTINGS, STATE
from .system import Failure, run


def restore_source(options: argparse.Namespace) -> list[str]:
    """Return the folder to restore from, followed by the options that open it."""
    if not options.restore:
        return []
    if not BACKUP_KEY.exists():
        raise Failure(f"copy the key of the backup to {BACKUP_KEY} first")
    return [options.restore, *(bucket_options(options) if is_bucket(options.restore) else ["--key", str(BACKUP_KEY)])]


def restore_settings(source: list[str], backup_dir: str | None = None) -> None:
    """Take the settings and secrets from a backup, if it has those of a machine that this script set up."""
    draft = STATE / "restored-settings"
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir(mode=0o700)
    try:
        run("parley", "backup", "settings", source[0], draft, *source[1:])
        if not (draft / SETTINGS.name).exists():
            print("The backup has no settings of parley-server, so this machine gets new ones.")
            return
        (draft / CLUSTER_ID.name).unlink(missing_ok=True)
        if values(draft / "logd.ini", "client") != [LOCAL_NODE]:
            print("The backup is from a larger cluster. It is restored to this machine, which serves HTTPS itself.")
            change(draft / "logd.ini", {"client": [LOCAL_NODE], "peer": [LOCAL_PEER], "listen-client": [],
                                        "listen-peer": []})
            change(draft / "chatd.ini", {"nodes": [LOCAL_NODE], "proxy": [], **https_settings()})
            change(draft / "parley.ini", {"nodes": [LOCAL_NODE]})
        if (draft / BACKUP_SETTINGS.name).exists():
            moves = not backup_dir and values(draft / BACKUP_SETTINGS.name, "PARLEY_BACKUP_DIR") != [DEFAULT_BACKUPS]
            if moves and values(draft / BACKUP_SETTINGS.name, "PARLEY_BACKUP_OBJECTS"):
                change(draft / BACKUP_SETTINGS.name, {"PARLEY_BACKUP_OBJECTS": []})
                print("New backups leave out S3 objects, which may not fit on this disk. To include them, use "
                      f"--backup-dir, and add PARLEY_BACKUP_OBJECTS={ETC} to {BACKUP_SETTINGS}.")
            # The old server may still be running and writing to its folder or bucket.
            change(draft / BACKUP_SETTINGS.name, {"PARLEY_BACKUP_DIR": [DEFAULT_BACKUPS]})
        # server.ini goes first, so that the next run accepts what an interrupted one left.
        for path in sorted(draft.iterdir(), key=lambda path: path.name != SETTINGS.name):
            if not os.path.lexists(ETC / path.name):
                copy = ETC / f"{path.name}.new"
                run("cp", "--archive", "--no-target-directory", path, copy)
                run("sync", "--file-system", ETC)
                copy.rename(ETC / path.name)
        print(f"Restored the settings in {ETC}.")
    finally:
        shutil.rmtree(draft)
