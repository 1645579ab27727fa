"""Machines that each have their own network, host name and /etc/parley, so that a command runs on just one of them.

Besides those of production, there is a spare machine, and a laptop that has no network and no settings. All of them
mount the folder SHARE. This module must run in its own mount and network namespaces."""
import contextlib
import ctypes
import os
import shutil
import sys
from pathlib import Path
from types import SimpleNamespace

from kit import BUILD, run, write_settings
from machine import Machines, data_dir

sys.path.append(str(Path(__file__).parents[1] / "package"))
from machines import connect, create_network, sh  # noqa: E402

SPARE, LAPTOP = 4, 5
SHARE = Path("share")
LIBC = ctypes.CDLL(None, use_errno=True)


def address(number):
    return f"192.0.2.{number}:7001"


def etc(number):
    return Path(f"etc{number}").absolute()


def enter(namespace):
    assert LIBC.setns(namespace.fileno(), 0) == 0, os.strerror(ctypes.get_errno())


@contextlib.contextmanager
def logged_in(number):
    """Within this block, this thread's sockets and child processes are on that machine."""
    with contextlib.ExitStack() as stack:
        for kind in "net", "uts":
            stack.callback(enter, stack.enter_context(open(f"/proc/thread-self/ns/{kind}")))
            enter(stack.enter_context(open(f"/run/{kind}ns/machine{number}")))
        yield


@contextlib.contextmanager
def cut_off(number):
    """The machine keeps running and still reaches SHARE, but its packets are dropped."""
    print(f"  machine {number} is cut off")
    sh(f"ip link set machine{number} nomaster")
    yield
    sh(f"ip link set machine{number} master internet")
    print(f"  machine {number} is connected again")


class Network(Machines):
    def __init__(self, cluster, later, count, encrypted):
        create_network(cluster.dir, {})
        for number in *range(1, count + 1), SPARE, LAPTOP:
            name = f"machine{number}"
            connect(SimpleNamespace(name=name, address=f"192.0.2.{number}"))
            sh(f"mkdir -p /run/utsns && touch /run/utsns/{name} && unshare --uts=/run/utsns/{name} hostname {name}")
        sh(f"ip link delete machine{LAPTOP}")
        SHARE.mkdir()
        run("mount", "-t", "ramfs", "none", SHARE).ok()  # Parley takes an unknown file system for a network mount.
        super().__init__(cluster, later, count, encrypted, continuous=False)
        self.addresses = ",".join(map(address, self.numbers))
        for number in *self.numbers, SPARE, LAPTOP:
            self.reinstall(number)

    def reinstall(self, number):
        """Leave the machine with no data, and with no settings but the addresses of its cluster."""
        if number in self.cluster.nodes:
            self.destroy([number])
        shutil.rmtree(etc(number), ignore_errors=True)
        etc(number).mkdir()
        if number != LAPTOP:
            write_settings(etc(number) / "parley.ini", nodes=address(SPARE) if number == SPARE else self.addresses)

    def environment(self, number=1):
        return {**super().environment(), "PARLEY_CONFIG": str(etc(number) / "parley.ini"), "PARLEY_NODES": "",
                "TMPDIR": os.getcwd()}

    def spawn(self, name, *words, on, under=()):
        with logged_in(on):
            return self.cluster.spawn(name, *under, BUILD / "parley", *words, env=self.environment(on))

    def parley(self, *words, on=1, quiet=False):
        with logged_in(on):
            result = run(BUILD / "parley", *words, env=self.environment(on), timeout=120)
        if not quiet:
            self.show(result, on)
        assert result.code >= 0, result
        return result

    def show(self, result, number):
        words = result.words[result.words.index(str(BUILD / "parley")) + 1:]
        print(f"  machine{number}$ parley", *words, f"-> {result.code}\n   ",
              result.out.strip().replace("\n", "\n    "))

    def start_nodes(self, only=None):
        for number in only or self.numbers:
            data_dir(number).parent.mkdir(exist_ok=True)
            with logged_in(number):
                self.cluster.node(number, *self.data_key, node=1 if number == SPARE else number,
                                  dir=data_dir(number).absolute(), client=address(number),
                                  peer=f"192.0.2.{number}:7101", cluster_tls="off", env=self.environment(number))

    def start_services(self, only=None):
        for number in only or self.numbers:
            self.services[number] = self.spawn(f"backup-{number}", "backup", "continuous", "--every", 1, on=number)
