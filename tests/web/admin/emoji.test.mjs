/* tests/web/admin/emoji.test.mjs -- adding, using and removing a custom emoji in a browser, by
 * keyboard. It checks each screen with axe, and saves it if SCREENSHOTS names a folder. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { has, messageBox, Pages } from '../lib/pages.mjs';

const GIF = 'R0lGODlhAQABAIAAAP8AAAAAACwAAAAAAQABAAACAkQBADs=';
const requests = []; // What the reader's page asks about emoji.

let pages, page, reader, alice, c;

const press = (name, within = page) =>
    within.getByRole('button', { name, exact: true }).press('Enter');
const image = (tab, where, name = 'team-logo') =>
    tab.locator(`.thread ${where} img[alt=":${name}:"]`);
const widthOf = (locator) => locator.evaluate((img) => img.decode().then(() => img.naturalWidth));

async function check(name) {
    assert.deepEqual(await violationsIn(page), []);
    if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png` });
}

async function openChat(tab) {
    await tab.locator(`.chat[data-chat="${c}"]`).press('Enter');
    await has(tab, 'Welcome');
    await tab.getByTitle('2 members').waitFor();
}

async function openConsole() {
    await page.getByRole('link', { name: 'Admin' }).press('Enter');
    await press('Emoji', page.locator('.console-tabs'));
}

/* In the page: a PNG that is far beyond the server's limit. */
function largeImage() {
    const canvas = Object.assign(document.createElement('canvas'), { width: 600, height: 400 });
    const pixels = new ImageData(600, 400);
    pixels.data.forEach((_, i) => (pixels.data[i] = i % 4 > 1 ? 255 : Math.random() * 200));
    canvas.getContext('2d').putImageData(pixels, 0, 0);
    return canvas.toDataURL().split(',')[1];
}

/* In the page: how many images the offline cache has. */
async function cachedCount() {
    const result = (request) =>
        new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const db = await result(indexedDB.open('parley/bob'));
    const images = await result(db.transaction('list').objectStore('list').get('emoji'));
    db.close();
    return images?.length;
}

before(async () => {
    pages = await Pages.open();
    alice = pages.cluster.user('alice');
    await pages.cluster.parley('user', 'role', 'alice', 'admin');
    ({ c } = await alice.ask('chat.new', { key: 'k', title: 'launch', users: ['bob'] }));
    await alice.say(c, 'Welcome :team-logo: and `:team-logo:`');
    page = await pages.visit(1, 'alice', { bypassCSP: true });
    reader = await pages.visit(2, 'bob');
    reader.on('request', (request) => /custom_sync/.test(request.url()) && requests.push('script'));
    reader.on('websocket', (socket) =>
        socket.on('framesent', ({ payload }) =>
            requests.push(...(`${payload}`.match(/emoji\.\w+[^}]*/g) ?? [])),
        ),
    );
    await reader.reload();
});

after(() => pages?.close());

test('without custom emoji, a name is text and causes no request for them', async () => {
    await openChat(reader);
    await has(reader, 'Welcome :team-logo: and');
    assert.deepEqual(requests, []);
});

test('an administrator adds a large image, and an open page shows it outside code', async () => {
    const choose = (buffer) =>
        page
            .locator('dialog [type=file]')
            .setInputFiles({ name: 'Team Logo.png', mimeType: 'image/png', buffer });
    const save = () => page.locator('dialog [type=submit]:enabled').press('Enter');
    await openConsole();
    await press('Add emoji');
    await choose(Buffer.from('not an image'));
    await save();
    await page.getByText('This image cannot be read').waitFor();
    await choose(Buffer.from(await page.evaluate(largeImage), 'base64'));
    await check('emoji-add');
    await save();
    await page.locator('dialog').waitFor({ state: 'detached' });
    await page.locator('.page .entry img').waitFor();
    await check('emoji-list');
    assert.equal(await widthOf(image(reader, '.text')), 96);
    assert.equal(await reader.locator('.thread .text code').textContent(), ':team-logo:');
});

