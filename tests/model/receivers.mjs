/* tests/model/receivers.mjs -- the servers that the product contacts: a push service, a mail
 * server, and one for outgoing webhooks, slash commands and link previews. They pass everything
 * that they receive to the watchdog.
 *
 * During an outage, push and webhook requests get no response. When it ends they fail with 503, so
 * each retry is known to leave the server after all steps up to then. */
import { once } from 'node:events';
import http from 'node:http';

import { Mailbox } from '../web/lib/mailbox.mjs';
import { Subscription } from '../web/lib/push_service.mjs';
import { FACT } from './rules.mjs';

const MAX_OUTAGE_MS = 3000; // After 10 s the server would give up and retry by itself.

export class Receivers {
    #endpoints = new Map(); // By path: {recipient, respond(body, reply)}.
    #held = null; // During an outage: the functions that fail the waiting requests.
    #failed = new Map(); // By delivery: the last step before its last failure.
    #joining = new Map(); // By address: takes the first email after a sign-up.
    #timer;
    mailboxes = new Map(); // By address: {user, entitled(), mails}.
    restarted = 0; // The last step before which both front-ends were stopped.

    static async open(run) {
        const receivers = new Receivers();
        receivers.run = run;
        receivers.server = http.createServer(async (request, reply) => {
            const body = await request.toArray().catch(() => null);
            if (body) receivers.#endpoints.get(request.url)(Buffer.concat(body), reply);
        });
        await once(receivers.server.listen(0, '127.0.0.1'), 'listening');
        receivers.mailbox = await Mailbox.open({
            closeTimeout: 1,
            onData: (stream, { envelope }, done) =>
                receivers.mailbox.take(stream, envelope, () => done(receivers.#takeMail())),
        });
        receivers.mailbox.server.on('error', () => {}); // A front-end was killed while it sent.
        return receivers;
    }

    /* Returns the URL of a new endpoint. */
    serve(respond) {
        const path = `/${this.#endpoints.size}`;
        this.#endpoints.set(path, respond);
        return `http://127.0.0.1:${this.server.address().port}${path}`;
    }

    /* Returns the fields for `push.add`. */
    subscribe(recipient) {
        const subscription = new Subscription(
            this.serve((body, reply) => {
                const notice = subscription.read(body);
                const facts = [FACT.event(notice.c, notice.s)];
                const output = {
                    channel: 'notifications',
                    text: JSON.stringify(notice),
                    facts,
                    isNotice: true,
                };
                this.#deliver(recipient, notice, output, reply);
            }),
        );
        const { endpoint, keys } = subscription.toJSON();
        return { endpoint, keys };
    }

    /* Returns the URL for an outgoing webhook. */
    relay(recipient) {
        return this.serve((body, reply) => {
            const { data } = JSON.parse(body);
            const output = { channel: 'outgoing webhooks', text: `${body}`, value: data };
            this.#deliver(recipient, data, output, reply);
        });
    }

    #deliver(recipient, { c, s }, output, reply) {
        const key = `${reply.req.url} ${c} ${s}`;
        const since = Math.max(this.restarted, this.#failed.get(key) ?? 0);
        if (this.#failed.has(key)) output.channel = `retried ${output.channel}`;
        this.run.watchdog.receive({ ...output, user: recipient.user, recipient, since });
        if (!this.#held) {
            recipient.received.add(FACT.event(c, s));
            reply.writeHead(201).end();
            return;
        }
        recipient.held = true;
        this.#held.push(() => {
            if (reply.destroyed) return;
            this.#failed.set(key, this.run.settled);
            reply.writeHead(503, { 'Retry-After': '1' }).end();
        });
    }

    /* Resolves when a sign-up's confirmation email arrives, which may be before its response. */
    firstMailTo(address) {
        const { promise, resolve } = Promise.withResolvers();
        this.#joining.set(address, () => (resolve(), this.#joining.delete(address)));
        return promise;
    }

    #takeMail() {
        const { to, text: encoded } = this.mailbox.mails.pop();
        const isQuoted = encoded.includes('Content-Transfer-Encoding: quoted-printable');
        const text = isQuoted ? encoded.replaceAll('=\r\n', '').replaceAll('=3D', '=') : encoded;
        if (this.#joining.get(to)?.()) return;
        const recipient = this.mailboxes.get(to);
        recipient.mails.push(text);
        const { user } = recipient;
        this.run.watchdog.receive({
            channel: 'email',
            isNotice: true,
            text,
            user,
            recipient,
            since: this.restarted,
        });
    }

    beginOutage() {
        this.#held ??= [];
        this.#timer ??= setTimeout(() => this.endOutage(), MAX_OUTAGE_MS);
    }

    endOutage() {
        clearTimeout(this.#timer);
        for (const fail of this.#held ?? []) fail();
        this.#held = this.#timer = null;
    }

    async close() {
        this.endOutage();
        this.server.closeAllConnections();
        this.server.close();
        await this.mailbox.close();
    }
}
