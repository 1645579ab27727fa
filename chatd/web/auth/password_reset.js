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

/* Ask for a password; the browser has a cookie then. The user's id, or null when the link is not
 * good or allowed(user, name) says no. */
export async function setPassword(code, allowed) {
    const found = await post('reset', { code }).catch((why) => why);
    if (found.user && !(await allowed(found.user, found.login ?? t('somebody else')))) return null;
    return askWithCard((enter) => {
        if (found.user) return passwordCard(code, found.login, enter);
        const back = h('button', { type: 'button', onclick: () => enter(null) }, t('Go on'));
        const text = t(
            'It was used, or is too old. Log in with the password that you chose, or ask for a new link.',
        );
        return refusedLinkCard(found, t('This link is not good any more'), text, back);
    });
}

function passwordCard(code, login, enter) {
    const inputs = [loginField(login ? { value: login, readonly: true } : {}), newPasswordField()];
    const body = form(inputs, t('Save and log in'), async (fields) => {
        checkLength(fields.password);
        enter((await post('reset', { code, ...fields })).user);
    });
    const text = login
        ? t(
              'Choose a new password. Other browsers are signed out, and passkeys of this account end.',
          )
        : t('Choose what you log in with next time.');
    return card(t('Welcome to Parley'), text, body);
}

/* For the log-in page, where links go by mail. */
export function forgotForm() {
    const open = () => {
        link.replaceWith(body);
        body.querySelector('input').focus();
    };
    const link = h('button.link', { type: 'button', onclick: open }, t('Forgot your password?'));
    const address = field(t('Mail address'), { type: 'email', name: 'login', required: true });
    const body = form([address], t('Send me a link'), async (fields) => {
        await post('forgot', fields);
        const text = t(
            'If somebody logs in by {address} and has confirmed it, a link is on its way there. It works for an hour.',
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
    const text = t('Whoever opens the link is {who} from then on: give it to nobody else.', {
        who: name,
    });
    const body = form([], t('Create link'), async () => {
        const { code, until } = await client.session.request('user.reset', { user });
        const time = untilTime(until, client.now());
        note.textContent = t('It works once, until {time}.', { time });
        made.show(`${location.origin}/#reset=${code}`);
    });
    sheet(
        t('A new password for {who}', { who: name }),
        h('p.quiet-text', {}, text),
        body,
        made.root,
        note,
    );
}
