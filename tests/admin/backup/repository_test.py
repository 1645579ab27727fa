"""Who owns a backup folder, how it is configured, and when erased data leaves the backups."""
import json
import os
import shutil
import time
from pathlib import Path
from typing import Any
from unittest import mock

from kit import MonthlyCase, StrictS3, at, cli, clock_at, main, overwrite, run, write_settings

CHAT, DAY = "d/alice/alice", 86400
ENV = Path("etc/backup.env")
WRITERS = ["backup"], ["backup", "revocations"]


class Repository(MonthlyCase):
    def setUp(self) -> None:
        super().setUp()
        os.mkdir("etc")
        write_settings(Path("etc/parley.ini"), nodes=at(1))
        write_settings(Path("etc/logd.ini"), node=1)
        self.enterContext(mock.patch.dict(os.environ, PARLEY_CONFIG=os.path.abspath("etc/parley.ini")))

    def refused(self, text: str, *words: str) -> None:
        for writer in WRITERS:
            self.parley(*writer, *words).want("a writer", 1, text)

    def restore_beside(self) -> list[str]:
        self.cluster.start(2)
        cli("restore", "backups", "--nodes", at(2)).want("even without a service", 1, "1 of its 1 nodes respond")
        self.stop()
        cli("restore", "backups", "--nodes", at(2)).ok()
        return ["--nodes", at(2)]

    def test_init_is_the_only_command_that_needs_options(self) -> None:
        for option, value in ("--keep", "daily=x"), ("--keep", 30), ("--keep", "dayly=3"), ("--every", "1h"):
            self.parley("backup", "init", "backups", option, value).want(option, 2, f"{option} {value}: expected")
        self.parley("backup", "init", "backups", "--keep", "Last=1, ").ok()
        self.assertEqual(Path("etc/backup.key").stat().st_mode & 0o777, 0o600)
        for words in ["backups"], ["settings", "backups", "out"], [], ["revocations", "backups"], ["verify"]:
            self.parley("backup", *words).ok()
        self.assertTrue(Path("out/logd.ini").exists() and list(Path("backups").glob("*/00000001.objects")))
        self.parley("backup", "forget", "--yes").want("the saved rule", 0, "deleted 1")
        self.assertEqual(len(self.parley("backup", "list").ok().stdout.splitlines()), 1)
        for words in [], ["backups"], ["etc/recovery.json"]:
            self.parley("backup", "init", *words).want("a repeat", 0, "retention: last=1\n")

        for words in *WRITERS, ["backup", "forget", "--yes"], ["backup", "init", "--yes"]:
            self.parley(*words, "--key", self.cluster.secret).want("another key", 1, "--key does not match")
        overwrite(max(Path("backups/repository").iterdir()), 70, b"rust")
        self.parley("backup", "revocations").want("the identity", 1, "is damaged")
        self.parley("backup").want("it is repaired", 0, "filling it again")
        shutil.rmtree("backups")
        self.parley("backup", "backups").want("no copy without the key", 1, "is gone")
        self.parley("backup").want("it is filled again", 0, "filling it again", "backup 1 contains")
        self.parley("backup", "init").want("with its rules", 0, "last=1")

    def test_a_folder_that_is_only_unmounted_is_not_filled_again(self) -> None:
        os.mkdir("backups")
        run("unshare", "--map-root-user", "--mount", "sh", "-c",
            'mount -t tmpfs none backups && "$0" backup init backups && "$0" backup', self.tested / "parley").ok()
        self.refused("is gone")
        self.parley("backup", "init").want("a missing mount", 1, "is gone", "--yes")
        self.assertEqual(os.listdir("backups"), [])
        self.parley("backup", "init", "--yes").ok()
        self.parley("backup").ok()

    def test_a_folder_of_the_old_timers_must_become_a_repository_first(self) -> None:
        key = "--key", self.cluster.secret
        cli("backup", "old", *key).ok()
        os.mkdir("backups")
        os.rename("old", "backups/2001-01")
        self.refused("parley backup init", "backups")
        self.refused("named like a month", "backups/2001-02")
        self.parley("backup", "backups", "--monthly").want("a script", 2, "removed --monthly", "backup continuous")
        self.parley("backup", "init", "backups").want("no key", 1, "the file is encrypted")
        self.parley("backup", "init", "backups", *key).want("its backups stay", 0, "all backups are kept")
        self.parley("backup").ok()
        self.assertEqual(len(cli("backup", "list", "--json").ok().json), 2)

    def test_until_refuses_local_time_that_is_ahead_of_utc(self) -> None:
        cli("backup", "backups").ok()
        for command in ["restore", "--dry-run"], ["backup", "verify"]:
            berlin = time.strftime("%F %T", time.gmtime(time.time() + 3600))
            self.parley(*command, "backups", "--until", berlin).want("the future", 2, "future", "UTC")
            self.parley(*command, "backups", "--until", f"{berlin}.250+01:00").ok()

    def test_a_lifecycle_rule_that_takes_files_away_is_reported(self) -> None:
        def set_rule(prefix: str, action: str) -> None:
            rule = f"<L><Rule><Filter><Prefix>{prefix}</Prefix></Filter><Status>Enabled</Status>{action}</Rule></L>"
            store.intercept = lambda request: (200, rule) if "lifecycle" in request.query else None

        store = StrictS3(self.addCleanup)
        Path("login").write_text("parley:word\n")
        init = "backup", "init", "s3://safe/a", "--s3-endpoint", store.url, "--s3-login", "login"
        expire = "<Expiration><Days>45</Days></Expiration>"
        move = "<Transition><Days>30</Days><StorageClass>{}</StorageClass></Transition>"
        for prefix, action in ("", expire), ("a/objects", expire), ("a", move.format("DEEP_ARCHIVE")):
            set_rule(prefix, action)
            self.parley(*init).want(action, 1, "lifecycle rule")
        self.assertEqual(store.objects, {})
        markers = "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
        for prefix, action in ("b/", expire), ("", move.format("STANDARD_IA")), ("", markers):
            set_rule(prefix, action)
            self.assertNotIn("warning", self.parley(*init).ok().out)
        set_rule("", expire)
        for words in ["backup", "init"], ["backup"], ["status"]:
            self.parley(*words).want("the backups continue", 0, "lifecycle rule with an Expiration")

    def test_a_server_that_hides_missing_objects_is_explained(self) -> None:
        store = StrictS3(self.addCleanup)
        store.intercept = lambda one: (one.method == "GET" and one.key and one.key not in store.objects
                                       and store.error(403, "AccessDenied"))
        Path("login").write_text("parley:word\n")
        self.parley("backup", "init", "s3://safe/a", "--s3-endpoint", store.url, "--s3-login", "login").want(
            "the cause", 1, "AccessDenied", "ListBucket without a limit")

    def test_a_new_key_goes_with_a_new_repository(self) -> None:
        key = Path("etc/backup.key")
        cli("backup", "init", "old", "--keep", "monthly=12").ok()
        seq = self.alice.send(CHAT, "deleted later")
        self.alice.send(CHAT, "kept")
        cli("backup").ok()
        first = key.read_text()
        self.parley("backup", "init", "--new-key").want("no folder", 2, "FOLDER")
        self.parley("backup", "init", "old", "--new-key").want("the same folder", 1, "empty folder")
        self.parley("backup", "init", "etc/logd.ini/new", "--new-key").want("an unusable folder", 1)
        self.assertEqual(key.read_text(), first)
        self.parley("backup", "init", "backups", "--new-key").want("the change", 0, "monthly=12", "delete ")
        (old_key,) = Path("etc").glob("backup.key.*")
        self.assertEqual((old_key.read_text(), key.stat().st_mode & 0o777), (first, 0o600))
        self.parley("backup", "init", "backups", "--new-key").want("a repeat", 1, "empty folder")
        self.assertIn("until you delete", cli("status").out, "nothing expires in the old folder")

        self.alice.send(CHAT, k="del", re=seq)
        cli("backup", "revocations").ok()
        elsewhere = {**os.environ, "PARLEY_CONFIG": os.devnull}
        plan = "restore", "old", "--key", old_key, "--dry-run"
        cli(*plan, env=elsewhere).want("the new key is missing", 1, "have moved", "--revocations")
        (old_file,) = Path("etc").glob("recovery.json.*")
        self.parley("backup", "verify", old_file).want("the old recovery file", 0, "intact")
        for newer, env in ("etc/recovery.json", elsewhere), ("backups", os.environ):
            self.assertEqual(cli(*plan, "--json", "--revocations", newer, env=env).ok().json["revocations_ms"],
                             cli(*plan, "--json").ok().json["revocations_ms"])
        self.restore("old", "--key", old_key)
        self.assertEqual(self.texts(CHAT), ["kept"])
        self.assertIn("have moved", cli(*plan).ok().out, "the restore leaves the pointer in force")
        cli("backup", "init", "--yes").ok()
        cli("backup").ok()
        cli("backup", "verify").ok()
        cli("backup", "verify", "backups", "--key", old_key).want("the old key", 1, "--key does not match")

    def test_a_copy_is_restored_with_the_later_revocations_of_the_repository(self) -> None:
        cli("backup", "init", "backups").ok()
        seq = self.alice.send(CHAT, "deleted later")
        self.alice.send(CHAT, "kept")
        cli("backup").ok()
        cli("backup", "usb", "--key", "etc/recovery.json").ok()
        self.alice.send(CHAT, k="del", re=seq)
        cli("backup", "revocations").ok()
        os.rename("backups", "lost")
        self.parley("restore", "usb", "--dry-run").want("a lost repository", 0, "cannot find")
        os.rename("lost", "backups")
        (latest,) = Path("backups").glob("*/revocations/latest")
        intact = latest.read_bytes()
        latest.write_bytes(intact[:-9])
        self.parley("restore", "usb", "--dry-run").want("damaged revocations", 1, "--revocations")
        latest.write_bytes(intact)
        self.restore("usb")
        self.assertEqual(self.texts(CHAT), ["kept"])

    def test_a_folder_that_gets_the_backups_back_has_no_successor(self) -> None:
        for folder in "first", "second", "first":
            cli("backup", "init", folder).ok()
            cli("backup").ok()
        self.assertNotIn("have moved", self.parley("restore", "first", "--dry-run").ok().out)
        self.parley("restore", "second", "--dry-run").want("the last move", 0, "have moved")
        shutil.rmtree("first")
        self.parley("restore", "second", "--dry-run").want("a lost successor", 1, "own folder")
        self.parley("restore", "second", "--dry-run", "--revocations", "second").ok()

    def test_the_recovery_file_is_all_that_a_restore_needs(self) -> None:
        store = StrictS3(self.addCleanup, secret="word")
        Path("login").write_text("parley:word\n")
        Path("etc/backup.key").write_bytes(bytes(range(1, 200)))
        self.alice.send(CHAT, "saved")
        cli("backup", "init", "s3://safe/a", "--s3-endpoint", store.url, "--s3-login", "login").want(
            "the advice", 0, "etc/recovery.json")
        cli("backup").ok()
        self.assertEqual(Path("etc/recovery.json").stat().st_mode & 0o777, 0o600)
        text = Path("etc/recovery.json").read_text()
        shutil.rmtree("etc")
        os.remove("login")
        os.environ["PARLEY_CONFIG"] = os.devnull
        for content, cause in (text[:-9].encode(), "complete recovery file"), (text.encode("utf-16"), "UTF-16"):
            Path("saved.txt").write_bytes(content)
            self.parley("restore", "saved.txt", "--dry-run").want(cause, 2, cause)
        Path("saved.txt").write_text(text, "utf-8-sig", newline="\r\n")
        for name, content in store.objects.items():
            (path := Path("copy", name.partition("a/")[2])).parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
        self.parley("backup", "verify", "copy", "--key", "saved.txt").want("it is also the key of a copy", 0, "intact")
        self.restore("saved.txt")
        self.assertEqual(self.texts(CHAT), ["saved"])

    def on_second_machine(self) -> dict[str, str]:
        os.mkdir("second")
        write_settings(Path("second/parley.ini"), nodes=at(1))
        return {**os.environ, "PARLEY_CONFIG": os.path.abspath("second/parley.ini")}

    def test_a_second_machine_needs_only_the_recovery_file_and_follows_the_repositorys_rules(self) -> None:
        second = self.on_second_machine()
        cli("backup", "init", "backups", "--keep", "last=1", "--every", 600).ok()
        cli("backup", "init", "etc/recovery.json", env=second).want("no options", 0, "last=1")
        self.assertEqual(Path("second/recovery.json").read_text(), Path("etc/recovery.json").read_text())
        cli("backup", "init", "--keep", "last=9").ok()
        for _ in range(3):
            cli("backup", env=second).ok()
        cli("backup", "forget", "--yes", env=second).want("the new rule", 0, "kept 3")
        cli("backup", "init", "--keep", "all", env=second).want("no rule", 0, "all backups are kept")
        self.assertIn("has no rules", cli("status").out)
        self.parley("backup", "forget", "--yes").want("nothing expires", 2, "keeps all backups")

    def test_each_machine_points_its_own_folder_to_the_new_repository(self) -> None:
        second = self.on_second_machine()
        cli("backup", "init", "own-1", "--keep", "monthly=84").ok()
        cli("backup", "init", "own-2", "--key", "etc/backup.key", "--keep", "last=2", env=second).ok()
        cli("backup", env=second).ok()
        cli("backup", "init", "backups").want("no rule is lost", 0, "last=2,monthly=84")
        cli("backup", "init", "etc/recovery.json", env=second).ok()
        cli("backup").ok()
        cli("restore", "own-2", "--dry-run", env=second).want("its successor", 0, "have moved")

    def test_a_machine_that_has_missed_a_move_stops_and_cannot_undo_it(self) -> None:
        second = self.on_second_machine()
        cli("backup", "init", "old").ok()
        cli("backup", "init", "etc/recovery.json", env=second).ok()
        cli("backup").ok()
        twice = [self.cluster.spawn(f"init-{n}", self.tested / "parley", "backup", "init", "new") for n in range(2)]
        for process in twice:
            process.wait().ok()
        self.assertEqual(list(Path("new").glob("repository/*.successor")), [])
        status = cli("status").want("the new place is empty", 0, "have moved from", "there is no backup")
        self.assertNotIn("would lose the last", status.out)
        for words in *WRITERS, ["backup", "init"], ["backup", "init", "third"]:
            cli(*words, env=second).want("it is told", 1, "have moved", "recovery file")
        shutil.copytree("old", "copy")
        shutil.rmtree("old")
        cli("backup", env=second).want("it does not fill the old place again", 1, "have moved")
        os.rename("copy", "old")
        cli("backup", "init", "old").ok()
        cli("backup", env=second).ok()
        self.assertEqual([one.get("replaced_by") for one in cli("status", "--json").json["backups"]], [None])
        cli("backup", "init", "lost").ok()
        cli("backup", "init", "--yes", env=second).want("the first machine is lost with its repository", 0)
        cli("backup", env=second).ok()
        self.refused("have moved")

    def test_a_renewed_login_is_used_but_no_file_that_another_machine_names(self) -> None:
        store = StrictS3(self.addCleanup, secret="word")
        Path("login").write_text("parley:word\n")
        cli("backup", "init", "s3://safe/a", "--s3-endpoint", store.url, "--s3-login", "login").ok()
        Path("login").write_text("parley:another\n")
        self.parley("backup").want("it reads the file again", 1, "Signature")
        second = self.on_second_machine()
        cli("backup", "init", "etc/recovery.json", env=second).want("it uses the copy", 0)
        self.assertNotIn("s3-login", json.loads(Path("second/recovery.json").read_text()))
        cli("backup", "init", "s3://safe/b", env=second).want("a move on the same server", 0)
        cli("backup", env=second).ok()

    def test_a_damaged_recovery_file_is_named_and_its_copy_repairs_it(self) -> None:
        cli("backup", "init", "backups").ok()
        shutil.copy("etc/recovery.json", "copy")
        os.truncate("etc/recovery.json", 40)
        for words in *WRITERS, ["backup", "init"], ["backup", "verify"]:
            self.parley(*words).want("the cause", 1, "recovery.json is damaged")
        cli("backup", "init", "copy").ok()
        cli("backup").ok()

    def test_the_rate_is_saved_for_every_scheduler(self) -> None:
        self.parley("backup", "init", "backups", "--rate", 1).ok()
        self.alice.upload(CHAT, "noise", os.urandom(2500000))
        started = time.monotonic()
        self.parley("backup", os.path.abspath("backups")).ok()
        self.assertGreater(time.monotonic() - started, 1)

    def test_a_restored_cluster_writes_only_after_taking_over(self) -> None:
        cli("backup", "init", "backups", "--keep", "monthly=12").ok()
        cli("backup").ok()
        second = self.restore_beside()
        self.refused("belongs to another cluster", "backups", *second)
        self.refused("repository", f"{next(Path('backups').glob('2*'))}.2", "--key", "etc/backup.key", *second)
        os.remove("etc/recovery.json")
        write_settings(Path("etc/parley.ini"), nodes=at(2))
        self.parley("backup", "init", "backups", *second).want("no flag", 1, "--yes")
        self.parley("backup", "init", "backups", "--yes", *second).want("its rules", 0, "monthly=12")
        self.parley("backup", *second).ok()
        self.cluster.start(3)
        cli("restore", "backups", "--nodes", at(3)).want("the head has the new nodes", 1, "1 of its 1 nodes respond")
        self.start()
        self.refused("belongs to another cluster", "backups")

    def test_the_settings_of_version_0_5_are_converted_and_delete_nothing_early(self) -> None:
        folder = os.path.abspath("my backups")
        cli("backup", "init", folder, "--keep", "monthly=12").ok()
        cli("backup").ok()
        start = (f'# Ours.\nTZ=UTC\nPARLEY_BACKUP_DIR="{folder}"\r\n\r\nPARLEY_BACKUP_EVERY = 7200\n'
                 f"PARLEY_BACKUP_OPTIONS=--key \\\n {os.path.abspath('etc/backup.key')}\nPARLEY_BACKUP_RATE=5\n")
        for line, rules in (("MONTHS=2 # two", "monthly=12,months=2"),
                            ("KEEP='--keep-daily 3\n  --keep-monthly=1'", "daily=3,monthly=12"),
                            *((typo, "all backups are kept") for typo in ("KEEP=30", "MONTHS=1\nPARLEY_BACKUP_KEPP=x",
                                                                          "MONTHS=1\nexport PARLEY_BACKUP_KEEP=x"))):
            cli("backup", "init", "--keep", "monthly=12").ok()
            os.remove("etc/recovery.json")
            ENV.write_text(text := f"{start}PARLEY_BACKUP_{line}", "utf-8-sig")
            self.parley("backup", "verify").want("before the conversion", 0, "intact")
            self.parley("backup", "init").want(line, 0, f"retention: {rules}\n")
            self.assertEqual(ENV.read_bytes().decode("utf-8-sig"), text, "version 0.5 can go on after a rollback")
        saved = json.loads(Path("etc/recovery.json").read_text())
        self.assertEqual((saved["folder"], saved["every"], saved["rate"]), (folder, {"backup": 7200}, 5))

    def test_the_identity_outlives_a_rule_that_expires_old_files(self) -> None:
        cli("backup", "init", "backups").ok()
        cli("backup").ok()
        old = [path for path in Path("backups").rglob("*") if path.is_file()]
        self.parley("backup", "--full").ok()
        for path in old:
            path.unlink()
        self.parley("backup").ok()

    def test_settings_include_what_links_point_to(self) -> None:
        os.mkdir("vault")
        Path("vault/mail").write_text("a password")
        for name, target in {"mail": "../vault/mail", "all": "../vault", "lost": "nowhere", "loop": ".."}.items():
            Path("etc", name).symlink_to(target)
        key = "--key", self.cluster.secret
        cli("backup", "init", "backups", *key).ok()
        self.parley("backup").want("links", 0, "/lost", "/loop")
        next(Path("backups").glob("2*")).rename("backups/2001-01")
        cli("backup", "backups", *key, env={**os.environ, "PARLEY_CONFIG": os.devnull}).ok()
        self.assertNotIn("differs", self.parley("backup", "settings", "backups", "etc", *key).ok().out)
        shutil.rmtree("vault")
        self.parley("backup", "settings", "backups", "out", *key).want("an earlier folder", 0, "older ones")
        self.assertEqual({Path("out", name).read_text() for name in ("mail", "all/mail")}, {"a password"})

    def test_erased_text_is_gone_by_the_announced_date(self) -> None:
        def has_text(folder: str) -> bool:
            return any(text.encode() in file.read_bytes() for file in Path(folder).rglob("*.rows"))

        text = "Qz7Xw2Vk9Jp4"
        ENV.write_text("PARLEY_BACKUP_DIR=backups\nPARLEY_BACKUP_KEEP='--keep-daily 3\n  --keep-last 1'\n")
        cli("backup", "init").want("such a repository has no key", 0, "no key")
        self.alice.send(CHAT, text)
        backups = ["backup"], ["backup", "plain"]
        for words in *backups, ["user", "erase", "--yes", "u/alice"], *backups:
            cli(*words).ok()
        self.parley("backup", "forget", "--yes", "plain", "--keep", "last=1").want("no date", 0, "--full")
        self.assertTrue(has_text("plain") and has_text("backups"))
        for place in "backups", "etc/recovery.json":
            cli("backup", "init", place).want("it goes on without a key", 0, "no key")
        self.parley("backup", "plain", "--full").ok()
        cli("backup", "forget", "--yes", "plain", "--keep", "last=1").ok()
        self.assertFalse(has_text("plain"))

        due_ms = self.parley("backup", "forget", "--yes", "--json").ok().json["erased_by_ms"]
        once = self.parley("backup", "forget", "--yes", "--keep", "monthly=99", "--json").ok().json
        self.assertEqual(once["erased_by_ms"], due_ms, "the date follows the saved rules")
        self.cluster.user("bob").send("d/bob/bob", "hello")
        date = time.strftime("%F", time.gmtime(due_ms / 1000))
        self.parley("user", "erase", "--yes", "u/bob").want("the date", 0, date)
        self.assertEqual({one["erased_by_ms"] for one in self.parley("status", "--json").json["backups"]},
                         {due_ms, None})
        late = clock_at(f"{int(due_ms / 1000 + DAY - time.time()):+}")
        cli("backup", "forget", "--yes", env=late).want("backups have paused", 0, "overdue")
        for days in 5.5, 4.5, 3.5, 2.5:  # From the last day of this month.
            self.assertTrue(has_text("backups"))
            now = due_ms / 1000 - days * DAY
            clock = clock_at(f"{int(now - time.time()):+}")
            self.stop()
            self.cluster.node(1, "--trust-clock", "on", env=clock)
            self.cluster.front(1, nodes=at(1), env=clock)
            for words in [], ["forget", "--yes"]:
                cli("backup", *words, env=clock).ok()
        self.assertFalse(has_text("backups"))

    def test_a_bucket_is_listed_sparingly_and_its_versions_count(self) -> None:
        store = StrictS3(self.addCleanup, secret="word")
        documents: dict[str, tuple[int, str]] = {}
        listed: list[str] = []

        def intercept(request: Any) -> tuple[int, str] | None:
            listed.append(request.query.get("prefix", ""))
            return next((documents[name] for name in documents if name in request.query), None)

        def forecast() -> Any:
            return self.parley("backup", "forget", "--yes", "--keep", "last=1", "--json").ok().json

        store.intercept = intercept
        Path("login").write_text("parley:word\n")
        place = "s3://safe/a", "--s3-endpoint", store.url, "--s3-login", "login"
        self.parley("backup", "init", *place, "--keep", "all").ok()
        for _ in range(2):
            listed.clear()
            self.parley("backup").ok()
        self.assertEqual([prefix for prefix in listed if "00000001-" in prefix], [])
        self.assertIsNone(forecast()["erased_by_ms"], "the schedule deletes nothing")
        self.parley("backup", "init", "--keep", "last=1").ok()
        self.assertIn("GetBucketVersioning", forecast()["erasure"])
        documents["versioning"] = 200, "<VersioningConfiguration/>"
        plain_ms = forecast()["erased_by_ms"]
        self.assertIn("soft delete", forecast()["erasure"])
        documents["versioning"] = 200, "<V><Status>Enabled</Status></V>"
        documents["object-lock"] = documents["lifecycle"] = StrictS3.error(404, "NoSuchLifecycleConfiguration")
        self.assertIn("add a lifecycle rule", forecast()["erasure"])
        for prefix, due_ms in ("ab", None), ("a/", plain_ms + 8000 * DAY):
            documents["lifecycle"] = 200, (
                f"<L><Rule><Filter><Prefix>{prefix}</Prefix></Filter><Status>Enabled</Status><NoncurrentVersion"
                "Expiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration></Rule></L>")
            self.assertEqual(forecast()["erased_by_ms"], due_ms)
        documents["object-lock"] = 200, "<O><Rule><DefaultRetention><Days>90</Days></DefaultRetention></Rule></O>"
        self.assertEqual(forecast()["erased_by_ms"], plain_ms + 89000 * DAY)


main()
