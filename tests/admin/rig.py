"""What the tests of this folder share: `parley`, and users who ask the front-end over HTTP."""
import base64
import json
import os
import socket
import subprocess
import time
import urllib.error
import urllib.parse
import urllib.request
import zipfile
from pathlib import Path

WORK = Path(os.environ["WORK"])
HERE = ["--dir", str(WORK / "data")]
PORT = int(os.environ["PORT"])
FRONT = f"http://127.0.0.1:{PORT + 1001}"
MINIO = Path(__file__).resolve().parents[2] / "build-tools/bin/minio"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def command(*words, program="PARLEY"):
    return [os.environ[program], *map(str, words), *HERE]


def parley(*words, code=0, program="PARLEY", timeout=300, **how):
    """What it printed; of one that fails as it shall, what it said, too."""
    done = subprocess.run(command(*words, program=program), capture_output=True, text=True,
                          timeout=timeout, **how)
    assert done.returncode == code, (words, done.returncode, done.stdout, done.stderr)
    assert "Sanitizer" not in done.stderr, done.stderr
    return done.stdout + (done.stderr if code else "")


def helper(*words, **how):
    """Of commands that are not under test: the release's start sooner."""
    return parley(*words, program="RELEASE", **how)


def until(condition):
    """Its first true value: for what follows in the background."""
    end = time.monotonic() + 120
    while not (value := condition()):
        assert time.monotonic() < end, "it never came"
        time.sleep(0.02)
    return value


def request(path, body=None, headers=(), method=None):
    """Status, headers and body."""
    asked = urllib.request.Request(urllib.parse.urljoin(FRONT, path), body, dict(headers), method=method)
    try:
        with DIRECT.open(asked, timeout=60) as answer:
            return answer.status, answer.headers, answer.read()
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.headers, refusal.read()


def serve(later, port, path, *words, **how):
    """A server that answers this path; None: that listens. later: takes what ends it."""
    def answers():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0 and \
                (path is None or request(f"http://127.0.0.1:{port}{path}")[0] == 200)

    process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, **how)
    later(process.wait)
    later(process.kill)
    until(answers)


def minio(later, port, bucket):
    """An S3 store with one bucket; s3.login has its key."""
    (WORK / "s3" / bucket).mkdir(parents=True, exist_ok=True)
    (WORK / "s3.login").write_text("parley:a-secret-word\n")
    serve(later, port, "/minio/health/cluster",
          MINIO, "server", "--quiet", "--address", f"127.0.0.1:{port}", WORK / "s3",
          env={"MINIO_ROOT_USER": "parley", "MINIO_ROOT_PASSWORD": "a-secret-word",
               "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "HOME": WORK})


def nginx(later, port, config):
    """nginx, with the file config as its http block."""
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    (WORK / "around.conf").write_text(
        "daemon off; master_process off; pid nginx.pid; events { } http { access_log off;" +
        "".join(f"{kind}_temp_path {kind};" for kind in kinds) + f"include {config}; }}")
    serve(later, port, None, "nginx", "-p", WORK, "-e", "error.log", "-c", WORK / "around.conf")


def tinyproxy(later, port):
    """A forward proxy; proxy.login has its password. Returns the path of its log."""
    (WORK / "proxy.login").write_text("alice:secret\n")
    (WORK / "proxy.conf").write_text(f'Listen 127.0.0.1\nPort {port}\nTimeout 60\nBasicAuth alice secret\n'
                                     f'LogLevel Connect\nLogFile "{WORK}/proxy.log"\n')
    serve(later, port, None, "tinyproxy", "-d", "-c", WORK / "proxy.conf")
    return WORK / "proxy.log"


def post(op, fields, headers=()):
    """The answer, an error too, once it does not ask for another try."""
    headers = {"Content-Type": "application/json", "Origin": FRONT, **dict(headers)}

    def settled():
        answer = json.loads(request(f"/v1/{op}", json.dumps(fields).encode(), headers)[2])
        return None if answer.get("retry") else [answer]

    return until(settled)[0]


class User:
    def __init__(self, user):
        self.id = user
        self.auth = {"Authorization": "Bearer " + helper("token", user).strip()}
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
        """Its seq."""
        self.sent += 1
        body = {} if text is None else {"b": {"text": text}}
        answer = self.ask("send", **{"c": chat, "key": f"{id(self)} {self.sent}", "k": "msg",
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
        """The entries of the inbox by title; those of direct chats by id."""
        return {self.ask("chat.get", c=entry["c"]).get("title", entry["c"]): entry
                for entry in self.ask("inbox")["chats"]}

    def upload(self, chat, name, content):
        """Its id."""
        tus = {"Tus-Resumable": "1.0.0", **self.auth}
        about = {"Upload-Length": len(content),
                 "Upload-Metadata": "filename " + base64.b64encode(name.encode()).decode()}
        place = request(f"/v1/files?c={chat}", b"", {**tus, **about})[1]["Location"]
        piece = {"Upload-Offset": 0, "Content-Type": "application/offset+octet-stream"}
        assert request(place, content, {**tus, **piece}, "PATCH")[0] == 204
        return place.split("/")[-1]

    def download(self, chat, file):
        """Its bytes, or the status that refuses them."""
        status, _, body = request(f"/v1/files/{file}?c={chat}", headers=self.auth)
        return body if status == 200 else status


def direct(one, other):
    return "d/" + "/".join(sorted([one.id, other.id]))


def lines(path):
    return [json.loads(line) for line in path.read_text().split("\n")[:-1]]


def as_bytes(content):
    return content if isinstance(content, bytes) else json.dumps(content).encode()


def zipped(name, files):
    """Of paths and their bytes, or what is written as JSON."""
    with zipfile.ZipFile(WORK / name, "w") as archive:
        for path, content in files.items():
            archive.writestr(path, as_bytes(content))
    return WORK / name


def unpacked(name, files):
    for path, content in files.items():
        (WORK / name / path).parent.mkdir(parents=True, exist_ok=True)
        (WORK / name / path).write_bytes(as_bytes(content))
    return WORK / name
