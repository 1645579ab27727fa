/* message.js -- the template of one message: author, text, files, reactions, thread and toolbar. */

import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import { repeat } from 'lit-html/directives/repeat.js';

import { isBot } from '../../js/base/ids.js';
import { notSentText, warningText } from '../encryption/chat_text.js';
import { mediaNode } from '../files/media_view.js';
import { emojiNode } from '../emoji/custom.js';
import { loadingNode } from '../files/upload_progress.js';
import { RTL_LETTER, t, tn } from '../i18n/i18n.js';
import { isEmoji, textNodes } from '../markdown/render.js';
import { whyNot } from '../ui/errors.js';
import { glyph, portrait } from '../ui/kit.js';
import { clockTime, dateAndTime, exactTime, sameDay, untilTime } from '../ui/time.js';
import { isChannel } from '../users/chat_label.js';
import { listNames } from '../users/names.js';
import { faceTag, statusMark } from '../users/user_tag.js';
import { previewCard } from './link_preview_card.js';
import { previewOf } from './link_previews.js';
import { toolbar, waitingToolbar } from './toolbar.js';

/** How far a message is: its icon, and the word for it. @type {Record<string, () => [string, string]>} */
const TICKS = {
    sending: () => ['clock', t('Sending')],
    sent: () => ['one', t('Sent')],
    recv: () => ['two', t('Delivered')],
    read: () => ['two', t('Read')],
    failed: () => ['failed', t('Not sent')],
};
const TALL_LINES = 40; // A longer text is cut, until one wants all of it.
const TALL_LETTERS = 4000;
/** Why a message was refused, by the refusal's name. @type {Record<string, () => string>} */
const REASONS = {
    NOCHAT: () => t('Not sent: you are not a member of this chat.'),
    DENIED: () => t('Not sent: you do not have permission to post here.'),
    MUTED: () => t('Not sent: an administrator has muted you.'),
    BIG: () => t('Not sent: the message is too long.'),
    FIELD: () => t('Not sent: the server rejected the message.'),
    QUOTA: () => t('Not sent: you have reached your storage limit. Delete some files first.'),
    ENCRYPTED: () => t('Not sent: this chat is now encrypted. Try again.'),
    LOST: () => t('Not sent: the file is no longer available in this browser. Attach it again.'),
};

/**
 * @typedef {object} Context - in which a message stands
 * @property {number} now
 * @property {import('./thread_summaries.js').Summary | null} thread
 * @property {boolean} active - somebody is at it: offer what one can do
 * @property {boolean} saved
 * @property {boolean} editing - its text is in the composer
 * @property {boolean} whole - all of a long text
 * @property {import('./actions.js').Actions | null} actions
 * @property {() => void} retry - for failed ones
 * @property {ReturnType<typeof import('./actions.js').unsentActions>} unsent
 * @property {unknown[]} cards - the quoted message, if any, the linked ones, and the root of a reply that is shown in the chat
 * @property {() => void} unfold - show all of it
 * @property {(root: number) => void} openThread - show what was said about a message
 * @property {(() => void) | null} showReaders
 * @property {import('../../js/chats/conversation.js').Conversation} one
 * @property {import('../files/media_view.js').Files} files
 */

/** @param {any} row - of kind 'msg' (rows.js) */
export function messageClass(row, { active = false, editing = false } = {}) {
    const classes = ['row', 'msg', row.mine ? 'mine' : 'theirs', row.state || 'plain'];
    if (active) classes.push('active');
    if (editing) classes.push('being-edited');
    if (row.first) classes.push('first');
    if (row.pending === 'del') classes.push('deleting');
    if (row.pinned) classes.push('pinned');
    if (row.erased) classes.push('erased');
    else if (row.unreadable) classes.push('unreadable');
    else if (row.called) classes.push('called');
    if (isEmoji(row.text) && !row.media?.length) classes.push('emoji');
    if (/^(:[\w+-]+: ?){1,3}$/.test(row.text)) classes.push('shortcodes');
    return classes.join(' ');
}

/**
 * The message list opens a profile card when an element with `data-user` is clicked.
 * @param {any} row @param {Context} context
 */
