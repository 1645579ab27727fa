"""Keeps the options of `setup`, the HTTPS certificate and the stored settings the same on all machines."""
import hashlib
import json
import re
import sys
from pathlib import Path

from .backups import BACKUP_UNIT, init_repository, is_shared, recovery_members, repository_place
from .certificates import lifetime, public_key
from .cluster import Cluster, Document
from .files import content, old_name, own_number, save, saved, scratch_folder, write_content
from .https import install_web_certificate, manages_https
from .paths import BACKUP_KEY, BACKUP_LOGIN, ETC, RECOVERY_FILE, RELOAD_PENDING, WEB_CERTIFICATE
from .system import Failure, attempt, run, systemctl

SHARED_OPTIONS = ["host", "acme-server", "email", "backup-mount", "rebuilds"]
SHARED_FILES = [BACKUP_KEY, BACKUP_LOGIN]


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:32]


def shareable_certificate() -> str:
    """Return the HTTPS certificate, unless its key is in another file, which the other machines lack."""
    own = content(WEB_CERTIFICATE)
    return own if public_key(own) == attempt("openssl", "pkey", "-pubout", "-passin", "pass:", stdin=own).stdout else ""


def publish_options(cluster: Cluster) -> None:
    files = {path.name: content(path) for path in (*SHARED_FILES, RECOVERY_FILE)}
    options = {name: saved(name) for name in (*SHARED_OPTIONS, "floating-address", "router-id")}
    cluster.update("server", lambda server: server.update(options, files=server.get("files", {}) | files,
                                                          certificate=shareable_certificate()),
                   "changed the options of parley-server")
    save({f"digest-of-{name}": digest(text) for name, text in files.items()})
    save({"digest-of-web.pem": digest(shareable_certificate())})


def follow_backups(cluster: Cluster, *, is_new: bool = False) -> None:
    """Back up to the repository that `setup` last chose on any machine. A new machine may reuse its local folder."""
    files = cluster.get("server")["files"]
    if not (shared := files.get(RECOVERY_FILE.name)):
        # The last `setup` was of version 0.5. The backup service converts that version's settings.
        own = content(RECOVERY_FILE)
        folder = recovery_members(own).get("folder")
        if folder and re.search(rf"(?m)DIR[ =\"']+{re.escape(folder)}[/\"'\s]*$", files.get("backup.env", "")):
            cluster.update("server", lambda server: server["files"].setdefault(RECOVERY_FILE.name, own))
        elif not repository_place():
            raise Failure("it has no repository for backups; run `parley-server setup` on a machine that has one")
        return
    if RECOVERY_FILE.exists() and digest(shared) == saved(f"digest-of-{RECOVERY_FILE.name}"):
        return
    members = recovery_members(shared)
    # The file's paths are not trusted, so that one machine cannot make the others send away unrelated files.
    login = [f"--s3-login={BACKUP_LOGIN}"] if members.get("s3-login") == str(BACKUP_LOGIN) else []
    confirmation = ["--yes"] if is_new and not is_shared(members["folder"]) else []
    with scratch_folder("backups") as scratch:
        write_content(scratch / RECOVERY_FILE.name, shared)
        init_repository(members["folder"], str(scratch / RECOVERY_FILE.name), *login, *confirmation)
    systemctl("enable", "--now", BACKUP_UNIT)
    save({f"digest-of-{RECOVERY_FILE.name}": digest(shared)})


def has_other_repository(server: Document) -> bool:
    """Whether `parley backup init` has changed this machine's repository, but `setup` has not shared that yet."""
    own, shared = (recovery_members(text)
                   for text in (content(RECOVERY_FILE), server["files"].get(RECOVERY_FILE.name, "")))
    return bool(own and shared) and any(own.get(name) != shared.get(name) for name in ("folder", "key-hex"))


def install_files(server: Document) -> list[Path]:
    """Return the files that were changed on this machine. Those are left alone."""
    differing = [path for path in SHARED_FILES if content(path) != server["files"][path.name]]
    edited = [path for path in differing if content(path) and digest(content(path)) != saved(f"digest-of-{path.name}")]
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
