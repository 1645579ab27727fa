"""`parley-server setup` and `renew`."""
import argparse
import contextlib
import json
import shlex
import socket
from pathlib import Path

from .backups import check_no_backups, is_shared, repository_place, start_backups, warn_of_files_without_backup
from .certificates import public_key, renew_internal_certificates
from .cluster import Cluster, LOCAL_NODE, Status, has_agent, set_nodes
from .files import change, content, require_setup, save, saved, scratch_folder, value, values, write, write_content
from .floating import (ADDRESS_UNIT, GROUPS, check_floating_address, check_name_stays_reachable, choose_router,
                       hold_floating_address)
from .https import LETS_ENCRYPT, READY_SECONDS, manages_https, renew_web_certificate, wait_for_https
from .members import AGENT_UNIT, check_unmanaged, enroll, require_member
from .network import check_name, check_ports, own_address, probe_port
from .node import adoptable_number, check_unused, complete_settings, create_settings, has_data, set_identity, start_node
from .paths import AUTHORITY, CLUSTER_ID, ETC, RECOVERY_FILE, RELOAD_PENDING, TRUSTED, WEBROOT
from .rebuild import prepare_restore, recover
from .sharing import apply_settings, follow_backups, install_options, publish_options
from .system import Failure, attempt, reload_if_pending, run, systemctl, wait_until
from .tokens import invite_machines


def adopt(folder: Path) -> None:
    """Take over a machine that was installed step by step. `folder` has its certificate authority."""
    number, status = adoptable_number(), Cluster().status()
    check_unmanaged()
    if content(TRUSTED).count("BEGIN") != 1:
        raise Failure(f"nothing was changed: {TRUSTED} must have exactly one authority, because all machines get it")
    if attempt("openssl", "pkey", "-pubout", "-in", folder / "ca.key").stdout != public_key(content(TRUSTED)):
        raise Failure(f"nothing was changed: {folder}/ca.key is missing, or is not the key of {TRUSTED}")
    AUTHORITY.mkdir(mode=0o700, exist_ok=True)
    write_content(AUTHORITY / "ca.key", content(folder / "ca.key"))
    write_content(AUTHORITY / "ca.pem", content(TRUSTED))
    write(CLUSTER_ID, status.cluster + "\n")
    save({"machine": str(number)})
    complete_settings()
    renew_internal_certificates()
    set_identity(ETC, number)
    set_nodes(status.nodes.values())


def check_setup(options: argparse.Namespace, host: str, floating: str) -> None:
    if not options.adopt:
        check_unused()
    if has_data() or not options.restore:
        require_member()
    if options.revocations and not (options.recover or options.restore):
        raise Failure("--revocations requires --restore or --recover")
    if options.salvage and not options.restore:
        raise Failure("--salvage requires --restore")
    if saved("recovering-from") and not options.recover:
        raise Failure("a recovery is unfinished; run `parley-server setup --recover` again")
    check_name(host)
    check_ports("chatd", *([80, 443] if manages_https() else []), 8101)
    check_ports("logd", 7001, 7101, 7201)
    check_floating_address(floating)
    if options.floating_address:
        check_name_stays_reachable(host, floating)
    if not (options.restore or options.adopt or has_data() or CLUSTER_ID.exists()):
        check_no_backups(options)
    if (options.machines or 1) > 1 and value(ETC / "logd.ini", "client") in ("", LOCAL_NODE):
        own_address(options.address, floating)


def start_cluster(options: argparse.Namespace) -> Status:
    """Create, adopt or rebuild the cluster, and bring this machine's settings up to date."""
    cluster = Cluster()
    with scratch_folder("setup") as scratch:
        restore = prepare_restore(options, scratch) if options.restore else []
        if options.adopt:
            adopt(options.adopt)
        if options.recover:
            require_setup()
            recover(options.revocations)
        create_settings()
        renew_internal_certificates()
        reload_if_pending()
        start_node(restore)
    status = cluster.status()
    # Otherwise, this run would undo what another machine has changed.
    if has_agent() and not saved("rebuilding") and (stored := cluster.get("server")):
        install_options(cluster, stored)
        hold_floating_address(stored["floating-address"], stored.get("router-id", ""))
        if not (options.backup_dir or options.s3_endpoint or options.s3_region or options.s3_login):
            follow_backups(cluster)
    enroll(cluster, status)
    apply_settings()
    return status


def set_origin(host: str, obsolete: str = "") -> None:
    origins = values(ETC / "chatd.ini", "origin")
    stored = [] if origins else json.loads(
        run("parley", "config", "get", "origin", "--json"))["values"]
    wanted = [origin for origin in origins + stored if origin != f"https://{obsolete}"]
    if f"https://{host}" not in wanted:
        wanted.insert(0, f"https://{host}")
    if wanted == origins + stored:
        return
    RELOAD_PENDING.touch()
    if stored:
        run("parley", "config", "set", "origin", *wanted)
        apply_settings()
    else:
        change(ETC / "chatd.ini", {"origin": wanted})


