"""Extract the public names of a source tree and its programs, and compare them with the recorded release.

usage: names.py check|record SOURCE BUILD PORT SCRATCH (run it through compat_test)

A name is one line that starts with its kind, such as "flag parley status --json". Names come from the running programs
and the build output wherever possible. The rest is found by searching the whole tree for content, so that moving a
file does not affect the result. Only the names that the user docs show are recorded.
"""
import ast
import contextlib
import http.client
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from documented import shown, unannounced

RELEASES = Path(__file__).parent / "releases"
CHANGELOG = "admin/docs/changelog.md"
PROGRAMS = ("logd", "chatd", "parley")

# Commands whose JSON keys or audit actions the user docs show, in the order they run.
CLUSTER_COMMANDS = (
    "status", "user add Ann", "user reset Ann", "user role Ann guest", "user erase --yes Ann",
    "namespace create shop", "stream append shop/orders", "stream read shop/orders", "audit",
)

# Names that only special setups would show. They are recorded from C source, and must remain strings in a program.
STRINGS = {
    "environment": r'getenv\("(PARLEY_\w+)"',
    "audit-string": r'\{"([a-z]+\.[a-z]+)", NULL, "|\{"([a-z.]+)", [^{}]+\{(?:on|how)\}|\{"(org\.[a-z]+)", "',
    "http-header": r'\[HTTP_\w+\] = \{"([a-z-]+)"|request_field\([^,;]+,\s*"([a-z-]+)"'
                   r'|(?:"|\\r\\n)([a-z]+(?:-[a-z]+)+): ',
    "metric-string": r'"((?:logd|chatd)_[a-z_]+)"',
}


def run(*argv, **options):
    return subprocess.run([str(word) for word in argv], capture_output=True, text=True, timeout=120, **options)


def output(*argv, **options):
    result = run(*argv, **options)
    if result.returncode != 0:
        sys.exit(f"{' '.join(map(str, argv))} failed:\n{result.stdout}{result.stderr}")
    return result.stdout


def key_paths(value, prefix=""):
    """Yield the path of every key in a JSON value, such as nodes.status.level. Arrays add no step."""
    if isinstance(value, list):
        for item in value:
            yield from key_paths(item, prefix)
    elif isinstance(value, dict):
        for key, item in value.items():
            yield prefix + key
            yield from key_paths(item, f"{prefix}{key}.")


