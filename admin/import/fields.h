/* admin/import/fields.h -- counts the fields of an archive's records that the import does not read.
 *
 * Nobody keeps a list of fields. While a record is being staged, every lookup in a JSON object is
 * noted, including those of the converter in chatd/slack/. The record's other fields are unused.
 *
 * Thread: not thread-safe. Bounds: FIELDS_MAX names; further ones share a count. */
#ifndef ADMIN_IMPORT_FIELDS_H_
#define ADMIN_IMPORT_FIELDS_H_

#include "admin/import/stage.h"

enum { FIELDS_MAX = 1000 };

/* A zeroed struct is ready for use. */
struct fields {
    json_t *unused;  /* Maps a name such as "user.profile.phone" to [count, file, line]. */
    struct buf read; /* Private. The members that were looked up, as jansson's iterators. */
    struct buf name; /* Private. */
};

/* Note the lookups of this thread, until fields_end. */
void fields_begin(struct fields *fields);
void fields_end(void);
/* Count the nonempty fields of `record` that were not looked up since fields_begin. Their names
 * start with `kind`, and the first of each is cited at the stage's current location. */
void fields_count(struct fields *fields, const struct stage *stage, const char *kind,
                  json_t *record);
void fields_close(struct fields *fields);

#endif /* ADMIN_IMPORT_FIELDS_H_ */
