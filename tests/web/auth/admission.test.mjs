/* tests/web/auth/admission.test.mjs -- a verified email address identifies a person: who gets which
 * account at a first single sign-on, and who sees addresses. The provider and the mail server are
 * real. The tests run in order, as an operator would set things up. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { after, before, test } from 'node:test';

import { Cluster } from '../../lib/cluster.mjs';
import { PARLEY, run } from '../../lib/environment.mjs';
import { until } from '../../lib/until.mjs';
import { appCodes } from '../lib/authenticator_app.mjs';
import { Mailbox } from '../lib/mailbox.mjs';
import { IdentityProvider } from '../lib/provider.mjs';

const password = 'correct horse';
const IMPORTED = ['ana', 'boss', 'cleo', 'dan', 'erin', 'fay', 'gone'].map(
    (name) => `${name}@example.org`,
);
let cluster, mailbox, provider, settings;
let claims = {}; // They replace the provider's usual ones.

/** The mail server's error codes, by the sender's or the recipient's address. @type {Record<string, number>} */
let refusals = {};

function onRcptTo({ address }, _, done) {
    done(
        refusals[address] &&
            Object.assign(new Error('not now'), { responseCode: refusals[address] }),
    );
}
const onMailFrom = onRcptTo;

async function configure(...more) {
    if (settings) await cluster.stopFront(1);
    settings = [
        ...['--oidc', provider.issuer, '--oidc-client', provider.client],
        ...['--oidc-secret', await cluster.file('oidc.secret', provider.secret)],
        ...['--mail', `smtp://127.0.0.1:${mailbox.port}`, '--mail-from', 'chat@example.org'],
    ];
    await cluster.startFront(1, [...settings, ...more]);
}

before(async () => {
    [cluster, mailbox] = [
        await Cluster.start({ partitions: 2 }),
        await Mailbox.open({ onMailFrom, onRcptTo }),
    ];
    provider = await IdentityProvider.start([cluster.url(1), cluster.url(1)]);
    const usual = provider.claimsOf.bind(provider);
    provider.claimsOf = (id) => ({ ...usual(id), ...claims });
    await configure();
    const users = [...IMPORTED, 'pat@partner.test', 'wes@partner.test'].map((email) => ({
        type: 'user',
        user: { username: email.split('@')[0], email },
    }));
    const lines = [{ type: 'version', version: 1 }, ...users].map((line) => JSON.stringify(line));
    await cluster.parley('import', await cluster.file('export.jsonl', `${lines.join('\n')}\n`));
});

after(async () => {
    await provider?.goAway();
    await cluster?.stop().finally(() => mailbox.close());
});

const json = async (...words) => JSON.parse(await cluster.parley(...words, '--json'));
const idOf = async (login) => (await json('user', 'show', login)).user;
const logged = (pattern) => until(`${pattern} in the log`, () => pattern.test(cluster.log));

const welcome = async (user, again) =>
    (await cluster.user('chief').ask('user.welcome', { user, again })).result;

async function codeMailedTo(address, kind) {
    const find = () =>
        mailbox.mails.findLast(({ to, text }) => to === address && text.includes(`#${kind}=`));
    return new RegExp(`#${kind}=(\\S+)`).exec(
        (await until(`an email to ${address}`, find)).text,
    )[1];
}

async function join(login, name = 'A colleague') {
    return cluster
        .visitor()
        .signIn('join', { code: await cluster.invite(), name, login, password });
}

/* Returns the logged-in user, or the code of the refusal. `prepare` is for /v1/oidc/prepare. */
async function arrive(subject, theirs = {}, prepare) {
    const jar = new Map();
    const visit = async (url, options) => {
        const headers = { cookie: [...jar.values()].join('; ') };
        const reply = await fetch(url, { redirect: 'manual', headers, ...options });
        for (const line of reply.headers.getSetCookie())
            jar.set(line.split('=')[0], line.split(';')[0]);
        return { text: await reply.text(), ok: reply.ok, next: reply.headers.get('location') };
    };
    claims = theirs;
    let url = new URL(`v1/oidc/login${prepare ? '?link=1' : ''}`, cluster.url(1));
    if (prepare) {
        const reply = await visit(new URL('prepare', url), {
            method: 'POST',
            body: JSON.stringify(prepare),
        });
        if (!reply.ok) return JSON.parse(reply.text).t;
    }
    for (let hops = 0; !url.hash && hops < 12; hops++) {
        const form = url.pathname.startsWith('/interaction/') && {
            method: 'POST',
            body: `login=${subject}`,
        };
        url = new URL((await visit(url, form)).next, url);
    }
    if (!jar.has('parley')) return url.hash.replace('#signin=', '');
    const user = Object.assign(cluster.visitor(), { cookie: jar.get('parley') });
    const { u, rank } = await user.ask('me.get');
    return Object.assign(user, { id: u, rank: rank ?? 'member' });
}

