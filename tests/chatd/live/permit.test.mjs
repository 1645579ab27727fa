/* tests/chatd/live/permit.test.mjs -- access that has ended stays ended, on every way in and out: devices,
 * reset links, webhooks, bots, notifications. Guests are confined to their groups. Disks, logs, metrics and
 * forwarded searches reveal no more than the security page says.
 *
 * Method: one node and two front-ends; each test has users of its own. */
import assert from 'node:assert/strict';
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdir, rename, rm } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import { after, before, test } from 'node:test';

import { User } from '../../lib/client.mjs';
import { Cluster } from '../../lib/cluster.mjs';
import { program, run } from '../../lib/environment.mjs';
import { notYet, until } from '../../lib/until.mjs';
import { appCodes } from '../../web/lib/authenticator_app.mjs';
import { PushService } from '../../web/lib/push_service.mjs';

const LIMIT = { timeout: 120000 };
const PASSWORD = 'correct horse';

let cluster;
let service;

before(async () => {
    cluster = await Cluster.start();
    service = await PushService.open();
    await Promise.all([1, 2].map((j) => cluster.startFront(j)));
});

after(() => cluster?.stop().finally(() => service?.close()));

const bearer = (token, front) => cluster.user('', { token, front });
const direct = (a, b) => `d/${[a.id, b.id].sort().join('/')}`;

/* A token unlike any other, issued in the coming second. */
function freshToken(sub) {
    const iat = Math.ceil(Date.now() / 1000);
    return cluster.token(sub, { iat, jti: randomUUID() });
}

const connect = (token, dev, front) => bearer(token, front).connect({ dev });

/* The outcome of one hello, as { ok } or { err }. */
async function visit(token, dev, front) {
    const user = bearer(token, front);
    try {
        return { ok: await user.connect({ dev, ua: 'x'.repeat(128) }) };
    } catch (err) {
        return { err };
    } finally {
        user.close();
    }
}

async function account(name, ...invitation) {
    const code = await cluster.invite(...invitation);
    return cluster.visitor().signIn('join', { code, name, login: name, password: PASSWORD });
}

async function group(owner, users, settings = {}) {
    const fields = { key: randomUUID(), title: 'Team', settings };
    return (await owner.ask('chat.new', { ...fields, users: users.map(({ id }) => id) })).c;
}

const randomWord = () => `w${randomBytes(12).toString('hex')}`;

/* This comes first, while the node has one small WAL and deletes no file. */
test('the disk has only hashes of secrets', LIMIT, async () => {
    const [invitation, password] = [await cluster.invite('--admin'), randomWord()];
    const fields = { code: invitation, name: 'Holder', login: 'holder', password };
    const [admin, other] = [
        await cluster.visitor().signIn('join', fields),
        await account('forgetful'),
    ];
    const { secret } = await admin.ask('factor');
    const { codes } = await admin.ask('factor/enable', {
        secret,
        otp: appCodes(secret)[0],
        old: password,
    });
    const { path } = await admin.ask('hook.new', { c: await group(admin, []), name: 'Hook' });
    const { token } = await admin.ask('bot.add', { name: 'Bot' });
    const { code } = await admin.ask('user.reset', { user: other.id });
    await bearer(token).ask('me.get');
    await bearer().fetch('POST', path, '{"text":"Hello"}');

    // This reads all files, without their long runs of zeros.
    const options = { encoding: 'buffer', maxBuffer: Infinity };
    const { stdout: disk } = await run('grep', ['-rahzv', '^$', cluster.path('logd-1')], options);
    // Compression or the end of a block may split a value, but not each third of it.
    const isStored = (value) => {
        const [bytes, third] = [Buffer.from(value), Math.floor(value.length / 3)];
        return [0, 1, 2].some((i) => disk.includes(bytes.subarray(i * third, (i + 1) * third)));
    };
    const hash = (text) => createHash('sha256').update(text).digest().subarray(0, 16);
    for (const whole of [invitation, admin.cookie, path, token, code]) {
        const random = whole.slice(-43);
        const forms = [hash(random).toString('hex'), random, Buffer.from(random, 'base64url')];
        assert.deepEqual(forms.map(isStored), [true, false, false], whole);
    }
    const letters = codes.map((one) => one.replaceAll('-', ''));
    assert.ok(letters.map(hash).some(isStored) && disk.includes('argon2id'));
    assert.ok(!isStored(password) && ![...codes, ...letters].some((one) => disk.includes(one)));
});

