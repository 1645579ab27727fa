"""Measure what encryption at rest costs, and what cold history saves and costs.

Run it as tests/bench/storage, on an otherwise idle machine. admin/docs/benchmarks.md describes the method.
"""
import argparse
import http.client
import json
import os
import random
import secrets
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import Any

TOP = Path(__file__).resolve().parents[2]
BUILD = TOP / "build"
LOAD = BUILD / "history-load"
MINIO = TOP / "build-tools/bin/minio"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
PAGE = 50
READERS = 8  # They keep asking for cold pages while the bucket hangs.
STATUS_LAG_S = 0.15  # A node updates its count of requests once per tick.
QUIET_S = 15  # A node whose files stay the same for this long has finished merging.


def run(*words: object) -> str:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, words))} failed: {done.stdout}{done.stderr}")
    return done.stdout


def until(what: str, condition: Callable[[], object], timeout_s: float = 60) -> None:
    end = time.monotonic() + timeout_s
    while True:
        try:
            if condition():
                return
            why = "timed out"
        except (OSError, RuntimeError) as error:
            why = str(error)
        if time.monotonic() > end:
            sys.exit(f"gave up waiting until {what}: {why}")
        time.sleep(0.2)


def cpu_s(processes: list[subprocess.Popen[bytes]]) -> float:
    ticks = (Path(f"/proc/{each.pid}/stat").read_text().rpartition(")")[2].split()[11:13] for each in processes)
    return sum(int(user) + int(system) for user, system in ticks) / os.sysconf("SC_CLK_TCK")


def stop(processes: list[subprocess.Popen[bytes]]) -> None:
    for process in processes:
        process.terminate()
        process.wait()


class Cluster:
    """Nodes in a temporary folder, and a front-end and MinIO on request. Leaving `stack` ends them."""

    def __init__(self, stack: ExitStack, options: argparse.Namespace) -> None:
        self.stack = stack
        self.port: int = options.port
        self.dir = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="parley-bench-", dir=options.dir)))
        self.nodes: list[subprocess.Popen[bytes]] = []
        self.addresses = ""
        self.front = f"127.0.0.1:{self.port + 1001}"
        self.token = ""

    def secret(self, name: str, text: str = "") -> Path:
        path = self.dir / name
        path.touch(0o600)
        path.write_text((text or secrets.token_hex(32)) + "\n")
        return path

    def spawn(self, name: str, *words: object, env: dict[str, str] | None = None) -> subprocess.Popen[bytes]:
        with open(self.dir / f"{name}.log", "ab") as log:
            process = subprocess.Popen([str(word) for word in words], stdout=log, stderr=log, env=env)
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return process

    def parley(self, *words: object) -> Any:
        return json.loads(run(BUILD / "parley", *words, "--nodes", self.addresses, "--json"))

    def start_nodes(self, count: int, *more: object) -> None:
        numbers = range(1, count + 1)
        formed = (self.dir / "logd-1").exists()
        self.addresses = ",".join(f"127.0.0.1:{self.port + i}" for i in numbers)
        self.nodes = [self.spawn(f"logd-{i}", BUILD / "logd", "--node", i, "--dir", self.dir / f"logd-{i}",
                                 "--client", f"127.0.0.1:{self.port + i}",
                                 "--peer", f"127.0.0.1:{self.port + 100 + i}", *more) for i in numbers]
        if not formed:
            until("the cluster is formed", lambda: self.parley("cluster", "init", *["--single-node"] * (count == 1)))
        until("the cluster is healthy", lambda: self.parley("status"))

    def start_front(self, *more: object) -> subprocess.Popen[bytes]:
        secret = self.secret("secret")
        front = self.spawn("chatd", BUILD / "chatd", "--listen", self.front, "--nodes", self.addresses,
                           "--key", f"HS256::{secret}", *more)
        self.token = run(BUILD / "parley", "token", "user0", "--secret", secret).strip()
        until("the front-end is ready", lambda: DIRECT.open(f"http://{self.front}/readyz"))
        return front

    def start_minio(self) -> tuple[subprocess.Popen[bytes], list[object]]:
        """Return the process, and the options that make a node use it."""
        address, password = f"127.0.0.1:{self.port + 9}", secrets.token_hex(16)
        (self.dir / "s3/history").mkdir(parents=True)
        env = {"MINIO_ROOT_USER": "parley", "MINIO_ROOT_PASSWORD": password, "MINIO_UPDATE": "off",
               "MINIO_BROWSER": "off", "HOME": str(self.dir)}
        minio = self.spawn("minio", MINIO, "server", "--quiet", "--address", address, self.dir / "s3", env=env)
        until("MinIO answers", lambda: DIRECT.open(f"http://{address}/minio/health/cluster"))
        return minio, ["--cold-bucket", f"http://{address}/history",
                       "--cold-bucket-login", self.secret("s3.login", f"parley:{password}")]

    def load(self, *words: object) -> None:
        run(LOAD, self.port + 1, *words)

    def cold(self, field: str) -> int:
        """The sum of a field of the nodes' cold history status."""
        return sum(node["status"]["cold"][field] for node in self.parley("status")["nodes"])

    def ask(self, op: str, fields: dict[str, object]) -> Any:
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        request = urllib.request.Request(f"http://{self.front}/v1/{op}", json.dumps(fields).encode(), headers)
        try:
            return json.load(DIRECT.open(request, timeout=30))
        except urllib.error.HTTPError as refusal:
            return json.load(refusal)

    def files(self, folder: str) -> dict[str, int]:
        """The disk space of each file."""
        lines = subprocess.run(["find", self.dir / folder, "-type", "f", "-printf", "%b %p\n"],
                               capture_output=True, text=True).stdout.splitlines()
        return {line.partition(" ")[2]: 512 * int(line.partition(" ")[0]) for line in lines}

    def settled_files(self, quiet_s: float) -> dict[str, int]:
        files, since = self.files("logd-1"), time.monotonic()
        while time.monotonic() - since < quiet_s:
            time.sleep(0.5)
            if (now := self.files("logd-1")) != files:
                files, since = now, time.monotonic()
        return files


