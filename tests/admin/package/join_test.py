#!/usr/bin/env python3
"""parley-server and its agent on several machines, quickly: tokens, interruptions, replacement and rebuilds.

A machine is a set of namespaces with its own /etc and /var. The daemons are real, but systemctl and certbot are
stand-ins. systemd_test.py uses the real ones.
"""
import itertools
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
from cluster_stories import join, token_from, tokens_in, wait_until_healthy  # noqa: E402
from internet import HOST, HOSTS, MACHINES, TOP, WORK, expect, step  # noqa: E402
from machines import connect, create_network, plug_in, sh, unplug, until  # noqa: E402

BUILD = Path(os.environ.get("PARLEY_BUILD", TOP / "build"))
SEED = int(os.environ.get("PARLEY_SEED", 1))
STATE = "find /etc/parley /var/lib/parley /var/lib/units -type f | sort | xargs -r sha256sum"


class Machine:
    def __init__(self, number):
        self.name, self.address = f"machine{number}", f"192.0.2.{number}"
        self.root = WORK / self.name
        sh(f"""set -e; mkdir {self.root}; cd {self.root}; mkdir -p etc var/backups var/lib/units var/home var/tmp
            cp -a /etc/hosts /etc/ssl /etc/alternatives /etc/ld.so.cache etc; printf %032x {number} >etc/machine-id
            printf 'root:x:0:0::/var/home:\nparley:x:900:900::/:\nnobody:x:901:901::/:\n' >etc/passwd
            printf 'root:x:0:\nparley:x:900:\n' >etc/group
            install -d -m 750 -g 900 etc/parley; install -d -m 700 -o 900 var/lib/parley var/cache/parley""")
        connect(self)
        MACHINES.append(self)
        self.boot()

    def boot(self):
        plug_in(self)
        self.container = subprocess.Popen(
            ["nsenter", f"--net=/run/netns/{self.name}", "unshare", "--mount", "--pid", "--fork", "--kill-child",
             "--mount-proc", "bash", "-ec", """mount -t tmpfs run /run; mkdir -p /run/{systemd/system,build,server,bin}
                mount --bind "$1" /run/build; mount --bind "$2/admin/package/server" /run/server
                mount --bind "$2/tests/admin/package/stand_ins" /run/bin
                mount --bind "$0/etc" /etc; mount --bind "$0/var" /var
                echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start; echo up; sleep 3600; exit""",
             self.root, BUILD, TOP], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        expect(self.container.stdout.readline(), "up\n")
        self.init = sh(f"pgrep -P {self.container.pid}").strip()
        self.run("systemctl start $(ls /var/lib/units)", None)

    def run(self, command, code=0):
        return sh(["nsenter", "--mount", "--net", "--pid", f"--target={self.init}", "env", "-i", "LANG=C.UTF-8",
                   "PATH=/run/bin:/run/build:/usr/sbin:/usr/bin", "bash", "-ec",
                   f"cd /var/home; {command}"], code, timeout=300)

    def cut_power(self):
        unplug(self)
        os.kill(int(self.init), 9)
        self.container.wait()

    def interrupt(self, command):
        """Kill a command later and later, until it finishes. Return its last output."""
        for limit in itertools.accumulate(random.randint(1, 6 + attempt) for attempt in range(100)):
            output, _, code = self.run(f"KILL_AFTER={limit} {command} && echo =0 || echo =$?").rpartition("=")
            if int(code) != 137:
                assert int(code) == 0, output
                return output

    def has_retired(self):
        """Ending the agent's wait makes it start its next round early."""
        return self.run("pkill --older 3 -f '^parley vault list --key' || true; ls /var/lib/units") == ""

    def wait_for_backups(self, folder="/var/backups/parley"):
        until(lambda: any(self.root.glob(f"{folder[1:]}/*/continuous")))
        assert self.run("cd /var/lib/units; echo parley-backup*") == "parley-backup-continuous\n"

    def embeds(self, origin):
        return origin in self.run("curl -ksI https://127.0.0.1/frame.html", None)


def refused(machine, token, reason, options="", prefix=""):
    before = machine.run(STATE)
    expect(machine.run(f"{prefix} parley-server join {options} {token}", 1), reason)
    assert machine.run(STATE) == before, "a refusal changed something"


def check_test_restore(production, spare):
    step("a spare server restores a backup without taking its settings, and then joins")
    sh(f"cp -a {production.root}/etc/parley/backup.key {spare.root}/etc/parley")
    sh(f"cp -a {production.root}/var/backups/parley {spare.root}/var/home")
    spare.run(f"""parley-server setup {HOST}; systemctl stop parley-backup-continuous chatd logd
        rm -r /var/lib/parley/* /var/backups/parley/*
        parley-server setup --restore parley""")
    expect(spare.run("parley bot list"), "Survivor")
    assert "a.example.org" not in spare.run("parley config get")


def form_cluster():
    step("setup and join can be interrupted anywhere, and the first machine's settings spread")
    first, second, third = machines = [Machine(number) for number in (1, 2, 3)]
    first.interrupt(f"parley-server setup {HOST}")
    first.run("echo 'embed-origin = https://a.example.org' >>/etc/parley/chatd.ini; parley bot add Survivor")
    tokens = tokens_in(first.run("parley-server setup --machines 3"))
    refused(second, tokens[0][:-9], "incomplete")
    refused(second, tokens[0], "expired at", prefix="faketime -f +61m")
    refused(second, tokens[0], "machine 1 is running", "--replace 1")
    expect(second.interrupt(f"parley-server join {tokens[0]}"), "when the third machine joins")
    refused(third, tokens[0], "already used")
    refused(third, tokens[1], "machine 2 is running", "--replace 2")
    until(lambda: "only 1 of 3 machines" in first.run("parley status", None))
    check_test_restore(first, third)
    expect(join(third, tokens[1], "--reset"), "The cluster has 3 machines")
    assert "only 1 of 3 machines" not in third.run("parley status", None)
    wait_until_healthy(second, 3)
    for machine in machines:
        until(lambda: machine.embeds("a.example.org"))
        until(lambda: machine.run("grep ^nodes /etc/parley/chatd.ini").count(":7001") == 3)
        machine.wait_for_backups()
    for secret in "ca/ca.key", "operator.pem", "backup.key", "config.key":
        expect(third.run(f"setpriv --reuid parley --regid parley --clear-groups cat /etc/parley/{secret}", 1), "denied")
    return machines


def check_agent(first, second, third):
    step("the agent renews certificates, shares the options of setup, and reports what it cannot fix")
    # The lock keeps the agent from finding only some of these changes.
    third.run("""exec 9>/var/lib/parley-server/lock; flock 9; cd /etc/parley
        faketime -f +30d parley cert new node3 --role node --node 3 --dir ca; cat ca/node3.pem >node3.pem
        openssl x509 -in ca.pem -signkey ca/ca.key -days 100 -out ca/ca.pem; cat ca/ca.pem >ca.pem""")
    second.run("parley backup init --rate 9; parley-server setup")
    until(lambda: '"rate": 9' in third.run("cat /etc/parley/recovery.json"))
    third.run("exec 9>/var/lib/parley-server/lock; flock 9; systemctl stop parley-backup-continuous")
    until(lambda: "systemctl start parley-backup-continuous" in first.run("parley status", None))
    expect(third.run("parley cert show /etc/parley/ca.pem; parley cert show /etc/parley/node3.pem"),
           "3650 days", "397 days")
    third.run("systemctl restart logd parley-backup-continuous")
    wait_until_healthy(first, 3)

    step("another machine's backups to the same path do not make this one's full")
    first.run("parley backup")
    third.run("parley backup")
    assert "full" not in first.run("parley backup")

    step("a change that would lock everybody out is refused")
    expect(first.run("parley config set origin https://other.example.org", 2), "no browser could log in")
    first.run(f"parley config set origin https://{HOST}/ https://other.example.org")

    step("every machine makes a new local folder its own repository")
    expect(first.run("mkdir /var/backups/old; parley backup /var/backups/old; "
                     "parley-server setup --backup-dir /var/backups/old", 1), "still uses /var/backups/parley")
    first.run("parley-server setup --backup-dir /var/backups/new")
    for machine in first, second, third:
        machine.wait_for_backups("/var/backups/new")
    first.run("parley-server setup --backup-dir /var/backups/parley")
    for machine in second, third:
        until(lambda: '"/var/backups/parley"' in machine.run("cat /etc/parley/recovery.json"))


def check_replacement(first, second, third):
    step("a new machine replaces the first, which stops itself when it returns")
    new, revoked = Machine(4), token_from(first)
    first.cut_power()
    second.run("parley-server token --revoke; parley config set embed-origin https://b.example.org")
    refused(new, revoked, "revoked")
    token = token_from(third)
    refused(new, token, "Add --replace 1")
    expect(join(third, token, "--replace 1", code=1), "this is machine 3")
    expect(join(third, token, code=1), "has already joined")
    join(new, token, "--replace 1")
    wait_until_healthy(new, 3)
    assert new.embeds("b.example.org")
    new.wait_for_backups()
    first.boot()
    until(first.has_retired)
    first.run("parley chat list", 3)
    expect(new.run("parley cert list --revoked"), "node 1", "front-end chat1", "operator operator1")

    step("it can join as a new machine, and be removed")
    token = token_from(new)
    expect(first.run("parley status", None), "this machine was replaced")
    refused(first, token, "add --reset")
    expect(join(first, token, "--reset"), "Machine 4 has joined")
    first.run("test -e /var/lib/parley.old-*/identity -a -e /etc/parley.old-*/data.key")
    new.run("parley cluster remove 4")
    until(first.has_retired)
    expect(new.run("parley cert list --revoked"), "node 4", "front-end chat4", "operator operator4")
    return new


def check_rebuilds(survivor, others):
    step("the last machine continues alone")
    expect(survivor.run("parley-server setup --recover", 1), "is still running")
    stale = token_from(survivor)
    survivor.run("systemctl stop parley-agent logd")  # It misses a change that is dated after its recovery.
    others[0].run("faketime -f +30m parley-server token")
    for machine in others:
        machine.cut_power()
    assert len(tokens_in(survivor.run("parley-server setup --recover --machines 3"))) == 2
    expect(survivor.run("parley bot list"), "Survivor")
    new = Machine(5)
    refused(new, stale, "from another cluster")
    for machine in others:
        machine.boot()
    for machine in others:
        until(machine.has_retired)
    expect(others[0].run("parley-server setup --recover", 1), "was replaced or removed")

    step("its backup and key rebuild the cluster, with the settings")
    survivor.cut_power()
    sh(f"cp -a {survivor.root}/var/backups/parley {new.root}/var/backups")
    expect(new.run(f"parley-server setup {HOST}", 1), "has backups", "--restore")
    assert new.run("rm -r /var/backups/parley; ls /etc/parley") == ""
    sh(f"cp -a {survivor.root}/var/backups/parley {survivor.root}/etc/parley/recovery.json {new.root}/var/home")
    restore = f"parley-server setup {HOST} --restore parley --machines 3 --backup-key"
    new.run(f"{restore} <(openssl rand -hex 32)", 1)
    for machine, token in zip(others, tokens_in(new.run(f"{restore} recovery.json")), strict=True):
        join(machine, token, "--reset")
    wait_until_healthy(new, 3)
    expect(others[0].run("parley bot list"), "Survivor")
    assert all(machine.embeds("b.example.org") for machine in (new, *others))
    for machine in new, *others:
        machine.wait_for_backups()
    return new


def check_adoption(foreign):
    step("a cluster that was installed step by step is adopted without a restart")
    machines = [Machine(number) for number in (6, 7, 8)]
    first = machines[0]
    output = first.run(f"parley setup {' '.join(machine.address for machine in machines)} --host {HOST}")
    for number, machine in enumerate(machines, 1):
        sh(f"cp {first.root}/var/home/parley-setup/{number}/* {machine.root}/etc/parley")
        machine.run("echo 'limit-members = 7' >>/etc/parley/chatd.ini")
        machine.run(re.search(r"'(cd /etc/parley.*)'", output)[1])
    first.run(re.search(r"parley cluster init.*", output)[0])
    pids = [machine.run("systemctl show logd chatd") for machine in machines]
    expect(join(first, token_from(foreign), code=1), "from another cluster than this machine")
    expect(first.run(f"parley-server setup {HOST}", 1), "--adopt")
    output = first.run(f"parley-server setup {HOST} --adopt parley-setup")
    expect(machines[1].run(f"parley-server setup {HOST} --adopt .", 1), "already manages")
    machines[1].run("echo 'allow-network = 10.0.0.0/8' >>/etc/parley/chatd.ini")
    tokens = tokens_in(output)
    expect(machines[1].run(f"parley-server join {tokens[0]}"), "keeps its own `allow-network`")
    join(machines[2], tokens[1])
    for machine in machines:
        machine.wait_for_backups()
    assert "allow-network" not in first.run("parley config get")
    assert [machine.run("systemctl show logd chatd") for machine in machines] == pids
    expect(machines[2].run("! grep ^limit-members /etc/parley/chatd.ini && parley config get limit-members"), "7")


def form_and_rebuild():
    first, second, third = form_cluster()
    check_agent(first, second, third)
    new = check_replacement(first, second, third)
    check_adoption(check_rebuilds(third, [second, new]))


def run_story(story):
    random.seed(SEED)
    sh(["mount", "-t", "tmpfs", "work", WORK])
    sh(f"mkdir -p {WORK}/share/parley && cp -a {BUILD}/web {WORK}/share/parley && "
       f"mount -t overlay share -o lowerdir={WORK}/share:/usr/share /usr/share")
    create_network(WORK, HOSTS)
    try:
        story()
    except Exception:
        for machine in MACHINES:
            print(machine.name, sh(f"grep -v -i ' info ' {machine.root}/var/lib/journal | tail -n 12", None))
        raise
    step("passed")


def main(story):
    """Start this program again in namespaces of its own, and run the story there."""
    if "MACHINES_FOLDER" in os.environ:
        sys.exit(run_story(story))
    if os.geteuid() != 0:
        print("this test needs root")
        sys.exit(77)
    with tempfile.TemporaryDirectory() as folder:
        sys.exit(subprocess.call(["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
                                  sys.executable, *sys.argv], env={**os.environ, "MACHINES_FOLDER": folder}))


if __name__ == "__main__":
    main(form_and_rebuild)
