/* chatd/files/op_file.c -- file.new, file.get and me.files: creating a file, and who may access it.
 * The bytes travel over HTTP (chatd/files/http.c) or straight to a bucket (op_file_put.c).
 *
 * A user who may write in a chat may upload files to it. A member may read a file if they uploaded
 * it, or if it is attached to a message that they can read. Everybody else gets the same refusal
 * whether or not the file exists.
 *
 * Knowing a file's SHA-256 does not grant access to it. An upload is deduplicated only if the user
 * may already read the existing file. Any other user uploads their own copy, under another id. */
#include "chatd/files/op_file.h"

#include "chatd/db/preview.h"
#include "chatd/db/roster.h"
#include "chatd/files/gc.h"
#include "chatd/files/quota.h"
#include "chatd/files/reference.h"
#include "chatd/files/remove.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

/* The longest file name or media type that a request may pass. Long values are then shortened. */
enum { GIVEN_BYTES_MAX = 4096 };

/* Return whether `chat` is a direct chat of `user`. This looks only at the chat's id, because a
 * user may upload a file for the first message, before the chat exists. */
static bool is_direct_chat_of(struct slice chat, struct slice user)
{
    struct slice a, b;
    return chat_parse(chat, &a, &b) == CHAT_DIRECT &&
           (slice_equal(a, user) || slice_equal(b, user));
}

static struct txn_check is_member(struct rpc *rpc)
{
    return (struct txn_check){.kind = TXN_IF_PRESENT,
                              .key = db_name(rpc->task, CHAT_MEMBER, rpc->user)};
}

static int require_not_silenced(struct rpc *rpc)
{
    struct fault fault = {0};
    if (rpc_session(rpc) == NULL) return ERR_CANCELED;
    return silence_allows_write(rpc_session(rpc), &fault) ? 0 : rpc_refuse(rpc, fault);
}

static int require_uploader(struct rpc *rpc, struct room *room)
{
    static const struct permission UPLOAD = ALLOW_UPLOADERS;
    struct fault fault = {0};
    return permission_held(&UPLOAD, room, rpc->user, &fault) ? 0 : rpc_refuse(rpc, fault);
}

/* In an encrypted chat, refuse a file that has a real name or media type. This is the only way for
 * the server to tell plaintext from ciphertext. */
static int require_ciphertext(struct rpc *rpc, const struct file *file, struct roster roster)
{
    bool nameless = file->name.len == 0 || slice_is(file->name, "encrypted");
    if (roster.since == 0 || (nameless && slice_is(file->mime, "application/octet-stream")))
        return 0;
    return rpc_fail(rpc, FAULT_ENCRYPTED,
                    "this chat is end-to-end encrypted: encrypt the file, and upload it without a "
                    "name or media type");
}

/* ---- file.new ---- */

static int read_new_file(struct rpc *rpc, struct file *file)
{
    struct slice sha = arg_text(rpc->args, "sha256");
    struct buf *name = task_buf(rpc->task);
    file_name_fit(arg_text(rpc->args, "name"), FILE_NAME_BYTES_MAX, name);
    *file = (struct file){.chat = arg_text(rpc->args, "c"),
                          .user = rpc->user,
                          .name = buf_bytes(name),
                          .mime = arg_text(rpc->args, "mime"),
                          .size = (uint64_t)arg_number(rpc->args, "size"),
                          .hashed = sha.len > 0,
                          .until_ms = env_wall_ms(rpc->task->env) + FILE_LIFE_MS};
    if (file->hashed && !hex_decode(sha, file->sha, SHA_BYTES))
        return rpc_bad_field(rpc, "sha256", "must be 64 hex digits");
    if (file->size == 0) { /* No upload follows, so verify the hash now. */
        uint8_t empty[SHA_BYTES];
        sha_256(&rpc->worker->visits.sha, slice_str(""), empty);
        if (file->hashed && memcmp(file->sha, empty, SHA_BYTES) != 0)
            return rpc_bad_field(rpc, "sha256", "is not the hash of an empty file");
        memcpy(file->sha, empty, SHA_BYTES);
    }
    if (file->mime.len == 0) file->mime = slice_str("application/octet-stream");
    if (!file_mime_fit(&file->mime))
        return rpc_bad_field(rpc, "mime", "must be a media type such as image/png");
    unsigned long long max = rpc->worker->front->config->files.bytes_max;
    return file->size <= max
               ? 0
               : rpc_fail(rpc, FAULT_BIG, "the file is larger than the limit of %llu byte%s", max,
                          max == 1 ? "" : "s");
}

