"""Parley client library for scripts and services. It needs Python 3.9 or later and has no dependencies.

    from parley_client import Parley, Refused

    parley = Parley("http://127.0.0.1:8001", token, store="bot.store")
    for message in parley.messages():
        try:
            message.answer("You said: " + message.text)
        except Refused as error:  # For example, the answer is too long.
            print(error)

This bot replies to every message exactly once, even if a front-end, a node or the script itself is killed.
A script that only sends messages does not need a store:

    Parley(url, token).send("c/builds", "Build 7 is green.", key="build 7")

With the token of a namespace, Streams uses the cluster as a log store:

    Streams(url, token).append("orders", [{"item": "tea"}])

Permanent errors raise Refused at once. All other failures are retried indefinitely, so pass `patience` (a timeout
in seconds) if the script must not wait forever. Use each instance from one thread only, except for close(),
which cancels the call that is running. To write in bulk, call append_async() or send_async(), and then flush().
"""

from __future__ import annotations

import atexit
import http.client
import io
import json
import mimetypes
import os
import random
import re
import selectors
import socket
import sqlite3
import struct
import sys
import threading
import time
import uuid
import warnings
import weakref
from collections import OrderedDict, deque
from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Sequence
from concurrent.futures import Future
from contextlib import ExitStack, closing, suppress
from itertools import chain, islice, repeat
from typing import Any, BinaryIO, NamedTuple, TypeVar, cast
from urllib.parse import quote, urlsplit

__all__ = ["Action", "Appended", "Closed", "Gap", "Message", "Parley", "Record", "Refused", "Streams"]

ANSWER_S = 15  # A front-end answers within 10 s.
KEEPALIVE_S = 3  # A lost probe is repeated only after this time, and listeners must be back within 10 s.
ATTEMPT_S = 10  # After this long, the server no longer lets an attempt take effect.
CLOCK_SLACK_S = 1
SILENT_S = 60  # It says something every 25 s.
PAUSE_FIRST_S = 0.1
PAUSE_LAST_S = 10
COLD_PAUSE_S = 10  # How long cold history is left alone after a read of it has failed.
PAGE = 100
URLS_MAX = 12
REQUEST_BYTES_MAX = 64 * 1024
CHUNK_BYTES = 4 * 1024 * 1024  # How much of a file one request uploads.
LENT_KEYS_MAX = 3  # In a row. Keys use quota, so a longer run gets a request of its own.
RECORDS_MAX = 1000  # In a request or a page.
RECORD_BYTES_MAX = 32 * 1024
RECORDS_BYTES_MAX = 192 * 1024 - 2  # In a request, with 2 bytes for the size of each record.
WINDOW = 8  # How many requests with queued writes are in flight, and how many more with retries.
SHARED_WINDOW = 2  # The same for requests that many streams share. With more, fewer appends share a transaction.
APPENDS_MAX = 256  # The streams that share a request.
APPEND_BYTES = 200  # What each adds to that request, besides its name and records.
QUEUE_BYTES_MAX = 32 * 1024 * 1024  # For the writes that wait.
FUTURE_BYTES = 2048  # The memory of a waiting write, without its content.
FOLLOW_S = 10  # How long one request waits for new records.
REMEMBERED_MAX = 100_000  # Recipients that were looked up, producers, and the epochs of streams.
ROTATION_S = 60  # How long a token function may take to return a namespace's new token.
SAVE_EVERY_S = 1  # How often a consumer commits, and renews its lease.
SAVE_TIMEOUT_S = 10  # For a commit in the background or on a stop.
STUCK_S = 300  # An instance that spends this long on one record stops renewing its lease.
SHARED_LEASE_S = 3
EXCLUSIVE_LEASE_S = 30  # Nobody waits for it, and an idle instance renews it rarely.
MARK_EVERY_S = 1  # How often a chat is marked as read while more of its events wait.
FIRST_EPOCH = 1  # No position is older.
SEQ_FIELDS = ("re", "th", "s", "from", "to", "around", "read", "recv", "if_head", "if_version")
# The server keeps no record of these refusals of send and stream.append, and their causes can end.
PASSING_REFUSALS = ("DENIED", "NOCHAT", "MUTED", "QUOTA", "HEAD")

_Json = dict[str, Any]
_Result = TypeVar("_Result")

_to_json = json.JSONEncoder(ensure_ascii=False).encode

_LOCK = threading.RLock()  # For what a client shares with its background threads. Nothing waits while holding it.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_LOCK.acquire, after_in_parent=_LOCK.release, after_in_child=_LOCK.release)


class Refused(Exception):
    """A permanent error from the server. `code` and `t` identify it (see PROTOCOL.md), str() gives its
    message, and `err` is the complete error object."""

    def __init__(self, err: _Json) -> None:
        super().__init__(err.get("msg") or err.get("t") or "refused")
        self.err = err
        self.code: int = err.get("code", 0)
        self.t: str = err.get("t", "")


class Closed(Exception):
    """close() was called. A request that was running may have taken effect."""


class _NotParley(OSError):
    """A response that is not from the API, such as a proxy's. Its body is left out, because it may echo the token."""

    def __init__(self, status: int) -> None:
        super().__init__(f"HTTP {status}")
        self.status = status


class _NotHttp(OSError):
    """A response in another protocol, such as a node's."""


def _refused(code: int, t: str, msg: str) -> Refused:
    return Refused({"code": code, "t": t, "msg": msg, "retry": False})


def _error_of(response: http.client.HTTPResponse) -> Exception:
    with suppress(ValueError):
        err = json.loads(response.read())
        if isinstance(err, dict) and "t" in err:
            return Refused(err)
    if response.status in (413, 414, 431):
        return _refused(response.status, "BIG", "the request is too large for the server or its proxy")
    return _NotParley(response.status)


def _is_wrong_address(error: Exception) -> bool:
    if isinstance(error, _NotHttp):
        return True
    if isinstance(error, _NotParley):
        return error.status < 500 and error.status not in (408, 425, 429)
    return getattr(error, "reason", "") in ("CERTIFICATE_VERIFY_FAILED", "WRONG_VERSION_NUMBER")


def _is_readable(sock: socket.socket) -> bool:
    with getattr(selectors, "PollSelector", selectors.SelectSelector)() as selector:  # One system call.
        selector.register(sock, selectors.EVENT_READ)
        return bool(selector.select(0))


def _keep_alive(sock: socket.socket) -> None:
    """A machine that has lost power closes no connection. Once another has its address, a probe gets that reset."""
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for name in "TCP_KEEPIDLE", "TCP_KEEPALIVE", "TCP_KEEPINTVL":  # macOS has the second in place of the first.
        if hasattr(socket, name):
            sock.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), KEEPALIVE_S)


def _is_restore(refused: Refused) -> bool:
    return refused.err.get("reason") == "restored"


def _body_of(what: str | _Json) -> _Json:
    return {"text": what} if isinstance(what, str) else what


def _encode_request(fields: _Json, records: Sequence[bytes] = ()) -> bytes:
    # An unpaired surrogate becomes a JSON escape, which the server refuses.
    body = _to_json(fields).encode(errors="backslashreplace")
    if len(body) > REQUEST_BYTES_MAX:  # The server may hang up before its refusal can be read.
        raise _refused(413, "BIG", f"a request must not exceed 64 KiB, but this one has {len(body)} bytes")
    if not records:
        return body
    count, sizes = len(records), [*map(len, records)]
    return b"".join([body, struct.pack(f"<xIH{count}H", 2 + 2 * count + sum(sizes), count, *sizes), *records])


def _key_size(key: str) -> int:
    """Keys count four times toward the size of a request, which keeps their total below 64 KiB."""
    return 4 * len(f"{json.dumps(key)}, 1000, ")


def _decode_response(body: bytes) -> _Json:
    end = body.find(0)  # The attachment follows a NUL and its size.
    with suppress(ValueError):
        if end < 0:
            return cast(_Json, json.loads(body))
        if int.from_bytes(body[end + 1 : end + 5], "little") == len(body) - end - 5:
            return {**json.loads(body[:end]), "attachment": body[end + 5 :]}
    raise _NotParley(200)


class Message:
    """A received message: its chat id `c`, sequence number `s`, sender `u`, `text`, and the complete `event`."""

    def __init__(self, parley: Parley, event: _Json) -> None:
        self.event = event
        self.c: str = event["c"]
        self.s: int = event["s"]
        self.u: str = event["u"]
        text = (event.get("b") or {}).get("text")
        self.text = text if isinstance(text, str) else ""  # A sender can put any JSON value there.
        self._parley = parley
        self._answers = 0
        self._if_epoch = parley._if_epoch

    def answer(self, what: str | _Json, **more: Any) -> _Json:
        """Reply to this message, in its thread if it is in one.

        Replies are deduplicated by their order: if the script restarts and handles the message again, its
        first reply is not posted twice, nor is its second, and so on. Nothing is sent if the cluster has
        been restored since the message.
        """
        self._answers += 1
        where = {"th": self.event["th"]} if "th" in self.event else {"re": self.s}
        key = f"answer {self.s} {self._answers}"
        try:
            return self._parley.send(self.c, what, **{"key": key, **where, **self._if_epoch, **more})
        except Refused as refused:
            if refused.t == "REUSED" or _is_restore(refused):
                return {}  # It was answered before, or another message may have its number now.
            raise


class Action:
    """A click on a button or menu: its chat `c`, message `s` and user `u`, and the `action` id and `value`.
    If the message is a reply, `th` is the root of its thread. No other process of the bot gets this click."""

    def __init__(self, parley: Parley, click: _Json) -> None:
        self.c: str = click["c"]
        self.s: int = click["s"]
        self.th: int | None = click.get("th")
        self.u: str = click["u"]
        self.action: str = click["action"]
        self.value: str = click["value"]
        self._parley = parley
        self._epoch = parley._epoch

    def update(self, what: str | _Json) -> _Json:
        """Replace the clicked message. Its buttons go away, unless the new body has them too."""
        return self._parley.request("send", c=self.c, key=uuid.uuid4().hex, k="edit", re=self.s, b=_body_of(what),
                                    if_epoch=self._epoch)

    def answer_privately(self, what: str | _Json) -> _Json:
        """Show a text only to the user who clicked. It is not stored."""
        return self._parley.request("note", c=self.c, k="command", to={"u": self.u}, b=_body_of(what))