def compare(what: str, unit: str, values: dict[str, list[float]]) -> None:
    """Print the medians of two series of alternating runs, and their ratio."""
    medians = [statistics.median(runs) for runs in values.values()]
    print(f"{what}: ratio {medians[1] / medians[0]:.3f}")
    for (name, runs), median in zip(values.items(), medians):
        print(f"    {name:14} {median:9.2f} {unit}   (runs: {' '.join(f'{value:.2f}' for value in runs)})")


# ---- Encryption at rest ----

def key_options(cluster: Cluster, encrypted: bool) -> list[object]:
    return ["--data-key", cluster.secret("data.key")] if encrypted else []


def check_encryption(cluster: Cluster, encrypted: bool) -> None:
    found = subprocess.run(["grep", "-rqaE", "c/history|bench", cluster.dir / "logd-1"]).returncode == 0
    if found == encrypted:
        sys.exit(f"stream names are {'' if found else 'not '}readable in the node's files")


def measure_appends(options: argparse.Namespace) -> None:
    values: dict[str, list[float]] = {"plain": [], "data-key": []}
    for name in list(values) * options.runs:
        with ExitStack() as stack:
            cluster = Cluster(stack, options)
            cluster.start_nodes(3, *key_options(cluster, name != "plain"))
            before = cpu_s(cluster.nodes)
            result = cluster.parley("bench", "append", "--inflight", 1024, "--seconds", options.seconds)
            values[name].append(1e6 * (cpu_s(cluster.nodes) - before) / result["done"])
            check_encryption(cluster, name != "plain")
    compare("CPU of three nodes per append, 1,024 in flight", "us", values)


def read_history(cluster: Cluster, size: tuple[int, int], count: int) -> None:
    """Request random pages from the front-end over one connection, with the distribution of `history-load read`."""
    messages, chats = size
    weights = [1 / k for k in range(1, chats + 1)]
    first_chat = messages / sum(weights)
    rng = random.Random(count)
    with closing(http.client.HTTPConnection(cluster.front)) as connection:
        for k in rng.choices(range(1, chats + 1), weights, k=count):
            page = {"c": f"c/history{k}", "from": rng.randint(PAGE, max(PAGE, int(first_chat / k))), "back": True,
                    "limit": PAGE}
            connection.request("POST", "/v1/hist", json.dumps(page), {"Authorization": f"Bearer {cluster.token}"})
            answer = connection.getresponse()
            body = answer.read()
            if answer.status != 200:
                sys.exit(f"the page {page} failed: {body!r}")


