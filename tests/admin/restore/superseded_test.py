"""Two lost machines return unchanged after a recovery, on real processes with TLS.

tests/raft/grid_fence_test.c covers the boot orders and blocked links."""
import os

from kit import TESTED, ClusterCase, at, cli, main, request, until, watch

CHAT = "d/alice/bob"
OLD_NODES = at(2, 3, 1)


class Superseded(ClusterCase):
    def start(self, *numbers: int, **options: object) -> None:
        for number in numbers:
            self.cluster.node(number, **self.cluster.tls(f"node{number}"), **options)

    def restart_front(self) -> None:
        if self.cluster.fronts:
            self.cluster.fronts[1].kill()
        self.cluster.front(1, nodes=OLD_NODES, workers=4, **self.cluster.tls("front"))

    def empty_first_node(self, aside: str, **options: object) -> None:
        self.cluster.stop(1)
        os.rename("logd-1", aside)
        self.start(1, **options)

    def send(self, text: str, count: int) -> None:
        for _ in range(count):
            self.alice.send(CHAT, text)

    def count(self, text: str, nodes: str) -> int:
        return cli("chat", "tail", CHAT, "--nodes", nodes).ok().stdout.count(text)

    def supersedes(self) -> list[str]:
        return cli("status", "--json", "--nodes", at(1)).json["nodes"][0]["status"]["map"]["supersedes"]

    def await_stop(self, successor: str) -> None:
        for number in 2, 3:
            watch("status", "--nodes", at(number)).want("it stops", 10, f"{self.old} was superseded by {successor}")

    def test_old_nodes_stop_and_keep_their_data(self) -> None:
        self.cluster.certificates(self.cluster.dir, 5)
        self.configure(**self.cluster.tls("anna"))
        self.alice = self.cluster.user("alice")
        self.start(1, 2, 3)
        self.old = self.cluster.init(at(1, 2, 3), "--partitions", 2).stdout.split()[1]
        self.restart_front()
        self.send("before", 3)
        first = self.recover_and_return()
        self.undo()
        self.recover_again_out_of_reach(first)
        self.restore_the_last_cluster(first)

    def recover_and_return(self) -> str:
        self.empty_first_node("first")
        cli("cluster", "recover", "first", "--nodes", at(1)).want("a majority works", 1, "2 of its 3 nodes respond")
        self.cluster.kill(2, 3)
        self.start(4, 5)
        new = cli("cluster", "recover", "first", "--json", "--nodes", at(1, 4, 5)).ok().json["cluster"]
        self.start(2, 3, build=TESTED)
        self.restart_front()
        self.send("after", 12)
        self.assertEqual(self.count("after", at(4)), 12, "the new cluster has every acknowledged message")
        self.await_stop(new)
        watch("status", "--json", "--nodes", OLD_NODES).want("the old addresses lead to the new cluster", 0, new)
        cli("cluster", "add", at(2), at(3), "--nodes", at(1)).want("old data is kept", 1, "superseded cluster")
        cli("cluster", "init", "--nodes", at(2)).want("also from a new cluster", 1, "superseded cluster")
        return new

    def undo(self) -> None:
        self.cluster.kill(1, 4, 5)
        for folder, why in (("logd-2", "stop logd"), ("logd-4", "not marked"), ("first", "cluster replace 1"),
                            ("missing", "not a writable data directory")):
            cli("cluster", "reinstate", folder, build=TESTED).want(folder, 1, why)
        for number in 2, 3:
            self.cluster.stop(number)
            cli("cluster", "reinstate", f"logd-{number}/", build=TESTED).want("the undo", 0, self.old)
            self.start(number)
        self.restart_front()
        self.assertEqual((self.count("before", at(2)), self.count("after", at(2))), (3, 0))

    def recover_again_out_of_reach(self, first: str) -> None:
        """Node 1 gets another peer address, so only clients reach both clusters."""
        os.rename("logd-1", "second")
        self.start(1, peer=at(106))
        cli("cluster", "recover", "second", "logd-4", "--nodes", at(1)).ok()
        self.assertEqual(self.supersedes(), [self.old, first])
        until(lambda: "superseded" in str(request(f"http://{at(1001)}/readyz")), "the front-end stops serving")
        self.restart_front()
        self.send("split", 6)
        self.assertEqual(self.count("split", OLD_NODES), 6, "front-ends and commands choose the successor")
        cli("status", "--nodes", OLD_NODES).want("status reports the old nodes", 10, f"{at(2)} is in {self.old}")
        cli("backup", "kept", "--nodes", OLD_NODES).want("they do not prevent backups", 0)

    def restore_the_last_cluster(self, first: str) -> None:
        source = cli("status", "--json", "--nodes", at(1)).json["nodes"][0]["status"]["cluster"]
        self.empty_first_node("third")
        restored = cli("restore", "kept", "--json", "--nodes", at(1)).ok().json["cluster"]
        self.assertEqual(self.supersedes(), [self.old, first, source], "a restore inherits the list, and adds to it")
        self.await_stop(restored)


main()
