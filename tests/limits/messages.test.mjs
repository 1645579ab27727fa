/* tests/limits/messages.test.mjs -- messages with very many reactions, edits, pins and replies. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { after, before, test } from 'node:test';
import { notYet, until } from '../lib/until.mjs';
import {
    newGroup,
    pages,
    repeat,
    restartFront,
    send,
    SOAK,
    start,
    times,
    userId,
} from './setup.mjs';

const PEOPLE = 20;
const VOTERS = 200; // With 50 events each, they reach a message's limit.
let cluster, people, author;

async function connect() {
    people = await repeat(PEOPLE, (i) => cluster.user(userId(i)).connect());
    author = people[0];
}
before(async () => {
    cluster = await start();
    await connect();
});
after(() => {
    for (const person of people) person.close();
    return cluster.stop();
});

const newChannel = () => newGroup(author, { users: times(PEOPLE - 1, (i) => userId(i + 1)) });
const shown = async (c, s) =>
    (await author.ask('hist', { c, fold: true, from: s, limit: 1 })).ev[0];
const lastPage = (c) => author.ask('hist', { c, fold: true, back: true, limit: 50 });
const backward = ({ prev }) => ({ from: prev });

/* Sends count events, from all people in turn, and resolves to their sorted seqs. */
async function fromAll(c, count, fields) {
    const rounds = (p) => Math.ceil((count - p) / PEOPLE);
    const fromOne = (person, p) =>
        repeat(rounds(p), (i) => send(person, c, fields(i * PEOPLE + p)));
    return (await Promise.all(people.map(fromOne))).flat().sort((a, b) => a - b);
}
const reaction = (re, e, on = true) => ({ k: 'react', re, b: { e, on } });

/* What the front-end reads from its sockets. The least of three runs leaves out background jobs. */
async function bytesRead(action) {
    const total = () =>
        /rchar: (\d+)/.exec(fs.readFileSync(`/proc/${cluster.pid('chatd-1')}/io`))[1];
    const run = async (_, begun = total()) => (await action(), total() - begun);
    return Math.min(...(await repeat(3, run, 1)));
}

test('10,000 reactions stop only further reactions', async () => {
    const c = await newGroup(author, { users: times(VOTERS, (i) => userId(i + 1)) });
    const voters = await repeat(VOTERS, (i) => cluster.user(userId(i + 1)).connect());
    const older = await send(author, c);
    const b = { e: 'yes', padding: 'x'.repeat(32000) };
    await fromAll(c, 60, () => ({ k: 'react', re: older, b }));
    const re = await send(author, c);
    const count = async (e) => (await shown(c, re)).r.find(([emoji]) => emoji === e)?.slice(1);
    let sent = 0;
    for (const total of [1001, 4096, 4097, 10000]) {
        const voter = (i) => voters[(sent + i) % VOTERS];
        await repeat(total - sent - 1, (i) => send(voter(i), c, reaction(re, `rare ${sent + i}`)));
        await send(voter(total - sent - 1), c, reaction(re, 'yes'));
        await send(author, c, { k: 'edit', re, b: { text: `${total}` } });
        const { e, part } = await shown(c, re);
        assert.deepEqual([e.b.text, part], [`${total}`, undefined]);
        sent = total;
    }
    await assert.rejects(send(author, c, reaction(re, 'yes')), {
        t: 'BIG',
        msg: /10000 reactions/,
    });
    await send(author, c, { k: 'pin', re, b: {} });
    assert.deepEqual(await count('yes'), [4, false]);
    await send(voters.at(-1), c, reaction(re, 'yes', false));
    assert.deepEqual(await count('yes'), [3, false]);
    for (const voter of voters) voter.close();

    await restartFront(cluster);
    await connect();
    const { r, pin, part } = (await lastPage(c)).ev.at(-1);
    assert.deepEqual([r[0], r.length, pin, part], [['yes', 3, false], 20, true, undefined]);
    const copy = await send(author, c, { b: undefined, fwd: { c, s: re } });
    assert.equal((await shown(c, copy)).b.text, '10000');

    await send(author, c, { k: 'del', re });
    const events = (await pages(author, 'hist', { c, from: re, to: copy - 1, limit: 500 })).flatMap(
        ({ ev }) => ev,
    );
    assert.deepEqual([events.length, events.filter(({ b }) => b).length], [copy - re, 0]);

    // Long reactions to an old message do not keep anyone from taking theirs back.
    await restartFront(cluster);
    await connect();
    await send(author, c, reaction(older, 'yes', false));
});

