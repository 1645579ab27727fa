/* tests/admin/backup/restore.test.mjs -- what was taken back after a backup stays so when the cluster is lost
 * and restored, and nothing old notifies anybody.
 *
 * Method: two backups, with revocations before and after the second; then all processes are killed,
 * and the first backup is restored under a front-end that runs already. */
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import http from 'node:http';
import path from 'node:path';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { PARLEY, run } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { appCodes } from '../../web/lib/authenticator_app.mjs';
import { Mailbox } from '../../web/lib/mailbox.mjs';
import { PushService } from '../../web/lib/push_service.mjs';

const LIMIT = { timeout: 180000 };
const PASSWORD = 'correct horse';

const posted = []; // By the webhook.
const appEvents = [];
const said = {}; // Seqs.
let cluster,
    mailbox,
    service,
    receiver,
    mail,
    kept,
    first,
    invitation,
    group,
    short,
    hook,
    responseUrl;
let anna, bob, carl, dora, emil, zoe, zoePhone, yara, xaver, recoveryCodes, handedOver, abandoned;

const refusal = (work) => work.then(assert.fail, (error) => error.stderr);

/* Returns the user, or null if the server refuses. */
const enter = (op, fields) =>
    cluster
        .visitor()
        .signIn(op, fields)
        .catch((error) => (error.status ? null : Promise.reject(error)));

const join = async (name, code) =>
    enter('join', { code, name, login: `${name}@example.org`, password: PASSWORD });
const signIn = (name, password, otp) =>
    enter('login', { login: `${name}@example.org`, password, otp });
const nextMail = () => until('a mail', async () => mailbox.mails.shift());

async function texts(c) {
    const { ev } = await anna.ask('hist', { c, limit: 100 });
    return ev.filter(({ k, b }) => k === 'msg' && b?.text).map(({ b }) => b.text);
}

/* Only the files of a stopped node can be read, so this reads a copy. */
async function isWaitingForDigest() {
    const copy = cluster.path('copy');
    await rm(copy, { recursive: true, force: true });
    await cluster.pauseNodes();
    await run('cp', ['-r', cluster.path('logd-1'), copy]).finally(() =>
        cluster.signalNodes('SIGCONT'),
    );
    const { stdout } = await run(PARLEY, ['log', 'dump', copy, 'sys/push/mail', '--json']);
    const rows = stdout.split('\n').filter(Boolean).map(JSON.parse);
    return Boolean(rows.findLast(({ key }) => key === zoe.id)?.value);
}

async function populate() {
    [anna, bob, carl, dora, emil] = ['anna', 'bob', 'carl', 'dora', 'emil'].map((name) =>
        cluster.user(name),
    );
    zoe = await join('zoe', await cluster.invite());
    yara = await join('yara', await cluster.invite());
    xaver = await join('xaver', await cluster.invite());
    zoePhone = await signIn('zoe', PASSWORD);
    invitation = await cluster.invite();
    await cluster.parley('user', 'role', 'anna', 'admin');
    await cluster.parley('user', 'role', zoe.id, 'admin');
    const users = [bob, carl, dora, emil, zoe, yara].map(({ id }) => id);
    group = (await anna.ask('chat.new', { key: 'g', title: 'Team', users })).c;
    short = (await anna.ask('chat.new', { key: 's', title: 'Short' })).c;
    await anna.ask('chat.role', { c: group, users: ['dora'], role: 'admin' });
    hook = await dora.ask('hook.new', { c: group, name: 'Alerts' });
    const to = `http://127.0.0.1:${receiver.address().port}/`;
    await cluster.parley('webhook', 'add', 'Archive', '--chat', group, '--to', to);
    await cluster.parley(
        'app',
        'add',
        'Listener',
        '--chat',
        group,
        '--to',
        `${to}app`,
        '--url',
        cluster.origin(),
    );
    const slack = ['--to', `${to}command`, '--format', 'slack', '--url', cluster.origin()];
    await cluster.parley('command', 'add', 'deploy', '--chat', group, ...slack);
    await anna.ask('command', { c: group, name: 'deploy' });

    const [, code] = /#confirm=(\S+)/.exec((await nextMail()).text.replace(/=\r\n|(?<==)3D/g, ''));
    await zoe.ask('confirm', { code });
    await zoe.ask('push.set', { mail: true });
    await zoe.ask('push.get'); // It makes the cluster's key.
    await zoe.ask('push.add', service.subscribe('/zoe').toJSON());
    for (const text of ['stays', 'a secret', 'another secret'])
        said[text] = (await anna.say(group, text)).s;
    for (const text of ['stays', 'a secret']) await bob.ask('report', { c: group, s: said[text] });
    handedOver = (await anna.ask('chat.new', { key: 'h', title: 'H', users: ['carl', 'emil'] })).c;
    abandoned = (await carl.ask('chat.new', { key: 'a', title: 'A' })).c;
    await anna.ask('timer.send', {
        id: 'canceled',
        at: 4e12,
        c: group,
        b: {},
        notice: 'held back',
    });
    await anna.ask('timer.remind', { id: 'tea', at: 4e12, text: 'tea' });
    await yara.say(group, 'by Yara');
    for (const text of ['too old', 'recent']) await anna.say(short, text.padEnd(3000));
    await service.next(({ notice }) => notice?.text === 'by Yara');
}

