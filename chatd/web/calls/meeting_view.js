/* meeting_view.js -- a group's call on the page: everybody's picture, and the buttons.
 *
 * Loaded with meeting.js when a call is first joined; see meeting_bar.js for why it imports nothing
 * else. F6 leads to it. */

import { withLabel } from '../users/names.js';
import { Meeting } from './meeting.js';

/** @import { Link } from './link.js' */

const SPEAKS_MS = 70; // How often it is looked at who speaks: a syllable is longer.
const OTHERS_MAX = 5; // The server's limit.
const OVER_MS = 4000; // To read why it is over.

/**
 * @param {import('../app/app.js').App} app
 * @param {import('./meeting_bar.js').Kit} kit
 */
export function openView(app, kit) {
    const view = new MeetingView(app, kit);
    app.root.before(view.root);
    return view;
}

export class MeetingView {
    /**
     * @param {import('../app/app.js').App} app
     * @param {import('./meeting_bar.js').Kit} kit
     */
    constructor(app, kit) {
        this.app = app;
        this.kit = kit;
        /** @type {Meeting | null} */
        this.meeting = null;
        this.screen = new kit.CallScreen(app.client, 'meeting', () => this.draw());
        this.root = this.screen.root;
        /** @type {Link[]} */
        this.speakers = [];
        window.addEventListener('pagehide', () => this.meeting?.leave());
        this.timer = 0;
        /** @type {Set<string> | null} Who was there when it was last said aloud. */
        this.seen = null;
    }

    /** @param {string} c @param {boolean} video */
    join(c, video) {
        if (this.meeting?.c === c && !this.meeting.over) return;
        this.meeting?.leave();
        clearInterval(this.timer);
        const { client } = this.app;
        const meeting = new Meeting(client, this.kit, c, () => this.changed(meeting));
        this.meeting = meeting;
        this.seen = null;
        this.timer = setInterval(() => this.drawSpeakers(), SPEAKS_MS);
        meeting.told(client.inbox.rows.get(c)?.call);
        meeting.join(video);
        this.draw();
        this.root.focus();
    }

    leave() {
        this.meeting?.leave();
    }

    /** @param {Meeting} meeting */
    changed(meeting) {
        if (this.meeting !== meeting) return;
        if (meeting.over) this.over(meeting);
        this.draw();
        this.app.schedule();
    }

    /** It is over, and says why for a moment, unless the person left. @param {Meeting} meeting */
    over(meeting) {
        clearInterval(this.timer);
        const focused = this.root.contains(document.activeElement);
        const close = () => {
            if (this.meeting !== meeting) return;
            this.meeting = null;
            this.draw();
            this.app.schedule();
        };
        if (meeting.why === 'ended') close();
        else setTimeout(close, OVER_MS);
        if (focused && this.app.active) this.app.thread.focus();
        if (meeting.full) this.app.meet.linkSender(meeting.c)?.(true);
    }

    draw() {
        const { meeting } = this;
        const others = meeting?.others ?? [];
        this.screen.draw(meeting && this.stateOf(meeting, others));
        if (meeting) this.announce(meeting, others);
    }

    /** @param {Meeting} meeting @param {Link[]} others @returns {import('./call_screen.js').State} */
    stateOf(meeting, others) {
        const { t, chatIcon, iconAction } = this.kit;
        const { client } = this.app;
        const leave = iconAction('hangup', t('Leave call'), () => this.leave(), 'call-end');
        const send = others.length >= OTHERS_MAX && this.app.meet.linkSender(meeting.c);
        const link = send ? iconAction('link', t('Send a meeting link'), () => send()) : null;
        return {
            icon: chatIcon(client, meeting.c),
            title: client.title(meeting.c) ?? '\u2026',
            text: this.textOf(meeting, others),
            since: meeting.phase === 'on' && others.length > 0 ? meeting.onAt : 0,
            devices: meeting.stream && !meeting.over ? meeting : null,
            others: others.map((link) => this.participant(link)),
            actions: meeting.over ? null : [link, leave],
        };
    }

    /** @param {Link} link @returns {import('./call_screen.js').Participant} */
    participant(link) {
        const { t } = this.kit;
        const { user, dev, peer, phase } = link;
        const notes = {
            joining: t('Connecting\u2026'),
            lost: t('Connection lost. Reconnecting\u2026'),
            on: '',
        };
        const shows = phase === 'on' && peer ? peer.picture : '';
        const speaks = this.speakers.includes(link);
        return { user, dev, stream: peer?.remote ?? null, shows, speaks, note: notes[phase] };
    }

    /** @param {Meeting} meeting @param {Link[]} others */
    textOf({ phase, why }, others) {
        const { t, ends } = this.kit;
        if (phase === 'over') return ends()[why] ?? why;
        if (phase === 'asking') return t('Waiting for microphone access\u2026');
        if (phase === 'joining') return t('Connecting\u2026');
        return others.length === 0 ? t('No one else is here yet.') : '';
    }

    /**
     * Who comes and goes, to those who listen to the page.
     * @param {Meeting} meeting
     * @param {Link[]} others
     */
    announce(meeting, others) {
        const { t } = this.kit;
        const { people } = this.app.client;
        const now = new Set(others.map(({ user }) => user));
        const before = this.seen;
        if (meeting.phase !== 'on') return;
        this.seen = now;
        if (!before) return;
        for (const user of now)
            if (!before.has(user))
                this.app.say(t('{who} joined the call.', { who: withLabel(people.face(user)) }));
        for (const user of before)
            if (!now.has(user))
                this.app.say(t('{who} left the call.', { who: withLabel(people.face(user)) }));
    }

    drawSpeakers() {
        const before = this.speakers;
        const now = (this.meeting?.others ?? []).filter(
            ({ phase, peer }) => phase === 'on' && peer?.speaks,
        );
        this.speakers = now;
        if (now.length !== before.length || now.some((link, at) => link !== before[at]))
            this.draw();
    }
}
