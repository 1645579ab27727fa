/* jepsen/selftest.c -- see selftest.h. */
#include "jepsen/selftest.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "jepsen/check/check.h"
#include "jepsen/rig/proc.h"
#include "log/base/mutant.h"
#include "raft/program/commands.h"

enum {
    PATH_BYTES = 640,
    RUN_MS = 300 * 1000,
    TRIES = 3, /* With a seed each: some need luck. */
};
#define BY(check) (1u << CHECK_##check)

/* Those that processes must die for, disks lose power, front-ends take part. The simulator finds
 * the others sooner. */
static const struct row {
    const char *mutant, *workloads, *faults, *minutes; /* Without workloads: a year. */
    uint32_t checks;                                   /* Any of them. */
} ROWS[] = {
    {"sync_skipped", "send", "power", "0.5", BY(KEPT) | BY(WORKS)},
    {"sync_error_ignored", "send", "eio,power", "0.5", BY(KEPT) | BY(WORKS)},
    {"duplicate_admitted", "send", "front,kill", "0.3", BY(ONCE)},
    {"checks_skipped", "member,txn", "front", "0.2", BY(MEMBER) | BY(VERSION)},
    {"cursor_last_wins", "mark", "front", "0.2", BY(CURSOR)},
    {"apply_unstable", "send,txn", "kill", "0.5", BY(HASH) | BY(WORKS)},
    {"round_skipped", "hist,settings", "partition,clock", "1", BY(ORDER) | BY(VERSION)},
    {"read_early", "hist,mark,settings", "kill", "0.7", BY(ORDER) | BY(VERSION)},
    {"resume_skips", "follow", "kill", "0.3", BY(FOLLOW)},
    {"slow_skipped", "follow", "front", "0.5", BY(FOLLOW)},
    {"removed_follows", "member", "front", "0.2", BY(MEMBER)},
    {"claim_unchecked", "keys", "pause,front", "0.5", BY(CLAIM)},
    {"claimed_revived", "keys", "front", "0.2", BY(CLAIM)},
    {"enqueued_twice", "keys", "front", "0.2", BY(QUEUE)},
    {"fence_skipped", "keys", "front", "0.2", BY(ROSTER)},
    {"roster_unchecked", "keys", "front", "0.2", BY(ROSTER)},
    {"prefix_skips", "streams", "front", "0.2", BY(FOLLOW)},
    {"lease_unfenced", "streams", "front", "0.2", BY(SHARED)},
    {"backup_behind", NULL, NULL, "0.1", BY(KEPT)},
};

struct judgement {
    bool found;     /* By one of the checks that are there for it. */
    char text[512]; /* What it says, or what others found; "": nothing. */
    double seconds; /* That the run took. */
};

static struct judgement judge(const char *path, uint32_t checks)
{
    struct judgement judgement = {.found = false};
    struct history *history;
    uint64_t line;
    if (history_read(path, &history, &line) != 0) return judgement;
    struct verdict *verdict = check_history(history);
    judgement.seconds = (double)history->end_ns / 1e9;
    for (size_t i = 0; i < verdict->findings_count && !judgement.found; i++) {
        const struct finding *finding = &verdict->findings[i];
        judgement.found = checks >> finding->check & 1;
        snprintf(judgement.text, sizeof(judgement.text), "%s: %s", check_rows[finding->check].name,
                 finding->text);
    }
    verdict_free(verdict);
    (void)history_close(history);
    return judgement;
}

/* One run in a process of its own: the mutant is planted in all that it starts. */
static bool caught(struct keeper *keeper, const struct row *row, const char *dir, uint64_t seed)
{
    char program[PATH_BYTES] = "", out[PATH_BYTES], log[PATH_BYTES + 16];
    char plant[64], number[32];
    if (readlink("/proc/self/exe", program, sizeof(program) - 1) < 0) return false;
    snprintf(out, sizeof(out), "%s/%s", dir, row->mutant);
    snprintf(log, sizeof(log), "%s.txt", out);
    snprintf(plant, sizeof(plant), "PARLEY_MUTANT=%s", row->mutant);
    snprintf(number, sizeof(number), "%llu", (unsigned long long)seed);
    const char *const run[] = {program,     "run",       "--workload", row->workloads, "--faults",
                               row->faults, "--minutes", row->minutes, "--seed",       number,
                               "--out",     out,         NULL};
    const char *const year[] = {program, "year",      "--rate",     "60",     "--patience",
                                "3",     "--minutes", row->minutes, "--seed", number,
                                "--out", out,         NULL};
    const char *const envs[] = {plant, NULL};
    struct proc_start start = {.argv = (char *const *)(row->workloads == NULL ? year : run),
                               .envs = (char *const *)envs,
                               .log = log,
                               .net_fd = -1,
                               .in_fd = -1};
    char history[PATH_BYTES + 16];
    snprintf(history, sizeof(history), "%s/history.edn", out);
    (void)unlink(history); /* An earlier run's proves nothing, should this one not begin. */
    int code = proc_run(keeper, &start, RUN_MS);
    struct judgement judgement = judge(history, row->checks);
    printf("%-20s seed %-10s exit %-3d %3.0f s  %s%s%s\n", row->mutant, number, code,
           judgement.seconds, judgement.found ? "found" : "NOT FOUND",
           judgement.text[0] == '\0' ? "" : ": ", judgement.text);
    fflush(stdout);
    return judgement.found;
}

int selftest_knows(const char *name)
{
#ifndef PARLEY_MUTANTS
    fputs("parley-jepsen: this build has no bugs to plant: configure with -DMUTANTS=ON\n", stderr);
    return EXIT_USAGE;
#endif
    if (name == NULL) return 0;
    for (size_t i = 0; i < ARRAY_COUNT(ROWS); i++)
        if (strcmp(name, ROWS[i].mutant) == 0) return 0;
    fprintf(stderr, "parley-jepsen: %s is not one of:", name);
    for (size_t i = 0; i < ARRAY_COUNT(ROWS); i++)
        fprintf(stderr, " %s", ROWS[i].mutant);
    fputc('\n', stderr);
    return EXIT_USAGE;
}

int selftest(const char *name, const char *dir, uint64_t seed)
{
    unsigned missed = 0, tried = 0;
    struct keeper *keeper = keeper_create();
    for (size_t i = 0; i < ARRAY_COUNT(ROWS); i++) {
        if (name != NULL && strcmp(name, ROWS[i].mutant) != 0) continue;
        bool found = false;
        tried++;
        for (unsigned k = 0; k < TRIES && !found; k++)
            found = caught(keeper, &ROWS[i], dir, seed + k);
        missed += !found;
    }
    keeper_destroy(keeper);
    printf("%u of %u found\n", tried - missed, tried);
    return missed == 0 ? EXIT_FINE : EXIT_FAILED;
}