class _Write(NamedTuple):
    """An append or a message. Given a job, `perform` yields the result or the refusal of each write in turn."""

    target: str  # The stream or chat.
    perform: Callable[[_Job], Iterable[Any]]
    fields: _Json
    size: int = 0
    records: Sequence[bytes] = ()
    kind: str = ""  # Consecutive writes of one kind may share a request, unless it is empty.
    is_key_lent: bool = False  # The caller gave none.


class _Append:
    """A stream.append request, and what is known after its attempt in a request for many streams."""

    open_until = 0.0  # Until then, that attempt may still take effect.
    spent_s = 0.0
    reply: _Json | None = None

    def __init__(self, fields: _Json, records: Sequence[bytes]) -> None:
        self.fields, self.records, self.id = fields, records, os.urandom(16).hex()


class _Job:
    """The consecutive writes to one target that fit into a request."""

    append: _Append | None = None
    needs_request = False  # Its first attempt has not completed it.
    size = 0

    def __init__(self, target: str, writes: list[_Write]) -> None:
        self.target, self.writes = target, writes
        self.futures: list[_Future] = []


class _UnflushedStderr:
    """Stands in for sys.stderr once queued writes are lost. Python exits with code 120 if its last flush of this
    stream fails. An exit handler cannot set the code, and os._exit() would skip the program's own cleanup."""

    def __init__(self, stream: object) -> None:
        self._stream: Any = stream
        self._pid = os.getpid()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def flush(self) -> None:
        self._stream.flush()
        if sys.is_finalizing() and self._pid == os.getpid():
            raise OSError("queued writes were lost")


def _report_loss(what: str) -> None:
    if sys.stderr is None:
        return
    print(f"parley: {what}", file=sys.stderr)
    if not isinstance(sys.stderr, _UnflushedStderr):
        sys.stderr = cast(Any, _UnflushedStderr(sys.stderr))


class _Failures:
    """The queued writes that have failed since the last flush()."""

    def __init__(self) -> None:
        self.flushes = 0
        self.count = self.unseen = 0  # The program has not asked the futures of the unseen ones.
        self.first: tuple[str, BaseException] | None = None  # With its target.

    def add(self, future: _Future, target: str, error: BaseException) -> None:
        with _LOCK:
            self.count, self.unseen, self.first = self.count + 1, self.unseen + 1, self.first or (target, error)
            future.failure = self, self.flushes

    def raise_first(self) -> None:
        with _LOCK:
            count, first = self.count, self.first
            self.flushes, self.count, self.unseen, self.first = self.flushes + 1, 0, 0, None
        if first:
            vars(first[1])["__notes__"] = [f"Failed writes: {count}. This was the first, to {first[0]}."]
            raise first[1]

    def report(self, pid: int, queues: Collection[str]) -> None:
        """Report what the program would otherwise never learn, when it exits or drops its client."""
        if pid != os.getpid():
            return
        if self.first and self.unseen:
            _report_loss(f"{self.count} of the queued writes failed, and flush() was not called. The first was to "
                         f"{self.first[0]}: {self.first[1]!r}")
        if queues:
            _report_loss("the program ended before all queued writes were acknowledged")


class _Future(Future):  # type: ignore[type-arg]
    """Notes whether the program has seen its error."""

    failure: tuple[_Failures, int] | None = None
    repeats: list[_Future] | None = None  # Of the later appends with the same key and records.

    def result(self, timeout: float | None = None) -> Any:
        try:
            return super().result(timeout)
        except BaseException:
            self._note_seen()
            raise

    def exception(self, timeout: float | None = None) -> BaseException | None:
        error = super().exception(timeout)
        self._note_seen()
        return error

    def _note_seen(self) -> None:
        with _LOCK:
            if self.failure:
                (failures, flushes), self.failure = self.failure, None
                failures.unseen -= flushes == failures.flushes


class _Window:
    """Performs the writes to each stream or chat in order, and those to different ones in parallel.

    A front-end serves an HTTP connection's requests one by one, and separate connections overtake each other. So each
    target has one job in flight, and the writes that wait meanwhile form the next. If there is a function
    `attempt_all`, it makes the first attempts of many jobs in one request. Those that fail are retried one by one, on
    additional threads, so that they do not hold up the others. Threads exist only while writes wait, and the program
    waits for them when it exits."""

    def __init__(self, attempt_all: Callable[[Sequence[_Job]], None] | None = None) -> None:
        self.attempt_all = attempt_all
        self._lock = threading.RLock()  # This is cheaper to enter than its condition.
        self._changed = threading.Condition(self._lock)
        self._queues: dict[str, deque[tuple[_Future, _Write]]] = {}  # By target, until its last write is done.
        self._ready: deque[str] = deque()  # The targets that wait for a thread.
        self._retries: deque[_Job] = deque()
        self._retrying = 0  # How many threads are busy with retries.
        self._threads: set[threading.Thread] = set()
        self._bytes = 0
        self._failures = _Failures()
        self._report: Callable[[], object] | None = None

    def run(self, write: _Write) -> Any:
        """Perform a write on the caller's thread, after the earlier ones to its target."""
        with self._changed:
            self._wait(lambda: write.target not in self._queues)
        (result,) = write.perform(_Job(write.target, [write]))
        if isinstance(result, Refused):
            raise result
        return result

    def submit(self, write: _Write) -> Future[Any]:
        future = _Future()
        with self._lock:
            self._report = self._report or weakref.finalize(self, self._failures.report, os.getpid(), self._queues)
            if self._bytes >= QUEUE_BYTES_MAX:
                self._wait(lambda: self._bytes < QUEUE_BYTES_MAX)
            if write.target not in self._queues:
                if not self._ready:  # Otherwise the thread that takes those adds the next one.
                    self._add_thread(SHARED_WINDOW if self.attempt_all else WINDOW)
                self._queues[write.target] = deque()
                self._ready.append(write.target)
            self._queues[write.target].append((future, write))
            self._bytes += write.size + FUTURE_BYTES
        return future

    def flush(self) -> None:
        with self._changed:
            self._wait(lambda: not self._queues)
        self._failures.raise_first()

    def is_settled(self) -> bool:
        """Whether every queued write has succeeded, or has an error that the program has seen."""
        return not self._queues and not self._failures.unseen

    def wait_at_most(self, seconds: float) -> None:
        with self._changed:
            self._changed.wait_for(lambda: not self._queues, seconds)

    def settle(self) -> None:
        """Call this before saving that an input was handled, because its output may still be queued. Unlike flush(),
        it raises only if the program has missed an error."""
        with self._changed:
            self._wait(lambda: not self._queues)
        if self._failures.unseen:
            self._failures.raise_first()

    def _wait(self, condition: Callable[[], bool]) -> None:
        while not condition():
            if threading.current_thread() in self._threads:
                raise RuntimeError("a future's callback cannot wait for other writes: make this call elsewhere")
            self._changed.wait()

    def _add_thread(self, window: int) -> None:
        if len(self._threads) < window + self._retrying:
            thread = threading.Thread(target=self._work, name="parley writer", daemon=False)
            thread.start()
            self._threads.add(thread)

    def _work(self) -> None:
        while True:
            with self._changed:
                if is_retry := self._may_retry():
                    jobs = [self._retries.popleft()]
                    self._retrying += 1
                elif self._ready:
                    jobs = self._take_ready()
                else:
                    self._threads.discard(threading.current_thread())
                    return
                if self._ready or self._may_retry():  # If a few jobs fill a request, more requests run at once.
                    with suppress(RuntimeError):  # Python 3.12 starts no thread while the program exits.
                        self._add_thread(SHARED_WINDOW if len(jobs) > WINDOW else WINDOW)
            failed = []
            if self.attempt_all and not is_retry:
                self.attempt_all([job for job in jobs if job.writes])
                failed = [job for job in jobs if job.needs_request]
                jobs = [job for job in jobs if not job.needs_request]
            for job in jobs:
                self._perform(job)
            with self._changed:
                self._retrying -= is_retry
                self._retries += failed
                for job in jobs:
                    if self._queues[job.target]:
                        self._ready.append(job.target)
                    else:
                        del self._queues[job.target]
                self._changed.notify_all()

    def _may_retry(self) -> bool:
        return bool(self._retries) and self._retrying < WINDOW

    def _perform(self, job: _Job) -> None:
        futures = iter(job.futures)
        try:
            for result in job.writes[0].perform(job) if job.writes else ():
                self._resolve(next(futures), job.target, result)
        except BaseException as error:
            if not isinstance(error, Refused) or error.code == 401:  # Each of the others would wait as long.
                with self._changed:
                    futures = chain(futures, self._take(job.target, everything=True).futures)
            for future in futures:
                self._resolve(future, job.target, error)

    def _take_ready(self) -> list[_Job]:
        """Take as many jobs as fit into one request."""
        jobs: list[_Job] = []
        room = RECORDS_BYTES_MAX
        while self._ready and len(jobs) < (APPENDS_MAX if self.attempt_all else 1):
            if jobs and self._queues[self._ready[0]][0][1].size > room:
                break
            jobs.append(job := self._take(self._ready.popleft(), room))
            room -= job.size + len(str(job.target)) + APPEND_BYTES
        return jobs

    def _take(self, target: str, room: int = 0, everything: bool = False) -> _Job:
        """Remove the writes that fit into room bytes from the queue, and drop those that were canceled."""
        job, queue, count = _Job(target, []), self._queues[target], 0
        originals: dict[str, tuple[_Future, _Write]] = {}  # By key.
        while queue:
            if originals and queue[0][1].kind == "numbered":
                self._lend_keys(queue)
            future, write = queue[0]
            fits = job.size + write.size <= room and count + len(write.records) <= RECORDS_MAX
            if job.writes and not everything and not (fits and write.kind and write.kind == job.writes[0].kind):
                break
            queue.popleft()
            self._bytes -= write.size + FUTURE_BYTES
            if not future.set_running_or_notify_cancel():
                continue
            if write.kind == "keyed":  # The server would end the request at a repeated key.
                original, earlier = originals.setdefault(write.fields["key"], (future, write))
                if original is not future and earlier.records == write.records:
                    original.repeats = original.repeats or []
                    original.repeats.append(future)
                    continue
            job.futures.append(future)
            job.writes.append(write)
            job.size += write.size
            count += len(write.records)
        return job

    def _lend_keys(self, queue: deque[tuple[_Future, _Write]]) -> None:
        """Give random keys to the next appends, if there are only a few until one that has a key. They can then share
        its request."""
        kinds = [write.kind for _, write in islice(queue, LENT_KEYS_MAX + 1)]
        if "keyed" not in kinds or "" in kinds[:kinds.index("keyed")]:
            return
        for at in range(kinds.index("keyed")):
            future, write = queue[at]
            key = os.urandom(16).hex()
            queue[at] = future, write._replace(fields={**write.fields, "key": key}, kind="keyed", is_key_lent=True,
                                               size=write.size + _key_size(key))
            self._bytes += _key_size(key)

    def _resolve(self, future: _Future, target: str, result: object) -> None:
        if isinstance(result, BaseException):
            self._failures.add(future, target, result)
            future.set_exception(result)
        else:
            future.set_result(result)
        for later in future.repeats or ():
            self._resolve(later, target, result._replace(duplicate=True) if isinstance(result, Appended) else result)


