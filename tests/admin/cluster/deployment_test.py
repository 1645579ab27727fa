"""Front-ends behind a load balancer, under an unknown name, or with a secret that was pasted carelessly."""
import socket
from pathlib import Path

from kit import BUILD, PORT, OneNodeCase, at, main, request, run, until

CHAT = "d/alice/alice"


class Deployment(OneNodeCase):
    def front(self, **options):
        self.cluster.fronts[1].kill()
        return self.cluster.front(1, nodes=at(1), **options)

    def test_a_stopping_front_end_serves_until_the_load_balancer_has_noticed(self):
        front = self.front(stop_delay=300)
        front.child.terminate()
        for address in at(1001), at(1101):
            until(lambda: request(f"http://{address}/readyz")[0] == 503, "it is not ready")
        self.alice.send(CHAT, "still served")
        front.stop().want("a second signal", 0)
        self.front(stop_delay=1).stop().want("the end of the delay", 0, "stopping soon")

    def test_the_idle_timeout_is_a_setting(self):
        self.front(idle_timeout=1)
        with socket.create_connection(("127.0.0.1", PORT + 1001), timeout=70) as connection:  # The default is 75.
            connection.sendall(b"GET /v1/me.get HTTP/1.1\r\nHost: chat\r\n\r\n")
            answer = connection.makefile("rb").read()
        self.assertTrue(answer.startswith(b"HTTP/1.1 "))
        self.assertNotIn(b"close", answer.lower())

    def test_an_unknown_origin_is_logged_without_flooding_the_log(self):
        front = self.front(origin="https://chat.example.org", workers=1)
        for _ in range(20):
            self.assertEqual(request("/v1/login", b"{}", {"Origin": "https://talk.example.org"})[0], 403)
        self.assertIn(front.stop().out.count('origin="https://talk.example.org"'), (1, 2))

    def test_a_space_next_to_a_secret_is_named(self):
        secret, file = "user:" + "s" * 40, Path("pasted").absolute()
        chatd = [BUILD / "chatd", "--check", "--listen", at(1002), "--nodes", at(1)]
        backups = [BUILD / "parley", "backup", "list", ".", "--key", file]
        for words in [*chatd, "--key", f"HS256::{file}"], [*chatd, "--mail-login", file], backups:
            for text, warning in (f"{secret} \r\n", "ends with a space"), (f"\t{secret}", "starts with a space"):
                file.write_text(text)
                self.assertIn(f"{file} {warning}", run(*words).stderr)
            file.write_text(f"{secret}\r\n")
            self.assertNotIn("with a space", run(*words).stderr)


main()
