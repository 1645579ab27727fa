/* chatd/db/directory.h -- word indexes of open groups by title, and of users by name.
 *
 * Each index is a separate stream, derived from the group's chat or the user's profile. Code that
 * changes the source updates the directory through DIRECTORY_INTENT. An entry records the version
 * of its source and never replaces a newer one, so updates may be late, repeated or reordered, and
 * come from any process.
 *
 * Format: a subject is the stream name of a group (c/<hash>) or a user (u/<user>). A user's title
 * is their name. A subject can have these attributes:
 *
 *     c/<subject>                               the entry: u8 form, varint version, title
 *     w/<word> <words of the title> <subject>   the title, under each word and the empty word
 *     n/<subject>                               replaces the w/ keys of a user without a name
 *     p/<subject>                               a group whose settings allow previews
 *     l/<list> <words of the name> <subject>    an administrator, guest or deactivated user
 *
 * The form is 1 for a listed subject, and 0 for an unlisted one, which has no w/ keys. A prefix
 * scan of the w/ keys returns the subjects that have a word, sorted by title, and the empty word
 * lists all subjects. A deactivated user's w/ keys have an empty value. Only operators can find
 * deactivated users and users without a name.
 *
 * The indexed words are the basic words (chatd/proto/words.h). A title also has a key for each
 * normalized word (words_indexed) that differs. Such an entry has form 2, and stores the normalized
 * words as a slice before the title. Their keys can therefore be removed even after the
 * normalization rules change. If normalization changes a title's basic words, a hash of the
 * normalized title is indexed as an extra word. Looking up that hash finds all spellings of the
 * title. Split what a user typed with words_normalized.
 *
 * In the l/ keys, <list> is an enum directory_list. The upper four bits of the entry's first byte
 * record which lists the user is in. The attribute DIRECTORY_LISTS_COMPLETE is written with the
 * directory's first entry, or after an upgrade by chatd/search/directory_backfill.h.
 *
 * Thread: the worker's. Bounds: the first WORDS_MAX words of a title are indexed. */
#ifndef CHATD_DB_DIRECTORY_H_
#define CHATD_DB_DIRECTORY_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/outbox/intent.h"
#include "chatd/proto/words.h"

extern const struct intent_kind DIRECTORY_INTENT;

/* Update the entry of a group or user from its stream, whose name is `subject` (copied). `done`
 * runs once, in a later loop iteration, with 0 or a transient error. */
void directory_update(struct client *client, struct slice subject, void (*done)(void *arg, int err),
                      void *arg);
/* Set *stale to a nonzero number if the subject's entry differs from its source, and otherwise to
 * 0. The number changes with the entry. With `repair`, also rewrite the entry. */
MUST_CHECK int directory_verify(struct task *task, struct slice subject, bool repair,
                                uint64_t *stale);

enum {
    DIRECTORY_SORT_BYTES = 120, /* The most bytes of a title that a key includes, for sorting. */
    DIRECTORY_KEY_BYTES = 2 + WORD_BYTES_MAX + 1 + DIRECTORY_SORT_BYTES + 1 + 2 + ID_BYTES_MAX,
};
_Static_assert((int)DIRECTORY_KEY_BYTES <= (int)KEY_BYTES_MAX, "it is the key of an attribute");

/* Return whether a subject's entry, `value`, is missing its title's current normalized words.
 * directory_update adds them. */
bool directory_outdated(struct slice subject, struct slice value);

/* Return whether `word` is the first word of `title` that starts with `part`. A title has a key for
 * each word, so searches use this to return each subject only once. */
bool directory_first_word(struct slice title, struct slice part, struct slice word);

/* Return the key prefix for subjects with a word that starts with `part`, or for all subjects if
 * `part` is empty. The result points into `out`. */
struct slice directory_prefix(char out[DIRECTORY_KEY_BYTES], struct slice part);

/* directory_name_prefixes computes the key prefixes of users who have `name` in any spelling.
 * Unless `whole` is set, names that start with `name` also match. A user may appear under two
 * prefixes. */
struct directory_prefixes {
    unsigned count;
    struct slice at[3]; /* Slices of `bytes`. */
    char bytes[3][DIRECTORY_KEY_BYTES];
};
void directory_name_prefixes(struct slice name, bool whole, struct directory_prefixes *out);

/* Return the key prefix of groups whose title has the same words as `title`. It points into
 * `out`. */
struct slice directory_title_prefix(char out[DIRECTORY_KEY_BYTES], struct slice title);

/* Return the key prefix of groups that use another spelling of the title `normalized`. Two
 * spellings match if normalize_phrase makes them equal. The result points into `out`. */
struct slice directory_variant_prefix(char out[DIRECTORY_KEY_BYTES], struct slice normalized);

/* The special lists of users. The values are stored on disk, so never change them. */
enum directory_list { DIRECTORY_ADMINS = 1, DIRECTORY_GUESTS = 2, DIRECTORY_DEACTIVATED = 4 };
/* Return the enum directory_list bits of an entry (the value of "c/<subject>"). *named is set to
 * whether the user has a name. */
unsigned directory_lists_of(struct slice value, bool *named);
/* Return the key prefix of the users in `list`. The result points into `out`. */
struct slice directory_list_prefix(char out[DIRECTORY_KEY_BYTES], enum directory_list list);

/* A decoded index row. `word` may be empty. The slices point into the row. */
struct directory_entry {
    struct slice word, subject, title;
};
/* Decode an index row. Returns ERR_CORRUPT if `item` is not an index row. */
MUST_CHECK int directory_decode(const struct item_view *item, struct directory_entry *out);

#endif /* CHATD_DB_DIRECTORY_H_ */
