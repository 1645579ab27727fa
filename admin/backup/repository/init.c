/* admin/backup/repository/init.c -- parley backup init: create, change or take over a repository.
 *
 * The command writes the key, the identity, the cluster's record, any former repository's pointer
 * and the recovery file, in that order, so the service switches only to a folder that works. After
 * an interruption, run it again, because the former repository may already be closed.
 *
 * With --new-key, the key is first written to NEXT_KEY_FILE. It replaces KEY_FILE only once the new
 * folder works. */
#include <errno.h>
#include <fcntl.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "admin/backup/repository/bucket_rules.h"
#include "admin/backup/repository/erasure.h"
#include "admin/backup/repository/head.h"
#include "admin/backup/repository/ownership.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/backup/repository/repository.h"
#include "admin/backup/repository/successor.h"
#include "admin/backup/scheduled.h"
#include "admin/cli/machine.h"
#include "admin/cli/prompt.h"
#include "admin/cli/survey.h"
#include "admin/cluster/advice.h"
#include "admin/cluster/backup_report.h"
#include "admin/cluster/conditions.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

#define KEY_FILE "backup.key"
#define NEXT_KEY_FILE KEY_FILE ".new"

struct init_options {
    const char *keep, *every;
    uint64_t rate_mib;
    bool new_key;
    struct folder_options folder;
};

static const struct command_option OPTIONS[] = {
    {"keep", "RULES", THINNING_HELP " (default: " THINNING_DEFAULT ")",
     OPTION_NONEMPTY(init_options, keep)},
    {"every", "SECONDS",
     "Make a backup at this interval, or set each job's interval with a list (default: "
     "backup=3600,revocations=60,verify=86400)",
     OPTION_NONEMPTY(init_options, every)},
    {"rate", "MIB", "Limit backups to MIB mebibytes per second (default: 32)",
     OPTION_NUMBER(init_options, rate_mib, 1, BACKUP_RATE_MIB_MAX, "MiB per second", 0)},
    {"new-key", NULL, "Encrypt with a new key; FOLDER must be empty",
     OPTION_FLAG(init_options, new_key)},
    {OPTION_YES},
    {OPTION_GROUP(init_options, folder, FOLDER_OPTIONS)},
    {0},
};

struct init {
    const struct cli *cli;
    struct task *task;
    struct init_options options;
    bool named; /* FOLDER was given. */
    bool needs_new_key;
    char default_key[CLI_PATH_BYTES];
    const json_t *saved;       /* The result of scheduled_read. */
    json_t *schedule;          /* The intervals and the rate, for the new recovery file. */
    const char *old_folder;    /* The scheduled folder that FOLDER replaces, or NULL. */
    const char *missed_folder; /* The repository to which another machine has moved, or NULL. */
    const char *old_file;      /* Where the recovery file of `old_folder` is kept, or NULL. */
    struct thinning_rules rules;
    struct backup_folder folder;
    struct repository repository;
    uint64_t last_writer; /* The cluster that made the folder's newest backup, or 0. */
};

/* ---- checking ---- */

/* Two runs on one machine take turns. The lock ends with the process. */
static void lock_machine(void)
{
    char dir[CLI_PATH_BYTES];
    int fd = open(machine_path("", dir), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        output_note("parley: waiting for another `parley backup init` to finish\n");
        (void)flock(fd, LOCK_EX);
    }
}

static int connect_to_own(struct cli *cli)
{
    struct survey survey;
    int rv = machine_require_own(cli, "this machine cannot schedule its backups");
    if (rv == 0) lock_machine();
    if (rv == 0) rv = survey_one_cluster(cli, &survey);
    if (rv != 0) return rv;
    bool restoring = survey.restoring;
    survey_free(&survey);
    cli->accepts_old_data = true;
    return restoring ? cli_fail(EXIT_UNHEALTHY, ADVICE_RESTORE) : cli_connect(cli);
}

