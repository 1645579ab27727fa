/* message_entry.js -- a message in a list outside its chat, such as search results or pins. */

import { html, nothing } from 'lit-html';

import { isDirect } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { iconAction, portrait } from '../ui/kit.js';
import { exactTime, listTime } from '../ui/time.js';
import { chatLabel } from '../users/chat_label.js';
import { showProfile } from '../users/profile_card.js';
import { userTag } from '../users/user_tag.js';

/**
 * @typedef {object} Options
 * @property {boolean} [unread]
 * @property {boolean} [here] - the list is about one chat, so the row does not name it
 * @property {unknown} [note] - a line below the text
 * @property {string} [tag] - a label below the text
 * @property {unknown} [action] - a button at the end of the row
 * @property {() => void} [open] - by default, a click jumps to the message
 */

/** @param {import('../../js/client.js').Client} client @param {string} c @param {string} author */
function placeText(client, c, author) {
    if (!isDirect(c) || c === client.direct(client.me)) return chatLabel(client, c);
    return author === client.me
        ? t('to {who}', { who: chatLabel(client, c) })
        : t('Direct message');
}

/**
 * A row's `action` that opens its thread beside the page.
 * @param {import('../app/app.js').App} app @param {{c: string, s: number, th?: number}} message
 */
export const replyAction = (app, { c, s, th = s }) =>
    iconAction('thread', t('Reply in thread'), () => app.openThread(th, app.client.open(c)));

/**
 * Renders a row of a `ul.entries`.
 * @param {import('../app/app.js').App} app
 * @param {{c: string, s: number, th?: number, ts: number, u: string}} message
 * @param {unknown} text - a string or a template
 * @param {Options} options
 */
export function messageEntry(app, { c, s, th, ts, u }, text, options = {}) {
    const { client } = app;
    const { unread, here, note, tag, action, open = () => app.goTo({ c, s, th }) } = options;
    const where = here ? '' : placeText(client, c, u);
    /** A shortcut for the pointer: the row is one button for the keyboard. @param {Event} event */
    const openProfile = (event) => {
        event.stopPropagation();
        showProfile(app, u, event);
    };
    return html`<li class="message-entry ${unread ? 'is-new' : ''}">
        <button type="button" class="entry" @click=${open}>
            ${portrait(client.people.face(u))}
            <span class="entry-text">
                <span class="entry-head">
                    <strong dir="auto" @click=${openProfile}>${client.people.name(u)}</strong>
                    ${userTag(client, u)} ${where ? html`<bdi>${where}</bdi>` : nothing}
                    <time title=${exactTime(ts)}>${listTime(ts, client.now())}</time>
                </span>
                <span class="text" dir="auto">${text}</span>
                ${note ? html`<span class="quiet-text" dir="auto">${note}</span>` : nothing}
                ${tag ? html`<span class="role">${tag}</span>` : nothing}
            </span>
            ${unread ? html`<span class="badge" role="img" aria-label=${t('Unread')}></span>` : nothing}
        </button>
        ${action}
    </li>`;
}
