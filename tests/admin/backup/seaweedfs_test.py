"""File storage and backups in SeaweedFS, a second implementation of S3, through a forward proxy."""
import contextlib
import json
import random
import re
import signal
import subprocess
import unittest
from pathlib import Path

from kit import HERE, MINIO, PORT, TESTED, WORK, User, extra_front, lone_node, main, request, serve, tinyproxy, until

WEED = MINIO.with_name("weed")
STORE = f"http://127.0.0.1:{PORT + 202}"
FRONT = f"http://127.0.0.1:{PORT + 1002}"
PROXY = ["--outbound-proxy", f"http://127.0.0.1:{PORT + 108}", "--outbound-proxy-login", WORK / "proxy.login"]
CONTENT = random.Random(3).randbytes(20 << 20)  # Three parts of a backup, four of a file.
KEYS = ["parley:with/signs+in=it", "second:another-word"]


def seaweedfs(later):
    """All its servers in one process, on loopback and without telemetry."""
    keys = [dict(zip(("accessKey", "secretKey"), key.split(":"))) for key in KEYS]
    (WORK / "s3.json").write_text(json.dumps({"identities": [
        {"name": "parley", "credentials": keys, "actions": ["Admin", "Read", "Write", "List"]}]}))
    ports = [f"-{server}.port{kind}={PORT + 202 + 2 * i + j}"
             for i, server in enumerate(["s3", "master", "volume", "filer"]) for j, kind in enumerate(["", ".grpc"])]
    (WORK / "weed").mkdir()
    later(lambda: [path.unlink() for port in range(PORT + 202, PORT + 210)  # No option moves these.
                   for path in Path("/tmp").glob(f"seaweedfs-*-grpc-{port}.sock")])
    serve(later, PORT + 202, None, WEED, "server", "-s3", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", *ports,
          "-master.telemetry=false", "-master.peers=none", "-s3.port.iceberg=0", "-s3.iam=false", "-dir=weed",
          "-master.volumeSizeLimitMB=200", "-volume.max=100", "-volume.minFreeSpace=0", "-s3.config=s3.json",
          "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock", cwd=WORK, env={"HOME": WORK})


def s3(method, path):
    """A request that curl signs, so that it does not depend on our own code."""
    return subprocess.run(["curl", "-sS", "--fail-with-body", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3",
                           "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-u", KEYS[0], "-X", method, STORE + path],
                          check=True, capture_output=True, text=True).stdout


def keys(path):
    return re.findall("<Key>(.*?)</Key>", s3("GET", path))


def words(*command):
    return [TESTED / "parley", *map(str, [*command, "--s3-login", WORK / "s3.login", *PROXY])]


def parley(*command, code=0):
    done = subprocess.run(words(*command), capture_output=True, text=True, timeout=300)
    assert done.returncode == code and "Sanitizer" not in done.stderr, done
    return done.stdout + done.stderr


