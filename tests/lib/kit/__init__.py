"""The Python kit for tests on real processes. To run a test without ctest:

    PYTHONPATH=tests/lib python3 tests/admin/cluster/move_test.py [CLASS[.CASE]]

PARLEY_BUILD is the folder of logd, chatd and parley (default: build). PARLEY_TESTED is the folder of
the programs that a test singles out as under test, usually a sanitized build (default: the same).
"""
# flake8: noqa: F401
from .case import ClusterCase, main
from .checkpoint import checkpoint
from .client import FRONT, User, WebSocket, direct, metric, metrics, post, request
from .cluster import Cluster, extra_front, lone_node
from .commands import Result, cli, run, watch
from .dev import DATA, HERE, command, dev, dev_pid, helper, parley, resume_dev, stop_dev
from .files import as_bytes, lines, overwrite, unpacked, write_settings, zipped
from .one_node import MonthlyCase, OneNodeCase, clock_at
from .process import Process, listening, paused
from .sandbox import BUILD, PORT, SEED, SOAK, TESTED, TOP, WORK, at
from .servers import MINIO, minio, needs_minio, nginx, serve, tinyproxy
from .strict_s3 import StrictS3
from .waiting import Repeating, until
