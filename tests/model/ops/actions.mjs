/* tests/model/ops/actions.mjs -- clicks on a bot's buttons, and the votes in polls. */
import { expect, expectEqual } from '../findings.mjs';
import { needsMember, needsRole, notSilenced, refuse } from '../rules.mjs';
import { latestEvents } from './exports.mjs';
import { compose, recordAnswer } from './messages.mjs';

const canRead = (user, { chat, s, deleted }) => [
    refuse(404, !chat.canRead(user, s), 'sent before the user joined'),
    refuse(409, chat.canRead(user, s) && deleted, 'deleted'),
];

/* A slash command's bot gets a server for clicks, and responds to a command with a button. */
async function postButton(t) {
    const posts = ({ command, chat }, hook) => command && chat.holds(hook, chat.writerRole);
    const hook = t.random.pick(
        t.world.users.filter((each) => posts(each, each) && !each.chat.archived),
    );
    const { chat, command } = hook ?? {};
    const user =
        hook && t.choose.subject((each) => chat.holds(each, chat.writerRole) && !each.silenced);
    if (!user) return null;
    if (!hook.clicks) {
        hook.clicks = [];
        const url = t.deployment.receivers.serve((body, reply) => {
            hook.clicks.push(JSON.parse(body).data);
            reply.end();
        });
        await t.operator('bot', 'actions', hook.id, '--to', url, '--url', t.deployment.origin());
    }
    const { b, markers } = compose(t, hook);
    const accessory = { type: 'button', action_id: 'go', text: { text: 'Go' } };
    const blocks = [{ type: 'section', block_id: 'b', text: { type: 'mrkdwn', ...b }, accessory }];
    command.answer = { blocks, response_type: 'in_channel' };
    const ok = await t.request(user, 'command', { c: chat.id, name: command.name }, [], {
        once: true,
    });
    command.calls.length = 0;
    if (!ok) return null;
    const event = (await latestEvents(t, chat)).find((ev) => ev.b?.text?.startsWith(b.text));
    expect(event?.b.actions, 'a message with a button is not stored', `${markers}`);
    return Object.assign(
        recordAnswer(t, chat, { s: event.s, k: 'msg', user: hook, b: event.b, markers }),
        { hasButton: true },
    );
}

export default {
    action: {
        weight: 2,
        feature: 'action',
        async run(t) {
            const earlier = t.world.chats.flatMap(({ messages }) =>
                messages.filter(({ hasButton }) => hasButton),
            );
            const isNew = earlier.length === 0 || t.random.chance(0.3);
            const message = isNew ? await postButton(t) : t.random.pick(earlier);
            if (!message) return;
            const { chat, s, user: hook } = message;
            const user = t.choose.actorIn(chat, 'member');
            const rules = [
                ...needsRole(chat, user, 'member', ...canRead(user, message)),
                notSilenced(user),
            ];
            // The model takes a 503 for an outage, so it does not click on a removed bot's button.
            if (!chat.members.has(hook) || hook.removed) return;
            const fields = { c: chat.id, s, action: 'b/go', key: t.name('key') };
            const ok = await t.request(user, 'action', fields, rules, { once: true });
            const clicks = hook.clicks.splice(0).map((click) => [click.c, click.s, click.u]);
            expectEqual(
                clicks,
                ok ? [[chat.id, s, user.id]] : [],
                "a bot's server gets the wrong clicks",
            );
        },
    },

    'action.take': {
        weight: 0.3,
        feature: 'action.take',
        async run(t, { user = t.choose.actor() }) {
            const ok = await t.request(user, 'action.take', { id: 'none', key: 'k' }, [
                notSilenced(user),
            ]);
            if (ok) expectEqual(ok.taken, false, 'a click that does not exist is taken');
        },
    },

    'poll.get': {
        weight: 1,
        readOnly: true,
        feature: 'poll.get',
        async run(t, { message = t.choose.event() }) {
            if (!message) return;
            const { chat, s } = message;
            const user = t.choose.actorIn(chat);
            const rules = needsMember(chat, user, ...canRead(user, message));
            const ok = await t.request(user, 'poll.get', { c: chat.id, s }, rules);
            // The actors react only with other emoji. actions_test has the rules for counting.
            if (ok)
                expectEqual(ok, { votes: {}, head: ok.head }, 'poll.get counts other reactions');
        },
    },
};
