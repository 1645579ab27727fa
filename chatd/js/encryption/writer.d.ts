export type Plain = {
    k: string;
    re?: number;
    th?: number;
    ment?: string[];
    b?: any;
    media?: any[];
    messageId?: string;
    target?: string;
};
export type Wire = {
    roster: number;
    b: any;
    ment?: string[];
    media?: {
        id: string;
    }[];
};
export type Encrypted = {
    wire: Wire;
    messageId?: string;
};
export declare class Writer {
    keys: import("./keys.js").Keys;
    reader: import("./reader.js").Reader;
    /** @param {import('./keys.js').Keys} keys @param {import('./reader.js').Reader} reader */
    constructor(keys: import('./keys.js').Keys, reader: import('./reader.js').Reader);
    /** @param {string} c @param {Plain} plain @returns {Promise<Encrypted>} */
    encrypt(c: string, plain: Plain): Promise<Encrypted>;
    /** @param {string} c @param {Plain} plain @returns {Promise<Encrypted>} */
    encryptOnce(c: string, plain: Plain): Promise<Encrypted>;
    /** The id of the message that an edit or a reaction changes. @param {string} c @param {number} s */
    targetOf(c: string, s: number): Promise<string>;
}
