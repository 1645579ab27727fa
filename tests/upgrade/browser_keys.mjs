/* tests/upgrade/browser_keys.mjs record|check RECOVERY-KEY KIM-LINK LOU-LINK -- the browser's part of
 * BrowserKeys in features.py.
 *
 * `record` starts an encrypted chat, prints Kim's recovery key, and leaves her browser's storage in the
 * folder `profile`. `check` reads the chat with that storage, and then with only the recovery key. */
import assert from 'node:assert/strict';
import fs from 'node:fs';

import { until } from '../lib/until.mjs';
import {
    chromium,
    FLAGS,
    has,
    Pages,
    PATIENCE_MS,
    say,
    texts,
    writeTo,
} from '../web/lib/pages.mjs';

const [mode, recoveryKey, kimsLink, lousLink] = process.argv.slice(2);
const RECORDED = ['in the open', 'from Kim', 'from Lou', 'while Kim was away'];
const pages = new Pages();
const profiles = [];

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const dialog = (page) => page.locator('dialog[open]').last();
const openChat = (page) => page.locator('.chat[data-chat="d/kim/lou"]').click();

async function openProfile(folder, link) {
    const profile = await chromium.launchPersistentContext(folder, {
        executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
        args: FLAGS,
        reducedMotion: 'reduce',
        serviceWorkers: 'block',
    });
    profiles.push(profile);
    profile.setDefaultTimeout(PATIENCE_MS);
    const page = await pages.tab(profile, folder);
    await page.goto(link);
    await page.locator('.dot.online').waitFor();
    return page;
}

async function send(page, text) {
    await say(page, text);
    const message = page.locator('.thread .msg', { hasText: text });
    await message.locator('.tick.sent, .tick.recv, .tick.read').waitFor();
}

async function shows(page, expected) {
    for (const text of expected) await has(page, text);
    assert.deepEqual(await texts(page), expected);
}

async function hasKeys(link) {
    const { origin, hash } = new URL(link);
    const headers = { Authorization: `Bearer ${hash.split('=')[1]}` };
    const response = await fetch(`${origin}/v1/keys.mine`, { method: 'POST', headers, body: '{}' });
    return (await response.json()).master_key;
}

async function record() {
    const kim = await openProfile('kim', kimsLink);
    const lou = await openProfile('lou', lousLink);
    for (const link of [kimsLink, lousLink]) await until('the user has keys', () => hasKeys(link));
    await writeTo(kim, 'lou');
    await send(kim, RECORDED[0]);
    await openChat(lou);
    await press(kim, 'User profile');
    await kim.getByRole('switch', { name: 'End-to-end encryption' }).press('Space');
    await press(dialog(kim), 'Turn on');
    const key = await kim.locator('.recovery-key').textContent();
    await press(dialog(kim), 'Continue');
    await dialog(kim).getByLabel('Recovery key').fill(key);
    await press(dialog(kim), 'Confirm');
    await kim.getByText('Your recovery key is ready').first().waitFor();
    for (const page of [kim, lou]) await page.locator('.thread .composer .lock-mark').waitFor();
    await send(kim, RECORDED[1]);
    await send(lou, RECORDED[2]);
    await shows(kim, RECORDED.slice(0, 3));
    await kim.context().close();
    await send(lou, RECORDED[3]);
    for (const name of ['IndexedDB', 'Local Storage'])
        fs.cpSync(`kim/Default/${name}`, `profile/Default/${name}`, { recursive: true });
    console.log(key);
}

async function check() {
    const expected = [...RECORDED, 'after the upgrade'];
    const old = await openProfile('profile', kimsLink);
    await openChat(old);
    await shows(old, RECORDED);
    await send(old, expected.at(-1));

    const fresh = await openProfile('fresh', kimsLink);
    await openChat(fresh);
    await press(fresh.locator('.thread .encryption-notice'), 'Unlock');
    await dialog(fresh).getByRole('button', { name: 'Use your recovery key' }).click();
    await dialog(fresh).getByRole('textbox', { name: 'Recovery key' }).fill(recoveryKey);
    await fresh.keyboard.press('Enter');
    await press(dialog(fresh), 'Done');
    await shows(fresh, expected);
}

try {
    await { record, check }[mode]();
    assert.deepEqual(pages.complaints, []);
} finally {
    for (const profile of profiles) await profile.close();
}
