/* tests/fairness/client.mjs -- a minimal client that never retries, so that every refusal shows. */
import http from 'node:http';
import WebSocket from 'ws';

/* A refusal by the server. `t` is its name in the protocol, or an HTTP status, or CLOSED. */
export class Refusal extends Error {
    constructor(what, { t, msg, after_ms: afterMs }) {
        super(`${what}: ${t}: ${msg}`);
        Object.assign(this, { t, afterMs });
    }
}

let devices = 0;

export class Connection {
    #last = 0;
    #waiting = new Map();

    constructor(user) {
        const headers = user.token ? {} : user.headers;
        this.socket = new WebSocket(`${user.url.replace('http', 'ws')}ws`, 'parley.v1', {
            headers,
            perMessageDeflate: false, // The tests' filler would shrink to nothing.
        });
        this.socket.on('error', () => {}); // `close` follows.
        this.opened = new Promise((resolve) =>
            this.socket.on('open', resolve).on('close', resolve),
        );
        this.socket.on('close', (code) => this.#closed(code));
        this.socket.on('message', (data) => this.#received(data));
    }

    #closed(code) {
        this.closedWith ??= code;
        for (const { op, reject } of this.#waiting.values()) {
            reject(new Refusal(op, { t: 'CLOSED', msg: code }));
        }
        this.#waiting.clear();
    }

    /* Only refusals are parsed here, so that a flood of large answers costs the test little. */
    #received(data) {
        const match = /^\{"i":(\d+),"(ok|err)"/.exec(data.toString('latin1', 0, 32));
        const request = match && this.#waiting.get(Number(match[1]));
        if (!request) return;
        this.#waiting.delete(Number(match[1]));
        if (match[2] === 'ok') request.resolve(data);
        else request.reject(new Refusal(request.op, JSON.parse(data).err));
    }

    /* Resolves to the unparsed answer. */
    request(op, fields = {}) {
        return new Promise((resolve, reject) => {
            this.#waiting.set(++this.#last, { op, resolve, reject });
            if (this.socket.readyState !== WebSocket.OPEN) this.#closed(this.closedWith);
            else this.socket.send(JSON.stringify({ i: this.#last, [op]: fields }));
        });
    }

    async ask(op, fields) {
        return JSON.parse(await this.request(op, fields)).ok;
    }

    close() {
        this.socket.terminate();
    }
}

/* Somebody with a token or a cookie. close() ends all of their connections and requests. */
export class User {
    #agent = new http.Agent({ keepAlive: true });
    #connections = new Set();
    #closed = false;

    constructor(url, { id, token, cookie }) {
        Object.assign(this, { url, id, token, cookie });
    }

    get headers() {
        const origin = this.url.slice(0, -1);
        const from = this.address && { 'x-forwarded-for': this.address };
        if (this.token) return { ...from, authorization: `Bearer ${this.token}` };
        return { ...from, origin, ...(this.cookie && { cookie: this.cookie }) };
    }

    /* A WebSocket that has not said hello. */
    async socket() {
        if (this.#closed) throw new Refusal('connect', { t: 'CLOSED', msg: 'by the test' });
        const connection = new Connection(this);
        this.#connections.add(connection);
        connection.socket.on('close', () => this.#connections.delete(connection));
        await connection.opened;
        return connection;
    }

    async connect(fields = {}) {
        const connection = await this.socket();
        const dev = `device-${process.pid}-${++devices}`;
        await connection.ask('hello', { v: [1, 1], tok: this.token, dev, ...fields });
        return connection;
    }

    /* Resolves to the response, whose body has not been read. `write` sends the request's body. */
    open(method, path, headers = {}, write = (request) => request.end()) {
        return new Promise((resolve, reject) => {
            const fail = (msg) => reject(new Refusal(path, { t: 'CLOSED', msg }));
            if (this.#closed) return void fail('by the test');
            const options = {
                method,
                agent: this.#agent,
                headers: { ...this.headers, ...headers },
            };
            const request = http.request(new URL(path, this.url), options, (response) => {
                resolve(response.on('error', () => {}));
            });
            write(request.on('error', (error) => fail(error.message)));
        });
    }

    /* Resolves to { headers, body }; statuses from 400 on are refusals. */
    async fetch(method, path, body, headers = {}) {
        const response = await this.open(method, path, headers, (request) => request.end(body));
        const chunks = [];
        await new Promise((resolve) => {
            response.on('data', (chunk) => chunks.push(chunk)).on('close', resolve);
        });
        if (!response.complete) throw new Refusal(path, { t: 'CLOSED', msg: 'truncated' });
        const answer = Buffer.concat(chunks);
        if (response.statusCode < 400) return { headers: response.headers, body: answer };
        const json = response.headers['content-type']?.includes('json') && answer.length > 0;
        const status = { t: `${response.statusCode}`, msg: answer };
        throw new Refusal(path, { ...status, ...(json && JSON.parse(answer)) });
    }

    async post(name, fields = {}) {
        const { body } = await this.fetch('POST', `/v1/${name}`, JSON.stringify(fields));
        return JSON.parse(body);
    }

    /* By /v1/join or /v1/login. */
    async signIn(name, fields) {
        const { headers, body } = await this.fetch('POST', `/v1/${name}`, JSON.stringify(fields));
        this.cookie = headers['set-cookie'][0].split(';')[0];
        this.id = JSON.parse(body).user;
        return this;
    }

    /* Returns the file's id. */
    async upload(c, bytes) {
        const { id } = await this.post('file.new', { c, size: bytes.length });
        await this.fetch('PATCH', `/v1/files/${id}`, bytes, TUS);
        return id;
    }

    close() {
        this.#closed = true;
        this.#agent.destroy();
        for (const connection of this.#connections) connection.close();
    }
}

export const TUS = { 'upload-offset': 0, 'content-type': 'application/offset+octet-stream' };
