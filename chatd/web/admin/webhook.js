/* webhook.js -- an address by which tools write into a group: making it, and copying it. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { copyField, form, hint, labeled, offerCopy } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';

const NAME_MAX = 64;

/** @param {import('../../js/client.js').Client} client @param {string} c */
export function hookDialog(client, c) {
    let link = '';
    const inputs = [
        labeled(
            t('Webhook name'),
            html`<input type="text" name="name" required autofocus maxlength=${NAME_MAX} />`,
        ),
        html`<label class="check">
            <input type="checkbox" role="switch" name="mentions" />
            <span>${t('Allow mentions such as @channel')}</span>
        </label>`,
    ];
    /** @param {Record<string, string>} values */
    const create = async ({ name, mentions }) => {
        const fields = mentions ? { c, name, mentions: true } : { c, name };
        const { path } = await client.session.request('hook.new', fields);
        client.conversation(c).refreshInfo();
        link = `${location.origin}${path}`;
        offerCopy(dialog);
    };
    const about = t(
        'Use this link in any tool that supports Slack webhooks. Anyone who has it can post here. To revoke it, remove its bot from the channel.',
    );
    const dialog = showDialog(t('Add a webhook'), () => [
        hint(about),
        form(inputs, t('Create link'), create),
        link ? copyField(t('Link'), link) : nothing,
    ]);
}
