/* tests/model/ops/overlaps.mjs -- requests that are in flight at the same time. */
import { askBoth, chatSettles, validClient } from '../barriers.mjs';
import { FRONTS } from '../deployment.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { addTokenUser } from './connections.mjs';
import { compose, record } from './messages.mjs';
import { isRead } from './repeats.mjs';

const READERS = 3;
const MAX_READS = 8; // Per reader.
const SENDS = 3; // Per writer.
const CHANGES = [
    ...['chat.kick', 'chat.ban', 'chat.leave', 'chat.add', 'chat.set'],
    ...['send', 'send del', 'send edit'],
];

async function keepReading(t, { client, op, fields, options }, isOver) {
    const outputs = [];
    for (let i = 0; i < MAX_READS && !isOver(); i++) {
        const since = options.since ?? t.settled;
        const reply = await t.requests.overHttp(client, op, fields, FRONTS[i % 2]);
        outputs.push({ ...reply, channel: 'overlapping reads', user: client.user, since });
    }
    return outputs;
}

/* Sends a message through both front-ends at once. Returns its event, unless it is refused. */
async function sendTwice(t, chat, user, mayBeRemoved) {
    const message = compose(t, user);
    const fields = { c: chat.id, key: t.name('key'), k: 'msg', b: message.b, keep_unread: false };
    const replies = await askBoth(t, validClient(user), 'send', fields);
    const texts = replies.map(({ text }) => text);
    const line = `${user.name} sends ${message.markers} to ${chat.id} -> ${texts}`;
    t.log(line);
    const accepted = replies.filter(({ code }) => !(mayBeRemoved && code === 404));
    for (const { code, value } of accepted)
        expectEqual([code, value.s], [200, accepted[0].value.s], 'concurrent sends differ', line);
    return accepted.slice(0, 1).map(({ value }) => ({ s: value.s, k: 'msg', user, ...message }));
}

/* All users write. The first removes the second, after `delay` messages of their own. */
async function raceWithRemoval(t, chat, users, delay) {
    const [owner, leaver] = users;
    const [events, kick] = [[], { c: chat.id, users: [leaver.id] }];
    let removal;
    const write = async (user) => {
        for (let i = 0; i < SENDS; i++) {
            if (user === owner && i === delay)
                removal = await t.request(owner, 'chat.kick', kick, [], { once: true });
            events.push(...(await sendTwice(t, chat, user, user === leaver)));
        }
    };
    await Promise.all(users.map(write));
    events.sort((a, b) => a.s - b.s);
    for (const event of events.filter(({ s }) => s < removal.seq)) record(t, chat, event);
    t.watchdog.update();
    t.step++; // The removal is a step of its own for the watchdog.
    chat.remove(leaver);
    chat.advance(removal.seq);
    for (const event of events.filter(({ s }) => s >= removal.seq)) {
        expect(event.user !== leaver, 'a removed member writes', `${event.s} of ${chat.id}`);
        record(t, chat, event);
    }
    chatSettles(t, chat);
}

export default {
    /* A reply may show what its reader could see before or after the change, and nothing else. */
    'read during a change': {
        weight: 3,
        async run(t, { chat = t.choose.group() }) {
            const reads = t.history.filter((each) => isRead(each) && each.fields.c === chat.id);
            let over = false;
            const readers = t.random
                .shuffle(reads.filter(({ client }) => client.valid))
                .slice(0, READERS)
                .map((read) => keepReading(t, read, () => over));
            t.choose.focus.chat = chat;
            await t.do(t.random.pick(CHANGES), { chat }).finally(() => (over = true));
            for (const output of (await Promise.all(readers)).flat()) t.watchdog.receive(output);
        },
    },

    /* The model follows the order that the server chose. That makes later choices depend on timing,
     * so this step runs only at the end of a seed. */
    'write during a removal': {
        weight: 0,
        async run(t) {
            const users = [];
            for (let i = 0; i < 3; i++) users.push(await addTokenUser(t, t.name('writer')));
            const [owner, leaver] = users;
            if (t.world.people !== 'all') await t.do('parley org visibility', { people: 'all' });
            const given = { user: owner, users: users.slice(1), settings: {}, limit: Infinity };
            const chat = await t.do('chat.new', given);
            for (let round = 0; round < 2 * SENDS; round++) {
                for (const user of users) await t.do('open', { chat, user });
                await raceWithRemoval(t, chat, users, round % SENDS);
                await t.do('chat.add', { chat, user: owner, users: [leaver] });
            }
        },
    },
};
