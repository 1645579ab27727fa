/* chatd/net/sock.c -- see sock.h. */
#include "chatd/net/sock.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/tcp.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <unistd.h>

static const uint8_t MAPPED[12] = {[10] = 0xff, [11] = 0xff};

int sock_bind(const char *host, uint16_t port, bool shared, int *fd)
{
    const struct addrinfo numbers = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
    struct addrinfo *at;
    char service[8];
    int one = 1, reuse_port = shared, rv = 0;
    snprintf(service, sizeof(service), "%u", port);
    if (getaddrinfo(host, service, &numbers, &at) != 0) return ERR_INVAL;
    int made = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (made < 0 || setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one)) != 0 ||
        setsockopt(made, SOL_SOCKET, SO_REUSEPORT, &reuse_port, sizeof(reuse_port)) != 0 ||
        bind(made, at->ai_addr, at->ai_addrlen) != 0)
        rv = err_from_errno(errno);
    freeaddrinfo(at);
    if (rv == 0)
        *fd = made;
    else if (made >= 0)
        close(made);
    return rv;
}

uint16_t sock_port(int fd)
{
    struct sockaddr_storage address;
    socklen_t bytes = sizeof(address);
    CHECK(getsockname(fd, (struct sockaddr *)&address, &bytes) == 0);
    return ntohs(address.ss_family == AF_INET6 ? ((struct sockaddr_in6 *)&address)->sin6_port
                                               : ((struct sockaddr_in *)&address)->sin_port);
}

void sock_address(const struct sockaddr_storage *from, uint8_t out[16])
{
    if (from->ss_family == AF_INET6) {
        memcpy(out, &((const struct sockaddr_in6 *)from)->sin6_addr, 16);
        return;
    }
    memcpy(out, MAPPED, sizeof(MAPPED));
    memcpy(out + sizeof(MAPPED), &((const struct sockaddr_in *)from)->sin_addr, 4);
}

uint64_t sock_host(const uint8_t address[16])
{
    uint64_t host = 0;
    /* IPv4 goes behind four zeroes, where no IPv6 network is. */
    if (memcmp(address, MAPPED, sizeof(MAPPED)) == 0)
        memcpy((uint8_t *)&host + 4, address + sizeof(MAPPED), 4);
    else
        memcpy(&host, address, sizeof(host));
    return host;
}

void sock_host_text(uint64_t host, char out[SOCK_HOST_BYTES])
{
    uint8_t bytes[16] = {0};
    memcpy(bytes, &host, sizeof(host));
    uint32_t network;
    memcpy(&network, bytes, sizeof(network));
    out[0] = '\0';
    if (host == 0) return;
    if (network == 0) {
        CHECK(inet_ntop(AF_INET, bytes + 4, out, SOCK_HOST_BYTES) != NULL);
        return;
    }
    CHECK(inet_ntop(AF_INET6, bytes, out, SOCK_HOST_BYTES) != NULL);
    snprintf(out + strlen(out), SOCK_HOST_BYTES - strlen(out), "/64");
}

void sock_nodelay(int fd)
{
    int one = 1;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one)); /* Slower without, no more. */
}

struct sock_progress sock_progress(int fd)
{
    struct tcp_info info = {.tcpi_bytes_acked = 0};
    socklen_t bytes = sizeof(info);
    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &bytes) != 0)
        return (struct sock_progress){.pending = false};
    return (struct sock_progress){
        .acked_bytes = info.tcpi_bytes_acked,
        .pending = info.tcpi_unacked > 0 || info.tcpi_notsent_bytes > 0,
    };
}
