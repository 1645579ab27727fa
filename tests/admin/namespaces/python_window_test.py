"""The Python library's queued writes and prefetched pages keep their order and take effect once.

Method: a real cluster with two front-ends. A wrapper around http.client counts the requests, and can hold them back or
lose their responses."""
import http.client
import os
import pickle
import sys
import threading
import unittest
from collections import Counter
from unittest import mock

from kit import TOP, WORK, Cluster, at, cli, main, run, until

sys.path.insert(0, str(TOP / "chatd/python"))

import parley_client  # noqa: E402
from parley_client import Closed, Parley, Refused, Streams  # noqa: E402

URLS = [f"http://{at(1001)}", f"http://{at(1002)}"]
APPEND, APPENDS = "stream.append", "appends"


def writers():
    return [thread for thread in threading.enumerate() if thread.name == "parley writer"]


class Window(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())
        cls.cluster.node(1)
        cls.cluster.init(at(1), "--partitions", 2)
        for number in 1, 2:
            cls.cluster.front(number, nodes=at(1))
        cls.token = cli("namespace", "create", "shop", "--nodes", at(1)).ok().stdout.strip()

    def setUp(self):
        self.name = self.id().rpartition(".")[2][:60]
        self.requests, self.connections = Counter(), set()
        self.retry_gate = threading.Event()  # The same for single appends only.
        self.retry_gate.set()
        self.gate = threading.Event()  # Appends and sends wait while it is clear.
        self.gate.set()
        self.on_response = lambda op, number: None
        lock, kind = threading.Lock(), http.client.HTTPConnection
        real_request, real_response = kind.request, kind.getresponse

        def request(connection, method, path, *rest, **options):
            op = path.rpartition("/")[2]
            with lock:
                self.requests[op] += 1
                connection.latest = op, self.requests[op]
                self.connections.add(connection)
            assert op not in (APPEND, APPENDS, "send") or self.gate.wait(60)
            assert op != APPEND or self.retry_gate.wait(60)
            real_request(connection, method, path, *rest, **options)

        def getresponse(connection):
            response = real_response(connection)
            self.on_response(*connection.latest)
            return response

        self.enterContext(mock.patch.multiple(kind, request=request, getresponse=getresponse))
        self.streams = self.connect(Streams, self.token)

    def connect(self, kind, token, **options):
        client = kind(URLS, token, **options)
        self.addCleanup(client.close)
        self.addCleanup(self.gate.set)
        self.addCleanup(self.retry_gate.set)
        return client

    def hold(self, client=None):
        """Keep an append of the record 0 in flight, so that later ones wait."""
        self.gate.clear()
        future = (client or self.streams).append_async(self.name, [0])
        until(lambda: self.requests[APPENDS] == 1)
        return future

    def stored(self, stream=None):
        return [record.json() for record in self.streams.read(stream or self.name)]

    def stderr_of(self, script, code=0):
        with mock.patch.dict(os.environ, PYTHONPATH=str(TOP / "chatd/python")):
            return run(sys.executable, "-Bc", script).want("the script", code).stderr

    def inject_faults(self, faulty_op):
        """Lose some responses, and kill the first front-end between a commit and its response."""
        def on_response(op, number):
            if op == faulty_op and number == 2:
                self.cluster.fronts[1].kill()
            if op == faulty_op and number in (2, 3, 5, 9, 14, 20):
                raise ConnectionResetError
        self.on_response = on_response
        self.addCleanup(self.cluster.front, 1, nodes=at(1))

    def test_appends_survive_lost_responses_and_a_killed_front_end(self):
        self.inject_faults(APPENDS)
        self.gate.clear()
        names, futures = [f"{self.name}{n}" for n in range(10)], []
        for n in range(600):
            for name in names:
                key = f"k{n}" if n // 150 % 2 else None
                futures.append(self.streams.append_async(name, [2 * n, 2 * n + 1], key=key))
        self.gate.set()
        self.assertEqual(self.streams.append(names[-1], [1200]), 1201)  # It waits for its turn.
        self.streams.flush()
        self.assertEqual([one.result(0).position for one in futures], [2 * n + 2 for n in range(600) for _ in names])
        for name in names:
            self.assertEqual(self.stored(name), [*range(1200 + (name == names[-1]))])
        self.assertIn(self.requests[APPENDS], range(4, 60))
        self.assertIn(self.requests[APPEND], range(3, 100))
        until(lambda: not writers(), "the threads have ended")

    def queue_for_many(self, count, **options):
        """Queue one append for each of many streams, before any of them can be taken."""
        with self.streams._window._lock:
            return [self.streams.append_async(f"{self.name}{n}", [n], **options) for n in range(count)]

    def test_many_streams_share_a_request(self):
        for position in 1, 2:
            self.assertEqual({one.result(60).position for one in self.queue_for_many(300)}, {position})
            self.streams.flush()
        self.assertEqual(self.requests[APPENDS], 4)
        self.assertEqual(self.stored(f"{self.name}299"), [299, 299])

    def test_retries_do_not_hold_up_other_streams(self):
        self.retry_gate.clear()
        with self.streams._window._lock:
            refused = self.queue_for_many(20, expect=5)
            beside = self.streams.append_async(self.name, [0])
        self.assertEqual(beside.result(60).position, 1)
        until(lambda: self.requests[APPEND] >= parley_client.WINDOW, "the retries fill their window")
        self.assertEqual(self.streams.append_async(self.name, [1]).result(60).position, 2)
        self.assertEqual(self.requests[APPEND], parley_client.WINDOW)
        self.retry_gate.set()
        self.assertEqual({one.exception(60).t for one in refused}, {"HEAD"})
        self.assertEqual([one.result(60).position for one in self.queue_for_many(20)], [1] * 20)

    def test_a_retry_keeps_the_id_of_its_shared_attempt(self):
        """Deleting a stream also deletes its producers, so only the id can identify the retry."""
        def on_response(op, _):
            if op == APPENDS:
                until(lambda: other.info(self.name)["last"] == 2)
                other.delete(self.name)
                raise ConnectionResetError

        other = self.connect(Streams, self.token)
        other.append(self.name, [0])
        self.on_response = on_response
        self.assertEqual(self.streams.append_async(self.name, [1]).result(60).position, 2)
        self.assertEqual(self.requests[APPEND], 2)

    def test_a_refusal_after_a_lost_shared_request_waits_for_its_deadline(self):
        class Waited(Exception):
            pass

        self.streams.append(self.name, [0])
        self.on_response = mock.Mock(side_effect=[ConnectionResetError] + [None] * 100)
        self.enterContext(mock.patch.object(self.streams, "_sleep", side_effect=Waited))
        error = self.streams.append_async(self.name, [1], key="k", expect=0).exception(60)
        self.assertIsInstance(error, Waited)

    def test_messages_survive_lost_responses_and_a_killed_front_end(self):
        parley = self.connect(Parley, self.cluster.user("ann").token)
        chats, body = ["d/ann/bob", "d/ann/eve"], {}
        self.inject_faults("send")
        self.gate.clear()
        for n in range(10):
            body["text"] = str(n)
            for chat in chats:
                parley.send_async(chat, body)
        until(lambda: self.requests["send"] == len(chats), "both chats have a request in flight")
        self.gate.set()
        for chat in chats:
            parley.send(chat, "10")
            events = parley.request("hist", c=chat, **{"from": 1})["ev"]
            self.assertEqual([event["b"]["text"] for event in events], [str(n) for n in range(11)])

    def test_appends_that_wait_together_fail_separately(self):
        def append(n, **options):
            return self.streams.append_async(self.name, [n], **options)

        self.hold()
        self.assertTrue(append(-1).cancel())
        futures = [append(1), append(-1, expect=1), append(2, expect=2), append(3, key="a"), append(4, key="b"),
                   append(3, key="a"), append(-1, key="b"), append(-1, key=""), append(5, key="c"), append(6)]
        for records in [], [0] * 1001, [bytes(32769)], [bytes(32768)] * 6:
            self.assertRaises(Refused, self.streams.append_async, self.name, records)
        self.gate.set()
        with self.assertRaises(Refused) as first:
            self.streams.flush()
        self.assertEqual(first.exception.t, "HEAD")
        self.streams.flush()
        self.assertEqual([one.exception().t if one.exception() else one.result().position for one in futures],
                         [2, "HEAD", 3, 4, 5, 4, "REUSED", "FIELD", 6, 7])
        self.assertEqual([futures[n].result().duplicate for n in (3, 5)], [False, True])
        self.assertEqual(self.stored(), [*range(7)])

    def test_repeated_keys_and_appends_without_one_share_requests(self):
        self.hold()
        futures = [self.streams.append_async(self.name, [n], key=key) for n in range(1, 301)
                   for key in ([None] if n % 2 == 0 else [f"k{n}"] * 2)]
        self.gate.set()
        expected = [(n + 1, repeated) for n in range(1, 301) for repeated in [False, True][:1 + n % 2]]
        self.assertEqual([(one.result(60).position, one.result().duplicate) for one in futures], expected)
        self.assertLess(self.requests[APPENDS] + self.requests[APPEND], 5)
        self.assertEqual(self.stored(), [*range(301)])

    def test_shared_requests_stay_within_the_limits(self):
        statuses, real_error = [], parley_client._error_of
        self.enterContext(mock.patch.object(parley_client, "_error_of",
                                            lambda response: statuses.append(response.status) or real_error(response)))
        self.hold()
        for n in range(12):
            self.streams.append_async(self.name, [bytes([n]) * 32768])
        for n in range(300):
            self.streams.append_async(self.name, [b""], key=f"{n:\x01>128}")
            self.streams.append_async(f"{self.name:_<125}{n}", [bytes(700)])
        self.gate.set()
        self.streams.flush()
        self.assertEqual([record.data for record in self.streams.read(self.name, 2)],
                         [bytes([n]) * 32768 for n in range(12)] + [b""] * 300)
        self.assertLess(self.requests[APPENDS], 14)
        self.assertNotIn(413, statuses)

    def test_a_full_queue_blocks_until_close(self):
        self.enterContext(mock.patch.object(parley_client, "QUEUE_BYTES_MAX", 3 * parley_client.FUTURE_BYTES))
        futures = [self.hold()] + [self.streams.append_async(self.name, [n]) for n in range(3)]
        changed = self.streams._window._changed

        def close_and_wait(real_wait=changed.wait):
            self.streams.close()
            self.gate.set()
            real_wait()

        with mock.patch.object(changed, "wait", close_and_wait):
            futures.append(self.streams.append_async(self.name, [3]))
        self.assertTrue(self.gate.is_set())
        self.assertEqual({type(one.exception(60)) for one in futures}, {Closed})
        self.assertRaises(Closed, self.streams.append_async, self.name, [4])

    def test_a_timeout_fails_the_appends_behind_it_unsent(self):
        def on_response(op, _):
            if op in (APPEND, APPENDS):
                raise ConnectionResetError

        self.on_response = on_response
        streams = self.connect(Streams, self.token, patience=0.01)
        futures = [self.hold(streams)] + [streams.append_async(self.name, [1], expect=1) for _ in range(3)]
        self.gate.set()
        self.assertEqual({type(one.exception(60)) for one in futures}, {TimeoutError})
        self.assertEqual((self.requests[APPENDS], self.requests[APPEND]), (1, 1))

    def test_a_callback_that_would_wait_for_itself_is_refused(self):
        self.hold().add_done_callback(lambda _: self.streams.append(self.name, [1]))
        with self.assertLogs("concurrent.futures") as logs:
            self.gate.set()
            self.streams.flush()
        self.assertIn("cannot wait", logs.output[0])

    def test_a_program_finishes_its_writes_at_exit_and_a_fork_does_not_repeat_them(self):
        script = f"""import os, parley_client
streams = parley_client.Streams("{URLS[1]}", "{self.token}")
for n in range(3000):
    streams.append_async("{self.name}", [n])
if os.fork() == 0:
    streams.flush()"""
        self.assertEqual(self.stderr_of(script), "")
        self.assertEqual(self.stored(), [*range(3000)])

    def test_a_program_reports_at_exit_the_failures_that_it_has_not_seen(self):
        script = f"""import contextlib, parley_client
streams = parley_client.Streams("{URLS[1]}", "{self.token}")
futures = [streams.append_async("{self.name}", [1], expect=7) for _ in range(2)]
"""
        flush = "with contextlib.suppress(parley_client.Refused): streams.flush()\n"
        for ending in "", "futures[0].exception()", "streams.close()", "del streams, futures":
            self.assertRegex(self.stderr_of(script + ending, 120), f"2 of the queued writes failed.* to {self.name}: ")
        again = "streams.append_async('a b', [1]); futures[0].exception()"
        self.assertIn("1 of the queued writes failed", self.stderr_of(script + flush + again, 120))
        cleanup = "import atexit, sys\natexit.register(print, 'cleanup', file=sys.stderr, flush=True)\n"
        self.assertRegex(self.stderr_of(cleanup + script, 120), "queued writes failed.*\ncleanup\n$")
        look = "futures[0].exception()\nwith contextlib.suppress(parley_client.Refused): futures[1].result()"
        for ending in flush, look:
            self.assertEqual(self.stderr_of(script + ending), "")

    def test_a_consumer_commits_no_record_before_its_queued_appends_are_stored(self):
        source = f"{self.name}-in"
        self.streams.append(source, range(5))
        for record in self.streams.follow(source, consumer="copy"):
            if record.position == 3:
                self.streams.flush()
                self.gate.clear()
            self.streams.append_async(self.name, [record.json()])
            if record.position == 5:
                break
        self.assertLess(self.streams.position(source, "copy"), 3)
        self.gate.set()
        for record in self.streams.follow(source, consumer="copy"):
            self.streams.append_async(self.name, [record.json()])
            if record.position == 5:
                record.done()
                break
        self.assertEqual(self.streams.position(source, "copy"), 5)

    def test_a_failed_append_stops_a_consumer_unless_the_program_has_seen_it(self):
        source = f"{self.name}-in"
        self.streams.append(source, range(3))
        for size, commits in (1, False), (3, False), (3, True):
            with self.assertRaises(Refused) as caught:
                for batch in self.streams.batches("copy", stream=source, size=size):
                    self.streams.append_async(self.name, [0], expect=7)
                    if commits:
                        self.streams.commit(source, "copy", batch[-1].cursor)
                    if batch[0].position == 3:
                        break
            self.assertEqual((caught.exception.t, self.streams.position(source, "copy")), ("HEAD", 0))
        for (record,) in self.streams.batches("copy", stream=source, size=1):
            self.streams.append_async(self.name, [0], expect=7).add_done_callback(lambda one: one.exception())
            if record.position == 3:
                break
        self.assertEqual(self.streams.position(source, "copy"), 2)

    def test_a_message_is_not_handled_while_its_queued_reply_is_lost(self):
        sender, token, chat = self.cluster.user("ida"), self.cluster.user("joe").token, "d/ida/joe"
        for text in "one", "two":
            sender.send(chat, text)
        parley = self.connect(Parley, token, store=WORK / "joe.store")
        messages = parley.messages()
        parley.send_async(next(messages).c, "too long" * 5000)
        self.assertRaises(Refused, next, messages)
        self.assertEqual(next(self.connect(Parley, token, store=WORK / "joe.store").messages()).text, "one")

    def test_flush_names_the_stream_of_the_first_failure(self):
        for _ in range(2):
            self.streams.append_async(self.name, [1], expect=7)
        with self.assertRaises(Refused) as caught:
            self.streams.flush()
        self.assertEqual(caught.exception.__notes__, [f"Failed writes: 2. This was the first, to {self.name}."])

    def test_readers_request_one_page_ahead_and_close_it_when_they_stop(self):
        for start in 0, 1000, 2000:
            self.streams.append(self.name, range(start, start + 1000))
        for op, reader in {"stream.read": Streams.read, "stream.follow": Streams.follow,
                           "stream.feed": Streams.follow_prefix}.items():
            self.connections.clear()
            records = reader(self.streams, self.name)
            self.assertEqual(next(records).json(), 0)
            self.assertGreaterEqual(self.requests[op], 2)
            records.close()
            self.assertEqual([one.sock for one in self.connections], [None] * len(self.connections))

            self.requests.clear()
            self.on_response = mock.Mock(side_effect=[None] * 2 + [ConnectionResetError] + [None] * 100)
            for n, record in zip(range(3000), reader(self.streams, self.name)):
                self.assertEqual((record.stream, record.position, record.json()), (self.name, n + 1, n))
                if n == 1500:  # Another call does not get the prefetched response.
                    self.assertEqual(self.streams.info(self.name)["last"], 3000)
            self.assertIn(self.requests[op], range(3, 7))

    def test_a_record_keeps_its_own_attributes(self):
        self.streams.append(self.name, ["a", "b"])
        first, second = self.streams.read(self.name)
        first.note = "mine"
        self.assertFalse(hasattr(second, "note"))
        copy = pickle.loads(pickle.dumps(second))
        self.assertEqual((copy, copy.stream, copy.cursor), (second, self.name, "2@1"))
        self.assertEqual(first.time, self.streams.request("stream.read", stream=self.name)["records"][0]["ts"])


if __name__ == "__main__":
    main()
