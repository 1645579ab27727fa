/* tests/model/ops/groups.mjs -- groups, their settings, members and roles. */
import { ifChanged } from '../audit_log.mjs';
import { chatSettles } from '../barriers.mjs';
import { expectEqual } from '../findings.mjs';
import { Chat, ROLES } from '../reference.mjs';
import {
    mayRefuse,
    needsGroup,
    needsMember,
    needsRole,
    notArchived,
    notSilenced,
    refuse,
    seesPerson,
} from '../rules.mjs';

const MAX_GROUPS = 7; // With more, too little happens in each.

const ids = (users) => [...users].map(({ id }) => id);

const randomSettings = ({ random, features }) => ({
    history: random.prefer(0.4, ['joined'], ['joined', 'all']),
    join: random.pick(['added', 'open']),
    send: random.prefer(0.7, ['members'], ['members', 'admins']),
    ...(features.has('chat.archive') && {
        add: random.pick(['admins', 'members']),
        preview: random.pick(['members', 'open']),
    }),
});

/* Users who have blocked the caller, or whom the caller does not see, are left out silently. */
const addable = (t, user, users) =>
    users.filter((other) => !other.blocks.has(user) && seesPerson(t.world, user, other));

/* Adding erased users and removed bots is not modeled. */
const exists = (user) => !user.erased && !user.removed;

const outranks = (chat, user, users) =>
    refuse(
        403,
        !chat.isGroupDm && users.some((other) => chat.level(other) >= chat.level(user)),
        'not above them',
    );

const areMembers = (chat, users) =>
    refuse(
        422,
        users.some((other) => !chat.members.has(other)),
        'they are not members',
    );

/* A step in which an owner or admin does something to a list of users. */
function membership(
    op,
    weight,
    { candidates, extra = () => ({}), role = () => 'admin', rules, apply },
) {
    const run = async (t, given) => {
        const { chat = t.random.chance(0.05) ? t.choose.chat() : t.choose.group() } = given;
        const likely = [...candidates(t, chat)].filter(exists);
        const focused = likely.filter((other) => other === t.choose.focus.user);
        const { user = t.choose.actorIn(chat, 'admin') } = given;
        const superiors = likely.filter((other) => chat.level(other) >= chat.level(user));
        const pools = [focused, superiors, likely, likely, t.choose.actors.filter(exists)];
        const pool = t.choose.sticky && t.random.chance(0.7) ? focused : t.random.pick(pools);
        const {
            users = [t.random.pick(pool) ?? t.random.pick(likely) ?? t.random.pick(pools.at(-1))],
        } = given;
        const more = extra(t, given);
        const all = [
            ...needsRole(
                chat,
                user,
                role(chat, user, op === 'chat.add' ? addable(t, user, users) : users),
                ...rules(t, chat, user, users, more),
            ),
            notSilenced(user),
        ];
        const ok = await t.request(user, op, { c: chat.id, users: ids(users), ...more }, all);
        if (!ok) return;
        apply(t, chat, user, users, { ...more, ...ok });
        chat.advance(ok.seq);
        t.choose.focus.user = users[0];
        chatSettles(t, chat);
        // Clients follow a chat when it appears in their inbox.
        if (op === 'chat.add' && t.random.chance(0.6)) await t.do('open', { chat, user: users[0] });
    };
    return { weight, run };
}

const dismissesBots = (chat, user, users) =>
    chat.isGroupDm && !user.isProgram && users.every(({ isProgram }) => isProgram);

const members = (t, chat) => chat.members.keys();

