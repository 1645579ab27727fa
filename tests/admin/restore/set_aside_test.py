"""`parley status` names the old data on a machine until the operator deletes it."""
from pathlib import Path

from kit import OneNodeCase, cli, main


class SetAside(OneNodeCase):
    def test_old_data_directories_are_named_until_they_are_gone(self) -> None:
        folder = self.cluster.folder(1)
        old = [Path(f"{folder}.old"), Path(f"{folder}.old-20270108-120000")]
        Path(f"{folder}.older").mkdir()
        self.assertNotIn("data_leftover", self.conditions())
        for path in old:
            path.mkdir()
        self.assertRegex(cli("status").ok().stdout, rf"warning: .*{old[0].name}, .*{old[1].name}")
        for path in old:
            self.assertIn("data_leftover", self.conditions())
            path.rmdir()
        self.assertNotIn("data_leftover", self.conditions())


main()
