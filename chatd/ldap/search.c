/* chatd/ldap/search.c -- see search.h.
 *
 * Logins and the periodic LDAP sync run the same searches, so they cannot disagree about who has
 * access. Only one term of the filter differs. */
#include "chatd/ldap/search.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>
#include <unicase.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

#define AD_CAPABILITY "1.2.840.113556.1.4.800"
#define AD_EPOCH_MS INT64_C(-11644473600000) /* AD times are 100 ns units since 1601. */
#define PERMANENT_LOCK "000001010000Z"       /* A value of pwdAccountLockedTime. */
enum { AD_TICKS_PER_MS = 10000, AD_DISABLED = 2, PAGE_ENTRIES = 500, DAY_S = 24 * 3600 };

enum attribute {
    ID,
    LOGIN,
    EMAIL,
    PRINCIPAL,
    DISPLAY_NAME,
    COMMON_NAME,
    PRIMARY_GROUP,
    PASSWORD_TIME,
    /* Each dialect has its own attributes from here on. */
    FLAGS,
    EXPIRY,
    SID,
    CLASS = FLAGS,
    LOCKED_TIME,
    LOCK,
    SHADOW_EXPIRY,
    END_TIME,
    KERBEROS_EXPIRY,
    DS389_PASSWORD_TIME,
    KERBEROS_PASSWORD_TIME,
    SHADOW_PASSWORD_DAY,
    IPA_ID,
    ATTRIBUTES
};

static const struct dialect {
    const char *people;
    const char *attributes[ATTRIBUTES + 1];
} STANDARD = {"(|(objectClass=person)(objectClass=nsPerson))",
              {"entryUUID", "uid", "mail", "mail", "displayName", "cn", "gidNumber",
               "pwdChangedTime", "objectClass", "pwdAccountLockedTime", "nsAccountLock",
               "shadowExpire", "pwdEndTime", "krbPrincipalExpiration", "pwdUpdateTime",
               "krbLastPwdChange", "shadowLastChange", "ipaUniqueID"}},
  /* Filter on objectCategory as well, because computer accounts also have objectClass=user. */
    ACTIVE_DIRECTORY = {
        "(objectCategory=person)(objectClass=user)",
        {"objectGUID", "sAMAccountName", "mail", "userPrincipalName", "displayName", "cn",
         "primaryGroupID", "pwdLastSet", "userAccountControl", "accountExpires", "objectSid"}};

/* ---- searching ---- */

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
    bool paged = search->scope != LDAP_SCOPE_BASE;
    int code = paged ? ldap_create_page_control(ldap, PAGE_ENTRIES, cookie, 0, controls) : 0;
    if (code == LDAP_SUCCESS)
        code = ldap_search_ext_s(ldap, search->base, search->scope, search->filter,
                                 (char **)(uintptr_t)search->attributes, 0, controls, NULL, NULL,
                                 LDAP_PEOPLE_MAX, &page);
    if (code == LDAP_SUCCESS) code = next_cookie(ldap, page, cookie);
    state->code = code;
    bool ok = code == LDAP_SUCCESS || fail_search(state, search, code);
    if (ok && state->request->people_count == 0)
        state->request->ignored.referrals += (size_t)ldap_count_references(ldap, page);
    for (LDAPMessage *entry = ok ? ldap_first_entry(ldap, page) : NULL; ok && entry != NULL;
         entry = ldap_next_entry(ldap, entry))
        ok = search->each(state, entry);
    ldap_msgfree(page);
    ldap_control_free(controls[0]);
    return ok;
}

bool ldap_run_search(struct search_state *state, struct search search)
{
    struct berval cookie = {0};
    bool ok;
    do {
        ok = read_page(state, &search, &cookie);
    } while (ok && cookie.bv_len > 0);
    ber_memfree(cookie.bv_val);
    return ok;
}

void ldap_put_term(struct buf *filter, const char *attribute, struct slice value)
{
    buf_printf(filter, "(%s=", attribute);
    for (size_t i = 0; i < value.len; i++)
        buf_printf(filter, "\\%02x", ((const uint8_t *)value.data)[i]);
    buf_u8(filter, ')');
}

