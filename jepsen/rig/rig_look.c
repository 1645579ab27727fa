/* jepsen/rig/rig_look.c -- what a rig's processes say of themselves: sockets, metrics, logs. */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "jepsen/rig/rig_impl.h"

enum {
    ASK_MS = 500,                    /* A node that is paused or cut off does not answer. */
    METRICS_BYTES_MAX = 1024 * 1024, /* 256 partitions, some 20 lines each. */
    LINE_BYTES = 1024,
    GROUP_TRIES = 20,
    SETTLE_POLL_MS = 50,
    GOOD_DELAY_US = 75000, /* Half a round: an election timeout is 300 ms. */
    GOOD_LOSS_PERMILLE = 100,
    TROUBLES_MAX = 100, /* More lines of one log say nothing new. */
};

void rig_last_line(const char *path, char out[RIG_WHY_BYTES / 2])
{
    char line[RIG_WHY_BYTES / 2];
    snprintf(out, RIG_WHY_BYTES / 2, "no output");
    FILE *file = fopen(path, "re");
    if (file == NULL) return;
    while (fgets(line, sizeof(line), file) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        if (line[0] != '\0') memcpy(out, line, sizeof(line));
    }
    fclose(file);
}

/* ---- who reaches whom ---- */

/* A link that loses or delays so much that an election hardly ends over it is as good as none. */
static bool link_good(struct net_link link)
{
    return !link.cut && link.delay_us < GOOD_DELAY_US && link.loss_permille < GOOD_LOSS_PERMILLE;
}

static bool connected(const struct rig *rig, unsigned a, unsigned b)
{
    struct net_link there = net_get(rig->net, a, b), back = net_get(rig->net, b, a);
    uint16_t peer_port = rig_port(rig, 0, RIG_PORT_PEER).port; /* A client port is relayed. */
    if (a < rig->nodes && b < rig->nodes &&
        (there.blocked_port == peer_port || back.blocked_port == peer_port))
        return false;
    return a == b || (link_good(there) && link_good(back));
}

/* Each of set is connected to each. */
static bool all_connected(const struct rig *rig, procs_t set)
{
    for (unsigned a = 0; a < rig_procs(rig); a++)
        for (unsigned b = 0; b < a; b++)
            if ((set >> a & 1) && (set >> b & 1) && !connected(rig, a, b)) return false;
    return true;
}

/* Whether a majority of the group is well, and connected to each other and to all of `with`. */
static bool group_works(const struct rig *rig, procs_t group, procs_t well, procs_t with)
{
    for (procs_t nodes = group & well; nodes != 0; nodes = (nodes - 1) & group & well)
        if (2 * __builtin_popcount(nodes) > __builtin_popcount(group) &&
            all_connected(rig, nodes | with))
            return true;
    return false;
}

static bool groups_work(const struct rig *rig, procs_t well, procs_t with)
{
    for (unsigned node = 0; node < rig->nodes; node++)
        if (!group_works(rig, rig_group(rig, node), well, with)) return false;
    return true;
}

/* If there are front-ends, clients must reach one that runs and reaches every majority. */
static bool majority_of(const struct rig *rig, procs_t well)
{
    for (unsigned who = rig->nodes; who < rig_procs(rig); who++)
        if ((well >> who & 1) && connected(rig, who, rig_procs(rig)) &&
            groups_work(rig, well, (procs_t)1 << who))
            return true;
    return rig->fronts == 0 && groups_work(rig, well, 0);
}

bool rig_majority(struct rig *rig)
{
    procs_t well = rig_up(rig), restarts = 0;
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        if (rig->procs[who].ill != 0) well &= ~((procs_t)1 << who);
        if (rig->procs[who].restarts) restarts |= (procs_t)1 << who;
    }
    pthread_mutex_unlock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++)
        if ((restarts >> who & 1) && !majority_of(rig, well & ~((procs_t)1 << who))) return false;
    return majority_of(rig, well);
}

/* ---- metrics ---- */