@unittest.skipUnless(WEED.exists(), "admin/install brings it where there is micromamba")
class SeaweedFS(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        seaweedfs(cls.addClassCleanup)
        cls.proxied = tinyproxy(cls.addClassCleanup, PORT + 108)
        s3("PUT", "/safe")
        s3("PUT", "/chat")
        (WORK / "s3.login").write_text(KEYS[0])

    def test_a_backup_that_was_killed_goes_on_and_is_restored(self):
        alice, chat = User("alice"), "d/alice/alice"
        place = ["s3://safe/parley/12", "--s3-endpoint", STORE]
        alice.send(chat, "first", media=[{"id": alice.upload(chat, "large", CONTENT)}])
        with subprocess.Popen(words("backup", *place, *HERE, "--rate", 4, "--json")) as slow:
            until(lambda: any(key.endswith(".new") for key in keys("/safe")))
            slow.send_signal(signal.SIGKILL)
        parley("backup", *place, *HERE)
        self.assertEqual([key for key in keys("/safe") if key.endswith(".new")], [])
        self.assertEqual(keys("/safe?uploads="), [])
        alice.send(chat, "second")
        self.assertLess(json.loads(parley("backup", *place, *HERE, "--json"))["bytes"], 100000)
        parley("backup", "revocations", *place, *HERE)
        self.assertGreater(json.loads(parley("backup", "verify", *place, "--json"))["bytes"], len(CONTENT))
        self.assertIn(f"PUT {STORE}/safe/parley/12/", self.proxied.read_text())
        self.assertIn("NoSuchBucket", parley("backup", "verify", "s3://sage/x", *place[1:], code=1))

        new = ["--nodes", f"127.0.0.1:{PORT + 2}"]
        self.enterContext(lone_node(WORK / "new", 2))
        parley("restore", *place, *new)
        parley("chat", "export", chat, WORK / "restored", *new)
        self.assertTrue([path.read_bytes() for path in WORK.glob("restored/files/*/*")] == [CONTENT])

    def start_front(self, port, login):
        extra_front(self.addCleanup, port, "--files", "s3", "--s3", f"{STORE}/chat/files", "--s3-login", login, *PROXY,
                    build=TESTED)

    def test_a_file_is_uploaded_and_downloaded_by_signed_links(self):
        login = WORK / "chatd.login"
        login.write_text(KEYS[0])
        self.start_front(PORT + 1002, login)
        bob, chat = User("bob"), "d/bob/bob"

        def step(file):
            status, _, body = request(f"{FRONT}/v1/file.put", json.dumps({"id": file}).encode(), bob.auth)
            self.assertEqual(status, 200, body)
            return json.loads(body)

        def put(part, content, **more):
            return request(part["url"], content, {"Content-Type": "text/plain", **part["headers"], **more}, "PUT")[0]

        file = bob.ask("file.new", c=chat, size=len(CONTENT), name='a "b" ä.html', mime="text/html")["id"]
        first, *rest = step(file)["parts"]
        self.assertEqual(put(first, b"too short"), 403)
        self.assertEqual(put(first, CONTENT[:first["to"]]), 200)
        login.write_text(KEYS[1])  # The key is rotated during the upload.
        self.assertIn("Credential=second", step(file)["parts"][0]["url"])
        self.assertEqual(len(step(file)["parts"]), len(rest))
        for part in step(file)["parts"]:
            self.assertEqual(put(part, CONTENT[part["from"]:part["to"]]), 200)
        until(lambda: step(file)["done"])
        bob.send(chat, "in the bucket", media=[{"id": file}])
        with contextlib.suppress(OSError):  # The store may refuse it by closing the connection.
            put(first, bytes(first["to"]))  # An old link must not change the file.

        status, headers, body = request(f"{FRONT}/v1/files/{file}?c={chat}", headers={**bob.auth, "Origin": FRONT})
        self.assertEqual(status, 200, body[:300])
        self.assertTrue(body == CONTENT)
        self.assertEqual(headers["Content-Type"], "application/octet-stream")
        self.assertIn("attachment; ", headers["Content-Disposition"])
        self.assertIn(headers["Access-Control-Allow-Origin"], ["*", FRONT])
        self.assertIn(f"POST {STORE}/chat/files/", self.proxied.read_text())
        parley("chat", "export", chat, WORK / "out", "--s3", f"{STORE}/chat/files", *HERE)
        self.assertTrue([path.read_bytes() for path in WORK.glob("out/files/*/*")] == [CONTENT])

        # The link for a part of another file must not copy from this one.
        other = bob.ask("file.new", c=chat, size=10)["id"]
        copy = {"x-amz-copy-source": "/chat/" + keys("/chat")[0], "x-amz-copy-source-range": "bytes=0-9"}
        self.assertEqual(put(step(other)["parts"][0], bytes(10), **copy), 412)

        # A front-end that starts removes canceled files, whether they are complete or not.
        done = bob.ask("file.new", c=chat, size=5)["id"]
        self.assertEqual(put(step(done)["parts"][0], b"hello"), 200)
        self.assertTrue(step(done)["done"])
        self.assertEqual((len(keys("/chat")), len(keys("/chat?uploads="))), (2, 1))
        for canceled in other, done:
            self.assertEqual(request(f"{FRONT}/v1/files/{canceled}", None, bob.auth, "DELETE")[0], 204)
        self.start_front(PORT + 1003, login)
        until(lambda: (len(keys("/chat")), keys("/chat?uploads=")) == (1, []))


main(on_dev=True)
