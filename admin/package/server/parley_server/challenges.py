"""Lets every machine answer an ACME challenge, because the certificate authority may connect to any of them."""
import argparse
import contextlib
import http.client
import os
import re
import time

from .cluster import Cluster, Document
from .files import own_number, write
from .network import without_port
from .paths import CHALLENGES
from .system import wait_until

SPREAD_SECONDS = 20


def serve_challenges(challenges: list[Document]) -> None:
    CHALLENGES.mkdir(parents=True, exist_ok=True)
    for challenge in challenges:
        if re.fullmatch(r"[\w-]{1,200}", challenge["token"]) and not (CHALLENGES / challenge["token"]).exists():
            write(CHALLENGES / challenge["token"], challenge["response"], for_daemons=True)
    for path in CHALLENGES.iterdir():
        if abs(time.time() - path.stat().st_mtime) > 86400 and all(path.name != one["token"] for one in challenges):
            path.unlink()


def lacks_challenge(host: str, token: str) -> bool:
    """A machine that does not respond is not worth waiting for."""
    with contextlib.suppress(OSError, http.client.HTTPException):
        with contextlib.closing(http.client.HTTPConnection(host, 80, timeout=2)) as link:
            link.request("GET", f"/.well-known/acme-challenge/{token}")
            return link.getresponse().status != 200
    return False


def share_challenge(options: argparse.Namespace) -> None:
    """certbot runs this, and then asks for validation. Without a majority, at least this machine can answer."""
    cluster, token = Cluster(), os.environ["CERTBOT_TOKEN"]
    challenge = {"token": token, "response": os.environ["CERTBOT_VALIDATION"]}
    serve_challenges([challenge])
    cluster.update(f"challenge/{own_number()}", lambda stored: stored.update(challenge))
    status = cluster.status()
    clients = {status.nodes[number] for number in status.up}
    clients |= {machine["client"] for machine in cluster.get("machines")["members"].values() if machine["joining"]}
    wait_until(lambda: not any(lacks_challenge(without_port(client), token) for client in clients), SPREAD_SECONDS)
