/* tests/web/sdk/parley.test.mjs -- what the client library makes of a server's answers, good and bad.
 *
 * Method: a WebSocket of our own that the test answers for, and node's own clock. */
import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, mock, test } from 'node:test';
import { inspect } from 'node:util';

import { Message, Parley } from '../../../chatd/js/parley.js';
import { file } from '../../../chatd/js/storage/file.js';
import { Memory, pass, takeClock } from '../lib/browser.mjs';
import { FEATURES } from '../lib/model.mjs';

const C = 'd/alice/bot';
const UNKNOWN = { code: 504, t: 'UNKNOWN', retry: true };

let sockets;
let answers; // By operation: a function of its fields, whose result is the answer, or thrown.
let asked;

class Socket {
    static OPEN = 1;
    failed = new Set();

    constructor() {
        this.readyState = 0;
        sockets.push(this);
        setTimeout(() => {
            this.readyState = 1;
            this.onopen?.();
        }, 1);
    }

    send(text) {
        const { i, after, ...request } = JSON.parse(text);
        const [[op, fields] = []] = Object.entries(request);
        if (!op) return; // A keepalive.
        const isSkipped = this.failed.has(after);
        if (!isSkipped) asked.push([op, fields]);
        if (i === undefined) return;
        try {
            if (isSkipped) throw { code: 409, t: 'GAP' };
            this.say({ i, ok: answers[op]?.(fields) ?? {} });
        } catch (err) {
            this.failed.add(i);
            this.say({ i, err });
        }
    }

    say(object) {
        setTimeout(() => this.onmessage?.({ data: JSON.stringify(object) }), 1);
    }

    close() {
        this.readyState = 3;
    }

    drop(code = 1006) {
        this.close();
        this.onclose?.({ code, reason: '' });
    }
}

const event = (s, u = 'alice') => ({ c: C, s, u, k: 'msg', b: { text: `${s}` } });
const all = (op) => asked.filter(([name]) => name === op).map(([, fields]) => fields);
const tell = (...heads) =>
    sockets.at(-1).say({ inbox: { chats: heads.map((head) => ({ c: C, head, read: 0 })) } });

/* A chat with this many messages of Alice. */
function chat(head) {
    answers.hist = ({ from }) => {
        const ev = Array.from({ length: Math.max(0, head + 1 - from) }, (_, at) =>
            event(from + at),
        );
        return { ev, next: Math.max(from, head + 1), head, first: 1, more: false };
    };
}

/* What is heard from now on. */
function listen(parley) {
    const heard = [];
    (async () => {
        for await (const { text } of parley.messages()) heard.push(text);
    })().catch((error) => heard.push(error.message));
    return heard;
}

beforeEach(() => {
    takeClock();
    globalThis.WebSocket = Socket;
    sockets = [];
    asked = [];
    answers = { hello: () => ({ user: 'bot', epoch: 1, alt: [], back_ms: 100, feat: FEATURES }) };
    answers['chat.direct'] = ({ to }) => ({ c: C, user: to });
});
afterEach(() => mock.reset());

test('a message whose outcome is unknown is asked again under its key, and what follows it waits', async () => {
    const outcomes = [UNKNOWN, UNKNOWN];
    answers.send = () => {
        if (outcomes.length > 0) throw outcomes.pop();
        return { s: 1 };
    };
    const parley = new Parley('http://own', 't');
    const sent = Promise.all([parley.send('alice', 'one'), parley.send('alice', 'two')]);
    await pass(2000);
    assert.deepEqual(await sent, [{ s: 1 }, { s: 1 }]);
    const sends = all('send');
    assert.deepEqual(
        sends.map(({ c, b }) => [c, b.text]),
        [C, C, C, C].map((c, at) => [c, at < 3 ? 'one' : 'two']),
    );
    assert.equal(new Set(sends.map(({ key }) => key)).size, 2);
});

test('messages to one direct chat keep their order, however they name it', async () => {
    const failures = { lookup: [UNKNOWN], send: [UNKNOWN] };
    const stored = [];
    answers['chat.direct'] = ({ to }) => {
        if (to === 'nobody') throw { code: 404, t: 'NOUSER', retry: false };
        if (failures.lookup.length > 0) throw failures.lookup.pop();
        return { c: C, user: 'alice' };
    };
    answers.send = ({ c, b }) => {
        if (c === C && failures.send.length > 0) throw failures.send.pop();
        return { s: stored.push(b.text) };
    };
    const parley = new Parley('http://own', 't');
    const recipients = ['alice@example.org', C, 'nobody', 'alice', C, 'c/room'];
    const sent = Promise.allSettled(recipients.map((to, n) => parley.send(to, `${n}`)));
    await pass(2000);
    assert.equal((await sent)[2].reason.t, 'NOUSER');
    assert.deepEqual(stored, ['5', '0', '1', '3', '4']); // A channel waits for no lookup.
});

