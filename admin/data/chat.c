/* admin/data/chat.c -- parley token, chat tail, chat post: chat from the operator's side. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/cli/audit.h"
#include "admin/cli/terminal.h"
#include "chatd/client/auth.h"
#include "chatd/db/chat_codec.h"
#include "chatd/proto/out.h"

enum {
    TTL_DEFAULT_S = 86400,
    LIMIT_DEFAULT = 20,
    PAGE_BYTES = 900 * 1024,
    WAIT_MS = 15000,
    FOLLOW_S = 24 * 3600,
};

int command_token(struct cli *cli)
{
    struct buf token = {0};
    char *secret = NULL, here[] = "data";
    const char *why;
    if (cli->dir[0] == '\0' && cli->secret[0] == '\0' && cli_set_dir(cli->dir, here, &why) != 0)
        return cli_fail(EXIT_USAGE, "%s", why);
    int rv = cli_read_secret(cli->secret, cli->dir, &secret);
    if (rv != 0) return rv;
    struct env_uv *uv;
    if (env_uv_create(NULL, &uv) != 0) {
        free(secret);
        return cli_fail(EXIT_FAILED, "the system gives no event loop");
    }
    const char *unfit = auth_judge_secret(slice_str(secret));
    if (unfit != NULL) {
        free(secret);
        return cli_fail(EXIT_USAGE, "%s: %s", cli->secret[0] == '\0' ? cli->dir : cli->secret,
                        unfit);
    }
    uint64_t ttl_s = cli->ttl_s == 0 ? TTL_DEFAULT_S : cli->ttl_s;
    int64_t now_ms = env_wall_ms(env_uv_env(uv));
    char jti[20];
    snprintf(jti, sizeof(jti), "%llx", (unsigned long long)env_random(env_uv_env(uv)));
    struct auth_grant grant = {.user = slice_str(cli->words[0]),
                               .exp_ms = now_ms + (int64_t)ttl_s * 1000,
                               .iat_ms = now_ms,
                               .issuer = cli->issuer[0] == '\0' ? NULL : cli->issuer,
                               .audience = cli->audience[0] == '\0' ? NULL : cli->audience,
                               .jti = jti};
    env_uv_destroy(uv);
    int err = auth_sign(&grant, slice_str(secret), &token);
    free(secret);
    if (err != 0)
        return cli_fail(EXIT_USAGE,
                        "a user id is 1-64 of A-Za-z0-9._@+=|:~-, the first a letter or digit");
    printf("%.*s\n", (int)token.len, (const char *)token.data);
    buf_free(&token);
    return EXIT_FINE;
}

/* 0, or an exit code after its message: the first word names no chat. */
static int chat_named(const struct cli *cli)
{
    if (chat_parse(slice_str(cli->words[0]), NULL, NULL) != CHAT_INVALID) return 0;
    return cli_fail(EXIT_USAGE, "%.80s is no chat: c/<id>, or d/<a>/<b> for two users in order",
                    cli->words[0]);
}

/* ---- chat tail ---- */

struct tailing {
    struct cli *cli;
    struct cli_link link;
    struct client_query query; /* One page. */
    struct buf rows;           /* Of all pages, latest first. */
    uint32_t rows_count;
    bool done;
    int err;
};

static void print_record(struct tailing *tailing, const struct record_view *record)
{
    struct buf out = {0};
    struct slice chat = slice_str(tailing->cli->words[0]);
    if (tailing->cli->json) {
        if (event_write(&out, chat, record, true)) {
            terminal_json_text(buf_bytes(&out));
            putchar('\n');
        }
    } else {
        struct slice user = event_user(record), body = event_body(record);
        const char *name = event_name(record->kind);
        printf("%6llu  %-12.*s %-6s ", (unsigned long long)record->seq, (int)user.len,
               (const char *)user.data, name == NULL ? "?" : name);
        terminal_json_text(body);
        putchar('\n');
    }
    if (fflush(stdout) != 0) tailing->done = true; /* Nobody reads it any more. */
    buf_free(&out);
}

/* A page is bounded in bytes too: ask until there are as many as are wanted. */
static void tail_read(struct client_query *request, int err)
{
    struct tailing *tailing = CONTAINER_OF(request, struct tailing, query);
    struct store_query *query = &request->query;
    struct reader r = reader_of(buf_bytes(&query->rows));
    struct record_view record = {0};
    while (err == 0 && reader_left(&r) > 0 && !r.failed)
        record_decode(&r, &record);
    if (err == 0) {
        buf_put(&tailing->rows, query->rows.data, query->rows.len);
        tailing->rows_count += query->rows_count;
        query->limit_count -= query->rows_count;
        if (query->more && query->limit_count > 0 && record.seq > 1) {
            query->from = record.seq - 1;
            client_query(tailing->link.client, request);
            return;
        }
    }
    tailing->err = err;
    tailing->done = true;
}

static void print_rows(struct tailing *tailing)
{
    struct record_view *records = mem_alloc(tailing->rows_count * sizeof(*records));
    struct reader r = reader_of(buf_bytes(&tailing->rows));
    uint32_t count = 0;
    for (; count < tailing->rows_count; count++) {
        record_decode(&r, &records[count]);
        if (r.failed) break;
    }
    while (count > 0)
        print_record(tailing, &records[--count]); /* They came latest first. */
    free(records);
}

