"""Text that was removed is nowhere to be found a day later: on disks, in the search index or in responses.

Each free-text field of each operation gets its own marker. openapi.json lists the fields, so a new one fails this test
until it gets a marker or a reason to have none. Users first remove what they can, and then the author is erased.
libfaketime moves the cluster's wall clock."""
import base64
import json
import re
import unittest
from typing import Any

from kit import DATA, FRONT, TOP, WORK, User, WebSocket, cli, helper, main, request, resume_dev, stop_dev, until
from traces import faked_clock, hours_later, index_rows, let_half_a_day_pass, write_runs

FAR = 4 * 10**12
SWEEP_HOURS = 13 * 24
IMAGE = base64.b64decode("UklGRhoAAABXRUJQVlA4TA0AAAAvAAAAEAcQERGIiP4HAA==")
PUSH_KEYS = {"auth": "BTBZMqHH6r4Tts7J_aSIgg",
             "p256dh": "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"}

# Patterns of OPERATION:FIELD.
UNMARKED = {
    "ids and positions": r".*:(must|pos|what|c|u|user|users|dev|device|id|from|next|iv|ment|master_key|session)"
                         r"|send:fwd|note:to|keys.claim:devices|org.set:channels|mention.mark:.*|hist.batch:pages"
                         r"|usergroup.set:add|invite.new:channels|integrations:owners",
    "a fixed syntax": r".*:(tz|sha256)|push.set:quiet(_days)?|push.add:keys|chat.mine:mute|admin.set:value"
                      r"|find:has|activity:kinds|hello:v|timer\.\w+:repeat",
    "names something that exists": r"usergroup.(get|members|delete|link|unlink):handle|emoji.(get|remove):names?"
                                   r"|command:name|action:(action|value|state)|chat.direct:to",
    "belongs to an application, and not to a user": r"stream\..*",
    "needs a browser session; traces_test covers logins": r"me.pass.*|.*:old|user.login:login",
    "needs another server": r"push.add:token|usergroup.set:(ldap|oidc)",
    "needs a bot that takes clicks": r"action(.take)?:key",
    "must be a valid signature": r".*:tok|action:ticket|keys.sign:signed|keys.(secret|identity):proof",
}
NEVER_STORED = r".*:(key|q)|note:b|audit:action|bot.bind:name|link.get:url|(command|push.test):text"
UNTIL_ERASURE = r"push.add:.*|keys\..*|hello:ua"  # The test does not remove these.
UNTIL_SWEEP = r"me.set:.*|me.prefs:.*"
NOT_ERASED = {
    "the audit log has it": r"(hook.new|bot.add|emoji.add|org.set):name|(webhook|command).add:(name|url)"
                            r"|usergroup.set:handle|chat.set:title|org.set:(meeting_link|domains)",
}
NOT_EXPORTED = r"keys\.(?!upload:name).*|push.add:endpoint"  # Keys and ciphertext.


def matching(fields: set[str], *patterns: str) -> set[str]:
    return {field for field in fields if re.fullmatch("|".join(patterns), field)}


def request_schemas() -> dict[str, Any]:
    schemas = json.loads((TOP / "chatd/openapi.json").read_text())["components"]["schemas"]
    return {name.removesuffix(".request"): schema for name, schema in schemas.items() if name.endswith(".request")}


