/* tests/bench/compression.mjs -- what compression saves on the network, and what it costs a front-end.
 *
 *     node tests/bench/compression.mjs
 *
 * The messages are lines of Parley's manual. Times are the CPU time of the front-end, and the clients
 * use the `ws` library. It needs the release build and the npm packages that `tests/run` installs. */
import { readFile } from 'node:fs/promises';

import { Cluster } from '../lib/cluster.mjs';
import { run } from '../lib/environment.mjs';

const SOCKETS = 1000;
const CHATS = 50;
const PAGES = 1000;
const EVENTS = 20;
const PUSHES = ['{"ev":', '{"inbox":']; // A message on its own causes both.
const UNLIMITED = ['user', 'chat', 'address', 'cpu', 'connections'].flatMap((name) => [
    `--limit-${name}`,
    '0',
]);

const manual = await readFile(new URL('../../admin/docs/security.md', import.meta.url), 'utf8');
const lines = manual.split('\n').filter((line) => /^\w/.test(line));
const cluster = await Cluster.start();

/** @param {string} user @param {boolean} perMessageDeflate */
async function connect(user, perMessageDeflate) {
    const connection = await cluster.user(user, { socketOptions: { perMessageDeflate } }).connect();
    /** Resolves with the next frame that starts like this. @param {string} start */
    const next = (start) =>
        new Promise((resolve) => {
            const listener = (/** @type {Buffer} */ data) => {
                if (data.toString('utf8', 0, start.length) !== start) return;
                connection.off('push', listener);
                resolve(data);
            };
            connection.on('push', listener);
        });
    return Object.assign(connection, { next });
}

/** The front-end's CPU time and resident memory. */
async function usage() {
    const pid = cluster.pid('chatd-1');
    const { stdout } = await run('sh', ['-c', `cat /proc/${pid}/task/*/schedstat`]);
    const status = await readFile(`/proc/${pid}/status`, 'utf8');
    const us = stdout.match(/^\d+/gm).reduce((sum, ns) => sum + ns / 1000, 0);
    return { us, bytes: 1024 * Number(status.match(/RssAnon:\s*(\d+)/)[1]) };
}

/** Prints the cost of one of `count` results, which `work` sends to the clients.
 * @param {string} what @param {{tcp: {bytesRead: number}}[]} clients
 * @param {number} count @param {() => Promise<unknown>} work */
async function measure(what, clients, count, work) {
    const received = () => clients.reduce((sum, { tcp }) => sum + tcp.bytesRead, 0);
    const [before, bytes] = [await usage(), received()];
    for (let i = 0; i < count; i++) await work();
    const results = count * clients.length;
    const us = ((await usage()).us - before.us) / results;
    console.log(
        `  ${what}: ${((received() - bytes) / results).toFixed(0)} bytes, ${us.toFixed(1)} us`,
    );
}

/** @param {boolean} deflate @param {string} history @param {string} large */
async function measureAll(deflate, history, large) {
    console.log(deflate ? 'With permessage-deflate' : 'Without compression');
    await cluster.startFront(1, UNLIMITED);
    const ann = await connect('ann', deflate);
    const page = { c: history, fold: true };
    await measure('a page of 50 messages', [ann], PAGES, () => ann.ask('hist', page));
    await measure(`a list of ${CHATS} chats`, [ann], PAGES, () => ann.ask('inbox', {}));

    const [clients, before] = [[], await usage()];
    for (let i = 0; i < SOCKETS; i++) {
        clients.push(await connect(`u${i}`, deflate));
        await clients[i].ask('open', { c: large, what: ['ev'] });
    }
    const bytes = ((await usage()).bytes - before.bytes) / SOCKETS;
    console.log(`  memory for each of ${SOCKETS} connections: ${bytes.toFixed(0)} bytes`);
    for (const text of [lines[0], lines.slice(0, 40).join(' ')]) {
        const send = () => cluster.user('owner').say(large, text);
        await measure(`delivering ${text.length} characters`, clients, EVENTS, () =>
            Promise.all([...clients.flatMap(({ next }) => PUSHES.map(next)), send()]),
        );
    }
    for (const client of [ann, ...clients]) client.close();
    await cluster.stopFront(1);
}

try {
    await cluster.startFront(1, UNLIMITED);
    const owner = cluster.user('owner');
    const users = Array.from({ length: SOCKETS }, (_, i) => `u${i}`);
    const chats = [];
    for (let i = 0; i < CHATS; i++) {
        const group = { key: `${i}`, title: `team-${i}`, users: ['ann', ...users.slice(0, 5)] };
        chats.push((await owner.ask('chat.new', group)).c);
        await cluster.user(users[i % 5]).say(chats[i], lines[i]);
    }
    for (let i = 1; i < 50; i++) await cluster.user(users[i % 5]).say(chats[0], lines[i]);
    const { c } = await owner.ask('chat.new', { key: 'large', title: 'Everybody', users: [] });
    for (let i = 0; i < SOCKETS; i += 100)
        await owner.ask('chat.add', { c, users: users.slice(i, i + 100) });
    await cluster.stopFront(1);
    for (const deflate of [false, true]) await measureAll(deflate, chats[0], c);
} finally {
    await cluster.stop();
}
