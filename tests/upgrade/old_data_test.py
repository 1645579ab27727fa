"""The current programs open the data of every release whole. record.py made the archives."""
import hashlib
import os
import shutil
from pathlib import Path

from archive import Installation
from features import DIRECT, features, read_chats
from kit import PORT, TESTED, ClusterCase, at, cli, main, request, run, until, write_settings

FLOOR, HIGHEST = 14, 15  # Cluster levels.


def digests(folder):
    def digest(path):
        with path.open("rb") as file:
            return hashlib.file_digest(file, "sha256").hexdigest()

    return {path: path.is_file() and digest(path) for path in folder.rglob("*")}


class Archive:
    """The cases for every release. A subclass names the release, and the level of its cluster."""
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.site = Installation(self.cluster, self.release, self.addCleanup)
        self.site.unpack()
        self.site.encrypt_at_rest()
        self.parley = self.site.parley

    def assert_chats(self, moment):
        """The readers see what they saw, but no text that was edited out. One of them joined a channel late."""
        for chats in self.site.recorded[moment].values():
            for chat in chats.values():
                edits = {event["re"]: event["b"] for event in chat["events"] if event["k"] == "edit" and "b" in event}
                for event in chat["events"]:
                    if event["s"] in edits:
                        event["b"] = edits[event["s"]]
        self.assertEqual(read_chats(self.site), self.site.recorded[moment])

    def check_features(self):
        for feature in features(self.site):
            with self.subTest(type(feature).__name__):
                feature.check()

    def check_encryption_policy(self):
        """End-to-end encryption must not become available unasked, because it could lock old bots out."""
        self.parley("org", "encrypt").want("the policy", 0, "users cannot" if self.level < 7 else "users can ")

    def check_encrypted_at_rest(self):
        def is_complete(status):
            state = status.json.get("encryption_at_rest", {}) if status.stdout else {}
            return state.get("complete") and state["plain_bytes"] == 0

        self.site.watch("status", "--json").until("all data is encrypted", is_complete)
        self.assertEqual(run("grep", "-rlF", DIRECT, *map(self.cluster.folder, self.site.nodes)).stdout, "")

    def check_trusted_time(self):
        """Before level 10, nodes saved no time. They must trust their clocks, or nothing would ever expire."""
        if self.level < 10:
            self.parley("retention", DIRECT, "--days", 30, "--yes").ok()
            alice = self.site.user("alice")
            until(lambda: alice.ask("chat.get", c=DIRECT)["first"] > 1, "the old messages expire")

    def raise_level(self):
        self.site.wait_for_leaders()
        self.parley("cluster", "upgrade").want("the upgrade", 0, f"level is {HIGHEST}")
        self.assertEqual(self.site.wait_until_healthy()["level"], HIGHEST)

    def test_upgrade(self):
        self.site.start_nodes(upgrade_data="yes" if self.level < FLOOR else None)
        self.site.wait_for_leaders()
        front = self.site.start_front(wait=self.level >= FLOOR)
        if self.level < FLOOR:
            front.says("parley cluster upgrade")
            self.assertEqual(request("/readyz")[0], 503)
        else:
            self.assert_chats("at the end")
            self.parley("cert", "revoke", "operator", "ben").want("old nodes would ignore it", 1, "cluster upgrade")
            self.parley("retention", DIRECT, "--bytes", 1, "--yes").want("it could not be undone", 1, "--now")
        self.raise_level()
        until(lambda: request("/readyz")[0] == 200, "the front-end is ready")
        self.assert_chats("at the end")
        self.parley("check").ok()
        self.check_encryption_policy()
        self.check_features()
        self.check_trusted_time()
        self.site.move(400)  # The nodes no longer get upgrade-data.
        self.check_encrypted_at_rest()
        self.site.kill()
        for node in self.site.nodes:
            self.parley("log", "verify", self.cluster.folder(node), "--data-key", "data.key").ok()


