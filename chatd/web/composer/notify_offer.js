/* notify_offer.js -- offers to notify the people whom a draft addresses without mentioning them:
 * those in a pasted @name, and the author of a quoted message. */

import { html, nothing } from 'lit-html';

import { ESCAPE } from '../../js/base/escapes.js';
import { referencesIn } from '../../js/base/mentions.js';
import { t } from '../i18n/i18n.js';

/** @import { Composer } from './composer.js' */

const OFFERED_MAX = 3;

/** Returns where the escape before each user's pasted name is. @param {Composer} composer */
function pastedNames({ area: { value }, mentions, one }) {
    /** @type {Map<string, number>} */
    const found = new Map();
    const { members, names } = mentions.namesIn(one);
    for (const { from, target: [user] = [] } of referencesIn(value, '@', names)) {
        if (value[from - 1] === ESCAPE && members.has(user) && !found.has(user))
            found.set(user, from - 1);
    }
    return found;
}

/** @param {Composer} composer */
export function notifyOffer(composer) {
    const { app, area, draft, mentions, one } = composer;
    const pasted = pastedNames(composer);
    const { quote, quotedUser } = draft.saved;
    const author = quote && quotedUser;
    const users = new Set(pasted.keys());
    if (author && (one.partial || mentions.namesIn(one).members.has(author))) users.add(author);
    users.delete(app.client.me);
    if (users.size > 0)
        for (const user of mentions.read(one, area.value).mentions) users.delete(user);
    if (users.size === 0) return nothing;

    /** @param {string} user */
    const button = (user) => {
        const name = mentions.nameOf(one, user);
        const notify = () => {
            const { selectionStart: cursor, value } = area;
            const at = pastedNames(composer).get(user);
            if (at === undefined) {
                mentions.chosenIn(one).set(user, name);
                // A list, a quote or a code block must stay at the start of its line.
                area.replace(0, 0, `@${name}${/^(\p{L}|$)/u.test(value) ? ' ' : '\n'}`);
            } else {
                area.replace(at, at + 1, '');
            }
            const moved = cursor < (at ?? 0) ? cursor : cursor + area.value.length - value.length;
            area.setSelectionRange(moved, moved);
        };
        return html`<button type="button" class="link" @click=${notify}>
            ${t('Notify {name}', { name })}
        </button>`;
    };
    return html`<div class="editing notify-offer">
        ${[...users].slice(0, OFFERED_MAX).map(button)}
    </div>`;
}