class Markers(unittest.TestCase):
    maxDiff = None

    def mark(self, op: str, field: str) -> str:
        return self.markers.setdefault(f"{op}:{field}", f"zqmark{len(self.markers):03}x")

    def ask(self, op: str, **fields: Any) -> Any:
        """Send a request as Zoe. Each * becomes its field's marker, and an image gets the marker appended."""
        for name, value in fields.items():
            if value is IMAGE:
                fields[name] = base64.b64encode(IMAGE + self.mark(op, name).encode()).decode()
            elif "*" in json.dumps(value):
                fields[name] = json.loads(json.dumps(value).replace("*", self.mark(op, name)))
        answer = self.zoe.ask(op, **fields)
        self.assertNotIn("msg", answer, op)
        return answer

    def later(self, op: str, **fields: Any) -> None:
        self.removals.append((op, fields))

    def write_messages(self) -> None:
        ask, chat = self.ask, self.chat
        file = ask("file.new", c=chat, size=0, name="*", mime="text/*")["id"]
        seq = ask("send", c=chat, key="*", k="msg", b={"text": "*"}, media=[{"id": file, "alt": "*"}])["s"]
        for kind in "edit", "react", "pin":
            ask("send", c=chat, key=kind, k=kind, re=seq, b={"e" if kind == "react" else "text": "*"})
        self.message = seq
        ask("saved.set", c=chat, s=seq, saved=True)
        self.later("draft.set", c=chat, key="gone", ver=ask("draft.set", c=chat, key="*", text="*")["ver"])
        ask("report", c=chat, s=seq, why="*")
        ask("note", c=chat, k="typing", b={"text": "*"})
        ask("timer.send", id="a", at=FAR, c=chat, b={"text": "*"}, notice="*")
        ask("timer.send", id="b", at=FAR, c=chat, b={})
        ask("timer.set", id="b", b={"text": "*"})
        ask("timer.remind", id="c", at=FAR, text="*")
        ask("timer.remind", id="d", at=FAR, text="tea")
        ask("timer.set", id="d", text="*")
        self.later("timer.cancel", id="b")
        self.later("timer.cancel", id="c")
        self.later("timer.set", id="d", text="stays")
        for op in "find", "chat.find", "user.find", "admin.users":
            ask(op, q="*")
        ask("integrations", kind="bot", q="*")
        ask("audit", action="*")

    def write_channels(self) -> None:
        about = {"title": "*", "topic": "*", "settings": {"join": "open", "custom": "*"}}
        first, second = self.ask("chat.new", key="*", **about)["c"], self.ask("chat.new", key="second")["c"]
        self.ask("chat.set", c=second, **about)
        self.later("chat.set", c=first, settings={})  # The audit log records the title of an open channel.
        self.later("chat.delete", c=first)
        self.later("chat.delete", c=second)
        self.deleted = self.ask("chat.new", key="third", users=["alice"])["c"]
        self.alice.send(self.deleted, "comes back")
        self.later("chat.delete", c=self.deleted)

    def write_account(self) -> None:
        self.ask("me.set", name="*", title="*", status="*", avatar="https://photos.invalid/*")
        self.later("me.set", name="Zoe", title="", status="", avatar="")
        self.ask("me.photo", data=IMAGE)
        self.later("me.photo")
        self.ask("me.prefs", keywords=["*"], sections=[{"id": 1, "name": "*"}])
        self.later("me.prefs", keywords=[], sections=[])
        with WebSocket(self.zoe, ua=self.mark("hello", "ua")) as device:
            device.do("push.set", rule="nothing")
            device.do("push.add", endpoint=f"{FRONT}/{self.mark('push.add', 'endpoint')}", keys=PUSH_KEYS,
                      site=f"https://{self.mark('push.add', 'site')}.invalid")

    def write_keys(self) -> None:
        ask, key = self.ask, {"key": "*"}
        ask("keys.upload", device="A", counter=1, name="*", device_keys=key, one_time_keys={"k:1": key},
            fallback_keys={"k:2": key})
        self.alice.do("keys.upload", device="A", counter=1, device_keys={})
        for do, value in (self.alice.do, "x"), (ask, "*"):
            do("keys.identity", if_ver=0, device="A", secrets={"recovery": value},
               identity={"master_key": {"keys": {"ed25519:M": "M"}}, "self_signing_key": {"key": value},
                         "user_signing_key": {}},
               dehydrated={"device_id": "B", "device_keys": {}, "device_data": {"key": value}})
        ask("keys.upload", device="C", device_keys={}, device_data=key)
        ask("keys.secret", name="*", secret="*", master_key="M")
        ask("keys.claim", key="*", devices={"alice": ["A"]})
        ask("keys.send", key="*", device="A", counter=2, type="*", messages={"alice": {"A": key}})
        ask("keys.backup", master_key="M",
            keys=[{"c": self.chat, "session": "s", "first_message_index": 0, "session_data": key}])
        chat = ask("chat.new", key="encrypted")["c"]
        ask("chat.encrypt", c=chat)
        ask("chat.add", c=chat, users=["alice"], proofs={"alice": "*"})
        seq = self.alice.send(chat, b={}, roster=ask("chat.members", c=chat)["roster"])
        ask("report", c=chat, s=seq, text="*")
        self.later("chat.delete", c=chat)

    def write_organization(self) -> None:
        ask, chat = self.ask, self.ask("chat.new", key="bots")["c"]
        owned = ask("bot.add", name="*")
        ask("bot.bind", user=owned["u"], name="*", c=chat)
        for bot in (owned, ask("hook.new", c=chat, name="*"),
                    ask("command.add", c=chat, name="*", url=f"{FRONT}/*", help="*"),
                    ask("webhook.add", c=chat, name="*", url=f"{FRONT}/*")):
            self.later("bot.remove", user=bot["u"])
        # The front-end itself gets these two requests, and refuses them.
        command = {"c": chat, "name": self.mark("command.add", "name"), "text": self.mark("command", "text")}
        for op, fields in ("command", command), ("link.get", {"url": f"{FRONT}/{self.mark('link.get', 'url')}"}):
            request(f"/v1/{op}", json.dumps(fields).encode(), {"Content-Type": "application/json", **self.zoe.auth})
        ask("push.test", text="*")
        ask("usergroup.set", handle="*", about="*", users=["alice"])
        self.later("usergroup.delete", handle=self.mark("usergroup.set", "handle"))
        ask("emoji.add", name="*", data=IMAGE)
        self.later("emoji.remove", name=self.mark("emoji.add", "name"))
        ask("org.set", name="*", logo=IMAGE, domains="*.test", meeting_link="https://localhost/*/{room}")
        self.later("org.set", name="", logo="", domains="", meeting_link="")
        ask("invite.new", note="*")
        self.later("invite.end", id=next(one["id"] for one in ask("invites")["invites"] if one.get("note")))

    def remove_messages(self) -> None:
        self.ask("send", c=self.chat, key="del", k="del", re=self.message)
        self.ask("timer.set", id="a", at=0)
        (posted,) = until(lambda: [event for event in self.zoe.events(self.chat) if event.get("scheduled")])
        self.zoe.send(self.chat, k="del", re=posted["s"])
        for report in self.ask("reports")["reports"]:
            self.ask("report.close", id=report["id"])
        until(lambda: len(self.ask("timers")["timers"]) == 3 and not index_rows("message WHERE text LIKE '%zqmark%'"))

    def fields_in(self, text: Any) -> set[str]:
        return {field for field, marker in self.markers.items() if marker in str(text)}

    def in_responses(self, user: User) -> set[str]:
        plain = ("inbox activity threads saved drafts timers reports invites usergroups emoji.list org.get me.get "
                 "me.prefs")
        answers = [user.ask(op) for op in (*plain.split(), "me.files", "admin.users")]
        answers += [user.ask(op, q="zqmark") for op in ("find", "chat.find")]
        answers += [user.ask(op, c=self.chat) for op in ("hist", "pins", "chat.get", "chat.members")]
        answers += [user.ask("hist", c=self.chat, fold=True), user.ask("user.get", user="zoe")]
        self.assertEqual([answer for answer in answers if "code" in answer], [])
        return self.fields_in(answers)

    def on_disks(self) -> set[str]:
        """Search the stopped cluster's folder, which includes the index and the daemons' logs."""
        markers = list(self.markers.values())
        return self.fields_in([cli("log", "search", DATA, *half, "--json").json["found"]
                               for half in (markers[::2], markers[1::2])])

    def restart(self, hours: int) -> None:
        stop_dev()
        hours_later(hours)
        resume_dev(env=faked_clock()).ok()
        self.zoe, self.alice = (User(name, helper("token", name, env=faked_clock()).strip())
                                for name in ("zoe", "alice"))

    def test_every_text_is_gone_after_its_removal_or_the_erasure_of_its_author(self) -> None:
        self.markers: dict[str, str] = {}
        self.removals: list[tuple[str, dict[str, Any]]] = []
        self.restart(0)
        for user in "zoe", "alice":
            helper("user", "role", f"u/{user}", "admin")
        self.chat = self.ask("chat.new", key="ours", users=["alice"])["c"]
        for write in (self.write_messages, self.write_channels, self.write_keys, self.write_organization,
                      self.write_account):
            write()
        fields = {f"{op}:{name}" for op, schema in request_schemas().items()
                  for name, field in schema.get("properties", {}).items()
                  if field.get("type") not in ("integer", "boolean") and "enum" not in field}
        marked = set(self.markers)
        self.assertEqual(fields - marked - matching(fields, *UNMARKED.values()), set(), "these need a marker")
        stored, lasting = marked - matching(marked, NEVER_STORED), matching(marked, *NOT_ERASED.values())
        swept = matching(stored, UNTIL_SWEEP)
        personal = matching(stored, UNTIL_ERASURE) | swept

        helper("user", "export", "u/zoe", WORK / "zoe")
        exported = self.fields_in([path.read_bytes() for path in WORK.glob("zoe/**/*.*")])
        secret = matching(marked, NOT_EXPORTED)
        own = personal | matching(stored, r"(send|draft|timer|me|invite).*|report:why")
        self.assertEqual((own - secret - exported, secret & exported), (set(), set()))
        until(lambda: index_rows("message WHERE text LIKE '%zqmark%'"))
        helper("backup", WORK / "backups")
        write_runs(2)
        stop_dev()
        self.assertEqual(self.on_disks(), stored)

        resume_dev(env=faked_clock()).ok()
        # Erasing a message rewrites whole files, which would take other old values along by chance.
        self.remove_messages()
        self.restart(2)
        let_half_a_day_pass(15)
        for op, arguments in self.removals:
            self.ask(op, **arguments)
            if op == "chat.delete":  # This stands for the end of its week to undo.
                helper("chat", "delete", "--now", "--yes", arguments["c"], env=faked_clock())
        self.assertEqual(self.in_responses(self.zoe) | self.in_responses(self.alice), set())
        self.restart(17)
        until(lambda: "purged removed" in (DATA / "chatd-1.log").read_text().rpartition("chatd serving")[2])
        self.restart(17)
        let_half_a_day_pass(30)
        self.assertEqual([timer["text"] for timer in self.ask("timers")["timers"]], ["stays"])
        stop_dev()
        self.assertEqual(self.on_disks() - personal - lasting, set())

        # The directory of people is purged at most once a day.
        resume_dev(env=faked_clock()).ok()
        self.restart(42)
        until(lambda: "purged removed" in (DATA / "chatd-1.log").read_text().rpartition("chatd serving")[2])
        self.restart(42)
        stop_dev()

        def is_swept() -> bool:
            resume_dev(env=faked_clock()).ok()
            let_half_a_day_pass(30 + SWEEP_HOURS)
            stop_dev()
            return not self.on_disks() & swept

        until(is_swept, "former names and preferences are gone")

        self.restart(30 + SWEEP_HOURS)
        # The purge has kept what a deleted channel needs in order to be restored.
        copy = json.loads(helper("chat", "restore", WORK / "backups", self.deleted, "--json", env=faked_clock()))
        self.assertIn("comes back", str(self.alice.events(copy["c"])))
        self.ask("invite.new", note="*")
        helper("user", "erase", "--yes", "u/zoe", env=faked_clock())
        self.assertEqual(self.in_responses(self.alice), set())
        self.restart(30 + SWEEP_HOURS)
        let_half_a_day_pass(43 + SWEEP_HOURS)
        stop_dev()
        self.assertEqual(self.on_disks() - lasting, set())


main(on_dev=True)
