/* chatd/db/life_cycle/life_cycle.c -- lookups in the table; see life_cycle.h. */
#include "chatd/db/life_cycle/life_cycle.h"

#include "chatd/db/photo.h"
#include "log/base/bytes.h"

static bool is_prefix(const char *pattern)
{
    return pattern[0] == '\0' || pattern[strlen(pattern) - 1] == '/';
}

bool life_cycle_matches(struct slice name, const char *pattern)
{
    return slice_starts(name, pattern) && is_prefix(pattern) == (name.len > strlen(pattern));
}

/* Whether `pattern` matches `name`, and is longer than *best. If so, it becomes *best. */
static bool matches_better(struct slice name, const char *pattern, const char **best)
{
    if (!life_cycle_matches(name, pattern) || (*best != NULL && strlen(*best) >= strlen(pattern)))
        return false;
    *best = pattern;
    return true;
}

const struct stream_kind *stream_kind_of(struct slice stream)
{
    const struct stream_kind *found = NULL;
    const char *best = NULL;
    for (const struct stream_kind *kind = STREAM_KINDS; kind->name != NULL; kind++)
        if (matches_better(stream, kind->name, &best)) found = kind;
    return found;
}

const struct life_cycle *life_cycle_of(const struct stream_kind *kind, struct slice key)
{
    if (kind == NULL) return NULL;
    const struct life_cycle *lists[] = {kind->rows, ANY_STREAM_ROWS}, *found = NULL;
    const char *best = NULL;
    for (size_t i = 0; i < ARRAY_COUNT(lists); i++)
        for (const struct life_cycle *row = lists[i]; row->keys != NULL; row++)
            for (const char *const *pattern = row->keys; *pattern != NULL; pattern++)
                if (matches_better(key, *pattern, &best)) found = row;
    return found;
}

bool stream_kind_is_single(const struct stream_kind *kind)
{
    return !is_prefix(kind->name);
}

struct slice stream_kind_for_user(struct task *task, const struct stream_kind *kind,
                                  struct slice user)
{
    if (stream_kind_is_single(kind)) return slice_str(kind->name);
    if (strcmp(kind->name, PHOTO_STREAM) == 0) return photo_stream(task, KEY(USER_STREAM, user));
    for (const struct life_cycle *row = kind->rows; row->keys != NULL; row++)
        if (row->owner == OWNER_STREAM_USER) return db_name(task, kind->name, user);
    return slice_str("");
}
