/* push_context.js -- what the page tells the service worker so that notifications can have buttons,
 * and which buttons a message's notification gets. */

import { load, loadSubscriber, save } from './push_account.js';

/**
 * @typedef {object} Context
 * @property {string} user
 * @property {string} tok - empty if the browser has a cookie
 * @property {string[]} encrypted - the chats that this browser knows to be encrypted
 * @property {Record<string, string>} labels - in the user's language
 */

/** @param {string} user */
const keyOf = (user) => `/push-context?${encodeURIComponent(user)}`;

/** @param {Context} context */
export const saveContext = (context) => save(keyOf(context.user), context);

/** That of the user who has this browser's subscription. @returns {Promise<Context | undefined>} */
export async function loadContext() {
    try {
        const user = await loadSubscriber();
        return user ? await load(keyOf(user)) : undefined;
    } catch {
        return undefined; // The notification is still shown, without buttons.
    }
}

/**
 * Only a message whose text is shown can be marked as read. Reply has a text field only if the chat
 * is known not to be encrypted, and otherwise opens the chat.
 * @param {Context | undefined} context
 * @param {{c: string, text?: string, encrypted?: boolean}} push
 */
export function actionsOf(context, { c, text, encrypted }) {
    if (!context) return [];
    const { labels } = context;
    const inline = text !== undefined && !encrypted && !context.encrypted.includes(c);
    return [
        { action: 'reply', title: labels.reply, ...(inline && { type: 'text' }) },
        ...(text ? [{ action: 'read', title: labels.read }] : []),
    ];
}
