/* tests/fairness/audience_workloads.mjs -- workloads in a channel that 2,000 clients are reading.
 *
 * They have the form described in workloads.mjs. Only the benchmark runs them. */
import { BODY_BYTES, coin, words } from './fixtures.mjs';
import { times } from './rig.mjs';

const READERS = 2000;
const BATCH = 50; // Below the limit on unfinished handshakes from one address.
const LARGE = { pad: 'x'.repeat(BODY_BYTES) };

/* Connects the readers to a new channel. Returns the channel as `c`, and a message in it as `re`. */
async function channel(f) {
    const owner = f.rig.user();
    const settings = { join: 'open', history: 'all' };
    const { c } = await owner.ask('chat.new', { key: 'k', title: f.unique(), settings });
    await f.user.ask('chat.join', { c });
    await owner.ask('chat.role', { c, users: [f.user.id], role: 'admin' });
    const { s: re } = await f.user.say(c, 'first');
    const users = times(READERS, () => f.rig.user());
    for (let i = 0; i < READERS; i += 500)
        await owner.ask('chat.add', { c, users: users.slice(i, i + 500).map(({ id }) => id) });
    owner.close();
    const follow = async (user) => {
        const connection = await user.connect();
        f.readers.push(connection);
        await connection.request('open', { c });
        await connection.request('pres.watch', { c, users: [f.user.id] });
    };
    while (users.length > 0) await Promise.all(users.splice(0, BATCH).map(follow));
    return { c, re };
}

const repeated = (op, fields, options) => ({
    long: true,
    async run(f) {
        const place = await channel(f);
        await f.requests(op, () => fields(f, place), options);
    },
});
const sent = (k, b) =>
    repeated('send', (f, { c, re }) => ({ c, key: f.unique(), k, b, ...(k !== 'msg' && { re }) }));

export const AUDIENCES = {
    'send: 2,000 readers': sent('msg', LARGE),
    'send: 2,000 readers, short messages': sent('msg', { text: 'hi' }),
    'send: 2,000 readers, edits': sent('edit', LARGE),
    'send: 2,000 readers, reactions': sent('react', { e: '❤', on: true }),
    // Each connection may report typing once in three seconds.
    'note: 2,000 readers': repeated('note', (_, { c }) => ({ c, k: 'typing' }), {
        connections: 200,
        depth: 1,
    }),
    'chat.set: 2,000 readers': repeated('chat.set', (_, { c }) => ({ c, topic: words(1000) })),
    'me.set: 2,000 readers': repeated('me.set', () => ({ status: words(512) })),
    'pres.set: 2,000 readers': repeated('pres.set', () => ({ active: coin() }), { connections: 1 }),
};
