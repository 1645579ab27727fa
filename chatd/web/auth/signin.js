/* signin.js -- before and after a session: asking for a link, replacing a user, the end. */

import { html } from 'lit-html';

import { readFragment } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { chooseDialog } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { labeled } from '../ui/forms.js';
import { secondFactorCard } from './factor_screens.js';
import { card, Steps } from './steps.js';

/* May the link's user replace this tab's? */
export function askSwitch(user, other) {
    return chooseDialog(
        t(
            'You are logged in as {user}, but this link is for {other}. Continue as {other} in this tab?',
            {
                user,
                other,
            },
        ),
        t('Continue as {who}', { who: other }),
        t('Stay logged in as {who}', { who: user }),
    );
}

/* How it went at the company's identity provider. @returns {Record<string, string>} */
const answers = () => ({
    away: t('Your single sign-on provider is not responding. Try again in a moment.'),
    busy: t('Too many people are logging in right now. Try again.'),
    clock: t(
        'The clock on this server or at your single sign-on provider is wrong. Contact your administrator.',
    ),
    client: t('Your single sign-on provider rejected this server. Contact your administrator.'),
    denied: t('Your single sign-on provider denied access.'),
    linked: t('You can now also log in with single sign-on.'),
    taken: t('That single sign-on account is already linked to another user.'),
    late: t('That login attempt has expired or was already used. Log in again.'),
    stranger: t(
        'You do not have access to this organization. An administrator can invite you, add your email domain under Admin, or admit your group with the setting oidc-users.',
    ),
    unlinked: t('Ask an administrator to link your existing account to your company login.'),
    off: t('Your account has been deactivated. Contact your administrator.'),
});

/** @param {{tok?: string, confirm?: string, linking?: string, signin?: string} | null} link */
export function signInText(link) {
    if (link?.tok) return t('The link you opened is invalid. Ask for a new one.');
    if (link?.confirm) return t('Log in to confirm your email address.');
    if (!link?.signin) return t('Log in to continue.');
    const why = new Map(Object.entries(answers())).get(link.signin);
    return why ?? t('Single sign-on failed. Contact your administrator.');
}

/* Why a session is over: in short, and what that means. @returns {Record<string, [string, string]>} */
const ends = () => ({
    token: [
        t('Your session has expired'),
        t(
            'To continue, open a new login link or paste it here. Your unsent messages are still saved in this browser.',
        ),
    ],
    signin: [
        t('You have been logged out'),
        t(
            'Your session expired or was ended from another device. Your unsent messages are still saved in this browser.',
        ),
    ],
    banned: [
        t('This device has been blocked'),
        t('It can no longer connect. Contact your administrator.'),
    ],
    version: [
        t('Parley is out of date'),
        t('The server is running a newer version. Reload the page.'),
    ],
    outdated: [
        t('The server is out of date'),
        t('Ask your administrator to upgrade it to Parley 0.5 or later.'),
    ],
    replaced: [
        t('Parley is open somewhere else'),
        t(
            'Another browser has connected as this device. Your unsent messages are still saved in this browser.',
        ),
    ],
});

/* The session is over: why, and what can be done. signOut: null in a frame. */
export function overView(why, signOut, deactivated = false) {
    if (why === 'factor') return secondFactorCard(signOut);
    if (deactivated) {
        const leave = signOut ? [button(t('Log out'), signOut)] : [];
        return card(t('You have been logged out'), answers().off, ...leave);
    }
    const known = ends();
    const [title, text] = known[why === 'token' && !signOut ? 'signin' : why] ?? known.banned;
    const again = { replaced: t('Use Parley here'), version: t('Reload'), outdated: t('Reload') }[why];
    const buttons = [];
    if (why === 'token' && signOut) buttons.push(pasteForm());
    if (again) buttons.push(button(again, reload, 'primary'));
    if (!signOut) return card(title, text, ...buttons);
    if (why === 'signin') buttons.push(button(t('Log in'), () => signOut({ keep: true }), 'primary'));
    const leave = why === 'signin' ? t('Remove my data from this browser') : t('Log out');
    if (why !== 'replaced') buttons.push(button(leave, signOut));
    return card(title, text, ...buttons);
}

const reload = () => location.reload();

const button = (label, onclick, look = '') =>
    html`<button type="button" class=${look} @click=${onclick}>${label}</button>`;

/**
 * Covers the page with a card until it is answered.
 * @param {(answer: (user: string | null) => void) => HTMLElement} makeCard
 * @returns {Promise<string | null>} the user who logged in, or null if nobody did
 */
export function askWithCard(makeCard) {
    return new Promise((resolve) => {
        const cover = makeCard((user) => {
            cover.remove();
            resolve(user);
        });
        document.body.append(cover);
        /** @type {HTMLElement} */ (cover.querySelector('input:not([readonly]), button')).focus();
    });
}

/**
 * Returns the card for a link that the server refused. Unless the link is used up or invalid, which
 * title and text explain, the card shows the error and offers to try again.
 * @param {{code?: number}} refusal
 * @param {string} title
 * @param {string} text
 * @param {unknown} back - the button that dismisses the card
 */
export function refusedLinkCard(refusal, title, text, back) {
    if (refusal.code === 410 || refusal.code === 422) return card(title, text, back);
    const retry = button(t('Try again'), reload, 'primary');
    return card(t('Welcome to Parley'), whyNot(refusal), retry, back);
}

/** The form into which the user pastes a link. @param {Steps} steps */
export function linkForm(steps) {
    const input = html`<input name="link" placeholder="https://\u2026" dir="ltr" autocomplete="off" spellcheck="false" />`;
    return steps.form(labeled(t('Link'), input), t('Continue'), (fields) => {
        const text = fields.link.trim();
        const hash = text.includes('#') ? text.slice(text.indexOf('#')) : `#token=${text}`;
        const link = readFragment(hash);
        if (!link?.user && !link?.join && !link?.reset && !link?.qr && !link?.linking) throw { msg: t('That is not a Parley link.') };
        history.replaceState(history.state, '', hash); // The open chat stays open.
        location.reload();
    });
}

function pasteForm() {
    const steps = new Steps();
    steps.show(linkForm(steps));
    return steps.root;
}
