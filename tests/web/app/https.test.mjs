/* tests/web/app/https.test.mjs -- what `parley dev --host NAME` prints works in a browser that
 * trusts its authority, and in no other. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { chromium } from 'playwright-core';

import { Cluster } from '../../lib/cluster.mjs';
import { run } from '../../lib/environment.mjs';
import { FLAGS, has, PATIENCE_MS, say, writeTo } from '../lib/pages.mjs';

let cluster; // Its folder is also the browser's home.
let links;
let browser;

const launch = () =>
    chromium.launch({
        executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
        args: FLAGS,
        env: { ...process.env, HOME: cluster.dir },
        timeout: 2 * PATIENCE_MS,
    });

before(async () => {
    cluster = await Cluster.dev({ nodes: 3, options: ['--host', 'localhost'] });
    links = cluster.output.match(/https:\/\/localhost:\d+\/#token=\S+/g);
});

after(async () => {
    await browser?.close();
    await cluster?.stop();
});

test('a stranger is warned', async () => {
    assert.equal(links?.length, 2);
    browser = await launch();
    const page = await browser.newPage();
    await assert.rejects(page.goto(links[0]), /ERR_CERT_AUTHORITY_INVALID/);
    await browser.close();
});

test('who trusts the authority chats', async () => {
    const trusted = `sql:${cluster.dir}/.pki/nssdb`;
    await run('mkdir', ['-p', cluster.path('.pki/nssdb')]);
    await run('certutil', ['-N', '-d', trusted, '--empty-password']);
    const ca = cluster.path('https/ca.pem');
    await run('certutil', ['-A', '-d', trusted, '-n', 'parley', '-t', 'C,,', '-i', ca]);
    browser = await launch();
    const pages = [];
    for (const link of links) {
        const page = await (await browser.newContext()).newPage();
        page.setDefaultTimeout(PATIENCE_MS);
        await page.goto(link);
        await page.locator('.dot.online').waitFor();
        assert.ok(await page.evaluate(() => isSecureContext));
        pages.push(page);
    }
    const [alice, bob] = pages;
    await writeTo(alice, 'bob');
    await say(alice, 'hello bob');
    await bob.locator('.chat').first().click();
    await has(bob, 'hello bob');
});
