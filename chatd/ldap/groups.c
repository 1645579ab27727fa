/* chatd/ldap/groups.c -- see groups.h.
 *
 * Active Directory expands nested groups itself. On other servers, any member that is not one of
 * the request's people may be a subgroup, so we walk down from the group, one level at a time.
 * Walking up from a person would be cheaper, but would not notice a subgroup whose members are
 * hidden. */
#include "chatd/ldap/groups.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "log/base/bytes.h"

#define AD_CONTAINS "member:1.2.840.113556.1.4.1941:"
enum {
    DEPTH_MAX = 32,
    LOOKUPS_MAX = 10000, /* The subgroups and other entries that are read for one group. */
    /* If this many members share a parent, list the parent's groups instead of reading each one. */
    SIBLINGS_MIN = 8,
    COUNTED_MAX = 2000, /* With count_missing, read up to this many members anyway. */
    AD_UNIVERSAL = 8,   /* A bit of groupType. */
    AD_WRITABLE = 4,    /* A bit of instanceType. */
};

/* The ways in which a group names its members. */
enum kind { BY_DN, BY_UID, BY_PRIMARY_GROUP, KINDS };
enum list { MEMBER, UNIQUE_MEMBER, MEMBER_UID, LISTS };
static const char *const GROUP_ATTRIBUTES[] = {"member",    "uniqueMember", "memberUid",
                                               "gidNumber", "objectClass",  "memberURL",
                                               "groupType", "instanceType", NULL};
static const char *const NO_ATTRIBUTES[] = {LDAP_NO_ATTRS, NULL};
static const struct {
    const char *name;
    enum list list;
} CLASSES[] = {{"groupOfNames", MEMBER},   {"groupOfMembers", MEMBER},
               {"groupOfEntries", MEMBER}, {"groupOfURLs", MEMBER},
               {"group", MEMBER},          {"groupOfUniqueNames", UNIQUE_MEMBER},
               {"posixGroup", MEMBER_UID}};

struct name {
    char *key;                  /* Normalized and owned. */
    char *dn;                   /* For a member: the DN as the group spells it. Owned. */
    struct ldap_person *person; /* For an index. */
};

struct walk {
    struct search_state state;
    struct buf index[KINDS]; /* Sorted arrays of struct name. */
    bool indexed, primary_group_hidden;
    bool broken; /* The connection is lost. libldap would reconnect without TLS or a bind. */

    /* The remaining fields describe the group that is being read. */
    const char *failure;
    struct buf *members; /* A bitmap indexed like request->people. */
    struct ldap_doubt *doubt;
    size_t ignored, missing;
    struct buf queue;  /* The entries that were read or will be, as struct name. */
    struct buf others; /* This level's members that are not people, as struct name. */
    struct buf listed; /* The groups under one parent, as struct name. */
    bool found, is_group;
};

static struct walk *walk_of(struct search_state *state)
{
    return CONTAINER_OF(state, struct walk, state);
}

/* ---- names ---- */

static struct name *names_of(const struct buf *names)
{
    return (struct name *)names->data;
}

static size_t count_of(const struct buf *names)
{
    return names->len / sizeof(struct name);
}

static void add_name(struct buf *names, struct name name)
{
    buf_put(names, &name, sizeof(name));
}

static void free_names(struct buf *names)
{
    for (size_t i = 0; i < count_of(names); i++) {
        free(names_of(names)[i].key);
        free(names_of(names)[i].dn);
    }
    buf_free(names);
}

static int compare_keys(const void *one, const void *other)
{
    return strcmp(((const struct name *)one)->key, ((const struct name *)other)->key);
}

static void sort_names(struct buf *names, int (*compare)(const void *, const void *))
{
    if (names->len > 0) qsort(names->data, count_of(names), sizeof(struct name), compare);
}

static const struct name *find_name(const struct buf *names, char *key)
{
    if (names->len == 0) return NULL;
    return bsearch(&(struct name){.key = key}, names->data, count_of(names), sizeof(struct name),
                   compare_keys);
}