static void tail_record(void *arg, const struct record_view *record)
{
    print_record(arg, record);
}

static void tail_ended(void *arg, int err)
{
    struct tailing *tailing = arg;
    tailing->err = err;
    tailing->done = true;
}

/* The other end of the pipe was closed. */
static bool reader_gone(void)
{
    struct pollfd out = {.fd = STDOUT_FILENO};
    return poll(&out, 1, 0) > 0 && (out.revents & POLLERR) != 0;
}

int command_chat_tail(struct cli *cli)
{
    static const struct tail_handlers HANDLERS = {.record = tail_record, .ended = tail_ended};
    struct tailing tailing = {.cli = cli};
    struct audit *audit;
    int rv = chat_named(cli);
    if (rv == 0) rv = cli_open(cli, &tailing.link, true);
    if (rv != 0) return rv;
    rv = record_begin(cli, &tailing.link, "chat.tail", cli->words[0], "", &audit);
    if (rv != 0) {
        cli_close(&tailing.link);
        return rv;
    }
    tailing.query = (struct client_query){
        .query = {.kind = STORE_RECORDS,
                  .stream = slice_str(cli->words[0]),
                  .backwards = true,
                  .limit_count = cli->limit == 0 ? LIMIT_DEFAULT : (uint32_t)cli->limit,
                  .limit_bytes = PAGE_BYTES},
        .done = tail_read,
    };
    client_query(tailing.link.client, &tailing.query);
    (void)cli_run(&tailing.link, &tailing.done, WAIT_MS);
    record_end(&tailing.link, audit, tailing.err);
    if (tailing.err == 0) print_rows(&tailing);
    if (tailing.err == 0 && cli->follow) {
        struct tail_position from = {tailing.query.query.head.last,
                                     tailing.query.query.head.version};
        struct client_tail *tail = client_tail_open(tailing.link.client, slice_str(cli->words[0]),
                                                    TAIL_ALL, from, false, &HANDLERS, &tailing);
        tailing.done = false;
        for (unsigned s = 0; s < FOLLOW_S && !tailing.done && !reader_gone(); s++)
            (void)cli_run(&tailing.link, &tailing.done, 1000);
        client_tail_close(tail);
    }
    buf_free(&tailing.query.query.rows);
    buf_free(&tailing.rows);
    cli_close(&tailing.link);
    if (tailing.err == ERR_NO_STREAM)
        return cli_fail(EXIT_FAILED, "%s: no such chat", cli->words[0]);
    return tailing.err == 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s", err_text(tailing.err));
}

/* ---- chat post ---- */

struct posting {
    struct client_txn request;
    struct outcome outcome;
    bool done;
    int err;
};

static void post_done(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct posting *posting = CONTAINER_OF(request, struct posting, request);
    (void)after_ms;
    posting->err = err;
    if (err == 0) posting->outcome = *outcome;
    posting->done = true;
}

static void post(struct cli_link *link, struct posting *posting, const struct txn *txn)
{
    posting->request = (struct client_txn){.txn = txn, .done = post_done};
    client_txn(link->client, &posting->request);
    if (!cli_run(link, &posting->done, WAIT_MS)) posting->err = ERR_TIMEOUT;
}

/* Said by "operator", who is no member: it counts as unread for all. */
int command_chat_post(struct cli *cli)
{
    struct audit *audit;
    struct cli_link link;
    struct posting posting = {0};
    struct buf body = {0}, payload = {0};
    if (utf8_valid_bytes(slice_str(cli->words[1])) != strlen(cli->words[1]))
        return cli_fail(EXIT_USAGE, "the text is not UTF-8");
    int rv = chat_named(cli);
    if (rv == 0) rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    out_object(&body);
    out_key_string(&body, "text", slice_str(cli->words[1]));
    out_object_end(&body);
    notice_encode(&payload, slice_str("operator"), buf_bytes(&body));
    struct txn_check check = {.kind = TXN_IF_PRESENT, .key = slice_str(CHAT_KIND)};
    struct txn_record record = {
        .kind = EVENT_MSG, .flags = RECORD_COUNTED, .payload = buf_bytes(&payload)};
    struct txn txn = {.stream = slice_str(cli->words[0]),
                      .checks = &check,
                      .checks_count = 1,
                      .records = &record,
                      .records_count = 1};
    rv = record_begin(cli, &link, "chat.post", cli->words[0], "", &audit);
    if (rv == 0) {
        post(&link, &posting, &txn);
        record_end(&link, audit, posting.err == 0 ? posting.outcome.status : posting.err);
    }
    cli_close(&link);
    buf_free(&body);
    buf_free(&payload);
    if (rv != 0) return rv;
    if (posting.err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(posting.err));
    if (posting.outcome.status != 0)
        return cli_fail(EXIT_FAILED, "%s: no such chat", cli->words[0]);
    printf(cli->json ? "{\"seq\":%llu}\n" : "seq %llu\n", (unsigned long long)posting.outcome.last);
    return EXIT_FINE;
}
