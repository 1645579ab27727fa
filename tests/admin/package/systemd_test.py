#!/usr/bin/env python3
"""tests/admin/package/systemd_test.py [STORY...] -- the Debian packages on machines with a real systemd.

  lint            lintian finds no errors
  one_machine     parley-server: failures, HTTPS, renewal, backups, memory, reboot, growth to three machines, restore
  life_cycle      install 0.5, upgrade, reload, logd@N, remove, purge
  three_machines  join, grow to five, settings, failover, 400 days, replacement
  adoption        parley-server takes over a cluster that 0.5 set up; backups to a bucket, and a rebuild from it

Method: the machines (machines.py) start as a minimal Debian, so a missing dependency fails. The certificate authority
is pebble. Set PARLEY_DEBS or PARLEY_OLD_DEBS to a folder to use packages that are already built, and PARLEY_DEBIAN to
the Debian release that they are for.
"""
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import HTTPServer
from pathlib import Path

sys.dont_write_bytecode = True
from cluster_stories import adoption, three_machines  # noqa: E402
from internet import (ACME, DEBIAN, HOST, HOSTS, INSTALL, MACHINES, THREE_PACKAGES, TOP, WORK, Browser,  # noqa: E402
                      QuietHandler, assert_backup_units, assert_nothing_failed, boot, expect, log_in, serial, setup,
                      start_pebble, step, trust_pebble)
from machines import GATEWAY, create_network, own_cgroup, set_hosts, sh, until  # noqa: E402

IDLE_BYTES_MAX = 60_000_000
PAGE_BYTES = os.sysconf("SC_PAGESIZE")


# ---- one machine ----

def check_failures(machine):
    step("the usual failures are explained")
    expect(setup(machine, "192.0.2.1", 2), "needs a DNS name")
    expect(setup(machine, "typo.example.org", 1), "typo.example.org does not resolve")
    machine.run("systemd-run --unit=web python3 -m http.server 80")
    until(lambda: ":80" in machine.run("ss -Hltn"))
    expect(setup(machine, code=1), "port 80 is in use by python3")
    machine.run("systemctl stop web; touch /etc/parley/logd.ini")
    expect(setup(machine, code=1), "not made with parley-server")
    assert machine.run("rm /etc/parley/logd.ini; ls /etc/parley") == "", "a refusal left files behind"

    expect(setup(machine, code=1), "does not trust the certificate")
    trust_pebble(machine)
    expect(setup(machine, code=1, acme="https://acme.example.org:14001/dir"), "cannot reach https://")
    firewall = f"to {machine.address} ipproto tcp dport 80 prohibit"
    sh(f"ip rule add {firewall}")
    assert "points to 192" not in expect(setup(machine, code=1), "cannot reach port 80")
    sh(f"ip rule del {firewall}")
    with HTTPServer((GATEWAY, 80), QuietHandler) as other:
        threading.Thread(target=other.serve_forever).start()
        output = setup(machine, "other.example.org", 1)
        other.shutdown()
    expect(output, "Another web server answers", f"points to {GATEWAY}, which is not an address of this machine")


def check_second_run(machine, trust):
    step("a second run changes nothing")
    state = "sha256sum /etc/parley/{*.*,cluster-id,ca/*}; systemctl show --property=MainPID logd chatd"
    machine.run("parley config apply")  # The agent may not have recorded the daemons' last restart yet.
    before = machine.run(state), serial(trust)
    assert "#join=" not in setup(machine, f"' HTTPS://{HOST.title()}/ '")
    assert (after := (machine.run(state), serial(trust))) == before, (before, after)
    for secret in "ca/ca.key", "operator.pem", "backup.key":
        expect(machine.run(f"setpriv --reuid parley --regid parley --clear-groups cat /etc/parley/{secret}", 1),
               "Permission denied")

    step("a new name takes effect only once it has a certificate")
    setup(machine, "other.example.org", 1)
    assert (machine.run(state), serial(trust)) == before
    setup(machine, "new.example.org")
    serial(trust, "new.example.org")
    assert machine.run("grep ^origin /etc/parley/chatd.ini") == "origin = https://new.example.org\n"
    setup(machine)


