"""The image's command `renew`, run outside a container."""
import os
from pathlib import Path

from kit import BUILD, TOP, ClusterCase, at, cli, main, until, watch

ENTRYPOINT = TOP / "admin/container/entrypoint"


class Renew(ClusterCase):
    def test_running_daemons_get_new_certificates_through_mounts_of_single_files(self):
        """A hard link stands for the mount: neither shows a file that has taken the original's place."""
        os.environ.update(PATH=f"{BUILD}:{os.environ['PATH']}", TMPDIR=os.getcwd())
        os.mkdir("secrets")
        cli("ca", "init", "--dir", "secrets", "--days", 10).ok()
        for name, *role in ("node1", "node", "--node", 1), ("front", "front-end"), ("anna", "operator"):
            cli("cert", "new", name, "--dir", "secrets", "--role", *role).ok()
        for path in Path("secrets").glob("*.pem"):
            os.link(path, path.name)
        self.configure(nodes=at(1), **self.cluster.tls("anna"))
        self.cluster.node(1, **self.cluster.tls("node1"))
        cli("cluster", "init", "--nodes", at(1), "--partitions", 1).ok()
        self.cluster.front(1, nodes=at(1), **self.cluster.tls("front"))
        cli("status", "--json").want("ten days are left", 10, "certificate_urgent")

        container = self.cluster.spawn("renew", ENTRYPOINT, "renew", "secrets", start_new_session=True)
        self.addCleanup(container.stop)
        container.says("renewed ./node1.pem")
        watch("cert", "list").until("all three are new", lambda listed: listed.out.count("valid for 39") == 3)
        cli("cert", "show", "ca.pem").want("the authority", 0, "3650 days")
        cli("status").ok()
        until(lambda: not list(Path("secrets").glob(".renew*")), "no copies are left")
        container.stop().want("SIGTERM", 0)


main()
