/* chatd/doctor/check_s3.c -- store, read and delete a small object with the requests that a real
 * upload makes, and test whether browsers may use the bucket. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/doctor/probe.h"
#include "chatd/doctor/report.h"
#include "chatd/s3/transport.h"
#include "log/base/bytes.h"
#include "raft/http/url.h"
#include "raft/s3/lifecycle.h"
#include "raft/s3/operations.h"

/* The clock skew that triggers a warning. S3 rejects requests at 15 minutes. */
enum { SKEW_S_MAX = 5 * 60 };

static const char CONTENT[] = "parley doctor wrote this object. It is safe to delete.\n";

/* The first matching row wins. The "clock" row must come before "permission", because an S3 error
 * about clock skew can also contain AccessDenied. */
static const struct problem REFUSALS[] = {
    {"key-id", "The store does not know this access key.",
     "Check the key id in the s3-login file, and that the key belongs to this store.",
     .match = "InvalidAccessKeyId|Credential access key has length"},
    {"session-token", "The temporary credentials have expired, or their session token is wrong.",
     "Write new credentials to the s3-login file.", .match = "ExpiredToken|InvalidToken"},
    {"secret", "The signature is wrong, which usually means that the secret is.",
     "Check the secret in the s3-login file. A proxy in front of the store must not change the "
     "Host header or the path.",
     .match = "SignatureDoesNotMatch"},
    {"clock", "The clocks of this machine and the store are too far apart.",
     "Synchronize both clocks with NTP.",
     .match = "RequestTimeTooSkewed|Request has expired|not valid yet|not yet valid"},
    {"region", "The bucket is in a different region.",
     "Set s3-region to the bucket's region, and use that region's host name in s3.",
     .match = "region|PermanentRedirect"},
    {"bucket", "The bucket does not exist.",
     "Create the bucket, or correct its name in s3: https://HOST/BUCKET or https://BUCKET.HOST.",
     .match = "NoSuchBucket|InvalidBucketName"},
    {"object-lock", "The bucket has Object Lock, so it rejects the uploads of browsers.",
     "Set s3 to a bucket without Object Lock.", .match = "Object Lock"},
    {"permission", "The access key lacks a permission.",
     "Give the key in s3-login the permission that the error names, for this bucket.",
     .match = "AccessDenied"},
    {"not-s3", "The response is not what an S3 bucket returns.",
     "Set s3 to the store's API address, not its console, and include the bucket: "
     "https://HOST/BUCKET.",
     .match = NULL},
};

struct trial {
    struct s3_session session;
    struct doctor *doctor;
    struct slice object;
    const char *method; /* The method of the latest request. */
    bool versioned;     /* The bucket keeps old versions, so DELETE only hid the object. */
};

/* Send an S3 request. A DELETE goes through probe_request, which exposes the response headers. */
static int send_request(struct s3_session *session, struct s3_request *request)
{
    struct trial *trial = CONTAINER_OF(session, struct trial, session);
    struct doctor *doctor = trial->doctor;
    trial->method = request->http.method;
    if (strcmp(trial->method, "DELETE") != 0)
        return s3_transfer(doctor->task, doctor->outgoing, session, request);
    struct probe probe = {request->http.url, trial->method, .proxy = session->bucket->proxy};
    if (!probe_request(doctor->task, &probe)) {
        snprintf(session->message, sizeof(session->message), "%s", probe.error);
        return 0;
    }
    request->http.status = probe.status;
    (void)s3_receive(request, false, slice_str(probe.body));
    /* A delete marker shows that the bucket kept the old version. The exception is a marker with
     * version id "null", which means that versioning is suspended. */
    trial->versioned |= strcmp(probe_header(&probe, "x-amz-delete-marker"), "true") == 0 &&
                        strcmp(probe_header(&probe, "x-amz-version-id"), "null") != 0;
    return 0;
}

/* Return true if `err` is 0, and otherwise report the failed request. `permission` is the S3
 * permission that the request needs. */
