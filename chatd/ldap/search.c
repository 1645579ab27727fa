/* chatd/ldap/search.c -- see search.h.
 *
 * Logins and the periodic LDAP sync run the same searches, so they cannot disagree about who has
 * access. Only one term of the filter differs. A login makes one more check, in
 * check_hidden_guest. */
#include "chatd/ldap/search.h"

#include <stdio.h>
#include <stdlib.h>
#include <unicase.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

#define AD_CAPABILITY "1.2.840.113556.1.4.800"
#define AD_NESTED_MEMBER "memberOf:1.2.840.113556.1.4.1941:"
#define AD_CONTAINS "member:1.2.840.113556.1.4.1941:"
#define AD_EPOCH_MS INT64_C(-11644473600000) /* AD times are 100 ns units since 1601. */
enum { AD_TICKS_PER_MS = 10000, AD_DISABLED = 2, PAGE_ENTRIES = 500 };

enum attribute {
    ID,
    LOGIN,
    EMAIL,
    PRINCIPAL,
    DISPLAY_NAME,
    COMMON_NAME,
    FLAGS,
    EXPIRY,
    ATTRIBUTES
};

static const struct dialect {
    const char *people;
    const char *attributes[ATTRIBUTES + 1];
} STANDARD = {"(objectClass=person)", {"entryUUID", "uid", "mail", "mail", "displayName", "cn"}},
  /* Filter on objectCategory as well, because computer accounts also have objectClass=user. */
    ACTIVE_DIRECTORY = {"(objectCategory=person)(objectClass=user)",
                        {"objectGUID", "sAMAccountName", "mail", "userPrincipalName", "displayName",
                         "cn", "userAccountControl", "accountExpires"}};

struct search_state {
    struct ldap_link *link;
    struct ldap_request *request;
    const struct dialect *dialect;
    int64_t now_ms;
    struct buf *people;
    bool is_guest_group;      /* The group that is being read is ldap-guests. */
    bool group_found;         /* The entry is an Active Directory group, not a container. */
    struct buf members;       /* The group's members, as an array of owned, normalized DNs. */
    struct ldap_group *group; /* The group being read; NULL for ldap-admins and ldap-guests. */
    struct named_person {
        char *dn; /* Normalized and owned. It must be the first field, for compare_texts. */
        struct ldap_person *person;
    } * by_dn; /* All people, sorted by DN. Built when the first group's members are matched. */
};

/* ---- searching ---- */

struct search {
    const char *base;
    int scope;
    const char *filter; /* Optional. */
    const char *const *attributes;
    /* Called for each entry. On failure, it sets the request's problem and returns false. */
    bool (*each)(struct search_state *state, LDAPMessage *entry);
    enum ldap_problem problem;
    const char *failure;
};

/* Report a failed search. The message names the DN, because a typo in it is the most likely
 * cause. */
static bool fail_search(struct search_state *state, const struct search *search, int code)
{
    char what[LDAP_WHY_BYTES];
    snprintf(what, sizeof(what), "%s%s%.256s", search->failure, search->base[0] != '\0' ? " " : "",
             search->base);
    bool missing = code == LDAP_NO_SUCH_OBJECT && search->problem == PROBLEM_GROUP;
    return ldap_link_fail(state->link, missing ? PROBLEM_NO_GROUP : search->problem, what, code);
}

/* Replace the paging cookie with the one for the next page. It is empty after the last page. */
static int next_cookie(LDAP *ldap, LDAPMessage *page, struct berval *cookie)
{
    LDAPControl **controls = NULL;
    ber_int_t estimate;
    ber_memfree(cookie->bv_val);
    *cookie = (struct berval){0};
    int code = ldap_parse_result(ldap, page, NULL, NULL, NULL, NULL, &controls, 0);
    LDAPControl *paging = ldap_control_find(LDAP_CONTROL_PAGEDRESULTS, controls, NULL);
    if (paging != NULL) code = ldap_parse_pageresponse_control(ldap, paging, &estimate, cookie);
    ldap_controls_free(controls);
    return code;
}

