"""The floating address, which keepalived keeps on one machine whose front-end is ready.

All machines have the same priority, plus a bonus while they are ready. So the address moves only when it has to, and
some machine holds it even while none is ready, as before the first certificate. Each rebuild raises the priority by
more than the bonus, so that the old cluster's machines cannot take the address from the new ones.

Priorities mean nothing to a machine that cannot hear the others, and take over three seconds to work. So a machine
leaves the election altogether while its front-end is stopped, or reports that it is isolated from most nodes. A slow
response does not count, or the rush of users after a failover would chase the address from one machine to the next.
"""
import contextlib
import ipaddress
import socket
import struct
import time

from .files import content, save, saved, value, write
from .https import manages_https
from .network import interfaces, probe_port
from .paths import ETC, KEEPALIVED
from .system import Failure, systemctl

ADDRESS_UNIT = "parley-address"
ELECTION_SECONDS = 5  # keepalived takes the address after three missed announcements, which come every second.
LISTEN_SECONDS = 3

# Multicast needs no list of peers, which a returning machine would have wrong. These groups are reserved for
# experiments (RFC 4727). In VRRP's usual group, a router with the same id would give up its own address.
GROUPS = {4: "224.0.0.254", 6: "ff02::114"}
VRRP = 112
CHECK = "/usr/bin/curl --silent --insecure --noproxy 127.0.0.1 https://127.0.0.1/readyz"
TEMPLATE = """# Written by parley-server. Run `parley-server setup --floating-address` to change it.
global_defs {{
    vrrp_version 3
    vrrp_mcast_group4 {groups[4]}
    vrrp_mcast_group6 {groups[6]}
    enable_script_security
    script_user nobody
}}
vrrp_script ready {{
    script "{check} --fail --output /dev/null"
    interval 2
    fall 2
    rise 1
    weight 1
    init_fail
}}
vrrp_script eligible {{
    # curl exits with 7 if the connection is refused.
    script "/bin/sh -c 'case $({check} --max-time 5; echo :$?) in isolated*|*:7) false; esac'"
    interval 1
    timeout 60
    fall 1
    rise 1
}}
vrrp_instance parley {{
    interface {device}
    virtual_router_id {router}
    priority {priority}
    advert_int 1
    # Two machines may take over at once. The one that stays must soon correct the neighbors' ARP caches.
    garp_master_delay 1
    garp_lower_prio_delay 1
    # An isolated machine may claim the address briefly, and the real holder does not hear of it.
    garp_master_refresh 1
    virtual_ipaddress {{
        {address}
    }}
    track_script {{
        ready
        eligible
    }}
}}
"""


def device_for(address: str) -> str:
    floating, own = ipaddress.ip_address(address), interfaces()
    for interface, device in own.items():
        if floating in interface.network:
            return device
    raise Failure(f"the floating address {address} is in none of this machine's networks: "
                  + ", ".join(str(interface.network) for interface in own))


def routers_of_others(address: str, device: str) -> set[int]:
    """Listen for the router ids with which other addresses are announced. Those would share one election."""
    floating, index = ipaddress.ip_address(address), socket.if_nametoindex(device)
    group = ipaddress.ip_address(GROUPS[floating.version]).packed
    found: set[int] = set()
    with socket.socket(socket.AF_INET if floating.version == 4 else socket.AF_INET6, socket.SOCK_RAW, VRRP) as link:
        if floating.version == 4:
            link.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, struct.pack("4s4xi", group, index))
        else:
            link.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, struct.pack("16si", group, index))
        deadline = time.monotonic() + LISTEN_SECONDS
        with contextlib.suppress(TimeoutError):
            while (left := deadline - time.monotonic()) > 0:
                link.settimeout(left)
                packet = link.recv(2048)
                if floating.version == 4:  # Only an IPv4 socket returns the IP header.
                    packet = packet[4 * (packet[0] & 15):]
                if len(packet) > 8 and not packet[8:].startswith(floating.packed):
                    found.add(packet[1])
    return found


def default_router(address: str) -> int:
    """Version 0.5 always used this id."""
    return ipaddress.ip_address(address).packed[-1] or 255


def choose_router(address: str) -> str:
    """A rebuilt cluster keeps its id, so that it outranks the old one."""
    if address in ("", saved("floating-address")):
        return saved("router-id")
    used = routers_of_others(address, device_for(address))
    for router in int(saved("router-id") or default_router(address)), *range(255, 0, -1):
        if router not in used:
            return str(router)
    raise Failure("all 255 VRRP router ids are in use on this network")


def check_name_stays_reachable(host: str, address: str) -> None:
    """`address` is the new floating address, or empty for none."""
    current, found = saved("floating-address"), {str(one[4][0]) for one in socket.getaddrinfo(host, None)}
    if current and current != address and found == {current}:
        raise Failure(f"nothing was changed: {host} points only to {current}, so users could not connect without that "
                      f"address. Add {address or 'the address of a machine or load balancer'} to its DNS records "
                      "first.")


def check_floating_address(address: str) -> None:
    if address in ("", saved("floating-address")):
        return
    device_for(address)
    if probe_port(address, 443):
        raise Failure(f"{address} is in use. The floating address must be one that no machine has.")
    if not manages_https() and not value(ETC / "chatd.ini", "listen").endswith(":443"):
        raise Failure("a floating address needs front-ends that serve HTTPS on port 443 themselves")


def hold_floating_address(address: str, router: str = "") -> None:
    """Compete for this address, or for none if it is empty."""
    text = ""
    if address:
        text = TEMPLATE.format(device=device_for(address), router=router or default_router(address), groups=GROUPS,
                               address=ipaddress.ip_address(address), check=CHECK,
                               priority=min(150 + 2 * int(saved("rebuilds") or 0), 252))
    if content(KEEPALIVED) == text and saved("floating-address") == address and not saved("changing-address"):
        return
    save({"changing-address": "yes"})  # The next run then repeats these steps if they are interrupted.
    systemctl("disable", "--now", ADDRESS_UNIT)
    save({"floating-address": address, "router-id": router})
    if address:
        write(KEEPALIVED, text)
        systemctl("enable", "--now", ADDRESS_UNIT)
    else:
        KEEPALIVED.unlink(missing_ok=True)
    save({"changing-address": ""})
