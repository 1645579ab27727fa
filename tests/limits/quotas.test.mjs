/* tests/limits/quotas.test.mjs -- each default quota can be used up, and then gives a clear refusal. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { StoreMeter } from '../bench/office/store_meter.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { notYet, until } from '../lib/until.mjs';
import { newGroup, pages, repeat, send, SOAK, start, times, userId } from './setup.mjs';

const GIB = 2 ** 30;
let cluster;
let usersCount = 0;
before(async () => (cluster = await start()));
after(() => cluster.stop());

/* A new administrator, with a connection `me` and a group `c`. */
async function scene(t) {
    const user = cluster.user(`owner-${++usersCount}`);
    t.after(() => user.close());
    const me = await user.connect();
    await cluster.parley('user', 'role', user.id, 'admin');
    return { user, me, c: await newGroup(me) };
}

const longId = (i) => userId(i).padEnd(64, 'x');
const inbox = async (me) =>
    (await pages(me, 'inbox', { limit: 200 }, ({ before }) => ({ before }))).flatMap(
        ({ chats }) => chats,
    );

/* `add` uses one more, and `list` returns all of them. `used` are part of the scene. */
const QUOTAS = {
    'blocked users': {
        max: 1000,
        width: 16,
        add: ({ me }, i) => me.ask('me.block', { user: longId(i) }),
        list: async ({ me }) => (await me.ask('me.blocks')).users,
    },
    'saved messages': {
        max: 1000,
        add: async ({ me, c }) => me.ask('saved.set', { c, s: await send(me, c), saved: true }),
        list: async ({ me }) => (await me.ask('saved', { limit: 1000 })).items,
    },
    drafts: {
        max: 100,
        add: ({ me, c }, i) => me.ask('draft.set', { c, th: i, key: `${i}`, text: 'x' }),
        list: async ({ me }) => (await me.ask('drafts')).drafts,
    },
    timers: {
        max: 100,
        add: ({ me, c }, i) =>
            me.ask('timer.send', {
                id: longId(i),
                at: 4e12,
                c,
                b: { text: 'x'.repeat(16373) },
                notice: '\x01'.repeat(4096),
            }),
        list: async ({ me }) => (await pages(me, 'timers', {})).flatMap(({ timers }) => timers),
    },
    'custom emoji': {
        max: 500,
        add: ({ me }, i) =>
            me.ask('emoji.add', { name: `${i}`.padEnd(60, 'x'), data: btoa('GIF89a') }),
        list: async ({ me }) => (await me.ask('emoji.list')).emoji,
    },
    'pinned chats': {
        max: 100,
        add: async ({ me }) => me.ask('chat.mine', { c: await newGroup(me), pin: true }),
        list: async ({ me }) =>
            (await me.ask('inbox', { limit: 1 })).chats.filter(({ pin }) => pin),
    },
    invitations: {
        max: 200,
        add: ({ me }) => me.ask('invite.new', { note: 'x'.repeat(256) }),
        list: async ({ me }) => (await me.ask('invites')).invites,
    },
    'webhooks in a group': {
        max: 200,
        add: ({ me, c }, i) => me.ask('hook.new', { c, name: `${i}` }),
    },
    'webhooks in a day': {
        max: 250,
        add: async ({ me }, i) => me.ask('hook.new', { c: await newGroup(me), name: `${i}` }),
    },
    'commands in a group': {
        max: 50,
        add: ({ me, c }, i) =>
            me.ask('command.add', {
                c,
                name: `c${i}`,
                url: cluster.url().padEnd(1000, 'x'),
                help: 'x'.repeat(200),
            }),
        list: async ({ me, c }) => (await me.ask('commands', { c })).commands,
    },
    'followed chats': {
        max: 2000,
        width: 16,
        add: async ({ me }) => me.ask('open', { c: await newGroup(me) }),
    },
    'watched users': {
        max: 500,
        add: async ({ me, c }, i) => {
            await me.ask('chat.add', { c, users: [userId(i)] });
            await me.ask('pres.watch', { c, users: [userId(i)] });
        },
    },
    connections: {
        max: 1000,
        used: 1,
        width: 16,
        error: 'RATE',
        add: ({ user }) => user.connect(),
    },
};

for (const [what, { max, used = 0, width = 1, error = 'QUOTA', add, list }] of Object.entries(
    QUOTAS,
))
    test(`${max} ${what}`, async (t) => {
        const state = await scene(t);
        await repeat(max - used, (i) => add(state, i), width);
        await assert.rejects(add(state, max), { t: error, msg: new RegExp(`\\b${max}\\b`) });
        if (list) assert.equal((await list(state)).length, max);
    });

for (const [what, max, fields] of [
    ['new groups', 10000, {}],
    ['additions of one person', 2500, { users: ['popular'] }],
])
    test(`${max} ${what} in a day`, async (t) => {
        const { me } = await scene(t);
        const add = () => newGroup(me, fields);
        await repeat(fields.users ? max : max - 1, add); // The scene has one group.
        // The quota refills meanwhile, by 1% in 14 minutes.
        await assert.rejects(repeat(max / 100, add, 1), {
            t: 'QUOTA',
            msg: new RegExp(`\\b${max}\\b`),
        });
    });

