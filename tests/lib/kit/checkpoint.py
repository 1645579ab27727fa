"""Makes nodes write checkpoints, for tests that need data in runs. No command does that."""
import ctypes
import json
import socket
import struct

from .waiting import until

HELLO, STATUS, ROWS, TEXT_DONE = 1, 10, 13, 40  # See raft/wire/wire.h.
OPEN, ERR_BUSY = 1, 7


def checkpoint(addresses: str) -> None:
    """Return once these nodes, which must not require TLS, have checkpointed all that they have applied."""
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
    xxh3.argtypes, xxh3.restype = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64], ctypes.c_uint64

    def send(kind: int, body: bytes) -> None:
        connection.sendall(struct.pack("<IBQ", len(body), kind, xxh3(body, len(body), len(body) << 8 | kind)) + body)

    def ask(kind: int, text: bytes) -> bytes:
        send(kind, struct.pack("<QB", 1, len(text)) + text)
        while True:
            size, kind, _ = struct.unpack("<IBQ", responses.read(13))
            body = responses.read(size)
            if kind == TEXT_DONE:  # The text follows an id, an error code and its own varint length.
                return body[next(at for at in range(9, size) if body[at] < 128) + 1:]

    def is_done(part: dict[str, int]) -> bool:
        """A request for a delta starts a checkpoint. Its invalid starting index keeps the node from making one."""
        refusal = ask(ROWS, struct.pack("<BHQQ", OPEN, part["part"], 2**64 - 1, part.get("applied", 0)))
        return refusal[-4] != ERR_BUSY

    for address in addresses.split(","):
        host, port = address.split(":")
        with socket.create_connection((host, int(port)), 120) as connection, connection.makefile("rb") as responses:
            send(HELLO, b"Prly" + struct.pack("<HHQQ", 1, 4, 0, 1))
            for part in json.loads(ask(STATUS, b""))["partitions"]:
                until(lambda: is_done(part), f"{address} checkpoints partition {part['part']}")
