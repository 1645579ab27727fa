/* slow_mode_setting.js -- slow mode: how long members wait between two messages, chosen by who runs the group. */

import { html } from 'lit-html';

import { paceOf } from '../composer/slow_mode.js';
import { t, tn } from '../i18n/i18n.js';

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const OFFERED = [0, 10, 30, MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, 24 * HOUR];

/**
 * @param {import('../../js/chats/groups.js').Settings} settings
 * @param {(control: HTMLElement, changes: {pace?: number}) => unknown} save
 */
export function paceSelect(settings, save) {
    const pace = paceOf(settings);
    const offered = OFFERED.includes(pace) ? OFFERED : [...OFFERED, pace]; // Another client's.
    const change = (/** @type {any} */ { target }) =>
        save(target, { pace: Number(target.value) || undefined });
    /** @param {number} seconds */
    const option = (seconds) =>
        html`<option value=${seconds} .selected=${seconds === pace}>
            ${seconds === 0 ? t('Off') : say(seconds)}
        </option>`;
    return html`<label class="check">
        <span>${t('Slow mode')}</span>
        <select @change=${change}>
            ${offered.map(option)}
        </select>
    </label>`;
}

/** @param {number} seconds */
function say(seconds) {
    if (seconds % HOUR === 0) return tn('Once every hour', 'Once every {n} hours', seconds / HOUR);
    if (seconds % MINUTE === 0)
        return tn('Once every minute', 'Once every {n} minutes', seconds / MINUTE);
    return tn('Once every second', 'Once every {n} seconds', seconds);
}
