"""The stories of systemd_test.py in which parley-server runs several machines."""
import contextlib
import json
import os
import re
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from internet import (ACME, HOST, HOSTS, INSTALL, TOP, WORK, Browser, assert_backup_units, assert_nothing_failed, boot,
                      expect, log_in, serial, setup, start_pebble, step, trust_pebble)
from machines import GATEWAY, set_hosts, sh, until

FLOATING = "192.0.2.50"
FAILOVER_SECONDS_MAX = 10
BUCKET = "s3://backups/chat"
S3 = f"--s3-endpoint http://{GATEWAY}:9000 --s3-login s3.login"


class Writer(threading.Thread):
    """A user who keeps sending, reconnects after two silent seconds, and records each acknowledgment."""

    def __init__(self, trust, setup_output):
        super().__init__(daemon=True)
        code = re.search(r"/#join=(\S+)", setup_output)[1]
        self.trust, self.cookie = trust, log_in(trust, "join", code=code, name="Alice", key="1" * 32)
        self.chat = Browser(trust, self.cookie).ask("chat.new", key="general", title="General")["c"]
        self.times, self.stopped = [], False
        self.start()

    def run(self):
        while not self.stopped:
            with contextlib.suppress(OSError, AssertionError, ValueError):
                browser = Browser(self.trust, self.cookie, timeout=2)
                while not self.stopped:
                    browser.send(self.chat, f"message {len(self.times)}")
                    self.times.append(time.monotonic())
                    time.sleep(0.1)
            time.sleep(0.2)

    def wait(self, messages=20):
        count = len(self.times)
        until(lambda: len(self.times) >= count + messages)

    def stop(self):
        self.wait()
        self.stopped = True
        self.join()

    def check(self):
        count = len(self.times)
        texts = Browser(self.trust, log_in(self.trust, "login")).texts(self.chat)
        assert len(texts) >= count and texts == [f"message {i}" for i in range(len(texts))]
        step(f"all {count} acknowledged messages are there, once and in order")

    def survives(self, what, fault):
        self.wait()
        first = len(self.times) - 1
        fault()
        self.wait(60)
        times = self.times[first:]
        pause = max(after - before for before, after in zip(times, times[1:]))
        step(f"{what}: the longest pause was {pause:.1f} s")
        assert pause < FAILOVER_SECONDS_MAX


def new_machine(number, packages="new", days=0):
    machine = boot(number)
    machine.run(f"{INSTALL} /debs/{packages}/*.deb; echo parley:a-secret-word >s3.login")
    trust_pebble(machine)
    if days:
        machine.advance_clock(days)
        machine.run("systemctl daemon-reload")
    return machine


def join(machine, token, options="", code=0):
    output = machine.run(f"echo {token} | parley-server join {options}", code)
    assert "Warning" not in output, output
    return output


def tokens_in(output):
    return re.findall(r"^parley1-\S+", output, re.MULTILINE)


def token_from(machine):
    return tokens_in(machine.run("parley-server token"))[0]


def wait_until_healthy(machine, nodes):
    def healthy():
        with contextlib.suppress(ValueError, KeyError):
            status = json.loads(machine.run("parley status --json 2>/dev/null", None))
            return status["healthy"] and len(status["nodes"]) == nodes

    try:
        until(healthy)
    except AssertionError:
        print(machine.run("parley status", None))
        raise


def holder(machines):
    def holders():
        return [machine for machine in machines if FLOATING in sh(f"ip -n {machine.name} address")]

    until(lambda: len(holders()) == 1)
    return holders()[0]


def start_minio():
    (WORK / "minio/backups").mkdir(parents=True, exist_ok=True)
    subprocess.Popen([TOP / "build-tools/bin/minio", "server", "--quiet", "--address", f"{GATEWAY}:9000",
                      WORK / "minio"], stdout=subprocess.DEVNULL,
                     env={**os.environ, "MINIO_ROOT_USER": "parley", "MINIO_ROOT_PASSWORD": "a-secret-word",
                          "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"})
    until(lambda: "200" in sh(f"curl --noproxy '*' -si http://{GATEWAY}:9000/minio/health/cluster", None)[:15])


