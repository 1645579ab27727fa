export declare class Drafts {
    store: import("./store.js").Store;
    /** @type {Map<string, string>} What found no room. */
    unkept: Map<string, string>;
    /** @param {import('./store.js').Store} store - the user's */
    constructor(store: import('./store.js').Store);
    /** @param {string} c @param {number} [th] - the message in whose thread it is; 0: none */
    get(c: string, th?: number): string;
    /** @param {string} c @param {number} th @param {string} text - '': there is none any more */
    set(c: string, th: number, text: string): void;
    /** @param {string} key */
    kept(key: string): {
        text: string;
        at: number;
    };
    makeRoom(): void;
}
