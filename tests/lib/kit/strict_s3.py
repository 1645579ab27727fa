"""An S3 bucket in memory that does what Amazon documents, including what MinIO never does.

Its lists have one object per page, with an empty page after each, and two parts per page."""
import base64
import contextlib
import hashlib
import hmac
import http.server
import re
import threading
import urllib.parse
import uuid
from typing import NamedTuple
from xml.etree import ElementTree
from xml.sax.saxutils import escape

PART_BYTES_MIN = 5 << 20
QUOTES = {'"': "&quot;", "'": "&#39;"}
CORS = {"Access-Control-Allow-Origin": "*", "Access-Control-Allow-Methods": "GET, PUT"}


class Request(NamedTuple):
    method: str
    key: str
    query: dict
    headers: dict
    body: bytes


def xml(root, *children, **fields):
    inside = "".join(f"<{name}>{escape(str(value), QUOTES)}</{name}>" for name, value in fields.items())
    start = f"<{root}>"
    if root.endswith("Result"):
        start = f'<?xml version="1.0" encoding="UTF-8"?>\n<{root} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">'
    return f"{start}{inside}{''.join(children)}</{root}>"


def etag(data):
    return f'"{hashlib.md5(data).hexdigest()}"'


def is_signed(request, path, secret):
    """Check a Signature Version 4 in the query. Amazon's own headers must all be signed."""
    query = dict(request.query)
    signature, scope = query.pop("X-Amz-Signature"), query["X-Amz-Credential"].split("/")[1:]
    names = query["X-Amz-SignedHeaders"].split(";")
    text = "\n".join([request.method, path, urllib.parse.urlencode(sorted(query.items()), quote_via=urllib.parse.quote),
                      *(f"{name}:{request.headers[name]}" for name in sorted(names)), "", ";".join(names),
                      "UNSIGNED-PAYLOAD"])
    key, digest = f"AWS4{secret}".encode(), hashlib.sha256(text.encode()).hexdigest()
    for step in *scope, "\n".join(["AWS4-HMAC-SHA256", query["X-Amz-Date"], "/".join(scope), digest]):
        key = hmac.digest(key, step.encode(), "sha256")
    unsigned = {name.lower() for name in request.headers} - set(names)
    return key.hex() == signature and not any(name.startswith("x-amz-") for name in unsigned)


