/* channel_groups.js -- the user groups in a channel, whose members join and leave it with them. */

import { html, nothing } from 'lit-html';

import { t, tn } from '../i18n/i18n.js';
import { confirmDialog } from '../ui/dialogs.js';
import { form, hint, labeled, linkAction, memberRow } from '../ui/forms.js';
import { glyph, showDialog } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';

/** @import { UserGroup } from '../composer/user_groups.js' */

/** @param {import('../../js/client.js').Client} client @param {string} c */
export function channelGroupsDialog(client, c) {
    const { session } = client;
    const encrypted = client.encryption.isEncrypted(c);
    const mayAdd = client.rank === 'admin' && !encrypted;
    /** @type {UserGroup[]} */
    let others = [];
    const load = async () => {
        /** @type {UserGroup[]} */
        const items = (await session.request('usergroups', { c })).groups;
        /** @type {UserGroup[]} */
        const all = mayAdd ? (await session.request('usergroups', {})).groups : [];
        others = all.filter(({ handle }) => !items.some((item) => item.handle === handle));
        return { items };
    };
    /** @type {Pager<UserGroup>} */
    const pager = new Pager(load, () => dialog.draw());
    /** @param {string} op @param {string} handle */
    const change = async (op, handle) => {
        await session.request(op, { c, handle });
        client.conversation(c).refreshInfo(); // No event reports that a member's source changed.
        pager.reload();
    };
    /** @param {UserGroup} group */
    const row = ({ handle, about, count }) => {
        const name = `\u2068@${handle}\u2069`;
        const remove = async () => {
            const question = t('Remove {name}, and everyone who is here only through it?', {
                name,
            });
            if (await confirmDialog(question, t('Remove')))
                await change('usergroup.unlink', handle);
        };
        return memberRow(
            glyph('people'),
            `@${handle}`,
            [tn('{n} member', '{n} members', count), about],
            linkAction(t('Remove'), remove, t('Remove {name}', { name })),
        );
    };
    const chooser = () =>
        form(
            labeled(
                t('User group'),
                html`<select name="handle">
                    ${others.map(({ handle }) => html`<option value=${handle}>@${handle}</option>`)}
                </select>`,
            ),
            t('Add'),
            ({ handle }) => change('usergroup.link', handle),
        );
    const help = encrypted
        ? t('User groups cannot add people to an encrypted channel.')
        : t(
              'People join and leave this channel with its user groups. Administrators of the organization can add one.',
          );
    const body = () =>
        html`${hint(help)}
            <ul class="members" aria-label=${t('User groups')}>
                ${pager.items.map(row)}
            </ul>
            ${pager.footer(t('No user groups'))} ${others.length > 0 ? chooser() : nothing}`;
    const dialog = showDialog(t('User groups'), body, () => pager.stop());
    pager.reload();
}
