"""What the server has acknowledged, and whether it still holds. The rules come from the manual."""
import re
from typing import NamedTuple

from machine import DAY

EARLY_DAYS = 3  # With a wrong clock, "messages expire at most three days early".
DENIED = (401, 403, 404)


class Fact(NamedTuple):
    kind: str  # sent, deleted, expired, banned, deactivated or policy
    subject: object  # A message's text, a user, or the days of a retention policy (0: forever).
    time: float  # The true time after the acknowledgment.
    chat: str = ""
    seq: int = 0

    def __repr__(self):
        return f"{self.kind} {str(self.subject).split()[0]} {self.chat} {self.seq or ''}".strip()


def revocations(facts):
    return {fact for fact in facts if fact.kind != "sent"}


def policy(facts):
    return max(((fact.time, fact.subject) for fact in facts if fact.kind == "policy"), default=(0, 0))[1]


class Ledger:
    def __init__(self, machines):
        self.machines, self.chats = machines, []
        self.facts = set()  # The history of the running server.
        self.may_expire = set()  # Texts that have been older than a policy.
        self.lost_ranges = []  # What `parley cold verify` reports as lost.

    def add(self, kind, subject, chat="", seq=0):
        self.facts.add(Fact(kind, subject, self.machines.now(), chat, seq))

    def subjects(self, *kinds):
        return {fact.subject for fact in self.facts if fact.kind in kinds}

    def apply_policy(self):
        if days := policy(self.facts):
            limit = self.machines.now() - (days - EARLY_DAYS) * DAY
            self.may_expire |= {fact.subject for fact in self.facts if fact.kind == "sent" and fact.time < limit}

    def messages(self):
        """Return those that were neither deleted nor reported as lost, oldest first."""
        gone = self.subjects("deleted", "expired")
        return [fact for fact in sorted(self.facts, key=lambda fact: fact.time)
                if fact.kind == "sent" and fact.subject not in gone and not self.is_reported(fact)]

    def is_reported(self, fact):
        return any(lost["chat"] == fact.chat and lost["first"] <= fact.seq <= lost["last"] for lost in self.lost_ranges)

    def read_range(self, chat, first, last):
        while first <= last:
            page = self.machines.ask("alice", "hist", DENIED, c=chat, limit=500, to=last, **{"from": first})
            yield from page["ev"] if page else ()
            if not page or not page["more"]:
                return
            first = page["next"]

    def read(self):
        """Return the chat and seq of each readable text."""
        found = {}
        for chat in self.chats:
            first, gaps = 1, sorted((lost["first"], lost["last"]) for lost in self.lost_ranges if lost["chat"] == chat)
            for gap_first, gap_last in *gaps, (1 << 30, 0):
                for event in self.read_range(chat, first, gap_first - 1):
                    if event["k"] == "msg" and "b" in event:
                        assert event["b"]["text"] not in found, f"a message appears twice: {event}"
                        found[event["b"]["text"]] = chat, event["s"]
                first = gap_last + 1
        return found

    def holds(self, fact, readable):
        match fact.kind:
            case "sent":
                return readable.get(fact.subject) == (fact.chat, fact.seq)
            case "deleted" | "expired":
                return fact.subject not in readable
            case "banned":  # The group is open, so only a ban keeps a user out.
                return self.machines.ask(fact.subject, "chat.join", DENIED, c=fact.chat) is None
            case "deactivated":
                return self.machines.ask(fact.subject, "me.get", DENIED) is None
        return True

    def check(self):
        self.apply_policy()
        readable = self.read()
        missing = [fact for fact in self.messages() if not self.holds(fact, readable)]
        lost = [fact for fact in missing if fact.subject not in self.may_expire]
        assert not lost, f"acknowledged messages are gone without a report: {len(lost)}, such as {lost[:3]}"
        undone = [fact for fact in revocations(self.facts) if not self.holds(fact, readable)]
        assert not undone, f"revocations were undone: {len(undone)}, such as {undone[:3]}"
        for fact in missing:
            self.add("expired", fact.subject, fact.chat, fact.seq)

    def recover(self, promised):
        """Check that a new cluster has the promised facts, and find out which of the others it has."""
        readable, others = self.read(), self.facts - promised
        allowed = {policy(promised), *(fact.subject for fact in others if fact.kind == "policy")}
        shown = self.machines.parley("org", "retention")
        if len(allowed) > 1 and shown.has(1, "set it again"):  # The partitions come from different times.
            shown = self.machines.set_retention(policy(self.facts))
        days = int(re.search(r"(?:channels|groups): (\d*)", shown.ok().stdout)[1] or 0)
        assert days in allowed, f"the retention policy is {days} days instead of {allowed}"
        # Whether a deletion in a lost object has survived shows only when the object is back.
        unknown = {fact.subject for fact in others if self.is_reported(fact)}
        self.may_expire |= unknown
        self.facts = promised | {fact for fact in others if fact.subject not in unknown and fact.kind != "policy"
                                 and self.holds(fact, readable)}
        if days != policy(self.facts):
            self.add("policy", days)
        self.check()
