/* tests/chatd/sync/lean.test.mjs -- a client that applies changes ends up with what the server has.
 *
 * Method: people act at random on front-end 1 and in their clients, which use front-end 2. After each
 * burst, the clients' inbox rows, members and receipts must become what front-end 1 reports. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';

import { Client } from '../../../chatd/js/client.js';
import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Memory, Store } from '../../../chatd/js/storage/store.js';
import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { Random } from '../../model/random.mjs';

const ROUNDS = process.env.PARLEY_SOAK ? 300 : 25;
const BURST = 12;
const ROW_FIELDS = 'head unread ment mentions threads read hide title open'.split(' ');

globalThis.WebSocket = WebSocket;
const random = new Random(Number(process.env.PARLEY_SEED ?? 1));
const cluster = await Cluster.start();
await Promise.all([1, 2].map((j) => cluster.startFront(j)));
const people = ['ann', 'bob', 'cat', 'dan'].map((id) => cluster.user(id));
const chats = [];
let keys = 0;

after(async () => {
    for (const { client } of people) client?.session.stop();
    await cluster.stop();
});

function loadPage(person) {
    person.client?.session.stop();
    const identity = { user: person.id, tok: person.token, dev: 'web' };
    person.client = new Client(identity, cluster.socketUrl(2), new Store(new Memory()));
    return person.client.start();
}

async function createChat() {
    const [owner, ...others] = people;
    const key = `chat ${keys++}`;
    const fields = { key, title: key, users: others.map(({ id }) => id) };
    const { c } = await owner.ask('chat.new', { ...fields, settings: { join: 'open' } });
    return { c, owner, last: (await owner.say(c, 'first')).s };
}

/* The server may refuse an action, for example that of a user who has just left. */
async function act() {
    const [person, other, chat] = [people, people, chats].map((list) => random.pick(list));
    const { c, owner, last } = chat;
    const { client } = person;
    const say = async () => (chat.last = (await person.say(c, 'hello')).s);
    const open = () => client.open(c);
    const actions = [
        ...[say, say, say, say, open, open],
        () => person.say(c, 'you', { ment: [other.id] }),
        () => person.say(c, 'a reply', { th: last }),
        () => person.say(c, '', { k: 'react', re: last, b: { e: 'x', on: true } }),
        () => client.read(c, client.conversations.get(c)?.chat.last),
        () => person.ask('mark', { c, read: last }),
        () => person.ask('chat.mine', { c, hide: true }),
        () => person.ask(random.pick(['chat.join', 'chat.leave']), { c }),
        () => owner.ask('chat.add', { c, users: [other.id, `guest${keys++}`] }),
        () => owner.ask('chat.role', { c, users: [other.id], role: 'admin' }),
        () => owner.ask('chat.owner', { c, user: other.id }).then(() => (chat.owner = other)),
        () => owner.ask('chat.set', { c, title: `title ${keys++}` }),
        () => client.loadInbox(),
        () => random.pick([() => client.session.connect(), () => loadPage(person)])(),
    ];
    try {
        await random.pick(actions)();
    } catch (error) {
        assert.ok([403, 404, 409, 422].includes(error.code), error);
    }
}

const rowsOf = (rows) =>
    Object.fromEntries(rows.map((row) => [row.c, ROW_FIELDS.map((field) => row[field])]));
const rolesOf = (members) => members?.map(({ u, role }) => `${u} ${role}`);

/* Yields what the client shows and what the server has. */
async function* views(person) {
    const { client, id } = person;
    const { chats: rows } = await person.ask('inbox');
    yield [rowsOf([...client.inbox.rows.values()]), rowsOf(rows)];
    for (const { c } of rows) {
        const one = client.conversations.get(c);
        if (!one) continue;
        const { title, role, count, first } = await person.ask('chat.get', { c });
        yield [`${one.info?.title} ${one.info?.role} ${one.count}`, `${title} ${role} ${count}`];
        yield [rolesOf(one.members), rolesOf((await person.ask('chat.members', { c })).members)];
        const own = one.chat.events.filter(
            ({ u, k, s, th }) => u === id && !th && k === 'msg' && s >= first,
        );
        for (const { s } of own.slice(-3)) {
            const others = (await person.ask('seen', { c, s })).users.filter(({ u }) => u !== id);
            const { read, all } = one.chat.ticks(s, one.others());
            const readers = others.filter((receipt) => receipt.shown).map(({ u }) => u);
            yield [`${s} read by ${read} of ${all}`, `${s} read by ${readers} of ${others.length}`];
            const online = others.map(({ u }) => u).filter((u) => !u.startsWith('guest'));
            yield [online.filter((u) => one.chat.marks.get(u)?.recv >= s), online];
        }
    }
}

