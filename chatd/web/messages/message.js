/* message.js -- one message: bubble, author, text, time and tick, reactions, and what one can do
 * with it. Templates of `lit-html`: drawn again, they change only what is another. */

import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';

import { isBot } from '../../js/base/ids.js';
import { mediaNode } from '../files/media_view.js';
import { loadingNode } from '../files/upload_progress.js';
import { t, tn } from '../i18n/i18n.js';
import { isEmoji, markNames, textNodes } from '../markdown/render.js';
import { avatar, hueOf } from '../ui/avatar.js';
import { icon } from '../ui/dom.js';
import { clockTime, exactTime, untilTime } from '../ui/time.js';
import { previewCard } from './link_preview_card.js';
import { previewOf } from './link_previews.js';

/** How far a message is: its icon, and the word for it. @type {Record<string, () => [string, string]>} */
const TICKS = {
    sending: () => ['clock', t('Sending')],
    sent: () => ['one', t('Sent')],
    recv: () => ['two', t('Delivered')],
    read: () => ['two', t('Read')],
    failed: () => ['failed', t('Not sent')],
};
const EMOJI_OFFERED = ['\u{1f44d}', '\u2764\ufe0f', '\u{1f602}', '\u{1f389}', '\u{1f440}'];
const TALL_LINES = 40; // A longer text is cut, until one wants all of it.
const TALL_LETTERS = 4000;
/** Why a message was refused, by the refusal's name. @type {Record<string, () => string>} */
const REASONS = {
    NOCHAT: () => t('Not sent: you are not a member of this chat.'),
    DENIED: () => t('Not sent: you may not write here.'),
    MUTED: () => t('Not sent: an administrator has silenced you.'),
    BIG: () => t('Not sent: it is too long.'),
    FIELD: () => t('Not sent: the server refused it.'),
    QUOTA: () => t('Not sent: your files take all the room that you have here. Delete some first.'),
    LOST: () => t('Not sent: this browser does not have the file any more. Choose it again.'),
};

/**
 * @typedef {object} Context - in which a message stands
 * @property {boolean} group - show who wrote it
 * @property {boolean} active - somebody is at it: offer what one can do
 * @property {boolean} whole - all of a long text
 * @property {import('./actions.js').Deeds | null} deeds
 * @property {() => void} retry - for failed ones
 * @property {() => void} forget
 * @property {() => void} unfold - show all of it
 * @property {(root: number) => void} openThread - show what was said about a message
 * @property {(() => void) | null} showReaders
 * @property {import('../../js/chats/conversation.js').Conversation} one
 * @property {import('../files/media_view.js').Files} files
 */

/** @param {any} row - of kind 'msg' (rows.js) */
export function messageClass(row) {
    const classes = ['row', 'msg', row.mine ? 'mine' : 'theirs', row.state || 'plain'];
    if (row.first) classes.push('first');
    if (row.last) classes.push('last');
    if (row.erased) classes.push('erased');
    else if (row.called) classes.push('called');
    if (isEmoji(row.text) && !row.media?.length) classes.push('emoji');
    return classes.join(' ');
}

const iconOf = (name) => guard([name], () => icon(name));

/** @param {any} row @param {Context} context */
export function messageBody(row, context) {
    const { group, active, deeds } = context;
    const face = () => avatar(row.face);
    const beside = row.last
        ? guard([JSON.stringify(row.face)], face)
        : html`<span class="avatar-room"></span>`;
    return html`${group && !row.mine ? beside : nothing}${bubble(row, context)}${
        deeds ? tools(row, deeds, active) : nothing
    }${row.state === 'failed' ? failure(row, context) : nothing}`;
}

function bubble(row, context) {
    const { group, deeds, whole, unfold, openThread } = context;
    const named = group && !row.mine && row.first;
    const cut = !whole && isTall(row.text);
    const called = row.erased ? undefined : row.called;
    const preview = row.erased || !row.b?.link ? undefined : previewOf(row.b);
    const text = guard([row.text, String(called)], () =>
        called ? markNames(textNodes(row.text), called) : textNodes(row.text),
    );
    return html`<div class="bubble">${named ? author(row) : nothing}${
        row.from && !row.erased
            ? html`<span class="forwarded" dir="auto">${t('Forwarded from {who}', { who: row.from })}</span>`
            : nothing
    }${row.media?.length > 0 && !row.erased ? media(row, context) : nothing}${
        row.media?.length > 0 && !row.written && !row.erased
            ? nothing
            : html`<span class=${cut ? 'text cut' : 'text'} dir="auto">${text}</span>`
    }${
        cut ? link('unfold', t('Show all'), unfold) : nothing
    }${preview ? previewCard(preview, deeds?.plain) : nothing}${meta(row, context)}${row.reactions?.length > 0 ? reactions(row, deeds) : nothing}${
        row.replies > 0
            ? link('replies-count', tn('{n} reply', '{n} replies', row.replies), () =>
                  openThread(row.s),
              )
            : nothing
    }</div>`;
}

/* Drawn once: a film goes on, whatever else changes about the message. */
function media({ id, media: all, loading, paused = false }, { one, files }) {
    const drawn = guard([all.map(({ id: file, key }) => key ?? file).join()], () =>
        mediaNode(all, files),
    );
    const way = () => loadingNode(id, paused, one);
    return html`${drawn}${loading ? guard([id, paused], way) : nothing}`;
}

