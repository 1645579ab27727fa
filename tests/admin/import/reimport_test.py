"""`parley import` more than once: later archives, --dry-run, --replace, and the report."""
import csv
import http.server
import json
import os
import queue
import random
import signal
import subprocess
import threading
import time
import unittest
import zipfile
from concurrent.futures import ThreadPoolExecutor

from kit import BUILD, SEED, TESTED, WORK, User, command, direct, helper, main, parley, unpacked, until, zipped

THEN = 1500000000  # Seconds.
DAY = 86400
signal.signal(signal.SIGINT, signal.default_int_handler)  # In the background, children would ignore it.
REPORT = WORK / "report.csv"


def ts(second):
    return f"{THEN + second}.000100"


class Team:
    """A Slack workspace with one channel, and a direct chat of alice and bob."""

    def __init__(self, name):
        self.name = name

    def key(self, user):
        return f"U{self.name}{user}"

    def said(self, user, second, text, root=None, reactions=(), files=(), **more):
        return {"user": self.key(user), "ts": ts(second), "text": text, **more,
                **({} if root is None else {"thread_ts": ts(root)}),
                "files": [{"id": f"F{name.upper()}", "name": name} for name in files],
                "reactions": [{"name": emoji, "users": [self.key(by)]} for by, emoji in reactions]}

    def archive(self, messages, members=("alice", "bob"), files=(), private=(), file="a.zip"):
        return zipped(self.name + file, {
            "users.json": [{"id": self.key(user), "name": user, "profile": {
                "real_name": f"{user} {self.name}", "email": f"{user}@{self.name}.example"}} for user in members],
            "channels.json": [{"id": f"C{self.name}", "name": self.name, "members": list(map(self.key, members))}],
            "dms.json": [{"id": f"D{self.name}", "members": [self.key("alice"), self.key("bob")]}],
            f"{self.name}/2017-07-14.json": messages, f"D{self.name}/2017-07-14.json": list(private),
            **{f"__uploads/F{name.upper()}/{name}": name.encode() for name in files}})

    def first(self, *words, **how):
        """Import an archive, and return alice and the channel."""
        helper("import", self.archive(*words, **how))
        alice = self.user("alice")
        return alice, alice.chats()[self.name]["c"]

    def user(self, name):
        return User.named(f"{name}@{self.name}.example")


def imported(archive, *options, build=TESTED, code=0):
    """Read, imported, present and skipped by type. They add up, and the report lists all that is skipped."""
    output = parley("import", archive, "--json", "--report", REPORT, *options, build=build, code=code)
    result = json.loads(output.splitlines()[0])
    counts = {name: tuple(row.values()) for name, row in result["records"].items()}
    assert all(read == sum(rest) for read, *rest in counts.values()), counts
    listed = [row for row in report() if row["record"]]
    assert len(listed) == sum(row[3] for row in counts.values()) and all(row["file"] for row in listed), listed
    return counts


def rehearsed(archive, *options, code=0):
    """The same, after a dry run that must write nothing and have the same result."""
    def state():
        return [helper(*words) for words in (["chat", "list"], ["user", "list"], ["audit", "--action", "import"])]

    before = state()
    expected, rows = imported(archive, "--dry-run", *options, build=BUILD, code=code), report()
    assert state() == before
    counts = imported(archive, *options, code=code)
    assert (counts, report()) == (expected, rows), (counts, expected)
    return counts


