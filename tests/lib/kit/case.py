"""The kit's connection to unittest."""
import contextlib
import os
import sys
import unittest
from typing import Any, NoReturn
from unittest import mock

from .cluster import Cluster
from .dev import dev, stop_dev
from .files import write_settings
from .sandbox import print_logs


class ClusterCase(unittest.TestCase):
    """Each case gets an empty `self.cluster`, and runs in its folder. Changes to the environment are undone."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster())
        self.enterContext(contextlib.chdir(self.cluster.dir))
        self.enterContext(mock.patch.dict(os.environ))

    def configure(self, **settings: object) -> None:
        """Write the settings file of `parley`, as on an operator's machine."""
        path = self.cluster.dir / "parley.ini"
        write_settings(path, **settings)
        os.environ["PARLEY_CONFIG"] = str(path)


def main(*, on_dev: bool = False, **options: Any) -> NoReturn:
    """Run the cases verbosely, so that skips are listed. With on_dev, they share a cluster of one node."""
    passed = False
    try:
        if on_dev:
            dev().want("a cluster", 0, "page:")
        passed = unittest.main(verbosity=2, exit=False, **options).result.wasSuccessful()
    finally:
        if not passed:
            print_logs()
        stop_dev()
    sys.exit(0 if passed else 1)