test('forwarded searches, logs and metrics do not reveal what users write', LIMIT, async (t) => {
    let wire = '';
    const tap = net.createServer((client) => {
        const front = net.connect(cluster.port + 1003, '127.0.0.1');
        for (const [from, to] of [
            [client, front],
            [front, client],
        ])
            from.on('data', (data) => (wire += data))
                .on('error', () => to.destroy())
                .pipe(to);
    });
    await once(tap.listen(0, '127.0.0.1').unref(), 'listening');
    t.after(() => tap.close());
    const tapped = `127.0.0.1:${tap.address().port}`;
    await cluster.startFront(3, ['--log-level', 'debug', '--index', cluster.path('index')]);
    await cluster.startFront(4, ['--log-level', 'debug', '--index', tapped]);

    const [id, name, q, rest] = Array.from({ length: 4 }, randomWord);
    const revealedBy = (text) => [id, name, q, rest].filter((word) => text.includes(word));
    const writer = cluster.user(id, { front: 4 });
    await writer.ask('me.set', { name });
    const { c } = await writer.ask('chat.new', { key: 'k', title: rest, topic: rest });
    await writer.say(c, `${q} ${rest}`);
    await assert.rejects(writer.say('d/other/people', rest));
    await until(
        'the hit',
        async () => (await writer.ask('find', { q }).catch(notYet))?.hits?.length,
    );
    assert.match(wire, /POST .v1.index/);
    assert.deepEqual(revealedBy(wire), []);
    await new User(`http://${tapped}`, { token: writer.token }).ask('find', { q });
    assert.deepEqual(revealedBy(wire), [id, q, rest], 'the tap can read a plain search');

    await until('the metrics count the message', () =>
        cluster.metric('chatd_sends_total', 'chatd-4'),
    );
    for (const port of [201, 1103, 1104]) {
        const { body } = await new User(`http://${cluster.address(port)}`).fetch('GET', '/metrics');
        assert.match(`${body}`, /^(chatd|parley_logd)_\w+ \d/m);
        assert.deepEqual(revealedBy(body), []);
    }
    for (const j of [4, 3]) await cluster.stopFront(j);
    assert.deepEqual(revealedBy(cluster.log), [id], 'the refusal is logged, with only the id');
});

test('hundreds of devices at once leave 50, and hide no deactivation', LIMIT, async () => {
    const eve = cluster.user('eve');
    for (let round = 0; round < 6; round++) {
        const names = Array.from({ length: 150 }, (_, i) => `${round}-${i}`.padEnd(64, 'x'));
        await Promise.all(names.map((dev, i) => visit(eve.token, dev, 1 + (i % 2))));
    }
    assert.equal((await eve.ask('me.devices')).devices.length, 50);
    await cluster.parley('user', 'deactivate', 'eve');
    assert.equal((await visit(eve.token, 'late')).err?.code, 401);
});

test('a dropped device stays out, however many are dropped after it', LIMIT, async () => {
    const lost = cluster.token('dora');
    await visit(lost, 'lost');
    const dora = bearer(freshToken('dora'));
    await dora.ask('me.device.drop', { dev: 'lost' });
    const drop = (i) => dora.ask('me.device.drop', { dev: `${i}`.padEnd(64, 'x') });
    for (let i = 0; i < 101; i++) {
        await visit(freshToken('dora'), `${i}`.padEnd(64, 'x'));
        await drop(i);
    }
    assert.equal((await visit(lost, 'lost')).err?.code, 401);
    assert.equal((await visit(lost, 'renamed')).err?.code, 401);

    /* The rows now fill more than one page of a read; then the oldest give way to a floor. */
    for (let i = 101; i < 999; i++) await drop(i);
    assert.equal((await visit(freshToken('dora'), '998'.padEnd(64, 'x'))).err?.code, 401);
    await drop(999);
    assert.equal((await visit(lost, 'lost')).err?.code, 401);
    assert.ok((await visit(freshToken('dora'), 'new')).ok);
});

