/* admin/cluster/bootstrap_command.c -- parley cluster bootstrap: bring the listed nodes into one
 * working cluster, whatever state they start in.
 *
 * The command polls the nodes and takes one step at a time. It stores no plan, so it can be killed
 * at any point, and any number of copies can run at once.
 *
 * The command never creates a second cluster. It creates a cluster only if every node responds and
 * is empty, and --id-file does not record an earlier cluster. It sends the cluster map to the nodes
 * in numerical order, and a node accepts only one map. So if several commands race, the one that
 * reaches the first node first wins.
 *
 * A node that lost its disk must never vote under its old Raft id, because it has forgotten its
 * earlier votes. An empty node therefore gets the initial map in only two cases: it is the same
 * process that was empty before the cluster existed (see form_bind), or no member has ever taken
 * part in an election. Otherwise the node joins as a new incarnation, which requires a majority of
 * the other nodes. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cluster/advice.h"
#include "admin/cluster/init.h"
#include "admin/cluster/replace.h"

enum {
    POLL_MS = 200,
    POLL_MS_MAX = 5000, /* The poll interval grows to this limit while nothing changes. */
    /* How long --watch pauses after a failed step. The pause is long because each attempt to
     * rebuild a node adds an event to the audit log. */
    AFTER_FAILURE_MS = 60000,
    FORM_MS = 10000,
    TIMEOUT_S_DEFAULT = 300,
};

struct bootstrap_options {
    struct init_options init;
    char id_file[CLI_PATH_BYTES];
    uint64_t timeout_s;
    bool watch;
};

static const struct command_option OPTIONS[] = {
    {"id-file", "FILE",
     "Record the cluster's id in FILE, and never create a cluster if FILE exists; keep it on "
     "another volume than the data",
     OPTION_DIR(bootstrap_options, id_file)},
    {"timeout", "SECONDS", "Stop waiting for the nodes after this many seconds",
     OPTION_NUMBER(bootstrap_options, timeout_s, 1, 86400, "seconds", TIMEOUT_S_DEFAULT)},
    {"watch", NULL, "Keep running, and rebuild any node that comes back empty",
     OPTION_FLAG(bootstrap_options, watch)},
    {OPTION_GROUP(bootstrap_options, init, INIT_OPTIONS)},
    {0},
};

enum step {
    STEP_READY,
    STEP_WAIT,   /* Poll again; `why` says what is missing. */
    STEP_REFUSE, /* The operator must intervene; `why` says what to do. */
    STEP_FAILED, /* The step failed, and has already printed an error. */
};

struct bootstrap {
    struct cli *cli;
    const struct bootstrap_options *options;
    bool existed;      /* A cluster is known to have been in use. */
    uint64_t recorded; /* The cluster id that this command last wrote to --id-file. */
    bool created;      /* This command created the cluster. */
    int exit_code;     /* The exit code to use if the command ends after the current step. */
    char why[ADVICE_BYTES];

    /* The results of the latest status poll. */
    struct survey survey;
    uint64_t cluster;
    unsigned members_count;
    uint64_t
        folder_ids[NODES_MAX]; /* The random id of each empty logd process; 0 for other nodes. */
    bool steady;               /* The previous poll found the same empty processes. */
};

PRINTF_LIKE(4, 5)
static enum step conclude(struct bootstrap *b, enum step step, int exit_code, const char *format,
                          ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(b->why, sizeof(b->why), format, args);
    va_end(args);
    b->exit_code = exit_code;
    return step;
}
#define WAIT(b, ...) conclude(b, STEP_WAIT, EXIT_UNHEALTHY, __VA_ARGS__)
#define REFUSE(b, ...) conclude(b, STEP_REFUSE, EXIT_UNHEALTHY, __VA_ARGS__)

static enum step failed(struct bootstrap *b, int exit_code)
{
    b->exit_code = exit_code;
    return STEP_FAILED;
}

/* ---- the id file ---- */

/* Set `b->existed` if the id file exists. Its contents are ignored, so a partly written file also
 * counts. If it does not exist, check that it can be created. */
static int id_file_read(struct bootstrap *b)
{
    const char *path = b->options->id_file;
    char folder[CLI_PATH_BYTES];
    struct stat status;
    if (path[0] == '\0' || b->existed) return 0;
    b->existed = lstat(path, &status) == 0;
    if (b->existed && S_ISDIR(status.st_mode))
        return cli_fail(EXIT_USAGE, "--id-file %s: expected a file, not a directory", path);
    memcpy(folder, path, sizeof(folder));
    if (b->existed || (errno == ENOENT && access(dirname(folder), W_OK) == 0)) return 0;
    return cli_fail(EXIT_USAGE, "cannot create --id-file %s: %s", path, strerror(errno));
}

