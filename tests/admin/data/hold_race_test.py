"""A legal hold also stops commands that are already running.

A relay in front of the node adds the hold just before it forwards the destructive transaction.
It can also erase a user.
"""
import contextlib
import os
import select
import socket
import socketserver
import threading
from pathlib import Path

from kit import PORT, TESTED, ClusterCase, at, cli, main, zipped


def archive(text, second=0):
    messages = [{"user": "Ubob", "ts": f"150000000{second}.000100", "text": text,
                 "reactions": [{"name": "tada", "users": ["Ubob"]}]}]
    members = ["Ualice", "Ubob"]
    return zipped("archive.zip", {
        "users.json": [{"id": key, "name": key[1:], "profile": {"email": f"{key[1:]}@a.example"}} for key in members],
        "channels.json": [{"id": "C1", "name": "falcon", "members": members}],
        "dms.json": [{"id": "D1", "members": members}],
        "falcon/2017-07-14.json": messages, "D1/2017-07-14.json": messages})


class HoldRace(ClusterCase):
    def setUp(self):
        super().setUp()
        self.trigger = ()  # A chat, and the attributes that identify the transaction.
        self.interfere = lambda chat: cli("hold", "add", chat).ok()
        server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", PORT + 1), self.relay, False))
        server.allow_reuse_address = server.daemon_threads = True
        server.server_bind()
        server.server_activate()
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        os.environ["PARLEY_NODES"] = at(1)
        self.cluster.node(1, listen_client=at(2)).listens(at(2))
        self.cluster.init(at(1), "--partitions", 1)
        cli("import", archive("evidence")).ok()
        self.channel, self.direct = sorted(chat["c"] for chat in cli("chat", "list", "--json").ok().json)

    def relay(self, client, *_):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", PORT + 2)) as node:
            while data := (source := select.select([client, node], [], [])[0][0]).recv(1 << 20):
                if source is client and self.trigger and all(text.encode() in data for text in self.trigger):
                    chat, self.trigger = self.trigger[0], ()
                    self.interfere(chat)
                (node if source is client else client).sendall(data)

    def assert_preserved(self, chat):
        self.assertEqual(self.trigger, (), "the hold was added")
        cli("chat", "export", chat, "export").ok()
        self.assertTrue(any("evidence" in path.read_text() for path in Path("export").rglob("*") if path.is_file()))

    def test_a_direct_chat_is_not_replaced(self):
        self.trigger = self.direct, "import/replaced", "keep_times"
        result = cli("import", archive("new"), "--replace", self.direct, build=TESTED)
        self.assert_preserved(self.direct)
        result.want("the import stops", 1, "legal hold")

    def test_a_replaced_channel_is_erased_only_after_the_hold_is_lifted(self):
        self.trigger = self.channel, "import/erased", "keep_times"
        result = cli("import", archive("new"), "--replace", self.channel, build=TESTED)
        self.assert_preserved(self.channel)
        result.want("the import continues", 0, "legal hold")
        cli("hold", "lift", "--yes", self.channel).ok()
        cli("import", archive("new")).ok()
        self.assertNotIn("evidence", cli("chat", "tail", self.channel).ok().out)

    def test_an_import_reports_a_user_who_is_erased_while_it_writes(self) -> None:
        self.trigger = self.channel, "too late"
        self.interfere = lambda _: cli("user", "erase", "--yes", "bob@a.example", "--nodes", at(2)).ok()
        result = cli("import", archive("too late", second=1), build=TESTED)
        result.want("the import fails", 1, "erased during the import")
        cli("user", "erase", "--yes", result.stderr.rpartition("parley user erase ")[2].partition("`")[0]).ok()
        self.assertNotIn("too late", cli("chat", "tail", self.channel).ok().out)

    def test_an_erasure_stops_and_the_next_run_keeps_copies(self):
        self.trigger = self.channel, "erased"
        result = cli("user", "erase", "--yes", "bob@a.example", build=TESTED)
        if result.code != 0:
            cli("user", "erase", "--yes", "bob@a.example").want("the next run", 0, "legal holds keep")
        self.assert_preserved(self.channel)
        result.want("the erasure stops", 1, "legal hold")


main()
