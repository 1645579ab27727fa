/* jepsen/parley_jepsen.c -- the fault harness: drives a real cluster through faults, and judges
 * what its clients were told.
 *
 * Exit codes: 0 everything was checked and held, 12 a promise was broken, 11 the run proved too
 * little, 2 usage, 1 anything else. */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "jepsen/check/report.h"
#include "jepsen/rig/fault.h"
#include "jepsen/run.h"
#include "jepsen/selftest.h"
#include "jepsen/serve.h"
#include "jepsen/year/year.h"
#include "raft/program/commands.h"
#include "raft/program/settings.h"

enum { SECRET_BYTES_MIN = 32, SECRET_BYTES_MAX = 1024 }; /* As chatd takes them. */

struct cli {
    const char *words[COMMAND_WORDS_MAX];
    struct run_config run;
    char secret[SECRET_BYTES_MAX];
    struct schedule schedule;
    const char *net;
    char earlier[PATH_MAX], minio[PATH_MAX]; /* Absolute; "": none. */
};

/* ---- options ---- */

static int set_workloads(void *arg, const char *value, const char **why)
{
    struct cli *cli = arg;
    *why = "expected \"all\" or a comma-separated list of names from `parley-jepsen list`";
    cli->run.workloads = 0;
    while (*value != '\0') {
        size_t bytes = strcspn(value, ",");
        uint32_t found = 0;
        for (unsigned i = 0; i < WORKLOADS; i++) {
            const char *name = WORKLOAD_TABLE[i]->name;
            if (slice_equal((struct slice){value, bytes}, slice_str(name))) found = 1u << i;
        }
        if (slice_equal((struct slice){value, bytes}, slice_str("all")))
            found = (1u << WORKLOADS) - 1;
        if (found == 0) return -1;
        cli->run.workloads |= found;
        value += bytes + (value[bytes] == ',');
    }
    return cli->run.workloads == 0 ? -1 : 0;
}

static int set_faults(void *arg, const char *value, const char **why)
{
    (void)why; /* Judged once it is known what this machine can do. */
    ((struct cli *)arg)->run.faults = value;
    return 0;
}

/* The file is read at once, because it may be in the folder that the run is about to empty. */
static int set_schedule(void *arg, const char *value, const char **why)
{
    static char unread[SETTINGS_WHY_BYTES], invalid[RIG_WHY_BYTES];
    struct cli *cli = arg;
    struct buf text = {0};
    *why = unread;
    int err = settings_text(value, &text, unread);
    if (err == 0) {
        *why = invalid;
        schedule_free(&cli->schedule);
        err = schedule_read(slice_str((const char *)text.data), &cli->schedule, invalid);
    }
    buf_free(&text);
    cli->run.schedule = &cli->schedule;
    return err == 0 ? 0 : -1;
}

static int set_alerts(void *arg, const char *value, const char **why)
{
    *why = "expected a file of alerting rules, such as admin/package/alerts.yml";
    ((struct cli *)arg)->run.alerts = value;
    return access(value, R_OK);
}

static int set_nodes(void *arg, const char *value, const char **why)
{
    uint64_t nodes;
    int rv = option_number(value, 3, 9, &nodes, why);
    *why = "expected 3, 5 or 9 nodes";
    if (rv != 0 || nodes % 2 == 0 || nodes == 7) return -1;
    ((struct cli *)arg)->run.nodes = (unsigned)nodes;
    return 0;
}

static int set_minutes(void *arg, const char *value, const char **why)
{
    char *end;
    double minutes = strtod(value, &end);
    *why = "expected 0.1 to 1440 minutes";
    if (*value == '\0' || *end != '\0' || !(minutes >= 0.1 && minutes <= 1440)) return -1;
    ((struct cli *)arg)->run.seconds = minutes * 60;
    return 0;
}

#define NUMBER_OPTION(name, min, max, text)                                           \
    static int set_##name(void *arg, const char *value, const char **why)             \
    {                                                                                 \
        int rv = option_number(value, min, max, &((struct cli *)arg)->run.name, why); \
        *why = text;                                                                  \
        return rv;                                                                    \
    }
NUMBER_OPTION(seed, 1, INT64_MAX, "the seed must be a positive number")
NUMBER_OPTION(rate, 10, 100000, "expected 10 to 100000 messages per second")
NUMBER_OPTION(floor, 1, 100000, "expected 1 to 100000 messages per second")
NUMBER_OPTION(patience, 1, 100, "expected a factor from 1 to 100")