def check_failover(machines, writer):
    for _ in range(2):
        lost = holder(machines)
        writer.survives(f"{lost.name}, which has the address, loses power", lost.cut_power)
        lost.boot()
        wait_until_healthy(lost, 3)
    lost = next(machine for machine in machines if machine is not holder(machines))
    writer.survives(f"{lost.name}, which does not have it, loses power", lost.cut_power)
    lost.boot()
    wait_until_healthy(lost, 3)
    lost = holder(machines)
    writer.survives(f"only the front-end of {lost.name} stops", lambda: lost.run("systemctl stop chatd"))
    until(lambda: "chatd is not running" in lost.run("parley status", None))
    lost.run("systemctl start chatd")
    until(lambda: "chatd is not running" not in lost.run("parley status", None))


def check_settings(machines):
    step("a setting reaches a machine that was off")
    machines[3].shut_down()
    machines[1].run("parley config set limit-members 5k", 2)
    machines[1].run("parley config set embed-origin https://intranet.example.org")
    print(machines[1].run("parley config status", None))
    machines[3].boot()
    for machine in machines:
        until(lambda: "intranet.example.org" in machine.run("curl -ksI https://127.0.0.1/frame.html", None))


def check_400_days(machines, trust, writer):
    step("400 days pass while the machines are off, so that every internal certificate has expired")
    before = serial(trust)
    for machine in machines:
        machine.advance_clock(400)
        machine.shut_down()
    for machine in machines:
        machine.boot()
    for machine in machines:
        until(lambda: "397 days" in machine.run("parley cert show /etc/parley/operator.pem"))
        until(lambda: machine.show("chatd", "ActiveState") == "active")
    until(lambda: before not in (serials := {serial(trust, address=one.address) for one in machines})
          and len(serials) == 1, 300)
    writer.cookie = log_in(trust, "login")
    writer.wait()


def three_machines():
    set_hosts(WORK, {**HOSTS, HOST: FLOATING})
    trust = start_pebble(days=450)  # Its clock cannot be advanced, so its certificates must outlast the 400 days.
    machines = [new_machine(number) for number in (1, 2, 3)]
    first = machines[0]
    step("the README's commands set up three machines")
    expect(setup(first, f"{HOST} --machines 3 --floating-address 192.0.2.2", 1), "is in use")
    command = re.search(r"^parley-server setup .*--machines[^#\n]*", (TOP / "README.md").read_text(), re.M)[0]
    output = first.run(f"{command} --acme-server {ACME}")
    print(output)
    writer = Writer(trust, output)
    for machine, token in zip(machines[1:], tokens_in(output), strict=True):
        print(join(machine, token))
    wait_until_healthy(first, 3)
    check_failover(machines, writer)

    step("two more machines join at the same time")
    machines += [new_machine(4), new_machine(5)]
    with ThreadPoolExecutor() as pool:
        list(pool.map(join, machines[3:], [token_from(machine) for machine in machines[1:3]]))
        wait_until_healthy(machines[4], 5)
        for _ in range(2):
            list(pool.map(lambda machine: machine.run("parley backup"), machines))
    check_settings(machines)
    wait_until_healthy(first, 5)
    print(first.run("parley status"))
    writer.survives("the first machine is destroyed", machines.pop(0).cut_power)
    check_400_days(machines, trust, writer)

    step("a new machine replaces the first")
    new, token = new_machine(6, days=400), token_from(machines[2])
    expect(join(new, token, code=1), "machine 1 is down. Add --replace 1")
    # The daemons check new settings in an empty environment, which would give them the real date.
    new.run("echo +400d >/etc/faketimerc; echo $LD_PRELOAD >/etc/ld.so.preload")
    join(new, token, "--replace 1")
    new.run("rm /etc/ld.so.preload")
    wait_until_healthy(new, 5)
    expect(new.run("curl -ksI https://127.0.0.1/frame.html"), "intranet.example.org")
    writer.stop()
    writer.check()
    for machine in new, *machines:
        machine.run("parley backup; parley backup verify; parley backup revocations")
        assert_backup_units(machine)
        assert_nothing_failed(machine)


