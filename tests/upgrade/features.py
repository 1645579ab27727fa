"""What the archives contain, feature by feature.

`record` runs on the programs of the old release, and leaves in `self.saved` whatever `check` needs. `check` runs on
the current programs, after an upgrade or a restore, and may change the data.
"""
import json
import os
import random
import shutil
from pathlib import Path

from kit import DATA, FRONT, User, direct, ldap, post, request, run, until, zipped
from kit.group_dm import PUBLIC, GroupDmCase, roles, texts

DAY_MS = 86400 * 1000
DIRECT = "d/alice/bob"
READERS = "alice", "bob", "carol", "dave"
FEATURES = []


def pick(source, *fields):
    return {field: source[field] for field in fields if field in source}


def read_chats(site):
    """Return what each of the readers sees: every chat's unread count, members, events and hash."""
    def read(device, entry):
        events, page = [], {"next": 1, "more": True}
        while page["more"]:
            page = device.do("hist", c=entry["c"], limit=200, **{"from": page["next"]})
            events += page["ev"]
        members = device.do("chat.members", c=entry["c"])["members"]
        return {"unread": entry["unread"], "members": [pick(member, "u", "role") for member in members],
                "events": events, "hash": page["h"]}

    seen = {}
    for name in READERS:
        with site.device(name) as device:
            seen[name] = {entry["c"]: read(device, entry) for entry in device.do("inbox")["chats"]}
    return seen


class Feature(GroupDmCase):
    """It derives from a test case only for the assertions."""
    since, through = (0, 1), None  # The releases whose archives have it.
    maxDiff = None

    def __init_subclass__(cls):
        FEATURES.append(cls)

    def __init__(self, site):
        super().__init__()
        self.site, self.saved = site, site.recorded.setdefault(type(self).__name__, {})

    def assert_has(self, actual, **expected):
        """A later release may add fields."""
        self.assertEqual(pick(actual, *expected), expected, actual)

    def delete(self, *words):
        """Run a command that deletes, while recording."""
        return self.site.parley(*words, *["--yes"] * (self.site.release > (0, 5)))

    def json(self, *words):
        return self.site.parley(*words, "--json").ok().json


def features(site):
    return [feature(site) for feature in FEATURES
            if feature.since <= site.release <= (feature.through or site.release)]


class Messages(Feature):
    """The readers' chats. Dave joins the channel late, and must not see its earlier messages."""
    SEND = {"c": DIRECT, "n": 1, "k": "msg", "b": {"text": "zanzibar, Grüße, 你好"}}

    def record(self):
        with self.site.device("alice") as alice, self.site.device("bob") as bob:
            self.saved["sent"] = alice.do("send", **self.SEND)["s"]
            bob.do("send", c=DIRECT, n=1, k="msg", b={"text": "hello"})
            chat = alice.do("chat.new", key="plans", title="Plans", users=["bob", "carol", "erik"])["c"]
            first, second, *_ = (alice.do("send", c=chat, n=n, k="msg", b={"text": f"plan {n}"})["s"]
                                 for n in range(1, 11))
            if self.site.release >= (0, 2):
                alice.do("send", c=chat, n=11, k="edit", re=first, b={"text": "the first plan"})
                alice.do("send", c=chat, n=12, k="del", re=second)
                alice.do("send", c=chat, n=13, k="react", re=first, b={"e": "👍", "on": True})
            alice.do("chat.kick", c=chat, users=["erik"])
            alice.do("chat.add", c=chat, users=["dave"])
            bob.do("send", c=chat, n=1, k="msg", b={"text": "welcome, Dave"})
        with self.site.device("carol") as carol:
            carol.do("mark", c=chat, read=5)

    def check(self):
        with self.site.device("alice") as alice:
            self.assert_has(alice.do("send", **self.SEND), dup=True, s=self.saved["sent"])
            sent = alice.do("send", **{**self.SEND, "n": 2, "b": {"text": "after the upgrade"}})
            (event,) = alice.do("hist", c=DIRECT, **{"from": sent["s"]})["ev"]
        self.assertEqual(event["b"]["text"], "after the upgrade")


class Threads(Feature):
    since = 0, 2

    def record(self):
        alice, bob = map(self.site.user, ("alice", "bob"))
        chat = self.saved["chat"] = alice.ask("chat.new", key="threads", title="Threads", users=["bob"])["c"]
        root = self.saved["root"] = alice.send(chat, "root")
        bob.send(chat, "reply", th=root)
        alice.send(chat, k="pin", re=root, b={"on": True})

    def check(self):
        alice, chat = self.site.user("alice"), self.saved["chat"]
        alice.send(chat, "later reply", th=self.saved["root"])
        (root,) = (event for event in alice.events(chat, fold=True) if event["s"] == self.saved["root"])
        self.assertEqual((root["t"][0], root["pin"]), (2, True))


