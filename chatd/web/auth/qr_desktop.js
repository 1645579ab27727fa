/* qr_desktop.js -- shows the QR code that logs in a phone, and asks whether to approve that phone.
 * It is loaded on first use. qr_phone.js is the other side. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { whyNot } from '../ui/errors.js';
import { hint } from '../ui/forms.js';
import { post } from './api.js';
import { oldPasswordField, withOld } from './password.js';
import { qrPath } from './qr_path.js';
import { checkNumber, poll } from './qr_wait.js';
import { failure, lead, Steps } from './steps.js';
import { browserOf } from './user_agent.js';

class Desktop {
    steps = new Steps();

    /** @param {import('../../js/users/account.js').Account} account */
    constructor(account) {
        this.account = account;
    }

    /** @param {string} text */
    start(text = t('Scan a QR code to log in on your phone.')) {
        const { steps } = this;
        const show = steps.button(t('Show QR code'), () => this.create(), 'primary');
        steps.show(html`${lead(text)} ${failure} ${show}`);
    }

    async create() {
        try {
            await this.request({});
        } catch (/** @type {any} */ refusal) {
            if (refusal.t === 'FIELD') this.askPassword();
            else if (refusal.t === 'DENIED') this.askLogin();
            else throw refusal;
        }
    }

    askPassword() {
        const { steps } = this;
        steps.show(
            steps.form(oldPasswordField(), t('Show QR code'), (old) => withOld(this.request(old))),
        );
    }

    /** A user without a password proves who they are by a recent login. */
    askLogin() {
        const { steps, account } = this;
        const sso = () => location.assign('/v1/oidc/login');
        steps.show(html`
            ${lead(t('For your security, log in again first. Then return here within 10 minutes.'))}
            ${account.provided ? steps.button(t('Use single sign-on'), sso, 'primary') : nothing}
            ${account.stranded ? hint(t('Or set a password in the settings.')) : nothing}
        `);
    }

    /** @param {{old?: string}} fields */
    async request(fields) {
        const { code } = await post('qr/new', fields);
        const { box, path } = qrPath(`${location.origin}/#qr=${code}`);
        const isLocal = /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);
        this.steps.show(html`
            ${lead(t('Scan this code with your phone\u2019s camera. It works once, for 2 minutes.'))}
            <svg class="qr-code" viewBox=${box} role="img" aria-label=${t('QR code')}>
                <path d=${path} />
            </svg>
            ${isLocal ? hint(t('Your phone cannot reach {host}. Open Parley by its network name first.', { host: location.hostname })) : nothing}
        `);
        this.awaitPhone(code).catch((refusal) =>
            this.start(refusal.code === 410 ? t('The QR code has expired.') : whyNot(refusal)),
        );
    }

    /** @param {string} code */
    async awaitPhone(code) {
        const phone = await poll(this.steps, 'qr/status', { code }, 'check', 'canceled');
        // The user has left. If this request is lost, nobody approves the code, and it expires.
        if (!phone) await post('qr/answer', { code }).catch(() => {});
        else if (phone.canceled) this.canceled();
        else this.confirm(code, phone);
    }

    canceled() {
        this.start(t('The login was canceled on the phone.'));
    }

    /** The phone can cancel until it is logged in, which uses up the code. @param {string} code */
    async awaitCancellation(code) {
        if (await poll(this.steps, 'qr/status', { code }, 'canceled').catch(() => null))
            this.canceled();
    }

    /** @param {string} code @param {{ua: string, check: string}} phone */
    confirm(code, { ua, check }) {
        const { steps } = this;
        /** @param {object} fields @param {string} outcome */
        const answer = (fields, outcome) => () =>
            post('qr/answer', { code, ...fields }).then(
                () => {
                    this.start(outcome);
                    this.awaitCancellation(code);
                },
                async (refusal) => {
                    if (refusal.code !== 410) throw refusal;
                    const status = await post('qr/status', { code }).catch(() => null);
                    if (status?.canceled) this.canceled();
                    else this.start(t('The QR code has expired.'));
                },
            );
        const device = browserOf(ua) || t('Unknown browser');
        steps.show(html`
            ${lead(t('{device} wants to log in to your account.', { device }))}
            ${checkNumber(check)}
            ${hint(t('Approve only if the phone is in your hand and shows this number.'))}
            ${failure}
            ${steps.button(t('Approve'), answer({ check }, t('Approved. Continue on your phone.')), 'primary')}
            ${steps.button(t('Deny'), answer({}, t('The login was denied.')))}
        `);
        this.awaitCancellation(code);
    }
}

/** @param {import('../../js/client.js').Client} client @param {import('../ui/kit.js').Show} show */
export function connectPhone({ account }, show) {
    const desktop = new Desktop(account);
    show(t('Connect a phone'), () => desktop.steps.root);
    desktop.start();
}
