/* controls.js -- the buttons that direct calls and group calls share. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { iconButton } from '../ui/dom.js';

/**
 * @typedef {object} Devices - the microphone, camera and screen of a call: a Peer or a Meeting
 * @property {boolean} muted
 * @property {string} shows - 'camera', 'screen' or ''
 * @property {(muted: boolean) => void} mute
 * @property {(what: any) => Promise<void>} show
 */

export class CallControls {
    /**
     * @param {{root: HTMLElement, draw: () => void}} view
     * @param {() => Devices | null | undefined} devices - returns those of the current call
     */
    constructor(view, devices) {
        this.view = view;
        this.devices = devices;
        this.mute = iconButton('mic', t('Microphone'), () => this.toggleMute());
        this.camera = iconButton('video', t('Camera'), () => this.toggle('camera'));
        this.screen = iconButton('screen', t('Share screen'), () => this.toggle('screen'));
        this.large = iconButton('large', t('Expand'), () => this.toggleLarge());
        this.buttons = [this.mute, this.camera, this.screen, this.large];
    }

    draw() {
        const { muted, shows } = this.devices() ?? {};
        this.mute.setAttribute('aria-pressed', String(!muted));
        this.camera.setAttribute('aria-pressed', String(shows === 'camera'));
        this.screen.setAttribute('aria-pressed', String(shows === 'screen'));
    }

    toggleMute() {
        const devices = this.devices();
        devices?.mute(!devices.muted);
        this.view.draw();
    }

    /** @param {'camera' | 'screen'} what */
    async toggle(what) {
        const devices = this.devices();
        this.camera.disabled = this.screen.disabled = true;
        try {
            await devices?.show(devices.shows === what ? '' : what);
        } catch {
            // Screen sharing fails when the user cancels the picker, which needs no message.
            if (what === 'camera') toast(t('Could not access your camera.'));
        }
        this.camera.disabled = this.screen.disabled = false;
        this.view.draw();
    }

    toggleLarge() {
        const large = this.view.root.classList.toggle('is-large');
        this.large.setAttribute('aria-pressed', String(large));
    }
}
