/* tests/robustness/reader.mjs -- the web client of the user who receives everything. */
import assert from 'node:assert/strict';

import { notYet, until } from '../lib/until.mjs';
import { newContext } from '../web/lib/pages.mjs';

export const UNSHOWABLE = 'This message cannot be shown';

/* What a value looks like when code takes it for another type. */
const GARBLED = /\[object \w+\]|undefined|NaN|Infinity|native code|Invalid Date/;

export class Reader {
    errors = []; // Uncaught in the page.

    static async open(browser, cluster, user, { prepare = () => {}, ...options } = {}) {
        const reader = new Reader();
        reader.context = await newContext(browser, options);
        await reader.context.grantPermissions(['notifications']);
        await reader.context.addInitScript(prepare);
        const page = (reader.page = await reader.context.newPage());
        page.on('pageerror', (error) => reader.errors.push(error.stack));
        page.on('dialog', () => reader.errors.push('HTML from a message was executed'));
        const token = cluster.token(user);
        await page.goto(`${cluster.origin()}/#token=${token}`);
        await page.locator('.dot.online').waitFor();
        return reader;
    }

    /* Waits until check() returns true in the page, and not what it found instead.
     * Fails at the first uncaught error. */
    async until(what, check, argument) {
        await until(what, async () => {
            const found = this.errors.length > 0 || (await this.page.evaluate(check, argument));
            return found === true || notYet(found);
        });
        assert.ok(this.errors.length === 0, `${what}: ${this.errors[0]}`);
    }

    /* Fails unless all that is on the screen after the next frame makes sense. */
    async expectIntact(what) {
        const text = await this.page.evaluate(async () => {
            await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
            return document.body.textContent;
        });
        assert.ok(this.errors.length === 0, `${what}: ${this.errors[0]}`);
        assert.equal(GARBLED.exec(text)?.[0], undefined, what);
        assert.ok(!text.includes(UNSHOWABLE), `${what}: validation let a bad value through`);
        assert.ok(!text.includes('Something went wrong'), what);
    }

    expectCount(what, selector, count) {
        const check = ([all, wanted]) => {
            const { length } = document.querySelectorAll(all);
            return length === wanted || `${length} of ${wanted} are shown`;
        };
        return this.until(what, check, [selector, count]);
    }

    /* Waits until the cached chat list has reached the heads, given as [chat, seq] pairs. */
    expectCached(what, heads) {
        const check = async (wanted) => {
            window.dispatchEvent(new Event('pagehide')); // The client saves its cache at once.
            const result = (request) =>
                new Promise((done) => (request.onsuccess = () => done(request.result)));
            const db = await result(indexedDB.open('parley/reader'));
            const list = await result(db.transaction('list').objectStore('list').get('list'));
            db.close();
            const cached = new Map(JSON.parse(list ?? '{}').chats?.map(({ c, head }) => [c, head]));
            return wanted.find(([c, head]) => !(cached.get(c) >= head)) ?? true;
        };
        return this.until(what, check, heads);
    }

    /* Clicks without the driver's checks for visibility and animation, which cost most of the time. */
    async click(selector, hasText) {
        await this.page.locator(selector, { hasText }).last().dispatchEvent('click');
    }

    openChat(c) {
        return this.click(`[data-chat="${c}"]`);
    }

    /* Waits until an element has loaded all pages of its list, checks it, and counts its rows. */
    async expectList(what, selector) {
        const check = (within) => {
            const box = document.querySelector(`${within}:not([hidden])`);
            const loaded = box && !box.textContent.includes('Loading\u2026');
            const more = [...(box?.querySelectorAll('button:not([hidden])') ?? [])].find(
                ({ textContent }) => /^\s*Show (older|more)\s*$/.test(textContent),
            );
            // A Pager ignores clicks while it loads, but the dialogs do not.
            const lines = box?.querySelectorAll('li, .media-cell').length;
            if (loaded && more && (more.asked !== lines || more.closest('.pager'))) more.click();
            if (loaded && more) more.asked = lines;
            return Boolean(loaded && !more) || box?.textContent.slice(0, 200);
        };
        await this.until(what, check, selector);
        await this.expectIntact(what);
        return this.page.locator(`${selector} li`).count();
    }
}