test('many sends to a new user look that user up once', async () => {
    let lookups = 0;
    answers['chat.direct'] = () => (lookups++, { c: C, user: 'alice' });
    answers.send = () => ({ s: 1 });
    const parley = new Parley('http://own', 't');
    const sent = Promise.all(['a', 'b', 'c'].map((text) => parley.send('alice', text)));
    await pass(2000);
    await sent;
    assert.equal(lookups, 1);
});

test('a recipient that is not a string rejects the call, and blocks nothing', async () => {
    const parley = new Parley('http://own', 't');
    await pass(100);
    const bad = assert.rejects(parley.send(42, 'bad'), TypeError);
    await pass(100);
    await bad;
    assert.equal(parley.waiting, 0);
});

test('who is refused is told, and says the next thing', async () => {
    answers.send = ({ b }) => {
        if (b.text === 'bad') throw { code: 413, t: 'BIG', msg: 'too long', retry: false };
        return { s: 1 };
    };
    const parley = new Parley('http://own', 't');
    const bad = assert.rejects(parley.send('alice', 'bad'), { code: 413, message: 'too long' });
    const good = parley.send('alice', 'good');
    await pass(500);
    await bad;
    assert.deepEqual(await good, { s: 1 });
});

test('a message that is canceled or times out is never sent later, and the others keep their order', async () => {
    let down = true;
    answers.send = ({ b }) => {
        if (down && b.text !== 'last') throw UNKNOWN;
        return { s: 1 };
    };
    const store = new Memory();
    const parley = new Parley('http://own', 't', { store, timeout: 3000 });
    const canceled = new AbortController();
    const results = [];
    const send = (text, more) =>
        parley.send(C, text, more).then(
            () => results.push(text),
            ({ name }) => results.push(name),
        );
    send('first');
    send('canceled', { signal: canceled.signal });
    canceled.abort();
    await pass(1000);
    send('last');
    await pass(2500);
    assert.deepEqual(results, ['AbortError', 'TimeoutError', 'last']);
    assert.ok(all('send').every(({ b }) => b.text !== 'canceled'));
    [down, asked] = [false, []];
    new Parley('http://own', 't', { store });
    await pass(11000);
    assert.deepEqual(all('send'), []);
});

test('close() stops asking for a token', async () => {
    const token = mock.fn(() => Promise.reject(new Error('down')));
    const parley = new Parley('http://own', token);
    await pass(6000);
    parley.close();
    await pass(11000);
    assert.equal(token.mock.callCount(), 2);
});

test('a change to a cold message fails instead of delaying later messages', async () => {
    let down = true;
    answers.send = ({ re }) => {
        if (re && down) throw { code: 503, t: 'COLD', retry: true };
        return { s: 9 };
    };
    const store = new Memory();
    const parley = new Parley('http://own', 't', { store });
    const results = [];
    const send = (what, more) =>
        parley.send(C, what, more).then(
            ({ s }) => results.push(s),
            ({ t }) => results.push(t),
        );
    send({ e: '+' }, { k: 'react', re: 1 });
    send('later');
    send('a reply waits', { re: 1 });
    send({}, { k: 'del', re: 1 });
    await pass(2000);
    assert.deepEqual(results, ['COLD', 9]);

    // After a restart no caller would see the error, so the deletion waits too.
    parley.close();
    parley.unsent.delete(parley.unsent.keys().sort()[0]);
    new Parley('http://own', 't', { store });
    await pass(2000);
    down = false;
    asked = [];
    await pass(11000);
    assert.deepEqual(
        all('send').map(({ k }) => k),
        ['del'],
    );
});

test('each message is heard once, pushed, read or both', async () => {
    const heard = listen(new Parley('http://own', 't'));
    await pass(50);
    chat(3);
    tell(3);
    await pass(100);
    sockets[0].say({ ev: event(3) }); // Read before.
    sockets[0].say({ ev: event(4) });
    await pass(100);
    chat(7);
    sockets[0].say({ ev: event(7) }); // 5 and 6 are missing.
    tell(7, 7);
    await pass(100);
    assert.deepEqual(heard, ['1', '2', '3', '4', '5', '6', '7']);
});

test('messages() skips imported messages', async () => {
    const heard = listen(new Parley('http://own', 't'));
    await pass(50);
    const ev = [{ ...event(1), at: 1500000000000 }, event(2)];
    answers.hist = () => ({ ev, next: 3, head: 2, first: 1, more: false });
    tell(2);
    await pass(100);
    assert.deepEqual(heard, ['2']);
});

