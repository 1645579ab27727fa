/* chat_label.js -- how lists and titles name a chat, and the icon or avatar beside the name. */

import { html } from 'lit-html';

import { isDirect, peerOf } from '../../js/base/ids.js';
import { glyph, portrait } from '../ui/kit.js';
import { labeledName } from './names.js';

/** @import { Client } from '../../js/client.js' */

/** @param {Client} client @param {string} c @returns {'direct' | 'group' | 'public' | 'private'} */
export function kindOf(client, c) {
    if (isDirect(c)) return 'direct';
    client.titles.want(c);
    const { open, users, direct } = client.titles.kind(c) ?? { open: true };
    if (open) return 'public';
    return (direct ?? users) ? 'group' : 'private';
}

/** @param {Client} client @param {string} c */
export const isChannel = (client, c) => ['public', 'private'].includes(kindOf(client, c));

/** Returns "#general" for a channel, and names for a direct message. @param {Client} client @param {string} c */
export function chatLabel(client, c) {
    const title = client.title(c) ?? '\u2026';
    if (isDirect(c) && c !== client.direct(client.me))
        return labeledName(client, peerOf(c, client.me));
    return isChannel(client, c) ? `#${title}` : title;
}

/** @param {Client} client @param {string} c */
export function chatIcon(client, c) {
    const kind = kindOf(client, c);
    if (kind === 'direct') return html`${portrait(client.people.face(peerOf(c, client.me)))}`;
    return glyph({ group: 'people', public: 'hash', private: 'lock' }[kind]);
}

/** The user's channels that can take an integration or an invitation link. @param {Client} client @returns {[string, string][]} */
export const ownChannels = (client) =>
    [...client.inbox.rows.values()]
        .filter(({ c, archived, encrypted }) => isChannel(client, c) && !archived && !encrypted)
        .map(({ c }) => /** @type {[string, string]} */ ([c, chatLabel(client, c)]))
        .sort(([, a], [, b]) => a.localeCompare(b));
