"""`parley cluster regions` moves the leaders, which fail over to the second zone and return.
tests/bench/regions adds delays between the zones."""
import os

from kit import ClusterCase, at, cli, main, metric, metrics, until, watch


def regions(*options):
    return cli("cluster", "regions", *options)


class Zones(ClusterCase):
    def start(self, number, zone):
        self.cluster.node(number, zone=zone, ops=at(200 + number))

    def test_leaders_follow_the_preferred_zones(self):
        os.environ["PARLEY_NODES"] = at(1, 2, 3)
        for number, zone in (1, "asia"), (2, "EU West"), (3, "us"):
            self.start(number, zone)
        self.cluster.init(at(1, 2, 3), "--partitions", 4).want("a cluster", 0, "3 nodes")
        status = watch("status")
        self.assertNotIn("leaders:", status.ok().out, "nothing is said about regions yet")
        self.assertNotIn("round_trip", metrics(201))

        regions("--lead", "eu,us").want("an unknown zone", 1, 'no node is in zone "eu"')
        regions("--lead", "us,US").want("a repeated zone", 2, "listed twice")
        regions("--lead", "us,").want("an empty zone", 2, "expected zone names")
        regions("--round-trip", 501).want("too long a round trip", 2, "500")
        regions("--lead", "us", "--dry-run").want("a plan", 0, "leaders: 4 of 4 in zone us", "any one zone")
        regions("--json").want("a plan changes nothing", 0, '"lead":[]', '"zone":"eu west"')

        regions("--lead", "EU  West, us").want("names are normalized", 0, "in zone eu west; they fail over to us")
        regions("--round-trip", 20).ok()
        regions("--json").want("each option keeps the other's value", 0, '"lead":["eu west","us"],"round_trip_ms":20')
        status.want("the leaders move", 0, "leaders: 4 of 4 in the preferred zone eu west")
        cli("cluster", "balance").want("balancing keeps them there", 0, "nothing needs to be moved")

        self.cluster.kill(2)
        status.want("they fail over", 10, "leaders: 0 of 4 in the preferred zone eu west, 4 in us")
        until(lambda: metric(203, "parley_logd_leads_failed_over") == 4, "the metric of the alert")
        self.start(2, "EU West")
        status.want("they return", 0, "4 of 4 in the preferred zone")

        self.cluster.kill(1)
        self.start(1, "eu west")
        self.assertIn("zone has changed: run `parley cluster balance`", status.says("zone has changed").out,
                      "status notices a new zone")
        cli("cluster", "balance").want("two zones are too few", 0, "4 of 4 partitions would be unavailable")
        self.assertNotIn('"leads":0', regions("--lead", "none", "--round-trip", 0, "--json").ok().out,
                         "every node leads again")
        self.assertNotIn("leaders:", status.ok().out, "the preference is gone")


main()
