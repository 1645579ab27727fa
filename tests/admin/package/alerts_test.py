"""The metrics follow Prometheus's conventions, the dashboard and the alerts use only metrics that exist,
and a broken cluster fires the alerts.

promtool tests each rule. Then a real Prometheus scrapes a cluster twice a second, and fires without
delay. Beside the cluster run a lone node on a small disk, and a front-end with wrong settings."""
import contextlib
import json
import os
import re
import shutil
import signal
import sys
import time
from pathlib import Path

if "IN_MOUNT_NAMESPACE" not in os.environ:  # The small disks are mounts.
    os.execvp("unshare", ["unshare", "--map-root-user", "--mount", "env", "IN_MOUNT_NAMESPACE=1", *sys.orig_argv])

from kit import (BUILD, DATA, PORT, TOP, ClusterCase, User, at, cli, dev, dev_pid, helper, main, metric, metrics,
                 overwrite, paused, request, run, serve, until)

PACKAGE = TOP / "admin/package"
RULES = (PACKAGE / "alerts.yml").read_text()
MISCONFIGURED = f"https://localhost:{PORT + 1003}"
CURL = ["curl", "-sS", "--parallel", "--noproxy", "*", "-H", "Content-Type: application/json"]


def prometheus(path):
    return json.loads(request(f"http://{at(209)}/api/v1/{path}")[2])["data"]


def firing():
    return {alert["labels"]["alertname"].removeprefix("Parley") for alert in prometheus("alerts")["alerts"]}


def fires(alert, provoke=lambda: None):
    def fired():
        if alert in firing():
            return True
        provoke()

    until(fired, f"{alert} fires")