def start_https(options: argparse.Namespace, host: str) -> None:
    server, email = options.acme_server or saved("acme-server") or LETS_ENCRYPT, options.email or saved("email")
    address = (options.floating_address or saved("floating-address")).replace("none", "")
    hold_floating_address(address, choose_router(address))
    if (floating := saved("floating-address")) and not wait_until(lambda: probe_port(floating, 443), READY_SECONDS):
        raise Failure(f"no machine has taken the address {floating}; see `journalctl -u {ADDRESS_UNIT}`")
    if manages_https():
        print(f"Checking the certificate for {host} with {server} ...")
        renew_web_certificate(host, server, email)
    # Only now, so that a mistyped name or server cannot break a working installation.
    set_origin(host)
    previous = saved("host")
    save({"host": host, "acme-server": server, "email": email})
    publish_options(Cluster())
    if previous not in ("", host):  # Until the new name is stored, the agents would go back to the old one.
        set_origin(host, obsolete=previous)
    systemctl("enable", "--now", "parley-renew.timer")
    reload_if_pending()
    if manages_https():
        wait_for_https()
        print(f"https://{host} is ready, and its certificate renews automatically.\n")
    else:
        print(f"{ETC}/chatd.ini has no `acme` setting for {WEBROOT}, so the certificate for {host} is up to you.\n")


def print_tokens(options: argparse.Namespace, status: Status, host: str) -> None:
    members = Cluster().get("machines")["members"]
    wanted = options.machines or (len(status.nodes) if options.adopt else 0)
    if wanted > len(members):
        tokens = invite_machines(wanted - len(members), options.address)
        Cluster().update("machines", lambda machines: machines.update(wanted=wanted))
        vrrp = f", and VRRP (IP protocol 112) to {' and '.join(GROUPS.values())}," if saved("floating-address") else ""
        reset = ", with --reset if it has old data" if options.recover or options.restore else ""
        print(f"Open TCP ports 7001 and 7101{vrrp} between the machines.\n"
              f"On each other machine, run `parley-server join`{reset}, and paste one of these tokens.\n"
              "Each works once, within an hour, and gives full control of the cluster.",
              *tokens, sep="\n\n", end="\n\n")
    elif len(status.nodes) > len(members):
        print(f"To let parley-server manage the other machines too, add --machines {len(status.nodes)}.")
    floating = saved("floating-address")
    if floating and floating not in {found[4][0] for found in socket.getaddrinfo(host, None)}:
        print(f"Point {host} to {floating}, unless its address is forwarded there.")
    elif wanted > 1 and not floating and manages_https():
        print(f"Users depend on the machine that {host} points to. Add --floating-address, or use a load balancer.")


def setup(options: argparse.Namespace) -> None:
    if not options.host:
        require_setup()
    check_setup(options, options.host or saved("host"), (options.floating_address or "").replace("none", ""))
    status = start_cluster(options)
    host = options.host or saved("host")
    systemctl("enable", "--now", "chatd")
    print("Parley is running.")
    start_backups(options)
    backups = repository_place()
    print(f"Backups go to {backups} continuously, and are verified every night.")
    start_https(options, host)
    save({"rebuilding": ""})
    apply_settings()  # This records the settings with which chatd has started.
    systemctl("enable", "--now", AGENT_UNIT)
    print_tokens(options, status, host)

    warn_of_files_without_backup()
    print(f"Copy {RECOVERY_FILE} to a safe place now: it has the place and the key of the backups.")
    if not is_shared(backups):
        print(f"Warning: {backups} is lost with this machine. Add --backup-dir with a bucket or a network mount.")
    invite = ["parley", "invite", "--admin", "--url", f"https://{host}"]
    if '"user"' in run("parley", "user", "list", "--limit", "1", "--json"):
        print(f"\nTo invite another administrator, run: {shlex.join(invite)}")
    else:
        print("\nOpen this link to become the first administrator. It works once, and expires after a day:\n"
              f"  {json.loads(run(*invite, '--json'))['url']}")


def renew(options: argparse.Namespace) -> None:
    def exchange() -> None:
        with contextlib.suppress(Failure):  # The agent tries again, and reports a failure.
            if has_agent() and not saved("rebuilding") and (server := Cluster().get("server")):
                install_options(Cluster(), server)

    require_setup()
    try:
        try:
            renew_internal_certificates()
        finally:
            if manages_https():
                exchange()  # Another machine may have renewed it while this one's agent was stopped.
                renew_web_certificate(saved("host"), saved("acme-server"), saved("email"), forced=options.force)
                exchange()
    finally:
        reload_if_pending()
