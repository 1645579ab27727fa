"""Creates the daemons' settings, and starts this machine's node."""
import shutil

from .files import change, daemon_settings, read, values, write
from .https import https_settings
from .paths import AUTHORITY, CLUSTER_ID, DATA, ETC, MANUAL, SETTINGS
from .system import Failure, run, show, systemctl

LOCAL_NODE = "127.0.0.1:7001"
LOCAL_PEER = "127.0.0.1:7101"


def check_unused() -> None:
    found = [path for path in (*ETC.glob("logd*.ini"), ETC / "chatd.ini", ETC / "data.key", DATA / "identity")
             if path.exists()]
    if found and not SETTINGS.exists():
        raise Failure(f"{found[0]} belongs to an installation that was not made with parley-server, so nothing was "
                      f"changed. To add HTTPS and backups to it, see {MANUAL}/install.md.")


def create_settings() -> None:
    """Create the keys and settings in a draft folder, commit that by renaming it, then move its files into place."""
    if not SETTINGS.exists():
        write(SETTINGS, "# Written by `parley-server setup`. Run that command again to change it.\n[server]\n")
    if not any(path.exists() for path in (AUTHORITY, ETC / "data.key", ETC / "logd.ini")):
        draft = ETC / "ca.new"
        shutil.rmtree(draft, ignore_errors=True)
        run("parley", "setup", "127.0.0.1", "--dir", draft)
        change(draft / "1/chatd.ini", https_settings())
        run("sync", "--file-system", draft)
        draft.rename(AUTHORITY)
    if (AUTHORITY / "1").exists():
        for file in (AUTHORITY / "1").iterdir():
            if not (ETC / file.name).exists():
                write(ETC / file.name, read(file), for_daemons=file.name not in ("operator.pem", "parley.ini"))
        run("sync", ETC)
        shutil.rmtree(AUTHORITY / "1")


def has_grown() -> bool:
    """Whether other nodes may hold the data. Nodes on other machines cannot reach the address that setup writes."""
    return values(ETC / "logd.ini", "client") != [LOCAL_NODE]


def has_buckets() -> bool:
    return any(values(path, "cold-bucket") or values(path, "s3") for path in daemon_settings())


def start_node(restore: list[str]) -> None:
    systemctl("enable", "--now", "logd")
    has_data = (DATA / "identity").exists()
    if not has_data and has_grown():
        raise Failure(f"{DATA} has no data, but this machine is one node of a larger cluster. Mount its disk and "
                      "restart logd, or run `parley cluster replace 1` to copy the data from the other nodes. If they "
                      f'have lost it too, see "Restore a backup" in {MANUAL}/backup-and-recovery.md.')
    if CLUSTER_ID.exists() and not has_data and not restore:
        raise Failure(f"this machine was set up before, but {DATA} has no data. Mount its disk and restart logd, or "
                      "add --restore FOLDER to restore a backup.")
    if CLUSTER_ID.exists() and read(CLUSTER_ID).strip() and has_data:
        if restore:
            print(f'{DATA} already has data, so nothing is restored. To replace that data, see "Restore a backup" in '
                  f"{MANUAL}/one-machine.md.")
        return
    if restore:
        # An empty file lets the next run resume the restore, and still keeps it from creating an empty cluster.
        if CLUSTER_ID.exists():
            write(CLUSTER_ID, "")
        show("parley", "restore", *restore, *(["--objects", str(ETC)] if has_buckets() else []), "--nodes", LOCAL_NODE)
    run("parley", "cluster", "bootstrap", "--single-node", "--id-file", CLUSTER_ID)
