/* meeting_view.js -- a group's call on the page: everybody's picture, and the buttons.
 *
 * Loaded with meeting.js when a call is first joined; see meeting_bar.js for why it imports nothing
 * else. F6 leads to it. */

import { Meeting } from './meeting.js';

/** @import { Link } from './meeting.js' */

const SPEAKS_MS = 70; // How often it is looked at who speaks: a syllable is longer.
const OVER_MS = 4000; // To read why it is over.

/** @typedef {Partial<Link> & {user: string, dev: string, own?: boolean}} Participant */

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
        const { t, h, iconButton } = kit;
        this.app = app;
        this.kit = kit;
        /** @type {Meeting | null} */
        this.meeting = null;
        /** @type {Map<string, any>} Tiles, by person and device. */
        this.tiles = new Map();
        this.grid = h('ul.tiles', { 'aria-label': t('In this call') });
        this.name = h('div.bar-title', { dir: 'auto' });
        this.text = h('span', { role: 'status' });
        this.time = h('span.call-time', { role: 'timer' });
        this.controls = new kit.CallControls(this, () => this.meeting);
        this.end = iconButton('hangup', t('Leave call'), () => this.leave(), 'call-end');
        const says = h('div.call-state', {}, this.text, this.time);
        const buttons = [...this.controls.buttons, this.end];
        this.root = h(
            'section.call.meeting',
            { 'aria-label': t('Group call'), tabindex: '-1', hidden: true },
            this.grid,
            h('div.bar', {}, h('div.bar-text', {}, this.name, says), ...buttons),
        );
        document.addEventListener('keydown', (event) => this.key(event));
        window.addEventListener('pagehide', () => this.meeting?.leave());
        this.timer = 0;
        /** @type {Set<string> | null} Who was there when it was last said aloud. */
        this.seen = null;
    }

    /** @param {KeyboardEvent} event */
    key(event) {
        if (event.key !== 'F6' || event.defaultPrevented || this.root.hidden) return;
        event.preventDefault();
        this.root.focus();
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
    }

    draw() {
        const { meeting } = this;
        const { setText, duration } = this.kit;
        this.root.hidden = meeting === null;
        this.grid.hidden = !meeting || meeting.over;
        if (!meeting) this.root.classList.remove('is-large');
        const others = meeting?.others ?? [];
        this.drawTiles(meeting, others);
        if (!meeting) return;
        setText(this.name, this.app.client.title(meeting.c) ?? '\u2026');
        setText(this.text, this.textOf(meeting, others));
        const time = meeting.phase === 'on' && others.length > 0; // Then there is no text.
        setText(this.time, time ? duration(performance.now() - meeting.onAt) : '');
        const ready = meeting.stream !== null && !meeting.over;
        for (const button of this.controls.buttons) button.hidden = !ready;
        this.controls.screen.hidden ||= !this.kit.canShare();
        this.end.hidden = meeting.over;
        this.controls.draw();
        this.announce(meeting, others);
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
                this.app.say(t('{who} joined the call.', { who: people.name(user) }));
        for (const user of before)
            if (!now.has(user)) this.app.say(t('{who} left the call.', { who: people.name(user) }));
    }

    // ---- Pictures --------------------------------------------------------------------------

    /** @param {Meeting | null} meeting @param {Link[]} others */
    drawTiles(meeting, others) {
        const { me, dev } = this.app.client;
        const all =
            meeting?.stream && !meeting.over ? [{ user: me, dev, own: true }, ...others] : [];
        const keys = new Set(all.map(({ user, dev: d }) => `${user}/${d}`));
        for (const key of this.tiles.keys()) if (!keys.has(key)) this.tiles.delete(key);
        const tiles = meeting ? all.map((one) => this.drawTile(one, meeting)) : [];
        this.kit.arrange(this.grid, tiles);
        this.grid.dataset.count = String(tiles.length);
    }

    /** @param {Participant} one @param {Meeting} meeting */
    drawTile(one, meeting) {
        const { t, setText } = this.kit;
        const key = `${one.user}/${one.dev}`;
        const tile = this.tiles.get(key) ?? this.makeTile(key, one);
        const [video, , name, state] = tile.children;
        const { phase = 'on', peer } = one;
        const stream = one.own ? meeting.stream : (peer?.remote ?? null);
        if (video.srcObject !== stream) video.srcObject = stream;
        const shown = one.own ? meeting.shows !== '' : phase === 'on' && peer?.picture === true;
        tile.classList.toggle('has-picture', shown);
        tile.classList.toggle('is-camera', Boolean(one.own) && meeting.shows === 'camera');
        setText(name, one.own ? t('You') : this.app.client.people.name(one.user));
        /** @type {Record<string, string>} */
        const texts = {
            joining: t('Connecting\u2026'),
            lost: t('Connection lost. Reconnecting\u2026'),
        };
        setText(state, texts[phase] ?? '');
        return tile;
    }

    /** @param {string} key @param {Participant} participant */
    makeTile(key, { user, own }) {
        const { h, avatar } = this.kit;
        const video = h('video', { autoplay: true, playsinline: true });
        video.muted = Boolean(own); // Else one would hear oneself.
        const face = avatar(this.app.client.people.face(user));
        const tile = h(
            'li.tile',
            {},
            video,
            face,
            h('span.tile-name', { dir: 'auto' }),
            h('span.tile-state'),
        );
        this.tiles.set(key, tile);
        return tile;
    }

    drawSpeakers() {
        for (const { user, dev, peer, phase } of this.meeting?.links.values() ?? [])
            this.tiles
                .get(`${user}/${dev}`)
                ?.classList.toggle('is-speaking', phase === 'on' && peer?.speaks === true);
    }
}