static int set_out(void *arg, const char *value, const char **why)
{
    char here[RUN_PATH_BYTES / 2] = "", *out = ((struct cli *)arg)->run.dir;
    *why = "this path is too long";
    bool absolute = value[0] == '/';
    if (!absolute && getcwd(here, sizeof(here)) == NULL) return -1;
    int bytes = snprintf(out, RUN_PATH_BYTES, "%s%s%s", here, absolute ? "" : "/", value);
    return bytes < RUN_PATH_BYTES / 2 ? 0 : -1;
}

static int set_cluster(void *arg, const char *value, const char **why)
{
    struct run_config *run = &((struct cli *)arg)->run;
    return option_addresses(value, run->cluster, NODES_MAX, &run->cluster_count, why);
}

static int set_fronts(void *arg, const char *value, const char **why)
{
    struct run_config *run = &((struct cli *)arg)->run;
    return option_addresses(value, run->fronts, LOAD_FRONTS_MAX, &run->fronts_count, why);
}

static int set_secret(void *arg, const char *value, const char **why)
{
    struct cli *cli = arg;
    *why = "expected a file with the HS256 token secret, at least 32 bytes long";
    FILE *file = fopen(value, "re");
    if (file == NULL) return -1;
    size_t got = fread(cli->secret, 1, sizeof(cli->secret) - 1, file);
    fclose(file);
    cli->secret[got] = '\0';
    cli->secret[strcspn(cli->secret, "\r\n")] = '\0';
    cli->run.secret = cli->secret;
    return strlen(cli->secret) < SECRET_BYTES_MIN ? -1 : 0;
}

static int set_orders(void *arg, const char *value, const char **why)
{
    (void)why; /* What is wrong in it is told when it is read. */
    ((struct cli *)arg)->run.orders = value;
    return 0;
}

static int set_earlier(void *arg, const char *value, const char **why)
{
    static const char *const PROGRAMS[] = {"logd", "chatd", "parley"};
    char *earlier = ((struct cli *)arg)->earlier, path[PATH_MAX + 16];
    *why = "expected a directory that contains logd, chatd and parley";
    if (realpath(value, earlier) == NULL) return -1;
    for (size_t i = 0; i < ARRAY_COUNT(PROGRAMS); i++) {
        struct stat st;
        snprintf(path, sizeof(path), "%s/%s", earlier, PROGRAMS[i]);
        if (stat(path, &st) != 0 || !S_ISREG(st.st_mode)) return -1;
    }
    return 0;
}

static int set_minio(void *arg, const char *value, const char **why)
{
    char *minio = ((struct cli *)arg)->minio;
    struct stat st;
    *why = "expected the path of the minio executable";
    if (realpath(value, minio) == NULL || stat(minio, &st) != 0) return -1;
    return S_ISREG(st.st_mode) && access(minio, X_OK) == 0 ? 0 : -1;
}

static int set_net(void *arg, const char *value, const char **why)
{
    (void)why; /* The rig validates it. */
    ((struct cli *)arg)->net = value;
    return 0;
}

#define PATIENCE_HELP "on a busy machine, multiply timeouts by N and allow more stalls (default 1)"

static const struct command_option RUN[] = {
    {"workload", "W,...", "choose the client workloads (default all)", .set = set_workloads},
    {"faults", "F,...", "choose the faults to inject, or none (default all)", .set = set_faults},
    {"schedule", "FILE", "inject the faults that FILE lists, such as a run's schedule.edn",
     .set = set_schedule},
    {"nodes", "3|5|9", "set the number of logd nodes (default 3)", .set = set_nodes},
    {"minutes", "M", "inject faults for this many minutes; fractions are allowed (default 1)",
     .set = set_minutes},
    {"seed", "S", "repeat a run, as closely as real processes allow (default random)",
     .set = set_seed},
    {"out", "DIR", "write the history, report and node logs here (default jepsen-SEED)",
     .set = set_out},
    {"rate", "R", "send this many messages per second (default 600)", .set = set_rate},
    {"floor", "R", "require this many acknowledged messages per second, averaged over the run",
     .set = set_floor},
    {"patience", "N", PATIENCE_HELP, .set = set_patience},
    {"alerts", "FILE", "run Prometheus with these alerts, and check that outages page",
     .set = set_alerts},
    {"cluster", "HOST:PORT,...",
     "test the running cluster with these nodes; injects no faults by default", .set = set_cluster},
    {"fronts", "HOST:PORT,...", "with --cluster: connect to these front-ends", .set = set_fronts},
    {"secret", "FILE", "with --cluster: sign tokens with this HS256 secret", .set = set_secret},
    {"hurt", "FILE",
     "with --cluster: inject the faults in FILE, one per line as NAME: COMMAND => UNDO COMMAND; "
     "put \"(no majority)\" after NAME if clients must wait",
     .set = set_orders},
    {0},
};

