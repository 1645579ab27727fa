"""Keeps the options of `setup`, the HTTPS certificate and the stored settings the same on all machines."""
import hashlib
import json
import re
import sys
from pathlib import Path

from .backups import backup_setting
from .certificates import lifetime, public_key
from .cluster import Cluster, Document, is_clustered
from .files import content, old_name, own_number, save, saved, write_content
from .https import install_web_certificate, manages_https
from .paths import BACKUP_KEY, BACKUP_LOGIN, BACKUP_SETTINGS, ETC, MANUAL, RELOAD_PENDING, WEB_CERTIFICATE
from .system import Failure, attempt, run

SHARED_OPTIONS = ["host", "acme-server", "email", "backup-mount", "rebuilds"]
SHARED_FILES = [BACKUP_KEY, BACKUP_LOGIN, BACKUP_SETTINGS]
# The backups run as root, so a stored backup.env must neither load code, nor send away files from outside ETC.
WORD = r"""[^\s"'\\]"""
OWN_FILE = rf"{re.escape(str(ETC))}(/\w[\w.-]*)+"
BACKUP_OPTION = (rf"--(key|[\w-]+-login)(=| +){OWN_FILE}|--([\w-]+-region|keep-\w+)(=| +)\w[\w-]*"
                 rf"|--(s3-endpoint|cold-bucket|[\w-]+-proxy)(=| +)https?://{WORD}+")
SHARED_VARIABLES = {  # Patterns for names and their values. The first name that matches counts.
    r"PARLEY_BACKUP_DIR": rf"(/|s3://)({WORD}| )*",
    r"PARLEY_BACKUP_(SETTINGS|OBJECTS)": rf"{re.escape(str(ETC))}/?",
    r"PARLEY_BACKUP_(\w*OPTIONS|KEEP)": rf"( *({BACKUP_OPTION})( |$))* *",
    r"PARLEY_BACKUP_\w+": rf"\w+(\s+[#;]({WORD}|\s)*)?",
    r"AWS_\w+_FILE": OWN_FILE,
    r"AWS_\w+|SSL_CERT_FILE|TZ": rf"{WORD}+",
}


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:32]


def shareable_certificate() -> str:
    """Return the HTTPS certificate, unless its key is in another file, which the other machines lack."""
    own = content(WEB_CERTIFICATE)
    return own if public_key(own) == attempt("openssl", "pkey", "-pubout", "-passin", "pass:", stdin=own).stdout else ""


def publish_options(cluster: Cluster) -> None:
    files = {path.name: content(path) for path in SHARED_FILES}
    if is_clustered():  # A single machine may keep any backup.env until it invites others.
        check_shareable({"files": files})
    options = {name: saved(name) for name in (*SHARED_OPTIONS, "floating-address", "router-id")}
    cluster.update("server", lambda server: server.update(options, files=files, certificate=shareable_certificate()),
                   "changed the options of parley-server")
    save({f"digest-of-{name}": digest(text) for name, text in files.items()})
    save({"digest-of-web.pem": digest(shareable_certificate()), "backup-dir": backup_setting("DIR")})


def check_shareable(server: Document) -> None:
    """Accept only plain lines in backup.env, because systemd must not read any of them differently."""
    for line in re.split(r"[\r\n]", server.get("files", {}).get(BACKUP_SETTINGS.name, "")):
        name, _, text = (part.strip(" \t") for part in line.partition("="))
        if re.fullmatch(r"[ \t]*([#;].*)?", line):
            continue
        text = re.sub(r"""^(["'])(.*)\1$""", r"\2", text)
        allowed = next((pattern for names, pattern in SHARED_VARIABLES.items() if re.fullmatch(names, name)), None)
        if not allowed or text and not re.fullmatch(allowed, text):
            raise Failure(f"the shared {BACKUP_SETTINGS.name} may not set {name}{' to this value' if allowed else ''}; "
                          f'see "Backups" in {MANUAL}/cluster.md. Correct that line on the machine that has it, and '
                          "run `parley-server setup` there.")


def install_files(server: Document) -> list[Path]:
    """Return the files that were changed on this machine. Those are left alone."""
    differing = [path for path in SHARED_FILES if content(path) != server["files"][path.name]]
    edited = [path for path in differing if content(path) and digest(content(path)) != saved(f"digest-of-{path.name}")]
    if BACKUP_SETTINGS in differing and BACKUP_SETTINGS not in edited:
        check_shareable(server)
    for path in SHARED_FILES:
        own, stored = content(path), server["files"][path.name]
        if path in edited:
            continue
        if stored and own != stored:
            if own and path == BACKUP_KEY:  # Earlier backups still need it.
                write_content(old_name(path), own)
            write_content(path, stored)
        save({f"digest-of-{path.name}": digest(stored)})
    return edited


def exchange_certificate(cluster: Cluster, server: Document) -> None:
    """The newest certificate wins, whichever machine got it. An operator's own is shared only by `setup`."""
    host, stored, own = server["host"], server["certificate"], content(WEB_CERTIFICATE)
    if stored == own:
        return
    if not manages_https():
        if not own or digest(own) == saved("digest-of-web.pem"):
            install_web_certificate(stored, host, forced=True)
        return
    # Authorities backdate by different amounts, so the first certificate of a new one may look older.
    install_web_certificate(stored, host, forced=saved("acme-server") != server["acme-server"])
    if lifetime(own := content(WEB_CERTIFICATE), host) > lifetime(stored, host):
        if not shareable_certificate():
            raise Failure(f"{WEB_CERTIFICATE} lacks its private key, so the other machines cannot use it")
        server["certificate"] = cluster.update(
            "server", lambda latest: latest["certificate"] == stored and latest.update(certificate=own))["certificate"]


def install_options(cluster: Cluster, server: Document) -> list[Path]:
    """Return the same as install_files."""
    exchange_certificate(cluster, server)
    if server["certificate"] == content(WEB_CERTIFICATE):
        save({"digest-of-web.pem": digest(server["certificate"])})
    save({name: server[name] for name in SHARED_OPTIONS})
    return install_files(server)


def import_settings(*options: str) -> None:
    """The messages go to stderr, so that a token can go through a pipe."""
    result = json.loads(run("parley", "config", "import", "--json", *options))
    if result["moved"]:
        print(f"All machines now share these settings: {', '.join(result['moved'])}. Change them with "
              "`parley config set`.", file=sys.stderr)
    for name, reason in result["kept"].items():
        print(f"Warning: this machine keeps its own `{name}` setting: {reason}", file=sys.stderr)


def apply_settings() -> None:
    """Write the settings of `parley config` to this machine, and schedule a reload if they have changed."""
    result = json.loads(run("parley", "config", "apply", "--machine", str(own_number()), "--json"))
    current = digest(content(ETC / "shared.ini"))  # An interrupted run may have missed `changed`.
    if result["changed"] or current != saved("digest-of-shared.ini"):
        RELOAD_PENDING.touch()
        save({"digest-of-shared.ini": current})
    if result["rejected"]:
        raise Failure(f"this machine rejects the stored settings: {result['rejected']}; see `parley config status`")