class StrictS3:
    """To inject a fault, set `intercept` to a function of a Request that returns a status and a body,
    or None to let the request pass. It can call `handle` first to lose only the response.

    With `secret`, it verifies signatures. With `locked`, it has Object Lock and requires checksums. With
    `virtual_host`, its URL stands for https://BUCKET.HOST, so paths do not start with a bucket's name."""

    def __init__(self, later, secret=None, locked=True, virtual_host=False):
        self.locked, self.delete_headers = locked, {}
        self.objects, self.uploads, self.intercept = {}, {}, lambda request: None
        store = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def handle(self):
                with contextlib.suppress(ConnectionError):  # A client may hang up when it has read enough.
                    super().handle()

            def respond(self):
                url = urllib.parse.urlsplit(self.path)
                query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                key = url.path[1:] if virtual_host else url.path[1:].partition("/")[2]
                request = Request(self.command, key, query, self.headers, body)
                if self.command == "OPTIONS":
                    status, body = 200, ""
                elif secret and not is_signed(request, url.path, secret):
                    status, body = store.error(403, "SignatureDoesNotMatch")
                else:
                    status, body = store.intercept(request) or store.handle(request)
                body = body.encode() if isinstance(body, str) else body
                self.send_response_only(status)
                self.send_header("Content-Length", len(body))
                for header in (store.delete_headers if self.command == "DELETE" else CORS).items():
                    self.send_header(*header)
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_PUT = do_POST = do_DELETE = do_OPTIONS = respond

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        later(server.server_close)
        later(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    @staticmethod
    def error(status, code):
        return status, xml("Error", Code=code, Message=f"The mock returned {code}.")

    def handle(self, request):
        if request.method in ("PUT", "POST") and "Content-Length" not in request.headers:
            return self.error(411, "MissingContentLength")
        if request.method == "PUT" and self.locked and "content-md5" not in request.query["X-Amz-SignedHeaders"]:
            return 400, xml("Error", Code="InvalidRequest", Message="Content-MD5 is required with Object Lock.")
        if "Content-MD5" in request.headers:
            if base64.b64decode(request.headers["Content-MD5"]) != hashlib.md5(request.body).digest():
                return self.error(400, "BadDigest")
        if "uploads" in request.query:
            self.uploads[upload := uuid.uuid4().hex + "+/&'="] = {}
            return 200, xml("InitiateMultipartUploadResult", UploadId=upload)
        if "uploadId" in request.query:
            return self.handle_upload(request, request.query["uploadId"])
        return self.handle_object(request) if request.key else self.list_objects(request.query)

    def would_overwrite(self, request):
        return request.headers.get("If-None-Match") == "*" and request.key in self.objects

    def handle_object(self, request):
        if self.would_overwrite(request):
            return self.error(412, "PreconditionFailed")
        if request.method == "PUT":
            self.objects[request.key] = request.body
            return 200, ""
        if request.method == "DELETE":
            self.objects.pop(request.key, None)
            return 204, ""
        if request.key not in self.objects:
            return self.error(404, "NoSuchKey")
        if wanted := re.fullmatch(r"bytes=(\d+)-(\d+)", request.headers.get("Range", "")):
            if int(wanted[1]) >= len(self.objects[request.key]):
                return self.error(416, "InvalidRange")
            return 206, self.objects[request.key][int(wanted[1]):int(wanted[2]) + 1]
        return 200, self.objects[request.key]

    def handle_upload(self, request, upload):
        parts = self.uploads.get(upload)
        if parts is None:
            return self.error(404, "NoSuchUpload")
        if request.method == "PUT":
            parts[int(request.query["partNumber"])] = request.body
            return 200, ""
        if request.method == "GET":
            rest = sorted(number for number in parts if number > int(request.query.get("part-number-marker", 0)))
            page = [xml("Part", PartNumber=n, ETag=etag(parts[n]), Size=len(parts[n])) for n in rest[:2]]
            return 200, xml("ListPartsResult", *page, IsTruncated=str(len(rest) > 2).lower())
        if request.method == "POST":
            if self.would_overwrite(request):
                return self.error(412, "PreconditionFailed")
            tags = {int(part.findtext("PartNumber")): part.findtext("ETag")
                    for part in ElementTree.fromstring(request.body)}
            if list(tags) != sorted(tags):
                return self.error(400, "InvalidPartOrder")
            if not tags or any(number not in parts or etag(parts[number]) != tags[number] for number in tags):
                return self.error(400, "InvalidPart")
            chosen = [parts[number] for number in tags]
            if any(len(part) < PART_BYTES_MIN for part in chosen[:-1]):
                return self.error(400, "EntityTooSmall")
            self.objects[request.key] = b"".join(chosen)
        del self.uploads[upload]
        return (204, "") if request.method == "DELETE" else (200, "  " + xml("CompleteMultipartUploadResult"))

    def list_objects(self, query):
        """A token that ends in a space stands for a run of deleted objects, and gives an empty page."""
        after = query.get("continuation-token", "")
        if query.get("list-type") != "2" or query.get("continuation-token") == "":
            return self.error(400, "InvalidArgument")
        if after.endswith(" "):
            return 200, xml("ListBucketResult", IsTruncated="true", NextContinuationToken=after + "+")
        prefix = query.get("prefix", "")
        names = {key for key in list(self.objects) if key.startswith(prefix)}
        if query.get("delimiter") == "/":
            names = {prefix + "".join(name.removeprefix(prefix).partition("/")[:2]) for name in names}
        rest = sorted(name for name in names if name > after)
        page = [xml("Contents", Key=name, Size=len(self.objects[name])) if name in self.objects else
                xml("CommonPrefixes", Prefix=name) for name in rest[:1]]
        if len(rest) <= 1:
            return 200, xml("ListBucketResult", *page, IsTruncated="false")
        return 200, xml("ListBucketResult", *page, IsTruncated="true", NextContinuationToken=rest[0] + " ")
