"""A deleted file leaves a bucket with versioning, with all its versions. The bucket is in MinIO."""
import os
import re
import subprocess
from pathlib import Path

from kit import PORT, TESTED, WORK, ClusterCase, StrictS3, at, cli, main, metric, minio, needs_minio, request, until

STORE = PORT + 9
CHAT = "d/alice/alice"


def s3(path: str, *options: str) -> str:
    return subprocess.run(["curl", "-sSf", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3",
                           "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-H", "Content-Type: text/plain",
                           "-u", "parley:a-secret-word", *options, f"http://127.0.0.1:{STORE}/versioned{path}"],
                          capture_output=True, text=True, check=True).stdout


def versions() -> list[str]:
    """Return the key of each version and delete marker."""
    return re.findall("<Key>(.*?)</Key>", s3("?versions="))


class Versions(ClusterCase):
    def upload_and_erase(self, url: str, count: int = 1) -> None:
        """A front-end that starts empties the trash at once, so the caller can prepare the bucket first."""
        os.environ["PARLEY_NODES"] = at(1)
        self.cluster.node(1)
        self.cluster.init(at(1), "--partitions", 1)
        self.bucket = ["--files", "s3", "--s3", url, "--s3-login", WORK / "s3.login"]
        self.start_front()
        alice = self.cluster.user("alice")
        for _ in range(count):
            file = alice.ask("file.new", c=CHAT, size=6, name="file")["id"]
            (part,) = alice.ask("file.put", id=file)["parts"]
            self.assertEqual(request(part["url"], b"secret", part["headers"], "PUT")[0], 200)
            until(lambda file=file: alice.ask("file.put", id=file)["done"])
            alice.send(CHAT, "a file", media=[{"id": file}])
        self.cluster.fronts[1].stop()
        cli("user", "erase", "--yes", "u/alice").ok()

    def start_front(self) -> None:
        self.cluster.front(1, *self.bucket, nodes=at(1), build=TESTED)

    @needs_minio
    def test_all_versions_of_a_deleted_file_are_deleted(self) -> None:
        minio(self.addCleanup, STORE, "versioned")
        s3("?versioning=", "-X", "PUT", "-d",
           "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
        url = f"http://127.0.0.1:{STORE}/versioned/files"
        self.upload_and_erase(url)
        (key,) = versions()
        for name in key, f"{key}-other":
            s3(f"/{name}", "-X", "PUT", "-d", "again")
        self.start_front()
        until(lambda: versions() == [f"{key}-other"], "only the other object is left")

        Path("chatd.ini").write_text(f"[chatd]\nlisten = {at(1001)}\nnodes = {at(1)}\nkey = HS256::secret\n"
                                     f"s3 = {url}\ns3-login = {WORK}/s3.login\n")
        (check,) = cli("doctor", "s3", "--config", "chatd.ini", "--json").json["checks"]
        self.assertEqual((check["problems"], versions()), ([], [f"{key}-other"]))

    def test_an_outage_is_retried_and_a_refusal_to_list_versions_is_no_failure(self) -> None:
        (WORK / "s3.login").write_text("parley:a-secret-word\n")
        store = StrictS3(self.addCleanup, locked=False)
        self.upload_and_erase(f"{store.url}/files", count=2)
        faults = [StrictS3.error(403, "AccessDenied")] * 2 + [StrictS3.error(503, "SlowDown")]
        store.intercept = lambda asked: faults.pop() if "versions" in asked.query and faults else None
        self.start_front()
        until(lambda: metric(1101, "chatd_s3_failures_total") == 1)
        self.cluster.fronts[1].stop()
        self.start_front()
        until(lambda: not faults, "it asks for the versions of both files")
        self.assertEqual((store.objects, metric(1101, "chatd_s3_failures_total")), ({}, 0))


main()
