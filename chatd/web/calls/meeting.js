/* meeting.js -- a group's call, as one device in it: who is there, and a connection to each.
 *
 * Who is in it the server tells, each time all of it (PROTOCOL.md, Calls). Whoever came later offers
 * to those before them, and offers again until they are connected: notes may be lost, and a page may
 * have been loaded again meanwhile. So each connection has a name of its own, by which both notice
 * that the other one began anew.
 *
 *   'asking' for the microphone -> 'joining' -> 'on' -> 'over'
 *
 * It is loaded when somebody joins a call, and gets the browser's media functions as `kit`. */

import { BEAT_MS, Link, relaysOf } from './link.js';
import { Signaling } from './signaling.js';

/** @import { Refusal } from '../../js/base/types.js' */

const ANEW_MS = 20000; // Without a connection for so long: with a new one.
// A new connection waits longer for its first answer, because replacing it makes a slow device start over.
const FIRST_ANSWER_MS = 120000;
const GONE_MS = 12000; // Lost for so long: they are not shown until they are back.
const EARLY_MAX = 16; // Offers of people of whom the server has not told yet.
const TRIES_MAX = 6;

/** @typedef {Link & {id: string, theirs: string}} GroupLink - with the ids of both ends, or '' */

/** @param {string} user @param {string} dev */
const keyOf = (user, dev) => `${user}/${dev}`;

export class Meeting {
    /**
     * @param {import('../../js/client.js').Client} client
     * @param {import('./meeting_bar.js').Kit} kit
     * @param {string} c
     * @param {() => void} changed
     */
    constructor(client, kit, c, changed) {
        this.client = client;
        this.kit = kit;
        this.signaling = new Signaling(client);
        this.c = c;
        this.changed = changed;
        /** @type {'asking' | 'joining' | 'on' | 'over'} */
        this.phase = 'asking';
        this.why = '';
        this.full = false; // It is over because the call had no room.
        this.re = 0; // The event with which it began.
        this.ver = 0; // What was last told of it,
        this.inSince = 0; // and from which on I am in it.
        this.entering = false;
        this.mustRejoin = false; // The last attempt failed or was postponed.
        /** @type {{u: string, d: string, mine: boolean}[]} The other participants. */
        this.listed = [];
        this.onAt = 0;
        /** @type {MediaStream | null} */
        this.stream = null;
        /** @type {RTCIceServer[]} */
        this.servers = [];
        /** @type {Map<string, GroupLink>} In the order in which they came. */
        this.links = new Map();
        /** @type {Map<string, any>} */
        this.early = new Map();
        this.timer = 0;
    }

    /** Come in. @param {boolean} video */
    async join(video) {
        try {
            const stream = await this.kit.openMedia(video);
            const servers = await relaysOf(this.client);
            if (this.over) {
                for (const track of stream.getTracks()) track.stop();
                return;
            }
            this.stream = stream;
            this.servers = servers;
            this.phase = 'joining';
            this.changed();
            this.timer = setInterval(() => this.beat(), BEAT_MS);
            await this.enter();
        } catch (/** @type {any} */ error) {
            this.full = error.t === 'CROWDED';
            this.end(this.whyOf(error));
        }
    }

    get over() {
        return this.phase === 'over';
    }

    /** Say that I am here: also after each connection to the server. */
    async enter() {
        if (this.entering || this.over || this.phase === 'asking') return;
        this.entering = true;
        this.mustRejoin = false;
        try {
            const { seq, ver } = await this.ask('call.join', { keep_unread: true });
            if (this.over) return;
            this.re = seq;
            if (this.inSince === 0) this.stopRinging();
            this.inSince = ver;
            this.told(this.latest);
        } finally {
            this.entering = false;
        }
    }

    /** Stops the ringing on the user's devices that were reached by push. */
    stopRinging() {
        const { client, c, re } = this;
        const note = { c, k: 'end', re, to: { u: client.me }, b: { why: 'answered' } };
        client.session.tell('note', note);
        client.emit('responded', c);
    }

    /** @param {string} op */
    async ask(op, fields = {}) {
        for (let tries = 1; ; tries++) {
            try {
                return await this.client.session.request(op, { c: this.c, ...fields });
            } catch (/** @type {any} */ refusal) {
                // A rejoin is retried by beat(), which waits for the inbox.
                const again = (refusal.lost || refusal.retry) && this.inSince === 0;
                if (!again || tries === TRIES_MAX || this.over) throw refusal;
                await new Promise((resolve) => setTimeout(resolve, refusal.after_ms ?? BEAT_MS));
            }
        }
    }

