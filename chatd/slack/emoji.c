/* chatd/slack/emoji.c -- see emoji.h.
 *
 * A skin tone is written :wave::skin-tone-2: in Slack, and :wave_light_skin_tone: in Mattermost. An
 * emoji that shows two people can have two tones, as in :handshake::skin-tone-2-5:. */
#include "chatd/slack/emoji.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/slack/chars.h"

enum { NAME_BYTES_MAX = 100 }; /* Slack's limit. */

static int name_order(const void *name, const void *row)
{
    return strcmp(name, ((const struct emoji_name *)row)->name);
}

static const char *lookup(struct slice name, struct slice tones)
{
    char key[NAME_BYTES_MAX + sizeof(":2-6")];
    snprintf(key, sizeof(key), "%.*s%s%.*s", (int)name.len, (const char *)name.data,
             tones.len > 0 ? ":" : "", (int)tones.len, (const char *)tones.data);
    const struct emoji_name *row =
        bsearch(key, EMOJI_NAMES, EMOJI_NAMES_COUNT, sizeof(EMOJI_NAMES[0]), name_order);
    return row == NULL ? NULL : row->emoji;
}

/* Remove one Mattermost skin tone suffix from `name`, and return Slack's digit for that tone.
 * Returns 0 if there is no such suffix. */
static char take_tone_suffix(struct slice *name)
{
    static const char *const SUFFIXES[] = {"3_medium_light_skin_tone", "5_medium_dark_skin_tone",
                                           "2_light_skin_tone", "4_medium_skin_tone",
                                           "6_dark_skin_tone"};
    for (size_t i = 0; i < ARRAY_COUNT(SUFFIXES); i++) {
        size_t bytes = strlen(SUFFIXES[i] + 1);
        if (name->len <= bytes || !slice_is(slice_from(*name, name->len - bytes), SUFFIXES[i] + 1))
            continue;
        name->len -= bytes;
        return SUFFIXES[i][0];
    }
    return 0;
}

size_t emoji_find(struct slice text, const char **emoji)
{
    size_t end = 1;
    *emoji = NULL;
    while (end <= NAME_BYTES_MAX &&
           (is_alnum(byte_at(text, end)) || is_one_of(byte_at(text, end), "_+-")))
        end++;
    if (byte_at(text, 0) != ':' || end == 1 || byte_at(text, end) != ':') return 0;
    struct slice name = slice_range(text, 1, end++), rest;

    char first = 0, second = 0;
    if (slice_after(slice_from(text, end), ":skin-tone-", &rest)) {
        size_t digits = byte_at(rest, 1) == '-' ? 3 : 1;
        if (byte_at(rest, digits) == ':') {
            first = byte_at(rest, 0);
            second = byte_at(rest, digits - 1);
            end += strlen(":skin-tone-:") + digits;
        }
    } else {
        second = take_tone_suffix(&name);
        first = take_tone_suffix(&name);
    }
    char tones[] = {first, '-', second};
    if (second != 0)
        *emoji = lookup(name, first == 0 || first == second ? (struct slice){tones + 2, 1}
                                                            : (struct slice){tones, 3});
    if (*emoji == NULL) *emoji = lookup(name, slice_str(""));
    return end;
}

char *emoji_reaction(const char *name)
{
    struct buf text = {0};
    const char *emoji;
    buf_printf(&text, ":%s:", name);
    (void)emoji_find(buf_bytes(&text), &emoji);
    char *result = mem_string(emoji != NULL ? slice_str(emoji) : buf_bytes(&text));
    buf_free(&text);
    return result;
}

/* Return the row of the longest emoji that `text` starts with, or NULL. */
static const struct emoji_name *longest_emoji(struct slice text)
{
    const struct emoji_name *found = NULL;
    size_t first = 0;
    for (size_t len = 1; len <= text.len; len++) {
        for (size_t end = EMOJI_ROWS_COUNT; first < end;) {
            size_t middle = (first + end) / 2;
            if (strncmp(EMOJI_NAMES[EMOJI_ROWS[middle]].emoji, text.data, len) < 0)
                first = middle + 1;
            else
                end = middle;
        }
        if (first == EMOJI_ROWS_COUNT) break;
        const struct emoji_name *row = &EMOJI_NAMES[EMOJI_ROWS[first]];
        if (strlen(row->emoji) < len || memcmp(row->emoji, text.data, len) != 0) break;
        if (row->emoji[len] == '\0') found = row;
    }
    return found;
}

size_t emoji_to_name(struct slice text, struct buf *out)
{
    static const char AS_EMOJI[] = "\ufe0f"; /* Many keyboards add it where it is redundant. */
    bool is_ascii = text.len < 2 || (((const uint8_t *)text.data)[1] & 0x80) == 0;
    const struct emoji_name *row = is_ascii ? NULL : longest_emoji(text);
    if (row == NULL) return 0;
    struct slice tone = slice_str(row->name), name = slice_split(&tone, ':');
    buf_printf(out, ":%.*s:", (int)name.len, (const char *)name.data);
    if (tone.len > 0) buf_printf(out, ":skin-tone-%s:", (const char *)tone.data);
    size_t len = strlen(row->emoji);
    return len + (slice_starts(slice_from(text, len), AS_EMOJI) ? strlen(AS_EMOJI) : 0);
}

void emoji_reaction_name(struct slice emoji, struct buf *out)
{
    struct buf name = {0};
    if (emoji_to_name(emoji, &name) == emoji.len) emoji = buf_bytes(&name);
    bool has_colons = emoji.len > 2 && slice_starts(emoji, ":");
    buf_append(out, has_colons ? slice_range(emoji, 1, emoji.len - 1) : emoji);
    buf_free(&name);
}
