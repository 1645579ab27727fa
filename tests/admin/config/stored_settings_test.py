"""`parley config`. The cases share one node, and a machine is a folder with its own files."""
import os
import re
import shutil
import signal
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from kit import (BUILD, DATA, TESTED, TOP, WORK, ClusterCase, Process, Result, StrictS3, User, at, cli, main, parley,
                 request, run, until, write_settings)

MAIL = ["mail=smtp://127.0.0.1:1", "mail-from=Chat #1 <chat@example.org>", "origin=https://chat.example.org"]
SECRET = "user:correct-horse-battery-staple-42"
BUCKET = "http://127.0.0.1:1/bucket"
NOBODY = 65534


class Machine:
    def __init__(self, number: int) -> None:
        self.number, self.dir = number, Path(f"machine-{number}").absolute()
        self.dir.mkdir(0o755)
        self.chatd, self.logd, self.shared = (self.dir / f"{name}.ini" for name in ("chatd", "logd", "shared"))
        (self.dir / "config.key").write_text("k" * 64)
        write_settings(self.dir / "parley.ini", nodes=at(1), cluster_cert=DATA / "certs/operator.pem",
                       cluster_ca=DATA / "certs/ca.pem")
        write_settings(self.chatd, listen=at(1005), nodes=at(1), workers=1)
        write_settings(self.logd, node=9, dir=self.dir / "data", client=at(9), peer=at(109))

    def parley(self, *words: object, build: Path = BUILD, **how: Any) -> Result:
        result = cli(*words, build=build, env={**os.environ, "PARLEY_CONFIG": str(self.dir / "parley.ini")}, **how)
        assert SECRET not in result.out, result
        return result

    def config(self, *words: object, **how: Any) -> Result:
        return self.parley("config", *words, **how)

    def apply(self) -> Any:
        return self.config("apply", "--machine", self.number, "--json").ok().json

    def report(self) -> Any:
        self.apply()
        return next(one for one in self.config("status", "--json").json["machines"] if one["machine"] == self.number)

    def check(self, *flags: str, **variables: str) -> Result:
        return run(BUILD / "chatd", "--config", self.chatd, "--check", *flags, env={**os.environ, **variables})

    def secrets(self) -> dict[Path, str]:
        return {path: path.read_text() for path in self.dir.glob("shared/*")}


def add(path: Path, *lines: str) -> None:
    path.write_text(path.read_text() + "".join(f"{line}\n" for line in lines))


