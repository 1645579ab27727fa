"""The only node has a damaged disk. Following the printed advice keeps everything that is readable."""
import base64
import os
import random
import re
from pathlib import Path

from kit import TESTED, OneNodeCase, at, checkpoint, cli, main, overwrite, watch

CHAT = "d/alice/alice"


class OneNode(OneNodeCase):
    def setUp(self):
        super().setUp()
        self.sent, self.random = [], random.Random(1)

    def send(self, count):
        for _ in range(count):
            self.sent.append(base64.b64encode(self.random.randbytes(3000)).decode())
            self.alice.send(CHAT, self.sent[-1])

    def follow(self, advice, *more):
        """Return the output of the advised command, and the messages that the new cluster has."""
        self.assertNotRegex(advice, "empty the directory|cluster replace")
        words = re.search("`parley (cluster recover [^`]*)`", advice)[1].split()
        self.cluster.kill(1)
        self.cluster.fronts[1].kill()
        os.rename("logd-1", "OLD-FOLDER")
        self.cluster.start(1)
        cli(*(word for word in words if word != "--salvage"), build=TESTED).want("a loss needs consent", 1, "--salvage")
        done = cli(*words, *more, build=TESTED).want("the advised command", 0, "COMPLETE UP TO", "warning")
        watch("status").want("the new cluster", 0, "healthy")
        cli("restore", "confirm", "all", "--nodes", at(1)).ok()
        self.cluster.front(1, nodes=at(1))
        return done.out, [event["b"]["text"] for event in self.alice.events(CHAT) if event["k"] == "msg"]

    def damage_the_log_at(self, text):
        """Return the refusal to start."""
        self.cluster.kill(1)
        file = Path("logd-1/wal/0000000002.wal")
        data = file.read_bytes()
        # Compression may have changed some pieces of the text.
        overwrite(file, max(data.find(text[at:at + 20].encode()) for at in range(0, 400, 20)), b"!")
        return self.cluster.node(1, wait=False).wait().want("a damaged log", 2, file.name, "the only copy").out

    def test_a_damaged_log_keeps_every_message_before_the_damage(self):
        self.send(5)
        checkpoint(at(1))
        self.send(15)
        printed, kept = self.follow(self.damage_the_log_at(self.sent[10]))
        self.assertEqual(kept, self.sent[:10])
        self.assertRegex(printed, r"\.wal: offset \d+")
        self.send(1)
        for command, shown in ("stat", "written through"), ("dump", self.sent[9]), ("verify", ".wal: offset"):
            done = cli("log", command, "OLD-FOLDER", build=TESTED).want(command, 1, shown, ".wal: offset")
            self.assertNotRegex(done.out, "intact|no damage")

    def test_a_checkpoint_after_the_damage_is_kept_whole(self):
        self.send(10)
        checkpoint(at(1))
        self.send(1)
        _, kept = self.follow(self.damage_the_log_at(self.sent[3]))
        self.assertEqual(kept, self.sent[:10])

    def test_status_reports_a_damaged_run_and_the_backup_replaces_it(self):
        self.send(100)
        cli("backup", "FOLDER").ok()
        checkpoint(at(1))
        self.cluster.stop(1)
        run = max(Path("logd-1").glob("part-000/*.run"), key=lambda file: file.stat().st_size)
        overwrite(run, run.stat().st_size // 2, b"rust")
        self.cluster.start(1)
        watch("status").says("1 with a leader")
        cli("chat", "export", CHAT, "export").want("reading finds the damage", 1)
        status = cli("status", build=TESTED).want("the damage is reported", 10, "damaged file in part-000")
        self.assertEqual(self.follow(status.out)[1], self.sent)


main()
