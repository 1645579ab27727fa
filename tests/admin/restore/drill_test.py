"""`parley restore --drill` and `--dry-run`. The drill reuses the ports of the real cluster, which is stopped first."""
import json
import os
import select
import shutil
import signal
import socket
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest import mock

from kit import (BUILD, PORT, ClusterCase, OneNodeCase, Result, StrictS3, User, at, cli, listening, main, request,
                 run, until, watch, write_settings, zipped)

CHAT = "d/alice/alice"
DRILL = ["--dir", "dev"]  # The kit stops a cluster in this folder.
OLD_S = 1500000000
# The subscription of RFC 8291, section 5.
PUSH_KEYS = {"p256dh": "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
             "auth": "BTBZMqHH6r4Tts7J_aSIgg"}


def linked_user(link: str) -> User:
    return User("", link.split("#token=")[1].split()[0])


def remind_until(user: User, pushed: Callable[[], object]) -> None:
    """A front-end that has just started may skip the first notifications."""
    until(lambda: user.do("timer.remind", id=uuid.uuid4().hex, at=0, text="now") or pushed(), "a push",
          longest_pause=1)


class DrillCase(OneNodeCase):
    def drill(self, *words: object) -> Result:
        return self.parley("restore", *words, "--drill", *DRILL, "--port", PORT)

    def end_daemons(self) -> None:
        """Unlike `parley dev --stop`, this keeps the drill's data."""
        for name, offset in ("chatd", 1001), ("logd", 1):
            pid = Path(f"dev/{name}-1.pid").read_text().strip()
            os.kill(int(pid), signal.SIGTERM)
            until(lambda: not listening(at(offset)) and run("ps", "-o", "state=", pid).stdout.strip() in ("", "Z"))


