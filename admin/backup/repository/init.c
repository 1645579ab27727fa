/* admin/backup/repository/init.c -- parley backup init: create, change or take over a repository.
 *
 * The command writes the key, the identity, the cluster's record, any former repository's pointer,
 * backup.env and the recovery file, in that order, so the service switches only to a folder that
 * works. After an interruption, run it again.
 *
 * With --new-key, the key is first written to NEXT_KEY_FILE. It replaces KEY_FILE only once the new
 * folder works, so a failure leaves the scheduled backups running. */
#include <errno.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "admin/backup/repository/bucket_rules.h"
#include "admin/backup/repository/env_file.h"
#include "admin/backup/repository/erasure.h"
#include "admin/backup/repository/head.h"
#include "admin/backup/repository/ownership.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/repository/successor.h"
#include "admin/backup/scheduled.h"
#include "admin/cli/machine.h"
#include "admin/cli/survey.h"
#include "admin/cluster/advice.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"

#define KEY_FILE "backup.key"
#define NEXT_KEY_FILE KEY_FILE ".new"
#define DEFAULT_RULES "--keep-hourly 48 --keep-daily 30"
#define SPECIAL "\t\r\n\"'\\#;*?" /* systemd would interpret these. */

struct init_options {
    struct thinning_rules rules;
    bool no_settings, no_objects, take_over, new_key;
    uint64_t rate_mib;
    struct folder_options folder;
};

