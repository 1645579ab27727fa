"""What holds for all commands of `parley`: its help names them, so a new one is tried, too.

CMakeLists.txt assigns each class to a stage by name.
"""
import json
import os
import pty
import re
import shlex
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from time import gmtime, strftime, time as now
from unittest import mock

from kit import BUILD, HERE, PORT, TESTED, WORK, User, at, cli, command, lone_node, main, parley, until, zipped

NOWHERE = f"127.0.0.1:{PORT + 8}"  # Nobody listens there.
COMPLETION = Path(__file__).resolve().parents[3] / "admin/package/completion"


def run(*words, **how):
    return cli(*words, cwd=WORK, **how)


def run_all(commands):
    """Run commands that only parse their arguments. The leak check would be a third of their cost."""
    env = {**os.environ, "ASAN_OPTIONS": os.environ["ASAN_OPTIONS"] + ":detect_leaks=0"}
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(pool.map(lambda words: run(*words, env=env), commands))


def entries(usage):
    """The left column of its lines."""
    return re.findall(r"^  (\S.*?)  ", usage, re.M)


OVERVIEW, DETAILS = re.split(r"\n(?=usage: )", run("help", "--all").stdout, maxsplit=1)
COMMANDS = [re.match(r"[a-z-]+( [a-z][a-z-]*(?= |$))?", left)[0].split()
            for left in entries(OVERVIEW) if left != "version"]
GROUPS = sorted({words[0] for words in COMMANDS if len(words) > 1})
TOPICS = [[], *COMMANDS, *([group] for group in GROUPS)]


