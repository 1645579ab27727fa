"""Incoming webhooks with real senders: curl, and Prometheus Alertmanager."""
import hmac
import http.server
import json
import os
import re
import subprocess
import threading
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import parse_qs, urlencode

from kit import FRONT, HERE, PORT, WORK, User, cli, dev, helper, main, request, serve, until
from kit.group_dm import status

MANUAL = Path(__file__).resolve().parents[3] / "admin/docs/integrations.md"
ALERTMANAGER = f"127.0.0.1:{PORT + 9}"
ATTACHED = "\n\u2026 (the full text is attached)"
dev(env={**os.environ, "CHATD_WORKERS": "2"}).ok()
ALICE = User("alice")


class Webhook:
    """A new group of Alice's with a webhook."""

    def __init__(self, name, *options):
        self.chat = ALICE.ask("chat.new", key=name, title=name)["c"]
        added = json.loads(helper("webhook", "add", name, "--chat", self.chat, "--url", FRONT, "--json", *options))
        self.url, self.bot, self.secret = added["url"], added["user"], added.get("secret")

    def messages(self):
        return [event for event in ALICE.events(self.chat) if event["k"] == "msg"]

    def texts(self):
        return [event["b"]["text"] for event in self.messages()]

    def attached(self, event: dict) -> str:
        (file,) = event["media"]
        return request(f"/v1/files/{file['id']}", None, ALICE.auth)[2].decode()

    def shell(self, line, body=b""):
        """Run a shell command in which URL stands for the webhook, and return its output."""
        line = line.replace("curl ", "curl -q -sS --noproxy '*' ").replace("URL", self.url)
        return subprocess.run(["bash", "-c", line.encode(errors="surrogateescape")], input=body,
                              stdout=subprocess.PIPE, check=True, timeout=60).stdout.decode()


class LeakedUrl(unittest.TestCase):
    def test_bot_token_replaces_it(self) -> None:
        hook = Webhook("leaked")
        post = """curl URL -d '{"text":"hello"}'"""
        renewed = cli("bot", "token", "leaked", *HERE).ok()
        self.assertRegex(renewed.stdout, "^bot:")
        self.assertRegex(renewed.stderr, "URL is unchanged.*--new-url")
        self.assertEqual(hook.shell(post), "ok")
        url = helper("bot", "token", "leaked", "--new-url", "--url", FRONT).strip()
        self.assertEqual(hook.shell(post), "no_service")
        hook.url = url
        self.assertEqual((hook.shell(post), hook.texts()), ("ok", ["hello", "hello"]))


