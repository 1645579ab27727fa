/* slow_mode_setting.js -- slow mode: how long members wait between two messages, chosen by who runs the group. */

import { paceOf } from '../composer/slow_mode.js';
import { t, tn } from '../i18n/i18n.js';
import { busy } from '../ui/dialogs.js';
import { h } from '../ui/dom.js';

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const OFFERED = [0, 10, 30, MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, 24 * HOUR];

export class PaceView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.select = h('select', { onchange: () => this.change() }, ...OFFERED.map(option));
        this.root = h('label.check', {}, h('span', {}, t('Slow mode')), this.select);
    }

    /** @param {import('../../js/chats/conversation.js').Conversation} one */
    draw(one) {
        this.root.hidden = !this.app.client.feat.has('settings.pace');
        if (this.select.disabled || document.activeElement === this.select) return;
        const pace = paceOf(one.info?.settings);
        const other = !OFFERED.includes(pace) && this.select.value !== String(pace);
        if (other) this.select.append(option(pace)); // Another client's.
        this.select.value = String(pace);
    }

    async change() {
        const { client, active } = this.app;
        const pace = Number(this.select.value);
        await busy(this.select, async () => {
            await client.groups.set(active.c, 'pace', pace || undefined);
            await active.loadInfo();
        });
        this.app.schedule();
    }
}

/** @param {number} seconds */
function option(seconds) {
    return h('option', { value: seconds }, seconds === 0 ? t('Off') : say(seconds));
}

/** @param {number} seconds */
function say(seconds) {
    if (seconds % HOUR === 0) return tn('Once every hour', 'Once every {n} hours', seconds / HOUR);
    if (seconds % MINUTE === 0)
        return tn('Once every minute', 'Once every {n} minutes', seconds / MINUTE);
    return tn('Once every second', 'Once every {n} seconds', seconds);
}
