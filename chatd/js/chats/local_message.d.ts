/**
 * Returns the message with its latest edit, null if it is deleted, or undefined if the device lacks it.
 * @param {import('../client.js').Client} client @param {string} c @param {number} s
 */
export declare function localMessage(client: import('../client.js').Client, c: string, s: number): Promise<any>;
