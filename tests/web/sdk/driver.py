"""Runs calls of the Python library for drivers.mjs: one JSON line in, one out. SIGUSR1 cancels."""
import itertools
import json
import re
import signal
import sys
import traceback
import warnings
from collections.abc import Iterator
from pathlib import Path

import parley_client

client = iterator = None


def snake_case(name):
    return re.sub("[A-Z]", lambda letter: "_" + letter[0].lower(), name)


def decode(value):
    if "hex" in value:
        return bytes.fromhex(value["hex"])
    return Path(value["tokenFile"]).read_text if "tokenFile" in value else value


def loop(method, args, options, count, ending):
    positions = []
    for record in getattr(client, snake_case(method))(*args, **options):
        positions.append(record.position)
        if len(positions) < count:
            continue
        if "done" in ending:
            record.done()
        if "close" in ending:
            client.close()
        if "throw" in ending:
            raise RuntimeError("the handler failed")
        if "break" in ending:
            break
    return positions


def run(method, args, options):
    global client, iterator
    if method in ("Parley", "Streams"):
        client = getattr(parley_client, method)(*args, **options)
        return None
    if method == "loop":
        return loop(*args)
    if method == "take":
        fields = options.get("fields", ["position", "data"])
        return [[getattr(one, name, None) for name in fields] if isinstance(one, tuple) else one
                for one in itertools.islice(iterator, *args)]
    result = getattr(client, snake_case(method))(*args, **{snake_case(name): options[name] for name in options})
    if isinstance(result, tuple):
        return result._asdict()
    if isinstance(result, Iterator):
        iterator, result = result, None
    return result


signal.signal(signal.SIGUSR1, lambda *_: client.close())
for line in sys.stdin:
    call = json.loads(line, object_hook=decode)
    with warnings.catch_warnings(record=True) as caught:
        try:
            reply = {"result": run(*call)}
        except Exception as error:
            reply = {"error": {"name": type(error).__name__, "message": str(error), "t": getattr(error, "t", None),
                               "err": getattr(error, "err", None), "printed": traceback.format_exc()}}
    reply["warnings"] = [str(one.message) for one in caught]
    print(json.dumps(reply, default=lambda data: {"hex": data.hex()}), flush=True)
