"""What the client library for Python makes of a server's answers, good and bad.

Method: a server of our own that gives the next answer of a list, and a clock that passes by itself."""

import json
import os
import sys
import tempfile
import threading
import unittest
import warnings
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../chatd/python"))

import parley_client  # noqa: E402
from parley_client import Parley, Refused, Streams  # noqa: E402

CHAT = "d/alice/bot"
HELLO = {"ok": {"user": "bot", "epoch": 1, "alt": [], "back_ms": 0}}

COLD = 503, {"code": 503, "t": "COLD", "retry": True}


def event(s):
    return {"c": CHAT, "s": s, "u": "alice", "k": "msg", "b": {"text": str(s)}}


def history(fields, head):
    events = [event(s) for s in range(fields["from"], head + 1)]
    return 200, {"ev": events, "next": max(head + 1, fields["from"]), "head": head}


def inbox(head):
    return {"inbox": {"chats": [{"c": CHAT, "head": head, "read": 0}]}}


class Server(ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self):
        self.asked = []  # (operation, fields, token)
        self.answers = {}  # By operation: a function of its fields -> (status, object, or pushes of a stream)
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()

    def of(self, op):
        return [fields for name, fields, _ in self.asked if name == op]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        op = self.path[len("/v1/") :]
        fields = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.asked.append((op, fields, self.headers["Authorization"]))
        status, answer = self.server.answers.get(op, lambda _: (200, {}))(fields)
        kind = "application/json"
        if isinstance(answer, str):  # Of a proxy.
            kind, body = "text/html", answer.encode()
        elif isinstance(answer, list):
            body = "".join(f"data: {json.dumps(push)}\n\n" for push in answer).encode()
        else:
            body = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Type", kind)
        if kind != "text/html":
            self.send_header("Parley-Time", "1790000000000")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Clock:
    """In place of time."""

    now = 0.0

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds


