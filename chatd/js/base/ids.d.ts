export declare function isUser(text: any): boolean;
/**
 * The id just before another one in the order of lists: what comes next there is the other one, if it
 * is in the list. undefined: it is the first of all.
 * @param {string} user
 */
export declare function idBefore(user: string): string;
export declare function isAccount(user: any): boolean;
/** Whether the user is a program. @param {string} user */
export declare function isBot(user: string): boolean;
export declare function isChat(text: any): any;
export declare function directId(a: any, b: any): string;
export declare function isDirect(c: any): boolean;
export declare function peerOf(c: any, me: any): any;
/** @param {Uint8Array} bytes */
export declare function toHex(bytes: Uint8Array): string;
export declare function randomId(bytes?: number): string;
export declare function userOfToken(tok: any): any;
export declare function readFragment(hash: any): {
    join: any;
    reset?: undefined;
    confirm?: undefined;
    signin?: undefined;
    tok?: undefined;
    user?: undefined;
    chat?: undefined;
    place?: undefined;
} | {
    join?: undefined;
    reset: any;
    confirm?: undefined;
    signin?: undefined;
    tok?: undefined;
    user?: undefined;
    chat?: undefined;
    place?: undefined;
} | {
    join?: undefined;
    reset?: undefined;
    confirm: any;
    signin?: undefined;
    tok?: undefined;
    user?: undefined;
    chat?: undefined;
    place?: undefined;
} | {
    join?: undefined;
    reset?: undefined;
    confirm?: undefined;
    signin: string;
    tok?: undefined;
    user?: undefined;
    chat?: undefined;
    place?: undefined;
} | {
    join?: undefined;
    reset?: undefined;
    confirm?: undefined;
    signin?: undefined;
    tok: any;
    user: any;
    chat: string;
    place?: undefined;
} | {
    join?: undefined;
    reset?: undefined;
    confirm?: undefined;
    signin?: undefined;
    tok?: undefined;
    user?: undefined;
    chat?: undefined;
    place: {
        c: string;
        s: number;
        th: number;
    };
};
/**
 * A link to a message, for members of its chat.
 * @param {string} page - its address
 * @param {{c: string, s: number, th?: number}} place - th: the message in whose thread it is, if any
 */
export declare function linkTo(page: string, { c, s, th }: {
    c: string;
    s: number;
    th?: number;
}): string;
export declare function cleanText(text: any): any;
export declare function isVisible(text: any): boolean;
export declare function bytesOf(value: any): number;
