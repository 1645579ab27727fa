/* tests/bench/office/scenarios.mjs -- what the office benchmark measures. Each scenario gets the Pages
 * of a new cluster and a size, and returns its figures by name. */
import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { until } from '../../lib/until.mjs';
import {
    BODY,
    createChannel,
    mapLimited,
    open,
    range,
    react,
    send,
    subtract,
    userIds,
} from './pages.mjs';

const MESSAGES = 100;
const MESSAGE_EVERY_MS = 150;
const RECEIPT_MS = 500; // The client batches receipts for 100 ms, and the server for up to 400 ms.
const METRICS_AGE_MS = 1100; // A node publishes its metrics once a second.
const IDLE_MS = 2000;

/** The servers' totals so far. @param {import('../../lib/cluster.mjs').Cluster} cluster */
async function usage(cluster) {
    await sleep(METRICS_AGE_MS);
    const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
    const nodes = cluster.running('logd');
    const metric = async (name) =>
        sum(await mapLimited(nodes, (node) => cluster.metric(`parley_logd_${name}_total`, node)));
    const cpuMs = (name) => {
        const tasks = `/proc/${cluster.pid(name)}/task`;
        const ns = (task) => parseInt(fs.readFileSync(`${tasks}/${task}/schedstat`, 'utf8'));
        return sum(fs.readdirSync(tasks).map(ns)) / 1e6;
    };
    return {
        ms: performance.now(),
        server_cpu_ms: sum([...nodes, ...cluster.running('chatd')].map(cpuMs)),
        transactions: (await metric('part_txns')) / nodes.length,
        store_reads: await metric('part_reads'),
        log_syncs: await metric('wal_batches'),
    };
}

/** Returns a function that returns the servers' usage from now on, less what they use when idle.
 * @param {import('./pages.mjs').Pages} pages */
async function watchServers({ cluster, meter }) {
    if (meter) {
        const before = meter.allTransactions;
        return () => ({ transactions: meter.allTransactions - before });
    }
    const start = await usage(cluster);
    await sleep(IDLE_MS);
    const before = await usage(cluster);
    const idle = subtract(before, start);
    return async () => {
        const { ms, ...cost } = subtract(await usage(cluster), before);
        for (const key of Object.keys(cost)) cost[key] -= (idle[key] * ms) / idle.ms;
        return cost;
    };
}

/** The cost of work(), divided by `times`. */
async function costOf(pages, work, times = 1) {
    const settle = async () => {
        // Pages.settle() writes to the store, which would be counted.
        const deadline = performance.now() + 60000;
        for (let bytes; bytes !== pages.counts.bytes || pages.busy; await sleep(1000)) {
            if (performance.now() > deadline) throw new Error('the traffic does not end');
            bytes = pages.counts.bytes;
        }
    };
    await pages.untilPresenceIsKnown();
    await settle();
    const serverCost = await watchServers(pages);
    const counts = { ...pages.counts };
    await work();
    await settle();
    const all = Object.entries({ ...(await serverCost()), ...subtract(pages.counts, counts) });
    return Object.fromEntries(all.map(([key, n]) => [key, n / times]));
}

/** Times receipts, from a message's sending or reading until its author's client has them. */
class Receipts {
    #times = { recv: [], read: [] };

    /** @param {'recv' | 'read'} kind @param {string[]} users - all of whom must reach `s` */
    async expect(kind, author, c, s, users, since = performance.now()) {
        const one = author.conversations.get(c);
        if (one.others().length === 0) return; // Large channels show no receipts.
        let arrived = false;
        const check = () => {
            if (!users.every((user) => one.chat.marks.get(user)?.[kind] >= s)) return;
            this.#times[kind].push(performance.now() - since);
            arrived = true;
            unsubscribe();
        };
        const unsubscribe = author.subscribe(check);
        check();
        await until('the author has the receipts', () => arrived, { pauseMs: 20 });
    }

    get figures() {
        const [recv, read] = Object.values(this.#times).map((list) => list.sort((a, b) => a - b));
        return {
            delivered_p50_ms: recv[recv.length >> 1],
            delivered_max_ms: recv.at(-1),
            read_p50_ms: read[read.length >> 1],
            read_max_ms: read.at(-1),
        };
    }
}

/** Keeps a slow machine from changing which receipts and messages overlap, and with that the counts. */
class Schedule {
    #actions = [];

