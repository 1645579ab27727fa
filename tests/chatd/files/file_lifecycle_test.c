/* tests/chatd/files/file_lifecycle_test.c -- creating and removing files, with races and retries.
 *
 * Method: the test wraps requests to the log store, to interrupt a removal or to lose a reply. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/data/file_transfer.h"
#include "chatd/files/quota.h"
#include "chatd/files/remove.h"
#include "chatd/files/s3_upload.h"
#include "log/base/bytes.h"
#include "tests/chatd/files/files_rig.h"

#define ABC_SHA "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
#define NEW_FILE "{\"c\":\"" CHAT "\",\"size\":%d,\"sha256\":\"" ABC_SHA "\"}"

static char id[64];
static int requests_left; /* When this reaches 0, the file is removed and created again. */
static bool lose_quota_reply;
static enum { QUOTA_NORMAL, QUOTA_REFUSE, QUOTA_REPLACE_AND_REFUSE } quota_mode;

static void create(void)
{
    cr_assert_eq(post(ALICE, "file.new", NEW_FILE, 3), 200);
    cr_assert_eq(sscanf(body.data, "{\"id\":\"%63[^\"]", id), 1);
}

static json_int_t number(const char *key)
{
    json_t *tree = json_loads(body.data, 0, NULL);
    json_int_t value = json_integer_value(json_object_get(tree, key));
    json_decref(tree);
    return value;
}

static void count_request(const struct task *task)
{
    bool from_test = task->scheduler->run_loop != NULL;
    if (!from_test || --requests_left != 0) return;
    run_gc_after(FILE_LIFE_MS + HOUR_MS, id);
    create();
}

/* Remove the file and create it again, as concurrent requests might. */
static int replace(struct task *task, const struct file *file)
{
    int err = file_remove(task, file->id, 0);
    return err != 0 ? err : db_commit(file_create_txn(task, file));
}

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_commit) __real_db_commit, __wrap_db_commit;
__typeof__(db_query) __real_db_query, __wrap_db_query;
__typeof__(quota_take) __real_quota_take, __wrap_quota_take;
__typeof__(s3_upload_step) __wrap_s3_upload_step;

int __wrap_quota_take(struct task *task, const struct file *file, uint64_t bytes_max)
{
    if (quota_mode == QUOTA_NORMAL) return __real_quota_take(task, file, bytes_max);
    snprintf(id, sizeof(id), "%.*s", (int)file->id.len, (const char *)file->id.data);
    int err = quota_mode == QUOTA_REFUSE ? 0 : replace(task, file);
    return err != 0 ? err : ERR_TOO_BIG;
}

/* Report a wrong hash for a file that was replaced while it was being verified. */
int __wrap_s3_upload_step(struct task *task, struct s3 *s3, struct slice file_id,
                          struct s3_upload *out)
{
    (void)s3;
    int err = file_read(task, file_id, &out->file);
    if (err == 0) err = replace(task, &out->file);
    return err != 0 ? err : ERR_REJECTED;
}

int __wrap_db_commit(struct db_txn *txn)
{
    count_request(txn->task);
    int err = __real_db_commit(txn);
    if (!lose_quota_reply || !slice_starts(txn->txn.stream, QUOTA_STREAM)) return err;
    lose_quota_reply = false;
    return ERR_UNKNOWN;
}