export default {
    'chat.new': {
        weight: 0.7,
        async run(
            t,
            { user = t.choose.actor(), users, settings = randomSettings(t), limit = MAX_GROUPS },
        ) {
            users ??= t.random.shuffle(t.choose.actors.filter(exists)).slice(0, 4);
            const rules = [notSilenced(user), refuse(403, user.rank === 'guest', 'a guest')];
            if (t.world.groups.length >= limit && !rules.some(Boolean)) return null;
            const title = t.world.marker('title', user);
            const fields = { key: t.name('key'), title, users: ids(users), settings };
            const ok = await t.request(user, 'chat.new', fields, rules);
            if (!ok) return null;
            const chat = new Chat(ok.c, `group${t.world.groups.length + 1}`);
            chat.add(user, ok.seq, 'owner');
            for (const other of addable(t, user, users)) chat.add(other, ok.seq);
            Object.assign(chat, {
                world: t.world,
                settings,
                titles: [{ s: ok.seq, marker: title }],
            });
            t.world.groups.push(chat);
            chatSettles(t, chat);
            return (t.choose.focus.chat = chat);
        },
    },

    'chat.set': {
        weight: 3,
        async run(t, { chat = t.choose.group(), user = t.choose.actorIn(chat, 'admin'), change }) {
            change ??= t.random.chance(0.3)
                ? { title: t.world.marker('title', user) }
                : { settings: randomSettings(t) };
            const rules = [...needsRole(chat, user, 'admin', notArchived(chat)), notSilenced(user)];
            const ok = await t.request(user, 'chat.set', { c: chat.id, ...change }, rules);
            if (!ok) return;
            if (change.title) chat.titles.push({ s: ok.seq, marker: change.title });
            else chat.settings = change.settings;
            chat.advance(ok.seq);
            chatSettles(t, chat);
        },
    },

    'chat.add': membership('chat.add', 9, {
        candidates: (t, chat) => t.choose.actors.filter((user) => !chat.members.has(user)),
        role: (chat, user, users) =>
            chat.settings.add === 'members' &&
            user.rank !== 'guest' &&
            !users.some((other) => other.isProgram)
                ? 'member'
                : 'admin',
        rules: (t, chat, user, users) => [
            notArchived(chat),
            refuse(
                403,
                chat.isGroupDm &&
                    new Set([...chat.members.keys(), ...addable(t, user, users)]).size > 9,
                'a full group direct message',
            ),
            refuse(
                403,
                addable(t, user, users).some((other) => chat.banned.has(other)),
                'banned',
            ),
        ],
        apply: (t, chat, user, users, { seq }) =>
            addable(t, user, users).forEach((other) => chat.add(other, seq)),
    }),

    'chat.kick': membership('chat.kick', 3, {
        candidates: members,
        role: (chat, user, users) => (dismissesBots(chat, user, users) ? 'reader' : 'admin'),
        rules: (t, chat, user, users) => [
            !dismissesBots(chat, user, users) && outranks(chat, user, users),
        ],
        apply: (t, chat, user, users) => users.forEach((other) => chat.remove(other)),
    }),

    'chat.ban': membership('chat.ban', 2.5, {
        candidates: members,
        rules: (t, chat, user, users) => [outranks(chat, user, users)],
        apply(t, chat, user, users) {
            for (const other of users) {
                chat.remove(other);
                chat.banned.add(other);
            }
            // Their bots' tokens would let them go on reading.
            const owned = (bot) => bot.kind === 'bot' && users.includes(bot.maker);
            for (const bot of t.world.users.filter(owned)) {
                if (chat.level(bot) < chat.level(user)) chat.remove(bot);
            }
        },
    }),

    'chat.unban': membership('chat.unban', 2.5, {
        candidates: (t, chat) => chat.banned,
        rules: () => [],
        apply: (t, chat, user, users) => users.forEach((other) => chat.banned.delete(other)),
    }),

    'chat.role': membership('chat.role', 5, {
        candidates: members,
        extra: (t, { role = t.random.pick(['admin', 'admin', 'member', 'reader']) }) => ({ role }),
        rules: (t, chat, user, users, { role }) => [
            outranks(chat, user, users),
            areMembers(chat, users),
            refuse(403, ROLES.indexOf(role) >= chat.level(user), 'only the owner appoints admins'),
        ],
        apply: (t, chat, user, users, { role }) =>
            users.forEach((other) => (chat.members.get(other).role = role)),
    }),

    'chat.owner': {
        weight: 2,
        async run(t, { chat = t.choose.group() }) {
            const { owner } = chat;
            const people = t.choose.actors.filter((other) => !other.isProgram);
            const heir = t.random.prefer(
                0.9,
                people.filter((u) => chat.members.has(u)),
                people,
            );
            const vacant = !owner || owner.deactivated || owner.isProgram;
            const user = t.random.chance(0.25)
                ? t.choose.orgAdmin()
                : t.choose.actorIn(chat, vacant || t.random.chance(0.3) ? 'admin' : 'owner');
            const further = [
                refuse(403, user !== owner && !vacant && heir !== owner, 'the owner is there'),
                areMembers(chat, [heir]),
            ];
            const visible = chat.isOpen || chat.members.has(user);
            const orphaned = vacant && heir !== owner && chat.members.size > 0;
            const asAdmin = user.isAdmin && !chat.isGroupDm && (visible || orphaned);
            const rules = asAdmin ? further : needsRole(chat, user, 'admin', ...further);
            const fields = { c: chat.id, user: heir.id };
            // What a group's own admins do in it needs no entry.
            const takeover = heir !== owner && !chat.holds(user, 'admin');
            const audit = user.isAdmin ? [ifChanged(takeover, 'chat.owner', chat.id)] : [];
            const ok = await t.request(user, 'chat.owner', fields, rules, {
                once: !visible,
                audit,
            });
            if (!ok) return;
            if (owner) chat.members.get(owner).role = 'admin';
            chat.members.get(heir).role = 'owner';
            chat.advance(ok.seq);
            chatSettles(t, chat);
        },
    },

    'chat.leave': {
        weight: 1.5,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const isOwner = refuse(403, chat.owner === user, 'the owner');
            const rules = chat.former.has(user)
                ? [mayRefuse(404, true, 'left before')]
                : needsMember(chat, user, needsGroup(chat), isOwner);
            if (!(await t.request(user, 'chat.leave', { c: chat.id }, rules))) return;
            chat.remove(user);
            chatSettles(t, chat);
        },
    },

    'chat.join': {
        weight: 4,
        async run(t, { chat = t.choose.group(), user }) {
            const barred = t.random.chance(0.4);
            user ??= t.choose.actor(
                (each) =>
                    !chat.members.has(each) &&
                    (!barred || each.rank === 'guest' || chat.banned.has(each)),
            );
            const isGuest = user.rank === 'guest';
            const rules = chat.members.has(user)
                ? [mayRefuse(404, isGuest, 'a guest')]
                : [
                      refuse(404, !chat.isOpen, 'not open'),
                      refuse(404, chat.banned.has(user), 'banned'),
                      refuse(404, isGuest, 'a guest'),
                      notArchived(chat),
                  ];
            const ok = await t.request(user, 'chat.join', { c: chat.id }, rules);
            if (!ok) return;
            chat.add(user, ok.seq);
            chatSettles(t, chat);
        },
    },

    'chat.find': {
        weight: 2,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const expected = t.world.groups
                .filter((chat) => chat.isOpen && !chat.archived && user.rank !== 'guest')
                .map((chat) => `${chat.id} ${chat.titles.at(-1).marker} ${chat.members.has(user)}`);
            await t.poll(user, 'chat.find', {}, [], ({ groups }) => {
                const actual = groups.map(({ c, title, member }) => `${c} ${title} ${member}`);
                expectEqual(actual.sort(), expected.sort(), 'chat.find differs', `${user.name} `);
            });
        },
    },

    'chat.get': {
        weight: 2,
        readOnly: true,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const ok = await t.request(user, 'chat.get', { c: chat.id }, needsMember(chat, user));
            if (!ok || !chat.members.has(user)) return;
            const expected = [
                chat.titles.at(-1)?.marker,
                chat.role(user),
                chat.members.size,
                chat.first(user),
            ];
            expectEqual(
                [ok.title, ok.role, ok.count, ok.first],
                expected,
                'chat.get differs',
                chat.id,
            );
        },
    },

    'chat.members': {
        weight: 3,
        readOnly: true,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const ok = await t.request(
                user,
                'chat.members',
                { c: chat.id },
                needsMember(chat, user),
            );
            if (!ok) return;
            const actual = ok.members.map(({ u, role }) => `${u} ${role}`);
            const expected = [...chat.members].map(([{ id }, { role }]) => `${id} ${role}`);
            expectEqual(actual.sort(), expected.sort(), 'chat.members differs', chat.id);
        },
    },

    'chat.bans': {
        weight: 1.5,
        readOnly: true,
        async run(
            t,
            {
                chat = t.choose.group(),
                user = t.choose.actorIn(chat, t.random.pick(['admin', 'reader'])),
            },
        ) {
            const rules = needsRole(chat, user, 'admin');
            const ok = await t.request(user, 'chat.bans', { c: chat.id }, rules);
            if (ok) expectEqual(ok.users, ids(chat.banned).sort(), 'chat.bans differs', chat.id);
        },
    },
};