const remove = (s) => anna.ask('send', { c: group, key: `del${s}`, k: 'del', re: s });

async function revoke() {
    await anna.ask('timer.cancel', { id: 'canceled' });
    await remove(said['a secret']);
    await anna.ask('chat.kick', { c: group, users: ['bob', 'emil'] });
    await cluster.parley('user', 'erase', '--yes', yara.id);
    await anna.ask('chat.owner', { c: handedOver, user: 'emil' });
    await cluster.parley('backup', kept);

    await cluster.parley('chat', 'owner', handedOver, 'u/carl');
    await carl.ask('chat.add', { c: abandoned, users: ['emil'] });
    await carl.ask('chat.owner', { c: abandoned, user: 'emil' });
    await anna.ask('report.close', { id: 2 });
    await remove(said['another secret']);
    await remove((await anna.say(group, 'in no backup')).s);
    await anna.ask('chat.add', { c: group, users: ['emil'] });
    await anna.ask('chat.ban', { c: group, users: ['carl'] });
    await anna.ask('chat.role', { c: group, users: ['dora'], role: 'member' });
    hook = await anna.ask('bot.adopt', { c: group, user: hook.u });
    await cluster.parley('user', 'role', 'bob', 'guest');
    await emil.ask('me.block', { user: 'bob' });
    await zoePhone.ask('logout');
    await xaver.ask('me.password', { old: PASSWORD, new: 'battery staple' });
    const { secret } = await xaver.ask('factor');
    const app = { secret, otp: appCodes(secret)[0], old: 'battery staple' };
    recoveryCodes = (await xaver.ask('factor/enable', app)).codes;
    assert.ok(await signIn('xaver', 'battery staple', recoveryCodes[0]));
    await cluster.parley('user', 'role', zoe.id, 'member');
    await cluster.parley('user', 'deactivate', 'dora');
    assert.ok(await join('walter', invitation));
    await cluster.parley('retention', short, '--yes', '--bytes', '2000');
    await until('a trim', async () => (await texts(short)).length === 1);
    await cluster.parley('backup', 'revocations', kept);
}

