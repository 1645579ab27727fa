"""The console examples about backups, cold history and `parley check` print what the manual shows.

In the manual, `...` stands for any text.
"""
import os
import re
import shutil
from pathlib import Path

from kit import TOP, at, cli, main, run, write_settings
from with_buckets import WithBuckets


class Manual(WithBuckets):
    def check(self, page: str) -> None:
        text = "".join(re.findall(r"(?ms)^ *```console\n(.*?)^ *```", (TOP / f"admin/docs/{page}.md").read_text()))
        text = re.sub(r"(?<!\S)/(?=etc/parley|backup)", f"{Path.cwd()}/", text)
        examples = re.split(r"(?m)^ *\$ ", text)[1:]
        self.assertTrue(examples, page)
        for example in examples:
            command, _, shown = example.partition("\n")
            if "chat restore" in command:
                cli("chat", "delete", "--now", "--yes", self.party).ok()
            printed = run("bash", "-c", command).ok().stdout
            # The page may leave out lines, but not change their order.
            lines = [".*".join(re.escape(part) for part in " ".join(line.split()).split("..."))
                     for line in shown.splitlines()]
            self.assertRegex(" ".join(printed.split()), f"^{'.*'.join(lines)}", command)

    def test_examples(self) -> None:
        etc = Path("etc/parley")
        etc.mkdir(parents=True)
        for name in "logd.ini", "chatd.ini":
            shutil.copy(name, etc)
        shutil.copy("login", etc / "cold.login")
        write_settings(etc / "parley.ini", nodes=at(1))
        os.environ.update(PARLEY_CONFIG=str(etc.absolute() / "parley.ini"), PATH=f"{self.tested}:{os.environ['PATH']}")
        self.party = self.alice.ask("chat.new", key="party", title="Summer party")["c"]
        self.alice.send(self.party, "Who brings the grill?")
        self.check("check")
        self.check("cold-history")
        del os.environ["PARLEY_NODES"]  # A dry run would check these nodes.
        self.check("backup-and-recovery")


main()
