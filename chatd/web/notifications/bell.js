/* bell.js -- the bell: whether I am told of news, and not being disturbed for a while. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { iconAction } from '../ui/kit.js';
import { untilTime } from '../ui/time.js';
import { askPermission, permission } from './desktop.js';
import { Push } from './push.js';

export class Bell {
    /** @param {import('../../js/client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.push = new Push(client);
        client.prefs.deviceZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;
    }

    /** Until when I am not to be disturbed; '' when I may be. */
    get quiet() {
        const { people, me } = this.client;
        const now = this.client.now();
        const { quiet } = people.of(me);
        return quiet > now ? untilTime(quiet, now) : '';
    }

    /** @param {(event: Event) => void} openMenu */
    button(openMenu) {
        const { quiet } = this;
        const label = quiet
            ? t('Notifications: do not disturb until {time}', { time: quiet })
            : t('Notifications');
        return iconAction(quiet ? 'mute' : 'bell', label, openMenu);
    }
}

/**
 * Offers notifications once, after the user has sent a message.
 * @param {import('../app/app.js').App} app
 * @param {import('./push.js').Push} push
 */
export function pushOffer(app, push) {
    const { inbox, me, store } = app.client;
    const open = permission() === 'default' && push.possible && !store.get('offered');
    if (!open || ![...inbox.rows.values()].some(({ last }) => last?.u === me)) return nothing;
    const take = async () => {
        store.set('offered', true);
        app.schedule();
        await askPermission();
        await push.begin();
    };
    return html`<button type="button" class="notice" @click=${take}>
        ${t('Turn on notifications')}
    </button>`;
}