test('files of 2 GiB can be started, up to 20 GiB in all', async (t) => {
    const { me, c } = await scene(t);
    await assert.rejects(me.ask('file.new', { c, size: 2 * GIB + 1 }), { t: 'BIG' });
    await repeat(10, () => me.ask('file.new', { c, size: 2 * GIB }), 1);
    await assert.rejects(me.ask('file.new', { c, size: 1 }), { t: 'QUOTA' });
});

test('a direct message has up to 9 people', async (t) => {
    const { me } = await scene(t);
    await newGroup(me, { direct: true, users: times(8, longId) });
    await assert.rejects(newGroup(me, { direct: true, users: times(9, longId) }), {
        msg: /\b[89]\b/,
    });
});

test('a dropped device stays out after 1,000 others', async (t) => {
    const { user, me } = await scene(t);
    const token = cluster.token(user.id, { iat: Math.floor(Date.now() / 1000) - 60 });
    const connect = () => cluster.user(user.id, { token }).connect({ dev: 'lost' });
    await connect();
    await me.ask('me.device.drop', { dev: 'lost' });
    await repeat(999, (i) => me.ask('me.device.drop', { dev: longId(i) }), 1);
    await assert.rejects(connect(), { code: 401 });
    // Forgetting a device revokes the older tokens, which may close this connection first.
    await me.ask('me.device.drop', { dev: 'last' }).catch(({ t }) => assert.equal(t, 'CLOSED'));
    await assert.rejects(connect(), { code: 401 });
});

/* A connection watches 2,000 chats closely, and can use 4,000 at a time. */
test('a user finds all of their chats, and hears of a message in any of them', async (t) => {
    const count = SOAK ? 100000 : 4100;
    const member = cluster.user('busy');
    t.after(() => member.close());
    const chats = [];
    while (chats.length < count) {
        const { me } = await scene(t);
        const batch = Math.min(2500, count - chats.length);
        chats.push(...(await repeat(batch, () => newGroup(me, { users: [member.id] }))));
        me.close();
    }
    const me = await member.connect();
    const pushes = me.record();
    await until('the inbox has all chats', async () => {
        const { size } = new Set((await inbox(me)).map(({ c }) => c));
        return size === count || notYet(size);
    });
    for (const c of [chats[0], chats[2001], chats.at(-1)]) {
        const s = await send(member, c);
        const isNews = (row) => row.c === c && row.head === s;
        await until('its row is pushed', () =>
            pushes.some(({ inbox }) => inbox?.chats.some(isNews)),
        );
    }
});

test('a long chat list is read once for all its pages, whose rows are still current', async (t) => {
    const [metered, meter] = [await Cluster.create(), new StoreMeter()];
    const user = metered.user('ann');
    t.after(async () => {
        user.close();
        await metered.stop().finally(() => meter.close());
    });
    await meter.startNode(metered);
    await metered.startFront(1, ['--limit-cpu', 0, '--limit-user', 0]);
    const me = await user.connect();
    await repeat(1100, () => newGroup(me));
    const listed = async () => (await inbox(me)).map(({ c }) => c);
    await until('the inbox has all chats', async () => (await listed()).length === 1100);
    const order = await listed();
    assert.equal(new Set(order).size, 1100);

    const first = await me.ask('inbox', { limit: 7 });
    const s = await send(me, order.at(-1));
    meter.headsRequests = 0;
    const rest = await pages(me, 'inbox', { limit: 7, before: first.before }, ({ before }) => ({
        before,
    }));
    assert.equal(meter.headsRequests, 0);
    const rows = [first, ...rest].flatMap(({ chats }) => chats);
    assert.deepEqual(
        rows.map(({ c }) => c),
        order,
    );
    assert.equal(rows.at(-1).head, s);
    assert.deepEqual(await listed(), [order.at(-1), ...order.slice(0, -1)]);
});

for (const page of ['first', 'second'])
    test(`chats that an outage keeps off the ${page} page come with the next sync`, async (t) => {
        const { me, c } = await scene(t);
        const chats = [c, ...(await repeat(20, () => newGroup(me)))];
        await until(
            'the inbox has all chats',
            async () => (await inbox(me)).length === chats.length,
        );
        const first = page === 'first' ? { chats: [] } : await me.ask('inbox', { limit: 2 });
        await cluster.pauseNodes();
        const last = await me
            .ask('inbox', { before: first.before })
            .finally(() => cluster.signalNodes('SIGCONT'));
        assert.deepEqual([last.chats, last.more], [[], false]);
        await until('the nodes reply again', async () => (await inbox(me)).length === chats.length);
        const next = await me.ask('inbox', { iv: last.iv });
        assert.deepEqual(
            new Set([...first.chats, ...next.chats].map(({ c }) => c)),
            new Set(chats),
        );
    });
