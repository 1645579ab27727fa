"""`parley backup continuous` alone keeps a repository current, verified and pruned, with few requests."""
import os
import re
import shutil
import threading
import time
from pathlib import Path

from kit import MonthlyCase, at, cli, main, overwrite, until, watch
from with_buckets import CHAT
from with_repository import InBucket, Machine, segments, wait_until_stored


def backups():
    return sorted(int(path.stem) for path in Path("backups").glob("*/*.backup"))


class Folder(Machine, MonthlyCase):
    def setUp(self):
        super().setUp()
        self.first = self.alice.send(CHAT, "first")
        self.set_up_repository(at(1), backs_up=False)

    def test_old_backups_expire_whichever_machine_survives(self):
        self.set_intervals(every=2, verify_every=3)
        writers = [self.start_writer(f"writer-{number}") for number in range(2)]
        until(lambda: backups() and backups()[0] > 1, "the first backup has expired")
        lost = next(writer for writer in writers if "deleted" in writer.out)
        lost.kill()
        self.store("second")
        newest = backups()[-1]
        until(lambda: backups()[0] > newest + 1, "the other machine backs up, and deletes")
        for writer in writers:
            writer.kill()
        self.restore()
        self.assertEqual(self.texts(CHAT), ["first", "second"])

    def test_nothing_is_deleted_until_a_verification_succeeds(self):
        for _ in range(2):
            cli("backup").ok()
        overwrite(max(Path("backups").glob("*/00000001-*.rows"), key=lambda path: path.stat().st_size), 100, b"rust")
        self.set_intervals(verify_every=2)
        writer = self.start_writer()
        until(lambda: writer.out.count("cannot be restored completely") > 1)
        watch("status", "--json").says('"backup_damaged"')
        self.assertEqual(backups(), [1, 2])
        cli("backup").ok()
        until(lambda: backups() == [3])

    def test_an_earlier_restore_point_keeps_later_deletions(self):
        self.set_intervals(revocations_every=1)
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


class Bucket(InBucket):
    def test_a_day_takes_at_most_25000_writes_and_listings_and_idling_none(self):
        def pages(request):
            """Return how many billed requests this stands for at the end of a month, with 16 busy partitions."""
            if "list-type" not in request.query:
                return (request.method != "GET") * (16 if request.key.endswith("-000.rows") else 1)
            files = {r".*/\d+-\d+/": 31 * 24 * 20, r".*/continuous/": 3 * 720}
            count = sum(count for name, count in files.items() if re.fullmatch(name, request.query["prefix"]))
            return 0 if "continuation-token" in request.query else count // 1000 + 1

        def cost_of(action):
            """Return the number of segments, and of the other requests."""
            def has_settled():
                count = len(self.requests)
                for _ in range(3):
                    wait_until_stored()
                return len(self.requests) == count

            until(has_settled)
            self.requests.clear()
            action()
            until(has_settled)
            count = sum(one.method == "PUT" and one.key.endswith(".segment") for one in self.requests)
            return count, sum(map(pages, self.requests)) - count

        self.set_intervals(revocations_every=1)
        self.start_writer()
        doomed = self.alice.send(CHAT, "doomed")
        count, others = cost_of(lambda: self.alice.send(CHAT, k="del", re=doomed))
        _, hourly = cost_of(lambda: cli("backup").ok())
        _, daily = cost_of(lambda: [cli("backup", *words).ok() for words in (["verify", "--record"], ["forget"])])
        total = 86400 // 5 + 24 * 60 * others / count + 24 * hourly + daily
        print(f"{total:.0f} a day: {others / count} for revocations, {hourly} for a backup, {daily} for pruning")
        self.assertTrue(others > 0 and total <= 25000)
        cost_of(lambda: cli("job", "report", "housekeeping", "--every", 3600, "--advice", "None").ok())
        self.assertEqual(self.requests, [])

    def test_two_machines_take_turns(self):
        finishing, may_finish = threading.Event(), threading.Event()

        def hold_manifest(request):
            if request.method == "PUT" and request.key.endswith("2.backup"):
                finishing.set()
                may_finish.wait(120)

        # With another address for the bucket, the processes do not share the local lock.
        shutil.copytree("etc", "other")
        settings = Path("other/backup.env")
        settings.write_text(settings.read_text().replace("//127.0.0.1:", "//localhost:"))
        other = ["unshare", "--map-root-user", "--uts", "sh", "-c", 'hostname other && exec "$@"', "sh", "env",
                 f"PARLEY_CONFIG={os.path.abspath('other/parley.ini')}", self.tested / "parley", "backup"]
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
