/* recorder.js -- speaking a message: how loud and how long it is while one speaks, then send or not.
 *
 * Whoever holds the button speaks, and sends by letting go; whoever clicks it finds another to send. */

import { duration } from '../../js/base/duration.js';
import { attachment } from '../files/attachment.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { h, iconButton, setText } from '../ui/dom.js';
import { insecurePageText, microphoneErrors } from '../ui/errors.js';

const HELD_MS = 500; // A shorter press is a click.
const LONGEST_MS = 60 * 60000; // Some 30 MB.
const DRAWN_MS = 100;
/** The first that this browser writes; all browsers play all of them. */
const FORMATS = ['audio/mp4;codecs=mp4a.40.2', 'audio/webm;codecs=opus', 'audio/ogg;codecs=opus'];

export const canRecord = () => 'MediaRecorder' in globalThis;

export class Recorder {
    /**
     * @param {(file: import('../files/attachment.js').Attachment) => void} send
     * @param {() => void} changed - it began or ended
     */
    constructor(send, changed) {
        this.send = send;
        this.changed = changed;
        this.asking = false; // For the microphone.
        /** @type {MediaRecorder | null} */
        this.recorder = null;
        this.began = 0;
        this.level = h('meter', { max: '0.4', 'aria-label': t('Microphone level') });
        this.time = h('span.player-time', { role: 'timer' });
        this.stop = iconButton('bin', t('Discard'), () => this.end(false));
        this.done = iconButton('send', t('Send'), () => this.end(true), 'accent');
        this.root = h('div.recorder', {}, this.time, this.level, this.stop, this.done);
        this.button = iconButton(
            'mic',
            t('Voice message'),
            ({ detail }) => detail === 0 && this.begin(),
        );
        this.button.addEventListener(
            'pointerdown',
            (/** @type {PointerEvent} */ { button }) => button === 0 && this.hold(),
        );
        this.button.addEventListener('contextmenu', (/** @type {Event} */ event) =>
            event.preventDefault(),
        );
    }

    get active() {
        return this.recorder !== null;
    }

    hold() {
        const up = () => {
            if (this.active && performance.now() - this.began > HELD_MS) this.end(true);
        };
        window.addEventListener('pointerup', up, { once: true });
        this.begin();
    }

    async begin() {
        if (this.asking || this.active) return;
        this.asking = true;
        try {
            if (!navigator.mediaDevices) throw new Error(insecurePageText());
            this.record(await navigator.mediaDevices.getUserMedia({ audio: true }));
        } catch (/** @type {any} */ error) {
            toast(microphoneErrors()[error.name] ?? error.message);
        }
        this.asking = false;
    }

    /** @param {MediaStream} stream */
    record(stream) {
        const mimeType = FORMATS.find((format) => MediaRecorder.isTypeSupported(format));
        const recorder = new MediaRecorder(stream, { mimeType });
        /** @type {Blob[]} */
        const parts = [];
        recorder.addEventListener('dataavailable', ({ data }) => parts.push(data));
        const context = new AudioContext();
        const analyser = context.createAnalyser();
        context.createMediaStreamSource(stream).connect(analyser);
        const timer = setInterval(() => this.draw(analyser), DRAWN_MS);
        recorder.addEventListener('stop', () => {
            clearInterval(timer);
            context.close();
            for (const track of stream.getTracks()) track.stop();
            const type = recorder.mimeType.replace(/;.*/, '');
            const dur = Math.round((performance.now() - this.began) / 100) / 10;
            const name = `${t('Voice message')}.${type.replace(/.*\//, '').replace('mp4', 'm4a')}`;
            const sent = this.recorder === recorder;
            this.recorder = null;
            if (sent) this.send(attachment(new File(parts, name, { type }), { dur, voice: true }));
            this.changed();
        });
        this.recorder = recorder;
        this.began = performance.now();
        recorder.start();
        this.draw(analyser);
        this.changed();
        this.done.focus();
    }

    /** @param {AnalyserNode} analyser */
    draw(analyser) {
        const wave = new Float32Array(analyser.fftSize);
        analyser.getFloatTimeDomainData(wave);
        this.level.value = Math.sqrt(wave.reduce((sum, one) => sum + one * one, 0) / wave.length);
        const ms = performance.now() - this.began;
        setText(this.time, duration(ms));
        if (ms > LONGEST_MS) this.end(true);
    }

    /** @param {boolean} send */
    end(send) {
        const { recorder } = this;
        if (!recorder) return;
        if (!send) this.recorder = null;
        if (recorder.state === 'recording') recorder.stop();
        if (!send) this.changed();
    }
}
