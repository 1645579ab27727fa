/* raft/serve/sessions.c -- see sessions.h.
 *
 * Each term of leadership of a partition has its own set of sessions. They are listed by the time
 * of their last claim, so that those to expire are at the front, and by stream. When leadership
 * ends, the whole set is put aside, and freed over the following turns. */
#include "raft/serve/sessions.h"

#include <stdlib.h>

#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "log/env/timer_grid.h"
#include "raft/program/list.h"
#include "raft/program/table.h"

enum { SWEEP_MS = 1000 };

/* The sessions of one partition, for as long as this node leads it. */
struct term_sessions {
    struct table places, sessions;
    struct list by_claim; /* Oldest first. */
    uint64_t since_ms;
    bool settled;
    struct term_sessions *next_ended;
};
/* A stream with sessions. */
struct place {
    struct table_link link;
    struct session *sessions;
    unsigned sessions_count;
    struct buf stream;
};
struct session {
    struct table_link link;
    struct place *place;
    struct session *next, **at; /* Links in the list of its place. */
    struct list by_claim;
    uint64_t client;
    uint64_t claimed_ms;
    struct buf key, payload;
};
struct sessions {
    struct env *env;
    struct sessions_hooks hooks;
    size_t count, bytes, limit;
    struct env_timer sweep;
    struct term_sessions *parts[PARTITIONS_MAX]; /* NULL: this node does not lead it. */
    struct term_sessions *ended;
};

static uint64_t session_hash(struct slice stream, struct slice key)
{
    return hash64_pair(stream, key);
}

static size_t session_bytes(const struct session *session)
{
    return sizeof(*session) + session->key.capacity + session->payload.capacity;
}

/* The low bits of hash64(stream) are the same for all streams of a partition. */
static uint64_t place_hash(struct slice stream)
{
    return hash64(stream) >> 16;
}

static struct place *place_find(const struct term_sessions *term, struct slice stream)
{
    struct table_link *link = table_find(&term->places, place_hash(stream));
    for (; link != NULL; link = table_find_next(link)) {
        struct place *place = CONTAINER_OF(link, struct place, link);
        if (slice_equal(buf_bytes(&place->stream), stream)) return place;
    }
    return NULL;
}

static struct session *session_find(const struct term_sessions *term, struct slice stream,
                                    struct slice key)
{
    struct table_link *link = table_find(&term->sessions, session_hash(stream, key));
    for (; link != NULL; link = table_find_next(link)) {
        struct session *session = CONTAINER_OF(link, struct session, link);
        if (slice_equal(buf_bytes(&session->key), key) &&
            slice_equal(buf_bytes(&session->place->stream), stream))
            return session;
    }
    return NULL;
}

static struct session *session_oldest(const struct term_sessions *term)
{
    if (list_empty(&term->by_claim)) return NULL;
    return CONTAINER_OF(term->by_claim.next, struct session, by_claim);
}

/* ---- coming and going ---- */

static struct place *place_get(struct term_sessions *term, struct slice stream)
{
    struct place *place = place_find(term, stream);
    if (place != NULL) return place;
    place = mem_zero(sizeof(*place));
    buf_keep(&place->stream, stream);
    table_add(&term->places, &place->link, place_hash(stream));
    return place;
}

static struct session *session_add(struct sessions *sessions, struct term_sessions *term,
                                   const struct wire_claim *claim)
{
    struct session *session = mem_zero(sizeof(*session));
    session->place = place_get(term, claim->stream);
    session->next = session->place->sessions;
    session->at = &session->place->sessions;
    if (session->next != NULL) session->next->at = &session->next;
    session->place->sessions = session;
    session->place->sessions_count++;
    buf_keep(&session->key, claim->key);
    table_add(&term->sessions, &session->link, session_hash(claim->stream, claim->key));
    list_init(&session->by_claim);
    sessions->count++;
    return session;
}

static void session_free(struct sessions *sessions, struct term_sessions *term,
                         struct session *session)
{
    struct place *place = session->place;
    sessions->count--;
    sessions->bytes -= session_bytes(session);
    list_remove(&session->by_claim);
    table_remove(&term->sessions, &session->link);
    *session->at = session->next;
    if (session->next != NULL) session->next->at = session->at;
    place->sessions_count--;
    buf_free(&session->key);
    buf_free(&session->payload);
    free(session);
    if (place->sessions != NULL) return;
    table_remove(&term->places, &place->link);
    buf_free(&place->stream);
    free(place);
}

static void session_gone(struct sessions *sessions, struct term_sessions *term,
                         struct session *session)
{
    struct wire_event event = {.kind = WIRE_EVENT_SESSION_GONE, .key = buf_bytes(&session->key)};
    sessions->hooks.told(sessions->hooks.arg, buf_bytes(&session->place->stream), &event);
    session_free(sessions, term, session);
}

static bool node_full(const struct sessions *sessions)
{
    return sessions->count >= sessions->limit || sessions->bytes >= sessions->limit * SESSION_BYTES;
}

static bool stream_full(const struct term_sessions *term, struct slice stream)
{
    const struct place *place = place_find(term, stream);
    return place != NULL && place->sessions_count >= SESSIONS_STREAM_MAX;
}

