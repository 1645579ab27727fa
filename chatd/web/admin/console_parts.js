/* console_parts.js -- the lists, forms and controls that the console's screens share. */

import { busy, html, iconAction, live, nothing, Pager, repeat, t, tn } from './console_kit.js';
import {
    chatLabel,
    isDirect,
    searchBox,
    showDialog,
    showMenu,
    toast,
    whyNot,
} from './console_kit.js';

/** @import { Client } from '../../js/client.js' */
/** @import { App } from '../app/app.js' */
/** @import { Item } from '../ui/menu.js' */

/** @typedef {{render(): unknown, close(): void}} Screen */

const TYPING_MS = 200;
const ROWS_WANTED = 20;
const REQUESTS_MAX = 10; // For one page on the screen.
const RETENTION_DAYS = [30, 90, 180, 365, 730, 1825];

/** A list with a search box. @template Row */
export class List {
    query = '';

    /**
     * The server limits the work for one request, so a page may be short. More are fetched then.
     * @param {App} app
     * @param {(query: string, cursor: any) => Promise<{items: Row[], next?: any}>} fetchPage
     */
    constructor(app, fetchPage) {
        /** @type {import('../ui/pager.js').Pager<Row>} */
        this.pager = new Pager(
            async (cursor) => {
                const query = this.query.trim();
                const page = await fetchPage(query, cursor);
                for (let i = 1; i < REQUESTS_MAX && query === this.query.trim(); i++) {
                    if (page.next === undefined || page.items.length >= ROWS_WANTED) break;
                    const { items, next } = await fetchPage(query, page.next);
                    Object.assign(page, { items: [...page.items, ...items], next });
                }
                return page;
            },
            () => app.schedule(),
        );
        this.pager.reload();
    }

    /** @param {Row} row */
    remove(row) {
        this.pager.items = this.pager.items.filter((other) => other !== row);
    }

    /** @param {string} label */
    search(label) {
        return searchBox(label, this.query, (query) => {
            this.query = query;
            this.pager.reload(TYPING_MS);
        });
    }

    /** @param {string} label @param {(row: Row) => unknown} renderRow @param {unknown} empty */
    render(label, renderRow, empty) {
        return html`<ul class="entries" aria-label=${label}>
                ${repeat(this.pager.items, (row) => row, renderRow)}
            </ul>
            ${this.pager.footer(empty)}`;
    }
}

/**
 * @param {unknown} picture
 * @param {unknown} title
 * @param {unknown[]} details - those that are empty are left out
 * @param {unknown} [actions]
 */
export const entry = (picture, title, details, actions) =>
    html`<li class="entry console-entry">
        ${picture}
        <div class="entry-text">
            <div class="console-title">${title}</div>
            <div class="quiet-text console-details">
                ${details.filter(Boolean).map((detail) => html`<bdi>${detail}</bdi>`)}
            </div>
        </div>
        ${actions ?? nothing}
    </li>`;

/** @param {string} name @param {(string | false | undefined)[]} tags */
export const named = (name, ...tags) =>
    html`<strong dir="auto">${name}</strong>
        ${tags.filter(Boolean).map((tag) => html`<span class="tag">${tag}</span>`)}`;

/** @param {string} name - of the row @param {() => (Item | false)[]} items */
export function rowMenu(name, items) {
    const label = t('Actions for {name}', { name });
    const chosen = () => /** @type {Item[]} */ (items().filter(Boolean));
    return iconAction('more', label, (event) => showMenu(label, event, chosen()));
}

/** Returns a handler that runs work, shows why it failed, and redraws. @param {App} app @param {() => Promise<unknown>} work */
export const attempt = (app, work) => () =>
    work()
        .catch((refusal) => toast(whyNot(refusal)))
        .finally(() => app.schedule());

/**
 * @param {string} label
 * @param {Iterable<[string, string]>} choices - values and their texts
 * @param {string} chosen
 * @param {(value: string) => void} choose
 */
export const select = (label, choices, chosen, choose, name = '') =>
    html`<select
        aria-label=${label}
        name=${name || nothing}
        @change=${(/** @type {any} */ event) => choose(event.target.value)}
    >
        ${[...choices].map(
            ([value, text]) =>
                html`<option value=${value} .selected=${live(value === chosen)}>${text}</option>`,
        )}
    </select>`;

/** @param {number} days - 0 means forever */
export const retentionText = (days) =>
    days === 0 ? t('Forever') : tn('{n} day', '{n} days', days);

/** The usual periods, and the current one. @param {number} current @returns {[string, string][]} */
export const retentionChoices = (current) =>
    [...new Set([0, ...RETENTION_DAYS, current])]
        .sort((a, b) => a - b)
        .map((days) => [String(days), retentionText(days)]);

/** @param {number} days */
export const retentionWarning = (days) =>
    tn(
        'Messages older than {n} day will be deleted permanently.',
        'Messages older than {n} days will be deleted permanently.',
        days,
    );

/** @param {Client} client @param {string} c @param {string} [title] - if the server told it */
export function placeName(client, c, title) {
    if (isDirect(c)) return t('Direct message');
    if (title) return `#${title}`;
    return client.inbox.rows.has(c) ? chatLabel(client, c) : t('Private channel');
}

/** @param {string} label @param {string} value */
function secretField(label, value) {
    /** Pages without TLS have no navigator.clipboard. @param {any} event */
    const copy = (event) => {
        event.currentTarget.previousElementSibling.select();
        toast(document.execCommand('copy') ? t('Copied') : t('Copy it manually'));
    };
    return html`<div class="field">
        <span>${label}</span>
        <div class="made-link">
            <input type="text" readonly dir="ltr" aria-label=${label} .value=${value} />
            <button type="button" class="primary" @click=${copy}>${t('Copy')}</button>
        </div>
    </div>`;
}

/**
 * Opens a form. It closes once `submit` has succeeded, unless that returns secrets to show.
 * @param {string} title
 * @param {(draw: () => void) => unknown} fields
 * @param {string} yes
 * @param {(values: Record<string, string>) => Promise<[string, string][] | void>} submit
 */
export function formDialog(title, fields, yes, submit) {
    /** @type {[string, string][] | void} */
    let secrets;
    let why = '';
    /** @param {any} event */
    const onsubmit = async (event) => {
        event.preventDefault();
        const values = /** @type {any} */ (Object.fromEntries(new FormData(event.target)));
        const work = async () => {
            secrets = await submit(values);
            if (!secrets) dialog.close();
        };
        await busy(event.target.querySelector('[type=submit]'), work, (text) => (why = text));
        dialog.draw();
        if (secrets) dialog.element.querySelector('input')?.focus();
    };
    const dialog = showDialog(title, ({ draw }) =>
        secrets
            ? html`<p class="quiet-text">${t('Copy this now. It is shown only once.')}</p>
                  ${secrets.map(([label, value]) => secretField(label, value))}`
            : html`<form class="fields console-form" @submit=${onsubmit}>
                  ${fields(draw)}
                  <button type="submit" class="primary">${yes}</button>
                  <p class="why" role="alert">${why}</p>
              </form>`,
    );
}
