/* tests/upgrade/rolling.test.mjs -- a rolling upgrade from the previous release, on data that it wrote.
 *
 * The cases build on each other. Alice's browser is closed during the upgrade, and later starts from
 * its profile on disk. Bob's stays open, and keeps running the old web client. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { after, test } from 'node:test';

import { Cluster } from '../lib/cluster.mjs';
import {
    BUILD,
    PREVIOUS_RELEASE as OLD,
    PREVIOUS_RELEASE_MISSING,
    run,
} from '../lib/environment.mjs';
import { notYet, until } from '../lib/until.mjs';
import { appCodes } from '../web/lib/authenticator_app.mjs';
import { Bucket } from '../web/lib/bucket.mjs';
import { ColdHistory } from '../web/lib/cold.mjs';
import {
    chromium,
    FLAGS,
    has,
    Pages,
    PATIENCE_MS,
    say,
    texts,
    writeTo,
} from '../web/lib/pages.mjs';

const RELEASE = '0.5';
const [OLD_LEVEL, NEW_LEVEL] = [14, 15];
const DIRECT = 'd/alice/bob';
const SIDE_CHAT = 'd/carol/erik';
const ACCOUNT = { login: 'dana', password: 'a long enough password' };
const CONTENT = Buffer.from(`zanzibar ${randomBytes(100000).toString('hex')}`);
const PHOTO = path.join(OLD, 'web/icon-192.png');

const skip = PREVIOUS_RELEASE_MISSING || (!Bucket.there && 'MinIO is not installed');
const pages = new Pages();
const profiles = [];
const posted = []; // The texts of the plain channel.
const secrets = []; // The texts of the encrypted chat.
let cluster, cold, channel, file, factor, alice, bob, recoveryKey, broken;

function step(name, body) {
    test(name, { skip }, async (t) => {
        if (broken) return t.skip('an earlier step failed');
        broken = true;
        await body();
        assert.deepEqual(pages.complaints, []);
        broken = false;
    });
}

after(async () => {
    for (const profile of profiles) await profile.close();
    await cold?.close();
    await cluster?.stop();
});

/* ---- the servers ---- */

const json = async (...words) => JSON.parse(await cluster.parley(...words, '--json'));
const dataKey = () => ['--data-key', cluster.path('data.key')];
const bucketLogin = () => ['--cold-bucket-login', cluster.path('s3.login')];
const backup = () => [cluster.path('backup'), '--key', cluster.path('backup.key')];
const wholeService = () => [
    '--monthly',
    '--settings',
    cluster.path('etc'),
    '--objects',
    cluster.path('etc'),
];
const settled = () =>
    until('any node may stop', () => cluster.parley('upgrade-check').catch(notYet));

function startFront(j) {
    const web = cluster.build === OLD ? `${OLD}/web` : cluster.path('web');
    const folders = ['--web', web, '--index', cluster.path(`index-${j}`)];
    return cluster.startFront(j, [...folders, ...dataKey(), '--origin', cluster.origin(j)]);
}

/* The new client gets its own file names, so that browsers replace the old one even if it is the same. */
function installWebClient() {
    const rename = (text) => text.replace(/\b(main|page)-[A-Z2-7]{8}\./g, '$1-UPGRADED.');
    fs.mkdirSync(cluster.path('web'));
    for (const name of fs.readdirSync(`${BUILD}/web`).filter((one) => !/\.(br|gz)$/.test(one))) {
        const content = fs.readFileSync(`${BUILD}/web/${name}`, 'latin1');
        fs.writeFileSync(cluster.path(`web/${rename(name)}`), rename(content), 'latin1');
    }
}

async function changeNode(i, build) {
    assert.equal(await cluster.end(`logd-${i}`, 'SIGTERM'), 0);
    await post(); // The node must catch up on this.
    await cluster.startNode(i, undefined, { build });
    await settled();
    const { stdout } = await run(`${build}/logd`, ['--version']);
    const { nodes } = await until('the cluster is healthy', () => json('status').catch(notYet));
    assert.equal(`logd ${nodes[i - 1].version}\n`, stdout);
    await checkChannel();
}

/* ---- the plain channel ---- */

const carol = (front) => cluster.user('carol', { front });

async function post(front, more) {
    posted.push(`zanzibar number${posted.length}x`);
    await carol(front).say(channel, posted.at(-1), more);
}

