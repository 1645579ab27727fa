"""A cluster gets certificates under load, one process at a time, and then refuses clients with the
wrong certificate or none."""
import os
import shutil
import socket
import unittest
from pathlib import Path

from kit import BUILD, PORT, WORK, ClusterCase, Repeating, at, cli, main, watch

NODES = at(1, 2, 3)


def append(_):
    cli("bench", "append", "--inflight", 8, "--seconds", 3).want("no append failed meanwhile", 0, " 0 errors")


class Encrypt(ClusterCase):
    def start_node(self, number, mode):
        self.cluster.node(number, **self.cluster.tls(f"node{number}"), cluster_tls=mode)

    def start_front(self, mode):
        self.cluster.front(1, nodes=NODES, **self.cluster.tls("front"), cluster_tls=mode)

    def test_tls_is_turned_on_without_downtime(self):
        self.cluster.certificates(self.cluster.dir, 3)
        self.cluster.certificates(Path("theirs"), 1)
        self.configure(nodes=NODES, **self.cluster.tls("anna"), cluster_tls="accept")
        for number in 1, 2, 3:
            self.start_node(number, "off")
        self.cluster.init(NODES).want("a cluster", 0, "3 nodes")
        self.start_front("off")
        with Repeating(append):
            self.switch_to("accept")
            self.switch_to("require")
        with socket.create_connection(("127.0.0.1", PORT + 101), timeout=20) as silent:
            self.check_refusals()
            self.change_files()
            self.assertEqual(silent.recv(1), b"", "a silent peer is disconnected")

    @unittest.skipUnless(os.geteuid() == 0, "only root can switch to another user")
    def test_by_default_a_node_without_a_certificate_serves_only_its_own_user(self):
        for folder in WORK, self.cluster.dir:
            folder.chmod(0o755)
        shutil.copy(BUILD / "parley", "parley")
        status, nobody = ("status", "--nodes", at(1)), {"build": Path.cwd(), "user": 65534}
        self.cluster.node(1)
        self.cluster.init(at(1))
        watch(*status).ok()
        cli(*status, **nobody).want("another user", 3, "cluster-cert")
        self.cluster.stop(1)
        self.cluster.node(1, cluster_tls="off")
        watch(*status, **nobody).ok()

    def switch_to(self, mode):
        for number in 1, 2, 3:
            self.cluster.stop(number)
            self.start_node(number, mode)
            watch("status").want(f"node {number} with cluster-tls = {mode}", 0, "healthy")
        self.cluster.fronts[1].stop()
        self.start_front(mode)

    def check_refusals(self):
        cli("status", "--cluster-tls", "off").want("without encryption", 3, "TLS", "cluster-cert")
        cli("status", "--nodes", NODES, "--cluster-cert", "theirs/anna.pem", "--cluster-ca", "theirs/ca.pem",
            "--cluster-tls", "require").want("of another cluster", 3, "certificate was rejected")
        watch("status", "--cluster-cert", "vera.pem").want("a viewer looks", 0, "healthy")
        write = ["bench", "append", "--seconds", 1, "--inflight", 1, "--cluster-cert"]
        cli(*write, "vera.pem").want("and changes nothing", 1, "certificate's role")
        cli(*write, "front.pem").want("a front-end writes", 0, " 0 errors")
        node = self.cluster.node(4, **self.cluster.tls("node1"), wait=False)
        node.wait().want("a node needs its own certificate", 2, "for node 1")
        node = self.cluster.node(4, node=1, cluster_cert="node1.pem", wait=False)
        node.wait().want("both files", 2, "cluster-ca = FILE")

    def change_files(self):
        shutil.copy("node1.pem", "good")
        shutil.copy("theirs/node1.pem", "node1.pem")
        self.cluster.nodes[1].reload("reload failed")
        self.assertIn("untrusted", self.cluster.nodes[1].out, "a wrong file changes nothing")
        shutil.copy("good", "node1.pem")
        self.cluster.nodes[1].reload()
        self.cluster.kill(2)
        self.start_node(2, "require")
        watch("status").want("after a crash", 0, "healthy")


main()
