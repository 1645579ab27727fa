/* jepsen/sim/trial.c -- see trial.h.
 *
 * A process of the cluster that gives itself up calls abort, as the product does. A handler leaves
 * it by a jump, and it alone is dead. */
#include "jepsen/sim/trial.h"

#include <assert.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>

#include "jepsen/check/check.h"
#include "jepsen/check/map.h"
#include "jepsen/sim/faults.h"
#include "jepsen/sim/firewall.h"
#include "jepsen/sim/grid_backup.h"
#include "jepsen/sim/health.h"
#include "jepsen/sim/liveness.h"
#include "jepsen/sim/region_loss.h"
#include "jepsen/sim/repair.h"
#include "jepsen/sim/retention.h"
#include "jepsen/sim/splitmix.h"
#include "jepsen/sim/storage/cold.h"
#include "jepsen/sim/watch.h"
#include "log/base/level.h"
#include "log/base/mutant.h"

enum {
    MS = 1000,
    SECOND_US = 1000 * MS,
    LOOK_US = 5 * MS,         /* How often the watch looks, for every 128 partitions. */
    AFTER_US = 2 * SECOND_US, /* Load goes on so long once all healed. */
    CALM_US = 30 * SECOND_US, /* Then all must be quiet within that. */
    LENT_US = (INSTALL_LEND_MS + 5000) * MS,
    CHANCE_LEVEL = 0x1e,
    CHANCE_RESTORE = 0x5e,
    CHANCE_FIREWALL = 0xf1,
    CHANCE_GROUPS = 0x69,
    CHANCE_OUTAGE = 0x07,
    CHANCE_REPAIR = 0x4e,
    REPAIR_US = 3 * GRID_MACHINES * NODE_REPAIR_MS * MS, /* Each peer is asked three times. */
    OUTAGE_US = 8 * SECOND_US, /* Longer than status may take to notice. */
    BOOT_US = 7 * SECOND_US,   /* Long enough for new leaders to apply the retention policies. */
    HANG_US = 5 * SECOND_US,   /* The bucket hangs for longer than a read waits. */
    HANG_EVERY = 3,            /* Seeds, of which one has that phase. */
    BACKUP_US = 1500 * MS,     /* Between two. */
    /* One turn of a node's loop, and one piece of work, at most: some 20 ms, and memory beside what
     * the budget counts. */
    TURN_STEPS_MAX = 1500 * 1000,
    MEMORY_BYTES_MAX = 64 * 1024 * 1024,
    COSTS_EVERY = 10, /* Seeds, of which one asks for each operation alone. */
};

static_assert((int)PLAN_MACHINES == (int)GRID_MACHINES, "a plan hits machines of the grid");

/* Small memories: checkpoints and snapshots come often. The bounds on liveness are checked with the
 * smallest memory that logd accepts, and so are nodes with many replicas. */
static size_t memory_bytes(const struct plan *plan, uint64_t seed)
{
    return plan->gray || plan->parts_count > 4 * plan->nodes_count
               ? NODE_MEMORY_BYTES_MIN
               : (size_t)1024 * 1024 << seed % 5;
}

struct running {
    const struct trial_options *options;
    struct trial *trial;
    struct grid grid;
    struct history *history;
    struct plan plan;
    struct faults *faults;
    struct load *load;
    struct watch *watch;
    struct scene scene;
    struct sim_keys *keys; /* NULL: the run does not use encryption at rest. */
    struct sim_cold *cold; /* NULL: it does not use cold history. */
    struct sim_health health;
    uint64_t look_us;
    bool judging;                    /* Health is no longer sampled. */
    struct liveness *liveness;       /* NULL: the run has no such phase, or not yet. */
    struct region_loss *region_loss; /* The same. */
    struct grid_backup *backup;      /* NULL: none is made, or no more. */
    uint64_t backup_us;              /* When the next one begins. */
    unsigned backups_count;          /* That are complete. */
    uint64_t raise_us;               /* When the operator begins to raise the level. */
};

