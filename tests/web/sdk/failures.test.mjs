/* tests/web/sdk/failures.test.mjs -- one table of failures for both libraries, in chats and streams.
 *
 * A permanent error is raised at once and blocks nothing. A temporary one is retried, with a timeout
 * and a way to cancel. No error shows the token. Unless a case sets a timeout, a call that is wrongly
 * retried never ends. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import { after, before, test } from 'node:test';

import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { until } from '../../lib/until.mjs';
import { Bucket } from '../lib/bucket.mjs';
import { bytes, DRIVERS } from './drivers.mjs';
import { faultyProxy } from './faulty_proxy.mjs';

const LIMIT = { timeout: 60000 };
const refusal = (code, t, retry) => ({ err: { code, t, msg: `refused with ${t}`, retry } });
const page = (status, type = 'text/html') => ({ status, type });

/* The first write fails, and the next one works. */
const BAD_REQUESTS = {
    'a text above its limit': { text: 'x'.repeat(33000), t: 'BIG' },
    'a request above 64 KiB': { text: 'x'.repeat(70000), t: 'BIG' },
    'a request above 64 KiB in few letters': { text: '語'.repeat(23000), t: 'BIG' },
    'a request of 5 MB': { text: 'x'.repeat(5e6), t: 'BIG' },
    'a malformed name': { to: '#no such', t: 'FIELD' },
    'a full quota': { fault: refusal(429, 'QUOTA', false), t: 'QUOTA' },
};

/* No call can work. */
const BAD_SETTINGS = {
    'a token with a newline': { token: (good) => `${good}\n`, message: /token/ },
    'a token that is not ASCII': { token: (good) => `${good}я`, message: /token/ },
    'a huge token': { token: (good) => good.repeat(2000), message: /token/ },
    'an empty token': { token: () => '', message: /token/ },
    'a wrong token': { token: (good) => `${good}AAAA`, message: /token/ },
    'the token in place of the URL': { url: (_, token) => token, message: /URL/ },
    'a URL without a scheme': { url: (good) => good.slice('http://'.length), message: /URL/ },
    'https for a plain port': { url: (good) => good.replace('http', 'https'), message: /URL/ },
    'the URL of another site': { fault: page(404), message: /404; check the URL/ },
    'a redirect': { fault: page(301), message: /301; check the URL/ },
    'a login page': { fault: page(200), message: /200; check the URL/ },
};

/* The write is stored once. */
const OUTAGES = {
    'a reset connection': 'reset',
    'a lost response': 'lose',
    'an election': refusal(503, 'NOLEADER', true),
    'a rate limit': refusal(429, 'RATE', true),
    "a proxy's 502": page(502),
    "a proxy's 503 in JSON": page(503, 'application/json'),
    "a proxy's 404 after it has worked": page(404),
};

/* Only a timeout or canceling ends the write. */
const LASTING_OUTAGES = {
    'a silent server': 'hang',
    'a full disk': refusal(507, 'FULL', true),
    'a proxy without a backend': page(502),
};

let cluster, namespace;
let cases = 0;

const APIS = {
    Parley: (name) => ({
        op: 'send',
        token: cluster.token(name),
        write: (text, to = `d/${name}/${name}`) => ['send', [to, text]],
        stored: async (user) =>
            (await user.ask('hist', { c: `d/${name}/${name}`, from: 1 })).ev.map(({ b }) => b.text),
    }),
    Streams: (name) => ({
        op: 'stream.append',
        token: namespace,
        write: (text, to = name) => ['append', [to, [text]]],
        stored: async (user) =>
            (await user.ask('stream.read', { stream: name })).records.map(({ data }) => data),
    }),
};

before(async () => {
    cluster = await Cluster.start({ partitions: 1 });
    await cluster.startFront(1);
    namespace = (await cluster.parley('namespace', 'create', 'shop')).trim();
});
after(() => cluster?.stop());

