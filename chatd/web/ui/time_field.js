/* time_field.js -- the form fields in which the user picks a time in the future. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { labeled } from './forms.js';
import { clockTime, dateAndTime } from './time.js';

const MINUTE = 60000;
const HOUR = 60 * MINUTE;
const MORNING = 9; // o'clock.

/** @param {number} now @param {number} days */
function morningAfter(now, days) {
    const date = new Date(now);
    date.setDate(date.getDate() + days);
    return date.setHours(MORNING, 0, 0, 0);
}

/** The value of a `datetime-local` input. @param {number} ts */
const inputValue = (ts) =>
    new Date(ts - new Date(ts).getTimezoneOffset() * MINUTE).toISOString().slice(0, 16);

/** The usual choices. A value is a time, or `+` and a delay. @param {number} now @returns {[string | number, string][]} */
export function presets(now) {
    const tomorrow = morningAfter(now, 1);
    const monday = morningAfter(now, (8 - new Date(now).getDay()) % 7 || 7);
    const time = clockTime(tomorrow);
    /** @type {[string | number, string][]} */
    const choices = [
        [`+${HOUR / 2}`, t('In 30 minutes')],
        [`+${HOUR}`, t('In 1 hour')],
        [`+${4 * HOUR}`, t('In 4 hours')],
        [tomorrow, t('Tomorrow at {time}', { time })],
    ];
    if (monday > tomorrow) choices.push([monday, t('Monday at {time}', { time })]);
    return choices;
}

/**
 * A field named `custom` for a date and a time.
 * @param {string} label
 * @param {number} now
 * @param {number} [current] - the time that is being changed
 * @param {boolean} [hidden]
 */
export const dateField = (label, now, current = 0, hidden = false) =>
    html`<label class="field" ?hidden=${hidden}>
        <span>${label}</span>
        <input
            type="datetime-local"
            name="custom"
            required
            ?disabled=${hidden}
            max="9999-12-31T23:59"
            min=${inputValue(now)}
            value=${inputValue(current > now ? current : morningAfter(now, 1))}
        />
    </label>`;

/**
 * The first choice is selected. chosenTime() reads the result.
 * @param {string} label
 * @param {number} now
 * @param {number} [current] - the time that is being changed
 * @param {[number, string][]} [more] - choices to list before the usual ones
 */
export function timeField(label, now, current = 0, more = []) {
    const choices = [
        ...(current > now ? [[current, dateAndTime(current)]] : []),
        ...more,
        ...presets(now),
        ['', t('Custom time')],
    ];
    /** @param {any} event */
    const toggle = ({ target }) => {
        const { custom } = target.form.elements;
        custom.disabled = custom.parentElement.hidden = target.value !== '';
    };
    const options = choices.map(([value, text]) => html`<option value=${value}>${text}</option>`);
    return html`${labeled(
        label,
        html`<select name="when" @change=${toggle}>
            ${options}
        </select>`,
    )}
    ${dateField(t('Date and time'), now, current, true)}`;
}

/** @param {Record<string, string>} fields - of a form with a timeField() @param {number} now */
export const chosenTime = ({ when, custom }, now) =>
    when === ''
        ? new Date(custom).getTime()
        : Math.round(Number(when) + (when[0] === '+' ? now : 0));
