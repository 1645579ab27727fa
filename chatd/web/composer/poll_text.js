/* poll_text.js -- splits the text of a /poll command into a question and options. Pure. */

// Phones mix straight and curly quotes. An apostrophe inside a word is not a quote.
const QUOTED =
    /["“”„][^"“”„]*["“”]|«[^«»]*»|»[^«»]*«|「[^「」]*」|『[^『』]*』|(?<![\p{L}\p{N}])['‘‚].{0,300}?['‘’](?![\p{L}\p{N}])/gu;
const BETWEEN_QUOTES = /^(?:[\s,;|/、，،?]|\bor\b)*$/;
const COMMA = /(?:[,;،]\s+|[、，])(?:or\s+)?|(?<!\d)[,;،]/;
const QUESTION = /^(.+?(?:[?؟](?=[\s,])|？))[\s,、，]*(.+)$/;
const COLON = /:(?<!(?:^|\s):[\w+-]+:)\s+|：/; // Not the colon that ends an :emoji:.
const BULLET = /^(?:[-*•]|\d+[.)])\s+/;

/** @param {string} text */
export const linesOf = (text) =>
    text
        .split('\n')
        .map((line) => line.trim())
        .filter(Boolean);

/** Reads the quoted parts at the end of the text, and any question before them. @param {string} text */
function quotedParts(text) {
    /** @type {string[]} */
    const parts = [];
    let end = text.length;
    for (const { 0: quoted, index } of [...text.matchAll(QUOTED)].reverse()) {
        const gap = text.slice(index + quoted.length, end);
        // A question mark between two quotes ends a question, as in: Watch "Dune"? "Yes" "No"
        if (!BETWEEN_QUOTES.test(gap) || (parts.length > 0 && gap.includes('?'))) break;
        parts.unshift(quoted.slice(1, -1));
        end = index;
    }
    const question = text.slice(0, end).replace(/[\s,;|、，،]+$/, '');
    return question && parts.length < 2 ? null : [question, ...parts];
}

/** Returns the parts if there are at least three. @param {string} question @param {string} rest */
const splitOptions = (question, rest, signs = ['|', COMMA, /\sor\s/]) =>
    signs
        .map((sign) => [question, ...rest.split(sign)])
        .find((parts) => linesOf(parts.join('\n')).length > 2);

/** Reads `Question | A | B`, `Question? A, B`, `Question: A or B` and `Question, A, B`. @param {string} line */
function separatedParts(line) {
    const [, question = '', rest = line] = QUESTION.exec(line) ?? [];
    if (!question && /[?？؟]$/.test(line)) return [line];
    const [topic, list, ...more] = line.split(COLON);
    const hasTopic = !question && list && more.length === 0 && !splitOptions('', line, ['|']);
    return (hasTopic && splitOptions(topic, list)) || splitOptions(question, rest) || [line];
}

/** Returns the question, and then the options. @param {string} text */
export function partsOf(text) {
    const [first = '', ...others] = linesOf(text);
    const parts =
        quotedParts(text) ??
        (others.length > 0
            ? [first, ...others.map((line) => line.replace(BULLET, ''))]
            : separatedParts(first));
    return linesOf(parts.join('\n'));
}
