/* admin/import/chats.c -- the chats of an archive, one after the other: see import.h.
 *
 *     made, with CHAT_IMPORT -> members -> events -> read marks -> CHAT_IMPORT_WHOLE -> lists,
 * directory -> CHAT_IMPORT_LISTED
 *
 * Until a chat is whole it is in nobody's list, has no kind and is not open; a direct chat, whose
 * id its two users know, has no members. So nobody sees half of it or writes in between. */
#include <inttypes.h>

#include "admin/cli/sync.h"
#include "admin/import/import.h"
#include "chatd/db/directory.h"
#include "chatd/db/lists.h"
#include "chatd/proto/out.h"
#include "log/base/pack.h"
#include "raft/part/keep.h"

enum {
    MEMBERS_MAX = 500, /* Of one transaction. */
    TITLE_BYTES_MAX = 256,
    HOUR_MS = 3600 * 1000,
};

struct chat {
    struct import *import;
    const char *key;
    enum staged_kind kind;
    bool titled, archived;
    struct buf title;
    struct slice id; /* In memory. */
    char memory[CHAT_BYTES_MAX];
    uint8_t from[16];
    seq_t count; /* Of its events. */
};

static int chat_txn(struct chat *chat, struct txn_check check, const struct txn_set sets[],
                    unsigned count)
{
    return sync_txn(&chat->import->link, &(struct txn){.stream = chat->id,
                                                       .checks = &check,
                                                       .checks_count = 1,
                                                       .sets = sets,
                                                       .sets_count = count});
}

/* ---- its plan ---- */

static void plan_make(struct chat *chat)
{
    struct stage *stage = &chat->import->stage;
    uint64_t hash = 0;
    stage_do(stage, "DELETE FROM plan", "");
    stage_do(stage,
             "INSERT INTO plan(event, at, key, threaded) SELECT rowid, at, key, about IS NOT NULL"
             " FROM events WHERE chat = ? ORDER BY at, rowid",
             "s", chat->key);
    sqlite3_stmt *row =
        stage_ask(stage,
                  "SELECT printf('%d %d %s %s', e.at, kind, person, about) FROM plan"
                  " CROSS JOIN events e ON e.rowid = event ORDER BY seq",
                  "");
    for (; stage_row(stage, row); chat->count++)
        hash = hash64_seed(sql_text(row, 0), hash);
    put_u64(chat->from, hash64_pair(slice_str(chat->import->source->name), slice_str(chat->key)));
    put_u64(chat->from + 8, hash);
}

/* The value of KEEP_TIMES, in pieces of an hour, or as many hours as it takes to fit. */
static void times_make(struct stage *stage, struct buf *out)
{
    for (int64_t width_ms = HOUR_MS; width_ms == HOUR_MS || out->len > VALUE_BYTES_MAX;
         width_ms *= 2) {
        struct keep_time before = {0};
        sqlite3_stmt *row = stage_ask(
            stage, "SELECT max(seq), max(at) FROM plan GROUP BY at / ? ORDER BY 1", "i", width_ms);
        out->len = 0;
        while (stage_row(stage, row))
            keep_time_put(out, &before,
                          (struct keep_time){.last = (seq_t)sqlite3_column_int64(row, 0),
                                             .time_ms = (uint64_t)sqlite3_column_int64(row, 1)});
    }
}

/* ---- its members ---- */

/* Rows of id and name, the owner first. Bots stay in direct chats alone. */
static sqlite3_stmt *members_ask(struct chat *chat)
{
    return stage_ask(&chat->import->stage,
                     "SELECT id, name, max(leads) FROM members CROSS JOIN people ON key = person"
                     " WHERE chat = ? AND (? OR NOT bot) GROUP BY id"
                     " ORDER BY bot, gone, max(leads) DESC, min(members.rowid)",
                     "si", chat->key, (int64_t)(chat->kind == STAGED_DIRECT));
}

struct members {
    unsigned count;
    struct slice users[MEMBERS_MAX];
    enum role roles[MEMBERS_MAX];
    char ids[MEMBERS_MAX][ID_BYTES_MAX], keys[2 * MEMBERS_MAX][CHAT_KEY_BYTES];
};

/* Call each for all of them, some at a time. */
static int members_each(struct chat *chat, int (*each)(struct chat *chat, struct members *members))
{
    struct members members = {.count = 0};
    sqlite3_stmt *row = members_ask(chat);
    int err = 0;
    for (bool first = true; err == 0 && stage_row(&chat->import->stage, row); first = false) {
        struct slice id = sql_text(row, 0);
        unsigned i = members.count++;
        members.users[i] = (struct slice){memcpy(members.ids[i], id.data, id.len), id.len};
        members.roles[i] = first                        ? ROLE_OWNER
                           : sqlite3_column_int(row, 2) ? ROLE_ADMIN
                                                        : ROLE_MEMBER;
        if (members.count < MEMBERS_MAX) continue;
        err = each(chat, &members);
        members.count = 0;
    }
    if (err == 0) err = chat->import->stage.err;
    return err == 0 && members.count > 0 ? each(chat, &members) : err;
}

