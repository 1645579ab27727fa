/* tests/fairness/key_workloads.mjs -- the workloads of encryption; see workloads.mjs. */
import { times } from './rig.mjs';

const USERS = 256;
const padded = (bytes) => ({ pad: 'x'.repeat(bytes) });
const byUser = (users, value) => Object.fromEntries(users.map((id) => [id, value]));
const oneTimeKeys = (f, count) =>
    byUser(
        times(count, () => f.unique()),
        padded(250),
    );

/* The fields of keys.identity, with the largest keys. */
const identity = (f, master, ver) => ({
    if_ver: ver,
    device: 'D',
    identity: {
        master_key: { keys: { id: master }, ...padded(3000) },
        self_signing_key: padded(4000),
        user_signing_key: padded(4000),
    },
    dehydrated: { device_id: f.unique(), device_keys: padded(4000), device_data: padded(16000) },
    secrets: byUser(
        times(4, () => f.unique()),
        'x'.repeat(4000),
    ),
});

async function enroll(f, user) {
    const fallback = { key: padded(700) };
    await user.ask('keys.upload', { device: 'D', device_keys: {}, fallback_keys: fallback });
    await user.ask('keys.identity', identity(f, 'M', 0));
}

/* Other users with keys, who are made once. Most of a request's users do not exist. */
let crowd;
async function manyUsers(f) {
    crowd ??= Promise.all(
        times(40, async (i) => {
            const user = f.rig.user(`with-keys-${i}`);
            await enroll(f, user);
            user.close();
            return user.id;
        }),
    );
    const ids = [...(await crowd), f.victim];
    return [...ids, ...f.strangers(USERS - ids.length)];
}

/* `fields` is a function of the flood and the users. `prepare` runs first. */
const enrolled = (op, fields, prepare) => ({
    async run(f) {
        await enroll(f, f.user);
        const users = await manyUsers(f);
        await prepare?.(f);
        await f.requests(op, () => fields(f, users));
    },
});

/* The steps in turn; see the limit on device changes in chatd/ENCRYPTION.md. */
const inTurn = (steps) => ({
    async run(f) {
        await enroll(f, f.user);
        const connection = await f.user.connect();
        f.repeat(8, () => steps(f, connection));
    },
});

let counter = 0;
const send = (f, messages) => ({
    key: f.unique(),
    device: 'D',
    counter: ++counter,
    type: 't',
    messages,
});
const roomKeys = (f) => ({
    master_key: 'M',
    keys: times(200, () => ({
        c: 'c/any',
        session: f.unique(),
        first_message_index: 0,
        session_data: padded(150),
    })),
});
const fill = (op, count, fields) => async (f) => {
    for (let i = 0; i < count; i++) await f.user.ask(op, fields(f));
};

async function addAndRemoveDevice(f, connection) {
    const device = f.unique();
    const signatures = { me: { own: 'x', cross: 'x' } };
    await connection.request('keys.upload', { device, device_keys: { signatures } });
    await connection.request('keys.remove', { device });
}

/* The user's new group with everybody who has keys. It is not encrypted yet. */
async function groupWithKeys(f) {
    await manyUsers(f);
    return f.group({ users: await crowd });
}

export const KEYS = {
    'chat.encrypt': {
        async run(f) {
            await enroll(f, f.user);
            const connection = await f.user.connect();
            f.repeat(16, async () =>
                connection.request('chat.encrypt', { c: await groupWithKeys(f) }),
            );
        },
    },
    'chat.add: to an encrypted group': {
        async run(f) {
            await enroll(f, f.user);
            const c = await groupWithKeys(f);
            const users = await crowd;
            const connection = await f.user.connect();
            await connection.ask('chat.encrypt', { c });
            f.repeat(16, async () => {
                await connection.request('chat.kick', { c, users });
                await connection.request('chat.add', { c, users });
            });
        },
    },
    'keys.remove: with 100 encrypted groups': {
        long: true,
        async run(f) {
            await enroll(f, f.user);
            const connection = await f.user.connect();
            for (let i = 0; i < 100; i++)
                await connection.ask('chat.encrypt', { c: await f.group() });
            f.repeat(8, () => addAndRemoveDevice(f, connection));
        },
    },
    'keys.query': enrolled('keys.query', (_, users) => ({ users: byUser(users, -1) })),
    'keys.claim': enrolled('keys.claim', (f, users) => ({
        key: f.unique(),
        devices: byUser(users, ['D']),
    })),
    'keys.send': enrolled('keys.send', (f, users) => send(f, byUser(users, { '*': padded(100) }))),
    'keys.send: large messages to one user': enrolled('keys.send', (f, [user]) =>
        send(f, { [user]: { '*': padded(56000) } }),
    ),
    'keys.receive': enrolled(
        'keys.receive',
        () => ({ device: 'D', from: 0 }),
        fill('keys.send', 6, (f) => send(f, { [f.user.id]: { '*': padded(56000) } })),
    ),
    'keys.mine': enrolled('keys.mine', () => ({ device: 'D' })),
    'keys.upload': enrolled('keys.upload', (f) => ({
        device: 'D',
        one_time_keys: oneTimeKeys(f, 100),
    })),
    'keys.secret': enrolled('keys.secret', () => ({
        name: 'recovery',
        secret: 'x'.repeat(4096),
        master_key: 'M',
    })),
    'keys.sign': enrolled('keys.sign', (f, users) => ({
        signed: byUser(users.slice(0, 16), {
            M: { signatures: { me: { key: f.unique() } }, ...padded(1500) },
        }),
    })),
    'keys.backup': enrolled('keys.backup', roomKeys),
    'keys.restore': enrolled('keys.restore', () => ({}), fill('keys.backup', 5, roomKeys)),
    'keys.identity': inTurn(async (f, connection) => {
        const { ver } = await connection.ask('keys.mine');
        await connection.request('keys.identity', identity(f, f.unique(), ver));
    }),
    'keys.remove': inTurn(addAndRemoveDevice),
};
