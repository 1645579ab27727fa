"""A benchmark closes its users' connections. The program under test has LeakSanitizer, and
the kit fails if that reports anything."""
import json
import unittest

from kit import main, parley


class Exit(unittest.TestCase):
    def test_bench_chat_leaks_nothing(self) -> None:
        result = json.loads(parley("bench", "chat", "--users", 2, "--rate", 2, "--seconds", 1, "--json"))
        self.assertEqual(result["verified"], 2)


main(on_dev=True)
