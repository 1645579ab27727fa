/* raft/cold/mover.c -- schedules the passes that move cold history; see mover.h. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "raft/cold/mover_impl.h"
#include "raft/program/drill.h"

enum {
    ERASE_INTERVAL_MS = 3600 * 1000,
    REPEAT_MS_MAX = 2 * 60 * 1000, /* Maximum delay before an incomplete pass is repeated. */
};

static uint64_t backoff_ms(unsigned failures_count, uint64_t max_ms)
{
    uint64_t ms = (uint64_t)1000 << (failures_count < 10 ? failures_count : 10);
    return ms < max_ms ? ms : max_ms;
}

/* ---- passes ---- */

static void pass_restart(struct mover *mover, struct pass *pass)
{
    *pass = (struct pass){.active = true, .began_wall_ms = env_wall_ms(mover->config.env)};
}

static void pass_finish(struct mover *mover, struct partition *partition, enum pass_kind kind)
{
    struct pass *pass = &partition->passes[kind];
    unsigned repeats_count = pass->repeats_count;
    if (kind == PASS_ERASE) partition->due_ms = pass->skipped_due_ms;
    if (kind == PASS_ERASE && !pass->incomplete) partition->erased_up_to = pass->index;
    pass->active = false;
    if (!pass->incomplete) return;
    pass_restart(mover, pass);
    pass->repeats_count = repeats_count + 1;
    pass->not_before_ms = env_now_ms(mover->config.env) + backoff_ms(repeats_count, REPEAT_MS_MAX);
}

static term_t leading_term(const struct mover *mover, const struct partition *partition)
{
    /* A drill shares the real cluster's bucket, so it never takes on the leader's work. */
    if (drill_is_cluster(mover->config.identity->cluster)) return 0;
    return part_leads(partition->part) && !mover->stopped ? part_term(partition->part) : 0;
}

/* Return whether leadership or the KEEP_HOT rules have changed since partition_update. */
static bool partition_changed(const struct mover *mover, const struct partition *partition)
{
    return partition->term != leading_term(mover, partition) ||
           partition->rules_version != part_cold_rules(partition->part).version;
}

static void partition_update(struct mover *mover, struct partition *partition)
{
    struct part_cold_rules rules = part_cold_rules(partition->part);
    if (rules.version != partition->rules_version) buf_keep(&partition->rules_stream, rules.stream);
    partition->rules_version = rules.version;
    partition->term = leading_term(mover, partition);
    if (partition->term == 0) partition->due_ms = 0;
    /* Start the passes now only if there is a bucket or a KEEP_HOT rule. Most clusters have
     * neither, and run only the hourly erase pass. */
    bool in_use = monitor_has_bucket(mover->config.monitor) || partition->rules_stream.len > 0;
    for (unsigned kind = 0; kind < PASS_KINDS; kind++) {
        pass_restart(mover, &partition->passes[kind]);
        partition->passes[kind].active = partition->term != 0 && in_use;
    }
}

/* Start the passes that are due. Like the erasure deadline, the schedule uses wall-clock time. A
 * pass is also due if the clock jumps back before its start time, because the comparison is
 * unsigned. */
static void partition_schedule(struct mover *mover, struct partition *partition)
{
    int64_t now_ms = env_wall_ms(mover->config.env);
    for (unsigned kind = 0; kind < PASS_KINDS && partition->term != 0; kind++) {
        struct pass *pass = &partition->passes[kind];
        uint64_t interval_ms = partition->interval_ms;
        if (kind == PASS_MOVE && interval_ms == 0) continue;
        if (kind == PASS_ERASE && (interval_ms == 0 || interval_ms > ERASE_INTERVAL_MS))
            interval_ms = ERASE_INTERVAL_MS;
        if (!pass->active && (uint64_t)(now_ms - pass->began_wall_ms) >= interval_ms)
            pass_restart(mover, pass);
    }
}

static bool pass_ready(const struct mover *mover, const struct pass *pass)
{
    uint64_t now_ms = env_now_ms(mover->config.env);
    return pass->active && now_ms >= pass->not_before_ms && now_ms >= mover->backoff_until_ms;
}

