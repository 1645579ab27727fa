/* push_request.js -- requests from the service worker, which has no WebSocket. */

const REQUEST_MS = 10000;

/** @typedef {(op: string, fields: object) => Promise<any>} Request */

/**
 * Returns a function that calls an operation over HTTP, and rejects like Session.request().
 * @param {string} tok - empty for a cookie
 * @returns {Request}
 */
export const requestAs = (tok) => async (op, fields) => {
    const reply = await fetch(`/v1/${op}`, {
        method: 'POST',
        headers: {
            'content-type': 'application/json',
            ...(tok && { authorization: `Bearer ${tok}` }),
        },
        body: JSON.stringify(fields),
        signal: AbortSignal.timeout(REQUEST_MS),
    }).catch(() => null);
    const body = await reply?.json().catch(() => null);
    if (reply?.ok && body) return body;
    throw Object.assign(new Error(`${op} failed`), body ?? { code: 0, lost: true });
};

/**
 * Like requestAs(), but it rejects if another user has logged in to this browser since.
 * @param {{user: string, tok: string}} account
 * @returns {Request}
 */
export function requestFor({ user, tok }) {
    const request = requestAs(tok);
    /** @type {Promise<{u: string}> | undefined} */
    let me;
    return async (op, fields) => {
        if (!tok && (await (me ??= request('me.get', {}))).u !== user)
            throw Object.assign(new Error('another user is logged in'), { code: 401 });
        return request(op, fields);
    };
}
