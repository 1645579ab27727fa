"""Doing exactly what a message says ends with a working cluster.

Three nodes have certificates, and `parley` is configured as on an operator's machine. Each step
breaks something, takes the command out of the message, and runs it unchanged."""
import os
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kit import ClusterCase, at, cli, main, overwrite, watch

# These names hash to one stream in each of the 16 partitions.
STREAMS = [f"c/{n}" for n in (1, 2, 3, 4, 6, 7, 9, 12, 13, 14, 15, 18, 20, 24, 26, 30)]


def read_every_partition(*options, **how):
    def read(stream):
        try:
            return cli("retention", stream, *options, **how).out
        except subprocess.TimeoutExpired:
            return ""

    with ThreadPoolExecutor(len(STREAMS)) as pool:
        return list(pool.map(read, STREAMS))


class Advice(ClusterCase):
    days = 100

    def start(self, *numbers, **options):
        for number in numbers:
            self.cluster.node(number, memory=32 << 20, **self.cluster.tls(f"node{number}"),
                              cluster_tls="require" if number == 3 else "accept", **options)

    def works(self, what):
        watch("status").want(f"{what}: status", 0, "\nhealthy")
        self.days += 1
        cli("org", "retention", "--days", self.days).want(f"{what}: a write", 0)

    def follow(self, what, beginning, message=None):
        """Run the command with this beginning that the message, or else `parley status`, advises."""
        advised = re.search(f"{beginning}[^;`\n]*", message or watch("status").says(beginning).out)[0]
        cli(*advised.split()[1:]).want(f"{what}: {advised}", 0)
        self.works(what)

    def test_each_advice_repairs_the_cluster(self):
        self.cluster.certificates(self.cluster.dir, 3)
        self.configure(nodes=at(1, 2, 3), **self.cluster.tls("anna"))
        self.start(1, 2, 3)
        self.follow("new nodes", "parley cluster init --nodes")
        self.lose_a_disk()
        self.damage_a_log()
        self.restore_old_folders(3)
        self.follow("an old folder", "parley cluster replace")
        self.restore_a_majority()
        self.renew_a_certificate()
        self.block_client_ports()

    def test_init_with_more_nodes_advises_adding_them(self):
        self.cluster.start(1, 2, 3)
        cli("cluster", "init", "--nodes", at(1), "--single-node", "--partitions", 1).ok()
        refusal = cli("cluster", "init", "--nodes", at(1, 2, 3))
        refusal.want("node 1 has the only copy", 1, "parley cluster add", "If you do not need its data")
        cli("cluster", "add", at(2), at(3), "--nodes", at(1)).ok()
        watch("status", "--nodes", at(1, 2, 3)).want("the cluster has grown", 0, "\nhealthy")

        self.cluster.kill(3)
        watch("status", "--nodes", at(1)).says("for node 3: Run `systemctl start logd`")
        self.cluster.wipe(3)
        self.cluster.start(3)
        cli("cluster", "init", "--nodes", at(3), "--single-node", "--partitions", 1).ok()
        watch("status", "--nodes", at(1)).says("another cluster").want("a stray node", 10, "for node 3: Check `dir`")

    def lose_a_disk(self):
        self.cluster.stop(3)
        self.cluster.wipe(3)
        self.start(3)
        self.follow("a lost disk", "parley cluster replace")

    def damage_a_log(self):
        self.cluster.stop(3)
        for file in Path("logd-3/wal").glob("*.wal"):
            overwrite(file, 9, b"rust")
        self.start(3, wait=False)
        refusal = self.cluster.nodes[3].wait()
        refusal.want("a damaged log", 2, "empty the directory", "parley cluster replace 3")
        self.cluster.wipe(3)
        self.start(3)
        self.follow("a damaged log", "parley cluster replace", refusal.out)

    def restore_old_folders(self, *numbers):
        self.cluster.stop(*numbers)
        for number in numbers:
            shutil.copytree(f"logd-{number}", f"old-{number}")
        self.start(*numbers)
        self.works(f"a restart of {numbers}")
        watch("partitions", "--json").until(
            "every node has the write, so the copies are outdated",
            lambda now: now.code == 0 and all(part["applied_min"] == part["commit"] for part in now.json))
        self.cluster.stop(*numbers)
        self.cluster.wipe(*numbers)
        for number in numbers:
            os.rename(f"old-{number}", f"logd-{number}")
        self.start(*numbers)

    def restore_a_majority(self):
        self.restore_old_folders(2, 3)
        watch("status").says("stop all nodes").want("two old folders", 10, "`peers`")
        self.cluster.stop(1, 2, 3)
        for file in Path().glob("logd-?/peers"):
            file.unlink()
        self.start(1, 2)  # In the order of troubleshooting.md: the node that kept its folder, then one at a time.
        watch("status").says("16 with a leader")
        self.start(3)
        watch("org", "retention").ok().want("the write after the copies survives", 0, f"{self.days} days")
        self.works("two old folders")

    def renew_a_certificate(self):
        os.remove("node3.pem")
        cli("cert", "new", "node3", "--role", "node", "--node", 3, "--days", 20).ok()
        self.cluster.nodes[3].reload()
        advice = re.search(r"of node 3 .* run `parley ([^`]*)", watch("status").says("certificate of").out)
        self.assertTrue(advice, "nothing advises a new certificate")
        cli(*advice[1].split(), ".").want("the advised command makes a certificate", 0, "renewed ./node3.pem")
        self.cluster.nodes[3].reload()
        watch("status").until("the warning is gone", lambda now: now.code == 0 and "certificate" not in now.stdout)
        self.works("a renewed certificate")

    def block_client_ports(self):
        """Nothing answers at a node's usual client address, as behind a firewall."""
        self.cluster.stop(3)
        self.start(3, client=at(6))
        watch("partitions", "--json").says('"leader":3')
        status = watch("status").want("its partitions still have a leader", 10, "16 with a leader")
        status.want("status names the node", 10, f"\n3     {at(3)}")
        status.want("and says what to do", 10, "Open its client port")
        load = cli("bench", "append", "--seconds", 1, "--inflight", 16, "--json")
        load.want("all partitions take writes", 0, '"errors":0')
        self.assertRegex(self.cluster.nodes[3].out, "cannot reach this node directly.*client=127.0.0.1",
                         "node 3 logs who was relayed")
        for answer in read_every_partition("--cluster-cert", "vera.pem"):
            self.assertIn("certificate", answer, "a viewer may not read through a relay either")
        answers = read_every_partition("--nodes", at(1), env={**os.environ, "PARLEY_CONFIG": os.devnull}, timeout=6)
        self.assertEqual({"does not exist" in answer for answer in answers}, {True, False},
                         "node 3 takes no relayed client without a certificate")

        self.cluster.stop(2)
        self.start(2, client=at(5))
        status = watch("status").until("both are named", lambda now: now.out.count("other nodes can reach it") == 2)
        self.assertNotRegex(status.out, "recover|no majority", "two blocked ports are no lost majority")
        self.configure(nodes=at(1, 5, 6), **self.cluster.tls("anna"))
        self.follow("a new address", "parley cluster move --nodes")


main()
