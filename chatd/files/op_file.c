/* chatd/files/op_file.c -- file.new, file.get, me.files: what is known of a file that is sent to a
 * chat, before and after its bytes come over HTTP (chatd/files/http_upload.c,
 * chatd/files/http_download.c).
 *
 * Whoever writes in a chat may send files to it. A member of the chat may read a file if a message
 * that they may read carries it, or if they sent it themselves. All others hear the same of a file
 * that is there and of one that is not.
 *
 * A SHA-256 is no proof of access. It finds a file that the user may read already; anybody else
 * uploads their own copy, under another id. */
#include <jansson.h>

#include "chatd/files/gc.h"
#include "chatd/files/op_file.h"
#include "chatd/files/quota.h"
#include "chatd/files/reference.h"
#include "chatd/files/remove.h"
#include "chatd/proto/out.h"
#include "chatd/proto/secret.h"
#include "chatd/rpc/reading.h"
#include "chatd/rpc/rights.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

static const char WHY_NONE[] = "no such file, or you cannot read it";

/* ---- what a client says of a file ---- */

static bool is_mime(struct slice text)
{
    const char *at = text.data;
    size_t slashes = 0;
    for (size_t i = 0; i < text.len; i++) {
        if (at[i] < ' ' || at[i] > '~' || at[i] == '"' || at[i] == '\\') return false;
        slashes += at[i] == '/' && i > 0 && i + 1 < text.len;
    }
    return slashes == 1;
}

/* ---- file.new ---- */

/* The ids that a file with a known SHA-256 may have, in the order in which they are tried. */
enum id_scope {
    /* What anybody can compute. It is only looked up: getting this id for a new file would reveal
     * that the chat does not have the file. Files uploaded to older versions have it. */
    SCOPE_PUBLIC,
    SCOPE_CHAT, /* Salted with the cluster's id; the first uploader in the chat gets it. */
    SCOPE_USER, /* For a user who may not read the chat's copy. */
};

struct filing {
    struct reading reading;
    struct client_txn txn;
    struct file file; /* Its slices are in memory, or in reading. */
    char id[FILE_ID_BYTES + 1], data[SECRET_MARK_BYTES + 1];
    struct buf memory; /* name, mime. */
    bool known;
    int uncounted; /* Why it is not in the user's quota. */
    enum id_scope scope;
    bool raced; /* Somebody else made a file with this id just now. */
    struct file_ask ask;
    struct errand errand;
};

static void filing_end(struct filing *filing)
{
    buf_free(&filing->memory);
    file_ask_end(&filing->ask);
    reading_close(&filing->reading);
}

static void filing_refuse(struct filing *filing, const struct fault *fault)
{
    call_fault(&filing->reading.call, fault);
    filing_end(filing);
}

static void filing_err(struct filing *filing, int err, uint32_t after_ms)
{
    struct fault fault = fault_from_err(err);
    if (after_ms > 0) fault.after_ms = after_ms;
    filing_refuse(filing, &fault);
}

static void filing_ok(struct filing *filing)
{
    struct buf ok = {0};
    out_object(&ok);
    out_key_string(&ok, "id", slice_str(filing->id));
    out_key_uint(&ok, "until", (uint64_t)filing->file.until_ms);
    if (filing->known) out_key_bool(&ok, "known", true);
    out_object_end(&ok);
    call_ok(&filing->reading.call, &ok);
    filing_end(filing);
}

static void scope_look(struct filing *filing);

static void removed(void *arg, int err)
{
    struct filing *filing = arg;
    struct fault fault = fault_from_err(filing->uncounted);
    (void)err; /* Otherwise it goes when its time is over. */
    if (filing->uncounted == ERR_TOO_BIG)
        (void)fault_set(&fault, FAULT_QUOTA, "your files take as much as they may: delete some");
    filing_refuse(filing, &fault);
}

/* A file that was not counted must not stay: its hash would find it again, past the quota. */
static void counted(void *arg, int err, uint64_t used)
{
    struct filing *filing = arg;
    (void)used;
    filing->uncounted = err;
    if (err == 0)
        filing_ok(filing);
    else if (err == ERR_CANCELED)
        filing_err(filing, err, 0);
    else
        file_remove(filing->reading.call.worker->client, slice_str(filing->id), 0, removed, filing);
}

static void file_made(struct client_txn *txn, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct filing *filing = CONTAINER_OF(txn, struct filing, txn);
    const struct fault busy = {.kind = FAULT_RATE};
    if (err != 0) {
        filing_err(filing, err, after_ms);
    } else if (outcome->status == 0) {
        quota_take(filing->reading.call.worker->client, slice_str(filing->id), &filing->file,
                   filing->reading.call.worker->front->config->files.quota, counted, filing);
    } else if (filing->file.hashed && !filing->raced) {
        filing->raced = true;
        scope_look(filing);
    } else {
        filing_refuse(filing, &busy); /* It is being removed just now. */
    }
}

