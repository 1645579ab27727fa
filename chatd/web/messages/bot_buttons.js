/* bot_buttons.js -- the buttons and menus in a bot's message (PROTOCOL.md, "Buttons and menus"). */

import { html, nothing } from 'lit-html';

import { randomId } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { chooseDialog } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { showMenu } from '../ui/menu.js';

/** @import { Shown } from './interactive.js' */
/** @typedef {{label?: string, value?: string}} Choice */
/** @typedef {Choice & {id?: string, style?: string, confirm?: string, line?: number, options?: Choice[], selected?: string}} Action */

const ACTIONS_MAX = 100;
const OPTIONS_MAX = 100;

/** @param {any} refusal @param {string} bot - its name */
function whyNotClicked(refusal, bot) {
    if (refusal.t === 'VER') return t('This message has changed. Check it, and try again.');
    if (refusal.missed) return t('{bot} is not available, so your click had no effect.', { bot });
    if (refusal.t === 'BOT')
        return t('{bot} did not respond. Check whether it acted before you try again.', { bot });
    return whyNot(refusal);
}

export class BotButtons {
    busy = false;
    why = '';
    /** The click whose outcome is unknown. Repeating it reuses its key, so the bot gets it once. */
    unsettled = { target: '', key: '' };
    /** By id, what the user chose in a menu, and what the bot had selected then. @type {Map<string, {value: string, selected: string}>} */
    choices = new Map();

    /** @param {() => void} draw */
    constructor(draw) {
        this.draw = draw;
    }

    /** An action with a `line` replaces that line of the text, and the others follow the text. @param {Shown} shown */
    render(shown) {
        const { row, context, text } = shown;
        const encrypted = context.one.client.encryption.isEncrypted(context.one.c);
        /** @type {string[]} */
        const lines = row.written ? row.text.split('\n') : [];
        /** @type {Map<number, Action[]>} */
        const rows = new Map();
        for (const action of row.b.actions.slice(0, ACTIONS_MAX)) {
            const line = Number.isInteger(action.line)
                ? Math.min(action.line, lines.length)
                : lines.length;
            if (action.id && action.label) rows.set(line, [...(rows.get(line) ?? []), action]);
        }
        const parts = [];
        let from = 0;
        for (const line of [...new Set([...rows.keys(), lines.length])].sort((a, b) => a - b)) {
            const source = lines.slice(from, line).join('\n');
            if (source.trim() !== '') parts.push(text(source));
            const buttons = rows.get(line)?.map((action) => this.button(action, shown, encrypted));
            if (buttons) parts.push(html`<div class="bot-buttons">${buttons}</div>`);
            from = line + 1;
        }
        const why = encrypted ? t('Buttons do not work in an encrypted chat.') : this.why;
        return html`${parts}
            <div class=${encrypted ? 'quiet-text' : 'click-failure'} role="status">
                ${why || nothing}
            </div>`;
    }

    /** The option that a menu shows. An update by the bot can override the user's choice. @param {Action} action */
    chosen({ id = '', options, selected }) {
        if (selected === undefined) return undefined;
        const own = this.choices.get(id);
        const find = (/** @type {string} */ wanted) =>
            options?.find(({ value }) => value === wanted);
        return (own?.selected === selected && find(own.value)) || find(selected);
    }

    /** @param {Action} action @param {Shown} shown @param {boolean} encrypted */
    button(action, shown, encrypted) {
        const { label = '', options, style } = action;
        /** @param {Choice} option */
        const item = (option) => ({
            label: option.label ?? '',
            act: () => this.click(action, option, shown),
        });
        /** @param {Event} event */
        const press = (event) => {
            if (this.busy) return;
            if (options) showMenu(label, event, options.slice(0, OPTIONS_MAX).map(item));
            else this.click(action, action, shown);
        };
        const chosen = this.chosen(action)?.label;
        const look =
            style === 'primary' ? 'primary' : style === 'danger' ? 'secondary bad' : 'secondary';
        return html`<button
            type="button"
            class=${look}
            dir="auto"
            aria-haspopup=${options ? 'menu' : nothing}
            aria-label=${chosen ? `${label}: ${chosen}` : nothing}
            aria-disabled=${this.busy ? 'true' : nothing}
            ?disabled=${encrypted || !shown.context.actions?.react}
            @click=${press}
        >
            ${chosen ?? label}
        </button>`;
    }

    /** @param {Action} action @param {Choice} choice @param {Shown} shown */
    async click(
        { id = '', confirm, selected },
        { label = '', value = '' },
        { row, context: { one } },
    ) {
        if (confirm && !(await chooseDialog(confirm, label, t('Cancel')))) return;
        if (selected !== undefined) this.choices.set(id, { value, selected });
        /** @type {Record<string, string | undefined>} */
        const state = Object.fromEntries(
            row.b.actions.map((/** @type {Action} */ menu) => [menu.id, this.chosen(menu)?.value]),
        );
        const target = JSON.stringify([id, value, state]);
        if (this.unsettled.target !== target) this.unsettled = { target, key: randomId() };
        Object.assign(this, { busy: true, why: '' });
        this.draw();
        let settled = true;
        try {
            const fields = {
                c: one.c,
                ...(row.s ? { s: row.s } : { ticket: row.b.ticket }),
                state: Object.values(state).some(Boolean) ? state : undefined,
                action: id,
                value: value || undefined,
                key: this.unsettled.key,
            };
            await one.client.session.request('action', fields);
        } catch (/** @type {any} */ refusal) {
            settled = refusal.code > 0 && !refusal.retry;
            this.why = whyNotClicked(refusal, row.face.name);
        }
        if (settled) this.unsettled.target = '';
        this.busy = false;
        this.draw();
    }
}
