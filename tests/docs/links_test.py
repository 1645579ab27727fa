#!/usr/bin/env python3
"""The repository has no broken links, and links.py reports each kind of broken link."""
import tempfile
import unittest
from pathlib import Path

import links

TARGET = "# A `code` heading, too\n## Twice\n## Twice\n```sh\n# comment\n```\n"

# What the programs, units and alerts of releases 0.2 to 0.4 tell people to read; 0.1 names nothing. Never remove one.
RELEASED = {
    "admin/DEPLOY.md": [],
    "admin/NOTICES.md": [],
    "admin/docs/README.md": [],
    "admin/docs/backup-and-recovery.md": ["restore-a-backup", "schedule-backups"],
    "admin/docs/configuration.md": [],
    "admin/docs/containers.md": [],
    "admin/docs/encryption-at-rest.md": [],
    "admin/docs/install.md": ["install-on-one-machine", "other-systems"],
    "admin/docs/one-machine.md": [],
    "admin/docs/scaling.md": ["add-nodes"],
    "admin/docs/search.md": [],
    "admin/docs/troubleshooting.md": ["a-disk-is-damaged", "if-most-replicas-were-restored", "possible-loss"],
    "admin/docs/upgrading.md": [],
    "admin/docs/user-groups.md": [],
    "chatd/ENCRYPTION.md": [
        "encryption-devices", "identities", "key-queues", "limits", "secret-storage", "the-counter",
        "who-can-reach-whom"],
    "chatd/PROTOCOL.md": [
        "activity", "also-send-to-channel", "application-streams", "archiving-and-deleting", "bots", "calls",
        "cold-history", "custom-emoji", "deleting-in-a-thread", "errors", "files", "group-direct-messages", "groups",
        "guests", "history", "ids", "keywords", "lean-connections", "link-previews", "logging-in", "mentions",
        "mentions-that-stay-unread", "profile-photos", "read-receipts", "reading-before-joining",
        "reminders-and-scheduled-messages", "search", "slacks-format"],
}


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

    def test_pages_and_headings_that_releases_name_still_exist(self) -> None:
        for page, anchors in RELEASED.items():
            self.assertEqual(set(anchors) - links.anchors_of(links.SOURCE / page), set(), page)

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
