"""Uploads, exports, imports, erasure, cold history and `parley doctor`, on a mock of Amazon S3.

Backups are in backup_strict_s3_test."""
import os
import random
from pathlib import Path

from kit import (TESTED, ClusterCase, StrictS3, at, cli, clock_at, main, metric, request, until, watch,
                 write_settings, zipped)

CHAT = "d/alice/alice"
CONTENT = random.Random(3).randbytes(11 << 20)  # Three parts on two pages, and two ranges.
OLD = 1500000000  # Seconds.


def parley(*words, **how):
    return cli(*words, build=TESTED, **how)


def slack(messages, uploads=()):
    """Return an export in which Ana has written these messages in the channel red."""
    return zipped("slack.zip", {
        "users.json": [{"id": "U1", "name": "ana", "profile": {"real_name": "ana", "email": "ana@x.example"}}],
        "channels.json": [{"id": "C1", "name": "red", "created": OLD, "creator": "U1", "members": ["U1"]}],
        "red/2017-07-14.json": [{"type": "message", "user": "U1", "ts": f"{OLD + 1 + i}.000100", **message}
                                for i, message in enumerate(messages)], **dict(uploads)})


class Case(ClusterCase):
    def open_store(self, **options):
        Path("login").write_text("parley:a/secret+word\n")
        self.store = StrictS3(self.addCleanup, secret="a/secret+word", **options)
        self.url = f"{self.store.url}/one/two"

    def start_node(self, *options, **how):
        os.environ["PARLEY_NODES"] = at(1)
        self.cluster.node(1, *options, **how)
        self.cluster.init(at(1), "--partitions", 1)

    def fail_once(self, status, code, when):
        """Return a list that is empty once a request has failed."""
        faults = [StrictS3.error(status, code)]
        self.store.intercept = lambda request: faults and when(request) and faults.pop()
        return faults


class Files(Case):
    def setUp(self):
        super().setUp()
        self.open_store(locked=False)
        self.bucket = ["--s3", self.url, "--s3-login", "login"]
        self.start_node()
        self.alice = self.cluster.user("alice")

    def start_front(self):
        """A front-end that starts runs its jobs at once."""
        for front in self.cluster.fronts.values():
            front.stop()
        self.cluster.front(1, "--files", "s3", *self.bucket, nodes=at(1), build=TESTED)

    def put(self, part):
        self.assertEqual(request(part["url"], CONTENT[part["from"]:part["to"]], part["headers"], "PUT")[0], 200)

    def test_a_file_is_uploaded_exported_and_erased(self):
        self.start_front()
        alice = self.alice
        file, unfinished = (alice.ask("file.new", c=CHAT, size=len(CONTENT), name="large")["id"] for _ in range(2))
        self.fail_once(503, "SlowDown", lambda request: True)
        first, second, third = alice.ask("file.put", id=file)["parts"]
        self.put(third)
        self.put(first)
        step = alice.ask("file.put", id=file)
        self.assertEqual([part["from"] for part in step["parts"]], [second["from"]])
        self.assertEqual(step["have"], 6 << 20)
        self.put(second)
        self.fail_once(200, "InternalError", lambda request: request.method == "POST")
        self.assertEqual(alice.ask("file.put", id=file), {"parts": [], "have": len(CONTENT), "done": True})
        until(lambda: metric(1101, "chatd_s3_failures_total") == 2)
        alice.send(CHAT, "in the bucket", media=[{"id": file}])
        self.assertTrue(alice.download(CHAT, file) == CONTENT)

        faults = self.fail_once(503, "SlowDown", lambda request: "=0-" not in request.headers["Range"])
        self.configure()
        write_settings(Path("chatd.ini"), s3=self.url, s3_login="login")
        parley("chat", "export", CHAT, "out").want("it finds chatd's bucket", 0)
        self.assertEqual(faults, [])
        self.assertTrue(Path("out/files", file, "large").read_bytes() == CONTENT)
        for status, code in (404, "NoSuchKey"), (416, "InvalidRange"), (403, "InvalidObjectState"):
            self.fail_once(status, code, lambda request: True)
            parley("user", "export", "u/alice", code, *self.bucket).want("a file cannot be read", 1, code)
        self.store.intercept = lambda request: (200, CONTENT[:8 << 20])
        parley("chat", "export", CHAT, "unranged", *self.bucket).want("bytes from the wrong offset", 1, "Range")

        self.store.intercept = lambda request: None
        self.put(alice.ask("file.put", id=unfinished)["parts"][0])
        self.assertEqual(request(f"/v1/files/{unfinished}", None, alice.auth, "DELETE")[0], 204)
        parley("user", "erase", "--yes", "u/alice").ok()
        self.start_front()
        until(lambda: not self.store.objects and not self.store.uploads, "the bucket is empty")

    def test_an_imported_file_moves_to_the_bucket(self):
        archive = slack([{"text": "look", "files": [{"id": "F1", "name": "a"}]}], {"__uploads/F1/a": CONTENT})
        cli("import", archive, env=clock_at("-2d")).ok()
        self.start_front()
        until(lambda: list(self.store.objects.values()) == [CONTENT], "the file has moved")


