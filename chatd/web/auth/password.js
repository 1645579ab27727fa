/* password.js -- choosing the name and the password that one logs in with. */

import { html, nothing } from 'lit-html';

import { plain } from '../../js/base/words.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { form, hint, labeled } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { checkBytes, LOGIN_BYTES_MAX } from '../ui/length_limit.js';
import { confirmAddress } from './confirm_email.js';
import { knownLogin } from './known_login.js';
import { passkeysWork } from './webauthn.js';

/** @import { Client } from '../../js/client.js' */

export const LETTERS_MIN = 8; // As the server takes them.
const SAME_MAX = 100; // People looked through for those who are called as I am.

/** @param {string} value */
export const loginInput = (value, readonly = false, label = t('Username or email')) =>
    labeled(
        label,
        html`<input
            name="login"
            value=${value}
            ?readonly=${readonly}
            @input=${checkBytes(LOGIN_BYTES_MAX)}
            autocomplete="username"
            autocapitalize="off"
            spellcheck="false"
            required
        />`,
    );

export const passwordField = () =>
    labeled(
        t('Password'),
        html`<input type="password" name="password" autocomplete="current-password" required />`,
    );

export const oldPasswordField = (label = t('Your password')) =>
    labeled(
        label,
        html`<input type="password" name="old" autocomplete="current-password" required />`,
    );

export const newPasswordField = (isFirst = false) =>
    labeled(
        isFirst
            ? t('Password (at least {n} characters)', { n: LETTERS_MIN })
            : t('New password (at least {n} characters)', { n: LETTERS_MIN }),
        html`<input type="password" name="password" autocomplete="new-password" required />`,
    );

/** @param {string} password */
export function checkLength(password) {
    if ([...password].length < LETTERS_MIN)
        throw {
            msg: t('Your password must be at least {n} characters long.', { n: LETTERS_MIN }),
        };
}

/** What was asked with the old password. @param {Promise<unknown>} request */
export async function withOld(request) {
    try {
        await request;
    } catch (/** @type {any} */ refusal) {
        const wrong = refusal.t === 'DENIED';
        throw wrong ? { msg: t('Your current password is incorrect.') } : refusal;
    }
}

/** @param {import('../../js/client.js').Client} client @param {Record<string, string>} fields */
async function save(client, { login, old, password }) {
    checkLength(password);
    const fields = { login, new: password, ...(old ? { old } : {}) };
    await withOld(client.account.setPassword(fields));
}

/** My name, to log in with; '' when I have none, or somebody else is called so.
 * @param {import('../../js/client.js').Client} client */
async function freeName({ me, people }) {
    await people.load([me]);
    const { name, unnamed } = people.of(me);
    if (unnamed || name === me) return '';
    const found = await people.find(name, SAME_MAX).catch(() => null);
    const others = found?.filter((one) => one.user !== me && plain(one.name) === plain(name));
    return others?.length === 0 ? name : '';
}

/**
 * Resolves to whether it was saved.
 * @param {Client} client
 * @param {{title: string, texts: string[], yes: string, more?: unknown}} dialog
 */
async function ask(
    client,
    { title, texts, yes, more = nothing },
    show = /** @type {import('../ui/kit.js').Show} */ (showDialog),
) {
    const { login } = client.account;
    const value = login || (await freeName(client));
    let saved = false;
    const inputs = [
        loginInput(value, false, t('Choose a username, or use your email address')),
        login ? oldPasswordField(t('Current password')) : nothing,
        newPasswordField(),
    ];
    /** @param {Record<string, string>} fields */
    const submit = async (fields) => {
        await save(client, fields);
        saved = true;
        close();
    };
    const { element, close } = show(title, () => [
        texts.map(hint),
        form(inputs, yes, submit),
        more,
    ]);
    element.querySelectorAll('input')[value ? 1 : 0]?.focus();
    return new Promise((resolve) => element.addEventListener('close', () => resolve(saved)));
}

/** @param {import('../../js/client.js').Client} client */
export async function passwordDialog(
    client,
    show = /** @type {import('../ui/kit.js').Show} */ (showDialog),
) {
    if ((await knownLogin(client)) === null) return;
    if (client.account.managed) {
        const text = t('To change or reset your company password, contact your IT department.');
        show(t('Login and password'), () => hint(text));
        return;
    }
    const texts = [t('Use these to log in on another phone or computer.')];
    if (await client.account.isElsewhere())
        texts.push(t('Saving will log you out of other browsers.'));
    if (
        await client.account.passkeys().then(
            ({ length }) => length > 0,
            () => true,
        )
    )
        texts.push(t('Saving also removes the passkeys that you added during other logins.'));
    if (client.account.provided)
        texts.push(t('Single sign-on may ask for your new password once.'));
    const confirm = html`<div>
        <button type="button" class="link" @click=${() => confirmAddress()}>
            ${t('Confirm your email address')}
        </button>
    </div>`;
    const more = client.account.unconfirmed ? confirm : nothing;
    const asked = { title: t('Login and password'), texts, yes: t('Save'), more };
    const saved = await ask(client, asked, show);
    if (saved && client.account.unconfirmed) await confirmAddress();
    else if (saved) toast(t('Saved.'));
}

/** Resolves to whether the user has set a password. @param {Client} client */
export function askBeforeLogout(client) {
    const text = passkeysWork()
        ? t(
              'Set a username and password first, or you will not be able to log back in. You can also close this dialog and add a passkey in Settings.',
          )
        : t('Set a username and password first, or you will not be able to log back in.');
    return ask(client, { title: t('Log out'), texts: [text], yes: t('Log out') });
}
