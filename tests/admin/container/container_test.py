#!/usr/bin/python3 -B
"""Builds the image, and runs it as the Compose file and the Kubernetes manifests describe. Needs root.

    container_test.py [TEST...]

With IMAGE_CACHE=FOLDER, the image is kept there and reused."""
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from dataclasses import replace
from pathlib import Path

import yaml

from runtime import HOST, Image, Runtime, Spec

HERE = Path(__file__).resolve().parent
FOLDER = HERE.parents[2] / "admin/container"
USER = 10001


def until(condition, what):
    end = time.monotonic() + 180
    while not (value := condition()):
        assert time.monotonic() < end, f"timed out: {what}"
        time.sleep(0.2)
    return value


def request(host, port, path, body=None, headers=()):
    """The status, the headers and the body; status 0 if there is no answer."""
    connection = http.client.HTTPConnection(host, port, timeout=20)
    try:
        connection.request("GET" if body is None else "POST", path, body, dict(headers))
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read()
    except (OSError, http.client.HTTPException):
        return 0, {}, b""
    finally:
        connection.close()


class Person:
    """The first administrator, who writes into one group through the published ports."""

    def __init__(self, admin):
        link = admin.execute("parley", "invite", "--admin", "--url", "http://localhost:8001")
        assert link.returncode == 0, link
        self.cookie, self.sent = "", []
        self.call(8001, "join", code=link.stdout.split("#join=")[1].strip(), name="Ana", login="ana",
                  password="a long password", key="0" * 32)
        self.chat = self.call(8001, "chat.new", key="g", title="ours")["c"]

    def call(self, port, operation, **fields):
        def attempt():
            status, headers, body = request("localhost", port, f"/v1/{operation}", json.dumps(fields), {
                "Content-Type": "application/json", "Origin": f"http://localhost:{port}", "Cookie": self.cookie})
            if status == 0 or json.loads(body).get("retry"):
                return None
            assert status == 200, body
            self.cookie = headers.get("Set-Cookie", self.cookie).split(";")[0]
            return [json.loads(body)]
        return until(attempt, operation)[0]

    def send_and_read_all(self):
        self.sent.append(f"message {len(self.sent)}")
        self.call(8001, "send", c=self.chat, key=self.sent[-1], k="msg", b={"text": self.sent[-1]})
        events = self.call(8002, "hist", c=self.chat, limit=100, **{"from": 1})["ev"]
        assert [event["b"]["text"] for event in events if event["k"] == "msg"] == self.sent, events


class Case(unittest.TestCase):
    def setUp(self):
        self.work = Path(tempfile.mkdtemp())
        self.runtime = Runtime(IMAGE, self.work)
        self.addCleanup(shutil.rmtree, self.work)
        self.addCleanup(self.runtime.close)

    def run(self, result=None):
        failures = len(result.failures) + len(result.errors)

        def print_logs():
            if len(result.failures) + len(result.errors) > failures:
                for log in sorted(self.work.glob("*.log")):
                    print(f"--- {log.name}", *log.read_text().splitlines()[-25:], sep="\n", flush=True)
        self.tearDown = print_logs
        return super().run(result)

    def volume(self, name, owner=USER, mode=0o700):
        path = self.work / name
        path.mkdir(exist_ok=True)
        os.chown(path, owner, USER)
        path.chmod(mode)
        return path

    def job(self, spec):
        container = self.runtime.start(spec)
        code = container.process.wait(120)
        container.remove()
        return code

    def lose_volume(self, name):
        spec = self.runtime.running[name].spec
        self.runtime.running[name].remove()
        subprocess.run(["find", spec.mounts["/var/lib/parley"], "-mindepth", "1", "-delete"], check=True)
        return spec

    def wait_healthy(self, admin):
        until(lambda: admin.execute("parley", "status").returncode == 0, "parley status")

    def wait_for_log(self, container, text):
        until(lambda: text in container.log.read_text(), f"{container.spec.name} logs {text}")


