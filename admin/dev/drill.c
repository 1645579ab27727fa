/* admin/dev/drill.c -- parley restore --drill: restores a backup into a `parley dev` cluster of one
 * node, and reports what came back. raft/program/drill.h describes the isolation. */
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "admin/backup/objects/uploads.h"
#include "admin/cli/drill_folder.h"
#include "admin/cli/size_text.h"
#include "admin/cli/sync.h"
#include "admin/dev/dev.h"
#include "admin/dev/dev_impl.h"
#include "admin/restore/restore.h"
#include "chatd/admin/people.h"
#include "chatd/db/org_profile.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "raft/program/drill.h"

#define NAME_PREFIX "[Drill] "

/* A real node on the same disk must keep more than the space below which it rejects uploads. */
enum { SPARE_BYTES = 1 << 30 };

struct contents {
    struct task *task;
    uint64_t users, chats, files, files_in_s3;
    char login[ID_BYTES_MAX + 1]; /* An active user, if possible an administrator; or empty. */
    bool login_is_admin;
};

/* ---- what was restored ---- */

static void count_user(void *arg, const struct person_view *person)
{
    struct contents *contents = arg;
    contents->users++;
    if (person->off || contents->login_is_admin) return;
    if (!person->admin && contents->login[0] != '\0') return;
    memcpy(contents->login, person->id, sizeof(person->id));
    contents->login_is_admin = person->admin;
}

static int count_users(struct contents *contents)
{
    char after[DIRECTORY_KEY_BYTES + 1] = "", next[DIRECTORY_KEY_BYTES + 1] = "";
    const struct people_query query = {
        .words = "", .after = after, .limit = PAGE_PEOPLE, .no_bots = true};
    const struct task_block *mark = task_mark(contents->task);
    int err;
    do {
        err = people_list(contents->task, &query, count_user, contents, next);
        memcpy(after, next, sizeof(next));
        task_free_since(contents->task, mark);
    } while (err == 0 && after[0] != '\0');
    return err;
}

static int count_stream(void *arg, struct slice stream, const struct stream_head *head)
{
    struct contents *contents = arg;
    struct inventory_entry entry;
    struct item_view deleted = {0};
    struct file file;
    (void)head;
    output_progress("counting: %" PRIu64 " chat%s so far", PLURAL(contents->chats));
    if (chat_parse(stream, NULL, NULL) != CHAT_INVALID) {
        int err = db_get(contents->task, stream, slice_str(CHAT_DELETED), &deleted);
        contents->chats += deleted.version == 0;
        return err;
    }
    if (!upload_of_stream(stream, &entry)) return 0;
    int err = file_read(contents->task, slice_from(stream, stream.len - FILE_ID_BYTES), &file);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    contents->files += file.done;
    contents->files_in_s3 += file.done && file_in_bucket(&file);
    return 0;
}

/* Rename the organization, so that the web client shows on every screen that this is a copy. */
static int label_organization(struct task *task)
{
    struct org_profile org;
    int err = org_profile_read(task, &org);
    if (err != 0) return err;
    if (org.name.len == 0) org.name = slice_str("Parley");
    struct slice name =
        task_format(task, NAME_PREFIX "%.*s", (int)org.name.len, (const char *)org.name.data);
    if (name.len > ORG_NAME_BYTES_MAX)
        name.len = utf8_valid_bytes(slice_range(name, 0, ORG_NAME_BYTES_MAX));
    return org_change_apply(task, &(struct org_change){.has_name = true, .name = name});
}

static int inspect(struct cli *cli, struct contents *contents)
{
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct task *task = contents->task = cli->link->task;
    int err = label_organization(task);
    if (err == 0) err = count_users(contents);
    for (unsigned part = 0; err == 0 && part < client_partitions(task->client); part++)
        err = db_changed(task, &(struct client_changed){.part = (part_t)part}, count_stream,
                         contents);
    cli_disconnect(cli);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "cannot read the restored data: %s", err_text(err));
}

static void report(const struct dev *dev, const struct contents *contents, uint64_t took_ms)
{
    char *link = contents->login[0] == '\0' || dev->nodes_only
                     ? NULL
                     : dev_login_link(dev, contents->login, 1);
    json_object_update_new(
        dev->restored,
        json_pack("{s:b, s:o, s:o, s:o, s:o, s:o, s:o, s:s?}", "drill", true, "dir",
                  json_of_text(slice_str(dev->dir)), "users", json_of_uint(contents->users),
                  "chats", json_of_uint(contents->chats), "files", json_of_uint(contents->files),
                  "files_in_s3", json_of_uint(contents->files_in_s3), "duration_ms",
                  json_of_uint(took_ms), "login", link));
    output_json(json_incref(dev->restored));
    output_text("restored %" PRIu64 " user%s, %" PRIu64 " chat%s and %" PRIu64
                " file%s (%s) in %.1f s\n",
                PLURAL(contents->users), PLURAL(contents->chats), PLURAL(contents->files),
                SIZE_TEXT(survey_number(dev->restored, "bytes")), (double)took_ms / 1000);
    if (dev->nodes_only) return;
    if (contents->files_in_s3 > 0)
        output_text("not tested: the content of %" PRIu64
                    " file%s in S3; downloads need s3 and s3-login in %s/chatd.ini\n",
                    PLURAL(contents->files_in_s3), dev->dir);
    output_text("this is a drill: it sends nothing, and never writes to a bucket\n");
    if (link != NULL)
        output_text("log in: %s\n", link);
    else
        output_text("log in: no user is active; run %s/parley invite --dir %s\n", dev->bin,
                    dev->dir);
    output_text("stop:   %s/parley dev --stop --dir %s\n", dev->bin, dev->dir);
    free(link);
}

