/* tests/fairness/workloads.mjs -- the costliest permitted use of every operation and HTTP route.
 *
 * A workload's name is its operation or route, optionally followed by a colon and a variant.
 *   run     sets up the flood; see Flood in flood.mjs
 *   as      'account', 'admin' or 'namespace'; the default is a member with a token
 *   expect  the answer that shows that the requests do what they are meant to; the default is 'ok'
 *   extra   what else the bystander does; see EXTRAS in bystander.mjs
 *   free    how many store reads of each request are known to be charged to nobody
 *   from    the address in X-Forwarded-For, where only that tells people apart; by default both
 *           accounts have the same one
 *   hangs   its requests stay open, so they cannot be repeated one at a time
 *   long    it takes a few seconds to build up */
import { BYSTANDER_LOGIN } from './bystander.mjs';
import { TUS } from '../lib/client.mjs';
import { BODY_BYTES, coin, subscription, words } from './fixtures.mjs';
import { KEYS } from './key_workloads.mjs';
import { MIB, PASSWORD, times } from './rig.mjs';
import { STREAMS } from './stream_workloads.mjs';

const PAD = 'x'.repeat(BODY_BYTES);
const PHOTO = `/9j/${'A'.repeat(59996)}`; // The largest, in base64. It starts like a JPEG.
const FAR = 4e12; // A time in 2096.
const pick = (list, lane) => list[lane % list.length];
const call = (fields, ...args) => (typeof fields === 'function' ? fields(...args) : fields);
const message = (f, c, fields) => ({ c, key: f.unique(), k: 'msg', b: { text: 'hi' }, ...fields });

/* `fields` may be a function of the flood and the lane. */
const repeated = (op, fields = {}, options = {}) => ({
    run: (f) => f.requests(op, (lane) => call(fields, f, lane)),
    ...options,
});

/* The same as a member of the big group. */
const inBigGroup = (op, fields = {}) => ({
    async run(f) {
        await f.user.ask('chat.join', { c: f.big.c });
        await f.requests(op, (lane) => ({ c: f.big.c, ...call(fields, f, lane) }));
    },
});

/* Fills a page with the largest scheduled messages, and then repeats the request. */
const largeTimer = (c, id) => ({ id: `${id}`, at: FAR, c, b: { pad: 'x'.repeat(16000) } });
const withTimers = (op, fields) => ({
    async run(f) {
        await f.user.ask('chat.join', { c: f.big.c });
        for (let id = 0; id < 10; id++) await f.user.ask('timer.send', largeTimer(f.big.c, id));
        await f.requests(op, (lane) => call(fields, f, lane));
    },
});

/* Returns a chat that has this many of the largest drafts. Eight fill the quota. */
async function withDrafts(f, count) {
    const { c } = f.big;
    await f.user.ask('chat.join', { c });
    for (let th = 0; th < count; th++)
        await f.user.ask('draft.set', { c, th, key: f.unique(), text: 'x'.repeat(15998) });
    return c;
}

/* The steps in turn, as the owner of a group. Each step is [op, fields], and `fields` may be a
 * function of the flood and the 500 other members. */
const inOwnGroup = (steps, options = {}) => ({
    async run(f) {
        const users = f.strangers();
        const c = await f.group({ users });
        const connection = await f.user.connect();
        f.repeat(16, async () => {
            for (const [op, fields] of steps)
                await connection.request(op, {
                    ...call(fields, f, users),
                    ...(op !== 'timer.cancel' && { c }),
                });
        });
    },
    ...options,
});
const everybody = (_, users) => ({ users });

/* Ten full user groups, whose members are all in the chat. */
const withUserGroups = (op, fields) => ({
    as: 'admin',
    async run(f) {
        const users = f.strangers();
        const c = await f.group({ users });
        for (let i = 0; i < 10; i++)
            await f.user.ask('usergroup.set', {
                handle: `team-${i}`,
                users: users.slice(50 * i, 50 * i + 50),
            });
        const ment = Array.from({ length: 10 }, (_, i) => `@group:team-${i}`);
        await f.requests(op, () => call(fields, f, { c, ment }, users));
    },
});

/* A full user group of its own, since only a channel's members may edit a group that is in it. */
const withChannelGroup = (op) => ({
    as: 'admin',
    async run(f) {
        const [users, handle] = [f.strangers(), op.replace('.', '-')];
        const c = await f.group({ users });
        await f.user.ask('usergroup.set', { handle, users: users.slice(0, 50) });
        await f.requests(op, () => ({ handle, c }));
    },
});

