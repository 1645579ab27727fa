/* admin/restore/streams.h -- marks where the restored history of the applications' streams ends;
 * see chatd/streams/history.h.
 *
 * Thread: blocks while it runs the CLI's event loop. Tests: stream_follow_test. */
#ifndef ADMIN_RESTORE_STREAMS_H_
#define ADMIN_RESTORE_STREAMS_H_

#include "admin/restore/restore.h"

/* No application may be writing yet. Returns 0 or an ERR_*. */
MUST_CHECK int streams_mark_restored(struct restore_job *job);

#endif /* ADMIN_RESTORE_STREAMS_H_ */
