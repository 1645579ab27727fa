"""The order service of admin/docs/streams.md survives everything that operators do.

Two instances and a customer run from release 0.5 on, and the seed orders the operator's actions. Instance 1 keeps the
program and the library of 0.5; the others get today's after the servers. A seed fails if an instance exits, the
customer gets an undocumented error, a read model differs from the log, or a paid order is not shipped exactly once.
"""
import contextlib
import itertools
import os
import random
import re
import runpy
import signal
import sqlite3
import sys
import threading
import unittest
from pathlib import Path

from kit import BUILD, SEED, SOAK, TOP, ClusterCase, Repeating, at, cli, main, until, watch

OLD = TOP / "build" / "b90fab4"
SOURCES = {OLD: OLD / "source", BUILD: TOP}
NODES = at(1, 2, 3)
URLS = [f"http://{at(1000 + number)}" for number in (1, 2)]
MEMBERS = {"node": (1, 2, 3), "front": (1, 2), "instance": (1, 2)}


def connect(build):
    library = runpy.run_path(str(SOURCES[build] / "chatd/python/parley_client.py"))
    return library["Streams"](URLS, Path("token").read_text, patience=300)


class Customer:
    """Changes orders and pays for them. Each change names the record that it was based on."""

    def __init__(self, seed):
        self.random, self.streams, self.lock = random.Random(seed), connect(OLD), threading.Lock()
        self.open, self.orders = [], []
        self.written = []  # The acknowledged records: the epoch of the preceding read, key and text.
        self.error = None

    def step(self, number):
        with self.lock:
            try:
                self.change(number)
            except Exception as error:
                if getattr(error, "t", None) not in ("HEAD", "GONE"):
                    self.error = error

    def change(self, number):
        if len(self.open) < 5:
            self.orders.append(f"order/{number}")
            self.open.append(self.orders[-1])
        order = self.random.choice(self.open)
        last, text, epoch = 0, f"{number} placed", None
        for record in self.streams.read(order):
            last, text, epoch = record.position, f"{number} after {record.text.split()[0]}", record.epoch
        if last and self.random.random() < 0.3:
            text = "paid"
            self.open.remove(order)
        self.written.append((epoch, (order, self.streams.append(order, [text], expect=last)), text))


