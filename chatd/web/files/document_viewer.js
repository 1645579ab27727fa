/* document_viewer.js -- the dialog that shows a PDF or a text file, one page at a time.
 *
 * Workers do all parsing, and each step has a deadline. Whatever goes wrong, the user can still
 * download the file. */

import { html, nothing, render } from 'lit-html';

import { t } from '../i18n/i18n.js';
import { h } from '../ui/dom.js';
import { emptyState, iconAction } from '../ui/kit.js';
import { openOverlay } from '../ui/overlay.js';
import { scriptUrl } from '../ui/trusted_types.js';
import { OPENED_BYTES_MAX } from './media.js';
import { openPdf } from './pdf_document.js';
import { openText } from './text_document.js';

/** @import { Media } from './media.js' */
/** @import { Files } from './media_view.js' */

const STEP_MS = 30_000;
const CLEANUP_MS = 1000; // A worker has this long to release what it has given to the page.

/**
 * @typedef {object} Reader - an open document. Calls of `page` never overlap.
 * @property {(number: number, width: number) => Promise<{node: Node, count: number}>} page
 * @property {() => unknown} tools - returns a template for the toolbar
 *
 * @typedef {Pick<DocumentViewer, 'worker' | 'refresh' | 'showFirstPage' | 'signal'>} Host
 */

/** Its message is for the user. */
class ViewerError extends Error {}

/** @param {Media} media @param {Files} files @param {AbortSignal} signal @returns {Promise<Blob | null | undefined>} */
async function fetchContent(media, { c, addresses }, signal) {
    const { uploads, encryption } = addresses.client;
    if (!media.id) return uploads.kept.get(media.key ?? '');
    if (addresses.isEncrypted(c, media)) return encryption.decryptFile(c, media);
    const reply = await fetch(addresses.at(c, media.id), { headers: uploads.headers, signal });
    if (!reply.ok || !reply.body) return null;
    const reader = reply.body.getReader();
    const chunks = [];
    // The size in the message may be wrong.
    for (let size = 0, read; size <= OPENED_BYTES_MAX && !(read = await reader.read()).done;) {
        chunks.push(read.value);
        size += read.value.length;
    }
    return new Blob(chunks);
}

/** Fills the browser's cache, so that a slow network does not count toward a deadline. @param {string[]} urls */
async function fetchLibraries(urls) {
    const fetching = urls.map(async (url) => {
        const reply = await fetch(url);
        if (!reply.ok) throw new Error(`cannot load ${url}`);
        await reply.arrayBuffer();
    });
    await Promise.all(fetching).catch(() => {
        throw new ViewerError(t('The viewer could not be loaded. Try again later.'));
    });
}

class DocumentViewer {
    #stop = new AbortController();
    signal = this.#stop.signal;
    /** @type {Reader | undefined} */
    #reader;
    /** @type {Node | undefined} */
    #node;
    #error = '';
    #page = 1;
    #count = 0;
    #busy = false;
    #stale = false; // The user has asked for something else than what is being rendered.

    /** @param {Media} media @param {() => void} download */
    constructor(media, download) {
        this.media = media;
        this.download = download;
        this.dialog = h('dialog.viewer.document', {
            'aria-label': media.name,
            onclose: () => this.#stop.abort(),
            onkeydown: (/** @type {KeyboardEvent} */ event) => this.#key(event),
        });
        this.#draw();
        /** @type {HTMLElement} */
        this.stage = this.dialog.querySelector('.document-stage');
        const link = this.dialog.querySelector('link');
        this.styled = new Promise((resolve) => (link.onload = link.onerror = resolve));
        this.close = openOverlay(this.dialog);
        this.stage.focus();
    }

    /** @param {Files} files */
    async open(files) {
        const { media } = this;
        await this.styled;
        const blob = await fetchContent(media, files, this.signal).catch(() => null);
        if (!blob) throw new ViewerError(t('File unavailable'));
        if (blob.size > OPENED_BYTES_MAX) throw new Error('the file is too large');
        // Readers accept other bytes before the header, but source code may also mention it.
        const header = /\.pdf$/i.test(media.name) ? /%PDF/ : /^\s*%PDF-/;
        const isPdf = header.test(await blob.slice(0, 1024).text());
        const { pdf, parser, renderer, text } = VIEWER_FILES;
        // The choice of libraries would tell the server what kind of file an encrypted one is.
        if (files.addresses.client.encryption.isEncrypted(files.c))
            await fetchLibraries(Object.values(VIEWER_FILES));
        else await fetchLibraries(isPdf ? [pdf, parser, renderer] : [text]);
        const bytes = await blob.arrayBuffer();
        this.#reader = isPdf
            ? await this.#inTime(openPdf(bytes, this))
            : openText(bytes, media, this);
        await this.refresh();
    }

    /** Starts a worker that ends with the viewer. @param {string} url */
    worker(url) {
        this.signal.throwIfAborted();
        const worker = new Worker(scriptUrl(url), { type: 'module' });
        worker.addEventListener('error', (event) => this.fail(event));
        this.signal.addEventListener('abort', () =>
            setTimeout(() => worker.terminate(), CLEANUP_MS),
        );
        return worker;
    }