static bool any_pass_failed(const struct mover *mover)
{
    for (unsigned i = 0; i < mover->partitions_count * PASS_KINDS; i++)
        if (mover->partitions[i / PASS_KINDS]->passes[i % PASS_KINDS].failed) return true;
    return false;
}

/* ---- rounds ---- */

static void round_begin_next(struct mover *mover)
{
    unsigned count = mover->partitions_count * PASS_KINDS;
    for (unsigned i = 0; i < count; i++) {
        mover->turn = (mover->turn + 1) % count;
        struct partition *partition = mover->partitions[mover->turn / PASS_KINDS];
        enum pass_kind kind = mover->turn % PASS_KINDS;
        struct pass *pass = &partition->passes[kind];
        if (!pass_ready(mover, pass) || partition_changed(mover, partition)) continue;
        mover->round = (struct round){.partition = partition,
                                      .pass = pass,
                                      .kind = kind,
                                      .began_ms = env_now_ms(mover->config.env),
                                      .cursor = pass->cursor};
        cold_object_init(&mover->round.object, mover->config.env, mover->config.identity->cluster);
        scan_begin(mover);
        return;
    }
}

static void round_close(struct mover *mover)
{
    cold_object_close(&mover->round.object);
    buf_free(&mover->round.txns);
    buf_free(&mover->commit.readback);
    scan_close(&mover->scan);
    mover->round.partition = NULL;
}

static void pause_fired(struct env_timer *timer)
{
    struct mover *mover = CONTAINER_OF(timer, struct mover, pause);
    if (mover->round.partition == NULL)
        round_begin_next(mover);
    else if (!round_interrupted(mover))
        mover->after_pause(mover);
}

void round_pause(struct mover *mover, uint64_t pause_ms, void (*step)(struct mover *mover))
{
    mover->after_pause = step;
    env_timer_start(mover->config.env, &mover->pause, pause_ms);
}

bool round_interrupted(struct mover *mover)
{
    if (!mover->round.canceled && !partition_changed(mover, mover->round.partition)) return false;
    round_close(mover);
    return true;
}

static void back_off(struct mover *mover, uint64_t max_ms)
{
    mover->backoff_until_ms =
        env_now_ms(mover->config.env) + backoff_ms(mover->failures_count++, max_ms);
}

void round_succeed(struct mover *mover)
{
    struct round *round = &mover->round;
    round->pass->cursor = round->cursor;
    round->pass->failed = false;
    if (round->reached_end) pass_finish(mover, round->partition, round->kind);
    if (round->read_failed)
        back_off(mover, BACKOFF_MS_MAX);
    else if (round->txns.len > 0)
        mover->failures_count = 0;
    round_close(mover);
    env_timer_start(mover->config.env, &mover->pause, 1);
}

void round_report(struct mover *mover, const char *format, ...)
{
    struct round *round = &mover->round;
    va_list args;
    va_start(args, format);
    vsnprintf(mover->error, sizeof(mover->error), format, args);
    va_end(args);
    if (!any_pass_failed(mover)) {
        mover->failing_since_ms = env_now_ms(mover->config.env);
        diag_warn(mover->config.diag, "cold", "cannot move history reason=\"%s\"", mover->error);
    }
    round->pass->failed = true;
    round->partition->due_ms = due_min(round->partition->due_ms, round->due_ms);
}

void round_fail(struct mover *mover, uint64_t backoff_ms_max)
{
    back_off(mover, backoff_ms_max);
    round_close(mover);
}

void round_skip(struct mover *mover, int64_t due_ms)
{
    struct round *round = &mover->round;
    round->pass->incomplete = true;
    round->pass->skipped_due_ms = due_min(round->pass->skipped_due_ms, due_ms);
    round->partition->due_ms = due_min(round->partition->due_ms, due_ms);
}

struct round_job {
    struct job job;
    struct mover *mover;
    void (*work)(struct mover *mover);
    void (*done)(struct mover *mover);
};

static void round_job_run(struct job *base)
{
    struct round_job *job = CONTAINER_OF(base, struct round_job, job);
    job->work(job->mover);
}

static void round_job_done(struct job *base)
{
    struct round_job *job = CONTAINER_OF(base, struct round_job, job);
    if (!round_interrupted(job->mover)) job->done(job->mover);
}

