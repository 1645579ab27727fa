/* tests/model/ops/live.mjs -- what is not stored: presence, notes and calls. */
import { chatSettles, connectionsOf } from '../barriers.mjs';
import { expect } from '../findings.mjs';
import { isBlocked, mayRefuse, needsGroup, needsMember, needsWriter, refuse } from '../rules.mjs';

const simple = (op, weight, fields) => ({
    weight,
    readOnly: true,
    run: (t) => t.request(t.choose.actor(), op, fields(t)),
});

const noChatYet = (chat) => refuse(404, chat.members.size === 0, 'the chat has no message yet');

export default {
    note: {
        weight: 5,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat, 'member') }) {
            const others = (chat.pair ?? [...chat.members.keys()]).filter(
                (other) => other !== user,
            );
            const blockers = others.filter((other) => other.blocks.has(user));
            const likely = blockers.length > 0 ? blockers : others;
            const to = t.random.chance(0.7) && t.random.prefer(0.9, likely, t.choose.actors);
            const marker = t.world.marker('note', user);
            const fields = { c: chat.id, k: 'typing', b: { text: marker } };
            if (to) Object.assign(fields, { k: 'ice', to: { u: to.id } });
            const rules = needsWriter(
                chat,
                user,
                refuse(422, to && !chat.members.has(to), 'the recipient is not a member'),
                mayRefuse(403, isBlocked(chat), 'blocked'),
            );
            rules.push(noChatYet(chat));
            const client = t.client(user);
            const allowed = client.valid && !rules.some((rule) => rule && !rule.optional);
            const audience = allowed ? (to ? [to] : [...chat.members.keys()]) : [];
            const recipients = audience.filter((other) => !other.blocks.has(user));
            for (const recipient of recipients) recipient.told.add(marker);
            const send = t.requests.sender(client, 'note', fields);
            if (!(await t.requests.perform(client, 'note', fields, send, rules)) || !to) return;
            // Notes may be lost, for example just after connecting, so the sender repeats them.
            t.barrier(async () => {
                const waiting = connectionsOf(recipients).filter(
                    ({ notes, client: own }) =>
                        own !== client && !notes.some((note) => note.includes(marker)),
                );
                if (waiting.length > 0 && !isBlocked(chat)) await send();
                else return;
                expect(false, 'a note does not arrive', `${marker} for ${to.name} `);
            });
        },
    },

    'pres.watch': {
        weight: 5,
        readOnly: true,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const client = t.client(user);
            const users = t.choose.actors.map(({ id }) => id);
            const ok = await t.request(client, 'pres.watch', { c: chat.id, users }, [
                needsMember(chat, user),
                noChatYet(chat),
            ]);
            if (!ok) return;
            const { presence } = client.connection;
            for (const state of ok.states) if (!presence.has(state.u)) presence.set(state.u, state);
            t.barrier(() => {
                for (const { user: other } of connectionsOf(chat.members.keys())) {
                    const listed = ok.states.some(({ u, on }) => u === other.id && on);
                    const online = listed || presence.get(other.id)?.on || other.blocks.has(user);
                    expect(
                        online || client.connection.closed,
                        'presence is missing',
                        `${other.id} for ${user.name} `,
                    );
                }
            });
        },
    },

    'pres.unwatch': simple('pres.unwatch', 0.5, (t) => ({ users: [t.choose.subject().id] })),

    'pres.set': {
        weight: 1,
        readOnly: true,
        run(t, { client = t.client(t.choose.actor()), active = t.random.chance(0.3) }) {
            return t.request(client, 'pres.set', { active });
        },
    },

    turn: simple('turn', 0.5, () => ({})),

    'call.join': {
        weight: 2,
        async run(t, { chat = t.choose.group(), user = t.choose.actorIn(chat, 'member') }) {
            const client = t.client(user);
            const full = mayRefuse(409, chat.members.size > 6, 'the call may be full');
            const rules = needsWriter(chat, user, needsGroup(chat), full);
            const ok = await t.request(
                client,
                'call.join',
                { c: chat.id, keep_unread: false },
                rules,
            );
            if (!ok) return;
            if (!client.connection.closed) client.connection.call = chat;
            if (!chat.events.has(ok.seq)) {
                chat.append({ s: ok.seq, k: 'call', user, implicit: true });
                chat.mark(user, ok.seq, ok.seq);
            }
            chatSettles(t, chat);
        },
    },

    'call.leave': {
        weight: 1,
        async run(t, { chat = t.choose.group(), client = t.client(t.choose.actorIn(chat)) }) {
            await t.request(client, 'call.leave', { c: chat.id }, needsMember(chat, client.user));
        },
    },
};
