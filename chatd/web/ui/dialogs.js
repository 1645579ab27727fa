/* dialogs.js -- small questions: a new chat, are you sure; and short notices that go away. */

import { t } from '../i18n/i18n.js';
import { NamesField } from '../users/user_picker.js';
import { h, iconButton } from './dom.js';
import { whyNot } from './errors.js';
import { limited, TITLE_BYTES_MAX } from './length_limit.js';

const TOAST_MS = 5000;

/* A notice at the foot of the page, or of the dialog that covers it. */
export function toast(text) {
    document.querySelector('.toast')?.remove();
    const element = h('div.toast', { role: 'status' }, text);
    ([...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body).append(element);
    setTimeout(() => element.remove(), TOAST_MS);
}

/**
 * Let a control do its work, once at a time; a refusal is told. The focus stays there, or goes to the
 * next row when the control's own is gone.
 * @param {any} control
 * @param {() => Promise<any>} work
 * @param {(why: string) => void} tell
 */
export async function busy(control, work, tell = toast) {
    const focused = document.activeElement === control;
    const row = control.closest('li');
    const near = row?.nextElementSibling ?? row?.previousElementSibling;
    control.disabled = true;
    try {
        await work();
    } catch (refusal) {
        tell(whyNot(refusal));
    }
    control.disabled = false;
    if (!focused || document.activeElement !== document.body) return;
    if (control.isConnected) control.focus();
    else (near?.querySelector('button') ?? document.querySelector('dialog[open] button'))?.focus();
}

/* Show a dialog; it leaves the page when closed. */
export function openDialog(dialog, closed = () => {}) {
    dialog.addEventListener('close', () => {
        dialog.remove();
        closed();
    });
    dialog.addEventListener('click', (event) => event.target === dialog && dialog.close());
    document.body.append(dialog);
    dialog.showModal();
    return dialog;
}

/**
 * Show a dialog with a title, and a way to close it.
 * @param {string} title
 * @param {...Node} children
 */
export function sheet(title, ...children) {
    const close = iconButton('close', t('Close'), () => dialog.close());
    const head = h('div.dialog-head', {}, h('h2', {}, title), close);
    const dialog = h('dialog', { 'aria-label': title });
    dialog.append(h('div.dialog-body', {}, head, ...children));
    return openDialog(dialog);
}

/* Before what cannot be taken back: resolves to whether the person wants it. */
export function confirmDialog(text, yes) {
    return chooseDialog(text, yes, t('Cancel'), 'final');
}

/* Resolves to whether the person said yes. */
export function chooseDialog(text, yes, no, look = 'primary') {
    return new Promise((resolve) => {
        let agreed = false;
        const answer = (value) => () => {
            agreed = value;
            dialog.close();
        };
        const dialog = h(
            'dialog',
            { 'aria-label': text },
            h(
                'div.dialog-body',
                {},
                h('p', {}, text),
                h(
                    'div.buttons',
                    {},
                    h('button', { type: 'button', onclick: answer(false) }, no),
                    h(`button.${look}`, { type: 'button', onclick: answer(true) }, yes),
                ),
            ),
        );
        openDialog(dialog, () => resolve(agreed));
    });
}

/* Resolves to the text that the person gave for label, or to null. */
export function textDialog(label, value, yes) {
    return new Promise((resolve) => {
        let answer = null;
        const input = h('input', { type: 'text', required: true, value });
        limited(input, TITLE_BYTES_MAX);
        const submit = (event) => {
            event.preventDefault();
            answer = input.value.trim() || null;
            dialog.close();
        };
        const dialog = h(
            'dialog',
            { 'aria-label': label },
            h(
                'form.dialog-body',
                { onsubmit: submit },
                h('label.field', {}, h('span', {}, label), input),
                h(
                    'div.buttons',
                    {},
                    h('button', { type: 'button', onclick: () => dialog.close() }, t('Cancel')),
                    h('button.primary', { type: 'submit' }, yes),
                ),
            ),
        );
        openDialog(dialog, () => resolve(answer));
        input.select();
    });
}

/* Whom to write to: one person, or a group with a name. go(c) opens the chat. */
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
    const titleLine = h(
        'label.field',
        { hidden: true },
        h('span', {}, t('Name of the group')),
        title,
    );
    const button = h('button.primary', { type: 'submit' }, t('Start chat'));
    const choose = (group) => {
        titleLine.hidden = !group;
        label.textContent = group
            ? t('Names of the members, with commas between')
            : t('Their name or id');
        people.input.required = !group;
        people.take(group);
        button.textContent = group ? t('Make group') : t('Start chat');
        (group ? title : people.input).focus();
    };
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
    const refuse = (text) => (why.textContent = text);
    const submit = (event) => {
        event.preventDefault();
        refuse('');
        busy(button, async () => start(await people.users()), refuse);
    };
    const start = async (users) => {
        if (titleLine.hidden) {
            if (users.length !== 1) why.textContent = t('A direct chat is with one person.');
            else finish(client.direct(users[0]));
        } else if (title.value.trim() === '') {
            why.textContent = t('The group needs a name.');
        } else {
            await makeGroup(users);
        }
    };
    const makeGroup = async (users) => {
        try {
            finish(
                await client.groups.make(
                    key,
                    title.value.trim(),
                    users.filter((user) => user !== client.me),
                ),
            );
        } catch (refusal) {
            why.textContent = whyNot(refusal);
        }
    };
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
            h(
                'div.dialog-head',
                {},
                h('h2', {}, t('New chat')),
                iconButton('close', t('Close'), () => dialog.close()),
            ),
            client.isGuest
                ? null
                : h(
                      'div.choices',
                      { role: 'radiogroup', 'aria-label': t('Kind') },
                      kind(false, t('Direct')),
                      kind(true, t('Group')),
                  ),
            titleLine,
            h('label.field', {}, label, people.input),
            people.note,
            people.list,
            why,
            h('div.buttons', {}, button),
        ),
    );
    openDialog(dialog);
    choose(false);
    people.proposeKnown();
}
