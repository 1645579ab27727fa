/* members.mjs -- creates users who have an identity, two devices and a dehydrated one, in milliseconds.
 *
 * Node's crypto makes and signs their public keys, so a sender validates them and starts Olm sessions
 * as with real devices. The private keys are thrown away: these users never read anything. */
import { generateKeyPairSync, sign } from 'node:crypto';

import { User } from '../../lib/client.mjs';

const ALGORITHMS = ['m.olm.v1.curve25519-aes-sha2', 'm.megolm.v1.aes-sha2'];

/** @param {Buffer} bytes */
const base64 = (bytes) => bytes.toString('base64').replace(/=+$/, '');

/** @param {'ed25519' | 'x25519'} type */
function keyPair(type) {
    const { publicKey, privateKey } = generateKeyPairSync(/** @type {'ed25519'} */ (type));
    const { x = '' } = publicKey.export({ format: 'jwk' });
    return { text: base64(Buffer.from(x, 'base64url')), privateKey };
}

/** @param {object} object */
const canonicalJson = (object) =>
    JSON.stringify(object, (_, value) =>
        value?.constructor === Object
            ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
            : value,
    );

/** @typedef {ReturnType<typeof keyPair> & {id?: string}} Signer */

/** @param {string} owner @param {object} object @param {Signer[]} signers */
function signed(owner, object, ...signers) {
    const bytes = Buffer.from(canonicalJson(object));
    const entries = signers.map(({ id, text, privateKey }) => [
        `ed25519:${id ?? text}`,
        base64(sign(null, bytes, privateKey)),
    ]);
    return { ...object, signatures: { [owner]: Object.fromEntries(entries) } };
}

/** @param {string} owner @param {Signer} selfSigning @param {string} id @param {object} [more] */
function deviceKeys(owner, selfSigning, id, more) {
    const own = { ...keyPair('ed25519'), id };
    const keys = { [`curve25519:${id}`]: keyPair('x25519').text, [`ed25519:${id}`]: own.text };
    const device = { algorithms: ALGORITHMS, device_id: id, keys, user_id: owner, ...more };
    const oneTimeKey = signed(owner, { key: keyPair('x25519').text }, own);
    return {
        device_keys: signed(owner, device, own, selfSigning),
        one_time_keys: { 'signed_curve25519:AAAAAAAAAAA': oneTimeKey },
    };
}

/** Calls an operation over HTTP. @param {any} world @param {string} user @param {string} op @param {object} fields */
export async function post(world, user, op, fields) {
    return new User(world.cluster.origin(), { token: await world.token(user) }).ask(op, fields);
}

/** Returns the new user's id. @param {any} world - a World of tests/web/encryption/harness.mjs */
export async function createMember(world) {
    const user = world.newUser('member');
    const owner = `@${user}:parley`;
    const [master, selfSigning, userSigning] = [1, 2, 3].map(() => keyPair('ed25519'));
    /** @param {string} usage @param {Signer} key */
    const crossSigning = (usage, { text }) =>
        signed(
            owner,
            { keys: { [`ed25519:${text}`]: text }, usage: [usage], user_id: owner },
            master,
        );
    /** @param {string} device */
    const upload = (device) =>
        post(world, user, 'keys.upload', {
            device,
            counter: 1,
            ...deviceKeys(owner, selfSigning, device),
        });
    const [laptop, phone] = ['l', 'p'].map((letter) => letter.repeat(20)); // As long as real ids.
    const dehydrated = keyPair('x25519').text;
    await upload(laptop);
    await post(world, user, 'keys.identity', {
        if_ver: 0,
        device: laptop,
        identity: {
            master_key: crossSigning('master', master),
            self_signing_key: crossSigning('self_signing', selfSigning),
            user_signing_key: crossSigning('user_signing', userSigning),
        },
        dehydrated: {
            device_id: dehydrated,
            device_data: {},
            ...deviceKeys(owner, selfSigning, dehydrated, { dehydrated: true }),
        },
    });
    await upload(phone);
    return user;
}
