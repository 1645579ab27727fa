/* admin/users/people.c -- see people.h. */
#include "admin/users/people.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/login.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

enum { SUGGESTIONS_MAX = 5 }; /* How many similar users an error message lists. */

char *person_text(const struct person_view *person)
{
    struct buf text = {0};
    if (person->name != NULL) {
        escape_text(slice_str(person->name), &text);
        buf_put(&text, " (", 2);
    }
    buf_str(&text, person->id);
    buf_put(&text, ")", person->name == NULL ? 0 : 1);
    char *copy = mem_string(buf_bytes(&text));
    buf_free(&text);
    return copy;
}

int person_result(const struct person_view *person, const char *result)
{
    char *name = person_text(person);
    int rv = output_result(json_pack("{s:s}", "user", person->id), "%s %s\n", name, result);
    free(name);
    return rv;
}

/* Add the user whose login is `typed` to the page, unless already listed. */
static int add_login(struct cli_link *link, const char *typed, struct people_named *page)
{
    struct login_holders holders;
    int err = login_find_holders(link->task, slice_str(typed), &holders);
    for (unsigned at = 0; err == 0 && at < holders.count && page->count < PAGE_PEOPLE; at++) {
        bool there = false;
        for (unsigned i = 0; i < page->count; i++)
            there |= slice_is(holders.users[at], page->people[i].id);
        if (there) continue;
        struct person_view *person = &page->people[page->count++];
        person->id[key_join(person->id, ID_BYTES_MAX, "", holders.users[at]).len] = '\0';
        err = people_read(link->task, person, 1);
    }
    return err;
}

static int refuse(const char *typed, const char *why, const struct people_named *page)
{
    struct buf list = {0};
    for (unsigned i = 0; i < page->count && i < SUGGESTIONS_MAX; i++) {
        char *text = person_text(&page->people[i]);
        buf_put(&list, i == 0 ? ": " : ", ", 2);
        buf_str(&list, text);
        free(text);
    }
    if (page->count > SUGGESTIONS_MAX || page->more) buf_put(&list, " ...", 4);
    buf_u8(&list, 0);
    int rv = cli_fail(EXIT_FAILED, "%.80s %s%s", typed, why, (const char *)list.data);
    buf_free(&list);
    return rv;
}

/* How to treat an argument that is not a known user id. With every policy but NEW_ID_NEVER, an
 * argument that matches nobody is accepted as a new user's id. */
enum new_id_policy {
    NEW_ID_NEVER,
    /* An exact login or name selects that user. A mere prefix of a name is an error. */
    NEW_ID_NOT_PREFIX,
    NEW_ID_NOT_NAME, /* An exact login or name is an error if it is also a valid id. */
    NEW_ID_OR_NAME   /* An exact login or name selects that user. */
};

/* Search names and logins for `typed`, which is not a known id. With NEW_ID_NOT_NAME, if `typed` is
 * a valid id, only suggest a matching user in an error message. The operator may mean a new user's
 * id, and an impostor could have chosen that id as their name. */
static int find_named(struct cli_link *link, const char *typed, enum new_id_policy policy,
                      struct people_named *page, struct person_view *out)
{
    bool may_be_new = policy != NEW_ID_NEVER && id_valid(slice_str(typed));
    int err = people_by_name(link->task, slice_str(typed), true, page);
    if (err == 0) err = add_login(link, typed, page);
    unsigned exact = page->count;
    if (err == 0 && exact == 0 && (!may_be_new || policy == NEW_ID_NOT_PREFIX))
        err = people_by_name(link->task, slice_str(typed), false, page);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    if (exact > 1) return refuse(typed, "matches several users; use one of their ids", page);
    if (exact == 1 && may_be_new && policy == NEW_ID_NOT_NAME)
        return refuse(typed, "is not a user id; use the id of this user", page);
    if (exact == 0 && page->count > 0)
        return refuse(typed, "matches no user exactly; similar users", page);
    if (exact == 0 && !may_be_new)
        return cli_fail(EXIT_FAILED, "no user matches \"%.80s\" (searched ids, logins and names)",
                        typed);
    if (exact == 1) {
        *out = page->people[0];
        page->people[0] = (struct person_view){.known = true};
    }
    return 0;
}

/* Reject an id that is also another user's login or name. The id may not belong to a real person,
 * because a message to an unknown id creates a user with that id. */
static int check_unambiguous(struct cli_link *link, struct people_named *page,
                             const struct person_view *known)
{
    char why[2 * ID_BYTES_MAX + 80];
    int err = people_by_name(link->task, slice_str(known->id), true, page);
    if (err == 0) err = add_login(link, known->id, page);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    bool ambiguous = false;
    for (unsigned i = 0; i < page->count; i++)
        ambiguous |= strcmp(page->people[i].id, known->id) != 0;
    snprintf(why, sizeof(why),
             "is ambiguous; write u/%s for the user with this id, or use the id of", known->id);
    return ambiguous ? refuse(known->id, why, page) : 0;
}

static int find(struct cli_link *link, const char *typed, enum new_id_policy policy,
                struct person_view *out)
{
    bool exact = starts_with(typed, USER_STREAM) && id_valid(slice_str(typed + 2));
    const char *id = exact ? typed + 2 : typed;
    *out = (struct person_view){.known = false};
    if (id_valid(slice_str(id))) {
        memcpy(out->id, id, strlen(id));
        int err = people_read(link->task, out, 1);
        if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    }
    if (exact && !out->known && policy == NEW_ID_NEVER)
        return cli_fail(EXIT_FAILED, "no user has the id %s", id);
    /* Account and bot ids are random, so they are never ambiguous. */
    if (exact || (out->known && (out->joined_ms > 0 || id_is_bot(slice_str(id))))) return 0;
    struct people_named *page = mem_zero(sizeof(*page));
    int rv = out->known ? check_unambiguous(link, page, out)
                        : find_named(link, typed, policy, page, out);
    people_free(page->people, page->count);
    free(page);
    return rv;
}

int people_find(struct cli_link *link, const char *typed, bool allow_new, struct person_view *out)
{
    return find(link, typed, allow_new ? NEW_ID_NOT_NAME : NEW_ID_NEVER, out);
}

int people_find_to_restrict(struct cli_link *link, const char *typed, struct person_view *out)
{
    return find(link, typed, NEW_ID_NOT_PREFIX, out);
}

int people_find_any(struct cli_link *link, const char *typed, struct person_view *out)
{
    return find(link, typed, NEW_ID_OR_NAME, out);
}