class Drill(DrillCase):
    def recording_server(self) -> tuple[StrictS3, list[Any]]:
        server = StrictS3(self.addCleanup, locked=False)
        requests: list[Any] = []
        server.intercept = requests.append
        return server, requests

    def import_old(self, name: str, *place: str) -> str:
        cli("import", zipped(f"{name}.zip", {
            "users.json": [{"id": "ana", "name": "ana"}],
            "channels.json": [{"id": name, "name": name, "members": ["ana"]}],
            f"{name}/2017-07-14.json": [{"type": "message", "user": "ana", "ts": f"{OLD_S + i}.000100",
                                         "text": f"old {i}"} for i in range(100)]}), *place).ok()
        return cli("chat", "list", name, "--json", *place).json[0]["c"]

    def attach_in_s3(self, user: User, chat: str) -> str:
        file = user.ask("file.new", c=chat, size=4, name="file")["id"]
        (part,) = user.ask("file.put", id=file)["parts"]
        request(part["url"], b"real", part["headers"], "PUT")
        until(lambda: user.ask("file.put", id=file)["done"])
        user.send(chat, "attached", media=[{"id": file}])
        return file

    def test_with_the_real_settings_it_only_reads_the_buckets(self) -> None:
        (bucket, stored), (outside, sent) = self.recording_server(), self.recording_server()
        outside.intercept = lambda request: (sent.append(request), (201, ""))[1]
        Path("login").write_text("parley:a-secret-word\n")
        cold = {"cold_bucket": f"{bucket.url}/b/cold", "cold_bucket_login": "login"}
        files = {"files": "s3", "s3": f"{bucket.url}/b/files", "s3_login": "login", "allow-network": "127.0.0.1",
                 "allow-user-network": "127.0.0.1"}
        self.stop()
        self.cluster.start(1, **cold)
        self.cluster.front(1, *(f"--{name}={value}" for name, value in files.items()), nodes=at(1))
        old = self.import_old("old")
        self.alice.do("chat.join", c=old)
        cli("org", "retention", "--hot-days", 90).ok()
        watch("cold", "status", "--json").until("it has moved", lambda status: status.json["records"] == 64)
        file = self.attach_in_s3(self.alice, CHAT)
        self.attach_in_s3(self.cluster.user("bob"), "d/bob/bob")
        cli("user", "role", "u/alice", "admin").ok()
        cli("command", "add", "deploy", "--chat", old, "--to", f"{outside.url}/a/command", "--url", outside.url).ok()
        self.alice.do("push.get")  # This creates the cluster's push key.
        self.alice.do("push.add", endpoint=f"{outside.url}/a/push", keys=PUSH_KEYS)
        remind_until(self.alice, lambda: sent)
        place = "s3://b/backup", "--s3-endpoint", bucket.url, "--s3-login", "login"
        cli("backup", *place).ok()
        self.stop()

        del stored[:], sent[:]
        os.mkdir("dev")
        cli("data-key", "add", "dev/data.key").ok()  # It lets the drill restart.
        write_settings(Path("dev/logd.ini"), **cold)
        write_settings(Path("dev/chatd.ini"), **files, opensearch=outside.url, oidc=outside.url, oidc_client="c",
                       oidc_secret="login", mail=outside.url.replace("http", "smtp"), mail_from="chat@example.org",
                       other_frontend=f"ws://{at(1002)}/ws")
        result = self.drill(*place, "--json").ok().json
        self.assertEqual((result["files"], result["files_in_s3"]), (2, 2))
        alice = linked_user(result["login"])
        self.assertEqual(alice.download(CHAT, file), b"real")
        self.assertIn("old 0", str(alice.events(old)))
        until(lambda: alice.ask("find", q="attached").get("hits"), "search uses a local index")
        self.assertNotIn(at(1002), str(request("/")[1]), "browsers are not sent to other front-ends")
        self.assertIn("code", alice.ask("file.put", id=alice.ask("file.new", c=CHAT, size=1, name="new")["id"]))
        self.assertEqual(alice.download(CHAT, alice.upload(CHAT, "new", b"new")), b"new")
        self.assertEqual(cli("user", "erase", "--yes", "u/bob", "--json", *DRILL).ok().json["files"], 1)
        self.import_old("second", *DRILL)

        self.end_daemons()
        self.cluster.dev()  # The daemons empty the trash and move history when they start.
        command = json.dumps({"c": old, "name": "deploy"}).encode()
        response = request("/v1/command", command, {"Content-Type": "application/json", **alice.auth})
        self.assertIn("retry", json.loads(response[2]), "the command's server is unreachable")
        # The restored subscription ended with the real cluster's signing key.
        alice.do("push.add", endpoint=f"{outside.url}/a/push", keys=PUSH_KEYS)
        remind_until(alice, lambda: sent or "push notification delivery failed" in Path("dev/chatd-1.log").read_text())
        for words in (["backup", *place], ["backup", "revocations", *place], ["backup", "new"],
                      ["backup", "forget", "--yes", *place, "--keep", "daily=1"], ["cold", "sweep", "--after", "60d"]):
            self.parley(*words, *DRILL).want(words[0], 1, "not allowed in a restore drill")
        cli("doctor", *DRILL)
        self.assertEqual((sent, {one.method for one in stored}, os.path.exists("new")), ([], {"GET"}, False))

    def test_on_a_real_machine_it_finds_the_backup_and_leaves_the_services_alone(self) -> None:
        cli("user", "add", "Ana", "--url", f"http://{at(1001)}").ok()
        for folder in "etc", "dev", "ca":
            os.mkdir(folder)
        write_settings(Path("etc/parley.ini"), nodes=at(1))
        write_settings(Path("etc/logd.ini"), node=1)
        self.enterContext(mock.patch.dict(os.environ, PARLEY_CONFIG=os.path.abspath("etc/parley.ini")))
        self.drill().want("no repository", 2, "pass FOLDER")
        cli("backup", "init", "backups").ok()
        cli("backup").ok()
        self.stop()
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        real = f"127.0.0.1:{server.getsockname()[1]}"
        Path("password").write_text("a-secret-word\n")
        cli("data-key", "add", "dev/data.key").ok()
        ca = Path("ca").resolve()
        cli("ca", "init", "--dir", ca).ok()
        write_settings(Path("dev/logd.ini"), listen_client=real, listen_peer=at(102))
        write_settings(Path("dev/chatd.ini"), http=real, tls_cert=ca / "ca.pem", tls_key=ca / "ca.key",
                       mail=f"smtp://{real}", mail_from="chat@example.org", ldap_url=f"ldap://{real}",
                       ldap_base="dc=example", ldap_bind_dn="cn=parley", ldap_password_file="password")
        self.assertEqual(linked_user(self.drill().ok().stdout).ask("org.get")["name"], "[Drill] Parley")
        self.assertFalse(listening(at(102)))
        cli("ldap", "sync", *DRILL).want("the directory", 2, "no ldap-url")
        cli("doctor", "smtp", "--send-to", "ana@example.org", *DRILL).want("email", 2, "requires the setting mail")
        self.assertEqual(select.select([server], [], [], 0)[0], [], "nothing has connected")

    def test_it_refuses_a_folder_that_others_control(self) -> None:
        cli("backup", "backups").ok()
        self.stop()
        os.mkdir("dev")
        Path("dev/secret").write_text("ab" * 32)
        self.drill("backups").want("its link would log in to another cluster", 2, "another cluster's secret")
        os.remove("dev/secret")
        os.chmod("dev", 0o777)
        self.drill("backups").want("anybody can add a key to chatd.ini", 2, "another user")
        if os.geteuid() == 0:
            os.chmod("dev", 0o700)
            os.chown("dev", 65534, -1)
            self.drill("backups").want("the owner could read it", 2, "another user")

    def test_it_names_the_missing_packages(self) -> None:
        cli("backup", "backups").ok()
        os.mkdir("bin")
        shutil.copy(BUILD / "parley", "bin")
        cli("restore", "backups", "--drill", "--dir", "copy", build=Path("bin").resolve()).want(
            "only the command is installed", 1, "parley-logd and parley-chatd")
        self.assertFalse(Path("copy").exists())

    def test_an_interruption_stops_its_node(self) -> None:
        bucket, _ = self.recording_server()
        Path("login").write_text("parley:a-secret-word\n")
        place = "s3://b/backup", "--s3-endpoint", bucket.url, "--s3-login", "login"
        cli("backup", *place).ok()
        self.stop()
        bucket.intercept = lambda _: drill.child.send_signal(signal.SIGINT) if listening(at(1)) else None
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        drill = self.cluster.spawn("drill", self.tested / "parley", "restore", *place, "--drill", *DRILL,
                                   "--port", PORT)
        result = drill.wait()
        self.assertFalse(listening(at(1)))
        result.want("Ctrl-C", -signal.SIGINT, "interrupted")

    def test_a_killed_drill_does_not_block_the_next_one(self) -> None:
        cli("backup", "backups").ok()
        self.stop()
        run("strace", "-qq", "-e", "fsync", "-e", "inject=fsync:signal=KILL", BUILD / "parley", "restore", "backups",
            "--drill", *DRILL, "--port", PORT).want("killed while it checks its settings", -signal.SIGKILL)
        self.drill("backups").ok()
        self.parley("dev", "--stop", *DRILL).ok()
        self.assertFalse(Path("dev").exists())

    def test_it_never_mixes_with_a_real_cluster(self) -> None:
        self.alice.send(CHAT, "saved")
        cli("user", "add", "Ana", "--url", f"http://{at(1001)}").ok()
        self.stop()
        os.rename("logd-1", "survivor")
        self.cluster.start(1)
        cli("cluster", "recover", "survivor", "--nodes", at(1)).ok()
        self.assertIn("supersedes", cli("status", "--json").json["nodes"][0]["status"]["map"])
        cli("backup", "backups").ok()
        self.drill("backups").want("the real cluster has these ports", 2, "is in use")
        self.drill("backups", "--nodes", at(1)).want("real nodes", 2, "leave out --nodes")
        self.stop()
        self.cluster.dev("--nodes", 1, "--frontends", 1, "--partitions", 1)
        self.drill("backups").want("another cluster's folder", 2, "not a drill")
        cli("dev", "--stop", *DRILL).ok()
        shutil.rmtree("dev")
        os.mkdir("dev")
        cli("data-key", "add", "dev/data.key").ok()

        user = linked_user(self.drill("backups").want("a drill", 0, "1 chat and 0 files").stdout)
        self.drill("missing").want("a mistake leaves the drill running", 1)
        self.assertEqual(user.ask("org.get")["name"], "[Drill] Parley")
        self.assertNotIn("supersedes", cli("status", "--json", *DRILL).json["nodes"][0]["status"]["map"])
        self.assertNotIn("verified backup", cli("status", *DRILL).stdout, "a drill cannot be backed up")
        self.assertEqual(os.stat("dev").st_mode & 0o777, 0o700)
        self.assertEqual(self.drill("backups", "--partitions", 2, "--json").ok().json["partitions_count"], 2)
        cli("dev", "--fresh", *DRILL).want("a drill's folder", 2, "holds a restore drill")
        self.end_daemons()

        self.cluster.start(2)
        self.parley("cluster", "recover", "dev/logd-1", "--data-key", "dev/data.key", "--nodes", at(2)).want(
            "no promotion", 1, "restore drill")
        self.cluster.node(1, dir="dev/logd-1", data_key="dev/data.key")
        self.cluster.front(1, nodes=at(1), wait=False).listens(at(1001))
        until(lambda: b"restore drill" in request("/readyz")[2], "an ordinary front-end refuses the drill's data")
        self.parley("backup", "backups").want("so does a backup", 3, "restore drill")


