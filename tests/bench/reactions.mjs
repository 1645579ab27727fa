/* tests/bench/reactions.mjs -- what a reaction costs when many messages of a chat are busy.
 *
 *     node tests/bench/reactions.mjs [PEOPLE...]
 *
 * Each of PEOPLE (300 and 3000) reacts to the same 48 messages in turn, over HTTP, on one node without
 * rate limits. PARLEY selects the programs. */
import { readFileSync } from 'node:fs';

import { Cluster } from '../lib/cluster.mjs';

const MESSAGES = 48;
const AT_ONCE = 16;
const ADD_MAX = 500;
const UNLIMITED = ['cpu', 'user', 'chat', 'address'].flatMap((name) => [`--limit-${name}`, 0]);

function cpuUs(pid) {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15);
    return 1e4 * (Number(user) + Number(system));
}

async function measure(cluster, count) {
    const owner = cluster.user('owner');
    const people = Array.from({ length: count }, (_, i) => `user${i}`);
    const { c } = await owner.ask('chat.new', { key: 'busy', title: 'Busy' });
    for (let at = 0; at < count; at += ADD_MAX)
        await owner.ask('chat.add', { c, users: people.slice(at, at + ADD_MAX) });
    const messages = [];
    while (messages.length < MESSAGES) messages.push((await owner.say(c, 'Vote here')).s);

    const pids = ['logd-1', 'chatd-1'].map((name) => cluster.pid(name));
    const before = pids.map(cpuUs);
    const react = async () => {
        while (people.length > 0) {
            const user = cluster.user(people.pop());
            for (const [i, re] of messages.entries())
                await user.ask('send', { c, n: i + 1, k: 'react', re, b: { e: '👍', on: true } });
            user.close();
        }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, react));
    return pids.map((pid, i) => Math.round((cpuUs(pid) - before[i]) / (count * MESSAGES)));
}

console.log('| reactions per message | logd, µs | chatd, µs |\n|---|---|---|');
for (const count of process.argv.length > 2 ? process.argv.slice(2).map(Number) : [300, 3000]) {
    const cluster = await Cluster.start();
    try {
        await cluster.startFront(1, UNLIMITED);
        console.log(`| ${[count, ...(await measure(cluster, count))].join(' | ')} |`);
    } finally {
        await cluster.stop();
    }
}
