"""Issues and renews the certificates that secure the traffic within the cluster."""
from .files import read, write
from .paths import AUTHORITY, ETC, RELOAD_PENDING
from .system import Failure, attempt, run

RENEW_DAYS = 60  # Internal certificates are renewed before the daemons start to warn, at 30 days.


def certificates_of(machine: int) -> dict[str, list[str]]:
    """Return the names of a machine's internal certificates, with the options that issue each."""
    return {f"node{machine}": ["--role", "node", "--node", str(machine)], f"chat{machine}": ["--role", "front-end"],
            "operator": ["--role", "operator"]}


def issue(name: str, options: list[str]) -> str:
    path = AUTHORITY / f"{name}.pem"
    path.unlink(missing_ok=True)
    run("parley", "cert", "new", name, *options, "--dir", AUTHORITY)
    text, trusted = read(path), attempt("openssl", "verify", "-CAfile", ETC / "ca.pem", path).returncode == 0
    path.unlink()
    if not trusted:
        raise Failure(f"cannot issue {name}.pem, because {ETC}/ca.pem does not trust the certificate authority in "
                      f"{AUTHORITY}. Copy the current authority's ca.pem and ca.key to that folder.")
    return text


def renew_internal_certificates() -> None:
    for name, options in certificates_of(1).items():
        path = ETC / f"{name}.pem"
        if attempt("openssl", "x509", "-in", path, "-noout", "-checkend", str(RENEW_DAYS * 86400)).returncode != 0:
            text = issue(name, options)
            RELOAD_PENDING.touch()
            write(path, text, for_daemons=name != "operator")
            print(f"Renewed {path}.")
