"""The Python kit for tests on real processes. To run a test without ctest:

    PYTHONPATH=tests/lib python3 tests/admin/cluster/move_test.py [CLASS[.CASE]]

PARLEY_BUILD is the folder of logd, chatd and parley (default: build). PARLEY_TESTED is the folder of
the programs that a test singles out as under test, usually a sanitized build (default: the same).
"""
# flake8: noqa: F401
from .case import ClusterCase, main
from .client import FRONT, User, WebSocket, direct, post, request
from .cluster import Cluster
from .commands import Result, cli, run, watch
from .dev import DATA, HERE, command, dev, dev_pid, helper, parley
from .files import as_bytes, lines, overwrite, unpacked, zipped
from .process import Process, listening
from .sandbox import BUILD, PORT, SEED, SOAK, TESTED, TOP, WORK, at
from .servers import MINIO, minio, nginx, serve, tinyproxy
from .waiting import Repeating, until
