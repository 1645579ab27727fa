/* length_limit.js -- how long a text may be: who goes beyond is told so, and nothing is cut. */

import { t } from '../i18n/i18n.js';

export const NAME_BYTES_MAX = 256; // As the server takes them, as the next.
export const LOGIN_BYTES_MAX = 256;
export const PASSKEY_NAME_BYTES_MAX = 128;
export const TITLE_BYTES_MAX = 256;
export const TOPIC_BYTES_MAX = 1000;

/** Returns a listener for `@input`. The form cannot be submitted while the text is too long. @param {number} bytes */
export function checkBytes(bytes) {
    return (/** @type {Event} */ event) => {
        const input = /** @type {HTMLInputElement} */ (event.target);
        const { value } = input;
        const { read } = new TextEncoder().encodeInto(value, new Uint8Array(bytes));
        const n = [...value.slice(0, read)].length; // Letters of some scripts take more bytes.
        const long = read < value.length;
        input.setCustomValidity(long ? t('Enter at most {n} characters.', { n }) : '');
    };
}