class _Running(threading.local):
    deadline = float("inf")  # When this thread's request times out.


class _Link:
    """Requests to any front-end, with retries, a timeout and cancellation."""

    _rotation_s = 0  # How long a token function is asked again while its tokens are refused.

    def __init__(self, url: str | Iterable[str], token: str | Callable[[], str], patience: float | None) -> None:
        self._urls: list[str] = []
        self._know([url] if isinstance(url, str) else url)
        # The error omits the URL, which is the token if the arguments were swapped.
        if not self._urls or not all(re.match(r"(?i)(http|ws)s?://\S+$", one) and urlsplit(one).hostname
                                     and urlsplit(one).port != 0 for one in self._urls):
            raise ValueError("the URL must start with http:// or https:// and a host")
        self._ask_token: Callable[[], str] = token if callable(token) else lambda: str(token)
        self._token = self._ask_token()
        self._renews = callable(token)
        self._patience = patience
        self._running = _Running()
        self._window = _Window()
        self._idle: list[http.client.HTTPConnection] = []
        self._sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()
        self._pid = os.getpid()
        self._closed = False
        self._reached = False  # A front-end has responded, so the URL is right.
        self._supported_urls: set[str] = set()  # The front-ends that are known to run version 0.6 or later.
        self._clock_s = 0.0  # The cluster time minus time.monotonic().
        self._answer_epoch = 0  # The cluster's epoch at the latest response.
        self._seen_epochs: set[int] = set()
        self._epochs = _Epochs(lambda: self._answer_epoch)
        self._restored = False  # A request has failed because of a restore since the last hello.
        self._unauthorized: Refused | None = None  # Set while the token is refused.

    def close(self) -> None:
        """Cancel the running call and the queued writes, which raise Closed like all later calls. Loops over
        messages(), events() and follow() end. Another thread or a signal handler may call this."""
        self._closed = True
        self._check_fork()
        self._disconnect()
        with _LOCK:
            sockets = list(self._sockets)
        for one in sockets:
            with suppress(OSError):
                socket.socket.shutdown(one, socket.SHUT_RDWR)  # Below TLS, which the other thread is using.

    def flush(self) -> None:
        """Wait for the queued writes. If any has failed since the last flush(), raise the first error."""
        self._check_fork()
        self._window.flush()

    def _insist(self, ask: Callable[[], _Result], retry_cold: bool = True, wait_s: float = 0) -> _Result:
        """Repeat ask() until it succeeds or fails permanently. wait_s: how long the server may wait on purpose."""
        if self._patience is not None:
            self._running.deadline = time.monotonic() + self._patience + wait_s
        tries = 0
        renew_until: float | None = None
        wrong_urls = set()
        while True:
            self._check_open()
            url = self._urls[0]
            wait = min(PAUSE_LAST_S, PAUSE_FIRST_S * 2 ** min(tries, 10)) * random.uniform(0.5, 1)
            try:
                result = ask()
                self._reached, self._unauthorized = True, None
                return result
            except Refused as refused:
                self._restored |= _is_restore(refused)
                now = time.monotonic()
                if refused.code == 401 and self._renews and (renew_until is None or now < renew_until):
                    if renew_until is None:
                        renew_until = min(self._running.deadline, now + self._rotation_s)
                    else:
                        self._turn(url)
                        self._sleep(min(1, renew_until - now))
                    self._token = self._ask_token()
                    continue
                self._unauthorized = refused if refused.code == 401 else None
                if not refused.err.get("retry") or (refused.t == "COLD" and not retry_cold):
                    raise
                wait = max(wait, refused.err.get("after_ms", 0) / 1000)
                why: Exception = refused
            except (OSError, http.client.HTTPException) as error:
                # Later the same errors count as an outage: some proxies return 404 while they have no backend.
                if not self._reached and _is_wrong_address(error):
                    wrong_urls.add(url)
                self._turn(url)
                if len(wrong_urls) == len(self._urls):
                    raise _refused(0, "URL", f"{url}: {error}; check the URL and any proxy") from error
                why = error
            self._check_open()
            if time.monotonic() + wait > self._running.deadline:
                raise TimeoutError(f"no result from {', '.join(self._urls)} within {self._patience} s: {why}") from why
            self._sleep(wait)
            tries += 1

    def _check_fork(self) -> None:
        """A forked process must leave its parent's connections and queued writes alone."""
        if self._pid != os.getpid():
            self._pid = os.getpid()
            self._window = _Window(self._window.attempt_all)
            self._sockets.clear()
            self._disconnect()

    def _check_open(self) -> None:
        self._check_fork()
        if self._closed:
            self._disconnect()
            raise Closed("the client was closed")

    def _sleep(self, seconds: float) -> None:
        while seconds > 0 and not self._closed:
            time.sleep(min(seconds, PAUSE_FIRST_S))
            seconds -= PAUSE_FIRST_S

    def _know(self, urls: Iterable[str]) -> None:
        """Add front-ends, after the one that is in use."""
        fresh = [url.strip().rstrip("/") for url in urls]
        self._urls = list(dict.fromkeys(self._urls[:1] + fresh + self._urls))[:URLS_MAX]

    def _disconnect(self) -> None:
        with _LOCK, suppress(IndexError):  # A signal handler may empty the list at any time.
            while True:
                self._idle.pop().close()

    def _turn(self, failed: str = "") -> None:
        """Switch to the next front-end, unless another thread has already left the one that has failed."""
        with _LOCK:
            if failed in ("", self._urls[0]):
                self._disconnect()
                self._urls = self._urls[1:] + self._urls[:1]

    def _timeout(self, most_s: float = ANSWER_S) -> float:
        return min(most_s, max(1, self._running.deadline - time.monotonic()))

    def _connect(self, to: str = "") -> http.client.HTTPConnection:
        if not to and (to := self._urls[0]) not in self._supported_urls:
            self._check_version(to)
        url = urlsplit(to)
        secure = url.scheme in ("https", "wss")
        kind: type[http.client.HTTPConnection] = http.client.HTTPSConnection if secure else http.client.HTTPConnection
        connection = kind(cast(str, url.hostname), url.port or kind.default_port, timeout=self._timeout())
        connection.connect()
        _keep_alive(connection.sock)
        with _LOCK:
            self._sockets.add(connection.sock)
        self._check_open()
        return connection

    def _check_version(self, url: str) -> None:
        """Get the cluster time, which the first deadline needs. Only version 0.6 and later report it. Without its
        field, the request is refused at once, even while the nodes are unreachable."""
        with closing(self._connect(url)) as connection:
            response = self._send(connection, "stream.info", b"{}", {})
            error = _error_of(response)
        if "Parley-Time" not in response.headers:
            if not isinstance(error, Refused) or error.code == 401 or error.err.get("retry"):
                raise error
            raise _refused(0, "VERSION", f"the server at {url} is too old: upgrade it to Parley 0.6 or later")
        self._supported_urls.add(url)

    def _authorization(self) -> dict[str, str]:
        if not re.fullmatch(r" *[!-~]{1,8192} *", str(self._token)):
            raise _refused(401, "AUTH", "the token is not valid: it is empty or too long, or contains whitespace")
        return {"Authorization": f"Bearer {self._token}"}

    def _request(self, op: str, fields: _Json, retry_cold: bool = True, wait_s: float = 0,
                 append: _Append | None = None, prefetch: http.client.HTTPConnection | None = None) -> _Json:
        """Make one request. Its attempts share an id, and each has its own deadline.

        append: the id and the records, and what is known of an earlier attempt.
        prefetch: a connection on which the first attempt has already been sent."""
        append = append or _Append(fields, ())
        request_id, body = append.id, _encode_request(fields, append.records)
        open_until = append.open_until  # Until then, an attempt without an answer may still take effect.

        def attempt() -> _Json:
            nonlocal open_until, prefetch
            early = prefetch if prefetch and prefetch.sock in self._sockets else None  # Else it is the parent's.
            connection, prefetch = early or self._borrow(), None
            sent, earlier_until = time.monotonic(), open_until
            open_until = sent + ATTEMPT_S + CLOCK_SLACK_S
            identity = {"Parley-Request-Id": request_id, **self._deadline(sent)}
            try:
                return self._post(connection, op, None if early else body, wait_s, identity)
            except Refused as refused:
                if _is_restore(refused):
                    self._epochs.reported(str(fields.get("stream") or fields.get("c")))
                if refused.t != "UNKNOWN":
                    open_until = earlier_until
                # A refusal that has used up a number also stops the earlier attempts.
                uses_number = refused.err.get("used") or (refused.t == "HEAD" and "n" in fields)
                if op in ("send", "stream.append") and refused.t in PASSING_REFUSALS and not uses_number \
                        and sent < open_until:
                    raise Refused({**refused.err, "retry": True, "after_ms": (open_until - sent) * 1000}) from None
                raise

        return self._insist(attempt, retry_cold, wait_s - append.spent_s)

    def _deadline(self, sent: float) -> dict[str, str]:
        return {"Parley-Deadline": str(round((sent + self._clock_s + ATTEMPT_S) * 1000))}

    def _borrow(self) -> http.client.HTTPConnection:
        """An idle connection is readable only if the server has closed it."""
        with _LOCK, suppress(IndexError):
            while _is_readable((connection := self._idle.pop()).sock):
                connection.close()
            return connection
        return self._connect()

    def _post(self, connection: http.client.HTTPConnection, op: str, body: bytes | None, wait_s: float = 0,
              headers: dict[str, str] | None = None) -> _Json:
        """Make one attempt, and give the connection back. Without a body, only read the response."""
        try:
            connection.sock.settimeout(self._timeout(ANSWER_S + wait_s))
            return _decode_response(self._ask(connection, op, body, headers).read())
        except BaseException as error:
            if not isinstance(error, Refused):
                connection.close()
            raise
        finally:
            if connection.sock and len(self._idle) <= WINDOW:
                self._idle.append(connection)
            else:
                connection.close()

    def _ask(self, connection: http.client.HTTPConnection, op: str, body: bytes | None,
             headers: dict[str, str] | None = None) -> http.client.HTTPResponse:
        """Return the response, unless it is an error."""
        response = self._send(connection, op, body, headers or {})
        if response.status != 200 or response.headers.get_content_type() == "text/html":
            raise _error_of(response)
        return response

    def _begin(self, connection: http.client.HTTPConnection, op: str, body: bytes, headers: dict[str, str]) -> None:
        kind = "application/octet-stream" if 0 in body else "application/json"
        connection.request("POST", f"/v1/{quote(op)}", body, {**headers, **self._authorization(), "Content-Type": kind})

    def _send(self, connection: http.client.HTTPConnection, op: str, body: bytes | None,
              headers: dict[str, str]) -> http.client.HTTPResponse:
        if body:
            self._begin(connection, op, body, headers)
        try:
            response = connection.getresponse()
        except http.client.BadStatusLine as error:
            if isinstance(error, ConnectionError) or "HTTP/".startswith(str(error)[:5]):
                raise  # The response was cut off.
            raise _NotHttp("the response is not HTTP, so this is not a front-end's port") from None
        if (now_ms := response.headers.get("Parley-Time", "")).isdecimal():
            if body:  # A prefetched response may be old.
                self._clock_s = int(now_ms) / 1000 - time.monotonic()
            if (epoch := int(response.headers.get("Parley-Epoch", 0))) not in self._seen_epochs or body:
                self._answer_epoch = epoch
                self._seen_epochs.add(epoch)
        return response


