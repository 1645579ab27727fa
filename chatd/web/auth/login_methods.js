/* login_methods.js -- the login page. It shows the password form, and a button for each other login
 * method that the server offers. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { labeled } from '../ui/forms.js';
import { post } from './api.js';
import { finishLink, offerLink } from './link_account.js';
import { withSecondFactor } from './otp.js';
import { logInWithPasskey } from './passkeys.js';
import { loginInput, passwordField } from './password.js';
import { linkForm, signInText } from './signin.js';
import { heading, stepsCard } from './steps.js';
import { passkeysWork } from './webauthn.js';

export class LoginPage {
    /**
     * @param {string} title
     * @param {string} text - why the user has to log in
     * @param {Set<string>} ways - from /v1/ways
     * @param {(user: string) => void} enter
     */
    constructor(title, text, ways, enter) {
        const { steps, element } = stepsCard(t('Log in'));
        this.title = title;
        this.text = text;
        this.ways = ways;
        this.enter = enter;
        this.steps = steps;
        document.body.append(element);
    }

    /** @param {string} [login] - what the user has typed before */
    start(login = '') {
        const { steps, ways } = this;
        const fields = [loginInput(login), passwordField()];
        const sso = () => location.assign('/v1/oidc/login');
        const passkey = async () => this.enter(await logInWithPasskey());
        steps.show(html`
            ${heading(this.title, this.text)}
            ${
                ways.has('oidc')
                    ? html`${steps.button(t('Use single sign-on'), sso, 'primary')}
                          <p class="divider">${t('or')}</p>`
                    : ''
            }
            ${steps.form(fields, t('Log in'), (typed) => this.logIn(typed), ways.has('oidc') ? '' : 'primary')}
            ${ways.has('passkey') && passkeysWork() ? steps.button(t('Use a passkey'), passkey) : ''}
            <div class="step-links">
                ${steps.button(t('Forgot your password?'), () => this.forgot(), 'link')}
                ${steps.button(t('I have a link'), () => this.pasteLink(), 'link')}
            </div>
        `);
    }

    /** @param {object} fields - of /v1/login */
    async request(fields) {
        this.enter((await post('login', fields)).user);
    }

    /** @param {Record<string, string>} fields */
    async logIn(fields) {
        /** @param {object} more */
        const request = (more) => this.request({ ...fields, ...more });
        try {
            await withSecondFactor(this.steps, request, () => this.start(fields.login));
        } catch (/** @type {any} */ refusal) {
            if (refusal.t !== 'UNLINKED') throw refusal;
            offerLink(this, fields);
        }
    }

    /** @param {string} title @param {string} text @param {unknown} [form] */
    detour(title, text, form = '') {
        const back = this.steps.button(t('Back'), () => this.start(), 'link');
        this.steps.show(
            html`${heading(title)}
                <p tabindex="-1" ?data-start=${form === ''}>${text}</p>
                ${form}
                <div class="step-links">${back}</div>`,
        );
    }

    /** @returns {void} */
    forgot(company = this.ways.has('ldap')) {
        const title = t('Reset password');
        if (company) {
            const text = t('To change or reset your company password, contact your IT department.');
            const local = t('I do not use a company password');
            return this.detour(
                title,
                text,
                this.steps.button(local, () => this.forgot(false)),
            );
        }
        if (!this.ways.has('forgot'))
            return this.detour(title, t('Ask an administrator for a link to reset your password.'));
        const address = html`<input type="email" name="login" autocomplete="email" required />`;
        /** @param {Record<string, string>} fields */
        const send = async ({ login }) => {
            await post('forgot', { login });
            const sent = t(
                'If {address} is the confirmed email address of an account, we have sent it a link. The link expires in 1 hour.',
                { address: login },
            );
            this.detour(title, sent);
        };
        const form = this.steps.form(
            labeled(t('Email address'), address),
            t('Send reset link'),
            send,
        );
        return this.detour(title, t('We will email you a link to choose a new password.'), form);
    }

    pasteLink() {
        const text = t('Paste the invitation or login link that you were given.');
        this.detour(this.title, text, linkForm(this.steps));
    }
}

/**
 * @param {Parameters<typeof signInText>[0]} link - what the page was opened with
 * @param {string} org - the organization's name, or ''
 * @param {(user: string) => void} enter - called once the browser has the user's cookie
 */
export async function showLogin(link, org, enter) {
    /** @type {{ways: {way: string}[]} | null} */
    const offered = await post('ways', {}).catch(() => null);
    const title = org ? t('Log in to {org}', { org }) : t('Welcome to Parley');
    const ways = new Set(offered?.ways.map(({ way }) => way));
    const plain = signInText(link) === signInText(null);
    const text =
        plain && ways.has('ldap')
            ? t('Log in with your company username and password.')
            : signInText(link);
    const page = new LoginPage(title, text, ways, enter);
    if (link?.linking) finishLink(page, link.linking);
    else if (link?.signin === 'unlinked') offerLink(page);
    else page.start();
}
