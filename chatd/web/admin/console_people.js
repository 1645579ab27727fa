/* console_people.js -- the table of members and guests, and what an administrator can do to them. */

import { confirmDeactivation } from './console_deactivate.js';
import { eraseDialog } from './console_erase.js';
import { loginDialog, logOutDialog } from './console_identity.js';
import { accessEnd, endDateField, endTime, form, showDialog } from './console_kit.js';
import { busy, chooseDialog, dateAndTime, emptyState, glyph } from './console_kit.js';
import { html, inviteDialog, mayReset, nothing, portrait, resetDialog } from './console_kit.js';
import { labeledName, repeat, showMenu, silenceMenu, t, toast } from './console_kit.js';
import { attempt, List, named, rowMenu, select } from './console_parts.js';
import { Selection } from './console_selection.js';
import { countUsers, totalsLine } from './console_totals.js';
import { welcomeAction, welcomeEveryone, welcomeNote, welcomeUsers } from './console_welcome.js';

/** @import { Account } from '../../js/users/admin.js' */
/** @import { App } from '../app/app.js' */
/** @typedef {{app: App, selection: Selection, erased: (user: Account) => void}} People */

/** @param {People} people @param {Account} user @param {Account['rank']} rank */
async function setRole({ app, selection }, user, rank) {
    await app.client.admin.setRole(user.u, rank);
    user.rank = rank;
    if (rank !== 'guest') user.guest_until = undefined;
    app.client.people.want(user.u);
    if (rank === 'admin') selection.set([user], false);
}

/** @param {People} people @param {Account} user @param {boolean} active */
async function setActive({ app }, user, active) {
    await app.client.admin.setActive(user.u, active);
    user.active = active;
    app.client.people.want(user.u);
}

/** @param {App} app @param {Account} user */
function endDateDialog(app, user) {
    /** @param {Record<string, string>} fields */
    const save = async ({ end }) => {
        await app.client.admin.setRole(user.u, 'guest', endTime(end));
        user.guest_until = endTime(end);
        dialog.close();
        app.draw();
    };
    const field = endDateField(app.client.now(), user.guest_until);
    const dialog = showDialog(t('Set end date'), () => form(field, t('Save'), save));
}

/** These also work for a deactivated user. @param {App} app @param {Account} user */
function identityActions(app, user) {
    const { session } = app.client;
    const logOut = () =>
        logOutDialog(labeledName(app.client, user.u, user.name), [user], async (fields) => {
            await session.request('user.logout', { user: user.u, ...fields });
            toast(t('Done'));
        });
    const isLocal = user.joined !== undefined && !user.ldap;
    return [
        isLocal && { label: t('Change login'), act: () => loginDialog(app, user) },
        { label: t('Log out everywhere'), act: logOut },
    ];
}

/** @param {People} people @param {Account} user */
function actionsFor(people, user) {
    const { app } = people;
    const { client } = app;
    const who = labeledName(client, user.u, user.name);
    /** @param {Account['rank']} rank @param {string} label @param {string} [question] */
    const role = (rank, label, question) =>
        user.rank !== rank && {
            label,
            act: attempt(app, async () => {
                if (question && !(await chooseDialog(question, label, t('Cancel')))) return;
                await setRole(people, user, rank);
            }),
        };
    const reactivate = attempt(app, () => setActive(people, user, true));
    const remove = attempt(app, () =>
        confirmDeactivation(client, [user.u], who, () => setActive(people, user, false)),
    );

    if (user.u === client.me) {
        const question = t('Give up your administrator role? You will lose access to this page.');
        return [role('member', t('Make member'), question)];
    }
    if (!user.active) {
        const erase = () => eraseDialog(client, user, () => people.erased(user));
        return [
            { label: t('Reactivate'), act: reactivate },
            ...identityActions(app, user),
            { label: t('Erase user'), act: erase, danger: true },
        ];
    }
    const promotion = t(
        'Make {who} an administrator? Only they or an operator of the server can undo this.',
        { who },
    );
    return [
        role('admin', t('Make administrator'), promotion),
        role('member', t('Make member')),
        role('guest', t('Make guest')),
        user.rank === 'guest' && { label: t('Set end date'), act: () => endDateDialog(app, user) },
        welcomeAction(app, user),
        mayReset(client, user.u) && {
            label: t('Reset password'),
            act: () => resetDialog(client, user.u),
        },
        ...identityActions(app, user),
        {
            label: t('Mute user'),
            act: (/** @type {Event} */ event) => silenceMenu(client, user.u, event),
        },
        { label: t('Deactivate'), act: remove, danger: true },
    ];
}

/** @param {People} people */
function actionsForSelection(people) {
    const { app, selection } = people;
    const { session } = app.client;
    const { who } = selection;
    const users = [...selection.users.values()]; // The selection may change before a dialog opens.
    const question = t('Apply this to {who}?', { who });
    /** @param {string} label @param {(user: Account) => Promise<unknown>} work */
    const action = (label, work) => ({
        label,
        act: async () =>
            (await chooseDialog(question, label, t('Cancel'))) && selection.run(users, work),
    });
    const logOut = () =>
        logOutDialog(who, users, (fields) => {
            selection.run(users, ({ u }) => session.request('user.logout', { user: u, ...fields }));
        });
    const ids = users.map(({ u }) => u);
    const deactivate = () => selection.run(users, (user) => setActive(people, user, false));
    return [
        action(t('Make member'), (user) => setRole(people, user, 'member')),
        action(t('Make guest'), (user) => setRole(people, user, 'guest')),
        {
            label: t('Send welcome email'),
            act: attempt(app, () => welcomeUsers(app, selection, users)),
        },
        { label: t('Log out everywhere'), act: logOut },
        action(t('Reactivate'), (user) => setActive(people, user, true)),
        {
            label: t('Deactivate'),
            act: attempt(app, () => confirmDeactivation(app.client, ids, who, deactivate)),
            danger: true,
        },
    ];
}