class Parley(_Link):
    def __init__(self, url: str | Iterable[str], token: str | Callable[[], str],
                 store: str | os.PathLike[str] = ":memory:", patience: float | None = None,
                 on_action: Callable[[Action], object] | None = None) -> None:
        """Create a client.

        url: a front-end URL (http://HOST:PORT) or a list of them. messages() and events() discover the other
            front-ends from any one that is reachable.
        token: a token, or a function that returns one. The function is called again when the token expires.
        store: the file in which messages() saves its position.
        patience: raise TimeoutError if a request gets no response within this many seconds (default: never).
        on_action: called once for each click on a button or menu of this bot's messages, while messages() or
            events() waits. A click fails if the script is busy with something else for 5 seconds.
        """
        super().__init__(url, token, patience)
        self._on_action = on_action
        self._recipients: dict[str, str] = {}  # Direct chats, by the other user's id.
        self._back_s = 0.5  # Until a hello tells.
        self._me: str | None = None
        self._heads: dict[str, int] = {}  # By chat: its last event, where that is beyond the last one handled.
        self._aside: dict[str, int] = {}  # The same for chats that wait for cold history, longest first.
        self._cold_after = 0.0  # When cold history may be tried again.
        self._if_epoch: _Json = {}  # While events() runs: the field that makes a request fail after a restore.
        self._store = sqlite3.connect(store, isolation_level=None)
        self._store.execute("PRAGMA journal_mode = WAL")
        self._store.execute("PRAGMA synchronous = NORMAL")
        self._store.execute("CREATE TABLE IF NOT EXISTS kept (name TEXT PRIMARY KEY, value)")
        self._epoch: int | None = self._kept("epoch")  # The saved positions are valid in this epoch.
        self._reached = self._epoch is not None
        self._know(json.loads(self._kept("urls", "[]")))

    # ---- What a script calls ---------------------------------------------------------------

    @property
    def me(self) -> str:
        """The id of the user that the token belongs to."""
        if self._me is None:
            self._me = self.request("me.get")["u"]
        return self._me

    def send(self, to: str, what: str | _Json, key: str | None = None, **more: Any) -> _Json:
        """Send a message exactly once, and return when a majority of nodes have it on disk.

        to: a chat id (c/... or d/.../...), or a user's id, username or email address. An unknown user is
            refused, unless the token is signed: its application may have users who have not connected yet.
        what: the text, or a complete message body.
        key: an idempotency key. Sending the same key to the same chat again does not create a second message.
        """
        return cast(_Json, self._window.run(self._prepare_message(to, what, key, more)))

    def send_async(self, to: str, what: str | _Json, key: str | None = None, **more: Any) -> Future[_Json]:
        """Like send(), but queue the message and return a future. Each chat gets its messages in the order of the
        calls. This blocks only to look up a user, and while the queue is full."""
        text = json.dumps([what, more])
        what, more = json.loads(text)  # The caller may change the originals.
        return self._window.submit(self._prepare_message(to, what, key, more)._replace(size=len(text)))

    def request(self, op: str, **fields: Any) -> _Json:
        """Call any operation in PROTOCOL.md, and retry until it succeeds or fails permanently.

        It takes effect once. An edit, reaction, pin or deletion is not retried
        while its message is in cold history that is unavailable: it raises Refused with `t` set to "COLD".
        """
        retry_cold = op != "send" or fields.get("k", "msg") == "msg"
        return self._request(op, {**self._epoch_of(str(fields.get("c")), fields), **fields}, retry_cold)

    def upload(self, to: str, file: bytes | str | os.PathLike[str] | BinaryIO, name: str = "",
               mime: str = "") -> _Json:
        """Upload a file to a chat or a user, and return its entry for send(..., media=[entry]).

        file: the content, a path, or a seekable binary file, which is read from its start and left open.
            The upload resumes after a failure.
        name, mime: by default, the name comes from the path, and the media type from the name.
        """
        if isinstance(file, io.TextIOBase):
            raise TypeError('the file must be opened in binary mode ("rb")')
        with ExitStack() as opened:
            if isinstance(file, (str, os.PathLike)):
                file = opened.enter_context(open(file, "rb"))
            source = io.BytesIO(file) if isinstance(file, (bytes, bytearray, memoryview)) else file
            path = getattr(source, "name", None)
            name = name or (os.path.basename(path) if isinstance(path, str) else "")
            mime = mime or mimetypes.guess_type(name)[0] or "application/octet-stream"
            size = source.seek(0, os.SEEK_END)
            about = {"name": name or "file", "mime": mime, "size": size}
            media = {"id": self.request("file.new", c=self._chat_of(to), **about)["id"], **about}
            offset = 0
            while offset < size:
                source.seek(offset)
                chunk = source.read(min(CHUNK_BYTES, size - offset))
                if not chunk:
                    raise EOFError(f"{name} became shorter during its upload")
                offset = self._insist(lambda: self._upload_chunk(media["id"], offset, chunk))
        return media

    def download(self, c: str, media: _Json, into: str | os.PathLike[str] | BinaryIO | None = None) -> bytes:
        """Return the content of an entry of message.event["media"]. The download resumes after a failure.

        c: the message's chat, or the other user's id.
        into: write the content to this path or binary file instead, and return b"".
        """
        path = f"/v1/files/{quote(str(media.get('id')), safe='')}?c={quote(self._chat_of(c))}"
        memory = io.BytesIO()
        response: http.client.HTTPResponse | None = None
        offset = 0

        def read() -> bytes:
            nonlocal response
            current, response = response or self._open_file(path, offset), None
            chunk = current.read(REQUEST_BYTES_MAX)
            if not chunk and current.length:
                raise ConnectionError("the download was cut off")
            response = current
            return chunk

        chunk = self._insist(read)  # A refusal must leave an existing file alone.
        with ExitStack() as opened:
            if isinstance(into, (str, os.PathLike)):
                into = opened.enter_context(open(into, "wb"))
            while chunk:
                (into or memory).write(chunk)
                offset += len(chunk)
                chunk = self._insist(read)
        return memory.getvalue()

    def messages(self) -> Iterator[Message]:
        """Yield each message that other users send to this user's chats, once, and in order within each chat.

        A message counts as handled when the next one is requested, and the queued sends have succeeded. If the script
        exits before that, the message is delivered again on the next start. Imported messages are left out, and so
        are encrypted ones, with a warning.
        """
        for event in self.events():
            if event["k"] != "msg" or event["u"] == self.me or "at" in event:
                continue
            if event.get("encrypted"):
                warnings.warn(f"skipped a message in {event['c']}: this library cannot decrypt it", stacklevel=2)
            else:
                yield Message(self, event)

    def events(self) -> Iterator[_Json]:
        """Like messages(), but yield events of every kind, including this user's own."""
        while True:
            try:
                with closing(self._pushes()) as pushes:
                    self._hear(next(pushes))  # The hello says whether the saved positions are valid.
                    yield from self._events_until_restore(pushes)
            except Refused as refused:
                if not _is_restore(refused):
                    raise
            except Closed:
                return
            finally:
                self._if_epoch = {}
            self._turn()
            self._sleep(PAUSE_FIRST_S)

    # ---- Recipients and files --------------------------------------------------------------

    def _chat_of(self, to: str) -> str:
        if "/" in to or to in self._recipients:
            return self._recipients.get(to, to)
        found = self.request("chat.direct", to=to)
        if len(self._recipients) >= REMEMBERED_MAX:
            self._recipients.clear()
        if found["user"] == to:  # A username can pass to another user.
            self._recipients[to] = found["c"]
        return cast(str, found["c"])

    def _prepare_message(self, to: str, what: str | _Json, key: str | None, more: _Json) -> _Write:
        self._check_open()
        chat = self._chat_of(to)
        fields = dict(c=chat, key=key or uuid.uuid4().hex, k="msg", b=_body_of(what), **more)
        epoch = self._epoch_of(chat, fields)
        return _Write(chat, lambda _: [self._send_message(fields, epoch)], fields)

    def _send_message(self, fields: _Json, epoch: _Json) -> _Json:
        try:
            return self._request("send", {**epoch, **fields})
        except Refused as refused:
            if not _is_restore(refused) or "if_epoch" in fields:
                raise
        try:  # After a restore, a reply goes to the main chat.
            return self.request("send", **{name: fields[name] for name in fields if name not in ("re", "th")})
        except Refused as refused:
            if refused.t != "REUSED":
                raise
            return {"dup": True}  # The backup has the reply.

    def _epoch_of(self, chat: str, fields: _Json) -> _Json:
        """Return the epoch in which the program got a request's seqs, if it got them from this instance."""
        seqs = [fields.get(name) for name in SEQ_FIELDS]
        if isinstance(fields.get("fwd"), dict):
            chat, seqs = str(fields["fwd"].get("c")), [fields["fwd"].get("s")]
        epoch = self._epochs.of(chat, [seq for seq in seqs if isinstance(seq, int) and seq > 0])
        return {"if_epoch": epoch} if epoch else {}

    def _transfer(self, method: str, target: str, headers: dict[str, str],
                  body: bytes | None = None) -> http.client.HTTPResponse:
        """Make a request on its own connection, which ends with the response. Only a path gets the token."""
        url = urlsplit(target)
        headers = {**headers, **({} if url.netloc else self._authorization()), "Connection": "close"}
        if body is not None:
            headers["Content-Length"] = str(len(body))
        connection = self._connect(target if url.netloc else "")
        with closing(connection.sock):  # The response keeps it open.
            with suppress(ConnectionError):  # A refusal may arrive before the whole body is sent.
                # With a file object, the timeout applies to each block instead of the whole body.
                connection.request(method, f"{url.path}?{url.query}".rstrip("?"), body and io.BytesIO(body), headers)
            response = connection.response_class(connection.sock, method=method)
            response.begin()
        if response.status < 300 or response.status == 409 or (response.status == 303 and not url.netloc):
            return response
        error = _error_of(response)
        if _is_wrong_address(error):
            raise _refused(response.status, "", f"{url.hostname or 'the server'} refused the file: {error}")
        raise error

    def _upload_chunk(self, file: str, offset: int, chunk: bytes) -> int:
        """Return the offset at which to continue. An earlier attempt may have stored a part of the chunk."""
        path, tus = f"/v1/files/{file}", {"Tus-Resumable": "1.0.0"}
        # Unlike HEAD and PATCH, this always delivers its refusal.
        self._post(self._borrow(), "file.get", _encode_request({"id": file, "upload": True}))
        with self._transfer("HEAD", path, tus) as response:
            stored = int(response.headers["Upload-Offset"])
        if stored != offset:
            return stored
        headers = {**tus, "Upload-Offset": str(offset), "Content-Type": "application/offset+octet-stream"}
        with self._transfer("PATCH", path, headers, chunk) as response:
            if response.status == 409:
                raise ConnectionError("an earlier attempt is still uploading")
        return offset + len(chunk)

    def _open_file(self, path: str, offset: int) -> http.client.HTTPResponse:
        headers = {"Range": f"bytes={offset}-"} if offset else {}
        response = self._transfer("GET", path, headers)
        if response.status == 303:  # The file is in a bucket.
            response.close()
            response = self._transfer("GET", response.headers["Location"], headers)
        if response.status != (206 if offset else 200):
            raise _refused(response.status, "", f"cannot download from byte {offset}: HTTP {response.status}")
        return response

    # ---- Hearing ---------------------------------------------------------------------------

    def _events_until_restore(self, pushes: Iterator[_Json]) -> Iterator[_Json]:
        while not self._restored:
            if not self._heads and not self._resume_one():
                self._hear(next(pushes))
                continue
            chat = next(iter(self._heads))
            head = self._heads.pop(chat)
            if chat in self._aside:
                self._aside[chat] = head
                continue
            hot = time.monotonic() < self._cold_after
            try:
                yield from self._read(chat, hot)
            except Refused as refused:
                if refused.t != "COLD":
                    raise
                self._aside[chat] = head
                if not hot:
                    self._cold_after = time.monotonic() + COLD_PAUSE_S
                continue
            if self._kept(chat, head) < head:
                self._heads[chat] = head  # To the end of the row.

    def _kept(self, name: str, otherwise: object = None) -> Any:
        row = self._store.execute("SELECT value FROM kept WHERE name = ?", (name,)).fetchone()
        return row[0] if row else otherwise

    def _keep(self, name: str, value: object) -> None:
        self._store.execute("INSERT OR REPLACE INTO kept VALUES (?, ?)", (name, value))

    def _resume_one(self) -> bool:
        """Chats try cold history one at a time, or their timeouts would leave no time for the other chats."""
        if not self._aside or time.monotonic() < self._cold_after:
            return False
        chat = next(iter(self._aside))
        self._heads[chat] = self._aside.pop(chat)
        return True

    def _request_unless_cold(self, op: str, **fields: Any) -> _Json:
        return self._request(op, {**fields, **self._if_epoch}, retry_cold=False)

    def _read(self, chat: str, hot: bool) -> Iterator[_Json]:
        """A page of a chat's events, from the last one that was handled on."""
        if_epoch = self._if_epoch = {"if_epoch": self._kept("epoch")}
        try:
            page = self._request_unless_cold("hist", c=chat, limit=PAGE, hot=hot, **{"from": self._kept(chat) + 1})
        except Refused as refused:
            if refused.code != 404:
                raise
            self._forget(chat)
            return
        marked_at, unmarked = time.monotonic(), False
        for event in page["ev"]:
            self._if_epoch = if_epoch  # Closing an earlier events() clears it.
            self._check_open()
            self._epochs.note(chat, event["s"], if_epoch["if_epoch"], (event["s"], event.get("th", 0)))
            yield event
            if self._unauthorized:  # The script may have caught it, but could not handle the event.
                raise self._unauthorized
            self._window.settle()
            self._keep(chat, event["s"])
            if self._restored:
                return
            unmarked |= event["u"] != self.me
            if unmarked and (event is page["ev"][-1] or time.monotonic() - marked_at >= MARK_EVERY_S):
                self._request_unless_cold("mark", c=chat, read=event["s"])
                marked_at, unmarked = time.monotonic(), False
        self._keep(chat, max(self._kept(chat), page["next"] - 1))

    def _hear(self, push: _Json) -> None:
        if "ok" in push:
            self._hello(push["ok"])
        if self._on_action and push.get("note", {}).get("k") == "action":
            click = push["note"]["b"]
            if self.request("action.take", id=click["id"], key=uuid.uuid4().hex)["taken"]:
                try:
                    self._on_action(Action(self, click))
                except Refused as refused:  # For example, the message has just been deleted.
                    if refused.code == 401 or _is_restore(refused):
                        raise
                    warnings.warn(f"a click in {click['c']} was not handled: {refused}", stacklevel=2)
        for row in push.get("inbox", {}).get("chats", []):
            chat, head = row["c"], row["head"]
            if self._kept(chat) is None:
                self._keep(chat, row["read"])  # A new chat, or a new store: what is unread is to be done.
            if head > self._kept(chat):
                self._heads[chat] = head
        for chat in push.get("inbox", {}).get("gone", []):
            self._forget(chat)

    def _forget(self, chat: str) -> None:
        self._heads.pop(chat, None)
        self._aside.pop(chat, None)
        self._store.execute("DELETE FROM kept WHERE name = ?", (chat,))

    def _hello(self, hello: _Json) -> None:
        self._me = hello["user"]
        self._back_s = hello["back_ms"] / 1000
        self._know(url.replace("ws", "http", 1)[: -len("/ws")] for url in hello["alt"])
        if self._kept("epoch", hello["epoch"]) != hello["epoch"]:
            # The cluster was restored: numbers of events may be those of others now.
            self._store.execute("DELETE FROM kept")
            self._heads.clear()
            self._aside.clear()
        self._epoch = hello["epoch"]
        self._keep("epoch", self._epoch)
        self._restored = False
        self._keep("urls", json.dumps(self._urls))

    def _pushes(self) -> Generator[_Json, None, None]:
        """What the server says, for ever: it tells all chats of the user each time we connect."""
        while True:
            connection, response = self._insist(self._stream)
            try:
                for line in response:
                    if line.startswith(b"data: "):
                        push = json.loads(line[len(b"data: ") :])
                        if "exp" in push and self._renews:
                            self._token = self._ask_token()
                        if "drain" in push or "code" in push:
                            break  # It stops, or closed this stream; the next answer says why.
                        yield push
                    elif self._aside:
                        yield {}  # A keep-alive is enough to try those chats again.
            except (OSError, http.client.HTTPException, ValueError):
                pass  # Lost, or cut off in a line.
            finally:
                connection.close()
            self._turn()
            self._sleep(random.uniform(0, self._back_s))  # Others lost it at the same moment.

    def _stream(self) -> tuple[http.client.HTTPConnection, http.client.HTTPResponse]:
        connection = self._connect()
        sock = connection.sock
        epoch = self._kept("epoch")  # A front-end that has not reached the nodes yet repeats it.
        response = self._ask(connection, "stream", _encode_request({} if epoch is None else {"epoch": epoch}))
        sock.settimeout(SILENT_S)
        return connection, response


