/* bots.js -- administrators make a bot, and copy its token; end one, or take one over. */

import { isBot } from '../../js/base/ids.js';
import { madeLink } from '../auth/invite.js';
import { t } from '../i18n/i18n.js';
import { chooseDialog, confirmDialog, sheet, toast } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { field, form } from '../ui/form.js';
import { limited, NAME_BYTES_MAX } from '../ui/length_limit.js';

/** @import { Refusal } from '../../js/base/types.js' */

/** @param {import('../../js/client.js').Client} client */
export const mayAddBot = ({ rank, feat }) => rank === 'admin' && feat.has('bot.add');

/** @param {import('../../js/client.js').Client} client @param {string} user */
export const mayRemoveBot = (client, user) => mayAddBot(client) && isBot(user);

/** @param {import('../../js/client.js').Client} client */
export function botsDialog(client, show = sheet) {
    const made = madeLink(t('Token'));
    const input = field(t('Name'), { name: 'name', required: true });
    limited(input, NAME_BYTES_MAX);
    const body = form([input], t('Create bot'), async ({ name }) => {
        const { token } = await client.session.request('bot.add', { name });
        made.show(token);
        body.reset(); // A second click makes no second one.
    });
    const about = t(
        'A bot is a program that reads and sends messages like any other user. Copy its token, which is shown only once, and add the bot to groups by name. To remove a bot, open a direct message with it and go to its profile.',
    );
    show(t('Bots'), h('p.quiet-text', {}, about), body, made.root);
}

/** @param {import('../../js/client.js').Client} client @param {string} user */
export async function removeBot(client, user) {
    const who = client.people.name(user);
    const asked = t('Remove {who}? Its token will be revoked and it will leave all its groups.', {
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
    client.feat.has('bot.adopt') &&
    Boolean(client.people.of(user).suspended) &&
    (group ? group.manages && !client.isGuest : client.rank === 'admin');

/**
 * Takes over a suspended bot or webhook, and shows its new secret.
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {string} [c] - the group, if it may be a webhook
 */
export async function adoptBot(client, user, c) {
    const who = client.people.name(user);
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
        const made = madeLink(token ? t('Token') : t('Link'));
        const about = t(
            'The new secret is shown only once. Copy it into the program that uses it.',
        );
        sheet(who, h('p.quiet-text', {}, about), made.root);
        made.show(token ?? `${location.origin}${path}`);
    } catch (refusal) {
        toast(whyNot(refusal));
    }
    client.people.want(user);
}
