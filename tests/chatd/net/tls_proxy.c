/* tests/chatd/net/tls_proxy.c -- see tls_proxy.h. */
#include "tests/chatd/net/tls_proxy.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "chatd/net/sock.h"

static void shell(const char *dir, const char *what)
{
    char command[512];
    CHECK((size_t)snprintf(command, sizeof(command), "cd %s && %s", dir, what) < sizeof(command));
    CHECK(system(command) == 0);
}

void tls_proxy_open(struct tls_proxy *proxy)
{
    char path[64], why[CERT_WHY_BYTES];
    int64_t until_ms;
    signal(SIGPIPE, SIG_IGN); /* chatd ignores SIGPIPE too. */
    snprintf(proxy->dir, sizeof(proxy->dir), "/tmp/parley-tls-XXXXXX");
    CHECK(mkdtemp(proxy->dir) != NULL);
    shell(proxy->dir,
          "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=x "
          "-keyout k -out c 2>/dev/null && cat k >>c");
    snprintf(path, sizeof(path), "%s/c", proxy->dir);
    proxy->https = https_create();
    CHECK(https_load(proxy->https, path, path, (int64_t)time(NULL) * 1000, &until_ms, why) == 0);
}

uint16_t tls_proxy_start(struct tls_proxy *proxy, uint16_t port)
{
    char path[64];
    int fd;
    CHECK(sock_bind("127.0.0.1", 0, true, &fd) == 0);
    /* Clients that connect before HAProxy has started wait in the backlog. */
    CHECK(listen(fd, 1024) == 0);
    uint16_t own = sock_port(fd);
    snprintf(path, sizeof(path), "%s/haproxy.cfg", proxy->dir);
    FILE *file = fopen(path, "we");
    CHECK(file != NULL);
    fprintf(file,
            "defaults\n  mode tcp\n  timeout connect 20s\n  timeout client 120s\n"
            "  timeout server 120s\n  timeout client-fin 120s\n"
            "listen x\n  bind fd@%d\n  server s 127.0.0.1:%u ssl verify none\n",
            fd, port);
    CHECK(fclose(file) == 0);
    proxy->pid = fork();
    CHECK(proxy->pid >= 0);
    if (proxy->pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        CHECK(fcntl(fd, F_SETFD, 0) == 0);
        execlp("haproxy", "haproxy", "-db", "-q", "-f", path, (char *)NULL);
        _exit(127);
    }
    close(fd);
    return own;
}

void tls_proxy_close(struct tls_proxy *proxy)
{
    if (proxy->pid > 0) {
        kill(proxy->pid, SIGKILL);
        waitpid(proxy->pid, NULL, 0);
    }
    https_destroy(proxy->https);
    shell(proxy->dir, "rm -f c k haproxy.cfg");
    CHECK(rmdir(proxy->dir) == 0);
    *proxy = (struct tls_proxy){.pid = 0};
}
