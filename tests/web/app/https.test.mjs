/* tests/web/app/https.test.mjs -- what `parley dev --tls --host NAME` prints works in a browser that
 * trusts its authority, and in no other. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';

import { chromium } from 'playwright-core';

import { freePort, PARLEY } from '../lib/cluster.mjs';
import { FLAGS, has, PATIENCE_MS, say, writeTo } from '../lib/pages.mjs';

const run = promisify(execFile);

let dir; // Of the cluster, and the browser's home.
let links;
let browser;

const launch = () =>
    chromium.launch({
        executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
        args: FLAGS,
        env: { ...process.env, HOME: dir },
        timeout: 2 * PATIENCE_MS,
    });

before(async () => {
    dir = await mkdtemp(path.join(tmpdir(), 'parley-https-'));
    const where = ['--dir', path.join(dir, 'data'), '--port', String(await freePort())];
    const { stdout } = await run(PARLEY, [
        'dev',
        '--detach',
        '--no-e2ee',
        '--tls',
        '--host',
        'localhost',
        ...where,
    ]);
    links = stdout.match(/https:\/\/localhost:\d+\/#token=\S+/g);
});

after(async () => {
    await browser?.close();
    await run(PARLEY, ['dev', '--stop', '--dir', path.join(dir, 'data')]);
    await rm(dir, { recursive: true, force: true, maxRetries: 10 });
});

test('a stranger is warned', async () => {
    assert.equal(links?.length, 2);
    browser = await launch();
    const page = await browser.newPage();
    await assert.rejects(page.goto(links[0]), /ERR_CERT_AUTHORITY_INVALID/);
    await browser.close();
});

test('who trusts the authority chats', async () => {
    const trusted = `sql:${dir}/.pki/nssdb`;
    await run('mkdir', ['-p', path.join(dir, '.pki/nssdb')]);
    await run('certutil', ['-N', '-d', trusted, '--empty-password']);
    const ca = path.join(dir, 'data/https/ca.pem');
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