async function doctor() {
    const lines = settings.flatMap((word, i) =>
        i % 2 ? [] : `${word.slice(2)} = ${settings[i + 1]}`,
    );
    const config = await cluster.file(
        'doctor.ini',
        [
            '[chatd]',
            'listen = 127.0.0.1:1',
            `origin = ${cluster.origin()}`,
            ...lines,
            `nodes = ${cluster.nodeAddresses}`,
            'cluster-tls = off',
            '',
        ].join('\n'),
    );
    return (await run(PARLEY, ['doctor', 'oidc', '--config', config])).stdout;
}

test('by default no rule admits anyone, and the log and the doctor say what to set', async () => {
    assert.equal(await arrive('newcomer'), 'stranger');
    await logged(/no rule admits the subject newcomer.*org profile --domains.*oidc-users/);
    assert.match(await doctor(), /warning.*org profile --domains.*oidc-users/s);
    assert.equal(await arrive('ana'), 'unlinked', 'no domain is trusted yet');
    await cluster.parley('user', 'role', 'chief', 'admin');
    await assert.rejects(welcome(await idOf('ana@example.org')), /email domains first/);
});

test('a verified address in one of the domains admits a person, and nothing similar does', async () => {
    await assert.rejects(
        cluster.parley('org', 'profile', '--domains', '@example.org'),
        /expected email domains/,
    );
    await cluster.parley('org', 'profile', '--domains', 'Example.ORG, bücher.test');
    assert.match(await doctor(), /verified addresses in example.org,xn--bcher-kva.test/);
    for (const email of [
        'x@other.test',
        'x@sub.example.org',
        'x@notexample.org',
        'x@example.org.test',
    ])
        assert.equal(await arrive('outsider', { email }), 'stranger', email);
    for (const email_verified of [false, undefined])
        assert.equal(await arrive('newcomer', { email_verified }), 'stranger');
    assert.equal(
        await arrive('x', { email: 'ana@example.org', email_verified: false }),
        'stranger',
    );
    assert.equal((await arrive('newcomer')).rank, 'member');
    assert.equal((await arrive('reader', { email: 'reader@bücher.test' })).rank, 'member');
});

test('a welcome email says how its user logs in, and is sent once', async () => {
    const chief = cluster.user('chief');
    const [ana, wes] = [await idOf('ana@example.org'), await idOf('wes@partner.test')];
    const mailsTo = (address) => mailbox.mails.filter(({ to }) => to === address);
    const listed = async (filter) => (await chief.ask('admin.users', { filter })).users;
    const results = await Promise.all([1, 2, 3].map(() => welcome(ana)));
    assert.deepEqual(results.sort(), ['already_sent', 'already_sent', 'sent']);
    const [{ text }, ...copies] = mailsTo('ana@example.org');
    assert.ok(text.includes(cluster.origin()) && text.includes('single sign-on'), text);
    assert.deepEqual([text.includes('#reset='), copies], [false, []]);

    for (const [address, code, t] of [
        ['wes@partner.test', 550, 'FIELD'],
        ['wes@partner.test', 421, 'RATE'],
        ['wes@partner.test', 450, 'RATE'],
        ['chat@example.org', 451, 'RATE'],
        ['chat@example.org', 550, 'OP'],
    ]) {
        refusals = { [address]: code };
        await assert.rejects(welcome(wes), { t, msg: new RegExp(`not sent.*${code}`) });
    }
    refusals = {};
    // Five undelivered links would use up the account's limit.
    await cluster.visitor().ask('forgot', { login: 'wes@partner.test' });
    await codeMailedTo('wes@partner.test', 'reset');
    assert.equal(await welcome(wes), 'sent', 'a failed email does not count');
    assert.equal(await welcome(wes, true), 'sent');
    await cluster.parley('user', 'set-login', wes, 'west@partner.test', '--confirmed');
    assert.equal(await welcome(wes), 'sent', 'a corrected address gets its own');
    const emailed = (await listed('never_logged_in')).filter(({ welcomed }) => welcomed);
    assert.deepEqual(
        emailed.map(({ u }) => u),
        [ana, wes],
    );
    const code = await codeMailedTo('west@partner.test', 'reset');
    assert.equal((await cluster.visitor().ask('reset', { code })).first, true);
    const browser = await cluster.visitor().signIn('reset', { code, password });
    const later = await cluster.user('chief').ask('user.reset', { user: wes });
    assert.equal((await cluster.visitor().ask('reset', { code: later.code })).first, undefined);
    await Object.assign(browser, { page: cluster.origin() }).connect();
    assert.equal(await welcome(wes, true), 'logged_in');
    browser.close();

    const { user: nobody } = await json('user', 'add', 'No Address', '--url', cluster.origin());
    assert.equal(await welcome(nobody), 'no_address');
    assert.deepEqual(
        (await listed('no_address')).map(({ u }) => u),
        [nobody],
    );
    await cluster.parley('user', 'deactivate', nobody);
    assert.equal(await welcome(nobody), 'deactivated');
    assert.ok(!(await listed('never_logged_in')).some(({ u }) => [wes, nobody].includes(u)));
    const { u: bot } = await chief.ask('bot.add', { name: 'Helper' });
    assert.equal(await chief.status('user.welcome', { user: bot }), 422);
    assert.equal(await cluster.user('member').status('user.welcome', { user: ana }), 403);
    const { acts } = await chief.ask('audit', { action: 'user.welcome', user: ana });
    assert.deepEqual(
        acts.map(({ by }) => by),
        ['chief'],
    );
});

