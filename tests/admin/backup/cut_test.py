"""A consumer that runs during a slow backup of three nodes is never ahead of its output after a restore."""
import contextlib
import json
import os
import re
import select
import signal
import socket
import socketserver
import sys
import threading
import time
from pathlib import Path

from kit import PORT, TESTED, TOP, ClusterCase, Repeating, at, cli, main, until, watch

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


class NoCut(ClusterCase):
    """A relay in front of the node can drop the connection of each request for the rows of a cut."""
    OPEN_PINNED = re.compile(rb"\x1c\0\0\0\x0d.{16}\x13\x06", re.DOTALL)

    def relay(self, client: socket.socket, *_: object) -> None:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", PORT + 2)) as node:
            while data := (source := select.select([client, node], [], [])[0][0]).recv(1 << 20):
                if source is client and self.drops and self.OPEN_PINNED.search(data):
                    return
                (node if source is client else client).sendall(data)

    def test_a_restore_prefers_a_consistent_backup_but_can_use_any(self) -> None:
        self.drops = False
        server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", PORT + 1), self.relay, False))
        server.allow_reuse_address = server.daemon_threads = True
        server.server_bind()
        server.server_activate()
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        os.environ["PARLEY_NODES"] = at(1)
        self.cluster.node(1, listen_client=at(2)).listens(at(2))
        self.cluster.init(at(1), "--partitions", 2)
        first_ms = cli("backup", "kept", "--json").ok().json["time_ms"]
        cli("user", "add", "Late", "--url", "https://chat.example").ok()
        self.drops = True
        for folder in "only", "kept":
            cli("backup", folder, build=TESTED).want("no cut", 0, "copied at different times")
        now_ms = time.time() * 1000
        (shown,) = cli("status", "--json").json["backups"]
        self.assertGreaterEqual(shown["loss_ms"] + 1, now_ms - first_ms, "status counts from the consistent backup")
        self.cluster.kill(1)
        self.cluster.start(4, node=1)
        os.environ["PARLEY_NODES"] = RESTORED
        cli("restore", "kept", "--dry-run", build=TESTED).want("the earlier one", 0, "from backup 1,", "--salvage")
        cli("restore", "kept", "--dry-run", "--salvage").want("the newer one", 0, "may be missing")
        cli("restore", "only", "--nodes", RESTORED, build=TESTED).want("the only one", 0, "may be missing")
        watch("user", "list").says("Late")


if __name__ == "__main__":
    main()