class _RecordTuple(NamedTuple):
    position: int
    time: int
    data: bytes


class Record(_RecordTuple):
    """A record of a `stream`. Positions start at 1, and `time` is in milliseconds since the Unix epoch. `epoch` is
    the cluster's when the record was read; each restore changes it."""

    stream = ""
    epoch = 0
    _partial: str | None = None  # From the page, if the record was read by prefix.
    _done = False

    def __setattr__(self, name: str, value: object) -> None:
        """The records of a page share their attributes until one is set."""
        _set_attributes(self, {**self.__dict__, name: value})

    @property
    def cursor(self) -> str:
        """The place just after this record. Store it instead of `position`, which a restore can give to another
        record. A cursor from read_prefix() or follow_prefix() can also resume that prefix."""
        own = f"{self.position}@{self.epoch}"
        return own if self._partial is None else f"{own}:{_feed_position(self._partial, self)}"

    def done(self) -> None:
        """Let the consumer commit this record even if the loop ends now. Call it before `break`."""
        self._done = True

    @property
    def text(self) -> str:
        """The data as UTF-8. Invalid bytes are replaced."""
        return self.data.decode(errors="replace")

    def json(self) -> Any:
        """Parse the data as JSON."""
        return json.loads(self.data)


_set_attributes = Record.__dict__["__dict__"].__set__


