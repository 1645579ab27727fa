/* chatd/admin/op_retention.c -- retention, retention.count and retention.set: how long messages are
 * kept.
 *
 * Changes are recorded in the audit log under the same action names that `parley retention` and
 * `parley org retention` use. */
#include "chatd/admin/expiry.h"
#include "chatd/admin/group_view.h"
#include "chatd/db/group_dm.h"
#include "chatd/rpc/rpc.h"

enum { COUNT_MS_MAX = 3000 };

static const char *const KINDS[RETENTION_KINDS] = {"groups", "direct"};

static int require_visible(struct rpc *rpc, struct slice chat)
{
    struct group_view group;
    int err = group_view_read(rpc->task, chat, rpc->user, &group);
    return err != 0 || group.visible ? err : rpc_refuse(rpc, (struct fault){.kind = FAULT_NOCHAT});
}

/* Round up to whole days, so that a limit of less than a day is not reported as 0, which means
 * forever. */
static void write_days(struct buf *out, const char *key, uint64_t ms)
{
    out_key_uint(out, key, ms / DAY_MS + (ms % DAY_MS != 0));
}

static void write_policy(struct buf *out, struct retention policy)
{
    if (policy.days > 0 || policy.forever) out_key_uint(out, "days", policy.days);
}

static void write_undo(struct buf *out, const char *key, struct retention_undo undo)
{
    if (undo.until_ms == 0) return;
    out_key(out, key);
    out_object(out);
    write_policy(out, undo.policy);
    out_key_uint(out, "until", (uint64_t)undo.until_ms);
    out_object_end(out);
}

static int op_retention(struct rpc *rpc)
{
    static const char *const UNDOS[RETENTION_KINDS] = {"undo_groups", "undo_direct"};
    struct slice chat = arg_text(rpc->args, "c");
    struct retention own = {0};
    struct retention_undo undo = {0};
    bool partial = false;
    int err = chat.len > 0 ? require_visible(rpc, chat) : 0;
    if (err == 0 && chat.len > 0) err = retention_read(rpc->task, chat, &own, &undo);
    write_policy(rpc->reply, own);
    write_undo(rpc->reply, "undo", undo);
    for (unsigned kind = 0; kind < RETENTION_KINDS && err == 0; kind++) {
        uint64_t ms;
        err = retention_default(rpc->task, kind, &ms, &partial);
        write_days(rpc->reply, KINDS[kind], ms);
        if (err == 0) err = retention_default_undo(rpc->task, kind, &undo);
        write_undo(rpc->reply, UNDOS[kind], undo);
    }
    out_key_bool(rpc->reply, "partial", partial);
    return err;
}

static int set_default(struct rpc *rpc, uint64_t days)
{
    enum retention_kind kind = (enum retention_kind)arg_choice(rpc->args, "kind");
    if (!arg_given(rpc->args, "days")) return rpc_bad_field(rpc, "days", "is required with kind");
    /* After an error, only some partitions may have the new default. Return ERR_UNKNOWN, so that
     * the client repeats the request. */
    return retention_set_default(rpc->task, kind, days, false) == 0 ? 0 : ERR_UNKNOWN;
}

static int read_policy(struct rpc *rpc, struct retention *out)
{
    *out = (struct retention){.days = (uint64_t)arg_number(rpc->args, "days")};
    out->forever = out->days == 0 && arg_given(rpc->args, "days");
    if ((arg_text(rpc->args, "c").len > 0) != arg_given(rpc->args, "kind")) return 0;
    return rpc_bad_field(rpc, "kind", "or c is required, but not both");
}

static int op_retention_count(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c");
    struct expiry_count count = {0};
    struct retention policy;
    int err = read_policy(rpc, &policy);
    if (err == 0 && chat.len > 0) err = require_visible(rpc, chat);
    if (err != 0) return err;
    err = chat.len > 0
              ? expiry_of_policy(rpc->task, chat, policy, false, &count)
              : expiry_of_default(rpc->task, (enum retention_kind)arg_choice(rpc->args, "kind"),
                                  policy.days, false, COUNT_MS_MAX, &count);
    out_key_uint(rpc->reply, "events", count.records);
    out_key_bool(rpc->reply, "partial", count.partial || err == ERR_COLD || err == ERR_COLD_LOST);
    return err == ERR_COLD || err == ERR_COLD_LOST ? 0 : err;
}

