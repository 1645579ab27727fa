/* message.js -- draws one message: author, text, files, time, delivery state, reactions and toolbar. */

import { isBot } from '../../js/base/ids.js';
import { notSentText, warningText } from '../encryption/chat_text.js';
import { mediaNode } from '../files/media_view.js';
import { loadingNode } from '../files/upload_progress.js';
import { t, tn } from '../i18n/i18n.js';
import { isEmoji, markNames, textNodes } from '../markdown/render.js';
import { avatar, hueOf } from '../ui/avatar.js';
import { h } from '../ui/dom.js';
import { clockTime, exactTime, untilTime } from '../ui/time.js';
import { listNames } from '../users/names.js';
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
    DENIED: () => t('Not sent: you do not have permission to post here.'),
    MUTED: () => t('Not sent: an administrator has muted you.'),
    BIG: () => t('Not sent: the message is too long.'),
    FIELD: () => t('Not sent: the server rejected the message.'),
    QUOTA: () => t('Not sent: you have reached your storage limit. Delete some files first.'),
    ENCRYPTED: () => t('Not sent: this chat is now encrypted. Try again.'),
    LOST: () => t('Not sent: the file is no longer available in this browser. Attach it again.'),
};

/**
 * @typedef {import('../ui/keyed.js').Keyed} Keyed
 *
 * @typedef {object} Context - in which a message stands
 * @property {boolean} group - show who wrote it
 * @property {boolean} active - somebody is at it: offer what one can do
 * @property {boolean} whole - all of a long text
 * @property {import('./actions.js').Actions | null} actions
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
    else if (row.unreadable) classes.push('unreadable');
    else if (row.called) classes.push('called');
    if (isEmoji(row.text) && !row.media?.length) classes.push('emoji');
    return classes.join(' ');
}

/** Returns the children of a message's row. @param {Keyed} ui @param {any} row @param {Context} context */
export function messageBody(ui, row, context) {
    const { group, actions } = context;
    return [
        group && !row.mine && avatarOrGap(ui, row),
        bubble(ui, row, context),
        actions && toolbar(ui, row, context),
        row.state === 'failed' && failure(ui, row, context),
    ];
}

/** Only the last message of a run shows the avatar. @param {Keyed} ui @param {any} row */
function avatarOrGap(ui, { last, face }) {
    if (!last) return ui.h('span.avatar-room', {});
    return ui.once(`avatar ${JSON.stringify(face)}`, () => avatar(face));
}

/** @param {Keyed} ui @param {any} row @param {Context} context */
function bubble(ui, row, context) {
    const { group, actions, whole, unfold, openThread } = context;
    const cut = !whole && isTall(row.text);
    const hasFiles = row.media?.length > 0 && !row.erased;
    const preview = !row.erased && row.b?.link && previewOf(row.b);
    const forwarded = !row.erased && forwardedText(row);
    const replies = row.replies > 0 && tn('{n} reply', '{n} replies', row.replies);
    return ui.h(
        'div.bubble',
        {},
        group && !row.mine && row.first && author(ui, row),
        forwarded && ui.h('span.forwarded', { dir: 'auto' }, forwarded),
        ...(hasFiles ? attachments(ui, row, context) : []),
        (row.written || !hasFiles) && body(ui, row, cut),
        cut && link(ui, 'unfold', t('Show all'), unfold),
        row.warning &&
            !row.erased &&
            ui.h('span.trust-warning', {}, ui.icon('warning'), warningText(row.warning)),
        preview && previewCard(ui, preview, actions?.plain),
        meta(ui, row, context),
        row.reactions?.length > 0 && reactions(ui, row, context),
        replies && link(ui, 'replies-count', replies, () => openThread(row.s)),
    );
}

/** An encrypted copy does not name its first author, whom nobody could check. @param {any} row */
function forwardedText({ from, forwarded }) {
    if (from) return t('Forwarded from {who}', { who: from });
    return forwarded && t('Forwarded');
}

/** @param {Keyed} ui @param {any} row @param {boolean} cut - show only the start of the text */
function body(ui, { text, erased, called }, cut) {
    const mentioned = erased ? undefined : called;
    const element = ui.once(`text ${mentioned} ${text}`, () => {
        const nodes = textNodes(text);
        return h('span.text', { dir: 'auto' }, mentioned ? markNames(nodes, mentioned) : nodes);
    });
    element.classList.toggle('cut', cut);
    return element;
}

/**
 * The files are built only once, so a video keeps playing whatever else changes in the message.
 * @param {Keyed} ui @param {any} row @param {Context} context
 */
function attachments(ui, { id, media, loading, paused = false }, { one, files }) {
    const names = media.map((file) => file.key ?? file.id);
    return [
        ui.once(`files ${names}`, () => mediaNode(media, files)),
        loading && ui.once(`progress ${id} ${paused}`, () => loadingNode(id, paused, one)),
    ];
}

/** @param {string} text */
function isTall(text) {
    return text.length > TALL_LETTERS || text.split('\n', TALL_LINES + 1).length > TALL_LINES;
}

/** Names are not unique, so the tooltip shows the id. @param {Keyed} ui @param {any} row */
function author(ui, { user, face }) {
    const badge = isBot(user) ? [' ', ui.h('span.role', {}, t('bot'))] : [];
    const element = ui.h('span.author', { dir: 'auto', title: user }, face.name, ...badge);
    element.style.setProperty('--hue', String(hueOf(user)));
    return element;
}

/** @param {Keyed} ui @param {string} name - a class @param {string} text @param {() => void} onclick */
function link(ui, name, text, onclick) {
    return ui.h(`button.link.${name}`, { type: 'button', onclick }, text);
}

