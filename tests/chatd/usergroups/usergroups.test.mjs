/* tests/chatd/usergroups/usergroups.test.mjs -- what admin/docs/user-groups.md promises, on real servers. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';

import { byName, referencesIn } from '../../../chatd/js/base/mentions.js';
import { until } from '../../lib/until.mjs';
import { expect, World } from '../../web/encryption/clients.mjs';

const WORDS = JSON.parse(await readFile(new URL('../../lib/words.json', import.meta.url)));

let world, cluster, boss, ann;

const ment = (...handles) => ({ ment: handles.map((handle) => `@group:${handle}`) });
const set = (handle, users) => boss.ask('usergroup.set', { handle, users });
const channel = async (...users) => (await ann.ask('chat.new', { key: randomUUID(), users })).c;
const latest = async (c) => (await ann.ask('hist', { c })).ev.findLast(({ k }) => k === 'msg');
const crowd = (prefix, length) => Array.from({ length }, (_, i) => `${prefix}${i}`);

async function reached(sender, c, fields) {
    await sender.say(c, 'help', fields);
    return (await latest(c)).ment_users;
}

async function mentionsOf(user, c) {
    const { items } = await cluster.user(user).ask('activity', { kinds: ['mention'] });
    return items.filter((item) => item.c === c).map(({ s }) => s);
}

before(async () => {
    world = await World.start();
    ({ cluster } = world);
    await cluster.startFront(2, ['--limit-user', 0, '--limit-cpu', 0]);
    [boss, ann] = ['boss', 'ann'].map((id) => cluster.user(id, { front: 2 }));
    await cluster.parley('user', 'role', 'boss', 'admin');
    await set('oncall', ['ann', 'bob', 'cat', 'dan']);
});

after(() => world?.stop());

test('the command changes the same groups as the operations, within their rules', async () => {
    const usergroup = (...words) => cluster.parley('usergroup', ...words);
    await ann.ask('me.set', { name: 'ann' });
    await usergroup('create', 'pager', 'ann', 'ann', '--about', 'By command');
    await boss.ask('usergroup.set', { handle: 'pager', add: ['never-seen', 'stays'] });
    await usergroup('add', '@Pager', 'boss');
    await usergroup('remove', 'pager', 'never-seen');
    const { about, users } = await boss.ask('usergroup.get', { handle: 'pager' });
    assert.deepEqual([about, users], ['By command', ['ann', 'stays', 'boss']]);
    await boss.ask('usergroup.set', { handle: 'pager', ldap: 'cn=pager,dc=example' });
    for (const [words, why] of [
        [['create', 'Pager'], /already exists/],
        [['create', 'channel'], /already mentions/],
        [['create', 'two words'], /letters and digits/],
        [['create', 'typo', 'nobody-at-all'], /no user matches/],
        [['add', 'typo', 'ann'], /no such user group/],
        [['add', 'pager', 'ann'], /LDAP/],
    ])
        await assert.rejects(usergroup(...words), why);
    await usergroup('delete', 'pager', '--yes');
    await assert.rejects(boss.ask('usergroup.get', { handle: 'pager' }), { t: 'GONE' });
});

test('a mention reaches only the members who can read the chat or the thread', async () => {
    const c = await channel('bob', 'eve');
    const { s: th } = await ann.say(c, 'help', ment('ONCALL', 'oncall', 'unknown'));
    const event = await latest(c);
    assert.deepEqual([event.ment_groups, event.ment_users], [['oncall'], ['bob']]);
    await cluster.user('ann').ask('chat.add', { c, users: ['cat'] }); // On the other front-end.
    const second = await ann.say(c, 'again', { ment: ['eve', '@group:oncall'] });
    const reply = await ann.say(c, 'here', { th, ...ment('oncall') });
    await expect(() => mentionsOf('bob', c), [reply.s, second.s, th]);
    for (const user of ['cat', 'eve']) await expect(() => mentionsOf(user, c), [second.s]);
    assert.deepEqual(await ann.ask('usergroup.reach', { c, th, ...ment('oncall') }), {
        groups: ['oncall'],
        users: ['bob'],
        outside: ['dan'],
        skipped: ['cat'],
        others: 0,
    });
    assert.deepEqual(await reached(ann, 'd/ann/dan', ment('oncall')), ['dan']);
    await assert.rejects(boss.say(c, 'hi', ment('oncall')), { t: 'NOCHAT' });
    await assert.rejects(boss.say('c/none', 'hi', ment('oncall')), { t: 'NOCHAT' });
});

test('a retry is a duplicate even if the group has changed', async () => {
    const c = await channel('bob', 'cat');
    const { s: th } = await ann.say(c, 'root');
    const { s: re } = await ann.say(c, 'reply', { th });
    for (const place of [{}, { th, re }]) {
        const fields = { key: randomUUID(), ...place, ...ment('shift') };
        await set('shift', ['bob']);
        const first = await ann.say(c, 'help', fields);
        await set('shift', ['cat']);
        assert.deepEqual(await ann.say(c, 'help', fields), { ...first, dup: true });
        await boss.ask('usergroup.delete', { handle: 'shift' });
        assert.deepEqual(await ann.say(c, 'help', fields), { ...first, dup: true });
        await assert.rejects(ann.say(c, 'another text', fields), { t: 'REUSED' });
        const event = await latest(c);
        assert.deepEqual([event.s, event.re, event.ment_users], [first.s, place.re, ['bob']]);
    }
});

test('a scheduled message mentions those who are members when it is sent', async () => {
    const c = await channel('bob', 'cat');
    await set('night', ['bob']);
    await ann.ask('timer.send', { id: 'x', at: 4e12, c, b: { text: 'hi' }, ...ment('night') });
    await set('night', ['cat']);
    await ann.ask('timer.set', { id: 'x', at: 0 });
    await expect(async () => (await latest(c))?.ment_users, ['cat']);
});

test('in an encrypted chat, only the member is alerted', async () => {
    const [sender, ...readers] = await Promise.all(
        ['fay', 'cat', 'eve'].map((id) => world.tab(id)),
    );
    const c = await sender.groups.make('secret', 'Secret', ['cat', 'eve']);
    await sender.encryption.enable(c);
    sender.say(c, 'secret @oncall', ment('oncall'));
    for (const reader of readers) await expect(() => reader.texts(c), ['secret @oncall']);
    const alerted = readers.map((reader) =>
        reader.open(c).chat.events.some((ev) => reader.mentioned(ev)),
    );
    assert.deepEqual(alerted, [true, false]);
    await expect(() => readers[0].inbox.rows.get(c)?.mentions, 1);
});

test('a webhook mentions a group only if it may mention', async () => {
    const c = await channel('bob');
    for (const [mentions, text, users] of [
        [true, 'Disk full, @OnCall.', ['ann', 'bob']],
        [true, `${crowd('@x', 20).join(' ')} <!subteam^oncall> <!subteam^a"b>`, ['ann', 'bob']],
        [true, '`@oncall` me@oncall', undefined],
        [false, '@oncall', undefined],
    ]) {
        const { path } = await ann.ask('hook.new', { c, name: 'Pager', mentions });
        await cluster.visitor().fetch('POST', path, JSON.stringify({ text }));
        assert.deepEqual((await latest(c)).ment_users, users, text);
    }
});

test('deactivated and erased users drop out', async () => {
    const c = await channel('bob', 'leaver');
    await cluster.user('leaver').ask('me.set', { name: 'Lee' });
    await set('ops', ['bob', 'leaver']);
    await set('staff', crowd('s', 900));
    await boss.ask('usergroup.set', {
        handle: 'staff',
        add: [...crowd('s', 999).slice(500), 'leaver'],
    });
    await boss.ask('user.deactivate', { user: 'leaver' });
    assert.deepEqual(await reached(ann, c, ment('ops')), ['bob']);
    const elsewhere = { c: await channel('cat'), ...ment('ops') };
    assert.deepEqual((await ann.ask('usergroup.reach', elsewhere)).outside, ['bob']);
    await boss.ask('user.activate', { user: 'leaver' });
    assert.deepEqual(await reached(ann, c, ment('ops')), ['bob', 'leaver']);
    await cluster.parley('user', 'export', 'leaver', cluster.path('export'));
    assert.deepEqual(JSON.parse(await readFile(cluster.path('export/person.json'))).user_groups, [
        'ops',
        'staff',
    ]);
    await cluster.parley('user', 'erase', '--yes', 'leaver');
    assert.deepEqual((await boss.ask('usergroup.get', { handle: 'ops' })).users, ['bob']);
    assert.deepEqual((await boss.ask('usergroup.get', { handle: 'staff' })).users, crowd('s', 999));
    await set('ops', ['leaver']);
    assert.deepEqual((await boss.ask('usergroup.get', { handle: 'ops' })).users, []);
});

test('the server and the composer agree on what a handle matches', async () => {
    const c = await channel('bob');
    for (const [handle, typed, matches] of WORDS.handles) {
        await set(handle, []);
        const { groups } = await ann.ask('usergroup.reach', { c, ...ment(typed) });
        const [{ target = [] }] = referencesIn(`@${typed}, hi`, '@', byName([[handle, handle]]));
        assert.deepEqual([groups, target], Array(2).fill(matches ? [handle] : []), typed);
    }
});

test('a handle cannot be mistaken for a person or a whole channel', async () => {
    const code = await cluster.invite();
    await cluster
        .visitor()
        .signIn('join', { code, name: 'Zoë Miller', login: 'zmiller', password: randomUUID() });
    await until(
        'she is listed',
        async () => (await boss.ask('user.find', { q: 'zoe' })).users.length > 0,
    );
    for (const handle of ['Channel', 'hére', 'ａｌｌ', 'everyone', 'Boss', 'zoe', 'ZMiller'])
        await assert.rejects(set(handle, []), { t: 'TAKEN' }, handle);
    for (const handle of [
        'on call',
        '@x',
        'x-',
        'a--b',
        'ch\u0430nnel',
        'a\u200bb',
        '\u3164',
        '🎉',
    ])
        await assert.rejects(set(handle, []), { t: 'FIELD' }, handle);
    await set('miller', []);
});

test('a change from an outdated version is refused', async () => {
    await set('edited', []);
    const { ver } = await boss.ask('usergroup.get', { handle: 'edited' });
    await boss.ask('usergroup.set', { handle: 'edited', about: 'First', ver });
    for (const old of [0, ver])
        await assert.rejects(boss.ask('usergroup.set', { handle: 'EDITED', ver: old }), {
            t: 'VER',
        });
});

test('a message mentions every member of up to 10 groups, and lists at most 54', async () => {
    const [first, second] = [crowd('a', 50), crowd('b', 6)];
    const c = await channel(...first, ...second);
    await Promise.all([set('first', first), set('second', second)]);
    const fields = ment('first', 'second');
    assert.deepEqual(await reached(ann, c, ment('first')), first);
    assert.equal(await reached(ann, c, fields), undefined);
    await expect(() => mentionsOf('b5', c), [(await latest(c)).s]);
    const { users, skipped } = await ann.ask('usergroup.reach', { c, ...fields });
    assert.deepEqual([users, skipped], [[...first, ...second], []]);
    const { outside, others } = await ann.ask('usergroup.reach', {
        c: await channel('bob'),
        ...fields,
    });
    assert.deepEqual([outside, others], [first, 6]);
    const { s: th } = await latest(c);
    const { s } = await ann.say(c, 'reply', { th, ...fields });
    const listed = async () =>
        (await cluster.user('b3').ask('activity')).items.some((item) => item.s === s);
    await expect(listed, true);
    await assert.rejects(ann.say(c, 'hi', ment(...crowd('g', 11))), { t: 'FIELD' });
});

test('a member lists the active members of a large group, page by page', async () => {
    const members = crowd('paged', 120);
    await set('paged', members);
    await cluster.user(members[70]).ask('me.set', { name: 'Gone' });
    await boss.ask('user.deactivate', { user: members[70] });
    const listed = [];
    for (let from = 0; from !== undefined;) {
        const page = await ann.ask('usergroup.members', { handle: 'Paged', from });
        listed.push(...page.users);
        from = page.next;
    }
    assert.deepEqual(listed.sort(), members.toSpliced(70, 1).sort());
    assert.deepEqual(
        (await ann.ask('usergroup.members', { handle: 'paged', from: 999 })).users,
        [],
    );
});

test('nobody learns of users whom they may not see', async () => {
    const c = await channel('bob', 'gus');
    await set('board', ['bob', 'gus', 'stranger']);
    await cluster.parley('user', 'role', 'gus', 'guest');
    const guest = cluster.user('gus');
    const reach = async (user) =>
        Object.values(await user.ask('usergroup.reach', { c, ...ment('board') }));
    assert.deepEqual(await guest.ask('usergroups'), { groups: [] });
    assert.deepEqual(await reach(guest), [[], [], [], [], 0]);
    assert.equal(await reached(guest, c, ment('board')), undefined);
    assert.deepEqual(await reached(ann, c, ment('board')), ['bob', 'gus']);
    await assert.rejects(guest.ask('usergroup.members', { handle: 'board' }), { t: 'GONE' });
    await cluster.parley('org', 'visibility', 'shared');
    await expect(() => reach(ann), [['board'], ['bob', 'gus'], [], [], 1]);
    const { users, others } = await ann.ask('usergroup.members', { handle: 'board' });
    assert.deepEqual([users, others], [['bob', 'gus'], 1]);
});

test('concurrent requests cannot exceed 200 groups', async () => {
    const count = async () => (await boss.ask('usergroups')).groups.length;
    for (const handle of crowd('filler', 198 - (await count()))) await set(handle, []);
    const results = await Promise.all(
        crowd('last', 4).map((handle) =>
            set(handle, []).then(
                () => 'ok',
                ({ t }) => t,
            ),
        ),
    );
    assert.deepEqual([results.sort(), await count()], [['QUOTA', 'QUOTA', 'ok', 'ok'], 200]);
});
