/* tests/model/ops/keys.mjs -- the key directory, key queues and key backup of end-to-end
 * encryption. The server does no cryptography, so keys are names and markers. */
import { ifChanged } from '../audit_log.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { mayRefuse, refuse, seesPerson, shareChat } from '../rules.mjs';

const MAX_DEVICES = 10;
const feature = 'keys.upload';

/* By user. A device is {id, client, counter, oneTime, inbox}, and each client has its own. */
const directories = new WeakMap();
function keysOf(user) {
    if (!directories.has(user))
        directories.set(user, { devices: [], secrets: {}, backup: new Map() });
    return directories.get(user);
}

const ids = (devices) => devices.map(({ id }) => id);
const hasDevice = (user) => keysOf(user).devices.length > 0;
const hasIdentity = (user) => Boolean(keysOf(user).master);

/* A block closes a user's keys, unless the two share an encrypted group. */
const blocks = (user, other) => other.blocks.has(user) && !other.erased;
const mayBeClosed = (t, user, other) => blocks(user, other) || !seesPerson(t.world, user, other);
const isClosed = (t, user, other) => blocks(user, other) && !shareChat(t.world, user, other);

/* Also learns which devices the server has removed because they were idle. */
async function mine(t, client) {
    const { user } = client;
    const keys = keysOf(user);
    const ok = await t.request(client, 'keys.mine', {});
    if (!ok) return null;
    const listed = keys.devices.filter(({ id }) => ok.devices.some(({ device }) => device === id));
    const loggedOut = listed.filter((device) => device.client.revoked);
    expectEqual(ids(loggedOut), [], 'an encryption device outlives its login', user.id);
    expectEqual(listed.length, ok.devices.length, 'a removed encryption device is back', user.id);
    expectEqual(ok.master_key?.keys.id, keys.master, 'the identity differs', user.id);
    expectEqual(
        Object.entries(ok.secrets).sort(),
        Object.entries(keys.secrets).sort(),
        'secret storage differs',
        user.id,
    );
    keys.devices = listed;
    return ok;
}

/* The client's encryption device, which is uploaded if it has none. */
async function deviceOf(t, client) {
    if (!(await mine(t, client))) return null;
    const keys = keysOf(client.user);
    const known = keys.devices.find((device) => device.client === client);
    if (known) return known;
    const device = { id: t.name('KEYDEVICE'), client, counter: 0, oneTime: [], inbox: [] };
    const rules = [mayRefuse(429, keys.devices.length === MAX_DEVICES, 'too many devices')];
    const fields = { device: device.id, device_keys: { keys: { id: device.id } } };
    if (!(await t.request(client, 'keys.upload', fields, rules))) return null;
    keys.devices.push(device);
    return device;
}

/* A text that only this user may ever see. */
function secretFor(t, user, author = user) {
    const marker = t.world.marker('key', author);
    user.told.add(marker);
    return marker;
}

/* A step as a user who has an identity. */
const withIdentity = (weight, run) => ({
    weight,
    feature,
    async run(t, { user = t.choose.actor(hasIdentity) }) {
        if (!hasIdentity(user)) await t.do('keys.identity', { user });
        if (hasIdentity(user)) await run(t, user, keysOf(user));
    },
});

/* A step as a client that has an encryption device. */
const withDevice = (weight, run) => ({
    weight,
    feature,
    async run(t, { user = t.choose.actor(), ...given }) {
        const device = await deviceOf(t, t.client(user));
        if (device) await run(t, device, keysOf(user), given);
    },
});

