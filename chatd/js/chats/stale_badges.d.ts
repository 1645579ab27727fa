import type { Client } from '../client.js';
/** Lists in a chat's row the unread messages that are deleted or the user's own.
 * @param {Client} client @param {string} c */
export declare function findUncounted(client: Client, c: string): Promise<void>;
/**
 * Reads the replies that were seen in the main chat, unless an earlier one in their thread still
 * waits for the user.
 * @param {Client} client @param {string} c @param {{s: number, th: number}[]} replies
 */
export declare function readBroadcasts(client: Client, c: string, replies: {
    s: number;
    th: number;
}[]): Promise<void>;