test('what a program did not come to the end of comes again, under the same answer', async () => {
    const store = new Memory();
    chat(2);
    for (let start = 0; start < 2; start++) {
        const parley = new Parley('http://own', 't', { store });
        await pass(50);
        tell(2);
        const first = parley.messages().next();
        await pass(100);
        const { value } = await first;
        value.answer('yes');
        await pass(50);
        parley.close();
    }
    const [one, two] = all('send');
    assert.deepEqual(one, two);
    assert.equal(one.re, 1);
});

test('what had no answer when the program ended goes out at the next start', async () => {
    const store = new Memory();
    answers.send = () => {
        throw UNKNOWN;
    };
    const before = new Parley('http://own', 't', { store });
    const lost = assert.rejects(before.send('alice', 'late'), /the client was closed/);
    await pass(100);
    before.close();
    await pass(10000);
    await lost;
    asked = [];
    answers.send = () => ({ s: 1 });
    new Parley('http://own', 't', { store });
    await pass(100);
    assert.deepEqual(
        all('send').map(({ b }) => b.text),
        ['late'],
    );
    asked = [];
    new Parley('http://own', 't', { store });
    await pass(100);
    assert.deepEqual(all('send'), []);
});

test('a restored cluster is read from what it knows to be read', async () => {
    const store = new Memory();
    chat(5);
    for (const epoch of [1, 2]) {
        answers.hello = () => ({ user: 'bot', epoch, alt: [], back_ms: 100, feat: FEATURES });
        const parley = new Parley('http://own', 't', { store });
        const heard = listen(parley);
        await pass(50);
        tell(5);
        await pass(200);
        parley.close();
        assert.equal(heard.length, 5);
    }
});

test('after a restore, an inbox that arrives together with the reply to hello is kept', async () => {
    const heard = listen(new Parley('http://own', 't'));
    await pass(50);
    chat(1);
    answers.hello = () => ({ user: 'bot', epoch: 2, feat: FEATURES });
    const inbox = JSON.stringify({ inbox: { chats: [{ c: C, head: 1, read: 0 }] } });
    function sayWithInbox(reply) {
        setTimeout(() => this.onmessage({ data: `${JSON.stringify(reply)}\n${inbox}` }), 1);
    }
    mock.method(Socket.prototype, 'say', sayWithInbox, { times: 1 });
    sockets[0].drop();
    await pass(500);
    assert.deepEqual(heard, ['1']);
});

test('a new token is asked for when one ends, and once when one is refused', async () => {
    let tokens = 0;
    const parley = new Parley('http://own', () => `t${++tokens}`);
    const heard = listen(parley);
    await pass(50);
    sockets[0].say({ exp: { msg: 'soon' } });
    await pass(50);
    assert.deepEqual(all('auth'), [{ tok: 't2' }]);
    answers.hello = () => {
        throw { code: 401, t: 'AUTH' };
    };
    sockets[0].drop();
    await pass(2000);
    assert.deepEqual(
        all('hello').map(({ tok }) => tok),
        ['t1', 't2', 't3'],
    );
    assert.match(heard[0], /the token is not valid/);
});

test('more than a thousand messages without an answer are refused', async () => {
    const parley = new Parley('http://own', 't');
    for (let at = 0; at < 1000; at++) parley.send('alice', 'hey').catch(() => {});
    await assert.rejects(parley.send('alice', 'hey'), /1000 messages are waiting/);
    parley.close();
});

test('a file remembers what was set, but for a line that was cut off', () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'parley-file-'));
    const name = path.join(folder, 'store');
    const store = file(name);
    for (let at = 0; at < 5000; at++) store.setItem('a', `${at}`);
    store.setItem('b', 'x\n"');
    store.setItem('c', 'y');
    store.removeItem('c');
    assert.ok(readFileSync(name, 'utf8').length < 50000); // It was written anew meanwhile.
    appendFileSync(name, '["a","1');
    assert.deepEqual([...file(name)], [...store]);
    assert.deepEqual(
        [...store],
        [
            ['a', '4999'],
            ['b', 'x\n"'],
        ],
    );
    rmSync(folder, { recursive: true });
});

test('a message can be logged without revealing the token', () => {
    const parley = new Parley('http://one', 'secret-token');
    const message = new Message(parley, event(1));
    assert.doesNotMatch(inspect(message), /secret-token/);
    assert.deepEqual(JSON.parse(JSON.stringify(message)).event, event(1));
    assert.equal(message.parley, parley);
    parley.close();
});