static struct slice owner_key(const struct filing *filing, char out[CHAT_KEY_BYTES])
{
    struct slice user = reading_user(&filing->reading);
    size_t len = strlen(FILE_OWNER);
    memcpy(out, FILE_OWNER, len);
    memcpy(out + len, user.data, user.len);
    return (struct slice){out, len + user.len};
}

static void file_make(struct filing *filing)
{
    char owner[CHAT_KEY_BYTES], stream[FILE_STREAM_BYTES];
    struct buf about = {0};
    uint8_t sha[SHA_BYTES];
    const struct file *file = &filing->file;
    file_about_encode(file, &about);
    sha_256(&filing->reading.call.worker->visits.sha, slice_str(""), sha);
    const struct txn_set sets[] = {
        {.key = slice_str(FILE_ABOUT), .value = buf_bytes(&about)},
        {.key = owner_key(filing, owner), .value = slice_str(VALUE_SET)},
        {.key = slice_str(FILE_DONE), .value = {sha, sizeof(sha)}},
    };
    const struct txn_check checks[] = {{.kind = TXN_IF_ABSENT, .key = slice_str(FILE_ABOUT)},
                                       {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_GONE)}};
    const struct txn txn = {.stream = file_stream(stream, slice_str(filing->id)),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = sets,
                            .sets_count = file->size == 0 ? 3 : 2}; /* An empty file is complete. */
    filing->txn = (struct client_txn){.txn = &txn, .done = file_made};
    client_txn(filing->reading.call.worker->client, &filing->txn);
    buf_free(&about);
}

static void due_written(struct client_txn *txn, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct filing *filing = CONTAINER_OF(txn, struct filing, txn);
    if (err == 0) err = outcome->status;
    if (err == 0)
        file_make(filing);
    else
        filing_err(filing, err, after_ms);
}

/* First of all it is noted that it may go: whoever dies from now on, nothing is left behind. */
static void file_begin(struct filing *filing)
{
    char key[DUE_KEY_BYTES + 1];
    const struct txn_set set = {.key = due_key(key, filing->file.until_ms, slice_str(filing->id)),
                                .value = slice_str(DUE_FILE)};
    const struct txn txn = {.stream = slice_str(DUE_STREAM), .sets = &set, .sets_count = 1};
    filing->txn = (struct client_txn){.txn = &txn, .done = due_written};
    client_txn(filing->reading.call.worker->client, &filing->txn);
}

static void filing_known(struct filing *filing)
{
    filing->known = true;
    filing_ok(filing);
}

static void scope_next(struct filing *filing)
{
    if (filing->scope == SCOPE_USER) {
        filing_err(filing, ERR_BUSY, 0);
        return;
    }
    filing->scope++;
    filing->raced = false;
    scope_look(filing);
}

static void reader_judged(struct errand *errand, const struct reply *reply)
{
    struct filing *filing = CONTAINER_OF(errand, struct filing, errand);
    if (reply->status == 200)
        filing_known(filing);
    else if (reply->status == 404)
        scope_next(filing);
    else
        filing_err(filing, ERR_BUSY, reply->after_ms);
}

static void scope_looked(struct file_ask *ask, int err)
{
    struct filing *filing = CONTAINER_OF(ask, struct filing, ask);
    const struct reading *reading = &filing->reading;
    if (err == ERR_NOT_FOUND && filing->scope == SCOPE_PUBLIC) {
        scope_next(filing);
    } else if (err == ERR_NOT_FOUND) {
        file_begin(filing);
    } else if (err != 0) {
        filing_err(filing, err, 0);
    } else if (file_owned(ask, reading_user(reading))) {
        filing_known(filing);
    } else {
        filing->errand.done = reader_judged;
        file_get_ask(reading->call.worker, &filing->errand,
                     &(struct file_wanted){.user = reading_user(reading),
                                           .chat = reading_chat(reading),
                                           .id = slice_str(filing->id)});
    }
}

static void scope_look(struct filing *filing)
{
    struct client *client = filing->reading.call.worker->client;
    struct buf scope = {0};
    if (filing->scope >= SCOPE_CHAT) buf_u64(&scope, client_cluster(client));
    if (filing->scope == SCOPE_USER) buf_slice(&scope, filing->file.user);
    file_id_known(&filing->file, buf_bytes(&scope), filing->id);
    buf_free(&scope);
    file_ask_end(&filing->ask);
    filing->ask.told = scope_looked;
    file_ask(&filing->ask, client, slice_str(filing->id));
}

