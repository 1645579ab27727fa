/* chatd/search/op_directory.c -- chat.find and user.find: open groups by the words of their titles,
 * people by those of their names.
 *
 * The directory (chatd/db/directory.h) has the entries of each word in the order of their
 * titles. Those of one word asked for are looked through for the others: of the longest that few
 * entries have. So a page costs what it answers; where all words are common, LOOK_MAX entries at
 * most. People whom the user does not see (chatd/live/sight.h) are left out, and the cursor of
 * such a user is encrypted: it holds the name and id of the last person who was looked at. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/live/sight.h"
#include "chatd/proto/out.h"
#include "chatd/proto/secret.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    FIND_PAGE_MAX = 100,
    FIND_PAGE_DEFAULT = 20,
    QUERY_BYTES_MAX = 256, /* As a title. */
    READ_ENTRIES = 200,    /* In one read of the directory. */
    READ_BYTES = 64 * 1024,
    LOOK_MAX = 1000,
    LOOK_SIGHT = 5, /* Whether somebody is seen takes as long as so many entries. */
    PARTS_MAX = 4,  /* Words that are tried. */
    CURSOR_BYTES_MAX = 640,
    CURSOR_SEALED = '~', /* The first byte of an encrypted cursor. No directory key has it. */
};

struct finding;

/* What is looked for. */
struct sought {
    const char *directory;
    const char *name; /* Of the list in the answer. */
    bool people;
    void (*write)(struct finding *finding, const struct directory_entry *entry);
};

struct finding {
    struct call call;
    const struct sought *sought;
    struct client_query request;
    struct words asked;
    struct slice parts[PARTS_MAX]; /* The longest of them. */
    unsigned parts_count, part;    /* Whose entries are looked through. */
    bool chosen;                   /* It stays that one. */
    char prefix[DIRECTORY_KEY_BYTES], after[DIRECTORY_KEY_BYTES];
    size_t after_len;
    struct directory_entry wanted[FIND_PAGE_MAX]; /* Of what was read last. */
    unsigned wanted_count;
    unsigned limit, found, looked;
    bool more;
    bool confined; /* Some people are hidden from the user. */
    struct buf ok;
};

static void finding_free(struct finding *finding)
{
    call_end(&finding->call);
    buf_free(&finding->request.query.rows);
    buf_free(&finding->ok);
    words_free(&finding->asked);
    free(finding);
}

/* The cluster's id is random, and known to all front-ends but to no client. */
static struct slice cursor_key(const struct finding *finding, uint8_t out[8])
{
    put_u64(out, client_cluster(finding->call.worker->client));
    return (struct slice){out, 8};
}

static void cursor_write(struct finding *finding)
{
    char text[CURSOR_BYTES_MAX] = {CURSOR_SEALED}, padded[DIRECTORY_KEY_BYTES] = "";
    struct buf sealed = {0};
    uint8_t key[8];
    if (!finding->confined) {
        out_key_string(&finding->ok, "next", (struct slice){finding->after, finding->after_len});
        return;
    }
    memcpy(padded, finding->after, finding->after_len);
    secret_seal(cursor_key(finding, key), slice_str(DIRECTORY_PEOPLE),
                (struct slice){padded, sizeof(padded)}, &sealed);
    CHECK(2 * sealed.len + 2 <= sizeof(text));
    hex_encode(sealed.data, sealed.len, text + 1);
    out_key_string(&finding->ok, "next", slice_str(text));
    buf_free(&sealed);
}

/* False: it is no valid cursor. A confined user could probe for names with cursors of their own. */
static bool cursor_read(struct finding *finding, struct slice from)
{
    const char *text = from.data;
    uint8_t sealed[CURSOR_BYTES_MAX / 2], key[8];
    struct buf padded = {0};
    if (from.len == 0) return true;
    if (text[0] != CURSOR_SEALED) {
        if (finding->confined || from.len > sizeof(finding->after)) return false;
        memcpy(finding->after, text, from.len);
        finding->after_len = from.len;
        return true;
    }
    size_t len = (from.len - 1) / 2;
    if (!hex_decode(slice_range(from, 1, 1 + 2 * len), sealed, len) ||
        !secret_open(cursor_key(finding, key), slice_str(DIRECTORY_PEOPLE),
                     (struct slice){sealed, len}, &padded))
        return false;
    finding->after_len = padded.len < sizeof(finding->after) ? padded.len : sizeof(finding->after);
    memcpy(finding->after, padded.data, finding->after_len);
    while (finding->after_len > 0 && finding->after[finding->after_len - 1] == '\0')
        finding->after_len--;
    buf_free(&padded);
    return true;
}

static void finding_answer(struct finding *finding)
{
    struct buf *ok = &finding->ok;
    out_array_end(ok);
    /* Otherwise `more` would reveal whether a hidden person matches. */
    finding->more |= finding->confined && finding->found == finding->limit;
    if (finding->more) cursor_write(finding);
    out_key_bool(ok, "more", finding->more);
    out_object_end(ok);
    call_ok(&finding->call, ok);
    finding_free(finding);
}

