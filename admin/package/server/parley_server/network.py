"""Inspects this machine's names, addresses and ports."""
import contextlib
import errno
import re
import socket

from .paths import MANUAL
from .system import Failure, run


def check_name(host: str) -> None:
    try:
        socket.getaddrinfo(host, None)
    except socket.gaierror as error:
        raise Failure(f"{host} does not resolve ({error.strerror}). Check the spelling, or add an A or AAAA record "
                      "that points to this machine. A new record can take an hour to spread.") from None


def is_own_address(address: str) -> bool:
    try:
        socket.create_server((address, 0), family=socket.AF_INET6 if ":" in address else socket.AF_INET).close()
    except OSError as error:
        if error.errno not in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT):
            raise
        return False
    return True


def address_hints(host: str) -> list[str]:
    """These only explain a failure: behind NAT, a correct name also resolves to an address of another machine."""
    with contextlib.suppress(OSError):
        return [f"  {host} points to {address}, which is not an address of this machine. Unless that address is "
                "forwarded here, fix the DNS record."
                for address in sorted({str(found[4][0]) for found in socket.getaddrinfo(host, None)})
                if not is_own_address(address)]
    return []


def check_ports(unit: str, *ports: int) -> None:
    """Each port must be free, or in use by the unit itself."""
    own = run("systemctl", "show", "--value", "--property=MainPID", unit).strip()
    for port in ports:
        listeners = run("ss", "--no-header", "--listening", "--tcp", "--numeric", "--processes", f"sport = :{port}")
        for line in listeners.splitlines():
            if f"pid={own}," in line:
                continue
            owner = re.search(r'"([^"]*)",pid=(\d+)', line)
            raise Failure(f"port {port} is in use by {f'{owner[1]} (pid {owner[2]})' if owner else 'another program'}."
                          " Stop and disable that program." + (
                              f' To keep a web server, follow "Install on one machine" in {MANUAL}/install.md.'
                              if port in (80, 443) else ""))


def all_addresses() -> str:
    return "[::]" if socket.has_dualstack_ipv6() else "0.0.0.0"


def with_port(machine: str, port: int) -> str:
    return f"[{machine}]:{port}" if ":" in machine else f"{machine}:{port}"
