/* chatd/admin/op_integrations.c -- integrations: list bots, webhooks and slash commands.
 *
 * Every integration has a bot user. Outgoing webhooks and slash commands are listed from
 * HOOKS_STREAM. Plain bots and incoming webhooks are found by scanning the bots in the user
 * directory. Secrets are never returned. URLs are reduced to their host, because the rest may
 * contain a secret. */
#include "chatd/admin/group_view.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/command.h"
#include "chatd/bots/ownership.h"
#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/json.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

/* The most directory entries to scan per page. Each entry takes up to a dozen reads. */
enum { SCAN_ENTRIES_MAX = 200 };

enum { OWNERS_MAX = 100 };

/* In the order of enum integration_kind. */
static const char *const KINDS[] = {"bot", "incoming", "outgoing", "command"};

struct integration {
    struct slice bot, name, chat, url, help;
    struct slice webhook; /* The id of an outgoing webhook. */
};

struct filter {
    enum integration_kind kind;
    struct words words;
    struct slice owners[OWNERS_MAX];
    size_t owners_count;
    json_t *failing; /* See relays_failing. */
};

/* ---- parsing entries (each function returns ERR_NOT_FOUND to skip the entry) ---- */

static int from_command(const struct item_view *item, struct integration *out)
{
    struct slash_command command;
    struct slice path = slice_from(item->key, strlen(HOOKS_COMMAND));
    size_t name_at = path.len;
    while (name_at > 0 && ((const char *)path.data)[name_at - 1] != '/')
        name_at--;
    if (name_at == 0 || command_decode(item->value, &command) != 0) return ERR_NOT_FOUND;
    *out = (struct integration){.bot = command.bot,
                                .name = slice_from(path, name_at),
                                .chat = slice_range(path, 0, name_at - 1),
                                .url = command.url,
                                .help = command.help};
    return 0;
}

static int from_relay(const struct item_view *item, struct integration *out)
{
    struct relay_target target;
    if (relay_decode(item->value, &target) != 0) return ERR_NOT_FOUND;
    out->webhook = slice_from(item->key, strlen(HOOKS_TARGET));
    out->bot = target.bot.len > 0 ? target.bot : out->webhook;
    out->chat = target.chat;
    out->url = target.url;
    return 0;
}

static int from_directory(const struct item_view *item, struct integration *out)
{
    out->bot = slice_from(item->key, strlen(DIRECTORY_SUBJECT USER_STREAM));
    return 0;
}

/* ---- the reply ---- */

static struct slice host_of(struct task *task, struct slice url)
{
    const char *text = task_copy(task, url).data, *host = strstr(text, "://");
    host = host == NULL ? "" : host + strlen("://");
    size_t len = strcspn(host, "/?#"), start = len;
    while (start > 0 && host[start - 1] != '@')
        start--;
    return (struct slice){host + start, len - start};
}

static bool has_owner(const struct filter *filter, struct slice owner)
{
    for (size_t i = 0; i < filter->owners_count; i++)
        if (slice_equal(filter->owners[i], owner)) return true;
    return filter->owners_count == 0;
}

/* Complete `found`, and read its ownership and USER_BOT. Returns ERR_NOT_FOUND if it does not match
 * the filter, or was removed. */
static int read_bot(struct rpc *rpc, const struct filter *filter, struct integration *found,
                    struct ownership *ownership, struct item_view *created)
{
    struct task *task = rpc->task;
    struct slice stream = db_name(task, USER_STREAM, found->bot), owner;
    struct item_view name;
    struct permit *permit = task_alloc(task, sizeof(*permit));
    int err = db_get(task, stream, slice_str(USER_BOT), created);
    if (err != 0) return err;
    if (!id_valid(found->bot) || bot_owner_decode(created->value, &owner) != 0 ||
        !has_owner(filter, owner))
        return ERR_NOT_FOUND;
    err = db_get(task, stream, slice_str(USER_NAME), &name);
    if (err != 0) return err;
    if (found->name.len == 0) found->name = name.value;
    if (!words_match(found->name, &filter->words)) return ERR_NOT_FOUND;
    err = permit_await(task, permit, rpc->worker, found->bot);
    if (permit->refusal == REFUSAL_OFF) return ERR_NOT_FOUND;
    if (err == 0 || err == ERR_PERM) err = ownership_read(task, found->bot, permit, ownership);
    if (err != 0 || filter->kind > INTEGRATION_INCOMING) return err;
    /* The directory has the bots of all kinds. */
    found->chat = ownership->chat;
    return ownership->kind == filter->kind ? 0 : ERR_NOT_FOUND;
}

/* Add an integration to the reply. Returns ERR_NOT_FOUND if the integration does not match the
 * filter, was removed, or its bot has left the group. */
