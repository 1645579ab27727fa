/* row.js -- a line among messages: a message, a day, news of the group, a call. */

import { html, nothing, render } from 'lit-html';

import { t, tn } from '../i18n/i18n.js';
import { glyph, iconAction } from '../ui/kit.js';
import { clockTime, dayName, exactTime } from '../ui/time.js';
import { contained } from './error_boundary.js';
import { message, messageClass } from './message.js';
import { unshowable } from './rows.js';

/** Scrolling loads nothing beyond a line that stands for this many unreadable messages. */
export const LONG_RANGE = 100;

/** @param {string} text @param {() => void} onclick */
const link = (text, onclick) =>
    html`<button type="button" class="link" dir="auto" @click=${onclick}>${text}</button>`;

/** @param {{text: string, user?: string}} part - of a sentence; a name opens its profile card */
const part = ({ text, user }) => (user ? html`<bdi data-user=${user}>${text}</bdi>` : text);

/** The classes and the content of each kind of row.
 * @type {Record<string, (row: any, context: any) => [string, unknown]>} */
const KINDS = {
    msg: (row, context) => [messageClass(row, context), message(row, context)],
    day: ({ ts }, { now }) => ['row day', html`<span>${dayName(ts, now)}</span>`],
    unread: () => ['row unread-line', html`<span role="separator">${t('New messages')}</span>`],
    replies: ({ n }) => [
        'row day reply-count',
        html`<span>${tn('{n} reply', '{n} replies', n)}</span>`,
    ],
    system: ({ parts, ts }) => [
        'row system',
        html`${glyph('info')}<span dir="auto" title=${exactTime(ts)}>${parts.map(part)}</span>`,
    ],
    call: ({ text, missed, ts }, { callMenu }) => [
        missed ? 'row system call-row missed' : 'row system call-row',
        html`${glyph('phone')}<span>${text}</span>
            <time class="sent-at" title=${exactTime(ts)}>${clockTime(ts)}</time>
            ${callMenu ? iconAction('more', t('More'), callMenu) : nothing}`,
    ],
    encryption: ({ text, count }, { skipUnreadable }) => [
        'row system encryption-row',
        html`${glyph('shield')}<span dir="auto">${text}</span>${
                count >= LONG_RANGE && skipUnreadable
                    ? link(t('Show older'), skipUnreadable)
                    : nothing
            }`,
    ],
    gap: ({ text }, { showMore }) => ['row day', link(text, showMore)],
    thread: ({ text, root }, { openThread }) => [
        'row system',
        html`${glyph('thread')}${link(text, () => openThread(root))}`,
    ],
};

/**
 * Where nothing hovers, the tools of the chosen message lie over the last ones: it comes out from
 * under them.
 * @param {Event} event
 */
function comeInSight({ currentTarget }) {
    if (matchMedia('(hover: none)').matches)
        /** @type {Element} */ (currentTarget).scrollIntoView({ block: 'nearest' });
}

/**
 * Draw a row, or what became of it since: only that changes, so what is selected or has the focus
 * stays so.
 * @param {HTMLElement} element
 * @param {any} row - as rows.js makes it
 * @param {import('./message.js').Context} context
 */
export function drawRow(element, row, context) {
    /** @param {Record<string, any>} shown */
    const draw = (shown) => {
        const [classes, content] = KINDS[shown.kind](shown, context);
        render(content, element);
        if (element.className !== classes) element.className = classes;
        element.onfocus = shown.kind === 'msg' ? comeInSight : null;
    };
    contained(
        () => draw(row),
        () => draw(unshowable(row)),
    );
}
