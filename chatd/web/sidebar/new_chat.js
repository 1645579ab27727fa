/* new_chat.js -- the dialog that starts a direct chat or creates a group. */

import { checkMembers, mayEncrypt } from '../encryption/chat_switch.js';
import { ensureRecovery, isRecoverable } from '../encryption/keys.js';
import { t } from '../i18n/i18n.js';
import { busy, dialogHead, inPlaceOf, openDialog } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { limited, TITLE_BYTES_MAX } from '../ui/length_limit.js';
import { NamesField } from '../users/user_picker.js';

/**
 * @param {import('../../js/client.js').Client} client
 * @param {(c: string) => void} go - opens the new chat
 */
export function newChatDialog(client, go) {
    const key = client.newKey(); // Trying again makes no second group.
    const people = new NamesField({ client }, 'new-chat-names', { required: true, name: 'people' });
    const title = h('input', {
        type: 'text',
        name: 'title',
        placeholder: t('Weekend plans'),
        autocomplete: 'off',
    });
    limited(title, TITLE_BYTES_MAX);
    const why = h('p.why', { role: 'alert' });
    const label = h('span');
    const titleLine = h('label.field', { hidden: true }, h('span', {}, t('Group name')), title);
    const byDefault = client.encryption.policy === 'default';
    const encrypt = h('input', { type: 'checkbox', role: 'switch', checked: byDefault });
    const encryptLine = h('label.check', {}, encrypt, h('span', {}, t('End-to-end encryption')));
    const encryptNote = h('p.quiet-text');
    const encrypts = () => !encryptLine.hidden && encrypt.checked;
    const drawEncryption = () => {
        // Under this policy the first message encrypts a new direct chat, and an old one stays as it is.
        const automatic = byDefault && titleLine.hidden;
        encryptLine.hidden = !mayEncrypt(client) || automatic;
        encryptNote.hidden = !automatic && !encrypts();
        encryptNote.textContent = automatic
            ? t('New direct messages are end-to-end encrypted if both people have opened Parley.')
            : t(
                  'Only the members can read the messages and files, and hear the calls. Encryption cannot be turned off.',
              );
    };
    encrypt.addEventListener('change', drawEncryption);
    /** Resolves to false if the user gives up. @param {string[]} users */
    const prepare = async (users) => {
        await checkMembers(client, users);
        if (!dialog.open) return false; // The user has closed it meanwhile.
        return isRecoverable(client) || inPlaceOf(dialog, () => ensureRecovery({ client }));
    };
    const button = h('button.primary', { type: 'submit' }, t('Start chat'));
    /** @param {boolean} group */
    const choose = (group) => {
        titleLine.hidden = !group;
        label.textContent = group ? t('Member names, separated by commas') : t('Name or user ID');
        people.input.required = !group;
        people.take(group);
        drawEncryption();
        button.textContent = group ? t('Create group') : t('Start chat');
        (group ? title : people.input).focus();
    };
    /** @param {boolean} group @param {string} text */
    const kind = (group, text) =>
        h(
            'label.choice',
            {},
            h('input', {
                type: 'radio',
                name: 'kind',
                checked: !group,
                onchange: () => choose(group),
            }),
            h('span', {}, text),
        );
    /** @param {string} text */
    const refuse = (text) => (why.textContent = text);
    /** @param {Event} event */
    const submit = (event) => {
        event.preventDefault();
        refuse('');
        busy(button, async () => start(await people.users()), refuse);
    };
    /** @param {string[]} users */
    const start = async (users) => {
        if (titleLine.hidden) {
            if (users.length !== 1) why.textContent = t('Choose one person for a direct message.');
            else await openDirect(client.direct(users[0]), users);
        } else if (title.value.trim() === '') {
            why.textContent = t('Enter a group name.');
        } else {
            await makeGroup(users);
        }
    };
    /** @param {string} c @param {string[]} users */
    const openDirect = async (c, users) => {
        if (encrypts() && !client.encryption.isEncrypted(c)) {
            if (!(await prepare(users))) return;
            await client.encryption.enable(c);
        }
        finish(c);
    };
    /** @param {string[]} users */
    const makeGroup = async (users) => {
        if (encrypts() && !(await prepare(users))) return;
        try {
            finish(
                await client.groups.make(
                    key,
                    title.value.trim(),
                    users.filter((user) => user !== client.me),
                    { encrypt: encryptLine.hidden ? undefined : encrypt.checked },
                ),
            );
        } catch (refusal) {
            why.textContent = whyNot(refusal);
        }
    };
    /** @param {string} c */
    const finish = (c) => {
        dialog.close();
        go(c);
    };
    const dialog = h(
        'dialog',
        { 'aria-label': t('New chat') },
        h(
            'form.dialog-body',
            { onsubmit: submit, oninput: () => refuse('') },
            dialogHead(t('New chat'), () => dialog.close()),
            client.isGuest
                ? null
                : h(
                      'div.choices',
                      { role: 'radiogroup', 'aria-label': t('Chat type') },
                      kind(false, t('Direct message')),
                      kind(true, t('Group')),
                  ),
            titleLine,
            h('label.field', {}, label, people.input),
            people.note,
            people.list,
            encryptLine,
            encryptNote,
            why,
            h('div.buttons', {}, button),
        ),
    );
    openDialog(dialog);
    choose(false);
    people.proposeKnown();
}