class Appended(NamedTuple):
    """The position and cursor of the last record of an append, and whether its key had been stored before."""

    position: int
    cursor: str
    duplicate: bool


class Gap(NamedTuple):
    """The records of `stream` before `first` were lost unread: with the whole stream if `deleted`, else by a trim."""

    stream: str
    first: int
    deleted: bool


def _encode_record(value: object) -> bytes:
    if not isinstance(value, (bytes, bytearray, memoryview, str)):
        value = json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"))
    return value.encode() if isinstance(value, str) else bytes(value)


def _page_request(op: str, fields: _Json, wait_s: int) -> _Json:
    wait = {} if op == "stream.read" else {"wait_ms": wait_s * 1000}
    return {"limit": RECORDS_MAX, "encoding": "binary", **fields, **wait}


def _feed_position(partial: str, record: Record) -> str:
    return f"{partial}~{record.position}~{record.stream}~"


def _prefix_part(cursor: str | None) -> str | None:
    """Return the server's position in a prefix, given a record's cursor or that position itself."""
    if not isinstance(cursor, (str, type(None))):
        raise TypeError("a position in a prefix is 'start', 'end' or a record's cursor")
    return cursor and re.sub(r"^\d+@\d+:", "", cursor)


def _saved_position(info: _Json, consumer: str) -> int | None:
    return next((one["seq"] for one in info["consumers"] if one["name"] == consumer), None)


class _Known(NamedTuple):
    """The positions that a program got in an epoch, and whether it may rely on records that it read."""

    epoch: int = 0
    highest: int = 0
    read: bool = False
    in_hand: tuple[int, ...] = ()  # Those in the record or event that it read last.


class _Epochs:
    """Remembers in which epoch the program got the positions of each stream or chat, for plain numbers."""

    def __init__(self, current_epoch: Callable[[], int]) -> None:
        self._current_epoch = current_epoch
        self._streams: OrderedDict[str, _Known] = OrderedDict()
        self.latest: Record | None = None  # Noting each record would cost more than reading it.
        self._noted: Record | None = None

    def note_latest(self) -> None:
        with _LOCK:
            record = self.latest
            if record and record is not self._noted:
                self._noted = record
                self.note(record.stream, record.position, record.epoch, (record.position,))

    def note(self, stream: str, position: int, epoch: int, in_hand: tuple[int, ...] = ()) -> None:
        """After a restore, an append or info() does not vouch for records that were read before it."""
        with _LOCK:
            self.note_latest()
            known, read = self._streams.get(stream), bool(in_hand)
            if known and epoch == known.epoch:
                self._streams[stream] = _Known(epoch, max(known.highest, position), read or known.read,
                                               in_hand or known.in_hand)
            elif read or not (known and known.read):
                self._streams[stream] = _Known(epoch, position, read, in_hand)
                if len(self._streams) > REMEMBERED_MAX:
                    self._streams.popitem(last=False)

    def reported(self, stream: str) -> None:
        """The program has been told of the restore, so the next position that it gets replaces the old ones."""
        with _LOCK:
            self.note_latest()
            if stream in self._streams:
                self._streams[stream] = self._streams[stream]._replace(read=False)

    def of(self, stream: str, positions: Sequence[int]) -> int:
        """Return the epoch of positions that this instance has given to the program, or 0. After a restore, a number
        from the program's database may equal a new one, so only the record in hand gets the new epoch."""
        self.note_latest()
        epoch, highest, _, in_hand = self._streams.get(stream, _Known())
        is_reused = epoch != FIRST_EPOCH and epoch == self._current_epoch()
        return epoch if positions and all(one in in_hand if is_reused else one <= highest for one in positions) else 0

    def fields(self, stream: str, name: str, value: int | str | None) -> _Json:
        """Return the request fields for a position or a cursor."""
        after = int(name in ("from", "trim"))  # These name the record after the one that the program has seen.
        if isinstance(value, str):
            cursor = re.fullmatch(r"(\d+)@(\d+)(?::.*~(.*)~)?", value)
            if not cursor or cursor[3] not in (None, stream):
                raise TypeError(f"{value!r} is neither an integer nor a cursor of the stream {stream!r}")
            return {name: int(cursor[1]) + after, "epoch": int(cursor[2])}
        # As a start or a trim, the program may pass either a record that it got, or the next one.
        epoch = value and value > after and (self.of(stream, [value - after]) or self.of(stream, [value]))
        return {name: value, "epoch": epoch} if epoch else {name: value}


class _Consumer:
    """One instance of a consumer. It holds a lease on its streams, and commits the handled records: after each page,
    every second, and when the loop ends.

    A generator cannot tell `break` from an exception. So a record counts as handled only once the program requests
    the next one, or calls done(). The appends that were queued until then must also have succeeded."""

    def __init__(self, streams: Streams, target: _Json, lease_s: float | None, on_gap: Callable[[Gap], object] | None,
                 exclusive_from: _Json | None = None, **page_fields: Any) -> None:
        """exclusive_from: it is the only instance, so it takes the stream from any other. A new consumer starts at
        these fields."""
        self._exclusive_from = exclusive_from
        self._lease_s = lease_s or (SHARED_LEASE_S if exclusive_from is None else EXCLUSIVE_LEASE_S)
        self.streams = streams
        self.target = dict(target, instance=uuid.uuid4().hex, lease_ms=round(self._lease_s * 1000))
        self.current: Record | None = None  # The program is working on it.
        self._on_gap, self._page_fields = on_gap, page_fields
        self._lock = threading.RLock()  # Held during each request that commits.
        self._page: _Json = {}
        self._handled: Record | None = None  # In the current page.
        self._latest: Record | None = None  # In any page.
        self._fenced = True  # It has no lease, so it must resume at the stored position.
        self._reported: str | None = None  # The last position that save() has sent.
        self._rebalance = False  # The server wants to move streams, which it does only between pages.
        self._cut_short = False
        self._renew_until = 0.0
        self._expires = 0.0
        self._spare: Streams | None = None  # The program's connection may be in use or closed.
        self._stopped = False
        self._pid = os.getpid()

    def run(self, whole: bool = False) -> Iterator[Any]:
        """Yield records, or with `whole` a list for each page."""
        self._pid = os.getpid()
        threading.Thread(target=self._save_regularly, name="parley consumer", daemon=True).start()
        self.streams._consumers.add(self)
        atexit.register(self._stop)  # After `break`, a variable may keep this generator alive.
        try:
            for page in self._pages():
                records = self.streams._records([page], self.target.get("stream"))
                items: Iterable[Any] = [list(records)] if whole and "attachment" in page else records
                last, settle_at = None, time.monotonic() + SAVE_EVERY_S
                for item in items:
                    if not self._may_continue():
                        break
                    last = self.current = item[-1] if whole else item
                    yield item
                    if self.streams._window.is_settled():
                        self._handled = last
                    self._latest, self.current = last, None
                    # Waiting after every record would keep the appends from sharing requests.
                    if self._handled is not last and time.monotonic() >= settle_at:
                        self.streams._window.settle()
                        self._handled, settle_at = last, time.monotonic() + SAVE_EVERY_S
                self.streams._window.settle()
                self._handled = last
        except Closed:
            return
        finally:
            self._stop()

    def save(self, link: Streams, leave: bool = False) -> None:
        """Commit the last handled record. Without the lease, that still counts, and gets "LEASE" again."""
        with self._lock:
            if not self._page.get("lease"):
                return
            progress = self._progress()
            renews = leave or link is self.streams or time.monotonic() < self._renew_until
            if progress["position"] != self._reported if self._fenced else renews:
                self._call(link, "stream.renew", leave=leave, **progress)
                self._reported = progress["position"]

    def commit(self, record: Record) -> None:
        """Unlike a plain commit, this cannot overwrite a reset."""
        record.done()
        self.save(self.streams)
        self._check_history(record)

    def flush(self, last: bool = False, leave: bool = False) -> None:
        """Commit on the spare connection. A failure only repeats records, so it is not raised."""
        if self._pid != os.getpid():
            return
        with self._lock:
            try:
                self._spare = self._spare or self.streams._clone()
                self.save(self._spare, leave)
            except Exception as error:
                if last:
                    self._warn(f"may repeat records: {error}")
            if last and self._spare:
                self._spare._disconnect()

    def _pages(self) -> Iterator[_Json]:
        joining = self._joining_fields()
        while True:
            try:
                page = self._consume(joining)
            except Refused as refused:
                if refused.t != "TRIM":
                    raise
                self._pass(refused)
                joining = {}
                continue
            if not page:
                self.streams._sleep(PAUSE_FIRST_S)
                continue
            if page["lease"]:
                joining = {}
            yield page

    def _joining_fields(self) -> _Json:
        start = self._exclusive_from
        if start is None:
            return {}
        if start["from"]:
            info = self.streams.request("stream.info", stream=self.target["stream"])
            if _saved_position(info, self.target["consumer"]) is None:
                return {"take_over": True, **start}
        return {"take_over": True}

    def _consume(self, joining: _Json) -> _Json | None:
        """Commit, and get the next page."""
        with self._lock:
            self._renew_until = 0
            if self._fenced:
                self.save(self.streams)
            self._check_history(self._latest)
            fields = {} if self._fenced else self._progress()
            if fields and not self._cut_short:
                fields["position"] = self._page.get("position")
            page = self._call(self.streams, "stream.consume", **joining, **fields, **self._page_fields)
            if page:
                self._begin(page)
            return page

    def _begin(self, page: _Json) -> None:
        self._page, self._handled, self._fenced, self._cut_short = page, None, False, False

    def _check_history(self, record: Record | None) -> None:
        """Raise "GONE" if a restore has lost a record that the program has handled."""
        try:
            if record and self._fenced and self._exclusive_from is not None:
                self.streams.request("stream.read", stream=record.stream, epoch=record.epoch, limit=1,
                                     **{"from": record.position + 1})
        except Refused as refused:
            if refused.t != "TRIM":
                raise

    def _pass(self, refused: Refused) -> None:
        """Report a gap, so that the next request can commit it."""
        gap = Gap(refused.err["stream"], refused.err["first"], refused.err.get("deleted", False))
        with self._lock:
            self._begin({"lease": refused.err["lease"]})
        if self._on_gap:
            self._on_gap(gap)
            self.streams._window.settle()
        elif gap.deleted and "prefix" in self.target:  # It must not stop the consumer of all the other streams.
            self._warn(f"skipped {gap.stream}, which was deleted with unread records")
        else:
            raise refused
        self._page["position"] = refused.err["position"]

    def _may_continue(self) -> bool:
        """Whether the page's next record may be delivered."""
        if self._handled and self._rebalance:
            self._cut_short = True
            return False
        self._renew_until = time.monotonic() + STUCK_S
        while not self._fenced and time.monotonic() >= self._expires:
            with self._lock:
                self._call(self.streams, "stream.renew", **self._progress())
        return not self._fenced

    def _progress(self) -> _Json:
        current = self.current
        record = current if current and current._done and self.streams._window.is_settled() else self._handled
        return {"lease": self._page["lease"], "position": record and _feed_position(self._page["partial"], record)}

    def _call(self, link: Streams, op: str, **fields: Any) -> _Json | None:
        """Return None if the lease is lost."""
        sent, fields = time.monotonic(), {**self.target, **fields}
        try:
            reply = link._poll(op, fields, FOLLOW_S) if op == "stream.consume" else link._request(op, fields)
        except Refused as refused:
            if refused.t != "LEASE":
                raise
            if not self._fenced and not self.streams._closed:  # A canceled request may have got a newer lease.
                self._warn("lost its lease, and continues from its stored position")
            self._fenced = True
            return None
        self._rebalance = reply.get("rebalance", False)
        self._expires = sent + self._lease_s
        return reply

    def _save_regularly(self) -> None:
        while True:
            time.sleep(SAVE_EVERY_S)
            with self._lock:
                if self._stopped or self.streams._closed:
                    return
                self.flush()

    def _stop(self) -> None:
        if not self._stopped:
            self._stopped = True
            self.streams._consumers.discard(self)
            atexit.unregister(self._stop)
            if self.current and self.current._done and self._pid == os.getpid():
                self.streams._window.wait_at_most(SAVE_TIMEOUT_S)
            self.flush(last=True, leave=True)

    def _warn(self, what: str) -> None:
        warnings.warn(f'consumer "{self.target["consumer"]}" {what}')


