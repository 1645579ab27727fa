import type { Device } from './device.js';
/** Whether the current identity's backup has refused keys. @param {Device['record']} record */
export declare const isBackupFull: ({ backupFull, signedBy }: Device['record']) => boolean;
/**
 * Uploads every room key that the backup does not have yet. A full backup is not an error, because
 * the dehydrated device must still be replaced, or the user would stop getting new keys.
 * @param {Device} device
 */
export declare function backUp(device: Device): Promise<void>;
/** Fetches the keys of these sessions. @param {Device} device @param {string} c @param {string[]} sessions */
export declare function restoreSessions(device: Device, c: string, sessions: string[]): Promise<void>;
/** Fetches all keys of one chat, or of all chats. @param {Device} device @param {string} [c] */
export declare function restoreAll(device: Device, c?: string): Promise<void>;
