/* qr_phone.js -- logs in with the link from a QR code (qr_desktop.js). It is loaded on first use.
 *
 * The code is used only after a tap. A scanner's preview therefore cannot use it up, and a
 * stranger's link cannot log this browser in to their account unnoticed. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { whyNot } from '../ui/errors.js';
import { post } from './api.js';
import { withSecondFactor } from './otp.js';
import { checkNumber, poll } from './qr_wait.js';
import { failure, heading, stepsCard } from './steps.js';

/** @typedef {{code: string, key: string}} Link - `key` tells this phone from others with the code */

class Phone {
    /**
     * @param {import('./steps.js').Steps} steps
     * @param {Link} link
     * @param {(user: string | null) => void} done
     */
    constructor(steps, link, done) {
        this.steps = steps;
        this.link = link;
        this.done = done;
    }

    get cancel() {
        return this.steps.button(t('Cancel'), () => this.giveUp());
    }

    giveUp() {
        // If this request is lost, the code expires.
        post('qr/login', { ...this.link, cancel: true }).catch(() => {});
        this.done(null);
    }

    /** @param {string} current - the name of another user who is logged in here, or '' */
    async start(current) {
        const { steps } = this;
        const { name } = await post('qr/login', { code: this.link.code });
        const warning = t('Continue only if you scanned this code from your own screen.');
        const replaces = html`<p>
            ${t('This replaces the login of {name} in this browser.', { name: current })}
        </p>`;
        const logIn = () => this.logIn().catch((refusal) => this.failed(refusal));
        steps.show(html`
            ${heading(t('Log in as {name}?', { name }), warning)} ${current ? replaces : nothing}
            ${failure} ${steps.button(t('Continue'), logIn, 'primary')} ${this.cancel}
        `);
    }

    logIn() {
        /** @param {object} more */
        const request = async (more) => {
            try {
                const reply = await post('qr/login', { ...this.link, ...more });
                const approved = reply.user ? reply : await this.awaitApproval(reply.check);
                if (approved) this.done(approved.user);
            } catch (/** @type {any} */ refusal) {
                if (refusal.code !== 410) throw refusal;
                this.failed(refusal); // The form for a second factor is of no further use.
            }
        };
        return withSecondFactor(this.steps, request, () => this.giveUp());
    }

    /** @param {string} check */
    awaitApproval(check) {
        const text = t(
            'Check that your other device shows this number, and approve the login there.',
        );
        this.steps.show(
            html`${heading(t('Waiting for approval'))}
                <p tabindex="-1" data-start>${text}</p>
                ${checkNumber(check)} ${this.cancel}`,
        );
        return poll(this.steps, 'qr/login', this.link, 'user');
    }

    /** @param {any} refusal */
    failed(refusal) {
        const { steps } = this;
        const isOver = refusal.code === 410 || refusal.code === 422;
        const text = isOver
            ? t('This QR code was denied, has expired or was already used. Scan a new one.')
            : whyNot(refusal);
        steps.show(html`
            ${heading(t('Could not log in'), text)}
            ${isOver ? nothing : steps.button(t('Try again'), () => location.reload(), 'primary')}
            ${steps.button(t('Close'), () => this.done(null))}
        `);
    }
}

/**
 * @param {Link} link
 * @param {import('./login.js').Login} login
 * @returns {Promise<string | null>} the user whose cookie the browser now has, or null
 */
export function logInByQr(link, login) {
    const { steps, element } = stepsCard(t('Log in'));
    const { user } = login;
    const isOther = user !== null && !link.code.startsWith(`${user}.`);
    document.body.append(element);
    return new Promise((resolve) => {
        const phone = new Phone(steps, link, (entered) => {
            element.remove();
            resolve(entered);
        });
        phone.start(isOther ? login.nameOf(user) : '').catch((refusal) => phone.failed(refusal));
    });
}