def set_up_with_0_5(machines):
    first = machines[0]
    output = setup(first)
    first.run("echo 'embed-origin = https://intranet.example.org' >>/etc/parley/chatd.ini")
    first.run("parley-server grow " + " ".join(machine.address for machine in machines))
    for number, machine in enumerate(machines[1:], 2):
        sh(f"cp {first.root}/root/parley-grow/{number}/* {machine.root}/etc/parley/")
        machine.run("cd /etc/parley; chown -R parley: .; chown root . operator.pem parley.ini; "
                    "systemctl enable --now logd")
    first.run("parley cluster add 192.0.2.2:7001 192.0.2.3:7001")
    return output


def check_backup_failover(machines, writer):
    """This destroys a machine, and removes it from `machines`."""
    step("backups to a bucket have one writer, and continue without it")
    for machine in machines:
        assert_backup_units(machine)
        expect(machine.run("parley backup init"), "s3://", "retention: months=2\n")

    def last_takeover(machine):
        found = re.findall(r"^(\S+) .* continuing backup .* in s3:", machine.run(
            "journalctl --output=short-unix -u parley-backup-continuous"), re.MULTILINE)
        return float(found[-1]) if found else 0

    until(lambda: any(map(last_takeover, machines)))
    lost, since = max(machines, key=last_takeover), time.time()
    machines.remove(lost)
    writer.survives(f"{lost.name}, which writes them, is destroyed", lost.cut_power)
    until(lambda: max(map(last_takeover, machines)) > since)
    idle = min(machines, key=last_takeover)
    expect(idle.run("parley backup; parley backup verify"), "contains every write")
    writer.stop()
    # The rebuild shows that the continuous backup has the messages after that.
    stopped = time.monotonic()
    until(lambda: (time.monotonic() - stopped) * 1000
          > min(backup["loss_ms"] for backup in json.loads(idle.run("parley status --json", None))["backups"]) + 3000)


def check_rebuild(old, recovery_file, writer):
    step("all machines burn, and three new ones start from the recovery file")
    machines = [new_machine(number) for number in (4, 5, 6)]
    (machines[0].root / "var/tmp/recovery.json").write_text(recovery_file)
    restore = f"{HOST} --restore /var/tmp/recovery.json --machines 3"
    expect(setup(machines[0], restore, 1), "is still running")
    for machine in old:
        machine.cut_power()
    output = setup(machines[0], f"{restore} --floating-address {FLOATING}")
    for machine, token in zip(machines[1:], tokens_in(output), strict=True):
        join(machine, token)
    wait_until_healthy(machines[2], 3)
    writer.check()
    for machine in machines:
        expect(machine.run("curl -ksI https://127.0.0.1/frame.html"), "intranet.example.org")
        assert_backup_units(machine)
    print(machines[2].run("parley status"))


def adoption():
    if not any((WORK / "debs/old").iterdir()):
        print("skipped: 0.5 has no packages for this system")
        return
    trust = start_pebble()
    start_minio()
    step("0.5 sets up one machine, and grows to three")
    machines = [new_machine(number, "old") for number in (1, 2, 3)]
    first, writer = machines[0], Writer(trust, set_up_with_0_5(machines))
    step("after the upgrade, everything works as before")
    for machine in machines:
        machine.run(f"{INSTALL} --allow-downgrades --reinstall /debs/new/*.deb")
        wait_until_healthy(machine, 3)
    first.run("systemctl start parley-renew")
    assert_backup_units(first)

    step("parley-server adopts the other two")
    first.run("parley cluster upgrade")
    output = setup(first, f"--machines 3 --floating-address {FLOATING} --backup-dir {BUCKET} {S3}")
    for machine, token in zip(machines[1:], tokens_in(output), strict=True):
        expect(join(machine, token), "The cluster has 3 machines")
    set_hosts(WORK, {**HOSTS, HOST: FLOATING})
    recovery_file = first.run("cat /etc/parley/recovery.json")
    check_backup_failover(machines, writer)
    check_rebuild(machines, recovery_file, writer)
