/* jepsen/rig/rig.c -- see rig.h.
 *
 * Every process has an address of its own in 127.0.0.0/8, the same ports on each, and the address
 * is made of this process's number: rigs that run side by side never meet. */
#include "jepsen/rig/rig.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "jepsen/rig/rig_impl.h"

enum {
    FORM_MS = 120000,
    PROXY_PROCS_MAX = 15, /* The last byte of an address names both ends (shim.h). */
    PORT_FIRST = 10000,   /* Below those that the kernel gives to connections. */
};

/* A folder with this file was made by a rig, which may remove all in it. */
static const char MARK[] = "rig";

unsigned rig_nodes(const struct rig *rig)
{
    return rig->nodes;
}

unsigned rig_fronts(const struct rig *rig)
{
    return rig->fronts;
}

unsigned rig_procs(const struct rig *rig)
{
    return rig->nodes + rig->fronts;
}

struct net *rig_network(const struct rig *rig)
{
    return rig->net;
}

procs_t rig_all_nodes(const struct rig *rig)
{
    return ((procs_t)1 << rig->nodes) - 1;
}

procs_t rig_all_fronts(const struct rig *rig)
{
    return (((procs_t)1 << rig->fronts) - 1) << rig->nodes;
}

procs_t rig_group(const struct rig *rig, unsigned node)
{
    CHECK(node < rig->nodes);
    return rig->nodes > LEGACY_NODES_MAX ? rig->groups[node] : rig_all_nodes(rig);
}

const char *rig_name(const struct rig *rig, unsigned who)
{
    CHECK(who < rig_procs(rig));
    return rig->procs[who].name;
}

const char *rig_secret(const struct rig *rig)
{
    return rig->secret;
}

struct env_address rig_port(const struct rig *rig, unsigned who, unsigned offset)
{
    struct env_address address = {.port = (uint16_t)(rig->port_base + offset)};
    snprintf(address.host, sizeof(address.host), "%s.%u", net_prefix(rig->net), who + 1);
    return address;
}

struct env_address rig_address(const struct rig *rig, unsigned who)
{
    CHECK(who < rig_procs(rig));
    struct env_address address = rig_port(rig, who, RIG_PORT_CLIENT);
    net_address(rig->net, rig_procs(rig), who, address.host);
    return address;
}

void rig_path(const struct rig *rig, unsigned who, const char *ending, char out[RIG_PATH_BYTES])
{
    snprintf(out, RIG_PATH_BYTES, "%s/%s%s", rig->dir, rig->procs[who].name, ending);
}

int rig_tool(struct rig *rig, const char *name, const char *const args[], int ms)
{
    enum { ARGS_MAX = 15 };
    char program[RIG_PATH_BYTES], log[RIG_PATH_BYTES], *argv[ARGS_MAX + 2] = {program};
    snprintf(program, sizeof(program), "%s/%s", rig->programs, name);
    snprintf(log, sizeof(log), "%s/tools.log", rig->dir);
    for (size_t i = 0; args[i] != NULL; i++) {
        CHECK(i < ARGS_MAX);
        argv[i + 1] = (char *)(uintptr_t)args[i]; /* exec does not write to them. */
    }
    struct proc_start start = {.argv = argv, .log = log, .net_fd = -1, .in_fd = -1};
    return proc_run(rig->keeper, &start, ms);
}

/* ---- the folder ---- */

static int remove_each(const char *path, const struct stat *st, int kind, struct FTW *ftw)
{
    (void)st;
    (void)kind;
    return ftw->level == 0 ? 0 : remove(path);
}

static bool folder_empty(const char *path)
{
    bool empty = true;
    DIR *dir = opendir(path);
    if (dir == NULL) return true;
    for (struct dirent *entry; empty && (entry = readdir(dir)) != NULL;)
        empty = strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0;
    closedir(dir);
    return empty;
}

bool rig_empty(const char *path)
{
    return nftw(path, remove_each, 16, FTW_DEPTH | FTW_PHYS) == 0;
}

static int file_write(const char *path, const char *text, mode_t mode)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode);
    if (fd < 0) return err_from_errno(errno);
    bool good = write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    int number = errno;
    close(fd);
    return good ? 0 : err_from_errno(number);
}

