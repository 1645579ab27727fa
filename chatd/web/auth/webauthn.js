/* webauthn.js -- keys in a phone or a computer that sign people in: the browser's side, in the form
 * in which the server takes and gives it. */

import { t } from '../i18n/i18n.js';

/** @param {ArrayBuffer} buffer */
export const toText = (buffer) =>
    btoa(String.fromCharCode(...new Uint8Array(buffer)))
        .replaceAll('+', '-')
        .replaceAll('/', '_')
        .replaceAll('=', '');

/** @param {string} text */
export const toBytes = (text) =>
    Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));

/* Whether a browser makes them for this page: it must come by TLS or from this machine, and have a
 * name. */
export function passkeysWork() {
    const address = /^[\d.]+$|^\[/.test(location.hostname);
    return isSecureContext && 'PublicKeyCredential' in window && !address;
}

/** What the browser does; throws in words for people. @param {Promise<any>} does */
export async function promptForPasskey(does) {
    try {
        return await does;
    } catch (/** @type {any} */ error) {
        const there = error.name === 'InvalidStateError';
        throw {
            msg: there
                ? t('This device already has a passkey.')
                : t('No passkey was used. Try again.'),
        };
    }
}

/**
 * Make one for a user.
 * @param {string} challenge
 * @param {{id: string, name: string}} user - name: for people
 * @param {string[]} known - ids of those that there are
 */
export async function makePasskey(challenge, user, known) {
    /** @type {PublicKeyCredentialCreationOptions} */
    const publicKey = {
        challenge: toBytes(challenge),
        rp: { name: 'Parley' },
        user: {
            id: new TextEncoder().encode(user.id),
            name: user.name,
            displayName: user.name,
        },
        pubKeyCredParams: [-7, -257].map((alg) => ({ type: 'public-key', alg })),
        excludeCredentials: known.map((id) => ({ type: 'public-key', id: toBytes(id) })),
        authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
    };
    const { response } = await promptForPasskey(navigator.credentials.create({ publicKey }));
    return {
        client: toText(response.clientDataJSON),
        data: toText(response.getAuthenticatorData()),
    };
}

/** Let the person choose one, and sign. @param {string} challenge */
export async function usePasskey(challenge) {
    /** @type {PublicKeyCredentialRequestOptions} */
    const publicKey = { challenge: toBytes(challenge), userVerification: 'required' };
    const { id, response } = await promptForPasskey(navigator.credentials.get({ publicKey }));
    return {
        user: new TextDecoder().decode(response.userHandle),
        id,
        client: toText(response.clientDataJSON),
        data: toText(response.authenticatorData),
        signature: toText(response.signature),
    };
}