/* The options override the named recovery file's schedule, or else this machine's. */
static int plan_schedule(struct init *init, const char *name)
{
    const json_t *named = name != NULL ? recovery_file_read(init->task, name) : NULL;
    const json_t *old = named != NULL ? named : init->saved;
    uint64_t seconds[SCHEDULED_JOBS] = {0};
    if (!counts_parse(&SCHEDULED_JOB_NAMES, "", init->options.every, seconds))
        return cli_fail(EXIT_USAGE,
                        "--every %s: expected a number of seconds up to a year, or a list such as "
                        "backup=3600,revocations=60,verify=86400",
                        init->options.every);
    json_t *every = db_json(init->task, json_object());
    init->schedule = db_json(init->task, json_object());
    json_object_update(every, json_object_get(old, "every"));
    for (size_t i = 0; i < SCHEDULED_JOBS; i++)
        if (seconds[i] != 0)
            json_object_set_new(every, SCHEDULED_JOB_NAMES.names[i], json_of_uint(seconds[i]));
    if (json_object_size(every) > 0) json_object_set(init->schedule, "every", every);
    json_object_set(init->schedule, "rate", json_object_get(old, "rate"));
    if (init->options.rate_mib != 0)
        json_object_set_new(init->schedule, "rate", json_of_uint(init->options.rate_mib));
    return 0;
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
        return cli_fail(
            EXIT_FAILED,
            "--new-key needs an empty folder that replaces the current repository, "
            "because existing backups keep their key; %s is not one. If an earlier run "
            "was interrupted after it replaced the key, repeat it with --key %s instead",
            init->folder.path, init->default_key);
    if (rv == 0 && !init->needs_new_key)
        rv = folder_use_key(&init->folder, machine_path(NEXT_KEY_FILE, next));
    return rv != 0 ? rv : repository_load(&init->folder, &init->repository);
}

static int open_folder(struct init *init, struct cli_link *link, const char *name)
{
    struct folder_options *options = &init->options.folder;
    const char *dir = scheduled_folder(init->task), *given = name;
    int rv = init->named ? recovery_file_open(init->task, &name, options)
                         : scheduled_require_folder(init->task, &name);
    if (rv != 0) return rv;
    if (name[0] == '\0') return cli_fail(EXIT_USAGE, "the folder name is empty");
    if (init->options.new_key && (!init->named || options->key[0] != '\0'))
        return cli_fail(EXIT_USAGE, "--new-key needs a new FOLDER, and cannot be used with --key");
    if (dir[0] != '\0' && !scheduled_is_folder(init->task, name)) init->old_folder = dir;
    scheduled_s3_options(init->task, name, options);
    if (init->options.new_key) return open_for_new_key(init, link, name);
    bool is_from_file = init->named && name != given;
    if (options->key[0] == '\0' && !is_from_file) options->key = scheduled_key(init->task);
    rv = folder_locate(options, link, name, &init->folder);
    /* Existing backups without a key go on without one, unless they would replace others. */
    if (rv == 0 && options->key[0] == '\0' && init->named && !is_from_file &&
        (init->old_folder != NULL || folder_try_without_key(&init->folder) != 0)) {
        options->key = machine_path(KEY_FILE, init->default_key);
        init->needs_new_key = !machine_has(KEY_FILE);
    }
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
        rv =
            cli_fail(EXIT_FAILED,
                     "%s has one-off backups, so it cannot become a repository: use another folder",
                     folder->path);
    backup_free(&plain);
    return rv;
}