def check_renewal(machine, trust, browser, chat):
    step("the timer renews the public and the internal certificates, and users stay connected")
    before = serial(trust)
    machine.run("systemctl start parley-renew")
    assert serial(trust) == before, "a certificate was renewed before it was due"
    machine.run("""cd /etc/parley; systemctl stop parley-agent
        parley cert new node1 --role node --node 1 --days 20 --dir ca
        parley cert new chat1 --role front-end --days 20 --dir ca
        parley cert new operator --role operator --days 20 --dir ca
        for name in node1 chat1 operator; do cat ca/$name.pem >$name.pem; done
        systemctl reload logd chatd""")
    expiry = """python3 -c 'import sys, urllib.request as r; print(*(r.urlopen(f"http://127.0.0.1:{port}/metrics")
        .read().decode() for port in (7201, 8101)))' | grep -E '^(parley_logd|chatd_cluster)_certificate_seconds'"""

    def days_left():
        browser.texts(chat)  # This also answers pings.
        return {round(float(line.split()[1]) / 86400) for line in machine.run(expiry).splitlines()}

    until(lambda: days_left() == {20})
    machine.run(f"""sed -i '1i renew_before_expiry = 91 days' /etc/parley/certbot/renewal/{HOST}.conf
        mkdir /run/systemd/system/parley-renew.timer.d
        printf '[Timer]\nOnActiveSec=1\nRandomizedDelaySec=0\nAccuracySec=1\n' \
            >/run/systemd/system/parley-renew.timer.d/now.conf
        systemctl daemon-reload; systemctl restart parley-renew.timer""")
    until(lambda: days_left() and serial(trust) != before and
          machine.show("parley-renew", "ActiveState") == "inactive")
    until(lambda: days_left() == {397})
    expect(machine.run("parley cert show /etc/parley/operator.pem"), "397 days")
    machine.run(f"sed -i /^renew_before_expiry/d /etc/parley/certbot/renewal/{HOST}.conf")
    machine.run("systemctl start parley-agent")
    browser.send(chat, "renewed")


def check_backups(machine):
    step("backups are made, verified and pruned")
    machine.run("cd /var/backups/parley; parley backup; month=$(ls -d 2* | tail -n 1); "
                "for old in 2001-01 2001-02 2001-01.kept; do cp -a $month $old; done")
    machine.run("parley backup init --keep months=2 --every verify=5")
    until(lambda: "a restore last worked" in machine.run("parley status", None))
    until(lambda: "2001-01\n" not in machine.run("ls /var/backups/parley"))
    machine.run("parley backup init --every verify=86400")
    # Two months are kept. If a month has ended since setup, both of them are real ones.
    real = {path[:7] for path in machine.run("cd /var/backups/parley; ls */*.backup").split() if path[:4] != "2001"}
    expected = ["2001-01.kept"] if len(real) == 2 else ["2001-01.kept", "2001-02"]
    assert machine.run("cd /var/backups/parley; ls -d 2001*").split() == expected


def resident_pages(machine, unit):
    """Return the numbers of the physical pages that a unit's processes map."""
    pages = set()
    cgroup = machine.cgroup / f"{machine.boots}/payload/system.slice/{unit}.service"
    for pid in (cgroup / "cgroup.procs").read_text().split():
        maps = Path(f"/proc/{pid}/maps").read_text()
        with open(f"/proc/{pid}/pagemap", "rb", buffering=0) as pagemap:
            for first, end in re.findall(r"^(\w+)-(\w+) r", maps, re.MULTILINE):
                first, end = int(first, 16) // PAGE_BYTES, int(end, 16) // PAGE_BYTES
                entries = memoryview(os.pread(pagemap.fileno(), (end - first) * 8, first * 8)).cast("Q")
                pages.update(entry & (1 << 55) - 1 for entry in entries if entry >> 63)
    assert len(pages) > 1, f"cannot read the pages of {unit}"
    return pages


def check_memory(machine, when):
    """Adding up RSS would count shared libraries twice, and PSS would charge part of them to other programs."""
    samples = []
    for _ in range(10):
        logd, chatd = resident_pages(machine, "logd"), resident_pages(machine, "chatd")
        samples.append([len(pages) * PAGE_BYTES for pages in (logd | chatd, logd, chatd)])
        time.sleep(1)
    both, logd, chatd = max(samples)
    step(f"idle memory {when}: {both / 1e6:.1f} MB (logd {logd / 1e6:.1f}, chatd {chatd / 1e6:.1f})")
    assert both < IDLE_BYTES_MAX


