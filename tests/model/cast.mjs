/* tests/model/cast.mjs -- the actors that every seed starts with. They get their parts through the
 * same steps that later run at random, and those steps then move the parts around. */
import { askBoth } from './barriers.mjs';
import { addTokenClient, addTokenUser } from './ops/connections.mjs';
import { takeTour } from './tour.mjs';

export async function assembleCast(t) {
    const person = (name) => addTokenUser(t, name);
    const account = async (rank, chat = null) =>
        t.do('join', { invitation: await t.do('parley invite', { rank, chat }) });

    await t.do('scripted lives');
    const boss = await person('boss');
    await t.do('parley user role', { user: boss, rank: 'admin' });
    // The first `push.get` creates the server's key, without which no browser can subscribe.
    await askBoth(t, boss.clients[0], 'push.get', {});
    const people = [await account('admin'), await account('member'), await account('member')];
    for (const name of ['ann', 'bob', 'cyd', 'dee', 'eli', 'fay']) people.push(await person(name));
    const [owner, admin, reader, late, blocked, banned, silenced, deactivated, erased] =
        t.random.shuffle(people);
    const sso = await t.do('single sign-on', { user: null });
    const bot = await t.do('bot.add', { user: boss });
    const lobby = await t.do('chat.new', { user: boss, users: [], settings: {} });
    const guests = t.features.has('guests') ? [await account('guest', lobby)] : [];
    const invitation = await t.do('parley invite', { rank: 'member', chat: lobby });
    await t.do('accept an invitation', { user: people[1], invitation });

    const founders = [admin, reader, blocked, banned, silenced, deactivated, erased, sso, bot];
    const chat = await t.do('chat.new', {
        user: owner,
        users: [...founders, ...guests],
        settings: {},
    });
    const open = await t.do('chat.new', {
        user: admin,
        users: [owner, sso, boss],
        settings: { join: 'open' },
    });
    const bosses = await t.do('chat.new', {
        user: boss,
        users: [reader, late],
        settings: { history: 'all' },
    });
    await t.do('chat.role', { chat, user: owner, users: [admin], role: 'admin' });
    await t.do('chat.role', { chat, user: owner, users: [reader], role: 'reader' });
    await t.do('parley webhook add --to', { chat });
    await t.do('parley command add', { chat });
    await t.do('hook.new', { chat, user: admin });
    for (const user of [...founders, late, owner]) await t.do('push.add', { user });
    for (const user of t.choose.actors) {
        await t.do('me.set', { user });
        await t.do('enable digests', { user });
    }
    for (const user of [owner, erased, banned, deactivated]) await t.do('send', { chat, user });
    if (t.features.has('chat.archive')) {
        const dm = await t.do('start a group direct message', {
            user: owner,
            users: [boss, reader],
        });
        await t.do('send', { chat: dm, user: reader });
        await t.do('the starter tries to rule a group direct message');
        for (const name of ['chat.kick', 'chat.delete', 'hook.new'])
            await t.do(name, { chat: dm, user: owner, users: [reader] });
        await t.do('chat.add', { chat: dm, user: reader, users: [late] });
    }

    await t.do('chat.add', { chat, user: owner, users: [late] });
    const parts = { boss, deputy: people[0], owner, member: sso, reader, late, guest: guests[0] };
    await takeTour(t, { chat, open, bosses, ...parts });
    await t.do('open', { chat, user: banned });
    await t.do('chat.ban', { chat, user: owner, users: [banned] });
    await t.do('me.block', { user: reader, other: blocked });
    await t.do('parley user deactivate', { user: deactivated });
    await t.do('parley user erase', { user: erased });
    await t.do('me.device.drop', { user: boss, victim: await addTokenClient(t, boss) });
    await t.do('a day passes');
    await t.do('parley user mute', { user: silenced, silenced: true });
    await t.do('single sign-on', { user: null });
    for (const name of ['send', 'chat.new']) await t.do(name, { chat, user: silenced });
    // Every kind of actor acts at least once, even with a revoked credential.
    for (const client of t.world.users.flatMap(({ clients }) => clients))
        await t.do('push.get', { client });
    await t.do('most users connect');
}

/* The kinds of actor that a client is at this moment. */
export function actorKinds(world, { user, revoked }) {
    const late = (chat) => chat.members.has(user) && chat.first(user) > 1;
    return Object.entries({
        guest: user.rank === 'guest',
        'late joiner': world.groups.some(late),
        blocked: world.users.some((other) => other.blocks.has(user)),
        banned: world.groups.some((chat) => chat.banned.has(user)),
        silenced: user.silenced,
        deactivated: user.deactivated,
        erased: user.erased,
        bot: user.kind === 'bot',
    })
        .flatMap(([kind, holds]) => (holds ? [kind] : []))
        .concat(
            revoked ?? [],
            world.groups.map((chat) => chat.role(user)),
        );
}
