/* chatd/doctor/check_push.c -- check the credentials for Web Push, APNs and FCM, without notifying
 * any device. */
#include "chatd/db/db.h"
#include "chatd/doctor/report.h"
#include "chatd/net/oauth.h"
#include "chatd/notify/apns.h"
#include "chatd/notify/browser.h"
#include "chatd/notify/fcm.h"
#include "chatd/notify/fcm_access.h"
#include "chatd/notify/webpush.h"
#include "chatd/proto/json.h"
#include "raft/http/url.h"

static const struct problem APNS_REFUSALS[] = {
    {"key", "APNs does not accept the signing key.",
     "Check the team id, the key id and the .p8 file in apns-key, and that the key has not been "
     "revoked.",
     .match = "InvalidProviderToken|MissingProviderToken"},
    {"environment", "The signing key is limited to the other APNs environment.",
     "Set apns to https://api.push.apple.com for production, or to "
     "https://api.sandbox.push.apple.com for development.",
     .match = "BadEnvironmentKey"},
    {"clock", "APNs considers a new token expired, so this machine's clock is wrong.",
     "Synchronize the clock with NTP.", .match = "ExpiredProviderToken"},
    {"topic", "APNs does not accept this bundle id.",
     "Set apns-topic to the bundle id of an app of the team in apns-key.", .match = "Topic"},
    {"rejected", "The server rejected the request.",
     "Check the address in apns. If it is right, try again later.", .match = NULL},
};

static const struct problem TOKEN_REFUSALS[] = {
    {"clock", "Google rejected the time in the request, so this machine's clock is wrong.",
     "Synchronize the clock with NTP.", .match = "short-lived|timeframe"},
    {"key", "Google issued no access token for the service account's key.",
     "The key or its account may have been deleted. Create a new key, and set fcm-account to its "
     "file.",
     .match = NULL},
};

static const struct problem FCM_REFUSALS[] = {
    {"api-disabled", "The Firebase Cloud Messaging API is turned off for the project.",
     "Enable that API for the project of fcm-account in the Google Cloud console.",
     .match = "SERVICE_DISABLED|has not been used|is disabled"},
    {"permission", "The service account may not send messages for its project.",
     "Give the account in fcm-account the role Firebase Cloud Messaging API Admin.",
     .match = "PERMISSION_DENIED|UNAUTHENTICATED"},
    {"rejected", "The server rejected the request.",
     "Set fcm to https://fcm.googleapis.com, and check that the project of fcm-account exists.",
     .match = NULL},
};

/* ---- Web Push ---- */

static void check_vapid_key(struct doctor *doctor, const char *subject)
{
    struct task *task = doctor->task;
    struct item_view item;
    task->deadline_ms = DOCTOR_CLUSTER_MS;
    int err = task->client == NULL
                  ? ERR_CLOSED
                  : db_get(task, slice_str(PUSH_STREAM), slice_str(PUSH_VAPID), &item);
    if (err != 0) {
        REPORT(doctor, task->client != NULL ? err_text(err) : NULL, "cluster",
               "The VAPID key is stored in the cluster, which is not reachable.",
               "Start the cluster and run this check again. If it is running, check nodes and "
               "cluster-cert.",
               .warning = true);
        return;
    }
    struct vapid *vapid = vapid_open(item.value);
    if (vapid == NULL && item.version != 0)
        REPORT(doctor, NULL, "key", "The VAPID key in the cluster is damaged.",
               "Restore the cluster from a backup, and report this as a bug.");
    report_summary(doctor, "the VAPID key %s, and its subject is %s",
                   vapid != NULL ? "is valid" : "will be created on first use", subject);
    vapid_close(vapid);
}

void check_webpush(struct doctor *doctor)
{
    struct slice contact = browser_contact(doctor->config, slice_str(""));
    const char *subject = task_copy(doctor->task, contact).data;
    bool https = starts_with(subject, "https:");
    check_vapid_key(doctor, https ? subject : "the address of each user's page");
    if (contact.len > 0 && url_locality(subject, "http") == URL_REMOTE && !https)
        REPORT(doctor, NULL, "subject",
               "No origin uses HTTPS, which browsers require for push notifications.",
               "Serve Parley over HTTPS, and set origin to that address.", .warning = true);
}

/* ---- APNs and FCM ---- */

