"""One or three machines, with clocks, disks and a bucket that the test controls.

Each machine has a node and, optionally, a backup service. The front-end and the administrator use the clock of
machine 1, but outlive it. This module mounts file systems, so it must run in its own mount namespace."""
import base64
import hmac
import json
import os
import shutil
import time
from pathlib import Path

from kit import BUILD, FRONT, StrictS3, at, cli, clock_at, request, run, until, write_settings
from kit.process import listening

DAY = 86400
FIRST_DAY = 1894276800  # 2030-01-10 12:00 UTC, so that a seed always crosses the same ends of months.
BACKUPS, RECOVERY_FILE = Path("backups"), Path("etc/recovery.json")
TAKEOVER = "continuing backup"  # A service logs this when it becomes the writer, and after each backup.


class Refused(AssertionError):
    """The server did not do what it was asked. Only some faults excuse that."""


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def data_dir(number):
    return Path(f"disk{number}/data")


class Machines:
    """A method with the argument `only` applies to the machines with those numbers, or by default to all."""

    def __init__(self, cluster, later, count, encrypted, continuous):
        self.numbers = range(1, count + 1)
        self.offset, self.clock_errors = FIRST_DAY - int(time.time()), dict.fromkeys(self.numbers, 0)
        self.cluster, self.bucket = cluster, StrictS3(later)
        self.addresses = os.environ["PARLEY_NODES"] = at(*self.numbers)
        for number in self.numbers:
            data_dir(number).parent.mkdir()
            run("mount", "-t", "tmpfs", "-o", "size=8g", "none", data_dir(number).parent).ok()
        Path("login").write_text("key:secret\n")
        self.bucket_login = ["--cold-bucket-login", Path("login").absolute()]
        self.data_key = ["--data-key", Path("data.key").absolute()] if encrypted else []
        self.backup_key = ["--key", cluster.secret]
        self.continuous, self.services = continuous, {}
        Path("etc").mkdir()
        os.environ["PARLEY_CONFIG"] = os.path.abspath("etc/parley.ini")
        os.environ["TMPDIR"] = os.getcwd()
        write_settings(Path("etc/parley.ini"), nodes=self.addresses)
        if encrypted:
            self.parley("data-key", "add", "data.key").ok()

    def now(self):
        """Return the true time of the story, whatever the machines' clocks say."""
        return time.time() + self.offset

    def environment(self, number=1):
        return clock_at(f"{self.offset + self.clock_errors[number]:+}")

    def parley(self, *words, quiet=False):
        result = cli(*words, env=self.environment(), timeout=120)
        if not quiet:
            print("  $ parley", *words, f"-> {result.code}\n   ", result.out.strip().replace("\n", "\n    "))
        assert result.code >= 0, result
        return result

    def set_retention(self, days):
        return self.parley("org", "retention", *(["--days", days, "--now"] if days else ["--forever"])).ok()

    def running(self):
        return [number for number in self.numbers if self.cluster.nodes[number].running]

    def start_nodes(self, *options, only=None):
        for number in only or self.numbers:
            node = self.cluster.node(number, *options, *self.data_key, *self.bucket_login, wait=False,
                                     dir=data_dir(number).absolute(), cold_bucket=f"{self.bucket.url}/history",
                                     env=self.environment(number))
            until(lambda: not node.running or listening(at(number)), "logd starts or exits")
            if not node.running:
                raise Refused(node.wait())

    def start_front(self, give_up=lambda: False, what="chatd is ready"):
        def ready():
            if request(f"http://{at(1101)}/readyz")[0] == 200:
                return True
            if give_up():
                raise Refused("chatd does not become ready")

        self.cluster.front(1, nodes=self.addresses, workers=1, wait=False, env=self.environment()).listens(at(1101))
        until(ready, what)

    def start_services(self, only=None):
        """The services share the repository's folder, as they would on a network mount."""
        for number in (only or self.numbers) if self.continuous and RECOVERY_FILE.exists() else ():
            self.services[number] = self.cluster.spawn(f"backup-{number}", BUILD / "parley", "backup", "continuous",
                                                       "--every", 1, env=self.environment(number))

    def stop_services(self, only=None):
        for number in only or self.numbers:
            if service := self.services.pop(number, None):
                assert service.running, f"the backup service has exited: {service.wait()}"
                service.kill()

    def service_logs(self):
        return "".join(path.read_text() for path in sorted(self.cluster.dir.glob("backup-*.log")))

    def await_jobs(self, *texts):
        """Wait until the running services have logged each text."""
        until(lambda: all(any(text in service.out for service in self.services.values()) for text in texts),
              f"the backup service logs {texts}")

    def writer(self):
        """Return the machine that has most recently begun to write segments."""
        return max(self.services, key=lambda number: (TAKEOVER in self.services[number].out,
                                                      self.services[number].log.stat().st_mtime))

    def start(self, *options, only=None):
        self.start_nodes(*options, only=only)
        if not only:
            self.start_front()
        self.start_services(only)

    def stop(self, crash=True, only=None):
        self.stop_services(only)
        if not only:
            self.cluster.fronts[1].kill()
        (self.cluster.kill if crash else self.cluster.stop)(*(only or self.numbers))

    def destroy(self, only=None):
        self.stop(only=only)
        for number in only or self.numbers:
            shutil.rmtree(data_dir(number), ignore_errors=True)

    def set_free_space(self, number, free_bytes):
        path = data_dir(number).parent
        disk = os.statvfs(path)
        size = (disk.f_blocks - disk.f_bfree) * disk.f_frsize + free_bytes
        return run("mount", "--options-mode", "ignore", "-o", f"remount,size={size}", path).code == 0

    def token(self, user):
        claims = {"sub": user, "exp": int(self.now() + self.clock_errors[1] + 3600)}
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
