/* tests/model/ops/usergroups.mjs -- managing user groups. messages.mjs mentions them. */
import { ifChanged } from '../audit_log.mjs';
import { chatSettles } from '../barriers.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { needsMember, needsOrgAdmin, refuse, seesPerson } from '../rules.mjs';

const HANDLES = ['oncall-team', 'design-team'];

const ids = (users) => users.map(({ id }) => id).sort();
const membersOf = (t, handle) =>
    (t.world.userGroups.get(handle) ?? []).filter(({ erased }) => !erased);
const anyHandle = (t) => t.random.prefer(0.9, t.world.userGroups.keys(), HANDLES);
const step = (readOnly, run) => ({ weight: 0.5, readOnly, feature: 'usergroups', run });

/** Returns a `ment` with a group, and the users that it must reach. */
export function groupMention(t, chat, sender, root) {
    const handle = anyHandle(t);
    const reads = (user) =>
        chat.pair?.includes(user) ??
        (chat.members.has(user) && (!root || chat.canRead(user, root.s)));
    const members = sender.rank === 'guest' ? [] : membersOf(t, handle);
    const reached = members.filter((user) => user.active && user !== sender && reads(user));
    return { ment: [`@group:${handle}`], mentioned: new Set(reached) };
}

/* A group of a channel's own members comes and goes, and must take none of them along. */
const visitChannel = step(false, async (t) => {
    const user = t.choose.orgAdmin();
    if (!user.isAdmin || !user.active || user.silenced) return;
    const fits = (chat) =>
        chat.members.get(user)?.role === 'owner' && !chat.archived && !chat.isGroupDm;
    const limit = t.world.groups.length + 1;
    const chat = t.world.groups.find(fits) ?? (await t.do('chat.new', { user, limit }));
    if (!chat) return;
    const [, handle] = HANDLES;
    const users = [...chat.members.keys()].filter((one) => !one.isProgram).slice(0, 20);
    if (!(await t.request(user, 'usergroup.set', { handle, users: ids(users) }))) return;
    t.world.userGroups.set(handle, users);
    for (const op of ['usergroup.link', 'usergroup.unlink'])
        await t.request(user, op, { handle, c: chat.id }, [], {
            audit: [ifChanged(true, op, chat.id)],
        });
    chatSettles(t, chat);
});

export default {
    'usergroup.link': { ...visitChannel, weight: 0.2 },
    'usergroup.unlink': { ...visitChannel, weight: 0.2 },

    'usergroup.set': step(false, async (t, { user = t.choose.orgAdmin() }) => {
        const handle = t.random.pick(HANDLES);
        const users = t.choose.actors
            .filter((one) => !one.isProgram && t.random.chance(0.6))
            .slice(0, 20);
        if (
            await t.request(
                user,
                'usergroup.set',
                { handle, users: ids(users) },
                needsOrgAdmin(user),
            )
        )
            t.world.userGroups.set(handle, users);
    }),

    'usergroup.delete': step(false, async (t, { user = t.choose.orgAdmin() }) => {
        const [, handle] = HANDLES;
        if (await t.request(user, 'usergroup.delete', { handle }, needsOrgAdmin(user)))
            t.world.userGroups.delete(handle);
    }),

    'usergroup.get': step(true, async (t, { user = t.choose.orgAdmin() }) => {
        const handle = anyHandle(t);
        const absent = refuse(409, !t.world.userGroups.has(handle), 'no such user group');
        const ok = await t.request(user, 'usergroup.get', { handle }, needsOrgAdmin(user, absent));
        if (ok)
            expectEqual(ok.users.sort(), ids(membersOf(t, handle)), 'a user group differs', handle);
    }),

    'usergroup.members': step(true, async (t, { user = t.choose.actor() }) => {
        const handle = anyHandle(t);
        const hidden = user.rank === 'guest' || !t.world.userGroups.has(handle);
        const absent = refuse(409, hidden, 'no such user group');
        const active = membersOf(t, handle).filter((member) => member.active);
        const seen = active.filter((member) => seesPerson(t.world, user, member));
        await t.poll(user, 'usergroup.members', { handle }, [absent], ({ users, others }) => {
            const expected = [ids(seen), active.length - seen.length];
            expectEqual([users.sort(), others], expected, 'usergroup.members differs', handle);
        });
    }),

    usergroups: step(true, async (t, { user = t.choose.actor() }) => {
        const ok = await t.request(user, 'usergroups', {});
        const expected = user.rank === 'guest' ? [] : [...t.world.userGroups.keys()].sort();
        if (ok)
            expectEqual(
                ok.groups.map(({ handle }) => handle),
                expected,
                'usergroups differ',
                user.id,
            );
    }),

    'usergroup.reach': step(true, async (t) => {
        const chat = t.choose.chat();
        if (chat.members.size === 0) return;
        const user = t.choose.actorIn(chat);
        const { ment, mentioned } = groupMention(t, chat, user);
        const ok = await t.request(
            user,
            'usergroup.reach',
            { c: chat.id, ment },
            needsMember(chat, user),
        );
        if (!ok) return;
        expectEqual(ok.users.sort(), ids([...mentioned]), 'usergroup.reach differs', chat.id);
        const told = ok.groups.length + ok.outside.length + ok.others;
        expect(user.rank !== 'guest' || told === 0, 'a guest learns of a user group', user.id);
    }),
};
