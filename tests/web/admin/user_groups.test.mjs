/* tests/web/admin/user_groups.test.mjs -- managing and mentioning a user group in a browser, by
 * keyboard. It checks each screen with axe, and saves it if SCREENSHOTS names a folder. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { violationsIn } from '../lib/axe.mjs';
import { has, messageBox, Pages } from '../lib/pages.mjs';

const OPTIONS = { bypassCSP: true, reducedMotion: 'reduce' };

let pages, page, alice, c;

const press = (name, role = 'button') => page.getByRole(role, { name, exact: true }).press('Enter');

async function check(name, tab = page) {
    assert.deepEqual(await violationsIn(tab), []);
    if (process.env.SCREENSHOTS)
        await tab.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png` });
}

async function save() {
    await page.locator('dialog [type=submit]:enabled').press('Enter');
    await page.locator('dialog').waitFor({ state: 'detached' });
}

async function openChat(tab) {
    await tab.locator(`.chat[data-chat="${c}"]`).press('Enter');
    await has(tab, 'Welcome');
    await tab.getByTitle('2 members').waitFor();
}

async function openConsole() {
    await page.getByRole('link', { name: 'Admin' }).press('Enter');
    await press('User groups');
}

before(async () => {
    pages = await Pages.open();
    alice = pages.cluster.user('alice');
    await pages.cluster.parley('user', 'role', 'alice', 'admin');
    ({ c } = await alice.ask('chat.new', { key: 'k', title: 'launch', users: ['bob'] }));
    await alice.say(c, 'Welcome');
    page = await pages.visit(1, 'alice', OPTIONS);
});

after(() => pages?.close());

test('an administrator creates and edits a group', async () => {
    await openConsole();
    await press('New user group');
    await page.getByLabel('Handle').fill('on call');
    await page.getByLabel('Description').fill('On duty this week');
    await page.getByRole('dialog').getByLabel('Add people').fill('alice, bob, cleo, dirk,');
    await press('Save');
    await page.getByText('hyphens instead of spaces').waitFor();
    await page.getByLabel('Handle').fill('@oncall');
    await save();
    await press('Actions for @oncall');
    await press('Edit', 'menuitem');
    await press('Remove dirk');
    await check('user-group');
    await save();
    await page.locator('.page .entry', { hasText: '3 members' }).waitFor();
    await check('user-groups');
});

test('the composer suggests it, and says who was not reached', async () => {
    await openChat(page);
    await messageBox(page).fill('@onc');
    await page.getByRole('option', { name: /@oncall.*On duty this week/ }).waitFor();
    await check('user-group-suggestion');
    await messageBox(page).press('Enter');
    await messageBox(page).press('Enter');
    await page.locator('.mention-hint', { hasText: 'cleo is not in this channel' }).waitFor();
    await page.locator('.thread mark.reference:not(.me)', { hasText: '@oncall' }).waitFor();
    await check('user-group-hint');
});

test('a member sees the mention, and can use the group before its list has loaded', async () => {
    const tab = await pages.visit(2, 'bob', OPTIONS);
    await openChat(tab);
    await tab.locator('.thread mark.me', { hasText: '@oncall' }).waitFor();
    await messageBox(tab).evaluate((input) => {
        input.closest('.message-box').box.value = '@OnCall and @nobody, look';
        input.closest('form').requestSubmit();
    });
    await page.locator('.thread mark.me', { hasText: '@OnCall' }).waitFor();
    await tab.locator('.mention-hint', { hasText: 'notified. @nobody did not notify' }).waitFor();
});

test('a mention and People show the members, and a status shows where people write', async () => {
    const [tab, dirk] = [await pages.visit(2, 'bob', OPTIONS), pages.cluster.user('dirk')];
    await openChat(tab);
    await alice.ask('me.set', { status: 'In <b>Oslo</b>' });
    await tab.locator('.thread .msg-head').getByTitle('In <b>Oslo</b>').first().waitFor();
    await tab.getByRole('button', { name: '@oncall', exact: true }).press('Enter');
    const members = tab.getByRole('dialog', { name: '@oncall' }).getByRole('listitem');
    await members.filter({ hasText: 'In <b>Oslo</b>' }).waitFor();
    assert.equal(await members.count(), 3);
    await check('user-group-members', tab);
    await tab.keyboard.press('Escape');
    await messageBox(tab).fill('@ali');
    await tab.getByRole('option', { name: /alice.*Oslo/ }).waitFor();
    await messageBox(tab).fill('');

    await tab.getByRole('link', { name: 'People' }).press('Enter');
    await tab.getByLabel('Search people').fill('@onc');
    const entry = tab.getByRole('button', { name: /@oncall.*3 members/ });
    await entry.waitFor();
    await check('user-group-search', tab);
    await entry.press('Enter');
    await members.filter({ hasText: 'cleo' }).waitFor();
    await tab.keyboard.press('Escape');

    await dirk.say('d/bob/dirk', 'Bye');
    await dirk.ask('me.set', { status: 'On vacation', status_until: Date.UTC(2090, 5, 15) });
    const row = tab.locator('.chat[data-chat="d/bob/dirk"]');
    await row.press('Enter');
    await row.getByTitle('On vacation').waitFor();
    await tab.locator('.absence', { hasText: /On vacation, until Jun 1\d, 2090/ }).waitFor();
    await check('absence', tab);
    await dirk.ask('me.set', { status: '', dnd: Date.UTC(2090, 5, 15) });
    await tab.locator('.absence', { hasText: 'has paused notifications until Jun' }).waitFor();
    await dirk.ask('me.set', { dnd: 0 });
    await tab.locator('.absence').waitFor({ state: 'detached' });
});

test('a guest, who cannot list a group, does not get a button for it', async () => {
    await pages.cluster.parley('user', 'role', 'bob', 'guest');
    const tab = await pages.visit(2, 'bob', OPTIONS);
    await openChat(tab);
    await tab.locator('.thread mark.me:not([role])', { hasText: '@oncall' }).first().waitFor();
    await tab.context().close();
    await pages.cluster.parley('user', 'role', 'bob', 'member');
});

test('a large group and @here are highlighted only for those whom they reached', async () => {
    const staff = Array.from({ length: 60 }, (_, i) => `staff${i}`);
    const users = ['bob', 'late', ...staff];
    const { c: large } = await alice.ask('chat.new', { key: 'large', title: 'large', users });
    await alice.ask('usergroup.set', { handle: 'staff', users: ['late', ...staff] });
    await alice.say(large, '@staff, hello', { ment: ['@group:staff'] });
    await alice.say(large, '@here, hello', { ment: ['@online'] }); // Bob's tab is still open.
    for (const [user, reached, missed] of [
        ['bob', '@here', '@staff'],
        ['late', '@staff', '@here'],
    ]) {
        const tab = await pages.visit(2, user, OPTIONS);
        await tab.locator(`.chat[data-chat="${large}"]`).press('Enter');
        await tab.locator('.thread .called mark.me', { hasText: reached }).waitFor();
        await tab.locator('.thread .msg:not(.called) mark:not(.me)', { hasText: missed }).waitFor();
    }
    await alice.ask('usergroup.delete', { handle: 'staff' });
});

test('an administrator adds the group to a channel, and removes it', async () => {
    await openChat(page);
    await page.getByTitle('2 members').click();
    await page.locator('.command-row', { hasText: 'User groups' }).press('Enter');
    const dialog = page.getByRole('dialog', { name: 'User groups' });
    await dialog.getByRole('button', { name: 'Add' }).press('Enter');
    const remove = dialog.getByRole('button', { name: /Remove.*@oncall/ });
    await remove.waitFor();
    await page.locator('.thread').getByText('cleo joined through @oncall').waitFor();
    await page.locator('.member', { hasText: 'cleo' }).getByText('@oncall').waitFor();
    await check('channel-groups');
    await remove.press('Enter');
    await press('Remove');
    await page.locator('.thread').getByText('cleo left with @oncall').waitFor();
    await dialog.getByText('No user groups').waitFor();
    await page.keyboard.press('Escape');
});

test('the group is handed to the directory, and deleted', async () => {
    await openConsole();
    await press('Actions for @oncall');
    await press('Edit', 'menuitem');
    await page.getByRole('combobox', { name: 'Members' }).selectOption('ldap');
    await page.getByLabel('LDAP group').fill('cn=oncall,dc=example,dc=org');
    await save();
    await page.getByText('Waiting for the next sync').waitFor();
    await press('Actions for @oncall');
    await press('Delete', 'menuitem');
    await page.locator('dialog').getByRole('button', { name: 'Delete' }).press('Enter');
    await page.getByText('No user groups').waitFor();
});
