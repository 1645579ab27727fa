/* tests/chatd/throughput_test.c -- the throughput of file transfers, replica copies, backups and
 * feeds between regions.
 *
 * Method: three simulated nodes and a client run the real code in virtual time, with an 80 ms round
 * trip between any two. A soak run transfers enough data to check the documented rates, and prints
 * them. The default run transfers less. It checks only that the rates are high enough to prove that
 * requests are pipelined. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/backup/transfer.h"
#include "chatd/files/cluster_download.h"
#include "chatd/files/cluster_record.h"
#include "chatd/files/cluster_upload.h"
#include "log/base/level.h"
#include "log/base/pack.h"
#include "tests/lib/soak.h"
#include "tests/raft/grid_rig.h"

enum { NODES = 3, TRIP_US = 80 * 1000, MB = 1000 * 1000 };

static struct scheduler scheduler;
static struct task *task;
static struct file file = {.data = {"0123456789abcdef0123456789abcdef", FILE_DATA_BYTES}};

static uint64_t now_us(void)
{
    return world_now_us(grid.world);
}

static void run_loop(void *arg)
{
    (void)arg;
    cr_assert(world_step(grid.world));
    cr_assert_lt(now_us(), 900 * (uint64_t)SECOND_US, "the test is stuck");
}

static void set_up(void)
{
    grid_set_up(&grid, 5, NODES, 256 * (size_t)MEMORY);
    for (unsigned a = 0; a <= NODES; a++) {
        net_region_set(a < NODES ? grid.nodes[a].sim : grid.client_sim, a);
        for (unsigned b = 0; b < a; b++)
            net_distance_set(grid.world, a, b, (struct net_distance){.round_trip_us = TRIP_US});
    }
    while (!grid_balanced(&grid))
        world_run_for(grid.world, SECOND_US);
    world_run_for(grid.world, 3 * SECOND_US);
    scheduler = (struct scheduler){.env = grid.env, .client = grid.client, .run_loop = run_loop};
    task = task_create(&scheduler);
}

static void tear_down(void)
{
    task_destroy(task);
    scheduler_close(&scheduler);
    grid_tear_down(&grid);
}
TestSuite(throughput, .init = set_up, .fini = tear_down, .timeout = 900);

static void expect_rate(const char *what, uint64_t bytes, uint64_t since_us, double small,
                        double documented)
{
    double rate = (double)bytes / (double)(now_us() - since_us);
    if (soaking()) printf("%s: %.1f MB/s\n", what, rate);
    cr_expect_geq(rate, soaking() ? documented : small, "%s: %.1f MB/s", what, rate);
}

static void woken(void *arg)
{
    task_wake(arg, 0);
}

/* ---- files ---- */

/* The file's content, which does not compress. */
static uint8_t *content;

static void file_make(uint64_t size)
{
    file.size = size;
    content = task_alloc(task, size + 8);
    for (uint64_t at = 0, x = 1; at < size; at += 8) {
        x = x * 6364136223846793005u + 1442695040888963407u;
        put_u64(content + at, x ^ x >> 29);
    }
}

static void upload_opened(void *arg, int err, uint64_t at)
{
    (void)at;
    task_wake(arg, err);
}

static struct upload *upload_resume(void)
{
    static const struct upload_calls CALLS = {upload_opened, woken, woken};
    static struct uploads uploads;
    struct upload *upload = upload_open(grid.client, &uploads, &file, &CALLS, task);
    cr_assert_eq(task_wait(task), 0);
    return upload;
}

/* Resume the upload, and stop it at byte offset `to`. */
static void upload_to(uint64_t to)
{
    struct upload *upload = upload_resume();
    for (uint64_t at; (at = upload_at(upload)) < to && upload_err(upload) == 0;) {
        upload_write(upload, (struct slice){content + at, to - at < 50000 ? to - at : 50000});
        if (upload_full(upload)) (void)task_wait(task);
    }
    if (!upload_flush(upload)) (void)task_wait(task);
    cr_assert_eq(upload_err(upload), 0);
    upload_close(upload);
}

static int compare(void *arg, struct slice bytes)
{
    uint64_t *at = arg;
    cr_assert(memcmp(bytes.data, content + *at, bytes.len) == 0, "at %lu", (unsigned long)*at);
    *at += bytes.len;
    return 0;
}

