"""Which public names a release's user docs show, and which missing names the changelog accounts for."""
import re
from pathlib import Path

USER_DOCS = ("README.md", "admin/docs/*.md", "chatd/PROTOCOL.md", "chatd/REFERENCE.md", "chatd/js/README.md",
             "chatd/python/README.md", "raft/client/README.md")
# The second word of these kinds is a header, a daemon or an HTTP method, which a page need not write beside the name.
LOCATED = ("c-name", "metric", "ops-route", "route", "setting")


def terms(name: str) -> list[str]:
    """Return what a text must contain to refer to a name: its owner, such as a command, and then the name itself."""
    kind, *words = name.split()
    words = words[1:] if kind in LOCATED else words
    if kind == "command":
        return [" ".join(words)]
    if kind == "flag":
        return [" ".join(words[:-1]), words[-1]]
    if kind == "json":
        return [" ".join(["parley", *words[:-1]]), *words[-1].split(".")]
    if kind in ("python", "javascript"):
        return [term for word in words for term in word.split(".") if term != "__init__"]
    return words


def contains(text: str, wanted: list[str]) -> bool:
    def has(term: str) -> bool:
        return term in text and bool(re.search(rf"(?<![\w-]){re.escape(term)}(?![\w-])", text))

    # Examples name an object after its class, as in message.answer().
    called = [f"{wanted[0].lower()}.{wanted[1]}", *wanted[2:]] if len(wanted) > 1 else wanted
    return all(map(has, wanted)) or all(map(has, called))


def code_in(markdown: str) -> str:
    """Return the code blocks and code spans, so that an ordinary word does not count as a name."""
    return "\n".join(re.findall(r"^ *```.*?^ *```|^    [^\n]*|`[^`]+`", markdown, re.M | re.S))


def items_in(markdown: str) -> list[str]:
    """Return the paragraphs, list items and table rows."""
    return re.split(r"\n(?=\n| *(?:[-|]|\d+\.) )", markdown)


def json_keys_in(section: str) -> str:
    """Return the parts of a section that may name the keys of a command's JSON."""
    return "\n".join(re.findall(r"`\w+`|With `--json`, [^.]*", section))


def shown(names: set[str], source: Path) -> set[str]:
    """Return the names that the user docs in this source tree show."""
    pages = [path.read_text() for pattern in USER_DOCS for path in source.glob(pattern) if path.name != "changelog.md"]
    sections = [section for page in pages for section in re.split(r"^(?=##+ )", page, flags=re.M)]
    code = [code_in(section) for section in sections]
    audit = [code_in(item) for page in pages for item in items_in(page) if re.search("audit|recorded as", item)]
    # Where to look for each kind of name, if not in the code of one section.
    places = {
        "audit": audit,
        "audit-string": audit,
        "c-name": [text for text in code if re.search(r"\b(client_\w+|ERR_[A-Z]+|tls_env)\b", text)],
        "close": sections,
        "error": sections,
        "field": sections,
        "flag": [code_in(page) for page in pages],  # The options that many commands share are listed only once.
        "http-header": [text.lower() for text in code],
        "object": sections,
    }

    def is_shown(name: str) -> bool:
        kind, (owner, *members) = name.split()[0], terms(name)
        if kind == "json":
            return any(owner in text and contains(json_keys_in(text), members) for text in sections if "--json" in text)
        if kind == "javascript" and members:  # The README lists the methods of Client without an object.
            call = f"`{members[0]}(" if owner == "Client" else f"{owner.lower()}.{members[0]}("
            return any(call in text and (owner != "Client" or "`Client`" in text) for text in code)
        return any(contains(text, [owner, *members]) for text in places.get(kind, code))

    return set(filter(is_shown, names))


def unannounced(missing: set[str], changelog: str, release: str) -> set[str]:
    """Return the missing names that the changelog does not mention above the section of the recorded release.

    A name and its owner must be written as code, in the same paragraph, list item or table row. The mention of a
    missing command, operation or class also covers its flags, fields or methods.
    """
    newer, heading, _ = changelog.partition(f"\n## {release}\n")
    if not heading:
        raise ValueError(f"the changelog has no section for {release}")
    items = [code_in(item) for item in items_in(newer)]
    announced = [terms(name) for name in missing if any(contains(item, terms(name)) for item in items)]
    return {name for name in missing if not any(terms(name)[:len(gone)] == gone for gone in announced)}
