/* raft/wire/denylist.c -- see denylist.h. */
#include "raft/wire/denylist.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

/* A name that was truncated must not end in the middle of a UTF-8 sequence. */
static void trim_holder(char holder[CERT_TEXT_BYTES])
{
    size_t len = strlen(holder);
    if (len < CERT_TEXT_BYTES - 1) return;
    while (((uint8_t)holder[len - 1] & 0xc0) == 0x80)
        holder[--len] = '\0';
    if ((uint8_t)holder[len - 1] >= 0x80) holder[len - 1] = '\0';
}

struct denylist_entry denylist_entry_of(const X509 *x509)
{
    struct denylist_entry entry = {.cutoff_ms = cert_from_ms(x509)};
    cert_text(x509, entry.holder);
    trim_holder(entry.holder);
    return entry;
}

struct denylist_entry denylist_entry_for(enum cert_role role, const char *name, int64_t cutoff_ms)
{
    struct denylist_entry entry = {.cutoff_ms = cutoff_ms};
    snprintf(entry.holder, sizeof(entry.holder), "%s %s", cert_role_name(role), name);
    trim_holder(entry.holder);
    return entry;
}

/* Return the position of the holder's entry, or list->count. */
static unsigned find(const struct denylist *list, const char *holder)
{
    unsigned at = 0;
    while (at < list->count && strcmp(list->entries[at].holder, holder) != 0)
        at++;
    return at;
}

bool denylist_covers(const struct denylist *list, struct denylist_entry entry)
{
    unsigned at = find(list, entry.holder);
    return at < list->count && entry.cutoff_ms <= list->entries[at].cutoff_ms;
}

bool denylist_add(struct denylist *list, struct denylist_entry entry, int64_t obsolete_ms)
{
    if (denylist_covers(list, entry)) return true;
    unsigned at = find(list, entry.holder);
    if (at == DENYLIST_MAX) {
        at = 0;
        for (unsigned i = 1; i < list->count; i++)
            if (list->entries[i].cutoff_ms < list->entries[at].cutoff_ms) at = i;
        if (list->entries[at].cutoff_ms >= obsolete_ms) return false;
    }
    list->entries[at] = entry;
    if (at == list->count) list->count++;
    return true;
}

void denylist_merge(struct denylist *list, const struct denylist *other)
{
    for (unsigned i = 0; i < other->count; i++)
        (void)denylist_add(list, other->entries[i], other->entries[i].cutoff_ms);
}

bool denylist_parse(const json_t *object, struct denylist *list)
{
    const char *holder;
    const json_t *cutoff;
    if (object != NULL && (!json_is_object(object) || json_object_size(object) > DENYLIST_MAX))
        return false;
    json_object_foreach((json_t *)object, holder, cutoff)
    {
        struct denylist_entry entry = {.cutoff_ms = json_integer_value(cutoff)};
        if (!json_is_integer(cutoff) || strlen(holder) >= sizeof(entry.holder)) return false;
        memcpy(entry.holder, holder, strlen(holder));
        (void)denylist_add(list, entry, entry.cutoff_ms);
    }
    return true;
}

json_t *denylist_json(const struct denylist *list)
{
    json_t *object = json_object();
    for (const struct denylist_entry *one = list->entries; one < list->entries + list->count; one++)
        CHECK(json_object_set_new(object, one->holder, json_integer(one->cutoff_ms)) == 0);
    return object;
}
