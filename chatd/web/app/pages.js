/* pages.js -- the pages that take the place of a chat. The address of one is `#page=NAME&PARAM=...`. */

import { consolePage, hasConsole, mayInvite } from '../admin/console.js';
import { t } from '../i18n/i18n.js';
import { mayBrowse } from '../search/browse.js';
import { lazyView } from './lazy_view.js';

/** @import { Client } from '../../js/client.js' */
/** @import { View } from '../ui/view_host.js' */
/** @import { App } from './app.js' */

/**
 * @typedef {object} Page
 * @property {(app: App, params: Record<string, string>) => View} create - `params` come from the
 *     address, so they are untrusted. The connection is up when this is called, unless `offline` is set.
 * @property {boolean} [offline]
 * @property {(client: Client) => boolean} [available] - by default, always
 * @property {{icon: string, label: () => string, count?: (client: Client) => number}} [link] - its
 *     entry in the sidebar, in the order of this table
 */

/** Bookmarks, and the notices of failed messages, have these addresses. @param {string} tab @returns {Page} */
const movedToLater = (tab) => ({
    create(app) {
        app.pageRoute = { page: 'later', params: {} };
        app.setPageParams({ tab });
        return PAGES.later.create(app, { tab });
    },
    offline: true,
});

/** @type {Record<string, Page>} */
export const PAGES = {
    activity: {
        create: (app, params) =>
            lazyView(app.page, ({ ActivityView }) => new ActivityView(app, params)),
        available: (client) => client.activity.available,
        link: { icon: 'at', label: () => t('Activity'), count: ({ activity }) => activity.unread },
    },
    threads: {
        create: (app) => lazyView(app.page, ({ ThreadsView }) => new ThreadsView(app)),
        available: ({ feat }) => feat.has('threads'),
        link: { icon: 'thread', label: () => t('Threads'), count: ({ threads }) => threads.unread },
    },
    later: {
        create: (app, params) => lazyView(app.page, ({ LaterView }) => new LaterView(app, params)),
        offline: true,
        link: { icon: 'bookmark', label: () => t('Later') },
    },
    saved: movedToLater('saved'),
    drafts: movedToLater('drafts'),
    scheduled: movedToLater('scheduled'),
    channels: {
        create: (app, params) =>
            lazyView(app.page, ({ BrowseView }) => new BrowseView(app, params)),
        available: mayBrowse,
        link: { icon: 'compass', label: () => t('Browse') },
    },
    people: {
        create(app, { q = '' }) {
            return lazyView(app.page, ({ Directory, inviteDialog }) => {
                const invite = mayInvite(app.client) ? () => inviteDialog(app.client) : null;
                return new Directory(app, q, invite);
            });
        },
        available: ({ feat }) => feat.has('user.find'),
        link: { icon: 'people', label: () => t('People') },
    },
    admin: {
        create: consolePage,
        available: hasConsole,
        link: { icon: 'sliders', label: () => t('Admin') },
    },
    search: {
        create: (app, params) =>
            lazyView(app.page, ({ SearchView }) => new SearchView(app, params)),
    },
};
