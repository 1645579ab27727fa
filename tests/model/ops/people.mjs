/* tests/model/ops/people.mjs -- profiles, blocking, and whom people see. */
import { askBoth, validClient } from '../barriers.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { Client, User } from '../reference.mjs';
import { mayRefuse, needsOrgAdmin, refuse, seesPerson } from '../rules.mjs';
import { freshToken } from './connections.mjs';

function blocking(op, weight, method) {
    const run = async (
        t,
        { user = t.choose.actor((each) => method === 'add' || each.blocks.size > 0), other },
    ) => {
        const partners = t.world.chats
            .filter(({ pair }) => pair?.includes(user))
            .flatMap(({ pair }) => pair.filter((each) => each !== user));
        other ??= t.random.prefer(0.7, method === 'add' ? partners : user.blocks, t.choose.actors);
        const rules = [refuse(422, other === user, 'oneself')];
        if (!(await t.request(user, op, { user: other.id }, rules))) return;
        user.blocks[method](other);
        t.choose.focus.chat = t.world.direct(user, other);
        t.choose.focus.chat.hadBlock = true;
        t.choose.focus.user = other;
        // A round trip to the store lets both front-ends hear of the change.
        if (validClient(user)) await askBoth(t, validClient(user), 'me.blocks', {});
    };
    return { weight, run };
}

/* Two users outside the cast, who share no chat, show which setting each front-end uses. */
export async function settingApplies(t) {
    const [viewer, stranger] = await Promise.all(
        ['viewer', 'stranger'].map(async (id) => {
            const user = new User('token', id, id);
            return new Client(user, 'probe', { token: await freshToken(t, user) });
        }),
    );
    await askBoth(t, stranger, 'me.set', { status: 'here' });
    t.barrier(async () => {
        for (const { value } of await askBoth(t, viewer, 'user.get', { user: 'stranger' })) {
            expectEqual(value.ver > 0, t.world.people === 'all', 'org visibility has no effect');
        }
    });
}

/* Profiles stay readable after leaving a group, because the user's messages stay there. */
const sharedGroupOnce = (world, viewer, user) =>
    world.groups.some((chat) => chat.members.has(viewer) && chat.former.has(user));

export default {
    'me.block': blocking('me.block', 2, 'add'),
    'me.unblock': blocking('me.unblock', 2.5, 'delete'),

    'me.blocks': {
        weight: 0.5,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const ok = await t.request(user, 'me.blocks', {});
            const expected = [...user.blocks].map(({ id }) => id).sort();
            if (ok) expectEqual(ok.users, expected, 'me.blocks differs', user.id);
        },
    },

    'me.set': {
        weight: 1,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const status = t.name('status');
            if (await t.request(user, 'me.set', { name: user.name, status })) user.status = status;
        },
    },

    'me.photo': {
        weight: 0.4,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const image = Buffer.from(`RIFF0000WEBP${t.name('photo')}`);
            const ok = await t.request(user, 'me.photo', { data: image.toString('base64') });
            if (!ok) return;
            const download = (path) =>
                t.requests.resolve('photo', () => t.deployment.http(1, 'GET', path));
            const served = (await download(ok.photo)).text;
            expectEqual(served, image.toString(), 'the photo differs', user.id);
            if (user.photo)
                expectEqual((await download(user.photo)).code, 404, 'an old photo stays', user.id);
            user.photo = ok.photo;
        },
    },

    'org.set': {
        weight: 0.3,
        async run(t, { user = t.choose.orgAdmin() }) {
            const name = t.name('organization');
            if (await t.request(user, 'org.set', { name }, needsOrgAdmin(user)))
                t.world.orgName = name;
        },
    },

    'org.get': {
        weight: 0.3,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const ok = await t.request(user, 'org.get', {});
            if (ok) expectEqual(ok.name, t.world.orgName, 'org.get differs', user.id);
        },
    },

    'me.get': {
        weight: 1,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            await t.poll(user, 'me.get', {}, [], ({ u, status, rank = 'member' }) => {
                expectEqual(
                    [u, status, rank],
                    [user.id, user.status, user.rank],
                    'me.get differs',
                    user.id,
                );
            });
        },
    },

    'chat.direct': {
        weight: 1,
        readOnly: true,
        async run(t, { user = t.choose.actor(), other = t.random.pick(t.choose.actors) }) {
            const restricted = t.world.people !== 'all' || user.rank === 'guest';
            const rules = [mayRefuse(422, restricted, 'maybe a stranger')];
            await t.poll(user, 'chat.direct', { to: other.id }, rules, ({ c }) => {
                expect(seesPerson(t.world, user, other), 'chat.direct finds a stranger', other.id);
                expectEqual(c, `d/${[user.id, other.id].sort().join('/')}`, 'chat.direct differs');
            });
        },
    },

    'user.get': {
        weight: 3,
        readOnly: true,
        async run(t, { user = t.choose.actor(), other = t.random.pick(t.choose.actors) }) {
            const sees = seesPerson(t.world, user, other);
            await t.poll(user, 'user.get', { user: other.id }, [], (profile) => {
                const { status, ver, deactivated = false } = profile;
                const subject = `${other.id} for ${user.name} `;
                if (sees && !other.isProgram)
                    expectEqual(deactivated, !other.active, 'deactivated differs', subject);
                if (sees && !other.erased)
                    expectEqual(
                        Boolean(profile.guest),
                        other.rank === 'guest',
                        'guest differs',
                        subject,
                    );
                if (sees) expectEqual(status, other.status, 'user.get differs', subject);
                else
                    expect(
                        ver === 0 || sharedGroupOnce(t.world, user, other),
                        'user.get shows a stranger',
                        subject,
                    );
            });
        },
    },

    'user.batch': {
        weight: 1,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const others = [...new Set([1, 2, 3].map(() => t.random.pick(t.choose.actors)))];
            await t.poll(user, 'user.batch', { users: others.map(({ id }) => id) }, [], (ok) => {
                ok.users.forEach(({ u, status, ver }, at) => {
                    const other = others[at];
                    const subject = `${other.id} for ${user.name} `;
                    expectEqual(u, other.id, 'user.batch is out of order', subject);
                    if (seesPerson(t.world, user, other))
                        expectEqual(status, other.status, 'user.batch differs', subject);
                    else
                        expect(
                            ver === 0 || sharedGroupOnce(t.world, user, other),
                            'user.batch shows a stranger',
                            subject,
                        );
                });
            });
        },
    },

    'user.find': {
        weight: 2,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            await t.poll(user, 'user.find', { limit: 100 }, [], ({ users }) => {
                for (const other of t.choose.actors) {
                    const found = users.some(({ u }) => u === other.id);
                    const sees = seesPerson(t.world, user, other) && !other.erased;
                    const subject = `${other.id} for ${user.name} `;
                    expect(sees || !found, 'user.find shows a stranger', subject);
                    const listed = other.status && other.active && !other.isProgram;
                    expect(found || !sees || !listed, 'user.find omits a user', subject);
                }
            });
        },
    },

    'parley org visibility': {
        weight: 0.7,
        async run(t, { people = t.world.people === 'all' ? 'shared' : 'all' }) {
            await t.operator('org', 'visibility', people);
            t.world.people = people;
            await settingApplies(t);
        },
    },
};