def measure_pages(options: argparse.Namespace) -> None:
    """Both nodes start from one folder, because the cost of a page depends on how the runs happened to be merged."""
    size = options.messages // 10, max(1, options.chats // 10)
    requests = max(1, options.pages // 10)
    values: dict[str, list[float]] = {"plain": [], "data-key": []}
    totals: dict[str, list[float]] = {name: [] for name in values}
    with ExitStack() as stack:
        clusters = {name: Cluster(stack, options) for name in values}
        plain, encrypted = clusters.values()
        # With the smallest memory setting, most of the data is not in the node's cache.
        settings = {name: ["--memory", 32 << 20, *key_options(clusters[name], name != "plain")] for name in values}
        plain.start_nodes(1, *settings["plain"])
        plain.load("fill", *size)
        plain.settled_files(2)
        stop(plain.nodes)
        shutil.copytree(plain.dir / "logd-1", encrypted.dir / "logd-1")
        encrypted.start_nodes(1, *settings["data-key"])
        until("all files are encrypted",
              lambda: encrypted.parley("status")["nodes"][0]["status"]["data_keys"]["plain_bytes"] == 0, 300)
        stop(encrypted.nodes)
        for name in list(values) * options.runs:
            cluster = clusters[name]
            cluster.start_nodes(1, *settings[name])
            cluster.load("read", *size, options.pages // 4)
            before = cpu_s(cluster.nodes)
            cluster.load("read", *size, options.pages)
            values[name].append(1e6 * (cpu_s(cluster.nodes) - before) / options.pages)
            servers = [*cluster.nodes, cluster.start_front("--limit-user", 0)]
            before = cpu_s(servers)
            read_history(cluster, size, requests)
            totals[name].append(1e6 * (cpu_s(servers) - before) / requests)
            stop(servers[::-1])
        for name, cluster in clusters.items():
            check_encryption(cluster, name != "plain")
    compare(f"CPU of a node per page of {PAGE} records from disk", "us", values)
    compare(f"CPU of the node and the front-end per `hist` request for {PAGE} events", "us", totals)


# ---- Cold history ----

def old_pages(options: argparse.Namespace) -> list[dict[str, object]]:
    """Requests for pages of old messages, in random order. They are far apart, so none is cached by another."""
    harmonic = sum(1 / k for k in range(1, options.chats + 1))
    rng = random.Random(1)
    pages: list[dict[str, object]] = [
        {"c": f"c/history{k}", "from": start + rng.randrange(64), "back": True, "limit": PAGE}
        for k in range(1, options.chats + 1)
        for start in range(200, int(0.9 * options.messages / harmonic / k) - 128, 500)]
    rng.shuffle(pages)
    return pages


def count_requests(cluster: Cluster, what: str, pages: list[dict[str, object]]) -> None:
    counts, times_ms = [], []
    before = cluster.cold("requests")
    for page in pages:
        began = time.monotonic()
        answer = cluster.ask("hist", page)
        times_ms.append(1000 * (time.monotonic() - began))
        if len(answer.get("ev", [])) != PAGE:
            sys.exit(f"the page {page} is incomplete: {answer}")
        time.sleep(STATUS_LAG_S)
        counts.append(cluster.cold("requests") - before)
        before += counts[-1]
    print(f"requests per cold page of {PAGE} {what}: mean {statistics.mean(counts):.2f}, least {min(counts)}, "
          f"most {max(counts)}; median time {statistics.median(times_ms):.1f} ms ({len(pages)} pages)")


@contextmanager
def hanging(cluster: Cluster, minio: subprocess.Popen[bytes], pages: list[dict[str, object]]) -> Iterator[None]:
    """Stop MinIO, whose sockets stay open, and keep some requests waiting for it."""
    errors: list[str] = []
    over = threading.Event()

    def read() -> None:
        while not over.is_set():
            answer = cluster.ask("hist", random.choice(pages))
            if not over.is_set():
                errors.append(answer.get("t", ""))
            over.wait(0.1)

    minio.send_signal(signal.SIGSTOP)
    readers = [threading.Thread(target=read) for _ in range(READERS)]
    for reader in readers:
        reader.start()
    try:
        yield
        until("a cold page fails", lambda: "COLD" in errors, 15)
    finally:
        over.set()
        minio.send_signal(signal.SIGCONT)
        for reader in readers:
            reader.join()


def send_p99_ms(cluster: Cluster, options: argparse.Namespace) -> float:
    result = cluster.parley("bench", "chat", "--frontends", cluster.front, "--secret", cluster.dir / "secret",
                            "--rate", 2000, "--seconds", options.seconds)
    return float(result["p99_us"]) / 1000


def print_disk(what: str, files: dict[str, int]) -> None:
    wal_bytes = sum(size for name, size in files.items() if "/wal" in name)
    print(f"    {what:14} {sum(files.values()) / 1e6:9.1f} MB   (of which write-ahead log: {wal_bytes / 1e6:.1f})")


def measure_cold(options: argparse.Namespace) -> None:
    with ExitStack() as stack:
        cluster = Cluster(stack, options)
        minio, bucket = cluster.start_minio()
        cluster.start_nodes(options.nodes, *bucket, *key_options(cluster, True))
        began = time.monotonic()
        cluster.load("fill", options.messages, options.chats)
        print(f"wrote {options.messages} messages to {options.chats} chats in {time.monotonic() - began:.0f} s")
        before = cluster.settled_files(QUIET_S)

        began = time.monotonic()
        cluster.parley("org", "keep", "--hot-days", 90)
        until("history has moved", lambda: cluster.cold("moved_bytes") and not cluster.cold("sweeping"), 3600)
        print(f"moved the old messages in {time.monotonic() - began:.0f} s")
        after = cluster.settled_files(QUIET_S)
        print(f"disk of a node: ratio {sum(after.values()) / sum(before.values()):.3f}")
        print_disk("before", before)
        print_disk("after", after)
        print(f"    {'bucket':14} {sum(cluster.files('s3/history').values()) / 1e6:9.1f} MB")

        cluster.start_front()
        pages = old_pages(options)
        count = min(50, len(pages) // 4)
        if count == 0:
            sys.exit("the chats are too small for cold pages: raise --messages")
        count_requests(cluster, "events", pages[:count])
        count_requests(cluster, "messages with their edits and reactions",
                       [{**page, "fold": True} for page in pages[count:2 * count]])

        values: dict[str, list[float]] = {"usual": [], "bucket hangs": []}
        for _ in range(options.runs):
            values["usual"].append(send_p99_ms(cluster, options))
            with hanging(cluster, minio, pages[2 * count:]):
                values["bucket hangs"].append(send_p99_ms(cluster, options))
        compare("p99 of sends at 2,000 a second", "ms", values)


def main() -> None:
    parts = {"appends": measure_appends, "pages": measure_pages, "cold": measure_cold}
    parser = argparse.ArgumentParser(prog="tests/bench/storage", description=__doc__,
                                     formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("parts", nargs="*", default=list(parts), help="what to measure")
    parser.add_argument("--messages", type=int, default=20_000_000, help="messages to load; `pages` loads a tenth")
    parser.add_argument("--chats", type=int, default=20_000, help="chats to load; `pages` loads a tenth")
    parser.add_argument("--nodes", type=int, default=1, choices=[1, 3], help="nodes for `cold`")
    parser.add_argument("--runs", type=int, default=5, help="runs of each side of a comparison")
    parser.add_argument("--seconds", type=int, default=4, help="length of a run of appends or sends")
    parser.add_argument("--pages", type=int, default=50_000, help="pages in a run of `pages`")
    parser.add_argument("--dir", default=str(BUILD), help="where to keep the data, which is deleted afterwards")
    parser.add_argument("--port", type=int, required=True, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if unknown := set(options.parts) - set(parts):
        parser.error(f"unknown part {unknown.pop()}: choose from {', '.join(parts)}")
    for part in options.parts:
        parts[part](options)


if __name__ == "__main__":
    main()
