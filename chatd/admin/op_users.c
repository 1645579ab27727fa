/* chatd/admin/op_users.c -- admin.users, user.role, user.deactivate and user.activate.
 *
 * An administrator cannot change another administrator. Otherwise they could demote a colleague,
 * reset the colleague's password, and take over the account. A check in each transaction enforces
 * this rule. */
#include "chatd/accounts/login.h"
#include "chatd/admin/people.h"
#include "chatd/admin/user_state.h"
#include "chatd/db/lock.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum { SCAN_ENTRIES_MAX = 1000 }; /* The most entries to scan per page, even if few match. */

enum filter {
    FILTER_ALL,
    FILTER_ADMINS,
    FILTER_GUESTS,
    FILTER_DEACTIVATED,
    FILTER_NEVER_LOGGED_IN,
    FILTER_NO_ADDRESS,
};
static const char *const FILTERS[] = {"all",         "admins",          "guests",
                                      "deactivated", "never_logged_in", "no_address"};
static const char *const ROLES_BY_NAME[] = {RANK_ADMIN, RANK_MEMBER, RANK_GUEST};

/* ---- listing ---- */

struct user_list {
    struct rpc *rpc;
    struct login_holders by_login; /* The users whose login is the query. They are listed first. */
    int err;
};

/* Apply the part of the filter that the checks in op_admin_users cannot express. */
static bool passes_filter(size_t filter, const struct person_view *user, int64_t now_ms)
{
    if (filter != FILTER_NEVER_LOGGED_IN && filter != FILTER_NO_ADDRESS) return true;
    return user->joined_ms > 0 && !user->off && !person_is_expired_guest(user, now_ms) &&
           user->seen_ms == 0 && (filter == FILTER_NEVER_LOGGED_IN || user->address == NULL);
}

static void write_user(struct user_list *list, const struct person_view *user)
{
    struct rpc *rpc = list->rpc;
    struct buf *out = rpc->reply;
    if (!passes_filter(arg_choice(rpc->args, "filter"), user, env_wall_ms(rpc->task->env))) return;
    bool wanted = !arg_flag(rpc->args, "no_factor");
    if (!wanted && list->err == 0) list->err = person_lacks_factor(rpc->task, user, &wanted);
    if (!wanted) return;
    const char *role = user->guest ? RANK_GUEST : user->admin ? RANK_ADMIN : RANK_MEMBER;
    out_object(out);
    out_key_string(out, "u", slice_str(user->id));
    if (user->name != NULL) out_key_string(out, "name", slice_str(user->name));
    if (user->login != NULL) out_key_string(out, "login", slice_str(user->login));
    out_key_string(out, "rank", slice_str(role));
    if (user->guest_until_ms > 0) out_key_uint(out, "guest_until", (uint64_t)user->guest_until_ms);
    out_key_bool(out, "active", !user->off);
    if (person_is_unconfirmed(user, env_wall_ms(rpc->task->env)))
        out_key_bool(out, "unconfirmed", true);
    out_key_bool(out, "ldap", user->ldap);
    if (user->sso) out_key_bool(out, "oidc", true);
    if (user->joined_ms > 0) out_key_uint(out, "joined", (uint64_t)user->joined_ms);
    if (user->seen_ms > 0) out_key_uint(out, "seen", (uint64_t)user->seen_ms);
    if (user->joined_ms > 0 && user->address == NULL) out_key_bool(out, "no_address", true);
    if (user->welcomed_ms > 0) out_key_uint(out, "welcomed", (uint64_t)user->welcomed_ms);
    if (user->silent_ms > env_wall_ms(rpc->task->env))
        out_key_uint(out, "silent", (uint64_t)user->silent_ms);
    out_object_end(out);
}

static void write_listed(void *arg, const struct person_view *user)
{
    struct user_list *list = arg;
    for (unsigned i = 0; i < list->by_login.count; i++)
        if (slice_is(list->by_login.users[i], user->id)) return;
    write_user(list, user);
}

static int write_by_login(struct user_list *list, const struct people_query *wanted,
                          struct slice id)
{
    struct task *task = list->rpc->task;
    struct person_view *user = person_new(task);
    (void)key_join(user->id, ID_BYTES_MAX, "", id);
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = db_name(task, USER_STREAM, slice_str(user->id)),
                                .checks = wanted->checks,
                                .checks_count = wanted->checks_count};
    int err = db_query(task, &query);
    if (err == 0) err = people_read(task, user, 1);
    if (err == 0) write_user(list, user);
    return err == ERR_REJECTED || err == ERR_NO_STREAM ? 0 : err;
}