class Streams(_Link):
    """The streams of a namespace.

    Readers never skip records silently: they raise Refused with `t` set to "TRIM" if the next one was deleted.
    Wherever a method takes a position, it also takes a record's `cursor`, and raises "GONE" if a restore has lost
    that record. So does a plain number that this instance returned, until it reads the restored stream."""

    _rotation_s = ROTATION_S

    def __init__(self, url: str | Iterable[str], token: str | Callable[[], str],
                 patience: float | None = None) -> None:
        """The arguments are those of Parley, but the token is a namespace's. Pass several URLs for failover.
        While the token is refused, a token function is called again for up to a minute. Consumers also call it from
        a background thread."""
        super().__init__(url, token, patience)
        self._window.attempt_all = self._attempt_all
        self._producers: dict[tuple[int, str], tuple[str, int]] = {}  # By process and stream: the id and next number.
        self._consumers: set[_Consumer] = set()

    def close(self) -> None:
        """Cancel the running call and the queued appends, which raise Closed like all later calls. Followers end, and
        consumers commit the records that were handled. Another thread or a signal handler may call this."""
        consumers = () if self._closed else tuple(self._consumers)
        super().close()
        for consumer in consumers:
            if consumer.current:  # Its generator may never run again.
                consumer.flush(last=True)

    def append(self, stream: str, records: Iterable[object], key: str | None = None,
               expect: int | str | None = None) -> int:
        """Append records atomically and exactly once, and return the position of the last one.

        records: bytes are stored as they are, a str as UTF-8, and anything else as JSON.
        key: an idempotency key, which also works across restarts.
        expect: raise Refused with `t` set to "HEAD" unless this is the stream's last position (0 if it is empty).
        """
        return self.append_with_result(stream, records, key, expect).position

    def append_with_result(self, stream: str, records: Iterable[object], key: str | None = None,
                           expect: int | str | None = None) -> Appended:
        """Like append(), but also return the cursor, and whether an earlier call or attempt had stored the key."""
        return cast(Appended, self._window.run(self._prepare_append(stream, records, key, expect)))

    def append_async(self, stream: str, records: Iterable[object], key: str | None = None,
                     expect: int | str | None = None) -> Future[Appended]:
        """Like append_with_result(), but queue the append and return a future. Each stream gets its appends in the
        order of the calls, and those that wait share requests. This blocks only while the queue is full."""
        return self._window.submit(self._prepare_append(stream, records, key, expect))

    def read(self, stream: str, start: int | str | None = 0, end: int | None = None) -> Iterator[Record]:
        """Yield the records from start to end, inclusive: by default, all that the stream has now. If start is a
        record's cursor, the next record is the first."""
        at = self._epochs.fields(stream, "from", start or 0)
        is_empty = end is not None and max(at["from"], 1) > end
        return self._records(() if is_empty else self._pages("stream.read", dict(at, stream=stream, to=end), 0), stream)

    def follow(self, stream: str, start: int | str | None = 0, consumer: str | None = None,
               shared: bool = False, lease_s: float | None = None,
               on_gap: Callable[[Gap], object] | None = None) -> Iterator[Record]:
        """Yield the records from start on, and wait for new ones until close().

        consumer: resume after this consumer's saved position, if it has one. A record counts as handled when the next
            one is requested, or after its done(). Handled records are committed every second and when the loop ends.
        shared: one instance of a consumer gets records at a time: the newest, or with shared the oldest.
        lease_s: how long other instances wait if this one blocks or dies.
        on_gap: called in order for records that were deleted before the consumer read them. Once it returns, the
            consumer continues after them.
        """
        at = self._epochs.fields(stream, "from", start)
        if shared and (start or not consumer):
            raise TypeError("shared needs a consumer, and cannot be combined with start")
        if consumer:
            target = {"stream": stream, "consumer": consumer}
            return _Consumer(self, target, lease_s, on_gap, None if shared else at).run()
        if lease_s or on_gap:
            raise TypeError("lease_s and on_gap need a consumer")
        return self._until_closed(self._pages("stream.follow", dict(at, stream=stream), FOLLOW_S), stream)

    def read_prefix(self, prefix: str = "", start: str | None = None, skip_trimmed: bool = False) -> Iterator[Record]:
        """Yield the records of all streams whose names start with prefix, in order within each stream.

        start: the cursor of the last record that was handled, or "end". The default is the oldest records.
        skip_trimmed: continue instead of raising "TRIM" if unread records were deleted.
        """
        return self._records(self._feed_pages(prefix, start, skip_trimmed, 0))

    def follow_prefix(self, prefix: str = "", start: str | None = None, consumer: str | None = None,
                      skip_trimmed: bool = False, lease_s: float | None = None,
                      on_gap: Callable[[Gap], object] | None = None) -> Iterator[Record]:
        """Like read_prefix(), but wait for new records and streams until close().

        consumer: divide the streams among this consumer's instances, and commit as follow() does.
        """
        if consumer and start:
            raise TypeError("consumer cannot be combined with start; use reset_consumer()")
        if consumer:
            target = {"prefix": prefix, "consumer": consumer}
            return _Consumer(self, target, lease_s, on_gap, skip_trimmed=skip_trimmed).run()
        if lease_s or on_gap:
            raise TypeError("lease_s and on_gap need a consumer")
        return self._until_closed(self._feed_pages(prefix, start, skip_trimmed, FOLLOW_S))

    def batches(self, consumer: str, stream: str | None = None, prefix: str | None = None, size: int = 100,
                lease_s: float | None = None,
                on_gap: Callable[[Gap], object] | None = None) -> Iterator[Sequence[Record]]:
        """Yield a consumer's records of a stream or a prefix, in lists of 1 to size. A batch counts as handled when
        the next one is requested, or after the done() of its last record. Instances share the work as with shared."""
        if (stream is None) == (prefix is None):
            raise TypeError("pass either stream or prefix")
        target = {"prefix": prefix} if stream is None else {"stream": stream}
        return _Consumer(self, dict(target, consumer=consumer), lease_s, on_gap, limit=size).run(whole=True)

    def commit(self, stream: str, consumer: str, position: int | str, reset: bool = False) -> None:
        """Save the position of the last record that a consumer has processed. It moves backward only with reset.
        This first waits for the queued appends."""
        self._check_fork()
        self._window.settle()
        target = {"stream": stream, "consumer": consumer}
        for running in tuple(self._consumers):
            record = running.current
            if reset or not record or (record.stream, running.target["consumer"]) != (stream, consumer):
                continue
            if position in (record.position, record.cursor):
                return running.commit(record)
        self.request("stream.commit", **target, reset=reset, **self._epochs.fields(stream, "seq", position))

    def position(self, stream: str, consumer: str) -> int:
        """Return a consumer's saved position, or 0."""
        return _saved_position(self.info(stream), consumer) or 0

    def consumers(self) -> Sequence[_Json]:
        """Return the `name`, `prefix`, `instances`, `lag` and `lag_ms` of each consumer of a prefix."""
        return cast(Sequence[_Json], self.request("stream.consumers")["consumers"])

    def reset_consumer(self, consumer: str, position: str, prefix: str | None = None) -> None:
        """Move a consumer of a prefix to "start", "end" or a cursor, even while it runs. A new one needs prefix."""
        self.request("stream.reset", consumer=consumer, position=_prefix_part(position), prefix=prefix)

    def remove_consumer(self, consumer: str) -> None:
        """Remove a consumer of a prefix. Stop its instances first, or they create it again."""
        self.request("stream.reset", consumer=consumer, remove=True)

    def info(self, stream: str, epoch: int | None = None) -> _Json:
        """Return a stream's `first` and `last` positions, its retention, and its `consumers` with their lag.

        epoch: also return `common`, the last position from that epoch that has survived all restores.
        """
        info = self.request("stream.info", stream=stream, epoch=epoch or None)
        self._epochs.note(stream, info["last"], info["epoch"])
        return info

    def list(self, prefix: str = "") -> Iterator[_Json]:
        """Yield the `name`, `first`, `last` and `bytes` of each stream, ordered by name."""
        after = None
        while True:
            page = self.request("stream.list", prefix=prefix or None, after=after)
            yield from page["streams"]
            if not page["more"]:
                return
            after = page["streams"][-1]["name"]

    def retention(self, stream: str, max_age_ms: int | None = None, max_bytes: int | None = None,
                  trim: int | str | None = None) -> _Json:
        """Set a stream's retention limits, where 0 means none, or delete the records before the position trim.
        If trim is a record's cursor, that record is deleted too."""
        return self.request("stream.retention", stream=stream, max_age_ms=max_age_ms, max_bytes=max_bytes,
                            **self._epochs.fields(stream, "trim", trim))

    def delete(self, stream: str, expect: int | str | None = None) -> None:
        """Delete a stream with its keys and consumers, or raise "HEAD" if its last position is not expect."""
        self.request("stream.delete", stream=stream, **self._epochs.fields(stream, "expect", expect))

    def request(self, op: str, **fields: Any) -> _Json:
        """Call an operation, and retry until it succeeds or fails permanently. Use append() instead of
        stream.append, whose retries need a key or a number."""
        if op == "stream.append" and fields.get("key") is None and fields.get("producer") is None:
            raise TypeError("a retry could append twice; use append(), or pass a key")
        return self._request(op, fields)

    def _clone(self) -> Streams:
        clone = Streams(tuple(self._urls), self._token, min(self._patience or SAVE_TIMEOUT_S, SAVE_TIMEOUT_S))
        clone._ask_token, clone._renews, clone._reached = self._ask_token, self._renews, True
        clone._supported_urls, clone._clock_s = self._supported_urls, self._clock_s
        return clone

    def _poll(self, op: str, fields: _Json, wait_s: int, prefetch: http.client.HTTPConnection | None = None) -> _Json:
        began = time.monotonic()
        page = self._request(op, _page_request(op, fields, wait_s), wait_s=wait_s, prefetch=prefetch)
        if wait_s and "attachment" not in page and not page.get("more"):
            self._sleep(began + PAUSE_FIRST_S - time.monotonic())  # A stopping or crowded front-end does not wait.
        return page

    def _pages(self, op: str, fields: _Json, wait_s: int) -> Iterator[_Json]:
        """While the program handles a page, the server prepares the next one, if there is one already. This uses no
        thread, which would have to wait for the program to release the interpreter lock."""
        prefetch = None
        while True:
            page, prefetch = self._poll(op, fields, wait_s, prefetch), None
            if op == "stream.feed":
                fields["position"], more = page["position"], page["more"]
            else:
                last = min(fields.get("to") or page["last"], page["last"])
                fields.update({"from": page["next"], "epoch": page["epoch"]}, **({} if wait_s else {"to": last}))
                more = page["next"] <= last
            with ExitStack() as on_stop:
                with suppress(Closed, Refused, OSError):  # The next request runs into it again.
                    if more and self._idle:
                        connection = on_stop.enter_context(closing(self._borrow()))
                        self._begin(connection, op, _encode_request(_page_request(op, fields, 0)), {})
                        prefetch = connection
                yield page
                if prefetch:
                    on_stop.pop_all()
            if not more and not wait_s:
                return

    def _feed_pages(self, prefix: str, start: str | None, skip_trimmed: bool, wait_s: int) -> Iterator[_Json]:
        delivered = _prefix_part(start)  # After the last page that had records.
        while True:
            fields = dict(prefix=prefix, position=delivered, skip_trimmed=skip_trimmed)
            try:
                for page in self._pages("stream.feed", fields, wait_s):
                    yield page
                    if "attachment" in page or delivered == "end":
                        delivered = page["position"]
                return
            except Refused as refused:
                # Empty pages may have led into an epoch that the program has never seen.
                if not _is_restore(refused) or fields["position"] == delivered:
                    raise

    def _records(self, pages: Iterable[_Json], stream: str | None = None) -> Iterator[Record]:
        """The inner loop is most of a reader's CPU time, so it calls no Python function."""
        epochs, new = self._epochs, tuple.__new__
        for page in pages:
            attachment = page.get("attachment", bytes(2))
            (count,) = struct.unpack_from("<H", attachment)
            source = io.BytesIO(attachment)
            source.seek(2 + 2 * count)
            payloads = map(source.read, struct.unpack_from(f"<{count}H", attachment, 2))
            times = iter(struct.unpack_from(f"<{count}Q", attachment, len(attachment) - 8 * count))
            runs = [dict(seq=page["next"] - count, count=count)] if "next" in page else page.get("runs", ())
            partial = None if stream else page["partial"]
            for run in runs:
                record, attributes = None, dict(stream=stream or run["stream"], epoch=page["epoch"], _partial=partial)
                for row in zip(range(run["seq"], run["seq"] + run["count"]), times, payloads):
                    if self._closed:
                        self._check_open()
                    if epochs.latest is not record:  # It is from another run or reader.
                        epochs.note_latest()
                    record = new(Record, row)
                    _set_attributes(record, attributes)
                    epochs.latest = record
                    yield record

    def _until_closed(self, pages: Iterable[_Json], stream: str | None = None) -> Iterator[Record]:
        with suppress(Closed):
            yield from self._records(pages, stream)

    def _prepare_append(self, stream: str, values: Iterable[object], key: str | None,
                        expect: int | str | None) -> _Write:
        """Validate an append here, so that it cannot make a shared request fail."""
        self._check_open()
        if isinstance(values, (str, bytes, bytearray, memoryview, dict)):
            raise TypeError("records must be a list")
        records = [one if type(one) is bytes else _encode_record(one) for one in values]
        sizes = [*map(len, records)]
        size = sum(sizes) + 2 * len(sizes)
        if not 1 <= len(sizes) <= RECORDS_MAX:
            raise _refused(422, "FIELD", f"an append must have 1 to {RECORDS_MAX} records, but has {len(sizes)}")
        if size > RECORDS_BYTES_MAX or max(sizes) > RECORD_BYTES_MAX:
            raise _refused(413, "BIG", "an append must not exceed 192 KiB, nor a record 32 KiB, but this append has "
                                       f"{size + 2} bytes with the records' sizes, and its largest record {max(sizes)}")
        fields, kind = {"stream": stream}, "numbered"
        if key is not None:
            fields["key"], kind, size = key, "keyed", size + _key_size(key)
        if expect is not None:
            fields, kind = {**fields, **self._epochs.fields(stream, "expect", expect)}, ""
        return _Write(stream, self._append_batch, fields, size, records, kind)

    def _new_append(self, writes: Sequence[_Write]) -> _Append:
        """The server recognizes a retry by its keys, or by its producer and number. After a failure it may be unknown
        whether the number was used, so the producer is removed here, and put back only once that is known."""
        stream, fields = writes[0].target, writes[0].fields
        if "key" not in fields:
            if len(self._producers) >= REMEMBERED_MAX:
                self._producers.clear()
            producer, n = self._producers.pop((self._pid, stream), ("", 1))
            fields = {**fields, "producer": producer or os.urandom(16).hex(), "n": n}
        elif len(writes) > 1:
            fields = dict(stream=stream, keys=[one.fields["key"] for one in writes],
                          counts=[len(one.records) for one in writes])
        return _Append(fields, [record for one in writes for record in one.records])

    def _attempt_all(self, jobs: Sequence[_Job]) -> None:
        """Make the first attempt of each job. Errors are left to the job's own request, which repeats the append."""
        if not jobs:
            return
        appends = [self._new_append(job.writes) for job in jobs]
        url, began, open_until = self._urls[0], time.monotonic(), 0.0
        if self._patience is not None:
            self._running.deadline = began + self._patience
        results: Sequence[_Json] = ()
        try:
            self._check_open()
            body = b"".join([_encode_request({"stream.append": one.fields, "id": one.id}, one.records)
                             for one in appends])
            connection, sent = self._borrow(), time.monotonic()
            open_until = sent + ATTEMPT_S + CLOCK_SLACK_S
            results = self._post(connection, "appends", body, 0, self._deadline(sent))["results"]
            self._reached = True
        except Exception as error:
            if isinstance(error, (OSError, http.client.HTTPException)):
                self._turn(url)
        spent_s = time.monotonic() - began
        for job, append, result in zip(jobs, appends, chain(results, repeat({"err": {"t": "UNKNOWN"}}))):
            job.append, append.reply, append.spent_s = append, (reply := result.get("ok")), spent_s
            job.needs_request = not reply or reply["last"] - reply["first"] + 1 < len(append.records)
            if not reply and result["err"]["t"] == "UNKNOWN":
                append.open_until = open_until

    def _append_batch(self, job: _Job) -> Iterator[Appended | Refused]:
        """The server may handle only the leading keys of a request, so the others are sent again."""
        batch, append = job.writes, job.append
        keyed, most = "key" in batch[0].fields, len(batch)
        while batch:
            part = batch[:most]
            try:
                reply = self._complete_append(append or self._new_append(part), part)
            except Refused as refused:
                if not keyed or refused.code == 401:
                    raise
                if len(part) == 1:
                    yield refused
                    batch = batch[1:]
                most = 1  # Find out which append has failed. Repeating a key is safe.
                continue
            finally:
                append = None
            last, epoch, done = reply["first"] - 1, reply["epoch"], 0
            self._epochs.note(job.target, reply["last"], epoch)
            while last < reply["last"]:
                last = reply["last"] if done == len(part) - 1 else last + len(part[done].records)
                has_own_key = keyed and not part[done].is_key_lent
                done += 1
                yield Appended(last, f"{last}@{epoch}", has_own_key and reply.get("duplicate", False))
            batch, most = batch[done:], 2 * done

    def _complete_append(self, append: _Append, writes: Sequence[_Write]) -> _Json:
        fields = append.fields
        slot, n = (self._pid, fields["stream"]), fields.get("n", 0)
        try:
            reply = append.reply or self._request("stream.append", fields, append=append)
        except Refused as refused:
            if refused.t == "GAP" and n > 1:  # The producer has expired, or a restore has lost its numbers.
                return self._complete_append(self._new_append(writes), writes)
            if refused.t == "HEAD" and n:
                self._producers[slot] = fields["producer"], n + 1
            raise
        if n:
            self._producers[slot] = fields["producer"], n + 1
        return reply
