/* lives.mjs -- turning points: a first login, a chat that becomes encrypted, a deactivation.
 *
 * Each takes a host, who is a founder of the first group, and another person. Those two do nothing
 * else meanwhile. */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

import { directId } from '../../../chatd/js/base/ids.js';
import { SECRET } from './leaks.mjs';
import { Person } from './person.mjs';
import { attachment, message, pin, reaction, write } from './steps.mjs';
import { until } from './waiting.mjs';

const NEWCOMERS = ['gina', 'hugo', 'iris'];

async function readyDevice(person) {
    const device = person.devices[0] ?? person.newDevice();
    await person.unlock(device);
    return device;
}

const sent = (device, { c, name }) =>
    device.until(`the outbox of ${name}`, (client) => !client.conversation(c).outbox.items.length);

/* The person accepts members if they are asked to. The audit checks that the question had a cause. */
async function say(person, chat, contentOf = message) {
    const device = await readyDevice(person);
    await until(`a message to ${chat.name}`, async () => {
        const b = await write(person, device, chat, 'msg', contentOf);
        await sent(device, chat);
        const { refused } = device.client.conversation(chat.c).outbox;
        const { reason, users } = refused.find((item) => item.b === b)?.why ?? {};
        if (reason !== 'unaccepted') return true;
        await person.insist('accept', device, () => device.call('accept', chat.c, users));
        return false;
    });
}

/* Someone logs in once and out again, with no recovery key and no warning. The host then tries to
 * write to them. Either that is refused, or they must be able to read it. */
async function firstLogin(host) {
    const { run } = host;
    const name = NEWCOMERS.find((one) => !run.person(one));
    if (!name) return;
    const person = new Person(run, name);
    run.people.push(person);
    const first = await readyDevice(person);
    const { id } = first;
    await first.call('logOut').finally(() => person.discard(first));
    await run.cluster.request(name, 'keys.remove', { device: id }); // As a browser's /v1/logout does.

    const pair = [host.name, name];
    const c = directId(...pair);
    const chat = { c, name: `the chat with ${name}`, founders: pair, admins: [], may: pair };
    const start = async () => {
        const device = await readyDevice(host);
        await host.insist('enable', device, () => device.client.encryption.enable(c));
        run.chats.push(chat);
        await say(host, chat);
    };
    await start().catch((error) => {
        if (error.t !== 'NOKEYS') throw error;
        run.count('refusals: NOKEYS');
    });
    const second = person.newDevice();
    if ((await person.insist('sync', second, () => person.sync(second))).state !== 'ready') {
        run.report('a message was sent to keys that nobody has', `${chat.name}: ${second}`);
        await person.resetIdentity(second, false);
    }
    await person.saveRecoveryKey(second);
    if (!run.chats.includes(chat)) await start();
    run.chats[0].may = [...run.chats[0].may, name];
    run.count('first logins');
}

/* What a client sends that knows nothing of encryption. The leak search looks for it later. */
async function sendAsOldClient({ run, name }, c, re) {
    const text = `${SECRET}refused`;
    const send = (fields) => ['send', { key: randomUUID(), k: 'msg', b: { text }, ...fields }];
    const requests = [
        send({}),
        send({ th: re }),
        send({ k: 'edit', re }),
        send({ k: 'react', re, b: { e: text } }),
        send({ b: undefined, fwd: { c, s: re } }),
        ['file.new', { size: 1, name: text }],
    ];
    for (const [op, fields] of requests) {
        const front = run.random.pick(run.cluster.fronts);
        const reply = await run.cluster
            .request(name, op, { c, ...fields }, front)
            .catch((error) => error);
        if (reply.status === 403) run.count('refusals: plain text');
        else run.report('plain text was not refused', `${op}: ${JSON.stringify(reply)}`);
    }
}

/* Waits until the device shows an event of this kind and body, and returns its seq. */
async function shown(device, { c }, k, b) {
    const isIt = (event) => event.k === k && (!b || isDeepStrictEqual(event.b, b));
    const what = `the ${k} ${JSON.stringify(b)} in ${c}`;
    return (await device.until(what, (client) => client.open(c).chat.events.find(isIt))).s;
}

