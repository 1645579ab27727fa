/* ringtone.js -- the sound of a call: loud for who is called, in one tab alone; faint for who calls. */

import { playTones } from '../notifications/sound.js';

const EVERY_MS = 3000;
const TONES_HZ = [660, 880];
const TONE_S = 0.35;

// The limit for one caller's unanswered calls, as for push (chatd/notify/rings.h).
const BURST = 5;
const INTERVAL_MS = 5 * 60000;

/** By caller, when they may ring BURST times again. Answering deletes it. @type {Map<string, number>} */
export const callers = new Map();

/** Counts a new call, and returns whether it may make a sound. @param {string} user */
export function mayRing(user) {
    const now = performance.now();
    for (const [other, until] of callers) if (until < now) callers.delete(other);
    const until = (callers.get(user) ?? now) + INTERVAL_MS;
    return until <= now + BURST * INTERVAL_MS && Boolean(callers.set(user, until));
}

export class Ring {
    constructor() {
        this.timer = 0;
        /** @type {AudioContext | undefined} */
        this.sound = undefined;
        this.stop = () => {}; // Lets another tab ring.
    }

    /** @param {boolean} on @param {boolean} loud */
    set(on, loud) {
        clearInterval(this.timer);
        this.stop();
        this.stop = () => {};
        if (!on) return;
        if (loud && navigator.locks) this.alone(() => this.begin(loud));
        else this.begin(loud);
    }

    /**
     * Only the tab that gets the lock rings. It holds the lock until the ringing stops.
     * @param {() => void} begin
     */
    alone(begin) {
        let stopped = false;
        let end = () => {};
        this.stop = () => {
            stopped = true;
            end();
        };
        navigator.locks.request('parley ring', { ifAvailable: true }, (lock) => {
            if (!lock || stopped) return null;
            begin();
            return new Promise((resolve) => (end = () => resolve(null)));
        });
    }

    /** @param {boolean} loud */
    begin(loud) {
        this.sound ??= new AudioContext(); // It stays silent until the person touched the page.
        this.play(loud);
        this.timer = setInterval(() => this.play(loud), EVERY_MS);
    }

    /** @param {boolean} loud */
    play(loud) {
        const { sound } = this;
        if (!sound) return;
        if (sound.state === 'suspended') sound.resume().catch(() => {});
        if (sound.state !== 'running') return; // Or all of it would come at once later.
        playTones(sound, TONES_HZ, TONE_S, loud ? 0.25 : 0.03);
    }
}
