/* tests/chatd/net/tinyproxy.c -- see tinyproxy.h. */
#include "tests/chatd/net/tinyproxy.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "chatd/net/sock.h"
#include "log/base/bytes.h"

/* Wait up to `wait_ms` for more log output, then count the occurrences of `text` in the whole
 * log. */
static unsigned count_in_log(struct tinyproxy *proxy, const char *text, int wait_ms)
{
    char bytes[4096];
    unsigned count = 0;
    for (; poll(&(struct pollfd){.fd = proxy->output, .events = POLLIN}, 1, wait_ms) == 1;
         wait_ms = 0) {
        ssize_t got = read(proxy->output, bytes, sizeof(bytes));
        CHECK(got > 0);
        buf_put(&proxy->log, bytes, (size_t)got);
    }
    for (size_t at = 0; at < proxy->log.len; at++)
        count += slice_starts(slice_from(buf_bytes(&proxy->log), at), text);
    return count;
}

void tinyproxy_start(struct tinyproxy *proxy, const char *dir, const char *more)
{
    char path[256];
    int fd, ends[2];
    /* Bind a socket to reserve a port. This socket never listens, so tinyproxy can bind the same
     * port. */
    CHECK(sock_bind("127.0.0.1", 0, false, &fd) == 0);
    snprintf(proxy->url, sizeof(proxy->url), "http://127.0.0.1:%u", sock_port(fd));
    snprintf(path, sizeof(path), "%s/tinyproxy.conf", dir);
    FILE *file = fopen(path, "we");
    CHECK(file != NULL);
    fprintf(file, "Listen 127.0.0.1\nPort %u\nTimeout 60\nLogLevel Info\n%s\n", sock_port(fd),
            more);
    CHECK(fclose(file) == 0);
    CHECK(pipe(ends) == 0);
    proxy->output = ends[0];
    proxy->pid = fork();
    CHECK(proxy->pid >= 0);
    if (proxy->pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        CHECK(dup2(ends[1], STDOUT_FILENO) >= 0);
        execlp("tinyproxy", "tinyproxy", "-d", "-c", path, (char *)NULL);
        _exit(127);
    }
    close(ends[1]);
    while (count_in_log(proxy, "Accepting connections", -1) == 0)
        continue;
    close(fd);
}

unsigned tinyproxy_requests(struct tinyproxy *proxy, const char *text)
{
    char wanted[512];
    /* A log line looks like "Request (file descriptor 5): GET ...". */
    snprintf(wanted, sizeof(wanted), "): %s", text);
    return count_in_log(proxy, wanted, 0);
}

void tinyproxy_stop(struct tinyproxy *proxy)
{
    if (proxy->pid <= 0) return;
    kill(proxy->pid, SIGKILL);
    waitpid(proxy->pid, NULL, 0);
    close(proxy->output);
    buf_free(&proxy->log);
    proxy->pid = 0;
}
