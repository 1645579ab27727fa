/**
 * @param {string} text
 * @param {string[]} users - those who may be meant
 * @param {(user: string) => string} nameOf
 * @param {Map<string, string>} chosen - users who were chosen, with their names: of several people
 *     with one name they are meant
 * @returns {string[]}
 */
export declare function mentionsIn(text: string, users: string[], nameOf: (user: string) => string, chosen?: Map<string, string>): string[];
/** Whether a text mentions everybody. @param {string} text */
export declare const mentionsAll: (text: string) => boolean;
/**
 * Whether an event mentions a user, alone or with everybody.
 * @param {{b?: any, ment?: string[]}} event @param {string} user
 */
export declare function mentions({ b, ment }: {
    b?: any;
    ment?: string[];
}, user: string): boolean;
/**
 * Whether each of the wanted words is the beginning of one of a name's, or the name's own.
 * @param {string} name @param {string} wanted
 */
export declare function namedLike(name: string, wanted: string): boolean;
