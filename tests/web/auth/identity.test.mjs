/* tests/web/auth/identity.test.mjs -- the promises of admin/docs/admin-console.md, with a real
 * identity provider and mail server. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { PARLEY, run } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { IdentityProvider } from '../lib/provider.mjs';
import { StoreGate } from '../lib/store_gate.mjs';

const password = 'correct horse';
const providers = [];
const gate = new StoreGate();
const EMAIL_KEY = 'login/email'; // Both an SSO login and an unlink write it when they commit.
let cluster, mailbox, boss;

/* Each provider has its own URL, and all of them use a person's name as the subject. */
async function switchProvider(options) {
    const provider = await IdentityProvider.start([cluster.url(1), cluster.url(1)]);
    if (options) provider.renew('first', options);
    if (providers.push(provider) > 1) await cluster.stopFront(1);
    await cluster.startFront(1, [
        ...['--oidc', provider.issuer, '--oidc-client', provider.client],
        ...['--oidc-users', 'everyone'],
        ...['--oidc-secret', await cluster.file('oidc.secret', provider.secret)],
        ...['--mail', `smtp://127.0.0.1:${mailbox.port}`, '--mail-from', 'chat@example.org'],
    ]);
    return provider.issuer;
}

async function visitProvider(name) {
    const jar = new Map();
    let url = new URL('v1/oidc/login', cluster.url(1));
    for (let hops = 0; !url.hash && hops < 12; hops++) {
        const form = url.pathname.startsWith('/interaction/') && {
            method: 'POST',
            body: `login=${name}`,
        };
        const headers = { cookie: [...jar.values()].join('; ') };
        const reply = await fetch(url, { redirect: 'manual', headers, ...form });
        await reply.text();
        for (const line of reply.headers.getSetCookie())
            jar.set(line.split('=')[0], line.split(';')[0]);
        url = new URL(reply.headers.get('location'), url);
    }
    return {
        hash: url.hash,
        user: Object.assign(cluster.visitor(), { cookie: jar.get('parley') }),
    };
}

async function singleSignOn(name) {
    const { hash, user } = await visitProvider(name);
    assert.equal(hash, '#signin=in');
    return Object.assign(user, { id: (await user.ask('me.get')).u });
}

async function join(login) {
    const { code } = await boss.ask('invite.new');
    return cluster.visitor().signIn('join', { code, name: 'A colleague', login, password });
}

const addUser = async (name) =>
    JSON.parse(await cluster.parley('user', 'add', name, '--url', cluster.origin(), '--json')).user;
const logIn = (login) => cluster.visitor().status('login', { login, password });
const findMail = (to, pattern) =>
    mailbox.mails.find((mail) => mail.to === to && pattern.test(mail.text));
const awaitMail = async (to, pattern) =>
    pattern.exec((await until(`${pattern} to ${to}`, () => findMail(to, pattern))).text)[1];

before(async () => {
    [cluster, mailbox] = [await Cluster.create(), await Mailbox.open()];
    await gate.startNode(cluster);
    await cluster.parley('cluster', 'init', '--partitions', 2);
    await cluster.parley('org', 'encrypt', 'off');
    await switchProvider();
    await cluster.parley('user', 'role', 'boss', 'admin');
    boss = cluster.user('boss');
});

after(async () => {
    await Promise.all(providers.map((provider) => provider.goAway()));
    gate.close();
    await cluster?.stop().finally(() => mailbox.close());
});