class Every(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.help = list(zip(TOPICS, run_all([*words, "--help"] for words in TOPICS)))

    def refused(self, done, code):
        self.assertEqual((done.code, json.loads(done.stderr)["exit"]), (code, code), done)

    def test_help_has_the_exit_codes_and_all_commands_of_a_group(self):
        self.assertIn(["upgrade-check"], COMMANDS)
        for words, done in self.help:
            self.assertEqual((done.code, "\nexit codes: 0 " in done.stdout), (0, True), done)
            for member in COMMANDS:
                if member[:len(words)] == words:
                    self.assertIn(" ".join(member), done.stdout if words else OVERVIEW)
        for words in ([], ["user"], ["user", "erase"]):
            self.assertEqual({run(*words, "-h").stdout, run("help", *words).stdout},
                             {run(*words, "--help").stdout})

    def test_help_all_has_the_help_of_every_command(self):
        self.assertEqual(DETAILS, "\n".join(done.stdout for _, done in self.help[1:len(COMMANDS) + 1]))

    def test_the_front_page_is_short_and_leads_to_every_command(self):
        page = run("help").stdout
        daily, groups, others = re.split(r"\n(?:Groups of|Other) commands.*\n", page.partition("\nexit codes")[0])
        self.assertLessEqual(len(entries(daily)), 22)
        self.assertLessEqual(len(page.splitlines()), 50)
        self.assertLessEqual(set(entries(groups)), set(GROUPS))
        named = {left.split()[0] for left in entries(daily + groups)} | set(others.replace(",", "").split())
        self.assertEqual(named, {words[0] for words in COMMANDS} | {"version"})

    def test_every_command_has_an_example_whose_options_are_valid(self):
        first_examples = []
        for words, done in self.help[1:len(COMMANDS) + 1]:
            examples = re.findall(rf"^    .*?parley ({' '.join(words)}\b[^;|>)\n]*)", done.stdout, re.M)
            self.assertTrue(examples, words)
            first_examples.append([*shlex.split(examples[0]), "--help"])
        for parsed, (_, done) in zip(run_all(first_examples), self.help[1:]):
            self.assertEqual(parsed.stdout, done.stdout, parsed)

    def test_the_man_page_has_every_command(self):
        stub = WORK / "parley"  # It knows only the list, which saves a run of the real program for each command.
        stub.write_text(f'#!/bin/sh\ncase $1 in *help) echo {shlex.quote(OVERVIEW)} ;; *) echo "usage: $*" ;; esac\n')
        stub.chmod(0o755)
        subprocess.check_call([COMPLETION.with_name("manual"), stub, "1", "test", WORK / "parley.1"])
        page = (WORK / "parley.1").read_text().replace("\\-", "-")
        self.assertEqual([name.split() for name in re.findall(r'\.SS "(.*) --help"', page)], COMMANDS)

    def test_the_shell_completes_commands_and_options(self):
        def completed(*words):
            script = '. "$0"; COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)); _parley; echo "${COMPREPLY[*]}"'
            path = str(BUILD) + os.pathsep + os.environ["PATH"]
            return subprocess.check_output(["bash", "-c", script, COMPLETION, "parley", *words], text=True,
                                           env={**os.environ, "PATH": path}).split()

        self.assertEqual(completed("bench", "ch"), ["chat"])
        self.assertEqual(completed("cert", ""), ["new", "show", "list", "renew", "revoke"])
        self.assertEqual(completed("org", ""), ["profile", "visibility", "addresses", "notifications",
                                                "notify-default", "second-factor", "encrypt", "retention"])
        self.assertEqual(completed("backup", "--s3"), ["--s3-endpoint", "--s3-region", "--s3-login"])

    def test_an_option_takes_its_value_behind_an_equals_sign(self):
        options = {left: words for words, done in self.help for left in entries(done.stdout)
                   if left.startswith("--") and " " in left}
        self.assertIn("--dir DIR", options)
        for done in run_all([*words, f"{left.split()[0]}=1", "-h"] for left, words in options.items()):
            option = done.words[-2].removesuffix("=1")
            self.assertTrue(done.code == 0 or f"{option} 1: " in done.stderr, done)

    def test_what_is_not_understood_is_told_in_json_on_wish(self):
        for done in run_all([*words, "--nonsense", "--json"] for words in TOPICS):
            self.refused(done, 2)
        self.refused(run("status", "\udcff", "--json"), 2)  # No UTF-8.

    def test_the_last_line_names_what_was_mistyped(self):
        export, backup = ["chat", "export", "all", "out", *HERE], ["backup", *HERE]
        for words, cause in [
                (["stauts"], '"stauts"'),
                (["--nodes", NOWHERE, "status"], "options come after the command"),
                (["cluster", "add", f"{NOWHERE},{NOWHERE}"], "without commas"),
                (["bench", "chat", "--nodes", NOWHERE], "--frontends HOST:PORT,..."),
                (["setup", "a,b,c"], "or commas"),
                (["setup", "a", "--nodes-per-machine", "3"], "at least three machines"),
                (["setup", *"abcd", "--nodes-per-machine", "17"], "at most 64"),
                (["setup", *"abcd"], "an odd number"),
                (["setup", *"abc", "--zones", "eu,u/s"], '"u/s"'),
                (["setup", "a", "--zones", "x", "y", "z"], "separate the zones with commas"),
                (["cluster", "remove", "7,8,9", *HERE], "separate the numbers with spaces"),
                (["cluster", "regions", "--round-trip", "80ms"], "digits only"),
                (["cluster", "init", "--replicas", "4"], "3 or 5"),
                (["setup", "a", "--host", "https://chat.example"], "without https://"),
                (["invite", *HERE, "--url", "chat.example"], "start with https://"),
                ([*export, "--until", "2026-02-30"], "no such day"),
                ([*export, "--since", "24-12-26"], "the year first"),
                ([*backup, "open", "--key", ""], "the value is empty"),
                ([*backup, ""], "is empty"),
                (["org", "retention", "--hot-days", "-1"], "from 0 to 36500"),
                (["org", "retention", "--hot-days", "1e3"], "from 0 to 36500"),
                (["cold", "sweep", *HERE], "--after is required"),
                (["cold", "sweep", "--after", "60"], "with a unit"),
                (["chat", "list", *HERE, "--user="], "the value is empty")]:
            with self.subTest(words):
                done = run(*words)
                self.assertEqual((done.code, cause in done.stderr.splitlines()[-1]), (2, True), done)

    def test_a_typo_gets_a_suggestion(self):
        for typed, meant in [
                ("stauts", "`parley status`"), ("STATUS", "`parley status`"), ("part", "`parley partitions`"),
                ("user lsit", "`parley user list`"), ("usr list", "`parley user list`"),
                ("clustr", "`parley cluster`"), ("help bakup", "`parley backup`"), ("hlep", "`parley help`"),
                ("retnetion", "`parley retention`"), ("backup lsit folder", "`parley backup list`"),
                ("status --jsno", "--json"), ("audit --snce=1d", "--since"), ("audit --actoin", "--action"),
                ("status --cluster-crt x", "--cluster-cert"), ("status --hlep", "--help"),
                ("frobnicate", None), ("user zap", None), ("user stauts", None), ("status extra", None),
                ("status --zap", None), ("x" * 300, None), ("status --" + "x" * 300, None)]:
            with self.subTest(typed):
                done = run(*typed.split())
                self.assertEqual((done.code, re.findall(r"did you mean (.*)\?", done.stderr)),
                                 (2, [meant] if meant else []))

    def test_a_time_may_be_written_in_the_usual_ways(self):
        for time in ("2024-02-29", "2026-12-24 18:30:05", "2026-12-24 18:30 utc", "2026-12-24T18:30:05Z"):
            self.assertEqual(run("restore", "--until", time, "-h").code, 0, time)

    def test_setup_gives_every_node_the_bucket(self):
        (WORK / "cold.login").write_text("\ufeffkey:secret\r\n")
        bucket = ["--cold-bucket", "https://s3.example/history", "--cold-bucket-login", WORK / "cold.login"]
        self.assertIn("requires --cold-bucket", run("setup", "a", *bucket[2:]).stderr)
        self.assertIn("--hot-days", run("setup", "a", "b", "c", "--dir", "cold", *bucket).stdout)
        for folder in (WORK / "cold" / machine for machine in "123"):
            self.assertIn("cold-bucket = https://s3.example/history\ncold-bucket-login = /etc/parley/cold.login\n",
                          (folder / "logd.ini").read_text())
            login = folder / "cold.login"
            self.assertEqual((login.read_text(), login.stat().st_mode & 0o777), ("key:secret\n", 0o600))

    def test_machines_with_ipv6_addresses_listen_on_them(self):
        run("setup", "fd00:1::1", "[fd00:1::2]", "192.0.2.3", "--dir", "six").ok()
        for machine, any_address in ("1", "[::]"), ("2", "[::]"), ("3", "0.0.0.0"):
            settings = (WORK / "six" / machine / "chatd.ini").read_text()
            self.assertIn(f"listen = {any_address}:8001\n", settings)
            self.assertIn("nodes = [fd00:1::1]:7001,[fd00:1::2]:7001,192.0.2.3:7001\n", settings)
        self.assertIn(f" [::1]:{PORT + 8}", run("status", "--nodes", f"[::1]:{PORT + 8}").out)

    def test_what_setup_prints_can_be_pasted(self):
        self.assertIn(f"scp '{WORK}/my setup'/1/* ", run("setup", "a", "--dir", WORK / "my setup").stdout)


class WithAChat(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.alice = User("alice")
        cls.chat = cls.alice.ask("chat.new", key=cls.__name__, title="ours")["c"]

    def table(self, new):
        """Commands that end by themselves, and whether they change the cluster. new: a word that
        was not used before."""
        chat, url = self.chat, ["--url", "https://chat.example"]
        hook = ["--chat", chat, *url]
        archive = zipped(f"{new}.zip", {"users.json": [], "channels.json": []})
        doomed = self.alice.ask("chat.new", key=f"doomed {new}")["c"]
        (WORK / "no-buckets").mkdir(exist_ok=True)
        (WORK / "no-buckets/logd.ini").touch()
        self.enterContext(mock.patch.dict(os.environ, PARLEY_CONFIG=str(WORK / "no-buckets/parley.ini")))
        (WORK / "no-buckets/parley.ini").touch()
        looking = [["status"], ["search", "status"], ["partitions"], ["retention", chat], ["user", "list"],
                   ["user", "show", "alice"], ["bot", "list"], ["org", "profile"],
                   ["org", "visibility"], ["org", "notifications"],
                   ["org", "retention"], ["audit"], ["chat", "list"], ["chat", "tail", chat],
                   ["chat", "export", chat, f"{new}-chat"], ["user", "export", "alice", f"{new}-user"],
                   ["backup", f"{new}-backup"], ["cold", "status"], ["cluster", "regions"],
                   ["chat", "restore", f"{new}-backup", chat, "--dry-run"], ["chat", "delete", doomed, "--dry-run"],
                   ["user", "erase", "alice", "--dry-run"], ["sso", "issuers"], ["namespace", "list"], ["check"]]
        changing = [["cluster", "upgrade"], ["retention", chat, "--forever"], ["invite", *url], ["check", "--repair"],
                    ["user", "add", new, *url], ["user", "reset", new, *url],
                    ["user", "role", new, "member"], ["user", "set-login", new, f"{new}@example.org"],
                    ["user", "logout", new], ["sso", "move", "https://old.example", "https://id.example"],
                    ["sso", "link", new, "https://id.example", new], ["sso", "unlink", new],
                    ["user", "mute", new, "--hours", 1], ["user", "deactivate", new],
                    ["user", "activate", new], ["user", "erase", new, "--yes"],
                    ["bot", "add", f"{new}bot"], ["bot", "token", f"{new}bot"],
                    ["bot", "remove", f"{new}bot"], ["webhook", "add", f"{new}hook", *hook],
                    ["command", "add", new, "--to", "https://bot.example", *hook],
                    ["namespace", "create", f"{new}-app"], ["namespace", "set", f"{new}-app", "--quota", "2GB"],
                    ["namespace", "rotate", f"{new}-app"], ["namespace", "remove", f"{new}-app", "--yes"],
                    ["org", "profile", "--name", "Acme"],
                    ["org", "visibility", "all"], ["org", "notifications", "text"], ["org", "retention", "--forever"],
                    ["import", archive], ["chat", "post", chat, "hello"], ["cold", "recall"],
                    ["chat", "owner", chat, "alice"], ["chat", "archive", chat], ["chat", "unarchive", chat],
                    ["chat", "delete", doomed, "--now", "--yes"], ["chat", "restore", f"{new}-backup", doomed],
                    ["backup", "restore-objects", f"{new}-backup"],
                    ["search", "rebuild", "--no-wait"], ["cluster", "regions", "--round-trip", 0]]
        stream = f"{new}-streams/s"
        changing += [["namespace", "create", f"{new}-streams"], ["stream", "append", stream, "--raw"]]
        token = run("namespace", "create", f"{new}-keys", *HERE).stdout.strip()
        (WORK / "config.key").write_text("k" * 64)
        looking += [["namespace", "tokens", f"{new}-keys"], ["vault", "list", "--key", "config.key"]]
        changing += [["namespace", "add-token", f"{new}-keys"], ["namespace", "revoke", f"{new}-keys", token]]
        team = f"team-{new}"
        changing += [["usergroup", "create", team], ["usergroup", "add", team, "alice"],
                     ["usergroup", "remove", team, "alice"], ["usergroup", "delete", team, "--yes"]]
        afterward = [["stream", "list", stream], ["stream", "info", stream], ["stream", "read", stream],
                     ["stream", "tail", stream, "--limit", 1], ["usergroup", "list"]]
        return [(words, words in changing) for words in looking + changing + afterward]


class OnACluster(WithAChat):
    def test_what_changes_a_cluster_says_which(self):
        for words, changes in self.table("plain"):
            done = run(*words, *HERE)
            said = re.search(f"using cluster [0-9a-f]{{16}} at 127.0.0.1:{PORT + 1}\n", done.stderr)
            self.assertEqual((done.code, bool(said)), (0, changes), done)

    def test_cold_history_needs_a_bucket(self):
        for words in (["org", "retention", "--hot-days", 90], ["cold", "verify"], ["cold", "sweep", "--after", "60d"]):
            done = run(*words, *HERE)
            self.assertEqual((done.code, "no node has a bucket" in done.stderr), (1, True), done)

    def test_doctor_finds_the_settings_of_a_dev_cluster(self):
        self.alice.do("push.get")  # This creates the VAPID key.
        done = run("doctor", *HERE, "--json")
        self.assertEqual((done.code, done.stderr), (0, ""), done)
        passed = {one["check"]: one["summary"] for one in json.loads(done.stdout)["checks"]
                  if one["status"] == "ok"}
        self.assertEqual(list(passed), ["proxy", "webpush"])
        self.assertIn("the VAPID key is valid", passed["webpush"])

    def test_programs_get_json_and_nothing_else(self):
        for words, _ in self.table("json"):
            done = run(*words, *HERE, "--json")
            self.assertEqual((done.code, done.stderr), (0, ""), done)
            several = words[:2] == ["chat", "tail"] or words == ["audit"]  # One in each line.
            for text in done.stdout.splitlines() if several else [done.stdout]:
                json.loads(text)

    def test_a_text_may_begin_with_dashes(self):
        texts = ["--- failed ---", "--force was used", "-1", "--\nsigned", "--json", "-h"]
        for text in texts[:4]:
            parley("chat", "post", self.chat, text)
        self.assertIn("put `--` before it", parley("chat", "post", self.chat, "--jsno", code=2))
        for text in texts[4:]:
            self.assertEqual(run("chat", "post", *HERE, self.chat, "--", text).code, 0)
        self.assertEqual([event["b"]["text"] for event in self.alice.events(self.chat)[-6:]], texts)

    def test_every_chat_argument_may_be_a_title(self):
        title, url = "Café / Q3 plans", ["--url", "https://chat.example"]
        chat = self.alice.ask("chat.new", key="titled", title=title)["c"]
        for words in [["chat", "post", title, "by title"], ["chat", "tail", title],
                      ["chat", "export", title, "titled"], ["retention", title, "--days", 9],
                      ["invite", "--channel", title, *url], ["bot", "add", "titled", "--chat", title],
                      ["webhook", "add", "in", "--chat", title, *url],
                      ["command", "add", "titled", "--to", "https://bot.example", "--chat", title, *url]]:
            self.assertEqual(run(*words, *HERE).code, 0, words)
        events = self.alice.events(chat)
        self.assertIn("by title", json.dumps(events))
        self.assertEqual(json.dumps(events).count('"users": ["bot:'), 3)
        self.assertEqual(json.loads(run("retention", chat, *HERE, "--json").stdout)["keep_ms"], 9 * 86400_000)
        audited = [json.loads(line) for line in run("audit", *HERE, "--json").stdout.splitlines()]
        self.assertEqual({entry["what"] for entry in audited if entry.get("on") == chat},
                         {"chat.post", "chat.tail", "chat.export", "keep", "invite.new", "hook.add", "command.add"})

    def test_a_title_is_never_guessed_and_an_id_wins(self):
        def new(key, title):
            return self.alice.ask("chat.new", key=key, title=title)["c"]

        def post(name):
            return run("chat", "post", name, "which one?", *HERE)

        twins, other = [new("twin1", "Twins"), new("twin2", "Twins")], new("other", "Harbor news")
        impostors = [new("impostor1", other), new("impostor2", "d/bob/alice"), new("impostor3", "u/alice")]
        for name, candidates in [("Twins", twins), ("harbor news", [other]), ("Harbor", [other]),
                                 ("Unheard of", []), ("d/bob/alice", []), ("", [])]:
            done = post(name)
            self.assertEqual((done.code, sorted(re.findall(r"c/[0-9a-f]{32}", done.stderr))),
                             (2, sorted(candidates)), done)
        self.assertEqual(run("retention", "Twins", "--days", 1, *HERE).code, 1)
        self.assertEqual(post(other).code, 0)
        self.assertEqual([chat for chat in [*twins, other, *impostors]
                          if "which one?" in json.dumps(self.alice.events(chat))], [other])
        stream = run("retention", "u/alice", *HERE)
        self.assertEqual((stream.code, impostors[2] in stream.stderr), (0, False))

    def test_a_title_is_found_among_more_groups_than_one_batch(self):
        channels = [{"id": f"C{n}", "name": f"many-{n}", "members": ["U1"]} for n in range(70)]
        archive = zipped("many.zip", {"users.json": [{"id": "U1", "name": "many"}], "channels.json": channels})
        self.assertEqual(run("import", archive, *HERE).code, 0)
        listed = json.loads(run("chat", "list", "many", *HERE, "--json").stdout)
        self.assertEqual(len(listed), 70)
        for chat in (listed[0], listed[63], listed[-1]):
            self.assertIn(chat["c"], run("retention", chat["title"], *HERE).stderr)

    def test_a_node_whose_number_nobody_knows_has_none(self):
        with lone_node(WORK / "fresh", 7):
            said = until(lambda: run("status", "--nodes", f"{at(7)},{NOWHERE}").stdout)
        self.assertIn(f"\n?     {NOWHERE} ", said)


class Slow(WithAChat):
    """These wait for real time to pass, or run very many commands, so stage smoke leaves them out."""

    def test_output_that_does_not_arrive_is_a_failure(self):
        with open("/dev/full", "w") as full:
            for words, _ in self.table("full"):
                done = run(*words, *HERE, "--json", stdout=full)
                self.assertEqual((done.code, json.loads(done.stderr)["exit"]), (1, 1), done)
        reader, writer = os.pipe()
        os.close(reader)
        for words, _ in self.table("pipe"):
            self.assertEqual(run(*words, *HERE, stdout=writer).code, 1, words)
        os.close(writer)

    def test_where_no_node_answers_each_says_so(self):
        table = self.table("nowhere")
        with ThreadPoolExecutor(len(table)) as pool:
            for done in pool.map(lambda row: run(*row[0], "--nodes", NOWHERE, "--json"), table):
                self.assertEqual((done.code, json.loads(done.stderr)["exit"]), (3, 3), done)
                self.assertIn(NOWHERE, done.stderr)

    def test_a_full_group_gets_a_slash_command_only_in_place_of_a_removed_one(self):
        def add(name):
            return run("command", "add", name, "--to", "https://bot.example", "--chat", chat, *HERE, "--json")

        chat = self.alice.ask("chat.new", key="commands", title="Commands")["c"]
        bots = [json.loads(add(f"c{i}").stdout)["user"] for i in range(50)]
        self.assertEqual(add("extra").code, 1)
        self.alice.do("chat.kick", c=chat, users=[bots[7]])
        self.assertEqual([add("extra").code, add("another").code], [0, 1])

    def test_trace_takes_a_log_in_name_and_tells_of_one_that_is_nobodys(self):
        zoe = User.joined("Zoe Miller", "z.miller")
        self.assertIn(f"tracing {zoe.id} ", run("trace", "z.miller", "--seconds", 1, *HERE).stderr)
        self.assertIn("no user matches zoey", run("trace", "zoey", "--seconds", 1, *HERE).stderr)

    def test_top_tells_who_sends_most_and_where(self):
        loud, quiet = User("loud"), User("quiet")
        loud.do("me.set", name="A Loud One")
        busy = loud.ask("chat.new", key="b", users=["quiet"])["c"]

        def watched():
            with subprocess.Popen(command("top", "--json"), stdout=subprocess.PIPE) as top:
                while top.poll() is None:
                    for who, chat in 4 * [(loud, busy)] + [(loud, "d/loud/quiet"), (quiet, busy)]:
                        who.send(chat, "more")
                told = json.load(top.stdout)
            return told["senders_whole"] and len(told["senders"]) > 1 and told["senders"]

        first, second = until(watched)
        self.assertEqual((first["name"], first["c"], second["user"]), ("A Loud One", busy, "quiet"))
        self.assertGreater(first["sent"], second["sent"])

    def test_top_since_counts_a_period_exactly(self):
        def next_second():
            at = int(now()) + 1
            until(lambda: now() > at + 0.1)
            return strftime("%Y-%m-%d %H:%M:%S", gmtime(at))

        def counts(*words):
            told = json.loads(parley("top", "--json", *words))
            self.assertTrue(told["senders_whole"])
            return [(row["user"], row["sent"], row["c"]) for row in told["senders"]]

        owl, lark = User("owl"), User("lark")
        nest = owl.ask("chat.new", key="n", users=["lark"])["c"]
        lark.send(nest, "in the evening")
        dusk = next_second()
        for _ in range(12):  # More than one page of events.
            owl.send(nest, "hoot" * 7000)
        owl.send("d/lark/owl", "are you awake?")
        lark.send(nest, "no")
        dawn = next_second()
        lark.send(nest, "in the morning")

        self.assertEqual(counts("--since", dusk, "--until", dawn), [("owl", 13, nest), ("lark", 1, nest)])
        self.assertEqual(counts("--since", dawn), [("lark", 1, nest)])
        self.assertIn(("owl", 13, nest), counts("--since", "12h"))
        self.assertIn("TOP SENDERS", parley("top", "--since", "1d"))
        for duration in ["12 hours ago", "0h30m", "1w"]:
            self.assertIn(("owl", 13, nest), counts("--since", duration))
        for wrong in ["12", "1M", "1h30", "ago", "2026-12-24-05", "2026-12-24 18:30+99"]:
            self.assertIn("expected a duration", parley("top", "--since", wrong, code=2))
        east = datetime.fromisoformat(dawn).replace(tzinfo=timezone.utc).astimezone(timezone(timedelta(hours=2)))
        self.assertEqual(counts("--since", east.isoformat()), [("lark", 1, nest)])
        self.assertIn("in the future", parley("top", "--since", f"{east:%F %T}", code=2))
        self.assertIn("requires --since", parley("top", "--until", "1h", code=2))


class LoneNode(unittest.TestCase):
    """Its node has a cluster, so `init` that gets to it has nothing to do."""
    NODE = f"127.0.0.1:{PORT + 1}"

    def init(self, *words, **how):
        return run("cluster", "init", "--nodes", self.NODE, *words, **how)

    def test_scripts_make_one_and_are_warned(self):
        done = self.init()
        self.assertEqual((done.code, "no redundancy" in done.stderr), (0, True))

    def test_one_that_the_settings_name_with_others_must_be_asked_for(self):
        named = {**os.environ, "PARLEY_NODES": f"{self.NODE},{NOWHERE},127.0.0.1:{PORT + 9}"}
        done = self.init(env=named)
        self.assertEqual((done.code, "is one of several" in done.stderr), (2, True))
        self.assertEqual(self.init("--single-node", env=named).code, 0)

    def test_people_are_asked(self):
        for answer, code in ((b"\n", 2), (b"no\n", 2), (b" Y\n", 0)):
            pid, terminal = pty.fork()
            if pid == 0:
                os.execl(TESTED / "parley", "parley", "cluster", "init", "--nodes", self.NODE)
            os.write(terminal, answer)
            self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), code)
            os.close(terminal)


main(on_dev=True)
