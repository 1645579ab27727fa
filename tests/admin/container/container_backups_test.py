"""The image's command `backup-continuous`, run outside a container."""
import os
import shutil
from pathlib import Path

from kit import BUILD, TOP, ClusterCase, at, cli, main, run, until, watch

ENTRYPOINT = TOP / "admin/container/entrypoint"


class ContainerCase(ClusterCase):
    """Each case starts with a node that has no cluster yet."""

    def setUp(self):
        super().setUp()
        os.environ.update(PARLEY_NODES=at(1), PATH=f"{BUILD}:{os.environ['PATH']}")
        self.repository = [Path("backups").absolute(), "--key", self.cluster.secret]
        self.new_container()
        self.cluster.start(1)

    def new_container(self):
        shutil.rmtree("tmp", ignore_errors=True)
        Path("tmp").mkdir()
        os.environ["PARLEY_CONFIG"] = str(Path("tmp/parley.ini").absolute())

    def start(self, *flags):
        self.new_container()
        container = self.cluster.spawn("backup", ENTRYPOINT, "backup-continuous", *self.repository, *flags,
                                       start_new_session=True)
        self.addCleanup(container.stop)
        return container

    def processes(self, container):
        """Return the names of the container's live processes."""
        found = run("ps", "--no-headers", "--format", "state,comm", "--sid", container.pid).stdout.splitlines()
        return [line.split()[1] for line in found if line[0] != "Z"]

    def stop(self, container):
        container.stop().want("SIGTERM", 0)
        until(lambda: not self.processes(container), lambda: str(self.processes(container)))

    def wait_for_segment(self, container, bot):
        container.says("continuing backup")
        before = set(Path("backups").glob("*/continuous/*"))
        cli("bot", "add", bot).ok()
        until(lambda: set(Path("backups").glob("*/continuous/*")) - before, "a new segment")


class Continuous(ContainerCase):
    def test_it_waits_for_the_cluster_and_remembers_the_rules(self):
        container = self.start()
        container.says("parley: ")
        self.stop(container)
        container = self.start()
        self.cluster.init(at(1), "--partitions", 1)
        container.says("retention: hourly=48,daily=30", "backup 1 contains")
        self.wait_for_segment(container, "Survivor")
        cli("backup", "list").want("`exec` needs no options", 0, "continuous until")
        cli("backup", "init", "--keep", "daily=90").ok()
        self.stop(container)
        self.start("--keep-daily", 90, "--no-objects").says("ignoring --keep-daily", "retention: daily=90\n",
                                                            "continuing backup 1")

    def test_an_empty_cluster_gets_no_backups_but_a_restored_one_does(self):
        self.cluster.init(at(1), "--partitions", 1)
        container = self.start("--keep", "daily=90")
        self.wait_for_segment(container, "Survivor")
        self.stop(container)
        before = set(Path("backups").rglob("*"))
        self.cluster.wipe(1)
        self.cluster.start(1)
        self.cluster.init(at(1), "--partitions", 1)
        container = self.start()
        watch("status").says("belongs to another cluster")
        self.assertEqual(set(Path("backups").rglob("*")), before)

        self.cluster.wipe(1)
        self.cluster.start(1)
        cli("restore", *self.repository, "--nodes", at(1)).ok()
        container.says("retention: daily=90\n", "backup 1 contains")
        self.assertNotIn("another cluster", cli("status").out)

    def test_flags_that_would_lose_backups_are_refused(self):
        for words in [], ["backups"], [*self.repository, "--yes"]:
            run(ENTRYPOINT, "backup-continuous", *words).want("a refusal", 2, "usage")
        run(ENTRYPOINT, "backup-continuous", *self.repository, "--full").want("an unknown flag", 2, "--full")


main()
