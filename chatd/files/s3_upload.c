/* chatd/files/s3_upload.c -- see upload.h. Calls ask and the log client.
 *
 * After each move to another stage the file is read again: somebody else may have been first. An
 * upload that began in vain has no parts, as nobody learns its id. */
#include "chatd/files/s3_upload.h"

#include <stdio.h>

#include "log/base/bytes.h"

enum { MOVES_MAX = 8 }; /* All stages twice. */

struct slice s3_stage_more(struct slice value)
{
    return (struct slice){(const uint8_t *)value.data + 1, value.len - 1};
}

void s3_stage_set(struct client *client, const struct file_ask *ask, enum file_stage stage,
                  struct slice more, const uint8_t *sha, struct client_txn *txn)
{
    char stream[FILE_STREAM_BYTES];
    struct buf value = {0};
    buf_u8(&value, (uint8_t)stage);
    buf_put(&value, more.data, more.len);
    const struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(FILE_ABOUT), .number = ask->file.about_version},
        {.kind = TXN_IF_VERSION, .key = slice_str(FILE_S3), .number = ask->file.s3_version},
        {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_GONE)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_DONE)}};
    const struct txn_set sets[] = {{.key = slice_str(FILE_S3), .value = buf_bytes(&value)},
                                   {.key = slice_str(FILE_DONE), .value = {sha, SHA_BYTES}}};
    const struct txn change = {.stream = file_stream(stream, slice_str(ask->id)),
                               .checks = checks,
                               .checks_count = sha != NULL ? 4 : 3,
                               .sets = sets,
                               .sets_count = sha != NULL ? 2 : 1};
    txn->txn = &change;
    client_txn(client, txn);
    buf_free(&value);
}

static void stage_moved(struct client_txn *txn, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct s3_upload *upload = CONTAINER_OF(txn, struct s3_upload, txn);
    (void)outcome, (void)after_ms;
    if (err == 0 && ++upload->moves > MOVES_MAX) err = ERR_BUSY;
    if (err != 0)
        upload->done(upload, err);
    else
        file_ask(&upload->ask, upload->s3->client, slice_str(upload->ask.id));
}

static void stage_move(struct s3_upload *upload, enum file_stage stage, struct slice more,
                       const uint8_t *sha)
{
    upload->txn = (struct client_txn){.done = stage_moved};
    s3_stage_set(upload->s3->client, &upload->ask, stage, more, sha, &upload->txn);
}

/* Ask for the file's object; field: NULL, or the only one of the query. */
static void store_ask(struct s3_upload *upload, const char *method, const char *field,
                      struct slice value, void (*done)(struct s3_ask *ask, int err))
{
    upload->asking.done = done;
    s3_ask(&upload->asking, upload->s3,
           (struct bucket_link){
               .method = method, .object = upload->ask.file.data, .fields = {{field, value}}});
}

/* ---- it begins ---- */

static void begun(struct s3_ask *ask, int err)
{
    struct s3_upload *upload = CONTAINER_OF(ask, struct s3_upload, asking);
    upload->body.len = 0;
    if (err == ERR_NOT_FOUND || (err == 0 && !s3_text(ask, "UploadId", &upload->body)))
        err = ERR_IO;
    if (err != 0)
        upload->done(upload, err);
    else
        stage_move(upload, FILE_IN_PARTS, buf_bytes(&upload->body), NULL);
}

static void begin(struct s3_upload *upload)
{
    s3_ask_end(&upload->asking);
    upload->asking.request.body = slice_str("");
    store_ask(upload, "POST", "uploads", slice_str(""), begun);
}

/* ---- it is read back ---- */

static void check_move(struct s3_upload *upload)
{
    upload->body.len = 0;
    digest_encode(&upload->digest, &upload->body);
    stage_move(upload, FILE_IN_CHECK, buf_bytes(&upload->body), NULL);
}

/* Another thread's. A store that knows no ranges is found out by how much it sends. */
static bool check_took(struct outgoing_request *request, struct slice bytes)
{
    struct s3_upload *upload = CONTAINER_OF(request, struct s3_upload, asking.request);
    digest_add(&upload->digest, bytes);
    return upload->digest.bytes <= upload->check_to;
}

static void checked(struct s3_ask *ask, int err)
{
    struct s3_upload *upload = CONTAINER_OF(ask, struct s3_upload, asking);
    const struct file *file = &upload->ask.file;
    uint8_t sha[SHA_BYTES], now[8];
    put_u64(now, (uint64_t)env_wall_ms(upload->s3->env));
    upload->checked = true;
    if (err == 0 && upload->digest.bytes != upload->check_to) err = ERR_IO;
    digest_end(&upload->digest, sha);
    bool wrong = (file->hashed || file->done) && memcmp(sha, file->sha, SHA_BYTES) != 0;
    if (err != 0 && err != ERR_NOT_FOUND)
        upload->done(upload, err);
    else if (err == 0 && upload->digest.bytes < file->size)
        check_move(upload);
    else if (err != 0 ||
             (wrong && file->done)) /* Of a whole one the cluster has the right bytes. */
        begin(upload);
    else if (wrong)
        upload->done(upload, ERR_REJECTED);
    else
        stage_move(upload, FILE_IN_BOTH, (struct slice){now, sizeof(now)}, file->done ? NULL : sha);
}