static bool read_page(struct search_state *state, const struct search *search,
                      struct berval *cookie)
{
    LDAP *ldap = state->link->ldap;
    LDAPControl *controls[2] = {NULL};
    LDAPMessage *page = NULL;
    bool subtree = search->scope == LDAP_SCOPE_SUBTREE;
    int code = subtree ? ldap_create_page_control(ldap, PAGE_ENTRIES, cookie, 0, controls) : 0;
    if (code == LDAP_SUCCESS)
        code = ldap_search_ext_s(ldap, search->base, search->scope, search->filter,
                                 (char **)(uintptr_t)search->attributes, 0, controls, NULL, NULL,
                                 LDAP_PEOPLE_MAX, &page);
    if (code == LDAP_SUCCESS) code = next_cookie(ldap, page, cookie);
    bool ok = code == LDAP_SUCCESS || fail_search(state, search, code);
    for (LDAPMessage *entry = ok ? ldap_first_entry(ldap, page) : NULL; ok && entry != NULL;
         entry = ldap_next_entry(ldap, entry))
        ok = search->each(state, entry);
    ldap_msgfree(page);
    ldap_control_free(controls[0]);
    return ok;
}

/* Read all pages of a search. The loop is bounded by the connection's timeout. */
static bool run_search(struct search_state *state, struct search search)
{
    struct berval cookie = {0};
    bool ok;
    do {
        ok = read_page(state, &search, &cookie);
    } while (ok && cookie.bv_len > 0);
    ber_memfree(cookie.bv_val);
    return ok;
}

/* Append an equality term to the filter, escaping every byte of the value (RFC 4515, section 3).
 * All values must go through this function. */
static void put_term(struct buf *filter, const char *attribute, struct slice value)
{
    buf_printf(filter, "(%s=", attribute);
    for (size_t i = 0; i < value.len; i++)
        buf_printf(filter, "\\%02x", ((const uint8_t *)value.data)[i]);
    buf_u8(filter, ')');
}

/* Search for the people that the request names. If `group` is not NULL, only its members match. */
static bool search_people(struct search_state *state, const char *group,
                          bool (*each)(struct search_state *state, LDAPMessage *entry))
{
    const struct ldap_request *request = state->request;
    const char *const *names = state->dialect->attributes, *users = request->settings->users;
    struct buf filter = {0};
    buf_str(&filter, "(&");
    if (request->question == ASK_BY_ID) put_term(&filter, names[ID], request->value);
    if (request->question == ASK_BY_LOGIN) {
        buf_str(&filter, "(|");
        for (enum attribute i = LOGIN; i <= PRINCIPAL; i++)
            put_term(&filter, names[i], request->value);
        buf_u8(&filter, ')');
    }
    buf_printf(&filter, "%s%s", state->dialect->people, users != NULL ? users : "");
    if (group != NULL) put_term(&filter, AD_NESTED_MEMBER, slice_str(group));
    buf_put(&filter, ")", sizeof(")"));
    bool ok = run_search(state, (struct search){request->settings->base, LDAP_SCOPE_SUBTREE,
                                                (const char *)filter.data, names, each,
                                                PROBLEM_SEARCH, "cannot search ldap-base"});
    buf_free(&filter);
    return ok;
}

/* ---- people ---- */

static struct slice slice_of(const struct berval *value)
{
    return (struct slice){value->bv_val, value->bv_len};
}

/* Return an attribute's first value, truncated to fit `out`, or an empty slice if it has none. */
static struct slice value_of(const struct search_state *state, LDAPMessage *entry,
                             enum attribute attribute, char out[LDAP_TEXT_BYTES_MAX])
{
    const char *name = state->dialect->attributes[attribute];
    struct berval **values =
        name == NULL ? NULL : ldap_get_values_len(state->link->ldap, entry, name);
    struct slice value = {out, values != NULL && values[0] != NULL ? values[0]->bv_len : 0};
    if (value.len > LDAP_TEXT_BYTES_MAX) value.len = LDAP_TEXT_BYTES_MAX;
    if (value.len > 0) memcpy(out, values[0]->bv_val, value.len);
    ldap_value_free_len(values);
    if (attribute == ID) return value;
    value.len = utf8_valid_bytes(value);
    for (size_t i = 0; i < value.len; i++)
        if ((uint8_t)out[i] < ' ' || out[i] == '\x7f') out[i] = ' ';
    return value;
}

/* Whether the account is disabled or expired; Active Directory still lists such accounts. An expiry
 * of 0 or INT64_MAX means "never". */
