"""What surrounds the machines of systemd_test.py: DNS names, a certificate authority and browsers."""
import http.client
import json
import os
import platform
import shutil
import socket
import ssl
import struct
import subprocess
import time
from http.server import SimpleHTTPRequestHandler
from pathlib import Path

from machines import GATEWAY, Machine, sh, until

TOP = Path(__file__).resolve().parents[3]
HOST = "chat.example.org"
HOSTS = {HOST: "192.0.2.1", "new.example.org": "192.0.2.1", "other.example.org": GATEWAY, "acme.example.org": GATEWAY}
ACME = "https://acme.example.org:14000/dir"
DEBIAN = os.environ.get("PARLEY_DEBIAN") or platform.freedesktop_os_release()["VERSION_ID"]
INSTALL = "apt-get install -y --no-install-recommends"
THREE_PACKAGES = "/debs/new/parley{,-logd,-chatd}_*.deb"
# These two are set once the test is inside its namespaces.
WORK, CGROUP = (Path(os.environ.get(name, "/nonexistent")) for name in ("MACHINES_FOLDER", "MACHINES_CGROUP"))
MACHINES = []


def step(text):
    print(time.strftime("%H:%M:%S"), text, flush=True)


def expect(output, *texts):
    for text in texts:
        assert text in output, f"{text!r} is missing from:\n{output}"
    return output


def boot(number):
    machine = Machine(number, WORK, (WORK / "layers").read_text(), CGROUP)
    MACHINES.append(machine)
    return machine


def assert_nothing_failed(machine):
    failed = machine.run("systemctl list-units --failed --no-legend 'parley*' 'logd*' 'chatd*'")
    assert not failed.strip(), failed


def assert_backup_units(machine):
    unit = "parley-backup-continuous.service"
    assert machine.run("find /etc/systemd -name 'parley-backup*' -printf %f") == unit
    until(lambda: machine.show(unit, "ActiveState") == "active")


def start_pebble(days=90):
    """Return a TLS context that trusts the certificates that pebble issues."""
    sh(f"cd {WORK} && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -keyout pebble.key -out pebble.crt "
       "-days 1000 -addext subjectAltName=DNS:acme.example.org")
    (WORK / "pebble.json").write_text(json.dumps({"pebble": {
        "listenAddress": f"{GATEWAY}:14000", "managementListenAddress": f"{GATEWAY}:15000", "httpPort": 80,
        "tlsPort": 443, "certificate": "pebble.crt", "privateKey": "pebble.key",
        "certificateValidityPeriod": days * 86400}}))
    with open(WORK / "pebble.log", "w") as log:
        subprocess.Popen(["pebble", "-config", "pebble.json"], cwd=WORK, stdout=log, stderr=log,
                         env={"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0",
                              "PATH": os.environ["PATH"]})
    until(lambda: ":15000" in sh("ss -Hltn"))
    link = http.client.HTTPSConnection("acme.example.org", 15000,
                                       context=ssl.create_default_context(cafile=WORK / "pebble.crt"))
    link.request("GET", "/roots/0")
    return ssl.create_default_context(cadata=link.getresponse().read().decode())


def trust_pebble(machine):
    shutil.copy(WORK / "pebble.crt", machine.root / "usr/local/share/ca-certificates")
    machine.run("update-ca-certificates")


def setup(machine, arguments=HOST, code=0, acme=ACME):
    return machine.run(f"parley-server setup {arguments} --acme-server {acme}", code)


def serial(trust, host=HOST, address=None):
    with trust.wrap_socket(socket.create_connection((address or host, 443), 60), server_hostname=host) as link:
        return link.getpeercert()["serialNumber"]


def log_in(trust, operation, **fields):
    """Return the session's cookie."""
    link = http.client.HTTPSConnection(HOST, context=trust, timeout=60)
    link.request("POST", f"/v1/{operation}", json.dumps({"login": "alice", "password": "a long password", **fields}),
                 {"Content-Type": "application/json", "Origin": f"https://{HOST}"})
    response = link.getresponse()
    assert response.status == 200, response.read()
    return response.headers["Set-Cookie"].split(";")[0]


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Browser:
    """One WebSocket, which neither reconnects nor retries: any outage raises an error."""

    def __init__(self, trust, cookie, timeout=60):
        self.link = trust.wrap_socket(socket.create_connection((HOST, 443), timeout), server_hostname=HOST)
        self.link.sendall(f"GET /ws HTTP/1.1\r\nHost: {HOST}\r\nOrigin: https://{HOST}\r\nCookie: {cookie}\r\n"
                          "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                          "Sec-WebSocket-Protocol: parley.v1\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
                          .encode())
        self.input = self.link.makefile("rb")
        expect(self.input.readline().decode(), "101")
        while self.input.readline().strip():
            pass
        self.requests = 0
        self.ask("hello", v=[1, 1], dev=os.urandom(8).hex())

    def write(self, opcode, data):
        size = bytes([0x80 | len(data)]) if len(data) < 126 else struct.pack(">BH", 0xfe, len(data))
        self.link.sendall(bytes([0x80 | opcode]) + size + bytes(4) + data)

    def read(self):
        message = b""
        while True:
            head, size = self.input.read(2)
            if size >= 126:
                size = int.from_bytes(self.input.read(2 if size == 126 else 8), "big")
            data = self.input.read(size)
            assert head & 15 != 8, f"the server closed the WebSocket: {data}"
            if head & 15 == 9:
                self.write(10, data)
            elif head & 15 < 8:
                message += data
                if head & 0x80:
                    return json.loads(message)

    def ask(self, operation, **fields):
        self.requests += 1
        self.write(1, json.dumps({"i": self.requests, operation: fields}).encode())
        while True:
            frames = self.read()
            for frame in frames if isinstance(frames, list) else [frames]:
                if frame.get("i") == self.requests:
                    assert "ok" in frame, frame
                    return frame["ok"]

    def send(self, chat, text):
        self.ask("send", c=chat, key=text, k="msg", b={"text": text})

    def texts(self, chat):
        events, page = [], {"next": 1, "more": True}
        while page["more"]:
            page = self.ask("hist", c=chat, limit=200, **{"from": page["next"]})
            events += page["ev"]
        return [event["b"]["text"] for event in events if event["k"] == "msg"]
