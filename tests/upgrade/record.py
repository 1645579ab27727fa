"""Record the archive of a release: PYTHONPATH=tests/lib python3 -B tests/upgrade/record.py VERSION FOLDER

FOLDER has that release's logd, chatd, parley and web/. The programs run with a clock that is years behind, so
old_data_test.py sees today what it will see years from now.
"""
import contextlib
import os
import secrets
import sys
import time
from datetime import datetime, timezone
from pathlib import Path

from archive import Installation
from features import DIRECT, features, read_chats
from kit import Cluster, at, clock_at, until, write_settings
from kit.sandbox import print_logs

RECORDED_ON = datetime(2021, 1, 4, 12, tzinfo=timezone.utc)
PARTITIONS = 2


def create_cluster(site):
    """From 0.2 on, the map changes afterward: 0.2 grows to three nodes, and later releases move their node."""
    if site.release == (0, 1):
        web = site.cluster.build / "source/chatd/web"
        folder = site.cluster.dev("--fronts", 1, "--partitions", PARTITIONS, "--web", web)
        site.parley("dev", "--stop", "--dir", folder).ok()
        for path in folder.iterdir():
            path.replace(path.name)
        folder.rmdir()
        site.start_nodes(memory=32 << 20)
    elif site.release == (0, 2):
        site.start_nodes()
        site.cluster.init(at(1), "--alone", "--partitions", PARTITIONS)
        site.parley("cluster", "add", at(2), at(3), "--nodes", at(1)).ok()
    else:
        site.encrypt_at_rest()
        site.start_nodes(peer=at(301))
        site.cluster.init(at(1), "--single-node", "--partitions", PARTITIONS)
        site.move(100)
    site.wait_until_healthy()


def flush(site):
    """Fill the write buffers until every partition has written a run. From 0.2 on, the backup has that effect."""
    with site.device("filler") as device:
        for number in range(5000):
            if all(any(part.glob("*.run")) for part in Path().glob("logd-?/part-*")):
                return
            device.do("send", c=f"d/filler/other{number % 8}", n=number // 8 + 1, k="msg", b={"text": "x" * 15000})
    raise AssertionError("the nodes have not flushed")


def back_up_continuously(site):
    """Set up a repository, and store one message in a segment after its first backup."""
    write_settings(Path("etc/parley.ini"), nodes=at(*site.nodes))
    os.environ["PARLEY_CONFIG"] = os.path.abspath("etc/parley.ini")
    site.parley("backup", "init", *site.backup).ok()
    site.parley("backup").ok()
    writer = site.cluster.spawn("writer", site.cluster.build / "parley", "backup", "continuous", "--every", 1)
    site.user("carol").send("d/carol/dave", "only in a segment")
    until(lambda: read_chats(site)["dave"]["d/carol/dave"]["unread"] == 2, "Dave's inbox has the message")
    since = time.monotonic()
    site.watch("status", "--json").until("the segment is stored", lambda status: any(
        backup["loss_ms"] / 1000 + 1 < time.monotonic() - since for backup in status.json["backups"]))
    writer.stop()


def back_up(site):
    """Make a backup. A message is then deleted, which only the revocations record."""
    erik, monthly = site.user("erik"), ["--monthly"] if site.release == (0, 4) else []
    doomed = erik.send("d/erik/fay", "deleted after the backup")
    if site.release >= (0, 3):
        Path("backup.key").write_text(secrets.token_hex(32))
        site.recorded["settings"] = Path("etc/logd.ini").read_text()
    if site.release >= (0, 5):
        back_up_continuously(site)
    else:
        whole = ["--settings", "etc", "--objects", "etc"] if site.release == (0, 4) else []
        site.parley("backup", *site.backup, *monthly, *whole).ok()
    site.recorded["in the backup"] = read_chats(site)
    erik.send("d/erik/fay", k="del", re=doomed)
    site.parley("backup", "revocations", *site.backup, *monthly).ok()


def write_unflushed(site):
    """These events are only in the write-ahead log when the nodes are killed."""
    with site.device("bob") as bob:
        for n in 2, 3:
            bob.do("send", c=DIRECT, n=n, k="msg", b={"text": f"unflushed {n}"})
    until(lambda: read_chats(site)["alice"][DIRECT]["unread"] == 3, "Alice's inbox has the messages")


def record(site):
    create_cluster(site)
    site.start_front()
    for feature in features(site):
        print(type(feature).__name__, flush=True)
        feature.record()
    if site.release == (0, 1):
        flush(site)
    else:
        back_up(site)
    write_unflushed(site)
    site.recorded["at the end"] = read_chats(site)
    site.cluster.fronts[1].stop()  # Otherwise, the log of the search index would double the archive.
    site.kill()
    site.pack()
    print(f"{site.archive}: {site.archive.stat().st_size} bytes")


def main(version, folder):
    os.environ.update(clock_at(f"{RECORDED_ON.timestamp() - time.time():+.0f}"))
    with Cluster(Path(folder).absolute()) as cluster, contextlib.chdir(cluster.dir), contextlib.ExitStack() as stack:
        try:
            record(Installation(cluster, tuple(map(int, version.split("."))), stack.callback))
        except Exception:
            print_logs()
            raise


main(*sys.argv[1:]) if len(sys.argv) == 3 else sys.exit(__doc__)
