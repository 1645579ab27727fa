"""A deleted channel comes back unchanged, except for what was removed on purpose in the meantime."""
import itertools
import json
from pathlib import Path

from kit import MonthlyCase, at, cli, main, until

PUBLIC = {"join": "open", "history": "all", "preview": "open"}


def texts(user, chat):
    return [event.get("b", {}).get("text") for event in user.events(chat) if event["k"] == "msg"]


class Undelete(MonthlyCase):
    def setUp(self):
        super().setUp()
        self.bob, self.cy = self.cluster.user("bob"), self.cluster.user("cy")
        self.chat = self.alice.ask("chat.new", key="g", title="Party", topic="June", users=["bob"])["c"]

    def roles(self):
        return {member["u"]: member["role"] for member in self.alice.ask("chat.members", c=self.chat)["members"]}

    def test_everything_is_hidden_and_everything_returns(self):
        alice, bob, cy, chat = self.alice, self.bob, self.cy, self.chat
        self.cluster.fronts[1].kill()
        self.cluster.front(1, nodes=at(1), index=Path("index").absolute())
        file = bob.upload(chat, "plan.txt", b"the plan")
        root = bob.send(chat, "early word", media=[{"id": file}])
        alice.send(chat, "a reply", th=root)
        alice.do("chat.add", c=chat, users=["cy", *(f"many{i}" for i in range(250))])
        alice.do("chat.role", c=chat, users=["bob"], role="admin")
        alice.send(chat, "late word")
        cli("retention", chat, "--days", 30, "--yes").ok()
        bob.do("chat.mine", c=chat, mute=True)

        def view():
            return (self.roles(), bob.download(chat, file), cli("retention", chat, "--json").json["keep_ms"],
                    bob.chats().get("Party", {}).get("mute"),
                    [bob.ask("chat.get", c=chat)[field] for field in ("title", "topic", "count")],
                    [(texts(who, chat), list(who.chats()), len(who.ask("find", q="word").get("hits", [])))
                     for who in (bob, cy)])

        until(lambda: len(bob.ask("find", q="word").get("hits", [])) == 2)
        before = view()
        self.assertEqual(before[-1][1], (["late word"], ["Party"], 1))
        alice.do("chat.delete", c=chat)
        for who in alice, bob:
            self.assertEqual((who.ask("hist", c=chat)["code"], who.download(chat, file)), (404, 404))
            self.assertEqual(who.ask("find", q="word")["hits"], [])
        self.assertEqual(bob.ask("chat.undelete", c=chat)["code"], 403, "only the owner")
        self.parley("chat", "restore", "Party", "--dry-run").want("a preview", 0, "would bring back")
        self.assertEqual(alice.ask("hist", c=chat)["code"], 404)
        self.parley("chat", "restore", "Party").want("without a backup", 0, f"brought back {chat}")
        until(lambda: view() == before, lambda: f"{view()[1:]} becomes {before[1:]}")
        bob.send(chat, "again", th=root)

    def test_an_erased_user_and_a_removed_bot_do_not_return(self):
        alice, chat = self.alice, self.chat
        kept, removed = (cli("bot", "add", name, "--json").ok().json["user"] for name in ("Kept", "Removed"))
        alice.do("chat.add", c=chat, users=[kept, removed])
        self.bob.send(chat, "by Bob")
        alice.send(chat, "by Alice")
        alice.do("chat.delete", c=chat)
        cli("user", "erase", "--yes", "u/bob").ok()
        cli("bot", "remove", removed).ok()
        alice.do("chat.undelete", c=chat)
        self.assertEqual((set(self.roles()), texts(alice, chat)), ({"alice", kept}, [None, "by Alice"]))
        cli("check").ok()

    def test_administrators_see_only_public_channels_and_a_taken_title_is_refused(self):
        alice, cy = self.alice, self.cy
        cy.do("me.set", name="Cy")
        cli("user", "role", "u/cy", "admin").ok()
        public = alice.ask("chat.new", key="p", title="News", settings=PUBLIC)["c"]
        for chat in public, self.chat:
            alice.do("chat.delete", c=chat)
        self.assertEqual([group["title"] for group in cy.ask("chat.deleted")["groups"]], ["News"])
        self.assertEqual(cy.ask("chat.undelete", c=self.chat)["code"], 404)
        alice.do("chat.new", key="again", title="news", settings=PUBLIC, unique=True)
        self.assertEqual(cy.ask("chat.undelete", c=public)["t"], "TAKEN")
        self.parley("chat", "restore", public).want("the same for operators", 1, "--title")
        self.parley("chat", "restore", public, "--title", "Old news").ok()
        self.assertEqual([group["c"] for group in self.bob.ask("chat.find", q="old")["groups"]], [public])
        self.assertEqual(cy.ask("chat.deleted")["groups"], [])
        (entry,) = cli("audit", "--action", "chat.undelete", "--json").stdout.splitlines()
        self.assertEqual(json.loads(entry)["on"], public)

    def test_a_purged_channel_does_not_return(self):
        self.alice.send(self.chat, "secret")
        self.alice.do("chat.delete", c=self.chat)
        self.parley("chat", "export", "all", "out").ok()
        self.assertFalse([path for path in Path("out").rglob("*.*") if b"secret" in path.read_bytes()])
        self.parley("chat", "delete", "--now", self.chat).want("no confirmation", 2, "1 message", "--yes")
        self.parley("chat", "delete", "--now", "--yes", self.chat).ok()
        self.assertEqual(self.alice.ask("chat.undelete", c=self.chat)["code"], 404)
        self.assertNotIn("secret", cli("chat", "tail", self.chat).out)

    def test_a_purge_drops_the_preferences_of_the_members(self):
        folders = (Path(f"out{i}") for i in itertools.count())

        def has_preferences():
            self.parley("user", "export", "u/bob", folder := next(folders)).ok()
            return any(b'"mute"' in path.read_bytes() for path in folder.rglob("*.*"))

        self.bob.do("chat.mine", c=self.chat, mute=True)
        self.alice.do("chat.delete", c=self.chat)
        self.assertTrue(has_preferences())
        cli("chat", "delete", "--now", "--yes", self.chat).ok()
        until(lambda: not has_preferences())

    def test_a_backup_from_after_an_undeletion_has_the_channel(self):
        cli("backup", "backups").ok()
        for op in "chat.delete", "chat.undelete":
            self.alice.do(op, c=self.chat)
            cli("backup", "backups").ok()
        self.alice.send(self.chat, "after")
        cli("backup", "backups").ok()
        cli("chat", "delete", "--now", "--yes", self.chat).ok()
        copy = self.parley("chat", "restore", "backups", self.chat, "--json").ok().json["c"]
        self.assertIn("after", texts(self.bob, copy))

    def test_a_restore_repeats_a_deletion_and_its_undoing_with_the_changes_around_them(self):
        alice, chat = self.alice, self.chat
        alice.do("chat.add", c=chat, users=["cy"])
        alice.send(chat, "kept")
        cli("backup", "visible").ok()
        alice.do("chat.kick", c=chat, users=["cy"])
        alice.do("chat.delete", c=chat)
        cli("backup", "revocations", "visible").ok()
        self.restore("visible")
        self.assertEqual(self.alice.ask("hist", c=chat)["code"], 404)

        cli("backup", "hidden").ok()
        self.alice.do("chat.undelete", c=chat)
        self.assertEqual(self.roles(), {"alice": "owner", "bob": "member"})
        self.alice.do("chat.kick", c=chat, users=["bob"])
        cli("backup", "revocations", "hidden").ok()
        self.restore("hidden")
        self.assertEqual((self.roles(), texts(self.alice, chat)), ({"alice": "owner"}, ["kept"]))


main()
