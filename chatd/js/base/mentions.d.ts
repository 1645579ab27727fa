export type Lookup<Target> = (typed: string) => Target | undefined;
/**
 * Returns a lookup of all that have a name. The exact spelling wins, and then the lowest rank.
 * @template Target
 * @param {[name: string, target: Target, rank?: number][]} entries
 * @returns {Lookup<Target[]>}
 */
export declare function byName<Target>(entries: [name: string, target: Target, rank?: number][]): Lookup<Target[]>;
/** Looks up the words that mention a whole channel. */
export declare const groupMention: Lookup<string[]>;
/**
 * Returns a lookup of the users that a name means. A user is known by id and by name, and also by
 * first name if no other user has it.
 * @param {string[]} users
 * @param {(user: string) => string} nameOf
 * @param {Map<string, string>} chosen - the names of users who were picked from the suggestions.
 *     Such a name means only them.
 * @returns {Lookup<string[]>}
 */
export declare function usersByName(users: string[], nameOf: (user: string) => string, chosen?: Map<string, string>): Lookup<string[]>;
/**
 * Finds the longest known name after each sign. Where no name follows, the reference is the next
 * word, and has no target.
 * @template Target
 * @param {string} text
 * @param {'@' | '#'} sign
 * @param {Lookup<Target>} lookup
 * @returns {{from: number, to: number, target?: Target}[]} `from` is the index of the sign
 */
export declare function referencesIn<Target>(text: string, sign: '@' | '#', lookup: Lookup<Target>): {
    from: number;
    to: number;
    target?: Target;
}[];
/**
 * Whether an event mentions a user, by name, in a user group or with everybody.
 * @param {{b?: any, ment?: string[], ment_users?: string[]}} event @param {string} user
 */
export declare function mentions({ b, ment, ment_users }: {
    b?: any;
    ment?: string[];
    ment_users?: string[];
}, user: string): boolean;