PRINTF_LIKE(3, 4)
static void end_with(struct running *run, enum trial_end end, const char *format, ...)
{
    struct trial *trial = run->trial;
    va_list args;
    if (trial->end != TRIAL_OPEN) return; /* The first counts. */
    va_start(args, format);
    vsnprintf(trial->why, sizeof(trial->why), format, args);
    va_end(args);
    trial->end = end;
}

static void occurred(struct running *run, enum scenario scenario)
{
    run->trial->scenarios |= 1u << scenario;
}

/* ---- processes that give themselves up ---- */

/* Where the handler goes: a signal has no context of its own. */
static sigjmp_buf gave_up;
static volatile sig_atomic_t may_give_up;

static void on_abort(int number)
{
    (void)number;
    if (may_give_up) siglongjmp(gave_up, 1);
}

static void aborts_catch(void)
{
    struct sigaction action = {.sa_handler = on_abort, .sa_flags = SA_NODEFER};
    CHECK(sigaction(SIGABRT, &action, NULL) == 0);
}

static void aborted(struct running *run)
{
    const struct sim_node *sim = sim_node_gave_up(run->grid.world);
    for (unsigned i = 0; i < run->grid.nodes_count; i++) {
        struct grid_node *node = &run->grid.nodes[i];
        if (node->sim != sim) continue;
        node->node = NULL;
        node->stopping = false;
        trace_put(&run->trial->trace, world_now_us(run->grid.world), node->name,
                  "shuts itself down");
        if (!faults_gave_up(run->faults, i))
            end_with(run, TRIAL_VIOLATED, "%s shut itself down for no reason", node->name);
        return;
    }
    end_with(run, TRIAL_VIOLATED, "a CHECK failed outside the cluster's nodes");
}

/* Let us pass, unless something is violated. */
static void pass(struct running *run, uint64_t us)
{
    struct world *world = run->grid.world;
    uint64_t until_us = world_now_us(world) + us;
    while (world_now_us(world) < until_us && run->trial->end == TRIAL_OPEN) {
        if (sigsetjmp(gave_up, 0) == 0) {
            may_give_up = 1;
            world_run_for(world, until_us - world_now_us(world));
            may_give_up = 0;
        } else {
            may_give_up = 0;
            aborted(run);
        }
    }
    run->trial->now_us = world_now_us(world);
    run->trial->hash = world_hash(world);
}

/* ---- looking ---- */

static bool is_damaged(void *arg, unsigned node)
{
    const struct running *run = arg;
    return faults_damaged(run->faults, node);
}

/* Whether a request or an entry held a node's loop, or took its memory. */
static void look_at_costs(struct running *run)
{
    for (unsigned i = 0; i < run->grid.nodes_count; i++) {
        const struct sim_costs *costs = sim_node_costs(run->grid.nodes[i].sim);
        const char *call = sim_node_blocked(run->grid.nodes[i].sim);
        if (call != NULL)
            end_with(run, TRIAL_VIOLATED, "%s blocked its event loop in %s",
                     run->grid.nodes[i].name, call);
        if (costs->turn.steps > TURN_STEPS_MAX)
            end_with(run, TRIAL_VIOLATED,
                     "%s blocked its event loop for %llu steps in one iteration",
                     run->grid.nodes[i].name, (unsigned long long)costs->turn.steps);
        uint64_t bytes =
            costs->turn.bytes > costs->work.bytes ? costs->turn.bytes : costs->work.bytes;
        if (bytes > MEMORY_BYTES_MAX)
            end_with(run, TRIAL_VIOLATED, "%s allocated %llu bytes at once",
                     run->grid.nodes[i].name, (unsigned long long)bytes);
    }
}

static void backup_go_on(struct running *run)
{
    uint64_t now_us = world_now_us(run->grid.world);
    if (run->backup == NULL || now_us < run->backup_us || !grid_backup_step(run->backup)) return;
    trace_put(&run->trial->trace, now_us, "", "a backup is complete");
    run->backups_count++;
    run->backup_us = now_us + BACKUP_US;
}