/* Uses every feature in a chat that is still plain. Returns the seq of a message by the person. */
async function usePlainChat(host, person, chat) {
    const { run } = host;
    const [device, hosts] = [await readyDevice(person), await readyDevice(host)];
    const send = async (k, contentOf, about) => {
        const b = await write(person, device, chat, k, (marker) => ({
            ...contentOf(marker),
            ...about,
        }));
        await sent(device, chat);
        return shown(hosts, chat, k, b);
    };
    const [kept, deleted] = [await send('msg', message), await send('msg', message)];
    await send('msg', run.cluster.bucket ? attachment : message, { th: kept });
    for (const re of [kept, deleted]) {
        await send('edit', message, { re });
        await send('react', reaction, { re });
        await send('pin', pin, { re });
    }
    const fwd = { c: chat.c, s: deleted };
    await run.cluster.request(host.name, 'send', { c: chat.c, key: randomUUID(), k: 'msg', fwd });
    await send('del', () => ({}), { re: deleted });

    // Forwarding to a plain chat reveals the message, so it has no marker. Other steps ignore it.
    const [source] = run.chats;
    const b = { text: `for everyone ${randomUUID()}` };
    await hosts.until('an open chat', (client) => client.open(source.c).phase === 'open');
    await say(host, source, () => ({ b: { ...b } }));
    const s = await shown(hosts, source, 'msg', b);
    await host.insist('forward', hosts, () =>
        hosts.client.encryption.forward(source.c, s, chat.c, randomUUID()),
    );
    await shown(device, chat, 'msg', { ...b, forwarded: true });
    return kept;
}

/* The host encrypts a plain chat while the person is offline and writing. */
async function encryptWhileAway(host, person) {
    const { run } = host;
    const pair = [host.name, person.name];
    let c = directId(...pair);
    if (run.chats.some((chat) => chat.c === c) || run.random.chance(0.5)) {
        const group = { key: randomUUID(), users: [person.name] };
        ({ c } = await run.cluster.request(host.name, 'chat.new', group));
    }
    const chat = { c, name: `the once plain ${c}`, founders: pair, admins: [], may: pair };
    const s = await usePlainChat(host, person, { ...chat, plain: true });
    const [device] = person.devices;

    await device.offline(async () => {
        await run.cluster.request(host.name, 'chat.encrypt', { c });
        run.chats.push(chat);
        await write(person, device, chat, 'msg', message);
        await write(person, device, chat, 'msg', (marker) => ({ ...message(marker), th: s }));
        await write(person, device, chat, 'edit', (marker) => ({ ...message(marker), re: s }));
        await write(person, device, chat, 'pin', (marker) => ({ ...pin(marker, false), re: s }));
        if (run.cluster.bucket) await write(person, device, chat, 'msg', attachment);
        // A chat that is followed may hear of the switch along with the hello, before it sends.
        if (run.options.script) device.client.conversation(c).phase = 'closed';
        else if (run.random.chance(0.5)) device.turnOff();
    });
    await person.unlock(device);
    await sent(device, chat);
    await sendAsOldClient(person, c, s);
    run.count('chats encrypted while a member was offline');
}

/* The person is removed from a group while offline, so they cannot learn that it is now encrypted. */
async function removeWhileAway(host, person) {
    const request = (op, fields) => host.run.cluster.request(host.name, op, fields);
    const users = [person.name];
    const { c } = await request('chat.new', { key: randomUUID(), users });
    const chat = {
        c,
        name: `the former ${c}`,
        founders: [host.name],
        admins: [],
        may: [host.name],
    };
    await say(person, { ...chat, plain: true });
    const [device] = person.devices;
    await device.offline(async () => {
        await request('chat.kick', { c, users });
        await request('chat.encrypt', { c });
        host.run.chats.push(chat);
        await write(person, device, chat, 'msg', message);
        if (host.run.cluster.bucket) await write(person, device, chat, 'msg', attachment);
    });
    await sent(device, chat);
}

/* Logs in again on the storage that a logout has left. */
async function checkNoKeys(person, { images, name }) {
    const { run } = person;
    const device = person.newDevice({ image: images.at(-1) });
    const { state } = await person.insist('sync', device, () => person.sync(device));
    if (state !== 'locked') run.report('a logout left keys behind', `${name}, now ${device}`);
    run.count('logouts while deactivated');
}

/* The person gets no key to what is sent meanwhile, and reads everything else after their return.
 * A device on which they log out meanwhile keeps no keys, although it cannot reach the server. */
async function deactivate(host, person) {
    const { run, name: user } = person;
    const { cluster, history } = run;
    const returned = await readyDevice(person);
    const from = history.now();
    await cluster.parley('user', 'deactivate', user);
    const [since, second] = [history.now(), Math.floor(Date.now() / 1000)];
    await say(host, run.chats[0]);
    history.deactivations.push({ user, from: since, to: history.now() });
    await returned.call('logOut');
    person.discard(returned);
    // Tokens from the same second as the deactivation are revoked too.
    await until('the next second', () => Math.floor(Date.now() / 1000) > second);
    await cluster.parley('user', 'activate', user);
    // The client tells these apart by the time since each happened.
    const reasons = run.options.script ? ['deactivated'] : ['earlier-identity', 'missing-key'];
    history.exceptions.push({ name: 'deactivated', user, from, to: history.now(), reasons });
    for (const device of person.devices) {
        device.turnOff();
        device.logIn();
    }
    await say(host, run.chats[0]);
    await checkNoKeys(person, returned);
    await readyDevice(person);
    run.count('deactivations');
}

export const LIVES = { firstLogin, encryptWhileAway, deactivate, removeWhileAway };
