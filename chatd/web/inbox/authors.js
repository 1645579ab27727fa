/* authors.js -- loads the profiles of many messages' authors with one request.
 *
 * Drawing a message would otherwise request its author's profile by itself. */

/** @import { Client } from '../../js/client.js' */

const BATCH_MAX = 100; // The server's limit.

/** @type {string[]} */
const waiting = [];

/** @param {Client} client */
async function requestWaiting({ people, session }) {
    const users = waiting.splice(0);
    const ok = await session.request('user.batch', { users }).catch(() => ({ users: [] }));
    for (const [at, user] of users.entries()) {
        const profile = ok.users[at];
        const announced = people.asked.get(user) ?? 0; // It may be newer than the response.
        people.asked.delete(user);
        if (profile?.ver >= announced) people.learn(user, profile);
        else people.want(user);
    }
    people.ask();
}

/** Call this before the events are drawn. @param {Client} client @param {any[]} events */
export function loadAuthors(client, events) {
    const { people } = client;
    for (const { u: user } of events) {
        if (!user || people.asked.has(user) || people.queue.has(user) || !people.isOld(user))
            continue;
        if (waiting.length === BATCH_MAX) return;
        people.asked.set(user, 0);
        if (waiting.push(user) === 1) setTimeout(() => requestWaiting(client));
    }
}
