/* chatd/live/access.c -- see access.h. Calls permit.c, the transport and the log client. */
#include "chatd/live/access.h"

#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/proto/secret.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum { DAY_MS = 24 * 3600 * 1000 }; /* The precision of a device's last-seen time. */
/* Pruning the device list gives up after this many conflicts. It is tried again when the user's
 * next new device logs in. */
enum { CONFLICTS_MAX = 16 };

static const char WHY_CHANGED[] = "access rights have changed: reconnect";

_Static_assert((int)SECRET_HASH_BYTES == (int)AUTH_MARK_BYTES,
               "secret hashes and token hashes must have the same size");

static struct slice admission_device(const struct admission *admission)
{
    return slice_str(admission->access.credential.device);
}

static struct slice admission_stream(const struct admission *admission)
{
    return (struct slice){admission->stream, admission->stream_len};
}

static struct slice admission_rows(const struct admission *admission)
{
    return buf_bytes(&admission->permit.user.rows);
}

/* ---- the access check ---- */

static void check_done(struct permit *permit, int err)
{
    struct admission *admission = CONTAINER_OF(permit, struct admission, permit);
    admission->access.version = permit->user.version;
    admission->access.factor = permit->user.factor;
    admission->access.leases = permit->user.leases;
    admission->access.post_only = permit->user.post_only;
    struct slice user = slice_from(admission_stream(admission), strlen(USER_STREAM));
    admission->checked(admission, err,
                       err == ERR_PERM ? refusal_text_for(permit->refusal, user) : NULL);
}

bool access_cookie(struct slice cookie, struct auth_claims *out)
{
    struct slice user, secret;
    if (!cookie_read(cookie, &user, &secret)) return false;
    /* A cookie has no expiry of its own. The stored browser session determines when it expires. */
    *out = (struct auth_claims){.exp_ms = INT64_MAX / 2};
    memcpy(out->user, user.data, user.len);
    secret_hash(secret, out->mark);
    return true;
}

void access_check(struct admission *admission, struct worker *worker, struct slice device,
                  struct slice agent, const struct auth_claims *claims)
{
    struct credential *credential = &admission->permit.credential;
    CHECK(device.len <= ID_BYTES_MAX && agent.len <= AGENT_BYTES_MAX);
    memcpy(credential->device, device.data, device.len);
    memcpy(credential->mark, claims->mark, sizeof(credential->mark));
    credential->issued_ms = claims->iat_ms;
    credential->expires_ms = claims->exp_ms;
    credential->restricted = claims->restricted;
    credential->signer = claims->signer;
    admission->access.credential = *credential;
    memcpy(admission->access.agent, agent.data, agent.len);
    admission->worker = worker;
    admission->stream_len = (uint8_t)user_stream(admission->stream, slice_str(claims->user)).len;
    admission->permit.done = check_done;
    permit_check(&admission->permit, worker, slice_str(claims->user));
}

void access_recheck(struct admission *admission)
{
    permit_recheck(&admission->permit);
}

void access_end(struct admission *admission)
{
    permit_end(&admission->permit);
}

/* ---- pruning the device list ---- */

static void device_list_read(struct admission *admission, uint64_t version);

/* Fill `drops` and `checks` to evict the least recently seen devices, and return their number. Each
 * drop is conditional on its row's version. Without that condition, concurrent evictions could
 * remove too many devices. They can pick different rows, because a disconnect changes a device's
 * last-seen time. */
static unsigned evict(struct slice rows, unsigned more, struct txn_set drops[ACCESS_PRUNE_MAX],
                      struct txn_check checks[ACCESS_PRUNE_MAX])
{
    unsigned count = access_prune(rows, USER_DEVICE, more, ACCESS_DEVICES_MAX, drops);
    for (unsigned i = 0; i < count; i++)
        checks[i] = (struct txn_check){.kind = TXN_IF_VERSION,
                                       .key = drops[i].key,
                                       .number = find_item(rows, drops[i].key).version};
    return count;
}

static void device_list_pruned(struct client_txn *txn, int err, const struct outcome *outcome,
                               uint32_t after_ms)
{
    struct admission *admission = CONTAINER_OF(txn, struct admission, txn);
    (void)after_ms;
    bool conflict = err == 0 && outcome->status == ERR_REJECTED;
    if (conflict ? ++admission->conflicts < CONFLICTS_MAX : err == 0 && outcome->status == 0)
        device_list_read(admission, admission->access.written);
    else
        admission->entered(admission);
}