/* Build a test notification addressed to a device token that does not exist. */
static struct notice test_notice(struct doctor *doctor)
{
    static const char NOBODY[] = "0000000000000000000000000000000000000000000000000000000000000000";
    static const struct subscription TO = {.address = {NOBODY, sizeof(NOBODY) - 1}};
    static const struct news NEWS = {.seq = 1};
    return (struct notice){.to = &TO,
                           .news = &NEWS,
                           .topic = "0000000000000000",
                           .now_ms = env_wall_ms(doctor->task->env)};
}

/* Send a request. If there is no response, report the problem and return false. */
static bool fetch(struct doctor *doctor, struct outgoing_request *request)
{
    int err = outgoing_fetch(doctor->task, doctor->outgoing, request);
    if (err == 0 && request->status >= 0) return true;
    report_unreachable(doctor, err != 0 ? err_text(err) : request->why);
    return false;
}

/* Send the prepared push request in `written`, and then free it. `request` receives the
 * response. */
static bool post(struct doctor *doctor, struct notice_request *written,
                 struct outgoing_request *request)
{
    *request = (struct outgoing_request){.reach = &doctor->config->reach,
                                         .url = (const char *)written->url.data,
                                         .headers = (const char *const *)written->headers,
                                         .body = buf_bytes(&written->body)};
    bool answered = fetch(doctor, request);
    notice_request_free(written);
    return answered;
}

/* Only the error fields are quoted, because the rest of a response may contain a token. */
static void report_refusal(struct doctor *doctor, const struct problem table[],
                           const struct outgoing_request *request)
{
    json_t *body = json_loadb((const char *)request->answer.data, request->answer.len, 0, NULL);
    const json_t *error = json_object_get(body, "error");
    (void)report_matching(
        doctor, table,
        TEXT(doctor, "status %d %s%s%s %s%s", request->status, json_member_text(body, "reason"),
             json_member_text(body, "error"), json_member_text(error, "status"),
             json_member_text(body, "error_description"), json_member_text(error, "message")));
    json_decref(body);
}

/* APNs has no dry run, so send to a nonexistent device. If APNs rejects only the device token, the
 * signing key is valid. */
void check_apns(struct doctor *doctor)
{
    const struct notice notice = test_notice(doctor);
    struct apns apns = {0};
    struct notice_request written = {0};
    struct outgoing_request request;
    apns_write(&apns, &doctor->config->apps.apns, &notice, &written);
    report_secret(doctor, buf_bytes(&apns.token));
    apns_close(&apns);
    if (!post(doctor, &written, &request)) return;
    if (apns_classify(request.status, buf_bytes(&request.answer)) != NOTICE_GONE)
        report_refusal(doctor, APNS_REFUSALS, &request);
    report_summary(doctor, "the key %s was accepted", doctor->config->apps.apns.key_id);
}

static bool get_access_token(struct doctor *doctor, struct buf *token)
{
    struct outgoing_request request =
        fcm_access_request(&doctor->config->apps.fcm, &doctor->config->reach,
                           env_wall_ms(doctor->task->env), task_secret_buf(doctor->task));
    uint64_t usable_ms;
    doctor->setting = "the token_uri of fcm-account";
    bool answered = fetch(doctor, &request);
    doctor->setting = "fcm";
    if (!answered) return false;
    if (request.status == 200 && oauth_token_read(buf_bytes(&request.answer), token, &usable_ms))
        return true;
    report_refusal(doctor, TOKEN_REFUSALS, &request);
    return false;
}

void check_fcm(struct doctor *doctor)
{
    static const char DRY_RUN[] = ",\"validate_only\":true}";
    const struct front_fcm *config = &doctor->config->apps.fcm;
    const struct notice notice = test_notice(doctor);
    struct buf *token = task_secret_buf(doctor->task);
    struct notice_request written = {0};
    struct outgoing_request request;
    if (!get_access_token(doctor, token)) return;
    report_secret(doctor, buf_bytes(token));
    fcm_write(config, buf_bytes(token), &notice, &written);
    written.body.len--; /* Remove the closing brace, to append a JSON member. */
    buf_str(&written.body, DRY_RUN);
    if (!post(doctor, &written, &request)) return;
    enum notification_result end = fcm_classify(request.status, buf_bytes(&request.answer));
    if (end != NOTICE_GONE && end != NOTICE_SENT) report_refusal(doctor, FCM_REFUSALS, &request);
    report_summary(doctor, "%s may send messages for the project %s", config->email,
                   config->project);
}