test('rows, members and receipts converge without being loaded again', async () => {
    for (let i = 0; i < 3; i++) chats.push(await createChat());
    await Promise.all(people.map(loadPage));
    for (let round = 0; round < ROUNDS; round++) {
        if (round % 10 === 9) chats[round % chats.length] = await createChat();
        await Promise.all(Array.from({ length: BURST }, act));
        for (const person of people)
            await until(`${person.id} is up to date in round ${round}`, async () => {
                for await (const [shown, stored] of views(person))
                    if (!isDeepStrictEqual(shown, stored)) return notYet({ shown, stored });
                return true;
            });
    }
});

test('a chat that is dropped while it opens still counts its messages', async () => {
    const [ann, { client }] = people;
    const many = [];
    while (many.length < 31) many.push(await createChat());
    await until('the rows', () => many.every(({ c }) => client.inbox.rows.get(c)?.unread === 1));
    const [first] = many.map(({ c }) => client.open(c));
    await until('the response', () => first.phase === 'open');
    await ann.say(first.c, 'second');
    await until('the count', () => client.inbox.rows.get(first.c).unread === 2);
});

test('a read mark that waits for its batch does not undo marking as unread', async () => {
    const [, bob] = people;
    const { c } = await createChat();
    await until('the row', () => bob.client.inbox.rows.get(c)?.unread === 1);
    bob.client.readAll(c);
    await bob.client.setMine(c, { unseen: true });
    await until('the mark', () => !bob.client.marksWait);
    assert.equal((await bob.ask('inbox')).chats.find((row) => row.c === c).unseen, true);
});

test('an older position does not replace a delivery receipt that is still waiting', async () => {
    const [ann, bob] = people;
    const { c, last } = await createChat();
    await until('the row', () => bob.client.inbox.rows.get(c)?.unread === 1);
    // The client does not report a reaction by itself.
    const { s } = await ann.say(c, '', { k: 'react', re: last, b: { e: 'x', on: true } });
    bob.client.received(c, s);
    bob.client.received(c, last);
    await until('the mark', () => !bob.client.marksWait);
    assert.equal((await bob.ask('inbox')).chats.find((row) => row.c === c).recv, s);
});

test('a row that comes twice during a page load causes one delivery receipt', () => {
    const [, bob] = people;
    const row = { c: 'c/twice', head: 2, recv: 1, read: 1, unread: 1 };
    const identity = { user: bob.id, tok: bob.token, dev: 'web' };
    const client = new Client(identity, cluster.socketUrl(2), new Store(new Memory()));
    const marks = [];
    client.mark = (_, mark) => marks.push(mark);
    client.push({ inbox: { chats: [row] } }); // It shares a frame with the reply to hello.
    client.hello({});
    client.push({ inbox: { chats: [row] } });
    assert.deepEqual(marks, [{ recv: row.head }]);
});

test('a chat that is left just after the list was sent does not come back', async (t) => {
    const eve = cluster.user('eve');
    const { c } = await people[0].ask('chat.new', { key: 'left', title: 'left', users: ['eve'] });
    await loadPage(eve);
    const { inbox, session } = eve.client;
    t.after(() => session.stop());
    await until('the list', () => eve.client.inboxLoaded && inbox.rows.has(c));

    // The reply and the push reach the client in one frame.
    const frames = [];
    const held = t.mock.method(session.wire, 'frame', (text) => frames.push(text));
    const page = eve.client.loadInboxPage({});
    await until('the reply', () => frames.join().includes('"ok":{"chats"'));
    await eve.ask('chat.leave', { c });
    await until('the push', () => frames.join().includes(`"gone":["${c}"]`));
    held.mock.restore();
    session.wire.frame(frames.join('\n'));
    await page;
    assert.equal(inbox.rows.has(c), false);
});
