/* bell.js -- the bell: whether I am told of news, and not being disturbed for a while. */

import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { h, icon, iconButton } from '../ui/dom.js';
import { whyNot } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';
import { pauses, untilTime } from '../ui/time.js';
import { askPermission, permission } from './desktop.js';
import { prefsSettings } from './prefs_settings.js';
import { Push } from './push.js';
import { pushRules } from './push_settings.js';

/** @import { Item } from '../ui/menu.js' */

export class Bell {
    /** @param {import('../../js/client.js').Client} client */
    constructor(client) {
        this.client = client;
        this.push = new Push(client);
        this.root = iconButton('bell', t('Notifications'), (event) => this.menu(event));
        this.drawn = '';
    }

    /** Until when I am not to be disturbed; '' when I may be. */
    get quiet() {
        const { people, me } = this.client;
        const now = this.client.now();
        const { quiet } = people.of(me);
        return quiet > now ? untilTime(quiet, now) : '';
    }

    draw() {
        this.root.hidden = !this.client.feat.has('me.set') && permission() !== 'default';
        const { quiet } = this;
        if (this.drawn === quiet) return;
        this.drawn = quiet;
        const label = quiet
            ? t('Notifications: do not disturb until {time}', { time: quiet })
            : t('Notifications');
        this.root.title = label;
        this.root.setAttribute('aria-label', label);
        this.root.replaceChildren(icon(quiet ? 'mute' : 'bell'));
    }

    /** @param {Event} event */
    menu(event) {
        showMenu(t('Notifications'), event, this.items());
    }

    /* What there is to choose. @returns {import('../ui/menu.js').Item[]} */
    items() {
        const { client } = this;
        /** @param {number} dnd */
        const set = (dnd) => () => this.set(dnd);
        const items = [];
        if (permission() === 'default')
            items.push({ label: t('Enable desktop notifications'), act: () => this.allow() });
        if (client.feat.has('me.set') && this.quiet)
            items.push({ label: t('Resume notifications'), act: set(0) });
        else if (client.feat.has('me.set')) {
            const labels = [
                t('Do not disturb for 1 hour'),
                t('Do not disturb for 8 hours'),
                t('Do not disturb until tomorrow morning'),
            ];
            for (const { label, until } of pauses(client.now(), labels))
                items.push({ label, act: set(until) });
        }
        return items;
    }

    async allow() {
        await askPermission();
        await this.push.begin();
    }

    /** @param {number} dnd */
    async set(dnd) {
        try {
            await this.client.people.setMine({ dnd });
        } catch (refusal) {
            toast(whyNot(refusal));
        }
    }
}

/** The same among the settings. @param {Bell} bell @param {import('../settings/preferences.js').Show} show */
export function notifications(bell, show) {
    const told = {
        default: t('Notifications are not enabled in this browser yet.'),
        denied: t(
            'This browser is blocking notifications from Parley. Allow them in your browser settings.',
        ),
        granted: t('This browser notifies you of new messages when you are not looking at Parley.'),
    };
    /** @param {Item} item */
    const choice = ({ label, act }) => {
        const choose = async () => {
            await act();
            notifications(bell, show).querySelector('.part-body')?.querySelector('button')?.focus();
        };
        return h('button', { type: 'button', onclick: choose }, label);
    };
    const quiet = bell.quiet ? t('Do not disturb until {time}', { time: bell.quiet }) : '';
    const none = t('This browser does not support notifications.');
    return show(
        t('Notifications'),
        h('p', {}, told[permission()] ?? none),
        h('p', {}, quiet),
        h('div.buttons.beside', {}, ...bell.items().map(choice)),
        bell.client.feat.has('push') ? pushRules(bell.client) : null,
        ...(bell.client.prefs.available ? [prefsSettings(bell.client)] : []),
    );
}
