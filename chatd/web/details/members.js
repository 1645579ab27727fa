/* members.js -- the members of a group, and what I may do with each. */

import { isBot } from '../../js/base/ids.js';
import { adoptBot, mayAdoptBot } from '../admin/bots.js';
import { verifyUser } from '../encryption/keys.js';
import { t } from '../i18n/i18n.js';
import { avatar } from '../ui/avatar.js';
import { confirmDialog, toast } from '../ui/dialogs.js';
import { arrange, h, iconButton, setText } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { onMenuAsked, showMenu } from '../ui/menu.js';
import { nameAndId } from '../users/names.js';
import { drawDot, presenceOf } from '../users/presence.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Conversation } from '../../js/chats/conversation.js' */
/** @import { Member } from '../../js/base/types.js' */
/** @import { Item } from '../ui/menu.js' */

/** @type {Record<string, number>} */
const RANK = { owner: 0, admin: 1, member: 2, reader: 3 };

/** @returns {Record<string, string>} */
const roles = () => ({ owner: t('owner'), admin: t('admin'), reader: t('read-only') });

export class MembersView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.c = ''; // Whose members the lines are.
        /** @type {Map<string, any>} user -> {root, ...parts} */
        this.lines = new Map();
        this.root = h('ul.members', { 'aria-label': t('Members') });
    }

    /** @param {import('../../js/chats/conversation.js').Conversation} one */
    draw(one) {
        if (this.c !== one.c) this.lines.clear();
        this.c = one.c;
        /** @param {Member} member */
        const name = ({ u }) => this.app.client.people.name(u);
        const sorted = this.app.trust
            .withHidden(one.members ?? [])
            .sort(
                (a, b) =>
                    rankOf(a) - rankOf(b) || name(a).localeCompare(name(b)) || (a.u < b.u ? -1 : 1),
            );
        arrange(
            this.root,
            sorted.map((member) => this.line(member)),
        );
    }

    /** @param {Member} member */
    line({ u, role }) {
        const { client } = this.app;
        const part = this.lines.get(u) ?? this.makeLine(u);
        this.lines.set(u, part);
        const face = client.people.face(u);
        if (part.drawn !== JSON.stringify(face)) {
            part.drawn = JSON.stringify(face);
            part.face.replaceChildren(avatar(face), part.online);
            setText(part.name, face.name);
            part.more.setAttribute('aria-label', t('More actions for {who}', { who: face.name }));
        }
        const presence = presenceOf(client, u);
        const about = u === client.me ? t('You') : presence.text;
        const id = face.name === u ? '' : u;
        setText(part.sub, [id, about].filter(Boolean).join(' \u00b7 '));
        drawDot(part.online, presence);
        if (isBot(u)) client.people.look(u); // No push reports that a bot was suspended.
        const suspended = client.people.of(u).suspended && t('suspended');
        const labels = [isBot(u) && t('bot'), suspended, roles()[role], this.trustIn(u)];
        setText(part.role, labels.filter(Boolean).join(' \u00b7 '));
        part.more.hidden = u === client.me;
        return part.root;
    }

    /** What an encrypted chat knows about a member's identity. @param {string} user */
    trustIn(user) {
        const { unaccepted, changed, verified } =
            this.app.trust.members.find(({ u }) => u === user) ?? {};
        if (user === this.app.client.me) return '';
        if (unaccepted) return t('added by the server');
        return changed ? t('identity changed') : verified && t('verified');
    }

    /** @param {string} u */
    makeLine(u) {
        /** @param {Event} event */
        const menu = (event) => u !== this.app.client.me && this.menu(u, event);
        const part = {
            face: h('span.face'),
            name: h('span', { dir: 'auto' }),
            sub: h('span.quiet-text'),
            online: h('span.presence', { hidden: true }),
            role: h('span.role'),
            more: iconButton('more', t('More'), menu),
            root: h('li.member'),
        };
        const text = h('span.member-text', {}, part.name, part.sub);
        part.root.append(part.face, text, part.role, part.more);
        onMenuAsked(part.root, menu);
        return part;
    }

    /** @param {string} user @param {Event} event */
    menu(user, event) {
        const { app } = this;
        const { client } = app;
        const one = app.active;
        const role = one.members.find((/** @type {Member} */ { u }) => u === user)?.role;
        /** @type {Item[]} */
        const items = [
            { label: t('Send a direct message'), act: () => app.go(client.direct(user)) },
        ];
        if (client.encryption.isEncrypted(one.c) && !isBot(user))
            items.push({ label: t('Verify'), act: () => verifyUser(app, user) });
        for (const { label, may, ask, act, danger } of deeds(client, one, { user, role })) {
            if (!may) continue;
            const doIt = async () => {
                if (ask && !(await confirmDialog(ask, label))) return;
                act().catch((refusal) => toast(whyNot(refusal)));
            };
            items.push({ label, act: doIt, danger });
        }
        showMenu(client.people.name(user), event, items);
    }
}

/** @param {{role: string}} member */
const rankOf = ({ role }) => RANK[role] ?? RANK.reader;

/**
 * What there is to do with a member, and whether I may: the table in PROTOCOL.md, Groups.
 * @param {Client} client
 * @param {Conversation} one
 * @param {{user: string, role: string}} member
 */
function deeds(client, one, { user, role }) {
    const { groups, feat } = client;
    const mine = one.info?.role;
    const owner = mine === 'owner';
    const below = ['owner', 'admin'].includes(mine) && RANK[mine] < rankOf({ role });
    const orphaned =
        mine === 'admin' &&
        !one.members.some((/** @type {Member} */ member) => member.role === 'owner');
    const who = nameAndId(client, user);
    /** @param {'admin' | 'member' | 'reader'} wanted */
    const setRole = (wanted) => () => groups.setRole(one.c, user, wanted);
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
            may: owner && role !== 'admin' && feat.has('chat.role'),
            act: setRole('admin'),
        },
        {
            label: role === 'admin' ? t('Remove admin role') : t('Allow posting'),
            may: below && role !== 'member' && feat.has('chat.role'),
            act: setRole('member'),
        },
        {
            label: t('Make read-only'),
            may: below && role === 'member' && feat.has('reader'),
            act: setRole('reader'),
        },
        {
            label: t('Make owner'),
            may: (owner || orphaned) && feat.has('chat.owner'),
            ask: owner
                ? t('Transfer ownership of this group to {who}? You will become an admin.', { who })
                : t('Transfer ownership of this group to {who}?', { who }),
            act: () => groups.handOver(one.c, user),
        },
        {
            label: t('Become owner'),
            may: mine === 'admin' && role === 'owner' && feat.has('chat.owner'),
            ask: t(
                'Become the owner of this group? This is only possible if {who} has been deactivated.',
                { who },
            ),
            act: () => groups.handOver(one.c, client.me),
        },
        {
            label: t('Take ownership'),
            may: mayAdoptBot(client, user, one),
            act: () => adoptBot(client, user, one.c),
        },
        {
            label: t('Remove'),
            may: below,
            ask: t('Remove {who} from the group?', { who }),
            act: () => groups.remove(one.c, user),
            danger: true,
        },
        {
            label: t('Ban'),
            may: below && feat.has('chat.ban'),
            ask: t('Remove {who} from the group and prevent them from rejoining?', { who }),
            act: () => groups.ban(one.c, user),
            danger: true,
        },
    ];
}
