/* webhook.js -- an address by which tools write into a group: making it, and copying it. */

import { madeLink } from '../auth/invite.js';
import { t } from '../i18n/i18n.js';
import { sheet } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { form } from '../ui/form.js';

const NAME_MAX = 64;

/** @param {import('../../js/client.js').Client} client @param {string} c */
export function hookDialog(client, c) {
    const made = madeLink();
    const input = h('input', { type: 'text', name: 'name', required: true, maxlength: NAME_MAX });
    const field = h('label.field', {}, h('span', {}, t('Webhook name')), input);
    const allow = h('input', { type: 'checkbox', role: 'switch', name: 'mentions' });
    const option = h('label.check', {}, allow, h('span', {}, t('Allow mentions such as @channel')));
    const body = form([field, option], t('Create link'), async ({ name, mentions }) => {
        const fields = mentions ? { c, name, mentions: true } : { c, name };
        const { path } = await client.session.request('hook.new', fields);
        client.conversation(c).refreshInfo();
        made.show(`${location.origin}${path}`);
    });
    const about = t(
        'Use this link in any tool that supports Slack webhooks. Anyone who has it can post here. To revoke it, remove its bot from the channel.',
    );
    sheet(t('Add a webhook'), h('p.quiet-text', {}, about), body, made.root);
}
