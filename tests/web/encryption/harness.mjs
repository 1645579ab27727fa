/* tests/web/encryption/harness.mjs -- people with devices, each a real Engine on a real Session.
 *
 *     const world = await World.start();
 *     const [alice, bob] = await world.people('alice', 'bob');  // The first device of two new users.
 *     const c = await alice.group(bob);
 *     await alice.send(c, 'hello');
 *     assert.deepEqual(await (await bob.another()).read(c), ['hello']);
 *
 * Nothing happens in the background: a device reads its queue only in sync(), or to find a key. */
import 'fake-indexeddb/auto';

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';

import { deleteDB, openDB } from '../../../chatd/js/node_modules/idb/build/index.js';
import { directId } from '../../../chatd/js/base/ids.js';
import { Session } from '../../../chatd/js/connection/session.js';
import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { Engine } from '../../../chatd/js/encryption/engine/engine.js';
import { Memory, Store } from '../../../chatd/js/storage/store.js';
import { Cluster } from '../../lib/cluster.mjs';

globalThis.WebSocket ??= WebSocket;

const SEND_ATTEMPTS = 5;
let serial = 0;

/** What Session.request() rejects with when the connection is lost. */
export const connectionLost = () => Object.assign(new Error('connection lost'), { code: 0 });

/** Changes the answers to one operation while `action` runs. */
export async function lying(device, lie, change, action) {
    device.intercept = async (op, fields, forward) => {
        const answer = await forward();
        if (op === lie) change(answer, fields);
        return answer;
    };
    try {
        return await action();
    } finally {
        delete device.intercept;
    }
}

/** Returns a stand-in for navigator.locks with a single lock, which no other test shares. */
export function webLocks() {
    let tail = Promise.resolve();
    const request = (name, { signal }, task) =>
        new Promise((resolve, reject) => {
            signal.addEventListener('abort', () => reject(signal.reason));
            tail = tail.then(() => signal.aborted || task().then(resolve, reject));
        });
    return { request };
}

export class World {
    devices = [];
    tokens = new Map();

    static async start(options) {
        const world = new World();
        world.options = { encryption: true, ...options };
        world.cluster = await Cluster.dev(world.options);
        return world;
    }

    async stop() {
        await Promise.all(this.devices.map((device) => device.close()));
        await this.cluster.stop();
        if (this.backupDir) await rm(this.backupDir, { recursive: true });
    }

    async token(user) {
        if (!this.tokens.has(user)) this.tokens.set(user, await this.cluster.parley('token', user));
        return this.tokens.get(user).trim();
    }

    /** Returns an id that no other test in this world uses. */
    newUser(name) {
        return `${name}${++serial}`;
    }

    /** Returns a device with an empty store that is not started yet. `options` go to Engine.open. */
    device(user, options) {
        const device = new TestDevice(this, user, options);
        this.devices.push(device);
        return device;
    }

    /** Creates users, and returns the first device of each. */
    people(...names) {
        return Promise.all(names.map((name) => this.device(this.newUser(name)).start()));
    }

    async backUp() {
        this.backupDir ??= await mkdtemp(path.join(tmpdir(), 'parley-backup-'));
        await this.cluster.parley('backup', this.backupDir);
    }

    /** Replaces the cluster with the last backup. Devices stay offline until their connect(). */
    async restore(options) {
        for (const device of this.devices) device.disconnect();
        await this.cluster.stop();
        this.tokens.clear();
        this.cluster = await Cluster.dev({
            ...this.options,
            ...options,
            options: ['--restore', this.backupDir],
        });
    }
}

export class TestDevice {
    /** Everything that the engine passed to notify(), as {what, ...detail}. */
    notes = [];
    /** The engine's requests, as {op, fields}. */
    requests = [];
    /** If set, (op, fields, forward) gets each request of the engine. It may change, fail or delay it or its answer. */
    intercept;

    constructor(world, user, options) {
        this.world = world;
        this.user = user;
        this.dev = `dev${++serial}`;
        this.options = { storeName: `store${serial}`, deviceName: this.dev, ...options };
    }

    async start() {
        await this.open();
        await this.connect();
        return this;
    }

    /** Opens the engine on what is stored, as a page load does. */
    async open() {
        await this.engine?.close();
        this.engine = await Engine.open({
            user: this.user,
            request: async (op, fields) => {
                this.requests.push({ op, fields });
                const forward = (changed = fields) => this.request(op, changed);
                return this.intercept ? this.intercept(op, fields, forward) : forward();
            },
            notify: (what, detail) => this.notes.push({ what, ...detail }),
            ...this.options,
        });
    }

