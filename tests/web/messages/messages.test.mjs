/* tests/web/messages/messages.test.mjs -- read positions of threads, edited forwards and moderation of
 * calls and reactions, in the web client. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, before, test } from 'node:test';

import { Reader } from '../../robustness/reader.mjs';
import { has, startBrowser, until } from '../lib/pages.mjs';
import { program, Site } from '../lib/push_site.mjs';

let site, browser, page, ann, ben;

before(async () => {
    [site, browser] = await Promise.all([Site.open(), startBrowser()]);
    await site.startFront(1, ['--web', program('web')]);
    [ann, ben] = ['ann', 'ben'].map((user) => site.person(user));
    ({ page } = await Reader.open(browser, site, 'ann'));
});

after(async () => {
    await browser?.close();
    await site?.close();
});

/* Ann makes a group with Ben, and opens it. */
async function openGroup() {
    const { c } = await ann.ask('chat.new', { key: randomUUID(), title: 'G', users: ['ben'] });
    await page.locator(`[data-chat="${c}"]`).click();
    return c;
}

const send = (c, fields) => ben.ask('send', { c, key: randomUUID(), ...fields });
const gone = (locator) => locator.waitFor({ state: 'hidden' });

test('a mention in a thread stays unread until the thread is read', async () => {
    const c = await openGroup();
    const mention = page.locator(`[data-chat="${c}"] .mention`);
    const badge = page.locator('[href="#page=threads"] .badge');
    const { s: th } = await ben.say(c, 'the root');
    await ben.say(c, 'for Ann', { th, ment: ['ann'] });
    const { s } = await ben.say(c, 'later');
    await until('the channel is read', async () => (await ann.ask('chat.get', { c })).read >= s);
    await page.reload();
    await page.locator('.dot.online').waitFor();
    await mention.waitFor();
    await badge.getByText('1').waitFor();

    await until('it is listed', async () => (await ann.ask('threads')).threads[0]?.unread === true);
    await page.getByRole('link', { name: 'Threads' }).click();
    await page.locator('.page .entry', { hasText: 'Mentions you' }).click();
    await page.locator('.replies').getByText('for Ann').waitFor();
    await gone(mention);
    await gone(badge);

    await page.locator('.replies').getByRole('button', { name: 'Close' }).click();
    await ben.say(c, 'a plain reply', { th });
    await badge.waitFor();
    assert.equal(await mention.isVisible(), false);
    await until('it is listed', async () => (await ann.ask('threads')).threads[0].unread);
    await page.locator('.thread .bar').getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: 'Mark as read' }).click();
    await gone(badge);
});

test('an edited forward is no longer attributed to the first author', async () => {
    const c = await openGroup();
    const first = await ann.say(c, 'what Ann wrote');
    const { s } = await send(c, { k: 'msg', fwd: { c, s: first.s } });
    await page.locator('.forwarded').waitFor();
    await send(c, { k: 'edit', re: s, b: { text: 'what Ben wrote' } });
    await has(page, 'what Ben wrote');
    assert.equal(await page.locator('.forwarded').count(), 0);
});

test("a moderator deletes a member's call and reaction", async () => {
    const c = await openGroup();
    const { s } = await ann.say(c, 'a message');
    const reaction = await send(c, { k: 'react', re: s, b: { e: 'rude' } });
    const call = await send(c, { k: 'call', b: { video: true } });

    await page.locator('.call-row').getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: 'Delete' }).click();
    await page.locator('dialog').getByRole('button', { name: 'Delete' }).click();
    await gone(page.locator('.call-row'));

    const row = page.locator('.thread .row.msg');
    await row.locator('.reaction').waitFor();
    await row.hover();
    await row.getByRole('button', { name: 'More' }).click();
    await page.getByRole('menuitem', { name: 'Reactions and pins' }).click();
    await page.locator('dialog .member', { hasText: 'rude' }).getByRole('button').click();
    await gone(row.locator('.reaction'));
    await until('both are erased', async () => {
        const { ev } = await ben.ask('hist', { c, from: reaction.s, to: call.s });
        return ev.every(({ b }) => b === undefined) || ev;
    });
});