static const struct command_option SMOKE[] = {
    {"workload", "W,...", "choose the workloads that run beside send (default hist,follow,member)",
     .set = set_workloads},
    {"seed", "S", "set the seed of the client workload (default random)", .set = set_seed},
    {"out", "DIR", "write the history, report and node logs here (default jepsen-SEED)",
     .set = set_out},
    {0},
};

static const struct command_option YEAR[] = {
    {"minutes", "M",
     "spread the steps over this many minutes, or run them back to back if they take longer "
     "(default 60)",
     .set = set_minutes},
    {"earlier", "DIR", "start with the older programs in DIR, then upgrade", .set = set_earlier},
    {"minio", "PROGRAM", "start this S3 server and back up to it instead of a directory",
     .set = set_minio},
    {"seed", "S", "set the seed of the client workload (default random)", .set = set_seed},
    {"out", "DIR", "write the history, report and data directories here (default jepsen-SEED)",
     .set = set_out},
    {"rate", "R", "send this many messages per second (default 600)", .set = set_rate},
    {"patience", "N", PATIENCE_HELP, .set = set_patience},
    {0},
};

static const struct command_option SERVE[] = {
    {"faults", "F,...", "choose the faults to inject, or none (default all)", .set = set_faults},
    {"nodes", "3|5|9", "set the number of logd nodes (default 3)", .set = set_nodes},
    {"net", "proxy|tap",
     "connect through a TCP proxy, or through network namespaces (default proxy)", .set = set_net},
    {"seed", "S", "set the seed of the faults (default random)", .set = set_seed},
    {"out", "DIR", "write the nodes' data and logs here (default jepsen-SEED)", .set = set_out},
    {0},
};

/* ---- commands ---- */

static int fail(int exit_code, const char *what, const char *why)
{
    fprintf(stderr, "parley-jepsen: %s: %s\n", what, why);
    return exit_code;
}

static int command_check(struct cli *cli)
{
    return report_judge(cli->words[0], NULL);
}

/* The verdict of a run, and its page. */
static int judge(const char *dir)
{
    char history[RUN_PATH_BYTES + 16], page[RUN_PATH_BYTES + 16];
    if (strlen(dir) >= RUN_PATH_BYTES) return fail(EXIT_USAGE, dir, "this path is too long");
    snprintf(history, sizeof(history), "%s/history.edn", dir);
    snprintf(page, sizeof(page), "%s/report.html", dir);
    return report_judge(history, page);
}

static int command_report(struct cli *cli)
{
    return judge(cli->words[0]);
}

static int run_defaults(struct cli *cli)
{
    struct run_config *run = &cli->run;
    const char *why;
    char name[48];
    if (run->workloads == 0) run->workloads = (1u << WORKLOADS) - 1;
    if (run->nodes == 0) run->nodes = 3;
    if (run->seconds == 0) run->seconds = 60;
    if (run->rate == 0) run->rate = 600;
    if (run->patience == 0) run->patience = 1;
    while (run->seed == 0)
        if (getrandom(&run->seed, 4, 0) != 4) return EXIT_FAILED; /* 32 bits: easy to type. */
    if (run->cluster_count > 0 && (run->fronts_count == 0 || run->secret == NULL))
        return fail(EXIT_USAGE, "--cluster", "needs --fronts and --secret as well");
    if (run->cluster_count == 0 &&
        (run->fronts_count > 0 || run->secret != NULL || run->orders != NULL))
        return fail(EXIT_USAGE, "--fronts, --secret and --hurt", "require --cluster");
    if (run->schedule != NULL && (run->faults != NULL || run->cluster_count > 0))
        return fail(EXIT_USAGE, "--schedule", "cannot be combined with --faults or --cluster");
    if (run->faults == NULL) run->faults = run->cluster_count > 0 ? "none" : "all";
    if (run->cluster_count > 0 && strcmp(run->faults, "none") != 0)
        return fail(EXIT_USAGE, "--faults", "cannot be used with --cluster; see --hurt");
    snprintf(name, sizeof(name), "jepsen-%llu", (unsigned long long)run->seed);
    return run->dir[0] != '\0' || set_out(cli, name, &why) == 0 ? 0 : EXIT_FAILED;
}

/* Make the folder, or take the one that is there: it is ours until this process ends. */
static int take_dir(const char *dir)
{
    (void)mkdir(dir, 0755);
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 || access(dir, W_OK) != 0)
        return fail(EXIT_USAGE, dir, "cannot create or write to this directory");
    if (flock(fd, LOCK_EX | LOCK_NB) == 0) return 0; /* As long as fd is open. */
    return fail(EXIT_FAILED, dir, "another run is using this directory");
}

static int command_run(struct cli *cli)
{
    int rv = run_defaults(cli);
    if (rv == 0) rv = take_dir(cli->run.dir);
    if (rv == 0) rv = run(&cli->run);
    if (rv == EXIT_USAGE) (void)rmdir(cli->run.dir); /* Unless something is in it. */
    return rv != 0 ? rv : judge(cli->run.dir);
}