/* Before the first event, so that they read all. */
static int members_join(struct chat *chat, struct members *members)
{
    struct txn_set sets[MEMBERS_MAX];
    for (unsigned i = 0; i < members->count; i++)
        sets[i] = (struct txn_set){.key = KEY_IN(members->keys[i], CHAT_MEMBER, members->users[i]),
                                   .value = slice_str(role_name(members->roles[i])),
                                   .flags = TXN_SET_STAMP};
    int err = chat_txn(chat, (struct txn_check){.kind = TXN_IF_LAST}, sets, members->count);
    return err == ERR_REJECTED ? 0 : err; /* An earlier run went on from here. */
}

static int members_read(struct chat *chat, struct members *members)
{
    struct txn_advance advances[2 * MEMBERS_MAX];
    for (unsigned i = 0; i < 2 * members->count; i++)
        advances[i] =
            (struct txn_advance){.key = KEY_IN(members->keys[i], i % 2 ? CHAT_READ : CHAT_DELIVERED,
                                               members->users[i / 2]),
                                 .flags = TXN_ADVANCE_WRITTEN};
    return sync_txn(&chat->import->link, &(struct txn){.stream = chat->id,
                                                       .advances = advances,
                                                       .advances_count = 2 * members->count});
}

static int members_list(struct chat *chat, struct members *members)
{
    struct list_entry entries[MEMBERS_MAX];
    struct sync sync = {0};
    for (unsigned i = 0; i < members->count; i++)
        entries[i] = (struct list_entry){.user = members->users[i], .listing.member = true};
    lists_write(chat->import->link.client, chat->id, entries, members->count, sync_done, &sync);
    return sync_wait(&chat->import->link, &sync);
}

/* ---- which chat it is here ---- */

static void title_of_members(struct chat *chat)
{
    sqlite3_stmt *row = members_ask(chat);
    while (stage_row(&chat->import->stage, row) && chat->title.len < TITLE_BYTES_MAX) {
        buf_put(&chat->title, ", ", chat->title.len > 0 ? 2 : 0);
        buf_put(&chat->title, stage_text(row, 1), strlen(stage_text(row, 1)));
    }
    if (chat->title.len > TITLE_BYTES_MAX) chat->title.len = TITLE_BYTES_MAX;
    chat->title.len = utf8_valid_bytes(buf_bytes(&chat->title));
}

/* False: it has no members, or more than two. */
static bool direct_name(struct chat *chat)
{
    char ids[3][ID_BYTES_MAX + 1];
    unsigned count = 0;
    sqlite3_stmt *row = members_ask(chat);
    while (count < 3 && stage_row(&chat->import->stage, row))
        snprintf(ids[count++], sizeof(ids[0]), "%s", stage_text(row, 0));
    if (count == 0 || count == 3) return false;
    chat->id = chat_direct(slice_str(ids[0]), slice_str(ids[count - 1]), chat->memory);
    return true;
}

/* Make the chat unless it is there, and read whose it is; from stays empty when it is nobody's. */
static int chat_make(struct chat *chat, struct buf *from)
{
    struct txn_set sets[3] = {
        {.key = slice_str(CHAT_IMPORT), .value = {chat->from, sizeof(chat->from)}}};
    unsigned count = 1;
    if (chat->kind != STAGED_DIRECT && chat->title.len > 0)
        sets[count++] =
            (struct txn_set){.key = slice_str(CHAT_TITLE), .value = buf_bytes(&chat->title)};
    if (chat->titled)
        sets[count++] = (struct txn_set){.key = slice_str(CHAT_SETTINGS),
                                         .value = slice_str("{\"history\":\"all\"}")};
    from->len = 0;
    int err = chat_txn(chat, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT}, sets, count);
    if (err == 0 || err == ERR_REJECTED)
        err = sync_attribute(&chat->import->link, chat->id, slice_str(CHAT_IMPORT), from);
    return err == ERR_NOT_FOUND ? 0 : err;
}

/* Two who have a direct chat already get what they said elsewhere as a group. ERR_EXISTS: it was
 * imported before, with other events. */
static int chat_claim(struct chat *chat)
{
    struct buf from = {0};
    bool direct = chat->kind == STAGED_DIRECT && direct_name(chat);
    int err = direct ? chat_make(chat, &from) : 0;
    if (err == 0 && (from.len != sizeof(chat->from) || get_u64(from.data) != get_u64(chat->from))) {
        if (chat->kind == STAGED_DIRECT) chat->kind = STAGED_PRIVATE;
        /* No user's id begins with ~, so none of them makes this group. */
        chat->id = chat_group(slice_str("~import"), (struct slice){chat->from, 8}, chat->memory);
        if (direct)
            stage_do(&chat->import->stage, "INSERT INTO regrouped VALUES(?)", "b",
                     buf_bytes(&chat->title));
        err = chat_make(chat, &from);
    }
    if (err == 0 && !slice_equal(buf_bytes(&from), (struct slice){chat->from, sizeof(chat->from)}))
        err = ERR_EXISTS;
    buf_free(&from);
    return err;
}