/* The user may upload to the chat. */
static void filing_allowed(struct filing *filing)
{
    if (filing->file.hashed) {
        scope_look(filing);
    } else {
        file_id_make(filing->id);
        file_begin(filing);
    }
}

static bool is_party(const struct reading *reading)
{
    struct slice a, b, user = reading_user(reading);
    return chat_parse(reading_chat(reading), &a, &b) == CHAT_DIRECT &&
           (slice_equal(a, user) || slice_equal(b, user));
}

static void may_write(struct room_waiter *waiter, int err)
{
    struct filing *filing = CONTAINER_OF(waiter, struct filing, reading.waiter);
    struct seat *seat = reading_seat(&filing->reading);
    struct fault fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
    if (err == 0 && seat != NULL &&
        right_held(RIGHT_FILE_NEW, seat->room, reading_user(&filing->reading), &fault))
        filing_allowed(filing);
    else
        filing_refuse(filing, &fault);
}

static void chat_known(struct client_query *query, int err)
{
    struct filing *filing = CONTAINER_OF(query, struct filing, reading.request);
    struct seat *seat = reading_seat(&filing->reading);
    struct fault fault = {.kind = FAULT_NOCHAT};
    if (err == ERR_NO_STREAM && is_party(&filing->reading)) { /* Its first message carries it. */
        filing_allowed(filing);
    } else if (err != 0 || seat == NULL) {
        if (err != ERR_REJECTED && err != ERR_NO_STREAM)
            fault = fault_from_err(err != 0 ? err : ERR_CANCELED);
        filing_refuse(filing, &fault);
    } else {
        filing->reading.waiter.ready = may_write;
        room_when_changed(seat->room, query->query.head.version, &filing->reading.waiter);
    }
}

static void op_file_new(struct session *session, struct op *op, struct args *args)
{
    struct filing *filing = mem_zero(sizeof(*filing));
    struct file *file = &filing->file;
    char secret[SECRET_BYTES + 1];
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    int64_t size = arg_int(args, "size", 0, INT_MAX_53 - 1);
    struct slice name = arg_string(args, "name", ARG_OPTIONAL, FILE_NAME_BYTES_MAX);
    struct slice mime = arg_string(args, "mime", ARG_OPTIONAL, FILE_MIME_BYTES_MAX);
    struct slice sha = arg_string(args, "sha256", ARG_OPTIONAL, (size_t)2 * SHA_BYTES);
    file->hashed = sha.len > 0;
    if (file->hashed && !hex_decode(sha, file->sha, SHA_BYTES))
        args_refuse(args, "sha256", "must be 64 hex digits");
    if (mime.len == 0) mime = slice_str("application/octet-stream");
    if (!is_mime(mime)) args_refuse(args, "mime", "must be a type like image/png");
    uint64_t most = session->worker->front->config->files.bytes_max;
    if (!args_failed(args) && (uint64_t)size > most) {
        (void)fault_set(&args->fault, FAULT_BIG, "a file may have %llu bytes",
                        (unsigned long long)most);
        args->failed = true;
    }
    if (!args_failed(args) && !silence_over(session, &args->fault)) args->failed = true;
    if (!reading_begin(&filing->reading, session, op, args, chat)) return;
    secret_make(secret);
    secret_mark(slice_str(secret), filing->data);
    buf_put(&filing->memory, name.data, name.len);
    buf_put(&filing->memory, mime.data, mime.len);
    file->name = (struct slice){filing->memory.data, name.len};
    file->mime = (struct slice){filing->memory.data + name.len, mime.len};
    file->size = (uint64_t)size;
    file->chat = reading_chat(&filing->reading);
    file->user = reading_user(&filing->reading);
    file->data = slice_str(filing->data);
    file->until_ms = env_wall_ms(session->worker->env) + FILE_LIFE_MS;
    filing->reading.request = (struct client_query){.query = {.kind = STORE_HEAD,
                                                              .stream = file->chat,
                                                              .checks = &filing->reading.check,
                                                              .checks_count = 1},
                                                    .done = chat_known};
    client_query(session->worker->client, &filing->reading.request);
}

/* ---- file.get ---- */

struct getting {
    struct reading reading;
    struct file_ask ask;
    struct carried carried;
    bool upload; /* They want to go on with its upload. */
};

static void getting_end(struct getting *getting)
{
    file_ask_end(&getting->ask);
    carried_end(&getting->carried);
    reading_close(&getting->reading);
}