static char *copy_text(struct slice text)
{
    char *copy = mem_alloc(text.len + 1);
    if (text.len > 0) memcpy(copy, text.data, text.len);
    copy[text.len] = '\0';
    return copy;
}

/* Return a key without differences of case, spacing and escaping. The caller frees it. */
static char *key_of(enum kind kind, struct slice value)
{
    if (kind == BY_PRIMARY_GROUP) { /* A SID is binary. */
        struct buf term = {0};
        ldap_put_term(&term, "objectSid", value);
        char *key = copy_text(buf_bytes(&term));
        buf_free(&term);
        return key;
    }
    char *text = copy_text(value), *plain = NULL;
    if (kind == BY_DN)
        (void)ldap_dn_normalize(text, LDAP_DN_FORMAT_LDAP, &plain,
                                LDAP_DN_FORMAT_LDAPV3 | LDAP_DN_PRETTY);
    char *key = ldap_fold(plain != NULL ? plain : text);
    ldap_memfree(plain);
    free(text);
    return key;
}

static const char *parent_of(const char *dn)
{
    while (*dn != '\0' && *dn != ',')
        dn += dn[0] == '\\' && dn[1] != '\0' ? 2 : 1;
    return dn + (*dn == ',');
}

static int compare_parents(const void *one, const void *other)
{
    return strcmp(parent_of(((const struct name *)one)->key),
                  parent_of(((const struct name *)other)->key));
}

/* Remove the optional suffix of a uniqueMember, as in cn=ana,o=x#'0101'B (RFC 4517, 3.3.21). */
static struct slice without_uid(struct slice value)
{
    const char *text = value.data;
    if (value.len < 4 || memcmp(text + value.len - 2, "'B", 2) != 0) return value;
    size_t at = value.len - 2;
    while (at > 2 && (text[at - 1] == '0' || text[at - 1] == '1'))
        at--;
    return memcmp(text + at - 2, "#'", 2) == 0 ? (struct slice){text, at - 2} : value;
}

/* ---- matching members with people ---- */

static void index_person(struct walk *walk, enum kind kind, struct slice value,
                         struct ldap_person *person)
{
    if (value.len > 0)
        add_name(&walk->index[kind], (struct name){.key = key_of(kind, value), .person = person});
}

static void index_people(struct walk *walk)
{
    const struct ldap_request *request = walk->state.request;
    for (size_t i = 0; i < request->people_count; i++) {
        struct ldap_person *person = &request->people[i];
        index_person(walk, BY_DN, slice_str(person->dn), person);
        index_person(walk, BY_PRIMARY_GROUP, person->primary_group, person);
        for (struct slice rest = person->uids; rest.len > 0 && !request->active_directory;)
            index_person(walk, BY_UID, slice_split(&rest, '\n'), person);
        walk->primary_group_hidden |= person->primary_group_hidden;
    }
    for (enum kind kind = 0; kind < KINDS; kind++)
        sort_names(&walk->index[kind], compare_keys);
    walk->indexed = true;
}

static void add_member(struct walk *walk, const struct ldap_person *person)
{
    if (person == NULL) return;
    size_t at = (size_t)(person - walk->state.request->people);
    walk->members->data[at / 8] |= (uint8_t)(1U << at % 8);
}

static bool has_bit(const struct buf *bitmap, size_t at)
{
    return (bitmap->data[at / 8] & 1U << at % 8) != 0;
}

/* Add all people who have this key, and return whether there are any. */
static bool add_matches(struct walk *walk, enum kind kind, char *key)
{
    const struct buf *index = &walk->index[kind];
    const struct name *first = names_of(index), *at = find_name(index, key);
    if (at == NULL) return false;
    while (at > first && strcmp(at[-1].key, key) == 0)
        at--;
    for (; at < first + count_of(index) && strcmp(at->key, key) == 0; at++)
        add_member(walk, at->person);
    return true;
}

