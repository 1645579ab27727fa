/* tests/chatd/bots/slack_apps.test.mjs -- apps from `parley app add`, and the Web API, against Slack's
 * own Bolt library.
 *
 * Method: one app in Socket Mode, configured only with what the command prints. Users are on the
 * first front-end, and the app is on the second. */
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { createRequire } from 'node:module';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';

const bolt = createRequire(new URL('../../web/', import.meta.url))('@slack/bolt');

let cluster, alice, bob, pushes, ops, app, api, bot, settings;
const [events, clicks] = [[], []];

const plain = (text) => ({ type: 'plain_text', text });
const section = (text, more) => ({ type: 'section', text: { type: 'mrkdwn', text }, ...more });
const button = (id) => ({ type: 'button', action_id: id, text: plain(id), value: id });
const option = (value) => ({ text: plain(`Option ${value}`), value });
const menu = (id, values, more) => ({
    type: 'static_select',
    action_id: id,
    options: values.map(option),
    ...more,
});
const seqOf = (ts) => Number(ts.split('.')[1]);
const first = (list, match) => until(`${match}`, async () => list.find(match));
const heard = (text) => first(events, (event) => event.text === text);
const privately = async (match) =>
    (await first(pushes, ({ note }) => note && match(note.b))).note.b;
const errorOf = (call) => call.then(assert.fail, (failure) => failure.data.error);
const group = async (title, more) =>
    (await alice.ask('chat.new', { key: title, title, users: ['bob', bot], ...more })).c;
const post = (fields) => api.chat.postMessage({ channel: ops, text: 'x', ...fields });

async function stored(ts, c = ops) {
    const s = seqOf(ts);
    const [event] = (await bob.ask('hist', { c, from: s, to: s, fold: true, replies: true })).ev;
    return { ...event, b: event.e?.b ?? event.b };
}

async function addApp(...args) {
    const output = await cluster.parley('app', 'add', ...args, '--url', cluster.origin(2));
    const lines = output.trim().split('\n');
    const printed = Object.fromEntries(lines.map((line) => line.split('=')));
    assert.equal(printed.SLACK_API_URL, `${cluster.origin(2)}/hooks/api/`); // Bolt calls no other.
    return printed;
}

function boltApp({ SLACK_BOT_TOKEN: token, SLACK_API_URL: slackApiUrl }, options) {
    const clientOptions = { slackApiUrl, retryConfig: { retries: 0 } };
    return new bolt.App({ token, clientOptions, logLevel: 'error', ...options });
}

async function startApp() {
    app = boltApp(settings, { socketMode: true, appToken: settings.SLACK_APP_TOKEN });
    app.event(/.*/, async ({ body, context }) => events.push({ ...body.event, body, context }));
    app.action(/.*/, async ({ ack, action, body, respond }) => {
        clicks.push(body);
        await ack();
        if (action.action_id === 'sure') await respond({ delete_original: true });
    });
    app.command('/deploy', async ({ ack, command, respond }) => {
        const picker = { type: 'datepicker', action_id: 'day' };
        if (command.text === 'now') return ack(`Deploying for <@${command.user_id}>`);
        if (command.text.endsWith('>'))
            return ack({ response_type: 'in_channel', text: command.text });
        await ack();
        await respond({
            blocks: [section('Sure?', { accessory: command.text ? picker : button('sure') })],
        });
    });
    await app.start();
    api = app.client;
}

before(async () => {
    cluster = await Cluster.start({ partitions: 1 });
    await Promise.all([1, 2].map((j) => cluster.startFront(j)));
    [alice, bob] = ['alice', 'bob'].map((name) => cluster.user(name));
    await bob.ask('me.set', { name: 'Bob B', tz: 'Europe/Paris' });
    pushes = (await bob.connect()).record();
    settings = await addApp('Deployer');
    await startApp();
    bot = (await api.auth.test()).user_id;
    ops = await group('Ops', { settings: { join: 'open', history: 'all' } });
});

after(async () => {
    bob?.close();
    await app?.stop();
    await cluster?.stop();
});

