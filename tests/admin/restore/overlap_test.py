"""Two restores to the same node never mix their data."""
import shutil
import signal
from pathlib import Path

from kit import BUILD, OneNodeCase, at, cli, main, until

CHAT = "d/alice/alice"


class Overlap(OneNodeCase):
    def start_restore(self, name):
        """Return a restore that has begun to send its partition, and has then been paused."""
        (rows,) = Path("backup").absolute().glob("*.rows")
        # The first two reads look for the old cluster's map and members.
        restore = self.cluster.spawn(name, "strace", "-Dfqq", "-P", rows, "-e", "openat",
                                     "-e", "inject=openat:signal=STOP:when=3",
                                     BUILD / "parley", "restore", "backup", "--nodes", at(1))
        restore.says("stopped by SIGSTOP")
        self.assertTrue((self.cluster.folder(1) / "part-000").exists())
        return restore

    def resume(self, restore):
        until(lambda: restore.child.send_signal(signal.SIGCONT) or not restore.running, "the restore ends")
        return restore.wait()

    def test_the_later_restore_replaces_the_earlier_one(self):
        self.alice.send(CHAT, "backed up")
        cli("backup", "backup").ok()
        self.stop()
        shutil.rmtree(self.cluster.folder(1))
        self.cluster.start(1)
        earlier, later = self.start_restore("earlier"), self.start_restore("later")
        self.resume(earlier).want("the node has dropped its data", 1, "another restore has replaced this one")
        self.resume(later).ok()
        cli("chat", "tail", CHAT).want("the message is back", 0, "backed up")


main()