static const struct command_option OPTIONS[] = {
    {OPTION_GROUP(init_options, rules, THINNING_OPTIONS)},
    {"no-settings", NULL, "Leave out this machine's settings and secrets",
     OPTION_FLAG(init_options, no_settings)},
    {"no-objects", NULL, "Leave out cold history and uploads that are stored in S3",
     OPTION_FLAG(init_options, no_objects)},
    {"rate", "MIB", "Limit backups to MIB mebibytes per second (default: 32)",
     OPTION_NUMBER(init_options, rate_mib, 1, BACKUP_RATE_MIB_MAX, "MiB per second", 0)},
    {"new-key", NULL,
     "Replace /etc/parley/backup.key, and keep the old key under another name; FOLDER must be "
     "empty",
     OPTION_FLAG(init_options, new_key)},
    {"take-over", NULL,
     "Use the folder even if it belongs to another cluster that has stopped, or is on another disk "
     "now",
     OPTION_FLAG(init_options, take_over)},
    {OPTION_GROUP(init_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct init {
    struct task *task;
    struct init_options options;
    bool named; /* FOLDER was given. */
    bool needs_new_key;
    char default_key[CLI_PATH_BYTES];
    const char *old_folder; /* The scheduled folder that FOLDER replaces, or NULL. */
    const char *old_key;    /* Where --new-key has kept the previous key, or NULL. */
    struct backup_folder folder;
    struct repository repository;
    uint64_t last_writer; /* The cluster that made the folder's newest backup, or 0. */
    json_t *changes;      /* For backup.env. */
};

/* ---- checking ---- */

static int connect_to_own(struct cli *cli)
{
    struct survey survey;
    int rv = machine_require_own(cli, "this machine cannot schedule its backups");
    if (rv == 0) rv = survey_one_cluster(cli, &survey);
    if (rv != 0) return rv;
    bool restoring = survey.restoring;
    survey_free(&survey);
    cli->accepts_old_data = true;
    return restoring ? cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE) : cli_connect(cli);
}

/* One repository has one key, so a new key needs a new folder. A folder that has only an identity
 * may be from an interrupted run, whose key is then used again. */
static int open_for_new_key(struct init *init, struct cli_link *link, const char *name)
{
    char next[CLI_PATH_BYTES];
    struct series series = {0};
    init->options.folder.key = machine_path(KEY_FILE, init->default_key);
    init->needs_new_key = !machine_has(NEXT_KEY_FILE);
    int rv = folder_locate(&init->options.folder, link, name, &init->folder);
    if (rv == 0) rv = series_list_all(&init->folder, &series);
    free(series.names);
    if (rv == 0 && (series.count > 0 || init->old_folder == NULL ||
                    (init->needs_new_key && repository_exists(&init->folder))))
        return cli_fail(EXIT_FAILED,
                        "--new-key needs an empty folder that replaces the current repository, "
                        "because existing backups keep their key; %s is not one. If an earlier run "
                        "was interrupted after it replaced the key, repeat it without --new-key",
                        init->folder.path);
    if (rv == 0 && !init->needs_new_key)
        rv = folder_use_key(&init->folder, machine_path(NEXT_KEY_FILE, next));
    return rv != 0 ? rv : repository_load(&init->folder, &init->repository);
}

static int open_folder(struct init *init, struct cli_link *link, const char *name)
{
    struct folder_options *options = &init->options.folder, scheduled = *options;
    const char *dir = scheduled_setting(init->task, "DIR");
    if (name == NULL) name = dir;
    if (name[0] == '\0')
        return cli_fail(EXIT_USAGE, "pass the FOLDER for the backups, or s3://BUCKET/NAME");
    if (init->options.new_key && (!init->named || options->key[0] != '\0'))
        return cli_fail(EXIT_USAGE, "--new-key needs a new FOLDER, and cannot be used with --key");
    if (dir[0] != '\0' && !scheduled_is_folder(init->task, name)) init->old_folder = dir;
    scheduled_options(init->task, name, options);
    if (init->options.new_key) return open_for_new_key(init, link, name);
    scheduled_options(init->task, dir, &scheduled);
    options->key = scheduled.key;
    if (options->key[0] == '\0' && init->named) {
        options->key = machine_path(KEY_FILE, init->default_key);
        init->needs_new_key = !machine_has(KEY_FILE);
    }
    int rv = folder_locate(options, link, name, &init->folder);
    if (rv == 0 && options->key[0] != '\0' && !init->needs_new_key)
        rv = folder_use_key(&init->folder, options->key);
    return rv != 0 ? rv : repository_load(&init->folder, &init->repository);
}

static int find_last_writer(struct init *init)
{
    const struct backup_folder *folder = &init->folder;
    struct backup plain = {0};
    uint64_t damaged;
    if (folder->remote == NULL && access(folder->path, F_OK) != 0) return 0;
    int rv = folder_readable(folder, 0, &plain, &damaged);
    if (rv == 0) rv = repository_last_writer(folder, &init->last_writer);
    if (rv == 0 && plain.number != 0 && init->last_writer == 0)
        rv = cli_fail(EXIT_FAILED,
                      "%s has backups that were made without --monthly: use another folder",
                      folder->path);
    backup_free(&plain);
    return rv;
}

/* If a former owner took the repository back, the next restore would lose its successor's data. */
static int check_take_over(const struct init *init)
{
    uint64_t owner = init->repository.cluster;
    bool lost;
    if (owner == 0 || owner == client_cluster(init->task->client)) return 0;
    int rv = ownership_is_lost(&init->folder, client_cluster(init->task->client), &lost);
    if (rv == 0 && lost)
        return cli_fail(EXIT_FAILED,
                        "cluster %016" PRIx64
                        " has replaced this one as the owner of %s, which cannot be undone. To "
                        "continue with this cluster, give it a new repository",
                        owner, init->folder.path);
    return rv != 0 ? rv : head_require_silence(&init->folder, "Use another folder", NULL);
}

static int check_owner(struct init *init)
{
    const char *path = init->folder.path;
    if (init->needs_new_key && (init->last_writer != 0 || init->repository.generation > 0))
        return cli_fail(EXIT_FAILED, "%s has backups without a key: use another folder", path);
    int rv = repository_recall(&init->folder, &init->repository);
    if (rv != 0 || (init->repository.id != 0 && init->repository.cluster == 0)) return rv;
    if (init->options.take_over) return check_take_over(init);
    if (init->repository.generation == 0 && init->last_writer != 0 &&
        init->last_writer != client_cluster(init->task->client))
        return cli_fail(EXIT_FAILED,
                        "%s contains backups of another cluster (%016" PRIx64
                        "). If this cluster replaces that one, add --take-over",
                        path, init->last_writer);
    return repository_check(&init->folder, &init->repository, REPOSITORY_A_BACKUP);
}

/* A repository that exists gets only a warning, because backups that expire are better than none.
 */
static int check_bucket_rules(const struct init *init)
{
    const char *problem = bucket_rules_problem(&init->folder);
    if (problem != NULL && init->last_writer == 0 && init->repository.id == 0)
        return cli_fail(EXIT_FAILED, "%s: %s", init->folder.path, problem);
    if (problem != NULL) fprintf(stderr, "parley: warning: %s\n", problem);
    return 0;
}

/* ---- planning backup.env ---- */

static void set(struct init *init, const char *name, const char *value)
{
    json_object_set_new(init->changes, name, json_string_nocheck(value));
}

static int check_characters(const char *value, const char *forbidden)
{
    const char *found = strpbrk(value, forbidden);
    return found == NULL
               ? 0
               : cli_fail(EXIT_USAGE, "%s: backup.env cannot hold a name that contains '%c'", value,
                          *found);
}

/* Append the scheduled options that are not about the folder, such as --nodes. */
static void add_other_options(struct task *task, struct buf *out)
{
    char *words = mem_string(slice_str(scheduled_setting(task, "OPTIONS"))), *rest;
    for (char *word = strtok_r(words, " \t", &rest); word != NULL;
         word = strtok_r(NULL, " \t", &rest)) {
        void *field;
        if (!starts_with(word, "--") ||
            command_options_find(FOLDER_OPTIONS, &(struct folder_options){0}, word, &field) == NULL)
            buf_printf(out, " %s", word);
        else if (strchr(word, '=') == NULL)
            (void)strtok_r(NULL, " \t", &rest);
    }
    free(words);
}

static const char *value_of(const struct folder_options *options,
                            const struct command_option *option)
{
    return *(const char *const *)((const char *)options + option->offset);
}

static int plan_place(struct init *init, const struct folder_options *given)
{
    char path[CLI_PATH_BYTES];
    struct buf *words = task_buf(init->task);
    bool changed = init->named;
    for (const struct command_option *option = FOLDER_OPTIONS; option->name != NULL; option++) {
        const char *value = value_of(&init->options.folder, option);
        bool is_file = strcmp(option->value, "FILE") == 0;
        if (value[0] == '\0') continue;
        int rv = is_file ? cli_absolute(value, path) : 0;
        if (rv == 0) rv = check_characters(is_file ? path : value, SPECIAL " ");
        if (rv != 0) return rv;
        buf_printf(words, " --%s %s", option->name, is_file ? path : value);
        changed |= value_of(given, option)[0] != '\0';
    }
    if (!changed) return 0;
    add_other_options(init->task, words);
    buf_u8(words, 0);
    set(init, "DIR", init->folder.path);
    set(init, "OPTIONS", (const char *)words->data + 1);
    return check_characters(init->folder.path, SPECIAL);
}

/* A variable that is empty was declined earlier, and stays so. */
static void plan_contents(struct init *init)
{
    char dir[CLI_PATH_BYTES];
    const json_t *old = backup_env_read(init->task).values;
    bool has_daemon = machine_has("logd.ini") || machine_has("chatd.ini");
    machine_path("", dir);
    if (init->named && json_object_get(old, "QUICK") == NULL) set(init, "QUICK", "yes");
    if (init->named && json_object_get(old, "SETTINGS") == NULL) set(init, "SETTINGS", dir);
    if (init->named && json_object_get(old, "OBJECTS") == NULL && has_daemon)
        set(init, "OBJECTS", dir);
    if (init->options.rate_mib != 0)
        set(init, "RATE", task_format(init->task, "%" PRIu64, init->options.rate_mib).data);
    if (init->options.no_settings) set(init, "SETTINGS", "");
    if (init->options.no_objects) set(init, "OBJECTS", "");
}

/* This machine's rules may be only the defaults. Returns whether they changed. */
static bool add_stored_rules(struct init *init)
{
    const struct repository *old = &init->repository;
    struct thinning_rules rules;
    bool is_own = old->cluster == client_cluster(init->task->client);
    if (old->id == 0 || !thinning_parse(old->keep, &rules) ||
        (is_own && !thinning_has_rules(&rules)))
        return false;
    if (is_own && !thinning_has_rules(&init->options.rules))
        init->options.rules = rules;
    else if (!thinning_widen(&init->options.rules, &rules))
        return false;
    fprintf(stderr,
            "parley: warning: backup.env now also keeps what the repository's rules keep (%s); to "
            "change that, pass --keep-* options to `parley backup init`\n",
            old->keep[0] != '\0' ? old->keep : "all backups");
    return true;
}

/* Existing backups never get the default rules, or those of another folder, which could delete
 * them. */
static int plan_rules(struct init *init)
{
    struct thinning_rules *rules = &init->options.rules;
    bool is_new = init->last_writer == 0 && init->repository.generation == 0;
    if (!thinning_has_rules(rules)) {
        bool same = scheduled_is_folder(init->task, init->folder.path);
        if ((same || is_new) && !scheduled_rules(init->task, rules))
            return cli_fail(EXIT_FAILED, SCHEDULED_INVALID_RULES);
        /* MONTHS applies only to a local folder, so a new bucket gets it as a rule. */
        const char *months = scheduled_setting(init->task, "MONTHS");
        bool takes_months =
            is_new && !thinning_has_rules(rules) && months[0] != '\0' &&
            thinning_parse(task_format(init->task, "--keep-months %s", months).data, rules);
        if (same && !(is_new && init->named) && !takes_months && !add_stored_rules(init)) return 0;
        if (!thinning_has_rules(rules))
            (void)!thinning_parse(is_new ? DEFAULT_RULES : init->repository.keep, rules);
    }
    set(init, "KEEP", thinning_text(init->task, rules));
    if (scheduled_setting(init->task, "MONTHS")[0] != '\0') set(init, "MONTHS", "");
    return 0;
}

/* ---- writing ---- */

static int create_key(struct init *init)
{
    uint8_t secret[SEALED_KEY_BYTES];
    char text[2 * sizeof(secret) + 1], path[CLI_PATH_BYTES];
    CHECK(RAND_bytes(secret, sizeof(secret)) == 1);
    hex_encode(secret, sizeof(secret), text);
    text[sizeof(text) - 1] = '\n';
    const char *name = init->options.new_key ? NEXT_KEY_FILE : KEY_FILE;
    int rv = backup_env_write_private(init->task, name, (struct slice){text, sizeof(text)});
    return rv != 0 ? rv : folder_use_key(&init->folder, machine_path(name, path));
}

/* The old key gets the name that parley-server gives it on the other machines. */
static int replace_key(struct init *init)
{
    char dir[CLI_PATH_BYTES], next[CLI_PATH_BYTES], date[32];
    strftime(date, sizeof(date), "%Y%m%d-%H%M%S", gmtime_r(&(time_t){time(NULL)}, &(struct tm){0}));
    if (machine_has(KEY_FILE)) {
        init->old_key = task_format(init->task, "%s.old-%s", init->default_key, date).data;
        if (link(init->default_key, init->old_key) != 0)
            return cli_fail(EXIT_FAILED, "cannot write %s: %s", init->old_key, strerror(errno));
    }
    int err = env_replace(init->task->env, machine_path("", dir), machine_path(NEXT_KEY_FILE, next),
                          init->default_key);
    return err == 0
               ? 0
               : cli_fail(EXIT_FAILED, "cannot write %s: %s", init->default_key, err_text(err));
}

static int save_identity(struct init *init)
{
    const struct repository old = init->repository;
    struct repository *new = &init->repository;
    if (new->id == 0) new->id = env_random(init->task->env) >> 1 | 1;
    new->cluster = client_cluster(init->task->client);
    new->keep = thinning_text(init->task, &init->options.rules);
    bool owned = old.cluster == new->cluster;
    /* If the backups return to an earlier folder, a new identity cancels its pointer. */
    bool is_current = owned && strcmp(old.keep, new->keep) == 0 && init->old_folder == NULL;
    int rv = owned || old.cluster == 0 ? 0 : ownership_end(&init->folder, old.cluster);
    if (rv == 0 && !is_current) rv = repository_save(&init->folder, new);
    /* A new record would say that the repository has no backup yet. */
    if (rv != 0 || (owned && init->last_writer != 0 && repository_is_recorded(&init->folder, new)))
        return rv;
    int err = repository_record(&init->folder, new, true, json_object());
    return err == 0 ? 0
                    : cli_fail(EXIT_FAILED, "cannot record the repository in the cluster: %s",
                               err_text(err));
}

static int print_result(const struct init *init)
{
    const char *key = init->options.folder.key, *keep = init->repository.keep;
    bool settings = scheduled_setting(init->task, "SETTINGS")[0] != '\0';
    bool objects = scheduled_setting(init->task, "OBJECTS")[0] != '\0';
    json_t *result = db_json(init->task, json_pack("{s:o, s:o, s:s, s:b, s:b}", "folder",
                                                   json_of_text(slice_str(init->folder.path)),
                                                   "key", json_of_text(slice_str(key)), "keep",
                                                   keep, "settings", settings, "objects", objects));
    const char *recovery = machine_path(RECOVERY_FILE, task_alloc(init->task, CLI_PATH_BYTES));
    json_object_set_new(result, "recovery_file", json_of_text(slice_str(recovery)));
    int rv = erasure_forecast(&init->folder, &init->options.rules, true, result);
    if (rv != 0) return rv;
    output_result(json_incref(result),
                  "%s is the repository of cluster %016" PRIx64
                  "\n"
                  "settings: %s; S3 objects: %s\n"
                  "retention: %s\n"
                  "%s\n",
                  init->folder.path, init->repository.cluster, settings ? "included" : "left out",
                  objects ? "included" : "left out",
                  keep[0] != '\0' ? keep : "all backups are kept",
                  json_string_value(json_object_get(result, "erasure")));
    if (json_object_get(backup_env_read(init->task).values, "OBJECTS") == NULL && init->named)
        output_text(
            "to include S3 objects, put their settings in logd.ini or chatd.ini beside backup.env, "
            "and run this command again\n");
    if (init->old_key != NULL) output_text("the previous key is now %s\n", init->old_key);
    if (init->old_folder != NULL)
        output_text(
            "backups in %s no longer expire: delete that folder once you do not need them\n",
            init->old_folder);
    output_text("copy %s to a safe place: a restore needs it\n", recovery);
    return 0;
}

static int run(struct cli *cli)
{
    const struct init_options *given = cli->options;
    int rv = connect_to_own(cli);
    if (rv != 0) return rv;
    struct init init = {.task = cli->link->task,
                        .options = *given,
                        .named = cli->words[0] != NULL,
                        .changes = db_json(cli->link->task, json_object())};
    init.options.folder.writes = true;
    /* The service runs this without FOLDER, and an invalid line should not cost it a backup. */
    if (init.named || backup_env_read(init.task).invalid_dir)
        rv = scheduled_validate(init.task, NULL);
    if (rv == 0) rv = open_folder(&init, cli->link, cli->words[0]);
    if (rv == 0) rv = find_last_writer(&init);
    if (rv == 0) rv = check_owner(&init);
    if (rv == 0) rv = check_bucket_rules(&init);
    if (rv == 0) rv = plan_place(&init, &given->folder);
    if (rv == 0) rv = plan_rules(&init);
    if (rv == 0) plan_contents(&init);
    if (rv == 0 && init.needs_new_key) rv = create_key(&init);
    if (rv == 0) rv = save_identity(&init);
    if (rv == 0 && init.old_folder != NULL) successor_record(cli->link, init.folder.path);
    if (rv == 0 && given->new_key) rv = replace_key(&init);
    if (rv == 0) rv = backup_env_change(init.task, init.changes);
    if (rv == 0) rv = recovery_file_write(init.task, init.folder.path, &init.options.folder);
    if (rv == 0 && init.old_folder != NULL) repository_record_unused(init.task, init.old_folder);
    if (rv == 0) rv = print_result(&init);
    folder_close(&init.folder);
    return rv;
}

const struct command COMMAND_BACKUP_INIT = {
    .name = "backup init",
    .arguments = "[FOLDER]",
    .summary = "Set up the repository that holds this cluster's backups",
    .details =
        "FOLDER may be s3://BUCKET/NAME. The command saves its options in /etc/parley/backup.env "
        "for the other backup commands, and writes the recovery file /etc/parley/" RECOVERY_FILE
        ". The default key is /etc/parley/backup.key, "
        "which is created if necessary. A new repository's default retention is " DEFAULT_RULES
        ". Without FOLDER, only the options that you pass change.",
    .example = "parley backup init /backup --keep-daily 30 --keep-monthly 12",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(init_options, OPTIONS),
    .run = run,
};