/** @param {Keyed} ui @param {any} row @param {Context} context */
function meta(ui, row, context) {
    const time = { datetime: new Date(row.ts).toISOString(), title: exactTime(row.ts) };
    return ui.h(
        'span.meta',
        {},
        row.called && !row.erased && ui.h('span.unseen', {}, t('Mentions you')),
        row.pinned && ui.h('span', { key: 'pinned' }, t('pinned')),
        row.edited && ui.h('span', { key: 'edited' }, t('edited')),
        ui.h('time', time, clockTime(row.ts)),
        row.mine && tick(ui, row, context),
    );
}

/**
 * Shows the delivery state. In a group it is a button: its tooltip names some of the readers, and a
 * click lists all of them.
 * @param {Keyed} ui @param {any} row @param {Context} context
 */
function tick(ui, { state, readBy }, { showReaders, active }) {
    const [name, label] = TICKS[state]();
    const common = { key: 'tick', class: `tick ${state}` };
    if (!readBy || state === 'sending' || state === 'failed') {
        const image = { ...common, title: label, role: 'img', 'aria-label': label };
        return ui.h('span', image, ui.icon(name));
    }
    const count = `${label} \u00b7 ${t('read by {n} of {all}', readBy)}`;
    const button = {
        ...common,
        type: 'button',
        title: readBy.names.length > 0 ? `${count}: ${readBy.names.join(', ')}` : count,
        'aria-label': count,
        tabindex: active ? 0 : -1,
        disabled: !showReaders,
        onclick: showReaders,
    };
    return ui.h('button', button, ui.icon(name));
}

/**
 * One button for each emoji, which is pressed if the user has reacted with it.
 * @param {Keyed} ui @param {any} row @param {Context} context
 */
function reactions(ui, row, { actions }) {
    const buttons = row.reactions.map(({ emoji, count, mine, names }) => {
        const key = `reaction ${emoji}`;
        const button = {
            key,
            type: 'button',
            title: names.join(', '),
            'aria-pressed': String(mine),
            'aria-label': `${emoji}, ${count}`,
            disabled: !actions?.react,
            onclick: () => actions.react(emoji, !mine),
        };
        return ui.h('button.reaction', button, ui.h('span', { key }, `${emoji} ${count}`));
    });
    return ui.h('span.reactions', {}, ...buttons);
}

/* On a touch screen, the toolbar closes after a tap on one of its buttons. */
function closeAfterTap({ currentTarget, detail }) {
    const focused = /** @type {HTMLElement} */ (document.activeElement);
    const byFinger = detail > 0 && matchMedia('(hover: none)').matches;
    if (byFinger && currentTarget.parentElement.contains(focused)) focused.blur();
}

/**
 * The toolbar is filled while the message has the pointer or the focus. Its last button is always
 * there, so that screen readers find it.
 * @param {Keyed} ui @param {any} row @param {Context} context
 */
function toolbar(ui, row, { actions, active }) {
    const { react, reactOther, pin, reply, copy, edit, remove, more } = actions;
    const quickReaction = (emoji) => {
        const label = t('React with {emoji}', { emoji });
        const button = { key: emoji, type: 'button', 'aria-label': label };
        return ui.h('button.offered', { ...button, onclick: () => react(emoji, true) }, emoji);
    };
    // Touch screens have no tooltips, and show the short label instead.
    const tool = (key, label, onclick, short = label) =>
        ui.h(
            key === 'copy' ? 'button.round.tool-copy' : 'button.round',
            { key, type: 'button', 'aria-label': label, title: label, onclick },
            ui.icon(key),
            ui.h('span.short', { key }, short),
        );
    const tools = () => [
        ...(react ? EMOJI_OFFERED.map(quickReaction) : []),
        reactOther && tool('smile', t('React with another emoji'), reactOther, t('Emoji')),
        reply && tool('bubble', t('Reply in thread'), reply, t('Reply')),
        pin && tool('pin', row.pinned ? t('Unpin') : t('Pin'), () => pin(!row.pinned)),
        copy && tool('copy', t('Copy text'), copy, t('Copy')),
        edit && tool('pen', t('Edit'), edit),
        remove && tool('bin', t('Delete'), remove),
    ];
    return ui.h(
        'span.tools',
        { role: 'toolbar', 'aria-label': t('Message'), onclick: closeAfterTap },
        ...(active ? tools() : []),
        more && tool('more', t('More'), more),
    );
}

/** @param {Keyed} ui @param {any} row @param {Context} context */
function failure(ui, { why = {}, media, whom = [] }, { retry, forget }) {
    const text =
        why.t === 'ENCRYPTION' ? notSentText(why.reason, listNames(whom)) : whyNotSent(why, media);
    return ui.h(
        'div.failure',
        { role: 'alert' },
        ui.h('span', { key: 'failure' }, text),
        link(ui, 'again', t('Try again'), retry),
        link(ui, 'forget', t('Delete'), forget),
    );
}

/** @param {{t?: string, msg?: string, until?: number}} why @param {object[]} [media] */
function whyNotSent({ t: kind, msg, until }, media) {
    if (kind === 'MUTED' && until > 0) {
        const time = untilTime(until, Date.now());
        return t('Not sent: an administrator has muted you until {time}.', { time });
    }
    if (kind === 'BIG' && media?.length > 0) return t('Not sent: a file is too large.');
    if (REASONS[kind]) return REASONS[kind]();
    return msg
        ? t('Not sent: {why}.', { why: msg })
        : t('Not sent: the server rejected the message.');
}