    /** Runs action() after `ms`, but not before the actions in chat c that should have ended by then.
     * @param {string} c @param {number} ms @param {() => Promise<unknown>} action */
    add(c, ms, action) {
        const earlier = () =>
            this.#actions.filter((one) => one.c === c && one.ms + RECEIPT_MS <= ms);
        const done = sleep(ms)
            .then(() => Promise.all(earlier().map((one) => one.done)))
            .then(action);
        this.#actions.push({ c, ms, done });
        return done;
    }
}

/* Everybody has opened a direct chat, a team of 10, a department of 100 and the company's channel.
 * Of 100 messages, these get 40, 40, 18 and 2. The peer, or a fifth of a channel, reads a message
 * within four seconds, and one message in five gets a reaction. The figures are per message. */
async function message(pages, people = 500) {
    if (people % 100 !== 0) throw new Error('the number of people must be a multiple of 100');
    const users = userIds(people);
    const owner = await pages.cluster.user('owner').connect();
    const chats = { 2: range(people / 2).map((i) => `d/${users[2 * i]}/${users[2 * i + 1]}`) };
    for (const size of [10, 100, people]) {
        const create = (i) =>
            createChannel(owner, `g${size}-${i}`, users.slice(i * size, (i + 1) * size));
        chats[size] = await mapLimited(range(people / size), create, 4);
    }
    const all = await mapLimited(users, (user) => pages.load(user));
    const greet = (c) => ({ c, key: 'first', k: 'msg', b: BODY });
    await mapLimited(chats[2], (c, i) => all[2 * i].session.request('send', greet(c)));
    await mapLimited(all, async (page, i) => {
        for (const [size, ids] of Object.entries(chats))
            await open(page, ids[Math.floor(i / size)]);
        // A slow reply makes the client send this probe. The first one changes the user's presence.
        await page.session.request(...page.session.on.probe());
    });
    // A chat that is opened over 3 s after the load costs an extra inbox row with its next message.
    // How many there are depends on the machine, so that message is not counted.
    await mapLimited(Object.values(chats).slice(1).flat(), (c) => owner.ask('send', greet(c)), 4);
    owner.close();

    let seed = 1;
    const random = (below) => (seed = (seed * 48271) % 2147483647) % below;
    const receipts = new Receipts();
    const schedule = new Schedule();
    const play = async (k) => {
        const draw = (k * 37) % 100;
        const size = draw < 40 ? 2 : draw < 80 ? 10 : draw < 98 ? 100 : people;
        const [at, first] = [random(people / size), random(size)];
        const [author, ...others] = range(size).map((i) => all[at * size + ((first + i) % size)]);
        const delays = range(Math.ceil(size / 5)).map(() => RECEIPT_MS + random(3500));
        const c = chats[size][at];
        const after = (ms, action) => schedule.add(c, k * MESSAGE_EVERY_MS + ms, action);
        const ids = others.map(({ me }) => me);
        let s;
        const write = async () => {
            const sentAt = performance.now();
            s = await send(author, c);
            await receipts.expect('recv', author, c, s, ids, sentAt);
        };
        const read = (i) => {
            others[i].read(c, s);
            return receipts.expect('read', author, c, s, [ids[i]]);
        };
        await Promise.all([after(0, write), ...delays.map((ms, i) => after(ms, () => read(i)))]);
        if (k % 5 === 0) await react(others[0], c, s);
    };
    const cost = await costOf(pages, () => Promise.all(range(MESSAGES).map(play)), MESSAGES);
    return { ...receipts.figures, ...cost };
}

/* One person joins and opens a channel that all its members have open. */
async function join(pages, members = 1000) {
    const users = userIds(members);
    const owner = await pages.cluster.user('owner').connect();
    const c = await createChannel(owner, 'general', users);
    owner.close();
    await mapLimited(users, async (user) => open(await pages.load(user), c));
    const page = await pages.load('newcomer');
    return costOf(pages, () => page.groups.join(c).then(() => open(page, c)));
}

/* A member of many channels, all of them read, loads the page with an empty cache. */
async function load(pages, channels = 200) {
    const owner = await pages.cluster.user('owner').connect();
    const create = async (i) => {
        const c = await createChannel(owner, `channel ${i}`, userIds(10));
        await owner.ask('send', { c, key: 'first', k: 'msg', b: BODY });
    };
    await mapLimited(range(channels), create, 4);
    owner.close();
    return costOf(pages, () => pages.load('owner'));
}

export const SCENARIOS = { message, join, load };
