"""A front-end spends one descriptor on each TLS client, and accepts as many as its limits allow."""
import os
import resource
import ssl

from kit import ClusterCase, Process, WebSocket, at, main, metric, until

OPS = 1101
RESERVED = 576  # Descriptors, with two workers: see admin/docs/limits.md.


class ConnectionLimit(ClusterCase):
    def start(self, hard_limit: int) -> Process:
        resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
        self.cluster.start(1)
        self.cluster.init(at(1))
        certificate = self.cluster.web_certificate()
        self.tls = ssl.create_default_context(cafile=certificate)
        self.users = [self.cluster.user(f"user{i}") for i in range(20)]
        return self.cluster.front(1, nodes=at(1), tls_cert=certificate, workers=2,
                                  under=("prlimit", f"--nofile=256:{hard_limit}"))

    def connect(self, number: int) -> WebSocket:
        return self.enterContext(WebSocket(self.users[number % len(self.users)], f"d{number}", self.tls))

    def test_every_descriptor_beyond_the_reserve_holds_a_client(self) -> None:
        limit = 600
        front = self.start(RESERVED + limit)

        def descriptors() -> int:
            return len(os.listdir(f"/proc/{front.pid}/fd"))

        idle = descriptors()
        clients = []
        for i in range(limit):
            clients.append(self.connect(i))
            if len(clients) % 100 == 0:  # On a busy machine, the first ones would time out before the last connects.
                for client in clients:
                    client.pong()
        until(lambda: descriptors() <= idle + limit, "each client has one descriptor")
        self.assertEqual(metric(OPS, "chatd_connections_limit"), limit)

        for _ in range(10):  # Both workers refuse.
            self.assertRaisesRegex(AssertionError, "503.*retry-after", self.connect, limit)
        until(lambda: metric(OPS, "chatd_connections_over_limit_total") == 10, "the refusals are counted")
        front.says("raise the limit on open files")
        clients[0].do("inbox")

        clients.pop().stream.close()
        until(lambda: metric(OPS, "chatd_connections") == limit - 1, "a place is free")
        clients.append(self.connect(limit))
        for client in clients:
            client.stream.close()
        until(lambda: descriptors() <= idle, "all descriptors are returned")


main()