static void look_at_storage(struct running *run)
{
    const struct load_counts *counts = load_counts(run->load);
    if (run->keys != NULL) sim_keys_step(run->keys);
    if (run->cold != NULL) sim_cold_step(run->cold);
    if (run->scene.violation[0] != '\0') end_with(run, TRIAL_VIOLATED, "%s", run->scene.violation);
    run->trial->storage.cold_reads = counts->cold_reads;
    run->trial->storage.cold_erasures = counts->cold_erasures;
    run->trial->storage.failed_reads = counts->cold_failures;
}

static void look(struct running *run)
{
    char why[256];
    backup_go_on(run);
    if (world_now_us(run->grid.world) >= run->raise_us) (void)grid_raised(&run->grid);
    (void)grid_resized(&run->grid);
    if (watch_sees(run->watch, is_damaged, run, why, sizeof(why)))
        end_with(run, TRIAL_VIOLATED, "%s", why);
    look_at_costs(run);
    look_at_storage(run);
    if (!run->judging) health_sample(&run->health, &run->grid, run->load, run->history);
    const char *wrong = load_wrong(run->load);
    if (wrong == NULL) wrong = faults_wrong(run->faults);
    if (wrong != NULL) end_with(run, TRIAL_VIOLATED, "%s", wrong);
    run->trial->counts = *load_counts(run->load);
    run->trial->faults_count = faults_count(run->faults);
    run->trial->added_count = run->grid.resizing.added_count;
    run->trial->removed_count = run->grid.resizing.removed_count;
    run->trial->leaders_count = watch_leaders(run->watch);
}

static void pass_looking(struct running *run, uint64_t us)
{
    for (uint64_t passed_us = 0; passed_us < us && run->trial->end == TRIAL_OPEN;
         passed_us += run->look_us) {
        pass(run, run->look_us);
        look(run);
    }
}

static void line_heard(void *arg, const struct grid_node *node, struct slice line)
{
    struct running *run = arg;
    trace_put(&run->trial->trace, world_now_us(run->grid.world), node->name, "%.*s", (int)line.len,
              (const char *)line.data);
    struct slice installed = slice_str("snapshot installed");
    if (memmem(line.data, line.len, installed.data, installed.len) == NULL) return;
    if (run->keys != NULL && sim_keys_is_encrypted(run->keys, node->number - 1))
        run->trial->storage.encrypted_installs++;
    if (run->cold != NULL && sim_cold_any(run->cold)) run->trial->storage.cold_installs++;
}

/* ---- phases ---- */

static unsigned first_members_count(const struct plan *plan, uint64_t seed, struct splitmix *chance)
{
    if (!plan->resizes || plan->groups) return plan->nodes_count;
    unsigned count = splitmix_below(chance, 3) == 0 ? 1 : plan->nodes_count;
    return seed % 3 == 0 ? GRID_MACHINES - (unsigned)(seed / 3 % 2) : count;
}

static void cluster_set_up(struct running *run, struct splitmix *chance)
{
    const struct plan *plan = &run->plan;
    uint64_t seed = run->options->seed;
    /* Every other cluster begins at a lower level, and is upgraded. At level 1, its upgrade is
     * unfinished until then. */
    static const unsigned LEVELS[] = {1, LEVEL_MAX, LEVEL_FLOOR, LEVEL_MAX};
    struct grid_options grid = {
        .level = LEVELS[seed % ARRAY_COUNT(LEVELS)],
        .seed = seed,
        .nodes_count = plan->machines_count,
        .parts_count = plan->parts_count,
        .spare_count = plan->machines_count - first_members_count(plan, seed, chance),
        .zones_count = plan->regions || (plan->groups && seed % 2 == 0) ? 3 : 0,
        .memory_bytes = memory_bytes(plan, seed),
        .has_bucket = plan->cold};
    run->scene = (struct scene){
        .grid = &run->grid, .trace = &run->trial->trace, .counts = &run->trial->storage};
    if (plan->keys) run->keys = sim_keys_create(&run->scene, &grid);
    if (grid.level < LEVEL_MAX) occurred(run, SCENARIO_upgrade);
    grid_set_up_with(&run->grid, &grid);
    for (unsigned i = 0;
         i < plan->machines_count && plan->resizes && !plan->regions && !plan->groups; i++)
        run->grid.nodes[i].zone = (unsigned)splitmix_below(chance, 4);
}

