import { sdk } from '../platform/library.js';
import type * as Sdk from '@matrix-org/matrix-sdk-crypto-wasm';
export type ToDeviceEvent = {
    type: string;
    content: any;
};
export type PublicKeys = {
    device: any;
    oneTimeKey: any;
};
export type Emoji = {
    symbol: string;
    description: string;
};
export type Parties = {
    user: string;
    /**
     * - the other side's user; the same one when a new device is approved
     */
    peer: string;
    /**
     * - the `users` of keys.query
     */
    identities: Record<string, any>;
};
export type Progress = {
    phase: 'waiting' | 'ready' | 'starting' | 'emoji' | 'scanned' | 'confirmed' | 'verified' | 'canceled';
    /**
     * - in `ready`: the text of the code to show
     */
    qr?: string;
    /**
     * - in `emoji`
     */
    emoji?: Emoji[];
    /**
     * - in `canceled`: the library's reason
     */
    code?: string;
};
/** @template T @param {T | null | undefined} value @param {string} what @returns {T} */
export declare function required<T>(value: T | null | undefined, what: string): T;
export declare class VerificationMachine {
    user: string;
    peer: string;
    identities: Record<string, any>;
    machine: sdk.OlmMachine;
    keys: PublicKeys;
    /** @type {string} */
    device: string;
    /** @type {PublicKeys | null} */
    peerKeys: PublicKeys | null;
    /** @type {ToDeviceEvent[]} What the other side must be sent. */
    outgoing: ToDeviceEvent[];
    /** @type {Sdk.VerificationRequest | undefined} */
    request: Sdk.VerificationRequest | undefined;
    /** @type {Sdk.Sas | Sdk.Qr | undefined} The request forgets it when it ends. */
    method: Sdk.Sas | Sdk.Qr | undefined;
    /** @type {string | undefined} */
    qr: string | undefined;
    /** @type {any} The secrets that the other side has sent. */
    received: any;
    /** @type {string | null} The other user's master key, once the library has verified it. */
    peerMasterKey: string | null;
    /** @param {Parties} parties */
    static create(parties: Parties): Promise<VerificationMachine>;
    /** @param {Parties} parties @param {Sdk.OlmMachine} machine @param {PublicKeys} keys */
    constructor({ user, peer, identities }: Parties, machine: Sdk.OlmMachine, keys: PublicKeys);
    close(): void;
    /** The library throws unless these are the private keys of the identity that it knows. @param {any} secrets */
    importIdentity(secrets: any): Promise<void>;
    /** Gives the library both identities and the temporary devices, as the answer to a key query. */
    loadKeys(): Promise<void>;
    /** @param {PublicKeys} keys - of the other side's temporary device */
    meet(keys: PublicKeys): Promise<void>;
    peerId(): sdk.UserId;
    peerDevice(): Promise<sdk.Device>;
    /** The side that accepted begins the library's exchange, as it knows both devices first. */
    begin(): Promise<void>;
    /** @param {ToDeviceEvent[]} events */
    receive(events: ToDeviceEvent[]): Promise<void>;
    /** Handles a request of the library in place of a server. @param {any} request */
    take(request: any): Promise<void>;
    startEmoji(): Promise<void>;
    /** @param {string} text @returns {Promise<'scanned' | 'unrelated' | 'mismatch'>} */
    scan(text: string): Promise<'scanned' | 'unrelated' | 'mismatch'>;
    /** The user says that the emoji match, or that the other side has scanned the code. */
    confirm(): Promise<void>;
    /** Takes the steps that need no user, and reports where that leads. @returns {Promise<Progress>} */
    advance(): Promise<Progress>;
    /** @param {Sdk.VerificationRequest} request @returns {Progress} */
    progress(request: Sdk.VerificationRequest): Progress;
    /** Encrypts the user's secrets for their new device. @param {any} secrets */
    sendSecrets(secrets: any): Promise<void>;
    /**
     * A QR code authenticates only the master key to a new device, so the secrets that it receives
     * count because they contain that key's private half.
     * @param {any} secrets
     */
    areAuthentic(secrets: any): Promise<boolean>;
}
