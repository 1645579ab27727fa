"""Runs tests/run on a tiny project with the real CMake, ctest, Criterion, Node and unittest."""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
FILES = {
    "admin/install": '#!/bin/sh\necho "installed $1"\n',
    ".gitignore": "/build*/\n/cache/\n",
    "burn.py": """import os, sys, time
output, done = os.pipe()
if os.fork() == 0:
    os.setsid()
    if os.fork() == 0:
        while time.process_time() < float(sys.argv[1]): pass
    os._exit(0)
os.close(done)
os.read(output, 1)
""",
    "cases.c": """#include <criterion/criterion.h>
Test(c, runs) { cr_assert(1); }
Test(c, skips) { cr_skip_test("no tape"); }
""",
    "cases.test.mjs": """import test from 'node:test';
test('runs', () => {});
test('skips', { skip: 'no modem' }, () => {});
""",
    "fails.test.mjs": """import test from 'node:test';
test('prints', () => Promise.reject(new Error('out of paper')));
""",
    "cases.py": """import unittest
class Cases(unittest.TestCase):
    def test_runs(self): print("x" * 5000, flush=True)
    def test_skips(self): self.skipTest("no fax")
unittest.main(verbosity=2)
""",
}
PREAMBLE = f"""cmake_minimum_required(VERSION 4.4)
project(tiny C)
enable_testing()
include(tests/register.cmake)
add_executable(cases cases.c {TESTS}/lib/skips.c)
target_link_libraries(cases criterion)
"""
TIERS = """parley_add_test(slow browser COMMAND true)
parley_add_test(long soak COMMAND printenv PARLEY_SOAK PARLEY_SEED)
parley_add_test(style lint COMMAND true)
parley_add_test(fast unit COMMAND true)"""


