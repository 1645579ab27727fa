/* tests/bench/office/pages.mjs -- runs many copies of the web client (chatd/js/client.js) without a
 * browser, and counts their traffic. Of the page's views, only the sidebar is imitated. */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

import WebSocket from 'ws';

import { until } from '../../lib/until.mjs';

export const TOP = fileURLToPath(new URL('../../..', import.meta.url));
export const BODY = { text: 'The build is green again, and the release goes out after lunch.' };
/** One user and one address stand for many here, so these limits are turned off. */
export const RATE_LIMITS = ['limit-cpu', 'limit-user', 'limit-chat', 'limit-address'];
export const SENTINEL = 'sentinel';

const ADD_MAX = 500;
const FRAME_MS = 16;
const PROBE = 'pres.set'; // The client sends it when a reply is slow, so it is not counted.

/** @param {number} count */
export const range = (count) => [...Array(count).keys()];

/** User ids of 16 characters, like those of accounts. @param {number} count */
export const userIds = (count, prefix = 'u') =>
    range(count).map((i) => prefix + String(i).padStart(16 - prefix.length, '0'));

/** Like Promise.all(list.map(fn)), with at most `width` calls at a time. */
export async function mapLimited(list, fn, width = 32) {
    const results = [];
    const entries = list.entries();
    const work = async () => {
        for (const [i, item] of entries) results[i] = await fn(item, i);
    };
    await Promise.all(range(width).map(work));
    return results;
}

/** @param {Record<string, number>} after @param {Record<string, number>} before */
export const subtract = (after, before) =>
    Object.fromEntries(Object.entries(after).map(([key, n]) => [key, n - (before[key] ?? 0)]));

/**
 * Creates a channel that anyone can join, and returns its id.
 * @param {import('../../lib/client.mjs').Connection} owner
 * @param {string} title
 * @param {string[]} users
 */
export async function createChannel(owner, title, users) {
    const settings = { history: 'all', join: 'open' };
    const fields = { key: title, title, settings, users: users.slice(0, ADD_MAX) };
    const { c } = await owner.ask('chat.new', fields);
    for (let at = ADD_MAX; at < users.length; at += ADD_MAX)
        await owner.ask('chat.add', { c, users: users.slice(at, at + ADD_MAX) });
    return c;
}

/** Opens chat c, and waits for its messages and members. */
export async function open(page, c) {
    const one = page.open(c);
    const isShown = () => one.phase === 'open' && !one.loading && (one.direct || one.members);
    await until(`${page.me} has opened ${c}`, isShown);
}

/** Sends an event through the outbox of an open chat, and returns its sequence number. */
export function send(page, c, body = BODY, about = {}) {
    const one = page.conversation(c);
    one.send(body, randomUUID(), about);
    const { n } = one.outbox.items.at(-1);
    const find = () => one.chat.events.findLast((ev) => ev.d === page.dev && ev.n === n)?.s;
    return until(`${page.me} has sent to ${c}`, find);
}

export const react = (page, c, re) => send(page, c, { e: '👍', on: true }, { k: 'react', re });

/** Drops the connection, and waits for the next one. */
export async function reconnect(page) {
    page.session.wire.close();
    page.session.hurry();
    await until(`${page.me} is online`, () => page.session.online);
}

/** @type {Map<string, Pages>} The client creates its own sockets, so they find their owner by port. */
const owners = new Map();

globalThis.WebSocket = class extends WebSocket {
    constructor(url, protocol) {
        super(url, protocol, { perMessageDeflate: false });
        this.pages = owners.get(new URL(url).port);
        this.on('error', () => {}); // `close` follows.
        this.on('message', (frame) => this.pages.received(frame));
    }

    send(text) {
        this.pages.sent(JSON.parse(text));
        super.send(text);
    }
};

/** The clients of one cluster. */
export class Pages {
    /** Totals, and also each request as `>name` and each push as `<name`. Bytes are those received. */
    counts = { requests: 0, pushes: 0, bytes: 0 };
    /** @type {((op: string, fields: object) => void) | undefined} */
    onRequest;
    /** @type {import('./store_meter.mjs').StoreMeter | undefined} The proxy of the node, if any. */
    meter;
    #clients = new Set();
    #sentinel;

