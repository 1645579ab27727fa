/* admin/data/user_export.c -- parley user export: export a user's account data and all their events
 * (see export.h). Secrets are left out, namely keys and the hashes of passwords and cookies. */
#include "admin/cli/sync.h"
#include "admin/data/export.h"
#include "admin/data/personal_data.h"
#include "admin/users/people.h"
#include "chatd/db/photo.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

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
    int err = personal_data_write(export->task, export->user, out);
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
