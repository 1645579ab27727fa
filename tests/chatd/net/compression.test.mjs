/* tests/chatd/net/compression.test.mjs -- which traffic a real front-end compresses, as the `ws`
 * library, curl and Chromium receive it. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { run } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { startBrowser } from '../../web/lib/pages.mjs';

const LIMIT = { timeout: 180000 };
const LONG = 'A long message with ünïcödé and "quotes", said again and again. '.repeat(100);
const SECRET = randomBytes(150).toString('base64');

let cluster;
let ada;
let team;
const sockets = [];

const inputBytes = () => cluster.metric('chatd_compression_input_bytes_total');

/* inClear(text) returns whether text has appeared uncompressed on the network. */
async function connect(person, { front = 1, perMessageDeflate = { threshold: 0 } } = {}) {
    const user = cluster.user(person.id, { front, socketOptions: { perMessageDeflate } });
    const connection = await user.connect();
    const [pushes, chunks] = [connection.record(), []];
    sockets.push(connection.socket);
    connection.tcp.on('data', (chunk) => chunks.push(chunk));
    return Object.assign(connection, {
        next: (check) => until('a push', () => pushes.find(check)),
        inClear: (text) => Buffer.concat(chunks).includes(text),
    });
}

async function curl(person, op, fields, { front = 1, gzip = true } = {}) {
    const { stdout } = await run('curl', [
        ...['-sSf', '--noproxy', '*', ...(gzip ? ['--compressed'] : [])],
        ...['-H', `Authorization: Bearer ${person.token}`, '-d', JSON.stringify(fields)],
        ...['-w', '\n%{size_download}\n%header{content-encoding}'],
        `${cluster.origin(front)}/v1/${op}`,
    ]);
    const [body, bytes, encoding] = stdout.split('\n');
    return { ok: JSON.parse(body), bytes: Number(bytes), encoding };
}

before(async () => {
    cluster = await Cluster.start();
    await Promise.all([cluster.startFront(1), cluster.startFront(2, ['--compression', 'off'])]);
    ada = cluster.user('ada');
    team = (await ada.ask('chat.new', { key: 'team', title: 'Team', users: ['bo', 'cy'] })).c;
    for (let i = 0; i < 20; i++) await ada.say(team, `Message ${i} of a short conversation`);
});

after(async () => {
    for (const ws of sockets) ws.terminate();
    await cluster?.stop();
});

// This comes first, so that the metric counts nothing else.
test('a long event is compressed once for all who follow its chat', LIMIT, async () => {
    const [bo, cy] = [cluster.user('bo'), cluster.user('cy')];
    const plain = await connect(cy, { perMessageDeflate: false });
    const followers = [plain, await connect(bo), await connect(bo), await connect(cy)];
    for (const follower of followers) await follower.ask('open', { c: team });
    await ada.say(team, LONG);
    for (const follower of followers) {
        await follower.next(({ ev }) => ev?.b.text === LONG);
        assert.equal(follower.inClear('{"ev":'), follower === plain);
    }
    const bytes = await until('the metric', inputBytes);
    assert.ok(bytes > LONG.length && bytes < 2 * LONG.length, `${bytes}`);
});

test('a user pays for compressing missed events, but not new ones', LIMIT, async () => {
    const [COUNT, NS_PER_BYTE, text] = [4, 20, LONG.repeat(4)];
    const { c } = await ada.ask('chat.new', { key: 'long', title: 'Long', users: ['di'] });
    const [live, late] = [await connect(cluster.user('di')), await connect(cluster.user('di'))];
    const { head } = await live.ask('open', { c });
    let [bytes, seconds] = [0, 0];
    // The work for each byte that was compressed since the last call, in ns.
    const charged = async () => {
        const least = bytes + COUNT * text.length;
        await until('the metric', async () => (await inputBytes()) >= least);
        const before = seconds;
        [bytes, seconds] = [await inputBytes(), await cluster.metric('chatd_work_seconds_total')];
        return ((seconds - before) * 1e9) / (COUNT * text.length);
    };
    const send = (key) => curl(ada, 'send', { c, key, k: 'msg', b: { text } }, { front: 2 });
    bytes = await inputBytes();
    for (let i = 0; i < COUNT; i++) await send(`a${i}`);
    await charged();
    for (let i = 0; i < COUNT; i++) await send(`b${i}`);
    assert.ok((await charged()) < NS_PER_BYTE / 2);
    await late.ask('open', { c, from: head + COUNT });
    assert.ok((await charged()) >= NS_PER_BYTE);
});

