"""The packages refuse an upgrade that would leave a daemon unable to start. dpkg runs the real script."""
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from kit import TOP, main


class Preinst(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in "etc/parley", "var/my data", "var/lib/dpkg", "package/DEBIAN", "package/usr":
            (self.root / folder).mkdir(parents=True)
        package = self.root / "package"
        (package / "usr/logd").touch()
        (package / "DEBIAN/control").write_text(
            "Package: parley-logd\nVersion: 0.5\nArchitecture: all\nMaintainer: test\nDescription: test\n")
        (package / "DEBIAN/preinst").write_bytes((TOP / "admin/package/preinst").read_bytes())
        for path in package / "DEBIAN", package / "DEBIAN/preinst":
            path.chmod(0o755)
        subprocess.run(["dpkg-deb", "--build", package], check=True, stdout=subprocess.DEVNULL)

    def install(self):
        """Return dpkg's error message, or "" if the package was unpacked."""
        (self.root / "usr/logd").unlink(missing_ok=True)
        done = subprocess.run(
            ["dpkg", f"--root={self.root}", "--log=/dev/null", "--force-not-root,script-chrootless,bad-path",
             "--install", self.root / "package.deb"], text=True, capture_output=True)
        self.assertEqual((self.root / "usr/logd").exists(), done.returncode == 0, done.stderr)
        return done.stderr if done.returncode else ""

    def node(self, level, settings="[logd]\ndir = /var/my data\n", name="logd.ini"):
        (self.root / "var/my data/identity").write_text(f"parley-identity {level}\n{{}}\n")
        (self.root / "etc/parley" / name).write_bytes(settings.encode())

    def test_a_new_machine_is_accepted(self):
        self.assertEqual(self.install(), "")
        (self.root / "etc/parley/logd.ini").write_text("[logd]\ndir = /var/new\n")
        self.assertEqual(self.install(), "")

    def test_the_floor_is_that_of_logd(self):
        floor = int(re.search(r"LEVEL_FLOOR = (\d+)", (TOP / "log/base/level.h").read_text())[1])
        self.node(floor)
        self.assertEqual(self.install(), "")
        self.node(floor - 1)
        self.assertIn(f"/var/my data is at cluster level {floor - 1}", self.install())

    def test_settings_are_read_as_people_save_them(self):
        settings = '\ufeff[logd]\r\n# dir = /old\r\n\tdir="/var/my data"  ; big disk\r\n#upgrade-data = yes\r\n'
        self.node(10, settings, "logd-2.ini")
        self.assertIn("upgrade-data = yes", self.install())
        self.node(10, settings + "upgrade-data = Yes # once\r\n", "logd-2.ini")
        self.assertEqual(self.install(), "")

    def test_backup_timers_that_the_service_could_not_replace_are_named(self):
        units, etc = self.root / "etc/systemd/system", self.root / "etc/parley"
        (units / "timers.target.wants").mkdir(parents=True)
        (units / "timers.target.wants/parley-backup.timer").symlink_to("/usr/lib/systemd/system/parley-backup.timer")
        self.assertIn("parley.ini", self.install())
        (etc / "parley.ini").write_text("[parley]\nnodes = 127.0.0.1:7001\n")
        (etc / "backup.env").write_text("PARLEY_BACKUP_OPTIONS=--nodes 127.0.0.1:7002\n")
        self.assertIn("remove them from backup.env", self.install())
        (etc / "backup.env").write_text("# PARLEY_BACKUP_OPTIONS=--nodes 127.0.0.1:7002\n")
        self.assertEqual(self.install(), "")
        (units / "parley-backup.service.d").mkdir()
        self.assertIn("parley-backup-continuous.service.d", self.install())

    def test_a_schedule_that_would_stop_or_lose_files_is_named(self):
        (job := self.root / "etc/cron.d/backups").parent.mkdir()
        job.write_text("0 * * * * root /usr/bin/parley backup /backup --monthly --every 3600\n")
        self.assertIn("cron.d/backups runs", self.install())
        job.write_text("# parley backup /backup --monthly\n0 * * * * root parley backup /backup --key /key\n"
                       "@reboot root parley backup continuous --every 2\n")
        self.assertEqual(self.install(), "")
        for folder, message in ("/var/secrets", "is /var/secrets"), ("/etc/parley/", "^$"):
            (self.root / "etc/parley/backup.env").write_text(f"PARLEY_BACKUP_SETTINGS={folder}\n")
            self.assertRegex(self.install(), message)

    def test_backups_of_an_encrypted_cluster_need_a_key_first(self):
        etc = self.root / "etc/parley"
        (etc / "logd.ini").write_text("[logd]\ndata-key = /etc/parley/data.key\n")
        self.assertEqual(self.install(), "")
        (etc / "backup.env").write_text("PARLEY_BACKUP_DIR=/backup\n")
        self.assertIn("backups have no key", self.install())
        (etc / "backup.env").write_text("PARLEY_BACKUP_DIR=/backup\nPARLEY_BACKUP_OPTIONS=--key /backup.key\n")
        self.assertEqual(self.install(), "")

    def test_daemons_that_would_stop_serving_without_tls_are_named(self):
        self.assertEqual(self.install(), "")  # Only an upgrade is checked.
        for name, listen, fix in [("logd.ini", "peer", "cluster-tls = off"),
                                  ("chatd.ini", "listen", "plain-http = any")]:
            with self.subTest(name=name):
                file = self.root / "etc/parley" / name
                file.write_text(f"{listen} = 0.0.0.0:7000\n")
                self.assertIn(fix, self.install())
                for text in f"{listen} = 0.0.0.0:7000\n{fix}\n", f"{listen} = [::1]:7000\n":
                    file.write_text(text)
                    self.assertEqual(self.install(), "")
        file.write_text("listen = 0.0.0.0:7000\n")
        (file.parent / "shared.ini").write_text("proxy = 192.0.2.1\n")  # As `parley config set` saves it.
        self.assertEqual(self.install(), "")

    def test_files_that_the_daemons_cannot_read_are_named(self):
        for name, encoding, refused in [("chatd.ini", "utf-8-sig", False), ("chatd.ini", "latin-1", True),
                                        ("chatd.ini", "utf-16", True), ("ca.pem", "utf-16-le", True),
                                        ("backup.env", "latin-1", False)]:
            with self.subTest(name=name, encoding=encoding):
                file = self.root / "etc/parley" / name
                file.write_text("# café\n", encoding)
                self.assertEqual(f"{name} is not UTF-8" in self.install(), refused)
                file.unlink()


main()