class Tree:
    """A source tree with its programs. Names that cannot be listed, only probed, are taken from `wanted`."""

    def __init__(self, source, build, port, scratch, wanted):
        self.source, self.build, self.scratch = Path(source).resolve(), Path(build).resolve(), Path(scratch)
        self.port, self.wanted, self.recording = int(port), wanted, not wanted
        self.parley = self.build / "parley"

    def wanted_of(self, kind):
        return [name[len(kind) + 1:] for name in self.wanted if name.startswith(kind + " ")]

    def files(self, pattern, folders=("admin", "chatd", "log", "raft")):
        for top in folders:
            for folder, below, names in os.walk(self.source / top):
                below[:] = [name for name in below if name != "node_modules"]
                yield from (Path(folder, name) for name in sorted(names) if re.fullmatch(pattern, name))

    def text(self, *where):
        return "\n".join(path.read_text() for path in self.files(*where))

    def protocol(self):
        """Operations, objects and their fields, from the reference that chatd prints."""
        kind, subject, table = "operation", None, None
        for line in output(self.build / "chatd", "--protocol").splitlines():
            if match := re.match(r"### (`?)([\w.]+)", line):
                kind, subject = "operation" if match[1] else "object", match[2]
                yield f"{kind} {subject}"
            elif match := re.match(r"\| (\w+) \| type ", line, re.I):
                table = match[1].lower()
            elif match := re.match(r"\| `(\w+)\??` ", line):
                yield f"{table} {subject} {match[1]}"

    def codes(self):
        """Error codes and WebSocket close codes. No program lists them, so they come from their C definitions."""
        headers = self.text(r".*\.h", ["chatd"])
        yield from (f"error {code} {name}" for code, name in re.findall(r"\bX\((\d{3}), ([A-Z]+),", headers))
        yield from (f"close {code}" for code in re.findall(r"\bCLOSE_\w+ = ([14]\d{3})\b", headers))

    @staticmethod
    def flags(usage):
        """The flags that a help text lists, each with whether it takes a value."""
        for flag, value, description in re.findall(r"^\s+(?:-\w, )?(--[a-z0-9-]+)( \S)?(.*)", usage, re.M):
            yield from ((name, bool(value)) for name in [flag, *re.findall(r"\(alias: (\S+)\)", description)])

    def daemons(self):
        """Flags of logd and chatd. Each flag with a value is also a setting of the configuration file."""
        for daemon in ("logd", "chatd"):
            for flag, has_value in self.flags(output(self.build / daemon, "--help")):
                yield f"setting {daemon} {flag[2:]}" if has_value and flag != "--config" else f"flag {daemon} {flag}"

    def commands(self):
        overview = output(self.parley, "help", "--all").partition("\nexit codes:")[0]
        for words in re.findall(r"^  ([a-z][a-z-]*(?: [a-z][a-z-]*(?= ))*)", overview, re.M):
            usage = output(self.parley, *words.split(), "--help")
            yield f"command parley {words}"
            yield from (f"command {alias}" for alias in re.findall(r"^Alias: `(.*)`", usage, re.M))
            yield from (f"flag parley {words} {flag}" for flag, _ in self.flags(usage))

    def strings(self):
        data = ""
        for program in PROGRAMS:
            output("objcopy", "-O", "binary", "--only-section=.rodata", self.build / program, self.scratch / "rodata")
            data += (self.scratch / "rodata").read_bytes().decode("latin-1")
        source = self.text(r".*\.[ch]") if self.recording else ""
        for kind, pattern in STRINGS.items():
            found = [match[match.lastindex] for match in re.finditer(pattern, source)]
            for name in found + self.wanted_of(kind):
                if name + "\0" in data or (kind == "http-header" and name + ": " in data):
                    yield f"{kind} {name}"

    def alerts(self):
        yield from (f"alert {name}" for name in re.findall(r"- alert: (\w+)", self.text(r".*\.yml", ["admin"])))

    def headers(self):
        """The functions, types, macros and constants of the headers that `cmake --install` copies."""
        rules = "".join(path.read_text() for path in self.build.glob("obj/**/cmake_install.cmake"))
        for folder, path in re.findall(r'/include/parley/(\S+)" TYPE FILE FILES "(\S+\.h)"', rules):
            header = f"{folder}/{Path(path).name}"
            code = re.sub(r'/\*.*?\*/|"[^"\n]*"', "", Path(path).read_text(), flags=re.S)
            for pattern in (r"^(?!typedef|static_assert|_)[A-Za-z][^(\n]*?\b([a-z]\w+)\(", r"^typedef [^(]*\(\*(\w+)\)",
                            r"^(?:struct|enum|union) (\w+)(?: \{|;)", r"^#define (\w*[^\W_])\b",
                            r"(?:^    |\{ |X\((?:\d+, )?)([A-Z][A-Z0-9_]+)(?: =|,| \})"):
                yield from (f"c-name {header} {name}" for name in re.findall(pattern, code, re.M))

    def python(self):
        for path in self.files(r"parley_client\.py"):
            methods = {}  # By class and name, with the inherited ones.
            for node in ast.parse(path.read_text()).body:
                if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
                    yield from (f"python {name}" for name in ast.literal_eval(node.value))
                if not isinstance(node, ast.ClassDef):
                    continue
                inherited = [one for base in node.bases for one in methods.get(ast.unparse(base), {}).values()]
                methods[node.name] = {one.name: one for one in inherited + node.body if type(one) is ast.FunctionDef}
                for method in methods[node.name].values():
                    if not node.name.startswith("_") and not re.match(r"_[a-z]", method.name):
                        yield f"python {node.name}.{method.name}"
                        yield from (f"python {node.name}.{method.name} {arg.arg}" for arg in method.args.args[1:])

    def javascript(self):
        """The exports of the npm package, and the methods of its classes."""
        packages = [path.parent / "node_modules" for path in self.files(r"package\.json")]
        for manifest in self.files(r"package\.json"):
            if json.loads(manifest.read_text()).get("name") != "parley-client":
                continue
            esbuild = next(path for folder in packages if (path := folder / ".bin/esbuild").exists())
            output(esbuild, manifest.parent / "node.js", "--bundle", "--format=esm", "--platform=node",
                   f"--outfile={self.scratch}/library.mjs",
                   env={**os.environ, "NODE_PATH": ":".join(map(str, packages))})
            script = """for (const [name, value] of Object.entries(await import('./library.mjs'))) {
                console.log(name);
                for (const member of Object.getOwnPropertyNames(value.prototype ?? {}))
                    console.log(`${name}.${member}`);
            }"""
            names = output("node", "--input-type=module", "--eval", script, cwd=self.scratch)
            yield from (f"javascript {name}" for name in names.split())

    def web(self):
        """The web client's scripts whose addresses have no content hash."""
        for path in (self.build / "web").glob("*.js"):
            if not re.search(r"-[A-Z0-9]{8}\.", path.name):
                yield f"web /{path.name}"

    def request(self, offset, method, path, body=None, token=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port + offset, timeout=60)) as connection:
            connection.request(method, path, body, {"Authorization": f"Bearer {token}"} if token else {})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def routes(self, token):
        """A route exists if chatd answers it differently from an unknown path."""
        def reaction(method, path):
            # The stream would never end, so its query is malformed. So is every body: no request has an effect.
            query = "?%" if path == "/v1/stream" else ""
            status, body = self.request(1001, method, path + query, "[" if method == "POST" else None, token)
            return status, status in (404, 405) and ('"OP"' in body or body)

        routes = set(self.wanted_of("route"))
        if self.recording:
            paths = re.findall(r'["` ](/(?:v1/[a-z./]*[a-z]|hooks/|ws\b|healthz|readyz))',
                               self.text(r".*\.[ch]|(PROTOCOL|REFERENCE)\.md", ["chatd"]))
            routes = {f"{method} {path}" for path in paths for method in ("GET", "POST")}
        unknown = {(method, under): reaction(method, under + "unknown")
                   for method in ("GET", "POST") for under in ("/", "/v1/")}
        for route in routes:
            method, path = route.split()
            if reaction(method, path) != unknown[method, "/v1/" if path.startswith("/v1/") else "/"]:
                yield f"route {route}"

    def metrics(self):
        for daemon, offset in (("logd", 201), ("chatd", 1101)):
            yield from (f"ops-route {daemon} {path}" for path in ("/metrics", "/healthz", "/readyz")
                        if self.request(offset, "GET", path)[0] != 404)
            text = self.request(offset, "GET", "/metrics")[1]
            yield from (f"metric {daemon} {name}" for name in re.findall(r"^# TYPE (\w+)", text, re.M))
            for name, labels in set(re.findall(r"^(\w+)\{(.*)\}", text, re.M)):
                yield from (f"metric {daemon} {name} {label}" for label in re.findall(r'(\w+)="', labels))

    def json_keys(self, options):
        for command in CLUSTER_COMMANDS:
            printed = output(self.parley, *command.split(), "--json", *options, input="a record for stream append\n")
            for line in printed.splitlines():
                value = json.loads(line)
                yield from (f"json {' '.join(command.split()[:2])} {path}" for path in key_paths(value))
                if command == "audit":
                    yield f"audit {value['what']}"

    def cluster(self):
        """Everything that needs a running cluster."""
        data = ("--dir", self.scratch / "data")
        try:
            output(self.parley, "dev", "--detach", "--nodes", 1, "--frontends", 1, "--partitions", 1,
                   "--port", self.port, "--web", self.scratch / "web", *data)
            token = output(self.parley, "token", "alice", *data).strip()
            # A front-end registers some time after it starts.
            while re.search(r'"front_ends": ?(\[\]|null)', run(self.parley, "status", "--json", *data).stdout):
                time.sleep(0.2)
            yield from self.json_keys(data)
            yield from self.routes(token)
            yield from self.metrics()
        finally:
            run(self.parley, "dev", "--stop", *data)

    def names(self):
        (self.scratch / "web").mkdir()
        (self.scratch / "web/index.html").write_text("An empty page makes chatd start faster.")
        parts = (self.protocol, self.codes, self.daemons, self.commands, self.strings, self.alerts, self.headers,
                 self.python, self.javascript, self.web, self.cluster)
        return {name for part in parts for name in part()}