/* The page that its shim obeys. */
static int page_make(struct rig *rig, unsigned who)
{
    char path[RIG_PATH_BYTES];
    rig_path(rig, who, ".shim", path);
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || ftruncate(fd, sizeof(struct shim_page)) != 0) return err_from_errno(errno);
    void *page = mmap(NULL, sizeof(struct shim_page), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    CHECK(page != MAP_FAILED);
    close(fd);
    rig->procs[who].shim = page;
    if (rig->proxied) {
        struct in_addr own;
        CHECK(inet_pton(AF_INET, rig_port(rig, who, 0).host, &own) == 1);
        rig->procs[who].shim->net = ntohl(own.s_addr) >> 8;
        rig->procs[who].shim->place = who;
    }
    return 0;
}

static int folder_open(struct rig *rig, char why[RIG_WHY_BYTES])
{
    char path[RIG_PATH_BYTES];
    snprintf(path, sizeof(path), "%s/%s", rig->dir, MARK);
    if (access(path, F_OK) == 0 && !rig_empty(rig->dir)) {
        snprintf(why, RIG_WHY_BYTES, "%s: cannot remove the files of an earlier run: %s", rig->dir,
                 strerror(errno));
        return ERR_EXISTS;
    }
    if (!folder_empty(rig->dir)) {
        snprintf(why, RIG_WHY_BYTES, "%s contains files that parley-jepsen did not create",
                 rig->dir);
        return ERR_EXISTS;
    }
    int err = mkdir(rig->dir, 0755) == 0 || errno == EEXIST ? 0 : err_from_errno(errno);
    if (err == 0) err = file_write(path, "", 0644);
    for (unsigned i = 0; i < rig->nodes && err == 0; i++) {
        rig_path(rig, i, "", path);
        if (mkdir(path, 0755) != 0) err = err_from_errno(errno);
    }
    for (unsigned who = 0; who < rig_procs(rig) && err == 0; who++)
        err = page_make(rig, who);
    snprintf(path, sizeof(path), "%s/secret", rig->dir);
    if (err == 0) err = file_write(path, rig->secret, 0600);
    if (err != 0) snprintf(why, RIG_WHY_BYTES, "%s: %s", rig->dir, err_text(err));
    return err;
}

/* ---- create and destroy ---- */

static int programs_find(struct rig *rig, const char *given, char why[RIG_WHY_BYTES])
{
    char path[RIG_PATH_BYTES];
    if (given != NULL) {
        snprintf(rig->programs, sizeof(rig->programs), "%s", given);
    } else {
        ssize_t bytes = readlink("/proc/self/exe", rig->programs, sizeof(rig->programs) - 1);
        CHECK(bytes > 0);
        rig->programs[bytes] = '\0';
        *strrchr(rig->programs, '/') = '\0';
    }
    static const char *const names[] = {"logd", "chatd", "parley", "parley-disk", "parley-shim.so"};
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        snprintf(path, sizeof(path), "%s/%s", rig->programs, names[i]);
        if (access(path, R_OK) == 0) continue;
        snprintf(why, RIG_WHY_BYTES, "%.400s: %s", path, strerror(errno));
        return ERR_NOT_FOUND;
    }
    return 0;
}

static void names_make(struct rig *rig)
{
    uint8_t chance[RIG_SECRET_BYTES];
    CHECK(getrandom(chance, sizeof(chance), 0) == (ssize_t)sizeof(chance));
    for (size_t i = 0; i < sizeof(chance); i++)
        snprintf(rig->secret + 2 * i, 3, "%02x", chance[i]);
    for (unsigned i = 0; i < rig_procs(rig); i++)
        snprintf(rig->procs[i].name, sizeof(rig->procs[i].name), "%c%u", i < rig->nodes ? 'n' : 'f',
                 i < rig->nodes ? i + 1 : i - rig->nodes + 1);
    unsigned pid = (unsigned)getpid(); /* Of its 22 bits 16 are in the addresses. */
    rig->port_base = (uint16_t)(PORT_FIRST + (pid >> 16) * 10);
}

void rig_node_list(const struct rig *rig, procs_t set, char out[RIG_LIST_BYTES])
{
    size_t len = 0;
    for (unsigned i = 0; i < rig->nodes; i++) {
        struct env_address node = rig_port(rig, i, RIG_PORT_CLIENT);
        if (!(set >> i & 1)) continue;
        len += (size_t)snprintf(out + len, RIG_LIST_BYTES - len, "%s%s:%u", len == 0 ? "" : ",",
                                node.host, node.port);
    }
}