static void download(uint64_t from, uint64_t to)
{
    uint64_t at = from;
    cr_assert_eq(download_each(task, &file, from, to, compare, &at), 0);
    cr_assert_eq(at, to);
}

static part_t file_partition(void)
{
    char stream[FILE_STREAM_BYTES];
    return partition_of(file_part_stream(stream, file.data, 0), GRID_PARTS);
}

/* ---- replica copies ---- */

static uint64_t received_by(unsigned node)
{
    struct node_view view;
    struct links_stats stats = {0};
    if (grid.nodes[node].node == NULL) return 0;
    node_view(grid.nodes[node].node, &view);
    if (view.links != NULL) links_stats(view.links, &stats);
    return stats.bytes_received;
}

static void await_received(unsigned node, uint64_t bytes)
{
    for (unsigned ms = 0; received_by(node) < bytes; ms += 10) {
        cr_assert_lt(ms, 120 * 1000);
        (void)grid_replaced(&grid, node);
        world_run_for(grid.world, 10 * 1000);
    }
}

static bool replaced(void *node)
{
    return grid_replaced(&grid, *(unsigned *)node);
}

/* Replace a follower's disk with an empty one, and wait until the follower starts to receive the
 * file. Returns the follower's node index. */
static unsigned copy_begin(void)
{
    unsigned node = (leader_of(file_partition()) + 1) % NODES;
    for (part_t p = 0; p < GRID_PARTS; p++)
        for (unsigned i = 0; i < NODES; i++)
            part_checkpoint(grid_part(&grid, i, p));
    world_run_for(grid.world, 2 * SECOND_US);
    grid_replace(&grid, node);
    await_received(node, INSTALL_CHUNK_BYTES);
    return node;
}

static void copy_end(unsigned node)
{
    cr_assert(world_run_until(grid.world, replaced, &node, 120 * SECOND_US));
    settle();
}

/* ---- backups ---- */

static void rows_done(struct client_rows *rows, int err)
{
    (void)rows;
    task_wake(task, err);
}

static void seed_done(struct client_seed *seed, int err)
{
    (void)seed;
    task_wake(task, err);
}

static void seed_step(struct seed seed)
{
    struct client_seed request = {.seed = seed, .done = seed_done};
    int err;
    do {
        client_seed(task->client, &request);
    } while ((err = task_wait(task)) == ERR_BUSY);
    cr_assert_eq(err, 0, "step %d: %s", seed.step, err_text(err));
}

static int append(void *buf, struct slice bytes)
{
    buf_put(buf, bytes.data, bytes.len);
    return 0;
}

static void back_up(struct buf *facts, struct buf *run)
{
    struct window window = {0};
    struct client_rows rows = {.part = file_partition(), .at_least = 1, .done = rows_done};
    do {
        client_rows_open(grid.client, &rows);
    } while (task_wait(task) == ERR_BUSY);
    *facts = rows.answer;
    uint64_t since_us = now_us();
    cr_assert_eq(transfer_fetch(task, &window, &rows, append, run), 0);
    expect_rate("backup", run->len, since_us, 7, 20);
}

/* Restore the backup. The node verifies the checksums of the run file, so a missing or reordered
 * chunk fails the test. */
static void restore(struct buf *facts, struct buf *run, uint64_t disk_stall_us)
{
    struct transfer_sender sender = {0};
    seed_step((struct seed){SEED_PART, 2, file_partition(), LEVEL_MAX, {0}});
    seed_step((struct seed){.step = SEED_LINK, .bytes = buf_bytes(facts)});
    disk_stall(sim_node_disk(grid.nodes[0].sim), disk_stall_us);
    uint64_t since_us = now_us();
    for (size_t at = 0; at < run->len; at += SEED_BYTES_MAX) {
        size_t bytes = run->len - at < SEED_BYTES_MAX ? run->len - at : SEED_BYTES_MAX;
        cr_assert_eq(transfer_send(task, &sender, 0, (struct slice){run->data + at, bytes}), 0);
    }
    cr_assert_eq(transfer_flush(task, &sender), 0);
    if (disk_stall_us == 0) expect_rate("restore", run->len, since_us, 7, 20);
    cr_expect_geq(now_us() - since_us, disk_stall_us, "the node was busy in between");
    seed_step((struct seed){.step = SEED_TAKE});
    seed_step((struct seed){.step = SEED_WAIT});
}

