"""Runs an image as a container engine would: as process 1 of its own namespaces, in a read-only chroot,
without privileges. The caller must be in private network and mount namespaces, where it plays the host.

Every container has its own link to the host, which routes between them and translates published ports.
A shared hosts file stands in for DNS."""
import contextlib
import itertools
import os
import shlex
import signal
import subprocess
import time
from dataclasses import dataclass, field
from pathlib import Path

SUBNET = "198.51.100"
HOST = f"{SUBNET}.1"


def sh(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True)


@dataclass
class Image:
    root: Path
    user: str
    entrypoint: list[str]


@dataclass
class Spec:
    name: str
    args: list[str]
    env: dict[str, str] = field(default_factory=dict)
    mounts: dict[str, Path] = field(default_factory=dict)  # By their path in the container.
    ports: dict[int, int] = field(default_factory=dict)  # From the host's to the container's.
    user: str | None = None
    dns_name: str | None = None


class Runtime:
    def __init__(self, image: Image, work: Path) -> None:
        self.image, self.work = image, work
        self.running: dict[str, Container] = {}
        self.records: dict[str, str] = {}
        self.hosts = work / "hosts"
        self.addresses = (f"{SUBNET}.{n}" for n in itertools.count(10))
        self.isolated = False  # Whether containers reach each other only through published ports.
        self.publish_names({})
        (work / "resolv.conf").write_text("nameserver 127.0.0.1\n")

    @staticmethod
    def prepare_host() -> None:
        # Packets to the address of a container that is gone are lost without an answer.
        sh(f"""mount -t tmpfs tmpfs /run; ip link set lo up; ip address add {HOST}/32 dev lo
            ip route add blackhole {SUBNET}.0/24
            echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet""")

    def publish_names(self, records: dict[str, str]) -> None:
        self.records.update(records)
        lines = [f"{address} {name}\n" for name, address in {"localhost": "127.0.0.1", **self.records}.items()]
        self.hosts.write_text("".join(lines))

    def translate(self) -> None:
        rules = "".join(f"fib daddr type local tcp dport {outer} dnat to {container.address}:{inner};"
                        for container in self.running.values() for outer, inner in container.spec.ports.items())
        policy = "drop" if self.isolated else "accept"
        subprocess.run(["nft", "-f", "-"], text=True, check=True, input=f"""flush ruleset
            table ip host {{
                chain incoming {{ type nat hook prerouting priority -100; {rules} }}
                chain local {{ type nat hook output priority -100; {rules} }}
                chain outgoing {{ type nat hook postrouting priority 100; ct status dnat masquerade; }}
                chain between {{ type filter hook forward priority 0; policy {policy}; ct status dnat accept; }}
            }}\n""")

    def start(self, spec: Spec, address: str | None = None, in_dns: bool = True) -> "Container":
        container = self.running[spec.name] = Container(self, spec, address or next(self.addresses))
        self.translate()
        if in_dns:
            self.publish_names({spec.dns_name or spec.name: container.address})
        return container

    def close(self) -> None:
        for container in list(self.running.values()):
            container.remove()


class Container:
    links = itertools.count()

    def __init__(self, runtime: Runtime, spec: Spec, address: str) -> None:
        self.runtime, self.spec, self.address = runtime, spec, address
        self.link = link = f"c{next(self.links)}"
        self.log = runtime.work / f"{spec.name}.log"
        sh(f"""ip netns add {link}; ip link add {link} type veth peer name eth0 netns {link}
            ip address add {HOST}/32 dev {link}; ip link set {link} up; ip route add {address} dev {link}
            ip -n {link} address add {address}/32 dev eth0; ip -n {link} link set lo up
            ip -n {link} link set eth0 up; ip -n {link} route add default via {HOST} dev eth0 onlink""")
        with self.log.open("a") as log:
            self.process = subprocess.Popen(self.command([*runtime.image.entrypoint, *spec.args]),
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def command(self, args: list[str]) -> list[str]:
        runtime, spec = self.runtime, self.spec
        mounts = {"/etc/hosts": runtime.hosts, "/etc/resolv.conf": runtime.work / "resolv.conf",
                  **{f"/dev/{name}": Path("/dev", name) for name in ("null", "urandom")}, **spec.mounts}
        script = ["mount -t tmpfs tmpfs /run; cd /run; mkdir upper work root",
                  f"mount -t overlay overlay -o lowerdir={runtime.image.root},upperdir=upper,workdir=work root"]
        for target, source in mounts.items():
            create = f"mkdir -p root{target}" if source.is_dir() else \
                f"mkdir -p root{os.path.dirname(target)}; rm -f root{target}; touch root{target}"
            script.append(f"{create}; mount --bind {source} root{target}")
        variables = [f"{name}={value}" for name, value in {"PATH": "/usr/sbin:/usr/bin", **spec.env}.items()]
        script += [f"mount -t proc proc root/proc; mount -o remount,bind,ro root; hostname {spec.name}",
                   "exec setpriv --no-new-privs chroot --groups= "
                   f"--userspec={spec.user or runtime.image.user} root {shlex.join(['env', '-i', *variables, *args])}"]
        return ["nsenter", f"--net=/run/netns/{self.link}", "unshare", "--mount", "--uts", "--pid", "--fork",
                "sh", "-ec", "\n".join(script)]

    def execute(self, *args: str) -> subprocess.CompletedProcess[str]:
        """Run another command with the container's network, mounts, user and environment."""
        return subprocess.run(self.command(list(args)), stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=300)

    def pid(self) -> int:
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())

    def stop(self) -> int:
        """Returns the exit code after SIGTERM."""
        os.kill(self.pid(), signal.SIGTERM)
        code = self.process.wait(30)
        self.remove()
        return code

    def remove(self) -> None:
        """The link goes first, so that nobody is told that the connections have ended."""
        sh(f"ip link delete {self.link}; ip netns delete {self.link}")
        # unshare cannot pass its own death on to a child that has changed its user.
        while self.process.poll() is None:
            with contextlib.suppress(ValueError, OSError):
                os.kill(self.pid(), signal.SIGKILL)
            time.sleep(0.02)
        del self.runtime.running[self.spec.name]