class UploadsAndSearch(Feature):
    since = 0, 2
    CONTENT = b"zanzibar " * 40000

    def record(self):
        carol = self.site.user("carol")
        file = self.saved["file"] = carol.upload("d/carol/dave", "notes.txt", self.CONTENT)
        carol.send("d/carol/dave", "the quokka report", media=[{"id": file}])
        self.check()

    def check(self):
        dave = self.site.user("dave")
        self.assertTrue(dave.download("d/carol/dave", self.saved["file"]) == self.CONTENT)
        until(lambda: len(dave.ask("find", q="quokka").get("hits", [])) == 1, "search finds the message",
              longest_pause=0.5)


class Account(Feature):
    """A password, and from 0.3 on a second factor."""
    since = 0, 2
    LOGIN = {"login": "dana", "password": "a long enough password"}

    def app_code(self):
        return run("oathtool", "--totp", "--base32", self.saved["secret"]).ok().stdout.strip()

    def log_in(self, **more):
        return post("login", {**self.LOGIN, **more})

    def record(self):
        code = self.site.parley("invite", "--url", FRONT).ok().stdout.split("#join=")[1].split()[0]
        body = json.dumps({**self.LOGIN, "name": "Dana", "code": code}).encode()
        _, headers, answer = request("/v1/join", body, {"Origin": FRONT, "Content-Type": "application/json"})
        self.saved["user"] = json.loads(answer)["user"]
        if self.site.release >= (0, 3):
            session = {"Cookie": headers["Set-Cookie"].split(";")[0]}
            secret = self.saved["secret"] = post("factor", {}, session)["secret"]
            fields = {"secret": secret, "otp": self.app_code(), "old": self.LOGIN["password"]}
            self.saved["codes"] = post("factor/enable", fields, session)["codes"]
            self.assert_has(self.log_in(otp=self.saved["codes"][0]), user=self.saved["user"])

    def check(self):
        if self.site.release < (0, 3):
            return self.assert_has(self.log_in(), user=self.saved["user"])
        used, unused, *_ = self.saved["codes"]
        for refused in {}, {"otp": used}:
            self.assert_has(self.log_in(**refused), t="OTP")
        for accepted in self.app_code(), unused:
            self.assert_has(self.log_in(otp=accepted), user=self.saved["user"])


class Import(Feature):
    """A later export of the same Slack workspace adds only what is missing, and nothing that was removed."""
    since = 0, 2
    THEN = 1500000000

    def said(self, user, second, text, reactions=(), files=(), **more):
        return {"user": f"U{user}", "ts": f"{self.THEN + second}.000100", "text": text, **more,
                "files": [{"id": f"F{name.upper()}", "name": name} for name in files],
                "reactions": [{"name": emoji, "users": [f"U{by}"]} for by, emoji in reactions]}

    def export(self, later):
        said, members = self.said, ["ivan", "iris", "igor", "ines", *["isa"] * later]
        edit = {"edited": {"ts": f"{self.THEN + 41}.000100"}} if later else {}
        messages = [said("ivan", 10, "root", reactions=[("iris", "smile"), *[("isa", "wave")] * later]),
                    said("iris", 30, "plan", files=["one", "two"]),
                    said("iris", 40, "fixed" if later else "typo", **edit),
                    said("ivan", 50, "deleted"), said("igor", 60, "erased")]
        if later:
            messages += [said("isa", 20, "missed"), said("isa", 70, "reply", thread_ts=f"{self.THEN + 10}.000100"),
                         said("igor", 80, "new but erased")]
        return zipped("slack.zip", {
            "users.json": [{"id": f"U{name}", "name": name,
                            "profile": {"real_name": name, "email": f"{name}@slack.example"}} for name in members],
            "channels.json": [{"id": "Cslack", "name": "slack", "members": [f"U{name}" for name in members]}],
            "slack/2017-07-14.json": messages,
            **{f"__uploads/F{name.upper()}/{name}": name.encode() for name in ["one", *["two"] * later]}})

    def named(self, name):
        return self.site.user(self.json("user", "show", f"{name}@slack.example")["user"])

    def record(self):
        self.site.parley("import", self.export(later=False)).ok()
        ivan = self.named("ivan")
        chat = self.saved["chat"] = ivan.chats()["slack"]["c"]
        (doomed,) = (event["s"] for event in ivan.events(chat) if event.get("b") == {"text": "deleted"})
        ivan.send(chat, k="del", re=doomed)
        self.named("iris").send(chat, k="react", re=1, b={"e": "😄", "on": False})
        self.named("ines").do("chat.leave", c=chat)
        self.delete("user", "erase", "igor@slack.example").ok()

    def check(self):
        def added(later):
            return {kind: row["imported"] for kind, row in self.json("import", self.export(later))["records"].items()
                    if row["imported"]}

        ivan, chat = self.named("ivan"), self.saved["chat"]
        self.assertEqual(added(later=False), {})
        self.assert_has(added(later=True), users=1, messages=2, reactions=1, files=1)
        self.assertEqual(added(later=True), {})
        root, plan, typo, missed, file = (event for event in ivan.events(chat, fold=True)
                                          if event["k"] == "msg" and ("b" in event or "media" in event))
        self.assertEqual((root["r"], root["t"][0]), ([["👋", 1, False]], 1))
        self.assertEqual((typo["e"]["b"]["text"], missed["b"]["text"], file["re"]), ("fixed", "missed", plan["s"]))
        self.assertEqual([ivan.download(chat, one["media"][0]["id"]) for one in (plan, file)], [b"one", b"two"])
        self.assertEqual(roles(ivan, chat).keys(), {self.named(name).id for name in ("ivan", "iris", "isa")})


