/* console_erase.js -- the dialog that permanently erases a deactivated user. */

import { hint, html, labeled, nothing, oldPasswordField, t, toast } from './console_kit.js';
import { formDialog } from './console_parts.js';

/**
 * @param {import('../../js/client.js').Client} client
 * @param {import('../../js/users/admin.js').Account} user
 * @param {() => void} done - called once the erasure can no longer be stopped
 */
export function eraseDialog(client, { u, name = u, login }, done) {
    let needsPassword = false;
    let redraw = () => {};
    /** @param {() => void} draw */
    const fields = (draw) => {
        redraw = draw;
        const who = login ? `${name} (${login})` : name;
        const input = html`<input name="typed" required dir="auto" autocomplete="off" />`;
        return html`<p>
                ${t('This permanently erases the messages, files and account of {who}. It cannot be undone.', { who })}
            </p>
            ${hint(t('Legal holds, backups and exports keep their copies.'))}
            ${labeled(t('To confirm, type {name}', { name }), input)}
            ${needsPassword ? oldPasswordField() : nothing}`;
    };
    formDialog(t('Erase user'), fields, t('Erase permanently'), async ({ typed, old }) => {
        if (typed.trim() !== name) throw { msg: t('To confirm, type {name}', { name }) };
        try {
            await client.admin.erase(u, old);
        } catch (/** @type {any} */ refusal) {
            if (refusal.t === 'DENIED' && refusal.msg.includes('password'))
                throw { msg: t('Your current password is incorrect.') };
            if (refusal.t === 'DENIED' && refusal.msg.includes('recent login'))
                throw {
                    msg: t(
                        'For your security, log in again first. Then return here within 10 minutes.',
                    ),
                };
            if (refusal.t !== 'FIELD' || !refusal.msg.startsWith('old ')) throw refusal;
            needsPassword = true;
            redraw();
            throw { msg: t('Enter your password to continue.') };
        }
        toast(t('Erasing starts in about a minute. The audit log shows when it has finished.'));
        done();
    });
}
