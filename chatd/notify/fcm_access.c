/* chatd/notify/fcm_access.c -- see fcm_access.h. Calls jwt, oauth and outgoing. */
#include "chatd/notify/fcm_access.h"

#include "chatd/net/oauth.h"
#include "chatd/proto/jwt.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

#define SCOPE "https://www.googleapis.com/auth/firebase.messaging"

enum { LIFE_S_MAX = 3600 }; /* The lifetime of a JWT assertion. */

void fcm_access_close(struct fcm_access *access)
{
    CHECK(!access->fetching);
    buf_free(&access->form);
    buf_free(&access->token);
}

static bool token_take(struct fcm_access *access, struct slice answer)
{
    uint64_t usable_ms;
    if (!oauth_token_read(answer, &access->token, &usable_ms)) return false;
    access->until_ms = env_now_ms(access->worker->env) + usable_ms;
    return true;
}

static void fetch_done(struct outgoing_request *request)
{
    struct fcm_access *access = CONTAINER_OF(request, struct fcm_access, request);
    enum notification_result end = notice_classify(request->status);
    if (end == NOTICE_REQUEST) end = NOTICE_CREDENTIALS; /* OAuth uses 400 for bad credentials. */
    if (end == NOTICE_SENT && !token_take(access, buf_bytes(&request->answer))) {
        end = NOTICE_SERVER;
        request->answer.len = 0; /* The body may contain a secret, so keep it out of the log. */
    }
    /* Copy the request, because the callback may start the next fetch. */
    struct outgoing_request ended = *request;
    access->fetching = false;
    access->fetched(access, end, &ended);
    buf_free(&ended.answer);
}

struct outgoing_request fcm_access_request(const struct front_fcm *config,
                                           const struct egress *reach, int64_t now_ms,
                                           struct buf *form)
{
    static const char *const HEADERS[] = {"Content-Type: application/x-www-form-urlencoded", NULL};
    static const char GRANT[] =
        "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=";
    uint64_t now_s = (uint64_t)now_ms / 1000;
    struct buf claims = {0};
    out_object(&claims);
    out_key_string(&claims, "iss", slice_str(config->email));
    out_key_string(&claims, "scope", slice_str(SCOPE));
    out_key_string(&claims, "aud", slice_str(config->token_url));
    out_key_uint(&claims, "iat", now_s);
    out_key_uint(&claims, "exp", now_s + LIFE_S_MAX);
    out_object_end(&claims);
    buf_keep(form, slice_str(GRANT));
    jwt_sign(&(struct jwt_key){.id = config->key_id, .pkey = config->key}, buf_bytes(&claims),
             form);
    buf_free(&claims);
    return (struct outgoing_request){
        .reach = reach, .url = config->token_url, .headers = HEADERS, .body = buf_bytes(form)};
}

int fcm_access_get(struct fcm_access *access, const struct front_fcm *config, struct slice *token)
{
    struct worker *worker = access->worker;
    if (access->fetching) return ERR_BUSY;
    if (access->config == config && env_now_ms(worker->env) < access->until_ms) {
        *token = buf_bytes(&access->token);
        return 0;
    }
    access->config = config;
    access->until_ms = 0;
    access->request = fcm_access_request(config, &worker->front->config->reach,
                                         env_wall_ms(worker->env), &access->form);
    access->request.done = fetch_done;
    access->fetching = outgoing_submit(worker->jobs.outgoing, &access->request) == 0;
    return access->fetching ? ERR_BUSY : ERR_IO;
}

void fcm_access_refused(struct fcm_access *access, const char *header)
{
    if (slice_equal(slice_str(strrchr(header, ' ') + 1), buf_bytes(&access->token)))
        access->until_ms = 0;
}
