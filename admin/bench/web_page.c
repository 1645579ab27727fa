/* admin/bench/web_page.c -- see web_page.h.
 *
 * The load generator shares the CPU with the servers, so it parses a response only if a later
 * request depends on the content. Each request id encodes three things: the user's action, the
 * chat, and how to handle the response. */
#include "admin/bench/web_page.h"

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

/* These page sizes, limits and delays match the web client's. */
enum {
    INBOX_PAGE = 200,
    HISTORY_PAGE = 50,
    MEMBERS_PAGE = 1000,
    WATCHED_MEMBERS_MAX = 100,
    MARK_MS = 100,
};

/* A pseudo-action for requests that the user does not wait for. */
enum { BACKGROUND = PAGE_ACTIONS };
enum reply { REPLY_IGNORED, REPLY_INBOX, REPLY_OPEN, REPLY_MEMBERS };

/* The fields that are packed into the low bits of a request id, ID_BITS bits each. The higher bits
 * hold a serial number. */
struct request {
    unsigned action;
    enum reply reply;
    const struct page_chat *chat; /* May be NULL. */
};
enum { ID_BITS = 5, ID_MASK = (1 << ID_BITS) - 1, SERIALS = 60000 };

/* The web client sends these requests on every connection, if the server supports them. */
static const char *const SETTINGS[] = {"org.get", "me.blocks", "me.prefs"};

/* ---- requests ---- */

static uint64_t request_id(struct page *page, struct request request)
{
    uint64_t id = 1 + page->requests_count++ % SERIALS;
    page->waiting[request.action]++;
    id = id << ID_BITS | (request.chat == NULL ? 0 : (uint64_t)(request.chat - page->chats));
    id = id << ID_BITS | request.reply;
    return id << ID_BITS | request.action;
}

static struct buf request_begin(struct page *page, const char *op, struct request request)
{
    struct buf out = {0};
    crowd_ask(&out, request_id(page, request), op);
    if (request.chat != NULL) out_key_string(&out, "c", slice_str(request.chat->id));
    return out;
}

static void request_send(struct page *page, const char *op, struct request request)
{
    struct buf out = request_begin(page, op, request);
    crowd_send(&page->as, &out);
}

static void profile_get(struct page *page, unsigned action, struct slice user)
{
    struct buf out = request_begin(page, "user.get", (struct request){.action = action});
    out_key_string(&out, "user", user);
    crowd_send(&page->as, &out);
}

static uint64_t number_of(const struct value *object, const char *key)
{
    return (uint64_t)value_integer(value_member(object, key));
}

static bool has_text(const struct value *object, const char *key, const char *text)
{
    return strcmp(value_string(value_member(object, key)).data, text) == 0;
}

static bool is_direct(const struct page_chat *chat)
{
    return chat->id[0] == 'd';
}

/* Find the chat of an inbox row or an event. A new chat gets a free slot. Returns NULL if no slot
 * is free. */
static struct page_chat *chat_of(struct page *page, const struct value *object)
{
    const char *id = value_string(value_member(object, "c")).data;
    for (struct page_chat *chat = page->chats; chat < page->chats + page->chats_count; chat++) {
        if (chat->id[0] == '\0') snprintf(chat->id, sizeof(chat->id), "%s", id);
        if (strcmp(chat->id, id) == 0) return chat;
    }
    return NULL;
}

/* ---- presence ---- */

static void watch_add(struct page *page, const struct page_chat *chat, struct slice name)
{
    unsigned user = crowd_number_of(name);
    if (user == page->as.number || page->watched_count == PAGE_WATCHED_MAX) return;
    for (unsigned i = 0; i < page->watched_count; i++)
        if (page->watched[i].user == user) return;
    page->watched[page->watched_count++] =
        (struct page_watch){(uint16_t)user, (uint16_t)(chat - page->chats)};
}

/* Subscribe to the presence of the users in page->watched, starting at index `at`. Sends one
 * request per chat. */
static void watch_from(struct page *page, unsigned action, unsigned at)
{
    char name[CROWD_NAME_BYTES];
    while (at < page->watched_count) {
        unsigned chat = page->watched[at].chat;
        struct buf out =
            request_begin(page, "pres.watch", (struct request){action, .chat = &page->chats[chat]});
        out_key(&out, "users");
        out_array(&out);
        for (; at < page->watched_count && page->watched[at].chat == chat; at++)
            out_string(&out, crowd_name_of(page->as.crowd, page->watched[at].user, name));
        out_array_end(&out);
        crowd_send(&page->as, &out);
    }
}