test('a name that fits two users is refused, and u/ means the id', LIMIT, async () => {
    const zoe = await account('zoe');
    await cluster.user('bob').say('d/bob/zoe', 'Hello');
    for (const command of ['deactivate', 'erase']) {
        await assert.rejects(cluster.parley('user', command, 'zoe'), ({ stderr }) => {
            assert.match(stderr, new RegExp(`u/zoe.*${zoe.id}`));
            return true;
        });
    }
    await cluster.parley('user', 'deactivate', 'u/zoe');
    assert.equal(await cluster.user('zoe').status('me.get'), 401);
    assert.equal(await zoe.status('me.get'), 200);
});

test('reset links end when the account is secured', LIMIT, async () => {
    const anybody = new User(cluster.origin());
    const usable = async (code) => (await anybody.status('reset', { code })) === 200;
    const rita = await account('rita');
    const change = (fields) => rita.ask('me.password', { old: PASSWORD, new: PASSWORD, ...fields });
    const steps = {
        'a new password': () => change({}),
        'a new address': () => change({ login: 'rita@example.org' }),
        'other browsers are signed out': () => rita.ask('me.session.end', { all: true }),
        'all devices are signed out': () => rita.ask('me.device.drop', { all: true }),
        deactivation: async () => {
            await cluster.parley('user', 'deactivate', rita.id);
            await cluster.parley('user', 'activate', rita.id);
        },
    };
    for (const [what, step] of Object.entries(steps)) {
        const link = await cluster.parley('user', 'reset', rita.id, '--url', cluster.origin());
        const code = /#reset=(\S+)/.exec(link)[1];
        assert.ok(await usable(code), `before ${what}`);
        await step();
        assert.ok(!(await usable(code)), `after ${what}`);
    }
    await cluster.parley('user', 'role', 'ruler', 'admin');
    const { code } = await cluster.user('ruler').ask('user.reset', { user: rita.id });
    await cluster.parley('user', 'deactivate', 'ruler');
    assert.ok(!(await usable(code)), 'after its maker was deactivated');
});

test('a token cannot take over an account, nor name one by default', LIMIT, async () => {
    const tina = await account('tina');
    const forged = cluster.user(tina.id);
    const change = { old: PASSWORD, new: 'battery staple' };
    assert.equal(await forged.status('me.password', change), 403);
    assert.equal(await forged.status('me.get'), 200);

    const { user: bot } = JSON.parse(await cluster.parley('bot', 'add', 'Helper', '--json'));
    await cluster.end('chatd-2', 'SIGTERM');
    await cluster.startFront(2, [], { env: { CHATD_UNRESTRICTED_KEY: '' } });
    const refusal = async (id) => (await visit(cluster.token(id), 'd', 2)).err?.code;
    assert.deepEqual([await refusal(tina.id), await refusal(bot)], [401, 401]);
    assert.equal(await refusal('outsider'), undefined);
});

test('parley token warns when its user id is the login of an account', LIMIT, async () => {
    const uma = await account('uma@example.org');
    const args = ['--secret', `${cluster.dir}/secret`];
    const sign = (user, nodes = cluster.nodeAddresses) =>
        run(program('parley'), ['token', user, ...args], { env: { PARLEY_NODES: nodes } });
    const { stdout, stderr } = await until('a warning', async () => {
        const result = await sign('Uma@example.org');
        return result.stderr !== '' && result;
    });
    assert.match(stderr, new RegExp(`^parley: warning: .* ${uma.id}\n$`));
    assert.equal(JSON.parse(Buffer.from(stdout.split('.')[1], 'base64url')).sub, 'Uma@example.org');
    assert.equal((await sign('nobody@example.org')).stderr, '');
    assert.equal((await sign('uma@example.org', cluster.address(9))).stderr, '', 'no cluster');
});

