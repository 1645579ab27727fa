/* chatd/files/op_file_put.c -- file.put: a client uploads a file's bytes straight to the bucket.
 *
 * Each request is one step of chatd/files/s3_upload.h. The user who created the file may send the
 * request, as long as they may write in its chat. Once the file is complete, any user who may read
 * it gets the response `done`. Tests: s3_test. */
#include "chatd/files/op_file.h"
#include "chatd/files/remove.h"
#include "chatd/files/s3_upload.h"
#include "chatd/rpc/rpc.h"

/* The rate limit cost of a file.put. rate_copy counts each KiB as one request. */
enum { PUT_COST_KIB = 50 };

static int precheck_rate(struct rpc *rpc)
{
    struct fault fault = {0};
    bool allowed = rate_copy(rpc_session(rpc), (size_t)PUT_COST_KIB * 1024, &fault);
    return allowed ? 0 : rpc_refuse(rpc, fault);
}

static int may_upload(struct rpc *rpc, struct slice id)
{
    static const struct permission UPLOAD = ALLOW_UPLOADERS;
    struct fault fault = {0};
    if (!file_id_valid(id)) return ERR_NOT_FOUND;
    struct file_get_args wanted = {.user = rpc->user, .id = id, .upload = true};
    int status = file_get_call(rpc->task, rpc->worker, &wanted).status;
    if (status == 403) return rpc_refuse(rpc, permission_fault(&UPLOAD));
    if (status == 423 && rpc_session(rpc) != NULL &&
        !silence_allows_write(rpc_session(rpc), &fault))
        return rpc_refuse(rpc, fault);
    return status == 200 ? 0 : status == 404 ? ERR_NOT_FOUND : ERR_BUSY;
}

/* A running upload step. A worker runs one step per file at a time, since each may read 64 MiB. */
struct active_put {
    UT_hash_handle hh; /* Keyed by file id. */
};

static int run_step(struct rpc *rpc, struct slice id, struct s3_upload *upload)
{
    struct worker *worker = rpc->worker;
    struct active_put putting, *other;
    if (!worker->front->config->files.in_s3)
        return rpc_fail(rpc, FAULT_OP, "this server accepts uploads only through /v1/files");
    HASH_FIND(hh, worker->visits.puttings, id.data, FILE_ID_BYTES, other);
    if (other != NULL) return ERR_BUSY;
    HASH_ADD_KEYPTR(hh, worker->visits.puttings, id.data, FILE_ID_BYTES, &putting);
    int err = s3_upload_step(rpc->task, &worker->jobs.s3, id, upload);
    /* A configuration reload may have removed the bucket. */
    if (err == 0 && worker->jobs.s3.bucket->origin == NULL) err = ERR_IO;
    if (err == ERR_REJECTED) {
        err = file_remove_as_read(rpc->task, &upload->file);
        err = err == 0 ? rpc_fail(rpc, FAULT_FIELD, FILE_WHY_HASH_MISMATCH)
                       : rpc_refuse(rpc, fault_from_err(err));
    }
    HASH_DEL(worker->visits.puttings, &putting);
    return err;
}

static void put_part(struct rpc *rpc, const struct file *file, struct s3_part part)
{
    static const char GUARD[] = "{\"" BUCKET_GUARD "\":\"" BUCKET_GUARD_VALUE "\"}";
    const struct bucket *bucket = rpc->worker->jobs.s3.bucket;
    const struct bucket_link link = s3_part_link(rpc->task, file, part);
    struct buf *url = task_buf(rpc->task);
    bucket_link(bucket, &link, url);
    out_object(rpc->reply);
    out_key_uint(rpc->reply, "from", part.from);
    out_key_uint(rpc->reply, "to", part.to);
    out_key_string(rpc->reply, "url", buf_bytes(url));
    out_key_raw(rpc->reply, "headers", slice_str(bucket_needs_guard(bucket) ? GUARD : "{}"));
    out_object_end(rpc->reply);
}

static int op_file_put(struct rpc *rpc)
{
    struct slice id = arg_text(rpc->args, "id");
    struct s3_upload upload = {0};
    const struct file *file = &upload.file;
    int err = may_upload(rpc, id);
    if (err == 0) err = file_read(rpc->task, id, &upload.file);
    if (err == 0 && !file->done) err = run_step(rpc, id, &upload);
    if (err == ERR_NOT_FOUND)
        return rpc_fail(rpc, FAULT_NOCHAT, "no such file, or you did not create it");
    if (err == ERR_IO)
        return rpc_refuse(rpc, (struct fault){.kind = FAULT_UNKNOWN,
                                              .after_ms = FAULT_AFTER_MS,
                                              .msg = "file storage is unavailable: try again"});
    if (err != 0) return err;

    out_key(rpc->reply, "parts");
    out_array(rpc->reply);
    for (unsigned i = 0; i < upload.missing_count && !file->done; i++)
        put_part(rpc, file, upload.missing[i]);
    out_array_end(rpc->reply);
    out_key_uint(rpc->reply, "have", file->done ? file->size : upload.stored_bytes);
    out_key_bool(rpc->reply, "done", file->done);
    return 0;
}

const struct op_row FILE_PUT_OPS[] = {
    {.name = "file.put",
     .flags = OP_REPEATABLE | OP_POSTS,
     /* may_upload rejects silenced users itself. It checks access first, so a former member gets
      * 404 even while silenced. */
     .guards = GUARD_OWN_MUTE,
     .run = op_file_put,
     .precheck = precheck_rate,
     /* Limit concurrent requests, so that a hanging S3 server cannot tie up all of the user's task
      * stacks. */
     .pool = POOL_BUCKET,
     .does = "Returns where to upload the content of a file that the user has created. Use this "
             "operation if the server stores files in an S3 bucket; see "
             "[Files](PROTOCOL.md#files). Repeat the request until `done` is true in the response.",
     .fields = FIELDS(REQUIRED("id", STRING, "the file", .max = FILE_ID_BYTES)),
     .answers =
         FIELDS(ALWAYS("parts", "object[]",
                       "the next missing parts, each `{from, to, url, headers}`; empty "
                       "while the file is being verified"),
                ALWAYS("have", "int", "how many bytes of the file are stored"),
                ALWAYS("done", "bool", "whether the file is ready to be attached to a message")),
     .example = "{\"id\":\"<FILE>\"}",
     .answer = "{\"parts\":[],\"have\":0,\"done\":true}"},
    {0},
};
