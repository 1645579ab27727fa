"""`parley import`: what it understands of Slack's and Mattermost's records, and of mapping files."""
import json
import time
import unittest

from rig import WORK, User, helper, parley, post, zipped

THEN = 1500000000  # Seconds.
DAY = "2017-07-14.json"


def member(key, email=None, **more):
    return {"id": key, "name": key.lower(), "profile": {"real_name": key, "email": email}, **more}


def said(user, second, text, **more):
    return {"type": "message", "user": user, "ts": f"{THEN + second}.000100", "text": text, **more}


class Times(unittest.TestCase):
    def test_inbox_and_history_go_by_the_original_time(self):
        today = int(time.time()) - 60 - THEN
        days = {"today": [today], "old": [*range(0, 4000, 100)], "ancient": [1 - THEN],
                "ancient too": [2 - THEN], "empty": []}
        parley("import", zipped("times.zip", {
            "users.json": [member("Utimes")],
            "channels.json": [{"id": name, "name": name, "members": ["Utimes"]} for name in days],
            **{f"{name}/{DAY}": [said("Utimes", second, str(second)) for second in seconds]
               for name, seconds in days.items()}}))
        user = User.named("Utimes")
        chats = {entry["c"]: title for title, entry in user.chats().items()}
        old = next(chat for chat, title in chats.items() if title == "old")

        def order():
            titles, page = [], {"more": True}
            while page["more"] and len(titles) <= len(days):
                page = user.ask("inbox", limit=1, **{k: page[k] for k in page.keys() & {"before"}})
                titles += [chats[entry["c"]] for entry in page["chats"]]
            self.assertCountEqual(titles, days)
            return titles[:2]

        def first_at(second):
            found = {tuple(event["s"] for event in user.ask(
                "hist", c=old, at=(THEN + second) * 1000, limit=1, fold=fold)["ev"])
                for fold in (False, True)}
            self.assertEqual(len(found), 1, found)
            return found.pop()

        self.assertEqual(order(), ["today", "old"])
        self.assertEqual([first_at(second) for second in (-5, 100, 101, 2500, 3900, 3901)],
                         [(1,), (2,), (3,), (26,), (40,), ()])
        user.send(old, "written here")
        user.send(old, k="del", re=6)
        self.assertEqual(order(), ["old", "today"])
        self.assertEqual([first_at(second) for second in (700, 3901, today + 86400)],
                         [(8,), (41,), ()])


unittest.main()
