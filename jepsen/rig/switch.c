/* jepsen/rig/switch.c -- see switch.h.
 *
 * One thread reads what comes from each interface, looks at the link it is on, and writes it to
 * another interface, at once or when its time has come. Interfaces know each other's hardware
 * addresses from the start, so that no broadcast is needed and nothing but IPv4 passes.
 * Bounds: QUEUED_MAX packets wait for their time; more are lost, as on a real switch. */
#include "jepsen/rig/switch.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#include "jepsen/sim/splitmix.h"

enum {
    MTU = 9000, /* Fewer packets, and less work for this thread. */
    FRAME_BYTES = MTU + 64,
    QUEUED_MAX = 16384,
    BURST = 64,     /* Packets read from one interface before the others have their turn. */
    PLACE_BYTE = 5, /* Of a hardware address: 02:00:00:00:00:place + 1. */
    TYPE_BYTE = 12, /* Where a frame tells its protocol. */
};

struct packet {
    uint64_t due_ns;
    unsigned to;
    size_t bytes;
    uint8_t data[];
};

struct tap_switch {
    struct net *net;
    unsigned places;
    int before_fd; /* The namespace of the thread that made us. */
    int namespaces[NET_PLACES_MAX], taps[NET_PLACES_MAX];
    int stop_fd;
    pthread_t thread;
    /* The thread's alone: */
    struct splitmix chance;
    struct packet *heap[QUEUED_MAX + 1]; /* From 1 on, the first due on top. */
    size_t count;
};

/* ---- packets that wait: a binary heap ---- */

static void heap_push(struct tap_switch *sw, struct packet *packet)
{
    size_t at = ++sw->count;
    for (; at > 1 && sw->heap[at / 2]->due_ns > packet->due_ns; at /= 2)
        sw->heap[at] = sw->heap[at / 2];
    sw->heap[at] = packet;
}

static struct packet *heap_pop(struct tap_switch *sw)
{
    struct packet *first = sw->heap[1], *last = sw->heap[sw->count--];
    size_t at = 1;
    for (size_t child; (child = 2 * at) <= sw->count; at = child) {
        if (child < sw->count && sw->heap[child + 1]->due_ns < sw->heap[child]->due_ns) child++;
        if (sw->heap[child]->due_ns >= last->due_ns) break;
        sw->heap[at] = sw->heap[child];
    }
    sw->heap[at] = last;
    return first;
}

/* ---- the thread ---- */

