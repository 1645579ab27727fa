/* admin/import/followers.c -- make users follow the imported threads that they took part in, so
 * that they hear of later replies. Imported replies themselves notify nobody. See plan.h. */
#include "admin/import/plan.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/conflicts.h"
#include "chatd/db/schema.h"

enum { BATCH_MAX = 500 }; /* Followers per transaction. */

/* Fill the `followers` table with the keys of the authors of replies and their roots, and of the
 * members whom those messages mention. */
static void list_participants(struct stage *stage)
{
    stage_do(stage, "DELETE FROM followers", "");
    stage_do(stage,
             "WITH replies AS (SELECT coalesce(iif(s.listed, s.ref, NULL), p.root) AS root, p.user,"
             "   p.event FROM plan p LEFT JOIN stored s ON s.seq = p.seq"
             "  WHERE p.kind = ? AND p.threaded AND p.state IN (?, ?)),"
             " messages AS (SELECT * FROM replies UNION"
             "  SELECT r.root, t.user, t.event FROM replies r"
             "  CROSS JOIN events e ON e.rowid = r.event CROSS JOIN plan t ON t.key = e.about),"
             " participants AS (SELECT root, user FROM messages UNION"
             "  SELECT m.root, people.id FROM messages m CROSS JOIN events e ON e.rowid = m.event"
             "  CROSS JOIN json_each(e.mentions) mention"
             "  CROSS JOIN people ON people.key = mention.value"
             "  WHERE people.id IN (SELECT id FROM roster))"
             " INSERT INTO followers SELECT root || '/' || user FROM participants"
             " WHERE root IS NOT NULL AND user NOT IN erased",
             "iii", (int64_t)EVENT_MSG, (int64_t)PLAN_SENT, (int64_t)PLAN_PRESENT);
}

/* Remove the keys that exist already, because they may record that a user has unfollowed. */
static int skip_stored(struct plan *plan, struct slice stream)
{
    struct db_scan *scan = scan_attributes(plan->task, stream, "");
    for (struct item_view item; db_next_item(scan, &item);)
        stage_do(plan->stage, "DELETE FROM followers WHERE key = ?", "b", item.key);
    return scan->err;
}

static int try_write(struct plan *plan, struct slice stream)
{
    int err = skip_stored(plan, stream);
    struct batch batch = batch_begin(plan->task, stream);
    sqlite3_stmt *row = stage_query(plan->stage, "SELECT key FROM followers", "");
    while (err == 0 && stage_row(plan->stage, row)) {
        struct slice key = task_copy(plan->task, sql_text(row, 0));
        db_if_absent(batch.txn, key);
        db_set(batch.txn, key, slice_str("1"));
        if (batch.txn->txn.sets_count == BATCH_MAX) err = batch_flush(&batch);
    }
    (void)sqlite3_reset(row);
    return err != 0 ? err : batch_flush(&batch);
}

int followers_write(struct plan *plan)
{
    struct slice stream = db_name(plan->task, THREADS_STREAM, plan->chat);
    list_participants(plan->stage);
    int err = RETRY_CONFLICTS(plan->task, try_write(plan, stream));
    return err != 0 ? err : plan->stage->err;
}
