/* tests/model/ops/drafts.mjs -- the drafts that a user shares between devices. */
import { expectEqual } from '../findings.mjs';
import { needsMember, refuse } from '../rules.mjs';

export default {
    'draft.set': {
        weight: 1,
        readOnly: true,
        feature: 'draft.set',
        async run(t, { chat = t.choose.chat(), user = t.choose.actorIn(chat) }) {
            const stored = user.drafts.get(chat.id)?.ver ?? 0;
            const ver = stored + (t.random.chance(0.2) ? 1 : 0);
            const text = t.random.chance(0.7) ? t.name('draft') : '';
            const outdated = refuse(409, ver !== stored, 'another version');
            const rules = text ? needsMember(chat, user, outdated) : [outdated];
            const fields = { c: chat.id, key: t.name('key'), ver, text };
            const ok = await t.request(user, 'draft.set', fields, rules);
            if (ok && text) user.drafts.set(chat.id, { text, ver: ok.ver });
            else if (ok) user.drafts.delete(chat.id);
        },
    },

    drafts: {
        weight: 0.5,
        readOnly: true,
        feature: 'drafts',
        async run(t, { user = t.choose.actor() }) {
            const ok = await t.request(user, 'drafts', {});
            if (!ok) return;
            expectEqual(
                ok.drafts.map(({ c, ver, text }) => `${c} ${ver} ${text}`).sort(),
                [...user.drafts].map(([c, { ver, text }]) => `${c} ${ver} ${text}`).sort(),
                'drafts differ',
                `${user.name} `,
            );
        },
    },
};
