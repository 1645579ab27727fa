/* verification_machine.js -- the library's emoji and QR code verification, on a temporary device.
 *
 * The library keeps a verification only in memory, and the engine reopens its machine whenever
 * another tab has used the store. So each verification has an in-memory machine of its own, whose
 * device is never published or signed. The two sides exchange its keys with their first messages,
 * and the emoji or the QR code authenticate those keys and the master keys. */

import { randomId } from '../../base/ids.js';
import { matrixId } from '../platform/ids.js';
import { sdk } from '../platform/library.js';

/** @import * as Sdk from '@matrix-org/matrix-sdk-crypto-wasm' */

const SECRETS_EVENT = 'parley.secrets';
const VERIFICATION_EVENT = /^m\.key\.verification\./;
const QR_PREFIX = 'parley-verify:';
const CROSS_SIGNING_KEYS = ['master_key', 'self_signing_key', 'user_signing_key'];

/**
 * @typedef {{type: string, content: any}} ToDeviceEvent
 * @typedef {{device: any, oneTimeKey: any}} PublicKeys - of a temporary device, in the library's JSON
 * @typedef {{symbol: string, description: string}} Emoji
 *
 * @typedef {object} Parties
 * @property {string} user
 * @property {string} peer - the other side's user; the same one when a new device is approved
 * @property {Record<string, any>} identities - the `users` of keys.query
 *
 * @typedef {object} Progress
 * @property {'waiting' | 'ready' | 'starting' | 'emoji' | 'scanned' | 'confirmed' | 'verified' | 'canceled'} phase
 * @property {string} [qr] - in `ready`: the text of the code to show
 * @property {Emoji[]} [emoji] - in `emoji`
 * @property {string} [code] - in `canceled`: the library's reason
 */

function methods() {
    const { SasV1, QrCodeShowV1, QrCodeScanV1, ReciprocateV1 } = sdk.VerificationMethod;
    return [SasV1, QrCodeShowV1, QrCodeScanV1, ReciprocateV1];
}

/** @param {string} text @returns {Sdk.QrCodeScan | null} */
function parseQr(text) {
    try {
        if (!text.startsWith(QR_PREFIX)) return null;
        const bytes = atob(text.slice(QR_PREFIX.length));
        return sdk.QrCodeScan.fromBytes(Uint8ClampedArray.from(bytes, (c) => c.charCodeAt(0)));
    } catch {
        return null;
    }
}

/** @template T @param {T | null | undefined} value @param {string} what @returns {T} */
export function required(value, what) {
    if (value === null || value === undefined) throw new Error(`the verification has no ${what}`);
    return value;
}

export class VerificationMachine {
    /** @type {PublicKeys | null} */
    peerKeys = null;
    /** @type {ToDeviceEvent[]} What the other side must be sent. */
    outgoing = [];
    /** @type {Sdk.VerificationRequest | undefined} */
    request;
    /** @type {Sdk.Sas | Sdk.Qr | undefined} The request forgets it when it ends. */
    method;
    /** @type {string | undefined} */
    qr;
    /** @type {any} The secrets that the other side has sent. */
    received = null;
    /** @type {string | null} The other user's master key, once the library has verified it. */
    peerMasterKey = null;

    /** @param {Parties} parties */
    static async create(parties) {
        const user = new sdk.UserId(matrixId(parties.user));
        const machine = await sdk.OlmMachine.initialize(user, new sdk.DeviceId(randomId(8)));
        const requests = await machine.outgoingRequests();
        const upload = requests.find(({ type }) => type === sdk.RequestType.KeysUpload);
        const { device_keys: device, one_time_keys: all } = JSON.parse(
            required(upload, 'keys').body,
        );
        const oneTimeKey = Object.fromEntries(Object.entries(all).slice(0, 1));
        return new VerificationMachine(parties, machine, { device, oneTimeKey });
    }

    /** @param {Parties} parties @param {Sdk.OlmMachine} machine @param {PublicKeys} keys */
    constructor({ user, peer, identities }, machine, keys) {
        this.user = user;
        this.peer = peer;
        this.identities = identities;
        this.machine = machine;
        this.keys = keys;
        /** @type {string} */
        this.device = keys.device.device_id;
    }