/* Add the people that an attribute of the group names. Returns whether it has a value. */
static bool add_values(struct walk *walk, LDAPMessage *group, const char *attribute, enum kind kind)
{
    struct berval **values = ldap_get_values_len(walk->state.link->ldap, group, attribute);
    size_t count = 0;
    for (; values != NULL && values[count] != NULL; count++) {
        struct slice value = {values[count]->bv_val, values[count]->bv_len};
        if (attribute == GROUP_ATTRIBUTES[UNIQUE_MEMBER]) value = without_uid(value);
        char *key = key_of(kind, value);
        bool other = value.len > 0 && !add_matches(walk, kind, key);
        walk->ignored += other && kind == BY_UID;
        if (other && kind == BY_DN)
            add_name(&walk->others, (struct name){.key = key, .dn = copy_text(value)});
        else
            free(key);
    }
    ldap_value_free_len(values);
    return count > 0;
}

/* ---- reading one entry ---- */

/* Turn the request's problem into a doubt. The walk goes on, to find as many members as it can. */
static void note_problem(struct walk *walk)
{
    struct ldap_request *request = walk->state.request;
    walk->broken |= walk->state.code < 0 || walk->state.link->timed_out;
    ldap_doubt(request, walk->doubt);
}

static void doubt_group(struct walk *walk, const char *dn, const char *cause, const char *detail)
{
    char what[LDAP_WHY_BYTES];
    snprintf(what, sizeof(what), "%s %.256s: %s%s", walk->failure, dn, cause, detail);
    (void)ldap_link_fail(walk->state.link, PROBLEM_GROUP, what, LDAP_SUCCESS);
    note_problem(walk);
}

static bool search(struct walk *walk, const char *base, int scope, const char *filter,
                   bool (*each)(struct search_state *state, LDAPMessage *entry))
{
    const char *const *attributes = filter == NULL ? GROUP_ATTRIBUTES : NO_ATTRIBUTES;
    walk->found = walk->is_group = false;
    return !walk->broken &&
           ldap_run_search(&walk->state, (struct search){base, scope, filter, attributes, each,
                                                         PROBLEM_GROUP, walk->failure});
}

static bool has_attribute(const struct walk *walk, LDAPMessage *entry, const char *attribute)
{
    struct berval **values = ldap_get_values_len(walk->state.link->ldap, entry, attribute);
    bool found = values != NULL;
    ldap_value_free_len(values);
    return found;
}

/* A search omits an empty attribute and a hidden one alike, but a comparison tells them apart. */
static void check_empty(struct walk *walk, const char *dn, enum list list)
{
    struct berval value = {strlen("cn=x"), unconst("cn=x")};
    if (walk->broken) return;
    walk->state.code =
        ldap_compare_ext_s(walk->state.link->ldap, dn, GROUP_ATTRIBUTES[list], &value, NULL, NULL);
    if (walk->state.code != LDAP_NO_SUCH_ATTRIBUTE)
        doubt_group(walk, dn, "no access to ", GROUP_ATTRIBUTES[list]);
}

static bool read_standard_group(struct search_state *state, LDAPMessage *entry)
{
    struct walk *walk = walk_of(state);
    char *name = ldap_get_dn(state->link->ldap, entry);
    const char *dn = name != NULL ? name : "";
    bool has[LISTS];
    walk->found = true;
    for (enum list i = 0; i < LISTS; i++) {
        has[i] = add_values(walk, entry, GROUP_ATTRIBUTES[i], i == MEMBER_UID ? BY_UID : BY_DN);
        walk->is_group |= has[i];
    }
    /* OpenLDAP's dynlist overlay expands memberURL into `member`. Other servers do not. */
    if (!has[MEMBER] && has_attribute(walk, entry, "memberURL"))
        doubt_group(walk, dn, "the server does not expand ", "memberURL");
    for (size_t i = 0; i < ARRAY_COUNT(CLASSES); i++) {
        if (!ldap_entry_has(state, entry, "objectClass", CLASSES[i].name)) continue;
        walk->is_group = true;
        if (!has[CLASSES[i].list]) check_empty(walk, dn, CLASSES[i].list);
        if (CLASSES[i].list == MEMBER_UID &&
            (!add_values(walk, entry, "gidNumber", BY_PRIMARY_GROUP) || walk->primary_group_hidden))
            doubt_group(walk, dn, "no access to ", "gidNumber of the group or of a person");
    }
    ldap_memfree(name);
    return true;
}