/* History moves to the bucket in pieces of 64 events, and the last 16 stay. */
async function addColdHistory() {
    const coldRecords = async () => (await json('cold', 'status')).records;
    const before = await coldRecords();
    for (let i = 0; i < 80; i++) await post();
    await cold.move(async () => (await coldRecords()) > before);
}

async function checkChannel(front) {
    const user = carol(front);
    const found = [];
    for (let page = { next: 1, more: true }; page.more && page.next < 1000;) {
        page = await user.ask('hist', { c: channel, from: page.next, limit: 500 });
        found.push(...page.ev.filter(({ k }) => k === 'msg').map(({ b }) => b.text));
    }
    assert.deepEqual(found, posted);
    assert.ok((await user.fetch('GET', `/v1/files/${file}?c=${channel}`)).body.equals(CONTENT));
    for (const q of [posted[0], posted.at(-1)])
        await until(
            `search finds ${q}`,
            async () => (await user.ask('find', { q })).hits.length === 1,
            { pauseMs: 500 },
        );
}

async function checkEncryptedAtRest() {
    await until('all data is encrypted', async () => {
        const state = (await json('status').catch(() => ({}))).encryption_at_rest;
        return (state?.complete && state.plain_bytes === 0) || notYet(state);
    });
    const { stdout } = await run('grep', [
        '-rl',
        'zanzibar',
        '--exclude-dir=profile-*',
        '--exclude-dir=web',
        cluster.dir,
    ]).catch((error) => error);
    assert.equal(stdout, '');
}

const logIn = (otp) => cluster.visitor().signIn('login', { ...ACCOUNT, otp });

/* ---- the browsers ---- */

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).click();
const dialog = (page) => page.locator('dialog[open]').last();
const openChat = (page) => page.locator(`.chat[data-chat="${DIRECT}"]`).click();
const keysOf = (user) => cluster.user(user).ask('keys.mine');
const isUpgraded = async (page) => (await page.content()).includes('main-UPGRADED.js');

async function openProfile(name, front, user) {
    const profile = await chromium.launchPersistentContext(cluster.path(`profile-${name}`), {
        executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
        args: FLAGS,
        reducedMotion: 'reduce',
    });
    profiles.push(profile);
    profile.setDefaultTimeout(PATIENCE_MS);
    const page = await pages.tab(profile, name);
    // An old service worker cannot refresh its page from a new front-end, which stale_policy.js expects.
    page.on('console', (message) => {
        const isRefresh = message.location().url === cluster.url(front);
        if (isRefresh && message.text().endsWith('net::ERR_FAILED')) pages.complaints.pop();
    });
    await page.goto(`${cluster.url(front)}#token=${cluster.token(user)}`);
    await page.locator('.dot.online').waitFor();
    return page;
}

const hasWorker = (page) =>
    until('the service worker is installed', () =>
        page.evaluate(async () => {
            const registration = await navigator.serviceWorker.getRegistration();
            return Boolean(registration?.active && !registration.installing);
        }),
    );

async function sendSecret(page) {
    const text = `secret ${secrets.length}.`;
    secrets.push(text);
    await say(page, text);
    await page
        .locator('.thread .msg', { hasText: text })
        .locator('.tick.sent, .tick.recv, .tick.read')
        .waitFor();
}

async function checkSecrets(page) {
    for (const text of secrets) await has(page, text);
    assert.deepEqual(await texts(page), ['in the open', ...secrets]);
    const photo = page.locator('.media-cell img[src^="blob:"]');
    await page.locator('.media-cell').scrollIntoViewIfNeeded();
    await until('the photo is shown', () => photo.evaluate((img) => img.naturalWidth === 192));
}

async function converse(...members) {
    for (const page of members) await sendSecret(page);
    for (const page of members) await checkSecrets(page);
}

/* ---- before the upgrade ---- */

