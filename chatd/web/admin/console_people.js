/* console_people.js -- the list of members and guests: roles, deactivation and password resets. */

import { deactivate } from './console_deactivate.js';
import { chooseDialog, dateAndTime, emptyState, glyph } from './console_kit.js';
import { html, inviteDialog, mayReset, nothing, portrait, resetDialog } from './console_kit.js';
import { silenceMenu, t } from './console_kit.js';
import { attempt, entry, List, named, rowMenu, select } from './console_parts.js';

/** @import { Account } from '../../js/users/admin.js' */
/** @import { App } from '../app/app.js' */

/** @param {App} app @param {Account} user */
function actionsFor(app, user) {
    const { client } = app;
    const who = user.name ?? user.u;
    /** @param {Account['rank']} rank @param {string} label @param {string} [question] */
    const role = (rank, label, question) =>
        user.rank !== rank && {
            label,
            act: attempt(app, async () => {
                if (question && !(await chooseDialog(question, label, t('Cancel')))) return;
                await client.admin.setRole(user.u, rank);
                user.rank = rank;
            }),
        };
    const reactivate = attempt(app, async () => {
        await client.admin.setActive(user.u, true);
        user.active = true;
    });
    const remove = attempt(app, () => deactivate(client, user.u, who, () => (user.active = false)));

    if (user.u === client.me) {
        const question = t('Give up your administrator role? You will lose access to this page.');
        return [role('member', t('Make member'), question)];
    }
    if (!user.active) return [{ label: t('Reactivate'), act: reactivate }];
    const promotion = t(
        'Make {who} an administrator? Only they or an operator of the server can undo this.',
        { who },
    );
    return [
        role('admin', t('Make administrator'), promotion),
        role('member', t('Make member')),
        client.feat.has('guests') && role('guest', t('Make guest')),
        mayReset(client, user.u) && {
            label: t('Reset password'),
            act: () => resetDialog(client, user.u),
        },
        {
            label: t('Mute user'),
            act: (/** @type {Event} */ event) => silenceMenu(client, user.u, event),
        },
        { label: t('Deactivate'), act: remove, danger: true },
    ];
}

/** @param {App} app @param {Account} user */
function row(app, user) {
    const { u, name = u, login, rank, active, seen, silent } = user;
    const title = named(
        name,
        rank === 'admin' && t('Administrator'),
        rank === 'guest' && t('Guest'),
        !active && t('Deactivated'),
        silent !== undefined && t('Muted'),
    );
    // The server stores the time when a device connects or disconnects, not while it is in use.
    const online = u === app.client.me || app.client.presence.get(u)?.on;
    const activity = online
        ? t('online')
        : seen && t('Last connected {time}', { time: dateAndTime(seen) });
    const fixed = rank === 'admin' && u !== app.client.me; // Only an operator can change them.
    return entry(
        portrait(app.client.people.face(u)),
        title,
        [login, activity],
        fixed ? nothing : rowMenu(name, () => actionsFor(app, user)),
    );
}

/** @param {App} app @returns {import('./console_parts.js').Screen} */
export function peopleScreen(app) {
    const { client } = app;
    let filter = 'all';
    const list = new List(app, async (q, from) => {
        const { users, next } = await client.admin.users({ q, filter, from });
        return { items: users, next };
    });
    const filters = Object.entries({
        all: t('Everyone'),
        admins: t('Administrators'),
        guests: t('Guests'),
        deactivated: t('Deactivated'),
    });
    /** @param {string} value */
    const choose = (value) => {
        filter = value;
        list.pager.reload();
    };
    const render = () =>
        html`<div class="toolbar">
                ${list.search(t('Search by name or email'))}
                ${select(t('Filter'), filters, filter, choose)}
                <button type="button" class="secondary" @click=${() => inviteDialog(client)}>
                    ${glyph('invite')} ${t('Invite people')}
                </button>
            </div>
            ${list.render(
                t('People'),
                (user) => row(app, user),
                emptyState('people', t('No results')),
            )}`;
    return { render, close: () => list.pager.stop() };
}