class Compose(Case):
    def setUp(self):
        super().setUp()
        self.file = yaml.safe_load((FOLDER / "compose.yaml").read_text())
        for folder in "secrets", "backups":  # Docker creates the source of a bind mount.
            (self.work / folder).mkdir()
        self.assertEqual(self.job(self.spec("secrets")), 0)

    def spec(self, name):
        service = self.file["services"][name]
        mounts = {f"/run/secrets/{secret}": self.work / self.file["secrets"][secret]["file"]
                  for secret in service.get("secrets", [])}
        for source, target, *_ in (volume.split(":") for volume in service["volumes"]):
            if source in self.file["volumes"]:
                # A new named volume gets the owner of the image's directory.
                status = (IMAGE.root / target[1:]).stat()
                self.volume(source, status.st_uid, status.st_mode)
            mounts[target] = self.work / source
        mounts.update({path: self.volume(f"{name}.tmp") for path in service.get("tmpfs", [])})
        ports = {int(outer): int(inner) for _, outer, inner in (port.split(":") for port in service.get("ports", []))}
        return Spec(name, service["command"], service.get("environment", {}), mounts, ports, service.get("user"))

    def is_healthy(self, name):
        _, *command = self.file["services"][name]["healthcheck"]["test"]
        return self.runtime.running[name].execute(*command).returncode == 0

    def up(self, change=lambda spec: spec, **how):
        for name, service in self.file["services"].items():
            if "profiles" not in service and name != "backup":  # It has a test of its own.
                self.runtime.start(change(self.spec(name)), **how)
        return self.runtime.running["admin"]

    def wait_up(self):
        for name in self.runtime.running:
            if "healthcheck" in self.file["services"][name]:
                until(lambda: self.is_healthy(name), f"{name} is healthy")

    def test_the_image_has_no_systemd_and_no_build_tools(self):
        for path in "usr/lib/systemd/systemd", "usr/bin/systemctl", "usr/bin/cc", "usr/bin/node", "src":
            self.assertFalse((IMAGE.root / path).exists(), path)
        self.assertFalse((IMAGE.root / "usr/bin/parley-server").exists(), "it needs systemd and Python")

    def test_the_image_has_the_licenses_of_bundled_libraries(self):
        self.assertIn("Includes lit-html", (IMAGE.root / "usr/share/doc/parley-chatd/copyright").read_text())
        self.assertIn("LGPL", (IMAGE.root / "usr/share/doc/libraft/copyright").read_text())

    def test_secrets_are_created_once(self):
        secrets = self.work / "secrets"
        before = {path.name: path.read_bytes() for path in secrets.iterdir() if path.is_file()}
        (secrets / "node2.pem").unlink()
        self.assertEqual(self.job(self.spec("secrets")), 0)
        self.assertEqual([name for name in before if (secrets / name).read_bytes() != before[name]], ["node2.pem"])
        (secrets / "data.key").unlink()
        self.assertEqual(self.job(self.spec("secrets")), 1)

    def test_the_data_key_rotates_without_a_restart(self):
        admin = self.up()
        self.wait_up()
        person = Person(admin)
        person.send_and_read_all()

        def parley(*words):
            return json.loads(admin.execute("parley", *words, "--json").stdout)

        (old,) = parley("data-key", "list", "/run/keys/data.key")
        new = parley("data-key", "add", "/run/keys/data.key")
        for name, container in self.runtime.running.items():
            if name.startswith(("logd", "chatd")):
                os.kill(container.pid(), signal.SIGHUP)  # execute() does not share its PID namespace.
        until(lambda: old["key"] in parley("status")["encryption_at_rest"]["deletable_keys"], "the old key is unused")
        parley("data-key", "remove", "/run/keys/data.key", old["key"])
        self.assertIn(new["key"], (self.work / "secrets/data.key").read_text())
        person.send_and_read_all()

    def test_late_names_new_addresses_and_lost_volumes(self):
        runtime, running, nodes = self.runtime, self.runtime.running, ["logd-1", "logd-2", "logd-3"]
        admin = self.up(in_dns=False)
        self.wait_for_log(admin, "waiting: logd-1:7001 is not responding")
        self.assertFalse(self.is_healthy("logd-1"))
        runtime.publish_names({name: container.address for name, container in running.items()})
        self.wait_up()
        for container in running.values():
            status = Path(f"/proc/{container.pid()}/status").read_text()
            self.assertRegex(status, rf"(?s)Name:\t(logd|chatd|parley)\n.*Uid:\t{USER}\t.*NSpid:\t\d+\t1\n")
        self.assertIn(b"<script", request("localhost", 8002, "/")[2])
        person = Person(admin)
        person.send_and_read_all()

        # All nodes crash, and come back with each other's addresses. The front-ends keep running.
        addresses = [running[name].address for name in nodes]
        for name in nodes:
            running[name].remove()
        for name, address in zip(nodes, addresses[1:] + addresses[:1]):
            runtime.start(self.spec(name), address)
        person.send_and_read_all()
        self.wait_healthy(admin)

        # The rebuilt node must be a voter, because it makes the majority afterward.
        runtime.start(self.lose_volume("logd-1"))
        self.wait_for_log(admin, "node 1 (incarnation 2) is a voter in 16 of 16")
        self.wait_up()
        self.assertEqual(running["logd-2"].stop(), 0)
        person.send_and_read_all()
        runtime.start(self.spec("logd-2"))
        self.wait_healthy(admin)

        self.assertEqual([running[name].stop() for name in ("chatd-1", "chatd-2", "admin")], [0, 0, 0])
        for spec in [self.lose_volume(name) for name in nodes]:
            runtime.start(spec)
        self.wait_for_log(runtime.start(self.spec("admin")), "no new one was created")
        self.assertEqual(list(self.work.glob("logd-*/identity")), [])

    def test_scheduled_backups_and_the_manuals_restore(self):
        runtime, running, nodes = self.runtime, self.runtime.running, ["logd-1", "logd-2", "logd-3"]
        admin = self.up()
        self.wait_up()
        person = Person(admin)
        person.send_and_read_all()
        backup = runtime.start(self.spec("backup"))
        self.wait_for_log(backup, "continuing backup 1")
        person.send_and_read_all()
        sent = time.monotonic()

        def has_last_message():
            asked = time.monotonic()
            status = json.loads(admin.execute("parley", "status", "--json").stdout)
            return status["backups"][0]["loss_ms"] < (asked - sent) * 1000

        until(has_last_message, "the continuous backup has the last message")
        self.assertIn("continuous until", backup.execute("parley", "backup", "list").stdout)
        self.assertEqual([running[name].stop() for name in ("backup", "admin", "chatd-1", "chatd-2")], [0] * 4)

        for spec in [self.lose_volume(name) for name in nodes]:
            runtime.start(spec)
        page = (FOLDER.parent / "docs/containers.md").read_text().replace("\\\n", "")
        commands = re.findall(r"^ *docker compose run --rm backup (.*)", page, re.MULTILINE)
        self.assertEqual(len(commands), 2)
        for command in commands:
            shutil.rmtree(self.work / "backup.tmp")  # Each container has its own.
            self.assertEqual(self.job(replace(self.spec("backup"), args=command.split())), 0, command)
        for name in "admin", "chatd-1", "chatd-2":
            runtime.start(self.spec(name))
        self.wait_up()
        person.send_and_read_all()
        backup.log.unlink()
        shutil.rmtree(self.work / "backup.tmp")
        self.wait_for_log(runtime.start(self.spec("backup")), "backup 1 contains")

    def test_nodes_that_are_reachable_only_through_translated_ports(self):
        def behind_nat(spec):
            env = {name: re.sub(r"logd-(\d):7(\d)01", rf"{HOST}:17\g<2>0\1", value) for name, value in spec.env.items()}
            node = int(env.get("LOGD_NODE", 0))
            return replace(spec, env=env, ports={17000 + node: 7001, 17100 + node: 7101} if node else spec.ports)

        self.runtime.isolated = True
        admin = self.up(behind_nat)
        self.wait_up()
        Person(admin).send_and_read_all()
        self.wait_healthy(admin)


