"""A cluster of one node whose front-end uses a directory, and the browsers that log in there."""
import base64
import hashlib
import http.cookiejar
import json
import re
import secrets
import urllib.request

from kit import FRONT, TESTED, TOP, ClusterCase, at, cli, metric, request, run, until
from kit.ldap import PASSWORD


class Browser:
    def __init__(self):
        self.headers = {"Origin": FRONT}

    def ask(self, path, **fields):
        """Return "ok" or the name of the refusal, and keep the response in `answer`."""
        self.status, headers, body = request(f"/v1/{path}", json.dumps(fields).encode(), self.headers)
        self.answer = json.loads(body)
        if "Set-Cookie" in headers:
            self.headers["Cookie"] = headers["Set-Cookie"].split(";")[0]
            self.id = self.answer["user"]
        return "ok" if self.status == 200 else self.answer["t"]

    def do(self, path, **fields):
        assert self.ask(path, **fields) == "ok", self.answer
        return self.answer


def attempt(login, password=PASSWORD, **more):
    return Browser().ask("login", login=login, password=password, **more)


def log_in(login, password=PASSWORD):
    browser = Browser()
    browser.do("login", login=login, password=password)
    return browser


def start_provider(cluster):
    """Start the OIDC provider of the web tests, and return the front-end's settings for it."""
    library = (TOP / "tests/web/lib").as_uri()
    process = cluster.spawn("provider", "node", "--input-type=module", "--eval", f"""
        import {{ IdentityProvider }} from '{library}/provider.mjs';
        const {{ issuer, client, secret }} = await IdentityProvider.start(['{FRONT}/', '{FRONT}/']);
        console.log('ready', issuer, client, secret);""")
    issuer, client, secret = until(lambda: re.search(r"ready (\S+) (\S+) (.*)\n", process.out), "the provider").groups()
    (cluster.dir / "oidc.secret").write_text(secret)
    return {"origin": FRONT, "oidc": issuer, "oidc_client": client, "oidc_secret": cluster.dir / "oidc.secret",
            "oidc_users": "everyone"}


def single_sign_on(name):
    """Return a browser that has been to the provider. Its `result` is what the page is told."""
    browser, jar = Browser(), http.cookiejar.CookieJar()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(jar))
    with opener.open(f"{FRONT}/v1/oidc/login?page=/healthz") as form:
        with opener.open(form.url, f"login={name}".encode()) as page:
            browser.result = page.url.split("#signin=")[1]
    browser.headers["Cookie"] = "; ".join(f"{cookie.name}={cookie.value}" for cookie in jar)
    return browser


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Passkey:
    """An authenticator with one P-256 key, which it keeps in the current folder."""
    SITE = hashlib.sha256(b"127.0.0.1").digest()

    def __init__(self, browser, password=PASSWORD):
        self.user, self.id = browser.id, secrets.token_bytes(16)
        run("openssl", "ecparam", "-genkey", "-name", "prime256v1", "-out", self.id.hex()).ok()
        point = base64.b64decode(run("openssl", "pkey", "-in", self.id.hex(), "-pubout").stdout.split("-----")[2])[-64:]
        key = bytes.fromhex("a5010203262001215820") + point[:32] + bytes.fromhex("225820") + point[32:]
        data = self.SITE + b"\x45" + bytes(21) + b"\x10" + self.id + key
        browser.do("me.passkey.new", name="key", client=encoded(self.client("create")), data=encoded(data),
                   old=password)

    def client(self, kind):
        return json.dumps({"type": f"webauthn.{kind}", "origin": FRONT, **Browser().do("challenge")}).encode()

    def attempt(self):
        client, data = self.client("get"), self.SITE + b"\x05" + bytes(4)
        with open("signed", "wb") as file:
            file.write(data + hashlib.sha256(client).digest())
        signature = run("openssl", "dgst", "-sha256", "-hex", "-sign", self.id.hex(), "signed").stdout.split()[-1]
        return Browser().ask("passkey", user=self.user, id=encoded(self.id), client=encoded(client),
                             data=encoded(data), signature=encoded(bytes.fromhex(signature)))


class LdapCase(ClusterCase):
    def start(self, directory, **settings):
        """Without ldap_sync_interval, only the test starts a sync after the first one."""
        self.directory = directory
        self.cluster.node(1)
        self.cluster.init(at(1), "--single-node", "--partitions", 2)
        self.configure(nodes=at(1))
        self.front = self.cluster.front(1, build=TESTED,
                                        config=directory.settings(**{"ldap_sync_interval": "1d", **settings}))
        self.addCleanup(lambda: self.front.running and self.front.stop().ok())
        until(lambda: metric(1101, "chatd_ldap_syncs_total"), "the first sync")

    def ldap(self, *words):
        return cli("ldap", *words, "--config", "chatd.ini", build=TESTED)

    def sync(self, *flags):
        return sorted((row["change"], row["name"]) for row in self.ldap("sync", "--json", *flags).ok().json["changes"])

    def doctor(self, **settings):
        """Return the result for the only server."""
        done = cli("doctor", "ldap", "--json", "--config", self.directory.settings(**settings), build=TESTED)
        self.assertNotIn(PASSWORD, done.out)
        return done.json["checks"][0]

    def roles(self, *browsers):
        return [self.show(one.id).get("rank", "member") for one in browsers]

    def failing_sync(self, reason, *flags):
        """Return the changes of a sync that reports a problem."""
        done = self.ldap("sync", "--json", *flags)
        done.want("the sync reports the problem", 1, reason)
        result = json.JSONDecoder().raw_decode(done.stdout)[0]
        return sorted((row["change"], row["name"]) for row in result["changes"])

    def show(self, user):
        return cli("user", "show", user, "--json").ok().json