before(async () => {
    [cluster, mailbox, service] = [
        await Cluster.start(),
        await Mailbox.open(),
        await PushService.open(),
    ];
    receiver = http.createServer(async (request, reply) => {
        const body = String(Buffer.concat(await request.toArray()));
        if (request.url === '/command') responseUrl = new URLSearchParams(body).get('response_url');
        else if (request.url === '/app') appEvents.push(JSON.parse(body).event.text);
        else posted.push({ id: request.headers['webhook-id'], data: JSON.parse(body).data });
        reply.end();
    });
    await new Promise((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    mail = ['--mail', `smtp://127.0.0.1:${mailbox.port}`, '--mail-from', 'chat@example.org'];
    kept = cluster.path('kept');
    await cluster.startFront(1, mail);
    await populate();

    // Zoe keeps her unread chat, but drops off the list of users who wait for a digest.
    await until('she is listed', isWaitingForDigest);
    await zoe.ask('push.set', { mail: false });
    await cluster.stopFront(1);
    await cluster.startFront(1, [...mail, '--digest-after', '1']);
    await until('she is not listed', async () => !(await isWaitingForDigest()));
    await cluster.stopFront(1);
    await cluster.startFront(1, mail);
    await zoe.ask('push.set', { mail: true });

    // In the backup, and behind how far push and the webhook have come.
    await cluster.killFront(1);
    await cluster.parley('chat', 'post', group, 'not told yet');
    const { time_ms } = JSON.parse(await cluster.parley('backup', kept, '--json'));
    first = ['--until', `${new Date(time_ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`];
    await cluster.startFront(1, mail);
    await until('--until tells seconds apart', async () => Date.now() > time_ms + 1000);
    await revoke();
}, LIMIT);

after(async () => {
    receiver?.close().closeAllConnections();
    await cluster?.stop().finally(() => [mailbox?.close(), service?.close()]);
});

test('the revocations hold no message, and no login of an erased user', LIMIT, async () => {
    const bytes = await readFile(path.join(kept, 'revocations/latest'), 'latin1');
    assert.ok(bytes.includes(yara.id));
    assert.doesNotMatch(bytes, /secret|yara|Yara/);
});

test('front-ends serve nothing until an interrupted restore is finished', LIMIT, async () => {
    await cluster.replaceNodes(3);
    posted.length = appEvents.length = service.told.length = mailbox.mails.length = 0;
    cluster.spawn('chatd-1', [...mail, '--digest-after', '1']);
    const obstacle = cluster.path('logd-3/identity.new');
    await run('mkdir', [obstacle]);
    await refusal(cluster.parley('restore', kept, ...first));
    const ready = async () => (await fetch(`${cluster.origin()}/readyz`)).text();
    await cluster.ready(1, '/healthz');
    await until('it waits', async () => (await ready()).includes('has not finished'));

    assert.match(await refusal(cluster.parley('restore', kept, ...first)), /cluster replace 3/);
    await rm(obstacle, { recursive: true });
    await cluster.parley('cluster', 'replace', '3');
    assert.match(await refusal(cluster.parley('restore', kept)), /not backup 2/);
    assert.match(await ready(), /has not finished/);
    assert.match(await cluster.parley('restore', kept, ...first), /reapplied .*, 1 user erased/);
    await until('it serves', async () => (await ready()) === 'ready\n');
    assert.match(await refusal(cluster.parley('restore', kept, ...first)), /belongs to cluster/);
});

test('what was deleted or erased is gone', LIMIT, async () => {
    assert.deepEqual(await texts(group), ['stays', 'not told yet']);
    assert.deepEqual(await texts(short), ['recent'.padEnd(3000)]);
    assert.equal(await signIn('yara', PASSWORD), null);
    assert.doesNotMatch(await cluster.parley('user', 'list'), /yara/);
});

test('who was removed, banned or lowered is so, unless they came back', LIMIT, async () => {
    const { members } = await anna.ask('chat.members', { c: group });
    const people = members.filter(({ u }) => !u.startsWith('bot'));
    const roles = Object.fromEntries(people.map(({ u, role }) => [u, role]));
    assert.deepEqual(roles, {
        anna: 'owner',
        dora: 'member',
        emil: 'member',
        [zoe.id]: 'member',
    });
    assert.deepEqual((await anna.ask('chat.bans', { c: group })).users, ['carl']);
    await until('his list', async () => (await bob.ask('inbox')).chats.length === 0);
});

test('a former owner does not own the group again', LIMIT, async () => {
    const role = async (user, c) => (await user.ask('chat.get', { c })).role;
    assert.equal(await role(anna, handedOver), 'admin');
    assert.equal(await role(carl, handedOver), 'owner');
    assert.equal(await role(carl, abandoned), 'admin', 'the new owner is not in the backup');
});

test('a closed report does not bring back its copy of a deleted message', LIMIT, async () => {
    const { reports } = await anna.ask('reports');
    assert.deepEqual(
        reports.map(({ ev }) => ev.b.text),
        ['stays'],
    );
});

test('ways in that were ended stay so, and the others work', LIMIT, async () => {
    assert.equal(await zoePhone.status('me.get'), 401);
    assert.equal(await dora.status('me.get'), 401);
    assert.equal(await zoe.status('audit'), 403);
    assert.equal(await anna.status('audit'), 200);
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

test('a response URL, which may have been used up, has expired', LIMIT, async () => {
    const reply = await fetch(responseUrl, { method: 'POST', body: '{"text":"late"}' });
    assert.equal(await reply.text(), 'expired_url');
});

test('a scheduled message is held back and its author is told', LIMIT, async () => {
    const errors = (await anna.ask('timers')).timers.map(({ id, error }) => [id, error]);
    assert.deepEqual(Object.fromEntries(errors), { canceled: 'RESTORED', tea: undefined });
    await until('the notice', async () =>
        (await anna.ask('inbox')).chats.some(({ last }) => last?.b?.text === 'held back'),
    );
});

// Each tells of a chat in its order: an old message would come first.
test('push, mail, webhooks and apps begin with the first new message', LIMIT, async () => {
    const { s } = await anna.say(group, 'brand new');
    assert.equal((await service.next(() => true)).notice.text, 'brand new');
    const { id, data } = await until('the webhook', async () => posted[0]);
    assert.equal(data.b.text, 'brand new');
    assert.match(id, new RegExp(`-${s}-[0-9a-f]+$`), 'the old cluster has given this seq, too');
    assert.equal(await until('the app', async () => appEvents[0]), 'brand new');
    const { text } = await nextMail();
    assert.match(text, /brand new/);
    assert.doesNotMatch(text, /stays|not told/);
});

test('without revocations it is restored only when the operator says so', LIMIT, async () => {
    await cluster.replaceNodes(1);
    await writeFile(path.join(kept, 'revocations/latest'), 'damaged');
    assert.match(
        await refusal(cluster.parley('restore', kept)),
        /latest: data is damaged.*--revocations/,
    );
    assert.match(
        await cluster.parley('restore', kept, ...first, '--revocations', 'none'),
        /is back/,
    );
    assert.match(await cluster.parley('chat', 'tail', group), /a secret/);
});

test('those of a later folder fit an earlier backup', LIMIT, async () => {
    const [earlier, later] = ['earlier', 'later'].map((name) => cluster.path(name));
    await cluster.parley('restore', 'confirm', 'all');
    await cluster.parley('backup', earlier);
    await cluster.startFront(1, []);
    await remove(said.stays);
    await cluster.parley('backup', 'revocations', later);
    await cluster.replaceNodes(1);
    assert.match(
        await refusal(cluster.parley('restore', kept, '--revocations', later)),
        /different/,
    );
    assert.match(
        await cluster.parley('restore', earlier, '--revocations', later),
        / 1 message deleted/,
    );
    assert.doesNotMatch(await cluster.parley('chat', 'tail', group), /stays/);
});