static int id_file_write(struct bootstrap *b)
{
    const char *path = b->options->id_file;
    char folder[CLI_PATH_BYTES];
    if (path[0] == '\0' || b->recorded == b->cluster) return 0;
    memcpy(folder, path, sizeof(folder));
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    int parent = file < 0 ? -1 : open(dirname(folder), O_RDONLY | O_CLOEXEC);
    bool written = parent >= 0 && dprintf(file, "%016" PRIx64 "\n", b->cluster) > 0 &&
                   fsync(file) == 0 && fsync(parent) == 0;
    int rv = written ? 0 : cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(errno));
    if (file >= 0) close(file);
    if (parent >= 0) close(parent);
    if (written) b->recorded = b->cluster;
    return rv;
}

/* ---- what the nodes report ---- */

static const json_t *status_of(const struct bootstrap *b, unsigned place)
{
    return b->survey.nodes[place].tree;
}

static unsigned number_of(const struct bootstrap *b, unsigned place)
{
    return (unsigned)survey_number(status_of(b, place), "node");
}

/* Return the "folder" field of `object`, or 0 if it has none. The field is a random id that a logd
 * with an empty data directory chooses at startup. `object` is either a node's status report or the
 * node's entry in a cluster map. */
static uint64_t folder_id_of(const json_t *object)
{
    const char *text = json_string_value(json_object_get(object, "folder"));
    return text == NULL ? 0 : strtoull(text, NULL, 16);
}

static const json_t *part_of(const struct bootstrap *b, unsigned place, unsigned part)
{
    return json_array_get(json_object_get(status_of(b, place), "partitions"), part);
}

/* Look up a node in the cluster map of the status report `holder`. The node is identified by its
 * own report, `status`. Returns the node's entry, or NULL. */
static const json_t *entry_in(const json_t *holder, const json_t *status)
{
    const json_t *entry;
    size_t k;
    json_array_foreach(json_object_get(json_object_get(holder, "map"), "nodes"), k, entry)
    {
        if (survey_same(entry, status, "node")) return entry;
    }
    return NULL;
}

/* Whether any member has seen an election, as shown by a term above 1. Pre-votes do not count,
 * because they do not raise the term. */
static bool has_voted(const struct bootstrap *b)
{
    for (unsigned i = 0; i < b->cli->nodes_count; i++)
        for (unsigned p = 0; p < b->survey.map.parts_count; p++)
            if (survey_number(part_of(b, i, p), "term") > 1) return true;
    return advice_was_in_use(&b->survey);
}

static bool has_leaders(const struct bootstrap *b)
{
    for (unsigned p = 0; p < b->survey.map.parts_count; p++) {
        bool held = false, led = false;
        for (unsigned i = 0; i < b->cli->nodes_count; i++) {
            held |= survey_number(part_of(b, i, p), "id") != 0;
            led |= survey_number(part_of(b, i, p), "leader") != 0;
        }
        if (held && !led) return false;
    }
    return true;
}

/* Whether this member is a voter and knows the leader in each of its partitions. */
static bool has_joined(const struct bootstrap *b, unsigned place)
{
    for (unsigned p = 0; p < b->survey.map.parts_count; p++) {
        const json_t *part = part_of(b, place, p), *voter;
        bool votes = false;
        size_t k;
        if (!survey_holds(&b->survey.nodes[place], p)) continue;
        json_array_foreach(json_object_get(part, "voters"), k, voter)
        {
            votes |= survey_same(voter, part, "id");
        }
        if (!votes || survey_number(part, "leader") == 0) return false;
    }
    return true;
}

static void summarize_poll(struct bootstrap *b)
{
    b->cluster = survey_cluster(&b->survey);
    b->members_count = 0;
    b->steady = true;
    for (unsigned i = 0; i < b->cli->nodes_count; i++) {
        bool outdated = survey_number(status_of(b, i), "past") != 0;
        uint64_t folder = outdated ? 0 : folder_id_of(status_of(b, i));
        b->members_count += b->survey.nodes[i].cluster != 0;
        b->steady &= folder == b->folder_ids[i];
        b->folder_ids[i] = folder;
    }
}

/* Check for problems that make it unsafe to change any node. Returns STEP_READY if there are
 * none. */
