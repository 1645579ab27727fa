/* first_steps.js -- what an administrator can do next, shown in a new organization's first channel. */

import { html } from 'lit-html';

import { inviteDialog } from '../auth/invite.js';
import { t } from '../i18n/i18n.js';
import { copyField, hint } from '../ui/forms.js';
import { glyph, showDialog } from '../ui/kit.js';

const importDialog = () =>
    showDialog(t('Import from Slack or Mattermost'), () => [
        hint(
            t(
                'Export your workspace, copy the archive to the server, and run this command there. Add --dry-run to see first what it would import.',
            ),
        ),
        copyField(t('Import command'), 'parley import export.zip'),
    ]);

/** @param {import('../app/app.js').App} app */
export function firstSteps(app) {
    /** @param {string} icon @param {string} label @param {() => unknown} act */
    const step = (icon, label, act) =>
        html`<li>
            <button type="button" class="entry" @click=${act}>${glyph(icon)}${label}</button>
        </li>`;
    return html`<ul class="entries first-steps" aria-label=${t('First steps')}>
        ${step('invite', t('Invite people'), () => inviteDialog(app.client))}
        ${step('plus', t('Create a channel'), () => app.newChat('channel'))}
        ${step('save', t('Import from Slack or Mattermost'), importDialog)}
        ${step('link', t('Connect other tools'), () => app.openPage('admin', { tab: 'integrations' }))}
    </ul>`;
}
