/* tests/web/auth/account.test.mjs -- what one does with one's account: its password and passkeys, the
 * browsers that are signed in, and letting others in.
 *
 * Zoe came by the link that `parley dev` prints, so she is an administrator. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { comeIn, makeGroup, newContext, Pages, writeTo } from '../lib/pages.mjs';

let pages;
let zoe;
let mailbox;
let bob;

before(async () => {
    pages = await Pages.open();
    mailbox = await Mailbox.open();
    zoe = await pages.newcomer(pages.invitation, 390);
    await comeIn(zoe, 'Zoe');
});

after(async () => {
    await pages?.close();
    await mailbox?.close();
});

async function openInvitations(page) {
    await page.locator('button.org').click();
    await page.getByRole('menuitem', { name: 'Invite people' }).click();
}

/* A part of the settings. */
async function ofProfile(page, name) {
    await page.getByRole('button', { name: 'Your profile' }).click();
    await page.getByRole('button', { name }).click();
    return page.locator('dialog');
}

async function logIn(page) {
    await page.locator('.cover input[name=login]').fill('zoe');
    await page.locator('.cover input[name=password]').fill('battery staple');
    await page.getByRole('button', { name: 'Log in' }).click();
    await page.locator('.dot.online').waitFor();
}

/* Give the fields of the open dialog, and wait for what it says. */
async function save(page, fields, answer) {
    const dialog = page.locator('dialog');
    for (const name in fields) await dialog.locator(`input[name=${name}]`).fill(fields[name]);
    await dialog.getByRole('button', { name: 'Save' }).click();
    await page.getByText(answer).waitFor();
}

test('who has no password is reminded of it; what is wrong with one is said in plain words', async () => {
    const reminder = zoe.getByRole('button', { name: 'Set a password' });
    await reminder.click();
    const name = zoe.getByLabel('Choose a username');
    await name.waitFor();
    assert.equal(await name.inputValue(), 'Zoe', 'it is proposed');
    await zoe.getByLabel('at least 8 characters').waitFor();
    assert.equal(await zoe.getByText('log you out of other browsers').count(), 0);
    await save(zoe, { password: 'horse' }, 'must be at least');
    await save(zoe, { password: 'password1' }, 'too easy to guess');
    await save(zoe, { password: 'correct horse' }, 'Saved.');
    await reminder.waitFor({ state: 'hidden' });
});

test('a password is changed by who knows the old one', async () => {
    await ofProfile(zoe, 'Login and password');
    await save(
        zoe,
        { old: 'correct cow', password: 'battery staple' },
        'current password is incorrect',
    );
    await save(zoe, { old: 'correct horse' }, 'Saved.');
    await zoe.locator('dialog').waitFor({ state: 'detached' }); // That toast may be an earlier one.
    const second = await pages.tab(zoe.context(), 'zoe');
    await second.goto(zoe.url());
    await second.locator('.dot.online').waitFor();
    await zoe.bringToFront();
    await ofProfile(zoe, 'Log out');
    await zoe.locator('.cover input[name=login]').fill('zoe');
    await zoe.locator('.cover input[name=password]').fill('correct horse');
    await zoe.getByRole('button', { name: 'Log in' }).click();
    await zoe.getByText('Incorrect username or password.').waitFor();
    await logIn(zoe);
    await second.bringToFront();
    await second.locator('.dot.online').waitFor(); // The browser is signed in again.
    await second.close();
});

