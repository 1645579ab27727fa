/* phone_setup.js -- leads through installing the app and allowing notifications, and ends with a
 * test notification. It is loaded on first use. */

import { html, nothing } from 'lit-html';

import { failure, lead, Steps } from '../auth/steps.js';
import { t } from '../i18n/i18n.js';
import { askPermission, permission } from '../notifications/desktop.js';
import { hint } from '../ui/forms.js';
import { showDialog } from '../ui/kit.js';
import { installOffer, isInstalled, SETUP_DUE } from './install.js';

/** iPadOS calls itself a Mac, but no Mac has a touch screen. */
const isIos = () =>
    /iPhone|iPad/.test(navigator.userAgent) ||
    (/Macintosh/.test(navigator.userAgent) && navigator.maxTouchPoints > 1);

const SUBSCRIBE_MS = 30000; // Without a push service, some browsers never answer.

class Setup {
    steps = new Steps();

    /** @param {import('../app/app.js').App} app @param {() => void} close */
    constructor(app, close) {
        this.app = app;
        this.close = close;
    }

    start() {
        if (!isSecureContext)
            this.end(t('Installing and notifications need HTTPS. Contact your administrator.'));
        else if (isInstalled()) this.notifications();
        else if (isIos()) this.installOnIos();
        else this.install();
    }

    /** @param {string} text @param {unknown} [more] */
    end(text, more = nothing) {
        const done = this.steps.button(t('Done'), this.close, 'primary');
        this.steps.show(html`${lead(text)} ${more} ${failure} ${done}`);
    }

    /** Safari has no prompt, and only the installed app can get notifications. */
    installOnIos() {
        this.end(
            t('Add Parley to your Home Screen to get notifications.'),
            html`<ol>
                    <li>${t('Tap Share in the browser\u2019s toolbar or menu.')}</li>
                    <li>${t('Choose Add to Home Screen, and then Add.')}</li>
                    <li>${t('Open Parley from your Home Screen. The setup continues there.')}</li>
                </ol>
                ${hint(t('If the app asks you to log in, use your usual login.'))}`,
        );
    }

    install() {
        const { steps } = this;
        const offer = installOffer.prompt;
        const prompt = async () => {
            installOffer.prompt = null; // An offer works only once.
            await offer.prompt();
            if ((await offer.userChoice).outcome === 'accepted') this.notifications();
            else this.install();
        };
        const manual = hint(
            t('In your browser\u2019s menu, choose Install app or Add to Home screen.'),
        );
        steps.show(html`
            ${lead(t('Install Parley to open it like any other app.'))}
            ${offer ? steps.button(t('Install'), prompt, 'primary') : manual} ${failure}
            ${steps.button(offer ? t('Skip') : t('Continue'), () => this.notifications())}
        `);
        const shown = steps.count;
        const offered = () => steps.count === shown && this.install();
        if (!offer) window.addEventListener('beforeinstallprompt', offered, { once: true });
    }

    /** @returns {void} */
    notifications() {
        const { steps } = this;
        if (!('PushManager' in window) || permission() === undefined)
            return this.end(t('This browser does not support notifications.'));
        if (permission() === 'denied')
            return this.end(
                t(
                    'Notifications from Parley are blocked. Allow them in your device\u2019s or browser\u2019s settings.',
                ),
                steps.button(t('Try again'), () => this.notifications()),
            );
        const label =
            permission() === 'granted' ? t('Send a test notification') : t('Turn on notifications');
        const allow = async () => {
            // Safari asks only during the tap, so nothing may be awaited before this.
            if (permission() !== 'granted') await askPermission();
            if (permission() === 'granted') await this.test();
            else this.notifications();
        };
        return steps.show(html`
            ${lead(t('Get notified of messages while Parley is closed.'))} ${failure}
            ${steps.button(label, allow, 'primary')} ${steps.button(t('Not now'), this.close)}
        `);
    }

    async subscribe() {
        const { push } = this.app.list.bell;
        await push.begin();
        await push.subscribe(); // Unlike begin(), this throws, and renews a subscription that ended.
    }

    async test() {
        const { session } = this.app.client;
        if (!session.online) throw { code: 0 };
        const late = new Promise((_, reject) => setTimeout(reject, SUBSCRIBE_MS));
        await Promise.race([this.subscribe(), late]).catch((error) => {
            if (error && !(error instanceof DOMException)) throw error;
            throw { msg: t('This browser could not reach its push service. Try again later.') };
        });
        const { result } = await session.request('push.test', {
            text: t('Notifications are working.'),
        });
        if (result === 'unsubscribed') {
            const { pushManager } = await navigator.serviceWorker.ready;
            await (await pushManager.getSubscription())?.unsubscribe();
            throw {
                msg: t('This browser\u2019s subscription had expired. Try again to renew it.'),
            };
        }
        if (result !== 'sent')
            throw {
                msg: t(
                    'The server could not deliver to your push service. Contact your administrator.',
                ),
            };
        this.end(
            t('We sent you a test notification.'),
            html`${hint(t('If it does not appear, check Do Not Disturb and your device\u2019s notification settings.'))}
            ${this.steps.button(t('Send again'), () => this.test())}`,
        );
    }
}

/**
 * @param {import('../app/app.js').App} app
 * @param {import('../ui/kit.js').Show} [show] - from the settings; by default it opens a dialog
 */
export function phoneSetup(app, show = showDialog) {
    const { store } = app.client;
    const setup = new Setup(app, () => dialog.close());
    const dialog = show(t('Set up this device'), () => setup.steps.root);
    // On Android the browser shares its storage with the app, which should still offer the rest.
    const finish = () => (isInstalled() ? store.set(SETUP_DUE, false) : store.delete(SETUP_DUE));
    dialog.element.addEventListener('close', finish);
    setup.start();
}