/* ---- writing it ---- */

/* Members of a direct chat come now, and read from its beginning: with a stamp of zeroes. */
static int chat_open(struct chat *chat)
{
    static const char MEMBER[] = "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0member";
    char keys[2][CHAT_KEY_BYTES], settings[64];
    struct buf times = {0};
    struct slice users[2];
    bool direct = chat_parse(chat->id, &users[0], &users[1]) == CHAT_DIRECT;
    const char *kind = direct ? KIND_DIRECT : chat->archived ? KIND_QUIET : KIND_GROUP;
    times_make(&chat->import->stage, &times);
    struct txn_set sets[6] = {{.key = slice_str(CHAT_IMPORT_WHOLE)},
                              {.key = slice_str(CHAT_KIND), .value = slice_str(kind)},
                              {.key = slice_str(KEEP_TIMES), .value = buf_bytes(&times)}};
    unsigned count = 3;
    snprintf(settings, sizeof(settings), "{\"history\":\"all\"%s%s}",
             chat->kind == STAGED_OPEN ? ",\"join\":\"open\"" : "",
             chat->archived ? ",\"send\":\"admins\"" : "");
    if (chat->titled)
        sets[count++] =
            (struct txn_set){.key = slice_str(CHAT_SETTINGS), .value = slice_str(settings)};
    for (unsigned i = 0; i < 2 && direct; i++)
        sets[count++] = (struct txn_set){.key = KEY_IN(keys[i], CHAT_MEMBER, users[i]),
                                         .value = {MEMBER, sizeof(MEMBER) - 1}};
    int err = chat->import->stage.err;
    if (err == 0)
        err = chat_txn(
            chat, (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(CHAT_IMPORT_WHOLE)},
            sets, count);
    buf_free(&times);
    return err == ERR_REJECTED ? 0 : err;
}

static int chat_fill(struct chat *chat)
{
    int err = chat->kind == STAGED_DIRECT ? 0 : members_each(chat, members_join);
    if (err == 0) err = events_write(chat->import, chat->id, chat->count);
    if (err == 0) err = members_each(chat, members_read);
    return err == 0 ? chat_open(chat) : err;
}

static int chat_list(struct chat *chat)
{
    const struct txn_set listed = {.key = slice_str(CHAT_IMPORT_LISTED)};
    struct sync sync = {0};
    int err = members_each(chat, members_list);
    if (err == 0 && chat->kind == STAGED_OPEN) {
        directory_update(chat->import->link.client, chat->id, sync_done, &sync);
        err = sync_wait(&chat->import->link, &sync);
    }
    if (err != 0) return err;
    return chat_txn(chat,
                    (struct txn_check){.kind = TXN_IF_PRESENT, .key = slice_str(CHAT_IMPORT_WHOLE)},
                    &listed, 1);
}

static int chat_write(struct chat *chat)
{
    struct import *import = chat->import;
    int err = chat_claim(chat);
    if (err == 0)
        err = sync_attribute(&import->link, chat->id, slice_str(CHAT_IMPORT_LISTED), NULL);
    import->count.chats_before += err == 0;
    if (err != ERR_NOT_FOUND) return err;
    err = sync_attribute(&import->link, chat->id, slice_str(CHAT_IMPORT_WHOLE), NULL);
    if (err == ERR_NOT_FOUND) err = chat_fill(chat);
    if (err == 0) err = chat_list(chat);
    import->count.chats_new += err == 0;
    return err;
}

/* row: of the table `chats`. People who never wrote to each other get no chat. */
static int chat_take(struct import *import, sqlite3_stmt *row)
{
    struct chat chat = {.import = import,
                        .key = stage_text(row, 0),
                        .kind = (enum staged_kind)sqlite3_column_int(row, 1),
                        .titled = sql_text(row, 2).len > 0,
                        .archived = sql_text(row, 2).len > 0 && sqlite3_column_int(row, 3) != 0};
    plan_make(&chat);
    buf_keep(&chat.title, sql_text(row, 2));
    if (!chat.titled) title_of_members(&chat);
    int err = import->stage.err;
    if (err == 0 && (chat.titled || chat.count > 0)) err = chat_write(&chat);
    if (err == ERR_EXISTS) {
        buf_u8(&chat.title, 0);
        stage_left_out(&import->stage, "chats that exist already, with other messages",
                       (const char *)chat.title.data);
        import->count.chats_other++;
    }
    buf_free(&chat.title);
    return err == ERR_EXISTS ? 0 : err;
}

int chats_write(struct import *import)
{
    int err = 0;
    sqlite3_stmt *row = stage_ask(&import->stage, "SELECT * FROM chats ORDER BY rowid", "");
    while (err == 0 && stage_row(&import->stage, row)) {
        err = chat_take(import, row);
        progress_tell(&import->archive.progress,
                      "writing: %" PRIu64 " chats, %" PRIu64 " messages so far",
                      import->count.chats_new, import->count.messages);
    }
    return err;
}
