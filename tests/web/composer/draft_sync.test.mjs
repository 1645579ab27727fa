/* draft_sync.test.mjs -- a draft follows its user between two browsers.
 * tests/web/sdk/draft_sync.test.mjs has the rules. */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { has, messageBox, Pages } from '../lib/pages.mjs';

const written = []; // The texts that the phone has sent in `draft.set`.

let pages, phone, desk, ann, c, other, root;

const open = async (page, chat, text) => {
    await page.locator(`.chat[data-chat="${chat}"]`).press('Enter');
    await has(page, text);
};
const shows = (page, text, pane) =>
    until(`the draft "${text}"`, async () => (await messageBox(page, pane).inputValue()) === text);
const hide = (page) =>
    page.evaluate(() => {
        Object.defineProperty(document, 'hidden', { value: true, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
        delete document.hidden;
    });

before(async () => {
    pages = await Pages.open();
    ann = pages.cluster.user('ann');
    ({ c } = await ann.ask('chat.new', { key: 'a', title: 'plans' }));
    ({ c: other } = await ann.ask('chat.new', { key: 'b', title: 'other' }));
    ({ s: root } = await ann.say(c, 'about plans'));
    await ann.say(other, 'about other');
    phone = await pages.visit(1, 'ann');
    desk = await pages.visit(2, 'ann', { bypassCSP: true });
    let listed = false;
    phone.on('websocket', (socket) =>
        socket.on('framesent', ({ payload }) => {
            const request = JSON.parse(`${payload}`);
            listed ||= 'drafts' in request;
            if (request['draft.set']) written.push(request['draft.set'].text);
        }),
    );
    await phone.reload();
    await until('the phone has requested the drafts', () => listed);
    for (const page of [phone, desk]) await open(page, c, 'about plans');
});

afterEach(() => assert.deepEqual(pages.complaints, []));

after(() => pages?.close());

test('leaving the chat shares a draft, and sending it clears the other device', async () => {
    await messageBox(phone).fill('prompt');
    await messageBox(phone).press('Enter');
    await messageBox(phone).fill('see attached');
    const file = { name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') };
    await phone.locator('.thread input[type=file]').setInputFiles(file);
    await phone.locator('.tray-file').waitFor();
    await open(phone, other, 'about other');
    await shows(desk, 'see attached');
    assert.deepEqual(written, ['see attached']);
    await desk.getByText('This draft has files on another device').waitFor();
    await messageBox(desk).press('Enter');
    await open(phone, c, 'see attached');
    await shows(phone, '');
});

test('a conflict waits for the typist, and then shows both texts', async () => {
    await messageBox(desk).fill('from the desk');
    await messageBox(desk).press('Home');
    await messageBox(phone).fill('from the phone');
    await hide(phone);
    await until('it is stored', async () => (await ann.ask('drafts')).drafts.length === 1);
    await ann.say(c, 'after the push');
    await has(desk, 'after the push');
    await shows(desk, 'from the desk');
    await hide(desk);
    for (const page of [desk, phone]) await shows(page, 'from the desk\n\nfrom the phone');
    await desk.getByText('Both versions are here').waitFor();
    await desk.keyboard.type('A ');
    await shows(desk, 'A from the desk\n\nfrom the phone'); // The cursor has not moved.
    assert.deepEqual(await violationsIn(desk), []);
    await messageBox(desk).fill('');
    await shows(phone, '');
});

test('a reply appears in its thread, and a draft that cannot be shared says so', async () => {
    await ann.ask('draft.set', { c, th: root, key: 'k', text: 'half a reply' });
    await messageBox(phone).fill('word '.repeat(3200));
    await phone.getByRole('link', { name: 'Later' }).press('Enter');
    await phone.locator('.entry', { hasText: /word.*Only on this device/s }).waitFor();
    await phone.locator('.entry', { hasText: 'half a reply' }).press('Enter');
    await shows(phone, 'half a reply', '.replies');
});
