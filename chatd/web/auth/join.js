/* join.js -- coming in without a token: by an invitation, or by a password; and going. */

import { t } from '../i18n/i18n.js';
import { chooseDialog } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { field, form } from '../ui/form.js';
import { limited, NAME_BYTES_MAX } from '../ui/length_limit.js';
import { post } from './api.js';
import { canReturn } from './password.js';
import { askWithCard, card, refusedLinkCard } from './signin.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Login } from './login.js' */

/* Who is signed in and opens an invitation has mostly opened an old link again. */
export function askAnother() {
    return chooseDialog(
        t('You are already logged in. Create another account with this invitation?'),
        t('Create another account'),
        t('Keep current account'),
    );
}

/**
 * Ask for a name and make an account; the browser has a cookie then. The user's id, or null for who
 * has an account already.
 * @param {{code: string}} invitation
 */
export async function join(invitation) {
    const found = await post('invitation', { code: invitation.code }).catch((why) => why);
    return askWithCard((enter) => {
        const leave = { type: 'button', onclick: () => enter(null) };
        const back = h('button', leave, t('I already have an account'));
        if (!found.msg) return nameCard(found, invitation, enter, back);
        const text = t(
            'It has expired or has already been used. If you used it yourself, log in. Otherwise, ask for a new link.',
        );
        return refusedLinkCard(found, t('This invitation is no longer valid'), text, back);
    });
}

/**
 * by, title: who invites, and to which group, where that is known.
 * @param {string | undefined} by
 * @param {string | undefined} title
 */
function greeting(by, title) {
    const said = { who: by ?? '', group: title ?? '' };
    if (by && title) return t('{who} invited you to \u201c{group}\u201d. What is your name?', said);
    if (by) return t('{who} invited you. What is your name?', said);
    if (title) return t('You have been invited to \u201c{group}\u201d. What is your name?', said);
    return t('You have been invited. What is your name?');
}

/**
 * @param {{by?: string, title?: string}} found
 * @param {{code: string}} invitation
 * @param {(user: string) => void} enter
 * @param {HTMLElement} back
 */
function nameCard({ by, title }, invitation, enter, back) {
    const name = field(t('Your name'), { name: 'name', autocomplete: 'name', required: true });
    limited(name, NAME_BYTES_MAX);
    const names = form([name], t('Join'), async (fields) => {
        const { user } = await post('join', { ...invitation, ...fields });
        enter(user);
    });
    return card(t('Welcome to Parley'), greeting(by, title), names, back);
}

/**
 * Whom the browser's cookie signs in, or null. It counts at every front-end of this name; what a
 * page keeps is there only at its own.
 * @param {Login} login
 */
export async function userOfCookie(login) {
    if (login.leaving && !(await endCookie(login))) return null;
    const found = await post('me.get', {})
        .catch((refusal) => (refusal.t === 'FACTOR' ? post('factor', {}) : null))
        .catch(() => null);
    return found?.u ?? found?.user ?? null;
}

/**
 * The browser's cookie is good for nothing any more; false: the server does not hear of it now.
 * @param {Login} login
 */
async function endCookie(login) {
    login.leaving = true;
    const heard = await post('logout', {}).then(
        () => true,
        ({ code }) => code !== undefined,
    );
    if (heard) login.leaving = false;
    return heard;
}

/**
 * This browser is not signed in any more; false: the person stays. A cookie that is another
 * person's stays theirs.
 * @param {Client} client
 * @param {Login} login
 * @param {() => Promise<void>} last - runs once the user is sure to leave, while still connected
 */
export async function signOut(client, login, last) {
    if (client.session.state === 'over' && client.session.why === 'signin') return true;
    if (client.session.online && !(await canReturn(client))) return false;
    await last();
    client.session.stop();
    await endCookie(login);
    return true;
}