    close() {
        this.request?.free();
        this.method?.free();
        this.machine.close();
    }

    /** The library throws unless these are the private keys of the identity that it knows. @param {any} secrets */
    async importIdentity(secrets) {
        const keys = CROSS_SIGNING_KEYS.map((name) => secrets.cross_signing[name]);
        if (!keys.every((key) => typeof key === 'string')) throw new Error('a key is missing');
        await this.machine.importCrossSigningKeys(keys[0], keys[1], keys[2]);
    }

    /** Gives the library both identities and the temporary devices, as the answer to a key query. */
    async loadKeys() {
        const users = [...new Set([this.user, this.peer])];
        /** @param {(user: string) => any} valueOf */
        const byUser = (valueOf) => Object.fromEntries(users.map((u) => [matrixId(u), valueOf(u)]));
        /** @type {Record<string, any>} */
        const answer = { device_keys: byUser(() => ({})) };
        for (const name of CROSS_SIGNING_KEYS)
            answer[`${name}s`] = byUser((user) => this.identities[user]?.[name]);
        const peerDevice = this.peerKeys?.device;
        if (peerDevice) answer.device_keys[matrixId(this.peer)][peerDevice.device_id] = peerDevice;
        answer.device_keys[matrixId(this.user)][this.device] = this.keys.device;
        const userIds = () => users.map((user) => new sdk.UserId(matrixId(user)));
        await this.machine.updateTrackedUsers(userIds());
        const { id, type } = this.machine.queryKeysForUsers(userIds());
        await this.machine.markRequestAsSent(id, type, JSON.stringify(answer));
    }

    /** @param {PublicKeys} keys - of the other side's temporary device */
    async meet(keys) {
        // The library's bindings do not check types: a number here would corrupt their memory.
        if (typeof keys.device.device_id !== 'string') throw new Error('malformed device keys');
        this.peerKeys = keys;
        await this.loadKeys();
    }

    peerId() {
        return new sdk.UserId(matrixId(this.peer));
    }

    async peerDevice() {
        const id = new sdk.DeviceId(required(this.peerKeys, 'peer').device.device_id);
        return required(await this.machine.getDevice(this.peerId(), id), 'valid device keys');
    }

    /** The side that accepted begins the library's exchange, as it knows both devices first. */
    async begin() {
        const [request, message] = (await this.peerDevice()).requestVerification(methods());
        this.request = request;
        await this.take(message);
    }

    /** @param {ToDeviceEvent[]} events */
    async receive(events) {
        const sender = matrixId(this.peer);
        const withSender = events.map(({ type, content }) => {
            // The library ignores a request if the two devices' clocks differ by minutes.
            const now = type === 'm.key.verification.request' ? { timestamp: Date.now() } : {};
            return { sender, type, content: { ...content, ...now } };
        });
        const json = JSON.stringify(withSender);
        const lists = new sdk.DeviceLists();
        for (const event of await this.machine.receiveSyncChangesMsc4186(json, lists, new Map())) {
            if (event.type !== sdk.ProcessedToDeviceEventType.Decrypted) continue;
            const { type, content } = JSON.parse(event.rawEvent);
            if (type === SECRETS_EVENT) this.received = content;
        }
        if (this.request) return;
        [this.request] = this.machine.getVerificationRequests(this.peerId());
        await this.take(this.request?.acceptWithMethods(methods()));
    }

    /** Handles a request of the library in place of a server. @param {any} request */
    async take(request) {
        const { ToDevice, SignatureUpload } = sdk.RequestType;
        if (request?.type !== ToDevice && request?.type !== SignatureUpload) return;
        const body = JSON.parse(request.body);
        const peer = matrixId(this.peer);
        if (request.type === SignatureUpload) {
            /** @type {any[]} */
            const signed = Object.values(body[peer] ?? {});
            const master = signed.find(({ usage }) => usage?.includes('master'));
            if (master) [this.peerMasterKey] = Object.values(master.keys);
        } else if (VERIFICATION_EVENT.test(request.event_type)) {
            const [content] = Object.values(body.messages[peer]);
            this.outgoing.push({ type: request.event_type, content });
        }
        if (request.id) await this.machine.markRequestAsSent(request.id, request.type, '{}');
    }