/* An entry stands under each of its words: it counts under the first that begins with the part. */
static bool entry_wanted(const struct finding *finding, const struct directory_entry *entry)
{
    struct words title;
    unsigned first = 0;
    words_of(entry->title, &title);
    struct slice part = finding->parts[finding->part];
    bool wanted = (part.len == 0 && entry->title.len > 0) ||
                  (words_begin(&title, part, &first) && slice_equal(title.at[first], entry->word));
    for (unsigned i = 0; i < finding->asked.count && wanted; i++)
        wanted = words_begin(&title, finding->asked.at[i], &first);
    words_free(&title);
    return wanted;
}

static void group_write(struct finding *finding, const struct directory_entry *entry)
{
    const struct person *person = finding->call.session->person;
    out_object(&finding->ok);
    out_key_string(&finding->ok, "c", entry->subject);
    out_key_string(&finding->ok, "title", entry->title);
    out_key_bool(&finding->ok, "member",
                 person != NULL && person_chat_find(person, entry->subject) != NULL);
    out_object_end(&finding->ok);
}

static struct slice entry_user(const struct directory_entry *entry)
{
    struct slice stream = entry->subject; /* u/<user> */
    return (struct slice){(const char *)stream.data + 2, stream.len - 2};
}

static void user_write(struct finding *finding, const struct directory_entry *entry)
{
    out_object(&finding->ok);
    out_key_string(&finding->ok, "u", entry_user(entry));
    out_key_string(&finding->ok, "name", entry->title);
    out_object_end(&finding->ok);
}

/* Look through what was read, up to the end of the page. */
static void page_take(struct finding *finding)
{
    struct reader r = reader_of(buf_bytes(&finding->request.query.rows));
    finding->wanted_count = 0;
    while (reader_left(&r) > 0 && finding->found + finding->wanted_count < finding->limit) {
        struct item_view item;
        struct directory_entry entry;
        item_decode(&r, &item);
        if (r.failed || item.key.len > sizeof(finding->after)) break;
        memcpy(finding->after, item.key.data, item.key.len);
        finding->after_len = item.key.len;
        finding->looked++;
        if (directory_decode(&item, &entry) != 0 || !entry_wanted(finding, &entry)) continue;
        finding->wanted[finding->wanted_count++] = entry;
    }
    finding->more = reader_left(&r) > 0 || finding->request.query.more;
}

static void page_read(struct finding *finding);

/* seen: NULL: all are. */
static void page_tell(struct finding *finding, const bool seen[])
{
    for (unsigned i = 0; i < finding->wanted_count; i++) {
        if (seen != NULL && !seen[i]) continue;
        finding->sought->write(finding, &finding->wanted[i]);
        finding->found++;
    }
    if (finding->more && finding->found < finding->limit && finding->looked < LOOK_MAX)
        page_read(finding);
    else
        finding_answer(finding);
}

static void page_seen(void *arg, int err, const bool seen[])
{
    struct finding *finding = arg;
    if (err == 0 && finding->call.session != NULL) {
        page_tell(finding, seen);
        return;
    }
    if (err != 0) call_err(&finding->call, err);
    finding_free(finding);
}

static void page_judge(struct finding *finding)
{
    struct worker *worker = finding->call.worker;
    struct slice users[FIND_PAGE_MAX];
    if (!finding->sought->people || finding->wanted_count == 0 ||
        sight_open(finding->call.session)) {
        page_tell(finding, NULL);
        return;
    }
    for (unsigned i = 0; i < finding->wanted_count; i++)
        users[i] = entry_user(&finding->wanted[i]);
    finding->confined = true;
    finding->looked += LOOK_SIGHT * finding->wanted_count;
    sight_ask(worker, session_user(finding->call.session), users, finding->wanted_count, SIGHT_NOW,
              page_seen, finding);
}

static void page_done(struct client_query *request, int err)
{
    struct finding *finding = CONTAINER_OF(request, struct finding, request);
    if (finding->call.session == NULL) {
        finding_free(finding);
        return;
    }
    if (err != 0 && err != ERR_NO_STREAM) { /* The latter: nothing is in it yet. */
        call_err(&finding->call, err);
        finding_free(finding);
        return;
    }
    if (!finding->chosen && request->query.more) { /* It is a common word. */
        finding->chosen = ++finding->part == finding->parts_count;
        if (finding->chosen) finding->part = 0; /* All are. */
        page_read(finding);
        return;
    }
    finding->chosen = true;
    if (err == 0) page_take(finding);
    page_judge(finding);
}

static void page_read(struct finding *finding)
{
    buf_free(&finding->request.query.rows);
    finding->request = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = slice_str(finding->sought->directory),
                  .prefix = directory_prefix(finding->prefix, finding->parts[finding->part]),
                  .after = {finding->after, finding->after_len},
                  .limit_count = READ_ENTRIES,
                  .limit_bytes = READ_BYTES},
        .done = page_done};
    client_query(finding->call.worker->client, &finding->request);
}

