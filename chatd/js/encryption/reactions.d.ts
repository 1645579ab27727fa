/** Returns 96 characters of base64, or the emoji if there is no id. @param {unknown} emoji @param {string | undefined} id */
export declare function wrapEmoji(emoji: unknown, id: string | undefined): Promise<string>;
/**
 * Returns the emoji, or undefined if it was not wrapped for this message.
 * @param {any} wrapped
 * @param {string | undefined} id
 */
export declare function unwrapEmoji(wrapped: any, id: string | undefined): Promise<string>;
