/* tests/chatd/bots/approvals.test.mjs -- the same approval by a Bolt app, a server in Parley's format,
 * and the manual's bots for both client libraries. actions_test has the rules.
 *
 * Method: users click through the first front-end, and the bots use the second. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import { createRequire } from 'node:module';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';

const bolt = createRequire(new URL('../../web/', import.meta.url))('@slack/bolt');
const TOP = new URL('../../../', import.meta.url);

let cluster, alice, bob, pushes, c, app, appServer;
const clicks = [];

const plain = (text) => ({ type: 'plain_text', text });
const section = (text, more) => ({ type: 'section', text: { type: 'mrkdwn', text }, ...more });
const button = (id, more) => ({ type: 'button', action_id: id, text: plain(id), ...more });
const request = [
    section('*Deploy* 41?\n```\nv41\n```', { accessory: button('details') }),
    {
        type: 'actions',
        block_id: 'decision',
        elements: [
            button('approve', { value: '41', style: 'primary', text: plain(':+1: *Yes*\n<b>') }),
            button('docs', { url: 'https://example.org/docs' }),
            button('dismiss'),
            {
                type: 'static_select',
                action_id: 'where',
                placeholder: plain('Where'),
                option_groups: [{ options: [{ text: plain('Staging'), value: 's' }] }],
            },
        ],
    },
    section('Thanks', { accessory: null }),
];

/* The message as it is now. */
async function shown(s) {
    const [{ b, e, x }] = (
        await alice.ask('hist', { c, from: s, to: s, fold: true, replies: true })
    ).ev;
    return x ? null : (e?.b ?? b);
}
const seqOf = (ts) => Number(ts.split('.')[1]);
const click = (s, action, value, key = randomUUID()) =>
    bob.ask('action', { c, s, action, value, key });
const privately = (text) =>
    until(text, () => pushes.some(({ note }) => note?.k === 'command' && note.b.text === text));
const becomes = (s, text) => until(text, async () => (await shown(s)).text === text);
const addBot = async (name) =>
    JSON.parse(await cluster.parley('bot', 'add', name, '--chat', c, '--json'));

