/* admin/users/people.h -- people as the log store knows them, and as operators name them.
 *
 * Owns: the texts of a view, until people_free. Thread: runs the link's loop until it is done. */
#ifndef ADMIN_USERS_PEOPLE_H_
#define ADMIN_USERS_PEOPLE_H_

#include "admin/cli/cli.h"
#include "chatd/db/directory.h"
#include "chatd/proto/ids.h"

#define USER_ARGUMENT_HELP \
    "USER is an id, a login or a display name. Write u/ID to match only an id."

struct person_view {
    char id[ID_BYTES_MAX + 1];
    char *name, *login; /* As they are typed and shown; NULL: none. */
    bool known;         /* Their stream is there: they came, or an operator decided about them. */
    bool admin, guest, off;
    int64_t joined_ms; /* When their account was made; 0: they have none. */
    int64_t seen_ms;   /* When they were here last; 0: never. */
    int64_t silent_ms; /* Until when they are silenced; 0: they may write. */
};

/* Fill in count of them, whose ids are set. 0, or an ERR_*. */
MUST_CHECK int people_read(struct cli_link *link, struct person_view *people, unsigned count);
void people_free(struct person_view *people, unsigned count); /* What they hold. */
struct person_view *person_new(struct task *task); /* An empty one that the task frees. */

/* Who is meant by typed: an id, a log-in name, or what they are called, without regard to case,
 * accents and blanks; u/ID means that id and nothing else. new_too: it may be the id of somebody
 * who never came. 0, or an exit code after a message that tells who may be meant. */
MUST_CHECK int people_find(struct cli_link *link, const char *typed, bool new_too,
                           struct person_view *out);
/* The same with new_too, for taking rights away: a new id is refused if it begins someone's name,
 * since the operator would believe that this person had lost them. */
MUST_CHECK int people_find_to_restrict(struct cli_link *link, const char *typed,
                                       struct person_view *out);
/* The same for what changes nothing: who is called so, or else an id that is not `known`. */
MUST_CHECK int people_find_any(struct cli_link *link, const char *typed, struct person_view *out);

/* "Zoe (u3kdkqz6vnx2c5ab)", fit for a terminal, with an end mark; the caller frees it. */
char *person_text(const struct person_view *person);

/* Which people to list. */
struct people_wanted {
    const char *words; /* Who have names with words that begin so, or ids; empty: all. */
    const char *after; /* Behind those, as `next` told; empty: from the first on. */
    unsigned limit;    /* So many at most. */
};
/* Call each for them: by name, then those without one by id. next: where to go on, empty at the
 * end. 0, or an ERR_*. */
MUST_CHECK int people_list(struct cli_link *link, const struct people_wanted *wanted,
                           void (*each)(void *arg, const struct person_view *person), void *arg,
                           char next[DIRECTORY_KEY_BYTES + 1]);

#endif /* ADMIN_USERS_PEOPLE_H_ */
