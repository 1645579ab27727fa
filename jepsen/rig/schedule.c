/* jepsen/rig/schedule.c -- schedules of faults (jepsen/rig/fault.h): drawn, written, read.
 *
 * Time is made of spells with calm between, so that a cluster is seen to recover. A spell has one
 * to three faults of different families that overlap. Kinds come from a deck: each comes once
 * before any comes again, so that a short run has seen most of them. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/rig/fault.h"
#include "jepsen/sim/splitmix.h"

enum {
    CALM_MS_MIN = 2000, /* An election, and a second in which clients make progress. */
    CALM_MS_MAX = 5000,
    TOGETHER_MS = 1500,  /* The faults of a spell begin within this time. */
    LAST_MS = 1500,      /* The last one ends in time. */
    OPEN_MS = 6000,      /* What a fault that lasts as long as it takes is planned with. */
    FAULTS_MAX = 100000, /* Ten hours and more. */
    STREAM = 'F',
    LINE_BYTES = 256,
};

struct deck {
    uint8_t cards[FAULT_KINDS_MAX]; /* Places in the table. */
    size_t count, next;
};

/* The next card whose family is not in taken; -1: there is none left in this deal. */
static int deck_draw(struct deck *deck, struct splitmix *chance, unsigned taken)
{
    size_t count;
    const struct fault_kind *kinds = fault_kinds(&count);
    if (deck->next == deck->count) {
        for (size_t i = deck->count; i > 1; i--) { /* Fisher and Yates. */
            size_t j = (size_t)splitmix_below(chance, i);
            uint8_t card = deck->cards[i - 1];
            deck->cards[i - 1] = deck->cards[j];
            deck->cards[j] = card;
        }
        deck->next = 0;
    }
    for (size_t i = deck->next; i < deck->count; i++) {
        uint8_t card = deck->cards[i];
        if (taken >> kinds[card].family & 1) continue;
        deck->cards[i] = deck->cards[deck->next];
        deck->cards[deck->next++] = card;
        return card;
    }
    return -1;
}

static void how_draw(const struct fault_kind *kind, struct splitmix *chance, char how[16])
{
    size_t count = 1;
    for (const char *at = kind->hows; *at != '\0'; at++)
        count += *at == ' ';
    const char *word = kind->hows;
    for (uint64_t skip = splitmix_below(chance, count); skip > 0; skip--)
        word = strchr(word, ' ') + 1;
    snprintf(how, 16, "%.*s", (int)strcspn(word, " "), word);
}

static struct blow *schedule_add(struct schedule *schedule)
{
    if (schedule->count % 64 == 0)
        schedule->faults =
            mem_resize(schedule->faults, (schedule->count + 64) * sizeof(struct blow));
    return &schedule->faults[schedule->count++];
}

/* One spell from at_ms on; returns when it is over. */
static uint32_t spell_draw(struct deck *deck, struct splitmix *chance, uint32_t at_ms,
                           struct schedule *out)
{
    size_t kinds_count;
    const struct fault_kind *kinds = fault_kinds(&kinds_count);
    uint64_t luck = splitmix_below(chance, 100);
    unsigned wanted = luck < 50 ? 1 : luck < 85 ? 2 : 3, taken = 0;
    uint32_t end_ms = at_ms, from_ms = at_ms;
    while (wanted-- > 0) {
        int card = deck_draw(deck, chance, taken);
        if (card < 0) break;
        const struct fault_kind *kind = &kinds[card];
        struct blow fault = {.kind = kind, .at_ms = from_ms};
        if (kind->ms_max > 0)
            fault.for_ms =
                kind->ms_min + (uint32_t)splitmix_below(chance, kind->ms_max - kind->ms_min + 1);
        how_draw(kind, chance, fault.how);
        fault.seed = splitmix_next(chance) >> 12; /* Fits a double, for who reads EDN elsewhere. */
        *schedule_add(out) = fault;
        uint32_t over_ms = from_ms + (kind->ms_max > 0 ? fault.for_ms : OPEN_MS);
        if (over_ms > end_ms) end_ms = over_ms;
        from_ms += (uint32_t)splitmix_below(chance, TOGETHER_MS / 2);
        taken |= 1u << kind->family;
    }
    return end_ms;
}

/* The kind that ends a schedule, if it is chosen. */
static const struct fault_kind *last_kind(uint32_t chosen)
{
    size_t count;
    const struct fault_kind *kinds = fault_kinds(&count);
    for (size_t i = 0; i < count; i++)
        if ((chosen >> i & 1) && kinds[i].last != NULL) return &kinds[i];
    return NULL;
}

