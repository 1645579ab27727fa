/* tests/model/ops/timers.mjs -- creating, listing, changing, canceling and firing timers. */
import { askBoth, validClient } from '../barriers.mjs';
import { expect, expectEqual } from '../findings.mjs';
import { needsWriter, refuse } from '../rules.mjs';
import { addTokenUser } from './connections.mjs';
import { mayPost } from './messages.mjs';

const FAR = 4e12; // A time in 2096.
const SERIES_AT = Date.UTC(2096, 0, 1, 9);
const TIMERS_MAX = 100;
const SERIES_MAX = 50;
const HALF_DAY_MS = 12 * 3600000;

const anyUser = (t) => t.choose.actorIn(t.choose.chat());
const step = (feature, run) => ({ weight: 1, readOnly: true, feature, run });

async function add(t, user, op, fields, rules) {
    const timer = { id: t.name('timer'), at: FAR, ...fields };
    if (user.timers.size < TIMERS_MAX && (await t.request(user, op, timer, rules)))
        user.timers.set(timer.id, timer);
}

/* Somebody's timer, and mostly its owner. */
function chooseTimer(t) {
    const owners = t.choose.actors.filter(({ timers }) => timers.size > 0);
    if (owners.length === 0) return {};
    const owner = t.random.pick(owners);
    const user = t.random.chance(0.8) ? owner : anyUser(t);
    const timer = t.random.pick([...owner.timers.values()]);
    return { user, timer, notOwn: refuse(409, user !== owner, "another's timer") };
}

/* What can happen between scheduling a message and its time. Each is a list of steps. */
function fatesOf(chat, owner, author) {
    const on = { chat, user: owner, users: [author] };
    const announcements = ['chat.set', { ...on, change: { settings: { send: 'admins' } } }];
    // A new connection would get the notice, which the model does not record.
    const toggle = ['parley user deactivate', { user: author, logsIn: false }];
    return {
        removed: [['chat.kick', on]],
        readded: [
            ['chat.kick', on],
            ['chat.add', on],
        ],
        reader: [['chat.role', { ...on, role: 'reader' }]],
        listener: [announcements],
        announcer: [announcements, ['chat.role', { ...on, role: 'admin' }]],
        deactivated: [toggle],
        reactivated: [toggle, toggle],
        unsilenced: [['parley user mute', { user: author, silenced: true }]],
        blocked: [['me.block', { user: owner, other: author }]],
    };
}

async function scheduleBefore(t, fate, owner) {
    const author = await addTokenUser(t, t.name(fate));
    const given = { user: owner, users: [author], settings: {}, limit: Infinity };
    const chat = fate === 'blocked' ? t.world.direct(owner, author) : await t.do('chat.new', given);
    await t.do('send', { chat, user: owner, plain: true });
    const fields = { at: Date.now() + HALF_DAY_MS, c: chat.id, b: { text: 'Scheduled' } };
    await add(t, author, 'timer.send', fields, []);
    for (const [name, choices] of fatesOf(chat, owner, author)[fate]) await t.do(name, choices);
    return { chat, owner, author, held: fate === 'reactivated' };
}

/* The message must be sent if and only if its author could send it now, and nothing has held it. */
async function checkFired(t, { chat, owner, author, held }) {
    const allowed = !held && author.active && !mayPost(t, chat, author).some(Boolean);
    const notices = `d/${[author.id, 'bot:reminders'].sort().join('/')}`;
    await t.eventually(async () => {
        if (!allowed) {
            const text = await t.operator('chat', 'tail', notices);
            expect(
                text.includes('could not be sent'),
                'a refused timer is not reported',
                author.id,
            );
        }
        for (const { value } of await askBoth(t, validClient(owner), 'hist', { c: chat.id })) {
            const sent = value.ev.filter(({ scheduled }) => scheduled).map(({ u }) => u);
            expectEqual(
                sent,
                allowed ? [author.id] : [],
                "a timer ignores its owner's rights",
                author.id,
            );
        }
    });
}

export default {
    /* The model does not record these messages, so this is the last step of a seed. */
    'timers fire': {
        weight: 0,
        feature: 'timer.send',
        async run(t) {
            if (t.world.people !== 'all') await t.do('parley org visibility', { people: 'all' });
            const owner = await addTokenUser(t, t.name('owner'));
            const all = [];
            for (const fate of Object.keys(fatesOf()))
                all.push(await scheduleBefore(t, fate, owner));
            await t.do('a day passes');
            for (const scheduled of all) await checkFired(t, scheduled);
        },
    },

    'timer.remind repeating': step('timer.repeat', async (t) => {
        const user = anyUser(t);
        const start = new Date(SERIES_AT).toISOString().slice(0, 16);
        const repeat = { every: t.random.pick(['day', 'year']), interval: 1, start, tz: 'UTC' };
        if ([...user.timers.values()].filter((timer) => timer.repeat).length < SERIES_MAX)
            await add(t, user, 'timer.remind', { at: SERIES_AT, text: t.name('note'), repeat }, []);
    }),

    'timer.remind': step('timer.remind', (t) =>
        add(t, anyUser(t), 'timer.remind', { text: t.name('note') }, []),
    ),

    'timer.send': step('timer.send', async (t) => {
        const chat = t.choose.chat();
        if (chat.members.size === 0) return;
        const user = t.choose.actorIn(chat);
        const fields = { c: chat.id, b: { text: t.name('later') } };
        await add(t, user, 'timer.send', fields, needsWriter(chat, user));
    }),

    'timer.set': step('timer.set', async (t) => {
        const { user, timer, notOwn } = chooseTimer(t);
        if (!timer) return;
        const chat = t.world.chats.find(({ id }) => id === timer.c);
        const left = refuse(404, timer.c && !chat?.members.has(user), 'not a member');
        const text = t.name('changed');
        const fields = {
            id: timer.id,
            at: timer.at + 1,
            ...(timer.c ? { b: { text } } : { text }),
        };
        if (await t.request(user, 'timer.set', fields, [notOwn ?? left]))
            Object.assign(timer, fields);
    }),

    'timer.cancel': step('timer.cancel', async (t) => {
        const { user, timer, notOwn } = chooseTimer(t);
        if (
            timer &&
            (await t.request(user, 'timer.cancel', { id: timer.id }, [notOwn], { once: true }))
        )
            user.timers.delete(timer.id);
    }),

    timers: step('timers', async (t) => {
        const { user = anyUser(t) } = chooseTimer(t);
        const listed = [];
        for (let from = 0; from !== undefined;) {
            const page = await t.request(user, 'timers', { from });
            if (!page) return;
            listed.push(...page.timers);
            from = page.next;
        }
        const lines = (timers) => [...timers].map((timer) => JSON.stringify(timer)).sort();
        expectEqual(lines(listed), lines(user.timers.values()), 'timers differ', `${user.name} `);
    }),
};
