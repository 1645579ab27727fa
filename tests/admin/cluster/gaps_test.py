"""`parley status` says plain `healthy` only for what has been tried."""
import os
from pathlib import Path

from kit import BUILD, OneNodeCase, StrictS3, at, cli, main, until, watch, write_settings


def gaps():
    return {gap["name"]: gap["advice"] for gap in cli("status", "--json").json["gaps"]}


class Gaps(OneNodeCase):
    def restart_front(self, *options, **how):
        self.cluster.fronts[1].stop()
        self.cluster.front(1, *options, nodes=at(1), **how)

    def test_a_trial_server_names_all_that_it_lacks(self):
        self.assertEqual(self.parley("status").ok().stdout.splitlines()[-1],
                         "healthy, but not backed up, not redundant, alerts untested, site untested")
        self.restart_front("--health-messages", "off")
        until(lambda: "alerts" not in gaps())

    def test_only_a_recent_backup_off_the_machines_counts(self):
        os.mkdir("etc")
        write_settings(Path("etc/parley.ini"), nodes=at(1))
        os.environ["PARLEY_CONFIG"] = os.path.abspath("etc/parley.ini")
        self.addCleanup(os.environ.update, PARLEY_CONFIG=os.devnull)
        cli("backup", "init", "backups").ok()
        cli("backup").ok()
        self.assertIn("own machines", gaps()["backup"])
        self.parley("status").want("the loss", 0, "or everything if that machine is lost")
        Path("login").write_text("parley:word\n")
        cli("backup", "init", "s3://safe/a", "--s3-endpoint", StrictS3(self.addCleanup).url, "--s3-login", "login").ok()
        self.cluster.spawn("service", BUILD / "parley", "backup", "continuous", "--every", 1)
        until(lambda: "backup" not in gaps())

    def test_a_public_name_that_has_worked_must_keep_working(self):
        certificate = self.cluster.web_certificate()
        site = "--origin", f"https://{at(1001)}", "--tls-cert", certificate
        trusting = {**os.environ, "SSL_CERT_FILE": str(certificate)}
        self.restart_front(*site, listen=at(1002), env=trusting)
        until(lambda: "so it is unknown whether users can" in gaps()["site"])
        self.assertNotIn("site_down", self.conditions(), "the network may only lack a route back")
        self.restart_front(*site, env=trusting)
        until(lambda: "site" not in gaps())
        self.restart_front(*site, listen=at(1002), env=trusting)
        watch("status").want("the name leads nowhere", 10, "no front-end can reach https://")
        self.cluster.fronts[1].stop()
        watch("status").want("nothing runs", 10, "no front-end serves https://")
        self.cluster.front(1, *site, nodes=at(1), env=trusting)
        watch("status").ok()


main()
