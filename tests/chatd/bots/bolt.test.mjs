/* tests/chatd/bots/bolt.test.mjs -- slash commands and outgoing webhooks in Slack's format, against
 * Slack's own Bolt library, with signature verification on.
 *
 * Method: one app, configured only with what `parley command add` prints. Commands run on the
 * first front-end, and the app responds through the second. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { createRequire } from 'node:module';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { Cluster } from '../../lib/cluster.mjs';
import { shiftedClock } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';

const bolt = createRequire(new URL('../../web/', import.meta.url))('@slack/bolt');

// ASan does not work with the preloaded libfaketime, so the front-end that needs it is a release build.
const RELEASE_BUILD = fileURLToPath(new URL('../../../build', import.meta.url));

let cluster, server, pushes, app, settings, alice, bob, ops, to;
let failures = 0; // How many of the next requests get a 500 before Bolt sees them.
const refused = []; // Their bodies.
const commands = [];
const events = [];

const first = (list, match) => until(`${match}`, async () => list.find(match));
const history = async (c) => (await alice.ask('hist', { c, from: 1, limit: 500 })).ev;
const posted = (c, text) =>
    until(text, async () => (await history(c)).find(({ b }) => b?.text === text));
const add = (kind, c, ...args) =>
    cluster.parley(
        kind,
        'add',
        ...args,
        '--chat',
        c,
        '--to',
        to,
        '--format',
        'slack',
        '--url',
        cluster.origin(2),
    );
const addToApp = (kind, c, ...args) => add(kind, c, ...args, '--app', 'deploy');
const group = async (title) =>
    (await alice.ask('chat.new', { key: title, title, users: ['bob'] })).c;

/* Run a command that only acknowledges, and return a function that posts to its response_url. */
async function respondLater(c, name = 'deploy') {
    await bob.ask('command', { c, name, text: 'later' });
    const url = commands.at(-1).response_url;
    return async (message = { text: 'late' }) => {
        const reply = await fetch(url, { method: 'POST', body: JSON.stringify(message) });
        return `${reply.status} ${await reply.text()}`;
    };
}

function addListeners() {
    app.command(/.*/, async ({ command, ack, respond, say }) => {
        commands.push(command);
        if (command.text === 'private') return ack('only for you');
        if (command.text === 'public')
            return ack({ response_type: 'in_channel', text: '*for all*' });
        await ack();
        if (command.text !== 'slow') return;
        await respond('working');
        await respond({ response_type: 'in_channel', text: 'done' });
        await say({
            text: 'fallback',
            blocks: [{ type: 'section', text: { type: 'mrkdwn', text: '*said*' } }],
        });
    });
    app.event(/.*/, async ({ body, context }) => events.push({ ...body.event, body, context }));
    app.message('ping', async ({ message, say }) => {
        const { ts } = await say({
            text: `pong <@${message.user}> <@carol> @here`,
            thread_ts: message.thread_ts ?? message.ts,
        });
        events.push({ said: ts });
    });
}

before(async () => {
    cluster = await Cluster.start({ partitions: 1 });
    await Promise.all([1, 2].map((j) => cluster.startFront(j)));
    [alice, bob] = ['alice', 'bob'].map((name) => cluster.user(name));
    ops = await group('Ops & more');
    server = http.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    to = `http://127.0.0.1:${server.address().port}/slack/events`;
    const lines = (await add('command', ops, 'deploy')).trim().split('\n');
    settings = Object.fromEntries(lines.map((line) => line.split('=')));
    assert.equal(settings.SLACK_API_URL, `${cluster.origin(2)}/hooks/api/`); // Bolt calls no other.

    const receiver = new bolt.HTTPReceiver({ signingSecret: settings.SLACK_SIGNING_SECRET });
    const clientOptions = { slackApiUrl: settings.SLACK_API_URL, retryConfig: { retries: 0 } };
    app = new bolt.App({ receiver, token: settings.SLACK_BOT_TOKEN, clientOptions });
    addListeners();
    server.on('request', async (request, response) => {
        if (failures === 0) return receiver.requestListener(request, response);
        failures--;
        refused.push(JSON.parse(Buffer.concat(await request.toArray())));
        response.writeHead(500).end();
    });

    pushes = (await bob.connect()).record();
});

after(async () => {
    bob?.close();
    server?.closeAllConnections();
    server?.close();
    await cluster?.stop();
});

