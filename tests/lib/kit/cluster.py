"""Nodes and front-ends that a test starts one by one. They use the ports and file names of `parley dev`."""
import secrets
import tempfile
from pathlib import Path
from typing import Any

from .client import User, request
from .commands import Result, cli, watch
from .process import Process
from .sandbox import BUILD, WORK, at, check_reports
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
        check_reports(*self.dir.glob("*.log"))

    def spawn(self, name: str, *words: object, **how: Any) -> Process:
        """Start any program, which logs to NAME.log and ends with the cluster."""
        process = Process(self.dir / f"{name}.log", *words, **how)
        (self.dir / f"{name}.pid").write_text(f"{process.pid}\n")
        self.processes.append(process)
        return process

    def folder(self, node: int) -> Path:
        return self.dir / f"logd-{node}"

    def node(self, number: int, *more: object, build: Path | None = None, wait: bool = True,
             **options: Any) -> Process:
        """Start logd, and wait until it listens. Options replace the defaults; with `config` there are none."""
        if "config" not in options:
            options = {"node": number, "dir": self.folder(number), "client": at(number), "peer": at(100 + number),
                       **options}
        self.nodes[number] = self.spawn(f"logd-{number}", (build or self.build) / "logd", *flags(options), *more)
        if wait:
            self.nodes[number].listens(options.get("client", at(number)))
        return self.nodes[number]

    def front(self, number: int, *more: object, build: Path | None = None, wait: bool = True,
              **options: Any) -> Process:
        """Start chatd, and wait until it is ready. It needs the option `nodes` or `config`."""
        if "config" not in options:
            options = {"listen": at(1000 + number), "ops": at(1100 + number), "key": f"HS256::{self.secret}", **options}
        self.fronts[number] = self.spawn(f"chatd-{number}", (build or self.build) / "chatd", *flags(options), *more)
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

    def user(self, name: str) -> User:
        return User(name, cli("token", name, "--secret", self.secret, build=self.build).ok().stdout.strip())
