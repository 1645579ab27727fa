/* members.js -- the members of a group, and what I may do with each. */

import { html, nothing } from 'lit-html';
import { repeat } from 'lit-html/directives/repeat.js';

import { isBot } from '../../js/base/ids.js';
import { adoptBot, adoptLabel, mayAdoptBot } from '../admin/bots.js';
import { verifyUser } from '../encryption/keys.js';
import { t } from '../i18n/i18n.js';
import { attempt, confirmDialog, toast } from '../ui/dialogs.js';
import { iconAction, portrait } from '../ui/kit.js';
import { showMenu } from '../ui/menu.js';
import { distinctName, labeledName, labelOf } from '../users/names.js';
import { presenceOf } from '../users/presence.js';
import { showProfile } from '../users/profile_card.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Conversation } from '../../js/chats/conversation.js' */
/** @import { Member } from '../../js/base/types.js' */
/** @import { App } from '../app/app.js' */
/** @import { Item } from '../ui/menu.js' */

/** @type {Record<string, number>} */
const RANK = { owner: 0, admin: 1, member: 2, reader: 3 };

/** @returns {Record<string, string>} */
const roles = () => ({ owner: t('owner'), admin: t('admin'), reader: t('read-only') });

/** @param {App} app @param {Conversation} one @param {number} limit - how many are shown */
export function memberList(app, one, limit) {
    const { compare } = new Intl.Collator();
    /** @param {Member} member */
    const name = ({ u }) => app.client.people.name(u);
    const sorted = app.trust
        .withHidden(one.members ?? [])
        .sort((a, b) => rankOf(a) - rankOf(b) || compare(name(a), name(b)) || (a.u < b.u ? -1 : 1));
    // A warning about an identity is shown however long the list is.
    const warned = app.trust.members.filter(({ unaccepted, changed }) => unaccepted || changed);
    const shown = sorted.filter(({ u }, at) => at < limit || warned.some((other) => other.u === u));
    return html`<ul class="members" aria-label=${t('Members')}>
        ${repeat(
            shown,
            ({ u }) => u,
            (member) => line(app, one, member),
        )}
    </ul>`;
}

/** @param {App} app @param {Conversation} one @param {Member} member */
function line(app, one, { u, role, via }) {
    const { client } = app;
    if (isBot(u)) client.people.look(u); // No push reports that a bot was suspended.
    const { name, title, suspended, deactivated } = client.people.of(u);
    const { state, text } = presenceOf(client, u);
    const about = u === client.me ? t('You') : title || text;
    const labels = [
        labelOf(client.people.face(u)),
        suspended && t('suspended'),
        deactivated && t('Deactivated'),
        !one.info?.direct && roles()[role],
        via && `\u2068@${via}\u2069`,
        trustIn(app, u),
    ];
    /** @param {Event} event */
    const menu = (event) => {
        event.preventDefault();
        memberMenu(app, one, { user: u, role }, event);
    };
    return html`<li class="member" @contextmenu=${u === client.me ? null : menu}>
        <span class="face">
            ${portrait(client.people.face(u))}${state ? html`<span class="presence ${state}"></span>` : nothing}
        </span>
        <button
            type="button"
            class="member-text opens-profile"
            @click=${(/** @type {Event} */ event) => showProfile(app, u, event)}
        >
            <span dir="auto">${name}</span>
            <span class="quiet-text">${about}</span>
        </button>
        ${labels.filter(Boolean).map((label) => html`<span class="tag">${label}</span>`)}
        ${u === client.me ? nothing : iconAction('more', t('More actions for {who}', { who: name }), menu)}
    </li>`;
}

/** What an encrypted chat knows about a member's identity. @param {App} app @param {string} user */
function trustIn({ trust, client }, user) {
    const { unaccepted, changed, verified } = trust.members.find(({ u }) => u === user) ?? {};
    if (user === client.me) return '';
    if (unaccepted) return t('added by the server');
    return changed ? t('identity changed') : verified && t('verified');
}

