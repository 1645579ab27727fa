"""`parley dev --demo` fills a new cluster with sample data, once, and never touches one that has other data."""
import json
import re
import unittest

from kit import DATA, WORK, User, dev, main, post, run, stop_dev


def start(*options):
    return dev(*options, partitions=1)


class Demo(unittest.TestCase):
    def test_only_a_new_cluster_gets_sample_data(self):
        run("git", "init", WORK).ok()
        start().ok()
        stop_dev()
        start("--demo").want("an existing cluster is refused", 2, "--demo needs a new cluster")
        start("--demo", "--fresh", "--restore", WORK).want("a backup is refused", 2, "--demo and --restore")

        links = start("--demo", "--fresh").want("a new cluster", 0, "sample data", "Priya", "#join=").out
        self.assertNotRegex((DATA / "import-1.log").read_text(), "(?i)skipped: .*(message|reaction|user)",
                            "the import skips no content")
        priya = User("priya", re.search(r"#token=(\S+)", links)[1])
        for text in '"name": "Fernway Bikes"', '"sample": true':
            self.assertIn(text, json.dumps(priya.ask("org.get")), "the company is marked")
        for text in '"title": "Head of Product"', '"rank": "admin"':
            self.assertIn(text, json.dumps(priya.ask("me.get")), "the first link logs in an administrator")

        self.assertEqual(priya.ask("admin.users.count")["admins"], 1, "the console lists her")

        waiting = {item["kind"] for item in priya.ask("activity")["items"] if item["unread"]}
        self.assertEqual(waiting, {"mention", "reply"}, "a mention and a reply wait for her")
        self.assertEqual(len(priya.ask("activity", kinds=["reaction"])["items"]), 1, "so does a reaction")
        unread = sorted(row["c"][0] for row in priya.ask("inbox")["chats"] if row.get("unread"))
        self.assertEqual(unread, ["c", "c", "d", "d"], "two channels and two direct messages are unread")

        joined = post("join", {"code": re.search(r"#join=(\S+)", links)[1], "name": "Visitor"})
        self.assertIn("channel", joined, "a visitor lands in a channel")
        visitor = User(joined["user"])
        history = visitor.ask("hist", c=joined["channel"])
        self.assertIn("This is sample data", str(history), "the visitor reads its history")

        stop_dev()
        start("--demo").want("a second start", 0, "Priya")
        self.assertEqual(visitor.ask("hist", c=joined["channel"]), history, "a second start adds nothing")
        self.assertEqual(run("git", "-C", DATA, "status", "--porcelain", ".").ok().out, "", "git ignores the secrets")


main()
