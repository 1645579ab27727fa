"""The image's `backups` command, run outside a container."""
import os
from pathlib import Path

from kit import BUILD, TOP, OneNodeCase, main, run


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

        result = run(TOP / "admin/container/entrypoint", "backups", "backups", "--rate", 64, "--quick",
                     "--settings=settings", "--objects", "settings", "--key", self.cluster.secret,
                     env={**os.environ, "PATH": f"{Path('bin').resolve()}:{os.environ['PATH']}"})
        result.want("the first round makes a backup", 1, "backup 1")
        self.assertIn("revocations/latest", run("diff", "-rq", "first", "backups").stdout, result)


main()
