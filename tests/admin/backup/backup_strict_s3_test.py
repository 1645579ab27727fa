"""Backups in a bucket that has Object Lock, short and empty pages, throttling and lost responses."""
import json
import random
import re
import unittest

from kit import HERE, TESTED, WORK, StrictS3, User, cli, main

PLACE = "s3://safe/parley"


def completes_an_upload(request):
    return request.method == "POST" and "uploadId" in request.query


def creates(request, suffix):
    return request.key.endswith(suffix) and (
        completes_an_upload(request) or request.method == "PUT" and "uploadId" not in request.query)


class StrictBucket(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        (WORK / "s3.login").write_text("parley:a-secret-word\n")
        cls.alice, cls.chat = User("alice"), "d/alice/alice"
        content = random.Random(3).randbytes(20 << 20)  # Three parts.
        cls.alice.send(cls.chat, "first", media=[{"id": cls.alice.upload(cls.chat, "large", content)}])

    def setUp(self):
        self.store = StrictS3(self.addCleanup, secret="a-secret-word")

    def parley(self, *words):
        return cli(*words, "--s3-endpoint", self.store.url, "--s3-login", WORK / "s3.login", build=TESTED)

    def back_up(self):
        return self.parley("backup", PLACE, *HERE)

    def test_every_backup_is_found_and_none_is_overwritten(self):
        for number in range(1, 4):
            self.alice.send(self.chat, f"before backup {number}")
            earlier = {key: data for key, data in self.store.objects.items() if "revocations" not in key}
            self.back_up().ok()
            self.assertTrue(earlier.items() <= self.store.objects.items())
        self.assertEqual(len(json.loads(self.parley("backup", "list", PLACE, "--json").ok().stdout)), 3)
        self.parley("backup", "verify", PLACE).ok()

    def test_a_stale_list_overwrites_nothing_even_without_conditional_writes(self):
        def reject_the_condition(request):
            return "If-None-Match" in request.headers and StrictS3.error(501, "NotImplemented")

        def list_nothing_and_ignore_the_condition(request):
            del request.headers["If-None-Match"]
            return not request.key and self.store.list_objects({**request.query, "prefix": "nothing"})

        self.store.intercept = reject_the_condition
        self.back_up().ok()
        earlier = {key: data for key, data in self.store.objects.items() if "revocations" not in key}
        self.store.intercept = list_nothing_and_ignore_the_condition
        result = self.back_up()
        self.assertTrue(earlier.items() <= self.store.objects.items())
        result.want("backup 1 exists", 1, "was not overwritten")

    def test_a_file_that_another_machine_has_just_written_is_kept_and_the_next_run_succeeds(self):
        def write_first(request):
            if contested(request):
                size = sum(map(len, self.store.uploads.get(request.query.get("uploadId"), {0: request.body}).values()))
                theirs[request.key] = self.store.objects[request.key] = bytes(size)

        theirs, self.store.intercept = {}, write_first
        for contested in completes_an_upload, lambda request: creates(request, ".backup"):
            self.back_up().want("the other machine was first", 1, "was not overwritten")
        self.store.intercept = lambda request: None
        self.back_up().ok()
        self.assertTrue(theirs.items() <= self.store.objects.items())
        self.assertEqual(self.store.uploads, {})
        self.parley("backup", "verify", PLACE).ok()

    def test_a_list_that_is_cut_off_stops_the_backup(self):
        page = "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>parley/0000"
        self.store.intercept = lambda request: None if request.key else (200, page)
        self.back_up().want("half a list", 1, "S3 endpoint")

    def test_a_list_that_cannot_be_continued_stops_the_backup(self):
        for token in "", "<NextContinuationToken>always the same</NextContinuationToken>":
            page = f"<ListBucketResult><IsTruncated>true</IsTruncated>{token}</ListBucketResult>"
            self.store.intercept = lambda request: None if request.key else (200, page)
            self.back_up().want("a truncated list", 1, "incomplete list")
            self.assertEqual([key for key in self.store.objects if key.endswith(".backup")], [])

    def test_a_store_without_the_newer_list_request_is_read_to_the_end(self):
        def list_by_marker(request):
            if request.key:
                return None
            query = {name: value for name, value in request.query.items() if name != "marker"}
            after = {"continuation-token": request.query["marker"]} if "marker" in request.query else {}
            status, page = self.store.list_objects({**query, "list-type": "2", **after})
            return status, re.sub("<NextContinuationToken>.*</NextContinuationToken>", "", page)

        self.store.intercept = list_by_marker
        for _ in range(2):
            self.back_up().ok()
        self.assertEqual(len(self.parley("backup", "list", PLACE, "--json").ok().json), 2)

    def test_a_bucket_that_forbids_overwriting_gets_new_revocations_only_after_a_change(self):
        self.store.intercept = lambda request: (
            request.method in ("PUT", "DELETE") and request.key in self.store.objects
            and "uploadId" not in request.query and StrictS3.error(409, "ObjectLockedByBucketPolicy"))
        for _ in range(2):
            self.back_up().ok()
        before = set(self.store.objects)
        self.parley("backup", "revocations", PLACE, *HERE).ok()
        self.assertEqual(set(self.store.objects), before)
        self.alice.send(self.chat, k="del", re=self.alice.send(self.chat, "regretted"))
        self.parley("backup", "revocations", PLACE, *HERE).ok()
        self.assertEqual(len(self.store.objects), len(before) + 1)
        self.parley("backup", "verify", PLACE).ok()

    def test_timeouts_and_throttling_are_retried(self):
        faults = [(400, "RequestTimeout"), (408, ""), (400, "BadDigest"), (503, "SlowDown"), (503, "SlowDown")]
        self.store.intercept = lambda request: request.method == "PUT" and faults and StrictS3.error(*faults.pop())
        self.back_up().want("five failures in a row", 0, "trying again")
        self.assertEqual(faults, [])
        self.parley("backup", "verify", PLACE).ok()

    def test_status_200_does_not_prove_that_an_upload_is_complete(self):
        faults = [(200, "  "), StrictS3.error(200, "InternalError")]
        self.store.intercept = lambda request: completes_an_upload(request) and faults.pop()
        self.back_up().want("an error, and then only the keepalive", 1, "incomplete")

    def test_a_refusal_is_not_retried(self):
        puts = []
        self.store.intercept = lambda request: request.method == "PUT" and (
            puts.append(request.key) or StrictS3.error(403, "AccessDenied"))
        self.back_up().want("no permission", 1, "AccessDenied")
        self.assertEqual(len(puts), len(set(puts)))

    def test_an_upload_whose_confirmation_was_lost_counts(self):
        lost = []

        def lose_the_response(request):
            if (completes_an_upload(request) or creates(request, ".backup")) and request.key not in self.store.objects:
                lost.append(self.store.handle(request))
                return 504, ""

        self.store.intercept = lose_the_response
        self.back_up().ok()
        self.assertEqual(len(lost), 2)
        self.parley("backup", "verify", PLACE).ok()

    def test_an_upload_that_the_store_dropped_does_not_count(self):
        def drop_the_upload(request):
            return completes_an_upload(request) and self.store.uploads.pop(request.query["uploadId"], 0) and (504, "")

        self.store.intercept = drop_the_upload
        self.back_up().want("the object is missing", 1, "NoSuchUpload")
        self.parley("backup", "verify", PLACE).want("nothing was completed", 1, "no complete backup")


main(on_dev=True)
