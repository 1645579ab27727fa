/* tests/model/ops/accounts.mjs -- signing in, passwords, reset links and email addresses. */
import { ifChanged, loginOf, resetOf } from '../audit_log.mjs';
import { revocationsApply, revoke } from '../barriers.mjs';
import { FRONTS } from '../deployment.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { mayRefuse, needsOrgAdmin, refuse } from '../rules.mjs';
import { addClient, addTokenClient } from './connections.mjs';

const MAX_CLIENTS = 3; // Valid ones, per user.
const MAX_LINKS = 3; // Outstanding ones, per user; the server drops the oldest of more than five.
const MAX_SSO_USERS = 3;

export const hasAccount = (user) => user.kind === 'account' || user.kind === 'sso';
export const browsers = (user) => user.clients.filter((client) => client.cookie);
/* A logout or a reset holds back scheduled messages, and the model has no chat for the notices. */
export const schedulesNothing = ({ timers }) => ![...timers.values()].some(({ c }) => c);
const isAccount = (user) => user.kind === 'account';
const validCount = (user) => user.clients.filter((client) => !client.revoked).length;
export const cookieOf = (headers) => headers['set-cookie'].at(-1).split(';')[0];

export function endLinks(t, user, why) {
    for (const link of t.world.links) if (link.user === user) link.ended ??= why;
    for (const invitation of ['deactivated', 'erased'].includes(why) ? t.world.invitations : [])
        if (invitation.maker === user && !user.active) invitation.ended ??= why;
}

/* Deactivation ends all credentials for good, so a user who comes back needs a new one. */
export async function setDeactivated(t, user, deactivated, logsIn = true) {
    const returns = user.deactivated && !deactivated;
    user.deactivated = deactivated;
    if (deactivated) {
        user.tokensFrom = (Math.floor(Date.now() / 1000) + 1) * 1000;
        endLinks(t, user, 'deactivated');
        revoke(t, user.clients, 'deactivated');
    } else {
        revocationsApply(t);
        // The provider has not confirmed a deactivated account, so its access may have lapsed.
        if (returns && user.kind === 'sso') await t.do('single sign-on', { user });
        if (returns && logsIn) await addTokenClient(t, user);
    }
}

/* Sends a request that needs no credentials and returns a cookie. */
export async function signIn(t, op, fields, rules, options) {
    let cookie;
    const onReply = ({ code, headers }) => code === 200 && (cookie = cookieOf(headers));
    const ok = await t.request(null, op, fields, rules, { onReply, ...options });
    return ok && { ...ok, cookie };
}

/* Gives the user a new login, which is an email address with a mailbox. */
export function assignLogin(t, user, login) {
    Object.assign(user, { login, confirmed: false });
    const entitled = () => user.active && user.login === login && user.digests;
    const mailbox = { user, entitled, mails: [] };
    t.deployment.receivers.mailboxes.set(login, mailbox);
    t.watchdog.register(mailbox);
}

/* Follows the redirects between a front-end and the provider, as a browser does. With the cookies
 * of a session, it links that session's account. */
export async function visitProvider(t, name, cookies = []) {
    const jar = new Map(cookies.map((cookie) => [cookie.split('=')[0], cookie]));
    let url = new URL(`${t.deployment.origin(t.random.pick(FRONTS))}/v1/oidc/login?page=/`);
    if (cookies.length > 0) url.searchParams.set('link', '1');
    for (let hops = 0; !url.hash && hops < 10; hops++) {
        const form = url.pathname.startsWith('/interaction/') && {
            method: 'POST',
            body: `login=${name}`,
        };
        const headers = { Cookie: [...jar.values()].join('; ') };
        const reply = await fetch(url, { redirect: 'manual', headers, ...form });
        await reply.text();
        if (reply.status < 400) t.deployment.served(url.pathname);
        for (const line of reply.headers.getSetCookie())
            jar.set(line.split('=')[0], line.split(';')[0]);
        url = new URL(reply.headers.get('location'), url);
    }
    t.log(`${name} signs in with the provider -> ${url.hash}`);
    return { result: url.hash, cookie: jar.get('parley') };
}

async function nextCode(t, user, kind, send) {
    const { mails } = t.deployment.receivers.mailboxes.get(user.login);
    const before = mails.length;
    if (!(await send())) return undefined;
    let code;
    await t.eventually(() => {
        code = new RegExp(`#${kind}=(\\S+)`).exec(mails.slice(before).join('\n'))?.[1];
        expect(code, `no email with a ${kind} link`, user.id);
    });
    return code;
}