static enum step check_list(struct bootstrap *b)
{
    const struct env_address *at = b->cli->nodes;
    for (unsigned i = 0; i < b->cli->nodes_count; i++) {
        if (b->survey.nodes[i].err == ERR_FOREIGN)
            return REFUSE(b, "the nodes belong to different clusters: see `parley status`");
        if (json_object_get(status_of(b, i), "superseded") != NULL)
            return REFUSE(b, "node %u belongs to a superseded cluster: see `parley status`",
                          number_of(b, i));
        if (json_is_true(json_object_get(status_of(b, i), "restoring")))
            return WAIT(b, "a restore is in progress");
        /* If two addresses report the same node number, wait rather than fail. A stale DNS record
         * can cause this briefly. */
        for (unsigned k = 0; k < i && status_of(b, i) != NULL; k++)
            if (number_of(b, k) == number_of(b, i))
                return WAIT(b, "%s and %s are both node %u: each needs a unique number",
                            ADDRESS_TEXT(&at[k]), ADDRESS_TEXT(&at[i]), number_of(b, i));
    }
    return STEP_READY;
}

/* Return STEP_READY if every node responds and is either a cluster member or empty. */
static enum step check_responses(struct bootstrap *b)
{
    for (unsigned i = 0; i < b->cli->nodes_count; i++) {
        const struct env_address *at = &b->cli->nodes[i];
        const struct said *said = &b->survey.nodes[i];
        if (said->tree == NULL)
            return conclude(b, STEP_WAIT,
                            b->survey.answers_count == 0 ? EXIT_NO_NODE : EXIT_UNHEALTHY,
                            "%s is not responding: %s", ADDRESS_TEXT(at), err_text(said->err));
        if (survey_number(said->tree, "past") != 0)
            return REFUSE(b,
                          "node %u was restored from an older copy; `parley cluster replace %u` "
                          "deletes its data and rebuilds it",
                          number_of(b, i), number_of(b, i));
        if (said->cluster == 0 && b->folder_ids[i] == 0)
            return WAIT(b, "node %u is starting", number_of(b, i));
    }
    return STEP_READY;
}

/* ---- steps ---- */

/* Send the initial cluster map to the empty nodes, but only if their random ids match the map. A
 * node rejects the map if a concurrent command was faster. In that case stop; the next poll shows
 * that command's map. Takes ownership of `map`. */
static enum step send_map(struct bootstrap *b, struct cli_link *link, json_t *map)
{
    const json_t *entry;
    size_t k;
    enum step step = WAIT(b, "the nodes are joining");
    json_array_foreach(json_object_get(map, "nodes"), k, entry)
    {
        unsigned i = 0;
        const char *answer;
        while (i < b->cli->nodes_count && number_of(b, i) != survey_number(entry, "node"))
            i++;
        if (i == b->cli->nodes_count || b->folder_ids[i] == 0) continue;
        if (b->folder_ids[i] != folder_id_of(entry)) continue;
        int err = form_send(link, i, map, FORM_MS, &answer);
        b->created |= err == 0 && b->members_count == 0;
        if (err == 0) continue;
        if (err != ERR_EXISTS)
            step = WAIT(b, "node %u has not joined: %s", number_of(b, i),
                        answer[0] != '\0' ? answer : err_text(err));
        break;
    }
    json_decref(map);
    return step;
}

static enum step create(struct bootstrap *b)
{
    struct cli_link link;
    json_t *map = NULL;
    if (b->existed)
        return REFUSE(
            b,
            "every node is empty, but a cluster has existed here, so no new one was "
            "created. Mount the original volumes, or run `parley restore`. To start over, "
            "%s%s%srun this command again",
            b->options->id_file[0] != '\0' ? "delete " : "", b->options->id_file,
            b->options->id_file[0] != '\0' ? " and " : "");
    if (b->options->init.alone != (b->cli->nodes_count == 1))
        return conclude(b, STEP_REFUSE, EXIT_USAGE,
                        "no cluster was created: list every node in --nodes, or list one node and "
                        "add --single-node");
    const struct form_shape shape = init_shape(b->cli, &b->options->init);
    int rv = form_check_nodes(b->cli);
    if (rv == 0) rv = cli_open(b->cli, &link, false);
    if (rv != 0) return failed(b, rv);
    rv = form_first_map(&link, &b->survey, &shape, &map);
    if (rv == 0) form_bind(map, &b->survey);
    enum step step = rv == 0 ? send_map(b, &link, map) : failed(b, rv);
    cli_close(&link);
    return step;
}