step(
    `${RELEASE} stores messages and a file, encrypted at rest and partly in cold history`,
    async () => {
        cluster = await Cluster.create({ build: OLD });
        cold = Object.assign(new ColdHistory(), { cluster, bucket: await Bucket.open(cluster) });
        await run(`${OLD}/parley`, ['data-key', 'add', cluster.path('data.key')]);
        cluster.nodes = [1, 2, 3];
        for (const i of cluster.nodes)
            await cluster.startNode(i, [
                ...dataKey(),
                '--cold-bucket',
                cold.bucket.url,
                ...bucketLogin(),
            ]);
        await cluster.parley('cluster', 'init', '--partitions', 4);
        await settled();
        for (const j of [1, 2]) await startFront(j);
        channel = (await carol().ask('chat.new', { key: 'k', title: 'Plans', users: ['erik'] })).c;
        file = await carol().upload(channel, CONTENT);
        await post(1, { media: [{ id: file }] });
        await addColdHistory();
        for (const j of [1, 2]) await checkChannel(j);
        await checkEncryptedAtRest();
    },
);

step(`${RELEASE} sets up a second factor`, async () => {
    const fields = { ...ACCOUNT, name: 'Dana', code: await cluster.invite() };
    const dana = await cluster.visitor().signIn('join', fields);
    const { secret } = await dana.ask('factor');
    const { codes } = await dana.ask('factor/enable', {
        secret,
        otp: appCodes(secret)[0],
        old: ACCOUNT.password,
    });
    factor = { secret, codes, session: await logIn(codes[0]) };
});

step(`the web client of ${RELEASE} starts an encrypted chat`, async () => {
    alice = await openProfile('alice', 1, 'alice');
    bob = await openProfile('bob', 2, 'bob');
    for (const user of ['alice', 'bob'])
        await until(`${user} has keys`, async () => (await keysOf(user)).master_key);
    await writeTo(alice, 'bob');
    await say(alice, 'in the open');
    await openChat(bob);
    await press(alice, 'User profile');
    await alice.getByRole('switch', { name: 'End-to-end encryption' }).press('Space');
    await press(dialog(alice), 'Turn on');
    recoveryKey = await alice.locator('.recovery-key').textContent();
    await press(dialog(alice), 'Continue');
    await dialog(alice).getByLabel('Recovery key').fill(recoveryKey);
    await press(dialog(alice), 'Confirm');
    await alice.getByText('Your recovery key is ready').first().waitFor();
    for (const page of [alice, bob]) await page.locator('.thread .composer .lock-mark').waitFor();
    await alice.locator('.thread input[type=file]').setInputFiles(PHOTO);
    await converse(alice, bob);
    for (const page of [alice, bob]) await hasWorker(page);
    await alice.context().close();
    await sendSecret(bob); // Alice's browser first sees this one after the upgrade.
});

step(`${RELEASE} makes an encrypted backup`, async () => {
    await cluster.file('backup.key', randomBytes(32).toString('hex'));
    fs.mkdirSync(cluster.path('etc'));
    await cluster.file(
        'etc/logd.ini',
        `[logd]\ncold-bucket = ${cold.bucket.url}\ncold-bucket-login = ${bucketLogin()[1]}\n`,
    );
    const { s } = await carol().say(SIDE_CHAT, 'deleted after the backup');
    await cluster.parley('backup', ...backup(), ...wholeService());
    await carol().ask('send', { c: SIDE_CHAT, key: 'del', k: 'del', re: s });
    await cluster.parley('backup', 'revocations', ...backup(), '--monthly');
});

/* ---- the upgrade ---- */

step('nodes are upgraded one at a time, and one is rolled back in between', async () => {
    cluster.build = BUILD;
    await settled();
    await changeNode(1, BUILD);
    await changeNode(2, BUILD);
    await changeNode(1, OLD);
    await changeNode(3, BUILD);
    await assert.rejects(cluster.parley('cluster', 'upgrade'), {
        code: 10,
        stderr: new RegExp(`node 1 runs ${RELEASE}`),
    });
    await changeNode(1, BUILD);
});

step('front-ends are upgraded one at a time, and the open page carries on', async () => {
    installWebClient();
    for (const j of [1, 2]) {
        await assert.rejects(cluster.parley('cluster', 'upgrade'), {
            code: 10,
            stderr: new RegExp(`front-end \\S+ runs ${RELEASE}`),
        });
        await cluster.stopFront(j);
        await post(3 - j);
        await startFront(j);
        await post(j);
        for (const front of [1, 2]) await checkChannel(front);
        await sendSecret(bob);
    }
});

