/* jepsen/load/keys.c -- the "keys" workload, which tests the server's part of end-to-end
 * encryption.
 *
 * Three users (an owner, a guest and a member) publish keys, and the owner encrypts a group. Then
 * the owner and the guest claim the member's one-time keys and write to the member's key queue. The
 * member's devices and the guest's membership keep changing while users send to the group. The
 * server verifies no keys, so they are only numbers here. The workload does nothing if the cluster
 * has encryption off.
 *
 * Each client is a `struct visitor`. Its `known` field holds the id of the request that it is
 * retrying, or 0. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/host.h"
#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"

enum user { OWNER, GUEST, MEMBER, USERS };
enum setup { NO_DEVICE, NO_IDENTITY, SET_UP };
enum {
    VISITORS = 16,
    REPEAT_ONE_IN = 5,
    UPLOAD_KEYS = 4, /* New one-time keys per upload. The previous batch is sent again too. */
    /* New keys are uploaded only when the server has fewer than this. Until then the same upload is
     * repeated, so that it races with keys.claim requests. */
    STOCK_LOW = 8,
};

/* The state that a client keeps between requests. */
struct actor {
    struct keys *keys;
    enum user user;
    uint64_t count; /* The number of completed requests, or of messages read. */
    /* Depending on the role: the read position, the next one-time key, or the roster version. */
    uint64_t cursor;
    bool guest_in;
    bool has_repeated;
};

struct keys {
    struct host *host;
    struct crowd *crowd;
    char users[USERS][LOAD_NAME_BYTES];
    enum setup setups[USERS];
    bool encrypted;
    struct actor actors[VISITORS];
};

/* Dummy public keys for a device. "ed25519:k" stands for a signature by the owner's SIGNING_KEY. */
#define DEVICE_KEYS \
    "{\"keys\":{},\"signatures\":{\"@u\":{\"ed25519:a\":\"s\",\"ed25519:k\":\"s\"}}}"
#define SIGNING_KEY "{\"keys\":{\"ed25519:k\":\"k\"}}"

static struct actor *actor_of(const struct visitor *v)
{
    return v->about;
}

