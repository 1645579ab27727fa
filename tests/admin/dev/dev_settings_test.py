"""`parley dev` passes its settings files to the daemons, and --fresh deletes nothing unless the new
cluster's configuration is valid."""
import os
import shutil
import unittest

from kit import DATA, HERE, PORT, WORK, User, cli, dev, lone_node, main, stop_dev, until

OLD_DATA = DATA / "search-1/old"


def start(*options):
    return dev(*options, partitions=1)


def settings(daemon, *lines):
    (DATA / f"{daemon}.ini").write_text("\n".join([f"[{daemon}]", *lines, ""]))


class Settings(unittest.TestCase):
    def refused(self, what, error, *options):
        start("--fresh", *options).want(f"--fresh with {what}", 2, error)
        self.assertTrue(OLD_DATA.exists(), f"--fresh with {what} keeps the data")

    def test_settings_are_validated_and_passed_on(self):
        DATA.mkdir()
        settings("chatd", "workers = 1", "limit-members = 5k")
        start().want("a bad setting", 2, f"{DATA}/chatd.ini:3:")
        self.assertEqual(os.listdir(DATA), ["chatd.ini"], "a bad setting starts and creates nothing")

        settings("chatd", "workers = 1")
        settings("logd", "log-format = json")
        start().want("a start with settings", 0)
        until(lambda: "workers=1" in (DATA / "chatd-1.log").read_text(), "chatd reads its file")
        self.assertEqual((DATA / "logd-1.log").read_text()[0], "{", "logd reads its file")
        (DATA / "notes.txt").touch()
        until(OLD_DATA.parent.exists)
        OLD_DATA.touch()

        settings("logd", "memory = 1")
        self.refused("a bad logd setting", f"{DATA}/logd.ini:2:")
        (DATA / "logd.ini").unlink()
        settings("chatd", "oidc-client = parley")
        self.refused("an incomplete setting", f"{DATA}/chatd.ini")
        settings("chatd", "workers = 1")
        self.refused("a bad origin", "nonsense", "--origin", "nonsense")
        self.refused("a bad host", "a/b", "--tls", "--host", "a/b")
        cli("status", *HERE).want("the cluster still runs", 0)
        cli("dev", "--nodes", 3, *HERE).want("a count of one is singular", 2, "1 node;")

        start("--fresh").want("--fresh next to an unrelated file", 0)
        self.assertFalse(OLD_DATA.exists(), "--fresh deletes the data")
        self.assertLess({"notes.txt", "chatd.ini"}, set(os.listdir(DATA)), "--fresh keeps the user's files")

        until(OLD_DATA.parent.exists)
        OLD_DATA.touch()
        stop_dev()
        with lone_node(WORK / "other", 1):
            self.refused("a port in use", PORT + 1)

    def test_only_its_own_key_can_sign_for_an_account(self):
        self.addCleanup(shutil.rmtree, DATA)
        self.addCleanup(stop_dev)
        DATA.mkdir()
        (WORK / "shop.secret").write_text("s" * 64)
        settings("chatd", f"key = HS256:shop:{WORK}/shop.secret")
        start().ok()
        account = cli("user", "add", "Ann", *HERE, "--json").ok().json["user"]
        for secret, code in (DATA / "secret", None), (WORK / "shop.secret", 401):
            user = User(account, cli("token", account, "--secret", secret).ok().stdout.strip())
            self.assertEqual(user.ask("inbox").get("code"), code)


main()
