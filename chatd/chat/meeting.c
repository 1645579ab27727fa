/* chatd/chat/meeting.c -- see meeting.h. Calls the log client.
 *
 * A front-end periodically tells the log store that a device is still connected. This report is
 * called a session claim. A participant without a claim is evicted, but not at once. A newly
 * elected leader first needs time to collect the claims, and a front-end needs time to resend a
 * lost claim. */
#include "chatd/chat/meeting.h"

#include <stdlib.h>

#include "chatd/chat/room.h"
#include "chatd/proto/out.h"
#include "log/base/pack.h"

enum {
    /* The most connected devices tracked per chat. Besides the participants, this includes devices
     * that are joining or have just left. */
    CLAIMS_MAX = 64,
    /* How long to wait for a new participant's front-end to report the device as connected. These
     * reports (session claims) are sent every 5 s, and the first may be lost. */
    CLAIM_MS = 6000,
    /* The delay before an eviction, and its jitter. Several front-ends notice a lost participant at
     * once. The jitter usually keeps them from all writing the eviction. */
    SWEEP_MS = 300,
    SWEEP_SPREAD_MS = 1000,
    /* The size limit of the list of users who have been in the call: enough for 31 of them. A
     * longer list is dropped. */
    USERS_BYTES_MAX = 2048,
};

struct meeting {
    struct room *room;
    struct attendance stored; /* The call's state, decoded from the MEETING_KEY attribute. */
    struct buf users;         /* The attribute's list of all who have been in the call. */
    uint64_t version;         /* The attribute's version, or 0 if it is absent. */
    struct buf text;          /* The last state sent to clients: "s":..,"in":[..] */
    uint64_t sent_version;    /* The stream's version when `text` last changed. */
    uint64_t claims[CLAIMS_MAX];
    unsigned claims_count;
    /* `claims` overflowed and is incomplete, so every device counts as connected until
     * meeting_session_reset. */
    bool claims_overflowed;
    struct env_timer timer;
};

static void sweep_fired(struct env_timer *timer);

static struct meeting *meeting_get_or_create(struct room *room)
{
    if (room->meeting != NULL) return room->meeting;
    room->meeting = mem_zero(sizeof(*room->meeting));
    room->meeting->room = room;
    env_timer_init(&room->meeting->timer, sweep_fired);
    return room->meeting;
}

/* ---- encoding the call's state ---- */

static void attendee_decode(struct slice bytes, struct attendee *out)
{
    struct reader r = reader_of(bytes);
    struct slice user = read_slice(&r, ID_BYTES_MAX), device = read_slice(&r, ID_BYTES_MAX);
    memcpy(out->user, user.data, user.len);
    memcpy(out->device, device.data, device.len);
    out->user_len = (uint8_t)user.len;
    out->device_len = (uint8_t)device.len;
    out->joined = read_varint(&r);
}

/* Decode the call attribute. If it is corrupt, or a later version stored more than MEETING_MAX
 * participants, keep the participants that can be read. Returns the list of users. */
static struct slice attendance_decode(struct slice value, struct attendance *out)
{
    struct reader r = reader_of(value);
    *out = (struct attendance){.seq = read_u64(&r)};
    out->ordinal = read_u64(&r);
    out->began_ms = (int64_t)read_varint(&r);
    while (reader_left(&r) > 0) {
        struct slice one = read_slice(&r, value.len);
        if (r.failed) break;
        if (one.len == 0) return read_bytes(&r, reader_left(&r));
        if (out->count == MEETING_MAX) continue;
        attendee_decode(one, &out->all[out->count]);
        if (out->all[out->count].user_len > 0) out->count++;
    }
    return slice_str("");
}

static void attendance_encode(const struct attendance *attendance, struct buf *out)
{
    struct buf one = {0};
    buf_varint(out, (uint64_t)attendance->began_ms);
    for (unsigned i = 0; i < attendance->count; i++) {
        one.len = 0;
        buf_slice(&one, attendee_user(&attendance->all[i]));
        buf_slice(&one, attendee_device(&attendance->all[i]));
        buf_varint(&one, attendance->all[i].joined);
        buf_slice(out, buf_bytes(&one));
    }
    buf_free(&one);
}

static bool users_contain(struct slice users, struct slice user)
{
    for (struct reader r = reader_of(users); reader_left(&r) > 0 && !r.failed;)
        if (slice_equal(read_slice(&r, ID_BYTES_MAX), user)) return true;
    return false;
}

