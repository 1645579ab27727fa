/* paste.js -- handles text that is pasted into the message box. paste/convert.js converts it.
 *
 * A paste never waits for the converter to load, so later keystrokes cannot overtake it. The browser
 * inserts the text, and the converted text replaces it if it is still there. */

import { html, nothing } from 'lit-html';

import { bytesOf } from '../../js/base/ids.js';
import { t } from '../i18n/i18n.js';
import { textFields } from '../markdown/body.js';
import { unescaped } from '../markdown/markdown.js';
import { copied } from './text_editing.js';

const LINES_MAX = 200; // A longer paste becomes a file, as does one that would not fit into a message.

/** @type {typeof import('../paste/convert.js') | undefined} */
let converter;

export const loadConverter = async () =>
    (converter ??= await import('../paste/convert.js').catch(() => undefined));

export class Paste {
    /** @type {Promise<unknown> | null} Set while pasted text waits for the converter. */
    pending = null;
    delayed = false; // The message is sent once that is over.
    /** @type {(() => void)[]} */
    waiting = [];
    /** @type {{value: string, label: string, apply: () => void} | null} Another form of the last paste. */
    offer = null;

    /** @param {import('./composer.js').Composer} composer */
    constructor(composer) {
        this.composer = composer;
        /** @type {import('./message_box.js').MessageBox} */
        const area = (this.area = composer.area);
        area.addEventListener('paste', (event) => this.pasted(event));
        for (const type of ['copy', 'cut'])
            area.addEventListener(type, (event) => this.copy(event));
    }

    /** Keeps escapes off the clipboard, because they would break a command. @param {ClipboardEvent} event */
    copy(event) {
        const { value, selectionStart: from, selectionEnd: to } = this.area;
        if (from === to) return;
        copied.markdown = value.slice(from, to);
        copied.text = unescaped(copied.markdown);
        if (copied.text === copied.markdown) return;
        event.preventDefault();
        event.clipboardData?.setData('text/plain', copied.text);
        if (event.type === 'cut') this.area.replace(from, to, '');
    }

    /** @param {ClipboardEvent} event */
    pasted(event) {
        const { area, composer } = this;
        const text = event.clipboardData?.getData('text/plain').replace(/\r\n?/g, '\n');
        if (!text) return;
        const clipboard = { text, html: event.clipboardData?.getData('text/html') };
        const { selectionStart: from, selectionEnd: to } = area;
        const selected = area.value.slice(from, to);
        if (text === copied.text && !(selected && /^https?:\S+$/.test(text))) {
            if (text === copied.markdown) return;
            event.preventDefault();
            area.replace(from, to, copied.markdown);
        } else if (
            composer.takesFiles &&
            (!this.fits(text) || text.split('\n').length > LINES_MAX)
        ) {
            event.preventDefault();
            this.attach(text);
        } else if (!converter) {
            this.convertLater(clipboard, from, selected);
        } else if (this.convert(clipboard, from, to, selected)) {
            event.preventDefault();
        }
    }

    /** @param {string} text */
    attach(text) {
        const file = new File([text], `${t('Pasted text')}.txt`, { type: 'text/plain' });
        this.composer.tray.add([file]);
    }

    /** @param {string} text */
    fits(text) {
        return bytesOf(textFields(text)) <= this.composer.app.client.limits.body;
    }

    /**
     * Replaces a range with the converted text. Returns false, and does nothing, if the text needs no change.
     * @param {{text: string, html?: string}} clipboard @param {number} from @param {number} to
     * @param {string} selected - the text that the paste replaces
     */
    convert(clipboard, from, to, selected) {
        const { area } = this;
        const { text } = clipboard;
        if (!converter || !this.fits(text)) return false;
        const result = converter.convert(
            clipboard,
            area.value.slice(0, from),
            area.value.slice(to),
            selected,
        );
        const markdown = this.fits(result.markdown) ? result.markdown : result.plain;
        if (markdown === text && !result.lossy) return false;
        if (!this.fits(markdown) && this.composer.takesFiles) {
            area.replace(from, to, '');
            this.attach(text);
            return true;
        }
        area.replace(from, to, markdown);
        const [label, other] =
            markdown === result.plain
                ? [t('Apply formatting'), result.lossy ?? text]
                : [t('Paste as plain text'), result.plain];
        const apply = () => area.replace(from, from + markdown.length, other);
        this.offer = result.isAddress ? null : { value: area.value, label, apply };
        this.composer.draw();
        return true;
    }

    /** @param {{text: string, html?: string}} clipboard @param {number} from @param {string} selected */
    convertLater(clipboard, from, selected) {
        const { area } = this;
        // The last paste is converted first, which leaves the offsets of the earlier ones valid.
        this.waiting.unshift(() => {
            const { value, selectionStart, selectionEnd } = area;
            if (!value.startsWith(clipboard.text, from)) return;
            const focused = /** @type {HTMLElement | null} */ (document.activeElement);
            this.convert(clipboard, from, from + clipboard.text.length, selected);
            /** @param {number} at */
            const moved = (at) => (at > from ? at + area.value.length - value.length : at);
            area.setSelectionRange(moved(selectionStart), moved(selectionEnd));
            focused?.focus();
        });
        const inserted = new Promise((resolve) => setTimeout(resolve));
        this.pending ??= inserted.then(loadConverter).then(() => {
            this.pending = null;
            for (const convert of this.waiting.splice(0)) convert();
        });
    }

    /**
     * Returns true if a paste is not converted yet. The message is then sent afterward, or as it is
     * if the user asks again.
     */
    delaysSending() {
        const { composer, pending } = this;
        const { one, th, edited } = composer;
        this.delayed = pending !== null && !this.delayed;
        pending?.then(() => {
            const unmoved =
                composer.one === one && composer.th === th && composer.edited === edited;
            if (this.delayed && unmoved) composer.submit();
            this.delayed = false;
        });
        return this.delayed;
    }

    render() {
        if (this.offer?.value !== this.area.value) this.offer = null;
        if (!this.offer) return nothing;
        const { label, apply } = this.offer;
        return html`<div class="editing">
            <button type="button" class="link" @click=${apply}>${label}</button>
        </div>`;
    }
}
