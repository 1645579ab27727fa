"""What `parley user erase` leaves on the disks, as `parley log search` finds it.

The cluster is stopped for each look. Its clock on the wall is put forward by libfaketime."""
import unittest

from kit import BUILD, DATA, TESTED, WORK, User, at, checkpoint, cli, direct, helper, main, resume_dev, stop_dev, until
from traces import NODE, faked_clock, hours_later, index_rows, let_half_a_day_pass, write_runs

NAME, LOGIN, EARLIER = "Zo\u00eb Quillfeather", "zq@heron.example", "Wrenfield"
SAID = "meet me at the \u00e9tang behind xylophonics"
HERS = [NAME, "quillfeather", EARLIER, LOGIN, SAID, "kestrel"]
DELETED = ["osprey-plans.txt", "ospreys nest"]  # The name and content of another user's file.


def search(folder, *texts, code=1, build=TESTED):
    done = cli("log", "search", folder, *texts, "--json", build=build).want("a search", code)
    return done.json["found"], done.stderr


def texts(found, ending, where=None):
    return {one["text"] for one in found if one["file"].endswith(ending) and where in (None, one["in"])}


class Traces(unittest.TestCase):
    def write(self):
        """All of it comes into runs."""
        alice, zoe = User("alice"), User.joined(EARLIER, LOGIN)
        checkpoint(at(1))  # The hourly purge would keep her earlier name out of a later run.
        zoe.do("me.set", name=NAME, status="kestrel")
        group = zoe.ask("chat.new", key="g", title="ours", users=["alice"])["c"]
        file = zoe.upload(group, "kestrel.txt", b"kestrel " * 9000)
        said = zoe.send(group, (SAID + " ") * 50, media=[{"id": file}])
        alice.send(direct(alice, zoe), fwd={"c": group, "s": said})
        alice.send(group, "xylophones stay behind")
        self.file = alice.upload(group, DELETED[0], DELETED[1].encode())
        self.group, self.carrier = group, alice.send(group, "see this", media=[{"id": self.file}])
        until(lambda: len(alice.ask("find", q="behind")["hits"]) == 3)
        checkpoint(at(1))
        write_runs(2)
        return alice, zoe

    def test_all_that_is_hers_is_found_before_and_nothing_but_her_id_a_day_after(self):
        self.assertIn("stop it first", search(NODE, NAME)[1])
        stop_dev()
        hours_later(0)
        resume_dev(env=faked_clock()).ok()
        alice, zoe = self.write()
        stop_dev()
        found, _ = search(DATA, *HERS)
        self.assertEqual((texts(found, ".run"), texts(found, ".wal")), (set(HERS), set(HERS)))
        self.assertEqual(texts(found, "", "messages"), {SAID, "kestrel"})
        self.assertEqual(texts(search(DATA, *DELETED)[0], ".run"), set(DELETED))

        resume_dev(env=faked_clock()).ok()
        alice.send(self.group, k="del", re=self.carrier)
        until(lambda: alice.download(self.group, self.file) == 404)
        helper("user", "erase", "--yes", LOGIN, env=faked_clock())
        until(lambda: len(alice.ask("find", q="behind")["hits"]) == 1)
        # A search hides them before the index has deleted them, which it must have done by the next start.
        until(lambda: index_rows("message WHERE text LIKE '%xylophonics%' OR text LIKE '%kestrel%'") == 0)
        stop_dev()
        resume_dev(env=faked_clock()).ok()  # An index forgets when it starts, and then every hour.
        let_half_a_day_pass(15)
        stop_dev()
        search(DATA, *HERS, "xylophonics", code=0, build=BUILD)
        search(DATA, *DELETED, code=0, build=BUILD)
        found, _ = search(NODE, zoe.id, "xylophones stay", "login/name/", build=BUILD)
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


main(on_dev=True)
