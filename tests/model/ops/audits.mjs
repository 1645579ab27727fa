/* tests/model/ops/audits.mjs -- the passing of time, and the check of everything that ends a
 * seed. */
import { revoke, validClient } from '../barriers.mjs';
import { FRONTS } from '../deployment.mjs';
import { browsers } from './accounts.mjs';

const HOURS = 25; // Longer than single sign-on sessions, links, invitations and silences last here.

export default {
    /* The front-ends are down while the clock jumps, because their timers would not notice it. */
    'a day passes': {
        weight: 0.1,
        async run(t) {
            const { world, deployment } = t;
            t.log('a day passes');
            await t.kills.restart(FRONTS, async () => {
                await deployment.sleepFor(HOURS);
                deployment.receivers.restarted = t.settled;
            });
            for (const user of world.users) {
                Object.assign(user, { silenced: false, reports: 0, askedToConfirm: false });
                if (user.kind === 'sso') revoke(t, browsers(user), 'expired single sign-on');
            }
            world.life.endSessions('expired', ({ method }) => method === 'provider');
            for (const each of [...world.links, ...world.invitations]) each.ended ??= 'expired';
            for (const file of world.files) file.old = true;
        },
    },

    /* Every user reads everything, and every ended credential and link is tried once more. */
    'final audit': {
        weight: 0,
        async run(t) {
            const { world } = t;
            await t.do('parley org notifications', { notices: t.random.pick(['name', 'none']) });
            for (const name of [
                'await a notification',
                'await a digest',
                'await outgoing webhooks',
            ])
                await t.do(name);
            await t.script(async () => {
                for (const user of t.choose.actors.filter(validClient)) {
                    for (const chat of world.chats) {
                        if (!chat.pair || chat.members.has(user))
                            await t.do('hist', { chat, user, whole: true });
                    }
                    for (const name of ['inbox', 'threads', 'reports']) await t.do(name, { user });
                }
            });
            for (const message of world.chats.flatMap((chat) => chat.messages)) {
                const outdated = message.deleted || message.edits.length > 0;
                if (outdated) await t.do('find', { message, q: message.markers.at(-1) });
            }
            for (const client of world.users.flatMap((user) => user.clients)) {
                if (!client.valid) await t.do('hello with an ended credential', { client });
            }
            for (const link of world.links) await t.do('use a reset link', { link, look: true });
            await t.do('parley chat export', { chat: null });
            await t.do('parley user export');
            await t.do('parley audit');
        },
    },
};