/* Without pipelining, each of these transfers reaches at most 3 MB/s. */
Test(throughput, bulk_transfers_fill_a_long_link)
{
    file_make(soaking() ? 160 * MB : 10 * MB);
    uint64_t since_us = now_us();
    upload_to(file.size);
    expect_rate("upload", file.size, since_us, 5, 15);
    since_us = now_us();
    download(0, file.size);
    expect_rate("download", file.size, since_us, 4, 15);

    unsigned node = copy_begin();
    since_us = now_us();
    await_received(node, file.size);
    expect_rate("replica copy", file.size, since_us, 7, 20);
    copy_end(node);

    struct buf *facts = task_buf(task), *run = task_buf(task);
    back_up(facts, run);
    grid_wipe(&grid, NODES);
    task->client = grid.client;
    restore(facts, run, 0);
    /* Repeat with a stalled disk. The node accepts 8 MiB, and then returns ERR_BUSY. */
    restore(facts, run, 5 * SECOND_US);
}

/* Each interruption of an upload leaves a short record, so a byte offset cannot be computed from a
 * record number. */
Test(throughput, ranges_of_a_resumed_upload_are_exact)
{
    uint64_t base = soaking() ? FILE_PART_BYTES - 2 * MB : 0;
    file_make(base + 4 * MB + 1);
    for (uint64_t to = 1; to < 200 * 1000; to += 17001)
        upload_to(base + to);
    upload_to(base + 3 * MB);
    upload_to(file.size);
    download(base, file.size);
    for (uint64_t from = base + 5; from < file.size; from += 1000003)
        download(from, from + MB < file.size ? from + MB : file.size);
}

/* Pretend that the first `end` bytes are uploaded. Storing the last of them is enough, because a
 * resumed upload reads only the last record. */
static void upload_skip_to(uint64_t end)
{
    char stream[FILE_STREAM_BYTES];
    struct digest digest;
    struct buf *payload = task_buf(task);
    struct db_txn *txn = db_txn(task, file_part_stream(stream, file.data, 0));
    digest_begin(&digest);
    digest.bytes = end;
    part_record_encode(end - 1, &digest, slice_str("x"), payload);
    db_append(txn, (struct txn_record){.kind = PART_RECORD, .payload = buf_bytes(payload)});
    cr_assert_eq(db_commit(txn), 0);
}

/* Two uploads compete near the end of the file's first part. One stores a few bytes and stops, so
 * the other's write is rejected. A resumed upload must continue right after the stored bytes. */
Test(throughput, a_failure_at_the_end_of_a_part_leaves_no_gap)
{
    const uint64_t start = FILE_PART_BYTES - 1024, stored = start + 10;
    file.size = FILE_PART_BYTES + FILE_CHUNK_BYTES + 100;
    content = mem_zero(file.size);
    upload_skip_to(start);
    struct upload *upload = upload_resume();
    upload_to(stored);
    for (int expected = ERR_REJECTED, round = 0; round < 2; round++, expected = 0) {
        uint64_t at = upload_at(upload);
        upload_write(upload, (struct slice){content + at, file.size - at});
        if (!upload_flush(upload)) (void)task_wait(task);
        cr_assert_eq(upload_err(upload), expected);
        upload_close(upload);
        upload = upload_resume();
        cr_assert_eq(upload_at(upload), expected == 0 ? file.size : stored);
    }
    upload_close(upload);
    free(content);
}

static void links_set(uint32_t bytes_per_ms, uint32_t loss_ppm)
{
    for (unsigned a = 0; a < NODES; a++)
        for (unsigned b = 0; b < NODES; b++)
            if (a != b)
                net_link_set(grid.nodes[a].sim, grid.nodes[b].sim,
                             (struct net_link){.bytes_per_ms = bytes_per_ms, .loss_ppm = loss_ppm});
}

static term_t terms_sum(unsigned node)
{
    term_t sum = 0;
    for (part_t p = 0; p < GRID_PARTS; p++)
        sum += part_term(grid_part(&grid, node, p));
    return sum;
}