static uint64_t number_of(json_t *object, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

/* Begin an attempt at the client's current request. `stream` is the prefix of one of the member's
 * streams, such as "k/", or NULL if the operation belongs to the group chat. */
static void attempt(struct visitor *v, enum op_f f, const char *stream)
{
    char log[LOAD_CHAT_BYTES];
    if (v->known == 0) v->known = load_writer(v->load);
    v->op = visitor_op(v, f);
    v->op.keys.id = v->known;
    if (stream == NULL) return;
    snprintf(log, sizeof(log), "%s%s", stream, actor_of(v)->keys->users[MEMBER]);
    v->op.log = history_word(v->load->history, log);
}

static void finished(struct visitor *v, json_t *ok)
{
    (void)ok;
    v->known = 0;
    actor_of(v)->count++;
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

/* Complete a request. Faults rarely lose a response, so sometimes pretend that the response was
 * lost, and have the request sent again. The first request is always repeated, so that short runs
 * test retries too. */
static void finished_or_repeated(struct visitor *v, json_t *ok)
{
    bool first = !actor_of(v)->has_repeated;
    actor_of(v)->has_repeated = true;
    if (first || splitmix_below(&v->chance, REPEAT_ONE_IN) == 0)
        load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
    else
        finished(v, ok);
}

/* ---- Setting up ---- */

static void setup_turn(struct visitor *v)
{
    const struct actor *actor = actor_of(v);
    const enum setup *setups = actor->keys->setups;
    if (!v->load->encryption || actor->keys->encrypted) return;
    attempt(v, OP_UPLOAD, NULL);
    if (setups[actor->user] == NO_DEVICE)
        visitor_ask(v, "keys.upload",
                    "\"device\":\"main\",\"counter\":1,\"device_keys\":" DEVICE_KEYS);
    else if (setups[actor->user] == NO_IDENTITY)
        visitor_ask(v, "keys.identity",
                    "\"if_ver\":0,\"device\":\"main\",\"identity\":{\"master_key\":" SIGNING_KEY
                    ",\"self_signing_key\":" SIGNING_KEY ",\"user_signing_key\":" SIGNING_KEY
                    "},\"dehydrated\":{\"device_id\":\"dehydrated\",\"device_keys\":" DEVICE_KEYS
                    ",\"one_time_keys\":{},\"fallback_keys\":{},\"device_data\":{}}");
    else if (actor->user == OWNER && setups[GUEST] == SET_UP && setups[MEMBER] == SET_UP)
        visitor_ask(v, "chat.encrypt", "\"c\":\"%s\"", v->chat);
}

static void setup_succeeded(struct visitor *v, json_t *ok)
{
    struct actor *actor = actor_of(v);
    if (actor->keys->setups[actor->user] == SET_UP)
        actor->keys->encrypted = true;
    else
        actor->keys->setups[actor->user]++;
    finished(v, ok);
}

/* ---- One-time keys ---- */

static void upload_turn(struct visitor *v)
{
    struct actor *actor = actor_of(v);
    char keys[2 * UPLOAD_KEYS * 64];
    size_t used = 0;
    if (!actor->keys->encrypted) return;
    for (uint64_t key = actor->cursor + 1; key <= actor->cursor + 2 * UPLOAD_KEYS; key++)
        used += (size_t)snprintf(keys + used, sizeof(keys) - used, "%s\"key:%lu\":{\"key\":%lu}",
                                 used == 0 ? "" : ",", key, key);
    attempt(v, OP_UPLOAD, "k/");
    visitor_ask(v, "keys.upload", "\"device\":\"main\",\"counter\":%lu,\"one_time_keys\":{%s}",
                actor->count + 2, keys);
}

static void upload_succeeded(struct visitor *v, json_t *ok)
{
    if (number_of(ok, "one_time_keys") < STOCK_LOW) actor_of(v)->cursor += UPLOAD_KEYS;
    finished(v, ok);
}

static void claim_turn(struct visitor *v)
{
    const struct keys *keys = actor_of(v)->keys;
    if (!keys->encrypted) return;
    attempt(v, OP_CLAIM, "k/");
    visitor_ask(v, "keys.claim", "\"key\":\"%lu\",\"devices\":{\"%s\":[\"main\"]}", v->known,
                keys->users[MEMBER]);
}

static void claim_succeeded(struct visitor *v, json_t *ok)
{
    json_t *devices =
        json_object_get(json_object_get(ok, "keys"), actor_of(v)->keys->users[MEMBER]);
    json_t *key = json_object_iter_value(json_object_iter(json_object_get(devices, "main")));
    v->op.keys.value = number_of(key, "key");
    finished_or_repeated(v, ok);
}

/* ---- The key queue ---- */

static void enqueue_turn(struct visitor *v)
{
    const struct actor *actor = actor_of(v);
    if (!actor->keys->encrypted) return;
    attempt(v, OP_ENQUEUE, "q/");
    visitor_ask(v, "keys.send",
                "\"key\":\"%lu\",\"device\":\"main\",\"counter\":%lu,\"type\":\"m.room.encrypted\","
                "\"messages\":{\"%s\":{\"main\":{\"id\":%lu}}}",
                v->known, actor->count + 2, actor->keys->users[MEMBER], v->known);
}

static void receive_turn(struct visitor *v)
{
    const struct actor *actor = actor_of(v);
    if (!actor->keys->encrypted) return;
    attempt(v, OP_RECEIVE, "q/");
    v->op.hist = (struct op_hist){.from = actor->count + 1, .head = UNSAID};
    visitor_ask(v, "keys.receive", "\"device\":\"main\",\"from\":%lu", actor->cursor);
}

static void receive_succeeded(struct visitor *v, json_t *ok)
{
    struct actor *actor = actor_of(v);
    json_t *events = json_object_get(ok, "events");
    uint32_t count = (uint32_t)json_array_size(events);
    struct entry *entries = mem_zero((count + 1) * sizeof(*entries));
    for (uint32_t i = 0; i < count; i++)
        entries[i].key = number_of(json_object_get(json_array_get(events, i), "content"), "id");
    actor->count += count;
    actor->cursor = number_of(ok, "next");
    v->op.hist.entries = entries;
    v->op.hist.entries_count = count;
    if (!json_is_true(json_object_get(ok, "more"))) v->op.hist.head = actor->count;
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
    free(entries);
}

/* ---- The roster ---- */

/* The member alternately adds a device and removes it. Device ids are never reused, so every
 * request changes the roster. */
static void device_turn(struct visitor *v)
{
    const struct actor *actor = actor_of(v);
    if (!actor->keys->encrypted) return;
    attempt(v, OP_CHANGE_ROSTER, NULL);
    if (actor->count % 2 == 0)
        visitor_ask(v, "keys.upload",
                    "\"device\":\"d%lu\",\"counter\":1,\"device_keys\":" DEVICE_KEYS,
                    actor->count / 2);
    else
        visitor_ask(v, "keys.remove", "\"device\":\"d%lu\"", actor->count / 2);
}

/* The owner adds or removes the guest. A delayed earlier request may have done that already, so the
 * owner first reads the member list. The history records that read as a failed attempt at the
 * change. */
static void guest_turn(struct visitor *v)
{
    const struct actor *actor = actor_of(v);
    if (!actor->keys->encrypted) return;
    attempt(v, OP_CHANGE_ROSTER, NULL);
    if (actor->cursor != v->known)
        visitor_ask(v, "chat.members", "\"c\":\"%s\"", v->chat);
    else if (actor->guest_in)
        visitor_ask(v, "chat.kick", "\"c\":\"%s\",\"users\":[\"%s\"]", v->chat,
                    actor->keys->users[GUEST]);
    else
        visitor_ask(v, "chat.add",
                    "\"c\":\"%s\",\"users\":[\"%s\"],\"proofs\":{\"%s\":\"signature\"}", v->chat,
                    actor->keys->users[GUEST], actor->keys->users[GUEST]);
}

static void guest_succeeded(struct visitor *v, json_t *ok)
{
    struct actor *actor = actor_of(v);
    if (actor->cursor == v->known) {
        finished(v, ok);
        return;
    }
    actor->cursor = v->known;
    actor->guest_in = json_array_size(json_object_get(ok, "members")) == USERS;
    load_op_done(v->load, &v->op, OP_FAIL, WHY_NONE);
}

/* Like a real client, a sender reuses its roster version until the server refuses a message. */
static void send_turn(struct visitor *v)
{
    const struct actor *actor = actor_of(v);
    if (!actor->keys->encrypted) return;
    v->op = visitor_op(v, actor->cursor == 0 ? OP_ROSTER : OP_SEND_ENCRYPTED);
    v->op.keys.value = actor->cursor;
    if (actor->cursor == 0)
        visitor_ask(v, "chat.members", "\"c\":\"%s\"", v->chat);
    else
        visitor_ask(v, "send",
                    "\"c\":\"%s\",\"key\":\"%u\",\"k\":\"msg\",\"keep_unread\":false,\"roster\":%"
                    "lu,\"b\":{\"encrypted\":{}}",
                    v->chat, load_writer(v->load), actor->cursor);
}

static void send_succeeded(struct visitor *v, json_t *ok)
{
    if (v->op.f == OP_ROSTER)
        v->op.keys.value = actor_of(v)->cursor = number_of(ok, "roster");
    else
        v->load->counts.sends_ok++;
    finished(v, ok);
}

static void send_refused(struct visitor *v, json_t *err)
{
    (void)err;
    actor_of(v)->cursor = 0;
}

/* ---- The workload ---- */

static const struct role {
    enum user user;
    uint32_t every_ms; /* The request interval, which stays within the server's rate limits. */
    void (*turn)(struct visitor *visitor);
    void (*told)(struct visitor *visitor, json_t *ok);
    void (*refused)(struct visitor *visitor, json_t *err);
} ROLES[VISITORS] = {
    {OWNER, 200, setup_turn, setup_succeeded, NULL},
    {GUEST, 200, setup_turn, setup_succeeded, NULL},
    {MEMBER, 200, setup_turn, setup_succeeded, NULL},
    {MEMBER, 400, upload_turn, upload_succeeded, NULL},
    {OWNER, 700, claim_turn, claim_succeeded, NULL},
    {OWNER, 700, claim_turn, claim_succeeded, NULL},
    {GUEST, 700, claim_turn, claim_succeeded, NULL},
    {GUEST, 700, claim_turn, claim_succeeded, NULL},
    {OWNER, 500, enqueue_turn, finished_or_repeated, NULL},
    {GUEST, 500, enqueue_turn, finished_or_repeated, NULL},
    {MEMBER, 500, receive_turn, receive_succeeded, NULL},
    {MEMBER, 2000, receive_turn, receive_succeeded, NULL},
    {MEMBER, 2000, device_turn, finished, NULL},
    {OWNER, 2000, guest_turn, guest_succeeded, NULL},
    {OWNER, 200, send_turn, send_succeeded, send_refused},
    {MEMBER, 200, send_turn, send_succeeded, send_refused},
};

static void *keys_begin(struct load *load, struct rooms *rooms)
{
    struct keys *keys = mem_zero(sizeof(*keys));
    char members[LOAD_NAME_BYTES + 4];
    (void)rooms;
    snprintf(keys->users[GUEST], LOAD_NAME_BYTES, "%s-keys-guest", load->tag);
    snprintf(keys->users[MEMBER], LOAD_NAME_BYTES, "%s-keys-member", load->tag);
    snprintf(members, sizeof(members), "[\"%s\"]", keys->users[MEMBER]);
    keys->host = host_open(load, "keys", members, false);
    snprintf(keys->users[OWNER], LOAD_NAME_BYTES, "%s", host_user(keys->host));
    keys->crowd = crowd_make(VISITORS);
    for (unsigned i = 0; i < VISITORS; i++) {
        const struct role *role = &ROLES[i];
        char device[16];
        snprintf(device, sizeof(device), "keys%u", i);
        keys->actors[i] = (struct actor){.keys = keys, .user = role->user};
        keys->crowd->all[i] = (struct visitor){.chat = host_chat(keys->host),
                                               .about = &keys->actors[i],
                                               .turn = role->turn,
                                               .told = role->told,
                                               .refused = role->refused};
        visitor_come(&keys->crowd->all[i], load, keys->users[role->user], device, role->every_ms);
    }
    return keys;
}

static void keys_stop(void *work)
{
    crowd_stop(((struct keys *)work)->crowd);
}

static bool keys_settled(void *work)
{
    return crowd_settled(((struct keys *)work)->crowd);
}

static void keys_end(void *work)
{
    struct keys *keys = work;
    crowd_end(keys->crowd);
    host_close(keys->host);
    free(keys);
}

const struct workload WORKLOAD_KEYS = {
    .name = "keys",
    .help = "one-time keys are claimed, and encrypted messages sent while devices change",
    .begin = keys_begin,
    .stop = keys_stop,
    .settled = keys_settled,
    .end = keys_end,
};
