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
    return { text: [CHART + oneLine(question), ...lines].join('\n'), poll: true };
}

/**
 * @param {any} body
 * @param {string} [source] - the text with its invisible escapes, to take the result from
 * @returns {{question: string, options: string[]} | null} null unless the body is a well-formed poll
 */
export function pollOf(body, source = body?.text) {
    if (body?.poll !== true || typeof body.text !== 'string') return null;
    const lines = /** @type {string[]} */ (body.text.split('\n')).slice(1);
    if (lines.length < 2 || lines.length > KEYCAPS.length) return null;
    if (!lines.every((line, at) => line.startsWith(`${KEYCAPS[at]} `))) return null;
    const [first, ...options] = source.split('\n');
    return {
        question: first.startsWith(CHART) ? first.slice(CHART.length) : first,
        options: options.map((line) => line.slice(line.indexOf(' ') + 1)),
    };
}

/** The votes in one poll as of the event `head`. */
export class Tally {
    /**
     * @param {number} s - the poll
     * @param {number} options - how many it has
     * @param {{votes?: Record<string, number>, head: number}} result - of `poll.get`
     */
    constructor(s, options, { votes = {}, head }) {
        this.s = s;
        this.options = options;
        this.head = head;
        /** Each voter's option, from 1. */
        this.votes = new Map(Object.entries(votes));
        /** A moderator has deleted a reaction, so only the server knows the votes. */
        this.outdated = false;
    }

    /** Applies a reaction to the poll. @param {string} user @param {any} body */
    react(user, body, votes = this.votes) {
        const option = KEYCAPS.indexOf(body?.e) + 1;
        if (option === 0 || option > this.options) return;
        if (body.on !== false) votes.set(user, option);
        else if (votes.get(user) === option) votes.delete(user);
    }

    /** Applies the events after `head`, and looks at no others. @param {any[]} events - in order */
    advance(events) {
        let from = events.length;
        while (from > 0 && events[from - 1].s > this.head) from--;
        for (const { s, k, re, u, b } of events.slice(from)) {
            this.head = s;
            if (k === 'del' && b?.of === this.s) this.outdated = true;
            if (k === 'react' && re === this.s) this.react(u, b);
        }
    }
}

/**
 * Returns the seq after which a chat's window has every reaction. Folded pages leave them out.
 * @param {{lo: number, events: {asOf?: number}[]}} chat
 */
export function completeAfter({ lo, events }) {
    const first = events.reduce((least, { asOf = Infinity }) => Math.min(least, asOf), Infinity);
    return Math.max(lo - 1, first === Infinity ? 0 : first);
}