/** @param {string} text */
function isTall(text) {
    return text.length > TALL_LETTERS || text.split('\n', TALL_LINES + 1).length > TALL_LINES;
}

/* Two may have the same name: the title tells the id. */
function author({ user, face }) {
    const style = `--hue: ${hueOf(user)}`;
    return html`<span class="author" dir="auto" title=${user} .style=${style}
        >${face.name}${isBot(user) ? html` <span class="role">${t('bot')}</span>` : nothing}</span
    >`;
}

function link(classes, text, act) {
    return html`<button type="button" class="link ${classes}" @click=${act}>${text}</button>`;
}

function meta(row, context) {
    return html`<span class="meta">${
        row.called && !row.erased ? html`<span class="unseen">${t('Mentions you')}</span>` : nothing
    }${row.pinned ? html`<span>${t('pinned')}</span>` : nothing}${
        row.edited ? html`<span>${t('edited')}</span>` : nothing
    }<time datetime=${new Date(row.ts).toISOString()} title=${exactTime(row.ts)}
            >${clockTime(row.ts)}</time>${row.mine ? tick(row, context) : nothing}</span>`;
}

/* In a group it tells who has read the message: some by their names, all when it is pressed. */
function tick({ state, readBy }, { showReaders, active }) {
    const [name, label] = TICKS[state]();
    const classes = `tick ${state}`;
    if (!readBy || state === 'sending' || state === 'failed')
        return html`<span class=${classes} title=${label} role="img" aria-label=${label}>${iconOf(name)}</span>`;
    const count = `${label} \u00b7 ${t('read by {n} of {all}', readBy)}`;
    const title = readBy.names.length > 0 ? `${count}: ${readBy.names.join(', ')}` : count;
    return html`<button type="button" class=${classes} title=${title} aria-label=${count}
        tabindex=${active ? 0 : -1} ?disabled=${!showReaders} @click=${showReaders}
        >${iconOf(name)}</button>`;
}

/* One button for each emoji; pressed: mine is among them. */
function reactions(row, deeds) {
    const buttons = row.reactions.map(
        ({ emoji, count, mine, names }) =>
            html`<button type="button" class="reaction" title=${names.join(', ')}
                aria-pressed=${mine} aria-label="${emoji}, ${count}" ?disabled=${!deeds?.react}
                @click=${() => deeds.react(emoji, !mine)}><span>${emoji} ${count}</span></button>`,
    );
    return html`<span class="reactions">${buttons}</span>`;
}

/* The short word is seen where nothing hovers. */
function button(name, label, act, short = label) {
    const classes = name === 'copy' ? 'round tool-copy' : 'round';
    return html`<button type="button" class=${classes} aria-label=${label} title=${label}
        @click=${act}>${iconOf(name)}<span class="short">${short}</span></button>`;
}

/* Where nothing hovers the tools go when a finger has used one of them. */
function putAway({ currentTarget, detail }) {
    const focused = /** @type {HTMLElement} */ (document.activeElement);
    const byFinger = detail > 0 && matchMedia('(hover: none)').matches;
    if (byFinger && currentTarget.parentElement.contains(focused)) focused.blur();
}

/* Seen while the pointer or the focus is on the message. The last button is always there, for those who
 * look for it by ear. */
function tools(row, { react, reactOther, pin, reply, copy, edit, remove, more }, active) {
    const offered = (emoji) =>
        html`<button type="button" class="offered" aria-label=${t('React {emoji}', { emoji })}
            @click=${() => react(emoji, true)}>${emoji}</button>`;
    const pinned = row.pinned ? t('Unpin') : t('Pin');
    const offers = () => [
        react ? EMOJI_OFFERED.map(offered) : nothing,
        reactOther
            ? button('smile', t('React with another emoji'), reactOther, t('Emoji'))
            : nothing,
        reply ? button('bubble', t('Reply in a thread'), reply, t('Reply')) : nothing,
        pin ? button('pin', pinned, () => pin(!row.pinned)) : nothing,
        copy ? button('copy', t('Copy text'), copy, t('Copy')) : nothing,
        edit ? button('pen', t('Edit'), edit) : nothing,
        remove ? button('bin', t('Delete'), remove) : nothing,
    ];
    return html`<span class="tools" role="toolbar" aria-label=${t('Message')}
        @click=${putAway}>${
            active ? offers() : nothing
        }${more ? button('more', t('More'), more) : nothing}</span>`;
}

function failure({ why = {}, media }, { retry, forget }) {
    return html`<div class="failure" role="alert"><span>${whyNotSent(why, media)}</span>${link(
        'again',
        t('Try again'),
        retry,
    )}${link('forget', t('Delete'), forget)}</div>`;
}

/** @param {{t?: string, msg?: string, until?: number}} why @param {object[]} [media] */
function whyNotSent({ t: kind, msg, until }, media) {
    if (kind === 'MUTED' && until > 0) {
        const time = untilTime(until, Date.now());
        return t('Not sent: an administrator has silenced you until {time}.', { time });
    }
    if (kind === 'BIG' && media?.length > 0) return t('Not sent: a file is too large.');
    if (REASONS[kind]) return REASONS[kind]();
    return msg ? t('Not sent: {why}.', { why: msg }) : t('Not sent: the server refused it.');
}