    /** Connected to the server again: for it I may have gone. */
    back() {
        // The inbox says whether the user has moved the call to another device in the meantime.
        if (this.client.inboxStale) this.mustRejoin = true;
        else this.enter().catch((refusal) => this.refused(refusal));
    }

    /**
     * A server that does not answer ends no call: we hear each other without it.
     * @param {Refusal} refusal
     */
    refused(refusal) {
        if (refusal.lost || refusal.retry) this.mustRejoin = true;
        else this.end(this.whyOf(refusal));
    }

    /**
     * The browser's errors have names, see ends in call_view.js; the server's refusals a text.
     * @param {any} error
     */
    whyOf(error) {
        return error.code > 0 && error.t
            ? this.kit.whyNot(error)
            : error.lost
              ? 'lost'
              : error.name;
    }

    leave(why = 'ended') {
        if (this.over) return;
        if (this.phase !== 'asking')
            this.client.session.request('call.leave', { c: this.c }).catch(() => {});
        this.end(why);
    }

    /** @param {string} why */
    end(why) {
        if (this.over) return;
        clearInterval(this.timer);
        for (const link of this.links.values()) link.peer?.close();
        this.links.clear();
        for (const track of this.stream?.getTracks() ?? []) track.stop();
        this.phase = 'over';
        this.why = why;
        this.changed();
    }

    // ---- Who is there ----------------------------------------------------------------------

    /** Who is in the call now. @param {{ver: number, s: number, in: {u: string, d: string}[]}} call */
    told(call) {
        this.latest = call ?? this.latest;
        if (!call || this.over || this.inSince === 0) return;
        if (call.ver < this.inSince && call.s !== this.re) return; // It is an earlier call's list.
        const { me, dev } = this.client;
        const there = call.in;
        const at = there.findIndex(({ u }) => u === me);
        if (at < 0 || there[at].d !== dev) {
            if (call.ver >= this.inSince) this.missing(at >= 0);
            return;
        }
        if (this.phase === 'joining') {
            this.phase = 'on';
            this.onAt = performance.now();
        }
        this.re = call.s;
        const entries = there.map(({ u, d }, i) => ({ u, d, mine: i < at }));
        this.listed = entries.filter(({ u }) => u !== me);
        this.updateLinks();
        this.changed();
    }

    /**
     * A device that rejoins moves to the end of the list, which can change which side offers. Such a
     * link is replaced, but not while it works.
     */
    updateLinks() {
        for (const [key, link] of this.links) {
            const entry = this.listed.find(({ u, d }) => keyOf(u, d) === key);
            if (entry && (entry.mine === link.mine || link.phase === 'on')) continue;
            this.disconnect(link);
            this.links.delete(key);
        }
        for (const { u, d, mine } of this.listed)
            if (!this.links.has(keyOf(u, d))) this.link(u, d, mine);
    }

    /**
     * I am not in it any more: another device of mine took my place, or the server lost me; or I am
     * no member any more, and it says so.
     * @param {boolean} elsewhere
     */
    missing(elsewhere) {
        if (elsewhere) this.end('elsewhere');
        else if (!this.entering) this.back();
    }

    /** @param {string} user @param {string} dev @param {boolean} mine */
    link(user, dev, mine) {
        const send = this.send.bind(this, { u: user, dev });
        const fields = { user, dev, mine, id: '', theirs: '' };
        const link = Object.assign(new Link(send, this.changed), fields);
        const key = keyOf(user, dev);
        this.links.set(key, link);
        const offer = this.early.get(key);
        this.early.delete(key);
        if (mine) this.attempt(link, () => this.offer(link));
        else if (offer) this.attempt(link, () => this.offered(link, offer));
    }

    /** Those who are to be seen. */
    get others() {
        const now = performance.now();
        /** @param {GroupLink} link */
        const here = ({ phase, lostAt }) => phase !== 'lost' || now - lostAt < GONE_MS;
        return [...this.links.values()].filter(here);
    }

    // ---- Connections -----------------------------------------------------------------------

    /**
     * If a step fails, the next offer starts the negotiation again.
     * @param {GroupLink} link
     * @param {() => Promise<void>} act
     */
    attempt(link, act) {
        const step = act();
        const { id } = link;
        step.catch(() => {
            if (link.id !== id) return; // The connection that failed has been replaced.
            this.disconnect(link);
            link.at = -Infinity;
        });
    }

    /** Closes the link's connection, and discards the results of its pending steps. @param {GroupLink} link */
    disconnect(link) {
        link.peer?.close();
        Object.assign(link, { peer: null, id: '', offer: null, answer: null });
        link.update('disconnected');
    }

