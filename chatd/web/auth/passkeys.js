/* passkeys.js -- logging in by a passkey; and those that I have: a dialog. */

import { t } from '../i18n/i18n.js';
import { busy, sheet, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { field, form } from '../ui/form.js';
import { limited, PASSKEY_NAME_BYTES_MAX } from '../ui/length_limit.js';
import { exactTime } from '../ui/time.js';
import { post } from './api.js';
import { passwordField, withOld } from './password.js';
import { browserOf } from './user_agent.js';
import { makePasskey, passkeysWork, usePasskey } from './webauthn.js';

/** Resolves to the user whose cookie the browser has afterwards. @returns {Promise<string>} */
export async function logInWithPasskey() {
    const { challenge } = await post('challenge', {});
    const { user } = await post('passkey', await usePasskey(challenge)).catch((refusal) => {
        if (refusal.t !== 'AUTH') throw refusal;
        const msg = t(
            'This passkey does not match an account, or the request timed out. Try again.',
        );
        throw { msg };
    });
    return user;
}

/** @param {import('../../js/client.js').Client} client */
export function mayAddPasskey(client) {
    return client.account.chooses && client.feat.has('me.passkeys') && passkeysWork();
}

/** @param {import('../../js/client.js').Client} client */
export async function passkeysDialog(client, show = sheet) {
    const list = h('ul.members', { 'aria-label': t('Passkeys') });
    const text = t('A passkey lets you log in with your fingerprint, face or device PIN.');
    /** @type {string[]} */
    let known = [];
    const load = async () => {
        const passkeys = await client.account.passkeys();
        known = passkeys.map(({ id }) => id);
        list.replaceChildren(...passkeys.map((passkey) => line(client, passkey)));
    };
    const name = field(t('Name'), { name: 'name', required: true });
    limited(name, PASSKEY_NAME_BYTES_MAX);
    name.value = browserOf(navigator.userAgent) || t('My device');
    const { login } = client.account;
    const old = { name: 'old', autocomplete: 'current-password' };
    const inputs = login ? [name, passwordField(t('Your password'), old)] : [name];
    const add = form(inputs, t('Add a passkey'), async (fields) => {
        const { challenge } = await post('challenge', {});
        const user = { id: client.me, name: login || client.people.of(client.me).name };
        const made = await makePasskey(challenge, user, known);
        await withOld(client.account.addPasskey({ ...fields, ...made }));
        await load();
    });
    show(t('Passkeys'), h('p.quiet-text', {}, text), list, add);
    await load().catch((refusal) => toast(whyNot(refusal)));
}

/**
 * @param {import('../../js/client.js').Client} client
 * @param {{id: string, name: string, made: number, last: number}} passkey
 */
function line(client, { id, name, made, last }) {
    const drop = async () => {
        await client.account.dropPasskey(id);
        root.remove();
    };
    const attributes = {
        type: 'button',
        'aria-label': t('Remove {name}', { name }),
        onclick: () => busy(button, drop),
    };
    const button = h('button.link', attributes, t('Remove'));
    const time = exactTime(last);
    const seen = last > made ? t('Last used {time}', { time }) : t('Added {time}', { time });
    const root = h(
        'li.member',
        {},
        h('span.member-text', {}, h('span', { dir: 'auto' }, name), h('span.quiet-text', {}, seen)),
        button,
    );
    return root;
}