static void check(struct s3_upload *upload)
{
    const struct file *file = &upload->ask.file;
    struct reader r = reader_of(s3_stage_more(file->s3));
    digest_decode(&r, &upload->digest);
    uint64_t from = upload->digest.bytes, left = file->size - from;
    upload->check_to = from + (left < S3_CHECK_BYTES ? left : S3_CHECK_BYTES);
    s3_ask_end(&upload->asking);
    snprintf(upload->asking.range, sizeof(upload->asking.range), "Range: bytes=%llu-%llu",
             (unsigned long long)from, (unsigned long long)upload->check_to - 1);
    upload->asking.request.took = check_took;
    store_ask(upload, "GET", NULL, slice_str(""), checked);
}

/* ---- its parts come ---- */

static struct s3_part part_of(const struct file *file, unsigned number)
{
    uint64_t bytes = (file->size + S3_PARTS_MAX - 1) / S3_PARTS_MAX;
    if (bytes < S3_PART_BYTES_MIN) bytes = S3_PART_BYTES_MIN;
    uint64_t from = (number - 1) * bytes, to = from + bytes;
    return (struct s3_part){number, from, to < file->size ? to : file->size};
}

/* Those between the last one that was listed and this one are not there. */
static void want_below(struct s3_upload *upload, unsigned number)
{
    while (++upload->listed < number && upload->wanted_count < S3_WANTED_MAX) {
        struct s3_part part = part_of(&upload->ask.file, upload->listed);
        if (part.from < part.to) upload->wanted[upload->wanted_count++] = part;
    }
    upload->listed = number;
}

static void part_listed(void *arg, uint64_t number, uint64_t bytes, struct slice tag)
{
    struct s3_upload *upload = arg;
    if (number <= upload->listed || number > S3_PARTS_MAX || tag.len > 128) return;
    struct s3_part part = part_of(&upload->ask.file, (unsigned)number);
    if (part.from >= part.to || bytes != part.to - part.from) return;
    want_below(upload, part.number);
    upload->have_bytes += bytes;
    s3_part_put(&upload->body, number, tag);
}

/* An upload that is not there any more was completed by somebody else, or the store has dropped it:
 * reading the object back tells which. */
static void completed(struct s3_ask *ask, int err)
{
    struct s3_upload *upload = CONTAINER_OF(ask, struct s3_upload, asking);
    digest_begin(&upload->digest);
    if (err == 0 || err == ERR_NOT_FOUND)
        check_move(upload);
    else
        upload->done(upload, err);
}

static void listed(struct s3_ask *ask, int err)
{
    struct s3_upload *upload = CONTAINER_OF(ask, struct s3_upload, asking);
    if (err != 0) {
        completed(ask, err);
        return;
    }
    upload->listed = 0;
    upload->body.len = upload->have_bytes = 0;
    buf_str(&upload->body, S3_COMPLETE_BEGIN);
    s3_parts(ask, part_listed, upload);
    buf_str(&upload->body, S3_COMPLETE_END);
    want_below(upload, S3_PARTS_MAX + 1);
    if (upload->wanted_count > 0) {
        upload->done(upload, 0);
        return;
    }
    s3_ask_end(ask);
    ask->request.body = buf_bytes(&upload->body);
    store_ask(upload, "POST", "uploadId", s3_stage_more(upload->ask.file.s3), completed);
}

struct bucket_link s3_upload_link(const struct s3_upload *upload, const struct s3_part *part,
                                  char number[16])
{
    snprintf(number, 16, "%u", part->number);
    return (struct bucket_link){.method = "PUT",
                                .object = upload->ask.file.data,
                                .fields = {{"partNumber", slice_str(number)},
                                           {"uploadId", s3_stage_more(upload->ask.file.s3)}},
                                .body_bytes = part->to - part->from,
                                .from_ms = env_wall_ms(upload->s3->env),
                                .life_s = S3_PART_LINK_S};
}

/* ---- a step ---- */

static void file_told(struct file_ask *ask, int err)
{
    struct s3_upload *upload = CONTAINER_OF(ask, struct s3_upload, ask);
    const struct file *file = &ask->file;
    upload->have_bytes = file->size;
    s3_ask_end(&upload->asking);
    if (err != 0 || file_in_bucket(file) || (file->stage == FILE_IN_CHECK && upload->checked))
        upload->done(upload, err);
    else if (file->stage == FILE_IN_CLUSTER)
        begin(upload);
    else if (file->stage == FILE_IN_PARTS)
        store_ask(upload, "GET", "uploadId", s3_stage_more(file->s3), listed);
    else
        check(upload);
}

void s3_upload_step(struct s3_upload *upload, struct s3 *s3, struct slice id)
{
    upload->s3 = s3;
    upload->wanted_count = upload->moves = 0;
    upload->checked = false;
    upload->ask.told = file_told;
    file_ask(&upload->ask, s3->client, id);
}

void s3_upload_end(struct s3_upload *upload)
{
    file_ask_end(&upload->ask);
    s3_ask_end(&upload->asking);
    buf_free(&upload->body);
}