    /** @param {GroupLink} link */
    begin(link) {
        this.disconnect(link);
        const id = this.kit.randomId();
        link.id = id;
        link.theirs = '';
        const mine = () => !this.over && link.id === id;
        link.peer = this.kit.makePeer(this.servers, /** @type {MediaStream} */ (this.stream), {
            candidate: (/** @type {object} */ candidate) => mine() && link.send('ice', candidate),
            state: (/** @type {string} */ state) => mine() && link.update(state),
            picture: () => this.changed(),
            closed: () => mine() && link.update('disconnected'),
        });
    }

    /** @param {GroupLink} link */
    async offer(link, restart = false) {
        if (!restart) this.begin(link);
        if (await link.createOffer({ end: link.id }, restart)) link.sendOffer();
    }

    /** @param {GroupLink} link @param {any} offer */
    async offered(link, offer) {
        if (link.replyAgain(offer)) return;
        if (!link.peer || link.theirs !== offer.end) this.begin(link);
        link.theirs = offer.end;
        await link.reply(offer, { end: link.id });
    }

    /** @param {GroupLink} link @param {any} answer */
    async answered(link, answer) {
        const same = link.theirs === answer.end;
        if (!link.matches(answer) || (same && link.answer)) return; // Outdated, or a duplicate.
        if (!same) link.at = performance.now(); // A new connection needs time.
        if (!same && link.theirs !== '') {
            await this.offer(link); // Their page was loaded again.
            return;
        }
        link.theirs = answer.end;
        await link.accept(answer);
    }

    /** A note of this call. @param {any} note */
    heard({ c, u, d, k, re, b }) {
        if (this.over || c !== this.c || re !== this.re || !b) return;
        const key = keyOf(u, d);
        const link = this.links.get(key);
        if (!link && k === 'offer' && this.early.size < EARLY_MAX) this.early.set(key, b);
        if (!link) return;
        if (k === 'offer' && !link.mine) this.attempt(link, () => this.offered(link, b));
        else if (k === 'answer' && link.mine) this.attempt(link, () => this.answered(link, b));
        else if (k === 'ice') link.peer?.add(b);
    }

    /** @param {{u: string, dev: string}} to @param {string} k @param {object} b */
    send(to, k, b) {
        this.signaling.send({ c: this.c, k, re: this.re, to, b }, () => this.leave('unencrypted'));
    }

    beat() {
        const { session, blocks } = this.client;
        // The media does not pass through the server, which cannot stop it.
        if (session.state === 'over') {
            this.end('ended');
            return;
        }
        if (this.signaling.isLocked(this.c)) {
            this.leave('unencrypted');
            return;
        }
        this.updateLinks();
        const now = performance.now();
        for (const link of this.links.values()) {
            if (blocks.users.has(link.user)) {
                this.disconnect(link);
                link.at = -Infinity; // Unblocking starts a new connection at once.
                continue;
            }
            if (!link.due) continue;
            link.offerAt = now;
            if (now - link.at >= (link.theirs === '' ? FIRST_ANSWER_MS : ANEW_MS)) {
                link.at = now;
                this.attempt(link, () => this.offer(link));
            } else {
                link.retry(() => this.attempt(link, () => this.offer(link, true)));
            }
        }
        if (!session.online) for (const link of this.links.values()) link.staleAt = 0;
        else if (this.mustRejoin) this.back();
        this.changed();
    }

    // ---- Microphone and picture ------------------------------------------------------------

    get muted() {
        return !this.stream?.getAudioTracks()[0]?.enabled;
    }

    /** @param {boolean} muted */
    mute(muted) {
        for (const track of this.stream?.getAudioTracks() ?? []) track.enabled = !muted;
        this.changed();
    }

    /** @param {string} id */
    async useMicrophone(id) {
        if (!this.stream) return;
        await this.kit.changeMicrophone(this.stream, id);
        if (this.over) for (const track of this.stream.getTracks()) track.stop();
        await Promise.all([...this.links.values()].map(({ peer }) => peer?.send('audio')));
    }

    /** What I show: '' for nothing, 'camera' or 'screen'. */
    get shows() {
        return this.kit.shownOf(this.stream);
    }

    /** @param {'' | 'camera' | 'screen'} what */
    async show(what) {
        if (!this.stream) return;
        await this.kit.changePicture(this.stream, what, () => this.show(''));
        if (this.over) for (const track of this.stream.getTracks()) track.stop();
        await Promise.all([...this.links.values()].map(({ peer }) => peer?.showPicture()));
        this.changed();
    }
}
