/* chatd/slack/emoji.c -- see emoji.h.
 *
 * A skin tone is :wave::skin-tone-2: in Slack, and :wave_light_skin_tone: in Mattermost. */
#include "chatd/slack/emoji.h"

#include <stdlib.h>

#include "log/base/bytes.h"

static const struct {
    const char *slack, *mattermost, *sign;
} TONES[] = {{":skin-tone-3:", "_medium_light_skin_tone", "\U0001f3fc"},
             {":skin-tone-5:", "_medium_dark_skin_tone", "\U0001f3fe"},
             {":skin-tone-2:", "_light_skin_tone", "\U0001f3fb"},
             {":skin-tone-4:", "_medium_skin_tone", "\U0001f3fd"},
             {":skin-tone-6:", "_dark_skin_tone", "\U0001f3ff"}};

static int name_order(const void *name, const void *row)
{
    return slice_compare(*(const struct slice *)name,
                         slice_str(((const struct emoji_name *)row)->name));
}

/* The tone stands behind the first character, in place of a variation selector. */
static void put_sign(const char *sign, const char *tone, struct buf *out)
{
    static const char SELECTOR[] = "\ufe0f";
    size_t first = 1;
    while ((sign[first] & 0xc0) == 0x80)
        first++;
    buf_put(out, sign, first);
    buf_str(out, tone);
    sign += first;
    if (tone[0] != '\0' && starts_with(sign, SELECTOR)) sign += strlen(SELECTOR);
    buf_str(out, sign);
}

size_t emoji_put(const char *text, struct buf *out)
{
    if (text[0] != ':') return 0;
    struct slice name = {text + 1, strspn(text + 1, "abcdefghijklmnopqrstuvwxyz0123456789_+-")};
    size_t taken = name.len + 2;
    const char *tone = "";
    if (text[name.len + 1] != ':') return 0;
    for (size_t i = 0; i < ARRAY_COUNT(TONES) && tone[0] == '\0'; i++) {
        size_t ending = strlen(TONES[i].mattermost);
        if (starts_with(text + taken, TONES[i].slack)) {
            taken += strlen(TONES[i].slack);
            tone = TONES[i].sign;
        } else if (name.len > ending &&
                   memcmp(text + 1 + name.len - ending, TONES[i].mattermost, ending) == 0) {
            name.len -= ending;
            tone = TONES[i].sign;
        }
    }
    const struct emoji_name *found =
        bsearch(&name, EMOJI_NAMES, EMOJI_NAMES_COUNT, sizeof(EMOJI_NAMES[0]), name_order);
    if (found == NULL) return 0;
    put_sign(found->sign, tone, out);
    return taken;
}

char *emoji_reaction(const char *name)
{
    struct buf text = {0}, sign = {0};
    buf_u8(&text, ':');
    buf_str(&text, name);
    buf_put(&text, ":", 2);
    bool known = emoji_put((const char *)text.data, &sign) > 0;
    char *reaction = mem_string(buf_bytes(known ? &sign : &text));
    buf_free(&text);
    buf_free(&sign);
    return reaction;
}
