"""A benchmark closes its users' connections. The program under test has LeakSanitizer, and
the kit fails if that reports anything."""
import json
import unittest

from kit import Cluster, at, main, parley


class Exit(unittest.TestCase):
    def test_bench_chat_leaks_nothing(self) -> None:
        result = json.loads(parley("bench", "chat", "--users", 2, "--rate", 2, "--seconds", 1, "--json"))
        self.assertEqual(result["verified"], 2)

    def test_bench_search_gives_up_if_nothing_is_indexed(self) -> None:
        with Cluster() as unindexed:
            unindexed.start(7)
            unindexed.init(at(7), "--partitions", 1)
            output = parley("bench", "search", "--records", 1000, "--nodes", at(7), code=1, timeout=90)
        self.assertIn("stalled", output)


main(on_dev=True)
