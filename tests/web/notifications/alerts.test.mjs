/* alerts.test.mjs -- how the open app alerts its user, and the phone's tabs. SCREENSHOTS names a folder for pictures. */
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { has, Pages } from '../lib/pages.mjs';

const PHONE = { viewport: { width: 390, height: 700 }, hasTouch: true, isMobile: true };

let pages;
let ann;

before(async () => {
    pages = await Pages.open([
        '--use-fake-device-for-media-stream',
        '--use-fake-ui-for-media-stream',
    ]);
    ann = pages.cluster.user('ann');
});
afterEach(() => Promise.all(pages.browser.contexts().map((context) => context.close())));
after(() => pages?.close());

const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const row = (page, c) => page.locator(`.chat[data-chat="${c}"]`);
const showsIcon = (page, name) =>
    page.locator(`link[rel=icon][href="/${name}.svg"]`).waitFor({ state: 'attached' });
const tones = (page) => page.evaluate(() => window.tones);

async function check(page, name) {
    const folder = process.env.SCREENSHOTS;
    if (folder) await page.screenshot({ path: `${folder}/${name}.png` });
    assert.deepEqual(await violationsIn(page), []);
}

/* In the page: counts the tones, of which a sound has two. */
function countTones() {
    const { start } = OscillatorNode.prototype;
    window.tones = 0;
    OscillatorNode.prototype.start = function (when) {
        window.tones++;
        start.call(this, when);
    };
}

/* In the page: from now on, banners and rings expire only when the test says so. */
function stopClock(aheadMs) {
    const now = performance.now() + aheadMs;
    performance.now = () => now;
}

/* A user who has read their only channel, and has it open. */
async function reader(user, options = {}) {
    const { c } = await ann.ask('chat.new', { key: user, title: 'launch', users: [user] });
    const { s } = await ann.say(c, 'Welcome');
    const me = pages.cluster.user(user);
    await me.say(c, 'Thanks');
    await until('the inbox has caught up', async () =>
        (await me.ask('inbox')).chats.some((one) => one.c === c && one.head > s),
    );
    const page = await pages.visit(1, user, { bypassCSP: true, ...options });
    await row(page, c).click();
    await has(page, 'Thanks');
    await page.evaluate(countTones);
    return { page, me, c, s, direct: `d/ann/${user}` };
}

test('a message elsewhere makes one sound in two tabs, unless that is off, and a dot until it is read', async () => {
    const { page, c, direct } = await reader('bo');
    const toggleSound = async () => {
        await button(page, 'Settings').click();
        await button(page.getByRole('dialog'), 'Notifications').click();
        await page.getByLabel('Play a sound').press('Space');
        await page.keyboard.press('Escape');
    };
    await ann.say(c, 'In plain sight', { ment: ['bo'] });
    await has(page, 'In plain sight');
    await toggleSound();
    await showsIcon(page, 'icon');
    await ann.say(direct, 'Silent');
    await row(page, direct).locator('.badge').waitFor();
    await showsIcon(page, 'icon-unread');
    assert.equal(
        (await page.request.get(new URL('/icon-unread.svg', page.url()).href)).status(),
        200,
    );
    await toggleSound();
    assert.equal(await tones(page), 0);

    const other = await pages.tab(page.context(), 'bo');
    await other.goto(page.url());
    await row(other, direct).locator('.badge').waitFor();
    await other.evaluate(countTones);
    await row(other, c).click();
    await ann.say(direct, 'Loud');
    for (const tab of [page, other])
        await row(tab, direct).locator('.badge').getByText('2').waitFor();
    const total = async () => (await tones(page)) + (await tones(other));
    await until('it sounds', async () => (await total()) > 0);
    await row(other, direct).click();
    await showsIcon(page, 'icon');
    assert.equal(await total(), 2);
});