export function message(row, context) {
    const { actions, active, whole, unfold, thread, unsent, cards } = context;
    const interactive = isInteractive(row, context);
    const cut = !whole && !interactive && isTall(row.text);
    const hasFiles = row.media?.length > 0 && !row.erased;
    const preview = !row.erased && row.b?.link && previewOf(row.b);
    const parts = [
        row.first ? header(row, active) : nothing,
        context.saved && !row.erased ? savedMark() : nothing,
        row.erased ? nothing : note('forwarded', forwardedText(row)),
        row.broadcast ? broadcastNote(row, context) : nothing,
        row.quote ? cards[0] : nothing,
        interactive ? controls(row, context) : nothing,
        row.written || !hasFiles ? body(row, cut) : nothing,
        row.edited ? html`<span class="meta">${t('(edited)')}</span>` : nothing,
        row.called && !row.erased ? note('unseen', t('Mentions you')) : nothing,
        cut ? link('unfold', t('Show all'), unfold) : nothing,
        hasFiles ? attachments(row, context) : nothing,
        row.pending ? pendingMark(row.pending) : row.mine && row.state ? tick(row, context) : nothing,
        row.warning && !row.erased ? warning(row.warning) : nothing,
        cards.slice(row.quote ? 1 : 0, row.broadcast === 'chat' ? -1 : undefined),
        preview ? previewCard(preview, actions?.plain) : nothing,
        actions?.reminder ? reminderButtons(actions.reminder) : nothing,
        row.reactions?.length > 0 ? reactions(row, context) : nothing,
        thread ? threadSummary(row, context) : nothing,
        row.state === 'failed' ? failure(row, context) : nothing,
        row.refusedEdit ? refusedEdit(row.refusedEdit, context) : nothing,
    ];
    const face = () => html`<span class="gutter" data-user=${row.user}>${portrait(row.face)}</span>`;
    return html`${row.first ? face() : active ? time(row.ts, 'gutter') : nothing}
        <div class="msg-body">${parts}</div>
        ${actions ? toolbar(actions, context) : active && row.state === 'sending' && unsent ? waitingToolbar(unsent) : nothing}`;
}

/** @param {string} name - a class @param {string} [text] */
const note = (name, text) => (text ? html`<span class=${name} dir="auto">${text}</span>` : nothing);

/** @param {string} name - a class @param {unknown} text @param {() => void} onclick */
const link = (name, text, onclick) =>
    html`<button type="button" class="link ${name}" @click=${onclick}>${text}</button>`;

/** @param {number} ts @param {string} name - a class */
const time = (ts, name) =>
    html`<time class=${name} datetime=${new Date(ts).toISOString()} title=${exactTime(ts)}
        >${clockTime(ts)}</time
    >`;

/** @param {string} kind - of the change that the server has not acknowledged */
const pendingMark = (kind) =>
    html`<span class="meta pending-mark">${glyph('clock')}${kind === 'del' ? t('Deleting\u2026') : t('Saving\u2026')}</span>`;

const savedMark = () => html`<div class="saved-mark">${glyph('bookmark')}${t('Saved for later')}</div>`;

const reminderButtons = ({ done, snooze }) =>
    html`<div class="reactions">
        <button type="button" class="secondary" @click=${done}>${glyph('one')}${t('Mark as complete')}</button>
        <button type="button" class="secondary" aria-haspopup="menu" @click=${snooze}>${glyph('clock')}${t('Snooze')}</button>
    </div>`;

/** @param {string} reason */
const warning = (reason) =>
    html`<span class="trust-warning">${glyph('warning')}${warningText(reason)}</span>`;

/** @param {any} row @param {boolean} active */
function header({ user, face, ts, pinned }, active) {
    return html`<div class="msg-head">
        <button type="button" data-user=${user} tabindex=${active ? 0 : -1}>
            <span class="author"><bdi>${face.name}</bdi>${faceTag(face)}</span>
        </button>
        ${statusMark(face)} ${time(ts, 'sent-at')}
        ${pinned ? html`<span class="pin-mark">${glyph('pin')}${t('pinned')}</span>` : nothing}
    </div>`;
}

/** A reply that is in both places says so. @param {any} row @param {Context} context */
function broadcastNote({ broadcast, th }, { one, openThread, cards }) {
    if (broadcast === 'chat') return link('to-thread', [t('Replied in a thread'), cards.at(-1)], () => openThread(th));
    return note('forwarded', isChannel(one.client, one.c) ? t('Also sent to the channel') : t('Also sent to the chat'));
}

/** An encrypted copy does not name its first author, whom nobody could check. @param {any} row */
function forwardedText({ from, forwarded }) {
    if (from) return t('Forwarded from {who}', { who: from });
    return forwarded && t('Forwarded');
}

/** A forwarded poll is only text, as is a row outside a chat. @param {any} row @param {Context} context */
const isInteractive = ({ b, user, erased, unreadable, from, forwarded }, { one }) =>
    Boolean(one) && !(erased || unreadable || from || forwarded) && Boolean(b?.poll || (b?.actions && isBot(user)));

/** The element hides the text after it, once its script has loaded. @param {any} row @param {Context} context */
function controls(row, context) {
    import('./interactive.js').catch(() => {}); // The next draw tries again.
    const text = (/** @type {string} */ source) => body({ ...row, text: source }, false);
    return html`<message-controls .shown=${{ row, context, text }}></message-controls>`;
}

/** @param {any} row @param {boolean} cut - show only the start of the text */
function body({ text, references }, cut) {
    const nodes = guard([text, JSON.stringify(references)], () => textNodes(text, references));
    const classes = `text${cut ? ' cut' : ''}${RTL_LETTER.test(text) ? ' has-rtl' : ''}`;
    return html`<span class=${classes} dir="auto">${nodes}</span>`;
}

/**
 * The files are built only once, so a video keeps playing whatever else changes in the message.
 * @param {any} row @param {Context} context
 */