/** Only an operator can change another administrator. @param {Account} user */
const isSelectable = ({ rank }) => rank !== 'admin';

/** @param {People} people @param {Account} user */
function row(people, user) {
    const { client } = people.app;
    const { u, name = u, login, rank, active, joined, seen, silent } = user;
    const role = { admin: t('Administrator'), member: t('Member'), guest: t('Guest') }[rank];
    // The server stores the time when a device connects or disconnects, not while it is in use.
    const online = u === client.me || client.presence.get(u)?.on;
    const selectable = isSelectable(user);
    return html`<tr>
        <td>
            ${selectable || people.selection.users.has(u) ? people.selection.checkbox(t('Select {name}', { name }), [user]) : nothing}
        </td>
        <td>
            <div class="entry console-entry">
                ${portrait(client.people.face(u))}
                <div class="entry-text">
                    <div class="console-title">
                        ${named(name, user.ldap && 'LDAP', user.oidc && t('Single sign-on'), active ? user.unconfirmed && t('Access ended') : t('Deactivated'), silent !== undefined && t('Muted'))}
                    </div>
                    <bdi class="quiet-text">${login}</bdi>
                    <div class="quiet-text">${welcomeNote(user)}</div>
                </div>
            </div>
        </td>
        <td>
            ${role}
            <div class="quiet-text">${accessEnd(user.guest_until)}</div>
        </td>
        <td class="console-wide quiet-text">${joined && dateAndTime(joined)}</td>
        <td class="console-wide quiet-text">
            ${online ? t('online') : seen ? dateAndTime(seen) : t('Never')}
        </td>
        <td>
            ${selectable || u === client.me ? rowMenu(name, () => actionsFor(people, user)) : nothing}
        </td>
    </tr>`;
}

/** @param {People} people @param {Account[]} users */
const table = (people, users) =>
    html`<table class="table console-people" aria-label=${t('People')}>
        <thead>
            <tr>
                <td>
                    ${people.selection.checkbox(t('Select all shown'), users.filter(isSelectable))}
                </td>
                <th>${t('Name')}</th>
                <th>${t('Role')}</th>
                <th class="console-wide">${t('Account created')}</th>
                <th class="console-wide">${t('Last connected')}</th>
                <td></td>
            </tr>
        </thead>
        <tbody>
            ${repeat(
                users,
                ({ u }) => u,
                (user) => row(people, user),
            )}
        </tbody>
    </table>`;

const CLEARED = {
    silent: undefined,
    guest_until: undefined,
    welcomed: undefined,
    no_address: undefined,
}; // A response omits these fields.

/** @param {App} app @returns {import('./console_parts.js').Screen} */
export function peopleScreen(app) {
    const { client } = app;
    const selection = new Selection(() => app.schedule());
    /** @param {Account} user */
    const erased = (user) => {
        selection.set([user], false);
        list.pager.reload();
    };
    const people = { app, selection, erased };
    let filter = 'all';
    // A list of one row, so that the totals are counted again whenever the table is reloaded.
    const totals = new List(app, async () => ({ items: [await countUsers(app)] }));
    const list = new List(app, async (q, from) => {
        /** @type {{users: Account[], next?: string}} */
        const { users, next } = await client.admin.users({ q, filter, from });
        // An action on the selection must update the rows that are shown.
        return {
            items: users.map((user) => {
                const selected = selection.users.get(user.u);
                return selected ? Object.assign(selected, CLEARED, user) : user;
            }),
            next,
        };
    });
    const filters = Object.entries({
        all: t('Everyone'),
        admins: t('Administrators'),
        guests: t('Guests'),
        deactivated: t('Deactivated'),
        never_logged_in: t('Never logged in'),
        no_address: t('Never logged in, no email address'),
    });
    /** @param {string} value */
    const choose = (value) => {
        filter = value;
        list.pager.reload();
    };
    const render = () => {
        list.follow();
        totals.follow();
        return html`<div class="toolbar">
                ${list.search(t('Search by name or email'))}
                ${select(t('Filter'), filters, filter, choose)}
                <button type="button" class="secondary" @click=${() => inviteDialog(client)}>
                    ${glyph('invite')} ${t('Invite people')}
                </button>
                <button
                    type="button"
                    class="secondary"
                    ?disabled=${selection.running}
                    @click=${(/** @type {Event} */ event) => busy(event.currentTarget, () => welcomeEveryone(app, selection))}
                >
                    ${t('Send welcome emails')}
                </button>
            </div>
            ${totalsLine(totals.pager.items[0])}
            ${list.pager.items.length > 0 ? table(people, list.pager.items) : nothing}
            ${list.pager.footer(emptyState('people', t('No results')))}
            ${selection.render((event) => showMenu(t('Actions'), event, actionsForSelection(people)))}`;
    };
    const close = () => {
        list.pager.stop();
        totals.pager.stop();
    };
    return { render, close };
}
