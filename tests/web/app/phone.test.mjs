/* phone.test.mjs -- Back, the on-screen keyboard, safe areas and long presses, in Chromium with touch
 * emulation. It has no on-screen keyboard, so the tests report the visual viewport as iOS does. */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { notYet, until } from '../../lib/until.mjs';
import {
    has,
    messageBox,
    newContext,
    Pages,
    PATIENCE_MS,
    showsLine,
    writeMany,
} from '../lib/pages.mjs';

const UPRIGHT = { width: 390, height: 800 };
const SIDEWAYS = { width: 840, height: 390 };
const PHONE = { viewport: UPRIGHT, hasTouch: true, isMobile: true };
const LINK = 'https://127.0.0.1/timetable';

let pages, context, page, cdp, deck, hold, root;

const ask = (user, op, fields) => pages.cluster.user(user).ask(op, fields);
const row = (c) => page.locator(`.chat[data-chat="${c}"]`);
const tap = (name, scope = page) => scope.getByRole('button', { name, exact: true }).last().tap();
const message = (text) => page.locator('.thread .msg', { hasText: text });

/* In the page: records the close watchers, which Android's Back button triggers. */
function recordWatchers() {
    window.CloseWatcher = class extends window.CloseWatcher {
        constructor(options) {
            super(options);
            window.watcher = this;
        }
    };
}

/* Starts the app in a new window. */
async function start(fragment = '') {
    page = await pages.tab(context, 'ann');
    cdp = await context.newCDPSession(page);
    await page.goto(pages.cluster.url(1) + fragment);
    // The list, which has the connection's state, is not drawn while a chat hides it.
    await page.locator('.dot.online, .thread .msg').first().waitFor({ state: 'attached' });
    await page.waitForFunction(() => document.documentElement.style.getPropertyValue('--keyboard'));
}

/* In the page: what is open, from the bottom to the top. */
function layers() {
    const shown = (selector) =>
        [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility());
    const panes = { list: '.list-body', chat: '.thread', thread: '.replies', panel: '.panel' };
    const parts = { ...panes, page: '.page', sheet: '.msg > .tools' };
    const names = Object.keys(parts).filter((name) => shown(parts[name]).length > 0);
    const dialogs = shown('dialog').map((one) => one.ariaLabel);
    // The history follows a moment later, sooner than a person can press Back.
    const isReady = (history.state?.overlays ?? 0) === dialogs.length + names.includes('sheet');
    return [...names, ...dialogs, ...(isReady ? [] : ['(the history differs)'])].join();
}

const shows = (...expected) =>
    until(`${expected} is open`, async () => {
        const found = await page.evaluate(layers);
        return found === expected.join() || notYet(found);
    });

async function backTo(...expected) {
    await page.evaluate(() => history.back());
    await shows(...expected);
}

async function backLeaves() {
    await until('the list is the first entry', () =>
        page.evaluate(() => window.navigation.currentEntry.index === 0),
    );
    await shows('list');
}

const touch = (type, ...touchPoints) => cdp.send('Input.dispatchTouchEvent', { type, touchPoints });

async function putFingerOn(locator) {
    await locator.scrollIntoViewIfNeeded();
    const { x, y, width, height } = await locator.boundingBox();
    const point = { x: x + width / 2, y: y + height / 2 };
    await touch('touchStart', point);
    return point;
}

/* iOS keeps the page's size, and reports which part of it is visible. */
const setKeyboard = (px, offsetTop = 0) =>
    page.evaluate(
        (values) => {
            for (const [name, value] of Object.entries(values))
                Object.defineProperty(visualViewport, name, { value, configurable: true });
            visualViewport.dispatchEvent(new Event('resize'));
        },
        { height: page.viewportSize().height - px, offsetTop },
    );

/* Waits until an element is at least this far from each edge of the window. */
const keepsAway = (selector, { top = 0, right = 0, bottom = 0, left = 0 }) =>
    until(`${selector} is within ${[top, right, bottom, left]}`, async () => {
        const box = await page.locator(selector).last().boundingBox();
        const { width, height } = page.viewportSize();
        const gaps = box && [
            box.y - top,
            width - right - box.x - box.width,
            height - bottom - box.y - box.height,
            box.x - left,
        ];
        return gaps?.every((gap) => gap > -1) || notYet(gaps);
    });

