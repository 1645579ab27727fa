"""Extract the public names of a source tree and its programs, and compare them with the recorded releases.

usage: names.py check|record SOURCE BUILD PORT SCRATCH (run it through compat_test)

A name is one line that starts with its kind, such as "flag parley status --json". Names come from the running programs
and the build output wherever possible. The rest is found by searching the whole tree for content, so that moving a
file or rewording the help does not affect the result.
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

RELEASES = Path(__file__).parent / "releases"
PROGRAMS = ("logd", "chatd", "parley")

# Commands whose JSON keys and audit actions are compared, in the order they run. A release that lacks one skips it.
CLUSTER_COMMANDS = (
    "status", "top", "partitions", "invite", "user add Ann", "user list", "user show Ann", "user reset Ann",
    "user role Ann member", "user silence Ann --hours 1", "user deactivate Ann", "user activate Ann",
    "bot add robot", "bot list", "bot token robot", "bot remove robot",
    "hook add alerts --chat {chat}", "command add ping --chat {chat} --to https://ping.invalid/",
    "org people all", "org notices text", "org keep groups --days 9", "keep {chat} --days 9",
    "chat post {chat} hello", "chat tail {chat}", "chat list", "chat export {chat} {scratch}/chat",
    "user export alice {scratch}/alice", "backup {scratch}/backup", "backup revocations {scratch}/backup",
    "hold add {chat}", "hold list", "hold lift {chat}", "user logout Ann", "search status",
    "namespace create shop", "namespace set shop --quota 2GiB", "namespace rotate shop", "namespace list",
    "namespace add-token shop", "namespace tokens shop",
    "stream append shop/orders", "stream read shop/orders --consumer billing", "stream info shop/orders",
    "stream list shop", "namespace remove shop --yes", "audit",
)
OFFLINE_COMMANDS = (
    "backup list {scratch}/backup", "backup verify {scratch}/backup", "log stat {node}", "log verify {node}",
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
            elif line.startswith("    C {") and kind == "operation" and self.recording:
                # 8066e5a has no tables, only an example request and a list of the answer's fields.
                with contextlib.suppress(ValueError):
                    yield from (f"request {subject} {field}" for field in json.loads(line[6:])[subject])
            elif line.startswith("ok: ") and line != "ok: nothing":
                yield from (f"answer {subject} {field}" for field in re.findall(r"\w+", line[4:]))

    def codes(self):
        """Error codes and WebSocket close codes. No program lists them, so they come from their C definitions."""
        headers = self.text(r".*\.h", ["chatd"])
        yield from (f"error {code} {name}" for code, name in re.findall(r"\bX\((\d{3}), ([A-Z]+),", headers))
        yield from (f"close {code}" for code in re.findall(r"\bCLOSE_\w+ = ([14]\d{3})\b", headers))

    def flags(self, command, usage):
        """The flags that a command's help lists, and the wanted ones that it accepts without listing them."""
        listed = set(re.findall(r"^\s+(?:-\w, )?(--[a-z0-9-]+)", usage, re.M))
        program, *words = command.split()

        def reaction(flag):
            # If the flag takes a value, the second --help still keeps the command from running.
            result = run(self.build / program, *words, flag, "--help", "--help")
            # A suggestion does not mean that the flag was accepted.
            return re.sub(r"; did you mean [^?]*\?", "", result.stdout + result.stderr).replace(flag, "FLAG")

        unlisted = {"--" + flag for flag in (name[len(command) + 3:] for name in self.wanted_of("flag")
                                             if name.startswith(command + " --"))} - listed
        for flag in listed | {flag for flag in unlisted if reaction(flag) != reaction("--no-such-flag")}:
            yield f"flag {command} {flag}"

    def daemons(self):
        """Flags of logd and chatd. Each flag with a value is also a setting of the configuration file."""
        for daemon in ("logd", "chatd"):
            usage = output(self.build / daemon, "--help")
            yield from self.flags(daemon, usage)
            settings = set(re.findall(r"^\s+--([a-z0-9-]+) \S", usage, re.M)) - {"config"}
            settings |= set(re.findall(r"^\s+--\S+ \S.*\(alias: --([a-z0-9-]+)\)$", usage, re.M))
            yield from (f"setting {daemon} {name}" for name in settings)

    def commands(self):
        commands = set(self.wanted_of("command"))
        if self.recording:
            overview = output(self.parley, "help", "--all").partition("\nexit codes:")[0]
            listed = re.findall(r"^  ([a-z][a-z-]*(?: [a-z][a-z-]*(?= ))*)", overview, re.M)
            commands = {"parley " + words for words in listed}
        usages = {command: run(self.parley, *command.split()[1:], "--help") for command in commands}
        for command, usage in usages.items():
            # Without the command `backup list`, those words would still show the help of `backup FOLDER`.
            parent = usages.get(command.rpartition(" ")[0])
            if usage.returncode == 0 and (parent is None or parent.stdout != usage.stdout):
                yield f"command {command}"
                yield from self.flags(command, usage.stdout)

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
        """The headers that `cmake --install` copies, with their functions, types, macros and constants."""
        rules = "".join(path.read_text() for path in self.build.glob("obj/**/cmake_install.cmake"))
        for folder, path in re.findall(r'/include/parley/(\S+)" TYPE FILE FILES "(\S+\.h)"', rules):
            header = f"{folder}/{Path(path).name}"
            code = re.sub(r'/\*.*?\*/|"[^"\n]*"', "", Path(path).read_text(), flags=re.S)
            yield f"c-header {header}"
            for pattern in (r"^(?!typedef|static_assert|_)[A-Za-z][^(\n]*?\b([a-z]\w+)\(", r"^typedef [^(]*\(\*(\w+)\)",
                            r"^(?:struct|enum|union) (\w+)(?: \{|;)", r"^#define (\w*[^\W_])\b",
                            r"(?:^    |\{ |X\()([A-Z][A-Z0-9_]+)(?: =|,| \})"):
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
        """The exports of the npm package, and those methods of its classes that its README shows."""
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
            readme = (manifest.parent / "README.md").read_text().lower()
            yield from (f"javascript {name}" for name in names.split()
                        if "." not in name or not self.recording or name.lower() + "(" in readme)

    def web_folder(self):
        """8066e5a served its sources as they were."""
        return next(path for path in (self.build / "web", self.source / "chatd/web") if (path / "index.html").exists())

    def web(self):
        """The web client's files whose addresses have no content hash, and the exports of its modules."""
        for path in self.web_folder().iterdir():
            if re.search(r"-[A-Z0-9]{8}\.|\.(br|gz)$|^package\.json$", path.name) or path.is_dir():
                continue
            yield f"web {path.name}"
            code = path.read_text() if path.suffix == ".js" else ""
            names = re.findall(r"^export (?:async )?(?:class|const|function) (\w+)", code, re.M)
            for listed in re.findall(r"\bexport ?\{([^}]*)\}", code):
                names += re.findall(r"(\w+)\s*(?:,|$)", listed)
            yield from (f"web {path.name} {name}" for name in names)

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
            paths += ["/v1/" + name.split()[1] for name in self.protocol() if name.startswith("operation ")]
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

    def json_keys(self, commands, options, **values):
        known = self.wanted_of("json")
        for template in commands:
            words = [word.format(scratch=self.scratch, **values) for word in template.split()]
            result = run(self.parley, *words, "--json", *options, input="a record for stream append\n")
            command = " ".join(word for word in template.split()[:2] if word[0] != "{")
            if result.returncode != 0 and any(name.startswith(command + " ") for name in known):
                print(f"parley {' '.join(words)} failed: {result.stderr}", end="")
            for line in result.stdout.splitlines() if result.returncode == 0 else ():
                value = json.loads(line)
                yield from (f"json {command} {path}" for path in key_paths(value))
                if command == "audit":
                    yield f"audit {value['what']}"

    def cluster(self):
        """Everything that needs a running cluster."""
        data = ("--dir", self.scratch / "data")
        try:
            output(self.parley, "dev", "--detach", "--nodes", 1, "--fronts", 1, "--partitions", 1,
                   "--port", self.port, "--web", self.scratch / "web", *data)
            token = output(self.parley, "token", "alice", *data).strip()
            status, body = self.request(1001, "POST", "/v1/chat.new", '{"key":"k","title":"T","users":["bob"]}', token)
            chat = json.loads(body)["c"] if status == 200 else "c/none"
            for words in ["status"], ["search", "status"]:  # A front-end registers some time after it starts.
                while re.search(r'"front_ends": ?(\[\]|null)', run(self.parley, *words, "--json", *data).stdout):
                    time.sleep(0.2)
            yield from self.json_keys(CLUSTER_COMMANDS, data, chat=chat)
            yield from self.routes(token)
            yield from self.metrics()
        finally:
            run(self.parley, "dev", "--stop", *data)
        node = next(path for path in data[1].iterdir() if path.is_dir() and path.name.startswith(("node", "logd")))
        yield from self.json_keys(OFFLINE_COMMANDS, (), node=node)

    def names(self):
        (self.scratch / "web").mkdir()
        (self.scratch / "web/index.html").write_text("An empty page makes chatd start faster.")
        parts = (self.protocol, self.codes, self.daemons, self.commands, self.strings, self.alerts, self.headers,
                 self.python, self.javascript, self.web, self.cluster)
        return {name for part in parts for name in part()}


def check(source, build, port, scratch):
    recorded = {path.stem: path.read_text().splitlines() for path in sorted(RELEASES.glob("*.txt"))}
    wanted = set().union(*recorded.values())
    if re.search(r"^SANITIZE:\w+=.", Path(build, "CMakeCache.txt").read_text(), re.M):
        print("A sanitized build installs nothing, so the C headers are not checked.")
        wanted = {name for name in wanted if not name.startswith("c-")}
    missing = wanted - Tree(source, build, port, scratch, wanted).names()
    for name in sorted(missing):
        print(f"MISSING: {name} (in {', '.join(release for release, names in recorded.items() if name in names)})")
    print(f"{len(wanted)} names of {len(recorded)} releases, {len(missing)} missing")
    return 1 if missing or not wanted else 0


if __name__ == "__main__":
    if sys.argv[1] == "check":
        sys.exit(check(*sys.argv[2:]))
    print(*sorted(Tree(*sys.argv[2:], wanted=()).names()), sep="\n")
