/* tests/model/connection.mjs -- a client's WebSocket or event stream, with what it has received. */
import { createInterface } from 'node:readline';

import WebSocket from 'ws';

import { FACT } from './rules.mjs';

const LOST = { code: 0, text: '' };

/* JSON.stringify cannot write a number in a chosen notation, so "raw:..." stands for raw JSON. */
export const encode = (value) => JSON.stringify(value).replace(/"raw:([^"]*)"/g, '$1');

export function authHeaders(deployment, client) {
    const headers = { Origin: deployment.origin(), 'Parley-Device': client.device };
    if (client.cookie) return { ...headers, Cookie: client.cookie };
    return { ...headers, Authorization: `Bearer ${client.token}` };
}

export class Connection {
    #waiting = new Map(); // By request id.
    #requests = 0;
    closed = false;
    following = new Set(); // Chat ids.
    events = new Map(); // The pushed events, by FACT.event.
    inbox = new Map(); // The latest pushed entries, by chat id.
    presence = new Map(); // By user id.
    notes = [];

    constructor(run, client, front, isStream) {
        Object.assign(this, { run, client, front, isStream, user: client.user });
        this.since = run.settled;
    }

    entitled() {
        return this.client.valid;
    }

    /* Resolves to the reply to `hello`, in the same form as request(). */
    async hello(fields) {
        const { deployment } = this.run;
        const headers = authHeaders(deployment, this.client);
        if (this.isStream) return this.#openStream(headers, fields);
        delete headers.Authorization;
        const url = `${deployment.origin(this.front).replace('http', 'ws')}/ws`;
        this.socket = new WebSocket(url, 'parley.v1', { headers });
        this.socket.on('error', () => {}); // A close event follows.
        this.socket.on('message', (data) => `${data}`.split('\n').forEach((l) => this.#hear(l)));
        this.socket.on('close', (code) => this.#end(code));
        await new Promise((resolve) => this.socket.once('open', resolve).once('close', resolve));
        const { token: tok, device: dev } = this.client;
        return this.request('hello', { v: [1, 1], tok, dev, ...fields });
    }

    async #openStream(headers, fields) {
        const { deployment } = this.run;
        const response = await deployment.open(
            this.front,
            'POST',
            '/v1/stream',
            headers,
            encode(fields),
        );
        this.stream = response?.on('error', () => {}).on('close', () => this.#end());
        if (response?.statusCode !== 200) {
            this.close();
            return { ...LOST, code: response?.statusCode ?? 0 };
        }
        const lines = createInterface({ input: response }).on('error', () => {});
        lines.on('line', (line) => line.startsWith('data: ') && this.#hear(line.slice(6)));
        return new Promise((resolve) => this.#waiting.set('hello', { resolve, since: this.since }));
    }

    /* Resolves to {code, text, value}. The code 0 means that the outcome is unknown. */
    request(op, fields) {
        if (this.closed) return this.#lost();
        this.socket.send(encode({ i: ++this.#requests, [op]: fields }));
        const since = this.run.settled;
        return new Promise((resolve) => this.#waiting.set(this.#requests, { resolve, since }));
    }

    #lost() {
        return this.closeCode === 4501 ? { code: 401, text: 'closed with 4501' } : LOST;
    }

    #hear(text) {
        const message = JSON.parse(text);
        const { ok, err } = message;
        if (!ok && !err) return this.tracked && this.#hearPush(text, message);
        // The server does not push the entries that it has just returned.
        if (Array.isArray(ok?.chats)) for (const entry of ok.chats) this.inbox.set(entry.c, entry);
        const id = this.isStream ? 'hello' : message.i;
        const { resolve, since } = this.#waiting.get(id) ?? {};
        this.#waiting.delete(id);
        // Whatever follows this reply left the server after the request was sent.
        this.since = since ?? this.since;
        return resolve?.({ code: ok ? 200 : err.code, value: ok ?? err, text });
    }

    #hearPush(text, value) {
        const { ev, inbox, mark, note, call, closed, pres } = value;
        if (ev) this.events.set(FACT.event(ev.c, ev.s), ev);
        if (note) this.notes.push(text);
        if (pres) this.presence.set(pres.u, pres);
        if (closed) this.following.delete(closed.c);
        for (const entry of inbox?.chats ?? []) this.inbox.set(entry.c, entry);
        const about = [ev, mark, note, call, ...(inbox?.chats ?? [])].filter(Boolean);
        this.run.watchdog.receive({
            channel: this.isStream ? 'event streams' : `${Object.keys(value)[0]} pushes`,
            facts: about.map(({ c }) => FACT.chat(c)),
            ...{ text, value, user: this.user, recipient: this, since: this.since },
        });
    }

    #end(code) {
        this.closed = true;
        this.closeCode ??= code;
        for (const { resolve } of this.#waiting.values()) resolve(this.#lost());
        this.#waiting.clear();
    }

    close() {
        this.socket?.terminate();
        this.stream?.destroy();
        this.#end();
    }
}
