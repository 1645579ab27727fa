"""The manual's console examples print what it shows, and the commands, options and settings that it names exist.

In an example's output, `...` stands for any text. tests/admin/readme_test runs the examples that need several machines.
"""
import os
import re
import unittest
from collections.abc import Iterator

from kit import BUILD, DATA, TOP, WORK, User, cli, dev, helper, main, run, until, zipped

DOCS = TOP / "admin/docs"
PAGES = {page.stem: page.read_text().replace("\\\n", "") for page in sorted(DOCS.glob("*.md"))}
ETC = WORK / "etc"
# Commands that can address a cluster get this test's.
SHELL = """
parley() {
    case $1:$2 in
        ca:* | cert:new | data-key:* | config:* | token:alice) command parley "$@" ;;
        *) command parley "$@" --dir "$DATA" ;;
    esac
}
sudo() { "${@:3}"; }
"""


def blocks(page: str, language: str) -> list[str]:
    return re.findall(rf"^ *```{language}\n(.*?)^ *```", PAGES[page], re.M | re.S)


def examples(page: str) -> Iterator[tuple[str, str]]:
    """Yield each console command with the output that the page shows."""
    for block in blocks(page, "console"):
        for example in re.split(r"(?m)^ *\$ ", block)[1:]:
            command, _, output = example.partition("\n")
            yield command, output


def localize(text: str) -> str:
    return text.replace("/etc/parley", str(ETC)).replace(" /backup", " backup")


def write_slack_export() -> None:
    names = ["Ana", "Bob"]
    day = [{"user": name, "ts": f"150000000{i}.0", "text": "hello"} for i, name in enumerate(names)]
    zipped("slack-export.zip", {
        "users.json": [{"id": name, "name": name, "profile": {"email": f"{name}@example.org"}} for name in names],
        "channels.json": [{"id": "C1", "name": "launch", "members": names}],
        "launch/2017-07-14.json": [*day, {"subtype": "channel_join"}]})


class Examples(unittest.TestCase):
    def check(self, page: str, start: str | tuple[str, ...] = "", code: int = 0) -> None:
        """Run the page's commands that begin with `start`."""
        chosen = [example for example in examples(page) if example[0].startswith(start)]
        self.assertTrue(chosen, page)
        env = {**os.environ, "PATH": f"{BUILD}:{os.environ['PATH']}", "DATA": str(DATA)}
        for command, output in chosen:
            with self.subTest(page=page, command=command):
                result = run("bash", "-c", SHELL + localize(command), cwd=WORK, env=env).want(command, code)
                parts = [re.escape(" ".join(part.split())) for part in localize(output or "...").split("...")]
                printed = " ".join((result.stderr if code else result.stdout).split())
                self.assertRegex(printed, f"^{'.*'.join(parts)}$")

    def test_commands_on_a_cluster(self) -> None:
        dev(partitions=1).ok()
        for title in "general", "Operations":
            User("alice").ask("chat.new", key=title, title=title)
        zoe = re.search(r"#reset=(\w+)", helper("user", "add", "Zoe Miller"))
        assert zoe
        helper("user", "set-login", f"u/{zoe[1]}", "zoe")
        until(lambda: cli("status", "--dir", DATA).code == 0, "the cluster is healthy")
        # webhook_test.py runs curl, and doctor.test.mjs runs the checks that need a service.
        self.check("integrations", ("parley bot", "parley webhook", "parley app", "parley command"))
        self.check("buttons")
        User("alice").ask("send", c="d/alice/bob", key="hello", k="msg", b={"text": "Hello"})
        self.check("limits", "parley top")
        (ETC / "shop.secret").write_text("s" * 64)
        self.check("authentication", ("parley invite", "parley user", "parley org", "parley sso", "parley token"))
        self.check("notifications", ("parley org", "parley doctor webpush"))
        self.check("security", ("parley org", "parley cert list", "parley cert revoke", "parley audit --user",
                                "parley retention"))
        write_slack_export()
        for page in "admin-console", "import-and-export", "user-groups", "upgrading":
            self.check(page)

    def test_keys_and_certificates(self) -> None:
        self.check("security", ("parley ca", "parley cert new"))
        self.check("encryption-at-rest")

    def test_errors_in_settings(self) -> None:
        settings = re.sub(r"(?m)^ +", "", blocks("configuration", "ini")[0])
        (ETC / "chatd.ini").write_text(settings.replace("5000", "5k").replace("/usr/share/parley", str(BUILD)))
        self.check("configuration", "sudo", code=2)
        (ETC / "logd.ini").write_text("[logd]\nnode = 1\nmemory = 1M\n")
        self.check("troubleshooting", "logd", code=2)


class Names(unittest.TestCase):
    """docs_current_test keeps the two references equal to the programs' help."""

    def test_commands_and_options_exist(self) -> None:
        sections = dict(re.findall(r"^### parley (.*?)\n(.*?)(?=^##|\Z)", PAGES["cli"], re.M | re.S))
        common = PAGES["cli"].split("\n## Common options")[1].split("\n## ")[0] + " --help "
        for page in PAGES.keys() - {"cli"}:
            code = "\n".join(blocks(page, "(?:sh|console)"))
            lines = re.findall(r"(?m)(?:^ *|\$ |\$\(|\| |build/)parley ([a-z][^\n|&;#)]*)", code)
            text = re.sub(r"(?s)\| old command \|.*?\n\n", "", PAGES[page])  # The changelog lists removed commands.
            for line in lines + re.findall(r"`parley ([a-z][^`&]*)", text):
                words = " ".join(line.split()) + " "
                if words.startswith("help ") or any(name.startswith(words.removesuffix("... ")) for name in sections):
                    continue  # This names a family of commands.
                with self.subTest(page=page, command=line):
                    names = [name for name in sections if words.startswith(name + " ")]
                    self.assertTrue(names, "no such command")
                    known = re.findall(r"--[\w-]+", sections[max(names, key=len)] + common)
                    self.assertEqual(set(re.findall(r" (--[\w-]+)", words)) - set(known), set())

    def test_settings_exist(self) -> None:
        known = set(re.findall(r"(?m)^\| `([\w-]+) = ", PAGES["configuration"]))
        for page in PAGES:
            used = set(re.findall(r"(?m)^ *([\w-]+) = ", "".join(blocks(page, "ini"))))
            self.assertEqual(used - known, set(), page)


if __name__ == "__main__":
    ETC.mkdir()
    main()
