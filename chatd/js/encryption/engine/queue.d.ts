import type { Device } from './device.js';
export type QueuedEvent = {
    u: string;
    type: string;
    content: unknown;
};
/** @import { Device } from './device.js' */
/** @typedef {{u: string, type: string, content: unknown}} QueuedEvent */
export declare const VERIFICATION_MESSAGE = "parley.verification";
/**
 * Yields the pages of one of the user's devices, from a position to the end.
 * @param {Device} device
 * @param {string | undefined} id
 * @param {number} from
 * @returns {AsyncGenerator<{events: QueuedEvent[], next: number, one_time_keys: number, fallback: boolean}>}
 */
export declare function queuePages(device: Device, id: string | undefined, from: number): AsyncGenerator<{
    events: QueuedEvent[];
    next: number;
    one_time_keys: number;
    fallback: boolean;
}>;
/** @param {QueuedEvent[]} events */
export declare const olmEvents: (events: QueuedEvent[]) => QueuedEvent[];
/** @param {QueuedEvent[]} events */
export declare function toLibraryJson(events: QueuedEvent[]): string;
/**
 * Gives the library its messages in the order in which they were sent, because an Olm session keeps
 * only 40 skipped keys. Then replenishes the one-time keys.
 * @param {Device} device
 */
export declare function receive(device: Device): Promise<void>;
/**
 * Tells the library how many keys the server has left, so that it generates more.
 * @param {Device} device
 * @param {number} oneTimeKeys
 * @param {boolean} hasFallback
 */
export declare function reportKeyCounts({ machine }: Device, oneTimeKeys: number, hasFallback: boolean): Promise<void>;
