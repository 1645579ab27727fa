"""`parley import`: archives as Slack and Mattermost write them, read back as their people would."""
import base64
import json
import random
import struct
import subprocess
import time
import unittest
import zipfile
from pathlib import Path
from typing import Any
from unittest import mock

from kit import (BUILD, TESTED, WORK, User, as_bytes, cli, command, direct, helper, main, parley, post, request,
                 unpacked, until, zipped)
from slack_mock import EMOJI_LIST, TOKEN, SlackMock

THEN = 1500000000  # Seconds.
PICTURE = random.Random(1).randbytes(1200000)  # More than an upload has under way.
LONG_NAME = "\u044f" * 130 + ".png"  # 264 bytes.


def slack(team, **files):
    """An archive of alice, bob and carol, who is deactivated; team makes them other people."""
    users = [{"id": f"U{team}{name[0]}", "name": name, "deleted": name == "carol",
              "profile": {"real_name": f"{name} {team}", "email": f"{name}@{team}.example"}}
             for name in ("alice", "bob", "carol")]
    return {"users.json": users, "channels.json": [], **{f"{k}.json": v for k, v in files.items()}}


def said(user, second, text, **more):
    return {"type": "message", "user": user, "ts": f"{THEN + second}.250100", "text": text, **more}


def texts(events):
    return [event["b"]["text"] for event in events if event["k"] == "msg"]


def people_count():
    return len(helper("user", "list").splitlines())