/* ---- nested groups ---- */

static bool add_listed(struct search_state *state, LDAPMessage *entry)
{
    char *dn = ldap_get_dn(state->link->ldap, entry);
    if (dn != NULL)
        add_name(&walk_of(state)->listed, (struct name){.key = key_of(BY_DN, slice_str(dn))});
    ldap_memfree(dn);
    return true;
}

/* List the groups directly under `parent`. If this fails, the caller reads each member instead. */
static bool list_groups(struct walk *walk, const char *parent)
{
    struct buf filter = {0};
    buf_str(&filter,
            "(|(member=*)(uniqueMember=*)(memberUid=*)"); /* A site may have its own classes. */
    for (size_t i = 0; i < ARRAY_COUNT(CLASSES); i++)
        buf_printf(&filter, "(objectClass=%s)", CLASSES[i].name);
    buf_put(&filter, ")", sizeof(")"));
    bool ok = search(walk, parent, LDAP_SCOPE_ONELEVEL, (const char *)filter.data, add_listed);
    if (!ok && walk->state.code < 0) note_problem(walk);
    walk->state.request->problem = PROBLEM_NONE;
    sort_names(&walk->listed, compare_keys);
    buf_free(&filter);
    return ok;
}

/* Move a member to the queue. An entry is queued only once, so a cycle ends the walk. */
static void enqueue(struct walk *walk, struct name *member)
{
    if (count_of(&walk->queue) > LOOKUPS_MAX) return;
    for (size_t i = 0; i < count_of(&walk->queue); i++)
        if (compare_keys(&names_of(&walk->queue)[i], member) == 0) return;
    add_name(&walk->queue, *member);
    *member = (struct name){0};
}

/* Queue the members that may be groups. A login knows only one person, so for a login this must be
 * cheap even if the group has thousands of other people. */
static void enqueue_others(struct walk *walk)
{
    sort_names(&walk->others, compare_parents);
    struct name *others = names_of(&walk->others);
    size_t count = count_of(&walk->others);
    bool read_all =
        walk->state.request->count_missing && count_of(&walk->queue) + count <= COUNTED_MAX;
    for (size_t at = 0, end = 0; at < count;) {
        while (end < count && compare_parents(&others[at], &others[end]) == 0)
            end++;
        bool listed =
            !read_all && end - at >= SIBLINGS_MIN && list_groups(walk, parent_of(others[at].key));
        for (; at < end; at++) {
            if (listed && find_name(&walk->listed, others[at].key) == NULL)
                walk->ignored++;
            else
                enqueue(walk, &others[at]);
        }
        free_names(&walk->listed);
    }
    free_names(&walk->others);
}

/* A member that names no entry is no reason for doubt, because many directories keep the DNs of
 * deleted people in their groups. */
static void read_member(struct walk *walk, const char *dn)
{
    bool ok = search(walk, dn, LDAP_SCOPE_BASE, NULL, read_standard_group);
    if (!ok && walk->state.code != LDAP_NO_SUCH_OBJECT &&
        walk->state.code != LDAP_INVALID_DN_SYNTAX) {
        note_problem(walk);
        return;
    }
    walk->state.request->problem = PROBLEM_NONE;
    walk->ignored += !walk->is_group;
    walk->missing += !walk->found;
}

static void read_subgroups(struct walk *walk, const char *dn)
{
    add_name(&walk->queue, (struct name){.key = key_of(BY_DN, slice_str(dn))});
    for (size_t depth = 0, at = 1; walk->others.len > 0 && !walk->broken; depth++) {
        if (depth > DEPTH_MAX || count_of(&walk->queue) > LOOKUPS_MAX) break;
        enqueue_others(walk);
        for (; at < count_of(&walk->queue); at++)
            read_member(walk, names_of(&walk->queue)[at].dn);
    }
    if (walk->others.len > 0 || count_of(&walk->queue) > LOOKUPS_MAX)
        doubt_group(walk, dn, "its subgroups are too many or too deeply nested", "");
    free_names(&walk->queue);
}

