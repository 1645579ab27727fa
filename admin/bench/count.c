/* admin/bench/count.c -- parley bench count: measure the cost of operations, independently of
 * machine load.
 *
 * This program reruns itself under callgrind, and executes each code path in
 * admin/bench/count_paths.h once. It then reads the numbers of instructions, system calls and
 * allocations from each path's profile. Kernel instructions are not counted. Callgrind's emulated
 * CPU has no SHA-256 instructions, so hashing would make up half of the total. Instructions in
 * libcrypto are therefore listed separately. */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/bench/count_paths.h"
#include "log/base/bytes.h"

#define UNDER_CALLGRIND \
    "PARLEY_BELOW_CALLGRIND" /* Set in the environment of the profiled process. */

enum { PATH_BYTES = CLI_PATH_BYTES + 64 };

enum column {
    INSTRUCTIONS,
    HASHING,
    SYSTEM_CALLS,
    BYTES_WRITTEN,
    ALLOCATIONS,
    HAND_OVERS,
    WAKE_UPS,
    COLUMNS
};
static const char *const COLUMN_NAMES[COLUMNS] = {"instructions",  "in_libcrypto", "system_calls",
                                                  "bytes_written", "allocations",  "hand_overs",
                                                  "wake_ups"};

static const char *const ALLOCATING[] = {"malloc", "calloc", "realloc", "aligned_alloc", NULL};
/* Functions that are not counted. The lockstep scheduler calls poll, and the clock functions make
 * system calls only under valgrind. */
static const char *const EXCLUDED[] = {"poll", "clock_gettime", "gettimeofday", "time", NULL};

/* Whether a callgrind symbol, such as "clock_gettime@@GLIBC_2.17", is listed in `names`. */
static bool is_among(const char *function, const char *const *names)
{
    struct slice name = {function, strcspn(function, "@'\n")};
    while (*names != NULL && !slice_equal(name, slice_str(*names)))
        names++;
    return *names != NULL;
}

/* The state of the profile parser. */
struct profile_parser {
    /* Whether the current function is in libcrypto, is an allocator, or is in EXCLUDED. */
    bool crypto, allocating, foreign;
    bool allocates; /* The callee is an allocator. */
    /* The next line has a callee's costs, which are counted elsewhere and must be skipped. */
    bool call;
};

/* Parse one line of a callgrind profile. A cost line has the form "LINE INSTRUCTIONS SYSTEM-CALLS",
 * with trailing zero fields omitted. */
static void line_read(const char *line, struct profile_parser *at, double sums[COLUMNS])
{
    char *end;
    if (starts_with(line, "ob=")) {
        at->crypto = strstr(line, "/libcrypto.") != NULL;
    } else if (starts_with(line, "fn=")) {
        /* Calls from an allocator, such as realloc calling malloc, must not count again. */
        at->allocating = is_among(line + 3, ALLOCATING);
        at->foreign = is_among(line + 3, EXCLUDED);
    } else if (starts_with(line, "cfn=")) {
        at->allocates = !at->allocating && is_among(line + 4, ALLOCATING);
    } else if (starts_with(line, "calls=")) {
        if (at->allocates) sums[ALLOCATIONS] += strtod(line + 6, NULL);
        at->call = true;
    } else if (at->call) {
        at->call = false;
    } else if (isdigit((unsigned char)line[0]) && !at->foreign) {
        sums[at->crypto ? HASHING : INSTRUCTIONS] += strtod(line + strcspn(line, " "), &end);
        sums[SYSTEM_CALLS] += strtod(end, NULL);
    }
}

/* Add a profile's counts to `sums`. Returns false if the profile is missing or empty. */
static bool profile_read(const char *path, double sums[COLUMNS])
{
    FILE *file = fopen(path, "re");
    struct profile_parser at = {0};
    char *line = NULL;
    size_t capacity = 0;
    if (file == NULL) return false;
    while (getline(&line, &capacity, file) > 0)
        line_read(line, &at, sums);
    free(line);
    fclose(file);
    return sums[INSTRUCTIONS] > 0;
}

/* Run this program under callgrind, with its stdout redirected to the file `paths` in `dir`.
 * Returns 0, or prints an error and returns an exit code. */
