"""Groups as channels: previews, topics, unique titles, adding by members, archiving and deleting."""
import functools
import json
import sqlite3
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from kit import WORK, User, dev, helper, lines, main, parley, until

OPEN = {"join": "open", "history": "all"}
PUBLIC = {**OPEN, "preview": "open", "add": "members"}

user = functools.cache(User)


def with_rank(name, rank):
    user(name).do("me.set", name=name)
    helper("user", "role", name, rank)
    return user(name)


def bot(name, *options):
    made = json.loads(helper("bot", "add", name, "--json", *options))
    return User(made["user"], made["token"])


def status(answer):
    return answer.get("code", 200)


class Channel(unittest.TestCase):
    """Ana owns the groups, Ben is a member, and Eve is not."""

    def setUp(self):
        self.ana, self.ben, self.eve = user("ana"), user("ben"), user("eve")
        self.word = "w" + self.id().encode().hex()[-40:]  # Only this test's titles and messages have it.
        self.made = 0

    def group(self, settings=PUBLIC, **more):
        self.made += 1
        fields = {"title": f"{self.word} {self.made}", "users": ["ben"], "settings": settings, **more}
        return self.ana.ask("chat.new", key=f"{self.word} {self.made}", **fields)["c"]

    def listed(self, who, **more):
        return {group.pop("c"): group for group in who.ask("chat.find", q=self.word, **more)["groups"]}

    def found(self, who, **more):
        return [hit["c"] for hit in who.ask("find", q=self.word, open=True, **more).get("hits", [])]


class Preview(Channel):
    def filled(self, settings=PUBLIC):
        chat = self.group(settings)
        file = self.ana.upload(chat, "plan.txt", b"the plan")
        root = self.ana.send(chat, self.word, media=[{"id": file}])
        self.ana.send(chat, "a reply", th=root)
        self.ana.send(chat, k="pin", re=root)
        until(lambda: chat in self.found(self.ana))
        return chat, root, file

    def readable(self, who, chat, root, file):
        """The ways in which the user gets something out of the group."""
        ways = {op: status(who.ask(op, c=chat, preview=True)) == 200 for op in ("chat.get", "chat.members", "pins")}
        ways["hist"] = self.word in json.dumps(who.ask("hist", c=chat, preview=True, fold=True, back=True))
        ways["thread"] = "a reply" in json.dumps(who.ask("hist", c=chat, preview=True, th=root))
        ways["file"] = who.download(chat, file) == b"the plan"
        ways["find"] = chat in self.found(who)
        ways["find in it"] = chat in self.found(who, c=chat)
        ways["browser"] = self.listed(who, details=True, archived=True).get(chat, {}).get("preview", False)
        return set(ways.values()) if len(set(ways.values())) == 1 else ways

    def test_a_public_group_can_be_read_but_not_changed_before_joining(self):
        chat, root, file = group = self.filled()
        self.assertEqual(self.readable(self.eve, *group), {True})
        about = self.eve.ask("chat.get", c=chat, preview=True)
        self.assertEqual((about["role"], about["first"], about["count"]), ("none", 1, 2))
        self.assertEqual(self.ben.ask("chat.get", c=chat, preview=True)["role"], "member")
        self.assertEqual(self.found(self.ben), [chat])
        for op, fields in [("chat.get", {}), ("hist", {"fold": True}), ("seen", {"s": root, "preview": True}),
                           ("send", {"key": "k", "k": "react", "re": root, "b": {"e": "x"}}),
                           ("chat.add", {"users": ["eve"]}), ("chat.bans", {"preview": True})]:
            self.assertEqual(status(self.eve.ask(op, c=chat, **fields)), 404, op)
        self.assertEqual(self.eve.ask("find", q=self.word)["hits"], [])
        self.assertEqual(status(self.eve.ask("hist", c=chat, preview=True)), 422)
        self.assertEqual(self.eve.download(chat, self.ana.upload(chat, "unsent.txt", b"unsent")), 404)
        self.ana.send(chat, k="del", re=root)
        self.assertEqual(self.eve.download(chat, file), 404)

    def test_it_takes_all_three_settings(self):
        group = self.filled(OPEN)
        self.assertEqual(self.readable(self.eve, *group), {False})
        for missing in "join", "history", "preview":
            self.ana.do("chat.set", c=group[0], settings=PUBLIC)
            self.assertEqual(self.readable(self.eve, *group), {True})
            self.ana.do("chat.set", c=group[0], settings={k: v for k, v in PUBLIC.items() if k != missing})
            self.assertEqual(self.readable(self.eve, *group), {False}, missing)

    def test_guests_bots_and_banned_users_read_nothing(self):
        group = self.filled()
        self.ana.do("chat.ban", c=group[0], users=["mallory"])
        for who in with_rank("gus", "guest"), bot("Reader"), user("mallory"):
            self.assertEqual(self.readable(who, *group), {False}, who.id)
        self.assertEqual(set(self.listed(user("mallory"), details=True)[group[0]]), {"title", "member"})

    def test_nobody_reads_while_users_see_only_those_in_their_groups(self):
        group = self.filled()
        helper("org", "visibility", "shared")
        self.addCleanup(helper, "org", "visibility", "all")
        self.assertEqual(self.readable(self.eve, *group), {False})

    def test_paging_tells_a_banned_user_nothing_about_the_matches(self):
        barred, allowed = self.group(), self.group()
        self.ana.do("chat.ban", c=barred, users=["eve"])
        for chat in barred, allowed:
            self.ana.send(chat, self.word)
        until(lambda: len(self.found(self.ana)) == 2)
        for _ in "the banned group's match is the next one", "it is also the first one":
            page = self.eve.ask("find", q=self.word, open=True, limit=1)
            self.assertEqual(([hit["c"] for hit in page["hits"]], page["more"]), ([allowed], False))
            count = len(self.found(self.ana))
            self.ana.send(barred, self.word)
            until(lambda: len(self.found(self.ana)) > count)


