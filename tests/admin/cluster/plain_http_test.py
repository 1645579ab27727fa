"""A front-end without a certificate serves only loopback and its proxies, unless its settings say otherwise."""
import os
import sys
from http.client import HTTPConnection

if "IN_NETWORK_NAMESPACE" not in os.environ:  # The other machines are addresses in 10.9.0.0/24.
    SETUP = 'ip link set lo up && ip address add 10.9.0.2 dev lo && ip address add 10.9.0.3 dev lo && exec "$@"'
    os.execvp("unshare", ["unshare", "--map-root-user", "--net", "env", "IN_NETWORK_NAMESPACE=1",
                          "sh", "-c", SETUP, "sh", *sys.orig_argv])

from kit import PORT, ClusterCase, at, main

PROXY, STRANGER = "10.9.0.2", "10.9.0.3"


def status(source, path="/", headers=None):
    connection = HTTPConnection("127.0.0.1", PORT + 1001, timeout=30, source_address=(source, 0))
    try:
        connection.request("GET", path, headers=headers or {})
        return connection.getresponse().status
    finally:
        connection.close()


class PlainHttp(ClusterCase):
    def start(self, **options):
        self.cluster.start(1)
        self.cluster.init(at(1))
        self.cluster.front(1, nodes=at(1), web=self.cluster.build / "web", **options)

    def test_other_machines_get_only_the_health_checks(self):
        self.start(proxy=PROXY)
        self.assertEqual([status(source) for source in ("127.0.0.1", PROXY, STRANGER)], [200, 200, 403])
        self.assertEqual(status(STRANGER, headers={"X-Forwarded-For": "127.0.0.1", "X-Forwarded-Proto": "https"}), 403)
        self.assertEqual(status(STRANGER, "/readyz"), 200)

    def test_the_operator_can_allow_them(self):
        self.start(plain_http="any")
        self.assertEqual(status(STRANGER), 200)
        self.cluster.fronts[1].stop()
        self.cluster.front(1, nodes=at(1), plain_http="local")
        self.assertEqual(status(STRANGER), 403)


main()
