"""One pass through the commands that move data: import, backup, erase, restore and export."""
import unittest

from kit import WORK, User, dev, lines, main, parley, until, zipped

PEOPLE = ["ana", "bob"]
SLACK = {
    "users.json": [{"id": name, "name": name, "profile": {"real_name": name}} for name in PEOPLE],
    "channels.json": [{"id": "C1", "name": "harbor", "members": PEOPLE}],
    "harbor/2017-07-14.json": [{"user": name, "ts": f"{1500000000 + i}.000100", "text": f"from {name}"}
                               for i, name in enumerate(PEOPLE)],
}


def exported_texts(folder):
    parley("chat", "export", "harbor", folder)
    (chat,) = lines(folder / "chats.jsonl")
    events = lines(folder / chat["folder"] / "events.jsonl")
    return [event["b"]["text"] for event in events if event["k"] == "msg" and "b" in event]


class RoundTrip(unittest.TestCase):
    def test_a_restore_has_the_backups_data_except_for_an_erased_user(self):
        backup = WORK / "backup"
        parley("import", zipped("slack.zip", SLACK), cwd=WORK)
        ana = User.named("ana")
        chat = until(lambda: ana.chats().get("harbor"))["c"]
        ana.send(chat, "a file", media=[{"id": ana.upload(chat, "tides.txt", b"high at noon")}])
        self.assertEqual(exported_texts(WORK / "before"), ["from ana", "from bob", "a file"])

        parley("backup", backup)
        ana.send(chat, "too late")
        parley("user", "erase", "--yes", "bob")
        parley("backup", "revocations", backup)
        self.assertEqual(exported_texts(WORK / "erased"), ["from ana", "a file", "too late"])

        dev("--fresh", "--restore", backup).ok()
        self.assertEqual(exported_texts(WORK / "after"), ["from ana", "a file"])
        self.assertEqual([file.read_bytes() for file in WORK.glob("after/files/*/*")], [b"high at noon"])


main(on_dev=True)
