"""The life cycle of backups: monthly folders, thinning, repair, settings, and disks that fill up."""
import contextlib
import fcntl
import json
import os
import random
import shutil
import sys
import time
from pathlib import Path

if "IN_MOUNT_NAMESPACE" not in os.environ:  # The small disks are mounts.
    os.execvp("unshare", ["unshare", "--map-root-user", "--mount", "env", "IN_MOUNT_NAMESPACE=1", *sys.orig_argv])

from kit import MonthlyCase, StrictS3, cli, clock_at, main, overwrite, request, run, until, write_settings
from with_buckets import WithBuckets

CHAT = "d/alice/alice"


def folders():
    return sorted(path.name for path in Path("backups").glob("2*"))


class Series(MonthlyCase):
    def back_up(self, *more):
        """Back up to the repository, which a restored cluster first takes over."""
        self.init_repository()
        return self.parley("backup", *more).ok()

    def numbers(self):
        return [one["backup"] for one in cli("backup", "list", "backups", "--json").ok().json]

    def test_the_backups_go_on_after_a_restore_also_in_a_bucket(self):
        store = StrictS3(self.addCleanup)
        Path("login").write_text("parley:a-secret-word\n")
        bucket = ["s3://safe/a", "--s3-endpoint", store.url, "--s3-login", "login"]
        for number, place in enumerate([["backups"], bucket]):
            self.init_repository(*place)
            self.parley("backup").ok()
            self.restore()
            self.alice.send(CHAT, f"after restore {number}")
            self.init_repository(*place)
            for words in ["revocations"], [], ["verify"]:
                self.parley("backup", *words).ok()
            self.restore()
            self.assertEqual(self.texts(CHAT)[-1], f"after restore {number}")

    def test_an_older_month_is_restored_with_the_changes_of_a_later_one(self):
        self.alice.send(CHAT, "kept")
        deleted = self.alice.send(CHAT, "deleted")
        cli("retention", CHAT, "--yes", "--days", 7).ok()
        self.back_up()
        Path("backups", *folders()).rename("backups/2001-01")
        os.mkdir("backups/2001-02")
        self.alice.send(CHAT, k="del", re=deleted)
        cli("retention", CHAT, "--yes", "--default").ok()
        self.parley("backup", "revocations").ok()
        self.restore("backups").want("the newest backup", 0, "2001-01")
        self.assertEqual(self.texts(CHAT), ["kept"])
        self.assertNotIn("keep_ms", cli("retention", CHAT, "--json").json)

    def test_revocations_are_found_from_a_named_month_and_in_months_without_a_backup(self):
        self.alice.send(CHAT, "kept")
        deleted = self.alice.send(CHAT, "deleted")
        self.back_up()
        Path("backups", *folders()).rename("backups/2001-01")
        self.alice.send(CHAT, k="del", re=deleted)
        cli("backup", "revocations").ok()
        shutil.copytree("backups", "other", ignore=shutil.ignore_patterns("2001-01"))
        for options in [], ["--revocations", "other", "--key", "etc/backup.key"]:
            with self.subTest(options):
                self.restore("backups/2001-01", *options)
                self.assertEqual(self.texts(CHAT), ["kept"])

    def test_a_stray_backup_beside_the_months_does_not_hide_them(self):
        self.init_repository()
        cli("backup", "stray", "--key", "etc/backup.key").ok()
        self.alice.send(CHAT, "later")
        self.back_up()
        shutil.copytree("stray", "backups", dirs_exist_ok=True)
        self.restore("backups").want("both kinds", 0, "ignoring the backups directly in")
        self.assertEqual(self.texts(CHAT), ["later"])

    def test_thinning_keeps_the_last_revocations_of_a_cluster_that_was_replaced(self):
        deleted = self.alice.send(CHAT, "deleted")
        self.init_repository()
        cli("backup", env=clock_at("-40d")).ok()
        Path("backups", *folders()).rename("backups/2001-01")
        self.alice.send(CHAT, k="del", re=deleted)
        self.back_up()
        self.restore("backups")
        self.back_up()
        self.parley("backup", "forget", "--yes", "backups", "--keep", "monthly=2").ok()
        self.restore("backups", "--until", "30d").want("the old month", 0, "2001-01")
        self.assertEqual(self.texts(CHAT), [])

    def test_a_wrong_year_starts_no_month_and_pushes_none_out(self):
        self.back_up()
        months, wrong = folders(), clock_at("+400d")
        self.stop()
        self.start(wrong)
        cli("backup", env=wrong).ok()
        cli("backup", "forget", "--yes", "backups", "--keep", "months=1", env=wrong).ok()
        self.assertEqual((folders(), self.numbers()), (months, [1, 2]))

    def test_a_backup_under_a_clock_that_is_behind_is_the_one_that_restores(self):
        self.back_up()
        self.alice.send(CHAT, "newest")
        cli("backup", env=clock_at("-400d")).ok()
        self.restore("backups")
        self.assertEqual(self.texts(CHAT), ["newest"])
        months = {name[:7] for name in folders()}
        self.init_repository()
        cli("backup", env=clock_at("+400d")).ok()
        self.assertEqual({name[:7] for name in folders()}, months, "a restored cluster has no trusted time yet")

    def test_thinning_keeps_what_its_rules_name_and_those_backups_restore(self):
        times, noon = [], int(43200 - time.time() % 86400)  # So that no day ends between two backups.
        for days in -4, -3, -3, -2, -1:
            self.alice.send(CHAT, str(len(times)))
            clock = clock_at(f"{noon + days * 86400:+}")
            times.append(cli("backup", "backups", "--json", env=clock).ok().json["time_ms"])
        self.parley("backup", "forget", "--yes", "backups").want("no rule", 2, "--keep daily")
        self.parley("backup", "forget", "backups", "--keep", "daily=3", "--dry-run").want("a dry run", 0, "delete 2")
        self.parley("backup", "forget", "backups", "--keep", "daily=3").want("a script", 2, "pass --yes")
        self.assertEqual(self.numbers(), [1, 2, 3, 4, 5])
        self.parley("backup", "forget", "--yes", "backups", "--keep", "daily=3").ok()
        self.assertEqual(self.numbers(), [3, 4, 5])
        self.restore("backups", "--until", time.strftime("%F %T", time.gmtime(times[2] // 1000 + 1)))
        self.assertEqual(self.texts(CHAT), ["0", "1", "2"])

    def test_backups_in_a_folder_that_is_in_use_count_as_kept(self):
        self.back_up()
        self.back_up()
        with Path("backups", *folders(), "LOCK").open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            result = self.parley("backup", "forget", "--yes", "backups", "--keep", "last=1", "--json").ok().json
        self.assertEqual((result["deleted"], result["kept"], self.numbers()), (0, 2, [1, 2]))

    def test_a_backup_from_a_wrong_year_takes_no_other_ones_place(self):
        for offset in "-2d", "-1d", "+400d", "+0d":
            cli("backup", "backups", env=clock_at(offset)).ok()
        self.parley("backup", "forget", "--yes", "backups", "--keep", "daily=3").ok()
        self.assertEqual(self.numbers(), [1, 2, 3, 4])

    def test_a_month_under_another_key_is_left_alone(self):
        for key in "ab":
            Path(key).write_text(key * 32)
        cli("backup", "other", "--key", "a").ok()
        self.init_repository("backups", "--key", "b")
        os.rename("other", time.strftime("backups/%Y-%m", time.gmtime()))
        self.parley("backup").want("it is not overwritten", 1, "the key in the recovery file does not match")
        self.assertEqual(self.parley("backup", "verify", Path("backups", *folders()), "--key", "a").code, 0)

    def test_nothing_is_forgotten_while_the_newest_backup_lacks_a_file(self):
        for text in "one", "two":
            self.alice.send(CHAT, text)
            self.back_up()
        next(Path("backups").glob("*/00000002-*.rows")).unlink()
        self.parley("backup", "forget", "--yes", "backups", "--keep", "last=1").want("forget", 1, "nothing was deleted")
        self.assertEqual(self.numbers(), [1, 2])

    def test_the_next_quick_backup_repairs_what_the_verification_found(self):
        self.alice.send(CHAT, "precious")
        self.back_up()
        overwrite(next(Path("backups").glob("*/*.rows")), 200, b"rust")
        self.parley("backup", "verify").want("the nightly check", 1, "damaged")
        self.assertIn("backup_damaged", self.conditions())
        self.back_up()
        self.assertEqual(self.conditions(), set())
        self.restore("backups")
        self.assertEqual(self.texts(CHAT), ["precious"])

    def test_a_long_chain_goes_on_without_another_full_copy(self):
        content = random.Random(1).randbytes(1 << 20)
        self.alice.send(CHAT, "0", media=[{"id": self.alice.upload(CHAT, "large", content)}])
        sizes = []
        for number in range(1, 132):
            self.alice.send(CHAT, str(number))
            sizes.append(cli("backup", "backups", "--json").ok().json["bytes"])
        self.assertLess(max(sizes[1:]), sizes[0] / 4)
        self.parley("backup", "forget", "--yes", "backups", "--keep", "last=1").ok()
        self.assertLess(len(list(Path("backups").glob("*.rows"))), 20)
        self.restore("backups")
        self.assertEqual(self.texts(CHAT), [str(number) for number in range(132)])

    def test_settings_are_saved_only_encrypted_and_replace_no_file(self):
        Path("etc/ca").mkdir(parents=True)
        Path("etc/ca/ca.key").write_text("a secret of the authority")
        Path("etc/ca/ca.key").chmod(0o600)
        Path("etc/link").symlink_to("ca/ca.key")
        Path("key").write_text("k" * 32)
        self.init_repository("backups", "--key", "key")
        self.parley("backup", "plain").ok()
        self.assertEqual(list(Path("plain").glob("*.settings")), [])
        for settings in "old", "old", "new":
            Path("etc/logd.ini").write_text(f"# {settings}")
            self.parley("backup").ok()
        copies = list(Path("backups").glob("*/*.settings"))
        self.assertEqual([b"secret" in copy.read_bytes() for copy in copies], [False, False])
        self.parley("backup", "settings", "backups", "out", "--key", "key").ok()
        run("diff", "--recursive", "--no-dereference", "etc", "out").ok()
        self.assertEqual(Path("out/ca/ca.key").stat().st_mode & 0o777, 0o600)
        Path("out/logd.ini").write_text("edited")
        extract = ["backup", "settings", "backups", "out", "--key", "key"]
        self.assertEqual(self.parley(*extract).want("an edited file", 0, "kept out/logd.ini").out.count("differs"), 1)
        self.assertEqual(Path("out/logd.ini").read_text(), "edited")
        for last, left in (2, sorted(copies)), (1, [max(copies)]):  # Backup 2 uses the copy of backup 1.
            self.parley("backup", "forget", "--yes", "backups", "--keep", f"last={last}", "--key", "key").ok()
            self.assertEqual(sorted(Path("backups").glob("*/*.settings")), left)
        overwrite(max(copies), 60, b"rust")
        self.parley("backup", "verify", "backups", "--key", "key").want("damaged settings", 1, ".settings", "again")
        self.parley(*extract).want("damaged settings", 1, "--until")

    def move_to_a_small_disk(self, size="400M"):
        self.stop()
        os.rename("logd-1", "moving")
        os.mkdir("logd-1")
        run("mount", "-t", "tmpfs", "-o", f"size={size}", "none", "logd-1").ok()
        self.addCleanup(run, "umount", "--lazy", "logd-1")
        run("cp", "-a", "moving/.", "logd-1").ok()
        self.start()

    def test_a_backup_does_not_fill_the_disk_of_the_data(self):
        self.move_to_a_small_disk()
        self.parley("backup", "logd-1/backups").want("too little space", 1, "same disk")
        self.assertIn("backup_failed", self.conditions())
        self.back_up()
        self.assertNotIn("backup_failed", self.conditions())

    def test_objects_that_would_fill_the_disk_of_the_data_are_left_out(self):
        store = StrictS3(self.addCleanup, locked=False)
        Path("login").write_text("parley:a-secret-word\n")
        settings = {"files": "s3", "s3": f"{store.url}/files", "s3_login": "login"}
        os.environ.update({f"chatd_{name}".upper(): value for name, value in settings.items()})
        self.move_to_a_small_disk("2G")
        self.init_repository("logd-1/backups")
        write_settings(Path("etc/chatd.ini"), **settings)
        WithBuckets.upload(self, b"a file")
        for _ in range(2):
            self.parley("backup").want("the messages are saved", 0, "lack of space", "leaves out 1 upload")
            self.parley("backup", "verify").want("so old backups still expire", 0, "leaves out 1 upload")
        run("mount", "-o", "remount,size=16G", "logd-1").ok()
        self.parley("backup").want("with more space", 0, "includes 1 S3 object")

    def test_data_gets_out_of_a_full_disk(self):
        content = random.Random(1).randbytes(20 << 20)  # More than the node keeps in memory while it sends.
        file = self.alice.upload(CHAT, "large", content)
        self.alice.send(CHAT, "precious", media=[{"id": file}])
        self.back_up()
        self.move_to_a_small_disk()
        self.alice.send(CHAT, "only in the write-ahead log")
        with contextlib.suppress(OSError), open("logd-1/other", "wb") as other:
            other.write(bytes(400 << 20))

        draft = {"c": CHAT}

        def is_refused():  # Messages are refused earlier, while the node can still write.
            fields = {**draft, "key": os.urandom(8).hex(), "text": os.urandom(5000).hex()}
            headers = {**self.alice.auth, "Content-Type": "application/json"}
            answer = request("/v1/draft.set", json.dumps(fields).encode(), headers)
            if answer[0] == 200:
                draft["ver"] = json.loads(answer[-1])["ver"]
            return answer[0] == 507

        until(is_refused, longest_pause=0.01)
        self.parley("chat", "export", "all", "export").want("an export", 0, "not audited")
        self.assertIn("precious", next(Path("export").rglob("events.jsonl")).read_text())
        texts = self.texts(CHAT)
        self.assertLess(self.parley("backup", "--json").ok().json["bytes"], len(content), "an increment")
        for _ in range(2):  # The cluster cannot record the first one.
            self.parley("backup", "full").ok()
        self.stop()
        run("umount", "logd-1").ok()
        for folder in "backups", "full":
            self.restore(folder)
            self.assertTrue(self.texts(CHAT) == texts and self.alice.download(CHAT, file) == content, folder)


main()
