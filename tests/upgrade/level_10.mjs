/* tests/upgrade/level_10.mjs -- data of the features that 0.4 added, for rolling.test.mjs.
 *
 * Each function of FEATURES writes its data with the old release, and returns two checks. read() changes
 * nothing. use() changes the data, so it runs once per cluster: after the upgrade, or after a restore.
 * Optional checks run just before and after the level is raised to 11. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

import { run } from '../lib/environment.mjs';
import { notYet, until } from '../lib/until.mjs';

const DAY_MS = 86400000;
const IMAGE = 'UklGRhoAAABXRUJQVlA4TA0AAAAvAAAAEAcQERGIiP4HAA==';
const DIRECTORY = `
import json, sys
from kit import Cluster, ldap
settings = ldap.Slapd(Cluster(), ["lena", "leo"]).settings(listen=None, ops=None, nodes=None, key=None)
print(json.dumps({"config": str(settings), "password": ldap.PASSWORD}), flush=True)
sys.stdin.read()`;

/* Starts the Python kit's OpenLDAP. `config` is a settings file for the front-ends. */
export async function startDirectory() {
    const python = spawn('python3', ['-B', '-c', DIRECTORY], {
        cwd: fileURLToPath(new URL('../lib', import.meta.url)),
        stdio: ['pipe', 'pipe', 'inherit'],
    });
    const exited = new Promise((resolve) => python.on('exit', resolve));
    for await (const line of createInterface(python.stdout))
        return { ...JSON.parse(line), close: () => python.stdin.end() && exited };
    throw new Error('cannot start OpenLDAP');
}

/* Compares only the expected fields, because a later release may add others. */
function assertHas(actual, expected) {
    const found = Object.keys(expected).map((key) => [key, actual?.[key]]);
    assert.deepEqual(Object.fromEntries(found), expected);
}

async function textsOf(user, c) {
    const { ev } = await user.ask('hist', { c, from: 1 });
    return ev.flatMap(({ b }) => b?.text ?? []);
}

export const hasReminder = (user, text) =>
    until(`the reminder "${text}" arrives`, () =>
        textsOf(user, `d/bot:reminders/${user.id}`).then(
            (texts) => texts.includes(text) || notYet(texts),
            notYet,
        ),
    );

async function streams({ cluster, json }) {
    const { token } = await json('namespace', 'create', 'shop', '--quota', '2GiB');
    const app = cluster.user('shop', { token });
    const ask = (op, fields) => app.ask(`stream.${op}`, { stream: 'orders', ...fields });
    const byKey = { records: ['trimmed', 'zanzibar'], key: 'order-17' };
    const byProducer = { records: ['paid'], producer: 'till', n: 1 };
    for (const fields of [byKey, byProducer]) await ask('append', fields);
    await ask('commit', { consumer: 'billing', seq: 2 });
    await ask('retention', { trim: 2, max_age_ms: 30 * DAY_MS });
    const feed = (position) => app.ask('stream.feed', { position, wait_ms: 0 });
    return {
        beforeLevel11: () => assert.rejects(feed(), { t: 'OP', msg: /upgrade/ }),
        async atLevel11() {
            const records = [];
            let position;
            await until('the prefix is read to its end', async () => {
                const page = await feed(position).catch(notYet);
                if (!page.records) return page;
                records.push(...page.records.map(({ seq, data }) => `${seq} ${data}`));
                position = page.position;
                return !page.more;
            });
            assert.deepEqual(records, ['2 zanzibar', '3 paid']);
        },
        async read() {
            const records = (await ask('read')).records.map(({ seq, data }) => `${seq} ${data}`);
            assert.deepEqual(records, ['2 zanzibar', '3 paid']);
            const info = await ask('info', { producer: 'till' });
            assertHas(info, { max_age_ms: 30 * DAY_MS, n: 1 });
            assertHas(info.consumers[0], { name: 'billing', seq: 2, lag: 1 });
            const list = await app.ask('stream.list');
            assert.deepEqual([list.quota, list.streams[0].name], [2 ** 31, 'orders']);
        },
        async use() {
            assertHas(await ask('append', byKey), { last: 2, duplicate: true });
            assertHas(await ask('append', byProducer), { last: 3, duplicate: true });
            assertHas(await ask('append', { ...byProducer, n: 2, expect: 3 }), { last: 4 });
            await ask('append', { records: ['packed', 'shipped'] });
            const texts = (await ask('read')).records.map(({ data }) => data);
            assert.deepEqual(texts, ['zanzibar', 'paid', 'paid', 'packed', 'shipped']);
        },
    };
}