static bool step(struct trial *trial, const char *permission, int err)
{
    const struct s3_session *session = &trial->session;
    if (err != 0 && session->status < 0)
        report_unreachable(trial->doctor, session->message);
    else if (err != 0)
        (void)report_matching(trial->doctor, REFUSALS,
                              TEXT(trial->doctor, "%s: status %d %s: %s", permission,
                                   session->status, session->code, session->message));
    return err == 0;
}

/* ---- uploads ---- */

static bool finish_upload(struct trial *trial, struct slice id)
{
    struct slice content = slice_str(CONTENT);
    struct s3_multipart upload = {trial->object, id, content.len, .part_bytes = content.len};
    struct bucket_link part = {"PUT", trial->object,
                               .fields = {{"partNumber", slice_str("1")}, {"uploadId", id}},
                               .body_bytes = content.len};
    if (!step(trial, "PutObject", s3_call(&trial->session, part, content))) return false;
    int err = s3_multipart_complete(&trial->session, upload, NULL, NULL);
    return step(trial, strcmp(trial->method, "GET") == 0 ? "ListMultipartUploadParts" : "PutObject",
                err);
}

/* Upload the test object. A first upload is started and aborted, to test that aborting works. */
static bool store_object(struct trial *trial)
{
    struct s3_session *session = &trial->session;
    struct buf *id = task_buf(trial->doctor->task);
    if (!step(trial, "PutObject", s3_multipart_begin(session, trial->object, id)) ||
        !step(trial, "AbortMultipartUpload",
              s3_multipart_abort(session, trial->object, buf_bytes(id))) ||
        !step(trial, "PutObject", s3_multipart_begin(session, trial->object, id)))
        return false;
    if (finish_upload(trial, buf_bytes(id))) return true;
    (void)!s3_multipart_abort(session, trial->object, buf_bytes(id));
    return false;
}

/* Return the number of days after which old versions are deleted, or 0 if there is no such rule or
 * it cannot be read. The first `root_len` bytes of the path name the bucket, and the rest a folder.
 */
static int64_t read_expiry_days(struct s3_session *session, size_t root_len)
{
    struct s3_request request = {0};
    struct bucket_link link = {"GET", slice_str(""), .fields = {{"lifecycle", slice_str("")}},
                               .path_len = root_len};
    const char *folder = session->bucket->path + root_len;
    int64_t days = s3_send(session, link, &request) == 0
                       ? lifecycle_expiry_days(buf_bytes(&request.response), folder)
                       : 0;
    buf_free(&request.response);
    return days;
}

static void check_old_versions(struct trial *trial)
{
    /* The URL may be https://HOST/BUCKET or https://BUCKET.HOST/FOLDER. */
    const char *path = trial->session.bucket->path;
    int64_t days =
        path[1] == '\0' ? 0 : read_expiry_days(&trial->session, strcspn(path + 1, "/") + 2);
    if (days == 0) days = read_expiry_days(&trial->session, 1);
    if (days > 0)
        report_note(trial->doctor, "The bucket keeps deleted files for %" PRId64 " more day%s.",
                    days, days == 1 ? "" : "s");
    else
        REPORT(
            trial->doctor, NULL, "versioning",
            "The bucket keeps old versions and refuses to delete them, so files that users delete "
            "are only hidden.",
            "Allow ListBucketVersions and DeleteObjectVersion for the key in s3-login. Or add a "
            "NoncurrentVersionExpiration lifecycle rule, and allow GetLifecycleConfiguration so "
            "that this command can check it.",
            .warning = true);
}