/* If a former owner took the repository back, the next restore would lose its successor's data. */
static int take_over(const struct init *init, const char *problem)
{
    uint64_t owner = init->repository.cluster, cluster = client_cluster(init->task->client);
    bool is_foreign = owner != 0 && owner != cluster, lost = false;
    int rv = is_foreign ? ownership_is_lost(&init->folder, cluster, &lost) : 0;
    if (rv != 0) return rv;
    if (lost)
        return cli_fail(EXIT_FAILED,
                        "cluster %016" PRIx64
                        " has replaced this one as the owner of %s, which cannot be undone. To "
                        "continue with this cluster, give it a new repository",
                        owner, init->folder.path);
    if (prompt_deletion(
            init->folder.link,
            "%s. If you continue, this cluster's backups go there, and any others in it "
            "expire.",
            problem) != 0)
        return EXIT_FAILED;
    if (!is_foreign) return 0;
    struct identity *writer = task_alloc(init->task, sizeof(*writer));
    rv = head_require_silence(&init->folder, "Use another folder", writer, &(bool){false});
    return rv != 0
               ? rv
               : ownership_require_majority_lost(init->cli, writer, "Use another folder",
                                                 "Stop those nodes, or use another folder", NULL);
}

/* Only a machine that uses the cluster's current repository can leave a pointer there. */
static int check_missed_move(struct init *init)
{
    const char *own = scheduled_folder(init->task);
    const char *current = repository_replaced_by(init->task, own);
    if (current == NULL) current = repository_replaced_by(init->task, init->folder.path);
    if (current == NULL || strcmp(current, own) == 0 || strcmp(current, init->folder.path) == 0)
        return 0;
    init->missed_folder = current;
    return prompt_deletion(
               init->folder.link,
               "The cluster's backups have moved to %s, so this machine needs that repository's "
               "recovery file. If you continue "
               "with %s instead, a restore from the other one undoes all later deletions and bans.",
               current, init->folder.path) == 0
               ? 0
               : EXIT_FAILED;
}

