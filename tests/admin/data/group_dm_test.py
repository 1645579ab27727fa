"""Who controls a chat: group direct messages, new owners, adopted bots, and imports into a used cluster."""
import unittest

from kit import HERE, User, cli, direct, helper, main, parley, until
from kit.group_dm import PUBLIC, GroupDmCase, import_slack, people, roles, status, texts


def channel(owner, title, members=(), **settings):
    return owner.ask("chat.new", key=title, title=title, users=[user.id for user in members], settings=settings)["c"]


class GroupDm(GroupDmCase):
    def test_the_starter_has_no_more_rights_than_the_others(self):
        ann, bob, cyd = people(3)
        helper("user", "role", ann.id, "admin")
        chat = self.start(ann, bob, cyd, history="all", send="admins")
        for attempt in self.attempts(bob, bob.send(chat, "secret")):
            self.assert_refused(ann, chat, *attempt)
        self.assert_equals(chat, ann, bob)

    def test_an_imported_one_has_no_owner(self):
        ann, bob, _ = import_slack("new", mpims=["trio"])
        (row,) = ann.ask("inbox")["chats"]
        self.assert_refused(ann, row["c"], "chat.set", {"settings": PUBLIC})
        self.assert_equals(row["c"], ann, bob)

    def test_an_administrator_cannot_tell_that_it_exists(self):
        ann, bob, boss = people(3)
        helper("user", "role", boss.id, "admin")
        for chat in self.start(ann, bob), channel(ann, "private", [bob]):
            for user in ann, bob, boss:
                self.assertEqual(boss.ask("chat.owner", c=chat, user=user.id),
                                 boss.ask("chat.owner", c="c/none", user=user.id))

    def test_commands_give_it_no_owner_bot_or_invitation(self):
        ann, bob = people(2)
        chat = self.start(ann, bob)
        for words in (["webhook", "add", "Hook", "--chat", chat], ["invite", "--channel", chat],
                      ["chat", "owner", chat, bob.id]):
            self.assertIn("is a group direct message", parley(*words, code=1))

    def test_any_member_removes_a_bot(self):
        ann, bob = people(2)
        bot = User("bot:abcdefghijklmno", "unused")
        chat = self.start(ann, bob, bot)
        bob.do("chat.kick", c=chat, users=[bot.id])
        self.assertEqual(set(roles(ann, chat)), {ann.id, bob.id})

    def test_it_has_at_most_nine_members(self):
        ann, bob = people(2)
        chat = self.start(ann, bob)
        bob.do("chat.add", c=chat, users=[f"extra{i}" for i in range(7)])
        self.assert_refused(bob, chat, "chat.add", {"users": ["tenth"]})

    def test_a_group_with_an_owner_cannot_pose_as_one(self):
        ann, bob = people(2)
        settings = ann.ask("chat.get", c=self.start(ann, bob))["settings"]
        self.assertEqual(status(ann.ask("chat.new", key="fake", settings=settings)), 422)
        chat = ann.ask("chat.new", key="plain", users=[bob.id], settings={"add": "members"})["c"]
        self.assertEqual(status(ann.ask("chat.set", c=chat, settings=settings)), 422)
        self.assertIs(bob.ask("chat.get", c=chat)["direct"], False)
        ann.do("chat.kick", c=chat, users=[bob.id])