static int may_create(struct rpc *rpc, const struct file *file)
{
    struct slice chat = file->chat;
    int err = rpc_enter_chat(rpc, chat);
    if (err != 0) return err;
    struct txn_check member = is_member(rpc);
    struct store_query query = {
        .kind = STORE_HEAD, .stream = chat, .checks = &member, .checks_count = 1};
    err = db_query(rpc->task, &query);
    if (err == ERR_NO_STREAM && is_direct_chat_of(chat, rpc->user)) return 0;
    if (err != 0) return err == ERR_REJECTED ? ERR_NO_STREAM : err;
    struct room *room;
    err = rpc_await_room(rpc, query.head.version, &room);
    if (err == 0) err = require_uploader(rpc, room);
    return err != 0 ? err : require_ciphertext(rpc, file, room->about.roster);
}

/* Refuse the request with err, including the retry delay if it is known. */
static int refuse_until(struct rpc *rpc, int err, uint32_t after_ms)
{
    struct fault fault = fault_from_err(err);
    if (after_ms > 0) fault.after_ms = after_ms;
    return rpc_refuse(rpc, fault);
}

/* Create the file and charge it to the user's quota. Returns ERR_REJECTED if a file with this id
 * exists, or is being removed. */
static int create_file(struct rpc *rpc, const struct file *file)
{
    struct task *task = rpc->task;
    struct db_txn *txn = file_due_txn(task, file->id, file->until_ms, DUE_FILE);
    int err = db_commit(txn);
    if (err != 0) return refuse_until(rpc, err, txn->after_ms);

    txn = file_create_txn(task, file);
    /* An empty file needs no upload, so mark it complete now. */
    if (file->size == 0) db_set(txn, slice_str(FILE_DONE), (struct slice){file->sha, SHA_BYTES});
    struct buf *quota = task_buf(task);
    buf_varint(quota, rpc->worker->front->config->files.quota);
    struct intent intent = {&QUOTA_INTENT, txn->txn.stream, .value = buf_bytes(quota)};
    intent_record(txn, intent);
    err = db_commit(txn);
    if (err != 0) return err == ERR_REJECTED ? err : refuse_until(rpc, err, txn->after_ms);

    err = quota_take(task, file, rpc->worker->front->config->files.quota);
    intent.version = intent_version(txn);
    if (err == 0) (void)intent_complete(task, &intent);
    if (err == 0 || err == ERR_CANCELED) return err;
    /* Remove a file that was not charged to the quota. Otherwise a retry would find it by its hash
     * and bypass the quota. If the removal fails, the outbox counts or removes it. */
    struct file created = {.id = file->id, .about_version = txn->outcome.version};
    (void)!file_remove_as_read(task, &created);
    if (err != ERR_TOO_BIG) return err;
    return rpc_fail(rpc, FAULT_QUOTA, "your storage quota is full: delete some files");
}

/* A file's id can be derived from its SHA-256 in four ways. They are tried in this order. */
enum id_scope {
    /* The unsalted id of older versions. It is looked up but never assigned. Anyone can compute
     * this id, so receiving it would tell an uploader that the chat did not have the file yet. */
    SCOPE_PUBLIC,
    SCOPE_CHAT, /* Salted with the cluster's id; the first uploader in the chat gets it. */
    SCOPE_USER, /* Also salted with the user's id, for a user who may not read the chat's copy. */
    SCOPE_NAME, /* Also salted with the file's name, if the other copies have other names. */
};

static struct slice scoped_id(struct task *task, const struct file *file, enum id_scope scope)
{
    struct buf *salt = task_buf(task);
    char *id = task_alloc(task, FILE_ID_BYTES + 1);
    if (scope >= SCOPE_CHAT) buf_u64(salt, client_cluster(task->client));
    if (scope >= SCOPE_USER) buf_slice(salt, file->user);
    if (scope == SCOPE_NAME) buf_slice(salt, file->name);
    file_id_derive(file, buf_bytes(salt), id);
    return slice_str(id);
}

