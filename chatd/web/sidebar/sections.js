/* sections.js -- sorts the chats into the sidebar's sections, and counts what needs attention.
 *
 * Rows are in alphabetical order, so that nothing moves when a message arrives. */

import { keptIn, mentionsOf, outsideThreads, pendingOf, timeOf } from '../../js/chats/inbox.js';
import { locale, t } from '../i18n/i18n.js';
import { isChannel } from '../users/chat_label.js';

/** @import { Client } from '../../js/client.js' */

/**
 * @typedef {import('../../js/base/types.js').InboxRow & {unread: number, unseen?: boolean, pin?: boolean,
 *     hide?: boolean, archived?: boolean, section?: number, mentions?: number, threads?: number,
 *     pending_threads?: number[]}} Row
 */

/**
 * @typedef {object} Section
 * @property {'pinned' | 'channels' | 'direct' | number} id - the user's own sections have numbers
 * @property {string} name
 * @property {boolean} collapsed
 * @property {Row[]} rows
 * @property {boolean} [more] - some rows were left out
 */

/**
 * @typedef {object} Choices
 * @property {string | undefined} open - the open chat, which is always listed
 * @property {string[]} collapsed - ids of built-in sections
 * @property {boolean} unreadOnly
 * @property {number} directMax - how many of the latest direct messages are listed when they are read
 */

const SECTION_MAX = 1000; // Rows. The switcher finds the others.

/** @type {Intl.Collator | undefined} */
let collator;
/** @type {WeakMap<Row, number>} Where each row was in its section. */
const places = new WeakMap();

/** @param {Row} row */
export const isListed = ({ hide, archived }) => !hide && !archived;

/**
 * What a chat's row counts. The Inbox shows the replies in a channel's threads, unless
 * they were also sent to the channel. In direct messages, each unread thread counts once.
 * @param {Client} client
 * @param {Row} row
 */
export function countsOf(client, row) {
    let { unread, mentions } = outsideThreads(row);
    /** @type {any} */
    const { last, read, pending_threads: roots = [] } = row;
    if (isChannel(client, row.c)) {
        mentions += pendingOf(row).filter(
            ({ s, broadcast, kept }) => broadcast && (kept || s > read),
        ).length;
    } else {
        const counted = last?.broadcast && last.s > read && roots.includes(last.th);
        unread += keptIn(row).filter((s) => s <= read).length;
        unread += roots.length - (counted ? 1 : 0);
        mentions = mentionsOf(row);
    }
    return { unread, mentions: mentions + client.activity.markedUnread(row) };
}

/** The number beside a chat: unread direct messages, or else mentions. @param {Client} client @param {Row} row */
export function badgeOf(client, row) {
    const { unread, mentions } = countsOf(client, row);
    if (isChannel(client, row.c) || client.inbox.muted(row, client.now())) return mentions;
    return unread || mentions || Number(row.unseen ?? false);
}

/** Whether a mention or a direct message is unread outside the threads. @param {Client} client @param {Row} row */
export function hasAddressed(client, row) {
    const { unread, mentions } = outsideThreads(row);
    return mentions > 0 || (unread > 0 && !isChannel(client, row.c));
}

/** What a chat adds to the number in the page's title. @param {Client} client @param {Row} row */
export const titleCountOf = (client, row) =>
    isChannel(client, row.c) ? client.activity.mentions(row) : badgeOf(client, row);

/** Whether a chat is shown in bold. @param {Client} client @param {Row} row */
export function isUnread(client, row) {
    const { unread, mentions } = countsOf(client, row);
    if (row.unseen || mentions > 0) return true;
    return unread > 0 && !client.inbox.muted(row, client.now());
}

/** Adds up a number over the listed chats. @param {Client} client @param {(row: Row) => number} count */
export function sumOver({ inbox }, count) {
    let sum = 0;
    for (const row of inbox.rows.values()) if (isListed(row)) sum += count(row);
    return sum;
}

/** Whether a followed thread is unread, or a chat in which every message notifies. @param {Client} client */
export function hasNews(client) {
    /** @param {Row} row */
    const notifies = (row) => Number(isUnread(client, row) && client.prefs.ruleOf(row.c) === 'all');
    return client.threads.unread + sumOver(client, notifies) > 0;
}

/** The inbox, and the chats that were started here but are not in it yet. @param {Client} client @param {string} [open] */
function rowsOf({ inbox, conversations }, open) {
    /** @type {Row[]} */
    const rows = [...inbox.rows.values()].filter((row) => isListed(row) || row.c === open);
    for (const [c, { outbox }] of conversations) {
        const started = outbox.items.length > 0 || outbox.refused.length > 0 || c === open;
        if (started && !inbox.rows.has(c)) rows.push({ c, unread: 0, head: 0 });
    }
    return rows;
}

/** Chats whose titles are still loading come last. @param {Client} client @param {Row[]} rows */
function byTitle(client, rows) {
    const { compare } = (collator ??= new Intl.Collator(locale(), { numeric: true }));
    // Comparing titles is slow. Rows that start in their previous order need one comparison each.
    const sorted = rows
        .map((row) => ({ row, title: client.title(row.c) ?? '\uffff', was: places.get(row) ?? 0 }))
        .sort((a, b) => a.was - b.was)
        .sort((a, b) => compare(a.title, b.title) || (a.row.c < b.row.c ? -1 : 1))
        .map(({ row }) => row);
    sorted.forEach((row, at) => places.set(row, at));
    return sorted;
}

/** @param {Client} client @param {Choices} choices @returns {Section[]} */
export function sectionsOf(client, { open, collapsed, unreadOnly, directMax }) {
    /** @param {'pinned' | 'channels' | 'direct'} id @param {string} name @returns {Section} */
    const builtIn = (id, name) => ({ id, name, collapsed: collapsed.includes(id), rows: [] });
    const pinned = builtIn('pinned', t('Pinned'));
    const channels = builtIn('channels', t('Channels'));
    const direct = builtIn('direct', t('Direct messages'));
    /** @type {Section[]} */
    const own = client.prefs.sections.map((section) => ({ ...section, rows: [] }));
    for (const row of rowsOf(client, open)) {
        const chosen = row.pin ? pinned : own.find(({ id }) => id === row.section);
        (chosen ?? (isChannel(client, row.c) ? channels : direct)).rows.push(row);
    }
    /** @param {Row} row */
    const stays = (row) => row.c === open || isUnread(client, row);
    const latest = direct.rows.sort((a, b) => timeOf(b) - timeOf(a));
    direct.rows = latest.filter((row, at) => at < directMax || stays(row));
    direct.more = direct.rows.length < latest.length;
    const sections = [...(pinned.rows.length > 0 ? [pinned] : []), ...own, channels, direct];
    for (const section of sections) {
        const rows = section.collapsed || unreadOnly ? section.rows.filter(stays) : section.rows;
        section.rows = byTitle(client, rows).filter((row, at) => at < SECTION_MAX || stays(row));
    }
    return sections;
}

/**
 * The phone's DMs tab: the direct messages of all sections, the latest first.
 * @param {Client} client @param {Choices} choices @returns {Section}
 */
export function directSection(client, { open, unreadOnly, directMax }) {
    const all = rowsOf(client, open).filter(({ c }) => !isChannel(client, c));
    const rows = all
        .sort((a, b) => timeOf(b) - timeOf(a))
        .filter((row, at) => (at < directMax && !unreadOnly) || isUnread(client, row));
    return {
        id: 'direct',
        name: t('Direct messages'),
        collapsed: false,
        rows,
        more: rows.length < all.length,
    };
}
