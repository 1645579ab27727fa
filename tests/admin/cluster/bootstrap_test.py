"""`parley cluster bootstrap` makes one cluster, however often it runs, and an empty node never comes
back under its old Raft id."""
import json
import os
import random
import shutil
import time
from pathlib import Path

from kit import BUILD, SEED, SOAK, WORK, ClusterCase, at, cli, main, watch

BOOTSTRAP = ["cluster", "bootstrap", "--partitions", 2, "--timeout", 50]


def bootstrap(*options):
    return cli(*BOOTSTRAP, *options)


def identities(field):
    return [json.loads(file.read_bytes().splitlines()[1])[field] for file in sorted(Path().glob("logd-*/identity"))]


class Bootstrap(ClusterCase):
    def setUp(self):
        super().setUp()
        os.environ["PARLEY_NODES"] = at(1, 2, 3)
        self.cluster.start(1, 2, 3)

    def restart(self, *numbers):
        self.cluster.kill(*numbers)
        self.cluster.start(*numbers)

    def empty(self, *numbers, **options):
        self.cluster.wipe(*numbers)
        self.cluster.start(*numbers, **options)

    def expect(self, what, incarnations):
        self.assertEqual(identities("incarnation"), incarnations, what)

    def spawn(self, name, *options):
        return self.cluster.spawn(name, BUILD / "parley", *BOOTSTRAP, *options)

    def race(self, what):
        """Run four commands at once, two of which list the nodes in reverse order. Return the cluster's id."""
        for racer in [self.spawn(f"race-{i}", *["--nodes", at(3, 2, 1)] * (i % 2)) for i in range(4)]:
            racer.wait().want(what, 0)
        self.assertEqual(len(set(identities("cluster"))), 1, what)
        return identities("cluster")[0]

    def interrupt_at(self, node):
        """That node cannot save its identity, so only the nodes before it join."""
        self.empty(1, 2, 3)
        os.makedirs(f"logd-{node}/identity.new")
        bootstrap("--timeout", 6).want(f"creation stops at node {node}", 10)
        self.expect(f"creation stops at node {node}", [1] * (node - 1))
        os.rmdir(f"logd-{node}/identity.new")

    def test_lost_disks_never_lead_to_a_second_cluster(self):
        # Containers start their backups together with the nodes.
        cli("backup", "backup").want("a backup before there is a cluster", 10, "nothing to back up")
        cluster = self.race("concurrent commands")
        self.expect("a new cluster", [1, 1, 1])
        bootstrap("--id-file", "id", "--json").want("a second run", 0, '"created":false', f'"{cluster}"')

        # Node 1 decides between concurrent commands, so losing it is the likeliest way to a second cluster.
        self.empty(1)
        bootstrap().want("a lost disk", 0, "rebuilding")
        self.expect("a lost disk", [2, 1, 1])
        self.assertEqual(identities("cluster"), [cluster] * 3)

        self.empty(1, 2)
        bootstrap().want("a lost majority", 10, "parley cluster recover")
        self.expect("a lost majority", [1])

        self.empty(3)
        bootstrap("--id-file", "id").want("all disks lost", 10, "no new one was created")
        bootstrap("--nodes", at(1)).want("one address of several", 2, "--single-node")
        bootstrap("--id-file", WORK / "missing/id").want("an id file that cannot be written", 2, WORK / "missing/id")
        self.expect("nothing was created", [])

    def test_it_waits_for_every_node(self):
        self.cluster.kill(3)
        bootstrap("--timeout", 3).want("a silent node", 10, f"{at(3)} is not responding")
        self.expect("a silent node", [])

    def test_it_resumes_when_only_the_first_node_has_joined(self):
        for restarted in [], [2, 3], [1, 2, 3]:
            self.interrupt_at(2)
            self.restart(*restarted)
            self.race(f"only node 1 has joined, and {restarted} restarted")
            self.expect("nobody had voted", [1, 1, 1])

    def test_a_late_node_joins_as_planned(self):
        self.interrupt_at(3)
        cli("cluster", "add", at(3)).want("only the first map admits incarnation 1", 1, "parley cluster replace 3")
        self.race("node 3 is late")
        self.expect("the same process joins as planned", [1, 1, 1])

    def test_a_node_that_might_have_voted_gets_a_new_incarnation(self):
        self.interrupt_at(3)
        self.restart(3)
        self.race("node 3 is late and restarted")
        self.expect("another process might have voted", [1, 1, 2])

        # A node that was emptied while the others are down must wait for them.
        self.cluster.kill(1, 2)
        self.empty(3)
        bootstrap("--timeout", 3).want("only the empty node answers", 10, "is not responding")
        self.expect("only the empty node answers", [1, 1])
        self.cluster.start(1, 2)
        self.race("the others are back")
        self.expect("the others are back", [1, 1, 3])

        self.empty(2, peer=at(107))
        bootstrap().want("an empty node with another address", 10, "parley cluster replace 2")
        self.empty(2)
        self.cluster.start(4)
        bootstrap("--nodes", at(4, 1, 2, 3)).want("a node that was never added", 10, "parley cluster add")
        self.expect("the others are still served", [1, 2, 3])

    def test_old_copies_and_restores_are_left_to_the_operator(self):
        bootstrap("--id-file", "id").ok()
        self.cluster.kill(3)
        shutil.copytree("logd-3", "snapshot")
        self.cluster.start(3)
        self.race("after the snapshot")
        cli("bot", "add", "Echo").ok()
        cli("backup", "backup").want("a backup", 0)
        self.cluster.wipe(3)
        os.rename("snapshot", "logd-3")
        self.cluster.start(3)
        watch("status").says("older copy")
        bootstrap().want("an older copy", 10, "parley cluster replace 3")

        self.empty(1, 2, 3)
        watcher = self.spawn("watch", "--watch", "--id-file", "id")
        watcher.says("no new one was created")
        cli("restore", "backup", "--nodes", at(1, 2, 3)).want("a restore", 0)
        cluster = self.race("after the restore")
        watcher.says(f"{cluster} is ready")
        self.assertIn(cluster, Path("id").read_text(), "the id file follows a restore")

    def test_a_single_node(self):
        for created in "true", "false":
            done = bootstrap("--nodes", at(1), "--single-node", "--json", "--id-file", "id")
            done.want("a single node", 0, f'"created":{created}')
            self.assertIn(identities("cluster")[0], Path("id").read_text(), "a single node's id is recorded")

    def test_commands_and_nodes_are_killed_at_random_moments(self):
        rng = random.Random(SEED)
        for turn in range(10 if SOAK else 2):
            self.empty(1, 2, 3)
            for i in range(3):
                self.cluster.spawn(f"killed-{i}", "timeout", "--foreground", "-sKILL", rng.uniform(0.2, 0.9),
                                   BUILD / "parley", *BOOTSTRAP)
            time.sleep(rng.uniform(0.2, 0.7))  # This picks the moment; any length must work.
            self.restart(rng.randint(1, 3))
            self.race(f"round {turn}")


main()
