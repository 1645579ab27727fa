"""A wrong clock meets an idle partition, a damaged trusted time, or a damaged backup."""
import struct
import time
from pathlib import Path

from kit import OneNodeCase, User, cli, clock_at, main, overwrite, until

CHAT = "d/alice/alice"
PEERS = Path("logd-1/peers")
SLOT_BYTES, NUMBER_OFFSET, TIME_OFFSET = 4096, 12, 56  # For a node without peers; see raft/node/seen.h.


def slots(field_offset):
    return [struct.unpack_from("<Q", PEERS.read_bytes(), start + field_offset)[0] for start in (0, SLOT_BYTES)]


class ClockGuard(OneNodeCase):
    def test_one_start_with_a_clock_a_year_ahead_dates_no_message_in_the_future(self):
        wrong = clock_at("+365d")
        self.stop()
        self.start(wrong)
        token = cli("token", "alice", "--secret", self.cluster.secret, env=wrong).ok().stdout.strip()
        User("alice", token).send(CHAT, "under the wrong clock")
        self.stop()
        self.start()
        before_ms = time.time() * 1000
        self.alice.send(CHAT, "under the right clock")
        first_ms, second_ms = (event["ts"] for event in self.alice.events(CHAT)[-2:])
        self.assertTrue(before_ms - 1 <= second_ms <= time.time() * 1000, time.ctime(second_ms / 1000))
        self.assertLessEqual(first_ms, second_ms)
        self.assertNotIn("timestamps_ahead", self.conditions())

    def test_a_clock_that_is_behind_does_not_backdate_messages_in_an_idle_partition(self):
        self.stop()
        later_ms = (time.time() + 39 * 86400) * 1000
        self.cluster.node(1, trust_clock="on", env=clock_at("+40d"))
        until(lambda: max(slots(TIME_OFFSET)) > later_ms, "40 days pass without a write")
        self.stop()
        self.start()
        self.alice.send(CHAT, "must not count as 40 days old")
        self.assertGreater(self.alice.events(CHAT)[-1]["ts"], later_ms)

    def test_damage_in_the_saved_time_does_not_turn_the_guard_off(self):
        until(lambda: any(slots(TIME_OFFSET)), "the time is saved")
        self.stop()
        self.start()
        until(lambda: all(slots(TIME_OFFSET)), "it is saved twice")
        self.stop()
        numbers = slots(NUMBER_OFFSET)
        overwrite(PEERS, numbers.index(max(numbers)) * SLOT_BYTES + TIME_OFFSET, b"rust")
        wrong = clock_at("+400d")
        self.start(wrong)
        until(lambda: "retention_held" in cli("status", "--json", env=wrong).out, "the clock is not trusted")

    def test_a_quick_backup_repairs_known_damage_however_old_the_report_seems(self):
        self.init_repository()
        self.parley("backup").ok()
        overwrite(next(Path("backups").glob("*/*.rows")), 200, b"rust")
        self.parley("backup", "verify").want("the nightly check", 1, "damaged")
        cli("backup", env=clock_at("+30d")).ok()
        self.parley("backup", "verify", "backups").ok()


main()
