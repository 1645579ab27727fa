/* chatd/bots/apps/slack_api_users.c -- the methods users.*; see slack_api.h. */
#include "chatd/accounts/address.h"
#include "chatd/bots/apps/slack_api.h"

/* `name` is the id, because apps use it for authorization, and anyone can take any display name. */
static json_t *user_of(const json_t *user)
{
    const char *id = json_member_text(user, "u"), *name = json_member_text(user, "name");
    if (name[0] == '\0') name = id;
    json_t *profile = json_pack("{s:s, s:s, s:s, s:s, s:O*, s:s}", "real_name", name,
                                "display_name", name, "title", json_member_text(user, "title"),
                                "status_text", json_member_text(user, "status"), "email",
                                json_object_get(user, "email"), "team", SLACK_TEAM);
    return json_pack("{s:s, s:s, s:s, s:s, s:b, s:b, s:b, s:O*, s:o}", "id", id, "team_id",
                     SLACK_TEAM, "name", id, "real_name", name, "deleted",
                     slack_flag(user, "deactivated"), "is_bot", id_is_bot(slice_str(id)),
                     "is_restricted", slack_flag(user, "guest"), "tz", json_object_get(user, "tz"),
                     "profile", profile);
}

static bool describe_user(struct api_call *call, const json_t *user)
{
    json_object_set_new(call->result, "user", user_of(user));
    return true;
}

/* The bot's own user.get decides whether it may see the user and the address. */
static json_t *get_user(struct api_call *call, struct slice id, const char *missing)
{
    return api_ask(call, "user.get",
                   json_pack("{s:o, s:b}", "user", slack_string(id), "email", true), missing);
}

static bool user_info(struct api_call *call)
{
    struct slice id = api_text(call, "user");
    int err = id_valid(id) ? api_check_user(call->task, id) : ERR_NOT_FOUND;
    if (err != 0)
        return err == ERR_NOT_FOUND ? api_fail(call, "user_not_found", NULL)
                                    : api_unavailable(call);
    const json_t *user = get_user(call, id, "user_not_found");
    return user != NULL && describe_user(call, user);
}

static bool look_up_by_email(struct api_call *call)
{
    struct address_holder owner;
    bool visible;
    int err = address_is_visible(call->task, call->bot, &visible);
    if (err == 0 && !visible) return api_fail(call, "missing_scope", NULL);
    if (err == 0) err = address_find_owner(call->task, api_text(call, "email"), &owner);
    if (err == ERR_NOT_FOUND) return api_fail(call, "users_not_found", NULL);
    if (err != 0) return api_unavailable(call);
    const json_t *user = get_user(call, owner.user, "users_not_found");
    if (user == NULL) return false;
    if (json_object_get(user, "email") == NULL) return api_fail(call, "users_not_found", NULL);
    return describe_user(call, user);
}

static bool list_users(struct api_call *call)
{
    enum { PAGE_USERS = 100 };
    struct slice from = api_text(call, "cursor");
    json_t *fields = json_pack("{s:I}", "limit", api_number(call, "limit", PAGE_USERS, PAGE_USERS));
    if (from.len > 0) slack_set(fields, "from", from);
    const json_t *page =
        api_ask(call, "user.find", fields, from.len > 0 ? "invalid_cursor" : "missing_scope");
    const json_t *found = json_object_get(page, "users");
    json_t *members = json_array();
    json_object_set_new(call->result, "members", members);
    for (size_t i = 0; i < json_array_size(found); i++) {
        const json_t *user =
            get_user(call, json_member_slice(json_array_get(found, i), "u"), "internal_error");
        if (user == NULL) return false;
        json_array_append_new(members, user_of(user));
    }
    api_set_cursor(call, json_member_slice(page, "next"));
    return page != NULL;
}

const struct api_method API_USER_METHODS[] = {
    {"users.info", user_info, " user ", false},
    {"users.list", list_users, " cursor limit ", false},
    {"users.lookupByEmail", look_up_by_email, " email ", false},
    {0},
};
