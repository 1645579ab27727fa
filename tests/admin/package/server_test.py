"""The decisions by which parley-server could destroy data, with the real `parley` and folders of the test's own.
systemd_test.py runs the whole script."""
import argparse
import importlib
import os
import shutil
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from kit import BUILD, WORK, StrictS3, helper, main

sys.path.append(str(Path(__file__).resolve().parents[3] / "admin/package/server"))
os.environ["PATH"] = f"{BUILD}:{os.environ['PATH']}"


class Package:
    """A fresh copy of parley_server as one namespace, with its paths under `root`."""

    def __init__(self, root):
        for name in [name for name in sys.modules if name.startswith("parley_server")]:
            del sys.modules[name]
        paths = vars(importlib.import_module("parley_server.paths"))
        paths.update({name: root / path.relative_to("/") for name, path in paths.items() if isinstance(path, Path)})
        importlib.import_module("parley_server.main")

    def scopes(self, name):
        found = [vars(module) for key, module in sys.modules.items()
                 if key.startswith("parley_server.") and name in vars(module)]
        assert found, name
        return found

    def __getattr__(self, name):
        return self.scopes(name)[0][name]

    def __setattr__(self, name, value):
        for scope in self.scopes(name):
            scope[name] = value


class Server(unittest.TestCase):
    def setUp(self):
        self.work = Path(tempfile.mkdtemp(dir=WORK))
        self.server = server = Package(self.work)
        server.ETC.mkdir(parents=True)
        server.STATE.mkdir(parents=True)
        server.systemctl = mock.Mock()
        server.BACKUP_KEY.write_text("a" * 64)
        (server.ETC / "logd.ini").write_text(f"[logd]\nclient = {server.LOCAL_NODE}\n")

    def test_prune_deletes_only_this_servers_backups(self):
        server, backups = self.server, self.work / "backups"
        backups.mkdir()
        (self.work / "other.key").write_text("b" * 64)
        helper("backup", backups / "2001-01", "--key", self.work / "other.key")
        helper("backup", backups / "2001-03", "--key", server.BACKUP_KEY)
        for month in "2001-03.kept", "2001-04", "2001-05", "2001-07":
            shutil.copytree(backups / "2001-03", backups / month)
        for month in "2001-02", "2001-04", "2001-06":
            (backups / month).mkdir(exist_ok=True)
            (backups / month / "photo.jpg").touch()
        server.BACKUP_SETTINGS.write_text(f"PARLEY_BACKUP_DIR={backups}\nPARLEY_BACKUP_MONTHS=2\n"
                                          f"PARLEY_BACKUP_OPTIONS=--key {server.BACKUP_KEY}\n")
        server.prune(None)
        self.assertEqual({file.parent.name for file in backups.glob("*/*.backup")},
                         {"2001-01", "2001-03.kept", "2001-05", "2001-07"})
        self.assertEqual(len(list(backups.glob("*/photo.jpg"))), 3)
        self.assertEqual(os.listdir(backups / "2001-04"), ["photo.jpg"])
        self.assertFalse((backups / "2001-03").exists())

    def test_a_failed_restore_does_not_clear_the_way_for_an_empty_cluster(self):
        server = self.server
        server.show = mock.Mock(side_effect=server.Failure("no backup found"))
        server.CLUSTER_ID.write_text("0123456789abcdef\n")
        self.assertRaisesRegex(server.Failure, "no backup found", server.start_node, ["/mistyped"])
        self.assertRaisesRegex(server.Failure, "has no data", server.start_node, [])
        # A restore that got as far as creating the cluster is resumed.
        server.DATA.mkdir(parents=True)
        (server.DATA / "identity").touch()
        self.assertRaisesRegex(server.Failure, "no backup found", server.start_node, ["/mistyped"])

    def test_a_restore_asks_for_objects_only_if_the_settings_name_a_bucket(self):
        server = self.server
        server.run, server.show = mock.Mock(), mock.Mock()
        for line, wanted in ("# s3 = https://localhost/files", False), ("s3 = https://localhost/files", True):
            (server.ETC / "chatd.ini").write_text(line + "\n")
            server.start_node(["/backup"])
            self.assertEqual("--objects" in server.show.call_args.args, wanted)

    def test_files_that_backups_leave_out_are_named(self):
        server, work = self.server, self.work
        (work / "mail login").touch()
        (server.ETC / "chatd.ini").write_text(f"LDAP_CA = {work}/ca.pem\r\nmail-login = {work}/mail login\n"
                                              f"#oidc-secret = /old\nacme = /webroot\ntls-cert = {server.ETC}/a\n"
                                              "key = HS256::/k1 RS256:b:/k2\nturn = /k3 turn:localhost:1\n")
        with mock.patch("builtins.print") as printed:
            server.warn_of_files_without_backup()
        missing, outside, *keys = (call.args[0] for call in printed.call_args_list)
        self.assertRegex(missing, "ca.pem, .*is missing")
        self.assertRegex(outside, "mail login, .*Move it")
        self.assertEqual([text.split(" names ")[1].split(",")[0] for text in keys], ["/k1", "/k2", "/k3"])

    def test_one_node_of_three_is_not_restored_as_a_second_cluster(self):
        server = self.server
        server.run = server.show = mock.Mock(side_effect=AssertionError)
        server.CLUSTER_ID.write_text("0123456789abcdef\n")
        (server.ETC / "logd.ini").write_text("[logd]\nclient = 192.0.2.1:7001\n")
        for restore in [], ["/backup"]:
            self.assertRaisesRegex(server.Failure, "parley cluster replace 1", server.start_node, restore)

    def test_a_burnt_node_of_three_gets_its_settings_back_from_a_bucket(self):
        server, store, login = self.server, StrictS3(self.addCleanup), self.work / "login"
        login.write_text("parley:a-secret-word\n")
        options = argparse.Namespace(backup_dir="s3://safe/chat", restore="s3://safe/chat", s3_endpoint=store.url,
                                     s3_region=None, s3_login=str(login))
        self.enterContext(mock.patch("shutil.chown"))
        server.configure_backups(argparse.Namespace(**vars(options)))
        server.change(server.BACKUP_SETTINGS, {"PARLEY_BACKUP_OBJECTS": [str(server.ETC)]})
        for name, text in {"server.ini": "host = chat.example.org", "logd.ini": "client = 192.0.2.1:7001",
                           "chatd.ini": "nodes = 192.0.2.1:7001\nmail = smtp://mail", "parley.ini": "",
                           "cluster-id": "0123456789abcdef", "data.key": "a secret"}.items():
            (server.ETC / name).write_text(text + "\n")
        helper("backup", server.backup_setting("DIR"), "--monthly", *server.backup_setting("OPTIONS").split(),
               "--settings", server.backup_setting("SETTINGS"))
        before = set(os.listdir(server.ETC))
        for name in before - {"backup.key"}:
            (server.ETC / name).unlink()
        server.restore_settings(server.restore_source(options))
        self.assertEqual(set(os.listdir(server.ETC)), before - {"cluster-id"})
        self.assertFalse(server.has_grown())
        self.assertTrue(server.manages_https(), "a load balancer did that for the three")
        self.assertIn(f"nodes = {server.LOCAL_NODE}\nmail = smtp://mail\n", (server.ETC / "chatd.ini").read_text())
        self.assertEqual(server.backup_setting("DIR"), server.DEFAULT_BACKUPS, "the old server may still be up")
        self.assertEqual(server.backup_setting("OBJECTS"), "", "they could fill the local disk")
        options.backup_dir = str(self.work / "local")
        server.configure_backups(options)
        helper("backup", server.backup_setting("DIR"), *server.backup_setting("OPTIONS").split())

    def test_a_rate_limit_is_named_although_certbot_crashes(self):
        server = self.server
        server.CERTBOT_LOG.parent.mkdir(parents=True)
        server.CERTBOT_LOG.write_text("acme.messages.Error: urn:ietf:params:acme:error:rateLimited :: retry after 9\n")
        server.attempt = mock.Mock(return_value=mock.Mock(returncode=1, stdout="",
                                                          stderr="AttributeError: can't set attribute\n"))
        self.assertRaisesRegex(server.Failure, "(?s)rate limit is reached.*retry after 9",
                               server.renew_web_certificate, "chat.example.org", "https://localhost", "")

    def test_a_replaced_authority_issues_no_certificate(self):
        server = self.server
        for folder in server.AUTHORITY, self.work / "new":
            folder.mkdir()
            server.run("parley", "ca", "init", "--dir", folder)
        shutil.copy(server.AUTHORITY / "ca.pem", server.ETC)
        self.assertIn("PRIVATE KEY", server.issue("operator", ["--role", "operator"]))
        shutil.copy(self.work / "new/ca.pem", server.ETC)
        self.assertRaisesRegex(server.Failure, "does not trust", server.issue, "operator", ["--role", "operator"])

    def test_tokens_as_people_paste_and_save_them(self):
        server, file = self.server, self.work / "token"
        token = server.Token("0" * 16, "192.0.2.1:7001", "authority", "viewer", os.urandom(32).hex(), 1)
        text = token.encode()
        for pasted in f"The token:\r\n '{text[:60]}\r\n {text[60:]}'\r\nThanks", f"\u201c{text}\u201d\u00a0":
            self.assertEqual(server.read_token(pasted), token)
            for encoding in "utf-8-sig", "utf-16":
                file.write_text(pasted, encoding)
                self.assertEqual(server.read_token(str(file)), token)
        for i in range(len(text) - 6):
            self.assertIsNone(server.decode_token(text[:i]))
            self.assertIsNone(server.decode_token(text[:i] + text[i + 1:]))

    def test_a_joining_machine_takes_no_running_or_reserved_number(self):
        server, members = self.server, {"4": {"joining": "add", "client": "d:7001"}}
        whole = server.Status("", 13, {1: "a:7001", 2: "b:7001", 3: "c:7001"}, {1, 2, 3})
        server.probe_port = lambda *_: ""
        damaged = whole._replace(up={1, 3})
        for status, host, replace, number in ((whole, "e", None, 5), (whole, "d", None, 4), (whole, "e", 4, 4),
                                              (damaged, "b", None, 2), (damaged, "e", 2, 2)):
            self.assertEqual(server.choose_number(members, status, f"{host}:7001", replace), number)
        for host, replace in ("a", None), ("e", None), ("e", 1), ("e", 0), ("e", 9), ("d", 2):
            self.assertRaises(server.Failure, server.choose_number, members, damaged, f"{host}:7001", replace)

    def test_a_bucket_changes_its_writer_only_if_that_is_down_or_an_operator_asks(self):
        server = self.server
        server.HANDOVER_SECONDS = 0
        for up, forced, writer in ({1, 2}, False, 2), ({1, 3}, False, 1), ({3}, False, 2), ({1, 2}, True, 1):
            duty = {"writer": 2}
            cluster = mock.Mock(get=lambda _: duty, update=lambda _, edit: edit(duty) or duty,
                                status=lambda: server.Status("", 13, {1: "", 2: "", 3: ""}, up))
            self.assertEqual((server.claim_backups(cluster, forced=forced), duty["writer"]), (writer, writer))

    def test_shared_files_replace_neither_local_edits_nor_the_only_copy_of_a_key(self):
        server, files = self.server, {"backup.key": "a" * 64, "backup.login": "", "backup.env": "TZ=1\n"}
        self.assertEqual(server.install_files({"files": files}), [])
        server.BACKUP_SETTINGS.write_text("A=2\n")
        files |= {"backup.key": bytes(range(256)).decode("latin-1"), "backup.env": "A=3\n"}
        self.assertEqual(server.install_files({"files": files}), [server.BACKUP_SETTINGS])
        self.assertEqual(server.BACKUP_SETTINGS.read_text(), "A=2\n")
        self.assertEqual({path.read_bytes() for path in server.ETC.glob("backup.key*")}, {b"a" * 64, bytes(range(256))})

    def test_a_shared_file_cannot_make_the_backups_load_code(self):
        for text in "LD_PRELOAD=/a.so", "TZ=UTC\r PATH =/tmp":
            files = {"backup.key": "", "backup.login": "", "backup.env": text}
            self.assertRaisesRegex(self.server.Failure, "may not set", self.server.install_files, {"files": files})
        self.assertFalse(self.server.BACKUP_SETTINGS.exists())

    def test_an_operators_certificate_is_not_overwritten(self):
        server = self.server
        server.install_files = mock.Mock()
        self.enterContext(mock.patch("shutil.chown"))
        (server.ETC / "chatd.ini").touch()
        for own, stored, result in ("", "a", "a"), ("a", "b", "b"), ("mine", "b", "mine"), ("mine", "c", "mine"):
            server.WEB_CERTIFICATE.write_text(own)
            server.install_options(None, {**dict.fromkeys(server.SHARED_OPTIONS, ""), "certificate": stored})
            self.assertEqual(server.WEB_CERTIFICATE.read_text(), result)

    def test_tokens_expire_by_the_clusters_clock(self):
        machines = {"tokens": {"expired": {"expires": 900}, "valid": {"expires": 1100}, "ahead": {"expires": 10**6}}}
        cluster = mock.MagicMock(update=lambda _, edit: edit(machines) or machines)
        self.server.expire_tokens(cluster, self.server.Status("", 13, {}, set(), 1000))
        self.assertEqual(list(machines["tokens"]), ["valid"])

    def test_a_missing_network_mount_gets_no_backups(self):
        server = self.server
        server.is_clustered, server.shares_destination = lambda: True, lambda: False
        server.BACKUP_SETTINGS.write_text("PARLEY_BACKUP_DIR=/nas\n")
        server.check_backup_duty(None)
        server.save({"backup-mount": "/nas"})
        self.assertRaisesRegex(SystemExit, "255", server.check_backup_duty, None)

    def test_a_rebuild_starts_no_repository_beneath_a_missing_mount(self):
        server = self.server
        server.BACKUP_SETTINGS.write_text(f"PARLEY_BACKUP_DIR={self.work}\n")
        server.save({"backup-mount": str(self.work), "rebuilding": "yes"})
        server.run = mock.Mock()
        for file_system in "ext4", "nfs4":
            server.attempt = mock.Mock(return_value=mock.Mock(returncode=0, stdout=file_system, stderr=""))
            server.start_backups(as_repository=True)
            self.assertEqual("init" in server.attempt.call_args.args, file_system == "nfs4")

    def test_a_refused_recovery_puts_the_data_back(self):
        server, real = self.server, self.server.attempt
        server.attempt = lambda *words: real("true") if words[0] == "systemctl" else real(*words)
        server.check_cluster_is_lost = server.renew_internal_certificates = mock.Mock()
        server.show = mock.Mock(side_effect=server.Failure("no copy of partition 3"))
        self.enterContext(mock.patch("shutil.chown"))
        server.DATA.mkdir()
        files = [server.DATA / "identity", server.ETC / "parley.ini", server.ETC / "chatd.ini", server.BACKUP_SETTINGS]
        for file in files:
            file.write_text("nodes = a:1,b:1\n")
        self.assertRaisesRegex(server.Failure, "no copy", server.recover)
        self.assertEqual({file.read_text() for file in files}, {"nodes = a:1,b:1\n"})
        self.assertEqual(server.SETTINGS.read_text(), server.SETTINGS_HEADER)

    def test_host_names_as_people_type_them(self):
        for typed, name in (("HTTPS://Chat.Example.org./ ", "chat.example.org"), ("xn--bcher-kva.example",) * 2,
                            ("B\u00fccher.example", "xn--bcher-kva.example"),
                            ("bu\u0308cher.example", "xn--bcher-kva.example")):
            self.assertEqual(self.server.host_name(typed), name)
        for typed in "stra\u00dfe.example", "chat", "chat..example", "chat.example.org:8443", "[::1]", "":
            self.assertRaises(argparse.ArgumentTypeError, self.server.host_name, typed)

    def test_arguments_that_would_lose_backups_or_stop_the_node(self):
        self.assertEqual(self.server.backup_folder("/var/chat backups"), "/var/chat backups")
        for folder in "backups", f"{self.server.STATE}/backups", "//var/cache/parley", "/var/../tmp/backups":
            self.assertRaises(argparse.ArgumentTypeError, self.server.backup_folder, folder)
        self.assertEqual(self.server.machine_address("[2001:DB8::1]"), "2001:db8::1")
        for address in "0.0.0.0", "::", "127.0.0.1", "node1.example.org":
            self.assertRaises(argparse.ArgumentTypeError, self.server.machine_address, address)


if __name__ == "__main__":
    main(on_dev=True)
