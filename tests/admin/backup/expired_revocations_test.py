"""Retention deletes the events of a ban and a removal before the backup folder has recorded them."""
from kit import OneNodeCase, cli, main, until


class ExpiredRevocations(OneNodeCase):
    def test_they_still_hold_after_a_restore(self):
        chat = self.alice.ask("chat.new", key="g", title="G", users=["banned", "removed", "kept"])["c"]
        self.parley("backup", "backups").ok()
        self.alice.do("chat.ban", c=chat, users=["banned"])
        self.alice.do("chat.kick", c=chat, users=["removed"])
        last = self.alice.send(chat, "the only record that stays")
        cli("retention", chat, "--yes", "--now", "--bytes", 1).ok()
        until(lambda: self.alice.ask("hist", c=chat)["first"] == last, "the events expire")
        self.parley("backup", "revocations", "backups").ok()
        self.restore("backups")
        users = map(self.cluster.user, ["banned", "removed", "kept"])
        self.assertEqual([user.id for user in users if "ev" in user.ask("hist", c=chat)], ["kept"])
        self.assertIn("banned", str(self.alice.ask("chat.bans", c=chat).values()))


main()
