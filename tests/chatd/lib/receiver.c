/* tests/chatd/lib/receiver.c -- see receiver.h. */
#include "tests/chatd/lib/receiver.h"

#include <arpa/inet.h>
#include <criterion/criterion.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { WAIT_MS = 60000 };

void receiver_open(struct receiver *receiver)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t len = sizeof(address);
    *receiver =
        (struct receiver){.listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), .fd = -1};
    cr_assert_eq(bind(receiver->listener, (struct sockaddr *)&address, len), 0);
    cr_assert_eq(listen(receiver->listener, 16), 0);
    cr_assert_eq(getsockname(receiver->listener, (struct sockaddr *)&address, &len), 0);
    receiver->port = ntohs(address.sin_port);
}

void receiver_close(struct receiver *receiver)
{
    if (receiver->fd >= 0) close(receiver->fd);
    close(receiver->listener);
    buf_free(&receiver->heard);
}

static void await(int fd, int wait_ms)
{
    struct pollfd waits = {.fd = fd, .events = POLLIN};
    cr_assert_eq(poll(&waits, 1, wait_ms), 1, "nobody asks");
}

/* Whether the whole request has arrived. The buffer is already NUL-terminated. */
static bool request_complete(struct receiver *receiver)
{
    const char *text = (const char *)receiver->heard.data;
    char *end = strstr(text, "\r\n\r\n"), *length = strcasestr(text, "\r\ncontent-length:");
    if (end == NULL) return false;
    size_t bytes = length == NULL ? 0 : strtoul(length + strlen("\r\ncontent-length:"), NULL, 10);
    receiver->body = end + 4;
    return receiver->heard.len - (size_t)(receiver->body - text) >= bytes;
}

static void accept_client(struct receiver *receiver, int wait_ms)
{
    await(receiver->listener, wait_ms);
    receiver->fd = accept(receiver->listener, NULL, NULL);
    receiver->heard.len = 0;
}

static void read_more(struct receiver *receiver)
{
    struct buf *heard = &receiver->heard;
    char bytes[4096];
    await(receiver->fd, WAIT_MS);
    ssize_t got = read(receiver->fd, bytes, sizeof(bytes));
    cr_assert_gt(got, 0);
    buf_put(heard, bytes, (size_t)got);
    buf_u8(heard, 0);
    heard->len--;
}

void receiver_take(struct receiver *receiver)
{
    accept_client(receiver, receiver->answer == NULL ? WAIT_MS : -1);
    do
        read_more(receiver);
    while (!request_complete(receiver));
}

const char *receiver_take_email(struct receiver *receiver, int wait_ms)
{
    /* The greeting, and the replies to EHLO, MAIL, RCPT, DATA and the message. */
    static const int CODES[] = {220, 250, 250, 250, 354, 250};
    accept_client(receiver, wait_ms);
    for (size_t i = 0; i < ARRAY_COUNT(CODES); i++) {
        const char *end = CODES[i] == 354 ? "\r\n.\r\n" : "\r\n";
        size_t from = receiver->heard.len;
        cr_assert_gt(dprintf(receiver->fd, "%d OK\r\n", CODES[i]), 0);
        do
            read_more(receiver);
        while (strstr((const char *)receiver->heard.data + from, end) == NULL);
    }
    receiver_write(receiver, "221 Bye\r\n");
    return (const char *)receiver->heard.data;
}

void receiver_answer(struct receiver *receiver, int status, const char *body)
{
    char text[1024];
    snprintf(text, sizeof(text),
             "HTTP/1.1 %d X\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s", status,
             strlen(body), body);
    receiver_write(receiver, text);
}

void receiver_write(struct receiver *receiver, const char *text)
{
    cr_assert_eq(write(receiver->fd, text, strlen(text)), (ssize_t)strlen(text));
    close(receiver->fd);
    receiver->fd = -1;
}

static void *serve(void *arg)
{
    struct receiver *receiver = arg;
    for (;;) {
        receiver_take(receiver);
        receiver_answer(receiver, 200, receiver->answer);
    }
    return NULL;
}

void receiver_serve(struct receiver *receiver, const char *body)
{
    pthread_t thread;
    receiver->answer = body;
    cr_assert_eq(pthread_create(&thread, NULL, serve, receiver), 0);
    pthread_detach(thread);
}

char *receiver_field(const struct receiver *receiver, const char *name)
{
    char start[80]; /* A short name can also occur in a random token. */
    snprintf(start, sizeof(start), "\n%s: ", name);
    const char *at = strcasestr((const char *)receiver->heard.data, start);
    if (at == NULL || at > receiver->body) return mem_string(slice_str(""));
    at += strlen(start);
    return mem_string((struct slice){at, strcspn(at, "\r")});
}
