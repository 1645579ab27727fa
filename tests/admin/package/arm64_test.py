"""A smoke test of the arm64 programs under qemu-user, which does not emulate arm64's weaker memory ordering."""
import os

from kit import BUILD, TOP, ClusterCase, WebSocket, at, cli, main, request, run, until, watch

ARM64 = TOP / "build/arm64"
EMULATED = ARM64 / "emulated"
NODES = at(1, 2, 3)
CHAT = "d/alice/bob"
TEXTS = ["Grüße, 世界 🎉", "after the failover"]  # On arm64, char is unsigned.


def setUpModule():
    run(TOP / "tests/admin/package/build_arm64", ARM64, timeout=3000).ok()


class Arm64(ClusterCase):
    def start_front(self):
        self.cluster.front(1, nodes=NODES, index=self.cluster.dir / "index", data_key="data.key",
                           web=ARM64 / "web", workers=1)

    def check_chat(self, file, content):
        bob = self.cluster.user("bob")
        self.assertEqual([event["b"]["text"] for event in bob.events(CHAT) if event["k"] == "msg"], TEXTS)
        self.assertEqual(bob.download(CHAT, file), content)
        until(lambda: bob.ask("find", q="grüße")["hits"], "search finds the message")

    def test_chat_survives_a_failover_and_a_move_to_this_processor(self):
        cluster = self.cluster
        cluster.build = EMULATED
        cli("data-key", "add", "data.key", build=EMULATED).ok()
        cluster.start(1, 2, 3, data_key="data.key")
        cluster.init(NODES, "--partitions", 1)
        self.start_front()
        self.assertIn(b"<title>", request("/")[2])
        alice, content = cluster.user("alice"), os.urandom(100_000)
        with WebSocket(alice) as socket:
            socket.do("send", c=CHAT, n=1, k="msg", b={"text": TEXTS[0]})
        file = alice.upload(CHAT, "noise.bin", content)

        partitions = watch("partitions", "--json", "--nodes", NODES, build=EMULATED)
        leader = partitions.until("there is a leader", lambda result: result.json[0]["leader"]).json[0]["leader"]
        cluster.kill(leader)
        alice.send(CHAT, TEXTS[1], media=[{"id": file}])
        cluster.start(leader, data_key="data.key")
        watch("status", "--nodes", NODES, build=EMULATED).want("the killed node recovers", 0, "healthy")
        self.check_chat(file, content)

        cluster.fronts[1].stop().ok()
        cluster.stop(1, 2, 3)
        cluster.build = BUILD
        cluster.start(1, 2, 3, data_key="data.key")
        self.start_front()
        self.check_chat(file, content)


main()
