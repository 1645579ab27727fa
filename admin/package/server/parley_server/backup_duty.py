"""Decides which machine makes the backups.

The timers run on every machine. With a local folder, each machine makes its own backups, so that they survive the loss
of the others. A bucket or a network mount takes only one writer, which the document `backups` names.
"""
import argparse
import os
import sys
import time
from pathlib import Path

from .backups import BACKUP_TIMERS, backup_setting, shares_destination
from .cluster import Cluster, is_clustered
from .files import old_name, own_number, saved
from .paths import BACKUP_SETTINGS
from .system import Failure, run

BACKUP_SERVICES = [timer.removesuffix(".timer") for timer in BACKUP_TIMERS]
HANDOVER_SECONDS = 10  # The previous writer's agent notices the change within a second, and stops its jobs.
EXIT_SKIP, EXIT_FAIL = 1, 255  # As systemd defines them for ExecCondition.


def set_local_backups_aside() -> None:
    """They belong to the cluster that this machine leaves, and need its key."""
    if not BACKUP_SETTINGS.exists() or not backup_setting("DIR").startswith("/") or shares_destination():
        return
    folder = Path(backup_setting("DIR"))
    target = old_name(folder / "parley")
    for path in [*folder.glob("[0-9][0-9][0-9][0-9]-[01][0-9]*"), *folder.glob("objects-*"),
                 *folder.glob("repository")]:
        target.mkdir(mode=0o700, exist_ok=True)
        path.rename(target / path.name)
    if target.exists():
        print(f"Moved this machine's backups to {target}.")


def claim_backups(cluster: Cluster, *, forced: bool) -> int:
    """Take over if the writer is down, or if `forced`. Return the number of the writer."""
    number, writer = own_number(), int(cluster.get("backups").get("writer", 0))
    if writer == number:
        return writer
    status = cluster.status()
    if not forced and (writer in status.up or number not in status.up):
        return writer
    claimed = cluster.update("backups", lambda duty: duty.get("writer", 0) == writer and duty.update(writer=number))
    if writer in status.nodes:
        time.sleep(HANDOVER_SECONDS)
    return int(claimed["writer"])


def check_backup_duty(options: argparse.Namespace) -> None:
    """The backup services run only if this succeeds. One that an operator starts, rather than a timer, takes over."""
    try:
        if not is_clustered():
            return
        if not shares_destination():
            if saved("backup-mount") == backup_setting("DIR"):
                raise Failure(f"{saved('backup-mount')} is a network mount on another machine; mount it here too")
            return
        writer = claim_backups(Cluster(), forced="TRIGGER_UNIT" not in os.environ)
    except Exception as error:  # Python's usual exit code would skip the backup silently.
        print(f"parley-server: {error}", file=sys.stderr)
        sys.exit(EXIT_FAIL)
    if writer != own_number():
        print(f"Machine {writer} makes the backups.")
        sys.exit(EXIT_SKIP)


def yield_backups(cluster: Cluster) -> None:
    """Stop this machine's jobs if another one has taken over."""
    # In the state `condition`, a job is still deciding whether to take over.
    running = [unit for unit in BACKUP_SERVICES
               if run("systemctl", "show", "--value", "--property=SubState", unit).startswith("start")]
    if running and shares_destination() and cluster.get("backups").get("writer", own_number()) != own_number():
        run("systemctl", "stop", *running)