static void device_list_loaded(struct client_query *query, int err)
{
    struct admission *admission = CONTAINER_OF(query, struct admission, query);
    struct txn_set sets[ACCESS_PRUNE_MAX];
    struct txn_check checks[ACCESS_PRUNE_MAX];
    unsigned count = err == 0 ? evict(buf_bytes(&query->query.rows), 0, sets, checks) : 0;
    const struct txn txn = {.stream = admission_stream(admission),
                            .checks = checks,
                            .checks_count = count,
                            .sets = sets,
                            .sets_count = count};
    admission->txn =
        (struct client_txn){.txn = &txn, .deadline_ms = ACCESS_MS, .done = device_list_pruned};
    if (count > 0) client_txn(admission->worker->client, &admission->txn);
    buf_free(&query->query.rows);
    if (count == 0) admission->entered(admission);
}

/* Read the device list again in order to prune it. Concurrent logins can push the list over its
 * limit. Only the last of those logins prunes the list, because this read fails if another device
 * was added after `version`. */
static void device_list_read(struct admission *admission, uint64_t version)
{
    const struct txn_check last = {
        .kind = TXN_IF_VERSION, .key = slice_str(USER_DEVICES), .number = version};
    admission->query = (struct client_query){
        .query = {.stream = admission_stream(admission), .checks = &last, .checks_count = 1},
        .deadline_ms = ACCESS_MS,
        .done = device_list_loaded};
    access_rows_read(admission->worker->client, &admission->query);
}

/* ---- recording the device ---- */

static struct slice access_device(const struct access *access, int64_t now_ms, struct buf *out)
{
    struct device_value value = {.last_ms = now_ms,
                                 .first_ms = access->first_ms,
                                 .token = slice_str(access->credential.mark),
                                 .agent = slice_str(access->agent)};
    device_encode(&value, out);
    return buf_bytes(out);
}

/* Return whether the device's stored row is up to date. Also copies the row's `first_ms` and
 * version into admission->access. */
static bool device_row_current(struct admission *admission, int64_t now_ms)
{
    struct access *access = &admission->access;
    struct device_value value;
    struct item_view item;
    access->first_ms = now_ms;
    admission->today = false;
    if (!access_row_find(admission_rows(admission), USER_DEVICE, admission_device(admission),
                         &item) ||
        device_decode(item.value, &value) != 0)
        return false;
    access->first_ms = value.first_ms;
    access->written = item.version;
    admission->today = now_ms - value.last_ms < DAY_MS;
    return slice_equal(value.token, slice_str(access->credential.mark)) &&
           slice_equal(value.agent, slice_str(access->agent)) && admission->today;
}

/* Encode the browser session's row into `value`, with its last-seen time set to now. */
static struct slice browser_value(const struct admission *admission, int64_t now_ms,
                                  struct buf *value)
{
    struct device_value browser = {.first_ms = now_ms};
    struct item_view item;
    if (access_row_find(admission_rows(admission), USER_BROWSER,
                        slice_str(admission->access.credential.mark), &item))
        (void)!device_decode(item.value, &browser);
    browser.last_ms = now_ms;
    device_encode(&browser, value);
    return buf_bytes(value);
}

static void directory_updated(void *arg, int err)
{
    (void)arg;
    (void)err; /* Ignore a failed directory update. A login on a later day retries it. */
}

static void write_done(struct client_txn *txn, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct admission *admission = CONTAINER_OF(txn, struct admission, txn);
    (void)after_ms;
    if (err == 0 && outcome->status == ERR_REJECTED && admission->evicted > 0) {
        /* One of the rows to evict has changed. Retry without evictions, and prune the device list
         * afterward. */
        admission->conflicts++;
        access_record_device(admission);
        return;
    }
    admission->access.written = err == 0 && outcome->status == 0 ? outcome->version : 0;
    if (!admission->today) /* Refresh the user's directory entry, at most once a day per device. */
        directory_update(admission->worker->client, admission_stream(admission), directory_updated,
                         NULL);
    uint64_t written = admission->access.written;
    bool raced = written != admission->access.version + 1;
    if (admission->added && written != 0 && (raced || admission->evicted == ACCESS_PRUNE_MAX))
        device_list_read(admission, written);
    else
        admission->entered(admission);
}

