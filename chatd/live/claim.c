/* chatd/live/claim.c -- see claim.h. Calls the connection and the log client. */
#include "chatd/live/claim.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/worker.h"

enum {
    CLAIM_TERM_BYTES = 8,
    CLAIM_TEXT_BYTES = 8 + 1 + 12 + 1 + 16,
    CLAIM_LOOK_MS = 1000,  /* All who watch the user are told each time. */
    CLAIM_HEARD_MS = 5000, /* By then a claim is heard of, unless no leader could be reached. */
};

static void claim_make(struct session *session, uint64_t term, uint64_t time_ms)
{
    struct claim *claim = &session->claim;
    claim->len = (uint8_t)snprintf(claim->text, sizeof(claim->text), "%08llx-%012llx-%016llx",
                                   (unsigned long long)term, (unsigned long long)time_ms,
                                   (unsigned long long)env_random(session->worker->env));
}

static void claim_parse(struct slice claim, uint64_t *term, uint64_t *time_ms)
{
    char text[CLAIM_BYTES] = {0};
    memcpy(text, claim.data, claim.len < sizeof(text) ? claim.len : sizeof(text) - 1);
    *term = strtoull(text, NULL, 16);
    *time_ms = strtoull(text + CLAIM_TERM_BYTES + 1, NULL, 16);
}

/* What puts it in order: without what is behind it. */
static struct slice claim_order(struct slice claim)
{
    if (claim.len > CLAIM_TEXT_BYTES) claim.len = CLAIM_TEXT_BYTES;
    return claim;
}

static term_t leader_term(const struct session *session)
{
    char name[USER_STREAM_BYTES];
    return client_leader_term(session->worker->client, user_stream(name, session_user(session)));
}

static void look_fired(struct env_timer *timer)
{
    struct session *session = CONTAINER_OF(timer, struct session, claim.timer);
    if (session->claim.said != session->claim.looked) claim_say(session);
}

void claim_open(struct session *session)
{
    env_timer_init(&session->claim.timer, look_fired);
    claim_make(session, leader_term(session), (uint64_t)env_wall_ms(session->worker->env));
    session->claim.made_ms = env_now_ms(session->worker->env);
}

void claim_close(struct session *session)
{
    env_timer_stop(session->worker->env, &session->claim.timer);
}

void claim_say(struct session *session)
{
    static const char LOOKED[] = {[LOOKED_AT] = '+', [LOOKED_AWAY] = '-'};
    struct claim *claim = &session->claim;
    char name[USER_STREAM_BYTES], text[CLAIM_BYTES + 1];
    size_t len = claim->len;
    memcpy(text, claim->text, len);
    if (claim->looked != LOOKED_UNKNOWN) text[len++] = LOOKED[claim->looked];
    claim->said = claim->looked;
    client_claim(session->worker->client, user_stream(name, session_user(session)),
                 session_device(session), (struct slice){text, len});
}

void claim_look(struct session *session, enum looked looked)
{
    struct claim *claim = &session->claim;
    claim->looked = looked;
    if (claim->said == looked || env_timer_started(&claim->timer)) return;
    claim_say(session);
    env_timer_start(session->worker->env, &claim->timer, CLAIM_LOOK_MS);
}

enum looked claim_looked(struct slice claim)
{
    const char *text = claim.data;
    if (claim.len <= CLAIM_TEXT_BYTES) return LOOKED_UNKNOWN;
    return text[CLAIM_TEXT_BYTES] == '-' ? LOOKED_AWAY : LOOKED_AT;
}

void claim_outlive(struct session *session, struct slice claim)
{
    uint64_t term, time_ms;
    if (slice_compare(claim_order(claim), session_claim(session)) <= 0) return;
    claim_parse(claim, &term, &time_ms);
    claim_make(session, term, time_ms + 1);
}

void claim_replace(struct session *session, struct session *older)
{
    claim_outlive(session, session_claim(older));
    older->claim.heard = true; /* Whether or not it was: any larger claim is a later one's. */
}

/* The leader told our own claim. It counts as heard once its term is that leader's. */
static void claim_confirmed(struct session *session)
{
    uint64_t term, time_ms;
    claim_parse(session_claim(session), &term, &time_ms);
    session->claim.heard |= term >= leader_term(session);
    if (session->claim.heard) return;
    claim_make(session, leader_term(session), time_ms);
    claim_say(session);
}

void claim_told(struct session *session, struct slice claim)
{
    int order = slice_compare(claim_order(claim), session_claim(session));
    if (order == 0) claim_confirmed(session);
    if (order <= 0) return;
    uint64_t waited_ms = env_now_ms(session->worker->env) - session->claim.made_ms;
    if (session->claim.heard || waited_ms > CLAIM_HEARD_MS) {
        conn_close(session->conn, CLOSE_REPLACED, "this device opened a new connection");
        return;
    }
    claim_outlive(session, claim);
    claim_say(session);
}
