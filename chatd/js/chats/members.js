/* members.js -- keeps a group's list of members current by applying the group's events. Pure. */

/** @typedef {{u: string, role: string, joined?: number}} Member */

export const MEMBERS_MAX = 1000; // The list of a larger group ends there.

/**
 * Returns the list after an event, or the same list if the event is not about members. The list may
 * be newer than the event, as long as all later events are applied too.
 * @param {Member[]} members - sorted by id
 * @param {{k: string, s: number, u: string, b?: {users?: string[], user?: string, role?: string, via?: string}}} event
 * @param {boolean} partial - the group has more members after the end of the list
 * @returns {Member[]}
 */
export function membersAfter(members, { k, s, u, b }, partial) {
    const named = new Set(b?.users ?? [b?.user ?? u]);
    if (k === 'leave' || k === 'kick') return members.filter((member) => !named.has(member.u));
    if (k === 'role' || k === 'owner') {
        const role = b?.role ?? 'owner';
        return members.map((member) => {
            if (named.has(member.u)) return { ...member, role };
            return member.role === k ? { ...member, role: 'admin' } : member; // The former owner.
        });
    }
    if (k !== 'join') return members;
    for (const member of members) named.delete(member.u);
    const added = [...named]
        .filter((user) => !partial || user < (members.at(-1)?.u ?? ''))
        .map((user) => ({ u: user, role: 'member', joined: s, ...(b?.via && { via: b.via }) }));
    return [...members, ...added].sort((x, y) => (x.u < y.u ? -1 : 1));
}
