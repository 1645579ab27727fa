/* keys.js -- the entry points of the screens for encryption keys, devices and verification.
 *
 * The screens are loaded on first use. They import nothing from the page, whose script would
 * otherwise be split in two, and get what they need as a kit. */

import { html, nothing } from 'lit-html';
import { repeat } from 'lit-html/directives/repeat.js';

import { randomId } from '../../js/base/ids.js';
import { browserOf } from '../auth/user_agent.js';
import { passkeysWork, promptForPasskey, toBytes, toText } from '../auth/webauthn.js';
import { loadEmoji } from '../emoji/emoji.js';
import { t } from '../i18n/i18n.js';
import { confirmDialog, toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { linkAction, memberRow, status, working } from '../ui/forms.js';
import { glyph, showDialog } from '../ui/kit.js';
import { copyText, downloadText } from '../ui/save_text.js';
import { dateAndTime, lastUsed } from '../ui/time.js';
import { labeledName } from '../users/names.js';
import { failureText, hasRecovery } from './key_status.js';

/** @import { Client } from '../../js/client.js' */
/** @import { Show } from '../ui/kit.js' */

export { failureText };

const KIT = {
    ...{ html, nothing, t, glyph, working, confirmDialog, showDialog, toast, whyNot, randomId },
    ...{ repeat, linkAction, memberRow, status, dateAndTime, lastUsed, browserOf },
    ...{ passkeysWork, promptForPasskey, toBytes, toText, loadEmoji, failureText, hasRecovery },
    ...{ deviceList, copyText, downloadText, labeledName },
};
/** @typedef {typeof KIT} Kit */

/**
 * Resolves to false if the screens cannot be loaded.
 * @param {(screens: typeof import('./key_screens.js')) => Promise<boolean | void> | void} open
 */
export async function withScreens(open) {
    const screens = await import('./key_screens.js').catch(() => null);
    if (screens === null) {
        toast(t('The connection was lost.'));
        return false;
    }
    screens.useKit(KIT);
    return Boolean(await open(screens));
}

/** Resolves to whether this device can read encrypted chats. @param {{client: Client}} app */
export async function unlockDevice({ client }) {
    if (client.encryption.status.state === 'ready') return true;
    return withScreens((screens) => screens.unlock(client));
}

/** Whether ensureRecovery() has nothing to ask. @param {Client} client */
export const isRecoverable = ({ encryption: { status } }) =>
    status.state === 'ready' && hasRecovery(status);

/** Says what is still missing after ensureRecovery() has resolved to false. @param {Client} client */
export const whyNotRecoverable = ({ encryption }) =>
    encryption.status.state === 'ready'
        ? t('To use encryption, finish setting up your recovery key.')
        : t('To use encryption, unlock this device.');

/**
 * Resolves to whether this device is unlocked and the user can recover their keys.
 * @param {{client: Client}} app
 * @param {import('./recovery.js').Setup} [setup]
 */
export async function ensureRecovery({ client }, setup) {
    if (!(await unlockDevice({ client }))) return false;
    if (hasRecovery(client.encryption.status)) return true;
    return withScreens((screens) => screens.setUpRecovery(client, setup));
}

/** Resolves to whether the user was verified. @param {{client: Client}} app @param {string} user */
export async function verifyUser({ client }, user) {
    if (!(await unlockDevice({ client }))) return false;
    return withScreens((screens) => screens.requestVerification(client, user));
}

/** The Encryption section of the settings. @param {Client} client @param {Show} show */
export function encryptionSettings(client, show) {
    return withScreens((screens) => screens.showSettings(client, show));
}

/** The list of devices, in which one can be reported as stolen. @param {Client} client @param {Show} [show] @returns {Promise<void>} */
export async function deviceList(client, show) {
    await withScreens((screens) =>
        screens.devicesDialog(client, show, (place) => screens.resetAfterTheft(client, place)),
    );
}
