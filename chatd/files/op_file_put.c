/* chatd/files/op_file_put.c -- file.put: a client brings a file's bytes straight to the bucket.
 *
 * Each request is one step of chatd/files/s3_upload.h. The user who announced the file may ask, as
 * long as they may write in its chat. A finished file is `done` for all who may read it. Tests:
 * s3_test.
 */
#include <stdlib.h>

#include "chatd/files/op_file.h"
#include "chatd/files/remove.h"
#include "chatd/files/s3_upload.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/rpc/rights.h"
#include "chatd/worker.h"

enum { PUT_COST_KIB = 50 }; /* It counts as so many requests. */

struct putting {
    struct call call;
    struct s3_upload upload;
    struct errand errand;
    char id[FILE_ID_BYTES + 1];
    bool steps; /* It is among the worker's, by its file's id. */
    UT_hash_handle hh;
};

static void putting_end(struct putting *putting, const struct fault *fault)
{
    if (putting->steps) HASH_DEL(putting->call.worker->visits.puttings, putting);
    if (fault != NULL) call_fault(&putting->call, fault);
    s3_upload_end(&putting->upload);
    free(putting);
}

static void putting_err(struct putting *putting, int err)
{
    struct fault fault = fault_from_err(err);
    if (err == ERR_NOT_FOUND)
        (void)fault_set(&fault, FAULT_NOCHAT, "no such file, or you have not announced it");
    if (err == ERR_IO) {
        (void)fault_set(&fault, FAULT_UNKNOWN, "the store for files fails: ask again");
        fault.after_ms = FAULT_AFTER_MS;
    }
    putting_end(putting, &fault);
}

static void putting_ok(struct putting *putting)
{
    static const char GUARD[] = "{\"" BUCKET_GUARD "\":\"" BUCKET_GUARD_VALUE "\"}";
    const struct bucket *bucket = putting->call.worker->jobs.s3.bucket;
    const struct s3_upload *upload = &putting->upload;
    const struct file *file = &upload->ask.file;
    struct buf ok = {0}, url = {0};
    char number[16];
    out_object(&ok);
    out_key(&ok, "parts");
    out_array(&ok);
    for (unsigned i = 0; i < upload->wanted_count && !file->done; i++) {
        const struct bucket_link link = s3_upload_link(upload, &upload->wanted[i], number);
        url.len = 0;
        bucket_link(bucket, &link, &url);
        out_object(&ok);
        out_key_uint(&ok, "from", upload->wanted[i].from);
        out_key_uint(&ok, "to", upload->wanted[i].to);
        out_key_string(&ok, "url", buf_bytes(&url));
        out_key_raw(&ok, "headers", slice_str(bucket_guards(bucket) ? GUARD : "{}"));
        out_object_end(&ok);
    }
    out_array_end(&ok);
    out_key_uint(&ok, "have", file->done ? file->size : upload->have_bytes);
    out_key_bool(&ok, "done", file->done);
    out_object_end(&ok);
    buf_free(&url);
    call_ok(&putting->call, &ok);
    putting_end(putting, NULL);
}

static void wrong_removed(void *arg, int err)
{
    struct fault fault;
    (void)fault_set(&fault, FAULT_FIELD, FILE_WHY_WRONG);
    if (err != 0) fault = fault_from_err(err);
    putting_end(arg, &fault);
}

static void stepped(struct s3_upload *upload, int err)
{
    struct putting *putting = CONTAINER_OF(upload, struct putting, upload);
    struct worker *worker = putting->call.worker;
    if (err == 0 && worker->jobs.s3.bucket->origin == NULL) err = ERR_IO; /* Since a reload. */
    if (err == ERR_REJECTED)
        file_remove(worker->client, slice_str(upload->ask.id), 0, wrong_removed, putting);
    else if (err != 0)
        putting_err(putting, err);
    else
        putting_ok(putting);
}

/* One at a time for a file: each may read 64 MiB of it. */
static void step(struct putting *putting)
{
    struct worker *worker = putting->call.worker;
    struct putting *other;
    HASH_FIND_STR(worker->visits.puttings, putting->upload.ask.id, other);
    if (other != NULL) {
        putting_err(putting, ERR_BUSY);
        return;
    }
    putting->steps = true;
    HASH_ADD_STR(worker->visits.puttings, upload.ask.id, putting);
    s3_upload_step(&putting->upload, &worker->jobs.s3, slice_str(putting->upload.ask.id));
}

static void file_told(struct file_ask *ask, int err)
{
    struct putting *putting = CONTAINER_OF(ask, struct putting, upload.ask);
    struct worker *worker = putting->call.worker;
    struct fault fault;
    if (err != 0) {
        putting_err(putting, err);
    } else if (ask->file.done) {
        putting_ok(putting);
    } else if (!worker->front->config->files.in_s3) {
        (void)fault_set(&fault, FAULT_OP, "this server takes files by /v1/files alone");
        putting_end(putting, &fault);
    } else {
        step(putting);
    }
}

static void uploader_judged(struct errand *errand, const struct reply *reply)
{
    struct putting *putting = CONTAINER_OF(errand, struct putting, errand);
    struct session *session = putting->call.session;
    struct fault fault = right_fault(RIGHT_FILE_NEW);
    if (reply->status == 200)
        file_ask(&putting->upload.ask, putting->call.worker->client, slice_str(putting->id));
    else if (reply->status == 403 ||
             (reply->status == 423 && session != NULL && !silence_over(session, &fault)))
        putting_end(putting, &fault);
    else
        putting_err(putting, reply->status == 404 ? ERR_NOT_FOUND : ERR_BUSY);
}

static void op_file_put(struct session *session, struct op *op, struct args *args)
{
    struct putting *putting = mem_zero(sizeof(*putting));
    struct slice id = arg_string(args, "id", ARG_REQUIRED, FILE_ID_BYTES);
    struct fault fault = args->fault;
    call_begin(&putting->call, session, op->id);
    putting->upload.done = stepped;
    putting->upload.ask.told = file_told;
    putting->errand.done = uploader_judged;
    if (args_failed(args) || !rate_copy(session, PUT_COST_KIB * 1024, &fault)) {
        putting_end(putting, &fault);
    } else if (!file_id_valid(id)) {
        putting_err(putting, ERR_NOT_FOUND);
    } else {
        memcpy(putting->id, id.data, FILE_ID_BYTES);
        file_get_ask(
            session->worker, &putting->errand,
            &(struct file_wanted){.user = session_user(session), .id = id, .upload = true});
    }
}

const struct op_row FILE_PUT_OPS[] = {
    {.name = "file.put",
     .start = op_file_put,
     .does = "Tells where the bytes of a file go that the user has announced, where files lie in a "
             "bucket: see Files. Ask again after each answer, until it is `done`.",
     .fields = FIELDS(REQUIRED("id", STRING, "the file", .max = FILE_ID_BYTES)),
     .answers = FIELDS(ALWAYS("parts", "object[]",
                              "the next ones that are missing, each `{from, to, url, headers}`; "
                              "none: the file is being checked"),
                       ALWAYS("have", "int", "how many of its bytes are there"),
                       ALWAYS("done", "bool", "whether a message can carry it now")),
     .example = "{\"id\":\"<FILE>\"}",
     .answer = "{\"parts\":[],\"have\":0,\"done\":true}"},
    {0},
};
