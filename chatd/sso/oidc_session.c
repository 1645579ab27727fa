/* chatd/sso/oidc_session.c -- see oidc_session.h. Calls the log client. */
#include "chatd/sso/oidc_session.h"

#include <stdio.h>
#include <stdlib.h>

#include "raft/part/keep.h"

enum { DAY_MS = 24 * 3600 * 1000 };

/* ---- they came ---- */

static void noted(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    (void)err;
    (void)outcome;
    (void)after_ms;
    free(txn);
}

void oidc_session_note(struct client *client, const char *mark, struct slice user, uint64_t days)
{
    struct client_txn *request = mem_zero(sizeof(*request));
    const struct slice tag = slice_str(mark);
    const struct txn_record record = {
        .kind = OIDC_SESSION_LOGIN, .tags = &tag, .tags_count = 1, .payload = user};
    char keep[24];
    snprintf(keep, sizeof(keep), "%llu", (unsigned long long)(days + 1) * DAY_MS);
    const struct txn_set set = {.key = slice_str(KEEP_MS), .value = slice_str(keep)};
    const struct txn txn = {.stream = slice_str(OIDC_SESSIONS_STREAM),
                            .sets = &set,
                            .sets_count = 1,
                            .records = &record,
                            .records_count = 1};
    *request = (struct client_txn){.txn = &txn, .done = noted};
    client_txn(client, request);
}

/* ---- which one has ended ---- */

static void find_end(struct oidc_session *session, int err, struct slice user)
{
    struct buf rows = session->query.query.rows;
    if (err == ERR_NO_STREAM || (err == 0 && !id_valid(user))) err = ERR_NOT_FOUND;
    session->done(session, err, user);
    buf_free(&rows);
}

static void came_known(struct client_query *query, int err)
{
    struct oidc_session *session = CONTAINER_OF(query, struct oidc_session, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct record_view record = {.payload = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) record_decode(&r, &record);
    find_end(session, err, r.failed ? (struct slice){NULL, 0} : record.payload);
}

/* Of several browsers by one session any record will do: all are the same person's. */
static void tag_known(struct client_query *query, int err)
{
    struct oidc_session *session = CONTAINER_OF(query, struct oidc_session, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.seq = 0};
    while (err == 0 && reader_left(&r) > 0 && !r.failed)
        item_decode(&r, &item);
    if (err != 0 || item.seq == 0) {
        find_end(session, err, (struct slice){NULL, 0});
        return;
    }
    buf_free(&query->query.rows);
    session->query = (struct client_query){.query = {.kind = STORE_RECORDS,
                                                     .stream = slice_str(OIDC_SESSIONS_STREAM),
                                                     .from = item.seq,
                                                     .limit_count = 1,
                                                     .limit_bytes = VALUE_BYTES_MAX},
                                           .done = came_known};
    client_query(session->client, &session->query);
}

void oidc_session_find(struct oidc_session *session, struct client *client, const char *mark)
{
    session->client = client;
    session->query = (struct client_query){.query = {.kind = STORE_TAG,
                                                     .stream = slice_str(OIDC_SESSIONS_STREAM),
                                                     .prefix = slice_str(mark),
                                                     .limit_count = 99,
                                                     .limit_bytes = VALUE_BYTES_MAX},
                                           .done = tag_known};
    client_query(client, &session->query);
}