static int op_admin_users(struct rpc *rpc)
{
    const struct txn_check by_filter[] = {
        [FILTER_ALL] = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_ERASED)},
        [FILTER_ADMINS] = {TXN_IF_EQUALS, slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)},
        [FILTER_GUESTS] = {.kind = TXN_IF_PRESENT, .key = slice_str(USER_GUEST)},
        [FILTER_DEACTIVATED] = {.kind = TXN_IF_PRESENT, .key = slice_str(USER_OFF)},
        [FILTER_NEVER_LOGGED_IN] = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_SEEN)},
        [FILTER_NO_ADDRESS] = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_SEEN)}};
    static const enum directory_list LISTS[ARRAY_COUNT(FILTERS)] = {
        [FILTER_ADMINS] = DIRECTORY_ADMINS,
        [FILTER_GUESTS] = DIRECTORY_GUESTS,
        [FILTER_DEACTIVATED] = DIRECTORY_DEACTIVATED};
    const struct txn_check checks[] = {by_filter[FILTER_ALL],
                                       by_filter[arg_choice(rpc->args, "filter")]};
    const struct people_query wanted = {
        .words = task_copy(rpc->task, arg_text(rpc->args, "q")).data,
        .after = task_copy(rpc->task, arg_text(rpc->args, "from")).data,
        .limit = (unsigned)arg_number(rpc->args, "limit"),
        .scan_max = SCAN_ENTRIES_MAX,
        .no_bots = true,
        .list = LISTS[arg_choice(rpc->args, "filter")],
        .checks = checks,
        .checks_count = ARRAY_COUNT(checks)};
    struct user_list list = {.rpc = rpc};
    char next[DIRECTORY_KEY_BYTES + 1];
    out_key(rpc->reply, "users");
    out_array(rpc->reply);
    int err = wanted.words[0] == '\0'
                  ? 0
                  : login_find_holders(rpc->task, slice_str(wanted.words), &list.by_login);
    for (unsigned i = 0; err == 0 && wanted.after[0] == '\0' && i < list.by_login.count; i++)
        err = write_by_login(&list, &wanted, list.by_login.users[i]);
    if (err == 0) err = people_list(rpc->task, &wanted, write_listed, &list, next);
    if (err == 0) err = list.err;
    if (err != 0) return err;
    out_array_end(rpc->reply);
    if (next[0] != '\0') out_key_string(rpc->reply, "next", slice_str(next));
    out_key_bool(rpc->reply, "more", next[0] != '\0');
    return 0;
}

/* ---- changing ---- */

static int check_person(struct rpc *rpc)
{
    bool bot = id_is_bot(arg_text(rpc->args, "user"));
    return bot ? rpc_bad_field(rpc, "user", "must not be a bot") : 0;
}

/* Apply a change to the request's `user`. The change is refused if that user is an
 * administrator, unless `allow_admin` is set. */
static int change_user(struct rpc *rpc, struct user_state state, bool allow_admin)
{
    enum { CHECK_NOT_ERASED, CHECK_NOT_ADMIN };
    struct slice user = arg_text(rpc->args, "user");
    struct db_txn *txn = db_txn(rpc->task, db_name(rpc->task, USER_STREAM, user));
    struct stream_head head;
    int err = db_head(rpc->task, txn->txn.stream, &head);
    if (err != 0) return err;
    if (head.version == 0) return rpc_bad_field(rpc, "user", "must be an existing user");

    db_if_absent(txn, slice_str(USER_ERASED));
    if (!allow_admin) db_if_absent(txn, slice_str(USER_RANK));
    err = user_state_commit(txn, &state);
    if (txn->outcome.status != ERR_REJECTED)
        return err != 0 && txn->outcome.version != 0 ? ERR_UNKNOWN : err;
    if (txn->outcome.failed == CHECK_NOT_ADMIN)
        return rpc_fail(rpc, FAULT_DENIED, "only an operator can do this to an administrator");
    return rpc_bad_field(rpc, "user", "must not be an erased user");
}

struct admin_search {
    struct slice user;
    bool found_other;
};

static void note_admin(void *arg, const struct person_view *admin)
{
    struct admin_search *search = arg;
    search->found_other |= !slice_is(search->user, admin->id);
}

static int require_other_admin(struct rpc *rpc)
{
    struct admin_search search = {.user = rpc->user};
    int err = people_list_admins(rpc->task, note_admin, &search);
    if (err != 0 || search.found_other) return err;
    return rpc_fail(rpc, FAULT_DENIED, "you are the only administrator: appoint another one first");
}

/* Give up the caller's administrator role. The lock keeps the last two administrators from
 * resigning at the same time. */
static int resign(struct rpc *rpc, const char *role)
{
    struct db_lock lock;
    int err = db_lock(rpc->task, slice_str(LOCK_ADMINS), rpc->user, &lock);
    if (err == 0) err = require_other_admin(rpc);
    if (err == 0) err = change_user(rpc, user_state_role(rpc->task, role), true);
    db_unlock(rpc->task, &lock, err);
    return err;
}

