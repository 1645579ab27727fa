/* tests/model/ops/unread.mjs -- read marks, receipts, the inbox, and followed threads. */
import { connectionsOf } from '../barriers.mjs';
import { expect, expectEqual } from '../findings.mjs';
import {
    counters,
    mayRefuse,
    needsMember,
    needsWriter,
    refuse,
    threadPosition,
    unreadReplies,
} from '../rules.mjs';
import { notBlocked } from './messages.mjs';

function checkEntry(t, user, entry, source) {
    const chat = t.world.chat(entry.c);
    const subject = `${entry.c} for ${user.name} `;
    expect(chat?.members.has(user), `${source} lists a chat of others`, subject);
    const expected = counters(chat, user);
    for (const field of ['read', 'unread', 'ment']) {
        expectEqual(entry[field], expected[field], `${source}: ${field} differs`, subject);
    }
    // Without `mentions`, a client can only show `ment` as the number of mentions.
    const mentions = entry.mentions ?? entry.ment;
    expectEqual(mentions, expected.mentions, `${source}: unread mentions differ`, subject);
    if ('threads' in entry) {
        expectEqual(entry.threads, expected.threads, `${source}: unread threads differ`, subject);
        expectEqual(entry.replied ?? 0, expected.replied, `${source}: replied differs`, subject);
    }
    if (entry.thread_unread || entry.thread_mentions) {
        const found = [
            entry.unread - (entry.thread_unread ?? 0),
            mentions - (entry.thread_mentions ?? 0),
        ];
        expectEqual(
            `${found}`,
            `${expected.outsideThreads}`,
            `${source}: the main chat's counts differ`,
            subject,
        );
    }
    for (const { s, th, kept } of entry.pending ?? []) {
        expect(chat.canRead(user, s), `${source}: a pending mention is unreadable`, subject);
        expect(th || kept || !chat.hasRead(user, s), `${source}: a read mention waits`, subject);
    }
    for (const { u, d } of entry.call?.in ?? []) {
        const caller = t.world.user(u);
        // A device that disconnects stays in a call for some seconds.
        const online = connectionsOf([caller]).some(
            ({ client, call }) => call === chat && client.device === d,
        );
        const may = chat.holds(caller, chat.writerRole) && !caller.silenced;
        expect(
            may || (!online && chat.members.has(caller)),
            'a call keeps a user who may not call',
            `${u} in ${entry.c}`,
        );
    }
}

/* A client computes receipts from marks: those of members who can read the message count. */
export function checkMarks(chat, user, marks) {
    const stored = [...chat.members].map(([{ id }, { recv, read }]) => `${id} ${recv} ${read}`);
    const actual = marks.map(({ u, recv, read }) => `${u} ${recv} ${read}`);
    expectEqual(actual.sort(), stored.sort(), 'marks differ', chat.id);
    for (const { s } of chat.messages.filter((message) => chat.canRead(user, message.s))) {
        const readers = [...chat.members].filter(
            ([u, { read }]) => read >= s && chat.canRead(u, s),
        );
        const shown = marks.filter(({ read, first = 1 }) => read >= s && first <= s);
        expectEqual(
            shown.length,
            readers.length,
            'receipts count the wrong members',
            `${s} of ${chat.id}`,
        );
    }
}

function checkThreads(t, user, threads) {
    const roots = t.world.chats
        .filter((chat) => chat.members.has(user))
        .flatMap((chat) => chat.messages.filter((root) => root.listed.has(user)));
    for (const { c, th } of threads) {
        const known = roots.some(({ chat, s }) => chat.id === c && s === th);
        expect(known, 'threads lists one that is not followed', `${th} of ${c} for ${user.name} `);
    }
    for (const root of roots) {
        const { chat, s } = root;
        const subject = `${s} of ${chat.id} for ${user.name} `;
        const entry = threads.find(({ c, th }) => c === chat.id && th === s);
        const interrupted = chat.messages.some(
            (reply) => reply.root === root && t.kills.near(reply.step),
        );
        expect(entry || interrupted, 'threads omits one that is followed', subject);
        if (!entry || !('unread' in entry)) continue;
        const unread = unreadReplies(chat, user).filter((reply) => reply.root === root);
        const mentions = unread.filter((reply) => reply.mentioned.has(user)).length;
        expectEqual(
            [entry.unread, entry.mentions],
            [unread.length > 0, mentions],
            'a thread differs',
            subject,
        );
        const passed = (position) =>
            chat.messages.filter((reply) => reply.root === root && reply.s <= position).length;
        expectEqual(
            passed(entry.read),
            passed(threadPosition(root, user)),
            "a thread's read position differs",
            subject,
        );
    }
}

function chooseThread(t) {
    const message = t.choose.event(
        (event) => event.k === 'msg' && (event.root || event.s % 4 === 0),
    );
    const root = message?.root ?? message;
    return root && { root, chat: root.chat, user: t.choose.actorIn(root.chat) };
}

const userWithChats = (t) => t.choose.actorIn(t.choose.chat());

