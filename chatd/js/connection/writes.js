/* writes.js -- gives each write an id and a deadline, so that it takes effect once, and never late.
 * PROTOCOL.md, "Retries and deadlines", has the rules. */

import { randomId } from '../base/ids.js';
import { Refusal } from './wire.js';

const ATTEMPT_MS = 10000;
const CLOCK_SLACK_MS = 1000;
const REPEAT_MS = 60000; // Within this time, repeating an unanswered write counts as its retry.

/** The operations whose outcome the server keeps by id. A test compares them with openapi.json. */
export const IDENTIFIED = new Set(
    `action admin.set bot.add bot.adopt bot.bind bot.remove chat.add chat.archive chat.ban
    chat.delete chat.encrypt chat.join chat.kick chat.leave chat.mine chat.new chat.owner chat.role chat.set
    chat.thread chat.unarchive chat.unban chat.undelete command command.add emoji.add emoji.remove
    file.new hook.new invite.end invite.new keys.backup keys.claim keys.identity keys.remove keys.secret
    keys.send keys.sign keys.upload me.block me.device.drop me.passkey.drop me.passkey.new
    me.password me.photo me.prefs me.session.end me.set me.unblock mention.mark mention.send
    org.set push.add push.drop push.set push.test report report.close report.delete retention.set
    saved.set stream.append stream.commit stream.delete stream.reset stream.retention timer.cancel
    timer.remind timer.send timer.set user.activate user.deactivate user.erase user.login
    user.logout user.reset user.role user.silence user.welcome usergroup.delete usergroup.link
    usergroup.set usergroup.unlink webhook.add`.split(/\s+/),
);

/** The server keeps no record of these refusals of `send` and `stream.append`, and their causes can end. */
const PASSING = new Set(['DENIED', 'NOCHAT', 'MUTED', 'QUOTA', 'HEAD']);

/** What the attempts of one call share. */
export class Call {
    id = '';
    openUntil = 0; // Until then, an attempt without an answer may still take effect.
    /** The first attempt, if a Window has sent it. @type {Promise<any> | undefined} */
    first;
    /** The `i` of the request that this attempt waits for. @type {number | undefined} */
    after;
    isEarly = false; // Earlier requests were in flight.
}

export class Writes {
    #clockMs = 0; // The cluster time minus performance.now().
    /** The last write, if its outcome is unknown. @type {{text: string, call: Call} | null} */
    #unsettled = null;
    /** Counts the successful writes other than `send`, so that a list knows when it may be outdated. */
    count = 0;

    /** @param {number} now - the cluster time, as the server has just reported it */
    setClock(now) {
        this.#clockMs = now - performance.now();
    }

    /**
     * Sends any request. A caller that retries passes the same `call` each time.
     * @param {import('./wire.js').Wire} wire
     * @param {string} op
     * @param {any} fields
     * @param {{arrived?: Function, call?: Call}} options
     */
    request(wire, op, fields, { arrived, call }) {
        const onlyReads =
            op === 'me.prefs' && Object.keys(fields ?? {}).every((name) => name === 'if_epoch');
        if (op !== 'send' && (onlyReads || !IDENTIFIED.has(op)))
            return wire.request(op, fields, arrived);
        if (call) return this.#attempt(wire, op, fields, call);
        // A `send` is recognized by its number or key.
        if (op === 'send') return this.#attempt(wire, op, fields, new Call());
        return this.#attemptImplicit(wire, op, fields);
    }

    /** @param {import('./wire.js').Wire} wire @param {string} op @param {any} fields */
    async #attemptImplicit(wire, op, fields) {
        const text = JSON.stringify([op, fields]);
        const last = this.#unsettled;
        const repeats = last?.text === text && performance.now() < last.call.openUntil + REPEAT_MS;
        const write = repeats ? last : { text, call: new Call() };
        this.#unsettled = null;
        try {
            const reply = await this.#attempt(wire, op, fields, write.call);
            this.count++;
            return reply;
        } catch (/** @type {any} */ error) {
            if (write.call.openUntil > 0 && (error.lost || error.retry)) this.#unsettled = write;
            throw error;
        }
    }

    /**
     * @param {import('./wire.js').Wire} wire
     * @param {string} op
     * @param {any} fields
     * @param {Call} call
     * @returns {Promise<any>}
     */
    async #attempt(wire, op, fields, call, clockIsFresh = false) {
        const sent = performance.now();
        const id = op === 'send' ? undefined : (call.id ||= randomId());
        const deadline = Math.round(sent + this.#clockMs + ATTEMPT_MS);
        try {
            return await wire.request(op, fields, undefined, { id, deadline, after: call.after });
        } catch (/** @type {any} */ error) {
            if (error.t === 'EXPIRED') this.setClock(error.now);
            // For example, the computer has slept.
            if (error.t === 'EXPIRED' && !clockIsFresh)
                return this.#attempt(wire, op, fields, call, true);
            if (error.lost || error.t === 'UNKNOWN')
                call.openUntil = sent + ATTEMPT_MS + CLOCK_SLACK_MS;
            // A refusal that has used up a number also stops the earlier attempts.
            const usesNumber = error.used || (error.t === 'HEAD' && fields.n);
            // The request with the missing number may still be on its way too.
            const mayPass = PASSING.has(error.t) || (error.t === 'GAP' && fields.producer);
            const isFinal = usesNumber || !mayPass || sent >= call.openUntil;
            if (isFinal || (op !== 'send' && op !== 'stream.append')) throw error;
            const waitMs = Math.ceil(call.openUntil - performance.now());
            throw new Refusal({ ...error.err, retry: true, after_ms: waitMs });
        }
    }
}