test('the app gets the events of each chat that its bot joins, in order', async () => {
    const earlier = await group('Earlier', { users: [], settings: { history: 'all' } });
    await alice.say(earlier, 'before the bot');
    await alice.ask('chat.add', { c: earlier, users: [bot] });
    await alice.say(earlier, 'after it');
    await bob.say(`d/bob/${bot}`, 'direct');
    const texts = Array.from({ length: 25 }, (_, n) => `number ${n}`);
    for (const text of texts) await bob.say(ops, text);
    const { s } = await bob.say(ops, `@Deployer ${'é&'.repeat(8000)}`, { ment: [bot] });
    const mention = await first(events, ({ type }) => type === 'app_mention');
    assert.equal(mention.text, `<@${bot}> ${'é&amp;'.repeat(8000)}`);
    await bob.ask('send', { c: ops, key: 'r', k: 'react', re: s, b: { e: '🚀' } });
    const reaction = await first(events, ({ type }) => type === 'reaction_added');
    assert.deepEqual([reaction.reaction, reaction.item.ts], ['rocket', mention.ts]);

    const kinds = await Promise.all(['after it', 'direct', 'number 0'].map(heard));
    assert.deepEqual(
        kinds.map((event) => event.channel_type),
        ['group', 'im', 'channel'],
    );
    const got = events.map(({ text = '' }) => text);
    assert.deepEqual(
        got.filter((text) => /^(number|before)/.test(text)),
        texts,
    );

    await alice.ask('chat.kick', { c: earlier, users: [bot] });
    await alice.say(earlier, 'while it was out');
    await alice.ask('chat.add', { c: earlier, users: [bot] });
    await alice.say(earlier, 'back');
    await heard('back');
    assert.ok(!events.some(({ text }) => text === 'while it was out'));
});

test('emoji in a text arrive as their names', async () => {
    const typed = '👋 a👍🏽b ⚡️ 1️⃣ 👩‍🚀👩 © é 1 :shipit: https://localhost/🍕 🍕';
    const { s } = await bob.say(ops, typed);
    const { text } = await first(
        events,
        ({ ts = '', channel }) => channel === ops && seqOf(ts) === s,
    );
    assert.equal(
        text,
        ':wave: a:+1::skin-tone-4:b :zap: :one: :female-astronaut::woman: © é 1 :shipit: https://localhost/🍕 :pizza:',
    );
});

test('the app learns of each new member of a channel, including its own bot', async () => {
    const c = await group('Welcome', { users: [], settings: { join: 'open' } });
    await alice.ask('chat.add', { c, users: [bot, 'carol'] });
    await bob.ask('chat.join', { c });
    const joins = () =>
        events.filter(({ type, channel }) => type === 'member_joined_channel' && channel === c);
    await until('Bob has joined', () => joins().some(({ user }) => user === 'bob'));
    assert.deepEqual(
        joins().map((event) => [event.user, event.inviter, event.channel_type]),
        [
            [bot, 'alice', 'C'],
            ['carol', 'alice', 'C'],
            ['bob', undefined, 'C'],
        ],
    );
    assert.equal(new Set(joins().map(({ body }) => body.event_id)).size, 3);
    await alice.ask('chat.delete', { c });
});

test('an app that restarts gets what it has missed, and a URL works once', async () => {
    await app.stop();
    const { url } = await api.apps.connections.open();
    const used = new WebSocket(url);
    assert.equal(JSON.parse((await once(used, 'message'))[0].data).type, 'hello');
    used.close();
    assert.equal((await once(new WebSocket(url), 'close'))[0].code, 4501);
    const { s: th } = await bob.say(ops, 'missed');
    await post(); // What the app writes in the meantime does not count as reading.
    await bob.say(ops, 'missed in a thread', { th });
    await post();
    await startApp();
    await heard('missed');
    await heard('missed in a thread');
});

test('a command is answered over the socket, and a private reply can have buttons', async () => {
    await cluster.parley(
        'command',
        'add',
        'deploy',
        '--app',
        'Deployer',
        '--chat',
        ops,
        '--url',
        cluster.origin(2),
    );
    const run = (text) => bob.ask('command', { c: ops, name: 'deploy', text });
    assert.equal((await run('now')).text, 'Deploying for @Bob B');
    await bob.say(`d/bob/${bot}`, 'hello');
    await assert.rejects(
        bob.ask('command', { c: `d/bob/${bot}`, name: 'deploy' }),
        /slash commands do not work in direct messages/,
    );
    await run('<!channel>'); // The app echoes it.
    const [echo] = (await bob.ask('hist', { c: ops, back: true, limit: 1 })).ev;
    assert.deepEqual(
        [echo.u, echo.mentions, echo.b.text.endsWith('!channel>')],
        [bot, undefined, true],
    );
    await run('');
    const { id, ticket, actions } = await privately((b) => b.ticket);
    await bob.ask('action', { c: ops, ticket, action: actions[0].id, value: 'sure', key: 'k' });
    assert.deepEqual(await privately((b) => b.replaces), { text: '', id, replaces: true });
    await run('later');
    await privately((b) => /^Sure\?[^]*does not support datepicker/.test(b.text));
});