export default {
    mark: {
        weight: 8,
        async run(
            t,
            { chat = t.choose.chat(), user = t.choose.actorIn(chat), all = t.random.chance(0.4) },
        ) {
            const s = Math.max(1, chat.head - (all ? 0 : t.random.pick([1, 3, 10])));
            const field = all ? 'read' : t.random.pick(['read', 'read', 'recv']);
            const rules = needsMember(chat, user);
            if (!(await t.request(user, 'mark', { c: chat.id, [field]: s }, rules))) return;
            chat.mark(user, s, field === 'read' ? s : 0);
        },
    },

    'mark.range': {
        weight: 4,
        feature: 'mark.range',
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat), s }) {
            const to = s ?? Math.max(1, chat.head - t.random.pick([0, 1, 3, 10]));
            const from = s ?? Math.max(1, to - t.random.pick([0, 1, 5]));
            const fields = { c: chat.id, from, to };
            if (await t.request(user, 'mark.range', fields, needsMember(chat, user)))
                chat.see(user, from, to);
        },
    },

    seen: {
        weight: 4,
        readOnly: true,
        async run(t) {
            const { chat, s } = t.choose.event() ?? {};
            if (!chat) return;
            const user = t.choose.actorIn(chat);
            const rules = needsMember(
                chat,
                user,
                refuse(422, !chat.canRead(user, s), 'unreadable'),
            );
            const expected = [...chat.members]
                .filter(([member]) => chat.canRead(member, s))
                .map(([{ id }, { recv, read }]) => `${id} ${recv >= s} ${read >= s}`);
            await t.poll(user, 'seen', { c: chat.id, s }, rules, ({ users }) => {
                const actual = users.map(({ u, recv, read }) => `${u} ${recv} ${read}`);
                expectEqual(actual.sort(), expected.sort(), 'seen differs', `${s} of ${chat.id}`);
            });
        },
    },

    inbox: {
        weight: 10,
        readOnly: true,
        async run(t, { user = userWithChats(t) }) {
            const own = t.world.chats.filter((chat) => chat.members.has(user));
            await t.poll(user, 'inbox', { limit: 200 }, [], ({ chats }) => {
                for (const entry of chats) checkEntry(t, user, entry, 'inbox');
                const missing = own.filter(({ id }) => !chats.some(({ c }) => c === id));
                expectEqual(
                    missing.map(({ id }) => id),
                    [],
                    'inbox omits a chat',
                    `${user.name} `,
                );
            });
        },
    },

    'await inbox pushes': {
        weight: 1,
        readOnly: true,
        async run(t) {
            const chat = t.choose.chat();
            await t.eventually(() => {
                for (const { user, inbox } of connectionsOf(chat.members.keys())) {
                    expect(inbox.has(chat.id), 'no inbox push', `${chat.id} for ${user.name} `);
                    checkEntry(t, user, inbox.get(chat.id), 'inbox push');
                }
            });
        },
    },

    'chat.mine': {
        weight: 2,
        readOnly: true,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat), field }) {
            field ??= t.random.pick(['pin', 'hide', 'unseen']);
            const fields = { c: chat.id, [field]: t.random.chance(0.5) };
            await t.request(user, 'chat.mine', fields, needsMember(chat, user));
        },
    },

    'chat.thread': {
        weight: 3,
        async run(t) {
            const { root, chat, user } = chooseThread(t) ?? {};
            if (!root) return;
            const follow = t.random.pick([true, false, undefined]);
            const rules = needsMember(chat, user, mayRefuse(422, root.deleted, 'deleted'));
            const ok = await t.request(
                user,
                'chat.thread',
                { c: chat.id, th: root.s, follow },
                rules,
            );
            if (!ok) return;
            if (follow !== undefined) {
                root.followers.set(user, follow);
                root.listed[follow ? 'add' : 'delete'](user);
            }
            if (follow === false) root.positions.set(user, chat.head);
            const subject = `${root.s} of ${chat.id} for ${user.name} `;
            expectEqual(ok.follow, root.followers.get(user) ?? false, 'follow differs', subject);
        },
    },

    'thread.mark': {
        weight: 4,
        feature: 'thread.mark',
        async run(t) {
            const { root, chat, user } = chooseThread(t) ?? {};
            if (!root) return;
            const read = chat.head - t.random.below(Math.min(4, chat.head));
            const fields = { c: chat.id, th: root.s, read };
            const rules = needsMember(chat, user, mayRefuse(422, root.deleted, 'deleted'));
            if (await t.request(user, 'thread.mark', fields, rules)) {
                root.positions.set(user, Math.max(read, root.positions.get(user) ?? 0));
            }
        },
    },

    'mention.mark': {
        weight: 2,
        feature: 'mention.mark',
        async run(t) {
            const { chat, s } = t.choose.event() ?? {};
            if (!chat) return;
            const user = t.choose.actorIn(chat);
            const change = t.random.pick([{ unread: [s] }, { read: [s] }, { from: s }]);
            await t.request(
                user,
                'mention.mark',
                { c: chat.id, ...change },
                needsMember(chat, user),
            );
        },
    },

    'mention.send': {
        weight: 2,
        feature: 'mention.send',
        async run(t) {
            const message = t.choose.event(({ k }) => k === 'msg');
            if (!message) return;
            const { chat, s } = message;
            const byAuthor = t.choose.actors.includes(message.user) && t.random.chance(0.8);
            const user = byAuthor ? message.user : t.choose.actorIn(chat);
            const other = t.choose.actorIn(chat);
            const own = user === message.user && !message.gone && chat.canRead(user, s);
            const isOwn = refuse([410, 422], !own, 'not their message');
            const rules = needsWriter(chat, user, notBlocked(chat), isOwn);
            const fields = { c: chat.id, s, users: [other.id] };
            const ok = await t.request(user, 'mention.send', fields, rules);
            const reached = other !== user && chat.members.has(other) && chat.canRead(other, s);
            if (ok)
                expectEqual(ok.users, reached ? [other.id] : [], 'late mentions differ', chat.id);
            if (ok && reached) await t.do('hist', { chat, user }); // A `told` event moves the head.
        },
    },

    threads: {
        weight: 4,
        readOnly: true,
        async run(t, { user = userWithChats(t) }) {
            await t.poll(user, 'threads', { limit: 50 }, [], ({ threads, more }) => {
                if (!more) checkThreads(t, user, threads);
            });
        },
    },
};
