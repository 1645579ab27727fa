"""Either a restore returns what `parley status` promised, or `status` says that it would not."""
import contextlib
import json
import time
from pathlib import Path
from unittest import mock

from kit import PORT, until
from machine import DAY
from network import LAPTOP, etc, logged_in

# The loss of a repository must be noticed within two minutes. The services run five times as fast as by default.
NOTICE_S = 120 / 5
DRILL = Path("drill")


class Promise:
    def __init__(self, machines, ledger, reached):
        self.machines, self.ledger, self.reached = machines, ledger, reached
        self.safe = {}  # The operator's copy of each repository's recovery file.
        self.newest = None  # The last of those copies.
        self.emptied = {}  # When each repository was emptied, until a restore from it has worked again.

    def save_recovery_files(self):
        """Copy those that `backup init` has written, even if it was then interrupted."""
        paths = [path for number in self.machines.numbers for path in etc(number).glob("recovery.json")]
        for path in sorted(paths, key=lambda path: path.stat().st_mtime_ns):
            text = path.read_text()
            folder = json.loads(text)["folder"]
            self.newest = self.safe[folder] = Path(f"{Path(folder).name}.recovery.json").absolute()
            self.newest.touch(0o600)
            self.newest.write_text(text)

    def read(self, on):
        """Return the facts that `status` promises on that machine, for each repository.

        To say that a restore may lose everything, it reports a loss that goes back to 1970."""
        asked = self.machines.now()
        status = self.machines.parley("status", "--json", on=on, quiet=True)
        backups = status.json.get("backups") if status.stdout else None
        return {one["folder"]: {fact for fact in self.ledger.facts if fact.time < asked - one["loss_ms"] / 1000}
                for one in backups or [] if one["loss_ms"] / 1000 < DAY}

    def await_everything(self, folder):
        """The backup must catch up by itself once the operator's mistakes are over."""
        until(lambda: self.read(1).get(folder) == self.ledger.facts,
              lambda: f"the backup in {folder} is stuck: {self.machines.parley('status')}", longest_pause=1)

    @contextlib.contextmanager
    def drill(self, recovery_file):
        """Restore on the laptop. Within this block, the ledger reads the restored cluster."""
        words = ["restore", recovery_file, "--drill", "--dir", DRILL, "--port", PORT]
        result = self.machines.parley(*words, on=LAPTOP, quiet=True)
        if result.has(1, "newer repository's recovery file") and recovery_file != self.newest:
            result = self.machines.parley(*words, "--revocations", self.newest, on=LAPTOP, quiet=True)
        try:
            with logged_in(LAPTOP), mock.patch.object(self.machines.cluster, "secret", DRILL / "secret"):
                yield result
        finally:
            if result.code == 0:
                self.machines.parley("dev", "--stop", "--dir", DRILL, on=LAPTOP, quiet=True).ok()

    def find_breach(self, folder, facts):
        """Return how a restore from this repository falls short of these facts, or None."""
        if folder not in self.safe:
            return "no machine has its recovery file"
        with self.drill(self.safe[folder]) as result:
            if result.code != 0:
                return str(result)
            self.machines.parley("restore", "confirm", "all", "--dir", DRILL, on=LAPTOP, quiet=True).ok()
            readable, deleted = self.ledger.read(), self.ledger.subjects("deleted")
            # A message may be gone if it was deleted, even though that deletion is not promised yet.
            broken = [fact for fact in facts if not self.ledger.holds(fact, readable)
                      and not (fact.kind == "sent" and fact.subject in deleted)]
        return f"the restore lacks {len(broken)} of {len(facts)} changes, such as {broken[:3]}: {result}" if broken \
            else None

    def check(self, on):
        """Test what `status` says on that machine."""
        self.save_recovery_files()

        def holds():
            asked = time.monotonic()
            promises = self.read(on)
            if not promises:
                print(f"  status on machine {on} promises nothing")
                self.reached.add("nothing_promised")
            for folder, facts in promises.items():
                if breach := self.find_breach(folder, facts):
                    assert folder in self.emptied and asked < self.emptied[folder] + NOTICE_S, \
                        f"status broke its promise for {folder}: {breach}\n{self.machines.parley('status', on=on)}"
                    time.sleep(2)  # Drills are too expensive to poll with.
                    return False
                print(f"  restored the {len(facts)} changes that status on machine {on} promised for {folder}")
                self.reached.add("promise_kept")
                self.emptied.pop(folder, None)
            return True

        until(holds)