def grow(first, others):
    """Run the commands that `parley-server grow` prints, with the test in the place of ssh and scp."""
    addresses = " ".join(machine.address for machine in (first, *others))
    expect(first.run("parley-server grow 192.0.2.2 192.0.2.1 192.0.2.3", 1), "has no address 192.0.2.2")
    # The first run is interrupted after it has restarted logd at the new address.
    first.run(f"""mkdir broken; printf '#!/bin/sh\n[ "$2" != move ] && exec /usr/bin/parley "$@"\n' >broken/parley
        chmod +x broken/parley; PATH=$PWD/broken:$PATH parley-server grow {addresses}""", 1)
    output = first.run(f"parley-server grow {addresses}")
    assert first.run(f"parley-server grow {addresses}") == output
    for line in re.findall(r"^  (.*)", output, re.MULTILINE):
        remote = re.fullmatch(r"ssh root@(\S+) '([^']*)'(?: && scp (\S+) root@\1:(\S+))?", line)
        if not remote:
            first.run(line)
            continue
        machine = next(machine for machine in others if machine.address == remote[1])
        machine.run(remote[2])
        if remote[3]:
            sh(f"cp {first.root}{remote[3]} {machine.root}{remote[4]}")
    until(lambda: "safe to stop" in first.run("parley upgrade-check", None))
    expiry = "for file in {}; do openssl x509 -in $file -noout -enddate; done | sort -u"
    assert first.run(expiry.format("parley-grow/*/*.pem")) == first.run(expiry.format("/etc/parley/ca.pem"))


def check_growth(first, trust, cookie, chat):
    step("the machine grows to three while a user keeps sending")
    others = [boot(2), boot(3)]
    for machine in others:
        machine.run(f"{INSTALL} {THREE_PACKAGES}")
    browser = Browser(trust, cookie)
    sent, longest = browser.texts(chat), 0
    with ThreadPoolExecutor() as pool:
        growth = pool.submit(grow, first, others)
        while not growth.done():
            sent.append(f"message {len(sent)}")
            start = time.monotonic()
            browser.send(chat, sent[-1])
            longest = max(longest, time.monotonic() - start)
            time.sleep(0.05)
        growth.result()
    step(f"{len(sent)} messages, none failed; the slowest took {longest:.1f} s")
    first.run("systemctl stop logd")
    sent.append("without the first node")
    browser.send(chat, sent[-1])
    assert browser.texts(chat) == sent
    first.run("systemctl start logd")
    until(lambda: "safe to stop" in first.run("parley upgrade-check", None))
    first.run("systemctl stop logd; mv /var/lib/parley /var/lib/parley.old")
    expect(setup(first, f"{HOST} --restore /var/backups/parley/2001-02", 1), "parley cluster replace 1")
    first.run("parley cluster replace 1")
    setup(first)
    first.run("systemctl start parley-renew; parley backup verify")

    step("behind a load balancer, setup leaves HTTPS alone")
    first.run("sed -i -E '/^(tls-cert|http|acme) /d; s/^listen.*/listen = 0.0.0.0:8001/' /etc/parley/chatd.ini; "
              "systemctl restart chatd parley-renew")
    expect(setup(first), "has no `acme` setting")
    for machine in first, *others:
        assert_nothing_failed(machine)
        machine.shut_down()
    return sent


def check_restore(old, trust, chat, sent):
    step("a new machine starts from the backup")
    machine = boot(4)
    set_hosts(WORK, {**HOSTS, HOST: machine.address})
    start = time.monotonic()
    machine.run(f"{INSTALL} /debs/new/*.deb")
    installed = time.monotonic()
    trust_pebble(machine)
    sh(f"cp -a {old.root}/var/backups/parley {machine.root}/var/backups/")
    restore = f"{HOST} --email admin@example.org --restore /var/backups/parley"
    expect(setup(machine, restore, 1), "copy the key")
    sh(f"cp -a {old.root}/etc/parley/backup.key {machine.root}/etc/parley/")
    started = time.monotonic()
    assert "#join=" not in setup(machine, restore)
    sh(f"cmp {old.root}/etc/parley/ca/ca.key {machine.root}/etc/parley/ca/ca.key")
    step(f"installing took {installed - start:.0f} s, and setup {time.monotonic() - started:.0f} s")
    assert Browser(trust, log_in(trust, "login")).texts(chat) == sent
    expect(setup(machine, restore), "nothing is restored")

    step("a lost data directory is reported, and can be restored in place")
    machine.run("systemctl stop chatd logd; mv /var/lib/parley /var/lib/parley.old")
    expect(setup(machine, code=1), "has no data")
    setup(machine, restore)
    assert Browser(trust, log_in(trust, "login")).texts(chat) == sent

    step("after a purge, the packages and setup bring the same server back")
    machine.run("apt-get purge -y 'parley*'")
    assert machine.run("systemctl list-units --no-legend --state=active 'parley*' 'logd*' 'chatd*'") == ""
    assert machine.run("find /etc/systemd /var/lib/systemd -name '*parley*' -o -xtype l -path '*.wants/*'") == ""
    machine.run(f"test ! -e /var/lib/parley-server; {INSTALL} /debs/new/*.deb")
    setup(machine)
    assert Browser(trust, log_in(trust, "login")).texts(chat) == sent
    assert_backup_units(machine)
    check_backup_folder(machine)
    machine.shut_down()


