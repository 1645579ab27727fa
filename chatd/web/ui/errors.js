/* errors.js -- user-facing text for errors from the server and the browser. */

import { t, tn } from '../i18n/i18n.js';

/* By the refusal's name. @returns {Record<string, string>} */
const kinds = () => {
    const later = t('The server cannot do that right now. Try again in a moment.');
    return {
        AUTH: t('The name or the password is wrong.'),
        CROWDED: t('As many people are in the call as it may have.'),
        DENIED: t('You may not do that.'),
        GONE: t('This message is deleted.'),
        INVITE: t('This invitation was used meanwhile, or has ended. Ask for a new link.'),
        MUTED: t('An administrator has silenced you.'),
        NOCHAT: t('You are no longer a member of this chat.'),
        RESET: t('This link was used meanwhile, or has ended. Ask for a new one.'),
        TAKEN: t('Somebody else logs in with this name, or is called so. Choose another one.'),
        BUG: later,
        FULL: later,
        NOLEADER: later,
        RATE: later,
        UNKNOWN: later,
    };
};

/* By the field that is wrong, which the server's text begins with. @returns {Record<string, string>} */
const fields = () => {
    const guessed = t('This password is too easy to guess. Choose another one.');
    return {
        login: t('Choose a name with letters of one alphabet to log in with, or your mail address.'),
        name: t('This name is empty or too long. Choose another one.'),
        new: guessed,
        old: t('You have a password by now. Close this, and open it again.'),
        password: guessed,
    };
};

/** @param {number} ms */
function tooOften(ms) {
    const n = Math.ceil(ms / 1000);
    if (n < 100)
        return tn(
            'Too many tries. Try again in {n} second.',
            'Too many tries. Try again in {n} seconds.',
            n,
        );
    return tn(
        'Too many tries. Try again in {n} minute.',
        'Too many tries. Try again in {n} minutes.',
        Math.ceil(n / 60),
    );
}

/**
 * What the server said, or the page itself, which has a text alone.
 * @param {{code?: number, t?: string, msg?: string, message?: string, after_ms?: number}} refusal
 * @returns {string}
 */
export function whyNot({ code, t: kind = '', msg, message, after_ms = 0 }) {
    const text = msg ?? message ?? '';
    if (code === undefined) return text;
    if (code === 0) return t('There is no connection. Try again in a moment.');
    if (code === 429 && after_ms > 1000) return tooOften(after_ms);
    const known = kind === 'FIELD' ? fields()[text.split(/\W/)[0]] : kinds()[kind];
    return known ?? t('That did not work: {why}', { why: text });
}

/** Explains why the browser offers no microphone on a page served over plain HTTP. */
export const insecurePageText = () =>
    t(
        'Browsers give microphone and camera only to secure pages: open this one by https, or on this machine as localhost.',
    );

/** Messages by the name of a getUserMedia() error. @returns {Record<string, string>} */
export const microphoneErrors = () => ({
    NotAllowedError: t('The browser does not let this page use the microphone.'),
    NotFoundError: t('No microphone was found.'),
    NotReadableError: t('Another program uses the microphone.'),
});
