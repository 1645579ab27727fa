/* tests/web/sdk/drivers.mjs -- both client libraries behind one interface.
 *
 * call(method, args, options) calls a method of Parley or Streams. Bytes are {hex}. If the method
 * returns an iterator, call('take', [count]) reads from it, with records as [position, {hex}]. An error
 * has `printed`, which is all that an uncaught one would show.
 *
 * The option `fields` of 'take' selects other properties of records. {tokenFile} is a token function.
 * call('loop', [method, args, options, count, ending]) runs a program's loop, and returns the positions.
 * At record `count`, it does what `ending` names: done, close, throw or break. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';

import { PREVIOUS_RELEASE, PREVIOUS_RELEASE_MISSING } from '../../lib/environment.mjs';

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const USES_PREVIOUS = process.env.USE_PREVIOUS_RELEASE && !PREVIOUS_RELEASE_MISSING;
const SOURCE = USES_PREVIOUS ? `${PREVIOUS_RELEASE}/source/chatd` : pathOf('../../../chatd');
const { WebSocket } = await import(`${SOURCE}/js/connection/socket.js`);
const library = await import(`${SOURCE}/js/node.js`);

globalThis.WebSocket = WebSocket;

export const bytes = (content) => ({ hex: Buffer.from(content).toString('hex') });

function decode(value) {
    if (Array.isArray(value)) return value.map(decode);
    if (value?.tokenFile) return () => readFileSync(value.tokenFile, 'utf8');
    return value?.hex === undefined ? value : Buffer.from(value.hex, 'hex');
}

class JavaScript {
    warnings = [];
    #canceled = new AbortController();

    constructor(t) {
        t.mock.method(console, 'warn', (text) => this.warnings.push(text));
        t.after(() => this.client?.close());
    }

    open(kind, url, token, timeout) {
        return this.call(kind, [url, token], { timeout });
    }

    call(method, args = [], options = {}) {
        return this.#run(method, decode(args), options).catch((error) => {
            throw Object.assign(error, { printed: inspect(error, { depth: null }) });
        });
    }

    async #run(method, args, options) {
        if (method in library) return void (this.client = new library[method](...args, options));
        if (method === 'take') return this.#take(...args, options);
        if (method === 'loop') return this.#loop(...args);
        if (method === 'upload') args[1] = new Blob([args[1]]);
        const { signal } = this.#canceled;
        const result = await this.client[method](...args, { ...options, signal });
        if (result?.[Symbol.asyncIterator]) return void (this.iterator = result);
        return result instanceof Blob ? bytes(await result.arrayBuffer()) : result;
    }

    async #loop(method, args, options, count, ending) {
        const positions = [];
        for await (const record of this.client[method](...args, options)) {
            if (positions.push(record.position) < count) continue;
            if (ending.includes('done')) record.done();
            if (ending.includes('close')) this.client.close();
            if (ending.includes('throw')) throw new Error('the handler failed');
            if (ending.includes('break')) break;
        }
        return positions;
    }

    async #take(count, { fields }) {
        const items = [];
        while (items.length < count) {
            const { value, done } = await this.iterator.next();
            if (done) break;
            if (fields) items.push(fields.map((name) => value[name]));
            else items.push(value.data ? [value.position, bytes(value.data)] : value);
        }
        return items;
    }

    cancel() {
        this.#canceled.abort();
    }

    close() {
        return this.client.close();
    }
}

class Python {
    warnings = [];

    constructor(t) {
        this.child = spawn('/usr/bin/python3', ['-B', '-S', '-X', 'utf8', pathOf('driver.py')], {
            env: { ...process.env, PYTHONPATH: `${SOURCE}/python` },
            stdio: ['pipe', 'pipe', 'inherit'],
        });
        this.lines = createInterface(this.child.stdout)[Symbol.asyncIterator]();
        t.after(() => this.child.kill('SIGKILL'));
    }

    open(kind, url, token, timeout) {
        return this.call(kind, [url, token], { patience: timeout && timeout / 1000 });
    }

    async call(method, args = [], options = {}) {
        this.child.stdin.write(`${JSON.stringify([method, args, options])}\n`);
        const { result, error, warnings } = JSON.parse((await this.lines.next()).value);
        this.warnings.push(...warnings);
        if (error) throw Object.assign(new Error(), error);
        return result;
    }

    cancel() {
        this.child.kill('SIGUSR1');
    }

    close() {
        this.cancel();
    }
}

export const DRIVERS = [JavaScript, Python];
