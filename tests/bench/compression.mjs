/* tests/bench/compression.mjs -- what compression saves on the network, and what it costs a front-end.
 *
 *     node tests/bench/compression.mjs
 *
 * The messages are lines of Parley's manual. Times are the CPU time of the front-end, and the clients
 * use the `ws` library. It needs the release build and the npm packages that `tests/run` installs. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';

import { WebSocket } from 'ws';

import { run, Site } from '../web/lib/push_site.mjs';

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
const site = await Site.open();
let devices = 0;

/** @param {string} user @param {boolean} perMessageDeflate */
async function connect(user, perMessageDeflate) {
    const ws = new WebSocket(`ws://${site.address(1001)}/ws`, 'parley.v1', { perMessageDeflate });
    const [[{ socket }]] = await Promise.all([once(ws, 'upgrade'), once(ws, 'open')]);
    /** Resolves with the next frame that starts like this. @param {string} start */
    const next = (start) =>
        new Promise((resolve) => {
            const listener = (/** @type {Buffer} */ data) => {
                if (data.toString('utf8', 0, start.length) !== start) return;
                ws.off('message', listener);
                resolve(data);
            };
            ws.on('message', listener);
        });
    /** @param {string} op @param {object} fields */
    const ask = async (op, fields) => {
        ws.send(JSON.stringify({ i: 1, [op]: fields }));
        const { ok, err } = JSON.parse(await next('{"i":'));
        if (!ok) throw new Error(JSON.stringify(err));
    };
    const tok = site.person(user).headers.Authorization.split(' ')[1];
    await ask('hello', { v: [1, 1], tok, dev: `d${devices++}` });
    return { ws, socket, next, ask };
}

/** The front-end's CPU time and resident memory. */
async function usage() {
    const { pid } = site.running.get('chatd-1').child;
    const { stdout } = await run('sh', ['-c', `cat /proc/${pid}/task/*/schedstat`]);
    const status = await readFile(`/proc/${pid}/status`, 'utf8');
    const us = stdout.match(/^\d+/gm).reduce((sum, ns) => sum + ns / 1000, 0);
    return { us, bytes: 1024 * Number(status.match(/RssAnon:\s*(\d+)/)[1]) };
}

/** Prints the cost of one of `count` results, which `work` sends to the clients.
 * @param {string} what @param {{socket: {bytesRead: number}}[]} clients
 * @param {number} count @param {() => Promise<unknown>} work */
async function measure(what, clients, count, work) {
    const received = () => clients.reduce((sum, { socket }) => sum + socket.bytesRead, 0);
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
    await site.startFront(1, UNLIMITED);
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
        const send = () => site.person('owner').say(large, text);
        await measure(`delivering ${text.length} characters`, clients, EVENTS, () =>
            Promise.all([...clients.flatMap(({ next }) => PUSHES.map(next)), send()]),
        );
    }
    for (const { ws } of [ann, ...clients]) ws.terminate();
    await site.stopFront(1);
}

try {
    await site.startFront(1, UNLIMITED);
    const owner = site.person('owner');
    const users = Array.from({ length: SOCKETS }, (_, i) => `u${i}`);
    const chats = [];
    for (let i = 0; i < CHATS; i++) {
        const group = { key: `${i}`, title: `team-${i}`, users: ['ann', ...users.slice(0, 5)] };
        chats.push((await owner.ask('chat.new', group)).c);
        await site.person(users[i % 5]).say(chats[i], lines[i]);
    }
    for (let i = 1; i < 50; i++) await site.person(users[i % 5]).say(chats[0], lines[i]);
    const { c } = await owner.ask('chat.new', { key: 'large', title: 'Everybody', users: [] });
    for (let i = 0; i < SOCKETS; i += 100)
        await owner.ask('chat.add', { c, users: users.slice(i, i + 100) });
    await site.stopFront(1);
    for (const deflate of [false, true]) await measureAll(deflate, chats[0], c);
} finally {
    await site.close();
}
