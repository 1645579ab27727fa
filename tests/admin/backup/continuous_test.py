"""A restore has what was acknowledged after the last backup, whichever process, machine or bucket fails meanwhile."""
import os
import random
import shutil
import threading
import time
from pathlib import Path
from unittest import mock

from kit import TESTED, ClusterCase, MonthlyCase, Repeating, StrictS3, at, cli, main, overwrite, paused, until, watch
from with_buckets import CHAT
from with_repository import InBucket, Machine, segments, wait_until_stored


class Folder(Machine, MonthlyCase):
    def setUp(self):
        super().setUp()
        self.alice.send(CHAT, "backed up")
        self.set_up_repository(at(1))
        self.writer = self.start_writer()

    def test_a_restore_has_later_messages_files_and_deletions(self):
        deleted = self.alice.send(CHAT, "deleted")
        self.store("first")
        # The first is too large to be merged, and the second also to be buffered.
        contents = [random.Random(size).randbytes(size) for size in (1 << 20, 34 << 20)]
        with paused(self.writer.pid):
            files = [self.alice.upload(CHAT, "file", content) for content in contents]
            self.alice.send(CHAT, "files", media=[{"id": file} for file in files])
        wait_until_stored()
        self.alice.send(CHAT, k="del", re=deleted)
        self.store("last")
        self.parley("status").want("the loss", 0, "a restore would lose the last")
        self.writer.kill()
        self.parley("backup", "list").want("the restore points", 0, "continuous until")
        self.parley("backup", "verify").want("the segments", 0, "continuous backup extends it")
        with mock.patch.dict(os.environ, TMPDIR=os.path.abspath("temporary")):
            self.parley("restore", "--dry-run").want("no temporary folder", 1, "TMPDIR")
            os.mkdir("temporary")
            self.restore()
        self.assertEqual(self.texts(CHAT), ["backed up", "first", "files", "last"])
        self.assertTrue([self.alice.download(CHAT, file) for file in files] == contents)
        self.assertEqual(os.listdir("temporary"), [])

    def test_until_selects_a_time_between_backups(self):
        self.store("wanted")
        second = int(time.time())
        until(lambda: time.time() > second + 1)
        self.store("too late")
        self.writer.kill()
        self.restore("--until", time.strftime("%F %T", time.gmtime(second)))
        self.assertEqual(self.texts(CHAT), ["backed up", "wanted"])

    def test_a_channel_that_no_backup_has_is_restored_as_it_was_before_its_deletion(self):
        chat = self.alice.ask("chat.new", key="party", title="Draft")["c"]
        self.alice.send(chat, "first")
        wait_until_stored()
        content = random.Random(1).randbytes(1 << 20)  # Its segment is too large to be merged with the others.
        file = self.alice.upload(chat, "file", content)
        self.alice.send(chat, "second", media=[{"id": file}])
        wait_until_stored()
        self.alice.ask("chat.set", c=chat, title="Party")
        self.alice.send(chat, "third")
        wait_until_stored()
        self.parley("chat", "delete", "--now", "--yes", chat).ok()
        self.store("after the deletion")
        cli("backup").ok()
        result = self.parley("chat", "restore", "Party", "--json").ok().json
        self.assertEqual((result["title"], self.texts(result["c"])[:3]), ("Party", ["first", "second", "third"]))
        self.assertTrue(self.alice.download(result["c"], file) == content)

    def test_damage_is_reported_and_a_salvage_stops_before_it(self):
        self.store("intact")
        with paused(self.writer.pid):  # The damage is found only after most of this segment's rows.
            self.alice.send(CHAT, "damaged")
            self.alice.upload(CHAT, "file", random.Random(1).randbytes(200000))
        wait_until_stored()
        self.store("after the damage")
        self.writer.kill()
        damaged = max(segments(), key=lambda path: path.stat().st_size)
        damaged.rename("aside")
        self.parley("backup", "verify").want("a gap", 1, "a segment is missing")
        Path("aside").rename(damaged)
        overwrite(damaged, damaged.stat().st_size - 100, b"rust")
        for words in ["backup", "verify"], ["restore", "--dry-run"]:
            self.parley(*words).want("damage", 1, damaged.name, "--salvage")
        self.assertIn(damaged.name, self.restore("--salvage").stderr)
        self.assertEqual(self.texts(CHAT), ["backed up", "intact"])

    def test_a_new_writer_replaces_lost_segments(self):
        self.store("one", "two")
        self.writer.kill()
        segments()[0].unlink()
        self.start_writer()
        self.store("three")
        self.restore()
        self.assertEqual(self.texts(CHAT), ["backed up", "one", "two", "three"])

    def test_a_new_identity_is_no_rollback(self):
        self.store("one", "two")
        self.writer.kill()
        shutil.rmtree("backups/repository")
        self.parley("backup", "init", "--yes").ok()
        self.parley("backup").ok()

    def roll_back(self, backup_is_first):
        """The writer outlives the rollback, and wakes up when the Raft index has passed that of its segments."""
        with paused(self.writer.pid):
            self.stop()
            shutil.copytree(self.cluster.folder(1), "snapshot")
            self.start()
        self.store("one", "two", "three")
        with paused(self.writer.pid):
            self.stop()
            self.cluster.wipe(1)
            os.rename("snapshot", self.cluster.folder(1))
            self.start()
            seqs = [self.alice.send(CHAT, f"another history {number}") for number in range(50)]
            self.alice.send(CHAT, k="del", re=seqs[0])
            if backup_is_first:
                self.parley("backup").want("the timer is faster", 10, "rolled back")
        watch("status", "--json").says('"rolled_back"')
        for writer in ["backup"], ["backup", "revocations"]:
            self.parley(*writer).want("the folder has later changes", 10, "rolled back")

    def test_what_a_rollback_lost_can_be_restored(self):
        self.roll_back(backup_is_first=False)
        self.writer.kill()
        self.restore()
        self.assertEqual(self.texts(CHAT), ["backed up", "one", "two", "three"])

    def test_a_rollback_can_be_accepted(self):
        self.roll_back(backup_is_first=True)
        self.parley("backup", "--full").want("it asks first", 2, "later changes", "--yes")
        self.parley("backup", "--full", "--yes").ok()
        self.store("afterward")
        self.assertNotIn("rolled_back", self.conditions())
        self.restore()
        self.assertEqual(self.texts(CHAT)[-2:], ["another history 49", "afterward"])

    def test_segments_go_after_two_more_backups_or_with_their_own(self):
        self.store("one")
        for text in "two", "three":
            self.assertTrue(segments(1))
            cli("backup").ok()
            self.store(text)
        until(lambda: not segments(1))
        self.assertTrue(segments(2))
        self.parley("backup", "forget", "--yes").want("the rule", 0, "deleted 2")
        self.assertEqual(segments(), segments(3))
        with paused(self.writer.pid):
            cli("backup").ok()
            cli("backup", "forget", "--yes").ok()
            self.assertTrue(list(Path("backups").glob("*/continuous")), "the writer's subfolder stays")
        self.restore()
        self.assertEqual(self.texts(CHAT), ["backed up", "one", "two", "three"])


