/* tests/web/auth/oidc.test.mjs -- people log in by their company's identity provider, and nobody does by
 * a fault of it; those who are in stay in while it is away.
 *
 * The provider is a certified one, on this machine. Front-end 1 is where people are; front-end 2
 * hears from the provider that somebody left. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { until } from '../../lib/until.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { Pages } from '../lib/pages.mjs';
import { IdentityProvider } from '../lib/provider.mjs';

const WIDTH = 1100;

let pages;
let provider;
let mailbox;

/* Start front-end j anew, with the settings that a company adds. */
async function connect(j, secret = provider.secret, ...more) {
    const file = await pages.cluster.file('oidc.secret', `${secret}\n`);
    await pages.cluster.stopFront(j);
    await pages.cluster.startFront(j, [
        ...['--oidc', provider.issuer, '--oidc-client', provider.client, '--oidc-secret', file],
        ...['--oidc-admins', 'admins', '--oidc-guests', 'guests'],
        ...['--mail', `smtp://127.0.0.1:${mailbox.port}`, '--mail-from', 'chat@example.org'],
        ...more,
    ]);
}

before(async () => {
    pages = await Pages.open(['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1']);
    provider = await IdentityProvider.start([pages.cluster.url(1), pages.cluster.url(2)]);
    mailbox = await Mailbox.open();
    await connect(1);
    await connect(2);
    const general = { key: 'k', title: 'general', settings: { join: 'open' } };
    await pages.cluster.user('founder').ask('chat.new', general);
    await pages.cluster.parley('org', 'profile', '--channels', 'general');
    await pages.cluster.parley('org', 'profile', '--domains', 'example.org');
});

after(async () => {
    await provider?.goAway();
    await pages?.close();
    await mailbox?.close();
});

const companyButton = (page) => page.getByRole('button', { name: 'Use single sign-on' });

/* A new browser at front-end j, whose person says to the provider who they are. It starts where
 * the button of the login page leads, which saves loading the client twice. */
async function arrive(name, j = 1) {
    const page = await pages.newcomer(`${pages.cluster.url(j)}v1/oidc/login`, WIDTH);
    await logIn(page, name);
    return page;
}

async function logIn(page, name) {
    await page.locator('input[name=login]').fill(name);
    await page.getByRole('button', { name: 'Sign in' }).click();
}

const online = (page) => page.locator('.dot.online').waitFor();

const ask = (page, op, fields = {}) =>
    page.evaluate(
        async ([url, body]) => (await fetch(url, { method: 'POST', body })).json(),
        [`/v1/${op}`, JSON.stringify(fields)],
    );
const profile = (page) => ask(page, 'me.get');
const digestAddress = async (page) => (await ask(page, 'push.get')).to;

test('a person has one account, wherever they log in, and the name they have at work', async (t) => {
    const [zoe, phone] = await Promise.all([arrive('zoe', 1), arrive('zoe', 2)]);
    await online(zoe);
    const { u, name, rank } = await profile(zoe);
    assert.match(u, /^u[a-z2-7]{15}$/);
    assert.equal(name, 'Zoe at work');
    assert.equal(rank, undefined);
    await online(phone);
    assert.equal((await profile(phone)).u, u);
    const { channels } = await ask(zoe, 'org.get');
    assert.equal((await ask(zoe, 'chat.get', { c: channels[0] })).role, 'member');
    assert.deepEqual(await ask(zoe, 'push.set', { mail: true }), {});
    assert.equal(await digestAddress(zoe), 'zoe@example.org');

    const usual = provider.claimsOf.bind(provider);
    t.mock.method(provider, 'claimsOf', (id) => ({ ...usual(id), email_verified: false }));
    await zoe.getByRole('button', { name: 'Settings' }).click();
    await zoe.getByRole('button', { name: 'Log out' }).click();
    await companyButton(zoe).click(); // Nobody asks who they are: the provider knows them.
    await online(zoe);
    assert.equal((await profile(zoe)).u, u);
    assert.equal(await digestAddress(zoe), '', 'the address is no longer verified');
    await zoe.context().close();
    await phone.context().close();
});