class Runner(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.top = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copytree(TESTS / "runner", cls.top / "tests/runner")
        os.environ.pop("PARLEY_SEED", None)
        os.environ["XDG_CACHE_HOME"] = str(cls.top / "cache")
        for name in "run", "register.cmake", "expected_skips":
            shutil.copy(TESTS / name, cls.top / "tests")
        (cls.top / "admin").mkdir()
        for name, text in FILES.items():
            (cls.top / name).write_text(text)
        (cls.top / "admin/install").chmod(0o755)

    def setUp(self):
        shutil.copy(TESTS / "stages", self.top / "tests")
        shutil.rmtree(self.top / ".git", ignore_errors=True)
        self.write({"tests/times": ""})

    def write(self, files):
        for name, text in files.items():
            (self.top / name).write_text(text)

    def register(self, tests):
        self.write({"CMakeLists.txt": f"{PREAMBLE}{tests}\nparley_check_stages(.)\n"})

    def commit(self, tests):
        self.register(tests)
        for command in "init", "add -A", f"commit --no-gpg-sign --allow-empty -m {self.id()}":
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *command.split()],
                           cwd=self.top, check=True, capture_output=True)

    def run_tests(self, tests, *arguments, passed, failed):
        self.register(tests)
        done = subprocess.run([self.top / "tests/run", *arguments], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.stdout.splitlines()[-1], f"{passed} passed, {failed} failed", done.stdout)
        self.assertEqual(done.returncode, 0 if passed and not failed else 1)
        return done.stdout

    def test_each_mode_selects_its_stages(self):
        self.assertNotRegex(self.run_tests(TIERS, passed=1, failed=0), "installed (full|lint)")
        self.assertRegex(self.run_tests(TIERS, "--full", passed=3, failed=0),
                         "(?s)== lint.*== unit.*installed full.*== browser")
        self.assertIn("== lint", self.run_tests(TIERS, "--quick", passed=2, failed=0))
        self.assertIn("PARLEY_SEED=", self.run_tests(TIERS, "--soak", passed=1, failed=0))
        self.assertIn("== browser", self.run_tests(TIERS, "-R", "lo", "--stress", passed=1, failed=0))
        self.assertIn("no test matches", self.run_tests(TIERS, "-R", "typo", passed=0, failed=0))

    def test_every_kind_of_failure_counts_and_later_stages_still_run(self):
        self.run_tests("""parley_add_test(exits unit COMMAND false)
            parley_add_test(hangs unit COMMAND sleep 600 TIMEOUT 0.1)
            parley_add_test(leaks unit COMMAND echo LeakSanitizer)
            parley_add_test(missing unit COMMAND no-such-program)
            parley_add_test(empty unit COMMAND cases --filter typo/* NEEDS cases)
            parley_add_test(crashes unit COMMAND sh -c "true; kill -9 $$")
            parley_add_test(later smoke COMMAND true)""", passed=1, failed=6)

    def test_fail_fast_stops_after_the_failed_stage(self):
        tests = TIERS + "\nparley_add_test(a unit COMMAND false)\nparley_add_test(b chat COMMAND true)"
        output = self.run_tests(tests, "--full", "--fail-fast", passed=2, failed=1)
        self.assertIn("--fail-fast: chat, browser", output)
        self.assertNotIn("installed full", output)

    def test_only_expected_skips_pass_in_ci(self):
        self.assertIn(" --no-skips", (TESTS / "../.ci/run").read_text())
        output = self.run_tests("""parley_add_test(c unit COMMAND cases NEEDS cases)
            parley_add_test(s3_test unit COMMAND sh -c "echo needs MinIO && exit 77")
            parley_add_test(a_test unit COMMAND echo "skipped: only --soak has it")""",
                                "--no-skips", passed=1, failed=2)
        self.assertIn("FAILED: s3_test\n    unexpected skip: needs MinIO", output)

    def test_a_detached_daemon_counts_toward_the_budget_and_an_overrun_fails_nothing(self):
        self.write({"tests/stages": "unit default 1 - 2 test a\nchat default 1 - 2 test b\n",
                    "tests/times": "daemon 1.0 0.1\ndeleted 1.0 1.0\n"})
        output = self.run_tests("""parley_add_test(daemon unit COMMAND python3 ../burn.py 3.2)
            parley_add_test(idle chat COMMAND true)""", "--record", passed=2, failed=0)
        self.assertRegex(output, r"\nunit .* over budget by \d+ s\nchat +\d+ +0 +2\ngrew: daemon took")
        self.assertRegex((self.top / "tests/times").read_text(), r"\ndaemon \S+ [3-9]\.\d\nidle .*\n$")

    def test_a_slow_machine_is_not_mistaken_for_growth(self):
        self.write({"tests/times": "".join(f"{name} 10 10\n" for name in "abcdef")})
        code = """import results, times
times.print_growth([results.Result(name, "passed", [], 0, 60 if name == "f" else 30) for name in "abcdef"])"""
        output = subprocess.check_output(["env", "PYTHONPATH=tests/runner", "python3", "-Bc", code], cwd=self.top)
        self.assertRegex(output, b"^speed: .* 3.00 times .*\ngrew: f took 60 s .* 30\n$")

    def test_the_longest_tests_start_first(self):
        self.write({"tests/times": "a 1.0 9.0\nb 30.0 1.0\nc 4.0 1.0\n"})
        output = self.run_tests("\n".join(f"parley_add_test({name} process COMMAND true)" for name in "abc"),
                                "--full", passed=3, failed=0)
        self.assertEqual(re.findall(r"Start +\d+: (\w)", output), ["b", "c", "a"])

    def test_flakes_finds_the_real_time_tests_that_changed(self):
        tests = """add_executable(c_test tests/c_test.c)
            parley_add_test(c process COMMAND c_test NEEDS c_test)
            parley_add_test(virtual chat COMMAND c_test NEEDS c_test)
            parley_add_test(node browser COMMAND node a.mjs DIRECTORY ${CMAKE_SOURCE_DIR}/tests)
            parley_add_test(python smoke COMMAND sh -c "true; python3 ../tests/a.py")
            parley_add_test(same process COMMAND sh ../tests/same.sh)
            parley_add_test(argument race
              COMMAND echo 1)"""
        self.write({"tests/c_test.c": '#include "c.h"', "tests/a.mjs": "import './b.mjs';", "tests/a.py": "import b",
                    "tests/b.mjs": "import './c.mjs';", "tests/same.sh": "# Unlike tests/b.py."})
        self.commit(tests)
        command = [self.top / "tests/run", "--flakes", "HEAD", "-N"]
        self.assertIn(b"no selected real-time test changed", subprocess.check_output(command))
        self.write({"tests/c.h": "", "tests/c.mjs": "", "tests/b.py": ""})
        self.register(tests.replace("echo 1", "echo 2"))
        self.assertEqual(re.findall(r"changed: (\w+)", subprocess.check_output(command, text=True)),
                         ["argument", "c", "node", "python"])

    def test_flakes_finds_a_failure_in_the_tenth_run(self):
        tests = TIERS + "\nparley_add_test(flaky process COMMAND sh ../tests/flaky.sh)"
        self.write({"tests/flaky.sh": ""})
        self.commit(tests)
        self.write({"tests/flaky.sh": "echo >>runs; [ $(wc -l <runs) != 10 ]"})
        self.commit(tests)
        self.run_tests(tests, "--flakes", "HEAD~", passed=0, failed=1)

    def test_the_soak_resumes_at_the_same_commit_with_the_same_seed(self):
        tests = """parley_add_test(good soak COMMAND sh -c "echo $PARLEY_SEED >>good")
            parley_add_test(bad soak COMMAND sh -c "echo $PARLEY_SEED >>bad; test -e fixed")
            parley_add_test(partial soak COMMAND sh -c "echo $PARLEY_SEED >>partial; echo skipped: no tape")"""

        def seeds(name):
            return (self.top / "build-test" / name).read_text().split()

        self.commit(tests)
        self.assertIn("1 of 3 tests have passed", self.run_tests(tests, "--soak", passed=2, failed=1))
        self.write({"build-test/fixed": ""})
        self.assertRegex(self.run_tests(tests, "--soak", passed=3, failed=0), "2 of 3 .*\n.*before they passed: bad")
        self.assertEqual([seeds("bad"), seeds("partial")], [seeds("good") * 2] * 2)
        self.assertIn("not recorded", self.run_tests(tests + " # Edited.", "--soak", passed=3, failed=0))
        self.commit(tests)
        self.run_tests(tests, "--soak", passed=3, failed=0)
        self.assertEqual(len(set(seeds("good"))), 3)

    def test_a_soak_that_is_killed_within_a_stage_keeps_its_passes(self):
        tests = """parley_add_test(setup soak COMMAND false)
            set_property(TEST setup PROPERTY FIXTURES_SETUP broken)
            parley_add_test(blocked soak COMMAND true FIXTURES broken)
            parley_add_test(skips soak COMMAND sh -c "exit 77")
            parley_add_test(first soak COMMAND sh -c "until test -e listed; do sleep 0.1; done; mkdir once")
            parley_add_test(second soak COMMAND sh -c "test -e resumed || sleep 600")"""

        def wait_for_record(name):
            deadline = time.monotonic() + 120
            while not any(name in file.read_text() for file in self.top.glob("cache/parley/soak/*")):
                self.assertLess(time.monotonic(), deadline, f"{name} was not recorded")
                time.sleep(0.1)

        self.commit(tests)
        command = [self.top / "tests/run", "--soak", "-j", "5"]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, start_new_session=True) as run:
            try:
                wait_for_record("skips")
                self.assertIn(b"0 of 4 tests", subprocess.check_output([*command, "-N"]))
                self.write({"build-test/listed": ""})
                wait_for_record("first")
            finally:
                os.killpg(run.pid, signal.SIGKILL)
        self.write({"build-test/resumed": ""})
        self.run_tests(tests, "--soak", passed=2, failed=2)
        self.assertNotIn("== soak", self.run_tests(tests, "--soak", "-R", "first|second", passed=2, failed=0))

    def test_the_summary_says_why_a_case_failed(self):
        output = self.run_tests("parley_add_test(node unit COMMAND node --test --test-reporter=tap ../fails.test.mjs)",
                                passed=0, failed=1)
        self.assertRegex(output, "FAILED: node\n.*prints\n.*out of paper")

    def test_skipped_cases_are_listed_in_every_language(self):
        output = self.run_tests("""parley_add_test(c unit COMMAND cases NEEDS cases)
            parley_add_test(node unit COMMAND node --test --test-reporter=tap ../cases.test.mjs)
            parley_add_test(python unit COMMAND python3 ../cases.py)""", passed=3, failed=0)
        for test, reason in ("c", "no tape"), ("node", "no modem"), ("python", "no fax"):
            self.assertRegex(output, f"partly skipped: {test}\n.*skips.*: {reason}\n")

    def test_a_test_that_skips_everything_has_not_passed(self):
        output = self.run_tests("""parley_add_test(c unit COMMAND cases --filter c/skips NEEDS cases)
            parley_add_test(python unit COMMAND python3 ../cases.py -k skips)
            parley_add_test(script unit COMMAND sh -c "echo no pager && exit 77")""", passed=0, failed=0)
        self.assertIn("skipped: script\n    no pager\n", output)
        self.assertNotIn("c/runs", output)

    def test_a_misplaced_test_stops_the_configuration(self):
        for test, message in [("add_test(NAME a COMMAND true)", "has no stage"),
                              ("parley_add_test(a units COMMAND true)", "is not a stage"),
                              (TIERS + "\nparley_add_test(fast chat COMMAND true)", "two tests are named"),
                              ("parley_add_test(a unit COMMAND true NEEDS release)", "second build tree")]:
            self.assertIn(message, self.run_tests(test, passed=0, failed=1))

    def test_a_failed_build_fails_the_run(self):
        self.run_tests(f"{TIERS}\nparley_needs(slow no-such-target)", "--full", passed=2, failed=1)

    def test_an_undeclared_stale_program_fails_the_run(self):
        self.run_tests("parley_add_test(c unit COMMAND cases NEEDS cases)", passed=1, failed=0)
        os.utime(self.top / "build-test/CMakeFiles/cases.dir/cases.c.o", (1, 1))
        self.assertIn("out of date", self.run_tests("parley_add_test(c unit COMMAND cases)", passed=1, failed=1))

    def test_a_process_that_outlives_its_test_is_killed(self):
        output = self.run_tests('parley_add_test(a unit COMMAND sh -c "sleep 600 >&- 2>&- &")', passed=1, failed=0)
        self.assertIn("left running, killed", output)


class Ports(unittest.TestCase):
    def test_systems_that_share_only_the_network_get_different_ranges(self):
        if subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode != 0:
            self.skipTest("this user may not create a mount namespace")
        # The mount hides a clone under /tmp, so Python must not open the script by its absolute path.
        command = ["unshare", "--mount", "sh", "-c", "mount -t tmpfs own /tmp && exec /usr/bin/python3 <reserve_ports"]
        with contextlib.ExitStack() as stack:
            holders = [stack.enter_context(subprocess.Popen(command, cwd=TESTS / "lib", stdout=subprocess.PIPE))
                       for _ in range(3)]
            self.assertEqual(len({int(holder.stdout.readline()) for holder in holders}), 3)


if __name__ == "__main__":
    unittest.main()
