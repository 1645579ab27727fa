"""Rebuilds a cluster on this machine, from a backup or from its own data."""
import argparse
import getpass
import os
import shutil
import sys
from pathlib import Path

from .backups import BACKUP_UNIT, bucket_options, recovery_members, repository_place
from .certificates import discard_certificates, renew_internal_certificates
from .cluster import Cluster, LOCAL_NODE, set_nodes
from .files import (SETTINGS_HEADER, change, content, old_name, save, saved, set_aside, value, values, write,
                    write_content)
from .https import https_settings
from .network import is_own_address, probe_port, without_port
from .node import has_data, has_grown, set_identity
from .paths import (AUTHORITY, BACKUP_ENVIRONMENT, BACKUP_KEY, CLUSTER_ID, DATA, DEFAULT_BACKUPS, ETC, KEEPALIVED,
                    RECOVERY_FILE, SETTINGS, STATE, TRUSTED)
from .system import Failure, attempt, is_enabled, run, show, systemctl


def restore_key(options: argparse.Namespace, scratch: Path) -> Path:
    """Return the file with the backup's key. A key that may be mistyped is not installed before it has worked."""
    if options.backup_key:
        write_content(scratch / "key", Path(options.backup_key).read_bytes().decode("latin-1"))
        if members := recovery_members(content(scratch / "key")):
            write_content(scratch / "key", bytes.fromhex(members.get("key-hex", "")).decode("latin-1"))
    elif BACKUP_KEY.exists():
        return BACKUP_KEY
    elif sys.stdin.isatty():
        write(scratch / "key", getpass.getpass("Paste the key of the backup (backup.key): ").strip() + "\n")
    else:
        raise Failure(f"add --backup-key with the recovery file, or copy the key of the backup to {BACKUP_KEY} first")
    return scratch / "key"


def restore_source(options: argparse.Namespace, key: Path = BACKUP_KEY) -> list[str]:
    """Return the folder to restore from, followed by the options that open it."""
    return [options.restore, *bucket_options(options, options.restore), "--key", str(key)]


def make_standalone(folder: Path) -> None:
    """Turn the settings of any machine into those of the first one in a new cluster."""
    change(folder / SETTINGS.name, {name: [] for name in ("machine", "id", "token", "joining", "retired")})
    for name in "chatd.ini", "parley.ini":
        change(folder / name, {"nodes": [LOCAL_NODE]})
    set_identity(folder, 1, "127.0.0.1")
    discard_certificates(folder, 1)


def check_cluster_is_lost(folder: Path) -> None:
    """Going back to a backup would lose what the surviving machines still have."""
    for client in filter(None, value(folder / "parley.ini", "nodes").replace(" ", "").split(",")):
        host = without_port(client)
        if probe_port(host, int(client.rpartition(":")[2])) == "open" and not is_own_address(host):
            raise Failure(f"the old cluster's node at {client} is still running, and may have newer data. Nothing was "
                          "changed. If most machines work, use `parley-server join` to replace the lost ones. To "
                          "continue without that node, run `systemctl disable --now logd chatd` on its machine.")


def restore_settings(source: list[str], place: str, backup_dir: str | None = None, *,
                     has_floating_address: bool = False, salvage: bool = False) -> None:
    """Take the settings and secrets from the backup at `place`, if it has any."""
    draft = STATE / "restored-settings"
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir(mode=0o700)
    try:
        try:
            run("parley", "backup", "settings", source[0], draft, *source[1:])
        except Failure as failure:
            if not salvage:
                raise
            run("parley", "backup", "list", *source)  # A wrong key or folder is not damage.
            print(f"Warning: {failure}")
        if not all((draft / name).exists() for name in ("logd.ini", "chatd.ini", "parley.ini")):
            print("Warning: the backup has no settings files, so this machine gets new ones. Check `parley config "
                  "get` afterward, and set what is missing, such as LDAP and email.")
            return
        check_cluster_is_lost(draft)
        if not (draft / SETTINGS.name).exists():
            # It was installed step by step, so the backup lacks the authority's key.
            (draft / TRUSTED.name).unlink(missing_ok=True)
            discard_certificates(draft, 1)
            shutil.rmtree(draft / AUTHORITY.name, ignore_errors=True)
            change(draft / "logd.ini", {"dir": [str(DATA)], "client": []})
            write(draft / SETTINGS.name, SETTINGS_HEADER)
        for path in CLUSTER_ID, KEEPALIVED:
            (draft / path.name).unlink(missing_ok=True)
        if (floating := value(draft / SETTINGS.name, "floating-address")) and not has_floating_address:
            print(f"The old cluster had a floating address. This one uses it only with --floating-address {floating}.")
        change(draft / SETTINGS.name, {"floating-address": [], "rebuilding": ["yes"]})
        if values(draft / "logd.ini", "client") != [LOCAL_NODE]:
            print("The backup is restored to this machine alone, which serves HTTPS itself.")
            change(draft / "chatd.ini", {"proxy": [], "tls-key": [], **https_settings()})
            make_standalone(draft)
        previous = repository_place(draft)
        # A restore from a copy proves nothing about the cluster that owns the original.
        if previous not in ("", DEFAULT_BACKUPS) and previous.rstrip("/") != place.rstrip("/"):
            if not backup_dir:
                print(f"Warning: new backups go to this machine's disk, because the old server may still be using "
                      f"{previous}. To change that, run setup again with --backup-dir.")
            (draft / RECOVERY_FILE.name).unlink(missing_ok=True)
            if (draft / BACKUP_ENVIRONMENT.name).exists():
                change(draft / BACKUP_ENVIRONMENT.name, {"PARLEY_BACKUP_DIR": []})
        # server.ini goes first, so that the next run accepts what an interrupted one left.
        for path in sorted(draft.iterdir(), key=lambda path: path.name != SETTINGS.name):
            if not os.path.lexists(ETC / path.name):
                copy = ETC / f"{path.name}.new"
                run("cp", "--archive", "--no-target-directory", path, copy)
                run("sync", "--file-system", ETC)
                copy.rename(ETC / path.name)
        print(f"Restored the settings in {ETC}.")
    finally:
        shutil.rmtree(draft)