static bool is_disabled(const struct search_state *state, const struct slice values[ATTRIBUTES])
{
    int64_t expiry = slice_integer(values[EXPIRY]);
    return (slice_integer(values[FLAGS]) & AD_DISABLED) != 0 ||
           (expiry > 0 && AD_EPOCH_MS + expiry / AD_TICKS_PER_MS <= state->now_ms);
}

static void list_aliases(const struct search_state *state, LDAPMessage *entry, struct buf *out)
{
    enum { VALUES_MAX = 16 }; /* For each attribute. */
    const char *const *names = state->dialect->attributes;
    buf_reserve(out, 1);
    for (enum attribute i = LOGIN; i <= PRINCIPAL && strcmp(names[i], names[i - 1]) != 0; i++) {
        struct berval **values = ldap_get_values_len(state->link->ldap, entry, names[i]);
        for (unsigned at = 0; values != NULL && at < VALUES_MAX && values[at] != NULL; at++) {
            struct slice value = slice_of(values[at]);
            if (value.len == 0 || value.len > LDAP_TEXT_BYTES_MAX ||
                utf8_valid_bytes(value) < value.len || memchr(value.data, '\n', value.len) != NULL)
                continue;
            buf_append(out, value);
            buf_u8(out, '\n');
        }
        ldap_value_free_len(values);
    }
}

static void append_person(struct buf *people, struct ldap_person person, const char *dn)
{
    struct slice *parts[] = {&person.id, &person.login, &person.name, &person.email,
                             &person.aliases};
    size_t at = strlen(dn) + 1, bytes = at;
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        bytes += parts[i]->len;
    person.dn = memcpy(mem_alloc(bytes), dn, at);
    for (size_t i = 0; i < ARRAY_COUNT(parts); at += parts[i++]->len)
        parts[i]->data = memcpy(person.dn + at, parts[i]->data, parts[i]->len);
    buf_put(people, &person, sizeof(person));
}

static bool add_person(struct search_state *state, LDAPMessage *entry)
{
    char memory[ATTRIBUTES][LDAP_TEXT_BYTES_MAX];
    struct slice values[ATTRIBUTES];
    bool ad = state->request->active_directory;
    for (enum attribute i = 0; i < ATTRIBUTES; i++)
        values[i] = value_of(state, entry, i, memory[i]);
    if (values[ID].len == 0 || (ad && values[FLAGS].len == 0))
        return ldap_link_fail(state->link, PROBLEM_ATTRIBUTE,
                              ad ? "cannot read a person's objectGUID or userAccountControl"
                                 : "cannot read a person's entryUUID",
                              0);
    if (ad && is_disabled(state, values)) return true;
    if (state->people->len == LDAP_PEOPLE_MAX * sizeof(struct ldap_person))
        return ldap_link_fail(state->link, PROBLEM_SEARCH, "too many people match ldap-users", 0);
    struct buf aliases = {0};
    list_aliases(state, entry, &aliases);
    const struct ldap_person person = {
        .id = values[ID],
        .login = values[values[LOGIN].len > 0 ? LOGIN : EMAIL],
        .name = values[values[DISPLAY_NAME].len > 0 ? DISPLAY_NAME : COMMON_NAME],
        .email = values[EMAIL],
        .aliases = buf_bytes(&aliases)};
    char *dn = ldap_get_dn(state->link->ldap, entry);
    append_person(state->people, person, dn != NULL ? dn : "");
    buf_free(&aliases);
    ldap_memfree(dn);
    return true;
}

static int compare_ids(const void *one, const void *other)
{
    const struct slice *a = one, *b = other;
    return a->len == b->len ? memcmp(a->data, b->data, a->len) : a->len < b->len ? -1 : 1;
}

struct ldap_person *ldap_person_find(const struct ldap_request *request, struct slice id)
{
    if (request->people_count == 0) return NULL;
    return bsearch(&id, request->people, request->people_count, sizeof(*request->people),
                   compare_ids);
}

void ldap_people_free(void *people)
{
    struct buf *array = people;
    for (size_t i = 0; i < array->len / sizeof(struct ldap_person); i++)
        free(((struct ldap_person *)array->data)[i].dn);
    buf_free(array);
}

/* ---- groups ---- */

