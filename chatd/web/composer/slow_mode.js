/* slow_mode.js -- slow mode: members of a group wait between two messages, those who run it do not. Pure. */

const PACE_MAX = 86400; // Seconds. Beyond that, and where it is no whole number, it means nothing.

/**
 * How long members wait between two messages, in seconds; 0: they do not.
 * @param {import('../../js/chats/groups.js').Settings} [settings]
 */
export function paceOf({ pace = 0 } = {}) {
    return Number.isInteger(pace) && pace > 0 && pace <= PACE_MAX ? pace : 0;
}

/**
 * When I may write the next message, by the server's clock; 0: whenever I like.
 * @param {import('../../js/chats/conversation.js').Conversation} one
 */
export function freeAt({ manages, info, outbox, chat, client, heldTo }) {
    const pace = manages ? 0 : paceOf(info?.settings) * 1000;
    if (pace === 0) return 0;
    const { me } = client;
    /** @param {{u?: string, k: string}} event */
    const isMine = ({ u = me, k }) => u === me && k === 'msg';
    const said = [...chat.events, ...outbox.sent].findLast(isMine);
    const waits = outbox.items.some(isMine);
    return Math.max(said ? said.ts + pace : 0, waits ? client.now() + pace : 0, heldTo);
}
