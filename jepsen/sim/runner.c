/* jepsen/sim/runner.c -- see runner.h. */
#include "jepsen/sim/runner.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "log/base/mutant.h"

enum {
    WATCHDOG_PERIOD_MS = 60000,
    WATCHDOG_PERIODS_MAX = 10,
    STALLED_SIGNAL = SIGVTALRM, /* It kills the child, and tells the parent why. */
    STDERR_BYTES = 4000,
    SECOND_US = 1000000,
};

void runner_open(struct runner *r)
{
    void *shared =
        mmap(NULL, sizeof(*r->trial), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(shared != MAP_FAILED);
    *r = (struct runner){.trial = shared, .said = tmpfile(), .watchdog_ms = WATCHDOG_PERIOD_MS};
    CHECK(r->said != NULL);
}

void runner_close(struct runner *r)
{
    (void)munmap(r->trial, sizeof(*r->trial));
    fclose(r->said);
}

/* Seeds differ in their load and length, and some cost over 20 times as much as others. So the
 * watchdog ends a run that stops making progress, but lets a slow run continue. */
static struct {
    const volatile uint64_t *now_us;
    uint64_t previous_us;
} watchdog;

static void on_watchdog(int signal_number)
{
    (void)signal_number;
    uint64_t now_us = *watchdog.now_us;
    if (now_us < watchdog.previous_us + SECOND_US) raise(STALLED_SIGNAL);
    watchdog.previous_us = now_us;
}

static unsigned watchdog_period_ms(const struct runner *r, const struct trial_options *options)
{
    return r->watchdog_ms * (1 + options->size.nodes_count / 8 + options->size.parts_count / 64);
}

static void watchdog_start(const struct trial *trial, unsigned period_ms)
{
    struct sigaction action = {.sa_handler = on_watchdog, .sa_flags = SA_RESTART};
    struct timeval period = {period_ms / 1000, (suseconds_t)(period_ms % 1000) * 1000};
    rlim_t total_s = (rlim_t)period_ms * WATCHDOG_PERIODS_MAX / 1000;
    (void)setrlimit(RLIMIT_CPU, &(struct rlimit){total_s, total_s + 1});
    watchdog.now_us = &trial->now_us;
    CHECK(sigaction(SIGPROF, &action, NULL) == 0);
    CHECK(setitimer(ITIMER_PROF, &(struct itimerval){period, period}, NULL) == 0);
}

static void child(struct runner *r, const struct trial_options *options,
                  void (*run)(const struct trial_options *options, struct trial *trial))
{
    struct rlimit core = {0, 0};
    watchdog_start(r->trial, watchdog_period_ms(r, options));
    (void)setrlimit(RLIMIT_CORE, &core);
    dup2(fileno(r->said), STDERR_FILENO);
    run(options, r->trial);
    fflush(stdout);
    _exit(0);
}

static uint64_t children_cpu_us(void)
{
    struct rusage usage;
    CHECK(getrusage(RUSAGE_CHILDREN, &usage) == 0);
    return (uint64_t)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000000 +
           (uint64_t)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

void runner_try(struct runner *r, const struct trial_options *options,
                void (*run)(const struct trial_options *options, struct trial *trial))
{
    int status = 0;
    memset(r->trial, 0, sizeof(*r->trial));
    CHECK(ftruncate(fileno(r->said), 0) == 0 && fseek(r->said, 0, SEEK_SET) == 0);
    fflush(stdout);
    uint64_t before_us = children_cpu_us();
    pid_t pid = fork();
    CHECK(pid >= 0);
    if (pid == 0) child(r, options, run);
    CHECK(waitpid(pid, &status, 0) == pid);
    r->cpu_us += children_cpu_us() - before_us;
    struct trial *trial = r->trial;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0 && trial->end != TRIAL_OPEN) return;
    trial->end = TRIAL_VIOLATED;
    unsigned period_s = watchdog_period_ms(r, options) / 1000;
    if (WIFSIGNALED(status) && WTERMSIG(status) == STALLED_SIGNAL)
        snprintf(trial->why, sizeof(trial->why),
                 "the run stalled: it reported less than 1 s of virtual time in %u s of CPU time",
                 period_s);
    else if (WIFSIGNALED(status) && WTERMSIG(status) == SIGXCPU)
        snprintf(trial->why, sizeof(trial->why), "the run did not finish within %u s of CPU time",
                 period_s * WATCHDOG_PERIODS_MAX);
    else if (trial->why[0] == '\0')
        snprintf(trial->why, sizeof(trial->why), "the simulation crashed");
}

/* ---- telling ---- */

static void skip_print(const uint8_t *skip)
{
    bool first = true;
    for (unsigned i = 0; i < PLAN_MAX; i++) {
        if ((skip[i / 8] >> i % 8 & 1) == 0) continue;
        unsigned to = i;
        while (to + 1 < PLAN_MAX && (skip[(to + 1) / 8] >> (to + 1) % 8 & 1))
            to++;
        printf(to > i ? "%s%u-%u" : "%s%u", first ? " --skip " : ",", i + 1, to + 1);
        first = false;
        i = to;
    }
}

static void command_print(const struct trial_options *o, const char *mutant)
{
    printf("parley-sim --seed %" PRIu64, o->seed);
    if (mutant != NULL) printf(" --mutant %s", mutant);
    if (o->size.nodes_count != 0) printf(" --nodes %u", o->size.nodes_count);
    if (o->size.parts_count != 0) printf(" --partitions %u", o->size.parts_count);
    if (o->faults != FAULTS_ALL) {
        printf(" --faults ");
        for (unsigned i = 0, count = 0; i < FAULT_KINDS; i++)
            if (o->faults >> i & 1) printf("%s%s", count++ > 0 ? "," : "", fault_name(i));
        if (o->faults == 0) printf("none");
    }
    if (o->faults_us != 8000000) printf(" --seconds %" PRIu64, o->faults_us / 1000000);
    skip_print(o->skip);
    printf("\n");
}

static void violation_print(const struct runner *r, const struct trial_options *o,
                            const char *mutant)
{
    char said[STDERR_BYTES + 1];
    const struct trial *trial = r->trial;
    printf("\nseed %" PRIu64 " at %" PRIu64 ".%06" PRIu64 " s: VIOLATED: %s\n", o->seed,
           trial->now_us / 1000000, trial->now_us % 1000000, trial->why);
    if (o->out == NULL) trace_show(&trial->trace, stdout);
    fseek(r->said, 0, SEEK_END);
    long end = ftell(r->said);
    fseek(r->said, end > STDERR_BYTES ? end - STDERR_BYTES : 0, SEEK_SET);
    said[fread(said, 1, STDERR_BYTES, r->said)] = '\0';
    if (said[0] != '\0') printf("--- last output:\n%s", said);
    printf("--- to reproduce: ");
    command_print(o, mutant);
    fflush(stdout);
}

static void trial_print(const struct trial *t, uint64_t seed)
{
    static const char *const ends[] = {[TRIAL_OPEN] = "?",
                                       [TRIAL_HELD] = "passed",
                                       [TRIAL_VIOLATED] = "VIOLATED",
                                       [TRIAL_THIN] = "inconclusive"};
    if (t->end == TRIAL_THIN) printf("seed %" PRIu64 " is inconclusive: %s\n", seed, t->why);
    printf("seed %-20" PRIu64 " %s: %.1f s, %u faults, %u leaders, %" PRIu64 " acks, %" PRIu64
           " retries, %" PRIu64 " duplicates, %" PRIu64 " reads, %" PRIu64 " pushes, %" PRIu64
           " signals, %" PRIu64 " gone, %" PRIu64 " takeovers, run %016" PRIx64 "\n",
           seed, ends[t->end], (double)t->now_us / 1e6, t->faults_count, t->leaders_count,
           t->counts.acks, t->counts.retries, t->counts.dups, t->counts.reads, t->counts.pushes,
           t->counts.signals, t->counts.gone, t->counts.takeovers, t->hash);
    if (t->added_count + t->removed_count > 0)
        printf("%u nodes were added, and %u removed\n", t->added_count, t->removed_count);
}

static void storage_add(struct storage_counts *sum, const struct storage_counts *counts)
{
#define X(name, text) sum->name += counts->name;
    KEY_COUNTS(X)
    COLD_COUNTS(X)
#undef X
}

static void storage_print(const struct storage_counts *counts)
{
#define X(name, text) printf("%12" PRIu64 " %s\n", counts->name, text);
    if (counts->key_runs > 0) {
        printf("encryption at rest:\n");
        KEY_COUNTS(X)
    }
    if (counts->cold_runs > 0) {
        printf("cold history:\n");
        COLD_COUNTS(X)
    }
#undef X
}

/* ---- shrinking ---- */

static bool fails(struct runner *r, const struct trial_options *o)
{
    runner_try(r, o, trial_run);
    return r->trial->end == TRIAL_VIOLATED;
}

/* Leave out faults first .. first + count - 1 if it still fails without them. */
static bool shrink_by(struct runner *r, struct trial_options *o, unsigned first, unsigned count)
{
    struct trial_options less = *o;
    for (unsigned i = first; i < first + count && i < PLAN_MAX; i++)
        less.skip[i / 8] = (uint8_t)(less.skip[i / 8] | 1u << i % 8);
    if (memcmp(less.skip, o->skip, sizeof(less.skip)) == 0 || !fails(r, &less)) return false;
    *o = less;
    return true;
}

/* Of a run that fails, leave out halves of its faults, then quarters, then each; then end it
 * earlier. */
static void shrink(struct runner *r, struct trial_options *o)
{
    FILE *out = o->out;
    unsigned planned_count = r->trial->planned_count;
    o->out = NULL;
    for (unsigned count = planned_count; count > 0; count /= 2)
        for (unsigned first = 0; first < planned_count; first += count)
            (void)shrink_by(r, o, first, count);
    for (struct trial_options less = *o; less.faults_us > SECOND_US; *o = less) {
        less.faults_us -= SECOND_US;
        if (!fails(r, &less)) break;
    }
    o->out = out;
    (void)fails(r, o); /* For what is to be told. */
    for (unsigned i = r->trial->planned_count; i < PLAN_MAX; i++)
        o->skip[i / 8] = (uint8_t)(o->skip[i / 8] & ~(1u << i % 8)); /* The shorter run has none. */
}

/* ---- runs ---- */

static uint64_t fresh_seed(void)
{
    uint64_t seed = 0;
    CHECK(getrandom(&seed, sizeof(seed), 0) == sizeof(seed));
    return seed >> 24; /* Short enough to be said aloud. */
}

static int code_of(enum trial_end end)
{
    if (end == TRIAL_HELD) return RUNNER_HELD;
    return end == TRIAL_THIN ? RUNNER_TOO_LITTLE : RUNNER_VIOLATED;
}

int runner_run(const struct runner_options *options)
{
    struct runner r;
    struct trial_options o;
    struct storage_counts storage = {0};
    int worst = RUNNER_HELD;
    uint32_t scenarios = 0;
    uint64_t seeds = 0, violated = 0, virtual_us = 0;
    if (options->mutant != NULL) mutant_plant(options->mutant);
    runner_open(&r);
    for (; seeds < options->seeds; seeds++) {
        if (options->minutes != 0 && r.cpu_us >= options->minutes * 60000000) break;
        o = options->trial;
        o.seed = options->seed_given ? options->trial.seed + seeds : fresh_seed();
        runner_try(&r, &o, trial_run);
        int code = code_of(r.trial->end);
        if (code > worst) worst = code;
        virtual_us += r.trial->load_us;
        scenarios |= r.trial->scenarios;
        storage_add(&storage, &r.trial->storage);
        if (code == RUNNER_VIOLATED) violated++;
        if (code == RUNNER_VIOLATED && options->shrink) shrink(&r, &o);
        if (code == RUNNER_VIOLATED) violation_print(&r, &o, options->mutant);
        if (options->seeds == 1 || code == RUNNER_TOO_LITTLE) trial_print(r.trial, o.seed);
    }
    storage_print(&storage);
    scenarios_print("scenarios:", scenarios);
    uint32_t missing = options->required & ~scenarios;
    scenarios_print("required scenarios that did not occur:", missing);
    if (missing != 0 && worst == RUNNER_HELD) worst = RUNNER_TOO_LITTLE;
    printf("%" PRIu64 " runs, %" PRIu64
           " violated; %.0f virtual seconds, %.0f per minute of one "
           "core\n",
           seeds, violated, (double)virtual_us / 1e6,
           r.cpu_us == 0 ? 0 : (double)virtual_us * 60 / (double)r.cpu_us);
    runner_close(&r);
    return worst;
}

bool skip_parse(const char *text, uint8_t skip[PLAN_MAX / 8])
{
    while (true) {
        char *end;
        unsigned long from = strtoul(text, &end, 10), to = from;
        if (end == text) return false;
        if (*end == '-') {
            text = end + 1;
            to = strtoul(text, &end, 10);
            if (end == text) return false;
        }
        if (from < 1 || to > PLAN_MAX || from > to) return false;
        for (unsigned long i = from - 1; i < to; i++)
            skip[i / 8] = (uint8_t)(skip[i / 8] | 1u << i % 8);
        if (*end == '\0') return true;
        if (*end != ',') return false;
        text = end + 1;
    }
}

unsigned skip_last(const uint8_t skip[PLAN_MAX / 8])
{
    unsigned last = PLAN_MAX;
    while (last > 0 && (skip[(last - 1) / 8] >> (last - 1) % 8 & 1) == 0)
        last--;
    return last;
}
