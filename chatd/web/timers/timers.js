/* timers.js -- the user's pending reminders and scheduled messages, kept up to date. */

import { Pager } from '../ui/pager.js';

/** @import { App } from '../app/app.js' */
/** @import { Rule } from './recurrence.js' */
/** @typedef {{id: string, at: number, text?: string, c?: string, th?: number, b?: any, repeat?: Rule, error?: string}} Timer */

export const REMINDER_BOT = 'bot:reminders';
const HAS_SCHEDULED = 'has scheduled'; // Most users have none, and are spared a request at each connection.
const RELOAD_MS = 100; // Timers that fire together cause one reload.

/** A reminder for a whole chat is a scheduled message with `reminder` in its body. @param {Timer} timer */
export const isReminder = ({ c, b }) => !c || b.reminder === true;

/** @type {WeakMap<App, Pager<Timer>>} */
const lists = new WeakMap();

/** The server has at most ten pages. @param {App} app */
async function loadAll({ client: { session, store } }) {
    /** @type {Timer[]} */
    const items = [];
    for (let from = 0; from !== undefined;) {
        const page = await session.request('timers', { from });
        items.push(...page.timers);
        from = page.next;
    }
    if (items.some(({ c }) => c)) store.set(HAS_SCHEDULED, true);
    else store.delete(HAS_SCHEDULED);
    return { items: items.sort((a, b) => a.at - b.at) };
}

/** Unless the caller reloads the list, it is loaded only if this browser has heard of a timer. @param {App} app */
export function timersOf(app) {
    const known = lists.get(app);
    if (known) return known;
    const { client } = app;
    /** @type {Pager<Timer>} */
    const list = new Pager(
        () => loadAll(app),
        () => app.schedule(),
    );
    /** @param {string} what */
    const refresh = (what) => {
        if (what === 'timers') client.store.set(HAS_SCHEDULED, true); // Until the list says otherwise.
        if (
            ['timers', 'state'].includes(what) &&
            client.session.online &&
            client.store.get(HAS_SCHEDULED)
        )
            list.reload(RELOAD_MS);
    };
    lists.set(app, list);
    client.subscribe(refresh);
    refresh('state');
    return list;
}