before(async () => {
    pages = await Pages.open([], { settings: ['previews = off'] });
    const create = async (title) =>
        (await ask('ben', 'chat.new', { key: title, title, users: ['ann'] })).c;
    [deck, hold] = [await create('deck'), await create('hold')];
    const lines = Array.from({ length: 40 }, (_, i) => `line ${i + 1}`);
    await writeMany(pages.cluster.user('ben', { device: 'writer' }), deck, [...lines, LINK]);
    const send = (key, more) =>
        ask('ben', 'send', { c: deck, key, k: 'msg', b: { text: key }, ...more });
    root = (await send('Who has the key?')).s;
    await send('I do', { th: root });
    await ask('ann', 'mark', { c: deck, read: root + 1 });
    context = await newContext(pages.browser, PHONE);
    await context.addInitScript(recordWatchers);
    await start(new URL(await pages.cluster.link(1, 'ann')).hash);
    await page.close();
});
afterEach(
    async () => {
        await page.close();
        assert.deepEqual(pages.complaints, []);
    },
    { timeout: PATIENCE_MS },
); // Closing can hang if Back has wrongly left the app.
after(() => pages?.close());

test('Back closes one thing at a time, keeps the draft, and then leaves', async () => {
    await start();
    await row(deck).tap();
    await messageBox(page).fill('Half a thought');
    await message('line 38').locator('.text').tap();
    await shows('chat', 'sheet');
    await backTo('chat');
    await message('line 38').locator('.text').tap();
    await tap('More', message('line 38'));
    await shows('chat', 'Message');
    await backTo('chat');
    await message('line 38').locator('.text').tap();
    await tap('More', message('line 38'));
    await page.getByRole('menuitem', { name: 'Reply in thread' }).tap();
    await shows('chat', 'thread');
    await tap('Emoji', page.locator('.replies .composer'));
    await shows('chat', 'thread', 'Emoji');
    await backTo('chat', 'thread');
    await backTo('chat');
    await tap('Members');
    await shows('chat', 'panel');
    await backTo('chat');
    await backTo('list');
    await backLeaves();
    await row(deck).tap();
    assert.equal(await messageBox(page).inputValue(), 'Half a thought');
    await messageBox(page).fill('');
});

test('Back asks before it discards what was typed into a dialog', async () => {
    const question = 'Discard what you typed?';
    await start();
    await tap('New chat');
    await page.getByText('Channel', { exact: true }).tap();
    const title = page.locator('input[name=title]');
    await title.fill('galley');
    await backTo('list', 'Create a channel', question);
    await backTo('list', 'Create a channel');
    assert.equal(await title.inputValue(), 'galley');
    await title.evaluate((field) => field.closest('dialog').requestClose()); // As Android does.
    await tap('Discard');
    await backLeaves();
});

test('Back leaves a section of the settings first, and a reload leaves no extra step', async () => {
    await start();
    await tap('Settings');
    await page.locator('.parts button').first().tap();
    await page.locator('.preferences.has-part').waitFor();
    await shows('list', 'Settings');
    await backTo('list', 'Settings');
    await page.locator('.preferences:not(.has-part)').waitFor();
    await shows('list', 'Settings');
    await page.reload();
    await backLeaves();
});

test('after a cold start from a link, Back goes to the chat and then to the list', async () => {
    await start(`#chat=${deck}&s=${root + 1}&th=${root}`);
    await shows('chat', 'thread');
    // Chrome's Back button skips history entries until the user has touched the page.
    await page.evaluate(() => window.watcher.requestClose());
    await shows('chat');
    await page.evaluate(() => window.watcher.requestClose());
    await backLeaves();
});

test('the list is below every chat, whichever way led there', async () => {
    await start();
    await page.getByRole('link', { name: 'Inbox' }).tap();
    await page.getByRole('link', { name: 'Later' }).tap();
    await tap('Back to chats');
    await backLeaves();
    await row(hold).tap();
    await shows('chat');
    // The service worker sends this when a notification is tapped.
    await page.evaluate(
        (place) =>
            navigator.serviceWorker.dispatchEvent(new MessageEvent('message', { data: { place } })),
        { c: deck, s: root + 1, th: root },
    );
    await shows('chat', 'thread');
    await until('the address follows', () => page.url().endsWith(`th=${root}`));
    await backTo('chat');
    await has(page, 'Who has the key?');
    await backTo('list');
    await backLeaves();
});