bool sessions_claim(struct sessions *sessions, part_t part, uint64_t client,
                    const struct wire_claim *claim)
{
    struct term_sessions *term = sessions->parts[part];
    if (term == NULL) return true;
    struct session *session = session_find(term, claim->stream, claim->key);
    if (claim->release) {
        if (session != NULL && session->client == client) session_gone(sessions, term, session);
        return true;
    }
    if (session != NULL && session->client != client &&
        slice_compare(claim->payload, buf_bytes(&session->payload)) < 0)
        return true;
    bool tell = session == NULL || !slice_equal(buf_bytes(&session->payload), claim->payload);
    if (session == NULL && stream_full(term, claim->stream)) return true;
    if (session == NULL && node_full(sessions)) return false;
    if (session == NULL)
        session = session_add(sessions, term, claim);
    else
        sessions->bytes -= session_bytes(session);
    session->client = client;
    if (!MUTANT(session_unrenewed) || tell) session->claimed_ms = env_now_ms(sessions->env);
    if (tell) buf_keep(&session->payload, claim->payload);
    sessions->bytes += session_bytes(session);
    list_append(&term->by_claim, &session->by_claim);
    struct wire_event event = {
        .kind = WIRE_EVENT_SESSION, .key = claim->key, .payload = claim->payload};
    if (tell) sessions->hooks.told(sessions->hooks.arg, claim->stream, &event);
    return true;
}

/* ---- time ---- */

/* Free at most `limit` sessions of terms that have ended. Returns what is left of the limit. */
static size_t ended_free(struct sessions *sessions, size_t limit)
{
    while (sessions->ended != NULL && limit > 0) {
        struct term_sessions *term = sessions->ended;
        for (; limit > 0 && session_oldest(term) != NULL; limit--)
            session_free(sessions, term, session_oldest(term));
        if (session_oldest(term) != NULL) break;
        sessions->ended = term->next_ended;
        table_free(&term->places);
        table_free(&term->sessions);
        free(term);
    }
    return limit;
}

/* The same for a partition's expired sessions. Settling visits all its tails, and ends the turn. */
static size_t part_sweep(struct sessions *sessions, part_t part, size_t limit)
{
    struct term_sessions *term = sessions->parts[part];
    uint64_t now_ms = env_now_ms(sessions->env);
    for (struct session *oldest; limit > 0 && (oldest = session_oldest(term)) != NULL; limit--) {
        if (now_ms - oldest->claimed_ms <= SESSION_MS) break;
        session_gone(sessions, term, oldest);
    }
    if (limit == 0 || term->settled) return limit;
    if (now_ms - term->since_ms < SESSION_MS && !MUTANT(session_unsettled)) return limit;
    term->settled = true;
    sessions->hooks.settled(sessions->hooks.arg, part);
    return 0;
}

static void sweep_fired(struct env_timer *timer)
{
    struct sessions *sessions = CONTAINER_OF(timer, struct sessions, sweep);
    size_t limit = ended_free(sessions, MUTANT(tails_unpaced) ? SIZE_MAX : SESSIONS_TURN_MAX);
    for (unsigned i = 0; i < PARTITIONS_MAX && limit > 0; i++)
        if (sessions->parts[i] != NULL) limit = part_sweep(sessions, (part_t)i, limit);
    uint64_t period_ms = limit == 0 ? 1 : SWEEP_MS;
    env_timer_start_aligned(sessions->env, timer, period_ms, period_ms);
}

void sessions_leading(struct sessions *sessions, part_t part, bool leading)
{
    struct term_sessions *term = sessions->parts[part];
    if (leading && term == NULL) {
        term = sessions->parts[part] = mem_zero(sizeof(*term));
        term->since_ms = env_now_ms(sessions->env);
        list_init(&term->by_claim);
    } else if (!leading && term != NULL) {
        sessions->parts[part] = NULL;
        term->next_ended = sessions->ended;
        sessions->ended = term;
        env_timer_start(sessions->env, &sessions->sweep, 1);
    }
}

void sessions_list(const struct sessions *sessions, part_t part, struct slice stream,
                   struct buf *events)
{
    const struct term_sessions *term = sessions->parts[part];
    if (term == NULL) return;
    if (term->settled)
        wire_event_encode(&(struct wire_event){.kind = WIRE_EVENT_SESSION_RESET}, events);
    const struct place *place = place_find(term, stream);
    if (place == NULL) return;
    for (struct session *session = place->sessions; session != NULL; session = session->next) {
        struct wire_event event = {.kind = WIRE_EVENT_SESSION,
                                   .key = buf_bytes(&session->key),
                                   .payload = buf_bytes(&session->payload)};
        wire_event_encode(&event, events);
    }
}

size_t sessions_count(const struct sessions *sessions)
{
    return sessions->count;
}

struct sessions *sessions_create(struct env *env, const struct sessions_hooks *hooks, size_t limit)
{
    struct sessions *sessions = mem_zero(sizeof(*sessions));
    sessions->env = env;
    sessions->hooks = *hooks;
    sessions->limit = limit;
    env_timer_init(&sessions->sweep, sweep_fired);
    env_timer_start(env, &sessions->sweep, SWEEP_MS);
    return sessions;
}

void sessions_destroy(struct sessions *sessions)
{
    for (unsigned i = 0; i < PARTITIONS_MAX; i++)
        sessions_leading(sessions, (part_t)i, false);
    (void)ended_free(sessions, SIZE_MAX);
    env_timer_stop(sessions->env, &sessions->sweep);
    free(sessions);
}