static uint64_t now_ns(void)
{
    struct timespec time;
    CHECK(clock_gettime(CLOCK_MONOTONIC, &time) == 0);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

/* What an interface does not take is lost, as on a real one. */
static void deliver(const struct tap_switch *sw, unsigned to, const void *data, size_t bytes)
{
    (void)!write(sw->taps[to], data, bytes);
}

/* The destination port of a TCP segment; 0 for anything else. */
static uint16_t port_of(const uint8_t *data, size_t bytes)
{
    enum { IP_BYTE = TYPE_BYTE + 2, PROTOCOL_BYTE = IP_BYTE + 9 };
    if (bytes <= PROTOCOL_BYTE || data[PROTOCOL_BYTE] != IPPROTO_TCP) return 0;
    size_t at = IP_BYTE + 4 * (size_t)(data[IP_BYTE] & 15) + 2;
    return at + 2 > bytes ? 0 : (uint16_t)(data[at] << 8 | data[at + 1]);
}

static void forward(struct tap_switch *sw, unsigned from, const uint8_t *data, size_t bytes)
{
    unsigned to = (unsigned)data[PLACE_BYTE] - 1;
    bool ipv4 = data[TYPE_BYTE] == 8 && data[TYPE_BYTE + 1] == 0;
    if (!ipv4 || to >= sw->places || to == from) return;
    struct net_link link = net_get(sw->net, from, to);
    if (link.cut || splitmix_below(&sw->chance, 1000) < link.loss_permille) return;
    if (link.blocked_port != 0 && link.blocked_port == port_of(data, bytes)) return;
    if (link.delay_us == 0 && link.jitter_us == 0) {
        deliver(sw, to, data, bytes);
        return;
    }
    if (sw->count == QUEUED_MAX) return;
    struct packet *packet = mem_alloc(sizeof(*packet) + bytes);
    uint64_t wait_us = link.delay_us + splitmix_below(&sw->chance, (uint64_t)link.jitter_us + 1);
    packet->due_ns = now_ns() + wait_us * 1000;
    packet->to = to;
    packet->bytes = bytes;
    memcpy(packet->data, data, bytes);
    heap_push(sw, packet);
}

static void deliver_due(struct tap_switch *sw)
{
    while (sw->count > 0 && sw->heap[1]->due_ns <= now_ns()) {
        struct packet *packet = heap_pop(sw);
        deliver(sw, packet->to, packet->data, packet->bytes);
        free(packet);
    }
}

static void *switch_run(void *arg)
{
    struct tap_switch *sw = arg;
    struct pollfd fds[NET_PLACES_MAX + 1];
    uint8_t data[FRAME_BYTES];
    for (unsigned i = 0; i < sw->places; i++)
        fds[i] = (struct pollfd){.fd = sw->taps[i], .events = POLLIN};
    fds[sw->places] = (struct pollfd){.fd = sw->stop_fd, .events = POLLIN};
    while (fds[sw->places].revents == 0) {
        uint64_t now = sw->count == 0 ? 0 : now_ns(),
                 due = sw->count == 0 ? 0 : sw->heap[1]->due_ns;
        uint64_t wait = due > now ? due - now : 0;
        struct timespec time = {(time_t)(wait / 1000000000), (long)(wait % 1000000000)};
        (void)ppoll(fds, sw->places + 1, sw->count == 0 ? NULL : &time, NULL);
        deliver_due(sw);
        for (unsigned from = 0; from < sw->places; from++)
            for (int i = 0; fds[from].revents != 0 && i < BURST; i++) {
                ssize_t got = read(sw->taps[from], data, sizeof(data));
                if (got <= TYPE_BYTE + 2) break;
                forward(sw, from, data, (size_t)got);
            }
    }
    while (sw->count > 0)
        free(heap_pop(sw));
    return NULL;
}

/* ---- namespaces ---- */

static void hardware_set(struct sockaddr *address, unsigned place)
{
    *address = (struct sockaddr){.sa_family = ARPHRD_ETHER};
    address->sa_data[0] = 2; /* Locally administered. */
    address->sa_data[PLACE_BYTE] = (char)(place + 1);
}

static void internet_set(struct sockaddr *address, const char *text)
{
    struct sockaddr_in in = {.sin_family = AF_INET};
    CHECK(inet_pton(AF_INET, text, &in.sin_addr) == 1);
    memcpy(address, &in, sizeof(in));
}

static void place_text(unsigned place, char out[32])
{
    snprintf(out, 32, "%s.%u", SWITCH_PREFIX, place + 1);
}

static bool interface_up(int fd, const char *name)
{
    struct ifreq request = {.ifr_flags = IFF_UP | IFF_RUNNING};
    snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", name);
    return ioctl(fd, SIOCSIFFLAGS, &request) == 0;
}

/* Give the interface of this namespace its addresses, and those of all its neighbours. */
static bool interface_set(int fd, unsigned place, unsigned places)
{
    struct ifreq request = {.ifr_name = "eth0"};
    char text[32];
    hardware_set(&request.ifr_hwaddr, place);
    if (ioctl(fd, SIOCSIFHWADDR, &request) != 0) return false;
    request.ifr_mtu = MTU;
    if (ioctl(fd, SIOCSIFMTU, &request) != 0) return false;
    place_text(place, text);
    internet_set(&request.ifr_addr, text);
    if (ioctl(fd, SIOCSIFADDR, &request) != 0) return false;
    internet_set(&request.ifr_netmask, "255.255.255.0");
    if (ioctl(fd, SIOCSIFNETMASK, &request) != 0) return false;
    if (!interface_up(fd, "eth0") || !interface_up(fd, "lo")) return false;
    for (unsigned other = 0; other < places; other++) {
        struct arpreq entry = {.arp_flags = ATF_PERM | ATF_COM, .arp_dev = "eth0"};
        place_text(other, text);
        internet_set(&entry.arp_pa, text);
        hardware_set(&entry.arp_ha, other);
        if (other != place && ioctl(fd, SIOCSARP, &entry) != 0) return false;
    }
    return true;
}

static int namespace_open(void)
{
    return open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
}

/* Put the calling thread into a new namespace with one interface; the name of what failed, or NULL.
 */
static const char *place_make(struct tap_switch *sw, unsigned place)
{
    struct ifreq request = {.ifr_name = "eth0", .ifr_flags = IFF_TAP | IFF_NO_PI};
    if (unshare(CLONE_NEWNET) != 0) return "a network namespace";
    sw->namespaces[place] = namespace_open();
    CHECK(sw->namespaces[place] >= 0);
    sw->taps[place] = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (sw->taps[place] < 0) return "/dev/net/tun";
    if (ioctl(sw->taps[place], TUNSETIFF, &request) != 0) return "a TAP interface";
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    CHECK(fd >= 0);
    bool good = interface_set(fd, place, sw->places);
    int number = errno;
    close(fd);
    errno = number;
    return good ? NULL : "the interface's settings";
}

int switch_create(struct net *net, unsigned places, uint64_t seed, struct tap_switch **out,
                  char why[RIG_WHY_BYTES])
{
    struct tap_switch *sw = mem_zero(sizeof(*sw));
    const char *failed = NULL;
    sw->net = net;
    sw->chance = (struct splitmix){seed};
    sw->before_fd = namespace_open();
    sw->stop_fd = eventfd(0, EFD_CLOEXEC);
    CHECK(places <= NET_PLACES_MAX && sw->before_fd >= 0 && sw->stop_fd >= 0);
    sw->places = places;
    for (unsigned i = 0; i < places; i++)
        sw->namespaces[i] = sw->taps[i] = -1;
    for (unsigned i = 0; i < places && failed == NULL; i++)
        failed = place_make(sw, i);
    int err = failed == NULL ? 0 : err_from_errno(errno);
    if (failed != NULL) snprintf(why, RIG_WHY_BYTES, "%s: %s", failed, strerror(errno));
    sigset_t all, before;
    sigfillset(&all);
    CHECK(pthread_sigmask(SIG_BLOCK, &all, &before) == 0);
    CHECK(pthread_create(&sw->thread, NULL, switch_run, sw) == 0);
    CHECK(pthread_sigmask(SIG_SETMASK, &before, NULL) == 0);
    if (err == 0)
        *out = sw;
    else
        switch_destroy(sw);
    return err;
}

void switch_destroy(struct tap_switch *sw)
{
    const uint64_t one = 1;
    CHECK(write(sw->stop_fd, &one, sizeof(one)) == sizeof(one));
    CHECK(pthread_join(sw->thread, NULL) == 0);
    CHECK(setns(sw->before_fd, CLONE_NEWNET) == 0);
    for (unsigned i = 0; i < sw->places; i++) {
        if (sw->taps[i] >= 0) close(sw->taps[i]);
        if (sw->namespaces[i] >= 0) close(sw->namespaces[i]);
    }
    close(sw->before_fd);
    close(sw->stop_fd);
    free(sw);
}

int switch_namespace(const struct tap_switch *sw, unsigned place)
{
    return sw->namespaces[place];
}
