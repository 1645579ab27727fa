"""Access is narrowed after the backup, without anybody being removed for good."""
import base64

from kit import FRONT, OneNodeCase, cli, main

WIDE = {"join": "open", "history": "all", "preview": "open", "add": "members", "color": "red"}
POLICIES = {"visibility": "shared", "notifications": "none", "encrypt": "default", "second-factor": "everyone"}
SERIES = {"at": 4000000000000, "repeat": {"every": "day", "start": "2027-01-04T09:30", "tz": "UTC"}}


class NarrowedAccess(OneNodeCase):
    def test_a_restore_does_not_widen_it_again(self):
        alice, bob = self.alice, self.cluster.user("bob")
        cli("user", "role", "u/alice", "admin").ok()
        closed, archived = (alice.ask("chat.new", key=key, title=key, settings=WIDE)["c"] for key in "ca")
        private = alice.ask("chat.new", key="p", title="P", users=["bob"])["c"]
        alice.send(private, "before")
        command = "command", "add", "deploy", "--chat", closed, "--format", "slack", "--url", FRONT
        app = cli(*command, "--to", "https://127.0.0.1:1/", "--json").ok().json["user"]
        bob.send("d/alice/bob", "hello")
        cli("backup", "backups").ok()

        for user in "bob", "carol":
            alice.do("me.block", user=user)
        alice.do("chat.set", c=closed, settings={"send": "admins", "color": "red"})
        alice.do("chat.archive", c=archived)
        for op in "chat.kick", "chat.add":
            alice.do(op, c=private, users=["bob"])
        cli(*command, "--to", "https://127.0.0.2:1/", "--app", app).ok()
        policies = [cli("org", *pair).ok().stdout for pair in POLICIES.items()]
        self.parley("backup", "revocations", "backups").ok()
        self.restore("backups")

        with self.subTest("blocks hold from the first request, also where there was no chat yet"):
            for user in "bob", "carol":
                reply = self.cluster.user(user).ask("send", c=f"d/alice/{user}", key="k", k="msg", b={"text": "hi"})
                self.assertEqual(reply.get("code"), 403)
        with self.subTest("a closed group"):
            self.assertEqual(bob.ask("chat.join", c=closed).get("code"), 404)
            self.assertEqual(alice.ask("chat.get", c=closed)["settings"], {"send": "admins", "color": "red"})
        with self.subTest("an archived group"):
            group = alice.ask("chat.get", c=archived)
            self.assertEqual((group.get("archived"), group["settings"]), (True, WIDE))
        with self.subTest("a member who was added again"):
            alice.send(private, "after")
            self.assertEqual([event["b"]["text"] for event in bob.events(private) if event["k"] == "msg"], ["after"])
        with self.subTest("a command's former server"):
            self.assertIn("127.0.0.2", alice.ask("integrations", kind="command")["integrations"][0]["host"])
        with self.subTest("the organization's policies"):
            self.assertEqual([cli("org", name).ok().stdout for name in POLICIES], policies)

    def test_user_groups_give_no_access_back(self) -> None:
        alice = self.alice
        cli("user", "role", "u/alice", "admin").ok()
        kept, unlinked, later = (alice.ask("chat.new", key=key, title=key)["c"] for key in "kul")
        for handle in "team", "gone":
            alice.do("usergroup.set", handle=handle, users=["bob", "cat"])
        for chat in kept, unlinked:
            alice.do("usergroup.link", handle="team", c=chat)
        cli("backup", "backups").ok()
        alice.do("usergroup.unlink", handle="team", c=unlinked)
        alice.do("usergroup.delete", handle="gone")
        for users in [], ["cat"]:
            alice.do("usergroup.set", handle="team", users=users)
        self.parley("backup", "revocations", "backups").ok()
        self.restore("backups")

        def members() -> list[list[str]]:
            return [[one["u"] for one in alice.ask("chat.members", c=c)["members"]] for c in (kept, unlinked, later)]

        self.assertEqual([one["handle"] for one in alice.ask("usergroups")["groups"]], ["team"])
        self.assertEqual([one["title"] for one in cli("usergroup", "channels", "team", "--json").ok().json], ["k"])
        alice.do("usergroup.link", handle="team", c=later)
        self.assertEqual(members(), [["alice", "cat"], ["alice"], ["alice", "cat"]])
        alice.do("usergroup.set", handle="team", users=[])
        self.assertEqual(members(), [["alice"]] * 3)

    def test_removed_emoji_and_canceled_series_stay_gone(self) -> None:
        alice = self.alice
        cli("user", "role", "u/alice", "admin").ok()
        for name in "kept", "removed", "replaced":
            alice.do("emoji.add", name=name, data=base64.b64encode(b"GIF89a the first image").decode())
            alice.do("timer.remind", id=name, text=name, **SERIES)
        alice.do("timer.remind", id="once", text="once", at=SERIES["at"])
        chat = alice.ask("chat.new", key="k", title="K")["c"]
        alice.do("timer.remind", id="last-reminder", text="last", **SERIES)
        alice.do("timer.send", id="last-message", c=chat, b={"text": "last"}, **SERIES)
        cli("backup", "backups").ok()
        last = SERIES["at"] + 1234
        for name in "last-reminder", "last-message":
            alice.do("timer.set", id=name, at=last, repeat={})
        for name in "removed", "replaced":
            alice.do("emoji.remove", name=name)
            alice.do("timer.cancel", id=name)
        alice.do("emoji.add", name="replaced", data=base64.b64encode(b"GIF89a another image").decode())
        self.parley("backup", "revocations", "backups").ok()
        self.restore("backups")
        with self.subTest("emoji"):
            self.assertEqual([one["name"] for one in alice.ask("emoji.list")["emoji"]], ["kept"])
        timers = {one["id"]: one for one in alice.ask("timers")["timers"]}
        with self.subTest("timers"):
            self.assertEqual(set(timers), {"kept", "once", "last-reminder", "last-message"})
        for name, error in ("last-reminder", None), ("last-message", "RESTORED"):
            with self.subTest("a series that was changed to fire once more", name=name):
                self.assertEqual([timers[name].get(key) for key in ("at", "repeat", "error")], [last, None, error])


main()
