"""One node is backed up while users write, and is restored onto three nodes at other addresses.
Damaged files and wrong keys are reported."""
import json
import os
import re
import secrets
import shutil
import subprocess
from pathlib import Path

from kit import BUILD, WORK, ClusterCase, WebSocket, at, checkpoint, cli, main, overwrite, run, watch

OLD, NEW, KEY = f"--nodes={at(1)}", f"--nodes={at(2, 3, 4)}", "--key=key"
CHAT = "d/alice/bob"
TAIL = ["chat", "tail", CHAT, "--limit", 100]


def damage(file):
    """A single byte might already have the new value."""
    overwrite(file, file.stat().st_size // 2, b"~damaged~damaged")


class Backup(ClusterCase):
    def start_front(self, nodes):
        """Return the epoch that clients see."""
        self.cluster.front(1, nodes)
        with WebSocket(self.cluster.user("alice")) as alice:
            return alice.hello["epoch"]

    def test_a_node_may_be_listed_under_another_address_than_in_the_map(self):
        self.cluster.start(1, 2, 3)
        self.cluster.init(at(1, 2, 3)).ok()
        cli("backup", "aliased", "--nodes", at(1).replace("127.0.0.1", "localhost"), timeout=120).want(
            "a copy without a key", 0, "not encrypted")

    def test_a_cluster_comes_back_on_other_machines(self):
        Path("key").write_text(secrets.token_hex(32) + "\n")
        self.cluster.start(1)
        self.cluster.init(at(1)).want("a cluster", 0, "1 node")
        self.assertRegex(cli("status", OLD).out, "disk encryption: node 1 (yes|no|unknown)")
        self.assertEqual(self.start_front(OLD), 1, "a cluster begins with epoch 1")
        self.cluster.user("alice").send(CHAT, "hi")
        cli("chat", "post", CHAT, "first", OLD).want("somebody writes", 0)
        self.back_up_under_load()
        self.back_up_the_changes()
        self.use_keys_with_a_byte_order_mark()
        history = cli(*TAIL, OLD).want("what was said", 0, "message 20").out
        checkpoint(at(1))
        cli("chat", "post", CHAT, "too late", OLD).ok()
        self.select_by_time()
        damaged = self.damage_a_copy()
        self.read_the_folder_offline()
        self.restore(history, damaged)
        self.back_up_the_new_cluster()

    def back_up_under_load(self):
        load = self.cluster.spawn("load", BUILD / "parley", "bench", "append", OLD, "--inflight", 16, "--streams", 64,
                                  "--seconds", 2, "--keep")
        first = cli("backup", "kept", OLD, KEY).want("a backup while others write", 0, "backup 1 ")
        self.assertNotIn("not encrypted", first.out)
        load.wait().want("appends went on", 0)
        cli("backup", "verify", "kept", KEY).want("it is whole", 0, "backup 1 ")
        cli("backup", "verify", "kept").want("nobody reads it without the key", 1, "--key")
        run("grep", "-rla", "first", "kept").want("no file has the message in clear text", 1)

    def back_up_the_changes(self):
        for i in range(1, 21):
            cli("chat", "post", CHAT, f"message {i}", OLD).ok()
        partial = Path("kept/00000002-000.rows.new")
        partial.write_text("half\n")
        cli("backup", "kept", OLD, KEY, "--json").want("what changed since", 0, '"backup":3')
        self.assertFalse(partial.exists(), "half a file stays")
        os.remove("kept/00000003.backup")  # As if it had been interrupted just before its end.
        cli("backup", "kept", OLD, KEY).want("the next backup continues after it", 0, "backup 4 ")

    def use_keys_with_a_byte_order_mark(self):
        key, mark = Path("key").read_bytes().strip(), b"\xef\xbb\xbf"
        Path("notepad").write_bytes(mark + key + b"\r\n")
        cli("backup", "list", "kept", "--key=notepad").want("a byte order mark is not part of the key", 0, "UTC")
        # Only one mark is removed, so a file with two gives the key that 0.2 made of a file with one.
        Path("key-of-0.2").write_bytes(2 * mark + key + b"\r")
        cli("backup", "of-0.2", OLD, "--key=key-of-0.2").ok()
        continued = cli("backup", "of-0.2", OLD, "--key=notepad")
        continued.want("a backup of 0.2 with such a key is continued", 0, "backup 2 ")
        listed = cli("backup", "list", "of-0.2", "--key=key-of-0.2")
        listed.want("the folder keeps its key", 0, "UTC")

    def select_by_time(self):
        verify = ["backup", "verify", "kept", KEY, "--until"]
        cli("backup", "list", "kept", KEY, "--json").want("both are there", 0, '[{"backup":1,')
        cli(*verify, "2026-01-01").want("as it was before there was one", 1, "no complete backup", "--until")
        first = re.match(" *1  (.* UTC)", cli("backup", "list", "kept", KEY).stdout)[1]
        cli(*verify, first).want("as it was at first", 0, "backup 1 ")

    def damage_a_copy(self):
        """Return the name of the damaged file."""
        shutil.copytree("kept", "bad")
        # Before it changes a node, a restore reads partition 0 and the start of each partition's last file.
        # The chat's partition always has an earlier file too, whose damage is found only halfway.
        chains = [sorted(Path("bad").glob(f"*-{part:03}.rows")) for part in range(1, 16)]
        file = next(chain[0] for chain in chains if len(chain) > 1)
        damage(file)
        cli("backup", "verify", "bad", KEY).want("a damaged file is named", 1, f"{file.name}: ", "is damaged")
        refusal = cli("backup", "kept", OLD).want("a backup is not mixed with another key", 1, "--key")
        self.assertNotIn("permission", refusal.out, "only the wrong key is reported")
        return file.name

    def read_the_folder_offline(self):
        node = self.cluster.folder(1)
        cli("log", "stat", node).want("nobody reads a folder in use", 1, "stop it first")
        self.cluster.fronts[1].kill()
        self.cluster.kill(1)  # What came after the checkpoint is only in its write-ahead log.
        cli("log", "stat", node).want("whose folder it is", 0, "node 1,", "incarnation 1,")
        cli("log", "verify", node).want("a node that was killed left all whole", 0, "16 partitions")
        dump = cli("log", "dump", node, CHAT).want("a stream's attributes", 0, f'attribute stream="{CHAT}" key="m/bob"')
        self.assertRegex(dump.out, "(?m)^record .*message 20", "a record that is stored")
        self.assertRegex(dump.out, "txn.record .*too late", "a record that is only in the log")
        self.assertEqual((dump.out.count("message 20"), "sys/" in dump.out), (1, False),
                         "each once, and no other stream")
        kinds = {json.loads(line)["what"] for line in cli("log", "dump", node, "--json").ok().stdout.split("\n")[:-1]}
        self.assertLessEqual({"partition", "stream", "attribute", "cursor", "record", "txn", "txn.record"}, kinds,
                             "all of it as JSON")
        cli("log", "dump", node, "c/none").want("a stream that is not there", 1, "c/none")
        cli("log", "stat", WORK).want("another folder", 1, f"{WORK}: ", "data directory")
        self.assertFalse({"identity", "LOCK"} & set(os.listdir(WORK)), "looking at a folder makes files there")
        for file in node.glob("part-000/*.run"):  # Some may be waiting to be deleted.
            damage(file)
        cli("log", "verify", node).want("a damaged file of it", 1, ".run: ", "is damaged", f"{node}/part-000/",
                                        "parley cluster replace")
        dump = cli("log", "dump", node, stderr=subprocess.STDOUT).out.split("\n")
        self.assertRegex(" ".join(line for line in dump if line.startswith("partition") or "damaged" in line),
                         "part-000.*damaged.*part=15", "a dump reports it, and continues with the other partitions")

    def restore(self, history, damaged):
        self.cluster.start(2, 3, 4)
        cli("restore", "bad", NEW, KEY).want("a damaged backup is not restored", 1, f"{damaged}: ", "is damaged")
        status = cli("status", NEW)
        status.want("status reports the restore that stopped halfway", 10, "unfinished", "parley restore")
        self.assertNotIn("cluster init", status.out, "status advises init during a restore")
        restored = cli("restore", "kept", NEW, KEY, "--json")
        restored.want("a failed restore does not block the next", 0, '"nodes":3,"backup":4,')
        self.assertEqual(cli(*TAIL, NEW).out, history, "what was said before the backup is there, and nothing else")
        cli("chat", "post", CHAT, "after it", NEW).want("the chat goes on", 0)
        self.assertRegex(str(self.start_front(NEW)), r"^\d{10,16}$", "clients learn that it was restored")
        cli("restore", "kept", NEW, KEY).want("nothing is restored over a cluster", 1, "belongs to cluster")

    def back_up_the_new_cluster(self):
        self.cluster.stop(2)  # It received the data first.
        watch("status", "--nodes", at(3, 4)).says("16 with a leader")
        cli(*TAIL, "--nodes", at(3, 4)).want("the first node is not needed", 0, "message 20", "after it")
        cli("backup", "again", "--nodes", at(3)).want("a backup without one of three", 0, "backup 1 ")
        cli("backup", "verify", "again").want("it is whole, too", 0, "backup 1 ")
        cli("backup", "kept", "--nodes", at(3), KEY).want("another cluster takes another folder", 1, "another cluster")


main()
