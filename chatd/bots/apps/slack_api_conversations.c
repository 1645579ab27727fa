/* chatd/bots/apps/slack_api_conversations.c -- the methods conversations.*; see slack_api.h. */
#include "chatd/bots/apps/slack_api.h"
#include "chatd/proto/base64.h"

enum { FOUND_MAX = 100, LISTED_MAX = 200, MESSAGES_MAX = 200, MEMBERS_MAX = 1000 };

static const char *const TYPES[] = {"public_channel", "private_channel", "mpim", "im"};
enum chat_type { TYPE_PUBLIC, TYPE_PRIVATE, TYPE_MPIM, TYPE_IM, TYPES_COUNT };

/* ---- describing chats ---- */

/* `chat` is a result of chat.get, or an entry of the inbox. */
static enum chat_type type_of(const json_t *chat)
{
    if (chat_parse(json_member_slice(chat, "c"), NULL, NULL) == CHAT_DIRECT) return TYPE_IM;
    if (slack_flag(chat, "direct")) return TYPE_MPIM;
    bool open = slack_flag(chat, "open") ||
                json_is_text(json_object_get(json_object_get(chat, "settings"), "join"), "open");
    return open ? TYPE_PUBLIC : TYPE_PRIVATE;
}

static json_t *channel_of(const struct api_call *call, const json_t *chat, enum chat_type type,
                          bool is_member)
{
    const char *title = json_member_text(chat, "title"), *topic = json_member_text(chat, "topic");
    struct slice a, b;
    json_t *channel =
        json_pack("{s:O, s:b, s:b, s:b, s:b, s:b, s:b}", "id", json_object_get(chat, "c"),
                  "is_channel", type <= TYPE_PRIVATE, "is_group", false, "is_mpim",
                  type == TYPE_MPIM, "is_im", type == TYPE_IM, "is_private", type != TYPE_PUBLIC,
                  "is_archived", slack_flag(chat, "archived"));
    if (chat_parse(json_member_slice(chat, "c"), &a, &b) == CHAT_DIRECT) {
        slack_set(channel, "user", slice_equal(a, call->bot) ? b : a);
        return channel;
    }
    (void)json_object_update_new(
        channel,
        json_pack("{s:s, s:s, s:b, s:{s:s}, s:{s:s}, s:O*}", "name", title, "name_normalized",
                  title, "is_member", is_member, "topic", "value", topic, "purpose", "value", topic,
                  "num_members", json_object_get(chat, "count")));
    return channel;
}

/* The fields of an operation about the chat in the argument `channel`, or NULL. */
static json_t *fields_for_channel(struct api_call *call)
{
    struct slice chat;
    if (!api_find_chat(call, api_text(call, "channel"), &chat)) return NULL;
    return slack_own(call->task, json_pack("{s:o}", "c", slack_string(chat)));
}

static bool channel_info(struct api_call *call)
{
    json_t *fields = fields_for_channel(call);
    if (fields == NULL) return false;
    json_object_set(fields, "preview", json_true());
    const json_t *chat = api_ask(call, "chat.get", json_incref(fields), "channel_not_found");
    if (chat == NULL) return false;
    bool is_member = !json_is_text(json_object_get(chat, "role"), "none");
    json_object_set_new(call->result, "channel", channel_of(call, chat, type_of(chat), is_member));
    return true;
}

static bool open_direct(struct api_call *call)
{
    enum { USERS_MAX = 8 }; /* As in Slack. */
    struct slice rest = api_text(call, "users");
    json_t *users = slack_own(call->task, json_array());
    char key[SECRET_BYTES + 1];
    if (rest.len == 0) return channel_info(call);
    for (unsigned count = 1; rest.len > 0; count++) {
        struct slice user = slice_split(&rest, ',');
        (void)slice_after(user, " ", &user);
        if (count > USERS_MAX) return api_fail(call, "too_many_users", NULL);
        int err = id_valid(user) ? api_check_user(call->task, user) : ERR_NOT_FOUND;
        if (err != 0)
            return err == ERR_NOT_FOUND ? api_fail(call, "user_not_found", NULL)
                                        : api_unavailable(call);
        bool is_own = slice_equal(user, call->bot) && (rest.len > 0 || json_array_size(users) > 0);
        if (!is_own && !json_contains(users, task_copy(call->task, user).data))
            json_array_append_new(users, slack_string(user));
    }
    bool is_pair = json_array_size(users) == 1;
    secret_make(key);
    const json_t *chat =
        api_ask(call, is_pair ? "chat.direct" : "chat.new",
                is_pair ? json_pack("{s:O}", "to", json_array_get(users, 0))
                        : json_pack("{s:s, s:O, s:b}", "key", key, "users", users, "direct", true),
                "user_not_found");
    if (chat == NULL) return false;
    json_object_set_new(call->result, "channel",
                        channel_of(call, chat, is_pair ? TYPE_IM : TYPE_MPIM, true));
    return true;
}

