/* meeting_bar.js -- calls of groups, as far as every page has to do with them: that one is on, and the
 * way into it.
 *
 * The call itself, meeting.js and meeting_view.js, is loaded when somebody first joins one. That script
 * must share no other with the page's, which is one: it gets what it needs as KIT. */

import { html, nothing } from 'lit-html';

import { randomId } from '../../js/base/ids.js';
import { whyClosed } from '../composer/composer.js';
import { t, tn } from '../i18n/i18n.js';
import { notify } from '../notifications/desktop.js';
import { loaded, toast } from '../ui/dialogs.js';
import { insecurePageText, whyNot } from '../ui/errors.js';
import { glyph, iconAction } from '../ui/kit.js';
import { chatIcon } from '../users/chat_label.js';
import { listNames, withLabel } from '../users/names.js';
import { CallScreen } from './call_screen.js';
import { ends } from './call_view.js';
import { GroupRing } from './group_ring.js';
import { canCall, changeMicrophone, changePicture } from './peer.js';
import { openMedia, Peer, shownOf } from './peer.js';

/** @import { Meeting } from './meeting.js' */

/** @type {(...args: [RTCIceServer[], MediaStream, any]) => Peer} */
const makePeer = (servers, stream, on) => new Peer(servers, stream, on, true);

const KIT = {
    ...{ t, chatIcon, iconAction, ends, CallScreen, randomId, whyNot },
    ...{ changeMicrophone, changePicture, openMedia, makePeer, shownOf },
};
/** @typedef {typeof KIT} Kit */

const ASKED_MAX = 20; // Calls of which we ask whether they are still on.

export class Meet {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        /** @type {import('./meeting_view.js').MeetingView | null} */
        this.view = null;
        this.incoming = new GroupRing(app);
        this.online = false;
        /** @type {Map<string, number>} With which event the last call of a chat began. */
        this.begun = new Map();
    }

    /** The call that I am in, or null. */
    get meeting() {
        return this.view?.meeting ?? null;
    }

    /** Who is in the call of chat c. @param {string} c @returns {{u: string, d: string}[]} */
    there(c) {
        return this.app.client.inbox.rows.get(c)?.call?.in ?? [];
    }

    /** @param {string} c @param {boolean} video */
    async join(c, video) {
        const { app } = this;
        if (!canCall()) {
            toast(insecurePageText());
            return;
        }
        app.calls.hangUp();
        try {
            const { openView } = await import('./meeting_view.js');
            this.view ??= openView(app, KIT);
        } catch {
            toast(t('The connection was lost.'));
            return;
        }
        this.view.join(c, video);
    }

    /** The action that sends a meeting link, if the organization has a template. @param {string} c */
    linkSender(c) {
        const { client } = this.app;
        if (!client.org.meetingLink) return null;
        return async (full = false) =>
            (await loaded(import('./meeting_link.js')))?.sendMeetingLink(client, c, full);
    }

    leave() {
        this.meeting?.leave();
    }

    /** @param {string} what @param {any} detail - as client.subscribe() tells them */
    told(what, detail) {
        const { client } = this.app;
        const { meeting } = this;
        if (what === 'note') this.incoming.heard(detail);
        if (what === 'meeting') this.incoming.check(client.inbox.rows.get(detail.c), true);
        if (what === 'meeting' && meeting && detail.c === meeting.c) meeting.told(detail);
        else if (what === 'meeting') this.announce(detail);
        if (what === 'inbox' && meeting && client.inboxLoaded) this.look(meeting);
        if (what !== 'state' || client.session.online === this.online) return;
        this.online = client.session.online;
        if (!this.online) return;
        meeting?.back();
        this.ask();
    }

    /**
     * Who is no member any more is in no call; and what the list tells counts as what is pushed.
     * @param {Meeting} meeting
     */
    look(meeting) {
        const { inbox, conversations } = this.app.client;
        const row = inbox.rows.get(meeting.c);
        // A new group is open before the inbox lists it.
        const { phase = 'gone' } = conversations.get(meeting.c) ?? {};
        if (row) meeting.told(row.call);
        else if (phase === 'gone') meeting.end(whyNot({ code: 404, t: 'NOCHAT' }));
    }

    /**
     * A new call notifies the user if a message in its chat would.
     * @param {{c: string, s: number, in: {u: string}[]}} call
     */
    announce({ c, s, in: there }) {
        const { app } = this;
        const { client } = app;
        const [{ u } = { u: client.me }] = there;
        const known = this.begun.get(c) === s || there.length > 1;
        this.begun.set(c, s);
        if (known || u === client.me || client.blocks.users.has(u)) return;
        const text = t('{who} called', { who: withLabel(client.people.face(u)) });
        if (c === app.active?.c) app.say(text);
        if (client.prefs.notifies({ c }) && this.incoming.known.get(c)?.loud !== false)
            notify(`call ${c}`, client.title(c) ?? '', text, client.store, () => app.go(c));
    }

    /* Nobody may have seen how a call ended: that is noticed when the chat is looked at. One in which
     * this device was is over for it, since the page was loaded again. */
    ask() {
        const { client } = this.app;
        const on = [...client.inbox.rows.keys()].filter((c) => this.there(c).length > 0);
        for (const c of on.slice(0, ASKED_MAX)) {
            const here = this.there(c).some(({ u, d }) => u === client.me && d === client.dev);
            const op = here && this.meeting?.c !== c ? 'call.leave' : 'chat.get';
            client.session.request(op, { c }).catch(() => {});
        }
    }

    /* The way in, above the messages of a chat whose call is on. */
    banner() {
        const { client, active, trust } = this.app;
        const there = this.there(active.c);
        if (there.length === 0 || this.meeting?.c === active.c) return nothing;
        const closed = whyClosed(active) !== '' || trust.notice?.blocks;
        const names = listNames(there.map(({ u }) => withLabel(client.people.face(u))));
        const text = tn('{names} is in a call', '{names} are in a call', there.length, { names });
        const join = () => this.join(active.c, false);
        return html`<button type="button" class="call-on" ?disabled=${closed} @click=${join}>
            ${glyph('phone')}<span class="pin-text" dir="auto">${text}</span>
            ${closed ? nothing : html`<span class="call-join">${t('Join')}</span>`}
        </button>`;
    }
}