    async connect({ create = true } = {}) {
        this.disconnect();
        const identity = { user: this.user, dev: this.dev, tok: await this.world.token(this.user) };
        const url = `${this.world.cluster.url(1 + (this.world.devices.indexOf(this) % 2)).replace('http', 'ws')}ws`;
        const { epoch, encryption } = await new Promise((hello, reject) => {
            this.session = new Session(identity, url, new Store(new Memory()), {
                hello,
                state: ({ state, why }) => state === 'over' && reject(new Error(`hello: ${why}`)),
                resume: () => ({}),
                push: (push) => this.onPush?.(push),
                probe: () => null,
            });
            this.session.start();
        });
        await this.engine.connected({ epoch, create: create && encryption !== 'off' });
    }

    disconnect() {
        this.session?.stop();
    }

    async close() {
        this.disconnect();
        await this.engine?.close();
    }

    /** A request that bypasses the engine and `intercept`. */
    async request(op, fields) {
        if (!this.session) throw connectionLost();
        return this.session.request(op, fields);
    }

    /** Starts another device of this user, and unlocks it with the recovery key. */
    async another() {
        const siblings = this.world.devices.filter(({ user }) => user === this.user);
        const known = siblings.find(({ recoveryKey }) => recoveryKey)?.recoveryKey;
        const device = this.world.device(this.user);
        device.recoveryKey = this.recoveryKey = known ?? (await this.engine.createRecoveryKey());
        await device.start();
        await device.engine.unlock({ recoveryKey: device.recoveryKey });
        return device;
    }

    /** Creates an encrypted group with the users of these devices. */
    async group(...others) {
        const users = others.map(({ user }) => user);
        const group = { key: `g${++serial}`, title: 'Test', users, settings: { history: 'all' } };
        const { c } = await this.request('chat.new', group);
        await this.request('chat.encrypt', { c });
        return c;
    }

    async direct({ user }) {
        const c = directId(this.user, user);
        await this.request('chat.encrypt', { c });
        return c;
    }

    async add(c, ...others) {
        const users = others.map(({ user }) => user);
        await this.request('chat.add', { c, users, proofs: await this.engine.signAdd(c, users) });
    }

    /** Encrypts and sends, as the outbox does. Returns {s, id, body}. */
    async send(c, text, fields) {
        const message = { k: 'msg', b: { text }, ...fields };
        for (let attempt = 1; ; attempt++) {
            const { id, body, roster } = await this.engine.encrypt(c, message);
            const { k, re, th, ment } = message;
            const send = { c, key: `${id}/${attempt}`, k, re, th, ment, b: body, roster };
            try {
                return { s: (await this.request('send', send)).s, id, body };
            } catch (error) {
                if (error.t !== 'DEVS' || attempt === SEND_ATTEMPTS) throw error;
                await this.engine.rosterChanged(c);
                message.id = id;
            }
        }
    }

    /** Returns a chat's messages and edits, still encrypted. */
    async events(c) {
        const events = [];
        for (let page = { more: true, next: 1 }; page.more;) {
            page = await this.request('hist', { c, from: page.next, limit: 500 });
            events.push(...page.ev.filter(({ k }) => k === 'msg' || k === 'edit'));
        }
        return events;
    }

    /** Returns the text of each message, with its warning, or "<reason>". */
    async read(c, events) {
        const results = await this.engine.decrypt(c, events ?? (await this.events(c)));
        return results.map(({ b, reason, warning }) => {
            return reason ? `<${reason}>` : warning ? `${b.text} <${warning}>` : b.text;
        });
    }

    async id() {
        return (await this.engine.status()).device;
    }

    /** Returns the library's databases, as {name, version}. */
    async stores() {
        const prefix = `${this.options.storeName}::`;
        return (await indexedDB.databases()).filter(({ name }) => name.startsWith(prefix));
    }

    /** Signs another user's identity, as the end of a verification does. */
    async markVerified({ user }) {
        const { masterKey } = await this.engine.identity(user);
        await this.engine.markVerified(user, masterKey);
    }

    /** Copies this device's databases. Returns a function that writes them back, or to another device. */
    async snapshot() {
        const copies = [];
        for (const { name, version } of await indexedDB.databases()) {
            if (name.split('::')[0] !== this.options.storeName) continue;
            const db = await openDB(name);
            const tables = [];
            for (const table of db.objectStoreNames) {
                const { store } = db.transaction(table);
                const indexes = [...store.indexNames].map((index) => store.index(index));
                tables.push({
                    table,
                    indexes,
                    keys: await store.getAllKeys(),
                    values: await store.getAll(),
                });
            }
            copies.push({ suffix: name.slice(this.options.storeName.length), version, tables });
            db.close();
        }
        return async (target = this) => {
            await target.engine?.close();
            for (const copy of copies)
                await writeDatabase(target.options.storeName + copy.suffix, copy);
        };
    }
}

async function writeDatabase(name, { version, tables }) {
    await deleteDB(name);
    const upgrade = (db) => {
        for (const { table, indexes, keys, values } of tables) {
            const store = db.createObjectStore(table);
            for (const { name: index, keyPath, unique } of indexes)
                store.createIndex(index, keyPath, { unique });
            keys.forEach((key, at) => store.put(values[at], key));
        }
    };
    (await openDB(name, version, { upgrade })).close();
}
