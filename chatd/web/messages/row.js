/* row.js -- a line among messages: a message, a day, news of the group, a call. */

import { t } from '../i18n/i18n.js';
import { Keyed } from '../ui/keyed.js';
import { dayName, exactTime } from '../ui/time.js';
import { contained } from './error_boundary.js';
import { messageBody, messageClass } from './message.js';
import { unshowable } from './rows.js';

/** @typedef {import('../ui/keyed.js').Child} Child */

/** Scrolling loads nothing beyond a line that stands for this many unreadable messages. */
export const LONG_RANGE = 100;

/** The classes and the content of each kind of row.
 * @type {Record<string, (ui: Keyed, row: any, context: any) => [string, ...Child[]]>} */
const KINDS = {
    msg: (ui, row, context) => [messageClass(row), ...messageBody(ui, row, context)],
    day: (ui, { ts }, { now }) => ['row day', ui.h('span', {}, dayName(ts, now))],
    unread: (ui) => ['row unread-line', ui.h('span', { role: 'separator' }, t('New messages'))],
    system: (ui, { text }) => ['row system', ui.h('span', { dir: 'auto' }, text)],
    call: (ui, { text, missed, ts }, { callMenu }) => {
        const more = {
            type: 'button',
            'aria-label': t('More'),
            title: t('More'),
            onclick: callMenu,
        };
        return [
            missed ? 'row system call-row missed' : 'row system call-row',
            ui.icon('phone'),
            ui.h('span', { title: exactTime(ts) }, text),
            callMenu && ui.h('button.round', more, ui.icon('more')),
        ];
    },
    encryption: (ui, { text, count }, { skipUnreadable }) => [
        'row system encryption-row',
        ui.icon('lock'),
        ui.h('span', { dir: 'auto' }, text),
        count >= LONG_RANGE &&
            skipUnreadable &&
            ui.h('button.link', { type: 'button', onclick: skipUnreadable }, t('Show older')),
    ],
    thread: (ui, { text, root }, { openThread }) => [
        'row system',
        ui.h('button.link', { type: 'button', dir: 'auto', onclick: () => openThread(root) }, text),
    ],
};

/** @type {WeakMap<HTMLElement, {kind: string, ui: Keyed}>} What each row was last drawn with. */
const drawn = new WeakMap();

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
 * @param {import('./message.js').Context & {now: number}} context
 */
export function drawRow(element, row, context) {
    /** @param {Record<string, any>} shown */
    const draw = (shown) => {
        const { kind } = shown;
        const last = drawn.get(element);
        const ui = last && last.kind === kind ? last.ui : new Keyed();
        ui.draw(element, () => {
            const [classes, ...children] = KINDS[kind](ui, shown, context);
            if (element.className !== classes) element.className = classes;
            return children;
        });
        element.onfocus = kind === 'msg' ? comeInSight : null;
        drawn.set(element, { kind, ui });
    };
    contained(
        () => draw(row),
        () => draw(unshowable(row)),
    );
}
