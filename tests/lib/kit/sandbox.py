"""What one test program owns: a temporary folder, a range of ports, and its sanitizers' reports."""
import atexit
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
BUILD = Path(os.environ.get("PARLEY_BUILD", TOP / "build")).absolute()
TESTED = Path(os.environ.get("PARLEY_TESTED", BUILD)).absolute()
SOAK = os.environ.get("PARLEY_SOAK") == "1"
SEED = int(os.environ.get("PARLEY_SEED", 1))

WORK = Path(tempfile.mkdtemp(prefix="parley-"))
atexit.register(shutil.rmtree, WORK, ignore_errors=True)
signal.signal(signal.SIGTERM, signal.default_int_handler)  # Exit handlers stop the daemons.

if "PARLEY_PORT" in os.environ:  # The test has a network namespace to itself.
    PORT = int(os.environ["PARLEY_PORT"])
else:
    _reservation = subprocess.Popen(TOP / "tests/lib/reserve_ports", stdout=subprocess.PIPE, start_new_session=True)
    PORT = int(_reservation.stdout.readline())

os.environ.pop("PARLEY_NODES", None)
os.environ.pop("PARLEY_SLACK_TOKEN", None)
os.environ["PARLEY_CONFIG"] = os.devnull  # The machine may have a real cluster in /etc/parley.
# A report in its own file is found even if the test discards the output or deletes the daemon's log.
for _options in "ASAN_OPTIONS", "UBSAN_OPTIONS", "TSAN_OPTIONS":
    os.environ[_options] = f"{os.environ.get(_options, '')}:log_path={WORK}/sanitizer"


def at(*offsets: int) -> str:
    """Return the loopback addresses at these offsets from PORT, separated by commas."""
    return ",".join(f"127.0.0.1:{PORT + offset}" for offset in offsets)


def check_reports(*logs: Path) -> None:
    """Fail if any child process has had a sanitizer report, or if one of these logs has a failed CHECK."""
    for path in [*WORK.glob("sanitizer.*"), *logs]:
        text = path.read_text(errors="replace")
        if found := re.search(r"^.*(Sanitizer|runtime error|CHECK)", text, re.MULTILINE):
            path.unlink()  # Later cases are not to blame.
            raise AssertionError(f"{path}:\n{text[found.start():][:10000]}")


def print_logs() -> None:
    for path in sorted([*WORK.glob("*.log"), *WORK.glob("*/*.log")]):
        print(f"==> {path} <==", *path.read_text(errors="replace").splitlines()[-20:], sep="\n", file=sys.stderr)