/* ---- lists ---- */

/* A cursor is a letter for its list, and a position in that. Returns false if it is malformed. */
static bool read_cursor(struct api_call *call, char *list, struct slice *position)
{
    struct buf *bytes = task_buf(call->task);
    if (!base64_decode(BASE64_URL, api_text(call, "cursor"), bytes) ||
        utf8_valid_bytes(buf_bytes(bytes)) != bytes->len)
        return api_fail(call, "invalid_cursor", NULL);
    *list = bytes->len > 0 ? (char)bytes->data[0] : '\0';
    *position = slice_from(buf_bytes(bytes), bytes->len > 0);
    return true;
}

/* `position` is a string or an integer. */
static void write_cursor(struct api_call *call, bool more, const char *list, const json_t *position)
{
    struct buf *cursor = task_buf(call->task);
    struct slice text =
        json_is_integer(position) ? slack_dump(call->task, position) : json_slice(position);
    if (more) base64_encode(BASE64_URL, db_name(call->task, list, text), cursor);
    api_set_cursor(call, buf_bytes(cursor));
}

static bool read_types(struct api_call *call, unsigned *types)
{
    struct slice rest = api_text(call, "types");
    *types = rest.len == 0 ? 1u << TYPE_PUBLIC : 0;
    while (rest.len > 0) {
        struct slice name = slice_split(&rest, ',');
        unsigned type = 0;
        (void)slice_after(name, " ", &name);
        while (type < TYPES_COUNT && !slice_is(name, TYPES[type]))
            type++;
        if (type == TYPES_COUNT) return api_fail(call, "invalid_types", NULL);
        *types |= 1u << type;
    }
    return true;
}

/* Returns whether there are more, or -1 after an error. */
static int list_public(struct api_call *call, struct slice from, json_t *channels)
{
    json_t *fields =
        json_pack("{s:I, s:b, s:b}", "limit", api_number(call, "limit", FOUND_MAX, FOUND_MAX),
                  "archived", !api_flag(call, "exclude_archived"), "details", true);
    if (from.len > 0) slack_set(fields, "from", from);
    const json_t *page = api_ask(call, "chat.find", fields, "invalid_cursor");
    const json_t *groups = json_object_get(page, "groups");
    for (size_t i = 0; i < json_array_size(groups); i++) {
        json_t *group = json_array_get(groups, i);
        json_object_del(group, "count"); /* It is exact only for small channels. */
        json_array_append_new(channels,
                              channel_of(call, group, TYPE_PUBLIC, slack_flag(group, "member")));
    }
    write_cursor(call, slack_flag(page, "more"), "p", json_object_get(page, "next"));
    return page == NULL ? -1 : slack_flag(page, "more");
}

static bool list_own(struct api_call *call, unsigned types, struct slice before, json_t *channels)
{
    json_t *fields = json_pack("{s:I}", "limit", api_number(call, "limit", FOUND_MAX, LISTED_MAX));
    if (before.len > 0) json_object_set_new(fields, "before", json_integer(slice_integer(before)));
    const json_t *page = api_ask(call, "inbox", fields, "invalid_cursor");
    const json_t *chats = json_object_get(page, "chats");
    for (size_t i = 0; i < json_array_size(chats); i++) {
        const json_t *chat = json_array_get(chats, i);
        enum chat_type type = type_of(chat);
        bool is_excluded = slack_flag(chat, "archived") && api_flag(call, "exclude_archived");
        if (type != TYPE_PUBLIC && (types >> type & 1) && !is_excluded)
            json_array_append_new(channels, channel_of(call, chat, type, true));
    }
    write_cursor(call, slack_flag(page, "more"), "o", json_object_get(page, "before"));
    return page != NULL;
}

