/* commands.js -- slash commands where one writes: `/deploy web` asks a server, and its answer stands
 * above the field, for whoever asked alone. `//deploy` and `/a/path` are text. Any other name
 * that is no command here stays in the field until the user chooses to send it as a message. */

import { html, nothing } from 'lit-html';
import { guard } from 'lit-html/directives/guard.js';
import { repeat } from 'lit-html/directives/repeat.js';

import { t } from '../i18n/i18n.js';
import { sourceOf } from '../markdown/body.js';
import { unescaped, unmarked } from '../markdown/markdown.js';
import { textNodes } from '../markdown/render.js';
import { remindAction, remindDialog } from '../timers/open.js';
import { REMINDER_BOT } from '../timers/timers.js';
import { toast } from '../ui/dialogs.js';
import { whyNot } from '../ui/errors.js';
import { lazyDialog } from '../ui/forms.js';
import { iconAction } from '../ui/kit.js';

const COMMAND = /^\/([a-z][a-z0-9_-]{0,31})(?:\s+([^]*))?$/;
// The page handles these two, unless the chat has a command of that name.
const REMIND = 'remind';
const POLL = 'poll';
const REMIND_ACTION = /^(?:list|help)\s*$/i;
const TOAST_LETTERS = 200;
const RESPONSES_MAX = 20; // In all chats together.

/**
 * What a text asks for: {name, text} of a command; null when it is a message.
 * @param {string} typed
 */
export function commandOf(typed) {
    const [whole, name, text = ''] = COMMAND.exec(unescaped(typed)) ?? [];
    return whole === undefined ? null : { name, text };
}

/** @typedef {{c: string, text: string, bot?: string, b?: any}} Response - `b` is the body of a private reply */

