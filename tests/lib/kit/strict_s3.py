"""An S3 bucket in memory that does what Amazon documents, including what MinIO never does.

It has Object Lock, so it requires checksums. Its lists have one object per page, with an empty page
after each. It does not verify signatures; the tests with MinIO do."""
import base64
import hashlib
import http.server
import re
import threading
import urllib.parse
import uuid
from typing import NamedTuple
from xml.sax.saxutils import escape

PART_BYTES_MIN = 5 << 20


class Request(NamedTuple):
    method: str
    key: str
    query: dict
    headers: dict
    body: bytes


def xml(root, *children, **fields):
    inside = "".join(f"<{name}>{escape(str(value))}</{name}>" for name, value in fields.items())
    return f"<{root}>{inside}{''.join(children)}</{root}>"


def etag(data):
    return f'"{hashlib.md5(data).hexdigest()}"'


class StrictS3:
    """To inject a fault, set `intercept` to a function of a Request that returns a status and a body,
    or None to let the request pass. It can call `handle` first to lose only the response."""

    def __init__(self, later):
        self.objects, self.uploads, self.intercept = {}, {}, lambda request: None
        store = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def respond(self):
                url = urllib.parse.urlsplit(self.path)
                query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                request = Request(self.command, url.path.split("/", 2)[2], query, self.headers, body)
                status, body = store.intercept(request) or store.handle(request)
                body = body.encode() if isinstance(body, str) else body
                self.send_response_only(status)
                self.send_header("Content-Length", len(body))
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_PUT = do_POST = do_DELETE = respond

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        later(server.server_close)
        later(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    @staticmethod
    def error(status, code):
        return status, xml("Error", Code=code, Message=f"The mock returned {code}.")

    def handle(self, request):
        if request.method == "PUT":
            if "content-md5" not in request.query["X-Amz-SignedHeaders"].split(";"):
                return self.error(400, "InvalidRequest")
            if base64.b64decode(request.headers["Content-MD5"]) != hashlib.md5(request.body).digest():
                return self.error(400, "BadDigest")
        if "uploads" in request.query:
            self.uploads[upload := uuid.uuid4().hex] = {}
            return 200, xml("InitiateMultipartUploadResult", UploadId=upload)
        if "uploadId" in request.query:
            return self.handle_upload(request, request.query["uploadId"])
        return self.handle_object(request) if request.key else self.list_objects(request.query)

    def handle_object(self, request):
        if request.method == "PUT":
            self.objects[request.key] = request.body
            return 200, ""
        if request.method == "DELETE":
            self.objects.pop(request.key, None)
            return 204, ""
        if request.key not in self.objects:
            return self.error(404, "NoSuchKey")
        if wanted := re.fullmatch(r"bytes=(\d+)-(\d+)", request.headers.get("Range", "")):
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
            chosen = [parts[int(number)] for number in re.findall(rb"<PartNumber>(\d+)", request.body)]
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