class DryRun(OneNodeCase):
    def test_it_checks_the_backup_and_the_nodes_and_changes_nothing(self) -> None:
        self.alice.send(CHAT, "saved")
        cli("backup", "backups").ok()
        words = "restore", "backups", "--dry-run"
        self.parley(*words).want("without nodes", 0, "from backup 1", "would reapply revocations", "add --nodes")
        self.parley(*words, "--nodes", at(1)).want("a node with data", 1, "already belongs")
        self.cluster.start(2)
        before = sorted(self.cluster.folder(2).rglob("*"))
        plan = self.parley(*words, "--nodes", at(2), "--json").ok().json
        self.assertEqual(sorted(self.cluster.folder(2).rglob("*")), before)
        result = self.parley("restore", "backups", "--nodes", at(2), "--json").ok().json
        self.assertEqual(result, {**result, **plan, "dry_run": False})
        (rows,) = Path("backups").glob("*.rows")
        data = bytearray(rows.read_bytes())
        data[len(data) // 2] ^= 1
        rows.write_bytes(data)
        self.parley(*words).want("damage", 1, rows.name)


class MissingContent(ClusterCase):
    def test_a_download_gets_an_error_code(self) -> None:
        """Partition 1 is restored from before the uploads ended. It has the content of a random half of them."""
        self.cluster.dev("--nodes", 1, "--frontends", 1, "--partitions", 2, "--no-search")
        alice, content = User("alice", cli("token", "alice", *DRILL).stdout.strip()), bytes(200000)
        alice.send(CHAT, "first")
        files = [alice.ask("file.new", c=CHAT, size=len(content), name="file")["id"] for _ in range(60)]

        def upload(file: str, start: int, end: int) -> None:
            tus = {"Tus-Resumable": "1.0.0", "Upload-Offset": start, "Content-Type": "application/offset+octet-stream"}
            self.assertEqual(request(f"/v1/files/{file}", content[start:end], {**tus, **alice.auth}, "PATCH")[0], 204)

        for file in files[::2]:
            upload(file, 0, 130000)
        cli("backup", "backups", *DRILL).ok()
        for number, file in enumerate(files):
            upload(file, 0 if number % 2 else 130000, len(content))
        cli("backup", "backups", *DRILL).ok()
        os.remove("backups/00000002-001.rows")
        cli("dev", "--stop", *DRILL).ok()
        self.cluster.start(1)
        cli("restore", "backups", "--salvage", "--nodes", at(1)).ok()
        self.cluster.front(1, nodes=at(1), key="HS256::dev/secret")
        responses = [request(f"/v1/files/{file}?c={CHAT}", headers=alice.auth) for file in files]
        for status, headers, body in responses:
            self.assertEqual((status, "etag" in headers), (200, True) if body == content else (404, False))
        self.assertTrue(any(b"no longer stored" in body for _, _, body in responses))


main()