bool ldap_search_people(struct search_state *state, const char *group,
                        bool (*each)(struct search_state *state, LDAPMessage *entry))
{
    const struct ldap_request *request = state->request;
    const char *const *names = state->dialect->attributes, *users = request->settings->users;
    struct buf filter = {0};
    buf_str(&filter, "(&");
    if (request->question == ASK_BY_ID) {
        buf_str(&filter, "(|");
        ldap_put_term(&filter, names[ID], request->value);
        if (names[IPA_ID] != NULL) ldap_put_term(&filter, names[IPA_ID], request->value);
        buf_u8(&filter, ')');
    }
    if (request->question == ASK_BY_LOGIN) {
        buf_str(&filter, "(|");
        for (enum attribute i = LOGIN; i <= PRINCIPAL; i++)
            ldap_put_term(&filter, names[i], request->value);
        buf_u8(&filter, ')');
    }
    buf_printf(&filter, "%s%s", state->dialect->people, users != NULL ? users : "");
    if (group != NULL) ldap_put_term(&filter, AD_NESTED_MEMBER, slice_str(group));
    buf_put(&filter, ")", sizeof(")"));
    bool ok = ldap_run_search(state, (struct search){request->settings->base, LDAP_SCOPE_SUBTREE,
                                                     (const char *)filter.data, names, each,
                                                     PROBLEM_SEARCH, "cannot search ldap-base"});
    buf_free(&filter);
    return ok;
}

void ldap_doubt(struct ldap_request *request, struct ldap_doubt *doubt)
{
    if (doubt->problem == PROBLEM_NONE && request->problem != PROBLEM_NONE) {
        doubt->problem = request->problem;
        memcpy(doubt->why, request->why, sizeof(doubt->why));
    }
    request->problem = PROBLEM_NONE;
}

bool ldap_entry_has(const struct search_state *state, LDAPMessage *entry, const char *attribute,
                    const char *value)
{
    struct berval **values = ldap_get_values_len(state->link->ldap, entry, attribute);
    bool found = false;
    for (size_t i = 0; values != NULL && values[i] != NULL; i++)
        found |= values[i]->bv_len == strlen(value) && strcasecmp(values[i]->bv_val, value) == 0;
    ldap_value_free_len(values);
    return found;
}

int64_t ldap_entry_number(const struct search_state *state, LDAPMessage *entry,
                          const char *attribute)
{
    struct berval **values = ldap_get_values_len(state->link->ldap, entry, attribute);
    int64_t number = values != NULL && values[0] != NULL ? strtoll(values[0]->bv_val, NULL, 10) : 0;
    ldap_value_free_len(values);
    return number;
}

char *ldap_fold(const char *text)
{
    size_t bytes;
    uint8_t *lower =
        u8_tolower((const uint8_t *)text, strlen(text) + 1, NULL, UNINORM_NFKC, NULL, &bytes);
    CHECK(lower != NULL);
    return (char *)lower;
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
    /* By default, FreeIPA lets a service account read only its own kind of id. */
    if (attribute == ID && value.len == 0) return value_of(state, entry, IPA_ID, out);
    if (attribute == ID || (state->request->active_directory && attribute == SID)) return value;
    value.len = utf8_valid_bytes(value);
    for (size_t i = 0; i < value.len; i++)
        if ((uint8_t)out[i] < ' ' || out[i] == '\x7f') out[i] = ' ';
    return value;
}

/* Convert a GeneralizedTime in UTC to ms since 1970. Returns 0 unless it has seconds. */
static int64_t time_ms(struct slice time)
{
    char text[sizeof("YYYYMMDDhhmmss")] = {0};
    struct tm parts = {0};
    if (time.len < sizeof(text)) return 0;
    memcpy(text, time.data, sizeof(text) - 1);
    return strptime(text, "%Y%m%d%H%M%S", &parts) != NULL ? (int64_t)timegm(&parts) * 1000 : 0;
}

/* A server may keep several such times, and update only some of them, so take the latest. */
static uint64_t password_changed(const struct search_state *state,
                                 const struct slice values[ATTRIBUTES])
{
    int64_t day = slice_integer(values[SHADOW_PASSWORD_DAY]), latest = 0;
    const int64_t times[] = {
        state->request->active_directory
            ? AD_EPOCH_MS + slice_integer(values[PASSWORD_TIME]) / AD_TICKS_PER_MS
            : time_ms(values[PASSWORD_TIME]),
        time_ms(values[DS389_PASSWORD_TIME]), time_ms(values[KERBEROS_PASSWORD_TIME]),
        day > 0 && day <= INT32_MAX ? day * DAY_S * 1000 : 0};
    for (size_t i = 0; i < ARRAY_COUNT(times); i++)
        if (times[i] > latest) latest = times[i];
    return (uint64_t)latest;
}

