"""An upload that no message attaches expires after a day. A wrong clock must not bring that forward."""
from kit import OneNodeCase, User, at, cli, clock_at, main, request, until

CHAT = "d/alice/alice"


def alice_at(clock):
    return User("alice", cli("token", "alice", "--secret", "secret", env=clock).ok().stdout.strip())


def exists(user, file):
    status = request(f"/v1/files/{file}", None, {"Tus-Resumable": "1.0.0", **user.auth}, "HEAD")[0]
    assert status in (200, 404), status
    return status == 200


class FileClock(OneNodeCase):
    def test_a_boot_in_the_wrong_year_collects_only_the_files_that_have_expired(self):
        """The expired file shows that the collector has run. The second boot must not trust the first."""
        past, wrong = clock_at("-2d"), clock_at("+400d")
        self.alice.send(CHAT, "today")
        draft = self.alice.upload(CHAT, "draft", b"still needed")
        for _ in range(2):
            self.cluster.fronts[1].kill()
            self.cluster.front(1, nodes=at(1), env=past)
            expired = alice_at(past).upload(CHAT, "old", b"abandoned")
            self.stop()
            self.start(wrong)
            alice = alice_at(wrong)
            until(lambda: not exists(alice, expired), "the expired file is collected")
            self.assertTrue(exists(alice, draft))
        self.stop()
        self.start()
        self.alice.send(CHAT, "sent at last", media=[{"id": draft}])
        self.assertEqual(self.alice.download(CHAT, draft), b"still needed")


main()