static void getting_refuse(struct getting *getting, int err)
{
    struct fault fault = {.kind = FAULT_NOCHAT};
    if (err == ERR_NOT_FOUND || err == ERR_REJECTED || err == ERR_NO_STREAM)
        (void)fault_set(&fault, FAULT_NOCHAT, "%s", WHY_NONE);
    else
        fault = fault_from_err(err);
    call_fault(&getting->reading.call, &fault);
    getting_end(getting);
}

static void getting_ok(struct getting *getting)
{
    const struct file *file = &getting->ask.file;
    char hex[2 * SHA_BYTES];
    struct buf ok = {0};
    out_object(&ok);
    out_key_string(&ok, "id", slice_str(getting->ask.id));
    if (file->name.len > 0) out_key_string(&ok, "name", file->name);
    out_key_string(&ok, "mime", file->mime);
    out_key_uint(&ok, "size", file->size);
    if (file->done) out_key_string(&ok, "sha256", hex_encode(file->sha, SHA_BYTES, hex));
    out_object_end(&ok);
    call_ok(&getting->reading.call, &ok);
    getting_end(getting);
}

/* An upload takes the same rights as file.new, for as long as it lasts. room: NULL of a direct
 * chat.
 */
static void upload_judge(struct getting *getting, struct room *room)
{
    struct reading *reading = &getting->reading;
    struct fault fault = fault_from_err(ERR_CANCELED);
    if (reading->call.session != NULL && silence_over(reading->call.session, &fault) &&
        (room == NULL || right_held(RIGHT_FILE_NEW, room, reading_user(reading), &fault))) {
        getting_ok(getting);
        return;
    }
    call_fault(&reading->call, &fault);
    getting_end(getting);
}

/* Who joined a group later may need a later message that carries it. */
static void room_known(struct room_waiter *waiter, int err)
{
    struct getting *getting = CONTAINER_OF(waiter, struct getting, reading.waiter);
    struct reading *reading = &getting->reading;
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        getting_refuse(getting, err != 0 ? err : ERR_CANCELED);
        return;
    }
    getting->carried.from = room_first_visible(seat->room, reading_user(reading));
    if (getting->upload)
        upload_judge(getting, seat->room);
    else if (getting->carried.seq >= getting->carried.from)
        getting_ok(getting);
    else
        carried_ask(&getting->carried, reading->call.worker->client, reading_chat(reading),
                    slice_str(getting->ask.id), &reading->check);
}

static void room_ask(struct getting *getting)
{
    struct reading *reading = &getting->reading;
    struct seat *seat =
        reading->call.session == NULL ? NULL : call_seat(&reading->call, reading_chat(reading));
    reading->waiter.ready = room_known;
    if (seat == NULL)
        getting_refuse(getting, ERR_BUSY);
    else
        room_when_changed(seat->room, getting->carried.query.query.head.version, &reading->waiter);
}

static void chat_told(struct carried *carried, int err, enum carried_is is)
{
    struct getting *getting = CONTAINER_OF(carried, struct getting, carried);
    const struct reading *reading = &getting->reading;
    bool group = chat_parse(reading_chat(reading), NULL, NULL) == CHAT_GROUP;
    bool own = slice_equal(getting->ask.file.chat, reading_chat(reading)) &&
               file_owned(&getting->ask, reading_user(reading));
    if (err == ERR_NO_STREAM && own && is_party(reading)) err = 0;
    getting->upload &= !getting->ask.file.done;
    if (err == 0 && !own && (is != CARRIED || getting->upload)) err = ERR_NOT_FOUND;
    if (err != 0)
        getting_refuse(getting, err);
    else if (group && (getting->upload || (!own && carried->from == 0)))
        room_ask(getting);
    else if (getting->upload)
        upload_judge(getting, NULL);
    else
        getting_ok(getting);
}

static void file_told(struct file_ask *ask, int err)
{
    struct getting *getting = CONTAINER_OF(ask, struct getting, ask);
    struct reading *reading = &getting->reading;
    if (err != 0) {
        getting_refuse(getting, err);
        return;
    }
    if (reading->chat_len == 0) {
        memcpy(reading->chat, ask->file.chat.data, ask->file.chat.len);
        reading->chat_len = (uint8_t)ask->file.chat.len;
    }
    getting->carried.told = chat_told;
    carried_ask(&getting->carried, reading->call.worker->client, reading_chat(reading),
                slice_str(ask->id), &reading->check);
}

