/* chatd/db/org_profile.c -- see org_profile.h. */
#include "chatd/db/org_profile.h"

#include <ctype.h>

#include "chatd/db/audit.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/group_state.h"
#include "chatd/db/photo.h"
#include "chatd/mail/mail.h"
#include "log/base/bytes.h"

enum { ROWS_MAX = 16 }; /* Leaves room for fields that later versions add. */

int org_profile_read(struct task *task, struct org_profile *out)
{
    struct store_query query =
        query_attributes(slice_str(ORG_STREAM), slice_str(ORG_PROFILE), ROWS_MAX);
    query.limit_bytes = VALUE_BYTES_MAX;
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    struct slice rows = buf_bytes(&query.rows);
    struct slice channels = find_item(rows, slice_str(ORG_CHANNELS)).value;
    struct slice sample = find_item(rows, slice_str(ORG_SAMPLE)).value;
    *out = (struct org_profile){.name = find_item(rows, slice_str(ORG_NAME)).value,
                                .logo = find_item(rows, slice_str(ORG_LOGO)).value,
                                .emoji = find_item(rows, slice_str(ORG_EMOJI)).value,
                                .meeting_link = find_item(rows, slice_str(ORG_MEETING_LINK)).value,
                                .domains = find_item(rows, slice_str(ORG_DOMAINS)).value,
                                .sample_ms = sample.len > 0 ? slice_integer(sample) : 0};
    while (channels.len > 0 && out->channels_count < ORG_CHANNELS_MAX)
        out->channels[out->channels_count++] = slice_split(&channels, ' ');
    return 0;
}

/* Return the domain of an address in lowercase ASCII, or NULL if the address is invalid. */
static const char *domain_of(struct slice address, char out[MAIL_ENCODED_BYTES])
{
    char text[MAIL_ADDRESS_BYTES_MAX + 1] = "";
    if (!mail_address_valid(address)) return NULL;
    memcpy(text, address.data, address.len);
    if (!mail_encode_address(text, out)) return NULL;
    for (char *at = out; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    return strchr(out, '@') + 1;
}

bool org_has_domain_of(const struct org_profile *org, struct slice address)
{
    char encoded[MAIL_ENCODED_BYTES];
    const char *domain = domain_of(address, encoded);
    for (struct slice rest = org->domains; domain != NULL && rest.len > 0;)
        if (slice_is(slice_split(&rest, ','), domain)) return true;
    return false;
}

bool org_domains_parse(struct task *task, struct slice typed, struct slice *out)
{
    struct buf *list = task_buf(task);
    while (typed.len > 0) {
        char encoded[MAIL_ENCODED_BYTES];
        struct slice one = slice_split(&typed, ',');
        while (slice_starts(one, " "))
            one = slice_from(one, 1);
        const char *domain =
            domain_of(task_format(task, "x@%.*s", (int)one.len, (const char *)one.data), encoded);
        if (domain == NULL) return false;
        if (list->len > 0) buf_u8(list, ',');
        buf_str(list, domain);
    }
    *out = buf_bytes(list);
    return list->len <= ORG_DOMAINS_BYTES_MAX;
}

bool org_change_add_channel(struct org_change *change, struct slice chat)
{
    if (slice_in(chat, change->channels, change->channels_count)) return true;
    if (change->channels_count == ORG_CHANNELS_MAX) return false;
    change->channels[change->channels_count++] = chat;
    return true;
}

int org_change_check(struct task *task, const struct org_change *change, struct slice *invalid)
{
    struct org_profile org;
    int err = org_profile_read(task, &org);
    if (err != 0) return err;
    for (unsigned i = 0; i < change->channels_count; i++) {
        struct group_state group;
        *invalid = change->channels[i];
        if (slice_in(*invalid, org.channels, org.channels_count)) continue;
        err = group_state_read(task, *invalid, &group);
        if (err != 0) return err == ERR_NO_STREAM ? ERR_INVAL : err;
        if (!group.rules.open || group.archived) return ERR_INVAL;
    }
    return 0;
}

static struct slice change_text(struct task *task, const struct org_change *change)
{
    struct buf *text = task_buf(task);
    if (change->has_name) {
        buf_str(text, change->name.len > 0 ? ", name " : ", no name");
        buf_append(text, change->name);
    }
    if (change->has_logo) buf_str(text, change->logo.len > 0 ? ", new logo" : ", no logo");
    if (change->has_channels)
        buf_printf(text, ", %u default channel%s", change->channels_count,
                   change->channels_count == 1 ? "" : "s");
    if (change->has_meeting_link) {
        buf_str(text, change->meeting_link.len > 0 ? ", meeting link " : ", no meeting link");
        buf_append(text, change->meeting_link);
    }
    if (change->has_domains) {
        buf_str(text, change->domains.len > 0 ? ", email domains " : ", no email domains");
        buf_append(text, change->domains);
    }
    return text->len > 0 ? slice_from(buf_bytes(text), strlen(", ")) : slice_str("");
}

int org_change_apply(struct task *task, const struct org_change *change)
{
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    struct buf *channels = task_buf(task);
    struct slice path;
    uint64_t version;
    for (unsigned i = 0; i < change->channels_count; i++) {
        if (i > 0) buf_u8(channels, ' ');
        buf_append(channels, change->channels[i]);
    }
    if (change->has_name) db_set_or_drop(txn, slice_str(ORG_NAME), change->name);
    if (change->has_channels) db_set_or_drop(txn, slice_str(ORG_CHANNELS), buf_bytes(channels));
    if (change->has_domains) db_set_or_drop(txn, slice_str(ORG_DOMAINS), change->domains);
    if (change->has_meeting_link)
        db_set_or_drop(txn, slice_str(ORG_MEETING_LINK), change->meeting_link);
    struct item_view logo = {0};
    struct audit *audit;
    bool unchanged;
    int err = db_changes_nothing(txn, &unchanged);
    if (err == 0 && change->has_logo)
        err = db_get(task, txn->txn.stream, slice_str(ORG_LOGO), &logo);
    if (err != 0) return err;
    if (unchanged && change->logo.len == 0 && logo.version == 0) return audit_skip(task);
    err = audit_open(task, "org.set", slice_str(""), change_text(task, change), &audit);
    if (err == 0 && !unchanged) err = db_decide(txn);
    /* ERR_NO_STREAM means that the change only removed fields, and none were set. */
    if (err == ERR_NO_STREAM) err = 0;
    if (err == 0 && change->has_logo)
        err = photo_store(task, slice_str(ORG_STREAM), change->logo, &path, &version);
    return audit_close(audit, err);
}

#define ROOM "{room}"
#define HOST_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.:"
#define PATH_CHARS HOST_CHARS "_~/?#@!$&+,;=%"

bool meeting_link_valid(struct slice link)
{
    char text[MEETING_LINK_BYTES_MAX + 1] = "";
    struct slice rest;
    if (link.len > MEETING_LINK_BYTES_MAX || !slice_after(link, "https://", &rest)) return false;
    memcpy(text, rest.data, rest.len);
    const char *path = text + strspn(text, HOST_CHARS);
    if (path == text || text[0] == ':' || *path != '/') return false;
    const char *room = path + strspn(path, PATH_CHARS);
    if (!starts_with(room, ROOM)) return false;
    const char *end = room + strlen(ROOM);
    return end + strspn(end, PATH_CHARS) == text + rest.len;
}