static void set_up(struct running *run)
{
    const struct trial_options *o = run->options;
    struct splitmix chance = splitmix_stream(o->seed, CHANCE_LEVEL, 0);
    CHECK(history_create(NULL, &run->history) == 0);
    /* A run is short, and some have few faults; that many together leave nothing out. */
    history_about(run->history, "limit sends", "30");
    history_about(run->history, "limit faults", "0");
    history_about(run->history, "limit unknown", "0");
    history_about(run->history, "limit retries", "0");
    history_about(run->history, "limit seconds", "0");
    history_about(run->history, "limit catch_up_s", "0"); /* load_quiet waits for subscribers. */
    run->raise_us = splitmix_below(&chance, o->faults_us + 1);
    plan_make(&run->plan, o->seed, o->size, o->faults, o->faults_us);
    run->look_us = (uint64_t)LOOK_US * (1 + run->plan.parts_count / 128);
    /* Work that began on a slow disk ends slowly, up to two syncs after the fault. */
    if (run->plan.gray || run->plan.kinds >> FAULT_slowdisk & 1)
        history_about(run->history, "limit linger_s", "4");
    if (run->plan.resizes) run->raise_us /= 4; /* Nodes come and go only afterwards. */
    cluster_set_up(run, &chance);
    if (run->plan.boots) retention_begin(&run->grid);
    if (run->plan.regions) region_loss_prepare(&run->grid);
    run->raise_us += world_now_us(run->grid.world);
    run->grid.heard = line_heard;
    run->grid.heard_arg = run;
    run->watch = watch_create(&run->grid);
    run->load = load_create(&run->grid, o->seed, run->history, &run->trial->trace);
    if (run->plan.regions) region_loss_separate(&run->grid, &run->trial->trace, o->seed);
    if (run->plan.cold) run->cold = sim_cold_create(&run->scene, run->load, o->seed);
    if (run->plan.restores) run->backup = grid_backup_create(&run->grid);
    run->trial->planned_count = run->plan.count;
    run->faults =
        faults_begin(&run->grid, &run->plan, o->skip, &run->trial->trace, run->history, run->keys);
    aborts_catch();
}

static void not_calm(struct running *run)
{
    char why[256] = "replicas do not catch up";
    for (unsigned i = 0; i < run->grid.nodes_count; i++)
        if (!run->grid.nodes[i].spare && run->grid.nodes[i].why[0] != '\0')
            end_with(run, TRIAL_VIOLATED, "cannot start %s: %s", run->grid.nodes[i].name,
                     run->grid.nodes[i].why);
    for (part_t p = 0; p < run->grid.parts_count; p++)
        if (grid_leader(&run->grid, p) < 0)
            end_with(run, TRIAL_VIOLATED, "partition %u has no leader %u s after all faults ended",
                     (unsigned)p, (AFTER_US + CALM_US) / SECOND_US);
    if (run->grid.resizing.on)
        end_with(run, TRIAL_VIOLATED,
                 "a membership change is still running %u s after all faults ended: %s",
                 (AFTER_US + CALM_US) / SECOND_US, run->grid.resizing.why);
    (void)load_quiet(run->load, why, sizeof(why));
    end_with(run, TRIAL_VIOLATED, "%s, %u s after all faults ended", why,
             (AFTER_US + CALM_US) / SECOND_US);
}

/* The next phases begin once the cluster has recovered. If it does not, calm_down says why. */
static bool recover(struct running *run)
{
    faults_end(run->faults);
    pass_looking(run, AFTER_US);
    for (uint64_t us = 0;
         !faults_mended(run->faults) || !grid_raised(&run->grid) || !faults_all_well(run->faults);
         us += run->look_us) {
        if (us >= CALM_US || run->trial->end != TRIAL_OPEN) return false;
        pass_looking(run, run->look_us);
    }
    return true;
}

/* A change begins only while all nodes are up, which the planned faults may never allow. So this
 * begins it first, and then one of the nodes that move loses power, and another one is isolated. */