class Description(Channel):
    def test_a_topic_is_set_listed_and_removed(self):
        chat = self.group(topic="Lunch")
        self.assertEqual(self.listed(self.eve, details=True)[chat],
                         {"title": f"{self.word} 1", "member": False, "topic": "Lunch", "count": 2, "preview": True})
        self.assertEqual(status(self.ben.ask("chat.set", c=chat, topic="Mine")), 403)
        self.ana.do("chat.set", c=chat, topic="Dinner")
        self.assertEqual(self.eve.ask("chat.get", c=chat, preview=True)["topic"], "Dinner")
        self.ana.do("chat.set", c=chat, topic="")
        self.assertNotIn("topic", self.ben.ask("chat.get", c=chat))
        self.assertEqual([event["b"] for event in self.ben.events(chat) if event["k"] == "topic"],
                         [{"topic": "Dinner"}, {"topic": ""}])

    def test_members_set_only_the_topic_and_only_where_they_write_freely(self):
        chat = self.group({"topic": "members"}, users=["ben", "eve"], topic="First")
        parley("chat", "export", chat, WORK / "topic")
        self.assertEqual(lines(WORK / "topic/chats.jsonl")[0]["topic"], "First")
        self.ana.do("chat.role", c=chat, users=["eve"], role="reader")
        self.ben.do("chat.set", c=chat, topic="Mine")
        for who, more in (self.eve, {}), (self.ben, {"title": "Mine"}), (self.ben, {"settings": {}}):
            self.assertEqual(status(who.ask("chat.set", c=chat, topic="No", **more)), 403, more)
        for limit in {"pace": 60}, {"send": "admins"}:
            self.ana.do("chat.set", c=chat, settings={"topic": "members", **limit})
            self.assertEqual(status(self.ben.ask("chat.set", c=chat, topic="No")), 403, limit)
        self.assertEqual(self.ben.ask("chat.get", c=chat)["topic"], "Mine")

    def test_the_same_people_share_one_group_direct_message(self):
        def new(i):
            who = (self.ana, self.ben, self.eve)[i % 3]
            return who.ask("chat.new", key=f"dm {i}", users=["eve", "ben", "ana"], direct=True)["c"]

        with ThreadPoolExecutor(6) as pool:
            seen = list(set(pool.map(new, range(6))))
        self.assertEqual(len(seen), 1)
        for op, fields in ("chat.add", {"users": ["zoe"]}), ("chat.leave", {}):
            self.ben.do(op, c=seen[-1], **fields)
            chat = new(0)
            self.assertNotIn(chat, seen, op)
            self.assertEqual(new(1), chat)
            seen.append(chat)
        self.assertEqual(status(self.ana.ask("chat.new", key="dm", title="Named", direct=True)), 422)

    def test_a_group_without_a_title_names_some_members(self):
        few, many = self.group({}, title=""), self.group({}, title="", users=[f"u{i}" for i in range(20)])
        self.assertEqual(sorted(self.ben.ask("chat.get", c=few)["users"]), ["ana", "ben"])
        self.assertEqual(len(self.ana.ask("chat.get", c=many)["users"]), 9)

    def test_unique_titles_are_compared_only_among_open_groups(self):
        def new(key, title, settings=OPEN, unique=True):
            return self.ben.ask("chat.new", key=key, title=title, settings=settings, unique=unique)

        first = self.group(title="Café C++")
        self.assertEqual(new("a", " CAFE c++ ")["t"], "TAKEN")
        self.assertEqual(status(new("b", "Café C#")), 200)
        self.assertEqual(status(new("b", "Café C#")), 200)
        private = new("c", "Café C++", {})["c"]
        self.assertEqual(self.ben.ask("chat.set", c=private, settings=OPEN, unique=True)["t"], "TAKEN")
        self.assertEqual(self.ana.ask("chat.set", c=first, title="café c#", unique=True)["t"], "TAKEN")
        self.ana.do("chat.set", c=first, title="CAFÉ C++", unique=True)
        self.ana.do("chat.archive", c=first)
        self.assertEqual(new("a", "Café C++")["t"], "TAKEN")
        self.assertIn("archived", new("a", "Café C++")["msg"])
        self.ana.do("chat.delete", c=first)
        self.assertEqual(status(new("a", "Café C++")), 200)
        self.assertEqual(status(new("d", "Café C++", unique=False)), 200)

    def test_a_title_is_taken_in_all_its_spellings(self):
        pairs = [("kỹ thuật", "KỸ THUẬT"), ("it", "ＩＴ"), ("team a", "team  a"), ("ガイド", "カ\u3099イト\u3099")]
        for i, pair in enumerate(pairs + [pair[::-1] for pair in pairs]):
            answers = [self.ben.ask("chat.new", key=f"spelling {i} {j}", title=f"{title} {i}", settings=OPEN,
                                    unique=True) for j, title in enumerate(pair)]
            self.assertEqual([status(answer) for answer in answers], [200, 409], pair)

    def test_a_title_is_found_by_an_emoji_or_by_a_word_without_a_space(self):
        for title, q in [("🎉", "🎉"), ("김민수", "민수"), ("ทีมการตลาด", "ตลาด")]:
            c = self.group(title=title)
            self.assertEqual([group["c"] for group in self.ben.ask("chat.find", q=q)["groups"]], [c])
            self.ana.do("chat.set", c=c, title="renamed")
            self.assertEqual(self.ben.ask("chat.find", q=q)["groups"], [])

    def test_one_of_many_concurrent_requests_gets_a_title(self):
        def new(i):
            who = (self.ana, self.ben)[i % 2]
            return status(who.ask("chat.new", key=f"race {i}", title=self.word, settings=OPEN, unique=True))

        with ThreadPoolExecutor(12) as pool:
            self.assertEqual(sorted(pool.map(new, range(12))), [200] + [409] * 11)

    def test_members_add_people_if_the_group_allows_it(self):
        gus = with_rank("gus", "guest")
        chat = self.group({}, users=["ben", "eve", "gus"])
        self.ana.do("chat.role", c=chat, users=["eve"], role="reader")
        self.assertEqual(status(self.ben.ask("chat.add", c=chat, users=["new"])), 403)
        self.ana.do("chat.set", c=chat, settings={"add": "members"})
        self.ana.do("chat.ban", c=chat, users=["mallory"])
        for who, added in (self.eve, "new"), (gus, "new"), (self.ben, "mallory"), (self.ben, bot("Spy").id):
            self.assertEqual(status(who.ask("chat.add", c=chat, users=[added])), 403, (who.id, added))
        self.ben.do("chat.add", c=chat, users=["new"])
        self.assertEqual(self.ana.ask("chat.get", c=chat)["count"], 5)
        self.assertEqual(status(self.ben.ask("chat.kick", c=chat, users=["new"])), 403)