static int write_integration(struct rpc *rpc, struct integration found, const struct filter *filter)
{
    struct task *task = rpc->task;
    struct item_view created, member;
    struct group_view group = {0};
    struct ownership ownership;
    const char *why_not = NULL;
    int err = read_bot(rpc, filter, &found, &ownership, &created);
    if (err == 0 && found.chat.len > 0) {
        err = db_get(task, found.chat, db_name(task, CHAT_MEMBER, found.bot), &member);
        if (err == 0 && member.version == 0) return ERR_NOT_FOUND;
        if (err == 0) err = group_view_read(task, found.chat, rpc->user, &group);
    }
    struct bot bot = {.id = found.bot};
    if (err == 0) err = bot_read_limits(task, &bot);
    if (err == 0) err = ownership_may_adopt(task, &ownership, rpc->user, true, &why_not);
    if (err != 0) return err;

    struct buf *out = rpc->reply;
    out_object(out);
    out_key_string(out, "u", found.bot);
    out_key_string(out, "name", found.name);
    if (ownership.owner.len > 0) out_key_string(out, "owner", ownership.owner);
    out_key_uint(out, "since", get_u64(created.value.data));
    out_key_bool(out, "suspended", ownership.suspended);
    if (why_not == NULL) out_key_bool(out, "adoptable", true);
    if (ownership.format != HOOK_SLACK)
        out_key_string(out, "format", slice_str(HOOK_FORMAT_NAMES[ownership.format]));
    const json_t *failing =
        json_object_getn(filter->failing, found.webhook.data, found.webhook.len);
    if (failing != NULL)
        out_key_uint(out, "failing",
                     (uint64_t)json_integer_value(json_object_get(failing, "since_ms")));
    if (bot.limits.scope != SCOPE_ALL)
        out_key_string(out, "scope", slice_str(TOKEN_SCOPE_NAMES[bot.limits.scope]));
    if (bot.until_ms != 0) out_key_uint(out, "until", (uint64_t)bot.until_ms);
    if (found.chat.len > 0) out_key_string(out, "c", found.chat);
    if (group.title.len > 0) out_key_string(out, "title", group.title);
    if (found.url.len > 0) out_key_string(out, "host", host_of(task, found.url));
    if (found.help.len > 0) out_key_string(out, "help", found.help);
    out_object_end(out);
    return 0;
}

static void free_filter(void *filter)
{
    words_free(&((struct filter *)filter)->words);
}

static int op_integrations(struct rpc *rpc)
{
    static const char *const PREFIXES[] = {
        [INTEGRATION_BOT] = DIRECTORY_SUBJECT USER_STREAM BOT_ID,
        [INTEGRATION_INCOMING] = DIRECTORY_SUBJECT USER_STREAM BOT_ID,
        [INTEGRATION_OUTGOING] = HOOKS_TARGET,
        [INTEGRATION_COMMAND] = HOOKS_COMMAND};
    struct task *task = rpc->task;
    struct filter *filter = task_alloc_with(task, sizeof(*filter), free_filter);
    enum integration_kind kind = filter->kind =
        (enum integration_kind)arg_choice(rpc->args, "kind");
    filter->owners_count = arg_user_list(rpc->args, "owners", filter->owners);
    words_normalized(arg_text(rpc->args, "q"), &filter->words);
    struct store_query query =
        query_attributes(slice_str(kind <= INTEGRATION_INCOMING ? DIRECTORY_PEOPLE : HOOKS_STREAM),
                         slice_str(PREFIXES[kind]), SCAN_ENTRIES_MAX);
    query.after = arg_text(rpc->args, "from");
    if (query.after.len > 0 && !slice_starts(query.after, PREFIXES[kind]))
        return rpc_bad_field(rpc, "from", "must be the value of next from the previous page");
    int err = kind == INTEGRATION_OUTGOING ? relays_failing(task, 0, &filter->failing) : 0;
    if (err == 0) err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;

    struct slice rows = buf_bytes(&query.rows), last = query.after;
    const struct task_block *mark = task_mark(task);
    int64_t remaining = arg_number(rpc->args, "limit");
    out_key(rpc->reply, "integrations");
    out_array(rpc->reply);
    for (struct item_view item; remaining > 0 && next_item(&rows, &item);
         task_free_since(task, mark)) {
        struct integration found = {0};
        err = kind == INTEGRATION_COMMAND    ? from_command(&item, &found)
              : kind == INTEGRATION_OUTGOING ? from_relay(&item, &found)
                                             : from_directory(&item, &found);
        if (err == 0) err = write_integration(rpc, found, filter);
        if (err != 0 && err != ERR_NOT_FOUND) return err;
        remaining -= err == 0;
        last = item.key;
    }
    out_array_end(rpc->reply);
    bool more = rows.len > 0 || query.more;
    if (more) out_key_string(rpc->reply, "next", last);
    out_key_bool(rpc->reply, "more", more);
    return 0;
}

const struct op_row INTEGRATION_OPS[] = {
    {.name = "integrations",
     .guards = GUARD_READ_ONLY,
     .run = op_integrations,
     .flags = OP_ORG_ADMIN,
     .pool = POOL_SCAN,
     .does = "Lists the bots, webhooks or slash commands of the organization, in no particular "
             "order. `bot.remove` removes any of them. For administrators of the organization.",
     .fields = FIELDS(
         REQUIRED("kind", CHOICE, "`bot`, `incoming` or `outgoing` for webhooks, or `command`",
                  CHOICES(KINDS)),
         OPTIONAL("q", STRING, "the beginnings of words in a name", .max = 256),
         OPTIONAL("owners", USERS, "list only what one of these users owns", .max = OWNERS_MAX),
         OPTIONAL("from", STRING, "the `next` that the previous page returned",
                  .max = KEY_BYTES_MAX),
         OPTIONAL("limit", INT, "entries per page; default 50", .min = 1, .max = 100,
                  .absent = 50)),
     .answers =
         FIELDS(ALWAYS("integrations", "integration[]",
                       "a page of them; it may be short or empty even though more pages follow"),
                MAYBE("next", "string",
                      "if there are more results: pass this as `from` to read the next page"),
                ALWAYS("more", "bool", "whether there are more")),
     .example = "{\"kind\":\"command\"}",
     .answer = "{\"integrations\":[{\"u\":\"bot:abcdefghijklmno\",\"name\":\"deploy\","
               "\"since\":1790000000000,\n           \"suspended\":false,"
               "\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"host\":\"ci.example.org\"}],"
               "\"more\":false}"},
    {0},
};