test('the first login claims the imported account, and only the first', async () => {
    const id = await idOf('ana@example.org');
    for (const verb of ['deactivate', 'activate']) await cluster.parley('user', verb, id);
    const tabs = await Promise.all([1, 2].map(() => arrive('ana', { email: 'Ana@example.org' })));
    assert.deepEqual(
        tabs.map((tab) => tab.id),
        [id, id],
    );
    assert.equal(await arrive('successor', { email: 'ana@example.org' }), 'unlinked');
    assert.equal(await arrive('successor', { email: 'newcomer@example.org' }), 'unlinked');
    assert.match(await cluster.parley('audit', '--user', id), /linked their single sign-on/);
});

test('any other account with the address stops the login', async () => {
    const accounts = async () => (await cluster.parley('user', 'list')).split('\n').length;
    const squatter = await join('sam@example.org');
    const [, code] = /#reset=(\S+)/.exec(
        await cluster.parley('user', 'reset', 'cleo@example.org', '--url', cluster.origin()),
    );
    await cluster.visitor().signIn('reset', { code, password });
    await cluster.parley('user', 'role', await idOf('boss@example.org'), 'admin');
    await cluster.parley('user', 'deactivate', 'gone@example.org');
    const count = await accounts();
    for (const name of ['sam', 'cleo', 'boss']) assert.equal(await arrive(name), 'unlinked', name);
    assert.equal(await arrive('pat', { email: 'pat@partner.test' }), 'unlinked');
    assert.equal(await arrive('gone'), 'off');
    provider.userinfoStatus = 503;
    assert.equal(await arrive('dan'), 'away', 'the address is unknown');
    provider.userinfoStatus = 200;
    assert.equal(await accounts(), count);

    await cluster.parley('user', 'deactivate', squatter.id);
    assert.notEqual((await arrive('sam')).id ?? squatter.id, squatter.id);
    const erased = await idOf('erin@example.org');
    await cluster.parley('user', 'erase', '--yes', erased);
    assert.notEqual((await arrive('erin')).id ?? erased, erased);
});

test('an emailed link and the second factor link an account, but set no password', async () => {
    const login = 'cleo@example.org';
    const cleo = await cluster.visitor().signIn('login', { login, password });
    await cluster.visitor().ask('forgot', { login, link: true });
    const forwarded = await codeMailedTo(login, 'link');
    assert.equal(await arrive('victim', {}, { link: forwarded }), 'late');
    mailbox.mails.length = 0;
    const { secret } = await cleo.ask('factor');
    const [first, otp] = appCodes(secret);
    await cleo.ask('factor/enable', { secret, otp: first, old: password });
    await cluster.visitor().ask('forgot', { login, link: true });
    const link = await codeMailedTo(login, 'link');
    assert.equal(await cluster.visitor().status('reset', { code: link }), 410);
    const [, reset] = /#reset=(\S+)/.exec(
        await cluster.parley('user', 'reset', login, '--url', cluster.origin()),
    );
    assert.equal(await arrive('cleo', {}, { link: reset, otp }), 'RESET');
    assert.equal(await arrive('cleo', {}, { link }), 'OTP');
    assert.equal((await arrive('cleo', {}, { link, otp })).id, cleo.id);
    assert.equal(await arrive('thief', {}, { link }), 'RESET');
    assert.equal((await arrive('cleo')).id, cleo.id);
});

