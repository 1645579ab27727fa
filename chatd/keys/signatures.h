/* chatd/keys/signatures.h -- minimal parsing of the signed JSON that clients upload:
 *
 *     {"keys": {<key id>: <key>}, "signatures": {<user>: {<key id>: <signature>}}, ...}
 *
 * Any other shape reads as "no keys" and "no signatures". Clients verify all signatures. The server
 * verifies only a few, to protect the user's encrypted history. A device must not be able to
 * destroy that history unless it has the user's private keys.
 * Thread: any; no state. Tests: chat_keys_fuzz. */
#ifndef CHATD_KEYS_SIGNATURES_H_
#define CHATD_KEYS_SIGNATURES_H_

#include "log/base/codec.h"

enum { SIGNATURES_PER_USER_MAX = 8 };

/* Append the first value under "keys" to `out` (a cross-signing key object has only one). Returns
 * false if there is none. */
bool signed_first_key(struct slice json, struct buf *out);
/* Whether the two objects are equal except for "signatures" and "unsigned". */
bool signed_same_content(struct slice a, struct slice b);
size_t signatures_count(struct slice json);
/* Whether `json` has a signature by "ed25519:<key>". */
bool signatures_have(struct slice json, struct slice key);
/* Append `json` to `out`, with the signatures of `from` merged in. Returns false and leaves `out`
 * unchanged if no signature is new. Beyond SIGNATURES_PER_USER_MAX, the oldest signatures are
 * dropped, except for the first, which is a device's self-signature. */
bool signatures_merge(struct slice json, struct slice from, struct buf *out);

/* Verify an Ed25519 signature of `text`. `key` and `signature` are in unpadded base64. */
bool signature_valid(struct slice key, struct slice text, struct slice signature);
/* Whether `json` is forged. A genuine object describes the dehydrated device `id`, and has a valid
 * signature by `key`. Returns false without checking if `key` has the wrong length for Ed25519. */
bool signed_dehydrated_is_forged(struct slice json, struct slice id, struct slice key);

#endif /* CHATD_KEYS_SIGNATURES_H_ */
