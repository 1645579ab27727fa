"""Backups that include the S3 objects of cold history and of uploads."""
import os
import random
import shutil
from pathlib import Path

from kit import StrictS3, at, cli, clock_at, main, overwrite, until
from with_buckets import CHAT, WithBuckets

KEY = ["--key", "secret"]


def copies():
    return sorted(Path("backups").glob("objects-*/*.*"))


class Objects(WithBuckets):
    def setUp(self):
        super().setUp()
        self.init_repository("backups", *KEY)
        for name in "logd.ini", "chatd.ini":
            Path("etc", name).symlink_to(f"../{name}")

    def back_up(self, *more):
        return self.parley("backup", *more)

    def back_up_elsewhere(self, folder="backups", env=os.environ):
        """Back up on a machine that lacks the buckets' settings."""
        return cli("backup", folder, *KEY, env={**env, "PARLEY_CONFIG": os.devnull}).ok()

    def end_month(self):
        max(Path("backups").glob("2*")).rename(f"backups/2001-{len(list(Path('backups').glob('2001*'))) + 1:02}")

    def counts(self, *more):
        """Back up, and return how many objects the backup has, and how many it copied."""
        result = self.back_up("--json", *more).ok().json
        return result["objects"], result["objects_copied"]

    def verify(self, *more):
        return self.parley("backup", "verify", *more)

    def forget(self, folder="backups"):
        result = self.parley("backup", "forget", "--yes", folder, *KEY, "--keep", "last=1", "--json")
        return result.ok().json["objects_deleted"]

    def test_a_sweep_spares_what_the_oldest_backup_needs(self) -> None:
        sweep = "cold", "sweep", "--cold-bucket-login", "login", "--after"
        self.back_up_elsewhere(env=clock_at("-70d"))
        self.end_month()
        self.back_up_elsewhere()
        self.parley(*sweep, "60d").want("too short", 1, "the oldest backup in")
        self.parley(*sweep, "80d").ok()

    def test_uploads_that_are_left_out_are_counted(self):
        self.attach(b"copied")
        self.back_up().ok()
        for count in 2, 3:
            self.attach(b"left out" * count)
            self.back_up_elsewhere().want("backup", 0, f"out {count} uploads")
        self.forget()
        self.assertEqual(len(list(Path("backups").glob("*/*.omitted"))), 1)
        for result in self.verify(), self.parley("status"), self.restore("backups", *KEY, "--salvage"):
            self.assertIn("leaves out 3 uploads", result.out)

    def test_one_chat_is_restored_from_the_copies(self):
        ana, chat, messages = self.make_cold_history()
        self.alice.do("chat.join", c=chat)
        content = random.Random(2).randbytes(200000)
        removed, kept = self.upload(content, chat=chat), self.upload(b"kept", ana, chat)
        self.alice.send(chat, "by Alice", media=[{"id": removed}])
        ana.send(chat, "by Ana", media=[{"id": removed}, {"id": kept}])
        self.back_up().ok()
        self.back_up_elsewhere("without-objects")
        cli("chat", "delete", "--now", "--yes", chat).ok()
        # It collects garbage at once.
        self.assertEqual(cli("user", "erase", "--yes", "u/alice", "--json").json["files"], 1)
        self.parley("chat", "restore", "without-objects", chat, *KEY).want(
            "a file is gone", 1, "0 events of cold history and 1 file")
        self.cold.objects.clear()
        copy = self.parley("chat", "restore", "backups", chat, *KEY, "--json").ok().json["c"]
        self.assertEqual([event["b"] for event in ana.events(copy)[:-2]], [event["b"] for event in messages])
        self.assertEqual(ana.download(copy, removed), content)
        self.assertEqual(ana.download(copy, kept), b"kept")

    def test_a_restore_fills_new_buckets_without_what_was_deleted_since(self):
        ana, chat, messages = self.make_cold_history()
        large = random.Random(1).randbytes(33 << 20)  # It takes a multipart upload.
        file, draft = self.upload(large), self.upload(b"sent and deleted later")
        self.alice.send(CHAT, "kept", media=[{"id": file}])
        deleted = self.attach(b"deleted")
        self.attach(b"erased", self.cluster.user("bob"), "d/bob/bob")
        place = ["s3://safe/a", "--s3-endpoint", StrictS3(self.addCleanup).url, "--s3-login", "login", *KEY]
        self.init_repository(*place)
        self.assertEqual(self.counts(), (5, 5))
        for seq in deleted, self.alice.send(CHAT, "later", media=[{"id": draft}]):
            self.alice.send(CHAT, k="del", re=seq)
        ana.send(chat, k="del", re=messages[0]["s"])
        cli("user", "erase", "--yes", "bob").ok()
        cli("backup", "revocations").ok()

        self.stop()
        self.cluster.wipe(1)
        self.new_buckets()
        self.cluster.start(1)
        restore = ["restore", *place, "--nodes", at(1), "--json"]
        self.files.intercept = lambda request: StrictS3.error(403, "AccessDenied") if request.method == "PUT" else None
        self.parley(*restore).want("a read-only login", 1, "bucket for uploads", "AccessDenied")
        self.files.intercept = lambda request: None
        result = self.parley(*restore).ok().json
        self.assertEqual((result["objects_restored"], result["objects_lost"], self.files.uploads), (1, 0, {}))
        self.assertTrue(list(self.files.objects.values()) == [large])
        self.cluster.front(1, nodes=at(1))
        self.assertTrue(self.alice.download(CHAT, file) == large)
        events = ana.events(chat)
        self.assertEqual([event for event in events if event["k"] == "msg" and "b" in event], messages[1:])
        self.assertEqual(events[-1]["k"], "del", "the restore could read the message that it deleted")
        self.init_repository(*place)
        self.back_up().ok()

    def test_lost_and_damaged_objects_of_a_running_cluster_are_put_back(self):
        self.make_cold_history()
        self.attach(b"kept")
        self.upload(b"a draft")
        before = dict(self.cold.objects), dict(self.files.objects)
        deleted = self.attach(b"deleted")
        self.back_up().ok()
        self.alice.send(CHAT, k="del", re=deleted)
        repair = ["backup", "restore-objects"]
        self.cold.objects, self.files.objects = {}, {}
        self.parley(*repair).want("emptied buckets", 0, "restored 3 ")
        for store in self.cold, self.files:
            store.objects = {key: content[::-1] for key, content in store.objects.items()}
        self.parley(*repair).want("damaged objects", 0, "restored 3 ")
        self.assertEqual((self.cold.objects, self.files.objects), before)
        cli("audit").want("the audit log", 0, "restored lost S3 objects from a backup")
        self.files.objects = {}
        overwrite(next(copy for copy in copies() if copy.stem in before[1]), 70, b"rust")
        self.parley(*repair).want("a damaged copy", 1, "restored 1 ", CHAT)

    def test_each_object_is_copied_once_and_repaired_after_damage(self):
        self.attach(b"a secret")
        late = self.upload(b"late")
        self.assertEqual(self.counts(), (2, 2))
        self.make_cold_history()
        self.alice.send(CHAT, "a file", media=[{"id": late}])
        self.assertEqual([self.counts(), self.counts()], [(3, 1), (3, 0)])
        self.end_month()
        self.assertEqual(self.counts(), (3, 0))
        self.assertEqual([b"secret" in copy.read_bytes() for copy in copies()], [False] * 3)
        swapped, damaged, missing = copies()
        shutil.copy(damaged, swapped)
        overwrite(damaged, 70, b"rust")
        missing.unlink()
        self.verify().want("the nightly check", 1, swapped, damaged, missing)
        self.assertEqual(self.counts(), (3, 3))
        self.verify().want("after the repair", 0, "3 S3 objects")
        self.assertEqual(self.conditions(), set())

    def test_a_backup_that_lacks_objects_fails_but_saves_the_messages(self):
        self.make_cold_history()
        seq = self.attach(b"precious")
        intact = dict(self.cold.objects)
        for store in self.cold, self.files:
            store.objects = {key: content[::-1] for key, content in store.objects.items()}
        self.back_up().want("damaged objects", 1, "lacks 2 objects", "backup 1 was saved", f'"file" in {CHAT}')
        self.assertEqual(copies(), [])
        self.verify().want("an incomplete backup", 1, "S3 objects", "lost them too")
        self.cold.objects = intact
        os.rename("chatd.ini", "elsewhere")
        self.back_up().want("no settings", 1, "chatd.ini has no `s3`")
        os.rename("elsewhere", "chatd.ini")
        self.alice.send(CHAT, k="del", re=seq)
        self.assertEqual(self.counts(), (1, 0))
        self.verify().ok()

    def test_forget_frees_only_what_no_month_needs(self):
        self.attach(b"kept")
        self.attach(b"erased", self.cluster.user("bob"), "d/bob/bob")
        month = self.back_up("--json").ok().json["folder"]
        shutil.copytree(month, "backups/2001-01.keep")
        Path("backups/2001-02.tar").touch()
        cli("user", "erase", "--yes", "bob").ok()
        self.assertEqual(self.counts(), (1, 0))
        self.back_up_elsewhere()  # One backup without objects does not free them all.
        self.assertEqual([self.forget(), self.forget(month + "/")], [0, 0])
        overwrite("backups/2001-01.keep/00000001.objects", 70, b"rust")
        self.assertEqual(self.forget(), 0)
        shutil.rmtree("backups/2001-01.keep")
        self.assertEqual((self.forget(), self.counts("backups")), (1, (1, 0)))

    def test_a_missing_inventory_is_damage_and_frees_no_copies(self):
        self.attach(b"kept")
        month = Path(self.back_up("--json").ok().json["folder"])
        inventory = month / "00000001.objects"
        inventory.rename(f"{inventory}.new")  # As if it had not been written to its end.
        self.assertEqual(self.forget(), 0)
        self.verify().want("a missing inventory", 1, inventory, "cannot restore all its S3 objects")
        self.back_up_elsewhere()
        self.verify().want("a backup without objects", 0)
        self.end_month()
        self.assertEqual((self.counts(), self.forget(), Path("backups/2001-01").exists()), ((1, 0), 0, False))

    def test_a_restore_uses_the_copies_of_another_month(self):
        self.attach(b"kept")
        self.back_up().ok()
        self.end_month()
        self.back_up_elsewhere()
        self.files.objects = {}
        self.restore("backups", *KEY)
        self.assertEqual(list(self.files.objects.values()), [b"kept"])

    def test_a_recovery_puts_objects_back(self):
        self.attach(b"kept")
        deleted = self.attach(b"deleted")
        self.back_up().ok()
        self.alice.send(CHAT, k="del", re=deleted)
        self.stop()
        os.rename(self.cluster.folder(1), "survivor")
        self.files.objects = {}
        self.cluster.start(1)
        self.parley("cluster", "recover", "survivor", "--nodes", at(1)).ok()
        self.assertEqual(list(self.files.objects.values()), [b"kept"])

    def test_an_interrupted_backup_keeps_its_copies(self):
        self.back_up().ok()
        for content in b"one", b"two":
            self.attach(content)
        self.files.intercept = lambda request: StrictS3.error(503, "SlowDown") \
            if request.key == max(self.files.objects) else None
        backup = self.cluster.spawn("backup", self.tested / "parley", "backup")
        until(lambda: [copy.suffix for copy in copies()] == [".upload", ".new"])
        self.assertEqual(self.forget(), 0)
        backup.kill()
        self.files.intercept = lambda request: None
        self.assertEqual((self.forget(), self.counts(), len(copies())), (0, (2, 1), 2))


main()
