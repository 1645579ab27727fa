"""A machine is rolled back to a disk snapshot while its backups go on."""
import shutil
from pathlib import Path

from kit import MonthlyCase, at, main, watch

CHAT = "d/alice/alice"


def backup_files():
    return {path: path.read_bytes() for path in Path("backups").rglob("*") if path.is_file()}


class Rollback(MonthlyCase):
    def setUp(self):
        """The snapshot has two messages. The backups also have a third one, and the deletion of the second."""
        super().setUp()
        self.init_repository()
        self.alice.send(CHAT, "early")
        regretted = self.alice.send(CHAT, "regretted")
        self.parley("backup").ok()
        self.stop()
        shutil.copytree("logd-1", "snapshot")
        self.start()
        self.late = self.alice.send(CHAT, "late")
        self.parley("backup").ok()
        self.alice.send(CHAT, k="del", re=regretted)
        self.parley("backup", "revocations").ok()
        self.stop()
        shutil.rmtree("logd-1")
        Path("snapshot").rename("logd-1")
        self.start()

    def test_the_jobs_leave_the_backups_alone_and_a_restore_loses_nothing(self):
        before = backup_files()
        for writes in 0, 30:  # The second time, the cluster is past the indexes that the backups have.
            for _ in range(writes):
                self.alice.send(CHAT, "after the rollback")
            for job in ["backup", "revocations"], ["backup"]:
                self.parley(*job).want("a job", 10, "rolled back")
        self.assertEqual(backup_files(), before)
        self.assertIn("rolled_back", self.conditions())
        self.restore("backups")
        self.assertEqual(self.texts(CHAT), ["early", "late"])
        self.assertNotIn("rolled_back", self.conditions())

    def test_a_recovery_does_not_mix_the_two_histories(self):
        self.alice.send(CHAT, "after the rollback")
        self.parley("backup", "revocations").want("a job", 10, "rolled back")
        self.cluster.kill(1)
        shutil.copytree("logd-1", "crashed")  # The report is still in its write-ahead log.
        self.cluster.start(1)
        watch("status").says("rolled back")
        (first,) = Path("backups").glob("2*")
        self.parley("backup", "--full", "--yes").ok()
        self.cluster.wipe(1)
        self.cluster.start(1)
        recover = "cluster", "recover", "crashed", "--key", "etc/backup.key", "--nodes", at(1)
        shutil.copytree(first, "renamed")
        for option, folder in ("--backup", first), ("--revocations", first), ("--backup", "renamed"):
            self.parley(*recover, option, folder).want("the other history", 1, "rolled back", "--revocations none")
        self.parley(*recover, "--backup", "backups").want("its own history", 0)
        self.init_repository()
        self.parley("backup", "revocations").want("where it left the backups' history is unknown", 0,
                                                  "no backup since it was restored")

    def test_each_history_keeps_its_own_deletions_when_the_operator_goes_on(self):
        (first,) = Path("backups").glob("2*")
        self.parley("backup").want("a job", 10, "--full")
        self.assertRegex(self.parley("audit").ok().stdout, "attempted cluster.backup.*: failed")
        reused = self.alice.send(CHAT, "with the number of a lost message")
        self.assertEqual(reused, self.late)
        self.parley("backup", "--full", "--yes").ok()
        watch("status").ok()
        self.alice.send(CHAT, k="del", re=reused)
        second = self.parley("backup", "--json").ok().json["folder"]
        self.restore("backups")
        self.assertEqual(self.texts(CHAT), ["early", "regretted"])
        self.parley("restore", first, "--key", "etc/backup.key", "--revocations", second, "--dry-run").want(
            "another history", 1, "rolled back in between")
        self.restore(first)
        self.assertEqual(self.texts(CHAT), ["early", "late"])


main()