class Alerts(ClusterCase):
    def test_each_rule_fires_for_its_cause(self):
        Path("alerts.yml").write_text(RULES)
        shutil.copy(TOP / "tests/admin/package/alerts.yml", "causes.yml")
        run("promtool", "test", "rules", "causes.yml").want("each alert calls for its cause", 0, "SUCCESS")
        tested = re.findall("alertname: (.*)\n.*exp_alerts", Path("causes.yml").read_text())
        self.assertEqual(set(re.findall("- alert: (.*)", RULES)), set(tested), "each alert has a test")

    def test_a_broken_cluster_fires_the_alerts(self):
        dev("--web", BUILD / "web", nodes=3, fronts=2, partitions=16).want("a cluster", 0, "page:")
        self.alice = User("alice")
        self.mount("small", "400M")
        self.start_lone_node()
        created = cli("cluster", "init", "--nodes", at(4), "--single-node", "--partitions", 1)
        created.want("a lone node", 0, "1 node")
        self.start_misconfigured_front()
        self.check_names()
        self.fill_the_disk_of_an_index()
        self.start_prometheus()
        self.provoke_the_front()
        self.kill_daemons()
        self.ruin_the_small_disk()

    def mount(self, folder, size):
        os.mkdir(folder)
        run("mount", "-t", "tmpfs", "-o", f"size={size}", "none", folder).ok()
        self.addCleanup(run, "umount", "--lazy", folder)

    def start_lone_node(self):
        self.cluster.node(4, dir="small/data", ops=at(204), memory=32 << 20)

    def start_front(self, number, **options):
        return self.cluster.front(number, nodes=at(1), key=f"HS256::{DATA}/secret", **options)

    def start_misconfigured_front(self):
        """Its certificate expires tomorrow, its index cannot be created, and nothing listens at its bucket."""
        cli("ca", "init").ok()
        cli("cert", "new", "web", "--host", "localhost", "--days", 1).ok()
        Path("s3.login").write_text("key:secret\n")
        here = self.cluster.dir
        self.start_front(3, tls_cert=here / "web.pem", index=here / "s3.login/index", s3_login=here / "s3.login",
                         files="s3", s3=f"http://{at(9)}/chat", **self.cluster.tls("front-end", DATA / "certs"))
        self.assertIn(b"ok", request(f"http://{at(1103)}/readyz")[2], "a front-end with wrong settings")

    def check_names(self):
        helper("cluster", "regions", "--round-trip", 1)  # This enables the metrics of regions.
        until(lambda: "parley_logd_round_trip_seconds" in metrics(201))
        # These names break the conventions, but are public.
        public = "parley_logd_(part_erased_ms|wal_sync_us_last|wal_sync_us_max) "
        for target in 201, 1103:
            findings = run("promtool", "check", "metrics", input=metrics(target)).out.splitlines()
            self.assertEqual([line for line in findings if not re.match(public, line)], [])
        name = "(?:parley|chatd|process)_[a-z0-9_]+"
        used = set(re.findall(rf"\b{name}", RULES + (PACKAGE / "dashboard.json").read_text()))
        self.assertEqual(used - set(re.findall(f"(?m)^{name}", metrics(201) + metrics(1103))), set(),
                         "every metric that is asked for is there")
        conditions = dict(re.findall('chatd_health_condition{name="(.*)",alert="(.*)"}', metrics(1103)))
        self.assertIn("damage", conditions)
        manual = (TOP / "admin/docs/monitoring.md").read_text()
        for condition, alert in conditions.items():
            self.assertIn(f"- alert: {alert}\n", RULES)
            self.assertIn(f"| `{condition}` |", manual)

    def fill_the_disk_of_an_index(self):
        self.mount("index", "8M")
        front = self.start_front(4, index=self.cluster.dir / "index/search")
        until(lambda: metric(1104, "chatd_index_whole") == 1)
        self.assertRaises(OSError, Path("index/other").write_bytes, bytes(9 << 20))
        began = time.monotonic()
        self.alice.send("d/alice/bob", "hi")
        failures = until(lambda: (count := metric(1104, "chatd_index_failures_total")) >= 3 and count)
        self.assertLessEqual(2 ** (failures - 1), time.monotonic() - began + 2,
                             "the pause between two attempts doubles")
        until(lambda: metric(1104, "chatd_index_whole") == 0)
        until(lambda: re.search("cannot use the search index: .*index/search: .*disk",
                                cli("status", "--json", "--nodes", at(1)).stdout))
        os.remove("index/other")
        until(lambda: metric(1104, "chatd_index_whole") == 1)
        self.assertEqual(front.out.count("cannot write the index"), 1, "a full disk is logged once")
        front.stop()

    def start_prometheus(self):
        Path("alerts.yml").write_text(re.sub("(?m)^( *for:).*", r"\1 0s", RULES).replace("[5m]", "[1m]"))
        config = (PACKAGE / "prometheus.yml").read_text().replace("15s", "500ms")
        for sample, targets in (7201, [201, 202, 203, 204]), (8101, [1101, 1102, 1103]):
            config, count = re.subn(f"'192.0.2.1:{sample}.*'", ", ".join(repr(at(one)) for one in targets), config)
            self.assertEqual(count, 1)
        Path("prometheus.yml").write_text(config)
        serve(self.addCleanup, PORT + 209, "/-/ready", "prometheus", "--config.file", "prometheus.yml",
              "--storage.tsdb.path", "watched", "--web.listen-address", at(209))
        until(lambda: len(prometheus("query?query=up==1")["result"]) == 7, "all seven are asked")
        causeless = {"NodeDown", "FrontEndDown", "NoLeader", "Unreachable", "Guessing", "BucketFails", "DiskFull",
                     "Damage", "ConnectionsFail", "ClientPortBlocked"}
        fires("CertificateEnds")
        fires("SearchBehind")
        until(lambda: not firing() & causeless, lambda: f"{firing() & causeless} fire without a cause")

    def provoke_the_front(self):
        def asking(op, **fields):
            return [*CURL, "--cacert", "ca.pem", "-H", f"Authorization: Bearer {self.alice.token}",
                    "-d", json.dumps(fields), f"{MISCONFIGURED}/v1/{op}"]

        def guess():
            run(*CURL, "--cacert", "ca.pem", "-d", '{"login":"alice","password":"is it this one?"}',
                "-H", f"Origin: {MISCONFIGURED}", f"{MISCONFIGURED}/v1/login?[1-100]")

        def send_file():
            file = run(*asking("file.new", c="d/alice/alice", size=9, name="a")).json
            run(*asking("file.put", id=file.get("id")))

        def hang():
            with paused(*(dev_pid(f"logd-{i}") for i in (1, 2, 3))):
                waiting = self.cluster.spawn("slow", *asking("me.set", status="waits"))
                time.sleep(1.8)  # This is the latency that the alert reports.
            waiting.wait()

        fires("ConnectionsFail", lambda: run(*CURL, f"{MISCONFIGURED}/?[1-20]"))  # As after a bad renewal.
        fires("Guessing", guess)
        fires("BucketFails", send_file)
        fires("Errors", send_file)
        fires("Slow", hang)

    def kill_daemons(self):
        for name in "logd-3", "chatd-2":
            os.kill(dev_pid(name), signal.SIGKILL)
        fires("NodeDown")
        fires("FrontEndDown")
        os.kill(dev_pid("logd-2"), signal.SIGKILL)
        fires("NoLeader")
        fires("Unreachable")

    def ruin_the_small_disk(self):
        def has_run():
            """The file alone may belong to an unfinished checkpoint, which a restart deletes."""
            return re.search('"runs_bytes":[1-9]', cli("status", "--json", "--nodes", at(4)).stdout)

        def fill():
            with contextlib.suppress(OSError), open("small/other", "ab") as file:
                file.write(bytes(32 << 20))

        until(lambda: cli("bench", "append", "--nodes", at(4), "--size", 8000, "--inflight", 1, "--seconds", 1,
                          "--keep") and has_run(), "the node writes a run")
        self.cluster.stop(4)
        for file in Path("small/data/part-000").glob("*.run"):
            overwrite(file, 9, b"rust")
        self.start_lone_node()
        fires("Damage")
        fires("DiskFull", fill)
        fires("DiskFilling")


main()