def report():
    with open(REPORT, encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def texts(user, chat):
    return [event["b"]["text"] for event in user.events(chat) if event["k"] == "msg" and "b" in event]


class Later(unittest.TestCase):
    def test_an_encrypted_chat_is_skipped(self):
        team = Team("secret")
        alice, chat = team.first([team.said("alice", 10, "before")])
        for user in alice, team.user("bob"):
            user.do("keys.upload", device="A", device_keys={})
            user.do("keys.identity", if_ver=0, device="A",
                    identity={"master_key": {"keys": {"id": "M"}}, "self_signing_key": {}, "user_signing_key": {}},
                    dehydrated={"device_id": "B", "device_keys": {}, "device_data": {}})
        alice.do("chat.set", c=chat, settings={"history": "all"})  # It was open.
        alice.do("chat.encrypt", c=chat)
        imported(team.archive([team.said("alice", 10, "before"), team.said("carol", 20, "after")],
                              members=["alice", "bob", "carol"]))
        self.assertIn("end-to-end encrypted", REPORT.read_text())
        self.assertEqual((texts(alice, chat), alice.ask("chat.get", c=chat)["count"]), (["before"], 2))

    def test_a_deleted_group_stays_deleted(self):
        team = Team("deleted")
        alice, chat = team.first([team.said("alice", 10, "before")])
        helper("chat", "delete", "--yes", chat)
        imported(team.archive([team.said("alice", 10, "before"), team.said("carol", 20, "after")],
                              members=["alice", "bob", "carol"]), build=BUILD)
        self.assertIn("deleted here", REPORT.read_text())
        self.assertEqual(team.user("carol").ask("hist", c=chat)["code"], 404)

    def test_a_flag_that_version_0_3_cut_short_is_not_added_again(self):
        team = Team("flag")
        _, chat = team.first([team.said("alice", 10, "root")])
        team.user("bob").send(chat, k="react", re=1, b={"e": "\U0001f3f4", "on": True})
        again = team.archive([team.said("alice", 10, "root", reactions=[("bob", "flag-scotland")])])
        self.assertEqual(rehearsed(again)["reactions"], (1, 0, 1, 0))

    def test_a_repaired_archive_adds_only_what_is_missing(self):
        team = Team("repair")
        said = team.said
        alice, chat = team.first([
            said("alice", 10, "root", reactions=[("bob", "smile")]),
            said("bob", 30, "plan", files=["one", "two"]), said("bob", 40, "typo")], files=["one"])
        bob = team.user("bob")
        bob.send(chat, k="react", re=1, b={"e": "\U0001f604", "on": False})
        bob.send(chat, "written here")
        repaired = team.archive([
            said("alice", 10, "root", reactions=[("bob", "smile"), ("carol", "wave")], pinned_to=["C"]),
            said("carol", 20, f"missed <@{team.key('bob')}>"), said("bob", 30, "plan", files=["one", "two"]),
            said("bob", 40, "fixed", edited={"ts": ts(41)}), said("carol", 50, "reply", root=10)],
            members=["alice", "bob", "carol"], files=["one", "two"])
        counts = rehearsed(repaired)
        self.assertEqual([counts[name] for name in ("messages", "reactions", "pins", "files")],
                         [(5, 2, 3, 0), (2, 1, 1, 0), (1, 1, 0, 0), (2, 1, 1, 0)])
        root, plan, typo, _, missed, file = [e for e in alice.events(chat, fold=True) if e["k"] == "msg"]
        self.assertEqual((root["r"], root["pin"], root["t"][0]), ([["\U0001f44b", 1, False]], True, 1))
        self.assertEqual((typo["e"]["b"]["text"], missed["at"]), ("fixed", (THEN + 20) * 1000))
        self.assertEqual((file["re"], file["at"]), (plan["s"], plan["at"]))
        self.assertEqual(file["b"]["quote"], {"s": plan["s"], "ts": plan["at"]})
        self.assertEqual(alice.download(chat, file["media"][0]["id"]), b"two")
        # Bob had read everything. Alice has not read his message, and that must not change.
        self.assertEqual((bob.chats()["repair"]["unread"], bob.chats()["repair"]["ment"]), (0, 0))
        self.assertGreater(alice.chats()["repair"]["unread"], 0)
        self.assertEqual(team.user("carol").chats()["repair"]["unread"], 0)

        before = alice.events(chat)
        self.assertEqual({row[1] for row in imported(repaired, build=BUILD).values()}, {0})
        self.assertEqual(alice.events(chat), before)
        # An export of a date range lacks the root.
        imported(team.archive([said("bob", 60, "late reply", root=10)]), build=BUILD)
        self.assertEqual(alice.events(chat)[-1]["th"], 1)

    def test_a_reply_that_was_also_sent_to_the_channel_is_one_message(self) -> None:
        team = Team("both")
        archive = [team.said("alice", 10, "root"), team.said("bob", 20, "reply", 10, subtype="thread_broadcast")]
        alice, chat = team.first(archive)
        self.assertEqual(imported(team.archive(archive), build=BUILD)["messages"], (2, 0, 2, 0))
        _, reply = alice.events(chat)
        self.assertEqual((reply["th"], reply["broadcast"], alice.chats()["both"]["unread"]), (1, True, 0))
        self.assertEqual([event["s"] for event in alice.events(chat, fold=True)], [1, 2])

    def test_a_reply_that_version_0_5_stored_twice_is_edited_in_both_places(self) -> None:
        team = Team("copy")
        root, reply = team.said("alice", 10, "root"), team.said("bob", 20, "before", 10, [("alice", "wave")])
        alice, chat = team.first([root, reply, team.said("bob", 20, "before", ts=ts(20) + "1")])
        reply.update(text="after", subtype="thread_broadcast", edited={"ts": ts(21)})
        later = team.archive([root, reply])
        for _ in range(2):
            counts = imported(later)
            self.assertEqual((counts["messages"], counts["reactions"]), ((2, 0, 2, 0), (1, 0, 1, 0)))
            self.assertNotIn("lacks", REPORT.read_text())
        self.assertEqual([(e["re"], e["b"]["text"]) for e in alice.events(chat) if e["k"] == "edit"],
                         [(2, "after"), (4, "after")])

    def test_nothing_that_was_removed_comes_back(self):
        team = Team("gone")
        said, members = team.said, ["alice", "bob", "carol", "dave"]
        old = [said("alice", 10, "stays"), said("alice", 20, "deleted", files=["one"]), said("dave", 30, "erased"),
               said("bob", 40, "stays too"), said("alice", 50, "deleted last")]
        alice, chat = team.first(old, members=members)
        late = [said("alice", 5, "late and deleted"), said("alice", 6, "late")]
        imported(team.archive(old + late, members=members), build=BUILD)
        for seq in 2, 5, 6:
            alice.send(chat, k="del", re=seq)
        team.user("carol").do("chat.leave", c=chat)
        helper("user", "erase", "--yes", "dave@gone.example")
        old[1]["reactions"] = [{"name": "wave", "users": [team.key("bob")]}]
        new = [said("alice", 4, "earlier"), said("bob", 25, "between"), said("alice", 60, "later"),
               said("dave", 70, "new but erased")]
        counts = rehearsed(team.archive(old + late + new, members=members, files=["one"]))
        self.assertEqual(texts(alice, chat), ["stays", "stays too", "late", "earlier", "between", "later"])
        self.assertEqual([counts[name][3] for name in ("users", "messages", "reactions", "files")], [1, 5, 1, 1])
        self.assertEqual(len(alice.ask("chat.members", c=chat)["members"]), 2)
        self.assertNotIn("dave gone", helper("user", "list"))

    def test_a_late_file_does_not_stand_in_for_its_deleted_message(self):
        team = Team("stand")
        said = team.said
        old = [said("alice", 10, "root"), said("alice", 20, "secret", files=["one", "two"]),
               said("alice", 30, "secret", root=10, files=["three", "four"]), said("bob", 40, "last")]
        alice, chat = team.first(old)
        helper("import", team.archive(old, files=["one", "three"]))
        for seq in 2, 3:
            alice.send(chat, k="del", re=seq)
        before = alice.events(chat)
        for message in old[1:3]:
            message["edited"] = {"ts": ts(50)}
        helper("import", team.archive(old, files=["one", "two", "three", "four"]))
        self.assertEqual(alice.events(chat), before)

    def test_a_user_keeps_their_account_if_the_address_changes_or_is_hidden(self):
        team = Team("moved")
        private = [team.said("bob", 10, "deleted"), team.said("bob", 20, "stays")]
        helper("import", team.archive([], private=private))
        alice, bob = team.user("alice"), team.user("bob")
        bob.send(direct(alice, bob), k="del", re=1)

        def added(channel="Cmoved", options=(), **user):
            later = zipped("moved.zip", {
                "users.json": [{"id": team.key("alice"), "name": "alice", "profile": {"email": "alice@moved.example"}},
                               {"id": team.key("bob"), **user}],
                "channels.json": [{"id": channel, "name": "moved"}],
                "dms.json": [{"id": "Dmoved", "members": [team.key("alice"), team.key("bob")]}],
                "Dmoved/2017-07-14.json": private})
            counts = imported(later, "--dry-run", *options, build=BUILD)
            return counts["users"][1], counts["messages"][1]

        self.assertEqual(added(name="bob", profile={"email": "new@moved.example"}), (0, 0))
        self.assertEqual(added(name="deactivateduser", deleted=True), (0, 0))
        # Programs that convert other exports to Slack's format give different people the same id.
        carol = {"name": "carol", "profile": {"email": "carol@moved.example"}}
        self.assertRaisesRegex(AssertionError, "--changed-address", added, **carol)
        self.assertEqual(added(options=["--changed-address", "create"], **carol)[0], 1)
        self.assertEqual(added("Cother", name="bob", profile={"email": "bob@other.example"})[0], 1)
        helper("user", "erase", "--yes", bob.id)
        self.assertEqual(added(name="deactivateduser", deleted=True), (0, 0))

    def test_a_guessed_owner_does_not_join_a_group_that_has_one(self):
        team = Team("guess")
        for members in [team.key("alice")], []:
            counts = imported(zipped("guess.zip", {
                "users.json": [{"id": team.key(name)} for name in ("alice", "bob")],
                "groups.json": [{"id": "Gguess", "name": "guess", "creator": team.key("bob"), "members": members}]}),
                build=BUILD)
        self.assertEqual(counts["members"], (1, 0, 0, 1))

    def test_expired_messages_stay_away_and_late_ones_expire(self):
        team = Team("aged")
        now = int(time.time()) - THEN
        messages = [team.said("alice", 10, "expired"), team.said("alice", now - 20 * DAY, "kept"),
                    team.said("alice", now + 900 * DAY, "from the future")]
        alice, chat = team.first(messages[:2])
        helper("retention", chat, "--yes", "--days", 30)
        until(lambda: "records 2 to" in helper("retention", chat))
        archive = team.archive([*messages, team.said("bob", now - 19 * DAY, "late")])
        self.assertEqual(imported(archive)["messages"], (4, 2, 1, 1))
        helper("retention", chat, "--yes", "--days", 10)
        until(lambda: "records 4 to 4" in helper("retention", chat))
        self.assertEqual(imported(archive, build=BUILD)["messages"], (4, 0, 1, 3))

    def test_a_message_that_is_too_old_for_the_policy_is_not_appended(self):
        team = Team("policy")
        recent = team.said("alice", int(time.time()) - THEN - DAY, "recent")
        _, chat = team.first([recent])
        helper("retention", chat, "--yes", "--days", 30)
        archive = team.archive([team.said("alice", 10, "old"), recent])
        self.assertEqual(imported(archive)["messages"], (2, 0, 1, 1))
        helper("hold", "add", chat)
        self.assertEqual(imported(archive)["messages"], (2, 1, 1, 0))

    def test_replace_starts_over_unless_somebody_has_written(self):
        team = Team("again")
        alice, old = team.first([team.said("alice", 10, "garbled")], private=[team.said("bob", 10, "garbled")])
        bob = team.user("bob")
        good = team.archive([team.said("alice", 10, "good")], private=[team.said("bob", 10, "good")])
        self.assertEqual(rehearsed(good, "--replace", "again")["messages"], (2, 1, 1, 0))
        new = alice.chats()["again"]["c"]
        self.assertEqual((texts(alice, new), alice.ask("hist", c=old)["code"]), (["good"], 404))
        self.assertNotIn("garbled", helper("chat", "tail", old))
        self.assertIn(old, helper("chat", "list", "replaced"))
        self.assertNotIn(old, json.dumps(alice.ask("chat.find", q="again")))
        self.assertEqual(imported(good, "--replace", old, build=BUILD)["messages"], (2, 0, 2, 0))

        self.assertEqual(rehearsed(good, "--replace", direct(alice, bob))["messages"], (2, 1, 1, 0))
        self.assertEqual([e["b"]["text"] for e in alice.ask("hist", c=direct(alice, bob))["ev"]], ["good"])
        bob.send(new, "written here")
        self.assertIn("event 2 is a `msg`", parley("import", good, "--replace", new, code=1))
        self.assertEqual(texts(alice, new), ["good", "written here"])
        self.assertIn("no chat of the archive", helper("import", good, "--replace", "other", code=2))

    def test_old_messages_fire_no_webhook(self):
        team = Team("hook")
        alice, chat = team.first([team.said("alice", 10, "first")])
        posted = queue.Queue()

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                posted.put(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["data"])
                self.send_response_only(204)
                self.end_headers()

        server = http.server.HTTPServer(("127.0.0.1", 0), Receiver)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        helper("webhook", "add", "out", "--chat", chat, "--to", f"http://127.0.0.1:{server.server_port}/")
        helper("import", team.archive([team.said("alice", 20, "old", reactions=[("bob", "wave")])]))
        alice.send(chat, "new")
        self.assertEqual(posted.get(timeout=120)["b"], {"text": "new"})


class Archives(unittest.TestCase):
    def test_damage_is_reported_with_its_place_and_stops_nothing(self):
        team = Team("odd")
        hostile = team.said("alice", 3, "x")
        hostile["files"] = [{"id": "F1", "name": "=1+1;@a\x1b[2J\n"}, {"id": "F2", "name": "bad"}]
        day = [team.said("alice", 1, "good"), {"text": "no time"}, team.said("alice", 1, "good"),
               team.said("alice", 2, ""), hostile]
        archive = team.archive(("[\n" + ",\n".join(map(json.dumps, day)) + "]").encode())
        with zipfile.ZipFile(archive, "a") as more:
            more.writestr("odd/2017-07-13.json", json.dumps([team.said("bob", 0, "its bytes")]))
            more.writestr("odd/2017-07-15 (1).json", "[]")
            more.writestr("F2-bad", "its bytes")
        archive.write_bytes(archive.read_bytes().replace(b"its bytes", b"bad bytes"))
        counts = rehearsed(archive, code=1)
        self.assertEqual((counts["messages"], counts["files"]), ((5, 2, 0, 3), (2, 0, 0, 2)))
        places = [(row["record"], row["file"][4:14], row["line"]) for row in report() if row["file"][:4] == "odd/"]
        self.assertEqual(places, [("other", "2017-07-13", ""), *(("message", "2017-07-14", n) for n in "345"),
                                  ("other", "2017-07-15", ""),
                                  ("file", "2017-07-14", "6"), ("file", "2017-07-14", "6")])
        self.assertIn("'=1+1;'@a\\u001b[2J", [row["detail"] for row in report()])
        self.assertIn("overwrite the archive", helper("import", archive, "--report", archive, code=2))

    def test_a_truncated_file_fails_the_import_but_an_odd_record_does_not(self):
        team = Team("short")
        day = [team.said("alice", 1, "read"), team.said("alice", 2, "lost"), None, {"text": "no time"}]
        archive = team.archive(json.dumps(day).encode()[:150])
        self.assertIn("would import from Slack: 1 chat, 1 message", helper("import", archive, "--dry-run", code=1))
        self.assertRegex(helper("import", archive, code=1), "(?s)1 message.*truncated.*The rest was imported")
        self.assertIn("the archive is damaged", helper("import", archive, "--replace", "short", code=1))
        with zipfile.ZipFile(team.archive(day), "a") as more:
            more.writestr("canvases.json", "[{")
        self.assertEqual(imported(archive, build=BUILD)["messages"], (3, 1, 1, 1))

    def test_ctrl_c_says_how_to_resume(self):
        os.mkfifo(WORK / "stuck")  # The import waits for a reader of its report.
        words = command("import", Team("stop").archive([]), "--report", WORK / "stuck", build=BUILD)
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            process.stdout.readline()
            process.send_signal(signal.SIGINT)
            self.assertIn("again to resume", process.stderr.read())
        self.assertEqual(process.returncode, -signal.SIGINT)

    def test_folder_names_are_read_in_the_given_encoding(self):
        team = Team("pages")
        # In cp932, one byte of this name is a backslash.
        for encoding, name in ("cp932", "\u30bd\u30d5\u30c8"), ("cp866", "\u043e\u0431\u0449\u0438\u0439"):
            raw = name.encode(encoding)
            stand_in = "X" * len(raw)
            archive = zipped("pages.dat", {
                "notes.jsonl": {}, "a/b/users.json": [], "a/b/channels.json": [
                    {"id": f"Cpages{one}", "name": one, "members": [team.key("alice")]} for one in (name, "caf\u00e9")],
                **{f"a/b/{one}/2017-07-14.json": [team.said("alice", 1, "hi")] for one in (stand_in, "caf\u00e9")}})
            archive.write_bytes(archive.read_bytes().replace(f"/{stand_in}/".encode(), b"/" + raw + b"/"))
            self.assertRegex(parley("import", archive, code=1), "2017-07-14.json.* is not in UTF-8.*--encoding")
            self.assertIn("--encoding", parley("import", archive, "--dry-run", "--encoding", "koi8-r", code=1))
            self.assertEqual(imported(archive, "--dry-run", "--encoding", encoding)["messages"], (2, 2, 0, 0))

    def test_the_format_is_recognized_by_content(self):
        def server(user, *others, at=THEN):
            rows = [("channel", {"team": "t", "name": "town", "display_name": "Town", "type": "P"}),
                    *(("user", {"username": name, "teams": [{"name": "t", "channels": [{"name": "town"}]}]})
                      for name in (user, *others)),
                    ("post", {"team": "t", "channel": "town", "user": user, "message": user, "create_at": at})]
            lines = [{"version": 1, "type": "version"}, *({"type": kind, kind: row} for kind, row in rows)]
            return "\n".join(map(json.dumps, lines)).encode()

        folder = unpacked("content", {"x/dump.txt": server("alice"), "x/other.json": {}, "x/data/users.json": [],
                                      "x/data/channels.json": [], "x/data/old.jsonl": server("carol")})
        self.assertEqual(imported(folder)["messages"], (1, 1, 0, 0))
        # Another server's channel of the same name is not merged into this one.
        for other in server("bob"), server("alice", "bob", at=THEN + 1):
            self.assertIn("already exist", helper("import", zipped("other", {"dump": other}), code=1))
        helper("import", zipped("later", {"dump": b"[" + server("alice", "bob").replace(b"\n", b",") + b"]"}))
        for files, why in [({"a/import.jsonl": server("a"), "b/import.jsonl": server("b")}, "several exports"),
                           ({"export.zip": b"\x1f\x8b"}, "gzip"), ({"export": b"PK\3\4"}, "zip file inside")]:
            self.assertIn(why, helper("import", zipped("unsupported.zip", files), code=1))


class RacesAndInterruptions(unittest.TestCase):
    COUNT = 6000

    def setUp(self):
        self.random = random.Random(SEED)

    def messages(self, team, step=1):
        """The first 10 are the roots of threads."""
        return [team.said(("alice", "bob")[i % 3 % 2], i, str(i), root=i % 10 if i % 7 == 0 else None,
                          reactions=[("bob", "wave")] * (i % 5 == 0), files=["one"] * (i % 1000 == 0))
                for i in range(self.COUNT) if i < 10 or i % step == 0]

    def check(self, user, chat):
        events = [event for event in user.events(chat) if "at" in event]
        numbers = {e["s"]: int(e["b"]["text"].split()[0]) for e in events if e["k"] == "msg" and "re" not in e}
        self.assertEqual(sorted(numbers.values()), list(range(self.COUNT)))
        self.assertEqual(sorted((numbers[e["s"]], numbers[e["th"]]) for e in events if "th" in e),
                         [(i, i % 10) for i in range(14, self.COUNT, 7)])
        self.assertEqual(sorted(numbers[e["re"]] for e in events if e["k"] == "react"), list(range(0, self.COUNT, 5)))
        self.assertEqual(sum("media" in event for event in events), self.COUNT // 1000)

    def interrupt(self, *words):
        """Stop the import at ever later moments, until it finishes."""
        for attempt in range(1, 1000):
            with subprocess.Popen(command("import", *words, build=BUILD), stdout=subprocess.DEVNULL,
                                  stderr=subprocess.PIPE, text=True) as process:
                try:
                    self.assertEqual(process.wait(self.random.uniform(0, 0.03 * attempt)), 0, process.stderr.read())
                    return
                except subprocess.TimeoutExpired:
                    process.send_signal(self.random.choice([signal.SIGINT, signal.SIGKILL]))

    def test_a_matched_account_that_was_erased_is_not_created_again(self):
        team = Team("matched")
        carol = User.joined("Carol Here", "carol@matched.example")
        future = int(time.time()) - THEN + 900 * DAY
        archive = team.archive([team.said("carol", 10, "erased"), team.said("bob", 20, "stays"),
                                team.said("carol", 30, "erased too"), team.said("bob", future, "future")],
                               members=["alice", "bob", "carol"])
        helper("import", archive, "--unconfirmed")
        helper("user", "erase", "--yes", carol.id)
        counts = imported(archive)
        self.assertEqual((counts["messages"], counts["users"][1], counts["members"][1]), ((4, 0, 2, 2), 0, 0))

    def test_imports_and_users_write_at_once(self):
        team = Team("race")
        archives = [team.archive(self.messages(team, step), files=["one"] * (step == 1), file=f"{step}.zip")
                    for step in (1, 2, 3, 4)]
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda archive: helper("import", archive), archives[2:]))
            alice, stop = team.user("alice"), threading.Event()
            chat = alice.chats()["race"]["c"]

            def write():
                while not stop.wait(0.01):
                    alice.send(chat, "written here")

            writer = pool.submit(write)
            try:
                list(pool.map(lambda archive: parley("import", archive), [archives[0], archives[1], archives[0]]))
            finally:
                stop.set()
            writer.result()
        self.check(alice, chat)
        self.assertEqual(texts(alice, chat).count("written here"), alice.sent)

    def test_every_step_resumes(self):
        team = Team("resume")
        self.interrupt(team.archive(self.messages(team, 2)))
        whole = team.archive(self.messages(team), files=["one"], members=["alice", "bob", "carol"])
        self.interrupt(whole)
        carol = team.user("carol")
        old = until(lambda: carol.chats().get("resume"))["c"]
        self.check(carol, old)
        self.assertEqual(team.user("bob").chats()["resume"]["unread"], 0)
        self.interrupt(whole, "--replace", old)
        self.assertNotEqual(carol.chats()["resume"]["c"], old)
        self.check(carol, carol.chats()["resume"]["c"])
        self.assertNotIn("msg", helper("chat", "tail", old, "--json"))


main(on_dev=True)