void access_record_device(struct admission *admission)
{
    struct txn_set sets[3 + ACCESS_PRUNE_MAX];
    struct txn_check checks[2 + ACCESS_PRUNE_MAX];
    char key[ACCESS_KEY_BYTES], dropped[ACCESS_KEY_BYTES], browser[ACCESS_KEY_BYTES];
    struct slice device = admission_device(admission),
                 token = slice_str(admission->access.credential.mark);
    struct buf value = {0}, browser_row = {0};
    int64_t now_ms = env_wall_ms(admission->worker->env);
    if (device_row_current(admission, now_ms)) {
        admission->entered(admission);
        return;
    }
    admission->added = admission->access.written == 0;
    admission->evicted = admission->added && admission->conflicts == 0
                             ? evict(admission_rows(admission), 1, sets, checks)
                             : 0;
    struct txn txn = {.stream = admission_stream(admission),
                      .checks = checks,
                      .checks_count = admission->evicted,
                      .sets = sets,
                      .sets_count = admission->evicted};
    checks[txn.checks_count++] = (struct txn_check){
        .kind = TXN_IF_ABSENT, .key = KEY_IN(dropped, USER_REVOKED_DEVICE, device)};
    sets[txn.sets_count++] =
        (struct txn_set){.key = KEY_IN(key, USER_DEVICE, device),
                         .value = access_device(&admission->access, now_ms, &value)};
    if (admission->added) sets[txn.sets_count++] = (struct txn_set){.key = slice_str(USER_DEVICES)};
    if (access_by_browser(&admission->access)) {
        struct slice name = KEY_IN(browser, USER_BROWSER, token);
        checks[txn.checks_count++] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = name};
        sets[txn.sets_count++] =
            (struct txn_set){.key = name, .value = browser_value(admission, now_ms, &browser_row)};
    }
    admission->txn = (struct client_txn){.txn = &txn, .deadline_ms = ACCESS_MS, .done = write_done};
    client_txn(admission->worker->client, &admission->txn);
    buf_free(&value);
    buf_free(&browser_row);
}

/* ---- connected sessions ---- */

/* Close the session if a lease has ended. Otherwise check again when the first one would end. */
static void watch_leases(struct env_timer *timer)
{
    enum { CHECK_MS_MAX = 5 * 60 * 1000 }; /* The wall clock may jump. */
    struct session *session = CONTAINER_OF(timer, struct session, access.lease_timer);
    struct worker *worker = session->worker;
    struct lease_expiry end = leases_end(&session->access.leases, &worker->org.renewals);
    enum refusal refusal = refusal_of_lease(worker, end);
    int64_t left_ms = end.at_ms - env_wall_ms(worker->env);
    if (refusal != REFUSAL_NONE)
        conn_close(session->conn, refusal == REFUSAL_UNCONFIRMED ? CLOSE_AWAY : CLOSE_TOKEN,
                   refusal_text(refusal));
    else if (end.at_ms != INT64_MAX)
        env_timer_start(worker->env, timer,
                        left_ms > 0 && left_ms < CHECK_MS_MAX ? (uint64_t)left_ms : CHECK_MS_MAX);
}

static void lease_item(struct session *session, const struct item_view *item)
{
    if (leases_apply(&session->access.leases, USER_LEASE, item))
        watch_leases(&session->access.lease_timer);
}

static void owner_item(void *arg, const struct item_view *item)
{
    struct session *session = arg;
    lease_item(session, item);
    bool off = !item->dropped && slice_equal(item->key, slice_str(USER_OFF));
    bool demoted = item->dropped && slice_equal(item->key, slice_str(USER_RANK));
    if (off || (demoted && session->access.owner_by_rank))
        conn_close(session->conn, CLOSE_TOKEN, refusal_text(REFUSAL_SUSPENDED));
}

static void owner_lost(void *arg, int err)
{
    struct session *session = arg;
    (void)err;
    conn_close(session->conn, CLOSE_AWAY, WHY_CHANGED);
}

/* Follow the stream of a bot's owner, to disconnect the bot when the owner loses access. */
static void owner_follow(struct session *session, const struct permit_owner *owner)
{
    static const struct tail_handlers TAIL = {.item = owner_item, .ended = owner_lost};
    char stream[USER_STREAM_BYTES];
    session->access.owner_by_rank = owner->group[0] == '\0';
    session->access.owner_tail =
        client_tail_open(session->worker->client, user_stream(stream, slice_str(owner->id)),
                         TAIL_ALL, owner->checked, false, &TAIL, session);
}

static void apply_restrictions(struct person *person, const struct item_view *item)
{
    silence_item(&person->silence, item);
    if (!slice_equal(item->key, slice_str(USER_GUEST)) || item->version <= person->guest.version)
        return;
    person->guest = (struct person_guest){.version = item->version, .is = !item->dropped};
}

void access_update_user(struct person *person, const struct permit *permit)
{
    struct slice rows = buf_bytes(&permit->user.rows);
    for (struct item_view item; next_item(&rows, &item);)
        apply_restrictions(person, &item);
}

