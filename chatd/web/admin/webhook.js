/* webhook.js -- the dialog that creates an incoming webhook for a channel. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { copyField, form, hint, labeled, offerCopy } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { formatFields } from './webhook_format.js';

const NAME_MAX = 64;

/** The link replaces the form, so that a second click cannot create another webhook.
 * @param {import('../../js/client.js').Client} client @param {string} c */
export function hookDialog(client, c) {
    /** @type {{path: string, secret?: string} | undefined} */
    let created;
    const format = formatFields();
    const name = labeled(
        t('Webhook name'),
        html`<input type="text" name="name" required autofocus maxlength=${NAME_MAX} />`,
    );
    /** @param {Record<string, string>} values */
    const create = async (values) => {
        created = await client.session.request('hook.new', { c, ...values, ...format.values() });
        client.conversation(c).refreshInfo();
        offerCopy(dialog);
    };
    /** @param {{path: string, secret?: string}} webhook */
    const result = ({ path, secret }) => [
        hint(
            secret
                ? t(
                      'In the settings of your GitHub repository, add a webhook with this URL and secret.',
                  )
                : t(
                      'Anyone who has this link can post here. To revoke it, remove its bot from the channel.',
                  ),
        ),
        copyField(t('Link'), `${location.origin}${path}`),
        secret
            ? html`<div class="field">
                  <span>${t('Signing secret')}</span>${copyField(t('Signing secret'), secret)}
              </div>`
            : nothing,
        hint(t('Copy this now. It is shown only once.')),
    ];
    const dialog = showDialog(t('Add a webhook'), ({ draw }) =>
        created
            ? result(created)
            : [
                  hint(t('An incoming webhook lets another tool post to a channel.')),
                  form([name, format.render(draw)], t('Create link'), create),
              ],
    );
}
