/* log/env/env_uv_peer_uid.c -- finds which user owns the other end of a local connection.
 *
 * TCP carries no peer credentials. sock_diag(7) looks up one socket by its two addresses, without
 * scanning the others, in about 10 us. */
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include "log/env/env_uv_impl.h"

struct request {
    struct nlmsghdr head;
    struct inet_diag_req_v2 body;
};
struct answer {
    struct nlmsghdr head;
    struct inet_diag_msg body;
    char more[1024]; /* Space for attributes that the kernel appends. */
};

/* Convert one endpoint to the sock_diag format. */
static void end_put(const struct sockaddr_storage *end, __be32 host[4], __be16 *port)
{
    const struct sockaddr_in *in = (const struct sockaddr_in *)end;
    const struct sockaddr_in6 *in6 = (const struct sockaddr_in6 *)end;
    if (end->ss_family == AF_INET6)
        memcpy(host, &in6->sin6_addr, sizeof(in6->sin6_addr));
    else
        memcpy(host, &in->sin_addr, sizeof(in->sin_addr));
    *port = end->ss_family == AF_INET6 ? in6->sin6_port : in->sin_port;
}

static bool ask(const struct request *request, struct answer *answer)
{
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
    if (fd < 0) return false;
    /* The kernel queues its reply before send() returns, so a nonblocking recv() is enough. */
    bool ok = send(fd, request, sizeof(*request), 0) == (ssize_t)sizeof(*request) &&
              recv(fd, answer, sizeof(*answer), 0) >= (ssize_t)offsetof(struct answer, more) &&
              answer->head.nlmsg_type == SOCK_DIAG_BY_FAMILY;
    close(fd);
    return ok;
}

bool env_uv_own(int fd)
{
    struct sockaddr_storage peer, here;
    socklen_t peer_bytes = sizeof(peer), here_bytes = sizeof(here);
    if (getpeername(fd, (struct sockaddr *)&peer, &peer_bytes) != 0 ||
        getsockname(fd, (struct sockaddr *)&here, &here_bytes) != 0)
        return false;
    struct answer answer = {0};
    struct request request = {
        .head = {.nlmsg_len = sizeof(request),
                 .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                 .nlmsg_flags = NLM_F_REQUEST},
        .body = {.sdiag_family = (uint8_t)peer.ss_family,
                 .sdiag_protocol = IPPROTO_TCP,
                 .id.idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
    end_put(&peer, request.body.id.idiag_src, &request.body.id.idiag_sport);
    end_put(&here, request.body.id.idiag_dst, &request.body.id.idiag_dport);
    /* If no connection matches, as for a remote peer, the kernel returns any socket that listens on
     * the peer's port number. */
    if (!ask(&request, &answer) || answer.body.idiag_state == TCP_LISTEN) return false;
    /* Require an inode, because the kernel reports an orphaned socket with uid 0, as if root owned
     * it. */
    return answer.body.idiag_inode != 0 &&
           (answer.body.idiag_uid == geteuid() || answer.body.idiag_uid == 0);
}
