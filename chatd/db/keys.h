/* chatd/db/keys.h -- a user's key directory: their encryption identity and devices.
 *
 *     keys_read -> keys_edit -> keys_drop_device, keys_put_device, ... -> keys_commit
 *
 * The commit fails with ERR_REJECTED if the directory has changed since the read. After the commit,
 * the caller runs roster_fence (chatd/db/roster.h). Keys are the client library's JSON, which the
 * server stores without verifying it.
 *
 * Each device has one of KEY_SLOTS slots, and its attributes are named after the slot. A dropped
 * attribute leaves a tombstone, so names made from device ids would pile up and slow every read.
 * Everything lives in the task's memory. Thread: the task's. Format: chatd/ENCRYPTION.md. */
#ifndef CHATD_DB_KEYS_H_
#define CHATD_DB_KEYS_H_

#include "chatd/db/db.h"

enum {
    KEY_DEVICES_MAX = 10, /* Each device costs every sender about 2 KB per room key. */
    /* The most dehydrated devices: the current one, plus retired ones that are not yet removed. */
    KEY_DEHYDRATED_MAX = 4,
    KEY_SLOTS = KEY_DEVICES_MAX + KEY_DEHYDRATED_MAX,
    KEY_ID_BYTES_MAX = 64,     /* The limit for a device id, or a public key in base64. */
    KEY_NAME_BYTES_MAX = 128,  /* A device's name. */
    KEY_JSON_BYTES_MAX = 4096, /* Public keys with their signatures; about 600 bytes are usual. */
    KEY_SECRETS_MAX = 32,
    KEY_EARLIER_MAX = 100, /* The most earlier master keys to remember. */
    KEY_REMOVED_MAX = 200, /* The most removed device ids to remember. */
};

/* The login that last used a device: the fields of struct credential (chatd/live/permit.h). */
struct key_login {
    uint8_t kind;
    int64_t issued_ms;
    struct slice mark, dev;
};

struct key_device {
    unsigned slot;
    uint64_t version;  /* The version of the device's KEYS_STATE. */
    struct slice json; /* From KEYS_DEVICE. The fields below are from KEYS_STATE. */
    struct slice id, name;
    bool dehydrated, retired;
    /* The device is signed by a key other than its own, so senders may give it room keys. */
    bool cross_signed;
    int64_t created_ms, seen_ms;
    uint64_t counter, counter_use; /* `counter_use` identifies the request that used `counter`. */
    /* The device ignores key queue records before this point. The seq is valid only while the
     * cluster's epoch equals `epoch`, because a backup copies the key directory and the queue at
     * different moments. */
    seq_t queue_start;
    uint64_t epoch;
    struct key_login login;
};

struct key_identity {
    struct slice id; /* The master key in base64, or empty if the user has no identity. */
    struct slice master, self_signing, user_signing; /* JSON. */
    int64_t since_ms;
};

struct user_keys {
    struct slice stream;
    struct stream_head head;
    uint64_t version; /* KEYS_VERSION's version; 0 if the user has never had keys. */
    int64_t rate_ms;  /* The rate limiter's state for changes, stored in KEYS_VERSION. */
    /* When the account was last deactivated or activated, stored in KEYS_VERSION. */
    int64_t activated_ms;
    struct key_identity identity;
    /* The master keys of earlier identities, in base64. Read with keys_list_next. */
    struct slice earlier;
    struct key_device devices[KEY_SLOTS]; /* By slot. A free slot has an empty id. */

    /* The remaining fields are used between keys_edit and keys_commit. */
    struct db_txn *txn;
    struct slice removed; /* The ids of removed devices. Read with keys_list_next. */
    /* If true, keys_commit sets KEYS_FENCE, so that the user's chats get new rosters. */
    bool fence;
};

/* Return the attribute key <prefix><slot>, with the slot as two digits. */
struct slice keys_slot_name(struct task *task, const char *prefix, unsigned slot);

/* Load a user's key directory in one linearizable read. A user without keys has an empty directory.
 * Returns ERR_CORRUPT if a value is malformed. */
MUST_CHECK int keys_read(struct task *task, struct slice user, struct user_keys **out);
/* Decode the rows under KEYS_DIRECTORY. The caller zeroes *out, which then points into `rows`. */
MUST_CHECK int keys_decode(struct slice rows, struct user_keys *out);
struct key_device *keys_find(struct user_keys *keys, struct slice id); /* NULL if not found. */
/* Iterate: for (struct key_device *device = NULL; keys_next(keys, &device);) */
bool keys_next(struct user_keys *keys, struct key_device **device);

/* Return whether the device is unlocked, meaning that it has the identity's private keys. A
 * cross-signed device counts as unlocked. A device that is no newer than the identity also counts,
 * because it may have created the identity and not signed itself yet. A dehydrated device is never
 * unlocked. */
bool keys_is_unlocked(const struct user_keys *keys, const struct key_device *device);
bool keys_any_unlocked(struct user_keys *keys);

/* An entry of KEYS_EARLIER or KEYS_REMOVED. Both lists are sorted oldest first, with one exception:
 * KEYS_REMOVED always keeps its newest entry for an unlocked device at the end. keys_last_expired
 * relies on that. */
struct key_entry {
    struct slice id;
    /* The device expired instead of being removed on request, so it may come back as a new
     * device. */
    bool expired;
};
bool keys_list_next(struct slice *list, struct key_entry *entry); /* Pops the first entry. */
/* Returns a zeroed entry if `id` is not in the list. */
struct key_entry keys_list_find(struct slice list, struct slice id);
/* Find the last unlocked device in the list `removed`, and return whether it expired. An expired
 * device still has the identity's private keys. */
bool keys_last_expired(struct slice removed);

/* Begin a change: set keys->txn and read keys->removed. The next functions add to that transaction
 * and update *keys to match. */
MUST_CHECK int keys_edit(struct task *task, struct user_keys *keys);
void keys_put_device(struct user_keys *keys, const struct key_device *device);
void keys_drop_device(struct user_keys *keys, struct key_device *device, bool expired);
/* Write keys->identity. */
void keys_put_identity(struct user_keys *keys);
/* Drop the identity and secret storage. The master key is added to `earlier`. */
void keys_drop_identity(struct user_keys *keys);
MUST_CHECK int keys_commit(struct user_keys *keys);

/* Write only the device's KEYS_STATE, provided that it is unchanged since the read. Other users do
 * not see this state, so txn can be any transaction on the stream. */
void keys_put_state(struct db_txn *txn, const struct key_device *device);
/* Append a record that tells the user's devices to reload their keys. `last` is the stream's last
 * seq from a recent read, and is used to trim old records. */
void keys_announce(struct db_txn *txn, seq_t last);

#endif /* CHATD_DB_KEYS_H_ */