    /** @param {any} [error] */
    fail(error) {
        if (this.signal.aborted) return;
        this.#stop.abort();
        if (error instanceof ViewerError) this.#error = error.message;
        else if (error?.name === 'PasswordException')
            this.#error = t('It is protected by a password.');
        else this.#error = t('It is damaged, too large, or in an unsupported format.');
        [this.#node, this.#busy] = [undefined, false];
        this.#draw();
        this.stage.querySelector('button')?.focus();
    }

    /** Renders the current page. */
    async refresh() {
        this.#stale = true;
        if (this.#busy || !this.#reader) return;
        this.#busy = true;
        try {
            while (this.#stale && !this.signal.aborted) {
                this.#stale = false;
                this.#draw();
                const { node, count } = await this.#inTime(
                    this.#reader.page(this.#page, this.stage.clientWidth),
                );
                this.signal.throwIfAborted();
                [this.#node, this.#count, this.#page] = [node, count, Math.min(this.#page, count)];
            }
        } catch (error) {
            this.fail(error);
        }
        this.#busy = false;
        this.#draw();
    }

    /** Renders page 1, even if it is the current page. */
    showFirstPage() {
        this.#page = 1;
        this.stage.scrollTop = 0;
        this.refresh();
    }

    /** @template T @param {Promise<T>} step */
    #inTime(step) {
        let wasHidden = false;
        // Browsers do not draw in a hidden tab, so that time does not count.
        const timer = setInterval(() => {
            if (!document.hidden && !wasHidden) this.fail();
            wasHidden = document.hidden;
            if (this.signal.aborted) clearInterval(timer);
        }, STEP_MS);
        return step.finally(() => clearInterval(timer));
    }

    /** @param {number} page */
    #go(page) {
        const next = Math.max(1, Math.min(this.#count, Math.trunc(page)));
        if (next === this.#page) return;
        this.#page = next;
        this.stage.scrollTop = 0;
        this.refresh();
    }

    /** A key turns the page when there is nothing for it to scroll. @param {KeyboardEvent} event */
    #key(event) {
        const { stage } = this;
        if (
            event.target !== stage ||
            event.altKey ||
            event.ctrlKey ||
            event.metaKey ||
            event.shiftKey
        )
            return;
        const forward = document.documentElement.dir === 'rtl' ? -1 : 1;
        const sideways = stage.scrollWidth > stage.clientWidth ? 0 : forward;
        const step = {
            ArrowLeft: -sideways,
            ArrowRight: sideways,
            PageUp: stage.scrollTop < 1 ? -1 : 0,
            PageDown: stage.scrollTop + stage.clientHeight > stage.scrollHeight - 2 ? 1 : 0,
        }[event.key];
        if (!step) return;
        event.preventDefault();
        this.#go(this.#page + step);
    }

    #pager() {
        /** @param {any} event */
        const typed = ({ target }) => {
            this.#go(Number(target.value) || this.#page);
            target.value = this.#page;
        };
        return html`<span class="document-pager">
            ${iconAction('back', t('Previous page'), () => this.#go(this.#page - 1))}
            <input
                type="text"
                inputmode="numeric"
                aria-label=${t('Page number')}
                .value=${String(this.#page)}
                @change=${typed}
            />
            <span role="status"><span class="unseen">${this.#page}</span> / ${this.#count}</span>
            ${iconAction('back', t('Next page'), () => this.#go(this.#page + 1), 'document-next')}
        </span>`;
    }

    #placeholder() {
        if (!this.#error)
            return html`<p class="empty-state" role="status">${t('Loading\u2026')}</p>`;
        const more = html`<p>${this.#error}</p>
            <button type="button" class="primary" @click=${this.download}>
                ${t('Download')}
            </button>`;
        return html`<div role="alert">
            ${emptyState('file', t('This file cannot be shown'), more)}
        </div>`;
    }

    #draw() {
        const { name } = this.media;
        const template = html`<link rel="stylesheet" href=${VIEWER_STYLE} />
            <div class="viewer-head">
                <span class="viewer-title" dir="auto">${name}</span>
                ${iconAction('save', t('Download'), this.download)}
                ${iconAction('close', t('Close'), () => this.close())}
            </div>
            <div
                class="document-stage"
                role="region"
                tabindex="0"
                dir=${this.#node ? 'ltr' : nothing}
                aria-label=${name}
                aria-busy=${this.#busy}
            >
                ${this.#node ?? this.#placeholder()}
            </div>
            ${this.#node ? html`<div class="toolbar">${this.#count > 1 ? this.#pager() : nothing} ${this.#reader?.tools()}</div>` : nothing}`;
        render(template, this.dialog);
    }
}

/** @param {Media} media @param {Files} files @param {() => void} download */
export function showDocument(media, files, download) {
    if (document.querySelector('.viewer[open]')) return; // The user clicked twice while this script loaded.
    const viewer = new DocumentViewer(media, download);
    viewer.open(files).catch((error) => viewer.fail(error));
}
