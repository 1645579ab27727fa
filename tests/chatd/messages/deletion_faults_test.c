/* tests/chatd/messages/deletion_faults_test.c -- deletions that meet a new hold or lost history.
 *
 * Method: the test wraps the front-end's reads. It adds a legal hold just after a read has found
 * none, or makes a message unreadable. */
#include <criterion/criterion.h>

#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"
#include "raft/part/keep.h"
#include "tests/chatd/files/files_rig.h"

#define IN_CHAT "{\"c\":\"" CHAT "\","
#define DELETE IN_CHAT "\"key\":\"del\",\"k\":\"del\",\"re\":%d}"

static int message;     /* The seq of Bob's message. */
static int message_err; /* If not 0, reading the message fails with this error. */
static bool add_hold;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_get) __real_db_get, __wrap_db_get;
__typeof__(call_read_chat) __real_call_read_chat, __wrap_call_read_chat;

int __wrap_db_get(struct task *task, struct slice stream, struct slice key, struct item_view *out)
{
    int err = __real_db_get(task, stream, key, out);
    if (err != 0 || !add_hold || !slice_is(key, KEEP_HOLD)) return err;
    add_hold = false;
    struct db_txn *txn = db_txn(task, stream);
    db_set(txn, key, slice_str(VALUE_SET));
    return db_commit(txn);
}

int __wrap_call_read_chat(struct task *task, struct call *call, struct store_query *query)
{
    if (message_err != 0 && query->from == (seq_t)message) return message_err;
    return __real_call_read_chat(task, call, query);
}
// NOLINTEND(bugprone-reserved-identifier)

static void set_up(void)
{
    files_set_up();
    cr_assert_eq(
        post(BOB, "send", IN_CHAT "\"key\":\"1\",\"k\":\"msg\",\"b\":{\"text\":\"evidence\"}}"),
        200);
    json_t *tree = json_loads(body.data, 0, NULL);
    message = (int)json_integer_value(json_object_get(tree, "s"));
    json_decref(tree);
}
TestSuite(deletion_faults, .init = set_up, .fini = files_tear_down);

static bool contains(const char *stream, const char *text)
{
    struct buf rows = read_rows(&cluster, query_records(slice_str(stream), 1, 10));
    bool found = rows.len > 0 && memmem(rows.data, rows.len, text, strlen(text)) != NULL;
    buf_free(&rows);
    return found;
}

Test(deletion_faults, del_respects_a_hold_that_is_added_before_it_commits)
{
    add_hold = true;
    cr_expect_eq(post(BOB, "send", DELETE, message), 409);
    cr_assert(contains(CHAT, "evidence"));
    cr_expect_eq(post(BOB, "send", DELETE, message), 200);
    cr_expect_not(contains(CHAT, "evidence"));
    cr_expect(contains(HELD_STREAM CHAT, "evidence"));
}

Test(deletion_faults, report_delete_respects_a_hold_that_is_added_before_it_commits)
{
    cr_assert_eq(cluster_parley(&cluster, NULL, "user role alice admin"), 0);
    cr_assert_eq(post(ALICE, "report", IN_CHAT "\"s\":%d}", message), 200);
    add_hold = true;
    cr_expect_eq(post(ALICE, "report.delete", "{\"id\":1}"), 429);
    cr_assert(contains(CHAT, "evidence"));
    cr_expect_eq(post(ALICE, "report.delete", "{\"id\":1}"), 200);
    cr_expect_not(contains(CHAT, "evidence"));
    cr_expect(contains(HELD_STREAM CHAT, "evidence"));
}

Test(deletion_faults, del_with_a_stale_head_leaves_no_copy)
{
    put_attribute(&cluster, CHAT, (struct txn_set){slice_str(KEEP_HOLD), slice_str(VALUE_SET), 0});
    put_attribute(&cluster, HELD_STREAM CHAT,
                  (struct txn_set){slice_str(KEEP_MS), slice_str("0"), 0});
    cr_expect_eq(post(BOB, "send", IN_CHAT "\"key\":\"del\",\"k\":\"del\",\"re\":%d,\"if_head\":0}",
                      message),
                 409);
    cr_expect_not(contains(HELD_STREAM CHAT, "evidence"));
}

static void expect_output(const char *command, const char *text)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s", command), 0, "%s", out);
    cr_expect_not_null(strstr(out, text), "%s", out);
    free(out);
}

Test(deletion_faults, a_hold_prevents_encryption_or_reports_that_it_came_too_late)
{
    static const char ENCRYPT[] = "{\"c\":\"" CHAT "\"}";
    put_identity(&cluster, "alice");
    put_identity(&cluster, "bob");
    add_hold = true;
    cr_expect_eq(post(ALICE, "chat.encrypt", ENCRYPT), 403, "added during the request");
    cr_expect_eq(post(ALICE, "chat.encrypt", ENCRYPT), 403);
    expect_output("hold lift --yes " CHAT, "no longer");
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup %s/backup", cluster.dir.path), 0);
    cr_expect_eq(post(ALICE, "chat.encrypt", ENCRYPT), 200);
    expect_output("hold add " CHAT, "only ciphertext");
    expect_output("hold list --json", "\"encrypted\"");
    expect_output("audit", "end-to-end encrypted");

    char backups[PATH_MAX];
    snprintf(backups, sizeof(backups), "%.1000s/backup", cluster.dir.path);
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup revocations %s", backups), 0);
    cluster_restore(&cluster, backups, 16);
    expect_output("hold list", " yes");
    cr_expect_eq(post(ALICE, "chat.encrypt", ENCRYPT), 200, "clients may repeat it");
}

Test(deletion_faults, the_author_can_delete_an_edit_of_a_lost_message)
{
    cr_assert_eq(post(BOB, "send",
                      IN_CHAT "\"key\":\"2\",\"k\":\"edit\",\"re\":%d,\"b\":{\"text\":\"secret\"}}",
                      message),
                 200);
    message_err = ERR_COLD;
    cr_expect_eq(post(BOB, "send", DELETE, message + 1), 503);
    message_err = ERR_COLD_LOST;
    cr_expect_eq(post(ALICE, "send", DELETE, message), 503);
    cr_expect_eq(post(ALICE, "send", DELETE, message + 1), 403);
    cr_expect_eq(post(BOB, "send", DELETE, message + 1), 200);
    cr_expect_not(contains(CHAT, "secret"));
    cr_expect_eq(post(BOB, "send", DELETE, message + 1), 200, "a retry succeeds too");
}