    async startEmoji() {
        const [, message] = (await this.request?.startSas()) ?? [];
        await this.take(message);
    }

    /** @param {string} text @returns {Promise<'scanned' | 'unrelated' | 'mismatch'>} */
    async scan(text) {
        const scan = parseQr(text);
        if (!scan || !this.request) return 'unrelated';
        try {
            await this.take((await this.request.scanQrCode(scan)).reciprocate());
            return 'scanned';
        } catch (error) {
            return /flow.?id/i.test(String(error)) ? 'unrelated' : 'mismatch';
        }
    }

    /** The user says that the emoji match, or that the other side has scanned the code. */
    async confirm() {
        const { method } = this;
        const messages =
            method instanceof sdk.Sas ? await method.confirm() : [method?.confirmScanning()];
        for (const message of messages) await this.take(message);
    }

    /** Takes the steps that need no user, and reports where that leads. @returns {Promise<Progress>} */
    async advance() {
        const { request } = this;
        if (!request) return { phase: 'waiting' };
        if (request.phase() === sdk.VerificationRequestPhase.Ready) {
            const bytes = (await request.generateQrCode())?.toBytes();
            if (bytes) this.qr = QR_PREFIX + btoa(String.fromCharCode(...bytes));
        }
        const current = request.getVerification();
        if (current) {
            this.method?.free();
            this.method = current;
        }
        const { method } = this;
        if (method instanceof sdk.Sas) await this.take(method.accept());
        for (const due of await this.machine.outgoingRequests()) await this.take(due);
        return this.progress(request);
    }

    /** @param {Sdk.VerificationRequest} request @returns {Progress} */
    progress(request) {
        const { method } = this;
        const canceled = method?.cancelInfo() ?? request.cancelInfo;
        if (canceled) return { phase: 'canceled', code: canceled.cancelCode() };
        if (method?.isDone()) return { phase: 'verified' };
        if (method instanceof sdk.Sas) {
            if (method.haveWeConfirmed()) return { phase: 'confirmed' };
            const emoji = method
                .emoji()
                ?.map(({ symbol, description }) => ({ symbol, description }));
            return emoji ? { phase: 'emoji', emoji } : { phase: 'starting' };
        }
        if (method?.hasBeenConfirmed() || method?.reciprocated()) return { phase: 'confirmed' };
        if (method?.hasBeenScanned()) return { phase: 'scanned' };
        return method || request.isReady() ? { phase: 'ready', qr: this.qr } : { phase: 'waiting' };
    }

    /** Encrypts the user's secrets for their new device. @param {any} secrets */
    async sendSecrets(secrets) {
        const device = await this.peerDevice();
        if (this.peer !== this.user || !device.isVerified())
            throw new Error('the new device was not verified');
        const claim = await this.machine.getMissingSessions([this.peerId()]);
        const { id, type } = required(claim, 'key claim');
        const { device: keys, oneTimeKey } = required(this.peerKeys, 'peer');
        const claimed = { [matrixId(this.user)]: { [keys.device_id]: oneTimeKey } };
        await this.machine.markRequestAsSent(id, type, JSON.stringify({ one_time_keys: claimed }));
        const strategy = sdk.CollectStrategy.allDevices();
        const content = await device.encryptToDeviceEvent(SECRETS_EVENT, secrets, strategy);
        this.outgoing.push({ type: 'm.room.encrypted', content: JSON.parse(content) });
    }

    /**
     * A QR code authenticates only the master key to a new device, so the secrets that it receives
     * count because they contain that key's private half.
     * @param {any} secrets
     */
    async areAuthentic(secrets) {
        const identity = await this.machine.getIdentity(this.peerId());
        if (!identity?.isVerified()) return false;
        return this.importIdentity(secrets).then(
            () => true,
            () => false,
        );
    }
}
