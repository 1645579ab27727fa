/* tests/web/lib/pages.mjs -- people in browsers, each with a page of the client, on a cluster of their
 * own; and what they do there. */

import { chromium } from 'playwright-core';

import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';

export { chromium }; // Only this folder has the package, and the benchmarks need it too.

export const PATIENCE_MS = 60000;
export const FLAGS = [
    '--no-sandbox',
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    // Pages live too briefly here for optimizing compilers and parallel collection to pay off.
    '--js-flags=--no-maglev --no-turbofan --single-threaded-gc',
];

/** @param {string[]} flags - more of the browser's */
export const startBrowser = (flags = []) =>
    chromium.launch({
        executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
        args: [...FLAGS, ...flags],
        timeout: 2 * PATIENCE_MS,
    });

/* In the page: turns off the blinking caret, echo cancellation and large video frames. */
function saveCpu() {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('* { caret-animation: manual }');
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
    const devices = navigator.mediaDevices;
    if (!devices) return;
    const open = devices.getUserMedia.bind(devices);
    const raw = { echoCancellation: false, noiseSuppression: false, autoGainControl: false };
    const small = { width: 160, height: 120 };
    devices.getUserMedia = ({ audio, video }) =>
        open({ audio: audio && { ...raw, deviceId: audio.deviceId }, video: video && small });
}

/* In the page: a banner would cover buttons and repeat texts at moments that a test cannot foresee. */
function hideBanners() {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('.banner-slot { display: none !important }');
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
}

/**
 * Creates a browser profile. Without a GPU the CPU draws every frame of an animation, so animations
 * are off. Installing the service worker costs almost as much as loading the page, so a test that
 * wants it passes `serviceWorkers: 'allow'`. A phone shows message banners only with `banners: true`.
 * @param {import('playwright-core').Browser} browser
 * @param {import('playwright-core').BrowserContextOptions & {banners?: boolean}} options
 */
export async function newContext(browser, { banners = false, ...options } = {}) {
    const context = await browser.newContext({
        viewport: { width: 1100, height: 700 },
        reducedMotion: 'reduce',
        serviceWorkers: 'block',
        ...options,
    });
    context.setDefaultTimeout(PATIENCE_MS);
    await context.addInitScript(saveCpu);
    if (!banners) await context.addInitScript(hideBanners);
    return context;
}

/* Chromium logs these when a test stops a server or goes offline, before a login, for an expired
 * invitation, and for invalid input. */
const EXPECTED = /ERR_CONNECTION|ERR_INTERNET_DISCONNECTED|WebSocket|status of 4(01|10|22)/;

export class Pages {
    /** @type {string[]} Errors of all pages. */
    complaints = [];

    /* flags: more of the browser's. options: for Cluster.dev. */
    static async open(flags = [], options = {}) {
        const pages = new Pages();
        pages.cluster = await Cluster.dev(options);
        pages.browser = await startBrowser(flags);
        return pages;
    }

    async close() {
        await this.browser?.close();
        await this.cluster.stop();
    }

    /**
     * A browser of their own, logged in at front-end j.
     * @param {number} j
     * @param {string} user
     * @param {import('playwright-core').BrowserContextOptions} options
     */
    async visit(j, user, options = {}) {
        const context = await newContext(this.browser, options);
        const page = await this.tab(context, user);
        await page.goto(await this.cluster.link(j, user));
        await page.locator('.dot.online').waitFor();
        return page;
    }

    /* A new browser that opens a link. */
    async newcomer(link, width, options = {}) {
        const viewport = { width, height: 700 };
        const context = await newContext(this.browser, { viewport, ...options });
        const page = await this.tab(context, 'newcomer');
        await page.goto(link);
        return page;
    }

