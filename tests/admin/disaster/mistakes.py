"""One seed of the test of operators' mistakes. See disaster_test.py, and promise.py for what must hold.

Each step is a documented command with up to two mistakes. The promise of `parley status` is tested while the mistakes
last. Then the operator does what the manual says, and the backup must catch up. Every seed ends with a fire."""
import contextlib
import itertools
import json
import random
import re
import shutil
import sys
import time
from pathlib import Path

from kit import Cluster, until
from kit.sandbox import print_logs
from ledger import Ledger
from machine import data_dir
from network import SHARE, SPARE, Network, address, cut_off, etc
from promise import Promise

STEPS_PER_SEED = 5
COMMANDS = ["init_again", "init_new_place", "init_old_place", "init_new_key", "delete_old_repository", "backup",
            "backup_full", "forget", "verify", "drill", "rehearse", "fire"]
MISTAKES = ["twice", "overlap", "wrong_machine", "interrupted", "partition", "emptied"]
# An interrupted command is killed just before one of these system calls.
KILL_POINTS = ["fsync,fdatasync", "/^(rename|link|unlink)", "write,writev,sendmsg"]
RECOVERY_FILE = Path("recovery.json")  # The operator's copy, from the last successful `backup init`.


def choose_steps(seed, nodes):
    choice = random.Random(f"{seed} steps")
    commands = COMMANDS + (2 * ["recover_cut_off"] if nodes > 1 else [])
    mistakes = MISTAKES + (["outdated_file"] if nodes > 1 else [])
    return [(command, choice.sample(mistakes, choice.choice([0, 1, 1, 2, 2, 2])))
            for command in (*choice.choices(commands, k=STEPS_PER_SEED), "fire")]


def folder_in(recovery_file):
    return json.loads(recovery_file.read_text())["folder"] if recovery_file.exists() else None


