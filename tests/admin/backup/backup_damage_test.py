"""Backups whose files are deleted, truncated or corrupted, in a local folder and in a bucket.

PARLEY_SEED selects the sequence of damage.
"""
import contextlib
import itertools
import json
import os
import random
import re
import shutil
import subprocess
import time
import unittest
from unittest import mock

from kit import (BUILD, DATA, HERE, PORT, SEED, SOAK, TESTED, WORK, User, at, checkpoint, cli, dev, dev_pid, lone_node,
                 main, metric, minio, needs_minio, paused, until, watch, write_settings)

dev().ok()
STORE = f"http://127.0.0.1:{PORT + 9}"
NEW = ["--nodes", f"127.0.0.1:{PORT + 2}"]
ALICE = User("alice")
CHATS = [f"d/alice/friend{i}" for i in range(9)]
SERIAL = itertools.count()


def run(*words, code=0, build=BUILD):
    done = cli(*words, build=build)
    assert code in (None, done.code), done
    return done


def write(chats=CHATS):
    for chat in chats:
        ALICE.send(chat, f"message {next(SERIAL)}")


def messages(cluster):
    """The texts of each chat that has any."""
    found = {chat: re.findall(r"message \d+", run("chat", "tail", chat, "--limit", 10000, *cluster,
                                                  code=None).stdout) for chat in CHATS}
    return {chat: texts for chat, texts in found.items() if texts}


@contextlib.contextmanager
def new_node(status):
    """Run a node on the folder `new` for a while. status: the exit code that shows it is up."""
    with lone_node(WORK / "new", 2) as node:
        watch("status", *NEW).want("the node is up", status)
        yield node


def empty_node():
    shutil.rmtree(WORK / "new", ignore_errors=True)
    return new_node(10)


class Folder:
    def __init__(self, name):
        self.path = WORK / name
        self.words = [self.path]

    def names(self):
        return sorted(str(path.relative_to(self.path)) for path in self.path.rglob("*")
                      if path.is_file() and path.name != "LOCK")

    def read(self, name):
        return (self.path / name).read_bytes()

    def write(self, name, content):
        (self.path / name).write_bytes(content)

    def delete(self, name):
        (self.path / name).unlink()