@unittest.skipUnless((OLD / "complete").exists(), "release 0.5 is not built; it needs the git history")
class Orders(ClusterCase):
    def story(self, seed):
        self.random, self.instances, self.log, self.backups = random.Random(seed), {}, {}, 0
        self.builds = {(kind, number): OLD for kind, numbers in MEMBERS.items() for number in numbers}
        os.environ.update(PARLEY_NODES=NODES, PARLEY_URL=",".join(URLS))
        self.cluster.build = OLD
        self.start("node")
        self.cluster.init(NODES, "--partitions", 4)
        self.new_token("create", "--throttle", "off")
        self.start("front")
        self.start("instance")
        self.customer, self.streams = Customer(seed), connect(OLD)
        actions = [(self.restart, *order) for order in itertools.permutations(MEMBERS)]
        actions += [(self.retention,), (self.rotate,), (self.overlap_tokens,), (self.restore,)]
        self.random.shuffle(actions)
        # A second restore of one backup rebuilds the read models, which needs all records.
        actions.insert(self.random.randint(0, actions.index((self.retention,))), (self.restore, 2))
        with Repeating(self.customer.step, pause=0.05), contextlib.ExitStack() as ending:
            ending.callback(lambda: self.customer.streams.close())
            for action, *arguments in [(self.restart, "front", "node"), (self.upgrade,), *actions]:
                self.work()
                print(f"seed {seed}:", action.__name__, *arguments, flush=True)
                action(*arguments)
            self.work()
            with self.customer.lock:
                self.verify()
                self.assertIn("shipped", self.log.values())

    # ---- Processes ----

    def start(self, kind, *numbers):
        for number in numbers or MEMBERS[kind]:
            if kind == "node":
                self.cluster.node(number, build=self.builds[kind, number])
            elif kind == "front":
                front = self.cluster.front(number, build=self.builds[kind, number], nodes=NODES, workers=1, wait=False)
                front.listens(at(1000 + number))
            else:
                source, program = SOURCES[self.builds[kind, number]], Path(f"orders_{number}.py")
                page = (source / "admin/docs/streams.md").read_text()
                program.write_text(re.search(r"`orders.py`:\n\n```python\n(.*?)```", page, re.S)[1])
                self.instances[number] = self.cluster.spawn(
                    f"orders-{number}", "env", f"PYTHONPATH={source}/chatd/python", sys.executable, "-B", program,
                    "serve", f"{number}.db")

    def stop(self, kind, *numbers, gently=False):
        self.check_alive()
        processes = {"node": self.cluster.nodes, "front": self.cluster.fronts, "instance": self.instances}[kind]
        for number in numbers or MEMBERS[kind]:
            process = processes.pop(number)
            if gently:
                result = process.stop()
                self.assertIn(result.code, (0, -signal.SIGTERM), result)  # It may not have its handler yet.
            else:
                process.kill()

    def some(self, kind):
        return self.random.sample(MEMBERS[kind], self.random.randint(1, len(MEMBERS[kind])))

    def parley(self, *words):
        watch("status", build=self.cluster.build).ok()
        return cli(*words, build=self.cluster.build).ok().stdout.strip()

    def new_token(self, command, *options):
        Path("token.new").write_text(self.parley("namespace", command, "shop", *options))
        Path("token.new").replace("token")

    # ---- What the operator does ----

    def restart(self, *kinds):
        chosen = {kind: self.some(kind) for kind in kinds}
        for index, kind in enumerate(self.random.sample(kinds, len(kinds))):
            # Once others are down, a graceful stop mostly waits for its timeout.
            self.stop(kind, *chosen[kind], gently=self.random.random() < 0.6 and (SOAK or index == 0))
        for kind in kinds:
            self.start(kind, *chosen[kind])

    def upgrade(self):
        for member in [member for member in self.builds if member != ("instance", 1)]:
            self.stop(*member)
            self.builds[member] = BUILD
            self.start(*member)
            self.work(2)
        self.cluster.build = BUILD
        watch("cluster", "upgrade", build=BUILD).ok()  # A killed front-end counts until its session expires.
        with self.customer.lock:
            self.customer.streams.close()
            self.customer.streams, self.streams = connect(BUILD), connect(BUILD)
            self.verify()

    def rotate(self):
        self.new_token("rotate")

    def overlap_tokens(self):
        old = Path("token").read_text()
        self.new_token("add-token")
        self.work()
        self.parley("namespace", "revoke", "shop", old)

    def retention(self):
        """Only handled records are deleted, so no instance may get TRIM."""
        def shipped():
            self.work()
            with self.customer.lock:
                self.verify()
            orders = [order for (order, _), text in self.log.items() if text == "shipped"]
            return len(orders) >= 2 and orders

        deleted, limited = self.random.sample(until(shipped, "two orders are shipped"), 2)
        with self.customer.lock:
            self.verify()
            self.wait(lambda: [one["lag"] for one in self.streams.consumers()] == [0], "shipping has committed")
            self.streams.delete(deleted)
            self.streams.retention(limited, max_bytes=1)
            for order in self.customer.open:
                info = self.streams.info(order)  # Nobody confirms the restores, so the position needs its epoch.
                if info["last"] > 0:  # A restore may have lost the whole order.
                    self.streams.retention(order, trim=f"{info['last'] - 1}@{info['epoch']}")
        self.wait(lambda: self.streams.info(limited)["first"] > 1, "the retention policy is applied")

    def restore(self, times=1):
        self.backups += 1
        self.parley("backup", f"backup-{self.backups}")
        for _ in range(times):
            self.lose_records()

    def lose_records(self):
        self.work()
        with self.customer.lock:
            self.verify()  # So both read models have records that will be lost.
        self.work()
        absent = self.random.choice(MEMBERS["instance"])
        self.stop("instance", absent)
        self.stop("front")
        self.cluster.wipe(*MEMBERS["node"])
        self.start("node")
        cli("restore", f"backup-{self.backups}", "--nodes", NODES).ok()
        self.start("front")
        self.work(20)  # New records take the lost positions before that instance returns.
        self.start("instance", absent)

    # ---- Checks ----

    def check_alive(self):
        if self.customer.error:
            raise self.customer.error
        for instance in self.instances.values():
            assert instance.running, instance.wait()

    def wait(self, condition, what):
        until(lambda: self.check_alive() or condition(), what, longest_pause=0.5)

    def work(self, count=6):
        goal = len(self.customer.written) + count
        self.wait(lambda: len(self.customer.written) >= goal, "the customer makes progress")

    def read_log(self):
        """Read each stream by itself. Records that retention has deleted come from the previous reading."""
        log = {}
        for order in self.customer.orders:
            page = self.streams.request("stream.read", stream=order, limit=1000)
            log.update({(order, seq): self.log[order, seq] for seq in range(1, page["first"])})
            log.update({(order, one["seq"]): one["data"] for one in page["records"]})
        self.log, self.epoch = log, page["epoch"]

    def unshipped(self):
        self.read_log()
        return [order for (order, seq), text in self.log.items()
                if text == "paid" and self.log.get((order, seq + 1)) != "shipped"]

    def differences(self, number):
        with contextlib.closing(sqlite3.connect(f"{number}.db")) as db:
            try:
                rows = db.execute("SELECT stream, position, status FROM events").fetchall()
            except sqlite3.OperationalError as error:  # The instance is starting.
                return [error]
        return sorted({((order, seq), text) for order, seq, text in rows} ^ self.log.items())

    def verify(self):
        """The caller pauses the customer."""
        self.wait(lambda: not self.unshipped(), lambda: f"{self.unshipped()} are shipped")
        for number in self.instances:
            self.wait(lambda: not self.differences(number), lambda: f"model {number}: {self.differences(number)}")
        for (order, seq), text in self.log.items():
            before = self.log.get((order, seq - 1), "nothing").split()[0]
            self.assertEqual(text == "shipped", before == "paid", (order, seq))
            self.assertEqual(text.endswith("placed"), seq == 1, (order, seq))
            if " after " in text:
                self.assertEqual(text.split()[-1], before, (order, seq))
        for epoch, key, text in self.customer.written:
            if epoch == self.epoch:
                self.assertEqual(self.log.get(key), text, key)


for one_seed in range(SEED, SEED + (20 if SOAK else 1)):
    setattr(Orders, f"test_seed_{one_seed}", lambda self, seed=one_seed: self.story(seed))

main()
