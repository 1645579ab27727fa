/* console_health.js -- what is wrong with the cluster's disks, backups, certificates and clocks. */

import { dateAndTime, emptyState, html, nothing, t } from './console_kit.js';
import { List, named } from './console_parts.js';

/** @import { App } from '../app/app.js' */

/** @typedef {{name: string, severity: string, title: string, text: string}} Condition */

/** @param {string} text - commands are in backticks */
const withCode = (text) =>
    text.split('`').map((part, at) => (at % 2 ? html`<code>${part}</code>` : part));

/** The server's texts are in English, like those of the commands that they name. @param {Condition} condition */
const row = ({ severity, title, text }) =>
    html`<li class="entry console-entry">
        <div class="entry-text">
            <div class="console-title">
                ${named(title, severity === 'error' ? t('Error') : t('Warning'))}
            </div>
            <span class="quiet-text" lang="en" dir="ltr">${withCode(text)}</span>
        </div>
    </li>`;

/** @param {App} app @returns {import('./console_parts.js').Screen} */
export function healthScreen(app) {
    let backup = 0;
    /** @type {List<Condition>} */
    const list = new List(app, async () => {
        const health = await app.client.session.request('admin.health', {});
        backup = health.backup ?? 0;
        return { items: health.conditions };
    });
    const render = () => [
        list.render(t('Health'), row, emptyState('one', t('No problems found.'))),
        backup > 0
            ? html`<p class="quiet-text">
                  ${t('Newest verified backup: {time}', { time: dateAndTime(backup) })}
              </p>`
            : nothing,
    ];
    return { render, close: () => list.pager.stop() };
}
