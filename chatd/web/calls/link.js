/* link.js -- negotiates the connection to one other device, in a direct call or a group call.
 *
 * Only one side makes offers. Notes may be lost, so it repeats its offer, and the other side repeats
 * its answer. A lost connection gets an ICE restart. The link's owner decides when to give up. */

import { attemptOf } from './peer.js';

/** @import { Peer } from './peer.js' */

export const BEAT_MS = 1000; // How often a call checks its timeouts.
export const REPEAT_MS = 4000; // The time between offers.

/** Returns the TURN servers, if any. @param {import('../../js/client.js').Client} client */
export async function relaysOf({ session }) {
    return (await session.request('turn', {}).catch(() => ({ servers: [] }))).servers;
}

/** @template {string} [Phase=never] - the owner's additional phases */
export class Link {
    user = '';
    dev = ''; // The other user's device, once it is known.
    mine = false; // This side makes the offers.
    /** @type {Phase | 'joining' | 'on' | 'lost'} */
    phase = 'joining';
    at = performance.now(); // When the phase began.
    onAt = 0; // When the link first connected.
    lostAt = 0; // When it was last lost.
    offerAt = this.at; // When the offer was last sent, received or answered.
    staleAt = 0; // From then on, a lost link replaces its offer instead of repeating it.
    peer = /** @type {Peer | null} */ (null);
    offer = /** @type {any} */ (null);
    answer = /** @type {any} */ (null); // The answer to `offer`.

    /** @param {(k: string, b: object) => void} send - sends a note @param {() => void} changed */
    constructor(send, changed) {
        this.send = send;
        this.changed = changed;
    }

    /** @param {Link<Phase>['phase']} phase */
    enter(phase) {
        this.phase = phase;
        this.at = performance.now();
        this.changed();
    }

    /** Updates the phase. @param {string} state - the connection's new state */
    update(state) {
        if (state === 'connected' && this.phase !== 'on') {
            this.onAt ||= performance.now();
            this.enter('on');
        } else if (this.phase === 'on' && (state === 'disconnected' || state === 'failed')) {
            this.staleAt = 0;
            this.lostAt = performance.now();
            this.enter('lost');
        }
    }

    /** Returns false if `peer` was replaced meanwhile. @param {object} fields - added to the offer */
    async createOffer(fields, restart = false, lifetimeMs = Infinity) {
        const peer = /** @type {Peer} */ (this.peer);
        this.offer = this.answer = null;
        this.offerAt = performance.now();
        this.staleAt = this.offerAt + lifetimeMs;
        const offer = await peer.offer(restart);
        if (this.peer === peer) this.offer = { ...offer, ...fields };
        return this.peer === peer;
    }

    sendOffer() {
        this.offerAt = performance.now();
        this.send('offer', this.offer);
    }

    /** Whether it is time for retry(). */
    get due() {
        return this.mine && this.phase !== 'on' && performance.now() - this.offerAt >= REPEAT_MS;
    }

    /** @param {() => void} restart - sends an offer that restarts ICE */
    retry(restart) {
        // Prefer to repeat the offer, because a restart invalidates an answer that is on its way.
        if (this.phase === 'lost' && (this.answer || performance.now() >= this.staleAt)) restart();
        else if (this.offer) this.sendOffer();
    }

    /** If the offer is a duplicate, repeats the answer and returns true. @param {any} offer */
    replyAgain(offer) {
        if (!this.offer || attemptOf(this.offer) !== attemptOf(offer)) return false;
        if (this.answer) this.send('answer', this.answer);
        return true;
    }

    /** @param {any} offer @param {object} [fields] - added to the answer */
    async reply(offer, fields) {
        this.offer = offer;
        this.answer = null;
        const answer = await /** @type {Peer} */ (this.peer).answer(offer);
        if (this.offer !== offer) return;
        this.answer = { ...answer, to: attemptOf(offer), ...fields };
        this.send('answer', this.answer);
    }

    /** Whether the answer belongs to the current offer. @param {any} answer */
    matches(answer) {
        return this.offer && (!answer?.to || answer.to === attemptOf(this.offer));
    }

    /** Call this only once per offer. @param {any} answer */
    accept(answer) {
        this.answer = answer;
        this.offerAt = performance.now();
        return /** @type {Peer} */ (this.peer).accept(answer);
    }
}
