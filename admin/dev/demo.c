/* admin/dev/demo.c -- see demo.h.
 *
 * A run writes ORG_SAMPLE first and the default channels last, so the next run can detect an
 * interruption. It then repeats the import, which adds only the missing data. */
#include "admin/dev/demo.h"

#include <errno.h>
#include <unistd.h>

#include "admin/dev/demo_archive.h"
#include "admin/dev/process.h"
#include "chatd/accounts/login.h"
#include "chatd/db/directory.h"
#include "chatd/db/org_profile.h"
#include "log/base/bytes.h"

static int failed(int err)
{
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "cannot add the sample data: %s", err_text(err));
}

static int mark_as_sample(struct task *task, int64_t now_ms)
{
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    db_set(txn, slice_str(ORG_SAMPLE), task_format(task, "%lld", (long long)now_ms));
    db_set(txn, slice_str(ORG_NOTIFY_RULE), slice_str(NOTIFY_MENTIONS));
    return failed(db_commit(txn));
}

/* Write the sample archive and import it. The import runs as a separate process, so that its
 * summary goes to import-1.log instead of the terminal. */
static int import_archive(struct cli *cli, const char *bin, int64_t now_ms)
{
    char path[PATH_BYTES], program[PATH_BYTES], line[LINE_BYTES];
    snprintf(path, sizeof(path), "%s/demo.jsonl", cli->dir);
    snprintf(program, sizeof(program), "%s/parley", bin);
    FILE *file = fopen(path, "we");
    if (file == NULL) return cli_fail(EXIT_FAILED, "%s: %s", path, strerror(errno));
    demo_archive_write(file, now_ms);
    bool written = ferror(file) == 0;
    if (fclose(file) != 0 || !written) return cli_fail(EXIT_FAILED, "cannot write %s", path);

    char *const argv[] = {program,
                          (char[]){"import"},
                          path,
                          (char[]){"--dir"},
                          cli->dir,
                          (char[]){"--report"},
                          (char[]){"/dev/null"},
                          NULL};
    int rv = process_spawn(cli->dir, "import", 1, argv);
    if (rv == 0 && !process_succeeds(cli->dir, "import", 1)) {
        process_last_line(cli->dir, "import", 1, line);
        rv = cli_fail(EXIT_FAILED, "cannot import the sample data: %s", line);
    }
    (void)unlink(path);
    process_path(cli->dir, path, "import", 1, ".pid");
    (void)unlink(path);
    return rv;
}

int demo_user(struct cli_link *link, size_t index, struct slice *user)
{
    char name[LOGIN_STREAM_BYTES];
    struct slice stream;
    struct slice login = task_format(link->task, "%s@" DEMO_DOMAIN, DEMO_PEOPLE[index].username);
    CHECK(login_typed(login, name, &stream));
    int err = login_find(link->task, stream, user);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", (const char *)login.data, err_text(err));
    *user = task_copy(link->task, *user);
    return 0;
}

static int complete_person(struct cli_link *link, size_t index)
{
    struct slice user;
    int rv = demo_user(link, index, &user);
    if (rv != 0) return rv;
    struct db_txn *txn = db_txn(link->task, db_name(link->task, USER_STREAM, user));
    db_set(txn, slice_str(USER_JOB_TITLE), slice_str(DEMO_PEOPLE[index].job_title));
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    if (index == 0) db_set(txn, slice_str(USER_RANK), slice_str(RANK_ADMIN));
    return failed(intent_commit(txn, (struct intent){.kind = &DIRECTORY_INTENT}));
}

int demo_channel(struct task *task, const char *name, struct slice *chat)
{
    char prefix[DIRECTORY_KEY_BYTES];
    struct directory_entry group;
    struct slice rows;
    int err = db_list(task, slice_str(DIRECTORY_GROUPS), directory_prefix(prefix, slice_str("")),
                      DEMO_CHANNELS_COUNT, &rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);) {
        if (directory_decode(&item, &group) != 0 || !slice_is(group.title, name)) continue;
        *chat = task_copy(task, group.subject);
        return 0;
    }
    return failed(err != 0 ? err : ERR_NOT_FOUND);
}

static int add_default_channels(struct task *task, struct org_change *change)
{
    for (size_t i = 0; i < DEMO_CHANNELS_COUNT; i++) {
        struct slice chat = {0};
        if (DEMO_CHANNELS[i].access != DEMO_DEFAULT) continue;
        int rv = demo_channel(task, DEMO_CHANNELS[i].name, &chat);
        if (rv != 0) return rv;
        CHECK(org_change_add_channel(change, chat));
    }
    return 0;
}

static int complete_company(struct cli_link *link)
{
    struct org_change change = {
        .has_name = true, .has_channels = true, .name = slice_str(DEMO_COMPANY)};
    int rv = 0;
    for (size_t i = 0; i < DEMO_PEOPLE_COUNT && rv == 0; i++)
        rv = complete_person(link, i);
    if (rv == 0) rv = add_default_channels(link->task, &change);
    return rv != 0 ? rv : failed(org_change_apply(link->task, &change));
}

int demo_fill(struct cli *cli, const char *bin, bool is_new, bool *filled)
{
    struct org_profile org;
    int rv = cli_connect(cli);
    if (rv == 0) rv = failed(org_profile_read(cli->link->task, &org));
    if (rv != 0) return rv;
    if (org.sample_ms == 0 && !is_new)
        return cli_fail(EXIT_USAGE,
                        "--demo needs a new cluster, and %s already has one; use another --dir, or "
                        "add --fresh to delete its data",
                        cli->dir);
    if (org.sample_ms != 0 && (org.name.len > 0 || org.channels_count > 0)) return 0;
    *filled = true;
    int64_t now_ms = org.sample_ms != 0 ? org.sample_ms : env_wall_ms(cli->link->env);
    rv = mark_as_sample(cli->link->task, now_ms);
    /* Disconnect, because the connection's event loop does not run while we wait for the import. */
    cli_disconnect(cli);
    if (rv == 0) rv = import_archive(cli, bin, now_ms);
    if (rv == 0) rv = cli_connect(cli);
    return rv != 0 ? rv : complete_company(cli->link);
}
