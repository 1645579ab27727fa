"""The inbox cursor on a cluster with far more partitions than a user has chats."""
import unittest

from kit import SOAK, User, dev, main

CHATS = [f"d/ann/friend{i}" for i in range(40)]


def sync(user, cursor):
    """The chats that changed since the cursor, read in small pages, and the next cursor."""
    chats, page = [], {"iv": cursor, "more": True}
    while page["more"]:
        page = user.ask("inbox", iv=page["iv"], limit=3)
        chats += [row["c"] for row in page["chats"]]
    return chats, page["iv"]


class Cursor(unittest.TestCase):
    def test_it_is_short_and_reports_exactly_what_changed(self):
        dev(partitions=1024 if SOAK else 256).ok()
        ann = User("ann")
        for chat in CHATS:
            ann.send(chat, "hello")
        chats, cursor = sync(ann, "2.0")
        self.assertEqual(set(chats), set(CHATS))
        self.assertLess(len(cursor), 10 * len(CHATS))
        self.assertEqual(sync(ann, cursor)[0], [])
        for chat in CHATS[::3]:
            ann.send(chat, "again")
        chats, cursor = sync(ann, cursor)
        self.assertEqual(sorted(chats), sorted(CHATS[::3]))
        self.assertEqual(sync(ann, cursor)[0], [])


main()
