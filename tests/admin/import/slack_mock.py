"""Slack's file servers and emoji.list, on loopback.

The mock is an outbound proxy that answers every tunnel itself. So the import sees Slack's real host names,
and neither resolves nor contacts them.
"""
import http.server
import os
import ssl
import threading
import time
from collections.abc import Callable
from typing import Any

from kit import WORK, run, write_settings

TOKEN = "xoxp-test"
EMOJI_LIST = "https://slack.com/api/emoji.list"
HOSTS = ["slack.com", "*.slack.com", "*.slack-edge.com", "other.test"]
CERTIFICATE = WORK / "slack.pem"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: "SlackMock"

    def log_message(self, *_: object) -> None:
        pass

    def do_CONNECT(self) -> None:
        self.send_response(200)
        self.end_headers()
        with self.server.tls.wrap_socket(self.connection, server_side=True) as tunnel:
            Handler(tunnel, self.client_address, self.server)
        self.close_connection = True

    def do_GET(self) -> None:
        slack, url = self.server, f"https://{self.headers['Host']}{self.path}"
        token = self.headers.get("Authorization")
        with slack.lock:
            slack.requests.append((time.monotonic(), url, token))
            slack.at_once += 1
            slack.most_at_once = max(slack.most_at_once, slack.at_once)
        time.sleep(slack.latency_s)
        with slack.lock:
            slack.at_once -= 1
        status, headers, body = slack.answer(url, token == f"Bearer {TOKEN}")
        self.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(body))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body[:-1] if url in slack.stalled else body)


class SlackMock(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, later: Callable[..., object]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.pages: dict[str, bytes | str] = {EMOJI_LIST: b'{"ok":true,"emoji":{}}'}  # A string redirects.
        self.types: dict[str, str] = {}
        self.failures: dict[str, int] = {}  # The status of a URL's next response.
        self.stalled: set[str] = set()  # Their last byte never comes.
        self.retry_after_s = 2
        self.redirects_to_login = True
        self.latency_s = 0.0
        self.variables: dict[str, str] = {}
        self.requests: list[tuple[float, str, str | None]] = []  # The time, the URL and the Authorization header.
        self.connections = self.at_once = self.most_at_once = 0
        self.lock = threading.Lock()
        if not CERTIFICATE.exists():
            run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                "/CN=test", "-addext", "subjectAltName=" + ",".join(f"DNS:{host}" for host in HOSTS),
                "-keyout", CERTIFICATE, "-out", CERTIFICATE).ok()
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(CERTIFICATE)
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()
        later(self.server_close)
        later(self.shutdown)

    def verify_request(self, *_: object) -> bool:
        self.connections += 1
        return True

    def handle_error(self, *_: object) -> None:
        """A killed import resets its connections."""

    def environment(self) -> dict[str, str]:
        """With every network allowed, names go to the proxy without a DNS lookup."""
        folder = WORK / "etc"
        folder.mkdir(exist_ok=True)
        write_settings(folder / "parley.ini")
        write_settings(folder / "chatd.ini", outbound_proxy=f"http://127.0.0.1:{self.server_port}",
                       allow_user_network="::/0")
        return {**os.environ, "PARLEY_CONFIG": str(folder / "parley.ini"), "SSL_CERT_FILE": str(CERTIFICATE),
                **self.variables}

    def file(self, key: str, content: bytes, mime: str = "application/octet-stream") -> dict[str, Any]:
        """Add a file, and return it as an export lists it."""
        url = f"https://files.slack.com/files-pri/T1-{key}/download/a.bin"
        self.pages[url], self.types[url] = content, mime
        return {"id": key, "name": f"{key}.bin", "mimetype": mime, "size": len(content), "url_private_download": url}

    def urls(self) -> list[str]:
        return [url for _, url, _ in self.requests]

    def answer(self, url: str, authorized: bool) -> tuple[int, dict[str, str], bytes]:
        if url in self.failures:
            status = self.failures.pop(url)
            return status, {"Retry-After": str(self.retry_after_s)} if status == 429 else {}, b""
        if url == EMOJI_LIST and not authorized:
            return 200, {}, b'{"ok":false,"error":"invalid_auth"}'
        if url in self.types and not authorized:
            if self.redirects_to_login:
                return 302, {"Location": "https://corp.slack.com/?redir=%2Ffiles-pri"}, b""
            return 200, {"Content-Type": "text/html; charset=utf-8"}, b"<!DOCTYPE html>Sign in"
        page = self.pages.get(url)
        if isinstance(page, bytes):
            return 200, {"Content-Type": self.types.get(url, "application/octet-stream")}, page
        return (404, {}, b"") if page is None else (302, {"Location": page}, b"")