    /**
     * @param {import('../../lib/cluster.mjs').Cluster} cluster
     * @param {string} source - the source tree to take the client from
     */
    constructor(cluster, source = process.env.PARLEY_SOURCE ?? TOP) {
        this.cluster = cluster;
        this.source = source;
        this.urls = cluster.running('chatd').map((_, i) => cluster.socketUrl(i + 1));
        for (const url of this.urls) owners.set(new URL(url).port, this);
    }

    /** Loads the page with an empty cache, and returns its Client. @param {string} user */
    async load(user) {
        const module = (file) => import(path.resolve(this.source, 'chatd/js', file));
        const { Client } = await module('client.js');
        const { Memory, Store } = await module('storage/store.js');
        const identity = { user, tok: this.cluster.token(user), dev: 'web' };
        const url = this.urls[this.#clients.size % this.urls.length];
        const page = new Client(identity, url, new Store(new Memory()));
        if (page.mentions) page.mentions.tracking = true; // As the page does, since 0.4.
        let timer;
        const drawSidebar = () => {
            timer = undefined;
            for (const c of page.inbox.rows.keys()) page.title(c);
        };
        page.subscribe((what) => {
            if (what === 'inbox') timer ??= setTimeout(drawSidebar, FRAME_MS);
        });
        this.#clients.add(page);
        await page.start();
        await until(`${user} has the chat list`, () => page.inboxLoaded);
        return page;
    }

    close() {
        for (const page of this.#clients) page.session.stop();
        this.#clients.clear();
        this.#sentinel?.close();
        this.#sentinel = undefined;
    }

    /** Whether a client has a receipt to send, or waits for a reply. */
    get busy() {
        const isBusy = (page) => page.marksWait || page.session.wire?.waiting.size !== 0;
        return [...this.#clients].some(isBusy);
    }

    /** A new cluster reports nobody as offline at first, and later pushes all that it held back. */
    async untilPresenceIsKnown() {
        const watcher = await this.cluster.user(SENTINEL).connect();
        const users = [`${SENTINEL}2`];
        const c = await createChannel(watcher, SENTINEL, users);
        const pushes = watcher.record();
        const { states } = await watcher.ask('pres.watch', { c, users });
        await until('presence is known', () => states.length > 0 || pushes.some((p) => p.pres));
        watcher.close();
    }

    /**
     * Waits until nothing is pending, and the counts have not changed for some rounds. In a round, a
     * message of an uncounted user passes through the store and the server's batching of inbox rows.
     * So rounds take longer when the server is behind.
     */
    async settle(rounds = 2, counts = () => this.counts) {
        let quiet = 0;
        const check = async () => {
            const before = JSON.stringify(counts());
            await this.#round();
            const isQuiet = before === JSON.stringify(counts()) && !this.busy;
            quiet = isQuiet ? quiet + 1 : 0;
            return quiet >= rounds;
        };
        await until('the traffic has ended', check, { pauseMs: 0 });
    }

    async #round() {
        if (!this.#sentinel) {
            this.#sentinel = await this.cluster.user(SENTINEL).connect();
            await this.#sentinel.ask('inbox');
        }
        const c = `d/${SENTINEL}/${SENTINEL}`;
        const pushes = this.#sentinel.removeAllListeners('push').record();
        const { s } = await this.#sentinel.ask('send', { c, key: randomUUID(), k: 'msg', b: BODY });
        const hasRow = ({ inbox }) => inbox?.chats.some((row) => row.c === c && row.head >= s);
        await until('an inbox row has arrived', () => pushes.some(hasRow), { pauseMs: 20 });
    }

    #add(...keys) {
        for (const key of keys) this.counts[key] = (this.counts[key] ?? 0) + 1;
    }

    /** @param {object} request */
    sent(request) {
        const op = Object.keys(request).find((name) => request[name] instanceof Object);
        if (op === PROBE || !op) return; // Probes and keepalives depend on time, not on actions.
        this.#add('requests', `>${op}`);
        this.onRequest?.(op, request[op]);
    }

    /** @param {Buffer} frame */
    received(frame) {
        const text = frame.toString('latin1');
        if (text === '{}') return; // A heartbeat.
        this.counts.bytes += frame.length;
        for (const [, name] of text.matchAll(/^\{"(\w+)"/gm))
            if (name !== 'i') this.#add('pushes', `<${name}`);
    }
}
