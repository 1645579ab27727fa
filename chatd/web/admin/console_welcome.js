/* console_welcome.js -- welcome emails, which tell people who have never logged in how to do so. */

import { dateAndTime, form, hint, html, showDialog, t, tn, toast } from './console_kit.js';
import { attempt } from './console_parts.js';

/** @import { Account } from '../../js/users/admin.js' */
/** @import { App } from '../app/app.js' */
/** @import { Selection } from './console_selection.js' */

/** @param {Account} user */
const neverLoggedIn = ({ active, joined, seen }) => active && Boolean(joined) && !seen;

/** A guest whose access has ended cannot log in. @param {App} app @param {Account} user */
const mayWelcome = ({ client }, user) =>
    neverLoggedIn(user) && (user.guest_until ?? Infinity) > client.now();

/** The line below the user's name. @param {Account} user */
export function welcomeNote(user) {
    if (!neverLoggedIn(user)) return '';
    if (user.no_address)
        return user.login?.includes('@') ? t('Address not confirmed') : t('No email address');
    return user.welcomed
        ? t('Welcome email sent {date}', { date: dateAndTime(user.welcomed) })
        : '';
}

/** The server announces address confirmations if it can send email. @param {App} app */
function requireEmail({ client }) {
    if (!client.feat.has('confirm'))
        throw { msg: t('This server cannot send email. Ask its operator to set up email first.') };
}

/** The item for the user's menu. @param {App} app @param {Account} user */
export function welcomeAction(app, user) {
    const again = Boolean(user.welcomed);
    const send = async () => {
        requireEmail(app);
        const { result } = await app.client.session.request('user.welcome', {
            user: user.u,
            again,
        });
        toast(
            result === 'sent' ? t('Done') : t('Not changed: {who}', { who: user.name ?? user.u }),
        );
    };
    const label = again ? t('Resend welcome email') : t('Send welcome email');
    return mayWelcome(app, user) && !user.no_address && { label, act: attempt(app, send) };
}

/**
 * Shows who would get an email, and sends it once the administrator agrees.
 * @param {App} app @param {Selection} selection - it shows the progress @param {Account[]} users
 */
export async function welcomeUsers(app, selection, users) {
    requireEmail(app);
    const missing = users.filter((user) => mayWelcome(app, user));
    const due = missing.filter(({ no_address, welcomed }) => !no_address && !welcomed);
    const counts = [
        [t('Never logged in'), missing.length],
        [t('Already emailed'), missing.filter(({ welcomed }) => welcomed).length],
        [t('No email address'), missing.filter(({ no_address }) => no_address).length],
    ];
    const summary = html`<ul>
        ${counts.map(([label, n]) => html`<li>${label} <b>${n.toLocaleString()}</b></li>`)}
    </ul>`;
    const send = () => {
        dialog.close();
        selection.users.clear();
        selection.set(due, true);
        selection.run(due, ({ u }) => app.client.session.request('user.welcome', { user: u }));
    };
    const about = t(
        'The email says where the chat is and how to log in. Keep this tab open until all are sent.',
    );
    const dialog = showDialog(t('Send welcome emails'), () =>
        due.length > 0
            ? form(
                  [summary, hint(about)],
                  tn('Send {n} email', 'Send {n} emails', due.length),
                  send,
              )
            : [summary, hint(t('There is nobody left to email.'))],
    );
}

/** @param {App} app @param {Selection} selection */
export async function welcomeEveryone(app, selection) {
    requireEmail(app);
    /** @type {Account[]} */
    const users = [];
    /** @type {string | undefined} */
    let from;
    do {
        const page = await app.client.admin.users({ filter: 'never_logged_in', from, limit: 100 });
        users.push(...page.users);
        from = page.next;
    } while (from);
    await welcomeUsers(app, selection, users);
}
