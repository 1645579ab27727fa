/* admin/import/emoji.c -- import the custom emoji. See import.h. */
#include "admin/import/download.h"
#include "chatd/db/custom_emoji.h"
#include "chatd/proto/json.h"

/* ---- Slack's list ---- */

/* The list maps a name to a URL, or to "alias:" and another name. Aliases are staged last, so that
 * they are the first to go if there are too many emoji. */
static void stage_list(struct import *import, json_t *list)
{
    struct stage *stage = &import->stage;
    stage_place(stage, EMOJI_LIST_PATH, 0);
    for (int aliases = 0; aliases < 2; aliases++) {
        const char *name;
        json_t *value;
        json_object_foreach(list, name, value)
        {
            char path[IMAGE_PATH_BYTES];
            struct slice url = json_slice(value), target;
            if (slice_after(url, "alias:", &target) != aliases) continue;
            if (aliases) url = json_member_slice(list, target.data);
            stage_emoji(stage, name, url.len > 0 ? stage_image(stage, url.data, NULL, path) : "");
            import->tally[STAGED_OTHER].read++;
        }
    }
}

int emoji_read_slack(struct import *import)
{
    enum { LIST_BYTES_MAX = 16 << 20 };
    struct archive *archive = &import->archive;
    bool fetch = import->downloads && import->slack_token[0] != '\0';
    if (fetch && import->dry_run) return 0;
    int rv = fetch ? download_emoji_list(import) : 0;
    if (rv != 0) return rv;
    struct buf *text = task_buf(import->task);
    const char *why = archive_why_missing(archive, EMOJI_LIST_PATH, "custom emoji");
    if (why == NULL && archive_has(archive, EMOJI_LIST_PATH))
        (void)archive_read_start(archive, EMOJI_LIST_PATH, LIST_BYTES_MAX, text);
    json_t *response = json_loadb((const char *)text->data, text->len, 0, NULL);
    if (json_is_true(json_object_get(response, "ok")))
        stage_list(import, json_object_get(response, "emoji"));
    else if (fetch)
        rv = cli_fail(EXIT_FAILED,
                      "nothing was imported, because Slack's emoji.list failed: %.300s. This "
                      "needs a connection to slack.com, and a valid token with the scopes "
                      "emoji:read and files:read",
                      why ?: "the list cannot be read");
    else
        output_note(
            "parley: Slack exports no custom emoji; to get them, import with "
            "--slack-token-file%s\n",
            import->downloads ? "" : " and without --no-download");
    json_decref(response);
    return rv;
}

/* ---- writing ---- */

static int skip(struct import *import, const char *reason, const char *name)
{
    stage_skip(&import->stage, STAGED_OTHER, reason, name);
    return 0;
}

/* Returns NULL, or the reason for skipping the emoji. */
static const char *read_image(struct import *import, const char *path, struct slice *image)
{
    struct buf *bytes = task_buf(import->task);
    if (!archive_has(&import->archive, path))
        return archive_why_missing(&import->archive, path, "custom emoji") ?: SKIP_EMOJI;
    if (!archive_read_start(&import->archive, path, CUSTOM_EMOJI_BYTES_MAX + 1, bytes))
        return "custom emoji that are damaged or cannot be read";
    *image = buf_bytes(bytes);
    if (image->len > CUSTOM_EMOJI_BYTES_MAX) return "custom emoji of more than 128 KiB";
    return custom_emoji_type(*image) ? NULL : "custom emoji that are not PNG, JPEG, GIF or WebP";
}

/* Import one custom emoji. `list` holds the emoji that the cluster had before this import. */
static int write_one(struct import *import, const struct store_query *list, const char *text,
                     const char *path)
{
    struct task *task = import->task;
    struct tally *tally = &import->tally[STAGED_OTHER];
    struct slice name = custom_emoji_name_fold(task, slice_str(text)), image = {0};
    struct item_view earlier;
    const char *reason = read_image(import, path, &image);
    if (reason != NULL) return skip(import, reason, text);
    if (!custom_emoji_name_valid(name))
        return skip(import, "custom emoji with invalid names", text);
    int err =
        db_get(task, slice_str(CUSTOM_EMOJI_STREAM), KEY(CUSTOM_EMOJI_IMPORTED, name), &earlier);
    if (err != 0) return err;

    struct item_view existing = find_item(buf_bytes(&list->rows), KEY(CUSTOM_EMOJI_NAME, name));
    struct slice hash = custom_emoji_hash(task, image);
    if (slice_equal(existing.value, hash) || slice_equal(earlier.value, hash)) {
        tally->present++;
        return 0;
    }
    if (existing.version != 0 || custom_emoji_name_reserved(name))
        err = ERR_EXISTS;
    else if (list->rows_count + tally->imported >= CUSTOM_EMOJI_MAX)
        err = ERR_TOO_BIG;
    else if (!import->dry_run)
        err = custom_emoji_add(task, name, image, true);
    if (err == ERR_EXISTS) return skip(import, "custom emoji whose names are taken", text);
    if (err == ERR_TOO_BIG) return skip(import, "custom emoji over the limit of 500", text);
    tally->imported += err == 0;
    return err;
}

int emoji_write(struct import *import)
{
    struct stage *stage = &import->stage;
    const struct tally *tally = &import->tally[STAGED_OTHER];
    struct store_query list;
    sqlite3_stmt *row =
        stage_query(stage, "SELECT name, path, file, line FROM emoji ORDER BY rowid", "");
    if (!stage_row(stage, row)) return 0;
    int err = custom_emoji_list(import->task, &list);
    const struct task_block *mark = task_mark(import->task);
    for (bool more = true; more && err == 0; more = stage_row(stage, row)) {
        output_progress("custom emoji");
        stage_place_from(stage, row, 2);
        err = write_one(import, &list, stage_text(row, 0), stage_text(row, 1));
        task_free_since(import->task, mark);
    }
    if (err != 0 || import->dry_run || tally->imported + tally->present == 0) return err;
    return custom_emoji_publish(import->task);
}
