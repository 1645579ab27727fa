/* admin/data/user_export.c -- parley user export: what is known of one person, and all that they
 * said. Their secrets are left out: hashes of passwords and cookies, keys. */
#include "admin/cli/sync.h"
#include "admin/data/export.h"
#include "admin/users/people.h"
#include "chatd/accounts/login.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

static int field_take(void *out, const struct item_view *item)
{
    if (slice_equal(item->key, slice_str(USER_PROFILE_VERSION))) return 0;
    out_name(out, slice_from(item->key, strlen(USER_PROFILE)));
    out_string(out, item->value);
    return 0;
}

static int login_take(void *out, const struct item_view *item)
{
    out_string(out, item->value);
    return 0;
}

static int device_take(void *out, const struct item_view *item)
{
    struct device_value device;
    if (device_decode(item->value, &device) != 0) return 0;
    out_object(out);
    out_key_string(out, "ua", device.agent);
    out_key_uint(out, "first", (uint64_t)device.first_ms);
    out_key_uint(out, "last", (uint64_t)device.last_ms);
    out_object_end(out);
    return 0;
}

static int chat_take(void *out, const struct item_view *item)
{
    struct listing listing;
    if (listing_decode(item->value, &listing) != 0) return 0;
    out_object(out);
    out_key_string(out, "c", slice_from(item->key, strlen(USER_CHAT)));
    out_key_bool(out, "member", listing.member);
    out_object_end(out);
    return 0;
}

static int block_take(void *out, const struct item_view *item)
{
    out_string(out, slice_from(item->key, strlen(USER_BLOCK)));
    return 0;
}

static const struct {
    const char *key, *prefix;
    int (*take)(void *out, const struct item_view *item);
} LISTS[] = {{"logins", LOGIN_NAMES, login_take},   {"provider", LOGIN_OIDC, login_take},
             {"devices", USER_DEVICE, device_take}, {"browsers", USER_BROWSER, device_take},
             {"chats", USER_CHAT, chat_take},       {"blocked", USER_BLOCK, block_take}};

struct user_export {
    struct export export;
    struct person_view person;
};

static int person_write(struct export *export, struct buf *out)
{
    const struct person_view *person = &CONTAINER_OF(export, struct user_export, export)->person;
    char name[USER_STREAM_BYTES];
    struct slice stream = user_stream(name, export->user);
    out_object(out);
    out_key_string(out, "u", export->user);
    out_key_bool(out, "active", !person->off);
    out_key_bool(out, "admin", person->admin);
    if (person->joined_ms > 0) out_key_uint(out, "joined", (uint64_t)person->joined_ms);
    if (person->seen_ms > 0) out_key_uint(out, "seen", (uint64_t)person->seen_ms);
    out_key(out, "profile");
    out_object(out);
    int err = sync_attributes(export->link, stream, USER_PROFILE, field_take, out);
    out_object_end(out);
    for (size_t i = 0; i < ARRAY_COUNT(LISTS) && err == 0; i++) {
        out_key(out, LISTS[i].key);
        out_array(out);
        err = sync_attributes(export->link, stream, LISTS[i].prefix, LISTS[i].take, out);
        out_array_end(out);
    }
    out_object_end(out);
    buf_u8(out, '\n');
    return err;
}

/* All chats are read: an import brings messages of people into chats that their list never had. */
static int fill(struct export *export)
{
    struct buf text = {0};
    int err = person_write(export, &text);
    FILE *file = outdir_create(&export->outdir, "person.json");
    outdir_write_json(&export->outdir, file, &text);
    outdir_close(&export->outdir, file);
    buf_free(&text);
    return err != 0 ? err : sync_chats(export->link, export_chat, export);
}

int command_user_export(struct cli *cli)
{
    struct cli_link link;
    struct user_export all = {.export = {.cli = cli, .link = &link}};
    int rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = people_find(&link, cli->words[0], false, &all.person);
    all.export.user = slice_str(all.person.id);
    if (rv == 0) rv = export_run(&all.export, cli->words[1], "user.export", all.person.id, fill);
    people_free(&all.person, 1);
    cli_close(&link);
    return rv;
}