/* ---- receipts ---- */

static void marks_fired(struct env_timer *timer)
{
    struct page *page = CONTAINER_OF(timer, struct page, marks);
    for (struct page_chat *chat = page->chats; chat < page->chats + page->chats_count; chat++) {
        if (!chat->recv_unsent && !chat->read_unsent) continue;
        unsigned action = chat->read_awaited ? PAGE_READ : BACKGROUND;
        struct buf out = request_begin(page, "mark", (struct request){action, .chat = chat});
        if (chat->recv_unsent) out_key_uint(&out, "recv", chat->recv);
        if (chat->read_unsent) out_key_uint(&out, "read", chat->read);
        crowd_send(&page->as, &out);
        /* Both page_mark_read and request_begin have counted this receipt as pending. Count it only
         * once. */
        if (chat->read_awaited) page->waiting[PAGE_READ]--;
        chat->recv_unsent = chat->read_unsent = chat->read_awaited = false;
    }
}

static void marks_soon(struct page *page)
{
    if (!env_timer_started(&page->marks))
        env_timer_start(page->as.crowd->env, &page->marks, MARK_MS);
}

/* If `event` is a new message from another user, queue a delivery receipt for all events up to
 * `head`. */
static void mark_received(struct page *page, struct page_chat *chat, const struct value *event,
                          uint64_t head)
{
    if (chat->large || number_of(event, "s") <= chat->recv) return;
    if (!has_text(event, "k", "msg") || has_text(event, "u", page->as.name)) return;
    chat->recv = head;
    chat->recv_unsent = true;
    marks_soon(page);
}

bool page_mark_read(struct page *page, struct page_chat *chat)
{
    if (chat->seen <= chat->read) return false;
    chat->read = chat->seen;
    chat->read_unsent = true;
    marks_soon(page);
    if (page->waiting[PAGE_READ] > 0) return false;
    page->waiting[PAGE_READ]++;
    chat->read_awaited = true;
    return true;
}

/* ---- the chat list ---- */

void page_load(struct page *page)
{
    page->waiting[PAGE_LOAD] = 0;
    struct buf out = request_begin(page, "inbox", (struct request){PAGE_LOAD, REPLY_INBOX, NULL});
    if (page->as.iv.len > 0) out_key_string(&out, "iv", buf_bytes(&page->as.iv));
    out_key_uint(&out, "limit", INBOX_PAGE);
    crowd_send(&page->as, &out);
    profile_get(page, PAGE_LOAD, slice_str(page->as.name));
    for (unsigned i = 0; i < ARRAY_COUNT(SETTINGS); i++)
        if (page->features & 1U << i)
            request_send(page, SETTINGS[i], (struct request){.action = PAGE_LOAD});
    watch_from(page, PAGE_LOAD, 0);
}

static void hello_take(struct page *page, const struct value *ok)
{
    const struct value *feat = value_member(ok, "feat");
    page->as.keep_unread = true;
    page->as.epoch = value_integer(value_member(ok, "epoch"));
    page->features = 0;
    for (const struct value *at = NULL; (at = value_next(feat, at)) != NULL;)
        for (unsigned i = 0; i < ARRAY_COUNT(SETTINGS); i++)
            if (strcmp(value_string(at).data, SETTINGS[i]) == 0) page->features |= 1U << i;
    page_load(page);
}

/* For a direct chat, the sidebar also needs the other user's profile and presence. */
static void row_show(struct page *page, unsigned action, struct page_chat *chat)
{
    chat->listed = true;
    if (is_direct(chat)) {
        struct slice second = slice_str(chat->id + 2), first = slice_split(&second, '/');
        struct slice peer = crowd_number_of(first) == page->as.number ? second : first;
        unsigned at = page->watched_count;
        watch_add(page, chat, peer);
        watch_from(page, action, at);
        profile_get(page, action, peer);
    }
}

static void inbox_take(struct page *page, unsigned action, const struct value *inbox)
{
    const struct value *rows = value_member(inbox, "chats");
    struct slice iv = value_string(value_member(inbox, "iv"));
    if (iv.len > 0) buf_keep(&page->as.iv, iv);
    if (action == PAGE_LOAD) page->listed_count = value_count(rows);
    for (const struct value *row = NULL; (row = value_next(rows, row)) != NULL;) {
        struct page_chat *chat = chat_of(page, row);
        if (chat == NULL) continue;
        chat->head = number_of(row, "head");
        chat->large |= value_is(value_member(row, "large"), VALUE_TRUE);
        if (chat->recv < number_of(row, "recv")) chat->recv = number_of(row, "recv");
        if (chat->read < number_of(row, "read")) chat->read = number_of(row, "read");
        mark_received(page, chat, value_member(row, "last"), number_of(row, "head"));
        if (!chat->listed) row_show(page, action, chat);
    }
}

