"""`parley backup continuous` alone keeps a repository current, verified and pruned, with few requests."""
import os
import re
import shutil
import threading
import time
from pathlib import Path

from kit import MonthlyCase, Repeating, at, cli, main, overwrite, paused, run, until, watch, write_settings
from with_buckets import CHAT
from with_repository import InBucket, Machine, segments, wait_until_stored


def backups():
    return sorted(int(path.stem) for path in Path("backups").glob("*/*.backup"))


def as_host(name):
    return ["unshare", "--map-root-user", "--uts", "sh", "-c", f'hostname {name} && exec "$@"', "sh"]


class Folder(Machine, MonthlyCase):
    def setUp(self):
        super().setUp()
        self.first = self.alice.send(CHAT, "first")
        self.set_up_repository(at(1), backs_up=False)

    def test_old_backups_expire_whichever_machine_survives(self):
        self.set_intervals(backup=2, verify=3)
        writers = [self.start_writer(f"writer-{number}") for number in range(2)]
        until(lambda: backups() and backups()[0] > 1, "the first backup has expired")
        lost = until(lambda: next((writer for writer in writers if "deleted" in writer.out), None))
        lost.kill()
        self.store("second")
        newest = backups()[-1]
        until(lambda: backups()[0] > newest + 1, "the other machine backs up, and deletes")
        for writer in writers:
            writer.kill()
        self.restore()
        self.assertEqual(self.texts(CHAT), ["first", "second"])

    def test_the_service_converts_the_folder_and_the_settings_of_the_old_timers(self):
        cli("backup", "old").ok()
        os.mkdir("monthly")
        os.rename("old", time.strftime("monthly/%Y-%m", time.gmtime()))
        os.remove("etc/recovery.json")
        Path("etc/backup.env").write_text(f"PARLEY_BACKUP_DIR={os.path.abspath('monthly')}\n")
        self.start_writer().says("is the repository of", "all backups are kept", "continuing backup")
        os.remove("etc/backup.env")
        self.store("second")
        self.assertEqual(len(cli("backup", "list", "--json").ok().json), 2)

    def test_the_verification_is_followed_by_a_drill_whose_result_status_shows(self):
        def restored_ms():
            return [backup["restored_ms"] for backup in cli("status", "--json").json["backups"]]

        cli("backup").ok()
        self.assertEqual(restored_ms(), [None])
        self.set_intervals(verify=2)
        writer = self.start_writer()
        until(lambda: all(restored_ms()))
        self.assertIn("1 chat and 0 files", writer.out)
        cli("status").want("the time", 0, "a restore last worked at")
        self.assertEqual(list(Path().glob("parley-drill-*")), [])

    def test_bringing_a_channel_back_twice_makes_no_copy(self):
        chat = self.alice.ask("chat.new", key="party", title="Party")["c"]
        self.alice.send(chat, "hello")
        cli("backup").ok()
        cli("chat", "delete", chat, "--yes").want("the way back", 0, f"parley chat restore {chat}")
        cli("chat", "restore", "Party").ok()
        cli("chat", "restore", "Party").want("nothing is lost", 1, "has lost", "--until")

    def test_a_mistyped_subcommand_makes_no_backup(self):
        for word in "verfy", "status":
            cli("backup", word).want(word, 2, "no subcommand", f"./{word}")
            self.assertFalse(Path(word).exists())

    def test_damage_is_repaired_at_once_and_nothing_is_deleted_until_then(self):
        for _ in range(2):
            cli("backup").ok()
        overwrite(max(Path("backups").glob("*/00000001-*.rows"), key=lambda path: path.stat().st_size), 100, b"rust")
        self.set_intervals(verify=2)
        writer = self.start_writer()
        until(lambda: backups() and backups()[0] >= 3)
        self.assertRegex(writer.out.split("deleted")[0],
                         "(?s)cannot be restored completely.*backup 3 contains.*is intact")
        self.parley("restore", "--dry-run").ok()

    def test_an_earlier_restore_point_keeps_later_deletions(self):
        self.set_intervals(revocations=1)
        writer = self.start_writer()
        self.store("second")
        second = int(time.time())
        until(lambda: time.time() > second + 1)
        (month,) = Path("backups").glob("2*")
        shutil.copytree(month / "revocations", f"{month}.2/revocations")  # The next month's backup has begun.
        self.alice.send(CHAT, k="del", re=self.first)
        now_ms = time.time() * 1000
        until(lambda: self.store("too late") or cli("backup", "verify", "--json").ok().json["revocations_ms"] > now_ms)
        writer.kill()
        result = self.restore("--until", time.strftime("%F %T", time.gmtime(second)))
        self.assertNotIn("rollback", result.out)
        self.assertEqual(self.texts(CHAT), ["second"])

    def test_a_lost_backup_is_replaced_at_once(self):
        for _ in range(2):
            cli("backup").ok()
        next(Path("backups").glob("*/00000002.backup")).unlink()
        self.start_writer()
        self.store("second", "third")
        self.assertTrue(segments(backups()[-1]))
        self.restore()
        self.assertEqual(self.texts(CHAT), ["first", "second", "third"])

    def test_the_service_stops_writing_when_another_cluster_takes_over(self):
        self.set_intervals(revocations=1)
        writer = self.start_writer()
        self.store("second")
        self.cluster.start(2)
        self.cluster.init(at(2), "--partitions", 1)
        shutil.copytree("etc", "new")
        write_settings(Path("new/parley.ini"), nodes=at(2))
        new = {**os.environ, "PARLEY_CONFIG": os.path.abspath("new/parley.ini"), "PARLEY_NODES": at(2)}
        with paused(writer.pid, self.cluster.nodes[1].pid):
            cli("backup", "init", "--yes", env=new).ok()
        self.alice.send(CHAT, "third")
        until(lambda: writer.out.count("belongs to another cluster") > 1)
        before = segments()
        self.alice.send(CHAT, "too late")
        watch("status").want("no promise", 10, "job backup-continuous failed", "a restore may lose everything")
        self.assertEqual(segments(), before)

    def test_each_machine_repairs_its_own_folder_which_counts_until_it_is_replaced(self):
        def on(host, *words):
            """Each machine has its own folder at the same path."""
            os.rename(host, "backups")
            result = run(*as_host(host), self.tested / "parley", "backup", *words)
            os.rename("backups", host)
            return result

        os.rename("backups", "unused")
        for host in "a", "b":
            os.mkdir(host)
            on(host, "init", "backups").ok()
            on(host).ok()
        overwrite(max(Path("b").glob("*/00000001-*.rows"), key=lambda path: path.stat().st_size), 100, b"rust")
        on("b", "verify").want("damage", 1)
        on("a", "verify").ok()
        on("a").ok()
        self.assertIn("backup_damaged", self.conditions())
        on("b").ok()
        self.assertNotIn("backup_damaged", self.conditions())
        on("b", "verify").ok()

        for number, host in (1, "a"), (2, "b"), (1, "c"):  # The cluster has no node 2, and c replaces a.
            write_settings(Path("etc/server.ini"), machine=number)
            os.makedirs(host, exist_ok=True)
            on(host, "init", "backups").ok()
            on(host).ok()
        self.assertEqual([backup["host"] for backup in cli("status", "--json").json["backups"]], ["c"])