/* Check whether the user may read the existing file with this id. Returns ERR_NOT_FOUND if there is
 * no such file. If the user uploaded that file and it has never been attached, copy its expiry time
 * to *file. */
static int find_copy(struct rpc *rpc, struct file *file, bool *readable)
{
    struct file copy;
    int err = file_read(rpc->task, file->id, &copy);
    *readable = false;
    /* Messages show the stored name, so a copy with another name is of no use. */
    if (err == 0 && file->name.len > 0 && !slice_equal(copy.name, file->name)) return 0;
    *readable = err == 0 && file_owned(&copy, rpc->user);
    if (*readable && copy.use_version == 0) file->until_ms = copy.until_ms;
    if (err != 0 || *readable) return err;
    struct file_get_args wanted = {.user = rpc->user, .id = file->id, .chat = file->chat};
    struct reply reply = file_get_call(rpc->task, rpc->worker, &wanted);
    *readable = reply.status == 200;
    return *readable || reply.status == 404 ? 0 : refuse_until(rpc, ERR_BUSY, reply.after_ms);
}

/* If the user may read an existing copy of the file, set file->id to that copy and set *known.
 * Otherwise create a new file. */
static int find_or_create(struct rpc *rpc, struct file *file, bool *known)
{
    for (enum id_scope scope = SCOPE_PUBLIC; scope <= SCOPE_NAME; scope++) {
        file->id = scoped_id(rpc->task, file, scope);
        int err = ERR_REJECTED;
        /* Look a second time if somebody else has just created a file with this id. */
        for (unsigned i = 0; i < 2 && err == ERR_REJECTED; i++) {
            err = find_copy(rpc, file, known);
            if (err != ERR_NOT_FOUND || scope == SCOPE_PUBLIC) break;
            err = create_file(rpc, file);
            if (err == 0) return 0;
        }
        if (*known || (err != 0 && err != ERR_NOT_FOUND)) return err;
    }
    return ERR_BUSY;
}

static int op_file_new(struct rpc *rpc)
{
    struct file file;
    char random_id[FILE_ID_BYTES + 1];
    bool known = false;
    int err = read_new_file(rpc, &file);
    if (err == 0) err = may_create(rpc, &file);
    if (err != 0) return err;
    if (file.hashed) {
        err = find_or_create(rpc, &file, &known);
    } else {
        file_id_make(random_id);
        file.id = slice_str(random_id);
        err = create_file(rpc, &file);
    }
    /* An earlier file with this id is still being removed, so tell the client to retry. */
    if (err == ERR_REJECTED) return rpc_refuse(rpc, (struct fault){.kind = FAULT_RATE});
    if (err != 0) return err;
    out_key_string(rpc->reply, "id", file.id);
    out_key_uint(rpc->reply, "until", (uint64_t)file.until_ms);
    if (known) out_key_bool(rpc->reply, "known", true);
    return 0;
}

/* ---- file.get ---- */

static int may_continue_direct(struct rpc *rpc, const struct file *file)
{
    struct roster roster;
    int err = roster_read(rpc->task, file->chat, &roster);
    if (err == 0) err = require_not_silenced(rpc);
    return err != 0 ? err : require_ciphertext(rpc, file, roster);
}

/* Decide whether the user may read the file in `chat`. If `upload` is set, decide instead whether
 * they may continue uploading it. */
