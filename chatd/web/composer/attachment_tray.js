/* attachment_tray.js -- files that somebody chose, pasted or dropped, and has not sent yet: above the text that
 * goes with them, each with an x. They stay with their chat while one looks at others. */

import { attach } from '../files/attachment.js';
import { endingOf, FILES_MAX, kindOf, sizeText } from '../files/media.js';
import { blurOf } from '../files/media_view.js';
import { t } from '../i18n/i18n.js';
import { toast } from '../ui/dialogs.js';
import { arrange, h, iconButton } from '../ui/dom.js';

/** @typedef {import('../files/attachment.js').Attachment} Attachment */

const ENCRYPTED_BYTES_MAX = 100_000_000; // As in chatd/js/encryption/files.js, which is loaded later.

export class Tray {
    /** @param {import('../../js/client.js').Client} client @param {() => void} changed */
    constructor(client, changed) {
        this.client = client;
        this.changed = changed;
        /** @type {Map<string, Attachment[]>} By the place where they were chosen. */
        this.places = new Map();
        this.place = '';
        this.encrypted = false; // The files are for an encrypted chat.
        this.reading = 0; // Files that are being made ready.
        /** @type {Map<Attachment, HTMLElement>} */
        this.elements = new Map();
        this.list = h('ul.tray', { 'aria-label': t('Attachments') });
        this.whole = h('input', { type: 'checkbox' });
        this.wholeLine = h('label.tray-whole', {}, this.whole, t('Send photos at full size'));
        this.root = h('div', { hidden: true }, this.list, this.wholeLine);
        this.input = h('input', { type: 'file', multiple: true, hidden: true });
        this.input.addEventListener('change', () => {
            this.add([...this.input.files]);
            this.input.value = ''; // The same one may be chosen again.
        });
    }

    get files() {
        return this.places.get(this.place) ?? [];
    }

    /** @param {string} place */
    show(place) {
        this.place = place;
        this.draw();
    }

    choose() {
        this.input.click();
    }

    /** @param {File[]} files */
    async add(files) {
        const { place } = this;
        const { file: allowed = Infinity } = /** @type {{file?: number}} */ (this.client.limits);
        const max = Math.min(allowed, this.encrypted ? ENCRYPTED_BYTES_MAX : Infinity);
        for (const file of files) {
            if (file.size > max) {
                const said = { name: file.name, size: sizeText(max) };
                toast(t('{name} is too large. The maximum file size is {size}.', said));
                continue;
            }
            this.reading++;
            this.changed();
            const made = await attach(file).catch(() => null);
            this.reading--;
            const there = this.places.get(place) ?? [];
            if (!made) toast(t('Could not read {name}.', { name: file.name }));
            else if (there.length < FILES_MAX) this.places.set(place, [...there, made]);
            else toast(t('You can attach up to {n} files to a message.', { n: FILES_MAX }));
        }
        this.draw();
    }

    /** @param {Attachment} file */
    drop(file) {
        this.places.set(
            this.place,
            this.files.filter((one) => one !== file),
        );
        this.draw();
    }

    /** What is to be sent, as it was wanted. @returns {Attachment[]} */
    chosen() {
        return this.files.map((one) => (this.whole.checked && one.original) || one);
    }

    clear() {
        this.places.delete(this.place);
        this.whole.checked = false;
        this.draw();
    }

    draw() {
        const { files } = this;
        for (const [file, element] of this.elements) {
            if (files.includes(file)) continue;
            URL.revokeObjectURL(element.dataset.url ?? '');
            this.elements.delete(file);
        }
        arrange(
            this.list,
            files.map((file) => this.element(file)),
        );
        this.wholeLine.hidden = !files.some(({ original }) => original);
        this.changed();
    }

    /** @param {Attachment} file */
    element(file) {
        const had = this.elements.get(file);
        if (had) return had;
        const { name, size } = file.media;
        const isPicture = kindOf(file.media) === 'picture';
        const url = isPicture ? URL.createObjectURL(file.file) : blurOf(file.media);
        const drop = iconButton('close', t('Remove {name}', { name }), () => this.drop(file));
        const title = `${name}, ${sizeText(size)}`;
        const text = h(url ? 'span.unseen' : 'span', { dir: 'auto' }, name);
        const sign = url ? null : h('strong', {}, endingOf(name));
        const element = h('li.tray-file', { title, 'data-url': url }, sign, text, drop);
        if (url) element.style.backgroundImage = `url(${url})`;
        this.elements.set(file, element);
        return element;
    }

    /**
     * Take what is pasted or dropped there.
     * @param {HTMLElement} pane
     * @param {() => boolean} takes - files can be sent now
     */
    listen(pane, takes) {
        /** @param {DragEvent} event */
        const hasFiles = ({ dataTransfer }) => takes() && dataTransfer?.types.includes('Files');
        /** @param {DragEvent} event */
        const over = (event) => {
            if (!hasFiles(event)) return;
            event.preventDefault();
            pane.classList.add('is-over');
        };
        pane.addEventListener('dragenter', over);
        pane.addEventListener('dragover', over);
        pane.addEventListener('dragleave', ({ relatedTarget }) => {
            if (!pane.contains(/** @type {Node} */ (relatedTarget)))
                pane.classList.remove('is-over');
        });
        pane.addEventListener('drop', (event) => {
            pane.classList.remove('is-over');
            if (!hasFiles(event)) return;
            event.preventDefault();
            this.add([...(event.dataTransfer?.files ?? [])]);
        });
        pane.addEventListener('paste', (event) => {
            if (!event.clipboardData) return;
            const { files } = event.clipboardData;
            // What comes from a text or a table has a picture of itself with it.
            if (files.length === 0 || event.clipboardData.getData('text/plain') || !takes()) return;
            event.preventDefault();
            this.add([...files]);
        });
    }
}