class Kubernetes(Case):
    def pods(self):
        """The pods of the manifests, each with its container's description."""
        for path in sorted((FOLDER / "kubernetes").iterdir()):
            for item in yaml.safe_load_all(path.read_text()):
                if item["kind"] in ("StatefulSet", "Deployment"):
                    for ordinal in range(item["spec"]["replicas"]):
                        yield self.pod(item["spec"], f"{item['metadata']['name']}-{ordinal}", ordinal)

    def pod(self, workload, name, ordinal):
        pod = workload["template"]["spec"]
        container, = pod["containers"]
        env = {}
        for variable in container["env"]:
            if "valueFrom" in variable:
                self.assertEqual(variable["valueFrom"], {"fieldRef": {"fieldPath": "metadata.name"}})
            env[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda match: env[match[1]], variable.get("value", name))
        # With fsGroup, volumes belong to root and are open to the group.
        self.assertEqual(pod["securityContext"]["fsGroup"], USER)
        volumes = {claim["metadata"]["name"]: self.volume(f"{name}.claim", 0, 0o2775)
                   for claim in workload.get("volumeClaimTemplates", [])}
        for claim in volumes.values():
            (claim / "lost+found").mkdir()
        for volume in pod["volumes"]:
            folder = self.volume(f"{name}.{volume['name']}", 0, 0o2755 if "secret" in volume else 0o2775)
            volumes[volume["name"]] = folder
            for item in volume.get("secret", {}).get("items", []):
                # The kubelet makes each file a link, so that it can replace all of them at once.
                (folder / "..data").mkdir(exist_ok=True)
                shutil.copyfile(self.work / "secrets" / item["key"], folder / "..data" / item["path"])
                (folder / item["path"]).symlink_to(f"..data/{item['path']}")
                (folder / item["path"]).chmod(volume["secret"]["defaultMode"])
        ports = {port["name"]: port["containerPort"] for port in container.get("ports", [])}
        return Spec(name, container["args"], env,
                    {mount["mountPath"]: volumes[mount["name"]] for mount in container["volumeMounts"]},
                    {8001 + ordinal: ports["http"]} if "http" in ports else {},
                    "{runAsUser}:{runAsGroup}".format(**pod["securityContext"]),
                    f"{name}.{workload['serviceName']}" if "serviceName" in workload else None), container

    def probe(self, name, kind):
        get = self.containers[name][kind]["httpGet"]
        port, = (port["containerPort"] for port in self.containers[name]["ports"] if port["name"] == get["port"])
        return request(self.runtime.running[name].address, port, get["path"])[0]

    def wait_ready(self, name):
        until(lambda: self.probe(name, "readinessProbe") == 200, f"{name} is ready")

    def test_probes_a_rolling_restart_and_a_lost_volume(self):
        runtime, running = self.runtime, self.runtime.running
        self.assertEqual(self.job(Spec("secrets", ["secrets", "/secrets"], user="1000:1000",
                                       mounts={"/secrets": self.volume("secrets", 1000)})), 0)
        pods = list(self.pods())
        specs = {spec.name: spec for spec, _ in pods}
        self.containers = {spec.name: container for spec, container in pods if "readinessProbe" in container}
        for name in self.containers:
            runtime.start(specs[name])
        # Before there is a cluster, no pod may be restarted, and no node may count as ready.
        for name in self.containers:
            until(lambda: self.probe(name, "livenessProbe") == 200, f"{name} is alive")
        self.assertEqual(self.probe("logd-0", "readinessProbe"), 503)
        admin = runtime.start(specs["admin-0"])
        for name in self.containers:
            self.wait_ready(name)
        person = Person(admin)
        self.wait_for_log(runtime.start(specs["backup-0"]), "backup 1 contains")
        for name in reversed(self.containers):
            self.assertEqual(running[name].stop(), 0)
            runtime.start(specs[name])
            self.wait_ready(name)
            person.send_and_read_all()

        # The disruption budget lets the next pod stop as soon as the rebuilt one is ready.
        runtime.start(self.lose_volume("logd-2"))
        self.wait_ready("logd-2")
        running["logd-0"].remove()
        person.send_and_read_all()
        for log in self.work.glob("*.log"):
            self.assertNotRegex(log.read_text(), "readable by all users")


if __name__ == "__main__":
    if os.geteuid() != 0:
        print("skipped: namespaces and chroot need root")
        sys.exit(77)
    if os.getpid() != 1:
        with tempfile.TemporaryDirectory() as temporary:
            cache = os.environ.setdefault("IMAGE_CACHE", temporary)
            if not Path(cache, "image.json").exists():
                subprocess.run([HERE / "build_image", cache], check=True)
            sys.exit(subprocess.call(["unshare", "--net", "--mount-proc", "--pid", "--fork", "--kill-child",
                                      sys.executable, "-B", *sys.argv]))
    cache = Path(os.environ["IMAGE_CACHE"])
    config = json.loads((cache / "image.json").read_text())["OCIv1"]["config"]
    IMAGE = Image(cache / "root", config["User"], config["Entrypoint"])
    Runtime.prepare_host()
    unittest.main(verbosity=2)
