/* push_display.js -- what the system shows of a message: the same whether a page of ours was open or its
 * worker was woken, so that of one message there is one notice. Pure. */

/**
 * @param {{c: string, s: number, ts?: number, name?: string, title?: string, text?: string}} told -
 * as the server tells browsers; the organisation may leave out the last three
 * @returns {{title: string, options: NotificationOptions}}
 */
export function noticeOf({ c, s, ts, name = '', title = '', text = '' }) {
    const body = title && name ? `${name}: ${text}` : text;
    const options = { body, tag: c, data: { c, s }, timestamp: ts, renotify: true };
    return { title: title || name || 'Parley', options };
}

/** Show it unless one of this message or a later one stands there.
 * @param {any} registration
 * @param {Parameters<typeof noticeOf>[0]} told
 */
export async function showNotice(registration, told) {
    const shown = await registration.getNotifications({ tag: told.c });
    if (shown.some((/** @type {Notification} */ { data }) => data?.s >= told.s)) return;
    const { title, options } = noticeOf(told);
    await registration.showNotification(title, options);
}
