/* tests/web/sdk/session.test.mjs -- coming back: where to, when, and when not.
 *
 * Method: a WebSocket of our own that the test opens, feeds and closes, and node's own clock. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';

import { watchNetwork } from '../../../chatd/js/connection/network.js';
import { Session } from '../../../chatd/js/connection/session.js';
import { Store } from '../../../chatd/js/storage/store.js';
import { Memory, pass, takeClock } from '../lib/browser.mjs';
import { FEATURES } from '../lib/model.mjs';

const OWN = 'ws://own/ws';
const OTHER = 'ws://other/ws';

let sockets;
let said;
let session;

class Socket {
    static OPEN = 1;

    constructor(url) {
        this.url = url;
        this.readyState = 0;
        this.sent = [];
        sockets.push(this);
    }

    send(text) {
        this.sent.push(JSON.parse(text));
    }

    close() {
        this.readyState = 3;
    }

    open() {
        this.readyState = 1;
        this.onopen();
    }

    say(object) {
        this.onmessage({ data: typeof object === 'string' ? object : JSON.stringify(object) });
    }

    drop(code = 1006) {
        this.readyState = 3;
        this.onclose?.({ code, reason: '' });
    }
}

beforeEach(() => {
    takeClock();
    globalThis.WebSocket = Socket;
    sockets = [];
    said = { states: [], pushes: [], hellos: [] };
    session = new Session({ user: 'alice', tok: 't', dev: 'd' }, OWN, new Store(new Memory()), {
        state: ({ state }) => said.states.push(state),
        resume: () => ({ pos: { 'c/1': 7 } }),
        hello: (reply) => said.hellos.push(reply),
        push: (object) => said.pushes.push(object),
        probe: () => ['pres.set', {}],
    });
});

afterEach(() => {
    session.stop();
    mock.reset();
});

const settle = () => new Promise((resolve) => setImmediate(resolve));

async function online(reply = {}) {
    const socket = sockets.at(-1);
    socket.open();
    socket.say({ i: socket.sent[0].i, ok: { v: 1, alt: [OTHER], back_ms: 1000, feat: FEATURES, ...reply } });
    await settle();
    return socket;
}

test('hello comes first, authenticates and resumes', async () => {
    session.start();
    const socket = await online();
    const { hello } = socket.sent[0];
    assert.deepEqual([hello.tok, hello.dev, hello.v, hello.pos], ['t', 'd', [1, 1], { 'c/1': 7 }]);
    assert.equal(session.state, 'online');
    assert.equal(said.hellos.length, 1);
});

test('after a loss the other front-end, within back_ms; every question is answered', async () => {
    session.start();
    const socket = await online();
    const asked = assert.rejects(session.request('hist', {}), { code: 0 });
    socket.drop();
    await asked;
    assert.equal(session.state, 'waiting');
    assert.ok(session.retryAt - Date.now() <= 1000);
    mock.timers.tick(1000);
    assert.equal(sockets.at(-1).url, OTHER);
    await online();
    assert.equal(session.state, 'online');
});

test('while nobody answers all addresses are tried in turn, ever more slowly', () => {
    session.store.set('addresses', [OTHER]);
    session.start();
    const pauses = [];
    for (let at = 0; at < 20; at++) {
        sockets.at(-1).drop();
        pauses.push(session.retryAt - Date.now());
        mock.timers.tick(30000);
    }
    const urls = sockets.map((socket) => socket.url);
    assert.deepEqual(urls.slice(0, 4), [OWN, OTHER, OWN, OTHER]);
    assert.ok(pauses.at(-1) >= 15000 && pauses.at(-1) <= 30000);
    assert.ok(pauses[2] <= 1000);
});

test('closes from 4500 on are final; the reason is told', async () => {
    for (const [code, why] of [
        [4501, 'token'],
        [4503, 'banned'],
        [4505, 'version'],
        [4510, 'replaced'],
    ]) {
        session.connect();
        (await online()).drop(code);
        assert.deepEqual([session.state, session.why], ['over', why]);
        mock.timers.tick(60000);
        assert.equal(session.state, 'over');
    }
});

test('a server before version 0.5 ends the session before it is online', async () => {
    session.start();
    const socket = await online({ feat: ['edit', 'lean', 'mention.mark'] });
    mock.timers.tick(60000);
    assert.deepEqual([session.why, said.states], ['outdated', ['connecting', 'over']]);
    assert.deepEqual([said.hellos, sockets, socket.readyState], [[], [socket], 3]);
});

test('a refused hello ends as the close that follows it says', async () => {
    session.start();
    const socket = sockets.at(-1);
    socket.open();
    socket.say({ i: 1, err: { code: 422, t: 'FIELD' } });
    await settle();
    socket.drop(4505);
    assert.deepEqual([session.state, session.why], ['over', 'version']);
});

test('a refused token ends it, a newer one begins again', async () => {
    session.start();
    const socket = sockets.at(-1);
    socket.open();
    socket.say({ i: 1, err: { code: 401, t: 'AUTH' } });
    await settle();
    assert.deepEqual([session.state, session.why], ['over', 'token']);
    session.renew('newer');
    assert.equal((await online()).sent[0].hello.tok, 'newer');
});

test('a cookie that belongs to somebody else signs nobody in', async () => {
    session.identity.tok = '';
    session.start();
    await online({ user: 'alice' });
    assert.equal(session.state, 'online');
    session.connect();
    await online({ user: 'bob' });
    assert.deepEqual([session.state, session.why], ['over', 'signin']);
    assert.equal(said.hellos.length, 1);
});

/* Answer the latest question of its kind. */
const answer = (socket, op, reply) =>
    socket.say({ i: socket.sent.findLast((question) => op in question).i, ...reply });

