"""A server of one node whose cold history and uploads are in buckets."""
import os
from pathlib import Path

from kit import MonthlyCase, StrictS3, cli, request, until, watch, write_settings, zipped

CHAT = "d/alice/alice"
OLD = 1500000000  # Seconds.


class WithBuckets(MonthlyCase):
    def setUp(self):
        super().setUp()
        Path("login").write_text("parley:a-secret-word\n")
        self.stop()
        self.new_buckets()
        self.start()

    def new_buckets(self):
        """The daemons get these settings from the environment, and `parley` from their files."""
        self.cold, self.files = StrictS3(self.addCleanup), StrictS3(self.addCleanup, locked=False)
        for daemon, settings in (("logd", {"cold_bucket": f"{self.cold.url}/cold/a", "cold_bucket_login": "login"}),
                                 ("chatd", {"files": "s3", "s3": f"{self.files.url}/files", "s3_login": "login"})):
            write_settings(Path(f"{daemon}.ini"), **settings)
            os.environ.update({f"{daemon}_{name}".upper(): value for name, value in settings.items()})
        os.environ["CHATD_UNRESTRICTED_KEY"] = "*"  # A token stands in for the login of an imported account.

    def upload(self, content, user=None, chat=CHAT):
        user = user or self.alice
        file = user.ask("file.new", c=chat, size=len(content), name="file")["id"]

        def is_done():
            step = user.ask("file.put", id=file)
            for part in step["parts"]:
                self.assertEqual(request(part["url"], content[part["from"]:part["to"]], part["headers"], "PUT")[0], 200)
            return step["done"]

        until(is_done)
        return file

    def attach(self, content, user=None, chat=CHAT):
        return (user or self.alice).send(chat, "a file", media=[{"id": self.upload(content, user, chat)}])

    def make_cold_history(self):
        """Return its author, its chat and its messages."""
        cli("import", zipped("slack.zip", {
            "users.json": [{"id": "ana", "name": "ana", "profile": {"real_name": "ana", "email": "ana@x.example"}}],
            "channels.json": [{"id": "old", "name": "old", "created": OLD, "creator": "ana", "members": ["ana"]}],
            "old/2017-07-14.json": [{"type": "message", "user": "ana", "ts": f"{OLD + 1 + i}.000100", "text": f"{i}"}
                                    for i in range(100)]})).ok()
        ana = self.cluster.user(cli("user", "show", "ana", "--json").ok().json["user"])
        chat = until(ana.chats)["old"]["c"]
        cli("org", "retention", "--hot-days", 90).ok()
        watch("cold", "status", "--json").until("it has moved", lambda status: status.json["records"] == 64)
        return ana, chat, [event for event in ana.events(chat) if event["k"] == "msg"]