/* Finish creating the cluster after an interruption, using the map that `member` reported. If
 * `rebind` is set, also send the map to empty nodes that have restarted since it was made. */
static enum step resume(struct bootstrap *b, const json_t *member, bool rebind)
{
    struct cli_link link;
    int rv = cli_open(b->cli, &link, false);
    if (rv != 0) return failed(b, rv);
    json_t *map = json_deep_copy(json_object_get(member, "map"));
    if (rebind) form_bind(map, &b->survey);
    enum step step = send_map(b, &link, map);
    cli_close(&link);
    return step;
}

static enum step rebuild(struct bootstrap *b, unsigned place)
{
    struct cli cli = *b->cli;
    json_t *result = NULL;
    cli.pinned = b->cluster;
    output_note("node %u has lost its data; rebuilding it from the other nodes\n",
                number_of(b, place));
    int rv = replace_node(&cli, (uint8_t)number_of(b, place), &b->cli->nodes[place], &result);
    cli_disconnect(&cli);
    json_decref(result);
    return rv == 0 ? WAIT(b, "the nodes are joining") : failed(b, rv);
}

/* Search the members' initial cluster maps for the empty logd process at index `place`. Returns the
 * status of the first member that lists it, or NULL. */
static const json_t *member_expecting(const struct bootstrap *b, unsigned place)
{
    for (unsigned i = 0; i < b->cli->nodes_count && b->survey.map.version == 1; i++)
        if (folder_id_of(entry_in(status_of(b, i), status_of(b, place))) == b->folder_ids[place])
            return status_of(b, i);
    return NULL;
}

/* Bring the empty node at index `place` into the existing cluster. */
static enum step admit(struct bootstrap *b, unsigned place)
{
    const json_t *status = status_of(b, place), *newest = survey_newest(&b->survey);
    const json_t *entry = entry_in(newest, status), *member = member_expecting(b, place);
    const struct identity *map = &b->survey.map;
    unsigned number = number_of(b, place);
    bool restored = identity_is_restored(b->cluster);
    bool all_answer = b->survey.answers_count == map->nodes_count;
    if (entry == NULL || json_is_true(json_object_get(entry, "leaving")))
        return REFUSE(b,
                      "node %u is not in the cluster: run `parley cluster add`, or stop listing it",
                      number);
    /* Refuse a node whose addresses differ from the map. It may be another machine that was given
     * this node number by mistake. */
    if (!survey_same(entry, status, "client") || !survey_same(entry, status, "peer"))
        return REFUSE(b,
                      "node %u is empty, and its addresses differ from the cluster map; if that is "
                      "intended, run `parley cluster replace %u --address HOST:PORT`",
                      number, number);
    if (member != NULL)
        return restored ? WAIT(b, "a restore is in progress") : resume(b, member, false);
    for (unsigned i = 0; i < map->nodes_count; i++)
        all_answer &= b->survey.answers[map->nodes[i].number];
    /* Resend the initial map only while at most half of the nodes have joined. Once a majority has
     * joined, the only safe way to add an empty node is to rebuild it, as below. */
    if (all_answer && !b->existed && !restored && 2 * b->members_count <= map->nodes_count &&
        check_responses(b) == STEP_READY)
        return resume(b, newest, true);
    if (has_leaders(b)) return rebuild(b, place);
    char advice[ADVICE_BYTES];
    if (all_answer && check_responses(b) == STEP_READY &&
        advice_text(&b->survey, advice)[0] != '\0')
        return REFUSE(b, "%s", advice);
    return WAIT(b, "node %u is empty, and cannot be rebuilt until the others have a majority",
                number);
}

static enum step decide(struct bootstrap *b)
{
    enum step step = check_list(b);
    if (step != STEP_READY) return step;
    if (b->members_count > 0 && b->survey.map.parts_count == 0)
        return REFUSE(b, "the cluster needs a newer version of `parley` than this one");
    if (has_voted(b)) {
        b->existed = true;
        int rv = id_file_write(b);
        if (rv != 0) return failed(b, rv);
    }
    /* A poll is not atomic: a node could vote and lose its disk after the members have replied. So
     * act only after two polls have found the same empty nodes. The second poll then reflects all
     * earlier votes of those nodes. */
    if (!b->steady) return WAIT(b, "the nodes are joining");
    if (b->members_count == 0) {
        step = check_responses(b);
        return step == STEP_READY ? create(b) : step;
    }
    /* Admit the empty nodes. If one needs the operator's help, go on to the next. */
    for (unsigned i = 0; i < b->cli->nodes_count; i++) {
        if (b->folder_ids[i] == 0) continue;
        step = admit(b, i);
        if (step != STEP_REFUSE) return step;
    }
    if (step == STEP_READY) step = check_responses(b);
    for (unsigned i = 0; i < b->cli->nodes_count && step == STEP_READY; i++)
        if (!has_joined(b, i))
            step = WAIT(b, "node %u does not have a leader and a vote in all of its partitions",
                        number_of(b, i));
    return step;
}

