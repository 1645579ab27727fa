"""An administrator takes over a bot after the backup."""
from kit import OneNodeCase, User, at, cli, direct, main, until


class AdoptedBot(OneNodeCase):
    def test_a_restore_does_not_give_it_back_the_private_history(self):
        self.cluster.fronts[1].kill()
        self.cluster.front(1, "--allow-network", "127.0.0.1", nodes=at(1))
        maker, heir = map(self.cluster.user, ["maker", "heir"])
        for user in maker, heir:
            cli("user", "role", f"u/{user.id}", "admin").ok()
        made = maker.ask("bot.add", name="Helper")
        bot = User(made["u"], made["token"])
        shared = self.alice.ask("chat.new", key="s", title="Shared", users=[bot.id, heir.id])["c"]
        late = self.alice.ask("chat.new", key="l", title="Late", users=[bot.id])["c"]
        chats = [shared, late, direct(self.alice, bot)]
        for chat in chats:
            self.alice.send(chat, "before")
        self.alice.do("chat.add", c=late, users=[heir.id])
        # The heir joins this channel only after the backup.
        hooked = maker.ask("chat.new", key="h", title="Hooked")["c"]
        hook = maker.ask("webhook.add", c=hooked, name="Archive", url=f"http://{at(1001)}/healthz")["u"]
        until(lambda: len(bot.ask("inbox")["chats"]) == len(chats), "the bot's chat list is complete")
        self.parley("backup", "backups").ok()

        maker.do("chat.add", c=hooked, users=[heir.id])
        maker.do("chat.role", c=hooked, users=[heir.id], role="admin")
        cli("user", "role", "u/maker", "member").ok()
        heir.do("bot.adopt", user=hook)
        heir.do("bot.adopt", user=bot.id)
        cli("bot", "token", bot.id).ok()  # Now nothing says who adopted it.
        self.parley("backup", "revocations", "backups").ok()
        self.restore("backups")

        bot = User(bot.id, cli("bot", "token", bot.id).ok().stdout.strip())
        for chat in chats:
            self.alice.send(chat, "after")
        texts = [[event["b"]["text"] for event in bot.events(chat) if event["k"] == "msg"] for chat in chats]
        self.assertEqual(texts, [["before", "after"], ["after"], ["after"]])
        webhooks = heir.ask("integrations", kind="outgoing")["integrations"]
        self.assertEqual([(each["u"], each["owner"], each["suspended"]) for each in webhooks], [(hook, heir.id, True)])


main()
