/* tests/web/auth/join.test.mjs -- who has a link and nothing else is in after typing a name, and comes
 * back with a password.
 *
 * The link is the one that `parley dev` prints; a second person opens it, too, and it is used up. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { comeIn, Pages, writeTo } from '../lib/pages.mjs';

let pages;
let link;
let zoe;

before(async () => {
    pages = await Pages.open();
    link = pages.invitation;
    zoe = await pages.newcomer(link, 390, { serviceWorkers: 'allow' });
});

after(() => pages?.close());

test('a newcomer types a name, is in, and stays in', async () => {
    assert.equal(zoe.url(), pages.cluster.page(1), 'the code leaves the address at once');
    await zoe.reload();
    const name = zoe.locator('input[name=name]');
    await name.fill('\u5b57'.repeat(90));
    const why = await name.evaluate((input) => input.validationMessage);
    assert.equal(why, 'Enter at most 85 characters.');
    await zoe.getByRole('button', { name: 'Join' }).click();
    assert.equal((await name.inputValue()).length, 90, 'nothing is cut, nor sent');
    await comeIn(zoe, 'Zo\u00eb');
    await zoe.reload();
    await zoe.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
});

test('who is signed in and opens the link again stays who they are', async () => {
    await zoe.goto(link);
    await zoe.getByRole('button', { name: 'Keep current account' }).click();
    await zoe.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
});

test('a browser that is signed in needs nothing else, at any front-end', async () => {
    const other = await pages.tab(zoe.context(), 'other');
    await other.goto(pages.cluster.page(2));
    await other.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
    await other.close();
});

test('people find each other by name, by keyboard, too; nobody writes to nobody', async () => {
    const alice = await pages.visit(1, 'alice');
    await alice.getByRole('button', { name: 'New chat' }).click();
    await alice.locator('input[name=people]').fill('zo');
    const option = alice.getByRole('option', { name: 'Zo\u00eb' });
    assert.equal(await option.locator('.avatar').getAttribute('data-initials'), 'Z');
    await alice.keyboard.press('ArrowDown');
    await alice.keyboard.press('Enter');
    assert.match(await alice.locator('input[name=people]').inputValue(), /^Zo\u00eb(, )?$/);
    await alice.keyboard.press('Enter');
    await alice.locator('.thread .bar-title', { hasText: 'Zo\u00eb' }).waitFor();

    await writeTo(zoe, 'Ben');
    await zoe.locator('dialog .why', { hasText: 'No one named \u201cBen\u201d' }).waitFor();
    await zoe.keyboard.press('Escape');
    await zoe.locator('dialog').waitFor({ state: 'detached' });
    await alice.context().close();
    assert.deepEqual(pages.complaints, []);
});

/* What a browser keeps of its users. */
const keptBy = (page) =>
    page.evaluate(async () => {
        const keys = Object.keys(localStorage).filter((key) => key.startsWith('parley/user/'));
        return [...keys, ...(await indexedDB.databases()).map(({ name }) => name)];
    });

test('who signs out is asked for a password first, leaves nothing, and comes back', async () => {
    const other = await pages.tab(zoe.context(), 'other');
    await other.goto(pages.cluster.page(1));
    await other.locator('.dot.online').waitFor();
    await other.getByRole('button', { name: 'Notes to self' }).click();
    await other.getByRole('textbox', { name: 'Message' }).fill('not sent');
    await zoe.getByRole('button', { name: 'Settings' }).click();
    await zoe.getByRole('button', { name: 'Log out' }).click();
    const warning = zoe.getByRole('dialog', { name: 'delete your drafts and unsent messages' });
    await warning.getByRole('button', { name: 'Log out' }).click();
    const offline = (route) => route.abort('connectionfailed');
    await zoe.context().route('**/v1/logout', offline);
    await zoe.locator('dialog input[name=login]').fill('zoe@example.org');
    await zoe.locator('dialog input[name=password]').fill('correct horse');
    await zoe.locator('dialog').getByRole('button', { name: 'Log out' }).click();
    await other.locator('.cover input[name=login]').waitFor();
    await zoe.locator('.cover input[name=login]').waitFor();
    assert.deepEqual(await keptBy(zoe), []);
    await zoe.context().unroute('**/v1/logout', offline);
    await other.close();
    const later = await pages.tab(zoe.context(), 'later');
    await later.goto(pages.cluster.page(1));
    await later.locator('.cover input[name=login]').waitFor();
    await later.close();
    await zoe.locator('.cover input[name=login]').fill('Zoe@Example.org');
    await zoe.locator('.cover input[name=password]').fill('correct horse');
    await zoe.getByRole('button', { name: 'Log in' }).click();
    await zoe.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
});

test('a link that was used lets nobody in but who has an account', async () => {
    const eve = await pages.newcomer(link, 1100);
    await eve.getByText('Ask for a new link').waitFor();
    await eve.getByRole('button', { name: 'I already have an account' }).click();
    await eve.locator('.cover input[name=login]').waitFor();
});