static void add_to_group(const struct search_state *state, struct ldap_person *person)
{
    if (person == NULL) return;
    size_t at = (size_t)(person - state->request->people);
    if (state->group != NULL)
        state->group->members->data[at / 8] |= (uint8_t)(1U << at % 8);
    else
        *(state->is_guest_group ? &person->guest : &person->admin) = true;
}

bool ldap_group_has(const struct ldap_request *request, const struct ldap_group *group,
                    const struct ldap_person *person)
{
    size_t at = (size_t)(person - request->people);
    return group->complete && (group->members->data[at / 8] & 1U << at % 8) != 0;
}

static bool add_nested_member(struct search_state *state, LDAPMessage *entry)
{
    char id[LDAP_TEXT_BYTES_MAX];
    add_to_group(state, ldap_person_find(state->request, value_of(state, entry, ID, id)));
    return true;
}

/* Return a copy of the DN with normalized case, spacing and escaping. The caller frees it. */
static char *normalize_dn(const char *dn)
{
    char *plain = NULL;
    size_t bytes;
    (void)ldap_dn_normalize(dn, LDAP_DN_FORMAT_LDAP, &plain,
                            LDAP_DN_FORMAT_LDAPV3 | LDAP_DN_PRETTY);
    if (plain != NULL) dn = plain;
    uint8_t *lower =
        u8_tolower((const uint8_t *)dn, strlen(dn) + 1, NULL, UNINORM_NFKC, NULL, &bytes);
    CHECK(lower != NULL);
    ldap_memfree(plain);
    return (char *)lower;
}

static const char *const MEMBER_ATTRIBUTES[] = {"member", "uniqueMember", NULL};

static bool add_members(struct search_state *state, LDAPMessage *group)
{
    struct berval **type = ldap_get_values_len(state->link->ldap, group, "groupType");
    state->group_found = type != NULL;
    ldap_value_free_len(type);
    for (const char *const *name = MEMBER_ATTRIBUTES; *name != NULL; name++) {
        struct berval **values = ldap_get_values_len(state->link->ldap, group, *name);
        for (size_t i = 0; values != NULL && values[i] != NULL; i++) {
            char *dn = normalize_dn(values[i]->bv_len > 0 ? values[i]->bv_val : "");
            buf_put(&state->members, &dn, sizeof(dn));
        }
        ldap_value_free_len(values);
    }
    return true;
}

