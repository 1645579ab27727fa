/* chatd/files/gc.h -- whether a file is still wanted: it goes when no message carries it.
 *
 * A message was deleted, or the file's day is over: then it is looked at. It stays while a chat has
 * a message with its tag that is not erased, and for LOOK_GRACE_MS after one was about to carry it:
 * that message may be on its way. Thread: the loop's. */
#ifndef CHATD_FILES_GC_H_
#define CHATD_FILES_GC_H_

#include "chatd/files/file.h"

enum {
    LOOK_GRACE_MS = 10 * 60 * 1000, /* 32 sends wait for each other, 10 s each at most. */
    /* A chat may keep its messages for some time only (parley keep): nobody is told when they go.
     */
    LOOK_DAY_MS = 24 * 3600 * 1000, /* One that dropped some: a file of it is looked at daily; */
    LOOK_WEEK_MS = 7 * 24 * 3600 * 1000, /* those of others, weekly. */
};

/* err 0: it was looked at. again_ms: when to look once more, since 1970; 0: it is gone. */
typedef void (*look_cb)(void *arg, int err, int64_t again_ms);

/* done runs once, in a later turn. now_ms: since 1970. id: copied. */
void file_look(struct client *client, int64_t now_ms, struct slice id, look_cb done, void *arg);

/* What is to be looked at later stands in the stream DUE_STREAM, by time: each file once, with the
 * value DUE_FILE, until it is gone. With DUE_ONCE: besides, since one of its messages was deleted.
 */
enum { DUE_KEY_BYTES = 16 + 1 + FILE_ID_BYTES };
/* Its key there, borrowed from out: 16 hex digits of the time, a slash, the id. */
struct slice due_key(char out[DUE_KEY_BYTES + 1], int64_t time_ms, struct slice id);

#endif /* CHATD_FILES_GC_H_ */
