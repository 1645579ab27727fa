/* raft/program/start.c -- see start.h. */
#include "raft/program/start.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysinfo.h>
#include <sys/timex.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

enum { BACKLOG = 64, CLOCK_GAP_S = 3600, CLOCK_UPTIME_S = 120, CLOCK_POLL_MS = 100 };

int start_failed(const char *program, int err, const char *why)
{
    bool later = err_passes(err) || err == ERR_ADDR_IN_USE || err == ERR_ADDRESS ||
                 err == ERR_LOCKED || err == ERR_NAME || err == ERR_BUSY;
    fprintf(stderr, "%s: %s%s\n", program, later ? "cannot start yet: " : "", why);
    return later ? START_LATER : START_REFUSED;
}

/* The protocol is one datagram, which does not justify a dependency on libsystemd. */
void start_notify(const char *state)
{
    const char *path = getenv("NOTIFY_SOCKET");
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    size_t len = path == NULL ? 0 : strlen(path);
    if (len == 0 || len >= sizeof(to.sun_path)) return;
    memcpy(to.sun_path, path, len);
    if (path[0] == '@') to.sun_path[0] = '\0'; /* The abstract namespace. */
    socklen_t to_bytes = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + len);
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || sendto(fd, state, strlen(state), 0, (struct sockaddr *)&to, to_bytes) < 0)
        fprintf(stderr, "cannot notify the service manager at %s: %s\n", path, strerror(errno));
    if (fd >= 0) close(fd);
}

bool start_ntp_confirms(int64_t wall_ms)
{
    struct timex query = {0};
    int state = adjtimex(&query);
    return state >= 0 && state != TIME_ERROR && llabs(query.time.tv_sec - wall_ms / 1000) <= 60;
}

static bool awaits_ntp(void)
{
    struct sysinfo machine;
    struct timex query = {0};
    return sysinfo(&machine) == 0 && machine.uptime < CLOCK_UPTIME_S &&
           adjtimex(&query) == TIME_ERROR;
}

/* Timestamps never decrease, so one write under a hardware clock that is a week ahead would date
 * a week of messages. A long downtime looks the same, and only NTP can tell the two apart. */
void start_wait_for_clock(struct diag *diag, const char *path, int64_t wall_ms)
{
    struct stat file;
    if (stat(path, &file) != 0 || wall_ms / 1000 - file.st_mtime <= CLOCK_GAP_S) return;
    for (int polls = 0; polls < CLOCK_UPTIME_S * 1000 / CLOCK_POLL_MS && awaits_ntp(); polls++) {
        if (polls == 0)
            diag_warn(diag, "start",
                      "waiting up to two minutes for NTP to confirm the clock, which is over an "
                      "hour ahead of the last run");
        (void)nanosleep(&(struct timespec){.tv_nsec = CLOCK_POLL_MS * 1000000L}, NULL);
    }
}

void start_warn_restart(struct diag *diag, const char *program, bool changed, const char *option)
{
    if (changed)
        diag_warn(diag, program, "changing this option requires a restart option=%s", option);
}

/* What address resolves to: the caller's to freeaddrinfo. NULL: nothing. */
static struct addrinfo *resolve(const struct env_address *address, int family, int flags)
{
    const struct addrinfo hints = {
        .ai_family = family, .ai_socktype = SOCK_STREAM, .ai_flags = flags};
    struct addrinfo *found;
    char port[8];
    snprintf(port, sizeof(port), "%u", address->port);
    return getaddrinfo(address->host, port, &hints, &found) == 0 ? found : NULL;
}

int start_resolve(const struct env_address *address, struct env_address *out)
{
    struct addrinfo *found = resolve(address, AF_INET, 0);
    if (found == NULL) found = resolve(address, AF_UNSPEC, 0);
    if (found == NULL) return ERR_NAME;
    struct env_address number = {.port = address->port};
    int rv = getnameinfo(found->ai_addr, found->ai_addrlen, number.host, sizeof(number.host), NULL,
                         0, NI_NUMERICHOST);
    freeaddrinfo(found);
    if (rv != 0) return ERR_NAME;
    *out = number;
    return 0;
}

bool start_warn_hidden(struct diag *diag, const char *option, const struct env_address *address)
{
    struct env_address local;
    struct addrinfo *number = resolve(address, AF_UNSPEC, AI_NUMERICHOST);
    if (number != NULL) freeaddrinfo(number);
    if (number != NULL || strcmp(address->host, "localhost") == 0) return false;
    if (start_resolve(address, &local) != 0) return false;
    if (strncmp(local.host, "127.", 4) != 0 && strcmp(local.host, "::1") != 0) return false;
    diag_warn(diag, "start",
              "this host name resolves to a loopback address that other machines cannot reach; "
              "check /etc/hosts option=%s host=%s address=%s",
              option, address->host, local.host);
    return true;
}

int start_listen(const struct env_address *address, int *fd)
{
    struct env_address number;
    int rv = start_resolve(address, &number), one = 1;
    if (rv != 0) return rv;
    struct addrinfo *at = resolve(&number, AF_UNSPEC, AI_NUMERICHOST);
    if (at == NULL) return ERR_NAME;
    int made = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (made < 0 || setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one)) != 0 ||
        bind(made, at->ai_addr, at->ai_addrlen) != 0 || listen(made, BACKLOG) != 0)
        rv = err_from_errno(errno);
    freeaddrinfo(at);
    if (rv == 0)
        *fd = made;
    else if (made >= 0)
        close(made);
    return rv;
}
