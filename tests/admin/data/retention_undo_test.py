"""What a shortened retention policy removes is hidden everywhere, and comes back unchanged.

retention_week_test covers the end of the week."""
from pathlib import Path

from kit import MonthlyCase, User, at, cli, clock_at, main, request, until

DAY_MS = 86400 * 1000


class RetentionUndo(MonthlyCase):
    def setUp(self):
        super().setUp()
        self.bob = self.cluster.user("bob")
        self.chat = self.alice.ask("chat.new", key="g", title="Party", users=["bob"])["c"]

    def policy(self):
        return cli("retention", self.chat, "--json").ok().json

    def texts(self):
        events = self.alice.ask("hist", c=self.chat, back=True, limit=500)["ev"]
        return {event.get("b", {}).get("text") for event in events if event["k"] == "msg"} - {"x" * 1000}

    def shorten(self, *more):
        """Remove everything that was sent so far."""
        last = self.alice.send(self.chat, "x" * 1000)
        cli("retention", self.chat, "--bytes", 500, "--yes", *more).ok()
        until(lambda: self.policy()["first"] == last)

    def undo(self):
        cli("retention", self.chat, "--undo").ok()
        until(lambda: "hidden" not in self.policy())

    def exported(self, folder):
        self.parley("chat", "export", self.chat, folder).ok()
        return b"".join(path.read_bytes() for path in Path(folder).rglob("*.*"))

    def test_everything_is_hidden_and_everything_returns(self):
        bob, chat = self.bob, self.chat
        self.cluster.fronts[1].kill()
        self.cluster.front(1, nodes=at(1), index=Path("index").absolute())
        cli("retention", chat, "--days", 30, "--now").ok()
        self.parley("retention", chat, "--undo").want("nothing to undo", 1, "not shortened")
        file = bob.upload(chat, "plan.txt", b"the plan")
        root = bob.send(chat, "secret word", media=[{"id": file}])
        reply = bob.send(chat, "secret reply", th=root)
        edited = bob.send(chat, "wrong word")
        bob.send(chat, "secret edit", k="edit", re=edited)
        bob.send(chat, k="pin", re=root, b={"on": True})

        def view():
            return (bob.download(chat, file), [pin["s"] for pin in bob.ask("pins", c=chat)["pins"]],
                    [event["s"] for event in bob.ask("hist", c=chat, th=root).get("ev", []) if event["s"] == reply],
                    [hit["s"] for hit in bob.ask("find", q="word").get("hits", [])], bob.chats()["Party"]["unread"])

        until(lambda: view() == (b"the plan", [root], [reply], [root], 0), view)
        self.shorten()
        until(lambda: view() == (404, [], [], [], 1), view)
        self.assertEqual(self.texts(), set())
        self.assertEqual(bob.ask("send", c=chat, key="e", k="edit", re=root, b={"text": "new"})["t"], "GONE")
        self.assertNotIn(b"secret", self.exported("hidden"))
        cli("hold", "add", chat).ok()
        self.assertIn(b"secret word", self.exported("held"))
        self.assertEqual(self.texts(), set())
        self.undo()
        until(lambda: view() == (b"the plan", [root], [reply], [root], 1), view)
        self.assertIn("secret word", self.texts())
        self.assertEqual([self.policy().get(key) for key in ("first", "keep_ms", "keep_bytes")], [1, 30 * DAY_MS, None])

    def test_a_deletion_and_an_erasure_reach_hidden_messages(self):
        self.alice.send(self.chat, "kept")
        deleted = self.alice.send(self.chat, "deleted")
        self.bob.send(self.chat, "erased")
        self.shorten()
        self.assertEqual(self.bob.ask("send", c=self.chat, key="d", k="del", re=deleted)["t"], "DENIED")
        self.alice.send(self.chat, k="del", re=deleted)
        self.assertEqual(cli("user", "erase", "--dry-run", "--json", "u/bob").ok().json["messages"], 1)
        cli("user", "erase", "--yes", "u/bob").ok()
        self.undo()
        self.assertEqual(self.texts(), {"kept", None})

    def test_the_collector_keeps_the_file_of_a_hidden_message(self):
        """Both uploads are two days old, and so are due. The abandoned one shows that the collector has run."""
        past = clock_at("-2d")
        self.cluster.fronts[1].kill()
        self.cluster.front(1, nodes=at(1), env=past)
        token = cli("token", "alice", "--secret", "secret", env=past).ok().stdout.strip()
        now, self.alice = self.alice, User("alice", token)
        file = self.alice.upload(self.chat, "plan.txt", b"the plan")
        self.alice.send(self.chat, "attached", media=[{"id": file}])
        self.shorten()
        abandoned = self.alice.upload(self.chat, "draft.txt", b"abandoned")
        self.cluster.fronts[1].kill()
        self.cluster.front(1, nodes=at(1))
        until(lambda: request(f"/v1/files/{abandoned}", None, {"Tus-Resumable": "1.0.0", **now.auth}, "HEAD")[0] == 404)
        self.undo()
        self.assertEqual(now.download(self.chat, file), b"the plan")

    def test_now_ends_the_week(self):
        self.alice.send(self.chat, "secret")
        self.shorten()
        self.parley("retention", self.chat, "--now").want("no confirmation", 2, "would delete 2 records", "--yes")
        cli("retention", self.chat, "--now", "--yes").ok()
        until(lambda: "hidden" not in self.policy())
        self.parley("retention", self.chat, "--undo").want("too late", 1, "not shortened")
        self.assertEqual(self.texts(), set())

    def test_a_restore_repeats_a_shortening_and_its_undoing_with_the_deletions_between_them(self):
        self.alice.send(self.chat, "kept")
        first, second = (self.alice.send(self.chat, text) for text in ("first", "second"))
        self.alice.send(self.chat, "x" * 1000)
        cli("backup", "visible").ok()
        self.alice.send(self.chat, k="del", re=first)
        self.shorten()
        cli("backup", "revocations", "visible").ok()
        self.restore("visible")
        until(lambda: self.texts() == set())

        cli("backup", "hidden").ok()
        self.alice.send(self.chat, k="del", re=second)
        self.undo()
        self.assertEqual(self.texts(), {"kept", None})
        cli("backup", "revocations", "hidden").ok()
        self.restore("hidden")
        until(lambda: self.texts() == {"kept", None}, self.texts)


main()
