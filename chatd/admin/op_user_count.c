/* chatd/admin/op_user_count.c -- admin.users.count: the user totals in the admin console.
 *
 * The totals are computed from the user directory, which takes only one read per thousand users. */
#include "chatd/db/directory.h"
#include "chatd/rpc/rpc.h"

enum {
    PAGE_ENTRIES = 1000,
    /* One request scans at most ENTRIES_MAX directory entries, and looks up at most LOOKUPS_MAX
     * individual users. */
    ENTRIES_MAX = 5000,
    LOOKUPS_MAX = 100,
};

#define USER_ENTRIES DIRECTORY_SUBJECT USER_STREAM

struct totals {
    unsigned admins, members, guests, deactivated;
    unsigned lookups;
};

static int count_user(struct task *task, struct slice user, struct slice entry,
                      struct totals *totals)
{
    bool named;
    unsigned lists = directory_lists_of(entry, &named);
    /* In the directory, an erased user looks like a deactivated user without a name. Check the
     * user's stream, because erased users are not counted. */
    if ((lists & DIRECTORY_DEACTIVATED) && !named) {
        struct item_view erased;
        totals->lookups++;
        int err = db_get(task, KEY(USER_STREAM, user), slice_str(USER_ERASED), &erased);
        if (err != 0 || erased.version != 0) return err;
    }
    if (lists & DIRECTORY_DEACTIVATED)
        totals->deactivated++;
    else if (lists & DIRECTORY_ADMINS)
        totals->admins++;
    else if (lists & DIRECTORY_GUESTS)
        totals->guests++;
    else
        totals->members++;
    return 0;
}

static int op_admin_users_count(struct rpc *rpc)
{
    struct task *task = rpc->task;
    struct slice stream = slice_str(DIRECTORY_PEOPLE), from = arg_text(rpc->args, "from"), user;
    struct item_view item;
    int err = db_get(task, stream, slice_str(DIRECTORY_LISTS_COMPLETE), &item);
    if (err != 0) return err;
    if (item.version == 0)
        return rpc_fail(rpc, FAULT_OP, "users can be counted once the directory has been indexed");

    struct store_query query = query_attributes(stream, slice_str(USER_ENTRIES), PAGE_ENTRIES);
    if (from.len > 0) query.after = db_name(task, USER_ENTRIES, from);
    struct db_scan *scan = db_scan(task, query);
    struct totals totals = {0};
    for (unsigned left = (unsigned)arg_number(rpc->args, "limit"); db_next_item(scan, &item);) {
        if (!key_strip(item.key, USER_ENTRIES, &user) || !id_valid(user)) return ERR_CORRUPT;
        if (!id_is_bot(user)) err = count_user(task, user, item.value, &totals);
        if (err != 0) return err;
        if (--left > 0 && totals.lookups < LOOKUPS_MAX) continue;
        out_key_string(rpc->reply, "next", user);
        break;
    }
    out_key_uint(rpc->reply, "admins", totals.admins);
    out_key_uint(rpc->reply, "members", totals.members);
    out_key_uint(rpc->reply, "guests", totals.guests);
    out_key_uint(rpc->reply, "deactivated", totals.deactivated);
    return scan->err;
}

const struct op_row USER_COUNT_OPS[] = {
    {.name = "admin.users.count",
     .guards = GUARD_READ_ONLY,
     .run = op_admin_users_count,
     .flags = OP_ORG_ADMIN,
     .pool = POOL_SCAN,
     .does = "Counts the users that `admin.users` lists. In a large organization, add up the "
             "results of all pages. For administrators of the organization.",
     .fields = FIELDS(OPTIONAL("from", USER, "the `next` that the previous page returned"),
                      OPTIONAL("limit", INT, "users to examine; default 5,000", .min = 1,
                               .max = ENTRIES_MAX, .absent = ENTRIES_MAX)),
     .answers = FIELDS(ALWAYS("admins", "int", "active administrators"),
                       ALWAYS("members", "int", "active regular members"),
                       ALWAYS("guests", "int", "active guests"),
                       ALWAYS("deactivated", "int", "deactivated users of any role"),
                       MAYBE("next", "user", "if there may be more users: pass this as `from`")),
     .example = "{}",
     .answer = "{\"admins\":1,\"members\":42,\"guests\":3,\"deactivated\":5}"},
    {0},
};