test('a group in oidc-users takes the place of the domains, and accounts go on working', async () => {
    await configure('--oidc-users', 'chat', '--oidc-guests', 'contractors');
    const entra = { email_verified: undefined, groups: ['chat'] };
    assert.equal(await arrive('nick'), 'stranger');
    assert.equal((await arrive('nick', entra)).rank, 'member');
    assert.equal(await arrive('dan', entra), 'unlinked', 'an unverified address claims nothing');
    assert.equal(
        (await arrive('con', { email: 'con@other.test', groups: ['contractors'] })).rank,
        'guest',
    );
    assert.equal((await arrive('newcomer')).rank, 'member');
});

test('an invitation admits one person, with its role', async () => {
    const ana = await arrive('ana');
    const { c } = await ana.ask('chat.new', { key: 'k', title: 'Project' });
    const invitation = await cluster.invite('--guest', '--channel', c);
    const theirs = { email: 'vic@other.test' };
    const vic = await arrive('vic', theirs, { invitation });
    assert.equal(vic.rank, 'guest');
    assert.equal((await vic.ask('chat.get', { c })).role, 'member');
    assert.equal((await arrive('vic', theirs)).rank, 'guest', 'although not in oidc-guests');
    assert.equal(await arrive('wes', { email: 'wes@other.test' }, { invitation }), 'INVITE');
});

test('members and bots see verified addresses, and guests and applications do not', async () => {
    const hire = await join('hire@example.org');
    await join('impostor', 'reader@bücher.test');
    const [ana, guest] = [await arrive('ana'), await arrive('vic', { email: 'vic@other.test' })];
    const { token } = await json('bot', 'add', 'CI');
    const bot = Object.assign(cluster.visitor(), { token });
    const { WebClient } = createRequire(new URL('../', import.meta.url))('@slack/web-api');
    const slack = new WebClient(token, { slackApiUrl: `${cluster.origin()}/hooks/api/` });
    const find = async (user, q) => (await user.ask('user.find', { q })).users.map(({ u }) => u);
    const seenBy = async (user, { id }) =>
        (await user.ask('user.get', { user: id, email: true })).email;

    assert.deepEqual(
        [await find(bot, 'hire@example.org'), await seenBy(ana, hire)],
        [[], undefined],
    );
    await assert.rejects(bot.ask('chat.direct', { to: 'hire@example.org' }), /no user matches/);
    await assert.rejects(
        slack.users.lookupByEmail({ email: 'hire@example.org' }),
        /users_not_found/,
    );
    await hire.ask('confirm', { code: await codeMailedTo('hire@example.org', 'confirm') });
    assert.equal(await seenBy(ana, hire), 'hire@example.org');
    assert.equal((await bot.ask('chat.direct', { to: 'Hire@example.org' })).user, hire.id);
    const { user } = await slack.users.lookupByEmail({ email: 'hire@example.org' });
    assert.deepEqual([user.id, user.profile.email], [hire.id, 'hire@example.org']);
    const poster = await json('bot', 'add', 'Poster', '--scope', 'post');
    const limited = { email: 'hire@example.org', token: poster.token };
    await assert.rejects(slack.users.lookupByEmail(limited), /invalid_auth/);
    const reader = await arrive('reader', { email: 'reader@bücher.test' });
    assert.deepEqual(await find(bot, 'reader@bücher.test'), [reader.id]);
    await arrive('reader', { email: 'renamed@example.org' });
    assert.deepEqual(
        [await find(bot, 'reader@bücher.test'), await find(bot, 'renamed@example.org')],
        [[], [reader.id]],
    );
    assert.deepEqual(await find(bot, 'gone@example.org'), []);

    const expectHidden = async (viewer) => {
        assert.deepEqual(
            [await seenBy(viewer, ana), await find(viewer, 'ana@example.org')],
            [undefined, []],
        );
        const direct = await viewer.ask('chat.direct', { to: 'ana@example.org' }).catch(() => ({}));
        assert.notEqual(direct.user, ana.id);
    };
    for (const viewer of [guest, cluster.user('shopper')]) await expectHidden(viewer);
    await cluster.parley('org', 'addresses', 'hidden');
    for (const viewer of [hire, bot]) await expectHidden(viewer);
    await assert.rejects(slack.users.lookupByEmail({ email: 'ana@example.org' }), /missing_scope/);
});
