/* admin/config/vault.h -- JSON documents that the cluster stores, but only operators can use.
 *
 * A role is not enough to protect them, because chatd can read its machine's node certificate. So
 * each document is encrypted and authenticated with a key that only root can read.
 *
 * A document without a slash in its name is permanent, and protected against rollback: each machine
 * keeps the newest version that it has seen, in the folder `vault` beside the key. If the cluster
 * has an older one or none, for example after a restore, reading the document stores that copy
 * again. A rebuild raises the document's `generation`, which counts before its serial, so that the
 * old cluster's machines cannot overwrite it.
 *
 * Borrows: the task, whose memory holds all results. Thread: blocks, and runs the event loop.
 * Errors: 0, or an exit code after its message. Format: log/FORMAT.md. Tests: vault_test. */
#ifndef ADMIN_CONFIG_VAULT_H_
#define ADMIN_CONFIG_VAULT_H_

#include "admin/cli/cli.h"

#define VAULT_KEY_DEFAULT "/etc/parley/config.key"

enum {
    VAULT_KEY_BYTES = 32,
    VAULT_BYTES_MAX = 192 * 1024, /* A document must fit into one transaction. */
    EXIT_CONFLICT = 11,           /* Returned without a message. */
};

struct vault {
    struct task *task; /* All fields are private. */
    const char *key_path;
    uint8_t key[VAULT_KEY_BYTES];
};

struct vault_document {
    json_t *content;  /* An object, which is empty if the document does not exist. */
    uint64_t serial;  /* Grows with each write, also across restores. 0: no such document. */
    uint64_t version; /* The stored attribute's version, which detects concurrent writes. */
};

/* Read the key. `key_path` is borrowed. */
MUST_CHECK int vault_open(struct vault *vault, struct task *task, const char *key_path);
/* Read a document. A name has up to 64 lowercase letters, digits, hyphens and slashes. */
MUST_CHECK int vault_read(struct vault *vault, const char *name, struct vault_document *out);
/* Store a document that vault_read returned, with new content. NULL content deletes it, unless it
 * is permanent. Returns EXIT_CONFLICT if it has changed since; then read it again. */
MUST_CHECK int vault_write(struct vault *vault, const char *name,
                           const struct vault_document *document);
/* Set *out to an object that maps the names that start with `prefix` to their versions. */
MUST_CHECK int vault_list(struct vault *vault, const char *prefix, json_t **out);
/* Delete a document from the cluster, even if this key does not open it. */
MUST_CHECK int vault_discard(struct vault *vault, const char *name);
/* Encrypt the documents again, with the key of `fresh`. It is safe to repeat this. Temporary
 * documents that neither key opens, such as those of tokens, stay as they are. */
MUST_CHECK int vault_reencrypt(struct vault *vault, struct vault *fresh);

#endif /* ADMIN_CONFIG_VAULT_H_ */
