/* tests/raft/start_test.c -- where a daemon listens when its settings give a name.
 *
 * Method: a name server of our own. */
#include "raft/program/start.h"

#include <criterion/criterion.h>
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/sysinfo.h>
#include <sys/timex.h>
#include <sys/un.h>
#include <unistd.h>

#include "tests/lib/ports.h"

TestSuite(start, .timeout = 20);

int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                struct addrinfo **out)
{
    int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **) = NULL;
    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    bool ipv4 = hints->ai_family == AF_INET, number = (hints->ai_flags & AI_NUMERICHOST) != 0;
    if (!number && strcmp(host, "debian") == 0) host = "127.0.1.1";
    if (!number && strcmp(host, "both") == 0) host = ipv4 ? "127.0.0.1" : "::1";
    if (!number && strcmp(host, "ipv6") == 0) host = ipv4 ? "no..where" : "2001:db8::1";
    return real(host, port, hints, out);
}

static const char *resolved(const char *host)
{
    static struct env_address out;
    struct env_address in = {.port = 7};
    memcpy(in.host, host, strlen(host) + 1);
    cr_assert_eq(start_resolve(&in, &out), 0, "%s", host);
    cr_assert_eq(out.port, 7);
    return out.host;
}

Test(start, a_name_is_its_ipv4_address_if_it_has_one)
{
    cr_expect_str_eq(resolved("both"), "127.0.0.1");
    cr_expect_str_eq(resolved("ipv6"), "2001:db8::1");
    cr_expect_str_eq(resolved("::1"), "::1");
    cr_expect_str_eq(resolved("192.0.2.1"), "192.0.2.1");
}

/* Debian writes the machine's own name as 127.0.1.1 into /etc/hosts. */
Test(start, an_own_name_that_others_cannot_reach_is_seen)
{
    static const char *const fine[] = {"ipv6", "localhost", "127.0.0.1", "::1", "no..where"};
    cr_expect(start_warn_hidden(NULL, "client", &(struct env_address){"debian", 1}));
    for (size_t i = 0; i < ARRAY_COUNT(fine); i++) {
        struct env_address address = {.port = 1};
        memcpy(address.host, fine[i], strlen(fine[i]) + 1);
        cr_expect_not(start_warn_hidden(NULL, "client", &address), "%s", fine[i]);
    }
}

Test(start, the_service_manager_is_notified)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    char got[16] = "";
    int len = snprintf(at.sun_path, sizeof(at.sun_path), "@parley-start-test-%d", getpid());
    cr_assert_eq(setenv("NOTIFY_SOCKET", at.sun_path, 1), 0);
    at.sun_path[0] = '\0';
    int fd = socket(AF_UNIX, SOCK_DGRAM, 0);
    size_t at_bytes = offsetof(struct sockaddr_un, sun_path) + (size_t)len;
    cr_assert_eq(bind(fd, (struct sockaddr *)&at, (socklen_t)at_bytes), 0);

    start_notify("READY=1");

    cr_expect_eq(recv(fd, got, sizeof(got) - 1, MSG_DONTWAIT), 7);
    cr_expect_str_eq(got, "READY=1");
    close(fd);
}

Test(start, a_port_is_taken_once)
{
    int fd, second;
    cr_assert_eq(start_listen(&(struct env_address){"both", ports_get(0)}, &fd), 0);
    cr_expect_eq(start_listen(&(struct env_address){"both", ports_get(0)}, &second),
                 ERR_ADDR_IN_USE);
    cr_expect_eq(start_listen(&(struct env_address){"192.0.2.1", 1}, &second), ERR_ADDRESS);
    close(fd);
}

/* ---- the clock after a boot: each poll stands for a second of uptime ---- */

static long uptime_s, synchronized_s;

int sysinfo(struct sysinfo *info)
{
    *info = (struct sysinfo){.uptime = ++uptime_s};
    return 0;
}

int adjtimex(struct timex *query)
{
    (void)query;
    return uptime_s < synchronized_s ? TIME_ERROR : TIME_OK;
}

/* Return the uptime at which a daemon that last ran gap_s ago may continue. */
static long continues_at(long started_s, long gap_s)
{
    struct stat file;
    struct diag quiet = {0};
    cr_assert_eq(stat("/", &file), 0);
    uptime_s = started_s;
    start_wait_for_clock(&quiet, "/", (file.st_mtime + gap_s) * 1000);
    return uptime_s;
}

Test(start, a_clock_that_jumped_during_a_boot_waits_for_ntp_but_not_forever)
{
    synchronized_s = 13;
    cr_expect_eq(continues_at(10, 30L * 86400), 13);
    cr_expect_eq(continues_at(10, 600), 10, "an ordinary reboot does not wait");
    synchronized_s = 1000;
    cr_expect_eq(continues_at(117, 30L * 86400), 120, "this machine has no NTP");
}