/* Adds as many of the largest custom emoji as one request returns, and then repeats the request. */
const EMOJI = Array.from({ length: 8 }, (_, i) => `large-${i}`);
const withEmoji = (op, fields) => ({
    as: 'admin',
    async run(f) {
        for (const name of EMOJI) await f.user.ask('emoji.add', { name, data: PHOTO });
        await f.requests(op, fields);
    },
});

const posted = (name, fields = {}, options = {}) => ({
    run: (f) => f.repeat(64, () => f.user.ask(name, call(fields, f))),
    ...options,
});

const fetched = (path, options = {}) => ({
    async run(f) {
        await f.user.ask('chat.join', { c: f.big.c });
        f.repeat(16, () => f.user.fetch('GET', call(path, f)));
    },
    ...options,
});

const wrongQrCode = (f) => ({ code: `${f.victim}.${'A'.repeat(43)}` });
const absentChats = (f, count) => times(count, () => `c/${f.unique()}`);
const positions = (chats) => Object.fromEntries(chats.map((c) => [c, 0]));

async function manyGroups(f, count) {
    const connection = await f.user.connect();
    const chats = [];
    while (chats.length < count) {
        const made = times(10, () => connection.ask('chat.new', { key: f.unique() }));
        chats.push(...(await Promise.all(made)).map(({ c }) => c));
    }
    return chats;
}

