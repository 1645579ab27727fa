/* push_actions.js -- the service worker's side of notifications: it shows pushes with their buttons,
 * and handles Reply, Mark as read and Decline without opening a page. */

import { cleanText, isDirect, isVisible, peerOf, randomId } from '../../js/base/ids.js';
import { showCall } from './push_calls.js';
import { actionsOf, loadContext } from './push_context.js';
import { showPush } from './push_display.js';
import {
    inEpoch,
    markRead,
    savedReplies,
    saveReply,
    sendReply,
    sendSaved,
    tagOf,
} from './push_replies.js';
import { requestFor } from './push_request.js';

/** @import { Context } from './push_context.js' */
/** @typedef {ServiceWorkerRegistration & {sync?: {register(tag: string): Promise<void>}}} Registration */
/** @typedef {{action: string, reply?: string | null, notification: Notification & {actions?: readonly any[]}}} Click */

/** @param {Registration} registration @param {any} push @param {boolean} quiet */
export async function showWithActions(registration, push, quiet) {
    const context = await loadContext();
    if (push.call) await showCall(registration, push, context?.labels, quiet);
    else await showPush(registration, { ...push, actions: actionsOf(context, push) }, quiet);
}

/** Whether act() handles a click. Any other click opens the chat. @param {Click} click */
export const isAction = ({ action, reply }) =>
    action === 'read' || action === 'decline' || (action === 'reply' && isVisible(reply ?? ''));

/** @param {Registration} registration @param {Click} click */
export async function act(registration, click) {
    const context = await loadContext();
    if (click.action === 'reply') return sendTyped(registration, context, click);
    if (!context) return undefined; // The user has logged out.
    const { title, body, tag, data, actions } = click.notification;
    if (click.action === 'decline') return decline(context, data);
    return markRead(requestFor(context), data).catch(async () => {
        // The message is still unread, so its notification comes back, unless a newer one has come.
        const options = { body, tag, data, actions, silent: true };
        if ((await registration.getNotifications({ tag })).length === 0)
            await registration.showNotification(title, options);
    });
}

/** If this fails, the call ends as missed. @param {Context} context @param {{c: string, s: number, epoch?: number}} call */
async function decline(context, { c, s, epoch }) {
    const request = inEpoch(requestFor(context), epoch);
    for (const u of isDirect(c) ? [context.user, peerOf(c, context.user)] : [context.user]) {
        const note = { c, k: 'end', re: s, to: { u }, b: { why: 'declined' } };
        await request('note', note).catch(() => {});
    }
}

/** @param {Registration} registration @param {Context | undefined} context @param {Click} click */
async function sendTyped(registration, context, { reply: typed, notification }) {
    const { c, s, th, epoch } = notification.data;
    const text = cleanText(typed ?? '').trim();
    const read = notification.actions?.some(({ action }) => action === 'read') ?? false;
    const reply = { key: randomId(), user: context?.user ?? '', c, s, th, epoch, read, text };
    /** @param {string} title */
    const report = (title) =>
        registration.showNotification(title, { body: text, tag: tagOf(reply), data: { c, th } });
    if (!context) return report('Reply not sent');
    const request = requestFor(context);
    try {
        await saveReply(reply);
    } catch {
        const outcome = await sendReply(request, reply, context, registration);
        return outcome === 'sent' ? undefined : report(context.labels.lost);
    }
    // This comes first, in case the browser stops the service worker in the middle of a request.
    const syncing = registration.sync?.register('replies').catch(() => {});
    await sendSaved(request, context, registration).catch(() => {});
    const waiting = await savedReplies(context.user).catch(() => [reply]);
    if (waiting.some(({ key }) => key === reply.key)) await report(context.labels.waiting);
    return syncing;
}

/** For Background Sync, which tries a few more times if this rejects. @param {Registration} registration */
export async function retryReplies(registration) {
    const context = await loadContext();
    if (context && (await sendSaved(requestFor(context), context, registration)))
        throw new Error('a reply is still waiting');
}