/* Whether a GeneralizedTime has passed. Servers write these in UTC. MIT Kerberos writes "never" as
 * the start of 1970. */
static bool has_passed(const struct search_state *state, struct slice time)
{
    if (slice_starts(time, "19700101000000")) return false;
    char now[32];
    struct tm parts;
    size_t bytes = strftime(now, sizeof(now), "%Y%m%d%H%M%S",
                            gmtime_r(&(time_t){state->now_ms / 1000}, &parts));
    return time.len > 0 && memcmp(time.data, now, time.len < bytes ? time.len : bytes) <= 0;
}

/* Whether the account is disabled, expired or permanently locked. A lockout after wrong passwords
 * does not count, because anyone can cause one. An expiry of 0 or less means "never". */
static bool is_disabled(const struct search_state *state, const struct slice values[ATTRIBUTES])
{
    if (state->request->active_directory) {
        int64_t expiry = slice_integer(values[EXPIRY]);
        return (slice_integer(values[FLAGS]) & AD_DISABLED) != 0 ||
               (expiry > 0 && AD_EPOCH_MS + expiry / AD_TICKS_PER_MS <= state->now_ms);
    }
    int64_t day = slice_integer(values[SHADOW_EXPIRY]);
    return slice_is(values[LOCKED_TIME], PERMANENT_LOCK) ||
           slice_starts_nocase(values[LOCK], "true") ||
           (day > 0 && day <= state->now_ms / 1000 / DAY_S) ||
           has_passed(state, values[END_TIME]) || has_passed(state, values[KERBEROS_EXPIRY]);
}

/* Return the length of the part of `out` that comes from the login attribute. */
static size_t list_aliases(const struct search_state *state, LDAPMessage *entry, struct buf *out)
{
    enum { VALUES_MAX = 16 }; /* For each attribute. */
    const char *const *names = state->dialect->attributes;
    size_t logins_bytes = 0;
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
        if (i == LOGIN) logins_bytes = out->len;
    }
    return logins_bytes;
}

static void append_person(struct buf *people, struct ldap_person person, const char *dn)
{
    struct slice *parts[] = {&person.id,      &person.login, &person.name,         &person.email,
                             &person.aliases, &person.uids,  &person.primary_group};
    size_t at = strlen(dn) + 1, bytes = at;
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        bytes += parts[i]->len;
    person.dn = memcpy(mem_alloc(bytes), dn, at);
    for (size_t i = 0; i < ARRAY_COUNT(parts); at += parts[i++]->len)
        parts[i]->data = memcpy(person.dn + at, parts[i]->data, parts[i]->len);
    buf_put(people, &person, sizeof(person));
}

/* Every Active Directory user has the attributes that this reads, so a missing one is hidden. A
 * Global Catalog lacks accountExpires by default. */
static void read_ad_state(struct search_state *state, const struct slice values[ATTRIBUTES],
                          char sid[LDAP_TEXT_BYTES_MAX], struct ldap_person *person)
{
    /* The primary group's SID is the user's SID with another last component, in little-endian. */
    uint32_t group = (uint32_t)slice_integer(values[PRIMARY_GROUP]);
    size_t bytes = values[SID].len;
    person->primary_group_hidden = group == 0 || bytes < sizeof(group);
    person->primary_group = (struct slice){sid, person->primary_group_hidden ? 0 : bytes};
    for (size_t i = 0; i < sizeof(group) && !person->primary_group_hidden; i++)
        sid[bytes - sizeof(group) + i] = (char)(group >> 8 * i);

    person->maybe_disabled = values[FLAGS].len == 0 || values[EXPIRY].len == 0;
    if (!person->maybe_disabled) return;
    (void)ldap_link_fail(state->link, PROBLEM_ATTRIBUTE,
                         values[FLAGS].len == 0
                             ? "cannot read userAccountControl, so disabled people stay active"
                             : "cannot read accountExpires, so expired people stay active",
                         0);
    ldap_doubt(state->request, &state->request->doubts[DOUBT_DISABLED]);
}

