/* tests/web/e2e/defaults.test.mjs -- programs that pass no option lose nothing, on a real cluster. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { Parley, Streams } from '../../../chatd/js/node.js';
import { Cluster } from '../../lib/cluster.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { DRIVERS } from '../sdk/drivers.mjs';

const LIMIT = { timeout: 120000 };
const LIBRARY = new URL('../../../chatd/js/', import.meta.url).href;
const PYTHONPATH = fileURLToPath(new URL('../../../chatd/python', import.meta.url));
let cluster, token, admin;

/* Runs a program with `url` and `token`, and resolves to the lines that it prints. */
async function run(language, secret, programs) {
    const [url, key] = [cluster.origin(), secret].map((text) => JSON.stringify(text));
    const command = {
        JavaScript: [
            process.execPath,
            '--input-type=module',
            '-e',
            `import { Parley, Streams } from '${LIBRARY}node.js';
            globalThis.WebSocket = (await import('${LIBRARY}connection/socket.js')).WebSocket;
            const url = ${url}, token = ${key};`,
        ],
        Python: [
            'python3',
            '-Bc',
            `import os\nfrom parley_client import *\nurl, token = ${url}, ${key}\n`,
        ],
    }[language];
    command.push(command.pop() + programs[language].replace(/^ {16}/gm, ''));
    const options = { env: { ...process.env, PYTHONPATH }, timeout: 60000 };
    const { stdout } = await promisify(execFile)(command[0], command.slice(1), options);
    return stdout.split('\n').filter(Boolean);
}

const newBot = async (name) => JSON.parse(await cluster.parley('bot', 'add', name, '--json'));

before(async () => {
    cluster = await Cluster.start();
    await cluster.startFront(1);
    token = (await cluster.parley('namespace', 'create', 'shop')).trim();
    admin = new Streams(cluster.origin(), token);
});
after(() => {
    admin?.close();
    return cluster?.stop();
});

test('a guard that an HTTP write would ignore is refused', LIMIT, async () => {
    const append = async (query, headers) => {
        const response = await fetch(`${cluster.origin()}/v1/stream.append${query}`, {
            method: 'POST',
            headers: { authorization: `Bearer ${token}`, ...headers },
            body: JSON.stringify({ stream: 'guarded', records: ['x'] }),
        });
        return [response.status, (await response.json()).last];
    };
    assert.deepEqual(await append('?expect=77'), [422, undefined]);
    assert.deepEqual(await append('', { 'idempotency-key': 'k' }), [422, undefined]);
    assert.deepEqual(await append(''), [200, 1]);
});

test(
    'a user who has only ever sent a direct message over HTTP can be answered',
    LIMIT,
    async () => {
        const bot = await newBot('Helpdesk');
        const c = `d/${[bot.user, 'caller'].sort().join('/')}`;
        await cluster.user('caller').say(c, 'Hello?');
        await cluster.stopFront(1); // It remembers that the chat exists.
        await cluster.startFront(1);
        assert.equal((await cluster.user(bot.user, { token: bot.token }).say(c, 'Yes?')).s, 2);
    },
);