test("an incoming webhook outlasts its owner, but a command doesn't", LIMIT, async () => {
    const boss = cluster.user('boss');
    await cluster.parley('user', 'role', 'boss', 'admin');
    const post = async (path) => {
        const reply = await fetch(cluster.origin(2) + path, {
            method: 'POST',
            body: '{"text":"x"}',
        });
        return reply.status;
    };
    const losses = {
        banned: (c, user) => boss.ask('chat.ban', { c, users: [user] }),
        silenced: (c, user) => cluster.parley('user', 'mute', user, '--hours', '1'),
        demoted: (c, user) => boss.ask('chat.role', { c, users: [user], role: 'member' }),
        kicked: (c, user) => boss.ask('chat.kick', { c, users: [user] }),
        deactivated: (c, user) => cluster.parley('user', 'deactivate', user),
        erased: (c, user) => cluster.parley('user', 'erase', '--yes', user),
    };
    for (const [user, lose] of Object.entries(losses)) {
        const owner = cluster.user(user);
        const c = await group(boss, [owner]);
        await cluster.parley('user', 'role', user, 'admin');
        await boss.ask('chat.role', { c, users: [user], role: 'admin' });
        const hook = await owner.ask('hook.new', { c, name: 'Alerts' });
        const command = await owner.ask('command.add', { c, name: 'go', url: cluster.origin() });
        assert.deepEqual([await post(hook.path), await post(command.path)], [200, 200]);
        await lose(c, user);
        const punished = user === 'banned' || user === 'silenced';
        assert.deepEqual(
            [await post(hook.path), await post(command.path)],
            [punished ? 403 : 200, 403],
            user,
        );
        const elsewhere = await group(boss, []);
        for (const { u, path: old } of [hook, command]) {
            assert.equal(await boss.status('bot.adopt', { user: u, c: elsewhere }), 422);
            const { path } = await boss.ask('bot.adopt', { user: u, c });
            assert.deepEqual([await post(old), await post(path)], [404, 200]);
        }
    }
});

test("a group's admin cannot take over a command, nor a member a webhook", LIMIT, async () => {
    const [head, deputy, plain] = ['head', 'deputy', 'plain'].map((id) => cluster.user(id));
    await cluster.parley('user', 'role', 'head', 'admin');
    const c = await group(head, [deputy, plain]);
    await head.ask('chat.role', { c, users: ['deputy'], role: 'admin' });
    const hook = await head.ask('hook.new', { c, name: 'Alerts' });
    const command = await head.ask('command.add', { c, name: 'go', url: cluster.origin() });
    assert.equal(await deputy.status('bot.adopt', { user: command.u, c }), 403);
    assert.equal(await plain.status('bot.adopt', { user: hook.u, c }), 403);
    assert.equal(await deputy.status('bot.adopt', { user: hook.u, c }), 200);
});

test('a bot is disconnected when its owner loses access', LIMIT, async () => {
    const [maker, heir] = [cluster.user('maker'), cluster.user('heir')];
    for (const { id } of [maker, heir]) await cluster.parley('user', 'role', id, 'admin');
    const bot = await maker.ask('bot.add', { name: 'Reader' });
    const socket = await connect(bot.token, 'd', 2);
    await cluster.parley('user', 'deactivate', 'maker');
    assert.equal((await visit(bot.token, 'e')).err?.code, 401);
    assert.equal(await socket.closed, 4501);

    const { token } = await heir.ask('bot.adopt', { user: bot.u });
    assert.equal((await visit(bot.token, 'd')).err?.code, 401);
    const adopted = await connect(token, 'd');
    await cluster.parley('user', 'role', 'heir', 'member');
    assert.equal(await adopted.closed, 4501);
    const renewed = await cluster.parley('bot', 'token', bot.u);
    const last = await connect(renewed.trim(), 'd'); // The operator owns it now.
    assert.match((await visit(token, 'd')).err.msg, /bot token was replaced/);
    last.close();
});

