"""`parley-server grow`, which prepares two more machines that run without the agent. `join` supersedes it."""
import argparse
import shlex
import shutil
from pathlib import Path

from .certificates import certificates_of, holder_name, issue
from .cluster import Cluster
from .files import change, own_number, read, require_setup, saved, values, write
from .network import is_own_address, with_port
from .node import open_node
from .paths import ETC, MANUAL
from .system import Failure, run

# Nothing can renew the certificates on other machines, and their expiry would stop the whole cluster.
OTHER_MACHINES_DAYS = 3650  # `parley cert new` shortens this to the lifetime of the certificate authority.


def prepare_machines(machines: list[str], folder: Path) -> None:
    """Write the files of machines 2 and 3 as `parley setup` does, but with certificates from this cluster's CA."""
    draft = folder.with_name(folder.name + ".new")
    shutil.rmtree(draft, ignore_errors=True)
    run("parley", "setup", *machines, "--host", saved("host"), "--dir", draft)
    shutil.rmtree(draft / "1")
    for name in "ca.pem", "ca.key":
        (draft / name).unlink()
    for machine in 2, 3:
        write(draft / f"{machine}/ca.pem", read(ETC / "ca.pem"))
        for name, role in certificates_of(machine).items():
            write(draft / f"{machine}/{name}.pem",
                  issue(holder_name(name, machine), [*role, "--days", str(OTHER_MACHINES_DAYS)]))
    draft.rename(folder)


def grow(options: argparse.Namespace) -> None:
    require_setup()
    machines = [options.this, options.second, options.third]
    nodes = [with_port(machine, 7001) for machine in machines]
    folder = Path("parley-grow").absolute()
    if not is_own_address(machines[0]):
        raise Failure(f"this machine has no address {machines[0]}; list its own address first")
    if len(Cluster().status().nodes) > 1:
        raise Failure(f'this cluster already has several nodes; see "Add nodes" in {MANUAL}/scaling.md')
    if own_number() != 1 or (ETC / "shared.ini").exists() and values(ETC / "shared.ini", r"[^=#;\s]+"):
        raise Failure("the new machines would lack the settings that this cluster stores. Run "
                      f"`parley-server setup {saved('host')} --machines 3` instead.")
    if not folder.exists():
        prepare_machines(machines, folder)
    elif (values(folder / "2/parley.ini", "nodes") != [",".join(nodes)]
          or read(folder / "2/ca.pem") != read(ETC / "ca.pem")):
        raise Failure(f"{folder} was written for other addresses or another cluster; move it away first")

    open_node(machines[0])
    change(ETC / "chatd.ini", {"nodes": [",".join(nodes)]})

    print(f"This node now accepts other nodes at {machines[0]}. Open TCP ports 7001 and 7101 between the machines.\n"
          "Install parley, parley-logd and parley-chatd on the new machines, then run these commands here:")
    for number, machine in enumerate(machines[1:], 2):
        print(f"  ssh root@{machine} 'test ! -e {ETC}/data.key' && scp {shlex.quote(str(folder))}/{number}/* "
              f"root@{f'[{machine}]' if ':' in machine else machine}:{ETC}/\n"
              f"  ssh root@{machine} 'cd {ETC} && chown -R parley: . && chown root . operator.pem parley.ini && "
              "systemctl enable --now logd'")
    print(f"  parley cluster add {nodes[1]} {nodes[2]}\n"
          f"  sed -i 's/^nodes = .*/nodes = {','.join(nodes)}/' {ETC}/parley.ini\n"
          f"Then move {folder} to a safe place: it has a copy of each new machine's data key.")