static int compare_texts(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

static void match_members(struct search_state *state, char **members, size_t count)
{
    struct ldap_person *people = state->request->people;
    size_t people_count = state->request->people_count, bytes = sizeof(*state->by_dn);
    if (people_count == 0) return;
    if (state->by_dn == NULL) {
        state->by_dn = mem_alloc(people_count * bytes);
        for (size_t i = 0; i < people_count; i++)
            state->by_dn[i] = (struct named_person){normalize_dn(people[i].dn), &people[i]};
        qsort(state->by_dn, people_count, bytes, compare_texts);
    }
    const struct named_person *first = state->by_dn, *end = first + people_count;
    for (size_t i = 0; i < count; i++) {
        const struct named_person *at =
            bsearch(&members[i], first, people_count, bytes, compare_texts);
        if (at == NULL) continue;
        /* Add every match, because distinct DNs may normalize to the same string. */
        while (at > first && strcmp(at[-1].dn, members[i]) == 0)
            at--;
        for (; at < end && strcmp(at->dn, members[i]) == 0; at++)
            add_to_group(state, at->person);
    }
}

/* Read a group's members. Fail if the group is missing or hidden, because treating ldap-guests as
 * empty would turn all guests into full members. A standard LDAP group always has a member, so a
 * group that looks empty must be hidden. */
static bool read_group(struct search_state *state, const char *dn, bool is_guest_group)
{
    static const char *const WANTED[] = {"member", "uniqueMember", "groupType", NULL};
    const char *failure = is_guest_group ? "cannot read the members of ldap-guests"
                                         : "cannot read the members of ldap-admins";
    bool ad = state->request->active_directory;
    if (dn == NULL) return true;
    state->is_guest_group = is_guest_group;
    state->group_found = false;
    const struct search search = {dn,          LDAP_SCOPE_BASE, NULL,   WANTED,
                                  add_members, PROBLEM_GROUP,   failure};
    bool ok = run_search(state, search);
    char **members = (char **)state->members.data;
    size_t count = state->members.len / sizeof(*members);
    if (ok && count > 0) match_members(state, members, count);
    if (ok && ad && state->group_found)
        ok = search_people(state, dn, add_nested_member);
    else if (ok && count == 0)
        ok = fail_search(state, &search, LDAP_SUCCESS);
    for (size_t i = 0; i < count; i++)
        free(members[i]);
    buf_free(&state->members);
    return ok;
}

static void read_extra_groups(struct search_state *state)
{
    struct ldap_request *request = state->request;
    size_t bytes = request->people_count / 8 + 1;
    for (size_t i = 0; i < request->groups_count; i++) {
        struct ldap_group *group = state->group = &request->groups[i];
        group->members->len = 0;
        memset(buf_grow(group->members, bytes), 0, bytes);
        group->complete = !state->link->timed_out && read_group(state, group->dn, false);
        request->problem = PROBLEM_NONE;
    }
}

static bool mark_guest(struct search_state *state, LDAPMessage *group)
{
    (void)group;
    state->request->people[0].guest = true;
    return true;
}

/* Ask the server directly whether ldap-guests contains the person, in case `read_group` missed
 * them. Active Directory can hide a member in two ways. It treats an unreadable memberOf attribute
 * as empty, and it returns only part of a large group's member list. Logins make this check because
 * they may create an account. The periodic sync skips it, because it would cost one search per
 * person. */
static void check_hidden_guest(struct search_state *state)
{
    static const char *const NONE[] = {LDAP_NO_ATTRS, NULL};
    const struct ldap_request *request = state->request;
    struct buf filter = {0};
    if (!request->active_directory || request->settings->guests == NULL) return;
    if (request->people_count != 1 || request->people[0].guest) return;
    put_term(&filter, AD_CONTAINS, slice_str(request->people[0].dn));
    buf_u8(&filter, 0);
    (void)run_search(state, (struct search){request->settings->guests, LDAP_SCOPE_BASE,
                                            (const char *)filter.data, NONE, mark_guest,
                                            PROBLEM_GROUP, "cannot search ldap-guests"});
    buf_free(&filter);
}

/* ---- running a request ---- */

static const char *const CAPABILITIES[] = {"supportedCapabilities", NULL};

static bool choose_dialect(struct search_state *state, LDAPMessage *root)
{
    struct berval **values = ldap_get_values_len(state->link->ldap, root, CAPABILITIES[0]);
    for (size_t i = 0; values != NULL && values[i] != NULL; i++)
        if (slice_is(slice_of(values[i]), AD_CAPABILITY)) state->dialect = &ACTIVE_DIRECTORY;
    ldap_value_free_len(values);
    return true;
}

void ldap_people_read(struct ldap_link *link, int64_t now_ms, struct buf *people)
{
    struct ldap_request *request = link->request;
    const struct ldap_settings *settings = request->settings;
    struct search_state state = {
        .link = link, .request = request, .dialect = &STANDARD, .now_ms = now_ms, .people = people};
    int code = ldap_link_bind(link, settings->bind_dn, slice_str(settings->password));
    if (code != LDAP_SUCCESS) {
        (void)ldap_link_fail(link, PROBLEM_SERVICE_ACCOUNT, "cannot bind as ldap-bind-dn", code);
        return;
    }
    if (!run_search(&state, (struct search){"", LDAP_SCOPE_BASE, NULL, CAPABILITIES, choose_dialect,
                                            PROBLEM_ATTRIBUTE, "cannot read the root DSE"}))
        return;
    request->active_directory = state.dialect == &ACTIVE_DIRECTORY;
    link->left_ms = request->question == ASK_EVERYONE ? LINK_LONG_MS : LINK_SHORT_MS;
    if (!search_people(&state, NULL, add_person)) return;
    request->people = (struct ldap_person *)people->data;
    request->people_count = people->len / sizeof(*request->people);
    if (request->people_count > 0)
        qsort(request->people, request->people_count, sizeof(*request->people), compare_ids);
    if (read_group(&state, settings->admins, false) && read_group(&state, settings->guests, true) &&
        request->question == ASK_BY_LOGIN)
        check_hidden_guest(&state);
    if (request->problem == PROBLEM_NONE) read_extra_groups(&state);
    for (size_t i = 0; state.by_dn != NULL && i < request->people_count; i++)
        free(state.by_dn[i].dn);
    free(state.by_dn);
}