const MESSAGES = {
    send: inOwnGroup([['send', (f) => message(f, undefined, { b: { text: words(BODY_BYTES) } })]], {
        long: true,
    }),
    'send: short messages': inOwnGroup([['send', (f) => message(f)]]),
    'send: to new direct chats': repeated('send', (f) =>
        message(f, `d/${f.user.id}/z${f.unique()}`),
    ),
    'send: 64 mentions': inOwnGroup([
        ['send', (f, users) => message(f, undefined, { ment: users.slice(0, 64) })],
    ]),
    'send: replies to the channel, with 64 mentions': {
        async run(f) {
            const users = f.strangers();
            const c = await f.group({ users });
            const { s: th } = await f.user.say(c, 'root');
            const fields = { th, broadcast: true, ment: users.slice(0, 64) };
            await f.requests('send', () => message(f, c, fields));
        },
    },
    'send: to those who are online': {
        async run(f) {
            const c = await f.group({ users: f.strangers().slice(0, 255) });
            await f.requests('send', () => message(f, c, { ment: ['@online'] }));
        },
    },
    'send: forwards': inBigGroup('send', (f, lane) => ({
        ...message(f, `d/${f.user.id}/${f.user.id}`, { b: undefined }),
        fwd: { c: f.big.c, s: pick(f.big.messages, lane) },
    })),
    'send: to 200 connections that do not read': {
        async run(f) {
            const c = await f.group();
            await f.hold(200, async () =>
                (await f.user.connect({ pos: { [c]: 0 } })).socket.pause(),
            );
            await f.requests('send', () => message(f, c, { b: { pad: PAD } }));
        },
    },
    hist: inBigGroup('hist', { from: 1, limit: 500 }),
    'hist: folded': inBigGroup('hist', { from: 1, limit: 500, fold: true }),
    'hist.batch': inBigGroup('hist.batch', (f, lane) => ({
        pages: times(50, () => ({ c: f.big.c, from: pick(f.big.messages, lane), limit: 1 })),
    })),
    'hist: on 300 connections that do not read': {
        hangs: true,
        long: true,
        async run(f) {
            await f.user.ask('chat.join', { c: f.big.c });
            await f.hold(300, async () => {
                const connection = await f.user.connect();
                connection.socket.pause();
                const fields = { c: f.big.c, from: f.big.messages[0], limit: 500 };
                times(64, () => connection.request('hist', fields).catch(() => {}));
            });
        },
    },
    open: inBigGroup('open', { from: 0 }),
    'open: chats that do not exist': repeated('open', (f) => ({ c: absentChats(f, 1)[0] }), {
        expect: 'NOCHAT',
    }),
    close: inBigGroup('close'),
    mark: inBigGroup('mark', (f, lane) => ({ read: pick(f.big.messages, lane) })),
    seen: inBigGroup('seen', (f) => ({ s: f.big.messages[0], limit: 500 })),
    pins: inBigGroup('pins'),
    report: inBigGroup('report', (f, lane) => ({
        s: pick(f.big.messages, lane),
        why: PAD.slice(0, 1000),
    })),
    'chat.thread': inBigGroup('chat.thread', (f, lane) => ({
        th: pick(f.big.messages, lane),
        follow: coin(),
    })),
    'mention.mark': inBigGroup('mention.mark', (f) => ({
        [coin() ? 'unread' : 'read']: f.big.messages.slice(0, 99),
    })),
    'mark.range': inBigGroup('mark.range', (f, lane) => {
        const s = pick(f.big.messages, lane);
        return { from: s, to: s };
    }),
    'mention.send': {
        async run(f) {
            const { c, members } = f.big;
            await f.user.ask('chat.join', { c });
            const { s } = await f.user.say(c, 'for you');
            await f.requests('mention.send', () => {
                const from = Math.floor(Math.random() * members.length);
                return { c, s, users: members.slice(from, from + 50) };
            });
        },
    },
    'thread.mark': inBigGroup('thread.mark', (f, lane) => ({
        th: pick(f.big.messages, lane),
        read: Math.max(...f.big.messages),
    })),
    activity: {
        async run(f) {
            const chats = await manyGroups(f, 100);
            // The user's own mentions of everybody are read, but never fill the page.
            for (const c of chats.slice(0, 20))
                await f.user.ask('send', message(f, c, { b: { pad: PAD }, ment: ['@all'] }));
            await f.requests('activity', { limit: 50 });
        },
    },
    'saved.set': inBigGroup('saved.set', (f, lane) => ({
        s: pick(f.big.messages, lane),
        saved: coin(),
    })),
    saved: {
        async run(f) {
            const { c, messages } = f.big;
            await f.user.ask('chat.join', { c });
            for (const s of messages.slice(0, 50))
                await f.user.ask('saved.set', { c, s, saved: true });
            await f.requests('saved', { limit: 1000 });
        },
    },
    'draft.set': {
        async run(f) {
            const c = await withDrafts(f, 7);
            const connection = await f.user.connect();
            const versions = [];
            f.repeat(16, async (lane) => {
                const draft = { c, th: 100 + lane, ver: versions[lane], text: 'x'.repeat(900) };
                versions[lane] = (
                    await connection.ask('draft.set', { ...draft, key: f.unique() })
                ).ver;
            });
        },
    },
    drafts: { run: (f) => withDrafts(f, 8).then(() => f.requests('drafts', {})) },
    'timer.remind': repeated('timer.remind', (f) => ({
        id: f.unique(),
        at: 0,
        text: 'x'.repeat(4096),
    })),
    'timer.send': inBigGroup('timer.send', (f) => ({ ...largeTimer(f.big.c, f.unique()), at: 0 })),
    'timer.set': withTimers('timer.set', (f, lane) => ({ id: `${lane % 10}`, at: FAR })),
    'timer.cancel': inOwnGroup([
        ['timer.send', largeTimer('', 0)],
        ['timer.cancel', { id: '0' }],
    ]),
    timers: withTimers('timers', {}),
    threads: {
        async run(f) {
            const { c, messages } = f.big;
            await f.user.ask('chat.join', { c });
            for (const th of messages.slice(0, 50))
                await f.user.ask('chat.thread', { c, th, follow: true });
            await f.requests('threads', { limit: 50 });
        },
    },
    find: {
        async run(f) {
            await f.user.ask('chat.join', { c: f.big.c });
            const q = times(32, (i) => `${(i + 1).toString(36)}*`).join(' ');
            await f.requests('find', { q, best: true, limit: 25 }, { connections: 100, depth: 1 });
        },
    },
    inbox: {
        async run(f) {
            await manyGroups(f, 300);
            await f.requests('inbox', { limit: 200 }, { depth: 4 });
        },
    },
    note: {
        async run(f) {
            const c = await f.group();
            await f.hold(40, () => f.user.connect());
            await f.requests('note', { c, k: 'ice', to: { u: f.user.id }, b: { pad: PAD } });
        },
    },
    'link.get': repeated('link.get', (f) => ({ url: `${f.rig.mock}/slow` }), {
        expect: 'RATE',
        extra: 'preview',
        hangs: true,
    }),
    command: {
        expect: 'RATE',
        extra: 'command',
        hangs: true,
        async run(f) {
            const c = await f.group();
            await f.rig.cluster.parley(
                'command',
                'add',
                'slow',
                '--chat',
                c,
                '--to',
                `${f.rig.mock}/slow`,
            );
            await f.requests('command', { c, name: 'slow', text: PAD }, { depth: 40 });
        },
    },
    commands: inBigGroup('commands'),
    action: {
        expect: 'RATE',
        extra: 'command',
        hangs: true,
        async run(f) {
            const { cluster } = f.rig;
            const c = await f.group();
            const { user, token } = JSON.parse(
                await cluster.parley('bot', 'add', 'Away', '--chat', c, '--json'),
            );
            const value = PAD.slice(0, 8000);
            const b = { text: 'Approve?', actions: [{ id: 'a', label: 'A', value }] };
            const { s } = await cluster
                .user(user, { token })
                .ask('send', { c, key: 'k', k: 'msg', b });
            await f.requests('action', () => ({ c, s, action: 'a', value, key: f.unique() }), {
                depth: 40,
            });
        },
    },
    'action.take': repeated('action.take', (f) => ({ id: f.unique().slice(-32), key: 'k' })),
    'poll.get': inBigGroup('poll.get', (f, lane) => ({ s: pick(f.big.messages, lane) })),
};