/* ---- an open chat ---- */

static void history_get(struct page *page, struct page_chat *chat, uint64_t first, uint64_t head)
{
    uint64_t count = head + 1 - first < HISTORY_PAGE ? head + 1 - first : HISTORY_PAGE;
    struct buf out = request_begin(page, "hist", (struct request){PAGE_OPEN, .chat = chat});
    out_key_uint(&out, "from", head + 1 - count);
    out_key_uint(&out, "limit", count);
    out_key_bool(&out, "hot", true);
    crowd_send(&page->as, &out);
}

void page_open(struct page *page, struct page_chat *chat)
{
    struct buf out = request_begin(page, "open", (struct request){PAGE_OPEN, REPLY_OPEN, chat});
    out_key_raw(&out, "from", slice_str("-1"));
    out_key_raw(&out, "what", slice_str("[\"ev\",\"mark\",\"note\"]"));
    crowd_send(&page->as, &out);
    if (chat->head > 0) history_get(page, chat, 1, chat->head);
}

static void open_take(struct page *page, struct page_chat *chat, const struct value *ok)
{
    chat->open = true;
    chat->seen = number_of(ok, "head");
    if (chat->seen != chat->head) history_get(page, chat, number_of(ok, "first"), chat->seen);
    if (is_direct(chat)) return;
    request_send(page, "chat.get", (struct request){PAGE_OPEN, .chat = chat});
    /* A response without receipts means that the group is large. The web client does not watch the
     * presence of a large group's members. */
    chat->large = value_count(value_member(ok, "marks")) == 0;
    enum reply reply = chat->large ? REPLY_IGNORED : REPLY_MEMBERS;
    struct buf out = request_begin(page, "chat.members", (struct request){PAGE_OPEN, reply, chat});
    out_key_uint(&out, "limit", MEMBERS_PAGE);
    crowd_send(&page->as, &out);
}

static void members_take(struct page *page, const struct page_chat *chat, const struct value *ok)
{
    const struct value *members = value_member(ok, "members");
    unsigned at = page->watched_count, others = 0;
    for (const struct value *member = NULL; (member = value_next(members, member)) != NULL;)
        if (!has_text(member, "u", page->as.name) && others++ < WATCHED_MEMBERS_MAX)
            watch_add(page, chat, value_string(value_member(member, "u")));
    watch_from(page, PAGE_OPEN, at);
}

static void event_take(struct page *page, const struct value *event)
{
    struct page_chat *chat = chat_of(page, event);
    if (chat == NULL || !chat->open) return;
    if (number_of(event, "s") != chat->seen + 1)
        page->handlers->failed(page, slice_str("an event was duplicated or lost"));
    chat->seen = number_of(event, "s");
    if (has_text(event, "k", "msg")) chat->message = chat->seen;
    mark_received(page, chat, event, chat->seen);
    if (!has_text(event, "u", page->as.name))
        page->handlers->event(page, chat, number_of(value_member(event, "b"), "due"));
    else if (chat->message == chat->seen)
        chat->read = chat->seen; /* Writing in a chat marks it as read. */
}

void page_typing(struct page *page, const struct page_chat *chat)
{
    struct buf out = {0};
    out_object(&out);
    out_key(&out, "note");
    out_object(&out);
    out_key_string(&out, "c", slice_str(chat->id));
    out_key_string(&out, "k", slice_str("typing"));
    out_key_raw(&out, "b", slice_str("{}"));
    crowd_send(&page->as, &out);
}

/* Before the first send to a chat after a reconnection, check whether the chat became encrypted in
 * the meantime, as the web client does. */
static void check_encryption(struct page *page, unsigned action, struct page_chat *chat)
{
    if (chat->resumed) request_send(page, "chat.get", (struct request){action, .chat = chat});
    chat->resumed = false;
}

void page_write(struct page *page, struct page_chat *chat, uint64_t due_us)
{
    check_encryption(page, PAGE_WRITE, chat);
    uint64_t id = request_id(page, (struct request){.action = PAGE_WRITE});
    crowd_message(&page->as, id, chat->id, ++chat->n, due_us);
}