/* Append the list of users who have been in the call: the `earlier` ones, and those in it `now`. */
static void users_encode(struct slice earlier, const struct attendance *now, struct buf *out)
{
    size_t start = out->len;
    buf_slice(out, slice_str(""));
    buf_put(out, earlier.data, earlier.len);
    for (unsigned i = 0; i < now->count; i++)
        if (!users_contain(earlier, attendee_user(&now->all[i])))
            buf_slice(out, attendee_user(&now->all[i]));
    if (out->len - start > USERS_BYTES_MAX) out->len = start;
}

/* ---- participants ---- */

/* Return whether the participant is still a member of the group with permission to call. */
static bool may_participate(struct room *room, const struct attendee *attendee)
{
    const struct room_member *member = room_member_find(room, attendee_user(attendee));
    enum role least = room->about.rules.admins_write ? ROLE_ADMIN : ROLE_MEMBER;
    return member != NULL && member->member && member->value.joined == attendee->joined &&
           member->value.role >= least && !room->about.archived;
}

void meeting_participants(struct room *room, struct attendance *out)
{
    *out = (struct attendance){.seq = 0};
    if (room->meeting == NULL) return;
    const struct attendance *stored = &room->meeting->stored;
    *out = *stored;
    out->count = 0;
    for (unsigned i = 0; i < stored->count; i++)
        if (may_participate(room, &stored->all[i])) out->all[out->count++] = stored->all[i];
}

bool meeting_is_active(const struct room *room)
{
    return room->meeting != NULL && room->meeting->stored.count > 0;
}

void attendance_remove(struct attendance *attendance, struct slice user)
{
    unsigned count = 0;
    for (unsigned i = 0; i < attendance->count; i++)
        if (!slice_equal(attendee_user(&attendance->all[i]), user))
            attendance->all[count++] = attendance->all[i];
    attendance->count = count;
}

bool attendance_add(struct attendance *attendance, struct slice user, struct slice device,
                    seq_t joined)
{
    attendance_remove(attendance, user);
    if (attendance->count == MEETING_MAX) return false;
    struct attendee *attendee = &attendance->all[attendance->count++];
    *attendee = (struct attendee){.joined = joined};
    memcpy(attendee->user, user.data, user.len);
    memcpy(attendee->device, device.data, device.len);
    attendee->user_len = (uint8_t)user.len;
    attendee->device_len = (uint8_t)device.len;
    return true;
}

/* ---- changing the call ---- */

/* Build the event that starts a call. It counts as an unread message. */
static void begin_write(struct meeting_step *out, struct slice actor)
{
    notice_encode(&out->payload, actor, slice_str("{\"group\":true}"));
    out->record = (struct txn_record){
        .kind = EVENT_CALL, .flags = RECORD_COUNTED, .payload = buf_bytes(&out->payload)};
}

/* Whether a new call lists its users. Calls in channels do not ring, so nobody misses them. */
static bool lists_users(const struct room *room)
{
    bool untitled = room->about.title == NULL || room->about.title[0] == '\0';
    return untitled && room->about.rules.members_add;
}

static void end_write(struct meeting_step *out, const struct attendance *last, struct slice actor,
                      struct slice users, int64_t now_ms)
{
    struct buf body = {0};
    /* This can be negative, because another front-end's clock may have set `began_ms`. */
    int64_t ms = now_ms - last->began_ms;
    out_object(&body);
    out_key_uint(&body, "ms", ms > 0 ? (uint64_t)ms : 1);
    if (users.len > 0) {
        out_key(&body, "users");
        out_array(&body);
        for (struct reader r = reader_of(users); reader_left(&r) > 0 && !r.failed;)
            out_string(&body, read_slice(&r, ID_BYTES_MAX));
        out_array_end(&body);
    }
    out_object_end(&body);
    notice_encode(&out->payload, actor, buf_bytes(&body));
    buf_free(&body);
    out->record = (struct txn_record){
        .kind = EVENT_CALL, .ref = last->seq, .payload = buf_bytes(&out->payload)};
}