async function serve(listener) {
    const server = http.createServer(listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const stop = () => server.close().closeAllConnections();
    return { server, stop, url: `http://127.0.0.1:${server.address().port}/slack/events` };
}

before(async () => {
    cluster = await Cluster.start({ partitions: 1 });
    await Promise.all([1, 2].map((j) => cluster.startFront(j)));
    [alice, bob] = ['alice', 'bob'].map((name) => cluster.user(name));
    ({ c } = await alice.ask('chat.new', { key: 'k', title: 'Ops', users: ['bob'] }));
    pushes = (await bob.connect()).record();

    const { token } = await addBot('Approvals');
    appServer = await serve();
    const flags = ['--format', 'slack', '--to', appServer.url, '--url', cluster.origin(2)];
    const lines = (await cluster.parley('bot', 'actions', 'Approvals', ...flags))
        .trim()
        .split('\n');
    const settings = Object.fromEntries(lines.map((line) => line.split('=')));
    assert.equal(settings.SLACK_API_URL, `${cluster.origin(2)}/hooks/api/`); // Bolt calls no other.
    const receiver = new bolt.HTTPReceiver({ signingSecret: settings.SLACK_SIGNING_SECRET });
    const clientOptions = { slackApiUrl: settings.SLACK_API_URL, retryConfig: { retries: 0 } };
    app = new bolt.App({ receiver, token, clientOptions });
    appServer.server.on('request', receiver.requestListener);
    app.command('/ask', ({ ack }) => ack({ blocks: request }));
    app.action(/.*/, async ({ ack, action, body, client, respond }) => {
        clicks.push(body);
        await ack();
        const where = { channel: body.channel.id, ts: body.message?.ts };
        if (action.action_id === 'approve') {
            const blocks = [body.message.blocks.at(-1), section(`Approved by <@${body.user.id}>`)];
            await client.chat.update({ ...where, text: 'Approved', blocks });
            await client.chat.postEphemeral({
                channel: where.channel,
                user: body.user.id,
                text: 'Noted',
            });
        }
        if (action.action_id === 'dismiss')
            await respond({ delete_original: true, text: 'Dismissed' });
        if (action.action_id === 'where') await respond(`To ${action.selected_option.text.text}`);
        if (action.action_id !== 'details') return;
        await respond({ response_type: 'ephemeral', text: 'Only you' });
        await respond({ response_type: 'in_channel', replace_original: false, text: 'Everyone' });
    });
});

after(async () => {
    bob?.close();
    appServer?.stop();
    await cluster?.stop();
});

const post = async (more) =>
    (await app.client.chat.postMessage({ channel: c, text: 'Deploy?', blocks: request, ...more }))
        .ts;

test("a Bolt app's buttons replace the lines that older clients show", async () => {
    const { text, actions } = await shown(seqOf(await post()));
    const lines = text.split('\n');
    assert.deepEqual(
        actions.map(({ label, line }) => [label, lines[line]]),
        [
            ['details', '[details]'],
            ...['👍 *Yes* <b>', 'dismiss', 'Where'].map((label) => [
                label,
                '[👍 *Yes* <b>] [dismiss] [Where / Staging]',
            ]),
        ],
    );
    assert.deepEqual([lines[0], lines.at(-1)], ['**Deploy** 41?', 'Thanks']);
    assert.match(lines.at(-3), /example\.org\/docs/);
});

test('a Bolt app gets a click once, updates its message and answers privately', async () => {
    const ts = await post();
    await Promise.all([1, 2, 3].map(() => click(seqOf(ts), 'decision/approve', '41', 'same')));
    await privately('Noted');
    const { text, actions: left } = await shown(seqOf(ts));
    assert.deepEqual([text, left], ['Thanks\nApproved by @bob', undefined]);
    await click(seqOf(ts), 'decision/approve', '41', 'same');
    assert.equal(clicks.length, 1);
    const [{ user, container, message, actions }] = clicks;
    assert.deepEqual([user.id, container.message_ts, message.text], ['bob', ts, 'Deploy?']);
    assert.deepEqual(message.blocks[1], request[1]);
    assert.deepEqual([actions[0].block_id, actions[0].value], ['decision', '41']);
});

test('a response_url replies in the thread, replaces the message, and deletes it', async () => {
    const root = await post();
    const s = seqOf(await post({ thread_ts: root }));
    await click(s, (await shown(s)).actions[0].id);
    await privately('Only you');
    assert.equal(clicks.at(-1).message.thread_ts, root);
    const replies = async () => (await alice.ask('hist', { c, th: seqOf(root) })).ev;
    await until('the reply', async () => (await replies()).at(-1).b.text === 'Everyone');
    await click(s, 'decision/where', 's');
    await becomes(s, 'To Staging');
    await click(seqOf(root), 'decision/dismiss');
    await privately('Dismissed');
    await until('it is deleted', async () => (await shown(seqOf(root))) === null);
});

test('the Web API changes only the message that is named, and refuses by name what it lacks', async () => {
    const { chat, views } = app.client;
    const ts = await post();
    const { s, ts: ms } = await alice.say(c, 'mine');
    const hers = `${Math.floor(ms / 1000)}.${`${s}`.padStart(6, '0')}`;
    const refused = async (call, error, message) => {
        const { data } = await call.then(assert.fail, (failure) => failure);
        assert.equal(data.error, error);
        if (message) assert.match(data.response_metadata.messages[0], message);
    };
    await refused(chat.update({ channel: c, ts: hers, text: 'x' }), 'cant_update_message');
    await refused(chat.delete({ channel: c, ts: hers }), 'cant_delete_message');
    await refused(
        chat.delete({ channel: c, ts: ts.replace(/^\d+/, '1700000000') }),
        'message_not_found',
    );
    await refused(
        chat.postEphemeral({ channel: c, user: 'carol', text: 'x' }),
        'user_not_in_channel',
    );
    const picker = section('When?', { accessory: { type: 'datepicker', action_id: 'day' } });
    await refused(post({ blocks: [picker] }), 'invalid_blocks', /datepicker/);
    await refused(
        post({ blocks: [section(randomBytes(12000).toString('hex')), request[1]] }),
        'msg_blocks_too_long',
    );
    await refused(views.open({ trigger_id: 't', view: {} }), 'unknown_method', /views\.open/);
    await chat.delete({ channel: c, ts });
    assert.equal(await shown(seqOf(ts)), null);
    await refused(chat.update({ channel: c, ts, text: 'x' }), 'message_not_found');
});

test("a command's private response has buttons, which only that user can click", async () => {
    const flags = ['--chat', c, '--to', appServer.url, '--url', cluster.origin(2)];
    await cluster.parley(
        'command',
        'add',
        'ask',
        '--app',
        'Approvals',
        '--format',
        'slack',
        ...flags,
    );
    const { b } = await bob.ask('command', { c, name: 'ask' });
    const fields = { c, ticket: b.ticket, action: 'decision/where', value: 's', key: 'k' };
    await assert.rejects(alice.ask('action', fields), { t: 'VER' });
    await bob.ask('action', fields);
    await privately('To Staging');
    const { note } = pushes.findLast(({ note }) => note?.b.text === 'To Staging');
    assert.deepEqual([note.b.id, note.b.replaces], [b.id, true]);
    assert.deepEqual(
        [clicks.at(-1).container.is_ephemeral, clicks.at(-1).message],
        [true, undefined],
    );
});

test('a click fails while the app is down, and without a server, its buttons are only text', async () => {
    const s = seqOf(await post());
    appServer.stop();
    await assert.rejects(click(s, 'decision/dismiss'), { t: 'BOT', missed: true });
    await cluster.parley('bot', 'actions', 'Approvals', '--remove');
    const { ts, warning } = await app.client.chat.postMessage({
        channel: c,
        text: 'x',
        blocks: request,
    });
    assert.equal(warning, 'actions_not_set_up');
    assert.equal((await shown(seqOf(ts))).actions, undefined);
});

test("a server in Parley's format gets the click and a response_url", async (t) => {
    const { user, token } = await addBot('Pager');
    const { url, stop } = await serve(async (incoming, response) => {
        const { type, data } = JSON.parse(Buffer.concat(await incoming.toArray()));
        response.end();
        const text = [type, data.u, data.action, 'webhook-signature' in incoming.headers].join(' ');
        await fetch(data.response_url, { method: 'POST', body: JSON.stringify({ text }) });
    });
    t.after(stop);
    const secret = await cluster.parley(
        'bot',
        'actions',
        'Pager',
        '--to',
        url,
        '--url',
        cluster.origin(2),
    );
    assert.match(secret, /^whsec_/);
    const b = { text: 'Disk full', actions: [{ id: 'ack', label: 'Acknowledge' }] };
    const { s } = await cluster.user(user, { token }).ask('send', { c, key: 'k', k: 'msg', b });
    await click(s, 'ack');
    await becomes(s, 'action bob ack true');
});

for (const [language, command, flags] of [
    ['python', '/usr/bin/python3', ['-B', '-c']],
    ['js', process.execPath, ['--input-type=module', '-e']],
])
    test(`the manual's ${language} bot handles clicks`, async (t) => {
        const page = await readFile(new URL('admin/docs/buttons.md', TOP), 'utf8');
        const script = page
            .split(`\`\`\`${language}\n`)[1]
            .split('```')[0]
            .replace('http://127.0.0.1:8001', cluster.origin(2))
            .replace("'parley-client'", `'${new URL('chatd/js/node.js', TOP)}'`);
        const { user, token } = await addBot(language);
        const env = {
            ...process.env,
            TOKEN: token,
            PYTHONPATH: new URL('chatd/python', TOP).pathname,
        };
        const bot = spawn(command, [...flags, script], { env, stdio: 'inherit' });
        t.after(() => bot.kill());
        await bob.ask('me.set', { name: 'Bob B' });
        await alice.say(c, `deploy ${language}`);
        const { s } = await until('the question', async () =>
            (await alice.ask('hist', { c, back: true, limit: 5 })).ev.find(
                ({ u, k }) => u === user && k === 'msg',
            ),
        );
        await assert.rejects(click(s, 'approve', 'another'), { t: 'VER' });
        await until('the bot takes the click', () => click(s, 'details', language).catch(notYet));
        await privately(`Nobody has approved ${language} yet.`);
        await click(s, 'approve', language);
        await becomes(s, `Bob B approved ${language}.`);
    });
