/* tests/admin/cold/cold.test.mjs -- chats whose old messages are in MinIO, first while that hangs.
 *
 * The cluster has one partition, so a job that waited for one chat would hold up all the others. The
 * tests run in order. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import http from 'node:http';
import path from 'node:path';
import { after, before, describe, test } from 'node:test';

import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Client, connect, Memory, Store } from '../../../chatd/js/index.js';
import { Cluster } from '../../lib/cluster.mjs';
import { PARLEY, run } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { Bucket } from '../../web/lib/bucket.mjs';
import { ColdHistory, Member } from '../../web/lib/cold.mjs';

const COLD = { code: 503, t: 'COLD', retry: true };
const HOT_FROM = 129; // Two pieces of 64 events are cold.
const HEAD = 150;
const CONTENT = 'the old file';
const PYTHON_BOT = `
import sys
from parley_client import Parley
for message in Parley(*sys.argv[1:]).messages():
    print(message.text, flush=True)
`;

globalThis.WebSocket = WebSocket;

let cluster, cold, alice, bob;
let team, news; // A group that is mostly cold, and one that is not.
let file;
const old = {}; // Seqs of cold events.
const stops = [];

const say = (c, text, more = {}) => alice.send(c, { b: { text }, ...more });
const seqs = ({ ev }) => ev.map(({ s }) => s);
const range = (from, last) => Array.from({ length: last - from + 1 }, (_, i) => from + i);
const folded = async (s) =>
    (await bob.ask('hist', { c: team, from: s, limit: 1, fold: true })).ev[0];
const found = async (q, user = bob) => (await user.ask('find', { q })).hits.map(({ s }) => s);

async function download() {
    const headers = { Authorization: `Bearer ${bob.token}` };
    const reply = await fetch(`${cluster.url(1)}v1/files/${file}?c=${team}`, { headers });
    return reply.ok ? reply.text() : reply.status;
}

async function login(id, j) {
    const user = await Member.connect(cluster, id, j);
    stops.push(() => user.connection.close());
    return user;
}

/* The attributes of a stream that have a value. This restarts the node. */
async function keysOf(stream) {
    const dump = ['log', 'dump', cluster.path('logd-1'), stream, '--json'];
    const emptyIfUnwritten = (error) => {
        assert.match(error.message, /contains no data/);
        return { stdout: '' };
    };
    const { stdout } = await cold.restartNode(() => run(PARLEY, dump).catch(emptyIfUnwritten));
    const rows = stdout.split('\n').filter(Boolean).map(JSON.parse);
    const latest = new Map(rows.map((row) => [row.key, row]));
    const isSet = ({ what, value }) => ['attribute', 'txn.set'].includes(what) && value !== '';
    return [...latest.values()].filter(isSet).map(({ key }) => key);
}

async function writeHistory() {
    team = await alice.createGroup('Team', ['bob', 'carol', 'dave', 'erin']);
    news = await alice.createGroup('News', ['bob', 'dave', 'erin']);
    const uploader = connect(cluster.url(1), alice.token);
    const media = await uploader.upload(team, new Blob([CONTENT]), 'old.txt');
    uploader.close();
    file = media.id;
    old.edited = await say(team, 'aardvark');
    await say(team, 'aardvark, edited', { k: 'edit', re: old.edited });
    await bob.send(team, { k: 'react', re: old.edited, b: { e: '+' } });
    await alice.send(team, { k: 'pin', re: old.edited });
    old.root = await say(team, 'a thread');
    old.reply = await say(team, 'an old reply', { th: old.root, ment: ['carol'] });
    old.mention = await say(team, 'a mention', { ment: ['carol'] });
    old.file = await say(team, 'zebra', { media: [media] });
    old.keyed = await say(team, 'keyed', { key: 'sent twice' });
    await alice.fill(team, old.keyed, HEAD);
    await until('it is indexed', async () => (await found(`message ${HEAD}`)).length > 0);
}

