/* chatd/outbox/kinds.h -- the table of all kinds of intent, and the intents that events imply.
 *
 * Thread: any; no state. */
#ifndef CHATD_OUTBOX_KINDS_H_
#define CHATD_OUTBOX_KINDS_H_

#include "chatd/db/outbox/intent.h"

/* Whether the stream may store intents, and whether its own records may imply some. */
bool stream_has_intents(struct slice stream);
bool stream_has_events(struct slice stream);

/* Set the kind and subject of *intent from its key. Returns false if the kind is unknown. */
MUST_CHECK bool intent_parse_key(struct slice key, struct intent *intent);

/* Call `each` for every intent that the record implies, and stop at its first error. The intent's
 * slices are valid until `each` returns. */
int intents_of_event(struct slice stream, const struct record_view *record,
                     int (*each)(void *arg, const struct record_view *record, struct intent intent),
                     void *arg);

#endif /* CHATD_OUTBOX_KINDS_H_ */