static int may_access(struct rpc *rpc, const struct file *file, struct slice chat, bool upload)
{
    struct txn_check member = is_member(rpc);
    struct reference found;
    bool own = slice_equal(file->chat, chat) && file_owned(file, rpc->user);
    int err = reference_find(rpc->task, chat, file->id, 0, &member, &found);
    if (err == ERR_NO_STREAM && own && is_direct_chat_of(chat, rpc->user)) err = 0;
    if (err == 0 && own && !upload && found.seq == 0 && found.head.first > 1) {
        /* Not even its uploader may read a file that only hidden messages attach. */
        err = reference_find(rpc->task, chat, file->id, 0, NULL, &found);
        if (err == 0 && found.seq != 0) err = ERR_NOT_FOUND;
    }
    if (err != 0 || (own && !upload)) return err;
    if (!own && (upload || found.seq == 0)) return ERR_NOT_FOUND;
    /* The members of a direct chat can see its whole history, so skip the history check. Bots are
     * the exception, because a bot that gets a new owner loses access to earlier messages. */
    if (chat_parse(chat, NULL, NULL) != CHAT_GROUP && (upload || !id_is_bot(rpc->user)))
        return upload ? may_continue_direct(rpc, file) : 0;

    struct room *room;
    if (rpc_enter_chat(rpc, chat) != 0) return ERR_BUSY;
    err = rpc_await_room(rpc, found.head.version, &room);
    if (err != 0) return err;
    if (upload) { /* Continuing an upload needs the same permissions as file.new. */
        err = require_not_silenced(rpc);
        if (err == 0) err = require_uploader(rpc, room);
        return err != 0 ? err : require_ciphertext(rpc, file, room->about.roster);
    }
    /* If the message that was found predates the user's visible history, look for a later message
     * that attaches the file. */
    seq_t first = room_first_visible(room, rpc->user);
    if (found.seq < first) err = reference_find(rpc->task, chat, file->id, first, &member, &found);
    return err == 0 && found.seq == 0 ? ERR_NOT_FOUND : err;
}

/* Check whether a user who is not a member of `chat` may read the file through a preview. */
static int may_preview(struct rpc *rpc, struct slice id, struct slice chat)
{
    const struct txn_check previews = {.kind = TXN_IF_PRESENT, .key = slice_str(CHAT_PREVIEW)};
    struct reference found;
    bool allowed = false;
    int err = reference_find(rpc->task, chat, id, 0, &previews, &found);
    if (err == 0 && found.seq != 0) err = preview_allowed(rpc->task, rpc->user, chat, &allowed);
    return err != 0 || allowed ? err : ERR_NOT_FOUND;
}

static int op_file_get(struct rpc *rpc)
{
    struct slice id = arg_text(rpc->args, "id"), chat = arg_text(rpc->args, "c");
    struct file file;
    bool post_only = rpc_session(rpc)->access.post_only;
    int err = file_id_valid(id) ? file_read(rpc->task, id, &file) : ERR_NOT_FOUND;
    /* Uploads and downloads are both authorized by this operation. */
    if (post_only && err == 0 &&
        (!file_owned(&file, rpc->user) || (file.done && !arg_flag(rpc->args, "upload"))))
        return rpc_fail(rpc, FAULT_DENIED, "%s", refusal_text(REFUSAL_POST_ONLY));
    if (err == 0) {
        if (chat.len == 0) chat = file.chat;
        err = may_access(rpc, &file, chat, arg_flag(rpc->args, "upload") && !file.done);
        if (err == ERR_REJECTED && file.done) err = may_preview(rpc, id, chat);
    }
    if (err == ERR_NOT_FOUND || err == ERR_REJECTED || err == ERR_NO_STREAM)
        return rpc_fail(rpc, FAULT_NOCHAT, FILE_WHY_MISSING);
    if (err != 0) return err;

    char hex[2 * SHA_BYTES];
    out_key_string(rpc->reply, "id", id);
    if (file.name.len > 0) out_key_string(rpc->reply, "name", file.name);
    out_key_string(rpc->reply, "mime", file.mime);
    out_key_uint(rpc->reply, "size", file.size);
    if (file.done) out_key_string(rpc->reply, "sha256", hex_encode(file.sha, SHA_BYTES, hex));
    return 0;
}

void file_get_fields(const struct file_get_args *wanted, struct buf *out)
{
    out_object(out);
    if (wanted->chat.len > 0) out_key_string(out, "c", wanted->chat);
    out_key_string(out, "id", wanted->id);
    out_key_bool(out, "upload", wanted->upload);
    out_object_end(out);
}

struct reply file_get_call(struct task *task, struct worker *worker,
                           const struct file_get_args *wanted)
{
    struct buf *fields = task_buf(task);
    file_get_fields(wanted, fields);
    return rpc_call(task, worker, wanted->user, "file.get", buf_bytes(fields));
}

