"""The command line."""
import argparse
import contextlib
import os
import sys
from pathlib import Path

from .agent import run_agent
from .arguments import backup_folder, floating_address, host_name, machine_address, machine_count, single_word
from .challenges import share_challenge
from .grow import grow
from .join import join
from .paths import BACKUP_KEY, STATE
from .setup import renew, setup
from .system import Failure, machine_lock
from .tokens import print_token


def add_address_option(command: argparse.ArgumentParser) -> None:
    command.add_argument("--address", metavar="IP", type=machine_address,
                         help="Let the other machines reach this one at IP (default: detected)")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Run Parley on one or more machines, with HTTPS and backups.",
                                     epilog="example: parley-server setup chat.example.org")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")
    parser.set_defaults(locked=True)

    command = commands.add_parser(
        "setup", help="Start Parley with HTTPS and backups, and invite the first administrator",
        description="Start Parley with HTTPS and backups, and invite the first administrator. It is safe to run this "
        "command again. By running it, you accept the terms of service of the certificate authority.")
    command.set_defaults(run=setup)
    command.add_argument("host", metavar="HOST", type=host_name, nargs="?",
                         help="The DNS name that users open (default: as in the last run)")
    command.add_argument("--machines", metavar="N", type=machine_count,
                         help="Print the tokens for a cluster of N machines, usually 3 or 5")
    command.add_argument("--floating-address", metavar="IP", type=floating_address,
                         help="Keep this unused address on a machine that works; point HOST to it. `none` removes it")
    add_address_option(command)
    command.add_argument("--email", metavar="ADDRESS", help="Give the certificate authority this contact address")
    command.add_argument("--acme-server", metavar="URL", help="Use this ACME directory (default: Let's Encrypt)")
    command.add_argument("--backup-dir", metavar="DIR", type=backup_folder,
                         help="Write backups to DIR, or to s3://BUCKET/NAME (default: /var/backups/parley)")
    source = command.add_mutually_exclusive_group()
    source.add_argument("--restore", metavar="FILE",
                        help="Start from the newest backup, with its settings; FILE is a recovery file, a folder or "
                        "s3://BUCKET/NAME")
    source.add_argument("--recover", action="store_true",
                        help="Continue with this machine's data after all other machines are lost for good")
    source.add_argument("--adopt", metavar="DIR", type=Path,
                        help="Manage a cluster that was installed step by step; DIR has its ca.key")
    command.add_argument("--revocations", metavar="FILE",
                         help="Take later deletions from a newer repository's recovery FILE; 'none' continues without "
                              "them, if they are lost")
    command.add_argument("--salvage", action="store_true", help="Let --restore use what is left of a damaged backup")
    command.add_argument("--backup-key", metavar="FILE",
                         help=f"Read the key or recovery file for a folder from FILE "
                              f"(default: {BACKUP_KEY}, or a prompt)")
    command.add_argument("--s3-endpoint", metavar="URL", type=single_word, help="Use the S3 server at URL")
    command.add_argument("--s3-region", metavar="NAME", type=single_word,
                         help="Set the bucket's region (default: us-east-1)")
    command.add_argument("--s3-login", metavar="FILE", help="Read the bucket's KEY-ID:SECRET from FILE")

    command = commands.add_parser(
        "join", help="Add this machine to a cluster, or replace a lost machine",
        description="Add this machine to a cluster. If the command is interrupted, run it again.")
    command.set_defaults(run=join, locked=False)
    command.add_argument("token", metavar="TOKEN", nargs="?",
                         help="A file with the token, or the token itself (default: read it from the terminal)")
    command.add_argument("--replace", metavar="N", type=int,
                         help="Take the place of the lost machine N (default: the one that had this address, if any)")
    command.add_argument("--reset", action="store_true", help="First move this machine's old data and settings aside")
    add_address_option(command)

    command = commands.add_parser("token", help="Print a token with which one machine can join within an hour")
    command.set_defaults(run=print_token)
    command.add_argument("--revoke", action="store_true", help="Cancel all unused tokens and abandoned joins instead")
    add_address_option(command)

    command = commands.add_parser("grow", help="Prepare the files of two more machines; setup --machines is easier")
    command.set_defaults(run=grow)
    for name in "this", "second", "third":
        command.add_argument(name, metavar=name.upper(), type=machine_address,
                             help=f"The IP address at which the others reach {'the ' * (name != 'this')}{name} machine")

    command = commands.add_parser("renew", help="Renew the certificates that expire soon; a timer runs this")
    command.set_defaults(run=renew)
    command.add_argument("--force", action="store_true", help="Get a new HTTPS certificate and key even if not due")

    commands.add_parser("agent", help="Keep this machine's settings and certificates current; a service runs this"
                        ).set_defaults(run=run_agent, locked=False)
    # certbot runs this while another command holds the lock.
    commands.add_parser("share-challenge").set_defaults(run=share_challenge, locked=False)
    return parser.parse_args(sys.argv[1:] or ["--help"])


def main() -> None:
    options = parse_arguments()
    if os.geteuid() != 0:
        raise Failure("run this command as root, for example with sudo")
    if not Path("/run/systemd/system").is_dir():
        raise Failure("systemd is not running on this machine, but Parley's services and timers need it")
    os.umask(0o022)  # chatd must be able to read the ACME challenges.
    for name in [name for name in os.environ if name.startswith("PARLEY_")]:
        del os.environ[name]  # They could point `parley` to another cluster.
    STATE.mkdir(exist_ok=True)
    with machine_lock() if options.locked else contextlib.nullcontext():
        options.run(options)