static int check_owner(struct init *init)
{
    const char *path = init->folder.path, *problem = NULL;
    const struct repository *repository = &init->repository;
    if (init->needs_new_key && (init->last_writer != 0 || repository->generation > 0))
        return cli_fail(EXIT_FAILED, "%s has backups without a key: use another folder", path);
    int rv = repository_recall(&init->folder, &init->repository);
    if (rv != 0 || (repository->id != 0 && repository->cluster == 0)) return rv;
    if (repository->generation == 0 && init->last_writer != 0 &&
        init->last_writer != client_cluster(init->task->client))
        problem = task_format(init->task, "%s contains backups of another cluster (%016" PRIx64 ")",
                              path, init->last_writer)
                      .data;
    else
        rv = repository_problem(&init->folder, repository, init->last_writer == 0, &problem);
    return rv != 0 || problem == NULL ? rv : take_over(init, problem);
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

/* Existing backups never get the default rules, or those of another folder, which could delete
 * them. The rules of a converted backup.env can only keep more than the repository's own. */
static void inherit_rules(struct init *init)
{
    const char *converted = json_string_value(json_object_get(init->saved, "keep"));
    struct thinning_rules stored = repository_rules(&init->repository);
    bool is_new = init->last_writer == 0 && init->repository.id == 0;
    init->rules = stored;
    if (converted != NULL && (init->old_folder == NULL || (is_new && converted[0] != '\0'))) {
        init->rules = (struct thinning_rules){0};
        if (!thinning_parse(converted, &init->rules))
            fprintf(stderr,
                    "parley: warning: backup.env has an invalid line, so all backups are kept: run "
                    "`parley backup init --keep RULES`\n");
        if (thinning_has_rules(&stored)) thinning_widen(&init->rules, &stored);
    } else if (is_new && !repository_recorded_rules(init->task, &init->rules)) {
        CHECK(thinning_parse(THINNING_DEFAULT, &init->rules));
    }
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
    int rv = secret_file_write(init->task, name, (struct slice){text, sizeof(text)});
    return rv != 0 ? rv : folder_use_key(&init->folder, machine_path(name, path));
}

/* Keep a file that the former repository still needs, under the name that parley-server gives such
 * files. Sets *copy, unless there is no such file. */
static int keep_old(struct init *init, const char *name, const char **copy)
{
    char path[CLI_PATH_BYTES], date[32];
    if (!machine_has(name)) return 0;
    strftime(date, sizeof(date), "%Y%m%d-%H%M%S", gmtime_r(&(time_t){time(NULL)}, &(struct tm){0}));
    *copy = task_format(init->task, "%s.old-%s", machine_path(name, path), date).data;
    while (link(path, *copy) != 0) {
        if (errno != EEXIST)
            return cli_fail(EXIT_FAILED, "cannot write %s: %s", *copy, strerror(errno));
        *copy = task_format(init->task, "%s+", *copy).data;
    }
    return 0;
}

static int replace_key(struct init *init)
{
    char dir[CLI_PATH_BYTES], next[CLI_PATH_BYTES];
    int rv = keep_old(init, KEY_FILE, &(const char *){NULL});
    if (rv != 0) return rv;
    int err = env_replace(init->task->env, machine_path("", dir), machine_path(NEXT_KEY_FILE, next),
                          init->default_key);
    return err == 0
               ? 0
               : cli_fail(EXIT_FAILED, "cannot write %s: %s", init->default_key, err_text(err));
}

/* Tell the cluster of the repository. A record of its last backup stays. */
static int record_repository(struct init *init, bool has_own_backup)
{
    json_t *facts = has_own_backup ? repository_recorded(&init->folder, &init->repository) : NULL;
    if (json_is_text(json_object_get(facts, "keep"), init->repository.keep) &&
        json_object_get(facts, BACKUP_REPLACED_BY) == NULL)
        return 0;
    if (facts == NULL) facts = db_json(init->task, json_object());
    json_object_set_new(facts, BACKUP_REPLACED_BY, json_null());
    int rv = erasure_forecast(&init->folder, &init->rules, true, facts);
    if (rv != 0) return rv;
    int err = repository_record(&init->folder, &init->repository, json_incref(facts));
    return err == 0 ? 0
                    : cli_fail(EXIT_FAILED, "cannot record the repository in the cluster: %s",
                               err_text(err));
}

static int save_identity(struct init *init)
{
    const struct repository old = init->repository;
    struct repository *new = &init->repository;
    const char *successor = NULL;
    if (new->id == 0) new->id = env_random(init->task->env) >> 1 | 1;
    new->keep = thinning_stored_text(init->task, &init->rules);
    bool owned = old.cluster == client_cluster(init->task->client);
    int rv = owned ? 0 : ownership_take(init->cli, &init->folder, new);
    /* If the backups return to an earlier folder, a new identity cancels its pointer. */
    if (rv == 0 && owned) rv = successor_read(&init->folder, &successor);
    if (rv == 0 && owned && (strcmp(old.keep, new->keep) != 0 || successor != NULL))
        rv = repository_save(&init->folder, new);
    return rv != 0 ? rv : record_repository(init, owned && init->last_writer != 0);
}

static int print_result(const struct init *init)
{
    const char *key = init->options.folder.key, *keep = thinning_text(init->task, &init->rules);
    const char *recovery = machine_path(RECOVERY_FILE, task_alloc(init->task, CLI_PATH_BYTES));
    bool objects = scheduled_bucket_settings(init->task, init->cli)[0] != '\0';
    json_t *result = db_json(
        init->task, json_pack("{s:o, s:o, s:s, s:b, s:b, s:o}", "folder",
                              json_of_text(slice_str(init->folder.path)), "key",
                              json_of_text(slice_str(starts_with(key, "/proc/") ? recovery : key)),
                              "keep", keep, "settings", key[0] != '\0', "objects", objects,
                              "recovery_file", json_of_text(slice_str(recovery))));
    int rv = erasure_forecast(&init->folder, &init->rules, true, result);
    if (rv != 0) return rv;
    output_result(json_incref(result),
                  "%s is the repository of cluster %016" PRIx64
                  "\n"
                  "retention: %s\n"
                  "%s\n",
                  init->folder.path, init->repository.cluster,
                  keep[0] != '\0' ? keep : "all backups are kept",
                  json_string_value(json_object_get(result, "erasure")));
    if (key[0] == '\0') output_text("it has no key, so the backups leave out the settings\n");
    if (!objects)
        output_text(
            "if the cluster uses S3, put logd.ini and chatd.ini beside parley.ini, so that "
            "the backups can include its objects\n");
    if (init->old_folder != NULL)
        output_text(
            "backups in %s no longer expire: delete that folder once you do not need them\n",
            init->old_folder);
    if (init->old_file != NULL) output_text("their recovery file is now %s\n", init->old_file);
    output_text("copy %s to a safe place: a restore needs it\n", recovery);
    return 0;
}

static int record_move(const struct init *init, const char *old)
{
    int err = repository_record_move(init->task, old, init->folder.path);
    return err == 0 ? 0
                    : cli_fail(EXIT_FAILED,
                               "cannot record the move in the cluster: %s; run this command again",
                               err_text(err));
}

static int leave_old_folder(struct init *init, struct cli_link *link)
{
    successor_record(link, init->folder.path);
    int rv = record_move(init, init->old_folder);
    if (rv != 0) return rv;
    if (conditions_reported(link, REPORT_BACKUP_DAMAGED, init->old_folder))
        conditions_clear(link, REPORT_BACKUP_DAMAGED);
    return keep_old(init, RECOVERY_FILE, &init->old_file);
}

static int switch_to_folder(struct init *init, struct cli_link *link)
{
    int rv = init->needs_new_key ? create_key(init) : 0;
    if (rv == 0) rv = save_identity(init);
    if (rv == 0 && init->missed_folder != NULL) rv = record_move(init, init->missed_folder);
    if (rv == 0 && init->old_folder != NULL) rv = leave_old_folder(init, link);
    if (rv == 0 && init->options.new_key) rv = replace_key(init);
    return rv != 0 ? rv
                   : recovery_file_write(init->task, init->folder.path, &init->options.folder,
                                         init->schedule);
}

static int run(struct cli *cli)
{
    const struct init_options *given = cli->options;
    struct init init = {.cli = cli, .options = *given, .named = cli->words[0] != NULL};
    int rv = thinning_parse_option(given->keep, &init.rules);
    if (rv == 0) rv = connect_to_own(cli);
    if (rv != 0) return rv;
    init.task = cli->link->task;
    init.saved = scheduled_read(init.task);
    init.options.folder.writes = true;
    rv = plan_schedule(&init, cli->words[0]);
    if (rv == 0) rv = open_folder(&init, cli->link, cli->words[0]);
    if (rv == 0) rv = find_last_writer(&init);
    if (rv == 0) rv = check_missed_move(&init);
    if (rv == 0) rv = check_owner(&init);
    if (rv == 0) rv = check_bucket_rules(&init);
    if (rv == 0 && given->keep[0] == '\0') inherit_rules(&init);
    if (rv == 0) rv = switch_to_folder(&init, cli->link);
    if (rv == 0) rv = print_result(&init);
    if (rv == 0 && given->keep[0] != '\0' && machine_has("backup.env") &&
        client_level(cli->link->client) <= LEVEL_FLOOR)
        fprintf(stderr,
                "parley: warning: version 0.5 deletes backups by the rules in backup.env, so "
                "change those too before a rollback\n");
    folder_close(&init.folder);
    return rv;
}

const struct command COMMAND_BACKUP_INIT = {
    .name = "backup init",
    .arguments = "[FOLDER]",
    .summary = "Set up the repository that holds this cluster's backups",
    .details =
        "FOLDER may be s3://BUCKET/NAME, or the recovery file from another machine. The command "
        "writes /etc/parley/" RECOVERY_FILE
        ", which the other backup commands read. The default key is /etc/parley/backup.key, which "
        "is created if necessary. Without FOLDER, only the options that you pass change. The "
        "command asks before it uses a folder that belongs to a stopped cluster, or whose disk may "
        "not be mounted.",
    .example = "parley backup init /backup --keep daily=30,monthly=12",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(init_options, OPTIONS),
    .run = run,
};