const GROUPS = {
    'chat.new': repeated('chat.new', (f) => ({ key: f.unique(), users: f.strangers() }), {
        long: true,
    }),
    'chat.add': inOwnGroup([['chat.add', (f) => ({ users: f.strangers() })]], { long: true }),
    'chat.kick': inOwnGroup([
        ['chat.kick', everybody],
        ['chat.add', everybody],
    ]),
    'chat.ban': inOwnGroup([['chat.ban', (f) => ({ users: f.strangers() })]]),
    'chat.unban': inOwnGroup([
        ['chat.ban', everybody],
        ['chat.unban', everybody],
    ]),
    'chat.bans': {
        async run(f) {
            const c = await f.group();
            await f.hold(2, () => f.user.ask('chat.ban', { c, users: f.strangers() }));
            await f.requests('chat.bans', { c, limit: 1000 });
        },
    },
    'chat.role': inOwnGroup(
        ['admin', 'reader'].map((role) => ['chat.role', (_, users) => ({ users, role })]),
    ),
    'chat.set': inOwnGroup([
        ['chat.set', () => ({ title: words(256), settings: { join: 'open', pad: words(4000) } })],
    ]),
    'chat.owner': {
        async run(f) {
            const connection = await f.user.connect();
            f.repeat(16, async () => {
                const { c } = await connection.ask('chat.new', {
                    key: f.unique(),
                    users: ['heir'],
                });
                await connection.request('chat.owner', { c, user: 'heir' });
            });
        },
    },
    'chat.join': inBigGroup('chat.join'),
    'chat.leave': {
        async run(f) {
            const connection = await f.user.connect();
            f.repeat(16, async () => {
                await connection.request('chat.join', { c: f.big.c });
                await connection.request('chat.leave', { c: f.big.c });
            });
        },
    },
    'chat.get': inBigGroup('chat.get'),
    'chat.members': inBigGroup('chat.members', { limit: 1000 }),
    'chat.mine': inBigGroup('chat.mine', () => ({ mute: FAR + Date.now() })),
    'chat.find': repeated('chat.find', { q: 'g o m', limit: 100 }),
    'chat.find: with details': {
        async run(f) {
            const settings = { join: 'open' };
            for (let i = 0; i < 10; i++)
                await f.group({
                    title: words(256),
                    topic: words(1000),
                    settings,
                    users: f.strangers(),
                });
            await f.requests('chat.find', { details: true, archived: true, limit: 100 });
        },
    },
    'chat.archive': inOwnGroup([['chat.archive'], ['chat.unarchive']]),
    'chat.unarchive': inOwnGroup([['chat.unarchive']]),
    'chat.undelete': inOwnGroup([['chat.delete'], ['chat.undelete']]),
    'chat.delete': {
        async run(f) {
            const connection = await f.user.connect();
            f.repeat(4, async () => {
                const fields = { key: f.unique(), users: f.strangers() };
                const { c } = await connection.ask('chat.new', fields);
                await connection.request('chat.delete', { c });
            });
        },
    },
    'hook.new': inOwnGroup([['hook.new', () => ({ name: words(128) })]]),
    'call.join': inBigGroup('call.join'),
    'call.leave': inBigGroup('call.leave'),
    turn: repeated('turn'),
    'pres.watch': {
        async run(f) {
            const { c, members } = f.big;
            await f.user.ask('chat.join', { c });
            const all = await Promise.all(times(4, () => f.user.connect()));
            f.repeat(4, async (lane) => {
                const users = members.slice(lane * 500, lane * 500 + 500);
                await all[lane].request('pres.watch', { c, users });
                await all[lane].request('pres.unwatch', { users });
            });
        },
    },
    'pres.unwatch': repeated('pres.unwatch', (f) => ({ users: f.strangers() })),
    'pres.set': repeated('pres.set', () => ({ active: coin() })),
};