static void group_move(struct running *run, unsigned round)
{
    struct splitmix chance = splitmix_stream(run->options->seed, CHANCE_GROUPS, round);
    const struct grid_resizing *resizing = &run->grid.resizing;
    if (!faults_owe_group_move(run->faults) || !recover(run)) return;
    if (!faults_owe_group_move(run->faults)) return;
    faults_inject(run->faults, FAULT_add, 0, splitmix_next(&chance));
    for (uint64_t us = 0; resizing->on && (resizing->asking || !resizing->req.begun);
         us += run->look_us) {
        if (us >= CALM_US || run->trial->end != TRIAL_OPEN) return;
        pass_looking(run, run->look_us);
    }
    pass_looking(run, splitmix_below(&chance, 200 * MS));
    if (!resizing->on) return;
    faults_inject(run->faults, FAULT_power, (unsigned)__builtin_ctzll(resizing->nodes), 0);
    faults_inject(run->faults, FAULT_isolate,
                  (unsigned)splitmix_below(&chance, run->grid.nodes_count), 0);
    pass_looking(run, AFTER_US);
}

static void firewall(struct running *run)
{
    struct splitmix chance = splitmix_stream(run->options->seed, CHANCE_FIREWALL, 0);
    if (!recover(run)) return;
    if (run->plan.resizes) firewall_resize(&run->grid, &run->trial->trace, splitmix_next(&chance));
    pass_looking(run, splitmix_below(&chance, 500 * MS));
    firewall_close(&run->grid, &run->trial->trace, splitmix_next(&chance));
    pass_looking(run, FIREWALL_US);
    firewall_open(&run->grid);
    occurred(run, SCENARIO_firewall);
}

/* Other faults are too short for jepsen/check/check_health.c to demand that status notices them. */
static void outage(struct running *run)
{
    static const enum fault_kind KINDS[] = {FAULT_stall, FAULT_full, FAULT_isolate, FAULT_kill};
    struct splitmix chance = splitmix_stream(run->options->seed, CHANCE_OUTAGE, 0);
    enum fault_kind kind = KINDS[splitmix_below(&chance, ARRAY_COUNT(KINDS))];
    if (!recover(run)) return;
    for (unsigned i = 0; i < run->grid.nodes_count; i++) {
        if (run->grid.nodes[i].spare) continue;
        faults_inject(run->faults, kind, i, 0);
        if (kind == FAULT_stall) disk_stall(sim_node_disk(run->grid.nodes[i].sim), OUTAGE_US);
    }
    pass_looking(run, OUTAGE_US);
    occurred(run, SCENARIO_outage);
}

/* The planned faults may end before retention has run with the wrong clocks. */
static void wrong_boot(struct running *run)
{
    if (!recover(run)) return;
    faults_inject(run->faults, FAULT_boot, 0, BOOT_ALL);
    pass_looking(run, BOOT_US);
}

static void check_retention(struct running *run)
{
    bool active;
    const char *wrong = retention_check(&run->grid, &active);
    if (wrong != NULL) end_with(run, TRIAL_VIOLATED, "%s", wrong);
    if (active) occurred(run, SCENARIO_boot);
}

static void gray_failures(struct running *run)
{
    if (!recover(run)) return;
    /* A new key starts a new log file, which takes one more sync. A key every second would double
     * the time of every write, and the bounds assume that none takes longer than one sync. */
    if (run->keys != NULL) sim_keys_limit(run->keys, 1);
    occurred(run, SCENARIO_gray);
    run->liveness = liveness_begin(&run->grid, run->faults, &run->trial->trace, run->options->seed,
                                   run->plan.resizes);
    while (run->trial->end == TRIAL_OPEN && !liveness_step(run->liveness)) {
        const char *violation = liveness_violation(run->liveness);
        if (violation != NULL) end_with(run, TRIAL_VIOLATED, "%s", violation);
        pass_looking(run, run->look_us);
    }
}

static void region_failure(struct running *run)
{
    if (!recover(run)) return;
    occurred(run, SCENARIO_region);
    run->region_loss =
        region_loss_begin(&run->grid, run->faults, &run->trial->trace, run->options->seed);
    while (run->trial->end == TRIAL_OPEN && !region_loss_step(run->region_loss)) {
        const char *violation = region_loss_violation(run->region_loss);
        if (violation != NULL) end_with(run, TRIAL_VIOLATED, "%s", violation);
        pass_looking(run, run->look_us);
    }
}

