/* tests/web/admin/roles.test.mjs -- what the web client offers guests, and those who manage bots. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { program } from '../../lib/environment.mjs';
import { Reader } from '../../robustness/reader.mjs';
import { startBrowser } from '../lib/pages.mjs';

let cluster, browser, admin;

before(async () => {
    [cluster, browser] = await Promise.all([Cluster.start(), startBrowser()]);
    await cluster.startFront(1, ['--web', program('web')]);
    await cluster.parley('user', 'role', 'admin', 'admin');
    ({ page: admin } = await Reader.open(browser, cluster, 'admin'));
});

after(async () => {
    await browser?.close();
    await cluster?.stop();
});

test('an administrator invites a guest, who is not offered groups', async () => {
    const { c } = await cluster
        .user('admin')
        .ask('chat.new', { key: 'partners', title: 'partners' });
    await admin.locator(`[data-chat="${c}"]`).getByText('partners').waitFor();
    await admin.getByRole('button', { name: 'Invite people' }).click();
    await admin.getByRole('switch', { name: 'Invite as guests' }).check();
    await admin.getByRole('button', { name: 'Create link' }).click();
    await admin.getByText('Choose at least one channel for guests.').waitFor();
    await admin.getByRole('checkbox', { name: '#partners' }).check();
    await admin.getByLabel('Last day of access').fill('2099-03-04');
    await admin.getByRole('button', { name: 'Create link' }).click();
    await admin.locator('dialog .member', { hasText: /Role: Guest.*Access ends.*2099/ }).waitFor();
    const link = await admin.locator('.made-link input').inputValue();
    await admin.keyboard.press('Escape');

    const guest = await browser.newPage();
    await guest.goto(link);
    await guest.locator('input[name=name]').fill('Gwen');
    await guest.getByLabel('Username or email').fill('gwen');
    await guest.getByLabel('Password').fill('correct horse');
    await guest.getByRole('button', { name: 'Join' }).click();
    await guest.locator(`[data-chat="${c}"]`).waitFor();
    for (const [page, offered] of [
        [guest, 0],
        [admin, 1],
    ]) {
        await page.getByRole('button', { name: 'New chat' }).click();
        await page.getByRole('button', { name: 'Start chat' }).waitFor();
        assert.equal(
            await page.locator('dialog').getByText('Channel', { exact: true }).count(),
            offered,
        );
        await page.getByRole('button', { name: 'Close' }).click();
    }
});

/* Confirms the takeover, and returns the new secret. */
async function takeOver() {
    await admin.locator('dialog').getByRole('button', { name: 'Take ownership' }).click();
    await admin.locator('.made-link input').waitFor();
    const secret = await admin.locator('.made-link input').inputValue();
    await admin.keyboard.press('Escape');
    return secret;
}

test('an administrator takes over the command and the bots of a deactivated user', async () => {
    const maker = cluster.user('maker');
    await cluster.parley('user', 'role', 'maker', 'admin');
    const { c } = await cluster
        .user('admin')
        .ask('chat.new', { key: 'g', title: 'G', users: ['maker'] });
    await cluster.user('admin').ask('chat.role', { c, users: ['maker'], role: 'admin' });
    await maker.ask('command.add', { c, name: 'monitor', url: cluster.origin() });
    const member = await maker.ask('bot.add', { name: 'Builder' });
    const loner = await maker.ask('bot.add', { name: 'Loner' });
    await maker.ask('chat.add', { c, users: [member.u] });
    await cluster.parley('user', 'deactivate', 'maker');
    await cluster.user('admin').say(`d/admin/${loner.u}`, 'Hello');
    await admin.reload();
    const userOf = async (token) => {
        const headers = { Authorization: `Bearer ${token}` };
        return (await (await fetch(`${cluster.origin()}/v1/me`, { headers })).json()).u;
    };

    await admin.locator(`[data-chat="${c}"]`).click();
    await admin.getByRole('button', { name: 'Members' }).click();
    const takeOverMember = async (name) => {
        const line = admin.locator('.details .member', { hasText: name });
        await line.getByText('suspended').waitFor();
        await line.getByRole('button', { name: 'More actions' }).click();
        await admin.getByRole('menuitem', { name: 'Take ownership' }).click();
        const secret = await takeOver();
        await line.getByText('suspended').waitFor({ state: 'hidden' });
        return secret;
    };
    const url = await takeOverMember('monitor');
    assert.equal((await fetch(url, { method: 'POST', body: '{"text":"Back"}' })).status, 200);
    assert.equal(await userOf(await takeOverMember('Builder')), member.u);

    await admin.locator(`[data-chat="d/admin/${loner.u}"]`).click();
    await admin.getByRole('button', { name: 'User profile' }).click();
    await admin.getByRole('button', { name: 'Take ownership' }).click();
    assert.equal(await userOf(await takeOver()), loner.u);
});
