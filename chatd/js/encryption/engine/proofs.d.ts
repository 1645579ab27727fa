import type { Device } from './device.js';
import type { Identity } from './directory.js';
/** @param {string} user @param {string} c @param {string} session */
export declare const sessionStatement: (user: string, c: string, session: string) => string;
/** @param {string} c @param {string} user @param {string} masterKey */
export declare const addStatement: (c: string, user: string, masterKey: string) => string;
/** @param {string} user @param {unknown} ver @param {string} name @param {string} [entry] - none for a deletion */
export declare const secretStatement: (user: string, ver: unknown, name: string, entry?: string) => string;
/** @param {Device} device @param {string} statement @returns {Promise<string>} */
export declare function sign({ machine, user, secrets }: Device, statement: string): Promise<string>;
/** Returns the key that signed the statement, if any. @param {string[]} keys @param {string} proof @param {string} statement */
export declare function findSigner(keys: string[], proof: string, statement: string): Promise<string>;
/** All of a user's master keys, newest first. @param {Identity} identity */
export declare const keysOf: ({ seen, earlier }: Identity) => string[];
/**
 * Returns the master key with which the sender claimed a room key, if any. A valid proof is
 * verified once per room key.
 * @param {Device} device
 * @param {Identity} sender
 * @param {string} proof
 * @param {string} statement
 */
export declare function sessionSigner({ signers }: Device, sender: Identity, proof: string, statement: string): Promise<string>;