test("a command has Slack's fields, and is acknowledged in each of the three ways", async () => {
    const run = (text) => bob.ask('command', { c: ops, name: 'deploy', text });
    const text = `a&b=c +%20 <é>\n${'🙂'.repeat(7000)}`; // Over 64 KiB as a form.
    assert.deepEqual(await run(text), {});
    const { response_url: url, trigger_id: trigger, api_app_id: bot, ...fields } = commands[0];
    assert.deepEqual(fields, {
        token: settings.SLACK_VERIFICATION_TOKEN,
        team_id: 'parley',
        team_domain: 'parley',
        channel_id: ops,
        channel_name: 'Ops & more',
        user_id: 'bob',
        user_name: 'bob',
        command: '/deploy',
        text,
        is_enterprise_install: 'false',
    });
    assert.ok(url.startsWith(cluster.origin(2)) && trigger);
    assert.equal((await run('private')).text, 'only for you');
    assert.deepEqual(await run('public'), {});
    assert.equal((await posted(ops, '**for all**')).u, bot);
});

test('respond() reaches the user or the group, and say() the group', async () => {
    await bob.ask('command', { c: ops, name: 'deploy', text: 'slow' });
    const { note } = await first(pushes, ({ note }) => note?.k === 'command');
    assert.deepEqual([note.c, note.u, note.b.text], [ops, commands[0].api_app_id, 'working']);
    await posted(ops, 'done');
    await posted(ops, '**said**');
    assert.doesNotMatch(JSON.stringify(await history(ops)), /working|only for you/);
});

test('a response_url can be used five times, even by concurrent requests', async () => {
    const respond = await respondLater(ops);
    assert.equal(await respond({}), '400 invalid_payload');
    const results = await Promise.all(Array.from({ length: 7 }, () => respond()));
    assert.deepEqual(results.sort(), [
        ...Array(5).fill('200 ok'),
        ...Array(2).fill('404 used_url'),
    ]);
    const guessed = `${cluster.origin()}/hooks/commands/${'A'.repeat(43)}`;
    assert.equal((await fetch(guessed, { method: 'POST', body: '{"text":"x"}' })).status, 404);
});

test('a response_url stops when the user or the command loses access', async () => {
    const c = await group('Access');
    await addToApp('command', c, 'rollback');
    const respond = await respondLater(c, 'rollback');
    const changes = [
        () => alice.ask('chat.role', { c, users: ['bob'], role: 'reader' }),
        () => alice.ask('chat.role', { c, users: ['bob'], role: 'member' }),
        () => alice.ask('chat.kick', { c, users: ['bob'] }),
        () => alice.ask('chat.add', { c, users: ['bob'] }),
        () => alice.ask('chat.kick', { c, users: [commands[0].api_app_id] }),
    ];
    for (const [i, change] of changes.entries()) {
        await change();
        assert.equal(
            await respond(),
            i % 2 === 0 ? '403 action_prohibited' : '200 ok',
            `${change}`,
        );
    }
    const said = app.client.chat.postMessage({ channel: c, text: 'still here' });
    await assert.rejects(said, /channel_not_found/);
});

test('a response_url expires, and expired ones are removed', async () => {
    const respond = await respondLater(ops);
    const [oldest, latest] = [0, -1].map((i) => new URL(commands.at(i).response_url).pathname);
    const post = (j, path) => fetch(cluster.origin(j) + path, { method: 'POST', body: '{}' }); // This is not a use.
    const clock = shiftedClock('+61m');
    await cluster.startFront(3, [], { env: clock, build: RELEASE_BUILD });
    assert.equal(await (await post(3, latest)).text(), 'expired_url');

    assert.equal(await (await post(1, oldest)).text(), 'invalid_payload');
    const future = cluster.user('alice', { front: 3 });
    await future.ask('command', { c: ops, name: 'deploy', text: 'sweep' });
    assert.equal(await (await post(1, oldest)).text(), 'expired_url');
    assert.equal(await respond(), '200 ok', 'a URL that is newer than the last sweep stays');
    await cluster.stopFront(3);
});

