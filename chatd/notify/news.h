/* chatd/notify/news.h -- a message that somebody may want to be told of, from the feed until the
 * last provider has it or does not want it.
 *
 * Thread: the worker's. */
#ifndef CHATD_NOTIFY_NEWS_H_
#define CHATD_NOTIFY_NEWS_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/schema.h"

/* In JSON they take twice that at most: with the rest less than the 4 KB of a notice. */
enum {
    NEWS_TEXT_BYTES_MAX = 1000, /* Of what was said: notices show less. */
    NEWS_NAME_BYTES_MAX = 256,  /* Of a name, and of a title. */
};

/* What the feed gave together: once everybody was told, or could not be at first, more comes. */
struct batch {
    unsigned uses;
    void (*over)(void *arg);
    void *arg; /* NULL: nobody waits for it any more. */
};
static inline void batch_use(struct batch *batch)
{
    batch->uses++;
}
void batch_release(struct batch *batch);

struct news {
    unsigned uses;
    struct batch *batch;
    struct news *prev, *next; /* Of those that the feed gave together. */
    bool withdrawal;          /* No message: the chat was read up to seq. It has no batch. */
    seq_t seq;
    int64_t time_ms;
    struct buf tags;              /* As struct record_view has them. */
    struct buf name, title, text; /* Who said where what; empty: it is not shown. */
    struct buf notice;            /* What browsers are told: JSON text. */
    char chat[CHAT_BYTES_MAX], by[ID_BYTES_MAX];
    uint8_t chat_len, by_len;
};

static inline struct slice news_chat(const struct news *news)
{
    return (struct slice){news->chat, news->chat_len};
}
static inline struct slice news_by(const struct news *news)
{
    return (struct slice){news->by, news->by_len};
}

/* NULL: a record that is no news: no message, an erased one, or one that was imported. */
struct news *news_make(struct slice chat, const struct record_view *record);
/* It says what this edit of it says. Before news_write. */
void news_edit(struct news *news, const struct record_view *edit);
struct news *news_withdrawal(struct slice chat, seq_t seq);
static inline void news_use(struct news *news)
{
    news->uses++;
}
void news_release(struct news *news);
/* It mentions user, or everybody. */
bool news_mentions(const struct news *news, struct slice user);

/* Write the notice, once. name: the author's; title: the group's; empty: there is none. */
void news_write(struct news *news, enum org_notices shown, struct slice name, struct slice title);

#endif /* CHATD_NOTIFY_NEWS_H_ */
