/* tests/chatd/mail/mail_test.c -- mail goes to one address, and to no server that could be anybody.
 *
 * Method: a server that says what it is told to, and keeps what it hears. 127.0.0.2 is another
 * machine to mail_send, which knows this one by other names. */
#include "chatd/mail/mail.h"

#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

TestSuite(mail, .timeout = 60);

Test(mail, an_address_names_one_mailbox_and_ends_no_line)
{
    static const char *const GOOD[] = {"a@b", "zoe.smith+x@mail.example.org", "zoë@exämple.org"},
                             *const BAD[] = {"",
                                             "zoe",
                                             "@example.org",
                                             "zoe@",
                                             "zoe@@example.org",
                                             "zoe@example.org,eve@example.org",
                                             "zoe@example.org\r\nBcc: eve@example.org",
                                             "zoe @example.org",
                                             "<zoe@example.org>",
                                             "\"a b\"@example.org",
                                             "zoe@-example.org"};
    for (size_t i = 0; i < ARRAY_COUNT(GOOD); i++)
        cr_expect(mail_address_good(slice_str(GOOD[i])), "%s", GOOD[i]);
    for (size_t i = 0; i < ARRAY_COUNT(BAD); i++)
        cr_expect_not(mail_address_good(slice_str(BAD[i])), "%s", BAD[i]);
    cr_expect(mail_server_good("smtp://mail.example.org:587"));
    cr_expect_not(mail_server_good("http://mail.example.org"));
    cr_expect_not(mail_server_good("smtp://user:password@mail.example.org"));
}

struct server {
    int fd;
    char heard[4096];
};

static void answer(int fd, const char *text)
{
    cr_assert_eq(write(fd, text, strlen(text)), (ssize_t)strlen(text));
}

/* One client. It offers no TLS, takes every command, and hears the mail until its last dot. */
static void *serve(void *arg)
{
    struct server *server = arg;
    char line[1024];
    bool mail = false;
    int fd = accept(server->fd, NULL, NULL);
    FILE *in = fdopen(fd, "r");
    answer(fd, "220 here\r\n");
    while (fgets(line, sizeof(line), in) != NULL) {
        size_t len = strlen(server->heard);
        snprintf(server->heard + len, sizeof(server->heard) - len, "%s", line);
        if (strcmp(line, ".\r\n") == 0) mail = false;
        if (!mail) answer(fd, strcmp(line, "DATA\r\n") == 0 ? "354 go on\r\n" : "250 fine\r\n");
        if (strcmp(line, "DATA\r\n") == 0) mail = true;
    }
    fclose(in);
    return NULL;
}

static int send_by(struct server *server, const char *host, char why[MAIL_WHY_BYTES])
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    socklen_t len = sizeof(address);
    char url[64];
    pthread_t thread;
    inet_pton(AF_INET, host, &address.sin_addr);
    server->fd = socket(AF_INET, SOCK_STREAM, 0);
    cr_assert_eq(bind(server->fd, (struct sockaddr *)&address, len), 0);
    cr_assert_eq(listen(server->fd, 1), 0);
    cr_assert_eq(getsockname(server->fd, (struct sockaddr *)&address, &len), 0);
    cr_assert_eq(pthread_create(&thread, NULL, serve, server), 0);
    snprintf(url, sizeof(url), "smtp://%s:%u", host, ntohs(address.sin_port));
    const struct mail mail = {.server = url,
                              .from = "chat@example.org",
                              .to = "zoe@example.org",
                              .subject = "Hello",
                              .text = "One\n.\nTwo\n",
                              .now_ms = 1790000000000,
                              .id = 1};
    int rv = mail_send(&mail, why);
    pthread_join(thread, NULL);
    close(server->fd);
    return rv;
}

Test(mail, a_server_on_this_machine_gets_it_as_it_is)
{
    struct server server = {.heard = ""};
    char why[MAIL_WHY_BYTES] = "";
    cr_expect_eq(send_by(&server, "127.0.0.1", why), 0, "%s", why);
    cr_expect_not_null(strstr(server.heard, "RCPT TO:<zoe@example.org>\r\n"));
    cr_expect_not_null(strstr(server.heard, "Date: Mon, 21 Sep 2026 14:13:20 +0000\r\n"));
    cr_expect_not_null(strstr(server.heard, "\r\n\r\nOne\r\n..\r\nTwo\r\n.\r\n"));
}

Test(mail, a_server_elsewhere_gets_nothing_without_tls)
{
    struct server server = {.heard = ""};
    char why[MAIL_WHY_BYTES] = "";
    cr_expect_eq(send_by(&server, "127.0.0.2", why), -1);
    cr_expect_neq(strlen(why), 0);
    cr_expect_null(strstr(server.heard, "MAIL"), "%s", server.heard);
}
