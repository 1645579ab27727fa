"""A reload applies changed JWT keys to the tokens that are already in use."""
import secrets
from pathlib import Path

from kit import ClusterCase, User, WebSocket, at, cli, main, until

RECONNECT, BAD_TOKEN = 1001, 4501


class Rotation(ClusterCase):
    def configure(self, keys: str, more: str = "") -> None:
        Path("chatd.ini").write_text(f"[chatd]\nlisten = {at(1001)}\nnodes = {at(1)}\nworkers = 1\n{more}\n" +
                                     "".join(f"key = HS256:{key}:{Path(key).absolute()}\n" for key in keys.split()))

    def connect(self, name: str, key: str) -> tuple[User, WebSocket]:
        user = User(name, cli("token", name, "--secret", key).ok().stdout.strip())
        user.do("inbox")
        return user, self.enterContext(WebSocket(user, device=key))

    def assert_cut_off(self, user: User, socket: WebSocket, code: int) -> None:
        until(lambda: user.ask("inbox").get("code") == 401, f"{user.id} is refused over HTTP", seconds=30)
        with self.assertRaises(AssertionError) as closed:
            socket.do("inbox")
        self.assertIn(f"0x88 {code.to_bytes(2)!r}"[:-1], str(closed.exception))

    def test_only_the_tokens_of_changed_keys_are_cut_off(self) -> None:
        for key in "removed", "replaced", "restricted", "kept":
            Path(key).write_text(secrets.token_hex(32))
        self.cluster.start(1)
        self.cluster.init(at(1))
        self.configure("removed replaced restricted kept", "unrestricted-key = restricted")
        front = self.cluster.front(1, config=Path("chatd.ini").absolute())
        account = cli("user", "add", "Ann", "--url", "https://a.example", "--nodes", at(1), "--json").ok().json["user"]
        removed, replaced = self.connect("bob", "removed"), self.connect("cy", "replaced")
        restricted, (outsider, _) = self.connect(account, "restricted"), self.connect("di", "restricted")
        user, kept = self.connect("ed", "kept")
        _, renewed = self.connect("ed", "removed")
        renewed.do("auth", tok=user.token)

        Path("replaced").write_text(secrets.token_hex(32))
        self.configure("kept restricted replaced")
        front.reload()
        self.assert_cut_off(*removed, BAD_TOKEN)
        self.assert_cut_off(*replaced, BAD_TOKEN)
        self.assert_cut_off(*restricted, RECONNECT)
        for client in outsider, user, kept, renewed:
            client.do("inbox")

        self.configure("kept", "audience = another")
        front.reload()
        self.assert_cut_off(user, kept, RECONNECT)

        self.configure("kept")
        front.reload()
        last = self.connect("flo", "kept")
        self.configure("")
        front.reload()
        self.assert_cut_off(*last, BAD_TOKEN)


main()