async function timers({ cluster }) {
    const user = cluster.user('tina');
    const { c } = await user.ask('chat.new', { key: 'k', title: 'Later' });
    const at = Date.now() + 30 * DAY_MS;
    const reminder = { id: 'tea', at, text: 'Buy tea' };
    const message = { id: 'hi', at, c, b: { text: 'Good morning' } };
    await user.ask('timer.remind', reminder);
    await user.ask('timer.send', message);
    const pending = async () => (await user.ask('timers')).timers;
    return {
        async read() {
            const byId = new Map((await pending()).map((timer) => [timer.id, timer]));
            for (const timer of [reminder, message]) assertHas(byId.get(timer.id), timer);
        },
        async use() {
            for (const { id } of [reminder, message]) await user.ask('timer.set', { id, at: 0 });
            await until('both timers have fired', async () => (await pending()).length === 0);
            await hasReminder(user, reminder.text);
            assert.deepEqual(await textsOf(user, c), [message.b.text]);
        },
    };
}

async function holds({ cluster, json }) {
    const user = cluster.user('hugo');
    const { c } = await user.ask('chat.new', { key: 'k', title: 'Falcon' });
    await cluster.parley('hold', 'add', c);
    const { s } = await user.say(c, 'the evidence');
    await user.ask('send', { c, key: 'del', k: 'del', re: s });
    async function exported() {
        const folder = `${fs.mkdtempSync(cluster.path('export-'))}/chat`;
        await cluster.parley('chat', 'export', c, folder);
        return (await run('grep', ['-rh', '', folder])).stdout;
    }
    return {
        async read() {
            assertHas((await json('hold', 'list'))[0], { c, deleted: 1 });
            assert.deepEqual(await textsOf(user, c), []);
            assert.match(await exported(), /the evidence/);
        },
        async use() {
            await assert.rejects(cluster.parley('chat', 'delete', c), /legal hold/);
            for (const verb of ['lift', 'add']) await cluster.parley('hold', verb, c);
            assert.doesNotMatch(await exported(), /the evidence/);
        },
    };
}

async function ldapAccount({ cluster, json, directory: { config, password } }) {
    const logIn = () => cluster.visitor().signIn('login', { login: 'lena', password });
    const session = await logIn();
    return {
        async read() {
            assertHas(await session.ask('me.sessions'), { ldap: true });
        },
        async use() {
            // The sync comes first, because a login could replace a lost link.
            const settings = [
                fs.readFileSync(config),
                'ldap-users = (uid=leo)',
                `listen = ${cluster.address(1001)}`,
                `nodes = ${cluster.nodeAddresses}`,
                `key = HS256::${cluster.path('secret')}`,
            ];
            const without = await cluster.file('without-lena.ini', settings.join('\n'));
            const { changes } = await json('ldap', 'sync', '--dry-run', '--config', without);
            assertHas(changes[0], { change: 'deactivate', name: 'Lena' });
            assert.equal((await logIn()).id, session.id);
        },
    };
}

async function groupsAndEmoji({ cluster }) {
    const admin = cluster.user('ada');
    await admin.ask('me.set', { name: 'Ada' });
    await cluster.parley('user', 'role', 'u/ada', 'admin');
    const handle = 'oncall';
    await admin.ask('usergroup.set', { handle, users: ['ada'] });
    await admin.ask('emoji.add', { name: 'ship-it', data: IMAGE });
    const emoji = async () => (await admin.ask('emoji.get', { names: ['ship-it'] })).emoji;
    return {
        async read() {
            assertHas(await admin.ask('usergroup.get', { handle }), { users: ['ada'] });
            assertHas((await emoji())[0], { data: IMAGE });
        },
        async use() {
            await admin.ask('usergroup.set', { handle, about: 'On duty', ver: 1 });
            await admin.ask('emoji.remove', { name: 'ship-it' });
            assert.deepEqual(await emoji(), []);
        },
    };
}

export const FEATURES = [streams, timers, holds, ldapAccount, groupsAndEmoji];
