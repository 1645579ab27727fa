/* console_user_groups.js -- the user groups, such as @oncall, and their members. */

import { checkBytes, confirmDialog, emptyState, glyph, hint, html } from './console_kit.js';
import { iconAction, labeled, labeledName, NamesField, portrait, t, tn } from './console_kit.js';
import { attempt, entry, formDialog, List, named, rowMenu, select } from './console_parts.js';

/** @import { Client } from '../../js/client.js' */
/** @import { App } from '../app/app.js' */
/** @import { UserGroup } from '../composer/user_groups.js' */

const MEMBERS_MAX = 1000; // The server's limits.
const FIELD_USERS_MAX = 900;
const BYTES_MAX = { handle: 64, about: 128, ldap: 512, oidc: 256 };

const tooMany = () => t('A user group can notify at most {n} people.', { n: MEMBERS_MAX });

/** @param {string} label @param {keyof typeof BYTES_MAX} name @param {string} value */
const textField = (label, name, value, placeholder = '') =>
    labeled(
        label,
        html`<input
            type="text"
            name=${name}
            value=${value}
            placeholder=${placeholder}
            dir="auto"
            autocomplete="off"
            autocapitalize="off"
            ?required=${name !== 'about'}
            @input=${checkBytes(BYTES_MAX[name])}
        />`,
    );

/** Replaces the refusals whose usual text would mislead here. @param {any} refusal @param {boolean} isNew */
function reword(refusal, isNew) {
    const changed = t('Someone else has changed this user group. Close it and open it again.');
    /** @type {Record<string, string>} */
    const texts = {
        VER: isNew ? t('This name is already taken. Choose another one.') : changed,
        GONE: t('This user group has been deleted.'),
        DENIED: t('This user group is in a private channel to which you cannot add people.'),
        handle: t('Use letters of one alphabet and digits, with hyphens instead of spaces.'),
    };
    if (!refusal.err?.msg?.includes('private channel')) delete texts.DENIED;
    const text = texts[refusal.t === 'FIELD' ? refusal.err.msg.split(' ')[0] : refusal.t];
    throw text ? new Error(text) : refusal;
}

/** @param {Client} client @param {Set<string>} members @param {false | ((user: string) => void)} remove */
function memberList(client, members, remove) {
    /** @param {string} user */
    const row = (user) => {
        const name = labeledName(client, user);
        return entry(
            portrait(client.people.face(user)),
            named(name, client.people.of(user).deactivated && t('Deactivated')),
            [],
            remove ? iconAction('close', t('Remove {name}', { name }), () => remove(user)) : '',
        );
    };
    return html`<ul class="entries" aria-label=${t('Members')}>
        ${[...members].map(row)}
    </ul>`;
}

/** @param {Client} client @param {() => void} saved @param {string} [handle] - none for a new group */
async function groupDialog(client, saved, handle) {
    /** @param {string} op @param {object} fields */
    const request = (op, fields) =>
        client.session.request(op, fields).catch((refusal) => reword(refusal, !handle));
    const group = handle
        ? await request('usergroup.get', { handle })
        : { about: '', ldap: '', oidc: '', users: [], ver: 0 };
    await client.people.load(group.users);
    const members = new Set(/** @type {string[]} */ (group.users));
    const names = new NamesField({ client }, 'user-group-names', {});
    const sources = Object.entries({
        manual: t('Chosen here'),
        ldap: t('Taken from the company directory'),
        oidc: t('Taken from single sign-on'),
    });
    let source = group.ldap ? 'ldap' : group.oidc ? 'oidc' : 'manual';

    /** @param {() => void} draw */
    const fields = (draw) => {
        /** @param {string} value */
        const choose = (value) => {
            source = value;
            draw();
        };
        /** @param {string} user */
        const remove = (user) => {
            members.delete(user);
            draw();
            names.input.focus();
        };
        return [
            handle ? '' : textField(t('Handle'), 'handle', '', 'oncall'),
            textField(t('Description'), 'about', group.about),
            labeled(t('Members'), select(t('Members'), sources, source, choose)),
            source === 'ldap'
                ? textField(t('LDAP group (DN)'), 'ldap', group.ldap, 'cn=oncall,dc=example,dc=org')
                : source === 'oidc'
                  ? textField(t('Group at the identity provider'), 'oidc', group.oidc)
                  : [labeled(t('Add people'), names.input), names.note, names.list],
            memberList(client, members, source === 'manual' && remove),
            hint(tooMany()),
        ];
    };
    formDialog(
        handle ? `\u2068@${handle}\u2069` : t('New user group'),
        fields,
        t('Save'),
        async (values) => {
            const { about, ldap = '', oidc = '' } = values;
            const users =
                ldap || oidc ? undefined : [...new Set([...members, ...(await names.users())])];
            if (users && users.length > MEMBERS_MAX) throw new Error(tooMany());
            const typed = handle ?? values.handle.trim().replace(/^[@\uff20]/, '');
            const add = users?.splice(FIELD_USERS_MAX);
            await request('usergroup.set', {
                handle: typed,
                about,
                ldap,
                oidc,
                users,
                ...(add?.length && { add }),
                ver: group.ver,
            });
            saved();
        },
    );
}

/** @param {UserGroup} group */
function problemOf({ sync, count }) {
    if (sync === 'pending') return t('Waiting for the next sync');
    if (sync === 'failed') return t('The LDAP group could not be read. Check its DN.');
    return count > MEMBERS_MAX && tooMany();
}

/** @param {App} app @returns {import('./console_parts.js').Screen} */
export function userGroupsScreen(app) {
    const { client } = app;
    /** @type {List<UserGroup>} */
    const list = new List(app, async () => ({
        items: (await client.session.request('usergroups', {})).groups,
    }));
    const changed = () => {
        const { groups } = app.thread.composer.mentions;
        if (groups) groups.staleAt = 0; // The administrator may try the group out at once.
        list.pager.reload();
    };
    /** @param {string} [handle] */
    const edit = (handle) => attempt(app, () => groupDialog(client, changed, handle));
    /** @param {UserGroup} group */
    const row = (group) => {
        const { handle, about, count, sync, oidc } = group;
        const name = `@${handle}`;
        const remove = attempt(app, async () => {
            if (!(await confirmDialog(t('Delete the user group {name}?', { name }), t('Delete'))))
                return;
            await client.session.request('usergroup.delete', { handle });
            changed();
        });
        return entry(
            glyph('people'),
            named(name, sync ? 'LDAP' : oidc && 'OIDC'),
            [tn('{n} member', '{n} members', count), about, problemOf(group)],
            rowMenu(name, () => [
                { label: t('Edit'), act: edit(handle) },
                { label: t('Delete'), act: remove, danger: true },
            ]),
        );
    };
    const render = () => {
        const help = t('A user group lets people mention a whole team, such as @oncall.');
        return html`<div class="toolbar">
                <button type="button" class="secondary" @click=${edit()}>
                    ${glyph('plus')} ${t('New user group')}
                </button>
            </div>
            ${list.render(t('User groups'), row, emptyState('people', t('No user groups'), help))}`;
    };
    return { render, close: () => list.pager.stop() };
}
