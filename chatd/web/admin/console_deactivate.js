/* console_deactivate.js -- deactivates a user, after a warning about what they own, and the links that would let them back in. */

import { html, nothing, showDialog, t, tn } from './console_kit.js';
import { ownedIntegrations, ownerWarning } from './console_owned.js';

/** @param {string} who @param {number} links @param {(draw: () => void) => unknown} owned @returns {Promise<{revoke: boolean} | null>} null if canceled */
function confirmation(who, links, owned) {
    /** @type {{revoke: boolean} | null} */
    let answer = null;
    const warning = html`<p>
            ${t('The invitation link that they joined with and any links that they created will be revoked.')}
        </p>
        <p>
            ${tn('{n} invitation link is active. Anyone who has it can join with a new account.', '{n} invitation links are active. Anyone who has one can join with a new account.', links)}
        </p>
        <label class="check">
            <input type="checkbox" /><span>${t('Also revoke all invitation links')}</span>
        </label>`;
    /** @param {import('../ui/kit.js').Dialog} dialog */
    const body = ({ element, close, draw }) => {
        const accept = () => {
            answer = { revoke: element.querySelector(':checked') !== null };
            close();
        };
        return html`<p>
                ${t('Deactivate {who}? They will be logged out everywhere. Their messages are kept.', { who })}
            </p>
            ${owned(draw)} ${links > 0 ? warning : nothing}
            <div class="buttons">
                <button type="button" @click=${close}>${t('Cancel')}</button>
                <button type="button" class="final" @click=${accept}>${t('Deactivate')}</button>
            </div>`;
    };
    return new Promise((resolve) => showDialog(t('Deactivate'), body, () => resolve(answer)));
}

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string[]} users
 * @param {string} who
 * @param {() => Promise<void>} work - deactivates them, if the administrator confirms
 */
export async function confirmDeactivation(client, users, who, work) {
    const { session } = client;
    /** @type {{invites: import('../auth/invite.js').Invite[]}} */
    const { invites } = await session.request('invites', {});
    const [channels, integrations] = await Promise.all([
        ownerWarning(client, users),
        ownedIntegrations(client, users),
    ]);
    const answer = await confirmation(who, invites.length, (draw) => [
        channels,
        integrations(draw),
    ]);
    if (!answer) return;
    await work();
    for (const { id } of answer.revoke ? invites : []) await session.request('invite.end', { id });
}

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {string} name
 * @param {() => void} done - called once the user is deactivated, even if revoking then fails
 */
export const deactivate = (client, user, name, done) =>
    confirmDeactivation(client, [user], name, async () => {
        await client.admin.setActive(user, false);
        client.people.want(user);
        done();
    });
