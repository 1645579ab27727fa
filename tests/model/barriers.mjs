/* tests/model/barriers.mjs -- conditions that show that a change has reached both front-ends.
 *
 * Front-ends learn of changes a moment after they commit. A step waits for that, so that the next
 * one can be judged exactly. A condition that never holds is a finding. */
import { FRONTS } from './deployment.mjs';
import { expect, expectEqual } from './findings.mjs';
import { markersIn } from './reference.mjs';
import { FACT } from './rules.mjs';

export const validClient = (user) => user.clients.findLast((client) => client.valid);

export const connectionsOf = (users) =>
    [...users]
        .flatMap((user) => user.clients.map((client) => client.connection))
        .filter((connection) => connection && !connection.closed);

/* Sends a request to each front-end, without judging the replies. */
export const askBoth = (t, client, op, fields) =>
    Promise.all(
        FRONTS.map((front) =>
            t.requests.resolve(op, () => t.requests.overHttp(client, op, fields, front)),
        ),
    );

/* A front-end answers `hist` only once its state of the chat is current. */
export function chatSettles(t, chat) {
    t.barrier(async () => {
        const client = [...chat.members.keys()].map(validClient).find(Boolean);
        if (client) await askBoth(t, client, 'hist', { c: chat.id, limit: 1 });
        for (const { user, following } of connectionsOf(chat.former)) {
            const subject = `${user.name} in ${chat.id}`;
            expect(!following.has(chat.id), 'a removed member still follows the chat', subject);
        }
    });
}

export function eventArrives(t, event) {
    const { chat, s } = event;
    t.barrier(() => {
        for (const connection of connectionsOf(chat.members.keys())) {
            if (!connection.following.has(chat.id) || !connection.client.valid) continue;
            const subject = `event ${s} of ${chat.id} for ${connection.user.name} `;
            const pushed = connection.events.get(FACT.event(chat.id, s));
            expect(pushed, 'a follower does not get an event', subject);
            const expected = chat.shows(connection.user, event) ? event.allMarkers : [];
            const markers = markersIn(JSON.stringify(pushed));
            expectEqual(markers.sort(), expected.sort(), 'a pushed event differs', subject);
        }
    });
}

/* Every client that lost access in this step must be disconnected and refused. */
export function revocationsApply(t) {
    for (const client of t.world.users.flatMap((user) => user.clients)) {
        const lost = client.wasValid !== false && !client.valid;
        const regained = client.wasValid === false && client.valid;
        client.wasValid = client.valid;
        if (!lost && !regained) continue;
        const subject = `${client.user.name} (${client.device})`;
        const why = client.revoked ?? (client.user.maker ? 'suspended' : 'deactivated or erased');
        t.barrier(async () => {
            const open = client.connection && !client.connection.closed;
            expect(regained || !open, `a connection stays open although: ${why}`, subject);
            const codes = (await askBoth(t, client, 'me.blocks', {})).map(({ code }) => code);
            if (regained) expectEqual(codes, [200, 200], 'access is not restored', subject);
            else expectEqual(codes, [401, 401], `requests are accepted although: ${why}`, subject);
        });
    }
}

export function revoke(t, clients, why) {
    for (const client of clients) client.revoked ??= why;
    revocationsApply(t);
}

export function silenceApplies(t, user) {
    t.barrier(async () => {
        const client = validClient(user);
        if (!client) return;
        for (const { code } of await askBoth(t, client, 'note', { c: 'c/none', k: 'typing' })) {
            expectEqual(code, user.silenced ? 423 : 404, 'silencing has no effect', user.id);
        }
    });
}