/* Poll the nodes and take one step. Check the id file before polling, because a concurrent command
 * may create the cluster and write the file right after the poll. */
static enum step step_once(struct bootstrap *b)
{
    int rv = id_file_read(b);
    if (rv == 0) rv = survey_ask(b->cli, &b->survey);
    if (rv != 0) return failed(b, rv);
    summarize_poll(b);
    enum step step = decide(b);
    survey_free(&b->survey);
    return step;
}

/* ---- the command ---- */

static void report_ready(struct bootstrap *b)
{
    char id[17];
    snprintf(id, sizeof(id), "%016" PRIx64, b->cluster);
    (void)output_result(json_pack("{s:s, s:i, s:b}", "cluster", id, "nodes",
                                  b->survey.map.nodes_count, "created", b->created),
                        "cluster %s %s with %" PRIu64 " node%s\n", id,
                        b->created ? "created" : "is ready", PLURAL(b->survey.map.nodes_count));
    fflush(stdout);
    b->created = false;
}

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

static int repeat(struct bootstrap *b)
{
    char reported[ADVICE_BYTES] = "-";
    bool watch = b->options->watch;
    uint64_t end_ms = now_ms() + b->options->timeout_s * 1000;
    for (unsigned pause_ms = POLL_MS;;) {
        enum step step = step_once(b);
        if (step == STEP_READY) b->why[0] = '\0';
        if (step == STEP_FAILED && (!watch || b->exit_code == EXIT_USAGE)) return b->exit_code;
        if (step == STEP_REFUSE && !watch) return cli_fail(b->exit_code, "%s", b->why);
        if (step != STEP_FAILED && strcmp(reported, b->why) != 0) {
            if (step == STEP_READY) report_ready(b);
            if (step == STEP_WAIT) output_note("waiting: %s\n", b->why);
            if (step == STEP_REFUSE) (void)cli_fail(b->exit_code, "%s", b->why);
            memcpy(reported, b->why, sizeof(reported));
            pause_ms = POLL_MS;
        }
        if (step == STEP_READY && !watch) return EXIT_FINE;
        if (!watch && now_ms() >= end_ms) return cli_fail(b->exit_code, "timed out: %s", b->why);
        uv_sleep(step == STEP_FAILED ? AFTER_FAILURE_MS : pause_ms);
        if (pause_ms < POLL_MS_MAX) pause_ms += POLL_MS / 2;
    }
}

static void terminated(int signal_number)
{
    (void)signal_number;
    _exit(EXIT_FINE);
}

static int run(struct cli *cli)
{
    const struct bootstrap_options *options = cli->options;
    int rv = cli_find_nodes(cli);
    if (rv != 0) return rv;
    if (cli->guessed)
        return cli_fail(EXIT_USAGE, "list every node in --nodes, PARLEY_NODES or " CLI_FILE);
    /* Install handlers so that the command can be stopped when it runs as PID 1 in a container. PID
     * 1 ignores signals that have no handler. */
    if (options->watch) {
        signal(SIGTERM, terminated);
        signal(SIGINT, terminated);
    }
    struct bootstrap *b = mem_zero(sizeof(*b));
    b->cli = cli;
    b->options = options;
    rv = repeat(b);
    free(b);
    return rv;
}

const struct command COMMAND_CLUSTER_BOOTSTRAP = {
    .name = "cluster bootstrap",
    .summary = "Create the cluster if it does not exist, and rebuild nodes that lost their data",
    .details =
        "List every node. The command waits until all of them are working members. It creates a "
        "cluster only if all of them respond and are empty, and it never deletes data. It is safe "
        "to run at every start, also on several machines at once.",
    .example = "parley cluster bootstrap --nodes a:7001,b:7001,c:7001 --id-file cluster-id",
    .shared = CLI_NODES,
    COMMAND_OPTIONS(bootstrap_options, OPTIONS),
    .run = run,
};
