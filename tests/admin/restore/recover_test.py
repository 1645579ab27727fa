"""A cluster that lost its majority is rebuilt from the survivors.

Two of three nodes are lost, and the test does literally what the commands advise. Then three of five
are lost, with three replicas of each partition, and the recovery is interrupted twice."""
import hashlib
import itertools
import os
import re
import time
from pathlib import Path

from kit import TESTED, ClusterCase, at, checkpoint, cli, main, until, watch

ALL = f"--nodes={at(1, 2, 3)}"
CHATS = [f"d/alice/friend{i}" for i in range(1, 10)]  # Every partition has one.


def tested(*words):
    return cli(*words, build=TESTED)


def chats_with(text):
    return sum(cli("chat", "tail", chat, ALL).ok().out.count(text) for chat in CHATS)


def settle():
    """Wait until every running replica has applied all that is committed, and return the partitions."""
    def settled(now):
        return now.stdout and all(part["leader"] and part["applied_min"] == part["commit"] for part in now.json)

    return watch("partitions", "--json", ALL).until("the replicas catch up", settled).json


def checksums(folder):
    return {file: hashlib.sha1(file.read_bytes()).digest() for file in Path(folder).rglob("*")
            if file.is_file() and file.name != "identity"}


class Recover(ClusterCase):
    def say(self, text):
        for chat in CHATS:
            self.alice.send(chat, text)

    def set_aside(self, name, *numbers):
        self.cluster.kill(*numbers)
        for number in numbers:
            os.rename(f"logd-{number}", f"{name}-{number}")

    def test_from_one_survivor_and_from_two_with_a_backup(self):
        self.alice = self.cluster.user("alice")
        self.cluster.start(1, 2, 3)
        created = self.cluster.init(at(1, 2, 3), "--partitions", 4).want("a cluster", 0, "3 nodes")
        self.old_id = created.stdout.split()[1]
        self.cluster.front(1, ALL)
        self.say("in a run")
        checkpoint(at(1, 2, 3))
        before_ms = int(time.time() * 1000)
        self.say("in the log")
        settle()
        self.follow(self.lose_two_of_three(), before_ms)
        self.bring_the_old_cluster_back()
        self.recover_with_a_backup(*self.lose_three_of_five())

    def lose_two_of_three(self):
        """Return the advice."""
        self.set_aside("lost", 1, 2)
        self.cluster.fronts[1].kill()
        status = cli("status", ALL).want("status leads to the recovery", 10, "bring nodes 1, 2 back")
        advice = re.search("4 of 4 partitions have no majority.*", status.out)[0]
        self.assertNotIn("--backup", advice, "a survivor with all partitions needs no backup")
        self.cluster.start(1, 2)
        for words in "status", "cluster init", "cluster replace 1":
            done = cli(*words.split(), ALL)
            self.assertTrue(done.code != 0 and advice in done.out, f"{words} gives the same advice: {done}")
            self.assertNotRegex(done.out, "interrupted|parley cluster replace", f"{words} misleads")
        tested("cluster", "recover", "logd-3", ALL).want("the folder of a running node is refused", 1, "stop it first")
        return advice

    def follow(self, advice, before_ms):
        steps = re.search(r"stop logd on node (\d).*`parley ([^`]*)`", advice)
        self.assertTrue(steps, "the advice has steps")
        survivor = int(steps[1])
        self.cluster.stop(survivor)
        os.rename(f"logd-{survivor}", "old")
        self.cluster.start(survivor)
        before = checksums("old")
        done = tested(*steps[2].replace("OLD-FOLDER...", "old").split(), "--json")
        done.want("the advised command recovers the cluster", 0, '"source":"node 3"')
        self.new_id = done.json["cluster"]
        self.assertNotEqual(self.new_id, self.old_id)
        self.assertGreaterEqual(min(part["time_ms"] for part in done.json["partitions"]), before_ms,
                                "a new cluster, complete up to the last writes")
        self.assertEqual(checksums("old"), before, "the survivor's data is unchanged")
        watch("status", ALL).want("it is healthy", 0, "healthy")
        self.assertEqual((chats_with("in a run"), chats_with("in the log")), (9, 9), "every message is there")
        self.cluster.front(1, ALL)
        self.say("recovered")

    def bring_back(self, number):
        self.cluster.stop(number)
        self.set_aside("new", number)
        os.rename(f"lost-{number}", f"logd-{number}")
        self.cluster.start(number)

    def bring_the_old_cluster_back(self):
        refusal = self.cluster.node(6, node=3, dir="old", wait=False).wait()
        refusal.want("the survivor's old folder never starts again", 2, "can no longer be used",
                     "Keep it if a recovery from it is unfinished or used --salvage")
        self.bring_back(2)
        until(lambda: any(f"belongs to cluster {self.old_id}" in self.cluster.nodes[i].out for i in (1, 3)),
              "the new nodes refuse an old one")
        self.say("beside an old node")
        tested("cluster", "replace", 2, ALL).want("its data is kept", 1, "superseded cluster")

        self.bring_back(1)  # Now a majority of the old nodes is back, at the same addresses.
        watch("status", ALL).until("both stop", lambda now: now.out.count(f"superseded by {self.new_id}") >= 2)

        self.cluster.wipe(1, 2)  # An unrelated cluster is not stopped, so commands must not guess.
        self.cluster.start(1, 2)
        other_id = self.cluster.init(at(1), "--partitions", 1).stdout.split()[1]
        conflict = f"different clusters: {at(1)} is in {other_id}, {at(3)} is in {self.new_id}"
        watch("status", ALL).says(conflict).want("status names both clusters", 10)
        for words in "org retention --days 5", "cluster replace 3", "backup mixed", "backup revocations mixed":
            tested(*words.split(), ALL).want(f"{words} does not pick a cluster", 10, "nothing was done", conflict)
        status = tested("status", "--json", "--nodes", at(3))  # The other cluster's address is in its map.
        status.want("status stays with the named cluster", 10, f'"cluster":"{self.new_id}"')
        self.cluster.wipe(1, 2)
        for number in 1, 2:
            os.rename(f"new-{number}", f"logd-{number}")
        self.cluster.start(1, 2)
        watch("status", ALL).want("the new cluster is healthy again", 0, "healthy")

    def lose_three_of_five(self):
        """Return two survivors and a partition that both have. The first is behind, and both lack another."""
        def replicas(status):
            return sum((part.get("applied") or 0) > 0 for node in status.json["nodes"]
                       for part in node["status"]["partitions"] if part)

        self.cluster.start(4, 5)
        cli("cluster", "add", at(4), at(5), ALL).want("five nodes", 0)
        cli("cluster", "replicas", 3, ALL).want("three replicas", 0)
        watch("status", "--json", ALL).until("the other replicas are deleted",
                                             lambda now: now.code == 0 and replicas(now) == 12)
        cli("backup", "kept", ALL).want("a backup", 0, "backup 1")
        self.say("after the backup")
        holders = {part["part"]: set(part["nodes"]) for part in settle()}
        choices = [(*pair, part) for pair in itertools.combinations(range(1, 6), 2) for part in holders
                   if holders[part].issuperset(pair) and any(nodes.isdisjoint(pair) for nodes in holders.values())]
        self.assertTrue(choices, "no two nodes fit this test")
        stale, fresh, _ = choices[0]
        self.cluster.stop(stale)
        self.say("the last one")
        settle()
        self.cluster.kill(*{1, 2, 3, 4, 5} - {fresh})
        status = cli("status", "--nodes", at(fresh))
        status.want("status says that the survivor is not enough", 10, "Add --backup FOLDER")
        self.set_aside("was", 1, 2, 3, 4, 5)
        self.cluster.fronts[1].kill()
        return choices[0]

    def recover_with_a_backup(self, stale, fresh, shared):
        self.cluster.start(1, 2, 3)
        cli("status", ALL).want("empty nodes are not only for a new cluster", 10, "parley cluster recover")
        words = ["cluster", "recover", f"was-{stale}", f"was-{fresh}", ALL]
        tested(*words, "old").want("a folder of another cluster is refused", 1, f"old belongs to cluster {self.old_id}")
        tested(*words).want("a partition without a source is named", 1, "add --backup FOLDER")
        words += ["--backup", "kept"]
        manifest = Path(f"was-{fresh}/part-00{shared}/manifest")
        manifest.rename("manifest")
        manifest.write_text("damaged\n")
        tested(*words).want("a damaged replica is not skipped silently", 1, f"{manifest}: ", "is damaged")
        os.rename("manifest", manifest)

        # The first obstacle stops it while the nodes are formed, the second when all of them have the data.
        for obstacle in "logd-2/identity.new", f"was-{stale}/identity.new":
            os.mkdir(obstacle)
            tested(*words).want("the recovery is interrupted", 1)
            watch("status", ALL).says("parley restore").want("status says how to finish it", 10, "unfinished")
            os.rmdir(obstacle)
        cli("backup", "too-early", ALL).want("an unfinished restore is not backed up", 10, "unfinished")
        done = tested(*words).want("the same command finishes it", 0, "COMPLETE UP TO")
        self.assertRegex(done.out, f"\n{shared} +node {fresh} ", "the most recent replica is the source")
        self.assertRegex(done.out, "\n[0-3] +backup 1 ", "the backup provides the rest")
        watch("status", ALL).want("it is healthy again", 0, "healthy")
        self.assertEqual(chats_with("beside an old node"), 9, "every chat has what the backup has")
        self.assertIn(chats_with("the last one"), range(1, 9), "only the survivors' chats have the last message")
        self.cluster.front(1, ALL)
        self.say("recovered again")


main()