/* ---- Active Directory ---- */

static const char *domain_of(const char *dn)
{
    while (*dn != '\0' && !slice_starts_nocase(slice_str(dn), "dc="))
        dn = parent_of(dn);
    return dn;
}

/* For the other domains of its forest, a Global Catalog lists the members of universal groups only.
 * A read-only domain controller has no writable entries, but all members in its own domain. */
static bool check_replicated(struct search_state *state, LDAPMessage *group)
{
    char *dn = ldap_get_dn(state->link->ldap, group);
    if (dn != NULL && !(ldap_entry_number(state, group, "groupType") & AD_UNIVERSAL) &&
        !(ldap_entry_number(state, group, "instanceType") & AD_WRITABLE) &&
        strcasecmp(domain_of(dn), state->domain) != 0)
        doubt_group(walk_of(state), dn, "a Global Catalog lists only the members of ",
                    "universal groups, so change the group's scope");
    ldap_memfree(dn);
    return true;
}

static void check_subgroups_replicated(struct walk *walk, const char *dn)
{
    struct buf filter = {0};
    buf_str(&filter, "(&(objectClass=group)(!(member=*))");
    ldap_put_term(&filter, AD_NESTED_MEMBER, slice_str(dn));
    buf_put(&filter, ")", sizeof(")"));
    const struct search subgroups = {domain_of(walk->state.request->settings->base),
                                     LDAP_SCOPE_SUBTREE,
                                     (const char *)filter.data,
                                     GROUP_ATTRIBUTES,
                                     check_replicated,
                                     PROBLEM_GROUP,
                                     walk->failure};
    if (!walk->broken && !ldap_run_search(&walk->state, subgroups)) note_problem(walk);
    buf_free(&filter);
}

static bool read_ad_group(struct search_state *state, LDAPMessage *entry)
{
    struct walk *walk = walk_of(state);
    walk->is_group = has_attribute(walk, entry, "groupType");
    (void)add_values(walk, entry, GROUP_ATTRIBUTES[MEMBER], BY_DN);
    return !walk->is_group || check_replicated(state, entry);
}

static bool add_nested_member(struct search_state *state, LDAPMessage *entry)
{
    add_member(walk_of(state), ldap_person_of(state, entry));
    return true;
}

static bool note_found(struct search_state *state, LDAPMessage *entry)
{
    (void)entry;
    walk_of(state)->found = true;
    return true;
}

/* Neither member nor memberOf shows a primary group. A directory has only a few of them, so check
 * for each one whether it is the group `dn` or is nested in it. */
static void read_primary_groups(struct walk *walk, const char *dn)
{
    const struct buf *index = &walk->index[BY_PRIMARY_GROUP];
    for (size_t i = 0; i < count_of(index); i++) {
        const struct name *group = &names_of(index)[i];
        if (i > 0 && compare_keys(group - 1, group) == 0) continue;
        const char *domain = domain_of(group->person->dn);
        struct buf filter = {0};
        buf_printf(&filter, "(&%s(|", group->key);
        ldap_put_term(&filter, "distinguishedName", slice_str(dn));
        ldap_put_term(&filter, AD_NESTED_MEMBER, slice_str(dn));
        buf_put(&filter, "))", sizeof("))"));
        if (!search(walk, domain, LDAP_SCOPE_SUBTREE, (const char *)filter.data, note_found))
            note_problem(walk);
        if (walk->found) (void)add_matches(walk, BY_PRIMARY_GROUP, group->key);
        buf_free(&filter);
    }
    if (walk->primary_group_hidden)
        doubt_group(walk, dn, "no access to ", "a person's primaryGroupID or objectSid");
}