test('the group of guests makes a guest, even of an administrator', async (t) => {
    const usual = provider.claimsOf.bind(provider);
    let groups;
    t.mock.method(provider, 'claimsOf', (id) => ({ ...usual(id), groups }));
    const rankOf = async (name, theirs) => {
        groups = theirs;
        const call = await sessionByHttp(name);
        assert.deepEqual((await call('inbox')).chats, [], 'a guest joins no default channel');
        return (await call('me.get')).rank;
    };
    assert.equal(await rankOf('gil', ['guests', 'admins']), 'guest');
    assert.equal(await rankOf('gil', []), undefined);
    assert.equal(await rankOf('gil', ['guests']), 'guest');
    assert.match(
        await pages.cluster.parley('audit', '--action', 'user.role'),
        /Gil.* became a regular member.*\n.*Gil.* became a guest by the identity provider/,
    );
});

test('who is in the group of administrators is one', async () => {
    const { u, rank } = await (await sessionByHttp('boss'))('me.get');
    assert.equal(rank, 'admin');

    provider.admins = [];
    assert.equal(await logInByHttp('boss'), 'member');
    provider.admins = ['boss'];
    const told = await pages.cluster.parley('audit', '--json', '--user', u);
    const acts = told
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
    assert.deepEqual(
        acts.map(({ what, how }) => `${what}: ${how}`),
        [
            'user.join: by single sign-on',
            'user.role: admin, by the identity provider',
            'user.role: member, by the identity provider',
        ],
    );
});

/* A new browser of somebody who came by an invitation, and has a password. */
async function invited(name, login = name) {
    const code = await pages.cluster.invite();
    const page = await pages.newcomer(`${pages.cluster.url(1)}healthz`, WIDTH);
    const { origin } = new URL(page.url());
    const data = { code, name, login, password: 'correct horse' };
    const answer = await page.request.post(`${origin}/v1/join`, { headers: { origin }, data });
    assert.equal(answer.status(), 200);
    await page.goto(origin);
    await online(page);
    return page;
}

/* The settings of the company's account. */
async function companyAccount(page) {
    await page.getByRole('button', { name: 'Your profile' }).click();
    await page.getByRole('button', { name: 'Single sign-on' }).click();
    return page.locator('dialog');
}

async function link(page, name) {
    const dialog = await companyAccount(page);
    await dialog.getByLabel('Your password').fill('correct horse');
    await dialog.getByRole('button', { name: 'Link account' }).click();
    await logIn(page, name);
}

test('who has an account links that of the company, unless it is another person’s', async () => {
    assert.equal(await logInByHttp('zoe'), 'member');
    const max = await invited('max');
    const { u } = await profile(max);
    const { origin } = new URL(max.url());
    const request = { headers: { origin }, data: {} };
    const answer = await max.request.post(`${origin}/v1/oidc/link`, request);
    assert.equal(answer.status(), 422, 'the password is needed');
    await link(max, 'zoe');
    await max.getByText('already linked to another user').waitFor();
    assert.equal((await profile(max)).u, u);
    await max.context().close();

    const moritz = await invited('moritz');
    const own = (await profile(moritz)).u;
    await link(moritz, 'moritz');
    await moritz.getByText('You can now also log in').waitFor();
    const phone = await arrive('moritz');
    await online(phone);
    assert.equal((await profile(phone)).u, own);
    assert.equal(await digestAddress(phone), 'moritz@example.org');
    await (await companyAccount(phone)).getByText('You can log in with single sign-on').waitFor();
    const unlink = await phone.request.post(`${origin}/v1/oidc/unlink`, {
        ...request,
        data: { old: 'correct horse' },
    });
    assert.equal(unlink.ok(), false, 'he could keep his password after leaving');
    await pages.cluster.parley('sso', 'unlink', own);
    await phone.context().close();
    const other = await (await sessionByHttp('moritz'))('me.get');
    assert.match(other.u, /^u[a-z2-7]{15}$/);
    assert.notEqual(other.u, own);
    await moritz.context().close();
    const told = await pages.cluster.parley('audit', '--json', '--user', own);
    const acts = told
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
    assert.deepEqual(
        acts.map(({ what, end }) => `${what}: ${end}`),
        ['user.join: done', 'oidc.link: done', 'user.unlink: done'],
    );
    assert.ok(
        acts.every(({ how }) => !how?.includes('moritz')),
        'the entries outlive an erasure',
    );
});

