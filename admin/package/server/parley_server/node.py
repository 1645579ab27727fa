"""Creates the daemons' settings, and starts this machine's node."""
import re
import shutil
from pathlib import Path

from .certificates import certificates_of
from .cluster import Cluster, LOCAL_NODE
from .files import change, content, own_number, read, save, scratch_folder, value, values, write, write_content
from .https import https_settings
from .network import with_port
from .paths import AUTHORITY, CLUSTER_ID, DATA, ETC, MANUAL, SETTINGS, TRUSTED
from .system import Failure, run, show, systemctl


def check_unused() -> None:
    found = [path for path in (*ETC.glob("logd*.ini"), ETC / "chatd.ini", ETC / "data.key", DATA / "identity")
             if path.exists()]
    if found and not SETTINGS.exists():
        raise Failure(f"{found[0]} belongs to an installation that was not made with parley-server, so nothing was "
                      "changed. To manage it with parley-server, add --adopt with the folder that has its ca.key.")


def create_settings() -> None:
    """Create the keys and settings in a draft folder, commit that by renaming it, then move its files into place."""
    save({})
    if not AUTHORITY.exists() and not TRUSTED.exists():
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


def has_data() -> bool:
    return (DATA / "identity").exists()


def set_identity(folder: Path, number: int, address: str = "") -> None:
    """Point the settings in `folder` to the certificates that the agent renews, and to the node's address."""
    for settings, certificate in zip(("logd.ini", "chatd.ini", "parley.ini"), certificates_of(number)):
        change(folder / settings, {"cluster-cert": [f"{ETC}/{certificate}.pem"], "cluster-ca": [str(TRUSTED)]})
    if re.fullmatch(rf"{ETC}/chat\d+\.pem", value(folder / "chatd.ini", "tls-cert")):
        change(folder / "chatd.ini", {"tls-cert": [f"{ETC}/chat{number}.pem"]})
    change(folder / "logd.ini", {"node": [str(number)]})
    if address:
        change(folder / "logd.ini", {"client": [with_port(address, 7001)], "peer": [with_port(address, 7101)],
                                     "listen-client": [], "listen-peer": []})


def adoptable_number() -> int:
    """Return the number of a node that was installed step by step, if parley-server can manage it."""
    logd = ETC / "logd.ini"
    if (any(ETC.glob("logd-*.ini")) or not value(logd, "node").isdecimal() or Path(value(logd, "dir")) != DATA
            or value(logd, "cluster-ca") != str(TRUSTED)):
        raise Failure(f"nothing was changed: parley-server manages one node per machine, with its settings in {logd}, "
                      f"its data in {DATA}, and TLS with {TRUSTED}")
    return int(value(logd, "node"))


def complete_settings() -> None:
    """Create the settings that this machine lacks, and make sure that the daemons cannot change any."""
    with scratch_folder("template") as draft:
        run("parley", "setup", "127.0.0.1", "--dir", draft / "all")
        for name in "data.key", "parley.ini", "chatd.ini", "logd.ini":
            if not (ETC / name).exists():
                write(ETC / name, read(draft / "all/1" / name), for_daemons=name != "parley.ini")
    shutil.chown(ETC, "root", "parley")
    ETC.chmod(0o750)
    for path in ETC / "logd.ini", ETC / "chatd.ini", TRUSTED:
        if not path.is_symlink() and path.stat().st_uid != 0:
            write_content(path, content(path), for_daemons=True)


def open_node(address: str) -> None:
    """Let other machines reach a single node. It keeps listening on 127.0.0.1 too, so users stay connected."""
    anywhere = "::" if ":" in address else "0.0.0.0"
    change(ETC / "logd.ini", {"client": [with_port(address, 7001)], "peer": [with_port(address, 7101)],
                              "listen-client": [with_port(anywhere, 7001)], "listen-peer": [with_port(anywhere, 7101)]})
    systemctl("restart", "logd")
    run("parley", "cluster", "move", "--nodes", with_port(address, 7001))


def has_grown() -> bool:
    """Whether other nodes may hold the data. Nodes on other machines cannot reach the address that setup writes."""
    return values(ETC / "logd.ini", "client") != [LOCAL_NODE]


def start_node(restore: list[str]) -> None:
    systemctl("enable", "--now", "logd")
    if not has_data() and has_grown():
        raise Failure(f"{DATA} has no data, but this machine is one node of a larger cluster. Mount its disk and "
                      f"restart logd, or run `parley cluster replace {own_number()}` to copy the data from the other "
                      "nodes. If they have lost it too, add --restore and --machines.")
    if CLUSTER_ID.exists() and not has_data() and not restore:
        raise Failure(f"this machine was set up before, but {DATA} has no data. Mount its disk and restart logd, or "
                      "add --restore FILE to restore a backup.")
    if CLUSTER_ID.exists() and read(CLUSTER_ID).strip() and has_data():
        if restore:
            print(f'{DATA} already has data, so nothing is restored. To replace that data, see "Restore a backup" in '
                  f"{MANUAL}/one-machine.md.")
        return
    if restore and not (has_data() and Cluster().is_restored()):
        # An empty file lets the next run resume the restore, and still keeps it from creating an empty cluster.
        if CLUSTER_ID.exists():
            write(CLUSTER_ID, "")
        show("parley", "restore", *restore, "--nodes", LOCAL_NODE)
    run("parley", "cluster", "bootstrap", "--single-node", "--id-file", CLUSTER_ID)
