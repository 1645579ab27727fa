#!/usr/bin/env python3
"""tests/admin/package/failover_test.py [ROUNDS] -- listeners and senders are back within 10 s of a fault, with real
keepalived, the real libraries, and a visible and a hidden tab in Chromium.

Method: the machines are those of join_test.py. The clients connect to the floating address. Right after each fault, a
message is sent to every listener through a healthy machine, and the test measures when it arrives. The listeners get
nothing else, so they must find out by themselves that their connections are dead.
"""
import collections
import contextlib
import json
import os
import random
import subprocess
import sys
import threading
import time
from pathlib import Path
from types import SimpleNamespace

sys.dont_write_bytecode = True
from cluster_stories import FAILOVER_SECONDS_MAX, FLOATING, holder, join, tokens_in, wait_until_healthy  # noqa: E402
from internet import HOST, HOSTS, TOP, WORK, step  # noqa: E402
from join_test import Machine, main  # noqa: E402
from machines import connect, set_hosts, sh, until  # noqa: E402

HERE = Path(__file__).resolve().parent
LISTENERS = "js-bot", "python-bot", "visible-tab", "hidden-tab"
SENDERS = "js-sender", "python-sender"
USERS = "js-bot", "python-bot", "tabs"
PYTHON_CLIENTS = """
import os, sys, threading, time
from parley_client import Parley

def send(parley):
    while parley.send("d/python-sender/sink", "hello"):
        os.write(1, b"python-sender sent\\n")
        time.sleep(0.2)

threading.Thread(target=lambda: send(Parley(sys.argv[1], sys.argv[3])), daemon=True).start()
for message in Parley(sys.argv[1], sys.argv[2]).messages():
    os.write(1, f"python-bot {message.text}\\n".encode())
"""


class Clients:
    """Each client prints its name and what it has received or sent. `times` has the times of each such line."""

    def __init__(self, machine):
        self.times, self.count, self.slowest = collections.defaultdict(list), 0, collections.defaultdict(float)
        self.tokens = {user: machine.run(f"parley token {user}").strip() for user in (*USERS, *SENDERS, "announcer")}
        # Chromium would notice it if links changed in its own namespace.
        connect(SimpleNamespace(name="users", address="192.0.2.200"))
        self.trusted = WORK / "trusted.pem"
        self.trusted.write_text(machine.run("openssl x509 -in /etc/parley/web.pem"))
        self.start("node", HERE / "failover_clients.mjs", f"https://{HOST}", WORK / "profile", json.dumps(self.tokens))
        self.start(sys.executable, "-Bc", PYTHON_CLIENTS, f"https://{HOST}", self.tokens["python-bot"],
                   self.tokens["python-sender"])
        until(lambda: self.times["hidden-tab throttled"])

    def start(self, *command):
        process = subprocess.Popen(
            ["nsenter", "--net=/run/netns/users", *command], stdout=subprocess.PIPE, text=True,
            env={"PATH": os.environ["PATH"], "HOME": WORK, "PYTHONPATH": TOP / "chatd/python",
                 "CHROMIUM": "/usr/bin/chromium", "SSL_CERT_FILE": self.trusted, "NODE_EXTRA_CA_CERTS": self.trusted})

        def read():
            for line in process.stdout:
                self.times[line.strip()].append(time.monotonic())

        threading.Thread(target=read, daemon=True).start()

    def announce(self, machine):
        """Send a message to all listeners through this machine, and return when each of them got it."""
        self.count += 1
        text = f"announcement-{self.count}"
        for user in USERS:
            body = json.dumps({"c": f"d/announcer/{user}", "key": text, "k": "msg", "b": {"text": text}})
            until(lambda: '"s":' in machine.run(f"curl -ksm 2 https://127.0.0.1/v1/send -d '{body}' "
                                                f"-H 'Authorization: Bearer {self.tokens['announcer']}'", None))
        with contextlib.suppress(AssertionError):
            until(lambda: all(self.times[f"{name} {text}"] for name in LISTENERS))
        missing = [name for name in LISTENERS if not self.times[f"{name} {text}"]]
        assert not missing, f"{missing} never got {text}"
        return {name: self.times[f"{name} {text}"][0] for name in LISTENERS}

    def measure(self, what, fault, healthy):
        self.announce(healthy)
        time.sleep(random.uniform(6, 11))  # The listeners become idle, and the fault hits any phase of their probes.
        start = time.monotonic()
        fault()
        seconds = {name: at - start for name, at in self.announce(healthy).items()}
        for name in SENDERS:
            times = self.times[f"{name} sent"]
            until(lambda: times[-1] > start + FAILOVER_SECONDS_MAX + 2)
            seconds[name] = max(after - before for before, after in zip(times, times[1:]) if after > start)
        step(f"{what}: " + ", ".join(f"{name} {value:.1f} s" for name, value in seconds.items()))
        self.slowest[what] = max(self.slowest[what], *seconds.values())


