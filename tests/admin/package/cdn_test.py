"""A caching nginx in front of Parley: it keeps the web client's hashed files, also across an upgrade,
and nothing else."""
import contextlib
import hashlib
import json
import re
import shutil
import subprocess
import unittest

from kit import BUILD, PORT, TOP, WORK, User, extra_front, helper, main, nginx, request

PROXY, NEW, OLD = PORT + 9, PORT + 1002, PORT + 1003
HASHED = re.compile(r"-[A-Z2-7]{8}\.(js|mjs|css|json|wasm|js\.map|css\.map)$")
IMMUTABLE = "public, max-age=31536000, immutable"

# A CDN at its most eager: it stores every response for an hour unless Cache-Control forbids that, it
# ignores who is asking, and it does not mind cookies.
EAGER = f"""proxy_cache_path {WORK}/cache keys_zone=all:1m;
server {{
    listen 127.0.0.1:{PROXY};
    location / {{
        proxy_pass http://127.0.0.1:{NEW};
        proxy_http_version 1.1;
        proxy_set_header Host $http_host;
        proxy_cache all;
        proxy_cache_methods GET HEAD POST;
        proxy_cache_valid any 1h;
        proxy_ignore_headers Set-Cookie Vary X-Accel-Buffering;
        add_header X-Cache $upstream_cache_status always;
    }}
}}"""


def front(later, port, web):
    extra_front(later, port, "--web", web)


def cached(path, body=None, headers=()):
    return request(f"http://127.0.0.1:{PROXY}{path}", body, headers)


def stored():
    """The paths in nginx's cache."""
    keys = (re.search(rb"\nKEY: (?:http://[^/]+)?(.*)\n", file.read_bytes())
            for file in (WORK / "cache").iterdir() if "." not in file.name)
    return {key[1].decode() for key in keys}


def routes():
    """Every operation, and every other path that the front-end's source names."""
    protocol = subprocess.run([BUILD / "chatd", "--protocol"], capture_output=True, text=True).stdout
    found = {f"/v1/{name}" for name in re.findall(r"^### `([a-z.]+)`$", protocol, re.M)}
    for source in (TOP / "chatd").glob("*/*.c"):
        found.update(re.findall(r'"(/(?:v1|hooks)/[a-z/._]*)"', source.read_text()))
    return found | {"/v1/events", "/v1/me", "/v1/files", "/ws", "/healthz", "/readyz", "/none-AAAAAAAA.js"}