void access_join(struct session *session, const struct admission *admission)
{
    access_update_user(session->person, &admission->permit);
    access_close(session);
    session->access = admission->access;
    session->access.joined = true;
    env_timer_init(&session->access.lease_timer, watch_leases);
    watch_leases(&session->access.lease_timer);
    /* A webhook outlasts its owner, and each of its requests has its own access check. */
    const struct permit_owner *owner = &admission->permit.owner;
    bool by_url = owner->group[0] != '\0' && session->access.credential.kind == CREDENTIAL_NONE;
    if (owner->id[0] != '\0' && !by_url) owner_follow(session, owner);
    if (session->person->barred > session->access.version)
        conn_close(session->conn, CLOSE_AWAY, WHY_CHANGED);
    else
        access_require_factor(session); /* The policy may have changed since the check. */
    access_require_key(session);
}

void access_require_key(struct session *session)
{
    const struct credential *credential = &session->access.credential;
    enum auth_trust trust =
        auth_recheck(session->worker->front->auth, credential->signer, credential->restricted);
    if (trust == AUTH_KEY_REMOVED)
        conn_close(session->conn, CLOSE_TOKEN, "the key that signed this token was removed");
    else if (trust == AUTH_RULES_CHANGED)
        conn_close(session->conn, CLOSE_AWAY, WHY_CHANGED);
}

void access_require_factor(struct session *session)
{
    if (factor_missing(session->worker->org.factor, session->access.factor))
        conn_close(session->conn, CLOSE_FACTOR, refusal_text(REFUSAL_FACTOR));
}

void access_close(struct session *session)
{
    if (session->access.owner_tail != NULL) client_tail_close(session->access.owner_tail);
    session->access.owner_tail = NULL;
    if (session->access.joined) env_timer_stop(session->worker->env, &session->access.lease_timer);
}

bool access_leave(const struct session *session, char key[ACCESS_KEY_BYTES], struct buf *value,
                  struct txn_set *set, struct txn_check *check)
{
    if (session->access.written == 0) return false;
    struct slice name = key_join(key, ACCESS_KEY_BYTES, USER_DEVICE, session_device(session));
    int64_t now_ms = env_wall_ms(session->worker->env);
    *set = (struct txn_set){.key = name, .value = access_device(&session->access, now_ms, value)};
    *check =
        (struct txn_check){.kind = TXN_IF_VERSION, .key = name, .number = session->access.written};
    return true;
}

/* Close the session if this attribute revokes its access. A bot whose owner has changed must
 * reconnect, so that it follows the new owner's stream. */
static void close_if_revoked(struct session *session, const struct item_view *item)
{
    const struct access *access = &session->access;
    enum refusal refusal = permit_revokes(item, &access->credential, access->version);
    /* A cutoff with an extra byte is part of a deactivation; see sessions_revoke_all. */
    if (refusal == REFUSAL_CUT && item->value.len > sizeof(uint64_t)) refusal = REFUSAL_OFF;
    if (refusal != REFUSAL_NONE)
        conn_close(session->conn, CLOSE_TOKEN, refusal_text_for(refusal, session_user(session)));
    else if (slice_equal(item->key, slice_str(USER_BOT)) && item->version > access->version)
        conn_close(session->conn, CLOSE_AWAY, WHY_CHANGED);
}

/* Recheck the second-factor policy after the user's role or authenticator app has changed. */
static void factor_item(struct person *person, const struct item_view *item, bool rank)
{
    if (item->version > person->barred) person->barred = item->version;
    for (struct session *s = person->sessions; s != NULL; s = s->next_own) {
        if (item->version <= s->access.version) continue;
        *(rank ? &s->access.factor.admin : &s->access.factor.totp) = !item->dropped;
        access_require_factor(s);
    }
}

void access_item(struct person *person, const struct item_view *item)
{
    bool rank = slice_equal(item->key, slice_str(USER_RANK));
    if (rank || slice_equal(item->key, slice_str(USER_FACTOR))) {
        factor_item(person, item, rank);
        return;
    }
    struct slice name;
    bool listed =
        key_strip(item->key, USER_DEVICE, &name) || key_strip(item->key, USER_BROWSER, &name);
    apply_restrictions(person, item);
    for (struct session *s = person->sessions; s != NULL; s = s->next_own)
        if (s->access.joined && item->version > s->access.version) lease_item(s, item);
    if (item->dropped || listed || slice_equal(item->key, slice_str(USER_GUEST))) return;
    if (slice_equal(item->key, slice_str(USER_SILENCE))) {
        silence_enforce(person);
        return;
    }
    if (item->version > person->barred) person->barred = item->version;
    for (struct session *s = person->sessions; s != NULL; s = s->next_own)
        close_if_revoked(s, item);
}
