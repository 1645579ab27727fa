/* tests/chatd/db/life_cycle_test.c -- the table of life cycles is complete and consistent.
 * reference_test also compares it with a real store. */
#include "chatd/db/life_cycle/life_cycle.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

/* The names in schema.h that are neither streams nor keys. */
static const char NOT_KEYS[] =
    /* Values. */
    " VALUE_SET KIND_DIRECT KIND_GROUP KIND_QUIET KIND_ARCHIVED SETTING_GROUP_DM RANK_ADMIN"
    " RANK_GUEST PENDING_LOG_OUT PASSWORD_MANAGED DUE_FILE DUE_ONCE PEOPLE_ALL PEOPLE_SHARED"
    " NOTICES_TEXT NOTICES_NAME NOTICES_NONE ENCRYPTION_OFF ENCRYPTION_ALLOWED ENCRYPTION_DEFAULT"
    " NOTIFY_ALL NOTIFY_MENTIONS FACTOR_OPTIONAL FACTOR_ADMINS FACTOR_EVERYONE HOLD_OF_ENCRYPTED"
    " ADDRESSES_HIDDEN ADDRESSES_MEMBERS"
    /* Tags, which share the life cycle of their records. */
    " MENTION_ALL MENTION_BULK PIN_TAG REPLY_MENTION_TAG REACTION_TAG FILE_TAG IMPORTED_TAG"
    " REACTOR_TAG"
    /* Parts of other names, and a key that is never written. */
    " CHAT_DESCRIPTION_START USER_GROUPS USER_PROFILE USER_ACCESS USER_RESETS USER_PREFS TIMER_BODY"
    " USER_PROVIDER KEYS_DIRECTORY KEYS_ONE_TIME FILE_STATE ORG_PROFILE LISTS_FEED PUSH_FEED"
    " UPGRADE_WAITING CHAT_REFUSED SIGNED_TOKENS ";

static char *read_source(const char *path)
{
    char *text = NULL;
    FILE *file = fopen(path, "re");
    cr_assert(file != NULL && getdelim(&text, &(size_t){0}, '\0', file) > 0);
    fclose(file);
    return text;
}

static bool has_word(const char *text, const char *word)
{
    for (const char *at = text + 1; (at = strstr(at, word)) != NULL; at++)
        if (strchr(" ({", at[-1]) != NULL && strchr(" ,)", at[strlen(word)]) != NULL) return true;
    return false;
}

Test(life_cycle, every_name_in_the_schema_has_a_row)
{
    char *schema = read_source(PARLEY_SOURCE "/chatd/db/schema.h"), name[64], next;
    char *table = read_source(PARLEY_SOURCE "/chatd/db/life_cycle/table.c");
    for (const char *at = schema; (at = strstr(at, "#define ")) != NULL; at++)
        if (sscanf(at, "#define %63[A-Z0-9_]%c", name, &next) == 2 && next == ' ')
            cr_expect(has_word(table, name) || has_word(NOT_KEYS, name),
                      "%s needs a row in chatd/db/life_cycle/table.c", name);
    free(schema);
    free(table);
}

static void check_row(const struct stream_kind *kind, const struct life_cycle *row)
{
#define EXPECT(condition) cr_expect(condition, "%s %s: " #condition, kind->name, row->keys[0])
    bool own = row->owner == OWNER_STREAM_USER;
    EXPECT(row->owner != 0);
    EXPECT(row->deletion.text != NULL || row->deletion.action == DELETION_WITH_CHANNEL);
    EXPECT(row->exported.text != NULL);
    EXPECT(row->erasure.text != NULL || row->erasure.action > ERASURE_ELSEWHERE);
    EXPECT(row->hold.text != NULL || row->hold.action != HOLD_NONE);
    EXPECT(row->restore.text != NULL || life_cycle_access(row) != ACCESS_NO_RULE ||
           row->restore.action == RESTORE_POLICY);
    /* The export and the erasure must be able to find what the row promises. */
    EXPECT(row->exported.action <= EXPORT_ELSEWHERE || own || stream_kind_is_single(kind));
    EXPECT(row->erasure.action != ERASURE_DROP || own || row->owner == OWNER_KEY_USER);
    for (const char *const *key = row->keys; *key != NULL; key++) {
        bool exact = life_cycle_matches(slice_str(*key), *key);
        EXPECT(life_cycle_of(kind, KEY(*key, slice_str(exact ? "" : "?"))) == row);
        EXPECT(exact || row->deletion.action != DELETION_WITH_CHANNEL);
    }
}

Test(life_cycle, every_row_can_be_found_and_gives_a_reason_for_each_no)
{
    for (const struct life_cycle *row = ANY_STREAM_ROWS; row->keys != NULL; row++)
        check_row(STREAM_KINDS, row);
    for (const struct stream_kind *kind = STREAM_KINDS; kind->name != NULL; kind++) {
        struct slice rest = slice_str(stream_kind_is_single(kind) ? "" : "?");
        cr_expect_eq(stream_kind_of(KEY(kind->name, rest)), kind, "%s", kind->name);
        for (const struct life_cycle *row = kind->rows; row->keys != NULL; row++)
            check_row(kind, row);
    }
}

Test(life_cycle, an_unknown_name_has_no_row)
{
    const struct stream_kind *users = stream_kind_of(slice_str("u/zoe"));
    cr_expect_null(life_cycle_of(users, slice_str(USER_PROFILE "birthday")));
    cr_expect_null(life_cycle_of(users, slice_str(USER_PUSH ".sms")));
    cr_expect_null(stream_kind_of(slice_str(HOOKS_STREAM "/other")));
}
