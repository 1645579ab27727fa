/* pages.js -- the pages that take the place of a chat. The address of one is `#page=NAME&PARAM=...`. */

/** @import { Client } from '../../js/client.js' */
/** @import { View } from '../ui/view_host.js' */
/** @import { App } from './app.js' */

/**
 * @typedef {object} Page
 * @property {(app: App, params: Record<string, string>) => View} create - `params` come from the
 *     address, so they are untrusted. The connection is up when this is called.
 * @property {(client: Client) => boolean} [available] - by default, always
 * @property {{icon: string, label: () => string, count?: (client: Client) => number}} [link] - its
 *     entry in the sidebar, in the order of this table
 */

/** @type {Record<string, Page>} */
export const PAGES = {};
