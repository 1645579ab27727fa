/* tests/raft/window_test.c -- the flow control window saturates a high-latency link, and keeps the
 * queue short on a low-bandwidth link.
 *
 * Method: senders share a simulated link that has a delay, a rate and an unbounded FIFO queue. Each
 * sender always has one chunk in flight, and sends more if its window allows. */
#include <criterion/criterion.h>

#include "jepsen/sim/world.h"
#include "raft/wire/window.h"

enum { CHUNK_BYTES = 64 * 1024, FLIGHTS_MAX = 512, SENDERS_MAX = 3, SECOND_US = 1000000 };

static struct world *world;
static struct env *env;
static struct window windows[SENDERS_MAX];
static struct flight {
    struct window *window;
    struct window_ticket ticket;
    uint64_t due_us;
} flights[FLIGHTS_MAX];
static uint64_t sent_count, done_count, busy_until_us;

static void set_up(void)
{
    world = world_create(1);
    env = sim_node_env(sim_node_create(world, "n1", NULL, NULL));
}

static void tear_down(void)
{
    world_destroy(world);
}
TestSuite(window, .init = set_up, .fini = tear_down, .timeout = 60);

struct result {
    uint64_t bytes_per_us, queue_ms_max;
};

static struct result run(unsigned senders, uint64_t trip_ms, uint64_t bytes_per_us,
                         uint64_t seconds)
{
    uint64_t end_us = env_now_us(env) + seconds * SECOND_US, done_before = done_count, queue_us = 0;
    for (uint64_t now_us; (now_us = env_now_us(env)) < end_us;) {
        for (struct window *w = windows; w < windows + senders; w++)
            while (w->in_flight_bytes == 0 || window_has_room(w, env, CHUNK_BYTES)) {
                if (busy_until_us < now_us) busy_until_us = now_us;
                if (queue_us < busy_until_us - now_us) queue_us = busy_until_us - now_us;
                busy_until_us += CHUNK_BYTES / bytes_per_us;
                flights[sent_count++ % FLIGHTS_MAX] = (struct flight){
                    w, window_send(w, env, CHUNK_BYTES), busy_until_us + trip_ms * 1000};
            }
        struct flight *next = &flights[done_count++ % FLIGHTS_MAX];
        if (next->due_us > now_us) world_run_for(world, next->due_us - now_us);
        window_measure(next->window, env, &next->ticket, WINDOW_SLACK_PERCENT);
        window_release(next->window, &next->ticket);
    }
    return (struct result){(done_count - done_before) * CHUNK_BYTES / (seconds * SECOND_US),
                           queue_us / 1000};
}

#define EXPECT(value, op, limit) cr_expect((value)op(limit), "%lu", (unsigned long)(value))

Test(window, fills_a_long_link_up_to_its_limit)
{
    struct result result = run(1, 80, 1000, 60);
    EXPECT(result.bytes_per_us, >=, 50);
    EXPECT(result.bytes_per_us, <=, WINDOW_BYTES_MAX / 80000);
}

Test(window, uses_a_slow_link_without_a_long_queue)
{
    struct result result = run(1, 80, 10, 120);
    EXPECT(result.bytes_per_us, >=, 9);
    /* For comparison, a window of WINDOW_BYTES_MAX would cause 440 ms of queuing delay. */
    EXPECT(result.queue_ms_max, <=, 60);
}

Test(window, late_senders_do_not_drive_the_queue_up)
{
    (void)run(1, 80, 10, 7);
    (void)run(2, 80, 10, 11);
    (void)run(3, 80, 10, 600);
    struct result result = run(3, 80, 10, 60);
    EXPECT(result.queue_ms_max, <=, 60);
}

Test(window, follows_a_link_that_becomes_slower_or_longer)
{
    (void)run(1, 80, 1000, 5);
    (void)run(1, 80, 5, 5);
    struct result result = run(1, 80, 5, 10);
    EXPECT(result.queue_ms_max, <=, 40);
    (void)run(1, 200, 1000, 35);
    result = run(1, 200, 1000, 30);
    EXPECT(result.bytes_per_us, >=, 18);
}