test("a click has the menus' choices and the message's metadata", async () => {
    const elements = [
        menu('where', ['test', 'prod']),
        menu('how', ['slow', 'fast'], { initial_option: option('slow') }),
        menu('who', ['me']),
        button('go'),
    ];
    const metadata = { event_type: 'deploy', event_payload: { id: 41 } };
    const { ts } = await post({ blocks: [{ type: 'actions', block_id: 'b', elements }], metadata });
    const click = (state) =>
        bob.ask('action', {
            c: ops,
            s: seqOf(ts),
            action: 'b/go',
            value: 'go',
            state,
            key: randomUUID(),
        });
    await assert.rejects(click({ 'b/where': 'invented' }), { t: 'VER' });
    await click({ 'b/where': 'prod' });
    const { state, message, actions } = clicks.at(-1);
    const chosen = (value) => ({ type: 'static_select', selected_option: value && option(value) });
    assert.deepEqual(state.values, {
        b: { where: chosen('prod'), how: chosen('slow'), who: chosen(null) },
    });
    assert.deepEqual([message.metadata, message.blocks[0].elements], [metadata, elements]);
    assert.deepEqual([actions[0].block_id, actions[0].text], ['b', plain('go')]);
});

test("chat.update merges by Slack's rules, and both results have the message", async () => {
    const blocks = [section('Approve?', { accessory: button('yes'), block_id: 'b' })];
    const attachments = [{ text: 'Disk full' }];
    const { ts, message } = await post({ text: 'Alert', blocks, attachments });
    assert.deepEqual([message.ts, message.text, message.blocks], [ts, 'Alert', blocks]);
    const update = async (fields) => {
        const result = await api.chat.update({ channel: ops, ts, ...fields });
        const { text, actions = [] } = (await stored(ts)).b;
        return [result.text, text, actions.length];
    };
    assert.deepEqual(await update({ attachments: [{ text: 'Fixed' }] }), [
        'Alert',
        'Approve?\n[yes]\nFixed',
        1,
    ]);
    assert.deepEqual(await update({ blocks: [] }), ['Alert', 'Alert\nFixed', 0]);
    assert.deepEqual(await update({ blocks }), ['Alert', 'Approve?\n[yes]\nFixed', 1]);
    assert.deepEqual(await update({ text: '*Over*' }), ['*Over*', '**Over**\nFixed', 0]);
    assert.deepEqual(await update({ attachments: [] }), ['*Over*', '**Over**', 0]);
    const short = await post({ text: 'Plain' });
    await api.chat.update({ channel: ops, ts: short.ts, attachments });
    assert.equal((await stored(short.ts)).b.text, 'Plain\nDisk full');
});

test("messages within Slack's limits fit", async () => {
    const words = () => randomBytes(110).toString('hex');
    const rows = Array.from({ length: 45 }, (_, n) =>
        section(words(), { block_id: randomUUID(), accessory: button(`row-${n}`) }),
    );
    const values = () => Array.from({ length: 100 }, () => randomUUID());
    const menus = [
        { type: 'actions', block_id: 'b', elements: [menu('a', values()), menu('b', values())] },
    ];
    for (const blocks of [rows, menus]) {
        const { ts } = await post({ blocks });
        const { messages } = await api.conversations.history({ channel: ops, limit: 1 });
        assert.deepEqual([messages[0].ts, messages[0].blocks], [ts, blocks]);
    }
});

test('a long text is attached as a file', async () => {
    const text = 'A line of the build log\n'.repeat(1500).trim();
    const { b, media } = await stored((await post({ text })).ts);
    assert.match(b.text, /the full text is attached/);
    assert.equal(media[0].size, text.length);
});

test('markup notifies, plain text does not, and a channel is shown by its name', async () => {
    const hidden = await group('Hidden', { users: [] });
    const sent = async (fields) => stored((await post(fields)).ts);
    const { b, mentions } = await sent({
        text: `<!channel> <@bob> in <#${ops}>, not <#${hidden}>`,
    });
    assert.equal(b.text, `@channel @Bob B in #Ops, not #${hidden}`);
    assert.deepEqual(mentions.toSorted(), ['@all', 'bob']);
    assert.equal((await sent({ text: '@channel' })).mentions, undefined);
    assert.deepEqual((await sent({ text: '@channel', link_names: true })).mentions, ['@all']);
});

