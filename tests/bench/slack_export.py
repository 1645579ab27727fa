#!/usr/bin/env python3
"""tests/bench/slack_export.py -- write a synthetic Slack export of any size, always the same.

One message in ten is a reply, one in ten has two reactions, and one in twenty mentions a user. With
--links, one in a hundred links to the first message of some channel.
"""
import argparse
import json
import random
import time
import zipfile
from collections.abc import Iterator

START_S = 1262304000  # 2010-01-01
DAY_S = 86400
USERS = 2000
MEMBERS = 20
WORDS = "the build is green again after we fixed a flaky test please review my change before lunch today".split()


def members_of(channel: int) -> list[str]:
    return [f"U{(channel * 7 + i) % USERS:08}" for i in range(MEMBERS)]


def day_of(rng: random.Random, members: list[str], day: int, count: int, linked: int) -> Iterator[bytes]:
    """Yield the pieces of one day's file, which is a single line. Links lead to the first `linked` channels."""
    root = ""
    for i in range(count):
        micros = i * DAY_S * 10**6 // count
        ts = f"{START_S + day * DAY_S + micros // 10**6}.{micros % 10**6:06}"
        text = " ".join(rng.choices(WORDS, k=rng.randint(3, 30)))
        message: dict[str, object] = {"type": "message", "user": rng.choice(members), "ts": ts, "text": text}
        kind = rng.randrange(20)
        if kind < 2 and root:
            message["thread_ts"] = root
        else:
            root = ts
        if kind in (2, 3):
            message["reactions"] = [{"name": "+1", "users": rng.sample(members, 2), "count": 2}]
        if kind == 4:
            message["text"] = f"<@{rng.choice(members)}> *{text}*"
        if kind == 5 and linked and rng.randrange(5) == 0:
            message["text"] = f"{text} <https://corp.slack.com/archives/C{rng.randrange(linked):08}/p{START_S}000000>"
        yield (b"," if i else b"[") + json.dumps(message).encode()
    yield b"]"


def write(path: str, messages: int, channels: int, per_day: int, links: bool) -> None:
    rng = random.Random(1)
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr("users.json", json.dumps([
            {"id": f"U{i:08}", "name": f"user{i}",
             "profile": {"real_name": f"User {i}", "email": f"user{i}@example.org"}}
            for i in range(USERS)]))
        archive.writestr("channels.json", json.dumps([
            {"id": f"C{i:08}", "name": f"channel-{i}", "members": members_of(i)} for i in range(channels)]))
        for channel in range(channels):
            total = messages // channels + (channel < messages % channels)
            for day, first in enumerate(range(0, total, per_day)):
                name = time.strftime(f"channel-{channel}/%Y-%m-%d.json", time.gmtime(START_S + day * DAY_S))
                with archive.open(name, "w", force_zip64=per_day > 10**6) as file:
                    count = min(per_day, total - first)
                    file.writelines(day_of(rng, members_of(channel), day, count, channels if links else 0))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("path", help="the zip file to write")
    parser.add_argument("--messages", type=int, default=100000)
    parser.add_argument("--channels", type=int, default=50)
    parser.add_argument("--per-day", type=int, default=10, help="messages in each day's file")
    parser.add_argument("--links", action="store_true", help="add links between the messages")
    options = parser.parse_args()
    write(options.path, options.messages, options.channels, options.per_day, options.links)


if __name__ == "__main__":
    main()
