"""Reads the state of the cluster, and the encrypted documents that it stores (admin/config/vault.h).

log/FORMAT.md describes the documents. They are authenticated, but the nodes' status is not: whoever controls a daemon
can forge it.
"""
import contextlib
import copy
import json
import random
import re
import statistics
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, NamedTuple

from .files import change, saved, value
from .paths import CONFIG_KEY, ETC
from .system import Failure, attempt

Document = dict[str, Any]

LOCAL_NODE = "127.0.0.1:7001"
EXIT_CONFLICT = 11
UPDATE_TRIES = 20
SEEDS_MAX = 7  # A front-end discovers the other nodes.


class Status(NamedTuple):
    cluster: str
    nodes: dict[int, str]  # The client address of each member.
    up: set[int]  # The members that respond, and have their data.
    time: int = 0  # The median of their clocks, in seconds.
    witnesses: frozenset[str] = frozenset()  # The addresses at which a member reported the same `nodes`.


def nodes_of(cluster_map: Document) -> dict[int, str]:
    return {int(node["node"]): node["client"] for node in cluster_map["nodes"]}


class Cluster:
    def __init__(self, folder: Path = ETC, key: str = CONFIG_KEY.name, nodes: str = "") -> None:
        """`folder` has the parley.ini and the key to use. `nodes` overrides the addresses in that file."""
        self.command = ["env", f"PARLEY_CONFIG={folder}/parley.ini", f"PARLEY_NODES={nodes}", "parley"]
        self.key = folder / key

    def answers(self) -> list[Document]:
        """Return the status of each node that responds and has data, with the `address` at which it did."""
        done = attempt(*self.command, "status", "--json")
        with contextlib.suppress(ValueError, KeyError):
            return [node["status"] | {"address": node["address"]} for node in json.loads(done.stdout)["nodes"]
                    if "map" in node.get("status", {})]
        return []

    def status(self) -> Status:
        """This also works while the cluster is unhealthy."""
        answers = self.answers()
        if not answers:
            done = attempt(*self.command, "status")
            raise Failure(f"no node with data responds:\n{(done.stdout + done.stderr).strip()}")
        if len({answer["cluster"] for answer in answers}) > 1:
            raise Failure("the nodes belong to different clusters; see `parley status`")
        newest = max((answer["map"] for answer in answers), key=lambda found: int(found["version"]))
        nodes = nodes_of(newest)
        if not nodes or not all(re.fullmatch(r"[\w.:\[\]-]+:\d+", client, re.ASCII) for client in nodes.values()):
            raise Failure("the cluster map has an invalid address; see `parley status`")
        clocks = [int(answer["clock"]["wall_ms"]) for answer in answers if "clock" in answer]
        return Status(f"{int(newest['cluster'], 16):016x}", nodes,
                      {answer["node"] for answer in answers} & set(nodes),
                      statistics.median_low(clocks or [0]) // 1000,
                      frozenset(answer["address"] for answer in answers if nodes_of(answer["map"]) == nodes))

    def is_restored(self) -> bool:
        """Whether a restore or recovery on this one node has finished. A restored cluster has an even id."""
        with contextlib.suppress(ValueError, KeyError):
            report = json.loads(attempt(*self.command, "status", "--json").stdout)
            node = report["nodes"][0]["status"]
            return (int(node["cluster"], 16) % 2 == 0 and all(part["leads"] for part in node["partitions"])
                    and all(condition["name"] != "restore_unfinished" for condition in report["conditions"]))
        return False

    def vault(self, *words: str, stdin: object = None) -> Any:
        """Return the command's output, or None after a conflict."""
        done = attempt(*self.command, "vault", *words, "--key", self.key, stdin=json.dumps(stdin))
        if done.returncode == EXIT_CONFLICT:
            return None
        if done.returncode != 0:
            with contextlib.suppress(ValueError):
                raise Failure(json.loads(done.stderr)["error"])
            raise Failure(done.stderr.strip())
        return json.loads(done.stdout or "{}")

    def get(self, name: str) -> Document:
        return dict(self.vault("get", name)["content"])

    def update(self, name: str, edit: Callable[[Document], object], audit: str = "") -> Document:
        """Change a document atomically. `edit` changes its argument in place, and must be idempotent."""
        for _ in range(UPDATE_TRIES):
            stored = self.vault("get", name)
            before = copy.deepcopy(stored)
            edit(stored["content"])
            if stored == before or self.vault("put", name, "--audit", audit, stdin=stored) is not None:
                return dict(stored["content"])
            time.sleep(random.random() / 2)
        raise Failure("other machines keep changing the cluster's settings; try again")


def set_nodes(nodes: Iterable[str]) -> None:
    """Running front-ends follow the cluster map, and need this list only for their next start."""
    addresses = list(nodes)
    change(ETC / "parley.ini", {"nodes": [",".join(addresses)]})
    change(ETC / "chatd.ini", {"nodes": [",".join(addresses[:SEEDS_MAX])]})


def has_agent() -> bool:
    return bool(saved("id"))


def is_clustered() -> bool:
    """Whether the agents of other machines may share this one's work."""
    return has_agent() and value(ETC / "logd.ini", "client") != LOCAL_NODE
