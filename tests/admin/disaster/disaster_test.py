"""Seeded disasters on one or three nodes, whose administrator follows the printed advice.

Every acknowledged message must be readable, deleted on purpose, or reported as lost. Whatever was
revoked must stay revoked, and a backup that was called good must restore. A seed determines the
steps and faults (story.py), but not the timing, so a flipped bit may hit other data in each run."""
import argparse
import collections
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# A seed keeps all its files in memory, where they disappear with it. That includes those of libfaketime.
ISOLATED = ["unshare", "--map-root-user", "--mount", "sh", "-c",
            'mount -t tmpfs none /dev/shm && TMPDIR=/dev/shm exec "$@"', "sh"]
# The processes that a killed command leaves behind end with the seed too. The shell reaps them.
OWN_NETWORK = ["unshare", "--net", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c",
               'PARLEY_PORT=7000 "$@"; exit $?', "sh"]


def run_seed(seed, options):
    story = Path(__file__).with_name("mistakes.py" if options.mistakes else "story.py")
    done = subprocess.run([*ISOLATED, *(OWN_NETWORK if options.mistakes else []), sys.executable, "-Bu", story,
                           str(seed), str(options.nodes), *(["--continuous"] if options.continuous else [])],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
    if options.logs:
        options.logs.mkdir(exist_ok=True)
        (options.logs / f"{seed}.log").write_text(done.stdout)
    return done


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", type=int, nargs="*", help="run these seeds (default: --count seeds from PARLEY_SEED)")
    parser.add_argument("--count", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=4, help="run this many seeds at a time (default 4)")
    parser.add_argument("--require", default="", help="fail unless each of these comma-separated events occurred")
    parser.add_argument("--logs", type=Path, help="write each seed's steps to this folder instead of printing failures")
    parser.add_argument("--continuous", action="store_true", help="use a repository with a continuous backup")
    parser.add_argument("--mistakes", action="store_true", help="make operators' mistakes instead (mistakes.py)")
    parser.add_argument("--nodes", type=int, choices=[1, 3], default=1, help="run this many machines (default 1)")
    options = parser.parse_args()
    if options.nodes > 1 and not options.continuous and not options.mistakes:
        parser.error("--nodes 3 requires --continuous or --mistakes")
    first = int(os.environ.get("PARLEY_SEED", 1))
    seeds, failed, reached = options.seeds or range(first, first + options.count), [], collections.Counter()
    with ThreadPoolExecutor(options.jobs) as pool:
        runs = pool.map(lambda seed: run_seed(seed, options), seeds)
        for seed, done in zip(seeds, runs):
            if done.returncode == 0:
                reached.update(re.search("(?m)^reached: (.*)", done.stdout)[1].split())
                continue
            failed.append(seed)
            reasons = re.findall(r"(?m)^[\w.]*(?:Error|Refused|Expired): (.{,300})", done.stdout)
            print(f"{'' if options.logs else done.stdout}seed {seed} FAILED:", *reasons[-1:], flush=True)
    print("seeds per event:", ", ".join(f"{name} {count}" for name, count in sorted(reached.items())))
    print(f"{len(seeds) - len(failed)} of {len(seeds)} seeds are clean")
    if missing := [name for name in options.require.split(",") if name and not reached[name]]:
        print("no clean seed reached:", *missing)
    sys.exit(1 if failed or missing else 0)


main()
