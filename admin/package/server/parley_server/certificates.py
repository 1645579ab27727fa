"""Issues and renews the certificates that secure the traffic within the cluster."""
import re
import shutil
import ssl
import time
from pathlib import Path

from .files import content, own_number, read, scratch_folder, write
from .paths import AUTHORITY, ETC, RELOAD_PENDING, TRUSTED
from .system import Failure, attempt, run

RENEW_DAYS = 60  # Internal certificates are renewed before the daemons start to warn, at 30 days.
AUTHORITY_RENEW_DAYS = 500  # Later, the authority's expiration would shorten the certificates that it issues.


def certificates_of(machine: int) -> dict[str, list[str]]:
    """Return the names of a machine's internal certificates, with the options that issue each."""
    return {f"node{machine}": ["--role", "node", "--node", str(machine)], f"chat{machine}": ["--role", "front-end"],
            "operator": ["--role", "operator"]}


def lifetime(certificate: str, host: str = "") -> tuple[int, int]:
    """Return when a certificate's validity starts and ends. Both are 0 if it is unreadable, or not for `host`."""
    output = attempt("openssl", "x509", "-noout", "-dates", *(["-checkhost", host] if host else []),
                     stdin=certificate).stdout
    dates = re.findall(r"^not(?:Before|After)=(.*)", output, re.MULTILINE)
    if len(dates) != 2 or "does NOT match" in output:
        return 0, 0
    return ssl.cert_time_to_seconds(dates[0]), ssl.cert_time_to_seconds(dates[1])


def lasts(path: Path, days: int) -> bool:
    """A certificate that was issued while the clock was ahead is not valid yet."""
    start, end = lifetime(content(path))
    return start <= time.time() < end - days * 86400


def issue(name: str, options: list[str], folder: Path = ETC) -> str:
    """Return a new certificate with its key. `folder` has the trusted ca.pem, and the authority in ca/."""
    authority, trust = folder / AUTHORITY.name, folder / TRUSTED.name
    with scratch_folder("issue") as draft:  # A backup of the settings would trip over a file that disappears.
        for file in "ca.pem", "ca.key":
            shutil.copy(authority / file, draft)
        run("parley", "cert", "new", name, *options, "--dir", draft)
        text = read(draft / f"{name}.pem")
    if attempt("openssl", "verify", "-CAfile", trust, stdin=text).returncode != 0:
        raise Failure(f"cannot issue {name}.pem, because {trust} does not trust the certificate authority in "
                      f"{authority}. Copy the current authority's ca.pem and ca.key to that folder.")
    return text


def public_key(certificate: str) -> str:
    return attempt("openssl", "x509", "-noout", "-pubkey", stdin=certificate).stdout


def renew_authority() -> None:
    """The authority keeps its key and name, so each machine can extend its own copy independently."""
    own = AUTHORITY / "ca.pem"
    # The operator may be replacing the authority. And a clock before 2026 has not been set.
    if (lasts(own, AUTHORITY_RENEW_DAYS) or content(TRUSTED).count("BEGIN") != 1 or time.gmtime().tm_year < 2026
            or public_key(content(TRUSTED)) != public_key(content(own))):
        return
    text = run("openssl", "x509", "-in", own, "-signkey", AUTHORITY / "ca.key", "-days", "3650")
    RELOAD_PENDING.touch()
    write(TRUSTED, text, for_daemons=True)
    write(own, text)
    print(f"Renewed {TRUSTED}.")


def renew_internal_certificates() -> None:
    """This needs no other machine, so it also works when all certificates have expired."""
    renew_authority()
    for name, options in certificates_of(own_number()).items():
        path = ETC / f"{name}.pem"
        if not lasts(path, RENEW_DAYS):
            text, existed = issue(name, options), path.exists()
            RELOAD_PENDING.touch()
            write(path, text, for_daemons=name != "operator")
            if existed:
                print(f"Renewed {path}.")