test('a browser is signed out from another one, alone or with all others', async () => {
    const other = await pages.newcomer(pages.cluster.url(2), 1280);
    for (const button of [/^Log out Chrome/, 'Log out all other devices']) {
        await other.locator('.cover input[name=login]:focus').waitFor();
        await logIn(other);
        const dialog = await ofProfile(zoe, 'Devices');
        await dialog.getByRole('listitem').filter({ hasText: 'This browser' }).waitFor();
        const there = dialog.getByRole('listitem').nth(1);
        await there.filter({ hasText: 'used in the last 24 hours' }).waitFor();
        for (const scope of [dialog, zoe.getByRole('dialog', { name: 'cannot be undone' })])
            await scope.getByRole('button', { name: button }).click();
        await there.waitFor({ state: 'detached' });
        await dialog.getByText('You are not logged in on any other device.').waitFor();
        await dialog
            .getByRole('button', { name: 'Log out all other devices' })
            .waitFor({ state: 'hidden' });
        await other.getByText('You have been logged out').waitFor();
        await other.getByRole('button', { name: 'Log in' }).click();
        await zoe.keyboard.press('Escape');
    }
    await zoe.locator('.dot.online').waitFor();
    await other.context().close();
});

/* Make an invitation in the open dialog; its link. */
async function invite(page, uses) {
    const dialog = page.locator('dialog');
    await dialog.getByLabel('Number of people').fill(uses);
    await dialog.getByRole('button', { name: 'Create link' }).click();
    await dialog.getByRole('button', { name: 'Copy' }).click();
    await dialog.getByRole('button', { name: 'Copied' }).waitFor();
    return dialog.getByLabel('Link', { exact: true }).inputValue();
}

test('an administrator makes a link that lets people in, until it is ended', async () => {
    await zoe.getByRole('button', { name: 'Invite people' }).click();
    const dialog = zoe.locator('dialog');
    const link = await invite(zoe, '3');
    bob = await pages.newcomer(link, 1280);
    await comeIn(bob, 'Bob');
    await bob.locator('button.org').click();
    await bob.getByRole('menuitem', { name: 'Browse channels' }).waitFor();
    assert.equal(await bob.getByRole('menuitem', { name: 'Invite people' }).count(), 0);
    await bob.keyboard.press('Escape');
    await bob.getByRole('button', { name: 'Your profile' }).click();
    await zoe.keyboard.press('Escape');

    await openInvitations(zoe);
    const open = dialog.getByRole('listitem').filter({ hasText: 'For 2 people' });
    await open.getByRole('button', { name: 'Revoke' }).click();
    await zoe.locator('dialog .final').click();
    await open.waitFor({ state: 'detached' });
    await zoe.keyboard.press('Escape');
    const late = await pages.newcomer(link, 390);
    await late.getByText('Ask for a new link').waitFor();
    await late.context().close();
});

/* Method: Chromium's own authenticator, which is asked as a phone is. It makes passkeys because the
 * links of `parley dev` name localhost, and no number. */
