/* tests/lib/ports.c -- see ports.h. */
#include "tests/lib/ports.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <unistd.h>

#include "log/base/base.h"

/* Thirty ranges interleave in 2000 ports. All are below the kernel's ephemeral ports. */
enum { PORT_FIRST = 21000, RANGES = 150 };

static bool port_is_free(int port)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
    CHECK(fd >= 0);
    at.sin_addr.s_addr = htonl(INADDR_ANY);
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    bool is_free = bind(fd, (struct sockaddr *)&at, sizeof(at)) == 0;
    close(fd);
    return is_free;
}

/* The lock is not enough: a cluster may outlive its test, and other programs use ports too. */
static bool range_is_free(int base)
{
    static const int GROUPS[] = {0, 100, 200, 1000, 1100};
    for (size_t i = 0; i < ARRAY_COUNT(GROUPS); i++)
        for (int n = 0; n < 10; n++)
            if (!port_is_free(base + GROUPS[i] + n)) return false;
    return true;
}

uint16_t ports_take(void)
{
    for (int i = 0; i < RANGES; i++) {
        char path[64];
        int base = PORT_FIRST + i / 30 * 2000 + i / 10 % 3 * 300 + i % 10 * 10;
        snprintf(path, sizeof(path), "/tmp/parley-test-port-%d.lock", base);
        int fd = open(path, O_RDONLY | O_CLOEXEC); /* The file may belong to another user. */
        if (fd < 0) fd = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0644);
        bool locked = fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0;
        if (locked && range_is_free(base)) return (uint16_t)base;
        if (fd >= 0) close(fd);
    }
    CHECK(false); /* All port ranges are taken. */
    return 0;
}

uint16_t ports_get(unsigned n)
{
    static uint16_t base;
    CHECK(n < 10);
    if (base == 0) base = ports_take();
    return (uint16_t)(base + n);
}

void ports_expand(const char *text, char *out, size_t out_bytes)
{
    size_t used = 0;
    while (*text != '\0') {
        CHECK(used + sizeof("65535") <= out_bytes);
        if (text[0] == '{' && isdigit((unsigned char)text[1]) && text[2] == '}') {
            unsigned port = ports_get((unsigned)(text[1] - '0'));
            used += (size_t)snprintf(out + used, out_bytes - used, "%u", port);
            text += 3;
        } else {
            out[used++] = *text++;
        }
    }
    out[used] = '\0';
}
