/* error_boundary.js -- keeps a failure to render one message from spoiling anything but its own row. */

import { t } from '../i18n/i18n.js';

let warned = false; // Rows are drawn again and again: one warning is enough to debug with.

/** What is shown in place of a message that failed to render. */
export const unshowableText = () => t('This message cannot be shown');

/**
 * Returns what render() returns, or what fallback() returns if it throws.
 * @template T
 * @param {() => T} render
 * @param {() => T} fallback
 * @returns {T}
 */
export function contained(render, fallback) {
    try {
        return render();
    } catch (error) {
        if (!warned) console.warn('A message failed to render:', error);
        warned = true;
        return fallback();
    }
}