test('messages, mentions, edits and deletions arrive as events, in each group', async () => {
    const other = await group('Other');
    await addToApp('webhook', ops);
    await addToApp('webhook', other);
    const bot = commands[0].api_app_id;
    await bob.ask('me.set', { name: 'Bob B' });
    await cluster.user('carol').ask('me.set', { name: 'Carol C' });
    const root = await bob.say(ops, '@Deploy ping <@alice> & @deployer \u2060@Deploy', {
        ment: [bot],
    });
    const message = await first(events, ({ type }) => type === 'message');
    const mention = await first(events, ({ type }) => type === 'app_mention');
    assert.equal(message.text, `<@${bot}> ping &lt;@alice&gt; &amp; @deployer @Deploy`);
    assert.deepEqual([message.user, message.channel, mention.ts], ['bob', ops, message.ts]);
    assert.notEqual(mention.body.event_id, message.body.event_id);
    const pong = await posted(ops, 'pong @Bob B @carol @here'); // Carol is not a member.
    assert.deepEqual([pong.th, pong.ment], [root.s, ['bob', 'carol']]);

    const change = (k, re, b) => bob.ask('send', { c: ops, key: k, k, re, b });
    await change('react', root.s, { e: '👍' });
    const reply = await bob.say(ops, '\u2060*one*', { th: root.s });
    const replied = await first(events, ({ text }) => text === '*one*');
    assert.equal(replied.thread_ts, message.ts);
    await change('edit', reply.s, { text: 'two' });
    const { message: edited } = await first(events, ({ subtype }) => subtype === 'message_changed');
    assert.deepEqual([edited.text, edited.ts, edited.thread_ts], ['two', replied.ts, message.ts]);
    await change('del', reply.s);
    await first(events, (event) => event.deleted_ts === replied.ts);
    await first(events, ({ said }) => said !== undefined);
    assert.equal(events.length, 6, 'the app does not get its own message, or the reaction');

    failures = 1;
    await bob.say(other, 'again');
    const { body, context } = await first(events, ({ text }) => text === 'again');
    assert.deepEqual(body, refused[0]);
    assert.deepEqual([context.retryNum, context.retryReason], [1, 'http_error']);
    assert.equal(message.context.retryNum, undefined);
});

test('chat.postMessage takes the name of a channel or the id of a user', async () => {
    const { user_id: bot } = await app.client.auth.test();
    const post = (channel) =>
        app.client.chat.postMessage({ channel, text: `to ${channel}` }).then(
            (reply) => reply.channel,
            (error) => error.data.error,
        );
    const create = async (user, title, users = [bot]) =>
        (await user.ask('chat.new', { key: title, title, users })).c;
    const alerts = await create(alice, 'Alerts');
    await until('the bot has the channel', async () => (await post('#alerts')) === alerts);
    await bob.say('d/alerts/bob', 'This does not make a user.');
    assert.equal(await post('alerts'), alerts);
    await posted(alerts, 'to alerts');

    const namesake = await create(bob, 'alice');
    await until('the bot has the channel', async () => (await post('#alice')) === namesake);
    assert.equal(await post('alice'), `d/alice/${bot}`);
    await posted(`d/alice/${bot}`, 'to alice');

    await create(alice, 'closed', []);
    for (const channel of ['#closed', 'nobody', '#', '', 'x'.repeat(5000)])
        assert.equal(await post(channel), 'channel_not_found');

    // A name stays with its channel, whatever the channels are called later.
    await alice.ask('chat.set', { c: alerts, title: 'Renamed' });
    const second = await create(bob, 'alerts');
    await until('the bot has the channel', async () => (await post(second)) === second);
    assert.deepEqual([await post('#ALERTS'), await post('#renamed')], [alerts, alerts]);
    await alice.ask('chat.kick', { c: alerts, users: [bot] });
    assert.equal(await post('#alerts'), 'channel_not_found');
    await cluster.parley('bot', 'bind', bot, 'alerts', second);
    assert.equal(await post('#alerts'), second);

    // Archiving a channel must not hand a new name to a private one that came later.
    const [early, late] = [await create(alice, 'Twin'), await create(bob, 'twin')];
    assert.equal(await post('#twin'), 'ambiguous_channel');
    await alice.ask('chat.archive', { c: early });
    assert.equal(await post('#twin'), 'ambiguous_channel');
    await bob.ask('chat.set', { c: late, settings: { join: 'open' } });
    assert.equal(await post('#twin'), late);
});

