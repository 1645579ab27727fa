/* chatd/notify/email/digest_text.c -- see digest_text.h. */
#include "chatd/notify/email/digest_text.h"

#include "chatd/notify/plain_text.h"
#include "log/base/bytes.h"

static void put(struct buf *out, const char *before, struct slice text)
{
    buf_str(out, before);
    buf_append(out, text);
}

static void put_quoted(struct buf *out, const struct news *news)
{
    struct buf text = {0};
    plain_text(buf_bytes(&news->source.markdown), &text);
    if (news->source.cut && text.len > 0) buf_str(&text, "\u2026");
    for (size_t i = 0; i < text.len; i++) {
        if (i == 0 || text.data[i] == '\n') buf_str(out, "\n> ");
        if (text.data[i] != '\n') buf_u8(out, text.data[i]);
    }
    buf_free(&text);
}

void digest_write_chat(struct buf *out, const char *site, const struct news *news,
                       uint64_t unread_count)
{
    /* If names are hidden, omit the whole paragraph. Even the link could reveal them, because a
     * direct chat's id contains user ids. */
    if (news->name.len == 0) return;
    put(out, "From ", buf_bytes(&news->name));
    if (news->title.len > 0) put(out, " in ", buf_bytes(&news->title));
    if (unread_count > 1)
        buf_printf(out, ", unread messages: %llu", (unsigned long long)unread_count);
    put_quoted(out, news);
    buf_printf(out, "\n%s/#chat=", site);
    buf_percent(out, news_chat(news), "/-._~");
    buf_printf(out, "&s=%llu", (unsigned long long)news->message);
    if (news->thread != 0) buf_printf(out, "&th=%llu", (unsigned long long)news->thread);
    buf_str(out, "\n\n");
}

void digest_write(struct buf *out, const char *site, struct slice paragraphs, unsigned chats_count,
                  struct slice unsubscribe_link)
{
    buf_printf(out, "While you were away, you received messages in %u %s at\n%s\n\n", chats_count,
               chats_count == 1 ? "chat" : "chats", site);
    buf_append(out, paragraphs);
    put(out,
        "-- \nYou will not get another digest until you have been back online. To unsubscribe:\n",
        unsubscribe_link);
    buf_u8(out, '\n');
}
