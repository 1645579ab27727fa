"""What `parley user erase` leaves on the disks, as `parley log search` finds it.

The cluster is stopped for each look. Its clock on the wall is put forward by libfaketime."""
import contextlib
import json
import os
import re
import sqlite3
import subprocess
import unittest
from pathlib import Path

from rig import PORT, WORK, User, direct, helper, request, until

DATA = WORK / "data"
NODE, CLOCK = DATA / "logd-1", WORK / "clock"
NAME, LOGIN, EARLIER = "Zo\u00eb Quillfeather", "zq@heron.example", "Wrenfield"
SAID = "meet me at the \u00e9tang behind xylophonics"
HERS = [NAME, "quillfeather", EARLIER, LOGIN, SAID, "kestrel"]
DELETED = ["osprey-plans.txt", "ospreys nest"]  # The name and content of another user's file.


def search(folder, *texts, code=1, program="PARLEY"):
    done = subprocess.run([os.environ[program], "log", "search", folder, *texts, "--json"],
                          capture_output=True, text=True)
    assert done.returncode == code and "Sanitizer" not in done.stderr, done
    return json.loads(done.stdout)["found"], done.stderr


def texts(found, ending, where=None):
    return {one["text"] for one in found if one["file"].endswith(ending) and where in (None, one["in"])}


def hours_later(hours):
    CLOCK.with_suffix(".new").write_text(f"+{hours}h")
    CLOCK.with_suffix(".new").rename(CLOCK)


def later(*words):
    """A command that goes by that clock, as do the daemons that it starts."""
    (library,) = Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
    helper(*words, env={
        **os.environ, "LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": str(CLOCK),
        "FAKETIME_NO_CACHE": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1"})


def metric(name):
    """Of all partitions together."""
    text = request(f"http://127.0.0.1:{PORT + 201}/metrics")[2].decode()
    return sum(map(int, re.findall(f"^parley_logd_part_{name}{{.* (\\d+)$", text, re.M)))


def index_rows(which):
    (index,) = DATA.glob("*/search.db")
    with contextlib.closing(sqlite3.connect(index)) as db:
        return db.execute(f"SELECT count(*) FROM {which}").fetchone()[0]


class Traces(unittest.TestCase):
    def write(self):
        """All of it comes into runs."""
        alice, zoe = User("alice"), User.joined(EARLIER, LOGIN)
        zoe.do("me.set", name=NAME, status="kestrel")
        group = zoe.ask("chat.new", key="g", title="ours", users=["alice"])["c"]
        file = zoe.upload(group, "kestrel.txt", b"kestrel " * 9000)
        said = zoe.send(group, (SAID + " ") * 50, media=[{"id": file}])
        alice.send(direct(alice, zoe), fwd={"c": group, "s": said})
        alice.send(group, "xylophones stay behind")
        self.file = alice.upload(group, DELETED[0], DELETED[1].encode())
        self.group, self.carrier = group, alice.send(group, "see this", media=[{"id": self.file}])
        until(lambda: len(alice.ask("find", q="behind")["hits"]) == 3)
        hours_later(2)
        until(lambda: len({run.parent for run in NODE.glob("*/*.run")}) == 4)
        return alice, zoe

    def let_half_a_day_pass(self):
        logs = sorted(NODE.glob("wal/*.wal"))[:-1]  # The last one is newer than this start.
        hours_later(15)
        until(lambda: not any(log.exists() for log in logs))
        until(lambda: metric("erased_ms") == 0 and metric("runs") == len(list(NODE.glob("*/*.run"))))
        until(lambda: index_rows("dirty") == 0)

    def test_all_that_is_hers_is_found_before_and_nothing_but_her_id_a_day_after(self):
        self.assertIn("stop it first", search(NODE, NAME)[1])
        helper("dev", "--stop")
        hours_later(0)
        later("dev", "--detach")
        alice, zoe = self.write()
        helper("dev", "--stop")
        found, _ = search(DATA, *HERS)
        self.assertEqual((texts(found, ".run"), texts(found, ".wal")), (set(HERS), set(HERS)))
        self.assertEqual(texts(found, "", "messages"), {SAID, "kestrel"})
        self.assertEqual(texts(search(DATA, *DELETED)[0], ".run"), set(DELETED))

        later("dev", "--detach")
        alice.send(self.group, k="del", re=self.carrier)
        until(lambda: alice.download(self.group, self.file) == 404)
        later("user", "erase", LOGIN)
        until(lambda: len(alice.ask("find", q="behind")["hits"]) == 1)
        # A search hides them before the index has deleted them, which it must have done by the next start.
        until(lambda: index_rows("message WHERE text LIKE '%xylophonics%' OR text LIKE '%kestrel%'") == 0)
        helper("dev", "--stop")
        later("dev", "--detach")  # An index forgets when it starts, and then every hour.
        self.let_half_a_day_pass()
        helper("dev", "--stop")
        search(DATA, *HERS, "xylophonics", code=0, program="RELEASE")
        search(DATA, *DELETED, code=0, program="RELEASE")
        found, _ = search(NODE, zoe.id, "xylophones stay", "login/name/", program="RELEASE")
        self.assertEqual(texts(found, ".run"), {zoe.id, "xylophones stay", "login/name/"})
        self.assertEqual({one["in"][:6] for one in found if one["text"] == "login/name/"}, {"login/"})

    def test_what_cannot_be_searched_is_not_called_clean(self):
        folder = WORK / "other"
        folder.mkdir()
        self.assertIn("no data directory", search(folder, "anything")[1])
        (folder / "LOCK").touch()
        search(folder, "anything", code=0)
        (folder / "stray").write_bytes(bytes((1 << 20) - 3) + b"AnyThing")  # Over two pieces.
        self.assertEqual(search(folder, "anything")[0][0]["in"], f"byte {(1 << 20) - 3}")
        (folder / "stray").write_bytes(b"parlyrun" + bytes(100))
        self.assertIn(f"cannot search {folder}/stray", search(folder, "anything")[1])


unittest.main()