for (const Driver of DRIVERS) {
    const language = Driver.name;

    test(`${language}: a bot that answers and dies gets the other messages`, LIMIT, async () => {
        const bot = await newBot(`${language} echo`);
        const c = `d/${['ann', bot.user].sort().join('/')}`;
        for (const text of 'abcde')
            await cluster.user('ann').ask('send', { c, key: text, k: 'msg', b: { text } });
        const answerUntil = (last) => ({
            JavaScript: `
                for await (const message of new Parley(url, token).messages()) {
                    console.log(message.text);
                    await message.answer('ok');
                    if (message.text === '${last}') process.exit();
                }`,
            Python: `
                for message in Parley(url, token).messages():
                    print(message.text, flush=True)
                    message.answer("ok")
                    if message.text == "${last}": os._exit(0)`,
        });
        assert.deepEqual(await run(language, bot.token, answerUntil('a')), ['a']);
        assert.deepEqual(await run(language, bot.token, answerUntil('e')), [...'abcde']);
        const { ev } = await cluster.user('ann').ask('hist', { c, from: 1 });
        assert.equal(ev.filter(({ u }) => u === bot.user).length, 5);
    });

    test(`${language}: a recipient is a user's id or username, or is refused`, LIMIT, async (t) => {
        const login = `anna${language.toLowerCase()}`;
        const added = await cluster.parley(
            'user',
            'add',
            'Annabel',
            '--url',
            cluster.origin(),
            '--json',
        );
        await cluster.parley('user', 'set-login', JSON.parse(added).user, login);
        const bot = await newBot(`${language} alerts`);
        const driver = new Driver(t);
        await driver.open('Parley', cluster.origin(), bot.token);
        await driver.call('send', [login, 'db1 is down']);
        const c = `d/${[JSON.parse(added).user, bot.user].sort().join('/')}`;
        assert.equal((await driver.call('send', [c, 'and db2'])).s, 2);
        for (const to of ['Annabel', 'nobody', 'Secret plans'])
            await assert.rejects(driver.call('send', [to, 'x']), { message: /no user matches/ });
        const nobody = `d/${['nobody', bot.user].sort().join('/')}`;
        await assert.rejects(driver.call('send', [nobody, 'x']), { t: 'NOCHAT' });
        const create = (users, fields = { key: 'call', title: 'On call', users }) =>
            driver.child
                ? driver.call('request', ['chat.new'], fields)
                : driver.call('request', ['chat.new', fields]);
        await assert.rejects(create([login]), { message: /no user has the id anna/ });
        await create([JSON.parse(added).user]);
    });

    test(`${language}: a consumer meets trims and deletions in order`, LIMIT, async (t) => {
        const [prefix, stream] = [`${language}/`, `${language}-one`];
        await admin.append(stream, [1, 2, 3, 4, 5]);
        await admin.commit(stream, 'c', 0);
        await admin.retention(stream, { trim: 4 });
        const driver = new Driver(t);
        await driver.open('Streams', cluster.origin(), token);
        await driver.call('follow', [stream], { consumer: 'c' });
        await assert.rejects(driver.call('take', [1]), { t: 'TRIM' });
        const seen = await run(language, token, {
            JavaScript: `
                const onGap = ({ first, deleted }) => console.log('gap', first, Number(deleted));
                const streams = new Streams(url, token);
                for await (const { position } of streams.follow('${stream}', { consumer: 'c', onGap })) {
                    console.log(position);
                    if (position === 5) await streams.close();
                }`,
            Python: `
                streams = Streams(url, token)
                on_gap = lambda gap: print("gap", gap.first, int(gap.deleted))
                for record in streams.follow("${stream}", consumer="c", on_gap=on_gap):
                    print(record.position)
                    if record.position == 5: streams.close()`,
        });
        assert.deepEqual(seen, ['gap 4 0', '4', '5']);

        await admin.resetConsumer(language, 'end', { prefix });
        for (const order of 'abcd') await admin.append(prefix + order, [order]);
        for (const order of 'ab') await admin.delete(prefix + order);
        await driver.call('followPrefix', [prefix], { consumer: language });
        const taken = await driver.call('take', [2], { fields: ['text'] });
        assert.deepEqual(taken.flat().sort(), ['c', 'd']);
    });

    test(`${language}: a batch is committed only after it was handled`, LIMIT, async () => {
        const stream = `${language}-batches`;
        await admin.append(stream, [...'abcdefgh']);
        const batches = await run(language, token, {
            JavaScript: `
                const streams = new Streams(url, token);
                for await (const batch of streams.batches('c', { stream: '${stream}', size: 3 })) {
                    console.log(batch.map(({ text }) => text).join(''));
                    if (batch[0].text === 'd') break;
                }
                await streams.close();`,
            Python: `
                for batch in Streams(url, token).batches("c", stream="${stream}", size=3):
                    print("".join(record.text for record in batch))
                    if batch[0].text == "d": break`,
        });
        assert.deepEqual([batches, await admin.position(stream, 'c')], [['abc', 'def'], 3]);
    });
}

test('a handler that blocks for longer than the lease gets past its record', LIMIT, async () => {
    await admin.append('job/1', ['first', 'slow', 'last']);
    const seen = await run('JavaScript', token, {
        JavaScript: `
                const streams = new Streams(url, token);
                for await (const { text } of streams.followPrefix('job/', { consumer: 'jobs' })) {
                    console.log(text);
                    if (text === 'slow') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5000);
                    await streams.append('log', [text]);
                    if (text === 'last') await streams.close();
                }`,
    });
    assert.deepEqual(seen, ['first', 'slow', 'last']);
});

test('after a restore, only numbers that a program has just learned work', LIMIT, async (t) => {
    const bot = await newBot('Cleaner');
    const c = `d/${['ann', bot.user].sort().join('/')}`;
    const fields = (key) => ({ c, key, k: 'msg', b: { text: key } });
    const say = (key) => cluster.user('ann').ask('send', fields(key));
    await say('kept');
    await cluster.parley('backup', cluster.path('backup'));
    const old = await say('lost');
    await cluster.end('chatd-1', 'SIGTERM');
    await cluster.replaceNodes(1);
    const report = await cluster.parley('restore', cluster.path('backup'));
    assert.match(report, RegExp(`app/shop[^]*${bot.user} +Cleaner[^]*signed-tokens`));
    await cluster.startFront(1);
    assert.equal((await say('new')).s, old.s);

    const unconfirmed = { t: 'GONE', message: /parley restore confirm/ };
    const deletion = { c, key: 'del', k: 'del', re: old.s };
    await assert.rejects(cluster.user('ann').ask('send', deletion), unconfirmed);
    for (const Driver of DRIVERS) {
        const driver = new Driver(t);
        await driver.open('Parley', cluster.origin(), bot.token);
        await assert.rejects(driver.call('send', [c, 'reply'], { re: old.s }), unconfirmed);
        await driver.call('send', [c, 'status']);
        await driver.call('close');
        await driver.open('Streams', cluster.origin(), token);
        const last = await driver.call('append', [Driver.name, [1, 2, 3]]);
        await driver.call('read', [Driver.name], { start: last });
        await assert.rejects(driver.call('take', [1]), unconfirmed);
    }
    const read = () => cluster.parley('stream', 'read', 'shop/Python', '--from', 3);
    await assert.rejects(read(), { message: /restore confirm app\/shop/ });
    await cluster.parley('restore', 'confirm', 'shop');
    await read();
    const parley = new Parley(cluster.origin(), bot.token);
    t.after(() => parley.close());
    const { value: first } = await parley.messages().next();
    assert.ok((await first.answer('ok')).s > old.s);
    await parley.request('send', { c, key: 'like', k: 'react', re: first.s, b: { e: '+' } });

    await cluster.parley('restore', 'confirm', 'signed-tokens');
    await until('the application is confirmed', () =>
        cluster.user('ann').ask('send', deletion).catch(notYet),
    );
});
