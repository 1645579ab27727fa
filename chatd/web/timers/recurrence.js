/* recurrence.js -- describes the rule of a repeating timer, and predicts when it is next due.
 *
 * The server decides when a timer fires (chatd/proto/recurrence.c). This module only tells the user,
 * so it works with local times alone: a date and time in the rule's zone, counted as if it were UTC. */

import { list, locale, t } from '../i18n/i18n.js';

/**
 * @typedef {object} Rule - the object `repeat` of the protocol
 * @property {'day' | 'week' | 'month' | 'year'} every
 * @property {number} interval
 * @property {number[]} [days] - from 1 for Monday to 7 for Sunday
 * @property {string} start - such as 2027-01-31T09:00
 * @property {string} tz
 */

const DAY = 86400000;
/** @type {Intl.DateTimeFormatOptions} */
const DIGITS = {
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
};

export const deviceZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {string} text - a date and time, such as a rule's `start` */
export const parseLocal = (text) => new Date(`${text}Z`);

/** @param {Date} local */
export const weekdayOf = (local) => local.getUTCDay() || 7;

/** @param {Date} local @param {Intl.DateTimeFormatOptions} options */
const format = (local, options) => local.toLocaleString(locale(), { ...options, timeZone: 'UTC' });

/** January 2024 began on a Monday. @param {number} day @param {'short' | 'long'} weekday */
export const weekdayName = (day, weekday) => format(new Date(Date.UTC(2024, 0, day)), { weekday });

/** What a clock in the zone shows, in the form of `start`. @param {number} ts @param {string} timeZone */
export function localText(ts, timeZone) {
    try {
        const parts = new Intl.DateTimeFormat('en', { ...DIGITS, timeZone }).formatToParts(ts);
        const of = Object.fromEntries(parts.map(({ type, value }) => [type, value]));
        return `${of.year}-${of.month}-${of.day}T${of.hour}:${of.minute}`;
    } catch {
        return new Date(ts).toISOString().slice(0, 16); // The server knows zones that this browser does not.
    }
}

/** @param {Rule} rule @param {Date} start @param {Date} date */
function occursOn({ every, interval, days = [] }, start, date) {
    const passed = (Number(date) - Number(start)) / DAY;
    if (every === 'day') return passed % interval === 0;
    const weeks = Math.floor((passed + weekdayOf(start) - 1) / 7);
    if (every === 'week') return weeks % interval === 0 && days.includes(weekdayOf(date));
    const years = date.getUTCFullYear() - start.getUTCFullYear();
    const months = 12 * years + date.getUTCMonth() - start.getUTCMonth();
    const endsMonth = new Date(Number(date) + DAY).getUTCDate() === 1;
    const missing = start.getUTCDate() - date.getUTCDate();
    const step = every === 'year' ? 12 * interval : interval;
    return months % step === 0 && (missing === 0 || (missing > 0 && endsMonth));
}

/** The local time of the first occurrence after `now`. The rule must be valid. @param {Rule} rule @param {number} now */
export function nextOccurrence(rule, now) {
    const start = parseLocal(rule.start);
    const elapsed = Number(parseLocal(localText(now, rule.tz))) - Number(start);
    for (let day = Math.max(0, Math.floor(elapsed / DAY) + 1); ; day++) {
        const date = new Date(Number(start) + day * DAY);
        if (occursOn(rule, start, date)) return date;
    }
}

/** @param {Rule} rule @param {string} text */
const withZone = ({ tz }, text) => (tz === deviceZone() ? text : `${text} (${tz})`);

/** @param {Rule} rule @param {number} now */
export const nextText = (rule, now) =>
    withZone(rule, format(nextOccurrence(rule, now), { dateStyle: 'full', timeStyle: 'short' }));

export const periodNames = () => ({
    day: t('Every day'),
    week: t('Every week'),
    month: t('Every month'),
    year: t('Every year'),
});

/** @param {Rule} rule */
function frequencyOf({ every, interval }) {
    if (interval === 1) return periodNames()[every];
    const period = interval.toLocaleString(locale(), {
        style: 'unit',
        unit: every,
        unitDisplay: 'long',
    });
    // In French, weeks have another gender than the other periods.
    return every === 'week'
        ? t('Every {weeks}', { weeks: period })
        : t('Every {period}', { period });
}

/** Such as "Every 2 weeks on Monday and Friday at 9:00 AM". @param {Rule} rule */
export function describe(rule) {
    const start = parseLocal(rule.start);
    const values = {
        frequency: frequencyOf(rule),
        time: format(start, { timeStyle: 'short' }),
        days: list((rule.days ?? []).map((day) => weekdayName(day, 'long'))),
        day: start.getUTCDate(),
        date: format(start, { month: 'long', day: 'numeric' }),
    };
    const texts = {
        day: t('{frequency} at {time}', values),
        week: t('{frequency} on {days} at {time}', values),
        month: t('{frequency} on day {day} at {time}', values),
        year: t('{frequency} on {date} at {time}', values),
    };
    return withZone(rule, texts[rule.every]);
}