void file_get_start(struct worker *worker, struct internal_request *internal,
                    const struct file_get_args *wanted)
{
    struct buf fields = {0};
    file_get_fields(wanted, &fields);
    internal_request_run(worker, internal, wanted->user, "file.get", buf_bytes(&fields));
    buf_free(&fields);
}

/* ---- me.files ---- */

static int op_me_files(struct rpc *rpc)
{
    uint64_t used;
    int err = quota_used(rpc->task, rpc->user, &used);
    if (err != 0) return err;
    out_key_uint(rpc->reply, "used", used);
    out_key_uint(rpc->reply, "max", rpc->worker->front->config->files.quota);
    return 0;
}

const struct op_row FILE_OPS[] = {
    {.name = "file.new",
     .run = op_file_new,
     .flags = OP_POSTS,
     .allow = ALLOW_UPLOADERS,
     .does = "Creates a file in a chat. Upload the file's content afterwards over HTTP; see "
             "[Files](PROTOCOL.md#files). `POST /v1/files` calls this operation for you.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"), REQUIRED("size", INT, "its length in bytes"),
         OPTIONAL("name", STRING,
                  "the file name. If it has more than 255 bytes, it is shortened and keeps its "
                  "extension",
                  .max = GIVEN_BYTES_MAX),
         OPTIONAL(
             "mime", STRING,
             "its media type; default: `application/octet-stream`. Parameters are dropped if they "
             "make it longer than 127 bytes, or contain a slash, a backslash or non-ASCII text",
             .max = GIVEN_BYTES_MAX),
         OPTIONAL(
             "sha256", STRING,
             "the file's SHA-256 hash in hex, which the server verifies. If the user "
             "can already read an identical file with this name in this chat, no upload is needed",
             .max = (uint64_t)2 * SHA_BYTES)),
     .answers = FIELDS(
         ALWAYS("id", "string", "the file"),
         ALWAYS("until", "time",
                "the time at which the file expires if it has not been attached to a message"),
         MAYBE("known", "bool",
               "`true` if the file already exists: the user started this upload earlier, or "
               "already has access to the file")),
     .example = "{\"c\":\"<CHAT>\",\"size\":0,\"name\":\"notes.txt\",\"mime\":\"text/plain\"}",
     .answer = "{\"id\":\"f27badc983df1780b60c2b3fa9d3a19a0\",\"until\":1790086400123}"},

    {.name = "file.get",
     .flags = OP_REPEATABLE | OP_POSTS,
     .guards = GUARD_OWN_MUTE,
     .run = op_file_get,
     .allow = ALLOW_MEMBERS,
     .does = "Returns a file's metadata.",
     .fields = FIELDS(OPTIONAL("c", CHAT,
                               "a chat in which the file is attached to a message; default: the "
                               "chat that the file was uploaded to"),
                      REQUIRED("id", STRING, "the file", .max = FILE_ID_BYTES),
                      OPTIONAL("upload", BOOL,
                               "`true`: if the file's upload is unfinished, fail unless the user "
                               "is allowed to continue that upload")),
     .answers =
         FIELDS(ALWAYS("id", "string", "the file"), MAYBE("name", "string", "its name"),
                ALWAYS("mime", "string", "its type"), ALWAYS("size", "int", "its length in bytes"),
                MAYBE("sha256", "string",
                      "the file's SHA-256 hash in hex; missing until the upload is complete")),
     .example = "{\"c\":\"<CHAT>\",\"id\":\"<FILE>\"}",
     .answer = "{\"id\":\"f27badc983df1780b60c2b3fa9d3a19a0\",\"name\":\"notes.txt\","
               "\"mime\":\"text/plain\",\n           \"size\":0,"
               "\"sha256\":\"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\"}"},

    {.name = "me.files",
     .guards = GUARD_READ_ONLY,
     .run = op_me_files,
     .does = "Returns how much of their storage quota the user has used.",
     .fields = NO_FIELDS,
     .answers = FIELDS(ALWAYS("used", "int", "the total size of the user's stored files, in bytes"),
                       ALWAYS("max", "int",
                              "the user's storage quota; when the quota is exceeded, `file.new` "
                              "fails with 429 `QUOTA`")),
     .example = "{}",
     .answer = "{\"used\":1000,\"max\":21474836480}"},
    {0},
};
