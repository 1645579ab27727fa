/* qr_wait.js -- how each side of a login by QR code waits for the other. */

import { html } from 'lit-html';

import { post } from './api.js';

const POLL_MS = 1000;
const POLLS_MAX = 150; // A little longer than the server lets a step last.

/**
 * Repeats a request until its response has one of `wanted`, and returns that response. Returns null once the
 * current step is no longer on the screen. Throws a refusal, unless it is temporary.
 * @param {import('./steps.js').Steps} steps
 * @param {string} path
 * @param {object} fields
 * @param {...string} wanted
 */
export async function poll(steps, path, fields, ...wanted) {
    const shown = steps.count;
    let last = { code: 410 };
    for (let i = 0; i < POLLS_MAX; i++) {
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
        if (steps.count !== shown || !steps.root.isConnected) return null;
        const reply = await post(path, fields).catch((refusal) => {
            if (refusal.code !== undefined && !refusal.retry) throw refusal;
            last = refusal;
        });
        if (wanted.some((field) => reply?.[field])) return reply;
    }
    throw last;
}

/** The number that the user compares, as "123 456". @param {string} check */
export const checkNumber = (check) =>
    html`<strong class="qr-check" dir="ltr">${check.slice(0, 3)} ${check.slice(3)}</strong>`;