static int op_user_role(struct rpc *rpc)
{
    const char *role = ROLES_BY_NAME[arg_choice(rpc->args, "rank")];
    bool own = slice_equal(arg_text(rpc->args, "user"), rpc->user);
    /* Administrators may not give themselves the administrator role, because that could undo a
     * concurrent demotion by an operator. Giving it to another user who already has it is
     * harmless. */
    if (own && strcmp(role, RANK_ADMIN) == 0)
        return rpc_bad_field(rpc, "user", "is an administrator already");
    struct user_state state = user_state_role(rpc->task, role);
    if (arg_given(rpc->args, "guest_until")) {
        int64_t until_ms = arg_number(rpc->args, "guest_until");
        if (strcmp(role, RANK_GUEST) != 0 || own)
            return rpc_bad_field(rpc, "guest_until", "needs another user and the rank guest");
        if (until_ms != 0 && until_ms <= env_wall_ms(rpc->task->env))
            return rpc_bad_field(rpc, "guest_until", "must be in the future, or 0");
        user_state_guest_until(rpc->task, &state, until_ms);
    }
    if (own) return resign(rpc, role);
    return change_user(rpc, state, strcmp(role, RANK_ADMIN) == 0);
}

static int op_user_deactivate(struct rpc *rpc)
{
    return change_user(rpc, user_state_active(rpc->task, false), false);
}

static int op_user_activate(struct rpc *rpc)
{
    return change_user(rpc, user_state_active(rpc->task, true), false);
}

const struct op_row ADMIN_USER_OPS[] = {
    {.name = "admin.users",
     .guards = GUARD_READ_ONLY,
     .run = op_admin_users,
     .flags = OP_ORG_ADMIN,
     .pool = POOL_SCAN,
     .does = "Lists users with their logins and roles, sorted by name. Bots and erased users are "
             "left out. For administrators of the organization.",
     .fields = FIELDS(
         OPTIONAL("q", STRING,
                  "the beginnings of words in a name, or a whole login. The user with that login "
                  "comes first, and does not count toward `limit`",
                  .max = 256),
         OPTIONAL(
             "filter", CHOICE,
             "`all` (the default), `admins`, `guests`, `deactivated`, `never_logged_in` for the "
             "active accounts that have never been online, or `no_address` for those of them "
             "that have no verified email address",
             CHOICES(FILTERS)),
         OPTIONAL("no_factor", BOOL,
                  "only users with a session that requiring a second factor would block"),
         OPTIONAL("from", STRING, "the `next` that the previous page returned",
                  .max = DIRECTORY_KEY_BYTES),
         OPTIONAL("limit", INT, "users per page; default 50", .min = 1, .max = PAGE_PEOPLE,
                  .absent = 50)),
     .answers =
         FIELDS(ALWAYS("users", "account[]",
                       "a page of users. A request examines about 1,000 users at most, so the page "
                       "may be short or empty even though more pages follow"),
                MAYBE("next", "string",
                      "if there are more results: pass this as `from` to read the next page"),
                ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"q\":\"zoe\"}",
     .answer =
         "{\"users\":[{\"u\":\"ua2b3c4d5e6f7g2h\",\"name\":\"Zoe\",\"rank\":\"member\","
         "\"active\":true,\n           \"ldap\":false,\"joined\":1790000000000}],\"more\":false}"},

    {.name = "user.role",
     .audit_when = "a change",
     .run = op_user_role,
     .precheck = check_person,
     .flags = OP_ORG_ADMIN,
     .does = "Sets a user's role in the organization. For administrators of the organization. They "
             "can give up their own role while another administrator is active, but only an "
             "operator can demote another administrator.",
     .fields = FIELDS(REQUIRED("user", USER, "the user"),
                      REQUIRED("rank", CHOICE, "`admin`, `member` or [`guest`](PROTOCOL.md#guests)",
                               CHOICES(ROLES_BY_NAME)),
                      OPTIONAL("guest_until", TIME,
                               "when the guest's access ends, or 0 for never. By default, a guest "
                               "keeps their end date, and any other role removes it")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\",\"rank\":\"member\"}",
     .answer = "{}"},

    {.name = "user.deactivate",
     .audit_when = "a change",
     .run = op_user_deactivate,
     .precheck = check_person,
     .flags = OP_ORG_ADMIN,
     .does = "Refuses a user's logins, and ends their sessions and tokens for good, like "
             "`user.logout`. Their messages are kept. For "
             "administrators of the organization. Only an operator can deactivate an "
             "administrator.",
     .fields = FIELDS(REQUIRED("user", USER, "the user")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\"}",
     .answer = "{}"},

    {.name = "user.activate",
     .audit_when = "a change",
     .run = op_user_activate,
     .precheck = check_person,
     .flags = OP_ORG_ADMIN,
     .does = "Lets a deactivated user log in again. Their old sessions and tokens stay invalid. "
             "For administrators of the organization. Only "
             "an operator can reactivate an administrator.",
     .fields = FIELDS(REQUIRED("user", USER, "the user")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\"}",
     .answer = "{}"},
    {0},
};
