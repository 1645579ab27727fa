/* tests/web/server/restore.test.mjs -- what was taken back after a backup stays so when the cluster is lost
 * and restored, and nothing old notifies anybody.
 *
 * Method: two backups, with revocations before and after the second; then all processes are killed,
 * and the first backup is restored under a front-end that runs already. */
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import http from 'node:http';
import path from 'node:path';
import { after, before, test } from 'node:test';

import { PARLEY } from '../lib/cluster.mjs';
import { appCodes } from '../lib/authenticator_app.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { PushService } from '../lib/push_service.mjs';
import { eventually, Person, run, Site } from '../lib/push_site.mjs';

const LIMIT = { timeout: 180000 };
const PASSWORD = 'correct horse';

const posted = []; // By the webhook.
const said = {}; // Seqs.
let site, mailbox, service, receiver, mail, kept, first, invitation, group, short, hook;
let anna, bob, carl, dora, emil, zoe, zoePhone, yara, xaver, recoveryCodes;

const invite = async () =>
    /#join=(\S+)/.exec(await site.parley('invite', '--url', site.origin()))[1];
const refusal = (work) => work.then(assert.fail, (error) => error.stderr);
const status = async (person, op, fields) => (await person.post(op, fields)).status;

async function enter(op, fields) {
    const person = new Person(site, '', { Origin: site.origin() });
    const reply = await person.post(op, fields);
    if (!reply.ok) return null;
    person.name = (await reply.json()).user;
    person.headers.Cookie = reply.headers.get('set-cookie').split(';')[0];
    return person;
}

const join = async (name, code) =>
    enter('join', { code, name, login: `${name}@example.org`, password: PASSWORD });
const signIn = (name, password, otp) =>
    enter('login', { login: `${name}@example.org`, password, otp });
const nextMail = () => eventually('a mail', async () => mailbox.mails.shift());

async function texts(c) {
    const { ev } = await anna.ask('hist', { c, limit: 100 });
    return ev.filter(({ k, b }) => k === 'msg' && b?.text).map(({ b }) => b.text);
}

function startNode(i) {
    const where = ['--client', site.address(i), '--peer', site.address(100 + i)];
    const dir = path.join(site.dir, `new-${i}`);
    site.spawn(`logd-${i}`, 'logd', ['--node', `${i}`, '--dir', dir, ...where]);
    return eventually('a node', () =>
        run(PARLEY, ['status', '--nodes', site.address(i)]).catch(({ code }) => code === 10),
    );
}

async function startAnew(nodes) {
    for (const name of [...site.running.keys()]) await site.end(name, 'SIGKILL');
    site.nodes = nodes.map((i) => site.address(i)).join();
    for (const i of nodes) {
        await rm(path.join(site.dir, `new-${i}`), { recursive: true, force: true });
        await startNode(i);
    }
}

async function populate() {
    [anna, bob, carl, dora, emil] = ['anna', 'bob', 'carl', 'dora', 'emil'].map((name) =>
        site.person(name),
    );
    zoe = await join('zoe', await invite());
    yara = await join('yara', await invite());
    xaver = await join('xaver', await invite());
    zoePhone = await signIn('zoe', PASSWORD);
    invitation = await invite();
    await site.parley('user', 'role', 'anna', 'admin');
    await site.parley('user', 'role', zoe.name, 'admin');
    const users = [bob, carl, dora, emil, zoe, yara].map(({ name }) => name);
    group = (await anna.ask('chat.new', { key: 'g', title: 'Team', users })).c;
    short = (await anna.ask('chat.new', { key: 's', title: 'Short' })).c;
    await anna.ask('chat.role', { c: group, users: ['dora'], role: 'admin' });
    hook = await dora.ask('hook.new', { c: group, name: 'Alerts' });
    const to = `http://127.0.0.1:${receiver.address().port}/`;
    await site.parley('hook', 'add', 'Archive', '--chat', group, '--to', to);

    await zoe.ask('confirm');
    const [, code] = /#confirm=(\S+)/.exec((await nextMail()).text.replace(/=\r\n|(?<==)3D/g, ''));
    await zoe.ask('confirm', { code });
    await zoe.ask('push.set', { mail: true });
    await zoe.ask('push.get'); // It makes the cluster's key.
    await zoe.ask('push.add', service.subscribe('/zoe').toJSON());
    for (const text of ['stays', 'a secret', 'another secret'])
        said[text] = (await anna.say(group, text)).s;
    await yara.say(group, 'by Yara');
    for (const text of ['too old', 'recent']) await anna.say(short, text.padEnd(3000));
    await service.next(({ notice }) => notice?.text === 'by Yara');
}

