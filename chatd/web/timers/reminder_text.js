/* reminder_text.js -- reads the time from a text such as "me in 10 minutes to check the oven". Pure.
 *
 * chrono-node reads dates and times, in English and in the page's language. It knows no repetitions,
 * so repeat_text.js reads those. If the text is unclear, the result has no time, and the user picks one. */

import * as de from 'chrono-node/de';
import * as en from 'chrono-node/en';
import * as es from 'chrono-node/es';
import * as fr from 'chrono-node/fr';
import * as ja from 'chrono-node/ja';

import { deviceZone, localText } from './recurrence.js';
import { findRepetition } from './repeat_text.js';

/** @import { Chrono, ParsedComponents, ParsedResult } from 'chrono-node' */
/** @import { Rule } from './recurrence.js' */
/** @typedef {{note: string, at?: number, repeat?: Rule}} Reading */
/** @typedef {{index: number, text: string}} Phrase */

const MORNING = 9; // o'clock, for a date without a time, and for "morning".
const YEAR_MAX = 9999;
const READ_MAX = 1000; // Characters, as in a note.
const GAP = '\0'; // Stands for each character of a phrase that has been read.
/** @type {Record<string, Chrono>} */
const PARSERS = { de: de.casual, es: es.casual, fr: fr.casual, ja: ja.casual };
const ADDRESS = /^(?:(?:please\s+)?remind\s+)?(?:@?me|myself|mich)(?=[\s:,]|$)[\s:,]*/i;
const VERBATIM = /"[^"]*"|[“„][^“”]*[“”]|`[^`]*`|\S*[a-z]:\/\/\S+|[@#]\S+/gi;
// These are more often part of the note than a time.
const AMBIGUOUS = /^(?:now|sun|sat|wed|mon|so|do|(?:for |a |the )?(?:a )?second|for .*)$/i;
const CONDITION = /\b(?:until|till|except|bis|hasta|jusqu)\b|\0 ?(?:and \d|(?:-|to|through) ?\0)/i;
const DAY_OF_MONTH =
    /\b(?:on )?the ([1-9]|[12]\d|3[01])(?:st|nd|rd|th)(?: of(?= every| each)|(?= at | to | every|\W*$))/i;
const FILLER = String.raw`(?:[\s,:、にの]|\b(?:on|at|by|starting|from|the|am|um|le|el)\s)`;
const LEADING = new RegExp(`^(?:${FILLER}*${GAP})+[\\s,:、にの]*`, 'i');
const TRAILING = new RegExp(`(?:${FILLER}{0,20}${GAP})+[\\s.!]*$`, 'i');

/** @param {string} text @param {Phrase} phrase */
const blanked = (text, { index, text: { length } }) =>
    text.slice(0, index) + GAP.repeat(length) + text.slice(index + length);

/** @param {ParsedComponents} time */
const hasDay = (time) => time.isCertain('day') || time.isCertain('weekday');

/** Chrono assumes noon or the present time where the text has none. @param {ParsedComponents} time @param {Date} now */
const hasTime = (time, now) =>
    time.isCertain('hour') ||
    !['12:0', `${now.getHours()}:${now.getMinutes()}`].includes(
        `${time.get('hour')}:${time.get('minute')}`,
    );

/** @param {string} text @param {Date} now @param {string} locale @returns {ParsedResult[]} the dates in the text */
function datesIn(text, now, locale) {
    const isMonthFirst = new Intl.DateTimeFormat(locale).formatToParts(now)[0].type === 'month';
    // The British parser reads 3/4 as 3 April, but it also reads "Jan 15" as January 2015.
    const english = !isMonthFirst && /\d\/\d|\d[.-]\d+[.-]\d/.test(text) ? en.GB : en.casual;
    const found = [PARSERS[locale.split('-')[0]], english]
        .flatMap((parser) => parser?.parse(text, now, { forwardDate: true }) ?? [])
        .filter(
            ({ text: phrase, start }) =>
                !AMBIGUOUS.test(phrase) &&
                (hasDay(start) || hasTime(start, now) || /\s/.test(phrase)),
        )
        .sort((a, b) => b.text.length - a.text.length);
    /** @param {Phrase} a @param {Phrase} b */
    const overlap = (a, b) =>
        a.index < b.index + b.text.length && b.index < a.index + a.text.length;
    return found.filter((one, at) => !found.slice(0, at).some((longer) => overlap(one, longer)));
}

/** @param {string} text @param {Phrase} phrase */
function isAtEdge(text, phrase) {
    const rest = blanked(text, phrase);
    return (
        (LEADING.exec(rest)?.[0].length ?? 0) > phrase.index ||
        rest.replace(TRAILING, '').length <= phrase.index
    );
}

