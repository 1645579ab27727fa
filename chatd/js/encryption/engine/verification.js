/* verification.js -- approving a new device and verifying another user, by emoji or QR code.
 *
 * Every message goes to all devices of the other side, through the key queue, and on to all of
 * their tabs. The first tab to accept a request gets it, and the others drop it when they see the
 * answer. Views follow a verification through notify('verification', State). */

import { randomId } from '../../base/ids.js';
import { Flow } from './verification_flow.js';

/** @import { Host, Message } from './verification_flow.js' */

const REQUESTS_MAX = 20;
const NAME_MAX = 100;

export class Verification {
    /** @type {Flow | null} */
    flow = null;
    /** @type {Map<string, Message>} The newest unanswered request of each user. */
    requests = new Map();

    /** @param {Host} host */
    constructor(host) {
        this.host = host;
        this.tabs = new BroadcastChannel(`${host.storeName} verification`);
        this.tabs.onmessage = ({ data }) => this.dispatch(data);
        /** @type {any} */ (this.tabs).unref?.(); // In Node it would keep the process alive.
    }

    close() {
        this.tabs.close();
        const { flow } = this;
        flow?.step(async () => flow.report({ phase: 'canceled', reason: 'canceled' }));
    }

    /** Takes messages that this tab has read from the key queue. @param {{u: string, content: any}[]} events */
    receive(events) {
        if (events.length === 0) return;
        this.tabs.postMessage(events);
        this.dispatch(events);
    }

    /** @param {{u: string, content: any}[]} events */
    dispatch(events) {
        const before = new Set(this.requests.values());
        for (const { u, content } of events) {
            if (typeof content?.id !== 'string') continue;
            const { flow } = this;
            if (flow && flow.id === content.id && flow.user === u)
                flow.step(() => flow.receive(content));
            else if (content.request) this.addRequest(u, content);
            else if (this.requests.get(u)?.id === content.id) this.dropRequest(u);
        }
        // Only now, so that a request that was withdrawn while we were away is never shown.
        for (const [user, message] of this.requests) {
            const { id, request } = message;
            if (!request || before.has(message)) continue;
            const name = typeof request.name === 'string' ? request.name.slice(0, NAME_MAX) : '';
            const expires = Number.isFinite(request.expires) ? request.expires : 0;
            this.host.notify('verification', { id, user, phase: 'requested', name, expires });
        }
    }

    /** @param {string} user @param {Message} message */
    addRequest(user, message) {
        if (this.requests.get(user)?.id === message.id) return;
        if (this.requests.has(user)) this.dropRequest(user);
        if (this.requests.size >= REQUESTS_MAX) this.dropRequest([...this.requests.keys()][0]);
        this.requests.set(user, message);
    }

    /** @param {string} user */
    dropRequest(user) {
        const id = this.requests.get(user)?.id;
        this.requests.delete(user);
        this.host.notify('verification', { id, user, phase: 'canceled', reason: 'elsewhere' });
    }

    /** A tab runs one verification at a time. @param {string} id @param {string} user */
    newFlow(id, user) {
        const old = this.flow;
        old?.step(() => old.cancel('canceled'));
        return (this.flow = new Flow(this.host, id, user));
    }

    /**
     * Runs a step in the phases that allow it: a click may arrive after the flow has moved on.
     * @template T @param {string} id @param {string[] | null} phases @param {(flow: Flow) => Promise<T>} work
     */
    async inFlow(id, phases, work) {
        const { flow } = this;
        if (flow?.id !== id) return undefined;
        return flow.step(async () =>
            (phases?.includes(flow.phase) ?? true) ? work(flow) : undefined,
        );
    }

    /** What views may call, as engine.verify(method, ...args). */
    methods = {
        /**
         * Asks another user to verify, or with one's own id asks the other devices for approval.
         * @param {{id?: string, user: string, now?: number}} request - now: by the server's clock
         */
        start: async ({ id = randomId(), user, now = Date.now() }) => {
            const flow = this.newFlow(id, user);
            await flow.step(() => flow.start(now));
            return id;
        },
        /** @param {{id: string, user: string}} request */
        accept: async ({ id, user }) => {
            const request = this.requests.get(user);
            if (request?.id !== id) {
                const state = { id, user, phase: 'canceled', reason: 'elsewhere' };
                this.host.notify('verification', state);
                return;
            }
            this.requests.delete(user);
            const flow = this.newFlow(id, user);
            await flow.step(() => flow.accept(request));
        },
        /** @param {{id: string, user: string}} request */
        decline: async ({ id, user }) => {
            if (this.requests.get(user)?.id !== id) return;
            this.dropRequest(user);
            await this.host.send(user, { id, cancel: 'declined' });
        },
        /** @param {string} id */
        startEmoji: (id) => this.inFlow(id, ['ready'], (flow) => flow.machine.startEmoji()),
        /** @param {string} id @param {string} text */
        scan: (id, text) => this.inFlow(id, ['ready'], (flow) => flow.scan(text)),
        /** @param {string} id */
        confirm: (id) => this.inFlow(id, ['emoji', 'scanned'], (flow) => flow.machine.confirm()),
        /** @param {string} id */
        mismatch: (id) => this.inFlow(id, null, (flow) => flow.cancel('mismatch')),
        /** @param {string} id */
        cancel: (id) => this.inFlow(id, null, (flow) => flow.cancel('canceled')),
    };

    /** @param {string} method @param {any[]} args @returns {Promise<any>} */
    async call(method, args) {
        if (!Object.hasOwn(this.methods, method))
            throw new Error(`unknown verification method: ${method}`);
        return /** @type {any} */ (this.methods)[method](...args);
    }
}
