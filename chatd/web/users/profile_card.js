/* profile_card.js -- the card that opens when a user's name or photo is clicked. */

import { html, nothing, render } from 'lit-html';

import { isBot } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { glyph, portrait } from '../ui/kit.js';
import { openAt } from '../ui/menu.js';
import { timeThere } from '../ui/time.js';
import { distinctName, labeledName } from './names.js';
import { presenceOf } from './presence.js';
import { userTag } from './user_tag.js';

/**
 * @param {import('../app/app.js').App} app
 * @param {string} user
 * @param {{currentTarget: EventTarget | null}} event - the card opens below its element
 */
export function showProfile(app, user, { currentTarget }) {
    const { client } = app;
    const dialog = document.createElement('dialog');
    dialog.className = 'menu profile-card';
    const write = () => {
        for (const open of document.querySelectorAll('dialog')) open.close();
        app.go(client.direct(user));
    };
    let email = '';
    const draw = () => {
        dialog.setAttribute('aria-label', labeledName(client, user));
        render(card(client, user, email, write), dialog);
    };
    client.people.look(user);
    client.people.email(user).then((/** @type {string} */ address) => {
        email = address;
        if (address) draw();
    });
    draw();
    dialog.addEventListener('close', client.subscribe(draw));
    const under = /** @type {Element} */ (currentTarget).getBoundingClientRect();
    openAt(dialog, /** @type {any} */ ({ under }));
}

/**
 * A name in a dialog. The App opens the card when it is clicked.
 * @param {string} user
 * @param {string} name
 */
export const profileButton = (user, name) =>
    html`<button type="button" class="opens-profile" data-user=${user}><bdi>${name}</bdi></button>`;

/**
 * @param {import('../../js/client.js').Client} client
 * @param {string} user
 * @param {string} email
 * @param {() => void} write
 */
function card(client, user, email, write) {
    const { title, status, zone, deactivated } = client.people.of(user);
    const presence = presenceOf(client, user);
    const time = zone && timeThere(client.now(), zone);
    const canWrite = !deactivated && !isBot(user);
    /** @param {unknown} icon @param {string} text */
    const fact = (icon, text) => (text ? html`<li>${icon}<bdi>${text}</bdi></li>` : nothing);
    const dot = html`<span class="profile-dot ${presence.state}"></span>`;
    return html`<div class="profile-body">
        <div class="profile-head">
            ${portrait(client.people.face(user))}
            <div>
                <h2><bdi>${distinctName(client, user)}</bdi></h2>
                ${title ? html`<p class="quiet-text"><bdi>${title}</bdi></p>` : nothing}
                ${userTag(client, user)}
                ${deactivated ? html`<span class="tag">${t('Deactivated')}</span>` : nothing}
            </div>
        </div>
        <ul>
            ${canWrite ? fact(dot, presence.text) : nothing}${fact(glyph('smile'), status)}
            ${fact(glyph('clock'), time && t('{time} local time', { time }))}
            ${fact(glyph('at'), email)}
        </ul>
        ${
            canWrite
                ? html`<button type="button" class="secondary" @click=${write}>
                      ${glyph('bubble')}${user === client.me ? t('Notes to self') : t('Send a message')}
                  </button>`
                : nothing
        }
    </div>`;
}
