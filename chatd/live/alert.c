/* chatd/live/alert.c -- see alert.h. Calls call.c and the log client. */
#include "chatd/live/alert.h"

#include "chatd/chat/push_message.h"
#include "chatd/db/schema.h"
#include "chatd/db/user_codec.h"
#include "chatd/worker.h"

/* Push {"me":{"ver":..,"reports":true}} to the user's sessions when the reports change. */
static void alert_head(void *arg, const struct stream_head *head)
{
    struct person *person = arg;
    if (head->version <= person->alert.version) return;
    person->alert.version = head->version;
    struct buf out = push_message_begin("me");
    out_key_uint(&out, "ver", person->profile);
    out_key_bool(&out, "reports", true);
    out_object_end(&out);
    out_object_end(&out);
    for (struct session *s = person->sessions; s != NULL; s = s->next_own)
        session_say(s, &out);
    buf_free(&out);
}

/* The subscription to REPORTS_STREAM has ended. Alerts resume when the user's stream is reloaded
 * and alert_rank runs again. */
static void alert_ended(void *arg, int err)
{
    (void)err;
    alert_close(arg);
}

void alert_rank(struct person *person, const struct item_view *item)
{
    static const struct tail_handlers TAIL = {.head = alert_head, .ended = alert_ended};
    const struct tail_position from = {0, 0};
    if (item->dropped || !slice_equal(item->value, slice_str(RANK_ADMIN)))
        alert_close(person);
    else if (person->alert.tail == NULL)
        person->alert.tail = client_tail_open(person->worker->client, slice_str(REPORTS_STREAM),
                                              TAIL_HEADS, from, false, &TAIL, person);
}

void alert_close(struct person *person)
{
    if (person->alert.tail != NULL) client_tail_close(person->alert.tail);
    person->alert.tail = NULL;
}
