"""`parley-server agent`, which keeps this machine in line with what the cluster stores.

It makes a round whenever a document changes, and at least once a minute. A step that fails does not hold up the others.
The problems of each round go into a report, whose absence is a health condition too.

The agent runs as root. It takes file contents only from authenticated documents, and chooses all paths itself, except
for the backup folder. It never restarts a running daemon, and stops one only once this machine is off the list.
"""
import argparse
import contextlib
import signal
import sys
import time
from collections.abc import Iterator

from .backups import BACKUP_UNIT
from .certificates import renew_internal_certificates
from .challenges import serve_challenges
from .cluster import Cluster, Document, Status, has_agent, set_nodes
from .files import own_client, own_number, save, saved
from .floating import ADDRESS_UNIT, ELECTION_SECONDS, GROUPS, hold_floating_address
from .https import is_due, manages_https
from .join import MACHINES_MAX, TOO_FEW_MACHINES
from .members import (AGENT_UNIT, drop_removed_machines, forget_machine, is_confirmed, is_listed,
                      list_at_floating_address, read_machines, record_address, stop_machine)
from .network import is_own_address, probe_port
from .paths import BACKUP_LOGIN
from .sharing import apply_settings, follow_backups, has_other_repository, install_options
from .system import Failure, attempt, is_active, is_enabled, machine_lock, reload_if_pending, systemctl, wait_until
from .tokens import expire_tokens

REPORT_SECONDS = 60
RETRY_SECONDS = 5
ROUND_SECONDS_MAX = 600  # After this, SIGALRM ends a stuck agent, and systemd starts a new one.
STOPPED_SECONDS = 30  # A front-end that is down for less may just be restarting.
# The pause after a failed renewal doubles, because Let's Encrypt suspends a name that keeps failing.
RENEWAL_RETRY_SECONDS = 3600
RENEWAL_RETRY_SECONDS_MAX = 24 * 3600