void meeting_step(struct room *room, const struct attendance *next, struct slice actor,
                  int64_t now_ms, struct meeting_step *out)
{
    const struct meeting *meeting = room->meeting;
    struct attendance now, after = *next;
    meeting_participants(room, &now);
    bool begins = now.count == 0 && next->count > 0;
    *out = (struct meeting_step){.record = {.kind = 0}};
    if (begins) {
        after.began_ms = now_ms;
        begin_write(out, actor);
    } else {
        buf_u64(&out->value, after.seq);
        buf_u64(&out->value, after.ordinal);
    }
    attendance_encode(&after, &out->value);
    struct slice users = begins || meeting == NULL ? slice_str("") : buf_bytes(&meeting->users);
    if (after.count == 0)
        end_write(out, next, actor, users, now_ms);
    else if (begins ? lists_users(room) : users.len > 0)
        users_encode(users, &after, &out->value);
    out->set = (struct txn_set){.key = slice_str(MEETING_KEY),
                                .value = buf_bytes(&out->value),
                                .flags = begins ? TXN_SET_STAMP : 0};
    out->check = (struct txn_check){.kind = TXN_IF_VERSION,
                                    .key = slice_str(MEETING_KEY),
                                    .number = meeting == NULL ? 0 : meeting->version};
}

/* ---- evicting lost participants ---- */

static bool claimed(const struct meeting *meeting, const struct attendee *attendee)
{
    char key[PRODUCER_BYTES_MAX];
    uint64_t hash = hash64(producer_name(key, attendee_user(attendee), attendee_device(attendee)));
    for (unsigned i = 0; i < meeting->claims_count; i++)
        if (meeting->claims[i] == hash) return true;
    return false;
}

/* Return the time until the participant may be evicted, or UINT64_MAX if they count as present. */
static uint64_t ms_until_eviction(const struct meeting *meeting, const struct attendee *attendee)
{
    struct room *room = meeting->room;
    if (!may_participate(room, attendee)) return 0;
    if (!room->settled || meeting->claims_overflowed || claimed(meeting, attendee))
        return UINT64_MAX;
    uint64_t known_ms = env_now_ms(room->rooms->env) - attendee->known_ms;
    return known_ms < CLAIM_MS ? CLAIM_MS - known_ms : 0;
}

static void sweep_later(struct meeting *meeting)
{
    struct env *env = meeting->room->rooms->env;
    uint64_t soonest_ms = UINT64_MAX;
    for (unsigned i = 0; i < meeting->stored.count; i++) {
        uint64_t ms = ms_until_eviction(meeting, &meeting->stored.all[i]);
        if (ms < soonest_ms) soonest_ms = ms;
    }
    if (soonest_ms == UINT64_MAX || env_timer_started(&meeting->timer)) return;
    env_timer_start(env, &meeting->timer,
                    soonest_ms + SWEEP_MS + env_random(env) % SWEEP_SPREAD_MS);
}

/* Just free the request, because the struct room may no longer exist. The chat's subscription
 * delivers the result. */
static void sweep_done(struct client_txn *request, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    (void)err;
    (void)outcome;
    (void)after_ms;
    free(request);
}

static void sweep_send(struct room *room, const struct attendance *next, struct slice actor)
{
    struct client_txn *request = mem_zero(sizeof(*request));
    struct meeting_step step;
    meeting_step(room, next, actor, env_wall_ms(room->rooms->env), &step);
    struct txn txn = {.stream = room_chat(room),
                      .checks = &step.check,
                      .checks_count = 1,
                      .sets = &step.set,
                      .sets_count = 1,
                      .records = &step.record,
                      .records_count = step.record.kind != 0};
    *request = (struct client_txn){.txn = &txn, .done = sweep_done};
    client_txn(room->rooms->client, request);
    buf_free(&step.value);
    buf_free(&step.payload);
}

static void sweep_fired(struct env_timer *timer)
{
    struct meeting *meeting = CONTAINER_OF(timer, struct meeting, timer);
    struct room *room = meeting->room;
    const struct attendance *stored = &meeting->stored;
    const struct attendee *gone = NULL;
    struct attendance next = *stored;
    if (!room->loaded || room->change.torn) return; /* meeting_head will reschedule the sweep. */
    for (unsigned i = 0; i < stored->count; i++) {
        if (ms_until_eviction(meeting, &stored->all[i]) > 0) continue;
        gone = &stored->all[i];
        attendance_remove(&next, attendee_user(gone));
    }
    if (gone != NULL) sweep_send(room, &next, attendee_user(gone));
    sweep_later(meeting); /* Retry in case the write fails. */
}

/* ---- state sent to clients ---- */