test('a permalink leads to the message', async () => {
    const { ts } = await post();
    const { permalink } = await api.chat.getPermalink({ channel: ops, message_ts: ts });
    const { origin, hash } = new URL(permalink);
    assert.deepEqual(
        [origin, ...new URLSearchParams(hash.slice(1)).values()],
        [cluster.origin(2), ops, `${seqOf(ts)}`],
    );
});

test('an argument that has no effect gets a warning', async () => {
    const malformed = await fetch(`${settings.SLACK_API_URL}chat.postMessage`, {
        method: 'POST',
        headers: {
            authorization: `Bearer ${settings.SLACK_BOT_TOKEN}`,
            'content-type': 'application/json',
        },
        body: JSON.stringify({ channel: ops, text: 'x', blocks: '[{oops' }),
    });
    assert.equal((await malformed.json()).warning, 'argument_ignored');
    const { warning, response_metadata } = await post({ icon_emoji: ':x:', unfurl_links: false });
    assert.equal(warning, 'argument_ignored');
    assert.deepEqual(response_metadata.messages, ['[WARN] Parley ignores the argument icon_emoji']);
    const { data } = await api.views.open({ trigger_id: 't', view: {} }).catch((error) => error);
    assert.match(data.response_metadata.messages[0], /views\.open.*no modals/);
});

test('users and conversations are described as the bot may see them', async () => {
    const { user } = await api.users.info({ user: 'bob' });
    assert.deepEqual([user.real_name, user.tz, user.is_bot], ['Bob B', 'Europe/Paris', false]);
    assert.equal(await errorOf(api.users.info({ user: 'nobody' })), 'user_not_found');
    await group('Lobby', { users: [], settings: { join: 'open' } });
    const secret = await group('Secret', { users: [] });
    const list = async (types) => {
        const pages = await Array.fromAsync(
            api.paginate('conversations.list', { types, limit: 1 }),
        );
        return pages.flatMap((page) => page.channels.map((one) => one.name ?? one.user));
    };
    assert.deepEqual(await list(), ['Lobby', 'Ops']);
    assert.deepEqual((await list('public_channel,private_channel,im')).sort(), [
        'Earlier',
        'Lobby',
        'Ops',
        'bob',
    ]);
    const { channel } = await api.conversations.info({ channel: ops });
    assert.deepEqual([channel.name, channel.is_private, channel.is_member], ['Ops', false, true]);
    const { members } = await api.conversations.members({ channel: ops });
    assert.deepEqual(members, ['alice', 'bob', bot]);
    for (const method of ['info', 'history', 'members'])
        assert.equal(
            await errorOf(api.conversations[method]({ channel: secret })),
            'channel_not_found',
        );
    const opened = await api.conversations.open({ users: 'alice' });
    assert.equal((await post({ channel: opened.channel.id })).channel, `d/alice/${bot}`);
    const open = async (users) => (await api.conversations.open({ users })).channel;
    const trio = await open('alice,bob');
    assert.deepEqual([trio.is_mpim, (await open(`bob, ${bot},alice,bob`)).id], [true, trio.id]);
    assert.equal((await stored((await post({ channel: trio.id })).ts, trio.id)).u, bot);
    assert.equal(await errorOf(open('alice,nobody')), 'user_not_found');
});

test('users.list has every user once', async () => {
    const ids = Array.from({ length: 120 }, (_, n) => `person${n}`);
    await Promise.all(ids.map((id) => cluster.user(id).ask('me.set', { name: `Person ${id}` })));
    const members = await until('the directory is complete', async () => {
        const pages = await Array.fromAsync(api.paginate('users.list'));
        const all = pages.flatMap((page) => page.members);
        return all.filter(({ id }) => ids.includes(id)).length === ids.length && all;
    });
    const { user } = await api.users.info({ user: 'bob' });
    assert.deepEqual(
        members.filter(({ id }) => id === 'bob'),
        [user],
    );
});