static int callgrind_run(char *dir)
{
    char self[PATH_BYTES] = "", profile[PATH_BYTES], lines[PATH_BYTES];
    char *argv[] = {"valgrind", "--tool=callgrind", "--quiet", "--vgdb=no", "--collect-systime=yes",
                    "--compress-strings=no", "--compress-pos=no",
                    /* Reset by dumping, because --zero-before does not reset the syscall counts. */
                    "--dump-before=lockstep_count_begin", "--dump-before=lockstep_count_end",
                    profile, self, "bench", "count", "--dir", dir, NULL};
    posix_spawn_file_actions_t actions;
    pid_t pid;
    int status;
    snprintf(profile, sizeof(profile), "--callgrind-out-file=%s/profile", dir);
    snprintf(lines, sizeof(lines), "%s/paths", dir);
    CHECK(readlink("/proc/self/exe", self, sizeof(self) - 1) > 0);
    CHECK(setenv(UNDER_CALLGRIND, "1", 1) == 0);
    CHECK(posix_spawn_file_actions_init(&actions) == 0);
    CHECK(posix_spawn_file_actions_addopen(&actions, 1, lines, O_WRONLY | O_CREAT, 0600) == 0);
    int rv = posix_spawnp(&pid, argv[0], &actions, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    if (rv != 0)
        return cli_fail(EXIT_FAILED,
                        "cannot run valgrind: %s; install it with `apt install valgrind`",
                        strerror(rv));
    if (waitpid(pid, &status, 0) == pid && status == 0) return 0;
    return cli_fail(EXIT_FAILED, "nothing was counted");
}

/* Add one path's counts to `report`. If `keep` names a directory, move the profile there. */
static int path_read(const char *line, const char *dir, const char *keep, json_t *report)
{
    char name[32], profile[PATH_BYTES], kept[PATH_BYTES];
    double sums[COLUMNS] = {0}, operations;
    CHECK(sscanf(line, "%31s %lf %lf %lf %lf", name, &operations, &sums[BYTES_WRITTEN],
                 &sums[HAND_OVERS], &sums[WAKE_UPS]) == 5);
    snprintf(profile, sizeof(profile), "%s/profile.%zu", dir, 2 * json_object_size(report) + 2);
    snprintf(kept, sizeof(kept), "%s/callgrind.out.%s", keep, name);
    if (!profile_read(profile, sums))
        return cli_fail(EXIT_FAILED, "no profile was written: this program's symbols are stripped");
    if (keep[0] != '\0' && rename(profile, kept) != 0)
        return cli_fail(EXIT_FAILED, "%s: %s", kept, strerror(errno));
    json_t *row = json_object();
    for (unsigned i = 0; i < COLUMNS; i++)
        json_object_set_new(row, COLUMN_NAMES[i], json_of_real(sums[i] / operations, 7));
    json_object_set_new(report, name, row);
    return 0;
}

static int paths_read(const char *dir, const char *keep, json_t *report)
{
    char path[PATH_BYTES], line[128];
    int rv = 0;
    snprintf(path, sizeof(path), "%s/paths", dir);
    FILE *file = fopen(path, "re");
    if (file == NULL) return cli_fail(EXIT_FAILED, "%s: %s", path, strerror(errno));
    while (rv == 0 && fgets(line, sizeof(line), file) != NULL)
        rv = path_read(line, dir, keep, report);
    fclose(file);
    return rv;
}

static void report_print(json_t *report)
{
    const char *name;
    json_t *row;
    printf("%-12s", "each");
    for (unsigned i = 0; i < COLUMNS; i++)
        printf(" %14s", COLUMN_NAMES[i]);
    json_object_foreach(report, name, row)
    {
        printf("\n%-12s", name);
        for (unsigned i = 0; i < COLUMNS; i++)
            printf(" %14.*f", i <= HASHING || i == BYTES_WRITTEN ? 0 : 3,
                   json_real_value(json_object_get(row, COLUMN_NAMES[i])));
    }
    putchar('\n');
}

struct count_options {
    char dir[CLI_PATH_BYTES];
};

static const struct command_option OPTIONS[] = {
    {"dir", "DIR",
     "Put the temporary data in DIR, and leave callgrind's profiles there (default: /dev/shm)",
     OPTION_DIR(count_options, dir)},
    {0},
};

static int run(struct cli *cli)
{
    const struct count_options *options = cli->options;
    char dir[CLI_PATH_BYTES + 32];
    if (getenv(UNDER_CALLGRIND) != NULL) return count_paths(options->dir);
    snprintf(dir, sizeof(dir), "%s/parley-count-XXXXXX",
             options->dir[0] ? options->dir : "/dev/shm");
    if (mkdtemp(dir) == NULL) return cli_fail(EXIT_FAILED, "%s: %s", dir, strerror(errno));
    json_t *report = json_object();
    int rv = callgrind_run(dir);
    if (rv == 0) rv = paths_read(dir, options->dir, report);
    (void)cli_remove_tree(dir);
    if (rv == 0) output_json(json_incref(report));
    if (rv == 0 && !output_is_json()) report_print(report);
    json_decref(report);
    return rv;
}

const struct command COMMAND_BENCH_COUNT = {
    .name = "bench count",
    .summary = "Count the instructions, system calls and allocations of each operation",
    .details =
        "The benchmark runs a whole cluster in one process under valgrind, so the counts do not "
        "depend on how busy the machine is.",
    .example = "parley bench count --dir profiles",
    .shared = CLI_JSON,
    COMMAND_OPTIONS(count_options, OPTIONS),
    .run = run,
};