/* With no other fault, writes must be acknowledged in every second. */
static void bucket_outage(struct running *run)
{
    if (!recover(run)) return;
    sim_cold_hang(run->cold, HANG_US);
    run->trial->storage.outages++;
    for (uint64_t us = 0; us < HANG_US && run->trial->end == TRIAL_OPEN; us += SECOND_US) {
        struct load_counts before = run->trial->counts;
        pass_looking(run, SECOND_US);
        run->trial->storage.outage_acks += run->trial->counts.acks - before.acks;
        if (run->trial->counts.acks == before.acks)
            end_with(run, TRIAL_VIOLATED,
                     "no write was acknowledged for 1 s while the bucket hung");
    }
}

static void await_quiet(struct running *run)
{
    char why[256];
    for (uint64_t us = 0; us < CALM_US && run->trial->end == TRIAL_OPEN; us += run->look_us) {
        if (load_quiet(run->load, why, sizeof(why)) && faults_mended(run->faults) &&
            grid_settled(&run->grid) && grid_raised(&run->grid))
            return;
        pass_looking(run, run->look_us);
    }
    if (run->trial->end == TRIAL_OPEN) not_calm(run);
}

static void calm_down(struct running *run)
{
    faults_end(run->faults);
    load_calm(run->load);
    run->scene.calm = true;
    trace_put(&run->trial->trace, world_now_us(run->grid.world), "", "all faults ended");
    if (run->plan.repair) repair_checkpoint(&run->grid);
    pass_looking(run, AFTER_US);
    load_stop(run->load);
    await_quiet(run);
}

/* Rotations and the last rule must come to an end. What is erased afterwards is left to the sweep
 * that runs by itself. */
static void storage_finish(struct running *run)
{
    bool clocks_right =
        !run->plan.boots &&
        (run->plan.kinds & (UINT64_C(1) << FAULT_clock | UINT64_C(1) << FAULT_future)) == 0;
    char why[256];
    if (run->cold != NULL) sim_cold_finish(run->cold);
    for (uint64_t us = 0; run->trial->end == TRIAL_OPEN; us += run->look_us) {
        if ((run->keys == NULL || sim_keys_settled(run->keys, why, sizeof(why))) &&
            (run->cold == NULL || sim_cold_finished(run->cold, clocks_right, why, sizeof(why))))
            break;
        if (us >= 2 * CALM_US)
            end_with(run, TRIAL_VIOLATED, "%s, %u s after all faults ended", why,
                     2 * CALM_US / SECOND_US);
        pass_looking(run, run->look_us);
    }
    if (run->cold == NULL || run->trial->end != TRIAL_OPEN) return;
    load_erase_newest(run->load);
    await_quiet(run);
}

/* A repaired run also has the rows of newer ones, so the record that is erased may be in two. */
static void repair_runs(struct running *run)
{
    struct splitmix chance = splitmix_stream(run->options->seed, CHANCE_REPAIR, 0);
    struct repair repair;
    repair_checkpoint(&run->grid);
    pass_looking(run, SECOND_US);
    repair_begin(&repair, &run->grid, &run->trial->trace, splitmix_next(&chance));
    for (uint64_t us = 0; run->trial->end == TRIAL_OPEN && !repair_step(&repair);
         us += run->look_us) {
        occurred(run, SCENARIO_repair);
        if (us >= REPAIR_US) end_with(run, TRIAL_VIOLATED, "a damaged run is not repaired");
        pass_looking(run, run->look_us);
    }
    load_erase_newest(run->load);
    await_quiet(run);
}

static void await_healthy(struct running *run)
{
    for (uint64_t us = 0; !run->health.healthy && run->trial->end == TRIAL_OPEN;
         us += run->look_us) {
        if (us >= CALM_US)
            end_with(run, TRIAL_VIOLATED, "the cluster works, but status reports: %s",
                     run->health.why);
        pass_looking(run, run->look_us);
    }
    run->judging = true;
}