test('a phone shows a banner that leads to the message, and a badge on Back that outlasts it', async () => {
    const { page, me, c, s, direct } = await reader('cy', { ...PHONE, banners: true });
    const banner = page.getByRole('complementary', { name: 'New messages' });
    await page.evaluate(stopClock, 1000);
    await ann.say(direct, 'Do you have a minute to look at the `new` launch plan?');
    await banner.getByText('Do you have a minute').locator('code').waitFor();
    await button(page, 'Back to chats, 1 unread').click({ trial: true });
    await check(page, 'banner');
    await page.evaluate(stopClock, 7000);
    await banner.waitFor({ state: 'detached' });
    assert.equal(await page.locator('.back .badge').innerText(), '1');

    await ann.say(c, 'In the thread', { th: s, ment: ['cy'] });
    await banner.getByText('In the thread').waitFor();
    await page.keyboard.press('F6');
    await page.keyboard.press('Enter');
    await page.locator('.replies').getByText('In the thread').waitFor();
    await ann.say(c, 'Behind the thread', { ment: ['cy'] });
    await banner.getByText('Behind the thread').waitFor();
    await button(page.locator('.replies'), 'Close').click({ trial: true });
    await banner.getByText('Behind the thread').tap();
    await page.locator('.replies').waitFor({ state: 'hidden' });

    await me.ask('me.set', { dnd: Date.now() + 3600000 });
    await button(page, 'Back to chats, 1 unread').click();
    await page.locator('.state-text', { hasText: 'Do not disturb' }).waitFor();
    await row(page, c).click();
    await has(page, 'Behind the thread');
    await ann.say(direct, 'Never mind');
    await button(page, 'Back to chats, 2 unread').waitFor();
    assert.equal(await banner.count(), 0);
});

test('a phone has five tabs, and DMs lists only direct messages', async () => {
    const { page, c, direct } = await reader('di', PHONE);
    const back = page.getByRole('button', { name: 'Back to chats' });
    await ann.say(direct, 'Lunch?');
    await back.click();
    await row(page, direct).waitFor();
    assert.deepEqual(await page.locator('.place-name:visible').allInnerTexts(), [
        'Home',
        'DMs',
        'Inbox',
        'Later',
        'More',
    ]);
    await button(page, 'DMs 1 unread').press('Enter');
    await row(page, c).waitFor({ state: 'detached' });
    await row(page, direct).waitFor();
    await check(page, 'tabs');
    await until('the browser has gone back', () => !page.url().includes('chat='));
    await button(page, 'More').press('Enter');
    await page.getByRole('menuitem', { name: 'People' }).press('Enter');
    await page.getByRole('main', { name: 'People' }).waitFor();
    await page.getByRole('link', { name: 'Home' }).press('Enter');
    await row(page, c).waitFor();
});

test('a call rings in a group direct message until it is declined, ended or answered, but not in a channel', async () => {
    const { page, me, c: channel } = await reader('ed');
    const ringing = page.getByRole('region', { name: 'Incoming call' });
    const caller = await ann.connect();
    await caller.ask('call.join', { c: channel });
    await page.locator('.call-on').waitFor();
    assert.equal(await ringing.count(), 0);

    await page.evaluate(stopClock, 1000);
    const { c } = await ann.ask('chat.new', { key: 'three', direct: true, users: ['ed', 'bo'] });
    const call = async () => {
        const { seq } = await caller.ask('call.join', { c });
        await until('the inbox has the call', async () =>
            (await me.ask('inbox')).chats.some((one) => one.c === c && one.call?.s === seq),
        );
        await ringing.waitFor();
    };
    const stopped = () => ringing.waitFor({ state: 'hidden' });
    await call();
    await until('it is heard', async () => (await tones(page)) > 0);
    await check(page, 'ring');
    await button(ringing, 'Decline').click();
    await stopped();
    await caller.ask('call.leave', { c });
    await call();
    await caller.ask('call.leave', { c });
    await stopped();
    await call();
    await page.reload(); // Now only the inbox reports the call.
    await ringing.waitFor();
    for (const key of ['F6', 'Tab', 'Enter']) await page.keyboard.press(key);
    await button(page, 'Leave call').waitFor();
    await stopped();
    caller.close();
});

test('a receipt is beside its message, and a toast outlives its dialog', async () => {
    const { page } = await reader('flo');
    const gap = await page.evaluate(() => {
        const box = (part) => document.querySelector(`.mine ${part}`).getBoundingClientRect();
        return box('.tick').left - box('.text').right;
    });
    assert.ok(gap > -1 && gap < 20, `${gap} px`);

    await page.getByRole('button', { name: 'Your profile' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.locator('input[name=status]').fill('Busy');
    await page.keyboard.press('Tab');
    await dialog.locator('.toast').waitFor();
    const shown = await dialog.evaluate(async (element) => {
        element.close();
        await new Promise((resolve) => element.addEventListener('close', resolve));
        return document.querySelector('.toast')?.checkVisibility();
    });
    assert.equal(shown, true);
    assert.deepEqual(pages.complaints, []);
});
