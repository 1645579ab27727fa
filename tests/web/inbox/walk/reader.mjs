/* reader.mjs -- the reader's browser: mouse, keyboard, window and network. */
import { until } from '../../../lib/until.mjs';
import { MESSAGE_FIELD, newContext } from '../../lib/pages.mjs';
import { observe } from './observer.mjs';

export const HEIGHT = 700;
const ATTEMPT_MS = 2000; // After this long, a click looks for its target again.

/** In the page: the elements that a click at their center would hit. */
function reachable([selector, text]) {
    return [...document.querySelectorAll(selector)].filter((element) => {
        const { x, y, width, height } = element.getBoundingClientRect();
        const hit = document.elementFromPoint(x + width / 2, y + height / 2);
        return element.contains(hit) && !element.disabled && element.textContent.includes(text);
    });
}

/** In the page: Chromium's offline mode only stalls an open connection, so this closes it. */
function closeSocketsWhenOffline() {
    window.WebSocket = class extends WebSocket {
        constructor(...args) {
            super(...args);
            addEventListener('offline', () => {
                this.close();
                this.dispatchEvent(new CloseEvent('close', { code: 1006 }));
            });
        }
    };
}

/** Serves the client's files as its service worker would. @param {import('playwright-core').Route} route */
const serve = (route) =>
    route
        .fetch()
        .then((response) => route.fulfill({ response }))
        .catch(() => {}); // The page was reloaded meanwhile.

export class Reader {
    online = true;

    /** @param {import('../../lib/pages.mjs').Pages} pages @param {string} user */
    static async create(pages, user) {
        const viewport = { width: 1440, height: HEIGHT };
        const context = await newContext(pages.browser, { viewport });
        for (const script of [observe, closeSocketsWhenOffline])
            await context.addInitScript(script);
        const reader = new Reader(await pages.tab(context, user));
        await reader.page.goto(await pages.cluster.link(1, user));
        await reader.started();
        return reader;
    }

    /** @param {import('playwright-core').Page} page */
    constructor(page) {
        this.page = page;
    }

    /** The chat and the thread in the address. */
    get place() {
        const fields = new URLSearchParams(new URL(this.page.url()).hash.slice(1));
        return { c: fields.get('chat'), th: Number(fields.get('th')) };
    }

    /** On a phone, the list is not drawn while a chat covers it. */
    get hidesList() {
        return this.page.viewportSize().width < 500 && this.place.c !== null;
    }

    async started() {
        const inList = [this.online ? '.dot.online' : '.dot', '.list .chat[data-chat]'];
        for (const one of this.hidesList ? ['.thread .bar-title'] : inList)
            await this.page.locator(one).first().waitFor({ state: 'attached' });
    }

    /** Waits until the page has drawn what the last input has changed. */
    drawn() {
        return this.page.evaluate(async () => {
            for (let i = 0; i < 2; i++) await new Promise(requestAnimationFrame);
        });
    }

    /**
     * Returns one of the matching elements that the mouse can reach, or null.
     * @param {string} selector @param {{text?: string, roll?: number}} [options] - roll: picks among them
     */
    async find(selector, { text = '', roll = 0 } = {}) {
        const all = await this.page.evaluateHandle(reachable, [selector, text]);
        return (await all.evaluateHandle((list, n) => list[n % list.length], roll)).asElement();
    }

    /** Clicks what find() returns. Returns false if there is nothing. */
    async click(selector, { button = 'left', ...options } = {}) {
        let element;
        await until(`a click on ${selector}`, async () => {
            element = await this.find(selector, options);
            const click = element?.click({ button, timeout: ATTEMPT_MS });
            return !click || click.then(() => true).catch(() => false);
        });
        if (element) await this.drawn();
        return element !== null;
    }

    async press(key) {
        await this.page.keyboard.press(key);
        await this.drawn();
    }

    async closeDialogs() {
        await until('no dialog is open', async () => {
            if ((await this.page.locator('dialog[open]').count()) === 0) return true;
            await this.press('Escape');
            return false;
        });
    }

    /** Clicks something in the sidebar, which a chat or a thread may hide. @param {string} selector */
    async clickInSidebar(selector) {
        await until(`${selector} is in reach`, async () => {
            if (await this.click(`.list ${selector}`)) return true;
            for (const way of [
                '.details [aria-label=Close]',
                '.round.back',
                '.places a:not([href^="#"])',
            ])
                if (await this.click(way)) break;
            return false;
        });
    }

    /** Follows a link to a message. */
    async follow({ s, where: { c, th } }) {
        const hash = `#chat=${c}&s=${s}${th ? `&th=${th}` : ''}`;
        await this.page.evaluate((to) => (location.hash = to), hash);
        await this.page.waitForFunction(() => !location.hash.includes('&s='));
    }

    /** Sends a message from one of the composers on the screen. Returns false if there is none. */
    async write(text, roll) {
        if (!(await this.click(MESSAGE_FIELD, { roll }))) return false;
        await this.page.keyboard.insertText(text);
        await this.press('Enter');
        return true;
    }

    /** @param {boolean} online */
    async setOnline(online) {
        const context = this.page.context();
        this.online = online;
        if (!online) await context.route((url) => !url.pathname.startsWith('/v1/'), serve);
        await context.setOffline(!online);
        if (online) await context.unrouteAll({ behavior: 'wait' });
        const [sign, present] = this.hidesList
            ? [
                  this.page.locator('.thread .bar-sub', {
                      hasText: /You are offline|Cannot reach/,
                  }),
                  !online,
              ]
            : [this.page.locator('.dot.online'), online];
        await sign.waitFor({ state: present ? 'attached' : 'detached' });
    }
}
