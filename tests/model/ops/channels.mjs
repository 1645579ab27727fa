/* tests/model/ops/channels.mjs -- reading before joining, archiving and deleting.
 *
 * A group stays archived only for a few steps, and only the groups of outsiders are deleted, so
 * that the actors keep groups in which things happen. */
import { ifChanged } from '../audit_log.mjs';
import { chatSettles } from '../barriers.mjs';
import { expectEqual } from '../findings.mjs';
import { needsMember, needsOrgAdmin, needsRole, notSilenced, refuse } from '../rules.mjs';
import { outsider } from './encryption.mjs';

const WHILE_ARCHIVED = [
    ...['send', 'send reply', 'send edit', 'send react', 'send pin', 'send del', 'hist'],
    ...['chat.add', 'chat.kick', 'chat.join', 'chat.set', 'chat.find', 'hist of a preview'],
];

async function setArchived(t, op, chat) {
    const user = t.random.chance(0.25) ? t.choose.orgAdmin() : t.choose.actorIn(chat, 'admin');
    const asAdmin = user.isAdmin && !chat.isGroupDm && (chat.isOpen || chat.members.has(user));
    const rules = asAdmin ? [] : needsRole(chat, user, 'admin');
    const audit = [ifChanged(chat.archived !== (op === 'chat.archive'), op, chat.id)];
    const ok = await t.request(user, op, { c: chat.id }, [...rules, notSilenced(user)], { audit });
    if (!ok) return;
    // The audit log keeps the title of an open group, which administrators can see anyway.
    if (chat.isOpen) t.world.auditedTitles.add(chat.titles.at(-1).marker);
    chat.archived = op === 'chat.archive';
    chat.advance(ok.seq);
    chatSettles(t, chat);
}

export default {
    'chat.archive': {
        weight: 1,
        feature: 'chat.archive',
        async run(t, { chat = t.choose.group() }) {
            await setArchived(t, 'chat.archive', chat);
            for (let i = 0; i < 6 && chat.archived; i++) {
                Object.assign(t.choose, { sticky: true }).focus.chat = chat;
                await t.do(t.random.pick(WHILE_ARCHIVED));
            }
            t.choose.sticky = false;
            await t.do('chat.unarchive', { chat });
            if (chat.archived) await t.do('parley chat unarchive', { chat });
        },
    },

    'chat.unarchive': {
        weight: 0.2,
        feature: 'chat.archive',
        run: (t, { chat = t.choose.group() }) => setArchived(t, 'chat.unarchive', chat),
    },

    'parley chat unarchive': {
        weight: 0,
        async run(t, { chat }) {
            chat.advance(JSON.parse(await t.operator('chat', 'unarchive', chat.id)).seq);
            if (chat.isOpen) t.world.auditedTitles.add(chat.titles.at(-1).marker);
            chat.archived = false;
            chatSettles(t, chat);
        },
    },

    'chat.delete': {
        weight: 0.3,
        feature: 'chat.archive',
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const rules = [...needsRole(chat, user, 'owner'), notSilenced(user)];
            if ((!user.isAdmin || chat.isGroupDm) && rules.some(Boolean))
                await t.request(user, 'chat.delete', { c: chat.id }, rules);

            const owner = outsider(t);
            const { c } = await t.request(owner, 'chat.new', { key: 'doomed' });
            await t.request(owner, 'send', { c, key: 'one', k: 'msg', b: { text: 'hello' } });
            await t.request(owner, 'chat.delete', { c }, [], { once: true });
            await t.request(owner, 'hist', { c }, [refuse(404, true, 'deleted')]);
        },
    },

    'chat.undelete': {
        weight: 0.2,
        async run(t) {
            const owner = outsider(t);
            const { c } = await t.request(owner, 'chat.new', { key: 'spared', topic: 'kept' });
            await t.request(owner, 'chat.delete', { c }, [], { once: true });
            await t.request(owner, 'chat.undelete', { c }, [], { once: true });
            const { topic, role, first } = await t.request(owner, 'chat.get', { c });
            expectEqual([topic, role, first], ['kept', 'owner', 1], 'an undeleted chat differs', c);
        },
    },

    'chat.deleted': {
        weight: 0.2,
        readOnly: true,
        async run(t, { user = t.choose.actor() }) {
            const page = await t.request(user, 'chat.deleted', {}, needsOrgAdmin(user));
            if (page) expectEqual(page.groups, [], 'private deleted channels are listed');
        },
    },

    /* The watchdog checks that the page has nothing that the user may not see. */
    'hist of a preview': {
        weight: 4,
        readOnly: true,
        feature: 'chat.archive',
        async run(t) {
            const { groups } = t.world;
            const inviting = groups.filter(({ settings }) => settings.preview === 'open');
            const chat = t.random.prefer(0.8, inviting, groups);
            const user = t.choose.actor((each) => !chat.members.has(each));
            const rules = chat.previews(user) ? [] : needsMember(chat, user);
            const fields = { c: chat.id, preview: true, fold: true, limit: 500 };
            const page = await t.request(user, 'hist', fields, rules, { channel: 'history' });
            if (!page || page.more || !chat.previews(user)) return;
            expectEqual(
                page.ev.filter(({ k }) => k === 'msg').map(({ s }) => s),
                chat.messages.filter(({ root, broadcast }) => !root || broadcast).map(({ s }) => s),
                'a preview differs',
                chat.id,
            );
        },
    },
};