class Curl(unittest.TestCase):
    def test_bodies_as_scripts_write_them_are_posted(self):
        hook = Webhook("scripts")
        cases = {
            "curl URL -d '{\"text\":\"one\n\ttwo\"}'": "one\n\ttwo",
            "curl URL -d '{\"text\":\"caf\udce9\"}'": "caf\ufffd",
            "curl URL -d '{\"text\":\"cut \\ud83d\"}'": "cut \ufffd",
            "curl URL -d 'payload={\"text\":\"95% & C++\"}'": "95% & C++",
            "curl URL -F channel=ops -F 'payload={\"text\":\"a form\"}'": "a form",
            "curl URL/ -d '{\"text\":\"a slash\"}'": "a slash",
        }
        self.assertEqual([hook.shell(line) for line in cases], ["ok"] * len(cases))
        self.assertEqual(hook.texts(), list(cases.values()))

    def test_the_commands_in_the_manual_work(self):
        hook = Webhook("manual")
        section = MANUAL.read_text().split("\n## Incoming webhooks\n")[1].split("\n## ")[0]
        lines = re.findall(r"(?<=\$ )curl .*|(?<=`)curl URL[^`]*", section)
        self.assertGreaterEqual(len(lines), 2)
        for line in lines:
            self.assertEqual(hook.shell(re.sub(r"https://\S+/hooks/\S+", "URL", line)), "ok", line)
        self.assertEqual(len(hook.texts()), len(lines))

    def test_a_mebibyte_becomes_a_file(self):
        hook = Webhook("large")
        body = json.dumps({"username": "n" * 500, "text": '"quoted"\n' * 87000}).ljust(2**20).encode()
        post = "curl URL --data-binary @- -w ' %{http_code}'"
        self.assertEqual(hook.shell(post, body), "ok 200")
        self.assertEqual(hook.shell(post + " -H 'Transfer-Encoding: chunked'", body), "ok 200")
        self.assertRegex(hook.shell(post, body + b" "), r"1 MiB\s+413")
        first, second = [event["b"] for event in hook.messages()]
        self.assertEqual((first, first["as"]), (second, "n" * 64))
        self.assertTrue(first["text"].endswith('\n"quoted"' + ATTACHED))
        self.assertEqual(hook.attached(hook.messages()[1]), ('"quoted"\n' * 87000).strip())

    def test_a_long_text_is_posted_once_if_it_is_repeated(self) -> None:
        hook, text = Webhook("repeated"), "a_b *c\n" * 3000 + "end"
        body = json.dumps({"text": text}).encode()
        with ThreadPoolExecutor(4) as pool:
            answers = pool.map(lambda _: request(hook.url, body, {"Idempotency-Key": "1"})[2], range(4))
        self.assertEqual(list(answers), [b"ok"] * 4)
        self.assertEqual([hook.attached(event) for event in hook.messages()], [text])

    def test_slow_mode_says_how_long_to_wait_and_spares_an_admin(self):
        hook = Webhook("slow")
        ALICE.do("chat.set", c=hook.chat, settings={"pace": 3600})
        post = "curl URL -d '{\"text\":\"a\"}' -w ' %header{retry-after}'"
        self.assertEqual(hook.shell(post), "ok ")
        # Each worker of the front-end may let one message through.
        self.assertRegex(until(lambda: hook.shell(post).removeprefix("ok ")), r"^rate_limited 3\d{3}$")
        ALICE.do("chat.role", c=hook.chat, users=[hook.messages()[0]["u"]], role="admin")
        self.assertEqual(until(lambda: hook.shell(post) == "ok "), True)

    def test_plain_mentions_notify_only_if_the_webhook_allows_them(self):
        quiet, allowed = Webhook("quiet"), Webhook("allowed", "--mentions")
        # Above 100 members, ordinary members may not mention everyone.
        ALICE.do("chat.add", c=allowed.chat, users=[f"user{i}" for i in range(100)])
        for hook in quiet, allowed:
            body = {"text": "`@here` <@alice> " + "word " * 4000 + "@channel"}
            self.assertEqual(request(hook.url, json.dumps(body).encode())[2], b"ok")
        self.assertEqual(quiet.messages()[0]["ment"], ["alice"])
        self.assertEqual(allowed.messages()[0]["ment"], ["alice", "@all"])


class Bots(unittest.TestCase):
    def test_a_bot_may_mention_everyone_in_a_large_channel(self) -> None:
        chat = ALICE.ask("chat.new", key="crowd", title="Crowd", users=[f"user{i}" for i in range(100)])["c"]
        added = json.loads(helper("bot", "add", "Pager", "--chat", chat, "--json"))
        User(added["user"], added["token"]).do("send", c=chat, key="1", k="msg", b={"text": "down"}, ment=["@all"])
        self.assertEqual(ALICE.events(chat)[-1]["mentions"], ["@all"])

    def test_only_people_are_given_a_channel(self) -> None:
        hook = Webhook("owned")
        self.assertEqual(status(ALICE.ask("chat.owner", c=hook.chat, user=hook.bot)), 422)
        self.assertIn("is a bot", cli("chat", "owner", hook.chat, hook.bot, *HERE).stderr)

        added = json.loads(helper("bot", "add", "Founder", "--json"))
        bot = User(added["user"], added["token"])
        chat = bot.ask("chat.new", key="own", title="Founded", users=["alice"])["c"]
        bot.do("chat.role", c=chat, users=["alice"], role="admin")
        ALICE.do("chat.owner", c=chat, user="alice")
        self.assertEqual(ALICE.ask("chat.get", c=chat)["role"], "owner")