def check(source, build, port, scratch):
    (recorded,) = RELEASES.glob("*.txt")
    wanted = set(recorded.read_text().splitlines())
    if re.search(r"^SANITIZE:\w+=.", Path(build, "CMakeCache.txt").read_text(), re.M):
        print("A sanitized build installs nothing, so the C headers are not checked.")
        wanted = {name for name in wanted if not name.startswith("c-name ")}
    missing = wanted - Tree(source, build, port, scratch, wanted).names()
    lost = unannounced(missing, Path(source, CHANGELOG).read_text(), recorded.stem)
    for name in sorted(missing):
        print(f"MISSING: {name}" if name in lost else f"removed: {name}")
    if lost:
        print(f"Restore each missing name, or give its upgrade step in {CHANGELOG}, with the name as code.")
    print(f"{len(wanted)} names of {recorded.stem}, {len(missing - lost)} removed, {len(lost)} missing")
    return 1 if lost or not wanted else 0


def record(source, *rest):
    names = Tree(source, *rest, wanted=()).names()
    # A message that starts with a setting's name looks like an HTTP header.
    names -= {"http-header " + name.split()[2] for name in names if name.startswith("setting ") and "-" in name}
    print(*sorted(shown(names, Path(source))), sep="\n")


if __name__ == "__main__":
    sys.exit({"check": check, "record": record}[sys.argv[1]](*sys.argv[2:]))
