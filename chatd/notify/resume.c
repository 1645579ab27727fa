/* chatd/notify/resume.c -- see resume.h. */
#include "chatd/notify/resume.h"

#include "chatd/notify/excerpt.h"
#include "chatd/notify/push.h"

static void release(void *news)
{
    news_release(news);
}

/* Rebuild a saved notification in *news, which is NULL if the message was deleted. */
static int read_news(struct task *task, const struct worker *worker, const struct retry *retry,
                     struct news **news)
{
    if (retry->withdrawal) {
        *news = news_withdrawal(retry->chat, retry->seq);
        task_defer(task, release, *news);
        return 0;
    }
    if (!worker->org.known) return ERR_BUSY;
    struct excerpt excerpt = {
        .chat = retry->chat, .from = retry->seq, .shown = worker->org.notices};
    int err = excerpt_read_exact(task, &excerpt);
    *news = excerpt.news;
    return err;
}

/* Resume one saved notification or fan-out. Returns false if it must be tried again later. */
static bool resume(struct task *task, struct resumer *resumer, const struct retry *retry)
{
    struct news *news;
    if (retry->from != 0) return fanout_resume(resumer->fanouts, retry->chat);
    if (retry->due_ms + PUSH_OLD_MS <= env_wall_ms(task->env)) {
        resumer->worker->stats.dropped[DROPPED_RETRY]++;
        return true;
    }
    if (!deliveries_have_capacity(resumer->recipients->deliveries, 0, false)) return false;
    /* Start loading the user now, in parallel with reading the message. */
    recipient_load(resumer->recipients, retry->user);
    if (read_news(task, resumer->worker, retry, &news) != 0) return false;
    return news == NULL || !retries_inherited(resumer->retries, retry) ||
           recipient_resend(resumer->recipients, retry, news);
}

static void resume_all(struct task *task, void *arg)
{
    struct resumer *resumer = arg;
    const struct task_block *mark = task_mark(task);
    for (struct retry retry; retries_next(resumer->retries, task, &retry);) {
        if (!resume(task, resumer, &retry))
            retries_postpone(resumer->retries, &retry);
        else if (retries_inherited(resumer->retries, &retry))
            /* No delivery has taken over the saved notification, so discard it. */
            retries_finish(resumer->retries, retry.chat, retry.topic, retry.seq);
        task_free_since(task, mark);
    }
    resumer->tasks_count--;
}

void resume_due(struct resumer *resumer)
{
    if (resumer->tasks_count == RESUME_TASKS_MAX) return;
    resumer->tasks_count++;
    task_start(task_create(&resumer->worker->scheduler), resume_all, resumer);
}
