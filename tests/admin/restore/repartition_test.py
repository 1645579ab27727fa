"""`parley restore --partitions`: a backup becomes a cluster with more partitions, and nothing changes for its users.

Each class needs a cluster of its own, so run one at a time."""
import json
import tempfile
import unittest

from kit import (HERE, PORT, SOAK, TESTED, WORK, User, cli, dev, helper, lone_node, main, resume_dev, stop_dev, until,
                 watch)

BACKUP = WORK / "backup"
SLOW_S = 900  # With 1,024 partitions, a command takes minutes on a busy machine.


def run(*words):
    return cli(*words, build=TESTED).ok().stdout


def result(*words):
    return json.loads(helper(*words, "--json"))


def restore(folder, partitions, *options, nodes=1, code=0):
    started = dev("--fresh", "--restore", folder, *options, partitions=partitions, nodes=nodes, timeout=SLOW_S)
    return started.want("a restore", code).out


class Scenario(unittest.TestCase):
    GROUPS = 12

    def setUp(self):
        """Make a full and an incremental backup of four partitions, and revoke some things after them."""
        self.ana, self.bob = User("ana"), User("bob")
        self.chats = [self.ana.ask("chat.new", key=f"group {i}", title=f"group {i}", users=["bob"])["c"]
                      for i in range(self.GROUPS)]
        self.files = {chat: self.ana.upload(chat, "notes.txt", chat.encode() * 3000) for chat in self.chats[:3]}
        for chat, file in self.files.items():
            self.ana.send(chat, "a file", media=[{"id": file}])
        helper("org", "retention", "groups", "--days", 400)
        helper("backup", BACKUP)
        self.deleted = {chat: self.ana.send(chat, "a secret") for chat in self.chats}
        for chat in self.chats:
            self.bob.send(chat, f"haystack {chat}")
        helper("backup", BACKUP)
        self.backed_up = {chat: self.ana.events(chat) for chat in self.chats}
        for chat, seq in self.deleted.items():
            self.ana.send(chat, k="del", re=seq)
        self.ana.do("chat.kick", c=self.chats[-1], users=["bob"])
        helper("backup", "revocations", BACKUP)

    def assert_restored(self, partitions):
        status = watch("status", "--json", *HERE).ok()  # Leaders may still be moving.
        self.assertEqual(len(status.json["partitions"]), partitions)
        self.ana, self.bob = User("ana"), User("bob")
        for chat, events in self.backed_up.items():
            now = self.ana.events(chat)[:len(events)]
            self.assertNotIn("a secret", json.dumps(now))
            self.assertEqual(*([event for event in one if event["s"] != self.deleted[chat]] for one in (now, events)))
        for chat, file in self.files.items():
            self.assertEqual(self.bob.download(chat, file), chat.encode() * 3000)
        self.assertIn("code", self.bob.ask("hist", c=self.chats[-1]))
        self.assertEqual({entry["c"] for entry in self.ana.ask("inbox")["chats"]}, set(self.chats))
        # This fails unless every partition has the same rules.
        self.assertEqual(result("org", "retention")["groups_ms"], 400 * 86400000)
        for chat in self.chats:
            self.assertGreater(self.ana.send(chat, "after"), len(self.backed_up[chat]))


class Small(Scenario):
    def test_four_partitions_become_twelve(self):
        self.assertIn("such as 8", restore(BACKUP, 6, code=2))
        self.assertEqual(len(self.ana.chats()), self.GROUPS)
        self.assertIn(f"{self.GROUPS} messages deleted, 1 member removed", restore(BACKUP, 12))
        self.assert_restored(12)
        until(lambda: len(self.ana.ask("find", q="haystack").get("hits", [])) == self.GROUPS)


class Feeds(Scenario):
    def restored_cursors(self):
        """By partition. No front-end runs on the new cluster, so only the restore can have written them."""
        address, folder = f"127.0.0.1:{PORT + 2}", tempfile.mkdtemp(dir=WORK)
        helper("backup", BACKUP)
        with lone_node(folder, 2):
            restored = json.loads(run("restore", BACKUP, "--partitions", 8, "--nodes", address, "--json"))
        self.assertEqual(restored["partitions_count"], 8)
        return {int(line["stream"].split("/")[-1]): line.get("value_hex", line.get("value"))
                for line in map(json.loads, run("log", "dump", folder, "--json").splitlines())
                if line.get("key") == "cursor" and line["stream"].startswith("sys/feed/lists/")}

    def test_new_partitions_start_at_their_parents_cursors(self):
        cursors = until(self.restored_cursors)
        for part in range(4):
            self.assertEqual(cursors.get(part + 4), cursors.get(part))


class Large(Scenario):
    def test_many_partitions_restart_and_are_backed_up(self):
        count = 1024 if SOAK else 260  # Version 0.2 allowed 256.
        restore(BACKUP, count, "--encrypt-at-rest")
        self.assert_restored(count)
        stop_dev()
        resume_dev().ok()
        self.assert_restored(count)
        (key := WORK / "backup.key").write_text("k" * 32)
        for _ in range(2):
            helper("backup", WORK / "large", "--key", key, timeout=SLOW_S)
        self.assertTrue(list(WORK.glob(f"large/*-{count - 1}.rows")))
        helper("backup", "verify", WORK / "large", "--key", key)
        restore(WORK / "large", count, "--key", key)
        self.assert_restored(count)


class Groups(Scenario):
    def test_each_node_group_gets_only_its_own_partitions(self):
        restore(BACKUP, 24, nodes=9)
        self.assert_restored(24)
        for node in range(1, 10):
            self.assertLessEqual(len({run.parent for run in WORK.glob(f"data/logd-{node}/part-*/*.run")}), 8)
        helper("backup", WORK / "large")
        restore(WORK / "large", 48, nodes=3)
        self.assert_restored(48)


if __name__ == "__main__":
    main(on_dev=True)
