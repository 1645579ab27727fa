/* call_view.js -- the call, above everything else on the page: who rings, who talks, and the buttons.
 *
 * It takes no focus from whoever is writing; F6 leads to it, as it is said aloud. */

import { duration } from '../../js/base/duration.js';
import { t } from '../i18n/i18n.js';
import { notify } from '../notifications/desktop.js';
import { avatar } from '../ui/avatar.js';
import { toast } from '../ui/dialogs.js';
import { h, icon, iconButton, setText } from '../ui/dom.js';
import { insecurePageText, microphoneErrors } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';
import { CallControls } from './controls.js';
import { canCall, canShare } from './peer.js';
import { Ring } from './ringtone.js';

/** @import { Call } from './calls.js' */

/** How far a call is. @returns {Record<string, string>} */
const phases = () => ({
    asking: t('Waiting for microphone access\u2026'),
    ringing: t('Ringing\u2026'),
    joining: t('Connecting\u2026'),
    lost: t('Connection lost. Reconnecting\u2026'),
});

/** Why it is over. @returns {Record<string, string>} */
export const ends = () => ({
    busy: t('They are on another call.'),
    refused: t('They cannot talk right now.'),
    unanswered: t('No answer.'),
    missed: t('Missed call.'),
    declined: t('Call declined.'),
    elsewhere: t('Answered on another device.'),
    ended: t('Call ended.'),
    lost: t('The connection was lost.'),
    unencrypted: t('The call could not be encrypted. Open the chat to see why.'),
    unconnected: t(
        'The call could not connect. Your network may need a relay (TURN) server. Contact your administrator.',
    ),
    ...microphoneErrors(),
});

export class CallView {
    /** @param {import('../app/app.js').App} app */
    constructor(app) {
        this.app = app;
        this.drawn = null; // The call that is shown, and its phase.
        this.ring = new Ring();
        const { calls } = app;
        this.face = h('span.face');
        this.name = h('div.bar-title', { dir: 'auto' });
        this.text = h('span', { role: 'status' });
        this.time = h('span.call-time', { role: 'timer' });
        this.take = h(
            'button.primary',
            { type: 'button', 'aria-label': t('Answer'), onclick: () => calls.take(false) },
            icon('phone'),
            h('span', {}, t('Answer')), // Phones have no room for it.
        );
        this.film = iconButton('video', t('Answer with video'), () => calls.take(true));
        this.controls = new CallControls(this, () => calls.call?.peer);
        this.end = iconButton('hangup', t('Hang up'), () => calls.hangUp(), 'call-end');
        this.remote = h('video', { autoplay: true, playsinline: true });
        this.own = h('video.call-own', {
            autoplay: true,
            playsinline: true,
            'aria-hidden': 'true',
        });
        this.own.muted = true;
        this.picture = h('div.call-picture', {}, this.remote, this.own);
        this.root = h(
            'section.call',
            { 'aria-label': t('Call'), tabindex: '-1', hidden: true },
            this.picture,
            h(
                'div.bar',
                {},
                this.face,
                h('div.bar-text', {}, this.name, h('div.call-state', {}, this.text, this.time)),
                this.take,
                this.film,
                ...this.controls.buttons,
                this.end,
            ),
        );
        document.addEventListener('keydown', (event) => this.key(event));
        window.addEventListener('pagehide', () => calls.leave());
    }

    /** @param {KeyboardEvent} event */
    key(event) {
        if (event.key !== 'F6' || this.root.hidden) return;
        event.preventDefault();
        this.root.focus();
    }

    draw() {
        const { call } = this.app.calls;
        this.root.hidden = call === null;
        if (call === null) {
            this.drawn = null;
            return;
        }
        if (this.drawn !== `${call.c} ${call.re} ${call.phase}`) this.enter(call);
        this.drawn = `${call.c} ${call.re} ${call.phase}`;
        setText(this.time, call.phase === 'on' ? duration(performance.now() - call.onAt) : '');
        this.drawButtons(call);
        this.drawPicture(call);
    }

    /** Another call, or another phase of it. @param {Call} call */
    enter(call) {
        const { people } = this.app.client;
        this.face.replaceChildren(avatar(people.face(call.user)));
        const name = people.name(call.user);
        setText(this.name, name);
        setText(this.text, this.textOf(call));
        const called = call.phase === 'called';
        if (called) this.announce(call, name);
        else this.notice?.close();
        const heard = called ? !this.app.quiet(call.c) : call.phase === 'ringing';
        this.ring.set(heard, called);
        if (call.phase === 'over') this.root.classList.remove('is-large');
        if (!this.root.contains(document.activeElement)) return;
        if (call.phase === 'over') this.app.thread.focus();
        else if (!called) this.root.focus(); // Its button is gone; pressing it twice hangs nothing up.
    }

    /** @param {Call} call */
    textOf(call) {
        if (call.phase === 'over') return ends()[call.why] ?? call.why;
        if (call.phase !== 'called') return phases()[call.phase] ?? '';
        if (!canCall()) return t('Incoming call. {why}', { why: insecurePageText() });
        return call.video ? t('Incoming video call') : t('Incoming call');
    }

    /** @param {Call} call @param {string} name */
    announce(call, name) {
        const { app } = this;
        app.say(t('{who} is calling. Press F6 to answer.', { who: name }));
        if (app.quiet(call.c)) return;
        this.notice = notify(call.c, name, t('Incoming call'), app.client.store, () =>
            app.go(call.c),
        );
    }

    /** @param {Call} call */
    drawButtons({ phase, peer }) {
        const called = phase === 'called';
        this.take.hidden = this.film.hidden = !called || !canCall();
        const { mute, camera, screen } = this.controls;
        mute.hidden = camera.hidden = called || phase === 'over' || !peer;
        screen.hidden = camera.hidden || !canShare();
        this.end.hidden = phase === 'over';
        const label = called ? t('Decline') : t('Hang up');
        this.end.title = label;
        this.end.setAttribute('aria-label', label);
        this.controls.draw();
    }

    /** @param {Call} call */
    drawPicture({ phase, peer }) {
        const live = peer && phase !== 'over';
        const shown = Boolean(live && (peer.picture || peer.shows));
        this.picture.classList.toggle('is-shown', shown); // Hidden, it still plays the sound.
        this.picture.classList.toggle('is-own', Boolean(live && !peer.picture));
        this.own.hidden = !live || !peer.shows;
        this.own.classList.toggle('is-camera', Boolean(live) && peer?.shows === 'camera');
        this.controls.large.hidden = !shown;
        const remote = live ? peer.remote : null;
        const own = live ? peer.stream : null;
        if (this.remote.srcObject !== remote) this.remote.srcObject = remote;
        if (this.own.srcObject !== own) this.own.srcObject = own;
    }
}

/**
 * How to call the others of a chat.
 * @param {Event} event
 * @param {(video: boolean) => void} start
 */
export function callMenu(event, start) {
    if (!canCall()) {
        toast(insecurePageText());
        return;
    }
    showMenu(t('Call'), event, [
        { label: t('Call'), act: () => start(false) },
        { label: t('Start video call'), act: () => start(true) },
    ]);
}
