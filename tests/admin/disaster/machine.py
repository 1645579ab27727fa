"""A server on one machine, with a clock, a disk and a bucket that the test controls.

It mounts file systems, so it must run in its own mount namespace."""
import base64
import hmac
import json
import os
import time
from pathlib import Path

from kit import BUILD, FRONT, StrictS3, at, cli, clock_at, request, run, until, write_settings
from kit.process import listening

DAY = 86400
FIRST_DAY = 1894276800  # 2030-01-10 12:00 UTC, so that a seed always crosses the same ends of months.
DISK, DATA, BACKUPS = Path("disk"), Path("disk/data"), Path("backups")


class Refused(AssertionError):
    """The server did not do what it was asked. Only some faults excuse that."""


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


class Machine:
    def __init__(self, cluster, later, encrypted, continuous):
        self.offset, self.clock_error = FIRST_DAY - int(time.time()), 0
        self.is_0_3 = "--trust-clock" not in run(BUILD / "logd", "--help").out
        self.cluster, self.bucket = cluster, StrictS3(later, locked=not self.is_0_3)
        os.environ["PARLEY_NODES"] = at(1)
        DISK.mkdir()
        run("mount", "-t", "tmpfs", "-o", "size=8g", "none", DISK).ok()
        Path("login").write_text("key:secret\n")
        self.bucket_login = ["--cold-bucket-login", Path("login").absolute()]
        self.data_key = ["--data-key", Path("data.key").absolute()] if encrypted else []
        self.backup_key = ["--key", cluster.secret] if encrypted else []
        self.continuous, self.writer = continuous, None
        if continuous:
            self.backup_key = ["--key", cluster.secret]
            Path("etc").mkdir()
            os.environ["PARLEY_CONFIG"] = os.path.abspath("etc/parley.ini")
            write_settings(Path("etc/parley.ini"), nodes=at(1))
        if encrypted:
            self.parley("data-key", "add", "data.key").ok()

    def now(self):
        """Return the true time of the story, whatever the machine's clock says."""
        return time.time() + self.offset

    def environment(self):
        return clock_at(f"{self.offset + self.clock_error:+}")

    def parley(self, *words):
        result = cli(*words, env=self.environment(), timeout=120)
        print("  $ parley", *words, f"-> {result.code}\n   ", result.out.strip().replace("\n", "\n    "))
        assert result.code >= 0, result
        return result

    def set_retention(self, days):
        return self.parley("org", "retention", *(["--days", days] if days else ["--forever"])).ok()

    def start_node(self, *options):
        node = self.cluster.node(1, *options, *self.data_key, *self.bucket_login, dir=DATA.absolute(), wait=False,
                                 cold_bucket=f"{self.bucket.url}/history", env=self.environment())
        until(lambda: not node.running or listening(at(1)), "logd starts or exits")
        if not node.running:
            raise Refused(node.wait())

    def start_front(self, give_up=lambda: False):
        def ready():
            if request(f"http://{at(1101)}/readyz")[0] == 200:
                return True
            if give_up():
                raise Refused("chatd does not become ready")

        self.cluster.front(1, nodes=at(1), workers=1, wait=False, env=self.environment()).listens(at(1101))
        until(ready, "chatd is ready")

    def start_writer(self):
        self.stop_writer()
        if Path("etc/backup.env").exists():
            self.writer = self.cluster.spawn("writer", BUILD / "parley", "backup", "continuous", "--every", 1,
                                             env=self.environment())

    def stop_writer(self):
        if self.writer:
            self.writer.kill()

    def start(self, *options):
        self.start_node(*options)
        self.start_front()
        self.start_writer()

    def stop(self, crash=True):
        self.stop_writer()
        self.cluster.fronts[1].kill()
        (self.cluster.kill if crash else self.cluster.stop)(1)

    def set_free_space(self, free_bytes):
        disk = os.statvfs(DISK)
        size = (disk.f_blocks - disk.f_bfree) * disk.f_frsize + free_bytes
        return run("mount", "--options-mode", "ignore", "-o", f"remount,size={size}", DISK).code == 0

    def token(self, user):
        claims = {"sub": user, "exp": int(self.now() + self.clock_error + 3600)}
        signed = b".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
        signature = hmac.digest(self.cluster.secret.read_bytes().strip(), signed, "sha256")
        return (signed + b"." + base64url(signature)).decode()

    def ask(self, user, op, accept=(), **fields):
        """Return the result, or None for an HTTP status in `accept`. Unlike the kit's client, this gives up soon."""
        headers = {"Content-Type": "application/json", "Origin": FRONT, "Authorization": f"Bearer {self.token(user)}"}
        for _ in range(3):
            status, _, body = request(f"/v1/{op}", json.dumps(fields).encode(), headers)
            if status == 200 or status in accept:
                return json.loads(body) if status == 200 else None
            if status not in (503, 504):
                break
        raise Refused(f"{op} by {user} failed: {body.decode()}")
