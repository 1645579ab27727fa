/* inline_rules.js -- how chat differs from CommonMark within lines: bare URLs are links, most marks
 * inside words are text, and the escape character is a word joiner. A markdown-it plugin. Pure. */

import { BOUNDARY, ESCAPES } from '../../js/base/escapes.js';

export { unescaped } from '../../js/base/escapes.js';

/** @typedef {InstanceType<typeof import('markdown-it').default>} Parser */

const SPECIAL = /[*_~`[\]\u2060\u2063]|https?:\/\/|www\./gi; // What may begin a mark, or end one.
// Scripts without spaces between words, and Korean, which joins particles to them.
const UNSPACED = /[\u0e00-\u109f\u1780-\u17ff\u3001-\u9fff\uac00-\ud7a3\uff01-\uff9f]/;
const UNSPACED_AFTER_ASCII = new RegExp(`(?<=[a-zA-Z\\d])${UNSPACED.source}`);
const ADDRESS =
    /(?:https?:\/\/|www\.)(?!\/)(?:(?!\]\()[^\s<>"\u00ab\u00bb\u201c-\u201f\u2060\u2063\u3001-\u3003\u3008-\u301f\uff01-\uff0c\uff0e\uff1a-\uff20\uff3b-\uff3d\uff5b-\uff65])+/iy;
// In a sentence without spaces, only the change of script shows where a URL ends.
const EMBEDDED_ADDRESS = new RegExp(
    ADDRESS.source.replace('(?:(?!', `$&${UNSPACED_AFTER_ASCII.source}|`),
    'iy',
);
const ENCLOSED_ADDRESS = /(?<=\u2063)(?:https?:\/\/|www\.)[^\s\u2060\u2063]+(?=\u2063)/iy;
// An address starts a word, so that a link never has only a part of it. These are not addresses:
// git@a.test:repo, postgres://me:secret@a.test/db, ssh root@a.test, icon@2x.png and getty@tty1.service.
const EMAIL =
    /(?<![\w\p{LC}\p{M}.+%:/@\\&=#$-]|[\w\p{LC}]['\u2019!?*^|~])(?<!\b(?:ssh|sftp) (?:-\w+ (?:\S+ )?){0,4})([\w\p{LC}][\w\p{LC}\p{M}.+%'&-]{0,63}@(?:[a-z\d-]+\.)+[a-z]{2,})(?<!\.(?:png|jpe?g|gif|svg|webp|service|socket|timer))(?![\w\p{LC}\p{M}@/-]|[.:][\w\p{LC}/~])/iu;
const ENDS = ".,;:!?'*_~\u2019\u2026\u060c\u061b\u061f\u06d4\u0964";
const CLOSERS = ['()', '[]', '{}'];
const LETTERS_THEN_BOLD = /[\p{L}\p{M}]+\*\*/uy;
const BOLD_THEN_LETTERS = /(?<=\*\*[\p{L}\p{M}]+)/uy;

/** @param {RegExp} sticky @param {string} text @param {number} lastIndex */
const matchesAt = (sticky, text, lastIndex) => Object.assign(sticky, { lastIndex }).test(text);

/**
 * Returns the URL that starts at an index, without the punctuation of the sentence around it.
 * @param {string} text
 * @param {number} at
 * @returns {string} '' if there is none
 */
export function addressAt(text, at) {
    const afterLetter = /[\p{L}\p{N}]/u.test(text[at - 1] ?? '');
    // In Japanese, "www" after a word is laughter.
    if (
        afterLetter &&
        !(UNSPACED.test(text[at - 1]) && /^(h|www\.\w)/i.test(text.slice(at, at + 5)))
    )
        return '';
    const pattern = afterLetter ? EMBEDDED_ADDRESS : ADDRESS;
    pattern.lastIndex = at;
    const [found] = pattern.exec(text) ?? [];
    if (!found) return '';
    /** @param {string} one */
    const count = (one) => found.split(one).length;
    const extra = new Map(CLOSERS.map(([open, close]) => [close, count(close) - count(open)]));
    let end = found.length;
    for (
        let last;
        (last = found[end - 1]) && (Number(extra.get(last)) > 0 || ENDS.includes(last));
        end--
    )
        if (extra.has(last)) extra.set(last, Number(extra.get(last)) - 1);
    return /^(https?:\/\/|www\.)[^/]/i.test(found.slice(0, end)) ? found.slice(0, end) : '';
}

/** Returns the URL at an index if it has a boundary on each side, or ''. @param {string} text @param {number} lastIndex */
export const enclosedAddressAt = (text, lastIndex) =>
    Object.assign(ENCLOSED_ADDRESS, { lastIndex }).exec(text)?.[0] ?? '';

/**
 * Plain text up to the next mark, and web addresses.
 * @param {InstanceType<Parser['inline']['State']>} state
 * @param {boolean} silent
 */
function textRule(state, silent) {
    const { src, pos, posMax } = state;
    if ('*_~`[]'.includes(src[pos])) return false;
    if (src[pos] === BOUNDARY) {
        state.pos++;
        if (!silent) state.push('text', '', 0); // The marks on its two sides are not one double mark.
        return true;
    }
    if (src.slice(pos, pos + 2).search(ESCAPES) === 0) {
        const escaped = src[pos + 1];
        state.pos += 2;
        if (silent) return true;
        // As a separate piece of text, a sign cannot start a mention or an emoji.
        if ('@\uff20:'.includes(escaped)) state.push('sign', '', 0).content = escaped;
        else state.pending += escaped;
        return true;
    }
    const address = enclosedAddressAt(src, pos) || addressAt(src, pos);
    SPECIAL.lastIndex = pos + 1;
    const end = address ? pos + address.length : (SPECIAL.exec(src)?.index ?? posMax);
    if (end > posMax) return false;
    state.pos = end;
    if (silent) return true;
    if (address && state.linkLevel === 0) {
        const href = /^www\./i.test(address) ? `https://${address}` : address;
        state.push('link_open', 'a', 1).attrs = [['href', href]];
        state.push('text', '', 0).content = address;
        state.push('link_close', 'a', -1);
    } else {
        state.pending += src.slice(pos, end);
    }
    return true;
}