test('the login page links an account that has the address, by password or by email', async () => {
    const ids = {};
    for (const name of ['paul', 'rosa']) {
        const page = await invited(name, `${name}@example.org`);
        ids[name] = (await profile(page)).u;
        await page.context().close();
    }
    const paul = await arrive('paul');
    await paul.getByLabel('Username or email').fill('paul@example.org');
    await paul.getByLabel('Password of your existing account').fill('correct horse');
    await paul.getByRole('button', { name: 'Link account' }).click();
    await online(paul);
    const hello = await ask(paul, 'chat.direct', { to: ids.rosa });
    await ask(paul, 'send', { c: hello.c, key: 'k', k: 'msg', b: { text: 'Hello' } });
    await paul.context().close();

    await pages.cluster.parley('user', 'set-login', ids.rosa, 'rosa@example.org', '--confirmed');
    const rosa = await arrive('rosa');
    await rosa.getByRole('button', { name: 'Email me a link instead' }).click();
    await rosa.getByLabel('Email address').fill('rosa@example.org');
    await rosa.getByRole('button', { name: 'Continue' }).click();
    const mailed = () => mailbox.mails.at(-1)?.text.match(/#link=\S+/)?.[0];
    await rosa.goto(pages.cluster.url(1) + (await until('the link', mailed)));
    await rosa.getByText('to link it to your account').waitFor();
    await companyButton(rosa).click();
    await online(rosa);
    await rosa.goto(`${pages.cluster.url(1)}#chat=${hello.c}`);
    await rosa.locator('.author', { hasText: 'paul' }).last().click();
    await rosa.locator('.profile-card').getByText('paul@example.org').waitFor();
    await rosa.context().close();
    for (const [name, id] of Object.entries(ids))
        assert.equal((await (await sessionByHttp(name))('me.get')).u, id);
});

test('an invitation admits an outsider by single sign-on', async (t) => {
    const usual = provider.claimsOf.bind(provider);
    t.mock.method(provider, 'claimsOf', (id) => ({ ...usual(id), email: `${id}@other.test` }));
    const sam = await arrive('sam');
    await sam.getByText('You do not have access').waitFor();
    await sam.goto(`${pages.cluster.url(1)}#join=${await pages.cluster.invite()}`);
    await sam.getByLabel('Your name').waitFor();
    await companyButton(sam).click();
    await online(sam);
    await sam.context().close();
});

for (const [name, logout, fields] of [
    ['nora', 'logout', {}],
    ['nils', 'me.device.drop', { all: true }],
])
    test(`a browser cannot finish linking after ${logout}`, async () => {
        const page = await invited(name);
        const { origin } = new URL(page.url());
        const { u } = await profile(page);
        await page.goto(`${origin}/healthz`);
        const post = (path, data) =>
            page.request.post(`${origin}/v1/${path}`, { headers: { origin }, data });
        assert.equal((await post('oidc/link', { old: 'correct horse' })).status(), 200);
        await page.goto(`${origin}/v1/oidc/login?link=1`);
        assert.equal((await post(logout, fields)).status(), 200);
        await logIn(page, name);
        await page.waitForURL((url) => url.origin === origin);
        await page.context().close();
        assert.notEqual((await (await sessionByHttp(name))('me.get')).u, u);
    });

/* Else whoever leaves the company could still come back, as the administrator that they were. */
test('who comes by the provider can make no other way in', async () => {
    const boss = await arrive('boss');
    await online(boss);
    const { origin } = new URL(boss.url());
    const answer = await boss.request.post(`${origin}/v1/me.password`, {
        headers: { origin },
        data: { login: 'boss', new: 'correct horse' },
    });
    assert.deepEqual([answer.status(), (await answer.json()).t], [403, 'DENIED']);
    await boss.context().close();
});

test('the provider is trusted with the second factor, but linking needs it', async (t) => {
    const lena = await invited('lena');
    await pages.cluster.parley('org', 'second-factor', 'everyone');
    t.after(() => pages.cluster.parley('org', 'second-factor', 'optional'));
    await lena.getByText('Your organization requires').waitFor();
    const { origin } = new URL(lena.url());
    const request = { headers: { origin }, data: { old: 'correct horse' } };
    const answer = await lena.request.post(`${origin}/v1/oidc/link`, request);
    assert.equal((await answer.json()).t, 'FACTOR');
    await lena.context().close();
    const boss = await arrive('boss');
    await online(boss);
    await boss.context().close();
});

test('a linked user whose session lacks a required second factor is sent to the provider', async (t) => {
    const olga = await invited('olga');
    const { origin } = new URL(olga.url());
    const post = (path, data) =>
        olga.request.post(`${origin}/v1/${path}`, { headers: { origin }, data });
    await post('oidc/link', { old: 'correct horse' });
    await olga.goto(`${origin}/v1/oidc/login?link=1`);
    await logIn(olga, 'olga');
    await online(olga);
    await olga.goto(`${origin}/healthz`);
    await olga.context().clearCookies();
    assert.equal((await post('login', { login: 'olga', password: 'correct horse' })).status(), 200);
    await olga.goto(origin);
    await online(olga);
    await pages.cluster.parley('org', 'second-factor', 'everyone');
    t.after(() => pages.cluster.parley('org', 'second-factor', 'optional'));
    await olga.getByText('requires you to log in with single sign-on').waitFor();
    await companyButton(olga).click();
    await logIn(olga, 'olga');
    await online(olga);
    await olga.context().close();
});

test('whom the provider refuses is told so', async () => {
    const eve = await arrive('eve');
    await eve.getByText('denied access').waitFor();
    await eve.context().close();
});

test('what brings somebody back is good once, and in their browser alone', async () => {
    const zoe = await pages.newcomer(pages.cluster.url(1), WIDTH);
    let back;
    zoe.on('request', (request) => {
        if (request.url().includes('/v1/oidc/back')) back = request.url();
    });
    await companyButton(zoe).click();
    await logIn(zoe, 'zoe');
    await online(zoe);
    const other = await pages.newcomer(back, WIDTH);
    await other.getByText('was already used').waitFor();
    await companyButton(other).click();
    await other.locator('input[name=login]').waitFor();
    await other.goto(back); // It is on a way of its own, and this is not its end.
    await other.getByText('was already used').waitFor();
    await other.context().close();
    await zoe.goto(back);
    await online(zoe);
    await zoe.context().close();
});

test('who left a page of this server comes back to it, and to no other server', async () => {
    const front = pages.cluster.url(1);
    const zoe = await arrive('zoe');
    await online(zoe);
    for (const [left, found] of [
        ['/?a=1', '?a=1'],
        ['//evil.example/', ''],
        ['/\\evil.example/', ''],
        ['https://evil.example/', ''],
        [`/${'x'.repeat(600)}`, ''],
    ]) {
        await zoe.goto(`${front}v1/oidc/login?page=${encodeURIComponent(left)}`);
        assert.equal(zoe.url().replace(/#.*/, ''), front + found);
    }
    await zoe.context().close();
});

test('the provider may sign by a new key', async () => {
    provider.renew('second');
    assert.equal(await logInByHttp('zoe'), 'member');
});

test('who signs out at the provider is signed out here, at once, and there alone', async () => {
    const phone = await arrive('zoe');
    await online(phone);
    const desk = await arrive('zoe');
    await online(desk);
    const leave = async (page) => {
        const there = await page.context().newPage();
        await there.goto(`${provider.issuer}/session/end`);
        await there.getByRole('button', { name: 'Sign out' }).click();
        await page.getByText('You have been logged out').waitFor();
        await page.context().close();
    };
    await leave(desk);
    await phone.reload();
    await online(phone);
    provider.names = false;
    await leave(phone);
});

/* Log in at front-end 1 as a browser would, without the cost of one. edit may change each URL.
 * Returns a function that calls an operation as that user, or the code of the failure. */
async function sessionByHttp(name, edit = (url) => url) {
    const cookies = new Map();
    const request = async (url, options) => {
        const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
        const headers = { cookie, origin: url.origin };
        const response = await fetch(url, { ...options, headers, redirect: 'manual' });
        for (const line of response.headers.getSetCookie())
            cookies.set(...line.match(/^([^=]*)=([^;]*)/).slice(1));
        return response;
    };
    let url = new URL('v1/oidc/login', pages.cluster.url(1));
    for (let redirects = 0; !url.hash; redirects++) {
        assert.ok(redirects < 12, 'the redirects end');
        const form = url.pathname.startsWith('/interaction/');
        const response = await request(url, form ? { method: 'POST', body: `login=${name}` } : {});
        url = new URL(edit(response.headers.get('location')), url);
    }
    if (url.hash !== '#signin=in') return url.hash;
    return async (op, fields = {}) => {
        const body = JSON.stringify(fields);
        return (await request(new URL(`/v1/${op}`, url), { method: 'POST', body })).json();
    };
}

/* The same, but it returns the user's role instead of the function. */
async function logInByHttp(name, edit) {
    const call = await sessionByHttp(name, edit);
    return typeof call === 'string' ? call : ((await call('me.get')).rank ?? 'member');
}

const frontLog = () => readFile(pages.cluster.path('chatd-1.log'), 'utf8');

test('a provider may sign with EdDSA, and may sign its userinfo responses', async () => {
    const metadata = {
        id_token_signed_response_alg: 'EdDSA',
        userinfo_signed_response_alg: 'EdDSA',
    };
    provider.renew('edwards', { keyType: 'ed25519', groupsScope: true, metadata });
    await connect(1);
    assert.equal(await logInByHttp('boss'), 'admin'); // Only userinfo has the groups.
    assert.equal(await logInByHttp('zoe'), 'member');
});

test('while userinfo is down, users log in with the roles that they had', async (t) => {
    t.after(() => (provider.userinfoStatus = 200));
    provider.userinfoStatus = 503;
    assert.equal(await logInByHttp('boss'), 'admin');
    assert.equal(await logInByHttp('zoe'), 'member');
    assert.equal(await logInByHttp('newcomer'), '#signin=away', 'they might have an account');
    assert.match(await frontLog(), /despite a problem.*status 503/);
    provider.userinfoStatus = 401; // A user could provoke this, so it must not preserve a role.
    assert.equal(await logInByHttp('boss'), 'guest');
});

test('a user whose first login had no profile gets their name later', async (t) => {
    const bare = t.mock.method(provider, 'claimsOf', (sub) => ({ sub, groups: ['guests'] }));
    assert.equal((await (await sessionByHttp('newcomer'))('me.get')).name, 'newcomer');
    bare.mock.restore();
    const call = await sessionByHttp('newcomer');
    assert.equal((await call('me.get')).name, 'Newcomer at work');
    assert.match(await pages.cluster.parley('user', 'list', 'Newcomer'), /Newcomer at work/);
});

test('without userinfo, the roles in an ID token can only demote a user', async (t) => {
    const usual = provider.claimsOf.bind(provider);
    t.mock.method(provider, 'claimsOf', (id) => ({
        ...usual(id),
        roles: ['staff'],
        groups: [id === 'boss' ? 'admins' : 'guests'],
    }));
    assert.equal(await logInByHttp('gus'), 'guest');
    assert.equal(await logInByHttp('boss'), 'admin');
    t.after(() => (provider.userinfoStatus = 200));
    provider.userinfoStatus = 503;
    const call = await sessionByHttp('gus');
    assert.equal((await call('me.get')).rank, 'guest');
    assert.equal((await call('push.get')).to, 'gus@example.org', 'the address stays too');
    assert.equal(await logInByHttp('boss'), 'member');
});

test('a guest cannot become a member by removing the groups scope', async (t) => {
    const usual = provider.claimsOf.bind(provider);
    t.mock.method(provider, 'claimsOf', (id) => ({ ...usual(id), groups: ['guests'] }));
    const withoutGroups = (url) => url.replace(/(%20|\+)groups/, '');
    assert.equal(await logInByHttp('gil', withoutGroups), 'guest');

    // RFC 6749 lets a provider leave out the scopes if it has granted those that were requested.
    const omitScope = (ctx) => delete ctx.body.scope;
    provider.oidc.on('grant.success', omitScope);
    t.after(() => provider.oidc.off('grant.success', omitScope));
    assert.equal(await logInByHttp('gil', withoutGroups), 'guest');
    provider.claimsOf.mock.restore();
    assert.equal(await logInByHttp('zoe'), 'member');
});

test("the provider's groups bring channels, also where they decide no role", async (t) => {
    const { cluster } = pages;
    const secret = await cluster.file('oidc.secret', `${provider.secret}\n`);
    const settings = ['--oidc', provider.issuer, '--oidc-client', provider.client];
    provider.renew('teams', { groupsScope: true, idClaims: ['name'] });
    await cluster.stopFront(1);
    await cluster.startFront(1, [...settings, '--oidc-secret', secret]);
    const { c } = await cluster.user('founder').ask('chat.new', { key: 'sales', title: 'sales' });
    await cluster.parley('usergroup', 'create', 'sellers', '--oidc', 'Sales');
    await cluster.parley('usergroup', 'link', 'sellers', 'sales');
    const usual = provider.claimsOf.bind(provider);
    let groups = ['Sales'];
    t.mock.method(provider, 'claimsOf', (id) => ({ ...usual(id), groups }));
    t.after(() => (provider.userinfoStatus = 200));
    const role = async () => (await (await sessionByHttp('sam'))('chat.get', { c })).role;

    assert.equal(await role(), 'member');
    groups = undefined; // Providers leave out an empty claim.
    for (provider.userinfoStatus of [503, 429]) assert.equal(await role(), 'member');
    provider.userinfoStatus = 200;
    assert.equal(await role(), undefined);
});

test('a client that may not request the groups scope logs in without it', async () => {
    const renew = (scope) => provider.renew(scope, { groupsScope: true, metadata: { scope } });
    renew('openid email');
    await connect(1);
    assert.equal(await logInByHttp('zoe'), '#signin=odd', 'the second refusal is final');
    assert.match(await frontLog(), /invalid_scope: requested scope is not allowed/);
    renew('openid email profile');
    await connect(1);
    assert.equal(await logInByHttp('ida'), 'guest'); // This provider then sends no groups.
    provider.renew('third');
});

test('concurrent first logins share one discovery request', async (t) => {
    await connect(1);
    const { mock } = t.mock.method(provider, 'answer');
    const logIn = () => fetch(`${pages.cluster.url(1)}v1/oidc/login`, { redirect: 'manual' });
    for (const { headers } of await Promise.all(Array.from({ length: 16 }, logIn)))
        assert.ok(headers.get('location').startsWith(provider.issuer));
    const urls = mock.calls.map((call) => call.arguments[0].url);
    assert.equal(urls.filter((url) => url.startsWith('/.well-known/')).length, 1);
});

test('no request to the provider reuses a connection, which may have died silently', async (t) => {
    await connect(1);
    const { mock } = t.mock.method(provider, 'answer');
    await fetch(`${pages.cluster.url(1)}v1/oidc/login`, { redirect: 'manual' });
    const requests = mock.calls.map((call) => call.arguments[0]);
    const ours = requests.filter(({ headers }) => headers['user-agent'] === 'parley');
    assert.ok(ours.length >= 2, 'the discovery document and the keys');
    assert.equal(new Set(ours.map(({ socket }) => socket)).size, ours.length);
});

/* Method: a front-end has 64 places for each of its two workers; the provider is slow. */
test('strangers at one address keep nobody else out', async () => {
    await connect(1, provider.secret, '--proxy', '127.0.0.1', '--workers', 2);
    const go = (path, address, cookie = '') =>
        fetch(`${pages.cluster.url(1)}v1/oidc/${path}`, {
            redirect: 'manual',
            headers: { 'x-forwarded-for': address, cookie },
        });
    const sent = await go('login', '192.0.2.1');
    const state = new URL(sent.headers.get('location')).searchParams.get('state');
    const [trip] = sent.headers.get('set-cookie').split(';');
    let release;
    provider.held = new Promise((resolve) => (release = resolve));
    let answered = 0;
    const full = new Promise((resolve) => {
        const stranger = async () => {
            await go(`back?state=${state}&code=x`, '192.0.2.1', trip);
            if (++answered === 200 - 2 * 64) resolve();
        };
        for (let i = 0; i < 200; i++) stranger();
    });
    await full;
    const people = ['198.51.100.1', '198.51.100.2', '198.51.100.3', '198.51.100.4'];
    const tries = people.map((address) => go('login', address));
    release();
    for (const answer of await Promise.all(tries))
        assert.ok(answer.headers.get('location').startsWith(provider.issuer));
});

test('while the provider is away people stay in, and newcomers are told', async () => {
    const zoe = await arrive('zoe');
    await online(zoe);
    // The page is still loading scripts, and would log an error if the restart cut one off.
    await zoe.goto(`${pages.cluster.url(1)}healthz`);
    await provider.goAway();
    await connect(1);
    await zoe.goto(pages.cluster.url(1));
    await online(zoe);
    const ben = await pages.newcomer(pages.cluster.url(1), WIDTH);
    await companyButton(ben).click();
    await ben.getByText('is not responding').waitFor();
    await provider.comeBack();
    await ben.context().close();
    await zoe.context().close();
});

test('a wrong secret is told apart from all else', async () => {
    await connect(1, 'another one');
    const zoe = await arrive('zoe');
    await zoe.getByText('rejected this server').waitFor();
    assert.deepEqual(pages.complaints, []);
});
