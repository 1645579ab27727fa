/* schedule_fields.js -- the form fields that say when a timer fires, and whether it repeats. */

import { html, nothing, render } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { hint, labeled } from '../ui/forms.js';
import { chosenTime, timeField } from '../ui/time_field.js';
import {
    describe,
    deviceZone,
    localText,
    nextText,
    parseLocal,
    periodNames,
    weekdayName,
    weekdayOf,
} from './recurrence.js';

/** @import { Rule } from './recurrence.js' */
/** @typedef {{at?: number, repeat?: Rule | {}}} Schedule - the fields of a request */

const WEEKDAYS = [1, 2, 3, 4, 5, 6, 7];
const INTERVAL_MAX = 99; // The server's limit.
const START = /^[2-9]\d{3}-\d\d-\d\dT\d\d:\d\d$/;

/** @param {string} name @param {string[][]} choices - values and their labels @param {string} chosen */
export const choice = (name, choices, chosen) =>
    html`<select name=${name}>
        ${choices.map(
            ([value, text]) =>
                html`<option value=${value} ?selected=${value === chosen}>${text}</option>`,
        )}
    </select>`;

/** @param {number[]} chosen */
function dayBoxes(chosen) {
    /** @param {number} day */
    const box = (day) =>
        html`<label class="check">
            <input
                type="checkbox"
                name="days"
                value=${day}
                aria-label=${weekdayName(day, 'long')}
                .checked=${chosen.includes(day)}
            />
            <span>${weekdayName(day, 'short')}</span>
        </label>`;
    return html`<fieldset class="days">
        <legend>${t('On these days')}</legend>
        ${WEEKDAYS.map(box)}
    </fieldset>`;
}

export class ScheduleFields {
    element = Object.assign(document.createElement('div'), { className: 'fields' });
    isPicked = false; // The user has chosen a time, and not left the default.

    /**
     * @param {import('../../js/client.js').Client} client
     * @param {import('./timers.js').Timer} [timer] - the one that is being changed
     * @param {object} [options]
     * @param {[number, string][]} [options.more] - times to offer before the usual ones
     * @param {{at?: number, repeat?: Rule}} [options.suggested] - what the user's text says. If it
     *     names no time, none is preselected.
     */
    constructor(client, timer, { more, suggested } = {}) {
        const { at, repeat } = timer ?? suggested ?? {};
        if (suggested && !at) more = [[NaN, t('Choose a time')]];
        this.client = client;
        this.timer = timer;
        this.once = timeField(t('When'), client.now(), at, more);
        /** @type {Omit<Rule, 'every'> & {every: Rule['every'] | ''}} Without `days`, they follow `start`. */
        this.state = { every: '', interval: 1, start: '', tz: deviceZone(), ...repeat };
        this.initial = { ...this.state };
        this.zones = [
            ...new Set([this.state.tz, deviceZone(), 'UTC', ...Intl.supportedValuesOf('timeZone')]),
        ].sort();
        for (const type of ['input', 'change'])
            this.element.addEventListener(type, (event) => this.update(event));
        this.draw();
    }

    /** @param {any} event */
    update({ target: { name, value, form } }) {
        const { state } = this;
        const data = new FormData(form);
        if (name === 'when') this.isPicked = true;
        if (name === 'every' && !state.every) state.start = this.firstStart(data);
        if (name === 'every') this.initial = { ...state };
        if (name === 'days') state.days = data.getAll('days').map(Number);
        else if (name in state)
            Object.assign(state, { [name]: name === 'interval' ? Number(value) : value });
        this.draw();
    }

    /** The time that the user has chosen, or else 9:00 today. @param {FormData} data */
    firstStart(data) {
        const values = /** @type {Record<string, string>} */ (Object.fromEntries(data));
        const now = this.client.now();
        const at = values.when.startsWith('+') && !this.isPicked ? 0 : chosenTime(values, now);
        const text = localText(at || now, this.state.tz);
        return at ? text : `${text.slice(0, 10)}T09:00`;
    }

    get days() {
        const { days, start } = this.state;
        return days ?? [weekdayOf(parseLocal(start))];
    }

    /** @returns {Rule | null} null if the timer does not repeat, or a field is invalid */
    get rule() {
        const { every, interval, start, tz } = this.state;
        const days = every === 'week' ? this.days : undefined;
        const counts = Number.isInteger(interval) && interval >= 1 && interval <= INTERVAL_MAX;
        const valid = counts && START.test(start) && days?.length !== 0;
        return every && valid ? { every, interval, days, start, tz } : null;
    }

    /** @param {Record<string, string>} values - of the form @returns {Schedule} */
    read(values) {
        const { rule, timer } = this;
        // Without `at`, an edit keeps an occurrence that is due at this moment.
        if (rule) return timer ? { repeat: rule } : { at: 0, repeat: rule };
        if (this.state.every) throw { msg: t('Choose at least one day.') }; // The browser checks the rest.
        const at = chosenTime(values, this.client.now());
        if (Number.isNaN(at)) throw { msg: t('Choose a time') };
        return { at, repeat: timer?.repeat && {} };
    }

    /** The browser keeps what the user types, so the inputs only get initial values. */
    draw() {
        const { every } = this.state;
        const start = html`<input
            type="datetime-local"
            name="start"
            required
            min="2000-01-01T00:00"
            max="9999-12-31T23:59"
            value=${this.initial.start}
        />`;
        const periods = [['', t('Does not repeat')], ...Object.entries(periodNames())];
        const repeat = labeled(t('Repeat'), choice('every', periods, every));
        render(
            [
                every ? labeled(t('Start date and time'), start) : this.once,
                repeat,
                every ? this.details(every) : nothing,
            ],
            this.element,
        );
    }

    /** @param {Rule['every']} every */
    details(every) {
        const { rule, initial, zones } = this;
        const labels = {
            day: t('Interval in days'),
            week: t('Interval in weeks'),
            month: t('Interval in months'),
            year: t('Interval in years'),
        };
        const interval = html`<input
            type="number"
            name="interval"
            required
            min="1"
            max=${INTERVAL_MAX}
            value=${initial.interval}
        />`;
        const names = zones.map((zone) => [zone, zone]);
        const mayBeMissing = rule?.every === 'month' && parseLocal(rule.start).getUTCDate() > 28;
        const summary = rule && [
            hint(describe(rule)),
            mayBeMissing ? hint(t('In a shorter month, it is due on the last day.')) : nothing,
            html`<strong
                >${t('Next: {time}', { time: nextText(rule, this.client.now()) })}</strong
            >`,
        ];
        return html`${every === 'week' ? dayBoxes(this.days) : nothing}
            ${labeled(labels[every], interval)}
            ${labeled(t('Time zone'), choice('tz', names, initial.tz))}
            <div role="status">${summary}</div>`;
    }
}
