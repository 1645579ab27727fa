"""A restore never competes with a living cluster, and the backup service refills a repository that has lost files."""
import json
import os
import shutil
import threading
from pathlib import Path

from kit import TESTED, ClusterCase, MonthlyCase, Repeating, at, cli, main, paused, until, watch, write_settings
from with_buckets import CHAT
from with_repository import InBucket, Machine, segments, wait_until_stored

ALIVE = "a cluster is running"


def on_machine_of(node):
    """Return the environment of a machine that has this one's backup settings, but another cluster."""
    shutil.copytree("etc", "spare")
    write_settings(Path("spare/parley.ini"), nodes=at(node))
    return {**os.environ, "PARLEY_CONFIG": os.path.abspath("spare/parley.ini"), "PARLEY_NODES": at(node)}


class Folder(Machine, MonthlyCase):
    def setUp(self):
        super().setUp()
        self.alice.send(CHAT, "backed up")
        self.set_up_repository(at(1))
        self.writer = self.start_writer()
        self.store("stored")

    def test_a_living_cluster_is_neither_restored_nor_robbed_of_its_repository(self):
        self.cluster.start(2)
        self.parley("restore", "--nodes", at(2)).want("an idle cluster", 1, "has just written", "--drill")
        with Repeating(lambda number: self.alice.send(CHAT, f"{number}"), pause=0.2):
            (month,) = Path("backups").glob("2*")
            self.parley("restore", month, "--nodes", at(2)).want("a busy one", 1, "has just written")
        self.parley("restore", "--dry-run").ok()
        self.cluster.init(at(2), "--partitions", 1)
        cli("backup", "init", "--yes", env=on_machine_of(2)).want("an unrelated cluster", 1, ALIVE)
        self.store("still backed up")
        self.assertLessEqual(len(os.listdir("backups/head")), 2)

    def lose_folder_to_another_cluster(self, reason, *options):
        self.cluster.start(2)
        self.cluster.init(at(2), "--partitions", 1)
        with paused(self.writer.pid):
            shutil.rmtree("backups")
            cli("backup", "init", "backups", *options, env=on_machine_of(2)).ok()
        status = watch("status").says("a restore may lose everything")
        status.want("it is an error", 10, reason)
        self.parley("backup", "init", "elsewhere").ok()
        self.store("backed up again")
        watch("status").ok()

    def test_status_promises_nothing_once_another_cluster_has_the_folder(self):
        self.lose_folder_to_another_cluster("belongs to another cluster")

    def test_status_promises_nothing_once_a_cluster_with_another_key_has_the_folder(self):
        self.lose_folder_to_another_cluster("does not match", "--key", self.cluster.secret)

    def test_a_majority_that_responds_is_not_replaced_although_its_backup_has_stopped(self):
        self.writer.kill()
        self.cluster.start(2)
        self.parley("restore", "--nodes", at(2)).want("its node responds", 1, ALIVE, "1 of its 1 nodes")
        self.cluster.init(at(2), "--partitions", 1)
        cli("backup", "init", "--yes", env=on_machine_of(2)).want("nor is it robbed", 1, "1 of its 1 nodes")

    def test_nodes_that_refuse_this_machine_may_be_alive(self):
        self.writer.kill()
        self.stop()
        self.cluster.certificates(Path("ours"), 1)
        self.cluster.certificates(Path("theirs"), 2)
        self.cluster.node(1, **self.cluster.tls("node1", "ours"))
        self.cluster.node(2, **self.cluster.tls("node2", "theirs"))
        tls = "--cluster-cert", "theirs/anna.pem", "--cluster-ca", "theirs/ca.pem"
        self.parley("restore", "--nodes", at(2), *tls).want("another authority", 1, "may be running", "--salvage")
        salvaged = self.parley("restore", "--nodes", at(2), "--salvage", *tls)
        salvaged.want("it can be overridden", 0, "may still be running", "has not taken over")
        self.cluster.wipe(1, 2)
        self.cluster.node(1, **self.cluster.tls("node1", "theirs"))
        self.parley("restore", "--nodes", at(1), *tls).want("a machine rebuilt at the old address", 0, "now belongs")

    def test_a_restored_cluster_is_protected_before_its_service_has_run(self):
        self.writer.kill()
        self.stop()
        self.cluster.start(2, 3)
        self.parley("restore", "--nodes", at(2)).want("the first restore", 0, "backup settings", "next: ")
        self.parley("restore", "--nodes", at(3)).want("a second one", 1, ALIVE, "1 of its 1 nodes")
        occupied = self.parley("restore", "--nodes", at(2)).want("the same one again", 1, "already belongs")
        self.assertNotIn("watching", occupied.out)
        self.cluster.stop(2)
        self.parley("restore", "--nodes", at(3)).want("once it is dead", 0, "now belongs")

    def test_lost_settings_are_noticed_and_saved_again(self):
        self.writer.kill()
        for path in Path("backups").glob("*/*.settings"):
            path.unlink()
        for words in ["backup", "verify"], ["restore", "--dry-run"], ["backup", "settings", "backups", "out"]:
            self.parley(*words).want("the settings are gone", 1, ".settings: not found", "--salvage")
        abandoned = Path("parley-restore-killed")
        abandoned.mkdir()
        os.utime(abandoned, (0, 0))
        self.parley("restore", "--dry-run", "--salvage").want("a restore is still possible", 0, "are lost")
        self.assertFalse(abandoned.exists(), "what a killed restore has left is deleted")
        self.parley("backup").ok()
        self.parley("backup", "verify").ok()

    def test_common_mistakes_get_advice(self):
        self.writer.kill()
        saved = Path("etc/recovery.json").read_text()
        key = json.loads(saved)["key-hex"]
        Path("mistyped").write_text(saved.replace(key, "78" + key[2:]))
        Path("moved").write_text(saved.replace("/backups", "/gone"))
        for words, code, advice in (
                ("restore mistyped --dry-run", 1, "key in the recovery file"),
                ("restore moved --dry-run", 1, "FOLDER --key moved"),
                ("restore etc/parley.ini --dry-run", 2, "FOLDER --key etc/parley.ini"),
                ("restore backups --supersede", 2, "every restore supersedes"),
                ("backup --every 3600", 2, "parley backup continuous"),
                ("backup continuous backups --key k", 2, "parley backup init")):
            self.parley(*words.split()).want(words, code, advice)

    def test_the_repository_passes_to_the_restored_cluster_and_the_old_one_stops(self):
        self.writer.kill()
        self.stop()
        self.cluster.start(2)
        self.parley("restore", "--nodes", at(2)).want("no flag is needed", 0, "now belongs to the new cluster")
        cli("backup", env=on_machine_of(2)).ok()
        self.start()
        self.alice.send(CHAT, "only in the old cluster")
        self.parley("backup", "init", "--yes").want("ownership only moves forward", 1, "new repository")
        before = segments()
        self.start_writer("returned").says("has replaced this one", "lacks what they accepted after 2")
        watch("status").want("its node stops", 10, "was superseded", "writes that the new cluster lacks")
        self.assertEqual(segments(), before)

        self.stop()
        cli("cluster", "reinstate", self.cluster.folder(1)).ok()
        self.start()
        self.start_writer("reinstated").says("has replaced this one")
        self.assertEqual(self.texts(CHAT)[-1], "only in the old cluster", "an operator's undo holds")

    def test_a_writer_without_a_head_is_noticed_by_its_segments(self):
        self.cluster.start(2)
        self.writer.kill()
        shutil.rmtree("backups/head")
        (first, *_) = segments()
        with Repeating(lambda number: shutil.copy(first, first.with_name(f"{number}.new")), pause=0.2):
            self.parley("restore", "--nodes", at(2)).want("as in version 0.5", 1, "has just written")

    def test_a_backup_that_refills_the_repository_makes_a_restore_wait_for_the_service(self):
        self.cluster.start(2)
        with paused(self.writer.pid):
            for name in os.listdir("backups"):
                shutil.rmtree(Path("backups", name))
            self.parley("backup").ok()
            restore = self.cluster.spawn("restore", self.tested / "parley", "restore", "--nodes", at(2))
            restore.says("in case a cluster still writes to it")
        restore.says("has just written")

    def test_a_take_over_by_version_0_5_stops_nothing_and_can_be_undone(self):
        """That version left no record of it, and rehearsals took over too."""
        self.writer.kill()
        self.stop()
        self.cluster.start(2)
        self.parley("restore", "--nodes", at(2)).ok()
        (marker,) = Path("backups/repository").glob("*.superseded")
        marker.unlink()
        self.cluster.stop(2)
        self.start()
        self.start_writer("returned").says("belongs to another cluster", "parley backup init")
        self.parley("backup", "init", "--yes").ok()
        self.alice.send(CHAT, "still running")

    def test_the_service_of_another_cluster_does_not_take_an_emptied_folder(self):
        self.writer.kill()
        shutil.rmtree("backups")
        self.cluster.start(2)
        self.cluster.init(at(2), "--partitions", 1)
        spare = self.cluster.spawn("spare", self.tested / "parley", "backup", "continuous", env=on_machine_of(2))
        until(lambda: spare.out.count("is not a repository") > 1)
        self.assertFalse(Path("backups").exists())

    def test_repeating_init_does_not_interrupt_the_backup(self):
        before = cli("status", "--json").json["backups"][0]["time_ms"]
        self.parley("backup", "init", "--yes").ok()
        self.assertEqual([backup["time_ms"] for backup in cli("status", "--json").json["backups"]], [before])
        self.store("later")

    def test_a_lost_segment_and_a_lost_backup_file_are_replaced(self):
        self.store("second")
        segments()[0].unlink()
        watch("backup", "verify").ok()
        os.truncate(next(Path("backups").glob("*/*.rows")), 10)
        self.writer.says("has lost files", "backup 2 contains")
        self.store("third")
        self.assertEqual(self.conditions(), set())
        self.restore()
        self.assertEqual(self.texts(CHAT), ["backed up", "stored", "second", "third"])

    def test_the_service_backs_up_at_once_after_each_loss_and_each_move(self):
        for number in range(2):
            with paused(self.writer.pid):
                shutil.rmtree("backups")
            until(lambda: self.writer.out.count("backup 1 contains") > number)
            self.store(f"after loss {number}")
        cli("backup", "init", "moved", "--new-key").ok()
        until(lambda: list(Path("moved").glob("*/*.backup")))
        self.store("after the move")
        self.assertNotIn("encrypted", self.writer.out)

    def test_segments_of_a_lost_backup_do_not_attach_to_the_next_one(self):
        self.store("second", "third")
        with paused(self.writer.pid):
            for path in *Path("backups").glob("2*/0*"), segments()[0]:
                path.unlink()
            self.parley("backup").want("the number is used again", 0, "backup 1 contains")
            self.parley("restore", "--dry-run").ok()
            self.assertNotIn("continuous", cli("backup", "list").ok().out)
        self.store("fourth")
        self.restore()
        self.assertEqual(self.texts(CHAT), ["backed up", "stored", "second", "third", "fourth"])