class Agent:
    def __init__(self) -> None:
        self.cluster = Cluster()
        self.problems: list[str] = []
        self.next_renewal = 0.0
        self.renewal_pause = RENEWAL_RETRY_SECONDS
        self.front_end_down_since: float | None = None
        self.shared_since: float | None = None

    @contextlib.contextmanager
    def step(self) -> Iterator[None]:
        try:
            yield
        except (Failure, OSError) as failure:
            self.problems.append(str(failure))

    def follow_members(self) -> Status:
        cluster = self.cluster
        machines = list_at_floating_address()
        if not machines or is_listed(machines):
            machines = read_machines(cluster)
        if not machines:
            raise Failure("the cluster has no list of machines; run `parley-server setup` again")
        if not is_listed(machines):
            print("This machine was replaced or removed, so its services are stopped. It keeps its data and the "
                  "cluster's keys until you erase its disks. To add it again, run `parley-server join --reset`.")
            save({"retired": "yes"})
            if str(own_number()) not in machines["members"]:
                with self.step():
                    forget_machine(cluster, str(own_number()))
            stop_machine()
            sys.exit()
        if machines["members"][str(own_number())].get("client") != own_client():
            record_address(cluster)
        status = cluster.status()
        if is_confirmed(machines, status):
            set_nodes(status.nodes.values())
        drop_removed_machines(cluster, machines, status)
        if saved("joining"):
            self.problems.append("it has not finished joining; run `parley-server join` there again")
        wanted = machines.get("wanted", 0)
        if 0 < wanted <= len(status.nodes):
            cluster.update("machines", lambda latest: latest.get("wanted") == wanted and latest.pop("wanted"))
        if len(status.nodes) == 1 < len(machines["members"]):
            wanted = max(wanted, 3)
        if wanted > len(status.nodes) and own_number() == min(status.up, default=0):
            self.problems.append(f"{TOO_FEW_MACHINES} {len(status.nodes)} of {wanted} machines; run `parley-server "
                                 "join` on the missing ones, or `parley-server token --revoke` to do without them")
        return status

    def follow_options(self, status: Status) -> None:
        if not (server := self.cluster.get("server")):
            raise Failure("its setup is unfinished; run `parley-server setup` there again")
        with self.step():
            hold_floating_address(server["floating-address"], server.get("router-id", ""))
        edited = install_options(self.cluster, server)
        with self.step():
            follow_backups(self.cluster)
        if len(status.nodes) > 1 and has_other_repository(server):
            self.problems.append("it has another repository than the other machines; run `parley-server setup` there")
        for path in edited:
            if len(status.nodes) > 1 and path != BACKUP_LOGIN:  # Another program may renew temporary credentials.
                self.problems.append(f"its {path} differs from the other machines'; run `parley-server setup` there "
                                     "to share it, or move it away to get theirs")
        # Every machine also has a timer for this, in case the first one cannot reach the certificate authority.
        if manages_https() and own_number() == min(status.up, default=0):
            self.renew_if_due(server["host"])

    def renew_if_due(self, host: str) -> None:
        if time.monotonic() <= self.next_renewal:
            return
        if is_due(host):
            self.next_renewal = time.monotonic() + self.renewal_pause
            self.renewal_pause = min(2 * self.renewal_pause, RENEWAL_RETRY_SECONDS_MAX)
            systemctl("start", "--no-block", "parley-renew")
        else:
            self.renewal_pause = RENEWAL_RETRY_SECONDS

    def check_units(self) -> None:
        running = ["parley-renew.timer", BACKUP_UNIT, *([ADDRESS_UNIT] if saved("floating-address") else [])]
        units = [*running, "parley-renew"]
        for unit, state in zip(units, attempt("systemctl", "is-active", *units).stdout.split()):
            if state == "failed":
                self.problems.append(f"{unit} failed; see `journalctl -u {unit}` there")
            elif state != "active" and unit in running:
                self.problems.append(f"{unit} is not running; run `systemctl start {unit}` there")
        floating = saved("floating-address")
        if floating and not wait_until(lambda: probe_port(floating, 443) == "open", 2 * ELECTION_SECONDS):
            self.problems.append(f"no front-end responds at {floating}; see `journalctl -u {ADDRESS_UNIT}`")

    def check_holders(self, status: Status) -> None:
        """Machines that cannot hear each other's announcements all take the floating address."""
        floating, number = saved("floating-address"), str(own_number())
        holds = bool(floating) and is_own_address(floating)

        def record(machines: Document) -> None:
            if is_listed(machines) and machines["members"][number].get("holds", False) != holds:
                machines["members"][number]["holds"] = holds

        members = self.cluster.update("machines", record)["members"]
        holders = [name for name, machine in members.items() if machine.get("holds") and int(name) in status.up]
        if not holds or len(holders) < 2:
            self.shared_since = None
        elif self.shared_since is None:
            self.shared_since = time.monotonic()
        elif time.monotonic() - self.shared_since > 2 * REPORT_SECONDS:  # A former holder has reported by then.
            self.problems.append(f"machines {' and '.join(holders)} all have the address {floating}; allow VRRP (IP "
                                 f"protocol 112) to the multicast groups {' and '.join(GROUPS.values())}")

    def check_front_end(self) -> None:
        """A cleanly stopped front-end triggers no other warning, but it cannot take over the floating address."""
        if is_active("chatd") or not is_enabled("chatd"):
            self.front_end_down_since = None
        elif self.front_end_down_since is None:
            self.front_end_down_since = time.monotonic()
        elif time.monotonic() - self.front_end_down_since > STOPPED_SECONDS:
            self.problems.append("chatd is not running; run `systemctl start chatd` there, or see its journal")

    def maintain(self) -> None:
        with self.step():
            renew_internal_certificates()
        with self.step():
            reload_if_pending()  # With expired certificates, the cluster is down until this is done.
        with self.step():
            status = self.follow_members()
            with self.step():
                apply_settings()
            with self.step():
                self.follow_options(status)
            with self.step():
                self.check_holders(status)
            with self.step():
                expire_tokens(self.cluster, status)
            reload_if_pending()
        self.check_units()
        self.check_front_end()

    def round(self, documents: Document) -> bool:
        """Return False if another command is changing this machine, so that the round must be repeated soon."""
        earlier, self.problems = self.problems, []
        # Other machines wait for this step, so it does not need the lock.
        with self.step():
            names = [name for name in documents if name.startswith("challenge/")][:MACHINES_MAX]
            serve_challenges(list(filter(None, map(self.cluster.get, names))))
        complete = True
        try:
            with machine_lock(wait=False):
                if saved("rebuilding") or not has_agent():
                    self.problems.append("`parley-server setup` or `join` was interrupted; run it there again")
                else:
                    self.maintain()
        except BlockingIOError:
            self.problems, complete = earlier, False
        self.problems = list(dict.fromkeys(self.problems))
        for problem in self.problems:
            if problem not in earlier:
                print(f"Problem on this machine: {problem}")
        attempt("parley", "job", "report", f"machine-{own_number()}", "--every", str(REPORT_SECONDS), "--advice",
                f"See `systemctl status {AGENT_UNIT}` on machine {own_number()}",
                *(["--failed", "\n".join(self.problems)[:4000]] if self.problems else []))
        return complete


def run_agent(options: argparse.Namespace) -> None:
    agent, seen = Agent(), None
    while True:
        signal.alarm(ROUND_SECONDS_MAX)
        try:
            seen = agent.cluster.vault("list", stdin=seen)  # This waits for a change.
        except Failure:
            seen = None
        if not agent.round(seen or {}):
            seen = None
        time.sleep(RETRY_SECONDS if seen is None else 1)