class ColdHistory(Case):
    def move_verify_and_sweep(self, **options):
        self.open_store(**options)
        login = ["--cold-bucket-login", "login"]
        self.start_node("--cold-bucket", self.url, *login, build=TESTED)
        texts = [f"message {i}" for i in range(400)]
        cli("import", slack({"text": text} for text in texts)).ok()
        faults = self.fail_once(503, "SlowDown", lambda request: request.method == "PUT")
        cli("org", "retention", "--hot-days", 90).ok()
        watch("cold", "status", "--json").until("it has moved", lambda status: status.json["records"] >= 320)
        self.assertEqual(faults, [])
        self.cluster.front(1, nodes=at(1), unrestricted_key="*")
        ana = self.cluster.user(cli("user", "show", "ana", "--json").json["user"])
        events = ana.events(until(ana.chats)["red"]["c"])
        self.assertEqual([event["b"]["text"] for event in events if event["k"] == "msg"], texts)

        (key,) = used = set(self.store.objects)
        self.store.objects |= {key[:-32] + digit * 32: b"unused" for digit in "01f"}
        self.fail_once(500, "InternalError", lambda request: "continuation-token" in request.query)
        sweep = ["cold", "sweep", "--after", "1s", "--force", *login, "--json"]
        until(lambda: parley(*sweep).ok().json["deleted"]["objects"], "the unused objects are old enough")
        self.assertEqual(set(self.store.objects), used)
        self.configure()
        write_settings(Path("logd.ini"), cold_bucket=self.url, cold_bucket_login="login")
        Path("logd.ini").chmod(0o666)  # The login is then read with the daemon's permissions.
        parley("cold", "verify").want("it finds logd's login", 0)
        self.store.objects[key] = b""
        parley("cold", "verify", *login).want("an empty object", 1, "damaged")

    def test_with_the_bucket_in_the_path(self):
        self.move_verify_and_sweep()

    def test_with_the_bucket_in_the_host_name(self):
        self.move_verify_and_sweep(virtual_host=True)


class Doctor(Case):
    def problems(self):
        Path("chatd.ini").write_text(
            f"[chatd]\nlisten = {at(1001)}\nnodes = {at(1)}\nkey = HS256::secret\ns3 = {self.url}\ns3-login = login\n")
        (check,) = parley("doctor", "s3", "--config", "chatd.ini", "--json").json["checks"]
        self.assertEqual((self.store.objects, self.store.uploads), ({}, {}))
        return [check["status"], *(problem["code"] for problem in check["problems"])]

    def test_a_bucket_that_only_hides_deleted_files_gets_a_warning(self):
        self.open_store(locked=False)
        self.assertEqual(self.problems(), ["ok"])
        for version, expected in ("3HL4kqtJ", ["warning", "versioning"]), ("null", ["ok"]):
            self.store.delete_headers = {"x-amz-delete-marker": "true", "x-amz-version-id": version}
            self.assertEqual(self.problems(), expected)

    def test_a_rule_that_deletes_old_versions_ends_the_warning(self) -> None:
        for virtual_host in False, True:
            self.open_store(locked=False, virtual_host=virtual_host)
            self.store.delete_headers = {"x-amz-delete-marker": "true", "x-amz-version-id": "3HL4kqtJ"}
            self.url = self.store.url + ("/chat/files" if virtual_host else "/bucket/chat/files")
            for status, prefix, expected in (200, "chat/", "ok"), (200, "other/", "warning"), (403, "", "warning"):
                rules = (f"<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix>{prefix}</Prefix>"
                         "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
                         "</NoncurrentVersionExpiration></Rule></LifecycleConfiguration>")
                self.store.intercept = lambda request, answer=(status, rules): (
                    answer if "lifecycle" in request.query and not request.key else None)
                self.assertEqual(self.problems()[0], expected, (virtual_host, status, prefix))

    def test_object_lock_fails_as_it_does_for_browsers(self):
        self.open_store()
        self.assertEqual(self.problems(), ["failed", "object-lock"])


main()
