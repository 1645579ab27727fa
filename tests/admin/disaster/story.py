"""One seed of the disaster test: everyday work on a server, interrupted by faults. See disaster_test.py."""
import contextlib
import random
import shutil
import sys
import time
from pathlib import Path

from administrator import GUIDE, Administrator, TotalLoss
from kit import Cluster, at, overwrite, until
from kit.sandbox import print_logs
from ledger import Ledger
from machine import BACKUPS, DATA, DAY, Machine, Refused

FAULTS_PER_SEED = 3
HOT_DAYS = 10


class Story:
    def __init__(self, seed, cluster, later, continuous):
        # Choices that depend on the server's timing have their own generator, so they do not change the plan.
        self.plan, self.detail = random.Random(seed), random.Random(f"{seed} detail")
        self.reached, self.names = set(), 0
        self.machine = Machine(cluster, later, encrypted=self.chance(0.3), continuous=continuous)
        self.ledger = Ledger(self.machine)
        self.admin = Administrator(self.machine, self.ledger, self.reached, quick=self.chance(0.6))
        self.ask, self.parley = self.machine.ask, self.machine.parley
        self.members = [f"user{i}" for i in range(8)]

    def chance(self, probability):
        return self.plan.random() < probability

    def do(self, *steps):
        for step in steps:
            print(time.strftime("%T"), step.__name__)
            step()
            self.reached.add(step.__name__)

    def run(self):
        BACKUPS.mkdir()
        self.machine.start_node()
        self.parley("cluster", "init", "--nodes", at(1), "--partitions", self.plan.choice([1, 2, 3])).ok()
        self.machine.start_front()
        self.admin.claim_repository()
        for user in self.members:
            self.ask(user, "me.set", name=user)
        self.group = self.ask("alice", "chat.new", key="g", title="G", users=self.members,
                              settings={"join": "open"})["c"]
        self.ledger.chats = [self.group, "d/alice/alice"]
        self.do(self.write, *(step for step in (self.set_retention, self.admin.back_up) if self.chance(0.7)))
        for _ in range(FAULTS_PER_SEED):
            self.work()
            self.do(self.plan.choice([self.damage_data, self.damage_data, self.damage_backup, self.roll_back,
                                      self.fill_disk, self.wrong_clock, self.lose_object, self.lose_disk,
                                      self.switch_off]))
            self.ledger.check()
        self.do(self.lose_disk)
        until(lambda: self.parley("status").code == 0, "the server is healthy in the end", longest_pause=2)

    # Everyday work.

    def work(self):
        steps = {self.write: 5, self.delete: 3, self.ban: 1, self.deactivate: 1, self.set_retention: 1,
                 self.admin.back_up: 3, self.admin.save_revocations: 3, self.admin.verify: 1}
        self.do(*self.plan.choices(list(steps), list(steps.values()), k=self.plan.randint(2, 6)))

    def name(self):
        self.names += 1
        return f"m{self.names}"

    def send(self, chat):
        name = self.name()
        text = f"{name} {self.detail.randbytes(self.detail.choice([10, 100, 1500])).hex()}"
        self.ledger.add("sent", text, chat, self.ask("alice", "send", c=chat, key=name, k="msg", b={"text": text})["s"])

    def write(self):
        for _ in range(self.detail.randint(1, 10)):
            self.send(self.detail.choice(self.ledger.chats))

    def delete(self):
        self.ledger.apply_policy()
        if messages := [fact for fact in self.ledger.messages() if fact.subject not in self.ledger.may_expire]:
            message = self.detail.choice(self.detail.choice([messages, messages[-3:]]))
            self.ask("alice", "send", c=message.chat, key=self.name(), k="del", re=message.seq)
            self.ledger.add("deleted", message.subject, message.chat, message.seq)

    def ban(self):
        if self.members:
            user = self.members.pop()
            self.ask(user, "chat.join", c=self.group)
            self.ask("alice", "chat.ban", c=self.group, users=[user])
            self.ledger.add("banned", user, self.group)

    def deactivate(self):
        if self.members:
            user = self.members.pop()
            self.ask(user, "me.get")
            self.parley("user", "deactivate", f"u/{user}").ok()
            self.ledger.add("deactivated", user)
            until(lambda: self.ask(user, "me.get", (401, 403)) is None, f"{user} is locked out")

    def set_retention(self):
        days = self.plan.choice([0, 30, 30, 60])
        self.ledger.apply_policy()
        self.machine.set_retention(days)
        self.ledger.add("policy", days)
        self.ledger.apply_policy()

    def switch_off(self, days=None):
        """Time really passes. The administrator lets retention catch up, as the troubleshooting guide describes."""
        self.machine.stop(crash=self.chance(0.5))
        saved = (DATA / "peers").read_bytes()
        self.machine.offset += (days or self.plan.choice([2, 25, 40])) * DAY
        self.ledger.apply_policy()
        self.machine.start(*([] if self.machine.is_0_3 else ["--trust-clock", "on"]))
        until(lambda: self.machine.is_0_3 or (DATA / "peers").read_bytes() != saved, "the node saves the time")

    def move_to_bucket(self):
        chat, before = self.plan.choice(self.ledger.chats), len(self.machine.bucket.objects)
        for _ in range(85):
            self.send(chat)
        self.work()
        self.switch_off(HOT_DAYS + 2)
        until(lambda: self.parley("org", "retention", "--hot-days", HOT_DAYS).code == 0, "the node uses the bucket")
        if not self.admin.clock_was_ahead:  # Otherwise the messages are dated in the future.
            until(lambda: len(self.machine.bucket.objects) > before, "history is uploaded")
            until(lambda: self.parley("cold", "status", "--json").json["records"], "history is cold")

    # Faults.

    def flip_bit(self, folder, pattern):
        """Damage one of the matching files, if there is one. Preallocated space does not count."""
        files = {path: data for path in sorted(folder.rglob(pattern)) if (data := path.read_bytes().rstrip(b"\0"))}
        if files:
            (path,) = self.detail.choices(list(files), list(map(len, files.values())))
            offset = int(self.detail.random() * len(files[path]))
            print(f"  flipping a bit in {path}, at {offset} of {len(files[path])}")
            overwrite(path, offset, bytes([files[path][offset] ^ 1 << self.detail.randrange(8)]))

    def damage_data(self):
        # For 20 ms, damage in the last write looks like a torn write (log/FORMAT.md). So this one is not checked.
        self.ask("alice", "me.set", name=self.name())
        self.machine.stop(crash=self.chance(0.5))
        self.flip_bit(DATA, self.plan.choice(3 * ["*.wal", "*.run"] + ["manifest", "identity", "peers"]))
        try:
            self.machine.start_node()
            self.machine.start_front(give_up=lambda: not self.machine.cluster.nodes[1].running or
                                     "damaged file" in self.parley("status").out)
            self.ledger.check()
            self.do(self.write, self.admin.back_up)
        except Refused as refusal:
            print("  refused:", refusal)
            node = self.machine.cluster.nodes[1]
            self.reached.add("damage_in_status" if node.running else "damage_at_start")
            self.admin.salvage(self.admin.await_report("the damage", "damaged file") if node.running else node.out)
            return
        self.machine.stop()  # The scrub would take a week to find what no request has read.
        if self.parley("log", "verify", DATA, *self.machine.data_key).code == 0:
            self.machine.start()
        else:
            self.admin.salvage(GUIDE)

    def damage_backup(self):
        self.machine.stop_writer()
        self.flip_bit(max(BACKUPS.glob("[0-9]*"), default=BACKUPS / "none"),
                      self.plan.choice(["*.rows", "*.segment" if self.machine.continuous else "*.rows", "*.backup",
                                        "latest"]))
        self.machine.start_writer()
        self.admin.backup_damaged = True
        self.work()
        if self.chance(0.7):
            self.do(self.admin.verify, self.admin.back_up)

    def roll_back(self):
        self.machine.stop(crash=self.chance(0.5))
        snapshot, facts = Path(shutil.copytree(DATA, f"{DATA}.snapshot")), set(self.ledger.facts)
        self.machine.start()
        if self.chance(0.3):
            self.do(self.switch_off)
        self.work()
        self.do(self.plan.choice([self.admin.back_up, self.admin.save_revocations]))
        for _ in range(2 if self.machine.continuous else 0):  # The loss of one segment can go unnoticed.
            self.do(self.write, self.admin.await_segment)
        self.machine.stop()
        shutil.rmtree(DATA)
        snapshot.rename(DATA)
        print("  the snapshot boots")
        self.ledger.facts, self.admin.rolled_back = facts, True
        self.machine.start()
        if self.machine.continuous and self.admin.saved is not None:
            assert not self.admin.back_up(), "the rollback went unnoticed"
        self.work()
        self.ledger.check()
        self.admin.choose_history(restore=self.chance(0.5))

    def fill_disk(self):
        free_bytes, crash = self.plan.choice([0, 20_000, 5_000_000]), self.chance(0.5)
        until(lambda: self.machine.set_free_space(free_bytes), "the disk shrinks")
        with contextlib.suppress(Refused):
            self.write()
        self.admin.await_report("the full disk", "full")
        for step in self.write, self.admin.save_revocations, self.admin.back_up:
            with contextlib.suppress(Refused):
                self.do(step)
        self.ledger.check()
        if crash:
            self.machine.stop()
            with contextlib.suppress(Refused):
                self.machine.start_node()
            self.machine.stop()
        assert self.machine.set_free_space(8 << 30)
        if crash:
            self.machine.start()
        until(lambda: "disk full" not in self.parley("status").out, "the node notices the space", longest_pause=1)

    def wrong_clock(self):
        days = self.plan.choice([400, 400, 45, -45, -400])
        print(f"  the clock is off by {days} days")
        self.admin.clock_was_ahead |= days > 0
        self.reached.add("clock_ahead" if days > 0 else "clock_behind")
        for error in days * DAY, 0:
            self.machine.stop(crash=self.chance(0.5))
            self.machine.clock_error = error
            self.machine.start()
            if error:
                self.do(self.write)
                self.work()
            time.sleep(1)  # Retention must do nothing here, so there is no condition to wait for.

    def lose_object(self):
        self.do(self.move_to_bucket)
        objects, damage, restore = self.machine.bucket.objects, self.chance(0.3), self.chance(0.4)
        self.work()
        earlier_versions = {name: objects.pop(name) for name in list(objects)[-1:]}
        for name, data in earlier_versions.items() if damage else ():
            objects[name] = data[:len(data) // 2] + bytes([data[len(data) // 2] ^ 1]) + data[len(data) // 2 + 1:]
        self.admin.verify_bucket()
        if self.ledger.lost_ranges:
            status = self.parley("status")  # At once, before the node happens to read the object itself.
            assert status.has(10, "lost"), "status does not report the lost object"
            self.reached.add("loss_in_bucket")
        self.work()
        self.ledger.check()
        if restore:
            self.do(self.lose_disk)
        objects.update(earlier_versions)  # As `cold verify` advises.
        self.admin.verify_bucket()
        assert not self.ledger.lost_ranges, "records are lost although all objects are back"

    def lose_disk(self):
        if self.admin.saved is None:
            self.do(self.admin.back_up)
        self.admin.await_segment()
        self.admin.restore()


def main(seed, continuous):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Cluster())
        stack.enter_context(contextlib.chdir(cluster.dir))
        story = Story(seed, cluster, stack.callback, continuous)
        try:
            story.run()
        except TotalLoss:
            story.reached.add("total_loss")
        except Exception:
            print_logs()
            raise
    print("reached:", *sorted(story.reached | ({"expiry"} if story.ledger.subjects("expired") else set())))


main(int(sys.argv[1]), "--continuous" in sys.argv)
