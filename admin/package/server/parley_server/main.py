"""The command line."""
import argparse
import fcntl
import os
from pathlib import Path

from .arguments import backup_folder, host_name, machine_address, single_word
from .backups import prune
from .grow import grow
from .paths import BACKUP_KEY, STATE
from .setup import renew, setup
from .system import Failure


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Run Parley on one machine, with HTTPS and backups.",
                                     epilog="example: parley-server setup chat.example.org")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    command = commands.add_parser(
        "setup", help="Start Parley with HTTPS and backups, and invite the first administrator",
        description="Start Parley with HTTPS and backups, and invite the first administrator. It is safe to run this "
        "command again. By running it, you accept the terms of service of the certificate authority.")
    command.set_defaults(run=setup)
    command.add_argument("host", metavar="HOST", type=host_name, help="The DNS name that points to this machine")
    command.add_argument("--email", metavar="ADDRESS", help="Give the certificate authority this contact address")
    command.add_argument("--acme-server", metavar="URL", help="Use this ACME directory (default: Let's Encrypt)")
    command.add_argument("--backup-dir", metavar="DIR", type=backup_folder,
                         help="Write backups to DIR, or to s3://BUCKET/NAME (default: /var/backups/parley)")
    command.add_argument("--restore", metavar="FOLDER",
                         help="Start from the newest backup in FOLDER or s3://BUCKET/NAME, with its settings. Its "
                         f"key must be in {BACKUP_KEY}")
    command.add_argument("--s3-endpoint", metavar="URL", type=single_word, help="Use the S3 server at URL")
    command.add_argument("--s3-region", metavar="NAME", type=single_word,
                         help="Set the bucket's region (default: us-east-1)")
    command.add_argument("--s3-login", metavar="FILE", help="Read the bucket's KEY-ID:SECRET from FILE")

    command = commands.add_parser("grow", help="Prepare this machine and two others to form a cluster of three")
    command.set_defaults(run=grow)
    for name in "this", "second", "third":
        command.add_argument(name, metavar=name.upper(), type=machine_address,
                             help=f"The IP address at which the others reach {'the ' * (name != 'this')}{name} machine")

    commands.add_parser("renew", help="Renew the certificates that expire soon; a timer runs this twice a day"
                        ).set_defaults(run=renew)
    commands.add_parser("prune", help="Delete old months of backups; runs after each nightly verification"
                        ).set_defaults(run=prune)
    return parser.parse_args()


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
    with open(os.open(STATE / "lock", os.O_WRONLY | os.O_CREAT, 0o600), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        options.run(options)
