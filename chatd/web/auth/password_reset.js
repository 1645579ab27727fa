/* password_reset.js -- links by which somebody sets a new password: opening one, asking for one by mail,
 * and making one for somebody else. */

import { isAccount } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { field, form } from '../ui/form.js';
import { untilTime } from '../ui/time.js';
import { post } from './api.js';
import { madeLink } from './invite.js';
import { checkLength, loginField, newPasswordField } from './password.js';
import { askWithCard, card, refusedLinkCard } from './signin.js';

/**
 * Ask for a password; the browser has a cookie then. The user's id, or null when the link is not
 * good or allowed(user, name) says no.
 * @param {string} code
 * @param {(user: string, name: string) => boolean | Promise<boolean>} allowed
 */
export async function setPassword(code, allowed) {
    const found = await post('reset', { code }).catch((why) => why);
    if (found.user && !(await allowed(found.user, found.login ?? t('someone else')))) return null;
    return askWithCard((enter) => {
        if (found.user) return passwordCard(code, found.login, enter);
        const back = h('button', { type: 'button', onclick: () => enter(null) }, t('Continue'));
        const text = t(
            'It has expired or has already been used. Log in with the password you chose, or ask for a new link.',
        );
        return refusedLinkCard(found, t('This link is no longer valid'), text, back);
    });
}

/** @param {string} code @param {string | undefined} login @param {(user: string) => void} enter */
function passwordCard(code, login, enter) {
    const inputs = [loginField(login ? { value: login, readonly: true } : {}), newPasswordField()];
    const body = form(inputs, t('Save and log in'), async (fields) => {
        checkLength(fields.password);
        enter((await post('reset', { code, ...fields })).user);
    });
    const text = login
        ? t(
              'Choose a new password. This will log you out of other browsers and remove your passkeys.',
          )
        : t('Choose a username and password for your next login.');
    return card(t('Welcome to Parley'), text, body);
}

/* For the log-in page, where links go by mail. */
export function forgotForm() {
    const open = () => {
        link.replaceWith(body);
        body.querySelector('input').focus();
    };
    const link = h('button.link', { type: 'button', onclick: open }, t('Forgot your password?'));
    const address = field(t('Email address'), { type: 'email', name: 'login', required: true });
    const body = form([address], t('Send reset link'), async (fields) => {
        await post('forgot', fields);
        const text = t(
            'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.',
            { address: String(fields.login) },
        );
        body.replaceWith(h('p', { role: 'status' }, text));
    });
    return h('div', {}, link);
}

/** @param {import('../../js/client.js').Client} client @param {string} user @returns {boolean} */
export const mayReset = ({ rank, feat }, user) =>
    rank === 'admin' && feat.has('user.reset') && isAccount(user);

/** @param {import('../../js/client.js').Client} client @param {string} user */
export function resetDialog(client, user) {
    const name = client.people.name(user);
    const made = madeLink();
    const note = h('p.quiet-text', { role: 'status' });
    const text = t(
        'Anyone who opens this link can log in as {who}. Do not share it with anyone else.',
        {
            who: name,
        },
    );
    const body = form([], t('Create link'), async () => {
        const { code, until } = await client.session.request('user.reset', { user });
        const time = untilTime(until, client.now());
        note.textContent = t('The link can be used once and expires {time}.', { time });
        made.show(`${location.origin}/#reset=${code}`);
    });
    sheet(
        t('Reset password for {who}', { who: name }),
        h('p.quiet-text', {}, text),
        body,
        made.root,
        note,
    );
}