test('it is suggested, picked and used as a reaction', async () => {
    const typed = (text) => until(text, async () => (await messageBox(page).inputValue()) === text);
    const pick = async () => {
        await page.getByRole('group', { name: 'Custom emoji' }).waitFor();
        await page.getByLabel('Search emoji').fill('team-lo');
        await check('emoji-picker');
        await page.getByLabel('Search emoji').press('Enter');
        await page.locator('dialog').waitFor({ state: 'detached' });
    };
    await openChat(page);
    await messageBox(page).fill(':team-l');
    await image(page, '.completion').waitFor();
    await messageBox(page).press('Tab');
    await typed(':team-logo: ');
    await messageBox(page).fill('Go');
    await press('Emoji', page.locator('.thread .composer'));
    await pick();
    await typed('Go :team-logo: ');
    await page.locator('.thread .msg .text').hover();
    await press('React with another emoji');
    await pick();
    for (const tab of [page, reader]) await image(tab, '.reaction').waitFor();
    await check('emoji-message');
});

test('a page downloads each image once, before any message has it', async () => {
    await alice.ask('emoji.add', { name: 'unused', data: GIF });
    await until('both are cached', async () => (await reader.evaluate(cachedCount)) === 2);
    await reader.reload();
    await alice.say(c, ':unused:');
    assert.ok(await widthOf(image(reader, '.text', 'unused')));
    await alice.ask('emoji.add', { name: 'last', data: GIF });
    const downloads = () =>
        requests.filter((text) => text.includes('.get')).map((text) => text.split('"').at(-2));
    await until('the last one is requested', () => downloads().includes('last'));
    assert.deepEqual(downloads(), ['team-logo', 'unused', 'last']);
});

test('large GIFs stay as they are, and names work in any script and case', async () => {
    const buffer = Buffer.concat([Buffer.from(GIF, 'base64')], 128 * 1024);
    await openConsole();
    for (const name of ['承知', 'Gru\u0308ezi_Wohl', 'ShipIt2']) {
        await press('Add emoji');
        await page
            .locator('dialog [type=file]')
            .setInputFiles({ name: `${name}.gif`, mimeType: 'image/gif', buffer });
        await page.locator('dialog [type=submit]:enabled').press('Enter');
        await page.locator('dialog').waitFor({ state: 'detached' });
    }
    const { emoji } = await alice.ask('emoji.get', { names: ['承知'] });
    assert.equal(emoji[0].data, buffer.toString('base64'));

    await openChat(page);
    await messageBox(page).fill(':GRÜ');
    await image(page, '.completion', 'grüezi_wohl').waitFor();
    await messageBox(page).fill(':承');
    await image(page, '.completion', '承知').waitFor();
    await messageBox(page).fill('');
    const devtools = await page.context().newCDPSession(page);
    for (const [text, expected] of [
        ['：承知：', ':承知:'],
        ['。：ｔａｄａ：', ':承知:。🎉'],
    ]) {
        const cursor = { selectionStart: text.length, selectionEnd: text.length };
        await devtools.send('Input.imeSetComposition', { text, ...cursor });
        await page.locator('.thread .completion [role=option]').waitFor();
        await devtools.send('Input.insertText', { text });
        await until(
            `the box has ${expected}`,
            async () => (await messageBox(page).inputValue()) === expected,
        );
    }
    await messageBox(page).fill('はい:承知:です :Grüezi_Wohl: :ShipIt2: :Ünknown: a:shipit2:');
    await messageBox(page).press('Enter');
    const fresh = await pages.visit(2, 'bob'); // One response cannot hold the three images.
    await openChat(fresh);
    for (const name of ['承知', 'grüezi_wohl', 'shipit2'])
        assert.ok(await widthOf(image(fresh, '.text', name)));
    await has(fresh, ':Ünknown: a:shipit2:');
    const message = fresh.locator('.thread .msg', { hasText: 'はい' });
    await message.locator('.text').hover();
    await press('React with another emoji', message);
    await fresh.getByRole('group', { name: 'Custom emoji' }).waitFor();
    await fresh.getByLabel('Search emoji').fill('承知');
    await fresh.getByLabel('Search emoji').press('Enter');
    await image(page, '.reaction', '承知').waitFor();
});

test('a removed emoji shows its name again', async () => {
    await openConsole();
    await press('Remove :team-logo:');
    await press('Remove', page.locator('dialog'));
    await has(reader, 'Welcome :team-logo: and');
    await reader.locator('.reaction', { hasText: ':team-logo: 1' }).waitFor();
    assert.deepEqual(pages.complaints, []);
});