def nft(machine, rules):
    sh(["ip", "netns", "exec", machine.name, "nft", rules])


def isolate(machine, peers, traffic=""):
    addresses = ", ".join(peer.address for peer in peers)
    nft(machine, f"""table ip fault {{
        chain in {{ type filter hook input priority 0; ip saddr {{ {addresses} }} {traffic} drop; }}
        chain out {{ type filter hook postrouting priority 0; ip daddr {{ {addresses}, 224.0.0.0/4 }} {traffic} drop; }}
    }}""")


def check_faults(machines, clients):
    def reconnect():
        nft(lost, "delete table ip fault")

    for what, holds, fault, repair in (
            ("the holder loses power", True, lambda: lost.cut_power(), lambda: lost.boot()),
            ("the holder loses its peers", True, lambda: isolate(lost, peers), reconnect),
            ("the holder loses its peers, except for VRRP", True, lambda: isolate(lost, peers, "ip protocol tcp"),
             reconnect),
            ("another machine loses its peers", False, lambda: isolate(lost, peers), reconnect),
            ("the holder's front-end crashes", True, lambda: lost.run("kill -KILL $(systemctl show chatd)"),
             lambda: lost.run("systemctl start chatd"))):
        before = holder(machines)
        lost = next(machine for machine in machines if (machine is before) == holds)
        peers = [machine for machine in machines if machine is not lost]
        clients.measure(what, fault, peers[0])
        assert FLOATING not in sh(f"ip -n {lost.name} address"), "two machines have the address"
        repair()
        wait_until_healthy(lost, 3)


@contextlib.contextmanager
def address_stays(machines):
    before = holder(machines)
    monitors = [subprocess.Popen(["ip", "-n", machine.name, "monitor", "address"], stdout=subprocess.PIPE, text=True)
                for machine in machines]
    yield
    time.sleep(FAILOVER_SECONDS_MAX)  # Any reaction has come by then.
    for monitor in monitors:
        monitor.terminate()
        assert FLOATING not in monitor.communicate()[0], f"the address did not stay on {before.name}"


def check_hiccups(machines):
    step("the address stays where it is while each node crashes in turn, and while two nodes pause")
    with address_stays(machines):
        for machine in machines:
            machine.run("kill -KILL $(systemctl show logd); sleep 3; systemctl start logd")
            wait_until_healthy(machine, 3)
        others = [machine for machine in machines if machine is not holder(machines)]
        for _ in range(3):
            pause = "kill -STOP $(systemctl show logd); sleep 1.2; kill -CONT $(systemctl show logd); sleep 3"
            threads = [threading.Thread(target=machine.run, args=[pause]) for machine in others]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()


def check_recovery(survivor, *others):
    step("the last machine gives up the address, and takes it again once it has recovered")
    for machine in others:
        machine.cut_power()
    until(lambda: "isolated" in survivor.run("curl -ks https://127.0.0.1/readyz"))
    until(lambda: FLOATING not in sh(f"ip -n {survivor.name} address"))
    survivor.run("parley-server setup --recover")
    assert survivor.run(f"curl -ks https://{HOST}/readyz") == "ready\n"


def failover():
    set_hosts(WORK, {**HOSTS, HOST: FLOATING})
    first, *others = machines = [Machine(number) for number in (1, 2, 3)]
    output = first.run(f"parley-server setup {HOST} --machines 3 --floating-address {FLOATING}")
    for machine, token in zip(others, tokens_in(output), strict=True):
        join(machine, token)
    wait_until_healthy(first, 3)
    for machine in machines:
        machine.run("cd /etc/parley; printf %064d 7 >secret; chgrp parley secret; "
                    "echo 'key = HS256::/etc/parley/secret' >>chatd.ini; systemctl try-reload-or-restart chatd")
    clients = Clients(first)
    for _ in range(int(sys.argv[1]) if sys.argv[1:] else 3):
        check_faults(machines, clients)
    check_hiccups(machines)
    assert max(clients.slowest.values()) < FAILOVER_SECONDS_MAX, dict(clients.slowest)
    check_recovery(*machines)


if __name__ == "__main__":
    main(failover)
