"""Backups, restores and encryption at rest cover namespaces, and the manual's commands for them work."""
import base64
import os
import random
import re
from pathlib import Path

from kit import TOP, OneNodeCase, User, at, cli, main, run

PAYLOAD = random.Random(1).randbytes(200)  # Compression leaves it as it is.


def files_with(folder, content):
    return [path for path in Path(folder).rglob("*") if path.is_file() and content in path.read_bytes()]


class Namespaces(OneNodeCase):
    def application(self, command, name, *options):
        return User(name, self.parley("namespace", command, name, *options).ok().stdout.strip())

    def append(self, application, payload=PAYLOAD):
        return application.ask("stream.append", stream="s", key=payload[:8].hex(), encoding="base64",
                               records=[base64.b64encode(payload).decode()])

    def test_a_restore_deletes_a_stream_again_unless_it_goes_back_in_time(self):
        shop = self.application("create", "shop")
        for stream in "cust/7", "trimmed", "reused":
            shop.do("stream.append", stream=stream, key="1", records=["old"])
        shop.do("stream.delete", stream="reused")
        shop.do("stream.append", stream="reused", key="2", records=["new"])
        cli("backup", "backups").ok()
        shop.do("stream.delete", stream="cust/7")
        shop.do("stream.retention", stream="trimmed", trim=2)
        self.alice.do("me.prefs", receipts=False)
        cli("backup", "revocations", "backups").ok()

        def contents():
            return [cli("stream", "read", f"shop/{name}").stdout for name in ("cust/7", "trimmed", "reused")]

        self.restore("backups").want("the count", 0, "deleted 1 application stream again")
        self.assertEqual([("old" in text, "new" in text) for text in contents()],
                         [(False, False), (True, False), (False, True)])
        self.assertIs(self.alice.ask("me.prefs")["receipts"], False)
        self.restore("backups", "--until", "0s").want("the list", 0, "are back", "  shop/cust/7")
        self.assertIn("old", contents()[0])

    def payloads(self, application):
        return [base64.b64decode(one["base64"]) for one in application.ask("stream.read", stream="s")["records"]]

    def test_a_restore_brings_back_streams_but_nothing_that_was_revoked(self):
        old, gone = self.application("create", "shop"), self.application("create", "gone")
        self.append(old)
        self.append(gone, PAYLOAD[::-1])
        old.do("stream.commit", stream="s", consumer="billing", seq=1)
        old.do("stream.retention", stream="s", max_age_ms=86400000)
        cli("backup", "backups").ok()
        old.do("stream.retention", stream="s", max_age_ms=0)
        new = self.application("rotate", "shop")
        self.parley("namespace", "remove", "gone", "--yes").ok()
        cli("backup", "revocations", "backups").ok()
        self.restore("backups")
        self.assertEqual([one.ask("stream.list").get("t") for one in (old, gone, new)], ["AUTH", "AUTH", None])
        self.assertEqual(self.payloads(new), [PAYLOAD])
        info = new.ask("stream.info", stream="s")
        self.assertEqual(self.append(new), {"first": 1, "last": 1, "duplicate": True, "epoch": info["epoch"]})
        self.assertEqual((info["max_age_ms"], info["consumers"]), (0, [{"name": "billing", "seq": 1, "lag": 0}]))
        self.assertEqual(new.ask("stream.read", stream="s", if_epoch=1)["t"], "GONE")
        self.assertEqual([one["namespace"] for one in self.parley("namespace", "list", "--json").json], ["shop"])
        self.assertEqual(cli("retention", "app/gone/s", "--json").ok().json["first"], 2)

    def test_every_command_prints_what_the_manual_shows(self):
        """In the manual, `...` stands for any text."""
        session = "".join(re.findall(r"```console\n(.*?)```", (TOP / "admin/docs/namespaces.md").read_text(), re.S))
        steps = re.findall(r"^\$ (.*)\n((?:[^$].*\n)*)", session, re.M)
        self.assertGreater(len(steps), 10)
        script = "exec 2>&1\n" + "\necho ====\n".join(line for line, _ in steps)
        printed = run("bash", "-c", script, env={**os.environ, "PATH": f"{self.tested}:{os.environ['PATH']}"}).stdout
        outputs = re.sub(r".*using cluster .*\n", "", printed).split("====\n")
        for (line, shown), output in zip(steps, outputs, strict=True):
            parts = re.split(r"\.{3,}", " ".join(shown.split()))
            self.assertRegex(" ".join(output.split()), f"^{'.+'.join(map(re.escape, parts))}$", line)

    def access(self, *applications):
        return [self.append(one).get("t", "write") for one in applications]

    def test_a_restore_gives_tokens_their_latest_state(self):
        first, replaced = self.application("create", "shop", "--key-ttl", "1h"), self.application("add-token", "shop")
        cli("backup", "backups").ok()
        added = self.application("add-token", "shop")
        for one in first, replaced:
            self.parley("namespace", "revoke", "shop", one.token).ok()
        reader = self.application("add-token", "shop", "--read-only")  # This reuses the slot of `replaced`.
        self.parley("namespace", "set", "shop", "--key-ttl", "never").ok()
        lost = self.application("create", "later")
        cli("backup", "revocations", "backups").ok()
        self.restore("backups")
        self.assertEqual(self.access(first, replaced, lost, added, reader), ["AUTH"] * 3 + ["write", "DENIED"])
        self.assertEqual([one["key_ttl_ms"] for one in self.parley("namespace", "list", "--json").json], [0])

    def test_a_cluster_that_missed_a_revocation_does_not_bring_the_token_back(self):
        kept, revoked = self.application("create", "shop"), self.application("add-token", "shop")
        cli("backup", "backups").ok()
        self.parley("namespace", "revoke", "shop", revoked.token).ok()
        cli("backup", "revocations", "backups").ok()
        self.restore("backups", "--revocations", "none")
        self.parley("namespace", "set", "shop", "--quota", "2GB").ok()
        cli("backup", "second").ok()
        self.restore("backups", "--revocations", "second")
        self.assertEqual(self.access(kept, revoked), ["write", "AUTH"])

    def test_a_node_with_a_data_key_writes_no_payload_in_the_clear(self):
        shop, folder = self.application("create", "shop"), self.cluster.folder(1)
        self.append(shop)
        self.stop()
        self.assertTrue(files_with(folder, PAYLOAD), "the search finds what is not encrypted")
        self.assertEqual(files_with(folder, shop.token.split(".")[1].encode()), [])
        cli("data-key", "add", "data.key").ok()
        self.cluster.node(1, "--data-key", Path("data.key").resolve())
        self.cluster.front(1, nodes=at(1))
        self.append(shop, PAYLOAD[::-1])
        self.assertEqual(self.payloads(shop), [PAYLOAD, PAYLOAD[::-1]])
        self.stop()
        self.assertEqual(files_with(folder, PAYLOAD[::-1]), [])


main()