class ClientTest(unittest.TestCase):
    def setUp(self):
        self.server = Server()
        self.answers = self.server.answers
        self.clock = parley_client.time = Clock()

    def tearDown(self):
        self.server.shutdown()
        self.server.server_close()

    def test_unknown_outcomes_are_asked_again_under_one_key(self):
        unknown = {"code": 504, "t": "UNKNOWN", "retry": True, "after_ms": 3000}
        outcomes = [(504, unknown), (502, "Bad Gateway"), (200, {"s": 7})]
        self.answers["send"] = lambda _: outcomes.pop(0)
        sent = Parley(self.server.url, "t").send("c/room", "hello")
        self.assertEqual(sent, {"s": 7})
        sends = self.server.of("send")
        self.assertEqual(len(sends), 3)
        self.assertEqual(sends[0], sends[2])
        self.assertGreaterEqual(round(self.clock.now, 6), 3)

    def test_a_front_end_that_is_gone_is_left_for_another(self):
        gone = Server()
        gone.shutdown()
        gone.server_close()
        self.assertEqual(Parley([gone.url, self.server.url], "t").request("me.get"), {})
        with self.assertRaises(TimeoutError):
            Parley(gone.url, "t", patience=5).request("me.get")
        self.assertLessEqual(self.clock.now, 6)

    def test_a_refusal_is_raised(self):
        self.answers["send"] = lambda _: (413, {"code": 413, "t": "BIG", "msg": "too long", "retry": False})
        with self.assertRaises(Refused) as raised:
            Parley(self.server.url, "t").send("c/room", "hello")
        self.assertEqual((raised.exception.t, str(raised.exception)), ("BIG", "too long"))

    def test_a_token_that_ended_is_replaced_once(self):
        refusal = (401, {"code": 401, "t": "AUTH", "msg": "expired", "retry": False})
        tokens = iter(["t1", "t2", "t3"])
        self.answers["me.get"] = lambda _: refusal
        with self.assertRaises(Refused):
            Parley(self.server.url, lambda: next(tokens)).request("me.get")
        self.assertEqual([token for op, _, token in self.server.asked if op == "me.get"], ["Bearer t1", "Bearer t2"])

    def test_a_bot_that_ignores_an_expired_token_loses_no_message(self):
        self.answers["stream"] = lambda _: (200, [HELLO, inbox(2)])
        self.answers["hist"] = lambda fields: history(fields, 2)
        self.answers["send"] = lambda _: (401, {"code": 401, "t": "AUTH", "retry": False})
        parley = Parley(self.server.url, "t")
        messages = parley.messages()
        self.assertRaises(Refused, next(messages).answer, "hello")
        self.assertRaises(Refused, next, messages)
        messages = parley.messages()
        self.assertEqual(next(messages).text, "1")
        parley.close()
        self.assertEqual(list(messages), [])

    def test_each_message_is_heard_once_across_streams_and_starts(self):
        heads = iter([2, 2, 5])
        head = 0

        def stream(_):
            nonlocal head
            head = next(heads)
            return 200, [HELLO, inbox(head)]  # And it is lost.

        self.answers["stream"] = stream
        self.answers["hist"] = lambda fields: history(fields, head)
        with tempfile.TemporaryDirectory() as folder:
            store = os.path.join(folder, "store")
            messages = Parley(self.server.url, "t", store=store).messages()
            heard = [next(messages).text for _ in range(3)]  # The third one was begun only.
            messages.close()
            heads = iter([5])
            gone = Server()  # What it knew is enough.
            gone.shutdown()
            gone.server_close()
            messages = Parley(gone.url, "t", store=store).messages()
            heard += [next(messages).text for _ in range(3)]
            messages.close()
        self.assertEqual(heard, ["1", "2", "3", "3", "4", "5"])

    def test_a_change_to_a_cold_message_fails_but_a_reply_waits(self):
        outcomes = [COLD, COLD, (200, {"s": 7})]
        self.answers["send"] = lambda _: outcomes.pop(0)
        parley = Parley(self.server.url, "t")
        with self.assertRaises(Refused) as refusal:
            parley.request("send", c=CHAT, key="a", k="react", re=1, b={"e": "+"})
        self.assertEqual(refusal.exception.t, "COLD")
        self.assertEqual(parley.send(CHAT, "a reply", re=1), {"s": 7})

    def test_many_chats_that_wait_for_cold_history_do_not_starve_the_others(self):
        cold = [f"c/{n}" for n in range(8)]
        lost = set(cold)

        def hist(fields):
            if fields["c"] in cold and (fields.get("hot") or fields["c"] in lost):
                self.clock.now += 0 if fields.get("hot") else 4  # The bucket hangs.
                return COLD if self.clock.now < 1000 else (400, {"code": 400, "t": "STARVED"})
            return 200, {"ev": [{**event(1), "c": fields["c"]}], "next": 2}

        def stream(_):
            self.clock.now += 5
            return 200, [HELLO, {"inbox": {"chats": [{"c": c, "head": 1, "read": 0} for c in cold]}}, inbox(1)]

        self.answers.update(hist=hist, stream=stream)
        messages = Parley(self.server.url, "t").messages()
        self.assertEqual(next(messages).c, CHAT)
        self.assertLess(self.clock.now, 10)
        lost -= set(cold[1:])  # The first chat never recovers.
        self.assertEqual([next(messages).c for _ in cold[1:]], cold[1:])

    def test_imported_messages_are_events_but_not_messages(self):
        self.answers["stream"] = lambda _: (200, [HELLO, inbox(2)])
        self.answers["hist"] = lambda _: (200, {"ev": [{**event(1), "at": 1500000000000}, event(2)], "next": 3})
        self.assertEqual(next(Parley(self.server.url, "t").messages()).text, "2")
        self.assertEqual(next(Parley(self.server.url, "t").events())["s"], 1)

    def test_an_encrypted_message_is_skipped_with_a_warning(self):
        self.answers["stream"] = lambda _: (200, [HELLO, inbox(2)])
        self.answers["hist"] = lambda _: (200, {"ev": [{**event(1), "encrypted": True}, event(2)], "next": 3})
        with self.assertWarnsRegex(UserWarning, "cannot decrypt"):
            self.assertEqual(next(Parley(self.server.url, "t").messages()).text, "2")

    def test_an_answer_is_one_message_whatever_it_says_later(self):
        self.answers["stream"] = lambda _: (200, [HELLO, inbox(1)])
        self.answers["hist"] = lambda fields: history(fields, 1)
        self.answers["send"] = lambda _: (409, {"code": 409, "t": "REUSED", "retry": False})
        message = next(Parley(self.server.url, "t").messages())
        self.assertEqual(message.answer("hello"), {})
        [sent] = self.server.of("send")
        self.assertEqual((sent["key"], sent["re"]), ("answer 1 1", 1))

    def test_a_consumer_that_is_closed_during_a_request_does_not_warn_about_its_lease(self):
        streams = Streams(self.server.url, "t")

        def consume(fields):
            if "lease" in fields:
                streams.close()  # The consumer never learns of the lease that this request got.
            return 200, {"lease": 1, "epoch": 1, "partial": "p", "position": "p", "records": []}

        self.answers["stream.consume"] = consume
        self.answers["stream.renew"] = lambda _: (409, {"code": 409, "t": "LEASE", "retry": False})
        self.server.handle_error = lambda *_: None  # It cannot write the last response.
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always", UserWarning)
            self.assertEqual(list(streams.follow_prefix(consumer="c")), [])
        self.assertEqual(len(self.server.of("stream.renew")), 1)
        self.assertEqual([str(one.message) for one in caught if one.category is UserWarning], [])


if __name__ == "__main__":
    unittest.main()
