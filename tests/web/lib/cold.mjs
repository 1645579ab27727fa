/* tests/web/lib/cold.mjs -- cold history in MinIO for a cluster of one node, and users who never retry. */
import { existsSync } from 'node:fs';
import path from 'node:path';

import WebSocket from 'ws';

import { randomId } from '../../../chatd/js/base/ids.js';
import { Wire } from '../../../chatd/js/connection/wire.js';
import { Bucket } from './bucket.mjs';
import { until } from './pages.mjs';

globalThis.WebSocket = class extends WebSocket {
    constructor(url, protocol) {
        super(url, protocol);
        this.on('error', () => {}); // `close` follows, as in a browser.
    }
};

export class ColdHistory {
    /** @param {import('./cluster.mjs').Cluster} cluster */
    static async open(cluster) {
        const cold = new ColdHistory();
        cold.cluster = cluster;
        cold.bucket = await Bucket.open(cluster);
        const login = path.join(cluster.dir, 's3.login');
        const options = ['--cold-bucket', cold.bucket.url, '--cold-bucket-login', login];
        cold.command = [...(await cluster.commandOf('logd-1')), ...options];
        await cold.restartNode();
        return cold;
    }

    /* This empties the node's cache. Returns what stopped() returns, which runs in between. */
    async restartNode(stopped = () => {}) {
        const { cluster } = this;
        const pid = await cluster.kill('logd-1', 'SIGTERM');
        await until('the node has stopped', () => !existsSync(`/proc/${pid}`));
        const result = await stopped();
        await cluster.spawnAs('logd-1', this.command);
        await until('the node leads', () => cluster.parley('status').then(() => true, String));
        return result;
    }

    /** Moves all that can go cold, and then no more. @param {() => Promise<boolean>} isDone */
    async move(isDone) {
        let days = 0.000001;
        await until('history is cold', async () => {
            // A change of the rule starts a sweep.
            await this.cluster.parley('org', 'keep', '--hot-days', (days += 1e-7).toFixed(7));
            return isDone();
        });
        await this.cluster.parley('org', 'keep', '--hot-days', '0');
    }

    /* The bucket accepts connections, and answers nothing. */
    hang() {
        this.bucket.process.kill('SIGSTOP');
    }

    resume() {
        this.bucket.process.kill('SIGCONT');
    }

    close() {
        return this.bucket.close();
    }
}

export class User {
    /** @type {any[]} */
    pushes = [];

    static async connect(cluster, id, j = 1) {
        const user = new User();
        user.token = (await cluster.parley('token', id)).trim();
        user.url = `${cluster.url(j).replace('http', 'ws')}ws`;
        await new Promise((open) => {
            const push = (object) => user.pushes.push(object);
            user.wire = new Wire(user.url, { open, push, probe: () => null, close() {} });
        });
        await user.ask('hello', { v: [1, 1], dev: randomId(), tok: user.token });
        return user;
    }

    ask(op, fields = {}) {
        return this.wire.request(op, fields);
    }

    async createGroup(title, users) {
        return (await this.ask('chat.new', { key: randomId(), title, users })).c;
    }

    /* Returns the event's seq. */
    async send(c, fields) {
        return (await this.ask('send', { c, key: randomId(), k: 'msg', ...fields })).s;
    }

    /* Sends messages whose text is their seq, up to seq `last`. The chat has events up to `head`. */
    async fill(c, head, last) {
        while (head < last) {
            const length = Math.min(last - head, 32);
            const say = () => this.send(c, { b: { text: `message ${++head}.` } });
            await Promise.all(Array.from({ length }, say));
        }
    }

    /* The first event after the chat's cold history, or 0 if it has none. */
    hotFrom(c) {
        return this.ask('hist', { c, from: 1, limit: 1, hot: true }).then(
            () => 0,
            (refusal) => refusal.next,
        );
    }
}