static bool add_person(struct search_state *state, LDAPMessage *entry)
{
    char memory[ATTRIBUTES][LDAP_TEXT_BYTES_MAX];
    struct slice values[ATTRIBUTES];
    struct ldap_ignored *ignored = &state->request->ignored;
    for (enum attribute i = 0; i < ATTRIBUTES; i++)
        values[i] = value_of(state, entry, i, memory[i]);
    bool disabled = is_disabled(state, values);
    if (disabled || values[ID].len == 0) {
        ++*(disabled ? &ignored->disabled : &ignored->unidentified);
        return true;
    }
    if (state->people->len == LDAP_PEOPLE_MAX * sizeof(struct ldap_person))
        return ldap_link_fail(state->link, PROBLEM_SEARCH, "too many people match ldap-users", 0);
    struct buf aliases = {0};
    size_t uids_bytes = list_aliases(state, entry, &aliases);
    struct ldap_person person = {
        .id = values[ID],
        .login = values[values[LOGIN].len > 0 ? LOGIN : EMAIL],
        .name = values[values[DISPLAY_NAME].len > 0 ? DISPLAY_NAME : COMMON_NAME],
        .email = values[EMAIL],
        .aliases = buf_bytes(&aliases),
        .uids = {aliases.data, uids_bytes},
        .primary_group = values[PRIMARY_GROUP],
        .password_changed = password_changed(state, values)};
    if (state->request->active_directory) {
        read_ad_state(state, values, memory[SID], &person);
    } else {
        ignored->lockouts += values[LOCKED_TIME].len > 0;
        person.primary_group_hidden = values[PRIMARY_GROUP].len == 0 &&
                                      ldap_entry_has(state, entry, "objectClass", "posixAccount");
    }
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

struct ldap_person *ldap_person_of(const struct search_state *state, LDAPMessage *entry)
{
    char id[LDAP_TEXT_BYTES_MAX];
    return ldap_person_find(state->request, value_of(state, entry, ID, id));
}

/* ---- running a request ---- */

static const char *const CAPABILITIES[] = {"supportedCapabilities", "defaultNamingContext", NULL};

static bool choose_dialect(struct search_state *state, LDAPMessage *root)
{
    if (ldap_entry_has(state, root, CAPABILITIES[0], AD_CAPABILITY))
        state->dialect = &ACTIVE_DIRECTORY;
    struct berval **domain = ldap_get_values_len(state->link->ldap, root, CAPABILITIES[1]);
    if (domain != NULL && domain[0] != NULL)
        snprintf(state->domain, sizeof(state->domain), "%s", domain[0]->bv_val);
    ldap_value_free_len(domain);
    return true;
}

bool ldap_people_read(struct search_state *state)
{
    struct ldap_link *link = state->link;
    struct ldap_request *request = state->request;
    const struct ldap_settings *settings = request->settings;
    bool everyone = request->question == ASK_EVERYONE;
    int code = ldap_link_bind(link, settings->bind_dn, slice_str(settings->password));
    if (code != LDAP_SUCCESS)
        return ldap_link_fail(link, PROBLEM_SERVICE_ACCOUNT, "cannot bind as ldap-bind-dn", code);
    state->dialect = &STANDARD;
    if (!ldap_run_search(state,
                         (struct search){"", LDAP_SCOPE_BASE, NULL, CAPABILITIES, choose_dialect,
                                         PROBLEM_ATTRIBUTE, "cannot read the root DSE"}))
        return false;
    request->active_directory = state->dialect == &ACTIVE_DIRECTORY;
    link->left_ms = everyone ? LINK_LONG_MS : LINK_SHORT_MS;
    if (!ldap_search_people(state, NULL, add_person)) return false;
    /* A few entries without an id must not stop the sync. They are treated as hidden entries. */
    if (request->ignored.unidentified > 0 && (!everyone || state->people->len == 0))
        return ldap_link_fail(link, PROBLEM_ATTRIBUTE,
                              request->active_directory ? "cannot read a person's objectGUID"
                                                        : "cannot read a person's entryUUID",
                              0);
    request->people = (struct ldap_person *)state->people->data;
    request->people_count = state->people->len / sizeof(*request->people);
    if (request->people_count > 0)
        qsort(request->people, request->people_count, sizeof(*request->people), compare_ids);
    return true;
}
