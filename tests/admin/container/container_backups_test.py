"""The image's commands `backups` and `backup-continuous`, run outside a container."""
import os
import shutil
from pathlib import Path

from kit import BUILD, TOP, ClusterCase, OneNodeCase, at, cli, main, run, until, watch

ENTRYPOINT = TOP / "admin/container/entrypoint"


class Backups(OneNodeCase):
    def test_revocations_are_recorded_during_a_backup_and_despite_its_flags(self):
        for folder in "bin", "settings":
            Path(folder).mkdir()
        for daemon in "logd", "chatd":
            Path(f"settings/{daemon}.ini").write_text(f"[{daemon}]\n")
        # The stand-in for `parley backup` exits only after revocations are recorded. Then `sleep` ends both loops.
        wait_for = "timeout 60 sh -c 'until [ -e $0 ]; do /bin/sleep 0.1; done'"
        stand_ins = {
            "parley": f'''"{BUILD}/parley" "$@"
                [ "$2" != revocations ] || exec touch finished
                cp -r backups first; touch started; {wait_for} finished; touch finished''',
            "sleep": f"{wait_for} started && [ ! -e finished ]",
        }
        for name, script in stand_ins.items():
            Path("bin", name).write_text(f"#!/bin/sh\n{script}\n")
            Path("bin", name).chmod(0o755)

        result = run(ENTRYPOINT, "backups", "backups", "--rate", 64, "--quick", "--full",
                     "--settings=settings", "--objects", "settings", "--key", self.cluster.secret,
                     env={**os.environ, "PATH": f"{Path('bin').resolve()}:{os.environ['PATH']}"})
        result.want("the first round makes a backup", 1, "backup 1")
        self.assertIn("revocations/latest", run("diff", "-rq", "first", "backups").stdout, result)

    def test_only_the_first_backup_starts_a_new_folder(self) -> None:
        Path("bin").mkdir()
        # Each reading of the clock is in another hour, and the loops end after two backups.
        stand_ins = {"date": "echo 2001-01-01T$$", "parley": '[ "$2" = revocations ] || echo "$*" >>calls',
                     "sleep": '[ "$(cat calls | wc -l)" -lt 2 ]'}
        for name, script in stand_ins.items():
            Path("bin", name).write_text(f"#!/bin/sh\n{script}\n")
            Path("bin", name).chmod(0o755)
        run(ENTRYPOINT, "backups", "backups", "--new-folder", "--rate", 64,
            env={**os.environ, "PATH": f"{Path('bin').resolve()}:{os.environ['PATH']}"})
        self.assertEqual([("--new-folder" in line, "--rate 64" in line)
                          for line in Path("calls").read_text().splitlines()], [(True, True), (False, True)])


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
        container.says("retention: --keep-hourly 48 --keep-daily 30", "backup 1 contains")
        self.wait_for_segment(container, "Survivor")
        cli("backup", "list").want("`exec` needs no options", 0, "continuous until")
        cli("backup", "init", "--keep-daily", 90).ok()
        self.stop(container)
        self.start().says("retention: --keep-daily 90\n", "continuing backup 1")

    def test_an_empty_cluster_gets_no_backups_but_a_restored_one_does(self):
        self.cluster.init(at(1), "--partitions", 1)
        container = self.start("--keep-daily", 90)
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
        container.says("retention: --keep-daily 90\n", "backup 1 contains")
        self.assertNotIn("another cluster", cli("status").out)

    def test_flags_that_would_lose_backups_are_refused(self):
        for words in [], ["backups"], [*self.repository, "--take-over"]:
            run(ENTRYPOINT, "backup-continuous", *words).want("a refusal", 2, "usage")
        run(ENTRYPOINT, "backup-continuous", *self.repository, "--full").want("an unknown flag", 2, "--full")


main()
