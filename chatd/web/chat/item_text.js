/* item_text.js -- shows the message of an item in the Inbox's lists or among the saved messages. */

import { t } from '../i18n/i18n.js';
import { contentOf, excerpt, inSentence, SLOT } from '../messages/excerpt.js';

/** @import { Client } from '../../js/client.js' */

/**
 * Names a thread.
 * @param {Client} client
 * @param {Pick<import('../../js/chats/threads.js').Followed, 'c' | 'root' | 'cold'>} thread
 */
export function rootText(client, { c, root, cold }) {
    if (cold) return t('This message is temporarily unavailable.');
    return root ? excerpt(contentOf(client, c, root)) : t('A message from before you joined');
}

/** @param {unknown} root - from rootText() */
export const inReplyTo = (root) => inSentence(t('In reply to: {text}', { text: SLOT }), root);

/** @param {Client} client @param {import('../../js/chats/message_lists.js').Item} item */
export function itemText(client, { c, message, cold }) {
    if (cold) return t('This message is temporarily unavailable.');
    if (!message) return t('This message was deleted, or you can no longer see it.');
    const { b, encryption } = message.e ?? message;
    if (encryption?.reason || encryption?.pending || !b) return t('Encrypted message');
    return excerpt(contentOf(client, c, message));
}
