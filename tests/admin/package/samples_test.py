"""The samples for nginx and HAProxy, as they are shipped but for addresses and paths, before three
front-ends of which the last one alone runs."""
import contextlib
import http.client
import json
import random
import ssl
import unittest
from pathlib import Path

from kit import PORT, WORK, User, cli, extra_front, helper, main, nginx, serve

PACKAGE = Path(__file__).resolve().parents[3] / "admin/package"
PROXY, FRONT, NOBODY = PORT + 9, PORT + 1002, PORT + 8
ORIGIN = f"https://localhost:{PROXY}"
PLACES = {"192.0.2.1:8001": f"127.0.0.1:{NOBODY}", "192.0.2.2:8001": f"127.0.0.2:{NOBODY}",
          "192.0.2.3:8001": f"127.0.0.1:{FRONT}", "listen 443": f"listen 127.0.0.1:{PROXY}",
          "bind :443": f"bind 127.0.0.1:{PROXY}", "fullchain": "web", "privkey": "web",
          "/etc/parley": str(WORK), "/var/lib/nginx/parley": str(WORK / "cache")}


def setUpModule():
    for words in (["ca", "init"], ["cert", "new", "web", "--host", "localhost"],
                  ["cert", "new", "chat1", "--role", "front-end"]):
        cli(*words, cwd=WORK).ok()


def sample(name):
    text = (PACKAGE / name).read_text()
    for theirs, ours in PLACES.items():
        text = text.replace(theirs, ours)
    (WORK / name).write_text(text)
    return WORK / name


def connect():
    return http.client.HTTPSConnection("localhost", PROXY, timeout=60,
                                       context=ssl.create_default_context(cafile=WORK / "ca.pem"))


def ask(method, path, body, headers):
    with contextlib.closing(connect()) as connection:
        connection.request(method, path, body, {"Origin": ORIGIN, **headers})
        answer = connection.getresponse()
        return answer, answer.read()


class Samples(unittest.TestCase):
    def setUp(self):
        extra_front(self.addCleanup, FRONT, "--proxy", "127.0.0.1", "--tls-cert", WORK / "chat1.pem",
                    ops=f"127.0.0.1:{FRONT + 100}")

    def join(self, name):
        """Her cookie is for TLS alone, and the audit does not believe the address that she claims."""
        code = helper("invite", "--admin").split("#join=")[1].split()[0]
        fields = {"code": code, "name": name, "login": name, "password": "a long password",
                  "key": (name.encode().hex() * 4)[:32]}
        headers = {"Content-Type": "application/json", "X-Forwarded-For": "192.0.2.66"}
        self.assertEqual(ask("POST", "/v1/join", json.dumps(fields), headers)[0].status, 200)
        answer, _ = ask("POST", "/v1/login", json.dumps({"login": name, "password": fields["password"]}), headers)
        self.assertIn("Secure", answer.headers["Set-Cookie"])
        self.assertNotIn("192.0.2.66", helper("audit", "--user", name))
        return answer.headers["Set-Cookie"].split(";")[0]

    def talk(self, cookie):
        connection = connect()
        connection.request("GET", "/ws", None, {
            "Origin": ORIGIN, "Cookie": cookie, "Connection": "Upgrade", "Upgrade": "websocket",
            "Sec-WebSocket-Version": 13, "Sec-WebSocket-Protocol": "parley.v1",
            "Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA=="})
        with connection.sock as link, link.makefile("rb") as answers:
            self.assertIn(b" 101 ", answers.readline())
            while answers.readline() != b"\r\n":
                pass
            hello = b'{"i":1,"hello":{"v":[1,1],"dev":"d"}}'
            link.sendall(bytes([0x81, 0x80 + len(hello), 0, 0, 0, 0]) + hello)
            self.assertNotIn(b'"code"', answers.read(30))

    def send_file(self, user):
        content, chat = random.Random(1).randbytes(2 << 20), f"d/{user.id}/{user.id}"
        tus = {"Tus-Resumable": "1.0.0", **user.auth}
        made, _ = ask("POST", f"/v1/files?c={chat}", b"", {**tus, "Upload-Length": len(content)})
        file = made.headers["Location"].split("/")[-1]
        piece = {**tus, "Upload-Offset": 0, "Content-Type": "application/offset+octet-stream"}
        self.assertEqual(ask("PATCH", f"/v1/files/{file}", content, piece)[0].status, 204)
        user.send(chat, "a file", media=[{"id": file}])
        self.assertTrue(ask("GET", f"/v1/files/{file}?c={chat}", None, user.auth)[1] == content)

    def use(self, name):
        self.talk(self.join(name))
        self.send_file(User(f"sender.{name}"))

    def test_nginx(self):
        nginx(self.addCleanup, PROXY, sample("nginx.conf"))
        self.use("nina")

    def test_nginx_with_a_cache(self):
        nginx(self.addCleanup, PROXY, sample("nginx-cache.conf"))
        self.use("cora")

    def test_haproxy(self):
        serve(self.addCleanup, PROXY, None, "haproxy", "-db", "-f", sample("haproxy.cfg"))
        self.use("hanna")


main(on_dev=True)
