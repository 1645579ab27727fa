/* password_reset.js -- password reset links: opening one, and creating one for another user. */

import { html } from 'lit-html';
import { ref } from 'lit-html/directives/ref.js';

import { isAccount } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { showDialog } from '../ui/kit.js';
import { limited, LOGIN_BYTES_MAX } from '../ui/length_limit.js';
import { untilTime } from '../ui/time.js';
import { post } from './api.js';
import { madeLink } from './invite.js';
import { withSecondFactor } from './otp.js';
import { checkLength, LETTERS_MIN } from './password.js';
import { askWithCard, refusedLinkCard } from './signin.js';
import { heading, labeled, Steps, stepsCard } from './steps.js';

/** @param {string} value @param {boolean} [readonly] */
export const loginInput = (value, readonly = false) =>
    labeled(
        t('Username or email'),
        html`<input
            name="login"
            value=${value}
            ?readonly=${readonly}
            ${ref((input) => input && limited(/** @type {HTMLInputElement} */ (input), LOGIN_BYTES_MAX))}
            autocomplete="username"
            autocapitalize="off"
            spellcheck="false"
            required
        />`,
    );

/**
 * Ask for a password; the browser has a cookie then. The user's id, or null when the link is not
 * good or allowed(user, name) says no.
 * @param {string} code
 * @param {(user: string, name: string) => boolean | Promise<boolean>} allowed
 */
export async function setPassword(code, allowed) {
    const found = await post('reset', { code }).catch((why) => why);
    if (found.user && !(await allowed(found.user, found.login ?? t('someone else')))) return null;
    return askWithCard((enter) => {
        if (found.user) return passwordCard(code, found, enter);
        const back = html`<button type="button" @click=${() => enter(null)}>
            ${t('Continue')}
        </button>`;
        const text = t(
            'It has expired or has already been used. Log in with the password you chose, or ask for a new link.',
        );
        return refusedLinkCard(found, t('This link is no longer valid'), text, back);
    });
}

/** @param {{login?: string, factor?: boolean}} link */
function passwordText({ login, factor }) {
    if (!login) return t('Choose a username and password for your next login.');
    return factor
        ? t(
              'Choose a new password. This will log you out of other browsers and remove your passkeys and authenticator app.',
          )
        : t(
              'Choose a new password. This will log you out of other browsers and remove your passkeys.',
          );
}

/**
 * @param {string} code
 * @param {{login?: string, factor?: boolean}} link
 * @param {(user: string | null) => void} enter
 */
function passwordCard(code, link, enter) {
    const { steps, element } = stepsCard(t('Welcome to Parley'));
    const inputs = [
        loginInput(link.login ?? '', Boolean(link.login)),
        labeled(
            t('New password (at least {n} characters)', { n: LETTERS_MIN }),
            html`<input type="password" name="password" autocomplete="new-password" required />`,
        ),
    ];
    /** @param {Record<string, string>} fields */
    const save = (fields) => {
        checkLength(fields.password);
        /** @param {object} more */
        const request = async (more) =>
            enter((await post('reset', { code, ...fields, ...more })).user);
        return withSecondFactor(steps, request, start);
    };
    const start = () =>
        steps.show(html`
            ${heading(t('Welcome to Parley'), passwordText(link))}
            ${steps.form(inputs, t('Save and log in'), save)}
            <div class="step-links">${steps.button(t('Cancel'), () => enter(null), 'link')}</div>
        `);
    start();
    return element;
}

/** @param {import('../../js/client.js').Client} client @param {string} user @returns {boolean} */
export const mayReset = ({ rank, feat }, user) =>
    rank === 'admin' && feat.has('user.reset') && isAccount(user);

/** @param {import('../../js/client.js').Client} client @param {string} user */
export function resetDialog(client, user) {
    const name = client.people.name(user);
    const made = madeLink();
    const steps = new Steps();
    const text = t(
        'Anyone who opens this link can log in as {who}. Do not share it with anyone else.',
        { who: name },
    );
    const option = html`<label class="check">
        <input type="checkbox" name="factor" />${t('Also reset two-factor authentication')}
    </label>`;
    let note = '';
    /** @param {Record<string, string>} fields */
    const create = async ({ factor }) => {
        const fields = factor ? { user, factor: true } : { user };
        const { code, until } = await client.session.request('user.reset', fields);
        const time = untilTime(until, client.now());
        note = t('The link can be used once and expires {time}.', { time });
        dialog.draw();
        made.show(`${location.origin}/#reset=${code}`);
    };
    steps.show(steps.form(client.feat.has('factor') ? option : '', t('Create link'), create));
    const dialog = showDialog(
        t('Reset password for {who}', { who: name }),
        () =>
            html`<p class="quiet-text">${text}</p>
                ${steps.root} ${made.root}
                <p class="quiet-text" role="status">${note}</p>`,
    );
}
