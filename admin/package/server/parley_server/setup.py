"""`parley-server setup` and `renew`."""
import argparse
import json
import os
import shlex

from .backups import backup_setting, configure_backups, start_backups, warn_of_files_without_backup
from .certificates import renew_internal_certificates
from .files import change, require_setup, saved, values
from .https import LETS_ENCRYPT, manages_https, renew_web_certificate, wait_for_https
from .network import check_name, check_ports
from .node import check_unused, create_settings, start_node
from .paths import BACKUP_KEY, CLUSTER_ID, DATA, ETC, RELOAD_PENDING, SETTINGS
from .rebuild import restore_settings, restore_source
from .system import reload_if_pending, run, systemctl


def setup(options: argparse.Namespace) -> None:
    host = options.host
    check_unused()
    check_name(host)
    check_ports("chatd", *([80, 443] if manages_https() else []), 8101)
    check_ports("logd", 7001, 7101, 7201)
    restore = restore_source(options)

    if restore and not CLUSTER_ID.exists():
        restore_settings(restore, options.backup_dir)
    server, email = options.acme_server or saved("acme-server") or LETS_ENCRYPT, options.email or saved("email")
    create_settings()
    renew_internal_certificates()
    configure_backups(options)
    start_node(restore)
    systemctl("enable", "--now", "chatd")
    print("Parley is running.")
    start_backups()
    backups = backup_setting("DIR")
    print(f"Backups go to {backups} every hour, and are verified every night.")

    if manages_https():
        print(f"Checking the certificate for {host} with {server} ...")
        renew_web_certificate(host, server, email)
    # Only now, so that a mistyped name or server cannot break a working installation.
    origins = values(ETC / "chatd.ini", "origin")
    if f"https://{host}" not in origins:
        RELOAD_PENDING.touch()
        others = [origin for origin in origins if origin != f"https://{saved('host')}"]
        change(ETC / "chatd.ini", {"origin": [f"https://{host}", *others]})
    change(SETTINGS, {"host": [host], "acme-server": [server], "email": [email] if email else []})
    systemctl("enable", "--now", "parley-renew.timer")
    reload_if_pending()
    if manages_https():
        wait_for_https()
        print(f"https://{host} is ready, and its certificate renews automatically.\n")
    else:
        print(f"{ETC}/chatd.ini has no `acme` setting, so the certificate for {host} is up to you.\n")

    warn_of_files_without_backup()
    print(f"Copy {BACKUP_KEY} to a safe place now: you cannot restore a backup without it.")
    if backups.startswith("/") and os.stat(backups).st_dev == DATA.stat().st_dev:
        print(f"{backups} is on the same disk as the data, so copy it to another machine regularly.")
    invite = ["parley", "invite", "--admin", "--url", f"https://{host}"]
    if '"user"' in run("parley", "user", "list", "--limit", "1", "--json"):
        print(f"\nTo invite another administrator, run: {shlex.join(invite)}")
    else:
        print("\nOpen this link to become the first administrator. It works once, and expires after a day:\n"
              f"  {json.loads(run(*invite, '--json'))['url']}")


def renew(options: argparse.Namespace) -> None:
    require_setup()
    try:
        try:
            renew_internal_certificates()
        finally:
            if manages_https():
                renew_web_certificate(saved("host"), saved("acme-server"), saved("email"))
    finally:
        reload_if_pending()