def check_backup_folder(machine):
    step("backups move to another folder")
    expect(setup(machine, f"{HOST} --backup-dir backups", 2), "absolute path")
    expect(setup(machine, f"{HOST} --backup-dir '/var/chat backups'"), "Backups go to /var/chat backups ")
    machine.run("parley backup verify; parley backup list /var/chat*/2* --key /etc/parley/backup.key")


def one_machine():
    trust = start_pebble()
    machine = boot(1)
    machine.run(f"{INSTALL} /debs/new/*.deb")
    check_failures(machine)

    step("the manual's command gives HTTPS and the first administrator")
    command = re.search(r"^ *\$ (parley-server setup .*)", (TOP / "admin/docs/one-machine.md").read_text(), re.M)[1]
    output = machine.run(f"umask 077; {command} --acme-server {ACME}")
    print(output)
    code = re.search(rf"https://{HOST}/#join=(\S+)", output)[1]
    cookie = log_in(trust, "join", code=code, name="Alice", key="1" * 32)
    expect(machine.run("parley user show alice"), "administrator")
    browser = Browser(trust, cookie)
    chat = browser.ask("chat.new", key="general", title="General")["c"]
    browser.send(chat, "first")
    check_memory(machine, "after setup and a login")
    check_renewal(machine, trust, Browser(trust, cookie), chat)
    check_second_run(machine, trust)
    check_backups(machine)

    step("everything starts again after a reboot")
    machine.shut_down()
    machine.boot()
    for unit in "logd", "chatd", "parley-renew.timer":
        assert machine.show(unit, "ActiveState") == "active", unit
    assert_backup_units(machine)
    check_memory(machine, "after a reboot")
    assert_nothing_failed(machine)
    sent = check_growth(machine, trust, cookie, chat)
    check_restore(machine, trust, chat, sent)


# ---- the packages' life cycle ----

def listens(machine, port):
    return machine.run(f"ss -Hltn 'sport = :{port}'") != ""


def check_each_package_alone(machine):
    step("each package works with only its own dependencies")
    machine.run(f"{INSTALL} /debs/new/parley_*.deb; parley setup 127.0.0.1")
    for daemon in "logd", "chatd":
        machine.run(f"""apt-get autopurge -y 'parley*'; {INSTALL} /debs/new/parley-{daemon}_*.deb
            cp parley-setup/1/* /etc/parley/; chown parley /etc/parley/*
            systemctl start {daemon}; systemctl reload {daemon}""")
    machine.run("apt-get autopurge -y 'parley*'; rm -r parley-setup /etc/parley /var/lib/parley")


def check_readiness_and_reload(machine, unit, port, settings):
    step(f"{unit} reports readiness, reloads, and restarts after a crash")
    assert machine.show(unit, "Type") == "notify"
    machine.run(f"systemctl restart {unit}; : </dev/tcp/127.0.0.1/{port}")
    pid, log = machine.show(unit, "MainPID"), f"journalctl _SYSTEMD_INVOCATION_ID={machine.show(unit, 'InvocationID')}"
    machine.run(f"systemctl reload {unit}")
    until(lambda: "configuration reloaded" in machine.run(log))
    machine.run(f"echo 'no-such-setting = 1' >>{settings}; systemctl reload {unit}", 1)
    assert (machine.show(unit, "ActiveState"), machine.show(unit, "MainPID")) == ("active", pid)
    machine.run(f"systemctl restart {unit}", 1)
    assert machine.show(unit, "ActiveState") == "failed"
    machine.run(f"sed -i /no-such-setting/d {settings}; systemctl start {unit}")
    machine.run(f"kill -KILL {machine.show(unit, 'MainPID')}")
    until(lambda: machine.show(unit, "NRestarts") == "1" and machine.show(unit, "ActiveState") == "active")


