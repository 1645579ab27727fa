"""The disaster test must find the ways in which version 0.3 lost data, or hid a loss."""
import os
import sys
import unittest
from pathlib import Path

from kit import TOP, main, run

OLD = TOP / "build/006b99a"  # tests/upgrade/build_release builds it.

# Seeds, of which one must fail for the given reason: a flipped bit may hit something that is never read.
# When story.py's plan changes, these need new seeds.
BUGS = {
    "a boot in the wrong year deletes messages": ([12, 21], "gone without a report"),
    "an old snapshot overwrites the revocations": ([4], "a rolled-back server wrote to backups"),
    "a damaged log is to be deleted": ([24, 3], "the advice destroys the only copy"),
    "a damaged run counts as healthy": ([11, 39, 43], "status does not report the damage"),
    "a quick backup builds on known damage": ([245], "a backup that was called good"),
    "a lost object counts as healthy": ([1, 2], "status does not report the lost object"),
}


@unittest.skipUnless((OLD / "complete").exists(), "release 0.3 is not built; it needs the git history")
class KnownBugs(unittest.TestCase):
    def test_each_one_is_found(self):
        for bug, (seeds, reason) in BUGS.items():
            with self.subTest(bug):
                done = run(sys.executable, "-B", Path(__file__).with_name("disaster_test.py"), *seeds,
                           env={**os.environ, "PARLEY_BUILD": str(OLD)})
                self.assertRegex(done.out, f"FAILED: .*{reason}")


main()