test('history and replies have current texts, reactions and bounds', async () => {
    const channel = await group('History');
    const sent = [];
    for (const text of ['one', 'two', 'gone', 'three', 'four'])
        sent.push((await post({ channel, text })).ts);
    await api.chat.delete({ channel, ts: sent[2] });
    const reply = await bob.say(channel, 'first', { th: seqOf(sent[1]) });
    await bob.ask('send', { c: channel, key: 'e', k: 'edit', re: reply.s, b: { text: 'edited' } });
    await post({ channel, text: 'second', thread_ts: sent[1] });
    const react = (method) => api.reactions[method]({ channel, timestamp: sent[0], name: 'eyes' });
    await react('add');
    assert.equal(await errorOf(react('add')), 'already_reacted');

    const read = async (method, fields) => {
        const pages = api.paginate(`conversations.${method}`, { channel, limit: 2, ...fields });
        return (await Array.fromAsync(pages)).flatMap((page) => page.messages);
    };
    const texts = async (...call) => (await read(...call)).map(({ text }) => text).join(' ');
    const [, , root, oldest] = await read('history');
    assert.deepEqual(
        [root.reply_count, oldest.reactions],
        [2, [{ name: 'eyes', count: 1, users: [bot] }]],
    );
    assert.equal(await texts('history'), 'four three two one');
    assert.equal(await texts('history', { oldest: sent[0], latest: sent[4] }), 'three two');
    assert.equal(
        await texts('history', { latest: sent[1], oldest: sent[1], inclusive: true }),
        'two',
    );
    assert.equal(await texts('history', { latest: '1000000000' }), '');
    assert.equal(
        await texts('history', { oldest: `${Date.now() / 1000 - 600}` }),
        'four three two one',
    );
    assert.equal(await texts('replies', { ts: sent[1] }), 'two edited second');
    await react('remove');
    assert.equal(await errorOf(react('remove')), 'no_reaction');
});

test('a file is uploaded as a form or by itself, and shared once', async () => {
    const file = randomBytes(1_500_000);
    const { ts } = await post();
    await api.filesUploadV2({
        channel_id: ops,
        thread_ts: ts,
        initial_comment: 'Chart',
        file,
        filename: 'a.png',
    });
    const [, { text, files }] = (await api.conversations.replies({ channel: ops, ts })).messages;
    assert.deepEqual([text, files[0].mimetype], ['Chart', 'image/png']);
    assert.ok(file.equals((await bob.fetch('GET', `/v1/files/${files[0].id}?c=${ops}`)).body));

    const upload = async (body) => {
        const { upload_url: url, file_id: id } = await api.files.getUploadURLExternal({
            filename: 'b',
            length: 5,
        });
        return { id, status: (await fetch(url, { method: 'POST', body })).status, url };
    };
    const form = new FormData();
    form.set('file', new Blob(['123456']));
    const share = ({ id }, channel_id = ops) =>
        api.files.completeUploadExternal({ files: [{ id }], channel_id });
    for (const body of ['1234', '123456', form]) {
        const wrong = await upload(body);
        assert.ok(wrong.status >= 400, `${body}`);
        assert.equal(await errorOf(share(wrong)), 'file_not_found');
    }
    const right = await upload('12345');
    assert.deepEqual([right.status, (await fetch(right.url)).status], [200, 401]);
    await share(right);
    assert.equal(await errorOf(share(right, 'bob')), 'file_not_found');
});

test('an app that acknowledges no event still gets the next ones', async (t) => {
    const { SLACK_APP_TOKEN: token, ...printed } = await addApp(
        'Silent',
        '--chat',
        ops,
        '--events',
        'message.channels',
    );
    const web = new bolt.webApi.WebClient(token, { slackApiUrl: printed.SLACK_API_URL });
    const [socket, got] = [new WebSocket((await web.apps.connections.open()).url), []];
    t.after(() => socket.close());
    await once(socket, 'message');
    socket.onmessage = ({ data }) => got.push(JSON.parse(data).payload.event.text);
    for (const text of ['one', 'two', 'three']) await bob.say(ops, text);
    await until('the last event', () => got.includes('three'));
    assert.deepEqual(got, ['one', 'two', 'three']);
});

test('a click has the value of its own button, even if ids repeat', async () => {
    const vote = (value) => ({ ...button(value), action_id: 'vote' });
    const row = (value) => section(value, { accessory: vote(value) });
    const { ts, message } = await post({
        blocks: [row('old'), { type: 'actions', elements: [vote('yes'), vote('no')] }],
    });
    await api.chat.update({ channel: ops, ts, text: 'x', blocks: [row('new'), ...message.blocks] });
    const { actions } = (await stored(ts)).b;
    assert.equal(new Set(actions.map(({ id }) => id)).size, 3);
    for (const { id, value } of actions) {
        await bob.ask('action', { c: ops, s: seqOf(ts), action: id, value, key: randomUUID() });
        await until(value, () => clicks.at(-1)?.actions[0].value === value);
    }
});

