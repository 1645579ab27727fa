/* tests/web/admin/console.test.mjs -- an administrator uses every screen of the admin console.
 *
 * Each screen is checked with axe. If SCREENSHOTS names a folder, pictures are saved there. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { program } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { Reader } from '../../robustness/reader.mjs';
import { violationsIn } from '../lib/axe.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { startBrowser } from '../lib/pages.mjs';

const PEOPLE = 60; // More than one page.
const PASSWORD = 'correct horse battery';

let cluster, browser, reader, page, boss, ann, general;

const press = (name, within = page) => within.getByRole('button', { name, exact: true }).click();
const row = (text) => page.locator('.page :is(.entry:not(td *), tbody tr)', { hasText: text });
const dialog = () => page.locator('dialog[open]');
const openTab = (name) => page.locator('.page .tabs').getByRole('button', { name }).click();
const choose = (name, label) => page.getByRole('combobox', { name }).selectOption({ label });

async function act(text, item, confirmation) {
    await row(text).getByRole('button', { name: 'Actions for' }).click();
    await page.getByRole('menuitem', { name: item }).click();
    if (confirmation) await press(confirmation, dialog());
}

async function check(name) {
    assert.deepEqual(await violationsIn(page), [], name);
    assert.deepEqual(reader.errors, []);
    for (const [width, colorScheme] of [
        [390, 'dark'],
        [1440, 'light'],
    ]) {
        await page.setViewportSize({ width, height: 900 });
        await page.emulateMedia({ colorScheme });
        const overflow = await page
            .locator('.page .scroll')
            .evaluate((box) => box.scrollWidth - box.clientWidth);
        assert.equal(overflow, 0, `${name} at ${width} px`);
        const folder = process.env.SCREENSHOTS;
        if (folder) await page.screenshot({ path: `${folder}/${name}-${width}.png` });
    }
}

async function signUp(name, login, uses = 1) {
    const { code } = await boss.ask('invite.new', { uses, note: 'New colleagues' });
    const context = await browser.newContext();
    const joined = await context.request.post(`${cluster.origin()}/v1/join`, {
        data: { code, name, login, password: PASSWORD },
        headers: { Origin: cluster.origin() },
    });
    return { context, id: (await joined.json()).user };
}

before(async () => {
    [cluster, browser] = await Promise.all([Cluster.start(), startBrowser()]);
    await cluster.startFront(1, ['--web', program('web')]);
    await cluster.parley('user', 'role', 'boss', 'admin');
    boss = cluster.user('boss');
    await boss.ask('me.set', { name: 'Bea Okafor' });
    for (let i = 0; i < PEOPLE; i++)
        await cluster.user(`user${i}`).ask('me.set', { name: `Colleague ${100 + i}` });
    ann = await signUp('Ann Berg', 'a.berg@example.org', 2);
    const channel = { key: 'g', title: 'general', settings: { join: 'open' }, users: ['user1'] };
    ({ c: general } = await boss.ask('chat.new', channel));
    reader = await Reader.open(browser, cluster, 'boss');
    ({ page } = reader);
    page.setDefaultTimeout(20000);
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.getByRole('link', { name: 'Admin' }).click();
});

after(async () => {
    await browser?.close();
    await cluster?.stop();
});

test('people are paged, searched, filtered and changed', async () => {
    await press('Show more');
    await row('Colleague 159').waitFor();
    await act('Colleague 100', 'Make guest');
    await act('Colleague 101', 'Make administrator', 'Make administrator');
    await act('Colleague 102', 'Deactivate', 'Deactivate');
    await row('Colleague 102').getByText('Deactivated').waitFor();
    await assert.rejects(cluster.user('user2').ask('me.get', {}));
    await check('people');

    await choose('Filter', 'Guests');
    await row('Colleague 101').waitFor({ state: 'detached' });
    assert.equal(await row('Colleague').count(), 1);
    await choose('Filter', 'Everyone');
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('a.berg@example.org');
    await row('Ann Berg').waitFor();
    await row('Colleague').first().waitFor({ state: 'detached' });
});

test('a deactivated user is told so, also after a reload', async () => {
    const { context, id } = await signUp('Dan Eld', 'dan@example.org');
    const own = await context.newPage();
    await own.goto(cluster.origin());
    await own.locator('.dot.online').waitFor();
    await boss.ask('user.deactivate', { user: id });
    await own.getByText('Your account has been deactivated').waitFor();
    await own.reload();
    await own.getByText('Your account has been deactivated').waitFor();
    await context.close();
});

test('a user is told of a reset, until they dismiss the notice', async () => {
    const own = await ann.context.newPage();
    await own.goto(cluster.origin());
    await own.getByText('Ann Berg').first().waitFor();
    await act('Ann Berg', 'Reset password', 'Create link');
    const notice = own.getByRole('alert').filter({ hasText: 'created by Bea Okafor' });
    await notice.waitFor();
    assert.deepEqual(await violationsIn(own), []);
    await press('Dismiss', notice);
    await notice.waitFor({ state: 'detached' });
    await ann.context.close();
    await page.keyboard.press('Escape');
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('Dan Eld');
    await row('Dan Eld').getByRole('cell').nth(4).getByText(/\d/).waitFor();
});

test('a login is changed, and its user is told and then logged out', async () => {
    const { context } = await signUp('Eva Falk', 'eva@example.org');
    const own = await context.newPage();
    await own.goto(cluster.origin());
    await own.locator('.dot.online').waitFor();
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('Eva');
    await act('Eva Falk', 'Change login');
    await dialog().getByLabel('Username or email').fill('falk@example.org');
    await press('Save', dialog());
    await row('falk@example.org').waitFor();
    await own.getByRole('alert').getByText('Your login was changed by Bea Okafor').waitFor();
    const fields = { login: 'falk@example.org', password: PASSWORD };
    assert.equal(await cluster.visitor().status('login', fields), 200);

    await act('Eva Falk', 'Log out everywhere');
    await dialog().getByLabel('Also remove the password').check();
    await press('Log out', dialog());
    await own.locator('.dot.online').waitFor({ state: 'detached' });
    assert.equal(await cluster.visitor().status('login', fields), 401);
    await context.close();
});

test('people from several searches are changed at once, and a refusal stops nobody else', async () => {
    const search = page.getByRole('searchbox', { name: 'Search by name' });
    await search.fill('Colleague 149');
    await page.getByLabel('Select Colleague 149').check();
    await search.fill('Colleague 15');
    await row('Colleague 150').waitFor();
    await page.getByLabel('Select all shown').check();
    await page.getByText('Selected: 11').waitFor();
    await check('people-selected');
    await cluster.parley('user', 'role', 'user50', 'admin');
    await press('Actions');
    await page.getByRole('menuitem', { name: 'Make guest' }).click();
    await press('Make guest', dialog());
    await page.getByText('Not changed: Colleague 150').waitFor();
    await page.getByText('Guests 11').waitFor();
    await page.getByText('Administrators 3').waitFor(); // The totals include the operator's change.
    assert.equal((await boss.ask('admin.users', { filter: 'guests' })).users.length, 11);

    await page.getByLabel('Select Colleague 150').click(); // An administrator then has no checkbox.
    for (const n of [151, 152]) await page.getByLabel(`Select Colleague ${n}`).check();
    await press('Actions');
    await page.getByRole('menuitem', { name: 'Deactivate' }).click();
    await press('Deactivate', dialog());
    await page.getByText('Guests 9').waitFor();
    await assert.rejects(cluster.user('user52').ask('me.get', {}));
});

test('a guest gets an end date, and loses it as a member', async () => {
    await act('Colleague 153', 'Set end date');
    await dialog().getByLabel('Last day of access').fill('2099-03-04');
    await press('Save', dialog());
    const end = row('Colleague 153').getByText(/Access ends.*2099/);
    await end.waitFor();
    assert.match(await cluster.parley('user', 'show', 'user53'), /guest until 2099-03-0/);
    await act('Colleague 153', 'Make member');
    await end.waitFor({ state: 'detached' });
});

test('an invitation is revoked', async () => {
    await openTab('Invitations');
    await row('New colleagues').waitFor();
    await check('invitations');
    await press('Revoke');
    await press('Revoke', dialog());
    await page.getByText('No active invitations').waitFor();
    assert.deepEqual((await boss.ask('invites', {})).invites, []);
});

test('deactivating a user warns about active invitations, and revokes them on request', async () => {
    await boss.ask('invite.new', { uses: 100 });
    await openTab('People');
    await act('Colleague 103', 'Deactivate');
    await dialog().getByText('1 invitation link is active').waitFor();
    await dialog().getByText('link that they joined with').waitFor();
    await dialog().getByLabel('Also revoke').check();
    assert.deepEqual(await violationsIn(page), []);
    await press('Deactivate', dialog());
    await row('Colleague 103').getByText('Deactivated').waitFor();
    await until('it is revoked', async () => (await boss.ask('invites', {})).invites.length === 0);
});

test('deactivating several people offers to revoke the invitations too', async () => {
    await boss.ask('invite.new', { uses: 100 });
    for (const n of [108, 109]) await page.getByLabel(`Select Colleague ${n}`).check();
    await press('Actions');
    await page.getByRole('menuitem', { name: 'Deactivate' }).click();
    await dialog().getByText('1 invitation link is active').waitFor();
    await dialog().getByLabel('Also revoke').check();
    await press('Deactivate', dialog());
    await until('it is revoked', async () => (await boss.ask('invites', {})).invites.length === 0);
    for (const id of ['user8', 'user9']) await assert.rejects(cluster.user(id).ask('me.get', {}));
});

test('a slash command is created and removed', async () => {
    await openTab('Integrations');
    await openTab('Slash commands');
    await press('Add a slash command');
    await dialog().getByLabel('Command').fill('deploy');
    await dialog().getByLabel('Request URL').fill(`${cluster.origin()}/healthz`);
    await check('command-form');
    await press('Create');
    assert.match(await dialog().getByLabel('Signing secret').inputValue(), /^whsec_/);
    await check('command-secret');
    await page.keyboard.press('Escape');
    await row('/deploy').getByText('#general').waitFor();
    await check('integrations');
    await act('/deploy', 'Remove', 'Remove');
    await row('/deploy').waitFor({ state: 'detached' });
    assert.deepEqual((await boss.ask('commands', { c: general })).commands, []);
});

test('a new webhook comes with a command that posts a message', async () => {
    await openTab('Incoming webhooks');
    await page.getByText('lets another tool post').waitFor();
    await check('no-webhooks');
    const colleague = cluster.user('user21');
    const { c } = await colleague.ask('chat.new', { key: 'x', title: 'aside', users: [boss.id] });
    await page.locator(`[data-chat="${c}"]`).waitFor();
    await press('Add a webhook');
    await dialog().getByLabel('Name').waitFor();
    const offered = dialog().getByRole('combobox', { name: 'Channel' }).locator('option');
    assert.deepEqual(await offered.allTextContents(), ['#general']);
    await dialog().getByLabel('Name').fill('Builds');
    await press('Create');
    const command = await dialog().getByLabel('Command to send a test message').inputValue();
    assert.equal(execSync(command, { encoding: 'utf8', stdio: 'pipe' }).trim(), 'ok');
    await page.keyboard.press('Escape');
    assert.equal((await boss.ask('chat.find', { details: true })).groups[0].count, 2);
    await page.locator(`[data-chat="${general}"]`).click();
    await press('Members');
    await page.locator('.panel .member', { hasText: 'Builds' }).waitFor();
    await page.getByRole('heading', { name: '2 members' }).waitFor();
    await page.getByTitle('2 members').waitFor();
    await page.goBack();
    await openTab('Incoming webhooks');
    await act('Builds', 'Remove', 'Remove');
});

test('deactivating a user lists their integrations, and offers to take them over', async () => {
    const leaver = cluster.user('user22');
    const { c } = await leaver.ask('chat.new', { key: 'ci', title: 'ci', users: [boss.id] });
    await leaver.ask('chat.role', { c, users: [boss.id], role: 'admin' });
    const hooks = [];
    for (const name of ['Nightly', 'Weekly']) hooks.push(await leaver.ask('hook.new', { c, name }));
    // Only administrators own working bots, and they must be demoted before they are deactivated.
    await cluster.parley('user', 'role', 'u/user22', 'admin');
    await leaver.ask('bot.add', { name: 'Reader' });
    await leaver.ask('webhook.add', { c, name: 'Archive', url: `${cluster.origin()}/healthz` });
    assert.equal(await boss.status('user.deactivate', { user: leaver.id }), 403);
    await cluster.parley('user', 'role', 'u/user22', 'member');
    await openTab('People');
    await act('Colleague 122', 'Deactivate');
    await dialog().getByText('Keeps working').first().waitFor();
    await check('deactivate-integrations');
    await press('Take ownership: Archive');
    await press('Take ownership');
    await page.getByText('Archive', { exact: true }).waitFor({ state: 'detached' });
    await press('Take ownership: Reader');
    await press('Take ownership');
    await page.getByLabel('Token', { exact: true }).waitFor();
    await page.keyboard.press('Escape');
    await press('Replace URL: Nightly');
    await press('Replace URL');
    const url = await page.getByLabel('Link', { exact: true }).inputValue();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Replace URL: Nightly' }).waitFor({ state: 'detached' });
    await press('Deactivate', dialog());
    await row('Colleague 122').getByText('Deactivated').waitFor();
    const post = async (to) => (await fetch(to, { method: 'POST', body: '{"text":"x"}' })).status;
    const urls = [url, ...hooks.map(({ path }) => cluster.origin() + path)];
    assert.deepEqual(await Promise.all(urls.map(post)), [200, 404, 200]);
    for (const kind of ['bot', 'outgoing']) {
        const { integrations } = await boss.ask('integrations', { kind, owners: [boss.id] });
        assert.deepEqual(
            integrations.map(({ suspended }) => suspended),
            [false],
        );
    }
});

test("a bot's owner reassigns a channel name", async () => {
    await boss.ask('bot.add', { name: 'Pager' });
    await openTab('Integrations');
    await openTab('Bots');
    await act('Pager', 'Reassign a channel name');
    await dialog().getByLabel('Channel name that the bot uses').fill('ops');
    await dialog().getByRole('combobox', { name: 'Channel' }).selectOption(general);
    await press('Save');
    await dialog().waitFor({ state: 'detached' });
    assert.equal((await boss.ask('audit', { action: 'bot.bind' })).acts[0].how, general);
});

test('a reported message is deleted', async () => {
    const message = { c: general, key: '1', k: 'msg', b: { text: 'Buy my coins!' } };
    const { s } = await cluster.user('user1').ask('send', message);
    await boss.ask('report', { c: general, s, why: 'Spam' });
    await press('1 reported message');
    await row('Buy my coins!').getByText('#general').waitFor();
    await check('reports');
    await act('Buy my coins!', 'Delete message', 'Delete');
    await page.getByText('No open reports.').waitFor();
    assert.doesNotMatch(JSON.stringify(await boss.ask('hist', { c: general })), /coins/);
});

test('open lists show a new report, and a user who is muted', async () => {
    const { s } = await cluster.user('user1').say(general, 'More spam!');
    await boss.ask('report', { c: general, s, why: 'Spam' });
    for (const scope of [row('More spam!'), dialog()])
        await scope.getByRole('button', { name: 'Close the report' }).click();
    await openTab('People');
    await page.getByRole('searchbox').fill('Colleague 107');
    await row('Ann Berg').waitFor({ state: 'detached' });
    await act('Colleague 107', 'Mute user');
    await page.getByRole('menuitem', { name: 'Mute for 1 hour' }).click();
    await row('Colleague 107').getByText('Muted').waitFor({ timeout: 10000 }); // Before the periodic reload.
});

test('a setting changes only when it is saved', async () => {
    await openTab('Settings');
    await choose('Retention in direct messages', '365 days');
    await check('settings');
    assert.equal((await boss.ask('retention', {})).direct, 0);
    await press('Save');
    await press('Save', dialog());
    await page.getByText('Saved.', { exact: true }).last().waitFor();
    const button = (name) => row('Retention in direct').getByRole('button', { name });
    await button('Save').waitFor({ state: 'detached' });
    assert.equal((await boss.ask('retention', {})).direct, 365);
    await check('settings that can be undone');
    await button('Undo').click();
    await button('Undo').waitFor({ state: 'detached' });
    assert.equal((await boss.ask('retention', {})).direct, 0);
    await choose('Push notifications show', 'Sender only');
    await press('Save');
    await row('Push notifications').getByRole('button').waitFor({ state: 'detached' });
    assert.equal((await boss.ask('admin.settings', {})).notifications, 'name');
});

test('a channel is exported as text', async () => {
    await boss.ask('send', { c: general, key: 'kept', k: 'msg', b: { text: 'For the record' } });
    await openTab('Channels');
    const download = page.waitForEvent('download');
    await act('general', 'Export chat', 'Export');
    const text = await readFile(await (await download).path(), 'utf8');
    assert.match(text, /^general\n[^]*Bea Okafor.*\n +For the record/);
    assert.doesNotMatch(text, /coins/);
});

test('a channel gets its own retention, is archived, deleted and brought back', async () => {
    await openTab('Channels');
    await act('general', 'Message retention');
    await choose('Keep messages', '90 days');
    await dialog().getByText('older than 90 days').waitFor();
    await press('Save');
    await dialog().waitFor({ state: 'detached' });
    assert.equal((await boss.ask('retention', { c: general })).days, 90);
    await act('general', 'Message retention');
    await press('Undo', dialog());
    await dialog().waitFor({ state: 'detached' });
    assert.equal((await boss.ask('retention', { c: general })).days, undefined);
    await act('general', 'Archive channel');
    await press('Undo', page.locator('.toast'));
    await row('general').getByText('Archived').waitFor({ state: 'detached' });
    await act('general', 'Archive channel');
    await row('general').getByText('Archived').waitFor();
    await check('channels');
    await act('general', 'Delete channel', 'Delete channel');
    await row('general').getByText('Kept until').waitFor();
    await check('deleted channels');
    await act('general', 'Bring back');
    await row('general').getByText('Archived').waitFor();
    await act('general', 'Delete channel', 'Delete channel');
    await row('general').getByText('Kept until').waitFor();
});

test('the health page names what is wrong', async () => {
    await openTab('Health');
    await row('There is no recent backup').getByText('Warning').waitFor();
    await check('health');
});

test('the audit log is filtered by action and by user', async () => {
    await openTab('Audit log');
    await row('Unarchived').waitFor();
    assert.doesNotMatch(await page.locator('.page .entries').innerText(), /UTC|c\/\w+/);
    await check('audit');
    await choose('Filter', 'Invitations');
    await row(/For 2 people, expires \w+ \d+, \d{4}/)
        .first()
        .waitFor();
    await boss.ask('usergroup.set', { handle: 'audited', users: ['user7', 'user8'] });
    await choose('Filter', 'User groups');
    await row('Added Colleague 107, Colleague 108 to the user group @audited').waitFor();
    await choose('Filter', 'Sign-ups');
    await row('Unarchived').waitFor({ state: 'detached' });
    await row('Signed up, invited by Bea Okafor').getByText('Ann Berg').waitFor();
    await choose('Filter', 'All actions');
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('colleague 100');
    await row('Made Colleague 100').waitFor();
    await row('Signed up').first().waitFor({ state: 'detached' });
    assert.equal(await page.locator('.page .entry').count(), 1);
});

test('the audit log names what was removed, and does not show a refusal as a change', async () => {
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('');
    await choose('Filter', 'Deleted messages');
    await row(/Deleted a message by Colleague 101 in #general/).waitFor();
    await choose('Filter', 'Reports');
    await row('Closed a report after deleting a message by Colleague 101 in #general').waitFor();
    await choose('Filter', 'Slash commands');
    await row(/Removed the command \/\w+ from/).waitFor();
    assert.equal(await boss.status('user.deactivate', { user: 'user1' }), 403);
    await choose('Filter', 'People');
    await row('Attempted user.deactivate: Colleague 101').first().waitFor();
    assert.equal(await row('Deactivated Colleague 101').count(), 0);
});

test('requiring a second factor first says who will be blocked', async () => {
    await signUp('Nils Lund', 'nils@example.org');
    await openTab('Settings');
    await choose('Two-factor authentication', 'Required for everyone');
    await press('Save');
    await dialog()
        .getByText(/This blocks \d+ (person|people) .*Nils Lund/)
        .waitFor();
    await press('Cancel', dialog());
    assert.equal((await boss.ask('admin.settings', {})).second_factor, 'optional');
});

test('a deactivated user is erased after typing their name', async () => {
    await boss.ask('user.deactivate', { user: 'user30' });
    await openTab('People');
    await choose('Filter', 'Deactivated');
    await act('Colleague 130', 'Erase user');
    await dialog().getByRole('textbox').fill('Colleague');
    await press('Erase permanently', dialog());
    await dialog().getByRole('alert').getByText('type Colleague 130').waitFor();
    assert.deepEqual(await violationsIn(page), []);
    await dialog().getByRole('textbox').fill('Colleague 130');
    await press('Erase permanently', dialog());
    await row('Colleague 130').waitFor({ state: 'detached' });
    assert.equal(await boss.status('user.activate', { user: 'user30' }), 422);
});

test('everyone who has never logged in gets one welcome email, and stays listed', async (t) => {
    const users = ['new0', 'new1', 'new2', 'new3', 'new4', 'new5'].map((username, at) => ({
        type: 'user',
        user: { username, email: at !== 4 ? `${username}@example.org` : undefined },
    }));
    const lines = [{ type: 'version', version: 1 }, ...users].map((line) => JSON.stringify(line));
    await cluster.parley('import', await cluster.file('export.jsonl', `${lines.join('\n')}\n`));
    const [{ u: guest }] = (await boss.ask('admin.users', { q: 'new5' })).users;
    const end = Date.now() + 3000;
    await boss.ask('user.role', { user: guest, rank: 'guest', guest_until: end });
    await openTab('People');
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('');
    await choose('Filter', 'Never logged in');
    await row('new4').getByText('No email address').waitFor();
    await press('Send welcome emails');
    await page.getByText('This server cannot send email').waitFor();
    const [{ u: user }] = (await boss.ask('admin.users', { q: 'new1' })).users;
    await assert.rejects(boss.ask('user.welcome', { user }), /does not send email/);

    const refusals = { 'new0@example.org': 452, 'new2@example.org': 550 };
    const refused = [];
    const onRcptTo = ({ address }, _, done) => {
        const responseCode = refusals[address];
        if (responseCode) refused.push(responseCode);
        done(responseCode && Object.assign(new Error('refused'), { responseCode }));
    };
    const mailbox = await Mailbox.open({ onRcptTo });
    t.after(() => mailbox.close());
    await cluster.stopFront(1);
    const mail = ['--mail', `smtp://127.0.0.1:${mailbox.port}`, '--mail-from', 'chat@example.org'];
    await cluster.startFront(1, ['--web', program('web'), ...mail]);
    await until("the end of the guest's access", () => Date.now() > end);
    await page.reload();
    // Skip the minute that the console waits after each 452.
    await page.evaluate(() => {
        const later = setTimeout;
        globalThis.setTimeout = (run, ms, ...rest) => later(run, ms === 60_000 ? 0 : ms, ...rest);
    });
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('new5');
    await row('new5').getByRole('checkbox').check();
    await press('Actions');
    await page.getByRole('menuitem', { name: 'Send welcome email' }).click();
    await dialog().getByText('There is nobody left to email.').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('searchbox', { name: 'Search by name' }).fill('');
    await choose('Filter', 'Never logged in');
    await row('new4').waitFor();
    await row('new5').waitFor({ state: 'detached' });
    await press('Send welcome emails');
    await press('Send 4 emails', dialog());
    await page.getByText('Not changed: new0, new2').waitFor();
    assert.deepEqual(refused, [452, 452, 452, 452, 452, 550]);
    await row('new3').getByText('Welcome email sent').waitFor();
    await check('people-welcomed');
    await press('Send welcome emails');
    await dialog().getByRole('button', { name: 'Send 2 emails' }).press('Escape');
    await act('new3', 'Resend welcome email');
    await until('the second email', () => mailbox.mails.length === 3);
    assert.deepEqual(
        mailbox.mails.map(({ to }) => to.slice(0, 4)),
        ['new1', 'new3', 'new3'],
    );
    await choose('Filter', 'Never logged in, no email address');
    await row('new1').waitFor({ state: 'detached' });
    await row('new4').waitFor();
});