class Bucket(InBucket):
    def test_deletions_are_recorded_even_if_segments_fail(self):
        doomed = self.alice.send(CHAT, "doomed")
        cli("backup").ok()
        self.attach(b"a file that cannot be copied")
        self.files.intercept = lambda request: self.files.error(403, "AccessDenied")
        self.alice.send(CHAT, k="del", re=doomed)
        self.requests.clear()
        writer = self.start_writer()
        until(lambda: any(one.method == "PUT" and one.key.endswith("/latest") for one in self.requests))
        until(lambda: writer.out.count("AccessDenied") > 1)
        writer.kill()
        self.files.intercept = lambda request: None
        self.restore()
        self.assertEqual(self.texts(CHAT), [])

    def test_a_bucket_that_hangs_is_reported_and_another_machine_takes_over(self):
        released = threading.Event()
        self.addCleanup(released.set)
        stuck = self.start_writer()
        self.store("first")

        def hang_once(request):
            if request.method == "PUT" and request.key.endswith(".segment"):
                self.safe.intercept = lambda request: None
                released.wait(120)

        self.safe.intercept = hang_once
        self.alice.send(CHAT, "second")
        watch("status").says("a bucket is not responding")
        self.start_writer("other").says("continuing backup 1")
        wait_until_stored()
        stuck.kill()
        self.restore()
        self.assertEqual(self.texts(CHAT), ["first", "second"])

    def test_a_refused_deletion_is_reported_until_it_succeeds(self):
        cli("backup").ok()
        self.safe.intercept = lambda one: self.safe.error(403, "AccessDenied") if one.method == "DELETE" else None
        self.set_intervals(verify=3)
        self.start_writer()
        watch("status").says("job backup-forget failed").want("the cause", 0, "AccessDenied")
        self.safe.intercept = lambda request: None
        until(lambda: "job_failed" not in self.conditions())

    def test_a_day_takes_at_most_30000_writes_and_listings(self):
        def pages(request):
            """Return how many billed requests this stands for at the end of a month, with 16 busy partitions."""
            if "list-type" not in request.query:
                return (request.method != "GET") * (16 if request.key.endswith("-000.rows") else 1)
            files = {r".*/\d+-\d+/": 31 * 24 * 20, r".*/continuous/": 3 * 720}
            count = sum(count for name, count in files.items() if re.fullmatch(name, request.query["prefix"]))
            return 0 if "continuation-token" in request.query else count // 1000 + 1

        def record(request):
            """Keep the requests of the jobs apart from those on the writer's own connection."""
            if request.key.endswith((".head", ".segment")) and request.method == "PUT":
                connections.add(threading.current_thread())
            (own if threading.current_thread() in connections else self.requests).append(request)

        def has_job():
            return run("pgrep", "-P", writer.pid).code == 0

        def cost_of(action):
            def has_settled():
                """The writer starts a job within two rounds, but the job's first request can come much later."""
                count = len(self.requests)
                had_job = has_job()
                for _ in range(3):
                    wait_until_stored()
                return not had_job and not has_job() and len(self.requests) == count

            until(has_settled)
            self.requests.clear()
            action()
            until(has_settled)
            return sum(map(pages, self.requests))

        def is_check(request):
            return request.query.get("prefix", "").endswith("/continuous/") and pages(request)

        connections, own = set(), []
        self.safe.intercept = record
        self.set_intervals(revocations=1)
        writer = self.start_writer()
        doomed = self.alice.send(CHAT, "doomed")
        revocations = cost_of(lambda: self.alice.send(CHAT, k="del", re=doomed))
        hourly = cost_of(lambda: cli("backup").ok())
        daily = cost_of(lambda: [cli("backup", *job).ok() for job in (["verify"], ["forget", "--yes"])])
        self.assertEqual(cost_of(lambda: cli("job", "report", "housekeeping", "--every", 60, "--advice", "No").ok()), 0)

        # The writer stores a segment every second instead of every five, so a day takes 17,280 seconds.
        with Repeating(lambda number: self.alice.send(CHAT, f"{number}"), pause=0.2):
            own.clear()
            until(lambda: any(map(is_check, own)))
            own.clear()
            started = time.monotonic()
            until(lambda: any(map(is_check, own)))
            seconds = time.monotonic() - started
            others = sum(bool(pages(one)) for one in own if not one.key.endswith(".segment"))
        takeover = sum(pages(one) for one in own if not one.key.endswith(".segment"))
        total = 17280 * (1 + others / seconds) + 24 * 60 * revocations + 24 * (hourly + takeover) + daily
        print(f"{total:.0f} a day: {others} for a check every {seconds:.0f} rounds, {revocations} for revocations, "
              f"{hourly} for a backup, {daily} for pruning")
        self.assertTrue(revocations > 0 and total <= 30000)

    def test_two_machines_take_turns(self):
        finishing, may_finish = threading.Event(), threading.Event()

        def hold_manifest(request):
            if request.method == "PUT" and request.key.endswith("2.backup"):
                finishing.set()
                may_finish.wait(120)

        # With another address for the bucket, the processes do not share the local lock.
        shutil.copytree("etc", "other")
        settings = Path("other/recovery.json")
        settings.write_text(settings.read_text().replace("//127.0.0.1:", "//localhost:"))
        other = [*as_host("other"), "env", f"PARLEY_CONFIG={os.path.abspath('other/parley.ini')}",
                 self.tested / "parley", "backup"]
        self.safe.intercept = hold_manifest
        first = self.cluster.spawn("first", self.tested / "parley", "backup")
        until(finishing.is_set)
        self.cluster.spawn("forget", *other, "forget").wait().want("it waits for another day", 0, "skipping")
        second = self.cluster.spawn("second", *other)
        second.says("waiting for another backup job")
        may_finish.set()
        first.wait().want("the first backup", 0, "backup 2 contains")
        second.wait().want("the second backup", 0, "backup 3 contains")


main()
