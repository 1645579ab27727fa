/* tests/web/notifications/push_large.test.mjs -- notifications in a channel that has more
 * subscribers than a front-end keeps in memory.
 *
 * Method: every member is offline, has one phone at a mock of FCM, and wants only mentions. The soak
 * run has as many members as `limit-members` allows. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { SOAKING } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { Fcm } from '../lib/push_providers.mjs';

const MEMBERS = SOAKING ? 99999 : 10200; // Without the owner. RECIPIENTS_MAX is 10,000.
const LIMIT = { timeout: SOAKING ? 1800000 : 200000 };
const OPTIONS = ['--limit-cpu', 0];
const SLOW_MS = 100;
const ids = Array.from({ length: MEMBERS }, (_, i) => `m${`${i}`.padStart(15, '0')}`);

let cluster;
let fcm;
let sam;
let channel;
let isSlow = false;
const received = new Map(); // By chat and seq: the users, whose ids are also their FCM tokens.

const start = () => cluster.startFront(1, [...fcm.options, ...OPTIONS]);
const reads = () => cluster.metric('parley_logd_part_reads_total', 'logd-1');

function usersOf(c, s) {
    if (!received.has(`${c} ${s}`)) received.set(`${c} ${s}`, []);
    return received.get(`${c} ${s}`);
}

/* Returns an array that collects the users who are notified of the message. */
async function say(c, text, ment) {
    return usersOf(c, (await sam.say(c, text, { ment })).s);
}

function reaches(users, count) {
    const check = () =>
        (users.length >= count && new Set(users).size >= count) || notYet(users.length);
    return until(`${count} users are notified`, check, { timeoutMs: LIMIT.timeout / 2 });
}

/* The setup runs as fast as it can, so a busy server may ask it to try again. */
function askPatiently(user, op, fields) {
    return until(op, () =>
        user.ask(op, fields).catch((error) => {
            if (error.t !== 'RATE') throw error;
            return notYet(error);
        }),
    );
}

async function createChannel(key, members) {
    const { c } = await sam.ask('chat.new', { key, title: key });
    for (let at = 0; at < members.length; at += 500)
        await askPatiently(sam, 'chat.add', { c, users: members.slice(at, at + 500) });
    return c;
}

/* Each of a few connections serves many users. */
async function subscribeAll() {
    const queue = ids.values();
    const subscribe = async () => {
        const user = cluster.user('nobody');
        for (const id of queue) {
            user.token = cluster.token(id);
            await askPatiently(user, 'push.add', { provider: 'fcm', token: id });
        }
    };
    await Promise.all(Array.from({ length: 64 }, subscribe));
}

before(async () => {
    cluster = await Cluster.start({ partitions: 1 }); // So that all chats share one feed.
    fcm = await Fcm.open(cluster);
    fcm.answer = (reply, { token, data }) => {
        usersOf(data.c, data.s).push(token);
        if (isSlow) setTimeout(() => reply.end('{}'), SLOW_MS);
        else reply.end('{}');
    };
    await cluster.parley('org', 'notify-default', 'mentions');
    await start();
    sam = cluster.user('sam');
    [channel] = await Promise.all([createChannel('all', ids), subscribeAll()]);
});

after(async () => {
    await cluster?.stop().finally(() => fcm?.close());
});

test('@channel notifies every member once, and other chats do not wait for it', LIMIT, async () => {
    isSlow = true;
    const users = await say(channel, 'Hello', ['@all']);
    await reaches(users, 300);
    await reaches(await say(`d/${ids.at(-1)}/sam`, 'Hello'), 1);
    const countBefore = users.length;
    isSlow = false;
    assert.ok(countBefore < 5000, `the direct message waited for ${countBefore} others`);
    await reaches(users, MEMBERS);
    assert.equal(users.length, MEMBERS);
    assert.equal(await cluster.metric('chatd_notices_dropped_total'), 0);
    for (const kind of ['fanout', 'unread'])
        assert.equal(await cluster.metric(`chatd_dropped_total{kind="${kind}"}`), 0);
});

/* The last member is visited last, so their notification shows that the message is done. */
test('members who do not want a message cost no reads', LIMIT, async (t) => {
    const mentionLast = async () => reaches(await say(channel, 'Hello', [ids.at(-1)]), 1);
    await mentionLast();
    // Background jobs add bursts of reads, so the median counts.
    const counts = [];
    while (counts.length < 7) {
        const readsBefore = await reads();
        await mentionLast();
        counts.push((await reads()) - readsBefore);
    }
    const count = counts.sort((a, b) => a - b)[3];
    t.diagnostic(`${count} reads`);
    assert.ok(count > 0 && count < 150, `${count} reads`);
});

test('new preferences apply to members who were not notified for long', LIMIT, async () => {
    await cluster.user(ids[0]).ask('me.prefs', { keywords: ['outage'] });
    await cluster.user(ids[1]).ask('push.set', { rule: 'all' });
    await cluster.user(ids[2]).ask('chat.mine', { c: channel, rule: 'all' });
    const users = await say(channel, 'An outage', [ids[3], ids.at(-1)]);
    await reaches(users, 5);
    assert.deepEqual(users.sort(), [...ids.slice(0, 4), ids.at(-1)]);
});

/* The second direct message shows that the feed's stored cursor is past the channel's messages. */
test('a crash while recipients are looked up loses no notification', LIMIT, async () => {
    const members = ids.slice(-3000);
    const c = await createChannel('some', members);
    isSlow = true;
    const first = await say(c, 'One', ['@all']);
    await reaches(first, 1000);
    const second = await say(c, 'Two', [members[0]]);
    for (let i = 0; i < 2; i++) await reaches(await say(`d/${ids.at(-1)}/sam`, 'Hello'), 1);
    await cluster.killFront(1);
    isSlow = false;
    await start();
    await reaches(first, members.length);
    await reaches(second, 1);
    assert.ok(first.length < members.length + 1000, 'it does not start over');
});
