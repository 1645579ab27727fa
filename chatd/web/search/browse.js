/* browse.js -- the ways into the channel browser, which is loaded later. */

/** @import { Client } from '../../js/client.js' */
/** @import { OpenGroup } from '../../js/chats/groups.js' */
/** @import { App } from '../app/app.js' */

/** @param {Client} client */
export const mayBrowse = ({ isGuest }) => !isGuest;

/** Opens a channel, or its preview. One that has no preview is shown in the browser. @param {App} app @param {OpenGroup} group */
export function openChannel(app, { c, title, member, preview }) {
    if (member || preview) app.go(c);
    else app.openPage('channels', { q: title });
}