static int op_retention_set(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c");
    struct retention policy;
    int err = read_policy(rpc, &policy);
    if (err != 0) return err;
    if (chat.len == 0) return set_default(rpc, policy.days);

    err = require_visible(rpc, chat);
    bool is_dm;
    if (err == 0) err = group_dm_resolve(rpc->task, chat, &is_dm);
    if (err != 0) return err;
    if (is_dm)
        return rpc_fail(rpc, FAULT_DENIED,
                        "only an operator can set the retention of a group direct message");
    /* A request cannot name a size limit, so a return to the earlier period restores that too. */
    struct retention_undo undo;
    err = retention_read(rpc->task, chat, &(struct retention){0}, &undo);
    if (err != 0) return err;
    if (undo.policy.days == policy.days && undo.policy.forever == policy.forever)
        policy = undo.policy;
    return retention_set(rpc->task, chat, policy, false);
}

const struct op_row RETENTION_OPS[] = {
    {.name = "retention",
     .guards = GUARD_READ_ONLY,
     .run = op_retention,
     .flags = OP_ORG_ADMIN,
     .pool = POOL_SCAN,
     .does = "Returns for how many days messages are kept, where 0 means forever. For "
             "administrators of the organization.",
     .fields =
         FIELDS(OPTIONAL("c", CHAT, "a group that is open, or of which the caller is a member")),
     .answers = FIELDS(
         ALWAYS("groups", "int", "the default for groups"),
         ALWAYS("direct", "int", "the default for direct chats"),
         MAYBE("days", "int", "the policy of the group `c`, unless it follows the default"),
         MAYBE("undo_groups", "retention_undo", "if the default for groups was shortened"),
         MAYBE("undo_direct", "retention_undo", "if the default for direct chats was shortened"),
         MAYBE("undo", "retention_undo", "if the policy of the group `c` was shortened"),
         ALWAYS("partial", "bool",
                "`true` if a default applies to only some chats, because its change was "
                "interrupted. If that lasts, set it again")),
     .example = "{}",
     .answer = "{\"groups\":0,\"direct\":365,\"partial\":false}"},

    {.name = "retention.count",
     .guards = GUARD_READ_ONLY,
     .run = op_retention_count,
     .flags = OP_ORG_ADMIN,
     .pool = POOL_SCAN,
     .does = "Counts what `retention.set` with the same fields would delete at once, and changes "
             "nothing. For administrators of the organization.",
     .fields = FIELDS(OPTIONAL("kind", CHOICE, "as in `retention.set`", CHOICES(KINDS)),
                      OPTIONAL("c", CHAT, "as in `retention.set`"),
                      OPTIONAL("days", INT, "as in `retention.set`", .max = KEEP_DAYS_MAX)),
     .answers = FIELDS(ALWAYS("events", "int", "the number of messages and other events"),
                       ALWAYS("partial", "bool",
                              "`true` if there may be more, because counting stops after 3 s")),
     .example = "{\"kind\":\"direct\",\"days\":365}",
     .answer = "{\"events\":0,\"partial\":false}"},

    {.name = "retention.set",
     .audit_when = "a change",
     .run = op_retention_set,
     .flags = OP_ORG_ADMIN,
     .does = "Sets a default retention policy, or the policy of one group. Older messages are "
             "deleted. What a shorter policy removes is first hidden for `undo_days` (see "
             "`org.get`), and returns if the policy is made longer again. For administrators of "
             "the organization.",
     .fields = FIELDS(
         OPTIONAL("kind", CHOICE, "the default to set: `groups` or `direct`", CHOICES(KINDS)),
         OPTIONAL("c", CHAT,
                  "instead of `kind`: a group that is open, or of which the caller is a member"),
         OPTIONAL("days", INT,
                  "how long to keep messages; 0 means forever. Without this field, the group `c` "
                  "follows the default again",
                  .max = KEEP_DAYS_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"kind\":\"direct\",\"days\":365}",
     .answer = "{}"},
    {0},
};