class BelowTheFloor(Archive):
    def test_without_upgrade_data_it_is_refused_and_unchanged(self):
        before = digests(self.cluster.folder(1))
        node = self.cluster.node(1, wait=False, **self.site.node_options)
        node.wait().want("the refusal", 2, f"level {self.level}", "parley cluster upgrade", "upgrade-data")
        self.assertEqual(digests(self.cluster.folder(1)), before)

    def test_an_interrupted_upgrade_is_resumed(self):
        identity = self.cluster.folder(1) / "identity"

        def kill_once_the_identity_changes(start):
            before = identity.read_bytes()
            start()
            until(lambda: identity.read_bytes() != before, "the identity changes", longest_pause=0.001)
            for process in self.cluster.processes:
                if Path(process.words[0]).name in ("logd", "parley"):
                    process.kill()

        kill_once_the_identity_changes(lambda: self.site.start_nodes(upgrade_data="yes", wait=False))
        self.site.start_nodes(upgrade_data="yes")
        self.site.wait_for_leaders()
        kill_once_the_identity_changes(
            lambda: self.cluster.spawn("upgrade", self.cluster.build / "parley", "cluster", "upgrade"))
        self.site.start_nodes(upgrade_data="yes")
        self.raise_level()
        self.site.start_front()
        self.assert_chats("at the end")
        self.parley("check").ok()
        self.check_encryption_policy()
        self.check_trusted_time()


class WithBackup(Archive):
    def assert_restored(self):
        self.assert_chats("in the backup")
        self.assertNotIn("deleted after the backup", str(self.site.user("erik").events("d/erik/fay")))

    def test_restore(self):
        for folder in *map(self.cluster.folder, self.site.nodes), "index":
            shutil.rmtree(folder)
        if self.release >= (0, 4):  # The backup also has the settings and the bucket's objects.
            self.parley("backup", "settings", *self.site.backup, "saved").ok()
            self.assertEqual(Path("saved/logd.ini").read_text(), self.site.recorded["settings"])
            self.site.bucket.objects.clear()
            Path("etc/parley.ini").touch()
            os.environ["PARLEY_CONFIG"] = os.path.abspath("etc/parley.ini")
        self.parley("backup", "verify", *self.site.backup).ok()
        self.site.start_nodes()
        cli("restore", *self.site.backup, "--nodes", at(*self.site.nodes), build=TESTED).ok()
        self.site.restored = True
        self.site.wait_until_healthy()
        cli("restore", "confirm", "all", "--nodes", at(*self.site.nodes), build=TESTED).ok()
        self.site.start_front()
        self.assert_restored()
        self.check_encryption_policy()
        self.check_features()
        self.check_encrypted_at_rest()

    def test_drill(self):
        shutil.copytree("etc", "dev", ignore=shutil.ignore_patterns("s3.login"))  # It needs the bucket's settings.
        self.parley("restore", *self.site.backup, "--drill", "--dir", "dev", "--port", PORT).ok()
        self.parley("chat", "tail", DIRECT, "--dir", "dev").want("the chat", 0, "zanzibar")

    def test_a_new_backup_continues_the_folder(self):
        if self.release < (0, 3):  # Its backup has no key, which an encrypted cluster would need.
            del self.site.node_options["data_key"]
        self.site.start_nodes(upgrade_data="yes")
        self.raise_level()
        os.mkdir("operator")
        write_settings(Path("operator/parley.ini"), nodes=at(*self.site.nodes))
        os.environ["PARLEY_CONFIG"] = os.path.abspath("operator/parley.ini")
        if self.release >= (0, 4):
            self.parley("backup", "init", *self.site.backup).ok()
        before = self.parley("backup", "list", *self.site.backup, "--json").ok().json
        self.parley("backup", *self.site.backup).ok()
        after = self.parley("backup", "list", *self.site.backup, "--json").ok().json
        self.assertEqual(len(after), len(before) + 1)
        self.parley("backup", "verify", *self.site.backup).ok()


class Release_0_1(BelowTheFloor, ClusterCase):
    release, level = (0, 1), 1

    def test_parley_dev_upgrades_its_folder(self):
        os.mkdir("dev")
        for name in "logd-1", "logd-2", "logd-3", "dev.json", "secret":
            os.rename(name, f"dev/{name}")
        shutil.copy("dev/secret", "secret")
        self.cluster.dev()
        status = self.site.watch("status", "--cluster-tls", "require", "--json", "--dir", "dev").ok()
        self.assertEqual(status.want("its nodes have certificates", 0, '"cert_days":36').json["level"], HIGHEST)
        self.assert_chats("at the end")


class Release_0_2(BelowTheFloor, WithBackup, ClusterCase):
    release, level = (0, 2), 5


class Release_0_3(BelowTheFloor, WithBackup, ClusterCase):
    release, level = (0, 3), 9


class Release_0_4(BelowTheFloor, WithBackup, ClusterCase):
    release, level = (0, 4), 10


class Release_0_5(WithBackup, ClusterCase):
    release, level = (0, 5), 14


main()
