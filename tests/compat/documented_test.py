"""Only documented names are recorded, and only the changelog's newer sections can account for a missing one."""
import tempfile
import unittest
from pathlib import Path

from documented import shown, unannounced

COMMAND, FLAG, OTHER_FLAG = "command parley keep", "flag parley keep --days", "flag parley audit --days"


def changelog(new: str, old: str = "") -> str:
    return f"# Changelog\n\n## 0.6\n\n{new}\n\n## 0.5\n\n{old}\n"


class Changelog(unittest.TestCase):
    def test_a_mention_accounts_for_a_missing_name(self) -> None:
        for name, text in ((COMMAND, "Use `parley retention` instead of\n`parley keep`."),
                           (FLAG, "| `--days` | `--age` | `parley keep`, `parley dev` |"),
                           ("setting chatd reach", "- `reach` is gone."),
                           ("answer chat.get role", "`chat.get` no longer returns `role`."),
                           ("javascript Streams.info", "`streams.info()` is gone.")):
            self.assertEqual(unannounced({name}, changelog(text), "0.5"), set(), name)
            self.assertEqual(unannounced({name}, changelog("Nothing is gone."), "0.5"), {name})

    def test_an_older_section_does_not_count(self) -> None:
        self.assertEqual(unannounced({COMMAND}, changelog("", "`parley keep`"), "0.5"), {COMMAND})

    def test_prose_and_longer_names_do_not_count(self) -> None:
        for text in "parley keep", "`parley keeper`", "`parley keep-all`", "`parley org keep`":
            self.assertEqual(unannounced({COMMAND}, changelog(text), "0.5"), {COMMAND}, text)

    def test_a_flag_needs_its_command_beside_it(self) -> None:
        for text in "`parley keep`\n\n`--days`", "| `parley keep` |\n| `--days` |", "- `parley keep`\n- `--days`":
            self.assertEqual(unannounced({FLAG}, changelog(text), "0.5"), {FLAG}, text)

    def test_a_missing_command_covers_only_its_own_flags(self) -> None:
        self.assertEqual(unannounced({COMMAND, FLAG, OTHER_FLAG}, changelog("`parley keep`"), "0.5"), {OTHER_FLAG})

    def test_the_recorded_release_needs_a_section(self) -> None:
        with self.assertRaises(ValueError):
            unannounced(set(), changelog(""), "0.4")


class Recording(unittest.TestCase):
    def test_only_code_in_the_user_docs_shows_a_name(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            top = Path(folder)
            (top / "admin/docs").mkdir(parents=True)
            (top / "admin/docs/cli.md").write_text("Run `parley keep --days 9`, but not parley dev.\n")
            (top / "admin/docs/changelog.md").write_text("`parley top`\n")
            (top / "admin/README.md").write_text("`parley audit --days`\n")
            names = {COMMAND, FLAG, OTHER_FLAG, "command parley dev", "command parley top"}
            self.assertEqual(shown(names, top), {COMMAND, FLAG})


if __name__ == "__main__":
    unittest.main()
