"""Runs the backup commands, remembers what they and the service promised, and follows the printed advice."""
import json
import re
import time

from kit import at, checkpoint, until
from ledger import DENIED, revocations
from machine import BACKUPS, Refused, data_dir

# "Salvage the only copy" in the troubleshooting guide.
GUIDE = f"`parley cluster recover OLD-FOLDER --salvage --nodes {at(1)}`"


class TotalLoss(Exception):
    """Every copy of a partition was damaged, and the server said so. The story ends there."""


class Administrator:
    def __init__(self, machines, ledger, reached, quick):
        self.machines, self.ledger, self.reached, self.quick = machines, ledger, reached, quick
        self.parley = machines.parley
        self.intervals = "backup=3600"
        self.saved = None  # The facts that a restore must bring back; None before the first backup.
        self.backup_damaged = False  # The test has damaged a file since the backup was last called good.
        self.repair_due = False  # A verification has failed since then.
        self.rolled_back = False  # The administrator has not chosen one of the two histories yet.
        self.clock_was_ahead = False  # Printed times then do not say what was lost.

    def place(self):
        """Return the arguments that select the backups. Without any, a backup checks only the sizes of older files."""
        return [] if self.quick else [BACKUPS, *self.machines.backup_key]

    def job(self, *words):
        """Return whether it succeeded. Only a rollback is a reason to fail."""
        result = self.parley(*words, *self.place())
        if self.rolled_back and result.has(10, "rolled back"):
            return False
        if result.code != 0:
            raise Refused(result)
        if self.rolled_back:
            later = [fact for fact in (self.saved or set()) - self.ledger.facts
                     if fact.kind not in ("expired", "policy")]
            assert not later, f"a rolled-back server wrote to backups that have later changes, such as {later[:3]}"
        return True

    def back_up(self, *options):
        if not self.job("backup", *options):
            return False
        checkpoint(at(*self.machines.running()))  # So that there are runs to damage.
        self.saved = set(self.ledger.facts)
        if self.repair_due or not self.quick:
            self.backup_damaged = self.repair_due = False
        return True

    def start_backups(self):
        """Give the repository to a new cluster. Any service must make the first backup by itself."""
        self.parley("backup", "init", BACKUPS, "--yes", "--keep", "daily=2", "--every", self.intervals,
                    *self.machines.backup_key).ok()
        if not self.machines.continuous:
            return
        self.machines.start_services()
        self.await_segment()  # The backup itself fulfills this promise,
        self.await_segment()  # and a segment fulfills this one.

    def set_intervals(self, backup_s, revocations_s, verify_s):
        self.intervals = f"backup={backup_s},revocations={revocations_s},verify={verify_s}"

    def await_segment(self):
        """Wait until `status` promises that a restore would lose nothing that has happened so far."""
        if self.rolled_back or len(set(self.machines.clock_errors.values())) > 1:
            time.sleep(2)  # There is no such promise now, but the service gets time to act.
            return
        since, facts = time.monotonic(), set(self.ledger.facts)

        def is_stored():
            passed_ms = (time.monotonic() - since) * 1000
            backups = self.parley("status", "--json", quiet=True).json["backups"]
            return any(one["loss_ms"] < passed_ms for one in backups or [])

        until(is_stored, lambda: f"the continuous backup is stuck: {self.parley('status')}", longest_pause=1)
        self.saved = facts

    def await_revocations(self, since):
        """Wait until the service has recorded the revocations. Something must have changed since that time."""
        until(lambda: self.parley("backup", "verify", "--json", quiet=True).ok().json["revocations_ms"] > since * 1000,
              "the service records the revocations", longest_pause=1)
        self.reached.add("service_revocations")

    def await_replication(self):
        """Wait until every node has everything that has happened so far."""
        def partitions():
            return self.parley("status", "--json", quiet=True).json["partitions"]

        until(lambda: all(part["up"] == part["replicas"] and part["applied_min"] >= part["commit"] > 0
                          for part in partitions()), "all nodes catch up", longest_pause=1)

    def save_revocations(self):
        if self.job("backup", "revocations") and self.saved is not None:
            self.saved |= revocations(self.ledger.facts)

    def verify(self):
        if self.saved is None:
            return
        result = self.parley("backup", "verify")
        if result.code != 0:
            assert self.backup_damaged, f"a backup that was called good fails verification: {result}"
            self.repair_due = True
            self.reached.add("failed_verification")
            return
        self.backup_damaged = self.repair_due = False
        self.parley("backup", "forget", "--yes", *self.place()).ok()

    def verify_bucket(self):
        result = self.parley("cold", "verify", *self.machines.bucket_login, "--json")
        self.ledger.lost_ranges = [line for line in map(json.loads, result.stdout.splitlines()) if "problem" in line]
        result.want("cold verify", 1 if self.ledger.lost_ranges else 0)

    def await_report(self, problem, pattern):
        """Return the output of `parley status`, which must fail and name the problem."""
        def report():
            status = self.parley("status")
            return status.code == 10 and re.search(pattern, status.out) and status.out

        return until(report, f"status does not report {problem}", seconds=30, longest_pause=2)

    def choose_history(self, restore):
        if self.back_up():  # The backups had nothing that the snapshot lacks.
            self.rolled_back = False
            return
        advice = self.await_report("the rollback", "rolled back")
        self.rolled_back = False
        if restore and self.saved is not None:
            self.reached.add("rollback_undone")
            self.ledger.facts = set(self.saved)
            self.restore()
        else:
            self.reached.add("rollback_accepted")
            self.back_up(re.search(r"run `parley backup (--[\w-]+)`", advice)[1], "--yes")

    def restore(self):
        self.machines.destroy()
        self.machines.start_nodes()
        self.rebuild(["restore", BACKUPS, "--nodes", self.machines.addresses, *self.machines.backup_key])

    def replace(self, number):
        self.machines.destroy([number])
        self.machines.start_nodes(only=[number])
        self.parley("cluster", "replace", number).ok()
        self.machines.start_services([number])

    def set_aside(self, number):
        """Keep only this machine's data, and start all nodes with empty directories. Return where it is."""
        self.machines.stop()
        old = data_dir(number).rename(f"{data_dir(number)}.{time.monotonic_ns()}")
        self.machines.destroy()
        self.machines.start_nodes()
        return old

    def recover(self, survivor, its_facts, option):
        """Recover from a lost majority. `option` is --backup or --revocations."""
        self.rebuild(["cluster", "recover", self.set_aside(survivor), "--nodes", self.machines.addresses,
                      option, BACKUPS, *self.machines.backup_key, *self.machines.data_key], its_facts)

    def salvage(self, advice):
        print("  advice:", advice)
        assert "empty the directory" not in advice, f"the advice destroys the only copy: {advice}"
        command = re.search("`parley (cluster recover [^`]*)`", GUIDE if "troubleshooting guide" in advice else advice)
        assert command, f"there is no advice for the damage: {advice}"
        old = self.set_aside(1)
        words = command[1].replace("OLD-FOLDER", str(old)).replace("--backup FOLDER", "").split()
        backup = [] if self.saved is None else ["--backup", BACKUPS, *self.machines.backup_key]
        self.rebuild([*words, *backup, *self.machines.data_key])

    def rebuild(self, words, surviving=frozenset()):
        """Run a command that builds a new cluster, with the options that its errors ask for."""
        good = self.saved is not None and not self.backup_damaged
        while (result := self.parley(*words, "--json")).code != 0:
            if "run `parley restore`" in result.out and self.saved is not None and not surviving:
                return self.restore()
            assert not good, f"a backup that was called good does not restore: {result}"
            if "--salvage" in result.out and "--salvage" not in words:
                words.append("--salvage")
            elif "or with 'none'" in result.out and "none" not in words:
                words += ["--revocations", "none"]
            else:
                assert not surviving, f"an intact data directory cannot be recovered: {result}"
                assert re.search("nothing can be salvaged|`parley restore`", result.out), f"a dead end: {result}"
                raise TotalLoss
        if any(part["source"] == "continuous" for part in result.json["partitions"]):
            self.reached.add("segments_restored")
        if any(part["source"] == "none" for part in result.json["partitions"]):
            assert not good and not surviving, f"a partition is lost although it has a good copy: {result}"
            raise TotalLoss
        has_backup = good and "--revocations" not in words
        self.resume((self.saved if has_backup else set()) | surviving | self.claimed(result.json))

    def claimed(self, report):
        """Return the facts from before the times that the command has printed."""
        if self.clock_was_ahead:
            return set()
        complete_ms = min(part["time_ms"] for part in report["partitions"])
        revoked_ms = max(complete_ms, report["revocations_ms"])
        return {fact for fact in self.ledger.facts
                if fact.time * 1000 < (complete_ms if fact.kind == "sent" else revoked_ms)}

    def resume(self, promised):
        self.parley("restore", "confirm", "all")
        self.machines.start_front()
        if self.machines.bucket.objects or self.ledger.lost_ranges:
            self.verify_bucket()
        self.ledger.recover(promised)
        if not self.machines.ask("alice", "chat.get", DENIED, c=self.ledger.chats[0]):
            raise TotalLoss
        self.start_backups()
        if not self.machines.continuous:
            self.back_up()
        self.backup_damaged = self.repair_due = False  # That was a full backup, in a new folder.
