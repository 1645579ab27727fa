"""A rolling upgrade from a release with a lower cluster level, which OLD_RELEASE names (0.1 or 0.2).

Nodes are upgraded and rolled back one at a time while both versions post messages, and then the level
is raised. Every acknowledged message must be there once and in order. The new daemons always have a
data key, which must encrypt nothing until the level is raised. A soak run adds chat load.
"""
import contextlib
import os
import re
import shutil
import unittest

from kit import BUILD, SOAK, TOP, ClusterCase, Repeating, WebSocket, at, cli, main, run, until, watch

RELEASE = os.environ.get("OLD_RELEASE", "0.1")
COMMIT, OLD_LEVEL = {"0.1": ("8066e5a", 1), "0.2": ("594cd2a", 5)}[RELEASE]
OLD = TOP / "build" / COMMIT
CHAT = "d/alice/bob"


@unittest.skipUnless((OLD / "complete").exists(), f"release {RELEASE} is not built; it needs the git history")
class Upgrade(ClusterCase):
    def parley(self, *words, build=BUILD):
        return cli(*words, "--nodes", self.nodes, build=build)

    def status(self, *words):
        return watch("status", *words, "--nodes", self.nodes)

    def start(self, node, build):
        self.cluster.node(node, build=build, data_key=None if build == OLD else "data.key")

    def change(self, node, build):
        self.cluster.stop(node)
        self.start(node, build)
        return self.status().want(f"node {node} runs {build}", 0, "healthy")

    def wipe(self):
        for node in self.cluster.nodes:
            self.cluster.kill(node)
            shutil.rmtree(self.cluster.folder(node))
        self.cluster.nodes.clear()

    def chat(self, front, users=2, rate=20, seconds=1):
        self.parley("bench", "chat", "--fronts", at(1000 + front), "--secret", self.cluster.secret, "--users", users,
                    "--rate", rate, "--seconds", seconds, "--json").want("people chat", 0, '"errors":0')

    @contextlib.contextmanager
    def front(self, build):
        """People chat through a front-end of that build, which runs until the block ends."""
        front = self.cluster.front(1, build=build, nodes=self.nodes, ops=None,
                                   data_key=None if build == OLD else "data.key",
                                   index=None if build == OLD and RELEASE == "0.1" else self.cluster.dir / "index")
        self.chat(1)
        yield
        front.stop()

    def check_front(self, build):
        with self.front(build):
            pass

    @contextlib.contextmanager
    def load(self):
        front = self.cluster.front(2, build=OLD, nodes=self.nodes, ops=None)
        with Repeating(lambda _: self.chat(2, users=20, rate=200, seconds=5)):
            yield
        front.stop()

    def post(self, number):
        if self.parley("chat", "post", CHAT, f"line {number}.", build=BUILD if number % 2 else OLD).code == 0:
            self.acknowledged.append(number)

    def read_back(self, build):
        expected = until(lambda: list(self.acknowledged), "a post is acknowledged")
        tail = self.parley("chat", "tail", CHAT, "--limit", 100000, build=build).ok()
        stored = map(int, re.findall(r"line (\d+)\.", tail.stdout))
        self.assertEqual([number for number in stored if number in expected], expected)

    def plain_files(self, *folders):
        return run("grep", "-rlF", CHAT, *folders).stdout

    def check_encrypted(self, *more):
        def complete(status):
            state = status.json.get("encryption_at_rest", {}) if status.stdout else {}
            return state.get("complete") and state["plain_bytes"] == 0

        self.status("--json").until("all data gets encrypted", complete)
        self.assertEqual(self.plain_files(*map(self.cluster.folder, (1, 2, 3)), *more), "")

    def test_upgrade(self):
        self.nodes, self.acknowledged = at(1, 2, 3), []
        cli("data-key", "add", "data.key").ok()
        self.start_old_cluster()
        self.upgrade_first_node()
        with Repeating(self.post, pause=0.1), self.load() if SOAK else contextlib.nullcontext():
            self.upgrade_other_nodes()
            self.raise_level()
            self.refuse_old_node()
        self.assertEqual({number % 2 for number in self.acknowledged}, {0, 1}, "both versions have posted")
        self.read_back(OLD)
        self.read_back(BUILD)
        self.parley("backup", "latest").ok()
        if RELEASE != "0.1":  # It has no backups.
            self.restore_old_backup()
        self.limit_old_clients()

    def start_old_cluster(self):
        self.cluster.build = OLD  # It also signs Alice's token.
        self.cluster.start(1, 2, 3)
        self.cluster.init(self.nodes).want("an old cluster", 0, "3 nodes")
        with self.front(OLD), WebSocket(self.cluster.user("alice")) as alice:
            alice.do("send", c=CHAT, n=1, k="msg", b={"text": "hi"})
        self.cluster.build = BUILD
        self.parley("org", "retention", "--hot-days", 90).want("cold history", 1, "requires cluster level 8")
        self.parley("bench", "append", "--packed").want("packed records", 1, "level 12", "parley cluster upgrade")
        retention = self.parley("keep", CHAT, "--days", 30)
        if RELEASE == "0.1":
            retention.want("retention needs a higher level", 1, "parley cluster upgrade")
        else:
            retention.want("retention works at the old level", 0, 30)
            self.parley("backup", "backup", build=OLD).ok()

    def upgrade_first_node(self):
        status = self.change(1, BUILD).want("the key waits for the new level", 0, "encryption at rest: not in effect")
        version, old = cli("--version").stdout.split()[1], f"{RELEASE}.0"
        self.assertEqual(re.findall(r"^[123] +\S+ +(\S+)", status.stdout, re.M), [version.split("+")[0], old, old])
        nodes = self.parley("status", "--json").json["nodes"]
        self.assertEqual([node["version"] for node in nodes], [version, old, old])
        self.check_front(OLD)

    def upgrade_other_nodes(self):
        self.change(2, BUILD)
        with self.front(BUILD):
            alice = self.cluster.user("alice")
            refusal = alice.ask("keys.upload", device="A", device_keys={})
            self.assertEqual(refusal["t"], "OP")
            self.assertIn("upgrade", str(refusal))
            self.assertEqual(alice.ask("chat.encrypt", c=CHAT)["t"], "DENIED")
        self.parley("cluster", "upgrade").want("node 3 is old", 10, "node 3 ", f"only cluster level {OLD_LEVEL}")
        for folder in self.cluster.folder(1), "index":
            self.assertTrue(self.plain_files(folder), f"{folder} is not encrypted yet")
        self.change(1, OLD)
        self.change(1, BUILD)
        self.cluster.stop(3)
        self.parley("cluster", "upgrade").want("node 3 is down", 10, "node 3 is not responding")
        self.start(3, BUILD)
        self.status().want("all nodes are upgraded", 0, "healthy")
        self.read_back(OLD)
        for command in "user role gil guest", "invite --guest --url http://localhost", "org encrypt allowed":
            self.parley(*command.split()).want("it needs the new level", 1, "parley cluster upgrade")

    def raise_level(self):
        for attempt in "first", "second":
            self.parley("cluster", "upgrade").want(f"the {attempt} upgrade", 0, "level is 14")
        self.parley("org", "encrypt").want("encryption is off after an upgrade", 0, "users cannot")
        self.check_front(OLD)
        with self.front(BUILD):
            self.status().says("front-end ")
            self.check_encrypted("index")

    def refuse_old_node(self):
        self.cluster.stop(3)
        self.cluster.node(3, build=OLD, wait=False).wait().want("an old node refuses the folder", 2, "identity")
        shutil.rmtree(self.cluster.folder(3))
        self.start(3, OLD)
        self.parley("cluster", "replace", 3).want("an empty old node cannot join", 1, "level")
        self.cluster.stop(3)
        self.start(3, BUILD)
        self.parley("cluster", "replace", 3).want("a new node can", 0, "16 of 16")
        self.status().want("the node is replaced", 0, "healthy")

    def restore_old_backup(self):
        self.wipe()
        self.cluster.start(1, 2, 3, data_key="data.key")
        self.parley("restore", "backup").ok()
        self.parley("org", "encrypt").want("encryption is off after the restore", 0, "users cannot")
        self.status().want("the restored cluster", 0, "healthy")
        self.parley("cluster", "upgrade").ok()
        self.parley("org", "encrypt").want("it stays off at the new level", 0, "users cannot")
        self.check_encrypted()
        self.parley("chat", "tail", CHAT).want("the chat is restored", 0, "hi")

    def restore_onto(self, nodes, partitions):
        self.wipe()
        for node in range(1, nodes + 1):
            self.cluster.node(node, zone=f"zone-{node % 3}")
        self.nodes = at(*self.cluster.nodes)
        return self.parley("restore", "latest", "--partitions", partitions).ok()

    def limit_old_clients(self):
        """Old clients work with up to 7 nodes and 256 partitions, and are refused beyond that."""
        for size in (1, 256), (7, 32):
            self.restore_onto(*size)
            self.read_back(OLD)
        for size in (1, 272), (9, 48):
            self.restore_onto(*size).want("the restore warns about old clients", 0, "0.1 and 0.2")
            self.read_back(BUILD)
            refusal = cli("chat", "tail", CHAT, "--nodes", at(1), build=OLD)
            self.assertNotEqual(refusal.code, 0)
            if RELEASE != "0.1":
                self.assertIn("version", refusal.out)
            self.cluster.nodes[1].says("upgrade the client")


main()
