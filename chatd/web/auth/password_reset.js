/* password_reset.js -- the page that a password reset link opens. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { post } from './api.js';
import { withSecondFactor } from './otp.js';
import { checkLength, loginInput, newPasswordField, oldPasswordField } from './password.js';
import { askWithCard, refusedLinkCard } from './signin.js';
import { heading, stepsCard } from './steps.js';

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

/** @typedef {{login?: string, factor?: boolean, ldap?: boolean, first?: boolean}} Link */

/** @param {Link} link */
function passwordText({ login, factor, ldap, first }) {
    if (ldap)
        return t(
            'Enter your company password. This will log you out of other browsers and remove your passkeys.',
        );
    if (!login) return t('Choose a username and password for your next login.');
    if (first) return t('Choose a password for your account.');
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
 * @param {Link} link
 * @param {(user: string | null) => void} enter
 */
function passwordCard(code, link, enter) {
    const { steps, element } = stepsCard(t('Welcome to Parley'));
    const inputs = [
        loginInput(link.login ?? '', Boolean(link.login)),
        link.ldap ? oldPasswordField() : newPasswordField(link.first),
    ];
    /** @param {Record<string, string>} fields */
    const save = ({ login, old, password = old }) => {
        if (!link.ldap) checkLength(password);
        /** @param {object} more */
        const request = async (more) =>
            enter((await post('reset', { code, login, password, ...more })).user);
        return withSecondFactor(steps, request, start);
    };
    const start = () =>
        steps.show(html`
            ${heading(t('Welcome to Parley'), passwordText(link))}
            ${steps.form(inputs, link.ldap ? t('Log in') : t('Save and log in'), save)}
            <div class="step-links">${steps.button(t('Cancel'), () => enter(null), 'link')}</div>
        `);
    start();
    return element;
}
