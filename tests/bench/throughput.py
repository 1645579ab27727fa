#!/usr/bin/env python3
"""Measure files, feeds, backups and replica copies between real processes in distant regions.

Each of three nodes gets a region. The front-end and the clients are in the leaders' region, or in a fourth one.
It needs root for network namespaces, and these programs:
ninja -C build logd chatd parley parley-jepsen feed-load
"""
import argparse
import ctypes
import http.client
import json
import os
import subprocess
import tempfile
import time
from pathlib import Path

CLONE_NEWNET = 0x40000000
CHATS = 2000


class Cluster:
    """The cluster of `parley-jepsen serve`. Creating it moves this process into the clients' network."""

    def __init__(self, build: Path, folder: Path) -> None:
        self.build = build
        self.folder = folder / "cluster"
        self.process = subprocess.Popen(
            [build / "parley-jepsen", "serve", "--faults", "none", "--net", "tap", "--out", folder],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        lines = self.reply()
        self.nodes = lines[0].split()[1]
        self.front = lines[1].split()[1]
        with open(f"/proc/{self.process.pid}/ns/net") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), "cannot enter the clients' network")

    def reply(self) -> list[str]:
        assert self.process.stdout is not None
        lines: list[str] = []
        while (line := self.process.stdout.readline()) != "ok\n":
            if line == "" or line.startswith("error"):
                raise RuntimeError(f"parley-jepsen serve failed: {line}")
            lines.append(line)
        return lines

    def command(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)
        self.reply()

    def run(self, program: str, *words: object) -> str:
        return subprocess.check_output([self.build / program, *map(str, words)], text=True, timeout=300)

    def parley(self, *words: object) -> str:
        return self.run("parley", *words, "--nodes", self.nodes)


def report(what: str, size: int, since: float) -> None:
    seconds = time.monotonic() - since
    print(f"{what}: {size / 1e6 / seconds:.1f} MB/s ({size / 1e6:.0f} MB in {seconds:.1f} s)", flush=True)


def measure_file(cluster: Cluster, size: int) -> None:
    token = cluster.run("parley", "token", "alice", "--secret", cluster.folder / "secret").strip()
    connection = http.client.HTTPConnection(cluster.front, timeout=120)
    content = os.urandom(size)

    def request(method: str, path: str, headers: dict[str, str], body: bytes = b"") -> tuple[str, bytes]:
        connection.request(method, path, body or None,
                           {"Authorization": f"Bearer {token}", "Tus-Resumable": "1.0.0", **headers})
        response = connection.getresponse()
        data = response.read()
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {response.status} {data!r}")
        return response.getheader("Location", ""), data

    path, _ = request("POST", "/v1/files?c=d/alice/bob", {"Upload-Length": str(size)})
    since = time.monotonic()
    request("PATCH", path, {"Upload-Offset": "0", "Content-Type": "application/offset+octet-stream"}, content)
    report("upload", size, since)
    since = time.monotonic()
    _, data = request("GET", path + "?c=d/alice/bob", {})
    report("download", size, since)
    if data != content:
        raise RuntimeError("the download differs from the upload")


def stored_bytes(node: Path) -> int:
    total = 0
    for path in node.glob("**/part-*/*"):
        try:
            total += path.stat().st_size
        except FileNotFoundError:
            pass
    return total


def measure_copy(cluster: Cluster, size: int) -> None:
    """The rate counts from the first megabyte on the new disk until the file is there."""
    cluster.command("wipe n3")
    cluster.command("start n3")
    started = time.monotonic()
    with subprocess.Popen([cluster.build / "parley", "cluster", "replace", "3", "--nodes", cluster.nodes],
                          stdout=subprocess.DEVNULL) as replace:
        since = started
        while (stored := stored_bytes(cluster.folder / "n3")) < size and replace.poll() is None:
            if stored < 1e6:
                since = time.monotonic()
            time.sleep(0.1)
        report("replica copy", stored, since)
    if replace.returncode != 0:
        raise RuntimeError("parley cluster replace failed")
    report("the whole replacement", size, started)


def measure(cluster: Cluster, round_trip_ms: int, size: int, remote: bool) -> None:
    # The default work budget limits one user to 11 MB/s of uploads.
    (cluster.folder / "f1.ini").write_text("[chatd]\nlimit-cpu = 0\n")
    for node in "n1", "n2", "n3":
        (cluster.folder / f"{node}.ini").write_text(f"[logd]\nzone = {node}\n")
    cluster.command("kill")
    cluster.command("start n1,n2,n3")
    time.sleep(3)  # The nodes elect leaders, and report their zones.
    cluster.parley("cluster", "regions", "--lead", "n1,n2")
    time.sleep(5)  # The leaders move.
    regions = ["n1", "n2", "n3", "f1,clients"] if remote else ["n1,f1,clients", "n2", "n3"]
    for i, one in enumerate(regions):
        for other in regions[:i]:
            cluster.command(f"delay {one} {other} {round_trip_ms}")
    cluster.command("start f1")
    time.sleep(3)  # The nodes measure their round trips.
    measure_file(cluster, size)
    host, port = cluster.nodes.split(",")[0].split(":")
    print(f"feed: {cluster.run('feed-load', host, port, CHATS).strip()} chats/s", flush=True)
    measure_copy(cluster, size)
    since = time.monotonic()
    backup = json.loads(cluster.parley("backup", cluster.folder.parent / "backup", "--json"))
    report("the whole backup", backup["bytes"], since)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=Path, default=Path(__file__).resolve().parents[2] / "build",
                        help="the folder of the programs (default build)")
    parser.add_argument("--round-trip", type=int, default=80, metavar="MS", help="between regions (default 80)")
    parser.add_argument("--megabytes", type=int, default=400, help="the size of the file (default 400)")
    parser.add_argument("--remote", action="store_true", help="put the front-end and the clients in a fourth region")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(options.build.resolve(), Path(folder))
        with cluster.process:
            measure(cluster, options.round_trip, options.megabytes * 1000 * 1000, options.remote)


if __name__ == "__main__":
    main()