export class Commands {
    /** @param {import('./composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
        /** @type {Response[]} The responses that the user has not closed. */
        this.responses = [];
        /** @type {{one: unknown, typed: string, why: string, confirmed?: boolean} | null} */
        this.unknown = null; // The text in the field, if it names no command.
        /** @type {import('./autocomplete.js').Source} */
        this.source = {
            pattern: /^\/([a-z0-9_-]*)$/,
            find: (wanted, show) => this.find(wanted, show),
        };
    }

    get groups() {
        return this.composer.app.client.groups;
    }

    /** Whether there are any where one writes. */
    get able() {
        const { one, edited, encrypted } = this.composer;
        return one !== null && !one.direct && !edited && !encrypted;
    }

    /** Whether /remind and /poll are offered. */
    get hasBuiltIns() {
        return !this.composer.edited;
    }

    /** @param {string} wanted @param {import('./autocomplete.js').Show} show */
    async find(wanted, show) {
        /** @type {{name: string, help: string}[]} */
        let found = this.able
            ? await this.groups.commands(this.composer.one.c).catch(() => [])
            : [];
        if (this.hasBuiltIns && !found.some(({ name }) => name === REMIND))
            found = [...found, { name: REMIND, help: t('New reminder') }];
        if (this.hasBuiltIns && !found.some(({ name }) => name === POLL))
            found = [...found, { name: POLL, help: t('Create poll') }];
        /** @param {{name: string, help: string}} command */
        const line = ({ name, help }) => ({
            text: `/${name}`,
            label: html`<strong>/${name}</strong
                ><span class="quiet-text" dir="auto">${help}</span>`,
        });
        show(found.filter(({ name }) => name.startsWith(wanted)).map(line));
    }

    /**
     * A delayed response can arrive before the immediate one, or while another chat is open. One that
     * replaces others is kept even without a text, because they may still be on their way.
     * @param {Response} response
     */
    add(response, isImmediate = false) {
        const { c, text, b } = response;
        const isSame = (/** @type {Response} */ other) =>
            b?.id && other.b?.id === b.id && other.c === c;
        const isReplaced = this.responses.some((other) => isSame(other) && other.b.replaces);
        if ((text === '' && !b?.replaces) || (isImmediate && isReplaced)) return;
        const others = this.responses.filter((other) => !(b?.replaces && isSame(other)));
        this.responses = [...others, response].slice(-RESPONSES_MAX);
        this.composer.draw();
    }

    /** A bot's private reply, which may follow a click in the Inbox or a thread. @param {any} note */
    async addPrivate({ c, u, b }, isImmediate = false) {
        const { one, root, app } = this.composer;
        if (typeof b?.text !== 'string') return;
        await app.client.people.load([u]).catch(() => {});
        const bot = app.client.people.face(u).name;
        const text = sourceOf(b);
        this.add({ c, text, bot, b }, isImmediate);
        if (text !== '' && (one?.c !== c || root.offsetParent === null))
            toast(t('{bot}, only to you: {text}', { bot, text: unmarked(text, TOAST_LETTERS) }));
    }

    clear() {
        this.responses = this.responses.filter(({ c }) => c !== this.composer.one?.c);
        this.composer.draw();
    }

    /** @param {Response} response */
    content({ text, bot, b }) {
        const nodes = (/** @type {string} */ source) =>
            html`<div>${guard([source], () => textNodes(source))}</div>`;
        if (typeof b?.ticket !== 'string' || !Array.isArray(b.actions)) return nodes(text);
        document.dispatchEvent(new Event('controls-needed')); // app.js loads <message-controls>.
        const row = { b, text, written: true, face: { name: bot } };
        const context = { one: this.composer.one, actions: { react: true } };
        return html`<message-controls .shown=${{ row, context, text: nodes }}></message-controls>`;
    }

    render() {
        const shown = this.responses.filter(({ c, text }) => c === this.composer.one?.c && text);
        /** @param {Response} response */
        const line = (response) => [
            response.bot
                ? html`<div class="quiet-text">
                      ${t('From {bot}, only visible to you', { bot: response.bot })}
                  </div>`
                : nothing,
            this.content(response),
        ];
        return html`<div class="editing answer" role="status" ?hidden=${shown.length === 0}>
                <div class="answer-text" dir="auto">
                    ${repeat(shown, (response) => response, line)}
                </div>
                ${iconAction('close', t('Close'), () => this.clear())}
            </div>
            <div role="status">${this.unknownNotice()}</div>`;
    }

    unknownNotice() {
        const { unknown, composer } = this;
        if (!unknown || unknown.one !== composer.one || unknown.typed !== composer.text) {
            this.unknown = null;
            return nothing;
        }
        const send = () => {
            unknown.confirmed = true;
            composer.submit();
            composer.focus();
        };
        return html`<div class="editing">
            <span>${unknown.why}</span>
            <button type="button" class="link" @click=${send}>${t('Send as a message')}</button>
        </div>`;
    }

    /**
     * Ask what a text asks for; false: it is a message.
     * @param {string} typed
     */
    take(typed) {
        const { app, one, edited } = this.composer;
        if (edited || this.unknown?.confirmed) return false;
        const toBot = one.c === app.client.direct(REMINDER_BOT); // It reads no messages.
        const command =
            commandOf(typed) ?? (toBot ? { name: REMIND, text: unescaped(typed) } : null);
        if (command?.name === REMIND && !REMIND_ACTION.test(command.text))
            this.remind(typed, command.text);
        else if (command) this.ask(typed, command);
        return command !== null;
    }

    /** @param {string} typed @param {string} text */
    remind(typed, text) {
        const { one, th } = this.composer;
        // The composer clears itself first. A bare command is not worth keeping as a draft.
        if (text) queueMicrotask(() => this.composer.giveBack(one, typed));
        remindDialog(this.composer, { c: one.c, th, typed, text });
    }

    /** @param {string} typed @param {{name: string, text: string}} command */
    async ask(typed, { name, text }) {
        const { one, th } = this.composer;
        this.clear();
        try {
            // The server must not see the text of an encrypted chat.
            const reply = this.able
                ? this.groups.command(one.c, name, text)
                : Promise.reject({ t: 'FIELD' });
            const { text: said = '', u, b } = await reply;
            if (b) await this.addPrivate({ c: one.c, u, b }, true);
            else this.add({ c: one.c, text: said });
        } catch (/** @type {any} */ refusal) {
            const unknown = refusal.t === 'FIELD';
            if (unknown && name === REMIND && REMIND_ACTION.test(text))
                return remindAction(this.composer, one.c, text);
            const why = unknown
                ? t('/{name} is not a command in this chat.', { name })
                : whyNot(refusal);
            const isPoll = unknown && name === POLL && this.hasBuiltIns;
            if (text || !isPoll) this.composer.giveBack(one, typed);
            if (isPoll)
                return lazyDialog(t('Create poll'), import('./poll_form.js'), (forms, dialog) =>
                    forms.pollForm(this.composer, dialog, { one, th, typed, text }),
                );
            if (unknown) this.unknown = { one, typed, why };
            this.composer.draw(); // This drops the notice if the user has moved on.
            if (!this.unknown) toast(why);
        }
    }
}
