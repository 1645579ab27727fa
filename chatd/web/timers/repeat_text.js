/* repeat_text.js -- finds a repetition, such as "every Thursday and Saturday", in a reminder's text. Pure. */

/** @import { Rule } from './recurrence.js' */
/**
 * @typedef {object} Repetition
 * @property {number} index
 * @property {string} text - the words that say it
 * @property {Omit<Rule, 'start' | 'tz'>} [rule] - missing if a timer cannot repeat in that way
 */

const EVERY = String.raw`(?:\b(?:every|each|jede[nrs]?|alle|chaque|tou(?:te)?s les|cada|tod[oa]s l[oa]s)\s+|毎)`;
const AND = String.raw`(?:\s*(?:,|&|、|と|\b(?:and|und|et|y)\b))+\s*`;
const END = String.raw`(?![\p{sc=Latin}'’])`;
const PERIODS = {
    day: 'days?|tage?|jours?|días?|日',
    week: 'weeks?|wochen?|semaines?|semanas?|週',
    month: 'months?|monate?|mois|mes(?:es)?|月',
    year: 'years?|jahre?|ans?|années?|años?|年',
};
const OTHER_PERIODS = 'hour|minute|min|quarter|fortnight|stunde|heure|hora';
/** @type {Record<string, string>} */
const ADVERBS = {
    daily: 'day',
    weekly: 'week',
    monthly: 'month',
    yearly: 'year',
    annually: 'year',
};
const NUMBERS = ['two', 'three', 'four', 'five', 'six'];
const COUNT = String.raw`(?<count>[1-9]\d?|other|${NUMBERS.join('|')})\s+`;
const WORKDAYS =
    '(?:week|work|working |business )days?|werktag|mon(?:day)? ?(?:[-–]|to|through) ?fri(?:day)?';
const PART_OF_DAY = '(?=morning|afternoon|evening|night)';
const MONTH = String.raw`(?=(?:\d+(?:st|nd|rd|th)? (?:of )?)?(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\.? ?(?:\d|at |to |$))`;

/** Returns patterns for the names of days, each with the days that it means. @param {string} locale @returns {[string, number[]][]} */
function dayNames(locale) {
    /** January 2024 began on a Monday. @param {number} day @param {string} language */
    const name = (day, language) =>
        new Date(2024, 0, day).toLocaleDateString(language, { weekday: 'long' });
    /** @type {[string, number[]][]} */
    const single = [1, 2, 3, 4, 5, 6, 7].map((day) => [
        `(?:${name(day, locale)}|${name(day, 'en')}|${name(day, 'en').slice(0, 3)}r?)s?`,
        [day],
    ]);
    return [[WORKDAYS, [1, 2, 3, 4, 5]], ['weekends?', [6, 7]], ...single];
}

/** @param {string} text @param {string} locale @returns {Repetition | null} */
export function findRepetition(text, locale) {
    const names = dayNames(locale);
    const day = `(?:${names.map(([pattern]) => pattern).join('|')})${END}`;
    const days = `(?<days>${day}(?:${AND}${day})*)`;
    const period = `(?<period>${Object.values(PERIODS).join('|')})${END}`;
    const adverb = `(?<period>${Object.keys(ADVERBS).join('|')})`;
    const onDays = String.raw`(?:\s*(?:on |am |le |el )?${days})?`;
    const forms = [
        `${EVERY}(?:${COUNT})?${days}`,
        `${EVERY}(?:${COUNT})?${period}(?! of )${onDays}`,
        String.raw`\bon (?=\w+(?:day|end)s\b)${days}`,
        // Elsewhere, as in "send the daily report", it is an adjective.
        String.raw`\b${adverb}(?= on | at | to |\W*$)${onDays}`,
        `${EVERY}(?<daily>)${PART_OF_DAY}`,
        `${EVERY}(?<yearly>)${MONTH}`,
    ];
    const found = forms.map((form) => new RegExp(form, 'iu').exec(text)).find(Boolean);
    if (!found) {
        const other = String.raw`${EVERY}(?:\d|(?:\S+ ){0,2}(?:(?:${OTHER_PERIODS})s?\b|${day}))`;
        return new RegExp(other, 'iu').test(text) ? { index: 0, text } : null;
    }
    const { count = '1', days: listed = '', period: word = '', daily, yearly } = found.groups ?? {};
    const [named] =
        Object.entries(PERIODS).find(([, words]) =>
            new RegExp(`^(?:${words})$`, 'iu').test(word),
        ) ?? [];
    const implied = daily === '' ? 'day' : yearly === '' ? 'year' : 'week';
    const every = /** @type {Rule['every']} */ (named ?? ADVERBS[word.toLowerCase()] ?? implied);
    const chosen = names.flatMap(([pattern, meant]) =>
        new RegExp(`(?<!\\p{sc=Latin})(?:${pattern})${END}`, 'iu').test(listed) ? meant : [],
    );
    if (listed && every !== 'week') return { index: 0, text };
    const interval = Number(count) || Math.max(NUMBERS.indexOf(count.toLowerCase()), 0) + 2;
    return {
        index: found.index,
        text: found[0],
        rule: { every, interval, ...(listed && { days: [...new Set(chosen)].sort() }) },
    };
}
