/* time.js -- times as people say them, in their language and zone. All times in ms. */

import { locale, t } from '../i18n/i18n.js';

const MINUTE = 60000;
const HOUR = 60 * MINUTE;
const MORNING = 8; // o'clock: when "until tomorrow morning" ends.

/**
 * Made when it is first used: the language is known by then.
 * @param {Intl.DateTimeFormatOptions} options
 */
function formatter(options) {
    /** @type {Intl.DateTimeFormat | undefined} */
    let made;
    return (/** @type {number} */ ts) => {
        made ??= new Intl.DateTimeFormat(locale(), options);
        return made.format(ts);
    };
}

export const clockTime = formatter({ timeStyle: 'short' });
export const exactTime = formatter({ dateStyle: 'full', timeStyle: 'medium' });
export const dateAndTime = formatter({ dateStyle: 'medium', timeStyle: 'short' });
const weekday = formatter({ weekday: 'short' });
const weekdayLong = formatter({ weekday: 'long' });
const dayAndMonth = formatter({ day: 'numeric', month: 'short' });
const withYear = formatter({ day: 'numeric', month: 'short', year: 'numeric' });
const fullDate = formatter({ day: 'numeric', month: 'long', year: 'numeric' });

/* "12 Oct"; "12 Oct 2025" in another year. */
function shortDate(ts, now) {
    const year = (time) => new Date(time).getFullYear();
    return year(ts) === year(now) ? dayAndMonth(ts) : withYear(ts);
}

/* Days between ts and now, by the calendar: 0 is today. */
function daysAgo(ts, now) {
    const midnight = (time) => new Date(time).setHours(0, 0, 0, 0);
    return Math.round((midnight(now) - midnight(ts)) / (24 * HOUR));
}

/**
 * How long one may want to hear nothing.
 * @param {number} now
 * @param {string[]} labels - how to say it: for an hour, for 8 hours, until tomorrow morning
 */
export function pauses(now, labels) {
    const morning = new Date(now);
    morning.setDate(morning.getDate() + 1);
    morning.setHours(MORNING, 0, 0, 0);
    const ends = [now + HOUR, now + 8 * HOUR, morning.getTime()];
    return labels.map((label, at) => ({ label, until: ends[at] }));
}

/* For a state that ends: "15:30", "tomorrow, 08:00", "12 Oct, 08:00". */
export function untilTime(ts, now) {
    const days = -daysAgo(ts, now);
    if (days <= 0) return clockTime(ts);
    const time = clockTime(ts);
    return days === 1
        ? t('tomorrow, {time}', { time })
        : t('{date}, {time}', { date: shortDate(ts, now), time });
}

/* What the clock shows in another time zone; '' where the browser does not know the zone. */
export function timeThere(now, timeZone) {
    try {
        return new Intl.DateTimeFormat(locale(), { timeStyle: 'short', timeZone }).format(now);
    } catch {
        return '';
    }
}

export function sameDay(a, b) {
    return daysAgo(a, b) === 0;
}

/* For a list of chats: "now", "5 min", "14:32", "Yesterday", "Mon", "12 Oct". */
export function listTime(ts, now) {
    const ago = now - ts;
    if (ago < MINUTE) return t('now');
    if (ago < HOUR) return t('{n} min', { n: Math.floor(ago / MINUTE) });
    const days = daysAgo(ts, now);
    if (days <= 0) return clockTime(ts);
    if (days === 1) return t('Yesterday');
    return days < 7 ? weekday(ts) : shortDate(ts, now);
}

/* For a line between two days: "Today", "Yesterday", "Monday", "12 October 2026". */
export function dayName(ts, now) {
    const days = daysAgo(ts, now);
    if (days <= 0) return t('Today');
    if (days === 1) return t('Yesterday');
    return days < 7 ? weekdayLong(ts) : fullDate(ts);
}

export function lastSeen(ts, now) {
    const ago = Math.max(0, now - ts);
    if (ago < MINUTE) return t('last seen just now');
    if (ago < HOUR) return t('last seen {n} min ago', { n: Math.floor(ago / MINUTE) });
    const days = daysAgo(ts, now);
    if (days === 0) return t('last seen today at {time}', { time: clockTime(ts) });
    if (days === 1) return t('last seen yesterday at {time}', { time: clockTime(ts) });
    return t('last seen {date}', { date: shortDate(ts, now) });
}

/* Of a browser or device, whose time the server writes down once a day. */
export function lastUsed(ts, now) {
    if (now - ts < 24 * HOUR) return t('used in the last 24 hours');
    return t('last used around {date}', { date: shortDate(ts, now) });
}