const remove = (s) => anna.ask('send', { c: group, key: `del${s}`, k: 'del', re: s });

async function revoke() {
    await remove(said['a secret']);
    await anna.ask('chat.kick', { c: group, users: ['bob', 'emil'] });
    await site.parley('user', 'erase', yara.name);
    await site.parley('backup', kept);

    await remove(said['another secret']);
    await remove((await anna.say(group, 'in no backup')).s);
    await anna.ask('chat.add', { c: group, users: ['emil'] });
    await anna.ask('chat.ban', { c: group, users: ['carl'] });
    await anna.ask('chat.role', { c: group, users: ['dora'], role: 'member' });
    hook = await anna.ask('bot.adopt', { c: group, user: hook.u });
    await site.parley('user', 'role', 'bob', 'guest');
    await emil.ask('me.block', { user: 'bob' });
    await zoePhone.ask('logout');
    await xaver.ask('me.password', { old: PASSWORD, new: 'battery staple' });
    const { secret } = await xaver.ask('factor');
    const app = { secret, otp: appCodes(secret)[0], old: 'battery staple' };
    recoveryCodes = (await xaver.ask('factor/enable', app)).codes;
    assert.ok(await signIn('xaver', 'battery staple', recoveryCodes[0]));
    await site.parley('user', 'role', zoe.name, 'member');
    await site.parley('user', 'deactivate', 'dora');
    assert.ok(await join('walter', invitation));
    await site.parley('keep', short, '--bytes', '2000');
    await eventually('a trim', async () => (await texts(short)).length === 1);
    await site.parley('backup', 'revocations', kept);
}

