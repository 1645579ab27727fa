/* tests/chatd/limits/waiting.test.mjs -- work that waits for a budget, a pool or a slow peer follows the
 * rights that its user has when it runs, and front-ends that are short of resources stay correct.
 *
 * Method: front-end 1 has the default limits and sets things up. Tests that need tight limits start
 * front-end 2 with them. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';

const LIMIT = { timeout: 120000 };
const LEASE_MS = 2100; // A transfer or an outgoing webhook relies on a check for 2 s.
const LEAST_MEMORY = ['--memory', `${128 << 20}`];
const NO_SPARE = ['--spare-capacity', 'off'];
const LONG_TEXT = 'x'.repeat(30000);

let cluster;

before(async () => {
    cluster = await Cluster.start();
    await cluster.startFront(1);
});

after(() => cluster?.stop());

async function secondFront(t, options) {
    await cluster.startFront(2, options);
    t.after(() => cluster.running().includes('chatd-2') && cluster.stopFront(2));
}

const onSecond = (user) => new User(cluster.origin(2), user);
const reaches = (metric, n) =>
    until(metric, async () => (await cluster.metric(metric, 'chatd-2')) >= n);

async function group(owner, ...users) {
    const fields = { key: randomUUID(), title: 'Team', users: users.map(({ id }) => id) };
    return (await owner.ask('chat.new', fields)).c;
}

/* A server that answers only when the test says so. */
async function slowServer(t) {
    const requests = [];
    const server = http.createServer(async (request, reply) => {
        requests.push({ body: JSON.parse(Buffer.concat(await request.toArray())), reply });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const close = () => server.close().closeAllConnections();
    t.after(close);
    const nth = (n) => until(`request ${n}`, async () => requests[n - 1]);
    return { url: `http://127.0.0.1:${server.address().port}/`, nth, close };
}

/* An upload to front-end 2 that lacks its last byte. */
async function stalledUpload(person, c) {
    const { id } = await person.ask('file.new', { c, size: 2 });
    const headers = {
        ...person.headers,
        'Content-Type': 'application/offset+octet-stream',
        'Content-Length': 2,
        'Upload-Offset': 0,
    };
    const request = http.request(`${cluster.origin(2)}/v1/files/${id}`, {
        method: 'PATCH',
        headers,
    });
    request.on('error', () => {}).write('a');
    return request;
}

test("a dropped device cannot use up its user's budget", LIMIT, async (t) => {
    const vera = cluster.user('vera');
    await vera.ask('me.device.drop', { dev: 'stolen' });
    await secondFront(t, [...NO_SPARE, '--limit-cpu', '1']);
    for (let i = 0; i < 40; i++) {
        assert.equal(await onSecond(vera).status('me.get', {}, 'stolen'), 401);
    }
    await onSecond(vera).ask('me.get');
});

test('a webhook that waits for budget does not outlast its owner', LIMIT, async (t) => {
    const [boss, owner] = [cluster.user('boss'), cluster.user('owner')];
    const c = await group(boss, owner);
    await boss.ask('chat.role', { c, users: ['owner'], role: 'admin' });
    const hook = await owner.ask('hook.new', { c, name: 'Alerts' });
    const post = (path) =>
        fetch(cluster.origin(2) + path, { method: 'POST', body: '{"text":"x"}' });
    await secondFront(t, [...NO_SPARE, '--limit-cpu', '1']);
    await onSecond(owner).say(c, LONG_TEXT);
    const posted = post(hook.path);
    await reaches('chatd_throttled_total', 1);
    await boss.ask('chat.ban', { c, users: ['owner'] });
    await posted;
    assert.equal((await boss.ask('hist', { c })).ev.at(-1).k, 'ban');
});

test('an adopted webhook is charged to its new owner', LIMIT, async (t) => {
    const [heir, maker] = [cluster.user('heir'), cluster.user('maker')];
    const c = await group(heir, maker);
    await heir.ask('chat.role', { c, users: ['maker'], role: 'admin' });
    const hook = await maker.ask('hook.new', { c, name: 'Alerts' });
    const body = JSON.stringify({ text: 'x'.repeat(600) });
    const post = async (path) =>
        (await fetch(cluster.origin(2) + path, { method: 'POST', body })).status;
    await secondFront(t, ['--limit-message-bytes', '1000']);
    assert.deepEqual([await post(hook.path), await post(hook.path)], [200, 429]);
    await heir.ask('chat.ban', { c, users: ['maker'] });
    assert.equal(await post((await heir.ask('bot.adopt', { user: hook.u, c })).path), 200);
});

test("a webhook's long text is charged once if it is repeated", LIMIT, async (t) => {
    const wordy = cluster.user('wordy');
    const c = await group(wordy);
    const { path } = await wordy.ask('hook.new', { c, name: 'Logs' });
    await secondFront(t, ['--limit-message-bytes', '150000']);
    for (const key of ['a', 'a', 'b']) {
        const reply = await fetch(cluster.origin(2) + path, {
            method: 'POST',
            headers: { 'Idempotency-Key': key },
            body: JSON.stringify({ text: `${key} word\n`.repeat(14000) }),
        });
        assert.equal(reply.status, 200);
    }
    const messages = (await wordy.ask('hist', { c })).ev.filter(({ k }) => k === 'msg');
    assert.deepEqual(
        messages.map(({ b }) => b.text.split('\u2026 ').at(-1)),
        ['(the full text is attached)', '(message truncated)'],
    );
});

/* Starts a password change in a second browser, and returns once its second hash waits for the work
 * budget. A slow machine refills the budget during the first hash, so this then tries a smaller one. */
async function throttledPasswordChange(t) {
    const password = 'correct horse';
    for (const limit of [12, 4, 2]) {
        const browser = (op, fields) =>
            cluster.visitor().signIn(op, { login: `paula${limit}`, password, ...fields });
        const paula = await browser('join', {
            code: await cluster.invite(),
            name: `Paula ${limit}`,
        });
        const thief = onSecond(await browser('login'));
        await secondFront(t, [...NO_SPARE, '--limit-cpu', limit]);
        let answered = false;
        const changed = thief
            .status('me.password', { old: password, new: 'battery staple' })
            .finally(() => (answered = true));
        const throttled = () => cluster.metric('chatd_throttled_total', 'chatd-2');
        await until('the change waits or ends', async () => answered || (await throttled()) > 0);
        if (!answered) return { paula, changed };
        await cluster.stopFront(2);
    }
    assert.fail('the password change never waited');
}

test('a browser that is signed out while its password waits sets none', LIMIT, async (t) => {
    const { paula, changed } = await throttledPasswordChange(t);
    const ended = await paula.status('me.session.end', { all: true });
    await changed;
    await reaches('chatd_work_seconds_total', 0.12); // Both hashes have begun.
    await cluster.stopFront(2);
    assert.equal(await paula.status('me.get'), ended);
});

test('a slash command that waits is refused once its user is silenced', LIMIT, async (t) => {
    const server = await slowServer(t);
    await secondFront(t, []);
    const sam = onSecond(cluster.user('sam'));
    const c = await group(sam);
    const flags = ['--chat', c, '--to', server.url, '--url', cluster.origin()];
    await cluster.parley('command', 'add', 'slow', ...flags);
    const asked = Array.from({ length: 64 }, () => sam.status('command', { c, name: 'slow' }));
    await reaches('chatd_throttled_total', 64 - 8); // A user runs 8 at a time.
    await cluster.parley('user', 'mute', 'sam', '--hours', '1');
    await until('silence', async () => (await sam.status('note', { c, k: 'typing' })) >= 400);
    server.close();
    assert.ok((await Promise.all(asked)).includes(423));
});

test('a slow outgoing webhook gets no message that was deleted meanwhile', LIMIT, async (t) => {
    const server = await slowServer(t);
    const olga = cluster.user('olga');
    const c = await group(olga);
    await cluster.parley('webhook', 'add', 'Archive', '--chat', c, '--to', server.url);
    await olga.say(c, 'first');
    const first = await server.nth(1);
    await olga.say(c, 'second');
    const { s } = await olga.say(c, 'secret');
    first.reply.end();
    const second = await server.nth(2);
    await olga.ask('send', { c, key: 'del', k: 'del', re: s });
    await sleep(LEASE_MS);
    second.reply.end();
    const { data } = (await server.nth(3)).body;
    assert.deepEqual([data.s, data.b], [s, undefined]);
});

test('a transfer that waited for its turn is checked again', LIMIT, async (t) => {
    const [host, tom] = [cluster.user('host'), cluster.user('tom')];
    const c = await group(host, tom);
    const { id } = await host.ask('file.new', { c, size: 0 });
    await host.say(c, '', { media: [{ id }] });
    await secondFront(t, LEAST_MEMORY); // A user has 12 transfers at a time.
    const uploads = await Promise.all(Array.from({ length: 13 }, () => stalledUpload(tom, c)));
    await reaches('chatd_throttled_total', 1);
    const download = fetch(`${cluster.origin(2)}/v1/files/${id}`, { headers: tom.headers });
    await reaches('chatd_throttled_total', 2);
    await Promise.all([host.ask('chat.kick', { c, users: ['tom'] }), sleep(LEASE_MS)]);
    for (const upload of uploads) upload.destroy();
    assert.equal((await download).status, 404);
});

test('a front-end stops cleanly while an upload renews its lease', LIMIT, async (t) => {
    const ulla = cluster.user('ulla');
    await secondFront(t, []);
    const upload = await stalledUpload(ulla, await group(ulla));
    const { socket: deaf } = await onSecond(ulla).socket();
    deaf.pause(); // This prolongs the stop.
    await sleep(LEASE_MS);
    const stopped = cluster.stopFront(2);
    const unready = () => fetch(`${cluster.origin(2)}/readyz`).then(({ ok }) => !ok, Boolean);
    await until('the stop', unready);
    upload.on('close', () => deaf.terminate()).on('response', () => upload.destroy());
    upload.end('b');
    await stopped;
});

test('a message that was evicted from memory still takes reactions', LIMIT, async (t) => {
    await secondFront(t, [...LEAST_MEMORY, '--limit-cpu', '0']);
    const rita = onSecond(cluster.user('rita'));
    const chats = [];
    while (chats.length < 90) chats.push(await group(rita));
    const sent = await Promise.all(chats.map((c) => rita.say(c, LONG_TEXT)));
    const reaction = { k: 'react', b: { e: '❤', on: true } };
    await Promise.all(chats.map((c, i) => rita.say(c, '', { ...reaction, re: sent[i].s })));
});

// This comes last, because it ends the cluster.
test('a front-end stops cleanly while requests wait for a dead cluster', LIMIT, async (t) => {
    await cluster.stopFront(1);
    await secondFront(t, []);
    const users = Array.from({ length: 20 }, (_, i) => onSecond(cluster.user(`waiter${i}`)));
    for (const user of users) await user.ask('me.get');
    await cluster.end('logd-1', 'SIGKILL');
    const refusals = users.map((user) => assert.rejects(user.ask('me.get')));
    const unready = async () => !(await fetch(`${cluster.origin(2)}/readyz`)).ok;
    await until('the front-end misses the cluster', unready);
    await Promise.all([cluster.stopFront(2), ...refusals]);
});
