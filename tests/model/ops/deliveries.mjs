/* tests/model/ops/deliveries.mjs -- notifications, digests and outgoing webhooks.
 *
 * The watchdog checks that nothing arrives that must not. The `await` steps check that what must
 * arrive does. */
import { validClient } from '../barriers.mjs';
import { eventually, expect, expectEqual, Finding } from '../findings.mjs';
import { markersIn } from '../reference.mjs';
import { FACT, mayRefuse } from '../rules.mjs';

const RESEND_MS = 2500;
const STEPS_AFTER_KILL = 800;

const relaysOf = (chat) => [...chat.members.keys()].flatMap(({ relay }) => relay ?? []);
const isSubscribed = (client) => client.valid && client.subscription;
const canWrite = (chat, user) =>
    chat.holds(user, chat.writerRole) && !user.silenced && validClient(user);

/* A recipient for whom `suitable` holds, and another user who can write to them in a group. */
function choosePair(t, suitable) {
    // After a kill it takes some 15 s until notifications flow again; most steps do not wait for
    // it.
    if (t.step - t.kills.steps.at(-1) < STEPS_AFTER_KILL && !t.thorough && t.random.chance(0.9))
        return undefined;
    const pairs = t.world.groups.flatMap((chat) => {
        const members = [...chat.members.keys()];
        const senders = members.filter((user) => canWrite(chat, user));
        return members
            .filter((user) => suitable(user) && !user.muted)
            .flatMap((user) => senders.map((sender) => ({ chat, user, sender })))
            .filter(({ user, sender }) => user !== sender && !user.blocks.has(sender));
    });
    return t.random.prefer(
        0.7,
        pairs.filter(({ chat }) => relaysOf(chat).length > 0),
        pairs,
    );
}

/* Sends messages until one is delivered. The server may skip a message while it still thinks that
 * the user is online, or when a front-end dies, but it must not skip them all. */
async function sendUntil(t, { chat, user, sender }, rule, arrived, before = () => {}) {
    const deadline = performance.now() + t.options.patienceMs;
    const sent = [];
    t.deployment.receivers.endOutage();
    await t.aside(async () => {
        for (let waitMs = RESEND_MS; ; waitMs *= 1.5) {
            await before();
            await t.do('disconnect', { user });
            sent.push(await t.do('send', { chat, user: sender, plain: true }));
            try {
                return await eventually(
                    () => waitMs,
                    () => expect(sent.some(arrived), rule, `${user.name} in ${chat.id}`),
                );
            } catch (error) {
                if (!(error instanceof Finding) || performance.now() > deadline) throw error;
            }
        }
    });
}

/* Steps that end somebody's access to something, for use while deliveries are stuck. */
const REVOCATIONS = [
    'send del',
    'chat.kick',
    'chat.leave',
    'me.device.drop',
    'push.drop',
    'parley user deactivate',
];

