"""A restore uses the newest backup. This is the smallest test that catches the bug backup_behind."""
from kit import ClusterCase, at, cli, main

OLD, NEW, CHAT = f"--nodes={at(1)}", f"--nodes={at(2)}", "d/alice/bob"


class Newest(ClusterCase):
    def test_a_restore_has_what_only_the_second_backup_has(self):
        self.cluster.start(1, 2)
        self.cluster.init(at(1)).ok()
        self.cluster.front(1, OLD)
        for text in "first", "second":
            self.cluster.user("alice").send(CHAT, text)
            cli("backup", "backups", OLD).ok()
        cli("restore", "backups", NEW).ok()
        history = cli("chat", "tail", CHAT, NEW).want("the chat is restored", 0, "first").out
        self.assertIn("second", history)


main()
