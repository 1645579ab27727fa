/* chatd/live/sends.c -- see sends.h. Calls the requests that wait, nothing else. */
#include "chatd/live/sends.h"

void sends_add(struct sends *sends, struct sending *sending)
{
    struct sending **end = &sends->first;
    CHECK(!sending->queued && !sending->decided);
    while (*end != NULL)
        end = &(*end)->next;
    *end = sending;
    sending->queued = true;
    sends->count++;
}

static void go(struct sending *sending)
{
    sending->gone = true;
    sending->go(sending);
}

/* Those that can go, up to the first that is not ready. One that was refused before it went holds
 * up nobody. */
static void go_on(struct sends *sends)
{
    struct sending *sending = sends->first;
    for (; sending != NULL && (sending->ready || sending->decided); sending = sending->next)
        if (!sending->gone && !sending->decided) go(sending);
}

void sends_ready(struct sends *sends, struct sending *sending)
{
    CHECK(!sending->ready && !sending->decided);
    sending->ready = true;
    if (!sending->queued || sends == NULL)
        go(sending);
    else
        go_on(sends);
}

void sends_decided(struct sends *sends, struct sending *sending)
{
    CHECK(!sending->decided);
    sending->decided = true;
    if (!sending->queued || sends == NULL) {
        sending->tell(sending);
        return;
    }
    while ((sending = sends->first) != NULL && sending->decided) {
        sends->first = sending->next;
        sends->count--;
        sending->tell(sending);
    }
    go_on(sends);
}

void sends_used(struct sends *sends, uint64_t n)
{
    if (n > sends->n) sends->n = n;
}

void sends_close(struct sends *sends)
{
    for (struct sending *sending = sends->first, *next; sending != NULL; sending = next) {
        next = sending->next;
        sending->queued = false;
        if (sending->decided)
            sending->tell(sending);
        else if (sending->ready && !sending->gone)
            go(sending);
    }
    *sends = (struct sends){0};
}
