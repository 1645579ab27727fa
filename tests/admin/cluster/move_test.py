"""Machines get new addresses and keep their data. On loopback, it is the ports that change."""
import shutil

from kit import ClusterCase, at, cli, main, paused, watch


def status(*offsets):
    return watch("status", "--nodes", at(*offsets))


def move(nodes, *options):
    return cli("cluster", "move", "--nodes", nodes, *options)


class Move(ClusterCase):
    def test_one_node_moves_and_then_all(self):
        self.cluster.start(1, 2, 3)
        self.cluster.init(at(1, 2, 3)).want("a cluster", 0, "3 nodes")
        front = self.cluster.front(1, nodes=at(1, 2, 3))
        self.move_one()
        self.move_only_the_client_port()
        self.start_a_copy_of_a_running_node()
        self.move_all()
        front.says("if the nodes have moved", "partitions=16 of=16")

    def move_one(self):
        self.cluster.stop(3)
        self.cluster.node(3, client=at(6), peer=at(106))
        watch("partitions", "--nodes", at(1, 2, 6)).ok()
        cli("status", "--nodes", at(1, 2, 6)).want("status says who moved", 10, "parley cluster move")
        refusal = cli("cluster", "replace", 3, "--address", at(6), "--nodes", at(1, 2, 3))
        refusal.want("replace is not for that", 1, "parley cluster move")
        move(at(1, 2, 6)).want("one moved", 0, " 1 node")
        status(1).ok().want("the others know where it is", 0, f"{at(6)} ")

    def move_only_the_client_port(self):
        """The nodes find each other, but clients do not find node 3."""
        self.cluster.stop(3)
        self.cluster.node(3, peer=at(106))
        status(1).says("other nodes can reach it").want("status says who may have moved", 10, "parley cluster move")
        cli("status", "--nodes", at(1, 2, 3)).want("who did move", 10, "address differs", "parley cluster move")
        move(at(1, 2, 3), "--json").want("clients are told", 0, '{"moved":1}')
        status(1).ok().want("and find it", 0, f"{at(3)} ")

    def start_a_copy_of_a_running_node(self):
        with paused(self.cluster.nodes[3].pid):
            shutil.copytree("logd-3", "logd-9")
        self.cluster.node(9, node=3)
        status(9).says(f"3     {at(9)}")
        move(at(9)).want("a copy is no node that moved", 1, at(9))
        self.cluster.stop(9)
        status(1).ok().want("the original goes on", 0, f"{at(3)} ")

    def move_all(self):
        self.cluster.stop(1, 2, 3)
        for number in 1, 2:
            self.cluster.node(number, client=at(6 + number), peer=at(106 + number))
        move(at(7, 8), "--json").want("all moved but one, which is down", 0, '{"moved":2}')
        self.cluster.node(3, client=at(9), peer=at(109))
        move(at(7, 8, 9)).want("the last node moves when it returns", 0, "addresses")
        status(7).ok().want("they found each other", 0, f"{at(9)} ")


main()
