/* tests/model/ops/activity.mjs -- the activity list, saved messages, and a user's preferences. */
import { expectEqual } from '../findings.mjs';
import { needsMember, refuse, threadPosition } from '../rules.mjs';

const userWithChats = (t) => t.choose.actorIn(t.choose.chat());

function expectedActivity(t, user) {
    return t.world.chats
        .filter((chat) => chat.members.has(user))
        .flatMap((chat) => chat.messages.filter(({ s }) => s > chat.members.get(user).joined))
        .filter((event) => event.notified.has(user) || (event.repliesToAll && event.user !== user))
        .filter((event) => !event.gone && !user.blocks.has(event.user))
        .map(({ chat, s, root: thread, mentioned, repliesToAll, user: author }) => {
            const root = repliesToAll ? null : thread;
            const read = root ? s <= threadPosition(root, user) : chat.hasRead(user, s);
            const kind = mentioned.has(user) || repliesToAll ? 'mention' : 'reply';
            return `${chat.id} ${s} ${root?.s} ${author.id} ${kind} ${!read}`;
        });
}

/* For each of the user's messages, the latest reaction of another user that is still in effect. */
function expectedReactions(t, user) {
    const latest = new Map();
    for (const chat of t.world.chats.filter((each) => each.members.has(user))) {
        const inEffect = new Map();
        for (const event of chat.events.values()) {
            if (event.k !== 'react' || event.gone || event.target.user !== user) continue;
            if (event.user === user || user.blocks.has(event.user)) continue;
            if (event.target.s <= chat.members.get(user).joined) continue;
            const key = `${event.target.s} ${event.user.id} ${event.b.e}`;
            inEffect.delete(key);
            if (event.b.on) inEffect.set(key, event);
        }
        for (const event of inEffect.values()) latest.set(event.target, event.user);
    }
    return [...latest].map(([{ chat, s, root }, by]) => `${chat.id} ${s} ${root?.s} ${by.id}`);
}

export default {
    activity: {
        weight: 3,
        readOnly: true,
        feature: 'activity',
        async run(t, { user = userWithChats(t) }) {
            await t.poll(user, 'activity', { limit: 50 }, [], ({ items, more }) => {
                const expected = expectedActivity(t, user);
                const actual = items.map(
                    ({ c, s, th, u, kind, unread }) => `${c} ${s} ${th} ${u} ${kind} ${unread}`,
                );
                const onPage = more ? expected.filter((item) => actual.includes(item)) : expected;
                expectEqual(actual.sort(), onPage.sort(), 'activity differs', `${user.name} `);
            });
        },
    },

    'activity reactions': {
        weight: 2,
        feature: 'activity.reactions',
        async run(t) {
            const target = t.choose.event(({ k, user }) => k === 'msg' && user.kind !== 'hook');
            if (!target || !t.choose.actors.includes(target.user)) return;
            const { user } = target;
            await t.do('send react', { target });
            const fields = { kinds: ['reaction'], limit: 50 };
            await t.poll(user, 'activity', fields, [], ({ items, more }) => {
                const expected = expectedReactions(t, user);
                const actual = items.map(({ c, s, th, u }) => `${c} ${s} ${th} ${u}`);
                const onPage = more ? expected.filter((item) => actual.includes(item)) : expected;
                expectEqual(actual.sort(), onPage.sort(), 'reactions differ', `${user.name} `);
            });
        },
    },

    'saved.set': {
        weight: 2,
        readOnly: true,
        feature: 'saved.set',
        async run(t) {
            const message = t.choose.event((event) => event.k === 'msg');
            if (!message) return;
            const { chat, s } = message;
            const user = t.choose.actorIn(chat);
            const saved = t.random.chance(0.8);
            const unreadable = chat.members.has(user) && !chat.canRead(user, s);
            const rules = needsMember(
                chat,
                user,
                refuse(422, unreadable, 'unreadable'),
                refuse(409, message.gone, 'deleted'),
            );
            if (await t.request(user, 'saved.set', { c: chat.id, s, saved }, saved ? rules : []))
                user.saved[saved ? 'add' : 'delete'](message);
        },
    },

    saved: {
        weight: 1,
        readOnly: true,
        feature: 'saved',
        async run(t, { user = userWithChats(t) }) {
            const ok = await t.request(user, 'saved', { limit: 1000 });
            if (!ok) return;
            expectEqual(
                ok.items.map(({ c, s, th }) => `${c} ${s} ${th}`).sort(),
                [...user.saved].map(({ chat, s, root }) => `${chat.id} ${s} ${root?.s}`).sort(),
                'saved messages differ',
                `${user.name} `,
            );
        },
    },

    'me.prefs': {
        weight: 1,
        readOnly: true,
        feature: 'me.prefs',
        async run(t, { user = userWithChats(t) }) {
            const section = { id: 1, name: t.name('section'), collapsed: t.random.chance(0.5) };
            const fields = t.random.pick([
                {},
                { keywords: [] },
                { keywords: [t.name('keyword')] },
                { sections: [section] },
            ]);
            const ok = await t.request(user, 'me.prefs', fields);
            if (!ok) return;
            const { keywords, sections } = Object.assign(user.prefs, fields);
            expectEqual(
                [ok.keywords, ok.sections],
                [keywords, sections],
                'preferences differ',
                `${user.name} `,
            );
        },
    },
};
