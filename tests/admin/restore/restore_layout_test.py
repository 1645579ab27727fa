"""A restore keeps the cluster's layout, checks the nodes' space first, and needs only a majority of them."""
import os
import shutil
import sys
from pathlib import Path

if "IN_MOUNT_NAMESPACE" not in os.environ:  # The small disks are mounts.
    os.execvp("unshare", ["unshare", "--map-root-user", "--mount", "env", "IN_MOUNT_NAMESPACE=1", *sys.orig_argv])

from kit import TESTED, ClusterCase, StrictS3, at, cli, main, run, until, watch

USERS = [f"user{i}" for i in range(12)]  # Their chats are spread over the partitions.
ZONES = ["asia", "eu", "us"]


class Layout(ClusterCase):
    def start(self, count, zones=ZONES):
        self.numbers = range(1, count + 1)
        os.environ["PARLEY_NODES"] = self.nodes = at(*self.numbers)
        for number in self.numbers:
            self.cluster.node(number, zone=zones[number % len(zones)])

    def create(self, count, *options):
        self.start(count)
        self.cluster.init(self.nodes, *options)
        self.users, self.sent = [self.cluster.user(name) for name in USERS], []
        self.check_chats()

    def check_chats(self):
        """Every chat must have all earlier messages, and take another."""
        front = self.cluster.front(1, nodes=self.nodes)
        self.sent.append(f"message {len(self.sent)}")
        for user in self.users:
            chat = f"d/{user.id}/{user.id}"
            user.send(chat, self.sent[-1])
            self.assertEqual([event["b"]["text"] for event in user.events(chat)], self.sent)
        front.kill()

    def burn(self):
        shutil.rmtree("backup", ignore_errors=True)
        cli("backup", "backup").ok()
        self.cluster.wipe(*self.numbers)

    def restore(self, *more):
        return cli("restore", "backup", "--nodes", self.nodes, *more, build=TESTED)

    def status(self):
        return [node["status"] for node in watch("status", "--json").ok().json["nodes"]]

    def replica_counts(self):
        parts = [part for node in self.status() for part in node.get("partitions", [])]
        return {len(part["voters"]) for part in parts if part.get("leads")}

    def small_disk(self, number):
        self.cluster.folder(number).mkdir()
        run("mount", "-t", "tmpfs", "-o", "size=64M", "none", self.cluster.folder(number)).ok()
        self.addCleanup(run, "umount", "--lazy", self.cluster.folder(number))

    def enlarge(self, number):
        run("mount", "-o", "remount,size=2G", self.cluster.folder(number)).ok()

    def test_six_nodes_with_regions_come_back_as_they_were(self):
        self.create(5, "--replicas", 3, "--partitions", 6)
        self.cluster.node(6, zone=ZONES[0])
        self.numbers = range(1, 7)
        cli("cluster", "add", at(6)).ok()
        cli("cluster", "regions", "--lead", "us,eu", "--round-trip", 20).ok()
        for _ in range(2):  # The second backup is that of a restored cluster.
            self.burn()
            self.start(6)
            self.restore().ok()
            self.assertEqual(self.replica_counts(), {3})
            layout = self.status()[0]["map"]
            self.assertEqual((layout["replicas"], layout["lead"], layout["round_trip_ms"]), (3, ["us", "eu"], 20))
            self.assertEqual({ZONES[int(row[0]) % 3] for row in layout["placed"]}, {"us"})
            self.check_chats()
        self.burn()
        self.start(3, ["lab"])
        self.restore().want("a test restore elsewhere", 0, 'zone "us"')
        self.assertNotIn("lead", self.status()[0]["map"])

    def test_the_replica_count_is_kept_unless_an_option_changes_it(self):
        self.create(5, "--replicas", 3, "--partitions", 5)
        for count, options, replicas in (5, [], 3), (5, ["--replicas", "all"], 5), (4, ["--replicas", 3], 3):
            self.burn()
            self.start(count)
            if count == 4:
                self.restore().want("four replicas", 2, "odd number")
                self.restore("--replicas", 5).want("too few nodes", 1, "5 replicas")
            self.restore(*options).ok()
            self.assertEqual(self.replica_counts(), {replicas})
            # The only change of the map records the superseded cluster, so no node got more than its share.
            self.assertEqual(until(lambda: int(self.status()[0]["map"]["version"]) - 1), 1)
            self.assertIn("cluster.supersede", cli("audit", "--json").ok().stdout)
            self.check_chats()

    def test_a_node_that_loses_its_share_midway_does_not_start_empty(self):
        self.create(5, "--replicas", 3, "--partitions", 6)
        store, emptied = StrictS3(self.addCleanup), []
        Path("login").write_text("key:secret")
        backup = "s3://bucket/backup", "--s3-endpoint", store.url, "--s3-login", "login", "--nodes", self.nodes
        cli("backup", *backup).ok()
        self.cluster.wipe(*self.numbers)
        self.start(5)

        def empty_a_filled_node(_):
            """This happens while another node gets the last partition."""
            last = {path.parent for path in Path().glob("logd-*/part-005")}
            if last and not emptied:
                emptied.append(int(min({path.parent for path in Path().glob("logd-*/part-*")} - last).name[-1]))
                self.cluster.wipe(*emptied)
                self.cluster.node(*emptied, zone=ZONES[emptied[0] % 3])

        store.intercept = empty_a_filled_node
        cli("restore", *backup, build=TESTED).want("a restarted node", 1, "run the same command again")
        cli("restore", *backup, build=TESTED).ok()
        self.check_chats()

    def test_a_majority_with_enough_space_serves(self):
        self.create(1, "--partitions", 2)
        self.burn()
        self.small_disk(1)
        self.small_disk(3)
        self.start(3)
        self.restore().want("two small disks", 1, "node 1 has 67 MB free", "node 3 has", "nothing was restored")
        self.enlarge(3)
        self.restore().want("one small disk", 0, "node 1 has too little disk space")
        status = cli("status", "--json").want("a replica is missing", 10).json
        voters = {len(part["voters"]) for node in status["nodes"][1:] for part in node["status"]["partitions"]}
        self.assertEqual(voters, {2}, "an acknowledged message is on two disks")
        self.check_chats()
        self.enlarge(1)
        until(lambda: self.replica_counts() == {3}, "node 1 catches up")
        self.cluster.kill(2)
        self.check_chats()


main()
