import { sdk } from '../platform/library.js';
import type { Device } from './device.js';
/** @import { Device } from './device.js' */
/** The only type of to-device message that the library sends or receives. */
export declare const OLM_MESSAGE = "m.room.encrypted";
export declare const ONE_TIME_KEY = "signed_curve25519";
/** Sends what the library has queued. Returns whether that included an upload. @param {Device} device */
export declare function sendQueued(device: Device): Promise<boolean>;
/** Starts an Olm session with each device of these users that has none. @param {Device} device @param {string[]} users */
export declare function startOlmSessions(device: Device, users: string[]): Promise<void>;
/**
 * Appends messages to their addressees' key queues, and resolves when all are stored. Returns the
 * users whom the server skipped because their queue is full. A chat goes on without them.
 * @param {Device} device
 * @param {string} type
 * @param {[string, Record<string, unknown>][]} messages - by user, then by device or "*"
 * @param {(users: string[]) => void} [onSent]
 */
export declare function sendMessages(device: Device, type: string, messages: [string, Record<string, unknown>][], onSent?: (users: string[]) => void): Promise<string[]>;
/** Leaves out notices that a key was withheld, since nothing reads them. @param {sdk.ToDeviceRequest} request */
export declare function olmMessagesOf(request: sdk.ToDeviceRequest): [string, any][];
/**
 * @param {Device} device
 * @param {sdk.ToDeviceRequest} request
 * @param {(users: string[]) => void} [onSent]
 */
export declare function sendToDevices(device: Device, request: sdk.ToDeviceRequest, onSent?: (users: string[]) => void): Promise<void>;
/** Publishes signatures, and fetches the keys that they are on. @param {Device} device @param {sdk.SignatureUploadRequest} request */
export declare function sendSignatures(device: Device, request: sdk.SignatureUploadRequest): Promise<void>;
