/* tests/web/lib/cold.mjs -- cold history in MinIO for a cluster of one node, and members who fill it. */

import { randomId } from '../../../chatd/js/base/ids.js';
import { notYet, until } from '../../lib/until.mjs';
import { Bucket } from './bucket.mjs';

export class ColdHistory {
    /** @param {import('../../lib/cluster.mjs').Cluster} cluster */
    static async open(cluster) {
        const cold = new ColdHistory();
        cold.cluster = cluster;
        cold.bucket = await Bucket.open(cluster);
        const login = cluster.path('s3.login');
        cold.options = ['--cold-bucket', cold.bucket.url, '--cold-bucket-login', login];
        await cold.restartNode();
        return cold;
    }

    /* This empties the node's cache. Returns what stopped() returns, which runs in between. */
    async restartNode(stopped = () => {}) {
        const { cluster } = this;
        await cluster.end('logd-1', 'SIGTERM');
        const result = await stopped();
        cluster.spawn('logd-1', this.options);
        // `parley status` would fail as soon as a background job finds the bucket broken.
        const allLed = (json) => JSON.parse(json).every(({ leader }) => leader) || notYet(json);
        await until('the node leads', () =>
            cluster.parley('partitions', '--json').then(allLed, notYet),
        );
        return result;
    }

    /** Moves all that can go cold, and then no more. @param {() => Promise<boolean>} isDone */
    async move(isDone) {
        let days = 0.000001;
        await until('history is cold', async () => {
            // A change of the rule starts a sweep.
            await this.cluster.parley('org', 'retention', '--hot-days', (days += 1e-7).toFixed(7));
            return isDone();
        });
        await this.cluster.parley('org', 'retention', '--hot-days', '0');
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

export class Member {
    static async connect(cluster, id, front) {
        const user = cluster.user(id, { front });
        const connection = await user.connect();
        return Object.assign(new Member(), {
            token: user.token,
            connection,
            pushes: connection.record(),
        });
    }

    ask(op, fields) {
        return this.connection.ask(op, fields);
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
