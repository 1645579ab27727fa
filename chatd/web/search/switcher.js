/* switcher.js -- Ctrl+K: jumps to a chat, a person, a channel to join or a page, or searches messages. */

import { isDirect, peerOf } from '../../js/base/ids.js';
import { namedLike, plain } from '../../js/base/words.js';
import { t, tn } from '../i18n/i18n.js';
import { glyph, portrait } from '../ui/kit.js';
import { chatIcon, kindOf } from '../users/chat_label.js';
import { withLabel } from '../users/names.js';
import { mayBrowse, openChannel } from './browse.js';
import { Picker } from './picker.js';

/** @import { Client } from '../../js/client.js' */
/** @import { App } from '../app/app.js' */
/** @import { Option } from './picker.js' */

const CHATS_MAX = 8;
const FOUND_MAX = 4; // People, and as many channels.

/** @param {string} text */
const withoutSign = (text) => text.replace(/^[#@]/, '');

/** Lower is better; -1 if it does not match. @param {string} name @param {string} wanted - plain() */
function rankOf(name, wanted) {
    const text = plain(name);
    const at = text.indexOf(wanted);
    if (at === 0) return Number(wanted !== '' && text !== wanted);
    if (namedLike(name, wanted)) return 2;
    return at < 0 ? -1 : 3;
}

/**
 * The user's chats that match, the best and then the latest first.
 * @param {Client} client
 * @param {string} text
 * @param {(c: string) => unknown} choose
 * @returns {Option[]}
 */
export function chatOptions(client, text, choose) {
    const wanted = plain(withoutSign(text));
    const found = [];
    for (const { c, unread } of client.inbox.list(wanted !== '')) {
        const label = client.title(c) ?? '\u2026';
        const peer = isDirect(c) ? peerOf(c, client.me) : '';
        if (text.startsWith(peer ? '#' : '@')) continue;
        const rank = rankOf(`${label}${peer && plain(label) !== wanted ? ` ${peer}` : ''}`, wanted);
        if (rank < 0) continue;
        // A name more likely means that person than a group that includes them.
        const weak = wanted !== '' && kindOf(client, c) === 'group';
        found.push({ c, label, rank, unread, weak });
    }
    return found
        .sort((a, b) => Number(a.weak) - Number(b.weak) || a.rank - b.rank)
        .slice(0, CHATS_MAX)
        .map(({ c, label, unread, weak }) => ({
            key: c,
            weak: weak && client.session.online,
            icon: chatIcon(client, c),
            label: isDirect(c)
                ? withLabel({ ...client.people.face(peerOf(c, client.me)), name: label })
                : label,
            note: unread > 0 ? tn('{n} unread', '{n} unread', unread) : '',
            choose: () => choose(c),
        }));
}

/** @param {Client} client @param {string} user @param {(user: string) => unknown} choose @returns {Option} */
export function personOption(client, user, choose) {
    const { title } = client.people.of(user);
    const face = client.people.face(user);
    const icon = portrait(face);
    return {
        key: client.direct(user),
        icon,
        label: withLabel(face),
        note: title,
        choose: () => choose(user),
    };
}

/** @param {Client} client @param {string} text @param {(user: string) => unknown} choose */
export async function findPeople(client, text, choose, limit = FOUND_MAX) {
    const q = withoutSign(text);
    if (text.startsWith('#') || q === '') return [];
    const users = (await client.people.find(q, limit)).map(({ user }) => user);
    await client.people.load(users);
    return users.map((user) => personOption(client, user, choose));
}

/** @param {App} app @param {string} text @returns {Promise<Option[]>} */
async function findChannels(app, text) {
    if (!mayBrowse(app.client) || text.startsWith('@')) return [];
    /** @type {{groups: import('../../js/chats/groups.js').OpenGroup[]}} */
    const { groups } = await app.client.groups.browse(withoutSign(text), { limit: CHATS_MAX });
    return groups
        .filter(({ member }) => !member)
        .slice(0, FOUND_MAX)
        .map((group) => ({
            key: group.c,
            icon: glyph('hash'),
            label: group.title,
            note: t('Not joined'),
            choose: () => openChannel(app, group),
        }));
}

/** @param {App} app @param {string} text @returns {Option[]} */
function pageOptions(app, text) {
    return Object.entries(app.pages).flatMap(([key, { link, available }]) => {
        if (!link || text.length < 3 || available?.(app.client) === false) return [];
        const label = link.label();
        const option = { key, icon: glyph(link.icon), label, choose: () => app.openPage(key) };
        return plain(label).startsWith(plain(text)) ? [option] : [];
    });
}

/** @param {App} app */
export function openSwitcher(app) {
    const { client } = app;
    /** @param {string} user */
    const writeTo = (user) => app.go(client.direct(user));
    return new Picker(t('Search channels, people and messages'), {
        local: (text) => [
            ...chatOptions(client, text, (c) => app.go(c)),
            ...pageOptions(app, text),
        ],
        async remote(text) {
            const lists = [findPeople(client, text, writeTo), findChannels(app, text)];
            return (await Promise.all(lists.map((list) => list.catch(() => [])))).flat();
        },
        last: (q) => ({
            key: 'search',
            icon: glyph('search'),
            label: t('Search messages for \u201c{text}\u201d', { text: q }),
            choose: () => app.openPage('search', { q }),
        }),
    });
}