class Formats(unittest.TestCase):
    SITE = "https://github.example"
    COMMON = {"repository": {"full_name": "acme/app", "html_url": f"{SITE}/acme/app"},
              "sender": {"login": "dev", "html_url": f"{SITE}/dev"}}
    REPOSITORY = f"[acme/app]({SITE}/acme/app): "
    SENDER = f"{REPOSITORY}[dev]({SITE}/dev) "

    def deliver(self, hook: Webhook, event: str, payload: dict, form: bool = False, **headers: str) -> tuple[int, str]:
        text = json.dumps(payload | self.COMMON)
        body = (urlencode({"payload": text}) if form else text).encode()
        code, _, answer = request(hook.url, body, {
            "Content-Type": "application/x-www-form-urlencoded" if form else "application/json",
            "X-GitHub-Event": event, "X-GitHub-Delivery": str(uuid.uuid4()),
            "X-Hub-Signature-256": "sha256=" + hmac.new(hook.secret.encode(), body, "sha256").hexdigest()} | headers)
        return code, answer.decode()

    def test_markdown_keeps_headings_tables_and_italics(self) -> None:
        hook = Webhook("markdown", "--format", "markdown")
        text = "#### Nightly build\n*Two* tests failed\n\n| test | result |\n|---|---|\n| a | **bad** |"
        for body in {"text": text}, {"attachments": [{"text": text}]}:
            self.assertEqual(request(hook.url, json.dumps(body).encode())[2], b"ok")
        self.assertEqual([event["b"] for event in hook.messages()], [{"text": text}] * 2)

    def test_github_events_are_shown_or_ignored(self) -> None:
        hook, url = Webhook("events", "--format", "github"), f"{self.SITE}/x"
        item = {"number": 7, "title": "Fix it", "html_url": url}
        run = {"run_number": 3, "name": "CI", "html_url": url, "head_branch": "main"}
        commits = [{"message": f"Step {i}\n\nDetails", "url": url} for i in range(6)]
        cases = [
            ("ping", {"zen": "Hello"}, None),
            ("star", {"action": "created"}, None),
            ("push", {"ref": "refs/heads/main", "compare": url, "commits": commits, "forced": True},
             f"{self.SENDER}force-pushed [6 commits]({url}) to `main`"
             + "".join(f"\n- [Step {i}]({url})" for i in range(5)) + "\n- \u2026"),
            ("push", {"ref": "refs/heads/old", "deleted": True, "commits": []},
             f"{self.SENDER}deleted the branch `old`"),
            ("push", {"ref": "refs/tags/v1", "created": True, "commits": []}, f"{self.SENDER}created the tag `v1`"),
            ("pull_request", {"action": "closed", "pull_request": item | {"merged": True}},
             f"{self.SENDER}merged the pull request [#7 Fix it]({url})"),
            ("pull_request", {"action": "synchronize", "pull_request": item}, None),
            ("issues", {"action": "opened", "issue": item}, f"{self.SENDER}opened the issue [#7 Fix it]({url})"),
            ("issues", {"action": "closed", "issue": item | {"title": "a\u2063_b_\u2063c\n# d"}},
             f"{self.SENDER}closed the issue [#7 a_b_c]({url})"),
            ("release", {"action": "created", "release": {"tag_name": "v1", "html_url": url}}, None),
            ("release", {"action": "published", "release": {"name": None, "tag_name": "v1", "html_url": url}},
             f"{self.SENDER}published the release [v1]({url})"),
            ("workflow_run", {"action": "completed", "workflow_run": run | {"conclusion": "success"}}, None),
            ("workflow_run", {"action": "completed", "workflow_run": run | {"conclusion": "failure"}},
             f"\U0001f534 {self.REPOSITORY}the workflow run [#3 CI]({url}) failed on `main`"),
        ]
        for i, (event, payload, text) in enumerate(cases):
            self.assertEqual(self.deliver(hook, event, payload, form=i % 2 == 1), (200, "ok" if text else "ignored"))
        self.assertEqual(hook.texts(), [text for *_, text in cases if text])

    def test_github_needs_its_signature_and_is_posted_once(self) -> None:
        hook = Webhook("signed", "--format", "github")
        issue = {"action": "opened", "issue": {"number": 1, "title": "<!channel> @channel <@alice>"}}
        for signature in "", "sha256=" + "0" * 64:
            self.assertEqual(self.deliver(hook, "issues", issue, **{"X-Hub-Signature-256": signature}),
                             (403, "invalid_signature"))
        # A new URL keeps the format and the secret.
        hook.url = FRONT + ALICE.ask("bot.adopt", user=hook.bot, c=hook.chat)["path"]
        for _ in range(2):
            self.assertEqual(self.deliver(hook, "issues", issue, **{"X-GitHub-Delivery": "1"}), (200, "ok"))
        (event,) = hook.messages()
        self.assertEqual(event["b"]["text"], f"{self.SENDER}opened the issue `#1 <!channel> @channel <@alice>`")
        self.assertNotIn("ment", event)


