"""A legal hold also stops commands that are already running.

A relay in front of the node adds the hold just before it forwards the destructive transaction.
It can also erase a user, or lift the hold.
"""
import contextlib
import os
import select
import socket
import socketserver
import threading
import time
from collections.abc import Sequence
from pathlib import Path

from kit import PORT, TESTED, ClusterCase, at, cli, main, zipped

THEN = 1500000000  # Seconds.


def archive(text: str, second: int = 0, members: Sequence[str] = ("Ualice", "Ubob"), author: str = "Ubob",
            key: str = "C1", private: bool = False) -> Path:
    messages = [{"user": author, "ts": f"{THEN + second}.000100", "text": text,
                 "reactions": [{"name": "tada", "users": [author]}]}]
    users = ["Ualice", "Ubob"]
    return zipped("archive.zip", {
        "users.json": [{"id": user, "name": user[1:], "profile": {"email": f"{user[1:]}@a.example"}} for user in users],
        "channels.json": [{"id": key, "name": "falcon", "members": members, "is_private": private}],
        "dms.json": [{"id": "D1", "members": users}],
        "falcon/2017-07-14.json": messages, "D1/2017-07-14.json": messages * (key == "C1")})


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

    def test_an_import_writes_nothing_of_a_user_who_is_erased_meanwhile(self) -> None:
        # The user has nothing in this channel yet, so the erasure appends no event that would stop the import.
        cli("import", archive("evidence", members=["Ualice"], author="Ualice", key="C2")).ok()
        (chat,) = {chat["c"] for chat in cli("chat", "list", "--json").ok().json} - {self.channel, self.direct}
        self.trigger = chat, "too late"
        self.interfere = lambda _: cli("user", "erase", "--yes", "bob@a.example", "--nodes", at(2)).ok()
        result = cli("import", archive("too late", 1, members=["Ualice"], key="C2"), build=TESTED)
        self.assertNotIn("too late", cli("chat", "tail", chat).ok().out)
        result.want("the import goes on", 0, "records of erased users")

    def test_an_import_adds_no_expired_message_after_a_hold_is_lifted(self) -> None:
        cli("import", archive("recent", int(time.time()) - THEN - 60, key="C2")).ok()
        (chat,) = {chat["c"] for chat in cli("chat", "list", "--json").ok().json} - {self.channel, self.direct}
        cli("retention", chat, "--yes", "--days", 30).ok()
        cli("hold", "add", chat).ok()
        self.trigger = chat, "too old"
        self.interfere = lambda _: cli("hold", "lift", "--yes", chat, "--nodes", at(2)).ok()
        cli("import", archive("too old", key="C2"), build=TESTED).ok()
        self.assertEqual(self.trigger, (), "the hold was lifted")
        self.assertNotIn("too old", cli("chat", "tail", chat).ok().out)

    def test_an_older_archive_does_not_publish_what_an_unfinished_import_wrote(self) -> None:
        older = archive("public", members=["Ualice", "Ubob"], key="C2").rename("older.zip")
        self.trigger = "import/whole", "keep_times"
        self.interfere = lambda _: cli("import", older, "--nodes", at(2), build=TESTED).ok()
        cli("import", archive("secret", 1, members=["Ualice"], key="C2", private=True)).ok()
        self.assertEqual(self.trigger, (), "the older archive completed the channel")
        (chat,) = {chat["c"] for chat in cli("chat", "list", "--json").ok().json} - {self.channel, self.direct}
        self.cluster.front(1, nodes=at(1), unrestricted_key="*")
        bob = self.cluster.user(cli("user", "show", "bob@a.example", "--json").ok().json["user"])
        self.assertEqual(bob.ask("hist", c=chat, fold=True, preview=True).get("code"), 404)

    def test_an_edit_leaves_no_copy_after_the_hold_is_lifted(self) -> None:
        self.cluster.front(1, nodes=at(1), unrestricted_key="*")
        cli("hold", "add", self.channel).ok()
        self.trigger = f"held/{self.channel}", "edited"
        self.interfere = lambda _: cli("hold", "lift", "--yes", self.channel, "--nodes", at(2)).ok()
        bob = self.cluster.user(cli("user", "show", "bob@a.example", "--json").ok().json["user"])
        bob.send(self.channel, "edited", k="edit", re=1)
        self.assertEqual(self.trigger, (), "the hold was lifted")
        bob.send(self.channel, k="del", re=1)
        cli("hold", "add", self.channel).ok()
        self.assertEqual(cli("hold", "lift", self.channel, "--dry-run", "--json").ok().json["deleted"], 0)

    def test_an_erasure_stops_and_the_next_run_keeps_copies(self):
        self.trigger = self.channel, "erased"
        result = cli("user", "erase", "--yes", "bob@a.example", build=TESTED)
        if result.code != 0:
            cli("user", "erase", "--yes", "bob@a.example").want("the next run", 0, "legal holds keep")
        self.assert_preserved(self.channel)
        result.want("the erasure stops", 1, "legal hold")


main()