    /* The invitation that `parley dev` prints: for one, who becomes an administrator. */
    get invitation() {
        return this.cluster.output.match(/http\S+#join=\S+/)[0];
    }

    /* A page whose errors count. */
    async tab(context, user) {
        const page = await context.newPage();
        page.on('pageerror', (error) => this.complaints.push(`${user}: ${error.stack}`));
        page.on('console', (message) => {
            // Chromium guesses this name on a page that names no icon, such as /healthz.
            if (message.location().url.endsWith('/favicon.ico')) return;
            if (message.type() === 'error' && !EXPECTED.test(message.text())) {
                this.complaints.push(`${user}: ${message.text()}`);
            }
        });
        return page;
    }
}

/* Accept the invitation that the page has opened, as the page of version 0.2 did: the account gets
 * no password, and no organization is set up. auth/join.test.mjs tests today's form. */
export async function comeIn(page, name) {
    await page.locator('input[name=name]').waitFor();
    await page.evaluate(async (name) => {
        const { code } = JSON.parse(sessionStorage.getItem('parley/invitation'));
        const body = JSON.stringify({ code, name });
        const reply = await fetch('/v1/join', { method: 'POST', body });
        if (!reply.ok) throw new Error(await reply.text());
        for (const storage of [sessionStorage, localStorage])
            storage.removeItem('parley/invitation');
    }, name);
    await page.reload();
    await page.locator('.dot.online').waitFor();
}

/* Matches the editor, or a text area that no editor is about to replace, as in version 0.3. */
export const MESSAGE_FIELD = '.composer :is(.cm-content, textarea:not(.provisional))';

/* In the page: focuses a field and selects a range, by default all of its text.
 * Returns false if it cannot get the focus, as behind a dialog. */
export function selectInField(field, range) {
    const box = field.closest('.message-box')?.box ?? field;
    box.focus();
    box.setSelectionRange(...(range ?? [0, box.value.length]));
    return document.activeElement === field;
}

/**
 * Returns a locator for the field of a pane's composer. Playwright's own fill() and inputValue()
 * use the DOM, in which the editor hides marks and lines, so they are replaced.
 * @param {import('playwright-core').Page | import('playwright-core').FrameLocator} page
 */
export function messageBox(page, pane = '.thread') {
    const field = page.locator(`${pane} ${MESSAGE_FIELD}`);
    const select = (range) =>
        until('the message box has the focus', () =>
            field.filter({ visible: true }).evaluate(selectInField, range),
        );
    return Object.assign(field, {
        inputValue: () => field.evaluate((one) => (one.closest('.message-box')?.box ?? one).value),
        setSelectionRange: (from, to) => select([from, to]),
        async fill(text) {
            await select();
            const { keyboard } = field.page();
            await (text === '' ? keyboard.press('Delete') : keyboard.insertText(text));
        },
    });
}

export async function say(page, text) {
    await messageBox(page).fill(text);
    await page.keyboard.press('Enter');
}

/* What the page shows, top to bottom. */
export function texts(page) {
    return page
        .locator('.thread .msg')
        .evaluateAll((all) => all.map((one) => one.querySelector('.text').textContent));
}

export const has = (page, text) =>
    page.locator('.thread .msg .text', { hasText: text }).last().waitFor();

/* Which messages are on the screen: their texts. */
export const onScreen = (page) =>
    page.locator('.thread .messages').evaluate((box) => {
        const { top, bottom } = box.getBoundingClientRect();
        const isThere = (one) => {
            const place = one.getBoundingClientRect();
            return place.top >= top && place.bottom <= bottom;
        };
        return [...box.querySelectorAll('.msg .text')]
            .filter(isThere)
            .map((one) => one.textContent);
    });

export const showsLine = (page, line) =>
    until(`${line} is on the screen`, async () => {
        const lines = await onScreen(page);
        return lines.includes(line) || notYet(lines);
    });

/* Sends many messages in order, from another device of the user. */
export async function writeMany(user, c, texts) {
    const connection = await user.connect();
    const send = (text, n) => connection.ask('send', { c, n, k: 'msg', b: { text } });
    for (let at = 0; at < texts.length; at += 32)
        await Promise.all(texts.slice(at, at + 32).map((text, i) => send(text, at + i + 1)));
    connection.close();
}

/* Suggestions move the button shortly after a name is typed, so the mouse could miss it. Enter does
 * not press it in Firefox when several windows are open. */
export const submitNewChat = (page, name) =>
    page.getByRole('button', { name, disabled: false }).evaluate((button) => {
        button.focus();
        button.click();
    });

/* Open a direct chat with somebody, by their id. */
export async function writeTo(page, user) {
    await page.getByRole('button', { name: 'New chat' }).click();
    await page.locator('input[name=people]').fill(user);
    await submitNewChat(page, 'Start chat');
    // The dialog looks the user up first. Until it closes, the composer is the previous chat's.
    await page.waitForFunction(() => {
        const form = document.querySelector('dialog[open] input[name=people]')?.form;
        return !form || form.querySelector('.why')?.textContent;
    });
}

export const openInbox = (page) => page.getByRole('link', { name: 'Inbox' }).press('Enter');

/* Opens the Inbox's list of mentions and replies. */
export async function openRecent(page) {
    await openInbox(page);
    await page.locator('.page .tabs').getByRole('button', { name: 'Recent' }).press('Enter');
}

export const inboxBadge = (page) => page.locator('[href="#page=inbox"] .badge');

/* The Inbox's card for a chat, or for one of its threads. */
export const inboxCard = (page, c, th = 0) =>
    page.locator(`.inbox-card[data-chat="${c}"][data-thread="${th}"]`);

/* Leaves the Inbox for a card's conversation. */
export const openCard = (card) => card.getByRole('heading').getByRole('button').press('Enter');

/* Types into the Ctrl+K switcher, and returns the options. */
export async function jumpTo(page, text) {
    await page.keyboard.press('Control+k');
    await page.locator('.picker input').fill(text);
    return page.locator('.picker').getByRole('option');
}

/* Opens the search page with a query, and returns the page's search box. */
export async function searchFor(page, text) {
    await (await jumpTo(page, text)).filter({ hasText: 'Search messages for' }).click();
    return page.getByRole('searchbox', { name: 'Search messages' });
}

/* Make a private channel of oneself and others, and open it. */
export async function makeGroup(page, title, users) {
    await page.getByRole('button', { name: 'New chat' }).click();
    await page.getByText('Channel', { exact: true }).click();
    await page.getByRole('radio', { name: 'Private' }).check();
    await page.locator('input[name=title]').fill(title);
    await page.locator('input[name=people]').fill(users.join(' '));
    await submitNewChat(page, 'Create channel');
    await page.locator('.thread .bar-title', { hasText: title }).waitFor();
}

/* The second half of a double click, wherever the pointer is. */
export async function secondClick({ mouse }) {
    await mouse.down({ clickCount: 2 });
    await mouse.up({ clickCount: 2 });
}