/* The longest words asked for, the longest first. A page that goes on does so with the word that
 * the search began with. */
static void parts_choose(struct finding *finding, struct slice from)
{
    for (unsigned i = 0; i < finding->asked.count; i++) {
        struct slice word = finding->asked.at[i];
        unsigned at = 0;
        while (at < finding->parts_count && finding->parts[at].len >= word.len)
            at++;
        if (at == PARTS_MAX) continue;
        if (finding->parts_count < PARTS_MAX) finding->parts_count++;
        for (unsigned k = finding->parts_count - 1; k > at; k--)
            finding->parts[k] = finding->parts[k - 1];
        finding->parts[at] = word;
    }
    finding->chosen = finding->parts_count < 2 || from.len > 0;
    for (unsigned i = 0; i < finding->parts_count; i++) {
        struct slice prefix = directory_prefix(finding->prefix, finding->parts[i]);
        if (from.len > prefix.len && memcmp(from.data, prefix.data, prefix.len) == 0)
            finding->part = i;
    }
}

static void find(struct session *session, struct op *op, struct args *args,
                 const struct sought *sought)
{
    struct slice text = arg_string(args, "q", ARG_OPTIONAL, QUERY_BYTES_MAX);
    struct slice from = arg_string(args, "from", ARG_OPTIONAL,
                                   sought->people ? CURSOR_BYTES_MAX : DIRECTORY_KEY_BYTES);
    int64_t limit = arg_int_or(args, "limit", 1, FIND_PAGE_MAX, FIND_PAGE_DEFAULT);
    struct finding *finding = mem_zero(sizeof(*finding));
    finding->sought = sought;
    call_begin(&finding->call, session, op->id);
    finding->confined = sought->people && !sight_open(session);
    if (!args_failed(args) && !cursor_read(finding, from))
        args_refuse(args, "from", "must be `next` of the previous page");
    if (args_failed(args)) {
        call_fault(&finding->call, &args->fault);
        finding_free(finding);
        return;
    }
    words_of(text, &finding->asked);
    parts_choose(finding, (struct slice){finding->after, finding->after_len});
    finding->limit = (unsigned)limit;
    out_object(&finding->ok);
    out_key(&finding->ok, sought->name);
    out_array(&finding->ok);
    /* Guests find no groups, and "..." is in no title. */
    if ((!sought->people && session->person->guest.is) ||
        (text.len > 0 && finding->asked.count == 0))
        finding_answer(finding);
    else
        page_read(finding);
}

static void op_chat_find(struct session *session, struct op *op, struct args *args)
{
    static const struct sought GROUPS = {DIRECTORY_GROUPS, "groups", false, group_write};
    find(session, op, args, &GROUPS);
}

static void op_user_find(struct session *session, struct op *op, struct args *args)
{
    static const struct sought PEOPLE = {DIRECTORY_PEOPLE, "users", true, user_write};
    find(session, op, args, &PEOPLE);
}

const struct op_row DIRECTORY_OPS[] = {
    {.name = "chat.find",
     .start = op_chat_find,
     .does = "Finds open groups by words of their titles, whatever their case and accents; each "
             "word may be the beginning of one. Without `q`: all, by title.",
     .fields =
         FIELDS(OPTIONAL("q", STRING, "the words", .max = 256),
                OPTIONAL("from", STRING, "`next` of the page before", .max = DIRECTORY_KEY_BYTES),
                OPTIONAL("limit", INT, "groups in the answer; default 20", .max = 100)),
     .answers = FIELDS(ALWAYS("groups", "group[]",
                              "a page of groups; with rare combinations of words it may be short, "
                              "or empty, and others follow"),
                       MAYBE("next", "string", "if there are more: `from` of the next page"),
                       ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"q\":\"picnic sun\"}",
     .answer = "{\"groups\":[{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"title\":\"Picnic on "
               "Sunday\","
               "\n           \"member\":false}],\"more\":false}"},

    {.name = "user.find",
     .start = op_user_find,
     .does = "Finds people by words of the names that they gave themselves, whatever their case "
             "and accents; each word may be the beginning of one. Without `q`: all, by name. Whom "
             "the asker does not see is left out.",
     .fields = FIELDS(OPTIONAL("q", STRING, "the words", .max = 256),
                      OPTIONAL("from", STRING, "`next` of the page before", .max = 640),
                      OPTIONAL("limit", INT, "people in the answer; default 20", .max = 100)),
     .answers = FIELDS(ALWAYS("users", "named[]",
                              "a page of people; with rare combinations of words it may be short, "
                              "or empty, and others follow"),
                       MAYBE("next", "string", "if there are more: `from` of the next page"),
                       ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"q\":\"ali\"}",
     .answer = "{\"users\":[{\"u\":\"alice\",\"name\":\"Alice Liddell\"}],\"more\":false}"},
    {0},
};
