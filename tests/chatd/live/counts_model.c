/* tests/chatd/live/counts_model.c -- see counts_model.h. */
#include "tests/chatd/live/counts_model.h"

#include <stdlib.h>
#include <string.h>

#include "log/base/base.h"

static json_int_t number(const json_t *event, const char *key)
{
    return json_integer_value(json_object_get(event, key));
}

static uint32_t bit(int user)
{
    return 1U << user;
}

/* Convert names to a set of users. `@all` and `@here` expand to `everybody`. */
static uint32_t users_of(const json_t *names, uint32_t everybody)
{
    uint32_t users = 0;
    const json_t *name;
    size_t i;
    json_array_foreach(names, i, name)
    {
        const char *text = json_string_value(name);
        users |= text[0] == '@' ? everybody : bit(model_user(text));
    }
    return users;
}

static uint32_t members_of(const struct model_chat *chat)
{
    uint32_t members = 0;
    for (int user = 0; user < MODEL_USERS; user++)
        if (chat->users[user].member) members |= bit(user);
    return members;
}

static struct model_event *event_at(struct model_chat *chat, json_int_t seq)
{
    CHECK(seq >= 1 && seq <= chat->head);
    return &chat->events[seq - 1];
}

/* Update a thread's followers after a reply. The root's author, repliers and mentioned users follow
 * the thread unless they have opted out. In a direct chat, both users follow it. */
static void apply_thread_reply(struct model_chat *chat, struct model_event *event)
{
    struct model_event *root = event_at(chat, event->thread);
    uint32_t part = (event->notified | bit(root->user) | bit(event->user)) & members_of(chat);
    if (chat->id[0] == 'd') part = members_of(chat);
    for (int user = 0; user < MODEL_USERS; user++)
        if (chat->users[user].joined <= event->thread)
            part |= bit(user) & root->named & members_of(chat);
    root->named = 0;
    root->following |= part & ~root->asked;
    root->asked |= part;
    event->notified |= root->following;
}

static void joined(struct model_chat *chat, int user)
{
    struct model_user *who = &chat->users[user];
    if (who->member) return;
    *who = (struct model_user){.member = true, .joined = chat->head, .recv = who->recv};
    who->recv = who->read = chat->head;
}

static void apply_membership(struct model_chat *chat, const json_t *event, bool join)
{
    uint32_t users = users_of(json_object_get(json_object_get(event, "b"), "users"), 0);
    for (int user = 0; user < MODEL_USERS; user++) {
        if ((users & bit(user)) == 0) continue;
        if (join)
            joined(chat, user);
        else
            chat->users[user].member = false;
    }
}

/* A direct chat is created by its first message. */
static void create_direct_chat(struct model_chat *chat)
{
    chat->users[model_user(chat->id + 2)].member = true;
    chat->users[model_user(strchr(chat->id + 2, '/') + 1)].member = true;
}

void model_event(struct model_chat *chat, json_t *event)
{
    const char *kind = json_string_value(json_object_get(event, "k"));
    CHECK(number(event, "s") == chat->head + 1);
    if (chat->head == 0 && chat->id[0] == 'd') create_direct_chat(chat);
    if (chat->head == chat->capacity) {
        chat->capacity = chat->capacity * 2 + 256;
        chat->events = mem_resize(chat->events, (size_t)chat->capacity * sizeof(*chat->events));
    }
    chat->head++;
    struct model_event *last = event_at(chat, chat->head);
    *last = (struct model_event){
        .user = model_user(json_string_value(json_object_get(event, "u"))),
        .thread = number(event, "th"),
    };
    last->message = strcmp(kind, "msg") == 0;
    last->counted = last->message && last->thread == 0;
    if (strcmp(kind, "call") == 0) last->counted = number(event, "re") == 0;
    if (last->message) {
        last->notified = users_of(json_object_get(event, "ment"), last->thread == 0 ? ~0U : 0) |
                         users_of(json_object_get(json_object_get(event, "b"), "mentions"), 0);
        last->named = users_of(json_object_get(event, "ment"), 0);
        if (last->thread != 0) apply_thread_reply(chat, last);
    }
    if (last->counted) model_mark(chat, last->user, chat->head, chat->head);
    if (strcmp(kind, "join") == 0) apply_membership(chat, event, true);
    if (strcmp(kind, "leave") == 0 || strcmp(kind, "kick") == 0)
        apply_membership(chat, event, false);
}

void model_mark(struct model_chat *chat, int user, json_int_t recv, json_int_t read)
{
    struct model_user *who = &chat->users[user];
    if (read > who->read) who->read = read;
    if (recv > who->recv) who->recv = recv;
    if (read > who->recv) who->recv = read;
}

void model_follow(struct model_chat *chat, int user, json_int_t root, bool follow)
{
    struct model_event *event = event_at(chat, root);
    event->asked |= bit(user);
    event->following = follow ? event->following | bit(user) : event->following & ~bit(user);
}

struct model_row model_row(const struct model_chat *chat, int user)
{
    const struct model_user *who = &chat->users[user];
    struct model_row row = {
        .listed = who->member,
        .head = chat->head,
        .recv = who->recv,
        .read = who->read,
        .mute = who->mute,
        .pin = who->pin,
        .hide = who->hide,
        .unseen = who->unseen && who->read <= who->unseen_at,
    };
    if (!who->member) return (struct model_row){.listed = false};
    for (json_int_t seq = 1; seq <= chat->head; seq++) {
        const struct model_event *event = &chat->events[seq - 1];
        if (event->counted && seq > who->hidden_at) row.hide = false;
        if (seq <= who->read || seq < chat->first || event->user == user) continue;
        row.unread += event->counted;
        row.ment += (event->notified & bit(user)) != 0;
        if ((event->notified & bit(user)) != 0 && seq > who->hidden_at) row.hide = false;
    }
    if (row.ment > MODEL_MENTIONS_MAX) row.ment = MODEL_MENTIONS_MAX;
    if (row.unread < row.ment) row.unread = row.ment;
    return row;
}

void model_free(struct model_chat *chat)
{
    free(chat->events);
    *chat = (struct model_chat){.head = 0};
}
