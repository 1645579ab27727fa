/* tests/model/leavers/paths.mjs -- every way in which a person can read or act. */
import { until } from '../../lib/until.mjs';
import { FRONTS } from '../deployment.mjs';
import { expect } from '../findings.mjs';
import { assertion, newPasskey } from '../ops/passkeys.mjs';

/** @import { User } from '../../lib/client.mjs' */
/** @import { Company, Person } from './company.mjs' */
/**
 * @typedef {object} Scene
 * @property {Company} company
 * @property {string} chat A channel of everyone.
 * @property {User} owner The channel's owner, who comes from neither source.
 * @property {number} scheduledMs When the scheduled messages are due.
 *
 * @typedef {() => Promise<boolean> | boolean} Probe Whether a path still works.
 * @typedef {(scene: Scene, person: Person) => Promise<Probe> | Probe} Path Sets up a path.
 */

/* Only a refusal counts as closed. An overload or a rate limit would pass by itself. */
async function worksSomewhere(/** @type {(front: number) => Promise<number>} */ request) {
    const codes = [];
    for (const front of FRONTS) codes.push(await request(front));
    const clear = codes.every((code) => [200, 401, 403, 404, 410].includes(code));
    expect(clear, "a leaver's request has no clear outcome", `${codes}`);
    return codes.includes(200);
}

/** @returns {Probe} */
const reads = ({ company, chat }, credentials) => {
    const clients = FRONTS.map((front) => company.client(front, credentials));
    return () => worksSomewhere((front) => clients[front - 1].status('hist', { c: chat }));
};

/** @returns {Probe} */
const posts = ({ company }, op, fields) => {
    return () => worksSomewhere(async (j) => company.visitors[j - 1].status(op, await fields()));
};

/** @type {Record<string, Path>} These can be probed at any time. */
export const PATHS = {
    session: (scene, { browser }) => reads(scene, { cookie: browser.cookie }),

    token: (scene, { id }) => reads(scene, { token: scene.company.cluster.token(id) }),

    async WebSocket({ company }, { browser }) {
        const connection = await company.onlineClient(2, browser.cookie).connect();
        return () => !connection.closeCode;
    },

    async 'event stream'({ company }, { browser }) {
        const client = company.onlineClient(1, browser.cookie);
        const headers = { 'parley-device': 'stream' };
        const stream = await client.open('POST', '/v1/stream', headers, (request) => {
            request.setTimeout(0).end('{}');
        });
        stream.resume();
        return () => stream.statusCode === 200 && !stream.closed;
    },

    async passkey(scene, person) {
        const run = scene.company.asRun;
        const { fields, passkey } = await newPasskey(run, person);
        await person.browser.ask('me.passkey.new', fields);
        return posts(scene, 'passkey', async () => (await assertion(run, passkey)).fields);
    },

    async invitation(scene, { browser }) {
        const { code } = await browser.ask('invite.new');
        return posts(scene, 'invitation', () => ({ code }));
    },

    async bot({ company }, { browser, name }) {
        const { token } = await browser.ask('bot.add', { name });
        const clients = FRONTS.map((front) => company.client(front, { token }));
        return () => worksSomewhere((front) => clients[front - 1].status('me.get'));
    },

    // An incoming webhook is no such path: it cannot read, and outlasts its owner.
    async command({ company, chat }, { browser, name }) {
        const fields = { c: chat, name, url: company.cluster.origin() };
        const { path } = await browser.ask('command.add', fields);
        const post = (j) => company.visitors[j - 1].exchange('POST', path, '{"text":"Hi"}');
        return () => worksSomewhere(async (j) => (await post(j)).status);
    },

    // This comes last, because a failed login could tell Parley that the person has left.
    password: (scene, { name, password }) =>
        posts(scene, 'login', () => ({ login: name, password })),
};

/** @type {Record<string, Path>} These are probed once deliver() has run. */
export const DELIVERIES = {
    async 'push notification'({ company }, { browser, name }) {
        const { endpoint, keys } = company.push.subscribe(`/${name}`).toJSON();
        await browser.ask('push.get', {}, 'phone'); // This creates the server's key.
        await browser.ask('push.set', { rule: 'mentions' });
        await browser.ask('push.add', { endpoint, keys }, 'phone');
        return () => company.push.told.some(({ path }) => path === `/${name}`);
    },

    async 'scheduled message'({ chat, owner, scheduledMs }, { browser, id }) {
        const fields = { id: 'later', at: scheduledMs, c: chat, b: { text: 'Scheduled' } };
        await browser.ask('timer.send', fields);
        return async () =>
            (await owner.ask('hist', { c: chat })).ev.some(
                ({ u, scheduled }) => scheduled && u === id,
            );
    },
};

/**
 * Lets time pass until the scheduled messages are due, and mentions everyone. Then it waits until
 * `arrived` holds, with the clock at its normal speed, so that no delivery times out.
 * @param {Scene} scene @param {(Person & {leaves: boolean})[]} people
 * @param {() => Promise<boolean>} arrived
 */
export async function deliver({ company, chat, owner, scheduledMs }, people, arrived) {
    company.disconnect(); // Users who are online get no push notifications.
    while (Date.now() < scheduledMs) await company.tick();
    // A leaver's first notification would arrive before the second one of those who stay.
    for (let round = 0; round < 2; round++) {
        const isLeavers = ({ path }) =>
            people.some(({ name, leaves }) => leaves && path === `/${name}`);
        company.push.told = company.push.told.filter(isLeavers);
        await owner.say(chat, 'Confidential', { ment: people.map(({ id }) => id) });
        await until('those who stay get their deliveries', arrived);
    }
}