test('a ban takes the bots of the banned user out of the group', LIMIT, async () => {
    const [chief, spy] = [cluster.user('chief'), cluster.user('spy')];
    for (const { id } of [chief, spy]) await cluster.parley('user', 'role', id, 'admin');
    const [own, theirs] = await Promise.all(
        [chief, spy].map((person) => person.ask('bot.add', { name: 'Reader' })),
    );
    const c = await group(chief, [spy, { id: own.u }, { id: theirs.u }]);
    await chief.ask('chat.ban', { c, users: ['spy'] });
    assert.equal(await bearer(theirs.token).status('hist', { c }), 404);
    assert.equal(await bearer(own.token).status('hist', { c }), 200);
});

test('an outgoing webhook gets no edit of a message from before it joined', LIMIT, async (t) => {
    const events = [];
    const server = http.createServer(async (request, reply) => {
        events.push(JSON.parse(Buffer.concat(await request.toArray())).data);
        reply.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const olga = cluster.user('olga');
    const c = await group(olga, []);
    const { s } = await olga.say(c, 'old');
    const to = `http://127.0.0.1:${server.address().port}/`;
    await cluster.parley('webhook', 'add', 'Archive', '--chat', c, '--to', to);
    await olga.say(c, 'secret', { k: 'edit', re: s });
    await olga.say(c, 'new');
    await until('two events', async () => events.length === 2);
    assert.deepEqual(
        events.map(({ b }) => b?.text),
        [undefined, 'new'],
    );
});

test('a webhook that is retried after an edit has only the new text', LIMIT, async (t) => {
    const texts = [];
    let edited = false;
    const server = http.createServer(async (request, reply) => {
        const accepts = edited;
        texts.push(JSON.parse(Buffer.concat(await request.toArray())).data.b?.text);
        if (!accepts) await until('the edits', async () => edited);
        reply.writeHead(accepts ? 200 : 503).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const olga = cluster.user('olga');
    const c = await group(olga, []);
    const to = `http://127.0.0.1:${server.address().port}/`;
    await cluster.parley('webhook', 'add', 'Archive', '--chat', c, '--to', to);
    const { s } = await olga.say(c, 'secret');
    await until('the first attempt', async () => texts.length === 1);
    for (const text of ['still secret', 'gone']) await olga.say(c, text, { k: 'edit', re: s });
    edited = true;
    await until('the retry and both edits', async () => texts.length === 4);
    assert.deepEqual(texts, ['secret', 'gone', undefined, 'gone']);
});

test('an outgoing webhook waits for a new owner who can read the channel', LIMIT, async (t) => {
    const texts = { '/invite': [], '/open': [] };
    const server = http.createServer(async (request, reply) => {
        texts[request.url].push(JSON.parse(Buffer.concat(await request.toArray())).data.b.text);
        reply.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const [stayer, leaver] = [cluster.user('stayer'), cluster.user('leaver')];
    for (const { id } of [stayer, leaver]) await cluster.parley('user', 'role', id, 'admin');
    for (const [path, received] of Object.entries(texts)) {
        const { c } = await stayer.ask('chat.new', {
            key: path,
            title: `Hooked ${path}`,
            users: ['leaver'],
            settings: path === '/open' ? { join: 'open', history: 'all' } : {},
        });
        await stayer.ask('chat.role', { c, users: ['leaver'], role: 'admin' });
        const url = `http://127.0.0.1:${server.address().port}${path}`;
        const { u } = await leaver.ask('webhook.add', { c, name: 'Archive', url });
        await stayer.say(c, 'before');
        await until('the webhook works', () => received.includes('before'));
        await stayer.ask('chat.kick', { c, users: ['leaver'] });
        await stayer.say(c, 'after');
        if (path === '/invite') {
            // None of these changes lets the owner read the waiting message.
            for (const [op, fields] of [
                ['chat.add', { users: ['leaver'] }],
                ['chat.set', { settings: { join: 'open' } }],
                ['chat.kick', { users: ['leaver'] }],
            ]) {
                await stayer.ask(op, { c, ...fields });
                const listed = await stayer.ask('integrations', {
                    kind: 'outgoing',
                    owners: ['leaver'],
                });
                assert.deepEqual(
                    listed.integrations.map((each) => [each.u, each.suspended, each.adoptable]),
                    [[u, true, true]],
                    op,
                );
                assert.equal(await leaver.status('bot.adopt', { user: u }), 403);
            }
            assert.ok(!received.includes('after'));
            assert.deepEqual(await stayer.ask('bot.adopt', { user: u }), { u });
            await stayer.say(c, 'adopted');
        }
        await until('nothing was lost', () => received.includes('after'));
    }
});

test('a suspended webhook is no longer reported as failing', LIMIT, async (t) => {
    const server = http.createServer((request, reply) => reply.writeHead(503).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const [viewer, quitter] = [cluster.user('stayer'), cluster.user('quitter')];
    for (const { id } of [viewer, quitter]) await cluster.parley('user', 'role', id, 'admin');
    const c = await group(quitter, []);
    const url = `http://127.0.0.1:${server.address().port}/`;
    await quitter.ask('webhook.add', { c, name: 'Broken', url });
    await quitter.say(c, 'hello');
    const filter = { kind: 'outgoing', owners: ['quitter'] };
    const failing = async () => (await viewer.ask('integrations', filter)).integrations[0].failing;
    await until('it fails', failing);
    await cluster.parley('user', 'role', 'quitter', 'member');
    await until('it is only suspended', async () => !(await failing()));
});

test('blocking a stranger grants neither presence nor notes', LIMIT, async () => {
    const stranger = await connect(cluster.token('stranger'), 'd');
    const snoop = await connect(cluster.token('snoop'), 'd', 2);
    const c = 'd/snoop/stranger';
    await snoop.ask('me.block', { user: 'stranger' });
    await snoop.ask('me.unblock', { user: 'stranger' });
    const watch = () => snoop.ask('pres.watch', { c, users: ['stranger'] });
    const note = () => snoop.ask('note', { c, k: 'ice', to: { u: 'stranger' }, b: {} });
    const typing = () => snoop.ask('note', { c, k: 'typing' });
    for (const request of [watch, note, typing]) await assert.rejects(request, { code: 404 });
    await snoop.ask('send', { c, n: 1, k: 'msg', b: { text: 'Hello' } });
    await until('presence in a real chat', () => watch().catch(notYet));
    await note();
    for (const socket of [stranger, snoop]) socket.close();
});

test('a note waits for a chat that the front-end has not loaded', LIMIT, async () => {
    const typist = cluster.user('typist');
    const c = await group(typist, []);
    typist.origin = cluster.origin(2);
    assert.equal(await typist.status('note', { c, k: 'typing' }), 200);
});

test('someone who may no longer write is out of the call', LIMIT, async () => {
    const host = cluster.user('host');
    const c = await group(host, [cluster.user('muted'), cluster.user('reader')]);
    const sockets = [];
    for (const name of ['host', 'muted', 'reader']) {
        sockets.push(await connect(cluster.token(name), 'd'));
        await sockets.at(-1).ask('call.join', { c });
    }
    const pushes = sockets[0].record();
    await host.ask('chat.role', { c, users: ['reader'], role: 'reader' });
    await cluster.parley('user', 'mute', 'muted', '--hours', '1');
    const callers = () => pushes.findLast(({ call }) => call)?.call.in.map(({ u }) => u);
    await until('only the host is left', async () => `${callers()}` === 'host');
    for (const socket of sockets) socket.close();
});

test('a retried notification is not sent once access has ended', LIMIT, async () => {
    const sender = cluster.user('sender');
    await sender.ask('push.get');
    const losses = {
        kicked: (person, c) => sender.ask('chat.kick', { c, users: [person.id] }),
        deleted: (person, c, s) => sender.ask('send', { c, key: 'del', k: 'del', re: s }),
        unsubscribed: (person) => person.ask('push.drop', {}, 'phone'),
        dropped: (person) => person.ask('me.device.drop', { dev: 'phone' }),
        disabled: (person) => cluster.parley('user', 'deactivate', person.id),
        control: async () => {},
    };
    /* The control fails last and waits longest, so the other retries are over when it arrives. */
    for (const [name, lose] of Object.entries(losses)) {
        const person = cluster.user(name);
        await person.ask('push.add', service.subscribe(`/${name}`).toJSON(), 'phone');
        const c = await group(sender, [person]);
        service.faults.set(`/${name}`, [503, { 'Retry-After': name === 'control' ? 6 : 5 }]);
        const { s } = await sender.say(c, 'Hello');
        await service.next(({ path }) => path === `/${name}`);
        await lose(person, c, s);
    }
    await service.next(({ path }) => path === '/control');
    assert.deepEqual(
        service.told.map(({ path }) => path),
        [],
    );
});

test('a device that is logged out with a shared token gets no notifications', LIMIT, async () => {
    const [sender, shared] = [cluster.user('courier'), freshToken('twin')];
    const [old, fresh] = [bearer(shared), bearer(freshToken('twin'))];
    const subscribe = (user, dev) =>
        user.ask('push.add', service.subscribe(`/twin/${dev}`).toJSON(), dev);
    const got = (dev) => service.told.some(({ path }) => path === `/twin/${dev}`);
    await sender.ask('push.get');
    for (const dev of ['dropped', 'sibling', 'renewed']) {
        await visit(shared, dev);
        await subscribe(old, dev);
    }
    await fresh.ask('me.device.drop', { dev: 'dropped' });
    await subscribe(fresh, 'renewed');
    // The user counts as active until the server has noticed the closed connections.
    const notified = async () => got('renewed') || void (await sender.say('d/courier/twin', 'Hi'));
    await until('the device with a new token is notified', notified, { pauseMs: 500 });
    await until(
        'the other subscription is used or removed',
        async () => got('sibling') || !(await fresh.ask('push.get', {}, 'sibling')).on,
    );
    assert.deepEqual([got('dropped'), got('sibling')], [false, false]);
});

test('a guest sees only their groups and the people in them', LIMIT, async () => {
    const [lead, other] = [cluster.user('lead'), cluster.user('other')];
    for (const person of [lead, other]) await person.ask('me.set', { name: person.id });
    const own = await group(lead, []);
    const open = await group(other, [], { join: 'open' });
    const guest = await account('gil', '--guest', '--channel', own);
    const found = async (op, list) => (await guest.ask(op))[list].map(({ u, c }) => u ?? c).sort();
    assert.equal((await guest.ask('me.get')).rank, 'guest');
    assert.deepEqual(await found('user.find', 'users'), ['lead', guest.id]);
    assert.deepEqual(await found('chat.find', 'groups'), []);
    assert.equal((await guest.ask('user.get', { user: 'other' })).ver, 0);
    assert.equal(await guest.status('chat.join', { c: open }), 404);
    assert.equal(await guest.status('chat.new', { key: 'k' }), 403);
    const hello = { key: 'k', k: 'msg', b: {} };
    assert.equal(await guest.status('send', { c: direct(guest, other), ...hello }), 403);
    assert.equal(await guest.status('send', { c: direct(guest, lead), ...hello }), 200);
    await lead.ask('chat.role', { c: own, users: [guest.id], role: 'admin' });
    await guest.ask('chat.add', { c: own, users: ['other'] });
    assert.equal((await guest.ask('chat.get', { c: own })).count, 2, 'a stranger is not added');

    await lead.ask('me.set', { name: 'Lena Berg' });
    await assert.rejects(cluster.parley('user', 'role', 'Lena', 'guest'), /Lena Berg/);
    await cluster.parley('user', 'role', 'newcomer', 'guest');
    assert.equal((await cluster.user('newcomer').ask('me.get')).rank, 'guest');

    await cluster.parley('user', 'role', guest.id, 'member');
    await until('a member joins', () => guest.ask('chat.join', { c: open }).catch(notYet));
    await cluster.parley('user', 'role', 'other', 'guest');
    await until('it applies at once', async () => !(await other.ask('chat.find')).groups[0]);
});

test('the pages of user.find reveal nobody whom a guest cannot see', LIMIT, async () => {
    const hidden = Array.from({ length: 200 }, (_, i) => cluster.user(`hidden${i}`));
    await Promise.all(hidden.map((person) => person.ask('me.set', { name: 'Quentin Adams' })));
    await cluster.parley('user', 'role', 'u/visitor', 'guest');
    const guest = cluster.user('visitor');
    await guest.ask('me.set', { name: 'Quentin Zed' });
    const first = await guest.ask('user.find', { q: 'quentin' });
    assert.deepEqual(first.users, []);
    assert.doesNotMatch(first.next, /hidden|adams/);
    const second = await guest.ask('user.find', { q: 'quentin', from: first.next });
    assert.deepEqual([second.users, second.more], [[{ u: 'visitor', name: 'Quentin Zed' }], false]);

    /* Neither a cursor of the guest's choice nor `more` tests for a name. */
    const { next } = await hidden[0].ask('user.find', { q: 'quentin' });
    for (const from of [next, '~', '~'.padEnd(640, 'z'), first.next.slice(0, -2)]) {
        assert.equal(await guest.status('user.find', { q: 'quentin', from }), 422);
    }
    const more = async (name) => {
        await guest.ask('me.set', { name });
        return (await guest.ask('user.find', { q: name, limit: 1 })).more;
    };
    assert.equal(await more('Quen'), await more('Quex'));
});

test('guests of Slack and Mattermost are imported as guests', LIMIT, async () => {
    const slack = [
        { id: 'U1', name: 'Imported member' },
        { id: 'U2', name: 'Imported guest', is_restricted: true },
        { id: 'U3', name: 'Imported guest', is_ultra_restricted: true },
    ];
    await mkdir(`${cluster.dir}/slack`);
    await cluster.file('slack/users.json', JSON.stringify(slack));
    await cluster.file('slack/channels.json', '[]');
    await cluster.parley('import', `${cluster.dir}/slack`);
    const user = (name, roles) => ({
        type: 'user',
        user: { username: name, first_name: 'Imported', last_name: name, roles },
    });
    const lines = [
        { type: 'version', version: 1 },
        user('member', 'system_user'),
        user('guest', 'system_guest'),
    ];
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    await cluster.parley('import', await cluster.file('import.jsonl', text));
    const imported = JSON.parse(await cluster.parley('user', 'list', 'Imported', '--json'));
    assert.equal(imported.length, 5);
    for (const { name, rank } of imported) assert.equal(name, `Imported ${rank ?? 'member'}`);
});

/* The front-end can no longer tell what happens to the owner. This test restarts the node. */
test('a bot must reconnect when the state of its owner is rolled back', LIMIT, async () => {
    const [folder, copy] = [`${cluster.dir}/logd-1`, `${cluster.dir}/copy`];
    const keeper = cluster.user('keeper');
    const restartNode = async (meanwhile) => {
        assert.equal(await cluster.end('logd-1', 'SIGTERM'), 0);
        await meanwhile();
        cluster.spawn('logd-1');
        await until('the node is back', () => keeper.ask('me.get').catch(notYet));
    };
    await cluster.parley('user', 'role', 'keeper', 'admin');
    const { token } = await keeper.ask('bot.add', { name: 'Reader' });
    await connect(token, 'd', 2); // It records the device, so the next hello writes nothing.
    await restartNode(() => cp(folder, copy, { recursive: true }));
    await until('a change that gets lost', () =>
        keeper.ask('me.set', { name: 'Keeper' }).catch(notYet),
    );
    const socket = await until('the bot is connected', () => connect(token, 'd', 1).catch(notYet));
    await restartNode(() => rm(folder, { recursive: true }).then(() => rename(copy, folder)));
    assert.equal(await socket.closed, 1001);
    await until('it can reconnect', async () => (await visit(token, 'd')).ok);
});
