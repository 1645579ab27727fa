"""Nodes and front-ends that a test starts one by one. They use the ports and file names of `parley dev`."""
import contextlib
import secrets
import shutil
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from .client import User, request
from .commands import Result, cli, run, watch
from .dev import DATA
from .process import Process
from .sandbox import BUILD, PORT, WORK, at, check_reports
from .waiting import until


def flags(options: dict[str, object]) -> list[object]:
    """Turn data_key=FILE into --data-key FILE. None leaves an option out."""
    return [word for name, value in options.items() if value is not None
            for word in ("--" + name.replace("_", "-"), value)]


class Cluster:
    def __init__(self, build: Path = BUILD, parent: Path = WORK) -> None:
        self.build, self.dir = build, Path(tempfile.mkdtemp(prefix="cluster-", dir=parent))
        self.secret = self.dir / "secret"
        self.secret.write_text(secrets.token_hex(32) + "\n")
        self.nodes: dict[int, Process] = {}
        self.fronts: dict[int, Process] = {}
        self.processes: list[Process] = []

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """End all processes, and fail if one had a sanitizer report or a failed CHECK."""
        for process in reversed(self.processes):
            process.kill()
        if (self.dir / "dev").exists():
            cli("dev", "--stop", "--dir", self.dir / "dev", build=self.build)
        check_reports(*self.dir.glob("*.log"), *self.dir.glob("dev/*.log"))

    def dev(self, *options: object) -> Path:
        """Let `parley dev` start all the daemons instead, and return its folder."""
        cli("dev", "--detach", "--dir", self.dir / "dev", "--port", PORT, *options, build=self.build).ok()
        return self.dir / "dev"

    def spawn(self, name: str, *words: object, **how: Any) -> Process:
        """Start any program, which logs to NAME.log and ends with the cluster."""
        process = Process(self.dir / f"{name}.log", *words, **how)
        (self.dir / f"{name}.pid").write_text(f"{process.pid}\n")
        self.processes.append(process)
        return process

    def folder(self, node: int) -> Path:
        return self.dir / f"logd-{node}"

    def node(self, number: int, *more: object, build: Path | None = None, wait: bool = True,
             env: dict[str, str] | None = None, **options: Any) -> Process:
        """Start logd, and wait until it listens. Options replace the defaults; with `config` there are none."""
        if "config" not in options:
            options = {"node": number, "dir": self.folder(number), "client": at(number), "peer": at(100 + number),
                       **options}
        self.nodes[number] = self.spawn(f"logd-{number}", (build or self.build) / "logd", *flags(options), *more,
                                        env=env)
        if wait:
            self.nodes[number].listens(options.get("client", at(number)))
        return self.nodes[number]

    def front(self, number: int, *more: object, build: Path | None = None, wait: bool = True,
              env: dict[str, str] | None = None, under: tuple[str, ...] = (), **options: Any) -> Process:
        """Start chatd, and wait until it is ready. It needs the option `nodes` or `config`.

        `under` is a command that executes it, such as prlimit.
        """
        if "config" not in options:
            options = {"listen": at(1000 + number), "ops": at(1100 + number), "key": f"HS256::{self.secret}", **options}
        self.fronts[number] = self.spawn(f"chatd-{number}", *under, (build or self.build) / "chatd", *flags(options),
                                         *more, env=env)
        if wait:
            address = options.get("ops") or options.get("listen", at(1000 + number))
            self.fronts[number].listens(address)
            until(lambda: request(f"http://{address}/readyz")[0] == 200, f"front-end {number} is ready")
        return self.fronts[number]

    def start(self, *numbers: int, **options: Any) -> None:
        for number in numbers:
            self.node(number, **options)

    def stop(self, *numbers: int) -> None:
        for number in numbers:
            self.nodes[number].stop()

    def kill(self, *numbers: int) -> None:
        for number in numbers:
            self.nodes[number].kill()

    def wipe(self, *numbers: int) -> None:
        """Kill these nodes, and delete their data."""
        self.kill(*numbers)
        for number in numbers:
            shutil.rmtree(self.folder(number))

    def init(self, nodes: str, *more: object) -> Result:
        """Run `parley cluster init` on these addresses, and wait until the cluster is healthy."""
        result = cli("cluster", "init", "--nodes", nodes, *more, build=self.build).ok()
        watch("status", "--nodes", nodes, build=self.build).want("the new cluster is healthy", 0)
        return result

    def certificates(self, folder: Path, nodes: int) -> None:
        """Create ca.pem, nodeN.pem, front.pem, anna.pem (an operator) and vera.pem (a viewer)."""
        folder.mkdir(exist_ok=True)
        cli("ca", "init", "--dir", folder, build=self.build).ok()
        for number in range(1, nodes + 1):
            cli("cert", "new", f"node{number}", "--role=node", "--node", number, "--dir", folder, build=self.build).ok()
        for name, role in ("front", "front-end"), ("anna", "operator"), ("vera", "viewer"):
            made = cli("cert", "new", name, "--role", role, "--dir", folder, build=self.build)
            made.want("a certificate", 0, f"{role} {name}")

    def web_certificate(self) -> Path:
        """Create a self-signed certificate for 127.0.0.1. The file also holds its key."""
        path = self.dir / "web.pem"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
            "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", path, "-out", path).ok()
        return path

    def tls(self, name: str, folder: Path | str = "") -> dict[str, Path]:
        """Return the options that select one of those certificates."""
        return {"cluster_cert": self.dir / folder / f"{name}.pem", "cluster_ca": self.dir / folder / "ca.pem"}

    def user(self, name: str) -> User:
        return User(name, cli("token", name, "--secret", self.secret, build=self.build).ok().stdout.strip())


def extra_front(later: Callable[..., object], port: int, *more: object, build: Path = BUILD,
                ops: str | None = None) -> None:
    """Add a front-end to the `parley dev` cluster. `later` registers its cleanup."""
    cluster = Cluster(build)
    later(cluster.close)
    cluster.front(1, *more, listen=f"127.0.0.1:{port}", ops=ops, nodes=at(1), key=f"HS256::{DATA}/secret")


@contextlib.contextmanager
def lone_node(folder: Path, offset: int, *more: object, build: Path = BUILD) -> Iterator[Process]:
    """Run node 1 of a separate cluster, such as the target of a restore, at this offset from PORT."""
    with Cluster(build) as cluster:
        yield cluster.node(offset, *more, node=1, dir=folder)