export default {
    'push.add': {
        weight: 3,
        async run(t, { user = t.choose.actor() }) {
            const client = t.client(user);
            const entitled = () => client.valid && client.subscription !== null;
            const subscription = { user, entitled, received: new Set() };
            t.watchdog.register(subscription);
            const fields = t.deployment.receivers.subscribe(subscription);
            if (await t.request(client, 'push.add', fields)) client.subscription = subscription;
        },
    },

    'push.drop': {
        weight: 0.5,
        async run(
            t,
            { client = t.client(t.choose.actor((user) => user.clients.some(isSubscribed))) },
        ) {
            if (await t.request(client, 'push.drop', {})) client.subscription = null;
        },
    },

    /* The model's receivers expect only messages, so the device unsubscribes first. */
    'push.test': {
        weight: 0.2,
        async run(t, { user = t.choose.actor() }) {
            const client = t.client(user);
            if (client.subscription) await t.do('push.drop', { client });
            if (client.subscription) return;
            const ok = await t.request(client, 'push.test', {}, [
                mayRefuse(429, true, 'tests are limited'),
            ]);
            if (ok)
                expectEqual(
                    ok.result,
                    'unsubscribed',
                    'a test reaches an ended subscription',
                    user.id,
                );
        },
    },

    'push.get': {
        weight: 0.5,
        readOnly: true,
        async run(t, { client = t.client(t.choose.actor()) }) {
            const ok = await t.request(client, 'push.get', {});
            if (ok)
                expectEqual(
                    ok.rule,
                    client.user.muted ? 'nothing' : 'all',
                    'push.get differs',
                    client.user.id,
                );
        },
    },

    'push.set': {
        weight: 0.7,
        async run(t, { user = t.choose.actor() }) {
            const muted = t.random.chance(0.25);
            if (await t.request(user, 'push.set', { rule: muted ? 'nothing' : 'all' }))
                user.muted = muted;
        },
    },

    'parley org notifications': {
        weight: 0.3,
        async run(t, { notices = t.random.pick(['text', 'text', 'text', 'name', 'none']) }) {
            await t.operator('org', 'notifications', notices);
            t.world.notices = notices;
        },
    },

    'await a notification': {
        weight: 0.4,
        async run(t) {
            const pair = choosePair(t, (user) => user.clients.some(isSubscribed));
            if (!pair) return;
            const { subscription } = pair.user.clients.find(isSubscribed);
            const arrived = ({ chat, s }) => subscription.received.has(FACT.event(chat.id, s));
            await sendUntil(t, pair, 'no notification arrives', arrived);
        },
    },

    'await a digest': {
        weight: 0.1,
        async run(t) {
            const pair = choosePair(
                t,
                (user) =>
                    user.digests && user.confirmed && user.clients.some((c) => c.valid && c.cookie),
            );
            if (!pair) return;
            const { user, chat } = pair;
            const { mails } = t.deployment.receivers.mailboxes.get(user.login);
            const before = mails.length;
            // There is no second digest until the user has been back and has read the chat.
            const comeBack = async () => {
                await t.do('hello', { client: validClient(user), isStream: false, active: true });
                await t.do('mark', { chat, user, all: true });
            };
            const arrived = () =>
                mails
                    .slice(before)
                    .some((mail) => t.world.notices !== 'text' || markersIn(mail).length > 0);
            // A digest that a kill interrupted blocks the next one for minutes, so then one try
            // is made, and it may fail.
            const interrupted = t.kills.steps.at(-1) > t.deployment.receivers.restarted + 1;
            const end = interrupted ? performance.now() + RESEND_MS : Infinity;
            const done = () => arrived() || performance.now() > end;
            await sendUntil(t, pair, 'no digest arrives', done, comeBack);
        },
    },

    'await outgoing webhooks': {
        weight: 0.2,
        readOnly: true,
        async run(t) {
            t.deployment.receivers.endOutage();
            await t.eventually(() => {
                for (const hook of t.world.users.filter(({ relay }) => relay?.entitled())) {
                    const { chat, relay } = hook;
                    const due = chat.messages.filter(
                        (m) => m.s > chat.members.get(hook).joined && !m.deleted,
                    );
                    const missing = due.filter(
                        ({ s }) => !relay.received.has(FACT.event(chat.id, s)),
                    );
                    expectEqual(
                        missing.map(({ s }) => s),
                        [],
                        'an outgoing webhook misses messages',
                        chat.id,
                    );
                }
            });
        },
    },

    /* Makes deliveries of a message fail, and changes something before the server retries them. */
    outage: {
        weight: 0.6,
        async run(t, { changes = 3 }) {
            const pair = choosePair(t, (user) => user.clients.some(isSubscribed));
            if (!pair) return;
            const { receivers } = t.deployment;
            const { subscription } = pair.user.clients.find(isSubscribed);
            subscription.held = false;
            t.log('the push service and the webhook server stop responding');
            let tries = 0;
            await sendUntil(
                t,
                pair,
                'no notification arrives',
                ({ chat, s }) =>
                    subscription.held || subscription.received.has(FACT.event(chat.id, s)),
                // Repeated outages would make the server back off from the push service.
                () => (tries++ === 0 ? receivers.beginOutage() : receivers.endOutage()),
            );
            t.choose.sticky = true;
            for (const name of t.random.shuffle(REVOCATIONS).slice(0, changes)) {
                Object.assign(t.choose.focus, {
                    chat: pair.chat,
                    user: pair.user,
                    message: pair.chat.messages.at(-1),
                });
                await t.do(name);
            }
            t.choose.sticky = false;
            receivers.endOutage();
            return { ...pair, subscription };
        },
    },

    'await a retry': {
        weight: 0.1,
        async run(t) {
            const { chat, user, subscription } = (await t.do('outage', { changes: 0 })) ?? {};
            // A kill loses the notifications that wait for a retry.
            if (!chat || t.kills.steps.at(-1) > t.step - 10) return;
            const before = subscription.received.size;
            await t.eventually(() => {
                const arrived = subscription.received.size > before || !subscription.held;
                expect(arrived, 'a notification is not retried', `${user.name} in ${chat.id}`);
            });
        },
    },
};
