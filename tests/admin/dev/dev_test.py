"""`parley dev` on a folder of version 0.1: the cluster uses TLS from then on, its data is there, the
programs of 0.1 still reach it, and it can go back."""
import os
import unittest

from kit import (BUILD, DATA, HERE, PORT, TOP, User, WebSocket, cli, dev_pid, main, metric, parley, resume_dev,
                 stop_dev, until, watch)

OLD = TOP / "build/8066e5a"
CHAT = "d/alice/bob"
WEB = ["--web", BUILD / "web"]


@unittest.skipUnless((OLD / "parley").exists(), "version 0.1 has not been built")
class OldFolder(unittest.TestCase):
    def test_it_is_upgraded_and_can_go_back(self):
        resume_dev("--port", PORT, *WEB, build=OLD).want("a cluster of the release", 0, "page:")
        with WebSocket(User("alice", parley("token", "alice", build=OLD).strip())) as alice:
            alice.do("send", c=CHAT, n=1, k="msg", b={"text": "hi"})
        parley("chat", "post", CHAT, "said before", build=OLD)
        parley("dev", "--stop", build=OLD)

        resume_dev().want("it starts on the folder of 0.1", 0, "page:")
        watch("status", "--cluster-tls", "require", *HERE).want("its nodes encrypt", 0, "healthy")
        watch("status", "--json", *HERE).ok().want("they say when their certificates expire", 0, '"cert_days":36')
        self.assertGreater(metric(201, "parley_logd_certificate_seconds"), 0)
        self.assertGreater(metric(1101, "chatd_cluster_certificate_seconds"), 0)
        cli("chat", "tail", CHAT, *HERE).want("what was said is there", 0, "said before")
        watch("status", *HERE, build=OLD).want("the release's programs reach it", 0, "healthy")
        parley("chat", "post", CHAT, "said meanwhile", build=OLD)
        stop_dev()
        until(lambda: not any(os.path.exists(f"/proc/{dev_pid(file.stem)}") for file in DATA.glob("*d-*.pid")),
              "the daemons are reaped, because version 0.1 mistakes a zombie for a running cluster")

        resume_dev(*WEB, build=OLD).want("and back", 0, "page:")
        cli("chat", "tail", CHAT, *HERE).want("today's commands reach the release", 0, "said meanwhile")


main()
