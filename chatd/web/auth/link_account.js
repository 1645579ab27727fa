/* link_account.js -- the steps of the login page that link a company login to an existing account.
 * The user proves that the account is theirs with its password, or with an emailed link. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { labeled } from '../ui/forms.js';
import { post } from './api.js';
import { withSecondFactor } from './otp.js';
import { loginInput, oldPasswordField, passwordField, withOld } from './password.js';
import { heading } from './steps.js';

/** @import { LoginPage } from './login_methods.js' */

/** @param {'link' | 'prepare'} route @param {object} fields */
async function goToProvider(route, fields) {
    await post(`oidc/${route}`, fields).catch((refusal) => {
        if (refusal.t !== 'TAKEN') throw refusal;
        throw {
            msg: t('This account is linked to another company login. Contact your administrator.'),
        };
    });
    location.assign('/v1/oidc/login?link=1');
}

/** @param {LoginPage} page @param {string} text @param {unknown} body @param {unknown} [other] */
function show(page, text, body, other = '') {
    const back = page.steps.button(t('Back'), () => page.start(), 'link');
    page.steps.show(
        html`${heading(t('Link account'), text)}${body}
            <div class="step-links">${other}${back}</div>`,
    );
}

/**
 * @param {LoginPage} page
 * @param {Record<string, string>} [company] - the LDAP login and password; absent for single sign-on
 */
export function offerLink(page, company) {
    const { steps } = page;
    const text = t(
        'You already have an account here. Enter its password to link it to your company login. If it is not yours, contact your administrator.',
    );
    /** @param {Record<string, string>} fields */
    const link = ({ login, old }) => {
        /** @param {object} more */
        const request = async (more) => {
            if (company) return withOld(page.request({ ...company, link_password: old, ...more }));
            await post('login', { login, password: old, ...more });
            return goToProvider('link', { old });
        };
        return withSecondFactor(steps, request, () => offerLink(page, company));
    };
    const fields = [
        company ? '' : loginInput(''),
        oldPasswordField(t('Password of your existing account')),
    ];
    const byEmail = page.ways.has('forgot')
        ? steps.button(t('Email me a link instead'), () => askForEmail(page), 'link')
        : '';
    show(page, text, steps.form(fields, t('Link account'), link), byEmail);
}

/** @param {LoginPage} page */
function askForEmail(page) {
    const input = html`<input type="email" name="login" autocomplete="email" required />`;
    /** @param {Record<string, string>} fields */
    const send = async ({ login }) => {
        await post('forgot', { login, link: true });
        const sent = t(
            'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.',
            { address: login },
        );
        page.detour(t('Link account'), sent);
    };
    show(page, '', page.steps.form(labeled(t('Email address'), input), t('Continue'), send));
}

/** The page that the emailed link opens. @param {LoginPage} page @param {string} link - its code */
export function finishLink(page, link) {
    const { steps, ways } = page;
    /** @param {(more: object) => Promise<void>} request */
    const run = (request) => withSecondFactor(steps, request, () => finishLink(page, link));
    const sso = () => run((more) => goToProvider('prepare', { link, ...more }));
    /** @param {Record<string, string>} fields */
    const ldap = (fields) => run((more) => page.request({ ...fields, link, ...more }));
    show(page, t('Log in with your company login to link it to your account.'), [
        ways.has('oidc') ? steps.button(t('Use single sign-on'), sso, 'primary') : '',
        ways.has('ldap')
            ? steps.form([loginInput(''), passwordField()], t('Log in'), ldap)
            : html`<p class="why" role="alert"></p>`,
    ]);
}