const account = { as: 'account' };
const PEOPLE = {
    hello: {
        run: (f) =>
            f.repeat(64, async () =>
                (await f.user.connect({ pos: positions(absentChats(f, 500)) })).close(),
            ),
    },
    'hello: 1,500 connections': { hangs: true, run: (f) => f.hold(1500, () => f.user.connect()) },
    'hello: with a wrong cookie': {
        free: 1, // The cookie is looked up before the connection has a budget.
        expect: 'AUTH',
        run(f) {
            Object.assign(f.user, {
                token: undefined,
                cookie: `parley=${f.victim}.${'A'.repeat(43)}`,
            });
            f.repeat(64, () => f.user.connect({ pos: positions(absentChats(f, 500)) }));
        },
    },
    auth: repeated('auth', (f) => ({
        tok: f.rig.token(f.user.id, { jti: f.unique(), pad: PAD.slice(0, 5000) }),
    })),
    'me.set': repeated('me.set', () => ({ name: words(256), status: words(512) })),
    'me.photo': repeated('me.photo', { data: PHOTO }),
    'org.get': repeated('org.get'),
    'me.get': repeated('me.get'),
    'me.files': repeated('me.files'),
    'chat.direct': repeated('chat.direct', (f, lane) => ({ to: pick(f.big.members, lane) })),
    'user.get': repeated('user.get', (f, lane) => ({ user: pick(f.big.members, lane) })),
    'user.batch': repeated('user.batch', (f) => ({ users: f.big.members.slice(0, 100) })),
    'user.find': repeated('user.find', { q: 'm', limit: 100 }),
    'me.devices': repeated('me.devices'),
    'me.device.drop': repeated('me.device.drop', (f) => ({ dev: f.unique() })),
    'me.password': repeated(
        'me.password',
        { login: BYSTANDER_LOGIN, new: PASSWORD },
        { ...account, expect: 'TAKEN', long: true },
    ),
    'me.passkey.new': repeated(
        'me.passkey.new',
        { name: 'Key', client: PAD.slice(0, 4096), data: PAD.slice(0, 4096) },
        { ...account, expect: 'FIELD' },
    ),
    'me.passkeys': repeated('me.passkeys', {}, account),
    'me.passkey.drop': repeated('me.passkey.drop', { id: 'AAAA' }, account),
    'me.sessions': repeated('me.sessions', {}, account),
    'me.session.end': repeated('me.session.end', { all: true }, account),
    'me.block': repeated('me.block', (f) => ({ user: f.strangers(1)[0] })),
    'me.unblock': repeated('me.unblock', (f) => ({ user: f.strangers(1)[0] })),
    'me.blocks': {
        async run(f) {
            await f.hold(100, () => f.user.ask('me.block', { user: f.strangers(1)[0] }));
            await f.requests('me.blocks', {});
        },
    },
    'push.add': repeated('push.add', (f) => subscription(`${f.rig.mock}/${f.unique()}`)),
    'push.set': repeated('push.set', { rule: 'all', quiet: '22:00-07:00', tz: 'Europe/London' }),
    'me.prefs': repeated('me.prefs', {
        keywords: times(30, () => PAD.slice(0, 100)),
        sections: times(50, (i) => ({ id: i + 1, name: PAD.slice(0, 200) })),
    }),
    'push.get': repeated('push.get'),
    'push.drop': repeated('push.drop'),
    'push.test': repeated('push.test', { text: PAD.slice(0, 200) }, { expect: 'RATE' }),
};

const admin = { as: 'admin' };
const onAnotherAccount = (op, fields = {}) => ({
    ...admin,
    async run(f) {
        // A deactivation revokes the account's invitation, so it gets one of its own.
        const other = await f.rig.account(undefined, await f.rig.cluster.invite());
        other.close();
        await f.requests(op, { user: other.id, ...fields });
    },
});

/* Each is removed at once, so that the limits for the organization are not reached. */
const addedAndRemoved = (op) => ({
    ...admin,
    async run(f) {
        const c = await f.group();
        const connection = await f.user.connect();
        f.repeat(8, async (lane) => {
            const fields = { c, name: `name${lane}`, url: `${f.user.origin}/healthz` };
            const { u } = await connection.ask(op, fields);
            await connection.request('bot.remove', { user: u });
        });
    },
});