test('a long press opens the menu of a chat or message, but not while scrolling', async () => {
    await start();
    await putFingerOn(row(deck));
    await page.getByRole('menu').waitFor();
    await touch('touchEnd');
    await shows('list', await page.locator('dialog').getAttribute('aria-label'));
    await backTo('list');
    await row(deck).tap();

    await putFingerOn(message(LINK).locator('a'));
    await shows('chat', 'sheet');
    await touch('touchEnd');
    await message(LINK).getByRole('button', { name: 'Reply in thread' }).waitFor();
    assert.equal(context.pages().length, 1, 'the link was not followed');
    assert.equal(await message(LINK).evaluate((one) => getComputedStyle(one).userSelect), 'none');
    await backTo('chat');

    const { x, y } = await putFingerOn(message('line 35'));
    for (const dy of [30, 60]) await touch('touchMove', { x, y: y + dy });
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 500))); // After the press's own timer.
    await touch('touchEnd');
    assert.equal(await page.evaluate(layers), 'chat');
});

test('the keyboard opens only on request, stays after Send, and covers nothing', async () => {
    const isTyping = () =>
        page.evaluate(() => document.activeElement.closest('.message-box') !== null);
    await start();
    await row(deck).tap();
    await messageBox(page).waitFor();
    assert.equal(await isTyping(), false);
    await messageBox(page).tap();
    await setKeyboard(340, 100);
    await keepsAway('.thread .composer', { bottom: 240 });
    await keepsAway('.thread .bar', { top: 100 });
    await showsLine(page, 'Who has the key?');
    await page.keyboard.type('One\nTwo');
    assert.equal(await messageBox(page).inputValue(), 'One\nTwo');
    await tap('Send');
    await has(page, 'Two');
    assert.equal(await isTyping(), true);

    await setKeyboard(0);
    await backTo('list');
    await keepsAway('.places', { top: UPRIGHT.height - 100 });
    await tap('New chat');
    await page.getByText('Channel', { exact: true }).tap();
    await page.locator('input[name=people]').tap();
    await setKeyboard(500);
    for (const selector of ['dialog', 'input[name=people]'])
        await keepsAway(selector, { bottom: 500 });
});

for (const [name, size, insets] of [
    ['upright', UPRIGHT, { top: 59, right: 0, bottom: 34, left: 0 }],
    ['sideways', SIDEWAYS, { top: 20, right: 59, bottom: 21, left: 59 }],
])
    test(`${name}, everything stays in the safe area, and no field makes iOS zoom`, async () => {
        const check = async (...selectors) => {
            for (const selector of selectors) await keepsAway(selector, insets);
            const small = await page
                .locator('input:not([type=checkbox], [type=radio]), select, textarea, .cm-content')
                .filter({ visible: true })
                .evaluateAll((all) =>
                    all
                        .filter((one) => parseFloat(getComputedStyle(one).fontSize) < 16)
                        .map((one) => one.outerHTML),
                );
            assert.deepEqual(small, []);
        };
        await start();
        await page.setViewportSize(size);
        await cdp.send('Emulation.setSafeAreaInsetsOverride', { insets });
        await check('.list');
        await tap('Settings');
        await check('.preferences .parts', '.preferences .dialog-head');
        await tap('Close');
        await tap('New chat');
        await check('dialog');
        await tap('Close');
        await row(hold).tap();
        const file = { name: `${name}.txt`, mimeType: 'text/plain', buffer: Buffer.from(name) };
        await page.locator('.thread input[type=file]').setInputFiles(file);
        await messageBox(page).fill(`Held ${name}`);
        await tap('Send');
        await message(`Held ${name}`).locator('.tool-more').waitFor({ state: 'attached' }); // It is stored.
        await check('.thread .bar', '.thread .composer');
        await page.locator('.file-card', { hasText: file.name }).tap();
        await check('.viewer-head', '.document-stage', '.document .toolbar');
        await backTo(...(size === SIDEWAYS ? ['list'] : []), 'chat');
        await message(`Held ${name}`).locator('.text').tap();
        await check('.msg:focus > .tools');
        await tap('More', message(`Held ${name}`));
        await check('.menu:not(.placing)');
        await page.getByRole('menuitem', { name: 'Copy link' }).tap();
        await check('.toast');
    });

test('logging out from a dialog reloads the page, although the history is going back', async () => {
    await start();
    await tap('Settings');
    await tap('Log out');
    await page.locator('.cover').waitFor();
    await page.locator('.app').waitFor({ state: 'detached' });
});
