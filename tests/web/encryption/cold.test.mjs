/* tests/web/encryption/cold.test.mjs -- recent changes to an encrypted message that is in cold history.
 *
 * The cluster is real, but the outage is simulated in each client's session. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Refusal } from '../../../chatd/js/connection/wire.js';
import { file, randomId } from '../../../chatd/js/node.js';
import { expect, LIMIT, World } from './clients.mjs';

const COLD = { code: 503, t: 'COLD', retry: true };

let world, alice, bob, bots, team, news, old;

/* Reads of the old message fail, or hang until resume() is called. */
function outage({ session }, { hangs }) {
    const request = session.request.bind(session);
    const state = { down: true };
    const resumed = new Promise((resolve) => {
        state.resume = () => resolve((state.down = false));
    });
    session.request = async (op, fields, options) => {
        if (op === 'hist' && fields.c === team && fields.from === old && fields.limit === 1) {
            if (fields.hot || (state.down && !hangs)) throw new Refusal(COLD);
            await resumed;
        }
        return request(op, fields, options);
    };
    return state;
}

before(async () => {
    world = await World.start();
    [alice, bob] = [await world.tab('alice'), await world.tab('bob')];
    const store = (id) => file(world.cluster.path(`${id}.store`));
    bots = ['echo', 'audit'].map((id) => world.bot(id, { store: store(id), encryption: true }));
    for (const bot of bots) await bot.encryption.ready();
    team = await alice.groups.make('a', 'Team', ['bob', 'echo', 'audit']);
    news = await alice.groups.make('b', 'News', ['audit']);
    await alice.encryption.enable(team);
    alice.say(team, 'old');
    await expect(() => bob.texts(team), ['old']);
    old = bob.seqOf(team, 'old');
    alice.conversation(team).send({ e: '+' }, randomId(), { k: 'react', re: old });
    alice.say(team, 'recent');
    await expect(() => bob.texts(team), ['old +1', 'recent']);
    // The bots have handled the old message in an earlier run.
    for (const bot of bots) {
        bot.forget(team);
        bot.positions.set(team, old);
        bot.heard(team, old + 2);
    }
}, LIMIT);

after(() => world?.stop());

test('a recent page does not wait for the message of a reaction', LIMIT, async () => {
    const { resume } = outage(bob, { hangs: true });
    bob.encryption.features.reader.clear();
    const { ev } = await bob.session.request('hist', { c: team, from: old + 1 });
    let finished = false;
    bob.encryption.decrypting.get(ev[1]).then(() => (finished = true));
    await expect(() => finished, true);
    assert.deepEqual([ev[0].b, ev[1].b.text], [undefined, 'recent']);
    const heard = [];
    bob.subscribe((what, { k, b } = {}) => what === 'event' && k === 'react' && heard.push(b.e));
    alice.conversation(team).send({ e: '?' }, randomId(), { k: 'react', re: old });
    await expect(() => bob.open(team).chat.events.at(-1).k, 'react');
    resume();
    await expect(() => [ev[0].b?.e, heard], ['+', ['?']]);
});

test('messages() goes on past the reaction', LIMIT, async () => {
    outage(bots[0], { hangs: false });
    let text;
    bots[0]
        .messages()
        .next()
        .then(({ value }) => (text = value?.text));
    await expect(() => text, 'recent');
});

test('events() goes on with other chats, and keeps the order of this one', LIMIT, async () => {
    const { resume } = outage(bots[1], { hangs: false });
    const heard = [];
    (async () => {
        for await (const { k, b } of bots[1].events())
            if (k === 'msg' || k === 'react') heard.push(b.text ?? b.e);
    })();
    alice.say(news, 'elsewhere');
    await expect(() => heard, ['elsewhere']);
    resume();
    await expect(() => heard, ['elsewhere', '+', 'recent', '?']);
});

test(
    'a reaction that cannot be encrypted is refused, and later messages are sent',
    LIMIT,
    async () => {
        outage(alice, { hangs: false });
        alice.encryption.features.reader.clear();
        const refusals = [];
        alice.subscribe((what, error) => what === 'refused' && refusals.push(error.t));
        alice.conversation(team).send({ e: '!' }, randomId(), { k: 'react', re: old });
        alice.say(team, 'after');
        await expect(() => [refusals, bob.texts(team).at(-1)], [['COLD'], 'after']);

        const reaction = bots[0].send(team, { e: '!' }, { k: 'react', re: old });
        reaction.catch((error) => refusals.push(error.t));
        bots[0].send(team, 'last');
        await expect(() => [refusals, bob.texts(team).at(-1)], [['COLD', 'COLD'], 'last']);
    },
);
