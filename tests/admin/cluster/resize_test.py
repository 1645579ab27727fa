"""A cluster grows from one node to five, spreads its partitions, and shrinks to another single node.

The nodes have certificates. The front-end knows only the first node, and is never restarted. Messages
are posted meanwhile, and every acknowledged one must be there once, in order."""
import os
import re

from kit import BUILD, ClusterCase, Repeating, at, cli, main, watch

CHAT = "d/alice/bob"
ZONES = {1: "A", 2: "b", 3: "a ", 4: "B", 5: "c"}


class Resize(ClusterCase):
    def start(self, *numbers):
        for number in numbers:
            self.cluster.node(number, zone=ZONES[number], **self.cluster.tls(f"node{number}"))

    def check_removed(self, number):
        """It exits with the code that keeps systemd from restarting it."""
        self.cluster.nodes[number].wait().want(f"node {number} says so", 2, f"node {number} was removed")

    def people_chat(self, what):
        cli("bench", "chat", "--frontends", at(1001), "--secret", self.cluster.secret, "--users", 2, "--rate", 20,
            "--seconds", 1, "--json").want(what, 0, '"errors":0')

    def test_one_node_becomes_five_and_then_one(self):
        def post(number):
            if cli("chat", "post", CHAT, f"line {number}.", "--nodes", at(1, 5)).code == 0:
                acknowledged.append(f"line {number}.")

        self.cluster.certificates(self.cluster.dir, 5)
        self.configure(nodes=at(1, 5), **self.cluster.tls("anna"))
        self.start(1, 2, 3)
        self.cluster.init(at(1), "--single-node", "--partitions", 4).want("a cluster", 0, "1 node")
        self.cluster.front(1, nodes=at(1), **self.cluster.tls("front"))
        self.people_chat("people chat on one node")
        self.cluster.user("alice").send(CHAT, "hi")
        acknowledged = []
        with Repeating(post, pause=0.2):
            self.grow_to_three()
            self.grow_to_five()
            self.spread()
            self.shrink()
            self.check_the_last_node()
        stored = re.findall(r"line \d+\.", cli("chat", "tail", CHAT, "--limit", 100000).ok().out)
        self.assertTrue(acknowledged)
        self.assertEqual([line for line in stored if line in acknowledged], acknowledged,
                         "what was acknowledged is there, once, in order")

    def grow_to_three(self):
        first = ["--nodes", at(1)]
        cli("cluster", "add", at(2), at(3), "--dry-run", *first).want("the plan", 0, "3 nodes", "1 can fail")
        self.assertNotIn(at(2), cli("status", *first).ok().out, "a plan changes nothing")
        cli("cluster", "add", at(2), *first).want("not two nodes", 1, "would have 2 nodes")
        cli("cluster", "add", at(2), at(3), *first).want("three nodes", 0, "4 of 4 partitions")

    def grow_to_five(self):
        self.cluster.start(4)
        for mode in "require", "accept":
            refusal = cli("cluster", "add", at(4), "--dry-run", "--cluster-tls", mode)
            refusal.want(f"a node without a certificate, asked by {mode}", 1, at(4), "no certificate")
        self.cluster.stop(4)

        self.start(4, 5)
        add = ["cluster", "add", at(4), at(5)]
        interrupted = self.cluster.spawn("add", BUILD / "parley", *add)
        watch("status", "--nodes", at(1)).says(at(5))
        interrupted.kill()
        cli(*add).want("it goes on after an interruption", 0, "(started earlier)")
        watch("status", "--nodes", at(5)).ok().want("five nodes", 0, f"1     {at(1)}")
        watch("upgrade-check").want("leaderships spread to the new nodes", 0)

    def spread(self):
        done = cli("cluster", "replicas", 3).want("three replicas", 0, "1 can fail", "3 replicas")
        done.want("one in each zone, however its name is spelt", 0, "any one zone")
        done.want("which is uneven", 0, "1.7 times")
        watch("status").ok().want("status tells", 0, "ok; zone a; 2 partitions")
        cli("cluster", "balance").want("a plan stands", 0, "nothing needs to be moved")
        done = cli("cluster", "drain", 5).want("two zones are left", 0, "4 of 4 partitions would")
        done.want("drained", 0, "node 5: drained")
        self.assertEqual([5 in part["nodes"] for part in watch("partitions", "--json").ok().json], [False] * 4,
                         "no partition is on node 5")
        self.cluster.stop(5)
        watch("upgrade-check").want("a drained node is not missed", 0)
        self.start(5)
        cli("backup", "backup").want("a backup finds each partition", 0, "4 partitions")
        cli("cluster", "drain", 1, 2).want("not too many", 1, "3 undrained", "have 2")
        done = cli("cluster", "undrain", 5, "--json")
        done.want("it has its zone's share again", 0, '{"node":5,"zone":"c","copies":4,')

    def shrink(self):
        self.cluster.stop(4)
        watch("upgrade-check").says("not ready: node").want("no second node is stopped", 10)
        refusal = cli("cluster", "remove", 1, 2)
        refusal.want("not while a node that stays is down", 10, "nothing was done", "node 4 is down")
        cli("cluster", "remove", 1, 4).want("one that is down can go", 0, "has 3 nodes", "chatd.ini")
        self.check_removed(1)
        os.environ["PARLEY_NODES"] = at(5)  # Commands would wait for an answer from node 1.
        self.cluster.node(4, zone=ZONES[4], **self.cluster.tls("node4"), wait=False)
        self.check_removed(4)
        cli("cluster", "remove", 2, 3, "--json").want("one node", 0, '{"remove":[2,3],"nodes":1,')
        cli("cluster", "remove", 2).want("it is gone", 1, "no node 2")

    def check_the_last_node(self):
        self.people_chat("people chat on a node that their front-end was never told of")
        watch("status").want("in the end", 0, "healthy")
        watch("upgrade-check").says("three nodes").want("a lone node", 1)
        top = watch("top", "--json").until("top sees the writes", lambda now: now.json["nodes"][0].get("commit_p99_us"))
        self.assertEqual(top.json["nodes"][0]["node"], 5)
        audit = cli("audit", "--action", "cluster")
        audit.want("adding is recorded", 0, "nodes 2, 3")
        audit.want("removing too", 0, "nodes 1, 4")


main()