/* ---- the drill ---- */

/* The restored data takes about the backup's size, and as much again while it is compacted. */
static int check_room(const char *dir, uint64_t bytes)
{
    char parent[CLI_PATH_BYTES];
    struct statvfs disk;
    snprintf(parent, sizeof(parent), "%.*s/", (int)(strrchr(dir, '/') - dir), dir);
    uint64_t needed = 2 * bytes + bytes / 8 + SPARE_BYTES;
    if ((statvfs(dir, &disk) != 0 && statvfs(parent, &disk) != 0) ||
        disk.f_bavail * disk.f_frsize >= needed)
        return 0;
    return cli_fail(EXIT_USAGE, "a drill in %s needs %s of free space", dir, SIZE_TEXT(needed));
}

/* Nothing can read the drill's files once its daemons have ended. */
static int create_key_in_memory(struct dev *dev)
{
    uint8_t secret[DATA_KEY_BYTES];
    char hex[2 * sizeof(secret) + 1];
    CHECK(getrandom(secret, sizeof(secret), 0) == (ssize_t)sizeof(secret));
    struct slice text = hex_encode(secret, sizeof(secret), hex);
    dev->key_fd = memfd_create("data-key", 0);
    if (dev->key_fd > 0 && fchmod(dev->key_fd, 0600) == 0 &&
        write(dev->key_fd, text.data, text.len) == (ssize_t)text.len)
        return 0;
    return cli_fail(EXIT_FAILED, "cannot create the drill's key: %s", strerror(errno));
}

/* Find a wrong folder or key before an earlier drill is deleted. */
static int check_source(struct dev *dev)
{
    struct restore_job job;
    int rv = restore_open_offline(dev->cli, dev->source.options, &job);
    if (rv != 0) return rv;
    rv = restore_plan_backup(&job, dev->source.folder);
    if (rv == 0) rv = restore_plan_finish(&job);
    if (rv == 0 && dev->nodes_only) rv = check_room(dev->dir, restore_backup_bytes(&job));
    dev->partitions_count = job.parts_count;
    restore_close(&job);
    return rv;
}

static void interrupted(int number)
{
    static const char TEXT[] = "\nparley: interrupted; you can delete the drill's folder\n";
    process_kill_children();
    (void)!write(STDERR_FILENO, TEXT, sizeof(TEXT) - 1);
    (void)raise(number);
}

/* The daemons have their own sessions, so Ctrl-C does not reach them. A signal that is ignored, as
 * under nohup, stays ignored. */
static void stop_daemons_on_interrupt(void)
{
    static const int SIGNALS[] = {SIGINT, SIGTERM, SIGHUP};
    struct sigaction action = {.sa_handler = interrupted, .sa_flags = (int)SA_RESETHAND}, before;
    for (size_t i = 0; i < ARRAY_COUNT(SIGNALS); i++)
        if (sigaction(SIGNALS[i], NULL, &before) == 0 && before.sa_handler != SIG_IGN)
            sigaction(SIGNALS[i], &action, NULL);
}

int dev_drill(struct cli *cli, const struct restore_options *restore, const char *folder,
              bool stops)
{
    const struct dev_options options = {
        .nodes = 1, .fronts = 1, .fresh = true, .host = "", .web = "", .origin = ""};
    struct dev dev = {.cli = cli,
                      .options = &options,
                      .dir = cli->dir,
                      .nodes_only = stops,
                      .source = {restore, folder}};
    struct contents contents = {0};
    drill_enter();
    int rv = dev_find_programs(&dev);
    if (rv == 0) rv = check_source(&dev);
    if (rv == 0) rv = create_key_in_memory(&dev);
    if (rv != 0) return rv;
    stop_daemons_on_interrupt();
    if (stops) process_end_children_at_exit();
    uint64_t start_ns = uv_hrtime();
    rv = dev_start(&dev);
    uint64_t took_ms = (uv_hrtime() - start_ns) / 1000000;
    if (rv == 0) {
        rv = inspect(cli, &contents);
        if (rv == 0) report(&dev, &contents, took_ms);
        if (rv != 0 || stops) dev_stop_all(&dev);
    }
    if (stops && drill_is_folder(dev.dir) && !dev_any_running(&dev) && dev_folder_delete(&dev) != 0)
        rv = EXIT_FAILED;
    json_decref(dev.restored);
    return rv;
}
