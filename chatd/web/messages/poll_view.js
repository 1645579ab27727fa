/* poll_view.js -- a poll in a message: its options, their votes, and voting. */

import { html, nothing } from 'lit-html';

import { BOUNDARY } from '../../js/base/escapes.js';
import { randomId } from '../../js/base/ids.js';
import { completeAfter, KEYCAPS, Tally } from '../../js/chats/polls.js';
import { notTaken } from '../composer/not_taken.js';
import { t, tn } from '../i18n/i18n.js';
import { unmarked } from '../markdown/markdown.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { memberRow } from '../ui/forms.js';
import { glyph, portrait, showDialog } from '../ui/kit.js';
import { Pager } from '../ui/pager.js';
import { distinctName } from '../users/names.js';

/** @import { Conversation } from '../../js/chats/conversation.js' */
/** @import { Shown } from './interactive.js' */

const VOTERS_PAGE = 50;
const RELOAD_MS = 3000; // The shortest time between two requests for the votes.
const LABEL_LETTERS = 300;

/** The boundary keeps a question or an option from starting a list or a quote. @param {string} source */
const plainLabel = (source) => unmarked(BOUNDARY + source, LABEL_LETTERS);

export class PollView {
    /** @type {Tally | null} */
    tally = null;
    loading = false;
    why = ''; // Why the votes could not be loaded.

    /** @param {() => void} draw */
    constructor(draw) {
        this.draw = draw;
    }

    /**
     * Folded history counts reactions, but does not say whose they are. So the votes are requested
     * once, and then follow the events of the open chat, also while the user reads far above them.
     * @param {Conversation} one
     * @param {any} row
     * @param {number} options
     * @returns {Map<string, number> | null} with the user's unsent votes; null while they are unknown
     */
    votes(one, { s, poll: { asOf, hasVotes } }, options) {
        if (!this.tally || this.tally.s !== s || this.tally.options !== options)
            this.tally = hasVotes ? null : new Tally(s, options, { head: asOf });
        const { tally } = this;
        // An Inbox card has no chat, and a closed chat may have its events from the cache.
        const follows = tally && one.chat && tally.head >= completeAfter(one.chat);
        if (follows) tally.advance(one.chat.events);
        const isCurrent = tally && (one.phase === 'open' ? follows : tally.head >= asOf);
        if (!isCurrent || tally.outdated) this.load(one, s, options);
        if (!tally) return null;
        const votes = new Map(tally.votes);
        for (const { k, re, b } of one.outbox ? [...one.outbox.sent, ...one.outbox.items] : [])
            if (k === 'react' && re === s) tally.react(one.client.me, b, votes);
        return votes;
    }

    /** @param {Conversation} one @param {number} s @param {number} options */
    async load(one, s, options) {
        if (this.loading || this.why) return;
        this.loading = true;
        try {
            const fields = { ...(one.readFields ?? { c: one.c }), s, options };
            this.tally = new Tally(
                s,
                options,
                await one.client.session.request('poll.get', fields),
            );
        } catch (/** @type {any} */ refusal) {
            if (!refusal.lost) this.why = whyNot(refusal);
        }
        this.draw();
        await new Promise((resolve) => setTimeout(resolve, RELOAD_MS));
        this.loading = false;
        this.draw();
    }

    /** @param {{question: string, options: string[]}} poll @param {Shown} shown */
    render({ question, options }, { row, text: formatted, context: { one, actions } }) {
        const { me } = one.client;
        const encrypted = one.client.encryption.isEncrypted(one.c);
        const known = row.poll ? this.votes(one, row, options.length) : null;
        const votes = known ?? new Map();
        /** @type {string[][]} */
        const voters = options.map(() => []);
        for (const [user, option] of votes) voters[option - 1]?.push(user);
        const total = voters.reduce((sum, users) => sum + users.length, 0);
        /** A label lies over its button, because a button cannot contain links. @param {string} label @param {number} at */
        const option = (label, at) => {
            const mine = votes.get(me) === at + 1;
            const count = known ? `, ${tn('{n} vote', '{n} votes', voters[at].length)}` : '';
            return html`<div class="poll-row">
                <button
                    type="button"
                    class="poll-option"
                    aria-label=${plainLabel(label) + count}
                    aria-pressed=${mine}
                    ?disabled=${encrypted || !actions?.react}
                    @click=${() => vote(one, row.s, votes.get(me) ?? 0, mine ? 0 : at + 1)}
                >
                    <progress
                        max=${total || 1}
                        value=${voters[at].length}
                        aria-hidden="true"
                    ></progress>
                    ${mine ? glyph(row.pending === 'react' ? 'clock' : 'one') : nothing}
                    <span class="poll-count">${known ? voters[at].length : nothing}</span></button
                ><span class="poll-label">${formatted(BOUNDARY + label)}</span>
            </div>`;
        };
        const retry = () => {
            this.why = '';
            this.draw();
        };
        const [text, onclick] = this.why
            ? [t('Try again'), retry]
            : [
                  tn('{n} vote', '{n} votes', total),
                  () => votersDialog(one, options.map(plainLabel), voters),
              ];
        return html`<div class="poll" role="group" aria-label=${plainLabel(question)}>
            <strong>${formatted(BOUNDARY + question)}</strong>
            ${options.map(option)}
            <div class="quiet-text">
                ${encrypted ? t('Polls do not work in an encrypted chat.') : this.why}
                <button
                    type="button"
                    class="link"
                    ?hidden=${!this.why && !known}
                    ?disabled=${!this.why && total === 0}
                    @click=${onclick}
                >
                    ${text}
                </button>
            </div>
        </div>`;
    }
}

/**
 * The earlier vote is taken back too, because older clients show every reaction.
 * @param {Conversation} one @param {number} s @param {number} before @param {number} after - 0 for no option
 */
function vote(one, s, before, after) {
    for (const option of [after, before].filter(Boolean)) {
        const body = { e: KEYCAPS[option - 1], on: option === after };
        const why = one.send(body, randomId(8), { k: 'react', re: s });
        if (why !== null) return toast(notTaken(why));
    }
}

/** @param {Conversation} one @param {string[]} options @param {string[][]} voters */
function votersDialog({ client }, options, voters) {
    const all = voters.flatMap((users, at) => users.map((user) => ({ user, label: options[at] })));
    const load = async (from = 0) => {
        const items = all.slice(from, from + VOTERS_PAGE);
        await client.people.load(items.map(({ user }) => user));
        return { items, next: from + VOTERS_PAGE < all.length ? from + VOTERS_PAGE : undefined };
    };
    const pager = new Pager(load, () => dialog.draw());
    /** @param {{user: string, label: string}} vote */
    const row = ({ user, label }) =>
        memberRow(portrait(client.people.face(user)), distinctName(client, user), [label]);
    const body = () =>
        html`<ul class="members" aria-label=${t('Votes')}>
                ${pager.items.map(row)}
            </ul>
            ${pager.footer(t('Nothing here yet.'))}`;
    const dialog = showDialog(t('Votes'), body, () => pager.stop());
    pager.reload();
}
