/* chatd/files/reference.h -- whether a chat has a message that carries a file, and is not deleted.
 *
 * Thread: the loop's. Tests: files_test. */
#ifndef CHATD_FILES_REFERENCE_H_
#define CHATD_FILES_REFERENCE_H_

#include "chatd/files/file.h"

enum carried_is {
    CARRIED_NOT,
    CARRIED_MAYBE, /* So many carried it and are deleted that others before them are not known. */
    CARRIED,
};

/* Embedded by who asks. */
struct carried {
    /* ERR_REJECTED: the check did not hold. ERR_NO_STREAM: there is no such chat. */
    void (*told)(struct carried *carried, int err, enum carried_is is);
    seq_t from;  /* Set before asking: earlier messages do not count. */
    seq_t seq;   /* Told: the first message that carries it, */
    seq_t first; /* and the oldest record that the chat keeps. */
    struct client *client;
    seq_t after;           /* Private: the messages up to here are deleted, */
    unsigned erased_count; /* and this is how many. */
    struct client_query query;
    char tag[FILE_STREAM_BYTES];
};

/* chat: borrowed until told, and so is check, which must hold there; NULL: none. */
void carried_ask(struct carried *carried, struct client *client, struct slice chat, struct slice id,
                 const struct txn_check *check);
void carried_end(struct carried *carried); /* Frees what it holds; it may ask again. */

#endif /* CHATD_FILES_REFERENCE_H_ */
