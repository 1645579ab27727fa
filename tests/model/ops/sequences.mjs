/* tests/model/ops/sequences.mjs -- runs of random steps that stay with one message, file or person.
 *
 * Independent choices rarely apply three particular operations to the same thing in a row. */

const LENGTH = 8;

function sequence(weight, first, names) {
    const run = async (t) => {
        await t.do(first);
        t.choose.sticky = true;
        for (let i = 0; i < LENGTH; i++) {
            const name = t.random.pick(names);
            if (t.supports(name)) await t.do(name);
        }
        t.choose.sticky = false;
    };
    return { weight, run };
}

/* Steps that may take a right away, each with the choices that aim it at a user. */
const DEMOTIONS = [
    (user, chat) => ['chat.role', { chat, users: [user], role: 'member' }],
    (user, chat) => ['chat.kick', { chat, users: [user] }],
    (user) => ['parley user role', { user, rank: 'member' }],
    (user) => ['parley user mute', { user }],
];

export default {
    /* A webhook or link follows the current rights of its maker. */
    'demote a maker': {
        weight: 2,
        async run(t) {
            const hooks = t.world.users.filter(({ path, maker }) => path && maker?.active);
            const links = t.world.links.filter(({ maker, ended }) => maker?.active && !ended);
            const made = t.random.pick(t.random.pick([hooks, links]));
            if (!made || made.maker.isProgram) return;
            const demotions = made.chat ? DEMOTIONS : DEMOTIONS.slice(2);
            await t.do(...t.random.pick(demotions)(made.maker, made.chat));
            if (made.chat) await t.do('post to a webhook', { hook: made });
            else await t.do('use a reset link', { link: made });
        },
    },

    'about one message': sequence(4, 'send file', [
        ...['send forward', 'send forward', 'send edit', 'send edit', 'send pin', 'send react'],
        ...['send reply', 'report', 'report', 'find', 'hist', 'pins', 'download', 'inbox'],
    ]),
    'about one file': sequence(1, 'send file', [
        ...['send del', 'send file', 'send forward', 'file.new by hash', 'download', 'download'],
        ...['file.get', 'chat.add', 'chat.kick'],
    ]),
    'about one thread': sequence(1.5, 'send reply', [
        ...['send reply', 'send reply', 'send', 'mark', 'thread.mark', 'chat.thread', 'threads'],
        ...['inbox', 'hist of a thread'],
    ]),
    'about one member': sequence(2, 'chat.add', [
        ...['chat.role', 'chat.kick', 'chat.set', 'open', 'hist', 'send', 'send reply', 'find'],
        ...['pins', 'seen', 'hook.new', 'post to a webhook', 'command', 'call.join', 'inbox'],
    ]),
    'about one webhook': sequence(1, 'hook.new', [
        ...['chat.role', 'chat.role', 'chat.owner', 'user.silence', 'bot.adopt'],
        ...['post to a webhook', 'post to a webhook', 'post to a webhook'],
    ]),
    'about one administrator': sequence(0.7, 'user.reset', [
        ...['user.reset', 'invite.new', 'parley user role', 'parley user role', 'reports'],
        ...['use a reset link', 'use a reset link', 'join'],
    ]),
    'about two people': sequence(2.5, 'me.block', [
        ...[
            'me.unblock',
            'hello',
            'note',
            'note',
            'pres.watch',
            'send',
            'send',
            'hist',
            'inbox',
            'user.get',
        ],
    ]),
    'about one account': sequence(0.7, 'parley user reset', [
        ...['user.reset', 'use a reset link', 'use a reset link', 'me.password', 'me.device.drop'],
        ...['me.session.end', 'sign in', 'push.add', 'hello with an ended credential'],
    ]),
};
