/* reset_notice.js -- tells a user that an administrator or operator has reset their password.
 *
 * Each browser dismisses the notice for itself. The server never does, because whoever used the
 * reset link could then hide it from the user. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { iconAction } from '../ui/kit.js';
import { dateAndTime } from '../ui/time.js';

const SHOWN_MS = 30 * 24 * 3600 * 1000;

/** The time of the reset that was dismissed, by user. @type {Map<string, number>} */
const dismissed = new Map();

/** @param {string} user @param {number} [ts] - to store */
function dismissal(user, ts) {
    const key = `parley.reset.${user}`;
    if (ts) dismissed.set(user, ts);
    try {
        if (ts) localStorage.setItem(key, String(ts));
        if (!dismissed.has(user)) dismissed.set(user, Number(localStorage.getItem(key)));
    } catch {
        // Without storage, the notice returns with the next page load.
    }
    return dismissed.get(user);
}

/** @param {import('../app/app.js').App} app */
export function resetNotice(app) {
    const { client } = app;
    const { reset } = client.people.of(client.me);
    if (!reset || client.now() - reset.ts > SHOWN_MS || dismissal(client.me) === reset.ts)
        return nothing;
    const text = t(
        'A password reset link for your account was created by {who} on {time}. If you did not ask for it, contact your administrators.',
        {
            who: reset.by ? client.people.name(reset.by) : t('an operator'),
            time: dateAndTime(reset.ts),
        },
    );
    const dismiss = () => {
        dismissal(client.me, reset.ts);
        app.schedule();
    };
    return html`<div class="reset-notice" role="alert">
        <p>${text}</p>
        ${iconAction('close', t('Dismiss'), dismiss)}
    </div>`;
}
