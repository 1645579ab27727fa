"""The image's `backups` command, run outside a container."""
import os
from pathlib import Path

from kit import BUILD, TOP, OneNodeCase, main, run


class Backups(OneNodeCase):
    def test_revocations_are_recorded_despite_flags_that_only_a_backup_accepts(self):
        for folder in "bin", "settings":
            Path(folder).mkdir()
        for daemon in "logd", "chatd":
            Path(f"settings/{daemon}.ini").write_text(f"[{daemon}]\n")
        # This stand-in copies the backups after the first round, and ends the loop after the second.
        sleep = Path("bin/sleep").resolve()
        sleep.write_text("#!/bin/sh\n[ ! -e first ] && cp -r backups first\n")
        sleep.chmod(0o755)

        result = run(TOP / "admin/container/entrypoint", "backups", "backups", "--rate", 64, "--quick",
                     "--settings=settings", "--objects", "settings", "--key", self.cluster.secret,
                     env={**os.environ, "PATH": f"{sleep.parent}:{BUILD}:{os.environ['PATH']}"})
        result.want("the first round makes a backup", 1, "backup 1")
        self.assertIn("revocations/latest", run("diff", "-rq", "first", "backups").stdout, result)


main()
