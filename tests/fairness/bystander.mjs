/* tests/fairness/bystander.mjs -- the second account, which goes about its business.
 *
 * It runs in a thread of its own, so that the times it measures do not include the flood's share of
 * the event loop. It never repeats a request: any refusal ends its round with an error. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { until } from '../lib/until.mjs';
import { userAt } from './rig.mjs';

const FILE = Buffer.alloc(200 * 1024, 'file');
const SEND_EVERY_MS = 10;
const SEARCH_EVERY_MS = 50;
export const BYSTANDER_LOGIN = 'bystander';

export class Bystander {
    static async start(rig, password) {
        const user = await rig.account(BYSTANDER_LOGIN);
        const { c } = await user.ask('chat.new', { key: 'own', title: 'Bystander' });
        const file = await user.upload(c, FILE);
        await rig.cluster.parley('command', 'add', 'fast', '--chat', c, '--to', rig.fast);
        user.close();
        const bystander = new Bystander();
        const data = {
            origin: user.origin,
            fast: rig.fast,
            cookie: user.cookie,
            password,
            c,
            file,
        };
        bystander.id = user.id;
        bystander.worker = new Worker(new URL(import.meta.url), { workerData: data });
        return bystander;
    }

    /* Logs in, sends, searches, downloads and does what `extra` names, and sends for at least
     * `ms`. Resolves to { sendMs: [...], searchMs }, or to { error }. */
    async round(ms, extra) {
        this.worker.postMessage({ ms, extra });
        return (await once(this.worker, 'message'))[0];
    }

    stop() {
        return this.worker.terminate();
    }
}

/* ---- in the thread ---- */

/* For pools that logging in, sending, searching and downloading do not use. */
const EXTRAS = {
    upload: (user) => user.upload(workerData.c, FILE),
    forgot: (user) => user.ask('forgot', { login: 'nobody@example.org' }),
    command: (user) => user.ask('command', { c: workerData.c, name: 'fast' }),
    async preview(user) {
        const { title } = await user.ask('link.get', { url: workerData.fast });
        assert.equal(title, 'Fast');
    },
};

let messages = 0;

async function send(connection, text) {
    const start = performance.now();
    await connection.ask('send', { c: workerData.c, key: `${++messages}`, k: 'msg', b: { text } });
    return performance.now() - start;
}

async function search(connection) {
    const q = `needle${messages}`;
    await send(connection, q);
    const start = performance.now();
    const isFound = async () => (await connection.ask('find', { q })).hits.length > 0;
    await until('the message is found', isFound, { pauseMs: SEARCH_EVERY_MS });
    return performance.now() - start;
}

async function logInAndDownload(extra) {
    const user = userAt(workerData.origin);
    try {
        await user.signIn('login', { login: BYSTANDER_LOGIN, password: workerData.password });
        const connection = await user.connect({ dev: 'second' });
        await connection.ask('inbox');
        const { body } = await user.fetch('GET', `/v1/files/${workerData.file}`);
        assert.ok(body.equals(FILE), 'the download differs');
        if (extra) await EXTRAS[extra](user);
        await user.ask('logout');
    } finally {
        user.close();
    }
}

async function round(connection, { ms, extra }) {
    const end = performance.now() + ms;
    const sendMs = [];
    let busy = true;
    const others = Promise.all([search(connection), logInAndDownload(extra)]);
    others.catch(() => {}).finally(() => (busy = false));
    while (busy || performance.now() < end) {
        sendMs.push(await send(connection, 'hello'));
        await sleep(SEND_EVERY_MS);
    }
    return { sendMs, searchMs: (await others)[0] };
}

if (!isMainThread) {
    const user = userAt(workerData.origin, { cookie: workerData.cookie });
    let connection = await user.connect({ dev: 'first' });
    parentPort.on('message', async (order) => {
        const result = await round(connection, order).catch((error) => ({ error: error.message }));
        if (connection.closeCode) connection = await user.connect({ dev: 'first' });
        parentPort.postMessage(result);
    });
}
