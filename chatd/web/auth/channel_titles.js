/* channel_titles.js -- names the channels of an invitation. */

import { list } from '../i18n/i18n.js';

/** @param {import('./join_card.js').Invitation} invitation */
export const channelTitles = ({ channels, title }) =>
    list((channels ?? [{ title }]).flatMap((channel) => channel.title ?? []));
