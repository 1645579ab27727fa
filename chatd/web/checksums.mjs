/* checksums.mjs -- what build.mjs and verify.mjs agree on. */
import { createHash } from 'node:crypto';

/** Maps each built file's name to its SHA-256. Its own SHA-256 is the hash of the whole client. */
export const CHECKSUMS = 'checksums.json';

/** @param {string | Uint8Array} body */
export const sha256 = (body) => createHash('sha256').update(body).digest('hex');
