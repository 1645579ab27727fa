/* group_dialog.js -- the dialog that lists the members of a user group, such as @oncall. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { hint, memberRow } from '../ui/forms.js';
import { portrait, showDialog } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';
import { distinctName } from './names.js';
import { profileButton } from './profile_card.js';
import { userTag } from './user_tag.js';

/** @import { Client } from '../../js/client.js' */

/** @param {Client} client @param {string} user */
function row(client, user) {
    const { status, title } = client.people.of(user);
    return memberRow(
        portrait(client.people.face(user)),
        [profileButton(user, distinctName(client, user)), userTag(client, user)],
        [status, title],
    );
}

/** @param {Client} client @param {string} handle */
export function groupDialog(client, handle) {
    let about = '';
    let hidden = 0;
    /** @param {number} from */
    const load = async (from = 0) => {
        const page = await client.session
            .request('usergroup.members', { handle, from })
            .catch((/** @type {any} */ refusal) => {
                if (refusal.t !== 'GONE') throw refusal;
                return {
                    about: t('This user group was deleted, or you cannot see it.'),
                    users: [],
                    others: 0,
                };
            });
        about = page.about;
        hidden += page.others;
        return { items: page.users, next: page.next };
    };
    /** @type {Pager<string>} */
    const pager = new Pager(load, () => dialog.draw());
    const body = () =>
        html`${about ? html`<p dir="auto">${about}</p>` : nothing}
            <ul class="members" aria-label=${t('Members')}>
                ${[...new Set(pager.items)].map((user) => row(client, user))}
            </ul>
            ${hidden > 0 ? hint(t('Members whom you cannot see: {n}', { n: hidden })) : nothing}
            ${pager.footer(nothing)}`;
    const dialog = showDialog(`@${handle}`, body, () => pager.stop());
    dialog.element.addEventListener('close', client.subscribe(dialog.draw));
    pager.reload();
}
