"""`parley status` reports wrong clocks, certificates and settings, and its advice ends them."""
import os
from pathlib import Path

from kit import ClusterCase, OneNodeCase, User, at, cli, clock_at, main, until, watch, write_settings

CHAT = "d/alice/alice"


class Clocks(OneNodeCase):
    def test_a_boot_in_the_wrong_year_is_reported_and_deletes_nothing(self):
        self.assertEqual(self.conditions(), {"backup_old"})
        cli("org", "retention", "--days", 30).ok()
        self.alice.send(CHAT, "today")
        self.stop()
        wrong = clock_at("+400d")
        self.start(wrong)
        cli("chat", "post", CHAT, "next year", env=wrong).ok()
        until(lambda: "retention_held" in self.conditions(wrong))
        self.assertIn("clocks_differ", self.conditions())
        self.stop()
        self.start()
        until(lambda: self.conditions() == {"backup_old"})
        self.alice.send(CHAT, "today again")
        self.assertEqual(self.texts(CHAT), ["today", "next year", "today again"])

    def test_timestamps_from_a_clock_that_was_believed_are_reported(self):
        self.alice.send(CHAT, "today")
        self.stop()
        wrong = clock_at("+2d")
        self.start(wrong)
        cli("chat", "post", CHAT, "in two days", env=wrong).ok()
        self.stop()
        self.start()
        until(lambda: "timestamps_ahead" in self.conditions())

    def test_the_console_counts_what_a_policy_would_delete(self):
        cli("user", "role", "u/alice", "admin").ok()
        chat = self.alice.ask("chat.new", key="g", title="Old", settings={"join": "open"})["c"]
        old = self.alice.send(chat, "ten days old")
        self.stop()
        later = clock_at("+10d")
        self.start(later)
        self.alice = User("alice", cli("token", "alice", "--secret", "secret", env=later).stdout.strip())
        self.alice.send(chat, "new")
        for target in {"c": chat}, {"kind": "groups"}:
            counts = [self.alice.ask("retention.count", **target, days=days)["events"] for days in (5, 30, 0)]
            self.assertEqual(counts, [old, 0, 0])


class Jobs(OneNodeCase):
    def test_a_failure_is_recorded_whatever_the_job_printed(self) -> None:
        report = "job", "report", "offsite", "--every", 3600, "--advice", "Run it again"
        for reason in "", "\n", "€" * 4000:
            with self.subTest(reason[:1]):
                cli(*report).ok()
                self.assertNotIn("job_failed", self.conditions())
                cli(*report, "--failed", reason).ok()
                self.assertIn("job_failed", self.conditions())


class Settings(ClusterCase):
    def test_one_command_lists_all_certificates_and_one_renews_them(self):
        cli("ca", "init").ok()
        for name, *role in ("node1", "node", "--node", 1), ("front", "front-end"), ("anna", "operator"):
            cli("cert", "new", name, "--days", 10, "--role", *role).ok()
        self.configure(nodes=at(1), **self.cluster.tls("anna"))
        self.cluster.node(1, **self.cluster.tls("node1"))
        cli("cluster", "init", "--nodes", at(1), "--partitions", 1).ok()
        self.cluster.front(1, nodes=at(1), **self.cluster.tls("front"))
        watch("cert", "list").until("all three are due", lambda listed: listed.out.count("RENEW") == 3)
        status = cli("status").want("ten days before the cluster stops", 10)
        self.assertEqual(status.out.count("parley cert renew"), 3)
        os.chmod("front.pem", 0o640)
        self.assertEqual(cli("cert", "renew", ".").ok().out.count("renewed"), 3)
        self.assertEqual(os.stat("front.pem").st_mode & 0o777, 0o640)
        watch("cert", "list").until("all three are in use without a reload",
                                    lambda listed: listed.out.count("valid for") == 3)
        self.assertNotIn("certificate", cli("status").ok().out)
        cli("cert", "renew", ".").want("nothing is due", 0, "no certificate")

    def test_each_reload_names_all_settings_that_wait_for_a_restart(self) -> None:
        for name in "logd", "chatd":
            write_settings(self.cluster.dir / f"{name}.ini", log_level="info")
        node = self.cluster.node(1, "--config", self.cluster.dir / "logd.ini")
        self.cluster.init(at(1), "--partitions", 1)
        front = self.cluster.front(1, "--config", self.cluster.dir / "chatd.ini", nodes=at(1))
        write_settings(self.cluster.dir / "logd.ini", zone="a", trust_clock="on")
        write_settings(self.cluster.dir / "chatd.ini", idle_timeout=99, proxy="127.0.0.9")
        for daemon in node, front:
            daemon.reload()
            daemon.reload()
            self.assertEqual(daemon.out.count("requires a restart"), 4, daemon.out)

    def test_a_new_node_gets_no_data_until_its_settings_match(self):
        os.environ["PARLEY_NODES"] = at(1)
        cli("data-key", "add", "data.key").ok()
        Path("login").write_text("key:secret\n")
        key = {"data_key": self.cluster.dir / "data.key"}
        bucket = {"cold_bucket": f"http://{at(9)}/history", "cold_bucket_login": self.cluster.dir / "login"}
        self.cluster.node(1, **key, **bucket)
        cli("cluster", "init", "--nodes", at(1), "--single-node", "--partitions", 1).ok()
        self.cluster.node(2, **key, **bucket)
        for settings, missing in (bucket, "data-key"), (key, "cold-bucket"):
            self.cluster.node(3, **settings)
            cli("cluster", "add", at(2), at(3)).want("a node that differs", 1, at(3), missing)
            self.cluster.stop(3)
            self.assertEqual(list(Path().glob("logd-[23]/part-*")), [])


main()