test("of all administrators, only a bot's owner can give a name to another channel", async () => {
    for (const user of ['u/alice', 'u/bob']) await cluster.parley('user', 'role', user, 'admin');
    const { u: user, token } = await alice.ask('bot.add', { name: 'Pager', scope: 'post' });
    const web = new bolt.webApi.WebClient(token, {
        slackApiUrl: `${cluster.origin(1)}/hooks/api/`,
    });
    const post = async () => (await web.chat.postMessage({ channel: '#pager', text: 'x' })).channel;
    const create = async (key) => (await alice.ask('chat.new', { key, users: [user] })).c;
    const [old, c] = [await create('old'), await create('new')];
    await alice.ask('bot.bind', { user, name: 'Pager', c: old });
    assert.equal(await bob.status('bot.bind', { user, name: 'pager', c }), 403);
    assert.equal(await alice.status('bot.bind', { user, name: 'pager', c: 'd/alice/bob' }), 422);
    assert.equal(await post(), old);
    await alice.ask('bot.bind', { user, name: '#pager', c });
    assert.equal(await post(), c);
    assert.equal((await alice.ask('audit', { action: 'bot.bind', user })).acts[0].by, 'alice');
    for (const id of ['u/alice', 'u/bob']) await cluster.parley('user', 'role', id, 'member');
});

test("chat.postMessage takes Slack's other ways to give a text and a thread", async () => {
    const post = (fields) => app.client.chat.postMessage({ channel: ops, ...fields });
    const { ts } = await post({ markdown_text: '**bold** and *slanted*' });
    const root = await posted(ops, '**bold** and *slanted*');
    await assert.rejects(post({ markdown_text: 'a', text: 'b' }), /markdown_text_conflict/);

    const reply = await post({ text: 'loud', thread_ts: ts, reply_broadcast: true });
    const { th, broadcast } = await posted(ops, 'loud');
    assert.deepEqual([th, broadcast], [root.s, true]);
    await post({ text: 'to a reply', thread_ts: reply.ts });
    assert.equal((await posted(ops, 'to a reply')).th, root.s);
    const foreign = ts.replace(/^\d+/, '1700000000');
    await assert.rejects(post({ text: 'lost', thread_ts: foreign }), /invalid_thread_ts/);

    const call = async (query, fields) => {
        const url = `${settings.SLACK_API_URL}chat.postMessage?${new URLSearchParams(query)}`;
        const headers = { 'Content-Type': 'application/json' };
        if (!query.token) headers.Authorization = `Bearer ${settings.SLACK_BOT_TOKEN}`;
        return (await fetch(url, { method: 'POST', headers, body: JSON.stringify(fields) })).json();
    };
    const blocks = JSON.stringify([{ type: 'section', text: { type: 'mrkdwn', text: 'quoted' } }]);
    await call({}, { channel: ops, text: 'fallback', blocks });
    await posted(ops, 'quoted');
    await call({ channel: ops, text: 'in the query' });
    await posted(ops, 'in the query');
    const token = settings.SLACK_BOT_TOKEN;
    assert.equal((await call({ token }, { channel: ops, text: 'x' })).error, 'not_authed');
});

test('the Web API names what it does not do, and ends with the bot', async () => {
    const post = (fields) => app.client.chat.postMessage({ channel: ops, text: 'x', ...fields });
    await assert.rejects(app.client.views.open({ trigger_id: 't', view: {} }), /unknown_method/);
    await assert.rejects(post({ channel: '#general' }), /channel_not_found/);
    await assert.rejects(post({ thread_ts: '1.999999' }), /invalid_thread_ts/);
    await assert.rejects(
        post({ token: `${settings.SLACK_BOT_TOKEN.slice(0, -4)}AAAA` }),
        /invalid_auth/,
    );
    await post({ text: 'huge', attachments: Array(40000).fill({}) }); // Too many values to keep.
    await posted(ops, 'huge\n… (message truncated)');
    const unread = `{"token":"x","a":[${'{},'.repeat(40000)}never parsed]}`;
    const headers = { 'Content-Type': 'application/json' };
    const url = `${settings.SLACK_API_URL}auth.test`;
    const reply = await fetch(url, { method: 'POST', headers, body: unread });
    assert.equal((await reply.json()).error, 'invalid_auth');
    const respond = await respondLater(ops);
    await cluster.parley('bot', 'remove', 'deploy');
    await assert.rejects(post(), /invalid_auth/);
    assert.equal(await respond(), '403 action_prohibited');
});