def prepare_restore(options: argparse.Namespace, scratch: Path) -> list[str]:
    """Return the arguments of `parley restore`."""
    place = options.restore
    if Path(place).is_file():
        run("parley", "backup", "list", place)  # This explains what is wrong with a file.
        place, options.backup_key = recovery_members(content(Path(place)))["folder"], options.restore
    key = restore_key(options, scratch)
    source = restore_source(options, key)
    if place != options.restore and options.s3_login:
        source += ["--s3-login", options.s3_login]
    if not CLUSTER_ID.exists():
        restore_settings(source, place, options.backup_dir, salvage=options.salvage,
                         has_floating_address=options.floating_address not in (None, "none"))
        if not BACKUP_KEY.exists():
            write_content(BACKUP_KEY, content(key))
        save({"rebuilding": "yes"})
    elif not has_data() and (options.machines or not has_grown()):
        run("parley", "backup", "list", *source)
        check_cluster_is_lost(ETC)
        save({"rebuilding": "yes"})
        run("systemctl", "stop", "chatd", "logd")
        if has_grown():
            make_standalone(ETC)
    if options.revocations:
        source += ["--revocations", options.revocations]
    return [*source, "--salvage"] if options.salvage else source


def undo_recovery() -> None:
    """Make this machine a member of its old cluster again, whose other machines may still return."""
    old = saved("recovering-from")
    systemctl("disable", "--now", "logd")
    save({"moving-data": "yes"})
    run("find", f"{DATA}/", "-mindepth", "1", "-delete")
    if attempt("cp", "--archive", "--link", f"{old}/.", DATA).returncode != 0:
        run("cp", "--archive", "--remove-destination", f"{old}/.", DATA)
    run("sync", "--file-system", DATA)
    set_nodes(saved("old-nodes").split(","))
    save({name: "" for name in ("rebuilding", "recovering-from", "moving-data", "old-nodes")})
    shutil.rmtree(old)
    attempt("systemctl", "enable", "--now", "--no-block", "logd", "chatd", *filter(is_enabled, [BACKUP_UNIT]))
    print(f"The recovery could not start, so the data is back in {DATA}.")


def recover(revocations: str | None = None) -> None:
    """Make this machine's data a new cluster of one. The node keeps its address, where the old ones will find it."""
    client = value(ETC / "logd.ini", "client")
    if not saved("recovering-from"):
        if value(ETC / "parley.ini", "nodes") == client:
            print("This machine is the only one in its cluster, so there is nothing to recover.")
            return
        if not has_data():
            raise Failure(f"{DATA} has no data; run this command on a machine that has, or use --restore")
        check_cluster_is_lost(ETC)
        save({"rebuilding": "yes", "recovering-from": str(old_name(DATA)), "moving-data": "yes",
              "old-nodes": value(ETC / "parley.ini", "nodes")})
    if saved("moving-data"):
        run("systemctl", "stop", BACKUP_UNIT, "chatd")
        systemctl("disable", "--now", "logd")  # After a power cut, it must not start on half of its files.
        set_aside(DATA, Path(saved("recovering-from")))
        save({"moving-data": ""})
    renew_internal_certificates()
    set_nodes([client])
    systemctl("enable", "--now", "logd")
    key = value(ETC / "logd.ini", "data-key")
    try:
        if not (has_data() and Cluster().is_restored()):
            show("parley", "cluster", "recover", saved("recovering-from"), "--nodes", client,
                 *(["--data-key", key] if key else []), *(["--revocations", revocations] if revocations else []))
    except Failure:
        if not has_data():
            undo_recovery()
        raise
    print("A partition with an earlier time may only have been idle. This command now takes the next steps itself.")
    write(CLUSTER_ID, Cluster().status().cluster + "\n")
    save({"recovering-from": "", "old-nodes": ""})