/* The one that is under way may have begun before the last write. */
static void backup_finish(struct running *run)
{
    unsigned count = run->backups_count + 2;
    for (uint64_t us = 0; us < CALM_US && run->backups_count < count; us += run->look_us) {
        run->backup_us = 0;
        pass_looking(run, run->look_us);
    }
    if (run->backups_count < count)
        end_with(run, TRIAL_VIOLATED, "no backup completed after all faults ended");
}

/* What is read back afterwards is read from the new cluster. */
static void restore(struct running *run)
{
    struct splitmix chance = splitmix_stream(run->options->seed, CHANCE_RESTORE, 0);
    unsigned count = 1 + 2 * (unsigned)splitmix_below(&chance, (run->grid.nodes_count + 1) / 2);
    backup_finish(run);
    if (run->trial->end != TRIAL_OPEN) return;
    trace_put(&run->trial->trace, world_now_us(run->grid.world), "", "restored into %u nodes",
              count);
    occurred(run, SCENARIO_restore);
    load_leave(run->load);
    if (run->cold != NULL && sim_cold_any(run->cold)) run->trial->storage.cold_restores++;
    if (!grid_backup_restore(run->backup, count, splitmix_next(&chance)))
        end_with(run, TRIAL_VIOLATED, "a node cannot restore the backup");
    grid_backup_free(run->backup);
    run->backup = NULL;
    watch_free(run->watch);
    run->watch = watch_create(&run->grid);
    for (uint64_t us = 0; us < CALM_US && run->trial->end == TRIAL_OPEN; us += run->look_us) {
        if (grid_settled(&run->grid) && client_partitions(run->grid.client) > 0) return;
        pass_looking(run, run->look_us);
    }
    end_with(run, TRIAL_VIOLATED, "the restored cluster does not become stable");
}

/* Its requests are sent only once, so a handover would leave the outcome of one unknown. */
static void costs_measure(struct running *run)
{
    for (uint64_t us = 0; run->trial->end == TRIAL_OPEN && !grid_balanced(&run->grid);
         us += run->look_us) {
        if (us >= CALM_US) end_with(run, TRIAL_VIOLATED, "the leaders were not rebalanced");
        pass_looking(run, run->look_us);
    }
    if (run->trial->end == TRIAL_OPEN) load_costs(run->load);
    if (MUTANTS_BUILT) occurred(run, SCENARIO_costs); /* Other builds count no steps. */
}

static void judge(struct running *run)
{
    char why[256];
    /* What was lent to others that caught up stays for a while. */
    for (uint64_t us = 0; us < LENT_US && watch_sees_calm(run->watch, why, sizeof(why));
         us += SECOND_US)
        pass_looking(run, SECOND_US);
    if (watch_sees_calm(run->watch, why, sizeof(why))) end_with(run, TRIAL_VIOLATED, "%s", why);
    if (run->options->seed % COSTS_EVERY == 0) costs_measure(run);
    if (run->backup != NULL) restore(run);
    if (run->trial->end != TRIAL_OPEN) return;
    (void)load_read_back(run->load);
    look(run);
    struct verdict *verdict = check_history(run->history);
    int code = verdict_code(verdict);
    if (code != 0) {
        const struct finding *first = &verdict->findings[0];
        end_with(run, code == VERDICT_VIOLATION ? TRIAL_VIOLATED : TRIAL_THIN, "%s: %s",
                 check_rows[first->check].name, first->text);
        verdict_print(verdict, stderr);
    }
    verdict_free(verdict);
}

/* By the clocks on the wall. What was erased is gone from every file then, also from what was lent.
 * An entry written between an hour's checkpoint and the log's next file keeps the old one until the
 * hour after. */
static void days_pass(struct running *run)
{
    enum { DAYS = 2, DAY_MS = 24 * 3600 * 1000 };
    for (int day = 0; day < DAYS; day++) {
        for (unsigned i = 0; i < run->grid.nodes_count; i++)
            sim_node_wall_shift(run->grid.nodes[i].sim, DAY_MS);
        pass_looking(run, LENT_US / DAYS);
    }
}