const ADMINISTRATION = {
    reports: repeated('reports', { limit: 100 }, admin),
    'report.close': repeated('report.close', { id: 1e9 }, { ...admin, expect: 'GONE' }),
    'user.silence': repeated('user.silence', (f) => ({ user: f.unique(), until: FAR }), admin),
    'user.reset': onAnotherAccount('user.reset'),
    'user.welcome': onAnotherAccount('user.welcome'),
    'bot.add': repeated('bot.add', () => ({ name: words(128) }), admin),
    'bot.bind': {
        ...admin,
        async run(f) {
            const { u } = await f.user.ask('bot.add', { name: 'Bot' });
            await f.requests('bot.bind', { user: u, name: 'ops', c: await f.group() });
        },
    },
    'bot.remove': {
        ...admin,
        async run(f) {
            const connection = await f.user.connect();
            f.repeat(16, async () => {
                const { u } = await connection.ask('bot.add', { name: 'Bot' });
                await connection.request('bot.remove', { user: u });
            });
        },
    },
    'bot.adopt': {
        async run(f) {
            const maker = f.rig.user();
            const c = await f.group({ users: [maker.id] });
            await f.user.ask('chat.role', { c, users: [maker.id], role: 'admin' });
            const { u } = await maker.ask('hook.new', { c, name: 'Hook' });
            maker.close();
            await f.user.ask('chat.kick', { c, users: [maker.id] });
            await f.requests('bot.adopt', { c, user: u });
        },
    },
    'usergroup.set': withUserGroups('usergroup.set', (f, _, users) => ({
        handle: 'team-0',
        users: users.slice(0, 50),
    })),
    'usergroup.get': withUserGroups('usergroup.get', { handle: 'team-0' }),
    'usergroup.delete': repeated('usergroup.delete', { handle: 'no-team' }, admin),
    'usergroup.link': withChannelGroup('usergroup.link'),
    'usergroup.unlink': withChannelGroup('usergroup.unlink'),
    'usergroup.members': withUserGroups('usergroup.members', { handle: 'team-0' }),
    'usergroup.reach': withUserGroups('usergroup.reach', (f, fields) => fields),
    usergroups: withUserGroups('usergroups', {}),
    'send: 10 user groups': withUserGroups('send', (f, fields) => message(f, fields.c, fields)),
    'emoji.add': repeated(
        'emoji.add',
        (f, lane) => ({ name: `lane-${lane % 64}`, data: PHOTO }),
        admin,
    ),
    'emoji.list': withEmoji('emoji.list', {}),
    'emoji.get': withEmoji('emoji.get', { names: EMOJI }),
    'emoji.remove': repeated('emoji.remove', (f, lane) => ({ name: `lane-${lane % 64}` }), admin),
    'org.set': repeated('org.set', () => ({ name: words(256), logo: PHOTO }), admin),
    'invite.end': repeated('invite.end', { id: '0'.repeat(32) }, admin),
    audit: repeated('audit', { limit: 100 }, admin),
    'audit: filtered': repeated('audit', { limit: 100, action: 'none' }, admin),
    'report.delete': repeated('report.delete', { id: 1e9 }, { ...admin, expect: 'GONE' }),
    'admin.users': repeated('admin.users', { limit: 100 }, admin),
    'admin.users: filtered': repeated('admin.users', { limit: 100, filter: 'guests' }, admin),
    'user.role': onAnotherAccount('user.role', { rank: 'guest' }),
    'admin.users.count': repeated('admin.users.count', {}, admin),
    'user.login': {
        ...admin,
        async run(f) {
            const other = await f.rig.account();
            let count = 0;
            other.close();
            await f.requests('user.login', () => ({ user: other.id, login: other.id + count++ }));
        },
    },
    'user.logout': onAnotherAccount('user.logout', { remove_password: true }),
    'user.deactivate': onAnotherAccount('user.deactivate'),
    'user.activate': onAnotherAccount('user.activate'),
    // These fill the list of invitations, of which the workloads above need a few.
    'invite.new': repeated('invite.new', () => ({ note: words(256) }), admin),
    invites: repeated('invites', {}, admin),
    'user.erase': repeated('user.erase', { user: 'nobody' }, { ...admin, expect: 'FIELD' }),
    'admin.settings': repeated('admin.settings', {}, admin),
    'admin.set': repeated('admin.set', { setting: 'notifications', value: 'text' }, admin),
    retention: repeated('retention', {}, admin),
    'admin.health': repeated('admin.health', {}, admin),
    'chat.deleted': repeated('chat.deleted', {}, admin),
    'user.owned': repeated('user.owned', { user: 'heir' }, admin),
    'retention.count': repeated('retention.count', { kind: 'groups', days: 1 }, admin),
    'retention.set': repeated('retention.set', { kind: 'groups', days: 0 }, admin),
    integrations: repeated('integrations', { kind: 'bot', limit: 100 }, admin),
    'webhook.add': addedAndRemoved('webhook.add'),
    'command.add': addedAndRemoved('command.add'),
};

