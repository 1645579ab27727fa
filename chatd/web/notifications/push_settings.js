/* push_settings.js -- of what my devices tell me while I look at none of them, among the settings; and the
 * offer that this one does. */

import { t } from '../i18n/i18n.js';
import { busy } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { askPermission, permission } from './desktop.js';

/** @import { Client } from '../../js/client.js' */

const NIGHT = '22:00-07:00';

/** @param {import('../../js/client.js').Client} client */
export function pushRules(client) {
    const { session } = client;
    const rules = [
        ['all', t('All messages')],
        ['mentions', t('Mentions and direct messages')],
        ['nothing', t('Nothing')],
    ];
    /** @param {string[]} rule */
    const option = ([value, text]) => h('option', { value }, text);
    const tz = Intl.DateTimeFormat().resolvedOptions().timeZone;
    /** @param {any} control @param {object} fields */
    const set = (control, fields) => busy(control, () => session.request('push.set', fields));
    const rule = h('select', {}, ...rules.map(option));
    const quiet = h('input', { type: 'checkbox' });
    const from = h('input', { type: 'time', required: true, 'aria-label': t('From') });
    const to = h('input', { type: 'time', required: true, 'aria-label': t('Until') });
    const times = h('div.field.times', {}, from, to);
    const mail = h('input', { type: 'checkbox' });
    const mailText = h('span', {});
    const mailRow = h('label.check', { hidden: true }, mail, mailText);
    /** @param {string} text */
    const fill = (text) => {
        quiet.checked = text !== '';
        times.hidden = text === '';
        [from.value, to.value] = (text || NIGHT).split('-');
    };
    /** @param {Event} event */
    const save = (event) => {
        times.hidden = !quiet.checked;
        if (!from.value || !to.value) return;
        const text = quiet.checked ? `${from.value}-${to.value}` : '';
        set(event.target, { quiet: text, tz });
    };
    rule.onchange = () => set(rule, { rule: rule.value });
    mail.onchange = () => set(mail, { mail: mail.checked });
    for (const control of [quiet, from, to]) control.onchange = save;
    const root = h(
        'fieldset.fields.push-rules',
        { disabled: true },
        h('legend', {}, t('When I am away, notify me about')),
        h('label.check', {}, rule),
        h('label.check', {}, quiet, h('span', {}, t('Quiet hours'))),
        times,
        mailRow,
    );
    fill('');
    session.request('push.get', {}).then(
        (now) => {
            rule.value = now.rule;
            fill(now.quiet ?? '');
            mail.checked = now.mail === true;
            mailRow.hidden = !now.to;
            mailText.textContent = t('Email a digest to {to} after 1 hour away', { to: now.to });
            root.disabled = false;
        },
        () => {}, // It stays as it is: nothing can be chosen without the server.
    );
    return root;
}

/** Offered above the chats when I have said something and may wait for the answer; once. */
export class PushOffer {
    /** @param {Client} client @param {import('./push.js').Push} push */
    constructor(client, push) {
        this.client = client;
        this.push = push;
        const text = t('Turn on notifications');
        this.root = h('button.notice', { type: 'button', onclick: () => this.take() }, text);
    }

    draw() {
        const { inbox, me, store } = this.client;
        const open = permission() === 'default' && this.push.possible && !store.get('offered');
        const waits = () => [...inbox.rows.values()].some(({ last }) => last?.u === me);
        this.root.hidden = !open || !waits();
    }

    async take() {
        this.client.store.set('offered', true);
        this.root.hidden = true;
        await askPermission();
        await this.push.begin();
    }
}
