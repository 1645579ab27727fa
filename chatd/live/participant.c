/* chatd/live/participant.c -- see participant.h. Calls the log client.
 *
 * A participant is registered with client_claim, using the session's claim value
 * (chatd/live/claim.h). That value is larger for a device's newer connection, and the largest wins.
 * So when a device reconnects, the front-end of its old connection cannot remove it from the
 * call. */
#include "chatd/live/participant.h"

#include <stdlib.h>
#include <uthash.h>

#include "chatd/worker.h"

enum { CHECK_INTERVAL_MS = 5000 };

/* A device's participation in a call. A device is in at most one call. */
struct participant {
    UT_hash_handle hh; /* In the worker's table of participants, keyed by `key`. */
    struct rooms *rooms;
    struct session *session; /* NULL once the connection has closed. */
    struct env_timer timer;  /* The next liveness check, or the reconnect deadline. */
    bool silent; /* The last check found that the connection had stopped receiving data. */
    char chat[CHAT_BYTES_MAX], key[PRODUCER_BYTES_MAX];
    uint8_t chat_len, key_len;
};

static struct slice participant_chat(const struct participant *participant)
{
    return (struct slice){participant->chat, participant->chat_len};
}

static struct participant *participant_find(const struct session *session)
{
    char text[PRODUCER_BYTES_MAX];
    struct slice key = session_producer(session, text);
    struct participant *participant;
    HASH_FIND(hh, session->worker->rooms.participant, key.data, key.len, participant);
    return participant;
}

static void participant_free(struct participant *participant)
{
    env_timer_stop(participant->rooms->env, &participant->timer);
    HASH_DEL(participant->rooms->participant, participant);
    free(participant);
}

static void participant_release(struct participant *participant)
{
    struct slice key = {participant->key, participant->key_len};
    client_release(participant->rooms->client, participant_chat(participant), key);
    if (participant->session != NULL) conn_need(participant->session->conn, false);
    participant_free(participant);
}

/* Remove the device from the call if it has not reconnected in time, or has stopped sending data.
 * The device must be silent at two checks in a row, because this process may have stalled and left
 * input unread. */
static void check_liveness(struct env_timer *timer)
{
    struct participant *participant = CONTAINER_OF(timer, struct participant, timer);
    bool before = participant->silent, lost = participant->session == NULL;
    participant->silent =
        !lost && conn_silent_ms(participant->session->conn) >= PARTICIPANT_SILENT_MS;
    if (lost || (before && participant->silent))
        participant_release(participant);
    else
        env_timer_start(participant->rooms->env, timer, CHECK_INTERVAL_MS);
}

static struct participant *participant_create(const struct session *session, struct slice chat)
{
    struct participant *participant = mem_zero(sizeof(*participant));
    participant->rooms = &session->worker->rooms;
    memcpy(participant->chat, chat.data, chat.len);
    participant->chat_len = (uint8_t)chat.len;
    participant->key_len = (uint8_t)session_producer(session, participant->key).len;
    env_timer_init(&participant->timer, check_liveness);
    HASH_ADD_KEYPTR(hh, participant->rooms->participant, participant->key, participant->key_len,
                    participant);
    return participant;
}

void participant_begin(struct session *session, struct slice chat)
{
    struct participant *participant = participant_find(session);
    if (participant != NULL && !slice_equal(participant_chat(participant), chat)) {
        participant_release(participant);
        participant = NULL;
    }
    if (participant == NULL) participant = participant_create(session, chat);
    participant->session = session;
    participant->silent = false;
    conn_need(session->conn, true);
    env_timer_start(participant->rooms->env, &participant->timer, CHECK_INTERVAL_MS);
    client_claim(participant->rooms->client, chat,
                 (struct slice){participant->key, participant->key_len}, session_claim(session));
}

void participant_end(struct session *session, struct slice chat)
{
    struct participant *participant = participant_find(session);
    if (participant != NULL && (chat.len == 0 || slice_equal(participant_chat(participant), chat)))
        participant_release(participant);
}

void participant_lost(struct session *session)
{
    struct participant *participant = participant_find(session);
    if (participant == NULL || participant->session != session) return;
    participant->session = NULL;
    env_timer_start(participant->rooms->env, &participant->timer, PARTICIPANT_RECONNECT_MS);
}

/* Free the participants without removing them from their calls, because the devices will reconnect
 * to other front-ends. If a device does not reconnect, its registration expires. */
void participant_stop(struct rooms *rooms)
{
    struct participant *participant, *next;
    HASH_ITER(hh, rooms->participant, participant, next) participant_free(participant);
}