class Archive(Channel):
    def test_an_archived_group_is_read_only_until_it_is_unarchived(self):
        chat = self.group()
        own = {who: who.send(chat, "before") for who in (self.ana, self.ben)}
        self.assertIn("archived", parley("chat", "archive", f"{self.word} 1"))
        for who, seq in own.items():
            for kind, fields in [("msg", {}), ("msg", {"th": seq}), ("edit", {"re": seq}), ("pin", {"re": seq}),
                                 ("react", {"re": seq, "b": {"e": "x"}}), ("call", {})]:
                answer = who.ask("send", c=chat, key=f"{kind} {fields}", k=kind, **{"b": {}, **fields})
                self.assertEqual(status(answer), 403, (who.id, kind))
        for op, fields in [("chat.add", {"users": ["eve"]}), ("chat.set", {"settings": {}}), ("file.new", {"size": 1}),
                           ("hook.new", {"name": "x"}), ("chat.encrypt", {})]:
            self.assertIn("archived", self.ana.ask(op, c=chat, **fields)["msg"], op)
        self.assertEqual(status(self.eve.ask("chat.join", c=chat)), 403)
        self.assertIn("archived", parley("chat", "post", chat, "hello", code=1))
        self.assertEqual((self.listed(self.eve), self.listed(self.eve, archived=True)[chat]["archived"]), ({}, True))
        self.assertTrue(self.eve.ask("chat.get", c=chat, preview=True)["archived"])
        self.ben.send(chat, k="del", re=own[self.ben])
        self.ana.do("chat.ban", c=chat, users=["mallory"])
        self.ana.do("chat.unarchive", c=chat)
        self.ben.send(chat, "after")
        self.assertEqual(list(self.listed(self.eve)), [chat])

    def test_newcomers_are_not_promised_an_archived_group(self):
        boss = with_rank("boss", "admin")
        chat = boss.ask("chat.new", key=self.word, title=self.word, settings=PUBLIC)["c"]
        boss.do("chat.archive", c=chat)
        for op, fields in ("invite.new", {"c": chat}), ("org.set", {"channels": [chat]}):
            self.assertIn("archived", boss.ask(op, **fields).get("msg", ""), op)

    def test_unarchiving_keeps_a_group_for_announcements(self):
        chat = self.group({"send": "admins"})
        self.ana.do("chat.archive", c=chat)
        parley("chat", "unarchive", chat)
        self.ana.send(chat, "news")
        self.assertEqual(status(self.ben.ask("send", c=chat, key="k", k="msg", b={})), 403)

    def test_administrators_act_on_open_groups_and_are_audited(self):
        boss, public, private = with_rank("boss", "admin"), self.group(), self.group({})
        for op in "chat.archive", "chat.unarchive", "chat.delete":
            self.assertEqual([status(who.ask(op, c=chat)) for who, chat in
                              [(self.eve, public), (boss, private), (boss, public)]], [404, 404, 200], op)
        for op in "unarchive", "archive", "archive", "unarchive", "delete":  # Two of them change nothing.
            self.ana.do(f"chat.{op}", c=private)
        audited = [(act["by"], act["what"], act.get("how", "")) for act in
                   map(json.loads, helper("audit", "--json").splitlines()) if act.get("on") in (public, private)]
        self.assertEqual(audited, [(who, f"chat.{op}", title)
                                   for who, title in [("boss", f"{self.word} 1"), ("ana", "")]
                                   for op in ("archive", "unarchive", "delete")])

    def test_an_owner_cannot_fill_the_audit_log_by_archiving(self):
        owner = user("restless")
        chat = owner.ask("chat.new", key=self.word)["c"]
        for _ in range(100):
            owner.do("chat.archive", c=chat)
            owner.do("chat.unarchive", c=chat)
        self.assertEqual(owner.ask("chat.archive", c=chat).get("t"), "QUOTA")
        owner.do("chat.delete", c=chat)
        self.assertEqual(owner.ask("chat.undelete", c=chat).get("t"), "QUOTA")