/* GET path from the operators' port into text; false: no whole answer within ASK_MS. */
static bool ops_get(const struct rig *rig, unsigned who, const char *path, struct buf *text)
{
    struct env_address ops = rig_port(rig, who, RIG_PORT_OPS);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(ops.port)};
    struct timeval wait = {.tv_usec = ASK_MS * 1000};
    char request[256];
    ssize_t got = -1;
    CHECK(inet_pton(AF_INET, ops.host, &address.sin_addr) == 1);
    int len = snprintf(request, sizeof(request),
                       "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", path, ops.host);
    int fd = net_socket(rig->net, who); /* From the process's own place, whatever the links do. */
    CHECK(setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof(wait)) == 0);
    CHECK(setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof(wait)) == 0);
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
        send(fd, request, (size_t)len, MSG_NOSIGNAL) == len)
        do {
            buf_reserve(text, 65536);
            got = recv(fd, text->data + text->len, 65536, 0);
            if (got > 0) text->len += (size_t)got;
        } while (got > 0 && text->len < METRICS_BYTES_MAX);
    close(fd);
    buf_u8(text, '\0');
    return got == 0;
}

/* One metric of the partitions that a node has replicas of, in the order of the text. */
struct series {
    unsigned count;
    part_t parts[PARTITIONS_MAX];
    uint64_t values[PARTITIONS_MAX];
};

static unsigned metric_read(const struct buf *metrics, const char *name, struct series *out)
{
    char wanted[64];
    size_t len = (size_t)snprintf(wanted, sizeof(wanted), "\nparley_logd_part_%s{part=\"", name);
    out->count = 0;
    for (const char *at = (const char *)metrics->data; (at = strstr(at, wanted)) != NULL; at++) {
        char *end;
        unsigned long part = strtoul(at + len, &end, 10);
        if (part >= PARTITIONS_MAX || out->count == PARTITIONS_MAX) break;
        if (strncmp(end, "\"} ", 3) != 0) break;
        out->parts[out->count] = (part_t)part;
        out->values[out->count++] = strtoull(end + 3, NULL, 10);
    }
    return out->count;
}

/* Reads whether the node leads each of its partitions. It has none if it does not answer. */
static void leads_read(const struct rig *rig, unsigned node, struct series *out)
{
    struct buf text = {0};
    out->count = 0;
    if (ops_get(rig, node, "/metrics", &text)) (void)metric_read(&text, "leads", out);
    buf_free(&text);
}

void rig_leads(struct rig *rig, unsigned leads[RIG_NODES_MAX])
{
    procs_t up = rig_up(rig);
    for (unsigned i = 0; i < rig->nodes; i++) {
        struct series series = {0};
        if (up >> i & 1) leads_read(rig, i, &series);
        leads[i] = 0;
        for (unsigned k = 0; k < series.count; k++)
            leads[i] += series.values[k] != 0;
    }
}

unsigned rig_leads_among(struct rig *rig, unsigned node, const part_t *parts, unsigned count)
{
    struct series series;
    unsigned led = 0;
    leads_read(rig, node, &series);
    for (unsigned k = 0; k < series.count; k++)
        for (unsigned i = 0; i < count; i++)
            led += series.parts[k] == parts[i] && series.values[k] != 0;
    return led;
}

int rig_groups_find(struct rig *rig, char why[RIG_WHY_BYTES])
{
    part_t firsts[RIG_NODES_MAX];
    for (unsigned i = 0; i < rig->nodes; i++) {
        struct series series = {0};
        for (int tries = 0; tries < GROUP_TRIES && series.count == 0; tries++)
            leads_read(rig, i, &series);
        if (series.count == 0) {
            snprintf(why, RIG_WHY_BYTES, "the metrics of %s name no partition", rig_name(rig, i));
            return ERR_IO;
        }
        firsts[i] = series.parts[0];
    }
    for (unsigned i = 0; i < rig->nodes; i++)
        for (unsigned k = 0; k < rig->nodes; k++)
            if (firsts[k] == firsts[i]) rig->groups[i] |= (procs_t)1 << k;
    return 0;
}

/* What some nodes know of each partition. */
struct known {
    unsigned parts; /* How many they hold. */
    bool held[PARTITIONS_MAX];
    uint64_t leaders[PARTITIONS_MAX];
    uint64_t commit[PARTITIONS_MAX];  /* The highest. */
    uint64_t applied[PARTITIONS_MAX]; /* The lowest. */
};

