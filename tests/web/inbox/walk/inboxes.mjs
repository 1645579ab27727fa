/* inboxes.mjs -- finds messages in the Inbox, or in what release 0.4 had instead. */

/** @import { Page } from 'playwright-core' */
/** @import { Message } from './writer.mjs' */

/**
 * @typedef {object} Inbox
 * @property {string} hash - the page's address
 * @property {(message: Message) => boolean} covers - whether the client promises anything about it
 * @property {(page: Page, messages: Message[]) => Promise<Message[]>} lacking - returns those that
 *     the page does not have yet, and asks it for more
 */

/** In the page. @param {Message[]} messages @returns {boolean[]} */
function findInCards(messages) {
    const idOf = ({ textContent }) => Number(/note(\d+)/.exec(textContent)[1]);
    const wanted = new Set();
    const found = messages.map(({ id, where: { c, th } }) => {
        const card = document.querySelector(`.inbox-card[data-chat="${c}"][data-thread="${th}"]`);
        if (!card) return false;
        const ids = [...card.querySelectorAll('.msg.theirs .text')].map(idOf);
        const isCut = card.textContent.includes('Open to see the rest') && id < Math.max(...ids);
        if (isCut || ids.includes(id)) return true;
        wanted.add(card);
        return false;
    });
    const [card] = wanted;
    card?.scrollIntoView(); // A card that is far from the screen is not updated.
    for (const button of card?.querySelectorAll('button') ?? [])
        if (button.textContent.includes('Show earlier unread messages')) button.click();
    return found;
}

/** In the page. Activity has one entry for a thread, and a direct chat has only its badge.
 * @param {Message[]} messages @returns {boolean[]} */
function findInActivity(messages) {
    const entries = [...document.querySelectorAll('.page .message-entry.is-new')];
    const has = (selector, pattern) =>
        entries.some((entry) => entry.querySelector(selector)?.textContent.match(pattern));
    document.querySelector('.page .pager button')?.click();
    return messages.map(
        ({ id, where: { c, th, name } }) =>
            (th ? has('.quiet-text', name) : has('.text', `note${id}(?!\\d)`)) ||
            (c.startsWith('d/') && document.querySelector(`[data-chat="${c}"] .badge`) !== null),
    );
}

const lackingBy = (find) => async (page, messages) => {
    const found = await page.evaluate(find, messages);
    return messages.filter((_, i) => !found[i]);
};

/** @type {Inbox} */
export const INBOX = { hash: '#page=inbox', covers: () => true, lacking: lackingBy(findInCards) };

/** @type {Inbox} */
export const ACTIVITY = {
    hash: '#page=activity',
    covers: ({ kind }) => kind !== 'channel message',
    lacking: lackingBy(findInActivity),
};
