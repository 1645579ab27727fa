/* admin/data/imported.h -- how a record that `parley import` wrote is told from others.
 *
 * Thread: any; no state. */
#ifndef ADMIN_DATA_IMPORTED_H_
#define ADMIN_DATA_IMPORTED_H_

#include "chatd/db/chat_codec.h"
#include "log/base/bytes.h"

#define IMPORTED_AT "at"          /* Behind its body: when it was first written, ms since 1970. */
#define IMPORTED_DEVICE "~import" /* What its device begins with, and no client's. */

/* Also when it is erased. */
static inline bool imported_is(const struct record_view *record)
{
    return slice_starts(producer_device(record->producer), IMPORTED_DEVICE);
}

#endif /* ADMIN_DATA_IMPORTED_H_ */
