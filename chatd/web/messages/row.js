/* row.js -- a line among messages: a message, a day, news of the group, a call. */

import { html, nothing, render } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';

import { t } from '../i18n/i18n.js';
import { icon } from '../ui/dom.js';
import { dayName, exactTime } from '../ui/time.js';
import { contained } from './error_boundary.js';
import { messageBody, messageClass } from './message.js';
import { unshowable } from './rows.js';

/** What each kind is drawn as: its classes and what is in it.
 * @type {Record<string, (row: any, context: any) => [string, unknown]>} */
const KINDS = {
    msg: (row, context) => [messageClass(row), messageBody(row, context)],
    day: ({ ts }, { now }) => ['row day', html`<span>${dayName(ts, now)}</span>`],
    unread: () => ['row unread-line', html`<span role="separator">${t('New messages')}</span>`],
    system: ({ text }) => ['row system', html`<span dir="auto">${text}</span>`],
    call: ({ text, missed, ts }, { callMenu }) => [
        missed ? 'row system call-row missed' : 'row system call-row',
        html`${guard([], () => icon('phone'))}<span title=${exactTime(ts)}>${text}</span>${
            callMenu
                ? html`<button type="button" class="round" aria-label=${t('More')}
                      title=${t('More')} @click=${callMenu}
                      >${guard([], () => icon('more'))}</button>`
                : nothing
        }`,
    ],
    thread: ({ text, root }, { openThread }) => [
        'row system',
        html`<button type="button" class="link" dir="auto" @click=${() => openThread(root)}
            >${text}</button>`,
    ],
};

/* Where nothing hovers, the tools of the chosen message lie over the last ones: it comes out from
 * under them. */
function comeInSight({ currentTarget }) {
    if (matchMedia('(hover: none)').matches) currentTarget.scrollIntoView({ block: 'nearest' });
}

/**
 * Draw a row, or what became of it since: only that changes, so what is selected or has the focus
 * stays so.
 * @param {HTMLElement} element
 * @param {any} row - as rows.js makes it
 * @param {import('./message.js').Context & {now: number}} context
 */
export function drawRow(element, row, context) {
    const draw = (shown) => {
        const [classes, body] = KINDS[shown.kind](shown, context);
        if (element.className !== classes) element.className = classes;
        element.onfocus = shown.kind === 'msg' ? comeInSight : null;
        render(body, element);
    };
    contained(
        () => draw(row),
        () => draw(unshowable(row)),
    );
}