static int cluster_form(struct rig *rig, char why[RIG_WHY_BYTES])
{
    char nodes[RIG_LIST_BYTES], log[RIG_PATH_BYTES], line[RIG_WHY_BYTES / 2];
    rig_node_list(rig, rig_all_nodes(rig), nodes);
    const char *const args[] = {"cluster", "init", "--nodes", nodes, NULL};
    if (rig_tool(rig, "parley", args, FORM_MS) == 0) return 0;
    snprintf(log, sizeof(log), "%s/tools.log", rig->dir);
    rig_last_line(log, line);
    snprintf(why, RIG_WHY_BYTES, "cannot bootstrap the cluster: %s", line);
    return ERR_IO;
}

/* Leaders still move in a new cluster, so an attempt may end without an outcome. */
int rig_create_namespace(struct rig *rig, char out[RIG_WHY_BYTES / 2])
{
    static const char *const NAMES[] = {"jepsen", "jepsen2", "jepsen3"};
    char nodes[RIG_LIST_BYTES], log[RIG_PATH_BYTES];
    bool created = false;
    rig_node_list(rig, rig_all_nodes(rig), nodes);
    for (size_t i = 0; i < ARRAY_COUNT(NAMES) && !created; i++) {
        const char *const args[] = {"namespace", "create", NAMES[i], "--throttle=off",
                                    "--nodes",   nodes,    NULL};
        created = rig_tool(rig, "parley", args, FORM_MS) == 0;
    }
    snprintf(log, sizeof(log), "%s/tools.log", rig->dir);
    rig_last_line(log, out);
    return created ? 0 : ERR_IO;
}

int rig_check_copies(struct rig *rig, char out[RIG_WHY_BYTES / 2])
{
    enum { CHECK_MS = 300000 };
    char nodes[RIG_LIST_BYTES], log[RIG_PATH_BYTES];
    rig_node_list(rig, rig_all_nodes(rig), nodes);
    const char *const args[] = {"check", "--nodes", nodes, NULL};
    int status = rig_tool(rig, "parley", args, CHECK_MS);
    snprintf(log, sizeof(log), "%s/tools.log", rig->dir);
    rig_last_line(log, out);
    return status == 0 ? 0 : ERR_IO;
}

/* What keeps this machine and user from having it; NULL: nothing. */
static const char *tap_lacks(void)
{
    if (geteuid() != 0) return "root";
    return access("/dev/net/tun", R_OK | W_OK) == 0 ? NULL : "/dev/net/tun";
}

static const char *fuse_lacks(void)
{
    if (geteuid() != 0) return "root";
    if (access("/sbin/mkfs.ext4", X_OK) != 0) return "mkfs.ext4";
    if (access("/dev/loop-control", R_OK | W_OK) != 0) return "/dev/loop-control";
    return access("/dev/fuse", R_OK | W_OK) == 0 ? NULL : "/dev/fuse";
}

/* One of some values, from the best to the plainest, each with what it lacks here. */
struct choice {
    const char *name;
    int value;
    const char *lacks;
};

/* The one that was asked for, or the best that lacks nothing when none was. */
static int choose(const char *option, const char *asked, const struct choice *choices, size_t count,
                  int *value, char why[RIG_WHY_BYTES])
{
    int len = snprintf(why, RIG_WHY_BYTES, "--%s must be one of", option);
    for (size_t i = 0; i < count; i++) {
        const struct choice *c = &choices[i];
        len += snprintf(why + len, RIG_WHY_BYTES - (size_t)len, " %s", c->name);
        if (asked == NULL ? c->lacks != NULL : strcmp(asked, c->name) != 0) continue;
        *value = c->value;
        why[0] = '\0';
        if (c->lacks == NULL) return 0;
        snprintf(why, RIG_WHY_BYTES, "--%s %s needs %s", option, c->name, c->lacks);
        return ERR_INVAL;
    }
    return ERR_INVAL;
}

