/* toolbar.js -- the buttons that appear on the message that has the pointer or the focus. */

import { html, nothing } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { glyph } from '../ui/kit.js';

const QUICK_REACTIONS = ['\u{1f44d}', '\u{1f389}', '\u{1f440}', '\u2764\ufe0f', '\u{1f602}'];

/** On a touch screen, the toolbar closes after a tap on one of its buttons. @param {MouseEvent} event */
function closeAfterTap({ currentTarget, detail }) {
    const row = /** @type {HTMLElement} */ (currentTarget).parentElement;
    const focused = /** @type {HTMLElement} */ (document.activeElement);
    const byFinger = detail > 0 && matchMedia('(hover: none)').matches;
    if (byFinger && row?.contains(focused)) focused.blur();
}

/**
 * @param {string} icon
 * @param {string} label
 * @param {((event: Event) => void) | null} onclick - null: the user may not do this
 * @param {string} short - touch screens have no tooltips, and show this instead
 */
function tool(icon, label, onclick, short = label) {
    if (!onclick) return nothing;
    return html`<button
        type="button"
        class="round tool-${icon}"
        aria-label=${label}
        title=${label}
        @click=${onclick}
    >
        ${glyph(icon)}<span class="short">${short}</span>
    </button>`;
}

/**
 * The toolbar of a waiting message.
 * @param {{edit: (() => void) | null, cancel: () => void}} actions
 */
export const waitingToolbar = ({ edit, cancel }) =>
    html`<div
        class="tools waiting"
        role="toolbar"
        aria-label=${t('Message')}
        @click=${closeAfterTap}
    >
        ${tool('pen', t('Edit'), edit)}${tool('close', t('Cancel message'), cancel, t('Cancel'))}
    </div>`;

/**
 * Only the active message has all the buttons. The last one is always there, so that screen readers
 * find it.
 * @param {import('./actions.js').Actions} actions
 * @param {{active: boolean, saved: boolean}} state
 */
export function toolbar(actions, { active, saved }) {
    const { react, reactOther, save, reply, copy, edit, remove, more } = actions;
    /** @param {string} emoji */
    const quickReaction = (emoji) =>
        html`<button
            type="button"
            class="offered"
            aria-label=${t('React with {emoji}', { emoji })}
            @click=${() => react?.(emoji, true)}
        >
            ${emoji}
        </button>`;
    const saveLabel = saved ? t('Remove from saved') : t('Save for later');
    const tools = () => [
        react ? QUICK_REACTIONS.map(quickReaction) : nothing,
        tool('smile', t('React with another emoji'), reactOther, t('Emoji')),
        tool('thread', t('Reply in thread'), reply, t('Reply')),
        tool('bookmark', saveLabel, save && (() => save(!saved)), saved ? t('Saved') : t('Save')),
        tool('copy', t('Copy text'), copy, t('Copy')),
        tool('pen', t('Edit'), edit),
        tool('bin', t('Delete'), remove),
    ];
    return html`<div
        class="tools ${saved ? 'is-saved' : ''}"
        role="toolbar"
        aria-label=${t('Message')}
        @click=${closeAfterTap}
    >
        ${active ? tools() : nothing}${tool('more', t('More'), more)}
    </div>`;
}
