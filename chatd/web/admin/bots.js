/* bots.js -- administrators remove a bot, or take one over. */

import { isBot } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { chooseDialog, confirmDialog, toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { copyField, hint, offerCopy } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { labeledName } from '../users/names.js';

/** @import { Refusal } from '../../js/base/types.js' */

/** @param {import('../../js/client.js').Client} client @param {string} user */
export const mayRemoveBot = ({ rank }, user) => rank === 'admin' && isBot(user);

/** @param {import('../../js/client.js').Client} client @param {string} user */
export async function removeBot(client, user) {
    const who = labeledName(client, user);
    const asked = t('Remove {who}? Its token will be revoked and it will leave all its channels.', {
        who,
    });
    if (!(await confirmDialog(asked, t('Remove')))) return;
    await client.session.request('bot.remove', { user }).then(
        () => toast(t('Removed {on}', { on: who })),
        (refusal) => toast(whyNot(refusal)),
    );
}

/**
 * Whether I may take a suspended bot over: as an administrator, or as an owner or admin of a group
 * that it is in.
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {import('../../js/chats/conversation.js').Conversation} [group]
 */
export const mayAdoptBot = (client, user, group) =>
    Boolean(client.people.of(user).suspended) &&
    (group ? group.manages && !client.isGuest : client.rank === 'admin');

/**
 * Takes over a suspended bot or webhook, and shows its new secret.
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {string} [c] - the group, if it may be a webhook
 */
export async function adoptBot(client, user, c) {
    const who = labeledName(client, user);
    const asked = t('Take ownership of {who}? It will run under your account, with a new secret.', {
        who,
    });
    if (!(await chooseDialog(asked, t('Take ownership'), t('Cancel')))) return;
    /** @param {object} fields */
    const adopt = (fields) => client.session.request('bot.adopt', { user, ...fields });
    // Only the server knows whether it is a webhook: it refuses `c` for a bot with a token.
    /** @param {Refusal} refusal */
    const asBot = (refusal) => (c && refusal.t === 'FIELD' ? adopt({}) : Promise.reject(refusal));
    try {
        const { token, path } = await adopt({ c }).catch(asBot);
        const secret = copyField(
            token ? t('Token') : t('Link'),
            token ?? `${location.origin}${path}`,
        );
        const about = t(
            'The new secret is shown only once. Copy it into the program that uses it.',
        );
        offerCopy(showDialog(who, () => [hint(about), secret]));
    } catch (refusal) {
        toast(whyNot(refusal));
    }
    client.people.want(user);
}
