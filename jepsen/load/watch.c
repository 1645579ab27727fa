/* jepsen/load/watch.c -- see watch.h. */
#include "jepsen/load/watch.h"

#include <stdio.h>
#include <stdlib.h>

enum { ROUND_MS = 1000, ANSWER_MS = 3000 };

struct watched {
    struct watch *watch;
    struct client_status request;
    name_t name;
    bool answered; /* In this round. */
    unsigned parts_count;
    index_t applied[PARTITIONS_MAX];
    bool leads[PARTITIONS_MAX];
    bool holds[PARTITIONS_MAX]; /* It has a replica. Builds that do not say have all. */
};

struct watch {
    struct load *load;
    struct env_timer round;
    unsigned nodes_count, asking_count;
    bool closing, agrees, led;
    struct watched nodes[NODES_MAX];
};

static uint64_t number_of(json_t *tree, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(tree, key));
}

static void replica_tell(struct watched *node, uint64_t incarnation, json_t *part)
{
    struct load *load = node->watch->load;
    const char *hash = json_string_value(json_object_get(part, "history"));
    uint64_t number = number_of(part, "part");
    /* Who follows may name the leader of an earlier term until it hears from the new one. */
    bool leads = json_is_true(json_object_get(part, "leads"));
    struct replica replica = {.time_ns = load_now_ns(load),
                              .node = node->name,
                              .incarnation = (uint32_t)incarnation,
                              .part = (uint32_t)number,
                              .term = number_of(part, leads ? "term" : "durable_term"),
                              .leader = leads ? number_of(part, "leader") : 0,
                              .index = number_of(part, "applied"),
                              .hash = hash == NULL ? 0 : strtoull(hash, NULL, 16),
                              .stopped = json_is_string(json_object_get(part, "stopped"))};
    history_replica(load->history, &replica);
    if (number >= PARTITIONS_MAX) return;
    node->applied[number] = replica.index;
    node->leads[number] = leads;
    node->holds[number] = json_object_get(part, "id") == NULL || number_of(part, "id") != 0;
    if (number >= node->parts_count) node->parts_count = (unsigned)number + 1;
}

static void round_end(struct watch *watch)
{
    const struct watched *first = &watch->nodes[0];
    watch->agrees = watch->led = true;
    for (unsigned i = 0; i < watch->nodes_count; i++) {
        if (!watch->nodes[i].answered) watch->agrees = watch->led = false;
        if (watch->nodes[i].parts_count != first->parts_count) watch->agrees = false;
    }
    for (unsigned part = 0; part < first->parts_count; part++) {
        const struct watched *holder = NULL;
        bool led = false;
        for (unsigned i = 0; i < watch->nodes_count; i++) {
            const struct watched *node = &watch->nodes[i];
            led |= node->leads[part];
            if (!node->holds[part]) continue;
            if (holder != NULL && holder->applied[part] != node->applied[part])
                watch->agrees = false;
            holder = node;
        }
        watch->led &= led;
    }
    if (watch->closing) {
        watch->load->devices_open--;
        free(watch);
        return;
    }
    env_timer_start(watch->load->env, &watch->round, ROUND_MS);
}

static void status_done(struct client_status *request, int err, struct slice text)
{
    struct watched *node = CONTAINER_OF(request, struct watched, request);
    struct watch *watch = node->watch;
    json_t *tree = err != 0 ? NULL : json_loadb(text.data, text.len, 0, NULL), *part;
    size_t at;
    node->answered = tree != NULL;
    json_array_foreach(json_object_get(tree, "partitions"), at, part)
        replica_tell(node, number_of(tree, "incarnation"), part);
    json_decref(tree);
    if (--watch->asking_count == 0) round_end(watch);
}

static void round_begin(struct env_timer *timer)
{
    struct watch *watch = CONTAINER_OF(timer, struct watch, round);
    watch->asking_count = watch->nodes_count;
    for (unsigned i = 0; i < watch->nodes_count; i++) {
        struct watched *node = &watch->nodes[i];
        node->request =
            (struct client_status){.node = i, .deadline_ms = ANSWER_MS, .done = status_done};
        client_status(watch->load->client, &node->request);
    }
}

struct watch *watch_open(struct load *load, const char *const names[], unsigned count)
{
    struct watch *watch = mem_zero(sizeof(*watch));
    CHECK(count > 0 && count <= NODES_MAX);
    watch->load = load;
    watch->nodes_count = count;
    for (unsigned i = 0; i < count; i++) {
        watch->nodes[i].watch = watch;
        watch->nodes[i].name = history_word(load->history, names[i]);
    }
    load->devices_open++;
    env_timer_init(&watch->round, round_begin);
    env_timer_start(load->env, &watch->round, 0);
    return watch;
}

bool watch_agrees(const struct watch *watch)
{
    return watch->agrees;
}

bool watch_led(const struct watch *watch)
{
    return watch->led;
}

void watch_close(struct watch *watch)
{
    watch->closing = true;
    if (watch->asking_count > 0) return; /* Ends with the round. */
    env_timer_stop(watch->load->env, &watch->round);
    watch->load->devices_open--;
    free(watch);
}