class Charsets(unittest.TestCase):
    # In Shift_JIS, the second byte of the first two characters is a backslash.
    TEXTS = {"windows-1251": "Сервер упал", "windows-1250": "Serwer padł, příliš", "Shift_JIS": "ソ表サーバー停止"}
    FORM = "application/x-www-form-urlencoded"

    @staticmethod
    def as_json(text, **more):
        return json.dumps({"text": text, **more}, ensure_ascii=False)

    @staticmethod
    def post(url, body, content_type, headers=()):
        status, _, answer = request(url, body, {"Content-Type": content_type, **dict(headers)})
        return status, answer.decode()

    def test_a_webhook_reads_the_declared_charset(self):
        for charset, text in self.TEXTS.items():
            with self.subTest(charset):
                hook, payload = Webhook(charset), self.as_json(text)
                part = (f'--x\r\nContent-Type: text/plain; charset={charset}\r\n'
                        f'Content-Disposition: form-data; name="payload"\r\n\r\n{payload}\r\n--x--\r\n')
                for body, content_type in [
                        (payload, f"application/json; charset={charset}"),
                        (urlencode({"payload": payload}, encoding=charset), f'{self.FORM};Charset="{charset}"'),
                        (part, "multipart/form-data; boundary=x")]:
                    self.assertEqual(self.post(hook.url, body.encode(charset), content_type), (200, "ok"))
                self.assertEqual(hook.texts(), [text] * 3)

    def test_an_alert_arrives_despite_a_wrong_or_vague_charset(self):
        hook, payload = Webhook("mislabeled"), self.as_json("café")
        cases = [("utf-8", "utf8mb4", "café"), ("latin-1", "no-such-charset", "caf\ufffd"),
                 ("latin-1", "utf-8", "caf\ufffd"), ("latin-1", "Shift_JIS", "caf\ufffd"),
                 ("utf-8-sig", "windows-1251", "café"), ("utf-16", "utf-8", "café"),
                 ("utf-16-le", "utf-16", "café"), ("utf-8", "utf-16", "café")]
        for actual, declared, _ in cases:
            answer = self.post(hook.url, payload.encode(actual), f"application/json; charset={declared}")
            self.assertEqual(answer, (200, "ok"), (actual, declared))
        self.assertEqual(hook.texts(), [text for *_, text in cases])

    def test_an_unreadable_body_is_refused_with_the_cause(self):
        hook, payload = Webhook("unreadable"), self.as_json("エラー表")
        for actual, declared in ("utf-16-le", "UTF-8"), ("utf-16-be", "UTF-16LE"), ("Shift_JIS", "UTF-8"):
            status, answer = self.post(hook.url, payload.encode(actual), f"application/json; charset={declared}")
            self.assertEqual(status, 400)
            self.assertRegex(answer, f"^invalid_payload: .*read as {declared}.*Content-Type")
        self.assertEqual(self.post(hook.url, b"down", "application/json; charset=utf-8"), (400, "invalid_payload"))

    def test_the_slack_api_reads_the_declared_charset(self):
        hook = Webhook("api")
        token = {"Authorization": "Bearer " + helper("bot", "add", "Poster", "--chat", hook.chat).strip()}
        for charset, text in self.TEXTS.items():
            blocks = json.dumps([{"type": "markdown", "text": text}], ensure_ascii=False)
            for body, content_type in [
                    (self.as_json(text, channel=hook.chat), "application/json"),
                    (urlencode({"channel": hook.chat, "text": text}, encoding=charset), self.FORM),
                    (urlencode({"channel": hook.chat, "blocks": blocks}, encoding=charset), self.FORM)]:
                _, answer = self.post("/hooks/api/chat.postMessage", body.encode(charset),
                                      f"{content_type}; charset={charset}", token)
                self.assertTrue(json.loads(answer)["ok"], answer)
        self.assertEqual(hook.texts(), [text for text in self.TEXTS.values() for _ in range(3)])
        crowded = urlencode({f"field{i}": "x" for i in range(1001)}).encode()
        self.assertIn("invalid_form_data", self.post("/hooks/api/auth.test", crowded, self.FORM, token)[1])

    def test_responses_to_a_command_are_read_in_their_charset(self):
        hook, case, urls = Webhook("commands"), self, []

        class Server(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
                content_type, charset = form["text"][0].split()
                text = case.TEXTS[charset]
                urls.extend(form["response_url"])
                self.send_response(200)
                self.send_header("Content-Type", f"{content_type}; charset={charset}")
                self.end_headers()
                self.wfile.write((text if content_type == "text/plain" else case.as_json(text)).encode(charset))

        server = http.server.HTTPServer(("127.0.0.1", 0), Server)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        helper("command", "add", "status", "--chat", hook.chat, "--format", "slack", "--url", FRONT,
               "--to", f"http://127.0.0.1:{server.server_port}/")
        for charset, text in self.TEXTS.items():
            for content_type in "application/json", "text/plain":
                answer = ALICE.ask("command", c=hook.chat, name="status", text=f"{content_type} {charset}")
                self.assertEqual(answer["text"], text)
            later = self.as_json(text, response_type="in_channel").encode(charset)
            self.assertEqual(self.post(urls[-1], later, f"application/json; charset={charset}")[0], 200)
        self.assertEqual(hook.texts(), list(self.TEXTS.values()))


class Alertmanager(unittest.TestCase):
    def test_a_large_group_and_a_burst_of_groups_get_through(self):
        outage, burst = Webhook("outage"), Webhook("burst")
        text = "{{ range .Alerts }}*{{ .Labels.instance }}*: {{ .Annotations.description }}\n{{ end }}"
        (WORK / "alertmanager.yml").write_text(json.dumps({
            "route": {"receiver": "outage", "group_by": ["alertname"], "group_wait": "3s",
                      "group_interval": "1h", "routes": [{"receiver": "burst", "matchers": ["burst=yes"]}]},
            "receivers": [{"name": name, "slack_configs": [{"api_url": hook.url, "channel": "#any", "text": text}]}
                          for name, hook in (("outage", outage), ("burst", burst))]}))
        serve(self.addCleanup, PORT + 9, "/-/ready", "prometheus-alertmanager",
              f"--config.file={WORK}/alertmanager.yml", f"--storage.path={WORK}/alertmanager",
              f"--web.listen-address={ALERTMANAGER}", "--cluster.listen-address=",
              f"--web.external-url=http://{ALERTMANAGER}", env={"PATH": "/usr/local/bin:/usr/bin"})
        description = "The host has not answered for five minutes. " * 8
        alerts = [{"labels": {"alertname": "HostDown", "instance": f"db{i:03}"},
                   "annotations": {"description": description}} for i in range(250)]
        # The webhook allows a burst of 100 in each worker, of which the front-end has two.
        alerts += [{"labels": {"alertname": f"Alert{i}", "burst": "yes"}}
                   for i in range(220)]
        self.assertEqual(request(f"http://{ALERTMANAGER}/api/v2/alerts", json.dumps(alerts).encode(),
                                 {"Content-Type": "application/json"})[0], 200)

        (message,) = until(outage.texts)
        self.assertRegex(message, r"^\U0001f534 \*\*\[\[FIRING:250\] HostDown\]\(http://127")
        self.assertIn(f"\n**db000**: {description}\n", message)
        self.assertTrue(message.endswith(ATTACHED))
        self.assertIn("**db249**: ", outage.attached(outage.messages()[0]))
        until(lambda: len(burst.texts()) >= 220)
        self.assertEqual((len(burst.texts()), len(set(burst.texts()))), (220, 220))


main()