test('whose fault it is that nothing is answered: the nodes, the way there, this computer', async () => {
    session.start();
    const socket = await online();
    const sent = session.request('send', {});
    assert.equal(session.trouble, '');
    await pass(1000);
    answer(socket, 'pres.set', { ok: {} }); // The front-end lives.
    await pass(1000);
    assert.equal(session.trouble, 'busy');
    answer(socket, 'send', { err: { code: 503, t: 'NOLEADER' } });
    await assert.rejects(sent);
    assert.equal(session.trouble, 'busy');
    const again = session.request('send', {});
    answer(socket, 'send', { ok: {} });
    await again;
    assert.equal(session.trouble, '');

    await pass(10000);
    const lost = assert.rejects(session.request('send', {}));
    await pass(2000);
    assert.equal(session.trouble, 'unreachable');
    session.network(true);
    assert.equal(session.trouble, 'offline');
    await pass(5000);
    await lost;
    assert.deepEqual([session.online, session.trouble], [false, 'offline']);
    session.network(false);
    await online();
    assert.equal(session.trouble, '');
});

test('slow or unavailable cold history is no trouble of the connection', async () => {
    session.start();
    const socket = await online();
    const page = assert.rejects(session.request('hist', { from: 1 }));
    await pass(1000);
    answer(socket, 'pres.set', { ok: {} });
    await pass(1000);
    assert.equal(session.trouble, '');
    answer(socket, 'hist', { err: { code: 503, t: 'COLD' } });
    await page;
    assert.equal(session.trouble, '');
});

test('who is offline and talks to a server on the same computer is not disturbed', async () => {
    session.start();
    const socket = await online();
    session.network(true);
    answer(socket, 'pres.set', { ok: {} });
    await pass(20000);
    assert.deepEqual([session.online, session.trouble], [true, '']);
});

test('a clock that is put back does not hide that a connection died', async () => {
    session.start();
    await online();
    session.request('send', {}).catch(() => {});
    const { now } = Date;
    mock.method(performance, 'now', now);
    mock.method(Date, 'now', () => now() - 3600_000);
    await pass(2000);
    assert.equal(session.trouble, 'unreachable');
});

test('drain moves on within its spread, without a loss in between', async () => {
    session.start();
    const socket = await online();
    socket.say({ drain: { after_ms: 0, spread_ms: 2000 } });
    assert.equal(session.state, 'online');
    mock.timers.tick(2000);
    assert.equal(sockets.at(-1).url, OTHER);
    assert.equal(said.states.includes('waiting'), false);
});

test('a silent server is left; one that speaks is not', async () => {
    session.start();
    const socket = await online();
    for (let at = 0; at < 4; at++) {
        mock.timers.tick(25000);
        socket.say({});
    }
    assert.equal(session.state, 'online');
    mock.timers.tick(66000);
    assert.notEqual(session.state, 'online');
});

test('a listener sends something every four seconds, so that a new holder of the address resets it', async () => {
    session.start();
    const socket = await online();
    socket.sent.length = 0;
    for (let ms = 0; ms < 16000; ms += 250) mock.timers.tick(250);
    assert.deepEqual(socket.sent, [{}, {}, {}, {}]);
});

test('so does a bot that waits for a response, although it has no probe', async () => {
    session.on.probe = () => null;
    session.start();
    const socket = await online();
    session.request('send', {}).catch(() => {});
    socket.sent.length = 0;
    await pass(4000);
    assert.deepEqual(socket.sent, [{}]);
});

test('a hidden tab, whose timers do not run, sends keepalives and reconnects on time', async (t) => {
    const { setInterval, clearInterval } = globalThis;
    let workers = 0;
    globalThis.Worker = class {
        timer = setInterval(() => this.onmessage(), 500);
        number = workers++;

        terminate() {
            clearInterval(this.timer);
            workers--;
        }
    };
    t.after(() => delete globalThis.Worker);
    const document = Object.assign(new EventTarget(), { visibilityState: 'visible' });
    const become = (visibilityState) =>
        Object.assign(document, { visibilityState }).dispatchEvent(new Event('visibilitychange'));
    watchNetwork(session, Object.assign(new EventTarget(), { document, navigator: {} }));
    become('hidden');
    await pass(2000);
    assert.deepEqual([workers, sockets], [1, []]);

    mock.method(globalThis, 'setInterval', () => undefined);
    mock.method(globalThis, 'setTimeout', () => undefined);
    session.start();
    const socket = await online();
    socket.sent.length = 0;
    await pass(16000);
    assert.deepEqual(socket.sent, [{}, {}, {}, {}]);
    socket.drop();
    await pass(1500);
    assert.equal(sockets.length, 2);
    become('visible');
    assert.equal(workers, 0);
});

test('a server that was asked and says nothing is left sooner', async () => {
    session.start();
    const socket = await online();
    session.request('hist', {}).catch(() => {});
    mock.timers.tick(14000);
    socket.say({});
    mock.timers.tick(14000);
    assert.equal(session.state, 'online');
    mock.timers.tick(7000);
    assert.notEqual(session.state, 'online');
});

test('no answer to hello: the next address', () => {
    session.store.set('addresses', [OTHER]);
    session.start();
    sockets.at(-1).open();
    mock.timers.tick(8000);
    assert.equal(session.state, 'waiting');
    mock.timers.tick(3000);
    assert.equal(sockets.at(-1).url, OTHER);
});

test('several objects in a frame, with a bad line between', async () => {
    session.start();
    const socket = await online();
    socket.say('{"ev":{"s":1}}\nrubbish\n\n{"ev":{"s":2}}');
    assert.deepEqual(
        said.pushes.map(({ ev }) => ev.s),
        [1, 2],
    );
});
