"""Runs the backup timers' commands, remembers what they promised, and follows the printed advice."""
import json
import re
import shutil
import time

from kit import at, checkpoint, until
from ledger import DENIED, revocations
from machine import BACKUPS, DATA, Refused

# "Salvage the only copy" in the troubleshooting guide.
GUIDE = f"`parley cluster recover OLD-FOLDER --salvage --nodes {at(1)}`"


class TotalLoss(Exception):
    """Every copy of a partition was damaged, and the server said so. The story ends there."""


class Administrator:
    def __init__(self, machine, ledger, reached, quick):
        self.machine, self.ledger, self.reached, self.quick = machine, ledger, reached, quick
        self.parley = machine.parley
        self.saved = None  # The facts that a restore must bring back; None before the first backup.
        self.backup_damaged = False  # The test has damaged a file since the backup was last called good.
        self.repair_due = False  # A verification has failed since then.
        self.rolled_back = False  # The administrator has not chosen one of the two histories yet.
        self.clock_was_ahead = False  # Printed times then do not say what was lost.
        self.restores = 0

    def folder(self):
        """Release 0.3 has no --monthly, and needs a new folder after a restore."""
        return BACKUPS / str(self.restores) if self.machine.is_0_3 else BACKUPS

    def job(self, *words):
        """Return whether it succeeded. Only a rollback is a reason to fail."""
        result = self.parley(*words, *self.machine.backup_key, *([] if self.machine.is_0_3 else ["--monthly"]))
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
        if not self.job("backup", self.folder(), *options, *(["--quick"] if self.quick else [])):
            return False
        checkpoint(at(1))  # So that there are runs to damage.
        self.saved = set(self.ledger.facts)
        if self.repair_due or not self.quick:
            self.backup_damaged = self.repair_due = False
        return True

    def claim_repository(self):
        if self.machine.continuous:
            self.parley("backup", "init", BACKUPS, "--take-over", "--no-objects", "--no-settings",
                        *self.machine.backup_key).ok()
            self.machine.start_writer()

    def await_segment(self):
        """Wait until `status` promises that a restore would lose nothing that has happened so far."""
        if not self.machine.continuous or self.saved is None or self.rolled_back:
            return
        since, facts = time.monotonic(), set(self.ledger.facts)
        self.machine.start_writer()

        def is_stored():
            if "run `parley backup`" in self.machine.writer.out:
                self.reached.add("segments_need_backup")
                return self.back_up()
            passed_ms = (time.monotonic() - since) * 1000
            return any(one["loss_ms"] < passed_ms for one in self.parley("status", "--json").json["backups"] or [])

        until(is_stored, lambda: f"the continuous backup is stuck: {self.machine.writer.out}", longest_pause=1)
        self.saved = facts

    def save_revocations(self):
        if self.job("backup", "revocations", self.folder()) and self.saved is not None:
            self.saved |= revocations(self.ledger.facts)

    def verify(self):
        if self.saved is None:
            return
        result = self.parley("backup", "verify", self.folder(), *self.machine.backup_key, "--record")
        if result.code != 0:
            assert self.backup_damaged, f"a backup that was called good fails verification: {result}"
            self.repair_due = True
            self.reached.add("failed_verification")
            return
        self.backup_damaged = self.repair_due = False
        if not self.machine.is_0_3:
            self.parley("backup", "forget", BACKUPS, *self.machine.backup_key, "--keep-daily", 2).ok()

    def verify_bucket(self):
        result = self.parley("cold", "verify", *self.machine.bucket_login, "--json")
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
            self.back_up(re.search(r"add (--[\w-]+) once", advice)[1])

    def restore(self):
        self.machine.stop()
        shutil.rmtree(DATA)
        self.machine.start_node()
        self.rebuild(["restore", self.folder(), "--nodes", at(1), *self.machine.backup_key])

    def salvage(self, advice):
        print("  advice:", advice)
        assert "empty the directory" not in advice, f"the advice destroys the only copy: {advice}"
        command = re.search("`parley (cluster recover [^`]*)`", GUIDE if "troubleshooting guide" in advice else advice)
        assert command, f"there is no advice for the damage: {advice}"
        self.machine.stop()
        old = DATA.rename(f"{DATA}.{time.monotonic_ns()}")
        self.machine.start_node()
        words = command[1].replace("OLD-FOLDER", str(old)).replace("--backup FOLDER", "").split()
        backup = [] if self.saved is None else ["--backup", self.folder(), *self.machine.backup_key]
        self.rebuild([*words, *backup, *self.machine.data_key])

    def rebuild(self, words):
        """Run a command that builds a new cluster, with the options that its errors ask for."""
        good = self.saved is not None and not self.backup_damaged
        while (result := self.parley(*words, "--json")).code != 0:
            if "run `parley restore`" in result.out and self.saved is not None:
                return self.restore()
            assert not good, f"a backup that was called good does not restore: {result}"
            if "--salvage" in result.out and "--salvage" not in words:
                words.append("--salvage")
            elif "or with 'none'" in result.out and "none" not in words:
                words += ["--revocations", "none"]
            else:
                assert re.search("nothing can be salvaged|`parley restore`", result.out), f"a dead end: {result}"
                raise TotalLoss
        if any(part["source"] == "continuous" for part in result.json["partitions"]):
            self.reached.add("segments_restored")
        if any(part["source"] == "none" for part in result.json["partitions"]):
            assert not good, f"a partition is lost although the backup was called good: {result}"
            raise TotalLoss
        self.resume((self.saved if good else set()) | self.claimed(result.json))

    def claimed(self, report):
        """Return the facts from before the times that the command has printed."""
        if self.clock_was_ahead:
            return set()
        complete_ms = min(part["time_ms"] for part in report["partitions"])
        revoked_ms = max(complete_ms, report["revocations_ms"])
        return {fact for fact in self.ledger.facts
                if fact.time * 1000 < (complete_ms if fact.kind == "sent" else revoked_ms)}

    def resume(self, promised):
        self.restores += 1
        self.machine.start_front()
        if self.machine.bucket.objects or self.ledger.lost_ranges:
            self.verify_bucket()
        self.ledger.recover(promised)
        if not self.machine.ask("alice", "chat.get", DENIED, c=self.ledger.chats[0]):
            raise TotalLoss
        self.claim_repository()
        self.back_up()
        self.backup_damaged = self.repair_due = False  # That was a full backup, in a new folder.