test('an app reveals neither a private title nor a thread root that it may not read', async () => {
    const secret = await group('Layoffs', { users: [], settings: { history: 'joined' } });
    const root = await alice.say(secret, 'before the bot');
    await alice.ask('chat.add', { c: secret, users: [bot] });
    assert.doesNotMatch(
        (await stored((await post({ text: `<#${secret}>` })).ts)).b.text,
        /Layoffs/,
    );
    const reply = await post({ channel: secret, thread_ts: `1.${root.s}` }).catch(
        ({ data }) => data,
    );
    assert.equal(reply.message?.parent_user_id, undefined);
});

test('pages of large messages are short, and have every message once', async () => {
    const channel = await group('Large');
    const metadata = { event_type: 'x', event_payload: { filler: 'x'.repeat(100_000) } };
    const sent = [];
    for (let n = 0; n < 8; n++) sent.push((await post({ channel, metadata })).ts);
    const pages = await Array.fromAsync(api.paginate('conversations.history', { channel }));
    assert.ok(pages[0].messages.length < sent.length);
    assert.deepEqual(
        pages.flatMap(({ messages }) => messages.map(({ ts }) => ts)),
        sent.toReversed(),
    );
});

test('an app with a server gets only the events that it wants, until it has taken them', async (t) => {
    const server = http.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close().closeAllConnections());
    const to = `http://127.0.0.1:${server.address().port}/slack/events`;
    const printed = await addApp(
        'Helper',
        '--chat',
        ops,
        '--to',
        to,
        '--events',
        'message.im,app_mention',
    );
    const receiver = new bolt.HTTPReceiver({ signingSecret: printed.SLACK_SIGNING_SECRET });
    const [helper, got] = [boltApp(printed, { receiver }), []];
    helper.event(/.*/, async ({ event, context }) =>
        got.push([event.type, event.text, context.retryNum]),
    );
    let requests = 0;
    server.on('request', (request, response) =>
        ++requests === 1
            ? response.writeHead(503).end()
            : requests === 3
              ? response.writeHead(404).end('{"error": "unhandled request"}') // As Bolt for Python does.
              : receiver.requestListener(request, response),
    );
    // The options that are not given stay as they are.
    await cluster.parley('app', 'add', '--app', 'Helper', '--url', cluster.origin(2));
    const { user_id: id } = await helper.client.auth.test();
    await bob.say(ops, 'not for the helper');
    await bob.say(ops, '@Helper hi', { ment: [id] });
    await until('the mention', () => got.length === 1);
    await bob.say(`d/bob/${id}`, 'without a listener');
    await bob.say(`d/bob/${id}`, 'help');
    await until('the direct message', () => got.length === 2);
    assert.deepEqual(got, [
        ['app_mention', `<@${id}> hi`, 1],
        ['message', 'help', undefined],
    ]);
    assert.equal(await errorOf(helper.client.apps.connections.open()), 'not_allowed_token_type');
});

test('a front-end that stops tells its sockets to reconnect', async () => {
    await app.stop();
    const { url } = await api.apps.connections.open();
    await cluster.startFront(3);
    const socket = new WebSocket(url.replace(new URL(url).host, new URL(cluster.origin(3)).host));
    await once(socket, 'message');
    const types = [];
    socket.onmessage = ({ data }) => types.push(JSON.parse(data).type);
    const [[{ code }]] = await Promise.all([once(socket, 'close'), cluster.stopFront(3)]);
    assert.deepEqual([types.at(-1), code], ['disconnect', 4001]);
});

test('a socket gets nothing once its token is replaced', async () => {
    await app.stop();
    const socket = new WebSocket((await api.apps.connections.open()).url);
    await once(socket, 'message');
    const got = [];
    socket.onmessage = ({ data }) => got.push(data);
    await cluster.parley('bot', 'token', 'Deployer');
    const closed = once(socket, 'close');
    await bob.say(ops, 'confidential');
    assert.equal((await closed)[0].code, 4501);
    assert.doesNotMatch(`${got}`, /confidential/);
});