void schedule_draw(uint64_t seed, uint32_t chosen, uint32_t ms, struct schedule *out)
{
    struct splitmix chance = splitmix_stream(seed, STREAM, 0);
    struct deck deck = {.count = 0};
    *out = (struct schedule){.faults = NULL};
    for (uint8_t i = 0; i < FAULT_KINDS_MAX; i++)
        if (chosen >> i & 1) deck.cards[deck.count++] = i;
    deck.next = deck.count;
    const struct fault_kind *last = last_kind(chosen);
    uint32_t last_ms = last == NULL ? 0 : CALM_MS_MIN + LAST_MS;
    for (uint32_t at_ms = 0; deck.count > 0 && out->count < FAULTS_MAX;) {
        size_t before = out->count;
        at_ms += CALM_MS_MIN + (uint32_t)splitmix_below(&chance, CALM_MS_MAX - CALM_MS_MIN);
        at_ms = spell_draw(&deck, &chance, at_ms, out);
        if (at_ms + last_ms <= ms) continue;
        out->count = before; /* This one would not end in time. */
        break;
    }
    if (last == NULL || ms < last_ms) return;
    struct blow fault = {.kind = last, .at_ms = ms - LAST_MS, .for_ms = last->ms_min};
    snprintf(fault.how, sizeof(fault.how), "%s", last->last);
    fault.seed = splitmix_next(&chance) >> 12;
    *schedule_add(out) = fault;
}

void schedule_write(const struct schedule *schedule, struct buf *out)
{
    for (size_t i = 0; i < schedule->count; i++) {
        const struct blow *f = &schedule->faults[i];
        char line[LINE_BYTES];
        int len =
            snprintf(line, sizeof(line), "{:at %u, :for %u, :fault :%s, :how :%s, :seed %llu}\n",
                     f->at_ms, f->for_ms, f->kind->name, f->how, (unsigned long long)f->seed);
        buf_put(out, line, (size_t)len);
    }
}

/* ---- reading ---- */

static bool how_known(const struct fault_kind *kind, const char *how)
{
    size_t len = strlen(how);
    for (const char *at = kind->hows; (at = strstr(at, how)) != NULL; at++)
        if ((at == kind->hows || at[-1] == ' ') && (at[len] == ' ' || at[len] == '\0')) return true;
    return false;
}

/* What is wrong with the line, or NULL. */
static const char *line_read(const char *line, struct blow *fault)
{
    char name[16];
    unsigned long long seed;
    int end = 0;
    size_t count;
    const struct fault_kind *kinds = fault_kinds(&count);
    (void)sscanf(line, " {:at %9u, :for %9u, :fault :%15[a-z], :how :%15[a-z-], :seed %16llu } %n",
                 &fault->at_ms, &fault->for_ms, name, fault->how, &seed, &end);
    if (end == 0 || line[end] != '\0')
        return "expected {:at MS, :for MS, :fault :NAME, :how :HOW, :seed N}";
    fault->seed = seed;
    for (size_t i = 0; i < count; i++)
        if (strcmp(kinds[i].name, name) == 0) fault->kind = &kinds[i];
    if (fault->kind == NULL) return "unknown fault";
    return how_known(fault->kind, fault->how) ? NULL : "this fault has no such :how";
}

int schedule_read(struct slice text, struct schedule *out, char why[RIG_WHY_BYTES])
{
    struct schedule schedule = {.faults = NULL};
    const char *at = text.data, *end = at + text.len, *wrong = NULL;
    unsigned number = 0;
    while (at < end && wrong == NULL) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        size_t bytes = (size_t)((stop == NULL ? end : stop) - at);
        struct blow fault = {.kind = NULL};
        char line[LINE_BYTES];
        number++;
        snprintf(line, sizeof(line), "%.*s", bytes < LINE_BYTES ? (int)bytes : LINE_BYTES - 1, at);
        at = stop == NULL ? end : stop + 1;
        if (line[strspn(line, " ")] == '\0' || line[0] == ';') continue;
        wrong = line_read(line, &fault);
        if (wrong == NULL && schedule.count > 0 &&
            schedule.faults[schedule.count - 1].at_ms > fault.at_ms)
            wrong = "faults must be sorted by :at";
        if (wrong == NULL && schedule.count == FAULTS_MAX) wrong = "too many faults";
        if (wrong == NULL) *schedule_add(&schedule) = fault;
    }
    if (wrong == NULL) {
        *out = schedule;
        return 0;
    }
    snprintf(why, RIG_WHY_BYTES, "line %u: %s", number, wrong);
    schedule_free(&schedule);
    return ERR_INVAL;
}

void schedule_free(struct schedule *schedule)
{
    free(schedule->faults);
    *schedule = (struct schedule){.faults = NULL};
}
