/* tests/model/ops/encryption.mjs -- chat.encrypt, and the roster of an encrypted group.
 *
 * The other steps send plain text, so the actors' own chats are never encrypted. They only try what must
 * be refused, and then the step goes on with users and a group of its own. */
import { FRONTS } from '../deployment.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { Client, User } from '../reference.mjs';
import { needsRole, notSilenced, refuse } from '../rules.mjs';

const CHANGES = 6;

export function outsider(t) {
    const id = t.name('outsider');
    const credential = { token: t.deployment.token(id, 1), front: t.random.pick(FRONTS) };
    return new Client(new User('token', id, id), 'phone', credential);
}

async function withIdentity(t) {
    const client = outsider(t);
    await t.request(client, 'keys.upload', { device: 'FIRST', device_keys: {} });
    await t.request(client, 'keys.identity', {
        if_ver: 0,
        device: 'FIRST',
        identity: { master_key: { keys: { id: 'M' } }, self_signing_key: {}, user_signing_key: {} },
        dehydrated: { device_id: 'DEHYDRATED', device_keys: {}, device_data: {} },
    });
    return client;
}

/* Changes the members or somebody's devices, and returns whether the roster must change. */
async function change(t, { c, owner, members }, client) {
    const users = [client.user.id];
    const isMember = members.has(client);
    if (t.random.chance(0.4)) {
        const signatures = { me: { own: 'x', cross: 'x' } };
        await t.request(client, 'keys.upload', {
            device: t.name('DEVICE'),
            device_keys: { signatures },
        });
        return isMember;
    }
    if (!isMember) await t.request(owner, 'chat.add', { c, users });
    else if (t.random.chance(0.5)) await t.request(owner, 'chat.kick', { c, users });
    else await t.request(client, 'chat.leave', { c });
    if (!members.delete(client)) members.add(client);
    return true;
}

async function useEncryptedGroup(t) {
    // Otherwise the owner could add nobody.
    if (t.world.people !== 'all') await t.do('parley org visibility', { people: 'all' });
    const [owner, first, second] = [
        await withIdentity(t),
        await withIdentity(t),
        await withIdentity(t),
    ];
    const { c } = await t.request(owner, 'chat.new', { key: 'key', users: [first.user.id] });
    const group = { c, owner, members: new Set([owner, first]) };
    const send = (roster, rule) =>
        t.request(owner, 'send', { c, key: t.name('key'), k: 'msg', b: {}, roster }, [rule]);
    await t.request(owner, 'chat.encrypt', { c });
    await send(undefined, refuse(403, true, 'plain text in an encrypted chat'));
    const keyless = { c, users: [t.name('keyless')] };
    await t.request(owner, 'chat.add', keyless, [refuse(409, true, 'no identity')]);

    for (let i = 0; i < CHANGES; i++) {
        const { roster, members } = await t.request(owner, 'chat.members', { c });
        expect(roster > 0, 'an encrypted chat has no roster', c);
        const expected = [...group.members].map(({ user }) => user.id).sort();
        expectEqual(
            members.map(({ u }) => u),
            expected,
            'the members differ',
            c,
        );
        const stale = await change(t, group, t.random.pick([first, second]));
        await send(roster, refuse(409, stale, 'the roster has changed'));
    }
}

export default {
    'chat.encrypt': {
        weight: 0.5,
        feature: 'chat.encrypt',
        async run(t, { chat = t.choose.group(), user = t.choose.actorIn(chat) }) {
            const isOpen = refuse(403, chat.isOpen, 'an open group');
            const rules = [
                ...needsRole(chat, user, chat.isGroupDm ? 'member' : 'admin', isOpen),
                notSilenced(user),
            ];
            if (rules.some(Boolean)) await t.request(user, 'chat.encrypt', { c: chat.id }, rules);
            await useEncryptedGroup(t);
        },
    },
};
