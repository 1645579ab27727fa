"""Node groups, with nodes that `parley setup` configured. Each machine has its own loopback address.

Users write to several chats meanwhile, and every acknowledged message must be there once, in order."""
import os
import re

from kit import PORT, ClusterCase, Repeating, cli, main, watch

CHATS = [f"d/alice/{friend}" for friend in ("bob", "carol", "dave", "erin", "frank", "grace")]


def machine(node):
    """Nodes 1 to 3 are on the first machine, 4 to 6 on the second, and so on."""
    return (node - 1) // 3 + 1


def addresses(*nodes):
    return [f"127.0.0.{machine(node) + 1}:{PORT + (node - 1) % 3 + 1}" for node in nodes]


class Groups(ClusterCase):
    def set_up(self, machines):
        """Only the ports and paths differ from what setup wrote."""
        self.setup, self.sent = self.cluster.dir / "setup", []
        done = cli("setup", *(f"127.0.0.{2 + i}" for i in range(machines)), "--nodes-per-machine", 3,
                   "--zones", "a, b,c", "--dir", self.setup)
        done.want("setup", 0, "enable --now logd@4 logd@5 logd@6 chatd'", "127.0.0.2:7003,127.0.0.3:7001")
        for file in self.setup.glob("[0-9]/*.ini"):
            text = re.sub(r"(?m)^ops.*\n", "", file.read_text())
            text = text.replace("/etc/parley", str(file.parent)).replace("/var/lib/parley", f"{self.cluster.dir}/logd")
            file.write_text(re.sub(r":7([01]0\d)", lambda port: f":{PORT + int(port[1])}", text))
        os.environ["PARLEY_CONFIG"] = str(self.setup / "1/parley.ini")
        for node in range(1, 3 * machines + 1):
            self.start(node)

    def start(self, node, **options):
        process = self.cluster.node(node, config=self.setup / f"{machine(node)}/logd-{node}.ini", wait=False, **options)
        process.listens(options.get("client", *addresses(node)))

    def start_front(self):
        self.cluster.front(1, nodes=",".join(addresses(1, 4, 7)), cluster_cert=self.setup / "1/chat1.pem",
                           cluster_ca=self.setup / "ca.pem")
        self.alice = self.cluster.user("alice")

    def send_round(self, number):
        for chat in CHATS:
            self.alice.send(chat, f"line {number}.")
        self.sent.append(f"line {number}.")

    def check_messages(self):
        for chat in CHATS:
            self.assertEqual(re.findall(r"line \d+\.", cli("chat", "tail", chat, "--limit", 100000).ok().out),
                             self.sent, f"{chat} is complete")

    def check_machines(self, when, count):
        groups = {frozenset(part["nodes"]) for part in watch("partitions", "--json").ok().json}
        self.assertEqual([len(set(map(machine, nodes))) for nodes in groups], [3] * count, f"{when}: {groups}")

    def test_nine_nodes_lose_a_machine(self):
        self.set_up(3)
        init = ["cluster", "init", "--nodes", ",".join(addresses(*range(1, 10)))]
        cli(*init, "--replicas", 5).want("five replicas on three machines", 1, "need 5 machines")
        cli("status").want("the advice before init", 10, " ".join(init))
        cli(*init, "--partitions", 6).want("init", 0, "9 nodes", "node groups: 3, of 3 nodes each")
        watch("status").ok().want("status", 0, "; zone b; group ", "; 2 partitions", "node groups: 3", "on nodes 1-9")
        self.check_machines("a new cluster", 3)
        plan = cli("cluster", "drain", 9, "--dry-run")
        plan.want("the plan of a drain", 0, "LEADS  GROUP", "node groups: 2", "needs 1 more node", "any one zone")
        cli("cluster", "remove", 7, 8, 9).want("two machines are too few", 1, "need 3 machines")
        cli("cluster", "replicas", "all").want("groups have a size", 1, "3 or 5 replicas")
        self.start_front()
        self.send_round(1)
        self.cluster.kill(4, 5, 6)
        self.send_round(2)
        watch("status").says("6 with a leader").want("without a machine", 10, "problems with nodes 4-6")
        self.check_messages()

    def test_three_nodes_grow_into_groups_and_shrink_back(self):
        self.set_up(4)
        self.cluster.init(",".join(addresses(1, 4, 7)), "--partitions", 12).want("three nodes", 0, "3 nodes")
        self.start_front()
        with Repeating(self.send_round, pause=0.2):
            self.grow()
            self.replace_nodes()
            self.shrink()
        self.check_messages()

    def grow(self):
        cli("cluster", "add", *addresses(2, 5, 8)).want("six nodes on three machines", 0, "3 replicas")
        cli("cluster", "add", *addresses(3, 6, 9)).want("nine nodes", 0, "node groups: 3")
        self.check_machines("nine nodes", 3)
        cli("cluster", "add", *addresses(10)).want("a spare", 0, "spare node 10")
        added = cli("cluster", "add", *addresses(11, 12))
        added.want("a fourth machine, in the zone of the first", 0, "spare nodes 10-12")

    def replace_nodes(self):
        self.cluster.kill(2)
        watch("status").says("12 with a leader")
        cli("cluster", "remove", 2).want("a spare takes over from a dead node", 0, "node groups: 3")
        self.check_machines("after the takeover", 3)

        self.cluster.wipe(5)
        self.start(5, client=f"127.0.0.4:{PORT + 5}", peer=f"127.0.0.4:{PORT + 105}")
        watch("status").says("12 with a leader")
        refusal = cli("cluster", "replace", 5, "--address", f"127.0.0.4:{PORT + 5}")
        refusal.want("a replacement beside a node of its group", 1, "another machine")
        self.cluster.kill(5)
        self.start(5)
        cli("cluster", "replace", 5).want("a replacement", 0, "voter in 4 of 4")
        self.assertRegex(watch("status").ok().out, r"\n5 .*; group ", "the replacement is in its group")

    def shrink(self):
        cli("cluster", "drain", 9).want("a drain", 0, "node groups: 2")
        self.check_machines("after the drain", 2)
        cli("cluster", "undrain", 9).want("an undrain", 0, "node groups: 3")
        cli("cluster", "balance").want("a rebalance", 0, "node groups: 3")
        cli("cluster", "remove", 3, 5, 6, 8, 9, 10, 11, 12).want("back to three nodes", 0, "now has 3 nodes")
        self.assertNotIn("group", watch("status").ok().out, "three nodes have no groups")
        self.check_machines("in the end", 1)


main()
