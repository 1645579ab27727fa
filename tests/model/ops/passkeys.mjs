/* tests/model/ops/passkeys.mjs -- passkeys, with a minimal WebAuthn authenticator. */
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';

import { ifChanged, loginOf } from '../audit_log.mjs';
import { revoke } from '../barriers.mjs';
import { expectEqual } from '../findings.mjs';
import { refuse } from '../rules.mjs';
import { signIn } from './accounts.mjs';
import { addClient } from './connections.mjs';

const PRESENT_AND_VERIFIED = 0x05;
const HAS_KEY = 0x40;

const sha256 = (data) => createHash('sha256').update(data).digest();
const hex = (text) => Buffer.from(text, 'hex');
const base64 = (bytes) => bytes.toString('base64url');

/* Returns clientDataJSON and the authenticator data for a new challenge. */
async function ceremony(t, type, flags, ...more) {
    const { challenge } = await t.request(null, 'challenge', {});
    const origin = t.deployment.origin();
    const head = [sha256(new URL(origin).hostname), Buffer.from([flags, 0, 0, 0, 0])];
    return [
        Buffer.from(JSON.stringify({ type, challenge, origin })),
        Buffer.concat([...head, ...more]),
    ];
}

/* An ES256 public key in COSE format. */
function cose(publicKey) {
    const { x, y } = publicKey.export({ format: 'jwk' });
    const [first, second] = [x, y].map((half) => Buffer.from(half, 'base64url'));
    return Buffer.concat([hex('a5010203262001215820'), first, hex('225820'), second]);
}

/* Returns a passkey, and the fields that register it. */
export async function newPasskey(t, user) {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const id = randomBytes(16);
    const credential = [Buffer.alloc(16), hex('0010'), id, cose(publicKey)];
    const [client, data] = await ceremony(
        t,
        'webauthn.create',
        PRESENT_AND_VERIFIED | HAS_KEY,
        ...credential,
    );
    const fields = {
        name: 'key',
        client: base64(client),
        data: base64(data),
        old: user.password,
    };
    return { fields, passkey: { user, id: base64(id), privateKey, dropped: false } };
}

/* Returns the fields and the rules of a login with this passkey. */
export async function assertion(t, { user, id, privateKey, dropped }) {
    const [client, data] = await ceremony(t, 'webauthn.get', PRESENT_AND_VERIFIED);
    const signature = base64(sign('sha256', Buffer.concat([data, sha256(client)]), privateKey));
    const fields = {
        user: user.id,
        id,
        client: base64(client),
        data: base64(data),
        signature,
    };
    const rules = [
        refuse(401, dropped, 'removed'),
        refuse([401, 403], !user.active, 'deactivated'),
    ];
    return { fields, rules };
}

const allPasskeys = (t) => t.world.users.flatMap((user) => user.passkeys);

export default {
    'me.passkey.new': {
        weight: 0.7,
        async run(t, { user = t.choose.actor(({ kind }) => kind === 'account'), device }) {
            const { fields, passkey } = await newPasskey(t, user);
            device ??= t.client(user);
            const rules = [
                refuse(403, !device.cookie, "an application's token"),
                refuse(403, user.kind !== 'account', 'no password account'),
            ];
            if (await t.request(device, 'me.passkey.new', fields, rules, { once: true })) {
                user.passkeys.push({ ...passkey, addedBy: device });
            }
        },
    },

    'me.passkeys': {
        weight: 0.5,
        readOnly: true,
        async run(t, { user = t.choose.actor(({ passkeys }) => passkeys.length > 0) }) {
            const ok = await t.request(user, 'me.passkeys', {});
            const expected = user.passkeys.filter(({ dropped }) => !dropped).map(({ id }) => id);
            if (ok)
                expectEqual(
                    ok.passkeys.map(({ id }) => id).sort(),
                    expected.sort(),
                    'me.passkeys differs',
                    user.id,
                );
        },
    },

    'me.passkey.drop': {
        weight: 0.4,
        async run(t) {
            const passkey = t.random.pick(allPasskeys(t));
            if (!passkey) return;
            const user = t.choose.actor((each) => each === passkey.user);
            const device = t.client(user);
            const fields = { id: passkey.id, old: user.password };
            const rules = [refuse(403, !device.cookie, "an application's token")];
            const audit = [ifChanged(user === passkey.user && !passkey.dropped, 'passkey.remove')];
            const ok = await t.request(device, 'me.passkey.drop', fields, rules, { audit });
            if (!ok || user !== passkey.user || passkey.dropped) return;
            passkey.dropped = true;
            const began = (client) => client !== device && client.passkey === passkey;
            revoke(t, user.clients.filter(began), 'its passkey was removed');
        },
    },

    'sign in with a passkey': {
        weight: 0.7,
        async run(t) {
            const passkey = t.random.pick(allPasskeys(t));
            if (!passkey) return;
            const { user } = passkey;
            const { fields, rules } = await assertion(t, passkey);
            const ok = await signIn(t, 'passkey', fields, rules, {
                once: true,
                audit: loginOf(user),
            });
            if (ok) await addClient(t, user, { cookie: ok.cookie, passkey });
        },
    },
};
