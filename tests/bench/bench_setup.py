"""What the benchmark scripts add to the test kit: building, their settings, and the choice of a disk."""
import contextlib
import json
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

from kit import BUILD, PORT, TOP, Cluster, at, run


def setting(name: str, default: int) -> int:
    return int(os.environ.get(name) or default)


def build(*targets: str) -> Path:
    run("cmake", "-S", TOP, "-B", BUILD, "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release").ok()
    run("ninja", "-C", BUILD, "--quiet", *targets, timeout=None).ok()
    return BUILD


def programs() -> Path:
    """Return the folder in PROGRAMS, or else this tree's release build, brought up to date."""
    return Path(os.environ.get("PROGRAMS") or build("logd", "chatd", "parley")).absolute()


@contextlib.contextmanager
def empty_cluster(folder: Path, disk: Path | str) -> Iterator[Cluster]:
    """Yield a cluster of the programs in this folder. DATA overrides where its data is stored."""
    with tempfile.TemporaryDirectory(dir=Path(os.environ.get("DATA") or disk).absolute()) as parent:
        with Cluster(folder, Path(parent)) as cluster:
            yield cluster


def start_plain(cluster: Cluster, fronts: int = 2, tls_cert: Path | None = None) -> Path:
    """Start three nodes and the front-ends without cluster TLS or search. Return their folder."""
    # With this file, `parley bench --dir` finds the processes.
    (cluster.dir / "dev.json").write_text(json.dumps({"port": PORT, "nodes": 3, "fronts": max(fronts, 1)}))
    cluster.start(1, 2, 3)
    cluster.init(at(1, 2, 3))
    for number in range(1, fronts + 1):
        cluster.front(number, nodes=at(1, 2, 3), ops=at(1100 + number) if tls_cert else None, tls_cert=tls_cert)
    return cluster.dir
