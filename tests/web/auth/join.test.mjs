/* tests/web/auth/join.test.mjs -- the first five minutes: a founder sets up the organization, and a
 * colleague joins it and comes back on another device.
 *
 * The founder's link is the one that `parley dev` prints. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { violationsIn } from '../lib/axe.mjs';
import { comeIn, has, messageBox, Pages, say, writeTo } from '../lib/pages.mjs';

let pages;
let link;
let teamLink;
let zoe;
let yara;

before(async () => {
    pages = await Pages.open();
    link = pages.invitation;
    zoe = await pages.newcomer(link, 390, { serviceWorkers: 'allow' });
});

after(() => pages?.close());

async function fill(page, fields) {
    for (const name in fields) await page.locator(`input[name=${name}]`).fill(fields[name]);
}

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const inGeneral = (page) => page.locator('.thread .bar-title', { hasText: 'general' }).waitFor();

/* Only the founder sees these screens, and only once, so they are not among the scenes. */
async function checkAccessibility(page) {
    assert.deepEqual(await violationsIn(page), []);
}

test('the founder names the organization, gets a link and is in #general', async () => {
    assert.equal(zoe.url(), pages.cluster.page(1), 'the code leaves the address at once');
    await zoe.reload();
    const name = zoe.locator('input[name=name]');
    await fill(zoe, { org: 'Acme', login: 'zoe@example.org', password: 'horse' });
    await name.fill('\u5b57'.repeat(90));
    const why = await name.evaluate((input) => input.validationMessage);
    assert.equal(why, 'Enter at most 85 characters.');
    await press(zoe, 'Create organization');
    assert.equal((await name.inputValue()).length, 90, 'nothing is cut, nor sent');
    await name.fill('Zo\u00eb');
    await press(zoe, 'Create organization');
    await zoe.getByText('must be at least').waitFor();
    await checkAccessibility(zoe);
    await fill(zoe, { password: 'correct horse' });
    await press(zoe, 'Create organization');
    teamLink = await zoe.getByLabel('Link', { exact: true }).inputValue();
    await zoe.getByText('admin/quickstart --host NAME').waitFor();
    await checkAccessibility(zoe);
    await press(zoe, 'Go to #general');
    await inGeneral(zoe);
    const steps = zoe.getByRole('list', { name: 'First steps' });
    await steps.waitFor();
    await checkAccessibility(zoe);
    await press(steps, 'Import from Slack or Mattermost');
    assert.match(await zoe.getByLabel('Import command').inputValue(), /^parley import /);
    await checkAccessibility(zoe);
    await zoe.keyboard.press('Escape');
    await press(steps, 'Connect other tools');
    await zoe.getByRole('button', { name: 'Integrations', pressed: true }).waitFor();
    await zoe.goBack();
    await inGeneral(zoe);
    await say(zoe, 'Welcome, all');
    await zoe.getByRole('img', { name: 'Sending' }).waitFor({ state: 'detached' });
    await zoe.goto(pages.cluster.page(1));
    await zoe.reload();
    await zoe.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
});

test('a colleague reads the history, and is recognized on a second device', async () => {
    const account = { name: 'Yara', login: 'yara', password: 'battery staple' };
    yara = await pages.newcomer(teamLink, 1100);
    await yara.getByRole('heading', { name: 'Join Acme' }).waitFor();
    await fill(yara, account);
    await press(yara, 'Join');
    await inGeneral(yara);
    await has(yara, 'Welcome, all');
    assert.equal(await yara.getByRole('list', { name: 'First steps' }).count(), 0);

    const phone = await pages.newcomer(teamLink, 390);
    await fill(phone, account);
    await press(phone, 'Join');
    await phone.getByText('Yara already has an account here. Is that you?').waitFor();
    await press(phone, 'No, create a new account');
    await phone.getByText('That username or email is taken').waitFor();
    assert.match(pages.complaints.pop(), /status of 409/);
    await press(phone, 'I already have an account');
    await fill(phone, { login: account.login, password: account.password });
    await press(phone, 'Log in');
    await phone.locator('.dot.online').waitFor();
    await phone.context().close();
    assert.deepEqual(pages.complaints, []);
});

test('others see an uploaded photo, a job title, and that an account is deactivated', async () => {
    await press(yara, 'Settings');
    const input = yara.locator('dialog input[type=file]');
    const file = { name: 'me.png', mimeType: 'image/png', buffer: Buffer.from('not an image') };
    await input.setInputFiles(file);
    await yara.getByText('This image cannot be read').waitFor();
    await input.setInputFiles({ ...file, buffer: await yara.screenshot() });
    await yara.getByRole('button', { name: 'Remove photo' }).waitFor();
    await fill(yara, { title: 'Engineer' });
    await press(yara, 'Save');
    await yara.locator('dialog').waitFor({ state: 'detached' });

    const alice = await pages.visit(1, 'alice');
    await alice.getByRole('link', { name: 'People' }).click();
    await alice.locator('.directory li').nth(1).waitFor();
    await alice.getByLabel('Search people').fill('yar');
    await alice.locator('.directory li').nth(1).waitFor({ state: 'detached' });
    const photo = alice.locator('.directory li', { hasText: 'Engineer' }).locator('img');
    assert.equal(await photo.evaluate((img) => img.decode().then(() => img.naturalWidth)), 256);
    assert.equal(await photo.evaluate((img) => getComputedStyle(img).outlineStyle), 'solid');

    await alice.locator('.directory button').click();
    await press(alice, 'Send a message');
    await say(alice, 'Goodbye');
    await has(alice, 'Goodbye');
    await alice.getByRole('img', { name: 'Sending' }).waitFor({ state: 'detached' });
    await yara.context().close();
    await pages.cluster.parley('user', 'deactivate', 'yara');
    await alice.getByText('This account has been deactivated.').waitFor();
    await alice.context().close();
    assert.deepEqual(pages.complaints, []);
});

