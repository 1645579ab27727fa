#!/usr/bin/env python3
"""The repository has no broken links, and links.py reports each kind of broken link."""
import tempfile
import unittest
from pathlib import Path

import links

TARGET = "# A `code` heading, too\n## Twice\n## Twice\n```sh\n# comment\n```\n"


def findings(top: Path) -> list[str]:
    names = links.files_of(top)
    return [*links.broken_links(top, names), *links.broken_mentions(top, names)]


def findings_in(name: str, text: str) -> list[str]:
    with tempfile.TemporaryDirectory() as folder:
        top = Path(folder)
        (top / "docs").mkdir()
        (top / "docs/target.md").write_text(TARGET)
        (top / name).write_text(text)
        return findings(top)


class Links(unittest.TestCase):
    def test_the_repository_has_no_broken_links(self) -> None:
        found = findings(links.SOURCE)
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_valid_links_and_code_are_accepted(self) -> None:
        text = ("# Top\n[a](target.md#a-code-heading-too) [b](../docs/target.md#twice-1) [c](#top) [d](../docs/)\n"
                "[e](https://example.org/x.md) `f[0](gone)`\n```\n[g](gone)\n```\n")
        self.assertEqual(findings_in("docs/page.md", text), [])

    def test_each_broken_link_is_reported_with_its_line(self) -> None:
        for link in ("[a](gone.md)", "[`a`](target.md)", "![a](gone.png)", "[a](#gone)", '<img src="gone.png">',
                     "[a]: gone.md", "[a](docs/target.md#comment)", "[a](docs/target.md#twice-2)"):
            found = findings_in("page.md", f"```\n```\n{link}\n")
            self.assertEqual([line.split(" ")[0] for line in found], ["page.md:3:"], link)

    def test_pages_named_in_other_files_must_exist(self) -> None:
        for prefix in ("", "docs/", "$top/docs/", "../docs/", '"/docs/', "file:/usr/share/doc/parley/docs/"):
            self.assertEqual(findings_in("script", f"see {prefix}target.md#twice."), [], prefix)
            for wrong in ("gone.md", "old/target.md", "target.md#gone"):
                self.assertEqual(len(findings_in("script", f"see {prefix}{wrong}.")), 1, prefix + wrong)


if __name__ == "__main__":
    unittest.main()