/* The public channels come first, and then the bot's other chats. */
static bool list_channels(struct api_call *call)
{
    json_t *channels = json_array();
    struct slice position;
    unsigned types;
    char list;
    json_object_set_new(call->result, "channels", channels);
    if (!read_types(call, &types) || !read_cursor(call, &list, &position)) return false;
    if ((types >> TYPE_PUBLIC & 1) && list != 'o') {
        int more = list_public(call, position, channels);
        if (more != 0 || types == 1u << TYPE_PUBLIC) return more >= 0;
        position.len = 0;
    }
    return list_own(call, types, position, channels);
}

static bool list_members(struct api_call *call)
{
    json_t *fields = fields_for_channel(call), *ids = json_array();
    struct slice after;
    char list;
    json_object_set_new(call->result, "members", ids);
    if (fields == NULL || !read_cursor(call, &list, &after)) return false;
    if (after.len > 0) slack_set(fields, "from", after);
    json_object_set_new(fields, "limit", json_integer(api_number(call, "limit", 100, MEMBERS_MAX)));
    const json_t *page = api_ask(call, "chat.members", json_incref(fields), "invalid_cursor");
    const json_t *members = json_object_get(page, "members");
    for (size_t i = 0; i < json_array_size(members); i++)
        json_array_append(ids, json_object_get(json_array_get(members, i), "u"));
    write_cursor(call, slack_flag(page, "more"), "m",
                 json_array_get(ids, json_array_size(ids) - 1));
    return page != NULL;
}

/* ---- messages ---- */

/* The argument `oldest` or `latest`. It is the `ts` of a message if `seq` is set, and else a time.
 */
struct bound {
    int64_t time_ms;
    json_int_t seq;
};

static bool read_bound(struct api_call *call, struct slice chat, const char *name,
                       struct bound *out)
{
    struct slice ts = api_text(call, name), fraction = ts;
    uint64_t seconds = 0;
    if (ts.len > 0 &&
        (!slice_number(slice_split(&fraction, '.'), &seconds) || seconds > UINT32_MAX))
        return api_fail(call, task_format(call->task, "invalid_ts_%s", name).data, NULL);
    *out = (struct bound){.time_ms = (int64_t)seconds * 1000};
    if (slack_ts_seq(ts) == 0) return true;
    out->seq = slack_integer(api_find_message(call, chat, ts, "channel_not_found"), "s");
    return call->last_status == 422 || call->last_status == 410;
}

/* A stored form can be far larger than its compressed message, so a page has its own limit. */
enum { PAGE_BYTES = 512 * 1024 };

struct message_page {
    json_t *fields; /* For `hist`. */
    struct slice chat;
    struct bound oldest, latest;
    json_int_t from; /* From the cursor, or 0. */
    bool reached_oldest;
    json_t *rest; /* The seq at which the next page starts, if this one ended early. */
};

static bool begin_page(struct api_call *call, struct message_page *page)
{
    struct slice position;
    char list;
    *page = (struct message_page){.fields = fields_for_channel(call)};
    page->chat = json_member_slice(page->fields, "c");
    if (page->fields == NULL || !read_cursor(call, &list, &position)) return false;
    page->from = position.len > 0 ? slice_integer(position) : 0;
    json_object_set(page->fields, "fold", json_true());
    json_object_set_new(page->fields, "limit",
                        json_integer(api_number(call, "limit", 100, MESSAGES_MAX)));
    return read_bound(call, page->chat, "oldest", &page->oldest) &&
           read_bound(call, page->chat, "latest", &page->latest);
}

/* Returns -1, 0 or 1 if the event is before, at or after the bound. */
static int compare(const json_t *event, struct bound bound)
{
    json_int_t at = slack_integer(event, bound.seq != 0                 ? "s"
                                         : json_object_get(event, "at") ? "at"
                                                                        : "ts");
    json_int_t limit = bound.seq != 0 ? bound.seq : bound.time_ms;
    return (at > limit) - (at < limit);
}

