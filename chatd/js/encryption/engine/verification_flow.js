/* verification_flow.js -- one verification in which this tab takes part: its messages, its timeouts,
 * and what follows when it succeeds. */

import { publicKeyOf } from '../platform/ids.js';
import { required, VerificationMachine } from './verification_machine.js';

const TIMEOUT_MS = 10 * 60_000;
const ANSWER_TIMEOUT_MS = 60_000; // After accepting: the requester may have closed the page.
const REASONS = ['canceled', 'declined', 'mismatch', 'timeout', 'failed'];

/** By the library's cancellation code. @type {Record<string, string>} */
const REASON_OF_CODE = {
    'm.key_mismatch': 'mismatch',
    'm.mismatched_commitment': 'mismatch',
    'm.mismatched_sas': 'mismatch',
    'm.user_mismatch': 'mismatch',
    'm.timeout': 'timeout',
};

/**
 * @typedef {object} Message - the content of a to-device message of type parley.verification
 * @property {string} id - of the verification
 * @property {string} [from] - the sender's temporary device; absent when a request is declined
 * @property {string} [to] - the other side's, once it is known
 * @property {number} [n] - counts the sender's messages, because the queue may repeat some
 * @property {{name: string, expires: number}} [request] - expires: by the server's clock
 * @property {import('./verification_machine.js').PublicKeys} [keys]
 * @property {import('./verification_machine.js').ToDeviceEvent[]} [events]
 * @property {boolean} [unlocked] - the new device has stored the secrets
 * @property {string} [cancel] - one of REASONS
 *
 * @typedef {object} State
 * @property {string} id
 * @property {string} user - the other side
 * @property {'requested' | 'done' | import('./verification_machine.js').Progress['phase']} phase
 * @property {string} [name] - in `requested`: what the requesting device calls itself
 * @property {number} [expires] - in `requested`
 * @property {string} [qr]
 * @property {import('./verification_machine.js').Emoji[]} [emoji]
 * @property {string} [reason] - in `canceled`: one of REASONS, or 'elsewhere' if another tab or device took over
 *
 * @typedef {object} Host - what the engine provides
 * @property {string} user
 * @property {string} [deviceName]
 * @property {string} storeName
 * @property {(op: string, fields: object) => Promise<any>} request
 * @property {(what: string, detail: any) => void} notify
 * @property {(user: string, content: Message) => Promise<unknown>} send
 * @property {() => Promise<any>} exportSecrets - null while this device is locked
 * @property {(secrets: any) => Promise<unknown>} unlock
 * @property {(user: string, masterKey: string) => Promise<unknown>} markVerified
 */

export class Flow {
    /** @type {VerificationMachine | undefined} */
    #machine;
    /** @type {string | undefined} The other side's temporary device. */
    peerDevice;
    /** @type {any} */
    secrets = null;
    /** @type {Promise<unknown>} */
    queue = Promise.resolve();
    phase = 'waiting';
    sent = 0;
    received = 0;
    secretsSent = false;

    /** @param {Host} host @param {string} id @param {string} user - the other side */
    constructor(host, id, user) {
        this.host = host;
        this.id = id;
        this.user = user;
    }

