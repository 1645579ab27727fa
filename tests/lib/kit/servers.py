"""Third-party servers. `later` registers their cleanup, as unittest's addCleanup does."""
import unittest
from pathlib import Path

from .client import request
from .process import Process
from .sandbox import TOP, WORK
from .waiting import until

MINIO = TOP / "build-tools/bin/minio"
needs_minio = unittest.skipUnless(MINIO.exists(), "MinIO is missing; admin/install needs micromamba to install it")


def serve(later, port, path, *words, **how):
    """Start a server, and wait until it serves this path, or with None until it listens."""
    process = Process(WORK / f"{Path(words[0]).name}-{port}.log", *words, **how)
    later(process.kill)
    process.listens(f"127.0.0.1:{port}")
    if path is not None:
        until(lambda: request(f"http://127.0.0.1:{port}{path}")[0] == 200, f"{words[0]} serves {path}")


def minio(later, port, bucket):
    """An S3 store with one bucket; s3.login has its key."""
    (WORK / "s3" / bucket).mkdir(parents=True, exist_ok=True)
    (WORK / "s3.login").write_text("parley:a-secret-word\n")
    serve(later, port, "/minio/health/cluster",
          MINIO, "server", "--quiet", "--address", f"127.0.0.1:{port}", WORK / "s3",
          env={"MINIO_ROOT_USER": "parley", "MINIO_ROOT_PASSWORD": "a-secret-word",
               "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "HOME": WORK})


def nginx(later, port, config):
    """nginx, with the file config as its http block."""
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    (WORK / "around.conf").write_text(
        "daemon off; master_process off; pid nginx.pid; events { } http { access_log off;" +
        "".join(f"{kind}_temp_path {kind};" for kind in kinds) + f"include {config}; }}")
    serve(later, port, None, "nginx", "-p", WORK, "-e", "error.log", "-c", WORK / "around.conf")


def tinyproxy(later, port):
    """A forward proxy; proxy.login has its password. Returns the path of its log."""
    (WORK / "proxy.login").write_text("alice:secret\n")
    (WORK / "proxy.conf").write_text(f'Listen 127.0.0.1\nPort {port}\nTimeout 60\nBasicAuth alice secret\n'
                                     f'LogLevel Connect\nLogFile "{WORK}/proxy.log"\n')
    serve(later, port, None, "tinyproxy", "-d", "-c", WORK / "proxy.conf")
    return WORK / "proxy.log"