/** @param {App} app @param {Conversation} one @param {{user: string, role: string}} member @param {Event} event */
function memberMenu(app, one, member, event) {
    const { client } = app;
    const { user } = member;
    /** @type {Item[]} */
    const items = [{ label: t('Send a direct message'), act: () => app.go(client.direct(user)) }];
    if (client.encryption.isEncrypted(one.c) && !isBot(user))
        items.push({ label: t('Verify'), act: () => verifyUser(app, user) });
    for (const { label, may, ask, act, danger } of memberActions(client, one, member)) {
        const confirmed = async () => {
            if (!ask || (await confirmDialog(ask, label))) attempt(act());
        };
        if (may) items.push({ label, act: confirmed, danger });
    }
    showMenu(labeledName(client, user), event, items);
}

/** @param {{role: string}} member */
const rankOf = ({ role }) => RANK[role] ?? RANK.reader;

/**
 * The actions on a member, and whether the user may take each (PROTOCOL.md, Groups).
 * @param {Client} client
 * @param {Conversation} one
 * @param {{user: string, role: string}} member
 */
function memberActions(client, one, { user, role }) {
    const { groups } = client;
    const mine = one.info?.role;
    const owner = mine === 'owner';
    const below = ['owner', 'admin'].includes(mine) && RANK[mine] < rankOf({ role });
    const ownerId = one.members.find((/** @type {Member} */ member) => member.role === 'owner')?.u;
    const orphaned =
        (mine === 'admin' || client.rank === 'admin') &&
        !one.info?.direct &&
        (!ownerId || isBot(ownerId) || client.people.of(ownerId).deactivated);
    const who = labeledName(client, user, distinctName(client, user));
    /** @param {'admin' | 'member' | 'reader'} wanted */
    const setRole = (wanted) => async () => {
        await groups.setRole(one.c, user, wanted);
        const undo = () => groups.setRole(one.c, user, /** @type {typeof wanted} */ (role));
        if (RANK[wanted] > rankOf({ role }))
            toast(t('You changed the role of {names}', { names: who }), undo);
    };
    return [
        {
            label: t('Share earlier messages'),
            may:
                client.encryption.isEncrypted(one.c) &&
                one.writes &&
                one.info?.settings.history === 'all',
            ask: t('Let {who} read the messages from before they joined? This cannot be undone.', {
                who,
            }),
            act: () => client.encryption.shareHistory(one.c, [user]),
        },
        {
            label: t('Make admin'),
            may: owner && role !== 'admin',
            act: setRole('admin'),
        },
        {
            label: role === 'admin' ? t('Remove admin role') : t('Allow posting'),
            may: below && role !== 'member',
            act: setRole('member'),
        },
        {
            label: t('Make read-only'),
            may: below && role === 'member',
            act: setRole('reader'),
        },
        {
            label: t('Make owner'),
            may: (owner || orphaned) && role !== 'owner' && !isBot(user),
            ask: owner
                ? t('Transfer ownership of this channel to {who}? You will become an admin.', {
                      who,
                  })
                : t('Transfer ownership of this channel to {who}?', { who }),
            act: () => groups.handOver(one.c, user),
        },
        {
            label: t('Become owner'),
            may: (mine === 'admin' || orphaned) && role === 'owner',
            ask: isBot(user)
                ? t('Become the owner of this channel?')
                : t(
                      'Become the owner of this channel? This is only possible if {who} has been deactivated.',
                      { who },
                  ),
            act: () => groups.handOver(one.c, client.me),
        },
        {
            label: adoptLabel(client.people.of(user).webhook, client.people.of(user).suspended),
            may: mayAdoptBot(client, user, one),
            act: () => adoptBot(client, user, one.c),
        },
        {
            label: t('Remove'),
            may: below || (one.info?.direct && isBot(user)),
            ask: t('Remove {who} from the channel?', { who }),
            act: () => groups.remove(one.c, user),
            danger: true,
        },
        {
            label: t('Ban'),
            may: below,
            ask: t('Remove {who} from the channel and prevent them from rejoining?', { who }),
            act: () => groups.ban(one.c, user),
            danger: true,
        },
    ];
}
