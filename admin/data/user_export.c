/* admin/data/user_export.c -- parley user export: export a user's account data and all their events
 * (see export.h). Secrets are left out, namely keys and the hashes of passwords and cookies. */
#include "admin/cli/sync.h"
#include "admin/data/batch.h"
#include "admin/data/export.h"
#include "admin/users/people.h"
#include "chatd/db/message_ref.h"
#include "chatd/db/photo.h"
#include "chatd/db/timers.h"
#include "chatd/db/user_codec.h"
#include "chatd/db/user_groups.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

/* Each write_* function below writes one attribute as JSON. `name` is the attribute's key without
 * its prefix. */

static void write_field(struct buf *out, struct slice name, struct slice value)
{
    if (slice_is(name, &USER_PROFILE_VERSION[strlen(USER_PROFILE)])) return;
    out_name(out, name);
    out_string(out, value);
}

static void write_login(struct buf *out, struct slice name, struct slice value)
{
    (void)name;
    out_string(out, value);
}

static void write_device(struct buf *out, struct slice name, struct slice value)
{
    struct device_value device;
    (void)name;
    if (device_decode(value, &device) != 0) return;
    out_object(out);
    out_key_string(out, "ua", device.agent);
    out_key_uint(out, "first", (uint64_t)device.first_ms);
    out_key_uint(out, "last", (uint64_t)device.last_ms);
    out_object_end(out);
}

/* Export only the time when the authenticator app was set up. Its secret is a credential. */
static void write_authenticator(struct buf *out, struct slice name, struct slice value)
{
    struct reader r = reader_of(value);
    (void)name;
    out_object(out);
    out_key_uint(out, "made", read_u64(&r));
    out_object_end(out);
}

static void write_chat(struct buf *out, struct slice name, struct slice value)
{
    struct listing listing;
    if (listing_decode(value, &listing) != 0) return;
    out_object(out);
    out_key_string(out, "c", name);
    out_key_bool(out, "member", listing.member);
    out_object_end(out);
}

static void write_block(struct buf *out, struct slice name, struct slice value)
{
    (void)value;
    out_string(out, name);
}

static void write_preference(struct buf *out, struct slice name, struct slice value)
{
    out_name(out, name);
    out_raw(out, value);
}

static const struct {
    const char *key, *prefix;
    void (*write)(struct buf *out, struct slice name, struct slice value);
    bool object; /* Write the section as a JSON object rather than an array. */
} SECTIONS[] = {
    {"profile", USER_PROFILE, write_field, true},
    {"logins", LOGIN_NAMES, write_login, false},
    {"provider", LOGIN_OIDC, write_login, false},
    {"devices", USER_DEVICE, write_device, false},
    {"browsers", USER_BROWSER, write_device, false},
    {"authenticators", USER_FACTOR, write_authenticator, false},
    {"chats", USER_CHAT, write_chat, false},
    {"blocked", USER_BLOCK, write_block, false},
    {"provider_emails", LOGIN_EMAIL, write_login, false},
    {"preferences", USER_PREFS, write_preference, true},
    {"directory_logins", LOGIN_MANAGED, write_login, false},
};

static int export_saved(struct export *export, struct buf *out)
{
    struct db_scan *scan = scan_attributes(
        export->task, db_name(export->task, SAVED_STREAM, export->user), SAVED_MESSAGE);
    struct message_ref ref;
    out_key(out, "saved");
    out_array(out);
    for (struct item_view item; db_next_item(scan, &item);)
        if (saved_decode(slice_from(item.key, strlen(SAVED_MESSAGE)), item.value, &ref))
            saved_write(&ref, out);
    out_array_end(out);
    return scan->err;
}