/* Read the page, and set `messages` to those within the bounds. Returns the result of `hist`. */
static const json_t *read_page(struct api_call *call, struct message_page *page, bool newest_first)
{
    if (page->from != 0) json_object_set_new(page->fields, "from", json_integer(page->from));
    const json_t *history = api_ask(call, "hist", json_incref(page->fields), "invalid_cursor");
    const json_t *events = json_object_get(history, "ev");
    const struct slack_view view = {call->task, page->chat, call->bot,
                                    (seq_t)slack_integer(history, "first"), call->site};
    int margin = api_flag(call, "inclusive") ? 0 : 1;
    json_t *messages = json_array(), *message;
    json_object_set_new(call->result, "messages", messages);
    for (size_t i = 0, count = json_array_size(events), bytes = 0; i < count; i++) {
        const json_t *event = json_array_get(events, newest_first ? count - 1 - i : i);
        if (bytes > PAGE_BYTES) {
            page->rest = json_object_get(event, "s");
            break;
        }
        bool is_root = slack_integer(event, "s") == slack_integer(page->fields, "th");
        bool too_old = compare(event, page->oldest) < margin;
        bool too_new = page->latest.time_ms != 0 && compare(event, page->latest) > -margin;
        page->reached_oldest |= too_old;
        if (!json_is_text(json_object_get(event, "k"), "msg") || slack_flag(event, "encrypted") ||
            slack_flag(event, "x") || ((too_old || too_new) && !is_root))
            continue;
        if (slack_object(&view, event, &message) != 0) {
            (void)api_unavailable(call);
            return NULL;
        }
        json_array_append(messages, message);
        bytes += json_dumpb(message, NULL, 0, JSON_COMPACT);
    }
    return history;
}

static bool end_page(struct api_call *call, bool more, const json_t *next)
{
    json_object_set(call->result, "has_more", json_boolean(more));
    write_cursor(call, more, "h", next);
    return true;
}

static bool channel_history(struct api_call *call)
{
    struct message_page page;
    if (!begin_page(call, &page)) return false;
    if (page.from == 0 && page.latest.seq != 0)
        page.from = page.latest.seq - (!api_flag(call, "inclusive") && page.latest.seq > 1);
    if (page.from == 0 && page.latest.time_ms != 0) {
        const json_t *later = api_ask(call, "hist",
                                      json_pack("{s:o, s:I, s:i}", "c", slack_string(page.chat),
                                                "at", (json_int_t)page.latest.time_ms, "limit", 1),
                                      "invalid_ts_latest");
        if (later == NULL) return false;
        const json_t *event = json_array_get(json_object_get(later, "ev"), 0);
        page.from = slack_integer(event, "s") -
                    (slack_integer(event, "s") > 1 && compare(event, page.latest) > 0);
    }
    json_object_set(page.fields, "back", json_true());
    const json_t *history = read_page(call, &page, true);
    const json_t *previous = page.rest != NULL ? page.rest : json_object_get(history, "prev");
    return history != NULL && end_page(call, previous != NULL && !page.reached_oldest, previous);
}

static bool thread_replies(struct api_call *call)
{
    struct message_page page;
    if (!begin_page(call, &page)) return false;
    const json_t *named =
        api_find_message(call, page.chat, api_text(call, "ts"), "thread_not_found");
    if (named == NULL) return false;
    json_t *root = json_object_get(named, "th");
    json_object_set(page.fields, "th", root != NULL ? root : json_object_get(named, "s"));
    const json_t *history = read_page(call, &page, false);
    if (history != NULL && page.rest != NULL) return end_page(call, true, page.rest);
    return history != NULL &&
           end_page(call, slack_flag(history, "more"), json_object_get(history, "next"));
}

#define PAGE " channel cursor limit oldest latest inclusive include_all_metadata "

const struct api_method API_CONVERSATION_METHODS[] = {
    {"conversations.list", list_channels, " cursor limit types exclude_archived ", false},
    {"conversations.info", channel_info, " channel include_num_members ", false},
    {"conversations.members", list_members, " channel cursor limit ", false},
    {"conversations.open", open_direct, " channel users return_im ", false},
    {"conversations.history", channel_history, PAGE, false},
    {"conversations.replies", thread_replies, PAGE "ts ", false},
    {0},
};
