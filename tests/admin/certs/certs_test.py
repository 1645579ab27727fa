"""The section "TLS between machines" of admin/docs/security.md: a running cluster gets certificates,
and then another authority. Each machine has its settings and its certificate in a folder of its own."""
import os
import shutil
from pathlib import Path

from kit import ClusterCase, at, cli, main, watch, write_settings

CHAT, NODES = "d/alice/bob", at(1, 2, 3)
MACHINES = ["node1", "node2", "node3", "front", "anna"]


def works(what):
    watch("status").want(f"{what}: status", 0, "healthy")
    cli("chat", "post", CHAT, what).ok()
    cli("chat", "tail", CHAT, "--limit", 1).want(f"{what}: chat", 0, what)


def hand_out(authority):
    for machine in MACHINES:
        shutil.copy(f"{authority}/{machine}.pem", f"{machine}/cert.pem")


def bundle(*authorities):
    return "".join(Path(authority, "ca.pem").read_text() for authority in authorities)


def trust(*authorities):
    for machine in MACHINES:
        Path(machine, "ca.pem").write_text(bundle(*authorities))


class Certificates(ClusterCase):
    def settings(self, mode):
        def tls(machine):
            files = {} if mode == "off" else self.cluster.tls("cert", machine)
            return {**files, "cluster_tls": mode} if mode == "accept" else files

        for i in 1, 2, 3:
            write_settings(Path(f"node{i}/logd.ini"), node=i, dir=self.cluster.folder(i), client=at(i),
                           peer=at(100 + i), **tls(f"node{i}"))
        write_settings(Path("front/chatd.ini"), listen=at(1001), nodes=NODES, key=f"HS256::{self.cluster.secret}",
                       **tls("front"))
        self.configure(nodes=NODES, **tls("anna"))

    def restart(self, *numbers):
        """Restart these nodes one at a time, and then the front-end."""
        for number in numbers:
            self.cluster.stop(number)
            self.cluster.node(number, config=f"node{number}/logd.ini")
            watch("status").ok()
        self.cluster.fronts[1].stop()
        self.cluster.front(1, config="front/chatd.ini")

    def reload(self):
        for daemon in *self.cluster.nodes.values(), self.cluster.fronts[1]:
            daemon.reload()

    def test_a_cluster_gets_certificates_and_then_another_authority(self):
        for machine in MACHINES:
            os.mkdir(machine)
        self.settings("off")
        for number in 1, 2, 3:
            self.cluster.node(number, config=f"node{number}/logd.ini")
        self.cluster.init(NODES).want("a cluster", 0, "3 nodes")
        self.cluster.front(1, config="front/chatd.ini")
        self.cluster.user("alice").send(CHAT, "hi")
        works("off")
        self.cluster.certificates(Path("first"), 3)
        hand_out("first")
        trust("first")
        for mode in "accept", "require":
            self.settings(mode)
            self.restart(1, 2, 3)
            works(mode)
        cli("status", "--cluster-tls", "off").want("who does not encrypt is refused", 3)

        self.cluster.certificates(Path("second"), 3)
        trust("first", "second")
        self.reload()
        works("both authorities")
        hand_out("second")
        self.reload()
        works("new certificates")
        trust("second")
        self.reload()
        self.restart(1)
        works("only the new authority")
        Path("both.pem").write_text(bundle("first", "second"))
        refusal = cli("status", "--cluster-cert", "first/anna.pem", "--cluster-ca", "both.pem")
        refusal.want("what the old one signed is refused", 3)


main()
