/* pins.js -- the side panel that lists a chat's pinned messages. */

import { html } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { contentOf, excerpt } from '../messages/excerpt.js';
import { emptyState } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';
import { listTime } from '../ui/time.js';
import { withLabel } from '../users/names.js';
import { messageEntry } from './message_entry.js';
import { pinsVersion } from './pin_bar.js';

/** @typedef {{pin: {s: number, ts: number, u: string}, message: any}} Item */

const PAGE = 20;

export class PinsView {
    title = t('Pinned messages');
    version = -1;

    /** @param {import('../app/app.js').App} app - lists the open chat's pins */
    constructor(app) {
        this.app = app;
        this.one = app.active;
        /** @type {Pager<Item>} */
        this.pager = new Pager(
            (rest) => this.load(rest),
            () => app.schedule(),
        );
    }

    close() {
        this.pager.stop();
    }

    /** @param {Item['pin'][] | undefined} rest - the pins whose messages are not loaded yet */
    async load(rest) {
        const { session, threads } = this.app.client;
        const { c } = this.one;
        /** @type {Item['pin'][]} */
        const pins = rest ?? (await session.request('pins', this.one.readFields)).pins;
        const items = pins
            .slice(0, PAGE)
            .map(async (pin) => ({ pin, message: await threads.message(c, pin.s) }));
        return {
            items: await Promise.all(items),
            next: pins.length > PAGE ? pins.slice(PAGE) : undefined,
        };
    }

    render() {
        const version = pinsVersion(this.one);
        if (version !== this.version) this.pager.reload();
        this.version = version;
        return html`<ul class="entries" aria-label=${this.title}>
                ${this.pager.items.map((item) => this.line(item))}
            </ul>
            ${this.pager.footer(emptyState('pin', t('No pinned messages.')))}`;
    }

    /** @param {Item} item */
    line({ pin, message }) {
        const { app } = this;
        const { client } = app;
        const said = {
            who: withLabel(client.people.face(pin.u)),
            time: listTime(pin.ts, client.now()),
        };
        const note =
            pin.u === client.me
                ? t('pinned by you, {time}', said)
                : t('pinned by {who}, {time}', said);
        const { u = pin.u, ts = pin.ts, th } = message ?? {};
        const text = excerpt(contentOf(client, this.one.c, message ?? {}));
        return messageEntry(app, { c: this.one.c, s: pin.s, th, ts, u }, text, {
            here: true,
            note,
        });
    }
}