class Bucket(InBucket):
    def test_an_emptied_bucket_is_unhealthy_until_it_is_filled_again(self):
        may_finish = threading.Event()
        self.addCleanup(may_finish.set)

        def hold_manifest(request):
            if request.method == "PUT" and request.key.endswith(".backup"):
                may_finish.wait(120)

        self.start_writer()
        self.store("before")
        self.safe.intercept = hold_manifest
        self.safe.objects.clear()
        status = watch("status").says("a restore may lose everything")
        status.want("it is an error", 10, "is gone or has lost files")
        self.assertNotIn("would lose the last", status.out)
        may_finish.set()
        self.store("after")
        until(lambda: not self.conditions())
        self.restore()
        self.assertEqual(self.texts(CHAT), ["before", "after"])

    def test_a_failed_backup_does_not_delay_the_replacement_of_a_lost_one(self):
        manifests = []

        def refuse_one_and_lose_one(request):
            if request.method == "PUT" and request.key.endswith(".backup"):
                manifests.append(request)
                return {1: self.safe.error(403, "AccessDenied"), 2: (200, "")}.get(len(manifests))

        self.start_writer()
        self.store("before")
        self.safe.intercept = refuse_one_and_lose_one
        self.safe.objects.clear()
        until(lambda: len(manifests) > 2, "the service makes a third backup")
        self.store("after")

    def test_the_head_is_renewed_during_a_slow_segment(self):
        slow, renewed = threading.Event(), threading.Event()

        def download_slowly(request):
            if request.method == "GET":
                slow.set()
                renewed.wait(1)

        def note_head(request):
            if slow.is_set() and request.method == "PUT" and not renewed.is_set():
                self.requests.append(request)
                if request.key.endswith(".head"):
                    renewed.set()

        writer = self.start_writer()
        self.store("before")
        files = [{"id": self.upload(f"file {number}".encode())} for number in range(10)]
        wait_until_stored()
        self.requests.clear()
        self.files.intercept, self.safe.intercept = download_slowly, note_head
        self.alice.send(CHAT, "ten files", media=files)
        until(renewed.is_set)
        self.assertEqual([one.key for one in self.requests if one.key.endswith(".segment")], [])
        wait_until_stored()
        writer.kill()
        cli("backup", "verify").ok()

    def test_a_segment_takes_one_request_and_no_listing_covers_subfolders(self):
        self.start_writer()
        self.store("one", "two")
        self.assertEqual({one.method for one in self.requests if ".segment" in one.key}, {"PUT"})
        for request in self.requests:
            if request.query.get("prefix", "").endswith("/"):
                self.assertEqual(request.query.get("delimiter"), "/", request.query["prefix"])