class Delete(Channel):
    def assert_gone(self, chat, *users):
        for who in users:
            for op in "chat.get", "chat.join", "chat.unarchive", "hist":
                fields = {"preview": True, "fold": True} if op in ("chat.get", "hist") else {}
                self.assertEqual(status(who.ask(op, c=chat, **fields)), 404, (who.id, op))
            until(lambda: chat not in [entry["c"] for entry in who.ask("inbox", limit=100)["chats"]])
            self.assertEqual((self.found(who), self.listed(who, archived=True)), ([], {}))
        helper("chat", "delete", "--now", "--yes", chat)
        self.assertNotIn(self.word, helper("chat", "tail", chat, "--limit", 100) + helper("chat", "list"))

    def test_nothing_is_left_of_a_large_group(self):
        chat = self.group(topic=self.word, users=[f"many{i}" for i in range(500)])
        self.ana.do("chat.add", c=chat, users=["ben", "zoe"])
        file = self.ana.upload(chat, "plan.txt", b"the plan")
        self.ana.send(chat, self.word, media=[{"id": file}])
        until(lambda: self.found(self.eve))
        helper("retention", chat, "--forever")
        self.assertEqual(status(self.ana.ask("chat.delete", c=chat)), 403)
        self.assertIn("--forever", parley("chat", "delete", "--yes", chat, code=1))
        helper("retention", chat, "--yes", "--days", 30)
        self.ana.do("chat.delete", c=chat)
        self.assert_gone(chat, self.ana, self.ben, self.eve, user("zoe"))
        self.assertEqual([who.download(chat, file) for who in (self.ana, self.eve)], [404, 404])
        self.assertIn("no such channel", parley("chat", "unarchive", chat, code=1))
        audited = [act.get("by") for act in map(json.loads, helper("audit", "--json").splitlines())
                   if act.get("on") == chat and act["what"] == "chat.delete"]
        self.assertEqual(audited.count("ana"), 1, "an owner's refused deletion is not recorded")
        with closing(sqlite3.connect(next(WORK.glob("data/*/search.db")))) as index:
            until(lambda: not index.execute("SELECT title FROM chat WHERE name=?", [chat]).fetchall()[0][0])


class Restore(Delete):
    """This replaces the cluster, so it runs last, as the order of the names has it."""
    test_nothing_is_left_of_a_large_group = None

    def test_a_deleted_group_does_not_come_back(self):
        kept, chat = self.group(title="kept"), self.group()
        self.ana.send(chat, self.word)
        helper("backup", WORK / "backup")
        parley("chat", "delete", "--yes", chat)
        helper("backup", "revocations", WORK / "backup")
        dev("--fresh", "--restore", WORK / "backup", partitions=None).ok()
        user.cache_clear()
        self.assertEqual(user("eve").ask("chat.get", c=kept, preview=True)["title"], "kept")
        self.assert_gone(chat, user("ana"), user("eve"))


main(on_dev=True)
