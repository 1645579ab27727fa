/* seeded.mjs -- random choices for property tests. PARLEY_SEED and ROUNDS choose other inputs. */

export const ROUNDS = Number(process.env.ROUNDS ?? 2000);
let state = Number(process.env.PARLEY_SEED ?? 1) >>> 0;

/** Starts over, for a test that runs several seeds. @param {number} seed */
export function reseed(seed) {
    state = Math.imul(seed, 0x9e3779b1) >>> 0; // Otherwise, neighboring seeds would begin alike.
}

/** @param {number} n */
export function below(n) {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
}

/** @template T @param {T[]} list */
export const pick = (list) => list[below(list.length)];

/** @template T @param {number} max @param {() => T} make */
export const some = (max, make) => Array.from({ length: 1 + below(max) }, make);
