"""The encrypted documents: only their key opens them, concurrent writes conflict, and they never go back in time."""
import json
import os
import pty
import tempfile
import unittest
from pathlib import Path

from kit import DATA, WORK, main, parley


def machine(secret="a" * 64):
    """Return the key file of a machine that has seen no document yet."""
    key = Path(tempfile.mkdtemp(dir=WORK)) / "config.key"
    key.write_text(secret)
    return key


def get(key, name):
    return json.loads(parley("vault", "get", name, "--key", key))


def put(key, name, content, serial=0, code=0):
    return parley("vault", "put", name, "--key", key, input=json.dumps({"serial": serial, "content": content}),
                  code=code)


class Vault(unittest.TestCase):
    def test_only_the_key_opens_a_document(self):
        secret = os.urandom(16).hex()
        put(machine(), "private", {"password": secret})
        self.assertEqual(get(machine("\ufeff" + "a" * 64 + "\r\n"), "private")["content"], {"password": secret})
        self.assertIn("does not open", put(machine("b" * 64), "private", {}, code=1))
        self.assertEqual({secret.encode() in file.read_bytes() for file in DATA.rglob("*.wal")}, {False})
        parley("vault", "get", "private", "--key", machine(), stdout=pty.openpty()[1], code=2)

    def test_a_large_document_shrinks_again_and_a_stale_write_conflicts(self):
        key, large = machine(), {"text": os.urandom(95 * 1024).hex()}
        self.assertIn("the limit is 192 KiB", put(key, "large", {"text": "x" * 192 * 1024}, code=1))
        put(key, "large", large)
        stored = get(machine(), "large")
        self.assertEqual(stored["content"], large)
        put(key, "large", {"text": "small"}, stored["serial"])
        put(key, "large", {"text": "stale"}, stored["serial"], code=11)
        self.assertEqual(get(machine(), "large")["content"], {"text": "small"})

    def test_the_newest_version_that_any_machine_has_seen_comes_back(self):
        behind, current = machine(), machine()
        put(behind, "versions", {"version": 1})
        put(current, "versions", {"version": 2}, get(current, "versions")["serial"])
        parley("vault", "discard", "versions", "--key", behind)
        self.assertEqual([get(key, "versions")["content"]["version"] for key in (behind, current, behind)], [1, 2, 2])

    def test_a_later_write_of_the_old_cluster_does_not_replace_a_rebuilt_document(self):
        rebuilt, old = machine(), machine()
        put(rebuilt, "members", {"generation": 1})
        parley("vault", "discard", "members", "--key", old)
        put(old, "members", {"old": True})
        self.assertEqual([get(key, "members")["content"] for key in (rebuilt, old)], [{"generation": 1}] * 2)

    def test_a_document_does_not_open_under_another_name(self):
        key = machine()
        put(key, "original", {"a": 1})
        (key.parent / "vault/original").rename(key.parent / "vault/renamed")
        self.assertEqual(get(key, "renamed"), {"serial": 0, "content": {}})


if __name__ == "__main__":
    main(on_dev=True)
