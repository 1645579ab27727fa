#!/usr/bin/env python3
"""Regenerate the reference parts of cli.md and configuration.md from the help that the option tables produce.

The text above the marker line of each page is written by hand, and is kept.
"""
import argparse
import difflib
import re
import subprocess
import sys
import textwrap
from dataclasses import dataclass
from pathlib import Path

MARKER = "<!-- The rest is generated from the option tables. Edit those, then run `ninja -C build docs`. -->\n"


@dataclass(frozen=True)
class Option:
    name: str  # Without the dashes.
    value: str
    text: str
    default: str


def run(program: Path, *words: str) -> str:
    return subprocess.run([program, *words], check=True, stdout=subprocess.PIPE, text=True, timeout=60).stdout


def entries(text: str) -> list[tuple[str, str]]:
    """Return both columns of each line of the form "  LEFT  help"."""
    return re.findall(r"^  (\S.*?)  +(\S.*)$", text, re.M)


def sections(text: str) -> dict[str, str]:
    """Split help at its headings. What precedes the first one has the title ""."""
    parts = re.split(r"^(\S.*):\n", text, flags=re.M)
    return dict(zip(["", *parts[1::2]], parts[::2]))


def options(text: str) -> list[Option]:
    found = []
    for left, right in entries(text):
        name, _, value = left.removeprefix("--").partition(" ")
        right, _, default = right.partition(" (default: ")
        if right.endswith(" (required)"):
            right, default = right.removesuffix(" (required)"), "**required**"
        found.append(Option(name, value, right, default.removesuffix(")")))
    return found


def prose(text: str) -> str:
    """Put flags, URLs and anything that Markdown would interpret into code spans."""
    literal = r"`[^`]*`|<[\w-]+>|\b\w+://[^\s)]*[\w/]|(?<![\w-])--[a-z][\w-]*|\*"
    return re.sub(literal, lambda match: f"`{match[0].strip('`')}`", text)


def sentence(text: str) -> str:
    return prose(text[0].upper() + text[1:]) + "."


def table(header: list[str], rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |" for row in [header, *rows]]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])


def default_of(option: Option) -> str:
    if option.value == "BYTES" and option.default.isdigit():
        for unit, size in (("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)):
            if int(option.default) % size == 0:
                return f"{option.default} ({int(option.default) // size} {unit})"
    return option.default if option.default == "**required**" else prose(option.default)


def option_table(rows: list[Option], as_settings: bool = False) -> str:
    dashes, separator = ("", " = ") if as_settings else ("--", " ")
    return table(["Setting" if as_settings else "Option", "Description", "Default"], [
        [f"`{dashes}{row.name}{separator + row.value if row.value else ''}`",
         sentence(row.text), default_of(row)] for row in rows])


def daemon_blocks(program: Path) -> list[str]:
    blocks = [f"## {program.name} settings"]
    flags = []
    for title, text in sections(run(program, "--help")).items():
        rows = options(text)
        settings = [row for row in rows if row.value and row.name != "config"]
        flags += [row for row in rows if row not in settings]
        if settings and title:
            blocks.append(f"### {title}")
        if settings:
            blocks.append(option_table(settings, as_settings=True))
    return [*blocks, f"### {program.name} flags that are not settings", option_table(flags)]


def command_blocks(name: str, text: str, common: list[Option]) -> list[str]:
    parts = sections(text.partition("\nexit codes: ")[0])
    if "example" not in parts:
        sys.exit(f"`parley {name}` has no example: add one to its struct command")
    usage, *paragraphs = parts[""].strip().split("\n\n")
    blocks = [f"### parley {name}", f"```text\n{usage}\n```"]
    blocks += [textwrap.fill(prose(" ".join(paragraph.split())), 120, break_on_hyphens=False)
               for paragraph in paragraphs]
    rows = options(parts.get("options", ""))
    shared = [row for row in rows if row in common]
    if len(shared) < len(rows):
        blocks.append(option_table([row for row in rows if row not in shared]))
    if shared == common:
        blocks.append("Accepts all [common options](#common-options).")
    elif shared:
        blocks.append("[Common options](#common-options): " + ", ".join(f"`--{row.name}`" for row in shared) + ".")
    return [*blocks, f"```sh\n{textwrap.dedent(parts['example']).strip()}\n```"]


def cli_blocks(program: Path) -> list[str]:
    overview, *helps = re.split(r"^usage: ", run(program, "help", "--all"), flags=re.M)[1:]
    # A name ends where its arguments begin.
    by_name = {re.split(r" (?![a-z-]+\s)", text.removeprefix("parley "))[0].partition("\n")[0]: text
               for text in helps}
    common = options(sections(by_name["status"])["options"])  # It has no options of its own.
    index = ["## All commands"]
    details = ["## Common options", option_table(common)]
    names = iter(by_name)
    for title, text in list(sections(overview).items())[1:]:
        group = [(next(names), summary) for left, summary in entries(text) if left != "version"]
        index.append(table([title, ""], [[f"[`{name}`](#parley-{name.replace(' ', '-')})", sentence(summary)]
                                         for name, summary in group]))
        details.append(f"## {title}")
        for name, _ in group:
            details += command_blocks(name, by_name[name], common)
    codes = re.findall(r"(\d+) ([^,\n]+)", overview.partition("\nexit codes: ")[2])
    return [*index, "## Exit codes", table(["Code", "Meaning"], [[code, sentence(text)] for code, text in codes]),
            *details]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the folder that contains parley, logd and chatd")
    parser.add_argument("--check", action="store_true", help="change nothing, and fail if a page is out of date")
    args = parser.parse_args()
    build = args.build.resolve()
    pages = {"cli.md": cli_blocks(build / "parley"),
             "configuration.md": daemon_blocks(build / "logd") + daemon_blocks(build / "chatd")}
    stale = False
    for name, blocks in pages.items():
        page = Path(__file__).with_name(name)
        old = page.read_text()
        if MARKER not in old:
            sys.exit(f"{page} lacks this line: {MARKER}")
        new = old.partition(MARKER)[0] + MARKER + "\n" + "\n\n".join(blocks) + "\n"
        if not args.check:
            page.write_text(new)
        elif new != old:
            stale = True
            sys.stdout.writelines(difflib.unified_diff(old.splitlines(True), new.splitlines(True), name, "expected"))
            print(f"{page} is out of date: run `ninja -C build docs`")
    return int(stale)


if __name__ == "__main__":
    sys.exit(main())