def recover(**how):
    return cli("cluster", "recover", "survivor", "--nodes", at(4), build=TESTED, **how)


class CutOff(Machine, ClusterCase):
    """Node 3's machine reaches the repository, but not the other nodes, whose address it takes to be lost."""

    def setUp(self):
        super().setUp()
        nodes = at(1, 2, 3)
        self.cluster.start(1, 2, 3)
        self.cluster.init(nodes, "--partitions", 1)
        self.cluster.front(1, nodes=nodes)
        self.alice = self.cluster.user("alice")
        self.set_up_repository(nodes)
        self.writer = self.start_writer()
        self.store("everywhere")
        self.cluster.stop(3)
        os.rename(self.cluster.folder(3), "survivor")
        self.store("only at the majority")
        self.cluster.start(4)

    def test_a_recovery_sees_the_majority_although_the_backups_have_just_moved(self):
        shutil.copytree("etc", "third")
        moved = {**os.environ, "PARLEY_CONFIG": os.path.abspath("third/parley.ini")}
        cli("backup", "init", "new", env=moved).ok()
        self.writer.says("have moved")
        for env in os.environ, moved:
            recover(env=env).want("the majority works", 1, ALIVE, "has just written")

    def test_a_recovery_waits_for_the_majority_to_die_and_takes_its_last_writes(self):
        recover().want("the majority works", 1, ALIVE, "has just written")
        wait_until_stored()
        for process in self.writer, self.cluster.fronts[1]:
            process.kill()
        self.cluster.kill(1, 2)
        os.rename("backups", "unmounted")
        os.mkdir("backups")
        recover().want("no repository", 1, "mounted", "--revocations none")
        os.replace("unmounted", "backups")
        recover().ok()
        cli("chat", "tail", CHAT, "--nodes", at(4)).want("both messages", 0, "everywhere", "only at the majority")


main()