test('a new login keeps the password and the sessions, and its user is told', async () => {
    const ann = await join('ann@example.org');
    await ann.ask('confirm', { code: await awaitMail('ann@example.org', /#confirm=(\S+)/) });
    const { code } = await boss.ask('user.reset', { user: ann.id });
    await boss.ask('user.login', { user: ann.id, login: ' berg@example.org ' });

    assert.deepEqual([await logIn('berg@example.org'), await logIn('ann@example.org')], [200, 401]);
    assert.equal(await cluster.visitor().status('reset', { code }), 410);
    assert.equal((await ann.ask('me.get')).login_changed.by, 'boss');
    assert.equal((await boss.ask('user.get', { user: ann.id })).login_changed, undefined);
    await awaitMail('ann@example.org', /It is now: berg@example.org.*no longer get security/s);
    const audit = await cluster.parley('audit', '--user', ann.id);
    assert.match(audit, /boss.*changed the login of/);
    assert.doesNotMatch(audit, /example\.org/);

    const user = await addUser('Another Ann');
    await assert.rejects(boss.ask('user.login', { user, login: 'BERG@example.org' }), {
        t: 'TAKEN',
    });
    await boss.ask('user.login', { user, login: 'ann@example.org' });
});

test('every spelling of a name finds its user, and is no login for another', async () => {
    const other = await addUser('Somebody else');
    for (const [name, ...spellings] of [
        ['Sofia Reyes', 'ＳＯＦＩＡ Ｒｅｙｅｓ'],
        ['Ｆｉｏｎａ', 'fiona', '\ufb01ona', 'Ｆｉｏｎａ'],
        ['\u06a9ر\u06ccم', '\u0643ر\u064aم'], // Persian and Arabic keyboards.
    ]) {
        const user = await addUser(name);
        for (const login of spellings) {
            assert.equal(
                JSON.parse(await cluster.parley('user', 'show', login, '--json')).user,
                user,
            );
            await assert.rejects(boss.ask('user.login', { user: other, login }), { t: 'TAKEN' });
        }
    }
});

test('a logout holds back scheduled messages until their owner sends them', async () => {
    const login = 'held@example.org';
    const intruder = await join(login);
    const { c } = await boss.ask('chat.new', { key: 'held', title: 'Pay', users: [intruder.id] });
    await intruder.ask('timer.send', {
        id: 'message',
        at: 4e12,
        c,
        b: { text: 'Pay me' },
        notice: 'Call me',
    });
    await intruder.ask('timer.remind', { id: 'reminder', at: 4e12, text: 'Tea' });
    await cluster.parley('user', 'logout', login);

    const owner = await cluster.visitor().signIn('login', { login, password });
    const errors = (await owner.ask('timers')).timers.map(({ id, error }) => [id, error]);
    assert.deepEqual(Object.fromEntries(errors), { message: 'LOGOUT', reminder: undefined });
    const has = async (user, op, fields, text) =>
        JSON.stringify(await user.ask(op, fields)).includes(text);
    await until('the owner is told', () => has(owner, 'inbox', {}, 'could not be sent'));
    assert.equal(await has(boss, 'hist', { c }, 'Pay me'), false);
    await owner.ask('timer.set', { id: 'message', at: 0 });
    await until('it is sent', () => has(boss, 'hist', { c }, 'Pay me'));
});

test('a reset link holds back scheduled messages, but not those written afterward', async () => {
    const intruder = await join('recovered@example.org');
    const { c } = await intruder.ask('chat.new', { key: 'recovered', title: 'Pay' });
    const fields = { at: 4e12, c, b: { text: 'Pay me' } };
    await intruder.ask('timer.send', { id: 'before', ...fields });
    const { code } = await boss.ask('user.reset', { user: intruder.id });
    const owner = await cluster.visitor().signIn('reset', { code, password });
    await owner.ask('timer.send', { id: 'after', ...fields });
    const errors = (await owner.ask('timers')).timers.map(({ id, error }) => [id, error]);
    assert.deepEqual(Object.fromEntries(errors), { before: 'LOGOUT', after: undefined });
});

test('only an operator can attach an address that gets reset links', async () => {
    const [ben, cem] = [await addUser('Ben'), await addUser('Cem')];
    await boss.ask('user.login', { user: ben, login: 'ben@example.org' });
    await cluster.visitor().ask('forgot', { login: 'ben@example.org' });
    await cluster.parley('user', 'set-login', cem, 'cem@example.org', '--confirmed');
    await cluster.visitor().ask('forgot', { login: 'cem@example.org' });
    const code = await awaitMail('cem@example.org', /#reset=(\S+)/);
    const own = await cluster.visitor().signIn('reset', { code, password });
    assert.equal(own.id, cem);
    assert.equal(findMail('ben@example.org', /#reset=/), undefined);

    await boss.ask('user.login', { user: cem, login: 'cem@example.org' });
    assert.match(await cluster.parley('user', 'set-login', cem, 'cem@example.org'), /nothing was/);
    assert.equal((await own.ask('me.sessions')).unconfirmed, undefined, 'nothing has changed');
    await boss.ask('user.login', { user: cem, login: 'CEM@example.org' });
    assert.equal((await own.ask('me.sessions')).unconfirmed, true, 'it may be another mailbox');
});

test('concurrent changes leave an account with one login', async () => {
    const { id: user } = await join('dee');
    const logins = ['dee1', 'dee2', 'dee3'];
    await Promise.all(logins.map((login) => boss.ask('user.login', { user, login })));
    assert.deepEqual((await Promise.all(logins.map(logIn))).sort(), [200, 401, 401]);
});

test('administrators, bots, erased users and bad logins are refused', async () => {
    const [admin, erased, user] = [
        await addUser('Ada'),
        await addUser('Gone'),
        await addUser('Gus'),
    ];
    const { u: bot } = await boss.ask('bot.add', { name: 'Echo' });
    await boss.ask('user.role', { user: admin, rank: 'admin' });
    await cluster.parley('user', 'erase', '--yes', erased);
    for (const [id, status] of Object.entries({
        [admin]: 403,
        [erased]: 422,
        [bot]: 422,
        nobody: 422,
    })) {
        assert.equal(await boss.status('user.login', { user: id, login: 'free' }), status, id);
        assert.equal(await boss.status('user.logout', { user: id }), status, id);
    }
    for (const login of [' ', 'two\nlines', 'p\u0430ypal'])
        await boss.refusal('user.login', { user, login });
    await cluster.parley('user', 'set-login', admin, 'free');
    await cluster.parley('user', 'logout', admin);
});

test('logging a user out closes their connections, and leaves the password', async () => {
    const eli = await join('eli');
    const token = cluster.user(eli.id);
    const connections = [await eli.connect(), await token.connect()];
    await boss.ask('user.logout', { user: eli.id });
    assert.deepEqual(await Promise.all(connections.map(({ closed }) => closed)), [4501, 4501]);
    assert.deepEqual([await eli.status('me.get'), await token.status('me.get')], [401, 401]);
    assert.equal(await logIn('eli'), 200);
});

test('a compromised account comes back without its sessions and its password', async () => {
    const fay = await join('fay');
    await cluster.parley('user', 'deactivate', fay.id);
    await cluster.parley('user', 'logout', fay.id, '--remove-password');
    await cluster.parley('user', 'activate', fay.id);
    assert.deepEqual(
        [await fay.status('me.get'), await fay.status('factor'), await logIn('fay')],
        [401, 401, 401],
    );
    const { code } = await boss.ask('user.reset', { user: fay.id });
    await fay.signIn('reset', { code, password: 'another horse' });
    assert.equal((await fay.ask('me.sessions')).login, 'fay');
    assert.match(await cluster.parley('audit'), /logged out .*, and removed their password/);
});

test('the totals agree with the list', async () => {
    for (const id of ['guest', 'nameless'])
        await cluster.parley('user', 'role', `u/${id}`, 'guest');
    await boss.ask('user.deactivate', { user: 'nameless' });
    const left = { admins: 0, members: 0, guests: 0, deactivated: 0 };
    for (const { active, rank } of (await boss.ask('admin.users')).users)
        left[active ? `${rank}s` : 'deactivated']++;
    let page = {};
    do {
        page = await boss.ask('admin.users.count', { limit: 3, from: page.next });
        for (const group in left) left[group] -= page[group];
    } while (page.next);
    assert.deepEqual(Object.values(left), [0, 0, 0, 0]);
});

test('an operator links an account, after freeing the subject from a second one', async () => {
    const [user, second] = [await addUser('Ida'), await singleSignOn('ida')];
    const link = (subject) => cluster.parley('sso', 'link', user, providers.at(-1).issuer, subject);
    await assert.rejects(link('ida'), new RegExp(`parley sso unlink ${second.id}`));
    await cluster.parley('sso', 'unlink', second.id);
    assert.equal(await second.status('factor'), 401);
    await link('ida');
    assert.equal((await singleSignOn('ida')).id, user);
    await link('ida2');
    assert.equal((await singleSignOn('ida2')).id, user);
    assert.notEqual((await singleSignOn('ida')).id, user);
});

test('a login that commits after an unlink gets no session', async () => {
    const { id } = await singleSignOn('jon');
    const login = visitProvider('jon');
    const commitLogin = await gate.hold(EMAIL_KEY);
    await cluster.parley('sso', 'unlink', id);
    commitLogin();
    assert.equal((await login).user.cookie, undefined);
    assert.notEqual((await singleSignOn('jon')).id, id);
});

test('a login that commits during an unlink loses its session', async () => {
    const { id } = await singleSignOn('kim');
    const login = visitProvider('kim');
    const commitLogin = await gate.hold(EMAIL_KEY);
    const unlink = cluster.parley('sso', 'unlink', id);
    const commitUnlink = await gate.hold(EMAIL_KEY);
    commitLogin();
    const { user } = await login;
    commitUnlink();
    await unlink;
    assert.equal(await user.status('factor'), 401);
});

test('two concurrent first logins are one sign-up', async () => {
    const invitation = {
        code: await cluster.invite('--uses', 2),
        key: 'k'.repeat(32),
        name: 'Noor Haddad',
    };
    for (const [name, signUp] of [
        ['Mia at work', () => singleSignOn('mia')],
        [invitation.name, () => cluster.visitor().signIn('join', invitation)],
    ]) {
        const first = signUp();
        const commitFirst = await gate.hold(name);
        const { id } = await signUp();
        commitFirst();
        assert.equal((await first).id, id);
        const entries = await cluster.parley('audit', '--user', id);
        assert.equal(entries.match(/signed up/g).length, 1);
    }
});

test('the right password in a refused request does not count as a guess', async () => {
    const [ola] = [await join('ola'), await join('taken')];
    const fields = { old: password, new: 'another horse', login: 'taken' };
    for (let i = 0; i < 12; i++)
        await assert.rejects(ola.ask('me.password', fields), { t: 'TAKEN' });
});

test('an interrupted link lets nobody in, and can be repeated', async () => {
    const [user, other] = [await addUser('Leonora'), await addUser('Not Leonora')];
    const link = (id) => ['sso', 'link', id, providers.at(-1).issuer, 'leonora-sub'];
    const command = run(PARLEY, [...link(user), '--nodes', cluster.nodeAddresses]);
    await gate.hold('leonora-sub');
    command.child.kill('SIGKILL');
    await assert.rejects(command);
    assert.equal((await visitProvider('leonora-sub')).hash, '#signin=busy');
    await assert.rejects(cluster.parley(...link(other)), /an unfinished link/);
    await cluster.parley(...link(user));
    assert.equal((await singleSignOn('leonora-sub')).id, user);
});

test('accounts follow the provider to a new URL, but only once that is declared', async () => {
    const first = providers.at(-1).issuer;
    const [zoe, max] = [await singleSignOn('zoe'), await singleSignOn('max')];
    assert.doesNotMatch(cluster.log, /second account/);
    const second = await switchProvider();
    assert.equal((await visitProvider('zoe')).hash, '#signin=odd');
    const advice = `parley sso move ${first} ${second}`;
    await until('the advice', () => cluster.log.includes(advice));
    assert.doesNotMatch(cluster.log, /second account/);

    const provider = providers.at(-1);
    const claimsOf = provider.claimsOf.bind(provider);
    provider.claimsOf = (sub) => ({ sub });
    assert.equal((await visitProvider('zoe')).hash, '#signin=odd', 'without an address');

    // With another address, the same subject may be another person.
    provider.claimsOf = (id) => ({ ...claimsOf(id), email: `${id}@new.example.org` });
    const [duplicate, hired] = [await singleSignOn('zoe'), await singleSignOn('hired')];
    provider.claimsOf = claimsOf;
    assert.notEqual(duplicate.id, zoe.id);
    await until('the warning', () => new RegExp(`second account.*${advice}`).test(cluster.log));
    await cluster.parley('sso', 'move', `${first}/`, second);
    assert.equal((await singleSignOn('zoe')).id, zoe.id);

    const third = await switchProvider();
    await cluster.parley('user', 'deactivate', max.id);
    assert.equal((await visitProvider('max')).hash, '#signin=odd', 'a leaver gets no new account');
    await cluster.parley('user', 'activate', max.id);
    await cluster.parley('sso', 'move', second, third);
    for (const [name, { id }] of Object.entries({ zoe, max, hired }))
        assert.equal((await singleSignOn(name)).id, id);
    const issuers = JSON.parse(await cluster.parley('sso', 'issuers', '--json'));
    assert.deepEqual(issuers.find(({ issuer }) => issuer === third).former, [first, second]);

    const { oidc, client } = providers.at(-1);
    const registered = await oidc.Client.find(client);
    await registered.backchannelLogout('zoe');
    assert.deepEqual([await zoe.status('factor'), await duplicate.status('factor')], [401, 401]);
    const stranger = await singleSignOn('max');
    const local = await join('unlinked');
    await cluster.parley('sso', 'move', second, third, '--undo');
    assert.deepEqual([await stranger.status('me.get'), await local.status('me.get')], [401, 200]);
    assert.equal((await visitProvider('zoe')).hash, '#signin=odd');
    await cluster.parley('sso', 'link', max.id, third, 'max');
    assert.equal((await singleSignOn('max')).id, max.id);
});

async function restore(backup, revocations) {
    await cluster.parley('backup', 'revocations', revocations ?? backup);
    await cluster.stopFront(1);
    await cluster.replaceNodes(1);
    await cluster.parley('restore', backup, ...(revocations ? ['--revocations', revocations] : []));
    await cluster.startFront(1);
}

test('a user whose account or link is newer than the backup stays deactivated or banned', async () => {
    const backup = cluster.path('backup');
    const { c } = await boss.ask('chat.new', {
        key: 'o',
        title: 'Open',
        settings: { join: 'open' },
    });
    const early = await singleSignOn('early');
    const linked = await join('linked');
    await cluster.parley('backup', backup);
    await cluster.parley('sso', 'link', linked.id, providers.at(-1).issuer, 'linked');
    await cluster.parley('user', 'deactivate', linked.id);
    const [off, banned] = [await singleSignOn('off'), await singleSignOn('banned')];
    const duplicate = await singleSignOn('duplicate');
    await early.ask('logout');
    await cluster.parley('user', 'deactivate', off.id);
    await banned.ask('chat.join', { c });
    await boss.ask('chat.ban', { c, users: [banned.id] });
    await restore(backup);

    assert.notEqual((await visitProvider('off')).hash, '#signin=in');
    assert.equal((await visitProvider('linked')).hash, '#signin=off');
    assert.equal(await (await singleSignOn('banned')).status('chat.join', { c }), 404);
    for (const { id } of [off, linked]) await cluster.parley('user', 'activate', id);
    for (const [name, { id }] of Object.entries({ early, off, banned, linked }))
        assert.equal((await singleSignOn(name)).id, id);

    const imported = await addUser('Imported later');
    await cluster.parley('sso', 'unlink', duplicate.id);
    await cluster.parley('sso', 'link', imported, providers.at(-1).issuer, 'duplicate');
    assert.equal((await singleSignOn('duplicate')).id, imported);
});

test('logins lead to the same accounts after a restore as before it', async (t) => {
    const backup = cluster.path('logins');
    const { issuer } = providers.at(-1);
    const setLogin = ({ id }, login) =>
        cluster.parley('user', 'set-login', id, login, '--confirmed');
    const idOf = async (login) => (await cluster.visitor().signIn('login', { login, password })).id;
    const [moved, heir, leaver] = [
        await join('mover'),
        await join('heir'),
        await join('desk@example.org'),
    ];
    const [second, stayer] = [await singleSignOn('leaver'), await singleSignOn('stayer')];
    await cluster.parley('sso', 'link', moved.id, issuer, 'intruder');
    await setLogin(moved, 'former@example.org');
    await cluster.parley('backup', backup);

    for (const { id } of [moved, second]) await cluster.parley('sso', 'unlink', id);
    await setLogin(moved, 'current@example.org');
    await setLogin(leaver, 'left@example.org');
    await setLogin(heir, 'desk@example.org');
    await cluster.parley('sso', 'link', leaver.id, issuer, 'leaver');
    await cluster.parley('user', 'deactivate', leaver.id);
    await setLogin(stayer, 'first@example.org');
    const { code } = await boss.ask('user.reset', { user: stayer.id });
    await cluster.visitor().signIn('reset', { code, password });
    await cluster.parley('sso', 'move', issuer, await switchProvider());
    await restore(backup);

    await t.test('a new issuer URL', async () =>
        assert.equal((await singleSignOn('stayer')).id, stayer.id),
    );
    await cluster.parley('sso', 'move', issuer, providers.at(-1).issuer);
    await t.test('a subject that another account had', async () =>
        assert.equal((await visitProvider('leaver')).hash, '#signin=off'),
    );
    await t.test('a removed link', async () =>
        assert.notEqual((await singleSignOn('intruder')).id, moved.id),
    );
    await t.test('a login that another account had', async () =>
        assert.equal(await idOf('desk@example.org'), heir.id),
    );
    await t.test('a first password', async () =>
        assert.equal(await idOf('first@example.org'), stayer.id),
    );
    await t.test('a former email address', async () => {
        assert.equal(await logIn('former@example.org'), 401);
        for (const login of ['former@example.org', 'current@example.org'])
            await cluster.visitor().ask('forgot', { login });
        await awaitMail('current@example.org', /#reset=(\S+)/);
        assert.equal(findMail('former@example.org', /#reset=/), undefined);
    });
});

test('accounts that come back with a second restore regain no revoked access', async () => {
    const [early, late, restored] = ['early', 'late', 'restored'].map((name) => cluster.path(name));
    const subjects = ['twin', 'detached'];
    const real = await join('twin-local');
    await cluster.parley('backup', early);
    const ids = [];
    for (const subject of subjects) ids.push((await singleSignOn(subject)).id);
    const laptop = await join('returning');
    await cluster.parley('sso', 'link', laptop.id, providers.at(-1).issuer, 'returning');
    const { code } = await boss.ask('user.reset', { user: laptop.id });
    await cluster.parley('user', 'role', laptop.id, 'admin');
    const { c } = await laptop.ask('chat.new', { key: 'returning', title: 'Private' });
    await cluster.parley('backup', late);

    await restore(early, late);
    assert.equal((await singleSignOn('returning')).id, laptop.id);
    for (const subject of subjects)
        await cluster.parley('sso', 'unlink', (await singleSignOn(subject)).id);
    await cluster.parley('sso', 'link', real.id, providers.at(-1).issuer, 'twin');

    await restore(late, restored);
    assert.equal((await singleSignOn('twin')).id, real.id);
    assert.notEqual((await singleSignOn('detached')).id, ids[1]);

    assert.notEqual((await visitProvider('returning')).hash, '#signin=in');
    await cluster.stopFront(1); // Its cache could lag behind the activation.
    await cluster.parley('user', 'activate', laptop.id);
    await cluster.startFront(1);
    assert.deepEqual([await laptop.status('me.get'), await logIn('returning')], [401, 401]);
    assert.equal(await cluster.visitor().status('reset', { code }), 410);
    const returned = await singleSignOn('returning');
    assert.equal(await returned.status('invites'), 403);
    await returned.ask('hist', { c });
});

test('without userinfo, only a verified address tells two users of one subject apart', async () => {
    await switchProvider();
    const quinn = await singleSignOn('quinn');
    await switchProvider({ idClaims: ['preferred_username', 'email', 'email_verified'] });
    const provider = providers.at(-1);
    provider.userinfoStatus = 503;

    provider.claimsOf = (sub) => ({ sub, preferred_username: 'quinn.k' });
    assert.equal((await visitProvider('quinn')).hash, '#signin=odd');
    await until('the reason', () => /userinfo request failed.*subject quinn/.test(cluster.log));

    provider.claimsOf = (sub) => ({ sub, email: 'quinn@example.org', email_verified: true });
    assert.equal((await visitProvider('quinn')).hash, '#signin=odd', 'the same address');
    provider.claimsOf = (sub) => ({ sub, email: 'another@example.org', email_verified: false });
    assert.equal((await visitProvider('quinn')).hash, '#signin=odd', 'an unverified address');

    provider.claimsOf = (sub) => ({ sub, email: 'another@example.org', email_verified: true });
    assert.notEqual((await singleSignOn('quinn')).id, quinn.id);
});
