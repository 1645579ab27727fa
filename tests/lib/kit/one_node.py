"""Cases about a server on one machine, whose node is damaged, rolled back or restored."""
import os
import shutil
import time
from pathlib import Path
from unittest import mock

from .case import ClusterCase
from .commands import Result, cli, watch
from .files import write_settings
from .sandbox import BUILD, TESTED, at


def clock_at(offset: str) -> dict[str, str]:
    """Return an environment whose wall clock is off by an offset such as +3d. It needs a release build."""
    (library,) = Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
    return {**os.environ, "LD_PRELOAD": str(library), "FAKETIME": offset, "FAKETIME_DONT_FAKE_MONOTONIC": "1"}


class OneNodeCase(ClusterCase):
    """Each case starts with a node, a front-end and the user `self.alice`."""

    tested = TESTED

    def setUp(self) -> None:
        super().setUp()
        os.environ["PARLEY_NODES"] = at(1)
        self.cluster.start(1)
        self.cluster.init(at(1), "--partitions", 1)
        self.cluster.front(1, nodes=at(1))
        self.alice = self.cluster.user("alice")

    def parley(self, *words: object) -> Result:
        return cli(*words, build=self.tested)

    def stop(self) -> None:
        self.cluster.fronts[1].kill()
        self.cluster.stop(1)

    def start(self, env: dict[str, str] | None = None) -> None:
        self.cluster.node(1, env=env)
        self.cluster.front(1, nodes=at(1), env=env)

    def init_repository(self, *words: object) -> Result:
        """Make `etc` this machine's settings, and give the cluster a repository, by default in `backups`."""
        os.makedirs("etc", exist_ok=True)
        write_settings(Path("etc/parley.ini"), nodes=at(1))
        os.environ["PARLEY_CONFIG"] = os.path.abspath("etc/parley.ini")
        return cli("backup", "init", *(words or ["backups"]), "--yes").ok()

    def restore(self, *words: object) -> Result:
        """Replace the node's data with a backup."""
        self.stop()
        shutil.rmtree(self.cluster.folder(1))
        self.cluster.start(1)
        result = self.parley("restore", *words, "--nodes", at(1)).ok()
        watch("status").ok()
        self.parley("restore", "confirm", "all").ok()
        self.cluster.front(1, nodes=at(1))
        return result

    def texts(self, chat: str) -> list[str]:
        """Return the messages that Alice can read."""
        return [event["b"]["text"] for event in self.alice.events(chat) if event["k"] == "msg" and "b" in event]

    def conditions(self, env: dict[str, str] | None = None) -> set[str]:
        """Return the names of the health conditions, after checking that only errors make `status` fail."""
        status = cli("status", "--json", env=env)
        errors = [one for one in status.json["conditions"] if one["severity"] == "error"]
        status.want("status", 10 if errors else 0)
        return {one["name"] for one in status.json["conditions"]}


class MonthlyCase(OneNodeCase):
    """No month ends during a case: in a month's last hour, all its processes run two hours ahead."""

    def setUp(self) -> None:
        now = time.time()
        if time.gmtime(now).tm_mon != time.gmtime(now + 3600).tm_mon:
            self.enterContext(mock.patch.dict(os.environ, clock_at("+2h")))
            self.tested = BUILD
        super().setUp()