static bool known_add(struct known *known, const struct buf *metrics)
{
    struct series leads, commit, applied;
    unsigned count = metric_read(metrics, "leads", &leads);
    if (count == 0 || metric_read(metrics, "commit_index", &commit) != count ||
        metric_read(metrics, "applied_index", &applied) != count)
        return false;
    for (unsigned k = 0; k < count; k++) {
        part_t p = leads.parts[k];
        known->parts += !known->held[p];
        known->held[p] = true;
        known->leaders[p] += leads.values[k];
        if (commit.values[k] > known->commit[p]) known->commit[p] = commit.values[k];
        if (applied.values[k] < known->applied[p]) known->applied[p] = applied.values[k];
    }
    return true;
}

/* False: one of them does not answer. */
static bool known_read(struct rig *rig, procs_t set, struct known *known)
{
    bool good = true;
    memset(known, 0, sizeof(*known));
    memset(known->applied, 0xff, sizeof(known->applied));
    for (unsigned i = 0; i < rig->nodes && good; i++) {
        struct buf text = {0};
        if (!(set >> i & 1)) continue;
        good = ops_get(rig, i, "/metrics", &text) && known_add(known, &text);
        buf_free(&text);
    }
    return good;
}

bool rig_settled(struct rig *rig, procs_t set, int ms)
{
    struct known *first = mem_zero(sizeof(*first)), *now = mem_zero(sizeof(*now));
    bool settled = false;
    for (int waited_ms = 0; !settled && waited_ms < ms; waited_ms += SETTLE_POLL_MS) {
        (void)poll(NULL, 0, SETTLE_POLL_MS);
        if (!known_read(rig, set, now)) continue;
        unsigned led = 0, reached = 0;
        for (unsigned p = 0; p < PARTITIONS_MAX; p++) {
            if (!now->held[p]) continue;
            led += now->leaders[p] > 0;
            reached += first->parts > 0 && now->applied[p] >= first->commit[p];
        }
        settled = led == now->parts && reached == now->parts;
        if (led == now->parts && first->parts == 0) *first = *now; /* The mark to be reached. */
    }
    free(first);
    free(now);
    return settled;
}

/* ---- troubles ---- */

void rig_note(struct rig *rig, unsigned who, const char *format, ...)
{
    char line[LINE_BYTES + 64];
    va_list list;
    int head = snprintf(line, sizeof(line), "%s: ", rig->procs[who].name);
    va_start(list, format);
    vsnprintf(line + head, sizeof(line) - (size_t)head, format, list);
    va_end(list);
    buf_put(&rig->notes, line, strlen(line));
    buf_u8(&rig->notes, '\n');
    rig->notes_count++;
}

/* A failed CHECK is how a process stops that must, and a replica stops that is damaged, so both may
 * be forgiven; a sanitizer's word not. */
static bool line_is_trouble(const char *line, bool forgiven)
{
    if (strstr(line, "Sanitizer") != NULL || strstr(line, "runtime error") != NULL) return true;
    return !forgiven &&
           (strstr(line, "CHECK(") != NULL || strstr(line, "replica stopped serving") != NULL);
}

void rig_log_scan(struct rig *rig, unsigned who)
{
    struct rig_proc *p = &rig->procs[who];
    char path[RIG_PATH_BYTES], line[LINE_BYTES];
    rig_path(rig, who, ".log", path);
    FILE *file = fopen(path, "re");
    if (file == NULL) return;
    (void)fseek(file, p->log_scanned, SEEK_SET);
    while (fgets(line, sizeof(line), file) != NULL) {
        size_t len = strlen(line);
        if (line[len - 1] != '\n' && len < sizeof(line) - 1) break; /* Not written to its end. */
        line[strcspn(line, "\n")] = '\0';
        if (line_is_trouble(line, p->forgiven) && p->log_told < TROUBLES_MAX) {
            rig_note(rig, who, "logged an error: %s", line);
            p->log_told++;
        }
        p->log_scanned = ftell(file);
    }
    fclose(file);
}

unsigned rig_troubles(struct rig *rig, struct buf *lines)
{
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++)
        rig_log_scan(rig, who);
    unsigned count = rig->notes_count;
    buf_put(lines, rig->notes.data, rig->notes.len);
    pthread_mutex_unlock(&rig->mutex);
    return count;
}
