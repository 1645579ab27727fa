/* diff.js -- finds the parts of a text that an edit did not touch. Pure. */

const PART = /[\p{L}\p{N}]+|[^]|$/gu; // A word, any other character, or the end.
const CELLS_MAX = 1e6; // In a larger edit, all between the first and the last change counts as new.

/**
 * Returns where positions in a text are after an edit, except those whose word or sign it removed.
 * @param {string} before
 * @param {string} after
 * @param {[number, ...unknown[]][]} entries - each starts with a position in `before`
 * @returns {Set<number>}
 */
export function movedPositions(before, after, entries) {
    if (entries.length === 0) return new Set();
    const [a, b] = [before, after].map((text) => [...text.matchAll(PART)]);
    const moves = new Map();
    /** @param {number} i @param {number} j */
    const same = (i, j) => Number(a[i]?.[0] === b[j]?.[0]);
    // Removes the common end, and then the common start. The part next to a change is ambiguous.
    for (let side = 0; side < 2; side++, a.reverse(), b.reverse())
        for (let i = a.length - 1, j = b.length - 1; i > 0 && same(i, j) && same(--i, --j);)
            moves.set(a.pop()?.index, b.pop()?.index);
    if (a.length * b.length <= CELLS_MAX) {
        // The best common subsequence of the first i and j parts. Equal neighbors add to a match.
        const scores = [0, ...a].map(() => new Uint16Array(b.length + 1));
        for (let i = 0; i < a.length; i++)
            for (let j = 0; j < b.length; j++)
                scores[i + 1][j + 1] = Math.max(
                    scores[i][j + 1],
                    scores[i + 1][j],
                    same(i, j) && scores[i][j] + 1 + same(i - 1, j - 1) + same(i + 1, j + 1),
                );
        for (let i = a.length, j = b.length; i > 0 && j > 0;)
            if (scores[i][j] === scores[i][j - 1]) j--;
            else if (scores[i][j] === scores[i - 1][j]) i--;
            else moves.set(a[--i].index, b[--j].index);
    }
    return new Set(entries.map(([at]) => moves.get(at)));
}
