"""No copy of a cluster that is encrypted at rest puts its messages on a disk in plain text."""
import os
from pathlib import Path

from kit import PORT, OneNodeCase, at, cli, main, run, write_settings

CHAT, TEXT = "d/alice/alice", "Qz7Xw2Vk9Jp4"


def has_text(folder):
    return any(TEXT.encode() in path.read_bytes() for path in Path(folder).rglob("*") if path.is_file())


class Copies(OneNodeCase):
    def setUp(self):
        super().setUp()
        cli("data-key", "add", "data.key").ok()
        self.stop()
        self.cluster.node(1, data_key="data.key")
        self.cluster.front(1, nodes=at(1))
        self.alice.send(CHAT, TEXT)
        self.key = "--key", self.cluster.secret

    def test_a_backup_uses_the_saved_key_or_is_refused(self):
        self.parley("backup", "second").want("no key", 1, "encrypted at rest", "--key")
        os.mkdir("etc")
        write_settings(Path("etc/parley.ini"), nodes=at(1))
        machine = {**os.environ, "PARLEY_CONFIG": os.path.abspath("etc/parley.ini")}
        cli("backup", "init", "first", env=machine).ok()
        cli("backup", "second", env=machine).want("the saved key", 0, "recovery.json")
        self.assertFalse(has_text("second"))
        cli("backup", "verify", "second", env=machine).ok()

    def test_a_restore_and_a_recovery_refuse_a_node_without_a_key(self):
        self.init_repository("backups", *self.key)
        cli("backup").ok()
        os.environ["PARLEY_CONFIG"] = os.devnull
        self.stop()
        os.rename(self.cluster.folder(1), "survivor")
        self.cluster.start(1)
        (month,) = Path("backups").glob("2*")
        for words in (["restore", "backups", *self.key], ["restore", month, *self.key],
                      ["cluster", "recover", "survivor", "--data-key", "data.key"]):
            self.parley(*words, "--nodes", at(1)).want(words[0], 1, "encrypted at rest", "data-key")
        self.cluster.stop(1)
        self.cluster.dev("--restore", "backups", *self.key, "--nodes", 1, "--frontends", 1)
        self.assertIn(TEXT, cli("chat", "tail", CHAT, "--dir", "dev").ok().stdout)
        self.assertFalse(has_text("dev"))

    def test_a_drill_keeps_its_key_in_memory_and_is_deleted_when_it_stops(self):
        cli("backup", "backups", *self.key).ok()
        self.stop()
        drill = "restore", "backups", *self.key, "--drill", "--dir", "dev", "--port", PORT
        self.parley(*drill).ok()
        self.assertIn(TEXT, cli("chat", "tail", CHAT, "--dir", "dev").ok().stdout)
        self.assertFalse(has_text("dev") or list(Path("dev").glob("*.key")))
        self.parley("dev", "--stop", "--dir", "dev").ok()
        self.assertFalse(Path("dev").exists())
        self.parley(*drill, "--dry-run").want("only a check", 0, "1 chat")
        self.assertFalse(Path("dev").exists())

    def test_the_temporary_file_of_a_chat_restore_is_encrypted(self):
        chat = self.alice.ask("chat.new", key="party", title="Party")["c"]
        for _ in range(800):  # Together they exceed SQLite's cache.
            self.alice.send(chat, TEXT * 2500)
        cli("backup", "backups", *self.key).ok()
        run("strace", "-f", "-o", "trace", "-e", "trace=pwrite64", "-s", 100,
            self.cluster.build / "parley", "chat", "restore", "backups", chat, *self.key).ok()
        trace = Path("trace").read_text()
        self.assertTrue(trace.count("pwrite64") > 100 and TEXT not in trace)


main()
