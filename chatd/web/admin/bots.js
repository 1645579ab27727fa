/* bots.js -- removing a bot, and taking over an integration. */

import { isBot } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { chooseDialog, confirmDialog, toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { copyField, hint, offerCopy } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { labeledName } from '../users/names.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Integration } from '../../js/users/admin.js' */

/** @typedef {'bot' | 'incoming' | 'outgoing' | 'command'} Kind */

/** @param {Client} client @param {string} user */
export const mayRemoveBot = ({ rank }, user) => rank === 'admin' && isBot(user);

/** @param {Client} client @param {string} user */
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
 * Whether I may take a bot over: as an administrator if it is suspended, or as an owner or admin of
 * a group that it is in, where a working webhook can get a new URL too.
 * @param {Client} client
 * @param {string} user
 * @param {import('../../js/chats/conversation.js').Conversation} [group]
 */
export function mayAdoptBot(client, user, group) {
    const { suspended, webhook } = client.people.of(user);
    if (webhook) return Boolean(group?.manages) && !client.isGuest;
    return Boolean(suspended) && client.rank === 'admin';
}

/** @param {boolean | undefined} webhook - an incoming one @param {boolean | undefined} suspended */
export const adoptLabel = (webhook, suspended) =>
    webhook && !suspended ? t('Replace URL') : t('Take ownership');

/**
 * Lists all matching integrations of these kinds. Only administrators may do this.
 * @param {Client} client @param {Kind[]} kinds @param {{q?: string, owners?: string[]}} search
 */
export async function findIntegrations(client, kinds, search) {
    /** @type {(Integration & {kind: Kind})[]} */
    const found = [];
    for (const kind of kinds) {
        /** @type {string | undefined} */
        let from;
        do {
            const page = await client.admin.integrations({ ...search, kind, from });
            found.push(...page.integrations.map((integration) => ({ ...integration, kind })));
            from = page.next;
        } while (from);
    }
    return found;
}

/**
 * Takes over an integration, and shows its new secret if it has one. Resolves to whether it did.
 * @param {Client} client
 * @param {{u: string, kind: Kind, c?: string, host?: string, suspended?: boolean}} integration
 */
export async function adoptIntegration(client, { u: user, kind, c, host, suspended }) {
    await client.people.load([user]);
    const who = labeledName(client, user);
    const asked = host
        ? t(
              'Take ownership of {who}? It will keep sending to {host}, so make sure that you trust that server.',
              { who, host },
          )
        : kind === 'incoming'
          ? t('Replace the URL of {who}? The old one will stop working at once.', { who })
          : t('Take ownership of {who}? It will run under your account, with a new secret.', {
                who,
            });
    const label = adoptLabel(kind === 'incoming', suspended);
    if (!(await chooseDialog(asked, label, t('Cancel')))) return false;
    const fields = kind === 'incoming' || kind === 'command' ? { user, c } : { user };
    const { token, path } = await client.session.request('bot.adopt', fields);
    client.people.want(user);
    if (!token && !path) return true;
    const secret = copyField(token ? t('Token') : t('Link'), token ?? `${location.origin}${path}`);
    const about = t('The new secret is shown only once. Copy it into the program that uses it.');
    offerCopy(showDialog(who, () => [hint(about), secret]));
    return true;
}

/**
 * Like adoptIntegration, for a bot of which only the profile is known.
 * @param {Client} client @param {string} u @param {string} [c] - a group that it is in
 */
export async function adoptBot(client, u, c) {
    const { name, webhook, suspended } = client.people.of(u);
    try {
        const callers = webhook
            ? []
            : await findIntegrations(client, ['outgoing', 'command'], { q: name });
        const kind = webhook ? 'incoming' : 'bot';
        await adoptIntegration(
            client,
            callers.find((each) => each.u === u) ?? { u, kind, c, suspended },
        );
    } catch (refusal) {
        toast(whyNot(refusal));
    }
}