test('who adds a passkey signs out without a password, and comes back by it', async () => {
    await openInvitations(zoe);
    const link = await invite(zoe, '1');
    await zoe.keyboard.press('Escape');
    const dora = await pages.newcomer(link, 390);
    const phone = await dora.context().newCDPSession(dora);
    await phone.send('WebAuthn.enable');
    const options = { protocol: 'ctap2', transport: 'internal', automaticPresenceSimulation: true };
    for (const able of ['hasResidentKey', 'hasUserVerification', 'isUserVerified'])
        options[able] = true;
    const device = await phone.send('WebAuthn.addVirtualAuthenticator', { options });
    await comeIn(dora, 'Dora');

    const dialog = await ofProfile(dora, 'Passkeys');
    const add = dialog.getByRole('button', { name: 'Add a passkey' });
    await dialog.locator('input[name=name]').fill('My phone');
    await add.click();
    await dialog.getByRole('listitem').filter({ hasText: 'My phone' }).waitFor();
    await add.click();
    await dialog.getByText('This device already has a passkey').waitFor();
    await dora.keyboard.press('Escape');

    await ofProfile(dora, 'Log out');
    await dora.getByRole('button', { name: 'Use a passkey' }).click();
    await dora.locator('.dot.online').waitFor();
    await ofProfile(dora, 'Passkeys');
    await dialog.getByRole('button', { name: 'Remove My phone' }).click();
    await dialog.getByRole('listitem').waitFor({ state: 'detached' });
    await dora.keyboard.press('Escape');

    await dora.getByRole('button', { name: 'Set a password' }).click();
    await save(dora, { login: 'dora', password: 'correct horse' }, 'Saved.');
    await ofProfile(dora, 'Passkeys');
    for (const old of ['wrong horse', 'correct horse']) {
        await dialog.locator('input[name=old]').fill(old);
        await add.click();
        const why = dialog.getByText('Your current password is incorrect');
        await (old === 'wrong horse' ? why : dialog.getByRole('listitem')).waitFor();
    }

    // An invalid `old` gets the refusal that a missing one gets 10 minutes after the login.
    await dora.evaluate(() => {
        const { send } = WebSocket.prototype;
        WebSocket.prototype.send = function (text) {
            send.call(this, text.replace(/("me.passkey.drop":\{"id":"[^"]*")\}/, '$1,"old":0}'));
        };
    });
    await dialog.getByRole('button', { name: 'Remove' }).click();
    await add.waitFor({ state: 'detached' });
    await dora.keyboard.type('correct horse\n');
    await dialog.getByRole('listitem').waitFor({ state: 'detached' });
    await dora.keyboard.press('Escape');

    // A passkey for encrypted chats has a random user handle.
    const { credentials } = await phone.send('WebAuthn.getCredentials', device);
    const credential = { ...credentials[0], userHandle: randomBytes(32).toString('base64') };
    await phone.send('WebAuthn.clearCredentials', device);
    await phone.send('WebAuthn.addCredential', { ...device, credential });
    await ofProfile(dora, 'Log out');
    await dora.getByRole('button', { name: 'Use a passkey' }).click();
    await dora.getByText('This passkey only unlocks encrypted chats').waitFor();
    await dora.context().close();
});

test('a link that was made in a group leads into it', async () => {
    await makeGroup(zoe, 'Tea', []);
    await zoe.getByRole('button', { name: 'Members' }).click();
    await zoe.getByRole('button', { name: 'Invite with a link' }).click();
    const carol = await pages.newcomer(await invite(zoe, '1'), 1280);
    await carol.getByText('\u201cTea\u201d').waitFor();
    await comeIn(carol, 'Carol');
    await carol.locator('.chat', { hasText: 'Tea' }).waitFor();
    await carol.context().close();
    await zoe.keyboard.press('Escape');
});

test('who forgot the password sets a new one by the link of an administrator', async () => {
    const desk = await pages.tab(zoe.context(), 'zoe');
    const dialog = desk.locator('dialog');
    await desk.goto(pages.cluster.page(2));
    await desk.locator('.dot.online').waitFor();
    await writeTo(desk, 'Bob');
    await desk.getByRole('button', { name: 'User profile' }).click();
    await desk.getByRole('button', { name: 'Reset password' }).click();
    await dialog.getByRole('button', { name: 'Create link' }).click();
    await dialog.getByRole('button', { name: 'Copy' }).waitFor();
    const link = await dialog.getByLabel('Link', { exact: true }).inputValue();
    const phone = await pages.newcomer(pages.cluster.url(2), 390);
    await phone.getByRole('button', { name: 'I have a link' }).click();
    await phone.getByLabel('Link', { exact: true }).fill(`Here it is: ${link}.`);
    await phone.getByRole('button', { name: 'Continue' }).click();
    await phone.locator('.cover input[name=login]').fill('bob');
    await phone.locator('.cover input[name=password]').fill('horse');
    await phone.getByRole('button', { name: 'Save and log in' }).click();
    await phone.getByText('must be at least').waitFor();
    await phone.locator('.cover input[name=password]').fill('correct horse');
    await phone.getByRole('button', { name: 'Save and log in' }).click();
    await phone.locator('.dot.online').waitFor();
    await bob.getByText('You have been logged out').waitFor();
    await bob.goto(link);
    await bob.getByText('This link is no longer valid').waitFor();
    for (const page of [desk, phone, bob]) await page.close();
});

/* Method: a front-end is started again with a mail server. Nobody has the other address. */
test('the link for a first password does not call it new', async () => {
    const { cluster } = pages;
    const added = await cluster.parley('user', 'add', 'Nina', '--url', cluster.origin(), '--json');
    const { user } = JSON.parse(added);
    await cluster.parley('user', 'set-login', user, 'nina@example.org', '--confirmed');
    const [link] = (await cluster.parley('user', 'reset', user)).match(/#reset=\S+/);
    const page = await pages.newcomer(`${cluster.url(1)}${link}`, 390);
    await page.getByRole('button', { name: 'Save and log in' }).waitFor();
    assert.doesNotMatch(await page.locator('.cover').innerText(), /new password|other browsers/i);
    await page.context().close();
});

test('who confirmed their mail address has a link for a new password sent there', async () => {
    const page = pages.cluster.url(2);
    await pages.cluster.killFront(2);
    const server = ['--mail', `smtp://127.0.0.1:${mailbox.port}`];
    await pages.cluster.startFront(2, [...server, '--mail-from', 'chat@example.org']);
    const code = await pages.cluster.invite();
    const fields = { code, name: 'Ann', login: 'ann@example.org', password: 'correct horse' };
    const request = { method: 'POST', body: JSON.stringify(fields) };
    assert.ok((await fetch(`${page}v1/join`, request)).ok);
    const ann = await pages.newcomer(page, 390);
    const forget = async (browser, login) => {
        await browser.getByRole('button', { name: 'Forgot your password?' }).click();
        await browser.locator('input[type=email]').fill(login);
        await browser.getByRole('button', { name: 'Send reset link' }).click();
        await browser.getByText(`If ${login} is the confirmed email address`).waitFor();
        await browser.reload();
    };
    const mailed = async (count) => {
        await until('a mail', () => mailbox.mails.length >= count);
        assert.equal(mailbox.mails.length, count);
        const { to, text } = mailbox.mails.at(-1);
        assert.equal(to, 'ann@example.org');
        return text.match(/^http\S+#\S+/m)[0];
    };
    assert.match(await mailed(1), /#confirm=/);
    await forget(ann, 'nobody@example.org');
    await forget(ann, 'ann@example.org'); // She has yet to confirm it.
    await ann.locator('.cover input[name=login]').fill('ann@example.org');
    await ann.locator('.cover input[name=password]').fill('correct horse');
    await ann.getByRole('button', { name: 'Log in' }).click();
    await ann.locator('.dot.online').waitFor();
    const settings = await ofProfile(ann, 'Login and password');
    await settings.getByRole('button', { name: 'Confirm your email address' }).click();
    await ann.getByText('confirmation link to ann@example.org').waitFor();
    const confirmation = await mailed(2);
    const stranger = await pages.newcomer(confirmation, 390);
    await stranger.getByText('Log in to confirm').waitFor();
    await stranger.context().close();
    await ann.goto(confirmation);
    await ann.getByText('Your email address is confirmed').waitFor();
    const phone = await pages.newcomer(page, 390);
    await forget(phone, 'Ann@Example.org');
    await phone.goto(await mailed(3));
    await phone.locator('input[name=password]').fill('battery staple');
    await phone.getByRole('button', { name: 'Save and log in' }).click();
    await phone.locator('.dot.online').waitFor();
});

test('a login under an address that the server does not know names the cause', async () => {
    const page = await (await newContext(pages.browser)).newPage(); // Its 403s are expected.
    await page.goto(pages.cluster.url(1).replace('127.0.0.1', 'other.localhost'));
    await page.locator('.cover input[name=login]').fill('zoe');
    await page.locator('.cover input[name=password]').fill('battery staple');
    await page.getByRole('button', { name: 'Log in' }).click();
    await page.getByText(/other\.localhost:\d+: this origin is not allowed/).waitFor();
    await page.context().close();
});

test('the pages had nothing to complain about', () => {
    assert.deepEqual(pages.complaints, []);
});