class Settings(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.one, self.two = Machine(1), Machine(2)
        self.secret = Path("login").absolute()
        self.secret.write_text(SECRET)
        for name in self.one.parley("vault", "list", "--key", self.one.dir / "config.key").ok().json:
            self.discard(name)

    def discard(self, name: str) -> None:
        self.one.parley("vault", "discard", name, "--key", self.one.dir / "config.key").ok()

    def start(self, **variables: str) -> Process:
        return self.cluster.front(5, config=self.one.chatd, env={**os.environ, **variables})

    def test_a_change_reaches_a_machine_that_was_off(self) -> None:
        self.one.config("status").want("no agent yet", 10, "machine 1 has never applied")
        self.assertEqual(self.one.config("get", "origin", "--json").ok().json["values"], [])
        self.assertEqual(self.two.apply(), {"changed": False, "rejected": None})
        self.one.config("set", *MAIL, "mail-login=/dev/stdin", input=SECRET, build=TESTED).ok()
        self.assertTrue(self.one.apply()["changed"])
        self.one.config("status", build=TESTED).want("one is off", 10, "behind", "machine 2 catches up")
        self.assertTrue(self.two.apply()["changed"])
        self.one.config("status").ok()
        self.assertEqual([(path.stat().st_mode & 0o777, text) for path, text in self.two.secrets().items()],
                         [(0o640, SECRET)])
        self.two.config("get", build=TESTED).want("all", 0, "mail-login = (stored file)", "Chat #1")
        self.assertIn("origin, mail, mail-from, mail-login", parley("audit", "--action", "config.set"))

        self.one.config("unset", "mail-login").ok()
        self.assertEqual([self.two.apply()["changed"], self.two.apply()["changed"]], [True, False])
        self.assertEqual(self.two.secrets(), {})

    def test_the_key_is_replaced_even_after_an_interruption(self) -> None:
        key = self.one.dir / "config.key"
        self.one.config("set", *MAIL, f"mail-login={self.secret}").ok()
        settings = self.one.config("get").stdout
        self.one.apply()
        self.two.apply()
        shutil.rmtree(self.one.dir / "vault")
        (self.one.dir / "vault").touch()  # The command fails partway, when it saves its copy of the settings.
        (self.one.dir / "config.key.new").write_text("n" * 64)
        self.one.config("replace-key").want("an interruption", 1)
        (self.one.dir / "vault").unlink()
        for expected in "n" * 64, r"\A[0-9a-f]{64}\n\Z":
            self.one.config("replace-key", build=TESTED).want("a new key", 0, "copy it")
            self.assertRegex(key.read_text(), expected)
        self.assertEqual(key.stat().st_mode & 0o777, 0o600)
        for command in "get", "replace-key":
            self.two.config(command).want("the old key", 1, "does not open", "copy the key")
        self.assertFalse((self.two.dir / "config.key.new").exists())
        shutil.copy(key, self.two.dir)
        self.assertEqual(self.two.config("get").ok().stdout, settings)
        self.assertEqual([machine.report()["state"] for machine in (self.one, self.two)], ["current"] * 2)
        self.assertEqual(list(self.two.secrets().values()), [SECRET])

    def test_an_idle_run_writes_nothing(self) -> None:
        def versions() -> object:
            self.one.apply()
            return (self.one.parley("vault", "list", "--key", self.one.dir / "config.key").json,
                    [path.stat().st_ctime_ns for path in (self.one.dir, *self.one.dir.rglob("*"))])

        self.one.config("set", "LIMIT_WORK", "=", 5).ok()
        self.assertEqual(versions(), versions())

    def test_a_bad_value_is_refused_even_if_a_local_one_hides_it(self) -> None:
        add(self.one.chatd, "limit-members = 5")
        for words, cause in [(["limit-members", "5k"], "expected a number"), (MAIL[:1], "requires mail-from"),
                             (["listen", "a:1"], "chatd.ini"), (["orign", "x"], "did you mean origin"),
                             (["oidc-secret", SECRET], "not the secret itself"), (["issuer", ""], "is empty"),
                             (["issuer", "a\nweb = /etc"], "one line"), (["issuer", "\udcff"], "UTF-8"),
                             (["issuer", "a", "b"], "takes one value"), (["issuer"], "needs a value"),
                             (["ldap-ca", "login"], "no PEM"), (["cold-bucket", "nonsense"], "cold-bucket")]:
            self.one.config("set", *words).want(str(words), 2, cause)
        self.assertEqual(self.one.config("get", "--json").json, {"version": 0, "settings": {}})

    def test_a_machine_that_rejects_a_change_keeps_its_settings(self) -> None:
        self.one.config("set", "limit-bots", 5).ok()
        self.two.apply()
        before, local = self.two.shared.read_text(), self.two.chatd.read_text()
        add(self.two.chatd, f"index = {at(1001)}")
        self.one.config("set", "opensearch", "http://127.0.0.1:1").ok()
        self.assertIn("remove index", self.two.report()["rejected"])
        self.assertEqual(self.two.shared.read_text(), before)
        self.two.chatd.write_text(local)
        self.assertEqual(self.two.report()["state"], "current")
        self.one.config("unset", "opensearch").want("the index has text", 2, "--force")
        self.one.config("unset", "opensearch", "--force").ok()

    def test_a_local_list_replaces_the_stored_one(self) -> None:
        def accepted() -> list[bool]:
            tokens = [User("alice").token, self.cluster.user("alice").token]
            return [request(f"http://{at(1005)}/v1/inbox", b"{}", {"Authorization": f"Bearer {token}"})[0] == 200
                    for token in tokens]

        self.one.config("set", "key", f"HS256::{DATA}/secret").ok()
        self.one.apply()
        front = self.start()
        self.assertEqual(accepted(), [True, False])
        add(self.one.chatd, f"key = HS256::{self.cluster.secret}")
        os.kill(front.pid, signal.SIGHUP)
        until(lambda: accepted() == [False, True])
        self.assertEqual(self.one.report()["overrides"], ["key"])

    def test_a_local_server_never_gets_the_stored_credentials(self) -> None:
        self.one.config("set", "oidc=https://id.example", "oidc-client=a", "oidc-secret=login").ok()
        self.one.apply()
        self.one.check().ok()
        self.one.check("--oidc=https://other.example").want("a flag", 2, "set together")
        self.one.check(CHATD_OIDC="https://other.example").want("a variable", 2, "set together")
        add(self.one.chatd, "OIDC = https://other.example")
        self.one.check().want("the file", 2, "set together")

    def test_a_restart_is_pending_until_it_happens(self) -> None:
        front = self.start()
        self.one.config("set", "idle-timeout=90", "limit-bots=5").want("a note", 0, "restart chatd")
        self.one.config("apply", "--machine", 1, build=TESTED).ok()
        self.one.chatd.write_text(self.one.chatd.read_text().replace(f"nodes = {at(1)}", f"nodes = {at(1, 2)}"))
        self.assertEqual(self.one.report()["restarts"], {"chatd": ["idle-timeout"]})
        front.kill()
        self.start()
        self.assertEqual(self.one.report()["state"], "current")

    def test_the_check_uses_the_environment_of_the_running_daemon(self) -> None:
        self.one.config("set", "s3", BUCKET).want("no login", 2, "s3-login")
        self.start(AWS_ACCESS_KEY_ID="id", AWS_SECRET_ACCESS_KEY="secret")
        self.one.config("set", "s3", BUCKET).ok()

    def test_a_new_key_for_the_same_bucket_keeps_its_path(self) -> None:
        self.one.config("set", f"cold-bucket={BUCKET}", "cold-bucket-login=login").ok()
        self.one.apply()
        [path] = self.one.secrets()
        self.one.config("set", "cold-bucket-login", "/dev/stdin", input="new:key").ok()
        self.one.apply()
        self.assertEqual(self.one.secrets(), {path: "new:key"})

    def test_import_moves_settings_and_can_be_repeated(self) -> None:
        local = self.one.chatd.read_text()
        add(self.one.chatd, "# Ours", "ORIGIN = https://a.example", "  https://b.example", "reach = 10.0.0.0/8",
            f"turn = {self.secret} turn:a:1,", "  turn:b:1", "log-level = debug", "memory = 1G")
        original = self.one.chatd.read_text().replace("\n", "\r\n")
        self.one.chatd.chmod(0o600)
        for _ in range(2):  # The second time, it looks as if the last step was interrupted.
            self.one.chatd.write_text(original, "utf-8-sig")
            self.assertEqual(self.one.config("import", "--json", build=TESTED).ok().json["version"], 1)
            self.assertEqual(self.one.chatd.read_text(), local + "# Ours\nmemory = 1G\n")
        self.assertEqual(self.one.chatd.stat().st_mode & 0o777, 0o600)
        self.assertEqual(self.two.config("get", "--json").json["settings"], {
            "origin": ["https://a.example", "https://b.example"], "allow-network": ["10.0.0.0/8"],
            "turn": ["(stored file) turn:a:1, turn:b:1"], "chatd.log-level": ["debug"]})
        self.one.config("import").want("again", 0, "no settings to move")
        self.assertTrue(self.one.apply()["changed"])
        self.secret.write_text("rotated")
        self.assertEqual(self.one.report()["stale"], ["turn"])
        self.one.config("set", "turn", "login turn:a:1").ok()
        self.assertEqual(self.one.report()["stale"], [])

    def test_the_old_names_of_settings_are_still_read(self) -> None:
        add(self.one.chatd, "frame = https://a.example", "alt = wss://b.example/ws", "mail-after = 60",
            "reach = 10.0.0.0/8", "limit-work = 100")
        self.one.config("import").ok()
        self.assertEqual(self.two.config("get", "--json").json["settings"], {
            "embed-origin": ["https://a.example"], "other-frontend": ["wss://b.example/ws"], "digest-after": ["60"],
            "allow-network": ["10.0.0.0/8"], "limit-cpu": ["100"]})

    def test_import_keeps_what_differs_or_would_expire(self) -> None:
        self.one.config("set", *MAIL).ok()
        Path("temporary").write_text("id:secret\ntoken\n")
        add(self.two.chatd, "mail = smtp://127.0.0.1:2", f"mail-login = {self.secret}", MAIL[2], f"s3 = {BUCKET}",
            f"s3-login = {Path('temporary').absolute()}")
        done = self.two.config("import", "--json").ok().json
        self.assertEqual((done["moved"], sorted(done["kept"])), (["origin", "s3"], ["mail", "mail-login", "s3-login"]))
        self.assertEqual(self.two.secrets(), {})
        self.two.check().ok()

    def test_import_can_leave_the_stored_settings_alone(self) -> None:
        self.one.config("set", "limit-bots", 7).ok()
        add(self.two.chatd, "limit-bots = 7", "allow-network = 10.0.0.0/8")
        done = self.two.config("import", "--store-nothing", "--json").ok().json
        self.assertEqual((done["version"], done["moved"]), (1, ["limit-bots"]))
        self.assertIn("allow-network", self.two.chatd.read_text())

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_root_imports_only_what_the_daemons_can_read(self) -> None:
        for folder in WORK, self.cluster.dir:
            folder.chmod(0o755)
        for name in "parley", "logd", "chatd":
            shutil.copy(BUILD / name, name)
        add(self.one.chatd, f"key = HS256::{self.secret}")
        os.chown(self.one.chatd, NOBODY, NOBODY)
        self.secret.chmod(0o640)
        self.one.config("import", build=Path.cwd()).want("root's file", 0, "key stays local", "Permission denied")
        os.chown(self.secret, NOBODY, NOBODY)
        self.one.config("import", build=Path.cwd()).want("its own file", 0, "moved to the cluster: key")
        self.assertEqual([(path.stat().st_uid, path.stat().st_gid) for path in (self.one.chatd, *self.one.secrets())],
                         [(NOBODY, NOBODY), (0, NOBODY)])

    def test_concurrent_changes_are_all_kept(self) -> None:
        changes = [(self.one, "limit-bots"), (self.two, "limit-adds"), (self.one, "limit-user")]
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda change: change[0].config("set", change[1], 7).ok(), changes))
        self.assertEqual(len(self.one.config("get", "--json").json["settings"]), 3)

    def test_settings_survive_a_cluster_that_lost_them(self) -> None:
        self.one.config("set", *MAIL, "mail-login=login").ok()
        settings = self.one.config("get").stdout
        self.discard("settings")
        self.assertEqual(self.one.report()["version"], 1)
        self.discard("settings")
        shutil.rmtree(self.one.dir / "vault")
        self.assertIn("config import", self.one.apply()["rejected"])
        self.one.config("import").ok()
        self.assertEqual(self.two.config("get").stdout, settings)

    def test_a_password_in_a_url_is_not_shown(self) -> None:
        self.one.config("set", "outbound-proxy", f"http://{SECRET}@127.0.0.1:1").ok()
        self.one.config("get").want("both daemons", 0, "logd.outbound-proxy = http://***@127", "chatd.outbound")

    def test_commands_find_the_origin_the_key_and_the_authority(self) -> None:
        self.one.parley("invite").want("no origin yet", 2, "--url")
        self.one.parley("token", "alice").want("no key yet", 1, "`key` setting", "parley bot add")
        self.one.config("set", "origin=https://a.example/,https://b.example", f"key=HS256:app:{DATA}/secret").ok()
        self.one.apply()
        self.one.parley("invite", build=TESTED).want("a link", 0, "https://a.example/#join=")
        self.one.parley("invite", "--nodes", at(8)).want("another cluster", 2, "--url")
        User("alice", self.one.parley("token", "alice", build=TESTED).ok().stdout.strip()).do("inbox")
        (self.one.dir / "ca").mkdir()
        cli("ca", "init", "--dir", self.one.dir / "ca").ok()
        self.one.parley("cert", "new", "vera", "--role", "viewer", "--days", 5).ok()
        shutil.move("vera.pem", self.one.dir)
        self.one.parley("cert", "renew").want("no flags", 0, "renewed")

    def test_commands_find_the_scheduled_backups(self) -> None:
        self.one.parley("backup").want("no schedule", 2, "pass FOLDER")
        add(self.one.chatd, *MAIL[::2], "mail-from = chat@example.org", "limit-bots = 5", "memory = 1G")
        (self.one.dir / "backup.env").write_text(
            f"PARLEY_BACKUP_DIR={Path.cwd()}/saved/\r\nPARLEY_BACKUP_SETTINGS={self.one.dir}\n"
            f'PARLEY_BACKUP_OPTIONS="--key \\\n  {self.secret}"\n')
        for words in ["init"], [], ["list"], ["verify", "saved"], ["revocations"], ["restore-objects"]:
            self.one.parley("backup", *words, build=TESTED).ok()
        self.assertFalse(Path("saved/revocations").exists(), "a restore looks in the month's subfolder")
        for words in ["backup"], ["backup", "revocations"], ["config", "get"]:
            self.one.parley(*words, "--nodes", at(1).replace("127.0.0.1", "localhost")).want(
                "it may be a test cluster", 2, "does not list")
        self.two.parley("backup", "verify", "saved").want("it is encrypted", 1, "--key")

        add(self.two.chatd, "limit-bots = 6")
        extract = "backup", "settings", "saved", self.two.dir
        self.one.parley(*extract, build=TESTED).want("a fresh machine", 0, "chatd.ini: mail, origin, mail-from;")
        self.assertNotIn("restored", self.one.parley(*extract).ok().out)
        self.two.check().ok()

        folder = self.one.parley("backup", "saved/plain", "--json").ok().json["folder"]
        cli("backup", "verify", folder).want("a named folder is encrypted only with --key", 0)

    def test_a_utf_16_file_in_an_old_backup_is_still_merged(self) -> None:
        self.one.chatd.write_text("[chatd]\r\nlimit-bots = 5\r\n", "utf-16")
        self.one.parley("backup", "saved", "--key", self.secret).want("its buckets are unknown", 1, "was saved")
        self.one.parley("backup", "settings", "saved", self.two.dir, "--key", self.secret, build=TESTED).ok()
        self.assertIn("\nlimit-bots = 5\n", self.two.chatd.read_text())

    def test_commands_find_scheduled_backups_in_a_bucket(self) -> None:
        store = StrictS3(self.addCleanup, secret=SECRET.partition(":")[2])
        server, bucket = store.url, "backups"
        (self.one.dir / "backup.env").write_text(
            f"PARLEY_BACKUP_DIR=s3://{bucket}/saved\n"
            f"PARLEY_BACKUP_OPTIONS=--key=login --s3-endpoint {server} --s3-login login\n")
        self.one.parley("backup", "init").ok()
        self.one.parley("backup").ok()
        self.one.parley("backup", "verify", f"s3://{bucket}/saved").ok()
        self.one.parley("backup", "verify", f"s3://{bucket}/saved2").want("another folder", 2, "--s3-endpoint")

    def test_another_key_changes_nothing(self) -> None:
        self.one.config("set", "limit-bots", 5).ok()
        (self.two.dir / "config.key").write_text("x" * 64)
        self.two.config("set", "limit-bots", 6).want("a foreign key", 1, "config.key")

    def test_an_operators_own_shared_ini_is_left_alone(self) -> None:
        self.one.shared.write_text("[chatd]\nlimit-bots = nonsense\n")
        self.one.check().ok()
        self.one.config("set", "limit-bots", 5).want("it is in the way", 2, "rename it")


class Table(unittest.TestCase):
    def test_it_agrees_with_the_daemons_help(self) -> None:
        local = ("config node dir client peer listen-client listen-peer zone ops cluster-cert cluster-ca cluster-tls "
                 "data-key memory trust-clock upgrade-data listen tls-cert tls-key http acme web nodes index "
                 "workers").split()
        source = (TOP / "raft/program/shared_settings.c").read_text()
        for daemon in "logd", "chatd":
            rows = re.findall(rf'{{"([\w-]+)",\s+\.flags =\s+SHARED_{daemon.upper()}(.*?)}}', source, re.S)
            usage = subprocess.check_output([BUILD / daemon, "--help"], text=True)
            self.assertEqual(
                {name: ("LIST" in row, "PATH" in row or "SECRET" in row) for name, row in rows},
                {name: (value.endswith(" ..."), "FILE" in value)
                 for name, value in re.findall(r"^  --(\S+) (\S.*?)  ", usage, re.M) if name not in local})


main(on_dev=True)
