"""Inspects this machine's names, addresses and ports."""
import contextlib
import errno
import ipaddress
import json
import re
import socket

from .files import saved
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
                "forwarded here, fix the DNS record. If it is the floating address, add --floating-address."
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


def without_port(address: str) -> str:
    return address.rpartition(":")[0].strip("[]")


def interfaces() -> dict[ipaddress.IPv4Interface | ipaddress.IPv6Interface, str]:
    """Return this machine's lasting addresses, each with the name of its device."""
    return {ipaddress.ip_interface(f"{found['local']}/{found['prefixlen']}"): device["ifname"]
            for device in json.loads(run("ip", "-json", "address")) for found in device["addr_info"]
            if found["scope"] == "global" and not found.get("temporary") and "LOWER_UP" in device["flags"]
            and found["local"] != saved("floating-address")}


def own_address(given: str | None, peer: str = "") -> str:
    """Return the address at which the other machines reach this one. `peer` is an address in their network."""
    addresses = [interface.ip for interface in interfaces()]
    if given:
        if given not in map(str, addresses):
            raise Failure(f"this machine has no fixed address {given}; it has {', '.join(map(str, addresses))}")
        return given
    if peer:
        family, kind, _, _, target = socket.getaddrinfo(peer, 7001, type=socket.SOCK_DGRAM)[0]
        with socket.socket(family, kind) as probe:
            probe.connect(target)  # This sends nothing, and only chooses a route.
            if (routed := ipaddress.ip_address(probe.getsockname()[0])) in addresses:
                return str(routed)
    addresses = [address for address in addresses if address.version == 4] or addresses
    if len(addresses) != 1:
        raise Failure("add --address with the address at which the other machines reach this one; it has "
                      + (", ".join(map(str, addresses)) or "none"))
    return str(addresses[0])


def probe_port(host: str, port: int) -> str:
    """Return "open", "closed", or "" if no machine responds."""
    try:
        socket.create_connection((host, port), 2).close()
    except OSError as error:
        return "closed" if isinstance(error, ConnectionRefusedError) else ""
    return "open"