class Cdn(unittest.TestCase):
    def setUp(self):
        shutil.rmtree(WORK / "cache", ignore_errors=True)

    def start_eager(self):
        front(self.addCleanup, NEW, BUILD / "web")
        (WORK / "eager.conf").write_text(EAGER)
        nginx(self.addCleanup, PROXY, WORK / "eager.conf")

    def test_only_files_with_a_hash_are_cached(self):
        self.start_eager()
        checksums = json.loads((BUILD / "web/checksums.json").read_text())
        for name, checksum in checksums.items():
            lasting = HASHED.search(name) is not None
            for expected in ("MISS", "HIT" if lasting else "MISS"):
                status, headers, body = cached(f"/{name}")
                self.assertEqual((name, status, headers["X-Cache"]), (name, 200, expected))
                self.assertEqual(hashlib.sha256(body).hexdigest(), checksum)
                self.assertIn(headers["Cache-Control"], [IMMUTABLE] if lasting else ["no-cache", "no-store"])
                self.assertIsNone(headers["Set-Cookie"])
        self.assertTrue(any(re.fullmatch(r"/main-\w+\.js", path) for path in stored()))

    def test_no_route_may_be_stored(self):
        self.start_eager()
        auth, paths = User("rita").auth, routes()
        self.assertLess({"/v1/hist", "/v1/login", "/v1/oidc/back", "/hooks/"}, paths)
        for path in sorted(paths):
            for body, headers in ((None, {}), (None, auth), (b"{}", auth)):
                self.assertEqual((path, cached(path, body, headers)[1]["Cache-Control"]),
                                 (path, "private, no-store"))
        self.assertEqual(stored(), set())

    def test_one_user_never_gets_the_response_of_another(self):
        self.start_eager()
        ann, ben, chat = User("ann"), User("ben"), "d/ann/ann"
        tus = {"Tus-Resumable": "1.0.0", **ann.auth}
        file = request(f"/v1/files?c={chat}", b"", {**tus, "Upload-Length": 6})[1]["Location"].split("/")[-1]
        request(f"/v1/files/{file}", b"secret",
                {**tus, "Upload-Offset": 0, "Content-Type": "application/offset+octet-stream"}, "PATCH")
        ann.send(chat, "secret", media=[{"id": file}])
        for path in (f"/v1/events?c={chat}&from=1", "/v1/inbox", f"/v1/files/{file}?c={chat}"):
            self.assertIn(b"secret", cached(path, None, ann.auth)[2])
            self.assertNotIn(b"secret", cached(path, None, ben.auth)[2])
            self.assertEqual(cached(path)[0], 401)
        code = helper("invite").split("#join=")[1].split()[0]
        fields = {"code": code, "name": "Jo", "login": "jo", "password": "a long password", "key": "ab" * 16}
        page = {"Content-Type": "application/json", "Origin": f"http://127.0.0.1:{PROXY}"}
        cookie = cached("/v1/join", json.dumps(fields).encode(), page)[1]["Set-Cookie"].split(";")[0]
        self.assertEqual(cached("/v1/me", None, {**page, "Cookie": cookie})[0], 200)
        self.assertEqual(cached("/v1/me")[0], 401)
        self.assertEqual(stored(), set())

    def test_the_sample_serves_both_versions_during_an_upgrade_and_the_old_one_afterwards(self):
        old = WORK / "old"
        old.mkdir()
        for name in ("index.html", "main-AAAAAAAA.js", "late-AAAAAAAA.js", "emoji-AAAAAAAA.json"):
            (old / name).write_text(name)
        scripts = ["/main-AAAAAAAA.js", "/late-AAAAAAAA.js", "/emoji-AAAAAAAA.json"]
        new = [f"/{file.name}" for file in (BUILD / "web").glob("*.js") if HASHED.search(file.name)]
        text = (TOP / "admin/package/nginx-cache.conf").read_text()
        for theirs, ours in {r"192.0.2.1:8001": f"127.0.0.1:{OLD}", r"192.0.2.2:8001": f"127.0.0.1:{NEW}",
                             r".*(192.0.2.3|ssl_certificate|proxy_ssl).*": "", "https://chatd": "http://chatd",
                             "443 ssl": f"127.0.0.1:{PROXY}",
                             "/var/lib/nginx/parley": f"{WORK}/cache"}.items():
            text = re.sub(theirs, ours, text)
        (WORK / "sample.conf").write_text(text)
        front(self.addCleanup, NEW, BUILD / "web")
        with contextlib.ExitStack() as upgrade:
            front(upgrade.callback, OLD, old)
            nginx(self.addCleanup, PROXY, WORK / "sample.conf")
            for path in scripts + new:
                self.assertEqual((path, cached(path)[0]), (path, 200))
            self.assertEqual(cached("/next-AAAAAAAA.js")[0], 404)
        # A file that was missing is served as soon as some front-end has it.
        shutil.rmtree(old)
        old.mkdir()
        for name in ("index.html", "next-AAAAAAAA.js"):
            (old / name).write_text(name)
        front(self.addCleanup, OLD, old)
        self.assertEqual(cached("/next-AAAAAAAA.js")[0], 200)
        for path in scripts:
            status, headers, body = cached(f"{path}?1")
            self.assertEqual((status, headers["X-Cache"], body.decode()), (200, "HIT", path[1:]))


main(on_dev=True)
