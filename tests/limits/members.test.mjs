/* tests/limits/members.test.mjs -- every feature of a channel works at any number of members.
 *
 * A page of 1 MiB holds about 11,000 members with their receipts. PARLEY_MEMBERS selects one size. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../lib/until.mjs';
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

const MEMBERS_MAX = 100000;
const { PARLEY_MEMBERS } = process.env;
const SIZE = Number(PARLEY_MEMBERS ?? 12000);
const SOAK_SIZES = PARLEY_MEMBERS ? [] : [11300, 13000, 23000, MEMBERS_MAX];
const FOLLOWERS = 1001; // One more than are notified.

async function checkLists(user, c, s, ids) {
    const afterLast = ({ members }) => ({ from: members.at(-1).u });
    const listed = await pages(user, 'chat.members', { c, limit: 1000 }, afterLast);
    assert.deepEqual(
        listed.flatMap(({ members }) => members.map(({ u }) => u)),
        ids,
    );
    assert.equal((await user.ask('chat.get', { c })).count, ids.length);
    const receipts = (await pages(user, 'seen', { c, s, limit: 500 })).flatMap(
        ({ users }) => users,
    );
    assert.equal(receipts.length, ids.length);
    assert.deepEqual(
        receipts.filter(({ read }) => read).map(({ u }) => u),
        [ids[0], ids.at(-1)],
    );
}

/* The first 1,000 followers by id are notified, and all who have replied can find the thread. */
async function checkThread(cluster, owner, c, th) {
    const followers = times(FOLLOWERS, (i) => cluster.user(userId(i + 1)));
    await repeat(FOLLOWERS, (i) => followers[i].ask('chat.thread', { c, th, follow: true }), 4);
    await send(followers.at(-1), c, { th });
    const s = await send(owner, c, { th });
    const [root] = (await owner.ask('hist', { c, fold: true, from: th, limit: 1 })).ev;
    assert.deepEqual([root.t[0], root.t[2]], [2, s]);
    const entry = async (user) => (await user.ask('threads')).threads[0];
    await until(
        'the 1,000th follower has the reply',
        async () => (await entry(followers[999]))?.s === s,
    );
    await until(
        'the last follower has their own reply',
        async () => (await entry(followers.at(-1)))?.s > th,
    );
    assert.ok((await entry(followers.at(-1))).s < s);
    await repeat(
        FOLLOWERS - 1,
        (i) => followers[i].ask('chat.thread', { c, th, follow: false }),
        4,
    );
    const next = await send(owner, c, { th });
    await until(
        'the only follower has the reply',
        async () => (await entry(followers.at(-1))).s === next,
    );
    for (const follower of followers) follower.close();
}

for (const size of [SIZE, ...SOAK_SIZES])
    test(`a channel of ${size} members`, async (t) => {
        if (size !== SIZE && !SOAK) return t.skip('only tests/run --soak tries this size');
        const cluster = await start();
        t.after(() => cluster.stop());
        const ids = times(size, userId);
        const [owner, kicked, leaver, last] = [ids[0], ...ids.slice(-3)].map((id) =>
            cluster.user(id),
        );
        const founder = await owner.connect();
        const c = await newGroup(founder, { title: 'everybody', settings: { join: 'open' } });
        for (let i = 1; i < size; i += 500)
            await founder.ask('chat.add', { c, users: ids.slice(i, i + 500) });
        const row = async (user) => (await user.ask('inbox')).chats.find((chat) => chat.c === c);
        await until('the last member has the channel', () => row(last));

        await restartFront(cluster);
        const begun = performance.now();
        const reader = await last.connect();
        await reader.ask('open', { c });
        t.diagnostic(`cold open of ${size} members: ${Math.round(performance.now() - begun)} ms`);

        const pushes = reader.record();
        const s = await send(owner, c, { ment: ['@all'] });
        await until('the message arrives', () => pushes.some(({ ev }) => ev?.s === s));
        assert.equal((await row(last)).mentions, 1);
        await reader.ask('mark', { c, read: s });
        await checkLists(owner, c, s, ids);
        await checkThread(cluster, owner, c, s);

        const newcomer = cluster.user('newcomer');
        if (size === MEMBERS_MAX) {
            const full = { t: 'QUOTA', msg: /at most 100000 members/ };
            await assert.rejects(owner.ask('chat.add', { c, users: [newcomer.id] }), full);
            await assert.rejects(newcomer.ask('chat.join', { c }), full);
        }
        await owner.ask('chat.kick', { c, users: [kicked.id] });
        await newcomer.ask('chat.join', { c });
        await leaver.ask('chat.leave', { c });
        for (const user of [kicked, leaver]) await assert.rejects(send(user, c), { t: 'NOCHAT' });
        await owner.ask('chat.set', { c, settings: { join: 'open', history: 'all' } });
        assert.equal((await newcomer.ask('hist', { c, from: s, limit: 1 })).ev[0].s, s);

        await owner.ask('chat.archive', { c });
        await assert.rejects(send(last, c), { t: 'DENIED' });
        await owner.ask('chat.unarchive', { c });
        await send(last, c);
        await owner.ask('chat.delete', { c });
        await until('the reader is told', () => pushes.some(({ closed }) => closed?.c === c));
        await until('the channel has left the inbox', async () => !(await row(last)));
        await assert.rejects(last.ask('hist', { c }), { t: 'NOCHAT' });
        for (const user of [owner, last]) user.close();
    });
