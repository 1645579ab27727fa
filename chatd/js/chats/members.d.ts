export type Member = {
    u: string;
    role: string;
    joined?: number;
};
/** @typedef {{u: string, role: string, joined?: number}} Member */
export declare const MEMBERS_MAX = 1000;
/**
 * Returns the list after an event, or the same list if the event is not about members. The list may
 * be newer than the event, as long as all later events are applied too.
 * @param {Member[]} members - sorted by id
 * @param {{k: string, s: number, u: string, b?: {users?: string[], user?: string, role?: string}}} event
 * @param {boolean} partial - the group has more members after the end of the list
 * @returns {Member[]}
 */
export declare function membersAfter(members: Member[], { k, s, u, b }: {
    k: string;
    s: number;
    u: string;
    b?: {
        users?: string[];
        user?: string;
        role?: string;
    };
}, partial: boolean): Member[];