test('an administrator renames the organization and changes its default channels', async () => {
    await zoe.locator('button.org').click();
    await zoe.getByRole('menuitem', { name: 'Organization' }).click();
    await zoe.getByRole('checkbox', { name: 'general' }).uncheck();
    await zoe.getByLabel('Organization name').fill('Acme Labs');
    await press(zoe, 'Save');
    await zoe.locator('dialog').waitFor({ state: 'detached' });
    const profile = JSON.parse(await pages.cluster.parley('org', 'profile', '--json'));
    assert.deepEqual(profile, { name: 'Acme Labs', logo: '', channels: [] });
});

test('who is signed in and opens the link again stays who they are', async () => {
    await zoe.goto(link);
    await zoe.getByRole('button', { name: 'Keep current account' }).click();
    await zoe.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
});

test('an existing account joins the channels of a link, also after logging in', async () => {
    const { cluster } = pages;
    const linkTo = async (title) => {
        await cluster.user('alice').ask('chat.new', { key: title, title });
        return `${cluster.page(1)}#join=${await cluster.invite('--guest', '--channel', title)}`;
    };
    const tab = await pages.newcomer(await linkTo('design'), 1100);
    await press(tab, 'I already have an account');
    await fill(tab, { login: 'zoe@example.org', password: 'correct horse' });
    await press(tab, 'Log in');
    await tab.locator('.thread .bar-title', { hasText: 'design' }).waitFor();
    await tab.goto(await linkTo('launch'));
    await press(tab.getByRole('dialog', { name: 'launch' }), 'Join');
    await tab.locator('.thread .bar-title', { hasText: 'launch' }).waitFor();
    await tab.context().close();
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

    await zoe.getByRole('button', { name: 'New chat' }).click();
    await zoe.locator('input[name=people]').fill('zo');
    await zoe.getByRole('option', { name: /^Zo\u00eb$/, selected: true }).waitFor();
    await zoe.keyboard.press('Enter');
    assert.match(await zoe.locator('input[name=people]').inputValue(), /^Zo\u00eb/);
    await zoe.locator('dialog').getByRole('button', { name: 'Close' }).click();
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
    await zoe.context().close();
    // Deactivating Yara has revoked the team's link.
    const fresh = `${pages.cluster.page(1)}#join=${await pages.cluster.invite()}`;
    zoe = await pages.newcomer(fresh, 390, { serviceWorkers: 'allow' });
    await comeIn(zoe, 'Zoe Miller');
    const other = await pages.tab(zoe.context(), 'other');
    await other.goto(pages.cluster.page(1));
    await other.locator('.dot.online').waitFor();
    await other.getByRole('button', { name: 'Notes to self' }).click();
    await messageBox(other).fill('not sent');
    await zoe.getByRole('button', { name: 'Settings' }).click();
    await zoe.getByRole('button', { name: 'Log out' }).click();
    const warning = zoe.getByRole('dialog', { name: 'delete your drafts and unsent messages' });
    await warning.getByRole('button', { name: 'Log out' }).click();
    const offline = (route) => route.abort('connectionfailed');
    await zoe.context().route('**/v1/logout', offline);
    await zoe.locator('dialog input[name=login]').fill('miller@example.org');
    await zoe.locator('dialog input[name=password]').fill('correct horse');
    await zoe.locator('dialog').getByRole('button', { name: 'Log out' }).click();
    await other.locator('.cover input[name=login]').waitFor();
    await zoe.locator('.cover input[name=login]').waitFor();
    assert.deepEqual(await keptBy(zoe), []);
    await zoe.getByRole('heading', { name: 'Log in to Acme Labs' }).waitFor();
    await zoe.context().unroute('**/v1/logout', offline);
    await other.close();
    const later = await pages.tab(zoe.context(), 'later');
    await later.goto(pages.cluster.page(1));
    await later.locator('.cover input[name=login]').waitFor();
    await later.close();
    await zoe.locator('.cover input[name=login]').fill('Miller@Example.org');
    await zoe.locator('.cover input[name=password]').fill('correct horse');
    await zoe.getByRole('button', { name: 'Log in' }).click();
    await zoe.locator('.dot.online').waitFor();
    assert.deepEqual(pages.complaints, []);
});

test('a logout without a network does not end the session of the next user', async () => {
    const { cluster } = pages;
    const code = await cluster.invite();
    const next = await cluster.visitor().signIn('join', { code, name: 'Noor' });
    const context = zoe.context();
    await cluster.parley('user', 'deactivate', 'miller@example.org');
    await zoe.getByText('Your account has been deactivated').waitFor();
    const [name, value] = next.cookie.split('=');
    await context.addCookies([{ name, value, url: cluster.page(1) }]);
    await context.route('**/v1/*', (route) => route.abort('connectionfailed'));
    await Promise.all([
        zoe.waitForEvent('load'),
        zoe.getByRole('button', { name: 'Log out' }).click(),
    ]);
    await context.unroute('**/v1/*');
    const later = await pages.tab(context, 'later');
    await Promise.all([later.waitForResponse('**/v1/logout'), later.goto(cluster.page(1))]);
    assert.equal(await next.status('factor'), 200);
    await later.locator('.dot.online').waitFor();
});

test('a link that was used lets nobody in but who has an account', async () => {
    const eve = await pages.newcomer(link, 1100);
    await eve.getByText('Ask for a new link').waitFor();
    await eve.getByRole('button', { name: 'I already have an account' }).click();
    await eve.locator('.cover input[name=login]').waitFor();
});
