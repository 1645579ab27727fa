"""The examples of the pages for operators print what they show, on a cluster of three to five nodes.

192.0.2.N stands for node N. Numbers that depend on the load or the time may differ.
"""
import os
import re
import shlex

from examples_test import examples
from kit import ClusterCase, Result, at, cli, main, request, watch, write_settings

VARYING = r"\d+ \d+ s [\d.]+ GiB|\d+ s ago|(?<=DISK P99 1 )\d+ \d+ \d+|(?<=STATE 0 )\d+ \d+ \d+|(?<=/5 )\d+"


def normalize(text: str) -> str:
    text = re.sub(r" 0\.\d+\.\d+( \([\w.]+\))? ", " VERSION ", " ".join(re.sub(r"; zone \w+", "", text).split()))
    return re.sub(VARYING, "N", text)


class Operations(ClusterCase):
    def localize(self, text: str) -> str:
        text = re.sub(r"192\.0\.2\.(\d):7001", lambda node: at(int(node[1])), text)
        return text.replace("/etc/parley", str(self.cluster.dir))

    def check(self, page: str, start: str, code: int = 0) -> None:
        """Run the page's commands that begin with `parley START`."""
        chosen = [example for example in examples(page) if re.match(f"parley (?:{start})", example[0])]
        self.assertTrue(chosen, start)
        for command, output in chosen:
            if command == "parley config status":
                for machine in 1, 2, 3:  # The agents do this.
                    cli("config", "apply", "--machine", machine).ok()
            words = shlex.split(self.localize(command))[1:]
            pattern = ".*".join(map(re.escape, re.split(r" ?\.\.\. ?", normalize(self.localize(output)))))

            def matches(result: Result, pattern: str = pattern) -> bool:
                return result.code == code and bool(re.fullmatch(pattern, normalize(result.stdout)))

            if words[0] in ("status", "partitions"):  # A partition may just be changing its leader.
                watch(*words).until(f"it prints {output}", matches)
            else:
                self.assertTrue(matches(result := cli(*words)), result)

    def test_the_examples_in_order(self) -> None:
        cluster = self.cluster
        write_settings(cluster.dir / "parley.ini", nodes=at(1, 2, 3))
        write_settings(cluster.dir / "chatd.ini", listen=at(1001), nodes=at(1))
        (cluster.dir / "config.key").write_text("k" * 64)
        os.environ["PARLEY_CONFIG"] = str(cluster.dir / "parley.ini")
        for number, zone in enumerate(("eu", "us", "ap"), 1):
            cluster.node(number, zone=zone)
        cluster.init(at(1, 2, 3))
        cluster.front(1, nodes=at(1, 2, 3))
        self.check("configuration", "config")
        self.check("limits", "config")
        (cluster.dir / "config.key").unlink()  # The other pages describe a cluster without agents.
        self.check("monitoring", "")
        self.assertIn(("curl http://127.0.0.1:8101/readyz", request(f"http://{at(1101)}/readyz")[2].decode()),
                      examples("monitoring"))
        self.check("cluster", "status")
        self.check("scaling", "top")
        cluster.stop(3)
        self.check("troubleshooting", "status", 10)
        cluster.wipe(3)
        cluster.node(3, zone="ap")
        self.check("troubleshooting", "cluster replace")
        cluster.start(4, 5)
        for command in "cluster add|partitions", "cluster (replicas|balance|drain|undrain)", "cluster remove":
            self.check("scaling", command)
        self.check("scaling", "cluster regions")
        cluster.stop(3)
        cluster.node(3, zone="ap", client=at(7), peer=at(107))
        self.check("scaling", "cluster move")


main()