test('history is compressed for clients that ask for that', LIMIT, async () => {
    for (const fold of [false, true]) {
        const request = { c: team, to: 20, fold };
        const plain = await curl(ada, 'hist', request, { gzip: false });
        const gzip = await curl(ada, 'hist', request);
        const client = await connect(ada);
        assert.deepEqual([plain.encoding, gzip.encoding], ['', 'gzip']);
        assert.deepEqual(gzip.ok, plain.ok);
        assert.deepEqual(texts(await client.ask('hist', request)), texts(plain.ok));
        assert.ok(gzip.bytes < plain.bytes / 3);
        assert.ok(!client.inClear('Message 7'));
    }
});

// Ruby's Net::HTTP and Alamofire send weights by default.
test('gzip is used unless its weight is zero', LIMIT, async () => {
    const encoding = async (accepted) => {
        const response = await fetch(`${cluster.origin()}/v1/events?c=${team}`, {
            headers: { ...ada.headers, 'Accept-Encoding': accepted },
        });
        assert.ok((await response.json()).ev.length > 0);
        return response.headers.get('content-encoding');
    };
    assert.equal(await encoding('gzip;q=1.0,deflate;q=0.6,identity;q=0.3'), 'gzip');
    assert.equal(await encoding('gzip;q=0, identity'), null);
});

function texts({ ev }) {
    return ev.map(({ b }) => b.text);
}

test('the size of the inbox does not confirm a guess of another message', LIMIT, async () => {
    const [victim, attacker] = [cluster.user('victim'), cluster.user('attacker')];
    for (let i = 0; i < 8; i++) await cluster.user(`u${i}`).say(`d/u${i}/victim`, 'Hello');
    await ada.say('d/ada/victim', SECRET);
    const sizes = [];
    for (const guess of [randomBytes(150).toString('base64'), SECRET]) {
        await attacker.say('d/attacker/victim', guess);
        const inbox = await until('the whole inbox', async () => {
            const response = await curl(victim, 'inbox', {});
            const lasts = response.ok.chats.map(({ last }) => last?.b.text);
            return lasts.filter(Boolean).length === 10 && lasts[0] === guess && response;
        });
        assert.equal(inbox.encoding, 'gzip');
        assert.ok(inbox.bytes < JSON.stringify(inbox.ok).length * 0.6);
        sizes.push(inbox.bytes);
    }
    // Times and counters differ a little. A match would save most of the secret's length.
    assert.ok(Math.abs(sizes[0] - sizes[1]) < SECRET.length / 4, `${sizes}`);
    const client = await connect(victim);
    const { chats } = await client.ask('inbox');
    assert.equal(chats.filter(({ last }) => last.b.text === SECRET).length, 2);
    assert.ok(client.inClear(SECRET) && !client.inClear('"ok":{"chats"'));
});

test('a response is not compressed unless its operation allows that', LIMIT, async () => {
    const keywords = Array.from({ length: 20 }, (_, i) => `${'keyword'.repeat(12)}${i}`);
    await ada.ask('me.prefs', { keywords });
    const { bytes, encoding } = await curl(ada, 'me.prefs', {});
    assert.ok(bytes > 1500);
    assert.equal(encoding, '');
});

test('`compression off` turns off both kinds', LIMIT, async () => {
    assert.equal((await curl(ada, 'hist', { c: team }, { front: 2 })).encoding, '');
    assert.equal((await connect(ada, { front: 2 })).socket.extensions, '');
});

test('Chromium sends and receives compressed messages', LIMIT, async (t) => {
    const browser = await startBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage();
    await page.goto(`${cluster.origin()}/healthz`);
    const requests = [
        { hello: { v: [1, 1], tok: ada.token, dev: 'browser' } },
        { send: { c: team, key: 'browser', k: 'msg', b: { text: `${LONG}!` } } },
        { hist: { c: team, back: true } },
    ];
    const { extensions, ok } = await page.evaluate(async (all) => {
        const ws = new globalThis.WebSocket(`ws://${location.host}/ws`, 'parley.v1');
        await new Promise((resolve) => (ws.onopen = resolve));
        let response;
        for (const [i, request] of all.entries()) {
            ws.send(JSON.stringify({ i, ...request }));
            response = await new Promise((resolve, reject) => {
                ws.onclose = ({ code }) => reject(new Error(`closed with ${code}`));
                ws.onmessage = ({ data }) => {
                    for (const line of data.split('\n'))
                        if (JSON.parse(line).i === i) resolve(JSON.parse(line));
                };
            });
        }
        return { extensions: ws.extensions, ok: response.ok };
    }, requests);
    assert.match(extensions, /^permessage-deflate/);
    assert.equal(texts(ok).at(-1), `${LONG}!`);
});