class Bucket(InBucket):
    def setUp(self):
        super().setUp()
        self.writer = self.start_writer()

    def test_an_outage_of_the_bucket_is_reported_and_then_made_up_for(self):
        self.safe.intercept = lambda request: StrictS3.error(403, "AccessDenied")
        self.alice.send(CHAT, "during the outage")
        watch("status").says("job backup-continuous failed").want("the cause", 0, "AccessDenied")
        self.safe.intercept = lambda request: None
        wait_until_stored()
        until(lambda: "job_failed" not in self.conditions())
        self.restore()
        self.assertEqual(self.texts(CHAT), ["during the outage"])

    def test_new_uploads_and_cold_history_survive_their_buckets(self):
        ana, chat, messages = self.make_cold_history()
        file = self.upload(b"after the backup")
        self.store("not delayed by an upload that no message has")
        self.assertEqual([key for key in self.safe.objects if key.endswith(".upload")], [])
        self.alice.send(CHAT, "a file", media=[{"id": file}])
        wait_until_stored()
        self.writer.kill()
        self.assertEqual(self.parley("backup", "forget", "--yes", "--json").ok().json["objects_deleted"], 0)
        self.new_buckets()
        for daemon in "logd", "chatd":
            shutil.copy(f"{daemon}.ini", "etc")
        result = self.restore("--json").json
        self.assertEqual((result["objects_restored"], result["objects_lost"]), (2, 0))
        self.assertEqual(self.alice.download(CHAT, file), b"after the backup")
        self.assertEqual([event for event in ana.events(chat) if event["k"] == "msg"], messages)

    def test_segments_that_are_newer_than_the_next_backup_are_used(self):
        finishing, may_finish = threading.Event(), threading.Event()

        def hold_manifest(request):
            if request.method == "PUT" and request.key.endswith(".backup"):
                finishing.set()
                may_finish.wait(120)

        self.safe.intercept = hold_manifest
        backup = self.cluster.spawn("backup", self.tested / "parley", "backup")
        until(finishing.is_set)
        self.store("during the backup")
        second = int(time.time())
        until(lambda: time.time() > second + 1)
        with paused(self.writer.pid):
            may_finish.set()
            backup.wait().ok()
            self.parley("restore", "--dry-run").want("the newest state", 0, "backup 1 and the continuous")
        self.store("too late")
        self.writer.kill()
        self.restore("--until", time.strftime("%F %T", time.gmtime(second)))
        self.assertEqual(self.texts(CHAT), ["during the backup"])


class ThreeMachines(Machine, ClusterCase):
    def test_it_goes_on_without_the_writer_and_a_node(self):
        nodes = at(1, 2, 3)
        self.cluster.start(1, 2, 3)
        self.cluster.init(nodes, "--partitions", 4)
        self.cluster.front(1, nodes=nodes)
        self.alice = self.cluster.user("alice")
        self.set_up_repository(nodes)
        chats = [self.alice.ask("chat.new", key=f"key{i}", title=f"chat {i}")["c"] for i in range(4)]
        writers, sent = [self.start_writer(f"writer-{i}") for i in range(3)], []

        def active():
            """Writers announce when they take over, which they all do after a new backup."""
            number = cli("backup", "--json").ok().json["backup"]
            return until(lambda: next((one for one in writers if f"continuing backup {number} " in one.out), None))

        def send(number):
            self.alice.send(chats[number % 4], f"{number}")
            sent.append(number)

        with Repeating(send, pause=0.01):
            with paused(active().pid):
                for _ in range(2):
                    wait_until_stored()
            wait_until_stored()
            lost = active()
            lost.kill()
            self.cluster.kill(2)
            wait_until_stored()
            acknowledged = len(sent)
            wait_until_stored()
            for writer in writers:
                writer.kill()
        self.cluster.fronts[1].kill()
        self.cluster.wipe(1, 2, 3)
        self.cluster.start(1, 2, 3)
        cli("restore", "--nodes", nodes, build=TESTED).ok()
        watch("status").ok()
        self.cluster.front(1, nodes=nodes)
        restored = sorted(int(event["b"]["text"]) for chat in chats for event in self.alice.events(chat)
                          if event["k"] == "msg")
        self.assertGreaterEqual(len(restored), acknowledged)
        self.assertEqual(restored, sent[:len(restored)], "each message was sent after the one before it")


main()