/* An upload must not delay other writes for long. The links between nodes carry 2 MB/s, so a full
 * window of upload data would take 2.5 s to send. The other writer uses the file's partition, so
 * its Raft entries queue behind the file's. */
Test(throughput, windows_stay_small_on_a_slow_link)
{
    char stream[16];
    unsigned n = 0, leader = leader_of(file_partition());
    do
        snprintf(stream, sizeof(stream), "w%u", n++);
    while (partition_of(slice_str(stream), GRID_PARTS) != file_partition());
    file_make(soaking() ? 70 * MB : 5 * MB);
    links_set(2000, 0);
    term_t terms = terms_sum(leader);
    writer_start(stream, UINT64_MAX);
    upload_to(file.size);
    writer.until = 0;
    writer_wait();
    if (soaking()) printf("slowest write: %u ms\n", (unsigned)(writer.slowest_us / 1000));
    cr_expect_lt(writer.slowest_us, 4 * TRIP_US, "%u ms", (unsigned)(writer.slowest_us / 1000));
    cr_expect_eq(terms_sum(leader), terms, "there was no election");

    /* Repeat the check during a download, whose responses share the client's connection with the
     * writer's responses. The limit is higher, because bulk reads may cause more delay (see
     * raft/client/client_bulk.c). */
    links_set(0, 0);
    net_link_set(grid.nodes[leader].sim, grid.client_sim, (struct net_link){.bytes_per_ms = 2000});
    writer.slowest_us = 0;
    writer.until = UINT64_MAX;
    writer_send();
    download(0, file.size);
    writer.until = 0;
    writer_wait();
    if (soaking()) printf("slowest write: %u ms\n", (unsigned)(writer.slowest_us / 1000));
    cr_expect_lt(writer.slowest_us, SECOND_US, "%u ms", (unsigned)(writer.slowest_us / 1000));

    /* A replica copy must resume after its connection breaks with several requests in flight. */
    unsigned node = copy_begin();
    await_received(node, 2 * MB);
    links_set(0, 1000 * 1000);
    world_run_for(grid.world, TRIP_US / 2);
    links_set(0, 0);
    copy_end(node);
}

/* ---- feeds ---- */

enum { CHATS = 600, LONG_EVERY = 100, LONG_RECORDS = 40 };

static struct client_feed *feed;
static seq_t given[CHATS];
static unsigned given_count;

static void on_record(void *arg, struct slice stream, const struct record_view *record)
{
    (void)arg, (void)stream;
    unsigned chat = get_u32(record->payload.data);
    cr_assert_leq(record->seq, given[chat] + 1);
    if (record->seq <= given[chat]) return;
    given[chat]++;
    given_count++;
}

static void on_batch(void *arg)
{
    (void)arg;
    client_feed_done(feed);
}

/* Some of the chats have more records than fit in the page that the feed prefetches. */
Test(throughput, a_feed_reads_many_chats_at_once)
{
    static const struct feed_handlers HANDLERS = {.record = on_record, .batch = on_batch};
    struct db_txn *txns[CHATS];
    unsigned records_count = 0;
    for (unsigned chat = 0, n = 0; chat < CHATS; chat++) {
        struct slice name, payload = {task_alloc(task, 400), 400};
        do
            name = task_format(task, "c/%u", n++);
        while (partition_of(name, GRID_PARTS) != 1);
        put_u32((uint8_t *)(uintptr_t)payload.data, chat);
        txns[chat] = db_txn(task, name);
        for (unsigned i = chat % LONG_EVERY == 0 ? LONG_RECORDS : 1; i > 0; i--, records_count++)
            db_append(txns[chat], (struct txn_record){.payload = payload});
    }
    cr_assert_eq(db_commit_all(txns, NULL, CHATS), 0);
    feed = client_feed_open(grid.client, slice_str("push"), 1, &HANDLERS, NULL);
    while (given_count == 0)
        run_loop(NULL);
    uint64_t since_us = now_us();
    while (given_count < records_count)
        run_loop(NULL);
    double rate = CHATS * 1e6 / (double)(now_us() - since_us);
    if (soaking()) printf("feed: %.0f chats/s\n", rate);
    cr_expect_geq(rate, 250, "%.0f chats/s", rate);
    client_feed_close(feed);
}