static void op_file_get(struct session *session, struct op *op, struct args *args)
{
    struct slice chat = arg_chat(args, "c", ARG_OPTIONAL);
    struct slice id = arg_string(args, "id", ARG_REQUIRED, FILE_ID_BYTES);
    bool upload = arg_bool(args, "upload", ARG_OPTIONAL);
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, (struct slice){NULL, 0});
        return;
    }
    struct getting *getting = mem_zero(sizeof(*getting));
    reading_init(&getting->reading, session, op->id, chat);
    getting->upload = upload;
    getting->ask.told = file_told;
    if (file_id_valid(id))
        file_ask(&getting->ask, session->worker->client, id);
    else
        getting_refuse(getting, ERR_NOT_FOUND);
}

void file_get_ask(struct worker *worker, struct errand *errand, const struct file_wanted *wanted)
{
    struct buf fields = {0};
    out_object(&fields);
    if (wanted->chat.len > 0) out_key_string(&fields, "c", wanted->chat);
    out_key_string(&fields, "id", wanted->id);
    out_key_bool(&fields, "upload", wanted->upload);
    out_object_end(&fields);
    visit_errand(worker, errand, wanted->user, "file.get", buf_bytes(&fields));
    buf_free(&fields);
}

/* ---- me.files ---- */

static void usage_told(void *arg, int err, uint64_t used)
{
    struct call *call = arg;
    struct buf ok = {0};
    if (err == 0) {
        out_object(&ok);
        out_key_uint(&ok, "used", used);
        out_key_uint(&ok, "max", call->worker->front->config->files.quota);
        out_object_end(&ok);
        call_ok(call, &ok);
    } else {
        call_err(call, err);
    }
    free(call);
}

static void op_me_files(struct session *session, struct op *op, struct args *args)
{
    struct call *call = mem_zero(sizeof(*call));
    (void)args;
    call_begin(call, session, op->id);
    quota_ask(session->worker->client, session_user(session), usage_told, call);
}

const struct op_row FILE_OPS[] = {
    {.name = "file.new",
     .start = op_file_new,
     .allow = ALLOW_WRITERS,
     .does = "Announces a file for a chat. Its bytes come over HTTP, see Files, where this is "
             "asked by `POST /v1/files`.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), REQUIRED("size", INT, "its length in bytes"),
                      OPTIONAL("name", STRING, "what it is called", .max = FILE_NAME_BYTES_MAX),
                      OPTIONAL("mime", STRING, "its type; default: `application/octet-stream`",
                               .max = FILE_MIME_BYTES_MAX),
                      OPTIONAL("sha256", STRING,
                               "of its bytes, in hex: they are compared; a file that the user can "
                               "already read in the chat is not uploaded again",
                               .max = 64)),
     .answers =
         FIELDS(ALWAYS("id", "string", "the file"),
                ALWAYS("until", "time", "it goes then, unless a message carries it"),
                MAYBE("known", "bool",
                      "`true`: the user began this upload before, or can read the file already")),
     .example = "{\"c\":\"<CHAT>\",\"size\":0,\"name\":\"notes.txt\",\"mime\":\"text/plain\"}",
     .answer = "{\"id\":\"f27badc983df1780b60c2b3fa9d3a19a0\",\"until\":1790086400123}"},

    {.name = "file.get",
     .start = op_file_get,
     .allow = ALLOW_MEMBERS,
     .does = "Tells what is known of a file.",
     .fields = FIELDS(
         OPTIONAL("c", CHAT,
                  "a chat with a message that carries it; default: the one that it was sent to"),
         REQUIRED("id", STRING, "the file", .max = FILE_ID_BYTES),
         OPTIONAL("upload", BOOL,
                  "refuse an unfinished file unless the user may continue its upload")),
     .answers =
         FIELDS(ALWAYS("id", "string", "the file"), MAYBE("name", "string", "its name"),
                ALWAYS("mime", "string", "its type"), ALWAYS("size", "int", "its length in bytes"),
                MAYBE("sha256", "string", "in hex; missing while it is not whole")),
     .example = "{\"c\":\"<CHAT>\",\"id\":\"<FILE>\"}",
     .answer = "{\"id\":\"f27badc983df1780b60c2b3fa9d3a19a0\",\"name\":\"notes.txt\",\"mime\":"
               "\"text/plain\","
               "\n           "
               "\"size\":0,\"sha256\":"
               "\"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\"}"},

    {.name = "me.files",
     .start = op_me_files,
     .does = "Tells how many bytes the files take that the user sent, and how many they may.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("used", "int", "of all that are there"),
                       ALWAYS("max", "int", "beyond it, `file.new` is 429 `QUOTA`")),
     .example = "{}",
     .answer = "{\"used\":1000,\"max\":21474836480}"},
    {0},
};
