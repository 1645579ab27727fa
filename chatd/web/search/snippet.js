/* snippet.js -- the text of a search hit, until its message has loaded. Pure. */

import { unescaped } from '../../js/base/escapes.js';

/**
 * The Markdown is not parsed, because an excerpt does not say which of its signs are literal.
 * @param {string[]} pieces - every second one is a match
 */
export const snippetOf = (pieces) =>
    // The edge of a match may separate an escape from its sign.
    pieces.map((piece) =>
        unescaped(piece)
            .replace(/\u2060$/, '')
            .replace(/\s+/g, ' '),
    );
