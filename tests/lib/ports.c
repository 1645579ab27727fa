/* tests/lib/ports.c -- see ports.h. */
#include "tests/lib/ports.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "log/base/base.h"

uint16_t ports_take(void)
{
    char line[16];
    /* Leave the pipe open, because closing it releases the port range. */
    FILE *pipe = popen("exec '" PARLEY_RESERVE_PORTS "'", "re");
    CHECK(pipe != NULL);
    CHECK(fgets(line, sizeof(line), pipe) != NULL);
    return (uint16_t)strtol(line, NULL, 10);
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

static bool has_listener(uint16_t port)
{
    struct sockaddr_in at = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    CHECK(fd >= 0);
    bool connected = connect(fd, (struct sockaddr *)&at, sizeof(at)) == 0;
    close(fd);
    return connected;
}

void ports_await_listener(uint16_t port)
{
    enum { WAIT_MS = 120000 };
    for (int waited_ms = 0; !has_listener(port); waited_ms++) {
        CHECK(waited_ms < WAIT_MS);
        (void)poll(NULL, 0, 1);
    }
}
