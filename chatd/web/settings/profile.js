/* profile.js -- what I tell others of myself. */

import { t } from '../i18n/i18n.js';
import { busy, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { limited, NAME_BYTES_MAX } from '../ui/length_limit.js';

const STATUS_BYTES_MAX = 512; // As the server takes them.
const AVATAR_BYTES_MAX = 2048;

/**
 * @param {import('../../js/client.js').Client} client
 * @param {import('./preferences.js').Show} show
 */
export function profile(client, show) {
    const mine = client.people.of(client.me);
    const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
    const name = h('input', {
        type: 'text',
        autocomplete: 'name',
        placeholder: client.me,
        value: mine.name === client.me ? '' : mine.name,
    });
    const status = h('input', { type: 'text', placeholder: t('On vacation'), value: mine.status });
    const avatar = h('input', {
        type: 'url',
        pattern: 'https://.+',
        title: t('A URL that starts with https://'),
        placeholder: 'https://\u2026',
        dir: 'ltr',
        value: mine.picture,
    });
    limited(name, NAME_BYTES_MAX);
    limited(status, STATUS_BYTES_MAX);
    limited(avatar, AVATAR_BYTES_MAX);
    const zone = h('input', { type: 'checkbox', checked: mine.zone !== '' });
    const why = h('p.why', { role: 'alert' });
    const button = h('button.primary', { type: 'submit' }, t('Save'));
    /** @param {Event} event */
    const submit = (event) => {
        event.preventDefault();
        /** @type {Record<string, string>} */
        const fields = { name: name.value, status: status.value, avatar: avatar.value };
        for (const field in fields) fields[field] = fields[field].trim();
        const save = async () => {
            await client.people.setMine({ ...fields, tz: zone.checked ? timeZone : '' });
            dialog.close();
            toast(t('Saved.'));
        };
        busy(button, save, (text) => (why.textContent = text));
    };
    /** @param {string} label @param {HTMLElement} input */
    const field = (label, input) => h('label.field', {}, h('span', {}, label), input);
    const dialog = show(
        t('Profile'),
        h(
            'form.fields',
            { onsubmit: submit },
            h(
                'p.quiet-text',
                {},
                t('Others can find you by your name or your user ID: {id}', { id: client.me }),
            ),
            field(t('Name'), name),
            field(t('Status'), status),
            field(t('Profile photo URL'), avatar),
            h(
                'label.check',
                {},
                zone,
                h('span', {}, t('Show my local time ({zone})', { zone: timeZone })),
            ),
            why,
            h('div.buttons', {}, button),
        ),
    );
}
