"""One seed of the disaster test: everyday work on a cluster, interrupted by faults. See disaster_test.py."""
import contextlib
import random
import shutil
import sys
import time
from pathlib import Path

from administrator import GUIDE, Administrator, TotalLoss
from kit import Cluster, overwrite, until
from kit.sandbox import print_logs
from ledger import Ledger, revocations
from machine import BACKUPS, DAY, TAKEOVER, Machines, Refused, data_dir

FAULTS_PER_SEED = 3
HOT_DAYS = 10
# The seconds between the service's backups, revocations and verifications. With the first set, these jobs often
# overlap with the administrator's. With the second, no scheduled backup can hide that the segments have stopped.
INTERVALS = [(8, 2, 12), (240, 3, DAY)]
# The events that show in the services' logs.
DAILY_JOBS = {"service_backup": "contains every write", "service_verification": "is intact", "service_forget": "kept"}
LOGGED = {**DAILY_JOBS, "service_extra_backup": "need a new backup", "service_finds_damage": "cannot be restored"}


class Story:
    def __init__(self, seed, cluster, later, nodes, continuous):
        # Choices that depend on the server's timing have their own generator, so they do not change the plan.
        self.plan, self.detail = random.Random(seed), random.Random(f"{seed} detail")
        self.reached, self.names = set(), 0
        self.machines = Machines(cluster, later, nodes, encrypted=self.chance(0.3), continuous=continuous)
        self.ledger = Ledger(self.machines)
        self.admin = Administrator(self.machines, self.ledger, self.reached, quick=self.chance(0.6))
        self.ask, self.parley = self.machines.ask, self.machines.parley
        self.members = [f"user{i}" for i in range(8)]

    def chance(self, probability):
        return self.plan.random() < probability

    def one_or_all(self):
        """Choose the machines that a fault affects."""
        numbers = self.machines.numbers
        return [self.plan.choice(numbers)] if len(numbers) > 1 and self.chance(0.5) else numbers

    def do(self, *steps):
        for step in steps:
            print(time.strftime("%T"), step.__name__)
            step()
            self.reached.add(step.__name__)

    def run(self):
        BACKUPS.mkdir()
        self.machines.start_nodes()
        self.parley("cluster", "init", "--nodes", self.machines.addresses,
                    "--partitions", self.plan.choice([1, 2, 3])).ok()
        self.machines.start_front()
        if self.machines.continuous:
            self.admin.set_intervals(*self.plan.choice(INTERVALS))
        for user in self.members:
            self.ask(user, "me.set", name=user)
        self.group = self.ask("alice", "chat.new", key="g", title="G", users=self.members,
                              settings={"join": "open"})["c"]
        self.ledger.chats = [self.group, "d/alice/alice"]
        self.do(self.admin.start_backups)
        self.do(self.write, *(step for step in (self.set_retention, self.admin.back_up) if self.chance(0.7)))
        faults = [self.damage_backup, self.roll_back, self.fill_disk, self.wrong_clock, self.lose_object,
                  self.lose_disk, self.switch_off]
        if len(self.machines.numbers) == 1:
            faults = 2 * [self.damage_data] + faults
        else:
            faults += [self.damage_replica, *2 * [self.lose_machine, self.lose_majority]]
        for _ in range(FAULTS_PER_SEED):
            self.work()
            self.do(self.plan.choice(faults))
            self.ledger.check()
        self.do(self.lose_disk)
        until(lambda: self.parley("status").code == 0, "the server is healthy in the end", longest_pause=2)
        self.parley("check").ok()

    # Everyday work.

    def work(self):
        steps = {self.write: 5, self.delete: 3, self.ban: 1, self.deactivate: 1, self.set_retention: 1,
                 self.admin.back_up: 3, self.admin.save_revocations: 3, self.admin.verify: 1}
        if self.machines.continuous:
            steps[self.admin.await_segment] = 3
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
        self.machines.set_retention(days)
        self.ledger.add("policy", days)
        self.ledger.apply_policy()

    def switch_off(self, days=None):
        """Time really passes. The administrator lets retention catch up, as the troubleshooting guide describes."""
        self.machines.stop(crash=self.chance(0.5))
        saved = {path: path.read_bytes() for path in (data_dir(number) / "peers" for number in self.machines.numbers)}
        self.machines.offset += (days or self.plan.choice([2, 25, 40])) * DAY
        self.ledger.apply_policy()
        self.machines.start("--trust-clock", "on")
        until(lambda: all(path.read_bytes() != old for path, old in saved.items()), "the nodes save the time")
        if self.machines.continuous and self.chance(0.5) and not self.admin.backup_damaged:
            self.machines.await_jobs(*DAILY_JOBS.values())

    def move_to_bucket(self):
        chat, before = self.plan.choice(self.ledger.chats), len(self.machines.bucket.objects)
        for _ in range(85):
            self.send(chat)
        self.work()
        self.switch_off(HOT_DAYS + 2)
        until(lambda: self.parley("org", "retention", "--hot-days", HOT_DAYS).code == 0, "the node uses the bucket")
        if not self.admin.clock_was_ahead:  # Otherwise the messages are dated in the future.
            until(lambda: len(self.machines.bucket.objects) > before, "history is uploaded")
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

    def damage_node(self, number):
        self.flip_bit(data_dir(number), self.plan.choice(3 * ["*.wal", "*.run"] + ["manifest", "identity", "peers"]))

    def is_intact(self, number):
        return self.parley("log", "verify", data_dir(number), *self.machines.data_key).code == 0

    def damage_data(self):
        # For 20 ms, damage in the last write looks like a torn write (log/FORMAT.md). So this one is not checked.
        self.ask("alice", "me.set", name=self.name())
        self.machines.stop(crash=self.chance(0.5))
        self.damage_node(1)
        try:
            self.machines.start_nodes()
            self.machines.start_front(give_up=lambda: not self.machines.cluster.nodes[1].running or
                                      "damaged file" in self.parley("status").out,
                                      what="chatd is not ready, and status does not report the damage")
            self.ledger.check()
            self.do(self.write, self.admin.back_up)
        except Refused as refusal:
            print("  refused:", refusal)
            node = self.machines.cluster.nodes[1]
            self.reached.add("damage_in_status" if node.running else "damage_at_start")
            self.admin.salvage(self.admin.await_report("the damage", "damaged file") if node.running else node.out)
            return
        self.machines.stop()  # The scrub would take a week to find what no request has read.
        if self.is_intact(1):
            self.machines.start()
        else:
            self.admin.salvage(GUIDE)

    def damage_replica(self):
        """The other nodes must hide the damage from users and from the backups."""
        number = self.plan.choice(self.machines.numbers)
        self.machines.stop(crash=self.chance(0.5), only=[number])
        self.damage_node(number)
        try:
            self.machines.start(only=[number])
        except Refused as refusal:
            print("  refused:", refusal)
            self.reached.add("damage_at_start")
        self.ledger.check()
        self.do(self.write, self.admin.back_up)
        self.machines.stop(only=[number])
        if self.is_intact(number):
            self.machines.start(only=[number])
        else:
            self.admin.replace(number)

    def damage_backup(self):
        self.machines.stop_services()
        self.flip_bit(max(BACKUPS.glob("[0-9]*"), default=BACKUPS / "none"),
                      self.plan.choice(["*.rows", "*.segment" if self.machines.continuous else "*.rows", "*.backup",
                                        "latest"]))
        self.machines.start_services()
        self.admin.backup_damaged = True
        if self.machines.continuous:
            self.do(self.write, self.admin.await_segment)
        self.work()
        if self.chance(0.7):
            self.do(self.admin.verify, self.admin.back_up)

    def roll_back(self):
        self.machines.stop(crash=self.chance(0.5))
        folders, facts = list(map(data_dir, self.machines.numbers)), set(self.ledger.facts)
        snapshots = [Path(shutil.copytree(folder, f"{folder}.snapshot")) for folder in folders]
        self.machines.start()
        if self.chance(0.3):
            self.do(self.switch_off)
        self.work()
        self.do(self.plan.choice([self.admin.back_up, self.admin.save_revocations]))
        for _ in range(2 if self.machines.continuous else 0):  # The loss of one segment can go unnoticed.
            self.do(self.write, self.admin.await_segment)
        self.machines.destroy()
        for snapshot, folder in zip(snapshots, folders):
            snapshot.rename(folder)
        print("  the snapshot boots")
        self.ledger.facts, self.admin.rolled_back = facts, True
        self.machines.start()
        if self.machines.continuous and self.chance(0.6):
            self.admin.await_report("the rollback", "rolled back")
            self.reached.add("service_finds_rollback")
        elif self.machines.continuous:
            assert not self.admin.back_up(), "the rollback went unnoticed"
        self.work()
        self.ledger.check()
        self.admin.choose_history(restore=self.chance(0.5))

    def fill_disk(self):
        free_bytes, crash = self.plan.choice([0, 20_000, 5_000_000]), self.chance(0.5)
        full = self.one_or_all()
        for number in full:
            until(lambda: self.machines.set_free_space(number, free_bytes), "the disk shrinks")
        has_majority = len(full) < len(self.machines.numbers)  # Then everything must keep working.
        excuses = [] if has_majority else [Refused]
        with contextlib.suppress(*excuses):
            self.write()
        self.admin.await_report("the full disk", "full")
        for step in self.write, self.admin.save_revocations, self.admin.back_up:
            with contextlib.suppress(*excuses):
                self.do(step)
        if has_majority:
            self.reached.add("one_disk_full")
            self.do(self.write, self.admin.await_segment)
        self.ledger.check()
        if crash:
            self.machines.stop()
            with contextlib.suppress(Refused):
                self.machines.start_nodes()
            self.machines.stop()
        assert all(self.machines.set_free_space(number, 8 << 30) for number in full)
        if crash:
            self.machines.start()
        until(lambda: "disk full" not in self.parley("status").out, "the node notices the space", longest_pause=1)

    def wrong_clock(self):
        days = self.plan.choice([400, 400, 45, -45, -400])
        wrong = self.one_or_all()
        print(f"  the clock is off by {days} days on machines {list(wrong)}")
        self.admin.clock_was_ahead |= days > 0
        self.reached.add("clock_ahead" if days > 0 else "clock_behind")
        for error in days * DAY, 0:
            self.machines.stop(crash=self.chance(0.5))
            self.machines.clock_errors.update(dict.fromkeys(wrong, error))
            self.machines.start()
            if error:
                self.do(self.write)
                self.work()
            time.sleep(1)  # Retention must do nothing here, so there is no condition to wait for.

    def lose_object(self):
        self.do(self.move_to_bucket)
        objects, damage, restore = self.machines.bucket.objects, self.chance(0.3), self.chance(0.4)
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

    def lose_machine(self):
        """Chat and the continuous backup must go on with two machines."""
        self.admin.await_segment()
        lost = self.plan.choice(self.machines.numbers)
        if self.chance(0.6):
            lost = self.machines.writer()
        others = {service: service.out.count(TAKEOVER) for service in self.machines.services.values()}
        was_writer = lost == self.machines.writer()
        print(f"  machine {lost} is lost")
        self.machines.destroy([lost])
        self.do(self.write, self.admin.await_segment)
        if was_writer and any(service.out.count(TAKEOVER) > count for service, count in others.items()):
            self.reached.add("writer_lost")
        self.work()
        self.ledger.check()
        if self.chance(0.3):
            self.do(self.lose_disk)
        else:
            self.reached.add("machine_replaced")
            self.admin.replace(lost)

    def lose_majority(self):
        survivor, option = self.plan.choice(self.machines.numbers), self.plan.choice(["--backup", "--revocations"])
        self.admin.await_replication()
        promised = set(self.ledger.facts)
        if self.chance(0.5):
            print(f"  machine {survivor} is down, so its data becomes outdated")
            self.machines.stop(crash=self.chance(0.5), only=[survivor])
        self.work()
        since = self.machines.now()
        self.do(self.write)
        if option == "--backup":
            self.do(self.admin.await_segment)
        elif self.admin.backup_damaged or self.admin.clock_was_ahead:
            self.do(self.admin.save_revocations)
        else:
            self.admin.await_revocations(since)
        if not self.admin.backup_damaged:
            promised |= revocations(self.ledger.facts)
        self.do(self.write)
        self.admin.recover(survivor, promised, option)

    def lose_disk(self):
        """All machines lose their disks."""
        if self.admin.saved is None:
            self.do(self.admin.back_up)
        if self.machines.continuous:
            self.do(self.write, self.admin.await_segment, self.write)  # Only the last messages may be lost.
        self.admin.restore()


def main(seed, nodes, continuous):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Cluster())
        stack.enter_context(contextlib.chdir(cluster.dir))
        story = Story(seed, cluster, stack.callback, nodes, continuous)
        try:
            story.run()
        except TotalLoss:
            story.reached.add("total_loss")
        except Exception:
            print_logs()
            raise
        finally:
            print(logs := story.machines.service_logs())
    story.reached.update(event for event, text in LOGGED.items() if text in logs)
    assert "service_finds_damage" not in story.reached or "damage_backup" in story.reached, "a false report of damage"
    print("reached:", *sorted(story.reached | ({"expiry"} if story.ledger.subjects("expired") else set())))


main(int(sys.argv[1]), int(sys.argv[2]), "--continuous" in sys.argv)
