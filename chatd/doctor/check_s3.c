/* chatd/doctor/check_s3.c -- store, read and delete a small object with the requests that a real
 * upload makes, and test whether browsers may use the bucket. */
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/doctor/probe.h"
#include "chatd/doctor/report.h"
#include "chatd/s3/bucket_request.h"
#include "log/base/bytes.h"
#include "raft/http/url.h"

enum { SKEW_S_MAX = 5 * 60 }; /* Requests fail at 15 minutes; a clock this far off is drifting. */

static const char CONTENT[] = "parley doctor wrote this object. It is safe to delete.\n";

/* Stores report a signed URL with the wrong time as AccessDenied, so that row comes late. */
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
    {"permission", "The access key lacks a permission.",
     "Give the key in s3-login the permission that the error names, for this bucket.",
     .match = "AccessDenied"},
    {"not-s3", "The response is not what an S3 bucket returns.",
     "Set s3 to the store's API address, not its console, and include the bucket: "
     "https://HOST/BUCKET.",
     .match = NULL},
};

struct trial {
    struct doctor *doctor;
    struct s3 s3;
    struct slice object;
    struct s3_request request; /* The latest one. */
};

static int send_request(struct trial *trial, struct bucket_link link, struct slice body)
{
    link.object = trial->object;
    trial->request = (struct s3_request){.http.body = body};
    return s3_fetch(trial->doctor->task, &trial->s3, link, &trial->request);
}

/* permission: what the latest request needs, as bucket policies name it. Returns false. */
static bool report_failure(struct trial *trial, const char *permission)
{
    struct doctor *doctor = trial->doctor;
    const struct s3_request *request = &trial->request;
    if (request->http.status < 0)
        report_unreachable(doctor, request->http.why);
    else
        (void)report_matching(doctor, REFUSALS,
                              TEXT(doctor, "%s: status %d %s: %s", permission, request->http.status,
                                   s3_text(request, "Code"), s3_text(request, "Message")));
    return false;
}

static bool step(struct trial *trial, const char *permission, struct bucket_link link,
                 struct slice body)
{
    return send_request(trial, link, body) == 0 || report_failure(trial, permission);
}

/* ---- uploads ---- */

static const struct slice NO_BODY = {NULL, 0};

static bool begin_upload(struct trial *trial, struct slice *id)
{
    struct bucket_link link = {"POST", .fields = {{"uploads", slice_str("")}}};
    if (!step(trial, "PutObject", link, slice_str(""))) return false;
    *id = slice_str(s3_text(&trial->request, "UploadId"));
    return id->len > 0 || report_failure(trial, "PutObject");
}

static struct bucket_link upload_link(const char *method, struct slice id)
{
    return (struct bucket_link){method, .fields = {{"uploadId", id}}};
}

static bool finish_upload(struct trial *trial, struct slice id)
{
    struct slice content = slice_str(CONTENT);
    struct bucket_link part = {"PUT", .fields = {{"partNumber", slice_str("1")}, {"uploadId", id}},
                               .body_bytes = content.len};
    if (!step(trial, "PutObject", part, content) ||
        !step(trial, "ListMultipartUploadParts", upload_link("GET", id), NO_BODY))
        return false;
    struct buf *parts = task_buf(trial->doctor->task);
    struct s3_entry entry = {0};
    buf_str(parts, S3_COMPLETE_BEGIN);
    if (s3_next_part(&trial->request, &entry)) s3_put_part(parts, &entry);
    buf_str(parts, S3_COMPLETE_END);
    return step(trial, "PutObject", upload_link("POST", id), buf_bytes(parts));
}

/* The first upload is only for testing that uploads can be canceled. */
static bool store_object(struct trial *trial)
{
    struct slice id;
    if (!begin_upload(trial, &id) ||
        !step(trial, "AbortMultipartUpload", upload_link("DELETE", id), NO_BODY) ||
        !begin_upload(trial, &id))
        return false;
    if (finish_upload(trial, id)) return true;
    (void)!send_request(trial, upload_link("DELETE", id), NO_BODY);
    return false;
}

static void read_and_delete(struct trial *trial)
{
    const struct bucket_link get = {.method = "GET"}, delete = {.method = "DELETE"};
    if (step(trial, "GetObject", get, NO_BODY) &&
        !slice_is(buf_bytes(&trial->request.http.answer), CONTENT))
        (void)report_failure(trial, "GetObject returned different content");
    if (!step(trial, "DeleteObject", delete, NO_BODY)) {
        report_note(trial->doctor, "Delete the object %s from the bucket.",
                    (const char *)trial->object.data);
        return;
    }
    /* Without ListBucket, Amazon reports a missing object as AccessDenied. */
    if (send_request(trial, get, NO_BODY) != ERR_NOT_FOUND)
        (void)report_failure(trial, "ListBucket");
}

/* ---- browsers ---- */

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
    const struct bucket *bucket = trial->s3.bucket;
    const char *origin = doctor->options->origin;
    bool local = url_place(bucket->origin, "http") == URL_HERE;
    if (origin != NULL &&
        (local ? url_place(origin, "http") != URL_HERE
               : starts_with(origin, "https:") && starts_with(bucket->origin, "http:")))
        REPORT(doctor, NULL, "browsers",
               "Users' browsers connect to the bucket directly, and cannot use this address.",
               "Set s3 to an https:// address that both browsers and front-ends can reach.");

    if (origin == NULL) origin = "https://chat.example.org"; /* The rule should allow any. */
    const char *headers[] = {
        TEXT(doctor, "Origin: %s", origin), "Access-Control-Request-Method: PUT",
        bucket_guards(bucket) ? "Access-Control-Request-Headers: " BUCKET_GUARD : NULL, NULL};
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
        .s3 = {.env = task->env,
               .outgoing = doctor->outgoing,
               .bucket = &doctor->config->files.bucket,
               .quiet_ms = UINT64_MAX},
        .object = task_format(task, "parley-doctor-%016" PRIx64, env_random(task->env))};
    s3_prepare();
    if (!store_object(&trial)) return;
    read_and_delete(&trial);
    check_browsers(&trial);
    report_summary(doctor, "uploaded, read and deleted a test object");
    if (!doctor->config->files.in_s3)
        report_note(doctor, "New files are stored in the cluster until you set files = s3.");
}