class Slack(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        root = f"{THEN + 1}.250100"
        files = slack(
            "one",
            channels=[{"id": "C1", "name": "caf\u00e9", "creator": "Uoneb",
                       "topic": {"value": "Q&amp;A at <https://example.org>"}, "purpose": {"value": "Coffee"},
                       "members": ["Uonea", "Uoneb", "Uonec"]}],
            groups=[{"id": "G1", "name": "secret", "members": ["Uonea"], "is_archived": True}],
            mpims=[{"id": "G2", "name": "mpdm-1", "members": ["Uonea", "Uoneb", "Uonec"]}],
            dms=[{"id": "D1", "members": ["Uonea", "Uoneb"]},
                 {"id": "D2", "members": ["Uonea", "Uonec"]}])
        day = [
            said("Uonea", 3, "", files=[
                {"id": "F1", "name": LONG_NAME, "mimetype": "image/png", "original_w": 4,
                 "original_h": 3},
                {"id": "F2", "name": "lost.pdf"}]),
            said("Uonea", 0, "has joined", subtype="channel_join"),
            said("Uonea", 1, "*hi* <@Uoneb> &amp; <!here> :wave::skin-tone-3: `:wave:` "
                             "<https://example.org/a|link> in <#C1>",
                 thread_ts=root, pinned_to=["C1"],
                 reactions=[{"name": "+1", "users": ["Uonea", "Uoneb"]},
                            {"name": "ours", "users": ["Uonec"]}]),
            said("Uoneb", 2, "an answer \ud83d", thread_ts=root),
            said("Uoneb", 2, "an answer \ud83d", thread_ts=root),
            {"subtype": "bot_message", "bot_id": "B1", "username": "Builds", "ts": f"{THEN + 4}.0",
             "text": "", "attachments": [{"text": "green"}]},
        ]
        files.update({
            "cafe\u0301/2017-07-14.json":  # As macOS names it, and as Notepad saves it.
                b"\xef\xbb\xbf" + json.dumps(day, indent=1).replace("\n", "\r\n").encode(),
            "secret/2017-07-14.json": [said("Uonea", 1, "word " * 8000)],
            "mpdm-1/2017-07-14.json": [said("Uonec", 1, "we three")],
            "D1/2017-07-14.json": [said("Uoneb", 1, "we two")],
            "stray/2017-07-14.json": [said("Uoneb", 1, "of no chat")],
            "__uploads/F1/a.png": PICTURE})
        cls.archive = zipped("one.zip", {"__MACOSX/._users.json": b"\0",
                                         **{f"export/{k}": v for k, v in files.items()}})
        cls.files = files
        cls.told = parley("import", cls.archive, code=1)
        cls.alice, cls.bob = User.named("alice@one.example"), User.named("bob one")
        cls.chats = cls.alice.chats()
        cls.cafe = cls.chats["caf\u00e9"]["c"]

    def test_it_says_what_came_and_what_did_not(self):
        self.assertIn("Slack: 4 chats, 10 messages, 1 file, 3 accounts", self.told)
        self.assertRegex(self.told, r"files .*: 1\b.* lost\.pdf")
        self.assertIn("stray/2017-07-14.json", self.told)
        self.assertIn("skipped 1 message whose chat is not listed", self.told)
        self.assertRegex(helper("audit"), "import.* Slack")

    def test_messages_come_in_the_order_of_their_times_with_all_about_them(self):
        first, picture, bot = self.alice.events(self.cafe, fold=True)
        self.assertEqual(first["b"]["text"], "**hi** @bob one & @all \U0001f44b\U0001f3fc `:wave:` "
                                             "[link](https://example.org/a) in #caf\u00e9")
        self.assertEqual((first["u"], first["at"], first["ment"], first["pin"], first["t"][0]),
                         (self.alice.id, (THEN + 1) * 1000 + 250, [self.bob.id, "@all"], True, 1))
        self.assertEqual(first["r"], [["\U0001f44d", 2, True], [":ours:", 1, False]])
        self.assertEqual(texts(self.bob.events(self.cafe, th=1))[1:], ["an answer \ufffd"])
        self.assertEqual(bot["b"], {"text": "green", "as": "Builds"})
        self.assertIn("lost.pdf (not imported)", picture["b"]["text"])
        (file,) = picture["media"]
        self.assertEqual((file["name"], file["mime"], file["w"]),
                         (LONG_NAME[5:], "image/png", 4))
        self.assertTrue(self.bob.download(self.cafe, file["id"]) == PICTURE)

    def test_all_is_read_without_receipts(self):
        receipts = self.alice.ask("seen", c=self.cafe, s=1)
        self.assertEqual((receipts["read"], {user["shown"] for user in receipts["users"]}), (0, {False}))
        for user in (self.alice, self.bob):
            self.assertEqual({(c["unread"], c["ment"]) for c in user.chats().values()}, {(0, 0)})

    def test_chats_keep_their_members_and_their_secrets(self):
        self.assertEqual(set(self.chats), {"caf\u00e9", "secret", "alice one, bob one, carol one",
                                           direct(self.alice, self.bob)})
        secret = self.chats["secret"]["c"]
        self.assertEqual(" ".join(texts(self.alice.events(secret))).split(), ["word"] * 8000)
        self.assertEqual(self.bob.ask("hist", c=secret)["code"], 404)
        self.assertEqual(self.bob.ask("chat.join", c=secret)["code"], 404)
        self.assertEqual(self.bob.ask("chat.get", c=self.cafe)["role"], "owner")
        self.assertIn(self.cafe, json.dumps(User("dave").ask("chat.find", q="caf")))

    def test_topics_and_archived_channels_come_along(self):
        cafe = User("dave").ask("chat.get", c=self.cafe, preview=True)
        self.assertEqual(cafe["topic"], "Q&A at https://example.org - Coffee")
        self.assertEqual([name for name, entry in self.chats.items() if entry.get("archived")], ["secret"])

    def test_people_take_their_accounts_over_and_go_on(self):
        code = helper("user", "reset", "alice@one.example").split("#reset=")[1].strip()
        post("reset", {"code": code, "password": "a long password"})
        login = post("login", {"login": "Alice@one.example", "password": "a long password"})
        self.assertEqual(login, {"user": self.alice.id})
        self.assertIn("deactivated", helper("user", "reset", "carol one", code=1))
        chat = direct(self.alice, self.bob)
        self.bob.send(chat, k="edit", re=1, text="we both")
        self.assertEqual(self.alice.events(chat, fold=True)[0]["e"]["b"]["text"], "we both")

    def test_twice_is_once(self):
        before = self.alice.events(self.cafe)
        self.assertIn("0 chats, 0 messages, 0 files, 0 accounts",
                      parley("import", unpacked("one", self.files), code=1))
        self.assertEqual(self.alice.events(self.cafe), before)


class Threads(unittest.TestCase):
    def test_participants_follow_an_imported_thread_until_they_unfollow_it(self):
        root = f"{THEN}.250100"
        archive = zipped("threads.zip", {
            **slack("th", channels=[{"id": "Cth", "name": "threaded", "members": ["Utha", "Uthb", "Uthc"]}]),
            "threaded/2017-07-14.json": [said("Utha", 0, "a question", thread_ts=root),
                                         said("Uthb", 1, "an answer", thread_ts=root)]})
        parley("import", archive)
        alice, bob = User.named("alice th"), User.named("bob th")
        chat = alice.chats()["threaded"]["c"]
        alice.send(chat, th=1, text="thanks")
        self.assertEqual(bob.chats()["threaded"].get("threads"), 1)

        bob.ask("chat.thread", c=chat, th=1, follow=False)
        parley("import", archive)
        alice.send(chat, th=1, text="one more thing")
        self.assertFalse(bob.chats()["threaded"].get("threads"))


class Mattermost(unittest.TestCase):
    def test_posts_come_with_answers_and_files_beside_them(self):
        def line(kind, **fields):
            return json.dumps({"type": kind, kind: fields})

        def user(name, roles):
            return line("user", username=name, email=f"{name}@two.example", teams=[
                {"name": "team", "channels": [{"name": "town", "roles": roles}]}])

        (WORK / "private.txt").write_text("of this machine")
        beside = unpacked("beside", {"2017/notes.txt": b"notes", "2017/empty": b""})
        (beside / "link").symlink_to(WORK / "private.txt")
        paths = ["2017/notes.txt", "2017/empty", "../private.txt", str(WORK / "private.txt"), "link"]
        lines = [
            '{"type":"version","version":1}', line("team", name="team", display_name="Team"),
            line("channel", team="team", name="town", display_name="Town", type="O"),
            user("alice", "channel_user"), user("bob", "channel_user channel_admin"),
            line("post", team="team", channel="town", user="bob", create_at=THEN * 1000 + 5,
                 message="second", attachments=[{"path": path} for path in paths]),
            line("post", team="team", channel="town", user="alice", create_at=THEN * 1000,
                 message="**first** for @Bob. Not a@bob :smile:", is_pinned=True, replies=[
                     {"user": "bob", "message": "answer", "create_at": THEN * 1000 + 9,
                      "reactions": [{"user": "alice", "emoji_name": name} for name in (
                          "+1_dark_skin_tone", "heart", "heavy_check_mark", "flag-scotland")]}]),
            line("direct_post", channel_members=["bob", "alice"], user="bob", message="to you",
                 create_at=THEN * 1000)]
        (WORK / "bulk.jsonl").write_text("\r\n".join(lines))
        told = json.loads(parley("import", WORK / "bulk.jsonl", "--files", beside, "--json"))
        self.assertEqual((told["messages"], told["files"], told["remarks"][0]["count"]), (4, 2, 3))
        alice, bob = User.named("alice@two.example"), User.named("bob@two.example")
        town = alice.chats()["Town"]["c"]
        first, second = alice.events(town, fold=True)
        self.assertEqual((first["b"]["text"], first["ment"], first["pin"]),
                         ("**first** for @bob. Not a@bob \U0001f604", [bob.id], True))
        self.assertEqual([alice.download(town, file["id"]) for file in second["media"]],
                         [b"notes", b""])
        scotland = "\U0001f3f4\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"
        self.assertCountEqual(alice.events(town, fold=True, th=1)[1]["r"], [
            [emoji, 1, True] for emoji in ("\U0001f44d\U0001f3ff", "\u2764\ufe0f", "\u2714\ufe0f", scotland)])
        self.assertEqual(texts(alice.events(direct(alice, bob))), ["to you"])

    def test_settings_photos_and_links_to_channels_come_along(self) -> None:
        member = {"name": "ops", "favorite": True, "notify_props": {"mark_unread": "mention", "mobile": "all"}}
        photo, permalink = b"\xff\xd8\xff" + bytes(20), "https://mm.example/t4/pl/" + "a" * 26
        rows = [("channel", {"team": "t4", "name": "ops", "display_name": "Ops Four", "type": "O"}),
                ("user", {"username": "ann4", "email": "ann4@four.example", "profile_image": "ann.jpg", "locale": "de",
                          "teams": [{"name": "t4", "channels": [member]}]}),
                ("direct_channel", {"participants": [{"username": "ann4", "notify_props": {"desktop": "none"}}],
                                    "favorited_by": ["ann4"]}),
                ("direct_post", {"channel_members": ["ann4"], "user": "ann4", "create_at": THEN * 1000,
                                 "message": f"~ops `~ops` ~no https://mm.example/t4/channels/ops {permalink}"})]
        lines = [{"type": "version", "version": 1}, *({"type": kind, kind: row} for kind, row in rows)]
        archive = zipped("four.zip", {"import.jsonl": "\n".join(map(json.dumps, lines)).encode(),
                                      "data/ann.jpg": photo})
        result = json.loads(parley("import", archive, "--json", "--url", "https://chat.example"))
        self.assertEqual(result["unused_fields"], {"user.locale": 1, "user.teams.channels.notify_props.mobile": 1})
        self.assertIn(permalink, [remark["first"] for remark in result["remarks"]])
        ann = User.named("ann4@four.example")
        ops, own = ann.chats()["Ops Four"], ann.chats()[direct(ann, ann)]
        self.assertEqual([(chat["pin"], chat["mute"], chat.get("rule")) for chat in (ops, own)],
                         [(True, True, None), (True, False, "nothing")])
        self.assertEqual(request(ann.ask("user.get", user=ann.id)["photo"])[2], photo)
        self.assertEqual(ann.events(own["c"])[0]["b"], {
            "text": f"#Ops Four `~ops` ~no https://chat.example/#chat={ops['c']} {permalink}",
            "channels": [{"c": ops["c"], "name": "Ops Four"}]})
        ann.do("chat.mine", c=ops["c"], pin=False, mute=False)
        helper("import", archive)
        self.assertFalse(ann.chats()["Ops Four"]["pin"])

    @staticmethod
    def team(name: str, titles: dict[str, str], members: list[str], posts: list[tuple[str, str]]) -> Path:
        """The first member has posted all messages in the same millisecond."""
        teams = [{"name": name, "channels": [{"name": key} for key in titles]}]
        rows = [*(("channel", {"team": name, "name": key, "display_name": title, "type": "O"})
                  for key, title in titles.items()),
                *(("user", {"username": user, "email": f"{user}@mm.example", "teams": teams}) for user in members),
                *(("post", {"team": name, "channel": key, "user": members[0], "message": text,
                            "create_at": THEN * 1000}) for key, text in posts)]
        lines = [{"type": "version", "version": 1}, *({"type": kind, kind: row} for kind, row in rows)]
        return zipped("team.zip", {"import.jsonl": "\n".join(map(json.dumps, lines)).encode()})

    def test_a_message_is_recognized_whether_or_not_its_channel_reference_was_converted(self) -> None:
        parley("import", self.team("t5", {"a": "A5"}, ["ann5"], [("a", "see ~b")]))  # As version 0.5 stored it.
        posts = [("a", "was missing"), ("a", "see ~b")]
        parley("import", self.team("t5", {"a": "A5", "b": "B5"}, ["ann5"], posts))
        ann = User.named("ann5@mm.example")
        self.assertEqual(texts(ann.events(ann.chats()["A5"]["c"])), ["see ~b", "was missing"])

    def test_a_reference_has_a_plain_title_and_does_not_lead_to_another_server_s_channel(self) -> None:
        parley("import", self.team("t6", {"ops": "Ops6"}, ["ann6"], [("ops", "one server")]))
        titles = {"new": "New6", "ops": "Ops6", "trap": "[sign in](https://other.test)"}
        output = parley("import", self.team("t6", titles, ["ben6"], [("new", "~ops"), ("new", "~trap")]), code=1)
        ben = User.named("ben6@mm.example")
        ops, trap = (event["b"] for event in ben.events(ben.chats()["New6"]["c"]))
        with self.subTest("title"):
            self.assertNotIn("[sign in](", trap["text"])
        self.assertEqual(ops, {"text": "#Ops6"})
        self.assertIn("channels that were not imported: 1, such as t6/ops", output)

    def test_a_bot_gets_no_account_and_a_silent_direct_channel_no_chat(self):
        def archive(*rows):
            lines = [{"type": "version", "version": 1}, *({"type": kind, kind: row} for kind, row in rows)]
            (WORK / "bots.jsonl").write_text("\n".join(map(json.dumps, lines)))
            return WORK / "bots.jsonl"

        names = ["ann3", "ben3", "ci3"]
        result = json.loads(parley("import", "--json", archive(
            *(("user", {"username": name, "email": f"{name}@three.example"}) for name in names),
            ("bot", {"username": "ci3", "display_name": "Builds"}),  # It is listed as a user, too.
            ("direct_channel", {"members": names[:2]}),
            ("direct_channel", {"participants": [{"username": name} for name in names]}),
            ("direct_post", {"channel_members": names, "user": "ci3", "message": "green",
                             "create_at": THEN * 1000}))))
        self.assertEqual((result["accounts"], result["chats"]), (2, 1))
        ann = User.named("ann3@three.example")
        (chat,) = ann.chats().values()
        (event,) = ann.events(chat["c"])
        self.assertRegex(event["u"], "^bot:")
        self.assertEqual(ann.ask("user.get", user=event["u"])["name"], "Builds")
        crowded = archive(("direct_channel", {"members": list("abcdefghi")}))
        self.assertIn("more than 8", parley("import", crowded))


class Downloads(unittest.TestCase):
    PNG = b"\x89PNG\r\n\x1a\n"

    def setUp(self) -> None:
        self.slack = SlackMock(self.addCleanup)
        (WORK / "slack.token").write_text(TOKEN + "\n")

    def archive(self, team: str, files: list[dict[str, Any]], **profile: object) -> Path:
        """Alice has posted each of the files."""
        export = slack(team, channels=[{"id": f"C{team}", "name": team, "members": [f"U{team}a"]}])
        export["users.json"][0]["profile"].update(profile)
        day = [said(f"U{team}a", i, "", files=[file]) for i, file in enumerate(files)]
        return zipped(f"{team}.zip", {**export, f"{team}/2017-07-14.json": day})

    def run_import(self, archive: Path, *options: object, code: int = 0) -> str:
        result = cli(*command("import", archive, *options)[1:], build=TESTED, env=self.slack.environment())
        self.assertNotIn("xox", result.out)
        return result.want("the import", code).out

    def contents(self, team: str) -> list[bytes]:
        alice = User.named(f"alice {team}")
        chat = alice.chats()[team]["c"]
        return [alice.download(chat, file["id"]) for event in alice.events(chat) for file in event.get("media", [])]

    def test_files_photos_and_emoji_arrive_and_only_slack_gets_the_token(self) -> None:
        pages, html = self.slack.pages, b"<html>a report</html>"
        files = [self.slack.file("FPLAIN", PICTURE), self.slack.file("FHTML", html, "text/html"),
                 self.slack.file("FMOVED", b""), self.slack.file("FGONE", b""),
                 {"id": "FAPI", "name": "api", "url_private": "https://slack.com/api/auth.revoke"},
                 {"id": "FDRIVE", "name": "plan", "is_external": True, "url_private": "https://other.test/plan"}]
        pages[files[2]["url_private_download"]] = "https://other.test/moved"
        del pages[files[3]["url_private_download"]]
        photo, party = self.PNG + b"small photo", self.PNG + b"party"
        pages |= {"https://other.test/moved": b"moved", "https://avatars.slack-edge.com/72": photo,
                  "https://avatars.slack-edge.com/192": self.PNG + bytes(45000),
                  "https://emoji.slack-edge.com/party": party,
                  EMOJI_LIST: as_bytes({"ok": True, "emoji": {
                      "yay": "alias:party", "party": "https://emoji.slack-edge.com/party", "plus": "alias:+1"}})}
        archive = self.archive("dl", files, is_custom_image=True, image_72="https://avatars.slack-edge.com/72",
                               image_192="https://avatars.slack-edge.com/192")
        options = "--slack-token-file", WORK / "slack.token"
        self.assertIn("would download 7 files (1.2 MB)", self.run_import(archive, *options, "--dry-run"))
        self.assertEqual(self.slack.requests, [])

        self.assertRegex(self.run_import(archive, *options), r"no longer has them\): 2, such as FGONE.bin; api")
        self.assertEqual(self.contents("dl"), [PICTURE, html, b"moved"])
        self.assertEqual({url for _, url, token in self.slack.requests if token},
                         {EMOJI_LIST, *(file["url_private_download"] for file in files[:4])})
        self.assertNotIn("https://other.test/plan", self.slack.urls())
        alice = User.named("alice dl")
        self.assertEqual(request(alice.ask("user.get", user=alice.id)["photo"])[2], photo)
        self.assertEqual(json.dumps(alice.ask("emoji.get", names=["party", "yay"])).count(
            base64.b64encode(party).decode()), 2)

        alice.do("me.photo", data="")
        self.slack.requests.clear()
        self.assertIn("0 files", self.run_import(archive, "--no-download"))
        self.assertEqual((self.slack.requests, alice.ask("user.get", user=alice.id).get("photo")), ([], None))

        (WORK / "wrong.token").write_text("xoxp-wrong")
        self.run_import(archive, "--slack-token-file", WORK / "wrong.token", code=1)
        self.assertEqual((WORK / "dl.zip.files/.emoji.json").read_bytes(), pages[EMOJI_LIST])

    def test_a_login_page_stops_the_import_before_it_writes(self) -> None:
        files = [self.slack.file(name, name.encode()) for name in ("FONE", "FTWO")]
        canvas = b'<div class="quip-canvas-content">Plan</div>'
        files.append(self.slack.file("FPLAN", canvas, "text/html") | {"mimetype": "application/vnd.slack-docs",
                                                                      "size": 4})
        archive, before = self.archive("login", files), people_count()
        for self.slack.redirects_to_login in True, False:
            self.assertIn("login page (3, such as FONE)", self.run_import(archive, code=1))
        (WORK / "wrong.token").write_text("xoxp-wrong")
        self.assertIn("invalid_auth", self.run_import(archive, "--slack-token-file", WORK / "wrong.token", code=1))
        self.assertEqual(people_count(), before)
        self.slack.variables["PARLEY_SLACK_TOKEN"] = TOKEN
        self.run_import(archive)
        self.assertEqual(self.contents("login"), [b"FONE", b"FTWO", canvas])

    def test_downloads_overlap_wait_for_the_rate_limit_and_resume(self) -> None:
        files = [self.slack.file(f"FN{i}", b"file %d" % i) for i in range(60)]
        urls = [file["url_private_download"] for file in files]
        archive, folder = self.archive("busy", files), WORK / "busy files"
        self.slack.variables["PARLEY_SLACK_TOKEN"] = TOKEN
        self.slack.latency_s, self.slack.stalled = 0.1, set(urls[40:])
        with subprocess.Popen(command("import", archive, "--files", folder, "--json"),
                              env=self.slack.environment()) as first:
            self.addCleanup(first.kill)
            until(lambda: len(list(folder.glob("F*"))) == 40 and urls[40] in self.slack.urls())
            first.kill()
        self.assertGreaterEqual(self.slack.most_at_once, 8)

        self.slack.requests.clear()
        self.slack.stalled, self.slack.failures = set(), {urls[40]: 429, urls[41]: 503}
        self.run_import(archive, "--files", folder)
        self.assertCountEqual(self.slack.urls(), [EMOJI_LIST, *urls[40:], *urls[40:42]])
        limited, retried = (at for at, url, _ in self.slack.requests if url == urls[40])
        self.assertGreaterEqual(retried - limited, 2)
        self.assertEqual(self.contents("busy"), [b"file %d" % i for i in range(60)])

    def test_an_image_host_s_rate_limit_does_not_stop_the_import(self) -> None:
        photo = "https://avatars.slack-edge.com/192"
        self.slack.failures, self.slack.retry_after_s = {photo: 429}, 3600
        archive = self.archive("limited", [], is_custom_image=True, image_192=photo)
        self.assertIn("HTTP status 429", self.run_import(archive))

    def test_an_unreachable_image_host_does_not_stop_the_import(self) -> None:
        emoji = {f"e{i}": f"https://127.0.0.1:{self.slack.server_port}/{i}" for i in range(60)}
        folder = unpacked("blocked", {".emoji.json": {"ok": True, "emoji": emoji}})
        self.assertRegex(helper("import", self.archive("blocked", []), "--files", folder),
                         "(?s)(?=.*not on the public internet)(?=.*keeps failing)")

    def test_an_archive_cannot_make_the_import_request_a_private_address(self) -> None:
        inside = {"id": "FINSIDE", "name": "a", "url_private": f"https://127.0.0.1:{self.slack.server_port}/a"}
        archive = self.archive("inside", [inside])
        self.assertIn("not on the public internet", parley("import", archive, code=1))
        self.assertEqual(self.slack.connections, 0)
        self.assertIn("not in the archive: 1", helper("import", archive, "--no-download"))


class Links(unittest.TestCase):
    PAGE = "https://chat.example"

    @staticmethod
    def link(chat: str, second: int, query: str = "") -> str:
        return f"https://corp.slack.com/archives/{chat}/p{THEN + second}250100{query}"

    @staticmethod
    def shown(user: User, chat: str) -> list[dict[str, Any]]:
        return [event.get("e", event)["b"] for event in user.events(chat, fold=True) if event["k"] == "msg"]

    def test_links_lead_to_the_imported_messages_and_channels(self) -> None:
        link, root = self.link, f"{THEN + 1}.250100"
        reply = link("Clate", 2, f"?thread_ts={root}&amp;cid=Clate")
        lost, code = link("Clate", 99), f"`{link('Cearly', 1)}`"
        archive = zipped("links.zip", {
            **slack("ln", channels=[{"id": f"C{name}", "name": name, "members": ["Ulna"]}
                                    for name in ("early", "late")],
                    groups=[{"id": "Ghush", "name": "hush", "members": ["Ulna"]}]),
            "early/2017-07-14.json": [
                said("Ulna", 1, "<#Clate|old-name>, <#Ghush|hush>, <#Cnone|none>", reactions=[
                    {"name": "+1", "users": ["Ulnb"]}]),
                said("Ulna", 3, f"<{link('Cearly', 1)}>. {code} <{lost}>"),
                said("Ulna", 4, f"<{reply}|that> in <#Clate>"),
                said("Ulna", 5, f"<{link('Cearly', 6)}>", edited={"ts": f"{THEN + 7}.0"}),
                said("Ulna", 6, "<https://corp.slack.com/archives/Clate>")],
            "late/2017-07-14.json": [said("Ulna", 1, "root"), said("Ulna", 2, "reply", thread_ts=root),
                                     said("Ulna", 7, f"<{link('Cearly', 3)}>")]})
        remarks = json.loads(parley("import", archive, "--url", self.PAGE, "--json"))["remarks"]
        self.assertEqual([remark["first"] for remark in remarks], [lost, "Cnone"])
        alice = User.named("alice ln")
        early, late, hush = (alice.chats()[name]["c"] for name in ("early", "late", "hush"))
        to_early, to_late = (f"{self.PAGE}/#chat={chat}" for chat in (early, late))
        self.assertEqual(self.shown(alice, early), [
            {"text": "#late, #hush, #none", "channels": [{"c": late, "name": "late"}, {"c": hush, "name": "hush"}]},
            {"text": f"{to_early}&s=1. {code} {lost}"},
            {"text": f"[that]({to_late}&th=1&s=2) in #late", "channels": [{"c": late, "name": "late"}],
             "link_only": True},
            {"text": f"{to_early}&s=7"}, {"text": to_late}])
        self.assertEqual(self.shown(alice, late)[-1], {"text": f"{to_early}&s=3"})
        relinked = alice.events(early, fold=True)[2]
        self.assertEqual(relinked["b"]["text"], relinked["e"]["b"]["text"], 'or the client shows "(edited)"')
        self.assertEqual(alice.chats()["early"]["unread"], 0)
        before = alice.events(early)
        parley("import", archive)
        self.assertEqual(alice.events(early), before)

    def test_a_later_import_repairs_links_but_keeps_what_was_changed_here(self) -> None:
        def archive(**days: list[dict[str, Any]]) -> Path:
            channels = [{"id": f"C{name}", "name": name, "members": ["Urea"]} for name in ("from", "to")]
            return zipped("relink.zip", {**slack("re", channels=channels),
                                         **{f"{name.strip('_')}/2017-07-14.json": day for name, day in days.items()}})

        sources = [said("Urea", 10 + i, f"<{self.link('Cto', 1)}>") for i in range(3)]
        helper("import", archive(from_=sources))
        alice = User.named("alice re")
        source, target = (alice.chats()[name]["c"] for name in ("from", "to"))
        alice.send(source, k="edit", re=2, text=f"mine {self.link('Cto', 1)}")
        alice.send(source, k="del", re=3)
        alice.send(target, "written here")
        helper("import", archive(to=[said("Urea", 1, "the target")]))
        self.assertIn("cannot be changed here: 1", parley("import", archive(from_=sources), "--url", self.PAGE))
        self.assertEqual([(event["re"], event["b"]["text"]) for event in alice.events(source) if event["k"] == "edit"],
                         [(2, f"mine {self.link('Cto', 1)}"), (1, f"{self.PAGE}/#chat={target}&s=2")])

    def test_links_to_other_direct_chats_and_to_deleted_channels_are_kept(self) -> None:
        def archive(*day: dict[str, Any]) -> Path:
            channels = [{"id": f"C{name}", "name": name, "members": ["Ukpa"]} for name in ("open", "gone")]
            return zipped("kept.zip", {
                **slack("kp", channels=channels, dms=[{"id": "Dkp", "members": ["Ukpa", "Ukpb"]}]),
                "open/2017-07-14.json": day,
                "Dkp/2017-07-14.json": [said("Ukpa", 1, "hi"), said("Ukpa", 2, f"<{self.link('Dkp', 1)}>")]})

        parley("import", archive(), "--url", self.PAGE)
        helper("chat", "delete", "gone", "--yes")
        urls = [self.link("Dkp", 1), "https://corp.slack.com/archives/Cgone", "https://other.slack.com/messages/open"]
        output = parley("import", archive(*(said("Ukpa", i, f"<{url}>") for i, url in enumerate(urls))),
                        "--url", self.PAGE)
        alice = User.named("alice kp")
        for url, body in zip(urls, self.shown(alice, alice.chats()["open"]["c"]), strict=True):
            with self.subTest(url):
                self.assertEqual(body, {"text": url})
                self.assertIn(url, output)
        chat = direct(alice, User.named("bob kp"))
        self.assertEqual(self.shown(alice, chat)[1]["text"], f"{self.PAGE}/#chat={chat}&s=1")

    def test_messages_of_one_millisecond_are_told_apart_after_their_links_were_replaced(self) -> None:
        def run_import(*day: dict[str, Any]) -> None:
            channels = [{"id": "Cms", "name": "ms", "members": ["Umsa"]}]
            parley("import", zipped("ms.zip", {**slack("ms", channels=channels), "ms/2017-07-14.json": day}),
                   "--url", self.PAGE)

        url, lost = "https://corp.slack.com/archives/Cms", self.link("Cms", 99)
        first = [said("Umsa", i, f"first <{url}>", ts=f"{THEN + i}.000002") for i in range(2)]
        second = [said("Umsa", i, f"second <{url}> <{lost}>", ts=f"{THEN + i}.000003") for i in range(2)]
        run_import(second[0])
        run_import(first[0], second[0])
        alice = User.named("alice ms")
        chat = alice.chats()["ms"]["c"]
        with self.subTest("a repaired archive"):
            self.assertEqual([body["text"].split()[0] for body in self.shown(alice, chat)], ["second", "first"])
        run_import(second[1])
        run_import(first[1])  # Only its time and author match the stored message.
        self.assertRegex(self.shown(alice, chat)[-1]["text"], "^second")

    def test_a_link_follows_a_channel_that_is_merged_or_replaced(self) -> None:
        settings = {"join": "open", "history": "all"}
        merged = User("dave").ask("chat.new", key="lobby", title="lobby", settings=settings)["c"]
        helper("org", "profile", "--channels", merged)
        self.addCleanup(helper, "org", "profile", "--channels", "none")
        archive = zipped("merged.zip", {
            **slack("mg", channels=[{"id": f"C{name}", "name": name, "members": ["Umga"]}
                                    for name in ("side", "lobby")]),
            "side/2017-07-14.json": [said("Umga", 1, "<#Clobby> <#Cside>")]})
        for options in (), ("--replace", "side"):
            parley("import", archive, *options)
            alice = User.named("alice mg")
            side = alice.chats()["side"]["c"]
            self.assertEqual([channel["c"] for channel in self.shown(alice, side)[0]["channels"]], [merged, side])


class UnusedFields(unittest.TestCase):
    def test_fields_that_nothing_reads_are_counted_at_any_depth(self) -> None:
        export = slack("uf", channels=[{"id": "Cuf", "name": "uf", "is_general": True,
                                        "pins": [{"id": f"{THEN}.250100", "user": "Uufa"}]}])
        export["users.json"][0]["profile"] |= {"phone": "1", "skype": ""}
        block = {"type": "section", "text": {"type": "mrkdwn", "text": "hi", "sparkle": True}}
        day = [said("Uufa", i, "hi", blocks=[block], new={"a": 1}, mrkdwn=True) for i in range(2)]
        day.append({"subtype": "channel_join", "inviter": "U"})  # It is reported as a whole.
        archive = zipped("uf.zip", {**export, "uf/2017-07-14.json": day})
        result = json.loads(parley("import", archive, "--dry-run", "--json", "--report", WORK / "uf.csv"))
        self.assertEqual(result["unused_fields"], {"user.profile.phone": 1, "chat.is_general": 1, "message.type": 2,
                                                   "message.blocks.text.sparkle": 2, "message.new": 2})
        self.assertIn('"unused field","","message.new","uf/2017-07-14.json",1,"2"', (WORK / "uf.csv").read_text())


class Zips(unittest.TestCase):
    @staticmethod
    def packed(method):
        files = {**slack("zip", channels=[{"id": "Czip", "name": "a"}]), "F1-a": PICTURE[:40000] * 2, "F2-b": b"",
                 "a/2017-07-14.json": [said("Uzipa", 1, "", files=[{"id": "F1"}, {"id": "F2"}])]}
        with zipfile.ZipFile(WORK / "packed.zip", "w", method) as archive:
            for path, content in files.items():
                archive.writestr(path, as_bytes(content))
        return (WORK / "packed.zip").read_bytes()

    def test_every_kind_of_zip_that_version_0_2_read_is_read(self):
        plain = self.packed(zipfile.ZIP_DEFLATED)
        with mock.patch.object(zipfile, "ZIP64_LIMIT", 10):
            zip64 = self.packed(zipfile.ZIP_DEFLATED)
        comment = b"PK\5\6 also begins the end record"
        for kind, content in {
                "bzip2": self.packed(zipfile.ZIP_BZIP2), "zip64": zip64,
                "overflowed count": plain[:-14] + struct.pack("<HH", 2, 2) + plain[-10:],
                "comment": plain[:-2] + struct.pack("<H", len(comment)) + comment,
                "no local sizes": plain[:14] + bytes(12) + plain[26:]}.items():
            with self.subTest(kind):
                (WORK / "kind.zip").write_bytes(content)
                self.assertIn("1 message, 2 files", helper("import", WORK / "kind.zip", "--dry-run"))


class Guards(unittest.TestCase):
    def test_a_broken_or_foreign_archive_leaves_nothing(self):
        good = slack("bad", channels=[{"id": "C9", "name": "a", "members": ["Ubada"]}])
        day = "a/2017-07-14.json"
        whole = zipped("whole.zip", {**good, day: [said("Ubada", 1, "", files=[{"id": "F9"}])],
                                     "F9-x": b"its bytes"}).read_bytes()
        (WORK / "cut.zip").write_bytes(whole[:-30])
        (WORK / "changed.zip").write_bytes(whole.replace(b"alice bad", b"alica bad"))
        before = people_count()
        for archive, why in [
                (WORK / "nowhere", "No such file"), (WORK / "cut.zip", "incomplete"),
                (WORK / "changed.zip", "CRC"),
                (zipped("foreign.zip", {"a.txt": b"a"}), "not a Slack export"),
                (zipped("lines.zip", {"a.jsonl": {"a": 1}}), "not a Mattermost export"),
                (zipped("odd.zip", {**good, "../a": b"a"}), "../a: this path points outside"),
                (zipped("json.zip", {**good, "dms.json": b'[\n{"id":1 2}]'}), "dms.json: line 2"),
                (zipped("half.zip", {**good, "users.json": b"["}), "unexpected end"),
                (zipped("wide.zip", {**good, "dms.json": "[]".encode("utf-16")}), "UTF-16")]:
            self.assertIn(why, parley("import", archive, code=1))
        self.assertEqual(people_count(), before)

    def test_literal_signs_get_no_escapes_and_are_imported_once(self):
        words = {"type": "rich_text_section", "elements": [{"type": "text", "text": "rm *a*"}]}
        message = said("Usignsa", 1, "", blocks=[{"type": "rich_text", "elements": [words]}])
        archive = zipped("signs.zip", {
            **slack("signs", channels=[{"id": "C8", "name": "signs", "members": ["Usignsa"]}]),
            "signs/2017-07-14.json": [message]})
        parley("import", archive)
        self.assertIn("0 chats, 0 messages", parley("import", archive))
        alice = User.named("alice signs")
        (event,) = alice.events(alice.chats()["signs"]["c"], fold=True)
        self.assertEqual(event["b"], {"text": "rm *a*", "literal": [[3, 4]]})

    def test_who_is_here_is_known_by_their_address_and_keeps_their_direct_chat(self):
        alice = User.joined("Alice Here", "Alice@here.example")
        bob = User.joined("Bob Here", "bob@here.example")
        alice.send(direct(alice, bob), "said here")
        archive = zipped("here.zip", {
            **slack("here", dms=[{"id": "D7", "members": ["Uherea", "Uhereb"]}]),
            "D7/2017-07-14.json": [said("Uhereb", 1, "said there")]})
        before = people_count()
        self.assertIn("alice@here.example, bob@here.example", parley("import", archive, code=1))
        self.assertEqual(people_count(), before)
        self.assertIn("imported as separate chats", parley("import", archive, "--unconfirmed"))
        self.assertEqual(texts(bob.events(direct(alice, bob))), ["said here"])
        (event,) = alice.events(until(lambda: alice.chats().get("alice here, bob here"))["c"])
        self.assertEqual((event["u"], event["b"]["text"]), (bob.id, "said there"))

    def test_an_import_that_was_killed_goes_on(self):
        count = 4000
        parley("import", zipped("people.zip", slack("cut")))
        alice, bob = User.named("alice cut"), User.named("bob cut")
        chat = direct(alice, bob)
        archive = zipped("many.zip", {
            **slack("cut", dms=[{"id": "D8", "members": ["Ucuta", "Ucutb"]}]),
            "D8/2017-07-14.json": [said("Ucut" + "ab"[i % 2], i, str(i),
                                        thread_ts=f"{THEN + i % 7}.250100") for i in range(count)]})
        with subprocess.Popen(command("import", archive, "--json")) as first:
            until(lambda: b'"last":' in (told := subprocess.run(
                command("retention", chat, "--json", build=BUILD), capture_output=True).stdout)
                and b'"last":0' not in told)
            first.kill()
        parley("import", archive)
        self.assertEqual([(e["b"]["text"], e.get("th")) for e in alice.events(chat)],
                         [(str(i), i % 7 + 1 if i >= 7 else None) for i in range(count)])

    def test_retention_goes_by_the_original_time(self):
        recent = int(time.time()) - 86400 - THEN
        parley("import", zipped("aged.zip", {
            **slack("aged", groups=[{"id": "G5", "name": "aged", "members": ["Uageda"]}]),
            "aged/2017-07-14.json": [said("Uageda", 1, "old"), said("Uageda", recent, "recent")]}))
        chat = User.named("alice aged").chats()["aged"]["c"]
        helper("retention", chat, "--yes", "--days", 30)
        until(lambda: "records 1 to" not in helper("retention", chat))
        self.assertIn("records 2 to 2", helper("retention", chat))


main(on_dev=True)
