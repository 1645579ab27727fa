/* tests/web/encryption/clients.mjs -- the library's Client and bots in Node, with real engines, on a real
 * cluster. It records every frame that they send. */
import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';

import { WebSocket } from '../../../chatd/js/connection/socket.js';
import { openEngine } from '../../../chatd/js/encryption/node_engine.js';
import { Cache, Client, connect, Memory, randomId, Store } from '../../../chatd/js/node.js';
import { foldOf } from '../../../chatd/js/chats/fold.js';
import { validate } from '../../../chatd/web/messages/validate.js';
import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';

export const LIMIT = { timeout: 240000 };
export const frames = [];

globalThis.WebSocket = class extends WebSocket {
    send(text) {
        frames.push(text);
        super.send(text);
    }
};

/* The page's uploader gives tus-js-client a Blob and relative URLs, but in Node it takes neither. */
const TUS = `import { Upload as Real } from '${new URL('../../../chatd/js/node_modules/tus-js-client/lib.es5/node/index.js', import.meta.url)}';
    export class Upload {
        constructor(blob, options) { Object.assign(this, { blob, options }); }
        get url() { return this.real.url; }
        abort() { this.aborted = true; this.real?.abort(); }
        async start() {
            const { endpoint, uploadUrl, ...options } = this.options;
            const at = (path) => path && globalThis.parleyOrigin + path;
            const bytes = Buffer.from(await this.blob.arrayBuffer());
            this.real = new Real(bytes, { ...options, endpoint: at(endpoint), uploadUrl: at(uploadUrl) });
            if (!this.aborted) this.real.start();
        }
    }`;
const moduleOf = (source) => `data:text/javascript,${encodeURIComponent(source)}`;
registerHooks({
    resolve: (name, context, next) =>
        name === 'tus-js-client' ? { url: moduleOf(TUS), shortCircuit: true } : next(name, context),
});

/* Waits until get() equals what is expected. */
export async function expect(get, expected) {
    const compare = async () => assert.deepEqual(await get(), expected);
    await until(`${get}`, () => compare().then(() => true, notYet), { pauseMs: 20 });
}

/* What a view would show of some events: each message's text, or why it has none. */
export function shown(events, me = '') {
    const folded = foldOf(events, me);
    return events
        .filter(({ k, s, b }) => k === 'msg' && b !== undefined && !folded.get(s)?.deleted)
        .map(({ s, b, encryption = {} }) => {
            if (encryption.pending || encryption.reason)
                return `<${encryption.reason ?? 'pending'}>`;
            const { b: edit = b, reactions = [] } = folded.get(s) ?? {};
            return [edit.text, ...[...reactions].map(([e, { count }]) => `${e}${count}`)].join(' ');
        });
}

export class World {
    open = new Set();

    static async start() {
        const world = new World();
        world.cluster = await Cluster.start({ partitions: 1, encryption: true });
        await world.cluster.startFront(1);
        globalThis.parleyOrigin = world.cluster.origin();
        return world;
    }

    token(user) {
        return this.cluster.token(user);
    }

    /* A tab. Pass the `browser` and `dev` of another to reload it. */
    async tab(user, { browser = new Store(new Memory()), dev = randomId(), cache = false } = {}) {
        const url = this.cluster.socketUrl();
        const client = new Client(
            { user, tok: this.token(user), dev },
            url,
            browser,
            cache ? new Cache(user) : null,
            validate,
        );
        Object.assign(client, { browser, heard: [] });
        client.subscribe((what, ev) => what === 'news' && client.heard.push(ev.b?.text));
        client.encryption.use((options) => openEngine(options, browser.under('keys'), 'Test'));
        client.encryption.start();
        client.texts = (c) => shown(client.open(c).chat.events, user);
        client.say = (c, text, about) =>
            assert.equal(client.conversation(c).send({ text }, randomId(), about), null);
        client.seqOf = (c, text) => client.open(c).chat.events.find(({ b }) => b?.text === text)?.s;
        client.close = async () => {
            this.open.delete(client);
            client.session.stop();
            await (await client.encryption.keys.engine)?.close();
            client.cache?.close();
        };
        this.open.add(client);
        await client.start();
        await expect(() => client.inboxLoaded, true);
        await client.encryption.call('status');
        return client;
    }

    bot(user, options) {
        const bot = connect(this.cluster.origin(), this.token(user), options);
        this.open.add(bot);
        return bot;
    }

    async stop() {
        for (const one of [...this.open]) await one.close();
        await this.cluster.stop();
    }
}
