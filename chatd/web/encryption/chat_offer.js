/* chat_offer.js -- decides whether a user may encrypt a chat. chat_switch.js, which does it, is loaded later. */

import { t } from '../i18n/i18n.js';

/** @import { App } from '../app/app.js' */
/** @import { Client } from '../../js/client.js' */
/** @import { Conversation } from '../../js/chats/conversation.js' */

export const MEMBERS_MAX = 256;

export const tooLargeText = () =>
    t('An encrypted channel can have at most {most} members.', { most: MEMBERS_MAX });

/** Whether the organization lets users encrypt chats. @param {Client} client */
export const mayEncrypt = ({ encryption }) =>
    ['allowed', 'default'].includes(encryption.policy ?? '');

/** A public channel can never be encrypted, so it has no switch. @param {Client} client @param {Conversation} one */
export const isOffered = (client, { direct, members, info, phase }) =>
    mayEncrypt(client) &&
    phase !== 'gone' &&
    Boolean(direct || (members && info && info.settings.join !== 'open'));

/** Why the user cannot encrypt this chat, or '' if they can. @param {Conversation} one */
export function whyNotOffered({ direct, manages, members, info }) {
    if (direct || info?.direct) return '';
    if (members?.length > MEMBERS_MAX) return tooLargeText();
    return manages ? '' : t('Only the channel\u2019s admins can turn on encryption.');
}

/** Whether the chat's menu offers it. Only the open chat's members are known. @param {App} app @param {string} c */
export function mayTurnOn({ client, active }, c) {
    if (active?.c !== c || client.encryption.isEncrypted(c)) return false;
    return isOffered(client, active) && whyNotOffered(active) === '';
}
