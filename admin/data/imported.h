/* admin/data/imported.h -- how a record that `parley import` wrote is told from others.
 *
 * Thread: any; no state. */
#ifndef ADMIN_DATA_IMPORTED_H_
#define ADMIN_DATA_IMPORTED_H_

#include "chatd/db/chat_codec.h"

#define IMPORTED_AT "at"          /* Behind its body: when it was first written, ms since 1970. */
#define IMPORTED_DEVICE "~import" /* What its device begins with, and no client's. */

/* Also when it is erased. */
static inline bool imported_is(const struct record_view *record)
{
    struct slice device = producer_device(record->producer);
    size_t len = strlen(IMPORTED_DEVICE);
    return device.len >= len && memcmp(device.data, IMPORTED_DEVICE, len) == 0;
}

#endif /* ADMIN_DATA_IMPORTED_H_ */
