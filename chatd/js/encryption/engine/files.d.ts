/** `info` has the key and the hash, and must only be sent encrypted. @param {ArrayBuffer | Uint8Array} bytes */
export declare function encryptFile(bytes: ArrayBuffer | Uint8Array): Promise<{
    bytes: Uint8Array<ArrayBufferLike>;
    info: any;
}>;
/** @param {ArrayBuffer | Uint8Array} bytes @param {unknown} info */
export declare function decryptFile(bytes: ArrayBuffer | Uint8Array, info: unknown): Promise<Uint8Array<ArrayBufferLike>>;
