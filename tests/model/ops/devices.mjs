/* tests/model/ops/devices.mjs -- listing and signing out devices and browsers, also in bulk. */
import { revoke, validClient } from '../barriers.mjs';
import { FRONTS } from '../deployment.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { Client } from '../reference.mjs';
import { browsers, endLinks, hasAccount } from './accounts.mjs';
import { freshToken } from './connections.mjs';

const MAX_DEVICES = 50;
const AGENT = 'a'.repeat(128);

const comesByToken = (user) => user.kind === 'token' && Boolean(validClient(user));

/* Connects a device that the model does not keep. The server may refuse it. */
async function visit(t, user, index) {
    const client = new Client(user, t.name('bulk-device-with-a-long-name-'), {
        token: await freshToken(t, user),
    });
    await t.requests.connect(client, {
        front: FRONTS[index % 2],
        fields: { ua: AGENT },
        tracked: false,
    });
    return client;
}

export default {
    'me.devices': {
        weight: 1,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            await t.poll(user, 'me.devices', {}, [], ({ devices }) => {
                expect(
                    devices.length <= MAX_DEVICES,
                    'too many devices are listed',
                    `${devices.length} of ${user.id}`,
                );
                const dropped = user.clients.filter(({ revoked }) => revoked === 'dropped device');
                const listed = dropped.filter(({ device }) =>
                    devices.some(({ dev }) => dev === device),
                );
                expectEqual(
                    listed.map(({ device }) => device),
                    [],
                    'a dropped device is listed',
                    user.id,
                );
            });
        },
    },

    'me.device.drop': {
        weight: 1.5,
        async run(t, { user = t.choose.actor((each) => each.clients.length > 1), victim }) {
            const client = t.scripted ? user.clients[0] : t.client(user);
            if (!victim && t.random.chance(0.25)) {
                // The server may close the connection before it replies, so this goes over HTTP.
                const options = { once: true, front: t.random.pick(FRONTS) };
                if (
                    user.isProgram ||
                    !(await t.request(client, 'me.device.drop', { all: true }, [], options))
                )
                    return;
                user.tokensFrom = (Math.floor(Date.now() / 1000) + 1) * 1000;
                endLinks(t, user, 'signed out everywhere');
                revoke(t, user.clients, 'signed out everywhere');
                return;
            }
            victim ??= t.random.prefer(0.9, user.clients, t.choose.actor().clients);
            if (victim === client || !victim.valid) return;
            // Only a device on the list has a known token, and bulk steps push devices off it.
            if (victim.user.crowded) await t.do('hello', { client: victim });
            const ok = await t.request(client, 'me.device.drop', { dev: victim.device });
            if (ok && victim.user === user) revoke(t, [victim], 'dropped device');
        },
    },

    'me.sessions': {
        weight: 0.7,
        readOnly: true,
        async run(t, { user = t.choose.actor(hasAccount), client = t.client(user) }) {
            const ok = await t.request(client, 'me.sessions', {});
            const own = ok?.sessions.find((session) => session.this);
            if (ok)
                expectEqual(
                    Boolean(own),
                    Boolean(client.cookie) || user.isProgram,
                    'me.sessions differs',
                    user.id,
                );
            return own?.id;
        },
    },

    'me.session.end': {
        weight: 1,
        async run(t, { user = t.choose.actor(hasAccount) }) {
            const client = t.client(user);
            const others = browsers(user).filter((other) => other !== client);
            if (t.random.chance(0.4)) {
                if (!(await t.request(client, 'me.session.end', { all: true }))) return;
                endLinks(t, user, 'other browsers were signed out');
                revoke(t, others, 'signed out');
                return;
            }
            const all = t.world.users
                .flatMap(browsers)
                .filter((other) => other.valid && other !== client);
            const victim = t.random.prefer(
                0.8,
                others.filter(({ valid }) => valid),
                all,
            );
            const id = victim && (await t.do('me.sessions', { user: victim.user, client: victim }));
            const ok = id && (await t.request(client, 'me.session.end', { id }));
            if (ok && victim.user === user) revoke(t, [victim], 'signed out');
        },
    },

    logout: {
        weight: 0.3,
        async run(t) {
            const client = t.random.pick(
                t.world.users.flatMap(browsers).filter(({ valid }) => valid),
            );
            const options = { once: true, front: t.random.pick(FRONTS) };
            if (client && (await t.request(client, 'logout', {}, [], options)))
                revoke(t, [client], 'logged out');
        },
    },

    /* Limits and revocations must hold however many devices a user has had. */
    'connect many devices': {
        weight: 0.2,
        async run(t, { user = t.choose.subject(comesByToken) }) {
            if (!user) return;
            const count = t.random.pick([70, 900]);
            t.log(`${user.name} (bulk) connects ${count} devices at once`);
            user.crowded = true;
            const clients = await Promise.all(
                Array.from({ length: count }, (_, i) => visit(t, user, i)),
            );
            for (const client of clients) client.connection?.close();
            await t.do('me.devices', { user });
        },
    },

    'drop many devices': {
        weight: 0.2,
        async run(t) {
            const hasDropped = (user) =>
                user.clients.some(({ revoked }) => revoked === 'dropped device');
            const user = t.choose.subject((each) => comesByToken(each) && hasDropped(each));
            if (!user) return;
            const count = t.random.pick([20, 110]);
            t.log(`${user.name} (bulk) connects and drops ${count} devices`);
            for (let i = 0; i < count; i++) {
                const { device: dev, connection } = await visit(t, user, i);
                connection?.close();
                await t.request(validClient(user), 'me.device.drop', { dev }, [], { quiet: true });
            }
        },
    },
};
