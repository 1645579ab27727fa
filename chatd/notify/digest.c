/* chatd/notify/digest.c -- see digest.h. Calls waiters, away, excerpt, summary_text, letter and
 * the log client.
 *
 * Invariant: whoever is in the list has an alarm, or is the one under way: each ends with setting
 * it.
 */
#include "chatd/notify/digest.h"

#include <stdlib.h>

#include "chatd/accounts/email.h"
#include "chatd/notify/digest_due.h"
#include "chatd/notify/digest_text.h"
#include "chatd/notify/excerpt.h"
#include "chatd/notify/unsubscribe.h"
#include "chatd/worker.h"
#include "log/base/pack.h"

enum {
    CLAIM_MS = 5 * 60000, /* At most, and for the first try; twice that for the next. */
    AGAIN_MS = 1000,      /* Something is not known yet, or another front-end was faster. */
    WRITE_TRIES = 6,      /* That it was sent; each takes up to CLIENT_DEADLINE_MS. */
};

struct summary {
    struct summaries *all;
    char user[ID_BYTES_MAX + 1], stream[USER_STREAM_BYTES];
    uint64_t listed_version;
    int64_t looked_ms;
    unsigned step; /* Of the queries; then of the chats; then of the last write's tries. */
    struct client_query query;
    struct client_txn txn;
    struct excerpt excerpt;
    struct permit permit;
    struct buf rows;
    struct away away; /* In them. */
    struct summary_text text;
};

static int64_t after_of(const struct summaries *all)
{
    uint64_t after_s = all->worker->front->config->mail.after_s;
    return (int64_t)(after_s > 0 ? after_s : MAIL_AFTER_S_DEFAULT) * 1000;
}

static int64_t now_of(const struct summary *summary)
{
    return env_wall_ms(summary->all->worker->env);
}

static void summary_next(void *arg);

/* The user is looked at again at that time, if they are in the list then. */
static void summary_end(struct summary *summary, int64_t again_ms)
{
    struct summaries *all = summary->all;
    waiters_alarm(&all->waiters, slice_str(summary->user), again_ms);
    buf_free(&summary->query.query.rows);
    buf_free(&summary->rows);
    summary_text_free(&summary->text);
    free(summary);
    all->busy = NULL;
    summary_next(all);
}

/* False: it has ended. */
static bool goes_on(struct summary *summary, int err)
{
    if (err == 0 && !summary->all->stopped) return true;
    summary_end(summary, now_of(summary) + AGAIN_MS);
    return false;
}

/* A claim holds only if nobody wrote the attribute since it was read. */
static void mailed_write(struct summary *summary, bool claim)
{
    struct buf value = {0};
    mailed_encode(&summary->away.mailed, &value);
    const struct txn_check check = {.kind = TXN_IF_VERSION,
                                    .key = slice_str(USER_DIGEST_SENT),
                                    .number = summary->away.mailed_version};
    const struct txn_set set = {.key = check.key, .value = buf_bytes(&value)};
    const struct txn txn = {.stream = user_stream(summary->stream, slice_str(summary->user)),
                            .checks = &check,
                            .checks_count = claim,
                            .sets = &set,
                            .sets_count = 1};
    summary->txn.txn = &txn;
    client_txn(summary->all->worker->client, &summary->txn);
    buf_free(&value);
}

/* ---- it is dealt with ---- */

static void settled(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct summary *summary = CONTAINER_OF(txn, struct summary, txn);
    (void)outcome;
    (void)after_ms;
    if (err != 0 && !summary->all->stopped && ++summary->step < WRITE_TRIES)
        mailed_write(summary, false);
    else
        summary_end(summary, now_of(summary) + AGAIN_MS);
}

static void settle(struct summary *summary, bool sent)
{
    struct away *away = &summary->away;
    away->mailed = (struct mailed){.version = away->chats_version,
                                   .sent_ms = sent ? now_of(summary) : away->mailed.sent_ms};
    summary->step = 0;
    summary->txn = (struct client_txn){.done = settled};
    mailed_write(summary, false);
}

/* ---- the mail ---- */

static void posted(void *arg, bool sent)
{
    struct summary *summary = arg;
    summary->all->worker->stats.notices.ways[NOTICE_MAIL]
        .ends[sent ? NOTICE_SENT : NOTICE_SERVER]++;
    if (sent)
        settle(summary, true);
    else
        summary_end(summary, summary->away.mailed.claimed_ms);
}

/* The same in each try. */
static uint64_t id_of(const struct summary *summary)
{
    struct buf text = {0};
    buf_slice(&text, summary->away.secret);
    buf_slice(&text, summary->away.chats[0].name);
    buf_varint(&text, summary->away.chats[0].first.seq);
    uint64_t id = hash64(buf_bytes(&text));
    buf_free(&text);
    return id;
}

static void post(struct summary *summary)
{
    struct buf link = {0};
    unsubscribe_link(summary->text.page, slice_str(summary->user), summary->away.secret, &link);
    const struct email email = {
        .user = slice_str(summary->user),
        .to = summary->away.address,
        .subject = SUMMARY_SUBJECT,
        .text = summary_text_end(&summary->text, summary->away.chats_count - summary->step,
                                 buf_bytes(&link)),
        .unsubscribe = buf_bytes(&link),
        .id = id_of(summary),
        .done = posted,
        .arg = summary};
    email_post(summary->all->worker, &email);
    buf_free(&link);
}

