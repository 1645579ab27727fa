/* admin/dev/demo_unread.c -- see demo_unread.h. The text is model-written. */
#include "admin/dev/demo_unread.h"

#include <poll.h>

#include "admin/dev/demo.h"
#include "admin/dev/demo_archive.h"
#include "chatd/net/outgoing.h"
#include "chatd/proto/ids.h"
#include "chatd/proto/out.h"

/* A front-end may listen before it has reached the log store. */
enum { ATTEMPTS_MAX = 50, RETRY_MS = 200 };

enum person { PRIYA, MARCUS, SOFIA, KENJI, AMARA, LENA, OMAR, TOM }; /* As in DEMO_PEOPLE. */
enum kind { MESSAGE, MENTION, REPLY, REACTION };

static const struct post {
    const char *channel; /* NULL for the sender's direct chat with Priya. */
    enum person sender;
    enum kind kind; /* A reply or a reaction refers to the first post. */
    const char *text;
} POSTS[] = {
    {"launch-harbor", PRIYA, MESSAGE, "Last call: does anything still block the launch?"},
    {"launch-harbor", OMAR, REACTION, "\U0001F680"},
    {"launch-harbor", SOFIA, REPLY,
     "Nothing on the backend. Shall I turn on the new stations **tonight**, or tomorrow at 6?"},
    {"launch-harbor", TOM, MENTION,
     "@Priya Raman the announcement is drafted. Can you read it before 4?"},
    {"engineering", KENJI, MESSAGE, "App 4.2 has passed the review in both stores."},
    {"engineering", SOFIA, MESSAGE, "Great. I will roll it out to 10% of riders first."},
    {NULL, MARCUS, MESSAGE, "The mayor wants to join the first ride. Is Friday at 10 realistic?"},
    {NULL, AMARA, MESSAGE,
     "Two options for the welcome screen:\n1. Start with the map\n2. Start with a free ride"},
    {NULL, AMARA, MESSAGE, "Which one should I finish?"},
};

/* POST `body` to the first front-end as `user`, and set *seq to the seq of the new event. */
static int send_as(const struct dev *dev, struct slice user, struct slice body, seq_t *seq)
{
    struct task *task = dev->cli->link->task;
    struct buf *token = task_buf(task);
    bool https = dev->options->https;
    if (dev_token(dev, user, token) != 0) return cli_fail(EXIT_FAILED, "cannot sign a token");
    struct slice bearer =
        task_format(task, "Authorization: Bearer %.*s", (int)token->len, (const char *)token->data);
    struct slice url = task_format(task, "http%s://127.0.0.1:%llu/v1/send", https ? "s" : "",
                                   dev_front_port(dev, 1));
    const char *headers[] = {bearer.data, "Content-Type: application/json", NULL};
    const char *ca_file = https ? task_format(task, "%s/https/ca.pem", dev->dir).data : NULL;
    for (unsigned attempt = 1;; attempt++) {
        struct outgoing_request request = {.reach = &EGRESS_ALL,
                                           .url = url.data,
                                           .headers = headers,
                                           .body = body,
                                           .ca_file = ca_file};
        outgoing_perform(&request);
        struct slice answer = task_copy(task, buf_bytes(&request.answer));
        buf_free(&request.answer);
        if (request.status == 200) {
            json_t *ok = json_loads(answer.data, 0, NULL);
            *seq = (seq_t)json_integer_value(json_object_get(ok, "s"));
            json_decref(ok);
            return 0;
        }
        if ((request.status < 500 && request.status != 429) || attempt == ATTEMPTS_MAX)
            return cli_fail(EXIT_FAILED, "cannot send the sample messages: %s",
                            request.status < 0 ? request.why : (const char *)answer.data);
        (void)poll(NULL, 0, RETRY_MS);
    }
}

static void write_fields(struct buf *out, const struct post *post, struct slice reader, seq_t first)
{
    bool reaction = post->kind == REACTION;
    out_key_string(out, "k", slice_str(reaction ? "react" : "msg"));
    if (reaction || post->kind == REPLY) out_key_uint(out, reaction ? "re" : "th", first);
    out_key(out, "b");
    out_object(out);
    out_key_string(out, reaction ? "e" : "text", slice_str(post->text));
    out_object_end(out);
    if (post->kind != MENTION) return;
    out_key(out, "ment");
    out_array(out);
    out_string(out, reader);
    out_array_end(out);
}

static int send_post(const struct dev *dev, size_t index, seq_t *first)
{
    const struct post *post = &POSTS[index];
    struct cli_link *link = dev->cli->link;
    struct slice reader, sender, chat;
    char direct[CHAT_BYTES_MAX];
    seq_t later;
    int rv = demo_user(link, PRIYA, &reader);
    if (rv == 0) rv = demo_user(link, post->sender, &sender);
    if (rv == 0 && post->channel != NULL) rv = demo_channel(link->task, post->channel, &chat);
    if (rv != 0) return rv;
    struct buf *body = task_buf(link->task);
    out_object(body);
    out_key_string(body, "c", post->channel != NULL ? chat : chat_direct(sender, reader, direct));
    out_key_string(body, "key", task_format(link->task, "demo-%zu", index));
    write_fields(body, post, reader, *first);
    out_object_end(body);
    return send_as(dev, sender, buf_bytes(body), index == 0 ? first : &later);
}

int demo_send_unread(const struct dev *dev)
{
    seq_t first = 0;
    int rv = cli_connect(dev->cli);
    for (size_t i = 0; i < ARRAY_COUNT(POSTS) && rv == 0; i++)
        rv = send_post(dev, i, &first);
    cli_disconnect(dev->cli);
    return rv;
}
