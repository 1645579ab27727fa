"""An installation of Parley that can be packed into an archive, and opened again.

The cluster map and the browser's storage contain addresses. So that those are always free, importing this module
restarts the program in a network namespace of its own. Import it before the kit.
"""
import os
import sys

if "PARLEY_PORT" not in os.environ:
    # libfaketime leaves files in /dev/shm when a process is killed.
    setup = 'ip link set lo up && mount -t tmpfs shm /dev/shm && PARLEY_PORT=7000 exec "$@"'
    os.execvp("unshare", ["unshare", "--map-root-user", "--net", "--mount", "sh", "-c", setup, "sh", *sys.orig_argv])

import json
from pathlib import Path

from kit import FRONT, StrictS3, User, WebSocket, at, cli, ldap, run, watch, write_settings

ARCHIVES = Path(__file__).resolve().with_name("archives")
LDAP_IDS = {"lena": "5e9f4a3c-0001-4000-8000-000000000000", "leo": "5e9f4a3c-0002-4000-8000-000000000000"}
CONTENTS = ["logd-?", "dev.json", "index", "secret", "*.key", "bucket", "backup", "profile", "recorded.json"]


class Installation:
    """Its folder is the current directory. `release` is the one that wrote the data, such as (0, 3)."""

    def __init__(self, cluster, release, later):
        self.cluster, self.release, self.restored = cluster, release, False
        self.nodes = (1, 2, 3) if release <= (0, 2) else (1,)
        self.recorded, self.node_options, self.front_options = {}, {}, {}
        self.bucket = StrictS3(later, locked=False)
        os.environ["PARLEY_NODES"] = at(*self.nodes)
        os.environ["CHATD_UNRESTRICTED_KEY"] = "*"  # Tokens stand in for logins. Old releases would refuse a flag.
        os.mkdir("etc")
        if release >= (0, 2):
            self.front_options.update(index=cluster.dir / "index", origin=FRONT, web=cluster.build / "web")
        if release >= (0, 3):
            Path("etc/s3.login").write_text("parley:a-secret-word\n")
            cold = {"cold_bucket": f"{self.bucket.url}/cold", "cold_bucket_login": cluster.dir / "etc/s3.login"}
            write_settings(Path("etc/logd.ini"), **cold)
            self.node_options.update(cold)
        if release >= (0, 4):
            directory = ldap.Slapd(cluster, more=[ldap.Slapd.person(login, entryUUID=LDAP_IDS[login])
                                                  for login in LDAP_IDS])
            self.front_options.update(config=directory.settings())

    @property
    def archive(self):
        return ARCHIVES / "{}.{}.tar.xz".format(*self.release)

    @property
    def backup(self):
        """The arguments that name the backup."""
        return ["backup", *(["--key", "backup.key"] if self.release >= (0, 3) else [])]

    def pack(self):
        Path("recorded.json").write_text(json.dumps(self.recorded, indent=1))
        for key, content in self.bucket.objects.items():
            Path("bucket", key).parent.mkdir(parents=True, exist_ok=True)
            Path("bucket", key).write_bytes(content)
        for log in Path().glob("logd-?/wal/*"):
            run("fallocate", "--dig-holes", log).ok()
        run("tar", "--create", "--xz", "--sparse", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--file",
            self.archive, *(path for pattern in CONTENTS for path in sorted(Path().glob(pattern)))).ok()

    def unpack(self):
        run("tar", "--extract", "--file", self.archive).ok()
        self.recorded = json.loads(Path("recorded.json").read_text())
        self.bucket.objects = {str(path.relative_to("bucket")): path.read_bytes()
                               for path in Path("bucket").rglob("*") if path.is_file()}

    def encrypt_at_rest(self):
        if not Path("data.key").exists():
            self.parley("data-key", "add", "data.key").ok()
        for options in self.node_options, self.front_options:
            options["data_key"] = "data.key"

    def start_nodes(self, **more):
        self.cluster.start(*self.nodes, **self.node_options, **more)

    def start_front(self, **more):
        return self.cluster.front(1, nodes=at(*self.nodes), ops=None, **self.front_options, **more)

    def kill(self):
        for process in *self.cluster.fronts.values(), *self.cluster.nodes.values():
            process.kill()

    def move(self, offset):
        """Change the cluster map: restart the nodes with their peer ports at this offset."""
        self.cluster.stop(*self.nodes)
        for node in self.nodes:
            self.cluster.node(node, peer=at(offset + node), **self.node_options)
        self.parley("cluster", "move", "--nodes", at(*self.nodes)).ok()
        self.wait_until_healthy()

    def parley(self, *words):
        return cli(*words, build=self.cluster.build)

    def watch(self, *words):
        return watch(*words, build=self.cluster.build)

    def wait_for_leaders(self):
        self.watch("partitions", "--json").until(
            "each partition has a leader", lambda result: result.stdout and all(one["leader"] for one in result.json))

    def wait_until_healthy(self):
        return self.watch("status", "--json", "--nodes", at(*self.nodes)).ok().json

    def user(self, name) -> User:
        return self.cluster.user(name)

    def device(self, name):
        """Connect over WebSocket, which is the only protocol of 0.1."""
        return WebSocket(self.user(name))