int __wrap_db_query(struct task *task, struct store_query *query)
{
    count_request(task);
    return __real_db_query(task, query);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(file_lifecycle, .init = files_set_up, .fini = files_tear_down);

/* The first request of a removal reads the expired file. Interrupt it before each later one. */
Test(file_lifecycle, a_slow_removal_spares_a_new_upload_with_the_same_id)
{
    int request = 2;
    for (;; request++) {
        create();
        requests_left = request;
        run_gc_after(FILE_LIFE_MS + HOUR_MS, id);
        if (requests_left > 0) break;
        cr_expect_eq(post(ALICE, "file.get", "{\"id\":\"%s\"}", id), 200, "request %d", request);
        cr_assert_eq(post(ALICE, "me.files", "{}"), 200);
        cr_expect_eq(number("used"), 3, "request %d", request);
    }
    requests_left = 0;
    cr_expect_gt(request, 5);
}

Test(file_lifecycle, a_full_quota_removes_only_the_refused_upload)
{
    quota_mode = QUOTA_REFUSE;
    cr_assert_eq(post(ALICE, "file.new", NEW_FILE, 3), 429);
    cr_expect_eq(post(ALICE, "file.get", "{\"id\":\"%s\"}", id), 404);
    quota_mode = QUOTA_REPLACE_AND_REFUSE;
    cr_assert_eq(post(ALICE, "file.new", NEW_FILE, 3), 429);
    cr_expect_eq(post(ALICE, "file.get", "{\"id\":\"%s\"}", id), 200);
}

Test(file_lifecycle, a_wrong_hash_in_s3_spares_a_new_upload_with_the_same_id)
{
    char options[128];
    setenv("AWS_ACCESS_KEY_ID", "id", 1);
    setenv("AWS_SECRET_ACCESS_KEY", "secret", 1);
    snprintf(options, sizeof(options), "--files s3 --s3 http://127.0.0.1:%u/unused",
             cluster_front(&cluster, 2));
    restart_front(&cluster, 1, options);
    create();
    cr_assert_eq(post(ALICE, "file.put", "{\"id\":\"%s\"}", id), 422);
    cr_expect_eq(post(ALICE, "file.get", "{\"id\":\"%s\"}", id), 200);
}

static int64_t read_text(void *arg, uint8_t *out, size_t bytes_max)
{
    memcpy(out, arg, bytes_max);
    return (int64_t)bytes_max;
}

/* An import finds a half-removed file, which is replaced before the import's next request. */
Test(file_lifecycle, an_import_spares_a_new_upload_with_the_same_id)
{
    struct cli_link link = {0};
    struct file file;
    create();
    link.task = task_open(&link.scheduler);
    cr_assert_eq(file_read(link.task, slice_str(id), &file), 0);
    struct db_txn *txn = file_txn(link.task, &file);
    db_set(txn, slice_str(FILE_GONE), slice_str(VALUE_SET));
    cr_assert_eq(db_commit(txn), 0);
    file.user = slice_str("bob");
    requests_left = 2;
    cr_assert_eq(file_transfer_restore(&link, &file, file.chat, read_text, (char[]){"abc"}), 0);
    cr_assert_eq(file_read(link.task, slice_str(id), &file), 0);
    cr_expect(slice_is(file.user, "alice"));
    task_close(link.task);
}

Test(file_lifecycle, a_file_that_fills_the_quota_counts_once_after_a_lost_reply)
{
    uint8_t used[8];
    cr_assert_eq(post(ALICE, "me.files", "{}"), 200);
    put_u64(used, (uint64_t)number("max") - 3);
    put_attribute(&cluster, QUOTA_STREAM "alice",
                  (struct txn_set){.key = slice_str(QUOTA_USED), .value = {used, sizeof(used)}});
    lose_quota_reply = true;
    create();
    cr_expect_not(lose_quota_reply);
    cr_expect_eq(post(ALICE, "file.new", NEW_FILE, 1), 429);
}

Test(file_lifecycle, a_repeated_request_returns_the_stored_expiry_time)
{
    create();
    json_int_t until_ms = number("until");
    cluster_advance(1000);
    create();
    cr_expect_eq(number("until"), until_ms);
}

Test(file_lifecycle, the_hash_of_an_empty_file_is_verified)
{
    cr_expect_eq(post(ALICE, "file.new", NEW_FILE, 0), 422);
    cr_expect_eq(post(ALICE, "file.new", "{\"c\":\"" CHAT "\",\"size\":0,\"sha256\":\"%s\"}",
                      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
                 200);
}
