/* tests/web/server/waiting.test.mjs -- work that waits for a budget, a pool or a slow peer follows the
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

import WebSocket from 'ws';

import { eventually, Person, Site } from '../lib/push_site.mjs';

const LIMIT = { timeout: 120000 };
const LEASE_MS = 2100; // A transfer or an outgoing webhook relies on a check for 2 s.
const LEAST_MEMORY = ['--memory', `${128 << 20}`];
const LONG_TEXT = 'x'.repeat(30000);

let site;

before(async () => {
    site = await Site.open();
    await site.startFront(1, []);
});

after(() => site?.close());

async function secondFront(t, options) {
    await site.startFront(2, options);
    t.after(() => site.running.has('chatd-2') && site.stopFront(2));
}

const onSecond = ({ name, headers }) =>
    Object.assign(new Person(site, name, headers), { front: 2 });
const reaches = (metric, n) => eventually(metric, async () => (await site.metric(metric, 2)) >= n);

async function group(owner, ...users) {
    const fields = { key: randomUUID(), title: 'Team', users: users.map(({ name }) => name) };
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
    const nth = (n) => eventually(`request ${n}`, async () => requests[n - 1]);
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
    const request = http.request(`${site.origin(2)}/v1/files/${id}`, { method: 'PATCH', headers });
    request.on('error', () => {}).write('a');
    return request;
}

test("a dropped device cannot use up its user's budget", LIMIT, async (t) => {
    const vera = site.person('vera');
    await vera.ask('me.device.drop', { dev: 'stolen' });
    await secondFront(t, ['--limit-work', '1']);
    for (let i = 0; i < 40; i++) {
        assert.equal((await onSecond(vera).post('me.get', {}, 'stolen')).status, 401);
    }
    await onSecond(vera).ask('me.get');
});

test('a webhook that waits for budget does not outlast its owner', LIMIT, async (t) => {
    const [boss, owner] = [site.person('boss'), site.person('owner')];
    const c = await group(boss, owner);
    await boss.ask('chat.role', { c, users: ['owner'], role: 'admin' });
    const hook = await owner.ask('hook.new', { c, name: 'Alerts' });
    const post = (path) => fetch(site.origin(2) + path, { method: 'POST', body: '{"text":"x"}' });
    await secondFront(t, ['--limit-work', '1']);
    await onSecond(owner).say(c, LONG_TEXT);
    const posted = post(hook.path);
    await reaches('chatd_throttled_total', 1);
    await boss.ask('chat.ban', { c, users: ['owner'] });
    await posted;
    assert.equal((await boss.ask('hist', { c })).ev.at(-1).k, 'ban');
});

test('an adopted webhook is charged to its new owner', LIMIT, async (t) => {
    const [heir, maker] = [site.person('heir'), site.person('maker')];
    const c = await group(heir, maker);
    await heir.ask('chat.role', { c, users: ['maker'], role: 'admin' });
    const hook = await maker.ask('hook.new', { c, name: 'Alerts' });
    const body = JSON.stringify({ text: 'x'.repeat(600) });
    const post = async (path) =>
        (await fetch(site.origin(2) + path, { method: 'POST', body })).status;
    await secondFront(t, ['--limit-message-bytes', '1000']);
    assert.deepEqual([await post(hook.path), await post(hook.path)], [200, 429]);
    await heir.ask('chat.ban', { c, users: ['maker'] });
    assert.equal(await post((await heir.ask('bot.adopt', { user: hook.u, c })).path), 200);
});

test('a browser that is signed out while its password waits sets none', LIMIT, async (t) => {
    const password = 'correct horse';
    const browser = async (op, fields) => {
        const person = new Person(site, '', { Origin: site.origin() });
        const reply = await person.post(op, { login: 'paula', password, ...fields });
        person.headers.Cookie = reply.headers.get('set-cookie').split(';')[0];
        return person;
    };
    const code = /#join=(\S+)/.exec(await site.parley('invite', '--url', site.origin()))[1];
    const paula = await browser('join', { code, name: 'Paula' });
    const thief = onSecond(await browser('login'));
    await secondFront(t, ['--limit-work', '12']);
    const changed = thief.post('me.password', { old: password, new: 'battery staple' });
    await reaches('chatd_throttled_total', 1);
    const ended = await paula.post('me.session.end', { all: true });
    await changed;
    await reaches('chatd_work_seconds_total', 0.12); // Both hashes have begun.
    await site.stopFront(2);
    assert.equal((await paula.post('me.get')).status, ended.status);
});

test('a slash command that waits is refused once its user is silenced', LIMIT, async (t) => {
    const server = await slowServer(t);
    await secondFront(t, []);
    const sam = onSecond(site.person('sam'));
    const c = await group(sam);
    const flags = ['--chat', c, '--to', server.url, '--url', site.origin()];
    await site.parley('command', 'add', 'slow', ...flags);
    const asked = Array.from({ length: 64 }, () => sam.post('command', { c, name: 'slow' }));
    await reaches('chatd_throttled_total', 64 - 8); // A user runs 8 at a time.
    await site.parley('user', 'silence', 'sam', '--hours', '1');
    await eventually('silence', async () => !(await sam.post('note', { c, k: 'typing' })).ok);
    server.close();
    assert.ok((await Promise.all(asked)).some(({ status }) => status === 423));
});

test('a slow outgoing webhook gets no message that was deleted meanwhile', LIMIT, async (t) => {
    const server = await slowServer(t);
    const olga = site.person('olga');
    const c = await group(olga);
    await site.parley('hook', 'add', 'Archive', '--chat', c, '--to', server.url);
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
    const [host, tom] = [site.person('host'), site.person('tom')];
    const c = await group(host, tom);
    const { id } = await host.ask('file.new', { c, size: 0 });
    await host.say(c, '', { media: [{ id }] });
    await secondFront(t, LEAST_MEMORY); // A user has 12 transfers at a time.
    const uploads = await Promise.all(Array.from({ length: 13 }, () => stalledUpload(tom, c)));
    await reaches('chatd_throttled_total', 1);
    const download = fetch(`${site.origin(2)}/v1/files/${id}`, { headers: tom.headers });
    await reaches('chatd_throttled_total', 2);
    await Promise.all([host.ask('chat.kick', { c, users: ['tom'] }), sleep(LEASE_MS)]);
    for (const upload of uploads) upload.destroy();
    assert.equal((await download).status, 404);
});

test('a front-end stops cleanly while an upload renews its lease', LIMIT, async (t) => {
    const ulla = site.person('ulla');
    await secondFront(t, []);
    const upload = await stalledUpload(ulla, await group(ulla));
    const deaf = new WebSocket(`ws://${site.address(1002)}/ws`, 'parley.v1'); // Prolongs the stop.
    await once(deaf, 'open');
    deaf.on('error', () => {}).pause();
    await sleep(LEASE_MS);
    const stopped = site.stopFront(2);
    const unready = () => fetch(`${site.origin(2)}/readyz`).then(({ ok }) => !ok, Boolean);
    await eventually('the stop', unready);
    upload.on('close', () => deaf.terminate()).on('response', () => upload.destroy());
    upload.end('b');
    await stopped;
});

test('a message that was evicted from memory still takes reactions', LIMIT, async (t) => {
    await secondFront(t, [...LEAST_MEMORY, '--limit-work', '0']);
    const rita = onSecond(site.person('rita'));
    const chats = [];
    while (chats.length < 90) chats.push(await group(rita));
    const sent = await Promise.all(chats.map((c) => rita.say(c, LONG_TEXT)));
    const reaction = { k: 'react', b: { e: '❤', on: true } };
    await Promise.all(chats.map((c, i) => rita.say(c, '', { ...reaction, re: sent[i].s })));
});