const hasRoomForLink = (t, user) =>
    t.world.links.filter((link) => link.user === user && !link.ended).length < MAX_LINKS;

function addLink(t, user, code, maker = null) {
    t.world.links.push({ user, code, maker, ended: null });
    t.choose.focus.user = maker ?? user;
}

function linkRules(link) {
    const { user, maker, ended } = link;
    const suspended = maker && !(maker.active && maker.isAdmin);
    // Whether a link works again when its maker is reinstated is left open.
    link.doubtful ||= suspended;
    return [
        refuse(410, ended, `the link has ended: ${ended}`),
        refuse(410, !user.active, 'the account is deactivated'),
        refuse(410, suspended, 'its maker is no longer an administrator'),
        mayRefuse(410, link.doubtful || (maker && user.isAdmin), 'it may have ended'),
    ];
}

export default {
    /* Gives a user another device, mostly one who has none left. */
    'sign in': {
        weight: 3,
        async run(t) {
            const people = t.choose.actors.filter((user) => !user.isProgram && user.kind !== 'sso');
            const locked = people.filter((user) => !user.erased && validCount(user) === 0);
            const user = t.random.prefer(0.9, locked, people);
            if (validCount(user) >= MAX_CLIENTS) return;
            // An application's token may also name the id of an account.
            if (user.kind === 'token' || t.random.chance(0.4)) {
                if (user.active) await addTokenClient(t, user);
                return;
            }
            const wrong = t.random.chance(0.2) && !user.mistyped;
            user.mistyped ||= wrong || !user.active;
            if (!user.active && user.triedInactive) return;
            user.triedInactive ||= !user.active;
            const password = wrong ? (user.oldPassword ?? 'a wrong password') : user.password;
            const rules = [
                refuse(401, wrong, 'wrong password'),
                refuse([401, 403], !user.active, 'deactivated'),
            ];
            const ok = await signIn(t, 'login', { login: user.login, password }, rules, {
                audit: loginOf(user),
            });
            if (ok) await addClient(t, user, { cookie: ok.cookie });
        },
    },

    'single sign-on': {
        weight: 0.5,
        async run(t, { user }) {
            const known = t.world.users.filter(({ kind, erased }) => kind === 'sso' && !erased);
            if (user === undefined)
                user =
                    known.length < MAX_SSO_USERS && t.random.chance(0.3)
                        ? null
                        : t.random.pick(known);
            if (user && validCount(user) >= MAX_CLIENTS) return user;
            const name = user?.name ?? t.name('sso');
            const { result, cookie } = await visitProvider(t, name);
            expectEqual(
                result,
                user?.deactivated ? '#signin=off' : '#signin=in',
                'single sign-on fails',
                name,
            );
            if (user?.deactivated) return user;
            const [, id] = /=(\w+)\./.exec(cookie);
            t.auditLog.expect(...(user ? loginOf(user) : [{ what: 'user.join', by: id }]));
            user ??= t.world.addUser('sso', id, name);
            // The provider vouches for this address, so it gets the notice of a password reset.
            const mailbox = { user, entitled: () => false, mails: [] };
            t.deployment.receivers.mailboxes.set(`${name}@example.org`, mailbox);
            await addClient(t, user, { cookie });
            return user;
        },
    },

    'me.password': {
        weight: 1,
        async run(t, { user = t.choose.actor(isAccount), client = t.client(user), wrong }) {
            if (client.cookie && !schedulesNothing(user)) return;
            wrong ??= t.random.chance(0.15) && !user.mistyped;
            user.mistyped ||= wrong;
            const fields = {
                old: wrong ? 'a wrong password' : user.password,
                new: t.name('a password '),
            };
            if (!isAccount(user) || t.random.chance(0.3))
                fields.login = `${t.name('login')}@example.org`;
            const rules = [
                refuse(403, !client.cookie, "an application's token"),
                refuse(403, !isAccount(user), 'no password account'),
                refuse(403, wrong, 'wrong password'),
            ];
            const foreign = user.passkeys.filter(
                (each) => !each.dropped && each.addedBy !== client && each !== client.passkey,
            );
            const audit = [ifChanged(foreign.length > 0, 'passkey.remove')];
            if (!(await t.request(client, 'me.password', fields, rules, { once: true, audit })))
                return;
            for (const passkey of foreign) passkey.dropped = true;
            Object.assign(user, { oldPassword: user.password, password: fields.new });
            if (fields.login) assignLogin(t, user, fields.login);
            endLinks(t, user, 'new password');
            revoke(
                t,
                browsers(user).filter((other) => other !== client),
                'new password',
            );
        },
    },

    'user.reset': {
        weight: 1.5,
        async run(t, { user = t.choose.orgAdmin(), other }) {
            other ??= t.choose.subject(t.random.chance(0.8) ? isAccount : undefined);
            if (!hasRoomForLink(t, other)) return;
            const rules = needsOrgAdmin(
                user,
                refuse(403, !hasAccount(other) || !other.active, 'no active account'),
                refuse(403, other.isAdmin, 'an administrator'),
            );
            const ok = await t.request(user, 'user.reset', { user: other.id }, rules, {
                once: true,
            });
            if (ok) addLink(t, other, ok.code, user);
        },
    },

    /* Anyone can sign up with an address, so an unconfirmed one never gets the email. */
    'user.welcome': {
        weight: 0.2,
        async run(t, { user = t.choose.orgAdmin(), other }) {
            other ??= t.choose.subject((each) => isAccount(each) && !each.confirmed);
            if (!other) return;
            const rules = needsOrgAdmin(user, refuse(422, other.erased, 'erased'));
            const ok = await t.request(user, 'user.welcome', { user: other.id }, rules);
            expect(ok?.result !== 'sent', 'a welcome email to an unconfirmed address', other.id);
        },
    },

    'parley user reset': {
        weight: 0.5,
        async run(t, { user = t.choose.subject((each) => isAccount(each) && each.active) }) {
            if (!user || !hasRoomForLink(t, user)) return;
            const text = await t.operator('user', 'reset', user.id, '--url', t.deployment.origin());
            addLink(t, user, JSON.parse(text).code);
        },
    },

    'forgot password': {
        weight: 0.5,
        async run(
            t,
            { user = t.choose.subject((each) => isAccount(each) && each.active && each.confirmed) },
        ) {
            if (!user || user.forgot || !hasRoomForLink(t, user)) return;
            user.forgot = true; // The server limits these emails.
            const send = () => t.request(null, 'forgot', { login: user.login }, [], { once: true });
            const code = await nextCode(t, user, 'reset', send);
            if (code) addLink(t, user, code);
        },
    },

    'use a reset link': {
        weight: 2.5,
        async run(t, { link = t.random.pick(t.world.links.slice(-3)), look }) {
            if (!link) return;
            const { user, code } = link;
            const rules = linkRules(link);
            if (look || !isAccount(user) || !schedulesNothing(user) || t.random.chance(0.8)) {
                await t.request(null, 'reset', { code }, rules);
                return;
            }
            const password = t.name('a password ');
            rules.push(
                refuse(410, link.maker && user.isAdmin, 'the account is an administrator now'),
            );
            const ok = await signIn(t, 'reset', { code, password }, rules, {
                once: true,
                audit: resetOf(user),
            });
            if (!ok) return;
            Object.assign(user, { oldPassword: user.password, password });
            for (const passkey of user.passkeys) passkey.dropped = true;
            endLinks(t, user, 'a link was used');
            revoke(t, browsers(user), 'password reset');
            await addClient(t, user, { cookie: ok.cookie });
        },
    },

    /* Confirms the user's email address if necessary, and turns digests on. */
    'enable digests': {
        weight: 0.5,
        async run(t, { user = t.choose.actor(isAccount) }) {
            const client = isAccount(user) && browsers(user).findLast(({ valid }) => valid);
            if (!client || (!user.confirmed && user.askedToConfirm)) return;
            if (!user.confirmed) {
                user.askedToConfirm = true; // The server sends one such email a minute.
                const options = { once: true, front: client.front };
                const send = () => t.request(client, 'confirm', {}, [], options);
                const code = await nextCode(t, user, 'confirm', send);
                user.confirmed = Boolean(await t.request(client, 'confirm', { code }, [], options));
            }
            user.resubscribed = user.digests !== undefined;
            if (await t.request(client, 'push.set', { mail: true })) user.digests = true;
        },
    },
};
