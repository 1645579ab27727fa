/* files.js -- encrypts files as the library's attachments: AES-256-CTR with a SHA-256 hash. */

import { EncryptionError, throwUnlessBadInput } from '../platform/errors.js';
import { sdk, using } from '../platform/library.js';

/** `info` has the key and the hash, and must only be sent encrypted. @param {ArrayBuffer | Uint8Array} bytes */
export function encryptFile(bytes) {
    return using(sdk.Attachment.encrypt(toArray(bytes)), (attachment) => ({
        bytes: attachment.encryptedData,
        info: JSON.parse(String(attachment.mediaEncryptionInfo)),
    }));
}

/** @param {ArrayBuffer | Uint8Array} bytes @param {unknown} info */
export async function decryptFile(bytes, info) {
    try {
        const attachment = new sdk.EncryptedAttachment(
            toArray(bytes),
            JSON.stringify(info ?? null),
        );
        return await using(attachment, () => sdk.Attachment.decrypt(attachment));
    } catch (error) {
        throwUnlessBadInput(error);
        throw new EncryptionError('malformed', 'the file was changed or its key is wrong');
    }
}

/** @param {ArrayBuffer | Uint8Array} bytes */
const toArray = (bytes) => (ArrayBuffer.isView(bytes) ? bytes : new Uint8Array(bytes));