class ColdHistory(Feature):
    """History moves to the bucket in pieces of 64 events, and the last 16 stay."""
    since = 0, 3

    def record(self):
        alice = self.site.user("alice")
        chat = alice.ask("chat.new", key="cold", title="Cold", users=["carol"])["c"]
        for number in range(90):
            alice.send(chat, f"zanzibar {number}")

        def is_cold():
            # Each change of the rule starts a sweep.
            self.site.parley("org", "retention", "--hot-days", f"{random.uniform(1e-6, 2e-6):.7f}").ok()
            return self.json("cold", "status")["records"] > 0

        until(is_cold, "history is cold")
        self.site.parley("org", "retention", "--hot-days", 0).ok()

    def check(self):
        self.assertEqual(self.json("cold", "status")["records"], 64)
        self.site.parley("cold", "verify", "--cold-bucket-login", "etc/s3.login").ok()


class GroupDirectMessages(Feature):
    """Version 0.3 stored them with an owner. Their members are now equals."""
    since = through = 0, 3

    def record(self):
        ann, ben, late = map(self.site.user, ("ann", "ben", "late"))

        def old_chat(third):
            chat = self.start(ann, ben, User(third, "unused"))
            self.assertEqual((ben.send(chat, "secret"), roles(ann, chat)[ann.id]), (2, "owner"))
            return chat

        for user in ann, ben, late:
            user.do("me.set", name=user.id)
        self.site.parley("user", "role", "u/ann", "admin").ok()
        # Each attempt has its own chat, so that it is the first request there after the upgrade.
        self.saved["attempts"] = {old_chat(f"third{i}"): attempt for i, attempt in enumerate(self.attempts(ben, 2))}
        chats = self.saved["chats"] = [old_chat(name) for name in ("ruled", "named", "public", "threaded", "expired")]
        ruled, named, public, _, expired = chats
        self.saved["deleted"] = old_chat("deleted")
        ann.do("chat.add", c=ruled, users=[late.id, "visitor"])
        ann.do("chat.kick", c=ruled, users=["visitor", "ruled"])
        ann.do("chat.role", c=ruled, users=[ben.id], role="reader")
        ann.do("chat.set", c=ruled, settings={"history": "all", "send": "admins"})
        ann.do("chat.set", c=named, title="Named")
        ann.do("chat.set", c=public, title="Public", settings=PUBLIC)
        ann.do("chat.set", c=expired, title="Expired")
        ann.do("chat.add", c=expired, users=[f"added{i}" for i in range(8)])
        ann.do("chat.kick", c=expired, users=["added0", "expired", ben.id])
        ann.do("chat.add", c=expired, users=[ben.id])
        ben.send(direct(ann, ben), "secret")
        trio = ["Utrio0", "Utrio1", "Utrio2"]
        self.site.parley("import", zipped("trio.zip", {
            "users.json": [{"id": user, "name": user} for user in trio],
            "mpims.json": [{"id": "Ctrio", "name": "trio", "members": trio}],
            "trio/2017-07-14.json": [{"type": "message", "user": trio[1], "ts": "1500000000.0", "text": "secret"}],
        })).ok()
        self.saved["imported"] = [self.json("user", "show", user)["user"] for user in trio[:2]]

    def check(self):
        DATA.mkdir(exist_ok=True)
        shutil.copy("secret", DATA)  # assert_equals signs a newcomer's token with it.
        ann, ben, late, importer, author = map(self.site.user, ("ann", "ben", "late", *self.saved["imported"]))
        attempts, (ruled, named, public, threaded, expired) = self.saved["attempts"], self.saved["chats"]
        self.assertLessEqual(set(attempts), {row["c"] for row in ben.ask("inbox")["chats"] if row.get("direct")})
        ben.do("send", c=threaded, key="reply", k="msg", th=2, b={"text": "moved"})
        self.assertTrue(ann.ask("chat.thread", c=threaded, th=2)["follow"])
        for chat, attempt in attempts.items():
            self.assert_refused(ann, chat, *attempt)
        self.assert_equals(ruled, ann, ben)
        self.assertEqual(texts(late, ruled), ["welcome"])

        self.assertEqual(ann.ask("user.owned", user=importer.id)["hidden"], 0)
        (row,) = importer.ask("inbox")["chats"]
        self.assert_refused(importer, row["c"], "chat.set", {"settings": PUBLIC})
        self.assert_equals(row["c"], importer, author)

        for chat in named, public:  # They remain channels.
            ann.do("chat.set", c=chat, title="Renamed")
        self.assert_refused(ann, named, "chat.set", {"settings": {"history": "all"}})
        self.assert_refused(ann, named, "chat.set", {"title": ""})
        self.assertEqual(late.ask("chat.get", c=public, preview=True)["first"], 1)

        ordinary = ann.ask("chat.new", key="ordinary", title="Ordinary", users=[ben.id])["c"]
        for chat in expired, ordinary:
            self.site.parley("retention", chat, "--bytes", 1, "--yes").ok()
            ben.send(chat, "latest")
            until(lambda: ann.ask("chat.get", c=chat)["first"] > 1, "the first event expires")
        self.assert_refused(ann, expired, "chat.set", {"settings": PUBLIC})
        ann.do("chat.set", c=ordinary, settings=PUBLIC)

        self.site.parley("chat", "delete", self.saved["deleted"], "--now", "--yes").ok()
        for chat in self.saved["deleted"], named, direct(ann, ben):
            copy = self.json("chat", "restore", *self.site.backup, chat, "--salvage")["c"]
            self.assertEqual((set(roles(ann, copy).values()), texts(ann, copy)[0]), ({"member"}, "secret"))
            self.assert_refused(ann, copy, "chat.owner", {"user": ann.id})


