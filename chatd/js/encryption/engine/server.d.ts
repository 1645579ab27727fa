import { EncryptionError } from '../platform/errors.js';
/** The most JSON that one request carries; a frame has 64 KiB. */
export declare const REQUEST_BYTES_MAX: number;
export type Request = (op: string, fields: object) => Promise<any>;
/** @typedef {(op: string, fields: object) => Promise<any>} Request */
/** @param {string} op @param {string} why */
export declare const offlineError: (op: string, why: string) => EncryptionError;
/** A circuit breaker: after one task has waited in vain, those queued behind it do not wait too. */
export declare class Server {
    #private;
    /** @param {Request} request */
    constructor(request: Request);
    reconnected(): void;
    /** @type {Request} */
    request(op: string, fields: object): Promise<any>;
}
/**
 * Runs an operation that takes a map by user, and names in `rest` the users that did not fit into
 * its answer. Ignores anything about users that were not requested.
 * @param {{request: Request}} device
 * @param {'keys.query' | 'keys.claim'} op
 * @param {Map<string, unknown>} wanted
 * @param {object} [fields]
 * @returns {Promise<Map<string, any>>}
 */
export declare function requestByUser(device: {
    request: Request;
}, op: 'keys.query' | 'keys.claim', wanted: Map<string, unknown>, fields?: object): Promise<Map<string, any>>;