const bigFile = (f) => `/v1/files/${f.big.file}?c=${f.big.c}`;
const FILES = {
    'file.new': inOwnGroup([['file.new', () => ({ size: 1, name: words(255) })]]),
    'file.get': inBigGroup('file.get', (f) => ({ id: f.big.file })),
    'file.put': repeated('file.put', (f) => ({ id: f.big.file }), { expect: 'NOCHAT' }), // No bucket.
    '/v1/files: downloads': fetched(bigFile),
    '/v1/files: downloads that are not read': {
        hangs: true,
        expect: '429',
        extra: 'upload',
        async run(f) {
            await f.user.ask('chat.join', { c: f.big.c });
            f.occupy(1100, 'GET', bigFile(f));
        },
    },
    '/v1/files: uploads': {
        extra: 'upload',
        async run(f) {
            const c = await f.group();
            const bytes = Buffer.from(words(MIB));
            f.repeat(8, () => f.user.upload(c, bytes));
        },
    },
    '/v1/files: uploads that never end': {
        hangs: true,
        expect: '429',
        extra: 'upload',
        async run(f) {
            const { id } = await f.user.ask('file.new', { c: await f.group(), size: MIB });
            const headers = { ...TUS, 'content-length': MIB };
            f.occupy(1100, 'PATCH', `/v1/files/${id}`, headers, (request) => request.write(PAD));
        },
    },
    '/v1/files: creating and deleting': {
        async run(f) {
            const c = await f.group();
            f.repeat(16, async () => {
                const { headers } = await f.user.fetch('POST', `/v1/files?c=${c}`, '', {
                    'upload-length': 1,
                });
                await f.user.fetch('HEAD', headers.location, undefined, {
                    'tus-resumable': '1.0.0',
                });
                await f.user.fetch('DELETE', headers.location);
            });
        },
    },
};