step(`a new front-end fires a timer that ${RELEASE} set`, async () => {
    const user = cluster.user('tom', { front: 3 });
    let delayMs = 1000;
    // Try a longer delay if the old front-end could have fired the timer itself.
    const text = await until('the old front-end stops before its timer is due', async () => {
        await cluster.startFront(3, [], { build: OLD });
        const at = Date.now() + (delayMs *= 2);
        await user.ask('timer.remind', { id: `${at}`, at, text: `due at ${at}` });
        await cluster.stopFront(3);
        return Date.now() < at && `due at ${at}`;
    });
    await until('the reminder arrives', () =>
        cluster
            .user('tom')
            .ask('hist', { c: 'd/bot:reminders/tom', from: 1 })
            .then(({ ev }) => ev.some(({ b }) => b?.text === text), notYet),
    );
});

step('all nodes can be rolled back until the level is raised', async () => {
    for (const build of [OLD, BUILD]) for (const i of cluster.nodes) await changeNode(i, build);
    assert.equal((await json('status')).level, OLD_LEVEL);
});

step(`after the level is raised, logd of ${RELEASE} refuses the data directory`, async () => {
    for (let attempt = 0; attempt < 2; attempt++)
        assert.match(await cluster.parley('cluster', 'upgrade'), RegExp(`level is ${NEW_LEVEL}`));
    assert.equal(await cluster.end('logd-3', 'SIGTERM'), 0);
    await assert.rejects(cluster.startNode(3, undefined, { build: OLD }), /identity/);
    assert.equal(await cluster.end('logd-3', 'SIGTERM'), 2);
    await cluster.startNode(3, undefined, { build: BUILD });
    await settled();
    await checkChannel();
});

/* ---- after the upgrade ---- */

step('cold history and encryption at rest keep working at the highest level', async () => {
    await addColdHistory();
    await cluster.parley('cold', 'verify', ...bucketLogin());
    await checkChannel();
    await checkEncryptedAtRest();
});

step('the session, the authenticator app and the unused recovery codes still work', async () => {
    assert.equal((await factor.session.ask('factor')).codes_left, 9);
    for (const otp of [undefined, factor.codes[0]]) await assert.rejects(logIn(otp), { t: 'OTP' });
    await logIn(appCodes(factor.secret)[1]);
    await logIn(factor.codes[1]);
});

step('the profile opens the old client, updates itself, and keeps its keys', async () => {
    alice = await openProfile('alice', 1, 'alice');
    assert.ok(!(await isUpgraded(alice)), `the service worker of ${RELEASE} serves the page`);
    await until('the new client is cached', () =>
        alice.evaluate(async () => Boolean(await caches.match('/page-UPGRADED.html'))),
    );
    await hasWorker(alice);
    // A reload is not enough: under a debugger, the idle old worker may live on and block the new one.
    await alice.context().close();
    alice = await openProfile('alice', 1, 'alice');
    assert.ok(await isUpgraded(alice));
    await openChat(alice);
    await checkSecrets(alice);
    await converse(alice, bob);
    assert.ok(!(await isUpgraded(bob)));
});

step('the recovery key unlocks the whole chat in a new browser', async () => {
    const page = await openProfile('new', 1, 'alice');
    await openChat(page);
    await press(page.locator('.thread .encryption-notice'), 'Unlock');
    await dialog(page).getByRole('button', { name: 'Use your recovery key' }).click();
    await dialog(page).getByRole('textbox', { name: 'Recovery key' }).fill(recoveryKey);
    await page.keyboard.press('Enter');
    await press(dialog(page), 'Done');
    await converse(page, bob);
    for (const one of [page, alice, bob]) await one.context().close();

    const { ev } = await cluster.user('bob').ask('hist', { c: DIRECT, from: 1, limit: 500 });
    assert.equal(ev.filter(({ b }) => b?.encrypted).length, secrets.length);
});

step(`a backup continues the one of ${RELEASE}, and is restored`, async () => {
    process.env.PARLEY_CONFIG = cluster.path('etc/parley.ini');
    await cluster.file('etc/parley.ini', `[parley]\nnodes = ${cluster.nodeAddresses}\n`);
    await cluster.parley('backup', 'init', ...backup());
    await cluster.parley('backup');
    await cluster.replaceNodes(1);
    await cluster.parley('restore', cluster.path('etc/recovery.json'));
    await startFront(1);
    await checkChannel(1);
    const { ev } = await carol().ask('hist', { c: SIDE_CHAT, from: 1 });
    assert.doesNotMatch(JSON.stringify(ev), /deleted after the backup/);
});