static void round_job_release(struct job *base)
{
    (void)base; /* A round job owns no resources. */
}

void round_work(struct mover *mover, void (*work)(struct mover *mover),
                void (*done)(struct mover *mover))
{
    static const struct job_kind kind = {round_job_run, round_job_done, round_job_release,
                                         ENV_CLASS_REMOTE};
    struct round_job *job = mem_alloc(sizeof(*job));
    *job = (struct round_job){.mover = mover, .work = work, .done = done};
    job_start(mover->config.env, &mover->job, &kind, &job->job);
}

/* ---- periodic work ---- */

/* Cancel all retry delays when the bucket recovers. */
static void watch_bucket(struct mover *mover)
{
    bool failing = monitor_health(mover->config.monitor)->error[0] != '\0';
    bool recovered = mover->bucket_failing && !failing;
    mover->bucket_failing = failing;
    if (!recovered) return;
    mover->backoff_until_ms = 0;
    for (unsigned i = 0; i < mover->partitions_count * PASS_KINDS; i++)
        mover->partitions[i / PASS_KINDS]->passes[i % PASS_KINDS].not_before_ms = 0;
}

void mover_tick(struct mover *mover)
{
    watch_bucket(mover);
    peers_tick(mover);
    for (unsigned i = 0; i < mover->partitions_count; i++) {
        struct partition *partition = mover->partitions[i];
        if (!partition_changed(mover, partition)) {
            partition_schedule(mover, partition);
        } else if (partition == mover->round.partition) {
            mover->round.canceled = true;
        } else {
            if (partition->rules_version != part_cold_rules(partition->part).version)
                mover->backoff_until_ms = 0;
            partition_update(mover, partition);
        }
    }
    if (mover->round.partition == NULL && !env_timer_started(&mover->pause))
        round_begin_next(mover);
}

void mover_stats(const struct mover *mover, struct mover_stats *out)
{
    *out = (struct mover_stats){.error = any_pass_failed(mover) ? mover->error : NULL,
                                .failing_since_ms = mover->failing_since_ms,
                                .sweeping = mover->round.partition != NULL,
                                .moved_bytes = mover->moved_bytes,
                                .recalled_bytes = mover->recalled_bytes};
    for (unsigned i = 0; i < mover->partitions_count; i++) {
        const struct partition *partition = mover->partitions[i];
        int64_t age_ms =
            partition->due_ms == 0 ? 0 : part_time_ms(partition->part) - partition->due_ms;
        if (age_ms > (int64_t)out->overdue_ms) out->overdue_ms = (uint64_t)age_ms;
        out->sweeping |= partition_changed(mover, partition) && leading_term(mover, partition) != 0;
        for (unsigned kind = 0; kind < PASS_KINDS; kind++)
            out->sweeping |= pass_ready(mover, &partition->passes[kind]);
    }
}

struct mover *mover_create(const struct mover_config *config)
{
    struct mover *mover = mem_zero(sizeof(*mover));
    mover->config = *config;
    mover->partitions = mem_zero(config->identity->parts_count * sizeof(struct partition *));
    env_timer_init(&mover->pause, pause_fired);
    return mover;
}

void mover_add_part(struct mover *mover, struct part *part)
{
    CHECK(mover->partitions_count < mover->config.identity->parts_count);
    struct partition *partition = mem_zero(sizeof(*partition));
    partition->part = part;
    mover->partitions[mover->partitions_count++] = partition;
}

void mover_stop(struct mover *mover)
{
    mover->stopped = true;
    mover->round.canceled = true;
}

void mover_abandon(struct mover *mover)
{
    jobs_abandon(&mover->job);
    jobs_abandon(&mover->peers.lookup);
}

void mover_destroy(struct mover *mover)
{
    mover_stop(mover);
    jobs_close(mover->config.env, &mover->job);
    jobs_close(mover->config.env, &mover->peers.lookup);
    env_timer_stop(mover->config.env, &mover->pause);
    round_close(mover);
    for (unsigned i = 0; i < mover->partitions_count; i++) {
        buf_free(&mover->partitions[i]->rules_stream);
        buf_free(&mover->partitions[i]->rules);
        free(mover->partitions[i]);
    }
    free(mover->partitions);
    free(mover);
}
