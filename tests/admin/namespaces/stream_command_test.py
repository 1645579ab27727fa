"""`parley stream` in pipelines, and beside an application that uses the same streams over HTTP."""
import base64
import json
import os
import pty
import unittest
from subprocess import PIPE

from kit import HERE, TESTED, WORK, Cluster, Process, at, cli, command, helper, main, parley, post, until


def numbers(first, last):
    return "".join(f"{n}\n" for n in range(first, last + 1))


def objects(text):
    return [json.loads(line) for line in text.splitlines()]


class Streams(unittest.TestCase):
    count = 0

    def setUp(self):
        Streams.count += 1
        self.namespace = f"n{self.count}"
        self.stream = f"{self.namespace}/s"
        self.token = helper("namespace", "create", self.namespace, "--throttle", "off").strip()

    def http(self, op, **fields):
        answer = post(f"stream.{op}", {"stream": "s", **fields}, {"Authorization": f"Bearer {self.token}"})
        self.assertNotIn("code", answer)
        return answer

    def stored(self, **fields):
        return [base64.b64decode(one["base64"]) for one in self.http("read", encoding="base64", **fields)["records"]]

    def append(self, data, *words, **how):
        (WORK / "input").write_bytes(data if isinstance(data, bytes) else data.encode())
        with (WORK / "input").open("rb") as file:
            return parley("stream", "append", self.stream, *words, stdin=file, **how)

    def read(self, *words, **how):
        return parley("stream", "read", self.stream, *words, **how)

    def start(self, verb, *words, **how):
        process = Process(WORK / f"{verb}.log", *command("stream", verb, self.stream, *words), bufsize=0, **how)
        self.enterContext(process.child)
        self.addCleanup(process.kill)
        return process

    def test_lines_from_any_editor(self):
        self.append("\ufeffone\r\n\r\n tw\to\t\n\nтри")
        self.assertEqual(self.stored(), [b"one", b" tw\to\t", "три".encode()])
        self.assertEqual(self.read(), "one\n tw\to\t\nтри\n")
        self.assertIn("UTF-16", self.append("one\n".encode("utf-16"), code=1))
        self.assertEqual(json.loads(self.append("", "--json")), {"count": 0})

    def test_a_stream_is_deleted_under_a_running_append(self):
        writer = self.start("append", stdin=PIPE)
        writer.child.stdin.write(b"a\n")
        until(self.stored, "the first record is stored")
        self.assertIn("--yes", parley("stream", "delete", self.stream, code=2))
        self.assertIn("it is now 1", parley("stream", "delete", self.stream, "--yes", "--expect", 0, code=1))
        parley("stream", "delete", self.stream, "--yes", "--expect", "1@1")
        self.assertEqual(self.http("list")["streams"], [])
        self.assertIn("up to 2", self.append("b", "--expect", 0))
        self.assertIn("restored", self.append("x", "--expect", "2@7", code=1))
        writer.child.communicate(b"c\n")
        self.assertEqual(self.stored(), [b"b", b"c"])

    def test_a_record_as_an_argument_is_refused_with_advice(self):
        self.assertIn("from standard input", self.append("", "hello", code=2))

    def test_binary_records_survive_and_never_reach_a_terminal(self):
        records = [bytes(range(256)) * 128, b"", "\ufeffa\r\nb\u202e\x9b\x7f\n".encode(), b"\x1b[2J"]
        for record in records:
            self.append(record, "--raw")
        self.assertEqual(self.stored(), records)
        with (WORK / "raw").open("wb") as file:
            self.read("--raw", stdout=file)
        self.assertEqual((WORK / "raw").read_bytes(), b"".join(records))
        plain = cli("stream", "read", self.stream, *HERE, build=TESTED).want("a warning", 0, "is escaped")
        exact = self.read("--json")
        for text in plain.stdout, exact:
            self.assertEqual(text.count("\n"), len(records))
            self.assertNotRegex(text, "[\0-\x08\x0b-\x1f\x7f-\x9f\u202e\ufffd]")
        self.assertEqual(objects(exact), [{**one, "epoch": 1} for one in self.http("read")["records"]])
        self.append(exact, "--records")
        self.assertEqual(self.stored(), records * 2)
        terminal = pty.openpty()
        self.assertIn("redirect", self.read("--raw", stdout=terminal[1], code=2))
        for end in terminal:
            os.close(end)

    def test_bad_input_names_its_line_and_what_was_appended(self):
        self.assertRegex(self.append("a\n\n" + "x" * 32769 + "\nb\n", code=1), r"line 3: .*32 KiB.*\(1 record ")
        for line in "nonsense", '{"data": 1}', '{"base64": "?"}':
            self.assertIn("line 2", self.append('{"data": "b"}\n' + line, "--records", "--expect", 1, code=1))
        self.assertIn("one batch", self.append(numbers(1, 1001), "--key", "k", code=1))
        with open("/dev/zero") as endless:
            for words in [], ["--raw"]:
                self.assertIn("32 KiB", parley("stream", "append", self.stream, *words, stdin=endless, code=1))
        self.assertEqual(self.stored(), [b"a"])

    def test_a_key_is_shared_with_applications(self):
        self.http("append", records=["a", "b"], key="k")
        self.assertEqual(json.loads(self.append("a\nb\n", "--key", "k", "--json")),
                         {"count": 2, "first": 1, "last": 2, "duplicate": True, "epoch": 1})
        self.assertIn("different records", self.append("c\n", "--key", "k", code=1))
        self.assertIn("it is now 2", self.append("c\n", "--key", "c", "--expect", 0, code=1))
        self.append("c\n", "--key", "c", "--expect", 2)
        self.assertIn("already", self.append("c\n", "--key", "c", "--expect", 3))
        self.assertEqual(self.stored(), [b"a", b"b", b"c"])

    def test_a_rejected_key_counts_once_toward_the_quota(self):
        def used():
            return json.loads(helper("stream", "list", self.namespace, "--json"))["bytes"]

        self.append("a")
        before = used()
        for _ in range(2):
            self.append("b", "--key", "k", "--expect", 9, code=1)
            self.assertEqual(used() - before, 128)
        self.append("b", "--key", "k")
        self.assertEqual(used() - before, 128 + 65)

    def test_ranges_over_many_batches_and_pages(self):
        text = numbers(1, 2500) + ("x" * 32768 + "\n") * 20
        self.append(text)
        self.assertEqual(self.read(), text)
        self.assertEqual(self.read("--from", 999, "--to", 2100), numbers(999, 2100))
        self.assertEqual(self.read("--last", 22, "--limit", 2), numbers(2499, 2500))
        self.assertEqual(self.read("--from", 9999), "")
        self.assertGreater(json.loads(helper("stream", "list", self.namespace, "--json"))["bytes"], len(text))

    def test_a_consumer_resumes_and_never_skips_silently(self):
        self.append(numbers(1, 9))
        self.assertEqual(self.read("--consumer", "c", "--limit", 2), numbers(1, 2))
        with open("/dev/full", "w") as full:
            self.assertIn("incomplete", self.read("--consumer", "c", stdout=full, code=1))
        self.assertEqual(json.loads(parley("stream", "info", self.stream, "--json"))["consumers"],
                         [{"name": "c", "seq": 2, "lag": 7}])
        self.assertRegex(parley("stream", "list"), rf"\n{self.stream} +1 +9 .* 1 +7\n")
        self.http("retention", trim=5)
        self.assertIn("--from 5", self.read("--consumer", "c", code=1))
        self.assertEqual(self.read("--consumer", "c", "--from", 5), numbers(5, 9))
        self.assertEqual(self.read("--consumer", "c"), "")
        self.http("retention", trim=10)
        self.assertEqual(self.read(), "")
        self.assertEqual(self.read("--consumer", "new", "--last", 0), "")
        self.http("append", records=["10"])
        self.assertEqual(self.read("--consumer", "new", "--last", 0), "10\n")

    def test_follow_reads_a_prefix_from_a_position_or_as_a_consumer(self):
        def follow(*words, **how):
            return parley("stream", "follow", self.stream, "--no-wait", *words, **how)

        for name in "s", "s2", "t":
            self.http("append", stream=name, records=["1", "2"])
        first = json.loads(follow("--limit", 1, "--json"))
        lines = follow().splitlines()
        self.assertEqual(sorted(lines), ["s\t1", "s\t2", "s2\t1", "s2\t2"])
        self.assertEqual(follow("--from", "1@1:" + first["position"]).splitlines(), lines[1:])
        self.assertIn("damaged", follow("--from", "17", code=1))
        self.assertEqual(follow("--consumer", "c", "--limit", 1).splitlines(), lines[:1])
        with open("/dev/full", "w") as full:
            self.assertIn("incomplete", follow("--consumer", "c", stdout=full, code=1))
        self.assertRegex(parley("stream", "consumers", self.namespace), r"\nc +s\* +0 +3 ")
        self.assertEqual(follow("--consumer", "c").splitlines(), lines[1:])
        self.assertIn("--create", parley("stream", "reset", self.namespace, "typo", "--to", "start", code=1))
        parley("stream", "reset", self.namespace, "c", "--to", "start")
        self.assertEqual(follow("--consumer", "c").splitlines(), lines)
        parley("stream", "reset", self.stream, "c", "--exact", "--create", "--to", "1@1")
        self.assertEqual(follow("--consumer", "c", "--exact"), "s\t2\n")
        self.assertIn("differs after record 0@1", self.read("--from", "2@6", code=1))
        self.assertEqual(self.read("--from", "1@1"), "2\n")

    def test_follow_takes_over_from_a_killed_instance(self):
        follower = self.start("follow", "--consumer", "c", stdout=PIPE)
        self.http("append", records=["1"])
        self.assertEqual(follower.child.stdout.readline(), b"s\t1\n")
        until(lambda: self.http("consumers")["consumers"][0]["lag"] == 0)
        follower.kill()
        self.http("append", records=["2"])
        self.assertEqual(parley("stream", "follow", self.stream, "--consumer", "c", "--limit", 1), "s\t2\n")

    def test_a_live_pipeline_outlasts_a_crash_of_its_node(self):
        cluster, there = self.enterContext(Cluster()), ["--nodes", at(7)]
        cluster.node(7, node=1)
        cluster.init(at(7), "--partitions", 2)
        cli("namespace", "create", "live", *there).ok()
        tail = cluster.spawn("tail", TESTED / "parley", "stream", "tail", "live/s", "--limit", 3, *there)
        append = cluster.spawn("append", TESTED / "parley", "stream", "append", "live/s", *there, stdin=PIPE, bufsize=0)
        tail.says("waiting for the first record")
        append.child.stdin.write(b"one\ntw")
        tail.says("one\n")
        cluster.kill(7)
        append.child.stdin.write(b"o\nthree")
        append.child.stdin.close()
        cluster.node(7, node=1)
        append.wait().want("append", 0, "3 records, up to 3")
        tail.wait().want("tail", 0, "\none\ntwo\nthree\n")
        tail = cluster.spawn("replaced", TESTED / "parley", "stream", "tail", "live/s", *there)
        tail.says("three\n")
        cluster.wipe(7)
        cluster.node(7, node=1)
        cluster.init(at(7), "--partitions", 2)
        tail.wait().want("tail", 1, "restored or replaced")

    def test_tail_ends_when_its_reader_or_its_namespace_is_gone(self):
        self.append(numbers(1, 12))
        tail = self.start("tail", stdout=PIPE)
        self.assertEqual(tail.child.stdout.readline(), b"3\n")
        tail.child.stdout.close()
        self.assertEqual((tail.wait().code, tail.out), (1, ""))
        tail = self.start("tail", "--consumer", "c")
        until(lambda: self.http("info")["consumers"])
        helper("namespace", "remove", self.namespace, "--yes")
        tail.wait().want("tail", 1, numbers(1, 12), "has been removed")

    def test_a_list_of_several_pages(self):
        names = [f"many/{n:03}" for n in range(130)]
        for name in [*names, "other"]:
            self.http("commit", stream=name, consumer="c", remove=True)
        listed = objects(parley("stream", "list", f"{self.namespace}/many/", "--json"))
        self.assertEqual([one["stream"] for one in listed], [f"{self.namespace}/{name}" for name in names])

    def test_wrong_names_are_explained_and_access_is_audited(self):
        for name, code, advice in [("s", 2, "NAMESPACE/STREAM"), (f"{self.stream} s", 2, "letters"),
                                   ("sys/namespaces", 1, "namespace list"), (self.stream, 1, "stream list")]:
            self.assertIn(advice, parley("stream", "read", name, code=code))
        self.append("a")
        self.assertEqual({one["what"] for one in objects(helper("audit", "--json"))
                          if one.get("on") == f"app/{self.stream}"}, {"stream.read", "stream.append"})


main(on_dev=True)
