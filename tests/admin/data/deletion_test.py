"""A person at a terminal sees what a command is about to delete, and can back out. A script needs --yes."""
import json
import os
import pty
import time
import unittest

from kit import User, command, helper, main, parley, run, until, zipped

DAY = 86400
QUESTION = "Continue? [y/N]"


def at_terminal(answer, *words):
    """Return the exit code and everything that the command printed."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.execv(command()[0], command(*words))
    os.write(terminal, answer.encode() + b"\n")
    shown = b""
    with open(terminal, "rb", buffering=0) as screen:
        try:
            while chunk := screen.read(4096):
                shown += chunk
        except OSError:  # The command has closed the terminal.
            pass
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), shown.decode()


def answer(*words):
    return json.loads(parley(*words, "--json"))


def first_record(chat):
    return json.loads(helper("retention", chat, "--json"))["first"]


class Deletion(unittest.TestCase):
    def import_channels(self, *names):
        """Each gets five messages from a year ago and three from last week."""
        user = f"U{names[0]}"
        times = [int(time.time()) - days * DAY + i for days, count in ((365, 5), (7, 3)) for i in range(count)]
        day = [{"type": "message", "user": user, "ts": f"{at}.000100", "text": "x" * 1000} for at in times]
        helper("import", zipped(f"{names[0]}.zip", {
            "users.json": [{"id": user, "name": names[0], "profile": {"email": f"{names[0]}@example.org"}}],
            "channels.json": [{"id": f"C{name}", "name": name, "members": [user]} for name in names],
            **{f"{name}/2026-01-01.json": day for name in names}}))

    def test_the_default_policy_deletes_what_it_announced_and_only_after_a_yes(self):
        self.import_channels("red", "blue", "held")
        self.addCleanup(helper, "org", "retention", "--forever")
        helper("retention", "held", "--forever")
        words = "org", "retention", "--days", 90
        announced = answer(*words, "--dry-run")
        self.assertEqual(announced["chats"], 2)
        self.assertEqual(answer("org", "retention", "direct", "--days", 90, "--dry-run")["records"], 0)
        sentence = f"would delete {announced['records']} records in 2 chats"
        self.assertIn(sentence, parley(*words, "--dry-run"))
        for refusal in "", "no":
            code, shown = at_terminal(refusal, *words)
            self.assertEqual((code, sentence in shown), (2, True), shown)
        self.assertEqual(answer("org", "retention")["groups_ms"], 0)
        self.assertEqual(at_terminal("y", *words)[0], 0)
        until(lambda: first_record("red") > 5 and first_record("blue") > 5)
        self.assertEqual(sum(first_record(chat) - 1 for chat in ("red", "blue", "held")), announced["records"])
        code, shown = at_terminal("", "retention", "held", "--default")
        self.assertEqual(code, 2, shown)
        self.assertIn(f"would delete {first_record('red') - 1} records in 1 chat ", shown)

    def test_a_limit_in_bytes_never_deletes_more_than_it_announced(self):
        ana, chat = User("ana"), "d/ana/ana"
        for _ in range(10):
            last = ana.send(chat, "x" * 1000)
        words = "retention", chat, "--bytes", 3500
        announced = answer(*words, "--dry-run")["records"]
        self.assertEqual(announced, last - 4)
        self.assertEqual(at_terminal("n", *words)[0], 2)
        self.assertNotIn("keep_bytes", answer("retention", chat))
        parley(*words, "--yes")
        self.assertLessEqual(until(lambda: first_record(chat) - 1), announced)

    def test_a_script_is_told_the_amount_and_deletes_only_with_yes(self):
        self.import_channels("piped", "parsed")
        for chat, form in ("piped", ()), ("parsed", ("--json",)):
            for words, unit in (("retention", chat, "--days", 90), "record"), (("chat", "delete", chat), "message"):
                count = answer(*words, "--dry-run")[unit + "s"]
                run(*command(*words, *form)).want("no confirmation", 2, f" {count} {unit}", "pass --yes")
                self.assertEqual(answer(*words, "--dry-run")[unit + "s"], count)
                if form:
                    self.assertEqual(answer(*words, "--yes")["deleting"][unit + "s"], count)
                else:
                    run(*command(*words, "--yes")).want("the amount", 0, f" {count} {unit}")
                if unit == "record":
                    until(lambda: first_record(chat) > count)

    def test_every_command_that_deletes_refuses_in_a_script(self):
        self.import_channels("kept", "case")
        helper("hold", "add", "case")
        helper("usergroup", "create", "crew")
        helper("namespace", "create", "shop")
        for words in ("org retention --days 3", "hold lift case", "user erase kept@example.org",
                      "usergroup delete crew", "stream delete shop/orders", "namespace remove shop"):
            run(*command(*words.split())).want(words, 2, "pass --yes")
        self.assertEqual(answer("org", "retention")["groups_ms"], 0)
        for words, name in (("hold list", "case"), ("user list", "kept@example.org"), ("usergroup list", "crew"),
                            ("namespace list", "shop")):
            self.assertIn(name, helper(*words.split()))
        helper("chat", "delete", "kept", "--now", "--yes")  # Other tests count what the default policy would delete.

    def test_a_policy_that_deletes_nothing_now_needs_no_answer(self):
        User("ben").send("d/ben/ben", "today")
        code, shown = at_terminal("", "retention", "d/ben/ben", "--days", 30)
        self.assertEqual((code, QUESTION in shown), (0, False), shown)

    def test_deleting_a_group_and_erasing_a_user_need_a_yes(self):
        eve = User("eve")
        eve.do("me.set", name="Eve")
        group = eve.ask("chat.new", key="g", title="Party", users=["fay"])["c"]
        message = eve.send(group, "still here", media=[{"id": eve.upload(group, "plan.txt", b"plan")}])
        eve.send(group, k="del", re=eve.send(group, "already deleted"))
        User("fay").send(group, k="react", re=message, b={"e": "👍", "on": True})
        User("fay").send(group, "a reply", th=message)
        for _ in range(2):
            eve.send("d/eve/eve", "a note")
        for words, amount in [(("chat", "delete", group), "2 messages, 1 reaction and 1 attachment."),
                              (("user", "erase", "eve"), "3 messages, 0 reactions and 1 attachment in 2 chats.")]:
            code, shown = at_terminal("", *words)
            self.assertEqual((code, amount in shown, QUESTION in shown), (2, True, True), shown)
            self.assertIn(amount, parley(*words, "--dry-run"))
        self.assertIn("still here", helper("chat", "tail", group))
        for words in ("chat", "delete", group), ("user", "erase", "eve"):
            self.assertEqual(at_terminal("yes", *words)[0], 0)
        self.assertIn(group, [chat["c"] for chat in answer("chat", "list", "deleted") if chat["deleted"]])


main(on_dev=True)
