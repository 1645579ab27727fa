"""`parley bench append` writes what it reports, and takes care of the cluster's disks."""
import json
import os
import signal
import sys
from typing import Any

if "IN_MOUNT_NAMESPACE" not in os.environ:  # The small disks are mounts.
    os.execvp("unshare", ["unshare", "--map-root-user", "--mount", "env", "IN_MOUNT_NAMESPACE=1", *sys.orig_argv])

from kit import PORT, TESTED, ClusterCase, Result, at, checkpoint, cli, main, metric, run, until

APPEND = TESTED / "parley", "bench", "append", "--json", "--seconds", 500, "--inflight", 2, "--streams", 3


def append(*words: object) -> Result:
    return run(*APPEND, *words)


class Append(ClusterCase):
    def start(self, **options: object) -> None:
        self.cluster.start(1, ops=at(201), **options)
        self.cluster.init(at(1), "--partitions", 1)
        self.configure(nodes=at(1))

    def mount(self, size: str) -> None:
        os.mkdir("small")
        run("mount", "-t", "tmpfs", "-o", f"size={size}", "none", "small").ok()
        self.addCleanup(run, "umount", "--lazy", "small")

    def flush_and_stop(self) -> None:
        checkpoint(at(1))
        self.cluster.stop(1)

    def stored(self, what: str) -> list[dict[str, Any]]:
        self.flush_and_stop()
        rows = map(json.loads, cli("log", "dump", self.cluster.folder(1), "--json").ok().stdout.splitlines())
        return [row for row in rows if row["what"] == what and row["stream"].startswith("bench/")]

    def assert_trimmed(self) -> None:
        self.assertEqual([stream["last"] + 1 - stream["first"] for stream in self.stored("stream")], [0, 0, 0])

    def test_batches_of_both_kinds_are_stored_and_verified(self) -> None:
        self.start()
        for kind, records in ([], 70), (["--packed"], 7000):
            result = append("--keep", "--batch", 7, "--size", 13, "--records", records, *kind).ok().json
            self.assertEqual((result["done"], result["verified"]), (records, records))
            self.assertNotIn("per_record", result, "without --dir, the nodes' costs are unknown")
        packed = [record.get("packed", False) for record in self.stored("record")]
        self.assertEqual((packed.count(False), packed.count(True)), (70, 7000))

    def test_payloads_do_not_compress(self) -> None:
        self.start()
        append("--keep", "--batch", 100, "--size", 2000, "--records", 1000).ok()
        self.flush_and_stop()
        self.assertGreater(sum(file.stat().st_size for file in self.cluster.dir.rglob("*.run")), 2000 * 1000)

    def test_it_reports_costs_and_trims(self) -> None:
        self.start()
        (self.cluster.dir / "dev.json").write_text(json.dumps({"port": PORT, "nodes": 1, "fronts": 1}))
        result = append("--dir", ".", "--packed", "--batch", 2000, "--size", 120, "--records", 20000).ok().json
        self.assertFalse(result["still_merging"])
        self.assertGreater(result["per_record"]["cpu_us"], 0)
        self.assertGreater(result["per_record"]["page_faults"], 0)
        self.assertGreater(result["catch_up"]["per_record"]["cpu_us"], 0)
        if "tmpfs" not in run("stat", "-fc", "%T", ".").stdout:
            self.assertGreaterEqual(result["per_record"]["disk_bytes"], 120)
        self.assert_trimmed()

    def test_an_interrupted_run_trims(self) -> None:
        self.start()
        bench = self.cluster.spawn("bench", *APPEND)
        until(lambda: metric(201, "parley_logd_part_txns_total") > 100, "it writes")
        bench.child.send_signal(signal.SIGINT)
        bench.wait().want("it stops", 1, "interrupted", "rate_per_s")
        self.assert_trimmed()

    def test_it_stops_before_the_disk_is_full(self) -> None:
        self.mount("400M")
        self.start(dir="small/data")
        result = append("--size", 60000, "--records", 2000).want("it warns", 0, "free space").json
        self.assertLess(result["done"] * 60000, 101 << 20)

    def test_the_floor_needs_no_cluster_and_leaves_no_files(self) -> None:
        os.mkdir("floor")
        result = append("--floor", "--dir", "floor", "--batch", 10, "--records", 100).ok().json
        self.assertEqual((result["done"], len(result["cpu_s"]), os.listdir("floor")), (100, 4, []))
        self.mount("40M")
        append("--floor", "--dir", "small").want("the second file does not fit", 1, "No space")

    def test_the_floor_rejects_options_for_a_cluster(self) -> None:
        floor = "--floor", "--records", 1
        append(*floor, "--nodes", at(1)).want("a cluster", 2, "--floor", "--nodes")
        append(*floor, "--keep").want("records to keep", 2, "--floor", "--keep")
        run(*APPEND, *floor, env={**os.environ, "PARLEY_NODES": at(1)}).want("a default cluster is no conflict", 0)

    def test_oversized_workloads_are_rejected(self) -> None:
        append("--nodes", at(1), "--batch", 100, "--size", 32768).want("a batch", 2, "--batch", "at most 7")
        append("--floor", "--inflight", 1000, "--size", 65536).want("the floor", 2, "--inflight", "at most 511")


main()