export default {
    'keys.mine': {
        weight: 0.4,
        feature,
        run: (t) => mine(t, t.client(t.choose.actor(hasDevice))),
    },

    'keys.upload': withDevice(0.6, async (t, device) => {
        const key = t.name('one-time');
        const fields = {
            device: device.id,
            counter: ++device.counter,
            one_time_keys: { [key]: key },
        };
        const ok = await t.request(device.client, 'keys.upload', fields);
        device.oneTime.push(key);
        expectEqual(ok?.one_time_keys, device.oneTime.length, 'one-time keys differ', device.id);
    }),

    'keys.remove': withDevice(0.1, async (t, device, keys) => {
        await t.request(device.client, 'keys.remove', { device: device.id });
        keys.devices = keys.devices.filter((other) => other !== device);
        const fields = { device: device.id, from: 0 };
        await t.request(device.client, 'keys.receive', fields, [refuse(404, true, 'removed')]);
    }),

    'keys.identity': withDevice(0.2, async (t, device, keys) => {
        const { client } = device;
        const master = t.name('master');
        const fields = {
            if_ver: (await mine(t, client)).ver,
            device: device.id,
            identity: {
                master_key: { keys: { id: master } },
                self_signing_key: {},
                user_signing_key: {},
            },
            dehydrated: { device_id: t.name('DEHYDRATED'), device_keys: {}, device_data: {} },
        };
        const needsLogin = keys.master && ['account', 'sso'].includes(client.user.kind);
        const rules = [mayRefuse([403, 422, 429], needsLogin, 'no recent login')];
        const inUse = keys.devices.includes(keys.creator) || Object.keys(keys.secrets).length > 0;
        const audit = keys.master ? [ifChanged(inUse, 'keys.identity')] : [];
        if (!(await t.request(client, 'keys.identity', fields, rules, { audit }))) return;
        if (keys.master) {
            Object.assign(keys, { devices: [device], secrets: {}, backup: new Map() });
        }
        Object.assign(keys, { master, creator: device });
    }),

    'keys.secret': withIdentity(0.2, async (t, user, keys) => {
        const name = t.random.pick(['recovery', 'passkey/a']);
        const secret = secretFor(t, user);
        // These keys cannot sign, so the login must be that of the device that set the identity.
        if (!keys.creator.client.valid || !keys.devices.includes(keys.creator))
            await t.do('keys.identity', { user });
        const { client, id } = keys.creator;
        const own = await t.request(client, 'keys.mine', { device: id });
        if (!own) return;
        const needsLogin = ['account', 'sso'].includes(user.kind);
        const rules = [
            refuse(403, own.devices.length === 0, 'no device'),
            mayRefuse(403, own.counter === undefined, 'perhaps not unlocked'),
            mayRefuse([403, 422, 429], needsLogin, 'no recent login'),
        ];
        if (
            await t.request(client, 'keys.secret', { name, secret, master_key: keys.master }, rules)
        )
            keys.secrets[name] = secret;
    }),

    'keys.sign': withIdentity(0.3, async (t, user) => {
        const other = t.choose.subject((each) => each !== user && hasIdentity(each));
        if (!other) return t.do('keys.identity');
        const signatures = { me: { key: secretFor(t, user) } };
        const signed = { [other.id]: { [keysOf(other).master]: { signatures } } };
        const hidden = other.erased || !seesPerson(t.world, user, other);
        await t.request(user, 'keys.sign', { signed }, [mayRefuse(409, hidden, 'a stranger')]);
    }),

    'keys.query': {
        weight: 0.6,
        feature,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const others = t.choose.actors.filter(hasIdentity);
            const users = Object.fromEntries(others.map(({ id }) => [id, -1]));
            await t.poll(user, 'keys.query', { users }, [], (ok) => {
                for (const other of others) {
                    const { master_key: master, devices, off } = ok.users[other.id];
                    const subject = `${other.id} for ${user.name} `;
                    const met = t.world.groups.some(
                        (chat) => chat.members.has(user) && chat.former.has(other),
                    );
                    const sees = seesPerson(t.world, user, other);
                    // A deactivated stranger appears to have no keys, like any other stranger.
                    const isHidden = !other.erased && !sees && !master && !off;
                    if (other.erased || other.deactivated)
                        expectEqual(
                            [off || isHidden, devices],
                            [true, {}],
                            'an inactive user has devices',
                            subject,
                        );
                    else if (sees)
                        expectEqual(
                            master?.keys.id,
                            keysOf(other).master,
                            'keys.query differs',
                            subject,
                        );
                    else expect(!master || met || off, 'keys.query shows a stranger', subject);
                }
            });
        },
    },

    'keys.claim': {
        weight: 0.5,
        feature,
        async run(t, { user = t.choose.actor() }) {
            const other = t.choose.subject(hasDevice);
            const devices = other ? keysOf(other).devices : [];
            const fields = {
                key: t.name('claim'),
                devices: other ? { [other.id]: ids(devices) } : {},
            };
            const ok = await t.request(user, 'keys.claim', fields);
            for (const device of ok ? devices : []) {
                const [key] = Object.keys(ok.keys[other.id]?.[device.id] ?? {});
                if (!key) continue;
                expect(!isClosed(t, user, other), 'a blocked user claims a key', other.id);
                expectEqual(key, device.oneTime.shift(), 'the wrong key is claimed', device.id);
            }
        },
    },

    'keys.send': withDevice(0.8, async (t, device) => {
        const { user } = device.client;
        const other = t.choose.subject(hasDevice);
        const content = { text: secretFor(t, other, user) };
        const fields = {
            key: t.name('send'),
            device: device.id,
            counter: ++device.counter,
            type: 'test',
            messages: { [other.id]: { '*': content } },
        };
        const rules = [
            refuse(403, isClosed(t, user, other), 'blocked'),
            mayRefuse(403, mayBeClosed(t, user, other), 'blocked, or a stranger'),
        ];
        if (!(await t.request(device.client, 'keys.send', fields, rules))) return;
        for (const { inbox } of keysOf(other).devices)
            inbox.push({ u: user.id, type: 'test', content });
    }),

    'keys.receive': withDevice(0.6, async (t, { id, client, inbox }) => {
        const ok = await t.request(client, 'keys.receive', { device: id, from: 0 });
        expectEqual(ok?.events, inbox, 'a key queue differs', `${id} of ${client.user.id}`);
    }),

    'keys.backup': withIdentity(0.3, async (t, user, keys) => {
        const key = {
            c: 'c/any',
            session: t.random.pick(['a', 'b']),
            first_message_index: t.random.pick([0, 1, 2]),
            session_data: { text: secretFor(t, user) },
        };
        if (!(await t.request(user, 'keys.backup', { master_key: keys.master, keys: [key] })))
            return;
        const stored = keys.backup.get(key.session)?.first_message_index ?? Infinity;
        if (key.first_message_index < stored) keys.backup.set(key.session, key);
    }),

    'keys.restore': withIdentity(0.3, async (t, user, { backup }) => {
        const ok = await t.request(user, 'keys.restore', {});
        const expected = [...backup.keys()].sort().map((session) => backup.get(session));
        if (ok) expectEqual(ok.keys, expected, 'the key backup differs', user.id);
    }),
};