def check_overrides(machine):
    step("logd starts through a wrapper, and reloads with the manual's credential")
    override = machine.root / "etc/systemd/system/logd.service.d/override.conf"
    override.parent.mkdir()
    override.write_text("[Service]\nTimeoutStartSec=60\nExecStart=\n"
                        "ExecStart=sh -c 'logd --config /etc/parley/logd.ini; exit'\n")
    machine.run("systemctl daemon-reload; systemctl restart logd; systemctl stop logd")
    recipe = re.search(r"\[Service\]\nLoadCredential[^`]*", (TOP / "admin/docs/encryption-at-rest.md").read_text())[0]
    override.write_text(recipe.replace("Encrypted", "") +  # There is no TPM here.
                        "Environment=LOGD_DATA_KEY=/run/credentials/logd.service/data-key\n")
    machine.run("""cd /etc/parley; test -e data.key || parley data-key add data.key; cp data.key data-key.cred
        systemctl daemon-reload; systemctl start logd; systemctl reload logd""")
    shutil.rmtree(override.parent)


def life_cycle():
    machine = boot(5)
    check_each_package_alone(machine)
    has_old = any((WORK / "debs/old").iterdir())
    if not has_old:
        print("skipped: the upgrade from 0.5, which has no packages for this system")
    step("install " + ("0.5" if has_old else "this version"))
    machine.run(f"""{INSTALL} iproute2 openssl {THREE_PACKAGES.replace('/new/', '/old/') if has_old else THREE_PACKAGES}
        parley setup 127.0.0.1; cp parley-setup/1/* /etc/parley/; chown parley /etc/parley/*
        systemctl enable --now logd chatd""")
    until(lambda: listens(machine, 7001))
    machine.run("parley cluster init --nodes 127.0.0.1:7001; parley bot add Survivor")

    if has_old:
        machine.run("""cd /etc/parley; openssl rand -hex 32 >backup.key
            printf 'PARLEY_BACKUP_DIR=/backup\nPARLEY_BACKUP_OPTIONS=--key /etc/parley/backup.key\n' >backup.env
            systemctl enable --now parley-backup{,-verify,-revocations}.timer; systemctl start parley-backup""")

    step("upgrade")
    pids = machine.run("systemctl show --value --property=MainPID logd chatd").split()
    machine.run(f"{INSTALL} --reinstall {THREE_PACKAGES}")
    for unit, pid in zip(("logd", "chatd"), pids):
        assert machine.show(unit, "MainPID") not in (pid, "0"), f"{unit} was not restarted"
    until(lambda: "\nhealthy" in machine.run("parley status", None))
    if has_old:
        assert_backup_units(machine)
        until((machine.root / "etc/parley/recovery.json").exists)
        until(lambda: any(machine.root.glob("backup/*/continuous/*.segment")) or not machine.run("parley bot add New"))
    expect(machine.run("parley cluster upgrade; parley bot list"), "Survivor")
    check_readiness_and_reload(machine, "logd", 7001, "/etc/parley/logd.ini")
    check_readiness_and_reload(machine, "chatd", 8001, "/etc/parley/chatd.ini")

    step("three instances of logd@ form a cluster of their own")
    for node in 1, 2, 3:
        (machine.root / f"etc/parley/logd-{node}.ini").write_text(
            f"[logd]\nnode = {node}\ndir = /var/lib/parley-{node}\nclient = 127.0.0.{node}:7002\n"
            f"peer = 127.0.0.{node}:7102\n")
    other = "PARLEY_CONFIG=$HOME/other.ini parley"
    nodes = "127.0.0.1:7002,127.0.0.2:7002,127.0.0.3:7002"
    machine.run(f"printf '[parley]\nnodes = {nodes}\n' >other.ini; systemctl enable --now logd@{{1,2,3}}; "
                f"{other} cluster init --nodes {nodes}")
    check_readiness_and_reload(machine, "logd@1", 7002, "/etc/parley/logd-1.ini")

    step("an upgrade restarts what runs, and completes although one daemon cannot start")
    pid = machine.show("logd@2", "MainPID")
    machine.run("systemctl stop logd@3; echo 'no-such-setting = 1' >>/etc/parley/chatd.ini")
    expect(machine.run(f"{INSTALL} --reinstall {THREE_PACKAGES}"), "chatd did not start")
    assert machine.show("logd@2", "MainPID") not in (pid, "0") and machine.show("logd@3", "MainPID") == "0"
    machine.run("sed -i /no-such-setting/d /etc/parley/chatd.ini; systemctl start chatd logd@3")
    until(lambda: "\nhealthy" in machine.run(f"{other} status", None))

    check_overrides(machine)

    step("remove and purge")
    machine.run("apt-get remove -y 'parley*'")
    assert machine.run("ss -Hltn") == ""
    assert machine.run("systemctl list-units --no-legend --state=active 'parley*' 'logd*' 'chatd*'") == ""
    assert machine.run("find /etc/systemd -xtype l -path '*.wants/*'") == ""
    machine.run("test -d /var/cache/parley/search; apt-get purge -y 'parley*'; test ! -e /var/cache/parley/search")
    machine.run("ls /etc/parley/{logd.ini,node1.pem} /var/lib/parley{,-1}/identity")
    assert machine.run("find /usr -name '*parley*' -o -name 'logd*' -o -name 'chatd*'") == ""
    machine.shut_down()


