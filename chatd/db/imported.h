/* chatd/db/imported.h -- what distinguishes a record that `parley import` wrote.
 *
 * Thread: any; no state. */
#ifndef CHATD_DB_IMPORTED_H_
#define CHATD_DB_IMPORTED_H_

#include "chatd/db/chat_codec.h"
#include "log/base/bytes.h"

/* The JSON fields that follow the body in an imported record. Each is a time in milliseconds since
 * 1970. */
#define IMPORTED_AT "at" /* When the message was originally written. */
/* On an out-of-order record: the latest time among the preceding records. */
#define IMPORTED_AFTER "after"
#define IMPORTED_EDITED "edited" /* On an edit: when the edit was originally made. */

/* The prefix of the importer's device ids. No client's device id starts with it. */
#define IMPORTED_DEVICE "~import"

/* Return whether the importer wrote the record. This also works for an erased record. */
static inline bool imported_is(const struct record_view *record)
{
    return slice_starts(producer_device(record->producer), IMPORTED_DEVICE);
}

#endif /* CHATD_DB_IMPORTED_H_ */