before(async () => {
    [site, mailbox, service] = [await Site.open(), await Mailbox.open(), await PushService.open()];
    receiver = http.createServer(async (request, reply) => {
        const { data } = JSON.parse(Buffer.concat(await request.toArray()));
        posted.push({ id: request.headers['webhook-id'], data });
        reply.end();
    });
    await new Promise((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    mail = ['--mail', `smtp://127.0.0.1:${mailbox.port}`, '--mail-from', 'chat@example.org'];
    kept = path.join(site.dir, 'kept');
    await site.startFront(1, mail);
    await populate();

    // In the backup, and behind how far push and the webhook have come.
    await site.killFront(1);
    await site.parley('chat', 'post', group, 'not told yet');
    const { time_ms } = JSON.parse(await site.parley('backup', kept, '--json'));
    first = ['--until', `${new Date(time_ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`];
    await site.startFront(1, mail);
    await eventually('--until tells seconds apart', async () => Date.now() > time_ms + 1000);
    await revoke();
}, LIMIT);

after(async () => {
    receiver?.close().closeAllConnections();
    await site?.close().finally(() => [mailbox?.close(), service?.close()]);
});

test('the revocations hold nothing that anybody wrote', LIMIT, async () => {
    const bytes = await readFile(path.join(kept, 'revocations/latest'), 'latin1');
    assert.ok(bytes.includes(yara.name));
    assert.doesNotMatch(bytes, /secret|yara|Yara/);
});

test('front-ends serve nothing until an interrupted restore is finished', LIMIT, async () => {
    await startAnew([1, 2, 3]);
    posted.length = service.told.length = mailbox.mails.length = 0;
    site.spawn('chatd-1', 'chatd', [...site.frontOptions(1), ...mail, '--mail-after', '1']);
    const obstacle = path.join(site.dir, 'new-3', 'identity.new');
    await run('mkdir', [obstacle]);
    await refusal(site.parley('restore', kept, ...first));
    const ready = async () => (await fetch(`${site.origin()}/readyz`)).text();
    await eventually('it waits', async () => (await ready()).includes('has not finished'));

    assert.match(await refusal(site.parley('restore', kept, ...first)), /cluster replace 3/);
    await rm(obstacle, { recursive: true });
    await site.parley('cluster', 'replace', '3');
    assert.match(await refusal(site.parley('restore', kept)), /not backup 2/);
    assert.match(await ready(), /has not finished/);
    assert.match(await site.parley('restore', kept, ...first), /reapplied .*, 1 user erased/);
    await eventually('it serves', async () => (await ready()) === 'ready\n');
    assert.match(await refusal(site.parley('restore', kept, ...first)), /belongs to cluster/);
});

test('what was deleted or erased is gone', LIMIT, async () => {
    assert.deepEqual(await texts(group), ['stays', 'not told yet']);
    assert.deepEqual(await texts(short), ['recent'.padEnd(3000)]);
    assert.equal(await signIn('yara', PASSWORD), null);
    assert.doesNotMatch(await site.parley('user', 'list'), /yara/);
});

test('who was removed, banned or lowered is so, unless they came back', LIMIT, async () => {
    const { members } = await anna.ask('chat.members', { c: group });
    const people = members.filter(({ u }) => !u.startsWith('bot'));
    const roles = Object.fromEntries(people.map(({ u, role }) => [u, role]));
    assert.deepEqual(roles, {
        anna: 'owner',
        dora: 'member',
        emil: 'member',
        [zoe.name]: 'member',
    });
    assert.deepEqual((await anna.ask('chat.bans', { c: group })).users, ['carl']);
    await eventually('his list', async () => (await bob.ask('inbox')).chats.length === 0);
});

test('ways in that were ended stay so, and the others work', LIMIT, async () => {
    assert.equal(await status(zoePhone, 'me.get'), 401);
    assert.equal(await status(dora, 'me.get'), 401);
    assert.equal(await status(zoe, 'audit'), 403);
    assert.equal(await status(anna, 'audit'), 200);
    assert.equal(await signIn('xaver', PASSWORD, recoveryCodes[1]), null);
    assert.equal(await signIn('xaver', 'battery staple'), null);
    assert.equal(await signIn('xaver', 'battery staple', recoveryCodes[0]), null);
    assert.ok(await signIn('xaver', 'battery staple', recoveryCodes[1]));
    assert.equal(await join('victor', invitation), null);
    assert.deepEqual((await emil.ask('me.blocks')).users, ['bob']);
    assert.equal((await bob.ask('me.get')).rank, 'guest');
    const adopted = await anna.ask('user.get', { user: hook.u });
    assert.ok(!adopted.suspended, 'it belongs to Anna, not to Dora');
});

// Each tells of a chat in its order: an old message would come first.
test('push, mail and webhooks begin with the first new message', LIMIT, async () => {
    const { s } = await anna.say(group, 'brand new');
    assert.equal((await service.next(() => true)).notice.text, 'brand new');
    const { id, data } = await eventually('the webhook', async () => posted[0]);
    assert.equal(data.b.text, 'brand new');
    assert.match(id, new RegExp(`-${s}-[0-9a-f]+$`), 'the old cluster has given this seq, too');
    const { text } = await nextMail();
    assert.match(text, /brand new/);
    assert.doesNotMatch(text, /stays|not told/);
});

test('without revocations it is restored only when the operator says so', LIMIT, async () => {
    await startAnew([1]);
    await writeFile(path.join(kept, 'revocations/latest'), 'damaged');
    assert.match(
        await refusal(site.parley('restore', kept)),
        /latest: data is damaged.*--revocations/,
    );
    assert.match(await site.parley('restore', kept, ...first, '--revocations', 'none'), /is back/);
    assert.match(await site.parley('chat', 'tail', group), /a secret/);
});

test('those of a later folder fit an earlier backup', LIMIT, async () => {
    const [earlier, later] = ['earlier', 'later'].map((name) => path.join(site.dir, name));
    await site.parley('backup', earlier);
    await site.startFront(1, []);
    await remove(said.stays);
    await site.parley('backup', 'revocations', later);
    await startAnew([1]);
    assert.match(await refusal(site.parley('restore', kept, '--revocations', later)), /different/);
    assert.match(
        await site.parley('restore', earlier, '--revocations', later),
        / 1 message deleted/,
    );
    assert.doesNotMatch(await site.parley('chat', 'tail', group), /stays/);
});