class Streams(Feature):
    since = 0, 4
    BY_KEY = {"records": ["trimmed", "zanzibar"], "key": "order-17"}
    BY_PRODUCER = {"records": ["paid"], "producer": "till", "n": 1}

    def ask(self, op, **fields):
        answer = User("shop", self.saved["token"]).ask(f"stream.{op}", **fields)
        self.assertNotIn("code", answer)
        return answer

    def orders(self, op, **fields):
        return self.ask(op, stream="orders", **fields)

    def record(self):
        self.saved["token"] = self.json("namespace", "create", "shop", "--quota", "2GiB")["token"]
        for fields in self.BY_KEY, self.BY_PRODUCER:
            self.orders("append", **fields)
        self.orders("commit", consumer="billing", seq=2)
        self.orders("retention", trim=2, max_bytes=1 << 20)

    def check(self):
        fed, page = [], {"more": True}
        while page["more"]:
            page = self.ask("feed", wait_ms=0, **pick(page, "position"))
            fed += page["records"]
        for records in fed, self.orders("read")["records"]:
            self.assertEqual([(one["seq"], one["data"]) for one in records], [(2, "zanzibar"), (3, "paid")])
        info, namespace = self.orders("info", producer="till"), self.ask("list")
        self.assert_has(info, max_bytes=1 << 20, n=1)
        self.assert_has(info["consumers"][0], name="billing", seq=2, lag=1)
        self.assertEqual((namespace["quota"], namespace["streams"][0]["name"]), (1 << 31, "orders"))

        self.assert_has(self.orders("append", **self.BY_KEY), last=2, duplicate=True)
        self.assert_has(self.orders("append", **self.BY_PRODUCER), last=3, duplicate=True)
        self.assert_has(self.orders("append", **{**self.BY_PRODUCER, "n": 2}, expect=3), last=4)
        self.orders("append", records=["packed", "shipped"])
        self.assertEqual([one["data"] for one in self.orders("read")["records"]],
                         ["zanzibar", "paid", "paid", "packed", "shipped"])