describe('cold history', { skip: !Bucket.there && 'MinIO is not installed' }, () => {
    before(async () => {
        cluster = await Cluster.dev({ partitions: 1 });
        cold = await ColdHistory.open(cluster);
        [alice, bob] = await Promise.all([login('alice'), login('bob')]);
        await writeHistory();
        await cold.move(async () => (await bob.hotFrom(team)) === HOT_FROM);
        // The front-end caches a chat's latest events while anyone uses it, and for a second after
        // an HTTP request such as the upload. The metric lags, so it has to rise first.
        const isCached = async () => (await cluster.metric('chatd_rooms')) > 0;
        await bob.ask('open', { c: team });
        await until('the chat is cached', isCached);
        for (const { connection } of [alice, bob]) connection.close();
        await until('no chat is cached', async () => !(await isCached()));
        cold.hang();
        await cold.restartNode();
        [alice, bob] = await Promise.all([login('alice'), login('bob')]);
    });

    after(async () => {
        for (const stop of stops) stop();
        await cold?.close();
        await cluster?.stop();
    });

    /* A request that needed the bucket would fail, and one that queued would end after the others. */
    test('recent history and sending do not wait behind old pages', async () => {
        let failed = 0;
        const stuck = [
            ['hist', { from: 1 }],
            ['hist', { from: 70, back: true, fold: true }],
            ['hist', { around: old.root, fold: true }],
            ['hist', { th: old.root, fold: true, back: true }],
            ['hist', { from: 70 }],
            ['hist', { at: 1 }],
            ['pins', {}],
            ['mark', { read: old.root }],
        ].map(([op, fields]) =>
            assert.rejects(bob.ask(op, { c: team, ...fields }), COLD).finally(() => failed++),
        );
        const recent = [false, true].flatMap((fold) => [
            bob.ask('hist', { c: team, back: true, fold }),
            bob.ask('hist', { c: team, around: HOT_FROM + 1, fold }),
        ]);
        const pages = await Promise.all(recent);
        await bob.send(team, { b: { text: 'still here' } });
        assert.equal(failed, 0);
        for (const page of pages) assert.deepEqual(seqs(page), range(HOT_FROM, HEAD));
        assert.deepEqual([pages[0].more, pages[2].more], [true, true]);
        await Promise.all(stuck);
    });

    test('a thread with a cold root goes on', async () => {
        const s = await bob.send(team, { th: old.root, b: { text: 'a new reply' } });
        const page = await bob.ask('hist', { c: team, th: old.root, fold: true, back: true });
        assert.deepEqual([seqs(page), page.prev], [[s], 1]);
        await alice.ask('thread.mark', { c: team, th: old.root, read: s });
        assert.equal((await bob.ask('chat.thread', { c: team, th: old.root })).follow, true);
    });

    test('login, the chat list, search, files and repeated sends need no bucket', async () => {
        const carol = await login('carol', 2);
        const [row] = (await carol.ask('inbox')).chats;
        assert.deepEqual([row.last.b.text, row.mentions > 0], ['a new reply', true]);
        assert.equal((await carol.ask('threads')).threads[0].unread, true);
        assert.deepEqual(await found('aardvark'), [old.edited]);
        assert.equal(await download(), CONTENT);
        assert.equal(await say(team, 'keyed', { key: 'sent twice' }), old.keyed);
        await carol.ask('open', { c: team, from: 0 });
        await until('it is closed', () => carol.pushes.some(({ closed }) => closed?.why === 'far'));
    });

    test('the libraries and the indexer go on with other chats, and catch up later', async () => {
        await cluster.stopFront(2);
        await rm(cluster.path('search-2'), { recursive: true });
        await cluster.startFront(2);
        const [searcher, dave, erin] = await Promise.all(
            ['bob', 'dave', 'erin'].map((id) => login(id, 2)),
        );
        const heard = { js: [], python: [] };
        const bot = connect(cluster.url(1), dave.token);
        (async () => {
            for await (const { text } of bot.messages()) heard.js.push(text);
        })();
        const python = spawn('python3', ['-B', '-c', PYTHON_BOT, cluster.url(1), erin.token], {
            env: { PYTHONPATH: new URL('../../../chatd/python', import.meta.url).pathname },
            stdio: ['ignore', 'pipe', 'inherit'],
        });
        python.stdout.on('data', (lines) => heard.python.push(...`${lines}`.trim().split('\n')));
        const client = new Client(
            { user: 'alice', tok: alice.token, dev: 'sdk' },
            cluster.socketUrl(),
            new Store(new Memory()),
        );
        stops.push(() => (bot.close(), python.kill(), client.session.stop()));
        const refusals = [];
        client.subscribe((what, error) => what === 'refused' && refusals.push(error.t));
        await client.start();
        await until('it is online', () => client.session.online);
        const one = client.open(team);
        await until('it shows the recent messages', () => one.chat.events[0]?.s === HOT_FROM);
        one.send({ e: '!' }, 'reaction', { k: 'react', re: old.root });
        one.send({ text: 'after the reaction' }, 'message');

        const s = await say(news, 'walrus');
        await until('the bots hear', () => Object.values(heard).every((all) => all.length > 0));
        assert.deepEqual(heard, { js: ['walrus'], python: ['walrus'] });
        await until('it is found', async () => (await found('walrus', searcher))[0] === s);
        assert.equal((await searcher.ask('find', { q: 'aardvark' })).whole, false);
        const last = () => one.chat.events.at(-1).b.text;
        await until('the message is sent', () => last() === 'after the reaction' || notYet(last()));
        assert.deepEqual(refusals, ['COLD']);

        cold.resume();
        await until('all is indexed', async () => (await searcher.ask('find', { q: 'x' })).whole);
        assert.deepEqual(await found('aardvark', searcher), [old.edited]);
        const all = (await bob.ask('hist', { c: team, limit: 500 })).ev;
        const texts = ['walrus', ...all.filter(({ k }) => k === 'msg').map(({ b }) => b.text)];
        await until('the bots have caught up', async () => {
            await alice.send(news, { k: 'pin', re: s }); // Sooner than the next keep-alive.
            return Object.values(heard).every(({ length }) => length >= texts.length);
        });
        assert.deepEqual(heard, { js: texts, python: texts });
    });

    test('history, links, threads and pins are read from the bucket', async () => {
        const all = [];
        for (let page = { more: true }; page.more; all.unshift(...seqs(page)))
            page = await bob.ask('hist', { c: team, back: true, from: all[0] && all[0] - 1 });
        assert.deepEqual(all, range(1, all.at(-1)));
        const { e, r, pin } = await folded(old.edited);
        assert.deepEqual([e.b.text, r.length, pin], ['aardvark, edited', 1, true]);
        const linked = await bob.ask('hist', { c: team, around: 70, limit: 5, fold: true });
        assert.deepEqual(seqs(linked), range(68, 72));
        const thread = await bob.ask('hist', { c: team, th: old.root, fold: true });
        assert.deepEqual(seqs(thread).slice(0, 2), [old.root, old.reply]);
        assert.equal((await bob.ask('pins', { c: team })).pins[0].s, old.edited);
        await bob.ask('mark', { c: team, read: 70 });
    });

    test('cold messages are edited, reacted to, answered and forwarded', async () => {
        await say(team, 'yak', { k: 'edit', re: 70 });
        await bob.send(team, { k: 'react', re: 70, b: { e: '+' } });
        await bob.send(team, { th: 70, b: { text: 'a first reply' } });
        const { e, r, t } = await folded(70);
        assert.deepEqual([e.b.text, r.length, t[0]], ['yak', 1, 1]);
        await until('the edit is found', async () => (await found('yak'))[0] === 70);
        const edit = bob.send(team, { k: 'edit', re: 70, b: { text: 'not mine' } });
        await assert.rejects(edit, { t: 'DENIED' });
        const copy = await bob.send(team, { fwd: { c: team, s: 71 } });
        assert.equal((await folded(copy)).b.text, 'message 71.');
    });

    test('a cold message is deleted, and its file is queued for collection', async () => {
        for (const re of [old.file, old.edited]) await alice.send(team, { k: 'del', re });
        const { ev } = await bob.ask('hist', { c: team, limit: 20 });
        assert.doesNotMatch(JSON.stringify(ev), /zebra|aardvark/);
        assert.deepEqual([await found('zebra'), await download()], [[], 404]);
        await assert.rejects(say(team, 'late', { k: 'edit', re: old.file }), { t: 'GONE' });

        // Each file has one entry anyway. The deletion adds another.
        const entries = async () => (await keysOf('file/due')).filter((key) => key.endsWith(file));
        await until('the file is queued', async () => (await entries()).length === 2);
    });

    test('retention removes cold messages', async () => {
        await cluster.parley('retention', team, '--yes', '--bytes', '6500');
        const oldest = async () => (await bob.ask('hist', { c: team, limit: 1 })).ev[0];
        await until('the oldest are gone', async () => (await oldest()).s > 70);
        const { s, b } = await oldest();
        assert.deepEqual([s < HOT_FROM, b.text], [true, `message ${s}.`]);
        assert.deepEqual(await found('yak'), []);
    });

    test('records that go cold before a feed sees them are repaired later', async () => {
        for (const j of [2, 1]) await cluster.stopFront(j);
        const archive = cluster.path('export');
        const message = (i) => ({
            type: 'message',
            user: 'U1',
            ts: `${1e9 + i}.000000`,
            text: 'x',
        });
        await mkdir(path.join(archive, 'old'), { recursive: true });
        for (const [name, content] of Object.entries({
            'users.json': [{ id: 'U1', name: 'una' }],
            'channels.json': [{ id: 'C1', name: 'old', members: ['U1'] }],
            'old/2001-09-09.json': range(1, 100).map(message),
        }))
            await writeFile(path.join(archive, name), JSON.stringify(content));
        await cluster.parley('import', archive, '--report', cluster.path('report.csv'));
        const hasMoved = (json) => JSON.parse(json).nodes[0].status.cold.moved_bytes > 0;
        await cold.move(() => cluster.parley('status', '--json').then(hasMoved, notYet));
        cold.hang();
        await cold.restartNode();
        await cluster.startFront(1);
        await until('they are listed', async () => (await keysOf('sys/repairs')).length > 0);

        cold.resume();
        await until('they are repaired', async () => {
            await cluster.stopFront(1); // A front-end goes through the list when it starts.
            await cluster.startFront(1);
            return (await keysOf('sys/repairs')).length === 0;
        });
    });

    test("a webhook in Slack's format goes on after a thread's root is lost", async () => {
        alice = await login('alice');
        const c = await alice.createGroup('Hooked', ['bob']);
        const events = [];
        const server = http.createServer(async (request, response) => {
            events.push(JSON.parse(Buffer.concat(await request.toArray())).event);
            response.end();
        });
        stops.push(() => server.close().closeAllConnections());
        await once(server.listen(0, '127.0.0.1'), 'listening');
        const to = ['--to', `http://127.0.0.1:${server.address().port}/`, '--format', 'slack'];
        await cluster.parley('webhook', 'add', 'app', '--chat', c, ...to);
        const th = await say(c, 'the root');
        await alice.fill(c, await say(c, 'an old reply', { th }), 90);
        await say(c, 'the last');
        await until('all is delivered', () => events.at(-1)?.text === 'the last');
        await cold.move(async () => (await alice.hotFrom(c)) > 0);
        await cold.restartNode(async () => {
            const how = { recursive: true, force: true, maxRetries: 10 }; // MinIO may be writing.
            for (const name of await readdir(cold.bucket.folder))
                await rm(path.join(cold.bucket.folder, name), how);
        });
        await say(c, 'a new reply', { th });
        await say(c, 'a message');
        await until('both are delivered', () => events.at(-1).text === 'a message');
        assert.deepEqual(
            events.slice(-2).map(({ text, thread_ts: ts }) => [text, ts]),
            [
                ['a new reply', `0000000000.${String(th).padStart(6, '0')}`],
                ['a message', undefined],
            ],
        );
    });
});