def lint():
    step("lintian")
    print(sh(f"lintian --allow-root --fail-on error {WORK}/debs/new/*.deb"))


# ---- preparation, outside the namespaces ----

def collect_packages(work):
    new, old = work / "debs/new", work / "debs/old"
    old.mkdir(parents=True)
    new.mkdir()
    sh(f"cp {os.environ['PARLEY_DEBS']}/*.deb {new}" if "PARLEY_DEBS" in os.environ else [TOP / "admin/debs", new])
    release = TOP / "build/b90fab4"  # tests/upgrade/build_release builds it.
    if "PARLEY_OLD_DEBS" in os.environ:
        sh(f"cp {os.environ['PARLEY_OLD_DEBS']}/*.deb {old}")
    elif DEBIAN == platform.freedesktop_os_release()["VERSION_ID"] and (release / "parley").exists():
        sh(f"cd {old} && cpack --config {release}/CPackConfig.cmake && rm -r _CPack_Packages", timeout=1800)


def prepare_root(work):
    """Install systemd, and download what the packages need, because the machines cannot reach a mirror."""
    layer, debian_root = work / "layer", TOP / "tests/lib/debian_root"
    (layer / "work").mkdir(parents=True)
    sh(["cp", "-r", work / "debs", layer / "work"])
    sh([debian_root, DEBIAN, layer, "sh", "-ec", f"""export DEBIAN_FRONTEND=noninteractive
        apt-get update; {INSTALL} systemd libfaketime
        {INSTALL} --download-only ./debs/new/*.deb
        {INSTALL} --download-only $(find ./debs/old -name '*.deb')
        echo 'Binary::apt-get::APT::Keep-Downloaded-Packages "true";' >/etc/apt/apt.conf.d/keep"""], timeout=1800)
    (work / "layers").write_text(f"{layer}/upper:{sh([debian_root, DEBIAN], timeout=1800).strip()}")


def run_story(work, story):
    cgroup = own_cgroup() / f"parley-test-{os.getpid()}"
    cgroup.mkdir()
    try:
        return subprocess.call(["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
                                sys.executable, __file__, "inside", story],
                               env={**os.environ, "MACHINES_FOLDER": str(work), "MACHINES_CGROUP": str(cgroup)})
    finally:
        for path, _, _ in os.walk(cgroup, topdown=False):
            os.rmdir(path)
        for machine in work.glob("machine*"):
            shutil.rmtree(machine)


def run_in_namespaces(stories):
    if os.geteuid() != 0 or not own_cgroup():
        print("this test needs root and cgroup v2")
        return 77
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        work.chmod(0o755)
        collect_packages(work)
        prepare_root(work)
        return int(any([run_story(work, story) for story in stories]))


STORIES = {story.__name__: story for story in (lint, one_machine, life_cycle, three_machines, adoption)}

if __name__ == "__main__":
    if sys.argv[1:2] != ["inside"]:
        sys.exit(run_in_namespaces(sys.argv[1:] or STORIES) if set(sys.argv[1:]) <= set(STORIES) else __doc__)
    create_network(WORK, HOSTS)
    try:
        STORIES[sys.argv[2]]()
    except Exception:
        for running in MACHINES:
            if running.container.poll() is None:
                print(running.name, running.run("journalctl --lines=25 -u 'parley*' -u 'logd*' -u chatd", None))
        raise
    step("passed")