class Bucket:
    def __init__(self):
        (WORK / "key").write_text("key" * 16)
        self.words = ["s3://safe/damage", "--s3-endpoint", STORE, "--s3-login", WORK / "s3.login",
                      "--key", WORK / "key"]

    def ask(self, path, *words, content=None):
        return subprocess.run(
            ["curl", "-fsS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3",
             "--user", (WORK / "s3.login").read_text().strip(),
             "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *words, f"{STORE}/safe/{path}"],
            input=content, stdout=subprocess.PIPE, check=True).stdout

    def names(self):
        top = WORK / "s3/safe/damage"
        return sorted(str(path.parent.relative_to(top)) for path in top.rglob("xl.meta"))

    def read(self, name):
        return self.ask(f"damage/{name}")

    def write(self, name, content):
        self.ask(f"damage/{name}", "-X", "PUT", "--data-binary", "@-", content=content)

    def delete(self, name):
        self.ask(f"damage/{name}", "-X", "DELETE")


def flip(place, name, at=0.5):
    content = bytearray(place.read(name) or b"\0")
    content[int(at * len(content))] ^= 1
    place.write(name, content)


def damage(place, rng):
    names = place.names()
    if not names:
        return
    name = rng.choice(names[-8:] if rng.random() < 0.5 else names)
    how = rng.choice(["delete", "truncate", "flip", "flip", "overwrite"])
    print(how, name)
    if how == "delete":
        place.delete(name)
    elif how == "truncate":
        content = place.read(name)
        place.write(name, content[:rng.choice([0, int(rng.random() * len(content))])])
    elif how == "flip":
        flip(place, name, rng.random())
    else:
        place.write(name, place.read(rng.choice(names)))


def backup(place, *words, **how):
    return run("backup", *place.words, *HERE, *words, **how)


def verified_time():
    return metric(201, "parley_logd_backup_verified_timestamp_seconds")


def later_backup(place, *words):
    """The time of a backup that starts in a later second than all before it."""
    start = int(time.time())
    until(lambda: int(time.time()) > start)
    return json.loads(backup(place, "--json", *words).stdout)["time_ms"] // 1000


def feed_index(folder):
    """Return the checkpointed position of the chat lists' feed in partition 1, or None if it has none."""
    for line in map(json.loads, run("log", "dump", folder, "--json").stdout.split("\n")[:-1]):
        if line["what"] == "attribute" and (line.get("stream"), line.get("key")) == ("sys/feed/lists/1", "cursor"):
            value = bytes.fromhex(line["value_hex"]) if "value_hex" in line else line["value"].encode()
            return int.from_bytes(value[:8], "little")
    return None


def live_feed_index():
    """No command shows the cursor of a running cluster, so this reads a copy of the node's folder."""
    checkpoint(at(1))
    shutil.rmtree(WORK / "copy", ignore_errors=True)
    with paused(dev_pid("logd-1")):
        shutil.copytree(DATA / "logd-1", WORK / "copy")
    return feed_index(WORK / "copy")


class Damage(unittest.TestCase):
    def check_property(self, place, rounds):
        rng = random.Random(SEED)
        for left in reversed(range(rounds)):
            write(rng.sample(CHATS, rng.choice([0, 1, 4])))
            for _ in range(rng.choice([1, 1, 2, 5])):
                damage(place, rng)
            backup(place)
            run("backup", "verify", *place.words)
            if left % 25 == 0:
                with empty_node():
                    run("restore", *place.words, *NEW)
                    self.assertEqual(messages(NEW), messages(HERE))

    def test_after_any_damage_the_next_backup_can_be_restored(self):
        self.check_property(Folder("property"), 300 if SOAK else 10)

    @needs_minio
    def test_the_same_in_a_bucket(self):
        minio(self.addCleanup, PORT + 9, "safe")
        self.check_property(Bucket(), 60 if SOAK else 3)

    def test_a_backup_names_the_files_that_it_replaces(self):
        place = Folder("named")
        backup(place)
        place.delete("00000001-001.rows")
        flip(place, "00000001-002.rows")
        warnings = backup(place, build=TESTED).stderr
        self.assertIn("00000001-001.rows: not found", warnings)
        self.assertRegex(warnings, r"00000001-002\.rows: .*damaged")
        self.assertNotIn("warning", backup(place).stderr)

    def test_a_damaged_list_hides_no_other_backup(self):
        place = Folder("lists")
        write()
        backup(place)
        first = messages(HERE)
        write()
        backup(place)
        flip(place, "00000002.backup")
        listed = run("backup", "list", place.path, "--json", code=1)
        self.assertEqual([one["backup"] for one in json.loads(listed.stdout)], [1])
        self.assertRegex(listed.stderr, r"00000002\.backup: .*damaged")
        with empty_node():
            refusal = run("restore", place.path, *NEW, code=1).stderr
            advice = re.search(r"00000002.backup: .*damaged.*(--until) '(.*)'", refusal).groups()
            run("restore", place.path, *NEW, *advice)
            self.assertEqual(messages(NEW), first)
        place.delete("00000001.backup")
        with empty_node():
            run("restore", place.path, *NEW, "--salvage")
            self.assertEqual(messages(NEW), messages(HERE), "the rows need no list")

    def test_salvage_restores_the_other_partitions(self):
        place = Folder("salvage")
        for key in range(12):  # The feed that repairs chat lists moves its cursors for these.
            ALICE.do("chat.new", key=f"group {key}", title=f"group {key}", users=["bob"])
        until(live_feed_index, "the feed has stored its cursor")
        write()
        backup(place)
        first = messages(HERE)
        write()
        backup(place)
        second = messages(HERE)
        flip(place, "00000001-001.rows")
        flip(place, "00000002-002.rows")
        with empty_node() as node:
            self.assertIn("--salvage", run("restore", place.path, *NEW, code=1).stderr)
            done = run("restore", place.path, *NEW, "--salvage", "--json", build=TESTED)
            parts, found = json.loads(done.stdout)["partitions"], messages(NEW)
            checkpoint(NEW[-1])
            node.kill()
        self.assertEqual([part["source"] for part in parts[1:3]], ["none", "backup 1"])
        self.assertLess(parts[2]["time_ms"], parts[3]["time_ms"])
        states = {"lost" if chat not in found else "first" if found[chat] == first[chat] else
                  "second" if found[chat] == second[chat] else chat for chat in CHATS}
        self.assertEqual(states, {"lost", "first", "second"})
        self.assertEqual(feed_index(WORK / "new"), 0, "the feed starts over with its partition")

    def test_a_backup_after_a_rollback_has_only_the_new_history(self):
        """Without the revocations, nothing proves the rollback. rollback_test has the usual case."""
        place, chat = Folder("rollback"), CHATS[0]

        def post(count):
            for _ in range(count):
                run("chat", "post", chat, f"message {next(SERIAL)}", *NEW)
            run("backup", place.path, *NEW)

        write()
        run("backup", WORK / "seed", *HERE)
        with empty_node():
            run("restore", WORK / "seed", *NEW)
        shutil.copytree(WORK / "new", WORK / "snapshot", ignore=shutil.ignore_patterns("peers"))
        with new_node(0):
            run("user", "mute", "alice", "--hours", 1, *NEW)
            post(2)
        self.assertIn(b"a/silen", place.read("revocations/latest"))
        place.delete("revocations/latest")
        shutil.rmtree(WORK / "new")
        (WORK / "snapshot").rename(WORK / "new")
        with new_node(0):
            for _ in range(3):  # Every partition passes the index at which the last backup ends.
                for other in CHATS:
                    run("chat", "post", other, f"message {next(SERIAL)}", *NEW)
            post(4)
            expected = messages(NEW)
        self.assertNotIn(b"a/silen", place.read("revocations/latest"))
        with empty_node():
            run("restore", place.path, *NEW)
            self.assertEqual(messages(NEW), expected)

    def test_a_file_that_the_cluster_does_not_know_of_is_not_built_on(self):
        place = Folder("unknown")
        backup(place)
        place.write("00000002-001.rows", place.read("00000001-001.rows"))
        self.assertIn("full backup", backup(place).stderr)
        place.delete("00000003.backup")
        self.assertNotIn("warning", backup(place).stderr, "an interrupted backup is continued")

    def test_the_metric_has_the_time_of_the_last_verified_backup(self):
        (WORK / "etc").mkdir()
        write_settings(WORK / "etc/parley.ini", nodes=at(1))
        self.enterContext(mock.patch.dict(os.environ, PARLEY_CONFIG=str(WORK / "etc/parley.ini")))
        place = Folder("metric")
        run("backup", "init", place.path, *HERE)
        first = later_backup(place)
        until(lambda: verified_time() == first)
        place.words = []  # A scheduled backup checks only the sizes of the earlier files.
        (name,) = (name for name in place.names() if name.endswith("00000001-001.rows"))
        flip(place, name)
        second = later_backup(place)
        self.assertIn("back up again", run("backup", "verify", *HERE, code=1).stderr)
        self.assertEqual(verified_time(), first)
        flip(place, name)
        run("backup", "verify", *HERE, build=TESTED)
        until(lambda: verified_time() == second)


main(buffer=True)