class Timers(Feature):
    """Both are years overdue. The reminder arrives, and the message waits for its author's decision."""
    since = 0, 4

    def record(self):
        tina = self.site.user("tina")
        chat = self.saved["chat"] = tina.ask("chat.new", key="later", title="Later")["c"]
        at = tina.events(chat)[0]["ts"] + 30 * DAY_MS
        tina.do("timer.remind", id="tea", at=at, text="Buy tea")
        tina.do("timer.send", id="hi", at=at, c=chat, b={"text": "Good morning"})

    def check(self):
        tina = self.site.user("tina")

        def pending():
            return {timer["id"]: timer.get("error") for timer in tina.ask("timers")["timers"]}

        error = "RESTORED" if self.site.restored else "LATE"
        until(lambda: pending() == {"hi": error}, lambda: f"both timers are handled: {tina.ask('timers')}")
        self.assertEqual(texts(tina, "d/bot:reminders/tina").count("Buy tea"), 1)
        tina.do("timer.set", id="hi", at=0)
        until(lambda: not pending(), "the message is sent")
        self.assertEqual(texts(tina, self.saved["chat"]), ["Good morning"])


class LegalHold(Feature):
    since = 0, 4

    def record(self):
        hugo = self.site.user("hugo")
        chat = self.saved["chat"] = hugo.ask("chat.new", key="falcon", title="Falcon")["c"]
        self.site.parley("hold", "add", chat).ok()
        hugo.send(chat, k="del", re=hugo.send(chat, "the evidence"))

    def exported(self, folder):
        self.site.parley("chat", "export", self.saved["chat"], folder).ok()
        return run("grep", "-rh", "", folder).stdout

    def check(self):
        chat = self.saved["chat"]
        self.assert_has(self.json("hold", "list")[0], c=chat, deleted=1)
        self.assertNotIn("the evidence", str(self.site.user("hugo").events(chat)))
        self.assertIn("the evidence", self.exported("held"))
        self.site.parley("chat", "delete", chat, "--yes").want("the chat is held", 1, "legal hold")
        self.site.parley("hold", "lift", chat, "--yes").ok()
        self.site.parley("hold", "add", chat).ok()
        self.assertNotIn("the evidence", self.exported("lifted"))


class LdapAccount(Feature):
    since = 0, 4

    def log_in(self):
        return post("login", {"login": "lena", "password": ldap.PASSWORD})["user"]

    def record(self):
        self.saved["user"] = self.log_in()

    def check(self):
        # The sync comes first, because a login could replace a lost link.
        Path("without-lena.ini").write_text(Path("chatd.ini").read_text() + "ldap-users = (uid=leo)\n")
        changes = self.json("ldap", "sync", "--dry-run", "--config", "without-lena.ini")["changes"]
        self.assert_has(changes[0], change="deactivate", name="Lena")
        self.assertEqual(self.log_in(), self.saved["user"])


class UserGroupsAndEmoji(Feature):
    since = 0, 4
    IMAGE = "UklGRhoAAABXRUJQVlA4TA0AAAAvAAAAEAcQERGIiP4HAA=="

    def record(self):
        ada = self.site.user("ada")
        ada.do("me.set", name="Ada")
        self.site.parley("user", "role", "u/ada", "admin").ok()
        ada.do("usergroup.set", handle="oncall", users=["ada"])
        ada.do("emoji.add", name="ship-it", data=self.IMAGE)

    def check(self):
        ada = self.site.user("ada")
        self.assert_has(ada.ask("usergroup.get", handle="oncall"), users=["ada"])
        self.assert_has(ada.ask("emoji.get", names=["ship-it"])["emoji"][0], data=self.IMAGE)
        ada.do("usergroup.set", handle="oncall", about="On duty", ver=1)
        ada.do("emoji.remove", name="ship-it")
        self.assertEqual(ada.ask("emoji.get", names=["ship-it"])["emoji"], [])


class BrowserKeys(Feature):
    """An end-to-end encrypted chat, and the profile of one member's browser."""
    since = 0, 3

    def browser(self, *words):
        links = [f"{FRONT}/#token={self.site.user(name).token}" for name in ("kim", "lou")]
        env = {name: value for name, value in os.environ.items() if name != "LD_PRELOAD"}  # On the real clock.
        return run("node", Path(__file__).with_name("browser_keys.mjs"), *words, *links, env=env).ok().stdout.strip()

    def record(self):
        self.saved["recovery key"] = self.browser("record", "")

    def check(self):
        self.browser("check", self.saved["recovery key"])