const WRONG = 'A'.repeat(43);
const ROUTES = {
    '/': fetched('/'),
    '/healthz': fetched('/healthz'),
    '/readyz': fetched('/readyz'),
    '/v1/connection': fetched('/v1/connection'),
    '/v1/openapi.json': fetched('/v1/openapi.json'),
    '/ws': {
        hangs: true,
        run: (f) =>
            f.hold(1000, async () => {
                const { socket } = await f.user.socket();
                socket.send(PAD + PAD, { fin: false }, () => {});
            }),
    },
    '/hooks/': {
        async run(f) {
            const c = await f.group();
            const paths = [];
            while (paths.length < 20)
                paths.push((await f.user.ask('hook.new', { c, name: 'Hook' })).path);
            f.repeat(60, (lane) =>
                f.user.fetch('POST', pick(paths, lane), JSON.stringify({ text: words(16000) })),
            );
        },
    },
    '/v1/events': fetched((f) => `/v1/events?c=${f.big.c}&from=1&limit=500`),
    '/v1/inbox': fetched('/v1/inbox?limit=200'),
    '/v1/me': fetched('/v1/me'),
    '/v1/me: a new device each time': {
        run: (f) =>
            f.repeat(64, () =>
                f.user.fetch('GET', '/v1/me', undefined, { 'parley-device': f.unique() }),
            ),
    },
    '/v1/stream': {
        hangs: true,
        async run(f) {
            await f.user.ask('chat.join', { c: f.big.c });
            const body = JSON.stringify({ pos: positions([f.big.c]) });
            await f.hold(300, () =>
                f.user.open('POST', '/v1/stream', { 'parley-device': f.unique() }, (request) =>
                    request.end(body),
                ),
            );
        },
    },
    '/v1/index': {
        free: 1, // This route is for other front-ends, and has no budget.
        expect: '403',
        run: (f) => f.repeat(16, () => f.user.fetch('POST', '/v1/index', PAD)),
    },
    '/v1/photo/': {
        async run(f) {
            const { photo } = await (await f.user.connect()).ask('me.photo', { data: PHOTO });
            f.repeat(64, () => f.user.fetch('GET', photo));
        },
    },
    '/v1/avatar': { ...fetched('/v1/avatar?user=nobody&url=none'), expect: '404' },
    '/v1/ways': posted('ways'),
    '/v1/challenge': posted('challenge'),
    '/v1/invitation': posted('invitation', (f) => ({ code: f.rig.code })),
    '/v1/invitation/accept': posted('invitation/accept', (f) => ({ code: f.rig.code }), {
        ...account,
        expect: 'DENIED',
    }),
    '/v1/join': {
        expect: 'TAKEN',
        async run(f) {
            const fields = { code: f.invitation, name: 'Again', password: PASSWORD };
            f.repeat(64, () => f.user.ask('join', { ...fields, login: BYSTANDER_LOGIN }));
        },
    },
    '/v1/login': posted(
        'login',
        { login: 'busy', password: PASSWORD },
        { ...account, login: 'busy' },
    ),
    '/v1/login: a new name each time': posted(
        'login',
        (f) => ({ login: f.unique(), password: PASSWORD }),
        { expect: 'AUTH', from: '192.0.2.1' },
    ),
    '/v1/logout': posted('logout', {}, account),
    '/v1/forgot': posted(
        'forgot',
        { login: 'somebody@example.org' },
        { extra: 'forgot', from: '192.0.2.2' },
    ),
    '/v1/confirm': posted(
        'confirm',
        {},
        { ...account, login: 'confirm@example.org', extra: 'forgot' },
    ),
    '/v1/reset': {
        ...account,
        expect: 'TAKEN',
        async run(f) {
            const code = /#reset=(\S+)/.exec(
                await f.rig.cluster.parley('user', 'reset', f.user.id),
            )[1];
            f.repeat(64, () =>
                f.user.ask('reset', { code, login: BYSTANDER_LOGIN, password: PASSWORD }),
            );
        },
    },
    '/v1/passkey': posted(
        'passkey',
        (f) => ({ user: f.victim, id: WRONG, client: WRONG, data: WRONG, signature: WRONG }),
        { expect: 'FIELD' },
    ),
    '/v1/qr/new': posted('qr/new', {}, account),
    '/v1/qr/status': posted('qr/status', wrongQrCode, { ...account, expect: 'RESET' }),
    '/v1/qr/answer': posted('qr/answer', wrongQrCode, { ...account, expect: 'RESET' }),
    '/v1/qr/login': posted('qr/login', wrongQrCode, { expect: 'RESET' }),
    '/v1/factor': posted('factor', {}, account),
    '/v1/factor/enable': posted(
        'factor/enable',
        { secret: 'A'.repeat(32), otp: 'wrong', old: PASSWORD },
        { ...account, login: 'enabling', expect: 'OTP' },
    ),
    '/v1/factor/disable': posted('factor/disable', {}, account),
    '/v1/factor/codes': posted('factor/codes', {}, { ...account, expect: 'DENIED' }),
    '/v1/factor/passkey': posted(
        'factor/passkey',
        { name: 'Key', client: WRONG, data: WRONG },
        { ...account, expect: 'FIELD' },
    ),
    '/v1/unsubscribe': {
        run: (f) =>
            f.repeat(64, () => f.user.fetch('POST', `/v1/unsubscribe?code=${f.victim}.${WRONG}`)),
    },
    '/v1/oidc/login': fetched('/v1/oidc/login?page=/'),
    '/v1/oidc/logout': {
        expect: '400',
        run: (f) =>
            f.repeat(64, () => f.user.fetch('POST', '/v1/oidc/logout', `logout_token=${WRONG}`)),
    },
    '/v1/oidc/link': posted('oidc/link', { old: PASSWORD }, { ...account, login: 'linking' }),
    '/v1/oidc/prepare': {
        expect: 'INVITE',
        run: (f) =>
            f.repeat(64, () =>
                f.user.fetch('POST', '/v1/oidc/prepare', JSON.stringify({ invitation: WRONG })),
            ),
    },
    // This comes after the others, since it leaves the provider with requests that hang.
    '/v1/oidc/back': {
        hangs: true,
        from: '192.0.2.3',
        run: (f) =>
            f.repeat(64, async () => {
                const { headers } = await f.user.fetch('GET', '/v1/oidc/login?page=/');
                const state = new URL(headers.location, f.user.origin).searchParams.get('state');
                const cookie = headers['set-cookie']?.[0].split(';')[0] ?? '';
                await f.user.fetch('GET', `/v1/oidc/back?code=${WRONG}&state=${state}`, undefined, {
                    cookie,
                });
            }),
    },
};

export const WORKLOADS = {
    ...MESSAGES,
    ...GROUPS,
    ...PEOPLE,
    ...ADMINISTRATION,
    ...FILES,
    ...KEYS,
    ...ROUTES,
    ...STREAMS,
    // This is the last, since the bystander stays in those groups.
    'chat.new: with the bystander': repeated('chat.new', (f) => ({
        key: f.unique(),
        users: [f.victim],
    })),
};