    get machine() {
        return required(this.#machine, 'machine');
    }

    get ended() {
        return this.phase === 'done' || this.phase === 'canceled';
    }

    /** @param {number} ms */
    expireIn(ms) {
        clearTimeout(this.timer);
        this.timer = setTimeout(() => this.step(() => this.cancel('timeout')), ms);
    }

    /**
     * Runs one step after the earlier ones. Any error, such as a malformed key, cancels the flow.
     * @template T @param {() => Promise<T>} work @returns {Promise<T | undefined>}
     */
    step(work) {
        const run = async () => {
            try {
                if (this.ended) return undefined;
                const result = await work();
                if (!this.ended) await this.advance();
                return result;
            } catch {
                if (!this.ended) this.cancel('failed');
                return undefined;
            }
        };
        const result = this.queue.then(run);
        this.queue = result;
        return result;
    }

    /** @param {Omit<State, 'id' | 'user'>} state */
    report(state) {
        this.phase = state.phase;
        this.host.notify('verification', { id: this.id, user: this.user, ...state });
        if (!this.ended) return;
        clearTimeout(this.timer);
        this.#machine?.close();
        this.secrets = null;
    }

    /** @param {Partial<Message>} fields */
    send(fields) {
        const header = { id: this.id, from: this.#machine?.device, to: this.peerDevice };
        return this.host.send(this.user, { ...header, n: ++this.sent, ...fields });
    }

    /** @param {string} reason */
    async cancel(reason) {
        this.send({ cancel: reason }).catch(() => {}); // The other side then times out.
        this.report({ phase: 'canceled', reason });
    }

    /** @param {boolean} needsSecrets - false for a device that asks to be approved */
    async open(needsSecrets) {
        const { host } = this;
        const { users } = await host.request('keys.query', {
            users: { [host.user]: -1, [this.user]: -1 },
        });
        if (![host.user, this.user].every((user) => publicKeyOf(users[user]?.master_key)))
            throw new Error('a user has no valid identity');
        if (needsSecrets) this.secrets = await host.exportSecrets();
        if (needsSecrets && !this.secrets) throw new Error('this device is locked');
        const parties = { user: host.user, peer: this.user, identities: users };
        this.#machine = await VerificationMachine.create(parties);
        await this.machine.loadKeys();
        if (this.secrets) await this.machine.importIdentity(this.secrets);
    }

    /** @param {number} now - by the server's clock */
    async start(now) {
        this.expireIn(TIMEOUT_MS);
        await this.open(this.user !== this.host.user);
        const request = { name: this.host.deviceName ?? '', expires: now + TIMEOUT_MS };
        await this.send({ request, keys: this.machine.keys });
    }

    /** @param {Message} request */
    async accept({ from, keys, n = 0 }) {
        this.expireIn(ANSWER_TIMEOUT_MS);
        this.peerDevice = from;
        this.received = n;
        await this.open(true);
        await this.machine.meet(required(keys, 'device keys'));
        await this.machine.begin();
        await this.send({ keys: this.machine.keys, events: this.machine.outgoing.splice(0) });
    }

    /** @param {Message} message */
    async receive({ from, to, n = 0, keys, events, unlocked, cancel }) {
        const { machine } = this;
        if (from === machine.device) return; // Devices of one user share a queue.
        if (this.peerDevice !== undefined && from !== this.peerDevice) return;
        if (to !== undefined && to !== machine.device) {
            this.report({ phase: 'canceled', reason: 'elsewhere' });
        } else if (cancel !== undefined) {
            const reason = REASONS.includes(cancel) ? cancel : 'failed';
            // Passing it on closes the request on the devices that have not answered.
            if (this.peerDevice === undefined) await this.cancel(reason);
            else this.report({ phase: 'canceled', reason });
        } else if (n > this.received) {
            this.received = n;
            this.expireIn(TIMEOUT_MS);
            this.peerDevice = from;
            if (!machine.peerKeys) await machine.meet(required(keys, 'device keys'));
            await machine.receive(events ?? []);
            if (unlocked && this.secretsSent) this.report({ phase: 'done' });
        }
    }

    async advance() {
        const { machine, host } = this;
        const { code = '', ...progress } = await machine.advance();
        if (progress.phase === 'canceled') {
            await this.cancel(REASON_OF_CODE[code] ?? 'failed');
            return;
        }
        const verified = progress.phase === 'verified';
        const ownDevice = this.user === host.user;
        if (verified && ownDevice && this.secrets && !this.secretsSent) {
            await machine.sendSecrets(this.secrets);
            this.secretsSent = true;
        }
        if (machine.outgoing.length > 0) await this.send({ events: machine.outgoing.splice(0) });
        this.report(progress);
        if (verified && !ownDevice) await this.finishWithUser();
        else if (verified && !this.secrets) await this.finishAsNewDevice();
    }

    async finishWithUser() {
        const { peerMasterKey } = this.machine;
        if (peerMasterKey === null) return this.cancel('mismatch');
        await this.host.markVerified(this.user, peerMasterKey);
        return this.report({ phase: 'done' });
    }

    async finishAsNewDevice() {
        const secrets = this.machine.received;
        if (!secrets) return;
        if (!(await this.machine.areAuthentic(secrets))) {
            await this.cancel('mismatch');
            return;
        }
        await this.host.unlock(secrets);
        await this.send({ unlocked: true }).catch(() => {}); // This device is unlocked either way.
        this.report({ phase: 'done' });
    }

    /** @param {string} text @returns {Promise<boolean>} false for a code of something else */
    async scan(text) {
        const result = await this.machine.scan(text);
        if (result === 'mismatch') await this.cancel('mismatch');
        return result !== 'unrelated';
    }
}