/* A client behind a proxy. Its next writes get `faults`, and all requests get `lasting`. */
async function setUp(t, Driver, kind) {
    const name = `case${++cases}`;
    const api = APIS[kind](name);
    const driver = new Driver(t);
    const scene = { t, name, driver, op: api.op, faults: [], failed: 0, token: api.token };
    scene.url = await faultyProxy(t, cluster.origin(), (op) => {
        const fault = scene.lasting ?? (op === scene.op ? scene.faults.shift() : undefined);
        if (fault) scene.failed++;
        return fault;
    });
    return Object.assign(scene, {
        open: (timeout) => driver.open(kind, scene.url, scene.token, timeout),
        write: (text, to) => driver.call(...api.write(text, to)),
        stored: () => api.stored(new User(cluster.origin(), { token: api.token })),
        async fails(call, expected) {
            await assert.rejects(call, expected);
            const { printed } = await call.catch((error) => error);
            assert.ok(!printed.includes(api.token.slice(-20)), printed);
        },
    });
}

/* Runs a case with each library. */
function both(title, run, kinds = Object.keys(APIS)) {
    for (const Driver of DRIVERS)
        for (const kind of kinds)
            test(`${Driver.name} ${kind}: ${title}`, LIMIT, async (t) =>
                run(await setUp(t, Driver, kind)),
            );
}
const bothChats = (title, run) => both(title, run, ['Parley']);

for (const [title, { text = 'bad', to, fault, t }] of Object.entries(BAD_REQUESTS))
    both(`${title} is refused, and blocks nothing`, async (scene) => {
        await scene.open();
        scene.faults = [fault];
        await scene.fails(scene.write(text, to), { t });
        await scene.write('next');
        assert.deepEqual(await scene.stored(), ['next']);
    });

for (const [title, { token, url, fault, message }] of Object.entries(BAD_SETTINGS))
    both(`${title} is reported`, async (scene) => {
        if (url) scene.url = url(scene.url, scene.token);
        if (token) scene.token = token(scene.token);
        scene.lasting = fault;
        await scene.fails(
            scene.open().then(() => scene.write('x')),
            { message },
        );
    });

both('a server before version 0.6 is refused before anything is written', async (scene) => {
    // It has neither the feature `deadline` nor the header Parley-Time.
    scene.url = await faultyProxy(
        scene.t,
        cluster.origin(),
        (op) => (op === 'stream.info' ? refusal(422, 'FIELD', false) : undefined),
        (frame) => frame.replace('"deadline"', '"other"'),
    );
    await scene.open();
    for (const text of ['first', 'second'])
        await scene.fails(scene.write(text), { message: /too old: upgrade it to Parley 0\.6/ });
    assert.deepEqual(await scene.stored().catch(({ t }) => t), scene.op === 'send' ? 'NOCHAT' : []);
});

both('a port with a binary protocol is reported', async (scene) => {
    const server = net.createServer((socket) =>
        socket.on('error', () => {}).once('data', () => socket.end('\x01\x02 binary\n')),
    );
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    scene.url = `http://127.0.0.1:${server.address().port}`;
    await scene.open();
    await scene.fails(scene.write('x'), { message: /^[ -~]*check the URL[ -~]*$/ });
    server.close();
});

for (const [title, fault] of Object.entries(OUTAGES))
    both(`${title} is retried`, async (scene) => {
        await scene.open();
        await scene.write('before');
        scene.faults = [fault];
        await scene.write('during');
        await scene.write('after');
        assert.equal(scene.failed, 1);
        assert.deepEqual(await scene.stored(), ['before', 'during', 'after']);
    });

