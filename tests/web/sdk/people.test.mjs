/* tests/web/sdk/people.test.mjs -- names of people: asked for once, some at a time, and only text. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';

import { idBefore, isUser } from '../../../chatd/js/base/ids.js';
import { referencesIn, usersByName } from '../../../chatd/js/base/mentions.js';
import { namedLike } from '../../../chatd/js/base/words.js';
import { Store } from '../../../chatd/js/storage/store.js';
import { oneLine, People } from '../../../chatd/js/users/people.js';
import { previewOf, systemText } from '../../../chatd/web/messages/rows.js';
import { Memory, pass, takeClock } from '../lib/browser.mjs';

let client;
let asked;
let answer;

beforeEach(() => {
    takeClock();
    asked = [];
    answer = async ({ user }) => ({ u: user, name: user.toUpperCase(), ver: 1 });
    client = {
        me: 'alice',
        store: new Store(new Memory()),
        told: 0,
        emit: () => client.told++,
        session: {
            online: true,
            request(op, fields) {
                asked.push(fields.user);
                return answer(fields);
            },
        },
    };
});
afterEach(() => mock.reset());

test('whoever is shown is asked for once, and again after an hour', async () => {
    const people = new People(client);
    assert.equal(people.name('bob'), 'bob');
    people.name('bob');
    await pass(100);
    assert.equal(people.name('bob'), 'BOB');
    assert.deepEqual([asked, client.told], [['bob'], 1]);
    await pass(3_700_000, 10_000);
    people.name('bob');
    people.name('bob');
    assert.deepEqual(asked, ['bob', 'bob']);
});

test('of a thousand people some are asked for at a time; what is lost is asked for later', async () => {
    const people = new People(client);
    const users = Array.from({ length: 1000 }, (_, at) => `user${at}`);
    answer = () => new Promise(() => {});
    for (const user of users) people.name(user);
    assert.equal(asked.length, 8);

    const later = new People(client);
    answer = async () => Promise.reject({ lost: true });
    client.session.online = false;
    for (const user of users) later.name(user);
    client.session.online = true;
    answer = async ({ user }) => {
        if (asked.length % 10 > 0) return { name: `${user}!` };
        client.session.online = false;
        throw { lost: true };
    };
    for (let round = 0; round < 200 && later.known.size < 1000; round++) {
        client.session.online = true;
        later.ask();
        await pass(10);
    }
    assert.ok(users.every((user) => later.name(user) === `${user}!`));
});

test('a profile that the server refuses is not requested again at once', async () => {
    const people = new People(client);
    answer = async () => Promise.reject({ code: 503 });
    for (let at = 0; at < 50; at++) {
        assert.equal(people.name('bob'), 'bob');
        await pass(1000);
    }
    assert.deepEqual(asked, ['bob']);
});

test('a reload begins with the names that were known; damage in the store does not matter', async () => {
    new People(client).name('bob');
    await pass(5000);
    client.session.online = false;
    assert.equal(new People(client).name('bob'), 'BOB');
    for (const rubbish of [7, { a: 1 }, [['bob', null]], [['bob', { name: {} }, 'x']]]) {
        client.store.set('people', rubbish);
        assert.equal(new People(client).name('bob'), 'bob');
    }
});

test('a name is one line that turns nothing around it; without anything to see it is the id', () => {
    assert.equal(oneLine(' Al\u202eice\n\n B. '), 'Al ice B.');
    assert.equal(oneLine('\u{1f469}\u200d\u{1f52c}'), '\u{1f469}\u200d\u{1f52c}');
    for (const none of [undefined, null, {}, 7, '', ' \u200b']) assert.equal(oneLine(none), '');
});

function mentionsIn(text, users, nameOf, chosen) {
    const references = referencesIn(text, '@', usersByName(users, nameOf, chosen));
    return references.flatMap(({ target = [] }) => target);
}

test('an @ with an id or a name mentions a member, but not one whose name goes on', () => {
    const nameOf = (user) => ({ bob: 'Bob Brown', ann: 'Zoë' })[user] ?? user;
    const said = (text) => mentionsIn(text, ['bob', 'bo', 'ann'], nameOf);
    assert.deepEqual(said('@bob, look'), ['bob']);
    assert.deepEqual(said('bo@x.org: @BO!'), ['bo']);
    assert.deepEqual(said('for @bob brown and @ann'), ['bob', 'ann']);
    assert.deepEqual(said('@bobby @anna bob'), []);
    assert.deepEqual(said('@zoe and @Zoe\u0308'), ['ann', 'ann']);
});

test('of people with one name the one who was chosen is mentioned', () => {
    const nameOf = (user) => (user === 'bob' ? 'Bob' : 'Anna');
    const users = ['ann1', 'ann2', 'bob'];
    const said = (text, chosen = []) => mentionsIn(text, users, nameOf, new Map(chosen));
    assert.deepEqual(said('@anna, @bob'), users);
    assert.deepEqual(said('@anna, @bob', [['ann2', 'Anna']]), ['ann2', 'bob']);
    assert.deepEqual(said('@ann1 and @anna', [['ann2', 'Anna']]), ['ann1', 'ann2']);
    assert.deepEqual(said('@bob', [['ann2', 'Anna']]), ['bob']); // It was deleted again.
});

test('a first name mentions the only member who has it, and the longest name wins', () => {
    const names = { p: 'Priya Shah', a1: 'Ana Silva', a2: 'Ana Silva Costa' };
    const said = (text) => mentionsIn(text, Object.keys(names), (user) => names[user]);
    assert.deepEqual(said("@priya's turn, (@Priya) x@priya.org"), ['p', 'p']);
    assert.deepEqual(said('@Ana, @Ana Silva Costa, @Ana Silva.'), ['a2', 'a1']);
    assert.deepEqual(
        referencesIn('hi @Ana. @ @!', '@', () => undefined),
        [{ from: 3, to: 7, target: undefined }],
    );
});

for (const [user, announce] of [
    ['alice', (people) => people.changedMine()],
    ['bob', (people) => people.heard('bob', 2)],
])
    test(`a change that overtakes the reply with ${user}'s profile is not lost`, async () => {
        const people = new People(client);
        people.name(user);
        answer = async () => ({ name: 'New', ver: 2 });
        announce(people);
        await pass(100);
        assert.deepEqual([people.name(user), asked], ['New', [user, user]]);
    });

test('a name is proposed by the beginning of any of its words, or by the id', () => {
    const like = (wanted) => namedLike('Zo\u00eb van Dyk zvd', wanted);
    for (const wanted of ['', 'zo', 'dy', 'dyk zoe', 'zoe van', 'ZVD'])
        assert.ok(like(wanted), wanted);
    for (const wanted of ['oe', 'zoe bob']) assert.ok(!like(wanted), wanted);
});

test('the id before another one is next to it in the order of ids', () => {
    const ids = ['b', 'ba', 'b+', 'b~', 'c', '0', 'A', 'a', 'a~~', 'bob', 'z|'].sort();
    for (const user of ids) {
        const before = idBefore(user);
        if (user === '0') assert.equal(before, undefined);
        else assert.ok(isUser(before) && before < user, user);
        for (const other of ids)
            assert.equal(other > (before ?? ''), other >= user, `${other} ${user}`);
    }
});

test('lists and sentences name people; me they call you', () => {
    const nameOf = (user) => ({ bob: 'Bob B.', carol: 'Carol' })[user] ?? user;
    const b = { users: ['alice', 'carol', 'bob'] };
    assert.equal(
        systemText({ u: 'bob', k: 'join', b }, 'alice', nameOf),
        'Bob B. added you and Carol',
    );
    const ev = { u: 'bob', k: 'msg', b: { text: 'hi' } };
    assert.equal(previewOf(ev, 'alice', false, nameOf), 'Bob B.: hi');
});
