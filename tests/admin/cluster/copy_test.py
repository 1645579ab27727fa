"""A folder that is restored while no node can object loses nothing silently.

Node 3's folder is copied, a setting is written while node 2 is down, nodes 1 and 3 are killed, and
node 2 starts together with the copy. The test follows the advice of `parley status` literally."""
import os
import shutil
from pathlib import Path

from kit import ClusterCase, at, cli, main, until, watch


def healthy(what):
    watch("status").want(what, 0, "healthy")


class Copies(ClusterCase):
    def copy(self):
        self.cluster.stop(3)
        shutil.copytree("logd-3", "old")

    def put_back(self):
        self.cluster.wipe(3)
        os.rename("old", "logd-3")

    def write_and_crash(self, days):
        """Write the setting to nodes 1 and 3 only. Node 1 records node 3's progress at its own pace, so
        the setting is written until it has done so twice."""
        self.cluster.start(3)
        healthy("node 3 is back")
        self.cluster.stop(2)
        os.remove("logd-2/peers")  # Whether it has recorded anything since the copy would be a race.
        peers = Path("logd-1/peers")
        for _ in range(2):
            before = peers.read_bytes()
            cli("org", "retention", "--days", days).want("a write without node 2", 0, f"{days} days")
            until(lambda: peers.read_bytes() != before, "node 1 records the progress of node 3")
        self.cluster.kill(1, 3)

    def replace(self):
        watch("status").says("cluster replace 3")
        cli("cluster", "replace", 3).ok()

    def test_nothing_is_lost_silently(self):
        os.environ["PARLEY_NODES"] = at(1, 2, 3)
        self.cluster.start(1, 2, 3)
        self.cluster.init(at(1, 2, 3), "--partitions", 2).want("init", 0, "3 nodes")
        watch("upgrade-check").ok()  # A folder can recognize a copy of itself only after its node has met the others.
        self.restore_a_copy()
        self.move_to_another_disk()
        self.restore_a_disk_snapshot()

    def restore_a_copy(self):
        self.copy()
        self.write_and_crash(77)
        self.put_back()
        self.cluster.start(2, 3)
        watch("status", "--json").says('"copy_awaits":1,').want("the copy waits", 10)
        self.cluster.start(1)
        watch("org", "retention").ok().want("nothing is lost", 0, "77 days")
        self.replace()
        healthy("the restored node was replaced")

    def move_to_another_disk(self):
        """While node 1 is down, this needs the operator."""
        self.copy()
        self.cluster.stop(1)
        self.put_back()
        self.cluster.start(3)
        watch("status").says("delete `peers`").want("the moved folder waits", 10)
        self.cluster.stop(3)
        os.remove("logd-3/peers")
        self.cluster.start(3)
        watch("status").says("2 with a leader")
        cli("org", "retention", "--days", 78).want("two nodes take writes", 0, "78 days")
        self.cluster.start(1)
        healthy("all are back")

    def restore_a_disk_snapshot(self):
        """A snapshot keeps the inode and birth time of `peers`."""
        self.copy()
        self.write_and_crash(79)
        shutil.copyfile("old/peers", "logd-3/peers")
        os.rename("logd-3/peers", "old/peers")
        self.put_back()
        self.cluster.start(2, 3)
        watch("org", "retention").ok().want("the write is missing", 0, "78 days")
        self.cluster.start(1)
        watch("status").says("possible loss").want("the loss is reported", 10)
        # Node 1 wins the next election if its last term happens to be the later one. Each partition
        # stores the setting and has its own election, so the write may also survive in only one.
        shown = watch("org", "retention").until(
            "it answers", lambda result: result.code == 0 or "only some" in result.out)
        if shown.code != 0 or "78 days" in shown.out:
            watch("log", "dump", "logd-1/overwritten").want("the lost write is saved", 0, f'value="{79 * 86400000}"')
        self.replace()
        os.remove("logd-1/overwritten")
        healthy("the operator has seen it")


main()