/** Returns the phrase that says when, and a second one if the day and the time are apart. @param {string} text @param {Date} now @param {string} locale */
function chooseDates(text, now, locale) {
    /** Within a sentence, "a 2 day course" and "good morning" are not times. @param {ParsedResult} one */
    const isMeant = ({ start, text: phrase }) =>
        start.tags().has('result/relativeDate')
            ? /^(?:in|next) /i.test(phrase)
            : hasDay(start) || start.isCertain('hour');
    const all = datesIn(text, now, locale)
        .filter((one) => isAtEdge(text, one) || isMeant(one))
        .sort((a, b) => a.index - b.index);
    const main = all.find((one) => isAtEdge(text, one)) ?? all[0];
    if (!main) return [];
    /** @param {ParsedResult} other */
    const completes = ({ start }) =>
        hasDay(start) !== hasDay(main.start) && hasTime(start, now) !== hasTime(main.start, now);
    return [main, ...all.filter(completes).slice(0, 1)];
}

/** @param {ParsedResult[]} dates @param {Date} now */
function timeOf(dates, now) {
    const clock = dates.find(({ start }) => hasTime(start, now));
    const day = dates.find(({ start }) => hasDay(start)) ?? (clock ? undefined : dates[0]);
    const time = clock?.start.date() ?? new Date(new Date(now).setHours(MORNING, 0, 0, 0));
    if (!clock?.start.isCertain('hour') && time.getHours() < MORNING) time.setHours(MORNING);
    // Nobody who writes "at 3" means the night.
    if (
        clock &&
        /\bat [1-6](?::\d\d)?(?!\d)/i.test(clock.text) &&
        !clock.start.isCertain('meridiem') &&
        time.getHours() < 12
    )
        time.setHours(time.getHours() + 12);
    if (clock && clock === day) return time;
    const date = day?.start.date() ?? now;
    time.setFullYear(date.getFullYear(), date.getMonth(), date.getDate());
    return time;
}

/** Cuts the phrases from the ends of the note. In the middle, they are part of its sentence. @param {string} text @param {Phrase[]} phrases */
function noteWithout(text, phrases) {
    const rest = phrases.reduce(blanked, text);
    const start = LEADING.exec(rest)?.[0].length ?? 0;
    return text.slice(start, start + rest.slice(start).replace(TRAILING, '').length);
}

/** @param {string} note */
const tidy = (note) =>
    note
        .replace(/^(?:to|that)\s+/i, '')
        .replace(/^["“„]([^"“”]*)["“”]$/, '$1')
        .trim();

/**
 * @param {string} typed - what follows /remind and any channel
 * @param {number} nowMs
 * @param {string} locale
 * @returns {Reading} times are in this device's zone, unless the text names another
 */
export function readReminder(typed, nowMs, locale) {
    const now = new Date(nowMs);
    const text = typed.replace(ADDRESS, '');
    const unread = { note: tidy(text) };
    if (text.length > READ_MAX) return unread;
    const readable = text.replace(VERBATIM, (part) => '\ufffc'.repeat(part.length));
    const repetition = findRepetition(readable, locale);
    const { rule } = repetition ?? {};
    if (repetition && !rule) return unread;
    const ordinal = DAY_OF_MONTH.exec(readable);
    const phrases = [
        repetition ?? [],
        ordinal ? { index: ordinal.index, text: ordinal[0] } : [],
    ].flat();
    const dates = chooseDates(phrases.reduce(blanked, readable), now, locale);
    phrases.push(...dates);
    if (phrases.length === 0 || /\0 and a half/i.test(phrases.reduce(blanked, readable)))
        return unread;

    const note = tidy(noteWithout(text, phrases));
    const time = timeOf(dates, now);
    if (!(time.getFullYear() <= YEAR_MAX)) return unread; // It may also be invalid.
    const hasDate = dates.some(({ start }) => start.isCertain('day') || start.isCertain('year'));
    const hasWeekday = !hasDate && dates.some(({ start }) => start.isCertain('weekday'));
    const days = rule?.days ?? (hasWeekday ? [time.getDay() || 7] : undefined);
    // A series also starts on the first of its days, because its interval counts from there.
    const isDue = () =>
        time > now &&
        (ordinal
            ? time.getDate() === Number(ordinal[1])
            : days?.includes(time.getDay() || 7) !== false);
    while ((!hasDate || ordinal) && !isDue()) time.setDate(time.getDate() + 1);
    if (!rule) return time > now ? { note, at: Number(time) } : unread;

    // A series cannot end, have exceptions or several times, or follow a weekday from month to month.
    const isBeyondRule = hasWeekday && rule.every !== 'week' && !/\bstarting\b/i.test(readable);
    if (isBeyondRule || CONDITION.test(phrases.reduce(blanked, readable))) return unread;
    const tz = deviceZone();
    return { note, repeat: { ...rule, start: localText(Number(time), tz), tz } };
}
