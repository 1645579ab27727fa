"""Join tokens, and `parley-server token`.

A token has the nodes' addresses, the authority's certificate, a viewer's certificate and a random secret. A viewer can
read the cluster's encrypted documents, and the secret opens one of them, which holds the cluster's keys. That document
is deleted when the token is used or expires. Joining thus needs no other port, and no anonymous request.
"""
import argparse
import base64
import contextlib
import json
import os
import re
import secrets
import select
import sys
import zlib
from typing import NamedTuple

from .certificates import issue
from .cluster import Cluster, Document, LOCAL_NODE, SEEDS_MAX, Status, has_agent, set_nodes
from .files import content, read, saved, scratch_folder, value, write
from .members import drop_removed_machines, require_member
from .network import own_address
from .node import open_node
from .paths import CONFIG_KEY, ETC, TRUSTED, WEB_CERTIFICATE
from .sharing import digest, import_settings
from .system import Failure

TOKEN_PREFIX = "parley1-"
TOKEN_SECONDS = 3600
TOKENS_MAX = 20
TOKEN_BYTES_MAX = 65536
KEY_FILES = ["ca/ca.key", "ca/ca.pem", TRUSTED.name, CONFIG_KEY.name]
FRONT_END_SETTINGS = ["listen", "http", "tls-cert", "acme"]


class Token(NamedTuple):
    cluster: str
    nodes: str
    authority: str
    viewer: str
    secret: str
    expires: int

    @property
    def id(self) -> str:
        return digest(self.secret)

    def encode(self) -> str:
        return TOKEN_PREFIX + base64.urlsafe_b64encode(zlib.compress(json.dumps(self).encode(), 9)).decode().rstrip("=")


def decode_token(text: str) -> Token | None:
    """Accept a token as people paste or save it: wrapped, quoted, or amid other text."""
    encoded = re.sub(r"[^\w-]", "", text, flags=re.ASCII).partition(TOKEN_PREFIX)[2]
    inflater = zlib.decompressobj()
    with contextlib.suppress(ValueError, TypeError, zlib.error):
        packed = base64.urlsafe_b64decode(encoded + "A" * (-len(encoded) % 4))
        token = Token(*json.loads(inflater.decompress(packed, TOKEN_BYTES_MAX)))
        if inflater.eof and list(map(type, token)) == list(Token.__annotations__.values()):
            return token
    return None


def as_text(data: bytes) -> str:
    """Read UTF-8. A token is ASCII, so invalid bytes can only be in the text around it, which is ignored."""
    if b"\0" in data:
        raise Failure("the token must be text in UTF-8; if it was saved as UTF-16, paste it instead, or convert the "
                      "file with `iconv -f UTF-16 -t UTF-8`")
    return data.decode(errors="replace")


def read_token(argument: str | None) -> Token:
    """The argument is a token or a file. Without one, read from the terminal or a pipe."""
    if argument in (None, "-"):
        if sys.stdin.isatty():
            print("Paste a token from `parley-server setup` or `parley-server token`, and press Enter:")
        text = ""
        while len(text) < TOKEN_BYTES_MAX and not decode_token(text):
            line = as_text(sys.stdin.buffer.readline(TOKEN_BYTES_MAX))
            if not line or (sys.stdin.isatty() and not line.strip()):
                break
            text += line
            if sys.stdin.isatty() and not decode_token(text) and not select.select([sys.stdin], [], [], 0.2)[0]:
                print("The token is incomplete. Paste the rest, or press Enter to give up:")
    elif argument and os.path.exists(argument):
        with open(argument, "rb") as file:
            text = as_text(file.read(TOKEN_BYTES_MAX))
    else:
        text = argument or ""
    if token := decode_token(text):
        return token
    raise Failure("the token is incomplete or damaged; copy all of it" if TOKEN_PREFIX in text else
                  f"expected a token, which starts with {TOKEN_PREFIX}, or a file that has one. Run "
                  "`parley-server token` on a machine of the cluster to get one.")


def expire_tokens(cluster: Cluster, status: Status) -> None:
    """Delete the keys of expired tokens. One from a clock that was ahead would otherwise last too long."""
    def drop(machines: Document) -> None:
        machines["tokens"] = {name: token for name, token in machines["tokens"].items()
                              if 0 < token["expires"] - status.time < 2 * TOKEN_SECONDS}

    stored = cluster.vault("list", "join/")  # This comes first, because a token is listed before its keys are stored.
    valid = cluster.update("machines", drop)["tokens"]
    for name in [name for name in stored if name.removeprefix("join/") not in valid][:TOKENS_MAX]:
        cluster.vault("discard", name)


def create_token(cluster: Cluster, status: Status) -> Token:
    token = Token(status.cluster, ",".join(list(status.nodes.values())[:SEEDS_MAX]), read(TRUSTED),
                  issue("joining", ["--role", "viewer", "--days", "1"]), secrets.token_hex(32),
                  status.time + TOKEN_SECONDS)

    def add(machines: Document) -> None:
        machines["tokens"].setdefault(token.id, {"expires": token.expires, "used_by": ""})
        if len(machines["tokens"]) > TOKENS_MAX:
            raise Failure(f"the limit is {TOKENS_MAX} tokens per hour; `parley-server token --revoke` cancels them")

    cluster.update("machines", add, "created a join token")
    serves_https = value(ETC / "chatd.ini", "tls-cert") == str(WEB_CERTIFICATE)
    with scratch_folder("token") as folder:
        write(folder / "secret", token.secret)
        Cluster(key=str(folder / "secret")).update(f"join/{token.id}", lambda grant: grant.update(
            files={name: content(ETC / name) for name in KEY_FILES},
            https=[name for name in FRONT_END_SETTINGS if serves_https and value(ETC / "chatd.ini", name)]))
    return token


def invite_machines(count: int, address: str | None) -> list[str]:
    """Prepare the cluster for more machines, and return their tokens."""
    cluster = Cluster()
    if list(cluster.status().nodes.values()) == [LOCAL_NODE]:
        open_node(own_address(address, saved("floating-address")))
    status = cluster.status()
    set_nodes(status.nodes.values())
    if len(cluster.get("machines")["members"]) == 1:
        import_settings()  # Later, a local setting is a deliberate override.
    expire_tokens(cluster, status)
    return [create_token(cluster, status).encode() for _ in range(count)]


def print_token(options: argparse.Namespace) -> None:
    if not saved("host"):
        raise Failure("this machine is not in a cluster; run this command on one that is")
    require_member()
    if not has_agent():
        raise Failure(f"this machine has no agent yet; run `parley-server setup {saved('host')}` first")
    if options.revoke:
        cluster = Cluster()
        machines = cluster.update("machines", lambda latest: latest.update(tokens={}, wanted=0),
                                  "revoked all join tokens")
        status = cluster.status()
        expire_tokens(cluster, status)
        drop_removed_machines(cluster, machines, status, silent_too=True)
        print("All unused tokens are revoked.")
        return
    print(*invite_machines(1, options.address))
    print("\nRun `parley-server join` on the new machine, and paste this token. It works once, within an hour.\n"
          "Keep it secret: it gives full control of the cluster.", file=sys.stderr)
