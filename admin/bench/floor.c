/* admin/bench/floor.c -- see floor.h.
 *
 * In each round, the client sends all the appends in flight to the leader, which forwards them to
 * two followers, and responds once all three have synced. A file is written in advance and then
 * reused, so a sync changes no metadata. A server exits when one of its connections closes, and
 * the files have no names, so nothing is left behind however the benchmark ends. */
#include "admin/bench/floor.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "log/base/pack.h"

enum {
    SERVERS = 3,       /* The first is the leader. */
    HEADER_BYTES = 48, /* Stands for an append's stream, producer and number. */
    RESPONSE_BYTES = 32,
    BLOCK_BYTES = 4096,
    FILE_BYTES = 32 * 1024 * 1024,
};

struct floor {
    const struct bench_options *options;
    size_t append_bytes, round_bytes;
    uint8_t *buffer; /* FILE_BYTES, aligned for direct I/O. */
    struct server {
        int file;
        int accepted, connected; /* The server's end of its connection, and the sender's. */
        pid_t pid;
    } servers[SERVERS];
};

static bool receive(const struct floor *floor, int fd, size_t bytes)
{
    return recv(fd, floor->buffer, bytes, MSG_WAITALL) == (ssize_t)bytes;
}

static bool transmit(const struct floor *floor, int fd, size_t bytes)
{
    return send(fd, floor->buffer, bytes, MSG_NOSIGNAL) == (ssize_t)bytes;
}

static bool write_synced(const struct floor *floor, int file, size_t bytes, size_t offset)
{
    errno = ENOSPC; /* A short write does not set it. */
    return pwrite(file, floor->buffer, bytes, (off_t)offset) == (ssize_t)bytes &&
           fdatasync(file) == 0;
}

static void serve(const struct floor *floor, const struct server *server)
{
    unsigned followers = server == floor->servers ? SERVERS - 1 : 0;
    size_t padded = (floor->round_bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    size_t response_bytes = RESPONSE_BYTES * (followers > 0 ? floor->options->inflight : 1);
    for (size_t round = 0; receive(floor, server->accepted, floor->round_bytes); round++) {
        for (unsigned i = 1; i <= followers; i++)
            if (!transmit(floor, floor->servers[i].connected, floor->round_bytes)) return;
        for (size_t at = 0; at < floor->round_bytes; at += floor->append_bytes)
            put_u64(floor->buffer + at,
                    hash64((struct slice){floor->buffer + at, floor->append_bytes}));
        if (!write_synced(floor, server->file, padded, round % (FILE_BYTES / padded) * padded))
            return;
        for (unsigned i = 1; i <= followers; i++)
            if (!receive(floor, floor->servers[i].connected, RESPONSE_BYTES)) return;
        if (!transmit(floor, server->accepted, response_bytes)) return;
    }
}

static bool file_create(const struct floor *floor, struct server *server, const char *dir)
{
    char path[CLI_PATH_BYTES + 32];
    snprintf(path, sizeof(path), "%s/bench-floor-XXXXXX", dir);
    server->file = mkstemp(path);
    if (server->file < 0 || unlink(path) != 0) return false;
    (void)fcntl(server->file, F_SETFL, O_DIRECT); /* Not every file system supports it. */
    return write_synced(floor, server->file, FILE_BYTES, 0);
}

static bool connection_create(struct server *server)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct sockaddr *at = (struct sockaddr *)&address;
    socklen_t bytes = sizeof(address);
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    if (listener < 0) return false;
    server->connected = socket(AF_INET, SOCK_STREAM, 0);
    if (server->connected >= 0 && bind(listener, at, bytes) == 0 && listen(listener, 1) == 0 &&
        getsockname(listener, at, &bytes) == 0 && connect(server->connected, at, bytes) == 0)
        server->accepted = accept(listener, NULL, NULL);
    close(listener);
    return server->accepted >= 0 &&
           setsockopt(server->accepted, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0 &&
           setsockopt(server->connected, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0;
}

/* Only `connected` stays open in this process. */
static int server_start(struct floor *floor, struct server *server, const char *dir)
{
    int rv = 0;
    *server = (struct server){.file = -1, .accepted = -1, .connected = -1, .pid = -1};
    if (file_create(floor, server, dir) && connection_create(server)) server->pid = fork();
    if (server->pid == 0) {
        close(server->connected);
        serve(floor, server);
        _exit(0);
    }
    if (server->pid < 0)
        rv = cli_fail(EXIT_FAILED, "cannot measure the floor in %s: %s", dir, strerror(errno));
    if (server->file >= 0) close(server->file);
    if (server->accepted >= 0) close(server->accepted);
    return rv;
}

static int run_rounds(const struct floor *floor)
{
    static const char *const NAMES[SERVERS] = {"leader", "follower-1", "follower-2"};
    const struct bench_options *options = floor->options;
    struct latency latency = {0};
    struct cpu cpu;
    cpu_begin("", &cpu);
    for (unsigned i = 0; i < SERVERS; i++)
        cpu_add(&cpu, NAMES[i], floor->servers[i].pid);
    uint64_t begin_us = uv_hrtime() / 1000, now_us = begin_us, done = 0;
    while (now_us - begin_us < options->seconds * 1000000 && done < options->records) {
        if (!transmit(floor, floor->servers[0].connected, floor->round_bytes) ||
            !receive(floor, floor->servers[0].connected, RESPONSE_BYTES * options->inflight))
            return cli_fail(EXIT_FAILED, "a process of the floor benchmark exited early");
        uint64_t sent_us = now_us;
        now_us = uv_hrtime() / 1000;
        latency_add(&latency, now_us - sent_us);
        done += options->inflight * options->batch;
    }
    cpu_end(&cpu);
    struct log_costs costs = {.write = cpu_of_nodes(&cpu),
                              .write_s = (double)(now_us - begin_us) / 1e6};
    struct result result = {.what = "floor: three processes that only copy, checksum and sync",
                            .rate_per_s = (double)done / costs.write_s,
                            .latencies = {{"latency", &latency}},
                            .done = done,
                            .log = &costs};
    result_print(&result, &cpu);
    return 0;
}

int floor_measure(const struct bench_options *options, const char *dir)
{
    struct floor floor = {options, .append_bytes = HEADER_BYTES + options->batch * options->size};
    if (options->inflight > FILE_BYTES / floor.append_bytes)
        return cli_fail(EXIT_USAGE,
                        "with --floor, --inflight must be at most %zu for appends of this size",
                        FILE_BYTES / floor.append_bytes);
    floor.round_bytes = floor.append_bytes * options->inflight;
    floor.buffer = aligned_alloc(BLOCK_BYTES, FILE_BYTES);
    CHECK(floor.buffer != NULL);
    payload_fill(0, 1, floor.buffer, FILE_BYTES);
    int rv = 0;
    struct server *server = floor.servers + SERVERS;
    while (rv == 0 && server > floor.servers) /* The leader inherits its followers' connections. */
        rv = server_start(&floor, --server, dir);
    if (rv == 0) rv = run_rounds(&floor);
    for (; server < floor.servers + SERVERS; server++) {
        if (server->connected >= 0) close(server->connected);
        if (server->pid > 0) (void)waitpid(server->pid, NULL, 0);
    }
    free(floor.buffer);
    return rv;
}
