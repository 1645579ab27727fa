/* chatd/notify/digest_text.c -- see digest_text.h. */
#include "chatd/notify/digest_text.h"

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

static void put(struct buf *out, const char *before, struct slice text)
{
    buf_str(out, before);
    buf_put(out, text.data, text.len);
}

/* A chat's id may name people: without names there is no link either. */
void summary_text_add(struct summary_text *text, const struct news *news, uint64_t unread_count)
{
    struct buf *out = &text->chats;
    char number[NUMBER_BYTES_MAX];
    text->chats_count++;
    if (news->name.len == 0) return;
    put(out, "From ", buf_bytes(&news->name));
    if (news->title.len > 0) put(out, " in ", buf_bytes(&news->title));
    if (unread_count > 1) put(out, ", unread messages: ", number_text(unread_count, 10, number));
    for (size_t i = 0; i < news->text.len; i++) {
        uint8_t byte = news->text.data[i];
        if (i == 0 || byte == '\n') buf_put(out, "\n> ", 3);
        if (byte != '\n') buf_u8(out, byte);
    }
    put(out, "\n", slice_str(text->page));
    put(out, "/#chat=", news_chat(news));
    put(out, "&s=", number_text(news->seq, 10, number));
    buf_put(out, "\n\n", 2);
}

struct slice summary_text_end(struct summary_text *text, unsigned more_count,
                              struct slice unsubscribe)
{
    struct buf *out = &text->whole;
    char number[NUMBER_BYTES_MAX];
    unsigned count = text->chats_count + more_count;
    put(out, "While you were away, there were messages for you in ",
        number_text(count, 10, number));
    put(out, count == 1 ? " chat at\n" : " chats at\n", slice_str(text->page));
    put(out, "\n\n", buf_bytes(&text->chats));
    put(out, "-- \nThere is no other summary until you have been back. To get none at all:\n",
        unsubscribe);
    buf_u8(out, '\n');
    return buf_bytes(out);
}

void summary_text_free(struct summary_text *text)
{
    buf_free(&text->chats);
    buf_free(&text->whole);
}
