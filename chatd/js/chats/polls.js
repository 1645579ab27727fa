/* polls.js -- the format of a poll, and the count of its votes (PROTOCOL.md, "Polls"). Pure. */

/** The reaction that votes for each option. */
export const KEYCAPS = [...[...'123456789'].map((digit) => `${digit}\ufe0f\u20e3`), '\u{1f51f}'];
const CHART = '\u{1f4ca} ';

/** @param {string} text */
const oneLine = (text) => text.replace(/\s+/g, ' ').trim();

/**
 * The text is the poll, so search, exports and older clients show exactly what the voters see.
 * @param {string} question
 * @param {string[]} options - at most ten
 */
export function pollBody(question, options) {
    const lines = options.map((option, at) => `${KEYCAPS[at]} ${oneLine(option)}`);
    const text = [CHART + oneLine(question), ...lines].join('\n');
    return { text, literal: [[0, [...text].length]], poll: true };
}

/**
 * @param {any} body
 * @returns {{question: string, options: string[]} | null} null unless the body is a well-formed poll
 */
export function pollOf(body) {
    if (body?.poll !== true || typeof body.text !== 'string') return null;
    const [first, ...lines] = /** @type {string[]} */ (body.text.split('\n'));
    if (lines.length < 2 || lines.length > KEYCAPS.length) return null;
    if (!lines.every((line, at) => line.startsWith(`${KEYCAPS[at]} `))) return null;
    return {
        question: first.startsWith(CHART) ? first.slice(CHART.length) : first,
        options: lines.map((line, at) => line.slice(KEYCAPS[at].length + 1)),
    };
}

/**
 * Returns a user's option after one of their reactions to the poll. 0 means that they have no vote.
 * @param {number} option - before the reaction
 * @param {any} body - of the reaction
 */
export function voteAfter(option, body) {
    const number = KEYCAPS.indexOf(body?.e) + 1;
    if (number === 0) return option;
    if (body.on !== false) return number;
    return option === number ? 0 : option;
}

/** The votes in one poll as of the event `head`. */
export class Tally {
    /** @param {number} s - the poll @param {{votes?: Record<string, number>, head: number}} result - of `poll.get` */
    constructor(s, { votes = {}, head }) {
        this.s = s;
        this.head = head;
        this.votes = new Map(Object.entries(votes));
        /** A moderator has deleted a reaction, so only the server knows the votes. */
        this.outdated = false;
    }

    /** Applies the events after `head`, and looks at no others. @param {any[]} events - in order */
    advance(events) {
        let from = events.length;
        while (from > 0 && events[from - 1].s > this.head) from--;
        for (const { s, k, re, u, b } of events.slice(from)) {
            this.head = s;
            if (k === 'del' && b?.of === this.s) this.outdated = true;
            if (k !== 'react' || re !== this.s) continue;
            const option = voteAfter(this.votes.get(u) ?? 0, b);
            if (option > 0) this.votes.set(u, option);
            else this.votes.delete(u);
        }
    }
}
