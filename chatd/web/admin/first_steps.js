/* first_steps.js -- what an administrator can do next, shown in a new organization's first channel. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';

/** @param {import('../app/app.js').App} app */
export function firstSteps(app) {
    /** @param {string} icon @param {string} label @param {() => unknown} act */
    const step = (icon, label, act) =>
        html`<li>
            <button type="button" class="entry" @click=${act}>${glyph(icon)}${label}</button>
        </li>`;
    return html`<ul class="entries first-steps" aria-label=${t('First steps')}>
        ${step('invite', t('Invite people'), () => app.withScreens(({ inviteDialog }) => inviteDialog(app.client)))}
        ${step('plus', t('Create a channel'), () => app.newChat('channel'))}
        ${step('save', t('Import from Slack or Mattermost'), () => app.withScreens(({ importDialog }) => importDialog()))}
        ${step('link', t('Connect other tools'), () => app.openPage('admin', { tab: 'integrations' }))}
    </ul>`;
}
