/* console_organization.js -- the dialog for the organization's name, logo, domains and default channels. */

import { busy, checkBytes, html, live, NAME_BYTES_MAX, nothing, Pager } from './console_kit.js';
import { photoPicker, portrait, render, repeat, searchBox } from './console_kit.js';
import { showDialog, t, toast } from './console_kit.js';

/** @import { Client } from '../../js/client.js' */
/** @typedef {{c: string, title: string}} Channel */

const CHANNELS_MAX = 20; // The server's limit.
const MEETING_EXAMPLE = 'https://meet.example.org/{room}';
const PAGE = 10;
const SEARCH_DELAY_MS = 200;

/** @param {Client} client */
export async function organizationDialog(client) {
    await client.org.load(); // Another administrator may have changed it.
    const defaults = await Promise.all(client.org.channels.map((c) => describe(client, c)));
    const form = new OrganizationForm(client, defaults, () => dialog.close());
    const dialog = showDialog(t('Organization'), () => form.root);
}

/** @param {Client} client @param {string} c @returns {Promise<Channel>} */
async function describe(client, c) {
    const info = await client.session.request('chat.get', { c, preview: true }).catch(() => null);
    return { c, title: info?.title ?? t('Unavailable channel') };
}

class OrganizationForm {
    root = document.createElement('div');
    error = '';
    query = '';

    /** @param {Client} client @param {Channel[]} defaults @param {() => void} close */
    constructor(client, defaults, close) {
        this.client = client;
        this.close = close;
        this.name = client.org.name;
        this.meetingLink = client.org.meetingLink;
        this.domains = client.org.domains;
        this.chosen = new Set(defaults.map(({ c }) => c));
        this.pinned = defaults; // These are listed first, whatever the search finds.
        /** @type {import('../ui/pager.js').Pager<Channel>} */
        this.pager = new Pager(
            async (from) => {
                const fields = { q: this.query, from, limit: PAGE };
                const { groups, next } = await client.session.request('chat.find', fields);
                return { items: groups, next };
            },
            () => this.draw(),
        );
        this.pager.reload();
    }

    draw() {
        const { org } = this.client;
        const logo = photoPicker({
            preview: portrait({ name: org.name || '?', picture: org.logo, group: true }),
            upload: t('Upload logo'),
            remove: org.logo ? t('Remove logo') : '',
            crop: false,
            save: (data) => org.set({ logo: data }),
            done: (error) => this.report(error),
        });
        const form = html`<form
            class="fields"
            @submit=${(/** @type {Event} */ event) => this.submit(event)}
        >
            ${logo}
            <label class="field">
                <span>${t('Organization name')}</span>
                <input name="name" value=${this.name} @input=${checkBytes(NAME_BYTES_MAX)} />
            </label>
            ${this.domainsField()} ${this.channels()} ${this.meetingField()}
            <p class="why" role="alert">${this.error}</p>
            <div class="buttons"><button class="primary" type="submit">${t('Save')}</button></div>
        </form>`;
        render(form, this.root);
    }

    domainsField() {
        const help = t(
            'People with a verified address in these domains can join by single sign-on, and get their imported account at their first company login.',
        );
        return html`<label class="field">
                <span>${t('Email domains')}</span>
                <input
                    name="domains"
                    dir="ltr"
                    maxlength="1024"
                    placeholder="example.org, example.com"
                    value=${this.domains}
                />
            </label>
            <p class="quiet-text">${help}</p>`;
    }

    meetingField() {
        const help = t(
            'For calls with more than six people. {room} is replaced by a random name.',
            { room: '{room}' },
        );
        return html`<label class="field">
                <span>${t('Meeting link')}</span>
                <input
                    name="meeting"
                    dir="ltr"
                    inputmode="url"
                    maxlength="256"
                    pattern="https://[^\\/]+/.*\\{room\\}.*"
                    placeholder=${MEETING_EXAMPLE}
                    title=${MEETING_EXAMPLE}
                    value=${this.meetingLink}
                />
            </label>
            <p class="quiet-text">${help}</p>`;
    }

    channels() {
        const { pinned, pager } = this;
        const found = pager.items.filter(({ c }) => !pinned.some((other) => other.c === c));
        const channels = [...pinned, ...found];
        // Enter in the search box must not save the form.
        const keydown = (/** @type {KeyboardEvent} */ event) => {
            const { type } = /** @type {HTMLInputElement} */ (event.target);
            if (event.key === 'Enter' && type === 'search') event.preventDefault();
        };
        return html`<fieldset class="default-channels" @keydown=${keydown}>
            <legend>${t('Default channels')}</legend>
            <p class="quiet-text">${t('New members join these channels. Guests do not.')}</p>
            ${searchBox(t('Search channels'), this.query, (query) => this.search(query, channels))}
            <div>
                ${repeat(
                    channels,
                    ({ c }) => c,
                    (channel) => this.checkbox(channel),
                )}
            </div>
            ${pager.footer(channels.length === 0 ? t('No public channels found.') : nothing)}
        </fieldset>`;
    }

    /** @param {string} query @param {Channel[]} shown */
    search(query, shown) {
        this.query = query;
        this.pinned = shown.filter(({ c }) => this.chosen.has(c));
        this.pager.reload(SEARCH_DELAY_MS);
    }

    /** @param {Channel} channel */
    checkbox({ c, title }) {
        const checked = this.chosen.has(c);
        const toggle = () => {
            if (!this.chosen.delete(c)) this.chosen.add(c);
            this.draw();
        };
        return html`<label class="check">
            <input
                type="checkbox"
                .checked=${live(checked)}
                ?disabled=${!checked && this.chosen.size >= CHANNELS_MAX}
                @change=${toggle}
            />
            <bdi>${title}</bdi>
        </label>`;
    }

    /** @param {string} error */
    report(error) {
        this.error = error;
        this.draw();
    }

    /** @param {Event} event */
    submit(event) {
        event.preventDefault();
        const form = /** @type {HTMLFormElement} */ (event.target);
        const name = String(new FormData(form).get('name')).trim();
        const link = String(new FormData(form).get('meeting') ?? this.meetingLink).trim();
        const domains = String(new FormData(form).get('domains')).trim();
        const changed = {
            ...(link !== this.meetingLink && { meeting_link: link }),
            ...(domains !== this.domains && { domains }),
        };
        const save = async () => {
            await this.client.org.set({ name, channels: [...this.chosen], ...changed });
            this.close();
            toast(t('Saved.'));
        };
        const button = /** @type {HTMLButtonElement} */ (form.querySelector('[type=submit]'));
        busy(button, save, (error) => this.report(error));
    }
}