class Channels(unittest.TestCase):
    def test_the_event_says_when_more_people_can_read(self):
        (ann,) = people(1)
        chat, settings = channel(ann, "widening"), {}
        for name, value, widens in [("pace", 5, False), ("history", "all", True), ("add", "members", True),
                                    ("join", "open", True), ("preview", "open", True), ("join", "added", False)]:
            settings[name] = value
            ann.do("chat.set", c=chat, settings=settings)
            self.assertEqual(ann.events(chat)[-1]["b"].get("widened"), name if widens else None)

    def test_a_leavers_channels_are_listed_and_get_a_new_owner(self):
        ann, bob, boss = people(3)
        helper("user", "role", boss.id, "admin")
        sales, _ = channel(ann, "sales", [bob]), channel(ann, "news", **PUBLIC)
        channel(bob, "not hers", [ann])
        self.assertEqual(boss.ask("user.owned", user=ann.id), {"titles": ["news"], "hidden": 1, "more": False})
        self.assertIn(f"{sales}  sales", cli("user", "deactivate", ann.id, *HERE).stderr)
        self.assertIn("choose one of its members", parley("chat", "owner", sales, boss.id, code=1))
        for _ in range(2):
            parley("chat", "owner", "sales", bob.id)
        self.assertEqual(roles(bob, sales), {ann.id: "admin", bob.id: "owner"})
        self.assertEqual([event["k"] for event in bob.events(sales)], ["join", "owner"])
        self.assertIn("is deactivated", parley("chat", "owner", sales, ann.id, code=1))
        self.assertIn(sales, helper("audit", "--action", "chat.owner", "--json"))

    def test_the_operator_is_told_that_a_new_owner_is_a_guest(self):
        ann, gus = people(2)
        chat = channel(ann, "agency", [gus])
        helper("user", "role", gus.id, "guest")
        self.assertIn("is a guest", cli("chat", "owner", chat, gus.id, *HERE).ok().stderr)
        self.assertNotIn("is a guest", cli("chat", "owner", chat, ann.id, *HERE).ok().stderr)
        self.assertIn(f"({gus.id}) (guest)", parley("audit", "--user", gus.id))

    def test_the_audit_log_does_not_say_that_a_failed_action_happened(self):
        ann, outsider = people(2)
        chat = channel(ann, "kept")
        parley("chat", "owner", chat, outsider.id, code=1)
        self.assertRegex(parley("audit", "--user", chat), rf"attempted chat.owner on .*{chat}\)? \(to {outsider.id}\)")

    def test_an_erased_user_becomes_neither_member_nor_owner(self):
        ann, zoe = people(2)
        helper("user", "erase", "--yes", zoe.id)
        chat = channel(ann, "after zoe", [zoe])
        self.assertEqual(status(ann.ask("chat.add", c=chat, users=[zoe.id])), 422)
        self.assertEqual(status(ann.ask("chat.owner", c=chat, user=zoe.id)), 422)
        self.assertEqual(roles(ann, chat), {ann.id: "owner"})

    def test_adopting_a_bot_shows_nothing_that_the_adopter_could_not_read(self):
        maker, heir, ann = people(3)
        for user in maker, heir:
            helper("user", "role", user.id, "admin")
        made = maker.ask("bot.add", name="Helper")
        bot = User(made["u"], made["token"])
        private, owned = channel(ann, "hr", [bot], history="all"), channel(bot, "owned", [ann])
        late, recent = channel(ann, "late", [bot]), channel(ann, "recent", [bot], join="open")
        shared, public = channel(ann, "shared", [bot, heir]), channel(ann, "public", [bot], **PUBLIC)
        for chat in private, owned, late, recent, shared, public, direct(ann, bot):
            ann.send(chat, "before")
        ann.do("chat.add", c=late, users=[heir.id])
        ann.do("chat.role", c=late, users=[bot.id], role="admin")
        file = ann.upload(direct(ann, bot), "plan.txt", b"the plan")
        ann.send(direct(ann, bot), "attached", media=[{"id": file}])
        until(lambda: len(bot.ask("find", q="before")["hits"]) == 7)
        helper("user", "role", maker.id, "member")

        bot = User(bot.id, heir.ask("bot.adopt", user=bot.id)["token"])
        self.assertEqual({hit["c"] for hit in bot.ask("find", q="before")["hits"]}, {shared, public})
        self.assertEqual(bot.download(direct(ann, bot), file), 404)
        self.assertEqual(status(bot.ask("chat.set", c=late, settings={"history": "all"})), 403)
        for chat in private, owned:
            self.assertEqual(status(bot.ask("hist", c=chat)), 404)
            self.assertEqual(ann.events(chat)[-1]["k"], "kick")
        for chat in late, recent, direct(ann, bot):
            ann.send(chat, "after")
            self.assertEqual(texts(bot, chat), ["after"])

    def test_an_import_fills_the_empty_default_channel_and_renames_other_namesakes(self):
        (boss,) = people(1)
        helper("user", "role", boss.id, "admin")
        general, busy, _ = (channel(boss, title, **PUBLIC) for title in ("general", "busy", "squatted"))
        boss.do("org.set", channels=[general, busy])
        boss.send(busy, "ours")
        for _ in range(2):
            ann, _, _ = import_slack("acme", channels=["general", "busy", "squatted"])
            chats = ann.chats()
            self.assertEqual(sorted(chats), ["busy-2", "general", "squatted-2"])
            self.assertEqual((chats["general"]["c"], chats["general"]["unread"]), (general, 0))
            self.assertEqual((texts(boss, general), texts(boss, busy)), (["secret"], ["ours"]))
        self.assertEqual(roles(boss, general)[boss.id], "owner")
        parley("invite", "--channel", "general")
        helper("retention", general, "--days", 30, "--yes")
        until(lambda: texts(boss, general) == [], "the notices before the old message do not keep it")


main(on_dev=True)
