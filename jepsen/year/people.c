/* jepsen/year/people.c -- see people.h. Messages are sent one at a time, and retried until
 * acknowledged. */
#include "jepsen/year/people.h"

#include "jepsen/load/device.h"

enum { SEND_TIMEOUT_S = 30 };

struct person {
    struct device *device;
    struct ask ask;
    const char *user, *chat;
    unsigned count, sent_count;
    bool asking;
};

static void send_done(struct ask *ask, json_t *ok, json_t *err)
{
    struct person *person = CONTAINER_OF(ask, struct person, ask);
    (void)err;
    person->asking = false;
    person->sent_count += ok != NULL;
}

static bool has_sent_all(void *arg)
{
    struct person *person = arg;
    unsigned n = person->sent_count + 1;
    if (person->sent_count == person->count) return true;
    if (!person->asking)
        person->asking =
            device_ask(person->device, &person->ask, "send",
                       "\"c\":\"%s\",\"n\":%u,\"k\":\"msg\",\"b\":{\"text\":\"%s says %u.\"}",
                       person->chat, n, person->user, n);
    return false;
}

void user_send_messages(struct site *site, struct load *load, const char *user, const char *chat,
                        unsigned count)
{
    static const struct device_handlers HANDLERS = {0};
    struct person person = {.ask.done = send_done, .user = user, .chat = chat, .count = count};
    if (site_failed(site)) return;
    person.device = device_open(load, user, "phone", &HANDLERS, NULL);
    if (!site_wait(site, has_sent_all, &person, SEND_TIMEOUT_S))
        site_fail(site, "%s cannot send to %s", user, chat);
    device_close(person.device);
}