static int export_timers(struct export *export, struct buf *out)
{
    struct timers *timers;
    int err = timers_read(export->task, export->user, &timers);
    out_key(out, "timers");
    out_array(out);
    for (unsigned slot = 0; slot < TIMERS_MAX && err == 0; slot++) {
        struct timer *timer = &timers->slots[slot];
        if (timer->version == 0) continue;
        err = timer_read_content(export->task, timers, timer);
        if (err == 0) timer_write(timer, out);
        if (err == ERR_REJECTED) err = 0; /* Skip a timer that has just fired or changed. */
    }
    out_array_end(out);
    return err;
}

static int export_user_groups(struct export *export, struct buf *out)
{
    struct user_group *groups;
    size_t count;
    int err = user_groups_read(export->task, &groups, &count);
    out_key(out, "user_groups");
    out_array(out);
    for (size_t i = 0; i < count; i++)
        if (slice_in(export->user, groups[i].users, groups[i].users_count))
            out_string(out, groups[i].handle);
    out_array_end(out);
    return err;
}

struct user_export {
    struct export export;
    struct person_view person;
};

static int export_photo(struct export *export, struct slice stream)
{
    struct item_view path;
    struct slice image;
    int err = db_get(export->task, stream, slice_str(USER_PHOTO), &path);
    if (err == 0) err = photo_read(export->task, path.value, &image);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    struct slice name = task_format(export->task, "photo.%s", photo_format(image)->extension);
    FILE *file = outdir_create(&export->outdir, name.data);
    outdir_append(&export->outdir, file, image);
    outdir_close(&export->outdir, file);
    return 0;
}

static int export_user(struct export *export)
{
    const struct person_view *person = &CONTAINER_OF(export, struct user_export, export)->person;
    struct slice stream = db_name(export->task, USER_STREAM, export->user);
    struct buf *out = task_buf(export->task);
    out_object(out);
    out_key_string(out, "u", export->user);
    out_key_bool(out, "active", !person->off);
    out_key_bool(out, "admin", person->admin);
    if (person->joined_ms > 0) out_key_uint(out, "joined", (uint64_t)person->joined_ms);
    if (person->seen_ms > 0) out_key_uint(out, "seen", (uint64_t)person->seen_ms);
    for (size_t i = 0; i < ARRAY_COUNT(SECTIONS); i++) {
        struct db_scan *scan = scan_attributes(export->task, stream, SECTIONS[i].prefix);
        out_key(out, SECTIONS[i].key);
        (SECTIONS[i].object ? out_object : out_array)(out);
        for (struct item_view item; db_next_item(scan, &item);)
            SECTIONS[i].write(out, slice_from(item.key, strlen(SECTIONS[i].prefix)), item.value);
        if (scan->err != 0) return scan->err;
        (SECTIONS[i].object ? out_object_end : out_array_end)(out);
    }
    int err = export_saved(export, out);
    if (err == 0) err = export_timers(export, out);
    if (err == 0) err = export_user_groups(export, out);
    if (err != 0) return err;
    out_object_end(out);
    buf_u8(out, '\n');
    outdir_save_json(&export->outdir, "person.json", out);
    err = export_photo(export, stream);
    if (err != 0) return err;
    /* Search all chats, because an import can put a user's messages into chats that the user never
     * joined. */
    return sync_chats(export->cli->link, export_chat, export);
}

static int run(struct cli *cli)
{
    struct user_export all = {.export = {.cli = cli, .bucket = cli->options, .fill = export_user}};
    int rv = cli_connect(cli);
    if (rv == 0) rv = people_find(cli->link, cli->words[0], false, &all.person);
    all.export.user = slice_str(all.person.id);
    if (rv == 0) rv = export_run(&all.export, "user.export", all.person.id);
    people_free(&all.person, 1);
    return rv;
}

const struct command COMMAND_USER_EXPORT = {
    .name = "user export",
    .arguments = "USER FOLDER",
    .summary = "Export a user's account data, messages and files to a new folder",
    .details =
        "The folder contains the data both as JSON and as web pages; open index.html to read the "
        "pages. The export contains no secrets.",
    .example = "parley user export ana@example.org ./ana",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(in_bucket_options, IN_BUCKET_OPTIONS),
    .run = run,
};