/** Makes links of the email addresses outside other links. @param {InstanceType<Parser['inline']['State']>} state */
function emailRule(state) {
    if (!state.src.includes('@')) return;
    let depth = 0;
    for (const token of state.tokens.splice(0)) {
        if (token.tag === 'a') depth += token.nesting;
        const parts = token.type === 'text' && depth === 0 ? token.content.split(EMAIL) : [];
        if (parts.length < 2) state.tokens.push(token);
        else
            parts.forEach((part, at) => {
                if (at % 2)
                    state.push('link_open', 'a', 1).attrs = [
                        ['href', `mailto:${encodeURIComponent(part).replace('%40', '@')}`],
                    ];
                state.push('text', '', 0).content = part;
                if (at % 2) state.push('link_close', 'a', -1);
            });
    }
}

/** @param {Parser} parser */
export function inlineRules(parser) {
    parser.enable(['backticks', 'emphasis', 'strikethrough', 'link']);
    parser.validateLink = (url) => /^(https?|mailto):/i.test(url);
    parser.inline.ruler.at('text', textRule);
    parser.inline.ruler2.push('email', emailRule);
    parser.inline.State = class extends parser.inline.State {
        /** @param {number} start */
        scanDelims(start) {
            const { src } = this;
            const found = super.scanDelims(start, false);
            const { length } = found;
            const end = start + length;
            const [before, after] = [src[start - 1] ?? ' ', src[end] ?? ' '];
            const around = before + src.slice(start, end) + after;
            if (before === BOUNDARY || after === BOUNDARY)
                return {
                    length,
                    can_open: found.can_open || (before === BOUNDARY && /\S/.test(after)),
                    can_close: found.can_close || (after === BOUNDARY && /\S/.test(before)),
                };
            // As in \*, __init__, COUNT(*) and '*'.
            if (/^\\|^.__|^(\(\*\)|'\*'|"\*")/s.test(around))
                return { length, can_open: false, can_close: false };
            // As in "t.*, u.*" and /*/log/*.
            if (/^\S\*[,;/)\]]/.test(around)) return { ...found, can_open: false };
            if (!src.startsWith('**', start)) return found;
            if (UNSPACED.test(around))
                return { length, can_open: /\S/.test(after), can_close: /\S/.test(before) };
            // A part of one word may be bold, but x**2 and base**exp + rate**years are formulas.
            const inWord = /^\p{L}{4}/u.test(
                src.substring(start - 2, start) + src.slice(end, end + 2),
            );
            if (!inWord) return found;
            return {
                length,
                can_open: matchesAt(LETTERS_THEN_BOLD, src, end),
                can_close: matchesAt(BOLD_THEN_LETTERS, src, start),
            };
        }
    };
}