static void state_write(struct room *room, struct buf *out)
{
    struct attendance now;
    meeting_participants(room, &now);
    out_key_uint(out, "s", now.seq);
    out_key(out, "in");
    out_array(out);
    for (unsigned i = 0; i < now.count; i++) {
        out_object(out);
        out_key_string(out, "u", attendee_user(&now.all[i]));
        out_key_string(out, "d", attendee_device(&now.all[i]));
        out_object_end(out);
    }
    out_array_end(out);
}

void meeting_write(const struct room *room, struct buf *out)
{
    const struct meeting *meeting = room->meeting;
    if (meeting == NULL || meeting->text.len == 0) return;
    out_key(out, "call");
    out_object(out);
    out_key_string(out, "c", room_chat(room));
    out_key_uint(out, "ver", meeting->sent_version);
    out_raw(out, buf_bytes(&meeting->text));
    out_object_end(out);
}

/* ---- callbacks of the subscription to the chat's stream ---- */

/* Load the call's new state. Devices that were already in the call keep their `known_ms`. */
void meeting_item(struct room *room, const struct item_view *item)
{
    struct meeting *meeting = meeting_get_or_create(room);
    struct attendance before = meeting->stored, *stored = &meeting->stored;
    struct slice value = item->dropped ? (struct slice){NULL, 0} : item->value;
    buf_keep(&meeting->users, attendance_decode(value, stored));
    meeting->version = item->dropped ? 0 : item->version;
    for (unsigned i = 0; i < stored->count; i++) {
        struct attendee *now = &stored->all[i];
        now->known_ms = env_now_ms(room->rooms->env);
        for (unsigned k = 0; k < before.count; k++)
            if (slice_equal(attendee_user(&before.all[k]), attendee_user(now)) &&
                slice_equal(attendee_device(&before.all[k]), attendee_device(now)))
                now->known_ms = before.all[k].known_ms;
    }
}

void meeting_session(struct room *room, struct slice key, bool present)
{
    struct meeting *meeting = meeting_get_or_create(room);
    uint64_t hash = hash64(key);
    unsigned at = 0;
    while (at < meeting->claims_count && meeting->claims[at] != hash)
        at++;
    bool known = at < meeting->claims_count;
    if (known && !present)
        meeting->claims[at] = meeting->claims[--meeting->claims_count];
    else if (!known && present && at < CLAIMS_MAX)
        meeting->claims[meeting->claims_count++] = hash;
    else if (!known && present)
        meeting->claims_overflowed = true;
    if (!present) sweep_later(meeting);
}

/* Clear the list of connected devices. This evicts nobody, because the subscription refills the
 * list in the same loop iteration, before the eviction timer can fire. */
void meeting_session_reset(struct room *room)
{
    room->settled = true;
    if (room->meeting == NULL) return;
    room->meeting->claims_count = 0;
    room->meeting->claims_overflowed = false;
    sweep_later(room->meeting);
}

struct message *meeting_head(struct room *room)
{
    struct meeting *meeting = room->meeting;
    struct buf text = {0}, out = {0};
    if (meeting == NULL || (meeting->version == 0 && meeting->text.len == 0)) return NULL;
    sweep_later(meeting);
    state_write(room, &text);
    if (slice_equal(buf_bytes(&text), buf_bytes(&meeting->text))) {
        buf_free(&text);
        return NULL;
    }
    bool first = meeting->text.len == 0;
    buf_free(&meeting->text);
    meeting->text = text;
    meeting->sent_version = room->head.version;
    /* Push nothing for a call that ended before the chat was loaded. */
    if (first && meeting->stored.count == 0) return NULL;
    out_object(&out);
    meeting_write(room, &out);
    out_object_end(&out);
    struct message *message = message_text(buf_bytes(&out));
    buf_free(&out);
    return message;
}

void meeting_reload(struct room *room)
{
    room->settled = false;
    if (room->meeting == NULL) return;
    room->meeting->stored = (struct attendance){.seq = 0};
    room->meeting->users.len = 0;
    room->meeting->version = 0;
    room->meeting->claims_count = 0;
}

void meeting_free(struct room *room)
{
    if (room->meeting == NULL) return;
    env_timer_stop(room->rooms->env, &room->meeting->timer);
    buf_free(&room->meeting->text);
    buf_free(&room->meeting->users);
    free(room->meeting);
    room->meeting = NULL;
}