void page_react(struct page *page, struct page_chat *chat)
{
    check_encryption(page, PAGE_REACT, chat);
    struct buf out = request_begin(page, "send", (struct request){PAGE_REACT, .chat = chat});
    out_key_uint(&out, "n", ++chat->n);
    out_key_string(&out, "k", slice_str("react"));
    out_key_uint(&out, "re", chat->message);
    out_key_raw(&out, "b", slice_str("{\"e\":\"\xf0\x9f\x91\x8d\",\"on\":true}"));
    crowd_send(&page->as, &out);
}

void page_view_profile(struct page *page, const char *user)
{
    profile_get(page, PAGE_VIEW_PROFILE, slice_str(user));
}

/* ---- the connection ---- */

/* Return the id of a successful response, {"i":ID,"ok":...}, or 0 for an error response. */
static uint64_t reply_id(struct slice line)
{
    const char *text = line.data;
    size_t at = strlen("{\"i\":");
    uint64_t id = 0;
    for (; at < line.len && text[at] != ','; at++)
        id = id * 10 + (uint64_t)(text[at] - '0');
    return at < line.len && crowd_line_is((struct slice){text + at, line.len - at}, "ok") ? id : 0;
}

static void reply_take(struct page *page, struct slice line)
{
    uint64_t id = reply_id(line);
    unsigned action = id & ID_MASK, reply = id >> ID_BITS & ID_MASK,
             chat = id >> 2 * ID_BITS & ID_MASK;
    if (id == 0 || action > BACKGROUND || chat >= page->chats_count) {
        page->handlers->failed(page, line);
        return;
    }
    if (id == CROWD_HELLO || reply != REPLY_IGNORED) {
        struct values values;
        const struct value *ok = value_member(crowd_read(page->as.crowd, line, &values), "ok");
        if (id == CROWD_HELLO) hello_take(page, ok);
        if (reply == REPLY_INBOX) inbox_take(page, action, ok);
        if (reply == REPLY_OPEN) open_take(page, &page->chats[chat], ok);
        if (reply == REPLY_MEMBERS) members_take(page, &page->chats[chat], ok);
        values_free(&values);
    }
    if (id == CROWD_HELLO || page->waiting[action] == 0) return;
    if (--page->waiting[action] == 0 && action != BACKGROUND) page->handlers->done(page, action);
}

void page_receive(struct page *page, struct slice line)
{
    if (page->handlers == NULL) return;
    struct values values;
    if (crowd_line_is(line, "i")) {
        reply_take(page, line);
    } else if (crowd_line_is(line, "ev")) {
        event_take(page, value_member(crowd_read(page->as.crowd, line, &values), "ev"));
        values_free(&values);
    } else if (crowd_line_is(line, "inbox")) {
        inbox_take(page, BACKGROUND,
                   value_member(crowd_read(page->as.crowd, line, &values), "inbox"));
        values_free(&values);
    } else if (crowd_line_is(line, "closed")) {
        page->handlers->failed(page, line);
    }
}

bool page_is_busy(const struct page *page)
{
    for (unsigned i = 0; i < ARRAY_COUNT(page->waiting); i++)
        if (page->waiting[i] > 0) return true;
    return env_timer_started(&page->marks);
}

void page_disconnected(struct page *page)
{
    struct buf *pos = &page->as.pos;
    env_timer_stop(page->as.crowd->env, &page->marks);
    memset(page->waiting, 0, sizeof(page->waiting));
    buf_free(pos);
    out_object(pos);
    for (struct page_chat *chat = page->chats; chat < page->chats + page->chats_count; chat++) {
        if (chat->open) out_key_uint(pos, chat->id, chat->seen);
        chat->read_awaited = false;
        chat->resumed = chat->open;
    }
    out_object_end(pos);
}

void page_init(struct page *page, const struct page_handlers *handlers, struct page_chat *chats,
               unsigned chats_count)
{
    CHECK(chats_count <= ID_MASK + 1);
    page->handlers = handlers;
    page->chats = chats;
    page->chats_count = chats_count;
    env_timer_init(&page->marks, marks_fired);
}

void page_close(struct page *page)
{
    page->handlers = NULL;
    env_timer_stop(page->as.crowd->env, &page->marks);
    buf_free(&page->as.pos);
    buf_free(&page->as.iv);
}
