/* user_tag.js -- the marks beside a name: a tag for a guest, a bot or a webhook, and the user's status. */

import { html, nothing } from 'lit-html';

import { isDirect, peerOf } from '../../js/base/ids.js';
import { glyph } from '../ui/kit.js';
import { labelOf } from './names.js';

/** @import { Client } from '../../js/client.js' */

/** @param {import('../../js/users/people.js').Face} face */
export const faceTag = (face) =>
    labelOf(face) ? html` <span class="tag">${labelOf(face)}</span>` : nothing;

/** @param {Client} client @param {string} user */
export const userTag = (client, user) => faceTag(client.people.face(user));

/** The tag of the other user in a direct chat. @param {Client} client @param {string} c */
export const peerTag = (client, c) =>
    isDirect(c) ? userTag(client, peerOf(c, client.me)) : nothing;

/** An icon whose tooltip is the status. @param {import('../../js/users/people.js').Face} face */
export const statusMark = ({ status }) =>
    status
        ? html`<span class="status-mark" role="img" aria-label=${status} title=${status}
              >${glyph('smile')}</span
          >`
        : nothing;
