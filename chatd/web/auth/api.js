/* api.js -- HTTP requests for the login flows, which run without a WebSocket session. */

import { t } from '../i18n/i18n.js';

/**
 * Posts to /v1/PATH and returns the response. Throws the server's error, or an error without a
 * code if the server does not respond.
 * @param {string} path
 * @param {object} fields
 * @returns {Promise<any>}
 */
export async function post(path, fields) {
    const request = { method: 'POST', body: JSON.stringify(fields) };
    const reply = await fetch(`/v1/${path}`, request).catch(() => null);
    // chatd refuses an unknown origin in plain text.
    if (reply?.status === 403 && reply.headers.get('Content-Type')?.startsWith('text/plain'))
        throw { msg: `${location.origin}: ${await reply.text()}` };
    const body = await reply?.json().catch(() => null);
    if (!reply?.ok)
        throw body ?? { msg: t('The server is not responding. Try again in a moment.') };
    return body;
}