test('a repeated vote changes nothing, options stay, and nobody can use up the votes of others', async () => {
    const c = await newChannel();
    const [one, two] = ['1\ufe0f\u20e3', '2\ufe0f\u20e3'];
    const text = `Lunch?\n${one} Pizza\n${two} Soup`;
    await assert.rejects(send(author, c, { b: { poll: true, text: `${text}\nSalad` } }), {
        t: 'FIELD',
    });
    const re = await send(author, c, { b: { poll: true, text } });
    const vote = (who, e, on) => send(people[who], c, reaction(re, e, on));
    const poll = () => author.ask('poll.get', { c, s: re });
    const first = await vote(1, one);
    assert.deepEqual(new Set(await repeat(500, () => vote(1, one))), new Set([first]));
    await vote(1, two);
    await vote(1, one);
    assert.deepEqual(await poll(), { votes: { [userId(1)]: 1 }, head: first + 2 });
    await Promise.all([vote(1, one, false), vote(1, one)]);
    assert.equal((await poll()).votes[userId(1)], 1);

    const edit = (b, target = re) => send(author, c, { k: 'edit', re: target, b });
    const refused = { t: 'DENIED', msg: /poll/ };
    for (const question of ['Dinner?', 'Supper?']) {
        await assert.rejects(
            edit({ poll: true, text: `Lunch?\n${one} Soup\n${two} Pizza` }),
            refused,
        );
        await assert.rejects(edit({ text }), refused);
        await edit({ poll: true, text: text.replace('Lunch?', question) });
    }
    await assert.rejects(edit({ poll: true, text }, await send(author, c)), refused);
    const forward = await send(author, c, { b: undefined, fwd: { c, s: re } });
    await assert.rejects(edit({ poll: true, text }, forward), refused);
    await edit({ text: 'A forwarded poll is only text.' }, forward);

    const flood = repeat(3000, (i) => vote(2, `emoji ${i}`));
    await assert.rejects(flood, { t: 'BIG', msg: /at most 50 times/ });
    await vote(3, two);
    await vote(3, '7\ufe0f\u20e3'); // The poll has no such option.
    assert.equal((await poll()).votes[userId(3)], 2);
});

test('a message takes 1,000 edits and 1,000 pins, and can then be unpinned', async () => {
    const c = await newChannel();
    const re = await send(author, c);
    for (const k of ['edit', 'pin']) {
        await repeat(1000, () => send(author, c, { k, re }));
        await assert.rejects(send(author, c, { k, re }), { t: 'BIG', msg: /at most 1000 times/ });
    }
    await send(author, c, { k: 'pin', re, b: { on: false } });
    await send(author, c, reaction(re, 'yes'));
    const { r, pin } = await shown(c, re);
    assert.deepEqual([r, pin], [[['yes', 1, true]], undefined]);
});

const LONG_THREAD = SOAK ? 20000 : 4200;
for (const [what, count, event, value, expected] of [
    ['a long thread', LONG_THREAD, (all) => ({ th: all[49] }), ({ t }) => t[0], LONG_THREAD],
    ['20 replies to each', 1000, (all, i) => ({ th: all[i % 50] }), ({ t }) => t[0], 20],
    [
        '100 reactions to each',
        5000,
        (all, i) => reaction(all[Math.floor(i / 100)], 'yes'),
        ({ r }) => r?.[0][1],
        PEOPLE,
    ],
])
    test(`a page of 50 messages is complete and reads little more with ${what}`, async () => {
        const c = await newChannel();
        const messages = await repeat(50, () => send(author, c), 1);
        const plain = await bytesRead(() => lastPage(c));
        await fromAll(c, count, (i) => event(messages, i));
        const { ev } = await lastPage(c);
        assert.deepEqual(
            ev.map(({ s }) => s),
            messages,
        );
        assert.equal(value(ev[49]), expected);
        // Background jobs may still be reading those events, which can only add to the count.
        await until(`a page reads about ${plain} bytes`, async () => {
            const busy = await bytesRead(() => lastPage(c));
            return busy < 1.5 * plain || notYet(busy);
        });
    });

test('a summary leaves out deleted replies up to 2,000 after the page', async () => {
    const c = await newChannel();
    const th = await send(author, c);
    const replies = await fromAll(c, 2000, () => ({ th }));
    for (const i of [0, 499, 500, 1998, 1999]) await send(author, c, { k: 'del', re: replies[i] });
    const thread = (await pages(author, 'hist', { c, th, limit: 500 })).flatMap(({ ev }) => ev);
    assert.deepEqual(
        thread.map(({ s }) => s),
        [th, ...replies],
    );
    for (const root of [await shown(c, th), (await lastPage(c)).ev.at(-1)])
        assert.deepEqual(root.t, [1995, thread.at(-3).ts, replies[1997]]);
});

test('pages end at `to`, even if that event is folded into a message', async () => {
    const c = await newChannel();
    const re = await send(author, c);
    const to = await send(author, c, reaction(re, 'yes'));
    await send(author, c);
    assert.equal((await pages(author, 'hist', { c, fold: true, from: re, to })).length, 1);
});

test('the pages of a thread have its root, wherever they are cut', async () => {
    const c = await newChannel();
    const b = { text: 'x'.repeat(32000) };
    const all = [];
    while (all.length < 30) {
        all.push(await send(author, c, { th: all[0] }));
        await send(author, c, { k: 'edit', re: all.at(-1), b });
        const read = await pages(
            author,
            'hist',
            { c, th: all[0], fold: true, back: true },
            backward,
        );
        const edited = read.reverse().flatMap(({ ev }) => ev.map(({ s, e }) => e && s));
        assert.deepEqual(edited, all);
    }
});