/* Asked last, just before the email leaves. */
static void permit_judged(struct permit *permit, int err)
{
    struct summary *summary = CONTAINER_OF(permit, struct summary, permit);
    struct worker *worker = summary->all->worker;
    permit_end(permit);
    if (err == 0 && worker->front->config->mail.server == NULL) err = ERR_CANCELED;
    if (err == ERR_PERM && !summary->all->stopped)
        settle(summary, false);
    else if (goes_on(summary, err))
        post(summary);
}

static void excerpt_next(struct summary *summary);

static void excerpt_done(struct excerpt *excerpt, int err, const struct news *news)
{
    struct summary *summary = CONTAINER_OF(excerpt, struct summary, excerpt);
    if (!goes_on(summary, err)) return;
    if (news != NULL) summary_text_add(&summary->text, news, excerpt->unread_count);
    summary->step++;
    excerpt_next(summary);
}

static void excerpt_next(struct summary *summary)
{
    struct worker *worker = summary->all->worker;
    if (summary->step < summary->away.chats_count &&
        summary->text.chats_count < SUMMARY_CHATS_MAX) {
        const struct away_chat *chat = &summary->away.chats[summary->step];
        summary->excerpt = (struct excerpt){.client = worker->client,
                                            .user = slice_str(summary->user),
                                            .chat = chat->name,
                                            .from = chat->first.seq,
                                            .shown = worker->org.notices,
                                            .done = excerpt_done};
        excerpt_ask(&summary->excerpt);
    } else if (summary->text.chats_count == 0) {
        settle(summary, false); /* All was read meanwhile, or deleted. */
    } else {
        summary->permit = (struct permit){.done = permit_judged, .credential.kind = CREDENTIAL_ANY};
        permit_ask(&summary->permit, worker, slice_str(summary->user));
    }
}

/* ---- whether it is due ---- */

static void claimed(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct summary *summary = CONTAINER_OF(txn, struct summary, txn);
    (void)after_ms;
    if (!goes_on(summary, err != 0 ? err : outcome->status)) return;
    summary->step = 0;
    excerpt_next(summary);
}

static void judge(struct summary *summary)
{
    struct summaries *all = summary->all;
    struct away *away = &summary->away;
    int64_t now_ms = now_of(summary), after_ms = after_of(all);
    away_read(buf_bytes(&summary->rows), away);
    if (away->seen_ms < summary->looked_ms) away->seen_ms = summary->looked_ms;
    int64_t due_ms = away_due_ms(away, after_ms, now_ms);
    if (due_ms == AWAY_NEVER) {
        waiters_drop(&all->waiters, slice_str(summary->user), summary->listed_version);
        summary_end(summary, now_ms + after_ms);
    } else if (due_ms > now_ms) {
        summary_end(summary, due_ms);
    } else if (away->mailed.tries >= SUMMARY_TRIES) {
        all->worker->stats.notices.ways[NOTICE_MAIL].dropped++;
        settle(summary, false);
    } else {
        away->mailed.claimed_ms =
            now_ms + ((after_ms < CLAIM_MS ? after_ms : CLAIM_MS) << away->mailed.tries++);
        summary->txn = (struct client_txn){.done = claimed};
        mailed_write(summary, true);
    }
}

static void rows_ask(struct summary *summary);

static void rows_read(struct client_query *query, int err)
{
    struct summary *summary = CONTAINER_OF(query, struct summary, query);
    if (!goes_on(summary, err == ERR_NO_STREAM ? 0 : err)) return;
    buf_put(&summary->rows, query->query.rows.data, query->query.rows.len);
    buf_free(&query->query.rows);
    summary->step++;
    rows_ask(summary);
}

static void rows_ask(struct summary *summary)
{
    summary->query = (struct client_query){.done = rows_read};
    if (away_query(summary->step, user_stream(summary->stream, slice_str(summary->user)),
                   &summary->query.query))
        client_query(summary->all->worker->client, &summary->query);
    else
        judge(summary);
}

/* ---- alarms ---- */

static void summary_next(void *arg)
{
    struct summaries *all = arg;
    struct worker *worker = all->worker;
    const struct front_config *config = worker->front->config;
    char user[ID_BYTES_MAX + 1];
    uint64_t version;
    while (all->busy == NULL && !worker->stop.under_way &&
           waiters_next(&all->waiters, user, &version)) {
        int64_t looked_ms = 0;
        bool mails = config->mail.server != NULL;
        if (!mails || !worker->org.known ||
            !hearer_looked(all->hearers, slice_str(user), &looked_ms)) {
            waiters_alarm(&all->waiters, slice_str(user),
                          env_wall_ms(worker->env) + (mails ? AGAIN_MS : after_of(all)));
            continue;
        }
        struct summary *summary = all->busy = mem_zero(sizeof(*summary));
        summary->all = all;
        memcpy(summary->user, user, sizeof(user));
        summary->listed_version = version;
        summary->looked_ms = looked_ms;
        summary->text.page = config->origins[0];
        rows_ask(summary);
    }
}

/* From now on this worker sees whether they look at a device. */
static void listed(void *arg, struct slice user, int64_t listed_ms)
{
    struct summaries *all = arg;
    int64_t looked_ms;
    if (all->worker->front->config->mail.server != NULL)
        (void)hearer_looked(all->hearers, user, &looked_ms);
    waiters_alarm(&all->waiters, user, listed_ms + after_of(all));
}

void summaries_open(struct summaries *all, struct worker *worker, struct hearers *hearers)
{
    static const struct waiters_calls CALLS = {.listed = listed, .rang = summary_next};
    *all = (struct summaries){.worker = worker, .hearers = hearers};
    hearers->waiters = &all->waiters;
    waiters_open(&all->waiters, worker, &CALLS, all);
}

void summaries_stop(struct summaries *all)
{
    all->stopped = true;
    waiters_stop(&all->waiters);
}