static void read_and_delete(struct trial *trial)
{
    struct s3_session *session = &trial->session;
    struct buf *content = task_buf(trial->doctor->task);
    if (step(trial, "GetObject", s3_get(session, trial->object, 0, sizeof(CONTENT), content)) &&
        !slice_is(buf_bytes(content), CONTENT))
        (void)step(trial, "GetObject returned different content", ERR_IO);
    bool purged = false;
    if (!step(trial, "DeleteObject", s3_purge(session, trial->object, &purged))) {
        report_note(trial->doctor, "Delete the object %s from the bucket.",
                    (const char *)trial->object.data);
        return;
    }
    if (trial->versioned && !purged) check_old_versions(trial);
    /* Test ListBucket by reading the deleted object. Without that permission, Amazon reports a
     * missing object as AccessDenied. */
    if (s3_get(session, trial->object, 0, 1, content) != ERR_NOT_FOUND)
        (void)step(trial, "ListBucket", ERR_IO);
}

/* ---- access from browsers ---- */

static void check_clock(struct doctor *doctor, const char *date)
{
    struct tm parts = {0};
    if (strptime(date, "%a, %d %b %Y %H:%M:%S GMT", &parts) == NULL) return;
    long long skew_s = llabs(env_wall_ms(doctor->task->env) / 1000 - timegm(&parts));
    if (skew_s > SKEW_S_MAX)
        REPORT(doctor, NULL, "clock",
               TEXT(doctor, "The clocks of this machine and the store are %lld minutes apart.",
                    skew_s / 60),
               "Synchronize both clocks with NTP.", .warning = true);
}

static bool allows_uploads(const struct probe *preflight, const char *origin)
{
    const char *allowed = probe_header(preflight, "access-control-allow-origin");
    if (preflight->status / 100 != 2 || (strcmp(allowed, "*") != 0 && strcmp(allowed, origin) != 0))
        return false;
    const char *methods = probe_header(preflight, "access-control-allow-methods");
    return strstr(methods, "PUT") != NULL || strcmp(methods, "*") == 0;
}

static void check_browsers(struct trial *trial)
{
    struct doctor *doctor = trial->doctor;
    const struct bucket *bucket = trial->session.bucket;
    const char *origin = doctor->options->origin;
    bool local = url_locality(bucket->origin, "http") == URL_LOCAL;
    if (origin != NULL &&
        (local ? url_locality(origin, "http") != URL_LOCAL
               : starts_with(origin, "https:") && starts_with(bucket->origin, "http:")))
        REPORT(doctor, NULL, "browsers",
               "Users' browsers connect to the bucket directly, and cannot use this address.",
               "Set s3 to an https:// address that both browsers and front-ends can reach.");

    /* If the real origin is unknown, make one up. The recommended CORS rule allows any origin. */
    if (origin == NULL) origin = "https://chat.example.org";
    const char *headers[] = {
        TEXT(doctor, "Origin: %s", origin), "Access-Control-Request-Method: PUT",
        bucket_needs_guard(bucket) ? "Access-Control-Request-Headers: " BUCKET_GUARD : NULL, NULL};
    struct probe preflight = {
        .url = TEXT(doctor, "%s%s", doctor->target, (const char *)trial->object.data),
        .method = "OPTIONS",
        .proxy = &doctor->config->outbound,
        .headers = headers};
    if (!probe_request(doctor->task, &preflight)) {
        report_unreachable(doctor, preflight.error);
        return;
    }
    check_clock(doctor, probe_header(&preflight, "date"));
    if (!allows_uploads(&preflight, origin))
        REPORT(doctor, NULL, "cors",
               TEXT(doctor, "The bucket's CORS rules do not allow uploads from %s.", origin),
               "Add a CORS rule that allows GET and PUT from any origin, with any header.",
               .warning = doctor->options->origin == NULL);
}

void check_s3(struct doctor *doctor)
{
    struct task *task = doctor->task;
    struct trial trial = {
        .doctor = doctor,
        .session = {task->env, &doctor->config->files.bucket, .send = send_request},
        .object = task_format(task, "parley-doctor-%016" PRIx64, env_random(task->env))};
    if (!store_object(&trial)) return;
    read_and_delete(&trial);
    check_browsers(&trial);
    report_summary(doctor, "uploaded, read and deleted a test object");
    if (!doctor->config->files.in_s3)
        report_note(doctor, "New files are stored in the cluster until you set files = s3.");
}
