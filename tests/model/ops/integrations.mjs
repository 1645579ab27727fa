/* tests/model/ops/integrations.mjs -- bots, webhooks, slash commands and link previews. */
import { chatSettles, revoke, revocationsApply, validClient } from '../barriers.mjs';
import { FRONTS } from '../deployment.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { markersIn } from '../reference.mjs';
import {
    mayRefuse,
    needsGroup,
    needsMember,
    needsOrgAdmin,
    needsRole,
    needsWriter,
    refuse,
} from '../rules.mjs';
import { addClient } from './connections.mjs';
import { latestEvents } from './exports.mjs';
import { compose, record, recordAnswer } from './messages.mjs';

const MAX_BOTS = 3;
const MAX_HOOKS = 3; // The limit applies to each kind.

const bots = (t) => t.world.users.filter(({ kind, removed }) => kind === 'bot' && !removed);
const hooks = (t) => t.world.users.filter(({ kind }) => kind === 'hook');
const isInstalled = (hook) => hook.chat.members.has(hook);
const hasRoom = (t, kind) =>
    hooks(t).filter((hook) => hook[kind] && isInstalled(hook)).length < MAX_HOOKS;
const commandsOf = (t, chat) => hooks(t).filter((hook) => hook.command && hook.chat === chat);

const isSuspended = ({ maker, chat }) =>
    Boolean(maker) && (maker.silenced || chat.banned.has(maker));

async function install(t, chat, id, fields) {
    const hook = Object.assign(
        t.world.addUser('hook', id, t.name('hook')),
        { chat, oldPaths: [] },
        fields,
    );
    const event = (await latestEvents(t, chat)).findLast(
        ({ k, b }) => k === 'join' && b.users.includes(id),
    );
    chat.add(hook, event.s);
    chatSettles(t, chat);
    return hook;
}

/* Records a message whose request returns no seq. */
async function recordPosted(t, chat, user, { b, markers }, store = record) {
    const event = (await latestEvents(t, chat)).find((ev) => ev.b?.text === b.text);
    expect(event, 'a message from an integration is not stored', `${markers}`);
    store(t, chat, { s: event.s, k: 'msg', user, b, markers });
}

function remove(t, bot) {
    bot.removed = true;
    for (const chat of t.world.groups.filter((each) => each.members.has(bot))) {
        if (chat.members.get(bot).role !== 'owner') chat.remove(bot);
        chatSettles(t, chat);
    }
    revocationsApply(t);
}

async function renewToken(t, bot, maker, token) {
    bot.maker = maker;
    revoke(t, bot.clients, 'a new bot token');
    await addClient(t, bot, { token });
}

/* Adopting a bot shows the adopter no message that they could not read anyway. */
async function withholdHistory(t, bot, adopter) {
    for (const chat of t.world.chats.filter(({ members }) => members.has(bot))) {
        const mayJoin = chat.isOpen && !chat.banned.has(adopter);
        const demoted = chat.holds(bot, 'admin') && !chat.holds(adopter, 'admin');
        if (
            chat.canRead(adopter, demoted ? 1 : chat.first(bot)) ||
            (mayJoin && chat.settings.history === 'all')
        )
            continue;
        const role = demoted ? 'member' : chat.role(bot);
        chat.remove(bot);
        if (chat.pair || mayJoin || chat.members.has(adopter))
            chat.add(bot, (await latestEvents(t, chat)).findLast(({ k }) => k === 'join').s, role);
        chatSettles(t, chat);
    }
}

const managesGroup = (t, user) =>
    !user.silenced && t.world.groups.some((chat) => chat.holds(user, 'admin'));

/* The model does not follow the suspension of outgoing webhooks and commands, so the new one is
 * removed in the same step. */
async function addAsAdministrator(t, op) {
    const user = t.choose.actor((each) => each.isAdmin && managesGroup(t, each));
    const own = t.world.groups.filter((chat) => chat.holds(user, 'admin'));
    const chat = t.random.prefer(0.8, own, t.world.groups);
    const rules = [
        ...needsOrgAdmin(user, ...mayMakeHook(chat, user)),
        refuse([403, 423], user.silenced, 'silenced'),
    ];
    const url = t.deployment.receivers.serve((body, reply) => reply.end());
    const fields = { c: chat.id, name: t.name('do'), url };
    const ok = await t.request(user, op, fields, rules, { once: true });
    if (!ok) return;
    const hook = await install(t, chat, ok.u, {});
    // The request may happen to use a revoked token.
    if (!(await t.request(user, 'bot.remove', { user: ok.u })))
        await t.operator('bot', 'remove', ok.u);
    remove(t, hook);
}

