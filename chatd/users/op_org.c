/* chatd/users/op_org.c -- org.get and org.set: the organization's profile. */
#include "chatd/db/life_cycle/hidden.h"
#include "chatd/db/org_profile.h"
#include "chatd/db/photo.h"
#include "chatd/rpc/rpc.h"
#include "log/base/level.h"

static int reply_org(struct rpc *rpc, bool is_member)
{
    struct buf *out = rpc->reply;
    struct org_profile org;
    int err = org_profile_read(rpc->task, &org);
    if (err != 0) return err;
    if (org.name.len > 0) out_key_string(out, "name", org.name);
    if (org.logo.len > 0) out_key_string(out, "logo", org.logo);
    if (org.emoji.len > 0) out_key_string(out, "emoji", org.emoji);
    if (org.meeting_link.len > 0) out_key_string(out, "meeting_link", org.meeting_link);
    if (is_member && org.domains.len > 0) out_key_string(out, "domains", org.domains);
    out_key(out, "channels");
    out_array(out);
    for (unsigned i = 0; is_member && i < org.channels_count; i++)
        out_string(out, org.channels[i]);
    out_array_end(out);
    if (org.sample_ms != 0) out_key_bool(out, "sample", true);
    out_key_uint(out, "undo_days",
                 client_level(rpc->task->client) >= LEVEL_UNDELETE ? UNDO_DAYS : 0);
    return 0;
}

static int op_org_get(struct rpc *rpc)
{
    return reply_org(rpc, !rpc_session(rpc)->person->guest.is);
}

static bool read_channels(const struct value *list, struct org_change *change)
{
    if (!value_is(list, VALUE_ARRAY)) return false;
    for (const struct value *item = NULL; (item = value_next(list, item)) != NULL;)
        if (!value_is(item, VALUE_STRING) || !org_change_add_channel(change, value_string(item)))
            return false;
    return true;
}

static int read_change(struct rpc *rpc, struct org_change *change)
{
    *change = (struct org_change){.has_name = arg_given(rpc->args, "name"),
                                  .has_logo = arg_given(rpc->args, "logo"),
                                  .has_channels = arg_given(rpc->args, "channels"),
                                  .has_meeting_link = arg_given(rpc->args, "meeting_link"),
                                  .has_domains = arg_given(rpc->args, "domains"),
                                  .name = arg_text(rpc->args, "name"),
                                  .meeting_link = arg_text(rpc->args, "meeting_link")};
    if (!change->has_name && !change->has_logo && !change->has_channels &&
        !change->has_meeting_link && !change->has_domains)
        return rpc_bad_field(rpc, "name", "or another field must be given");
    if (change->meeting_link.len > 0 && !meeting_link_valid(change->meeting_link))
        return rpc_bad_field(rpc, "meeting_link", "must be " MEETING_LINK_FORMAT);
    if (!org_domains_parse(rpc->task, arg_text(rpc->args, "domains"), &change->domains))
        return rpc_bad_field(rpc, "domains", "must be " ORG_DOMAINS_FORMAT);
    if (!photo_decode(rpc->task, arg_text(rpc->args, "logo"), &change->logo))
        return rpc_bad_field(rpc, "logo", "must be " PHOTO_FORMATS ", in base64");
    if (change->has_channels && !read_channels(arg_value(rpc->args, "channels"), change))
        return rpc_fail(rpc, FAULT_FIELD, "channels must be an array of at most %d group ids",
                        ORG_CHANNELS_MAX);
    return 0;
}

static int op_org_set(struct rpc *rpc)
{
    struct org_change change;
    struct slice invalid;
    int err = read_change(rpc, &change);
    if (err != 0) return err;
    err = org_change_check(rpc->task, &change, &invalid);
    if (err == ERR_INVAL)
        return rpc_fail(rpc, FAULT_FIELD,
                        "channels has %.*s, which is archived or not an open group",
                        (int)invalid.len, (const char *)invalid.data);
    if (err == 0) err = org_change_apply(rpc->task, &change);
    return err != 0 ? err : reply_org(rpc, true);
}

static const struct field ORG_FIELDS[] = {
    MAYBE("name", "string", "the organization's name"),
    MAYBE("logo", "string", "the URL path of its logo"),
    MAYBE("emoji", "string", "the version of its custom emoji, if it has any"),
    MAYBE("meeting_link", "string", "the template for [meeting links](PROTOCOL.md#meeting-links)"),
    MAYBE("domains", "string", "its email domains, separated by commas; a guest gets none"),
    ALWAYS("channels", "chat[]", "the groups that new members join; a guest gets none"),
    MAYBE("sample", "bool", "`true` if `parley dev --demo` filled the cluster with sample data"),
    ALWAYS("undo_days", "int",
           "for how many days `chat.delete` and `retention.set` can be undone: 7, or 0 below "
           "cluster level 15"),
    {0}};

const struct op_row ORG_OPS[] = {
    {.name = "org.set",
     .audit_when = "a change",
     .run = op_org_set,
     .flags = OP_ORG_ADMIN,
     .does = "Changes the organization's name, logo, email domains, default channels or meeting "
             "link, and returns the result. "
             "At least one field must be given, and an empty value clears a field. Only for "
             "administrators of the organization.",
     .fields = FIELDS(
         OPTIONAL("name", STRING, "the organization's name", .max = ORG_NAME_BYTES_MAX),
         OPTIONAL("logo", STRING, PHOTO_FORMATS ", in base64", .max = PHOTO_BASE64_BYTES_MAX),
         OPTIONAL("channels", CUSTOM("chat[]"),
                  "the open groups that new members join. Existing members are not added",
                  .max = ORG_CHANNELS_MAX),
         OPTIONAL("domains", STRING, ORG_DOMAINS_FORMAT, .max = ORG_DOMAINS_BYTES_MAX),
         OPTIONAL("meeting_link", STRING, MEETING_LINK_FORMAT, .max = MEETING_LINK_BYTES_MAX)),
     .answers = ORG_FIELDS,
     .example = "{\"name\":\"Acme\",\"channels\":[]}",
     .answer = "{\"name\":\"Acme\",\"channels\":[],\"undo_days\":7}"},

    {.name = "org.get",
     .guards = GUARD_READ_ONLY,
     .run = op_org_get,
     .does = "Returns the organization's name, logo and default channels.",
     .fields = NO_FIELDS,
     .answers = ORG_FIELDS,
     .example = "{}",
     .answer = "{\"name\":\"Acme\",\"channels\":[],\"undo_days\":7}"},
    {0},
};
