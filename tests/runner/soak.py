"""Records the soak's results by commit, so that a later run in any clone resumes where this one stopped."""
import json
import os
import random
import shutil
from pathlib import Path

from changes import git
from results import Result

RECORDS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "parley/soak"
COMMITS_MAX = 100


def clean_commit() -> str:
    """Return the commit that is checked out, or an empty string if the working tree differs from it."""
    if not shutil.which("git") or not Path(".git").exists() or git("status", "--porcelain", "--untracked-files"):
        return ""
    return git("rev-parse", "--verify", "--quiet", "HEAD").strip()


class Soak:
    """The seed and the results of one commit. Resuming keeps the seed, or it would hide a seed that failed."""

    def __init__(self) -> None:
        replay = os.environ.get("PARLEY_SEED")
        self.commit = "" if replay else clean_commit()
        self.not_recorded = "PARLEY_SEED is set" if replay else "the working tree is not a clean checkout of a commit"
        self.file = RECORDS / f"{self.commit}.jsonl"
        rows = self.rows()
        self.seed = replay or (rows[0]["seed"] if rows else str(random.randint(1, 2_000_000_000)))
        self.added: dict[str, str] = {}

    def rows(self) -> list[dict[str, str]]:
        rows = []
        for line in self.file.read_text().splitlines() if self.file.exists() else []:
            try:
                rows.append(json.loads(line))
            except ValueError:  # The line was cut short by a crash or a full disk, so its test runs again.
                pass
        return rows

    def passed(self) -> set[str]:
        latest = {row["test"]: row["status"] for row in self.rows()}
        return {name for name, status in latest.items() if status == "passed"}

    def add(self, results: list[Result]) -> None:
        """Record the results that are new. A test that skipped a case unexpectedly has not passed."""
        statuses = {one.name: "skipped" if one.unexpected_skips() else one.status for one in results}
        new = {name: status for name, status in statuses.items() if self.added.get(name) != status}
        if new and self.commit and clean_commit() != self.commit:
            self.commit, self.not_recorded = "", "the working tree changed during the run"
        if not new or not self.commit:
            return
        RECORDS.mkdir(parents=True, exist_ok=True)
        with self.file.open("a") as file:
            for name, status in new.items():
                file.write("\n" + json.dumps({"test": name, "status": status, "seed": self.seed}))
        self.added |= new
        for old in sorted(RECORDS.iterdir(), key=os.path.getmtime)[:-COMMITS_MAX]:
            old.unlink(missing_ok=True)

    def print_state(self, names: set[str]) -> None:
        print(f"seed: {self.seed} (replay with: PARLEY_SEED={self.seed} tests/run --soak -R NAME)")
        if not self.commit:
            print(f"soak: results are not recorded, because {self.not_recorded}")
            return
        passed = self.passed() & names
        print(f"soak: {len(passed)} of {len(names)} tests have passed at commit {self.commit[:8]} ({self.file})")
        if flaky := passed & {row["test"] for row in self.rows() if row["status"] == "failed"}:
            print("soak: these failed before they passed:", ", ".join(sorted(flaky)))