/* Erasing a cold record takes several steps, each of which waits for some hours. */
static void hours_pass(struct running *run)
{
    enum { HOURS = 24, HOUR_MS = 3600 * 1000 };
    for (int hour = 0; hour < HOURS; hour++) {
        for (unsigned i = 0; i < run->grid.nodes_count; i++)
            sim_node_slept(run->grid.nodes[i].sim, HOUR_MS);
        pass_looking(run, LENT_US / HOURS);
    }
}

static void erasure_check(struct running *run)
{
    struct map needles = {0};
    char where[160];
    run->trial->load_us = run->trial->now_us;
    (run->cold != NULL ? hours_pass : days_pass)(run);
    if (run->trial->end != TRIAL_OPEN) return;
    load_erased_needles(run->load, &needles);
    if (scene_disks_contain(&run->scene, &needles, where, sizeof(where)))
        end_with(run, TRIAL_VIOLATED, "a payload that was erased over a day ago is still in %s",
                 where);
    if (run->cold != NULL) sim_cold_check_erased(run->cold, &needles);
    if (run->scene.violation[0] != '\0') end_with(run, TRIAL_VIOLATED, "%s", run->scene.violation);
    map_free(&needles);
}

/* These scenarios have no phase of their own. */
static void scenarios_note(struct running *run)
{
    const struct trial *trial = run->trial;
    if (trial->added_count > 0) occurred(run, SCENARIO_add);
    if (trial->removed_count > 0) occurred(run, SCENARIO_remove);
    if (run->grid.resizing.placed_count > 0) occurred(run, SCENARIO_place);
    if (run->plan.machines_count == 1) occurred(run, SCENARIO_single);
    if (run->plan.groups) occurred(run, SCENARIO_groups);
    if (run->keys != NULL) occurred(run, SCENARIO_keys);
    if (trial->storage.cold_reads > 0) occurred(run, SCENARIO_cold);
}

static void tear_down(struct running *run)
{
    load_destroy(run->load);
    watch_free(run->watch);
    run->trial->hash = world_hash(run->grid.world);
    run->trial->now_us = world_now_us(run->grid.world);
    grid_tear_down(&run->grid);
    faults_free(run->faults);
    sim_keys_free(run->keys);
    sim_cold_free(run->cold);
    liveness_free(run->liveness);
    region_loss_free(run->region_loss);
    CHECK(history_close(run->history) == 0);
}

void trial_run(const struct trial_options *options, struct trial *trial)
{
    struct running run = {.options = options, .trial = trial};
    *trial = (struct trial){.trace = {.out = options->out}};
    set_up(&run);
    pass_looking(&run, options->faults_us);
    for (unsigned round = 0; round < 2 && trial->end == TRIAL_OPEN; round++)
        group_move(&run, round);
    if (trial->end == TRIAL_OPEN && run.plan.cold && options->seed % HANG_EVERY == 0)
        bucket_outage(&run);
    if (trial->end == TRIAL_OPEN && run.plan.regions && !run.plan.resizes) region_failure(&run);
    if (trial->end == TRIAL_OPEN && run.plan.boots) wrong_boot(&run);
    if (trial->end == TRIAL_OPEN && run.plan.firewall) firewall(&run);
    if (trial->end == TRIAL_OPEN && run.plan.outage && !run.plan.gray) outage(&run);
    if (trial->end == TRIAL_OPEN && run.plan.gray) gray_failures(&run);
    if (trial->end == TRIAL_OPEN) calm_down(&run);
    if (trial->end == TRIAL_OPEN) storage_finish(&run);
    if (trial->end == TRIAL_OPEN && run.plan.repair) repair_runs(&run);
    if (trial->end == TRIAL_OPEN) await_healthy(&run);
    if (trial->end == TRIAL_OPEN && run.plan.boots) check_retention(&run);
    if (trial->end == TRIAL_OPEN) judge(&run);
    if (trial->end == TRIAL_OPEN) erasure_check(&run);
    if (trial->end == TRIAL_VIOLATED) return;
    scenarios_note(&run);
    tear_down(&run);
    if (trial->end == TRIAL_OPEN) trial->end = TRIAL_HELD;
}