for (const [title, fault] of Object.entries(LASTING_OUTAGES)) {
    both(`${title} times out`, async (scene) => {
        scene.lasting = fault;
        await scene.open(300);
        await scene.fails(scene.write('x'), { name: 'TimeoutError', message: /127\.0\.0\.1/ });
    });

    both(`waiting for ${title} can be canceled`, async (scene) => {
        await scene.open();
        await scene.write('before');
        scene.faults = Array(1000).fill(fault);
        const failed = scene.fails(scene.write('x'), { name: /^(AbortError|Closed)$/ });
        await until('the write has failed once', () => scene.failed > 0);
        scene.driver.cancel();
        await failed;
    });
}

both('a long text that is not ASCII is accepted', async (scene) => {
    await scene.open();
    await scene.write('я'.repeat(16000));
    assert.deepEqual(await scene.stored(), ['я'.repeat(16000)]);
});

bothChats('an unpaired surrogate is refused', async (scene) => {
    await scene.open();
    await scene.fails(scene.write('\ud800'), { t: 'FIELD' });
});

bothChats('a signed token may write to a user who has not connected yet', async (scene) => {
    await scene.open();
    for (const to of [`d/${scene.name}/new`, 'later', 'later']) await scene.write('x', to);
    assert.deepEqual(scene.driver.warnings, []);
});

bothChats("a public channel's name is refused as a recipient", async (scene) => {
    const title = `Lobby-${scene.name}`;
    const fields = { key: title, title, settings: { join: 'open' } };
    await cluster.user('known').ask('chat.new', fields);
    await scene.open();
    await scene.fails(scene.write('x', title.toLowerCase()), {
        t: 'FIELD',
        message: /name of a channel/,
    });
});

bothChats('file transfers survive outages', async (scene) => {
    const { driver, name } = scene;
    const c = `d/${name}/${name}`;
    await scene.open();
    await scene.write('x');
    const content = bytes(randomBytes(5e6));
    Object.assign(scene, { op: 'PATCH', faults: [page(502), 'cut', 'lose'] });
    const media = await driver.call('upload', [name, content, 'résumé.bin']);
    Object.assign(scene, { op: 'GET', faults: [page(502), 'cut'] });
    assert.ok((await driver.call('download', [c, media])).hex === content.hex);
    assert.equal(scene.failed, 5);

    const empty = await driver.call('upload', [c, bytes(''), 'empty']);
    await driver.call('send', [c, 'files'], { media: [media, empty] });
    const [event] = (await cluster.user(name).ask('hist', { c, from: 2 })).ev;
    assert.equal(event.media[0].name, 'résumé.bin');
    assert.deepEqual(await driver.call('download', [name, event.media[1]]), bytes(''));
});

bothChats('a refused file transfer is reported', async (scene) => {
    const { driver, name } = scene;
    await scene.open();
    await scene.write('x');
    const missing = { id: `f${'0'.repeat(32)}` };
    await scene.fails(driver.call('download', [`d/${name}/${name}`, missing]), { t: 'NOCHAT' });
    Object.assign(scene, { op: 'PATCH', faults: [page(413)] });
    await scene.fails(driver.call('upload', [name, bytes('x'), 'x']), { message: /413|too large/ });
});

const NEEDS_BUCKET = { ...LIMIT, skip: !Bucket.there && 'MinIO is not installed' };
test('a download follows the redirect to a bucket', NEEDS_BUCKET, async (t) => {
    const bucket = await Bucket.open(cluster);
    t.after(() => bucket.close());
    await cluster.startFront(2, bucket.options);
    const [user, c] = [cluster.user('sam', { front: 2 }), 'd/sam/sam'];
    await user.say(c, 'x');
    const { id } = await user.ask('file.new', { c, size: 5 });
    const [{ url, headers }] = (await user.ask('file.put', { id })).parts;
    await fetch(url, { method: 'PUT', headers, body: 'hello' });
    await until('the file is verified', async () => (await user.ask('file.put', { id })).done);
    for (const Driver of DRIVERS) {
        const driver = new Driver(t);
        await driver.open('Parley', user.origin, user.token);
        assert.deepEqual(await driver.call('download', [c, { id }]), bytes('hello'));
    }
    await cluster.stopFront(2);
});
