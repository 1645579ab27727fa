"""`parley chat export`: what people wrote through a front-end, read from the folder."""
import json
import random
import subprocess
import unittest
import urllib.parse
from html.parser import HTMLParser

from kit import (BUILD, PORT, WORK, User, command, direct, extra_front, helper, lines, main, minio, needs_minio, parley,
                 request, until, zipped)

CONTENT = random.Random(2).randbytes(300000)
MARKUP = '<script>alert(1)</script> & "<b>"'


class Page(HTMLParser):
    """As a browser reads it: its tags, its text, and the files that it leads to."""

    def __init__(self, path):
        super().__init__()
        self.path, self.tags, self.text, self.links = path, set(), "", []
        self.feed(path.read_text())

    def handle_starttag(self, tag, attrs):
        self.tags.add(tag)
        self.links += [(self.path.parent / urllib.parse.unquote(value.split("#")[0])).resolve()
                       for name, value in attrs if name in ("href", "src")]

    def handle_data(self, data):
        self.text += data


class Export(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.alice, cls.bob = User("alice"), User("bob")
        cls.alice.ask("me.set", name="<i>Alice</i>")
        cls.group = cls.alice.ask("chat.new", key="g", title=MARKUP, users=["bob"])["c"]
        first = cls.alice.send(cls.group, "said badly")
        cls.bob.send(cls.group, MARKUP, th=first)
        cls.alice.send(cls.group, "said better", k="edit", re=first)
        gone = cls.bob.send(cls.group, "taken back")
        cls.bob.send(cls.group, k="del", re=gone)
        names = ['../../a "#b.txt', "..", "\u00e9" * 120 + ".pdf"]
        media = [{"id": cls.bob.upload(cls.group, name, CONTENT)} for name in names]
        carrier = cls.bob.send(cls.group, "files", media=media)
        cls.bob.send(direct(cls.alice, cls.bob), fwd={"c": cls.group, "s": carrier})

    def test_a_chat_is_there_as_its_members_read_it(self):
        out = WORK / "one"
        self.assertIn("1 chat, 7 events, 3 files", parley("chat", "export", self.group, out))
        (chat,) = lines(out / "chats.jsonl")
        self.assertEqual((chat["title"], chat["members"]),
                         (MARKUP, {"alice": "owner", "bob": "member"}))
        self.assertIn({"u": "alice", "name": "<i>Alice</i>"}, lines(out / "people.jsonl"))
        events = lines(out / chat["folder"] / "events.jsonl")
        files = [out / path for path in events[-1].pop("files")]
        self.assertEqual(events, [{k: v for k, v in event.items() if k != "d"}
                                  for event in self.alice.events(self.group)])
        self.assertEqual({file.resolve().parent.parent for file in files}, {out.resolve() / "files"})
        self.assertTrue(all(file.read_bytes() == CONTENT for file in files))
        self.assertEqual(files[2].suffix, ".pdf")
        self.assertEqual(out.stat().st_mode & 0o077, 0)
        self.assertRegex(helper("audit"), rf"exported #.* \({self.group}\)")

    def test_pages_show_text_as_text_and_lead_to_what_is_there(self):
        out = WORK / "all"
        parley("chat", "export", "all", out)
        self.assertLessEqual({self.group, "d/alice/bob"},
                             {chat["c"] for chat in lines(out / "chats.jsonl")})
        pages = [Page(path) for path in out.glob("**/*.html")]
        self.assertEqual({"script", "i"} & {tag for page in pages for tag in page.tags}, set())
        self.assertEqual([link for page in pages for link in page.links if not link.is_file()], [])
        text = "".join(page.text for page in pages)
        for said in (MARKUP, "<i>Alice</i> edited #2", "said better", "(deleted)", "forwarded"):
            self.assertIn(said, text)
        self.assertNotIn("taken back", text)
        self.assertEqual(len(list(out.glob("files/*/*"))), 3)

    def test_pasted_text_has_its_escapes_only_in_json(self):
        out, stored = WORK / "pasted", "rm \u2060*a\u2060*"
        group = User("paster").ask("chat.new", key="p", title="Pasted")["c"]
        parley("chat", "post", group, stored)
        parley("chat", "export", group, out)
        folder = out / lines(out / "chats.jsonl")[0]["folder"]
        self.assertEqual(lines(folder / "events.jsonl")[-1]["b"]["text"], stored)
        self.assertIn("rm *a*", Page(folder / "page-1.html").text)
        self.assertIn("rm *a*", parley("chat", "tail", group))

    def test_a_poll_has_its_result(self) -> None:
        out, one, two = WORK / "poll", "1\ufe0f\u20e3", "2\ufe0f\u20e3"
        ann, ben, cy = User("ann"), User("ben"), User("cy")
        group = ann.ask("chat.new", key="poll", title="Poll", users=["ben", "cy"])["c"]
        body = {"poll": True, "text": f"Lunch?\n{one} Pizza\n{two} Soup"}
        poll = ann.ask("send", c=group, key="p", k="msg", b=body)["s"]
        for number, (user, emoji) in enumerate([(ann, one), (ben, two), (cy, one), (cy, two), (ann, "x")]):
            user.do("send", c=group, key=f"v{number}", k="react", re=poll, b={"e": emoji})
        ann.do("send", c=group, key="e", k="edit", re=poll, b=body)
        ann.do("send", c=group, key="f", k="msg", fwd={"c": group, "s": poll})
        parley("chat", "export", group, out)
        events = lines(out / "chat-1/events.jsonl")
        self.assertEqual([event["tally"] for event in events if "tally" in event], [[1, 2]])
        self.assertIn("Option 1 has 1 vote: ann\nOption 2 has 2 votes: ben, cy", Page(out / "chat-1/page-1.html").text)
        parley("user", "export", "ann", WORK / "own-poll")
        self.assertIn("Option 2 has 2 votes\n", Page(WORK / "own-poll/chat-1/page-1.html").text)

    def test_a_range_goes_by_the_original_times_and_over_pages(self):
        midnight = 1500076800  # 2017-07-15.
        parley("import", zipped("old.zip", {
            "users.json": [{"id": f"U{i}", "is_bot": True} for i in range(1000)],  # Pages of streams.
            "channels.json": [{"id": "C1", "name": "old"}],
            "old/2017-07-15.json": [{"user": "U1", "ts": f"{midnight + 60 * i}.0", "text": str(i)}
                                    for i in range(-1, 2900)]}), build=BUILD)
        out = WORK / "range"
        parley("chat", "export", "all", out, "--since", "2017-07-15", "--until", "2017-07-17")
        (chat,) = lines(out / "chats.jsonl")
        self.assertEqual([e["b"]["text"] for e in lines(out / chat["folder"] / "events.jsonl")],
                         [str(i) for i in range(2880)])
        first, second = (out / chat["folder"] / f"page-{n}.html" for n in (1, 2))
        self.assertIn(second.resolve(), Page(first).links)
        self.assertIn("2017-07-16 23:59:00 UTC", Page(second).text)

    def test_chats_are_listed_by_words_and_people_page_by_page(self):
        def listed(*words):
            return [chat["c"] for chat in json.loads(parley("chat", "list", "--json", *words))]

        def paged(*words):
            chats = listed("--limit", 2, *words)
            while page := listed("--limit", 2, "--after", chats[-1], *words):
                self.assertLessEqual(len(page), 2)
                chats += page
            return chats

        erin = User("erin")
        hers = [erin.ask("chat.new", key=f"k{i}", title=f"Z\u00fcrich {i}")["c"] for i in range(5)]
        until(lambda: len(erin.chats()) == 5)
        self.assertEqual(paged("--user", "erin"), sorted(hers))
        self.assertEqual(paged(), listed())
        self.assertEqual(sorted(listed("ZUR")), sorted(hers))
        self.assertEqual(listed("alice bob"), ["d/alice/bob"])
        self.assertRegex(parley("chat", "list", "3 zurich"), f"{hers[3]} +1 .* UTC +Z\u00fcrich 3\n$")

    def test_a_full_disk_is_an_error_and_nothing_is_left_on_it(self):
        """It is full in the first pages, in the last file, or has no more room for names."""
        disk = WORK / "disk"
        disk.mkdir()
        for room in ("size=4k", f"size={3 * len(CONTENT)}", "nr_inodes=8"):
            done = subprocess.run(
                ["unshare", "--map-root-user", "--mount", "sh", "-c",
                 f'mount -t tmpfs -o {room} none "$0" || exit; "$@"; echo "exit $?"; ls -A "$0"', disk,
                 *command("chat", "export", self.group, disk / "out")], capture_output=True, text=True)
            self.assertIn("out: No space left on device", done.stderr)
            self.assertEqual(done.stdout, "exit 1\n")

    def test_what_is_asked_for_wrongly_leaves_nothing(self):
        self.assertIn("no such chat", parley("chat", "export", "c/none", WORK / "full", code=1))
        self.assertEqual(list(WORK.glob("full*")), [])
        self.assertIn("already exists", parley("chat", "export", "all", WORK, code=1))


@needs_minio
class InBucket(unittest.TestCase):
    def test_files_come_from_the_bucket_that_is_named(self):
        store, front, content = PORT + 9, PORT + 1002, CONTENT * 30  # More than one range.
        minio(self.addCleanup, store, "chat")
        bucket = ["--s3", f"http://127.0.0.1:{store}/chat", "--s3-login", WORK / "s3.login"]
        extra_front(self.addCleanup, front, "--files", "s3", *bucket)
        carol, chat = User("carol"), "d/carol/carol"
        file = carol.ask("file.new", c=chat, size=len(content), name="large")["id"]

        def brought():
            told = json.loads(request(f"http://127.0.0.1:{front}/v1/file.put",
                                      json.dumps({"id": file}).encode(), carol.auth)[2])
            for part in told.get("parts", []):
                request(part["url"], content[part["from"]:part["to"]], part["headers"], "PUT")
            return told.get("done")

        until(brought)
        carol.send(chat, "in the bucket", media=[{"id": file}])
        self.assertIn("pass the --s3", parley("chat", "export", chat, WORK / "s3-out", code=1))
        parley("chat", "export", chat, WORK / "s3-out", *bucket)
        self.assertTrue((WORK / "s3-out/files" / file / "large").read_bytes() == content)


main(on_dev=True)
