"""Validates the values of command-line arguments."""
import argparse
import contextlib
import ipaddress
import os
import re
import unicodedata
from pathlib import Path

from .backups import is_bucket
from .paths import DATA, STATE

# The backup service cannot write to the first four. The others are emptied by a restore, a purge or a reboot.
UNFIT_FOR_BACKUPS = ["/usr", "/etc", "/boot", "/efi", str(DATA), str(STATE), "/var/cache", "/tmp", "/run", "/dev"]


def host_name(text: str) -> str:
    """Accept a name as people paste it, for example https://Chat.example.org/."""
    name = re.sub(r"^https?://", "", text.strip().lower()).rstrip("/").removesuffix(".")
    with contextlib.suppress(ValueError):
        ipaddress.ip_address(name.strip("[]"))
        raise argparse.ArgumentTypeError(f"{name} is an IP address, but a certificate needs a DNS name")
    # Python has only IDNA 2003, which replaces a few letters that browsers keep. Such names fail the round trip.
    with contextlib.suppress(UnicodeError):
        if name.encode("idna").decode("idna") == unicodedata.normalize("NFC", name):
            name = name.encode("idna").decode()
    if not name.isascii():
        raise argparse.ArgumentTypeError(f"write {name} in its ASCII form, which starts with xn--")
    if len(name) > 253 or not re.fullmatch(r"([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]+", name):
        raise argparse.ArgumentTypeError(f'"{text}" is not a full host name such as chat.example.org, without a port '
                                         "or a path")
    return name


def machine_address(text: str) -> str:
    try:
        address = ipaddress.ip_address(text.strip().strip("[]"))
    except ValueError:
        raise argparse.ArgumentTypeError(f'"{text}" is not an IP address such as 192.0.2.1') from None
    if address.is_loopback or address.is_unspecified or address.is_multicast:
        raise argparse.ArgumentTypeError(f"other machines cannot connect to {address}")
    return str(address)


def single_word(text: str) -> str:
    """The value goes into a list of options, which a shell splits."""
    if not re.fullmatch(r"[^\s\"'\\$`#;*?]+", text.strip()):
        raise argparse.ArgumentTypeError(f'"{text}" must be one word without quotes, $, #, *, ? or ;')
    return text.strip()


def backup_folder(text: str) -> str:
    text = text.strip()
    if is_bucket(text):
        return single_word(text)
    if not re.fullmatch(r"/[^\"'\\$`#;\n]*", text):
        raise argparse.ArgumentTypeError(f'"{text}" must be an absolute path without quotes, $, # or ;')
    for unfit in UNFIT_FOR_BACKUPS:
        if Path(os.path.realpath(text)).is_relative_to(unfit):
            raise argparse.ArgumentTypeError(f"backups cannot be kept in {unfit}; choose another folder")
    return text


def floating_address(text: str) -> str:
    return "none" if text.strip().lower() == "none" else machine_address(text)


def machine_count(text: str) -> int:
    if text.strip() not in ("1", "3", "4", "5", "6", "7"):
        raise argparse.ArgumentTypeError("expected 1, or 3 to 7; a cluster of two would stop if either one failed")
    return int(text)
