"""Backups in a bucket of MinIO: made, interrupted, checked, restored; and an operator's mistakes."""
import json
import random
import re
import subprocess
import unittest

from kit import HERE, PORT, TESTED, WORK, User, cli, lone_node, main, minio, needs_minio, run, until

STORE = PORT + 9
BUCKET = WORK / "s3/safe"
PLACE = "s3://safe/parley/12"
CONTENT = random.Random(3).randbytes(20 << 20)  # Three parts.


def words(*command, login="s3.login", key="key"):
    return [TESTED / "parley", *map(str, command), "--s3-endpoint", f"http://127.0.0.1:{STORE}",
            "--s3-login", str(WORK / login), "--key", str(WORK / key)]


def said(*command, code=0, **how):
    return run(*words(*command, **how)).want("parley", code).out


def halves():
    """Of uploads that were begun: our mark, and MinIO's parts."""
    return [*BUCKET.glob("parley/12/*.new"), *WORK.glob("s3/.minio.sys/multipart/*/*/xl.meta")]


@needs_minio
class InBucket(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        minio(cls.addClassCleanup, STORE, "safe")
        (WORK / "wrong.login").write_text("parley:another-word\n")
        for key in ("key", "wrong.key"):
            (WORK / key).write_text(key * 16)

    def test_a_backup_that_was_killed_goes_on_and_is_restored(self):
        alice, chat = User("alice"), "d/alice/alice"
        alice.send(chat, "first", media=[{"id": alice.upload(chat, "large", CONTENT)}])
        with subprocess.Popen(words("backup", PLACE, *HERE, "--rate", 8, "--json")) as slow:
            until(lambda: list(BUCKET.glob("parley/12/*.new")) or slow.poll() is not None)
            slow.kill()
        said("backup", PLACE + "/", *HERE)
        self.assertEqual(halves(), [])
        alice.send(chat, "second")
        gone = alice.send(chat, "taken back")
        self.assertLess(json.loads(said("backup", PLACE, *HERE, "--json"))["bytes"], 100000)
        alice.send(chat, k="del", re=gone)
        said("backup", "revocations", PLACE, *HERE)
        self.assertGreaterEqual(len(json.loads(said("backup", "list", PLACE, "--json"))), 2)
        whole = json.loads(said("backup", "verify", PLACE, "--json"))
        self.assertGreater(whole["bytes"], len(CONTENT))
        self.assertIn("--key", said("backup", "verify", PLACE, key="wrong.key", code=1))

        new = f"127.0.0.1:{PORT + 2}"
        self.enterContext(lone_node(WORK / "new", 2))
        self.assertIn("1 message deleted", said("restore", PLACE, "--nodes", new))
        cli("chat", "export", chat, WORK / "out", "--nodes", new).ok()
        self.assertTrue([path.read_bytes() for path in WORK.glob("out/files/*/*")] == [CONTENT])

    def test_temporary_credentials_come_from_the_environment(self):
        issued = subprocess.run(["curl", "-sS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:sts",
                                 "-u", "parley:a-secret-word", "-d", "Action=AssumeRole&Version=2011-06-15",
                                 f"http://127.0.0.1:{STORE}/"], capture_output=True, text=True).stdout
        names = {"AWS_ACCESS_KEY_ID": "AccessKeyId", "AWS_SECRET_ACCESS_KEY": "SecretAccessKey",
                 "AWS_SESSION_TOKEN": "SessionToken"}
        key = {name: re.search(f"<{tag}>(.*?)<", issued)[1] for name, tag in names.items()}
        command = [TESTED / "parley", "backup", "verify", "s3://safe/other",
                   "--s3-endpoint", f"http://127.0.0.1:{STORE}"]
        for more, expected in ({}, "no complete backup"), ({"AWS_SESSION_TOKEN": ""}, "InvalidTokenId"):
            self.assertIn(expected, subprocess.run(command, env={**key, **more}, capture_output=True, text=True).stderr)

    def test_mistakes_are_named(self):
        self.assertIn("NoSuchBucket", said("backup", "s3://sage/x", *HERE, code=1))
        self.assertIn("SignatureDoesNotMatch",
                      said("backup", PLACE, *HERE, login="wrong.login", code=1))
        self.assertIn("no complete backup", said("backup", "verify", "s3://safe/other", code=1))
        self.assertIn("s3://BUCKET/NAME", said("backup", "safe/x", *HERE, code=2))
        self.assertIn("letters, digits", said("backup", "s3://safe/a b", *HERE, code=2))


main(on_dev=True)
