/* tests/lib/client.mjs -- the chat protocol over HTTP and WebSocket. Unlike the SDK, this client never
 * retries or reconnects, so a test sees every refusal. */
import assert from 'node:assert/strict';
import { createHmac, randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import http from 'node:http';

import WebSocket from 'ws';

export const TUS = { 'upload-offset': 0, 'content-type': 'application/offset+octet-stream' };

/* A request's fields may be JSON text, for values that JavaScript cannot represent. */
const encode = (fields) => (typeof fields === 'string' ? fields : JSON.stringify(fields));
const lost = (what, msg) => new Refusal(what, { t: 'CLOSED', msg });

export function signToken(secret, sub, claims = {}) {
    const part = (object) => Buffer.from(JSON.stringify(object)).toString('base64url');
    const exp = Math.floor(Date.now() / 1000) + 86400;
    const text = `${part({ alg: 'HS256' })}.${part({ sub, exp, ...claims })}`;
    return `${text}.${createHmac('sha256', secret).update(text).digest('base64url')}`;
}

/* Has the fields of the server's error. `t` is its name, or else an HTTP status, or CLOSED. */
export class Refusal extends Error {
    constructor(what, error) {
        super(`${what}: ${error.t}: ${error.msg}`);
        Object.assign(this, error);
    }
}

/* A WebSocket. It emits 'push' with each line that is not a reply. Lines are parsed only on demand,
 * so that a flood of large ones costs the test little. `closed` resolves to the close code. */
export class Connection extends EventEmitter {
    #lastId = 0;
    #waiting = new Map();

    constructor(origin, options) {
        super();
        const socket = new WebSocket(`${origin.replace('http', 'ws')}/ws`, 'parley.v1', options);
        this.socket = socket.on('error', () => {}); // `close` follows.
        this.opened = new Promise((resolve) => socket.on('open', resolve).on('close', resolve));
        this.closed = new Promise((resolve) => socket.on('close', resolve));
        socket.on('upgrade', (response) => (this.tcp = response.socket));
        socket.on('message', (frame) => {
            for (const line of frame.includes('\n') ? `${frame}`.split('\n') : [frame])
                this.#receive(line);
        });
        socket.on('close', (code) => {
            this.closeCode = code;
            for (const onReply of this.#waiting.values()) onReply(null);
        });
    }

    #receive(line) {
        const [, id, outcome] = /^\{"i":(\d+),"(ok|err)"/.exec(line.slice(0, 32)) ?? [];
        const onReply = this.#waiting.get(id);
        if (this.#waiting.delete(id)) onReply(line, outcome === 'ok');
        else this.emit('push', line);
    }

    /* Calls onReply(line, isOk) before any later push, or onReply(null) if the connection ends. */
    send(op, fields, onReply) {
        if (this.closeCode) return void onReply(null);
        this.#waiting.set(`${++this.#lastId}`, onReply);
        this.socket.send(`{"i":${this.#lastId},"${op}":${encode(fields)}}`);
    }

    /* Resolves to the unparsed reply, or throws a Refusal. */
    request(op, fields = {}) {
        return new Promise((resolve, reject) =>
            this.send(op, fields, (line, isOk) => {
                if (isOk) resolve(line);
                else
                    reject(line ? new Refusal(op, JSON.parse(line).err) : lost(op, this.closeCode));
            }),
        );
    }

    async ask(op, fields) {
        return JSON.parse(await this.request(op, fields)).ok;
    }

    /* Returns an array that collects the pushes from now on. */
    record() {
        const pushes = [];
        this.on('push', (line) => pushes.push(JSON.parse(line)));
        return pushes;
    }

    close() {
        this.socket.terminate();
    }
}

/* A user of the front-end at `origin`. Their requests go over HTTP, so they do not appear online
 * unless they connect(). The settings are optional, and a test may change them at any time: id, token,
 * cookie, device, page (for the Origin header), forwardedFor and socketOptions. */
export class User {
    // Idle connections are closed here first, so that no request races with the server's timeout.
    #agent = new http.Agent({ keepAlive: true, timeout: 2000 });
    #connections = new Set();
    #closed = false;

    constructor(origin, settings = {}) {
        Object.assign(this, settings, { origin });
    }

    get headers() {
        return {
            ...(this.token && { authorization: `Bearer ${this.token}` }),
            ...(this.cookie && { cookie: this.cookie }),
            ...(this.page && { origin: this.page }),
            ...(this.forwardedFor && { 'x-forwarded-for': this.forwardedFor }),
        };
    }

    /* Ends all of the user's connections and requests. */
    close() {
        this.#closed = true;
        this.#agent.destroy();
        for (const connection of this.#connections) connection.close();
    }

    /* ---- WebSocket ---- */

    /* A connection that has not sent hello. */
    async socket() {
        if (this.#closed) throw lost('connect', 'by the test');
        const headers = this.token ? {} : this.headers;
        const connection = new Connection(this.origin, { headers, ...this.socketOptions });
        this.#connections.add(connection);
        connection.closed.then(() => this.#connections.delete(connection));
        await connection.opened;
        return connection;
    }

    /* `fields` are for hello. By default each connection is a new device. */
    async connect(fields = {}) {
        const connection = await this.socket();
        await connection.ask('hello', { v: [1, 1], tok: this.token, dev: randomUUID(), ...fields });
        return connection;
    }

    /* ---- HTTP ---- */

    /* Resolves to the response, whose body has not been read. `write` sends the request's body. */
    open(method, path, more = {}, write = (request) => request.end()) {
        return new Promise((resolve, reject) => {
            if (this.#closed) throw lost(path, 'by the test');
            const options = { method, agent: this.#agent, headers: { ...this.headers, ...more } };
            const request = http.request(new URL(path, this.origin), options);
            request.on('response', (response) => resolve(response.on('error', () => {})));
            write(request.on('error', (error) => reject(lost(path, error.message))));
        });
    }

    /* Resolves to { status, headers, body }, whatever the status is. */
    async exchange(method, path, body, headers) {
        const response = await this.open(method, path, headers, (request) => request.end(body));
        const chunks = await response.toArray().catch(() => null);
        if (!chunks) throw lost(path, 'truncated');
        return {
            status: response.statusCode,
            headers: response.headers,
            body: Buffer.concat(chunks),
        };
    }

    /* Like exchange(), but throws a Refusal for a status of 400 or more. */
    async fetch(method, path, content, more) {
        const { status, headers, body } = await this.exchange(method, path, content, more);
        if (status < 400) return { status, headers, body };
        const isJson = headers['content-type']?.includes('json') && body.length > 0;
        throw new Refusal(path, {
            t: `${status}`,
            msg: body,
            ...(isJson && JSON.parse(body)),
            status,
        });
    }

    #post(op, fields = {}, device = this.device) {
        return ['POST', `/v1/${op}`, encode(fields), device && { 'parley-device': device }];
    }

    /* Resolves to an operation's result, or throws a Refusal. */
    async ask(op, fields, device) {
        return JSON.parse((await this.fetch(...this.#post(op, fields, device))).body);
    }

    async status(op, fields, device) {
        return (await this.exchange(...this.#post(op, fields, device))).status;
    }

    /* Asserts that the fields are refused as invalid, and returns the error as text. */
    async refusal(op, fields) {
        const { status, body } = await this.exchange(...this.#post(op, fields));
        assert.equal(status, 422);
        return `${body}`;
    }

    /* `op` is join or login. Returns this user, who then has an id and a cookie. */
    async signIn(op, fields) {
        const { headers, body } = await this.fetch(...this.#post(op, fields));
        this.cookie = headers['set-cookie'][0].split(';')[0];
        this.id = JSON.parse(body).user;
        return this;
    }

    say(c, text, more = {}) {
        return this.ask('send', { c, key: randomUUID(), k: 'msg', b: { text }, ...more });
    }

    /* Returns the file's id. */
    async upload(c, bytes) {
        const { id } = await this.ask('file.new', { c, size: bytes.length });
        await this.fetch('PATCH', `/v1/files/${id}`, bytes, TUS);
        return id;
    }
}
