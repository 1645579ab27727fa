"""A machine with a repository, and its continuous backup."""
import os
import shutil
import time
from pathlib import Path
from unittest import mock

from kit import TESTED, StrictS3, at, cli, until, write_settings
from with_buckets import CHAT, WithBuckets


def segments(backup=""):
    return sorted(Path("backups").glob(f"*/continuous/*{backup}-*-*-*.segment"))


def wait_until_stored():
    """Wait until `status` promises that a restore has everything that was acknowledged so far."""
    since = time.monotonic()

    def is_stored():
        passed_ms = (time.monotonic() - since) * 1000
        status = cli("status", "--json")
        return status.stdout and any(backup["loss_ms"] < passed_ms for backup in status.json.get("backups") or [])

    until(is_stored, "the continuous backup has caught up")


class Machine:
    """A machine with a repository and one backup."""

    def set_up_repository(self, nodes, *place, backs_up=True):
        os.makedirs("etc", exist_ok=True)
        write_settings(Path("etc/parley.ini"), nodes=nodes)
        self.enterContext(mock.patch.dict(os.environ, PARLEY_CONFIG=os.path.abspath("etc/parley.ini"),
                                          TMPDIR=os.getcwd()))
        cli("backup", "init", *(place or ["backups"]), "--keep", "last=1").ok()
        self.set_intervals(verify=366 * 86400)  # So that 03:30 is like any other time.
        if backs_up:
            cli("backup").ok()

    def set_intervals(self, **seconds):
        cli("backup", "init", "--every", ",".join(f"{name}={value}" for name, value in seconds.items())).ok()

    def start_writer(self, name="writer"):
        parley = getattr(self, "tested", TESTED) / "parley"
        return self.cluster.spawn(name, parley, "backup", "continuous", "--every", 1)

    def store(self, *texts):
        """Send each message in a segment of its own."""
        for text in texts:
            self.alice.send(CHAT, text)
            wait_until_stored()


class InBucket(Machine, WithBuckets):
    """The repository is in the bucket `self.safe`, which appends to `self.requests`."""

    def setUp(self):
        super().setUp()
        self.safe, self.requests = StrictS3(self.addCleanup), []
        self.safe.intercept = self.requests.append
        os.mkdir("etc")
        for daemon in "logd", "chatd":
            shutil.copy(f"{daemon}.ini", "etc")
        self.set_up_repository(at(1), "s3://safe/a", "--s3-endpoint", self.safe.url, "--s3-login", "login")
