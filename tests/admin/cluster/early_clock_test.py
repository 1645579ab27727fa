"""A machine boots with its clock behind its certificates. Exit code 2 would keep systemd from
starting the daemons again once NTP has set the clock."""
from kit import ClusterCase, at, cli, clock_at, main


class EarlyClock(ClusterCase):
    def test_the_daemons_ask_to_be_started_again(self):
        behind = clock_at("-3d")
        self.cluster.certificates(self.cluster.dir, 1)
        cli("cert", "new", "web", "--host", "localhost").ok()
        front = {"nodes": at(1), "env": behind, "wait": False}
        for start in (lambda: self.cluster.node(1, env=behind, wait=False, **self.cluster.tls("node1")),
                      lambda: self.cluster.front(1, **front, **self.cluster.tls("front")),
                      lambda: self.cluster.front(2, **front, tls_cert=self.cluster.dir / "web.pem")):
            start().wait().want("a clock that is behind", 1, "cannot start yet", "valid")


main()