function attachments({ id, media, loading, paused = false }, { one, files, unsent }) {
    const names = media.map((file) => file.key ?? file.id);
    return html`${guard(names, () => mediaNode(media, files))}
    ${loading ? guard([id, paused], () => loadingNode(id, paused, one, unsent?.cancel)) : nothing}`;
}

/** @param {string} text */
function isTall(text) {
    return text.length > TALL_LETTERS || text.split('\n', TALL_LINES + 1).length > TALL_LINES;
}

/**
 * Shows the delivery state. In a group it is a button: its tooltip names some of the readers, and a
 * click lists all of them. A touch screen has that list in the message's menu, because a button large
 * enough for a finger would cover the text.
 * @param {any} row @param {Context} context
 */
function tick({ state, readBy }, { showReaders, active }) {
    const [name, label] = TICKS[state]();
    const counted = readBy && state !== 'sending' && state !== 'failed';
    const count = counted ? `${label} \u00b7 ${t('read by {n} of {all}', readBy)}` : label;
    if (!counted || matchMedia('(hover: none)').matches) {
        return html`<span class="tick ${state}" title=${count} role="img" aria-label=${count}
            >${glyph(name)}</span
        >`;
    }
    return html`<button
        type="button"
        class="tick ${state}"
        title=${readBy.names.length > 0 ? `${count}: ${readBy.names.join(', ')}` : count}
        aria-label=${count}
        tabindex=${active ? 0 : -1}
        ?disabled=${!showReaders}
        @click=${showReaders}
    >
        ${glyph(name)}
    </button>`;
}

/**
 * One button for each emoji, which is pressed if the user has reacted with it.
 * @param {any} row @param {Context} context
 */
function reactions(row, context) {
    const { actions } = context;
    const button = ({ emoji, count, mine, names, pending }) =>
        html`<button
            type="button"
            class=${pending ? 'reaction is-pending' : 'reaction'}
            title=${names.join(', ')}
            aria-pressed=${mine}
            aria-label="${emoji}, ${count}"
            ?disabled=${!actions?.react}
            @click=${() => actions.react(emoji, !mine)}
        >
            <span>${guard([emoji], () => emojiNode(emoji))} ${count}</span>
        </button>`;
    // A poll shows the reactions that are votes itself.
    const options = row.b?.poll && isInteractive(row, context) ? (row.b.text ?? '') : '';
    const shown = row.reactions.filter(({ emoji }) => !options.includes(`\n${emoji} `));
    return html`<div class="reactions">${repeat(shown, ({ emoji }) => emoji, button)}</div>`;
}

/** @param {any} row @param {Context} context */
function threadSummary({ s, replies }, { thread: { faces, ts, unread }, now, openThread }) {
    const when = ts && (sameDay(ts, now) ? clockTime(ts) : dateAndTime(ts));
    return html`<div class="thread-summary">
        ${faces.map(portrait)}
        ${link('replies-count', tn('{n} reply', '{n} replies', replies), () => openThread(s))}
        ${unread ? html`<span class="thread-unread">${t('Unread')}</span>` : nothing}
        ${when ? html`<span class="last-reply">${t('Last reply {when}', { when })}</span>` : nothing}
    </div>`;
}

/** @param {any} row @param {Context} context */
function failure({ why = {}, media, whom = [] }, { retry, unsent }) {
    const text =
        why.t === 'ENCRYPTION' ? notSentText(why.reason, listNames(whom)) : whyNotSent(why, media);
    return html`<div class="failure" role="alert">
        <span>${text}</span>
        ${link('again', t('Try again'), retry)} ${unsent.edit ? link('', t('Edit'), unsent.edit) : nothing}
        ${link('forget', t('Delete'), unsent.cancel)}
    </div>`;
}

/** @param {{text: string, why: any}} edit @param {Context} context */
function refusedEdit({ text, why }, { unsent }) {
    return html`<div class="failure" role="alert">
        <span>${why.t === 'EDITED' ? whyNot(why) : `${t('Your edit was not saved.')} ${whyNot(why)}`}</span>
        <q class="refused-text" dir="auto">${text}</q>
        ${unsent.edit ? link('', t('Edit'), unsent.edit) : nothing} ${link('forget', t('Discard'), unsent.cancel)}
    </div>`;
}

/** @param {{t?: string, msg?: string, until?: number}} why @param {object[]} [media] */
function whyNotSent({ t: kind, msg, until }, media) {
    if (kind === 'MUTED' && until > 0) {
        const time = untilTime(until, Date.now());
        return t('Not sent: an administrator has muted you until {time}.', { time });
    }
    if (kind === 'BIG' && msg?.includes('too many')) return t('Not sent: {why}.', { why: msg });
    if (kind === 'BIG' && media?.length > 0) return t('Not sent: a file is too large.');
    if (REASONS[kind]) return REASONS[kind]();
    return msg
        ? t('Not sent: {why}.', { why: msg })
        : t('Not sent: the server rejected the message.');
}