export default {
    'bot.add': {
        weight: 0.5,
        async run(t, { user = t.choose.orgAdmin(), most = MAX_BOTS }) {
            if (user.isAdmin && bots(t).length >= most) return null;
            const name = t.name('bot');
            const ok = await t.request(user, 'bot.add', { name }, needsOrgAdmin(user), {
                once: true,
            });
            if (!ok) return null;
            const bot = Object.assign(t.world.addUser('bot', ok.u, name), { maker: user });
            await addClient(t, bot, { token: ok.token });
            return bot;
        },
    },

    'bot.bind': {
        weight: 0.2,
        async run(t, { user = t.choose.orgAdmin(), chat = t.choose.group() }) {
            const bot =
                bots(t).find(({ maker, active }) => maker === user && active) ??
                (await t.do('bot.add', { user, most: Infinity }));
            if (!bot) return;
            const fields = { user: bot.id, name: 'ops', c: chat.id };
            await t.request(user, 'bot.bind', fields, needsOrgAdmin(user));
        },
    },

    'bot.remove': {
        weight: 0.4,
        async run(t, { user = t.choose.orgAdmin() }) {
            const bot = t.random.pick([...bots(t), ...hooks(t).filter(isInstalled)]);
            if (bot && (await t.request(user, 'bot.remove', { user: bot.id }, needsOrgAdmin(user))))
                remove(t, bot);
        },
    },

    'parley bot token': {
        weight: 0.3,
        async run(t, { bot = t.random.pick(bots(t)) }) {
            if (bot)
                await renewToken(
                    t,
                    bot,
                    null,
                    JSON.parse(await t.operator('bot', 'token', bot.id)).token,
                );
        },
    },

    'bot.adopt': {
        weight: 1.5,
        feature: 'bot.adopt',
        async run(t, { bot, user }) {
            const all = [...bots(t), ...hooks(t).filter((hook) => hook.path && isInstalled(hook))];
            const suspended = (each) => (each.chat ? isSuspended(each) : !each.active);
            bot ??= t.random.prefer(0.8, all.filter(suspended), all);
            if (!bot) return;
            const { chat } = bot;
            user ??= chat ? t.choose.actorIn(chat, 'admin') : t.choose.orgAdmin();
            const rules = chat
                ? [...mayMakeHook(chat, user), refuse(403, bot.command, "an operator's command")]
                : needsOrgAdmin(user, refuse(403, !suspended(bot), 'not suspended'));
            rules.push(refuse(423, user.silenced, 'silenced'));
            const ok = await t.request(user, 'bot.adopt', { user: bot.id, c: chat?.id }, rules, {
                once: true,
            });
            if (!ok) return;
            if (!chat) await withholdHistory(t, bot, user);
            if (!chat) return renewToken(t, bot, user, ok.token);
            bot.oldPaths.push(bot.path);
            Object.assign(bot, { maker: user, path: ok.path });
        },
    },

    'hook.new': {
        weight: 1,
        async run(t, { chat = t.choose.group(), user = t.choose.actorIn(chat, 'admin') }) {
            const rules = [
                ...mayMakeHook(chat, user),
                refuse([403, 423], user.silenced, 'silenced'),
            ];
            if (!hasRoom(t, 'maker') && !rules.some(Boolean)) return;
            const ok = await t.request(user, 'hook.new', { c: chat.id, name: 'Hook' }, rules, {
                once: true,
            });
            if (ok) await install(t, chat, ok.u, { maker: user, path: ok.path });
        },
    },

    'post to a webhook': {
        weight: 4,
        async run(t, { hook }) {
            const all = hooks(t).filter(({ path }) => path);
            hook ??= t.random.prefer(
                0.6,
                all.filter((each) => each.maker && isInstalled(each)),
                all,
            );
            if (!hook) return;
            const { chat } = hook;
            const path = t.random.prefer(0.2, hook.oldPaths, [hook.path]);
            const message = compose(t, hook);
            const [front, headers] = [t.random.pick(FRONTS), { 'Idempotency-Key': t.name('key') }];
            const send = () =>
                t.deployment.http(front, 'POST', path, headers, JSON.stringify(message.b));
            const rules = [
                refuse(404, !isInstalled(hook) || path !== hook.path, 'the webhook has ended'),
                refuse(403, !chat.holds(hook, chat.writerRole), 'it may not write'),
                refuse(403, isSuspended(hook), 'its maker is muted or banned'),
            ];
            const fields = { hook: hook.id, maker: hook.maker?.id, c: chat.id, ...message.b };
            if (
                await t.requests.perform(
                    null,
                    'webhook',
                    fields,
                    Object.assign(send, { front }),
                    rules,
                )
            ) {
                await recordPosted(t, chat, hook, message);
            }
        },
    },

    'parley webhook add --to': {
        weight: 0.4,
        async run(t, { chat = t.choose.group() }) {
            if (chat.isGroupDm || !hasRoom(t, 'relay')) return;
            const relay = {
                received: new Set(),
                entitled: () => Boolean(relay.user) && isInstalled(relay.user),
            };
            const url = t.deployment.receivers.relay(relay);
            const text = await t.operator(
                'webhook',
                'add',
                'Relay',
                '--chat',
                chat.id,
                '--to',
                url,
            );
            relay.user = await install(t, chat, JSON.parse(text).user, { relay });
            t.watchdog.register(relay);
        },
    },

    'parley command add': {
        weight: 0.3,
        async run(t, { chat = t.choose.group() }) {
            if (chat.isGroupDm || !hasRoom(t, 'command')) return;
            const command = { name: t.name('do'), calls: [], answer: {} };
            const url = t.deployment.receivers.serve((body, reply) => {
                command.calls.push(JSON.parse(body).data);
                reply
                    .setHeader('Content-Type', 'application/json')
                    .end(JSON.stringify(command.answer));
            });
            const flags = ['--chat', chat.id, '--to', url, '--url', t.deployment.origin()];
            const added = JSON.parse(await t.operator('command', 'add', command.name, ...flags));
            await install(t, chat, added.user, { command, path: new URL(added.url).pathname });
        },
    },

    'make a group admin an administrator': {
        weight: 0,
        async run(t) {
            const user = t.choose.subject(
                (each) => !each.isProgram && validClient(each) && managesGroup(t, each),
            );
            if (user) await t.do('parley user role', { user, rank: 'admin' });
        },
    },

    'webhook.add': { weight: 0.4, run: (t) => addAsAdministrator(t, 'webhook.add') },
    'command.add': { weight: 0.4, run: (t) => addAsAdministrator(t, 'command.add') },

    integrations: {
        weight: 1,
        readOnly: true,
        async run(t, { user = t.choose.orgAdmin() }) {
            const installed = hooks(t).filter((hook) => isInstalled(hook) && !hook.removed);
            const [kind, all] = t.random.pick([
                ['bot', bots(t)],
                ['incoming', installed.filter(({ relay, command }) => !relay && !command)],
                ['outgoing', installed.filter(({ relay }) => relay)],
                ['command', installed.filter(({ command }) => command)],
            ]);
            const ok = await t.request(user, 'integrations', { kind }, needsOrgAdmin(user));
            if (!ok || ok.more) return;
            // The bot of an outgoing webhook that has ended becomes an ordinary one after a while.
            const ended = (bot) => kind === 'bot' && bot.relay && !isInstalled(bot) && !bot.removed;
            const listed = ok.integrations
                .map(({ u }) => u)
                .filter((id) => t.world.user(id) && !ended(t.world.user(id)));
            expectEqual(
                listed.sort(),
                all.map(({ id }) => id).sort(),
                'integrations differs',
                kind,
            );
        },
    },

    command: {
        weight: 3,
        async run(t, { hook = t.random.pick(hooks(t).filter(({ command }) => command)) }) {
            if (!hook) return;
            const { chat, command } = hook;
            const user = t.choose.actorIn(chat, 'member');
            const [text, message] = [t.world.marker('command', user), compose(t, hook)];
            const isPublic = t.random.chance(0.4) && chat.holds(hook, chat.writerRole);
            command.answer = { ...message.b, response_type: isPublic ? 'in_channel' : 'ephemeral' };
            if (!isPublic) message.markers.forEach((marker) => user.told.add(marker));
            t.watchdog.update();
            const rules = needsWriter(
                chat,
                user,
                refuse([404, 422], !isInstalled(hook), 'the command has ended'),
            );
            const fields = { c: chat.id, name: command.name, text };
            const ok = await t.request(user, 'command', fields, rules, {
                once: true,
                channel: 'slash commands',
            });
            const calls = command.calls.splice(0).map((call) => [call.c, call.u, call.text]);
            if (ok && isPublic) await recordPosted(t, chat, hook, message, recordAnswer);
            expectEqual(
                calls,
                ok ? [[chat.id, user.id, text]] : [],
                "a command's server gets the wrong requests",
            );
            if (ok)
                expectEqual(
                    markersIn(ok.text ?? ''),
                    isPublic ? [] : message.markers,
                    "a command's answer differs",
                );
        },
    },

    commands: {
        weight: 1,
        readOnly: true,
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const ok = await t.request(
                user,
                'commands',
                { c: chat.id },
                needsMember(chat, user, needsGroup(chat)),
            );
            const expected = commandsOf(t, chat)
                .filter(isInstalled)
                .map(({ command }) => command.name);
            if (ok)
                expectEqual(
                    ok.commands.map(({ name }) => name),
                    expected.sort(),
                    'commands differs',
                    chat.id,
                );
        },
    },

    'link.get': {
        weight: 0.5,
        readOnly: true,
        async run(t) {
            const title = t.name('Page ');
            const url = t.deployment.receivers.serve((body, reply) =>
                reply.setHeader('Content-Type', 'text/html').end(`<title>${title}</title>`),
            );
            const ok = await t.request(t.choose.actor(), 'link.get', { url });
            if (ok) expectEqual(ok.title, title, 'link.get differs');
        },
    },

    'parley chat post': {
        weight: 0.4,
        async run(t, { chat = t.choose.group() }) {
            const user = t.world.operator;
            const { b, markers } = compose(t, user);
            const { seq } = JSON.parse(await t.operator('chat', 'post', chat.id, b.text));
            record(t, chat, { s: seq, k: 'msg', user, b, markers });
        },
    },
};

function mayMakeHook(chat, user) {
    return [
        ...needsRole(chat, user, 'admin'),
        refuse(403, user.rank === 'guest', 'a guest'),
        mayRefuse(403, user.isProgram, 'a bot'),
    ];
}