int rig_choose(struct rig_config *config, const char *net, const char *disk,
               char why[RIG_WHY_BYTES])
{
    const struct choice nets[] = {{"tap", RIG_NET_TAP, tap_lacks()},
                                  {"proxy", RIG_NET_PROXY, NULL},
                                  {"none", RIG_NET_NONE, NULL}};
    const struct choice disks[] = {{"fuse", RIG_DISK_FUSE, fuse_lacks()},
                                   {"dir", RIG_DISK_DIR, NULL}};
    int net_value, disk_value;
    int err = choose("net", net, nets, ARRAY_COUNT(nets), &net_value, why);
    if (err == 0) err = choose("disk", disk, disks, ARRAY_COUNT(disks), &disk_value, why);
    if (err != 0) return err;
    config->net = (enum rig_net)net_value;
    config->disk = (enum rig_disk)disk_value;
    return 0;
}

unsigned rig_can(const struct rig_config *config)
{
    return (config->net != RIG_NET_NONE ? RIG_CAN_LINKS : 0) |
           (config->disk == RIG_DISK_FUSE ? RIG_CAN_POWER : 0) |
           (config->fronts > 0 ? RIG_CAN_FRONTS : 0) | (config->nodes > 1 ? RIG_CAN_MAJORITY : 0);
}

int rig_create(const struct rig_config *config, struct rig **out, char why[RIG_WHY_BYTES])
{
    CHECK(config->nodes >= 1 && config->nodes <= RIG_NODES_MAX && config->nodes % 2 == 1);
    CHECK(config->fronts <= RIG_FRONTS_MAX && config->dir[0] == '/');
    if (strlen(config->dir) >= RIG_DIR_BYTES_MAX) {
        snprintf(why, RIG_WHY_BYTES, "the directory's path is longer than %d bytes",
                 RIG_DIR_BYTES_MAX - 1);
        return ERR_TOO_BIG;
    }
    if (config->net == RIG_NET_PROXY && config->nodes + config->fronts > PROXY_PROCS_MAX) {
        snprintf(why, RIG_WHY_BYTES, "--net proxy supports at most %d nodes and front-ends in all",
                 PROXY_PROCS_MAX);
        return ERR_TOO_BIG;
    }
    struct rig *rig = mem_zero(sizeof(*rig));
    snprintf(rig->dir, sizeof(rig->dir), "%s", config->dir);
    rig->nodes = config->nodes;
    rig->fronts = config->fronts;
    rig->data_keys = config->data_keys;
    names_make(rig);
    CHECK(pthread_mutex_init(&rig->mutex, NULL) == 0);
    int err = programs_find(rig, config->programs, why);
    struct net_config net = {
        .kind = config->net,
        .places = rig_procs(rig) + 1,
        .seed = config->seed,
        .ports = {(uint16_t)(rig->port_base + RIG_PORT_CLIENT),
                  (uint16_t)(rig->port_base + RIG_PORT_PEER)},
    };
    rig->proxied = config->net == RIG_NET_PROXY;
    if (err == 0) err = net_create(&net, &rig->net, why);
    if (err == 0 && config->disk == RIG_DISK_FUSE) err = disks_enter(why);
    if (err == 0) rig->keeper = keeper_create(); /* In the namespaces that were just made. */
    if (err == 0) err = folder_open(rig, why);
    if (err == 0 && config->disk == RIG_DISK_FUSE) err = rig_disks_make(rig, why);
    if (err == 0) err = rig_start(rig, rig_all_nodes(rig), why);
    if (err == 0) err = cluster_form(rig, why);
    if (err == 0 && rig->nodes > LEGACY_NODES_MAX) err = rig_groups_find(rig, why);
    if (err == 0) err = rig_start(rig, rig_all_fronts(rig), why);
    if (err == 0)
        *out = rig;
    else
        rig_destroy(rig);
    return err;
}

void rig_destroy(struct rig *rig)
{
    rig_stop(rig, rig_all_nodes(rig) | rig_all_fronts(rig), SIGKILL);
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        struct rig_proc *p = &rig->procs[who];
        if (p->disk != NULL) disk_destroy(p->disk);
        if (p->shim != NULL) CHECK(munmap(p->shim, sizeof(*p->shim)) == 0);
    }
    if (rig->prometheus.pid != 0) {
        int status;
        proc_signal(&rig->prometheus, SIGKILL);
        proc_reap(&rig->prometheus, &status);
    }
    if (rig->keeper != NULL) keeper_destroy(rig->keeper);
    if (rig->net != NULL) net_destroy(rig->net);
    pthread_mutex_destroy(&rig->mutex);
    buf_free(&rig->notes);
    free(rig);
}
