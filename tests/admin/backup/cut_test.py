"""A consumer that runs during a slow backup of three nodes is never ahead of its output after a restore."""
import json
import os
import signal
import sys
from pathlib import Path

from kit import TESTED, TOP, ClusterCase, Repeating, at, cli, main, until, watch

sys.path.insert(0, str(TOP / "chatd/python"))
from parley_client import Streams  # noqa: E402

NODES, RESTORED = at(1, 2, 3), at(4)
PAIRS = 8  # With 16 partitions, some outputs are copied before their inputs, and others after them.


class Cut(ClusterCase):
    def setUp(self):
        super().setUp()
        self.cluster.start(1, 2, 3)
        self.cluster.init(NODES)
        self.token = cli("namespace", "create", "shop", "--nodes", NODES).ok().stdout.strip()
        self.connect(NODES)
        for number in range(64):  # At --rate 1, copying this takes two seconds.
            self.streams.append(f"ballast{number}", [os.urandom(16384) for _ in range(2)])

    def connect(self, nodes):
        self.cluster.front(1, nodes=nodes)
        self.streams = Streams(f"http://{at(1001)}", self.token, patience=120)

    def work(self, number):
        pair = number % PAIRS
        position = self.streams.append(f"in{pair}", [number])
        self.streams.append(f"out{pair}", [number])
        self.streams.commit(f"in{pair}", "worker", position)

    def back_up_and_restore(self, meanwhile):
        """Return the backup's number."""
        for number in range(PAIRS):
            self.work(number)
        with Repeating(self.work, pause=0.005):
            backup = self.cluster.spawn("backup", TESTED / "parley", "backup", "kept", "--nodes", NODES, "--rate", 1,
                                        "--json")
            meanwhile(backup)
            output = backup.wait().ok().out
        self.assertNotIn("warning", output)
        self.cluster.fronts[1].kill()
        self.cluster.kill(1, 2, 3)
        self.cluster.start(4, node=1)
        cli("restore", "kept", "--nodes", RESTORED).ok()
        watch("status", "--nodes", RESTORED).ok()
        self.connect(RESTORED)
        for pair in range(PAIRS):
            source = self.streams.info(f"in{pair}")
            results = self.streams.info(f"out{pair}")["last"]
            self.assertLessEqual(source["consumers"][0]["seq"], results, "the consumer is ahead of its output")
            self.assertLessEqual(results, source["last"], "there is a result without its input")
        return json.loads(output)["backup"]

    def test_a_small_backup_is_one_cut(self):
        self.assertEqual(self.back_up_and_restore(lambda backup: None), 1)

    def test_a_backup_that_loses_its_cut_ends_with_another_one(self):
        def restart_the_nodes(backup):
            # Only leaders hold the cut, and any node may lead no partition. The backup is paused, so that it
            # cannot finish first.
            until(lambda: list(Path("kept").glob("*.rows")), "the first partition is copied")
            os.kill(backup.pid, signal.SIGSTOP)
            try:
                for node in 1, 2, 3:
                    self.cluster.kill(node)
                    self.cluster.start(node)
                watch("upgrade-check", "--nodes", NODES).ok()
            finally:
                os.kill(backup.pid, signal.SIGCONT)

        self.assertGreater(self.back_up_and_restore(restart_the_nodes), 1)


if __name__ == "__main__":
    main()
