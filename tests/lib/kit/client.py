"""Clients of the chat protocol. They connect to front-end 1."""
import base64
import json
import re
import socket
import urllib.error
import urllib.parse
import urllib.request
import uuid

from .dev import helper
from .sandbox import PORT, at
from .waiting import until

FRONT = f"http://{at(1001)}"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def request(path, body=None, headers=(), method=None):
    """Return the status, headers and body."""
    asked = urllib.request.Request(urllib.parse.urljoin(FRONT, path), body, dict(headers), method=method)
    try:
        with DIRECT.open(asked, timeout=60) as answer:
            return answer.status, answer.headers, answer.read()
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.headers, refusal.read()


def metrics(offset):
    """Return the metrics page of the daemon whose ops port is at this offset from PORT."""
    status, _, body = request(f"http://{at(offset)}/metrics")
    assert status == 200, body
    return body.decode()


def metric(offset, name):
    """Return the sum of a metric over all its labels. A missing metric is an error, not zero."""
    values = re.findall(rf"(?m)^{name}(?:{{.*}})? (\S+)$", metrics(offset))
    assert values, f"there is no metric {name}"
    return sum(map(float, values))


def post(op, fields, headers=()):
    """Return the response, which may be an error. As the protocol requires, resend while it has `retry`."""
    headers = {"Content-Type": "application/json", "Origin": FRONT, **dict(headers)}

    def settled():
        answer = json.loads(request(f"/v1/{op}", json.dumps(fields).encode(), headers)[2])
        return None if answer.get("retry") else [answer]

    return until(settled, f"{op} gets a final response")[0]


class User:
    """A user of the HTTP API. The default token is for the `parley dev` cluster."""

    def __init__(self, user, token=None):
        self.id, self.token = user, token or helper("token", user).strip()
        self.auth = {"Authorization": f"Bearer {self.token}"}
        self.sent = 0

    @classmethod
    def named(cls, name):
        return cls(json.loads(helper("user", "show", name, "--json"))["user"])

    @classmethod
    def joined(cls, name, login):
        code = helper("invite").split("#join=")[1].split()[0]
        fields = {"code": code, "name": name, "login": login, "password": "a long password",
                  "key": (login.encode().hex() * 2)[:32]}
        return cls(post("join", fields)["user"])

    def ask(self, op, **fields):
        return post(op, fields, self.auth)

    def do(self, op, **fields):
        answer = self.ask(op, **fields)
        assert "code" not in answer, answer

    def send(self, chat, text=None, **more):
        """Return the sequence number."""
        self.sent += 1
        body = {} if text is None else {"b": {"text": text}}
        answer = self.ask("send", **{"c": chat, "key": uuid.uuid4().hex, "k": "msg",
                                     **body, **more})
        assert "s" in answer, answer
        return answer["s"]

    def events(self, chat, **more):
        events, page = [], {"next": 1, "more": True}
        while page["more"]:
            page = self.ask("hist", c=chat, limit=500, **{"from": page["next"]}, **more)
            events += page["ev"]
        return events

    def chats(self):
        """Return the inbox entries by title, or by id for direct chats."""
        return {self.ask("chat.get", c=entry["c"]).get("title", entry["c"]): entry
                for entry in self.ask("inbox")["chats"]}

    def upload(self, chat, name, content):
        """Return the file id."""
        tus = {"Tus-Resumable": "1.0.0", **self.auth}
        about = {"Upload-Length": len(content),
                 "Upload-Metadata": "filename " + base64.b64encode(name.encode()).decode()}
        place = request(f"/v1/files?c={chat}", b"", {**tus, **about})[1]["Location"]
        piece = {"Upload-Offset": 0, "Content-Type": "application/offset+octet-stream"}
        assert request(place, content, {**tus, **piece}, "PATCH")[0] == 204
        return place.split("/")[-1]

    def download(self, chat, file):
        """Return the content, or the HTTP status of a refusal."""
        status, _, body = request(f"/v1/files/{file}?c={chat}", headers=self.auth)
        return body if status == 200 else status


def direct(one, other):
    return "d/" + "/".join(sorted([one.id, other.id]))


class WebSocket:
    """One device of a user. Unlike the HTTP API, this also works with version 0.1."""

    def __init__(self, user, device="d", tls=None, **hello):
        plain = socket.create_connection(("127.0.0.1", PORT + 1001), timeout=120)
        with tls.wrap_socket(plain, server_hostname="127.0.0.1") if tls else plain as connection:
            self.stream = connection.makefile("rwb")
        self.requests = 0
        self.stream.write(f"GET /ws HTTP/1.1\r\nHost: {at(1001)}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                          "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: parley.v1\r\n"
                          "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n".encode())
        self.stream.flush()
        head = list(iter(lambda: self.stream.readline().strip(), b""))
        if not head or b" 101 " not in head[0]:
            self.stream.close()
            raise AssertionError(head)
        self.hello = self.do("hello", v=[1, 1], dev=device, tok=user.token, **hello)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stream.close()

    def pong(self):
        """Show the server that the connection is alive."""
        self.stream.write(b"\x8a\x80" + bytes(4))
        self.stream.flush()

    def do(self, op, **fields):
        """Return the result of a request that must succeed. Pushes are discarded."""
        self.requests += 1
        # Padding lets every frame use a two-byte length. The mask is zero.
        text = json.dumps({"i": self.requests, op: fields}).encode().ljust(126)
        self.stream.write(b"\x81\xfe" + len(text).to_bytes(2) + bytes(4) + text)
        self.stream.flush()
        for _ in range(10000):
            for message in self._receive():
                if message.get("i") == self.requests:
                    assert "ok" in message, message
                    return message["ok"]
        raise AssertionError(f"no response to {op}")

    def _receive(self):
        kind, length = self.stream.read(2)
        if length >= 126:
            length = int.from_bytes(self.stream.read(2 if length == 126 else 8))
        payload = self.stream.read(length)
        assert kind in (0x81, 0x89), f"neither text nor a ping: {kind:#x} {payload}"
        messages = json.loads(payload) if kind == 0x81 else []
        return messages if isinstance(messages, list) else [messages]