class Story:
    def __init__(self, seed, cluster, later, nodes):
        # Choices that depend on the server's timing have their own generator, so they do not change the plan.
        self.plan, self.detail = random.Random(seed), random.Random(f"{seed} detail")
        self.reached, self.names = set(), itertools.count(1)
        self.machines = Network(cluster, later, nodes, encrypted=self.chance(0.3))
        self.ledger = Ledger(self.machines)
        self.promise = Promise(self.machines, self.ledger, self.reached)
        self.parley = self.machines.parley
        self.folder = None  # The repository of the last successful `backup init`.
        self.mistakes = set()  # Those of the current step.
        self.machine = 1  # Where the operator is logged in.
        self.isolated = None  # The machine that is cut off.

    def chance(self, probability):
        return self.plan.random() < probability

    def new_folder(self):
        return str(SHARE.absolute() / f"backup-{next(self.names)}")

    def run(self, steps):
        self.machines.start_nodes()
        self.parley("cluster", "init", "--nodes", self.machines.addresses,
                    "--partitions", self.plan.choice([1, 2])).ok()
        self.machines.start_front()
        self.ledger.chats = [self.machines.ask("alice", "chat.new", key="g", title="G")["c"], "d/alice/alice"]
        self.write()
        self.init(self.new_folder(), *(["--keep", "last=1"] if self.chance(0.6) else []),
                  *(["--every", "backup=10,revocations=2"] if self.chance(0.3) else []))
        self.share_recovery_file()
        self.machines.start_services()
        self.catch_up()
        for command, mistakes in steps:
            self.step(getattr(self, command), mistakes)
        self.check()

    def step(self, command, mistakes):
        self.mistakes, self.machine = set(mistakes), self.plan.choice(self.machines.numbers)
        print(time.strftime("%T"), command.__name__, *sorted(self.mistakes))
        command()
        self.mistakes = set()
        self.machines.reinstall(SPARE)
        self.share_recovery_file()
        self.catch_up()
        self.ledger.check()
        self.reached.add(command.__name__)

    # The users and the operator's duties.

    def send(self, chat, **event):
        key = f"k{next(self.names)}"  # The key makes it safe to try again during an election.
        return until(lambda: self.machines.ask("alice", "send", (503, 504), c=chat, key=key, **event),
                     "production accepts a message")["s"]

    def write(self):
        for chat in self.ledger.chats:
            text = f"m{next(self.names)}"
            self.ledger.add("sent", text, chat, self.send(chat, k="msg", b={"text": text}))
        if self.detail.random() < 0.3:
            message = self.detail.choice(self.ledger.messages())
            self.send(message.chat, k="del", re=message.seq)
            self.ledger.add("deleted", message.subject, message.chat, message.seq)

    def connected(self):
        return [number for number in self.machines.numbers if number != self.isolated]

    def check(self):
        self.write()
        self.promise.check(self.detail.choice(self.connected()))

    def catch_up(self):
        self.write()
        self.promise.await_everything(self.folder)

    def note_init(self, number):
        shutil.copy(etc(number) / "recovery.json", RECOVERY_FILE)
        self.folder = folder_in(RECOVERY_FILE)
        self.promise.save_recovery_files()

    def init(self, *words, on=1):
        self.parley("backup", "init", *words, on=on).ok()
        self.note_init(on)

    def share_recovery_file(self):
        for number in self.machines.numbers:
            if folder_in(etc(number) / "recovery.json") != self.folder:
                self.parley("backup", "init", RECOVERY_FILE, on=number).ok()

    # Mistakes.

    def makes(self, mistake):
        if mistake in self.mistakes:
            self.reached.add(mistake)
        return mistake in self.mistakes

    def empty(self, folder):
        print(f"  {folder} is emptied")
        self.promise.emptied[folder] = time.monotonic()
        for path in Path(folder).glob("*"):
            shutil.rmtree(path, ignore_errors=True)  # The service may be adding files.
            with contextlib.suppress(OSError):
                path.unlink()

    def start_other_cluster(self):
        """The spare machine gets a cluster of its own, and a copy of production's recovery file."""
        self.machines.start_nodes(only=[SPARE])
        self.parley("cluster", "init", "--nodes", address(SPARE), "--partitions", 1, on=SPARE, quiet=True).ok()
        shutil.copy(RECOVERY_FILE, etc(SPARE))

    @contextlib.contextmanager
    def partition(self, number):
        self.isolated = number
        with cut_off(number):
            yield
        self.isolated = None

    @contextlib.contextmanager
    def circumstances(self, isolated=None):
        """Make the mistakes that come before the command. `isolated` is a machine that the step needs cut off."""
        numbers = self.machines.numbers
        if self.makes("outdated_file"):  # The repository has moved, and only one machine knows.
            self.init(self.new_folder(), on=self.machine % len(numbers) + 1)
        self.write()
        if self.makes("partition") and not isolated:
            isolated = self.plan.choice([self.machine, *numbers]) if len(numbers) > 1 else SPARE
        with self.partition(isolated) if isolated else contextlib.nullcontext():
            if self.makes("emptied"):
                self.empty(self.folder)
                if self.chance(0.4):  # As `status` advises. The other mistakes may make it fail.
                    self.parley("backup", on=self.connected()[0])
            yield

    def start(self, words, on):
        """Start the command, or several copies of it, and return their processes."""
        def spawn(under=()):
            return self.machines.spawn(f"command-{next(self.names)}", *words, on=on, under=under)

        if "interrupted" in self.mistakes:
            calls = self.plan.choice(KILL_POINTS)
            kill = f"inject={calls}:signal=KILL:when={self.plan.randint(1, 12 if 'write' in calls else 4)}"
            print("  strace", kill)
            processes = [spawn(["strace", "-fqq", "-b", "execve", "-o", "/dev/null", "-e", calls, "-e", kill])]
        else:
            processes = [spawn()]
        if self.makes("overlap"):  # As from a second terminal.
            processes.append(spawn())
        if self.makes("twice"):
            for process in processes if on != self.isolated else ():
                process.wait()
            processes.append(spawn())
        return processes

    def finish(self, processes, on):
        results = [process.wait() for process in processes]
        for result in results:
            self.machines.show(result, on)
            if result.code < 0:
                assert result.words[0] == "strace" and result.code == -9, result
                self.reached.add("interrupted")
        return results

    def perform(self, *words):
        """Run a command that belongs on a production machine, and repeat it if a mistake has made it fail."""
        on = self.machine
        if self.makes("wrong_machine"):
            self.start_other_cluster()
            on = SPARE
            if self.chance(0.5):
                self.machines.start_services(only=[SPARE])
        with self.circumstances():
            processes = self.start(words, on)
            if on != self.isolated:  # Otherwise, it may wait until the network is back.
                until(lambda: not any(process.running for process in processes), f"{words} ends")
            self.check()
        results = self.finish(processes, on)
        if on == SPARE:
            # An empty folder is free for any cluster, so production may need another.
            self.machines.reinstall(SPARE)
            if "emptied" in self.mistakes and self.parley("backup", "init").code != 0:
                self.init(self.new_folder())
        elif any(result.code == 0 for result in results):
            if words[:2] == ("backup", "init"):
                self.note_init(on)
        else:
            assert self.mistakes - {"twice"}, f"the command failed without a reason: {results}"
            self.repeat(words)

    def repeat(self, words):
        if words[:2] == ("backup", "init"):
            result = self.parley(*words, on=self.machine)
            if result.code != 0 and "outdated_file" in self.mistakes and "recovery" in result.stderr:
                self.share_recovery_file()
                result = self.parley(*words, on=self.machine)
            if advice := re.search(r"repeat it with (--key \S+) instead", result.stderr):
                result = self.parley(*words[:-1], *advice[1].split(), on=self.machine)
            result.ok()
            self.note_init(self.machine)
        else:
            self.share_recovery_file()
            self.catch_up()
            self.parley(*words, on=self.machine).ok()

    def repeat_restore(self, words):
        result = self.parley(*words, on=self.machine)
        if result.has(1, "A restore needs empty data directories"):  # Only some nodes had joined.
            self.machines.destroy()
            self.machines.start_nodes()
            result = self.parley(*words, on=self.machine)
        result.ok()

    def expect_refusal(self, words, on):
        for result in self.finish(self.start(words, on), on):
            assert result.code != 0, f"production is alive, but was replaced: {result}"
        self.check()

    # Commands.

    def init_again(self):
        """Not even a confirmation lets another cluster take a repository that is in use."""
        self.perform("backup", "init", *self.plan.choice([[], [self.folder], [RECOVERY_FILE], [self.folder, "--yes"]]))

    def init_new_place(self):
        self.perform("backup", "init", self.new_folder())

    def init_old_place(self):
        """Move the repository, and move it back."""
        old = self.folder
        self.init(self.new_folder(), on=self.machine)
        self.share_recovery_file()
        self.catch_up()
        self.perform("backup", "init", old)

    def init_new_key(self):
        self.perform("backup", "init", self.new_folder(), "--new-key")

    def backup(self):
        self.perform("backup")

    def backup_full(self):
        self.perform("backup", "--full")

    def forget(self):
        for options in [], ["--full"]:  # The second makes the earlier backups expire.
            self.parley("backup", *options, on=self.machine).ok()
            self.write()
        self.perform("backup", "forget", "--yes")

    def verify(self):
        self.perform("backup", "verify")

    def drill(self):
        self.perform("restore", "--drill", "--dir", "own-drill")
        self.parley("dev", "--stop", "--dir", "own-drill", on=self.machine)

    def delete_old_repository(self):
        """The last step of changing the key."""
        old = self.folder
        self.init(self.new_folder(), "--new-key", on=self.machine)
        self.share_recovery_file()
        self.catch_up()
        self.empty(old)
        self.perform("backup")

    def rehearse(self):
        """Restore for real while production lives. The wrong machine for that is one of production's."""
        self.machines.start_nodes(only=[SPARE])
        with self.circumstances():
            if self.makes("wrong_machine"):
                on = self.plan.choice(self.connected())
                self.expect_refusal(["restore", RECOVERY_FILE, "--nodes", self.machines.addresses], on)
            else:
                self.expect_refusal(["restore", RECOVERY_FILE, "--nodes", address(SPARE)], SPARE)

    def recover_cut_off(self):
        """The operator takes the other machines for lost, and then undoes the preparations."""
        number, only = self.machine, [self.machine]
        with self.circumstances(isolated=number):
            self.write()
            self.machines.stop(crash=False, only=only)
            old = data_dir(number).rename(f"{data_dir(number)}.old")
            self.machines.start_nodes(only=only)
            self.expect_refusal(["cluster", "recover", old, "--nodes", address(number), *self.machines.data_key],
                                number)
            self.machines.destroy(only)
            old.rename(data_dir(number))
        self.machines.start(only=only)

    def fire(self):
        """Production loses everything but the repository and the operator's recovery file."""
        if self.makes("emptied"):
            self.empty(self.folder)
            self.check()
            self.catch_up()
        self.write()
        promised = self.promise.read(self.machine)[self.folder]
        self.machines.destroy()
        for number in self.machines.numbers:
            self.machines.reinstall(number)
        if self.makes("wrong_machine"):  # The operator first sets up an empty cluster, as on the first day.
            self.start_other_cluster()
            for words in ["init", self.folder], [], ["forget", "--yes"]:
                self.parley("backup", *words, on=SPARE)
            self.machines.reinstall(SPARE)
        self.machines.start_nodes()
        words = ["restore", RECOVERY_FILE, "--nodes", self.machines.addresses]
        has_partition = len(self.machines.numbers) > 1 and self.makes("partition")
        with self.partition(self.machine % 3 + 1) if has_partition else contextlib.nullcontext():
            results = self.finish(self.start(words, self.machine), self.machine)
        if all(result.code != 0 for result in results):
            assert self.mistakes & {"overlap", "interrupted", "partition"}, f"the restore failed: {results}"
            self.repeat_restore(words)
        self.parley("restore", "confirm", "all").ok()
        self.machines.start_front()
        self.ledger.recover(promised)
        if self.parley("backup", "init", RECOVERY_FILE).has(1, "--yes"):  # The repository had no lease yet.
            self.init(RECOVERY_FILE, "--yes")
        self.share_recovery_file()
        self.machines.start_services()


def main(seed, nodes):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(Cluster())
        stack.enter_context(contextlib.chdir(cluster.dir))
        story = Story(seed, cluster, stack.callback, nodes)
        try:
            story.run(choose_steps(seed, nodes))
        except Exception:
            print_logs()
            raise
    print("reached:", *sorted(story.reached))


main(int(sys.argv[1]), int(sys.argv[2]))
