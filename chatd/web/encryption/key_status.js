/* key_status.js -- what the state of this device's keys means to the user. */

import { t } from '../i18n/i18n.js';

/** @import { Client } from '../../js/client.js' */

/** @param {{recovery?: boolean, passkeys?: string[]}} status */
export const hasRecovery = ({ recovery, passkeys = [] }) =>
    Boolean(recovery) || passkeys.length > 0;

/** @param {Client} client */
export const hasEncryptedChats = ({ encryption }) => encryption.keys.chats.size > 0;

/** Whether the user has encrypted chats, or could start one. @param {Client} client */
export const usesEncryption = (client) =>
    ['allowed', 'default'].includes(client.encryption.policy ?? '') || hasEncryptedChats(client);

/** Explains the status `failed`. @param {string} [reason] */
export function failureText(reason) {
    switch (reason) {
        case 'storage-blocked':
        case 'storage-full':
            return t(
                'This browser cannot store your encryption keys. Allow site data for Parley, leave private browsing or free up disk space, then reload the page.',
            );
        case 'insecure':
            return t(
                'Encrypted chats work only on secure pages. Open Parley at an address that starts with https://, or ask your administrator for one.',
            );
        case 'no-ed25519':
        case 'no-webassembly':
        case 'unsupported':
            return t('This browser is too old for encrypted chats. Update it or use another one.');
        default:
            return t('Encryption could not start. Check your connection, then reload the page.');
    }
}
