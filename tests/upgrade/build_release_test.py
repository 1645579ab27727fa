"""The cache of build_release, with stubs for git and the build tools."""
import os
import shutil
from pathlib import Path

from kit import TOP, ClusterCase, main, run, until

STUBS = {
    "cc": 'echo "$COMPILER"',
    "cmake": "",
    "git": '[ -z "$SHALLOW" ] && if [ "$3" = archive ]; then tar -c chatd; fi',
    "ninja": """echo >>builds
        for program in logd chatd parley; do ln -s /bin/true "$2/$program" || exit; done
        while [ -e pause ]; do sleep 0.05; done""",
}


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


def builds():
    return len(Path("builds").read_text())


class Cache(ClusterCase):
    def setUp(self):
        super().setUp()
        for name, text in STUBS.items():
            write_script(Path("bin", name), text)
        for clone in "ab":
            write_script(Path(clone, "admin/libraft"), "")
            shutil.copytree(TOP / "tests/upgrade", f"{clone}/tests/upgrade")
        write_script(Path("chatd/web/CMakeLists.txt"), "")  # The script edits this file of the release.
        Path("builds").touch()
        self.env = {"PATH": f"{Path.cwd()}/bin:{os.environ['PATH']}", "XDG_CACHE_HOME": "cache"}

    def build(self, clone="a", **env):
        return run(f"{clone}/tests/upgrade/build_release", "0.5", env={**self.env, **env})

    def folder(self, clone="a", **env):
        return Path(self.build(clone, **env).ok().stdout.strip()).resolve(strict=True)

    def start(self, clone):
        return self.cluster.spawn(clone, f"{clone}/tests/upgrade/build_release", "0.5", env=self.env)

    def start_paused(self):
        Path("pause").touch()
        process = self.start("a")
        until(lambda: list(Path("cache").glob("parley/releases/*/*/parley")), "the programs exist")
        return process

    def test_two_clones_at_once_share_one_build(self):
        first, second = self.start_paused(), self.start("b")
        until(lambda: run("pgrep", "-P", second.pid, "flock").code == 0 or builds() > 1, "the second clone waits")
        os.remove("pause")
        folders = {Path(process.wait().ok().out.strip()).resolve() for process in (first, second)}
        self.assertEqual((len(folders), builds()), (1, 1))

    def test_an_interrupted_build_starts_over(self):
        self.start_paused().kill()
        os.remove("pause")
        self.folder("b")
        self.assertEqual(builds(), 2)

    def test_a_program_that_does_not_start_is_rebuilt(self):
        (self.folder() / "chatd").unlink()
        self.assertTrue((self.folder() / "chatd").exists())

    def test_each_compiler_has_a_build_and_the_three_last_used_are_kept(self):
        folders = {compiler: self.folder(COMPILER=compiler) for compiler in "12314"}
        self.assertEqual([compiler for compiler, folder in folders.items() if folder.exists()], ["1", "3", "4"])
        self.assertEqual(builds(), 4)

    def test_a_folder_in_the_clone_is_replaced(self):
        os.makedirs("b/build/b90fab4/source")
        self.assertEqual(self.folder("a"), self.folder("b"))

    def test_without_the_history_only_a_matching_build_is_used(self):
        self.assertEqual(self.folder(), self.folder(SHALLOW="1"))
        self.build(SHALLOW="1", COMPILER="2").want("another compiler", 77, "skipped")
        self.assertEqual(os.listdir("a/build"), [])


main()