/* Ask the server directly whether the group contains the only person. Active Directory can hide a
 * member in two ways. It treats an unreadable memberOf attribute as empty, and it returns only part
 * of a large group's member list. Logins make this check because they may create an account. The
 * periodic sync skips it, because it would cost one search per person. */
static void check_hidden_member(struct walk *walk, const char *dn)
{
    const struct ldap_person *person = walk->state.request->people;
    struct buf filter = {0};
    ldap_put_term(&filter, AD_CONTAINS, slice_str(person->dn));
    buf_u8(&filter, 0);
    if (!search(walk, dn, LDAP_SCOPE_BASE, (const char *)filter.data, note_found))
        note_problem(walk);
    if (walk->found) add_member(walk, person);
    buf_free(&filter);
}

/* ---- reading the request's groups ---- */

/* Fill the bitmap `members`, and set `doubt` if it may be incomplete. */
static void read_group(struct walk *walk, const char *dn, struct buf *members,
                       struct ldap_doubt *doubt)
{
    bool ad = walk->state.request->active_directory;
    size_t bytes = walk->state.request->people_count / 8 + 1;
    if (!walk->indexed) index_people(walk);
    walk->members = members;
    walk->doubt = doubt;
    walk->ignored = walk->missing = 0;
    members->len = 0;
    memset(buf_grow(members, bytes), 0, bytes);
    if (walk->broken) {
        doubt_group(walk, dn, "the connection was lost", "");
    } else if (!search(walk, dn, LDAP_SCOPE_BASE, NULL, ad ? read_ad_group : read_standard_group)) {
        note_problem(walk);
    } else if (!walk->is_group) {
        doubt_group(walk, dn, "it is not a group", "");
    } else if (ad) {
        if (!ldap_search_people(&walk->state, dn, add_nested_member)) note_problem(walk);
        read_primary_groups(walk, dn);
        check_subgroups_replicated(walk, dn);
    } else {
        read_subgroups(walk, dn);
    }
    free_names(&walk->others);
}

static void read_role_group(struct walk *walk, bool guests)
{
    struct ldap_request *request = walk->state.request;
    const char *dn = guests ? request->settings->guests : request->settings->admins;
    size_t which = guests ? DOUBT_GUESTS : DOUBT_ADMINS;
    struct buf members = {0};
    if (dn == NULL) return;
    walk->failure = guests ? "cannot read the members of ldap-guests"
                           : "cannot read the members of ldap-admins";
    read_group(walk, dn, &members, &request->doubts[which]);
    if (guests && request->active_directory && request->question == ASK_BY_LOGIN &&
        request->people_count == 1 && !has_bit(&members, 0))
        check_hidden_member(walk, dn);
    for (size_t i = 0; i < request->people_count; i++) {
        struct ldap_person *person = &request->people[i];
        *(guests ? &person->guest : &person->admin) = has_bit(&members, i);
        *(guests ? &person->maybe_guest : &person->maybe_admin) =
            !has_bit(&members, i) && request->doubts[which].problem != PROBLEM_NONE;
    }
    request->ignored.members += walk->ignored;
    request->ignored.missing[which] = walk->missing;
    buf_free(&members);
}

void ldap_groups_read(const struct search_state *state)
{
    struct ldap_request *request = state->request;
    struct walk walk = {.state = *state};
    if (request->question == ASK_BY_LOGIN && request->people_count == 0) return;
    read_role_group(&walk, true);
    read_role_group(&walk, false);
    walk.failure = "cannot read the members of";
    for (size_t i = 0; i < request->groups_count; i++) {
        struct ldap_doubt doubt = {0};
        read_group(&walk, request->groups[i].dn, request->groups[i].members, &doubt);
        request->groups[i].complete = doubt.problem == PROBLEM_NONE;
    }
    for (enum kind kind = 0; kind < KINDS; kind++)
        free_names(&walk.index[kind]);
}

bool ldap_group_has(const struct ldap_request *request, const struct ldap_group *group,
                    const struct ldap_person *person)
{
    return group->complete && has_bit(group->members, (size_t)(person - request->people));
}
