/* passkey_prf.js -- a passkey whose PRF output encrypts the user's secrets.
 *
 * It is not a login passkey. The server neither registers it nor sees any of its responses, so the
 * challenges are local, and the output goes only to the engine. */

import { promptForPasskey, t, toBytes, toText } from './kit.js';

const EXTENSIONS = { prf: { eval: { first: new TextEncoder().encode('parley secret storage') } } };

/** @typedef {{id: string, prf: Uint8Array}} PasskeySecret */

const randomBytes = () => crypto.getRandomValues(new Uint8Array(32));

/** @param {string[]} ids @returns {PublicKeyCredentialDescriptor[]} */
const descriptors = (ids) => ids.map((id) => ({ type: 'public-key', id: toBytes(id) }));

const unsupported = () => ({
    msg: t('This passkey or browser cannot protect encryption keys. Use a recovery key instead.'),
});

/** @param {any} credential @returns {PasskeySecret | null} */
function secretOf(credential) {
    const output = credential.getClientExtensionResults().prf?.results?.first;
    return output ? { id: toText(credential.rawId), prf: new Uint8Array(output) } : null;
}

/** @param {string[]} ids - of the passkeys that may be used @returns {Promise<PasskeySecret>} */
export async function readPasskey(ids) {
    /** @type {PublicKeyCredentialRequestOptions} */
    const publicKey = {
        challenge: randomBytes(),
        allowCredentials: descriptors(ids),
        userVerification: 'required',
        extensions: EXTENSIONS,
    };
    const secret = secretOf(await promptForPasskey(navigator.credentials.get({ publicKey })));
    if (secret === null) throw unsupported();
    return secret;
}

/** @param {string} userName @param {string[]} known - ids @returns {Promise<PasskeySecret>} */
export async function createPasskey(userName, known) {
    const name = t('{name} (encrypted chats)', { name: userName });
    /** @type {PublicKeyCredentialCreationOptions} */
    const publicKey = {
        challenge: randomBytes(),
        rp: { name: 'Parley' },
        // With the account's own id, this would overwrite its login passkey.
        user: { id: randomBytes(), name, displayName: name },
        pubKeyCredParams: [-7, -257].map((alg) => ({ type: 'public-key', alg })),
        excludeCredentials: descriptors(known),
        authenticatorSelection: { residentKey: 'preferred', userVerification: 'required' },
        extensions: EXTENSIONS,
    };
    const credential = await promptForPasskey(navigator.credentials.create({ publicKey }));
    if (!credential.getClientExtensionResults().prf?.enabled) throw unsupported();
    // Some authenticators return the output only when the passkey is used.
    return secretOf(credential) ?? readPasskey([toText(credential.rawId)]);
}