static int command_smoke(struct cli *cli)
{
    const char *why;
    uint32_t chosen = cli->run.workloads;
    CHECK(set_workloads(cli, "mark", &why) == 0);
    if (chosen & cli->run.workloads)
        return fail(EXIT_USAGE, "--workload",
                    "cannot be all or include mark, which is checked against a deadline");
    CHECK(set_workloads(cli, chosen != 0 ? "send" : "send,hist,follow,member", &why) == 0);
    cli->run.workloads |= chosen;
    cli->run.smoke = true;
    cli->run.faults = "none";
    cli->run.rate = 120;
    cli->run.patience = 3;
    return command_run(cli);
}

static int command_year(struct cli *cli)
{
    if (cli->run.seconds == 0) cli->run.seconds = 3600;
    int rv = run_defaults(cli);
    if (rv == 0) rv = take_dir(cli->run.dir);
    if (rv == 0)
        rv = year_run(&cli->run, cli->earlier[0] == '\0' ? NULL : cli->earlier,
                      cli->minio[0] == '\0' ? NULL : cli->minio);
    return rv != 0 ? rv : judge(cli->run.dir);
}

static int command_serve(struct cli *cli)
{
    int rv = run_defaults(cli);
    if (rv == 0) rv = take_dir(cli->run.dir);
    return rv != 0 ? rv : serve(&cli->run, cli->net);
}

static int command_list(struct cli *cli)
{
    (void)cli;
    puts("workloads:");
    for (unsigned i = 0; i < WORKLOADS; i++)
        printf("  %-12s %s\n", WORKLOAD_TABLE[i]->name, WORKLOAD_TABLE[i]->help);
    size_t count;
    const struct fault_kind *kinds = fault_kinds(&count);
    puts("faults:");
    for (size_t i = 0; i < count; i++)
        printf("  %-12s %s\n", kinds[i].name, kinds[i].help);
    return EXIT_FINE;
}

static int command_selftest(struct cli *cli)
{
    int rv = selftest_knows(cli->words[0]);
    if (rv == 0) rv = run_defaults(cli);
    if (rv == 0) rv = take_dir(cli->run.dir);
    return rv != 0 ? rv : selftest(cli->words[0], cli->run.dir, cli->run.seed);
}

static const struct command_option SELFTEST[] = {
    {"seed", "S", "set the seed of the first run (default random)", .set = set_seed},
    {"out", "DIR", "write the runs here (default jepsen-SEED)", .set = set_out},
    {0},
};

static const struct command COMMANDS[] = {
    {.name = "run",
     .summary = "Drive a cluster through faults and check the history",
     .shared = RUN,
     .run = command_run},
    {.name = "smoke",
     .summary = "Kill one leader while users chat, and check the history",
     .shared = SMOKE,
     .run = command_smoke},
    {.name = "year",
     .summary = "Run a year of operator tasks on a cluster under load, and check it",
     .shared = YEAR,
     .run = command_year},
    {.name = "serve",
     .summary = "Run a cluster for other clients, and inject faults when standard input asks",
     .shared = SERVE,
     .run = command_serve},
    {.name = "list", .summary = "List the workloads and faults", .run = command_list},
    {.name = "check",
     .arguments = "HISTORY",
     .summary = "Check a history.edn",
     .run = command_check},
    {.name = "selftest",
     .arguments = "[MUTANT]",
     .summary = "Plant bugs in the cluster, and check that they are found",
     .shared = SELFTEST,
     .run = command_selftest},
    {.name = "report",
     .arguments = "DIR",
     .summary = "Check a run again and write its HTML report",
     .run = command_report},
};

int main(int argc, char **argv)
{
    struct cli cli = {0};
    struct command_section sections[2] = {{.title = "commands"}};
    for (size_t i = 0; i < ARRAY_COUNT(COMMANDS); i++)
        sections[0].commands[i] = &COMMANDS[i];
    const struct commands jepsen = {
        .program = "parley-jepsen",
        .sections = sections,
        .exits =
            "0 all checks passed, 1 the run failed, 2 usage error, 11 inconclusive (too little "
            "happened), 12 a guarantee was violated",
        .cli = &cli,
        .words = cli.words};
    size_t used = 0;
    for (int i = 0; i < argc && used < sizeof(cli.run.command); i++)
        used += (size_t)snprintf(cli.run.command + used, sizeof(cli.run.command) - used, "%s%s",
                                 i == 0 ? "" : " ", argv[i]);
    int rv = commands_run(&jepsen, argc, argv);
    schedule_free(&cli.schedule);
    return rv;
}
